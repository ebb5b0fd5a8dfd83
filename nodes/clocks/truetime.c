/* The node kind `truetime`: servers commit one transaction after another, and never talk to each
 * other. Only their clocks order the transactions. */
#include "nodes/clocks/truetime.h"

#include "nodes/store/store.h"
#include "sim/check/checker.h"

#include <inttypes.h>

enum { INTERVAL, COMMIT_WAIT, SETTING_COUNT };
enum { BEGIN, WAIT };                  /* Timers. */
enum { STAMPED, VISIBLE, TELL_COUNT }; /* Tells. */
enum { COMMITS, COMMITS_MISORDERED, COMMIT_WAIT_MEAN, FIGURE_COUNT };

static const struct sim_setting settings[SETTING_COUNT] = {
    STORE_RANGE("interval", 1, 50, "Pause between a server's transactions."),
    NODE_FLAG("commit_wait", true,
              "A transaction becomes visible only when its timestamp is certainly in the past."),
};

static void schedule_next(struct sim_env *env)
{
    const struct sim_value range = sim_setting_range(env, INTERVAL);
    sim_timer_set(env, BEGIN, sim_random_between(env, (uint64_t)range.low, (uint64_t)range.high));
}

static void on_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    uint64_t *timestamp_ns = state;
    if (event->kind == SIM_EVENT_BOOT) {
        schedule_next(env);
    }
    if (event->kind != SIM_EVENT_TIMER) {
        return;
    }
    const uint64_t now_ns = sim_wall_ns(env);
    const uint64_t bound_ns = sim_wall_error_ns(env);
    if (event->timer == BEGIN) {
        *timestamp_ns = truetime_latest(now_ns, bound_ns);
        sim_tell(env, STAMPED, (const uint64_t[]){*timestamp_ns, bound_ns}, 2);
    }
    const uint64_t wait_ns = truetime_wait(*timestamp_ns, now_ns, bound_ns);
    if (wait_ns > 0 && sim_setting(env, COMMIT_WAIT)) {
        sim_timer_set(env, WAIT, wait_ns); /* Then check again: the bound grows meanwhile. */
    } else {
        sim_tell(env, VISIBLE, timestamp_ns, 1);
        schedule_next(env);
    }
}

/* ---- Checks ---- */

static void check_interval(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    if (told->tell != STAMPED) {
        return;
    }
    const uint64_t bound_ns = told->words[1];
    const uint64_t read_ns = told->words[0] - bound_ns;
    const uint64_t true_ns = sim_checker_now_ns(checker);
    const uint64_t error_ns = sim_max(read_ns, true_ns) - sim_min(read_ns, true_ns);
    sim_checker_exercise(checker);
    if (error_ns > bound_ns) {
        sim_checker_violate(checker, told->node,
                            "the clock of %s is off by %" PRIu64
                            " ns, but reports an error of at most %" PRIu64 " ns",
                            sim_checker_name(checker, told->node), error_ns, bound_ns);
    }
}

struct commits {
    uint64_t largest_ns; /* Of all visible timestamps: one comparison covers all pairs. */
    uint32_t node;       /* That committed it. */
    uint64_t count;
    uint64_t misordered;
    uint64_t waited_ns;
};

/* The check's map has the true time at which each node's transaction began. */
static void check_order(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    struct commits *c = state;
    const uint64_t timestamp_ns = told->words[0];
    if (told->tell == VISIBLE) {
        c->node = timestamp_ns >= c->largest_ns ? told->node : c->node;
        c->largest_ns = sim_max(c->largest_ns, timestamp_ns);
        c->waited_ns += sim_checker_now_ns(checker) - sim_checker_get(checker, told->node, 0);
        sim_checker_figure(checker, COMMITS, ++c->count);
        sim_checker_figure(checker, COMMIT_WAIT_MEAN, c->waited_ns / c->count);
        return;
    }
    sim_checker_put(checker, told->node, 0, sim_checker_now_ns(checker));
    if (c->count == 0) {
        return;
    }
    sim_checker_exercise(checker);
    if (timestamp_ns <= c->largest_ns) {
        sim_checker_figure(checker, COMMITS_MISORDERED, ++c->misordered);
        sim_checker_violate(
            checker, told->node,
            "a transaction of %s begins after one of %s is visible, but its timestamp is %" PRIu64
            " ns earlier",
            sim_checker_name(checker, told->node), sim_checker_name(checker, c->node),
            c->largest_ns - timestamp_ns);
    }
}

static const struct sim_figure figures[FIGURE_COUNT] = {
    {"stamped_commits", "Transactions that became visible."},
    {"misordered_commits",
     "Transactions with a smaller timestamp than one that was visible when they began."},
    {"commit_wait_mean", "Mean time from choosing a transaction's timestamp until it is visible.",
     true},
};

static const struct sim_check_kind checks[] = {
    {.name = "clock_bound",
     .summary = "True time lies within the interval that a clock reports.",
     .told = check_interval},
    {.name = "external_consistency",
     .summary = "A transaction that begins after another is visible has a larger timestamp.",
     .state_bytes = sizeof(struct commits),
     .told = check_order,
     .figures = figures,
     .figure_count = FIGURE_COUNT},
};

static const struct sim_tell_info tells[TELL_COUNT] = {
    {"stamped", (const char *const[]){"timestamp_ns", "bound_ns", NULL}},
    {"visible", (const char *const[]){"timestamp_ns", NULL}},
};

const struct sim_node_kind truetime_kind = {
    .name = "truetime",
    .summary = "Servers that order transactions as Spanner does: by TrueTime and commit wait.",
    .state_bytes = sizeof(uint64_t),
    .event = on_event,
    .timer_names = (const char *const[]){"begin", "commit_wait", NULL},
    .settings = settings,
    .setting_count = SETTING_COUNT,
    .tells = tells,
    .tell_count = TELL_COUNT,
    .checks = checks,
    .check_count = sizeof checks / sizeof *checks,
    .objects = SIM_NO_OBJECTS,
};
