#include "nodes/kafka/checks/clients.h"

#include "nodes/kafka/checks/checks.h"

#include "nodes/kafka/client/producer.h"
#include "nodes/kafka/coordinator/groups.h"
#include "sim/load.h"
#include "sim/plan/measures.h"

#define FIGURES(table) .figures = table, .figure_count = sizeof table / sizeof *table

/* The accounts of the check's own nodes together. */
static struct kafka_account total_of(struct sim_checker *checker)
{
    struct kafka_ledger *l = kafka_ledger_of(checker);
    struct kafka_account sum = {0};
    for (uint32_t i = 0; l && i < sim_checker_nodes(checker); i++) {
        const struct kafka_account *a = kafka_account(l, sim_checker_node(checker, i));
        if (!a) {
            break;
        }
        sum.start = a->start.topics ? a->start : sum.start;
        sum.given_up += a->given_up;
        sum.refused += a->refused;
        sum.commits += a->commits;
        sum.aborts += a->aborts;
        sum.aborted_records += a->aborted_records;
        sum.sent_lost += a->sent_lost;
        sum.acked_batches += a->acked_batches;
        sum.ack_sum_ns += a->ack_sum_ns;
        sum.rebalances += a->rebalances;
        sum.processed += a->processed;
        sum.done_again += a->done_again;
        sum.polled += a->polled;
        sum.delay_sum_us += a->delay_sum_us;
        sum.missed += a->missed;
        sum.lag += a->lag;
        sum.lag_stable += a->lag_stable;
        sum.overtaken += a->overtaken;
        kafka_raise(&sum.partition_lag_max, a->partition_lag_max);
        kafka_raise(&sum.ack_max_ns, a->ack_max_ns);
        kafka_raise(&sum.join_max_ns, a->join_max_ns);
        kafka_raise(&sum.read_gap_ns, a->read_gap_ns);
        kafka_raise(&sum.delay_max_ns, a->delay_max_ns);
    }
    return sum;
}

/* ---- Producers ----------------------------------------------------------------------------- */

enum { REFUSED, GIVEN_UP, ACKED_LOST, SENT_LOST, ACK_GAP, ACK_MEAN, ACK_MAX };
static const struct sim_figure acked_figures[] = {
    [REFUSED] = {"refused", "records that got NOT_ENOUGH_REPLICAS or were too large, at least once",
                 false},
    [GIVEN_UP] = {"given_up", "records that a producer gave up on; they may or may not be written",
                  false},
    [ACKED_LOST] = {"acked_lost", "acknowledged records that are lost", false},
    [SENT_LOST] = {"sent_lost", "records sent with acks=0 that are lost", false},
    [ACK_GAP] = {"ack_gap", "longest wait for an acknowledgement", true},
    [ACK_MEAN] = {"ack_mean", "mean time from a batch's first record to its acknowledgement", true},
    [ACK_MAX] = {"ack_max", "maximum time from a batch's first record to its acknowledgement",
                 true}};
static const struct sim_figure duplicate_figures[] = {
    {"duplicated", "records that are in their partition more than once", false}};
static const struct sim_figure order_figures[] = {
    {"reordered", "records stored ahead of records that their producer sent earlier", false}};

/* Producers that generate no load are not measured as clients. Their gap is the time between two
 * acknowledgements. So is that of a single producer that a fatal error has stopped: it waits no
 * longer, although its outage lasts. */
static uint64_t ack_gap_ns(struct sim_checker *checker)
{
    struct kafka_ledger *l = kafka_ledger_of(checker);
    const uint64_t stopped_ns = l && sim_checker_nodes(checker) == 1
                                    ? kafka_account(l, sim_checker_node(checker, 0))->stopped_ns
                                    : 0;
    uint64_t gap_ns = 0;
    uint64_t last_ns = 0;
    if (sim_checker_kind(checker)->generates_load && !stopped_ns) {
        return sim_load_gap_ns(checker);
    }
    for (const struct kafka_write *w = l ? l->first_acked : NULL; w; w = w->next_acked) {
        if (w->node - sim_checker_node(checker, 0) < sim_checker_nodes(checker)) {
            kafka_raise(&gap_ns, last_ns ? w->acked_ns - last_ns : 0);
            last_ns = w->acked_ns;
        }
    }
    if (stopped_ns && (!last_ns || last_ns > stopped_ns)) { /* It never wrote, or was restarted. */
        return sim_load_gap_ns(checker);
    }
    kafka_raise(&gap_ns, stopped_ns ? stopped_ns - last_ns : 0);
    return last_ns ? gap_ns : SIM_UNMEASURED;
}

static void acked_finish(void *state, struct sim_checker *checker)
{
    const struct kafka_account sum = total_of(checker);
    sim_checker_figure(checker, ACKED_LOST, kafka_verdict(checker, KAFKA_LOST));
    sim_checker_figure(checker, REFUSED, sum.refused);
    sim_checker_figure(checker, GIVEN_UP, sum.given_up);
    sim_checker_figure(checker, SENT_LOST, sum.sent_lost);
    sim_checker_figure(checker, ACK_GAP, ack_gap_ns(checker));
    sim_checker_figure(checker, ACK_MEAN,
                       sum.acked_batches ? sum.ack_sum_ns / sum.acked_batches : SIM_UNMEASURED);
    sim_checker_figure(checker, ACK_MAX, sum.acked_batches ? sum.ack_max_ns : SIM_UNMEASURED);
}

static void duplicates_finish(void *state, struct sim_checker *checker)
{
    sim_checker_figure(checker, 0, kafka_verdict(checker, KAFKA_DUPLICATED));
}

static void order_finish(void *state, struct sim_checker *checker)
{
    sim_checker_figure(checker, 0, kafka_verdict(checker, KAFKA_REORDERED));
}

enum { COMMITS, ABORTS, ABORTED_RECORDS };
static const struct sim_figure transaction_figures[] = {
    [COMMITS] = {"transactions_committed", "transactions with a commit marker in the logs", false},
    [ABORTS] = {"transactions_aborted",
                "transactions aborted by their producer or by the coordinator", false},
    [ABORTED_RECORDS] = {"aborted_records",
                         "records that were written, but that read_committed never returns",
                         false}};

static void whole_finish(void *state, struct sim_checker *checker)
{
    const struct kafka_account sum = total_of(checker);
    (void)kafka_verdict(checker, KAFKA_TORN);
    sim_checker_figure(checker, COMMITS, sum.commits);
    sim_checker_figure(checker, ABORTS, sum.aborts);
    sim_checker_figure(checker, ABORTED_RECORDS, sum.aborted_records);
}

/* ---- Consumers ----------------------------------------------------------------------------- */

enum { REBALANCES, JOIN_MAX, IDLE };
static const struct sim_figure group_figures[] = {
    [REBALANCES] = {"rebalances",
                    "rebalances of the group (generations or epochs), including the first", false},
    [JOIN_MAX] = {"join_max", "longest time that a consumer was without an assignment", true},
    [IDLE] = {"idle_consumers", "members of a group without a partition at the end", false}};

enum {
    PROCESSED,
    DONE_AGAIN,
    SKIPPED,
    OVERTAKEN,
    LAG,
    LAG_STABLE,
    READ_GAP,
    DELAY_MAX,
    DELAY_MEAN,
    MISSED,
    PARTITION_LAG
};
static const struct sim_figure read_figures[] = {
    [PROCESSED] = {"processed", "distinct offsets that the applications processed", false},
    [DONE_AGAIN] = {"done_again", "times that an application processed an offset again", false},
    [SKIPPED] = {"skipped", "records below the committed offset that were never processed", false},
    [OVERTAKEN] =
        {"overtaken",
         "records that a consumer got after one that their producer sent later, in any partition",
         false},
    [LAG] = {"lag",
             "consumer lag at the end: from the committed offset (without a group, the position) "
             "to the high watermark",
             false},
    [LAG_STABLE] = {"lag_stable", "consumer lag at the end, up to the last stable offset", false},
    [READ_GAP] = {"read_gap",
                  "longest time in which consumers got nothing from a partition although producers "
                  "had records for it",
                  true},
    [DELAY_MAX] = {"delay_max", "maximum end-to-end latency, from a record's send() to its poll",
                   true},
    [DELAY_MEAN] = {"delay_mean", "mean end-to-end latency, from a record's send() to its poll",
                    true},
    [MISSED] = {"missed",
                "records missed because they precede the first record that a group processed",
                false},
    [PARTITION_LAG] = {"partition_lag_max", "the largest lag of a single partition at the end",
                       false}};

static bool covers_topics(const struct kafka_group *g, const struct kafka_topic_list *topics)
{
    uint32_t assigned = 0;
    for (uint32_t i = 0; i < g->count; i++) {
        const struct kafka_group_member *m = &g->members[i];
        assigned += kafka_partitions_count(
            kafka_partitions_translate(m->assigned, &m->subscription.topics, topics));
    }
    return assigned == kafka_topic_start(topics, topics->count);
}

/* Does the current coordinator have the member, with its final assignment? */
static bool is_stable(struct kafka_ledger *l, const struct kafka_member *member)
{
    for (uint32_t partition = 0; partition < l->logs.count; partition++) {
        const struct kafka_journal *j = kafka_final_journal(l, partition);
        for (uint32_t i = 0; j && i < j->group_count; i++) {
            const struct kafka_group *g = &j->groups[i];
            if (kafka_group_member(g, member->id)) {
                return g->state == KAFKA_GROUP_STABLE && g->generation == member->generation &&
                       covers_topics(g, &member->subscription.topics);
            }
        }
    }
    return false;
}

static void joined_finish(void *state, struct sim_checker *checker)
{
    struct kafka_ledger *l = kafka_ledger_of(checker);
    struct kafka_account sum = total_of(checker);
    uint64_t idle = 0;
    for (uint32_t i = 0; l && i < sim_checker_nodes(checker); i++) {
        const uint32_t node = sim_checker_node(checker, i);
        const struct kafka_consumer *c = sim_checker_state(checker, node);
        if (c && c->failure) {
            sim_checker_violate(checker, node, "%s failed with %s", sim_checker_name(checker, node),
                                c->failure);
        }
        if (!c || c->group.state == KAFKA_NO_GROUP || c->group.state >= KAFKA_CLOSING) {
            continue;
        }
        idle += !c->group.joined || kafka_partitions_count(c->group.subscription.owned) == 0;
        sim_checker_exercise(checker);
        if (!c->group.joined) {
            kafka_raise(&sum.join_max_ns,
                        sim_checker_now_ns(checker) + 1 - kafka_account(l, node)->joining_ns);
            sim_checker_violate(checker, node, "%s has no assignment",
                                sim_checker_name(checker, node));
        } else if (!is_stable(l, &c->group)) {
            sim_checker_violate(checker, node,
                                "%s has an assignment, but its group has no coordinator, is not "
                                "stable, or leaves partitions unassigned",
                                sim_checker_name(checker, node));
        }
    }
    sim_checker_figure(checker, REBALANCES, sum.rebalances);
    sim_checker_figure(checker, JOIN_MAX, sum.join_max_ns);
    sim_checker_figure(checker, IDLE, idle);
}

static void list_lags(struct sim_checker *checker)
{
    struct kafka_ledger *l = kafka_ledger_of(checker);
    for (uint32_t i = 0; l && i < l->shares.count; i++) {
        const struct kafka_share *share = kafka_row(l, &l->shares, i, sizeof *share);
        if (share->account - sim_checker_node(checker, 0) < sim_checker_nodes(checker) &&
            share->lag != SIM_UNMEASURED) {
            sim_checker_part(checker, "lag_by_partition",
                             kafka_checked_name(l->checker, share->partition).text, share->lag);
        }
    }
}

static void skipped_finish(void *state, struct sim_checker *checker)
{
    const struct kafka_account sum = total_of(checker);
    const bool started = sum.start.topics != NULL;
    sim_checker_figure(checker, SKIPPED, kafka_verdict(checker, KAFKA_SKIPPED));
    sim_checker_figure(checker, PROCESSED, sum.processed);
    sim_checker_figure(checker, DONE_AGAIN, sum.done_again);
    sim_checker_figure(checker, OVERTAKEN, sum.overtaken);
    sim_checker_figure(checker, LAG, started ? sum.lag : SIM_UNMEASURED);
    sim_checker_figure(checker, LAG_STABLE, started ? sum.lag_stable : SIM_UNMEASURED);
    sim_checker_figure(checker, READ_GAP, started ? sum.read_gap_ns : SIM_UNMEASURED);
    sim_checker_figure(checker, DELAY_MAX, sum.polled ? sum.delay_max_ns : SIM_UNMEASURED);
    sim_checker_figure(checker, DELAY_MEAN,
                       sum.polled ? sum.delay_sum_us / sum.polled * 1000 : SIM_UNMEASURED);
    sim_checker_figure(checker, PARTITION_LAG, started ? sum.partition_lag_max : SIM_UNMEASURED);
    sim_checker_figure(checker, MISSED, sum.missed);
    list_lags(checker);
}

static void committed_finish(void *state, struct sim_checker *checker)
{
    (void)kafka_verdict(checker, KAFKA_DIRTY_READ);
}

static void owner_finish(void *state, struct sim_checker *checker)
{
    (void)kafka_verdict(checker, KAFKA_TWO_OWNERS);
}

/* ---- The tables ---------------------------------------------------------------------------- */

/* clang-format off */
#define COMMITTED_WHOLE \
    {.name = "committed_whole", \
     .summary = "A transaction is committed in all partitions or in none, as its producer was told.", \
     .finish = whole_finish, FIGURES(transaction_figures)}
#define CONSUMER_CHECKS \
    {.name = "group_joined", \
     .is_trade_off = true, \
     .summary = "At the end, every running consumer is a member of a stable group.", \
     .finish = joined_finish, FIGURES(group_figures)}, \
    {.name = "one_owner", \
     .summary = "No member of a group is assigned or reads a partition that another member owns.", \
     .finish = owner_finish}, \
    {.name = "none_skipped", \
     .is_trade_off = true, \
     .summary = "A group has processed every record from its first to its committed offset.", \
     .finish = skipped_finish, FIGURES(read_figures)}, \
    {.name = "only_committed", \
     .summary = "With read_committed, consumers get no record of an open or aborted transaction.", \
     .finish = committed_finish}
/* clang-format on */

const struct sim_check_kind kafka_producer_checks[KAFKA_PRODUCER_CHECKS] = {
    {.name = "acked_kept",
     .is_trade_off = true,
     .summary = "At the end, each partition's leader has every acknowledged record. If a partition "
                "has no leader, some broker has them.",
     .finish = acked_finish,
     FIGURES(acked_figures)},
    {.name = "no_duplicates",
     .is_trade_off = true,
     .summary = "No record is in its partition twice.",
     .finish = duplicates_finish,
     FIGURES(duplicate_figures)},
    {.name = "in_order",
     .is_trade_off = true,
     .summary =
         "A partition has each producer's acknowledged records in the order in which it sent them.",
     .finish = order_finish,
     FIGURES(order_figures)},
    COMMITTED_WHOLE,
};

const struct sim_check_kind kafka_consumer_checks[KAFKA_CONSUMER_CHECKS] = {CONSUMER_CHECKS};

const struct sim_check_kind kafka_processor_checks[KAFKA_PROCESSOR_CHECKS] = {
    {.name = "exactly_once",
     .is_trade_off = true,
     .summary = "Each input record below the committed offset has an output, and no input has two "
                "committed ones.",
     .finish = kafka_exactly_once_finish,
     FIGURES(kafka_output_figures)},
    COMMITTED_WHOLE,
    CONSUMER_CHECKS,
};
