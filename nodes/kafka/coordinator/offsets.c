/* The committed offsets of groups. An offset that is committed in a transaction takes effect with
 * the transaction's marker; until then OffsetFetch does not answer for its partition (KIP-447). */
#include "nodes/kafka/common/observation.h"
#include "nodes/kafka/coordinator/groups.h"

/* ---- Replay -------------------------------------------------------------------------------- */

static void set_offset(const struct kafka_context *x, struct kafka_group *g, uint32_t partition,
                       int64_t offset, int64_t producer)
{
    uint32_t i = 0;
    while (i < g->offset_count &&
           (g->offsets[i].partition != partition || g->offsets[i].producer != producer)) {
        i++;
    }
    if (!KAFKA_GROW(x->env, g->offsets, g->offset_capacity, i)) {
        return;
    }
    g->offset_count += i == g->offset_count;
    g->offsets[i] =
        (struct kafka_committed_offset){partition, offset, producer, sim_monotonic_ns(x->env)};
    if (producer < 0 && offset >= 0 && partition < x->b->image.partition_count) {
        sim_observe(x->env, SIM_NOBODY,
                    &(struct kafka_observation){.what = KAFKA_SAW_COMMIT,
                                                .group = g->id,
                                                .partition = partition,
                                                .offset = offset});
    }
}

void kafka_offsets_replay(const struct kafka_context *x, struct kafka_group *g,
                          struct node_in *offsets, int64_t producer)
{
    while (node_left(offsets) >= KAFKA_OFFSET_BYTES && !offsets->bad) {
        const uint32_t partition = (uint32_t)kafka_take32(offsets);
        set_offset(x, g, partition, kafka_take64(offsets), producer);
    }
}

void kafka_offsets_end_transaction(const struct kafka_context *x, int64_t producer, bool commit)
{
    for (uint32_t k = 0; k < x->journal->group_count; k++) {
        struct kafka_group *g = &x->journal->groups[k];
        for (uint32_t i = g->offset_count; i-- > 0;) {
            const struct kafka_committed_offset pending = g->offsets[i];
            if (pending.producer != producer) {
                continue;
            }
            g->offsets[i] = g->offsets[--g->offset_count];
            if (commit) {
                set_offset(x, g, pending.partition, pending.offset, -1);
            }
        }
    }
}

/* ---- Requests ------------------------------------------------------------------------------ */

static struct kafka_out new_record(const struct kafka_context *x, const struct kafka_group *g,
                                   uint32_t more_bytes)
{
    struct kafka_out record = kafka_message_new(x->env, 12 + more_bytes);
    kafka_put32(&record, KAFKA_OFFSETS_RECORD);
    kafka_put64(&record, (int64_t)g->id);
    return record;
}

/* Only a current member may commit, because the partitions of any other may have a new owner. */
static int check_member(const struct kafka_group *g, const struct kafka_keyed *member,
                        bool in_transaction)
{
    const struct kafka_group_member *m = kafka_group_member(g, member->id);
    if (!m) {
        return kafka_group_unknown(g, member->id, 0);
    }
    if (member->epoch != (g->reconciles ? m->epoch : g->generation)) {
        return g->reconciles && !in_transaction ? KAFKA_STALE_MEMBER_EPOCH
                                                : KAFKA_ILLEGAL_GENERATION;
    }
    return g->state == KAFKA_GROUP_COMPLETING && !in_transaction ? KAFKA_REBALANCE_IN_PROGRESS
                                                                 : KAFKA_NONE;
}

int kafka_offsets_commit(const struct kafka_context *x, struct kafka_group *g,
                         struct kafka_call *call)
{
    const bool in_transaction = call->caller.message == KAFKA_TXN_OFFSET_COMMIT;
    struct kafka_keyed producer = {0};
    int error = check_member(g, &call->keyed, in_transaction);
    if (in_transaction) {
        producer = kafka_take_keyed(&call->in);
        const struct kafka_sequence *known =
            kafka_sequence_of(&kafka_journal_replica(x)->log.producers, x->env, producer.id);
        if (known && producer.epoch < known->epoch) {
            error = KAFKA_INVALID_PRODUCER_EPOCH;
        } else if (kafka_has_bug(x->b->bugs, KAFKA_M72_ZOMBIE_COMMITS_OFFSETS)) {
            error = KAFKA_NONE;
        }
    }
    if (error) {
        return error;
    }
    if (!in_transaction && !g->reconciles) { /* It counts as a heartbeat (OffsetMetadataManager). */
        kafka_group_member(g, call->keyed.id)->heard_ns = sim_monotonic_ns(x->env);
    }
    struct kafka_out record = new_record(x, g, node_left(&call->in));
    kafka_put_bytes(&record, call->in.at, node_left(&call->in));
    if (!kafka_journal_append(x, &record, in_transaction ? &producer : NULL)) {
        return KAFKA_COORDINATOR_NOT_AVAILABLE;
    }
    kafka_reply_committed(x, &call->caller, NULL);
    return KAFKA_NONE;
}

int kafka_offsets_fetch(const struct kafka_context *x, struct kafka_group *g,
                        struct kafka_call *call)
{
    const struct kafka_topic_list topics = kafka_take_topics(&call->in);
    const struct kafka_partitions wanted = kafka_take_partitions(&call->in);
    struct kafka_out out = kafka_message_new(x->env, g->offset_count * KAFKA_OFFSET_BYTES);
    int error = KAFKA_NONE;
    for (uint32_t i = 0; i < g->offset_count; i++) {
        const struct kafka_committed_offset *o = &g->offsets[i];
        if (!kafka_partitions_has(&wanted, kafka_index_of(&topics, o->partition))) {
            continue;
        }
        if (o->producer < 0) {
            kafka_put32(&out, (int32_t)o->partition);
            kafka_put64(&out, o->offset);
        } else if (!kafka_has_bug(x->b->bugs, KAFKA_M73_UNSTABLE_OFFSETS)) {
            error = KAFKA_UNSTABLE_OFFSET_COMMIT;
        }
    }
    kafka_reply(x, &call->caller, error, &out);
    sim_release(x->env, out.bytes);
    return KAFKA_NONE;
}

/* ---- Retention ----------------------------------------------------------------------------- */

/* Does a member subscribe to the partition's topic, or an open transaction have an offset for it?
 */
static bool is_in_use(const struct kafka_context *x, const struct kafka_group *g,
                      uint32_t partition)
{
    for (uint32_t i = 0; i < g->count; i++) {
        const struct kafka_group_member *m = &g->members[i];
        if (kafka_index_of(&m->subscription.topics, partition) != KAFKA_NO_INDEX ||
            kafka_member_is_outdated(x, m)) {
            return true;
        }
    }
    for (uint32_t i = 0; i < g->offset_count; i++) {
        if (g->offsets[i].partition == partition && g->offsets[i].producer >= 0) {
            return true;
        }
    }
    return false;
}

/* An unused offset expires offsets.retention.minutes after its commit. Only in an empty classic
 * group does the time count from when the last member left (KIP-211). */
static void expire(const struct kafka_context *x, struct kafka_group *g,
                   struct kafka_committed_offset o)
{
    const uint64_t minutes = (uint64_t)sim_setting(x->env, KAFKA_SET_OFFSETS_RETENTION);
    const bool empty = g->state == KAFKA_GROUP_EMPTY;
    const uint64_t since_ns = empty && !g->reconciles ? g->since_ns : o.committed_ns;
    if ((sim_monotonic_ns(x->env) - since_ns) / (60 * SIM_S) < minutes) {
        return;
    }
    const bool by_topic = g->state == KAFKA_GROUP_STABLE &&
                          kafka_has_rule(x->b->rules, KAFKA_RULE_UNSUBSCRIBED_EXPIRY);
    const bool unused = (empty || by_topic) && !is_in_use(x, g, o.partition);
    const bool mistaken = g->state == KAFKA_GROUP_PREPARING &&
                          kafka_has_bug(x->b->bugs, KAFKA_M58_OFFSETS_EXPIRE_ACTIVE);
    if (!unused && !mistaken) {
        return;
    }
    struct kafka_out record = new_record(x, g, KAFKA_OFFSET_BYTES);
    kafka_put32(&record, (int32_t)o.partition);
    kafka_put64(&record, -1);
    if (kafka_journal_append(x, &record, NULL) && unused) {
        sim_observe(x->env, SIM_NOBODY,
                    &(struct kafka_observation){
                        .what = KAFKA_SAW_EXPIRY, .group = g->id, .partition = o.partition});
    }
}

void kafka_offsets_tick(const struct kafka_context *x, struct kafka_group *g)
{
    while (kafka_coordinator_due(x->b, x->env, g->expiry_ns)) {
        g->expiry_ns = sim_monotonic_ns(x->env) + kafka_ms(x->env, KAFKA_SET_OFFSETS_INTERVAL);
        for (uint32_t i = 0; i < g->offset_count; i++) {
            if (g->offsets[i].producer < 0 && g->offsets[i].offset >= 0) {
                expire(x, g, g->offsets[i]);
            }
        }
    }
}
