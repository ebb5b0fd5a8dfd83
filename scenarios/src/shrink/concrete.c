/* Make random faults concrete: list the faults of a run with their actual times and targets,
 * instead of random rules, conditions and selectors such as "leader". Then each can be removed
 * without changing the others. */
#include <stdio.h>
#include <stdlib.h>

#include "scenarios/src/shrink/shrink.h"
#include "sim/base/heap.h"

/* With more strikes, a run keeps its repeating faults: the budget would not suffice to remove them
 * one by one. */
#define REPEATS_MAX 300

struct list {
    struct shrink *s;
    struct sim_fault *faults;
    uint32_t count;
};

static void append(struct list *list, const struct sim_fault *fault)
{
    if (list->count == SIM_FAULTS_MAX) {
        return; /* An incomplete list changes the run; the attempt then fails, and is dropped. */
    }
    if (!sim_heap_room(&list->faults, list->count, sizeof *list->faults)) {
        (void)snprintf(list->s->problem, sizeof list->s->problem, "out of memory");
        return;
    }
    list->faults[list->count++] = *fault;
}

/* ---- Divisions ------------------------------------------------------------------------------ */

static bool is_division(const struct sim_fault *f)
{
    return f->kind == SIM_FAULT_PARTITION && f->shape >= SIM_CUT_HALVES;
}

/* For each node, the nodes that it cannot reach, as bits. */
struct cuts {
    uint64_t of[64];
    uint32_t count;
};

/* Replay the `number`th begin of this fault alone, at the start of a separate world. */
static bool play_division(struct shrink *s, const struct sim_fault *faults, uint32_t count,
                          uint32_t fault, uint32_t number, struct cuts *cuts)
{
    struct sim_plan stage;
    struct sim_world *world;
    if (sim_plan_copy(&stage, &s->best) != SIM_OK) {
        return false;
    }
    free(stage.faults);
    stage.swarm_count = 0;
    stage.duration_ns = SIM_S;
    stage.faults = calloc(count, sizeof *stage.faults); /* Places matter: they name streams. */
    stage.fault_count = stage.faults ? count : 0;
    for (uint32_t i = 0; i < stage.fault_count; i++) {
        stage.faults[i] = faults[i];
        stage.faults[i].at_ns = SIM_TIME_MAX;
    }
    bool good = fault < stage.fault_count && number <= UINT32_MAX / 2;
    if (good) {
        struct sim_fault *f = &stage.faults[fault];
        f->at_ns = 0;
        f->when.present = false;
        f->tie.present = false;
        f->for_ns = 1;
        f->every_ns = 2;
        f->times = number;
        sim_arena_reset(s->runner.arena);
        good = sim_world_new(&world, s->runner.arena, &stage, s->best.seed, NULL) == SIM_OK &&
               sim_world_run(world, 2 * (uint64_t)(number - 1) + 1) == SIM_STOP_TIME;
    }
    for (uint32_t from = 0; good && from < cuts->count; from++) {
        cuts->of[from] = 0;
        for (uint32_t to = 0; to < cuts->count; to++) {
            cuts->of[from] |= (uint64_t)sim_world_cut(world, from, to) << to;
        }
    }
    sim_plan_release(&stage);
    return good;
}

static bool select_set(uint64_t set, struct sim_selection *selection)
{
    selection->count = 0;
    for (uint32_t node = 0; node < 64; node++) {
        if (!(set >> node & 1)) {
            continue;
        }
        if (selection->count == SIM_SELECTORS_MAX) {
            return false;
        }
        selection->selectors[selection->count++] = (struct sim_selector){SIM_SELECT_NODE, node};
    }
    return true;
}

/* Express the cuts as partitions with two sides: take the first node with cuts, together with all
 * nodes that have the same cuts, and repeat. Halves and bridges need one partition, a ring of five
 * needs three. */
static bool append_division(struct list *list, const struct sim_fault *like, struct cuts *cuts)
{
    uint64_t open[64]; /* Not said yet. */
    memcpy(open, cuts->of, sizeof open);
    for (uint32_t node = 0; node < cuts->count; node++) {
        const uint64_t others = open[node];
        uint64_t side = 0;
        struct sim_fault f = *like;
        for (uint32_t i = 0; others && i < cuts->count; i++) {
            side |= (uint64_t)((cuts->of[i] & others) == others) << i;
        }
        f.shape = SIM_CUT_BETWEEN;
        f.amount = 0;
        if (!select_set(side, &f.targets) || !select_set(others, &f.peers)) {
            return false;
        }
        for (uint32_t i = 0; i < cuts->count; i++) {
            open[i] &= side >> i & 1 ? ~others : UINT64_MAX;
            open[i] &= others >> i & 1 ? ~side : UINT64_MAX;
        }
        if (others) {
            append(list, &f);
        }
    }
    return true;
}

/* ---- One begin of a fault ------------------------------------------------------------------- */

bool shrink_moves(const struct sim_selection *selection)
{
    bool any = false;
    for (uint32_t i = 0; i < selection->count; i++) {
        any = any || sim_selector_moves(selection->selectors[i].kind);
    }
    return any;
}

/* The links' base delay, if they have one: a latency alone leaves that open. */
static uint32_t base_in_use(const struct sim_plan *plan)
{
    struct sim_link_knobs knobs;
    sim_link_knobs_init(&knobs);
    for (uint32_t i = 0; i < plan->link_count; i++) {
        sim_link_knobs_apply(&knobs, &plan->links[i].change);
    }
    return knobs.use_base;
}

void shrink_reset_unused(struct sim_link_change *change)
{
    struct sim_link_knobs knobs;
    sim_link_knobs_init(&knobs);
    sim_link_knobs_apply(&knobs, change);
    change->knobs = knobs;
}

/* Rewrite faults that the format can only express differently. */
static void say_link(const struct sim_plan *plan, struct sim_fault *f)
{
    if (f->peers.count == 0) {
        f->peers = (struct sim_selection){
            .count = 2, .selectors = {{SIM_SELECT_ALL, 0}, {SIM_SELECT_CLIENTS, 0}}};
        if (plan->group_count == 1 && f->targets.selectors[0].kind == SIM_SELECT_GROUP) {
            f->targets = f->peers;
        }
    }
    if ((f->link.fields >> SIM_LINK_LATENCY & 1) && !(f->link.fields >> SIM_LINK_USE_BASE & 1)) {
        f->link.fields |= 1u << SIM_LINK_USE_BASE;
        f->link.knobs.use_base = base_in_use(plan);
    }
    shrink_reset_unused(&f->link);
}

static void say_disk(struct sim_fault *f)
{
    struct sim_host_knobs host;
    sim_host_knobs_init(&host);
    sim_disk_knobs_apply(&host.disk, &f->disk);
    f->disk.knobs = host.disk;
}

/* Get the targets of a fault's begin from its records [first, end) of the trace. False: none. */
static bool fill_targets(const struct sim_record *records, size_t first, size_t end,
                         struct sim_fault *f)
{
    if (records[first].node == SIM_NOBODY) {
        return (sim_fault_infos[f->kind].flags & SIM_FAULT_OF_NOTHING) ||
               f->kind == SIM_FAULT_SCALE;
    }
    if (shrink_moves(&f->targets) && end - first <= SIM_SELECTORS_MAX) {
        f->targets.count = 0;
        for (size_t i = first; i < end; i++) {
            f->targets.selectors[f->targets.count++] =
                (struct sim_selector){SIM_SELECT_NODE, records[i].node};
        }
    }
    if (shrink_moves(&f->peers) && records[first].peer != SIM_NOBODY) {
        f->peers = (struct sim_selection){.count = 1,
                                          .selectors = {{SIM_SELECT_NODE, records[first].peer}}};
    }
    return true;
}

static void append_begin(struct list *list, const struct sim_record *records, size_t first,
                         size_t end, const struct sim_fault *fault)
{
    struct sim_fault f = *fault;
    if (f.tie.skip > 0 && !f.when.present && f.every_ns == 0) {
        append(list, &f); /* Several calls may have the same time: only the count names this one. */
        return;
    }
    f.tie.skip = 0;
    f.at_ns = records[first].time_ns;
    f.when = (struct sim_condition){.present = false};
    f.every_ns = 0;
    f.times = 0;
    if (!fill_targets(records, first, end, &f)) {
        return;
    }
    if (f.kind == SIM_FAULT_LINK) {
        say_link(&list->s->best, &f);
    } else if (f.kind == SIM_FAULT_DISK) {
        say_disk(&f);
    }
    append(list, &f);
}

/* ---- The whole run -------------------------------------------------------------------------- */

static bool begins(const struct shrink *s, const struct sim_record *r)
{
    return r->b == 1 && r->a != UINT64_MAX && r->time_ns <= s->failure.at_ns;
}

/* Copy the faults of the world first, since the replays replace it. */
static bool collect(struct list *list, const struct shrink_watch *watch,
                    const struct sim_fault *faults, uint32_t count)
{
    struct shrink *s = list->s;
    struct cuts cuts = {.count = s->best.node_count};
    uint32_t *begun = calloc(count ? count : 1, sizeof *begun);
    bool good = begun != NULL;
    for (size_t i = 0; good && i < watch->count;) {
        const struct sim_record *r = &watch->records[i];
        size_t end = i + 1;
        while (end < watch->count && watch->records[end].a == r->a &&
               watch->records[end].b == r->b && watch->records[end].time_ns == r->time_ns) {
            end++;
        }
        const struct sim_fault *f = r->a < count ? &faults[r->a] : NULL;
        if (f && begins(s, r) && is_division(f)) {
            struct sim_fault like = *f;
            like.at_ns = r->time_ns;
            like.when.present = false;
            like.tie = (struct sim_tie){.present = false};
            like.every_ns = 0;
            like.times = 0;
            good = cuts.count <= 64 &&
                   play_division(s, faults, count, (uint32_t)r->a, ++begun[r->a], &cuts) &&
                   append_division(list, &like, &cuts);
        } else if (f && begins(s, r)) {
            append_begin(list, watch->records, i, end, f);
        }
        i = end;
    }
    free(begun);
    return good && !s->problem[0];
}

void shrink_concrete(struct shrink *s)
{
    struct shrink_watch watch;
    struct sim_world *world;
    struct list list = {.s = s};
    struct sim_plan candidate;
    if (!shrink_watch(s, 1u << SIM_REC_FAULT, &watch, &world)) {
        free(watch.records);
        return;
    }
    size_t count;
    const struct sim_fault *drawn = sim_world_faults(world, &count);
    struct sim_fault *faults = malloc((count ? count : 1) * sizeof *faults);
    for (size_t i = 0; faults && i < count; i++) {
        faults[i] = drawn[i];
    }
    if (faults && collect(&list, &watch, faults, (uint32_t)count) &&
        list.count <= count + REPEATS_MAX && shrink_copy(s, &candidate)) {
        free(candidate.faults);
        candidate.faults = list.faults;
        candidate.fault_count = list.count;
        candidate.swarm_count = 0;
        list.faults = NULL;
        shrink_try(s, &candidate);
    }
    free(list.faults);
    free(faults);
    free(watch.records);
}

/* ---- What happened in the run --------------------------------------------------------------- */

/* What happened in the run that fails: its records, up to the failure. */

static void keep(void *context, const struct sim_record *record)
{
    struct shrink_watch *watch = context;
    if (!sim_heap_room(&watch->records, watch->count, sizeof *watch->records)) {
        watch->out_of_memory = true;
        return;
    }
    watch->records[watch->count++] = *record;
}

bool shrink_watch(struct shrink *s, uint32_t kinds, struct shrink_watch *watch,
                  struct sim_world **world)
{
    *watch = (struct shrink_watch){.records = NULL};
    const struct sim_sink sink = {.context = watch, .kinds = kinds, .record = keep};
    uint64_t wall_ns;
    s->runner.steps_max = 0;
    const enum runner_end end =
        runner_run(&s->runner, &s->best, s->best.seed, &sink, world, &wall_ns);
    if (end == RUNNER_DONE) {
        s->steps += sim_world_steps(*world);
    }
    return end == RUNNER_DONE && !watch->out_of_memory;
}
