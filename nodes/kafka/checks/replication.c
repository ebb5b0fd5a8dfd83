#include "nodes/kafka/checks/replication.h"

#include <inttypes.h>

#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/checks/checks.h"

/* NULL if the broker is down or has no such replica. */
static const struct kafka_replica *replica_of(const struct sim_checker *checker, uint32_t node,
                                              uint32_t partition)
{
    const struct kafka_broker *b = sim_checker_state(checker, node);
    const struct kafka_slot *slot = b ? kafka_slot(b, partition) : NULL;
    return slot && slot->replica.role != KAFKA_NO_ROLE ? &slot->replica : NULL;
}

struct cursor { /* Reads a log on a broker's disk backwards. */
    const struct sim_checker *checker;
    uint32_t node;
    uint32_t file;
    uint64_t number;
    struct kafka_batch batch;
};

static struct cursor at_end(const struct sim_checker *checker, uint32_t node,
                            const struct kafka_log *log)
{
    return (struct cursor){checker,
                           node,
                           log->file,
                           sim_checker_disk_end(checker, node, log->file),
                           {.base = INT64_MAX}};
}

/* Go back to the batch that has `offset`; false if none has it. */
static bool seek(struct cursor *c, int64_t offset)
{
    while (c->batch.base > offset) {
        uint32_t size_bytes;
        const uint8_t *bytes =
            c->number ? sim_checker_disk(c->checker, c->node, c->file, --c->number, &size_bytes)
                      : NULL;
        if (!bytes) {
            return false;
        }
        kafka_batch_view(bytes, &c->batch);
    }
    return offset < c->batch.base + c->batch.count;
}

/* ---- high_watermark_safe ------------------------------------------------------------------- */

/* The check's map has, by partition and node, the high watermark at its election; and under this
 * key whether an election of the partition was unclean. */
#define UNCLEAN UINT64_MAX
#define UNCHECKED (UINT64_MAX - 1) /* The key of the result of unchecked_below(). */

/* Could the broker be elected cleanly? Its own metadata counts if it is newer than the leader's. */
static bool is_electable(const struct kafka_broker *b, const struct kafka_replica *leader)
{
    const struct kafka_partition_info *p = &b->image.partitions[leader->partition];
    const bool current =
        p->leader_epoch == leader->leader_epoch && p->partition_epoch >= leader->partition_epoch;
    const kafka_set self = kafka_bit((int32_t)b->self);
    /* The controller may accept a proposal at any moment, unless the broker has restarted since. */
    const bool proposed = leader->pending == KAFKA_ISR_EXPANDS && (leader->pending_isr & self) &&
                          leader->joining_epoch == b->epoch && b->epoch >= 0;
    /* One that is starting has old metadata, and the controller judges it when it registers. */
    return current && b->state != KAFKA_STARTING && (proposed || ((p->isr | p->elr) & self));
}

static void judge_commit(struct sim_checker *checker, uint32_t node, const struct kafka_replica *r)
{
    const int64_t hw = r->log.hw;
    const int32_t epoch = kafka_epochs_at(&r->log.epochs, hw - 1);
    for (uint32_t i = 0; i < r->replica_count; i++) {
        const uint32_t other = sim_checker_node(checker, (uint32_t)r->replicas[i]);
        const struct kafka_replica *copy = replica_of(checker, other, r->partition);
        if (copy && copy->log.start < hw &&
            (copy->log.leo < hw || kafka_epochs_at(&copy->log.epochs, hw - 1) != epoch) &&
            is_electable(sim_checker_state(checker, other), r)) {
            sim_checker_violate(checker, node,
                                "%s commits offset %" PRId64 " of %s"
                                ", but %s, which could be elected, lacks that record",
                                sim_checker_name(checker, node), hw - 1,
                                kafka_checked_name(checker, r->partition).text,
                                sim_checker_name(checker, other));
        }
    }
}

/* A leader forgets the epochs of the records that retention deletes. A follower whose log differs
 * there is cut back only to the leader's start (LeaderEpochFileCache.endOffsetFor), and may later
 * lead with its own records. Returns the highest such start, after this truncation to `end`. */
static uint64_t unchecked_below(struct sim_checker *checker, uint32_t partition, uint64_t end)
{
    for (uint32_t i = 0; i < sim_checker_nodes(checker); i++) {
        const struct kafka_replica *r =
            replica_of(checker, sim_checker_node(checker, i), partition);
        if (r && r->role == KAFKA_LEADER && r->log.start == (int64_t)end &&
            end > sim_checker_get(checker, partition, UNCHECKED)) {
            sim_checker_put(checker, partition, UNCHECKED, end);
        }
    }
    return sim_checker_get(checker, partition, UNCHECKED);
}

void kafka_watermark_told(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    const uint32_t tell = told->kind == &kafka_broker_kind ? told->tell : KAFKA_BROKER_TELLS;
    const struct kafka_replica *r =
        tell == KAFKA_TELL_LEADER || tell == KAFKA_TELL_COMMITTED || tell == KAFKA_TELL_TRUNCATED
            ? replica_of(checker, told->node, (uint32_t)told->words[0])
            : NULL;
    if (!r) {
        return;
    }
    if (tell == KAFKA_TELL_COMMITTED) {
        if (r->log.hw > (int64_t)sim_checker_get(checker, r->partition, told->node)) {
            judge_commit(checker, told->node, r);
        }
    } else if (tell == KAFKA_TELL_LEADER) {
        sim_checker_put(checker, r->partition, told->node, (uint64_t)r->log.hw);
        if (told->words[3]) {
            sim_checker_put(checker, r->partition, UNCLEAN, true);
        }
    } else if (told->words[3] > unchecked_below(checker, r->partition, told->words[2]) &&
               told->words[2] < told->words[3] &&
               !sim_checker_get(checker, r->partition, UNCLEAN)) {
        sim_checker_violate(checker, told->node,
                            "%s truncates %s to %" PRIu64 ", below its high watermark %" PRIu64,
                            sim_checker_name(checker, told->node),
                            kafka_checked_name(checker, r->partition).text, told->words[2],
                            told->words[3]);
    }
}

/* ---- reads_stable -------------------------------------------------------------------------- */

/* The check's map has the greatest high watermark of any leader by partition, and by producer the
 * last scan that has passed a committed marker of it. */
enum { BY_PARTITION, BY_PRODUCER };

/* The first offset from `offset` on of a transaction without a committed marker; else the high
 * watermark. This reads the log itself, not the broker's state of its producers. */
static int64_t stable_offset(struct sim_checker *checker, uint32_t node,
                             const struct kafka_log *log, int64_t offset, uint64_t scan)
{
    struct cursor c = at_end(checker, node, log);
    int64_t stable = log->hw;
    for (int64_t at = log->hw - 1; at >= offset && seek(&c, at); at = c.batch.base - 1) {
        if (c.batch.flags & KAFKA_BATCH_CONTROL) {
            sim_checker_put(checker, (uint64_t)c.batch.producer, BY_PRODUCER, scan);
        } else if ((c.batch.flags & KAFKA_BATCH_TRANSACTIONAL) &&
                   sim_checker_get(checker, (uint64_t)c.batch.producer, BY_PRODUCER) != scan) {
            stable = c.batch.base;
        }
    }
    return stable;
}

static void judge_read(uint64_t *scans, struct sim_checker *checker, const struct sim_told *told)
{
    const struct kafka_replica *r = replica_of(checker, told->node, (uint32_t)told->words[0]);
    const int64_t end = (int64_t)told->words[2];
    const int64_t committed = r->role == KAFKA_LEADER
                                  ? r->log.hw
                                  : (int64_t)sim_checker_get(checker, r->partition, BY_PARTITION);
    const int64_t limit =
        told->words[3] && end <= committed
            ? stable_offset(checker, told->node, &r->log, (int64_t)told->words[1], ++*scans)
            : committed;
    sim_checker_exercise(checker);
    if (end > limit) {
        sim_checker_violate(checker, told->node,
                            "%s lets consumers read %s up to %" PRId64 ", beyond the %s %" PRId64,
                            sim_checker_name(checker, told->node),
                            kafka_checked_name(checker, r->partition).text, end,
                            end > committed ? "high watermark" : "last stable offset", limit);
    }
}

void kafka_served_told(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    if (told->kind != &kafka_broker_kind) {
        return;
    }
    if (told->tell == KAFKA_TELL_SERVED) {
        judge_read(state, checker, told);
    } else if (told->tell == KAFKA_TELL_COMMITTED &&
               told->words[1] > sim_checker_get(checker, told->words[0], BY_PARTITION)) {
        sim_checker_put(checker, told->words[0], BY_PARTITION, told->words[1]);
    }
}
