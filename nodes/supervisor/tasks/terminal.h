/* A pseudo-terminal. What its master writes is typed; what its slaves write is shown. */
#ifndef NODES_SUPERVISOR_TASKS_TERMINAL_H
#define NODES_SUPERVISOR_TASKS_TERMINAL_H

#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif

#include <asm/termbits.h>
#include <sys/ioctl.h>

#include "nodes/supervisor/kernel/kernel.h"

#define TYPED_MAX 4096
#define SHOWN_BYTES_MAX 65536

struct terminal {
    struct terminal *next;
    uint32_t number;
    struct inode *inode; /* In /dev/pts. Held. */
    struct terminal_file *files;
    bool has_master;
    bool is_locked;
    bool was_opened; /* By a slave. */
    uint32_t slave_count;
    int session; /* That it controls; 0: none. */
    int foreground;
    uint64_t raised; /* Signals for the foreground. */
    struct termios2 modes;
    struct winsize size;
    struct bytes shown;
    uint16_t typed[TYPED_MAX]; /* Characters, with marks at the ends of lines. */
    size_t typed_count;
};

/* typing.c: the line discipline; see termios(3). */
void typing_begin(struct terminal *terminal);
bool typing_has_room(const struct terminal *terminal);
void typing_type(struct terminal *terminal, uint8_t character);
void typing_show(struct terminal *terminal, uint8_t character);
size_t typing_ready(const struct terminal *terminal); /* How much a slave can read. */
size_t typing_take(struct terminal *terminal, uint8_t *data, size_t size_bytes);
void typing_set_modes(struct terminal *terminal, const struct termios2 *modes);

#endif
