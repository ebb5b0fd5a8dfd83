#include "nodes/supervisor/secrets.h"

#include <assert.h>
#include <ctype.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SHORTEST 3
#define LONG_ENOUGH 8 /* A shorter secret, such as "test", is masked only as a whole word. */

struct secret {
    struct secret *next;
    char *name;
    size_t length;
    char value[];
};

static struct secret *secrets[UCHAR_MAX + 1]; /* By their first byte; the longest first. */

static void remember(const char *name, const char *value, size_t length)
{
    if (length < SHORTEST) {
        return;
    }
    struct secret **link = &secrets[(unsigned char)*value];
    for (; *link && (*link)->length >= length; link = &(*link)->next) {
        if ((*link)->length == length && memcmp((*link)->value, value, length) == 0) {
            return;
        }
    }
    struct secret *secret = malloc(sizeof *secret + length + strlen(name) + 1);
    assert(secret);
    *secret = (struct secret){*link, secret->value + length, length};
    memcpy(secret->value, value, length);
    memcpy(secret->name, name, strlen(name) + 1);
    *link = secret;
}

static bool suggests_secret(const char *name, const char *value)
{
    static const char *const parts[] = {"PASS", "_PW",  "SECRET", "TOKEN",  "KEY",
                                        "CRED", "AUTH", "SALT",   "COOKIE", "_PIN"};
    static const char *const switches[] = {"yes", "true", "false", "off", "none"};
    bool found = strcasecmp(name, "PW") == 0 || strcasecmp(name, "PIN") == 0;
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        found |= strcasestr(name, parts[i]) != NULL;
    }
    for (size_t i = 0; i < sizeof switches / sizeof *switches; i++) {
        found &= strcasecmp(value, switches[i]) != 0;
    }
    return found;
}

/* As in scheme://user:password@host, with or without the scheme. */
static void remember_password(const char *name, const char *value)
{
    const char *scheme = strstr(value, "://");
    const char *colon = strchr(scheme ? scheme + 1 : value, ':');
    const char *end = strrchr(value, '@');
    if (colon && end && colon < end && value[0] != '/') {
        remember(name, colon + 1, (size_t)(end - colon - 1));
    }
}

/* As in "host=db password=abc" and "...?password=abc&ssl=true". */
static void remember_parameters(const char *name, const char *value)
{
    static const char *const keys[] = {"password=", "pwd=", "secret=", "token="};
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        for (const char *at = strcasestr(value, keys[i]); at; at = strcasestr(at, keys[i])) {
            at += strlen(keys[i]);
            const bool is_quoted = *at == '"' || *at == '\'';
            at += is_quoted;
            remember(name, at, strcspn(at, is_quoted ? "\"'" : " &;\r\n"));
        }
    }
}

void secrets_add(const char *name, const char *value, bool is_given)
{
    const bool is_secret = suggests_secret(name, value);
    remember_password(name, value);
    remember_parameters(name, value);
    while (*value) { /* Logs show a value line by line. */
        const size_t length = strcspn(value, "\r\n");
        if (is_secret ||
            (is_given && length >= LONG_ENOUGH && strspn(value, "0123456789.:") < length)) {
            remember(name, value, length);
        }
        value += length + (value[length] != '\0');
    }
}

static bool is_in_word(char c)
{
    return isalnum((unsigned char)c) || c == '_';
}

static const struct secret *secret_at(const char *begin, const char *at, const char *end)
{
    for (const struct secret *s = secrets[(unsigned char)*at]; s; s = s->next) {
        if (s->length > (size_t)(end - at) || memcmp(at, s->value, s->length) != 0) {
            continue;
        }
        const bool is_part = (at > begin && is_in_word(at[-1])) ||
                             (at + s->length < end && is_in_word(at[s->length]));
        if (s->length >= LONG_ENOUGH || !is_part) {
            return s;
        }
    }
    return NULL;
}

char *secrets_mask(const void *data, size_t *size_bytes)
{
    const char *end = (const char *)data + *size_bytes;
    char *masked = NULL;
    FILE *out = open_memstream(&masked, size_bytes);
    assert(out);
    for (const char *at = data; at < end;) {
        const struct secret *secret = secret_at(data, at, end);
        (void)(secret ? fprintf(out, "${%s}", secret->name) : putc_unlocked(*at, out));
        at += secret ? secret->length : 1;
    }
    (void)fclose(out);
    return masked;
}

char *secrets_mask_into(char *out, size_t size_bytes, const char *text)
{
    char *masked = secrets_mask(text, &(size_t){strlen(text)});
    (void)snprintf(out, size_bytes, "%s", masked);
    free(masked);
    return out;
}
