#include "sim/plan/checks.h"

#include "sim/base/text.h"
#include "sim/plan/product.h"

#include <stdio.h>
#include <stdlib.h>

const struct sim_check_info sim_check_infos[SIM_CHECK_COUNT] = {
    [SIM_CHECK_ELECTION_SAFETY] = {"election_safety", "A term has at most one leader."},
    [SIM_CHECK_ONE_VOTE_PER_TERM] = {"one_vote_per_term",
                                     "A node never changes the vote on its disk within a term, and "
                                     "a leader has votes on a majority of disks."},
    [SIM_CHECK_TERM_MONOTONIC] = {"term_monotonic", "A node's term never decreases."},
    [SIM_CHECK_LEADER_APPEND_ONLY] = {"leader_append_only",
                                      "A leader never removes or replaces an entry of its log."},
    [SIM_CHECK_LOG_MATCHING] = {"log_matching", "If two logs have an entry with the same index and "
                                                "term, they are identical up to that entry."},
    [SIM_CHECK_LEADER_COMPLETENESS] = {"leader_completeness",
                                       "A new leader has every entry committed in earlier terms."},
    [SIM_CHECK_STATE_MACHINE_SAFETY] = {"state_machine_safety",
                                        "No two nodes apply different entries at the same index."},
    [SIM_CHECK_COMMIT_DURABLE_QUORUM] =
        {"commit_durable_quorum", "When a leader commits an entry, a majority has it on disk."},
    [SIM_CHECK_COMMIT_OWN_TERM] =
        {"commit_own_term", "A leader advances its commit index only to an entry of its own term."},
    [SIM_CHECK_COMMIT_MONOTONIC] = {"commit_monotonic",
                                    "The commit index and the applied index never decrease, and "
                                    "entries are applied in order without gaps."},
    [SIM_CHECK_MATCH_HONEST] =
        {"match_honest",
         "Entries that a leader counts as replicated to a peer are on that peer's disk."},
    [SIM_CHECK_NEXT_AFTER_MATCH] =
        {"next_after_match",
         "For every peer of a leader, match index < next index <= last index + 1."},
    [SIM_CHECK_ACKED_DURABLE] =
        {"acked_durable",
         "Every majority includes a node that has each acknowledged operation on disk."},
    [SIM_CHECK_VOTE_UP_TO_DATE] =
        {"vote_up_to_date",
         "A node votes only for a candidate whose log is at least as up to date as its own."},
    [SIM_CHECK_LOG_CONTINUITY] =
        {"log_continuity",
         "The log on a disk has no gaps, and starts no later than the end of its snapshot."},
    [SIM_CHECK_EXACTLY_ONCE] = {"exactly_once",
                                "An operation takes effect once, even if it is retried."},
    [SIM_CHECK_CRASH_FREE] = {"crash_free", "No node's code crashes or fails an assertion."},
    [SIM_CHECK_LIVENESS] = {"liveness",
                            "Once a quorum is healed, operations are acknowledged again."},
    [SIM_CHECK_LEASE_SAFETY] = {"lease_safety",
                                "A read that bypasses the log sees everything committed before it, "
                                "and a lease ends before the next leader is elected."},
    [SIM_CHECK_CONFIG_SAFETY] = {"config_safety",
                                 "The configuration changes one step at a time, successive quorums "
                                 "overlap, and each node uses the configuration in its log."},
    [SIM_CHECK_SNAPSHOT_SAFETY] = {"snapshot_safety",
                                   "A snapshot equals the state after all entries up to its index, "
                                   "and records the term of the last one."},
    [SIM_CHECK_DISRUPTION_FREE] = {"disruption_free",
                                   "No node disrupts a leader unless it could win an election, and "
                                   "no leadership transfer leaves the group without a leader."},
    [SIM_CHECK_MESSAGE_STORM] =
        {"message_storm",
         "The number of messages between nodes stays in proportion to the work that they do."},
    [SIM_CHECK_CONVERGENCE] = {"convergence", "After healing, replicas become equal, with every "
                                              "acknowledged write and no failed or invented one."},
    [SIM_CHECK_LINEARIZABLE] = {"linearizable", "Operations appear to take effect one at a time, "
                                                "each between its invocation and its return."},
    [SIM_CHECK_STRICT_SERIALIZABLE] = {"strict_serializable",
                                       "Transactions appear to take effect one at a time, each "
                                       "between its invocation and its return."},
    [SIM_CHECK_STRONG_SESSION_SERIALIZABLE] = {"strong_session_serializable",
                                               "Transactions appear to take effect one at a time, "
                                               "in an order that keeps each client's own order."},
    [SIM_CHECK_SERIALIZABLE] = {"serializable",
                                "Transactions appear to take effect one at a time, in some order."},
    [SIM_CHECK_SNAPSHOT_ISOLATION] =
        {"snapshot_isolation", "Each transaction reads from one snapshot, and no two concurrent "
                               "transactions both commit a write to the same key."},
    [SIM_CHECK_READ_COMMITTED] = {"read_committed",
                                  "No transaction reads a write that was aborted, or one that its "
                                  "transaction later overwrote."},
    [SIM_CHECK_SEQUENTIAL] = {"sequential", "Operations appear to take effect one at a time, in an "
                                            "order that keeps each client's own order."},
    [SIM_CHECK_CAUSAL_CONVERGENCE] =
        {"causal_convergence",
         "Reads see their causal past, and all clients see writes in the same order (CCv)."},
    [SIM_CHECK_CAUSAL_MEMORY] = {"causal_memory",
                                 "For each client there is an order of all writes, consistent with "
                                 "causality, that explains all its reads (CM)."},
    [SIM_CHECK_CAUSAL] =
        {"causal",
         "A client that sees a write also sees the writes that causally precede it (CC)."},
    [SIM_CHECK_PRAM] = {"pram", "For each client there is an order of all writes, consistent with "
                                "each session's order, that explains all its reads."},
    [SIM_CHECK_READ_YOUR_WRITES] = {"read_your_writes",
                                    "A client sees its own earlier writes, or newer ones."},
    [SIM_CHECK_MONOTONIC_READS] = {"monotonic_reads",
                                   "A client never sees an older version than it saw before."},
    [SIM_CHECK_MONOTONIC_WRITES] = {"monotonic_writes",
                                    "Each client's appends appear in a list in the order in which "
                                    "it made them, without gaps."},
    [SIM_CHECK_WRITES_FOLLOW_READS] =
        {"writes_follow_reads",
         "A client that sees a write also sees the writes that its author had seen before."},
    [SIM_CHECK_MESSAGE_LOG] = {"message_log", "All sends and polls agree with one log per key: no "
                                              "message is lost, duplicated, reordered or skipped."},
};

/* ---- Bounds on measures ---------------------------------------------------------------------- */

/* The number of a bound encodes a metric and a page, which stands for the place of the measure. The
 * group of a measure is that of the check. */
#define METRICS 256
enum { FIGURE_PAGES = 2, ZONE_PAGES = 4, WORKLOAD_PAGES = ZONE_PAGES + SIM_ZONES_MAX };

uint32_t sim_check_of_measure(const struct sim_measure *measure, uint32_t *group)
{
    const struct sim_place place = measure->place;
    const uint32_t page = place.scope == SIM_OF_WORKLOAD ? WORKLOAD_PAGES + place.index
                          : place.scope == SIM_OF_ZONE
                              ? ZONE_PAGES + place.index
                              : (measure->figure ? FIGURE_PAGES : 0) + place.scope;
    assert(measure->metric < METRICS);
    *group = page < ZONE_PAGES ? place.index : 0;
    return SIM_CHECKS_OF_MEASURES + page * METRICS + measure->metric;
}

struct sim_measure sim_check_measure(uint32_t group, uint32_t check)
{
    const uint32_t page = (check - SIM_CHECKS_OF_MEASURES) / METRICS;
    const uint32_t metric = (check - SIM_CHECKS_OF_MEASURES) % METRICS;
    if (page >= WORKLOAD_PAGES) {
        return (struct sim_measure){metric, {SIM_OF_WORKLOAD, page - WORKLOAD_PAGES}};
    }
    if (page >= ZONE_PAGES) {
        return (struct sim_measure){metric, {SIM_OF_ZONE, page - ZONE_PAGES}};
    }
    return (struct sim_measure){metric, {page % FIGURE_PAGES, group}, page >= FIGURE_PAGES};
}

bool sim_bound_holds(const struct sim_bound *bound, uint64_t value)
{
    switch ((enum sim_relation)bound->relation) {
    case SIM_AT_MOST:
        return value <= bound->value;
    case SIM_LESS:
        return value < bound->value;
    case SIM_AT_LEAST:
        return value >= bound->value;
    case SIM_MORE:
        return value > bound->value;
    case SIM_BETWEEN:
        return value >= bound->value && value <= bound->high;
    default:
        return value == bound->value;
    }
}

/* ---- Those of a group ------------------------------------------------------------------------ */

/* Never NULL, even though a plan being loaded may have a group of unknown kind. */
static const struct sim_node_kind *kind_of(const struct sim_plan *plan, uint32_t group)
{
    static const struct sim_node_kind unknown;
    const uint32_t first = plan->groups[group].first_node;
    return first < plan->node_count && plan->nodes[first].kind ? plan->nodes[first].kind : &unknown;
}

struct sim_check_info sim_check_info(const struct sim_plan *plan, uint32_t group, uint32_t check)
{
    const struct sim_node_kind *kind = kind_of(plan, group);
    if (check < SIM_CHECK_COUNT) {
        return sim_check_infos[check];
    }
    if (sim_check_is_bound(check)) {
        const struct sim_measure m = sim_check_measure(group, check);
        const struct sim_metric_info info = sim_measure_info(plan, &m);
        return (struct sim_check_info){info.name, info.summary};
    }
    if (check >= SIM_CHECKS_OF_KIND && check - SIM_CHECKS_OF_KIND < kind->check_count) {
        const struct sim_check_kind *own = &kind->checks[check - SIM_CHECKS_OF_KIND];
        return (struct sim_check_info){own->name, own->summary};
    }
    return (struct sim_check_info){NULL, NULL};
}

/* SIM_NOBODY if the group has none of that name. */
static uint32_t find(const struct sim_plan *plan, uint32_t group, const char *name)
{
    const struct sim_node_kind *kind = kind_of(plan, group);
    for (uint32_t i = 0; i < kind->check_count; i++) {
        if (strcmp(kind->checks[i].name, name) == 0) {
            return SIM_CHECKS_OF_KIND + i;
        }
    }
    for (uint32_t c = 0; c < SIM_CHECK_COUNT; c++) {
        if (strcmp(sim_check_infos[c].name, name) == 0) {
            return c;
        }
    }
    return SIM_NOBODY;
}

bool sim_group_retires_keys(const struct sim_plan *plan, uint32_t group)
{
    const struct sim_node_kind *kind = sim_plan_group_kind(plan, group);
    bool wanted = false;
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        wanted |= c->group == group && sim_check_is_own(c->check) &&
                  kind->checks[c->check - SIM_CHECKS_OF_KIND].retires_keys;
    }
    return wanted;
}

bool sim_group_has_clients(const struct sim_plan *plan, uint32_t group)
{
    for (uint32_t i = 0; i < plan->workload_count; i++) {
        if (plan->workloads[i].target_group == group) {
            return true;
        }
    }
    return false;
}

/* Does a setting of another group name this group, so that its nodes may call it? */
static bool has_callers(const struct sim_plan *plan, uint32_t group)
{
    for (uint32_t g = 0; g < plan->group_count; g++) {
        const struct sim_node_kind *kind = kind_of(plan, g);
        for (uint32_t i = 0; i < kind->setting_count; i++) {
            const struct sim_setting *setting = &kind->settings[i];
            if (setting->type == SIM_SETTING_GROUP && !setting->protocol &&
                plan->nodes[plan->groups[g].first_node].settings[i].low == (int64_t)group) {
                return true;
            }
        }
    }
    return false;
}

/* Does a kind with a replicated log promise the invariant? */
static bool promises(const struct sim_node_kind *kind, uint32_t check)
{
    return kind->promises ? sim_name_index(kind->promises, sim_check_infos[check].name) >= 0
                          : kind->consensus != NULL;
}

/* Is it an invariant of replicated logs? */
static bool is_of_logs(uint32_t check)
{
    return check < SIM_CHECK_CONVERGENCE && check != SIM_CHECK_CRASH_FREE &&
           check != SIM_CHECK_MESSAGE_STORM && check != SIM_CHECK_LIVENESS;
}

/* Can the group violate it? */
static bool fits(const struct sim_plan *plan, uint32_t group, uint32_t check)
{
    const struct sim_node_kind *kind = kind_of(plan, group);
    if (is_of_logs(check)) {
        return promises(kind, check);
    }
    if (check == SIM_CHECK_CONVERGENCE) {
        return kind->replica != NULL;
    }
    if (check == SIM_CHECK_LIVENESS) {
        return sim_group_has_clients(plan, group);
    }
    /* After convergence come the consistency models, and then the checks of a kind. */
    return check < SIM_CHECK_CONVERGENCE || check >= SIM_CHECKS_OF_KIND ||
           sim_group_has_clients(plan, group) || has_callers(plan, group);
}

/* SIM_NOBODY if the name is not of a measure, or of one of another group. */
static uint32_t bound_meant(const struct sim_plan *plan, uint32_t group, const char *name)
{
    struct sim_measure measure;
    uint32_t its;
    if (!sim_measure_find(plan, name, &measure)) {
        return SIM_NOBODY;
    }
    const uint32_t check = sim_check_of_measure(&measure, &its);
    return its == group ? check : SIM_NOBODY;
}

uint32_t sim_check_meant(const struct sim_plan *plan, uint32_t group, const char *name)
{
    const char *group_name = plan->groups[group].name;
    const size_t length = strlen(group_name);
    if (strncmp(name, group_name, length) == 0 && name[length] == '.') {
        const uint32_t own = find(plan, group, name + length + 1);
        return own == SIM_NOBODY ? bound_meant(plan, group, name) : own;
    }
    const uint32_t check = find(plan, group, name);
    if (check == SIM_NOBODY) {
        return bound_meant(plan, group, name);
    }
    if (fits(plan, group, check)) {
        return check;
    }
    if (group > 0) {
        return SIM_NOBODY;
    }
    for (uint32_t other = 0; other < plan->group_count; other++) {
        const uint32_t its = find(plan, other, name);
        if (its != SIM_NOBODY && fits(plan, other, its)) {
            return SIM_NOBODY;
        }
    }
    return check; /* No group can violate it: it belongs to the first, and is vacuous. */
}

bool sim_check_exists(const struct sim_plan *plan, const char *name)
{
    for (uint32_t c = 0; c < SIM_CHECK_COUNT; c++) { /* Also for a plan without groups. */
        if (strcmp(sim_check_infos[c].name, name) == 0) {
            return true;
        }
    }
    for (uint32_t g = 0; g < plan->group_count; g++) {
        const uint32_t check = sim_check_meant(plan, g, name);
        if (check != SIM_NOBODY && (!sim_check_is_bound(check) || sim_plan_check(plan, g, check))) {
            return true;
        }
    }
    return false;
}

/* ---- Names ----------------------------------------------------------------------------------- */

struct sim_check_name sim_check_name(const struct sim_plan *plan, uint32_t group, uint32_t check)
{
    struct sim_check_name name;
    if (sim_check_is_bound(check)) {
        const struct sim_measure measure = sim_check_measure(group, check);
        (void)snprintf(name.text, sizeof name.text, "%s",
                       sim_measure_name(plan, &measure, false).text);
        return name;
    }
    const char *own = sim_check_info(plan, group, check).name;
    bool plain = true;
    for (uint32_t g = 0; g < plan->group_count && plain; g++) {
        plain = (sim_check_meant(plan, g, own) != SIM_NOBODY) == (g == group);
    }
    (void)snprintf(name.text, sizeof name.text, "%s%s%s", plain ? "" : plan->groups[group].name,
                   plain ? "" : ".", own);
    return name;
}

bool sim_check_is_called(const struct sim_plan *plan, const struct sim_plan_check *check,
                         const char *name)
{
    return strcmp(name, "all") == 0 || sim_check_meant(plan, check->group, name) == check->check;
}

const char *sim_expected_name(uint32_t expected)
{
    return expected == SIM_EXPECT_NOTHING     ? ""
           : expected == SIM_EXPECT_SOMETIMES ? "sometimes"
                                              : sim_verdict_name(expected);
}

/* ---- The list of a plan ---------------------------------------------------------------------- */

/* Lower bound: the index of the first check that is not less than this one. */
static uint32_t place_of(const struct sim_plan *plan, uint32_t group, uint32_t check)
{
    uint32_t low = 0;
    uint32_t high = plan->check_count;
    while (low < high) {
        const uint32_t middle = low + (high - low) / 2;
        const struct sim_plan_check *c = &plan->checks[middle];
        if (c->group < group || (c->group == group && c->check < check)) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

struct sim_plan_check *sim_plan_check(const struct sim_plan *plan, uint32_t group, uint32_t check)
{
    const uint32_t place = place_of(plan, group, check);
    struct sim_plan_check *found = place < plan->check_count ? &plan->checks[place] : NULL;
    return found && found->group == group && found->check == check ? found : NULL;
}

struct sim_plan_check *sim_plan_add_check(struct sim_plan *plan, uint32_t group, uint32_t check)
{
    struct sim_plan_check *found = sim_plan_check(plan, group, check);
    if (found) {
        return found;
    }
    struct sim_plan_check *more =
        realloc(plan->checks, (plan->check_count + (size_t)1) * sizeof *plan->checks);
    if (!more) {
        return NULL;
    }
    plan->checks = more;
    const uint32_t place = place_of(plan, group, check);
    memmove(more + place + 1, more + place, (plan->check_count++ - place) * sizeof *more);
    more[place] =
        (struct sim_plan_check){.group = group, .check = check, .expected = SIM_EXPECT_NOTHING};
    return &more[place];
}

bool sim_plan_add_checks(struct sim_plan *plan, uint32_t check)
{
    bool any = false;
    for (uint32_t g = 0; g < plan->group_count; g++) {
        const bool fitting = fits(plan, g, check);
        any = any || fitting;
        if (fitting && !sim_plan_add_check(plan, g, check)) {
            return false;
        }
    }
    /* Log invariants that no group promises are left out. */
    return any || plan->group_count == 0 || is_of_logs(check) || sim_plan_add_check(plan, 0, check);
}

/* Liveness judges only the clients of workloads. With other load alone it would be vacuous, and
 * still heal the faults and prolong the run. */
static bool has_only_generated_load(const struct sim_plan *plan)
{
    bool generated = false;
    for (uint32_t i = 0; i < plan->node_count; i++) {
        generated = generated || (plan->nodes[i].kind && plan->nodes[i].kind->generates_load);
    }
    return generated && plan->workload_count == 0;
}

/* A real server is checked for what its product promises. */
static bool add_promised_checks(struct sim_plan *plan, uint32_t group)
{
    bool added = sim_plan_add_check(plan, group, SIM_CHECK_CRASH_FREE);
    for (const char *const *name = kind_of(plan, group)->product->checks; *name; name++) {
        const uint32_t check = find(plan, group, *name);
        if (check != SIM_NOBODY && fits(plan, group, check)) {
            added = added && sim_plan_add_check(plan, group, check);
        }
    }
    return added;
}

bool sim_plan_add_all_checks(struct sim_plan *plan, bool settles)
{
    settles = settles && !has_only_generated_load(plan);
    bool added = true;
    bool only_products = plan->group_count > 0;
    for (uint32_t g = 0; g < plan->group_count; g++) {
        const struct sim_node_kind *kind = kind_of(plan, g);
        only_products = only_products && kind->product;
        added = added && (!kind->product || add_promised_checks(plan, g));
        for (uint32_t i = 0; !kind->product && i < kind->check_count; i++) {
            added = added && sim_plan_add_check(plan, g, SIM_CHECKS_OF_KIND + i);
        }
    }
    for (uint32_t c = 0; !only_products && c < SIM_CHECK_CONVERGENCE; c++) {
        added = added && ((c == SIM_CHECK_LIVENESS && !settles) || sim_plan_add_checks(plan, c));
    }
    return added;
}

bool sim_plan_checks(const struct sim_plan *plan, uint32_t check)
{
    for (uint32_t i = 0; i < plan->check_count; i++) {
        if (plan->checks[i].check == check) {
            return true;
        }
    }
    return false;
}

bool sim_check_heals(const struct sim_plan *plan, const struct sim_plan_check *c)
{
    const struct sim_node_kind *kind = plan->nodes[plan->groups[c->group].first_node].kind;
    return c->check == SIM_CHECK_CONVERGENCE ||
           (sim_check_is_own(c->check) && kind->checks[c->check - SIM_CHECKS_OF_KIND].asks);
}

bool sim_plan_heals(const struct sim_plan *plan)
{
    bool heals = false;
    for (uint32_t i = 0; i < plan->check_count; i++) {
        heals |= sim_check_heals(plan, &plan->checks[i]);
    }
    return heals;
}

bool sim_plan_settles(const struct sim_plan *plan)
{
    return sim_plan_checks(plan, SIM_CHECK_LIVENESS) || sim_plan_heals(plan);
}
