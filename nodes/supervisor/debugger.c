/* The packets are those of gdb's manual, appendix "GDB Remote Serial Protocol". gdb sets
 * breakpoints itself, by writing to memory. */
#include "nodes/supervisor/debugger.h"

#include <termios.h>
#include <unistd.h>

#define PACKET_BYTES 8192
#define REGISTER(name) offsetof(struct user_regs_struct, name)

/* In gdb's order. The first 17 have 8 bytes, the others 4. */
static const size_t registers[] = {
    REGISTER(rax), REGISTER(rbx), REGISTER(rcx), REGISTER(rdx), REGISTER(rsi), REGISTER(rdi),
    REGISTER(rbp), REGISTER(rsp), REGISTER(r8),  REGISTER(r9),  REGISTER(r10), REGISTER(r11),
    REGISTER(r12), REGISTER(r13), REGISTER(r14), REGISTER(r15), REGISTER(rip), REGISTER(eflags),
    REGISTER(cs),  REGISTER(ss),  REGISTER(ds),  REGISTER(es),  REGISTER(fs),  REGISTER(gs)};
#define REGISTER_COUNT (sizeof registers / sizeof *registers)

static struct {
    struct machine *machine; /* NULL: no debugger is attached. */
    int process_id;
    int thread_id; /* That gdb has selected. */
    int terminal;
    int other_end; /* Kept open, so that reading waits for gdb. */
    uint64_t looked_at_tick;
    char reply[2 * PACKET_BYTES];
} session;

static struct process *debugged(void)
{
    struct process *process = process_find(session.machine, session.process_id);
    return process && process->first ? process : NULL;
}

static struct thread *selected(void)
{
    struct thread *t = thread_find(session.machine, session.thread_id);
    return t ? t : debugged()->first;
}

static void set_stepping(int thread_id)
{
    for (uint32_t i = 0; i < session.machine->thread_count; i++) {
        session.machine->threads[i]->guest.steps = session.machine->threads[i]->id == thread_id;
    }
}

static void detach(void)
{
    set_stepping(0);
    (void)tcdrain(session.terminal);
    (void)close(session.terminal);
    session.machine = NULL;
}

/* ---- Packets ------------------------------------------------------------------------------- */

static int next_byte(void)
{
    uint8_t byte;
    ssize_t count;
    while ((count = read(session.terminal, &byte, 1)) < 0 && errno == EINTR) {
    }
    return count == 1 ? byte : EOF;
}

/* False if gdb has gone. */
static bool receive_packet(char packet[PACKET_BYTES])
{
    int byte;
    size_t length = 0;
    while ((byte = next_byte()) != '$' && byte != EOF) {
    }
    while ((byte = next_byte()) != '#' && byte != EOF && length < PACKET_BYTES - 1) {
        packet[length++] = (char)byte;
    }
    packet[length] = '\0';
    if (session.other_end >= 0) {
        (void)close(session.other_end);
        session.other_end = -1;
    }
    (void)next_byte(); /* The checksum: a terminal loses nothing. */
    return next_byte() != EOF && write(session.terminal, "+", 1) == 1;
}

static void send_packet(const char *data, size_t size_bytes)
{
    struct bytes packet = {0};
    uint8_t sum = 0;
    char end[4];
    bytes_append(&packet, "$", 1);
    for (size_t i = 0; i < size_bytes; i++) {
        const bool escaped = data[i] && strchr("$#}*", data[i]);
        const char pair[2] = {'}', (char)(escaped ? data[i] ^ 0x20 : data[i])};
        bytes_append(&packet, pair + !escaped, 1 + escaped);
        sum += (uint8_t)(pair[1] + (escaped ? '}' : 0));
    }
    bytes_append(&packet, end, (size_t)snprintf(end, sizeof end, "#%02x", sum));
    while (write(session.terminal, packet.data, packet.end) < 0 && errno == EINTR) {
    }
    free(packet.data);
}

static void send_text(const char *text)
{
    send_packet(text, strlen(text));
}

static char *put_hex(char *at, const void *data, size_t size_bytes)
{
    *at = '\0';
    for (size_t i = 0; i < size_bytes; i++) {
        at += snprintf(at, 3, "%02x", ((const uint8_t *)data)[i]);
    }
    return at;
}

static size_t get_hex(const char *at, uint8_t *data, size_t size_bytes)
{
    size_t i = 0;
    for (; i < size_bytes && at[0] && at[1]; i++, at += 2) {
        data[i] = (uint8_t)strtoul((char[3]){at[0], at[1]}, NULL, 16);
    }
    return i;
}

/* ---- Requests ------------------------------------------------------------------------------ */

/* Through /proc, which can also write to code. */
static const char *access_memory(const char *packet)
{
    uint8_t data[PACKET_BYTES / 2];
    char *at;
    const off_t address = (off_t)strtoull(packet + 1, &at, 16);
    const size_t size_bytes = sim_min(strtoull(at + (*at == ','), &at, 16), sizeof data);
    char path[64];
    (void)snprintf(path, sizeof path, "/proc/%d/mem", (int)selected()->guest.id);
    const int memory = open(path, O_RDWR | O_CLOEXEC);
    const ssize_t count =
        packet[0] == 'm'
            ? pread(memory, data, size_bytes, address)
            : pwrite(memory, data, get_hex(at + (*at == ':'), data, size_bytes), address);
    (void)close(memory);
    if (count <= 0 || packet[0] == 'M') {
        return count < 0 ? "E01" : "OK";
    }
    (void)put_hex(session.reply, data, (size_t)count);
    return session.reply;
}

static const char *access_registers(const char *packet)
{
    struct guest *guest = &selected()->guest;
    guest_hold(guest);
    uint8_t *values = (uint8_t *)&guest->registers;
    char *at = session.reply;
    if (packet[0] == 'P') {
        const size_t i = strtoul(packet + 1, &at, 16);
        if (i < REGISTER_COUNT && *at == '=') {
            guest->changed |= get_hex(at + 1, values + registers[i], i < 17 ? 8 : 4) > 0;
        }
        return "OK";
    }
    for (size_t i = 0; i < REGISTER_COUNT; i++) {
        at = put_hex(at, values + registers[i], i < 17 ? 8 : 4);
    }
    return session.reply;
}

/* gdb finds the program's load address there. */
static void send_auxiliary_vector(const char *range)
{
    struct guest_layout layout;
    (void)guest_layout(&selected()->guest, &layout);
    const uint64_t at = sim_min(layout.vector_begin + strtoull(range, NULL, 16), layout.vector_end);
    const size_t size_bytes = sim_min(layout.vector_end - at, PACKET_BYTES / 2);
    session.reply[0] = 'l';
    send_packet(session.reply,
                1 + (get(selected(), at, session.reply + 1, size_bytes) ? size_bytes : 0));
}

static const char *list_threads(void)
{
    size_t length = 0;
    for (uint32_t i = 0; i < session.machine->thread_count; i++) {
        const struct thread *t = session.machine->threads[i];
        if (t->process == debugged() && t->wait != WAIT_ENDED) {
            length +=
                (size_t)snprintf(session.reply + length, 12, "%c%x", length ? ',' : 'm', t->id);
        }
    }
    return session.reply;
}

static const char *stop_reply(int signal)
{
    (void)snprintf(session.reply, sizeof session.reply, "T%02xthread:%x;", signal, selected()->id);
    return session.reply;
}

static bool begins(const char *packet, const char *beginning)
{
    return strncmp(packet, beginning, strlen(beginning)) == 0;
}

/* "": not supported. */
static const char *answer(const char *packet)
{
    switch (packet[0]) {
    case '?':
        return stop_reply(SIGTRAP);
    case 'g':
    case 'P':
        return access_registers(packet);
    case 'm':
    case 'M':
        return access_memory(packet);
    case 'H':
        session.thread_id =
            packet[1] == 'g' ? (int)strtol(packet + 2, NULL, 16) : session.thread_id;
        return "OK";
    case 'T':
        return thread_find(session.machine, (int)strtol(packet + 1, NULL, 16)) ? "OK" : "E01";
    default:
        return begins(packet, "qSupported")     ? "PacketSize=1000;qXfer:auxv:read+"
               : begins(packet, "qfThreadInfo") ? list_threads()
               : begins(packet, "qsThreadInfo") ? "l"
               : begins(packet, "qAttached")    ? "1"
               : begins(packet, "vCont?")       ? "vCont;c;C;s;S"
                                                : "";
    }
}

static void serve(void)
{
    static const char auxv[] = "qXfer:auxv:read::";
    char packet[PACKET_BYTES] = "";
    while (receive_packet(packet) && packet[0] != 'k') {
        if (begins(packet, "vCont;")) {
            const char *thread = strchr(packet, ':');
            const bool steps = packet[6] == 's' || packet[6] == 'S';
            set_stepping(!steps ? 0 : thread ? (int)strtol(thread + 1, NULL, 16) : selected()->id);
            return;
        }
        if (packet[0] == 'D') {
            send_text("OK");
            (void)next_byte();
            break;
        }
        if (begins(packet, auxv)) {
            send_auxiliary_vector(packet + sizeof auxv - 1);
        } else {
            send_text(answer(packet));
        }
    }
    detach();
}

/* ---- For the machine ------------------------------------------------------------------------- */

bool debugger_attach(struct machine *m, struct process *process)
{
    const int terminal = posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC);
    const char *path = terminal >= 0 && unlockpt(terminal) == 0 ? ptsname(terminal) : NULL;
    struct termios raw;
    session.other_end = path ? open(path, O_RDWR | O_NOCTTY | O_CLOEXEC) : -1;
    if (session.other_end < 0 || tcgetattr(session.other_end, &raw) != 0) {
        return false;
    }
    cfmakeraw(&raw);
    (void)tcsetattr(session.other_end, TCSANOW, &raw);
    session.machine = m;
    session.terminal = terminal;
    session.process_id = process->id;
    session.thread_id = m->last && m->last->process == process ? m->last->id : process->id;
    const char *real = process->executable->real;
    (void)fprintf(stderr,
                  "%s waits for a debugger. In another terminal, run:\n"
                  "  gdb -ex 'set sysroot /' -ex 'target remote %s' '%s'\n",
                  sim_node_name(m->env, sim_self(m->env)), path, real ? real : "PROGRAM");
    serve();
    return true;
}

bool debugger_trapped(struct thread *t)
{
    if (session.machine != t->machine || t->process->id != session.process_id) {
        return false;
    }
    session.thread_id = t->id;
    send_text(stop_reply(SIGTRAP));
    serve();
    return true;
}

void debugger_look(struct machine *m)
{
    if (session.machine != m) {
        return;
    }
    if (!debugged()) {
        send_text("X09");
        (void)next_byte();
        detach();
    } else if (session.looked_at_tick != guest_ticks()) {
        session.looked_at_tick = guest_ticks();
        if (poll(&(struct pollfd){session.terminal, POLLIN, 0}, 1, 0) == 1) { /* Ctrl-C in gdb. */
            send_text(stop_reply(SIGINT));
            serve();
        }
    }
}
