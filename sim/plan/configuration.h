/* For node kinds that model a real product: how that product is configured.
 *
 * The loader of scenarios uses this table to read the product's own configuration file, to tell its
 * keys without effect from mistyped ones, to apply the defaults of a version, and to refuse what
 * the product would refuse.
 *
 * If one group names another and both kinds have the same table, they share one configuration: a
 * setting given for either applies to both, unless the other gives its own value. */
#ifndef SIM_PLAN_CONFIGURATION_H
#define SIM_PLAN_CONFIGURATION_H

#include "sim/plan/plan.h"

/* Receives the objections to a group's settings. `setting` names the one to blame. */
struct sim_review {
    void (*refuse)(struct sim_review *review, const char *setting, const char *message);
    /* The text of a setting has a key that is not modelled: an error unless it is in `known`. */
    void (*other_key)(struct sim_review *review, const char *setting, const char *key,
                      const char *const *known);
    /* The scenario runs, but its author should know what the settings mean. */
    void (*warn)(struct sim_review *review, const char *setting, const char *message);
    void *memo; /* Kafka's notes from one group to the next; the caller frees it. */
};

static inline void sim_warn_if(struct sim_review *review, bool applies, const char *setting,
                               const char *message)
{
    if (applies) {
        review->warn(review, setting, message);
    }
}

/* Another name of a setting or, with `value`, of one of its values. */
struct sim_alias {
    const char *key;
    const char *value;
    const char *means;
};

/* A second implementation of the product, with keys of its own. A key that only it has selects it,
 * unless the scenario says otherwise. */
struct sim_dialect {
    const char *setting;     /* A choice, whose second value is this implementation. */
    const char *const *keys; /* As `keys` below, but only those that the first one lacks. */
    const char *first_mark;  /* A file is the first one's if some value begins with this. */
};

/* All members but `review` may be NULL. */
struct sim_configuration {
    const char *file_key; /* The key of "config" that names a Java properties file. */
    /* All keys of the product, NULL-terminated. A final '*' stands for any ending. Only with
     * `file_key`. */
    const char *const *keys;
    const char
        *version; /* A setting that a group inherits from the groups that it names, or NULL. */
    /* The default of a setting, which may depend on the node's other settings; may be NULL. */
    struct sim_value (*standard)(const struct sim_plan_node *node, uint32_t setting);
    void (*review)(const struct sim_plan *plan, uint32_t group, struct sim_review *review);
    /* The number in the name of a group's member, if the product has ids; NULL: its place plus 1.
     */
    uint32_t (*member_id)(const struct sim_plan *plan, uint32_t group, uint32_t place);
    const struct sim_alias *aliases; /* Up to one without a key. */
    const struct sim_dialect *dialect;
    bool races; /* What a fault does depends on the phases of its timers, which seeds vary. */
};

/* The index of a kind's setting; SIM_NOBODY if it has none of that name. */
uint32_t sim_setting_named(const struct sim_node_kind *kind, const char *name);
/* The value that a setting has if a scenario does not give one. */
struct sim_value sim_setting_standard(const struct sim_plan_node *node, uint32_t setting);
/* Does a setting of group `from` name group `to`? */
bool sim_group_names(const struct sim_plan *plan, uint32_t from, uint32_t to);
/* The number in the name of the member at `place`, from 0. */
uint32_t sim_member_id(const struct sim_plan *plan, uint32_t group, uint32_t place);
/* Would a product refuse the settings of any group? */
bool sim_plan_is_refused(const struct sim_plan *plan);

/* The first node of a group, which has the kind and the settings of all members. */
static inline struct sim_plan_node *sim_group_node(const struct sim_plan *plan, uint32_t group)
{
    return &plan->nodes[plan->groups[group].first_node];
}

#endif
