#include "nodes/kafka/coordinator/transactions.h"
#include "sim/process.h"

#define RETRY_NS (100 * SIM_MS)
#define MARKER_TIMEOUT_MS 30000 /* The broker's request.timeout.ms. */

uint32_t kafka_transaction_version(const struct kafka_broker *b, const struct sim_env *env)
{
    return sim_setting(env, KAFKA_SET_TXN_VERSION) < 2 ||
                   kafka_has_bug(b->bugs, KAFKA_M43_DELAYED_ENDTXN)
               ? 1
               : 2;
}

/* ---- State --------------------------------------------------------------------------------- */

/* The transactional id, which is created if it is unknown. NULL without memory. */
static struct kafka_txn *txn_of(const struct kafka_context *x, uint64_t id)
{
    struct kafka_journal *j = x->journal;
    for (uint32_t i = 0; i < j->txn_count; i++) {
        if (j->txns[i].id == id) {
            return &j->txns[i];
        }
    }
    if (!KAFKA_GROW(x->env, j->txns, j->txn_capacity, j->txn_count)) {
        return NULL;
    }
    j->txns[j->txn_count] =
        (struct kafka_txn){.id = id, .now = {.producer = -1, .epoch = -1, .last_epoch = -1}};
    return &j->txns[j->txn_count++];
}

void kafka_txns_release(const struct kafka_context *x)
{
    for (uint32_t i = 0; i < x->journal->txn_count; i++) {
        sim_release(x->env, x->journal->txns[i].parts);
    }
    sim_release(x->env, x->journal->txns);
}

struct kafka_txn_partition *kafka_txn_part(const struct kafka_txn *t, uint32_t partition)
{
    for (uint32_t i = 0; i < t->count; i++) {
        if (t->parts[i].partition == partition) {
            return &t->parts[i];
        }
    }
    return NULL;
}

/* Append the next state, with the partitions that are `added` to it. */
static bool change(const struct kafka_context *x, struct kafka_txn *t,
                   const struct kafka_transaction *next, struct node_in added)
{
    struct kafka_out record = kafka_message_new(x->env, 40 + node_left(&added));
    kafka_put64(&record, (int64_t)t->id);
    kafka_put64(&record, next->producer);
    kafka_put32(&record, next->epoch);
    kafka_put32(&record, next->last_epoch);
    kafka_put32(&record, (int32_t)(next->version << 16 | next->state));
    kafka_put32(&record, (int32_t)t->timeout_ms);
    kafka_put64(&record,
                (int64_t)(t->now.state == KAFKA_TXN_ONGOING ? t->begun_ns : sim_wall_ns(x->env)));
    kafka_put_bytes(&record, added.at, node_left(&added));
    t->pending = kafka_journal_append(x, &record, NULL);
    return t->pending;
}

/* ---- Markers and time-outs ----------------------------------------------------------------- */

/* A marker goes to a new leader only after an answer, a time-out or the end of the connection
 * (TransactionMarkerRequestCompletionHandler). */
static void send_marker(const struct kafka_context *x, const struct kafka_txn *t,
                        struct kafka_txn_partition *part)
{
    const struct kafka_image *image = &x->b->image;
    const uint64_t now_ns = sim_monotonic_ns(x->env);
    const struct kafka_partition_info *info =
        part->partition < image->partition_count ? &image->partitions[part->partition] : NULL;
    if (!info || info->leader < 0 || now_ns < part->resend_ns) {
        return;
    }
    if (part->asked) {
        sim_reconnect(x->env, sim_group_member(x->env, (uint32_t)part->asked - 1));
    }
    uint8_t value[8];
    const struct kafka_batch marker = {.count = 1,
                                       .flags = KAFKA_BATCH_TRANSACTIONAL | KAFKA_BATCH_CONTROL |
                                                (t->now.version == 1 ? KAFKA_BATCH_VERSION_1 : 0u),
                                       .producer = t->now.producer,
                                       .producer_epoch = t->now.epoch,
                                       .sequence = kafka_journal_replica(x)->leader_epoch,
                                       .values = value};
    struct kafka_out out = kafka_message_new(x->env, 28 + KAFKA_BATCH_HEADER + 8);
    sim_put64(value, t->now.state == KAFKA_TXN_PREPARE_COMMIT);
    kafka_put32(&out, t->number);
    kafka_put32(&out, -1);
    kafka_put32(&out, MARKER_TIMEOUT_MS);
    kafka_put64(&out, 0);
    kafka_put32(&out, 0);
    kafka_put32(&out, (int32_t)part->partition);
    kafka_batch_write(&out, &marker);
    part->asked = info->leader + 1;
    part->resend_ns = now_ns + MARKER_TIMEOUT_MS * SIM_MS;
    kafka_coordinator_send(x->b, x->env, sim_group_member(x->env, (uint32_t)info->leader),
                           KAFKA_WRITE_TXN_MARKERS, &out);
}

/* Send the missing markers; if there are none, the transaction is complete. */
static void complete(const struct kafka_context *x, struct kafka_txn *t)
{
    struct kafka_transaction next = t->now;
    bool all = true;
    for (uint32_t i = 0; i < t->count; i++) {
        if (!t->parts[i].marked) {
            all = false;
            send_marker(x, t, &t->parts[i]);
        }
    }
    kafka_txn_marked(&next);
    if (!all || !change(x, t, &next, (struct node_in){0})) {
        (void)kafka_coordinator_due(x->b, x->env, sim_monotonic_ns(x->env) + RETRY_NS);
    }
}

static void abort_if_late(const struct kafka_context *x, struct kafka_txn *t)
{
    if (t->now.state == KAFKA_TXN_ONGOING && !t->pending &&
        t->begun_ns + t->timeout_ms * SIM_MS <= sim_wall_ns(x->env)) {
        struct kafka_transaction next = t->now;
        (void)kafka_txn_init(&next, -1); /* Fences its owner. */
        if (kafka_has_bug(x->b->bugs, KAFKA_M44_TIMEOUT_ABORT_NO_BUMP)) {
            next.epoch = t->now.epoch;
        }
        if (change(x, t, &next, (struct node_in){0})) {
            sim_log(x->env,
                    "aborts a transaction that has lasted longer than transaction.timeout.ms=%u",
                    t->timeout_ms);
        }
    }
}

static void advance(const struct kafka_context *x, struct kafka_txn *t)
{
    if (kafka_txn_is_prepared(&t->now) && !t->pending && !t->abandoned) {
        complete(x, t);
    }
    while (kafka_coordinator_due(x->b, x->env, t->scan_ns)) {
        /* The task started with the broker, so its phase is unrelated to any transaction. */
        const uint64_t interval_ns = kafka_ms(x->env, KAFKA_SET_TXN_INTERVAL);
        const uint64_t delay_ns =
            t->scan_ns ? interval_ns : sim_random_between(x->env, 1, interval_ns);
        t->scan_ns = sim_monotonic_ns(x->env) + delay_ns;
        abort_if_late(x, t);
    }
}

void kafka_txns_tick(const struct kafka_context *x)
{
    for (uint32_t i = 0; i < x->journal->txn_count; i++) {
        advance(x, &x->journal->txns[i]);
    }
}

void kafka_marked(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    const int32_t number = kafka_take32(&in);
    const uint32_t partition = (uint32_t)kafka_take32(&in);
    const int error = kafka_take32(&in);
    for (uint32_t j = 0; j < b->coordinator.journal_count; j++) {
        const struct kafka_context x = {b, env, &b->coordinator.journals[j]};
        for (uint32_t i = 0; i < x.journal->txn_count; i++) {
            struct kafka_txn *t = &x.journal->txns[i];
            struct kafka_txn_partition *part =
                t->number == number ? kafka_txn_part(t, partition) : NULL;
            if (part && !part->marked) {
                part->marked = !error;
                part->asked = 0;
                part->resend_ns = sim_monotonic_ns(env) + RETRY_NS;
                t->abandoned = t->abandoned || error == KAFKA_INVALID_PRODUCER_EPOCH ||
                               error == KAFKA_TRANSACTION_COORDINATOR_FENCED;
                advance(&x, t);
            }
        }
    }
}

void kafka_markers_closed(struct kafka_broker *b, uint32_t node)
{
    for (uint32_t j = 0; j < b->coordinator.journal_count; j++) {
        const struct kafka_journal *journal = &b->coordinator.journals[j];
        for (uint32_t i = 0; i < journal->txn_count; i++) {
            const struct kafka_txn *t = &journal->txns[i];
            for (uint32_t k = 0; k < t->count; k++) {
                if (b->first_node + (uint32_t)t->parts[k].asked == node + 1) {
                    t->parts[k].resend_ns = 0; /* complete() has set the timer. */
                }
            }
        }
    }
}

void kafka_txn_replay(const struct kafka_context *x, struct node_in *record)
{
    struct kafka_txn *t = txn_of(x, (uint64_t)kafka_take64(record));
    if (!t) {
        return;
    }
    t->now.producer = kafka_take64(record);
    t->now.epoch = kafka_take32(record);
    t->now.last_epoch = kafka_take32(record);
    const uint32_t word = (uint32_t)kafka_take32(record);
    t->now.version = word >> 16;
    t->now.state = word & UINT16_MAX;
    t->timeout_ms = (uint32_t)kafka_take32(record);
    t->begun_ns = (uint64_t)kafka_take64(record);
    t->pending = false;
    t->number = (int32_t)sim_random_between(x->env, 1, INT32_MAX);
    if (t->now.state != KAFKA_TXN_ONGOING && !kafka_txn_is_prepared(&t->now)) {
        t->count = 0;
    }
    while (node_left(record) >= 4 && !record->bad) {
        const uint32_t partition = (uint32_t)kafka_take32(record);
        if (!kafka_txn_part(t, partition) && KAFKA_GROW(x->env, t->parts, t->capacity, t->count)) {
            t->parts[t->count++] = (struct kafka_txn_partition){.partition = partition};
        }
    }
    if (!x->journal->loading) {
        advance(x, t);
    }
}

/* ---- Requests ------------------------------------------------------------------------------ */

/* Answer with success, after a change to `next` if that differs or partitions are `added`. */
static int grant(const struct kafka_context *x, struct kafka_txn *t, const struct kafka_call *call,
                 const struct kafka_transaction *next, struct node_in added)
{
    struct kafka_out out = KAFKA_OUT(16);
    kafka_put64(&out, next->producer);
    kafka_put32(&out, next->epoch);
    kafka_put32(&out, (int32_t)kafka_transaction_version(x->b, x->env));
    if (next->state == t->now.state && next->epoch == t->now.epoch && node_left(&added) == 0) {
        kafka_reply(x, &call->caller, KAFKA_NONE, &out);
    } else if (change(x, t, next, added)) {
        kafka_reply_committed(x, &call->caller, &out);
    } else {
        return KAFKA_COORDINATOR_NOT_AVAILABLE;
    }
    return KAFKA_NONE;
}

static int init_producer(const struct kafka_context *x, struct kafka_txn *t,
                         struct kafka_call *call)
{
    struct kafka_transaction next = t->now;
    const uint32_t timeout_ms = (uint32_t)kafka_take32(&call->in);
    if (timeout_ms > sim_setting(x->env, KAFKA_SET_TXN_TIMEOUT_MAX)) {
        return KAFKA_INVALID_TRANSACTION_TIMEOUT;
    }
    const int error =
        kafka_txn_init(&next, call->keyed.id == next.producer ? call->keyed.epoch : -1);
    if (error && next.state != t->now.state) { /* The open transaction is aborted first. */
        (void)change(x, t, &next, (struct node_in){0});
    }
    if (error) {
        return error;
    }
    if (next.epoch == 0) { /* The first, or the epochs of the old producer id are used up. */
        next.producer = kafka_new_producer_id(x->b, x->env);
    }
    if (next.producer < 0) {
        return KAFKA_COORDINATOR_LOAD_IN_PROGRESS;
    }
    t->timeout_ms = timeout_ms;
    return grant(x, t, call, &next, (struct node_in){0});
}

static int add_partitions(const struct kafka_context *x, struct kafka_txn *t,
                          const struct kafka_call *call, struct node_in list, bool verify_only)
{
    struct kafka_transaction next = t->now;
    const int error = kafka_txn_add(&next, call->keyed.epoch);
    bool known = true;
    for (struct node_in in = list; known && node_left(&in) >= 4 && !in.bad;) {
        known = kafka_txn_part(t, (uint32_t)kafka_take32(&in)) != NULL;
    }
    if (error || (verify_only && !known)) {
        return error ? error : KAFKA_TRANSACTION_ABORTABLE;
    }
    return grant(x, t, call, &next, known ? (struct node_in){0} : list);
}

/* The group's partition of __consumer_offsets becomes a part of the transaction. */
static int add_offsets(const struct kafka_context *x, struct kafka_txn *t, struct kafka_call *call)
{
    uint8_t list[4];
    const struct kafka_topic *topic = kafka_own_topic(&x->b->image, KAFKA_OFFSETS_TOPIC);
    if (!topic) {
        return KAFKA_COORDINATOR_NOT_AVAILABLE;
    }
    sim_put32(list, kafka_home_of(topic, kafka_take32(&call->in)));
    return add_partitions(x, t, call, node_in(list, sizeof list), false);
}

int kafka_txn_asked(const struct kafka_context *x, struct kafka_call *call)
{
    const uint32_t message = call->caller.message;
    struct kafka_txn *t = txn_of(x, call->keyed.key);
    if (!t || t->pending) {
        return KAFKA_CONCURRENT_TRANSACTIONS;
    }
    if (message == KAFKA_INIT_PRODUCER_ID) {
        return init_producer(x, t, call);
    }
    if (call->keyed.id != t->now.producer) {
        return KAFKA_INVALID_PRODUCER_ID_MAPPING;
    }
    if (message == KAFKA_ADD_OFFSETS_TO_TXN) {
        return add_offsets(x, t, call);
    }
    const bool flag = kafka_take32(&call->in) != 0;
    if (message == KAFKA_ADD_PARTITIONS_TO_TXN) {
        return add_partitions(x, t, call, call->in, flag);
    }
    struct kafka_transaction next = t->now;
    next.version = (uint32_t)kafka_take32(&call->in); /* The client decides. */
    const int error = kafka_txn_end(&next, call->keyed.epoch, flag);
    return error ? error : grant(x, t, call, &next, (struct node_in){0});
}
