/* Clients: sessions and their random streams, from the first event to the end of the run. */
#include "sim/client/client_internal.h"
#include "sim/world/inspect.h"

/* ---- Making ------------------------------------------------------------------------------- */

static void workload_streams(struct sim_world *world, uint32_t index)
{
    const struct sim_workload *workload = &world->plan->workloads[index];
    const uint64_t name = sim_mix64(sim_hash_name("workload/") ^ sim_hash_name(workload->name));
    sim_rng_derive_hashed(&world->workloads[index].rng, world->seed, name);
    for (uint32_t i = 0; i < workload->client_count; i++) {
        const uint32_t node = workload->first_client + i;
        const uint64_t own =
            sim_mix64(sim_hash_name("client/") ^ sim_hash_name(world->plan->nodes[node].name));
        sim_rng_derive_hashed(&sim_client_of(world, node)->rng, world->seed, own);
    }
}

void sim_clients_reseed(struct sim_world *world)
{
    for (uint32_t i = 0; world->workloads && i < world->plan->workload_count; i++) {
        workload_streams(world, i);
    }
}

static bool workload_init(struct sim_world *world, uint32_t index)
{
    const struct sim_workload *workload = &world->plan->workloads[index];
    struct sim_workload_state *state = &world->workloads[index];
    state->mixed =
        sim_workload_mixes(workload, sim_plan_group_kind(world->plan, workload->target_group));
    state->idle = SIM_NOBODY;
    state->functions = sim_workload_functions(workload);
    state->known = sim_world_alloc(world, workload->key_count * sizeof *state->known);
    state->wall_ns = sim_world_alloc(world, workload->key_count * sizeof *state->wall_ns);
    if (sim_workload_uses(workload, SIM_OBJECT_LIST) ||
        sim_workload_uses(workload, SIM_OBJECT_SET)) {
        state->appends = sim_world_alloc(world, workload->key_count * sizeof *state->appends);
    }
    sim_registers_init(world, workload);
    if (!state->known || !state->wall_ns || world->out_of_memory) {
        return false;
    }
    for (uint32_t i = 0; i < workload->client_count; i++) {
        sim_client_of(world, workload->first_client + i)->workload = index;
    }
    workload_streams(world, index);
    sim_client_loop_start(world, index);
    return true;
}

enum sim_status sim_clients_init(struct sim_world *world)
{
    const uint32_t count = world->node_count - world->server_count;
    if (!sim_client_service_init(world)) {
        return SIM_ENOMEM;
    }
    if (count == 0) {
        return SIM_OK;
    }
    world->clients = sim_world_alloc(world, count * sizeof *world->clients);
    world->workloads =
        sim_world_alloc(world, world->plan->workload_count * sizeof *world->workloads);
    world->writes = sim_world_alloc(world, world->plan->group_count * sizeof *world->writes);
    if (!world->clients || !world->workloads || !world->writes) {
        return SIM_ENOMEM;
    }
    for (uint32_t i = 0; i < world->plan->workload_count; i++) {
        if (!workload_init(world, i)) {
            return SIM_ENOMEM;
        }
    }
    return SIM_OK;
}

/* ---- The run ------------------------------------------------------------------------------ */

void sim_clients_event(struct sim_world *world, const struct sim_pending *event)
{
    const uint32_t node = event->target;
    if (event->data2 != sim_client_of(world, node)->generation) {
        return;
    }
    switch ((enum sim_client_event)event->data) {
    case SIM_CLIENT_BEGIN:
        sim_client_due(world, node);
        break;
    case SIM_CLIENT_TIMEOUT:
        sim_client_timed_out(world, node);
        break;
    case SIM_CLIENT_RETRY:
        sim_client_attempt(world, node);
        break;
    }
}

/* The first idle session of a group, else the first. */
static uint32_t session_for(struct sim_world *world, uint32_t group)
{
    uint32_t first = SIM_NOBODY;
    for (uint32_t node = world->server_count; node < world->node_count; node++) {
        const struct sim_client *client = sim_client_of(world, node);
        if (sim_client_workload(world, client)->target_group != group) {
            continue;
        }
        if (!client->open) {
            return node;
        }
        first = first == SIM_NOBODY ? node : first;
    }
    return first;
}

/* Is the demanded write of a group open, and not waiting for another server than this one? */
static bool demand_is_open(struct sim_world *world, uint32_t group, uint32_t server)
{
    const size_t last = world->writes[group].demanded;
    const struct sim_history_row *row = last > 0 ? &world->history[last - 1] : NULL;
    if (!row || row->outcome != SIM_OUTCOME_OPEN) {
        return false;
    }
    const struct sim_client *client = sim_client_of(world, row->operation.client);
    const uint32_t place = server - world->plan->groups[group].first_node;
    return !client->waiting || client->server == place;
}

/* A server's view of its log; all zero if its kind has none. */
static struct sim_view view_of(const struct sim_world *world, uint32_t server)
{
    struct sim_view view = {0};
    const struct sim_env *env = server != SIM_NOBODY ? &world->nodes[server] : NULL;
    if (env && env->kind->consensus) {
        env->kind->consensus->view(env->state, &view);
    }
    return view;
}

void sim_clients_demand(struct sim_world *world)
{
    for (uint32_t group = 0; group < world->plan->group_count; group++) {
        if (!sim_group_has_clients(world->plan, group) || world->writes[group].progressed) {
            continue;
        }
        const uint32_t server = sim_faults_server_to_ask(world, group);
        if (server != SIM_NOBODY && !demand_is_open(world, group, server)) {
            const struct sim_view view = view_of(world, server);
            world->writes[group].queue_begin = view.commit_index;
            world->writes[group].queue_end = view.last_index;
            const uint32_t node = session_for(world, group);
            const struct sim_client *client = sim_client_of(world, node);
            const uint32_t write = sim_workload_plain_write(sim_client_workload(world, client),
                                                            sim_client_kind(world, client));
            sim_client_do(world, node, server, write);
            world->writes[group].demanded = world->history_count;
        }
    }
}

uint64_t sim_clients_do(struct sim_world *world, uint32_t server, uint32_t function)
{
    const uint32_t node = session_for(world, world->plan->nodes[server].group);
    const struct sim_client *client = sim_client_of(world, node);
    if (client->open) {
        return 0;
    }
    sim_client_do(world, node, server, function);
    return sim_add_sat(world->now_ns, sim_client_workload(world, client)->timeout_ns);
}

uint64_t sim_inspect_backlog_ns(const struct sim_world *world, uint32_t workload, size_t place)
{
    const struct sim_workload_state *state = world->workloads ? &world->workloads[workload] : NULL;
    const uint64_t due_ns =
        state && place < state->due_count
            ? state->due_ns[(state->due_first + place) & (state->due_capacity - 1)]
            : SIM_NEVER;
    return due_ns < world->plan->duration_ns ? due_ns : SIM_NEVER; /* Later ones are a check's. */
}

/* Operations that wait for a session have not been drawn yet, so they count as writes and reads in
 * the proportion of those that have. */
static void count_unstarted(struct sim_world *world, uint32_t index)
{
    const struct sim_workload *workload = &world->plan->workloads[index];
    const struct sim_workload_state *state = &world->workloads[index];
    struct sim_asker asker = {workload->first_client, workload->target_group, false};
    const uint64_t overdue_ns = sim_client_service_overdue_ns(world, asker, workload->timeout_ns);
    uint64_t count = 0;
    for (uint64_t i = 0, due_ns; (due_ns = sim_inspect_backlog_ns(world, index, i)) != SIM_NEVER;
         i++) {
        count += world->now_ns - due_ns >= overdue_ns;
    }
    if (count > 0) {
        const uint64_t writes =
            sim_muldiv64(count, state->started[0], state->started[0] + state->started[1]);
        sim_client_service_unstarted(world, asker, writes);
        asker.reads = true;
        sim_client_service_unstarted(world, asker, count - writes);
    }
}

/* The run ends while a session's operation is open. */
static void cut_short(struct sim_world *world, struct sim_client *client)
{
    struct sim_history_row *row = sim_client_row(world, client);
    const struct sim_asker asker = sim_row_asker(world, row);
    const uint64_t timeout_ns = sim_client_workload(world, client)->timeout_ns;
    const bool overdue =
        world->now_ns - row->invoke_ns >= sim_client_service_overdue_ns(world, asker, timeout_ns);
    if (client->measured) {
        sim_client_service_ended(world, asker, overdue ? SIM_ENDED_UNANSWERED : SIM_ENDED_FORGOTTEN,
                                 0, 0);
        world->metrics.operations_info++;
    }
    row->outcome = SIM_OUTCOME_INFO;
    client->open = false;
}

void sim_clients_finish(struct sim_world *world)
{
    for (uint32_t node = 0; node < world->server_count; node++) {
        sim_load_forget(&world->nodes[node]);
    }
    for (uint32_t node = world->server_count; node < world->node_count; node++) {
        if (sim_client_of(world, node)->open) {
            cut_short(world, sim_client_of(world, node));
        }
    }
    for (uint32_t i = 0; world->workloads && i < world->plan->workload_count; i++) {
        count_unstarted(world, i);
    }
    if (world->waits) {
        sim_client_service_finish(world);
    }
    for (uint32_t node = 0; node < world->server_count; node++) {
        sim_calls_forget(world, &world->nodes[node]);
    }
}

/* ---- Questions ---------------------------------------------------------------------------- */

/* Does the write that was demanded still wait in the log, behind others that are being committed?
 * Such a group is overloaded, but not stuck. */
static bool works_off_its_log(const struct sim_world *world, uint32_t group)
{
    const struct sim_writes *writes = &world->writes[group];
    const uint64_t commit = view_of(world, sim_faults_server_to_ask(world, group)).commit_index;
    return writes->demanded > 0 && commit > writes->queue_begin && commit <= writes->queue_end;
}

bool sim_clients_progressed(const struct sim_world *world, uint32_t group)
{
    return world->writes && (world->writes[group].progressed || works_off_its_log(world, group));
}

uint64_t sim_clients_invoked_ns(const struct sim_world *world,
                                const struct sim_operation *operation)
{
    const uint32_t row = sim_calls_cause(world, operation);
    return row && world->history[row - 1].outcome == SIM_OUTCOME_OPEN
               ? world->history[row - 1].invoke_ns
               : 0;
}

bool sim_clients_idle(const struct sim_world *world)
{
    for (uint32_t i = 0; i < world->node_count - world->server_count; i++) {
        if (world->clients[i].open) {
            return false;
        }
    }
    return true;
}
