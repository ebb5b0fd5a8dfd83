/* A real process that runs in virtual time, where the supervisor is unavailable.
 *
 * The process reads lines from its standard input and answers on its standard output. Between two
 * calls of process_run() every thread of it waits. Its clocks, sleeps and random bytes come from a
 * library that is preloaded into it (shim.c). */
#ifndef NODES_PROCESS_PRELOAD_CHILD_H
#define NODES_PROCESS_PRELOAD_CHILD_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct process; /* Opaque; on the heap, since no snapshot can hold a process. */

struct process_clocks {
    uint64_t monotonic_ns; /* Since the world began. */
    uint64_t wall_ns;
};

/* Start `command` as the shell understands it. It runs when process_run() is called. `seed`
 * determines its random bytes. NULL: this machine cannot start another process. */
struct process *process_start(const char *command, uint64_t seed);

/* Kill it and all that it has started, as kill -9 does. Accepts NULL. */
void process_stop(struct process *process);

/* Set its clocks, wake the threads whose deadlines have passed, send it `input` (none if 0 bytes),
 * and let it run until it is idle again. False: it has failed; process_problem() has the reason. */
bool process_run(struct process *process, struct process_clocks clocks, const char *input,
                 size_t input_bytes);

/* The next line that it has written, without its end; NULL: no line is complete. Valid until the
 * next call with this process. */
const char *process_line(struct process *process);

/* The same for its standard error. */
const char *process_log_line(struct process *process);

/* The beginning of an incomplete line of output; NULL if there is none. */
const char *process_half_line(struct process *process);

/* When it wants to run next without input, on the monotonic clock; UINT64_MAX: never. */
uint64_t process_wake_ns(const struct process *process);

/* How far another run of the program with the same seed will equal this one. */
enum process_repeats {
    PROCESS_REPEATS_EXACTLY,
    PROCESS_REPEATS_THREADS,  /* All, if its threads run in the same order. */
    PROCESS_REPEATS_MESSAGES, /* Only the order of messages: it uses the machine's clock. */
};
enum process_repeats process_repeats(const struct process *process);

/* Why process_run() failed: a sentence whose subject is the process. */
const char *process_problem(const struct process *process);

#endif
