#include "sim/world/inspect.h"

#include "sim/plan/messages.h"
#include "sim/world/world_internal.h"

void sim_world_set_sink(struct sim_world *world, const struct sim_sink *sink)
{
    world->trace.sink = sink;
}

bool sim_inspect_item(const struct sim_world *world, uint32_t node, size_t place,
                      struct sim_item *item)
{
    const struct sim_env *env = &world->nodes[node];
    const struct sim_replica *replica = node < world->server_count ? env->kind->replica : NULL;
    if (!replica || !env->up || world->failed || world->out_of_memory ||
        place >= replica->count(env->state)) {
        return false;
    }
    replica->item(env->state, place, item);
    return true;
}

/* It ends a piece early, so that the main loop needs no test of its own. */
void sim_inspect_run_to_event(struct sim_world *world, uint64_t until_ns, uint64_t event)
{
    enum sim_stop stop = SIM_STOP_PIECE;
    while (stop == SIM_STOP_PIECE && world->trace.count < event) {
        world->guard_after = world->guard_after < event ? world->guard_after : event - 1;
        stop = sim_world_run_piece(world, until_ns);
    }
}

static bool has_partitions(const struct sim_env *env)
{
    return env->kind->drawing && env->kind->drawing->partition;
}

uint32_t sim_inspect_log_count(const struct sim_world *world, uint32_t node)
{
    const struct sim_env *env = &world->nodes[node];
    if (!env->kind || !env->up || world->failed) { /* A failed node's state may be corrupt. */
        return 0;
    }
    if (has_partitions(env) && env->kind->drawing->partition_count) {
        return env->kind->drawing->partition_count(env->state);
    }
    return has_partitions(env) || env->kind->consensus;
}

bool sim_inspect_log(const struct sim_world *world, uint32_t node, uint32_t number,
                     struct sim_drawn_log *out)
{
    const struct sim_env *env = &world->nodes[node];
    if (has_partitions(env)) {
        return env->kind->drawing->partition(env->state, number, out);
    }
    struct sim_view view;
    env->kind->consensus->view(env->state, &view);
    *out = (struct sim_drawn_log){.leads = view.role == SIM_ROLE_LEADER,
                                  .term = (int64_t)view.term,
                                  .first = (int64_t)view.first_index,
                                  .last = (int64_t)view.last_index,
                                  .commit = (int64_t)view.commit_index};
    return view.first_index > 0; /* Else its boot still waits for the cpu. */
}

bool sim_inspect_entry(const struct sim_world *world, uint32_t node, uint32_t number, int64_t index,
                       struct sim_entry_id *id)
{
    const struct sim_env *env = &world->nodes[node];
    return has_partitions(env) ? env->kind->drawing->entry(env->state, env, number, index, id)
                               : env->kind->consensus->entry(env->state, (uint64_t)index, id);
}

const struct sim_operation *sim_inspect_operation(const struct sim_world *world, uint32_t node,
                                                  int64_t index)
{
    const struct sim_env *env = &world->nodes[node];
    const struct sim_drawing *drawing = env->kind->drawing;
    return drawing && drawing->operation ? drawing->operation(env->state, (uint64_t)index) : NULL;
}

uint64_t sim_inspect_written(const struct sim_world *world, uint32_t node, uint32_t number,
                             int64_t index)
{
    const struct sim_drawing *drawing = world->nodes[node].kind->drawing;
    struct sim_entry_id id;
    if (!drawing || !sim_inspect_entry(world, node, number, index, &id)) {
        return 0;
    }
    const struct sim_operation *operation = sim_inspect_operation(world, node, index);
    if (operation) {
        return operation->function == SIM_WRITE ? operation->value : 0;
    }
    return drawing->written ? drawing->written(&id) : 0;
}

struct sim_drawn_node sim_inspect_node(const struct sim_world *world, uint32_t node, uint64_t key)
{
    const struct sim_env *env = &world->nodes[node];
    const struct sim_drawing *drawing = env->kind ? env->kind->drawing : NULL;
    struct sim_drawn_node out = {0};
    if (drawing && drawing->node && env->up && !world->failed) {
        drawing->node(env->state, env, key, &out);
    }
    if (out.latest_ns > 0) {
        out.waits_since_ns = sim_clock_true_ns(&env->clock, out.waits_since_ns);
        out.earliest_ns = sim_clock_true_ns(&env->clock, out.earliest_ns);
        out.latest_ns = sim_clock_true_ns(&env->clock, out.latest_ns);
    }
    return out;
}

void sim_inspect_fields(const struct sim_world *world, uint32_t node,
                        struct sim_drawn_field out[SIM_DRAWN_FIELDS])
{
    const struct sim_env *env = &world->nodes[node];
    const struct sim_drawing *drawing = env->kind ? env->kind->drawing : NULL;
    memset(out, 0, SIM_DRAWN_FIELDS * sizeof *out);
    if (drawing && drawing->fields && env->up && !world->failed) {
        drawing->fields(env->state, env, out);
    }
}

static struct sim_drawn_message drawn_response(const struct sim_message *m)
{
    struct sim_response response;
    if (!sim_response_decode(&response, m->data, m->data_bytes) || response.count == 0) {
        return (struct sim_drawn_message){0};
    }
    const uint64_t word = sim_get64(response.words);
    const bool redirects = response.answer == SIM_ANSWER_NOT_LEADER && word != SIM_NOBODY;
    return response.answer == SIM_ANSWER_OK ? (struct sim_drawn_message){SIM_SAYS_VALUE, word}
           : redirects                      ? (struct sim_drawn_message){SIM_SAYS_REDIRECT, word}
                                            : (struct sim_drawn_message){SIM_SAYS_REFUSED, 0};
}

struct sim_drawn_message sim_inspect_message(const struct sim_world *world)
{
    const struct sim_message *m = world->sent;
    struct sim_operation asked;
    if (m->kind == SIM_MESSAGE_RESPONSE) {
        return drawn_response(m);
    }
    if (m->kind == SIM_MESSAGE_REQUEST && sim_request_decode(&asked, m->data, m->data_bytes)) {
        return (struct sim_drawn_message){
            sim_function_reads(asked.function) ? SIM_SAYS_READ : SIM_SAYS_WRITE, asked.value};
    }
    const struct sim_node_kind *sender = world->nodes[m->from].kind;
    uint32_t number = m->kind;
    const bool shared = sender && sim_message_protocol(world->plan, sender, m->kind, &number);
    /* Either end may describe a protocol that they share. */
    const struct sim_node_kind *kind =
        shared && !sender->drawing ? world->nodes[m->to].kind : sender;
    return kind && kind->drawing && kind->drawing->message
               ? kind->drawing->message(shared ? number : m->kind, m->data, m->data_bytes)
               : (struct sim_drawn_message){0};
}

const struct sim_clock *sim_inspect_clock(const struct sim_world *world, uint32_t node)
{
    return &world->nodes[node].clock;
}

uint64_t sim_inspect_cost_nano_dollars(const struct sim_world *world)
{
    return world->metrics.cost_nano_dollars;
}

bool sim_inspect_is_periodic(const struct sim_world *world)
{
    return world->sending != SIM_NO_KEEP_ALIVE;
}
