/* Random numbers, and the values of the placeholders in declarations. */
#include <inttypes.h>

#include "cli/hunt/draw_internal.h"
#include "scenarios/src/values/units.h"
#include "sim/base/text.h"
#include "sim/plan/configuration.h"

#define COUNT_OF(array) (sizeof(array) / sizeof *(array))

bool draw_percent(struct draw *d, uint32_t share)
{
    return sim_rng_chance(&d->rng, share * (SIM_PPM / 100));
}

uint64_t draw_on_log_scale(struct draw *d, uint64_t low, uint64_t high)
{
    uint32_t doublings = 1;
    low = low ? low : 1;
    while (high >> doublings > low) {
        doublings++;
    }
    low <<= sim_rng_between(&d->rng, 0, doublings - 1);
    return tree_round(sim_rng_between(&d->rng, low, high > low && high < 2 * low ? high : 2 * low));
}

cJSON *draw_selector(const struct draw *d, uint32_t group, const char *role)
{
    char text[2 * SIM_NAME_MAX] = "";
    const char *name = d->plan->groups[group].name;
    if (role && strcmp(role, "minority") != 0 &&
        sim_leader_value(sim_plan_group_kind(d->plan, group)) < 0) {
        role = "any";
    }
    const cJSON *count =
        tree_get(cJSON_GetArrayItem(tree_get(d->tree, "nodes"), (int)group), "count");
    const bool is_single = d->system->wishes ? d->plan->groups[group].node_count == 1
                                             : cJSON_IsNumber(count) && count->valueint == 1;
    if (role && is_single && sim_plan_group_kind(d->plan, group)->stopped) {
        role = "any"; /* A single server has no followers. */
    }
    const bool both = role && d->plan->group_count > 1;
    SIM_APPEND(text, "%s%s%s", role ? role : name, both ? ":" : "", both ? name : "");
    return cJSON_CreateString(text);
}

/* ---- Placeholders ---------------------------------------------------------------------------- */

struct placeholder {
    const char *word;
    cJSON *(*value)(struct draw *d, uint32_t group, const struct placeholder *p);
    int low, high; /* A time lies between these powers of two times the group's timeout. */
};

/* A random group that this one's settings name; without one, the group itself. */
static uint32_t used_group(struct draw *d, uint32_t group)
{
    uint32_t chosen = group;
    uint64_t seen = 0;
    for (uint32_t g = 0; g < d->plan->group_count; g++) {
        if (g != group && sim_group_names(d->plan, group, g) &&
            sim_rng_between(&d->rng, 0, seen++) == 0) {
            chosen = g;
        }
    }
    return chosen;
}

static cJSON *named_role(struct draw *d, uint32_t group, const struct placeholder *p)
{
    return draw_selector(d, group, p->word + 1);
}

static cJSON *whole_group(struct draw *d, uint32_t group, const struct placeholder *p)
{
    return draw_selector(d, group, NULL);
}

static cJSON *whole_used_group(struct draw *d, uint32_t group, const struct placeholder *p)
{
    return draw_selector(d, used_group(d, group), NULL);
}

/* The first five select one node. */
static const char *const roles[] = {"leader", "leader",   "follower",  "any", "any",
                                    "leader", "minority", "followers", NULL};

static cJSON *one_node(struct draw *d, uint32_t group, const struct placeholder *p)
{
    return draw_selector(d, group, roles[sim_rng_between(&d->rng, 0, 4)]);
}

static cJSON *some_nodes(struct draw *d, uint32_t group, const struct placeholder *p)
{
    return draw_selector(d, group, roles[sim_rng_between(&d->rng, 0, COUNT_OF(roles) - 1)]);
}

static cJSON *some_peers(struct draw *d, uint32_t group, const struct placeholder *p)
{
    static const char *const peers[] = {"leader", "follower", "any", NULL, NULL};
    if (sim_plan_group_kind(d->plan, group)->generates_load || draw_percent(d, 30)) {
        group = used_group(d, group);
    } else if (draw_percent(d, 20)) {
        group = sim_rng_u32(&d->rng) % d->plan->group_count;
    }
    return draw_selector(d, group, peers[sim_rng_between(&d->rng, 0, COUNT_OF(peers) - 1)]);
}

static uint64_t doubled(uint64_t value, int times)
{
    return times < 0 ? value >> -times : value << times;
}

static uint64_t time_of(struct draw *d, uint32_t group, const struct placeholder *p)
{
    const uint64_t t = d->timeouts_ns[group];
    return draw_on_log_scale(d, doubled(t, p->low), doubled(t, p->high));
}

static cJSON *a_time(struct draw *d, uint32_t group, const struct placeholder *p)
{
    return cJSON_CreateString(units_format(time_of(d, group, p), UNITS_DURATION).text);
}

static cJSON *mostly_near_timeout(struct draw *d, uint32_t group, const struct placeholder *p)
{
    static const struct placeholder near = {.low = -1, .high = 3};
    return a_time(d, group, draw_percent(d, 65) ? &near : p);
}

static cJSON *up_to_a_time(struct draw *d, uint32_t group, const struct placeholder *p)
{
    return tree_range(0, time_of(d, group, p));
}

static cJSON *a_signed_time(struct draw *d, uint32_t group, const struct placeholder *p)
{
    char text[64] = "";
    SIM_APPEND(text, "%s", draw_percent(d, 50) ? "-" : "");
    SIM_APPEND(text, "%s", units_format(time_of(d, group, p), UNITS_DURATION).text);
    return cJSON_CreateString(text);
}

static cJSON *a_share(struct draw *d, uint32_t group, const struct placeholder *p)
{
    char text[32] = "";
    SIM_APPEND(text, "%" PRIu64 "%%", DRAW_ONE_OF(d, 5, 20, 50));
    return cJSON_CreateString(text);
}

static cJSON *a_drift(struct draw *d, uint32_t group, const struct placeholder *p)
{
    char text[32] = "";
    SIM_APPEND(text, "%s", draw_percent(d, 50) ? "-" : "");
    SIM_APPEND(text, "%" PRIu64 "%%", DRAW_ONE_OF(d, 1, 10, 20));
    return cJSON_CreateString(text);
}

static cJSON *a_rate(struct draw *d, uint32_t group, const struct placeholder *p)
{
    const uint64_t t = d->timeouts_ns[group];
    char text[32] = "";
    SIM_APPEND(text, "%" PRIu64 "B/s", draw_on_log_scale(d, 512 * SIM_S / t + 1, 4096 * SIM_S / t));
    return cJSON_CreateString(text);
}

static const struct placeholder placeholders[] = {
    {.word = "$leader", named_role},
    {.word = "$follower", named_role},
    {.word = "$followers", named_role},
    {.word = "$any", named_role},
    {.word = "$group", whole_group},
    {.word = "$used", whole_used_group},
    {.word = "$one", one_node},
    {.word = "$who", some_nodes},
    {.word = "$peers", some_peers},
    {.word = "$time", mostly_near_timeout, -6, 5},
    {.word = "$long", a_time, 2, 5},
    {.word = "$delay", a_time, -3, 2},
    {.word = "$lag", a_time, -6, -3},
    {.word = "$short", a_time, -10, 0},
    {.word = "$spread", up_to_a_time, -3, 2},
    {.word = "$step", a_signed_time, -3, 6},
    {.word = "$share", a_share},
    {.word = "$drift", a_drift},
    {.word = "$rate", a_rate},
};

static const struct placeholder *placeholder_named(const char *word)
{
    for (size_t i = 0; word && word[0] == '$' && i < COUNT_OF(placeholders); i++) {
        if (strcmp(word, placeholders[i].word) == 0) {
            return &placeholders[i];
        }
    }
    return NULL;
}

bool hunt_is_placeholder(const char *word)
{
    return placeholder_named(word) != NULL;
}

cJSON *draw_fill(struct draw *d, uint32_t group, const cJSON *template)
{
    const struct placeholder *p = placeholder_named(cJSON_GetStringValue(template));
    if (p) {
        return p->value(d, group, p);
    }
    cJSON *copy = cJSON_Duplicate(template, false);
    for (const cJSON *inner = template ? template->child : NULL; inner; inner = inner->next) {
        if (cJSON_IsObject(template)) {
            tree_set(copy, inner->string, draw_fill(d, group, inner));
        } else {
            (void)cJSON_AddItemToArray(copy, draw_fill(d, group, inner));
        }
    }
    return copy;
}
