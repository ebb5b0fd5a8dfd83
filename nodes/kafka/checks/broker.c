/* The table of the checks of brokers, and whether every partition takes writes. */
#include "nodes/kafka/checks/checks.h"

#include <inttypes.h>
#include <stdio.h>

#include "nodes/kafka/checks/controllers.h"
#include "nodes/kafka/checks/replication.h"
#include "nodes/kafka/controller/controller.h"
#include "sim/base/text.h"

/* ---- Writes at the end --------------------------------------------------------------------- */

enum {
    OFFLINE,
    REFUSING,
    STALLED,
    UNDER_REPLICATED,
    REASSIGNING,
    IMBALANCED,
    UNREADABLE,
    HALTED,
    ELECTIONS,
    UNCLEAN,
    SHRINKS,
    TRUNCATED,
    BEFORE_APPEND,
    AFTER_APPEND,
    FIGURES
};
static const struct sim_figure writable_figures[] = {
    [OFFLINE] = {"offline_partitions", "partitions without a leader at the end", false},
    [REFUSING] = {"refusing_partitions",
                  "partitions that refuse acks=all at the end: NOT_ENOUGH_REPLICAS", false},
    [STALLED] = {"stalled_partitions",
                 "partitions whose leader waits for a dead member of the ISR at the end", false},
    [UNDER_REPLICATED] = {"under_replicated_partitions",
                          "partitions with a replica outside the ISR at the end", false},
    [REASSIGNING] = {"reassigning_partitions", "partitions whose reassignment has not finished",
                     false},
    [IMBALANCED] = {"imbalanced_partitions",
                    "partitions not led by their preferred replica at the end", false},
    [UNREADABLE] = {"unreadable_records", "records above their leader's high watermark at the end",
                    false},
    [HALTED] = {"brokers_halted", "times that a full or failing disk has stopped a broker", false},
    [ELECTIONS] = {"partition_elections", "partition leader changes", false},
    [UNCLEAN] = {"unclean_elections", "elections of a leader that may lack committed records",
                 false},
    [SHRINKS] = {"isr_shrinks", "times that a partition with a leader lost ISR members", false},
    [TRUNCATED] = {"truncated_records",
                   "records that followers have truncated, summed over replicas", false},
    [BEFORE_APPEND] = {"not_enough_replicas", "produce attempts that got NOT_ENOUGH_REPLICAS",
                       false},
    [AFTER_APPEND] = {"not_enough_replicas_after_append",
                      "attempts that got NOT_ENOUGH_REPLICAS_AFTER_APPEND", false}};

/* The most complete metadata of any broker, for a cluster whose controllers are down. NULL: none is
 * up. */
const struct kafka_image *kafka_known_to_brokers(const struct sim_checker *checker)
{
    const struct kafka_broker *best = NULL;
    for (uint32_t i = 0; i < sim_checker_nodes(checker); i++) {
        const struct kafka_broker *b = sim_checker_state(checker, sim_checker_node(checker, i));
        best = b && (!best || b->image.partition_count > best->image.partition_count) ? b : best;
    }
    return best ? &best->image : NULL;
}

struct kafka_words kafka_checked_name(const struct sim_checker *checker, uint32_t partition)
{
    const struct kafka_image *image = kafka_known_to_brokers(checker);
    struct kafka_words name;
    if (image && partition < image->partition_count) {
        return kafka_partition_name(image, partition);
    }
    (void)snprintf(name.text, sizeof name.text, "partition %" PRIu32, partition);
    return name;
}

/* The metadata of the most up-to-date KRaft controller, or else that in ZooKeeper. */
static const struct kafka_image *metadata(struct sim_checker *checker)
{
    const uint32_t group = (uint32_t)sim_checker_setting(checker, KAFKA_SET_CONTROLLERS);
    const struct kafka_controller *best = NULL;
    for (uint32_t i = 0; group != SIM_NOBODY && i < sim_checker_nodes_of(checker, group); i++) {
        const struct kafka_controller *c =
            sim_checker_state(checker, sim_checker_node_of(checker, group, i));
        best = c && (!best || c->quorum.hw > best->quorum.hw) ? c : best;
    }
    const struct kafka_image *image =
        best && best->image.topic_count > 0 ? &best->image : kafka_check_zookeeper_image(checker);
    return image && image->topic_count > 0 ? image : kafka_known_to_brokers(checker);
}

/* The replica of the designated leader; NULL unless that broker is up and leads. */
static const struct kafka_replica *leader_of(const struct sim_checker *checker, uint32_t partition,
                                             int32_t leader)
{
    const struct kafka_broker *b =
        leader >= 0 ? sim_checker_state(checker, sim_checker_node(checker, (uint32_t)leader))
                    : NULL;
    const struct kafka_slot *slot = b ? kafka_slot(b, partition) : NULL;
    return slot && slot->replica.role == KAFKA_LEADER ? &slot->replica : NULL;
}

static bool awaits_dead_follower(const struct sim_checker *checker,
                                 const struct kafka_replica *leader)
{
    for (uint32_t i = 0; i < sim_checker_nodes(checker); i++) {
        if ((leader->isr >> i & 1) && !sim_checker_state(checker, sim_checker_node(checker, i))) {
            return true;
        }
    }
    return false;
}

/* Count events. The check's map has the last leader of each partition, plus 1. */
static void writable_told(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    uint64_t *counts = state;
    const uint64_t *words = told->words;
    const uint32_t tell = told->kind == &kafka_broker_kind ? told->tell : KAFKA_BROKER_TELLS;
    if (tell == KAFKA_TELL_LEADER) {
        const uint64_t last = sim_checker_get(checker, words[0], 0);
        sim_checker_put(checker, words[0], 0, told->node + 1);
        counts[ELECTIONS] += last && last != told->node + 1;
        counts[UNCLEAN] += words[3];
    } else if (tell == KAFKA_TELL_TRUNCATED && words[1] > words[2]) {
        counts[TRUNCATED] += words[1] - words[2];
    } else if (tell == KAFKA_TELL_REFUSED) {
        counts[BEFORE_APPEND] += words[0] == KAFKA_NOT_ENOUGH_REPLICAS;
        counts[AFTER_APPEND] += words[0] == KAFKA_NOT_ENOUGH_REPLICAS_AFTER_APPEND;
    }
    counts[SHRINKS] += tell == KAFKA_TELL_SHRUNK;
    counts[HALTED] += tell == KAFKA_TELL_HALTED;
}

static void writable_finish(void *state, struct sim_checker *checker)
{
    const struct kafka_image *image = metadata(checker);
    uint64_t *counts = state;
    char names[80] = ""; /* Of the first partitions that take no writes. */
    bool full = false;
    for (uint32_t i = 0; image && i < image->partition_count; i++) {
        const struct kafka_partition_info *p = &image->partitions[i];
        const struct kafka_replica *leader = leader_of(checker, i, p->leader);
        const bool refuses = leader && kafka_set_size(p->isr) < leader->min_isr;
        const bool stalls = leader && !refuses && awaits_dead_follower(checker, leader);
        counts[OFFLINE] += !leader;
        counts[REFUSING] += refuses;
        counts[STALLED] += stalls;
        if ((!leader || refuses || stalls) && !full) {
            full = strlen(names) + 1 + strlen(kafka_partition_name(image, i).text) + sizeof " ..." >
                   sizeof names;
            SIM_APPEND(names, " %s", full ? "..." : kafka_partition_name(image, i).text);
        }
        counts[UNDER_REPLICATED] += kafka_set_size(p->isr) < p->replica_count;
        counts[REASSIGNING] += p->adding || p->removing;
        counts[IMBALANCED] += leader && p->leader != p->replicas[0];
        counts[UNREADABLE] += leader ? (uint64_t)(leader->log.leo - leader->log.hw) : 0;
        sim_checker_exercise(checker);
    }
    for (uint32_t i = 0; i < FIGURES; i++) {
        sim_checker_figure(checker, i, counts[i]);
    }
    const uint64_t blocked = counts[REFUSING] + counts[STALLED];
    if (counts[OFFLINE] + blocked > 0) {
        sim_checker_violate(
            checker, SIM_NOBODY,
            "%" PRIu64 " partition%s no leader, and %" PRIu64 " %s writes with acks=all:%s",
            counts[OFFLINE], counts[OFFLINE] == 1 ? " has" : "s have", blocked,
            counts[STALLED] ? (blocked == 1 ? "stalls or refuses" : "stall or refuse")
                            : (blocked == 1 ? "refuses" : "refuse"),
            names);
    }
}

static void reassignments_finish(void *state, struct sim_checker *checker)
{
    if (!kafka_has_rule(kafka_rules(sim_checker_setting(checker, KAFKA_SET_VERSION)),
                        KAFKA_RULE_ALTER_PARTITION)) {
        return; /* The controller learns of a new ISR up to a minute late. */
    }
    const struct kafka_image *image = metadata(checker);
    for (uint32_t i = 0; image && i < image->partition_count; i++) {
        const struct kafka_partition_info *p = &image->partitions[i];
        sim_checker_exercise(checker);
        if (p->adding && !(p->adding & ~p->isr) &&
            kafka_set_size(p->adding) >= kafka_set_size(p->removing)) {
            sim_checker_violate(
                checker, SIM_NOBODY,
                "the reassignment of %s does not finish, although its new replicas are in sync",
                kafka_checked_name(checker, i).text);
        }
    }
}

const struct sim_check_kind kafka_broker_checks[KAFKA_BROKER_CHECKS] = {
    {.name = "committed_kept",
     .is_trade_off = true,
     .summary = "A partition's new leader has every record that an earlier leader committed, "
                "unless its election was unclean.",
     .promises = SIM_PROMISE_LEADER_COMPLETE},
    {.name = "logs_match",
     .summary = "The log of a fetching follower is a prefix of its leader's log.",
     .promises = SIM_PROMISE_MATCHING},
    {.name = "high_watermark_safe",
     .is_trade_off = true,
     .summary = "A high watermark lies within its log, covers only records that all of the ISR and "
                "ELR have, and never decreases on a leader. No replica truncates below it, unless "
                "an election was unclean, or retention has deleted those records on a leader.",
     .promises = SIM_PROMISE_COMMIT_MONOTONIC,
     .told = kafka_watermark_told},
    {.name = "reads_stable",
     .summary = "Brokers serve consumers only committed records, and with read_committed only "
                "those below the last stable offset.",
     .state_bytes = sizeof(uint64_t),
     .told = kafka_served_told},
    {.name = "reassignments_end",
     .summary = "At the end, no reassignment that replaces replicas is still pending if all its "
                "new replicas are in sync.",
     .finish = reassignments_finish},
    {.name = "one_leader_an_epoch",
     .summary = "No two brokers lead a partition in the same leader epoch.",
     .promises = SIM_PROMISE_ONE_LEADER},
    {.name = "one_controller_an_epoch",
     .summary = "No controller epoch has two controllers.",
     .state_bytes = sizeof(struct kafka_failovers),
     .told = kafka_failover_told,
     .finish = kafka_failover_finish,
     .figures = kafka_failover_figures,
     .figure_count = 2},
    {.name = "controller_fenced",
     .summary = "In ZooKeeper mode, a controller changes no znode after its successor is elected.",
     .told = kafka_fenced_told},
    {.name = "roles_match_zookeeper",
     .summary =
         "In ZooKeeper mode, if the controller is idle at the end, each registered broker has the "
         "roles and epochs that the znodes record, and no other broker is named as a leader.",
     .finish = kafka_roles_finish},
    {.name = "dual_writes_match",
     .summary = "During the migration to KRaft, if no write is pending at the end, ZooKeeper holds "
                "the same metadata as the log.",
     .finish = kafka_dual_writes_finish,
     .figures = kafka_dual_write_figures,
     .figure_count = 1},
    {.name = "writable",
     .is_trade_off = true,
     .summary = "At the end, every partition has a leader that accepts writes with acks=all.",
     .state_bytes = FIGURES * sizeof(uint64_t),
     .told = writable_told,
     .finish = writable_finish,
     .figures = writable_figures,
     .figure_count = FIGURES},
    KAFKA_LEDGER_CHECKS,
};
