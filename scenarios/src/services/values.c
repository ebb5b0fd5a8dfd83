/* The types of values that the settings of services and tests have. */
#include <ctype.h>
#include <stdarg.h>

#include "scenarios/src/services/services.h"

#define SHELL_NAME "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_"

cJSON *service_keep(const struct service_load *s, cJSON *json)
{
    s->l->out_of_memory |= !cJSON_AddItemToArray(s->service->kept, json);
    return json;
}

/* Frees the text. */
static const char *keep_text(const struct service_load *s, char *text)
{
    const cJSON *json = service_keep(s, text ? cJSON_CreateString(text) : NULL);
    free(text);
    return json ? json->valuestring : "";
}

const char *service_format(const struct service_load *s, const char *format, ...)
{
    char *text;
    va_list arguments;
    va_start(arguments, format);
    const int length = vasprintf(&text, format, arguments);
    va_end(arguments);
    return keep_text(s, length < 0 ? NULL : text);
}

static bool is_filled(const struct service_load *s, const struct json_at *at)
{
    const char *text;
    return load_text(s->l, at, &text) && (text[0] || load_error(s->l, at, "must not be empty"));
}

const char *service_text(const struct service_load *s, const struct json_at *object,
                         const char *key)
{
    const struct json_at at = json_member(object, key);
    return at.json && is_filled(s, &at) ? service_format(s, "%s", at.json->valuestring) : NULL;
}

bool service_object(const struct service_load *s, const struct json_at *at, const char *const *keys)
{
    if (!at->json || !keys) {
        return at->json && (cJSON_IsObject(at->json) || load_expected(s->l, at, "an object"));
    }
    return load_named_keys(s->l, at, at->key ? at->key : at->parent->key, keys);
}

bool service_array(const struct service_load *s, const struct json_at *at, uint32_t limit)
{
    return at->json && load_array(s->l, at, limit);
}

bool service_texts(const struct service_load *s, const struct json_at *at)
{
    bool good = service_array(s, at, JSON_MEMBERS_MAX);
    JSON_EACH (element, at) {
        good = good && is_filled(s, &element);
    }
    return good;
}

static bool is_in_name(char c)
{
    return isalnum((unsigned char)c) || c == '_' || c == '-' || c == '.';
}

const char *service_relocate(const struct service_load *s, const char *text)
{
    const char *real = s->service->checkout;
    const size_t length = strlen(real);
    const bool is_distinct = strchr(real + 1, '/'); /* A text may mean /tmp or /app itself. */
    char *moved = NULL;
    size_t size_bytes;
    FILE *out = open_memstream(&moved, &size_bytes);
    for (const char *at = text; out && *at;) {
        const bool found = is_distinct && strncmp(at, real, length) == 0 &&
                           !is_in_name(at[length]) && (at == text || !is_in_name(at[-1]));
        (void)(found ? fputs(SERVICE_PROJECT_PATH, out) : fputc(*at, out));
        at += found ? length : 1;
    }
    return keep_text(s, out && fclose(out) == 0 ? moved : NULL);
}

/* ---- Commands ------------------------------------------------------------------------------ */

static void print_word(FILE *out, const char *word)
{
    const bool is_plain = *word && !word[strspn(word, SHELL_NAME "-./:=,")];
    (void)fputs(is_plain ? " " : " '", out);
    for (; *word; word++) {
        (void)(*word == '\'' ? fputs("'\\''", out) : fputc(*word, out));
    }
    (void)fputs(is_plain ? "" : "'", out);
}

/* The shell drops variables with names such as discovery.type. */
static void print_odd_variables(FILE *out, const cJSON *environment)
{
    const char *before = " /usr/bin/env";
    const cJSON *variable;
    cJSON_ArrayForEach(variable, environment)
    {
        if (variable->valuestring[strspn(variable->valuestring, SHELL_NAME)] != '=') {
            (void)fputs(before, out);
            print_word(out, variable->valuestring);
            before = "";
        }
    }
}

static const char *line_of_words(const struct service_load *s, const struct json_at *at,
                                 const cJSON *environment)
{
    char *line = NULL;
    size_t size_bytes;
    FILE *out = open_memstream(&line, &size_bytes);
    if (out) {
        (void)fputs("exec", out);
        print_odd_variables(out, environment);
        JSON_EACH (element, at) {
            const char *word = "";
            load_text(s->l, &element, &word);
            print_word(out, word);
        }
        (void)fclose(out);
    }
    return keep_text(s, line);
}

const char *service_command(const struct service_load *s, const struct json_at *at,
                            const cJSON *environment)
{
    const char *line = cJSON_IsArray(at->json) && at->json->child
                           ? line_of_words(s, at, environment)
                           : cJSON_GetStringValue(at->json);
    if (!line || !line[strspn(line, " \t\n")]) {
        if (at->json) {
            load_expected(s->l, at, "a command: a line for the shell, or an array of words");
        }
        return NULL;
    }
    char shown[SIM_DETAIL_MAX];
    const char *start = line + (cJSON_IsArray(at->json) ? strlen("exec ") : 0);
    load_trusted(s->l, at, secrets_mask_into(shown, sizeof shown, start));
    return service_relocate(s, line);
}
