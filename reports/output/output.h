/* Files that commands write. Only this module decides where a name given to --out or --junit leads,
 * and what happens to an existing file of that name:
 *
 *     a regular file, or none      is written beside it under another name and renamed when it is
 *                                  complete. The older file stays until then, and stays after any
 *                                  failure. Its permissions are kept.
 *     a symbolic link              the same for the file that it leads to; the link stays.
 *     a pipe, a device, "-",       A text is written into it. A recording is refused, because
 *     /dev/stdout, /dev/fd/63      SQLite needs a file.
 *     a folder                     is refused.
 *
 * A text never replaces a recording, nor a recording anything else.
 *
 * The other name is FILE.partial, or FILE.2.partial and so on if a stopped program has left that.
 * Two programs with the same name thus never write to the same file: the later one to finish
 * replaces what the earlier one wrote. A file that another program is writing to is refused.
 * A function that fails has reported an error of the command. */
#ifndef SCENARIOS_OUTPUT_H
#define SCENARIOS_OUTPUT_H

#include <stdio.h>

#include "sim/base/base.h"

enum output_kind { OUTPUT_TEXT, OUTPUT_RECORDING };

struct output {
    const char *name; /* As given; borrowed. */
    enum output_kind kind;
    char *file;     /* The regular file that the name leads to; NULL: there is none, or a stream. */
    char *partial;  /* Written until it is complete, in the same folder. */
    FILE *stream;   /* Of a text. */
    int descriptor; /* The stream's. */
    int problem;    /* errno of the first write that failed; 0: none did. */
    int claim;      /* Tells other programs that `partial` is in use; -1: none. */
};

/* Could the output be written now? Called before long work, whose result might otherwise be
 * lost. */
SIM_NODISCARD bool output_check(struct output *output, const char *name, enum output_kind kind);

/* Begin a text, to be written to output->stream, or a recording, to be written to output->partial
 * by recording_create(). */
SIM_NODISCARD bool output_open(struct output *output, const char *name, enum output_kind kind);

/* Complete the output and give it its name. False: it could not be written completely and was
 * removed, and the older file is unchanged. Releases the output in either case. */
SIM_NODISCARD bool output_finish(struct output *output);

/* The same for an output that is incomplete because the command was stopped: it stays in
 * output->partial, and FILE as it is. */
SIM_NODISCARD bool output_finish_partial(struct output *output);

/* Open, write and finish a text. False, after an error of the command, if that fails. */
SIM_NODISCARD bool output_write(const char *name, const void *bytes, size_t size_bytes);

/* Remove what was written, if it has not been finished, and release the output. */
void output_discard(struct output *output);

/* Release the output and leave what was written where it is. */
void output_leave(struct output *output);

/* Does the name lead to a stream, which is written to instead of replaced? */
bool output_is_stream(const char *name);

/* Do both names lead to the same regular file, by whatever path or link? */
bool output_is_same(const char *a, const char *b);

/* If `name` is standard output, reserve it for the text: everything else that the program prints
 * goes to stderr from now on. */
void output_reserve_stdout(const char *name);

#endif
