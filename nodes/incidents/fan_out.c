/* A server that needs the answers to many calls for one request (Dean and Barroso 2013, "The Tail
 * at Scale"). It serves one request at a time. */
#include "nodes/incidents/incidents.h"
#include "sim/check/checker.h"

#define CALLS_MAX 100

struct fan_out {
    struct incident_request request;
    uint32_t begun;
    uint32_t answered;
    uint32_t attempts[CALLS_MAX]; /* 0 unless the call is open. Each call has its own timer. */
};

enum { BACKENDS, CALLS, PARALLEL, TIMEOUT, ATTEMPTS, SETTING_COUNT };
static const struct sim_setting settings[SETTING_COUNT] = {
    NODE_GROUP("backends", 0, &backend_protocol, "The group whose members get the calls in turn."),
    NODE_COUNT("calls", 1, 1, CALLS_MAX, "Backend calls for each request."),
    NODE_COUNT("parallel", CALLS_MAX, 1, CALLS_MAX, "Maximum number of concurrent calls."),
    STORE_DURATION("timeout", 100, "Time to wait for the answer to one attempt."),
    NODE_COUNT("attempts", 1, 1, 100, "Attempts of a call before the request fails."),
};

static void attempt(struct fan_out *f, struct sim_env *env, uint32_t call)
{
    f->attempts[call]++;
    backend_call(env, BACKENDS, f->request.id, call);
    sim_timer_set(env, call, incident_setting(env, TIMEOUT));
}

static void advance(struct fan_out *f, struct sim_env *env)
{
    while (f->begun < sim_setting(env, CALLS) &&
           f->begun - f->answered < sim_setting(env, PARALLEL)) {
        attempt(f, env, f->begun++);
    }
    if (f->answered == f->begun) {
        incident_finish(env, &f->request, SIM_ANSWER_OK);
    }
}

static void on_timeout(struct fan_out *f, struct sim_env *env, uint32_t call)
{
    if (f->attempts[call] < sim_setting(env, ATTEMPTS)) {
        attempt(f, env, call);
    } else {
        sim_tell(env, 0, (const uint64_t[]){f->request.id, call}, 2);
        incident_finish(env, &f->request, SIM_ANSWER_REFUSED);
    }
}

static void on_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct fan_out *f = state;
    uint64_t answer[2];
    if (event->kind == SIM_EVENT_OPERATION && f->request.id) {
        incident_reply(env, event->operation, SIM_ANSWER_REFUSED);
    } else if (event->kind == SIM_EVENT_OPERATION) {
        *f = (struct fan_out){.request = incident_accept(env, event->operation)};
        advance(f, env);
    } else if (event->kind == SIM_EVENT_TIMER && f->request.id && f->attempts[event->timer]) {
        on_timeout(f, env, event->timer);
    } else if (incident_receive(event, answer) && answer[0] == f->request.id &&
               answer[1] < CALLS_MAX && f->attempts[answer[1]]) {
        f->attempts[answer[1]] = 0;
        f->answered++;
        sim_timer_cancel(env, (uint32_t)answer[1]);
        advance(f, env);
    }
}

/* ---- Checks ---- */

enum { EXECUTED = 1, GIVEN_UP = 2 };
enum { ALL, WRONG, FIGURE_COUNT };

static void count(uint64_t *figures, struct sim_checker *checker, uint32_t figure)
{
    sim_checker_figure(checker, figure, ++figures[figure]);
}

static void executed_once(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    if (told->kind != &backend_kind) {
        return;
    }
    sim_checker_exercise(checker);
    count(state, checker, ALL);
    if (sim_checker_get(checker, told->words[0], told->words[1])) {
        count(state, checker, WRONG);
        sim_checker_violate(checker, told->node, "%s executed a call again",
                            sim_checker_name(checker, told->node));
    }
    sim_checker_put(checker, told->words[0], told->words[1], EXECUTED);
}

static void timeout_means_not_done(void *state, struct sim_checker *checker,
                                   const struct sim_told *told)
{
    const uint64_t before = sim_checker_get(checker, told->words[0], told->words[1]);
    const uint64_t now = told->kind == &backend_kind ? EXECUTED : GIVEN_UP;
    sim_checker_put(checker, told->words[0], told->words[1], before | now);
    if (now == GIVEN_UP) {
        sim_checker_exercise(checker);
        count(state, checker, ALL);
    }
    if (before && !(before & now)) {
        count(state, checker, WRONG);
        sim_checker_violate(checker, told->node, "a call timed out, but the backend executed it");
    }
}

#define CHECK(function)                                                                            \
    .name = #function, .told = (function), .state_bytes = sizeof(uint64_t[FIGURE_COUNT]),          \
    .figure_count = FIGURE_COUNT

static const struct sim_check_kind checks[] = {
    {CHECK(executed_once), .summary = "No backend executes a call twice.",
     .figures =
         (const struct sim_figure[]){{"calls_executed", "Calls executed, including repetitions."},
                                     {"calls_repeated", "Repeated executions of a call."}}},
    {CHECK(timeout_means_not_done),
     .summary =
         "A call that timed out was not executed. This is false if answers can be lost or late.",
     .figures =
         (const struct sim_figure[]){
             {"calls_timed_out", "Calls whose timeout made a request fail."},
             {"timed_out_but_done", "Calls that timed out although a backend executed them."}}},
};

const struct sim_node_kind fan_out_kind = {
    .name = "fan_out",
    .summary = "A server that calls many backends for each request, with timeouts and retries.",
    .state_bytes = sizeof(struct fan_out),
    .event = on_event,
    .settings = settings,
    .setting_count = SETTING_COUNT,
    .tells = (const struct sim_tell_info[]){{"gave_up", NODE_NAMES("request", "call")}},
    .tell_count = 1,
    .checks = checks,
    .check_count = sizeof checks / sizeof *checks,
    .protocols = backend_protocols,
    .replies = (const char *const[]){"answer", NULL},
};
