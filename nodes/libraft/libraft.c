/* The node kind: its table, its boot, and the library call for each event. */
#include "nodes/base/settings.h"
#include "nodes/libraft/storage.h"
#include "sim/drawing.h"

static const char *const timer_names[] = {"tick", NULL};

static const char *const message_names[] = {
    "append_entries",   "append_entries_result", "request_vote", "request_vote_result",
    "install_snapshot", "timeout_now",           NULL,
};

static const struct sim_drawing drawing = {
    .election = (const char *const[]){"request_vote", "timeout_now", NULL},
    .periodic = (const char *const[]){"append_entries", NULL},
};

enum command { TRANSFER_LEADERSHIP };
static const char *const commands[] = {"transfer_leadership", NULL};

enum setting {
    ELECTION_TIMEOUT,
    HEARTBEAT_TIMEOUT,
    INSTALL_SNAPSHOT_TIMEOUT,
    SNAPSHOT_THRESHOLD,
    SNAPSHOT_TRAILING,
    PRE_VOTE,
};

#define DURATION(name, ns, summary) NODE_DURATION(name, ns, SIM_MS, 1000 * SIM_S, summary)

/* Defaults of the library. */
static const struct sim_setting settings[] = {
    [ELECTION_TIMEOUT] = DURATION("election_timeout", 1000 * (int64_t)SIM_MS,
                                  "a follower starts an election after a random time between this "
                                  "and twice this without a leader; whole milliseconds"),
    [HEARTBEAT_TIMEOUT] = DURATION("heartbeat_timeout", 100 * (int64_t)SIM_MS,
                                   "time between the library's ticks, and between heartbeats"),
    [INSTALL_SNAPSHOT_TIMEOUT] =
        DURATION("install_snapshot_timeout", 30000 * (int64_t)SIM_MS,
                 "a leader resends a snapshot after this time without an answer"),
    [SNAPSHOT_THRESHOLD] = NODE_COUNT("snapshot_threshold", 1024, 1, INT32_MAX,
                                      "entries applied between two snapshots"),
    [SNAPSHOT_TRAILING] =
        NODE_COUNT("snapshot_trailing", 2048, 1, INT32_MAX,
                   "entries that stay in the log after a snapshot has covered them"),
    [PRE_VOTE] = NODE_FLAG("pre_vote", false,
                           "hold a pre-vote before starting a new term (Raft dissertation, 9.6)"),
};

/* ---- Boot ---------------------------------------------------------------------------------- */

static unsigned milliseconds(const struct libraft_node *node, uint32_t setting)
{
    return (unsigned)((uint64_t)sim_setting(node->env, setting) / SIM_MS);
}

static void configure(struct libraft_node *node)
{
    struct raft *raft = &node->raft;
    raft_set_election_timeout(raft, milliseconds(node, ELECTION_TIMEOUT));
    raft_set_heartbeat_timeout(raft, milliseconds(node, HEARTBEAT_TIMEOUT));
    raft_set_install_snapshot_timeout(raft, milliseconds(node, INSTALL_SNAPSHOT_TIMEOUT));
    raft_set_snapshot_threshold(raft, (unsigned)sim_setting(node->env, SNAPSHOT_THRESHOLD));
    raft_set_snapshot_trailing(raft, (unsigned)sim_setting(node->env, SNAPSHOT_TRAILING));
    raft_set_pre_vote(raft, sim_setting(node->env, PRE_VOTE) != 0);
    libraft_api_configure(raft);
    node->tick_ms = raft->heartbeat_timeout;
}

/* Every node of the group starts with the same first entry: a configuration with all of them as
 * voters. */
static int bootstrap(struct libraft_node *node)
{
    struct raft_configuration configuration;
    raft_configuration_init(&configuration);
    int status = 0;
    for (uint32_t place = 0; place < node->group_size && status == 0; place++) {
        char address[LIBRAFT_ADDRESS_MAX];
        libraft_address(node->first_node + place, address);
        status = raft_configuration_add(&configuration, place + 1, address, RAFT_VOTER);
    }
    if (status == 0) {
        status = raft_bootstrap(&node->raft, &configuration);
    }
    raft_configuration_close(&configuration);
    return status;
}

static int start(struct libraft_node *node)
{
    const uint32_t self = sim_self(node->env);
    char address[LIBRAFT_ADDRESS_MAX];
    libraft_address(self, address);
    libraft_io_init(node);
    libraft_fsm_init(node);
    node->voters = sim_alloc(node->env, node->group_size * sizeof *node->voters);
    if (!node->voters) {
        return RAFT_NOMEM;
    }
    int status = raft_init(&node->raft, &node->io, &node->fsm, libraft_id_of(node, self), address);
    if (status != 0) {
        return status;
    }
    configure(node);
    if (libraft_is_pristine(node)) {
        status = bootstrap(node);
    }
    return status != 0 ? status : raft_start(&node->raft);
}

static void boot(struct libraft_node *node)
{
    node->first_node = sim_group_member(node->env, 0);
    node->group_size = sim_group_size(node->env);
    node->started = true;
    node->halted = start(node) != 0;
}

/* ---- Clients ------------------------------------------------------------------------------- */

struct libraft_request {
    struct raft_apply apply;
    struct libraft_request *next;
    struct libraft_node *node;
    struct sim_operation operation;
};

/* Another leader's entry may have replaced the client's. */
void libraft_answer(struct libraft_node *node, raft_index index,
                    const struct sim_operation *operation, enum sim_answer answer, uint64_t value)
{
    for (struct libraft_request *request = node->requests; request; request = request->next) {
        if (request->apply.index == index && request->operation.client == operation->client &&
            request->operation.sequence == operation->sequence) {
            kv_reply(&node->kv, node->env, operation, answer, value);
            return;
        }
    }
}

static void forget(struct libraft_request *request)
{
    struct libraft_node *node = request->node;
    struct libraft_request **at = &node->requests;
    while (*at != request) {
        at = &(*at)->next;
    }
    *at = request->next;
    sim_release(node->env, request);
}

/* The library has ended a request: it was applied, or this leader stepped down. In the latter case
 * it is unknown whether the entry will be committed, so the client gets no answer. */
static void ended(struct raft_apply *apply, int status, void *result)
{
    forget(apply->data);
}

/* Refuse an operation that was certainly not executed, and name the leader. */
static void turn_away(struct libraft_node *node, const struct sim_operation *operation)
{
    raft_id leader = 0;
    const char *address;
    if (node->raft.state != RAFT_UNAVAILABLE) {
        raft_leader(&node->raft, &leader, &address);
    }
    if (leader == node->raft.id) { /* It leads itself, but is transferring its leadership. */
        sim_reply(node->env, operation->client, operation->sequence, SIM_ANSWER_REFUSED, 0);
        return;
    }
    sim_reply(node->env, operation->client, operation->sequence, SIM_ANSWER_NOT_LEADER,
              libraft_number_of(node, leader));
}

static void operate(struct libraft_node *node, const struct sim_operation *operation)
{
    struct libraft_request *request = sim_alloc(node->env, sizeof *request);
    struct raft_buffer buffer = {.base = raft_malloc(SIM_OPERATION_BYTES),
                                 .len = SIM_OPERATION_BYTES};
    if (!request || !buffer.base) {
        return; /* The world is full: the run ends. */
    }
    sim_operation_encode(operation, buffer.base);
    request->node = node;
    request->operation = *operation;
    request->apply.data = request;
    request->next = node->requests;
    node->requests = request;
    if (raft_apply(&node->raft, &request->apply, &buffer, 1, ended) != 0) {
        raft_free(buffer.base);
        forget(request);
        turn_away(node, operation);
    }
}

/* ---- Leadership transfer -------------------------------------------------------------------- */

static void transferred(struct raft_transfer *transfer)
{
    raft_free(transfer);
}

static void transfer_leadership(struct libraft_node *node, uint32_t target)
{
    const raft_id id = target == SIM_NOBODY ? 0 : libraft_id_of(node, target);
    if (target != SIM_NOBODY && id == 0) {
        sim_refuse_command(node->env); /* Not of this group. */
        return;
    }
    struct raft_transfer *transfer = raft_calloc(1, sizeof *transfer);
    if (transfer && raft_transfer(&node->raft, transfer, id, transferred) != 0) {
        raft_free(transfer); /* Not the leader, or one is going on. */
        sim_refuse_command(node->env);
    }
}

/* ---- Events --------------------------------------------------------------------------------- */

static void handle(struct libraft_node *node, const struct sim_event *event)
{
    switch (event->kind) {
    case SIM_EVENT_BOOT:
        boot(node);
        break;
    case SIM_EVENT_MESSAGE:
        libraft_io_message(node, event);
        break;
    case SIM_EVENT_TIMER:
        libraft_io_tick(node);
        break;
    case SIM_EVENT_SYNCED:
        libraft_io_synced(node, event->status);
        break;
    case SIM_EVENT_OPERATION:
        operate(node, event->operation);
        break;
    case SIM_EVENT_CONFIGURE:
        configure(node);
        break;
    case SIM_EVENT_COMMAND:
        if (event->command == TRANSFER_LEADERSHIP) {
            transfer_leadership(node, event->from);
        }
        break;
    default: /* After a pause a late tick follows by itself. */
        break;
    }
}

static void libraft_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct libraft_node *node = state;
    node->env = env;
    libraft_heap_enter(env);
    if (!node->halted) {
        handle(node, event);
    }
    if (!node->halted) {
        libraft_fsm_report(node);
        libraft_io_settle(node);
    }
    if (node->voters) {
        libraft_publish(node);
    }
    libraft_heap_enter(NULL);
    node->env = NULL;
}

const struct sim_node_kind libraft_kind = {
    .name = "libraft",
    .summary = "Debian's libraft " FALLACY_LIBRAFT ", unmodified, as a replicated key-value store.",
    .state_bytes = sizeof(struct libraft_node),
    .event = libraft_event,
    .message_names = message_names,
    .replies = (const char *const[]){"append_entries_result", "request_vote_result", NULL},
    .timer_names = timer_names,
    .settings = settings,
    .setting_count = sizeof settings / sizeof *settings,
    .facts = libraft_facts,
    .fact_count = LIBRAFT_FACT_COUNT,
    .commands = commands,
    .consensus = &libraft_consensus,
    .replica = &libraft_replica,
    .streams = true,
    .drawing = &drawing,
    .objects = KV_OBJECTS,
    .hunting =
#include "nodes/libraft/hunt.def"
};
