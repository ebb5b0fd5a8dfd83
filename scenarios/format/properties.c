#include "scenarios/format/properties.h"

#include <string.h>

#define BLANKS " \t\f\r"

/* The next line with its continuations, trimmed; empty for a comment. */
static char *take_line(struct properties *p)
{
    char *line = p->rest + strspn(p->rest, BLANKS);
    char *from = *line == '#' || *line == '!' ? line + strcspn(line, "\n") : line;
    char *to = line;
    p->line = ++p->lines_read;
    while (*from && *from != '\n') {
        const bool escapes = *from == '\\' && from[1];
        from += escapes;
        if (escapes && from[*from == '\r'] == '\n') {
            from = strchr(from, '\n') + 1;
            from += strspn(from, BLANKS);
            p->lines_read++;
        } else {
            *to++ = *from++;
        }
    }
    p->rest = from + (*from == '\n');
    while (to > line && strchr(BLANKS, to[-1])) {
        to--;
    }
    *to = '\0';
    return line;
}

bool properties_next(struct properties *p)
{
    while (*p->rest) {
        char *line = take_line(p);
        if (*line) {
            char *end = line + strcspn(line, "=:" BLANKS);
            const char *value = end + strspn(end, BLANKS);
            value += *value == '=' || *value == ':';
            p->value = value + strspn(value, BLANKS);
            p->key = line;
            *end = '\0';
            return true;
        }
    }
    return false;
}
