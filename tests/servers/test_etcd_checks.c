/* The checks of etcd's guarantees, on scripts of what an adapter could report. In a script, a line
 * is a request (">"), a message of the adapter ("<"), seconds that pass ("+"), or a restart ("!").
 * Single quotes stand for double ones. */
#include <criterion/criterion.h>

#include "nodes/server/etcd/etcd.h"
#include "tests/support/plans.h"

static const char *const *script;
static const char *final_answer; /* To the reads after healing. */

static void observe(struct sim_env *env, enum server_news news, const char *text)
{
    char json[400] = "";
    for (size_t i = 0; text[i]; i++) {
        json[i] = (char)(text[i] == '\'' ? '"' : text[i]);
    }
    cJSON *body = body_parse(json, strlen(json));
    cr_assert(body || news == SERVER_BOOTED, "%s", json);
    sim_observe(env, SIM_NOBODY, &(struct server_observation){news, .body = body});
    cJSON_Delete(body);
}

static void play(void *state, struct sim_env *env, const struct sim_event *event)
{
    if (event->kind == SIM_EVENT_OPERATION) {
        if (final_answer) {
            observe(env, SERVER_MESSAGE, final_answer + 1);
        }
        sim_reply(env, event->operation->client, event->operation->sequence, SIM_ANSWER_OK, 0);
        return;
    }
    for (; *script && **script != '+'; script++) {
        observe(env,
                **script == '>'   ? SERVER_REQUEST
                : **script == '<' ? SERVER_MESSAGE
                                  : SERVER_BOOTED,
                *script + 1);
    }
    if (*script) {
        sim_timer_set(env, 0, strtoull(*script++, NULL, 10) * SIM_S);
    }
}

/* A letter for each check, in the order of enum etcd_check: holds, violated (X) or vacuous (.). */
static void expect(const char *letters, const char *const *lines)
{
    struct sim_node_kind kind = {.name = "scripted",
                                 .state_bytes = 1,
                                 .event = play,
                                 .operations = etcd_extension.operations,
                                 .operation_count = etcd_extension.operation_count,
                                 .objects = 1 << SIM_OBJECT_REGISTER,
                                 .checks = etcd_extension.checks,
                                 .check_count = etcd_extension.check_count};
    struct sim_plan_check checks[ETCD_CHECK_COUNT];
    struct stage s;
    stage_plan(&s, 1, 1);
    s.plan.nodes[0].kind = &kind;
    s.plan.workloads[0].operations = 1;
    s.plan.duration_ns = 20 * SIM_S;
    s.plan.settle_ns = 30 * SIM_S;
    struct sim_plan_check *own = s.plan.checks;
    for (uint32_t i = 0; i < ETCD_CHECK_COUNT; i++) {
        checks[i] = (struct sim_plan_check){.check = SIM_CHECKS_OF_KIND + i, .expected = SIM_HOLDS};
    }
    s.plan.checks = checks;
    s.plan.check_count = ETCD_CHECK_COUNT;
    script = lines;
    stage_run(&s, 1);
    char seen[ETCD_CHECK_COUNT + 1] = "";
    for (uint32_t i = 0; i < ETCD_CHECK_COUNT; i++) {
        seen[i] = "hX.???"[sim_world_check(s.world, 0, SIM_CHECKS_OF_KIND + i)->verdict];
    }
    cr_expect_str_eq(seen, letters, "%s, expected %s, at the script that ends with %s", seen,
                     letters, script[-1]);
    s.plan.checks = own;
    stage_end(&s);
}
#define EXPECT(letters, ...) expect(letters, (const char *const[]){__VA_ARGS__, NULL})

/* Request `id` puts the value `id`. */
#define PUT(id, key) (">{'type':'put','msg_id':" #id ",'key':" #key ",'value':" #id "}")
#define PUT_OK(id, key, revision)                                                                  \
    ("<{'in_reply_to':" #id ",'revision':" #revision ",'wrote':true,'changes':[[" #key             \
     "," #revision "," #id "]]}")
#define ASK(id, type) (">{'type':'" #type "','msg_id':" #id ",'key':1}")
#define GET_OK(id, revision, state)                                                                \
    ("<{'in_reply_to':" #id ",'revision':" #revision ",'states':[" state "]}")
#define TWO_PUTS PUT(1, 1), PUT_OK(1, 1, 2), PUT(2, 1), PUT_OK(2, 1, 3)

Test(etcd_checks, are_vacuous_without_requests)
{
    EXPECT("...........", "!");
}

Test(etcd_checks, revisions_follow_real_time)
{
    EXPECT("h..........", TWO_PUTS);
    EXPECT("hh.........", PUT(1, 1), PUT_OK(1, 1, 2), PUT(2, 1), ASK(3, get), PUT_OK(2, 1, 3),
           GET_OK(3, 2, "[1,2,2,1]"));
    EXPECT("Xh.........", TWO_PUTS, ASK(3, get), GET_OK(3, 2, "[1,2,2,1]"));
    EXPECT("X..........", TWO_PUTS, PUT(3, 2), PUT_OK(3, 2, 3));
    EXPECT("X..........", PUT(1, 1), PUT(2, 2), PUT_OK(1, 1, 2), PUT_OK(2, 2, 2));
}

Test(etcd_checks, a_key_has_one_history)
{
    EXPECT("hh.........", TWO_PUTS, ASK(3, get_past), GET_OK(3, 3, "[1,2,2,1]"));
    EXPECT("hX.........", TWO_PUTS, ASK(3, get), GET_OK(3, 3, "[1,3,2,1]"));
    EXPECT("hX.........", TWO_PUTS, ASK(3, get), GET_OK(3, 3, "[1,3,3,1]"));
    EXPECT("hX.........", TWO_PUTS, ASK(3, get), GET_OK(3, 4, "[1,4,4,77]"));
    /* The write that the read has missed is acknowledged later. */
    EXPECT("hX.........", PUT(1, 1), PUT_OK(1, 1, 2), PUT(2, 1), ASK(3, get),
           GET_OK(3, 4, "[1,4,2,1]"), PUT_OK(2, 1, 3));
}

Test(etcd_checks, a_key_may_be_absent_only_after_a_delete)
{
    EXPECT("hX.........", TWO_PUTS, ASK(3, get), GET_OK(3, 4, "[1,4,0,null]"));
    EXPECT("h..........", TWO_PUTS, ASK(3, delete_key), "<{'in_reply_to':3,'code':13}", ASK(4, get),
           GET_OK(4, 4, "[1,4,0,null]"));
    EXPECT("hX.........", TWO_PUTS, ASK(3, delete_key), "<{'in_reply_to':3,'code':11}", ASK(4, get),
           GET_OK(4, 4, "[1,4,0,null]"));
    EXPECT("h..........", TWO_PUTS, ASK(3, delete_key), "!", ASK(3, get),
           GET_OK(3, 4, "[1,4,0,null]"));
}

/* Revisions 2 and 4 put key 1, and revision 3 puts keys 1 and 2. */
#define WATCH(from)                                                                                \
    PUT(1, 1), PUT_OK(1, 1, 2), ">{'type':'put_pair','msg_id':2,'key':1,'value':2}",               \
        "<{'in_reply_to':2,'revision':3,'wrote':true,'changes':[[1,3,2],[2,3,2]]}", PUT(3, 1),     \
        PUT_OK(3, 1, 4), ("<{'watch':1,'from':" #from "}")
#define EVENTS(list) ("<{'watch':1,'events':[" list "]}")
#define PROGRESS(revision) ("<{'watch':1,'progress':" #revision "}")
#define AT_2 EVENTS("[1,2,1]")
#define AT_3 EVENTS("[1,3,2],[2,3,2]")
#define AT_4 EVENTS("[1,4,3]")

Test(etcd_checks, each_guarantee_of_a_watch_is_judged)
{
    EXPECT("hhhhhhhh...", WATCH(1), AT_2, AT_3, PROGRESS(3), AT_4, PROGRESS(9));
    EXPECT("hhhh.hh....", WATCH(3), AT_3);
    EXPECT("hhXhhhh....", WATCH(1), AT_2, AT_4, EVENTS("[1,3,2],[2,3,2],[2,9,null],[1,9,null]"));
    EXPECT("hhhXhhh....", WATCH(1), AT_2, AT_3, AT_4, AT_4);
    EXPECT("hhhhX.h....", WATCH(1), AT_2, AT_4);
    EXPECT("hhhhhXh....", WATCH(1), AT_2, EVENTS("[1,3,2]"), EVENTS("[2,3,2]"));
    EXPECT("hhhhhXh....", WATCH(1), AT_2, EVENTS("[1,3,2]"), AT_4);
    EXPECT("hhhh.hX....", WATCH(2), AT_3);
    EXPECT("hhhhhhX....", WATCH(3), AT_2, AT_3);
    EXPECT("hhhhhhhX...", WATCH(1), AT_2, PROGRESS(3), AT_3);
    EXPECT("hh..h.hX...", WATCH(1), AT_2, PROGRESS(3));
}

#define LEASE(fields) ("<{'lease':7," fields "}")
#define GRANTED "+1", LEASE("'renewing':1"), LEASE("'renewed':1,'attached':2")
#define PRESENT "<{'revision':2,'leases':[7]}"
#define ABSENT "<{'revision':3,'leases':[]}"

Test(etcd_checks, a_lease_lasts_from_the_moment_that_a_renewal_was_sent)
{
    EXPECT("........h.h", GRANTED, PRESENT, "<{'revision':1,'leases':[]}", "+5", ABSENT);
    EXPECT("........X.X", GRANTED, "+4", ABSENT);
    EXPECT("........X.X", GRANTED, "+3", LEASE("'renewing':2"), LEASE("'renewed':2"), "+4", ABSENT);
    EXPECT("........h.h", GRANTED, PRESENT, "+3", LEASE("'renewing':2"), "+4", ABSENT);
    EXPECT("........h.h", GRANTED, PRESENT, LEASE("'renewing':2"), "+4", LEASE("'renewed':2"), "+1",
           ABSENT);
}

Test(etcd_checks, only_one_check_holds_a_renewal_against_the_next_leader)
{
    EXPECT("........h.X", GRANTED, PRESENT, "+1", LEASE("'renewing':2"),
           LEASE("'renewed':2,'term':2"), "+4", "<{'revision':3,'leases':[],'term':3}");
}

Test(etcd_checks, a_lease_that_is_not_renewed_must_expire)
{
    EXPECT("........hhh", GRANTED, PRESENT, LEASE("'dropped':1"), "+6", ABSENT);
    final_answer = PRESENT;
    EXPECT("........hXh", GRANTED, PRESENT, "!");
    EXPECT("........h.h", GRANTED, PRESENT);
}
