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
    if (role && cJSON_IsNumber(count) && count->valueint == 1 &&
        sim_plan_group_kind(d->plan, group)->stopped) {
        role = "any"; /* A single server has no followers. */
    }
    const bool both = role && d->plan->group_count > 1;
    SIM_APPEND(text, "%s%s%s", role ? role : name, both ? ":" : "", both ? name : "");
    return cJSON_CreateString(text);
}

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

static cJSON *nodes_for(struct draw *d, uint32_t group, const char *word)
{
    static const char *const who[] = {"leader", "leader",   "follower",  "any", "any",
                                      "leader", "minority", "followers", NULL};
    static const char *const peers[] = {"leader", "follower", "any", NULL, NULL};
    if (strcmp(word, "peers") == 0) {
        if (sim_plan_group_kind(d->plan, group)->generates_load || draw_percent(d, 30)) {
            group = used_group(d, group);
        } else if (draw_percent(d, 20)) {
            group = sim_rng_u32(&d->rng) % d->plan->group_count;
        }
        return draw_selector(d, group, peers[sim_rng_between(&d->rng, 0, COUNT_OF(peers) - 1)]);
    }
    if (strcmp(word, "who") == 0 || strcmp(word, "one") == 0) {
        const size_t last = word[0] == 'w' ? COUNT_OF(who) - 1 : 4;
        return draw_selector(d, group, who[sim_rng_between(&d->rng, 0, last)]);
    }
    if (strcmp(word, "used") == 0) {
        return draw_selector(d, used_group(d, group), NULL);
    }
    return draw_selector(d, group, strcmp(word, "group") == 0 ? NULL : word);
}

static cJSON *value_for(struct draw *d, uint32_t group, const char *word)
{
    const uint64_t t = d->timeouts_ns[group];
    char text[64] = "";
    uint64_t time_ns = 0;
    if (strcmp(word, "time") == 0) {
        time_ns = draw_percent(d, 65) ? draw_on_log_scale(d, t / 2, 8 * t)
                                      : draw_on_log_scale(d, t / 64, 32 * t);
    } else if (strcmp(word, "long") == 0) {
        time_ns = draw_on_log_scale(d, 4 * t, 32 * t);
    } else if (strcmp(word, "delay") == 0) {
        time_ns = draw_on_log_scale(d, t / 8, 4 * t);
    } else if (strcmp(word, "lag") == 0) {
        time_ns = draw_on_log_scale(d, t / 64, t / 8);
    } else if (strcmp(word, "short") == 0) {
        time_ns = draw_on_log_scale(d, t / 1024, t);
    } else if (strcmp(word, "spread") == 0) {
        return tree_range(0, draw_on_log_scale(d, t / 8, 4 * t));
    } else if (strcmp(word, "step") == 0) {
        SIM_APPEND(text, "%s", draw_percent(d, 50) ? "-" : "");
        time_ns = draw_on_log_scale(d, t / 8, 64 * t);
    } else if (strcmp(word, "share") == 0) {
        SIM_APPEND(text, "%" PRIu64 "%%", DRAW_ONE_OF(d, 5, 20, 50));
    } else if (strcmp(word, "drift") == 0) {
        SIM_APPEND(text, "%s", draw_percent(d, 50) ? "-" : "");
        SIM_APPEND(text, "%" PRIu64 "%%", DRAW_ONE_OF(d, 1, 10, 20));
    } else if (strcmp(word, "rate") == 0) {
        SIM_APPEND(text, "%" PRIu64 "B/s",
                   draw_on_log_scale(d, 512 * SIM_S / t + 1, 4096 * SIM_S / t));
    } else {
        return nodes_for(d, group, word);
    }
    SIM_APPEND(text, "%s", time_ns ? units_format(time_ns, UNITS_DURATION).text : "");
    return cJSON_CreateString(text);
}

cJSON *draw_fill(struct draw *d, uint32_t group, const cJSON *template)
{
    if (cJSON_IsString(template) && template->valuestring[0] == '$') {
        return value_for(d, group, template->valuestring + 1);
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
