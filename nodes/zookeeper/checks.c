/* The guarantees of ZAB (Junqueira, Reed and Serafini 2011, section III). The invariants of
 * sim/check/logs/promises.h need consecutive indices, which zxids are not. */
#include <inttypes.h>

#include "nodes/zookeeper/lost.h"
#include "nodes/zookeeper/server.h"
#include "sim/check/checker.h"

/* Histories are prefixes of one sequence if each zxid has one successor, with one content. */
static void total_order_told(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    enum { SUCCESSOR, DIGEST };
    if (told->tell != ZK_TELL_APPLIED) {
        return;
    }
    const uint64_t previous = told->words[0];
    const uint64_t zxid = told->words[1];
    const uint64_t successor = sim_checker_get(checker, previous, SUCCESSOR);
    if (!successor) {
        sim_checker_put(checker, previous, SUCCESSOR, zxid);
        sim_checker_put(checker, previous, DIGEST, told->words[2]);
        return;
    }
    sim_checker_exercise(checker);
    if (successor != zxid || sim_checker_get(checker, previous, DIGEST) != told->words[2]) {
        sim_checker_violate(checker, told->node,
                            "%s applies zxid 0x%" PRIx64 " after 0x%" PRIx64
                            ", where a different transaction (0x%" PRIx64 ") was committed",
                            sim_checker_name(checker, told->node), zxid, previous, successor);
    }
}

struct integrity {
    struct store_writes writes; /* First, for store_note_write(). */
    uint64_t committed;
};

static void integrity_told(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    uint64_t *committed = &((struct integrity *)state)->committed;
    if (told->tell == ZK_TELL_APPLIED && told->words[0] == 0) {
        zk_lost_begin(checker, told->node);
    }
    if (told->tell == ZK_TELL_APPLIED && told->words[1] > *committed) {
        *committed = told->words[1];
    }
    /* A slow leader may learn of its majority when a later epoch has already begun. */
    if (told->tell != ZK_TELL_ESTABLISHED || *committed == 0 || *committed >> 32 > told->words[0]) {
        return;
    }
    sim_checker_exercise(checker);
    if (told->words[1] < *committed) {
        sim_checker_violate(checker, told->node,
                            "%s leads epoch %" PRIu64 " with a history that ends at zxid 0x%" PRIx64
                            ", but 0x%" PRIx64 " is committed",
                            sim_checker_name(checker, told->node), told->words[0], told->words[1],
                            *committed);
    }
}

/* Erased servers begin again with epoch 1, which integrity_told() takes for a slow leader's. */
static void integrity_finish(void *state, struct sim_checker *checker)
{
    struct store_writes *writes = &((struct integrity *)state)->writes;
    zk_lost_judge(writes, checker);
    if (writes->first_lost) {
        sim_checker_violate(checker, writes->first_lost->server,
                            "%s acknowledged a write that is lost: %s",
                            sim_checker_name(checker, writes->first_lost->server), writes->why);
    }
}

static void epochs_told(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    if (told->tell != ZK_TELL_ESTABLISHED) {
        return;
    }
    const uint64_t earlier = sim_checker_get(checker, told->words[0], 0);
    sim_checker_exercise(checker);
    if (earlier) {
        sim_checker_violate(checker, told->node,
                            "%s establishes epoch %" PRIu64 ", but %s already had that epoch",
                            sim_checker_name(checker, told->node), told->words[0],
                            sim_checker_name(checker, (uint32_t)earlier - 1));
    }
    sim_checker_put(checker, told->words[0], 0, told->node + 1);
}

/* Independent of the order of the znodes, which differs after a snapshot. */
static uint64_t state_digest(const struct zk_server *s)
{
    uint64_t digest = kv_digest(&s->objects);
    for (uint32_t i = 0; i < s->tree.count; i++) {
        const struct zk_znode *z = &s->tree.znodes[i];
        if (z->exists) {
            digest +=
                sim_mix64(sim_hash_name(z->path) ^ sim_hash_bytes(z->data.at, z->data.size) ^
                          sim_mix64(z->stat.mzxid) ^ z->stat.owner ^ (uint64_t)z->stat.version);
        }
    }
    return digest;
}

static void trees_finish(void *state, struct sim_checker *checker)
{
    for (uint32_t i = 0; i < sim_checker_nodes(checker); i++) {
        const uint32_t node = sim_checker_node(checker, i);
        const struct zk_server *s = sim_checker_state(checker, node);
        if (!s) {
            continue;
        }
        const uint32_t other = (uint32_t)sim_checker_get(checker, zk_applied_zxid(s), 0);
        sim_checker_put(checker, zk_applied_zxid(s), 0, node + 1);
        if (!other) {
            continue;
        }
        sim_checker_exercise(checker);
        if (state_digest(s) != state_digest(sim_checker_state(checker, other - 1))) {
            sim_checker_violate(checker, node, "%s and %s hold different data at zxid 0x%" PRIx64,
                                sim_checker_name(checker, other - 1),
                                sim_checker_name(checker, node), zk_applied_zxid(s));
        }
    }
}

const struct sim_check_kind zk_checks[ZK_CHECKS] = {
    {.name = "total_order",
     .summary =
         "All ZooKeeper servers apply the same transactions in the same order, without gaps.",
     .told = total_order_told},
    {.name = "primary_integrity",
     .summary =
         "A new ZooKeeper leader has every transaction that was committed in earlier epochs.",
     .state_bytes = sizeof(struct integrity),
     .told = integrity_told,
     .observed = zk_lost_observed,
     .ended = store_note_write,
     .finish = integrity_finish,
     .figures = store_lost_figures,
     .figure_count = 1},
    {.name = "unique_epochs",
     .summary = "No ZooKeeper epoch is established twice.",
     .told = epochs_told},
    {.name = "trees_agree",
     .summary = "At the end, ZooKeeper servers at the same zxid hold the same data.",
     .finish = trees_finish},
};
