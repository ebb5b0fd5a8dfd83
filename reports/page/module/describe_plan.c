/* What is known before a run: names, nodes, settings. */
#include <stdio.h>

#include "nodes/registry.h"
#include "reports/page/module/describe.h"
#include "scenarios/src/write/write.h"
#include "sim/plan/messages.h"
#include "sim/world/inspect.h"

static void add_names(cJSON *object, const char *key, const char *const *names)
{
    cJSON *array = cJSON_AddArrayToObject(object, key);
    for (; array && names && *names; names++) {
        cJSON_AddItemToArray(array, cJSON_CreateString(*names));
    }
}

static cJSON *add_named_row(cJSON *array, const char *name)
{
    cJSON *row = result_json_row(array);
    cJSON_AddStringToObject(row, "name", name);
    return row;
}

void page_describe_program(cJSON *head)
{
    cJSON *forms = cJSON_AddArrayToObject(head, "eventForms");
    for (const struct event_form *f = event_forms; f->text; f++) {
        cJSON *row = result_json_row(forms);
        cJSON_AddNumberToObject(row, "kind", f->kind);
        cJSON_AddNumberToObject(row, "test", f->test);
        cJSON_AddNumberToObject(row, "equals", f->equals);
        cJSON_AddItemToObject(row, "what", f->what ? cJSON_CreateString(f->what) : NULL);
        cJSON_AddStringToObject(row, "text", f->text);
    }
    cJSON *faults = cJSON_AddArrayToObject(head, "faultKinds");
    for (uint32_t i = 0; i < SIM_FAULT_KIND_COUNT; i++) {
        cJSON_AddBoolToObject(add_named_row(faults, sim_fault_kind_name(i)), "lasts",
                              sim_fault_can_end(i));
    }
    const char *drops[SIM_DROP_COUNT + 1] = {NULL};
    for (uint32_t i = 0; i < SIM_DROP_COUNT; i++) {
        drops[i] = sim_drop_name(i);
    }
    add_names(head, "dropReasons", drops);
    size_t count;
    const struct sim_node_kind *const *kinds = node_registry_kinds(&count);
    cJSON *drawings = cJSON_AddArrayToObject(head, "drawings");
    for (size_t i = 0; i < count; i++) {
        if (kinds[i]->drawing) {
            cJSON *row = add_named_row(drawings, kinds[i]->name);
            add_names(row, "election", kinds[i]->drawing->election);
            add_names(row, "keepAlive", kinds[i]->drawing->keep_alive);
            add_names(row, "periodic", kinds[i]->drawing->periodic);
        }
    }
}

static void add_settings(cJSON *group, const struct sim_plan *plan,
                         const struct sim_plan_node *node)
{
    static const char *const flags[] = {"false", "true", NULL};
    cJSON *settings = cJSON_AddArrayToObject(group, "settings");
    for (uint32_t i = 0; i < node->kind->setting_count; i++) {
        const struct sim_setting *s = &node->kind->settings[i];
        const struct sim_value value = node->settings[i];
        char text[1024];
        cJSON *row = add_named_row(settings, s->name);
        (void)snprintf(text, sizeof text, "nodes[%u].config.%s", node->group, s->name);
        cJSON_AddStringToObject(row, "path", text);
        cJSON_AddStringToObject(row, "summary", s->summary ? s->summary : "");
        scenario_write_setting(plan, s, value, text, sizeof text);
        cJSON_AddStringToObject(
            row, "value",
            s->type == SIM_SETTING_TEXT && value.low >= 0 ? plan->texts[value.low] : text);
        add_names(row, "choices", s->type == SIM_SETTING_BOOL ? flags : s->choices);
        cJSON_AddBoolToObject(row, "isDefault",
                              value.low == s->standard.low && value.high == s->standard.high);
    }
}

static void add_tables(cJSON *group, const struct sim_plan_node *node)
{
    const struct sim_node_kind *kind = node->kind;
    cJSON *bugs = cJSON_AddArrayToObject(group, "bugs");
    for (uint32_t i = 0; i < kind->bug_count; i++) {
        cJSON *row = add_named_row(bugs, kind->bugs[i].name);
        cJSON_AddStringToObject(row, "summary", kind->bugs[i].summary ? kind->bugs[i].summary : "");
        cJSON_AddBoolToObject(row, "on", node->bugs >> i & 1);
    }
    cJSON *facts = cJSON_AddArrayToObject(group, "facts");
    for (uint32_t i = 0; i < kind->fact_count; i++) {
        cJSON *row = add_named_row(facts, kind->facts[i].name);
        add_names(row, "values", kind->facts[i].values);
        cJSON_AddBoolToObject(row, "isNode", kind->facts[i].values == sim_fact_is_node);
    }
    cJSON *tells = cJSON_AddArrayToObject(group, "tells");
    for (uint32_t i = 0; i < kind->tell_count; i++) {
        add_names(add_named_row(tells, kind->tells[i].name), "fields", kind->tells[i].fields);
    }
    add_names(group, "timers", kind->timer_names);
}

/* A group of servers, or a workload, by its first node. */
static void add_group(cJSON *groups, const struct sim_plan *plan, const char *name, uint32_t first)
{
    const struct sim_plan_node *node = &plan->nodes[first];
    const struct sim_node_kind *kind = node->kind;
    cJSON *group = add_named_row(groups, name);
    char path[32];
    (void)snprintf(path, sizeof path, "%s[%u]", kind ? "nodes" : "clients", node->group);
    cJSON_AddStringToObject(group, "path", path);
    cJSON_AddStringToObject(group, "kind", kind ? kind->name : "client");
    cJSON_AddBoolToObject(group, "streams",
                          (kind ? kind : sim_plan_asked_kind(plan, first))->streams);
    cJSON *messages = cJSON_AddArrayToObject(group, "messages");
    for (uint32_t m = sim_message_next(plan, kind, SIM_NOBODY); m != SIM_NOBODY;
         m = sim_message_next(plan, kind, m)) {
        cJSON_AddNumberToObject(add_named_row(messages, sim_message_name(plan, kind, m)), "id", m);
    }
    if (kind) {
        add_settings(group, plan, node);
        add_tables(group, node);
    }
}

void page_describe_plan(cJSON *head, const struct scenario *scenario, const struct sim_world *world)
{
    const struct sim_plan *plan = &scenario->plan;
    cJSON_AddItemToObject(head, "scenario", cJSON_Duplicate(scenario->tree, true));
    cJSON_AddNumberToObject(head, "durationNs", (double)plan->duration_ns);
    cJSON *groups = cJSON_AddArrayToObject(head, "groups");
    for (uint32_t i = 0; i < plan->group_count; i++) {
        add_group(groups, plan, plan->groups[i].name, plan->groups[i].first_node);
    }
    for (uint32_t i = 0; i < plan->workload_count; i++) {
        add_group(groups, plan, plan->workloads[i].name, plan->workloads[i].first_client);
    }
    cJSON *nodes = cJSON_AddArrayToObject(head, "nodes");
    for (uint32_t i = 0; i < plan->node_count; i++) {
        const struct sim_plan_node *node = &plan->nodes[i];
        const struct sim_clock *own = sim_inspect_clock(world, i);
        cJSON *row = add_named_row(nodes, node->name);
        cJSON_AddStringToObject(row, "zone", plan->zones[node->zone].name);
        cJSON_AddNumberToObject(row, "group", node->group + (node->kind ? 0 : plan->group_count));
        cJSON_AddBoolToObject(row, "client", !node->kind || node->kind->generates_load);
        cJSON_AddNumberToObject(row, "offsetNs", (double)own->wall_ahead_ns);
        cJSON_AddNumberToObject(row, "driftPpb", own->drift_ppb);
    }
}
