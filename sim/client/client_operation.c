/* An open operation: its attempts, what answers mean, and its end in the history. */
#include "sim/client/client_internal.h"

/* The node that is asked now. */
static uint32_t server_of(const struct sim_world *world, const struct sim_client *client)
{
    const uint32_t group = sim_client_workload(world, client)->target_group;
    return world->plan->groups[group].first_node + client->server;
}

/* Orders servers for a session: its own zone first, then by the delay between the zones. Session i
 * breaks ties from server i on, which spreads the load. */
static uint64_t distance(struct sim_world *world, uint32_t node, uint32_t place)
{
    const struct sim_plan *plan = world->plan;
    const struct sim_workload *workload = sim_client_workload(world, sim_client_of(world, node));
    const struct sim_plan_group *group = &plan->groups[workload->target_group];
    const uint32_t size = group->node_count;
    const size_t from = world->nodes[node].zone;
    const size_t to = world->nodes[group->first_node + place].zone;
    const uint64_t base_ns = plan->base_ns ? plan->base_ns[from * plan->zone_count + to] : 0;
    const uint32_t tie = (place + size - (node - workload->first_client) % size) % size;
    return (from == to ? 0 : base_ns + 1) * size + tie;
}

uint32_t sim_client_nearest(struct sim_world *world, uint32_t node, uint32_t after)
{
    const uint32_t group = sim_client_workload(world, sim_client_of(world, node))->target_group;
    const uint64_t least = after == SIM_NOBODY ? 0 : distance(world, node, after) + 1;
    uint32_t best = 0;
    for (uint32_t place = 1; place < world->plan->groups[group].node_count; place++) {
        /* Distances below `least` wrap around, and so come last. */
        if (distance(world, node, place) - least < distance(world, node, best) - least) {
            best = place;
        }
    }
    return best;
}

void sim_client_attempt(struct sim_world *world, uint32_t node)
{
    struct sim_client *client = sim_client_of(world, node);
    const struct sim_workload *workload = sim_client_workload(world, client);
    struct sim_history_row *row = sim_client_row(world, client);
    const uint32_t server = server_of(world, client);
    client->waiting = true;
    row->attempts++;
    world->metrics.attempts += client->measured;
    sim_world_record(world, SIM_REC_ATTEMPT, node, server, row->operation.function, 0,
                     client->sequence, row->attempts);
    uint8_t bytes[SIM_REQUEST_BYTES_MAX];
    const uint32_t size_bytes = sim_request_encode(&row->operation, client->token, bytes);
    const uint64_t duplicated = world->metrics.messages_duplicated;
    sim_net_send(world, node, server, SIM_MESSAGE_REQUEST, bytes, size_bytes, 0);
    /* A server may reject one copy of a request and accept the other. */
    client->in_doubt |= world->metrics.messages_duplicated != duplicated;
    sim_client_later(world, node, workload->timeout_ns, SIM_CLIENT_TIMEOUT);
}

/* ---- The end ------------------------------------------------------------------------------ */

/* Count writes whose server's wall clock showed an earlier time than that of the write before:
 * ordering writes by these clocks would be wrong. */
static void note_clock(struct sim_world *world, struct sim_workload_state *state,
                       const struct sim_history_row *row, size_t slot)
{
    if (row->operation.function != SIM_WRITE && row->operation.function != SIM_CAS) {
        return;
    }
    const uint64_t wall_ns = sim_clock_wall_ns(&world->nodes[row->server].clock, world->now_ns);
    uint64_t *last = &state->wall_ns[slot];
    world->metrics.clock_inversions += wall_ns < *last;
    *last = wall_ns;
}

/* The index of a key in the workload's arrays. Keys that replace others are larger than
 * key_count. */
static size_t slot_of(const struct sim_workload *workload, uint64_t key)
{
    return (size_t)((key - 1) % workload->key_count);
}

/* Remember the values of registers that a successful operation read or wrote. */
static void note_known(struct sim_world *world, const struct sim_workload *workload,
                       struct sim_workload_state *state, const struct sim_history_row *row)
{
    struct sim_part part;
    for (uint32_t i = 0; sim_operation_part(&row->operation, i, &part); i++) {
        uint32_t count;
        const uint64_t *read = sim_history_read(row, i, &count);
        if (sim_function_object(part.function) == SIM_OBJECT_REGISTER &&
            sim_registers_note(world, workload, &part)) {
            state->known[slot_of(workload, part.key)] = read ? *read : part.value;
        }
    }
}

/* The next poll of the key begins after the last message of this one. */
static void note_position(struct sim_world *world, struct sim_client *client,
                          const struct sim_history_row *row)
{
    if (row->operation.function != SIM_POLL || row->word_count < 2) {
        return;
    }
    if (!client->positions) {
        client->positions = sim_world_alloc(world, sim_client_workload(world, client)->key_count *
                                                       sizeof *client->positions);
    }
    if (client->positions) {
        client->positions[row->operation.key - 1] = row->words[row->word_count - 2] + 1;
    }
}

/* Was the operation demanded? Then any answer is progress, because the operation may be a read (if
 * the workload has no writes) or ask for a lock that is held. */
static bool is_demanded(const struct sim_world *world, const struct sim_client *client)
{
    const uint32_t group = sim_client_workload(world, client)->target_group;
    return world->writes[group].demanded == client->row + 1;
}

/* A write was acknowledged, which is progress if it began after progress was demanded. */
static void note_progress(struct sim_world *world, const struct sim_history_row *row)
{
    struct sim_writes *writes = &world->writes[row->group];
    if (world->phase == 1 && row->invoke_event > world->demanded_after && !writes->progressed) {
        writes->progressed = true;
        world->progressed = true;
        for (uint32_t i = 0; i < world->plan->workload_count; i++) {
            world->progressed &= world->writes[world->plan->workloads[i].target_group].progressed;
        }
    }
}

/* `response` is NULL if the operation ended without one. */
static void finish(struct sim_world *world, uint32_t node, enum sim_outcome outcome,
                   uint32_t server, const struct sim_response *response)
{
    struct sim_client *client = sim_client_of(world, node);
    struct sim_workload_state *state = &world->workloads[client->workload];
    if (!sim_row_end(world, client->row, outcome, server, response)) {
        return;
    }
    const struct sim_history_row *row = &world->history[client->row];
    const bool rejected = response && !sim_client_kind(world, client)->fails_when_unable;
    const enum sim_ending ending = outcome == SIM_OUTCOME_OK ? SIM_ENDED_OK
                                   : rejected                ? SIM_ENDED_REJECTED
                                                             : SIM_ENDED_UNANSWERED;
    if (client->measured) {
        sim_client_service_ended(world, sim_row_asker(world, row), ending,
                                 world->now_ns - row->due_ns, world->now_ns - row->invoke_ns);
    }
    switch (outcome) {
    case SIM_OUTCOME_OK:
        world->metrics.operations_ok += client->measured;
        note_position(world, client, row);
        note_known(world, sim_client_workload(world, client), state, row);
        if (!sim_row_reads(world, row) || is_demanded(world, client)) {
            note_progress(world, row);
        }
        if (client->measured) {
            note_clock(world, state, row,
                       slot_of(sim_client_workload(world, client), row->operation.key));
        }
        break;
    case SIM_OUTCOME_FAIL:
        world->metrics.operations_failed += client->measured;
        if (rejected &&
            (row->operation.function >= SIM_FUNCTION_OWN || is_demanded(world, client))) {
            /* A rejection also shows that the service works: "sold out", or a lock that is held. */
            note_progress(world, row);
        }
        break;
    default:
        world->metrics.operations_info += client->measured;
    }
    sim_client_become_idle(world, node);
}

/* ---- Answers ------------------------------------------------------------------------------ */

/* Choose the server of the session's next attempt, in this operation or the next one. */
static void turn(struct sim_world *world, uint32_t node, uint64_t hint)
{
    struct sim_client *client = sim_client_of(world, node);
    const struct sim_workload *workload = sim_client_workload(world, client);
    const struct sim_plan_group *group = &world->plan->groups[workload->target_group];
    if (workload->follow_leader && hint >= group->first_node &&
        hint < group->first_node + group->node_count) {
        client->server = (uint32_t)hint - group->first_node;
    } else if (workload->prefer == SIM_PREFER_ONLY_NEAREST) {
        client->server = client->turn;
    } else if (workload->prefer == SIM_PREFER_NEAREST) {
        client->server = client->turn = sim_client_nearest(world, node, client->turn);
    } else {
        /* Round robin, which hints do not affect. Otherwise two servers that name each other, such
         * as a deposed leader and its last follower, would keep a client from the others. */
        client->turn = (client->turn + 1) % group->node_count;
        client->server = client->turn;
    }
}

/* The operation ends without an answer. */
static void end_unanswered(struct sim_world *world, uint32_t node)
{
    const struct sim_client *client = sim_client_of(world, node);
    const bool reads = sim_row_reads(world, &world->history[client->row]);
    finish(world, node, !client->in_doubt || reads ? SIM_OUTCOME_FAIL : SIM_OUTCOME_INFO,
           SIM_NOBODY, NULL);
}

/* The attempt failed: retry at another server, or end the operation. */
static void try_again(struct sim_world *world, uint32_t node, uint64_t hint)
{
    struct sim_client *client = sim_client_of(world, node);
    const struct sim_workload *workload = sim_client_workload(world, client);
    const struct sim_history_row *row = &world->history[client->row];
    client->waiting = false;
    /* A real server would apply a repeated write again. */
    const bool once =
        client->in_doubt && sim_client_kind(world, client)->product && !sim_row_reads(world, row);
    const bool last = once || row->attempts >= workload->attempts;
    if (!last || once ||
        workload->attempts == 1) { /* Else it would always ask the same follower. */
        turn(world, node, hint);
    }
    if (last) {
        end_unanswered(world, node);
        return;
    }
    sim_client_later(world, node, sim_dist_draw(&workload->backoff, &client->rng),
                     SIM_CLIENT_RETRY);
}

void sim_client_give_up(struct sim_world *world, uint32_t node)
{
    struct sim_client *client = sim_client_of(world, node);
    client->in_doubt |= client->waiting;
    end_unanswered(world, node);
}

void sim_client_timed_out(struct sim_world *world, uint32_t node)
{
    sim_client_of(world, node)->in_doubt = true;
    try_again(world, node, SIM_NOBODY);
}

void sim_clients_response(struct sim_world *world, uint32_t node, const struct sim_message *m)
{
    struct sim_client *client = sim_client_of(world, node);
    struct sim_response response;
    if (m->kind != SIM_MESSAGE_RESPONSE || !client->open ||
        !sim_response_decode(&response, m->data, m->size_bytes) ||
        response.sequence != client->sequence) {
        return; /* Corrupt, or of a finished operation. */
    }
    if (client->token && response.token_count > 0) {
        sim_token_decode(client->token, response.words + 8 * (size_t)response.count,
                         response.token_count);
    }
    const uint64_t hint = response.count > 0 ? sim_get64(response.words) : SIM_NOBODY;
    /* Success counts for any attempt; a rejection counts only for its own. A second copy of one, or
     * a late one, must not end the attempt under way, which may still take effect. */
    const bool current = client->waiting && m->from == server_of(world, client);
    /* But one that has a copy may be of an earlier attempt at the same server. */
    client->in_doubt |=
        current && (m->fate & SIM_FATE_DUPLICATED) && world->history[client->row].attempts > 1;
    switch (response.answer) {
    case SIM_ANSWER_OK:
        if (sim_response_fits(world, &response, &world->history[client->row])) {
            finish(world, node, SIM_OUTCOME_OK, m->from, &response);
        }
        break;
    case SIM_ANSWER_FAILED:
        world->metrics.cas_mismatches +=
            client->measured && world->history[client->row].operation.function == SIM_CAS;
        finish(world, node, SIM_OUTCOME_FAIL, m->from, &response);
        break;
    case SIM_ANSWER_NOT_LEADER:
    case SIM_ANSWER_REFUSED:
        if (current) {
            try_again(world, node, response.answer == SIM_ANSWER_NOT_LEADER ? hint : SIM_NOBODY);
        }
        break;
    default:
        break; /* Not an answer that a node can give. */
    }
}
