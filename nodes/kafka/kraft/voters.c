/* Dynamic quorums (KIP-853). The voters are a record of the log, and count from its append on. The
 * leader changes one voter at a time, so that every old majority overlaps every new one.
 *
 * A voter is a node id together with the id of its disk. A controller whose disk was replaced has
 * forgotten its votes and its log, so it only observes until it is removed and added again.
 *
 *     VotersRecord   type 4 | 0 4 | places 4 | directory 4 for each place
 */
#include "nodes/kafka/kraft/quorum_internal.h"

#define ADD_TIMEOUT_NS (30 * SIM_S) /* The admin client's request.timeout.ms. */

bool kafka_voters_contain(const struct kafka_voters *voters, uint32_t place, uint32_t directory)
{
    return (voters->places >> place & 1) &&
           (voters->directories[place] == 0 || voters->directories[place] == directory);
}

bool kafka_voters_apply(struct kafka_voters *voters, const struct kafka_metalog_record *record)
{
    struct node_in in = node_in(record->bytes, record->size_bytes);
    if (kafka_take32(&in) != KAFKA_RECORD_VOTERS) {
        return false;
    }
    (void)kafka_take32(&in);
    *voters =
        (struct kafka_voters){.places = (uint32_t)kafka_take32(&in), .offset = record->offset};
    for (kafka_set left = voters->places; left; left &= left - 1) {
        voters->directories[__builtin_ctzll(left)] = (uint32_t)kafka_take32(&in);
    }
    return true;
}

void kafka_voters_reload(struct kafka_quorum *q, struct sim_env *env)
{
    const uint32_t initial = q->config.initial_voters;
    const uint32_t count =
        initial > 0 && initial < sim_group_size(env) ? initial : sim_group_size(env);
    q->voters = (struct kafka_voters){.places = (UINT64_C(1) << count) - 1, .offset = -1};
    if (!q->config.dynamic) {
        return;
    }
    struct kafka_metalog_record record;
    for (int64_t offset = q->log.end; offset-- > q->log.start.offset;) {
        record = kafka_metalog_read(&q->log, env, offset);
        if (kafka_voters_apply(&q->voters, &record)) {
            return;
        }
    }
    for (struct node_in in = kafka_snapshot_records(&q->log, env);
         kafka_metalog_record_take(&in, &record);) {
        (void)kafka_voters_apply(&q->voters, &record);
    }
}

/* ---- Changes ------------------------------------------------------------------------------- */

static void append(struct kafka_quorum *q, struct sim_env *env, const struct kafka_voters *voters)
{
    struct kafka_out out = KAFKA_OUT(12 + 4 * KAFKA_CONTROLLERS_MAX);
    kafka_put32(&out, KAFKA_RECORD_VOTERS);
    kafka_put32(&out, 0);
    kafka_put32(&out, (int32_t)voters->places);
    for (kafka_set left = voters->places; left; left &= left - 1) {
        const uint32_t place = (uint32_t)__builtin_ctzll(left);
        kafka_put32(&out, (int32_t)(place == q->self ? q->directory : voters->directories[place]));
    }
    (void)kafka_quorum_append(q, env, out.bytes, out.size);
    kafka_quorum_watch_majority(q, env);
}

/* Until a leader has committed in its own epoch, a change of an earlier leader may still win. */
static bool is_settled(const struct kafka_quorum *q)
{
    return q->hw > q->epoch_start && q->hw > q->voters.offset;
}

static enum kafka_error may_change(const struct kafka_quorum *q, struct sim_env *env,
                                   uint32_t place)
{
    if (place >= sim_group_size(env)) {
        return KAFKA_INVALID_REQUEST;
    }
    if (q->role != KAFKA_QUORUM_LEADER) {
        return KAFKA_NOT_LEADER_OR_FOLLOWER;
    }
    if (!q->config.dynamic) {
        return KAFKA_UNSUPPORTED_VERSION;
    }
    return is_settled(q) && sim_monotonic_ns(env) >= q->adding_until_ns ? KAFKA_NONE
                                                                        : KAFKA_REQUEST_TIMED_OUT;
}

enum kafka_error kafka_voters_add(struct kafka_quorum *q, struct sim_env *env, uint32_t place)
{
    const enum kafka_error error = may_change(q, env, place);
    if (error || quorum_has_voter(q, place)) {
        return error ? error : KAFKA_DUPLICATE_VOTER;
    }
    q->adding = place;
    q->adding_until_ns = sim_monotonic_ns(env) + ADD_TIMEOUT_NS;
    return KAFKA_NONE;
}

enum kafka_error kafka_voters_remove(struct kafka_quorum *q, struct sim_env *env, uint32_t place)
{
    const enum kafka_error error = may_change(q, env, place);
    if (error || !quorum_has_voter(q, place) || kafka_set_size(q->voters.places) == 1) {
        return error ? error : KAFKA_VOTER_NOT_FOUND;
    }
    struct kafka_voters voters = q->voters;
    voters.places &= ~kafka_bit((int32_t)place);
    append(q, env, &voters);
    return KAFKA_NONE;
}

/* Kafka is told the disks of the initial voters when they are formatted. Here the leader records
 * each when its voter first catches up. */
void kafka_voters_fetched(struct kafka_quorum *q, struct sim_env *env,
                          const struct kafka_metadata_fetch *fetch)
{
    const uint32_t place = (uint32_t)fetch->replica;
    const bool joins = place == q->adding && sim_monotonic_ns(env) < q->adding_until_ns;
    const bool is_unnamed = quorum_has_voter(q, place) && q->voters.directories[place] == 0;
    if (q->config.dynamic && (joins || is_unnamed) && is_settled(q) && fetch->offset >= q->hw) {
        struct kafka_voters voters = q->voters;
        voters.places |= kafka_bit(fetch->replica);
        voters.directories[place] = fetch->directory;
        q->peers[place] = (struct kafka_quorum_peer){fetch->offset, sim_monotonic_ns(env)};
        q->adding_until_ns = joins ? 0 : q->adding_until_ns;
        append(q, env, &voters);
    }
}
