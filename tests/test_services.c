/* The shop and event sourcing through the event loop. The catalogue's test runs the scripted
 * failures and their remedies; this one adds random faults, known answers and bad input. */
#include "scenarios/commands/outcome.h"
#include "tests/scenarios.h"

#define COMMERCE "scenarios/commerce/"
#define SET "nodes[0].config."
#define ROWS(table) (sizeof table / sizeof *table)

TestSuite(services, .timeout = 120);

struct variant {
    const char *file;
    const char *sets[3];
    const char *check;
};

static enum sim_status load_variant(struct scenario *s, const struct variant *v)
{
    size_t count = 0;
    while (count < ROWS(v->sets) && v->sets[count]) {
        count++;
    }
    return scenario_load(s, v->file, v->sets, count);
}

/* The first seed that violates the variant's check or, without one, any expectation; 0: none. */
static unsigned first_failure(const struct variant *v, unsigned seeds)
{
    struct scenario s;
    struct runner runner;
    unsigned found = 0;
    cr_assert_eq(load_variant(&s, v), SIM_OK, "%s does not load", v->file);
    cr_assert(runner_init(&runner, &s.plan));
    for (unsigned seed = 1; seed <= seeds && !found; seed++) {
        const struct sim_world *world = must_run(&runner, &s.plan, seed, NULL);
        const bool failed =
            v->check
                ? check_state(world, sim_check_meant(&s.plan, 0, v->check))->verdict == SIM_VIOLATED
                : !outcome_met(world);
        found = failed ? seed : 0;
    }
    runner_release(&runner);
    scenario_release(&s);
    return found;
}

Test(services, survive_random_faults_with_all_protections)
{
    static const struct variant rows[] = {
        {COMMERCE "swarm_checkout.json"},
        {COMMERCE "swarm_checkout.json",
         {SET "protocol=two_phase_commit", "nodes[1].config.stock=compare_and_set"}},
        {COMMERCE "swarm_kafka.json"},
    };
    for (size_t i = 0; i < ROWS(rows); i++) {
        const unsigned seed = first_failure(&rows[i], 10);
        cr_expect_eq(seed, 0, "row %zu, %s, seed %u", i, rows[i].file, seed);
    }
}

Test(services, fail_under_the_same_faults_without_one_protection)
{
    static const struct variant rows[] = {
        {COMMERCE "swarm_checkout.json", {SET "idempotency_keys=false"}, "no_double_charge"},
        {COMMERCE "swarm_checkout.json", {SET "deduplicate_orders=false"}, "no_double_charge"},
        {COMMERCE "swarm_checkout.json", {SET "log=false"}, "no_hanging_reservation"},
        {COMMERCE "swarm_checkout.json", {SET "compensation=none"}, "no_lost_order"},
        {COMMERCE "swarm_checkout.json", {SET "compensation=blind"}, "money_conserved"},
        {COMMERCE "swarm_checkout.json", {SET "compensation=checked"}, "no_hanging_reservation"},
        {COMMERCE "swarm_checkout.json", {"nodes[1].config.stock=read_then_write"}, "not_oversold"},
        {COMMERCE "swarm_checkout.json",
         {SET "protocol=two_phase_commit", "nodes[1].config.in_doubt=abort"},
         "atomic_commit"},
        {COMMERCE "swarm_kafka.json", {SET "publish=after_commit"}, "money_conserved"},
        {COMMERCE "swarm_kafka.json", {SET "publish=before_commit"}, "no_lost_order"},
        {COMMERCE "swarm_kafka.json",
         {"nodes[3].config.idempotency_keys=false"},
         "no_double_charge"},
    };
    for (size_t i = 0; i < ROWS(rows); i++) {
        cr_expect_neq(first_failure(&rows[i], 200), 0, "%s does not break %s", rows[i].sets[0],
                      rows[i].check);
    }
}

Test(services, refuse_settings_that_cannot_work)
{
    static const struct variant rows[] = {
        {COMMERCE "charge_once.json", {SET "warehouses=bank"}},
        {COMMERCE "charge_once.json", {SET "payments=warehouse"}},
        {COMMERCE "charge_once.json", {SET "warehouses_per_order=2"}},
        {COMMERCE "charge_once.json", {SET "topic=orders"}},
        {COMMERCE "stock_heuristic_abort.json", {"nodes[1].config.stock=counter"}},
        {COMMERCE "outbox.json", {SET "topic=missing"}},
    };
    for (size_t i = 0; i < ROWS(rows); i++) {
        struct scenario s;
        cr_expect_neq(load_variant(&s, &rows[i]), SIM_OK, "%s is accepted", rows[i].sets[0]);
        scenario_release(&s);
    }
}
