/* The history of transactions, and the state that results from its committed prefix. */
#include "nodes/zookeeper/lost.h"
#include "nodes/zookeeper/server.h"
#include "sim/base/sort.h"

uint32_t zk_history_count_until(const struct zk_history *h, uint64_t zxid)
{
    uint32_t count = h->count;
    while (count > 0 && h->entries[count - 1].zxid > zxid) {
        count--;
    }
    return count;
}

void zk_history_append(struct zk_history *h, struct sim_env *env, uint64_t zxid,
                       struct zk_bytes txn)
{
    if (node_grow(env, &h->entries, &h->capacity, h->count, sizeof *h->entries)) {
        h->entries[h->count++] = (struct zk_entry){.zxid = zxid, .txn = zk_copy(env, txn)};
    }
}

void zk_history_truncate(struct zk_history *h, struct sim_env *env, uint64_t last_zxid)
{
    for (const uint32_t kept = zk_history_count_until(h, last_zxid); h->count > kept;) {
        zk_free(env, h->entries[--h->count].txn);
    }
    h->written = (uint32_t)sim_min(h->written, h->count);
    h->durable = (uint32_t)sim_min(h->durable, h->count);
    h->applied = (uint32_t)sim_min(h->applied, h->count);
}

void zk_history_put(const struct zk_history *h, uint32_t from, uint32_t end, struct zk_out *out)
{
    for (uint32_t i = from; i < end; i++) {
        zk_put64(out, h->entries[i].zxid);
        zk_put_bytes(out, h->entries[i].txn);
    }
}

void zk_history_take(struct zk_history *h, struct sim_env *env, struct node_in *in)
{
    while (zk_more(in)) {
        const uint64_t zxid = node_take64(in);
        zk_history_append(h, env, zxid, zk_take_bytes(in));
    }
}

/* Keep between one and two times commitLogCount committed entries, so that moving them is rare. */
static void trim(struct zk_history *h, struct sim_env *env)
{
    const uint32_t kept = (uint32_t)sim_setting(env, ZK_SET_COMMIT_LOG);
    const uint32_t done = (uint32_t)sim_min(h->applied, h->durable);
    if (done <= 2 * kept) {
        return;
    }
    const uint32_t dropped = done - kept;
    h->base_zxid = zk_zxid_at(h, dropped);
    for (uint32_t i = 0; i < dropped; i++) {
        zk_free(env, h->entries[i].txn);
    }
    h->count -= dropped;
    h->written -= dropped;
    h->durable -= dropped;
    h->applied -= dropped;
    memmove(h->entries, h->entries + dropped, h->count * sizeof *h->entries);
}

/* ---- Transactions: type 4 | session 8 | origin 8 | body ------------------------------------ */

struct zk_txn zk_txn_decode(struct zk_bytes bytes)
{
    struct node_in in = zk_in(bytes);
    struct zk_txn txn = {.type = node_take32(&in)};
    txn.session = node_take64(&in);
    txn.origin = node_take64(&in);
    txn.body = zk_rest(&in);
    return txn;
}

void zk_submit(struct zk_server *s, struct sim_env *env, enum zk_message how,
               const struct zk_txn *txn)
{
    struct zk_out out = {.env = env};
    zk_put32(&out, txn->type);
    zk_put64(&out, txn->session);
    zk_put64(&out, txn->origin);
    zk_put_raw(&out, txn->body);
    if (s->role == ZK_FOLLOWING) {
        zk_send(&s->leader, env, how, zk_written(&out));
    } else if (how == ZK_REQUEST) {
        zk_leader_propose(s, env, zk_written(&out));
    } else {
        zk_sync_returned(s, env, zk_written(&out));
    }
    zk_out_release(&out);
}

void zk_sync_returned(struct zk_server *s, struct sim_env *env, struct zk_bytes bytes)
{
    const struct zk_txn txn = zk_txn_decode(bytes);
    if (txn.type == ZK_TXN_OPERATION) {
        zk_workload_read(s, env, &txn);
    } else {
        zk_request_finish(s, env, txn.origin, &(struct zk_outcome){0});
    }
}

static void apply(struct zk_server *s, struct sim_env *env, const struct zk_entry *entry)
{
    const struct zk_txn txn = zk_txn_decode(entry->txn);
    switch (txn.type) {
    case ZK_TXN_OPEN_SESSION:
        zk_session_open(s, env, entry->zxid, &txn);
        break;
    case ZK_TXN_CLOSE_SESSION:
        zk_session_close(s, env, entry->zxid, txn.session);
        break;
    case ZK_TXN_REQUEST:
        zk_request_apply(s, env, entry->zxid, &txn);
        break;
    default:
        zk_workload_apply(s, env, &txn);
        break;
    }
}

void zk_commit(struct zk_server *s, struct sim_env *env, uint64_t zxid)
{
    struct zk_history *h = &s->history;
    while (h->applied < h->count && h->entries[h->applied].zxid <= zxid) {
        const struct zk_entry entry = h->entries[h->applied];
        const uint32_t digest = (uint32_t)sim_hash_bytes(entry.txn.at, entry.txn.size);
        sim_tell(env, ZK_TELL_APPLIED, (uint64_t[]){zk_applied_zxid(s), entry.zxid, digest}, 3);
        h->applied++;
        apply(s, env, &entry);
    }
    trim(h, env);
}

/* ---- Snapshots: zxid 8 | tree | (session)... | 0 8 | objects | entries --------------------- */

static uint64_t snapshot_digest(const struct zk_server *s)
{
    return sim_mix64(zk_applied_zxid(s)) ^ kv_digest(&s->objects);
}

void zk_snapshot_put(const struct zk_server *s, struct zk_out *out)
{
    sim_observe(out->env, SIM_NOBODY,
                &(struct zk_observation){ZK_SAW_SNAPSHOT_SAVED, snapshot_digest(s)});
    zk_put64(out, zk_applied_zxid(s));
    zk_tree_encode(&s->tree, out);
    for (uint32_t i = 0; i < s->sessions.count; i++) {
        const uint64_t *session = kv_table_row(&s->sessions, i);
        if (session[ZK_SESSION_TIMEOUT_MS] > 0) {
            zk_put64(out, session[ZK_SESSION_ID]);
            zk_put64(out, session[ZK_SESSION_TIMEOUT_MS]);
            zk_put64(out, session[ZK_SESSION_CONNECTION]);
        }
    }
    zk_put64(out, 0);
    const uint32_t size_bytes = (uint32_t)kv_encoded_bytes(&s->objects);
    uint8_t *objects = sim_alloc(out->env, size_bytes);
    if (objects) {
        kv_encode(&s->objects, objects);
        zk_put_bytes(out, (struct zk_bytes){objects, size_bytes});
        sim_release(out->env, objects);
    }
    zk_history_put(&s->history, s->history.applied, s->history.count, out);
}

void zk_snapshot_take(struct zk_server *s, struct sim_env *env, struct node_in *in)
{
    zk_history_truncate(&s->history, env, 0);
    s->history.base_zxid = node_take64(in);
    zk_tree_decode(&s->tree, env, in);
    kv_table_release(&s->sessions, env);
    for (uint64_t id = node_take64(in); id != 0; id = node_take64(in)) {
        uint64_t *session = kv_table_put(&s->sessions, env, id);
        if (!session) {
            return;
        }
        session[ZK_SESSION_TIMEOUT_MS] = node_take64(in);
        session[ZK_SESSION_CONNECTION] = node_take64(in);
    }
    const struct zk_bytes objects = zk_take_bytes(in);
    if (kv_decode(&s->objects, env, objects.at, objects.size) == SIM_OK) {
        sim_observe(env, SIM_NOBODY,
                    &(struct zk_observation){ZK_SAW_SNAPSHOT_RESTORED, snapshot_digest(s)});
        zk_history_take(&s->history, env, in);
    }
}
