/* The commands: each is a row of the table in cli/help.c, with its help. */
#ifndef SCENARIOS_COMMAND_H
#define SCENARIOS_COMMAND_H

#include "sim/base/base.h"

/* FALLACY_VERSION, a string, is the project's version in meson.build. */

enum exit_code {
    EXIT_MET = 0,   /* Every expectation was met. */
    EXIT_UNMET = 1, /* Some was not; a replay diverged. */
    EXIT_INPUT = 2, /* Bad input, or an output that cannot be written. */
    EXIT_FAULT = 3, /* An error in this program. */
                    /* Stopped by a signal: interrupt_exit_code(). */
};

/* An option, or without `name` a word that selects what the command does. */
struct command_option {
    const char *name;  /* Without the dashes. */
    const char *value; /* What follows it; NULL for a flag. */
    const char *summary;
};

struct command {
    const char *group; /* Its heading in `fallacy help`. */
    const char *name;
    const char *usage;                    /* Its arguments, on one line. */
    const char *summary;                  /* A sentence. */
    const struct command_option *options; /* Ends with a row without a summary. */
    const char *const *notes;             /* Paragraphs; NULL-terminated, or NULL. */
    const char *const *examples;          /* Command lines without the program; the same. */
    /* argv[0] is the command's name. NULL in the rows of its subcommands, which follow it, and
     * have names such as "kafka import". */
    int (*run)(int argc, char **argv);
    bool takes_scenario; /* Its first argument may be the name of a scenario of the catalogue. */
};

extern const struct command commands[]; /* Ends with a row whose name is NULL. */
/* NULL after an error that suggests the nearest name. */
const struct command *command_find(const char *name);
/* The subcommand that `word` selects; NULL if there is none, or no word. */
const struct command *command_part(const struct command *command, const char *word);

/* Print help on stdout; the commands to begin with if `command` is NULL. */
void command_help(const struct command *command);

/* The whole program: argv as main() gets it; returns an enum exit_code. */
int command_main(int argc, char **argv);

/* `fallacy run` for a command that adds to its output. */
struct sim_sink;
struct sim_world;
struct run_observer {
    void *context;
    const struct sim_sink *sink; /* Used unless the run is recorded; may be NULL. */
    void (*ended)(void *context, const struct sim_world *world); /* After the result is printed. */
};
int command_run_file(const char *file, const char **sets, size_t set_count, const char *out,
                     const struct run_observer *observer);

int command_run(int argc, char **argv);
int command_exec(int argc, char **argv);
int command_replay(int argc, char **argv);
int command_sweep(int argc, char **argv);
int command_hunt(int argc, char **argv);
int command_import(int argc, char **argv);
int command_lab(int argc, char **argv);
int command_merge(int argc, char **argv);
int command_confirm(int argc, char **argv);
int command_shrink(int argc, char **argv);
int command_explain(int argc, char **argv);
int command_export(int argc, char **argv);
int command_report(int argc, char **argv);
int command_page(int argc, char **argv);
int command_course(int argc, char **argv);
int command_show(int argc, char **argv);
int command_check(int argc, char **argv);
int command_kafka(int argc, char **argv);
int command_kafka_verify(int argc, char **argv);
int command_maelstrom(int argc, char **argv);
int command_servers(int argc, char **argv);
int command_list(int argc, char **argv);
int command_compile(int argc, char **argv);
int command_help_main(int argc, char **argv);
int command_completion(int argc, char **argv);

#endif
