/* Log replication, the leader's side (dissertation 3.5). A leader writes to its own disk and sends
 * to others at once; it counts itself when its disk is done (10.2.1).
 *
 * Flow control, for each peer:
 *
 *              acknowledgement              the log lacks what the peer needs
 *     probe -------------------> replicate ----------------------------------> snapshot (install.c)
 *       ^                         |     ^                                         |
 *       '------- rejection -------'     '------ the snapshot is acknowledged -----'
 *
 * - Replicate: every new entry is sent once, and `next` moves on before the answer (10.2.2,
 *   pipelining). Entries may wait for others to share their message, for `batch_delay` (10.2.2,
 *   batching).
 * - Probe: one message at a time. A rejection moves `next` back by as much as it says (append.c).
 * - Entries are sent again only if an answer shows that the peer lacks them. Silence proves
 *   nothing: on a slow link an answer may take many heartbeats. Heartbeats are therefore empty, and
 *   their prev index, the last entry sent, shows a loss.
 * - The window bounds the entries on their way and the size of a message, like TCP's congestion
 *   window (RFC 5681): it is small after a rejection, halves when an entry takes longer than an
 *   election timeout to arrive or a heartbeat passes without an answer, and at most doubles in a
 *   round trip. So heartbeats are not stuck behind entries on a thin line, and little is sent in
 *   vain. */
#include "nodes/raft/protocol/replication.h"

#include "nodes/raft/protocol/install.h"
#include "nodes/raft/protocol/role.h"
#include "nodes/raft/state/apply.h"
#include "nodes/raft/state/log.h"
#include "nodes/raft/state/message.h"
#include "nodes/raft/state/starvation.h"

#define WIDE_WINDOW (UINT64_C(1) << 32) /* No limit besides `pipeline_window`. */
#define NARROW_WINDOW 8                 /* Entries. */

/* ---- Sending ------------------------------------------------------------------------------ */

/* The last entry that may be sent now: it was released from its batch and, with
 * `write_before_send`, is durable here. During a leadership transfer all entries are sent at
 * once. */
static uint64_t sendable(const struct raft *r)
{
    const bool waits = r->config.write_before_send && r->transfer_target == SIM_NOBODY &&
                       r->log.durable < r->batched;
    return waits ? r->log.durable : r->batched;
}

/* One encoded append_entries, reused for all peers that need the same entries. */
struct outgoing {
    uint64_t prev_index;
    uint32_t count;
    uint32_t size_bytes; /* 0: nothing encoded yet. */
    uint8_t bytes[RAFT_APPEND_BYTES + RAFT_MAX_ENTRIES * RAFT_ENTRY_BYTES];
};

static uint32_t send_append(struct raft *r, struct sim_env *env, uint32_t place, uint32_t limit,
                            struct outgoing *out)
{
    uint64_t prev_index = r->peers[place].next - 1;
    if (SIM_UNLIKELY(prev_index + 1 < r->log.first)) {
        if (!raft_has_bug(r, RAFT_R17) || prev_index + 2 < r->log.first) {
            if (limit == 0) {
                raft_install_ask(r, env, place);
            } else {
                raft_install_send(r, env, place);
            }
            return 0;
        }
        prev_index = 0;
        limit = 0;
    }
    const uint64_t end = sendable(r);
    const uint64_t available = end > prev_index ? end - prev_index : 0;
    const uint32_t count = available < limit ? (uint32_t)available : limit;
    if (out->size_bytes == 0 || out->prev_index != prev_index || out->count != count) {
        out->prev_index = prev_index;
        out->count = count;
        out->size_bytes = raft_encode_append(r, prev_index, count, out->bytes);
    }
    sim_send(env, r->members[place], RAFT_APPEND_ENTRIES, out->bytes, out->size_bytes);
    return count;
}

/* The most entries that a message to this peer may have. */
static uint32_t message_limit(const struct raft *r, const struct raft_peer *peer)
{
    return peer->window < r->config.max_entries ? (uint32_t)peer->window : r->config.max_entries;
}

/* Send new entries to a peer in the state `replicate`, within the window. */
static void stream(struct raft *r, struct sim_env *env, uint32_t place, struct outgoing *out)
{
    struct raft_peer *peer = &r->peers[place];
    const uint64_t end = sendable(r);
    while (peer->flow == RAFT_FLOW_REPLICATE && peer->next <= end &&
           peer->next - peer->match <= peer->window &&
           peer->next - peer->match <= r->config.pipeline_window) {
        const uint32_t sent = send_append(r, env, place, message_limit(r, peer), out);
        if (sent == 0) {
            return;
        }
        peer->next += sent;
    }
}

void raft_replicate(struct raft *r, struct sim_env *env)
{
    struct outgoing out;
    out.size_bytes = 0;
    for (uint32_t i = 0; i < r->member_count; i++) {
        if (r->peers[i].flow == RAFT_FLOW_REPLICATE && r->peers[i].member) {
            stream(r, env, i, &out);
        }
    }
}

void raft_batch_end(struct raft *r, struct sim_env *env)
{
    r->batched = r->log.last;
    raft_replicate(r, env);
}

void raft_batch_add(struct raft *r, struct sim_env *env)
{
    const uint64_t waiting = r->log.last - r->batched;
    if (r->config.batch_delay_ns == 0 || waiting >= r->config.max_entries) {
        raft_batch_end(r, env);
    } else if (waiting == 1) {
        sim_timer_set(env, RAFT_TIMER_BATCH, r->config.batch_delay_ns);
    }
}

/* Called with each heartbeat, whose answer names the last entry that has arrived, durable or not.
 * An entry that takes an election timeout waits in the queue of a thin line, as do the heartbeats
 * behind it; or the peer is down. If nothing at all was answered since the last heartbeat, the
 * messages may be too large for the line: while one arrives, the follower hears no heartbeat. */
static void adapt_window(const struct raft *r, const struct sim_env *env, struct raft_peer *peer)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    if (peer->timed != 0 && peer->answered && now_ns - peer->timed_ns < r->config.election_low_ns) {
        return;
    }
    const uint64_t sent = peer->next - 1 - peer->match;
    if (peer->timed != 0) {
        peer->window = sim_max(sim_min(sent, peer->window) / 2, NARROW_WINDOW);
    }
    peer->timed = sent > 0 ? peer->next - 1 : 0;
    peer->timed_ns = now_ns;
}

/* Reset the progress of a peer at the start of a term or of its membership. */
static void reset_peer(struct raft *r, uint32_t place)
{
    struct raft_peer *peer = &r->peers[place];
    *peer = (struct raft_peer){.next = r->log.last + 1,
                               .pinned = peer->pinned, /* Released with the next snapshot. */
                               .window = WIDE_WINDOW,
                               .active = true,
                               .answered_before = true, /* Until a heartbeat shows otherwise. */
                               .granted = peer->granted,
                               .voter = peer->voter,
                               .old_voter = peer->old_voter,
                               .member = peer->member};
}

void raft_welcome(struct raft *r, struct sim_env *env)
{
    for (uint32_t i = 0; i < r->member_count; i++) {
        if (r->peers[i].fresh) {
            reset_peer(r, i);
            sim_observe(env, SIM_NOBODY, &(struct raft_transfer){.place = i});
            struct outgoing out;
            out.size_bytes = 0;
            send_append(r, env, i, 0, &out);
        }
    }
}

bool raft_append_no_op(struct raft *r, struct sim_env *env)
{
    const struct sim_operation no_op = {.function = RAFT_NO_OP};
    const struct raft_entry entry = raft_entry_of(r->term, &no_op);
    return raft_log_append(r, env, &entry);
}

void raft_start_replication(struct raft *r, struct sim_env *env)
{
    for (uint32_t i = 0; i < r->member_count; i++) {
        reset_peer(r, i);
    }
    r->membership.busy = true;
    r->transfer_target = SIM_NOBODY;
    sim_timer_set(env, RAFT_TIMER_HEARTBEAT, r->config.heartbeat_ns);
    /* Entries of older terms commit with the first one of ours (6.4 and 3.6.2). */
    if (r->config.no_op && !raft_append_no_op(r, env)) {
        return;
    }
    r->batched = r->log.last;
    struct outgoing out;
    out.size_bytes = 0;
    for (uint32_t i = 0; i < r->member_count; i++) {
        if (r->peers[i].member) {
            send_append(r, env, i, r->config.max_entries, &out);
        }
    }
}

void raft_on_heartbeat_timer(struct raft *r, struct sim_env *env)
{
    if (raft_has_bug(r, RAFT_R39) && r->vote != r->self) {
        raft_become_follower(r, env, r->term, SIM_NOBODY);
        return;
    }
    sim_timer_set(env, RAFT_TIMER_HEARTBEAT, r->config.heartbeat_ns);
    struct outgoing out;
    out.size_bytes = 0;
    for (uint32_t i = 0; i < r->member_count; i++) {
        struct raft_peer *peer = &r->peers[i];
        if (!peer->member) {
            continue;
        }
        adapt_window(r, env, peer);
        if (raft_has_bug(r, RAFT_R59) && peer->flow == RAFT_FLOW_REPLICATE) {
            peer->next = peer->match + 1;
            stream(r, env, i, &out);
        }
        peer->answered_before = peer->answered;
        peer->answered = false;
        send_append(r, env, i, 0, &out);
    }
}

/* ---- Answers ------------------------------------------------------------------------------ */

/* The commit rule (3.6.2): what a majority holds durably is committed, but an entry of an older
 * term only together with one of our own, for figure 8 of the paper shows it overwritten. */
void raft_advance_commit(struct raft *r, struct sim_env *env)
{
    uint64_t best = r->commit;
    uint64_t beyond = UINT64_MAX; /* The lowest index known to lack a majority. */
    for (uint32_t i = 0; i < r->member_count; i++) {
        const uint64_t index = r->members[i] == r->self ? r->log.durable : r->peers[i].match;
        if (index <= best || index >= beyond) {
            continue;
        }
        struct raft_tally holders = {0};
        for (uint32_t k = 0; k < r->member_count; k++) {
            const uint64_t held = r->members[k] == r->self ? r->log.durable : r->peers[k].match;
            raft_tally_add(&holders, &r->peers[k], held >= index);
        }
        if (raft_tally_won(r, holders)) {
            best = index;
        } else {
            beyond = index;
        }
    }
    if (best > r->commit && (raft_term_at(r, best) == r->term || raft_has_bug(r, RAFT_R01))) {
        raft_commit_to(r, env, best);
    }
}

/* The peer has rejected the prev index `rejected`; the logs may be equal up to `hint`. */
static void back_up(struct raft *r, struct sim_env *env, uint32_t place, uint64_t rejected,
                    uint64_t hint)
{
    struct raft_peer *peer = &r->peers[place];
    if (rejected == 0 || rejected < peer->match || rejected >= peer->next) {
        return; /* A late rejection: that entry has arrived, or was sent again. */
    }
    if (rejected == peer->match && peer->flow == RAFT_FLOW_PROBE && !raft_has_bug(r, RAFT_R61)) {
        peer->match = 0; /* It lacks an entry that it had acknowledged: its disk was lost. */
    }
    const uint64_t equal = sim_min(hint, rejected - 1);
    peer->next = sim_max(equal, peer->match) + 1;
    peer->flow = RAFT_FLOW_PROBE;
    peer->window = NARROW_WINDOW;
    peer->timed = 0;
    if (raft_has_bug(r, RAFT_R27)) {
        peer->match = peer->next - 1;
    }
    struct outgoing out;
    out.size_bytes = 0;
    send_append(r, env, place, message_limit(r, peer), &out);
}

void raft_transfer_check(struct raft *r, struct sim_env *env)
{
    const uint32_t place = raft_place(r, r->transfer_target);
    const struct raft_peer *peer = &r->peers[place];
    const uint64_t held = raft_has_bug(r, RAFT_R33) ? peer->next - 1 : peer->match;
    const bool answers = raft_answers(r, place);
    if (held == r->log.last && (answers || raft_has_bug(r, RAFT_R57))) {
        const struct raft_message message = {.term = r->term, .a = r->log.last};
        r->reads.lease_void = true;
        sim_handed_over(env, r->transfer_target, answers);
        r->transfer_told = true;
        r->leaving_disk = false;
        raft_send(env, r->transfer_target, RAFT_TIMEOUT_NOW, &message);
    }
}

/* The peer holds the log up to `index`, durably. */
static void acknowledged(struct raft *r, struct sim_env *env, uint32_t place, uint64_t index)
{
    struct raft_peer *peer = &r->peers[place];
    const bool progress = index > peer->match;
    if (progress) {
        peer->window += sim_min(index - peer->match, peer->window);
        peer->match = index;
    }
    peer->next = sim_max(peer->next, peer->match + 1);
    if (SIM_LIKELY(peer->next >= r->log.first)) { /* Otherwise it needs the snapshot. */
        peer->snapshot = 0;
        peer->flow = RAFT_FLOW_REPLICATE;
    }
    if (progress) {
        raft_advance_commit(r, env);
    }
    if (SIM_UNLIKELY(r->transfer_target == r->members[place]) && !r->transfer_told) {
        raft_transfer_check(r, env);
    }
    if (peer->next <= r->log.last) {
        struct outgoing out;
        out.size_bytes = 0;
        stream(r, env, place, &out);
    }
    if (SIM_UNLIKELY(peer->catching_up)) {
        raft_install_caught_up(r, env, place);
    }
}

void raft_on_append_reply(struct raft *r, struct sim_env *env, uint32_t from,
                          const struct raft_message *reply)
{
    const uint32_t place = raft_place(r, from);
    if (!raft_hear_peer(r, env, place, reply->term)) {
        return;
    }
    if (SIM_UNLIKELY(!r->peers[place].member)) {
        return; /* It was removed. */
    }
    if (reply->flags & RAFT_FLAG_MATCHED) {
        if (reply->b >= r->peers[place].timed) {
            r->peers[place].timed = 0;
        }
        acknowledged(r, env, place, sim_min(reply->a, r->log.last));
    } else {
        back_up(r, env, place, reply->a, reply->b);
    }
}
