/* The files of /proc and /sys, as tables. Folders follow from the paths. */
#ifndef NODES_SUPERVISOR_PROC_PROC_H
#define NODES_SUPERVISOR_PROC_PROC_H

#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif

#include <inttypes.h>

#include "nodes/supervisor/kernel/kernel.h"

/* What a path is about. */
struct subject {
    struct machine *machine;
    struct thread *caller;
    struct process *process; /* NULL: the machine. */
    struct thread *thread;   /* The one named, or the first; NULL: the process has ended. */
    bool names_thread;
    int number;                 /* Of a cpu or a descriptor. */
    const struct proc_row *row; /* For a folder, one below it. */
    bool is_folder;
    char pattern[128];
};

struct proc_row {
    const char *path; /* 'N' stands for a number. NULL ends a table. */
    const char *text; /* The content, without its last line's end; or */
    void (*print)(FILE *out, const struct subject *s);
    bool is_link;                                   /* The content is its target. */
    struct inode *(*jump)(const struct subject *s); /* Where a link leads. */
    long (*write)(const struct subject *s, const char *text);
};
extern const struct proc_row proc_machine_rows[], proc_process_rows[];

void proc_print_maps(FILE *out, const struct subject *s);
void proc_print_path(FILE *out, const struct inode *inode);
void proc_print_cpu_list(FILE *out, uint64_t cpus);
void proc_print_cpu_mask(FILE *out, const struct machine *m, uint64_t cpus);

#endif
