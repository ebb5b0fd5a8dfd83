/* `fallacy list`: the catalogue. */
#include <errno.h>
#include <ftw.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "cli/check/check.h"
#include "cli/common/catalogue.h"
#include "cli/common/command.h"
#include "cli/common/options.h"
#include "cli/common/shell_word.h"
#include "nodes/registry.h"
#include "nodes/server/extension.h"
#include "nodes/supervisor/support/support.h"
#include "reports/base/errors.h"
#include "reports/base/printer.h"
#include "reports/story/result_json.h"
#include "scenarios/src/scenario.h"
#include "scenarios/src/schema/schema.h"
#include "scenarios/src/values/suggest.h"
#include "scenarios/src/values/units.h"
#include "scenarios/src/write/write_internal.h"
#include "sim/base/text.h"
#include "sim/consistency/models.h"
#include "sim/plan/configuration.h"

/* Every list is rows of (name, summary): printed in two columns, or as JSON. */
struct listing {
    cJSON *json;      /* NULL: print words. */
    const char *only; /* Print only the row with this name; NULL: all rows. */
    bool found;       /* The row named `only` exists. */
    struct suggestion suggestion;
    char nearest[128]; /* The suggestion, copied, because names may not outlive their rows. */
    const char *head;  /* Printed before the next row. */
    char section[160]; /* The last head. */
};

static bool wants(struct listing *listing, const char *name)
{
    if (listing->only) {
        suggest_consider(&listing->suggestion, name);
        if (listing->suggestion.nearest == name) {
            (void)snprintf(listing->nearest, sizeof listing->nearest, "%s", name);
            listing->suggestion.nearest = listing->nearest;
        }
        if (strcmp(listing->only, name) != 0) {
            return false;
        }
        listing->found = true;
    }
    if (listing->head && !listing->json) {
        printf("\n%s%s%s\n", COLOUR_BOLD, listing->head, COLOUR_OFF);
    }
    if (listing->head) {
        (void)snprintf(listing->section, sizeof listing->section, "%s", listing->head);
    }
    listing->head = NULL;
    return true;
}

static cJSON *add_row(struct listing *listing, const char *name, const char *summary)
{
    cJSON *row = result_json_row(listing->json);
    (void)cJSON_AddStringToObject(row, "name", name);
    (void)cJSON_AddStringToObject(row, "summary", summary ? summary : "");
    (void)cJSON_AddStringToObject(row, "section", listing->section);
    return row;
}

static void put_row(struct listing *listing, const char *name, const char *summary)
{
    if (!wants(listing, name)) {
        return;
    }
    if (!listing->json) {
        printf("%-36s %s\n", name, summary ? summary : "");
        return;
    }
    add_row(listing, name, summary);
}

/* ---- Scenarios ---------------------------------------------------------------------------- */

#define FILES_MAX 4096

static char *files[FILES_MAX];
static size_t file_count; /* nftw() gives its callback no context. */

static int visit(const char *path, const struct stat *stat, int type, struct FTW *where)
{
    const char *end = strrchr(path, '.');
    const bool scenario = type == FTW_F && end && strcmp(end, ".json") == 0 &&
                          strcmp(path + where->base, "schema.json") != 0;
    if (scenario && file_count < FILES_MAX) {
        files[file_count] = strdup(path);
        file_count += files[file_count] != NULL;
    }
    return 0;
}

static int by_name(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

static int list_scenarios(struct listing *listing, const char *folder)
{
    const bool named = folder != NULL;
    folder = named ? catalogue_file(folder) : catalogue_folder();
    if (nftw(folder, visit, 16, 0) != 0) {
        errors_in(folder, 0, "%s%s", strerror(errno),
                  named ? "" : "; the catalogue is not installed, so name a folder");
        return EXIT_INPUT;
    }
    qsort(files, file_count, sizeof *files, by_name);
    for (size_t i = 0; i < file_count; i++) {
        struct scenario scenario;
        const enum sim_status status = scenario_load(&scenario, files[i], NULL, 0);
        const bool valid = status == SIM_OK || (status == SIM_EINVAL &&
                                                scenario.error_count == scenario.untrusted_count);
        put_row(listing, files[i],
                !valid           ? "(does not load: run it to see why)"
                : scenario.title ? scenario.title
                                 : "");
        scenario_release(&scenario);
        free(files[i]);
    }
    return EXIT_MET;
}

/* ---- Nodes and bugs ------------------------------------------------------------------------ */

static void put_value(const struct sim_setting *setting, char *text, size_t size)
{
    const struct sim_value v = setting->standard;
    if (setting->type == SIM_SETTING_DURATION_RANGE) {
        (void)snprintf(text, size, "%s..%s", units_format((uint64_t)v.low, UNITS_DURATION).text,
                       units_format((uint64_t)v.high, UNITS_DURATION).text);
    } else if (setting->type == SIM_SETTING_SIZE) {
        (void)snprintf(text, size, "%" PRId64 " bytes", v.low);
    } else if (setting->type == SIM_SETTING_TEXT || setting->type == SIM_SETTING_GROUP) {
        (void)snprintf(text, size, setting->minimum < 0 ? "none" : "must be set");
    } else {
        scenario_write_setting(NULL, setting, (struct sim_value){v.low, v.low}, text, size);
    }
    for (size_t i = 0; setting->type == SIM_SETTING_CHOICE && setting->choices[i]; i++) {
        sim_append(text, size, "%s%s", i ? ", " : "; one of ", setting->choices[i]);
    }
}

static void list_own_checks(struct listing *listing, const struct sim_node_kind *kind)
{
    for (uint32_t i = 0; i < kind->check_count; i++) {
        put_row(listing, kind->checks[i].name, kind->checks[i].summary);
        for (uint32_t f = 0; f < kind->checks[i].figure_count; f++) {
            put_row(listing, kind->checks[i].figures[f].name, kind->checks[i].figures[f].summary);
        }
    }
}

/* "Places an order (customer 1..100, item 1..20); answers its number." */
static void put_operation(struct listing *listing, const struct sim_operation_type *type)
{
    const struct sim_argument *arguments[] = {&type->key, &type->expected, &type->value};
    char words[400];
    const char *summary = type->summary && type->summary[0] ? type->summary : "?";
    (void)snprintf(words, sizeof words, "%.*s", (int)strlen(summary) - 1, summary);
    const char *before = " (";
    for (size_t i = 0; i < 3 && type != &sim_operation_types[SIM_TXN]; i++) {
        const struct sim_argument *a = arguments[i];
        if (!a->name) {
            continue;
        }
        SIM_APPEND(words, "%s%s", before, a->name);
        if (a->high) {
            SIM_APPEND(words, " %" PRIu64, a->low);
        }
        if (a->high > a->low) {
            SIM_APPEND(words, "..%" PRIu64, a->high);
        }
        before = ", ";
    }
    SIM_APPEND(words, "%s%s%s.", before[0] == ',' ? ")" : "", type->result ? "; returns " : "",
               type->result ? type->result : "");
    put_row(listing, type->name, words);
}

static void list_own_operations(struct listing *listing, const struct sim_node_kind *kind)
{
    for (uint32_t i = 0; i < kind->operation_count; i++) {
        put_operation(listing, &kind->operations[i]);
    }
}

static void list_kind(struct listing *listing, const struct sim_node_kind *kind)
{
    put_row(listing, kind->name, kind->summary);
    listing->head = "Settings (in a group's \"config\")";
    if (kind->configuration && kind->configuration->file_key) {
        put_row(listing, kind->configuration->file_key,
                "A .properties file, relative to the scenario. Keys in \"config\" override it.");
    }
    for (uint32_t i = 0; i < kind->setting_count; i++) {
        char standard[512];
        char words[1024];
        put_value(&kind->settings[i], standard, sizeof standard);
        (void)snprintf(words, sizeof words, "%s (default: %s)", kind->settings[i].summary,
                       standard);
        put_row(listing, kind->settings[i].name, words);
    }
    listing->head = "Facts (in a fault's \"when\", and on timelines)";
    for (uint32_t i = 0; i < kind->fact_count; i++) {
        char words[200] = "a number";
        const char *const *values = kind->facts[i].values;
        for (size_t at = 0, v = 0; values && values[v] && at < sizeof words; v++) {
            at += (size_t)snprintf(words + at, sizeof words - at, "%s%s", v ? ", " : "", values[v]);
        }
        put_row(listing, kind->facts[i].name, words);
    }
    listing->head = "Operations (in a workload's \"operations\" and \"script\")";
    for (uint32_t f = 0; f < SIM_FUNCTIONS_MAX; f++) {
        if (sim_operation_type(kind, f)) {
            put_operation(listing, sim_operation_type(kind, f));
        }
    }
    listing->head = "Its own checks, and their measures";
    list_own_checks(listing, kind);
    listing->head = "Messages (in \"fates\")";
    for (size_t i = 0; kind->message_names && kind->message_names[i]; i++) {
        put_row(listing, kind->message_names[i], "");
    }
    listing->head = "Messages of shared protocols (in \"fates\"; this kind may use only some)";
    for (size_t i = 0; kind->protocols && kind->protocols[i]; i++) {
        for (size_t m = 0; kind->protocols[i]->messages[m]; m++) {
            put_row(listing, kind->protocols[i]->messages[m], kind->protocols[i]->name);
        }
    }
    listing->head = "Commands (in a fault's \"command\")";
    for (size_t i = 0; kind->commands && kind->commands[i]; i++) {
        put_row(listing, kind->commands[i],
                kind->command_summaries ? kind->command_summaries[i] : "");
    }
    listing->head = "Planted bugs (in a group's \"bugs\")";
    for (uint32_t i = 0; i < kind->bug_count; i++) {
        put_row(listing, kind->bugs[i].name, kind->bugs[i].summary);
    }
}

static int list_nodes(struct listing *listing, const char *name)
{
    size_t count;
    const struct sim_node_kind *const *kinds = node_registry_kinds(&count);
    struct suggestion suggestion = {.word = name ? name : ""};
    for (size_t i = 0; i < count; i++) {
        if (!name) {
            put_row(listing, kinds[i]->name, kinds[i]->summary);
        } else if (strcmp(kinds[i]->name, name) == 0) {
            list_kind(listing, kinds[i]);
            return EXIT_MET;
        }
        suggest_consider(&suggestion, kinds[i]->name);
    }
    if (!name) {
        return EXIT_MET;
    }
    errors_add("there is no node kind '%s'%s\nSee: %s list nodes", name,
               suggest_text(&suggestion, "").text, shell_program());
    return EXIT_INPUT;
}

#define BUG_SCENARIO "%s/bugs/%s.json" /* The scenario that demonstrates it. */

static void put_bug(struct listing *listing, const struct sim_node_kind *kind,
                    const struct sim_planted_bug *bug)
{
    char file[4096];
    if (!wants(listing, bug->name)) {
        return;
    }
    (void)snprintf(file, sizeof file, BUG_SCENARIO, catalogue_folder(), bug->name);
    const bool scripted = access(file, R_OK) == 0;
    if (!listing->json) {
        printf("%-32s %-22s %-9s %s\n", bug->name, bug->check, scripted ? "scenario" : "-",
               bug->summary);
        return;
    }
    cJSON *row = add_row(listing, bug->name, bug->summary);
    (void)cJSON_AddStringToObject(row, "kind", kind->name);
    (void)cJSON_AddStringToObject(row, "source", bug->source);
    (void)cJSON_AddStringToObject(row, "check", bug->check);
    result_json_text(row, "scenario", scripted ? file : NULL);
}

static void list_bugs(struct listing *listing)
{
    size_t count;
    const struct sim_node_kind *const *kinds = node_registry_kinds(&count);
    for (size_t i = 0; i < count; i++) {
        listing->head = kinds[i]->name;
        for (uint32_t b = 0; b < kinds[i]->bug_count; b++) {
            put_bug(listing, kinds[i], &kinds[i]->bugs[b]);
        }
    }
}

/* ---- Faults and checks ---------------------------------------------------------------------- */

static void list_faults(struct listing *listing)
{
    listing->head = "Faults (in \"faults\")";
    const char *summary;
    for (size_t f = 0; scenario_fault_name(f, &summary); f++) {
        put_row(listing, scenario_fault_name(f, &summary), summary);
    }
    listing->head = "Families (in \"swarm\")";
    for (uint32_t f = 0; f < SIM_SWARM_FAMILY_COUNT; f++) {
        put_row(listing, sim_swarm_family_name(f), sim_swarm_infos[f].summary);
    }
}

/* The knobs of a table, those within objects as "OBJECT.KNOB". */
static void put_knobs(struct listing *listing, const char *prefix, const struct sim_knob *table)
{
    for (const struct sim_knob *k = table; k->type != SIM_KNOB_END; k = sim_knob_next(k)) {
        char name[80];
        char words[400];
        if (!k->name) {
            continue;
        }
        (void)snprintf(name, sizeof name, "%s%s%s", prefix, *prefix ? "." : "", k->name);
        if (k->type == SIM_KNOB_OBJECT) {
            put_knobs(listing, name, sim_knob_inside(k));
            continue;
        }
        cJSON *object = cJSON_CreateObject();
        write_default(object, k);
        char *standard = object && object->child ? cJSON_PrintUnformatted(object->child) : NULL;
        (void)snprintf(words, sizeof words, standard ? "%s (default: %s)" : "%s", k->summary,
                       standard);
        put_row(listing, name, words);
        cJSON_free(standard);
        cJSON_Delete(object);
    }
}

static void list_knobs(struct listing *listing)
{
    listing->head = "Links (in \"topology\" and a fault's \"link\")";
    put_knobs(listing, "", sim_link_table);
    listing->head = "Hosts (in \"topology\", \"nodes\" and \"clients\")";
    put_knobs(listing, "", sim_host_table);
    listing->head = "Clients (in \"clients\")";
    put_knobs(listing, "", sim_client_table);
}

/* A section for each node kind that has rows. */
static void list_by_kind(struct listing *listing,
                         void (*list)(struct listing *, const struct sim_node_kind *))
{
    size_t count;
    const struct sim_node_kind *const *kinds = server_kinds_with_extensions(&count);
    for (size_t i = 0; i < count; i++) {
        char head[128];
        (void)snprintf(head, sizeof head, "Node kind %s", kinds[i]->name);
        listing->head = head;
        list(listing, kinds[i]);
        listing->head = NULL;
    }
}

static void list_checks(struct listing *listing)
{
    for (uint32_t c = 0; c < SIM_CHECK_COUNT; c++) {
        put_row(listing, sim_check_infos[c].name, sim_check_infos[c].summary);
    }
    list_by_kind(listing, list_own_checks);
}

static void put_measure(struct listing *listing, const char *name,
                        const struct sim_metric_info *info)
{
    static const char *const units[] = {
        [SIM_UNIT_COUNT] = "number", [SIM_UNIT_NS] = "duration",
        [SIM_UNIT_BYTES] = "size",   [SIM_UNIT_NANO_DOLLARS] = "dollars",
        [SIM_UNIT_PPM] = "share",    [SIM_UNIT_MILLI] = "number"};
    if (!wants(listing, name)) {
        return;
    }
    if (!listing->json) {
        printf("%-26s %-9s %s\n", name, units[info->unit], info->summary);
        return;
    }
    cJSON *row = add_row(listing, name, info->summary);
    (void)cJSON_AddStringToObject(row, "recorded_as", info->name);
    (void)cJSON_AddStringToObject(row, "unit", units[info->unit]);
    (void)cJSON_AddBoolToObject(row, "by_group_and_zone", info->service > 0);
}

static void put_metrics(struct listing *listing, bool of_service)
{
    for (uint32_t i = 0; i < sim_metric_count; i++) {
        if ((sim_metric_infos[i].service > 0) == of_service) {
            put_measure(listing, sim_measure_name(NULL, &(struct sim_measure){i}, false).text,
                        &sim_metric_infos[i]);
        }
    }
}

static void put_figures(struct listing *listing, const struct sim_node_kind *kind)
{
    const struct sim_figure *f;
    char recorded[128];
    for (uint32_t i = 0; (f = sim_kind_figure(kind, i)); i++) {
        (void)snprintf(recorded, sizeof recorded, "%s%s", f->name,
                       f->is_time    ? "_ns"
                       : f->is_share ? "_ppm"
                                     : "");
        put_measure(listing, f->name,
                    &(struct sim_metric_info){recorded, f->summary, sim_figure_unit(f)});
    }
}

static void list_measures(struct listing *listing)
{
    listing->head = "For the whole run";
    put_metrics(listing, false);
    listing->head = "For the whole run, and for each group, zone and workload: GROUP.acked, "
                    "zone:ZONE.acked, workload:NAME.acked";
    put_metrics(listing, true);
    list_by_kind(listing, put_figures);
}

static void list_operations(struct listing *listing)
{
    for (uint32_t f = 0; f < SIM_FUNCTION_COUNT; f++) {
        put_operation(listing, &sim_operation_types[f]);
    }
    list_by_kind(listing, list_own_operations);
}

/* Strongest first, those of objects before those of transactions. */
static void list_models(struct listing *listing)
{
    for (size_t m = 0; m < sim_model_count; m++) {
        const struct sim_model *model = &sim_models[m];
        char name[64];
        char words[300];
        (void)snprintf(name, sizeof name, "%s", sim_model_name(model));
        for (char *at = strchr(name, '_'); at; at = strchr(at, '_')) {
            *at = '-';
        }
        (void)snprintf(words, sizeof words, "%s", sim_check_infos[model->number].summary);
        const char *before = " For";
        for (uint32_t i = 0; i < SIM_OBJECT_COUNT && !model->transactions; i++) {
            if (sim_model_judges(model, i)) {
                SIM_APPEND(words, "%s %s", before, sim_object_names[i]);
                before = ",";
            }
        }
        SIM_APPEND(words, "%s.",
                   !model->transactions               ? ""
                   : check_bank_has(model->isolation) ? " For txn, bank"
                                                      : " For txn");
        put_row(listing, name, words);
    }
}

static void list_linux(struct listing *listing)
{
    const struct support *only = listing->only ? support_of(listing->only) : NULL;
    for (uint32_t kind = SUPPORT_CALL; kind <= SUPPORT_OTHER; kind++) {
        listing->head = support_kind_names[kind];
        for (const struct support *row = support_rows; row < support_rows + support_row_count;
             row++) {
            char summary[SIM_DETAIL_MAX] = "";
            SIM_APPEND(summary, "%s%s%s", support_level_names[row->level], *row->note ? ": " : "",
                       row->note);
            if (row->kind == kind) {
                put_row(listing, row == only ? listing->only : row->names, summary);
            }
        }
    }
}

typedef void (*list_fn)(struct listing *listing);

/* Not for `list nodes` and `list scenarios`, which use the second word differently. */
static list_fn find_list(const char *name)
{
    static const struct {
        const char *name;
        list_fn list;
    } lists[] = {{"faults", list_faults},         {"knobs", list_knobs},
                 {"checks", list_checks},         {"measures", list_measures},
                 {"operations", list_operations}, {"models", list_models},
                 {"linux", list_linux},           {"bugs", list_bugs}};
    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++) {
        if (strcmp(lists[i].name, name) == 0) {
            return lists[i].list;
        }
    }
    return NULL;
}

/* Print a list, or only its row with this name. */
static int list_rows(struct listing *listing, list_fn list, const char *what, const char *only)
{
    listing->only = only;
    listing->suggestion.word = only;
    list(listing);
    if (!only || listing->found) {
        return EXIT_MET;
    }
    errors_add("there is no '%s' among the %s%s\nSee: %s list %s", only, what,
               suggest_text(&listing->suggestion, "").text, shell_program(), what);
    return EXIT_INPUT;
}

int command_list(int argc, char **argv)
{
    const char *words[2] = {NULL, NULL};
    bool json = false;
    const struct option_row options[] = {
        {"json", OPTION_FLAG, &json, NULL}, OPTION_ROWS_CODE, {NULL, OPTION_FLAG, NULL, NULL}};
    if (!options_read(options, argc, argv, words, 1, 2)) {
        return EXIT_INPUT;
    }
    if (strcmp(words[0], "schema") == 0) {
        char *schema = scenario_schema();
        (void)printf("%s", schema ? schema : "");
        free(schema);
        return schema ? EXIT_MET : EXIT_FAULT;
    }
    cJSON *object = json ? cJSON_CreateObject() : NULL;
    struct listing listing = {.json = cJSON_AddArrayToObject(object, words[0])};
    int code = EXIT_INPUT;
    if (strcmp(words[0], "scenarios") == 0) {
        code = list_scenarios(&listing, words[1]);
    } else if (strcmp(words[0], "nodes") == 0) {
        code = list_nodes(&listing, words[1]);
    } else if (find_list(words[0])) {
        code = list_rows(&listing, find_list(words[0]), words[0], words[1]);
    } else {
        errors_add("expected scenarios, nodes, operations, faults, knobs, checks, measures, "
                   "models, bugs or schema, got '%s'",
                   words[0]);
    }
    if (!json || code != EXIT_MET) {
        cJSON_Delete(object);
        return code;
    }
    return result_json_print(object) ? EXIT_MET : EXIT_FAULT;
}
