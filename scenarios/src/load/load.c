/* Load a scenario: its descriptions, its sizes, and its sections in the order in which they refer
 * to each other. */
#include "scenarios/src/load/load.h"
#include "scenarios/src/text/decode.h"
#include "sim/plan/product.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

/* ---- Top level --------------------------------------------------------------------------- */

static void load_people(struct load *l, const struct json_at *root)
{
    struct scenario *s = l->scenario;
    const struct {
        const char *key;
        char **text;
        bool required;
    } texts[] = {
        {"title", &s->title, true},    {"why", &s->why, true},        {"lesson", &s->lesson, false},
        {"source", &s->source, false}, {"answer", &s->answer, false},
    };
    const char *unused;
    load_key_text(l, root, "$schema", &unused);
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        struct json_at at = json_member(root, texts[i].key);
        const char *text;
        if (texts[i].required && !load_required(l, root, texts[i].key, &at)) {
            continue;
        }
        if (!at.json || !load_text(l, &at, &text)) {
            continue;
        }
        if (texts[i].required && text[0] == '\0') {
            load_expected(l, &at, "a sentence");
        }
        *texts[i].text = strdup(text);
        l->out_of_memory = l->out_of_memory || !*texts[i].text;
    }
}

/* A number, or a text of digits: a seed has 64 bits, a JSON number only 53. */
static void load_seed(struct load *l, const struct json_at *at)
{
    int64_t number = 0;
    if (json_is_integer(at->json, &number) && number >= 0) {
        l->plan->seed = (uint64_t)number;
        return;
    }
    const char *text = cJSON_IsString(at->json) ? at->json->valuestring : "";
    if (*text && strspn(text, "0123456789") == strlen(text)) {
        errno = 0;
        const unsigned long long seed = strtoull(text, NULL, 10);
        if (errno == 0) {
            l->plan->seed = seed;
            return;
        }
    }
    load_expected(l, at,
                  "a seed: a whole number from 0 to 18446744073709551615, in quotes if it is "
                  "above 9007199254740991");
}

static bool has_test(const struct json_at *root)
{
    const struct json_at nodes = json_member(root, "nodes");
    bool found = false;
    JSON_EACH (group, &nodes) {
        const char *kind = cJSON_GetStringValue(json_member(&group, "kind").json);
        found |= kind && strcmp(kind, "test") == 0;
    }
    return found;
}

static void load_sizes(struct load *l, const struct json_at *root)
{
    static const char *const parts[] = {"majority", "all", NULL};
    static const char *const ties[] = {"sequence", "shuffled", NULL};
    struct json_at at = json_member(root, "duration");
    if ((at.json || (!has_test(root) && load_required(l, root, "duration", &at))) &&
        load_quantity(l, &at, UNITS_DURATION, &l->plan->duration_ns) && l->plan->duration_ns == 0) {
        load_error(l, &at, "must be more than 0s");
    }
    at = json_member(root, "seed");
    if (at.json) {
        load_seed(l, &at);
    }
    load_key_count(l, root, "seeds", 1, 1000000, &l->scenario->seeds);
    uint32_t order = l->plan->shuffle_ties;
    load_key_choice(l, root, "ties", "order of ties", ties, &order);
    l->plan->shuffle_ties = order == 1;
    uint32_t part = l->plan->ends_all_faults;
    load_key_choice(l, root, "healed", "part to heal", parts, &part);
    l->plan->ends_all_faults = part == 1;
    load_key_count(l, root, "max_events", 1, JSON_INTEGER_MAX, &l->plan->max_events);
    at = json_member(root, "memory");
    uint64_t memory_bytes = 0;
    if (at.json && load_quantity(l, &at, UNITS_SIZE, &memory_bytes)) {
        if (memory_bytes < SIM_MEMORY_MIN || memory_bytes > SIZE_MAX / 2) {
            load_error(l, &at, "must be from %s to %s, but is %s",
                       units_format(SIM_MEMORY_MIN, UNITS_SIZE).text,
                       units_format(SIZE_MAX / 2 + 1, UNITS_SIZE).text,
                       units_format(memory_bytes, UNITS_SIZE).text);
        }
        l->plan->memory_bytes = (size_t)memory_bytes;
    }
}

static void load_root(struct load *l, const cJSON *tree)
{
    const struct json_at root = json_root(tree);
    if (!load_object(l, &root, LOAD_SCENARIO)) {
        return;
    }
    load_people(l, &root);
    load_sizes(l, &root);
    load_matrix(l, &root);
    load_systems(l, &root);
    load_steps(l, &root);
    load_plugins(l, &root);
    load_topology(l, &root);
    load_nodes(l, &root);
    load_review_services(l, &root);
    load_products(l, &root);
    load_member_ids(l, &root);
    load_number_texts(l->plan);
    load_clients(l, &root);
    load_links(l, &root);
    load_administrators(l, &root);
    load_faults(l, &root);
    load_swarm(l, &root);
    load_fates(l, &root);
    load_checks(l, &root);
    load_over_seeds(l, &root);
    load_script_check_times(l, &root);
    load_review_products(l, &root);
}

/* ---- Texts ------------------------------------------------------------------------------- */

static enum sim_status load_tree(struct load *l)
{
    struct json_problem problem;
    if (!json_check(l->text, l->size_bytes, &problem)) {
        l->out_of_memory = problem.out_of_memory;
        load_error_nowhere(l, "$", problem.message);
        if (l->scenario->error_count > 0) {
            l->scenario->errors[0].line = problem.place.line;
            l->scenario->errors[0].column = problem.place.column;
        }
        return l->out_of_memory ? SIM_ENOMEM : SIM_EINVAL;
    }
    cJSON *tree = cJSON_ParseWithLength(l->text, l->size_bytes);
    if (!tree) {
        return SIM_ENOMEM; /* The text itself is valid. */
    }
    load_apply_sets(l, tree);
    if (!l->out_of_memory) {
        load_root(l, tree);
    }
    l->scenario->tree = tree;
    if (l->out_of_memory) {
        return SIM_ENOMEM;
    }
    if (l->scenario->error_count > 0) {
        return SIM_EINVAL;
    }
    /* Every problem of the plan must have been reported above, with its place. */
    const char *missed = sim_plan_problem(l->plan);
    if (missed) {
        load_error_nowhere(l, "$", missed);
        return SIM_EINVAL;
    }
    return SIM_OK;
}

static void init(struct scenario *scenario, const char *name)
{
    memset(scenario, 0, sizeof *scenario);
    sim_plan_init(&scenario->plan);
    scenario->file = strdup(name);
}

enum sim_status scenario_parse(struct scenario *scenario, const char *name, const char *text,
                               size_t size_bytes, const char *const *sets, size_t set_count)
{
    return scenario_parse_stored(scenario, name, text, size_bytes, sets, set_count, NULL, 0);
}

enum sim_status scenario_parse_stored(struct scenario *scenario, const char *name, const char *text,
                                      size_t size_bytes, const char *const *sets, size_t set_count,
                                      const struct scenario_input *stored, size_t stored_count)
{
    init(scenario, name);
    scenario->text = decode_text(text, &size_bytes, DECODE_UTF8);
    if (!scenario->text || !scenario->file) {
        return SIM_ENOMEM;
    }
    json_relax(scenario->text);
    struct load l = {.scenario = scenario,
                     .plan = &scenario->plan,
                     .text = scenario->text,
                     .size_bytes = size_bytes,
                     .sets = sets,
                     .set_count = set_count,
                     .stored = stored,
                     .stored_count = stored_count,
                     .groups_are_known = true};
    const enum sim_status status = load_tree(&l);
    if (status != SIM_OK) {
        sim_plan_release(&scenario->plan); /* Nothing is half-loaded. */
        load_forget_services(&l);
    }
    return status;
}

static const char no_memory[] = "out of memory";

char *load_read_file(const char *file, size_t *size_bytes, const char **why)
{
    FILE *stream = strcmp(file, "-") == 0 ? stdin : fopen(file, "rb");
    if (!stream) {
        *why = strerror(errno);
        return NULL;
    }
    char *text = calloc(JSON_SIZE_MAX + 2, 1);
    errno = 0;
    *size_bytes = text ? fread(text, 1, JSON_SIZE_MAX + 1, stream) : 0;
    if (!text || ferror(stream)) {
        *why = text ? strerror(errno) : no_memory;
        free(text);
        text = NULL;
    }
    if (stream != stdin) {
        fclose(stream);
    }
    return text;
}

enum sim_status scenario_load(struct scenario *scenario, const char *file, const char *const *sets,
                              size_t set_count)
{
    const char *why = NULL;
    size_t size_bytes = 0;
    char *text = load_read_file(file, &size_bytes, &why);
    if (text && strncmp(text, "FALPLAN", strlen("FALPLAN")) == 0) {
        why = "it is a compiled plan, which only the library's sim_plan_read() opens; give the "
              "scenario that it was compiled from";
        free(text);
    } else if (text) {
        const enum sim_status status =
            scenario_parse(scenario, file, text, size_bytes, sets, set_count);
        free(text);
        return status;
    }
    init(scenario, file);
    sim_plan_release(&scenario->plan);
    struct load l = {.scenario = scenario, .plan = &scenario->plan, .text = ""};
    char message[200];
    snprintf(message, sizeof message, "cannot be read: %s", why);
    load_error_nowhere(&l, "$", message);
    return scenario->file && !l.out_of_memory && why != no_memory ? SIM_EINVAL : SIM_ENOMEM;
}

void scenario_release(struct scenario *scenario)
{
    if (!scenario) {
        return;
    }
    free(scenario->file);
    free(scenario->text);
    cJSON_Delete(scenario->tree);
    free(scenario->title);
    free(scenario->why);
    free(scenario->lesson);
    free(scenario->answer);
    free(scenario->without_effect);
    cJSON_Delete(scenario->ignored_keys);
    free(scenario->warnings);
    free(scenario->source);
    free(scenario->errors);
    for (size_t i = 0; i < scenario->input_count; i++) {
        free(scenario->inputs[i].name);
        free(scenario->inputs[i].used);
    }
    free(scenario->inputs);
    free(scenario->over_seeds);
    sim_plan_release(&scenario->plan);
    memset(scenario, 0, sizeof *scenario);
}

void load_warning(struct load *l, const char *subject, const char *message)
{
    const size_t used = l->scenario->warnings ? strlen(l->scenario->warnings) : 0;
    const size_t room = sizeof "Warning: : \n" + strlen(subject) + strlen(message);
    char *lines = realloc(l->scenario->warnings, used + room);
    if (!lines) {
        l->out_of_memory = true;
        return;
    }
    (void)snprintf(lines + used, room, "Warning: %s: %s\n", subject, message);
    l->scenario->warnings = lines;
}

void scenario_print_notes(const struct scenario *scenario, void *stream)
{
    for (uint32_t g = 0; g < scenario->plan.group_count; g++) {
        const struct sim_product *product = sim_plan_group_kind(&scenario->plan, g)->product;
        if (product && product->name[0]) {
            fprintf(stream, "Real servers in group %s: %s %s\n", scenario->plan.groups[g].name,
                    product->name, product->version[0] ? product->version : "(your own build)");
        }
    }
    if (scenario->warnings) {
        fputs(scenario->warnings, stream);
    }
    if (scenario->without_effect) {
        fprintf(stream, "Settings that the model ignores: %s\n", scenario->without_effect);
    }
}

void scenario_print_error(const char *file, const struct scenario_error *place, const char *message,
                          void *stream)
{
    if (file) {
        fprintf(stream,
                place->column ? "%s:%u:%u: "
                : place->line ? "%s:%u: "
                              : "%s: ",
                file, (unsigned)place->line, (unsigned)place->column);
    }
    fprintf(stream, "%s%s%s\n", place->path, *place->path ? ": " : "", message);
}

void scenario_print_errors(const struct scenario *scenario, void *stream)
{
    for (size_t i = 0; i < scenario->error_count; i++) {
        const struct scenario_error *error = &scenario->errors[i];
        scenario_print_error(scenario->file, error, error->message, stream);
    }
}
