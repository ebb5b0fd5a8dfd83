/* Standard output and standard error, and the queue of notices that they feed. */
#include "nodes/supervisor/kernel/kernel.h"

#include <stdarg.h>

#include "nodes/supervisor/secrets.h"
#include "sim/world/program.h"

#define PRINTED_MIB_MAX 256 /* From one boot on. */
#define BUSY_LINES_MAX 100000
#define LOG_LINE_BYTES 4096 /* A longer line of standard error is split. */

void bytes_append(struct bytes *bytes, const void *data, size_t size_bytes)
{
    if (bytes->end + size_bytes >= bytes->capacity) { /* There is always room for a NUL. */
        const size_t kept = bytes_size(bytes);
        if (kept > 0) {
            memmove(bytes->data, bytes->data + bytes->begin, kept);
        }
        bytes->begin = 0;
        bytes->end = kept;
        if (2 * (kept + size_bytes) >= bytes->capacity) {
            bytes->capacity = 2 * (kept + size_bytes) + 256;
            bytes->data = disk_resize(bytes->data, bytes->capacity);
        }
    }
    memcpy(bytes->data + bytes->end, data, size_bytes);
    bytes->end += size_bytes;
    bytes->data[bytes->end] = '\0';
}

struct queued_notice {
    struct queued_notice *next;
    struct machine_notice notice;
    char text[];
};

void notice_add(struct machine *m, enum machine_notice_kind kind, uint32_t program, int status,
                const char *text)
{
    const size_t size_bytes = strlen(text) + 1;
    struct queued_notice *queued = disk_alloc(sizeof *queued + size_bytes);
    memcpy(queued->text, text, size_bytes);
    queued->notice = (struct machine_notice){kind, program, status, queued->text};
    *(m->notices ? &m->last_notice->next : &m->notices) = queued;
    m->last_notice = queued;
    m->listens |= kind == MACHINE_LISTENS;
}

bool notice_take(struct machine *m, struct machine_notice *notice)
{
    free(m->taken);
    m->taken = m->notices;
    if (m->taken) {
        m->notices = m->taken->next;
        *notice = m->taken->notice;
    }
    return m->taken != NULL;
}

void notice_stop(struct machine *m, enum machine_notice_kind kind, uint32_t program,
                 const char *format, ...)
{
    char text[400];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    if (!m->failed) {
        notice_add(m, kind, program, 0, text);
    }
    m->failed = true;
}

void notice_lack(struct machine *m, const char *host)
{
    char masked[100];
    if (!m->lacked[0] && host) {
        (void)snprintf(
            m->lacked, sizeof m->lacked,
            "tried to reach %s, which is no service on its networks (a simulation has no internet)",
            secrets_mask_into(masked, sizeof masked, host));
    } else if (!m->lacked[0]) {
        (void)snprintf(m->lacked, sizeof m->lacked,
                       "waited for input from a terminal, which a simulation does not have");
    }
}

struct output {
    struct file file;
    uint32_t program;
    uint32_t stream; /* 0: stdout; 1: stderr. */
};

static void end_line(struct machine *m, uint32_t program, uint32_t stream)
{
    struct program *p = &m->programs[program];
    const char *line = (const char *)p->lines[stream].data;
    if (p->lines[stream].end > 0 && line[p->lines[stream].end - 1] == '\r') {
        p->lines[stream].data[p->lines[stream].end - 1] = '\0';
    }
    notice_add(m, stream ? MACHINE_LOG : MACHINE_OUTPUT, program, 0, line);
    char masked[LOG_LINE_BYTES];
    line = m->is_unattended ? secrets_mask_into(masked, sizeof masked, line) : line;
    if (report_read(&p->reports, line)) {
        notice_add(m, MACHINE_REPORT, program, 0, p->reports.summary);
    }
    if (line[0]) {
        (void)snprintf(p->last_lines[p->line_count++ % LAST_LINES], sizeof *p->last_lines, "%.*s",
                       (int)sizeof *p->last_lines - 1, line);
    }
    p->lines[stream].end = 0;
    m->busy_lines++;
}

void output_note_last_lines(struct machine *m, uint32_t program)
{
    const struct program *p = &m->programs[program];
    const char *node = sim_node_name(m->env, sim_self(m->env));
    for (uint64_t i = p->line_count - sim_min(p->line_count, LAST_LINES); i < p->line_count; i++) {
        sim_note(m->env, "The last lines of %s:", node);
        sim_note(m->env, "  %s", p->last_lines[i % LAST_LINES]);
    }
}

void output_flush(struct machine *m, uint32_t program)
{
    for (uint32_t stream = !m->is_unattended; stream < 2; stream++) {
        if (m->programs[program].lines[stream].end > 0) {
            end_line(m, program, stream);
        }
    }
}

static long split_lines(struct machine *m, const struct output *output, long taken)
{
    struct bytes *line = &m->programs[output->program].lines[output->stream];
    for (const uint8_t *at = m->buffer, *end = at + taken; at < end;) {
        const uint8_t *newline = memchr(at, '\n', (size_t)(end - at));
        bytes_append(line, at, (size_t)((newline ? newline : end) - at));
        if (newline || (output->stream == 1 && line->end >= LOG_LINE_BYTES)) {
            end_line(m, output->program, output->stream);
        }
        at = newline ? newline + 1 : end;
    }
    return 0;
}

static long write_output(struct thread *t, struct file *file, struct transfer *transfer)
{
    const struct output *output = (struct output *)file;
    struct machine *m = t->machine;
    while (t->done_bytes < transfer->size_bytes && !m->failed) {
        const long taken = transfer_take(t, transfer, TRANSFER_BYTES);
        if (taken < 0) {
            return taken;
        }
        sim_hash_written(m->env, m->buffer, (size_t)taken);
        const long error = m->write_output
                               ? m->write_output(1 + (int)output->stream, m->buffer, (size_t)taken)
                               : split_lines(m, output, taken);
        if (error == -EPIPE) {
            signal_self(t, SIGPIPE);
        }
        if (error) {
            return error;
        }
        t->done_bytes += (size_t)taken;
        m->printed_bytes += (uint64_t)taken;
        if (m->printed_bytes >> 20 >= PRINTED_MIB_MAX) {
            notice_failure(m, output->program, "writes output endlessly: more than %d MiB",
                           PRINTED_MIB_MAX);
        } else if (m->busy_lines > BUSY_LINES_MAX) {
            notice_failure(m, output->program,
                           "writes output endlessly: more than %d lines without waiting",
                           BUSY_LINES_MAX);
        }
    }
    return (long)t->done_bytes;
}

static uint32_t output_events(const struct file *file)
{
    return POLLOUT;
}

struct file *output_new(struct machine *m, uint32_t program, uint32_t stream)
{
    static const struct file_type type = {
        .mode = S_IFIFO, .write = write_output, .events = output_events};
    struct output *output = file_new(m, &type, sizeof *output, O_WRONLY);
    output->program = program;
    output->stream = stream;
    return &output->file;
}

static long read_input(struct thread *t, struct file *file, struct transfer *transfer)
{
    struct machine *m = t->machine;
    if (!m->read_input) {
        notice_lack(m, NULL);
        return 0;
    }
    const long count = m->read_input(m->buffer, sim_min(transfer->size_bytes, TRANSFER_BYTES));
    return count ? transfer_give(t, transfer, m->buffer, (size_t)count) : 0;
}

static uint32_t input_events(const struct file *file)
{
    return POLLIN;
}

struct file *input_new(struct machine *m)
{
    static const struct file_type type = {
        .mode = S_IFIFO, .read = read_input, .events = input_events};
    return file_new(m, &type, sizeof(struct file), O_RDONLY);
}
