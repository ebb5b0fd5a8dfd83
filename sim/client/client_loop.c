/* Loops: when an operation is due, and which one it is.
 *
 * A closed loop begins the next operation some time after the last has ended. In an open loop
 * operations become due even if no session is idle. A script gives each operation and its time;
 * once progress is demanded, its sessions continue with random operations of their workload. */
#include "sim/client/client_internal.h"

bool sim_client_may_begin(const struct sim_world *world, uint32_t workload)
{
    const struct sim_workload *w = &world->plan->workloads[workload];
    return world->phase == 1 ||
           (world->phase == 0 && !w->scripted && world->now_ns < w->stop_ns &&
            (!w->operations || world->workloads[workload].begun < w->operations));
}

/* ---- Which operation ---------------------------------------------------------------------- */

/* Values are unique, so that a checker knows which write a read saw. */
static uint64_t unique_value(const struct sim_world *world, uint32_t node, uint64_t sequence)
{
    return (uint64_t)(node - world->server_count + 1) << 32 | (uint32_t)sequence;
}

/* Draw the session's next operation, always with the same number of draws. sim_request_compose()
 * adds what some types need beyond that. */
static struct sim_operation draw(struct sim_world *world, uint32_t node)
{
    struct sim_client *client = sim_client_of(world, node);
    const struct sim_workload *workload = sim_client_workload(world, client);
    const struct sim_workload_state *state = &world->workloads[client->workload];
    const uint32_t function =
        sim_workload_function(workload, state->functions, sim_rng_u32(&client->rng));
    const uint64_t key = sim_rng_between(&client->rng, 1, workload->key_count);
    const uint32_t place = sim_rng_u32(&client->rng);
    if (workload->prefer == SIM_PREFER_NEAREST || workload->prefer == SIM_PREFER_ONLY_NEAREST) {
        client->server = client->turn = sim_client_nearest(world, node, SIM_NOBODY);
    } else if (client->sequence == 0 || workload->prefer == SIM_PREFER_RANDOM) {
        const uint32_t size = world->plan->groups[workload->target_group].node_count;
        client->server = workload->stick ? (node - workload->first_client) % size
                                         : (uint32_t)((uint64_t)place * size >> 32);
        client->turn = client->server;
    }
    client->sequence++;
    return (struct sim_operation){
        .client = node,
        .function = function,
        .sequence = client->sequence,
        .key = key,
        .value = sim_function_reads(function) ? 0 : unique_value(world, node, client->sequence),
        .expected = function == SIM_CAS ? state->known[key - 1] : 0};
}

static void compose(struct sim_world *world, struct sim_client *client,
                    struct sim_operation *operation)
{
    sim_request_compose(sim_client_workload(world, client),
                        sim_operation_type(sim_client_kind(world, client), operation->function),
                        &client->rng, world->workloads[client->workload].appends, operation);
    sim_registers_choose(world, client, operation);
}

/* The next step of a session's script; NULL if there is no script, or no step is left. */
static const struct sim_script_step *next_step(const struct sim_world *world,
                                               struct sim_client *client, uint32_t node)
{
    const struct sim_plan *plan = world->plan;
    if (!sim_client_workload(world, client)->scripted || world->phase == 2) {
        return NULL;
    }
    while (client->step < plan->script_count && plan->script[client->step].client != node) {
        client->step++;
    }
    return client->step < plan->script_count ? &plan->script[client->step] : NULL;
}

/* Replace the random operation by that of the script. */
static void follow(const struct sim_world *world, struct sim_client *client,
                   const struct sim_script_step *step, struct sim_operation *operation)
{
    const struct sim_argument *value =
        &sim_operation_type(sim_client_kind(world, client), step->function)->value;
    operation->function = step->function;
    operation->key = step->key;
    operation->value = value->name ? step->value : 0;
    operation->expected = step->expected;
    if (value->name && value->high == 0 && step->value == 0) {
        operation->value = unique_value(world, operation->client, client->sequence);
    }
    if (step->server != SIM_NOBODY) {
        const uint32_t group = sim_client_workload(world, client)->target_group;
        client->server = step->server - world->plan->groups[group].first_node;
        client->turn = client->server;
    }
    client->step++;
}

static void count_begin(struct sim_world *world, const struct sim_client *client,
                        struct sim_asker asker)
{
    struct sim_workload_state *state = &world->workloads[client->workload];
    world->metrics.operations++;
    sim_client_service_asked(
        world, asker,
        (struct sim_demand){.count = 1,
                            .timeout_ns = sim_client_workload(world, client)->timeout_ns,
                            .first =
                                state->started[asker.reads]++ == 0 && !state->started[!asker.reads],
                            .mixed = state->mixed});
}

/* Begin an operation that was due at `due_ns`. */
static void begin(struct sim_world *world, uint32_t node, uint64_t due_ns,
                  const struct sim_operation *operation)
{
    struct sim_client *client = sim_client_of(world, node);
    struct sim_history_row row = {.operation = *operation,
                                  .due_ns = due_ns,
                                  .group = sim_client_workload(world, client)->target_group};
    if (operation->function == SIM_POLL) {
        row.operation.expected = client->positions ? client->positions[operation->key - 1] : 0;
    }
    const size_t place = sim_row_begin(world, &row);
    if (place == SIZE_MAX) {
        return;
    }
    client->open = true;
    client->in_doubt = false;
    client->row = place;
    client->measured = sim_row_is_measured(world, &row);
    world->checks_have_asked |= !client->measured;
    if (client->measured) {
        count_begin(world, client, sim_row_asker(world, &row));
    }
    if (sim_client_kind(world, client)->session_tokens) {
        sim_client_stamp(world, node);
    }
    sim_client_attempt(world, node);
}

/* The same with the next operation, from the session's script or drawn at random. */
static void begin_next(struct sim_world *world, uint32_t node, uint64_t due_ns)
{
    struct sim_client *client = sim_client_of(world, node);
    struct sim_operation operation = draw(world, node);
    const struct sim_script_step *step = next_step(world, client, node);
    if (step) {
        follow(world, client, step, &operation);
    } else {
        compose(world, client, &operation);
    }
    begin(world, node, due_ns, &operation);
}

/* ---- When --------------------------------------------------------------------------------- */

void sim_client_due(struct sim_world *world, uint32_t node)
{
    struct sim_client *client = sim_client_of(world, node);
    const struct sim_script_step *step = next_step(world, client, node);
    client->stopped = !step && !sim_client_may_begin(world, client->workload);
    if (!client->stopped) {
        /* A step may have waited for the end of the one before. */
        const bool late = step && step->at_ns < world->now_ns;
        world->workloads[client->workload].begun++;
        begin_next(world, node, late ? step->at_ns : world->now_ns);
    }
}

void sim_client_become_idle(struct sim_world *world, uint32_t node)
{
    struct sim_client *client = sim_client_of(world, node);
    const struct sim_workload *workload = sim_client_workload(world, client);
    struct sim_workload_state *state = &world->workloads[client->workload];
    client->open = false;
    client->generation++; /* The time-out is void. */
    if (client->demanded) {
        return;
    }
    const struct sim_script_step *step = next_step(world, client, node);
    if (step) {
        sim_client_later(world, node, step->at_ns > world->now_ns ? step->at_ns - world->now_ns : 0,
                         SIM_CLIENT_BEGIN);
    } else if (!workload->open_loop) {
        client->stopped = !sim_client_may_begin(world, client->workload);
        if (!client->stopped) {
            sim_client_later(world, node, sim_dist_draw(&workload->interval, &client->rng),
                             SIM_CLIENT_BEGIN);
        }
    } else if (state->due_count > 0 && world->phase < 2) {
        const uint64_t due_ns = state->due_ns[state->due_first & (state->due_capacity - 1)];
        state->due_first++;
        state->due_count--;
        begin_next(world, node, due_ns);
    } else {
        client->next_idle = state->idle;
        state->idle = node;
    }
}

/* An operation of an open loop is due, but no session is idle. */
static void queue_due(struct sim_world *world, struct sim_workload_state *state)
{
    if (state->due_count == state->due_capacity) {
        const size_t capacity = state->due_capacity ? 2 * state->due_capacity : 64;
        uint64_t *bigger = sim_world_alloc(world, capacity * sizeof *bigger);
        if (!bigger) {
            return;
        }
        for (size_t i = 0; i < state->due_count; i++) {
            bigger[i] = state->due_ns[(state->due_first + i) & (state->due_capacity - 1)];
        }
        sim_arena_release(world->arena, state->due_ns, state->due_capacity * sizeof *bigger);
        state->due_ns = bigger;
        state->due_capacity = capacity;
        state->due_first = 0;
    }
    state->due_ns[(state->due_first + state->due_count++) & (state->due_capacity - 1)] =
        world->now_ns;
}

void sim_clients_workload(struct sim_world *world, const struct sim_pending *event)
{
    const uint32_t index = event->target;
    const struct sim_workload *workload = &world->plan->workloads[index];
    struct sim_workload_state *state = &world->workloads[index];
    state->running = sim_client_may_begin(world, index);
    if (!state->running) {
        return;
    }
    state->begun++;
    const uint32_t node = state->idle;
    if (node != SIM_NOBODY) {
        state->idle = sim_client_of(world, node)->next_idle;
        begin_next(world, node, world->now_ns);
    } else {
        queue_due(world, state);
    }
    const uint64_t next = sim_dist_draw(&workload->interval, &state->rng);
    sim_world_push(world, sim_add_sat(world->now_ns, next ? next : 1), SIM_PEND_WORKLOAD, index, 0,
                   0);
}

/* ---- From the start, and on ---------------------------------------------------------------- */

void sim_client_loop_start(struct sim_world *world, uint32_t index)
{
    const struct sim_workload *workload = &world->plan->workloads[index];
    struct sim_workload_state *state = &world->workloads[index];
    for (uint32_t i = 0; i < workload->client_count; i++) {
        const uint32_t node = workload->first_client + i;
        struct sim_client *client = sim_client_of(world, node);
        const struct sim_script_step *step = next_step(world, client, node);
        if (workload->scripted) {
            client->stopped = !step;
            sim_client_later(world, node, step ? step->at_ns : SIM_NEVER, SIM_CLIENT_BEGIN);
        } else if (workload->open_loop) { /* The first session is the first to be asked. */
            const uint32_t last = workload->first_client + workload->client_count - 1 - i;
            sim_client_of(world, last)->next_idle = state->idle;
            state->idle = last;
        } else {
            const uint64_t pause_ns = sim_dist_draw(&workload->interval, &client->rng);
            sim_client_later(world, node, sim_add_sat(workload->start_ns, pause_ns),
                             SIM_CLIENT_BEGIN);
        }
    }
    if (workload->open_loop) {
        state->running = true;
        sim_world_push(world, workload->start_ns, SIM_PEND_WORKLOAD, index, 0, 0);
    }
}

/* A burst of writes can repair a replica that is stuck, before catches_up has tested it. */
static bool resumes_one_client(const struct sim_world *world, uint32_t workload)
{
    const struct sim_plan *plan = world->plan;
    const uint32_t group = plan->workloads[workload].target_group;
    return sim_plan_group_kind(plan, group)->product &&
           sim_plan_check(plan, group, sim_check_meant(plan, group, "catches_up"));
}

/* Progress is demanded: the loops that had stopped go on. */
void sim_clients_settle(struct sim_world *world)
{
    uint32_t resumed = SIM_NOBODY; /* A workload. */
    for (uint32_t node = world->server_count; node < world->node_count; node++) {
        struct sim_client *client = sim_client_of(world, node);
        if (client->stopped &&
            !(client->workload == resumed && resumes_one_client(world, resumed))) {
            resumed = client->workload;
            client->stopped = false;
            sim_client_later(world, node, 0, SIM_CLIENT_BEGIN);
        }
    }
    for (uint32_t i = 0; world->workloads && i < world->plan->workload_count; i++) {
        if (world->plan->workloads[i].open_loop && !world->workloads[i].running) {
            sim_world_push(world, world->now_ns, SIM_PEND_WORKLOAD, i, 0, 0);
        }
    }
}

/* ---- An operation that is demanded ----------------------------------------------------------- */

/* Idle sessions of an open loop are in a list. */
static void leave_idle(struct sim_world *world, uint32_t node)
{
    const struct sim_client *client = sim_client_of(world, node);
    uint32_t *link = &world->workloads[client->workload].idle;
    while (*link != SIM_NOBODY && *link != node) {
        link = &sim_client_of(world, *link)->next_idle;
    }
    *link = *link == node ? client->next_idle : *link;
}

void sim_client_do(struct sim_world *world, uint32_t node, uint32_t server, uint32_t function)
{
    struct sim_client *client = sim_client_of(world, node);
    const struct sim_workload *workload = sim_client_workload(world, client);
    client->demanded = true;
    if (client->open) {
        sim_client_give_up(world, node);
    } else if (workload->open_loop) {
        leave_idle(world, node);
    }
    client->demanded = false;
    struct sim_operation operation = draw(world, node);
    operation.function = function;
    operation.value = unique_value(world, node, client->sequence);
    operation.expected = 0;
    if (world->asked_key && world->asked_function == function) {
        operation.key = world->asked_key;
        operation.value = function == SIM_WRITE ? operation.value : 0;
    } else {
        compose(world, client, &operation);
    }
    client->server = server - world->plan->groups[workload->target_group].first_node;
    client->turn = client->server;
    begin(world, node, world->now_ns, &operation);
}
