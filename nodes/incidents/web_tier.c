/* A whole web tier in one node: hosts with worker threads, an autoscaler and a provisioning
 * service, after Slack's outage of 4 January 2021. A thread that waits for the backend uses no cpu,
 * so a saturated tier looks idle to the autoscaler. */
#include "nodes/incidents/incidents.h"
#include "sim/base/text.h"

#include <inttypes.h>

#define HOSTS_MAX 64
#define THREADS_MAX 8 /* Of a host. */
#define WORKERS_MAX 512

enum timer { SCALE, FIRST_WORKER };

struct web_tier {
    struct incident_request workers[WORKERS_MAX];
    uint64_t busy;
    uint64_t hosts;
    uint64_t provisioning; /* Hosts that are ordered and do not serve yet. */
    uint64_t served;       /* In this interval of the autoscaler, like the next. */
    uint64_t refused;
    uint64_t saturated_intervals; /* In a row. */
};

enum {
    BACKENDS,
    HOSTS,
    THREADS,
    TIMEOUT,
    INTERVAL,
    TARGET,
    SCALE_IN,
    SCALE_OUT_AFTER,
    SCALE_OUT_BY,
    PROVISION_LIMIT,
    SETTING_COUNT
};
enum { CPU, CPU_AND_THREADS };
static const struct sim_setting settings[SETTING_COUNT] = {
    NODE_GROUP("backends", 0, &backend_protocol, "The group that each request calls."),
    NODE_COUNT("hosts", 7, 1, HOSTS_MAX, "Number of hosts at the start."),
    NODE_COUNT("threads", 2, 1, THREADS_MAX,
               "Worker threads of a host. A request that finds all threads busy is refused."),
    STORE_DURATION("timeout", 3000, "Time after which a thread retries its call."),
    STORE_DURATION("scale_interval", 5000,
                   "Time between autoscaler decisions, and also the time to provision a host."),
    NODE_COUNT("target_requests", 75, 1, 1000000,
               "Requests in an interval that bring a host to its target cpu load."),
    NODE_CHOICE("scale_in", CPU, NODE_NAMES("cpu", "cpu_and_threads"),
                "What must be underused before the autoscaler removes a host."),
    NODE_COUNT(
        "scale_out_after", 6, 1, 1000,
        "Consecutive intervals with refused requests after which the autoscaler adds hosts."),
    NODE_COUNT("scale_out_by", 12, 1, HOSTS_MAX,
               "Number of hosts that the autoscaler adds at once."),
    NODE_COUNT("provision_limit", 4, 1, HOSTS_MAX,
               "Maximum number of hosts that can be provisioned at once. With more, the service "
               "runs out of open files and finishes none."),
};

static void scale(struct web_tier *w, struct sim_env *env)
{
    const uint64_t fewer = w->hosts - 1;
    const bool cpu_is_low = w->served <= fewer * incident_setting(env, TARGET);
    const bool threads_are_idle =
        !w->refused && 2 * w->busy < fewer * incident_setting(env, THREADS);
    if (fewer > 0 && cpu_is_low && (sim_setting(env, SCALE_IN) == CPU || threads_are_idle)) {
        w->hosts = fewer;
        sim_log(env, "scales in to %" PRIu64 " host%s, because the cpu load is low", w->hosts,
                SIM_PLURAL(w->hosts));
    }
    if (w->provisioning > 0 && w->provisioning <= incident_setting(env, PROVISION_LIMIT)) {
        w->hosts += w->provisioning;
        w->provisioning = 0;
        sim_log(env, "scales out to %" PRIu64 " hosts", w->hosts);
    }
    w->saturated_intervals = w->refused ? w->saturated_intervals + 1 : 0;
    if (w->saturated_intervals >= incident_setting(env, SCALE_OUT_AFTER) && !w->provisioning &&
        w->hosts < HOSTS_MAX) {
        w->provisioning = sim_min(incident_setting(env, SCALE_OUT_BY), HOSTS_MAX - w->hosts);
        sim_log(env, "orders %" PRIu64 " host%s%s", w->provisioning, SIM_PLURAL(w->provisioning),
                w->provisioning > incident_setting(env, PROVISION_LIMIT)
                    ? ", which overloads the provisioning service"
                    : "");
    }
    w->served = w->refused = 0;
    sim_timer_set(env, SCALE, incident_setting(env, INTERVAL));
}

static void call(struct web_tier *w, struct sim_env *env, uint32_t worker)
{
    backend_call(env, BACKENDS, w->workers[worker].id, worker);
    sim_timer_set(env, FIRST_WORKER + worker, incident_setting(env, TIMEOUT));
}

static void on_request(struct web_tier *w, struct sim_env *env, const struct sim_operation *request)
{
    _Static_assert(WORKERS_MAX == HOSTS_MAX * THREADS_MAX, "each thread needs a worker");
    if (w->busy >= w->hosts * incident_setting(env, THREADS)) {
        w->refused++;
        incident_reply(env, request, SIM_ANSWER_REFUSED);
        return;
    }
    uint32_t worker = 0;
    while (w->workers[worker].id) {
        worker++;
    }
    w->workers[worker] = incident_accept(env, request);
    w->busy++;
    call(w, env, worker);
}

static void on_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct web_tier *w = state;
    uint64_t answer[2];
    if (event->kind == SIM_EVENT_BOOT) {
        w->hosts = incident_setting(env, HOSTS);
        sim_timer_set(env, SCALE, incident_setting(env, INTERVAL));
    } else if (event->kind == SIM_EVENT_OPERATION) {
        on_request(w, env, event->operation);
    } else if (event->kind == SIM_EVENT_TIMER && event->timer == SCALE) {
        scale(w, env);
    } else if (event->kind == SIM_EVENT_TIMER) {
        call(w, env, event->timer - FIRST_WORKER);
    } else if (incident_receive(event, answer) && answer[1] < WORKERS_MAX &&
               w->workers[answer[1]].id == answer[0]) {
        sim_timer_cancel(env, FIRST_WORKER + (uint32_t)answer[1]);
        incident_finish(env, &w->workers[answer[1]], SIM_ANSWER_OK);
        w->busy--;
        w->served++;
    }
    sim_publish(env, 0, (int64_t)w->hosts);
}

const struct sim_node_kind web_tier_kind = {
    .name = "web_tier",
    .summary = "Hosts whose threads wait for a backend, with an autoscaler.",
    .state_bytes = sizeof(struct web_tier),
    .event = on_event,
    .timer_names = NODE_NAMES("scale"),
    .settings = settings,
    .setting_count = SETTING_COUNT,
    .facts = (const struct sim_fact[]){{"hosts"}},
    .fact_count = 1,
    .protocols = backend_protocols,
    .replies = (const char *const[]){"answer", NULL},
    .narrates = true,
};
