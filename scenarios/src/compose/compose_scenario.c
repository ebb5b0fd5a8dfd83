#include "scenarios/src/compose/compose_scenario.h"

#include <stdio.h>
#include <stdlib.h>

#include "nodes/supervisor/secrets.h"
#include "scenarios/src/compose/compose_internal.h"

#define DURATION_WITHOUT_TEST "1min"

static cJSON *active_profiles(struct compose *c, const cJSON *given)
{
    if (given && given->child) {
        return compose_own(c, compose_copy(given));
    }
    cJSON *profiles = compose_own(c, cJSON_CreateArray());
    const char *list =
        compose_variable(&(struct compose_scope){{c->dot_env}, NULL}, "COMPOSE_PROFILES");
    char *rest = compose_print(c, "%s", list ? list : "");
    for (const char *name; (name = strsep(&rest, ", "));) {
        if (*name) {
            compose_put_text(profiles, NULL, name);
        }
    }
    return profiles;
}

static void name_variables(cJSON *reference, const cJSON *user, const char *key)
{
    YAML_TREE_EACH (variable, user, key) {
        if ((cJSON_IsTrue(variable) || cJSON_IsString(variable)) &&
            !compose_lists(yaml_tree_get(reference, "variables"), variable->string)) {
            compose_put_text(compose_array(reference, "variables"), NULL, variable->string);
        }
    }
}

/* Add the group of a service, or with NULL of the test. */
static cJSON *add_group(struct compose *c, cJSON *tree, const cJSON *service, const cJSON *shared)
{
    cJSON *group = compose_put(compose_array(tree, "nodes"), NULL, cJSON_CreateObject());
    compose_put_text(group, "kind", service ? "service" : "test");
    compose_put_text(group, "name",
                     service ? compose_group_name(c, service->string) : COMPOSE_TEST);
    compose_put(group, "count", cJSON_CreateNumber(compose_replicas(c, service)));
    cJSON *reference = compose_put(group, "compose", compose_copy(shared));
    if (service) {
        compose_put_text(reference, "service", service->string);
    }
    name_variables(reference, service ? service : c->project, COMPOSE_NEEDS);
    name_variables(reference, service, "environment");
    (void)compose_config(c, service); /* For its errors. */
    return group;
}

static void add_hunt(struct compose *c, cJSON *tree)
{
    YAML_TREE_EACH (member, c->project, "x-fallacy") {
        if (strcmp(member->string, "test") != 0) {
            compose_put(compose_object(tree, "hunt"), member->string, compose_typed(member));
        }
    }
    compose_as_list(tree, "hunt spare");
    YAML_TREE_EACH (name, tree, "hunt spare") {
        const cJSON *service =
            compose_member(yaml_tree_get(c->project, "services"), yaml_tree_text(name, ""));
        if (service) {
            compose_must(cJSON_SetValuestring(name, compose_group_name(c, service->string)));
        }
    }
    YAML_TREE_EACH (service, c->project, "services") {
        if (compose_flag(c, service, "x-fallacy spare", false)) {
            compose_put_text(compose_array(compose_object(tree, "hunt"), "spare"), NULL,
                             compose_group_name(c, service->string));
        }
    }
}

/* The tree of the scenario, which is incomplete after an error. */
static cJSON *draft(struct compose *c, const struct compose_request *request)
{
    cJSON *tree = compose_own(c, cJSON_CreateObject()),
          *shared = compose_own(c, cJSON_CreateObject());
    compose_open(c, compose_folder(c, request->file), request->files);
    const cJSON *profiles = active_profiles(c, request->profiles);
    compose_review(c, profiles);
    if (c->problem) {
        return tree;
    }
    compose_put(shared, "files", compose_copy(request->files));
    if (profiles->child) {
        compose_put(shared, "profiles", compose_copy(profiles));
    }
    const cJSON *test = yaml_tree_get(c->project, "x-fallacy test");
    const bool ends =
        request->command || yaml_tree_get(test, "command") || yaml_tree_get(test, "parallel");
    const bool has_test = ends || yaml_tree_get(test, "repeat") || cJSON_IsString(test);
    compose_put_text(tree, "title",
                     compose_print(c, "The services of %s%s", request->files->child->valuestring,
                                   has_test ? " and their test" : ""));
    compose_put_text(tree, "why",
                     has_test ? "The test must pass." : "The services must keep running.");
    if (!ends) {
        compose_put_text(tree, "duration", DURATION_WITHOUT_TEST);
    }
    if (has_test) {
        compose_put_text(tree, "faults_from", "test");
    }
    YAML_TREE_EACH (service, c->project, "services") {
        add_group(c, tree, service, shared);
    }
    cJSON *group = has_test ? add_group(c, tree, NULL, shared) : NULL;
    if (request->command) {
        compose_put(compose_object(group, "config"), "command", compose_copy(request->command));
    }
    add_hunt(c, tree);
    return tree;
}

/* ---- Errors ---------------------------------------------------------------------------------- */

/* A scenario without a plan, which has the reader's warnings and its error. */
static enum sim_status conclude(struct scenario *scenario, struct compose *c)
{
    struct load l = {.scenario = scenario};
    *scenario = (struct scenario){
        .file = compose_must(strdup(c->problem ? c->problem_file : compose_file_of(c, NULL)))};
    c->ignored = c->problem ? NULL : c->ignored;
    compose_warn(&l, c);
    if (!c->problem) {
        return SIM_OK;
    }
    scenario->errors = compose_must(calloc(1, sizeof *scenario->errors));
    scenario->error_count = 1;
    scenario->errors->line = c->problem_line;
    secrets_mask_into(scenario->errors->message, sizeof scenario->errors->message, c->problem);
    return SIM_EINVAL;
}

static bool skip(const char **text, const char *start)
{
    const bool found = strncmp(*text, start, strlen(start)) == 0;
    *text += found ? strlen(start) : 0;
    return found;
}

/* Translate the path of an error, and return the node of the project that it is about, or NULL. */
static const cJSON *trace_back(struct compose *c, struct scenario_error *error)
{
    const char *rest = compose_print(c, "%s", error->path);
    const cJSON *owner = yaml_tree_get(c->project, "x-fallacy");
    if (skip(&rest, "$.nodes[")) {
        const cJSON *service =
            cJSON_GetArrayItem(yaml_tree_get(c->project, "services"), (int)strtol(rest, NULL, 10));
        owner = service ? service : yaml_tree_get(owner, "test");
        rest += strcspn(rest, ".");
        (void)(skip(&rest, ".config") || skip(&rest, ".compose"));
    } else if (!skip(&rest, "$.hunt")) {
        return NULL;
    }
    (void)snprintf(error->path, sizeof error->path, "%s%s", owner ? owner->string : COMPOSE_TEST,
                   rest);
    (void)skip(&rest, ".");
    const char *key = compose_print(c, "%.*s", (int)strcspn(rest, ".["), rest);
    const cJSON *node = compose_member(yaml_tree_get(owner, "x-fallacy"), key);
    node = node ? node : compose_member(owner, key);
    return node ? node : owner;
}

/* The loader's errors have places in a text that the user has never seen. */
static void move_errors(struct scenario *scenario, struct compose *c)
{
    for (size_t i = 0; i < scenario->error_count; i++) {
        struct scenario_error *error = &scenario->errors[i];
        const cJSON *node = error->line ? trace_back(c, error) : NULL;
        if (i == 0) {
            free(scenario->file);
            scenario->file = compose_must(strdup(compose_file_of(c, node)));
        }
        error->line = node && strcmp(compose_file_of(c, node), scenario->file) == 0
                          ? (uint32_t)node->valueint
                          : 0;
        error->column = 0;
    }
}

enum sim_status compose_scenario_draft(struct scenario *scenario,
                                       const struct compose_request *request)
{
    struct compose c = {0};
    const cJSON *tree = draft(&c, request);
    const enum sim_status status = conclude(scenario, &c);
    scenario->tree = compose_copy(tree);
    compose_release(&c);
    return status;
}

enum sim_status compose_scenario_load(struct scenario *scenario,
                                      const struct compose_request *request,
                                      const char *const *sets, size_t set_count)
{
    struct compose c = {0};
    char *text = compose_must(cJSON_Print(draft(&c, request)));
    enum sim_status status;
    compose_refuse_images(&c);
    if (!scenario_trusted) {
        compose_fail(
            &c, NULL,
            "this would start the file's services; add `-- COMMAND` for a test, or --trust");
    }
    if (c.problem) {
        status = conclude(scenario, &c);
    } else {
        status = scenario_parse(scenario, request->file, text, strlen(text), sets, set_count);
        move_errors(scenario, &c);
    }
    cJSON_free(text);
    compose_release(&c);
    return status;
}
