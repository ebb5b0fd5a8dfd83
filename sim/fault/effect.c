/* What each kind of fault does to its targets, and how that is undone. */
#include "sim/base/text.h"
#include "sim/fault/fault_internal.h"
#include "sim/net/stream.h"

/* ---- Down and paused --------------------------------------------------------------------- */

bool sim_fault_keeps_down(uint32_t kind)
{
    return kind == SIM_FAULT_CRASH || kind == SIM_FAULT_WIPE || kind == SIM_FAULT_KILL;
}

/* Does another active fault keep the node in the state that this one noted? */
static bool held_by_another(const struct sim_world *world, uint32_t node, uint32_t note, bool pause)
{
    for (const struct sim_activation *a = sim_schedule_of(world)->first; a; a = a->next) {
        const uint32_t kind = sim_activation_fault(world, a)->kind;
        if ((pause ? kind == SIM_FAULT_PAUSE : sim_fault_keeps_down(kind)) &&
            a->notes[node] == note) {
            sim_fault_note(world, a->fault, SIM_STRUCK);
            return true;
        }
    }
    return false;
}

static void take_down(struct sim_world *world, struct sim_activation *a, uint32_t node)
{
    struct sim_env *env = &world->nodes[node];
    const uint32_t kind = sim_activation_fault(world, a)->kind;
    (kind == SIM_FAULT_KILL ? sim_host_kill : sim_host_crash)(world, node);
    if (kind == SIM_FAULT_WIPE) {
        env->has_stored |= sim_disk_used_bytes(env->disk) > 0 || env->outside.content;
        (void)sim_host_tell_outside(env, SIM_DISK_DISCARDED);
        sim_disk_wipe(env->disk);
        env->data_lost_ns = world->now_ns;
        sim_client_service_wiped(world, env->plan->group);
    }
    a->notes[node] = env->incarnation;
}

/* The node stays down while another active fault holds this incarnation down. */
static void bring_up(struct sim_world *world, uint32_t node)
{
    const struct sim_env *env = &world->nodes[node];
    if (!env->absent && !held_by_another(world, node, env->incarnation, false)) {
        sim_host_boot(world, node);
    }
}

static void leave(struct sim_world *world, uint32_t node)
{
    sim_host_leave(world, node);
    world->nodes[node].absent = true;
}

/* A join or a leave has ended: the plan and the faults still active decide whether the node is
 * present. */
static void update_presence(struct sim_world *world, uint32_t node)
{
    struct sim_env *env = &world->nodes[node];
    bool absent = env->scaled ? env->scaled == SIM_SCALED_OUT : env->plan->absent;
    for (const struct sim_activation *a = sim_schedule_of(world)->first; a; a = a->next) {
        const uint32_t kind = sim_activation_fault(world, a)->kind;
        if ((kind == SIM_FAULT_JOIN || kind == SIM_FAULT_LEAVE) && sim_set_has(a->targets, node)) {
            absent = kind == SIM_FAULT_LEAVE;
        }
    }
    if (absent) {
        leave(world, node);
    } else {
        env->absent = false;
        bring_up(world, node);
    }
}

static void pause(struct sim_world *world, struct sim_activation *a, uint32_t node)
{
    const struct sim_env *env = &world->nodes[node];
    sim_host_pause(world, node);
    if (env->paused) {
        a->notes[node] = env->pause_generation;
    }
}

static void resume(struct sim_world *world, const struct sim_activation *a, uint32_t node)
{
    const struct sim_env *env = &world->nodes[node];
    if (env->paused && env->pause_generation == a->notes[node] &&
        !held_by_another(world, node, env->pause_generation, true)) {
        sim_host_resume(world, node);
    }
}

/* ---- Knobs, computed afresh -------------------------------------------------------------- */

/* Iterate over a node's activations of one kind, in order of begin; start with NULL. */
static const struct sim_activation *next_of(const struct sim_world *world,
                                            const struct sim_activation *after,
                                            enum sim_fault_kind kind, uint32_t node)
{
    const struct sim_activation *a = after ? after->next : sim_schedule_of(world)->first;
    while (a && (sim_activation_fault(world, a)->kind != kind || !sim_set_has(a->targets, node))) {
        a = a->next;
    }
    return a;
}

static void update_speed(struct sim_world *world, uint32_t node)
{
    struct sim_env *env = &world->nodes[node];
    uint32_t speed_ppm = env->plan->host.cpu.speed_ppm;
    const struct sim_activation *a = NULL;
    while (!sim_is_healed(world, node) && (a = next_of(world, a, SIM_FAULT_SLOW, node))) {
        speed_ppm = sim_activation_fault(world, a)->speed_ppm;
    }
    sim_host_set_speed(world, env, speed_ppm);
}

static void update_disk(struct sim_world *world, uint32_t node)
{
    struct sim_env *env = &world->nodes[node];
    env->disk_knobs = env->plan->host.disk;
    const struct sim_activation *a = NULL;
    while (!sim_is_healed(world, node) && (a = next_of(world, a, SIM_FAULT_DISK, node))) {
        struct sim_disk_knobs before;
        memcpy(&before, &env->disk_knobs, sizeof before);
        sim_disk_knobs_apply(&env->disk_knobs, &sim_activation_fault(world, a)->disk);
        /* A new cause of errors takes effect only when a request fails. */
        const struct sim_disk_knobs *after = &env->disk_knobs;
        before.is_full |= after->is_full;
        before.capacity_bytes += before.capacity_bytes ? 0 : after->capacity_bytes;
        before.sync_error_ppm += before.sync_error_ppm ? 0 : after->sync_error_ppm;
        before.write_error_ppm += before.write_error_ppm ? 0 : after->write_error_ppm;
        sim_fault_note_change(world, a, &before, after, sizeof before);
    }
    sim_host_disk_changed(world, env);
}

void sim_faults_disk_error(struct sim_env *env)
{
    const struct sim_activation *a = NULL;
    env->world->metrics.disk_errors++;
    while ((a = next_of(env->world, a, SIM_FAULT_DISK, env->id))) {
        sim_fault_note(env->world, a->fault, SIM_STRUCK);
    }
}

void sim_effect_restore_knobs(struct sim_world *world, uint32_t node)
{
    update_speed(world, node);
    update_disk(world, node);
}

static void update_drift(struct sim_world *world, uint32_t node)
{
    struct sim_env *env = &world->nodes[node];
    int64_t extra_ppb = 0;
    const struct sim_activation *a = NULL;
    while ((a = next_of(world, a, SIM_FAULT_CLOCK_DRIFT, node))) {
        extra_ppb = sim_activation_fault(world, a)->amount;
    }
    int64_t drift_ppb = env->drift_ppb + extra_ppb;
    drift_ppb = drift_ppb > SIM_CLOCK_DRIFT_MAX_PPB ? SIM_CLOCK_DRIFT_MAX_PPB : drift_ppb;
    drift_ppb = drift_ppb < -SIM_CLOCK_DRIFT_MAX_PPB ? -SIM_CLOCK_DRIFT_MAX_PPB : drift_ppb;
    sim_host_clock_look(world, env);
    sim_clock_set_drift(&env->clock, world->now_ns, (int32_t)drift_ppb);
    sim_host_clock_changed(world, env);
}

static void update_zone(struct sim_world *world, uint32_t node)
{
    struct sim_env *env = &world->nodes[node];
    env->zone = env->plan->zone;
    const struct sim_activation *a = NULL;
    while ((a = next_of(world, a, SIM_FAULT_MOVE, node))) {
        env->zone = sim_activation_fault(world, a)->index;
    }
}

/* ---- Clocks ------------------------------------------------------------------------------ */

static void step_clock(struct sim_world *world, uint32_t node, int64_t delta_ns)
{
    struct sim_env *env = &world->nodes[node];
    sim_host_clock_look(world, env);
    sim_clock_step(&env->clock, delta_ns);
    sim_host_clock_changed(world, env);
}

/* Draw the error as for the node's own synchronisations, but from the fault's stream, so that
 * theirs do not change. */
static void sync_clock(struct sim_world *world, uint32_t node, struct sim_rng *rng)
{
    struct sim_env *env = &world->nodes[node];
    const uint64_t size = sim_dist_draw(&env->plan->host.clock.sync_error, rng);
    const bool negative = sim_rng_u32(rng) & 1;
    sim_host_clock_look(world, env);
    sim_clock_sync(&env->clock, world->now_ns, negative ? -(int64_t)size : (int64_t)size);
    sim_host_clock_changed(world, env);
}

/* ---- Administrators ---- */

static void set_setting(struct sim_world *world, uint32_t node, uint32_t setting,
                        struct sim_value value, uint32_t administrator)
{
    struct sim_env *env = &world->nodes[node];
    env->settings[setting] = value;
    env->setting_owner[setting] = administrator;
    sim_world_record(world, SIM_REC_SETTING, node, administrator, setting, 0, (uint64_t)value.low,
                     (uint64_t)value.high);
    if (env->up) {
        sim_host_receive(world, env, SIM_PEND_FAULT, 0, 0);
    }
}

/* A server refuses a value that it does not allow. */
static bool accepts(const struct sim_env *env, const struct sim_fault *f)
{
    return sim_setting_allows(env->world->plan, &env->kind->settings[f->index], f->value);
}

static bool has_value(const struct sim_env *env, const struct sim_fault *f)
{
    const struct sim_value now = env->settings[f->index];
    return now.low == f->value.low && now.high == f->value.high;
}

static void administer(struct sim_world *world, const struct sim_fault *f, uint32_t node)
{
    const struct sim_env *env = &world->nodes[node];
    if (!accepts(env, f)) {
        return;
    }
    const uint32_t owner = env->setting_owner[f->index];
    world->metrics.settings_changed++;
    world->metrics.settings_overruled +=
        owner != SIM_NOBODY && owner != f->administrator && !has_value(env, f);
    set_setting(world, node, f->index, f->value, f->administrator);
}

/* Restore the plan's value, unless another administrator's change is still active: then that one
 * counts. */
static void unadminister(struct sim_world *world, const struct sim_fault *f, uint32_t node)
{
    const struct sim_env *env = &world->nodes[node];
    if (!accepts(env, f)) {
        return;
    }
    struct sim_value value = env->plan->settings[f->index];
    uint32_t owner = SIM_NOBODY;
    const struct sim_activation *a = NULL;
    while ((a = next_of(world, a, SIM_FAULT_ADMIN_SET, node))) {
        const struct sim_fault *other = sim_activation_fault(world, a);
        if (other->index == f->index && accepts(env, other)) {
            value = other->value;
            owner = other->administrator;
        }
    }
    const struct sim_value now = env->settings[f->index];
    if (now.low != value.low || now.high != value.high || env->setting_owner[f->index] != owner) {
        set_setting(world, node, f->index, value, owner);
    }
}

/* The command's argument are the nodes in `peers` that belong to the same group. */
static void command(struct sim_world *world, uint32_t fault, uint32_t node, uint32_t wanted,
                    const uint64_t *peers)
{
    struct sim_env *env = &world->nodes[node];
    if (!env->up || wanted >= sim_name_count(env->kind->commands)) {
        return;
    }
    struct sim_command *c = sim_world_alloc(world, sizeof *c);
    if (!c) {
        return;
    }
    *c = (struct sim_command){.fault = fault, .command = wanted, .peer = SIM_NOBODY};
    const uint32_t first = world->plan->groups[env->plan->group].first_node;
    for (uint32_t i = world->plan->groups[env->plan->group].node_count; i-- > 0;) {
        if (sim_set_has(peers, first + i)) {
            c->peer = first + i;
            c->peers |= i < 64 ? UINT64_C(1) << i : 0;
        }
    }
    sim_host_receive(world, env, SIM_PEND_FAULT, (uint64_t)(uintptr_t)c, 0);
}

void sim_effect_command(struct sim_world *world, uint32_t fault, uint32_t node, const char *name,
                        uint32_t peer)
{
    const struct sim_node_kind *kind = world->nodes[node].kind;
    struct sim_set peers = {{0}};
    const uint32_t wanted = (uint32_t)sim_name_index(kind->commands, name);
    sim_set_add(peers.words, peer);
    command(world, fault, node, wanted, peers.words);
}

/* ---- Connections ------------------------------------------------------------------------- */

static bool reset(struct sim_world *world, uint32_t from, uint32_t to)
{
    struct sim_link **links = world->nodes[from].links;
    struct sim_stream *stream = links && links[to] ? links[to]->stream : NULL;
    const bool open = stream && stream->epoch != 0;
    if (open) {
        sim_stream_break(world, stream); /* In both directions. */
    }
    return open;
}

static void disconnect(struct sim_world *world, uint32_t fault, uint32_t node)
{
    const struct sim_tie *tie = &world->faults[fault].tie;
    for (uint32_t peer = 0; peer < world->node_count; peer++) {
        if (tie->present && tie->call == SIM_CALL_SEND &&
            strcmp(world->nodes[peer].plan->name, world->fault_runs[fault].file) != 0) {
            continue;
        }
        const bool here = sim_stack_disconnect(&world->nodes[node], peer);
        if (sim_stack_disconnect(&world->nodes[peer], node) || here) {
            sim_fault_note(world, fault, SIM_STRUCK);
        }
        if (reset(world, node, peer) || reset(world, peer, node)) {
            sim_fault_note(world, fault, SIM_STRUCK);
            sim_net_close(world, node, peer);
            sim_net_close(world, peer, node);
        }
    }
}

/* ---- The table ---- */

/* A real server reads all its settings when it starts, and any other program its texts. */
static bool is_read_at_start(const struct sim_node_kind *kind, uint32_t setting)
{
    return kind->product || (kind->stopped && kind->settings[setting].type == SIM_SETTING_TEXT);
}

void sim_faults_booted(struct sim_world *world, uint32_t node)
{
    const struct sim_activation *a = NULL;
    while ((a = next_of(world, a, SIM_FAULT_ADMIN_SET, node))) {
        if (a->notes[node] == SIM_MISS_RESTART &&
            has_value(&world->nodes[node], sim_activation_fault(world, a))) {
            a->notes[node] = SIM_STRUCK;
            world->fault_runs[a->fault].unread--;
            sim_fault_note(world, a->fault, SIM_STRUCK);
        }
    }
}

/* What is known when a fault begins on a node. Where its effect shows only later, the code that
 * causes it notes SIM_STRUCK. */
static enum sim_miss miss_of(const struct sim_env *env, const struct sim_activation *a)
{
    const struct sim_fault *f = sim_activation_fault(env->world, a);
    switch (f->kind) {
    case SIM_FAULT_ADMIN_SET:
        return !accepts(env, f)                                    ? SIM_MISS_REFUSED
               : has_value(env, f)                                 ? SIM_MISS_SAME
               : !env->up || is_read_at_start(env->kind, f->index) ? SIM_MISS_RESTART
                                                                   : SIM_STRUCK;
    case SIM_FAULT_SLOW:
        return f->speed_ppm == env->cpu.speed_ppm ? SIM_MISS_SAME
               : env->kind->stopped               ? SIM_STRUCK
                                                  : SIM_MISS_IDLE;
    case SIM_FAULT_CLOCK_STEP:
    case SIM_FAULT_CLOCK_DRIFT: /* A drift of 0 replaces an earlier one. */
        return f->amount != 0 || (f->kind == SIM_FAULT_CLOCK_DRIFT &&
                                  next_of(env->world, NULL, f->kind, env->id) != a)
                   ? SIM_STRUCK
                   : SIM_MISS_SAME;
    case SIM_FAULT_MOVE:
        return env->zone != f->index ? SIM_STRUCK : SIM_MISS_SAME;
    case SIM_FAULT_STARVE:
    case SIM_FAULT_PAUSE:
    case SIM_FAULT_KILL:
        return !env->up                                             ? SIM_MISS_DOWN
               : f->kind == SIM_FAULT_STARVE && !env->kind->stopped ? SIM_MISS_SAME
                                                                    : SIM_STRUCK;
    case SIM_FAULT_COMMAND:
    case SIM_FAULT_DISCONNECT:
    case SIM_FAULT_PARTITION:
    case SIM_FAULT_FIREWALL:
    case SIM_FAULT_LINK:
    case SIM_FAULT_HOLD:
    case SIM_FAULT_DISK:
        return env->up ? SIM_MISS_SAME : SIM_MISS_DOWN;
    default:
        return SIM_STRUCK;
    }
}

static void begin_on(struct sim_world *world, struct sim_activation *a, uint32_t node,
                     struct sim_rng *rng)
{
    const struct sim_fault *f = sim_activation_fault(world, a);
    const enum sim_miss miss = miss_of(&world->nodes[node], a);
    sim_fault_note(world, a->fault, miss);
    switch ((enum sim_fault_kind)f->kind) {
    case SIM_FAULT_CRASH:
    case SIM_FAULT_WIPE:
    case SIM_FAULT_KILL:
        take_down(world, a, node);
        break;
    case SIM_FAULT_RESTART: /* A running node is stopped cleanly first, as an operator would. */
        sim_host_leave(world, node);
        sim_host_boot(world, node);
        break;
    case SIM_FAULT_PAUSE:
        pause(world, a, node);
        break;
    case SIM_FAULT_SLOW:
        update_speed(world, node);
        break;
    case SIM_FAULT_DISK:
        update_disk(world, node);
        break;
    case SIM_FAULT_CLOCK_STEP:
        step_clock(world, node, f->amount);
        break;
    case SIM_FAULT_CLOCK_DRIFT:
        update_drift(world, node);
        break;
    case SIM_FAULT_CLOCK_SYNC:
        sync_clock(world, node, rng);
        break;
    case SIM_FAULT_JOIN:
        sim_host_boot(world, node);
        break;
    case SIM_FAULT_LEAVE:
        leave(world, node);
        break;
    case SIM_FAULT_MOVE:
        update_zone(world, node);
        break;
    case SIM_FAULT_READDRESS:
        world->nodes[node].address++;
        break;
    case SIM_FAULT_ADMIN_SET:
        a->notes[node] = miss;
        world->fault_runs[a->fault].unread += miss == SIM_MISS_RESTART;
        administer(world, f, node);
        break;
    case SIM_FAULT_FIREWALL:
        world->metrics.settings_changed++;
        break;
    case SIM_FAULT_COMMAND:
        command(world, a->fault, node, f->index, a->peers);
        break;
    case SIM_FAULT_DISCONNECT:
        disconnect(world, a->fault, node);
        break;
    case SIM_FAULT_STARVE:
        a->notes[node] = world->nodes[node].incarnation;
        break;
    case SIM_FAULT_HOLD:
    case SIM_FAULT_PARTITION: /* Concerns pairs of nodes: update_pairs(). */
    case SIM_FAULT_LINK:
    case SIM_FAULT_HEAL:
    case SIM_FAULT_RESEED:
    case SIM_FAULT_SCALE:
    case SIM_FAULT_KIND_COUNT:
        break;
    }
}

static void end_on(struct sim_world *world, const struct sim_activation *a, uint32_t node)
{
    const struct sim_fault *f = sim_activation_fault(world, a);
    switch ((enum sim_fault_kind)f->kind) {
    case SIM_FAULT_CRASH:
    case SIM_FAULT_WIPE:
    case SIM_FAULT_KILL:
        bring_up(world, node);
        break;
    case SIM_FAULT_PAUSE:
        resume(world, a, node);
        break;
    case SIM_FAULT_SLOW:
        update_speed(world, node);
        break;
    case SIM_FAULT_DISK:
        update_disk(world, node);
        break;
    case SIM_FAULT_CLOCK_DRIFT:
        update_drift(world, node);
        break;
    case SIM_FAULT_JOIN:
    case SIM_FAULT_LEAVE:
        update_presence(world, node);
        break;
    case SIM_FAULT_MOVE:
        update_zone(world, node);
        break;
    case SIM_FAULT_ADMIN_SET:
        unadminister(world, f, node);
        break;
    case SIM_FAULT_STARVE:
        if (world->nodes[node].up && world->nodes[node].incarnation == a->notes[node]) {
            sim_host_receive(world, &world->nodes[node], SIM_PEND_RESUME, 0, 0);
        }
        break;
    default: /* Cannot be undone, or does not act on single nodes. */
        break;
    }
}

static void update_links(struct sim_world *world, const struct sim_activation *a)
{
    for (uint32_t from = 0; from < world->node_count; from++) {
        for (uint32_t to = 0; to < world->node_count; to++) {
            if (sim_activation_touches(world, a, from, to)) {
                sim_net_refresh_link(world, from, to);
            }
        }
    }
}

/* Effects on pairs of nodes, once for all targets. */
static void update_pairs(struct sim_world *world, const struct sim_activation *a, bool on)
{
    switch (sim_activation_fault(world, a)->kind) {
    case SIM_FAULT_PARTITION:
    case SIM_FAULT_FIREWALL:
        (on ? sim_partition_begin : sim_partition_end)(world, a);
        break;
    case SIM_FAULT_LINK:
        update_links(world, a);
        break;
    case SIM_FAULT_MOVE:
        sim_net_refresh(world);
        break;
    case SIM_FAULT_HOLD:
        world->holds = on ? world->holds + 1 : world->holds - 1;
        sim_hold_release(world);
        break;
    default:
        break;
    }
}

void sim_effect_begin(struct sim_world *world, struct sim_activation *a, struct sim_rng *rng)
{
    for (uint32_t id = 0; id < world->node_count; id++) {
        if (sim_set_has(a->targets, id)) {
            begin_on(world, a, id, rng);
        }
    }
    update_pairs(world, a, true);
}

void sim_effect_end(struct sim_world *world, struct sim_activation *a)
{
    for (uint32_t id = 0; id < world->node_count; id++) {
        if (sim_set_has(a->targets, id)) {
            end_on(world, a, id);
        }
    }
    update_pairs(world, a, false);
}
