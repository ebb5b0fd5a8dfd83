/* What consumers read: each record once, and in order. */
#include "nodes/kafka/checks/checks.h"

#include <inttypes.h>

#include "nodes/kafka/apps/load.h"

static void once_told(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    if (told->kind != &kafka_consumer_kind || told->tell != KAFKA_TELL_READ) {
        return;
    }
    const uint64_t offset = told->words[1] + 1;
    const uint64_t before = sim_checker_get(checker, told->words[2], told->words[0]);
    sim_checker_exercise(checker);
    if (before && before != offset) {
        sim_checker_violate(checker, told->node,
                            "a record is in partition %" PRIu64 " twice: at offsets %" PRIu64
                            " and %" PRIu64,
                            told->words[0], before - 1, offset - 1);
    }
    sim_checker_put(checker, told->words[2], told->words[0], offset);
}

enum { READ_GAP };
static const struct sim_figure read_figures[] = {
    [READ_GAP] = {"read_gap", "longest time in which consumers got nothing of a partition", true}};

struct read_told {
    uint64_t gap_ns;
    uint64_t partitions;
};

static void wait_over(struct sim_checker *checker, struct read_told *read, uint64_t partition)
{
    const uint64_t before_ns = sim_checker_get(checker, 2 * partition, UINT64_MAX);
    const uint64_t gap_ns = before_ns ? sim_checker_now_ns(checker) - before_ns : 0;
    read->gap_ns = gap_ns > read->gap_ns ? gap_ns : read->gap_ns;
    read->partitions = partition >= read->partitions ? partition + 1 : read->partitions;
}

static void order_finish(void *state, struct sim_checker *checker)
{
    struct read_told *read = state;
    for (uint64_t partition = 0; partition < read->partitions; partition++) {
        wait_over(checker, read, partition);
    }
    sim_checker_figure(checker, READ_GAP, read->gap_ns);
}

static void order_told(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    if (told->kind != &kafka_consumer_kind || told->tell != KAFKA_TELL_READ) {
        return;
    }
    wait_over(checker, state, told->words[0]);
    sim_checker_put(checker, 2 * told->words[0], UINT64_MAX, sim_checker_now_ns(checker));
    /* For each partition and producer, the last offset and record. */
    const uint64_t writer = told->words[2] >> KAFKA_VALUE_NODE_SHIFT;
    const uint64_t offsets = 2 * told->words[0];
    const uint64_t offset = sim_checker_get(checker, offsets, writer);
    const uint64_t value = sim_checker_get(checker, offsets + 1, writer);
    if (told->words[1] + 1 <= offset) {
        return; /* Read again. */
    }
    sim_checker_exercise(checker);
    if (told->words[2] < value) {
        sim_checker_violate(checker, told->node,
                            "partition %" PRIu64 ": the record at offset %" PRIu64
                            " was written before the one at %" PRIu64,
                            told->words[0], told->words[1], offset - 1);
    }
    sim_checker_put(checker, offsets, writer, told->words[1] + 1);
    sim_checker_put(checker, offsets + 1, writer, told->words[2]);
}

/* ---- Groups -------------------------------------------------------------------------------- */

enum { REBALANCES, JOIN_MAX, LAG };
static const struct sim_figure group_figures[] = {
    [REBALANCES] = {"rebalances", "generations of the group", false},
    [JOIN_MAX] = {"join_max", "longest time that a consumer was without partitions", true},
    [LAG] = {"lag", "records that the group has not committed at the end", false}};

struct group_told {
    uint64_t generation;
    uint64_t join_max_ns;
};

/* In true time, because a node's own clock may be wrong. */
static uint64_t idle_for(const struct sim_checker *checker, uint32_t node)
{
    const uint64_t since_ns = sim_checker_get(checker, node, 0);
    return since_ns ? sim_checker_now_ns(checker) - (since_ns - 1) : 0;
}

static void group_told(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    struct group_told *group = state;
    if (told->kind == &kafka_consumer_kind && told->tell == KAFKA_TELL_IDLE) {
        sim_checker_put(checker, told->node, 0, sim_checker_now_ns(checker) + 1);
    } else if (told->kind == &kafka_consumer_kind && told->tell == KAFKA_TELL_ASSIGNED) {
        const uint64_t idle_ns = idle_for(checker, told->node);
        group->generation = told->words[0] > group->generation ? told->words[0] : group->generation;
        group->join_max_ns = idle_ns > group->join_max_ns ? idle_ns : group->join_max_ns;
        sim_checker_put(checker, told->node, 0, 0);
    }
}

/* The group as its coordinator knows it; NULL if there is none. */
static const struct kafka_group *group_of(const struct sim_checker *checker,
                                          const struct kafka_consumer *c)
{
    const struct kafka_group *group = NULL;
    int32_t epoch = -1;
    for (uint32_t i = 0; i < sim_checker_nodes_of(checker, c->routes.brokers); i++) {
        const struct kafka_broker *b =
            sim_checker_state(checker, sim_checker_node_of(checker, c->routes.brokers, i));
        for (uint32_t g = 0; b && g < b->group_count; g++) {
            const struct kafka_slot *slot = kafka_slot(b, b->groups[g].home);
            /* A former coordinator may not know yet that it was replaced. */
            if (b->groups[g].id == c->group.self.group && slot &&
                slot->replica.role == KAFKA_LEADER && slot->replica.leader_epoch > epoch) {
                group = &b->groups[g];
                epoch = slot->replica.leader_epoch;
            }
        }
    }
    return group;
}

static bool is_joined(const struct sim_checker *checker, const struct kafka_consumer *c)
{
    const struct kafka_group *group = group_of(checker, c);
    bool known = false;
    for (uint32_t i = 0; group && i < group->count; i++) {
        known = known || group->members[i].id == c->group.self.member;
    }
    return known && !c->group.idle && group->state == KAFKA_GROUP_STABLE &&
           group->generation == c->group.self.generation;
}

/* The group's highest committed offset in a partition, as known to any broker. */
static int64_t committed(const struct sim_checker *checker, uint32_t brokers, uint64_t group,
                         uint32_t partition)
{
    int64_t offset = 0;
    for (uint32_t i = 0; i < sim_checker_nodes_of(checker, brokers); i++) {
        const struct kafka_broker *b =
            sim_checker_state(checker, sim_checker_node_of(checker, brokers, i));
        for (uint32_t g = 0; b && g < b->group_count; g++) {
            for (uint32_t o = 0; b->groups[g].id == group && o < b->groups[g].offset_count; o++) {
                const struct kafka_committed_offset *c = &b->groups[g].offsets[o];
                offset = c->partition == partition && c->offset > offset ? c->offset : offset;
            }
        }
    }
    return offset;
}

static uint64_t lag_of(const struct sim_checker *checker, const struct kafka_consumer *consumer)
{
    const uint32_t brokers = consumer->routes.brokers;
    uint64_t lag = 0;
    for (uint32_t p = 0; p < consumer->routes.count; p++) {
        const uint32_t partition = consumer->routes.first + p;
        const int32_t leader = consumer->routes.list[p].leader;
        const struct kafka_broker *b =
            leader >= 0 ? sim_checker_state(checker,
                                            sim_checker_node_of(checker, brokers, (uint32_t)leader))
                        : NULL;
        const struct kafka_slot *slot = b ? kafka_slot(b, partition) : NULL;
        if (slot) {
            const int64_t done = committed(checker, brokers, consumer->group.self.group, partition);
            lag += done < slot->replica.log.hw ? (uint64_t)(slot->replica.log.hw - done) : 0;
        }
    }
    return lag;
}

/* The consumer is the first part of a reader's state. */
static void group_finish(void *state, struct sim_checker *checker)
{
    const struct group_told *group = state;
    uint64_t longest_ns = group->join_max_ns;
    const struct kafka_consumer *any = NULL;
    for (uint32_t i = 0; i < sim_checker_nodes(checker); i++) {
        const uint32_t node = sim_checker_node(checker, i);
        const struct kafka_consumer *c = sim_checker_state(checker, node);
        if (!c || c->group.state == KAFKA_NO_GROUP) {
            continue;
        }
        any = c;
        if (c->group.state == KAFKA_CLOSED) {
            continue;
        }
        const uint64_t idle_ns = idle_for(checker, node);
        longest_ns = idle_ns > longest_ns ? idle_ns : longest_ns;
        sim_checker_exercise(checker);
        if (!is_joined(checker, c)) {
            sim_checker_violate(checker, node,
                                c->group.idle ? "%s has no partitions"
                                              : "%s has partitions, but its group is not stable",
                                sim_checker_name(checker, node));
        }
    }
    sim_checker_figure(checker, REBALANCES, group->generation);
    sim_checker_figure(checker, JOIN_MAX, longest_ns);
    sim_checker_figure(checker, LAG, any ? lag_of(checker, any) : 0);
}

/* ---- Records processed by applications ----------------------------------------------------- */

enum { DONE_AGAIN, SKIPPED };
static const struct sim_figure done_figures[] = {
    [DONE_AGAIN] = {"done_again", "records that applications did more than once", false},
    [SKIPPED] = {"skipped", "records that the group has committed, and nobody did", false}};

struct done_told {
    uint64_t again;
};

static void done_told(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    struct done_told *done = state;
    if (told->kind != &kafka_consumer_kind || told->tell != KAFKA_TELL_DONE) {
        return;
    }
    for (uint64_t i = 0; i < told->words[2]; i++) {
        const uint64_t offset = told->words[1] + i;
        done->again += sim_checker_get(checker, told->words[0], offset);
        sim_checker_put(checker, told->words[0], offset, 1);
    }
}

static void done_finish(void *state, struct sim_checker *checker)
{
    const struct done_told *done = state;
    const struct kafka_consumer *c = NULL;
    uint64_t skipped = 0;
    for (uint32_t i = 0; !c && i < sim_checker_nodes(checker); i++) {
        c = sim_checker_state(checker, sim_checker_node(checker, i));
    }
    for (uint32_t p = 0; c && c->group.state != KAFKA_NO_GROUP && p < c->routes.count; p++) {
        const uint32_t partition = c->routes.first + p;
        const int64_t end = committed(checker, c->routes.brokers, c->group.self.group, partition);
        for (int64_t offset = 0; offset < end; offset++) {
            sim_checker_exercise(checker);
            skipped += !sim_checker_get(checker, partition, (uint64_t)offset);
        }
    }
    if (skipped > 0) {
        sim_checker_violate(checker, sim_checker_node(checker, 0),
                            "%" PRIu64 " records are committed, and no application did them",
                            skipped);
    }
    sim_checker_figure(checker, DONE_AGAIN, done->again);
    sim_checker_figure(checker, SKIPPED, skipped);
}

/* ---- Transactions -------------------------------------------------------------------------- */

static void committed_told(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    const uint64_t *words = told->words;
    if (told->kind == &kafka_broker_kind && told->tell == KAFKA_TELL_MARKER) {
        kafka_check_marker(checker, words);
    } else if (told->kind == &kafka_consumer_kind && told->tell == KAFKA_TELL_READ) {
        if (words[3] == UINT64_MAX) {
            return;
        }
        sim_checker_exercise(checker);
        if (sim_checker_get(checker, kafka_check_lane(words[0], words[3]), words[1]) != 1) {
            sim_checker_violate(checker, told->node,
                                "partition %" PRIu64 ", offset %" PRIu64
                                ": read, but its transaction is not committed",
                                words[0], words[1]);
        }
    }
}

const struct sim_check_kind kafka_consumer_checks[KAFKA_CONSUMER_CHECKS] = {
    {.name = "no_duplicates",
     .summary = "No record that consumers read is in its partition twice.",
     .told = once_told},
    {.name = "in_order",
     .summary = "Within a partition, consumers read each producer's records in the order in which "
                "it sent them.",
     .state_bytes = sizeof(struct read_told),
     .told = order_told,
     .finish = order_finish,
     .figures = read_figures,
     .figure_count = sizeof read_figures / sizeof *read_figures},
    {.name = "group_joined",
     .summary = "At the end every consumer that runs is a member of its group.",
     .state_bytes = sizeof(struct group_told),
     .told = group_told,
     .finish = group_finish,
     .figures = group_figures,
     .figure_count = sizeof group_figures / sizeof *group_figures},
    {.name = "none_skipped",
     .summary = "At the end applications have done every record that their group has committed.",
     .state_bytes = sizeof(struct done_told),
     .told = done_told,
     .finish = done_finish,
     .figures = done_figures,
     .figure_count = sizeof done_figures / sizeof *done_figures},
    {.name = "only_committed",
     .summary =
         "With isolation.level=read_committed, consumers read no record of a transaction that "
         "was aborted, or is not over.",
     .told = committed_told},
};
