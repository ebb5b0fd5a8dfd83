#include "nodes/paxos/paxos_internal.h"

const char *const paxos_roles[] = {"none", "follower", "candidate", "leader", NULL};
const char *const paxos_commands[] = {"campaign", NULL};

void paxos_init(struct paxos *p, paxos_apply_fn apply)
{
    p->apply = apply;
    p->phase1_quorum = store_majority(&p->store);
    p->phase2_quorum = store_majority(&p->store);
    p->leader = SIM_NOBODY;
}

void paxos_replay(void *state, struct store_packet *record)
{
    struct paxos *p = state;
    if (!p->bugs[PAXOS_R54]) {
        paxos_message(p, record);
    }
}

void paxos_start(void *state)
{
    paxos_become(state, SIM_ROLE_FOLLOWER);
}

void paxos_message(void *state, struct store_packet *message)
{
    struct paxos *p = state;
    if (message->kind == PAXOS_PREPARE) {
        paxos_on_prepare(p, message);
    } else if (message->kind == PAXOS_PROMISE) {
        paxos_on_promise(p, message);
    } else if (message->kind == PAXOS_ACCEPT) {
        paxos_on_accept(p, message);
    } else if (message->kind == PAXOS_ACCEPTED) {
        paxos_on_accepted(p, message);
    } else if (message->kind == PAXOS_REJECTED) {
        paxos_raise(p, store_take(message));
    } else if (message->kind == PAXOS_FORWARD && p->role == SIM_ROLE_LEADER) {
        const struct sim_operation operation = store_take_operation(message);
        paxos_propose(p, &operation);
    }
}

void paxos_other(void *state, const struct sim_event *event)
{
    struct paxos *p = state;
    const uint32_t timer = event->kind == SIM_EVENT_TIMER ? event->timer : SIM_NOBODY;
    if (timer == PAXOS_TIMER_ELECTION || event->kind == SIM_EVENT_COMMAND) {
        paxos_campaign(p);
    } else if (timer == PAXOS_TIMER_HEARTBEAT && p->role == SIM_ROLE_LEADER) {
        paxos_heartbeat(p);
    }
}

bool paxos_submit(struct paxos *p, const struct sim_operation *operation)
{
    if (p->role == SIM_ROLE_LEADER) {
        paxos_propose(p, operation);
    } else if (p->leader != SIM_NOBODY) {
        store_begin(&p->store, PAXOS_FORWARD);
        store_put_operation(&p->store, operation);
        store_send(&p->store, p->leader);
    }
    return p->leader != SIM_NOBODY;
}

/* ---- What checks see ---- */

/* An acceptor's log may have holes and values of old ballots, so it names no leader to match. */
static bool view_log(const void *state, uint32_t log, struct sim_log_view *view)
{
    const struct paxos *p = state;
    *view = (struct sim_log_view){.epoch = p->promised,
                                  .leader = p->role == SIM_ROLE_LEADER ? sim_self(p->store.env)
                                                                       : SIM_NOBODY,
                                  .first = 1,
                                  .end = p->last + 1,
                                  .commit = p->chosen + 1};
    return true;
}

/* A value may be chosen in several ballots, so its ballot does not identify it. */
static bool read_entry(const void *state, struct sim_env *env, uint32_t log, uint64_t index,
                       struct sim_entry_id *entry)
{
    *entry = (struct sim_entry_id){.digest = store_digest(&paxos_slot(state, index)->operation)};
    return true;
}

const struct sim_logs paxos_logs = {"log", store_one_log, view_log, read_entry};

const struct sim_check_kind paxos_checks[PAXOS_CHECK_COUNT] = {
    {STORE_AGREEMENT}, {STORE_LEADERSHIP}, {STORE_LOGS_KEEP_WRITES}};

/* ---- What the page draws ---- */

static bool drawn_log(const void *state, uint32_t partition, struct sim_drawn_log *out)
{
    const struct paxos *p = state;
    *out = (struct sim_drawn_log){.leads = p->role == SIM_ROLE_LEADER,
                                  .term = (int64_t)p->promised,
                                  .first = 1,
                                  .last = (int64_t)p->last,
                                  .commit = (int64_t)p->chosen};
    return p->store.started;
}

static bool drawn_entry(const void *state, const struct sim_env *env, uint32_t partition,
                        int64_t index, struct sim_entry_id *id)
{
    return paxos_slot(state, (uint64_t)index)->ballot != 0 &&
           read_entry(state, NULL, PAXOS_LOG, (uint64_t)index, id);
}

static const struct sim_operation *drawn_operation(const void *state, uint64_t index)
{
    return store_of_client(&paxos_slot(state, index)->operation);
}

const struct sim_drawing paxos_drawing = {
    .operation = drawn_operation,
    .partition = drawn_log,
    .entry = drawn_entry,
};
