/* The beginning and the end of an operation in the history, for clients and for nodes that call. */
#include "sim/client/client_internal.h"

bool sim_row_is_measured(const struct sim_world *world, const struct sim_history_row *row)
{
    const struct sim_plan *plan = world->plan;
    bool measured = row->due_ns < plan->duration_ns || world->phase == 0;
    for (uint32_t i = 0; !measured && i < plan->script_count; i++) {
        const struct sim_script_step *step = &plan->script[i];
        measured = step->client == row->operation.client && step->at_ns == row->due_ns;
    }
    return measured;
}

size_t sim_row_begin(struct sim_world *world, const struct sim_history_row *draft)
{
    const struct sim_operation *o = &draft->operation;
    if (!sim_arena_grow_cold(world->arena, &world->history, &world->history_capacity,
                             world->history_count + 1, sizeof *world->history)) {
        world->out_of_memory = true;
        return SIZE_MAX;
    }
    struct sim_history_row *row = &world->history[world->history_count];
    sim_arena_will_write(world->arena, row, sizeof *row);
    *row = *draft;
    row->invoke_ns = world->now_ns;
    row->return_ns = SIM_NEVER;
    row->server = SIM_NOBODY;
    row->outcome = SIM_OUTCOME_OPEN;
    uint64_t what = sim_trace_fold(o->key, o->value);
    if (o->function >= SIM_TXN) {
        what = sim_trace_fold(what, o->expected);
    }
    sim_world_record(world, SIM_REC_INVOKE, sim_session_node(o->client), SIM_NOBODY, o->function, 0,
                     o->sequence, what);
    row->invoke_event = world->trace.count;
    return world->history_count++;
}

/* Store the answer in the history; `list`: of any number of words. False if the world is full. */
static bool keep_answer(struct sim_world *world, struct sim_history_row *row,
                        const struct sim_response *response, bool list)
{
    static const uint64_t nothing[1];
    if (!list) {
        row->result = response->count > 0 ? sim_get64(response->words) : 0;
        return true;
    }
    row->result = row->operation.function == SIM_TXN ? 0 : response->count;
    row->words = nothing;
    if (response->count == 0) {
        return true;
    }
    uint64_t *words = sim_world_alloc_cold(world, response->count * sizeof *words);
    if (!words) {
        return false;
    }
    for (uint32_t i = 0; i < response->count; i++) {
        words[i] = sim_get64(response->words + 8 * (size_t)i);
    }
    row->words = words;
    row->word_count = response->count;
    return true;
}

bool sim_row_end(struct sim_world *world, size_t place, enum sim_outcome outcome, uint32_t server,
                 const struct sim_response *response)
{
    struct sim_history_row *row = &world->history[place];
    const struct sim_operation *o = &row->operation;
    sim_arena_will_write(world->arena, row, sizeof *row);
    row->outcome = outcome;
    row->server = server;
    const bool list = response && outcome == SIM_OUTCOME_OK && sim_row_type(world, row)->list;
    if (response && !keep_answer(world, row, response, list)) {
        return false;
    }
    row->return_ns = outcome == SIM_OUTCOME_INFO ? SIM_NEVER : world->now_ns;
    sim_world_record(
        world, SIM_REC_RETURN, sim_session_node(o->client), server, outcome, 0, o->sequence,
        list ? sim_hash_bytes(response->words, 8 * (size_t)response->count) : row->result);
    row->result = outcome == SIM_OUTCOME_INFO ? world->now_ns : row->result;
    row->return_event = outcome == SIM_OUTCOME_INFO ? 0 : world->trace.count;
    sim_checks_ended(sim_checks_of(world, row->group), row);
    return true;
}
