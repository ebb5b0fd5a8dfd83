/* A producer's transactions. */
#include "nodes/kafka/client/producer_internal.h"

#include <stdio.h>

void kafka_producer_begin(struct kafka_producer *p)
{
    assert(p->phase == KAFKA_PRODUCER_READY);
    p->phase = KAFKA_PRODUCER_OPEN;
    p->failed = false;
}

/* Register partitions with the coordinator before the transaction writes to them. */
static void join_partitions(struct kafka_producer *p, struct sim_env *env)
{
    uint8_t bytes[KAFKA_ASKED_BYTES];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    for (uint32_t i = 0; i < lane_count(p) && out.size < out.capacity; i++) {
        struct kafka_lane *lane = &p->lanes[i];
        if (lane->first && !lane->joined) {
            lane->joins = true;
            kafka_put32(&out, (int32_t)(p->routes.first + i));
        }
    }
    if (out.size > 0) {
        kafka_transactor_ask(&p->transactor, env, &p->routes, KAFKA_ADD_PARTITIONS_TO_TXN, &out);
    }
}

/* After a failure drop the unsent records of the transaction. */
static void drop_rest(struct kafka_producer *p)
{
    for (uint32_t i = 0; i < lane_count(p); i++) {
        struct kafka_pending *batch = p->lanes[i].first;
        while (batch) {
            struct kafka_pending *next = batch->next;
            if (batch->request == 0) {
                kafka_producer_finish(p, batch, KAFKA_OPERATION_NOT_ATTEMPTED);
            }
            batch = next;
        }
    }
}

/* If all records are written, ask the coordinator to end the transaction. */
static void try_end(struct kafka_producer *p, struct sim_env *env)
{
    uint8_t bytes[4];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    bool wrote = false;
    for (uint32_t i = 0; i < lane_count(p); i++) {
        if (p->lanes[i].first) {
            return;
        }
        wrote = wrote || p->lanes[i].joined;
    }
    if (!wrote) {
        p->phase = KAFKA_PRODUCER_READY;
        return;
    }
    p->commits = p->commits && !p->failed;
    kafka_put32(&out, p->commits);
    kafka_transactor_ask(&p->transactor, env, &p->routes, KAFKA_END_TXN, &out);
}

void kafka_producer_go_on(struct kafka_producer *p, struct sim_env *env)
{
    if (p->phase == KAFKA_PRODUCER_IS_FENCED || (p->failed && p->phase >= KAFKA_PRODUCER_OPEN)) {
        drop_rest(p);
    }
    if (p->transactor.message == 0 &&
        (p->phase == KAFKA_PRODUCER_OPEN || p->phase == KAFKA_PRODUCER_ENDS)) {
        join_partitions(p, env);
    }
    if (p->transactor.message == 0 && p->phase == KAFKA_PRODUCER_ENDS) {
        try_end(p, env);
    }
}

static void ask_for_epoch(struct kafka_producer *p, struct sim_env *env)
{
    uint8_t bytes[4];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    kafka_put32(&out, (int32_t)setting(p, env, KAFKA_PRODUCER_TRANSACTION_TIMEOUT));
    p->phase = KAFKA_PRODUCER_STARTS;
    kafka_transactor_ask(&p->transactor, env, &p->routes, KAFKA_INIT_PRODUCER_ID, &out);
}

/* The coordinator has answered. */
void kafka_producer_coordinated(struct kafka_producer *p, struct sim_env *env, uint32_t request)
{
    const int32_t epoch = p->epoch;
    if (p->transactor.error) {
        p->phase = KAFKA_PRODUCER_IS_FENCED;
        return;
    }
    p->id = p->transactor.producer;
    p->epoch = p->transactor.epoch;
    for (uint32_t i = 0; i < lane_count(p); i++) {
        struct kafka_lane *lane = &p->lanes[i];
        lane->joined = request == KAFKA_ADD_PARTITIONS_TO_TXN && (lane->joined || lane->joins);
        lane->joins = false;
    }
    if (request == KAFKA_END_TXN && p->failed && p->epoch == epoch) {
        ask_for_epoch(p, env); /* The partitions' sequence numbers are unknown. */
    } else if (request != KAFKA_ADD_PARTITIONS_TO_TXN) {
        p->phase = KAFKA_PRODUCER_READY;
    }
}

void kafka_producer_end(struct kafka_producer *p, struct sim_env *env, bool commit)
{
    assert(p->phase == KAFKA_PRODUCER_OPEN);
    p->phase = KAFKA_PRODUCER_ENDS;
    p->commits = commit;
    for (uint32_t i = 0; i < lane_count(p); i++) {
        if (p->lanes[i].last && p->lanes[i].last->attempts == 0) {
            p->lanes[i].last->due_ns = 0; /* The end of a transaction ignores linger.ms. */
        }
    }
    kafka_producer_send_all(p, env);
}

/* Each node of a group gets a different transactional id; else they would fence each other. */
void kafka_producer_begin_transactions(struct kafka_producer *p, struct sim_env *env)
{
    char name[128];
    const char *id = sim_setting_text(env, p->settings + KAFKA_PRODUCER_TRANSACTIONAL_ID);
    const bool single = sim_group_size(env) == 1 || !*id;
    (void)snprintf(name, sizeof name, single ? "%.100s" : "%.100s-%u", id,
                   sim_self(env) - sim_group_member(env, 0));
    kafka_transactor_boot(&p->transactor, env, name, p->routes.backoff_ns);
    if (p->transactor.active && !is_idempotent(p, env)) {
        sim_fail(env, "Must set acks to all when using the transactional producer.");
    }
    if (p->transactor.active) {
        ask_for_epoch(p, env);
    }
}
