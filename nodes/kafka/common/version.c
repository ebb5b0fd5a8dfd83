#include "nodes/kafka/common/version.h"

#define V(symbol, name, release) name,
const char *const kafka_versions[] = {KAFKA_VERSIONS(V) NULL};
#undef V

#define V(symbol, name, release) release,
static const uint16_t releases[] = {KAFKA_VERSIONS(V)};
#undef V

static const uint16_t rule_since[KAFKA_RULE_COUNT] = {
#define RULE(name, since) since,
#include "nodes/kafka/common/rules.def"
};
_Static_assert(KAFKA_RULE_COUNT <= 64, "a set of rules has 64 bits");

/* Defaults that differ from today's, which are in the kinds' tables. The first match counts. */
static const struct {
    const char *setting;
    uint16_t before; /* The release that changed it. */
    int64_t value;   /* Of a choice: its index. */
} old_defaults[] = {
    {"reconnect.backoff.ms", 9, 10},
    {"reconnect.backoff.max.ms", 11, 10},                                        /* KIP-144 */
    {"unclean.leader.election.enable", 11, 1},                                   /* KIP-106 */
    {"group.initial.rebalance.delay.ms", 11, 0},                                 /* KIP-134 */
    {"zookeeper.max.in.flight.requests", 101, 1},                                /* KIP-214 */
    {"offsets.retention.minutes", 200, 1440},                                    /* KIP-186 */
    {"group.max.session.timeout.ms", 203, 300000},                               /* KIP-345 */
    {"message.max.bytes", 205, 1000012},                                         /* KAFKA-4203 */
    {"transaction.abort.timed.out.transaction.cleanup.interval.ms", 205, 60000}, /* KIP-447 */
    {"retries", 201, 0},                                                         /* KIP-91 */
    {"replica.lag.time.max.ms", 205, 10000},                                     /* KIP-537 */
    {"zookeeper.session.timeout.ms", 205, 6000},                                 /* KIP-537 */
    {"acks", 300, 1},                                                            /* KIP-679 */
    {"enable.idempotence", 300, 0},                                              /* KIP-679 */
    {"session.timeout.ms", 300, 10000},                                          /* KIP-735 */
    {"linger.ms", 400, 0},                                                       /* KIP-1030 */
    {"transaction.version", 400, 1},                                             /* KIP-890 */
    {"eligible.leader.replicas.version", 401, 0},                                /* KIP-966 */
};

uint32_t kafka_release(int64_t version)
{
    return releases[version];
}

uint64_t kafka_rules(int64_t version)
{
    uint64_t rules = 0;
    for (uint32_t i = 0; i < KAFKA_RULE_COUNT; i++) {
        rules |= (uint64_t)(releases[version] >= rule_since[i]) << i;
    }
    return rules;
}

int64_t kafka_default(int64_t version, const struct sim_setting *setting)
{
    for (size_t i = 0; i < sizeof old_defaults / sizeof *old_defaults; i++) {
        if (releases[version] < old_defaults[i].before &&
            strcmp(old_defaults[i].setting, setting->name) == 0) {
            return old_defaults[i].value;
        }
    }
    return setting->standard.low;
}
