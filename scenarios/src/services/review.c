/* What can be checked only when all services and tests of a scenario are known. */
#include "nodes/base/settings.h"
#include "scenarios/src/services/services.h"
#include "sim/base/sort.h"
#include "sim/base/text.h"
#include "sim/plan/configuration.h"
#include "sim/world/tests.h"

static const struct service *service_at(const struct sim_plan *plan, uint32_t group)
{
    return group < plan->group_count ? service_of(sim_plan_group_kind(plan, group)) : NULL;
}

static const cJSON *first_dependency(const struct service *service)
{
    return service && service->depends_on ? service->depends_on->child : NULL;
}

/* Does a chain of dependencies lead from `from` to `to`? It is then appended to `path`. */
static bool leads_to(const struct sim_plan *plan, uint32_t from, uint32_t to,
                     struct sim_node_set *seen, char path[SIM_DETAIL_MAX])
{
    const size_t length = strlen(path);
    sim_node_set_add(seen, from);
    for (const cJSON *each = first_dependency(service_at(plan, from)); each; each = each->next) {
        const uint32_t next = LOAD_FIND(plan, group, each->string);
        sim_append(path, SIM_DETAIL_MAX, " -> %s", each->string);
        /* A cycle is reported once, at its first group. */
        if (next == to || (next > to && next < plan->group_count && !sim_node_set_has(seen, next) &&
                           leads_to(plan, next, to, seen, path))) {
            return true;
        }
        path[length] = '\0';
    }
    return false;
}

static void check_dependencies(struct load *l, const struct json_at *at)
{
    const struct sim_plan *plan = l->plan;
    const char *name = plan->groups[at->index].name;
    char path[SIM_DETAIL_MAX] = "";
    for (const cJSON *d = first_dependency(service_at(plan, at->index)); d; d = d->next) {
        const uint32_t group = LOAD_FIND(plan, group, d->string);
        const struct service *other = service_at(plan, group);
        if (group == plan->group_count || (other && other->about.is_test)) {
            load_error(l, at, "%s depends on \"%.60s\", but there is no such service", name,
                       d->string);
        } else if (!other && cJSON_IsString(d) && strcmp(d->valuestring, "completed") == 0) {
            load_error(l, at, "%s waits for %s to complete, but only a service can", name,
                       d->string);
        }
    }
    if (leads_to(plan, at->index, at->index, &(struct sim_node_set){{0}}, path)) {
        load_error(l, at, "depends_on has a cycle: %s%.250s", name, path);
    }
}

static void check_ports(struct load *l, const struct json_at *at, uint16_t (*owners)[2])
{
    const struct service *service = service_at(l->plan, at->index);
    for (uint32_t i = 0; i < service->port_count; i++) {
        const struct service_port *port = &service->ports[i];
        uint16_t *owner = &owners[port->published][port->is_udp]; /* A group, from 1. */
        if (port->published && *owner && *owner != at->index + 1) {
            load_error(l, at, "%s and %s both publish port %u", l->plan->groups[*owner - 1].name,
                       l->plan->groups[at->index].name, port->published);
        }
        *owner = (uint16_t)(at->index + 1);
    }
}

static void check_test(struct load *l, const struct json_at *at, bool has_duration)
{
    const struct service *test = service_at(l->plan, at->index);
    const struct sim_plan_group *group = &l->plan->groups[at->index];
    if (l->plan->nodes[group->first_node + group->node_count - 1].absent) {
        load_error(l, at, "a test must be present from the start");
    }
    if (!has_duration && test->commands[0].repeats) {
        load_error(l, at, "a test that only repeats commands needs the scenario's \"duration\"");
    }
    if (!has_duration) { /* Faults last until the limits of all phases have passed. */
        l->plan->duration_ns =
            sim_max(l->plan->duration_ns, SERVICE_SET_UP_NS + 2 * test->limit_ns);
    }
}

static void check_wish(struct load *l, const struct json_at *at)
{
    if (!cJSON_IsString(at->json) || !at->json->valuestring[0]) {
        load_expected(l, at, "a text that is not empty");
    }
}

static void check_hunt(struct load *l, const struct json_at *root)
{
    static const char *const keys[] = {"faults", "survives", "spare", "accept", NULL};
    const struct json_at hunt = json_member(root, "hunt");
    if (hunt.json && load_named_keys(l, &hunt, "hunt", keys)) {
        for (const char *const *key = keys; *key; key++) {
            load_each(l, &hunt, *key, JSON_MEMBERS_MAX, check_wish);
        }
    }
}

void load_review_services(struct load *l, const struct json_at *root)
{
    const struct json_at nodes = json_member(root, "nodes");
    const struct json_at origin = json_member(root, "faults_from");
    uint32_t from_test = false;
    check_hunt(l, root);
    load_key_choice(l, root, origin.key, "origin", NODE_NAMES("start", "test"), &from_test);
    if (from_test && l->groups_are_known && !sim_plan_test(l->plan)) {
        load_error(l, &origin, "the scenario has no node of the kind test");
    }
    JSON_EACH (group, &nodes) {
        const struct json_at compose = json_member(&group, "compose");
        const char *kind = cJSON_GetStringValue(json_member(&group, "kind").json);
        if (compose.json && kind && strcmp(kind, "service") != 0 && strcmp(kind, "test") != 0) {
            load_error_key(l, &compose, "only a service or a test can come from a compose file");
        }
    }
    if (l->service_count == 0 || !l->groups_are_known) {
        return;
    }
    uint16_t(*owners)[2] = calloc(UINT16_MAX + 1, sizeof *owners);
    l->out_of_memory |= !owners;
    JSON_EACH (group, &nodes) {
        const struct service *service = service_at(l->plan, group.index);
        if (service && service->about.is_test) {
            check_test(l, &group, json_member(root, "duration").json);
        } else if (service && owners) {
            check_dependencies(l, &group);
            check_ports(l, &group, owners);
        }
    }
    free(owners);
}
