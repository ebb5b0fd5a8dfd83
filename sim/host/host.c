/* Hosts: a cpu with a queue, pauses, crash and restart, timers and clocks.
 *
 * A message that costs cpu time is handled when that time has passed, which delays its effects.
 * Events that arrive meanwhile wait in the run queue, in order of arrival. A paused host (a garbage
 * collection, a stopped virtual machine) queues everything. */
#include "sim/base/text.h"
#include "sim/host/calls.h"
#include "sim/world/world_internal.h"

/* ---- The cpu and its run queue ---------------------------------------------------------- */

static struct sim_waiting *waiting_at(struct sim_env *env, size_t i)
{
    return &env->run_queue[(env->run_first + i) & (env->run_capacity - 1)];
}

/* How long work takes on a cpu of this speed. */
static uint64_t at_speed(uint64_t nominal_ns, uint32_t speed_ppm)
{
    return speed_ppm == SIM_PPM ? nominal_ns
                                : sim_muldiv64(nominal_ns, SIM_PPM, speed_ppm ? speed_ppm : 1);
}

/* Only starts, messages and requests cost; timers and disk completions are nearly free. */
static uint64_t cost_ns(const struct sim_env *env, uint32_t kind, uint32_t size_bytes)
{
    if (kind == SIM_PEND_BOOT) {
        return at_speed(env->cpu.start_ns, env->cpu.speed_ppm);
    }
    if (kind != SIM_PEND_ARRIVE || (env->cpu.message_ns | env->cpu.byte_ps) == 0) {
        return 0;
    }
    return at_speed(env->cpu.message_ns + env->cpu.byte_ps * size_bytes / 1000, env->cpu.speed_ppm);
}

/* Turn a message of a shared protocol, a request or a response into an event. False if the node
 * gets none. */
static inline __attribute__((always_inline)) bool
read_shared(struct sim_world *world, struct sim_env *env, const struct sim_message *m,
            struct sim_operation *operation, struct sim_event *event)
{
    if (m->kind == SIM_MESSAGE_REQUEST) {
        event->kind = SIM_EVENT_OPERATION;
        event->operation = operation;
        env->work++;
        /* A corrupt request is dropped. */
        return sim_request_decode(operation, m->data, m->size_bytes) &&
               sim_operation_type(env->kind, operation->function);
    }
    if (m->kind == SIM_MESSAGE_RESPONSE) {
        env->work++;
        return sim_calls_answered(world, env, m, event);
    }
    for (uint32_t i = 0; env->kind->protocols && env->kind->protocols[i]; i++) {
        if (m->kind - env->protocols[i] < SIM_MESSAGE_SHARED) {
            env->work += world->nodes[m->from].checks != env->checks; /* Another group. */
            event->kind = SIM_EVENT_MESSAGE;
            event->protocol = env->kind->protocols[i];
            event->message_kind = m->kind - env->protocols[i];
            return true;
        }
    }
    return false; /* It does not speak this protocol. */
}

static inline void run_event(struct sim_world *world, struct sim_env *env, uint32_t kind,
                             uint64_t data, uint32_t extra)
{
    struct sim_event event = {.from = SIM_NOBODY};
    struct sim_operation operation; /* Of a request. */
    struct sim_message *m = NULL;
    uint32_t fault = SIM_NOBODY; /* That gives a command. */
    world->handled++;
    world->answering = SIM_NO_KEEP_ALIVE;
    switch (kind) {
    case SIM_PEND_ARRIVE:
        m = (struct sim_message *)(uintptr_t)data;
        event.from = m->from;
        event.data = m->data;
        event.size_bytes = m->data_bytes;
        if (SIM_UNLIKELY(m->kind >= SIM_MESSAGE_SHARED)) {
            if (!read_shared(world, env, m, &operation, &event)) {
                sim_net_release(world, m);
                return;
            }
        } else {
            event.kind = SIM_EVENT_MESSAGE;
            event.message_kind = m->kind;
            world->answering =
                m->keep_alive == SIM_KEEP_ALIVE ? SIM_KEEP_ALIVE_ANSWER : SIM_NO_KEEP_ALIVE;
        }
        break;
    case SIM_PEND_TIMER:
        if (!env->timers[data].fired) {
            return; /* Set again or cancelled while it waited for the cpu. */
        }
        env->timers[data].fired = false;
        event.kind = SIM_EVENT_TIMER;
        event.timer = (uint32_t)data;
        world->answering = SIM_KEEP_ALIVE;
        sim_world_record(world, SIM_REC_TIMER, env->id, SIM_NOBODY, (uint32_t)data, 0, 0, 0);
        break;
    case SIM_PEND_CALL:
        if (!sim_calls_timed_out(world, env, data, &event)) {
            return;
        }
        break;
    case SIM_PEND_SYNCED:
        event.kind = SIM_EVENT_SYNCED;
        event.token = data;
        event.status = extra;
        break;
    case SIM_PEND_CLOSED:
        event.kind = SIM_EVENT_CLOSED;
        event.from = (uint32_t)data;
        break;
    case SIM_PEND_BOOT:
        event.kind = SIM_EVENT_BOOT;
        env->work++;
        break;
    case SIM_PEND_RESUME:
        event.kind = SIM_EVENT_RESUME;
        env->work++;
        break;
    case SIM_PEND_FAULT: /* data: a struct sim_command, or 0: settings have changed */
        event.kind = data == 0 ? SIM_EVENT_CONFIGURE : SIM_EVENT_COMMAND;
        env->work++;
        if (data != 0) {
            struct sim_command *command = (struct sim_command *)(uintptr_t)data;
            fault = command->fault;
            world->refused = false;
            event.command = command->command;
            event.from = command->peer;
            event.peers = command->peers;
            sim_arena_release(world->arena, command, sizeof *command);
        }
        break;
    default:
        assert(!"not an event of a node");
    }
    sim_world_dispatch(world, env, &event);
    sim_net_release(world, m);
    if (SIM_UNLIKELY(fault != SIM_NOBODY)) {
        sim_fault_note(world, fault, world->refused ? SIM_MISS_REFUSED : SIM_STRUCK);
    }
    if (SIM_UNLIKELY(kind == SIM_PEND_BOOT)) {
        (void)sim_at_call(env, SIM_CALL_START, true, NULL);
    }
}

static void cpu_schedule(struct sim_world *world, struct sim_env *env)
{
    env->cpu_scheduled = true;
    sim_world_push(world, env->cpu_busy_until_ns, SIM_PEND_CPU, env->id, env->incarnation,
                   env->pause_generation);
}

/* Start the cpu on the first event in the queue, unless it is busy. */
static void cpu_start(struct sim_world *world, struct sim_env *env)
{
    if (env->cpu_scheduled || env->paused || env->run_count == 0) {
        return;
    }
    const struct sim_waiting *first = waiting_at(env, 0);
    const uint64_t cost = cost_ns(env, first->kind, first->size_bytes);
    const uint64_t start = sim_max(env->cpu_busy_until_ns, world->now_ns);
    env->cpu_busy_until_ns = sim_add_sat(start, cost);
    world->metrics.cpu_busy_ns += cost;
    cpu_schedule(world, env);
}

void sim_host_cpu_free(struct sim_world *world, const struct sim_pending *event)
{
    struct sim_env *env = &world->nodes[event->target];
    if (event->data != env->incarnation || event->data2 != env->pause_generation || !env->up ||
        event->time_ns != env->cpu_busy_until_ns) {
        return; /* It crashed, was paused or changed its speed meanwhile. */
    }
    env->cpu_scheduled = false;
    if (env->run_count == 0) {
        return;
    }
    const struct sim_waiting item = *waiting_at(env, 0);
    env->run_first++;
    env->run_count--;
    const uint64_t waited = world->now_ns - item.since_ns;
    world->metrics.cpu_delay_max_ns = sim_max(world->metrics.cpu_delay_max_ns, waited);
    run_event(world, env, item.kind, item.data, item.size_bytes);
    cpu_start(world, env);
}

/* Queue an event until the cpu is free. */
static SIM_RARE void wait_for_cpu(struct sim_world *world, struct sim_env *env, uint32_t kind,
                                  uint64_t data, uint32_t size_bytes)
{
    if (env->run_count == env->run_capacity) {
        const size_t capacity = env->run_capacity ? 2 * env->run_capacity : 8;
        struct sim_waiting *bigger = sim_world_alloc(world, capacity * sizeof *bigger);
        if (!bigger) {
            return;
        }
        for (size_t i = 0; i < env->run_count; i++) {
            bigger[i] = *waiting_at(env, i);
        }
        sim_arena_release(world->arena, env->run_queue, env->run_capacity * sizeof *bigger);
        env->run_queue = bigger;
        env->run_capacity = capacity;
        env->run_first = 0;
    }
    *waiting_at(env, env->run_count++) = (struct sim_waiting){
        .kind = kind, .size_bytes = size_bytes, .data = data, .since_ns = world->now_ns};
    cpu_start(world, env);
}

void sim_host_receive(struct sim_world *world, struct sim_env *env, uint32_t kind, uint64_t data,
                      uint32_t size_bytes)
{
    assert(env->up);
    if (SIM_LIKELY(!env->paused && env->run_count == 0 && env->cpu_busy_until_ns <= world->now_ns &&
                   cost_ns(env, kind, size_bytes) == 0)) {
        run_event(world, env, kind, data, size_bytes);
    } else {
        wait_for_cpu(world, env, kind, data, size_bytes);
    }
}

void sim_host_set_speed(struct sim_world *world, struct sim_env *env, uint32_t speed_ppm)
{
    const uint32_t old_ppm = env->cpu.speed_ppm;
    env->cpu.speed_ppm = speed_ppm;
    const uint64_t begin_ns = env->paused ? 0 : world->now_ns;
    if (old_ppm == speed_ppm || env->cpu_busy_until_ns <= begin_ns) {
        return;
    }
    const uint64_t nominal_ns =
        sim_muldiv64(env->cpu_busy_until_ns - begin_ns, old_ppm ? old_ppm : 1, SIM_PPM);
    env->cpu_busy_until_ns = sim_add_sat(begin_ns, at_speed(nominal_ns, speed_ppm));
    if (env->cpu_scheduled && !env->paused) {
        cpu_schedule(world, env);
    }
}

/* ---- Life and death ---------------------------------------------------------------------- */

/* The node stops, and forgets all that is not on its disk. */
static void go_down(struct sim_world *world, struct sim_env *env)
{
    env->up = false;
    env->down_ns = world->now_ns;
    for (; env->run_count > 0; env->run_count--, env->run_first++) {
        const struct sim_waiting *item = waiting_at(env, 0);
        if (item->kind == SIM_PEND_ARRIVE) {
            sim_net_release(world, (struct sim_message *)(uintptr_t)item->data);
        } else if (item->kind == SIM_PEND_FAULT && item->data != 0) {
            sim_arena_release(world->arena, (void *)(uintptr_t)item->data,
                              sizeof(struct sim_command));
        }
    }
    if (SIM_UNLIKELY(env->kind->stopped)) {
        env->kind->stopped(env->state);
    }
    while (env->blocks) {
        struct sim_block *block = env->blocks;
        env->blocks = block->next;
        sim_arena_release(world->arena, block, sizeof *block + block->size_bytes);
    }
    sim_calls_forget(world, env);
    sim_load_forget(env);
    memset(env->state, 0, env->kind->state_bytes);
    sim_metrics_look(&world->metrics, env);
    if (env->kind->fact_count > 0) {
        if (env->facts[0] == env->leader_value) {
            sim_leadership_lost(world, env);
        }
        memset(env->facts, 0, env->kind->fact_count * sizeof *env->facts);
    }
    (void)sim_host_timers_reset(world, env);
    env->cpu_scheduled = false;
    env->cpu_busy_until_ns = 0;
    env->extra_cpu_ns = 0;
    env->syncs_pending = 0;
    env->paused = false;
    env->pause_generation++;
}

bool sim_host_is_gone(const struct sim_env *env)
{
    const struct sim_replica *replica = env->kind->replica;
    if (env->absent || !env->up || !replica || !replica->halted || !replica->halted(env->state)) {
        return env->absent;
    }
    const bool filled_its_disk =
        sim_disk_was_full(env->disk) && replica->compacts && replica->compacts(env->state);
    return !filled_its_disk;
}

void sim_host_boot(struct sim_world *world, uint32_t node)
{
    struct sim_env *env = &world->nodes[node];
    if (env->up) {
        return;
    }
    if (!env->refuses) {
        sim_net_close_all(world, node); /* The restarted machine has no connections. */
    }
    env->up = true;
    env->refuses = false;
    env->absent = false;
    env->incarnation++;
    if (env->incarnation > 1 && sim_disk_restart(env->disk)) {
        env->data_lost_ns = world->now_ns;
        sim_checks_corrupted(env->checks, node);
    }
    sim_world_record(world, SIM_REC_BOOT, node, SIM_NOBODY, 0, 0, env->incarnation, 0);
    if (env->plan->host.clock.sync_interval_ns) {
        sim_world_push(world, world->now_ns, SIM_PEND_CLOCK, node, env->incarnation, 0);
    }
    sim_faults_booted(world, node);
    (void)sim_at_call(env, SIM_CALL_START, false, NULL);
    sim_host_receive(world, env, SIM_PEND_BOOT, 0, 0);
}

void sim_host_crash(struct sim_world *world, uint32_t node)
{
    struct sim_env *env = &world->nodes[node];
    if (!env->up) {
        return;
    }
    go_down(world, env);
    sim_stack_release(env);
    const uint32_t lost =
        sim_disk_crash(env->disk) + sim_host_tell_outside(env, SIM_DISK_POWER_CUT);
    env->data_lost_ns = lost > 0 ? world->now_ns : env->data_lost_ns;
    world->metrics.crashes++;
    sim_world_record(world, SIM_REC_CRASH, node, SIM_NOBODY, 0, 0, env->incarnation, lost);
    sim_checks_crashed(world->nodes[node].checks, node);
}

static void close_files(struct sim_world *world, struct sim_env *env)
{
    env->refuses = true;
    sim_net_close_all(world, env->id);
    sim_stack_close_files(env);
}

/* The process ends, but its machine keeps running, and keeps all disk writes, synced or not. */
static void end_process(struct sim_world *world, struct sim_env *env, enum sim_record_kind kind)
{
    go_down(world, env);
    sim_disk_forget_syncs(env->disk);
    sim_world_record(world, kind, env->id, SIM_NOBODY, 0, 0, env->incarnation, 0);
    sim_checks_crashed(env->checks, env->id);
    if (kind == SIM_REC_CRASH && env->close_delay_ns > 0) {
        sim_world_push(world, sim_add_sat(world->now_ns, env->close_delay_ns), SIM_PEND_EXIT,
                       env->id, env->incarnation, 1);
    } else {
        close_files(world, env);
    }
}

void sim_host_kill(struct sim_world *world, uint32_t node)
{
    if (world->nodes[node].up) {
        world->metrics.crashes++;
        end_process(world, &world->nodes[node], SIM_REC_CRASH);
    }
}

void sim_host_exited(struct sim_world *world, const struct sim_pending *event)
{
    struct sim_env *env = &world->nodes[event->target];
    if (event->data2 && env->incarnation == event->data) {
        close_files(world, env);
    } else if (env->up && env->incarnation == event->data) {
        end_process(world, env, SIM_REC_LEAVE);
    }
}

void sim_host_leave(struct sim_world *world, uint32_t node)
{
    struct sim_env *env = &world->nodes[node];
    if (!env->up) {
        return;
    }
    uint64_t done_ns;
    if (sim_disk_begin_sync(env->disk, world->now_ns, 0, &done_ns) != SIM_OK) {
        world->out_of_memory = true;
        return;
    }
    env->up = false; /* The machine flushes, so checks do not blame the node for the order. */
    for (uint32_t pending = env->syncs_pending + 1; pending > 0; pending--) {
        uint64_t token;
        uint32_t records;
        (void)sim_disk_finish_sync(env->disk, &token, &records);
    }
    go_down(world, env);
    (void)sim_disk_crash(env->disk); /* A lying disk still loses writes. */
    (void)sim_host_tell_outside(env, SIM_DISK_SHUT_DOWN);
    sim_world_record(world, SIM_REC_LEAVE, node, SIM_NOBODY, 0, 0, env->incarnation, 0);
    sim_checks_crashed(world->nodes[node].checks, node);
    close_files(world, env);
}

void sim_host_pause(struct sim_world *world, uint32_t node)
{
    struct sim_env *env = &world->nodes[node];
    if (!env->up || env->paused) {
        return;
    }
    env->paused = true;
    env->pause_generation++;
    /* While paused, this holds the remaining time of the current work. */
    env->cpu_busy_until_ns -= sim_min(env->cpu_busy_until_ns, world->now_ns);
    sim_world_record(world, SIM_REC_PAUSE, node, SIM_NOBODY, 0, 0, 0, 0);
}

void sim_host_resume(struct sim_world *world, uint32_t node)
{
    struct sim_env *env = &world->nodes[node];
    if (!env->up || !env->paused) {
        return;
    }
    env->paused = false;
    env->pause_generation++;
    env->cpu_busy_until_ns = sim_add_sat(world->now_ns, env->cpu_busy_until_ns);
    sim_world_record(world, SIM_REC_RESUME, node, SIM_NOBODY, 0, 0, 0, 0);
    /* Before the queued messages, so that the node can first notice that time has jumped. */
    if (env->run_count == 0 || waiting_at(env, 0)->kind != SIM_PEND_BOOT) { /* It has started. */
        run_event(world, env, SIM_PEND_RESUME, 0, 0);
    }
    if (env->cpu_scheduled) {
        cpu_schedule(world, env); /* The interrupted work continues. */
    } else {
        cpu_start(world, env);
    }
}

/* ---- Timers, disk and clock ------------------------------------------------------------- */

#define TIMERS_MIN 8

SIM_RARE bool sim_host_timers_grow(struct sim_world *world, struct sim_env *env, uint32_t count)
{
    assert(count <= SIM_TIMERS_MAX);
    size_t capacity = env->timer_count;
    if (!sim_arena_grow(world->arena, &env->timers, &capacity,
                        count > TIMERS_MIN ? count : TIMERS_MIN, sizeof *env->timers)) {
        world->out_of_memory = true;
        return false;
    }
    for (; env->timer_count < capacity; env->timer_count++) {
        env->timers[env->timer_count] =
            (struct sim_timer){.deadline_ns = SIM_NEVER, .queued_ns = SIM_NEVER};
    }
    return true;
}

bool sim_host_timers_reset(struct sim_world *world, struct sim_env *env)
{
    for (uint32_t i = 0; i < env->timer_count; i++) {
        env->timers[i] = (struct sim_timer){.deadline_ns = SIM_NEVER, .queued_ns = SIM_NEVER};
    }
    env->timers_used = sim_name_count(env->kind->timer_names);
    return env->timers_used <= env->timer_count ||
           sim_host_timers_grow(world, env, env->timers_used);
}

void sim_host_timer(struct sim_world *world, const struct sim_pending *event)
{
    struct sim_env *env = &world->nodes[event->target];
    struct sim_timer *t = &env->timers[event->data];
    if (event->data2 != env->incarnation || !env->up || t->queued_ns != event->time_ns) {
        return; /* Of an earlier incarnation, or replaced by another pending event. */
    }
    t->queued_ns = SIM_NEVER;
    if (t->deadline_ns == SIM_NEVER) {
        return;
    }
    if (t->deadline_ns > world->now_ns) {
        t->queued_ns = t->deadline_ns;
        sim_world_push(world, t->deadline_ns, SIM_PEND_TIMER, env->id, event->data,
                       env->incarnation);
        return;
    }
    t->deadline_ns = SIM_NEVER;
    t->fired = true;
    sim_host_receive(world, env, SIM_PEND_TIMER, event->data, 0);
}

void sim_host_synced(struct sim_world *world, const struct sim_pending *event)
{
    struct sim_env *env = &world->nodes[event->target];
    if (event->data != env->incarnation || !env->up ||
        !sim_disk_is_done(env->disk, world->now_ns)) {
        return; /* Of an earlier incarnation, or the sync was completed early. */
    }
    uint64_t token;
    uint32_t records;
    const enum sim_status status = sim_disk_finish_sync(env->disk, &token, &records);
    env->syncs_pending--;
    if (status == SIM_ENOMEM) {
        world->out_of_memory = true;
        return;
    }
    if (status != SIM_OK) {
        sim_faults_disk_error(env);
    }
    sim_world_record(world, SIM_REC_SYNCED, env->id, SIM_NOBODY, status, 0, token, records);
    sim_faults_call(env, SIM_CALL_SYNC, true, SIM_NOBODY);
    sim_host_receive(world, env, SIM_PEND_SYNCED, token, status);
}

void sim_host_disk_changed(struct sim_world *world, struct sim_env *env)
{
    sim_disk_set_knobs(env->disk, &env->disk_knobs);
    for (uint32_t i = 0; i < env->syncs_pending; i++) {
        uint64_t done_ns;
        if (sim_disk_hurry_sync(env->disk, i, world->now_ns, &done_ns)) {
            sim_world_push(world, done_ns, SIM_PEND_SYNCED, env->id, env->incarnation, 0);
        }
    }
}

uint64_t sim_host_clock_error_ns(const struct sim_env *env)
{
    const uint64_t now_ns = env->world->now_ns;
    const uint64_t wall_ns = sim_clock_wall_ns(&env->clock, now_ns);
    return wall_ns > now_ns ? wall_ns - now_ns : now_ns - wall_ns;
}

void sim_host_clock_look(struct sim_world *world, const struct sim_env *env)
{
    const uint64_t off_ns = sim_host_clock_error_ns(env);
    world->metrics.clock_error_max_ns = sim_max(world->metrics.clock_error_max_ns, off_ns);
}

void sim_host_clock_changed(struct sim_world *world, struct sim_env *env)
{
    for (uint32_t i = 0; i < env->timer_count; i++) {
        struct sim_timer *t = &env->timers[i];
        if (t->deadline_ns == SIM_NEVER) {
            continue;
        }
        t->deadline_ns = sim_max(sim_clock_true_ns(&env->clock, t->monotonic_ns), world->now_ns);
        if (t->deadline_ns < t->queued_ns) {
            t->queued_ns = t->deadline_ns;
            sim_world_push(world, t->deadline_ns, SIM_PEND_TIMER, env->id, i, env->incarnation);
        }
    }
    sim_host_clock_look(world, env);
    const uint64_t wall = sim_clock_wall_ns(&env->clock, world->now_ns);
    sim_world_record(world, SIM_REC_CLOCK, env->id, SIM_NOBODY, 0, 0, wall - world->now_ns,
                     (uint64_t)(int64_t)env->clock.drift_ppb);
}

void sim_host_clock_sync(struct sim_world *world, const struct sim_pending *event)
{
    struct sim_env *env = &world->nodes[event->target];
    if (event->data != env->incarnation || !env->up) {
        return;
    }
    const struct sim_clock_knobs *knobs = &env->plan->host.clock;
    const uint64_t size = sim_dist_draw(&knobs->sync_error, &env->clock_rng);
    const bool negative = sim_rng_u32(&env->clock_rng) & 1;
    const int64_t error = (int64_t)(size > INT64_MAX ? INT64_MAX : size);
    sim_host_clock_look(world, env);
    sim_clock_sync(&env->clock, world->now_ns, negative ? -error : error);
    sim_host_clock_changed(world, env);
    sim_world_push(world, sim_add_sat(world->now_ns, knobs->sync_interval_ns), SIM_PEND_CLOCK,
                   env->id, env->incarnation, 0);
}
