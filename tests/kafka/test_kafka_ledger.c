/* Which hazard the ledger gives as a reason, for scripted histories of one partition. The final log
 * is empty, and retention has deleted the offsets below START. */
#include "nodes/kafka/checks/checks.h"
#include "nodes/kafka/checks/ledger.h"
#include "tests/support/scenarios.h"

enum { START = 100, BATCH_RECORDS = 2, STEPS = 8 };
enum { AS_DOCUMENTED, CLIENTS_AGREE };

/* Producers, by their traits. */
enum {
    SAFE = KAFKA_TRAIT_IDEMPOTENT,
    PLAIN = KAFKA_TRAIT_PIPELINED,
    ACKS_0 = KAFKA_TRAIT_ACKS_0,
    ACKS_1 = KAFKA_TRAIT_ACKS_1
};

enum action {
    END,
    WRITE,     /* A batch is sent and acknowledged. */
    STRAY,     /* The same, but another batch takes its offset before retention gets there. */
    TWICE,     /* As WRITE, and the final log counts as having two copies. */
    POLL,      /* A consumer seeks to a batch, and polls it. */
    PEEK,      /* It polls only the first record. */
    LEAD,      /* The broker leads in a new epoch; its log ends at the offset. */
    SKIP,      /* It has fallen behind retention, and continues at the offset. */
    SUBSCRIBE, /* A group finds an added partition, and starts at the latest offset. */
    PROCESS,
    COMMIT,
    TAKE,   /* The member `batch` gets the partition. */
    MISS,   /* It misses the generation `offset`; with 0, it is removed. */
    REJOIN, /* It has the assignment of the generation `offset`. */
};

struct step {
    enum action action;
    int64_t offset;
    char batch;
    uint32_t producer;
};

static const struct step *steps;

static void play(void *state, struct sim_env *env, const struct sim_event *event)
{
    if (event->kind == SIM_EVENT_BOOT) {
        sim_timer_set(env, 0, SIM_MS);
    } else if (steps[event->timer].action != END) {
        sim_observe(env, SIM_NOBODY, &steps[event->timer]);
        sim_timer_set(env, event->timer + 1, SIM_MS);
    }
}

static void take_step(void *ledger, struct sim_checker *checker, uint32_t node,
                      const void *observed)
{
    static const enum kafka_observed seen[] = {
        [WRITE] = KAFKA_SAW_SEND,         [STRAY] = KAFKA_SAW_SEND,
        [TWICE] = KAFKA_SAW_SEND,         [PEEK] = KAFKA_SAW_POLL,
        [POLL] = KAFKA_SAW_POLL,          [SUBSCRIBE] = KAFKA_SAW_SUBSCRIPTION,
        [PROCESS] = KAFKA_SAW_PROCESSING, [COMMIT] = KAFKA_SAW_COMMIT};
    const struct step *s = observed;
    if (s->action == LEAD || s->action == SKIP) {
        const uint32_t tell = s->action == LEAD ? KAFKA_TELL_LEADER : KAFKA_TELL_TRUNCATED;
        const uint64_t words[] = {0, 1, (uint64_t)s->offset, 0};
        kafka_ledger_told(ledger, checker,
                          &(struct sim_told){&kafka_broker_kind, node, tell, words, 4});
        return;
    }
    if (s->action >= TAKE) {
        const enum kafka_observed what = s->action == TAKE   ? KAFKA_SAW_ASSIGNMENT
                                         : s->action == MISS ? KAFKA_SAW_REMOVAL
                                                             : KAFKA_SAW_JOINED;
        kafka_ledger_observed(ledger, checker, node,
                              &(struct kafka_observation){.what = what,
                                                          .index = (uint32_t)s->offset,
                                                          .group = 1,
                                                          .member = (uint64_t)s->batch});
        return;
    }
    struct kafka_observation o = {.what = seen[s->action],
                                  .client = s->producer,
                                  .count = s->action == PEEK ? 1 : BATCH_RECORDS,
                                  .traits = s->action == SUBSCRIBE ? KAFKA_TRAIT_STARTS_LATE
                                                                   : s->producer,
                                  .offset = s->offset,
                                  .first_value = (uint64_t)s->batch,
                                  .group = 1};
    kafka_ledger_observed(ledger, checker, node, &o);
    if (o.what == KAFKA_SAW_SEND) {
        o.what = KAFKA_SAW_RESULT;
        kafka_ledger_observed(ledger, checker, node, &o);
    }
    if (s->action == WRITE && s->offset < START) {
        o.what = KAFKA_SAW_DELETION;
        kafka_ledger_observed(ledger, checker, node, &o);
    }
    if (s->action == TWICE) {
        kafka_write_of(ledger, 0, o.first_value, 0)->copies = 2;
    }
    kafka_final_log(ledger, 0)->start = START;
}

static const struct sim_check_kind checks[] = {
    [AS_DOCUMENTED] = {.name = "as_documented",
                       .state_bytes = sizeof(struct kafka_ledger),
                       .observed = take_step,
                       .finish = kafka_ledger_finish,
                       .figures = kafka_ledger_figures,
                       .figure_count = 3},
    [CLIENTS_AGREE] = {.name = "clients_agree", .finish = kafka_history_finish}};

/* The ledger takes it for a broker without replicas. */
static const struct sim_node_kind player = {.name = "player",
                                            .state_bytes = sizeof(struct kafka_broker),
                                            .event = play,
                                            .settings = kafka_server_settings,
                                            .setting_count = KAFKA_SET_COUNT,
                                            .checks = checks,
                                            .check_count = 2};

static void add_player(void)
{
    cr_assert(node_registry_add(&player));
}

TestSuite(kafka_ledger, .init = add_player);

/* `words` are a part of the violation; NULL: the check holds. */
static void expect(int line, uint32_t check, const char *words, const struct step *history)
{
    struct scenario s;
    struct runner runner = {0};
    steps = history;
    must_parse(&s, HEAD "\"nodes\": [{\"kind\": \"player\", \"name\": \"n\"}]}");
    cr_assert(runner_init(&runner, &s.plan));
    const struct sim_check_state *state =
        check_state(must_run(&runner, &s.plan, 1, NULL), SIM_CHECKS_OF_KIND + check);
    cr_expect(words ? state->violated && strstr(state->detail, words) : state->verdict == SIM_HOLDS,
              "line %d: %s: %s", line, sim_verdict_name(state->verdict), state->detail);
    runner_release(&runner);
    scenario_release(&s);
}

#define EXPECT(check, words, ...)                                                                  \
    expect(__LINE__, check, words, (const struct step[STEPS]){__VA_ARGS__})
#define UNEXPLAINED "an anomaly: "

Test(kafka_ledger, explains_a_duplicate_only_if_retention_deleted_a_copy)
{
    EXPECT(CLIENTS_AGREE, "which retries", {WRITE, START, 'a', PLAIN}, {POLL, START - 2, 'a'});
    EXPECT(CLIENTS_AGREE, "which retries", {WRITE, -1, 'a', ACKS_0}, {POLL, 0, 'a'},
           {POLL, 2, 'a'});
    EXPECT(CLIENTS_AGREE, UNEXPLAINED, {WRITE, START + 2, 'a', PLAIN}, {POLL, START, 'a'});
    EXPECT(CLIENTS_AGREE, UNEXPLAINED, {WRITE, 0, 'a', PLAIN}, {LEAD, 0}, {POLL, 2, 'a'});
}

Test(kafka_ledger, explains_a_reordering_only_if_retention_deleted_it)
{
    EXPECT(CLIENTS_AGREE, "in flight", {WRITE, -1, 'a', ACKS_0}, {WRITE, -1, 'b', ACKS_0},
           {POLL, 0, 'b'}, {POLL, 2, 'a'});
    EXPECT(CLIENTS_AGREE, "in flight", {WRITE, 2, 'a', PLAIN}, {WRITE, 0, 'b', PLAIN},
           {POLL, 0, 'b'}, {POLL, 2, 'a'});
    EXPECT(CLIENTS_AGREE, UNEXPLAINED, {WRITE, START + 2, 'a', PLAIN}, {WRITE, START, 'b', PLAIN},
           {POLL, START, 'b'}, {POLL, START + 2, 'a'});
}

Test(kafka_ledger, does_not_excuse_a_batch_with_the_hazard_of_another)
{
    EXPECT(CLIENTS_AGREE, UNEXPLAINED, {WRITE, 2, 'a', PLAIN}, {WRITE, 6, 'b', SAFE},
           {POLL, 0, 'a'}, {POLL, 4, 'b'});
    EXPECT(CLIENTS_AGREE, UNEXPLAINED, {WRITE, 2, 'a', SAFE}, {WRITE, 0, 'b', SAFE},
           {WRITE, 4, 'c', PLAIN}, {POLL, 0, 'b'}, {POLL, 2, 'a'});
}

Test(kafka_ledger, blames_acks_1_for_a_lost_batch_but_not_for_a_deleted_one)
{
    EXPECT(CLIENTS_AGREE, "which acks=1", {WRITE, 0, 'a', ACKS_1}, {LEAD, 0}, {POLL, 2, 'a'});
    EXPECT(CLIENTS_AGREE, UNEXPLAINED, {WRITE, 0, 'a', ACKS_1}, {WRITE, 2, 'b', SAFE},
           {POLL, 2, 'b'}, {WRITE, 2, 'c', SAFE}, {POLL, 2, 'c'});
}

Test(kafka_ledger, accepts_a_batch_that_was_polled_in_part)
{
    EXPECT(CLIENTS_AGREE, NULL, {WRITE, 0, 'a', SAFE}, {WRITE, 2, 'b', SAFE}, {PEEK, 0, 'a'},
           {POLL, 2, 'b'});
}

Test(kafka_ledger, a_replica_behind_retention_forgets_only_earlier_batches)
{
    EXPECT(CLIENTS_AGREE, "forgets the producers", {WRITE, 4, 'a', SAFE}, {SKIP, 2}, {LEAD, 6},
           {POLL, 2, 'a'});
    EXPECT(CLIENTS_AGREE, UNEXPLAINED, {SKIP, 2}, {WRITE, 4, 'a', SAFE}, {LEAD, 6}, {POLL, 2, 'a'});
    EXPECT(CLIENTS_AGREE, UNEXPLAINED, {WRITE, 4, 'a', SAFE}, {SKIP, 2}, {POLL, 2, 'a'});
}

Test(kafka_ledger, a_group_may_skip_only_the_start_of_an_added_partition)
{
    EXPECT(AS_DOCUMENTED, NULL, {SUBSCRIBE}, {WRITE, 0, 'a', SAFE}, {WRITE, 2, 'b', SAFE},
           {PROCESS, 2}, {COMMIT, 4});
    EXPECT(AS_DOCUMENTED, "never processed; the first is at offset 2", {SUBSCRIBE},
           {WRITE, 0, 'a', SAFE}, {WRITE, 2, 'b', SAFE}, {PROCESS, 0}, {COMMIT, 4});
}

Test(kafka_ledger, a_member_that_missed_a_rebalance_is_an_owner_again_once_it_rejoins)
{
    const char *two = "another member owned";
    EXPECT(AS_DOCUMENTED, two, {TAKE, 0, 'a'}, {TAKE, 0, 'b'});
    EXPECT(AS_DOCUMENTED, NULL, {TAKE, 0, 'a'}, {MISS, 2, 'a'}, {TAKE, 0, 'b'});
    EXPECT(AS_DOCUMENTED, NULL, {MISS, 2, 'a'}, {REJOIN, 1, 'a'}, {TAKE, 0, 'a'}, {TAKE, 0, 'b'});
    EXPECT(AS_DOCUMENTED, NULL, {MISS, 0, 'a'}, {REJOIN, 3, 'a'}, {TAKE, 0, 'a'}, {TAKE, 0, 'b'});
    EXPECT(AS_DOCUMENTED, two, {MISS, 2, 'a'}, {REJOIN, 2, 'a'}, {TAKE, 0, 'a'}, {TAKE, 0, 'b'});
}

Test(kafka_ledger, a_batch_is_lost_to_a_leader_with_a_longer_log_that_diverges)
{
    EXPECT(AS_DOCUMENTED, "records are lost", {STRAY, 0, 'a', SAFE}, {LEAD, 4});
    EXPECT(AS_DOCUMENTED, NULL, {WRITE, 0, 'a', SAFE}, {LEAD, 4});
}

Test(kafka_ledger, a_duplicate_in_the_final_log_does_not_excuse_a_deleted_one)
{
    EXPECT(CLIENTS_AGREE, "which retries", {TWICE, START + 2, 'b', PLAIN}, {POLL, START, 'b'});
    EXPECT(CLIENTS_AGREE, UNEXPLAINED, {WRITE, 2, 'a', SAFE}, {POLL, 0, 'a'},
           {TWICE, START + 2, 'b', PLAIN});
}
