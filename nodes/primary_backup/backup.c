/* What any server does for the primary and for monitors. The epoch is the fencing token: a server
 * rejects entries from all epochs before the highest that it has seen. */
#include "nodes/primary_backup/primary_backup.h"

/* Where a primary should try next if the logs differ at `index`: before the no-op that began it. */
static uint64_t retry_index(const struct pb *p, uint64_t index)
{
    if (index > p->last_index) {
        return p->last_index;
    }
    while (pb_entry(p, index)->operation.sequence != 0) {
        index--;
    }
    return index > 0 ? index - 1 : 0;
}

/* Called before a write at `index`, while the checks can still read the entries that it drops. */
static void tell_rollback(const struct pb *p, uint64_t index)
{
    if (index <= p->last_index) {
        pb_publish_role(p); /* A primary has stepped down first. */
        sim_tell(p->store.env, PB_ROLLS_BACK, (const uint64_t[]){index, p->last_index}, 2);
    }
}

void pb_on_append(struct pb *p, uint64_t epoch, struct store_packet *message)
{
    uint64_t index = store_take(message);
    const uint64_t digest = store_take(message);
    const uint64_t commit_index = store_take(message);
    if (epoch >= p->epoch) {
        pb_set_epoch(p, epoch, message->from);
        p->heard_ns = pb_now_ns(p);
    }
    if (epoch < p->epoch || pb_entry(p, index)->digest != digest) {
        PB_COMPOSE(p, PB_APPEND_RESULT, p->epoch, false, retry_index(p, index));
        store_send(&p->store, message->from);
        return;
    }
    while (message->left > 0) {
        const struct pb_entry entry = pb_take_entry(p, ++index, message);
        if (pb_entry(p, index)->digest != entry.digest) {
            tell_rollback(p, index);
            pb_write(p, index, entry);
        }
    }
    pb_commit(p, sim_min(commit_index, index), SIM_NEVER);
    PB_COMPOSE(p, PB_APPEND_RESULT, epoch, true, index, pb_entry(p, index)->digest);
    pb_acknowledge(p, message->from);
}

/* Like most health checks, this one does not touch the disk. */
void pb_on_probe(struct pb *p, uint64_t epoch, struct store_packet *message)
{
    PB_COMPOSE(p, PB_STATUS, p->epoch, p->primary.active, pb_now_ns(p) - p->heard_ns);
    store_send(&p->store, message->from);
}

void pb_on_fence(struct pb *p, uint64_t epoch, struct store_packet *message)
{
    if (epoch > p->epoch) {
        pb_set_epoch(p, epoch, SIM_NOBODY);
    }
    if (epoch == p->epoch) {
        PB_COMPOSE(p, PB_FENCE_RESULT, epoch, pb_entry(p, p->last_index)->epoch, p->last_index);
        pb_send_durable(p, message->from);
    }
}

/* A duplicate must not bring back a primary that has stepped down: its log has that epoch. */
void pb_on_promote(struct pb *p, uint64_t epoch, struct store_packet *message)
{
    if (epoch != p->epoch || pb_entry(p, p->last_index)->epoch == epoch) {
        return;
    }
    if (sim_bug(p->store.env, PB_PROMOTE_BEFORE_APPLIED)) {
        p->last_index = p->commit_index;
    }
    pb_become_primary(p, epoch, (uint32_t)store_take(message));
}
