/* What became of the batches that producers sent, and which hazard explains it. */
#include "nodes/kafka/checks/checks.h"
#include "nodes/kafka/checks/ledger.h"
#include "nodes/kafka/coordinator/transactions.h"

#include <inttypes.h>

#define UNCLEAN ", after an unclean election"

/* ---- During the run ------------------------------------------------------------------------ */

/* The low 24 bits choose the bucket. They follow the time, so that the batches in flight share a
 * few pages of the table. */
static uint64_t key_of(uint32_t partition, uint64_t first_value, uint64_t created_ns)
{
    const uint64_t hash =
        sim_mix64(sim_mix64(first_value) ^ created_ns) + ((uint64_t)partition << 24);
    return hash >> 24 << 24 | (((created_ns >> 18) + hash % 1024) & 0xffffff);
}

struct kafka_write *kafka_write_of(struct kafka_ledger *l, uint32_t partition, uint64_t first_value,
                                   uint64_t created_ns)
{
    const uint64_t key = key_of(partition, first_value, created_ns);
    for (uint32_t row = l->buckets ? l->buckets[key & (l->bucket_count - 1)] : 0; row > 0;) {
        struct kafka_write *w = kafka_row(l, &l->writes, row - 1, sizeof *w);
        if (w->key == key) {
            return w;
        }
        row = w->next_in_bucket;
    }
    return NULL;
}

static void index_last_write(struct kafka_ledger *l)
{
    uint32_t row = l->writes.count - 1;
    if (2 * row >= l->bucket_count) {
        l->bucket_count = l->bucket_count ? 4 * l->bucket_count : 256;
        l->buckets = sim_checker_alloc(l->checker, l->bucket_count * sizeof *l->buckets);
        row = 0;
    }
    for (; l->buckets && row < l->writes.count; row++) {
        struct kafka_write *w = kafka_row(l, &l->writes, row, sizeof *w);
        uint32_t *bucket = &l->buckets[w->key & (l->bucket_count - 1)];
        w->next_in_bucket = *bucket;
        *bucket = row + 1;
    }
}

static struct kafka_seen_txn *txn_of(struct kafka_ledger *l, uint32_t node, uint32_t client)
{
    return kafka_row(l, &l->txns, (uint32_t)kafka_recall(l, KAFKA_KEY_TXN, node, client),
                     sizeof(struct kafka_seen_txn));
}

/* Consumers miss a record from its send() on, even if its producer cannot reach a broker. */
static void note_demand(struct kafka_ledger *l, const struct kafka_observation *o)
{
    const uint64_t now_ns = sim_checker_now_ns(l->checker);
    for (struct kafka_share *s = kafka_final_log(l, o->partition)->shares; s; s = s->next) {
        s->sent_ns = s->sent_ns == SIM_NEVER ? now_ns : s->sent_ns;
    }
}

static void note_send(struct kafka_ledger *l, uint32_t node, const struct kafka_observation *o)
{
    struct kafka_write *write = kafka_row(l, &l->writes, l->writes.count, sizeof *write);
    if (write) {
        *write = (struct kafka_write){
            .txn = o->traits & KAFKA_TRAIT_TRANSACTIONAL ? txn_of(l, node, o->client) : NULL,
            .number = l->record_count + 1,
            .key = key_of(o->partition, o->first_value, o->created_ns),
            .sent_ns = sim_checker_now_ns(l->checker),
            .waited_ns = o->waited_ns,
            .spread_ns = o->spread_ns,
            .offset = -1,
            .partition = o->partition,
            .count = o->count,
            .node = node,
            .client = o->client,
            .traits = (uint16_t)o->traits};
        l->record_count += o->count;
        kafka_final_log(l, o->partition)->written = true;
        note_demand(l, o);
        index_last_write(l);
    }
}

static void note_acknowledgement(struct kafka_ledger *l, struct kafka_write *write,
                                 const struct kafka_observation *o)
{
    struct kafka_account *account = kafka_account(l, write->node);
    struct kafka_final_log *log = kafka_final_log(l, o->partition);
    const struct kafka_broker *b =
        sim_checker_state(l->checker, sim_checker_node(l->checker, o->broker));
    const struct kafka_slot *slot = b ? kafka_slot(b, o->partition) : NULL;
    if (slot && slot->replica.role == KAFKA_LEADER &&
        (log->min_isr == 0 || slot->replica.min_isr < log->min_isr)) {
        log->min_isr = slot->replica.min_isr;
    }
    write->offset = o->offset;
    write->leader_epoch = o->leader_epoch;
    const struct sim_moment now = sim_checker_moment(l->checker);
    write->acked_ns = now.at_ns;
    write->acked_event = now.event;
    write->broker = (uint16_t)o->broker;
    *(l->last_acked ? &l->last_acked->next_acked : &l->first_acked) = write;
    l->last_acked = write;
    account->acked_batches++;
    account->ack_sum_ns += o->waited_ns;
    kafka_raise(&account->ack_max_ns, o->waited_ns);
}

static void note_result(struct kafka_ledger *l, uint32_t node, const struct kafka_observation *o)
{
    struct kafka_write *write = kafka_write_of(l, o->partition, o->first_value, o->created_ns);
    if (o->error) {
        kafka_account(l, node)->given_up += o->count;
        /* Its last request may still be on the way. */
        kafka_account(l, node)->timed_out |=
            write && (o->error == KAFKA_EXPIRED || o->error == KAFKA_RD_MSG_TIMED_OUT);
    } else if (o->what == KAFKA_SAW_REFUSAL) {
        kafka_account(l, node)->refused += o->count;
    } else if (write && o->what == KAFKA_SAW_SPLIT) {
        write->count = o->count;
    } else if (write && o->what == KAFKA_SAW_RENUMBERING) {
        write->renumbered = true;
    } else if (write && o->what == KAFKA_SAW_DELETION) {
        write->deleted = true;
    } else if (write && !write->done) {
        write->done = true;
        if (!(write->traits & KAFKA_TRAIT_ACKS_0)) {
            note_acknowledgement(l, write, o);
        }
    }
}

void kafka_writes_observed(struct kafka_ledger *l, uint32_t node, const struct kafka_observation *o)
{
    if (o->what == KAFKA_SAW_BATCH) {
        note_demand(l, o);
    } else if (o->what == KAFKA_SAW_SEND) {
        kafka_account(l, node)->version_1 = o->traits & KAFKA_TRAIT_VERSION_1;
        note_send(l, node, o);
    } else if (o->what == KAFKA_SAW_STOP) {
        kafka_account(l, node)->stopped_ns = sim_checker_now_ns(l->checker);
    } else if (o->what == KAFKA_SAW_TIMEOUT) {
        kafka_account(l, node)->timed_out = true;
    } else if (o->what == KAFKA_SAW_TRANSACTION) {
        if (o->state == KAFKA_SEEN_OPEN) {
            kafka_retain(l, KAFKA_KEY_TXN, node, o->client, l->txns.count);
        }
        struct kafka_seen_txn *txn = txn_of(l, node, o->client);
        if (txn) {
            txn->state = o->state;
        }
    } else {
        note_result(l, node, o);
    }
}

/* ---- Hazards ------------------------------------------------------------------------------- */

static bool has_rule(const struct kafka_ledger *l, enum kafka_rule rule)
{
    return kafka_has_rule(kafka_rules(sim_checker_setting(l->checker, KAFKA_SET_VERSION)), rule);
}

/* Why records that were committed at `since_ns` may be gone without an unclean election. */
static const char *replication_hazard(const struct kafka_ledger *l, uint64_t since_ns,
                                      uint32_t min_isr)
{
    uint32_t lossy = 0;
    for (uint32_t i = 0; i < sim_checker_nodes(l->checker); i++) {
        lossy += sim_checker_data_lost_ns(l->checker, sim_checker_node(l->checker, i)) > since_ns;
    }
    if (lossy > 0 && lossy >= min_isr) {
        return ", because at least min.insync.replicas brokers lost their disk or unflushed data";
    }
    if (lossy > 0 &&
        !sim_checker_setting_named(l->checker, "eligible.leader.replicas.version", 0)) {
        return ", because without eligible leader replicas a broker that has lost data may lead "
               "(KIP-966)";
    }
    return has_rule(l, KAFKA_RULE_FENCED_FETCH)
               ? NULL
               : ", which replication before Kafka 2.1 allows (KIP-101, KIP-279, KIP-320)";
}

static const char *loss_reason(const struct kafka_ledger *l, const struct kafka_final_log *log,
                               const struct kafka_write *w)
{
    const char *reason = w->traits & KAFKA_TRAIT_ACKS_1 ? ", which acks=1 allows"
                         : w->leader_epoch < log->unclean_epoch
                             ? UNCLEAN
                             : replication_hazard(l, w->sent_ns, log->min_isr);
    /* A coordinator whose log lost records hands out a producer epoch again. A leader then takes a
     * new batch for the retry of an old one. */
    return reason || !w->txn ? reason : l->damage;
}

const char *kafka_duplicate_reason(struct kafka_ledger *l, const struct kafka_write *w)
{
    if (!(w->traits & KAFKA_TRAIT_IDEMPOTENT)) {
        return ", which retries without enable.idempotence allow";
    }
    if (w->sent_ns < kafka_final_log(l, w->partition)->forgotten_ns) {
        return ", because a replica that falls behind its leader's retention forgets the producers";
    }
    return w->renumbered ? KAFKA_HAZARD_RENUMBERED : NULL;
}

const char *kafka_order_reason(struct kafka_ledger *l, const struct kafka_write *w)
{
    if (w->traits & KAFKA_TRAIT_IDEMPOTENT) {
        return kafka_duplicate_reason(l, w);
    }
    return w->traits & (KAFKA_TRAIT_PIPELINED | KAFKA_TRAIT_ACKS_0)
               ? ", which several requests in flight without enable.idempotence allow"
               : l->damage;
}

const char *kafka_torn_reason(struct kafka_ledger *l, uint32_t node)
{
    const struct kafka_account *account = kafka_account(l, node);
    if ((sim_checker_setting(l->checker, KAFKA_SET_TXN_VERSION) >= 2 && !account->version_1) ||
        !account->timed_out) {
        return l->damage;
    }
    /* A fault that damages a log also makes requests time out, so either may be the cause. */
    return l->damage ? ", because a log may have lost committed records, or transaction.version 1 "
                       "admitted a late request"
                     : ", because transaction.version 1 lets a late request act on the next "
                       "transaction (KAFKA-17754)";
}

/* ---- At the end ---------------------------------------------------------------------------- */

/* The first later leader whose log ended before the batch; NULL if there is none. */
static const struct kafka_succession *leader_without(const struct kafka_final_log *log,
                                                     const struct kafka_write *w)
{
    const struct kafka_succession *first = NULL;
    for (const struct kafka_succession *s = log->successions; s; s = s->next) {
        first = s->epoch > w->leader_epoch && s->end <= w->offset ? s : first;
    }
    return first;
}

bool kafka_write_is_deleted(const struct kafka_final_log *log, const struct kafka_write *w)
{
    return w->deleted && w->copies == 0 && w->offset >= 0 &&
           (w->offset < log->start || w->cleaned) && !leader_without(log, w);
}

/* A batch is lost once it is acknowledged and a leader lacks it, in either order. */
static void report_loss(struct kafka_ledger *l, const struct kafka_final_log *log,
                        const struct kafka_write *w, uint32_t count)
{
    struct kafka_finding *f = kafka_found(l, w->node, KAFKA_LOST, count, loss_reason(l, log, w),
                                          "the first was at offset %" PRId64 " of %s", w->offset,
                                          kafka_checked_name(l->checker, w->partition).text);
    const struct kafka_succession *s = f ? leader_without(log, w) : NULL;
    if (!s) {
        return;
    }
    const bool deposed = w->acked_event > s->moment.event;
    f->pair = (struct kafka_pair){sim_checker_node(l->checker, w->broker), s->node,
                                  deposed ? "acknowledged the record after"
                                          : "acknowledged the record, and",
                                  deposed ? "had become leader" : "became leader without it"};
    f->node = deposed ? w->node : s->node;
    f->moment = deposed ? (struct sim_moment){w->acked_ns, w->acked_event} : s->moment;
}

static void judge_presence(struct kafka_ledger *l, struct kafka_write *w)
{
    const struct kafka_final_log *log = kafka_final_log(l, w->partition);
    const uint32_t missing = w->cleaned                   ? kafka_records_missing(l, w)
                             : w->copies == 0 && !w->kept ? w->count
                                                          : 0;
    w->deleted = w->deleted || (w->cleaned && w->copies == 0 && missing == 0);
    if (w->traits & KAFKA_TRAIT_ACKS_0) {
        const bool in_flight = w->queued || sim_checker_now_ns(l->checker) - w->sent_ns < SIM_S;
        kafka_account(l, w->node)->sent_lost += !in_flight && !w->deleted ? missing : 0;
    } else if (w->done) {
        kafka_judged(l, w->node, KAFKA_LOST, w->count);
        if (missing && !kafka_write_is_deleted(log, w)) {
            report_loss(l, log, w, missing);
            sim_checker_mark_lost(l->checker, w->node, w->acked_ns, missing);
        }
    }
    kafka_judged(l, w->node, KAFKA_DUPLICATED, w->copies > 0 ? w->count : 0);
    if (w->copies > 1) {
        kafka_found(l, w->node, KAFKA_DUPLICATED, w->count, kafka_duplicate_reason(l, w),
                    "the first is at offset %" PRId64 " of %s", w->found_at,
                    kafka_checked_name(l->checker, w->partition).text);
    }
}

/* The first copy of a batch counts. A batch that was given up may arrive at any time. */
static void judge_order(struct kafka_ledger *l, const struct kafka_write *w, uint32_t number)
{
    if (w->deleted && w->offset >= 0 && w->offset < kafka_final_log(l, w->partition)->start) {
        return; /* Retention has deleted that copy. Only a late duplicate is left. */
    }
    const uint64_t producer = (uint64_t)w->node << 32 | w->client;
    const uint64_t last = kafka_recall(l, KAFKA_KEY_ORDER, w->partition, producer);
    const struct kafka_write *earlier =
        last ? kafka_row(l, &l->writes, (uint32_t)last - 1, sizeof *w) : w;
    kafka_judged(l, w->node, KAFKA_REORDERED, w->count);
    if (w->found_at >= earlier->found_at) {
        kafka_retain(l, KAFKA_KEY_ORDER, w->partition, producer, (uint64_t)number + 1);
        return;
    }
    kafka_found(l, w->node, KAFKA_REORDERED, w->count, kafka_order_reason(l, earlier),
                "in %s offset %" PRId64 " was sent after offset %" PRId64,
                kafka_checked_name(l->checker, w->partition).text, w->found_at, earlier->found_at);
}

/* Markers may be missing, because they are still in flight, but none may be wrong. */
static void judge_atomicity(struct kafka_ledger *l, const struct kafka_write *w)
{
    const bool committed = w->fate == KAFKA_FATE_COMMITTED;
    const enum kafka_seen_state state = w->txn->state;
    const char *contradiction = NULL;
    if (committed && (state == KAFKA_SEEN_OPEN || state == KAFKA_SEEN_ABORTED)) {
        contradiction = "its producer never asked to commit it";
    } else if (!committed && state == KAFKA_SEEN_COMMITTED) {
        contradiction = "its producer was told that it is committed";
    } else if (w->txn->fates & ~(1u << w->fate)) {
        contradiction = "other records of its transaction are not";
    }
    struct kafka_account *account = kafka_account(l, w->node);
    *(committed ? &account->commits : &account->aborts) += w->txn->fates == 0 && !contradiction;
    account->aborted_records += committed ? 0 : w->count;
    w->txn->fates |= (uint8_t)(contradiction ? 0 : 1u << w->fate);
    kafka_judged(l, w->node, KAFKA_TORN, w->count);
    if (contradiction) {
        kafka_found(l, w->node, KAFKA_TORN, w->count, kafka_torn_reason(l, w->node),
                    "offset %" PRId64 " of %s is %s, but %s", w->found_at,
                    kafka_checked_name(l->checker, w->partition).text,
                    committed ? "committed" : "aborted", contradiction);
    }
}

/* As kafka-transactions.sh find-hanging does: compare the partitions with the coordinator. */
static void judge_ending(struct kafka_ledger *l, const struct kafka_txn *t)
{
    const bool verified =
        (sim_checker_setting(l->checker, KAFKA_SET_TXN_VERSION) >= 2 && t->now.version != 1) ||
        (has_rule(l, KAFKA_RULE_TXN_VERIFICATION) &&
         sim_checker_setting(l->checker, KAFKA_SET_TXN_VERIFICATION));
    for (uint32_t partition = 0; partition < l->logs.count; partition++) {
        const struct kafka_final_log *log = kafka_final_log(l, partition);
        const struct kafka_txn_partition *part = kafka_txn_part(t, partition);
        for (uint32_t i = 0; log->leader && i < log->leader->log.producers.count; i++) {
            const struct kafka_sequence *s = &log->leader->log.producers.list[i];
            if (s->producer != t->now.producer) {
                continue;
            }
            kafka_judged(l, log->node, KAFKA_HANGING, 1);
            if (part && !part->marked && t->abandoned) {
                kafka_found(l, log->node, KAFKA_HANGING, 1, l->damage,
                            "the coordinator is stuck in %s, and has given up on the marker for %s",
                            kafka_transaction_states[t->now.state],
                            kafka_checked_name(l->checker, partition).text);
            } else if (!part && s->open_from >= 0) {
                kafka_found(
                    l, log->node, KAFKA_HANGING, 1,
                    verified
                        ? l->damage
                        : ", which a late Produce can cause without the verification of KIP-890",
                    "a transaction is open from offset %" PRId64
                    " of %s, but its coordinator does not know it",
                    s->open_from, kafka_checked_name(l->checker, partition).text);
            }
        }
    }
}

void kafka_writes_judge(struct kafka_ledger *l)
{
    l->damage = replication_hazard(l, 0, UINT32_MAX);
    for (uint32_t partition = 0; partition < l->logs.count; partition++) {
        l->damage = kafka_final_log(l, partition)->unclean_epoch > 0 ? UNCLEAN : l->damage;
    }
    for (uint32_t i = 0; i < l->writes.count; i++) {
        struct kafka_write *w = kafka_row(l, &l->writes, i, sizeof *w);
        judge_presence(l, w);
        if (w->done && w->copies > 0 && !(w->traits & KAFKA_TRAIT_SPLIT_OFF)) {
            judge_order(l, w, i);
        }
        if (w->txn && w->fate >= KAFKA_FATE_COMMITTED) {
            judge_atomicity(l, w);
        }
    }
    for (uint32_t partition = 0; partition < l->logs.count; partition++) {
        const struct kafka_journal *j = kafka_final_journal(l, partition);
        for (uint32_t i = 0; j && i < j->txn_count; i++) {
            judge_ending(l, &j->txns[i]);
        }
    }
}
