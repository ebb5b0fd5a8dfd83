/* Questions that users of Kafka ask, and the answers that follow from its code: scenarios/kafka/
 * over many seeds. The faults are shifted in each seed, because an outage consists mostly of
 * waiting for the next heartbeat, or for the next periodic check.
 *
 * SEEDS=200 build/tests/test_kafka_questions runs more seeds; with --verbose=1 it prints the
 * results. */
#include "sim/check/figure.h"
#include "tests/scenarios.h"

struct answer {
    const char *file;
    const char *figure;
    double low; /* Seconds, or a number. */
    double high;
    double mean_low; /* Both 0: any. */
    double mean_high;
    uint64_t period_ns; /* Faults are shifted by up to this. */
    uint64_t seeds;     /* At most, for a long scenario; 0: any number. */
};

#define HEARTBEATS (2 * SIM_S)

static const struct answer answers[] = {
    /* One to two round trips of 200 ms. */
    {"K01_acks_all_waits_for_the_slowest", "ack_mean", 0.2, 0.4, 0.26, 0.34, 0, 0},
    /* 9 s after its last heartbeat (every 2 s), at the next check (every 1.125 s). */
    {"K02_follower_dies_writes_hang", "ack_gap", 7.0, 10.2, 8.2, 9.0, HEARTBEATS, 0},
    /* 30 s after its last fetch, at the next check (every 15 s). */
    {"K02_follower_cut_off_writes_hang", "ack_gap", 30, 45.1, 35, 40, 15 * SIM_S, 0},
    {"K02_follower_stopped_cleanly", "ack_gap", 0, 0.1, 0, 0, HEARTBEATS, 0},
    /* 55 s of 100 records each. */
    {"K03_min_isr_of_one_loses", "acked_lost", 5480, 5520, 0, 0, HEARTBEATS, 0},
    {"K03_min_isr_of_two_refuses", "acked_lost", 0, 0, 0, 0, HEARTBEATS, 0},
    {"K05_given_up_is_not_lost", "acked_lost", 0, 0, 0, 0, HEARTBEATS, 0},
    {"K05_given_up_is_not_lost", "given_up", 100, 10000, 0, 0, HEARTBEATS, 0},
    {"K05_enough_retries", "given_up", 0, 0, 0, 0, HEARTBEATS, 0},
    {"K08_unclean_election_loses", "acked_lost", 8, 8, 0, 0, 0, 0},
    {"K08_unclean_election_after_acks_all", "acked_lost", 3, 3, 0, 0, 0, 0},
    {"K08_eligible_leader_replicas", "acked_lost", 0, 0, 0, 0, 0, 0},
    /* At the next check (every 5 min). */
    {"K10_unclean_election_switched_on", "ack_gap", 10, 320, 130, 200, 300 * SIM_S, 0},
    {"K11_min_isr_lowered_to_write", "offline_partitions", 1, 1, 0, 0, HEARTBEATS, 0},
    {"K11_min_isr_left_alone", "offline_partitions", 0, 0, 0, 0, HEARTBEATS, 0},
    {"K11_min_isr_left_alone", "acked_lost", 0, 0, 0, 0, HEARTBEATS, 0},
    {"K12_power_cut_of_one", "acked_lost", 0, 0, 0, 0, HEARTBEATS, 0},
    {"K13_two_sites_lose_the_majority", "offline_partitions", 1, 1, 0, 0, HEARTBEATS, 0},
    /* With the active controller another one must be elected, and gives all brokers a new
     * session. */
    {"K13_two_sites_lose_the_minority", "ack_gap", 7.0, 15.3, 0, 0, HEARTBEATS, 0},
    {"K14_third_site_for_a_controller", "ack_gap", 7.0, 15.3, 0, 0, HEARTBEATS, 0},
    /* 60 s of 10 records each. */
    {"K15_stretched_with_min_isr_of_two", "acked_lost", 590, 610, 0, 0, HEARTBEATS, 0},
    {"K15_stretched_with_min_isr_of_three", "acked_lost", 0, 0, 0, 0, HEARTBEATS, 0},
    {"K16_a_zone_is_lost", "refusing_partitions", 2, 2, 0, 0, HEARTBEATS, 0},
    {"K16_replicas_in_all_zones", "refusing_partitions", 0, 0, 0, 0, HEARTBEATS, 0},
    {"K23_next_broker_too_early", "acked_lost", 0, 0, 0, 0, HEARTBEATS, 0},
    {"K23_next_broker_too_early", "ack_gap", 3, 12, 0, 0, HEARTBEATS, 0},
    {"K25_rolling_restart", "acked_lost", 0, 0, 0, 0, HEARTBEATS, 0},
    {"K25_rolling_restart", "ack_gap", 0, 1.5, 0, 0, HEARTBEATS, 0},
    {"K25_another_broker_fails_meanwhile", "acked_lost", 0, 0, 0, 0, HEARTBEATS, 0},
    {"K26_leader_killed", "ack_gap", 7, 12.3, 0, 0, HEARTBEATS, 0},
    {"K26_leader_vanishes", "ack_gap", 30, 35, 0, 0, HEARTBEATS, 0},
    {"K26_leader_leaves_in_good_order", "ack_gap", 0, 2, 0, 0, HEARTBEATS, 0},
    {"K27_all_brokers_are_fast", "ack_mean", 0.005, 0.01, 0, 0, 0, 3},
    {"K27_broker_is_only_slow", "ack_mean", 0.025, 0.08, 0, 0, 0, 3},
};

static double ask(struct runner *runner, const struct scenario *s, const struct answer *a,
                  uint64_t seed, uint64_t seeds)
{
    struct sim_plan plan;
    cr_assert_eq(sim_plan_copy(&plan, &s->plan), SIM_OK);
    for (uint32_t i = 0; i < plan.fault_count; i++) {
        plan.faults[i].at_ns += a->period_ns * seed / seeds;
    }
    plan.duration_ns += a->period_ns;
    const struct sim_world *world = must_run(runner, &plan, seed, NULL);
    const struct sim_found found = sim_figure_named(world, a->figure);
    cr_assert_not_null(found.name, "%s", a->figure);
    const double value = found.is_time ? (double)found.value / 1e9 : (double)found.value;
    cr_expect(value >= a->low && value <= a->high, "%s, seed %d: %s is %g, not %g to %g", a->file,
              (int)seed, a->figure, value, a->low, a->high);
    sim_plan_release(&plan);
    return value;
}

Test(kafka_questions, have_the_answers, .timeout = 600)
{
    const char *text = getenv("SEEDS");
    const uint64_t wanted = text ? strtoull(text, NULL, 10) : 10;
    for (size_t i = 0; i < sizeof answers / sizeof *answers; i++) {
        const struct answer *a = &answers[i];
        const uint64_t seeds = a->seeds && a->seeds < wanted ? a->seeds : wanted;
        struct scenario s;
        struct runner runner = {0};
        char file[256];
        (void)snprintf(file, sizeof file, "scenarios/kafka/%s.json", a->file);
        must_load(&s, file, NULL, 0);
        cr_assert(runner_init(&runner, &s.plan), "%s", runner.problem);
        double sum = 0;
        for (uint64_t seed = 0; seed < seeds; seed++) {
            sum += ask(&runner, &s, a, seed, seeds);
        }
        const double mean = sum / (double)seeds;
        cr_expect(a->mean_high == 0 || (mean >= a->mean_low && mean <= a->mean_high),
                  "%s: on average %s is %g, not %g to %g", a->file, a->figure, mean, a->mean_low,
                  a->mean_high);
        cr_log_info("%s: %s is %g on average", a->file, a->figure, mean);
        runner_release(&runner);
        scenario_release(&s);
    }
}
