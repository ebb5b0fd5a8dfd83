#include "cli/hunt/traffic.h"

#include <ctype.h>

#include "cli/account/account.h"
#include "cli/account/connections.h"
#include "cli/hunt/draw.h"
#include "cli/hunt/tree.h"
#include "nodes/service/service.h"
#include "reports/base/errors.h"
#include "scenarios/src/run/interrupt.h"
#include "scenarios/src/run/outcome.h"
#include "scenarios/src/run/runner.h"
#include "sim/base/heap.h"
#include "sim/base/sort.h"

#define BREAK_NS (2 * SIM_S) /* So much of a silence counts as busy. */
#define BUSY_LONG_NS (8 * SIM_S)
#define TELLING_BYTES 16 /* Of a request; they mostly name its operation. */
#define SHAPES 65521

struct lesson {
    const struct sim_plan *plan;
    struct traffic *traffic;
    struct connections connections;
    bool is_running;
    bool seen[SHAPES];
    uint32_t packets[]; /* By sender and receiver. */
};

static bool is_test(const struct lesson *l, uint32_t node)
{
    const struct sim_node_kind *kind = l->plan->nodes[node].kind;
    return kind && kind->product && kind->product->is_test;
}

static void on_fact(void *context, const struct sim_record *r)
{
    struct lesson *l = context;
    if (!is_test(l, r->node) || l->is_running == (r->a == TEST_RUNNING)) {
        return;
    }
    l->is_running = !l->is_running;
    if (l->is_running) {
        l->traffic->set_up_ns = r->time_ns;
    } else {
        l->traffic->length_ns = r->time_ns - l->traffic->set_up_ns;
    }
}

static bool is_novel(struct lesson *l, size_t pair, const struct connection_end *client)
{
    uint64_t shape = sim_mix64(pair);
    for (size_t i = 0; i < sim_min(client->turn_bytes, TELLING_BYTES); i++) {
        shape = isalpha(client->turn[i]) ? sim_mix64(shape + client->turn[i]) : shape;
    }
    const bool was_seen = l->seen[shape % SHAPES];
    l->seen[shape % SHAPES] = true;
    return !was_seen;
}

static void on_packet(void *context, const struct sim_sent *p)
{
    struct lesson *l = context;
    struct traffic *t = l->traffic;
    struct connection *c = NULL;
    const enum connection_news news = connections_take(&l->connections, p, &c);
    if (!l->is_running || (news != CONNECTION_NEW_TURN && news != CONNECTION_MORE)) {
        return;
    }
    const size_t pair = (size_t)p->from * l->plan->node_count + p->to;
    const uint64_t at_ns = p->time_ns - t->set_up_ns;
    if (news == CONNECTION_NEW_TURN && sim_heap_room(&t->moments, t->count, sizeof *t->moments)) {
        t->moments[t->count++] = (struct moment){
            at_ns, l->packets[pair],          p->from,
            p->to, c->speaker == SIDE_SERVER, is_novel(l, pair, &c->ends[SIDE_CLIENT])};
    }
    l->packets[pair]++;
    if (is_test(l, p->from) || is_test(l, p->to)) {
        t->busy_ns += sim_min(at_ns - t->last_ns, BREAK_NS);
        t->last_ns = at_ns;
    }
}

static bool passes(const char *file, const struct runner *runner)
{
    const struct sim_world *world = runner->world;
    const struct sim_plan_check *failed = world ? outcome_first_violated(world, "all") : NULL;
    char text[SIM_DETAIL_MAX] = "";
    if (failed) {
        return errors_in(file, 0, "the test fails without any fault: %s",
                         outcome_failure_of(world, failed).detail);
    }
    if (world && !sim_world_ended_early(world) && sim_world_limit(world) == SIM_LIMIT_NONE) {
        return true;
    }
    if (world) {
        sim_world_stop_text(world, text);
    }
    const char *cause = strstr(text, ", because ");
    return errors_in(file, 0, "without any fault, the test does not run%s%s", cause ? "" : ": ",
                     cause   ? cause
                     : world ? text
                             : runner->problem);
}

static bool run(struct lesson *l, const char *file)
{
    const struct sim_sink sink = {l, 1u << SIM_REC_FACT, on_fact, .sent = on_packet};
    struct runner runner = {0};
    struct sim_world *world = NULL;
    struct account *account = account_new(l->plan, &world, &sink);
    if (!account) {
        return errors_no_memory();
    }
    if (runner_init_watched(&runner, l->plan)) {
        (void)runner_run(&runner, l->plan, l->plan->seed, account_sink(account), &world,
                         &(uint64_t){0});
    }
    const bool good = interrupted() || passes(file, &runner);
    if (!good) {
        account_print(account, ACCOUNT_LINES_BRIEF, stderr);
    }
    runner_release(&runner);
    account_free(account);
    return good;
}

bool traffic_learn(struct hunt_system *system)
{
    const size_t nodes = system->stated.plan.node_count;
    struct scenario scenario;
    struct lesson *l = calloc(1, sizeof *l + nodes * nodes * sizeof *l->packets);
    if (!l) {
        return errors_no_memory();
    }
    cJSON *tree = hunt_draw(system, 1, true);
    l->plan = &scenario.plan;
    l->traffic = &system->traffic;
    const bool good =
        tree_load(&scenario, tree, system->stated.file)
            ? run(l, system->stated.file)
            : errors_in(system->stated.file, 0, "%s",
                        scenario.error_count ? scenario.errors->message : "out of memory");
    if (!good && system->stated.warnings) { /* An unset variable may be the cause. */
        (void)fputs(system->stated.warnings, stderr);
    }
    scenario_release(&scenario);
    cJSON_Delete(tree);
    free(l);
    return good;
}

uint64_t traffic_deadline_ns(const struct traffic *traffic)
{
    return traffic->busy_ns < BUSY_LONG_NS ? 0
                                           : tree_round(traffic->last_ns - traffic->busy_ns / 5);
}
