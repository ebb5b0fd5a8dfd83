/* The runner: a failure in a node's code ends that run with a verdict, but not the program. */
#include <signal.h>

#include "scenarios/src/run/outcome.h"
#include "tests/support/only_check.h"
#include "tests/support/plans.h"
#include "tests/support/scenarios.h"

/* What a node does when it gets its first message. */
static int raised;

static void fail(struct sim_env *env, const struct sim_event *event)
{
    (void)env;
    if (event->kind != SIM_EVENT_MESSAGE) {
        return;
    }
    if (raised) {
        (void)raise(raised);
    }
    for (volatile bool forever = true; forever;) {
    }
}

/* Run two nodes that talk, of which the second fails; the verdict of crash_free and why. */
static struct sim_check_state run_with(stage_watch_fn watch, int number)
{
    struct stage s;
    struct runner runner;
    stage_plan(&s, 2, 0);
    stage_talk(&s, 0, 1, SIM_MS, 10, 64);
    only_check(&s.plan, SIM_CHECK_CRASH_FREE);
    cr_assert(runner_init(&runner, &s.plan));
    raised = number;
    stage_watch = watch;
    const struct sim_world *world = must_run(&runner, &s.plan, 1, NULL);
    stage_watch = NULL;
    const struct sim_check_state state = *check_state(world, SIM_CHECK_CRASH_FREE);
    runner_release(&runner);
    stage_end(&s);
    return state;
}

static struct sim_check_state run_failing(int number)
{
    return run_with(number < 0 ? NULL : fail, number);
}

/* A node that fails ends the run. If crash_free is off, the other checks do not hold either,
 * because the rest of the run did not take place. */
Test(runner, does_not_let_others_hold_when_a_node_fails_unwatched)
{
    struct stage s;
    struct runner runner;
    stage_plan(&s, 2, 0);
    stage_talk(&s, 0, 1, SIM_MS, 10, 64);
    only_check(&s.plan, SIM_CHECK_MESSAGE_STORM);
    cr_assert(runner_init(&runner, &s.plan));
    raised = SIGSEGV;
    stage_watch = fail;
    const struct sim_world *world = must_run(&runner, &s.plan, 1, NULL);
    stage_watch = NULL;
    const struct sim_check_state *state = check_state(world, SIM_CHECK_MESSAGE_STORM);
    cr_expect_eq(state->verdict, SIM_UNKNOWN);
    cr_expect(strstr(state->detail, "n1 failed: its code raised SIGSEGV"), "%s", state->detail);
    cr_expect_not(outcome_met(world));
    runner_release(&runner);
    stage_end(&s);
}

/* Each signal that a program dies of becomes a violation that names it and the node. */
Test(runner, turns_a_nodes_signal_into_a_verdict)
{
    static const struct {
        int number;
        const char *words;
    } signals[] = {{SIGSEGV, "SIGSEGV"},
                   {SIGABRT, "SIGABRT"},
                   {SIGFPE, "SIGFPE"},
                   {SIGILL, "SIGILL"},
                   {SIGBUS, "SIGBUS"}};
    for (size_t i = 0; i < sizeof signals / sizeof *signals; i++) {
        const struct sim_check_state state = run_failing(signals[i].number);
        cr_expect_eq(state.verdict, SIM_VIOLATED);
        cr_expect(strstr(state.detail, signals[i].words), "%s", state.detail);
        cr_expect(strstr(state.detail, "n1"), "%s", state.detail);
    }
}

/* n1 gives up at its third message, or an assertion of it fails at its fourth. */
static void give_up(struct sim_env *env, const struct sim_event *event)
{
    const struct talker *t = env->state;
    if (sim_self(env) == 1 && event->kind == SIM_EVENT_MESSAGE) {
        if (t->heard == 2 && raised == 1) {
            sim_fail(env, "message %llu is one too many", LLU(t->heard + 1));
        }
        assert(t->heard < 3);
    }
}

static bool same_crash(const char *a, const char *b)
{
    struct outcome_failure failures[2] = {{.quotes = true}, {.quotes = true}};
    (void)snprintf(failures[0].detail, sizeof failures[0].detail, "east failed: %s", a);
    (void)snprintf(failures[1].detail, sizeof failures[1].detail, "west failed: %s", b);
    return outcome_same_failure(&failures[0], &failures[1]);
}

/* The verdict contains the node's message, which distinguishes causes. */
Test(runner, keeps_the_words_of_a_node_that_fails)
{
    const struct sim_check_state said = run_with(give_up, 1);
    const struct sim_check_state asserted = run_with(give_up, 2);
    cr_expect_str_eq(said.detail, "n1 failed: message 3 is one too many");
    cr_expect(strstr(asserted.detail, "n1 failed: assertion `t->heard < 3' failed "
                                      "(tests/commands/test_runner.c:"),
              "%s", asserted.detail);
    cr_expect_str_eq(said.detail + said.reason_at, "message 3 is one too many");
    cr_expect(!same_crash(said.detail + said.reason_at, asserted.detail + asserted.reason_at));
}

/* Causes are equal even if the numbers in the message differ, but not if the source
 * lines do. */
Test(runner, compares_causes_by_their_words)
{
    static const struct {
        const char *a, *b;
        bool same;
    } pairs[] = {{"no entry 9", "no entry 1234", true},
                 {"no entry 9", "no entry", false},
                 {"no entry 9 of 3", "no entry 10 of x", false},
                 {"x (log.c:12)", "x (log.c:12)", true},
                 {"x (log.c:12)", "x (log.c:13)", false},
                 {"x (log.c:12)", "x (log.c:123)", false},
                 {"n does not start", "n3 does not start", true},
                 {"x segment d0c87e111fde", "x segment 77", true},
                 {"x at 0xc000ab", "x at 0xff", true},
                 {"x 6ba7b810-dead-11d1", "x fa07b8e0-9dad-abcd", true},
                 {"x on a1", "x on a2", true},
                 {"x from 10.0.0.1:4312", "x from 10.0.0.2:51", true},
                 {"x term:3 12:00:01", "x term:4 12:01:07", true},
                 {"x is bad", "x is dead", false},
                 {"x crc32 differs", "x sha1 differs", false}};
    for (size_t i = 0; i < sizeof pairs / sizeof *pairs; i++) {
        cr_expect_eq(same_crash(pairs[i].a, pairs[i].b), pairs[i].same, "%s, %s", pairs[i].a,
                     pairs[i].b);
        cr_expect_eq(same_crash(pairs[i].b, pairs[i].a), pairs[i].same);
    }
}

/* A node that never returns from an event is detected, too. */
Test(runner, ends_an_endless_loop, .timeout = 60)
{
    const struct sim_check_state state = run_failing(0);
    cr_expect_eq(state.verdict, SIM_VIOLATED);
    cr_expect(strstr(state.detail, "did not return"), "%s", state.detail);
}

static void answer(struct sim_env *env, const struct sim_event *event)
{
    if (event->kind == SIM_EVENT_MESSAGE) {
        sim_send(env, event->from, 0, event->data, event->size_bytes);
    }
}

/* A run without a result has a reason: too little memory, or virtual time that does not advance. */
Test(runner, says_why_a_run_is_impossible)
{
    for (int stalls = 0; stalls < 2; stalls++) {
        struct stage s;
        struct runner runner;
        struct sim_world *world;
        uint64_t wall_ns;
        stage_plan(&s, 2, 0);
        stage_talk(&s, 0, 1, SIM_MS, 1, 64);
        s.plan.memory_bytes = stalls ? s.plan.memory_bytes : 1 << 16;
        stage_watch = answer;
        cr_assert(runner_init(&runner, &s.plan));
        cr_expect_eq(runner_run(&runner, &s.plan, 1, NULL, &world, &wall_ns), RUNNER_IMPOSSIBLE);
        cr_expect(strstr(runner.problem,
                         stalls ? "virtual time does not advance" : "needs more than 0 MiB"),
                  "%s", runner.problem);
        runner_release(&runner);
        stage_watch = NULL;
        stage_end(&s);
    }
}

/* A run after a failed one works normally. */
Test(runner, goes_on_after_a_failure)
{
    (void)run_failing(SIGSEGV);
    cr_expect_eq(run_failing(-1).verdict, SIM_HOLDS);
}
