#include "scenarios/src/run/inevitable.h"

#include <inttypes.h>

#include "scenarios/src/run/outcome.h"
#include "scenarios/src/run/progress.h"

#define STEPS_BETWEEN_MAX 1 /* Search down to a single event. */
#define HALVINGS_MAX 32

struct search {
    struct inevitable *found;
    struct runner *runner;
    const struct inevitable_request *request;
    struct outcome_failure failure; /* Of the original run. */
    struct sim_world *world;
    struct sim_snapshot here; /* Of the point being measured, */
    struct sim_snapshot open; /* and of the latest at which it is not certain. */
    uint32_t measured;        /* Points so far. */
    bool failed;
};

static bool is_stopped(const struct search *s)
{
    return s->runner->stop && *s->runner->stop;
}

static bool is_certain(const struct inevitable_point *point)
{
    return (uint64_t)point->violated * SIM_PPM >=
           (uint64_t)point->branches * INEVITABLE_CERTAIN_PPM;
}

static bool is_judged_at_end(const struct sim_plan *plan, const struct sim_plan_check *c)
{
    if (sim_check_is_own(c->check)) {
        return sim_plan_group_kind(plan, c->group)->checks[c->check - SIM_CHECKS_OF_KIND].finish !=
               NULL;
    }
    return c->check > SIM_CHECK_CONVERGENCE && c->check < SIM_CHECK_COUNT;
}

uint64_t inevitable_until_ns(const struct inevitable_request *request)
{
    for (uint32_t i = 0; i < request->plan->check_count; i++) {
        const struct sim_plan_check *c = &request->plan->checks[i];
        if (is_judged_at_end(request->plan, c) &&
            sim_check_is_called(request->plan, c, request->check)) {
            return SIM_NEVER;
        }
    }
    return sim_add_sat(request->violated_ns, request->margin_ns);
}

/* Run from the start to `at_ns` with the original random streams. */
static void go_to(struct search *s, uint64_t at_ns)
{
    s->failed |= runner_go(s->runner, s->world, at_ns) != RUNNER_UNTIL;
}

static void go_back_to_start(struct search *s)
{
    s->failed |= runner_begin(s->runner, s->request->plan, s->request->seed, NULL, &s->world) !=
                 RUNNER_UNTIL;
}

static void mark(struct search *s, struct sim_snapshot *snapshot)
{
    s->failed = s->failed || (sim_plan_takes_snapshots(s->request->plan) &&
                              sim_snapshot_take(snapshot, s->runner->arena) != SIM_OK);
}

/* Return to the mark of `at_ns`. A world with real programs runs again from the start. */
static void go_back(struct search *s, struct sim_snapshot *snapshot, uint64_t at_ns)
{
    if (sim_plan_takes_snapshots(s->request->plan)) {
        sim_snapshot_restore(snapshot, s->runner->arena);
        return;
    }
    const char *hunted = s->runner->hunted;
    s->runner->hunted = NULL;
    go_back_to_start(s);
    if (!s->failed) {
        go_to(s, at_ns);
    }
    s->runner->hunted = hunted;
}

/* Run the futures from the present point, and restore the world. */
static void measure(struct search *s, struct inevitable_point *point)
{
    mark(s, &s->here);
    if (s->failed) {
        return;
    }
    const uint64_t until_ns = inevitable_until_ns(s->request);
    const char *hunted = s->runner->hunted;
    s->runner->hunted = s->request->check;
    for (uint32_t salt = 1; salt <= s->request->branches && !s->failed; salt++) {
        if (progress_is_due()) {
            progress_show("time %" PRIu32 " of at least %" PRIu32 ", reseeded run %" PRIu32
                          " of %" PRIu32,
                          s->measured + 1, s->found->point_count, salt, s->request->branches);
        }
        sim_world_reseed(s->world, salt);
        /* A future that runs out of memory does not count. */
        const enum runner_end end = runner_go(s->runner, s->world, until_ns);
        if (is_stopped(s)) {
            break;
        }
        if (end != RUNNER_IMPOSSIBLE) {
            point->branches++;
            point->violated += outcome_repeats(s->world, &s->failure) != NULL;
        }
        go_back(s, &s->here, point->at_ns);
    }
    s->runner->hunted = hunted;
    s->measured++;
    s->failed |= point->branches == 0;
}

/* The points: the start, then 1, 2 and 5 times powers of ten before the violation, then right
 * before it. */
static void place_points(struct search *s)
{
    static const uint64_t steps[] = {5, 2, 1};
    struct inevitable *found = s->found;
    const uint64_t violated_ns = s->request->violated_ns;
    found->points[found->point_count++].at_ns = 0;
    for (uint64_t unit = 1000 * SIM_S; unit >= SIM_MS; unit /= 10) {
        for (int i = 0; i < 3; i++) {
            if (steps[i] * unit < violated_ns) {
                found->points[found->point_count++].at_ns = violated_ns - steps[i] * unit;
            }
        }
    }
    if (violated_ns > 0) {
        found->points[found->point_count++].at_ns = violated_ns;
    }
}

static void find_failure(struct search *s)
{
    const char *hunted = s->runner->hunted;
    s->runner->hunted = s->request->check;
    go_back_to_start(s);
    if (!s->failed && runner_go(s->runner, s->world, SIM_NEVER) == RUNNER_DONE) {
        const struct sim_plan_check *check = outcome_first_violated(s->world, s->request->check);
        s->failure = check ? outcome_failure_of(s->world, check) : s->failure;
    }
    s->runner->hunted = hunted;
}

static void measure_points(struct search *s)
{
    find_failure(s);
    go_back_to_start(s);
    for (uint32_t i = 0; i < s->found->point_count && !s->failed; i++) {
        go_to(s, s->found->points[i].at_ns);
        if (!s->failed) {
            measure(s, &s->found->points[i]);
        }
    }
}

static void insert_point(struct inevitable *found, uint32_t place,
                         const struct inevitable_point *point)
{
    if (found->point_count < INEVITABLE_POINTS_MAX) {
        memmove(&found->points[place + 1], &found->points[place],
                (found->point_count - place) * sizeof *point);
        found->points[place] = *point;
        found->point_count++;
    }
}

/* Bisect between a point at which the violation is not certain and the next, from which on it is,
 * down to a single event. */
static void narrow(struct search *s, uint32_t certain)
{
    struct inevitable *found = s->found;
    found->open_ns = found->points[certain - 1].at_ns;
    found->certain_ns = found->points[certain].at_ns;
    go_back_to_start(s);
    go_to(s, found->certain_ns);
    uint64_t certain_steps = s->failed ? 0 : sim_world_steps(s->world);
    go_back_to_start(s);
    go_to(s, found->open_ns);
    mark(s, &s->open);
    for (int i = 0; i < HALVINGS_MAX && !s->failed; i++) {
        go_back(s, &s->open, found->open_ns);
        const uint64_t open_steps = sim_world_steps(s->world);
        struct inevitable_point middle = {.at_ns = found->open_ns +
                                                   (found->certain_ns - found->open_ns) / 2};
        if (certain_steps - open_steps <= STEPS_BETWEEN_MAX || middle.at_ns == found->open_ns) {
            return;
        }
        go_to(s, middle.at_ns);
        const uint64_t steps = s->failed ? 0 : sim_world_steps(s->world);
        const bool is_open = steps == open_steps; /* No event in between: the same result. */
        bool closed = steps == certain_steps;
        if (!s->failed && !is_open && !closed) {
            measure(s, &middle);
            closed = is_certain(&middle);
            insert_point(found, certain, &middle);
            certain += !closed;
        }
        if (closed) {
            found->certain_ns = middle.at_ns;
            certain_steps = steps;
        } else {
            found->open_ns = middle.at_ns;
            mark(s, &s->open);
        }
    }
}

/* Keep the points that were measured. */
static void end_early(struct inevitable *found)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < found->point_count; i++) {
        if (found->points[i].branches > 0) {
            found->points[kept++] = found->points[i];
        }
    }
    found->point_count = kept;
    found->stopped = true;
    found->certain = false;
}

bool inevitable_measure(struct inevitable *inevitable, struct runner *runner,
                        const struct inevitable_request *request)
{
    *inevitable = (struct inevitable){.point_count = 0};
    struct search s = {.found = inevitable, .runner = runner, .request = request};
    place_points(&s);
    measure_points(&s);
    uint32_t certain = inevitable->point_count;
    while (!s.failed && certain > 0 && is_certain(&inevitable->points[certain - 1])) {
        certain--;
    }
    inevitable->certain = !s.failed && certain < inevitable->point_count;
    if (inevitable->certain && certain > 0 && !is_stopped(&s)) {
        narrow(&s, certain);
    }
    if (is_stopped(&s)) {
        end_early(inevitable);
    }
    progress_end();
    sim_snapshot_release(&s.here);
    sim_snapshot_release(&s.open);
    return inevitable->stopped || !s.failed;
}
