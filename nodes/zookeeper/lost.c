/* A write is lost if the final leader has neither applied nor logged it; without such a leader, if
 * no server has. Servers trim their histories, and an erased ensemble uses zxids again. The check
 * therefore keeps the lineage of each state: a hash chain of the writes that led to it. */
#include "nodes/zookeeper/lost.h"

#include "nodes/store/store.h"
#include "nodes/zookeeper/server.h"
#include "sim/plan/measures.h"

/* The check's maps. The lineage of the empty state is 0. */
enum {
    OF_NODE,     /* node: its lineage */
    OF_SNAPSHOT, /* digest of a snapshot: its lineage */
    PARENT,      /* lineage: the one before its last write */
    LAST_WRITE,  /* lineage: the digest of that write, halved to fit */
    KEPT,        /* the same digest: 1 */
};

void zk_lost_begin(struct sim_checker *checker, uint32_t node)
{
    sim_checker_put(checker, node, OF_NODE, 0);
}

void zk_lost_observed(void *state, struct sim_checker *checker, uint32_t node,
                      const void *observation)
{
    const struct zk_observation *o = observation;
    const uint64_t lineage = sim_checker_get(checker, node, OF_NODE);
    if (o->what == ZK_SAW_SNAPSHOT_SAVED) {
        sim_checker_put(checker, o->digest, OF_SNAPSHOT, lineage);
    } else if (o->what == ZK_SAW_SNAPSHOT_RESTORED) {
        sim_checker_put(checker, node, OF_NODE, sim_checker_get(checker, o->digest, OF_SNAPSHOT));
    } else {
        const uint64_t next = sim_mix64(sim_mix64(lineage) ^ o->digest) / 2;
        sim_checker_put(checker, next, PARENT, lineage);
        sim_checker_put(checker, next, LAST_WRITE, o->digest / 2);
        sim_checker_put(checker, node, OF_NODE, next);
    }
}

/* NULL while the server is down or has not read its disk. */
static const struct zk_server *server_at(const struct sim_checker *checker, uint32_t place)
{
    const struct zk_server *s = sim_checker_state(checker, sim_checker_node(checker, place));
    return s && s->role != ZK_LOADING && s->role != ZK_HALTED ? s : NULL;
}

/* A leader is final if a majority is in its epoch, because no later epoch can then exist. */
static const struct zk_server *final_leader(const struct sim_checker *checker)
{
    for (uint32_t i = 0; i < sim_checker_nodes(checker); i++) {
        const struct zk_server *leader = server_at(checker, i);
        if (!leader || leader->role != ZK_LEADING || leader->step != ZK_BROADCAST) {
            continue;
        }
        uint32_t count = 0;
        for (uint32_t k = 0; k < sim_checker_nodes(checker); k++) {
            const struct zk_server *s = server_at(checker, k);
            count += s && s->step == ZK_BROADCAST && s->current_epoch == leader->current_epoch &&
                     (s == leader || (s->role == ZK_FOLLOWING && s->vote.leader == i));
        }
        if (zk_is_majority(leader, count)) {
            return leader;
        }
    }
    return NULL;
}

static void collect_writes(struct sim_checker *checker, uint32_t node, const struct zk_server *s)
{
    uint64_t lineage = zk_applied_zxid(s) > 0 ? sim_checker_get(checker, node, OF_NODE) : 0;
    for (; lineage != 0; lineage = sim_checker_get(checker, lineage, PARENT)) {
        sim_checker_put(checker, sim_checker_get(checker, lineage, LAST_WRITE), KEPT, 1);
    }
    for (uint32_t i = s->history.applied; i < s->history.count; i++) {
        const struct zk_txn txn = zk_txn_decode(s->history.entries[i].txn);
        struct sim_operation operation;
        if (txn.type == ZK_TXN_OPERATION && zk_workload_decode(&txn, &operation)) {
            sim_checker_put(checker, store_digest(&operation) / 2, KEPT, 1);
        }
    }
}

void zk_lost_judge(struct store_writes *writes, struct sim_checker *checker)
{
    const struct zk_server *leader = final_leader(checker);
    bool all_run = true;
    for (uint32_t place = 0; place < sim_checker_nodes(checker); place++) {
        const struct zk_server *s = server_at(checker, place);
        all_run &= s != NULL;
        if (s && (!leader || s == leader)) {
            collect_writes(checker, sim_checker_node(checker, place), s);
        }
    }
    for (size_t i = 0; i < writes->count; i++) {
        const struct sim_history_row *row = &writes->rows[i];
        if (sim_checker_get(checker, store_digest(&row->operation) / 2, KEPT)) {
            store_judge_write(writes, checker, row, NULL);
        } else if (leader || all_run) {
            store_judge_write(writes, checker, row,
                              leader ? "the last leader lacks it" : "no server has it");
        }
    }
    sim_checker_figure(checker, 0, writes->judged == writes->count ? writes->lost : SIM_UNMEASURED);
}
