/* Instances: their table, their conflicts, and their encoding. */
#include "nodes/epaxos/epaxos.h"

/* A row of `conflicts` is a key and two summaries: of all its commands, and of those that write.
 * A summary is the largest seq, then the highest instance of each replica. */
#define SUMMARY_WORDS (1 + STORE_NODES_MAX)
enum { ROW_ALL = 1, ROW_WRITES = ROW_ALL + SUMMARY_WORDS, ROW_WORDS = ROW_WRITES + SUMMARY_WORDS };

void epaxos_conflicts_init(struct epaxos *e)
{
    e->conflicts.row_words = ROW_WORDS;
}

static void epaxos_postpone_recovery(struct epaxos *e, struct epaxos_instance *instance)
{
    instance->recovers_at_ns =
        sim_monotonic_ns(e->store.env) + store_duration_ns(&e->store, EPAXOS_RECOVERY_TIMEOUT);
}

bool epaxos_extend(struct epaxos *e, uint32_t owner, uint64_t number)
{
    while (e->highest[owner] < number) {
        struct epaxos_instance **link =
            store_reserve(&e->store, &e->instances[owner], e->highest[owner] + 1, sizeof *link);
        struct epaxos_instance *instance = link ? sim_alloc(e->store.env, sizeof *instance) : NULL;
        if (!instance) {
            return false;
        }
        *link = instance;
        instance->owner = owner;
        instance->number = ++e->highest[owner];
        epaxos_postpone_recovery(e, instance);
    }
    return true;
}

bool epaxos_add_conflicts(struct epaxos *e, const struct epaxos_instance *instance,
                          struct epaxos_value *value)
{
    const uint64_t *row = kv_table_find(&e->conflicts, value->operation.key);
    if (!row) {
        return false;
    }
    const uint64_t *summary =
        row + (sim_function_reads(value->operation.function) ? ROW_WRITES : ROW_ALL);
    bool changed = summary[0] >= value->seq;
    value->seq = sim_max(value->seq, summary[0] + 1);
    for (uint32_t i = 0; i < e->store.size; i++) {
        /* The command leader has already ordered its own commands. */
        if (summary[1 + i] > value->deps[i] && (i != instance->owner || i == e->store.self)) {
            value->deps[i] = summary[1 + i];
            changed = true;
        }
    }
    return changed;
}

static void summarise(uint64_t *summary, const struct epaxos_instance *instance)
{
    summary[0] = sim_max(summary[0], instance->vote.value.seq);
    summary[1 + instance->owner] = sim_max(summary[1 + instance->owner], instance->number);
}

static void note_commit(struct epaxos *e, const struct epaxos_instance *instance)
{
    const uint32_t owner = instance->owner;
    const struct epaxos_value *value = &instance->vote.value;
    uint64_t digest = sim_mix64(store_digest(&value->operation) ^ value->seq);
    for (uint32_t i = 0; i < e->store.size; i++) {
        digest = sim_mix64(digest ^ value->deps[i]);
        /* Unknown dependencies must exist to be recovered. */
        (void)epaxos_extend(e, i, value->deps[i]);
    }
    while (e->committed[owner] < e->highest[owner] &&
           epaxos_at(e, owner, e->committed[owner] + 1)->vote.status == EPAXOS_COMMITTED) {
        e->committed[owner]++;
    }
    sim_tell(e->store.env, EPAXOS_TELL_DECIDED, (uint64_t[]){owner, instance->number, digest}, 3);
}

void epaxos_record(struct epaxos *e, struct epaxos_instance *instance,
                   const struct epaxos_vote *vote)
{
    instance->vote = *vote;
    instance->round.awaits = 0;
    epaxos_postpone_recovery(e, instance);
    const struct sim_operation *operation = &vote->value.operation;
    uint64_t *row =
        operation->sequence != 0 ? kv_table_put(&e->conflicts, e->store.env, operation->key) : NULL;
    if (row) {
        summarise(row + ROW_ALL, instance);
        if (!sim_function_reads(operation->function)) {
            summarise(row + ROW_WRITES, instance);
        }
    }
    if (vote->status == EPAXOS_COMMITTED) {
        note_commit(e, instance);
    }
    epaxos_compose(e, 0, instance, vote);
    store_append(&e->store);
}

void epaxos_compose(struct epaxos *e, uint32_t kind, const struct epaxos_instance *instance,
                    const struct epaxos_vote *vote)
{
    struct store *s = &e->store;
    STORE_PACKET(s, kind, instance->owner, instance->number, vote->promised, vote->accepted,
                 vote->status, vote->fast_quorum, vote->value.seq);
    store_put_words(s, vote->value.deps, s->size);
    store_put_operation(s, &vote->value.operation);
}

bool epaxos_decode(struct epaxos *e, struct store_packet *packet, struct epaxos_message *m)
{
    const uint32_t owner = (uint32_t)store_take(packet);
    const uint64_t number = store_take(packet);
    if (owner >= e->store.size || number == 0 || !epaxos_extend(e, owner, number)) {
        return false;
    }
    *m = (struct epaxos_message){.from = packet->from, .instance = epaxos_at(e, owner, number)};
    m->vote.promised = store_take(packet);
    m->vote.accepted = store_take(packet);
    m->vote.status = (uint32_t)store_take(packet);
    m->vote.fast_quorum = (uint32_t)store_take(packet);
    m->vote.value.seq = store_take(packet);
    store_take_words(packet, m->vote.value.deps, e->store.size);
    m->vote.value.operation = store_take_operation(packet);
    return true;
}

/* ---- What checks see ---- */

static bool view_log(const void *state, uint32_t owner, struct sim_log_view *view)
{
    const struct epaxos *e = state;
    *view = (struct sim_log_view){.leader = SIM_NOBODY,
                                  .first = 1,
                                  .end = e->highest[owner] + 1,
                                  .commit = e->committed[owner] + 1};
    return true;
}

static bool read_entry(const void *state, struct sim_env *env, uint32_t owner, uint64_t number,
                       struct sim_entry_id *entry)
{
    const struct epaxos_value *value = &epaxos_at(state, owner, number)->vote.value;
    *entry = (struct sim_entry_id){.digest = store_digest(&value->operation)};
    return true;
}

const struct sim_logs epaxos_logs = {"log", store_log_per_node, view_log, read_entry};
