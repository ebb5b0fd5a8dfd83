/* The model's measures, taken from the events of real nodes. docs/measures.md defines them. */
#include <stdlib.h>

#include "cli/kafka/verify/tally.h"
#include "nodes/kafka/config/review.h"
#include "nodes/kafka/metadata/topics.h"
#include "sim/base/sort.h"
#include "sim/consistency/base/scratch.h"

#define TIME_BITS 54
#define TIME_MASK ((UINT64_C(1) << TIME_BITS) - 1)
#define WORDS_MAX 12
#define OFFSET_MAX (UINT64_C(1) << 26)

enum fate { WAITS, ACKED, SENT, FAILED };

struct record {
    uint64_t value; /* First, for sim_compare_words(). */
    int64_t offset;
    const struct kafka_topic *topic;
    uint32_t partition; /* Once its producer has told it; else SIM_NOBODY. */
    enum fate fate;
    kafka_set stored, twice; /* The brokers that have it at the end, and that have it again. */
};

struct office {
    uint32_t holder; /* A node; SIM_NOBODY before the first. */
    int64_t epoch;
    uint64_t since_ns;
    bool resigned;
};

struct partition {
    struct office leader;
    uint64_t acked_ns;
    int64_t starts[KAFKA_BROKERS_MAX]; /* Of the brokers' logs at the end. */
};

struct share { /* A partition, as a group of consumers reads it. */
    uint64_t read_ns;
    uint64_t *polls_ns; /* The times of all polls. */
    uint32_t poll_count;
    uint8_t *done; /* By offset. */
    uint32_t done_count;
};

struct group {
    uint64_t open;       /* Records that wait. */
    uint64_t waiting_ns; /* Since when; SIM_NEVER: the last acknowledgement left none waiting. */
    uint64_t failed_ns;
    struct share *shares;
};

struct node {
    struct record *records; /* In the order of their values. */
    uint32_t count;
    uint64_t open;
    bool blocks; /* It is ending a transaction. Its next record counts as open. */
    uint64_t down_ns;
    uint64_t sent_ns; /* When it last sent a record since the end of a transaction; 0: never. */
};

struct verify_tally {
    const struct verify *v;
    struct verify_run *run;
    struct node *nodes;
    struct group *groups;
    struct partition *partitions;
    struct office controller;
    uint64_t calm_until_ns; /* The first fault that is no start of a node. */
};

struct event {
    uint64_t now_ns;
    uint32_t node;
    uint32_t group;
    char *words[WORDS_MAX];
    size_t count;
};

static uint64_t number_of(const struct event *e, size_t word)
{
    return (uint64_t)strtoll(e->words[word], NULL, 10);
}

/* SIM_NOBODY if the words from 1 on name no partition of the scenario. */
static uint32_t partition_of(const struct verify_tally *t, const struct event *e)
{
    const struct kafka_topic *topic = verify_topic(t->v, e->words[1]);
    return topic && number_of(e, 2) < topic->partitions ? topic->first + (uint32_t)number_of(e, 2)
                                                        : SIM_NOBODY;
}

static struct record *record_of(const struct verify_tally *t, uint64_t value)
{
    const uint64_t node = value >> TIME_BITS;
    return node < t->v->plan->node_count && t->nodes[node].count > 0
               ? bsearch(&value, t->nodes[node].records, t->nodes[node].count,
                         sizeof(struct record), sim_compare_words)
               : NULL;
}

static void raise_figure(struct verify_tally *t, uint32_t group, enum verify_figure figure,
                         uint64_t value)
{
    uint64_t *own = &t->run->figures[group][figure];
    *own = *own == SIM_UNMEASURED || value > *own ? value : *own;
}

/* ---- Producers ------------------------------------------------------------------------------ */

static void begin_wait(struct verify_tally *t, const struct event *e)
{
    struct group *g = &t->groups[e->group];
    t->nodes[e->node].open++;
    g->open++;
    g->waiting_ns = g->waiting_ns == SIM_NEVER ? e->now_ns : g->waiting_ns;
}

static void take_send(struct verify_tally *t, const struct event *e)
{
    struct node *n = &t->nodes[e->node];
    uint64_t *aborted = &t->run->figures[e->group][VERIFY_ABORTED];
    if (*aborted != SIM_UNMEASURED && n->sent_ns > 0 && n->sent_ns <= n->down_ns) {
        ++*aborted; /* Its restart has ended the transaction that it left open. */
    }
    n->sent_ns = e->now_ns;
    struct record *r = cluster_append(&n->records, &n->count, sizeof *r);
    *r = (struct record){.value = number_of(e, 1),
                         .topic = verify_topic(t->v, e->words[2]),
                         .partition = SIM_NOBODY};
    begin_wait(t, e);
}

/* NULL unless the record was waiting. */
static struct record *end_record(struct verify_tally *t, const struct event *e, enum fate fate)
{
    struct record *r = record_of(t, number_of(e, 1));
    if (!r || !r->topic || r->fate != WAITS || t->nodes[e->node].open == 0) {
        return NULL;
    }
    r->fate = fate;
    t->nodes[e->node].open--;
    t->groups[e->group].open--;
    return r;
}

static void take_ack(struct verify_tally *t, const struct event *e)
{
    const int64_t offset = (int64_t)number_of(e, 3);
    const bool asked = kafka_value(&t->v->plan->nodes[e->node], "acks") != 0;
    struct record *r = end_record(t, e, asked ? ACKED : SENT);
    struct group *g = &t->groups[e->group];
    uint64_t *figures = t->run->figures[e->group];
    if (!r || number_of(e, 2) >= r->topic->partitions) {
        return;
    }
    r->partition = r->topic->first + (uint32_t)number_of(e, 2);
    r->offset = offset;
    t->partitions[r->partition].acked_ns = e->now_ns;
    if (asked) { /* The wait for the first acknowledgement is the start-up. */
        raise_figure(t, e->group, VERIFY_ACK_GAP,
                     figures[VERIFY_ACKED] > 0 ? e->now_ns - g->waiting_ns : 0);
        figures[VERIFY_ACKED]++;
    } else {
        raise_figure(t, e->group, VERIFY_SENT_LOST, 0);
    }
    g->waiting_ns = g->open > 0 ? e->now_ns : SIM_NEVER;
}

static void take_failure(struct verify_tally *t, const struct event *e)
{
    struct record *r = end_record(t, e, FAILED);
    if (r) {
        if (e->count > 3 && number_of(e, 3) < r->topic->partitions) {
            r->partition = r->topic->first + (uint32_t)number_of(e, 3);
        }
        t->run->figures[e->group][VERIFY_GIVEN_UP]++;
        t->groups[e->group].failed_ns = e->now_ns;
        verify_note_error(t->run, e->words[2]);
    }
}

static void take_retry(struct verify_tally *t, const struct event *e)
{
    if (e->now_ns >= VERIFY_STARTED_NS) {
        verify_note_error(t->run, e->words[1]);
    }
}

static void take_block(struct verify_tally *t, const struct event *e)
{
    t->nodes[e->node].blocks = true;
    begin_wait(t, e);
}

static void take_transaction(struct verify_tally *t, const struct event *e)
{
    struct node *n = &t->nodes[e->node];
    if (n->blocks && n->open > 0) {
        n->open--;
        t->groups[e->group].open--;
    }
    n->blocks = false;
    t->run->figures[e->group][e->words[0][0] == 'c' ? VERIFY_COMMITTED : VERIFY_ABORTED]++;
    n->sent_ns = 0;
}

/* ---- Consumers ------------------------------------------------------------------------------ */

static void take_poll(struct verify_tally *t, const struct event *e)
{
    const uint32_t partition = partition_of(t, e);
    if (partition != SIM_NOBODY) {
        struct share *s = &t->groups[e->group].shares[partition];
        const uint64_t since_ns = sim_max(number_of(e, 3) & TIME_MASK, s->read_ns);
        raise_figure(t, e->group, VERIFY_READ_GAP,
                     s->read_ns && since_ns < e->now_ns ? e->now_ns - since_ns : 0);
        s->read_ns = e->now_ns;
        *(uint64_t *)cluster_append(&s->polls_ns, &s->poll_count, sizeof *s->polls_ns) = e->now_ns;
    }
}

static void take_processing(struct verify_tally *t, const struct event *e)
{
    const uint32_t partition = partition_of(t, e);
    const uint64_t first = number_of(e, 3), end = first + number_of(e, 4);
    if (partition == SIM_NOBODY || first > end || end > OFFSET_MAX) {
        return;
    }
    struct share *s = &t->groups[e->group].shares[partition];
    while (s->done_count < end) {
        (void)cluster_append(&s->done, &s->done_count, 1);
    }
    for (uint64_t offset = first; offset < end; offset++) {
        t->run->figures[e->group][s->done[offset] ? VERIFY_DONE_AGAIN : VERIFY_PROCESSED]++;
        s->done[offset] = true;
    }
}

/* ---- Servers -------------------------------------------------------------------------------- */

static void take_office(struct verify_tally *t, const struct event *e, struct office *office,
                        int64_t epoch, enum verify_figure figure)
{
    /* A restarted broker replays its old role before it has registered, and serves nobody. */
    if (office->holder != SIM_NOBODY && epoch <= office->epoch) {
        return;
    }
    const uint64_t down_ns = office->holder != SIM_NOBODY ? t->nodes[office->holder].down_ns : 0;
    if (down_ns > office->since_ns) {
        raise_figure(t, t->v->brokers, figure, e->now_ns - down_ns);
    }
    *office = (struct office){e->node, epoch, e->now_ns, false};
}

static void take_role(struct verify_tally *t, const struct event *e)
{
    const uint32_t partition = partition_of(t, e);
    const int64_t epoch = (int64_t)number_of(e, 3);
    struct office *office = partition != SIM_NOBODY ? &t->partitions[partition].leader : NULL;
    if (office && e->words[0][0] == 'l') {
        take_office(t, e, office, epoch, VERIFY_LEADER_FAILOVER);
    } else if (office && office->holder == e->node) {
        office->resigned = true;
    }
}

static void take_control(struct verify_tally *t, const struct event *e)
{
    take_office(t, e, &t->controller, (int64_t)number_of(e, 1), VERIFY_CONTROLLER_FAILOVER);
}

static uint32_t broker_place(const struct verify_tally *t, uint32_t node)
{
    return (node - t->v->plan->groups[t->v->brokers].first_node) % KAFKA_BROKERS_MAX;
}

static void take_log(struct verify_tally *t, const struct event *e)
{
    const uint32_t partition = partition_of(t, e);
    if (partition != SIM_NOBODY) {
        t->partitions[partition].starts[broker_place(t, e->node)] = (int64_t)number_of(e, 3);
    }
}

static void take_stored(struct verify_tally *t, const struct event *e)
{
    const kafka_set broker = kafka_bit((int32_t)broker_place(t, e->node));
    for (size_t i = 1; i < e->count; i++) {
        struct record *r = record_of(t, number_of(e, i));
        if (r) {
            r->twice |= r->stored & broker;
            r->stored |= broker;
        }
    }
}

/* A task runs now, unless the event has its own time. */
static void take_phase(struct verify_tally *t, const struct event *e)
{
    for (uint32_t task = 0; task < KAFKA_TASKS && e->now_ns < t->calm_until_ns; task++) {
        if (strcmp(e->words[1], kafka_task_names[task]) == 0) {
            for (uint32_t i = 0; task == KAFKA_TASK_ACTIVE && i < VERIFY_NODES_MAX; i++) {
                t->run->phases_ms[i][task] = 0;
            }
            t->run->phases_ms[e->node][task] =
                (uint32_t)(e->count > 2 ? number_of(e, 2) : e->now_ns / SIM_MS);
        }
    }
}

/* ---- Events --------------------------------------------------------------------------------- */

static const struct {
    const char *name;
    size_t fields;
    bool after_end;
    void (*take)(struct verify_tally *t, const struct event *e);
} events[] = {
    {"send", 2, false, take_send},             /* value, topic */
    {"acked", 3, false, take_ack},             /* value, partition, offset */
    {"failed", 2, false, take_failure},        /* value, error, perhaps the partition */
    {"error", 1, false, take_retry},           /* error */
    {"blocks", 0, false, take_block},          /* */
    {"committed", 0, false, take_transaction}, /* */
    {"aborted", 0, false, take_transaction},   /* */
    {"polled", 3, false, take_poll},           /* topic, partition, first value */
    {"processed", 4, false, take_processing},  /* topic, partition, first offset, count */
    {"leads", 3, false, take_role},            /* topic, partition, leader epoch */
    {"follows", 3, false, take_role},          /* the same */
    {"controls", 1, false, take_control},      /* epoch */
    {"phase", 1, false, take_phase},           /* task, perhaps its time in ms */
    {"log", 3, true, take_log},                /* topic, partition, first offset */
    {"stored", 0, true, take_stored},          /* values */
};

bool verify_tally_event(struct verify_tally *t, uint64_t now_ns, uint32_t node, const char *line)
{
    struct event e = {now_ns, node, t->v->plan->nodes[node].group};
    char copy[1024], *rest = NULL;
    (void)snprintf(copy, sizeof copy, "%s", line);
    for (char *word = strtok_r(copy, " ", &rest); word && e.count < WORDS_MAX;
         word = strtok_r(NULL, " ", &rest)) {
        e.words[e.count++] = word;
    }
    for (size_t i = 0; i < sizeof events / sizeof *events; i++) {
        if (e.count > events[i].fields && strcmp(e.words[0], events[i].name) == 0) {
            if (events[i].after_end == (now_ns >= t->v->plan->duration_ns)) {
                events[i].take(t, &e);
            }
            return true;
        }
    }
    return false;
}

void verify_tally_down(struct verify_tally *t, uint64_t now_ns, uint32_t node)
{
    struct group *g = &t->groups[t->v->plan->nodes[node].group];
    if (now_ns < t->v->plan->duration_ns) {
        t->nodes[node].down_ns = now_ns;
        g->open -= t->nodes[node].open;
        t->nodes[node].open = 0;
        g->waiting_ns = g->open > 0 ? g->waiting_ns : SIM_NEVER;
    }
}

struct verify_tally *verify_tally_new(const struct verify *v, struct verify_run *run)
{
    const struct sim_plan *plan = v->plan;
    struct verify_tally *t = cluster_alloc(1, sizeof *t);
    *t = (struct verify_tally){v,
                               run,
                               cluster_alloc(plan->node_count, sizeof *t->nodes),
                               cluster_alloc(plan->group_count, sizeof *t->groups),
                               cluster_alloc(v->partition_count, sizeof *t->partitions),
                               {SIM_NOBODY},
                               SIM_NEVER};
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        const struct sim_fault *f = &plan->faults[i];
        if (f->kind != SIM_FAULT_RESTART && f->at_ns < t->calm_until_ns) {
            t->calm_until_ns = f->at_ns;
        }
    }
    for (uint32_t p = 0; p < v->partition_count; p++) {
        t->partitions[p].leader.holder = SIM_NOBODY;
    }
    for (uint32_t g = 0; g < plan->group_count; g++) {
        const struct sim_plan_node *node = sim_group_node(plan, g);
        t->groups[g].waiting_ns = SIM_NEVER;
        t->groups[g].shares = cluster_alloc(v->partition_count, sizeof(struct share));
        for (enum verify_figure i = 0; i < VERIFY_FIGURES; i++) {
            const bool applies = i == VERIFY_COMMITTED || i == VERIFY_ABORTED
                                     ? kafka_value(node, "transactional.id") >= 0
                                     : !verify_figures[i].is_time && i != VERIFY_SENT_LOST;
            if (applies && verify_figures[i].role == verify_role(node)) {
                run->figures[g][i] = 0;
            }
        }
    }
    return t;
}

/* ---- The end -------------------------------------------------------------------------------- */

/* The brokers whose logs count: the leader's, or all if the partition has no leader. */
static kafka_set keepers_of(const struct verify_tally *t, const struct office *leader)
{
    const bool leads = leader->holder != SIM_NOBODY && !leader->resigned &&
                       t->nodes[leader->holder].down_ns <= leader->since_ns;
    return leads ? kafka_bit((int32_t)broker_place(t, leader->holder)) : ~(kafka_set)0;
}

static void judge_record(struct verify_tally *t, uint32_t group, const struct record *r)
{
    uint64_t *figures = t->run->figures[group];
    if ((r->fate != ACKED && r->fate != SENT) || r->partition == SIM_NOBODY) {
        figures[VERIFY_DUPLICATED] += r->twice != 0;
        return;
    }
    const struct partition *p = &t->partitions[r->partition];
    const kafka_set keepers = keepers_of(t, &p->leader);
    bool kept = r->stored & keepers;
    for (int32_t i = 0; i < KAFKA_BROKERS_MAX && r->fate == ACKED;
         i++) { /* Or retention took it. */
        kept = kept || ((keepers & kafka_bit(i)) && r->offset >= 0 && r->offset < p->starts[i]);
    }
    figures[VERIFY_DUPLICATED] += (r->twice & keepers) != 0;
    if (r->fate == ACKED) {
        figures[VERIFY_ACKED_LOST] += !kept;
    } else {
        figures[VERIFY_SENT_LOST] +=
            !kept && (r->value & TIME_MASK) + SIM_S < t->v->plan->duration_ns;
    }
}

/* A client does not tell the partition of a record that it still holds. It is taken to be the one
 * that has been without an acknowledgement for longest. */
static uint32_t likely_partition(const struct verify_tally *t, const struct kafka_topic *topic)
{
    uint32_t likely = topic->first;
    for (uint32_t p = topic->first; p < topic->first + topic->partitions; p++) {
        likely = t->partitions[p].acked_ns < t->partitions[likely].acked_ns ? p : likely;
    }
    return likely;
}

static bool reads(const struct sim_plan *plan, uint32_t group, const struct kafka_topic *topic)
{
    const struct sim_plan_node *node = sim_group_node(plan, group);
    char name[KAFKA_TOPIC_NAME];
    for (uint32_t i = 0; verify_role(node) == VERIFY_CONSUMER &&
                         kafka_topic_listed(plan->texts[kafka_value(node, "topic")], i, name);
         i++) {
        if (strcmp(name, topic->name) == 0) {
            return true;
        }
    }
    return false;
}

/* Consumers wait from a record's send() to the next poll of its partition, or to the end, even if
 * the record never arrives. The wait for the first poll is the start-up. */
static void judge_wait(struct verify_tally *t, const struct record *r)
{
    const struct sim_plan *plan = t->v->plan;
    const uint64_t sent_ns = r->value & TIME_MASK;
    const bool known = r->partition != SIM_NOBODY;
    const uint32_t partition = known ? r->partition : likely_partition(t, r->topic);
    for (uint32_t g = 0; g < plan->group_count && sent_ns < plan->duration_ns; g++) {
        const struct share *s = &t->groups[g].shares[partition];
        const size_t before = sim_count_below64(s->polls_ns, s->poll_count, sent_ns + 1);
        if (before == s->poll_count && reads(plan, g, r->topic)) {
            raise_figure(t, g, VERIFY_READ_GAP, plan->duration_ns - sent_ns);
        } else if (known && before > 0 && before < s->poll_count) {
            raise_figure(t, g, VERIFY_READ_GAP, s->polls_ns[before] - sent_ns);
        }
    }
}

void verify_tally_finish(struct verify_tally *t)
{
    const struct sim_plan *plan = t->v->plan;
    for (uint32_t i = 0; i < plan->node_count; i++) {
        for (size_t r = 0; r < t->nodes[i].count; r++) {
            if (t->nodes[i].records[r].topic) {
                judge_record(t, plan->nodes[i].group, &t->nodes[i].records[r]);
                judge_wait(t, &t->nodes[i].records[r]);
            }
        }
        free(t->nodes[i].records);
    }
    for (uint32_t i = 0; i < plan->group_count; i++) {
        const struct group *g = &t->groups[i];
        if (g->waiting_ns != SIM_NEVER && t->run->figures[i][VERIFY_ACK_GAP] != SIM_UNMEASURED) {
            raise_figure(t, i, VERIFY_ACK_GAP,
                         (g->open > 0 ? plan->duration_ns : g->failed_ns) - g->waiting_ns);
        }
        for (uint32_t p = 0; p < t->v->partition_count; p++) {
            free(g->shares[p].done);
            free(g->shares[p].polls_ns);
        }
        free(g->shares);
    }
    free(t->nodes);
    free(t->groups);
    free(t->partitions);
    free(t);
}
