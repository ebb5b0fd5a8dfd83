/* Interpolation, and the files of variables: .env and env_file. */
#include "scenarios/src/compose/compose_internal.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "scenarios/src/text/decode.h"

#define NESTING_MAX 16
#define VALUE_BYTES_MAX ((size_t)128 << 10) /* Linux passes no longer text to a program. */
#define EXPANDED_BYTES_MAX ((size_t)16 << 20)

const char *compose_variable(const struct compose_scope *scope, const char *name)
{
    const char *value = getenv(name);
    for (size_t i = 0; !value && i < sizeof scope->layers / sizeof(cJSON *); i++) {
        value = cJSON_GetStringValue(compose_member(scope->layers[i], name));
    }
    if (value && scope->user) {
        compose_put_text(compose_object(scope->user, COMPOSE_VALUES), name, value);
    }
    return value;
}

/* ---- Interpolation --------------------------------------------------------------------------- */

struct expansion {
    struct compose *compose;
    const struct compose_scope *scope;
    const cJSON *at;
    FILE *out;
};

/* The brace that closes the one before `text`, or the end. */
static const char *closing_brace(const char *text, const char *end)
{
    for (uint32_t open = 1; text < end; text++) {
        open += (uint32_t)(*text == '{') - (uint32_t)(*text == '}');
        if (open == 0) {
            break;
        }
    }
    return text;
}

static void insert(const struct expansion *e, const char *name, const char *value)
{
    struct compose *c = e->compose;
    if (value && ((size_t)ftell(e->out) + strlen(value) > VALUE_BYTES_MAX ||
                  c->expanded_bytes > EXPANDED_BYTES_MAX)) {
        compose_fail(c, e->at, "the variable %s makes this value too long", name);
        value = NULL;
    }
    if (value) {
        c->expanded_bytes += strlen(value);
        (void)fputs(value, e->out);
    } else if (c->keeps_unset) {
        (void)fprintf(e->out, "${%s}", name);
    }
}

static void expand(const struct expansion *e, const char *text, const char *end, uint32_t nesting);

/* The text from `rest` to `end` follows the name, such as ":-default". */
static void substitute(const struct expansion *e, const char *name, const char *rest,
                       const char *end, uint32_t nesting)
{
    const char *value = compose_variable(e->scope, name);
    const bool has_colon = rest < end && *rest == ':';
    const int sign = rest + has_colon < end ? rest[has_colon] : '\0';
    const char *word = sign ? rest + has_colon + 1 : end;
    const bool is_set = value && (*value || !has_colon);
    if (rest < end && !(sign && strchr("-+?", sign))) {
        compose_fail(e->compose, e->at,
                     "only :-, -, :?, ?, :+ or + can follow the name in ${...}; write $$ for a $ "
                     "that a shell should read");
    } else if (sign == '?' && !is_set) {
        compose_fail(e->compose, e->at,
                     "the variable %s is %s%s%.*s; set it in the shell or in .env", name,
                     value ? "empty" : "missing", word < end ? ": " : "", (int)(end - word), word);
    }
    if (sign != '-' && sign != '+' && e->scope->user) {
        compose_put(compose_object(e->scope->user, COMPOSE_NEEDS), name,
                    compose_placed(cJSON_CreateBool(is_set), e->at));
    }
    if (sign == (is_set ? '+' : '-')) {
        expand(e, word, end, nesting + 1);
    } else if (sign != '+') {
        insert(e, name, is_set ? value : NULL);
    }
}

static void expand(const struct expansion *e, const char *text, const char *end, uint32_t nesting)
{
    while (text < end) {
        const bool braced = *text == '$' && text[1] == '{';
        const char *start = text + 1 + braced;
        const size_t length =
            *text == '$' && !isdigit((unsigned char)*start) ? strspn(start, VARIABLE_LETTERS) : 0;
        const char *last = braced ? closing_brace(start, end) : start + length;
        if (braced && (length == 0 || last == end || nesting == NESTING_MAX)) {
            compose_fail(e->compose, e->at, "%s; write $$ for a plain $",
                         nesting == NESTING_MAX ? "variables are nested too deeply"
                                                : "${ needs a name and a closing }");
            (void)fwrite(text, 1, (size_t)(end - text), e->out);
            return;
        }
        if (length == 0) {
            (void)fputc(*text, e->out);
            text += *text == '$' && text[1] == '$' ? 2 : 1;
        } else {
            substitute(e, compose_print(e->compose, "%.*s", (int)length, start), start + length,
                       last, nesting);
            text = last + braced;
        }
    }
}

char *compose_expand(struct compose *c, const struct compose_scope *scope, const cJSON *at,
                     const char *text)
{
    char *bytes = NULL;
    size_t size_bytes;
    const struct expansion e = {c, scope, at, compose_must(open_memstream(&bytes, &size_bytes))};
    expand(&e, text, text + strlen(text), 0);
    const char *whole = compose_must(fclose(e.out) == 0 ? bytes : NULL);
    char *result = compose_print(c, "%s", whole);
    free(bytes);
    return result;
}

/* ---- Files of variables ---------------------------------------------------------------------- */

struct env_file {
    struct compose *compose;
    const struct compose_scope *scope;
    bool is_raw;
    char *rest;
    cJSON at; /* Only a place. */
};

static char *after_blanks(char *text)
{
    while (decode_blank(text)) {
        text += decode_blank(text);
    }
    return text;
}

/* Remove the escapes of a quoted value in place, and leave a dollar sign as $$. */
static void unescape(char *text, char quote)
{
    static const char letters[] = "abfnrtv\\", codes[] = "\a\b\f\n\r\t\v\\";
    char *out = text;
    for (; *text; text++) {
        if (*text != '\\' || !text[1]) {
            *out++ = *text;
            continue;
        }
        const char *letter = strchr(letters, *++text);
        if (quote == '"' && letter) {
            *out++ = codes[letter - letters];
            continue;
        }
        if (*text != quote) {
            *out++ = quote == '"' && *text == '$' ? '$' : '\\';
        }
        *out++ = *text;
    }
    *out = '\0';
}

static const char *take_quoted(struct env_file *f)
{
    const cJSON start = f->at;
    const char quote = *f->rest++;
    char *value = f->rest;
    for (; *f->rest && *f->rest != quote; f->rest++) {
        f->rest += *f->rest == '\\' && f->rest[1];
        f->at.valueint += *f->rest == '\n';
    }
    if (!*f->rest) {
        compose_fail(f->compose, &start, "this value lacks its closing quote");
        return NULL;
    }
    *f->rest++ = '\0';
    unescape(value, quote);
    return quote == '"' ? compose_expand(f->compose, f->scope, &start, value) : value;
}

static char *take_line(struct env_file *f)
{
    const size_t length = strcspn(f->rest, "\n");
    f->rest += length;
    return compose_print(f->compose, "%.*s", (int)length, f->rest - length);
}

static bool starts_comment(const char *text)
{
    return *text != '\t' && decode_blank(text) && text[decode_blank(text)] == '#';
}

static const char *take_value(struct env_file *f)
{
    if (f->is_raw) {
        return take_line(f);
    }
    f->rest = after_blanks(f->rest);
    if (*f->rest == '"' || *f->rest == '\'') {
        return take_quoted(f);
    }
    char *value = take_line(f), *end = value;
    for (char *at = value; *at && !starts_comment(at);) {
        const size_t blank = decode_blank(at);
        at += blank ? blank : 1;
        end = blank ? end : at;
    }
    *end = '\0';
    return compose_expand(f->compose, f->scope, &f->at, value);
}

static void take_variable(struct env_file *f, cJSON *found)
{
    const cJSON start = f->at;
    const size_t prefix = strlen("export");
    if (strncmp(f->rest, "export", prefix) == 0 && decode_blank(f->rest + prefix)) {
        f->rest = after_blanks(f->rest + prefix);
    }
    const size_t length = strspn(f->rest, VARIABLE_LETTERS ".-[]");
    const char *name = compose_print(f->compose, "%.*s", (int)length, f->rest), *value = NULL;
    f->rest = after_blanks(f->rest + length);
    if (length > 0 && (*f->rest == '=' || *f->rest == ':')) {
        f->rest++;
        value = take_value(f);
    } else if (*take_line(f)) {
        compose_fail(f->compose, &start, "expected NAME=VALUE, or a comment that starts with #");
    } else {
        value = compose_variable(f->scope, name);
    }
    if (value) {
        compose_placed(compose_put_text(found, name, value), &start);
    }
}

bool compose_read_env(struct compose *c, const struct compose_scope *scope, const char *file,
                      bool is_raw, cJSON *found)
{
    char *text = c->read_file(file);
    if (!text) {
        return false;
    }
    struct env_file f = {c, scope, is_raw, text, compose_add_file(c, file, NULL)};
    f.at.valueint = 1;
    for (uint32_t count = 0; *(f.rest = after_blanks(f.rest));) {
        if (*f.rest == '\n') {
            f.rest++;
            f.at.valueint++;
        } else if (*f.rest == '#') {
            f.rest += strcspn(f.rest, "\n");
        } else if (count++ < COMPOSE_MEMBERS_MAX) {
            take_variable(&f, found);
        } else {
            compose_fail(c, &f.at, "too many variables; the limit is %d", COMPOSE_MEMBERS_MAX);
            break;
        }
    }
    free(text);
    return true;
}
