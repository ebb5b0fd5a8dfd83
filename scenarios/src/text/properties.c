#include "scenarios/src/text/properties.h"

#include <ctype.h>
#include <stdlib.h>

#include "scenarios/src/text/decode.h"
#include "sim/base/sort.h"

#define BLANKS " \t\f"

/* Join the next line with its continuations, keeping its escapes. NULL for a comment or an empty
 * line. */
static char *take_line(char **rest, uint32_t *lines_read)
{
    char *line = *rest;
    char *from = line + strspn(line, BLANKS);
    char *to = line;
    bool dangling = false; /* Java takes a last, lone backslash for an empty key. */
    ++*lines_read;
    while (*from && *from != '\n') {
        if (to == line && (*from == '#' || *from == '!')) {
            from += strcspn(from, "\n");
        } else if (*from == '\\' && (from[1] == '\n' || !from[1])) {
            dangling = !from[1] || !from[2];
            *lines_read += from[1] == '\n';
            from += 1 + (from[1] == '\n');
            from += strspn(from, BLANKS);
        } else {
            if (*from == '\\') {
                *to++ = *from++;
            }
            *to++ = *from++;
        }
    }
    *rest = from + (*from == '\n');
    *to = '\0';
    return *line || dangling ? line : NULL;
}

/* The value of \uXXXX at `at`; -1 if it is something else. */
static int32_t unicode_escape(const char *at)
{
    char digits[5] = "";
    if (at[0] != '\\' || at[1] != 'u' || strspn(at + 2, "0123456789abcdefABCDEF") < 4) {
        return -1;
    }
    memcpy(digits, at + 2, 4);
    return (int32_t)strtol(digits, NULL, 16);
}

static bool unescape(char *text)
{
    static const char letters[] = "tnrf", controls[] = "\t\n\r\f";
    char *to = text;
    for (const char *at = text; *at;) {
        int32_t code = unicode_escape(at);
        if (code >= 0) {
            at += 6;
            if ((code & 0xfc00) == 0xd800 && (unicode_escape(at) & ~0x3ff) == 0xdc00) {
                code = 0x10000 + ((code & 0x3ff) << 10 | (unicode_escape(at) & 0x3ff));
                at += 6;
            }
            to = decode_put(to, code == 0 || (code & 0xfff800) == 0xd800 ? 0xfffd : (uint32_t)code);
        } else if (*at != '\\') {
            *to++ = *at++;
        } else if (at[1] == 'u') {
            return false;
        } else {
            const char *letter = strchr(letters, at[1]);
            *to++ = (char)(letter ? controls[letter - letters] : at[1]);
            at += 2;
        }
    }
    *to = '\0';
    return true;
}

static bool split(char *line, struct property *property)
{
    char *end = line;
    while (*end && !strchr("=:" BLANKS, *end)) {
        end += *end == '\\' ? 2 : 1;
    }
    char *value = end + strspn(end, BLANKS);
    value += *value == '=' || *value == ':';
    property->key = line;
    property->value = value + strspn(value, BLANKS);
    *end = '\0';
    return unescape(line) && unescape(property->value);
}

static int by_line(const void *a, const void *b)
{
    return sim_compare(((const struct property *)a)->line, ((const struct property *)b)->line);
}

static int by_key(const void *a, const void *b)
{
    const int order = strcmp(((const struct property *)a)->key, ((const struct property *)b)->key);
    return order ? order : by_line(a, b);
}

bool properties_read(struct properties *p, char *text)
{
    size_t lines = 1;
    for (const char *at = text; *at; at++) {
        lines += *at == '\n';
    }
    *p = (struct properties){.items = calloc(lines, sizeof *p->items)};
    if (!p->items) {
        return false;
    }
    size_t count = 0;
    for (uint32_t lines_read = 0; *text;) {
        p->items[count].line = lines_read + 1;
        char *line = take_line(&text, &lines_read);
        if (line && !split(line, &p->items[count++])) {
            p->bad_line = p->items[count - 1].line;
            return false;
        }
    }
    qsort(p->items, count, sizeof *p->items, by_key);
    for (size_t i = 0; i < count; i++) {
        if (i + 1 == count || strcmp(p->items[i].key, p->items[i + 1].key) != 0) {
            p->items[p->count++] = p->items[i];
        }
    }
    qsort(p->items, p->count, sizeof *p->items, by_line);
    return true;
}

const char *properties_trimmed(const struct property *property)
{
    char *value = property->value;
    for (size_t length = strlen(value); length > 0 && (uint8_t)value[length - 1] <= ' '; length--) {
        value[length - 1] = '\0';
    }
    return value + strspn(value, BLANKS "\r\n");
}

bool properties_lists(const char *const *keys, const char *key)
{
    for (; *keys; keys++) {
        const size_t length = strcspn(*keys, "*");
        if (strncmp(*keys, key, length) == 0 && ((*keys)[length] || !key[length])) {
            return true;
        }
    }
    return false;
}

bool properties_may_print(const char *key)
{
    const size_t first = strspn(key, "abcdefghijklmnopqrstuvwxyz0123456789");
    size_t length = first;
    while (isalnum((unsigned char)key[length]) || (key[length] && strchr("._-", key[length]))) {
        length++;
    }
    return islower((unsigned char)*key) && first <= 20 && key[first] == '.' && !key[length] &&
           length < 200;
}

bool properties_names_secret(const char *text)
{
    static const char *const words[] = {"password",   "secret",      "jaas",      "token",
                                        "credential", "oauthbearer", "user.info", "store.key",
                                        "master.key", "access.key",  "key.pem",   NULL};
    const char *const *word = words;
    while (*word && !strstr(text, *word)) {
        word++;
    }
    return *word != NULL;
}
