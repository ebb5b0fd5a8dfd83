/* `kafka verify` without Kafka: its tolerances, and its figures for events that are given. */
#include <criterion/criterion.h>
#include <criterion/redirect.h>
#include <stdlib.h>

#include "cli/common/command.h"
#include "cli/kafka/sets.h"
#include "cli/kafka/verify/tally.h"

enum { BROKER1 = 1, BROKER2, PRODUCER, CONSUMER };
enum { BROKERS = 1, PRODUCERS, CONSUMERS };
#define END_S 20

static struct scenario scenario;
static struct verify v;
static struct verify_run model, real;
static struct verify_tally *tally;

static void begin(void)
{
    cr_assert_eq(scenario_load(&scenario, "tests/kafka/leader_cut_loses.json", NULL, 0), SIM_OK);
    v = (struct verify){.plan = &scenario.plan};
    verify_run_init(&model, v.plan);
    verify_run_init(&real, v.plan);
    cr_assert(verify_is_playable(&v, scenario.file) && verify_run_model(&v, v.plan, 1, NULL) &&
              verify_run_model(&v, v.plan, 1, &model));
    tally = verify_tally_new(&v, &real);
}

static void end(void)
{
    free(model.figures);
    free(real.figures);
    free(v.topics);
    free(v.partitions);
    scenario_release(&scenario);
}

/* The value of the record that was sent in that second. */
static unsigned long long value(uint64_t sent_s)
{
    return (unsigned long long)PRODUCER << 54 | sent_s * SIM_S;
}

#define EVENT(at_s, node, ...)                                                                     \
    do {                                                                                           \
        char line[200];                                                                            \
        (void)snprintf(line, sizeof line, __VA_ARGS__);                                            \
        cr_assert(verify_tally_event(tally, (at_s)*SIM_S, node, line));                            \
    } while (0)

static void write_record(uint64_t sent_s, uint64_t acked_s, int offset)
{
    EVENT(sent_s, PRODUCER, "send %llu orders", value(sent_s));
    EVENT(acked_s, PRODUCER, "acked %llu 0 %d", value(sent_s), offset);
}

Test(kafka_verify, tolerances)
{
    const uint64_t times[] = {8 * SIM_S, 9 * SIM_S}, brief[] = {SIM_MS}, counts[] = {5, 5, 5, 26};
    cr_expect(verify_agrees(true, 6400 * SIM_MS, times, 2));
    cr_expect(verify_agrees(true, 10800 * SIM_MS, times, 2));
    cr_expect_not(verify_agrees(true, 6300 * SIM_MS, times, 2));
    cr_expect_not(verify_agrees(true, 10900 * SIM_MS, times, 2));
    cr_expect(verify_agrees(true, SIM_S, brief, 1));
    cr_expect_not(verify_agrees(true, 2 * SIM_S, brief, 1));
    cr_expect(verify_agrees(false, 2, counts, 4) && verify_agrees(false, 10, counts, 4));
    cr_expect_not(verify_agrees(false, 1, counts, 4) || verify_agrees(false, 11, counts, 4));
    cr_expect_not(verify_agrees(false, 1, (const uint64_t[]){0}, 1));
    cr_expect_not(verify_agrees(false, 0, (const uint64_t[]){1}, 1));
}

Test(kafka_verify, the_last_leader_decides_what_is_lost, .init = begin, .fini = end)
{
    EVENT(1, BROKER1, "leads orders 0 0");
    write_record(2, 7, 0); /* The start-up is no gap. */
    write_record(8, 8, 1);
    verify_tally_down(tally, 9 * SIM_S, BROKER1);
    EVENT(12, BROKER2, "leads orders 0 1");
    write_record(10, 13, 2);
    EVENT(14, PRODUCER, "send %llu orders", value(14));
    EVENT(15, PRODUCER, "failed %llu TimeoutException", value(14));
    EVENT(END_S, BROKER1, "stored %llu %llu", value(2), value(8));
    EVENT(END_S, BROKER2, "stored %llu %llu %llu", value(2), value(10), value(10));
    cr_expect_not(verify_tally_event(tally, 0, PRODUCER, "acked 1"));
    verify_tally_finish(tally);
    const uint64_t *figures = real.figures[PRODUCERS];
    cr_expect_eq(figures[VERIFY_ACKED], 3);
    cr_expect_eq(figures[VERIFY_ACKED_LOST], 1);
    cr_expect_eq(figures[VERIFY_DUPLICATED], 1);
    cr_expect_eq(figures[VERIFY_GIVEN_UP], 1);
    cr_expect_eq(figures[VERIFY_ACK_GAP], 3 * SIM_S);
    cr_expect_eq(figures[VERIFY_COMMITTED], SIM_UNMEASURED);
    cr_expect_eq(real.figures[BROKERS][VERIFY_LEADER_FAILOVER], 3 * SIM_S);
    cr_expect_str_eq(real.errors[0], "TimeoutException");
}

Test(kafka_verify, without_a_leader_any_log_counts, .init = begin, .fini = end)
{
    EVENT(1, BROKER2, "leads orders 0 0");
    write_record(2, 2, 0);
    write_record(3, 3, 1);
    write_record(4, 4, 2);
    verify_tally_down(tally, 9 * SIM_S, BROKER2);
    EVENT(END_S, BROKER1, "log orders 0 1"); /* Retention has deleted the first. */
    EVENT(END_S, BROKER1, "stored %llu", value(3));
    verify_tally_finish(tally);
    cr_expect_eq(real.figures[PRODUCERS][VERIFY_ACKED_LOST], 1);
}

Test(kafka_verify, a_record_that_is_never_read_waits_until_the_end, .init = begin, .fini = end)
{
    write_record(2, 2, 0);
    EVENT(6, CONSUMER, "polled orders 0 %llu", value(2));
    EVENT(6, CONSUMER, "processed orders 0 0 3");
    EVENT(7, CONSUMER, "processed orders 0 1 3");
    write_record(12, 12, 4);
    verify_tally_finish(tally);
    cr_expect_eq(real.figures[CONSUMERS][VERIFY_PROCESSED], 4);
    cr_expect_eq(real.figures[CONSUMERS][VERIFY_DONE_AGAIN], 2);
    cr_expect_eq(real.figures[CONSUMERS][VERIFY_READ_GAP], (END_S - 12) * SIM_S);
}

Test(kafka_verify, consumers_also_wait_for_a_record_that_is_given_up, .init = begin, .fini = end)
{
    write_record(2, 2, 0);
    EVENT(3, CONSUMER, "polled orders 0 %llu", value(2));
    EVENT(4, PRODUCER, "send %llu orders", value(4));
    write_record(9, 9, 1);
    EVENT(10, CONSUMER, "polled orders 0 %llu", value(9));
    EVENT(11, PRODUCER, "failed %llu TimeoutException 0", value(4));
    verify_tally_finish(tally);
    cr_expect_eq(real.figures[CONSUMERS][VERIFY_READ_GAP], 6 * SIM_S);
}

Test(kafka_verify, kafka_gets_only_what_the_scenario_sets, .init = begin, .fini = end)
{
    char *broker = verify_properties(&v, BROKER1), *producer = verify_properties(&v, PRODUCER);
    cr_expect(strstr(broker, "\nbroker.session.timeout.ms=3000\n"));
    cr_expect(strstr(broker, "\nfallacy.topics=orders 1:2\n"));
    cr_expect_not(strstr(broker, "replica.lag.time.max.ms"));
    cr_expect(strstr(producer, "\nacks=1\n") && strstr(producer, "\nfallacy.throughput=20\n"));
    cr_expect_not(strstr(producer, "\nenable.idempotence"));
    free(broker);
    free(producer);
    verify_tally_finish(tally);
}

Test(kafka_verify, one_figure_or_error_that_differs_fails_the_command, .init = begin, .fini = end)
{
    const struct verify_runs models = {&model, 1, 1}, reals = {&real, 1, 1};
    verify_tally_finish(tally);
    memcpy(real.figures, model.figures, v.plan->group_count * sizeof *real.figures);
    model.error_count = 0;
    cr_redirect_stdout();
    cr_expect_eq(verify_report(&v, &scenario, &models, &reals, false), EXIT_MET);
    verify_note_error(&real, "NETWORK_EXCEPTION");
    cr_expect_eq(verify_report(&v, &scenario, &models, &reals, false), EXIT_UNMET);
    verify_note_error(&model, "NETWORK_EXCEPTION");
    real.figures[PRODUCERS][VERIFY_ACKED_LOST] = 0;
    cr_expect_eq(verify_report(&v, &scenario, &models, &reals, true), EXIT_UNMET);
}

Test(kafka_verify, a_loss_that_only_kafka_has_is_no_agreement, .init = begin, .fini = end)
{
    uint64_t lossy[CONSUMERS + 1][VERIFY_FIGURES];
    verify_tally_finish(tally);
    model.error_count = 0;
    model.figures[PRODUCERS][VERIFY_ACKED_LOST] = 0;
    memcpy(lossy, model.figures, sizeof lossy);
    struct verify_run runs[] = {model, model, {.figures = lossy}};
    const struct verify_runs models = {&model, 1, 1}, reals = {runs, 3, 1};
    cr_redirect_stdout();
    cr_expect_eq(verify_report(&v, &scenario, &models, &reals, false), EXIT_MET);
    lossy[PRODUCERS][VERIFY_ACKED_LOST] = 100;
    cr_expect_eq(verify_report(&v, &scenario, &models, &reals, false), EXIT_UNMET);
}

Test(kafka_verify, equal_rows_are_no_agreement_without_evidence, .init = begin, .fini = end)
{
    struct verify_run runs[] = {model, model};
    const struct verify_runs both = {&model, 1, 1}, one = {runs, 1, 1}, two = {runs, 2, 1};
    verify_tally_finish(tally);
    cr_redirect_stdout();
    cr_expect_eq(verify_report(&v, &scenario, &both, &both, false), EXIT_MET);
    gaps_add(&runs[0].gaps, GAP_NO_EFFECT, "the fault never took effect, because it was late");
    cr_expect_eq(verify_report(&v, &scenario, &both, &one, false), EXIT_UNMET);
    cr_expect_eq(verify_report(&v, &scenario, &one, &both, true), EXIT_UNMET);
    cr_expect_eq(verify_report(&v, &scenario, &two, &two, false), EXIT_MET, "it struck in one run");
    gaps_add(&runs[1].gaps, GAP_WORKER_DIED, "broker1 ended by itself");
    cr_expect_eq(verify_report(&v, &scenario, &both, &two, true), EXIT_UNMET);
    model.figures[PRODUCERS][VERIFY_ACKED] = 0;
    cr_expect_eq(verify_report(&v, &scenario, &both, &both, false), EXIT_UNMET);
}

Test(kafka_verify, the_model_notes_its_faults_without_effect, .init = begin, .fini = end)
{
    verify_tally_finish(tally);
    cr_expect_eq(model.gaps.count, 0);
    scenario.plan.faults[0].at_ns = 2 * scenario.plan.duration_ns;
    cr_assert(verify_run_model(&v, v.plan, 1, &model));
    cr_expect(model.gaps.count == 1 && strstr(model.gaps.items[0].text, "the run ended first"));
}

Test(kafka_verify, the_situation_has_the_last_phases_before_the_first_fault, .init = begin,
     .fini = end)
{
    EVENT(1, BROKER1, "phase heartbeat");
    EVENT(2, PRODUCER, "phase send 1234");
    EVENT(3, PRODUCER, "phase transaction");
    EVENT(5, PRODUCER, "phase transaction");
    EVENT(9, PRODUCER, "phase transaction");
    verify_tally_finish(tally);
    verify_situation(&v, &real);
    const struct option_list *sets = &real.situation;
    cr_assert_eq(sets->count, 7);
    cr_expect(strstr(sets->items[5], "nodes[1].config.phases=heartbeat 1000 0"), "%s",
              sets->items[5]);
    cr_expect_str_eq(sets->items[6], "nodes[2].config.phases=send 1234, transaction 5000");
    struct scenario placed;
    cr_expect_eq(scenario_load(&placed, scenario.file, sets->items, sets->count), SIM_OK);
    scenario_release(&placed);
    for (size_t i = 0; i < sets->count; i++) {
        free((void *)sets->items[i]);
    }
    free((void *)sets->items);
}

/* Kafka 4.1.1 inside the simulator lost 1,506 records here. */
Test(kafka_verify, in_the_situation_a_woken_leader_still_acknowledges_its_backlog)
{
    const char *file = "tests/kafka/real/pause_leader_acks_1.json";
    cr_assert_eq(scenario_load(&scenario, file, NULL, 0), SIM_OK);
    v = (struct verify){.plan = &scenario.plan};
    verify_run_init(&model, v.plan);
    verify_run_init(&real, v.plan);
    cr_assert(verify_is_playable(&v, file) && verify_run_model(&v, v.plan, 1, NULL));
    verify_situation(&v, &real);
    struct scenario placed;
    cr_assert_eq(scenario_load(&placed, file, real.situation.items, real.situation.count), SIM_OK);
    cr_assert(verify_run_model(&v, &placed.plan, 1, &model));
    const uint64_t lost = model.figures[PRODUCERS][VERIFY_ACKED_LOST];
    cr_expect(verify_agrees(false, lost, (const uint64_t[]){1506}, 1), "%llu",
              (unsigned long long)lost);
    scenario_release(&placed);
    sets_release(&real.situation);
    end();
}
