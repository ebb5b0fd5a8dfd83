#include "nodes/server/panics.h"

#include <fnmatch.h>
#include <stdio.h>
#include <string.h>

#include "sim/base/text.h"

#define STEPS_MAX 3
#define NEAR 20 /* Lines of a message, or of other threads. */
#define FAR 500 /* Lines of a stack. */
#define TRACEBACK "*Traceback (most recent call last):"
#define UNINDENTED "[! \t]*"

enum quote { OMIT, ADD };

/* Each step is a shell pattern for a line, before which up to `skips` other lines may come. */
static const struct panic_form {
    struct step {
        const char *pattern;
        enum quote quote;
        uint32_t skips;
    } steps[STEPS_MAX + 1];
    bool needs_exit;
    bool is_common; /* Its first line is mostly harmless, and may be part of a stack. */
} forms[] = {
    /* Go. A program that recovers and prints the stack has debug.Stack() in the first frame. */
    {{{"@(panic|fatal error): *", ADD},
      {"goroutine [0-9]*:", OMIT, FAR},
      {"!(runtime/debug.Stack*)"}}},
    {{{"*http?(2): panic serving *", ADD}, {"goroutine [0-9]*:", OMIT, NEAR}}},
    /* Rust, from 1.73 on and before. */
    {{{"thread '*'* panicked at *[0-9]:", ADD}, {"*", ADD}}},
    {{{"thread '*' panicked at '*", ADD}}},
    /* The JVM. */
    {{{"Exception in thread \"*\" ?*", ADD}}},
    /* Python's threading, multiprocessing and asyncio, and its main thread. */
    {{{"@(Exception in thread *|Process +([! ])):"}, {TRACEBACK}, {UNINDENTED, ADD, FAR}}},
    {{{"*Task exception was never retrieved"}, {TRACEBACK, OMIT, NEAR}, {UNINDENTED, ADD, FAR}}},
    {{{TRACEBACK}, {"  File *, in @(<module>|_run_module_as_main)"}, {UNINDENTED, ADD, FAR}},
     .needs_exit = true,
     .is_common = true},
    /* Node points at the source, prints what was thrown, and ends with its version. */
    {{{"*([ \t])+(^)"}, {UNINDENTED, ADD, 2}, {"Node.js v+([0-9.])", OMIT, FAR}},
     .is_common = true},
    /* C++. */
    {{{"@(terminate called @(after|without)|libc++abi: terminating)*", ADD}}},
};

static bool matches(const struct step *step, const char *line)
{
    return fnmatch(step->pattern, line, FNM_EXTMATCH) == 0;
}

static bool take_step(struct panic_reader *reader, const char *line)
{
    const struct panic_form *form = reader->form;
    if (form->steps[reader->step].quote == ADD) {
        SIM_APPEND(reader->summary, "%s%s", reader->summary[0] ? " " : "", line);
    }
    reader->skipped = 0;
    if (form->steps[++reader->step].pattern) {
        return false;
    }
    reader->form = NULL;
    reader->may_be_dying = form->needs_exit;
    return !form->needs_exit;
}

bool panic_read(struct panic_reader *reader, const char *line)
{
    char head[PANIC_BYTES]; /* It bounds the time of matching. */
    (void)snprintf(head, sizeof head, "%.*s", PANIC_BYTES - 1, line);
    reader->may_be_dying = false;
    if (reader->form && matches(&reader->form->steps[reader->step], head)) {
        return take_step(reader, head);
    }
    if (reader->form && reader->skipped++ >= reader->form->steps[reader->step].skips) {
        reader->form = NULL;
    }
    const bool is_in_stack = reader->form && reader->form->steps[reader->step].quote == ADD;
    for (const struct panic_form *f = forms; f < forms + sizeof forms / sizeof *forms; f++) {
        if (!(f->is_common && is_in_stack) && matches(f->steps, head)) {
            *reader = (struct panic_reader){.form = f};
            return take_step(reader, head);
        }
    }
    return false;
}
