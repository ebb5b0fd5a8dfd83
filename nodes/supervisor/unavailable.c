/* Takes the place of all other files on architectures that the supervisor does not support. */
#include "nodes/supervisor/machine.h"

#include <stdio.h>
#include <stdlib.h>

const struct sim_protocol machine_protocol = {.name = "sockets",
                                              .messages = (const char *const[]){NULL}};

struct machine {
    bool told;
};

const char *machine_unavailable(void)
{
    return "real programs are supervised only on x86-64 Linux";
}

void machine_address(uint32_t node, char address[MACHINE_ADDRESS_BYTES])
{
    address[0] = '\0';
}

struct machine *machine_boot(struct sim_env *env, const struct machine_options *options)
{
    struct machine *machine = calloc(1, sizeof *machine);
    assert(machine);
    return machine;
}

void machine_stop(struct machine *machine)
{
    free(machine);
}

bool machine_next(struct machine *machine, struct machine_notice *notice)
{
    *notice = (struct machine_notice){.kind = MACHINE_FAILED,
                                      .text = "could not be started: it needs x86-64 Linux"};
    const bool first = !machine->told;
    machine->told = true;
    return first;
}

void machine_mount(struct machine *machine, const char *path, const char *real_path)
{
}

void machine_install(struct machine *machine, const char *path, const char *text)
{
}

uint32_t machine_start(struct machine *machine, const char *command, const char *folder,
                       const char *const *environment)
{
    return 0;
}

void machine_input(struct machine *machine, uint32_t program, const void *data, size_t size_bytes)
{
}

void machine_signal(struct machine *machine, uint32_t program, int signal)
{
}

void machine_run(struct machine *machine)
{
}

bool machine_event(struct machine *machine, const struct sim_event *event)
{
    return false;
}

bool machine_is_idle(const struct machine *machine)
{
    return true;
}

bool machine_is_syncing(const struct machine *machine)
{
    return false;
}

bool machine_has_timeout(const struct machine *machine, uint32_t program)
{
    return false;
}

const char *machine_half_line(struct machine *machine, uint32_t program)
{
    return NULL;
}

void machine_note_last_lines(struct machine *machine, uint32_t program)
{
}

bool machine_disk_failed(struct machine *machine)
{
    return false;
}

const char *machine_debug(const char *node)
{
    return "runs no supervised program";
}

void machine_watch_files(machine_file_fn watch, void *context)
{
}

void machine_make_folder(struct machine *machine, const char *path)
{
}

void machine_visit_written(struct machine *machine, const char *pattern, uint64_t since_ns,
                           machine_content_fn visit, void *context)
{
}

bool machine_is_alive(const struct machine *machine, uint32_t program)
{
    return false;
}

void machine_kill(struct machine *machine, uint32_t program)
{
}

void machine_release(struct machine *machine, uint32_t program)
{
}

const char *machine_lacked(const struct machine *machine)
{
    return "";
}

bool machine_has_settled(const struct sim_env *env, uint64_t age_ns)
{
    return true;
}

void machine_mount_project(struct machine *machine, const char *path, const char *real_path)
{
}

void machine_mount_volumes(struct machine *machine, const struct machine_volume *volumes,
                           uint32_t count)
{
}

void machine_forward(struct machine *machine, struct machine_forward forward)
{
}

void machine_hide_node(struct machine *machine, uint32_t node)
{
}
