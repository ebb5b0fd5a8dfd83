/* Clients: from operations drawn at random to a script, then fewer and simpler steps, by fewer
 * sessions. */
#include <stdlib.h>

#include "scenarios/src/shrink/shrink.h"

/* ---- From random operations to steps -------------------------------------------------------- */

/* The values that the loader gives to workloads with a script, which do not use them. */
static void become_scripted(struct sim_workload *w, const struct sim_node_kind *kind)
{
    w->scripted = true;
    w->open_loop = false;
    w->interval = (struct sim_dist){.kind = SIM_DIST_CONSTANT, .a = 10 * SIM_MS};
    sim_workload_init_weights(w, kind);
    w->start_ns = 0;
    w->stop_ns = SIM_NEVER;
    w->operations = 0;
}

/* Values by number of the operation, so that compare-and-set can name them. */
static uint64_t value_number(const struct sim_history_row *rows, size_t count, uint64_t value)
{
    for (size_t i = 0; value && i < count; i++) {
        if (rows[i].operation.value == value && rows[i].operation.function != SIM_TXN) {
            return i + 1;
        }
    }
    return 0;
}

static void fill_step(const struct sim_plan *plan, const struct sim_history_row *rows, size_t row,
                      struct sim_script_step *step)
{
    const struct sim_operation *o = &rows[row].operation;
    const struct sim_argument *value =
        &sim_operation_type(sim_plan_asked_kind(plan, o->client), o->function)->value;
    *step = (struct sim_script_step){.client = o->client,
                                     .server = SIM_NOBODY,
                                     .function = o->function,
                                     .key = o->key,
                                     .value = value->high   ? o->value
                                              : value->name ? row + 1
                                                            : 0,
                                     .expected = o->expected};
    if (o->function == SIM_TXN) {
        step->value = 0;
    } else if (o->function == SIM_CAS) {
        step->expected = value_number(rows, row, o->expected);
    }
}

/* The i-th INVOKE is the i-th row of the history; its first ATTEMPT says whom it asks. A session
 * continues with the node that answered it last, so either all steps (`all`) or only the first one
 * name a node. Operations that nodes send to other groups follow from those of clients. */
static uint32_t fill_script(const struct sim_plan *plan, const struct shrink_watch *watch,
                            const struct sim_history_row *rows, size_t row_count, uint64_t until_ns,
                            bool all, struct sim_script_step *script)
{
    uint32_t count = 0;
    size_t row = 0;
    uint64_t sequence = 0; /* Of the last step. */
    for (size_t i = 0; i < watch->count; i++) {
        const struct sim_record *r = &watch->records[i];
        if (r->time_ns > until_ns) {
            break;
        }
        if (r->kind == SIM_REC_INVOKE && row < row_count && count < SIM_SCRIPT_MAX) {
            if (sim_session_number(rows[row].operation.client) == 0) {
                fill_step(plan, rows, row, &script[count]);
                script[count++].at_ns = r->time_ns;
                sequence = rows[row].operation.sequence;
            }
            row++;
        } else if (r->kind == SIM_REC_ATTEMPT && count > 0 && script[count - 1].client == r->node &&
                   r->b == 1 && (all || sequence == 1)) {
            script[count - 1].server = r->peer;
        }
    }
    return count;
}

static void try_script(struct shrink *s, bool all)
{
    struct shrink_watch watch;
    struct sim_world *world;
    struct sim_plan candidate;
    if (shrink_watch(s, 1u << SIM_REC_INVOKE | 1u << SIM_REC_ATTEMPT, &watch, &world) &&
        sim_world_history_discarded(world) == 0 && shrink_copy(s, &candidate)) {
        size_t row_count;
        const struct sim_history_row *rows = sim_world_history(world, &row_count);
        struct sim_script_step *script = calloc(row_count + 1, sizeof *script);
        for (uint32_t i = 0; i < candidate.workload_count; i++) {
            struct sim_workload *w = &candidate.workloads[i];
            become_scripted(w, sim_plan_group_kind(&candidate, w->target_group));
        }
        free(candidate.script);
        candidate.script = script;
        candidate.script_count =
            script ? fill_script(&candidate, &watch, rows, row_count, s->failure.at_ns, all, script)
                   : 0;
        shrink_try(s, &candidate);
    }
    free(watch.records);
}

static bool is_said(const struct sim_plan *plan)
{
    bool said = true;
    for (uint32_t i = 0; i < plan->workload_count; i++) {
        said = said && plan->workloads[i].scripted;
    }
    for (uint32_t i = 0; i < plan->script_count; i++) {
        said = said && plan->script[i].server != SIM_NOBODY;
    }
    return said;
}

void shrink_scripts(struct shrink *s)
{
    if (!is_said(&s->best)) {
        try_script(s, false);
        try_script(s, true);
    }
}

/* ---- Simpler steps -------------------------------------------------------------------------- */

static bool same_step(const struct sim_script_step *a, const struct sim_script_step *b)
{
    return a->at_ns == b->at_ns && a->client == b->client && a->server == b->server &&
           a->function == b->function && a->key == b->key && a->value == b->value &&
           a->expected == b->expected;
}

static void try_step(struct shrink *s, uint32_t index, const struct sim_script_step *step)
{
    struct sim_plan candidate;
    if (!same_step(step, &s->best.script[index]) && shrink_copy(s, &candidate)) {
        candidate.script[index] = *step;
        shrink_try(s, &candidate);
    }
}

/* The first number of a range, or else `usual`. */
static uint64_t simplest(const struct sim_argument *argument, uint64_t usual)
{
    return argument->high ? argument->low : argument->name ? usual : 0;
}

/* Simplify a step to a write of a unique value to the first key, at any node. */
static void simplify_step(struct shrink *s, uint32_t index)
{
    struct sim_script_step step = s->best.script[index];
    const struct sim_node_kind *kind = sim_plan_asked_kind(&s->best, step.client);
    if (sim_operation_type(kind, SIM_WRITE)) {
        step.function = SIM_WRITE;
        step.key = 1;
        step.value = 0;
        step.expected = 0;
        try_step(s, index, &step);
    }
    step = s->best.script[index];
    const struct sim_operation_type *type = sim_operation_type(kind, step.function);
    step.key = step.function == SIM_TXN ? step.key : simplest(&type->key, 1);
    try_step(s, index, &step);
    step = s->best.script[index];
    step.value = simplest(&type->value, 0);
    try_step(s, index, &step);
}

void shrink_script(struct shrink *s)
{
    shrink_ddmin(s, SHRINK_SCRIPT);
    for (uint32_t i = 0; i < s->best.script_count && !shrink_is_over(s); i++) {
        simplify_step(s, i);
    }
}

/* ---- Fewer sessions ------------------------------------------------------------------------- */

static bool has_steps(const struct sim_plan *plan, uint32_t client)
{
    if (!plan->workloads[plan->nodes[client].group].scripted) {
        return true;
    }
    for (uint32_t i = 0; i < plan->script_count; i++) {
        if (plan->script[i].client == client) {
            return true;
        }
    }
    return false;
}

/* Remove clients that do nothing, except for the first `spared` ones. */
static bool keep_busy(struct sim_plan *plan, uint64_t spared, uint64_t unused)
{
    uint32_t map[SIM_NODES_MAX];
    uint32_t idle = 0;
    for (uint32_t i = 0, kept = 0; i < plan->node_count; i++) {
        map[i] = plan->nodes[i].kind || has_steps(plan, i) || idle++ < spared ? kept++ : SIM_NOBODY;
    }
    shrink_renumber(plan, map);
    return idle > spared;
}

/* An idle client may be needed to test whether the cluster still responds. */
static bool drop_idle(struct shrink *s)
{
    return shrink_change(s, keep_busy, 0, 0) || shrink_change(s, keep_busy, 1, 0);
}

static bool hand_over(struct sim_plan *plan, uint64_t from, uint64_t to)
{
    for (uint32_t i = 0; i < plan->script_count; i++) {
        if (plan->script[i].client == from) {
            plan->script[i].client = (uint32_t)to;
        }
    }
    return true;
}

void shrink_sessions(struct shrink *s)
{
    drop_idle(s);
    uint32_t first = 0;
    while (first < s->best.node_count && s->best.nodes[first].kind) {
        first++;
    }
    for (uint32_t from = s->best.node_count; from-- > first + 1 && !shrink_is_over(s);) {
        for (uint32_t to = first; to < from; to++) {
            const bool same = s->best.nodes[from].group == s->best.nodes[to].group;
            if (same && shrink_change(s, hand_over, from, to)) {
                drop_idle(s);
                break;
            }
        }
    }
}

/* ---- Operations drawn at random ------------------------------------------------------------- */

/* Clients with random operations: fewer sessions, lower rates, and an earlier end. The failure
 * rarely needs a particular operation, so with other seeds a few are enough. */

#define WORKLOAD_LUCK 20
#define OPERATIONS_MAX 64 /* More than that are not worth counting. */

static bool keep_sessions(struct sim_plan *plan, uint64_t workload, uint64_t count)
{
    uint32_t map[SIM_NODES_MAX];
    const struct sim_workload *w = &plan->workloads[workload];
    for (uint32_t i = 0, kept = 0; i < plan->node_count; i++) {
        const bool gone = i >= w->first_client + count && i < w->first_client + w->client_count;
        map[i] = gone ? SIM_NOBODY : kept++;
    }
    shrink_renumber(plan, map);
    return true;
}

static bool limit_operations(struct sim_plan *plan, uint64_t workload, uint64_t operations)
{
    plan->workloads[workload].operations = operations;
    return true;
}

/* One session, or at least half of them, again and again. */
static void fewer_sessions(struct shrink *s, uint32_t workload)
{
    uint32_t count;
    while ((count = s->best.workloads[workload].client_count) > 1 && !shrink_is_over(s)) {
        if (!shrink_change(s, keep_sessions, workload, 1) &&
            (count < 4 || !shrink_change(s, keep_sessions, workload, count / 2))) {
            break;
        }
    }
}

static void fewer_operations(struct shrink *s, uint32_t workload)
{
    for (uint64_t count = 1; count <= OPERATIONS_MAX && count < s->failure.operations; count *= 2) {
        const uint64_t limit = s->best.workloads[workload].operations;
        if ((limit && limit <= count) || shrink_change(s, limit_operations, workload, count)) {
            return;
        }
    }
}

void shrink_workloads(struct shrink *s)
{
    const uint32_t luck = s->luck;
    s->luck = WORKLOAD_LUCK;
    for (uint32_t i = 0; i < s->best.workload_count; i++) {
        if (!s->best.workloads[i].scripted) {
            fewer_operations(s, i);
            fewer_sessions(s, i);
        }
    }
    s->luck = luck;
}
