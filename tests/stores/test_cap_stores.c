/* The kinds primary_backup and dynamo through the event loop: each failure and its remedy, figures
 * that can be derived by hand, random faults, and bad input. */
#include "scenarios/src/run/outcome.h"
#include "tests/support/scenarios.h"

#define PB "scenarios/primary_backup/"
#define DYNAMO "scenarios/dynamo/"
#define CAP "scenarios/cap/"
#define RIAK "scenarios/incidents/riak_2013_partition.json"
#define BOTH_SIDES "tests/stores/both_sides_write.json"
#define SET "nodes[0].config."
#define CLEAN "nodes[0].bugs=[]"
#define LOST "no_lost_writes"
#define FAULT(kind, of) "faults=[{\"at\": \"8s\", \"" kind "\": \"" of "\", \"for\": \"2s\"}]"
#define ROWS(table) (sizeof table / sizeof *table)

TestSuite(cap_stores, .timeout = 120);

struct variant {
    const char *file;
    const char *sets[4];
};

static enum sim_status load_variant(struct scenario *s, const struct variant *v)
{
    size_t count = 0;
    while (count < ROWS(v->sets) && v->sets[count]) {
        count++;
    }
    return scenario_load(s, v->file, v->sets, count);
}

/* The value of a measure, or the verdict of a check; without a name, whether all expectations are
 * met. */
static uint64_t result_of(const struct variant *v, uint64_t seed, const char *name)
{
    struct scenario s;
    struct runner runner;
    struct sim_measure measure;
    struct sim_metrics metrics;
    cr_assert_eq(load_variant(&s, v), SIM_OK, "%s does not load", v->file);
    cr_assert(runner_init(&runner, &s.plan));
    const struct sim_world *world = must_run(&runner, &s.plan, seed, NULL);
    uint64_t result = outcome_met(world);
    if (name && sim_measure_find(&s.plan, name, &measure)) {
        sim_world_metrics(world, &metrics);
        result = sim_world_measure(world, &metrics, &measure);
    } else if (name) {
        result = check_state(world, sim_check_meant(&s.plan, 0, name))->verdict;
    }
    runner_release(&runner);
    scenario_release(&s);
    return result;
}

Test(cap_stores, fail_as_their_scenarios_say_and_pass_with_the_remedy)
{
    static const struct {
        struct variant remedy;
        const char *check;
    } rows[] = {
        {{PB "bug_cancelled_wait_is_committed.json", {CLEAN}}, "linearizable"},
        {{PB "bug_new_lease_before_old_ended.json", {CLEAN}}, "single_primary"},
        {{PB "bug_old_primary_still_in_the_pool.json", {CLEAN}}, LOST},
        {{PB "bug_promote_before_applied.json", {CLEAN}}, LOST},
        {{PB "bug_sync_set_not_recorded.json", {CLEAN}}, LOST},
        {{PB "bug_two_views_of_the_group.json", {CLEAN}}, "single_primary"},
        {{PB "semi_sync_falls_back.json", {SET "profile=vitess"}}, LOST},
        {{PB "lagging_backup_is_promoted.json", {SET "maximum_lag_on_failover=50"}}, LOST},
        {{DYNAMO "bug_actor_reused.json", {CLEAN}}, LOST},
        {{DYNAMO "bug_hint_dropped_when_sent.json", {CLEAN}}, LOST},
        {{DYNAMO "hints_expire.json", {SET "home_w=1"}}, LOST},
        {{DYNAMO "deleted_data_returns.json", {SET "grace=1h"}}, LOST},
        {{DYNAMO "failed_write_appears.json", {SET "read_repair=blocking"}}, "linearizable"},
        {{DYNAMO "no_repair.json", {SET "handoff_interval=1s"}}, "replicas_converge"},
        {{DYNAMO "no_repair.json", {SET "exchange_interval=1s"}}, "replicas_converge"},
        {{CAP "sloppy_quorums_miss.json", {SET "sloppy=false"}}, "linearizable"},
    };
    for (size_t i = 0; i < ROWS(rows); i++) {
        const struct variant plain = {rows[i].remedy.file};
        for (unsigned seed = 1; seed <= 3; seed++) {
            cr_expect_eq(result_of(&plain, seed, rows[i].check), SIM_VIOLATED, "%s, seed %u",
                         plain.file, seed);
            cr_expect_eq(result_of(&rows[i].remedy, seed, rows[i].check), SIM_HOLDS,
                         "%s with its remedy, seed %u", plain.file, seed);
        }
    }
}

Test(cap_stores, measure_what_can_be_derived_by_hand)
{
    static const struct {
        struct variant variant;
        const char *measure;
        uint64_t low, high;
    } rows[] = {
        /* 50 writes a second are lost: for all 43 s, or for the 9 to 10 s that a limit leaves. */
        {{CAP "monitor_promotes_old_one_lives.json", {SET "min_replicas_to_write=1"}},
         "acked_lost",
         2100,
         2400},
        {{CAP "monitor_promotes_old_one_lives.json", {SET "min_replicas_to_write=2"}},
         "acked_lost",
         490,
         500},
        {{CAP "monitor_promotes_old_one_lives.json", {SET "failover=lease"}},
         "acked_lost",
         440,
         500},
        /* With exponential write delays, 1 - (n - 1) / n x exp(-(2 ms + t) / 100 ms) are fresh. */
        {{CAP "quorums_that_miss.json", {"nodes[0].count=2"}}, "consistent", 475000, 545000},
        {{CAP "quorums_that_miss.json", {"nodes[0].count=10"}}, "consistent", 95000, 140000},
        {{CAP "quorums_that_miss.json", {"nodes[1].config.read_after=98ms"}},
         "consistent",
         725000,
         785000},
        {{CAP "quorums_that_miss.json"}, "t_visibility_p50", 20 * SIM_MS, 34 * SIM_MS},
        {{CAP "quorums_that_miss.json", {"topology.links[2].latency=100ms"}},
         "consistent",
         SIM_PPM,
         SIM_PPM},
        {{CAP "quorums_that_miss.json", {SET "r=2", SET "w=2"}}, "t_visibility_p999", 0, 0},
        /* Ten writes a second wait in the page cache for Cassandra's next sync. */
        {{DYNAMO "no_repair.json", {SET "profile=cassandra_quorum", FAULT("crash", "db")}},
         "acked_lost",
         65,
         80},
        {{DYNAMO "no_repair.json", {SET "profile=cassandra_quorum", FAULT("kill", "db")}},
         "acked_lost",
         0,
         0},
        /* Only Redis lets an empty primary resume. */
        {{PB "semi_sync_falls_back.json", {SET "profile=redis_sentinel", FAULT("wipe", "db1")}},
         "acked_lost",
         70,
         80},
        {{PB "semi_sync_falls_back.json", {SET "profile=mongodb_5", FAULT("wipe", "db1")}},
         "acked_lost",
         0,
         0},
        {{PB "semi_sync_falls_back.json", {SET "profile=patroni_strict", FAULT("wipe", "db1")}},
         "acked_lost",
         0,
         0},
        {{PB "semi_sync_falls_back.json", {SET "profile=vitess", FAULT("wipe", "db1")}},
         "acked_lost",
         0,
         0},
        /* A reboot costs Redis at most the ten writes since its last sync; a kill costs none. */
        {{PB "semi_sync_falls_back.json", {SET "profile=redis_sentinel", FAULT("crash", "db1")}},
         "acked_lost",
         1,
         10},
        {{PB "semi_sync_falls_back.json", {SET "profile=redis_sentinel", FAULT("kill", "db1")}},
         "acked_lost",
         0,
         0},
        /* Without the late retry Riak loses one side's writes of 8 s, at most 60 % of 210. */
        {{RIAK, {"system=no_retries"}}, "acked_lost", 1, 126},
        {{BOTH_SIDES}, "t_visibility_max", 2998 * SIM_MS, 2998 * SIM_MS},
        {{BOTH_SIDES}, "k_staleness_max", 2, 2},
        /* At db2 the last read misses the write of 6 s. */
        {{BOTH_SIDES, {"clients[0].script[5].to=db2"}}, "stale_reads", 2, 2},
        {{"scenarios/zookeeper/sync_before_read.json"}, "acked_lost", 0, 0},
        /* With dots, each of the two clients has one sibling. */
        {{DYNAMO "sibling_explosion.json", {SET "resolve=dotted"}}, "siblings_max", 2, 2},
    };
    for (size_t i = 0; i < ROWS(rows); i++) {
        const uint64_t value = result_of(&rows[i].variant, 1, rows[i].measure);
        cr_expect(value >= rows[i].low && value <= rows[i].high, "row %zu: %s is %llu", i,
                  rows[i].measure, (unsigned long long)value);
    }
}

Test(cap_stores, the_checks_of_logs_reject_flaws_and_accept_their_absence)
{
    static const struct {
        const char *file, *check, *flaw, *remedy;
    } rows[] = {
        {PB "bug_promote_before_applied.json", "leadership", NULL, CLEAN},
        {PB "bug_sync_set_not_recorded.json", "agreement", NULL, CLEAN},
        {"scenarios/bugs/R55_quorums_do_not_intersect.json", "leadership", NULL, CLEAN},
        {"scenarios/bugs/R55_quorums_do_not_intersect.json", LOST, NULL, CLEAN},
        {"scenarios/clocks/wall_clocks_lose_updates.json", LOST, NULL, SET "timestamps=hybrid"},
        {"scenarios/consensus/epaxos_conflicts.json", LOST,
         "faults=[{\"at\": \"8s\", \"wipe\": \"n\", \"for\": \"1ms\"}]"},
        {"scenarios/consistency/swarm_chain.json", "logs_match",
         "faults=[{\"at\": \"1s\", \"wipe\": \"n1\", \"for\": \"1ms\"}]"},
    };
    for (size_t i = 0; i < ROWS(rows); i++) {
        char checks[64];
        (void)snprintf(checks, sizeof checks, "checks=[\"%s\"]", rows[i].check);
        const struct variant flawed = {rows[i].file, {checks, "expect={}", rows[i].flaw}};
        const struct variant sound = {rows[i].file, {checks, "expect={}", rows[i].remedy}};
        cr_expect_eq(result_of(&flawed, 1, rows[i].check), SIM_VIOLATED, "row %zu", i);
        cr_expect_eq(result_of(&sound, 1, rows[i].check), SIM_HOLDS, "row %zu", i);
    }
}

Test(cap_stores, raise_no_false_alarm_under_random_faults)
{
    static const struct variant rows[] = {
        {PB "swarm_lease_majority.json"},
        {PB "swarm_lease_sync.json"},
        {PB "swarm_fencing_without_lease.json"},
        {DYNAMO "swarm_siblings.json"},
        {DYNAMO "swarm_siblings.json",
         {SET "resolve=version_vectors", SET "read_before_write=false"}},
        {DYNAMO "swarm_crdts.json"},
        {DYNAMO "swarm_atomic_register.json"},
        {DYNAMO "swarm_atomic_register.json", {SET "n=0"}},
    };
    for (size_t i = 0; i < ROWS(rows); i++) {
        for (unsigned seed = 1; seed <= 20; seed++) {
            cr_expect(result_of(&rows[i], seed, NULL), "%s, seed %u", rows[i].file, seed);
        }
    }
}

Test(cap_stores, leave_a_write_in_doubt_if_one_of_its_copies_was_accepted)
{
    const struct variant v = {"tests/stores/duplicate_request.json"};
    for (unsigned seed = 1; seed <= 7; seed++) {
        cr_expect_eq(result_of(&v, seed, "convergence"), SIM_HOLDS, "seed %u", seed);
    }
}

Test(cap_stores, do_not_say_that_no_write_is_lost_while_one_is_missing)
{
    const struct variant v = {"tests/stores/loss_with_a_node_down.json"};
    cr_expect_eq(result_of(&v, 1, "no_lost_writes"), SIM_VACUOUS);
}

Test(cap_stores, blame_the_key_that_is_wrong)
{
    static const struct {
        struct variant variant;
        const char *path;
    } rows[] = {
        {{DYNAMO "no_repair.json", {"nodes[0].count=13"}}, "$.nodes[0].count"},
        {{DYNAMO "no_repair.json", {"clients[0].operations.cas=1"}}, "$.clients"},
        {{PB "semi_sync_falls_back.json", {SET "mode=sync", "nodes[0].count=1", "faults=[]"}},
         "$.nodes[0].config.mode"},
    };
    for (size_t i = 0; i < ROWS(rows); i++) {
        struct scenario s;
        cr_assert_neq(load_variant(&s, &rows[i].variant), SIM_OK);
        cr_expect_str_eq(s.errors[0].path, rows[i].path);
        scenario_release(&s);
    }
}

Test(cap_stores, refuse_bad_input_or_say_what_it_means)
{
    static const struct {
        struct variant variant;
        bool refused;
        const char *text;
    } rows[] = {
        {{DYNAMO "no_repair.json", {SET "r=4"}}, true, "r is 4, but a key has only n = 3"},
        {{DYNAMO "no_repair.json", {SET "w=4"}}, true, "w is 4"},
        {{DYNAMO "no_repair.json", {SET "n=4"}}, true, "only 3 nodes"},
        {{DYNAMO "no_repair.json", {"nodes[0].count=0"}}, true, "1"},
        {{DYNAMO "no_repair.json", {SET "slopy=true"}}, true, "did you mean \"sloppy\""},
        {{DYNAMO "no_repair.json", {"clients[0].operations.cas=1"}}, true, "need consensus"},
        {{DYNAMO "no_repair.json", {SET "r=1"}}, false, "may miss an acknowledged write"},
        {{DYNAMO "no_repair.json",
          {"topology.links[0].latency={\"pareto\": {\"minimum\": \"1ms\", \"alpha\": 1}}"}},
         false,
         "has no mean"},
        {{CAP "sloppy_quorums_miss.json"}, false, "may not overlap"},
        {{PB "semi_sync_falls_back.json", {SET "acknowledgements=3"}}, true, "fewer backups"},
        {{PB "semi_sync_falls_back.json", {SET "quorum=4"}}, true, "can never be reached"},
        {{PB "semi_sync_falls_back.json", {SET "mode=sync"}}, false, "writes stop"},
        {{PB "semi_sync_falls_back.json", {SET "acknowledgements=2", SET "archive_interval=1h"}},
         false,
         "until the archive"},
        {{PB "semi_sync_falls_back.json",
          {SET "profile=none", "nodes[0].count=1", "faults=[]", SET "archive_interval=1h"}},
         true,
         "both primary and archive"},
        {{PB "semi_sync_falls_back.json",
          {SET "min_replicas_to_write=1", SET "min_replicas_max_lag=1ms"}},
         false,
         "below heartbeat_interval"},
        {{PB "semi_sync_falls_back.json", {SET "maximum_lag_on_failover=5"}},
         false,
         "no effect without"},
        {{DYNAMO "no_repair.json", {SET "fsync=never"}}, false, "nothing to disk"},
        {{"scenarios/consensus/swarm_multi_paxos.json", {SET "phase1_quorum=1"}},
         false,
         ".phase1_quorum:"},
        {{CAP "monitor_promotes_old_one_lives.json",
          {"topology.regions=aws-2020",
           "topology.zones={\"minority\": \"eu-west-2\", \"majority\": \"us-east-2\"}",
           "topology.links=[{\"jitter\": \"0%\"}]"}},
         false,
         "removes all distance"},
    };
    for (size_t i = 0; i < ROWS(rows); i++) {
        struct scenario s;
        cr_assert_eq(load_variant(&s, &rows[i].variant) != SIM_OK, rows[i].refused, "row %zu", i);
        const char *said = rows[i].refused ? s.errors[0].message : s.warnings;
        cr_expect(said && strstr(said, rows[i].text), "row %zu: %s", i, said ? said : "");
        scenario_release(&s);
    }
}
