#include "cli/common/given.h"

#include <strings.h>
#include <unistd.h>

#include "cli/common/paths.h"
#include "scenarios/src/compose/compose_scenario.h"
#include "scenarios/src/compose/yaml_tree.h"
#include "sim/base/text.h"

static struct given kept;

void given_keep(const struct given *given)
{
    kept = *given;
    scenario_trusted |= given->command != NULL;
}

struct given given_with(const char *file)
{
    return file && kept.files[0] && strcmp(file, kept.files[0]) == 0
               ? kept
               : (struct given){.files = {file}};
}

bool given_is_compose(const char *file)
{
    const char *dot = strrchr(file, '.');
    return dot && (strcasecmp(dot, ".yaml") == 0 || strcasecmp(dot, ".yml") == 0);
}

static cJSON *array_of(const char *const *words)
{
    return cJSON_CreateStringArray(words, (int)sim_name_count(words));
}

/* A single word with blanks is a line for the shell, unless it names a file. */
static cJSON *command_of(const struct given *given)
{
    const char *const *words = given->command;
    const bool is_line = words && !words[1] && strchr(words[0], ' ') && access(words[0], F_OK) != 0;
    return is_line ? cJSON_CreateString(words[0]) : array_of(words);
}

/* ---- Compose files --------------------------------------------------------------------------- */

static const char *base_name(const char *file)
{
    const char *slash = strrchr(file, '/');
    return slash ? slash + 1 : file;
}

static void add_default_override(cJSON *files, const char *file)
{
    static const char *const names[] = {"compose.override.yml", "compose.override.yaml",
                                        "docker-compose.override.yml",
                                        "docker-compose.override.yaml"};
    const char *base = base_name(file);
    if (!IS_ONE_OF(base, "compose.yaml", "compose.yml", "docker-compose.yaml",
                   "docker-compose.yml")) {
        return;
    }
    for (size_t i = 0; i < sizeof names / sizeof *names && cJSON_GetArraySize(files) == 1; i++) {
        char path[PATH_MAX] = "";
        SIM_APPEND(path, "%.*s%s", (int)(base - file), file, names[i]);
        if (access(path, F_OK) == 0) {
            (void)cJSON_AddItemToArray(files, cJSON_CreateString(names[i]));
        }
    }
}

static struct compose_request request_of(const char *file)
{
    const struct given given = given_with(file);
    cJSON *files = cJSON_CreateArray();
    for (const char *const *each = given.files; *each; each++) {
        char path[PATH_MAX];
        paths_way(file, *each, path);
        SIM_APPEND(path, "%s", base_name(*each));
        (void)cJSON_AddItemToArray(files, cJSON_CreateString(path));
    }
    add_default_override(files, file);
    return (struct compose_request){file, files, array_of(given.profiles), command_of(&given)};
}

static void release_request(const struct compose_request *request)
{
    cJSON_Delete(request->files);
    cJSON_Delete(request->profiles);
    cJSON_Delete(request->command);
}

enum sim_status given_draft(struct scenario *scenario, const char *file)
{
    const struct compose_request request = request_of(file);
    const enum sim_status status = compose_scenario_draft(scenario, &request);
    release_request(&request);
    return status;
}

/* ---- A scenario with a command --------------------------------------------------------------- */

/* The config of the first test, which is added if there is none; NULL if the tree is malformed. */
static cJSON *test_config(cJSON *tree)
{
    cJSON *nodes = yaml_tree_get(tree, "nodes");
    if (!cJSON_IsArray(nodes)) {
        return NULL;
    }
    cJSON *test = nodes->child;
    while (test && strcmp(yaml_tree_text(test, "kind"), "test") != 0) {
        test = test->next;
    }
    if (!test) { /* It joins the first group's zone and project. */
        test =
            cJSON_Parse("{\"kind\": \"test\", \"name\": \"test\", \"count\": 1, \"config\": {}}");
        const cJSON *first = nodes->child, *zone = yaml_tree_get(first, "zone");
        cJSON *compose = cJSON_Duplicate(yaml_tree_get(first, "compose"), true);
        cJSON_DeleteItemFromObject(compose, "service");
        cJSON_DeleteItemFromObject(compose, "variables");
        (void)cJSON_AddItemToObject(test, "compose", compose);
        (void)cJSON_AddItemToObject(
            test, "zone", cJSON_Duplicate(zone ? zone : yaml_tree_first(first, "zones"), true));
        (void)cJSON_AddItemToObject(yaml_tree_get(test, "config"), "folder",
                                    cJSON_Duplicate(yaml_tree_get(first, "config folder"), true));
        (void)cJSON_AddItemToArray(nodes, test);
    }
    cJSON *config = yaml_tree_get(test, "config");
    return !config                  ? cJSON_AddObjectToObject(test, "config")
           : cJSON_IsObject(config) ? config
                                    : NULL;
}

/* Give each error the place that it has in the file itself. */
static void restore_places(struct scenario *scenario, const struct scenario *stated)
{
    for (size_t i = 0; i < scenario->error_count; i++) {
        struct scenario_error *error = &scenario->errors[i];
        error->line = error->column = 0;
        for (size_t k = 0; k < stated->error_count; k++) {
            if (strcmp(stated->errors[k].path, error->path) == 0) {
                error->line = stated->errors[k].line;
                error->column = stated->errors[k].column;
            }
        }
    }
}

enum sim_status given_load(struct scenario *scenario, const char *file, const char *const *sets,
                           size_t set_count)
{
    if (given_is_compose(file)) {
        const struct compose_request request = request_of(file);
        const enum sim_status status = compose_scenario_load(scenario, &request, sets, set_count);
        release_request(&request);
        return status;
    }
    const struct given given = given_with(file);
    enum sim_status status = scenario_load(scenario, file, sets, set_count);
    cJSON *tree = given.command && scenario->tree ? cJSON_Parse(scenario->text) : NULL;
    cJSON *config = test_config(tree);
    if (config) {
        struct scenario stated = *scenario;
        cJSON_DeleteItemFromObject(config, "command");
        (void)cJSON_AddItemToObject(config, "command", command_of(&given));
        char *text = cJSON_Print(tree);
        status = scenario_parse(scenario, file, text ? text : "", text ? strlen(text) : 0, sets,
                                set_count);
        restore_places(scenario, &stated);
        scenario_release(&stated);
        cJSON_free(text);
    }
    cJSON_Delete(tree);
    return status;
}
