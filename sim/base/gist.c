#include "sim/base/gist.h"

#include <ctype.h>
#include <string.h>

#include "sim/base/verdict.h"

#define DIGITS "0123456789"
#define LETTERS "abcdefghijklmnopqrstuvwxyz"

/* The length of the number that begins a text. A whole word may also be an address or an id in
 * hexadecimal, or a UUID. */
static size_t number_length(const char *text, bool begins_word)
{
    const size_t prefix = strncmp(text, "0x", 2) == 0 ? 2 : 0;
    const size_t length = prefix + strspn(text + prefix, DIGITS "abcdefABCDEF-");
    const bool is_id = begins_word && !isalpha((unsigned char)text[length]) &&
                       (prefix || length >= 8 || strcspn(text, DIGITS) < length);
    return is_id ? length : strspn(text, DIGITS);
}

/* Copy a message without its first word, which names the node, and without its numbers. Those of
 * source lines stay, as in "log.c:12". */
static const char *gist_of(const char *text, char gist[SIM_DETAIL_MAX])
{
    char *end = gist;
    for (const char *at = text + strcspn(text, " "); *at;) {
        const size_t number = number_length(at, at > text && !isalnum((unsigned char)at[-1]));
        const size_t ending = *at == '.' ? 1 + strspn(at + 1, LETTERS) : 0;
        const size_t kept = ending > 1 && at[ending] == ':'
                                ? ending + 1 + strspn(at + ending + 1, DIGITS)
                                : !number;
        memcpy(end, at, kept);
        end += kept;
        at += kept + number;
    }
    *end = '\0';
    return gist;
}

bool sim_same_gist(const char *a, const char *b)
{
    char gists[2][SIM_DETAIL_MAX];
    return strcmp(gist_of(a, gists[0]), gist_of(b, gists[1])) == 0;
}

/* The length of the quoted or bracketed value that begins at `at`, or 0. */
static size_t value_length(const char *at)
{
    if (*at == '"' || *at == '`' ||
        (*at == '\'' && (!isalpha((unsigned char)at[-1]) || at[-1] == 'b'))) {
        const char *end = strchr(at + 1, *at);
        return end ? (size_t)(end + 1 - at) : strlen(at);
    }
    size_t length = 0;
    for (int depth = 0; at[length] && (depth > 0 || strchr("[{", at[length])); length++) {
        depth += (strchr("[{", at[length]) != NULL) - (strchr("]}", at[length]) != NULL);
    }
    return length;
}

static const char *assertion_of(const char *text, char gist[SIM_DETAIL_MAX])
{
    text += strcspn(text, " ");
    const char *message = strstr(text, ": ");
    const size_t head = message ? (size_t)(message + 2 - text) : strlen(text);
    size_t line = message ? head - 2 : 0;
    while (line > 0 && isdigit((unsigned char)text[line - 1])) {
        line--;
    }
    const bool has_place = line > 0 && text[line - 1] == ':';
    char *end = gist;
    for (const char *at = text; at < text + head;) { /* Without a case's parameters. */
        *end++ = *at;
        at += has_place && *at == '[' ? value_length(at) : 1;
    }
    for (const char *at = text + head; *at && !(has_place && *at == ' ');) {
        size_t value = value_length(at) + number_length(at, !isalnum((unsigned char)at[-1]));
        value +=
            value && isdigit((unsigned char)*at) ? strspn(at + value, LETTERS) : 0; /* Its unit. */
        if (!value && isalpha((unsigned char)*at)) {
            *end++ = *at;
        }
        at += value ? value : 1;
    }
    *end = '\0';
    return gist;
}

bool sim_same_assertion(const char *a, const char *b)
{
    char gists[2][SIM_DETAIL_MAX];
    return strcmp(assertion_of(a, gists[0]), assertion_of(b, gists[1])) == 0;
}
