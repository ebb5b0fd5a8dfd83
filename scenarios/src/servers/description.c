#include "scenarios/src/servers/description.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "scenarios/src/json/json.h"
#include "scenarios/src/text/decode.h"
#include "scenarios/src/values/suggest.h"
#include "scenarios/src/values/units.h"

#define SETTLE_NS (30 * SIM_S)
#define VARIABLES_MAX 50

struct reader {
    const char *text;
    size_t size_bytes;
    char *problem; /* The first one. */
};

__attribute__((format(printf, 3, 4))) static void
complain(struct reader *r, const struct json_at *at, const char *format, ...)
{
    if (r->problem[0]) {
        return;
    }
    bool in_text;
    const struct json_place place = json_locate(at, false, r->text, r->size_bytes, &in_text);
    const int used =
        snprintf(r->problem, DESCRIPTION_PROBLEM_MAX, "%u:%u: ", place.line, place.column);
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(r->problem + used, DESCRIPTION_PROBLEM_MAX - (size_t)used, format, arguments);
    va_end(arguments);
}

/* The index of `word` among `words`; -1 after a complaint. */
static int choose(struct reader *r, const struct json_at *at, const char *what, const char *word,
                  const char *const *words)
{
    struct suggestion suggestion = {.word = word};
    const int place = suggest_among(&suggestion, words);
    if (place >= 0) {
        return place;
    }
    if (suggestion.nearest) {
        complain(r, at, "there is no %s \"%.60s\"; did you mean \"%s\"?", what, word,
                 suggestion.nearest);
    }
    complain(r, at, "there is no %s \"%.60s\"; see docs/servers.md", what, word);
    return -1;
}

/* Is it an object? `keys` are the allowed ones; NULL: any. */
static bool is_object(struct reader *r, const struct json_at *at, const char *const *keys)
{
    if (!cJSON_IsObject(at->json)) {
        complain(r, at, "expected an object");
        return false;
    }
    JSON_EACH (member, at) {
        if (keys) {
            (void)choose(r, &member, "key", member.key, keys);
        }
    }
    return true;
}

/* Is it present, and an array of at most `limit` elements? */
static bool is_array(struct reader *r, const struct json_at *at, int limit)
{
    const bool fits = cJSON_IsArray(at->json) && cJSON_GetArraySize(at->json) <= limit;
    if (at->json && !fits) {
        complain(r, at, "expected an array of at most %d elements", limit);
    }
    return fits;
}

static const char *string_of(struct reader *r, const struct json_at *at)
{
    if (at->json && !cJSON_IsString(at->json)) {
        complain(r, at, "expected a string");
    }
    return at->json && cJSON_IsString(at->json) ? at->json->valuestring : "";
}

static const char *string_at(struct reader *r, const struct json_at *object, const char *key)
{
    const struct json_at at = json_member(object, key);
    return string_of(r, &at);
}

static void check_placeholders(struct reader *r, const struct json_at *at, const char *text)
{
    const char *unknown = server_unknown_placeholder(text);
    if (unknown) {
        complain(r, at, "there is no placeholder %.*s; see docs/servers.md",
                 (int)strcspn(unknown, "}") + 1, unknown);
    }
}

/* A string with placeholders, or an array of them, each of which `end` follows. The tree's
 * `valuestring` then has the whole text. */
static const char *template_of(struct reader *r, const struct json_at *at, const char *end)
{
    if (!cJSON_IsArray(at->json)) {
        check_placeholders(r, at, string_of(r, at));
        return string_of(r, at);
    }
    size_t size_bytes = 1;
    JSON_EACH (part, at) {
        check_placeholders(r, &part, string_of(r, &part));
        size_bytes += strlen(string_of(r, &part)) + strlen(end);
    }
    char *text = cJSON_malloc(size_bytes);
    if (!text) {
        complain(r, at, "out of memory");
        return "";
    }
    char *next = text;
    *next = '\0';
    JSON_EACH (part, at) {
        next = stpcpy(stpcpy(next, string_of(r, &part)), end);
    }
    ((cJSON *)at->json)->valuestring = text;
    return text;
}

static const char *template_at(struct reader *r, const struct json_at *object, const char *key,
                               const char *otherwise)
{
    const struct json_at at = json_member(object, key);
    return at.json ? template_of(r, &at, " ") : otherwise;
}

/* An object of templates. Its keys are absolute paths if `of_files`. */
static const cJSON *templates_at(struct reader *r, const struct json_at *object, const char *key,
                                 bool of_files)
{
    const struct json_at at = json_member(object, key);
    if (!at.json || !is_object(r, &at, NULL)) {
        return NULL;
    }
    if (cJSON_GetArraySize(at.json) > VARIABLES_MAX) {
        complain(r, &at, "expected at most %d members", VARIABLES_MAX);
    }
    JSON_EACH (member, &at) {
        if (of_files && member.key[0] != '/' && strstr(member.key, "{data}/") != member.key) {
            complain(r, &member, "the path of a file must begin with / or {data}/");
        }
        check_placeholders(r, &member, member.key);
        (void)template_of(r, &member, of_files ? "\n" : " ");
    }
    return at.json;
}

/* 0 or 1; -1 if it is absent. */
static int flag_at(struct reader *r, const struct json_at *object, const char *key)
{
    const struct json_at at = json_member(object, key);
    if (at.json && !cJSON_IsBool(at.json)) {
        complain(r, &at, "expected true or false");
    }
    return at.json ? cJSON_IsTrue(at.json) : -1;
}

static struct log_rule read_rule(struct reader *r, const struct json_at *at)
{
    static const char *const keys[] = {"match",     "role",  "term",  "controller", "started",
                                       "fatal",     "bug",   "show",  "removed",    "never",
                                       "sometimes", "agree", "allow", NULL};
    struct log_rule rule = {.match = "", .role = -1};
    if (!is_object(r, at, keys)) {
        return rule;
    }
    const struct json_at role = json_member(at, "role");
    rule.match = string_at(r, at, "match");
    rule.role = role.json ? choose(r, &role, "role", string_of(r, &role), SERVER_ROLES) : -1;
    rule.controller = flag_at(r, at, "controller");
    rule.term = flag_at(r, at, "term") > 0;
    rule.started = flag_at(r, at, "started") > 0;
    rule.fatal = flag_at(r, at, "fatal") > 0;
    rule.bug = flag_at(r, at, "bug") > 0;
    rule.show = flag_at(r, at, "show") > 0;
    rule.removed = flag_at(r, at, "removed") > 0;
    rule.allow = flag_at(r, at, "allow") > 0;
    rule.claims[LOG_NEVER] = flag_at(r, at, "never") > 0;
    rule.claims[LOG_SOMETIMES] = flag_at(r, at, "sometimes") > 0;
    rule.claims[LOG_AGREE] = flag_at(r, at, "agree") > 0;
    if (!rule.match[0]) {
        complain(r, at, "a rule needs a pattern in \"match\"");
    } else if (rule.claims[LOG_NEVER] && (rule.allow || rule.claims[LOG_SOMETIMES])) {
        complain(r, at, "a rule with \"never\" cannot have \"allow\" or \"sometimes\"");
    } else if (rule.term && !strchr(rule.match, '(')) {
        complain(r, at, "with \"term\", the pattern needs a group, such as \"term ([0-9]+)\"");
    }
    return rule;
}

static void read_rules(struct reader *r, const struct json_at *at, struct log_rules *rules)
{
    if (is_array(r, at, LOG_LIST_MAX)) {
        JSON_EACH (element, at) {
            rules->list[rules->count++] = read_rule(r, &element);
        }
    }
}

static void check_name(struct reader *r, const struct json_at *at, const char *name)
{
    if (name[strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789_-")] || strlen(name) > 40) {
        complain(r, at, "a name has at most 40 lower-case letters, digits, '_' and '-'");
    }
}

static const cJSON *read_operations(struct reader *r, const struct json_at *root)
{
    static_assert(VARIABLES_MAX <= SERVER_OPERATIONS_MAX, "templates_at() limits their number");
    const struct json_at at = json_member(root, "operations");
    if (!templates_at(r, root, "operations", false)) {
        return NULL;
    }
    JSON_EACH (member, &at) {
        check_name(r, &member, member.key);
        if (suggest_is_listed(SERVER_COMMANDS, member.key)) {
            complain(r, &member, "every server has a command of this name already");
        }
    }
    return at.json;
}

static void read_lists(struct reader *r, const struct json_at *root, struct server_description *d)
{
    static const char *const objects[] = {"register", "list", "log", NULL};
    static const uint32_t numbers[] = {SIM_OBJECT_REGISTER, SIM_OBJECT_LIST, SIM_OBJECT_LOG};
    struct json_at at = json_member(root, "objects");
    d->objects = at.json ? 0 : UINT32_C(1) << SIM_OBJECT_REGISTER;
    if (is_array(r, &at, 3)) {
        JSON_EACH (element, &at) {
            const int i = choose(r, &element, "object", string_of(r, &element), objects);
            d->objects |= i < 0 ? 0 : UINT32_C(1) << numbers[i];
        }
    }
    at = json_member(root, "checks");
    d->checks[0] = at.json ? NULL : "starts_again";
    if (is_array(r, &at, SERVER_CHECKS_MAX)) {
        JSON_EACH (element, &at) {
            d->checks[element.index] = string_of(r, &element);
        }
    }
    at = json_member(root, "log");
    read_rules(r, &at, &d->rules);
    at = json_member(root, "sources");
    if (is_array(r, &at, 100)) {
        d->sources = at.json;
        JSON_EACH (element, &at) {
            (void)is_object(r, &element, NULL);
        }
    }
}

static void read_numbers(struct reader *r, const struct json_at *root, struct server_description *d)
{
    struct json_at at = json_member(root, "port");
    int64_t port = 0;
    if (at.json && (!json_is_integer(at.json, &port) || port < 1 || port > UINT16_MAX)) {
        complain(r, &at, "expected a port from 1 to 65535");
    }
    d->port = (uint32_t)port;
    at = json_member(root, "settle");
    d->settle_ns = SETTLE_NS;
    char problem[UNITS_PROBLEM_MAX];
    if (at.json && (units_parse(string_of(r, &at), UNITS_DURATION, &d->settle_ns, problem) ||
                    d->settle_ns > 3600 * SIM_S)) {
        complain(r, &at, "expected a duration of at most an hour, such as \"30s\"");
    }
}

static void read_root(struct reader *r, struct server_description *d)
{
    static const char *const keys[] = {
        "name",       "summary",        "binary",  "command", "adapter",
        "peer",       "peer_separator", "joins",   "files",   "environment",
        "port",       "log_prefix",     "log",     "objects", "checks",
        "settle",     "extension",      "sources", "hunt",    "linux_timers",
        "operations", "catches_up",     NULL};
    const struct json_at root = json_root(d->tree);
    if (!is_object(r, &root, keys)) {
        return;
    }
    const struct json_at name = json_member(&root, "name");
    d->name = string_of(r, &name);
    check_name(r, &name, d->name);
    d->summary = string_at(r, &root, "summary");
    d->extension = string_at(r, &root, "extension");
    d->log_prefix = string_at(r, &root, "log_prefix");
    (void)flag_at(r, &root, "linux_timers"); /* It has no effect. */
    d->binary = template_at(r, &root, "binary", "");
    d->command = template_at(r, &root, "command", "");
    d->adapter = template_at(r, &root, "adapter", "");
    d->joins = template_at(r, &root, "joins", "");
    d->peer = template_at(r, &root, "peer", "{address}");
    d->peer_separator = template_at(r, &root, "peer_separator", ",");
    d->files = templates_at(r, &root, "files", true);
    d->environment = templates_at(r, &root, "environment", false);
    d->operations = read_operations(r, &root);
    d->catches_up = flag_at(r, &root, "catches_up") != 0;
    read_numbers(r, &root, d);
    read_lists(r, &root, d);
}

bool description_read(struct server_description *description, const char *bytes, size_t size_bytes,
                      char problem[DESCRIPTION_PROBLEM_MAX])
{
    *description = (struct server_description){.tree = NULL};
    char *text = decode_text(bytes, &size_bytes, DECODE_UTF8);
    struct json_problem wrong = {.message = "out of memory"};
    if (text) {
        json_relax(text);
    }
    if (text && json_check(text, size_bytes, &wrong)) {
        description->tree = cJSON_ParseWithLength(text, size_bytes);
    }
    problem[0] = '\0';
    if (description->tree) {
        read_root(&(struct reader){text, size_bytes, problem}, description);
    } else {
        (void)snprintf(problem, DESCRIPTION_PROBLEM_MAX, "%u:%u: %s", wrong.place.line,
                       wrong.place.column, wrong.message);
    }
    free(text);
    return !problem[0];
}

bool description_add_rules(struct log_rules *rules, const char *text,
                           char problem[DESCRIPTION_PROBLEM_MAX])
{
    struct json_problem wrong;
    rules->given = json_check(text, strlen(text), &wrong) ? cJSON_Parse(text) : NULL;
    char placed[DESCRIPTION_PROBLEM_MAX] = "";
    const struct json_at root = json_root(rules->given);
    read_rules(&(struct reader){text, strlen(text), placed}, &root, rules);
    if (!rules->given || placed[0]) {
        (void)snprintf(problem, DESCRIPTION_PROBLEM_MAX, "%s",
                       placed[0] ? strchr(placed, ' ') + 1 : "expected an array of rules");
        return false;
    }
    return true;
}
