/* Sending the snapshot to a follower that needs entries which are no longer in the log
 * (dissertation 5.3, InstallSnapshot in figure 5.3).
 *
 * The leader sends a chunk at a time and the next one when it hears how much has arrived. Its
 * heartbeats ask for that, without a chunk. Messages are numbered, and answers repeat the number:
 * an answer to a later message that does not count the last chunk shows that it was lost, and only
 * then is it sent again. An answer to the first chunk says how much the follower already had of
 * the same snapshot, from an earlier term or from another leader, and the transfer goes on there.
 *
 * Heartbeats queue behind a chunk on a thin line, and a follower that hears none becomes a
 * candidate. So the first chunk is small. The size doubles with each answer, and is halved when
 * the answer to a chunk comes more than half an election timeout after the answer before it.
 *
 * What the leader sends is what its disk has as record 0. It takes no newer one, and keeps the log
 * after it, while the follower answers and has not been sent the entries that follow, within
 * limits (snapshot.c): else on a slow link each snapshot would be old before it has arrived. Past
 * these limits it compacts its log, but finishes the transfer from a copy (ClickHouse/NuRaft #118).
 */
#include "nodes/raft/protocol/install.h"

#include "nodes/base/grow.h"
#include "nodes/raft/protocol/append.h"
#include "nodes/raft/protocol/role.h"
#include "nodes/raft/protocol/snapshot.h"
#include "nodes/raft/state/message.h"
#include "nodes/raft/state/starvation.h"

#define SMALL_CHUNK_BYTES 256 /* 20 ms at 100 kbit/s. */

/* ---- The follower ----------------------------------------------------------------------- */

/* The snapshot is complete: check it, and write it. */
static void complete(struct raft *r, struct sim_env *env)
{
    struct raft_snapshot *s = &r->snapshot;
    if (!raft_snapshot_accept(r, env)) {
        s->incoming = 0; /* Corrupted in transit: start again. */
        s->size_bytes = 0;
    }
    sim_release(env, s->bytes);
    s->bytes = NULL;
    s->capacity_bytes = 0;
}

static void receive_chunk(struct raft *r, struct sim_env *env, const struct raft_message *chunk)
{
    struct raft_snapshot *s = &r->snapshot;
    if (s->incoming != chunk->a || s->incoming_term != chunk->b) {
        s->incoming = chunk->a;
        s->incoming_term = chunk->b;
        s->size_bytes = 0;
    }
    const bool last = chunk->flags & RAFT_FLAG_LAST;
    if (chunk->c != s->size_bytes || chunk->entries_bytes > INT32_MAX - s->size_bytes ||
        (last && s->written != 0)) {
        return; /* Not the next chunk, or the disk is busy: it will come again. */
    }
    const uint32_t end = s->size_bytes + chunk->entries_bytes;
    if (end > 0 && !node_grow(env, &s->bytes, &s->capacity_bytes, end - 1, 1)) {
        return;
    }
    if (chunk->entries_bytes > 0) {
        memcpy(s->bytes + s->size_bytes, chunk->entries, chunk->entries_bytes);
        s->size_bytes += chunk->entries_bytes;
    }
    if (last) {
        complete(r, env);
    }
}

void raft_on_install_snapshot(struct raft *r, struct sim_env *env, uint32_t from,
                              const struct raft_message *chunk)
{
    struct raft_message reply = {
        .flags = chunk->flags & ~(uint32_t)RAFT_FLAG_LAST, .term = r->term, .a = chunk->a};
    if (chunk->term < r->term) {
        raft_send(env, from, RAFT_INSTALL_SNAPSHOT_REPLY, &reply);
        return;
    }
    if (!raft_hear_leader(r, env, from, chunk->term)) {
        return;
    }
    if (chunk->a <= r->commit && !raft_has_bug(r, RAFT_R22)) {
        /* We have all of that, unless a lost disk let two leaders commit different entries. An
         * answer would then start the same exchange again at once. */
        if (raft_matches(r, chunk->a, chunk->b) || raft_has_bug(r, RAFT_R20)) {
            raft_verify_to(r, chunk->a);
        }
        return;
    }
    if (!raft_snapshot_installing(r)) {
        receive_chunk(r, env, chunk);
    }
    if (!r->halted) {
        reply.term = r->term;
        reply.b = r->snapshot.incoming == chunk->a ? r->snapshot.size_bytes : 0;
        raft_send(env, from, RAFT_INSTALL_SNAPSHOT_REPLY, &reply);
    }
}

/* ---- The leader ------------------------------------------------------------------------- */

/* Send at most `most_bytes` of the snapshot; 0: only ask how much has arrived. */
static void send_bytes(struct raft *r, struct sim_env *env, uint32_t place, uint32_t most_bytes)
{
    struct raft_peer *peer = &r->peers[place];
    if (peer->snapshot <= peer->match) {
        raft_snapshot_unpin(peer, env);
    }
    uint32_t size_bytes = peer->pinned_bytes;
    const uint8_t *record =
        peer->pinned ? peer->pinned : sim_disk_read(env, RAFT_FILE_SNAPSHOT, 0, &size_bytes);
    assert(record); /* It covers the entries that the log lacks. */
    peer->flow = RAFT_FLOW_SNAPSHOT;
    if (peer->snapshot != sim_get64(record) || peer->offset_bytes > size_bytes) {
        peer->snapshot = sim_get64(record);
        peer->offset_bytes = 0;
    }
    const uint32_t left_bytes = size_bytes - peer->offset_bytes;
    if (left_bytes == 0 && most_bytes > 0) {
        return; /* All of it has arrived, and is being written. */
    }
    const bool last = left_bytes <= most_bytes && most_bytes > 0;
    peer->install_count++;
    const struct raft_message chunk = {.flags = peer->install_count << RAFT_NUMBER_SHIFT |
                                                (last ? RAFT_FLAG_LAST : 0),
                                       .term = r->term,
                                       .a = peer->snapshot,
                                       .b = sim_get64(record + 8),
                                       .c = peer->offset_bytes,
                                       .entries = record + peer->offset_bytes,
                                       .entries_bytes = last ? left_bytes : most_bytes};
    raft_send_chunk(env, r->members[place], &chunk);
}

/* The size of the next chunk. `silent_ns` is the time between the last two answers. */
static uint32_t next_chunk_bytes(const struct raft *r, uint32_t chunk_bytes, uint64_t silent_ns)
{
    const bool late = silent_ns > r->config.election_low_ns / 2;
    return (uint32_t)sim_max(late ? chunk_bytes / 2 : 2 * chunk_bytes, SMALL_CHUNK_BYTES);
}

void raft_install_send(struct raft *r, struct sim_env *env, uint32_t place)
{
    struct raft_peer *peer = &r->peers[place];
    peer->catching_up = true;
    peer->catch_up_ns = sim_monotonic_ns(env);
    if (peer->chunk_bytes == 0) {
        peer->chunk_bytes = SMALL_CHUNK_BYTES;
    }
    peer->chunk_bytes = (uint32_t)sim_min(peer->chunk_bytes, r->config.snapshot_chunk_bytes);
    send_bytes(r, env, place, peer->chunk_bytes);
    peer->chunk_number = peer->install_count;
}

void raft_install_ask(struct raft *r, struct sim_env *env, uint32_t place)
{
    send_bytes(r, env, place, 0);
}

void raft_on_install_reply(struct raft *r, struct sim_env *env, uint32_t from,
                           const struct raft_message *reply)
{
    const uint32_t place = raft_place(r, from);
    if (!raft_hear_peer(r, env, place, reply->term)) {
        return;
    }
    struct raft_peer *peer = &r->peers[place];
    const uint64_t silent_ns = sim_monotonic_ns(env) - peer->catch_up_ns;
    peer->catch_up_ns += silent_ns;
    /* The answer may be about an older snapshot. The next one must not be, so keep this one. */
    peer->catching_up |= peer->flow == RAFT_FLOW_SNAPSHOT;
    sim_observe(env, SIM_NOBODY,
                &(struct raft_transfer){place, r->term, peer->snapshot, peer->match,
                                        r->config.election_high_ns});
    const bool lost = reply->flags >> RAFT_NUMBER_SHIFT > peer->chunk_number;
    if (peer->snapshot != 0 && peer->snapshot == reply->a && reply->b <= UINT32_MAX &&
        (reply->b > peer->offset_bytes || lost)) {
        peer->offset_bytes = (uint32_t)reply->b;
        if (!lost) {
            peer->chunk_bytes = next_chunk_bytes(r, peer->chunk_bytes, silent_ns);
        }
        raft_install_send(r, env, place);
    }
}

void raft_install_caught_up(struct raft *r, struct sim_env *env, uint32_t place)
{
    struct raft_peer *peer = &r->peers[place];
    peer->catching_up = peer->next <= r->commit;
    peer->catch_up_ns = sim_monotonic_ns(env);
}
