/* Finds panics and uncaught exceptions in a program's output, by the words that the runtimes of Go,
 * Rust, Python, the JVM, Node and C++ print. A stack trace alone is none, because programs also log
 * the exceptions that they handle. */
#ifndef NODES_SERVER_PANICS_H
#define NODES_SERVER_PANICS_H

#include <stdbool.h>
#include <stdint.h>

#define PANIC_BYTES 300

/* All zero at the start of the output. */
struct panic_reader {
    const struct panic_form *form; /* Its first line has been read; NULL: none. */
    uint32_t step;
    uint32_t skipped;
    char summary[PANIC_BYTES];
    /* The last line has ended a traceback of Python's main thread, which was uncaught only if the
     * program fails next. */
    bool may_be_dying;
};

/* True if this line completes a panic, which `summary` then quotes. */
bool panic_read(struct panic_reader *reader, const char *line);

#endif
