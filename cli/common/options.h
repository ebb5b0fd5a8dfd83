/* Reading command lines: one table of options a command, long names only, in any order, with
 * values as "--name VALUE" or "--name=VALUE". Errors suggest the nearest name. */
#ifndef SCENARIOS_OPTIONS_H
#define SCENARIOS_OPTIONS_H

#include "cli/common/command.h"
#include "scenarios/src/scenario.h"
#include "sim/plan/plan.h"

enum option_type {
    OPTION_FLAG, /* target: bool * */
    OPTION_TEXT, /* target: const char ** */
    OPTION_U64,  /* target: uint64_t *; decimal or 0x... */
    OPTION_LIST, /* target: struct option_list *; may be given again */
    OPTION_FILE, /* target: const char **; a text to write, which must not be a file that is read */
    OPTION_RECORDING, /* the same for a recording */
    OPTION_PLUGIN,    /* no target; a shared library with node kinds, loaded at once */
};

struct option_list {
    const char **items; /* Owned; free(). */
    size_t count;
};

/* The rows of every command that loads scenarios. */
#define OPTION_ROWS_CODE                                                                           \
    {"plugin", OPTION_PLUGIN, NULL, NULL},                                                         \
    {                                                                                              \
        "trust", OPTION_FLAG, &scenario_trusted, NULL                                              \
    }

struct option_row {
    const char *name; /* Without the dashes. NULL ends the table. */
    enum option_type type;
    void *target;
    bool *given; /* Set to true when the option occurs; may be NULL. */
};

/* Read argv[1 ..]: options into their targets, the rest into `words` (at most `words_max`,
 * at least `words_min`, else an error that shows the command's usage). False after an error,
 * reported on stderr; lists are then empty, and the command exits with EXIT_INPUT. "--help" prints
 * the command's help and exits. */
bool options_read(const struct option_row *options, int argc, char **argv, const char **words,
                  int words_min, int words_max);

/* The number of words before "--", after which a command follows; `argc` if there is none. */
int options_before_command(int argc, char **argv);

/* Is there a check of this name, the value of --check? False, with a message, if not. */
bool options_check(const struct sim_plan *plan, const char *name);

/* The values of --seeds and --jobs; false after a message. */
bool options_seeds(const char *text, uint64_t *first, uint64_t *last);
bool options_jobs(uint64_t given, uint32_t *jobs);

/* Where a file may be a scenario or a recording: does it end in .json, .jsonc or .yaml? */
bool options_is_scenario(const char *file);

/* A whole decimal or 0x number; false if it is not one or does not fit. */
bool options_u64(const char *text, uint64_t *value);

/* Load a scenario with its --set; false after its errors. Release it in either case. */
bool options_load(struct scenario *scenario, const char *file, const struct option_list *sets);

#endif
