/* The node kind `multi_paxos`: the key-value store on a Paxos log. Reads go through the log too. */
#include "nodes/paxos/paxos.h"

#include <stdio.h>

enum { PHASE1_QUORUM = PAXOS_SETTING_COUNT, PHASE2_QUORUM, SETTING_COUNT };

static const struct sim_setting settings[SETTING_COUNT] = {
    PAXOS_SETTINGS,
    NODE_COUNT("phase1_quorum", 0, 0, STORE_NODES_MAX,
               "Promises needed to elect a leader, including its own; 0: a majority."),
    NODE_COUNT("phase2_quorum", 0, 0, STORE_NODES_MAX,
               "Acceptors needed to choose a value, including the leader; 0: a majority."),
};

static const struct sim_planted_bug bugs[PAXOS_BUG_COUNT] = {
    [PAXOS_R52_VALUE] = {"R52_accepted_value_ignored",
                         "A new leader ignores the accepted values that promises report.",
                         "Lamport, Paxos Made Simple, 2001, condition P2c", "agreement"},
    [PAXOS_R52_PROMISE] = {"R52_promise_not_persisted",
                           "An acceptor keeps its promise only in memory.",
                           "Lamport, Paxos Made Simple, 2001, section 2.5", "agreement"},
    [PAXOS_R54] = {"R54_recovery_without_disk",
                   "A restarted acceptor relies on its peers to restore its state, and votes "
                   "before they have done so.",
                   "Michael, Ports, Sharma and Szekeres, Recovering Shared Objects Without Stable "
                   "Storage, DISC 2017",
                   "agreement"},
    [PAXOS_R55] = {"R55_quorums_do_not_intersect",
                   "A candidate waits for only n - phase2_quorum promises, one too few.",
                   "Howard, Malkhi and Spiegelman, Flexible Paxos, 2016", "agreement"},
};

static uint32_t quorum(int64_t setting, uint32_t size)
{
    return setting > 0 ? (uint32_t)setting : size / 2 + 1;
}

static void review(const struct sim_plan *plan, uint32_t group, struct sim_review *r)
{
    const uint32_t size = plan->groups[group].node_count;
    const uint32_t q1 = quorum(sim_group_node(plan, group)->settings[PHASE1_QUORUM].low, size);
    const uint32_t q2 = quorum(sim_group_node(plan, group)->settings[PHASE2_QUORUM].low, size);
    char text[200];
    store_review(plan, group, r);
    if (q1 > size || q2 > size) {
        (void)snprintf(
            text, sizeof text,
            "this quorum can never be reached; expected at most %u, the size of the group", size);
        r->refuse(r, settings[q1 > size ? PHASE1_QUORUM : PHASE2_QUORUM].name, text);
    } else if (q1 + q2 <= size) {
        (void)snprintf(text, sizeof text,
                       "quorums of %u and %u among %u nodes need not intersect, so a new leader "
                       "may overwrite chosen values; a phase1_quorum of %u is safe",
                       q1, q2, size, size - q2 + 1);
        r->warn(r, settings[q1 < q2 ? PHASE1_QUORUM : PHASE2_QUORUM].name, text);
    }
}

static void apply(void *state, const struct sim_operation *operation)
{
    struct paxos *p = state;
    store_apply(&p->store, operation, p->role == SIM_ROLE_LEADER);
}

static void init(void *state)
{
    struct paxos *p = state;
    paxos_init(p, apply);
    p->phase1_quorum = quorum(sim_setting(p->store.env, PHASE1_QUORUM), p->store.size);
    p->phase2_quorum = quorum(sim_setting(p->store.env, PHASE2_QUORUM), p->store.size);
    for (uint32_t i = 0; i < PAXOS_BUG_COUNT; i++) {
        p->bugs[i] = sim_bug(p->store.env, i);
    }
}

static void other(void *state, const struct sim_event *event)
{
    struct paxos *p = state;
    struct sim_env *env = p->store.env;
    if (event->kind != SIM_EVENT_OPERATION) {
        paxos_other(p, event);
    } else if (p->role == SIM_ROLE_LEADER) {
        (void)paxos_submit(p, event->operation);
    } else {
        sim_reply(env, event->operation->client, event->operation->sequence, SIM_ANSWER_NOT_LEADER,
                  p->leader == SIM_NOBODY ? SIM_NOBODY : sim_group_member(env, p->leader));
    }
}

STORE_DEFINE_EVENT(on_event, init, paxos_replay, paxos_start, paxos_message, other)

const struct sim_node_kind multi_paxos_kind = {
    .name = "multi_paxos",
    .summary = "Multi-Paxos with flexible quorums: a linearizable key-value store.",
    .state_bytes = sizeof(struct paxos),
    .event = on_event,
    .settings = settings,
    .setting_count = SETTING_COUNT,
    .bugs = bugs,
    .bug_count = PAXOS_BUG_COUNT,
    PAXOS_KIND,
    PAXOS_TABLES,
    .configuration = &(const struct sim_configuration){.review = review},
    .hunting =
#include "nodes/paxos/hunt.def"
};
