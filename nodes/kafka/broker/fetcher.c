/* A follower copies its leaders' logs, with one request at a time to each leader for all its
 * partitions. In a new leader epoch it first drops what the leader does not have:
 *
 *     0.8         it truncates to its own high watermark
 *     0.11 - 2.6  it asks where its last epoch ends (OffsetForLeaderEpoch, see client.c)
 *     since 2.7   every fetch names its last epoch, and the leader reports a divergence */
#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/log/fetch.h"
#include "nodes/kafka/metadata/topics.h"
#include "sim/base/sort.h"
#include "sim/process.h"

static void tell_truncated(struct kafka_broker *b, struct sim_env *env,
                           const struct kafka_replica *r, const struct kafka_log *before)
{
    if (r->log.leo != before->leo) {
        kafka_narrate_truncation(&b->narrator, env, &b->image, r->partition, before->leo,
                                 r->log.leo);
        sim_log_moved(env, r->partition);
        sim_tell(env, KAFKA_TELL_TRUNCATED,
                 (uint64_t[]){r->partition, (uint64_t)before->leo, (uint64_t)r->log.leo,
                              (uint64_t)before->hw},
                 4);
    }
}

static void truncate_to(struct kafka_broker *b, struct sim_env *env, struct kafka_replica *r,
                        int64_t offset)
{
    const struct kafka_log before = r->log;
    kafka_log_truncate(&r->log, env, offset);
    tell_truncated(b, env, r, &before);
}

static bool never_fetches(const struct kafka_broker *b, const struct sim_env *env,
                          uint32_t partition)
{
    const char *lagging = sim_setting_text(env, KAFKA_IMPORTED_LAGGING);
    if (!*lagging || b->image.partitions[partition].topic >= b->image.topic_count) {
        return false;
    }
    const struct kafka_topic *topic = &b->image.topics[b->image.partitions[partition].topic];
    return kafka_lagging_replicas(env, topic->name, kafka_topic_index(topic, partition),
                                  kafka_bit((int32_t)b->self), "");
}

void kafka_follow(struct kafka_broker *b, struct sim_env *env, struct kafka_slot *slot)
{
    struct kafka_replica *r = &slot->replica;
    slot->stopped = never_fetches(b, env, r->partition);
    slot->matched = slot->truncating = false;
    slot->fetch_after_ns = 0;
    b->refetches = true;
    if (!kafka_has_rule(b->rules, KAFKA_RULE_LEADER_EPOCHS)) {
        truncate_to(b, env, r, r->leader >= 0 ? r->log.hw : r->log.leo);
    } else if (!kafka_has_rule(b->rules, KAFKA_RULE_DIVERGING_EPOCH)) {
        slot->truncating = r->log.epochs.count > 0;
    }
}

/* ---- Requests ------------------------------------------------------------------------------ */

static bool follows(const struct kafka_slot *slot, uint32_t leader)
{
    return slot->replica.role == KAFKA_FOLLOWER && slot->replica.leader == (int32_t)leader &&
           !slot->stopped;
}

void kafka_restart_fetchers(struct kafka_broker *b, struct sim_env *env)
{
    kafka_set had = 0;
    b->refetches = false;
    for (uint32_t i = 0; i < KAFKA_BROKERS_MAX; i++) {
        had |= b->fetchers[i].count > 0 ? kafka_bit((int32_t)i) : 0;
        b->fetchers[i].count = 0;
    }
    for (uint32_t i = 0; i < b->slot_capacity; i++) {
        struct kafka_slot *slot = b->slots[i];
        if (slot && slot->replica.role == KAFKA_FOLLOWER && slot->replica.leader >= 0) {
            struct kafka_fetcher *f = &b->fetchers[slot->replica.leader];
            if (KAFKA_GROW(env, f->slots, f->capacity, f->count)) {
                f->slots[f->count++] = slot;
            }
            f->flush = sim_max(f->flush, slot->flush); /* Of records from an earlier leader. */
        }
    }
    /* A fetcher without partitions ends (shutdownIdleFetcherThreads), and a new one connects. */
    for (uint32_t i = 0; i < sim_group_size(env); i++) {
        if (b->fetchers[i].count > 0 && !(had & kafka_bit((int32_t)i))) {
            b->fetchers[i].waiting = false;
            sim_reconnect(env, b->first_node + i);
        }
    }
    kafka_resume_fetchers(b, env);
}

void kafka_resume_fetchers(struct kafka_broker *b, struct sim_env *env)
{
    for (uint32_t i = 0; i < KAFKA_BROKERS_MAX; i++) {
        kafka_fetch_from(b, env, i);
    }
}

static bool is_due(const struct kafka_slot *slot, uint32_t leader, uint64_t now_ns)
{
    return follows(slot, leader) && slot->fetch_after_ns <= now_ns;
}

/* A partition as the next request names it. */
static inline struct kafka_fetch_part part_to_ask(struct kafka_slot *slot, bool fenced,
                                                  bool with_last_epoch)
{
    const struct kafka_replica *r = &slot->replica;
    slot->asked_epoch = r->leader_epoch;
    return (struct kafka_fetch_part){.partition = r->partition,
                                     .offset = r->log.leo,
                                     .leader_epoch = fenced ? r->leader_epoch : -1,
                                     .last_epoch =
                                         with_last_epoch ? kafka_epochs_last(&r->log.epochs) : -1,
                                     .hw = r->log.hw};
}

/* Send OffsetForLeaderEpoch for the due partitions that are truncating. */
static void ask_for_epoch_ends(struct kafka_broker *b, struct sim_env *env, uint32_t leader)
{
    const struct kafka_fetcher *f = &b->fetchers[leader];
    const bool fenced = kafka_has_rule(b->rules, KAFKA_RULE_FENCED_FETCH);
    struct kafka_out out = {.bytes = f->request, .capacity = f->request_capacity};
    kafka_put32(&out, f->number);
    kafka_put32(&out, (int32_t)b->self);
    for (uint32_t i = 0; i < f->count; i++) {
        if (f->slots[i]->truncating && is_due(f->slots[i], leader, sim_monotonic_ns(env))) {
            const struct kafka_fetch_part part = part_to_ask(f->slots[i], fenced, true);
            kafka_put32(&out, (int32_t)part.partition);
            kafka_put32(&out, part.leader_epoch);
            kafka_put32(&out, part.last_epoch);
        }
    }
    kafka_send(env, b->first_node + leader, KAFKA_OFFSET_FOR_LEADER_EPOCH, &out);
}

/* Send Fetch for the due partitions, of which none is truncating. */
static void ask_for_records(struct kafka_broker *b, struct sim_env *env, uint32_t leader)
{
    const struct kafka_fetcher f = b->fetchers[leader];
    const uint64_t now_ns = sim_monotonic_ns(env);
    const bool fenced = kafka_has_rule(b->rules, KAFKA_RULE_FENCED_FETCH);
    const bool with_last_epoch = kafka_has_rule(b->rules, KAFKA_RULE_DIVERGING_EPOCH);
    const struct kafka_fetch_header header = {
        .number = f.number,
        .replica = (int32_t)b->self,
        .broker_epoch = kafka_has_rule(b->rules, KAFKA_RULE_REPLICA_EPOCH) ? b->epoch : -1,
        .wait_ms = (uint32_t)sim_setting(env, KAFKA_SET_FETCH_WAIT),
        .min_bytes = 1,
        .max_bytes = (uint32_t)sim_setting(env, KAFKA_SET_RESPONSE_BYTES),
        .partition_bytes = (uint32_t)sim_setting(env, KAFKA_SET_FETCH_BYTES)};
    struct kafka_out out = {.bytes = f.request, .capacity = f.request_capacity};
    kafka_put_fetch_header(&out, &header);
    for (uint32_t n = 0, i = f.rotations % f.count; n < f.count; n++) {
        if (is_due(f.slots[i], leader, now_ns)) {
            const struct kafka_fetch_part part = part_to_ask(f.slots[i], fenced, with_last_epoch);
            kafka_put_fetch_part(&out, &part);
        }
        i = i + 1 < f.count ? i + 1 : 0;
    }
    kafka_send(env, b->first_node + leader, KAFKA_FETCH, &out);
}

static void ask(struct kafka_broker *b, struct sim_env *env, uint32_t leader, bool truncating)
{
    struct kafka_fetcher *f = &b->fetchers[leader];
    if (node_grow(env, &f->request, &f->request_capacity,
                  KAFKA_FETCH_HEADER_BYTES + KAFKA_FETCH_PART_BYTES * f->count, 1)) {
        f->number++;
        f->waiting = true;
        (truncating ? ask_for_epoch_ends : ask_for_records)(b, env, leader);
    }
}

void kafka_fetch_from(struct kafka_broker *b, struct sim_env *env, uint32_t leader)
{
    const struct kafka_fetcher *f = &b->fetchers[leader];
    if (f->waiting || f->count == 0 || f->flush > b->storage.flushed) {
        return;
    }
    const uint64_t now_ns = sim_monotonic_ns(env);
    uint64_t due_ns = SIM_NEVER;
    const bool may_truncate = !kafka_has_rule(b->rules, KAFKA_RULE_DIVERGING_EPOCH);
    bool truncating = false;
    for (uint32_t i = 0; i < f->count && (may_truncate || due_ns > now_ns); i++) {
        const struct kafka_slot *slot = f->slots[i];
        if (follows(slot, leader)) {
            due_ns = slot->fetch_after_ns < due_ns ? slot->fetch_after_ns : due_ns;
            truncating = truncating || (slot->truncating && slot->fetch_after_ns <= now_ns);
        }
    }
    if (due_ns <= now_ns) {
        ask(b, env, leader, truncating);
        due_ns = now_ns + kafka_ms(env, KAFKA_SET_SOCKET_TIMEOUT);
    }
    if (due_ns != SIM_NEVER) {
        sim_timer_set(env, b->timers + KAFKA_TIMER_FETCHERS + leader, due_ns - now_ns);
    }
}

void kafka_fetch_again(struct kafka_broker *b, struct sim_env *env, uint32_t leader)
{
    b->fetchers[leader].waiting = false;
    kafka_fetch_from(b, env, leader);
}

static void back_off(struct sim_env *env, struct kafka_slot *slot)
{
    slot->fetch_after_ns = sim_monotonic_ns(env) + kafka_ms(env, KAFKA_SET_FETCH_BACKOFF);
}

void kafka_fetch_closed(struct kafka_broker *b, struct sim_env *env, uint32_t node)
{
    const uint32_t leader = node - sim_group_member(env, 0);
    if (leader < sim_group_size(env) && b->fetchers[leader].waiting) {
        for (uint32_t i = 0; i < b->fetchers[leader].count; i++) {
            back_off(env, b->fetchers[leader].slots[i]);
        }
        kafka_fetch_again(b, env, leader);
    }
}

/* ---- Answers ------------------------------------------------------------------------------- */

/* Did the follower ask in its current leader epoch (KAFKA-18991)? */
static bool is_current(const struct kafka_broker *b, const struct kafka_slot *slot, uint32_t leader)
{
    return follows(slot, leader) && (slot->asked_epoch == slot->replica.leader_epoch ||
                                     kafka_has_bug(b->bugs, KAFKA_M62_STALE_ANSWER_NEW_EPOCH));
}

static void refused(struct sim_env *env, struct kafka_slot *slot, int32_t error)
{
    slot->stopped =
        error == KAFKA_FENCED_LEADER_EPOCH && slot->asked_epoch == slot->replica.leader_epoch;
    back_off(env, slot);
}

static void out_of_range(struct kafka_broker *b, struct sim_env *env, struct kafka_slot *slot,
                         const struct kafka_fetched_part *part)
{
    struct kafka_replica *r = &slot->replica;
    const struct kafka_log before = r->log;
    if (part->diverging.end < r->log.leo) { /* The leader's log is shorter. */
        truncate_to(b, env, r, part->diverging.end);
    } else if (part->start > r->log.leo) { /* Retention has passed the follower. */
        kafka_log_restart_at(&r->log, env, part->start);
        kafka_confirm_start(b, env, slot);
        if (kafka_has_bug(b->bugs, KAFKA_M12_TRUNC_HW_NOT_RESET)) {
            r->log.hw = before.hw;
        }
        tell_truncated(b, env, r, &before);
    } else {
        back_off(env, slot);
    }
}

static void take_hw(struct kafka_log *log, int64_t hw)
{
    log->hw = hw < log->start ? log->start : hw > log->leo ? log->leo : hw; /* It may decrease. */
}

static void diverges(struct kafka_broker *b, struct sim_env *env, struct kafka_replica *r,
                     const struct kafka_fetched_part *part)
{
    if (kafka_has_bug(b->bugs, KAFKA_M11_HW_BEFORE_TRUNCATE)) {
        take_hw(&r->log, part->hw);
    }
    if (part->diverging.end < r->log.leo ||
        !kafka_has_bug(b->bugs, KAFKA_M07_EPOCH_CACHE_TAIL_KEPT)) {
        truncate_to(b, env, r, kafka_truncation_offset(&r->log, part->diverging));
    }
}

static void take_batches(struct kafka_broker *b, struct sim_env *env, struct kafka_slot *slot,
                         struct node_in in)
{
    struct kafka_replica *r = &slot->replica;
    const bool fenced = kafka_has_rule(b->rules, KAFKA_RULE_FENCED_FETCH);
    const uint64_t before_bytes = r->log.size_bytes;
    struct kafka_batch batch;
    /* A batch of a later epoch was read after the leader truncated its log (KAFKA-18723). */
    while (node_left(&in) > 0 && kafka_batch_read(&in, &batch) &&
           (batch.base < r->log.leo || kafka_batch_follows(&batch, r->log.leo)) &&
           batch.base + batch.count > r->log.leo && (batch.epoch <= r->leader_epoch || !fenced)) {
        /* Only a follower that has diverged unnoticed continues in the middle of a batch. */
        const uint32_t skipped = batch.base < r->log.leo ? (uint32_t)(r->log.leo - batch.base) : 0;
        batch.base += skipped;
        batch.count -= skipped;
        batch.values += 8 * (size_t)skipped;
        batch.keys = batch.keys ? batch.keys + 8 * (size_t)skipped : NULL;
        batch.encoded = skipped ? NULL : batch.encoded;
        if (!kafka_store(b, env, slot, &batch)) {
            break;
        }
    }
    const struct kafka_partition_info *p = &b->image.partitions[r->partition];
    if (p->adding & kafka_bit((int32_t)b->self)) {
        const uint64_t wait_ns =
            kafka_charge_move_in(&b->requests, env, r->log.size_bytes - before_bytes);
        if (wait_ns > 0 && !(p->isr & kafka_bit((int32_t)b->self))) {
            slot->fetch_after_ns = sim_add_sat(sim_monotonic_ns(env), wait_ns);
        }
    }
}

static void take_records(struct kafka_broker *b, struct sim_env *env, struct kafka_slot *slot,
                         const struct kafka_fetched_part *part)
{
    struct kafka_replica *r = &slot->replica;
    if (!slot->matched) {
        slot->matched = true;
        sim_log_moved(env, r->partition);
    }
    take_batches(b, env, slot, part->batches);
    take_hw(&r->log, part->hw);
    if (part->start > r->log.start && part->start <= r->log.hw) {
        kafka_delete_records(b, env, slot, part->start);
    }
    if (sim_setting(env, KAFKA_SET_SELECTOR)) {
        kafka_touch(b, env, r->partition); /* Consumers may be waiting here. */
    }
}

static void take_fetched(struct kafka_broker *b, struct sim_env *env, uint32_t leader,
                         struct node_in *in)
{
    struct kafka_fetched_part part;
    bool behind = false;
    while (kafka_take_fetched_part(in, &part)) {
        struct kafka_slot *slot = kafka_slot(b, part.partition);
        const bool regardless = part.diverging.epoch >= 0 &&
                                kafka_has_bug(b->bugs, KAFKA_M09_TRUNC_AFTER_FETCHER_REMOVED);
        if (!slot || !(regardless ||
                       (is_current(b, slot, leader) && part.offset == slot->replica.log.leo))) {
            continue;
        }
        if (part.error == KAFKA_OFFSET_OUT_OF_RANGE) {
            out_of_range(b, env, slot, &part);
        } else if (part.error) {
            refused(env, slot, part.error);
        } else if (part.diverging.epoch >= 0) {
            diverges(b, env, &slot->replica, &part);
        } else {
            take_records(b, env, slot, &part);
            behind = behind || slot->replica.log.leo < part.diverging.end;
        }
    }
    /* The order rotates, so that full answers do not starve the last partitions (KIP-74). */
    b->fetchers[leader].rotations += behind;
}

static void take_epoch_end(struct kafka_broker *b, struct sim_env *env, struct kafka_slot *slot,
                           struct kafka_epoch_end end)
{
    struct kafka_replica *r = &slot->replica;
    slot->truncating = false;
    if (end.epoch < 0) {
        truncate_to(b, env, r, r->log.hw);
    } else if (!kafka_has_rule(b->rules, KAFKA_RULE_FLOOR_EPOCH)) {
        truncate_to(b, env, r, end.end < r->log.leo ? end.end : r->log.leo);
    } else {
        /* If the follower never had that epoch, it asks again about an earlier one (KIP-279). */
        const int32_t own = kafka_epochs_end_of(&r->log.epochs, end.epoch, r->log.leo).epoch;
        truncate_to(b, env, r, kafka_truncation_offset(&r->log, end));
        slot->truncating = own >= 0 && own != end.epoch && r->log.epochs.count > 0;
    }
}

static void take_epoch_ends(struct kafka_broker *b, struct sim_env *env, uint32_t leader,
                            struct node_in *in)
{
    while (node_left(in) > 0 && !in->bad) {
        struct kafka_slot *slot = kafka_slot(b, (uint32_t)kafka_take32(in));
        const int32_t error = kafka_take32(in);
        struct kafka_epoch_end end = {.epoch = kafka_take32(in)};
        end.end = kafka_take64(in);
        if (in->bad || !slot || !is_current(b, slot, leader)) {
            continue;
        }
        if (error) {
            refused(env, slot, error);
        } else {
            take_epoch_end(b, env, slot, end);
        }
    }
}

void kafka_fetched(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    const uint32_t leader = event->from - sim_group_member(env, 0);
    struct node_in in = node_in(event->data, event->size_bytes);
    const int32_t number = kafka_take32(&in);
    if (leader >= KAFKA_BROKERS_MAX || !b->fetchers[leader].waiting ||
        number != b->fetchers[leader].number) {
        return;
    }
    (event->message_kind == KAFKA_FETCH_RESPONSE ? take_fetched : take_epoch_ends)(b, env, leader,
                                                                                   &in);
    b->fetchers[leader].flush = sim_max(b->fetchers[leader].flush, kafka_flush_stored(b, env));
    kafka_fetch_again(b, env, leader);
}
