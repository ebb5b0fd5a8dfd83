/* Calls between groups, their rows in the history, and protocols shared by several kinds of node.
 * Here a "front" node forwards its clients' operations to the talkers. */
#include <criterion/criterion.h>

#include "sim/plan/messages.h"
#include "tests/support/plans.h"

static const char *const greetings[] = {"hello", "hello_reply", NULL};
static const struct sim_protocol greeting = {"greeting", greetings};
static const char *const other_messages[] = {"nothing", NULL};
static const struct sim_protocol other = {"other", other_messages};

static const struct sim_patience patience = {
    .timeout_ns = 20 * SIM_MS, .backoff_ns = 4 * SIM_MS, .attempts = 3};

struct front {
    struct sim_operation asked[64];
    uint32_t answers;
};
enum { STORE, FRONT_SETTINGS };
enum { ANSWERS, LAST_STATUS, GREETINGS, FRONT_FACTS };

static const struct sim_setting front_settings[] = {
    {.name = "store", .type = SIM_SETTING_GROUP, .standard = {-1, -1}, .summary = "Whom it asks."}};
static const struct sim_fact front_facts[] = {
    {.name = "answers"}, {.name = "status"}, {.name = "greetings"}};

static void front_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct front *front = state;
    const uint32_t store = (uint32_t)sim_setting(env, STORE);
    if (event->kind == SIM_EVENT_BOOT && sim_self(env) != sim_group_member(env, 0)) {
        sim_send_as(env, sim_group_member(env, 0), &greeting, 0, "hi", 2);
        sim_send_as(env, sim_group_member_of(env, store, 0), &greeting, 0, "hi", 2);
    } else if (event->kind == SIM_EVENT_MESSAGE && event->protocol == &greeting) {
        cr_assert_eq(event->message_kind, 0);
        sim_publish(env, GREETINGS, 1);
    } else if (event->kind == SIM_EVENT_OPERATION) {
        const uint32_t slot = (uint32_t)(event->operation->sequence % 64);
        front->asked[slot] = *event->operation;
        sim_call(env, slot, store, event->operation, &patience, event->operation);
    } else if (event->kind == SIM_EVENT_ANSWER) {
        const struct sim_operation *asked = &front->asked[event->token];
        const uint64_t word = event->size_bytes >= 8 ? sim_get64(event->data) : 0;
        sim_publish(env, ANSWERS, ++front->answers);
        sim_publish(env, LAST_STATUS, event->status);
        sim_reply(env, asked->client, asked->sequence,
                  event->status == SIM_ANSWER_OK ? SIM_ANSWER_OK : SIM_ANSWER_FAILED, word);
    }
}

static const struct sim_node_kind front_kind = {
    .name = "front",
    .state_bytes = sizeof(struct front),
    .event = front_event,
    .settings = front_settings,
    .setting_count = FRONT_SETTINGS,
    .facts = front_facts,
    .fact_count = FRONT_FACTS,
    .protocols = (const struct sim_protocol *const[]){&other, &greeting, NULL}};

static struct stage s;

/* Talkers n0 to n2, fronts n3 and n4 that ask them, and clients that ask the fronts. */
static void enter(void)
{
    stage_plan(&s, 5, 2);
    s.plan.duration_ns = SIM_S;
    s.plan.groups = realloc(s.plan.groups, 2 * sizeof *s.plan.groups);
    cr_assert_not_null(s.plan.groups);
    s.plan.groups[0].node_count = 3;
    s.plan.groups[1] = (struct sim_plan_group){.name = "f", .first_node = 3, .node_count = 2};
    s.plan.group_count = 2;
    s.plan.workloads[0].target_group = 1;
    for (uint32_t i = 3; i < 5; i++) {
        s.plan.nodes[i].kind = &front_kind;
        s.plan.nodes[i].group = 1;
        stage_set(&s, i, STORE, 0);
    }
}

static void leave(void)
{
    stage_end(&s);
}

TestSuite(calls, .init = enter, .fini = leave);

static void expect_status(uint32_t node, int64_t status)
{
    cr_expect_eq(s.world->nodes[node].facts[LAST_STATUS], status);
}

/* Each operation of a client causes one of a front, and both have the same answer. */
Test(calls, are_rows_of_the_history_under_their_cause)
{
    stage_run(&s, 1);
    size_t count;
    const struct sim_history_row *rows = sim_world_history(s.world, &count);
    size_t calls = 0;
    for (size_t i = 0; i < count; i++) {
        const struct sim_history_row *row = &rows[i];
        if (row->group == 1) {
            cr_expect_eq(row->cause, 0);
            continue;
        }
        calls++;
        cr_assert(row->cause > 0 && row->cause <= i);
        const struct sim_history_row *cause = &rows[row->cause - 1];
        cr_expect_eq(sim_session_node(row->operation.client), cause->server);
        cr_expect_eq(row->operation.key, cause->operation.key);
        cr_expect_eq(row->result, cause->result);
    }
    cr_expect_gt(calls, 100);
    cr_expect_eq(calls * 2, count);
    cr_expect_eq(s.metrics.operations, calls, "metrics count what clients asked");
}

Test(calls, end_in_doubt_when_nobody_answers)
{
    for (uint32_t i = 0; i < 3; i++) {
        stage_set(&s, i, TALK_ANSWER, TALK_SILENT);
    }
    s.plan.workloads[0].weight[SIM_READ] = 0;
    stage_run(&s, 1);
    size_t count;
    const struct sim_history_row *rows = sim_world_history(s.world, &count);
    for (size_t i = 0; i < count; i++) {
        if (rows[i].group == 0 && rows[i].outcome != SIM_OUTCOME_OPEN) {
            cr_expect_eq(rows[i].outcome, SIM_OUTCOME_INFO);
        }
    }
    expect_status(3, SIM_ANSWER_IN_DOUBT);
}

Test(calls, that_are_refused_everywhere_are_known_not_to_be_done)
{
    for (uint32_t i = 0; i < 3; i++) {
        stage_set(&s, i, TALK_ANSWER, TALK_REFUSES);
    }
    stage_run(&s, 1);
    size_t count;
    const struct sim_history_row *rows = sim_world_history(s.world, &count);
    for (size_t i = 0; i < count; i++) {
        if (rows[i].group == 0 && rows[i].outcome == SIM_OUTCOME_FAIL) {
            cr_expect_eq(rows[i].attempts, patience.attempts);
        }
    }
    expect_status(3, SIM_ANSWER_REFUSED);
}

Test(calls, stay_in_doubt_when_one_copy_of_a_duplicated_request_is_refused)
{
    for (uint32_t i = 0; i < 3; i++) {
        stage_set(&s, i, TALK_ANSWER, TALK_REFUSES);
        stage_link(&s, 3, i, SIM_LINK_DUPLICATE)->duplicate_ppm = SIM_PPM;
    }
    s.plan.workloads[0].weight[SIM_READ] = 0;
    stage_run(&s, 1);
    expect_status(3, SIM_ANSWER_IN_DOUBT);
}

/* A copy may answer an earlier attempt, while the last one is still under way. */
Test(calls, stay_in_doubt_when_refusals_are_duplicated)
{
    for (uint32_t i = 0; i < 3; i++) {
        stage_set(&s, i, TALK_ANSWER, TALK_REFUSES);
        stage_link(&s, i, 3, SIM_LINK_DUPLICATE)->duplicate_ppm = SIM_PPM;
    }
    s.plan.workloads[0].weight[SIM_READ] = 0;
    stage_run(&s, 1);
    expect_status(3, SIM_ANSWER_IN_DOUBT);
}

/* The node that the first one names is asked next, and first from then on. */
Test(calls, follow_the_hint_to_a_leader)
{
    for (uint32_t i = 0; i < 2; i++) {
        stage_set(&s, i, TALK_ANSWER, TALK_POINTS);
        stage_set(&s, i, TALK_HINT, 2);
    }
    stage_run(&s, 1);
    size_t count;
    size_t more = 0;
    const struct sim_history_row *rows = sim_world_history(s.world, &count);
    for (size_t i = 0; i < count; i++) {
        more += rows[i].group == 0 && rows[i].attempts > 1;
        cr_expect(rows[i].group == 1 || rows[i].outcome != SIM_OUTCOME_OK || rows[i].server == 2);
    }
    cr_expect(more >= 1 && more <= 4, "%zu calls needed another attempt", more);
    expect_status(3, SIM_ANSWER_OK);
}

/* The calls of a crashed node may have taken place, but the node gets no answer. After a restart it
 * uses new sessions; otherwise stores would take its first calls for duplicates. */
Test(calls, of_a_node_that_crashes_are_over)
{
    stage_link(&s, ANY, ANY, SIM_LINK_LATENCY)->latency = constant(5 * SIM_MS);
    (void)stage_fault(&s, SIM_FAULT_CRASH, 3, 100 * SIM_MS, 100 * SIM_MS);
    (void)stage_fault(&s, SIM_FAULT_CRASH, 4, 400 * SIM_MS,
                      0); /* Clients come back to the first. */
    stage_run(&s, 1);
    size_t count;
    uint32_t sessions = 0;
    size_t doubts = 0;
    const struct sim_history_row *rows = sim_world_history(s.world, &count);
    for (size_t i = 0; i < count; i++) {
        const uint32_t client = rows[i].operation.client;
        if (rows[i].group != 0 || sim_session_node(client) != 3) {
            continue;
        }
        const uint32_t session = sim_session_number(client);
        sessions = session > sessions ? session : sessions;
        doubts += rows[i].outcome == SIM_OUTCOME_INFO && rows[i].invoke_ns < 100 * SIM_MS;
        cr_expect(rows[i].invoke_ns < 200 * SIM_MS || session > 1, "an old session goes on");
    }
    cr_expect_geq(doubts, 1);
    cr_expect_geq(sessions, 2);
    expect_status(3, SIM_ANSWER_OK);
}

/* Only nodes whose kind lists a protocol receive its messages. */
Test(calls, protocols_reach_those_who_speak_them)
{
    stage_run(&s, 1);
    cr_expect_eq(s.world->nodes[3].facts[GREETINGS], 1);
    cr_expect_eq(s.world->nodes[0].facts[0], 0, "a talker heard a greeting");
    const uint32_t number = sim_protocol_first(&s.plan, &greeting);
    cr_expect_eq(number, 2 * SIM_MESSAGE_SHARED);
    cr_expect_str_eq(sim_message_name(&s.plan, &front_kind, number + 1), "hello_reply");
    cr_expect_null(sim_message_name(&s.plan, &front_kind, number + 2));
    cr_expect_null(sim_message_name(&s.plan, &talker_kind, number));
    cr_expect_eq(stage_count(&s, SIM_REC_SEND, 4, 3), 1);
}

/* Requests between servers have ordinals of their own, as every kind of message has. */
Test(calls, fates_can_name_their_requests)
{
    stage_fate(&s, 3, 0, SIM_MESSAGE_REQUEST, SIM_ACT_DROP, 2, 0);
    stage_run(&s, 1);
    size_t place = 0;
    uint32_t nth = 0;
    for (const struct sim_record *r; (r = stage_next(&s, &place, SIM_REC_SEND, 3, 0));) {
        nth += r->detail == SIM_MESSAGE_REQUEST;
        cr_expect_eq(record_has(r, SIM_FATE_LOST), nth == 2);
    }
    cr_expect_geq(nth, 2);
}

Test(calls, are_the_same_in_every_run)
{
    stage_link(&s, ANY, ANY, SIM_LINK_LOSS)->loss_ppm = 200000;
    for (uint64_t seed = 1; seed <= 20; seed++) {
        stage_run(&s, seed);
        const uint64_t hash = sim_world_hash(s.world);
        stage_run(&s, seed);
        cr_expect_eq(sim_world_hash(s.world), hash, "seed %llu", LLU(seed));
    }
}
