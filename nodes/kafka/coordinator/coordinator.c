#include "nodes/kafka/coordinator/coordinator.h"
#include "nodes/kafka/common/settings.h"

#define RETRY_NS (100 * SIM_MS) /* Of markers. */
#define LOST_NS SIM_S           /* Without an answer. */
#define PARTS_SAVED 256
#define WORDS 6 /* Before the partitions, in a record of the log. */

static void answer(struct sim_env *env, uint32_t node, uint32_t message, int32_t number, int error,
                   const struct kafka_transaction *t)
{
    uint8_t bytes[20];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    if (node != SIM_NOBODY) {
        kafka_put32(&out, number);
        kafka_put32(&out, error);
        kafka_put64(&out, t ? t->producer : -1);
        kafka_put32(&out, t ? t->epoch : -1);
        kafka_send(env, node, message + 1, &out);
    }
}

/* ---- The log ------------------------------------------------------------------------------- */

static struct kafka_txn *txn_of(struct kafka_broker *b, struct sim_env *env, uint64_t id,
                                uint32_t home)
{
    for (uint32_t i = 0; i < b->txn_count; i++) {
        if (b->txns[i].id == id) {
            return &b->txns[i];
        }
    }
    if (!kafka_grow(env, &b->txns, &b->txn_capacity, b->txn_count, sizeof *b->txns)) {
        return NULL;
    }
    struct kafka_txn *t = &b->txns[b->txn_count++];
    *t = (struct kafka_txn){.id = id,
                            .home = home,
                            .node = SIM_NOBODY,
                            .now = {.producer = -1,
                                    .epoch = -1,
                                    .last_epoch = -1,
                                    .version = (uint32_t)sim_setting(env, KAFKA_SET_TXN_VERSION)}};
    return t;
}

static bool add_partition(struct sim_env *env, struct kafka_txn *t, uint32_t partition)
{
    for (uint32_t i = 0; i < t->count; i++) {
        if (t->parts[i].partition == partition) {
            return false;
        }
    }
    if (!kafka_grow(env, &t->parts, &t->capacity, t->count, sizeof *t->parts)) {
        return false;
    }
    t->parts[t->count++] = (struct kafka_txn_partition){.partition = partition};
    return true;
}

/* Change to `next` once the log has committed it; then answer the waiting request. */
static void change(struct kafka_broker *b, struct sim_env *env, struct kafka_txn *t,
                   const struct kafka_transaction *next)
{
    uint8_t words[8 * (WORDS + PARTS_SAVED)];
    const uint32_t count = t->count < PARTS_SAVED ? t->count : PARTS_SAVED;
    sim_put64(words, t->id);
    sim_put64(words + 8, (uint64_t)next->producer);
    sim_put64(words + 16, (uint64_t)(uint32_t)next->epoch << 32 | (uint32_t)next->last_epoch);
    sim_put64(words + 24, (uint64_t)next->version << 32 | next->state);
    sim_put64(words + 32, t->timeout_ns);
    sim_put64(words + 40, t->begun_ns);
    for (uint32_t i = 0; i < count; i++) {
        sim_put64(words + 8 * (size_t)(WORDS + i), t->parts[i].partition);
    }
    t->next = *next;
    t->pending = kafka_append_words(b, env, t->home, words, WORDS + count);
    if (t->pending == 0) {
        answer(env, t->node, t->message, t->number, KAFKA_COORDINATOR_NOT_AVAILABLE, NULL);
        t->node = SIM_NOBODY;
    }
}

static void load(struct kafka_broker *b, struct sim_env *env, uint32_t home,
                 const struct kafka_batch *batch)
{
    struct kafka_txn *t =
        batch->count >= WORDS ? txn_of(b, env, kafka_batch_value(batch, 0), home) : NULL;
    if (t) {
        const uint64_t epochs = kafka_batch_value(batch, 2);
        const uint64_t state = kafka_batch_value(batch, 3);
        t->now = (struct kafka_transaction){.producer = (int64_t)kafka_batch_value(batch, 1),
                                            .epoch = (int32_t)(epochs >> 32),
                                            .last_epoch = (int32_t)(uint32_t)epochs,
                                            .state = (uint32_t)state,
                                            .version = (uint32_t)(state >> 32)};
        t->timeout_ns = kafka_batch_value(batch, 4);
        t->begun_ns = kafka_batch_value(batch, 5);
        t->count = 0;
        for (uint32_t i = WORDS; i < batch->count; i++) {
            (void)add_partition(env, t, (uint32_t)kafka_batch_value(batch, i));
        }
    }
}

/* ---- Markers ------------------------------------------------------------------------------- */

static bool is_prepared(const struct kafka_txn *t)
{
    return t->now.state == KAFKA_TXN_PREPARE_COMMIT || t->now.state == KAFKA_TXN_PREPARE_ABORT;
}

static void send_marker(struct kafka_broker *b, struct sim_env *env, const struct kafka_txn *t,
                        uint32_t partition)
{
    uint8_t bytes[24 + KAFKA_BATCH_HEADER];
    uint8_t value[8];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    const int32_t leader = b->image.partitions[partition].leader;
    const struct kafka_batch marker = {.count = 1,
                                       .flags = KAFKA_BATCH_TRANSACTIONAL | KAFKA_BATCH_CONTROL,
                                       .producer = t->now.producer,
                                       .producer_epoch = t->now.epoch,
                                       .sequence = kafka_slot(b, t->home)->replica.leader_epoch,
                                       .values = value};
    sim_put64(value, t->now.state == KAFKA_TXN_PREPARE_COMMIT);
    if (leader >= 0) {
        kafka_put32(&out, t->round);
        kafka_put32(&out, -1);
        kafka_put32(&out, 30000);
        kafka_put32(&out, (int32_t)partition);
        kafka_batch_write(&out, &marker);
        kafka_tell_broker(b, env, sim_group_member(env, (uint32_t)leader), KAFKA_WRITE_TXN_MARKERS,
                          &out);
    }
}

/* Send markers to all partitions without one; if there are none, the transaction is complete. */
static void send_markers(struct kafka_broker *b, struct sim_env *env, struct kafka_txn *t)
{
    uint32_t left = 0;
    t->round = ++b->txn_round;
    for (uint32_t i = 0; i < t->count; i++) {
        if (!t->parts[i].marked) {
            left++;
            send_marker(b, env, t, t->parts[i].partition);
        }
    }
    if (left > 0) {
        sim_timer_set(env, b->timers + KAFKA_TIMER_TXN_MARKERS, LOST_NS);
    } else if (t->pending == 0) {
        struct kafka_transaction next = t->now;
        kafka_txn_marked(&next);
        change(b, env, t, &next);
        if (t->pending == 0) {
            sim_timer_set(env, b->timers + KAFKA_TIMER_TXN_MARKERS, RETRY_NS);
        }
    }
}

void kafka_mark_again(struct kafka_broker *b, struct sim_env *env)
{
    for (uint32_t i = 0; i < b->txn_count; i++) {
        if (is_prepared(&b->txns[i])) {
            send_markers(b, env, &b->txns[i]);
        }
    }
}

void kafka_marked(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    struct kafka_in in = kafka_in(event->data, event->size_bytes);
    const int32_t round = kafka_take32(&in);
    const uint32_t partition = (uint32_t)kafka_take32(&in);
    const int error = kafka_take32(&in);
    bool all = true;
    struct kafka_txn *t = b->txns;
    while (t < b->txns + b->txn_count && (t->round != round || !is_prepared(t))) {
        t++;
    }
    if (t == b->txns + b->txn_count) {
        return;
    }
    for (uint32_t i = 0; i < t->count; i++) {
        if (t->parts[i].partition == partition) {
            /* Fenced: a newer epoch is in charge. */
            t->parts[i].marked = !error || error == KAFKA_INVALID_PRODUCER_EPOCH ||
                                 error == KAFKA_TRANSACTION_COORDINATOR_FENCED;
        }
        all = all && t->parts[i].marked;
    }
    if (all) {
        send_markers(b, env, t);
    } else if (error) {
        sim_timer_set(env, b->timers + KAFKA_TIMER_TXN_MARKERS, RETRY_NS);
    }
}

/* ---- Progress ------------------------------------------------------------------------------ */

/* The log has committed the next state. */
static void go_on(struct kafka_broker *b, struct sim_env *env, struct kafka_txn *t)
{
    t->now = t->next;
    t->pending = 0;
    answer(env, t->node, t->message, t->number, KAFKA_NONE, &t->now);
    t->node = SIM_NOBODY;
    if (is_prepared(t)) {
        for (uint32_t i = 0; i < t->count; i++) {
            t->parts[i].marked = false;
        }
        send_markers(b, env, t);
    } else if (t->now.state != KAFKA_TXN_ONGOING) {
        t->count = 0;
    }
}

void kafka_settle_transactions(struct kafka_broker *b, struct sim_env *env)
{
    for (uint32_t i = 0; i < b->txn_count; i++) {
        struct kafka_txn *t = &b->txns[i];
        if (t->pending > 0 && kafka_slot(b, t->home)->replica.log.hw >= t->pending) {
            go_on(b, env, t);
        }
    }
}

void kafka_abort_late(struct kafka_broker *b, struct sim_env *env)
{
    for (uint32_t i = 0; i < b->txn_count; i++) {
        struct kafka_txn *t = &b->txns[i];
        if (t->now.state == KAFKA_TXN_ONGOING && t->pending == 0 &&
            t->begun_ns + t->timeout_ns <= sim_wall_ns(env)) {
            struct kafka_transaction next = t->now;
            (void)kafka_txn_init(&next, -1); /* Fences its owner. */
            if (kafka_has_bug(b->bugs, KAFKA_M44_ABORT_WITHOUT_BUMP)) {
                next.epoch = t->now.epoch;
            }
            change(b, env, t, &next);
        }
    }
    if (b->txn_count > 0) {
        sim_timer_set(env, b->timers + KAFKA_TIMER_TXN_TIMEOUTS,
                      kafka_ms(env, KAFKA_SET_TXN_INTERVAL));
    }
}

void kafka_transactions_lead(struct kafka_broker *b, struct sim_env *env, uint32_t partition,
                             bool leads)
{
    const struct kafka_topic *topic = kafka_own_topic(&b->image, KAFKA_TRANSACTIONS_TOPIC);
    if (!topic || partition - topic->first >= topic->partitions) {
        return;
    }
    uint32_t kept = 0;
    for (uint32_t i = 0; i < b->txn_count; i++) {
        if (b->txns[i].home == partition) {
            sim_release(env, b->txns[i].parts);
        } else {
            b->txns[kept++] = b->txns[i];
        }
    }
    b->txn_count = kept;
    if (leads) {
        const struct kafka_log *log = &kafka_slot(b, partition)->replica.log;
        struct kafka_batch batch;
        for (uint64_t i = sim_disk_begin(env, log->file);
             i < sim_disk_end(env, log->file) && kafka_log_batch(log, env, i, &batch); i++) {
            load(b, env, partition, &batch);
        }
        kafka_mark_again(b, env);
        kafka_abort_late(b, env);
    }
}

/* ---- Requests ------------------------------------------------------------------------------ */

static int take_request(struct kafka_broker *b, struct sim_env *env, struct kafka_txn *t,
                        const struct kafka_txn_request *r, uint32_t message, struct kafka_in *in,
                        struct kafka_transaction *next)
{
    if (message == KAFKA_INIT_PRODUCER_ID) {
        next->producer = next->producer < 0 ? kafka_new_producer_id(b) : next->producer;
        t->timeout_ns = (uint32_t)kafka_take32(in) * SIM_MS;
        return kafka_txn_init(next, r->producer == next->producer ? r->epoch : -1);
    }
    if (r->producer != next->producer) {
        return KAFKA_INVALID_PRODUCER_ID_MAPPING;
    }
    if (message == KAFKA_END_TXN) {
        return kafka_txn_end(next, r->epoch, kafka_take32(in) != 0);
    }
    const int error = kafka_txn_add(next, r->epoch);
    if (!error && t->now.state != KAFKA_TXN_ONGOING) {
        t->begun_ns = sim_wall_ns(env);
        t->count = 0;
    }
    while (!error && kafka_left(in) > 0) {
        const uint32_t partition = (uint32_t)kafka_take32(in);
        if (partition < b->image.partition_count) {
            (void)add_partition(env, t, partition);
        }
    }
    return error;
}

void kafka_transaction_asked(struct kafka_broker *b, struct sim_env *env,
                             const struct sim_event *event)
{
    struct kafka_in in = kafka_in(event->data, event->size_bytes);
    struct kafka_txn_request r;
    r.number = kafka_take32(&in);
    r.id = (uint64_t)kafka_take64(&in);
    r.hash = kafka_take32(&in);
    r.producer = kafka_take64(&in);
    r.epoch = kafka_take32(&in);
    const struct kafka_topic *topic = kafka_own_topic(&b->image, KAFKA_TRANSACTIONS_TOPIC);
    const uint32_t home = topic ? kafka_home_of(topic, r.hash) : 0;
    const struct kafka_slot *slot = topic ? kafka_slot(b, home) : NULL;
    const bool leads = !in.bad && slot && slot->replica.role == KAFKA_LEADER;
    struct kafka_txn *t = leads ? txn_of(b, env, r.id, home) : NULL;
    if (!t || t->pending > 0) {
        answer(env, event->from, event->message_kind, r.number,
               t ? KAFKA_CONCURRENT_TRANSACTIONS : KAFKA_NOT_COORDINATOR, NULL);
        return;
    }
    struct kafka_transaction next = t->now;
    const int error = take_request(b, env, t, &r, event->message_kind, &in, &next);
    if (error) {
        answer(env, event->from, event->message_kind, r.number, error, &t->now);
        if (next.state != t->now.state) { /* First fences the owner of an open transaction. */
            change(b, env, t, &next);
        }
        return;
    }
    t->node = event->from;
    t->message = event->message_kind;
    t->number = r.number;
    change(b, env, t, &next);
    if (b->txn_count == 1) {
        sim_timer_set(env, b->timers + KAFKA_TIMER_TXN_TIMEOUTS,
                      kafka_ms(env, KAFKA_SET_TXN_INTERVAL));
    }
}
