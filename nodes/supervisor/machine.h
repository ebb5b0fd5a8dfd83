/* A node's machine: it runs unmodified Linux programs in virtual time, on x86-64.
 *
 * The programs are real processes under ptrace. One thread runs at a time, and the machine answers
 * its system calls: clocks, random bytes, sockets and files are those of the simulated node. A node
 * kind boots a machine, starts programs, passes its events on, and reads the notices:
 *
 *     machine_event(machine, event);          or machine_input(), then machine_run()
 *     while (machine_next(machine, &notice))  ...
 *
 * The programs see the real file system, but whatever they change is kept on the node's simulated
 * disk. /data is empty at the first boot. Every node's name resolves to its address.
 *
 * A kind that uses a machine lists machine_protocol, and sets `streams` and
 * `stopped`. The machine takes one timer with sim_timers(), and all of the node's disk syncs. */
#ifndef NODES_SUPERVISOR_MACHINE_H
#define NODES_SUPERVISOR_MACHINE_H

#include "nodes/supervisor/kernel/notice.h"

struct machine; /* On the heap, since no snapshot can hold a process. */

/* Why programs cannot be supervised here, as a sentence; NULL if they can. */
const char *machine_unavailable(void);

#define MACHINE_ADDRESS_BYTES 16
/* A node's IPv4 address: "10.0.0.1" for node 0. */
void machine_address(uint32_t node, char address[MACHINE_ADDRESS_BYTES]);

struct machine_options {
    uint32_t cpus;         /* How many the programs are told of, 1 to 64. */
    uint64_t memory_bytes; /* The limit for all programs together, and again for their files. */
    /* Real folders in which changes reach the real file system, separated by ':'; may be NULL. */
    const char *open_folders;
    /* If given, they replace machine_input() and the notices of lines. They return the count of
     * bytes read, and 0 or -errno. */
    long (*read_input)(void *data, size_t size_bytes);
    long (*write_output)(int file, const void *data, size_t size_bytes);
    const char *user; /* Of all programs: "USER[:GROUP]", by name or number. NULL or "": 1000. */
    const char *hostname; /* Must outlive the machine. NULL: the node's name. */
    const char *hosts; /* The lines of /etc/hosts that name nodes. NULL: each has its own name. */
    uint32_t computing_s; /* The cpu time after which a loop counts as endless; 0: the default. */
    bool is_unattended;   /* Standard input is empty, and standard output is a log. */
};

/* Call at SIM_EVENT_BOOT. The disk is as the last crash, kill or wipe left it. The machine keeps
 * `env`, and may be used only during the node's events. Never NULL: a failure is a notice. */
struct machine *machine_boot(struct sim_env *env, const struct machine_options *options);

/* Kill all programs and release the machine: for the kind's `stopped`. Accepts NULL. */
void machine_stop(struct machine *machine);

/* Show the real file or folder `real_path` at the absolute `path`, so that a run does not depend on
 * where and when a program was installed. */
void machine_mount(struct machine *machine, const char *path, const char *real_path);

/* The same for the user's own files. Recordings and caches of Python are hidden, and so is each
 * folder that has a file of this name. */
#define MACHINE_HIDING_MARK ".fallacy"
void machine_mount_project(struct machine *machine, const char *path, const char *real_path);

struct machine_volume {
    const char
        *source; /* Nodes share the volumes that have the same; NULL: it is the node's own. */
    const char *target;
    bool is_real;   /* It begins as a copy of the real file or folder `source`, if that exists. */
    bool is_memory; /* Each mount empties it. */
    bool read_only;
};
/* Mount volumes, outer ones first, while no program runs. Each call for a node must give the same
 * list. A wipe erases those that no other node has mounted. */
void machine_mount_volumes(struct machine *machine, const struct machine_volume *volumes,
                           uint32_t count);

/* Lead a port of localhost to the port `target` of another node. */
struct machine_forward {
    uint32_t node;
    uint16_t port;
    uint16_t target;
    bool is_udp;
};
void machine_forward(struct machine *machine, struct machine_forward forward);
/* Drop all packets to a node. */
void machine_hide_node(struct machine *machine, uint32_t node);

/* Have `watch` (NULL: none) called when a machine first reads a real file, which it sees at `path`.
 */
typedef void (*machine_file_fn)(void *context, const char *path, const char *real_path);
void machine_watch_files(machine_file_fn watch, void *context);

/* Create a file at the absolute `path`, with its folders, unless the disk has one of its own. It is
 * durable at once, as if an administrator had installed it long ago. */
void machine_install(struct machine *machine, const char *path, const char *text);

/* Create a folder for the machine's user, unless the path exists. */
void machine_make_folder(struct machine *machine, const char *path);

/* Visit each file whose name matches a pattern, and that was written since a time of the run. */
typedef void (*machine_content_fn)(void *context, const char *data, size_t size_bytes);
void machine_visit_written(struct machine *machine, const char *pattern, uint64_t since_ns,
                           machine_content_fn visit, void *context);

/* Start `command` with /bin/sh in `folder`, and return the program's number, from 0. `environment`
 * is NULL-terminated. A command without shell operators replaces the shell. */
uint32_t machine_start(struct machine *machine, const char *command, const char *folder,
                       const char *const *environment);

/* Append to a program's standard input. */
void machine_input(struct machine *machine, uint32_t program, const void *data, size_t size_bytes);

/* Send a signal to a program's first process. */
void machine_signal(struct machine *machine, uint32_t program, int signal);

/* Does any process of the program run? */
bool machine_is_alive(const struct machine *machine, uint32_t program);
/* Kill all of them. */
void machine_kill(struct machine *machine, uint32_t program);
/* The same, and give the program's number to one that starts after all notices have been taken. */
void machine_release(struct machine *machine, uint32_t program);

/* The first thing that a program sought outside of the simulation, such as "waited for input from a
 * terminal"; "" if there is none. */
const char *machine_lacked(const struct machine *machine);

/* Does the machine of any node listen, or is it `age_ns` old? True for a node without one. */
bool machine_has_settled(const struct sim_env *env, uint64_t age_ns);

/* Run threads until all wait or a short slice of virtual time is spent. A timer continues. */
void machine_run(struct machine *machine);

/* If the event is the machine's (its timer, its protocol, a sync, the end of a
 * pause), handle it, call machine_run() and return true. */
bool machine_event(struct machine *machine, const struct sim_event *event);

/* Take the oldest notice; false if there is none. */
bool machine_next(struct machine *machine, struct machine_notice *notice);

/* Does no thread want to run before its next input, message or timeout? */
bool machine_is_idle(const struct machine *machine);

/* Does a thread of the program wait for a timeout? */
bool machine_has_timeout(const struct machine *machine, uint32_t program);

/* Does a thread wait for the disk? */
bool machine_is_syncing(const struct machine *machine);

/* The unfinished line of a program's standard output; NULL if there is none. */
const char *machine_half_line(struct machine *machine, uint32_t program);

/* Add the last lines that the program has printed to the notes of the run. */
void machine_note_last_lines(struct machine *machine, uint32_t program);

/* Has a call failed because of a disk fault (EIO, ENOSPC), or read a damaged file, since this was
 * last asked? Always true once such a file is mapped, because reads of memory cannot be seen. */
bool machine_disk_failed(struct machine *machine);

/* Hand the first program of the node with that name to gdb (debugger.h), and return when gdb
 * continues. Returns NULL, or why it cannot, as the rest of a sentence about the node. */
const char *machine_debug(const char *node);

#endif
