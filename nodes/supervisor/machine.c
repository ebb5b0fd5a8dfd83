#include "nodes/supervisor/machine.h"

#include <unistd.h>

#include "nodes/supervisor/debugger.h"
#include "nodes/supervisor/scheduler.h"

#define SHELL "/bin/sh"
#define START_NS_MAX SIM_MS /* Servers that seed from the clock must not start together. */

static struct machine *machines; /* All that run, for machine_debug(). */

const char *machine_unavailable(void)
{
    return guest_unavailable();
}

void machine_address(uint32_t node, char address[MACHINE_ADDRESS_BYTES])
{
    network_address_text(node, address);
}

/* ---- Life ---------------------------------------------------------------------------------- */

struct machine *machine_boot(struct sim_env *env, const struct machine_options *options)
{
    static struct guest_page no_page;
    struct machine *m = disk_alloc(sizeof *m);
    const bool is_new = !sim_outside_disk(env)->content;
    m->next = machines;
    machines = m;
    m->env = env;
    m->disk = disk_of(env);
    m->read_input = options->read_input;
    m->write_output = options->write_output;
    m->cpus = options->cpus;
    m->hostname = options->hostname ? options->hostname : sim_node_name(env, sim_self(env));
    m->computing_s = options->computing_s;
    m->is_unattended = options->is_unattended;
    m->booted_ns = sim_outside_now_ns(env);
    m->memory_bytes = options->memory_bytes;
    m->timer = sim_timers(env, 1);
    m->buffer = disk_alloc(TRANSFER_BYTES);
    network_attach(m);
    m->idle = true;
    guest_watch_open();
    if (!guest_shared_open(&m->shared)) {
        notice_limit(m, 0, "could not be started, because memfd_create or its file failed: %s",
                     strerror(errno));
        guest_shared_close(&m->shared);
        m->shared = (struct guest_shared){.file = -1, .page = &no_page};
    }
    scheduler_set_clocks(m);
    tasks_boot(m, options->user);
    proc_install(m, options->hosts);
    machine_files_boot(m, is_new, options->open_folders);
    return m;
}

void machine_stop(struct machine *machine)
{
    struct machine *m = machine;
    if (!m) {
        return;
    }
    m->halted = true;
    disk_enter(m->disk);
    for (struct process *process = m->processes; process; process = process->next) {
        process->parent = NULL;
    }
    for (struct process *process = m->processes; process; process = process->next) {
        if (process->first) {
            process_end(m, process, SIGKILL);
        }
    }
    debugger_look(m);
    processes_sweep(m);
    network_detach(m);
    tasks_halt(m);
    segments_release(m, true);
    struct machine **link = &machines;
    while (*link != m) {
        link = &(*link)->next;
    }
    *link = m->next;
    for (uint32_t i = 0; i < m->program_count; i++) {
        machine_release(m, i);
    }
    while (notice_take(m, &(struct machine_notice){.program = 0})) {
    }
    if (m->shared.file >= 0) {
        guest_shared_close(&m->shared);
    }
    guest_watch_close();
    free(m->programs);
    free(m->threads);
    free(m->used.data);
    free(m->forwards.data);
    free(m->owner_signals.data);
    free(m->buffer);
    free(m);
}

/* ---- Programs ------------------------------------------------------------------------------ */

/* Does the command begin with a word that only the shell knows? */
static bool is_built_in(const char *command)
{
    char word[16];
    (void)snprintf(word, sizeof word, " %.*s ",
                   (int)sim_min(strcspn(command, " "), sizeof word - 3), command);
    return strstr(" ! . : cd command eval exec exit export kill read set type wait ", word);
}

/* LeakSanitizer needs ptrace, and would fail at every exit. free() the array and `options`. */
static const char **without_leak_checks(const char *const *environment, struct bytes *options)
{
    static const char name[] = "LSAN_OPTIONS=";
    static const char off[] = ":detect_leaks=0";
    size_t count = 0;
    size_t place = SIZE_MAX;
    for (; environment[count]; count++) {
        place = strncmp(environment[count], name, strlen(name)) == 0 ? count : place;
    }
    const char *given = place < count ? environment[place] : name;
    bytes_append(options, given, strlen(given));
    bytes_append(options, off, strlen(off));
    const char **variables = (const char **)disk_alloc((count + 2) * sizeof *variables);
    memcpy((void *)variables, (const void *)environment, count * sizeof *variables);
    variables[sim_min(place, count)] = (const char *)options->data;
    return variables;
}

static bool launch(struct machine *m, struct guest *guest, const char *command,
                   const char *const *environment)
{
    const bool is_plain = !strpbrk(command, ";&|()`\n") &&
                          !memchr(command, '=', strcspn(command, " ")) && !is_built_in(command);
    struct bytes line = {0};
    bytes_append(&line, "exec ", is_plain ? 5 : 0);
    bytes_append(&line, command, strlen(command));
    struct bytes leak_options = {0};
    const char **variables = without_leak_checks(environment, &leak_options);
    const bool ok = guest_launch(
        guest, &m->shared, (const char *const[]){SHELL, "-c", (char *)line.data, NULL}, variables);
    free((void *)variables);
    free(leak_options.data);
    free(line.data);
    return ok;
}

static uint32_t free_number(const struct machine *m)
{
    uint32_t number = 0;
    while (number < m->program_count && m->programs[number].input) {
        number++;
    }
    return number;
}

uint32_t machine_start(struct machine *machine, const char *command, const char *folder,
                       const char *const *environment)
{
    struct machine *m = machine;
    const uint32_t number = free_number(m);
    m->program_count += number == m->program_count;
    struct file *input[2];
    struct guest guest;
    pipe_new(m, input, 0);
    input[0]->references++;
    input[1]->references++;
    m->programs = disk_resize(m->programs, m->program_count * sizeof *m->programs);
    m->programs[number] = (struct program){.input = input[1], .listener = -1};
    if (!machine_inode_at(m, folder)) { /* It lies in one of the folders that are hidden. */
        machine_mount(m, folder, folder);
    }
    if (!m->failed && launch(m, &guest, command, environment)) {
        struct process *process = process_new(m, number);
        struct thread *t = thread_new(m, process, &guest);
        m->programs[number].process_id = process->group = process->id;
        m->programs[number].listener = guest.listener;
        process->folder = machine_inode_at(m, folder);
        process->umask = 022;
        descriptor_set(m, process, 0, m->read_input || m->is_unattended ? input_new(m) : input[0],
                       false);
        descriptor_set(m, process, 1, output_new(m, number, 0), false);
        descriptor_set(m, process, 2, output_new(m, number, 1), false);
        scheduler_set_clocks(m);
        m->shared.page->now_ns += sim_random_between(m->env, 0, START_NS_MAX);
        const long error = exec_first(t, SHELL);
        if (error) {
            notice_limit(m, number, "could not be started: " SHELL ": %s", strerror((int)-error));
        }
        m->idle = false;
    } else {
        const char *why = machine_unavailable();
        notice_limit(m, number, "could not be started: %s",
                     why ? why : "the operating system refused to create another process");
    }
    file_release(m, input[0]);
    return number;
}

void machine_input(struct machine *machine, uint32_t program, const void *data, size_t size_bytes)
{
    pipe_append(machine, machine->programs[program].input, data, size_bytes);
}

void machine_signal(struct machine *machine, uint32_t program, int signal)
{
    struct process *process = process_find(machine, machine->programs[program].process_id);
    siginfo_t info;
    memset(&info, 0, sizeof info);
    info.si_signo = signal;
    if (process) {
        scheduler_set_clocks(machine);
        signal_send(machine, process, NULL, &info);
    }
}

bool machine_is_alive(const struct machine *machine, uint32_t program)
{
    const struct process *process = machine->processes;
    while (process && !(process->first && process->program == program)) {
        process = process->next;
    }
    return process != NULL;
}

void machine_kill(struct machine *machine, uint32_t program)
{
    for (struct process *process = machine->processes; process; process = process->next) {
        if (process->first && process->program == program) {
            process_end(machine, process, SIGKILL);
            sim_timer_set(machine->env, machine->timer, 1); /* Others may wait for its files. */
        }
    }
}

void machine_release(struct machine *machine, uint32_t program)
{
    struct program *p = &machine->programs[program];
    if (p->input) {
        machine_kill(machine, program);
        file_release(machine, p->input);
        (void)close(p->listener);
    }
    free(p->lines[0].data);
    free(p->lines[1].data);
    *p = (struct program){.listener = -1};
}

/* ---- Events -------------------------------------------------------------------------------- */

void machines_wake(const struct machine *m, const struct inode *inode)
{
    for (struct machine *other = machines; other && inode->disk->users > 1; other = other->next) {
        for (const struct mounted *each = other->disk->own.next; each; each = each->next) {
            if (other != m && each->disk == inode->disk) {
                other->changed = true;
                sim_timer_set(other->env, other->timer, 1);
            }
        }
    }
}

void machine_run(struct machine *machine)
{
    scheduler_run(machine);
}

bool machine_event(struct machine *machine, const struct sim_event *event)
{
    scheduler_set_clocks(machine);
    /* The network stack has taken a packet already. */
    const bool is_packet = event->kind == SIM_EVENT_MESSAGE && event->protocol == &machine_protocol;
    if (event->kind == SIM_EVENT_SYNCED) {
        sync_finish(machine, event->token, event->status == SIM_OK);
    } else if (event->kind == SIM_EVENT_TIMER && event->timer == machine->timer) {
        machine->stops = false;
    } else if (event->kind != SIM_EVENT_RESUME && !is_packet) {
        return false;
    }
    scheduler_run(machine);
    return true;
}

bool machine_next(struct machine *machine, struct machine_notice *notice)
{
    return notice_take(machine, notice);
}

const char *machine_lacked(const struct machine *machine)
{
    return machine->lacked;
}

bool machine_has_settled(const struct sim_env *env, uint64_t age_ns)
{
    const struct machine *m = machines;
    while (m && m->env != env) {
        m = m->next;
    }
    return !m || m->listens || sim_outside_now_ns(env) - m->booted_ns >= age_ns;
}

bool machine_is_idle(const struct machine *machine)
{
    return machine->idle;
}

bool machine_has_timeout(const struct machine *machine, uint32_t program)
{
    for (uint32_t i = 0; i < machine->thread_count; i++) {
        const struct thread *t = machine->threads[i];
        if (t->process->program == program && t->deadline_ns != SIM_NEVER) {
            return true;
        }
    }
    return false;
}

bool machine_is_syncing(const struct machine *machine)
{
    for (uint32_t i = 0; i < machine->thread_count; i++) {
        if (machine->threads[i]->wait == WAIT_SYNC) {
            return true;
        }
    }
    return false;
}

const char *machine_half_line(struct machine *machine, uint32_t program)
{
    const struct bytes *line = &machine->programs[program].lines[0];
    return line->end > 0 ? (const char *)line->data : NULL;
}

void machine_note_last_lines(struct machine *machine, uint32_t program)
{
    output_note_last_lines(machine, program);
}

bool machine_disk_failed(struct machine *machine)
{
    const bool failed = machine->disk->failed || machine->disk->corrupted;
    machine->disk->failed = false;
    return failed;
}

const char *machine_debug(const char *node)
{
    struct machine *m = machines;
    while (m && strcmp(sim_node_name(m->env, sim_self(m->env)), node) != 0) {
        m = m->next;
    }
    struct process *process =
        m && m->program_count > 0 ? process_find(m, m->programs[0].process_id) : NULL;
    if (!process || !process->first) {
        return "runs no supervised program at this event";
    }
    return debugger_attach(m, process) ? NULL : "cannot be debugged without a pseudo-terminal";
}
