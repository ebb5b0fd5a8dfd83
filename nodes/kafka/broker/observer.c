/* A broker follows the metadata log, and takes the roles that it assigns. */
#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/common/settings.h"
#include "nodes/kafka/kraft/messages.h"
#include "sim/process.h"
#include "sim/world/defer.h"

/* ---- Fetching ------------------------------------------------------------------------------ */

static void ask(struct kafka_broker *b, struct sim_env *env, uint32_t message)
{
    const struct kafka_metadata_fetch fetch = {.replica = -1,
                                               .epoch = -1,
                                               .offset = b->observed,
                                               .last_epoch = b->observed_epoch,
                                               .hw = b->observed};
    kafka_metadata_fetch_send(env, kafka_quorum_leader(b, env), message, &fetch);
    b->observing = true;
    b->waking = false;
    b->asked_ns = sim_monotonic_ns(env);
    sim_timer_set(env, b->timers + KAFKA_TIMER_OBSERVE,
                  kafka_ms(env, KAFKA_CONTROLLER_REQUEST_TIMEOUT));
}

void kafka_observe(struct kafka_broker *b, struct sim_env *env)
{
    ask(b, env, KAFKA_FETCH_METADATA);
}

/* Try another controller, which may know the active one. */
static void ask_another(struct kafka_broker *b, struct sim_env *env)
{
    const uint32_t group = (uint32_t)sim_setting(env, KAFKA_SET_CONTROLLERS);
    b->controller = (b->controller + 1) % sim_group_size_of(env, group);
}

void kafka_observe_late(struct kafka_broker *b, struct sim_env *env)
{
    if (b->observing) {
        sim_reconnect(env, kafka_quorum_leader(b, env));
        ask_another(b, env);
    }
    kafka_observe(b, env);
}

/* Its fetch has timed out during the pause. Its other threads serve clients while it connects and
 * fetches again. */
void kafka_observe_resumed(struct kafka_broker *b, struct sim_env *env)
{
    if (!b->zk &&
        sim_monotonic_ns(env) - b->asked_ns > kafka_ms(env, KAFKA_CONTROLLER_REQUEST_TIMEOUT)) {
        b->observing = false;
        b->waking = true;
        sim_timer_set(env, b->timers + KAFKA_TIMER_OBSERVE,
                      kafka_draw_ns(env, KAFKA_SET_RESUME_TIME));
    }
}

void kafka_observe_closed(struct kafka_broker *b, struct sim_env *env, uint32_t node)
{
    if (!b->zk && node == kafka_quorum_leader(b, env)) {
        ask_another(b, env);
        b->observing = false;
        sim_timer_set(env, b->timers + KAFKA_TIMER_OBSERVE,
                      kafka_ms(env, KAFKA_CONTROLLER_BACKOFF));
    }
}

/* A new active controller has got no heartbeats or proposals yet: send them again. */
static void controller_found(struct kafka_broker *b, struct sim_env *env, uint32_t place,
                             int32_t epoch)
{
    if (place == b->controller && epoch == b->quorum_epoch) {
        return;
    }
    b->controller = place;
    b->quorum_epoch = epoch;
    b->proposes = b->proposes || b->altering;
    b->altering = false;
    kafka_heartbeat(b, env);
}

/* ---- Roles --------------------------------------------------------------------------------- */

/* Report the log of a new leader to the checks. */
static void tell_leader(const struct kafka_replica *r, struct sim_env *env, bool unclean)
{
    sim_log_moved(env, r->partition);
    sim_tell(env, KAFKA_TELL_LEADER,
             (uint64_t[]){r->partition, (uint64_t)r->leader_epoch, (uint64_t)r->log.leo, unclean},
             4);
}

void kafka_delete_replica(struct kafka_broker *b, struct sim_env *env, uint32_t partition)
{
    struct kafka_slot *slot = kafka_slot(b, partition);
    if (!slot || slot->replica.role == KAFKA_NO_ROLE) {
        return;
    }
    const bool led = slot->replica.role == KAFKA_LEADER;
    kafka_replica_delete(&slot->replica, env);
    if (led) {
        kafka_coordinator_lead(b, env, partition, false);
    }
    kafka_touch(b, env, partition);
}

void kafka_take_role(struct kafka_broker *b, struct sim_env *env, uint32_t partition)
{
    const struct kafka_partition_info *info = &b->image.partitions[partition];
    const struct kafka_around around = kafka_around(b, env);
    if (!(kafka_partition_replicas(info) & kafka_bit((int32_t)b->self))) {
        kafka_delete_replica(b, env, partition);
        return;
    }
    if (b->follows_early && b->state == KAFKA_STARTING && info->leader == (int32_t)b->self) {
        return; /* Nobody can connect to it yet. */
    }
    struct kafka_slot *slot = kafka_open_slot(b, env, partition);
    if (!slot) {
        return;
    }
    struct kafka_replica *r = &slot->replica;
    const int32_t before = r->leader_epoch;
    const bool led = r->role == KAFKA_LEADER;
    if (r->role != KAFKA_LEADER && kafka_has_bug(b->bugs, KAFKA_M48_NO_SEQUENCES_AFTER_FAILOVER)) {
        kafka_sequences_release(&r->log.producers, env);
    }
    bool restart = false;
    const bool same_leader = r->leader == info->leader && !slot->truncating;
    if (info->leader == (int32_t)b->self) {
        if (kafka_become_leader(r, env, &around, info) && info->leader_epoch > before) {
            tell_leader(r, env, info->recovering);
        }
    } else if (kafka_become_follower(r, env, info, &restart) && restart) {
        kafka_follow(b, env, slot);
        if (same_leader && kafka_has_bug(b->bugs, KAFKA_M06_SKIP_TRUNC_SAME_LEADER)) {
            slot->truncating = false;
        }
    }
    const bool leads = r->role == KAFKA_LEADER;
    if (leads != led || (leads && r->leader_epoch > before)) {
        kafka_coordinator_lead(b, env, partition, leads);
    }
    kafka_touch(b, env, partition);
}

void kafka_count_leaders(const struct kafka_broker *b, struct sim_env *env)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < b->image.partition_count; i++) {
        count += b->image.partitions[i].leader == (int32_t)b->self;
    }
    sim_publish(env, KAFKA_BROKER_LEADS, count);
}

void kafka_take_roles(struct kafka_broker *b, struct sim_env *env)
{
    for (uint32_t i = 0; i < b->image.partition_count; i++) {
        kafka_take_role(b, env, i);
    }
    kafka_count_leaders(b, env);
}

/* Its min.insync.replicas may have changed. */
void kafka_topic_changed(struct kafka_broker *b, struct sim_env *env, uint32_t number)
{
    const struct kafka_topic *topic = &b->image.topics[number];
    const struct kafka_around around = kafka_around(b, env);
    for (uint32_t i = 0; i < topic->partitions; i++) {
        struct kafka_slot *slot = kafka_slot(b, topic->first + i);
        if (slot) {
            slot->replica.min_isr = kafka_min_isr(&around, &b->image.partitions[topic->first + i]);
            (void)kafka_advance_hw(&slot->replica, &around);
            kafka_touch(b, env, topic->first + i);
        }
    }
}

/* ---- Records ------------------------------------------------------------------------------- */

static void take_records(struct kafka_broker *b, struct sim_env *env, struct node_in *in)
{
    uint32_t changed = 0;
    bool topics_changed = false;
    const int64_t known = b->observed;
    struct kafka_metalog_record record;
    while (kafka_metalog_record_take(in, &record)) {
        if (record.offset < known) {
            continue; /* A snapshot also has what has not changed. */
        }
        const struct kafka_change change =
            kafka_image_apply(&b->image, env, record.offset, record.bytes, record.size_bytes);
        if (record.offset >= b->observed) {
            b->observed = record.offset + 1;
            b->observed_epoch = record.epoch;
        }
        if (b->state == KAFKA_STARTING && !b->follows_early) {
            continue; /* Roles change only once the initial metadata is complete. */
        }
        if (change.record == KAFKA_RECORD_PARTITION &&
            KAFKA_GROW(env, b->changed, b->changed_capacity, changed)) {
            b->changed[changed++] = change.number;
        } else if (change.record == KAFKA_RECORD_TOPIC) {
            topics_changed = true;
        } else if (change.registers && change.number != b->self) {
            /* A broker that has registered anew has closed its connections. */
            kafka_fetch_again(b, env, change.number);
        }
    }
    /* If several changes arrive at once, only the last one matters. */
    for (uint32_t i = 0; i < changed; i++) {
        kafka_take_role(b, env, b->changed[i]);
    }
    if (changed > 0) {
        kafka_count_leaders(b, env);
    }
    /* Settings come after roles (BrokerMetadataPublisher), so a deposed leader never uses a lower
     * min.insync.replicas. */
    for (uint32_t i = 0; topics_changed && i < b->image.topic_count; i++) {
        kafka_topic_changed(b, env, i);
    }
}

/* Another thread applies the records, so brokers change their roles in any order. */
static void apply_later(struct kafka_broker *b, struct sim_env *env, const struct node_in *in)
{
    b->fetched = kafka_message_copy(env, in->at, node_left(in));
    sim_defer(env);
    b->observing = false;
    sim_timer_cancel(env, b->timers + KAFKA_TIMER_OBSERVE);
    sim_timer_set(env, b->timers + KAFKA_TIMER_APPLY, kafka_draw_ns(env, KAFKA_SET_APPLY_TIME));
}

void kafka_apply_fetched(struct kafka_broker *b, struct sim_env *env)
{
    struct node_in in = node_in(b->fetched.bytes, b->fetched.size);
    take_records(b, env, &in);
    sim_release(env, b->fetched.bytes);
    b->fetched = (struct kafka_out){0};
    kafka_observe(b, env);
}

void kafka_observed(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    const uint32_t group = (uint32_t)sim_setting(env, KAFKA_SET_CONTROLLERS);
    struct node_in in = node_in(event->data, event->size_bytes);
    const struct kafka_metadata_answer answer = kafka_metadata_answer_take(&in);
    if (in.bad || b->waking || b->fetched.bytes || answer.epoch < b->quorum_epoch ||
        answer.leader >= (int32_t)sim_group_size_of(env, group)) {
        return;
    }
    if (answer.leader >= 0) {
        controller_found(b, env, (uint32_t)answer.leader, answer.epoch);
    }
    if (answer.error || answer.diverging.epoch >= 0) {
        if (answer.leader < 0) {
            ask_another(b, env);
        }
        b->observing = false;
        sim_timer_set(env, b->timers + KAFKA_TIMER_OBSERVE,
                      kafka_ms(env, KAFKA_CONTROLLER_BACKOFF));
    } else if (answer.offset == b->observed) {
        const bool is_snapshot = event->message_kind == KAFKA_FETCH_SNAPSHOT_RESPONSE;
        if (is_snapshot) {
            in.bad = !kafka_snapshot_is_intact(in); /* Then it is fetched again. */
            (void)kafka_snapshot_id_take(&in);      /* Its newest record says the same. */
        }
        if (!is_snapshot && b->state != KAFKA_STARTING && node_left(&in) > 0) {
            apply_later(b, env, &in);
            return;
        }
        take_records(b, env, &in);
        if (b->state == KAFKA_STARTING && b->epoch < 0 && !b->follows_early && !is_snapshot &&
            answer.hw > 0 && b->observed >= answer.hw &&
            kafka_has_rule(b->rules, KAFKA_RULE_EARLY_FOLLOWER) && kafka_has_recovered(b, env)) {
            b->follows_early = true;
            kafka_take_roles(b, env);
        }
        ask(b, env,
            answer.needs_snapshot && !is_snapshot ? KAFKA_FETCH_SNAPSHOT : KAFKA_FETCH_METADATA);
    }
}
