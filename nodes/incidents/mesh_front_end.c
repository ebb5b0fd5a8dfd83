/* A front-end server that keeps a thread for each peer, like those of Amazon Kinesis on 25 November
 * 2020. It routes requests by a shard map, which it cannot maintain once a thread has failed to
 * start. */
#include "nodes/incidents/incidents.h"

enum status { LOADING, SERVING, OUT_OF_THREADS };
enum timer { ANNOUNCE, LOAD };
enum fact { STATUS, THREADS, FACT_COUNT };

struct front_end {
    enum status status;
    bool *has_thread; /* For each member of the group. */
    uint32_t peers;
    uint64_t load_id; /* Of the latest request for the shard map. */
};

enum { METADATA, BASE_THREADS, THREAD_LIMIT, CELLS, INTERVAL, LOAD_TIMEOUT, SETTING_COUNT };
static const struct sim_setting settings[SETTING_COUNT] = {
    NODE_GROUP("metadata", 0, &backend_protocol,
               "The group from which a starting server loads the shard map."),
    NODE_COUNT("base_threads", 20, 0, 1000000, "Threads of a server without peers."),
    NODE_COUNT("thread_limit", 32, 1, 1000000,
               "Maximum number of threads that the operating system allows."),
    NODE_COUNT("cells", 1, 1, 1000,
               "Number of cells into which the fleet is divided. A server knows only the peers in "
               "its own cell."),
    STORE_DURATION("announce_interval", 5000, "Time between two announcements to all peers."),
    STORE_DURATION(
        "load_timeout", 3000,
        "Time after which a server abandons a request for the shard map and asks again."),
};

static uint32_t place_of(const struct sim_env *env, uint32_t node)
{
    return (uint32_t)sim_min(node - sim_group_member(env, 0), sim_group_size(env));
}

static void announce(struct sim_env *env)
{
    const uint32_t self = place_of(env, sim_self(env));
    const uint32_t cells = (uint32_t)sim_setting(env, CELLS);
    for (uint32_t place = self % cells; place < sim_group_size(env); place += cells) {
        if (place != self) {
            sim_send(env, sim_group_member(env, place), 0, "", 1);
        }
    }
    sim_timer_set(env, ANNOUNCE, incident_setting(env, INTERVAL));
}

static void load(struct front_end *f, struct sim_env *env)
{
    f->load_id = sim_random_between(env, 1, INT64_MAX);
    backend_call(env, METADATA, f->load_id, sim_self(env));
    sim_timer_set(env, LOAD, incident_setting(env, LOAD_TIMEOUT));
}

static void on_announcement(struct front_end *f, struct sim_env *env, uint32_t place)
{
    if (place == sim_group_size(env) || f->has_thread[place] || f->status == OUT_OF_THREADS) {
        return;
    }
    if (sim_setting(env, BASE_THREADS) + f->peers >= sim_setting(env, THREAD_LIMIT)) {
        sim_log(env, "cannot start a thread for another peer");
        f->status = OUT_OF_THREADS;
    } else {
        f->has_thread[place] = true;
        f->peers++;
    }
}

static void on_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct front_end *f = state;
    uint64_t answer[2];
    if (event->kind == SIM_EVENT_BOOT) {
        f->has_thread = sim_alloc(env, sim_group_size(env) * sizeof *f->has_thread);
        announce(env);
        load(f, env);
    } else if (event->kind == SIM_EVENT_OPERATION) {
        incident_reply(env, event->operation,
                       f->status == SERVING ? SIM_ANSWER_OK : SIM_ANSWER_REFUSED);
    } else if (event->kind == SIM_EVENT_TIMER && event->timer == ANNOUNCE) {
        announce(env);
    } else if (event->kind == SIM_EVENT_TIMER && f->status == LOADING) {
        load(f, env);
    } else if (event->kind == SIM_EVENT_MESSAGE && !event->protocol) {
        on_announcement(f, env, place_of(env, event->from));
    } else if (incident_receive(event, answer) && answer[0] == f->load_id && f->status == LOADING) {
        f->status = SERVING;
    }
    sim_publish(env, STATUS, f->status);
    sim_publish(env, THREADS, sim_setting(env, BASE_THREADS) + f->peers);
}

const struct sim_node_kind mesh_front_end_kind = {
    .name = "mesh_front_end",
    .summary = "A server with a thread for each peer, under a limit on threads.",
    .state_bytes = sizeof(struct front_end),
    .event = on_event,
    .message_names = NODE_NAMES("announce"),
    .timer_names = NODE_NAMES("announce", "load"),
    .settings = settings,
    .setting_count = SETTING_COUNT,
    .facts =
        (const struct sim_fact[]){{"status", NODE_NAMES("loading", "serving", "out_of_threads")},
                                  {"threads"}},
    .fact_count = FACT_COUNT,
    .protocols = backend_protocols,
    .replies = (const char *const[]){"answer", NULL},
    .narrates = true,
};
