/* Words of command lines that the program prints to be pasted into a shell. */
#ifndef SCENARIOS_SHELL_WORD_H
#define SCENARIOS_SHELL_WORD_H

#include <stdio.h>

/* Write a blank, and `word` as a shell reads it: in single quotes unless it needs none. */
void shell_put_word(const char *word, FILE *stream);
/* A line that makes a shell execute `words`, which end with NULL; free() it. NULL: no memory. */
char *shell_command(const char *const *words);

/* The program as it was called, "build/fallacy", as a shell reads it. It need not be on the
 * PATH. */
void shell_program_is(const char *called);
const char *shell_program(void);

/* Remember a value of --plugin, which must stay valid. */
void shell_plugin_is(const char *given);

/* "build/fallacy run x.json --seed 3 --set duration=5s": `words` end with NULL, and --set comes
 * before each of `sets`; --trust follows if it was given, and so does each --plugin.
 * If words[1] is the file of given.h, the line has the rest of that system too.
 * The line is valid until the next call. */
const char *shell_line(const char *const *words, const char *const *sets, size_t set_count);

#endif
