#include "cli/common/shell_word.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/common/given.h"
#include "nodes/plugin/load.h"
#include "scenarios/src/scenario.h"

void shell_put_word(const char *word, FILE *stream)
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
                                "_-+=./:,@%";
    const char *quote = word[strspn(word, plain)] != '\0' || *word == '\0' ? "'" : "";
    fprintf(stream, " %s", quote);
    for (; *word; word++) {
        /* A quote ends the quoted part, stands alone, and begins the next. */
        fprintf(stream, *word == '\'' ? "'\\%c'" : "%c", *word);
    }
    fputs(quote, stream);
}

char *shell_command(const char *const *words)
{
    char *line = NULL;
    size_t size;
    FILE *stream = open_memstream(&line, &size);
    if (stream) {
        fputs("exec", stream);
        for (; *words; words++) {
            shell_put_word(*words, stream);
        }
        (void)fclose(stream);
    }
    return line;
}

static char *program; /* With a blank in front. */

void shell_program_is(const char *called)
{
    size_t size;
    FILE *stream = open_memstream(&program, &size);
    if (stream) {
        shell_put_word(called, stream);
        (void)fclose(stream);
    }
}

const char *shell_program(void)
{
    return program && *program ? program + 1 : "fallacy";
}

static const char *plugins[PLUGINS_MAX];
static size_t plugin_count;

void shell_plugin_is(const char *given)
{
    for (size_t i = 0; i < plugin_count; i++) {
        if (strcmp(plugins[i], given) == 0) {
            return;
        }
    }
    if (plugin_count < PLUGINS_MAX) {
        plugins[plugin_count++] = given;
    }
}

static void put_each(const char *before, const char *const *words, FILE *stream)
{
    for (; words && *words; words++) {
        fputs(before, stream);
        shell_put_word(*words, stream);
    }
}

const char *shell_line(const char *const *words, const char *const *sets, size_t set_count)
{
    static char *line;
    size_t size;
    free(line);
    line = NULL;
    FILE *stream = open_memstream(&line, &size);
    if (!stream) {
        return "(out of memory)";
    }
    const bool runs = strcmp(words[0], "show") != 0;
    const struct given given = given_with(words[1]);
    fputs(shell_program(), stream);
    shell_put_word(words[0], stream);
    put_each("", given.files, stream);
    put_each(" --profile", given.profiles, stream);
    put_each("", words[1] ? words + 2 : NULL, stream);
    for (size_t i = 0; i < set_count; i++) {
        fputs(" --set", stream);
        shell_put_word(sets[i], stream);
    }
    fputs(runs && scenario_trusted && !given.command ? " --trust" : "", stream);
    for (size_t i = 0; runs && i < plugin_count; i++) {
        fputs(" --plugin", stream);
        shell_put_word(plugins[i], stream);
    }
    fputs(given.command ? " --" : "", stream);
    put_each("", given.command, stream);
    return fclose(stream) == 0 ? line : "(out of memory)";
}
