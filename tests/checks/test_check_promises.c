/* The promises of nodes with many logs: histories that each must accept, and must reject. */
#include "sim/check/logs/promises.h"
#include "tests/support/scenarios.h"

enum { A, B, NONE = 9, LOGS = 2, STEPS = 4 };
enum { ONE = 1, MATCHING = 2, KEPT = 4, COMPLETE = 8, MONOTONIC = 16 };

struct step { /* The new state of one replica. */
    uint32_t node;
    uint32_t log;
    uint32_t epoch;
    uint32_t leader;
    const char *entries; /* A letter each; '.' was deleted, and a final '!' means unclean. */
    uint32_t commit;
};

static const struct history {
    const char *what;
    uint32_t broken;
    struct step steps[STEPS];
} histories[] = {
    {"a failover drops an uncommitted entry",
     0,
     {{A, 0, 1, A, "abc", 2}, {B, 0, 2, B, "abx", 1}, {A, 0, 2, B, "ab", 1}}},
    {"two logs are independent", 0, {{A, 0, 1, A, "a", 1}, {B, 1, 1, B, "x", 1}}},
    {"a follower has not truncated yet", 0, {{A, 0, 2, A, "ab", 1}, {B, 0, 2, NONE, "ax", 1}}},
    {"retention has deleted what was committed",
     0,
     {{A, 0, 1, A, "ab", 2}, {B, 0, 2, B, "..c", 2}}},
    {"a follower keeps its own entry where the leader has deleted another",
     0,
     {{A, 0, 1, A, "ab", 2}, {A, 0, 1, A, "..", 2}, {B, 0, 2, B, "ax", 1}}},
    {"a new leader's log ends before a deleted entry",
     COMPLETE,
     {{A, 0, 1, A, "ab", 2}, {A, 0, 1, A, "..", 2}, {B, 0, 2, B, "a", 1}}},
    {"a new leader differs in an entry that follows deleted ones",
     COMPLETE,
     {{A, 0, 1, A, "..", 2}, {A, 0, 1, A, "..c", 3}, {B, 0, 2, B, "..x", 2}}},
    {"a leader of an old epoch is late", 0, {{B, 0, 2, B, "ab", 2}, {A, 0, 1, A, "a", 1}}},
    {"an unclean election loses entries",
     0,
     {{A, 0, 1, A, "ab", 2}, {B, 0, 2, B, "a!", 1}, {A, 0, 1, A, "abc", 3}, {B, 0, 3, B, "a", 1}}},
    {"an epoch has two leaders", ONE, {{A, 1, 1, A, "", 0}, {B, 1, 1, B, "", 0}}},
    {"a follower's end differs for a while",
     MATCHING,
     {{A, 0, 1, A, "ab", 0}, {B, 0, 1, A, "ax", 0}, {B, 0, 1, A, "a", 0}}},
    {"a follower's middle differs", MATCHING, {{A, 1, 1, A, "abc", 0}, {B, 1, 1, A, "axc", 0}}},
    {"two entries are committed at one index",
     KEPT,
     {{A, 0, 1, A, "ab", 2}, {B, 0, 1, NONE, "xb", 2}}},
    {"a new leader's log is too short", COMPLETE, {{A, 0, 1, A, "ab", 2}, {B, 0, 2, B, "a", 1}}},
    {"a deposed leader commits",
     COMPLETE,
     {{B, 0, 2, B, "a", 1}, {A, 0, 1, A, "ab", 2}, {B, 0, 2, B, "ax", 1}}},
    {"a leader's commit decreases", MONOTONIC, {{A, 0, 1, A, "ab", 2}, {A, 0, 1, A, "ab", 1}}},
    {"a commit is below the log", MONOTONIC, {{A, 0, 1, NONE, "..c", 1}}},
};
static const struct history *played;

static void play(void *state, struct sim_env *env, const struct sim_event *event)
{
    for (uint32_t i = 0; i < STEPS && played->steps[i].entries; i++) {
        const struct step *step = &played->steps[i];
        if (event->kind == SIM_EVENT_BOOT && step->node == sim_self(env)) {
            sim_timer_set(env, i, (i + 1) * SIM_S);
        } else if (event->kind == SIM_EVENT_TIMER && event->timer == i) {
            ((struct step *)state)[step->log] = *step;
            sim_log_moved(env, step->log);
        }
    }
}

static uint32_t count(const void *state)
{
    return LOGS;
}

static bool view(const void *state, uint32_t number, struct sim_log_view *v)
{
    const struct step *s = (const struct step *)state + number;
    if (s->entries) {
        *v = (struct sim_log_view){.epoch = s->epoch,
                                   .leader = s->leader == NONE ? SIM_NOBODY : s->leader,
                                   .unclean = strchr(s->entries, '!') != NULL,
                                   .first = strspn(s->entries, "."),
                                   .end = strcspn(s->entries, "!"),
                                   .commit = s->commit};
    }
    return s->entries != NULL;
}

static bool entry(const void *state, struct sim_env *env, uint32_t number, uint64_t index,
                  struct sim_entry_id *e)
{
    e->digest = (uint64_t)((const struct step *)state)[number].entries[index];
    return true;
}

static const struct sim_check_kind checks[] = {
    {.name = "one", .promises = SIM_PROMISE_ONE_LEADER},
    {.name = "matching", .promises = SIM_PROMISE_MATCHING},
    {.name = "kept", .promises = SIM_PROMISE_COMMIT_KEPT},
    {.name = "complete", .promises = SIM_PROMISE_LEADER_COMPLETE},
    {.name = "monotonic", .promises = SIM_PROMISE_COMMIT_MONOTONIC}};
static const struct sim_logs logs = {"log", count, view, entry};
static const struct sim_node_kind player = {.name = "player",
                                            .state_bytes = LOGS * sizeof(struct step),
                                            .event = play,
                                            .checks = checks,
                                            .check_count = 5,
                                            .logs = &logs};

Test(promises, are_broken_by_exactly_the_histories_that_break_them)
{
    struct scenario s;
    struct runner runner = {0};
    cr_assert(node_registry_add(&player));
    must_parse(&s, HEAD "\"nodes\": [{\"kind\": \"player\", \"name\": \"n\", \"count\": 2}]}");
    cr_assert(runner_init(&runner, &s.plan));
    for (size_t i = 0; i < sizeof histories / sizeof *histories; i++) {
        played = &histories[i];
        const struct sim_world *world = must_run(&runner, &s.plan, 1, NULL);
        for (uint32_t c = 0; c < player.check_count; c++) {
            const struct sim_check_state *state = check_state(world, SIM_CHECKS_OF_KIND + c);
            cr_expect_eq(state->violated, (played->broken & checks[c].promises) != 0, "%s: %s: %s",
                         played->what, checks[c].name, state->detail);
        }
    }
    runner_release(&runner);
    scenario_release(&s);
}
