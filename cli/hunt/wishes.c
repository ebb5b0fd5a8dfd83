/* What the user asks of a hunt with a test: the scenario's "hunt", and the options of its keys. */
#include "cli/hunt/draw.h"
#include "cli/hunt/tree.h"
#include "nodes/service/service.h"
#include "nodes/supervisor/secrets.h"
#include "reports/base/errors.h"
#include "sim/base/text.h"

static void add_once(cJSON *list, const char *text)
{
    if (!tree_lists(list, text)) {
        (void)cJSON_AddItemToArray(list, cJSON_CreateString(text));
    }
}

static void add_names(cJSON *list, const char *names)
{
    while (names) {
        char name[SIM_NAME_MAX] = "";
        SIM_APPEND(name, "%.*s", (int)strcspn(names, ","), names);
        add_once(list, name);
        names = strchr(names, ',') ? strchr(names, ',') + 1 : NULL;
    }
}

/* Takes ownership of `known`. */
static bool are_known(const cJSON *names, const char *what, cJSON *known)
{
    char all[SIM_DETAIL_MAX] = "";
    const cJSON *item;
    cJSON_ArrayForEach(item, known)
    {
        SIM_APPEND(all, "%s%s", all[0] ? ", " : "", item->valuestring);
    }
    for (item = names ? names->child : NULL; item && tree_lists(known, item->valuestring);) {
        item = item->next;
    }
    cJSON_Delete(known);
    return !item || errors_add("there is no %s '%s'; there are %s", what, item->valuestring, all);
}

static cJSON *family_names(const struct hunt_system *system)
{
    cJSON *names = cJSON_CreateArray();
    add_names(names, HUNT_TEST_FAMILIES);
    for (const cJSON *family = system->families->child; family; family = family->next) {
        add_once(names, family->string);
    }
    return names;
}

static cJSON *group_names(const struct sim_plan *plan)
{
    cJSON *names = cJSON_CreateArray();
    for (uint32_t g = 0; g < plan->group_count; g++) {
        add_once(names, plan->groups[g].name);
    }
    return names;
}

void hunt_accept(const struct hunt_system *system, cJSON *tree, const char *failure)
{
    char masked[SIM_DETAIL_MAX];
    const cJSON *item;
    for (uint32_t g = 0; g < system->stated.plan.group_count; g++) {
        const struct service *test = service_of(sim_plan_group_kind(&system->stated.plan, g));
        if (test && test->about.is_test) {
            cJSON *group = cJSON_GetArrayItem(tree_get(tree, "nodes"), (int)g);
            cJSON *list = tree_array(tree_object(group, "config"), "accept");
            cJSON_ArrayForEach(item, test->accept) /* The list replaces that of a compose file. */
            {
                add_once(list, secrets_mask_into(masked, sizeof masked, item->valuestring));
            }
            add_once(list, secrets_mask_into(masked, sizeof masked, failure));
        }
    }
}

bool hunt_wishes_load(struct hunt_system *system, const struct hunt_options *options)
{
    const cJSON *item;
    cJSON *wishes = system->wishes =
        cJSON_DetachItemViaPointer(system->tree, tree_object(system->tree, "hunt"));
    if (options->faults || !tree_get(wishes, "faults")) {
        tree_set(wishes, "faults", cJSON_CreateArray());
        add_names(tree_get(wishes, "faults"),
                  options->faults ? options->faults : HUNT_TEST_FAMILIES);
    }
    add_names(tree_array(wishes, "survives"), options->survives);
    cJSON_ArrayForEach(item, tree_get(wishes, "survives"))
    {
        add_once(tree_get(wishes, "faults"), item->valuestring);
    }
    for (size_t i = 0; i < options->spare.count; i++) {
        add_names(tree_array(wishes, "spare"), options->spare.items[i]);
    }
    for (size_t i = 0; i < options->accept.count; i++) {
        if (!options->accept.items[i][0]) {
            return errors_add("--accept: expected a text that is not empty");
        }
        add_once(tree_array(wishes, "accept"), options->accept.items[i]);
    }
    cJSON_ArrayForEach(item, tree_get(wishes, "accept"))
    {
        hunt_accept(system, system->tree, item->valuestring);
    }
    return are_known(tree_get(wishes, "faults"), "fault family", family_names(system)) &&
           are_known(tree_get(wishes, "spare"), "service", group_names(&system->stated.plan));
}
