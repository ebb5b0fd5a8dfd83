/* Building a world, and the one loop that runs it. */
#include "sim/plan/configuration.h"
#include "sim/plan/messages.h"
#include "sim/world/tests.h"
#include "sim/world/world_internal.h"

#include <stdio.h>

void *sim_world_alloc(struct sim_world *world, size_t size_bytes)
{
    void *memory = sim_arena_alloc(world->arena, size_bytes);
    world->out_of_memory |= !memory && size_bytes > 0;
    return memory;
}

void *sim_world_alloc_raw(struct sim_world *world, size_t size_bytes)
{
    void *memory = sim_arena_alloc_raw(world->arena, size_bytes);
    world->out_of_memory |= !memory && size_bytes > 0;
    return memory;
}

void *sim_world_alloc_cold(struct sim_world *world, size_t size_bytes)
{
    void *memory = sim_arena_alloc_cold(world->arena, size_bytes);
    world->out_of_memory |= !memory && size_bytes > 0;
    return memory;
}

void sim_world_push(struct sim_world *world, uint64_t time_ns, uint32_t kind, uint32_t target,
                    uint64_t data, uint64_t data2)
{
    if (SIM_UNLIKELY(time_ns == SIM_NEVER)) {
        return; /* Beyond the largest time: never. */
    }
    const struct sim_pending event = {
        .time_ns = time_ns, .kind = kind, .target = target, .data = data, .data2 = data2};
    if (SIM_UNLIKELY(sim_queue_push(world->queue, event) != SIM_OK)) {
        world->out_of_memory = true;
    }
}

/* ---- Building -------------------------------------------------------------------------- */

/* A node's random streams are derived from its name, so that other nodes do not change them. */
static void derive(struct sim_rng *rng, uint64_t seed, const char *what, const char *name)
{
    sim_rng_derive_hashed(rng, seed, sim_mix64(sim_hash_name(what) ^ sim_hash_name(name)));
}

static void tell_durable(void *context, uint32_t node, enum sim_durable_kind kind, uint32_t file,
                         uint64_t position, const struct sim_label *label)
{
    struct sim_world *world = context;
    if (world->nodes[node].kind->consensus) {
        sim_checks_durable(world->nodes[node].checks, node, kind, file, position, label);
    }
}

static void node_streams(const struct sim_world *world, struct sim_env *env)
{
    derive(&env->rng, world->seed, "node/", env->plan->name);
    derive(&env->clock_rng, world->seed, "clock/", env->plan->name);
}

static struct sim_rng disk_stream(const struct sim_world *world, const struct sim_env *env)
{
    struct sim_rng rng;
    derive(&rng, world->seed, "disk/", env->plan->name);
    return rng;
}

/* Uses a separate stream, so that a range of drifts does not change other random numbers. */
static int32_t draw_drift(const struct sim_world *world, const struct sim_plan_node *plan)
{
    const struct sim_clock_knobs *clock = &plan->host.clock;
    struct sim_rng rng;
    derive(&rng, world->seed, "drift/", plan->name);
    return clock->drift_ppb + (int32_t)sim_rng_between(&rng, 0, clock->drift_spread_ppb);
}

/* The tables of a server, as long as its kind needs them. */
static void node_tables(struct sim_world *world, struct sim_env *env)
{
    const struct sim_node_kind *kind = env->kind;
    const size_t settings_bytes = kind->setting_count * sizeof *env->settings;
    env->state = sim_world_alloc(world, kind->state_bytes);
    env->messages = sim_world_alloc(world, SIM_TALLIES * sizeof *env->messages);
    env->facts = sim_world_alloc(world, kind->fact_count * sizeof *env->facts);
    env->settings = sim_world_alloc(world, settings_bytes);
    env->setting_owner = sim_world_alloc(world, kind->setting_count * sizeof *env->setting_owner);
    uint32_t protocols = 0;
    while (kind->protocols && kind->protocols[protocols]) {
        protocols++;
    }
    env->protocols = sim_world_alloc(world, protocols * sizeof *env->protocols);
    env->disk = sim_disk_new(world->arena, disk_stream(world, env), env->id, tell_durable, world);
    if (world->out_of_memory || !env->disk || !sim_host_timers_reset(world, env)) {
        world->out_of_memory = true;
        return;
    }
    sim_disk_set_knobs(env->disk, &env->disk_knobs);
    for (uint32_t i = 0; kind->protocols && kind->protocols[i]; i++) {
        env->protocols[i] = sim_protocol_first(world->plan, kind->protocols[i]);
    }
    if (settings_bytes > 0) {
        memcpy(env->settings, env->plan->settings, settings_bytes);
        memset(env->setting_owner, 0xff, kind->setting_count * sizeof *env->setting_owner);
    }
}

static void node_init(struct sim_world *world, uint32_t id)
{
    struct sim_env *env = &world->nodes[id];
    const struct sim_plan_node *plan = &world->plan->nodes[id];
    env->world = world;
    env->plan = plan;
    env->kind = plan->kind;
    env->id = id;
    env->zone = plan->zone;
    env->absent = plan->absent;
    env->cpu = plan->host.cpu;
    env->disk_knobs = plan->host.disk;
    node_streams(world, env);
    struct sim_clock_knobs clock = plan->host.clock;
    clock.drift_ppb = env->drift_ppb = draw_drift(world, plan);
    sim_clock_init(&env->clock, &clock);
    if (!plan->kind) {
        env->up = true; /* A client is never down. */
        return;
    }
    env->leader_value = sim_leader_value(plan->kind);
    node_tables(world, env);
    if (!world->out_of_memory && !env->absent) {
        sim_world_push(world, 0, SIM_PEND_BOOT, id, 0, 0);
    }
}

static void world_fill(struct sim_world *world)
{
    const struct sim_plan *plan = world->plan;
    world->node_count = plan->node_count;
    while (world->server_count < plan->node_count && plan->nodes[world->server_count].kind) {
        world->server_count++;
    }
    sim_rng_derive(&world->tie_rng, world->seed, "ties");
    world->queue = sim_queue_new(world->arena);
    world->nodes = sim_world_alloc(world, plan->node_count * sizeof *world->nodes);
    if (!world->queue || !world->nodes || sim_net_init(world) != SIM_OK) {
        world->out_of_memory = true;
        return;
    }
    for (uint32_t id = 0; id < world->node_count && !world->out_of_memory; id++) {
        node_init(world, id);
    }
    if (world->out_of_memory || !sim_leadership_init(world) || !sim_checks_init(world) ||
        !sim_bounds_init(world) || sim_faults_init(world) != SIM_OK ||
        sim_clients_init(world) != SIM_OK) {
        world->out_of_memory = true;
        return;
    }
    world->demand_ns = sim_plan_test(plan) ? SIM_NEVER : plan->duration_ns;
    sim_world_push(world, world->demand_ns, SIM_PEND_PHASE, 0, 0, 0);
}

enum sim_status sim_world_new(struct sim_world **out, struct sim_arena *arena,
                              const struct sim_plan *plan, uint64_t seed,
                              const struct sim_sink *sink)
{
    struct sim_world *world = sim_arena_alloc(arena, sizeof *world);
    if (!world) {
        return SIM_ENOMEM;
    }
    world->arena = arena;
    world->plan = plan;
    world->seed = seed;
    world->run_seed = seed;
    world->current = SIM_NOBODY;
    sim_trace_init(&world->trace, arena, sink);
    world_fill(world);
    if (world->out_of_memory) {
        return SIM_ENOMEM;
    }
    *out = world;
    return SIM_OK;
}

void sim_world_reseed(struct sim_world *world, uint64_t salt)
{
    assert(world->current == SIM_NOBODY);
    world->seed = sim_mix64(sim_mix64(world->seed ^ sim_hash_name("reseed")) + salt);
    sim_rng_derive(&world->tie_rng, world->seed, "ties");
    for (uint32_t id = 0; id < world->node_count; id++) {
        struct sim_env *env = &world->nodes[id];
        node_streams(world, env);
        if (env->disk) {
            sim_disk_reseed(env->disk, disk_stream(world, env));
        }
    }
    sim_net_reseed(world);
    sim_clients_reseed(world);
}

/* ---- Running --------------------------------------------------------------------------- */

void sim_world_dispatch(struct sim_world *world, struct sim_env *env, const struct sim_event *event)
{
    world->current = env->id;
    env->kind->event(env->state, env, event);
    world->current = SIM_NOBODY;
    if (SIM_UNLIKELY(env->extra_cpu_ns)) {
        const uint64_t cost =
            sim_muldiv64(env->extra_cpu_ns, SIM_PPM, env->cpu.speed_ppm ? env->cpu.speed_ppm : 1);
        env->extra_cpu_ns = 0;
        /* At the end of a pause this runs in parallel with the interrupted work. */
        const uint64_t start = sim_max(env->cpu_busy_until_ns, world->now_ns);
        env->cpu_busy_until_ns = sim_add_sat(start, cost);
        world->metrics.cpu_busy_ns += cost;
    }
    if (env->kind->consensus) {
        sim_checks_moved(env->checks, env->id,
                         event->kind == SIM_EVENT_MESSAGE ? event->from : SIM_NOBODY);
    }
}

/* Of a group that has clients. */
static enum sim_verdict progress_of(const struct sim_world *world, uint32_t group)
{
    if (sim_clients_progressed(world, group)) {
        return SIM_HOLDS;
    }
    /* A service also needs a majority of each consensus group that it uses. */
    for (uint32_t g = 0; g < world->plan->group_count; g++) {
        const bool needed = g == group || (sim_group_names(world->plan, group, g) &&
                                           sim_plan_group_kind(world->plan, g)->consensus);
        if (needed && !sim_faults_quorum_possible(world, g)) {
            return SIM_UNAVAILABLE;
        }
    }
    return SIM_STUCK;
}

/* The liveness verdicts of a run that demanded progress. */
static void judge_progress(struct sim_world *world)
{
    static const char *const why[SIM_VERDICT_COUNT] = {
        [SIM_STUCK] =
            "a healed, connected majority acknowledged no write before the end of the run",
        [SIM_UNAVAILABLE] = "no progress is possible, because clients cannot reach a majority or "
                            "cannot reach the leader",
        [SIM_HOLDS] = "",
        [SIM_VACUOUS] = "the group has no clients, so its progress was not tested",
    };
    for (uint32_t group = 0; group < world->plan->group_count; group++) {
        const enum sim_verdict verdict =
            sim_group_has_clients(world->plan, group) ? progress_of(world, group) : SIM_VACUOUS;
        sim_checks_liveness(sim_checks_of(world, group), verdict, why[verdict]);
    }
}

static void finish(struct sim_world *world)
{
    sim_clients_finish(world);
    sim_checks_finish(world);
    world->ended = true;
}

static void world_end(struct sim_world *world)
{
    if (world->phase >= 1) {
        judge_progress(world);
    }
    finish(world);
}

/* While progress is demanded (phase 1), the world checks LOOKS times that the healed nodes are
 * still a quorum, because the membership may change. In the second half of the time it also makes a
 * client send a write to each group without progress, as clients may have none to send, or still
 * wait for an old answer. The run ends once all groups have made progress, unless replicas must
 * also become equal, or checks of a kind ask nodes at the end. Then clients stop and all nodes are
 * healed (phase 2), and the world compares and asks the nodes at the same interval, at most until
 * the end of the time given. */
#define LOOKS 100

static void look_later(struct sim_world *world)
{
    /* There may be many keys to read. */
    const uint64_t wait_ns = world->plan->settle_ns / LOOKS / (world->asks_keys ? LOOKS : 1);
    sim_world_push(world, sim_add_sat(world->now_ns, wait_ns ? wait_ns : 1), SIM_PEND_PHASE, 0,
                   world->phase, 0);
}

static void look(struct sim_world *world)
{
    if (world->phase == 1) {
        sim_faults_settle(world);
        if (world->now_ns >= world->demand_ns + world->plan->settle_ns / 2) {
            sim_clients_demand(world);
        }
    } else if (sim_clients_idle(world) && !sim_checkers_ask(world) && sim_checks_converged(world)) {
        world_end(world);
        return;
    }
    look_later(world);
}

static void end_demand(struct sim_world *world)
{
    if (sim_plan_heals(world->plan)) {
        world->phase = 2;
        sim_faults_heal_all(world);
        look_later(world);
    } else {
        world_end(world);
    }
}

/* The first phase is over: heal a quorum and demand progress, if the plan asks for it. */
static void next_phase(struct sim_world *world)
{
    if (world->phase == 0 && world->plan->settle_ns > 0) {
        world->phase = 1;
        world->demanded_after = world->trace.count;
        sim_faults_settle(world);
        sim_clients_settle(world);
        sim_world_push(world, sim_add_sat(world->now_ns, world->plan->settle_ns), SIM_PEND_PHASE, 0,
                       0, 0);
        look_later(world);
        return;
    }
    world_end(world);
}

static void handle(struct sim_world *world, const struct sim_pending *event)
{
    switch ((enum sim_pending_kind)event->kind) {
    case SIM_PEND_ARRIVE:
        sim_net_arrive(world, event);
        break;
    case SIM_PEND_TIMER:
        sim_host_timer(world, event);
        break;
    case SIM_PEND_SYNCED:
        sim_host_synced(world, event);
        break;
    case SIM_PEND_CPU:
        sim_host_cpu_free(world, event);
        break;
    case SIM_PEND_CLIENT:
        sim_clients_event(world, event);
        break;
    case SIM_PEND_WORKLOAD:
        sim_clients_workload(world, event);
        break;
    case SIM_PEND_CALL:
        sim_calls_due(world, event);
        break;
    case SIM_PEND_PACKET:
        sim_stream_packet(world, event);
        break;
    case SIM_PEND_STREAM:
        sim_stream_timer(world, event);
        break;
    case SIM_PEND_BOOT:
        sim_host_boot(world, event->target);
        break;
    case SIM_PEND_RESUME: /* Only in a node's run queue. */
        break;
    case SIM_PEND_CLOCK:
        sim_host_clock_sync(world, event);
        break;
    case SIM_PEND_FAULT:
        sim_faults_event(world, event);
        break;
    case SIM_PEND_EXIT:
        sim_host_exited(world, event);
        break;
    case SIM_PEND_STACK:
        sim_stack_ring(&world->nodes[event->target]);
        break;
    case SIM_PEND_CLOSED:
        sim_net_closed(world, event);
        break;
    case SIM_PEND_PHASE:
        if (event->data == 0) {
            next_phase(world);
        } else if (event->data == world->phase) {
            look(world);
        }
        break;
    }
}

bool sim_world_was_cut_short(const struct sim_world *world)
{
    return world->cut_short;
}

bool sim_world_has_ended(const struct sim_world *world)
{
    return world->ended;
}

bool sim_world_ended_early(const struct sim_world *world)
{
    return world->cut_short || world->failed || !world->ended;
}

/* For runs with too many events, such as those of a node that answers every message with two. The
 * rest of the run is unknown, so no check can hold. */
void sim_world_cut_short(struct sim_world *world)
{
    if (world->ended) {
        return;
    }
    world->cut_short = true;
    finish(world);
}

void sim_world_close(struct sim_world *world)
{
    for (uint32_t i = 0; i < world->server_count; i++) {
        struct sim_env *env = &world->nodes[i];
        if (env->kind->stopped) {
            env->kind->stopped(env->state);
            sim_stack_release(env);
            (void)sim_host_tell_outside(env, SIM_DISK_DISCARDED);
        }
    }
}

static bool pop(struct sim_world *world, struct sim_pending *event)
{
    return SIM_UNLIKELY(world->plan->shuffle_ties)
               ? sim_queue_pop_shuffled(world->queue, &world->tie_rng, event)
               : sim_queue_pop(world->queue, event);
}

static enum sim_stop run(struct sim_world *world, uint64_t until_ns, bool one_piece)
{
    struct sim_pending event;
    while (!world->ended) {
        /* All groups have made progress: the rest of the time is not needed. */
        if (SIM_UNLIKELY(world->phase == 1) && world->progressed) {
            end_demand(world);
            continue;
        }
        if (until_ns != SIM_NEVER && sim_queue_next_ns(world->queue) >= until_ns) {
            return SIM_STOP_TIME;
        }
        if (!pop(world, &event)) {
            world_end(world); /* Cannot be before the end of the last phase. */
            break;
        }
        world->now_ns = event.time_ns;
        world->steps++;
        handle(world, &event);
        if (SIM_UNLIKELY(world->faults_due)) {
            sim_faults_strike(world);
        }
        if (SIM_UNLIKELY(world->out_of_memory || world->trace.full)) {
            world->out_of_memory = true;
            return SIM_STOP_MEMORY;
        }
        if (SIM_UNLIKELY(world->trace.count > world->guard_after) && !world->ended) {
            sim_world_guard(world);
            if (world->stall.over) {
                return SIM_STOP_STALLED;
            }
            if (one_piece) {
                return SIM_STOP_PIECE;
            }
        }
    }
    sim_world_close(world);
    return world->failed ? SIM_STOP_FAILED : SIM_STOP_END;
}

enum sim_stop sim_world_run(struct sim_world *world, uint64_t until_ns)
{
    return run(world, until_ns, false);
}

enum sim_stop sim_world_run_piece(struct sim_world *world, uint64_t until_ns)
{
    return run(world, until_ns, true);
}

void sim_world_fail(struct sim_world *world, const char *why)
{
    assert(world->current != SIM_NOBODY);
    world->failed = true;
    sim_checks_node_failed(world->nodes[world->current].checks, world->current,
                           world->last_words[0] ? world->last_words : why);
    world->current = SIM_NOBODY;
    finish(world);
}

/* ---- Looking --------------------------------------------------------------------------- */

uint32_t sim_world_current_node(const struct sim_world *world)
{
    return world->current;
}

uint64_t sim_world_now_ns(const struct sim_world *world)
{
    return world->now_ns;
}

uint64_t sim_world_next_ns(const struct sim_world *world)
{
    return sim_queue_next_ns(world->queue);
}

uint64_t sim_world_hash(const struct sim_world *world)
{
    return world->trace.hash;
}

uint64_t sim_world_events(const struct sim_world *world)
{
    return world->trace.count;
}

uint64_t sim_world_steps(const struct sim_world *world)
{
    return world->steps;
}

const uint64_t *sim_world_checkpoints(const struct sim_world *world, size_t *count)
{
    *count = world->trace.checkpoint_count;
    return world->trace.checkpoints;
}

const struct sim_check_state *sim_world_check(const struct sim_world *world, uint32_t group,
                                              uint32_t check)
{
    return sim_check_is_bound(check) ? sim_bounds_state(world, group, check)
                                     : sim_checks_state(sim_checks_of(world, group), check);
}

const struct sim_history_row *sim_world_history(const struct sim_world *world, size_t *count)
{
    *count = world->history_count;
    return world->history;
}

const struct sim_fault *sim_world_faults(const struct sim_world *world, size_t *count)
{
    *count = world->fault_count;
    return world->faults;
}

bool sim_world_cut(const struct sim_world *world, uint32_t from, uint32_t to)
{
    return sim_net_is_cut(world, from, to);
}

const void *sim_world_state(const struct sim_world *world, uint32_t node)
{
    assert(node < world->server_count);
    return world->nodes[node].up ? world->nodes[node].state : NULL;
}

const struct sim_plan *sim_world_plan(const struct sim_world *world)
{
    return world->plan;
}

uint64_t sim_world_seed(const struct sim_world *world)
{
    return world->run_seed;
}
