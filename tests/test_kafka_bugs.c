/* Planted bugs of Kafka: random schedules find each by the check that is meant for it, and find
 * nothing without a bug. SEEDS=1000 tries more of them without one. */
#include "nodes/kafka/common/bugs.h"
#include "tests/scenarios.h"

#define SEEDS_MAX 300 /* Until a bug is found. */

static const struct row {
    const char *bug;
    const char *profile;
} rows[] = {
    {"M42d_overrides_dropped", "swarm_configuration"},
    {"M18_hw_committed_isr", "swarm_late_proposals"},
    {"M13_stale_isr_reboot", "swarm_late_proposals"},
    {"M69_reassign_waits_for_sick", "swarm_storage"},
    {"M42_append_after_io_error", "swarm_storage"},
    {"M12_trunc_hw_not_reset", "swarm_storage"},
    {"M40_clean_marker_lie", "swarm_power"},
    {"M17_elr_keep_unclean", "swarm_power"},
    {"M15_last_replica_standing", "swarm_power"},
    {"M62_stale_answer_new_epoch", "swarm_truncation"},
    {"M19_optimistic_shrink", "swarm_truncation"},
    {"M11_hw_before_truncate", "swarm_truncation"},
    {"M09_trunc_after_fetcher_removed", "swarm_truncation"},
    {"M08_state_of_diverging", "swarm_truncation"},
    {"M06_skip_trunc_same_leader", "swarm_truncation"},
    {"M05_isr_join_below_leso", "swarm_truncation"},
    {"M04_no_epoch_on_become_leader", "swarm_truncation"},
    {"M03_no_epoch_in_fetch", "swarm_truncation"},
    {"M02_no_floor_epoch", "swarm_truncation"},
    {"M01_truncate_to_hw", "swarm_truncation"},
    {"M07_epoch_cache_tail_kept", "leaders_move_without_writes"},
    {"M16_hw_below_min_isr", "swarm_clean"},
    {"M22_zk_unfenced_controller_write", "../kafka_zookeeper/swarm_controller_moves"},
    {"M23_zk_cached_version", "../kafka_zookeeper/swarm_isr_writes"},
    {"M25_bounced_broker_aba", "../kafka_zookeeper/swarm_bounces"},
    {"M27_zk_half_transition", "../kafka_zookeeper/swarm_controller_moves"},
    {"M37z_lai_before_umr", "../kafka_zookeeper/swarm_bounces"},
    {"M38z_controller_without_controller", "../kafka_zookeeper/swarm_controller_moves"},
    {"M39z_elects_from_cached_isr", "../kafka_zookeeper/swarm_zk_2_4"},
    {"K32_no_reconciliation", "../kafka_zookeeper/swarm_dual_writes"},
    {"M32_raft_no_fsync", "swarm_controllers"},
    {"M33_raft_releader_same_epoch", "swarm_quorum_restarts"},
    {"M34_raft_hw_off_by_one", "swarm_quorum_elections"},
    {"M35_raft_no_check_quorum", "controller_cut_from_the_others"},
    {"M36_raft_no_prevote", "controller_with_a_flapping_link"},
    {"M39_raft_end_offset_check", "controller_loses_its_disk"},
    {"M42e_dirty_lso_read", "swarm_transactions"},
    {"M44_timeout_abort_no_bump", "swarm_transactions"},
    {"M43_delayed_endtxn", "swarm_late_requests"},
    {"M45_hanging_txn", "swarm_late_requests_version_1"},
    {"M47_retry_reorder", "swarm_retries"},
    {"M49_seq_reassign_order", "swarm_retries"},
    {"M51_idempotence_silently_off", "swarm_retries"},
    {"M58_answer_while_loading", "swarm_offsets"},
    {"M58_offsets_expire_active", "swarm_idle_groups"},
    {"M60_aborted_read", "swarm_late_requests"},
    {"M60_dup_despite_idempotence", "swarm_retries"},
    {"M60_spurious_offset_zero", "swarm_retries"},
    {"M66_marker_retry_refused", "swarm_late_requests"},
    {"M71_revoked_records_returned", "swarm_groups"},
    {"M72_zombie_commits_offsets", "swarm_processors"},
    {"M73_unstable_offsets", "swarm_processors"},
    {"M48_no_sequences_after_failover", "swarm_moves"},
    {"M48_window_of_one", "swarm_clean"},
    {"M64_elr_survives_min_isr", "K11_min_isr_lowered_to_write"},
    {"M65_dead_broker_forgotten", "K13_two_sites_lose_the_minority"},
    {"M68_raft_backoff_in_step", "controllers_split_the_vote"},
};
#define ROWS (sizeof rows / sizeof *rows)

static void load(struct scenario *s, const char *profile)
{
    char file[256];
    (void)snprintf(file, sizeof file, "scenarios/kafka/%s.json", profile);
    must_load(s, file, NULL, 0);
}

/* Switch a bug on in the groups of the kind that has it; the check meant for it. */
static const char *plant(struct scenario *s, const char *name)
{
    const char *check = NULL;
    for (uint32_t i = 0; i < s->plan.node_count; i++) {
        struct sim_plan_node *node = &s->plan.nodes[i];
        for (uint32_t b = 0; node->kind && b < node->kind->bug_count; b++) {
            if (strcmp(node->kind->bugs[b].name, name) == 0) {
                node->bugs |= UINT64_C(1) << b;
                check = node->kind->bugs[b].check;
            }
        }
    }
    cr_assert_not_null(check, "there is no bug %s", name);
    return check;
}

static bool is_violated(const struct sim_world *world, const char *check)
{
    const struct sim_plan *plan = sim_world_plan(world);
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        if (strcmp(sim_check_info(plan, c->group, c->check).name, check) == 0 &&
            sim_world_check(world, c->group, c->check)->violated) {
            return true;
        }
    }
    return false;
}

TestSuite(kafka_bugs, .timeout = 600);

Test(kafka_bugs, are_all_looked_for)
{
    cr_expect_eq(ROWS, KAFKA_BROKER_BUGS + KAFKA_CONTROLLER_BUGS + KAFKA_PRODUCER_BUGS +
                           KAFKA_CONSUMER_BUGS);
}

/* The verdict of a script's check, with its bug or without. */
static void run_script(const struct row *row, bool planted)
{
    struct scenario s;
    struct runner runner = {0};
    char file[256];
    (void)snprintf(file, sizeof file, "scenarios/bugs/%s.json", row->bug);
    must_load(&s, file, NULL, 0);
    const char *check = plant(&s, row->bug);
    for (uint32_t i = 0; !planted && i < s.plan.node_count; i++) {
        s.plan.nodes[i].bugs = 0;
    }
    cr_assert(runner_init(&runner, &s.plan), "%s", runner.problem);
    const struct sim_world *world = must_run(&runner, &s.plan, s.plan.seed, NULL);
    cr_expect_eq(is_violated(world, check), planted, "%s %s the bug: %s", file,
                 planted ? "with" : "without", check);
    runner_release(&runner);
    scenario_release(&s);
}

Test(kafka_bugs, are_shown_by_their_scripts)
{
    for (size_t i = 0; i < ROWS; i++) {
        run_script(&rows[i], true);
        run_script(&rows[i], false);
    }
}

Test(kafka_bugs, are_found_by_random_schedules)
{
    for (size_t i = 0; i < ROWS; i++) {
        struct scenario s;
        struct runner runner = {0};
        load(&s, rows[i].profile);
        const char *check = plant(&s, rows[i].bug);
        cr_assert(sim_plan_add_all_checks(&s.plan, false));
        cr_assert(runner_init(&runner, &s.plan), "%s", runner.problem);
        uint64_t seed = 1;
        while (seed <= SEEDS_MAX && !is_violated(must_run(&runner, &s.plan, seed, NULL), check)) {
            seed++;
        }
        cr_expect_leq(seed, SEEDS_MAX, "%s: %s found nothing", rows[i].bug, check);
        cr_log_info("%s: found by %s in seed %d", rows[i].bug, check, (int)seed);
        runner_release(&runner);
        scenario_release(&s);
    }
}

Test(kafka_bugs, are_not_seen_where_there_are_none)
{
    static const char *const profiles[] = {"swarm_clean", "swarm_moves", "swarm_two_replicas",
                                           "swarm_controllers"};
    const char *text = getenv("SEEDS");
    const uint64_t seeds = text ? strtoull(text, NULL, 10) : 20;
    for (size_t i = 0; i < sizeof profiles / sizeof *profiles; i++) {
        struct scenario s;
        struct runner runner = {0};
        load(&s, profiles[i]);
        cr_assert(runner_init(&runner, &s.plan), "%s", runner.problem);
        for (uint64_t seed = 1; seed <= seeds; seed++) {
            const struct sim_world *world = must_run(&runner, &s.plan, seed, NULL);
            for (uint32_t c = 0; c < s.plan.check_count; c++) {
                const struct sim_plan_check *check = &s.plan.checks[c];
                const struct sim_check_state *state =
                    sim_world_check(world, check->group, check->check);
                cr_expect(!state->violated, "%s, seed %d: %s", profiles[i], (int)seed,
                          state->detail);
            }
        }
        runner_release(&runner);
        scenario_release(&s);
    }
}
