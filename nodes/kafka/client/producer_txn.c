/* A producer's transactions.
 *
 * With transaction.version 1 it registers each partition, and the consumer's group, with the
 * coordinator before it writes to them. With version 2 the leaders do that, and the end of each
 * transaction brings a new epoch (KIP-890). Version 2 needs both the cluster and the client. */
#include "nodes/kafka/client/producer_internal.h"

#include <stdio.h>

static void observe_state(const struct kafka_producer *p, struct sim_env *env,
                          enum kafka_seen_state state)
{
    kafka_producer_observe(
        p, env, NULL, (struct kafka_observation){.what = KAFKA_SAW_TRANSACTION, .state = state});
}

/* ---- Requests ------------------------------------------------------------------------------ */

/* Send a short request to the coordinator; false if the channel is not ready. */
static bool ask(struct kafka_producer *p, struct sim_env *env, uint32_t message, int32_t field)
{
    struct kafka_out out = KAFKA_OUT(8);
    if (!kafka_channel_ready(&p->txn.channel, env)) {
        return false;
    }
    kafka_put32(&out, field);
    if (message == KAFKA_END_TXN) {
        kafka_put32(&out, (int32_t)p->txn.version);
    }
    kafka_channel_send(&p->txn.channel, env, message, p->id, p->epoch, &out, 0);
    return true;
}

void kafka_producer_ask_for_id(struct kafka_producer *p, struct sim_env *env)
{
    if (!p->transactional) {
        (void)ask(p, env, KAFKA_INIT_PRODUCER_ID, INT32_MAX);
    }
}

/* False if all partitions are registered. A request is repeated even after an error, because only
 * its answer shows that there is a transaction to abort. */
static bool add_partitions(struct kafka_producer *p, struct sim_env *env)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < lane_count(p); i++) {
        count += (p->lanes[i].first || p->lanes[i].joins) && !p->lanes[i].joined;
    }
    if (count == 0 || !kafka_channel_ready(&p->txn.channel, env)) {
        return count > 0;
    }
    struct kafka_out out = kafka_message_new(env, 4 + 4 * count);
    kafka_put32(&out, 0);
    for (uint32_t i = 0; i < lane_count(p); i++) {
        struct kafka_lane *lane = &p->lanes[i];
        lane->joins = lane->joins || lane->first;
        if (lane->joins && !lane->joined) {
            kafka_put32(&out, (int32_t)kafka_partition_at(&p->routes.topics, i));
        }
    }
    kafka_channel_send(&p->txn.channel, env, KAFKA_ADD_PARTITIONS_TO_TXN, p->id, p->epoch, &out, 0);
    sim_release(env, out.bytes);
    p->txn.started = true;
    return true;
}

static void commit_offsets(struct kafka_producer *p, struct sim_env *env)
{
    struct kafka_producer_txn *t = &p->txn;
    t->started = true;
    if (t->version < 2 && !t->group_added) {
        (void)ask(p, env, KAFKA_ADD_OFFSETS_TO_TXN, t->group.hash);
    } else if (kafka_channel_ready(&t->group, env)) {
        struct kafka_out out = kafka_message_new(env, KAFKA_KEYED_BYTES + t->offsets.size);
        kafka_put_keyed(&out, &(struct kafka_keyed){t->version < 2, t->channel.key, t->channel.hash,
                                                    p->id, p->epoch});
        kafka_put_bytes(&out, t->offsets.bytes, t->offsets.size);
        kafka_channel_send(&t->group, env, KAFKA_TXN_OFFSET_COMMIT, t->member, t->generation, &out,
                           0);
        sim_release(env, out.bytes);
    }
}

static void forget_offsets(struct kafka_producer *p, struct sim_env *env)
{
    sim_release(env, p->txn.offsets.bytes);
    p->txn.offsets = (struct kafka_out){0};
}

static void fail(struct kafka_producer *p, struct sim_env *env, int error)
{
    sim_log(env, "the producer fails: %s", kafka_error_name(error));
    p->phase = KAFKA_PRODUCER_FAILED;
    p->error = error;
    p->committed = false;
    forget_offsets(p, env);
    kafka_channel_pause(&p->txn.group, env);
}

/* After an error no more records are sent; after a fatal one no answers are awaited either. */
static void drop_batches(struct kafka_producer *p, struct sim_env *env)
{
    for (uint32_t i = 0; i < lane_count(p); i++) {
        for (struct kafka_pending *batch = p->lanes[i].first, *next; batch; batch = next) {
            next = batch->next;
            if (batch->request == 0 || p->phase == KAFKA_PRODUCER_FAILED) {
                kafka_producer_finish(p, env, batch, p->error);
            }
        }
    }
}

static void end_transaction(struct kafka_producer *p, struct sim_env *env)
{
    p->committed = p->committed && !p->error;
    if (!p->txn.started) {
        p->phase = KAFKA_PRODUCER_READY;
    } else if (ask(p, env, KAFKA_END_TXN, p->committed)) {
        observe_state(p, env, p->committed ? KAFKA_SEEN_COMMITTING : KAFKA_SEEN_ABORTED);
    }
}

void kafka_producer_txn_advance(struct kafka_producer *p, struct sim_env *env)
{
    if (p->error == KAFKA_EXPIRED && p->unresolved && p->phase != KAFKA_PRODUCER_FAILED &&
        !has_rule(p, KAFKA_RULE_EPOCH_BUMP)) {
        fail(p, env, p->error);
    }
    if (p->error) {
        drop_batches(p, env);
    }
    if (p->phase == KAFKA_PRODUCER_STARTS) {
        (void)ask(p, env, KAFKA_INIT_PRODUCER_ID,
                  (int32_t)setting(p, env, KAFKA_PRODUCER_TRANSACTION_TIMEOUT));
    }
    if ((p->phase != KAFKA_PRODUCER_OPEN && p->phase != KAFKA_PRODUCER_ENDS) ||
        (p->txn.version < 2 && add_partitions(p, env))) {
        return;
    }
    if (p->txn.offsets.bytes) {
        commit_offsets(p, env);
    } else if (p->phase == KAFKA_PRODUCER_ENDS && p->buffered_bytes == 0) {
        end_transaction(p, env);
    }
}

/* ---- Answers ------------------------------------------------------------------------------- */

static void take_answer(struct kafka_producer *p, struct sim_env *env, struct node_in *in)
{
    struct kafka_producer_txn *t = &p->txn;
    const int64_t id = kafka_take64(in);
    for (uint32_t i = 0; i < lane_count(p); i++) {
        p->lanes[i].joined = p->lanes[i].joins;
        p->lanes[i].epoch = id == p->id ? p->lanes[i].epoch : -1;
    }
    p->id = id;
    p->epoch = kafka_take32(in);
    t->version = knows_version_2(p) ? (uint32_t)kafka_take32(in) : 1;
    if (t->channel.message == KAFKA_ADD_OFFSETS_TO_TXN) {
        t->group_added = true;
    } else if (t->channel.message == KAFKA_INIT_PRODUCER_ID) {
        p->phase = KAFKA_PRODUCER_READY;
    } else if (t->channel.message == KAFKA_END_TXN) {
        observe_state(p, env, p->committed ? KAFKA_SEEN_COMMITTED : KAFKA_SEEN_ABORTED);
        /* After an error the sequence numbers are uncertain, so it needs a new epoch (KIP-360). */
        p->phase = p->error && t->version < 2 ? KAFKA_PRODUCER_STARTS : KAFKA_PRODUCER_READY;
    }
}

bool kafka_producer_txn_event(struct kafka_producer *p, struct sim_env *env,
                              const struct sim_event *event)
{
    struct node_in answer;
    int error = KAFKA_NONE;
    enum kafka_channel_news news =
        kafka_channel_event(&p->txn.channel, env, event, &error, &answer);
    if (news == KAFKA_CHANNEL_ANSWERED && !p->transactional) {
        p->id = error ? -1 : kafka_take64(&answer);
    } else if (news == KAFKA_CHANNEL_ANSWERED && error) {
        fail(p, env, error);
    } else if (news == KAFKA_CHANNEL_ANSWERED) {
        take_answer(p, env, &answer);
    } else if (news == KAFKA_CHANNEL_IGNORED) {
        news = kafka_channel_event(&p->txn.group, env, event, &error, &answer);
        if (news == KAFKA_CHANNEL_ANSWERED &&
            (error == KAFKA_INVALID_PRODUCER_EPOCH || error == KAFKA_PRODUCER_FENCED)) {
            fail(p, env, KAFKA_PRODUCER_FENCED);
        } else if (news == KAFKA_CHANNEL_ANSWERED) {
            p->error = p->error ? p->error : error;
            forget_offsets(p, env);
        }
    }
    if (news == KAFKA_CHANNEL_TIMED_OUT && p->transactional) {
        kafka_producer_observe(p, env, NULL, (struct kafka_observation){.what = KAFKA_SAW_TIMEOUT});
    }
    return news != KAFKA_CHANNEL_IGNORED;
}

/* ---- The application ----------------------------------------------------------------------- */

void kafka_producer_begin(struct kafka_producer *p, struct sim_env *env)
{
    assert(p->phase == KAFKA_PRODUCER_READY);
    p->phase = KAFKA_PRODUCER_OPEN;
    p->error = KAFKA_NONE;
    p->txn.started = p->txn.group_added = false;
    for (uint32_t i = 0; i < lane_count(p); i++) {
        p->lanes[i].joins = p->lanes[i].joined = false;
    }
    observe_state(p, env, KAFKA_SEEN_OPEN);
}

void kafka_producer_send_offsets(struct kafka_producer *p, struct sim_env *env,
                                 const struct kafka_consumer *consumer)
{
    struct kafka_producer_txn *t = &p->txn;
    assert(p->phase == KAFKA_PRODUCER_OPEN);
    assert(!t->offsets.bytes);
    t->offsets = kafka_consumer_offsets(consumer, env);
    t->group.key = consumer->group.channel.key;
    t->group.hash = consumer->group.channel.hash;
    t->member = consumer->group.id;
    t->generation = consumer->group.generation;
    kafka_producer_txn_advance(p, env);
}

void kafka_producer_end(struct kafka_producer *p, struct sim_env *env, bool commit)
{
    assert(p->phase == KAFKA_PRODUCER_OPEN);
    p->phase = KAFKA_PRODUCER_ENDS;
    p->committed = commit;
    for (uint32_t i = 0; i < lane_count(p); i++) {
        if (p->lanes[i].last && p->lanes[i].last->attempts == 0) {
            p->lanes[i].last->due_ns = 0; /* The end of a transaction ignores linger.ms. */
        }
    }
    kafka_producer_send_all(p, env);
}

void kafka_producer_restart(struct kafka_producer *p, struct sim_env *env)
{
    p->phase = KAFKA_PRODUCER_STARTS;
    p->error = KAFKA_NONE;
    p->id = p->epoch = -1;
    kafka_producer_txn_advance(p, env);
}

/* Each node of a group gets a different transactional id; else they would fence each other. */
void kafka_producer_txn_boot(struct kafka_producer *p, struct sim_env *env)
{
    char name[128];
    const char *id = sim_setting_text(env, p->settings + KAFKA_PRODUCER_TRANSACTIONAL_ID);
    p->transactional = *id != '\0';
    (void)snprintf(name, sizeof name, "%.100s-%u", id, sim_self(env) - sim_group_member(env, 0));
    kafka_channel_boot(&p->txn.channel, env, &p->routes.connections,
                       p->transactional && sim_group_size(env) > 1 ? name : id,
                       p->transactional ? KAFKA_TO_TRANSACTIONS : KAFKA_TO_ANY_BROKER);
    kafka_channel_boot(&p->txn.group, env, &p->routes.connections, "", KAFKA_TO_GROUP);
    if (p->transactional) {
        kafka_producer_restart(p, env);
    }
}
