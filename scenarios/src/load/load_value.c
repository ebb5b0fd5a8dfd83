/* Single values, and the errors about them. */
#include "scenarios/src/load/load.h"
#include "scenarios/src/text/properties.h"
#include "sim/base/heap.h"
#include "sim/base/text.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <strings.h>

/* ---- Errors ------------------------------------------------------------------------------ */

/* Room for one more error; the last place says that there are more. NULL: no room. */
static struct scenario_error *new_error(struct load *l)
{
    struct scenario *s = l->scenario;
    if (s->error_count > LOAD_ERRORS_MAX) {
        return NULL;
    }
    if (!sim_heap_room(&s->errors, s->error_count, sizeof *s->errors)) {
        l->out_of_memory = true;
        return NULL;
    }
    struct scenario_error *error = &s->errors[s->error_count++];
    memset(error, 0, sizeof *error);
    if (s->error_count > LOAD_ERRORS_MAX) {
        snprintf(error->path, sizeof error->path, "$");
        snprintf(error->message, sizeof error->message,
                 "more errors follow; only the first %d are "
                 "shown",
                 LOAD_ERRORS_MAX);
        return NULL;
    }
    return error;
}

void load_error_nowhere(struct load *l, const char *path, const char *message)
{
    struct scenario_error *error = new_error(l);
    if (error) {
        snprintf(error->path, sizeof error->path, "%s", path);
        snprintf(error->message, sizeof error->message, "%s", message);
    }
}

static void report(struct load *l, const struct json_at *at, bool at_key, const char *format,
                   va_list arguments)
{
    struct scenario_error *error = new_error(l);
    if (!error) {
        return;
    }
    json_path(at, error->path, sizeof error->path);
    bool in_text;
    const struct json_place place = json_locate(at, at_key, l->text, l->size_bytes, &in_text);
    const char *set = load_set_of(l, error->path, in_text);
    int used = 0;
    if (set) {
        const size_t length = strcspn(set, properties_names_secret(set) ? "=" : "");
        used = snprintf(error->message, sizeof error->message,
                        "--set %.*s: ", length < 100 ? (int)length : 100, set);
    } else {
        error->line = place.line;
        error->column = place.column;
    }
    used += snprintf(error->message + used, sizeof error->message - (size_t)used, "%s", l->within);
    vsnprintf(error->message + used, sizeof error->message - (size_t)used, format, arguments);
}

bool load_error(struct load *l, const struct json_at *at, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    report(l, at, false, format, arguments);
    va_end(arguments);
    return false;
}

bool load_error_key(struct load *l, const struct json_at *at, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    report(l, at, true, format, arguments);
    va_end(arguments);
    return false;
}

bool load_expected(struct load *l, const struct json_at *at, const char *expected)
{
    const cJSON *json = at->json;
    char found[64];
    if (cJSON_IsString(json)) {
        const bool cut = strlen(json->valuestring) > 40;
        snprintf(found, sizeof found, "\"%.40s%s\"", json->valuestring, cut ? "..." : "");
    } else if (cJSON_IsNumber(json)) {
        snprintf(found, sizeof found, "the number %.15g", json->valuedouble);
    } else {
        snprintf(found, sizeof found, "%s",
                 cJSON_IsObject(json)  ? "an object"
                 : cJSON_IsArray(json) ? "an array"
                 : cJSON_IsTrue(json)  ? "true"
                 : cJSON_IsFalse(json) ? "false"
                                       : "null");
    }
    return load_error(l, at, "expected %s, found %s", expected, found);
}

bool load_unknown(struct load *l, const struct json_at *at, const char *what,
                  const struct suggestion *suggestion, const char *otherwise)
{
    if (suggestion->nearest) {
        return load_error(l, at, "there is no %s \"%.60s\"; did you mean \"%.60s\"? %s", what,
                          suggestion->word, suggestion->nearest, otherwise);
    }
    return load_error(l, at, "there is no %s \"%.60s\"; %s", what, suggestion->word, otherwise);
}

/* ---- Objects and arrays ------------------------------------------------------------------ */

/* "a, b, c", cut where it would be too long. */
static void list_names(const char *const *names, char *list, size_t size_bytes)
{
    for (list[0] = '\0'; *names && strlen(list) + strlen(*names) + 6 <= size_bytes; names++) {
        sim_append(list, size_bytes, "%s%s", *names, names[1] ? ", " : "");
    }
    sim_append(list, size_bytes, "%s", *names ? "..." : "");
}

bool load_respell(struct load *l, const struct json_at *at, bool at_key, const char *known)
{
    char *word = at_key ? at->json->string : at->json->valuestring;
    if (!known || strcasecmp(word, known) != 0 || (at_key && json_member(at->parent, known).json)) {
        return false;
    }
    bool in_text;
    const struct json_place place = json_locate(at, at_key, l->text, l->size_bytes, &in_text);
    char *written = l->scenario->text;
    for (uint32_t line = 1; in_text && line < place.line; line++) {
        written = strchr(written, '\n') + 1;
    }
    if (in_text && strncmp(written + place.column, word, strlen(word)) == 0) {
        memcpy(written + place.column, known, strlen(known));
    }
    memcpy(word, known, strlen(known));
    return true;
}

static void unknown_key(struct load *l, const struct json_at *at, const char *const *keys,
                        const char *object_name)
{
    struct suggestion suggestion = {.word = at->key};
    suggest_among(&suggestion, keys);
    if (load_respell(l, at, true, suggestion.nearest)) {
        return;
    }
    if (suggestion.nearest && strcasecmp(at->key, suggestion.nearest) == 0) {
        load_error_key(l, at, "duplicate key: \"%.60s\" is already in this object as \"%s\"",
                       at->key, suggestion.nearest);
        return;
    }
    if (suggestion.nearest) {
        load_error_key(l, at, "unknown key \"%.60s\"; did you mean \"%s\"?", at->key,
                       suggestion.nearest);
        return;
    }
    char known[200];
    list_names(keys, known, sizeof known);
    load_error_key(l, at, "unknown key \"%.60s\"; the keys of %s are %s", at->key, object_name,
                   known);
}

bool load_named_keys(struct load *l, const struct json_at *at, const char *name,
                     const char *const *keys)
{
    if (!cJSON_IsObject(at->json)) {
        char known[160];
        char expected[200];
        list_names(keys, known, sizeof known);
        snprintf(expected, sizeof expected, "an object with the keys %s", known);
        return load_expected(l, at, expected);
    }
    JSON_EACH (key, at) {
        if (!suggest_is_listed(keys, key.key)) {
            unknown_key(l, &key, keys, name);
        }
    }
    return true;
}

/* Add the names of a table's rows, those of `fields` only unless that is 0. */
static size_t add_names(const struct sim_knob *table, uint32_t fields, const char **names,
                        size_t count)
{
    for (const struct sim_knob *k = table; k && k->type != SIM_KNOB_END; k = sim_knob_next(k)) {
        if (!k->name && k->type == SIM_KNOB_OBJECT) {
            count = add_names(k->part, 0, names, count);
        } else if (k->name && (!fields || (fields >> k->field & 1))) {
            assert(count + 1 < LOAD_KEYS_MAX);
            names[count++] = k->name;
        }
    }
    return count;
}

bool load_keys(struct load *l, const struct json_at *at, const char *name,
               const struct sim_knob *keys, const struct sim_knob *knobs, uint32_t fields)
{
    const char *names[LOAD_KEYS_MAX] = {NULL};
    add_names(knobs, fields, names, add_names(keys, 0, names, 0));
    return load_named_keys(l, at, name, names);
}

bool load_object(struct load *l, const struct json_at *at, enum load_object object)
{
    const struct load_object_info *info = &load_objects[object];
    return load_keys(l, at, info->name, info->keys, info->knobs, info->fields);
}

/* The keys for times, and those of all actions. */
bool load_fault_object(struct load *l, const struct json_at *at)
{
    const char *names[LOAD_KEYS_MAX] = {NULL};
    struct load_action action;
    size_t count = add_names(load_objects[LOAD_FAULT].keys, 0, names, 0);
    for (uint32_t i = 0; load_action_at(i, &action); i++) {
        assert(count + 1 < LOAD_KEYS_MAX);
        names[count++] = action.key;
    }
    return load_named_keys(l, at, load_objects[LOAD_FAULT].name, names);
}

bool load_arguments_object(struct load *l, const struct json_at *at, uint32_t fault_kind)
{
    const char *names[LOAD_KEYS_MAX] = {NULL};
    const struct sim_knob *other;
    size_t count = add_names(sim_fault_arguments(fault_kind), 0, names, 0);
    for (uint32_t i = 1; (other = load_variant(fault_kind, i)) != NULL; i++) {
        count = add_names(other, 0, names, count);
    }
    return load_named_keys(l, at, load_fault_key(fault_kind), names);
}

/* When and by whom, and one of all that the nodes can be asked for. */
bool load_step_object(struct load *l, const struct json_at *at, const struct sim_node_kind *kind)
{
    struct sim_knob operations[SIM_FUNCTIONS_MAX + 1];
    load_operation_keys(kind, operations);
    return load_keys(l, at, load_objects[LOAD_STEP].name, load_objects[LOAD_STEP].keys, operations,
                     0);
}

bool load_array(struct load *l, const struct json_at *at, uint32_t limit)
{
    if (!cJSON_IsArray(at->json)) {
        return load_expected(l, at, "an array");
    }
    const int count = cJSON_GetArraySize(at->json);
    if ((uint32_t)count > limit) {
        return load_error(l, at, "there are %d entries; the limit is %" PRIu32, count, limit);
    }
    return true;
}

bool load_required(struct load *l, const struct json_at *object, const char *key,
                   struct json_at *member)
{
    *member = json_member(object, key);
    return member->json || load_error(l, object, "\"%s\" is missing", key);
}

/* ---- Values ------------------------------------------------------------------------------ */

bool load_text(struct load *l, const struct json_at *at, const char **text)
{
    if (!cJSON_IsString(at->json)) {
        return load_expected(l, at, "a string");
    }
    *text = at->json->valuestring;
    return true;
}

/* The text of a quantity: of a bare number too, where the class allows one. */
static const char *quantity_text(struct load *l, const struct json_at *at, enum units_class class,
                                 char number[32])
{
    const bool bare = class == UNITS_SHARE || class == UNITS_COUNT;
    if (cJSON_IsNumber(at->json) && bare) {
        /* 15 digits give back every decimal of at most 15 digits. */
        snprintf(number, 32, "%.15g", at->json->valuedouble);
        return number;
    }
    if (!cJSON_IsString(at->json)) {
        load_expected(l, at, units_example(class));
        return NULL;
    }
    return at->json->valuestring;
}

bool load_quantity(struct load *l, const struct json_at *at, enum units_class class,
                   uint64_t *value)
{
    char number[32];
    char problem[UNITS_PROBLEM_MAX];
    const char *text = quantity_text(l, at, class, number);
    return text && (!units_parse(text, class, value, problem) ||
                    load_error(l, at, "\"%.40s\": %s", text, problem));
}

bool load_signed(struct load *l, const struct json_at *at, enum units_class class, int64_t *value)
{
    char number[32];
    char problem[UNITS_PROBLEM_MAX];
    const char *text = quantity_text(l, at, class, number);
    return text && (!units_parse_signed(text, class, value, problem) ||
                    load_error(l, at, "\"%.40s\": %s", text, problem));
}

bool load_range(struct load *l, const struct json_at *at, enum units_class class, uint64_t *low,
                uint64_t *high)
{
    if (!cJSON_IsString(at->json)) {
        const bool good = load_quantity(l, at, class, low);
        *high = *low;
        return good;
    }
    char problem[UNITS_PROBLEM_MAX];
    const char *text = at->json->valuestring;
    return !units_parse_range(text, class, low, high, problem) ||
           load_error(l, at, "\"%.40s\": %s", text, problem);
}

bool load_probability(struct load *l, const struct json_at *at, uint32_t *ppm)
{
    uint64_t value = 0;
    if (!load_quantity(l, at, UNITS_SHARE, &value)) {
        return false;
    }
    if (value > SIM_PPM) {
        return load_error(l, at, "a probability must be at most 100%%, but is %s",
                          units_format(value, UNITS_SHARE).text);
    }
    *ppm = (uint32_t)value;
    return true;
}

bool load_count(struct load *l, const struct json_at *at, uint64_t minimum, uint64_t maximum,
                uint64_t *value)
{
    int64_t number = 0;
    if (!json_is_integer(at->json, &number)) {
        return load_expected(l, at, "a whole number");
    }
    if (number < 0 || (uint64_t)number < minimum || (uint64_t)number > maximum) {
        return load_error(l, at,
                          "expected a number from %" PRIu64 " to %" PRIu64 ", found %" PRId64,
                          minimum, maximum, number);
    }
    *value = (uint64_t)number;
    return true;
}

bool load_bool(struct load *l, const struct json_at *at, bool *value)
{
    if (!cJSON_IsBool(at->json)) {
        return load_expected(l, at, "true or false");
    }
    *value = cJSON_IsTrue(at->json);
    return true;
}

bool load_choice(struct load *l, const struct json_at *at, const char *what,
                 const char *const *choices, uint32_t *value)
{
    char number[32]; /* `"acks": 1` is as good as `"acks": "1"`. */
    snprintf(number, sizeof number, "%.17g", at->json->valuedouble);
    struct suggestion suggestion = {.word = number};
    const bool numbered = cJSON_IsNumber(at->json) && suggest_is_listed(choices, number);
    if (!numbered && !load_text(l, at, &suggestion.word)) {
        return false;
    }
    const int place = suggest_among(&suggestion, choices);
    if (place >= 0) {
        *value = (uint32_t)place;
        return true;
    }
    if (load_respell(l, at, false, suggestion.nearest)) {
        return load_choice(l, at, what, choices, value);
    }
    char list[160];
    char known[180];
    list_names(choices, list, sizeof list);
    snprintf(known, sizeof known, "known: %s", list);
    return load_unknown(l, at, what, &suggestion, known);
}

bool load_name(struct load *l, const struct json_at *at, size_t length_max, const char **name)
{
    const char *text;
    if (!load_text(l, at, &text)) {
        return false;
    }
    bool good = (*text >= 'a' && *text <= 'z') || (*text >= 'A' && *text <= 'Z');
    for (const char *p = text; *p; p++) {
        good = good && ((*p >= 'a' && *p <= 'z') || (*p >= 'A' && *p <= 'Z') ||
                        (*p >= '0' && *p <= '9') || *p == '_' || *p == '-' || *p == '.');
    }
    if (!good) {
        return load_expected(l, at, "a name: a letter, then letters, digits, '_', '-' or '.'");
    }
    if (strlen(text) > length_max) {
        return load_error(l, at, "this name has %zu characters; the limit is %zu", strlen(text),
                          length_max);
    }
    *name = text;
    return true;
}

bool load_key_count(struct load *l, const struct json_at *object, const char *key, uint64_t minimum,
                    uint64_t maximum, uint64_t *value)
{
    const struct json_at at = json_member(object, key);
    return !at.json || load_count(l, &at, minimum, maximum, value);
}

bool load_key_choice(struct load *l, const struct json_at *object, const char *key,
                     const char *what, const char *const *choices, uint32_t *value)
{
    const struct json_at at = json_member(object, key);
    return !at.json || load_choice(l, &at, what, choices, value);
}

bool load_key_text(struct load *l, const struct json_at *object, const char *key, const char **text)
{
    const struct json_at at = json_member(object, key);
    return !at.json || load_text(l, &at, text);
}

bool load_append(struct load *l, const struct json_at *at, void *array_pointer, uint32_t *count,
                 uint32_t limit, const void *element, size_t element_bytes)
{
    if (*count >= limit) {
        return load_error(l, at, "too many; the limit for a scenario is %" PRIu32, limit);
    }
    if (!sim_heap_room(array_pointer, *count, element_bytes)) {
        l->out_of_memory = true;
        return false;
    }
    char *array;
    memcpy(&array, array_pointer, sizeof array);
    memcpy(array + (*count)++ * element_bytes, element, element_bytes);
    return true;
}

void load_each(struct load *l, const struct json_at *object, const char *key, uint32_t count_max,
               void (*load_one)(struct load *l, const struct json_at *at))
{
    const struct json_at at = json_member(object, key);
    if (at.json && load_array(l, &at, count_max)) {
        JSON_EACH (element, &at) {
            load_one(l, &element);
        }
    }
}

uint32_t load_find_row(const void *rows, size_t row_bytes, uint32_t count, const char *name)
{
    uint32_t i = 0;
    while (i < count && strcmp((const char *)rows + i * row_bytes, name) != 0) {
        i++;
    }
    return i;
}

bool load_listed(struct load *l, const struct json_at *at, const struct load_list *list,
                 uint32_t *index)
{
    struct suggestion suggestion = {0};
    if (!load_text(l, at, &suggestion.word)) {
        return false;
    }
    for (uint32_t i = 0; i < list->count; i++) {
        const char *name = (const char *)list->rows + i * list->row_bytes;
        if (suggest_consider(&suggestion, name)) {
            *index = i;
            return true;
        }
    }
    return list->what && load_unknown(l, at, list->what, &suggestion, list->hint);
}
