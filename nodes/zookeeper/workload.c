/* Operations of a scenario's clients, and of sim_call(). Any server takes them: writes go through
 * the leader, and reads are local unless `read_mode` says otherwise.
 *
 * These clients carry no zxid. Their first operation at a server therefore goes through the log, as
 * the opening of a session does, so that a client that moves does not go back in time. */
#include "nodes/store/store.h"
#include "nodes/zookeeper/lost.h"
#include "nodes/zookeeper/server.h"

static void reply(struct zk_server *s, struct sim_env *env, const struct sim_operation *operation,
                  enum sim_answer answer, uint64_t result)
{
    uint64_t *served = kv_table_put(&s->served, env, operation->client);
    if (served) {
        served[1] = operation->sequence;
        kv_reply(&s->objects, env, operation, answer, result);
    }
}

bool zk_workload_decode(const struct zk_txn *txn, struct sim_operation *operation)
{
    if (txn->body.size != SIM_OPERATION_BYTES) {
        return false;
    }
    sim_operation_decode(operation, txn->body.at);
    return true;
}

void zk_workload_read(struct zk_server *s, struct sim_env *env, const struct zk_txn *txn)
{
    struct sim_operation operation;
    uint64_t result;
    if (zk_workload_decode(txn, &operation) && kv_query(&s->objects, &operation, &result)) {
        reply(s, env, &operation, SIM_ANSWER_OK, result);
    }
}

void zk_workload_apply(struct zk_server *s, struct sim_env *env, const struct zk_txn *txn)
{
    struct sim_operation operation;
    uint64_t result = 0;
    bool took_effect;
    if (!zk_workload_decode(txn, &operation)) {
        return;
    }
    const enum sim_answer answer = kv_apply(&s->objects, env, &operation, &result, &took_effect);
    if (!sim_function_reads(operation.function)) {
        sim_observe(env, SIM_NOBODY,
                    &(struct zk_observation){ZK_SAW_WRITE, store_digest(&operation)});
    }
    if (txn->origin == sim_self(env) && s->step == ZK_BROADCAST) {
        reply(s, env, &operation, answer, result);
    }
}

void zk_workload_receive(struct zk_server *s, struct sim_env *env,
                         const struct sim_operation *operation)
{
    if (s->step != ZK_BROADCAST) {
        sim_reply(env, operation->client, operation->sequence, SIM_ANSWER_REFUSED, 0);
        return;
    }
    uint8_t bytes[SIM_OPERATION_BYTES];
    sim_operation_encode(operation, bytes);
    const struct zk_txn txn = {ZK_TXN_OPERATION, 0, sim_self(env), {bytes, sizeof bytes}};
    const uint64_t *served = kv_table_find(&s->served, operation->client);
    const bool stayed = served && served[1] + 1 == operation->sequence;
    const int64_t mode = sim_setting(env, ZK_SET_READ_MODE);
    if (!sim_function_reads(operation->function) || !stayed || mode == ZK_READ_LOG) {
        zk_submit(s, env, ZK_REQUEST, &txn);
    } else if (mode == ZK_READ_SYNC) {
        zk_submit(s, env, ZK_SYNC, &txn);
    } else {
        zk_workload_read(s, env, &txn);
    }
}
