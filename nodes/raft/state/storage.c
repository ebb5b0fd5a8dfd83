/* The hard state, and stopping safely.
 *
 * The hard state is (term, vote) in a single record, so that a crash cannot separate them, and in
 * two copies, so that a crash during a write leaves the other copy whole:
 *
 *     0       8          16        24
 *     | term  | vote + 1 | promise | seal |
 *
 * The first is written to position 1, then the other to 0, which is the one that others see.
 * `promise` is for how many ns after a boot the node must go on voting for no other leader.
 *
 * Both are covered by the same sync, so either copy alone is at least as new as what was last
 * promised, and recovery takes the newer one of those that are whole. */
#include "nodes/raft/state/storage.h"

#define HARD_BYTES 32
#define HARD_SALT UINT64_C(0x6861726473746174)
#define SEAL_BYTE UINT64_C(0xa5)

/* ---- Records ---------------------------------------------------------------------------- */

static uint64_t seal_of(const uint8_t *record, uint32_t size_bytes, uint64_t salt)
{
    const uint64_t h = sim_hash_bytes(record, size_bytes - 8);
    return sim_mix64(h ^ salt) >> 8 | SEAL_BYTE << 56;
}

void raft_record_seal(uint8_t *record, uint32_t size_bytes, uint64_t salt)
{
    sim_put64(record + size_bytes - 8, seal_of(record, size_bytes, salt));
}

enum raft_record raft_record_check(const uint8_t *record, uint32_t found_bytes, uint32_t size_bytes,
                                   uint64_t salt)
{
    /* A write cut short leaves zeros where its end should be; a flipped bit cannot make the
     * last byte 0. */
    if (!record || found_bytes < size_bytes || record[size_bytes - 1] == 0) {
        return RAFT_RECORD_LOST;
    }
    return sim_get64(record + size_bytes - 8) == seal_of(record, size_bytes, salt)
               ? RAFT_RECORD_GOOD
               : RAFT_RECORD_ROTTEN;
}

/* ---- Hard state ------------------------------------------------------------------------- */

void raft_hard_changed(struct raft *r)
{
    r->hard_version++;
}

/* How long a voter must wait after a boot: covers the current promise, and any other that may be
 * given before the next write. */
static uint64_t longest_promise_ns(const struct raft *r, const struct sim_env *env)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    const uint64_t open_ns = r->promise_end_ns > now_ns ? r->promise_end_ns - now_ns : 0;
    const uint64_t next_ns = r->config.read_mode == RAFT_READ_LEASE ? r->config.election_low_ns : 0;
    return open_ns > next_ns ? open_ns : next_ns;
}

void raft_hard_write(struct raft *r, struct sim_env *env)
{
    if (r->halted) {
        return;
    }
    r->hard_written = r->hard_version;
    r->dirty = true;
    /* The vote is written after its term, not together with it. */
    r->vote_owed = raft_has_bug(r, RAFT_R06) && !r->vote_owed && r->vote != SIM_NOBODY;

    const uint32_t vote = raft_has_bug(r, RAFT_R05) || r->vote_owed ? SIM_NOBODY : r->vote;
    const struct sim_label label = {r->term, vote == SIM_NOBODY ? 0 : (uint64_t)vote + 1};
    const uint64_t promise_ns = longest_promise_ns(r, env);
    r->promise_version = promise_ns > r->promise_ns ? r->hard_version : r->promise_version;
    r->promise_ns = promise_ns;
    uint8_t record[HARD_BYTES];
    sim_put64(record, label.a);
    sim_put64(record + 8, label.b);
    sim_put64(record + 16, promise_ns);
    raft_record_seal(record, HARD_BYTES, HARD_SALT);
    /* A file begins at its first write: that one must go to position 0. So must a repair of that
     * copy, or a second crash could tear the only whole one. */
    uint32_t found_bytes = 0;
    const uint8_t *found = sim_disk_read(env, RAFT_FILE_HARD, 0, &found_bytes);
    const bool first =
        raft_record_check(found, found_bytes, HARD_BYTES, HARD_SALT) != RAFT_RECORD_GOOD;
    for (uint64_t i = 0; i < 2; i++) {
        const uint64_t position = first ? i : 1 - i;
        if (sim_disk_write(env, RAFT_FILE_HARD, position, record, HARD_BYTES, label) != SIM_OK) {
            raft_halt(r, env);
            return;
        }
    }
}

static enum raft_record read_hard(struct raft *r, struct sim_env *env, uint64_t position,
                                  uint8_t copy[HARD_BYTES])
{
    uint32_t size_bytes = 0;
    const uint8_t *record = sim_disk_read(env, RAFT_FILE_HARD, position, &size_bytes);
    const enum raft_record state = raft_record_check(record, size_bytes, HARD_BYTES, HARD_SALT);
    if (state == RAFT_RECORD_GOOD) {
        memcpy(copy, record, HARD_BYTES);
        const uint64_t term = sim_get64(record);
        const uint64_t vote = sim_get64(record + 8);
        /* Within a term, a vote only changes from none to a node. */
        if (term > r->term || (term == r->term && vote != 0)) {
            r->term = term;
            r->vote = vote == 0 ? SIM_NOBODY : (uint32_t)(vote - 1);
        }
        r->promise_ns = sim_max(r->promise_ns, sim_get64(record + 16));
    }
    return state;
}

bool raft_hard_recover(struct raft *r, struct sim_env *env)
{
    r->vote = SIM_NOBODY;
    uint8_t copies[2][HARD_BYTES] = {0};
    const enum raft_record first = read_hard(r, env, 0, copies[0]);
    const enum raft_record second = read_hard(r, env, 1, copies[1]);
    r->promise_end_ns = sim_add_sat(sim_monotonic_ns(env), r->promise_ns);
    /* A crash may keep the write of only one copy. A vote must not rest on that copy alone, because
     * the next write can tear it. */
    if (first == RAFT_RECORD_GOOD && second == RAFT_RECORD_GOOD &&
        memcmp(copies[0], copies[1], HARD_BYTES) == 0) {
        return true;
    }
    /* Both are lost: the first write never became durable, so nothing was ever promised. In any
     * other case without a good copy, the node may have voted, and must not vote again. */
    if (first == RAFT_RECORD_LOST && second == RAFT_RECORD_LOST) {
        return true;
    }
    if (first != RAFT_RECORD_GOOD && second != RAFT_RECORD_GOOD) {
        return false;
    }
    raft_hard_changed(r); /* Repair the other copy. */
    return true;
}

/* ---- Halting ---------------------------------------------------------------------------- */

/* Stop, and send nothing more. After a failed write or sync a node cannot know what its disk holds
 * (Rebello et al., "Can Applications Recover from fsync Failures?", ATC '20): entries that it
 * believes durable may be gone after a restart, and entries that it believes lost may come back.
 * The group tolerates a silent node, but not one that makes false claims. A restart reads the
 * actual contents, and ends this state. */
void raft_halt(struct raft *r, struct sim_env *env)
{
    if (r->halted) {
        return;
    }
    r->halted = true;
    r->due = 0;
    r->role = SIM_ROLE_FOLLOWER;
    r->leader = SIM_NOBODY;
    r->pre_candidate = false;
    sim_timer_cancel(env, RAFT_TIMER_ELECTION);
    sim_timer_cancel(env, RAFT_TIMER_HEARTBEAT);
    sim_timer_cancel(env, RAFT_TIMER_TRANSFER);
    sim_publish(env, RAFT_FACT_ROLE, 0);
    sim_publish(env, RAFT_FACT_LEADER, -1);
    sim_publish(env, RAFT_FACT_HEALTH, 1);
}
