/* Finds the command that the command line names, and runs it. */
#include "cli/common/command.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "cli/common/shell_word.h"
#include "reports/base/errors.h"
#include "reports/base/printer.h"
#include "reports/story/result_json.h"
#include "scenarios/src/run/interrupt.h"
#include "scenarios/src/values/suggest.h"

const struct command *command_find(const char *name)
{
    struct suggestion suggestion = {.word = name};
    for (const struct command *c = commands; c->name; c++) {
        if (suggest_consider(&suggestion, c->name)) {
            return c;
        }
    }
    errors_add("there is no command '%s'%s\nSee: %s help --all", name,
               suggest_text(&suggestion, "").text, shell_program());
    return NULL;
}

const struct command *command_part(const struct command *command, const char *word)
{
    for (const struct command *c = command + 1; word && c->name && !c->run; c++) {
        if (strcmp(strchr(c->name, ' ') + 1, word) == 0) {
            return c;
        }
    }
    return NULL;
}

static bool wants_json(int argc, char **argv)
{
    for (int i = 2; i < argc && strcmp(argv[i], "--") != 0; i++) {
        if (strcmp(argv[i], "--json") == 0) {
            return true;
        }
    }
    return false;
}

int command_main(int argc, char **argv)
{
    printer_start();
    if (argc > 0) {
        shell_program_is(argv[0]);
    }
    if (argc < 2) {
        command_help(NULL);
        return EXIT_INPUT;
    }
    if (strcmp(argv[1], "--version") == 0) {
        printf("fallacy %s\n", FALLACY_VERSION);
        return EXIT_MET;
    }
    if (strcmp(argv[1], "--help") == 0 || strcmp(argv[1], "-h") == 0) {
        command_help(NULL);
        return EXIT_MET;
    }
    const struct command *command = command_find(argv[1]);
    if (!command) {
        return EXIT_INPUT;
    }
    if (!command->run) {
        errors_add("write %s as two arguments, without quotes", command->name);
        return EXIT_INPUT;
    }
    errors_start(command->name);
    (void)signal(SIGPIPE, SIG_IGN); /* Complete recordings even if the reader of stdout has gone. */
    (void)signal(SIGXFSZ, SIG_IGN);
    interrupt_catch();
    const int code = command->run(argc - 1, argv + 1);
    if (code != EXIT_MET && code != EXIT_UNMET && wants_json(argc, argv)) {
        result_json_error();
    }
    const bool printed = fflush(stdout) == 0 && !ferror(stdout);
    if (!printed) {
        errors_add("standard output cannot be written: %s", strerror(errno));
    }
    return interrupted()                                          ? interrupt_exit_code()
           : !printed && (code == EXIT_MET || code == EXIT_UNMET) ? EXIT_INPUT
                                                                  : code;
}
