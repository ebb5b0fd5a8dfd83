/* The settings of a server, with the names of zoo.cfg. */
#include "nodes/zookeeper/server.h"

#include "nodes/base/settings.h"
#include "sim/plan/configuration.h"

const struct sim_setting zk_settings[ZK_SETTINGS] = {
    [ZK_SET_TICK] = NODE_COUNT("tickTime", 2000, 1, 3600000,
                               "The unit of ZooKeeper's timeouts, in milliseconds."),
    [ZK_SET_INIT_LIMIT] = NODE_COUNT("initLimit", 10, 1, 100000,
                                     "Ticks that followers have to connect and synchronize."),
    [ZK_SET_SYNC_LIMIT] =
        NODE_COUNT("syncLimit", 5, 1, 100000,
                   "A leader and a follower disconnect after this many ticks without a message, or "
                   "without the acknowledgement of a proposal."),
    [ZK_SET_MIN_SESSION] = NODE_COUNT("minSessionTimeout", 0, 0, INT32_MAX,
                                      "The shortest session timeout, in milliseconds; 0: 2 ticks."),
    [ZK_SET_MAX_SESSION] = NODE_COUNT("maxSessionTimeout", 0, 0, INT32_MAX,
                                      "The longest session timeout, in milliseconds; 0: 20 ticks."),
    [ZK_SET_SNAP_COUNT] =
        NODE_COUNT("snapCount", 100000, 2, INT32_MAX, "Transactions between two snapshots."),
    [ZK_SET_COMMIT_LOG] = NODE_COUNT(
        "commitLogCount", 500, 1, INT32_MAX,
        "A follower that lacks more than this many committed transactions gets a snapshot."),
    [ZK_SET_MAX_NOTIFICATION] = NODE_COUNT(
        "fastleader.maxNotificationInterval", 60000, 1, INT32_MAX,
        "A server repeats its vote at intervals that double up to this many milliseconds."),
    [ZK_SET_READ_MODE] = NODE_CHOICE("read_mode", 0, NODE_NAMES("local", "sync", "log"),
                                     "How clients read: from their server, from their server after "
                                     "sync(), or through the log."),
};

static struct sim_value session_limits(int64_t tick_ms, int64_t min_ms, int64_t max_ms)
{
    return (struct sim_value){min_ms > 0 ? min_ms : 2 * tick_ms,
                              max_ms > 0 ? max_ms : 20 * tick_ms};
}

struct sim_value zk_planned_session_limits(const struct sim_plan_node *node)
{
    return session_limits(node->settings[ZK_SET_TICK].low, node->settings[ZK_SET_MIN_SESSION].low,
                          node->settings[ZK_SET_MAX_SESSION].low);
}

uint32_t zk_negotiate_timeout_ms(const struct sim_env *env, uint32_t wanted_ms)
{
    const struct sim_value limits =
        session_limits(sim_setting(env, ZK_SET_TICK), sim_setting(env, ZK_SET_MIN_SESSION),
                       sim_setting(env, ZK_SET_MAX_SESSION));
    return (uint32_t)(wanted_ms < limits.low    ? limits.low
                      : wanted_ms > limits.high ? limits.high
                                                : wanted_ms);
}

static void review_server(const struct sim_plan *plan, uint32_t group, struct sim_review *review)
{
    const struct sim_plan_node *node = sim_group_node(plan, group);
    const struct sim_value limits = zk_planned_session_limits(node);
    if (limits.low > limits.high) {
        review->refuse(review,
                       node->settings[ZK_SET_MAX_SESSION].low ? "maxSessionTimeout"
                                                              : "minSessionTimeout",
                       "IllegalArgumentException: minSessionTimeout exceeds "
                       "maxSessionTimeout; the defaults are 2 and 20 ticks");
    }
}

/* The usual keys of a zoo.cfg that have no effect here. */
/* clang-format off */
static const char *const other_keys[] = {
    "dataDir", "dataLogDir", "clientPort", "clientPortAddress", "secureClientPort",
    "maxClientCnxns", "standaloneEnabled", "reconfigEnabled", "server.*", "admin.*", "autopurge.*",
    "4lw.*", "ssl.*", "metricsProvider.*", "cnxTimeout", "connectToLearnerMasterLimit",
    "fsync.warningthresholdms", "leader.maxTimeToWaitForEpoch", "leaderConnectDelayDuringRetryMs",
    "fastleader.minNotificationInterval", "flushDelay", "localSessionsEnabled", NULL};
/* clang-format on */

const struct sim_configuration zk_configuration = {
    .file_key = "zoo.cfg", .keys = other_keys, .review = review_server};
