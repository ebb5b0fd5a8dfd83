#include "reports/page/module/session.h"

#include <stdio.h>

#include "reports/explain/inevitable_report.h"
#include "scenarios/src/run/outcome.h"
#include "scenarios/src/run/progress.h"
#include "sim/world/inspect.h"

#define SNAPSHOT_EVENTS 8192                 /* At least so many lie between two snapshots. */
#define SNAPSHOT_BYTES (UINT64_C(256) << 20) /* Of all together. */

static bool fail(struct page_session *s, const char *problem)
{
    (void)snprintf(s->runner.problem, sizeof s->runner.problem, "%s", problem);
    return false;
}

static void forget(struct page_session *s)
{
    runner_forget(&s->runner);
    page_capture_release(&s->capture);
    explain_free(s->explain);
    s->explain = NULL;
    s->violated.text[0] = '\0';
    for (uint32_t i = 0; i < PAGE_SNAPSHOTS_MAX; i++) {
        sim_snapshot_release(&s->snapshots[i]);
    }
}

void page_session_release(struct page_session *s)
{
    forget(s);
    runner_release(&s->runner);
}

bool page_session_open(struct page_session *s, struct scenario *scenario, uint64_t seed)
{
    struct sim_plan *plan = &scenario->plan;
    forget(s);
    s->scenario = scenario;
    s->seed = seed;
    plan->max_events = plan->max_events < PAGE_EVENTS_MAX ? plan->max_events : PAGE_EVENTS_MAX;
    if (s->runner.arena && s->arena_bytes == plan->memory_bytes) {
        return true; /* WebAssembly never returns memory, so the arena is kept. */
    }
    runner_release(&s->runner);
    s->arena_bytes = plan->memory_bytes;
    return runner_init_watched(&s->runner, plan);
}

static bool restart(struct page_session *s, const struct sim_sink *sink)
{
    s->before_ns = 0;
    s->runner.keeps_history = true;
    return runner_begin(&s->runner, &s->scenario->plan, s->seed, sink, &s->world) !=
           RUNNER_IMPOSSIBLE;
}

static bool run_until(struct page_session *s, uint64_t before_ns)
{
    const enum runner_end end = runner_go(&s->runner, s->world, before_ns);
    progress_end();
    s->before_ns = before_ns;
    return end == RUNNER_CUT ? fail(s, "the run was stopped") : end != RUNNER_IMPOSSIBLE;
}

bool page_session_judge(struct page_session *s)
{
    return restart(s, NULL) && run_until(s, SIM_NEVER);
}

bool page_session_watch(struct page_session *s, const struct sim_sink *sink)
{
    if (!restart(s, NULL)) {
        return false;
    }
    sim_world_set_sink(s->world, sink);
    return run_until(s, SIM_NEVER);
}

/* The violated check that the scenario demonstrates, else the earliest one. Bounds have no causes.
 */
static const struct sim_plan_check *find_violation(struct page_session *s)
{
    const struct sim_plan *plan = &s->scenario->plan;
    const struct sim_plan_check *subject = outcome_subject(s->scenario);
    const struct sim_plan_check *found = NULL;
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        const struct sim_check_state *state = sim_world_check(s->world, c->group, c->check);
        if (state->violated && !sim_check_is_bound(c->check) &&
            (!found || c == subject || (found != subject && state->event < s->violation.event))) {
            found = c;
            s->violation = *state;
        }
    }
    return found;
}

/* Repeats the run, because `explain` needs much memory, which most runs can save. */
static bool explain_violation(struct page_session *s, const struct sim_plan_check *check)
{
    const struct sim_plan *plan = &s->scenario->plan;
    const uint64_t hash = sim_world_hash(s->world);
    s->violated = sim_check_name(plan, check->group, check->check);
    cJSON *violation = cJSON_AddObjectToObject(s->capture.trace.head, "violation");
    cJSON_AddStringToObject(violation, "check", s->violated.text);
    cJSON_AddStringToObject(violation, "summary",
                            sim_check_info(plan, check->group, check->check).summary);
    s->explain = explain_new(plan);
    if (!s->explain) {
        return fail(s, "out of memory");
    }
    explain_watch(s->explain, &s->world);
    explain_only(s->explain, s->violated.text);
    explain_witness(s->explain, &s->violation.nodes);
    if (!restart(s, explain_sink(s->explain)) || !run_until(s, SIM_NEVER)) {
        return false;
    }
    if (sim_world_hash(s->world) == hash) { /* A process may not repeat its run. */
        page_describe_causes(violation, s->explain);
    }
    return true;
}

static void plan_snapshots(struct page_session *s)
{
    const uint64_t count = sim_world_events(s->world) / SNAPSHOT_EVENTS;
    s->snapshots_passed = 0;
    s->snapshot_count = count < PAGE_SNAPSHOTS_MAX ? (uint32_t)count : PAGE_SNAPSHOTS_MAX;
}

bool page_session_record(struct page_session *s)
{
    struct page_trace *trace = &s->capture.trace;
    if (!restart(s, NULL)) {
        return false;
    }
    if (!page_capture_init(&s->capture, s->world)) {
        return fail(s, "out of memory");
    }
    page_describe_program(trace->head);
    page_describe_plan(trace->head, s->scenario, s->world);
    story_init(&s->story, &s->scenario->plan, &s->world, &s->capture.sink);
    sim_world_set_sink(s->world, &s->story.sink);
    if (!run_until(s, SIM_NEVER)) {
        return false;
    }
    s->end_ns = sim_world_now_ns(s->world);
    plan_snapshots(s);
    page_capture_finish(&s->capture);
    page_describe_run(trace, s->scenario, &s->story, s->world);
    cJSON_AddItemToObject(trace->head, "result", page_describe_result(s->scenario, s->world));
    const struct sim_plan_check *check = find_violation(s);
    return !check || explain_violation(s, check);
}

/* Snapshots divide the events evenly, not the time. */
static uint64_t snapshot_ns(const struct page_session *s, uint32_t i)
{
    return s->capture.samples[(i + 1) * s->capture.sample_count / (s->snapshot_count + 1)].time_ns;
}

/* Go to the latest known state that is not after `before_ns`. */
static bool go_near(struct page_session *s, uint64_t before_ns)
{
    const bool too_late = s->before_ns > before_ns;
    for (uint32_t i = s->snapshot_count; i-- > 0;) {
        const uint64_t at_ns = snapshot_ns(s, i);
        if (s->snapshots[i].arena && at_ns <= before_ns && (too_late || at_ns > s->before_ns)) {
            sim_snapshot_restore(&s->snapshots[i], s->runner.arena);
            s->before_ns = at_ns;
            return true;
        }
    }
    return !too_late || restart(s, NULL);
}

/* A snapshot is left out while the earlier ones use more than their share of the memory, or if no
 * memory is left. Later seeks are then slower. */
static void take_snapshot(struct page_session *s, uint32_t number)
{
    const struct sim_snapshot *base = NULL;
    uint64_t used_bytes = 0;
    for (uint32_t i = 0; i < number; i++) {
        base = s->snapshots[i].arena ? &s->snapshots[i] : base;
        used_bytes += sim_snapshot_bytes(&s->snapshots[i]);
    }
    if (used_bytes <= SNAPSHOT_BYTES * number / s->snapshot_count) {
        (void)!sim_snapshot_take_after(&s->snapshots[number], base, s->runner.arena);
    }
}

static bool go_before(struct page_session *s, uint64_t before_ns)
{
    if (!go_near(s, before_ns)) {
        return false;
    }
    while (s->snapshots_passed < s->snapshot_count &&
           snapshot_ns(s, s->snapshots_passed) <= before_ns) {
        if (!run_until(s, snapshot_ns(s, s->snapshots_passed))) {
            return false;
        }
        take_snapshot(s, s->snapshots_passed++);
    }
    return run_until(s, before_ns);
}

bool page_session_seek(struct page_session *s, uint64_t time_ns, uint64_t event)
{
    if (time_ns >= s->end_ns || event == 0) {
        return go_before(s, time_ns < s->end_ns ? time_ns + 1 : s->end_ns);
    }
    if (!go_before(s, time_ns)) {
        return false;
    }
    sim_inspect_run_to_event(s->world, time_ns + 1, event);
    s->before_ns++; /* The next seek goes back, or completes this instant. */
    return true;
}

cJSON *page_session_inevitable(struct page_session *s)
{
    const struct inevitable_request request = {.plan = &s->scenario->plan,
                                               .seed = s->seed,
                                               .check = s->violated.text,
                                               .violated_ns = s->violation.at_ns,
                                               .margin_ns = INEVITABLE_MARGIN_NS,
                                               .branches = INEVITABLE_BRANCHES};
    struct inevitable curve;
    s->before_ns = SIM_NEVER; /* The next seek starts afresh. */
    const bool measured = s->explain && sim_plan_takes_snapshots(request.plan) &&
                          inevitable_measure(&curve, &s->runner, &request);
    return measured ? inevitable_json(&curve, &request, s->explain) : NULL;
}
