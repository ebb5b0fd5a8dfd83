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

/* ---- Files --------------------------------------------------------------------------------- */

static struct inode *inode_at(struct machine *m, const char *path)
{
    struct place place;
    return disk_walk(m->disk, m->disk->root, path, true, &place) == 0 ? place.inode : NULL;
}

static void mount(struct machine *m, const char *path, const char *real_path, bool is_open)
{
    const struct inode *old = inode_at(m, path);
    if (old && old->real && strcmp(old->real, real_path) == 0 && old->is_open == is_open) {
        return;
    }
    struct inode *inode = disk_real_inode(m->disk, real_path, true);
    if (!inode) {
        notice_failure(m, 0, "needs %s, which does not exist", real_path);
        return;
    }
    inode->is_open = is_open;
    inode->is_mounted = true;
    inode->accessed = inode->modified = inode->changed = inode->born = (struct timespec){0};
    disk_place(m->disk, path, inode);
}

void machine_mount(struct machine *machine, const char *path, const char *real_path)
{
    mount(machine, path, real_path, false);
}

static void open_folders(struct machine *m, const char *folders)
{
    while (folders && *folders) {
        const size_t length = strcspn(folders, ":");
        char given[PATH_MAX];
        char path[PATH_MAX];
        (void)snprintf(given, sizeof given, "%.*s", (int)length, folders);
        const char *real = realpath(given, path) ? path : given;
        if (length > 0) {
            mount(m, real, real, true);
        }
        folders += length + (folders[length] == ':');
    }
}

static void give_to_user(const struct machine *m, struct inode *inode)
{
    inode->user = m->tasks.user.id;
    inode->group = m->tasks.user.group;
}

void machine_install(struct machine *machine, const char *path, const char *text)
{
    const struct inode *old = inode_at(machine, path);
    if (!old || (old->real && S_ISREG(old->mode))) {
        struct inode *inode = disk_text_inode(machine->disk, text, strlen(text));
        give_to_user(machine, inode);
        disk_place(machine->disk, path, inode);
    }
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
    if (is_new) {
        give_to_user(m, m->disk->mounts[MOUNT_DATA]);
    }
    proc_install(m);
    open_folders(m, options->open_folders);
    return m;
}

void machine_stop(struct machine *machine)
{
    struct machine *m = machine;
    if (!m) {
        return;
    }
    m->halted = true;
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
    for (struct program *program = m->programs; program < m->programs + m->program_count;
         program++) {
        file_release(m, program->input);
        (void)close(program->listener);
        free(program->lines[0].data);
        free(program->lines[1].data);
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
    free(m->owner_signals.data);
    free(m->buffer);
    free(m);
}

/* ---- Programs ------------------------------------------------------------------------------ */

static bool launch(struct machine *m, struct guest *guest, const char *command,
                   const char *const *environment)
{
    const bool is_plain = !strpbrk(command, ";&|()`\n") &&
                          !memchr(command, '=', strcspn(command, " ")) &&
                          strncmp(command, "exec ", 5) != 0;
    struct bytes line = {0};
    bytes_append(&line, "exec ", is_plain ? 5 : 0);
    bytes_append(&line, command, strlen(command));
    size_t count = 0;
    bool has_leak_options = false;
    for (; environment[count]; count++) {
        has_leak_options |= strncmp(environment[count], "LSAN_OPTIONS=", 13) == 0;
    }
    const char **variables = (const char **)disk_alloc((count + 2) * sizeof *variables);
    memcpy((void *)variables, (const void *)environment, count * sizeof *variables);
    variables[count] =
        has_leak_options ? NULL : "LSAN_OPTIONS=detect_leaks=0"; /* It needs ptrace. */
    const bool ok = guest_launch(
        guest, &m->shared, (const char *const[]){SHELL, "-c", (char *)line.data, NULL}, variables);
    free((void *)variables);
    free(line.data);
    return ok;
}

uint32_t machine_start(struct machine *machine, const char *command, const char *folder,
                       const char *const *environment)
{
    struct machine *m = machine;
    const uint32_t number = m->program_count++;
    struct file *input[2];
    struct guest guest;
    pipe_new(m, input, 0);
    input[0]->references++;
    input[1]->references++;
    m->programs = disk_resize(m->programs, m->program_count * sizeof *m->programs);
    m->programs[number] = (struct program){.input = input[1], .listener = -1};
    if (!inode_at(m, folder)) { /* It lies in one of the folders that are hidden. */
        machine_mount(m, folder, folder);
    }
    if (!m->failed && launch(m, &guest, command, environment)) {
        struct process *process = process_new(m, number);
        struct thread *t = thread_new(m, process, &guest);
        m->programs[number].process_id = process->group = process->id;
        m->programs[number].listener = guest.listener;
        process->folder = inode_at(m, folder);
        process->umask = 022;
        descriptor_set(m, process, 0, m->read_input ? input_new(m) : input[0], false);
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

/* ---- Events -------------------------------------------------------------------------------- */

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
