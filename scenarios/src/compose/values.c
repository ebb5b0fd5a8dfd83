/* Compose's spellings of commands, durations and sizes, as values of a scenario. */
#include "scenarios/src/compose/compose_internal.h"

#include <inttypes.h>
#include <stdlib.h>
#include <strings.h>

#define BLANKS " \t\r\n"
#define AMOUNT_MAX ((uint64_t)1 << 60)
#define MILLI 1000

/* Remove the quotes and escapes of the word at *rest in place, and move behind it. */
static const char *take_word(struct compose *c, const cJSON *at, char **rest)
{
    char *word = *rest, *out = word, *in = word;
    const char *problem = NULL;
    int quote = 0;
    for (; *in && (quote || !strchr(BLANKS, *in)); in++) {
        if (quote ? *in == quote : *in == '"' || *in == '\'') {
            quote = quote ? 0 : (unsigned char)*in;
            continue;
        }
        if (!quote && strchr(";&|<>", *in)) { /* Compose would silently drop the rest. */
            problem = "no shell reads this line, so ; & | < and > do not work; write sh -c '...'";
        }
        in += *in == '\\' && quote != '\'' && in[1];
        *out++ = *in;
    }
    *rest = in + (*in != '\0');
    *out = '\0';
    if (quote || problem) {
        compose_fail(c, at, "%s: %s", at->string, quote ? "a quote is not closed" : problem);
    }
    return word;
}

void compose_add_words(struct compose *c, const cJSON *command, cJSON *words)
{
    YAML_TREE_EACH (item, command, "") {
        if (cJSON_IsObject(command) || !cJSON_IsString(item)) {
            compose_fail(c, item, "%s: expected a text, or a list of texts", command->string);
        }
        compose_put_text(words, NULL, yaml_tree_text(item, ""));
    }
    char *rest = compose_print(c, "%s", yaml_tree_text(command, ""));
    while (command && *(rest += strspn(rest, BLANKS))) {
        compose_put_text(words, NULL, take_word(c, command, &rest));
    }
}

struct unit {
    const char *name; /* The first that matches counts. NULL ends a table. */
    uint64_t factor;
};

/* Add a decimal number times its unit to *sum. Returns the rest of the text, or NULL. */
static const char *add_amount(const char *text, const struct unit *unit, uint64_t *sum)
{
    const size_t whole = strspn(text, COMPOSE_DIGITS);
    const char *fraction = text + whole + (text[whole] == '.');
    const size_t places = strspn(fraction, COMPOSE_DIGITS);
    const char *name = fraction + places + (fraction[places] == ' ');
    while (unit->name && strncasecmp(name, unit->name, strlen(unit->name)) != 0) {
        unit++;
    }
    const uint64_t count = strtoull(text, NULL, 10);
    if (whole + places == 0 || !unit->name || count > AMOUNT_MAX / unit->factor ||
        *sum > AMOUNT_MAX) {
        return NULL;
    }
    uint64_t part = 0;
    for (size_t i = places; i-- > 0;) {
        part = (part + (uint64_t)(fraction[i] - '0') * unit->factor) / 10;
    }
    *sum += count * unit->factor + part;
    return name + strlen(unit->name);
}

void compose_put_duration(struct compose *c, cJSON *object, const cJSON *node)
{
    static const struct unit units[] = {{"ns", 1},           {"us", SIM_US}, {"\xc2\xb5s", SIM_US},
                                        {"ms", SIM_MS},      {"s", SIM_S},   {"m", 60 * SIM_S},
                                        {"h", 3600 * SIM_S}, {NULL, 0}};
    const char *rest = yaml_tree_text(node, "");
    uint64_t ns = 0;
    for (rest += strcmp(rest, "0") == 0; rest && *rest;) {
        rest = add_amount(rest, units, &ns);
    }
    if (node && !rest) {
        compose_fail(c, node, "%s: expected a duration such as 500ms or 1m30s", node->string);
    } else if (node) {
        compose_put_text(object, node->string, compose_print(c, "%" PRIu64 "ns", ns));
    }
}

uint64_t compose_bytes(struct compose *c, const cJSON *node)
{
    static const struct unit units[] = {{"k", 1 << 10},           {"m", 1 << 20}, {"g", 1 << 30},
                                        {"t", UINT64_C(1) << 40}, {"", 1},        {NULL, 0}};
    uint64_t bytes = 0;
    const char *rest = add_amount(yaml_tree_text(node, ""), units, &bytes);
    if (node && !(rest && IS_ONE_OF(rest, "", "b", "B", "ib", "iB"))) {
        compose_fail(c, node, "%s: expected a size such as 512m or 2gb", node->string);
    }
    return bytes;
}

uint64_t compose_cpus(struct compose *c, const cJSON *node)
{
    static const struct unit units[] = {{"", MILLI}, {NULL, 0}};
    uint64_t thousandths = 0;
    const char *rest = add_amount(yaml_tree_text(node, ""), units, &thousandths);
    if (node && (!rest || *rest)) {
        compose_fail(c, node, "cpus: expected a number such as 2 or 0.5");
    }
    return (thousandths + MILLI - 1) / MILLI;
}

cJSON *compose_typed(const cJSON *node)
{
    if (node->string && IS_ONE_OF(node->string, "command", "prepare", "parallel", "repeat",
                                  "finally", "operations", "environment", "user", "accept")) {
        return compose_copy(node);
    }
    cJSON *copy =
        node->type & YAML_TREE_PLAIN ? cJSON_ParseWithOpts(node->valuestring, NULL, true) : NULL;
    if (cJSON_IsBool(copy) || cJSON_IsNumber(copy)) {
        return copy;
    }
    cJSON_Delete(copy);
    copy = compose_must(cJSON_Duplicate(node, false));
    YAML_TREE_EACH (child, node, "") {
        compose_put(copy, cJSON_IsObject(node) ? child->string : NULL, compose_typed(child));
    }
    return copy;
}
