/* Profiles, and the settings that are refused or deserve a warning. */
#include "nodes/primary_backup/primary_backup.h"

const char *const pb_profiles[] = {"none",      "redis_sentinel", "mysql_orchestrator",
                                   "vitess",    "patroni",        "patroni_strict",
                                   "mongodb_4", "mongodb_5",      NULL};
enum {
    REDIS = 1 << 1,
    MYSQL = 1 << 2,
    VITESS = 1 << 3,
    PATRONI = 1 << 4,
    STRICT = 1 << 5,
    MONGO_4 = 1 << 6,
    MONGO_5 = 1 << 7
};

/* From redis/redis (sentinel.c), openark/orchestrator, and the documentation of the others. */
static const struct store_default defaults[] = {
    {REDIS, PB_FAILOVER, PB_SENTINEL},
    {REDIS, PB_QUORUM, 2},
    {REDIS, PB_FSYNC_INTERVAL, SIM_S}, /* appendfsync everysec */
    {REDIS, PB_FAILOVER_TIMEOUT, 360 * SIM_S},
    {MYSQL | VITESS, PB_MODE, PB_SEMI_SYNC},
    {MYSQL | VITESS, PB_FAILOVER, PB_ORCHESTRATOR},
    {MYSQL | VITESS, PB_DOWN_AFTER, 5 * SIM_S},
    {VITESS | STRICT, PB_AFTER_TIMEOUT, PB_BLOCK},
    {VITESS, PB_PROMOTION, PB_OF_QUORUM},
    {PATRONI | STRICT | MONGO_4 | MONGO_5, PB_FAILOVER, PB_BY_LEASE},
    {PATRONI | STRICT, PB_LEASE, 30 * SIM_S},
    {PATRONI | STRICT, PB_HEARTBEAT, 10 * SIM_S},
    {PATRONI | STRICT, PB_RETRY_TIMEOUT, 10 * SIM_S},
    {STRICT, PB_MODE, PB_SYNC},
    {MONGO_4 | MONGO_5, PB_HEARTBEAT, 2 * SIM_S},
    {MONGO_5, PB_MODE, PB_MAJORITY},
    {0},
};

#define PATRONI_TTL_MIN (20 * (int64_t)SIM_S)

static bool is_patroni(const struct sim_value *v)
{
    return ((PATRONI | STRICT) >> v[PB_PROFILE].low & 1) && v[PB_FAILOVER].low == PB_BY_LEASE;
}

/* Patroni keeps loop_wait + 2 * retry_timeout within ttl. It lowers loop_wait as far as 1 s, and
 * then retry_timeout (Config._validate_and_adjust_timeouts). */
static int64_t within_ttl(const struct sim_value *v, uint32_t setting, int64_t value_ns)
{
    const int64_t second = SIM_S;
    const int64_t most_ns = setting == PB_HEARTBEAT ? v[PB_LEASE].low - 2 * v[PB_RETRY_TIMEOUT].low
                                                    : (v[PB_LEASE].low / second - 1) / 2 * second;
    return value_ns <= most_ns ? value_ns : most_ns > second ? most_ns : second;
}

static struct sim_value standard(const struct sim_plan_node *node, uint32_t setting)
{
    const struct sim_value *v = node->settings;
    struct sim_value value = node->kind->settings[setting].standard;
    if (setting == PB_PROMOTION && v[PB_FAILOVER].low == PB_BY_LEASE &&
        v[PB_MODE].low != PB_ASYNC) {
        value.low = value.high = PB_OF_QUORUM;
    } else if (setting == PB_FAILOVER_TIMEOUT && 3 * v[PB_HEARTBEAT].low > value.low) {
        value.low = value.high = (int64_t)sim_min(3 * (uint64_t)v[PB_HEARTBEAT].low,
                                                  (uint64_t)node->kind->settings[setting].maximum);
    }
    value = store_default(defaults, v[PB_PROFILE].low, setting, value);
    if (is_patroni(v) && v[PB_LEASE].low >= PATRONI_TTL_MIN &&
        (setting == PB_HEARTBEAT || setting == PB_RETRY_TIMEOUT)) {
        value.low = value.high = within_ttl(v, setting, value.low);
    }
    return value;
}

static void review_replication(const struct sim_value *v, int64_t backups,
                               struct sim_review *review)
{
    const int64_t mode = v[PB_MODE].low;
    if ((mode == PB_SEMI_SYNC && v[PB_ACKNOWLEDGEMENTS].low > backups) ||
        (mode == PB_SYNC && backups == 0)) {
        review->refuse(review, mode == PB_SYNC ? "mode" : "acknowledgements",
                       "the group has fewer backups than a write waits for");
    }
    if (v[PB_MIN_REPLICAS].low > backups) {
        review->refuse(review, "min_replicas_to_write",
                       "the group has fewer backups than this, so every write would be refused");
    }
    sim_warn_if(review, v[PB_MIN_REPLICAS].low > 0 && v[PB_MAX_LAG].low < v[PB_HEARTBEAT].low,
                "min_replicas_max_lag",
                "this is below heartbeat_interval, so writes are refused even when the "
                "backups are healthy");
    sim_warn_if(review, mode == PB_SYNC && v[PB_FAILOVER].low != PB_BY_LEASE, "mode",
                "only the failover lease removes a server from the synchronous set, so writes "
                "stop while any server is unreachable");
    sim_warn_if(
        review, mode == PB_ASYNC && v[PB_PROMOTION].low == PB_OF_QUORUM, "promotion",
        "in async mode only the primary has every write, so a failover waits for all servers");
}

static void review_archive(const struct sim_value *v, int64_t backups, struct sim_review *review)
{
    const int64_t awaited[] = {[PB_SEMI_SYNC] = v[PB_ACKNOWLEDGEMENTS].low,
                               [PB_MAJORITY] = (backups + 1) / 2,
                               [PB_SYNC] = backups};
    if (backups == 0) {
        review->refuse(review, "archive_interval",
                       "the only server cannot be both primary and archive");
    } else if (awaited[v[PB_MODE].low] == backups) {
        review->warn(review, "archive_interval",
                     "writes wait for all backups, so they stall until the archive gets its copy");
    }
}

static void review_failover(const struct sim_value *v, int64_t monitors, struct sim_review *review)
{
    const int64_t failover = v[PB_FAILOVER].low;
    if (v[PB_QUORUM].low > monitors && failover != PB_ONE_MONITOR) {
        review->refuse(review, "quorum",
                       "there are fewer monitors than this, so this quorum can never be reached");
    }
    if (v[failover == PB_BY_LEASE ? PB_LEASE : PB_DOWN_AFTER].low <= v[PB_HEARTBEAT].low) {
        review->refuse(review, failover == PB_BY_LEASE ? "lease" : "down_after",
                       "this must be above heartbeat_interval, or a healthy primary is replaced");
    }
    sim_warn_if(review, failover != PB_ONE_MONITOR && monitors < 3, "failover",
                "with fewer than 3 monitors, the loss of one leaves no majority");
}

static void review_patroni(const struct sim_plan *plan, const struct sim_value *v,
                           struct sim_review *review)
{
    sim_warn_if(review, plan->fault_count + plan->swarm_count > 0, "profile",
                "the model lacks Patroni's failsafe_mode, primary_start_timeout and watchdog, "
                "and a demoted primary does not retake its unexpired lease");
    sim_warn_if(review, plan->fault_count + plan->swarm_count > 0 && v[PB_MODE].low == PB_SYNC,
                "sync_timeout",
                "the model drops a silent backup after this time; Patroni waits until its "
                "connection ends or its key expires, which can take a ttl or more");
    sim_warn_if(review,
                v[PB_LEASE].low < PATRONI_TTL_MIN ||
                    v[PB_HEARTBEAT].low + 2 * v[PB_RETRY_TIMEOUT].low > v[PB_LEASE].low,
                "lease",
                "Patroni would change these times, because its ttl is at least 20 s and at "
                "least loop_wait + 2 * retry_timeout; the model keeps them");
}

static void review_group(const struct sim_plan *plan, uint32_t group, struct sim_review *review)
{
    const struct sim_plan_node *node = sim_group_node(plan, group);
    const int64_t named = node->settings[PB_OTHER_GROUP].low;
    const uint32_t other = named < 0 ? group : (uint32_t)named;
    store_review(plan, group, review);
    if (named >= 0 &&
        (!sim_group_names(plan, other, group) || sim_plan_group_kind(plan, other) == node->kind)) {
        review->refuse(review, node->kind->settings[PB_OTHER_GROUP].name,
                       "a primary_backup and a failover_monitor group must name each other, in "
                       "\"monitors\" and \"servers\"");
    }
    if (node->kind != &primary_backup_kind) {
        return;
    }
    const int64_t failover = node->settings[PB_FAILOVER].low;
    review_replication(node->settings, plan->groups[group].node_count - 1, review);
    sim_warn_if(review, node->settings[PB_FAILOVER_LAG].low > 0 && failover != PB_BY_LEASE,
                "maximum_lag_on_failover",
                "this has no effect without the failover lease, whose renewals report the "
                "primary's position");
    sim_warn_if(review,
                node->settings[PB_PROFILE].low &&
                    (failover == PB_SENTINEL || failover == PB_ORCHESTRATOR) &&
                    plan->fault_count + plan->swarm_count > 0,
                "profile",
                "in the model a failover does not delay the next, and a deposed primary steps down "
                "at its first contact with the new one");
    if (is_patroni(node->settings)) {
        review_patroni(plan, node->settings, review);
    }
    if (node->settings[PB_ARCHIVE_INTERVAL].low > 0) {
        review_archive(node->settings, plan->groups[group].node_count - 1, review);
    }
    if (failover != PB_MANUAL) {
        review_failover(node->settings, plan->groups[other].node_count, review);
    }
}

const struct sim_configuration pb_configuration = {.standard = standard, .review = review_group};
