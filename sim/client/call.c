/* Operations that nodes request from other groups: sim_call().
 *
 * Servers remember the last sequence of a session and take an older one for a duplicate. So a node
 * has a separate session for each open call, and begins new sessions when it restarts. Sequences
 * increase over all sessions of a node, so that the 65,535 session numbers can be reused.
 *
 *     sim_call --> waiting --answer--> over: SIM_EVENT_ANSWER
 *                   |  ^ \--time-out, last attempt--> over
 *        not here,  v  | after the backoff
 *        time-out  backing off
 */
#include "sim/client/client_internal.h"

struct call {
    uint32_t session;    /* From 1. */
    uint32_t generation; /* Of its pending event: an older one is void. */
    uint32_t place;      /* In the target group: the node being asked, */
    uint32_t turn;       /* and the last one chosen without a hint. */
    bool open;
    bool waiting;  /* An attempt is under way; else backing off. */
    bool in_doubt; /* Some request got no answer, so it may have taken effect. */
    uint64_t token;
    struct sim_patience patience;
    size_t row; /* In the history. */
};

struct sim_caller {
    struct call *calls;
    size_t count; /* Sessions of this incarnation of the node. */
    size_t capacity;
    uint32_t sessions; /* Begun in all incarnations. */
    uint64_t sequence; /* Of the last call. */
    uint32_t *places;  /* By group: the node that answered last. */
};

#define SESSIONS_MAX 0xffff

static struct sim_caller *caller_of(struct sim_world *world, struct sim_env *env)
{
    if (!env->caller) {
        struct sim_caller *caller = sim_world_alloc(world, sizeof *caller);
        uint32_t *places = sim_world_alloc(world, world->plan->group_count * sizeof *places);
        if (caller && places) {
            caller->places = places;
            env->caller = caller;
        }
    }
    return env->caller;
}

/* A session without an open call, perhaps a new one. */
static struct call *free_call(struct sim_world *world, struct sim_caller *caller)
{
    for (size_t i = 0; i < caller->count; i++) {
        if (!caller->calls[i].open) {
            return &caller->calls[i];
        }
    }
    assert(caller->count < SESSIONS_MAX);
    if (!sim_arena_grow(world->arena, &caller->calls, &caller->capacity, caller->count + 1,
                        sizeof *caller->calls)) {
        world->out_of_memory = true;
        return NULL;
    }
    struct call *call = &caller->calls[caller->count++];
    *call = (struct call){.session = 1 + caller->sessions++ % SESSIONS_MAX};
    return call;
}

static struct sim_history_row *row_of(struct sim_world *world, const struct call *call)
{
    struct sim_history_row *row = &world->history[call->row];
    sim_arena_will_write(world->arena, row, sizeof *row);
    return row;
}

static void later(struct sim_world *world, const struct sim_env *env, struct call *call,
                  uint64_t delay_ns)
{
    const uint64_t slot = (uint64_t)(call - env->caller->calls);
    call->generation++;
    sim_world_push(world, sim_add_sat(world->now_ns, delay_ns), SIM_PEND_CALL, env->id,
                   (uint64_t)call->generation << 32 | slot, env->incarnation);
}

static uint32_t server_of(const struct sim_world *world, const struct call *call)
{
    return world->plan->groups[world->history[call->row].group].first_node + call->place;
}

static void attempt(struct sim_world *world, struct sim_env *env, struct call *call)
{
    struct sim_history_row *row = row_of(world, call);
    const uint32_t server = server_of(world, call);
    uint8_t bytes[SIM_REQUEST_BYTES];
    call->waiting = true;
    row->attempts++;
    sim_world_record(world, SIM_REC_ATTEMPT, env->id, server, row->operation.function, 0,
                     row->operation.sequence, row->attempts);
    (void)sim_request_encode(&row->operation, NULL, bytes);
    world->sending = SIM_NO_KEEP_ALIVE;
    const uint64_t duplicated = world->metrics.messages_duplicated;
    sim_net_send(world, env->id, server, SIM_MESSAGE_REQUEST, bytes, sizeof bytes, 0);
    /* A server may reject one copy of a request and accept the other. */
    call->in_doubt |= world->metrics.messages_duplicated != duplicated;
    later(world, env, call, call->patience.timeout_ns);
}

void sim_call(struct sim_env *env, uint64_t token, uint32_t group, const struct sim_operation *what,
              const struct sim_patience *patience, const struct sim_operation *cause)
{
    static const struct sim_patience standard = {SIM_S, 50 * SIM_MS, 10};
    struct sim_world *world = env->world;
    if (group >= world->plan->group_count || group == env->plan->group) {
        sim_fail(env, group == env->plan->group
                          ? "it sends a request to its own group"
                          : "it sends a request to a group, but its setting names no group");
    }
    struct sim_caller *caller = caller_of(world, env);
    struct call *call = caller ? free_call(world, caller) : NULL;
    assert(sim_operation_type(sim_plan_group_kind(world->plan, group), what->function));
    if (!call) {
        return;
    }
    struct sim_history_row row = {.operation = *what,
                                  .due_ns = world->now_ns,
                                  .group = group,
                                  .cause = cause ? sim_calls_cause(world, cause) : 0};
    row.operation.client = sim_session(env->id, call->session);
    row.operation.sequence = ++caller->sequence;
    const size_t place = sim_row_begin(world, &row);
    if (place == SIZE_MAX) {
        return;
    }
    call->patience = patience ? *patience : standard;
    assert(call->patience.timeout_ns > 0);
    assert(call->patience.attempts > 0);
    call->open = true;
    call->in_doubt = false;
    call->token = token;
    call->row = place;
    call->place = call->turn = caller->places[group];
    attempt(world, env, call);
}

/* ---- The end ------------------------------------------------------------------------------ */

static bool finish(struct sim_world *world, const struct sim_env *env, struct call *call,
                   enum sim_answer answer, const struct sim_message *m,
                   const struct sim_response *response, struct sim_event *event)
{
    const enum sim_outcome outcome = answer == SIM_ANSWER_OK         ? SIM_OUTCOME_OK
                                     : answer == SIM_ANSWER_IN_DOUBT ? SIM_OUTCOME_INFO
                                                                     : SIM_OUTCOME_FAIL;
    if (m) {
        env->caller->places[world->history[call->row].group] = call->place;
    }
    call->open = false;
    call->generation++;
    event->kind = SIM_EVENT_ANSWER;
    event->token = call->token;
    event->status = answer;
    if (response) {
        event->data = response->words;
        event->size_bytes = 8 * response->count;
    }
    return sim_row_end(world, call->row, outcome, m ? m->from : SIM_NOBODY, response);
}

/* The attempt failed: retry later at another node, or end the call. */
static bool try_again(struct sim_world *world, struct sim_env *env, struct call *call,
                      uint64_t hint, struct sim_event *event)
{
    const struct sim_history_row *row = &world->history[call->row];
    const struct sim_plan_group *group = &world->plan->groups[row->group];
    if (row->attempts >= call->patience.attempts) {
        const bool doubt = call->in_doubt && !sim_row_reads(world, row);
        return finish(world, env, call, doubt ? SIM_ANSWER_IN_DOUBT : SIM_ANSWER_REFUSED, NULL,
                      NULL, event);
    }
    if (hint >= group->first_node && hint < group->first_node + group->node_count) {
        call->place = (uint32_t)hint - group->first_node;
    } else {
        call->turn = (call->turn + 1) % group->node_count;
        call->place = call->turn;
    }
    call->waiting = false;
    const uint64_t backoff_ns = call->patience.backoff_ns;
    later(world, env, call,
          backoff_ns / 2 + sim_rng_between(&env->rng, 0, backoff_ns)); /* Plus or minus half. */
    return false;
}

bool sim_calls_answered(struct sim_world *world, struct sim_env *env, const struct sim_message *m,
                        struct sim_event *event)
{
    struct sim_response response;
    struct call *call = NULL;
    if (!env->caller || !sim_response_decode(&response, m->data, m->size_bytes)) {
        return false;
    }
    for (size_t i = 0; i < env->caller->count; i++) {
        struct call *c = &env->caller->calls[i];
        const uint64_t sequence = world->history[c->row].operation.sequence;
        if (c->open && response.sequence == ((uint64_t)c->session << 48 | sequence)) {
            call = c;
        }
    }
    if (!call) {
        return false; /* Of a finished call, or of an earlier incarnation. */
    }
    /* Success counts for any attempt; a rejection counts only for its own. */
    const bool current = call->waiting && m->from == server_of(world, call);
    /* But one that has a copy may be of an earlier attempt at the same node. */
    call->in_doubt |=
        current && (m->fate & SIM_FATE_DUPLICATED) && world->history[call->row].attempts > 1;
    const uint64_t hint = response.count > 0 ? sim_get64(response.words) : SIM_NOBODY;
    switch (response.answer) {
    case SIM_ANSWER_OK:
        return sim_response_fits(world, &response, &world->history[call->row]) &&
               finish(world, env, call, SIM_ANSWER_OK, m, &response, event);
    case SIM_ANSWER_FAILED:
        return finish(world, env, call, SIM_ANSWER_FAILED, m, &response, event);
    case SIM_ANSWER_NOT_LEADER:
        return current && try_again(world, env, call, hint, event);
    case SIM_ANSWER_REFUSED:
        return current && try_again(world, env, call, SIM_NOBODY, event);
    default:
        return false; /* Not an answer that a node can give. */
    }
}

/* ---- Time --------------------------------------------------------------------------------- */

void sim_calls_due(struct sim_world *world, const struct sim_pending *event)
{
    struct sim_env *env = &world->nodes[event->target];
    if (env->up && env->incarnation == event->data2) {
        sim_host_receive(world, env, SIM_PEND_CALL, event->data, 0);
    }
}

bool sim_calls_timed_out(struct sim_world *world, struct sim_env *env, uint64_t data,
                         struct sim_event *event)
{
    struct call *call = &env->caller->calls[(uint32_t)data];
    if (!call->open || call->generation != data >> 32) {
        return false; /* It was answered while this waited for the cpu. */
    }
    if (!call->waiting) {
        attempt(world, env, call);
        return false;
    }
    call->in_doubt = true;
    return try_again(world, env, call, SIM_NOBODY, event);
}

void sim_calls_forget(struct sim_world *world, struct sim_env *env)
{
    for (size_t i = 0; env->caller && i < env->caller->count; i++) {
        const struct call *call = &env->caller->calls[i];
        if (call->open) {
            struct sim_history_row *row = row_of(world, call);
            row->outcome = SIM_OUTCOME_INFO;
            sim_checks_ended(sim_checks_of(world, row->group), row);
        }
    }
    if (env->caller) {
        env->caller->count = 0;
    }
}

size_t *sim_calls_row(struct sim_env *env, size_t i)
{
    return env->caller && i < env->caller->count ? &env->caller->calls[i].row : NULL;
}

uint32_t sim_calls_cause(const struct sim_world *world, const struct sim_operation *operation)
{
    const uint32_t node = sim_session_node(operation->client);
    size_t row = SIZE_MAX;
    if (node >= world->node_count) {
        return 0;
    }
    if (node >= world->server_count) {
        row = world->clients[node - world->server_count].row;
    }
    const struct sim_caller *caller = world->nodes[node].caller;
    for (size_t i = 0; caller && i < caller->count; i++) {
        if (caller->calls[i].session == sim_session_number(operation->client)) {
            row = caller->calls[i].row;
        }
    }
    return row < world->history_count &&
                   world->history[row].operation.client == operation->client &&
                   world->history[row].operation.sequence == operation->sequence
               ? (uint32_t)row + 1
               : 0;
}
