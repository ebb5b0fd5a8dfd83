/* Checks of a node kind's own: each group has those of its kind. They are notified by the group's
 * own nodes and by those of the groups that its settings name. */
#include "sim/check/checker.h"
#include "sim/check/figure.h"
#include "sim/check/ghost.h"
#include "sim/load.h"
#include "sim/plan/configuration.h"
#include "sim/plan/product.h"
#include "sim/world/inspect.h"

#include <stdarg.h>
#include <stdio.h>

struct sim_checker {
    struct sim_checks *checks;
    const struct sim_check_kind *kind;
    uint32_t number;
    bool enabled;
    bool listens; /* A check without a verdict still measures its figures. */
    struct sim_checker *next_listener;
    struct sim_checker *next_observer;
    void *state;
    uint64_t *figures;
    uint32_t paused_count; /* Of nodes. */
    struct sim_ghost_map map;
    struct sim_check_state verdict;
};

/* ---- Events from the world --------------------------------------------------------------- */

/* Checks also hear the other groups that the settings of their own group name. */
static void find_named_groups(struct sim_checks *checks)
{
    struct sim_world *world = checks->world;
    checks->hears = sim_world_alloc(world, world->plan->group_count * sizeof *checks->hears);
    for (uint32_t g = 0; checks->hears && g < world->plan->group_count; g++) {
        checks->hears[g] = g != checks->number && sim_group_names(world->plan, checks->number, g);
    }
}

/* Put a check at the front of the lists of the events that it takes. */
static void subscribe(struct sim_checks *checks, struct sim_checker *c)
{
    if (c->listens && c->kind->told) {
        c->next_listener = checks->listeners;
        checks->listeners = c;
    }
    if (c->kind->observed) {
        c->next_observer = checks->observers;
        checks->observers = c;
    }
    if (c->enabled && c->kind->promises) {
        sim_promises_add(checks, c, c->kind->promises);
    }
}

bool sim_checkers_init(struct sim_checks *checks)
{
    struct sim_world *world = checks->world;
    const struct sim_node_kind *kind = world->nodes[checks->group.first_node].kind;
    checks->own_count = kind->check_count;
    checks->own = sim_world_alloc(world, kind->check_count * sizeof *checks->own);
    for (uint32_t i = kind->check_count; i-- > 0 && !world->out_of_memory;) {
        struct sim_checker *c = &checks->own[i];
        c->checks = checks;
        c->kind = &kind->checks[i];
        c->number = SIM_CHECKS_OF_KIND + i;
        c->enabled = sim_plan_check(world->plan, checks->number, c->number) != NULL;
        c->listens = c->enabled || c->kind->figure_count > 0;
        c->verdict.verdict = SIM_VACUOUS;
        c->state = sim_world_alloc(world, c->kind->state_bytes);
        c->figures = sim_world_alloc(world, c->kind->figure_count * sizeof *c->figures);
        subscribe(checks, c);
    }
    if (kind->check_count > 0) {
        find_named_groups(checks);
    }
    return !world->out_of_memory;
}

static void hear(struct sim_checks *checks, const struct sim_told *told)
{
    for (struct sim_checker *c = checks->listeners; c; c = c->next_listener) {
        c->kind->told(c->state, c, told);
    }
}

void sim_checks_told(struct sim_checks *checks, const struct sim_told *told)
{
    struct sim_world *world = checks->world;
    hear(checks, told);
    for (uint32_t g = 0; g < world->plan->group_count; g++) {
        struct sim_checks *others = &world->checks[g];
        if (others->hears && others->hears[checks->number]) {
            hear(others, told);
        }
    }
}

void sim_observe(struct sim_env *env, uint32_t group, const void *observation)
{
    struct sim_checks *checks = group == SIM_NOBODY ? env->checks : &env->world->checks[group];
    const struct sim_sink *sink = env->world->trace.sink;
    if (sink && sink->observed) {
        sink->observed(sink->context, env->id, observation);
    }
    for (struct sim_checker *c = checks->observers; c; c = c->next_observer) {
        c->kind->observed(c->state, c, env->id, observation);
    }
}

void sim_checkers_ended(struct sim_checks *checks, const struct sim_history_row *row)
{
    for (uint32_t i = 0; i < checks->own_count; i++) {
        struct sim_checker *c = &checks->own[i];
        if (c->listens && c->kind->ended) {
            c->kind->ended(c->state, c, row);
        }
    }
}

/* The operation that a group's checks want to ask of a node; else SIM_ASK_LATER if a check waits;
 * else SIM_NOBODY. A check that waits must not keep another check from asking. */
static uint32_t asked_of(struct sim_checks *checks, uint32_t node)
{
    for (uint32_t i = 0; i < checks->own_count; i++) {
        struct sim_checker *c = &checks->own[i];
        if (c->paused_count > 0) {
            return c->kind->asks(c->state, c, node);
        }
    }
    uint32_t function = SIM_NOBODY;
    for (uint32_t i = 0; i < checks->own_count && function >= SIM_ASK_LATER; i++) {
        struct sim_checker *c = &checks->own[i];
        if (c->enabled && c->kind->asks) {
            const uint32_t asked = c->kind->asks(c->state, c, node);
            function = asked < function ? asked : function;
        }
    }
    return function;
}

uint32_t sim_checker_ask_key(struct sim_checker *checker, uint32_t function, uint64_t key)
{
    checker->checks->world->asked_function = function;
    checker->checks->world->asked_key = key;
    checker->checks->world->asks_keys = true;
    return function;
}

void sim_checker_pause(struct sim_checker *checker, uint32_t node, bool paused)
{
    checker->paused_count = paused ? checker->paused_count + 1 : checker->paused_count - 1;
    (paused ? sim_host_pause : sim_host_resume)(checker->checks->world, node);
}

/* Have a client ask a node, if one is idle. */
static void ask(struct sim_checks *checks, uint32_t node, uint32_t function)
{
    struct sim_ghost_node *asked = &checks->nodes[node];
    const uint64_t due_ns = sim_clients_do(checks->world, node, function);
    if (due_ns > 0 && (asked->answer_due_ns == 0 || asked->question != function)) {
        asked->question = function;
        asked->answer_due_ns = due_ns;
    }
}

bool sim_checkers_ask(struct sim_world *world)
{
    bool any = false;
    world->asks_keys = false;
    for (uint32_t g = 0; g < world->plan->group_count; g++) {
        struct sim_checks *checks = &world->checks[g];
        for (uint32_t i = 0; i < checks->group.node_count; i++) {
            const uint32_t node = checks->group.first_node + i;
            const bool up = world->nodes[node].up && sim_group_has_clients(world->plan, g);
            const uint32_t function = up ? asked_of(checks, node) : SIM_NOBODY;
            any |= function != SIM_NOBODY;
            if (function < SIM_ASK_LATER) {
                ask(checks, node, function);
            }
            world->asked_key = 0;
        }
    }
    return any;
}

void sim_checkers_finish(struct sim_checks *checks)
{
    const struct sim_world *world = checks->world;
    if (!world->out_of_memory && !world->cut_short) {
        sim_promises_finish(checks);
    }
    for (uint32_t i = 0; i < checks->own_count; i++) {
        struct sim_checker *c = &checks->own[i];
        const bool whole = !world->out_of_memory && !world->cut_short;
        if (whole && c->listens && c->kind->finish) {
            sim_check_forget_names(checks);
            c->kind->finish(c->state, c);
        }
        if (c->enabled && !c->verdict.judged) {
            sim_check_conclude(checks, &c->verdict);
        }
    }
}

const struct sim_check_state *sim_checkers_state(const struct sim_checks *checks, uint32_t place)
{
    assert(place < checks->own_count);
    return &checks->own[place].verdict;
}

/* ---- Results of a check ------------------------------------------------------------------ */

void sim_checker_exercise(struct sim_checker *checker)
{
    checker->verdict.exercised++;
}

static void violate(struct sim_checker *checker, uint32_t node, struct sim_moment moment,
                    const char *format, va_list arguments)
{
    struct sim_check_state *state = &checker->verdict;
    if (!checker->enabled || state->violated || checker->checks->world->out_of_memory) {
        sim_check_forget_names(checker->checks);
        return;
    }
    if (checker->kind->asks && checker->checks->world->real_clock) {
        state->judged = true;
        state->verdict = SIM_UNKNOWN;
        (void)snprintf(state->detail, sizeof state->detail, SIM_CHECK_REAL_CLOCK);
        sim_check_forget_names(checker->checks);
        return;
    }
    (void)vsnprintf(state->detail, sizeof state->detail, format, arguments);
    state->exercised += state->exercised == 0;
    sim_check_latch(checker->checks, checker->number, state, node,
                    moment.event ? moment.at_ns : sim_checker_now_ns(checker), moment.event);
}

void sim_checker_violate(struct sim_checker *checker, uint32_t node, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    violate(checker, node, (struct sim_moment){0}, format, arguments);
    va_end(arguments);
}

void sim_checker_violate_at(struct sim_checker *checker, uint32_t node, struct sim_moment moment,
                            const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    violate(checker, node, moment, format, arguments);
    va_end(arguments);
}

void sim_checker_mark_lost(const struct sim_checker *checker, uint32_t node, uint64_t acked_ns,
                           uint32_t count)
{
    const struct sim_load_sink *sink = sim_load_sink_of(checker->checks->world);
    if (sink) {
        sink->lost(sink->context, node, acked_ns, count);
    }
}

void sim_checker_mark_operation(const struct sim_checker *checker,
                                const struct sim_history_row *row, uint64_t stale_ns)
{
    const struct sim_load_sink *sink = sim_load_sink_of(checker->checks->world);
    if (sink && sink->marked) {
        sink->marked(sink->context, row, stale_ns);
    }
}

uint64_t sim_checker_erased_writes(const struct sim_checker *checker)
{
    return sim_client_service_erased(checker->checks->world, checker->checks->number);
}

uint64_t sim_load_gap_ns(const struct sim_checker *checker)
{
    return sim_client_service_gap_ns(checker->checks->world, checker->checks->number);
}

struct sim_moment sim_checker_moment(const struct sim_checker *checker)
{
    return (struct sim_moment){sim_checker_now_ns(checker), checker->checks->world->trace.count};
}

void sim_checker_figure(struct sim_checker *checker, uint32_t figure, uint64_t value)
{
    assert(figure < checker->kind->figure_count);
    /* A count does not tell whose operations caused it, so it stops at a check's first one. */
    const struct sim_checks *checks = checker->checks;
    if (!checks->world->checks_have_asked || checks->finished ||
        checker->kind->figures[figure].is_time) {
        checker->figures[figure] = value;
    }
}

void sim_checker_part(struct sim_checker *checker, const char *breakdown, const char *part,
                      uint64_t value)
{
    struct sim_figure_part **at = &checker->checks->parts;
    while (*at && (strcmp((*at)->name, part) != 0 || strcmp((*at)->breakdown, breakdown) != 0)) {
        at = &(*at)->next;
    }
    struct sim_figure_part *p =
        *at ? *at : sim_checker_alloc(checker, sizeof *p + strlen(part) + 1);
    if (!p) {
        return;
    }
    *at = *at ? p->next : NULL;
    p->breakdown = breakdown;
    p->value += value;
    memcpy(p->name, part, strlen(part) + 1);
    for (at = &checker->checks->parts; *at; at = &(*at)->next) {
        const int order = strcmp((*at)->breakdown, breakdown);
        if (order > 0 || (order == 0 && (*at)->value < p->value)) {
            break;
        }
    }
    p->next = *at;
    *at = p;
}

uint64_t sim_checkers_figure(const struct sim_world *world, uint32_t group, uint32_t figure)
{
    const struct sim_checker *c = world->checks[group].own;
    for (; figure >= c->kind->figure_count; c++) {
        figure -= c->kind->figure_count;
    }
    return c->figures[figure];
}

/* ---- Queries of a check -------------------------------------------------------------------- */

uint64_t sim_checker_get(const struct sim_checker *checker, uint64_t a, uint64_t b)
{
    const uint64_t kept = sim_ghost_get(&checker->map, a, b); /* The value plus 1; 0: none. */
    return kept ? kept - 1 : 0;
}

void sim_checker_put(struct sim_checker *checker, uint64_t a, uint64_t b, uint64_t value)
{
    assert(value < UINT64_MAX);
    (void)sim_ghost_put(checker->checks->world, &checker->map, a, b, value + 1);
}

void *sim_checker_alloc(struct sim_checker *checker, size_t size_bytes)
{
    return sim_world_alloc(checker->checks->world, size_bytes);
}

uint64_t sim_checker_now_ns(const struct sim_checker *checker)
{
    return checker->checks->world->now_ns;
}

uint64_t sim_checker_end_ns(const struct sim_checker *checker)
{
    const struct sim_world *world = checker->checks->world;
    return sim_add_sat(world->demand_ns, world->plan->settle_ns);
}

bool sim_checker_had_time(const struct sim_checker *checker, uint32_t node, uint32_t function)
{
    const struct sim_ghost_node *asked = &checker->checks->nodes[node];
    return sim_checker_state(checker, node) && asked->answer_due_ns > 0 &&
           asked->question == function && checker->checks->world->now_ns >= asked->answer_due_ns;
}

const struct sim_node_kind *sim_checker_kind(const struct sim_checker *checker)
{
    return sim_plan_group_kind(checker->checks->world->plan, checker->checks->number);
}

uint32_t sim_checker_nodes(const struct sim_checker *checker)
{
    return checker->checks->group.node_count;
}

uint32_t sim_checker_node(const struct sim_checker *checker, uint32_t place)
{
    assert(place < checker->checks->group.node_count);
    return checker->checks->group.first_node + place;
}

const char *sim_checker_name(const struct sim_checker *checker, uint32_t node)
{
    return sim_check_node_name(checker->checks, node);
}

int64_t sim_checker_setting(const struct sim_checker *checker, uint32_t setting)
{
    const struct sim_env *env = &checker->checks->world->nodes[checker->checks->group.first_node];
    assert(setting < env->kind->setting_count);
    return env->plan->settings[setting].low;
}

uint32_t sim_checker_nodes_of(const struct sim_checker *checker, uint32_t group)
{
    assert(group < checker->checks->world->plan->group_count);
    return checker->checks->world->plan->groups[group].node_count;
}

uint32_t sim_checker_node_of(const struct sim_checker *checker, uint32_t group, uint32_t place)
{
    assert(place < sim_checker_nodes_of(checker, group));
    return checker->checks->world->plan->groups[group].first_node + place;
}

uint64_t sim_checker_disk_end(const struct sim_checker *checker, uint32_t node, uint32_t file)
{
    assert(node < checker->checks->node_count);
    return sim_disk_cached_end(checker->checks->world->nodes[node].disk, file);
}

const uint8_t *sim_checker_disk(const struct sim_checker *checker, uint32_t node, uint32_t file,
                                uint64_t position, uint32_t *size_bytes)
{
    assert(node < checker->checks->node_count);
    return sim_disk_cached(checker->checks->world->nodes[node].disk, file, position, size_bytes);
}

const void *sim_checker_state(const struct sim_checker *checker, uint32_t node)
{
    const struct sim_checks *checks = checker->checks;
    assert(node < checks->node_count);
    const struct sim_env *env = &checks->world->nodes[node];
    return env->up && !checks->nodes[node].failed ? env->state : NULL;
}

uint64_t sim_checker_down_ns(const struct sim_checker *checker, uint32_t node)
{
    assert(node < checker->checks->node_count);
    return checker->checks->world->nodes[node].down_ns;
}

uint32_t sim_checker_sole_leader(const struct sim_checker *checker)
{
    uint32_t leader = SIM_NOBODY;
    uint32_t count = 0;
    for (uint32_t i = 0; i < sim_checker_nodes(checker); i++) {
        const struct sim_env *env = &checker->checks->world->nodes[sim_checker_node(checker, i)];
        if (sim_leads(env)) {
            leader = env->id;
            count++;
        }
    }
    return count == 1 ? leader : SIM_NOBODY;
}

uint64_t sim_checker_data_lost_ns(const struct sim_checker *checker, uint32_t node)
{
    assert(node < checker->checks->node_count);
    return checker->checks->world->nodes[node].data_lost_ns;
}

static bool is_near(const struct sim_checker *checker, uint32_t group)
{
    return group == checker->checks->number || checker->checks->hears[group];
}

struct sim_checker *sim_checker_find(const struct sim_checker *checker, const char *name,
                                     void **state)
{
    const struct sim_world *world = checker->checks->world;
    for (uint32_t g = 0; g < world->plan->group_count; g++) {
        for (uint32_t i = 0; i < world->checks[g].own_count; i++) {
            struct sim_checker *other = &world->checks[g].own[i];
            if (strcmp(other->kind->name, name) == 0 && is_near(checker, g)) {
                *state = other->state;
                return other;
            }
        }
    }
    return NULL;
}

int64_t sim_checker_setting_named(const struct sim_checker *checker, const char *name,
                                  int64_t fallback)
{
    const struct sim_plan *plan = checker->checks->world->plan;
    for (uint32_t g = 0; g < plan->group_count; g++) {
        const struct sim_plan_node *node = sim_group_node(plan, g);
        const uint32_t setting = sim_setting_named(node->kind, name);
        if (setting != SIM_NOBODY && is_near(checker, g)) {
            return node->settings[setting].low;
        }
    }
    return fallback;
}
