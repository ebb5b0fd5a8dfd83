#include "cli/kafka/sets.h"

#include <stdlib.h>

#include "cli/kafka/plan/stage.h"
#include "nodes/kafka/common/server.h"
#include "nodes/kafka/config/review.h"
#include "reports/base/errors.h"

#define KEY_BYTES 100

/* The server setting in "NAME=VALUE"; NULL if it is none. */
static const struct sim_setting *setting_in(const char *set)
{
    return strchr(set, '=') ? cluster_setting(set, strcspn(set, "=")) : NULL;
}

char *sets_with_path(const char *set, uint32_t group)
{
    return setting_in(set) ? cluster_format("nodes[%u].config.%s", group, set)
                           : cluster_format("%s", set);
}

bool sets_load(struct cluster *c, struct scenario *scenario, const char *file,
               const struct option_list *sets)
{
    if (scenario_load(scenario, file, sets->items, sets->count) != SIM_OK) {
        errors_of_scenario(scenario);
        return errors_add(
            "expected a scenario, such as `fallacy kafka import` writes%s",
            sets->count > 0 ? "; --set takes a path of that scenario, or a broker setting" : "");
    }
    return cluster_from_scenario(c, scenario) || cluster_complain(c, file);
}

/* A setting without a path goes to the controller's group, where the import writes all settings. A
 * first load finds that group. */
bool sets_place(const char *file, struct option_list *sets)
{
    struct scenario scenario = {0};
    struct cluster c = {0};
    bool good = true;
    for (size_t i = 0; i < sets->count; i++) {
        const struct sim_setting *setting = setting_in(sets->items[i]);
        good = good &&
               (!setting || c.scenario || sets_load(&c, &scenario, file, &(struct option_list){0}));
        const struct sim_plan_node *node = good && setting ? cluster_controller(&c) : NULL;
        const int64_t topics = node ? kafka_value(node, "topics") : -1;
        if (topics >= 0 && strstr(scenario.plan.texts[topics], setting->name)) {
            errors_note("topics with their own %s keep it; edit their Configs and import again",
                        setting->name);
        }
        sets->items[i] = sets_with_path(sets->items[i], node ? node->group : 0);
    }
    cluster_release(&c);
    scenario_release(&scenario);
    return good;
}

void sets_release(struct option_list *sets)
{
    for (size_t i = 0; i < sets->count; i++) {
        free((void *)sets->items[i]);
    }
    free((void *)sets->items);
}

/* ---- Values without effect ------------------------------------------------------------------- */

/* The name of a node's setting, or else the whole path. The value may be a password. */
static void key_of(const char *set, char key[KEY_BYTES])
{
    if (sscanf(set, "%*[^.=].config.%99[^=]", key) != 1) {
        (void)snprintf(key, KEY_BYTES, "%.*s", (int)strcspn(set, "="), set);
    }
}

static bool is_ignored(const struct scenario *scenario, const char *key)
{
    char *list = cluster_format(", %s,", scenario->without_effect ? scenario->without_effect : "");
    char *item = cluster_format(", %s,", key);
    const bool found = strstr(list, item) != NULL;
    free(list);
    free(item);
    return found;
}

void sets_find_ignored(const struct scenario *scenario, const struct option_list *sets,
                       struct gaps *gaps)
{
    for (size_t i = 0; i < sets->count; i++) {
        char key[KEY_BYTES];
        key_of(sets->items[i], key);
        if (is_ignored(scenario, key)) {
            gaps_add(gaps, GAP_NO_EFFECT, "--set %s, because the model ignores it", key);
        }
    }
}

static uint64_t hash_of_plan(const struct sim_plan *plan)
{
    const size_t size_bytes = sim_plan_write(plan, NULL, 0);
    uint8_t *bytes = cluster_alloc(size_bytes, 1);
    const uint64_t hash = sim_hash_bytes(bytes, sim_plan_write(plan, bytes, size_bytes));
    free(bytes);
    return hash;
}

/* Of what a rehearsal simulates, apart from its steps. */
static uint64_t hash_of_stage(struct cluster *c)
{
    struct stage stage;
    const bool good = stage_init(&stage, &(struct runbook){0}, c, 1);
    const uint64_t hash = good ? hash_of_plan(&stage.scenario.plan) + c->scenario->plan.seed : 0;
    stage_release(&stage);
    return hash;
}

/* Why the key changes nothing for the command; NULL if it does. `without` lacks only its value. */
static const char *idle_because(struct cluster *c, struct cluster *without, const char *key,
                                bool plans)
{
    const bool is_min_isr = strcmp(key, "min.insync.replicas") == 0;
    const bool is_unclean = strcmp(key, "unclean.leader.election.enable") == 0;
    uint32_t own = UINT32_MAX;
    for (uint32_t i = 0; i < c->topic_count; i++) {
        own &= c->topics[i].own;
    }
    if ((is_min_isr && own >> KAFKA_CONFIG_MIN_ISR & 1) ||
        (is_unclean && own >> KAFKA_CONFIG_UNCLEAN & 1)) {
        return "every topic has its own value";
    }
    if (hash_of_plan(&c->scenario->plan) == hash_of_plan(&without->scenario->plan)) {
        return "the scenario already has that value";
    }
    if (is_unclean && !cluster_obeys_unclean(c)) {
        return CLUSTER_IGNORES_UNCLEAN;
    }
    if (!cluster_predicts_alike(c, without)) {
        return NULL;
    }
    if (!plans) {
        return "no prediction depends on it; `run` and `kafka plan` simulate the cluster";
    }
    return hash_of_stage(c) == hash_of_stage(without) ? "the rehearsal does not use it"
                                                      : stage_leaves_out(c, key);
}

void sets_find_idle(struct cluster *c, const struct option_list *sets, bool plans,
                    struct gaps *gaps)
{
    const char **others = (const char **)cluster_alloc(sets->count, sizeof *others);
    sets_find_ignored(c->scenario, sets, gaps);
    for (size_t i = 0; i < sets->count; i++) {
        size_t count = 0;
        for (size_t k = 0; k < sets->count; k++) {
            others[count] = sets->items[k];
            count += strncmp(sets->items[k], sets->items[i], strcspn(sets->items[i], "=") + 1) != 0;
        }
        char key[KEY_BYTES];
        struct scenario scenario = {0};
        struct cluster without = {0};
        key_of(sets->items[i], key);
        /* If the scenario does not load without the value, that value has an effect. */
        const bool loads = !is_ignored(c->scenario, key) &&
                           scenario_load(&scenario, c->scenario->file, others, count) == SIM_OK &&
                           cluster_from_scenario(&without, &scenario);
        const char *reason = loads ? idle_because(c, &without, key, plans) : NULL;
        if (reason) {
            gaps_add(gaps, GAP_NO_EFFECT, "--set %s, because %s", key, reason);
        }
        cluster_release(&without);
        scenario_release(&scenario);
    }
    free((void *)others);
}
