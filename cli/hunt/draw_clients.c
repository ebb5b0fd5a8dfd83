/* Draws the clients of a seed, or completes those that the scenario states. */
#include "cli/hunt/draw_internal.h"
#include "sim/base/text.h"
#include "sim/plan/configuration.h"

/* The scenario's workload with this number, if it is one of the group; else NULL. */
static cJSON *stated_workload(const struct draw *d, uint32_t g, uint32_t number)
{
    cJSON *workload = cJSON_GetArrayItem(tree_get(d->tree, "clients"), (int)number);
    return d->plan->workloads[number].target_group == g ? workload : NULL;
}

static bool is_used(const struct sim_plan *plan, uint32_t g, uint32_t function)
{
    bool used = false;
    for (uint32_t i = 0; i < plan->workload_count; i++) {
        const struct sim_workload *w = &plan->workloads[i];
        used |= w->target_group == g && !w->scripted && w->weight[function] > 0;
    }
    for (uint32_t i = 0; i < plan->script_count; i++) {
        const struct sim_script_step *s = &plan->script[i];
        used |= s->function == function &&
                plan->workloads[plan->nodes[s->client].group].target_group == g;
    }
    return used;
}

/* Do the group's stated clients use only operations of these mixes? */
static bool covers(const struct draw *d, uint32_t g, const cJSON *mixes)
{
    for (uint32_t f = 0; mixes && f < SIM_FUNCTIONS_MAX; f++) {
        const struct sim_operation_type *type =
            sim_operation_type(sim_plan_group_kind(d->plan, g), f);
        const cJSON *mix = mixes->child;
        while (type && mix && !tree_get(mix, type->name)) {
            mix = mix->next;
        }
        if (type && !mix && is_used(d->plan, g, f)) {
            return false;
        }
    }
    return true;
}

static bool is_patience(const cJSON *member)
{
    return strcmp(member->string, "timeout") == 0 || strcmp(member->string, "attempts") == 0;
}

/* A variant's `clients` need drawn clients, or stated ones that agree with a patience. */
bool draw_clients_fit(const struct draw *d, uint32_t g, const cJSON *variant)
{
    const cJSON *clients = tree_get(variant, "clients");
    const cJSON *first = cJSON_GetArrayItem(clients, 0);
    const cJSON *member;
    bool fit = sim_group_has_clients(d->plan, g);
    cJSON_ArrayForEach(member, first)
    {
        fit &= is_patience(member);
    }
    for (uint32_t i = 0; i < d->plan->workload_count; i++) {
        fit &= tree_agrees(stated_workload(d, g, i), first);
    }
    return (!clients || d->asked == g || fit) && covers(d, g, tree_get(variant, "operations"));
}

/* `given` is what the declaration fixes, or NULL. */
static cJSON *draw_workload(struct draw *d, int number, const cJSON *given)
{
    const uint32_t g = d->asked;
    const uint64_t slow_ns = 16 * d->system->round_trip_ns;
    const uint64_t t = d->timeouts_ns[g] > slow_ns ? d->timeouts_ns[g] : slow_ns;
    const uint64_t count = DRAW_ONE_OF(d, 1, 2, 3, 5, 8);
    const cJSON *mixes = tree_get(draw_declared(d, g, "operations"), "operations");
    char name[16] = "";
    cJSON *w = cJSON_CreateObject();
    SIM_APPEND(name, "client_%c", 'a' + number % 26);
    (void)cJSON_AddStringToObject(w, "name", name);
    (void)cJSON_AddNumberToObject(w, "count", (double)count);
    if (d->plan->group_count > 1) {
        (void)cJSON_AddStringToObject(w, "target", d->plan->groups[g].name);
    }
    if (d->plan->zone_count > 1) {
        (void)cJSON_AddStringToObject(
            w, "zone", d->plan->zones[sim_rng_between(&d->rng, 0, d->plan->zone_count - 1)].name);
    }
    tree_set_time(tree_object(w, "think"), "exponential",
                  draw_on_log_scale(d, count * t / 32, count * t));
    tree_set_time(w, "timeout", draw_on_log_scale(d, t / 2, 4 * t));
    (void)cJSON_AddNumberToObject(w, "attempts", (double)DRAW_ONE_OF(d, 1, 3, 10, 10));
    (void)cJSON_AddNumberToObject(w, "keys", (double)DRAW_ONE_OF(d, 1, 3, 10, 200));
    if (cJSON_GetArraySize(mixes) > 0) {
        tree_set(w, "operations", cJSON_Duplicate(tree_pick(&d->rng, mixes), true));
    }
    if (draw_percent(d, 50)) {
        (void)cJSON_AddStringToObject(w, "prefer", "random");
    } else {
        (void)cJSON_AddBoolToObject(w, "stick", draw_percent(d, 50));
    }
    for (const cJSON *m = cJSON_IsObject(given) ? given->child : NULL; m; m = m->next) {
        tree_set(w, m->string, draw_fill(d, g, m));
    }
    (void)cJSON_AddItemToArray(tree_array(d->tree, "clients"), w);
    return w;
}

/* In some runs the first workload stops early, and the second starts late. */
static void draw_workloads(struct draw *d, bool calm)
{
    const cJSON *given = tree_get(draw_declared(d, d->asked, "clients"), "clients");
    const int count = given ? cJSON_GetArraySize(given) : (int)DRAW_ONE_OF(d, 1, 2);
    for (int i = 0; i < count; i++) {
        cJSON *w = draw_workload(d, i, cJSON_GetArrayItem(given, i));
        if (!calm && draw_percent(d, 25) && !tree_get(w, "start") && !tree_get(w, "stop")) {
            const uint64_t span_ns = d->duration_ns - d->warm_up_ns;
            tree_set_time(w, i == 0 ? "stop" : "start",
                          d->warm_up_ns + 1 + draw_on_log_scale(d, span_ns / 16, span_ns / 2));
        }
    }
}

/* Stated clients get the patience that a kind declares for its clients, unless they have their own.
 */
static void complete_clients(struct draw *d)
{
    const cJSON *member;
    for (uint32_t i = 0; i < d->plan->workload_count; i++) {
        const uint32_t g = d->plan->workloads[i].target_group;
        cJSON *workload = stated_workload(d, g, i);
        const cJSON *first =
            cJSON_GetArrayItem(tree_get(draw_declared(d, g, "clients"), "clients"), 0);
        cJSON_ArrayForEach(member, first)
        {
            if (is_patience(member) && !tree_get(workload, member->string)) {
                tree_set(workload, member->string, draw_fill(d, g, member));
            }
        }
    }
}

uint32_t draw_asked(struct draw *d)
{
    uint32_t asked = SIM_NOBODY;
    for (uint32_t g = 0, seen = 0; g < d->plan->group_count; g++) {
        if ((d->system->askable >> g & 1) && (!seen++ || sim_rng_between(&d->rng, 1, seen) == 1)) {
            asked = g;
        }
    }
    return asked;
}

void draw_clients(struct draw *d, bool calm)
{
    if (d->asked != SIM_NOBODY) {
        draw_workloads(d, calm);
    } else {
        complete_clients(d);
    }
}
