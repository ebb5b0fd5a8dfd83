#include "nodes/kafka/coordinator/groups.h"
#include "nodes/kafka/coordinator/transactions.h"

struct kafka_deferred {
    struct kafka_caller caller;
    struct kafka_out bytes; /* Owned. */
    uint32_t partition;
    int64_t required; /* High watermark. */
    uint64_t deadline_ns;
};

static struct kafka_journal *find_journal(struct kafka_coordinator *c, uint32_t partition)
{
    for (uint32_t i = 0; i < c->journal_count; i++) {
        if (c->journals[i].partition == partition) {
            return &c->journals[i];
        }
    }
    return NULL;
}

/* ---- Time ---------------------------------------------------------------------------------- */

static void wake_at(struct kafka_broker *b, struct sim_env *env, uint64_t due_ns)
{
    struct kafka_coordinator *c = &b->coordinator;
    if (due_ns != SIM_NEVER && (!c->timer_set || due_ns < c->due_ns)) {
        c->timer_set = true;
        c->due_ns = due_ns;
        sim_timer_set(env, b->timers + KAFKA_TIMER_COORDINATOR, due_ns - sim_monotonic_ns(env));
    }
}

bool kafka_coordinator_due(struct kafka_broker *b, struct sim_env *env, uint64_t due_ns)
{
    const bool due = due_ns <= sim_monotonic_ns(env);
    if (!due) {
        wake_at(b, env, due_ns);
    }
    return due;
}

/* ---- Answers ------------------------------------------------------------------------------- */

void kafka_coordinator_send(struct kafka_broker *b, struct sim_env *env, uint32_t node,
                            uint32_t message, struct kafka_out *out)
{
    struct kafka_coordinator *c = &b->coordinator;
    if (node != sim_self(env)) {
        kafka_send_and_release(env, node, message, out);
    } else if (out->bytes && KAFKA_GROW(env, c->own, c->own_capacity, c->own_count)) {
        /* A direct call would change the arrays that the caller is going through. */
        c->own[c->own_count++] = (struct kafka_deferred){.caller.message = message, .bytes = *out};
        wake_at(b, env, sim_monotonic_ns(env));
    }
}

void kafka_reply(const struct kafka_context *x, const struct kafka_caller *caller, int error,
                 const struct kafka_out *more)
{
    struct kafka_out out = kafka_message_new(x->env, 8 + (more ? more->size : 0));
    kafka_put32(&out, caller->number);
    kafka_put32(&out, error);
    if (more && !error) {
        kafka_put_bytes(&out, more->bytes, more->size);
    }
    kafka_coordinator_send(x->b, x->env, caller->node, caller->message + 1, &out);
    if (kafka_awaits_journal(caller->message)) {
        kafka_answered(x->b, x->env, caller->node, caller->message, caller->number);
    }
}

void kafka_reply_committed(const struct kafka_context *x, const struct kafka_caller *caller,
                           const struct kafka_out *more)
{
    struct kafka_coordinator *c = &x->b->coordinator;
    if (KAFKA_GROW(x->env, c->deferred, c->deferred_capacity, c->deferred_count)) {
        c->deferred[c->deferred_count++] = (struct kafka_deferred){
            .caller = *caller,
            .bytes =
                more ? kafka_message_copy(x->env, more->bytes, more->size) : (struct kafka_out){0},
            .partition = x->journal->partition,
            .required = kafka_journal_replica(x)->log.leo,
            .deadline_ns = sim_monotonic_ns(x->env) + kafka_ms(x->env, KAFKA_SET_COMMIT_TIMEOUT)};
    }
}

/* Send the answers that are committed or late, and fail those of the partition `resigned`. */
static void send_deferred(struct kafka_broker *b, struct sim_env *env, uint32_t resigned)
{
    struct kafka_coordinator *c = &b->coordinator;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < c->deferred_count; i++) {
        const struct kafka_deferred d = c->deferred[i];
        enum kafka_error error = KAFKA_NONE;
        if (d.partition == resigned) {
            error = KAFKA_NOT_COORDINATOR;
        } else if (kafka_is_acked(&kafka_slot(b, d.partition)->replica, d.required, &error) &&
                   d.required <= kafka_journal_stored_end(find_journal(c, d.partition))) {
            error = error ? KAFKA_COORDINATOR_NOT_AVAILABLE : KAFKA_NONE;
        } else if (kafka_coordinator_due(b, env, d.deadline_ns)) {
            error = KAFKA_COORDINATOR_NOT_AVAILABLE;
        } else {
            c->deferred[kept++] = d;
            continue;
        }
        kafka_reply(&(struct kafka_context){b, env, NULL}, &d.caller, error, &d.bytes);
        sim_release(env, d.bytes.bytes);
    }
    c->deferred_count = kept;
}

/* ---- Journals ------------------------------------------------------------------------------ */

/* NULL if this broker does not lead the partition. */
static struct kafka_journal *open_journal(struct kafka_broker *b, struct sim_env *env,
                                          uint32_t topic, uint32_t partition)
{
    struct kafka_coordinator *c = &b->coordinator;
    struct kafka_journal *j = find_journal(c, partition);
    const struct kafka_slot *slot = kafka_slot(b, partition);
    if (!j && slot && slot->replica.role == KAFKA_LEADER &&
        KAFKA_GROW(env, c->journals, c->journal_capacity, c->journal_count)) {
        j = &c->journals[c->journal_count++];
        *j = (struct kafka_journal){.partition = partition,
                                    .topic = topic,
                                    .replayed = sim_disk_begin(env, slot->replica.log.file),
                                    .loading = true,
                                    .load_end = slot->replica.log.leo};
        if (j->load_end > 0) {
            j->loaded_ns = sim_monotonic_ns(env) + kafka_draw_ns(env, KAFKA_SET_LOAD_TIME);
        }
        kafka_journal_replay(&(struct kafka_context){b, env, j});
    }
    return j;
}

void kafka_coordinator_lead(struct kafka_broker *b, struct sim_env *env, uint32_t partition,
                            bool leads)
{
    struct kafka_coordinator *c = &b->coordinator;
    const struct kafka_context x = {b, env, find_journal(c, partition)};
    kafka_verify_again(b, -1);
    if (x.journal) {
        send_deferred(b, env, partition);
        kafka_groups_release(&x);
        kafka_txns_release(&x);
        sim_release(env, x.journal->flushes);
        *x.journal = c->journals[--c->journal_count];
    }
    if (!leads || kafka_slot(b, partition)->replica.log.leo == 0) {
        return; /* The first request opens an empty journal. */
    }
    for (uint32_t which = 0; which < KAFKA_OWN_TOPICS; which++) {
        const struct kafka_topic *topic = kafka_own_topic(&b->image, which);
        if (topic && partition - topic->first < topic->partitions) {
            (void)open_journal(b, env, which, partition);
        }
    }
}

/* ---- Events -------------------------------------------------------------------------------- */

void kafka_coordinator_settle(struct kafka_broker *b, struct sim_env *env)
{
    for (uint32_t i = 0; i < b->coordinator.journal_count; i++) {
        kafka_journal_replay(&(struct kafka_context){b, env, &b->coordinator.journals[i]});
    }
    send_deferred(b, env, SIM_NOBODY);
}

void kafka_coordinator_timer(struct kafka_broker *b, struct sim_env *env)
{
    struct kafka_coordinator *c = &b->coordinator;
    for (uint32_t i = 0; i < c->own_count; i++) { /* The loop may add more. */
        const struct kafka_deferred own = c->own[i];
        kafka_tell_broker(b, env, sim_self(env), own.caller.message, &own.bytes);
        sim_release(env, own.bytes.bytes);
    }
    c->own_count = 0;
    c->timer_set = false;
    for (uint32_t i = 0; i < c->journal_count; i++) {
        const struct kafka_context x = {b, env, &c->journals[i]};
        kafka_groups_tick(&x);
        kafka_txns_tick(&x);
    }
    kafka_verification_tick(b, env);
    kafka_coordinator_settle(b, env);
}

static struct kafka_call take_call(const struct sim_event *event)
{
    struct kafka_call call = {.in = node_in(event->data, event->size_bytes)};
    call.keyed = kafka_take_keyed(&call.in);
    call.caller = (struct kafka_caller){event->from, event->message_kind, call.keyed.number};
    return call;
}

void kafka_find_coordinator(struct kafka_broker *b, struct sim_env *env,
                            const struct sim_event *event)
{
    struct kafka_out out = KAFKA_OUT(4);
    struct kafka_call call = take_call(event);
    const uint32_t which = kafka_take32(&call.in) ? KAFKA_TRANSACTIONS_TOPIC : KAFKA_OFFSETS_TOPIC;
    const struct kafka_topic *topic = kafka_own_topic(&b->image, which);
    if (!topic) {
        kafka_ask_for_topic(b, env, which); /* The first request creates the topic. */
    }
    const int32_t leader =
        topic ? b->image.partitions[kafka_home_of(topic, call.keyed.hash)].leader : -1;
    kafka_put32(&out, leader);
    kafka_reply(&(struct kafka_context){b, env, NULL}, &call.caller,
                leader >= 0 ? KAFKA_NONE : KAFKA_COORDINATOR_NOT_AVAILABLE, &out);
}

void kafka_coordinate(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    const uint32_t message = event->message_kind;
    const bool of_txn = message == KAFKA_INIT_PRODUCER_ID ||
                        message == KAFKA_ADD_PARTITIONS_TO_TXN ||
                        message == KAFKA_ADD_OFFSETS_TO_TXN || message == KAFKA_END_TXN;
    const uint32_t which = of_txn ? KAFKA_TRANSACTIONS_TOPIC : KAFKA_OFFSETS_TOPIC;
    const struct kafka_topic *topic = kafka_own_topic(&b->image, which);
    struct kafka_call call = take_call(event);
    struct kafka_context x = {b, env, NULL};
    if (topic && !call.in.bad) {
        x.journal = open_journal(b, env, which, kafka_home_of(topic, call.keyed.hash));
    }
    int error = KAFKA_NOT_COORDINATOR;
    if (x.journal && x.journal->loading &&
        !(message == KAFKA_OFFSET_FETCH &&
          kafka_has_bug(b->bugs, KAFKA_M58_ANSWER_WHILE_LOADING))) {
        error = KAFKA_COORDINATOR_LOAD_IN_PROGRESS;
    } else if (x.journal) {
        error = (of_txn ? kafka_txn_asked : kafka_group_asked)(&x, &call);
    }
    if (error) {
        kafka_reply(&x, &call.caller, error, NULL);
    }
    kafka_coordinator_settle(b, env);
}
