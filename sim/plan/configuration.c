#include "sim/plan/configuration.h"

#include <stdlib.h>

uint32_t sim_setting_named(const struct sim_node_kind *kind, const char *name)
{
    for (uint32_t i = 0; i < kind->setting_count; i++) {
        if (strcmp(kind->settings[i].name, name) == 0) {
            return i;
        }
    }
    return SIM_NOBODY;
}

struct sim_value sim_setting_standard(const struct sim_plan_node *node, uint32_t setting)
{
    const struct sim_configuration *c = node->kind->configuration;
    return c && c->standard ? c->standard(node, setting) : node->kind->settings[setting].standard;
}

bool sim_group_names(const struct sim_plan *plan, uint32_t from, uint32_t to)
{
    const struct sim_plan_node *node = sim_group_node(plan, from);
    for (uint32_t i = 0; node->kind && i < node->kind->setting_count; i++) {
        if (node->kind->settings[i].type == SIM_SETTING_GROUP &&
            node->settings[i].low == (int64_t)to) {
            return true;
        }
    }
    return false;
}

struct silent_review {
    struct sim_review review;
    bool refused;
};

static void note_refusal(struct sim_review *review, const char *setting, const char *message)
{
    ((struct silent_review *)review)->refused = true;
}

static void ignore_key(struct sim_review *review, const char *setting, const char *key,
                       const char *const *known)
{
}

static void ignore_warning(struct sim_review *review, const char *setting, const char *message)
{
}

bool sim_plan_is_refused(const struct sim_plan *plan)
{
    struct silent_review silent = {.review = {note_refusal, ignore_key, ignore_warning}};
    for (uint32_t g = 0; g < plan->group_count; g++) {
        const struct sim_configuration *c = sim_group_node(plan, g)->kind->configuration;
        if (c) {
            c->review(plan, g, &silent.review);
        }
    }
    free(silent.review.memo);
    return silent.refused;
}

uint32_t sim_member_id(const struct sim_plan *plan, uint32_t group, uint32_t place)
{
    const struct sim_node_kind *kind = sim_group_node(plan, group)->kind;
    const struct sim_configuration *c = kind ? kind->configuration : NULL;
    return c && c->member_id ? c->member_id(plan, group, place) : place + 1;
}
