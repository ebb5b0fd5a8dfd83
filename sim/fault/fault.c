/* The schedule of faults: when each begins, ends and begins again.
 *
 *                at_ns             its fact                   for_ns
 *     [waiting] -------> [armed] ------------> [begin] = = = = = = = => [end]
 *          ^        \____________________________^  |
 *          |          no condition, or it holds     | every_ns
 *          +----------------------------------------+
 *
 * A fault that is tied to a call waits for that call before it begins: tied.c.
 *
 * Every begin draws from a random stream of its own, derived from (seed, fault, number of this
 * begin). So no fault changes the draws of another, however often it repeats. */
#include "sim/fault/fault_internal.h"
#include "sim/world/tests.h"

static void arm(struct sim_world *world, uint32_t fault, uint64_t time_ns)
{
    sim_world_push(world, time_ns, SIM_PEND_FAULT, fault, SIM_FAULT_EVENT_BEGIN, 0);
}

/* The world's copy of a fault has one time, even if the plan gives a range. */
static void draw_time(struct sim_world *world, uint32_t fault)
{
    struct sim_fault *f = &world->faults[fault];
    f->tie.skip += (uint32_t)(world->seed % (f->tie.skip_spread + UINT64_C(1)));
    f->tie.skip_spread = 0;
    if (f->spread_ns > 0) {
        struct sim_rng rng;
        sim_rng_derive_hashed(&rng, world->seed, sim_mix64(sim_hash_name("fault time/") ^ fault));
        f->at_ns += sim_rng_between(&rng, 0, f->spread_ns);
        f->spread_ns = 0;
    }
}

void sim_faults_arm(struct sim_world *world)
{
    sim_schedule_of(world)->is_armed = true;
    world->faults_origin_ns = world->now_ns;
    for (uint32_t i = 0; i < world->fault_count; i++) {
        const struct sim_fault *f = &world->faults[i];
        if (f->tie.present && f->at_ns == 0 && !f->when.present) {
            sim_tied_wait(world, i); /* An event would come after the first boots. */
        } else {
            arm(world, i, world->now_ns + f->at_ns);
        }
    }
    if (sim_plan_test(world->plan)) {
        sim_world_push(world, world->now_ns + world->plan->duration_ns, SIM_PEND_FAULT, 0,
                       SIM_FAULT_EVENT_OVER, 0);
    }
}

enum sim_status sim_faults_init(struct sim_world *world)
{
    const struct sim_plan *plan = world->plan;
    if (plan->fault_count > 0) {
        world->faults = sim_world_alloc(world, plan->fault_count * sizeof *world->faults);
        if (!world->faults) {
            return SIM_ENOMEM;
        }
        memcpy(world->faults, plan->faults, plan->fault_count * sizeof *world->faults);
        world->fault_count = plan->fault_count;
    }
    for (uint32_t i = 0; i < world->fault_count; i++) {
        draw_time(world, i);
    }
    if (sim_swarm_draw(world) != SIM_OK) {
        return SIM_ENOMEM;
    }
    struct sim_schedule *schedule =
        sim_world_alloc(world, sizeof *schedule + world->fault_count * sizeof *world->fault_runs);
    if (!schedule) {
        return SIM_ENOMEM;
    }
    world->fault_runs = (struct sim_fault_run *)(void *)(schedule + 1);
    const struct sim_product *test = sim_plan_test(plan);
    if (!test || !test->begins_faults) {
        sim_faults_arm(world);
    }
    return world->out_of_memory ? SIM_ENOMEM : SIM_OK;
}

/* ---- Activations ------------------------------------------------------------------------- */

static size_t activation_bytes(const struct sim_world *world)
{
    return sizeof(struct sim_activation) + 2 * SIM_SET_WORDS(world->node_count) * sizeof(uint64_t) +
           world->node_count * sizeof(uint32_t);
}

static struct sim_activation *activation_new(struct sim_world *world, uint32_t fault)
{
    static_assert(sizeof(struct sim_activation) % sizeof(uint64_t) == 0, "sets follow it");
    const size_t words = SIM_SET_WORDS(world->node_count);
    uint8_t *block = sim_world_alloc(world, activation_bytes(world));
    if (!block) {
        return NULL;
    }
    struct sim_activation *a = (struct sim_activation *)(void *)block;
    a->fault = fault;
    a->number = world->fault_runs[fault].begun;
    a->targets = (uint64_t *)(void *)(block + sizeof *a);
    a->peers = a->targets + words;
    a->notes = (uint32_t *)(void *)(a->peers + words);
    memset(a->notes, 0xff, world->node_count * sizeof *a->notes);
    return a;
}

static void activation_free(struct sim_world *world, struct sim_activation *a)
{
    sim_arena_release(world->arena, a, activation_bytes(world));
}

static void list_append(struct sim_schedule *schedule, struct sim_activation *a)
{
    a->previous = schedule->last;
    if (schedule->last) {
        schedule->last->next = a;
    } else {
        schedule->first = a;
    }
    schedule->last = a;
}

static void list_remove(struct sim_schedule *schedule, struct sim_activation *a)
{
    if (a->previous) {
        a->previous->next = a->next;
    } else {
        schedule->first = a->next;
    }
    if (a->next) {
        a->next->previous = a->previous;
    } else {
        schedule->last = a->previous;
    }
}

/* ---- Begin and end ----------------------------------------------------------------------- */

/* The random stream of one begin. If the swarm drew a random shape, `amount` holds a number that
 * names its stream, so that the shape does not depend on the fault's place in a plan. */
static void stream_of_begin(const struct sim_world *world, const struct sim_activation *a,
                            struct sim_rng *rng)
{
    const struct sim_fault *f = sim_activation_fault(world, a);
    const bool numbered =
        f->kind == SIM_FAULT_PARTITION && sim_shape_is_random(f->shape) && f->amount != 0;
    const uint64_t name = numbered ? sim_hash_name("division/") ^ (uint64_t)f->amount
                                   : sim_hash_name("fault/") ^ a->fault;
    sim_rng_derive_hashed(rng, world->seed, sim_mix64(sim_mix64(name) + a->number));
}

/* A command with an argument is only sent to nodes whose group has a node among the arguments:
 * without an argument it would mean something else. */
static uint32_t drop_without_argument(const struct sim_world *world, struct sim_activation *a)
{
    uint32_t count = 0;
    for (uint32_t id = 0; id < world->server_count; id++) {
        const struct sim_plan_group *g = &world->plan->groups[world->nodes[id].plan->group];
        if (sim_set_has(a->targets, id) &&
            sim_set_count(a->peers, g->first_node, g->node_count) == 0) {
            sim_set_remove(a->targets, id);
        }
        count += sim_set_has(a->targets, id);
    }
    return count;
}

static uint32_t resolve_targets(const struct sim_world *world, struct sim_activation *a,
                                struct sim_rng *rng)
{
    const struct sim_fault *f = sim_activation_fault(world, a);
    const struct sim_selection caller = {
        .count = 1, .selectors = {{SIM_SELECT_NODE, world->fault_runs[a->fault].caller}}};
    const struct sim_selection *targets = f->tie.present ? &caller : &f->targets;
    if (f->kind == SIM_FAULT_PARTITION && f->shape == SIM_CUT_ISOLATE) {
        return sim_partition_isolate(world, targets, a, rng);
    }
    return sim_selection_resolve(
        world, targets, f->kind == SIM_FAULT_JOIN ? SIM_ABSENT : SIM_PRESENT, rng, a->targets);
}

static bool is_spared(const struct sim_env *env, uint32_t kind)
{
    if (!env->kind) {
        return !(sim_fault_infos[kind].flags & SIM_FAULT_OF_CLIENTS);
    }
    const struct sim_product *product = env->kind->product;
    return product && product->is_test &&
           (kind == SIM_FAULT_LEAVE || (sim_fault_keeps_down(kind) && !product->is_killable));
}

/* Resolve the fault's targets and peers now; false if there are none. */
static bool resolve(struct sim_world *world, struct sim_activation *a, struct sim_rng *rng)
{
    const struct sim_fault *f = sim_activation_fault(world, a);
    const bool command = f->kind == SIM_FAULT_COMMAND;
    uint32_t count = resolve_targets(world, a, rng);
    for (uint32_t id = 0; id < world->node_count; id++) {
        if (sim_set_has(a->targets, id) && is_spared(&world->nodes[id], f->kind)) {
            count--;
            sim_set_remove(a->targets, id);
        }
    }
    a->everybody = f->peers.count == 0;
    /* A server can be removed from its group after it has left. */
    a->peer_count =
        sim_selection_resolve(world, &f->peers, command ? SIM_NAMED : SIM_PRESENT, rng, a->peers);
    if (command && f->peers.count > 0) {
        count = drop_without_argument(world, a);
    }
    if (f->kind == SIM_FAULT_PARTITION && !a->everybody) {
        sim_partition_separate(world, a, &count);
    }
    const bool between = f->kind == SIM_FAULT_LINK || f->kind == SIM_FAULT_FIREWALL ||
                         f->kind == SIM_FAULT_PARTITION || f->kind == SIM_FAULT_HOLD;
    return count > 0 && (!between || a->everybody || a->peer_count > 0);
}

static void record(struct sim_world *world, const struct sim_activation *a, bool on)
{
    const struct sim_fault *f = sim_activation_fault(world, a);
    world->fault_turns++;
    world->metrics.faults_of_kind[f->kind] += on;
    if (on && world->metrics.faults++ == 0) {
        world->metrics.first_fault_ns = world->now_ns;
    }
    sim_schedule_of(world)->recorded = a;
    uint32_t peer = SIM_NOBODY; /* Recorded only if it is the only one. */
    for (uint32_t id = 0; a->peer_count == 1 && id < world->node_count; id++) {
        peer = sim_set_has(a->peers, id) ? id : peer;
    }
    for (uint32_t id = 0; id < world->node_count; id++) {
        if (sim_set_has(a->targets, id)) {
            sim_leadership_hit(world, id, f->kind);
            sim_world_record(world, SIM_REC_FAULT, id, peer, f->kind, 0, a->fault, on);
        }
    }
    sim_schedule_of(world)->recorded = NULL;
}

bool sim_world_fault_at_hand(const struct sim_world *world, struct sim_fault_at_hand *at_hand)
{
    const struct sim_activation *a = world->fault_runs ? sim_schedule_of(world)->recorded : NULL;
    if (!a) {
        return false;
    }
    const struct sim_fault *f = sim_activation_fault(world, a);
    const bool division = f->kind == SIM_FAULT_PARTITION &&
                          (f->shape == SIM_CUT_ISOLATE || sim_shape_is_random(f->shape));
    *at_hand = (struct sim_fault_at_hand){.fault = f,
                                          .targets = a->targets,
                                          .peers = a->everybody ? NULL : a->peers,
                                          .places = division ? a->notes : NULL,
                                          .file = world->fault_runs[a->fault].file};
    return true;
}

static void end(struct sim_world *world, struct sim_activation *a)
{
    list_remove(sim_schedule_of(world), a);
    record(world, a, false);
    sim_effect_end(world, a);
    activation_free(world, a);
}

/* Only faults take nodes down or stop them, so the last end brings each back. */
static void heal(struct sim_world *world)
{
    struct sim_schedule *schedule = sim_schedule_of(world);
    while (schedule->first) {
        end(world, schedule->first);
    }
}

void sim_fault_note(const struct sim_world *world, uint32_t fault, enum sim_miss miss)
{
    struct sim_fault_run *run = &world->fault_runs[fault];
    run->miss = miss < run->miss ? (uint8_t)miss : run->miss;
}

enum sim_miss sim_world_fault_miss(const struct sim_world *world, uint32_t fault)
{
    const struct sim_fault_run *run = &world->fault_runs[fault];
    const uint32_t kind = world->faults[fault].kind;
    if (run->begun == 0) {
        return run->tie != SIM_TIE_IDLE ? SIM_MISS_CALL
               : run->armed             ? SIM_MISS_CONDITION
                                        : SIM_MISS_TIME;
    }
    if (run->miss == SIM_STRUCK && run->unread > 0) {
        return SIM_MISS_SOME;
    }
    const bool worked = run->miss == SIM_MISS_IDLE && world->metrics.cpu_busy_ns > 0;
    return worked || kind == SIM_FAULT_RESEED || kind == SIM_FAULT_HEAL ? SIM_STRUCK : run->miss;
}

bool sim_world_swarm_struck(const struct sim_world *world)
{
    for (uint32_t i = world->plan->fault_count; i < world->fault_count; i++) {
        if (sim_world_fault_miss(world, i) == SIM_STRUCK) {
            return true;
        }
    }
    return false;
}

void sim_fault_begin(struct sim_world *world, uint32_t fault)
{
    struct sim_fault_run *run = &world->fault_runs[fault];
    const struct sim_fault *f = &world->faults[fault];
    if (run->begun++ == 0) {
        run->miss = SIM_MISS_TARGET;
    }
    if (f->every_ns > 0 && (f->times == 0 || run->begun < f->times)) {
        arm(world, fault, sim_add_sat(world->now_ns, f->every_ns));
    }
    if (f->kind == SIM_FAULT_SCALE) {
        sim_world_record(world, SIM_REC_FAULT, SIM_NOBODY, SIM_NOBODY, f->kind, 0, fault, 1);
        sim_scale_begin(world, fault);
        return;
    }
    if (f->kind == SIM_FAULT_RESEED) {
        sim_world_record(world, SIM_REC_FAULT, SIM_NOBODY, SIM_NOBODY, f->kind, 0, fault, 1);
        sim_world_reseed(world, f->index);
        return;
    }
    struct sim_activation *a = activation_new(world, fault);
    if (!a) {
        return;
    }
    struct sim_rng rng;
    stream_of_begin(world, a, &rng);
    if (f->kind == SIM_FAULT_HEAL || !resolve(world, a, &rng)) {
        /* No target, such as "the leader" when there is none. A heal needs none. */
        sim_world_record(world, SIM_REC_FAULT, SIM_NOBODY, SIM_NOBODY, f->kind, 0, fault, 1);
        if (f->kind == SIM_FAULT_HEAL) {
            heal(world);
        }
        activation_free(world, a);
        return;
    }
    const bool ends = sim_fault_can_end(f->kind);
    if (f->kind == SIM_FAULT_PARTITION && sim_shape_is_random(f->shape)) {
        sim_partition_draw(world, a, &rng);
    }
    record(world, a, true);
    if (ends) {
        list_append(sim_schedule_of(world), a);
        if (f->for_ns > 0) {
            sim_world_push(world, sim_add_sat(world->now_ns, f->for_ns), SIM_PEND_FAULT, fault,
                           SIM_FAULT_EVENT_END, a->number);
        }
    }
    sim_effect_begin(world, a, &rng);
    if (!ends) {
        activation_free(world, a);
    }
}

void sim_faults_event(struct sim_world *world, const struct sim_pending *event)
{
    struct sim_schedule *schedule = sim_schedule_of(world);
    const uint32_t fault = event->target;
    struct sim_fault_run *run = &world->fault_runs[fault];
    if (schedule->settled) {
        return;
    }
    if (event->data == SIM_FAULT_EVENT_OVER) {
        sim_faults_settle(world);
        sim_faults_heal_all(world);
        return;
    }
    if (event->data == SIM_FAULT_EVENT_SCALE) {
        sim_scale_step(world, fault, event->data2);
        return;
    }
    if (event->data == SIM_FAULT_EVENT_END) {
        for (struct sim_activation *a = schedule->first; a; a = a->next) {
            if (a->fault == fault && a->number == event->data2) {
                end(world, a);
                return;
            }
        }
        return; /* A heal has ended it already. */
    }
    const struct sim_condition *when = &world->faults[fault].when;
    if (when->present && !run->met && !sim_condition_met(world, when)) {
        run->armed = true;
        schedule->armed_count++;
        return;
    }
    run->met = false;
    if (world->faults[fault].tie.present) {
        sim_tied_wait(world, fault);
    } else {
        sim_fault_begin(world, fault);
    }
}

/* Called from a node's code. A fault must not interrupt the node's current event, so it begins in
 * an event of its own, at the same time. */
void sim_faults_fact(struct sim_world *world, uint32_t node, uint32_t fact, int64_t value)
{
    struct sim_schedule *schedule = sim_schedule_of(world);
    if (SIM_LIKELY(schedule->armed_count == 0) || schedule->settled) {
        return;
    }
    for (uint32_t i = 0; i < world->fault_count; i++) {
        struct sim_fault_run *run = &world->fault_runs[i];
        if (run->armed && sim_condition_met_by(world, &world->faults[i].when, node, fact, value)) {
            run->armed = false;
            run->met = true;
            schedule->armed_count--;
            arm(world, i, world->now_ns);
        }
    }
}

/* ---- Links under faults ------------------------------------------------------------------ */

bool sim_activation_touches(const struct sim_world *world, const struct sim_activation *a,
                            uint32_t from, uint32_t to)
{
    const bool forth = sim_set_has(a->targets, from) && (a->everybody || sim_set_has(a->peers, to));
    const bool back = sim_set_has(a->targets, to) && (a->everybody || sim_set_has(a->peers, from));
    return forth || (back && !sim_activation_fault(world, a)->one_way);
}

bool sim_faults_overlay(const struct sim_world *world, uint32_t from, uint32_t to,
                        const struct sim_link_knobs *standard, struct sim_link_knobs *knobs)
{
    bool any = false;
    if (!world->fault_runs || (sim_is_healed(world, from) && sim_is_healed(world, to))) {
        return false;
    }
    for (const struct sim_activation *a = sim_schedule_of(world)->first; a; a = a->next) {
        const struct sim_fault *f = sim_activation_fault(world, a);
        if (f->kind != SIM_FAULT_LINK || !sim_activation_touches(world, a, from, to)) {
            continue;
        }
        if (!any) {
            memcpy(knobs, standard, sizeof *knobs); /* Padding too. */
            any = true;
        }
        struct sim_link_knobs before;
        memcpy(&before, knobs, sizeof before);
        sim_link_knobs_apply(knobs, &f->link);
        /* A stream has no duplicates and no reordering, but a program may also send datagrams. */
        const struct sim_node_kind *kind = world->nodes[from].kind;
        if (sim_net_is_stream(world, knobs, from, to) && !(kind && kind->stopped)) {
            before.duplicate_ppm = knobs->duplicate_ppm;
            before.reorder_ppm = knobs->reorder_ppm;
            memcpy(&before.reorder_delay, &knobs->reorder_delay, sizeof before.reorder_delay);
        }
        sim_fault_note_change(world, a, &before, knobs, sizeof before);
    }
    return any;
}

/* ---- The second phase -------------------------------------------------------------------- */

/* Choose more nodes at random until a majority of some voters is chosen, or all of them. A node
 * that has stopped for good cannot be healed. */
static void choose(const struct sim_world *world, struct sim_rng *rng, const uint32_t *nodes,
                   uint32_t count, uint32_t wanted, uint64_t *chosen)
{
    uint32_t voters[SIM_NODES_MAX];
    memcpy(voters, nodes, count * sizeof *voters);
    sim_shuffle(rng, voters, count);
    for (uint32_t i = 0; i < count; i++) {
        wanted -= wanted > 0 && sim_set_has(chosen, voters[i]) &&
                  !sim_host_is_gone(&world->nodes[voters[i]]);
    }
    for (uint32_t i = 0; i < count && wanted > 0; i++) {
        if (!sim_host_is_gone(&world->nodes[voters[i]]) && !sim_set_has(chosen, voters[i])) {
            sim_set_add(chosen, voters[i]);
            wanted--;
        }
    }
}

/* A random majority of a group that needs one to make progress, else all of it. Each group has its
 * own random stream, so that another group changes nothing. */
static void choose_quorum(struct sim_world *world, uint32_t group, uint64_t *chosen)
{
    const struct sim_plan_group *g = &world->plan->groups[group];
    const bool consensus = world->plan->nodes[g->first_node].kind->consensus != NULL;
    struct sim_voter_sets sets;
    struct sim_rng rng;
    sim_rng_derive_hashed(&rng, world->seed,
                          sim_mix64(sim_hash_name("settle/") ^ sim_hash_name(g->name)));
    sim_group_voters(world, group, &sets);
    for (uint32_t i = 0; i < sets.count; i++) {
        const uint32_t count = sets.counts[i];
        choose(world, &rng, sets.nodes[i], count, consensus ? count / 2 + 1 : count, chosen);
    }
}

static void reconnect(struct sim_world *world)
{
    const uint64_t *healed = sim_schedule_of(world)->healed.words;
    for (uint32_t from = 0; from < world->node_count; from++) {
        for (uint32_t to = 0; sim_set_has(healed, from) && to < world->node_count; to++) {
            if (sim_set_has(healed, to)) {
                world->cuts[(size_t)from * world->node_count + to] = 0;
            }
        }
    }
    sim_net_healed(world);
}

/* Undo all faults on the nodes in `fresh`, which are in the healed set already. */
static void relieve(struct sim_world *world, const uint64_t *fresh)
{
    reconnect(world);
    sim_net_refresh(world);
    /* Restore all of them before the first one runs. */
    for (uint32_t id = 0; id < world->server_count; id++) {
        if (sim_set_has(fresh, id)) {
            sim_effect_restore_knobs(world, id);
        }
    }
    for (uint32_t id = 0; id < world->server_count; id++) {
        if (sim_set_has(fresh, id)) {
            sim_world_record(world, SIM_REC_FAULT, id, SIM_NOBODY, SIM_FAULT_HEAL, 0, UINT64_MAX,
                             1);
            sim_host_resume(world, id);
            if (sim_starves(&world->nodes[id])) {
                sim_host_receive(world, &world->nodes[id], SIM_PEND_RESUME, 0, 0);
            }
            sim_host_boot(world, id);
        }
    }
    sim_hold_release(world);
}

void sim_faults_settle(struct sim_world *world)
{
    struct sim_schedule *schedule = sim_schedule_of(world);
    uint64_t *healed = schedule->healed.words;
    struct sim_set fresh = schedule->healed;
    schedule->settled = true;
    world->awaited_calls = 0;
    if (world->plan->ends_all_faults) {
        heal(world);
    }
    for (uint32_t group = 0; group < world->plan->group_count; group++) {
        choose_quorum(world, group, healed);
    }
    for (uint32_t id = world->server_count; id < world->node_count; id++) {
        sim_set_add(healed, id);
    }
    bool any = false;
    for (size_t i = 0; i < sizeof fresh.words / sizeof fresh.words[0]; i++) {
        fresh.words[i] = healed[i] & ~fresh.words[i];
        any |= fresh.words[i] != 0;
    }
    if (any) {
        relieve(world, fresh.words);
    }
}

void sim_faults_heal_all(struct sim_world *world)
{
    struct sim_schedule *schedule = sim_schedule_of(world);
    struct sim_set fresh = {{0}};
    assert(schedule->settled);
    for (uint32_t id = 0; id < world->server_count; id++) {
        if (!sim_set_has(schedule->healed.words, id) && !world->nodes[id].absent) {
            sim_set_add(schedule->healed.words, id);
            sim_set_add(fresh.words, id);
        }
    }
    relieve(world, fresh.words);
}
