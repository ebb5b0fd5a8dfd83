/* The data known before a run: the names of all numbers, the nodes and their settings, and the
 * schedule of faults. */
#include "reports/recording/outcome_names.h"
#include "reports/recording/recording_internal.h"
#include "reports/story/event_words.h"
#include "sim/plan/messages.h"

/* The views of schema.sql name record kinds, outcomes and verdicts by number. */
static_assert(SIM_REC_CRASH == 1 && SIM_REC_LEAVE == 4 && SIM_REC_SEND == 5 &&
                  SIM_REC_DELIVER == 6 && SIM_REC_DROP == 7 && SIM_REC_TIMER == 8 &&
                  SIM_REC_WRITE == 9 && SIM_REC_SYNC == 10 && SIM_REC_SYNCED == 11 &&
                  SIM_REC_INVOKE == 12 && SIM_REC_ATTEMPT == 13 && SIM_REC_RETURN == 14 &&
                  SIM_REC_FACT == 15 && SIM_REC_FAULT == 16 && SIM_REC_CLOCK == 17 &&
                  SIM_REC_SETTING == 18 && SIM_REC_VIOLATION == 19 && SIM_REC_TELL == 20 &&
                  SIM_REC_KIND_COUNT == 21 && SIM_FUNCTION_OWN == 64,
              "change the views of schema.sql too");
static_assert(SIM_FATE_LOST == 1, "change the view messages too");

enum { KINDS_MAX = 64, WORDS_MAX = 512 };

static const char *const outcome_names[SIM_OUTCOME_COUNT + 1] = {"open", "ok", "fail", "info"};
static const char *const status_names[] = {"ok",  "enomem", "einval", "efull",
                                           "eio", "enospc", NULL};
static const char *const fate_names[] = {"lost",          "duplicated", "reordered", "corrupted",
                                         "retransmitted", "tampered",   "forged",    "replayed"};
static const char *const shape_names[SIM_CUT_COUNT] = {"between", "one way", "isolate",
                                                       "halves",  "bridge",  "ring"};

/* ---- Names ----------------------------------------------------------------------------------- */

static void add_name(struct recording *recording, const char *what, size_t owner, size_t id,
                     const char *text)
{
    recording_row(recording, "insert or ignore into name values (?, ?, ?, ?)", "tiit", what,
                  (int64_t)owner, (int64_t)id, text);
}

static void add_list(struct recording *recording, const char *what, size_t owner,
                     const char *const *texts)
{
    for (size_t i = 0; texts && texts[i]; i++) {
        add_name(recording, what, owner, i, texts[i]);
    }
}

static void add_outcome_name(void *context, const char *what, uint32_t id, const char *text)
{
    add_name(context, what, 0, id, text);
}

void recording_add_plan_outcome_names(struct recording *recording)
{
    static const char add[] = "insert or replace into name values (?, 0, ?, ?)";
    const struct sim_plan *plan = recording->plan;
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        const struct sim_check_name name = sim_check_name(plan, c->group, c->check);
        if (c->group > 0 || c->check >= SIM_CHECK_COUNT ||
            strcmp(name.text, sim_check_infos[c->check].name) != 0) {
            recording_row(recording, add, "tit", "check", recording_check_id(c), name.text);
        }
    }
    for (size_t i = sim_metric_count, count = sim_measure_count(plan); i < count; i++) {
        const struct sim_measure measure = sim_measure_at(plan, i);
        recording_row(recording, add, "tit", "metric", (int64_t)i,
                      sim_measure_name(plan, &measure, true).text);
    }
}

void recording_add_outcome_names(struct recording *recording)
{
    recording_each_outcome_name(add_outcome_name, recording);
}

static void add_fixed_names(struct recording *recording)
{
    for (uint32_t i = 0; i < SIM_REC_KIND_COUNT; i++) {
        add_name(recording, "event", 0, i, sim_record_kind_name(i));
        if (event_labels[i]) {
            add_name(recording, "label", 0, i, event_labels[i]);
        }
    }
    for (uint32_t i = 0; i < SIM_DROP_COUNT; i++) {
        add_name(recording, "drop", 0, i, sim_drop_name(i));
    }
    for (uint32_t i = 0; i < SIM_FAULT_KIND_COUNT; i++) {
        add_name(recording, "fault", 0, i, sim_fault_kind_name(i));
    }
    for (uint32_t i = 0; i < SIM_FUNCTION_COUNT; i++) {
        add_name(recording, "function", 0, i, sim_operation_types[i].name);
    }
    add_list(recording, "outcome", 0, outcome_names);
    add_list(recording, "status", 0, status_names);
    for (size_t i = 0; i < sizeof fate_names / sizeof fate_names[0]; i++) {
        add_name(recording, "fate", 0, (size_t)1 << i, fate_names[i]); /* By its bit. */
    }
}

/* Add the names of the messages that a kind of nodes can send; NULL: clients. */
static void add_messages(struct recording *recording, size_t id, const struct sim_node_kind *kind)
{
    const struct sim_plan *plan = recording->plan;
    for (uint32_t m = sim_message_next(plan, kind, SIM_NOBODY); m != SIM_NOBODY;
         m = sim_message_next(plan, kind, m)) {
        add_name(recording, "message", id, m, sim_message_name(plan, kind, m));
    }
}

/* Add the names of a kind's own operations, and of their arguments. */
static void add_operation_names(struct recording *recording, size_t id,
                                const struct sim_node_kind *kind)
{
    for (uint32_t i = 0; i < kind->operation_count; i++) {
        const struct sim_operation_type *type = &kind->operations[i];
        const size_t function = SIM_FUNCTION_OWN + i;
        const char *const arguments[] = {type->key.name, type->value.name, type->expected.name};
        add_name(recording, "function", id, function, type->name);
        for (size_t k = 0; k < 3; k++) {
            if (arguments[k]) {
                add_name(recording, "argument", id, 4 * function + k, arguments[k]);
            }
        }
    }
}

/* For a fact whose value is a node: add the names of all nodes as its values. */
static void add_nodes(struct recording *recording, size_t owner)
{
    const struct sim_plan *plan = recording->plan;
    add_name(recording, "value", owner, SIZE_MAX, "none"); /* -1 */
    for (uint32_t i = 0; i < plan->node_count && plan->nodes[i].kind; i++) {
        add_name(recording, "value", owner, i, plan->nodes[i].name);
    }
}

static void add_kind_names(struct recording *recording, size_t id, const struct sim_node_kind *kind)
{
    add_name(recording, "node kind", 0, id, kind->name);
    add_messages(recording, id, kind);
    add_list(recording, "command", id, kind->commands);
    add_operation_names(recording, id, kind);
    for (uint32_t i = 0; i < kind->tell_count; i++) {
        add_name(recording, "tell", id, i, kind->tells[i].name);
        add_list(recording, "field", 256 * id + i, kind->tells[i].fields);
    }
    for (uint32_t i = 0; i < kind->fact_count; i++) {
        add_name(recording, "fact", id, i, kind->facts[i].name);
        if (kind->facts[i].values == sim_fact_is_node) {
            add_nodes(recording, 256 * id + i);
        } else {
            add_list(recording, "value", 256 * id + i, kind->facts[i].values);
        }
    }
    for (uint32_t i = 0; i < kind->setting_count; i++) {
        add_name(recording, "setting", id, i, kind->settings[i].name);
        add_list(recording, "choice", 256 * id + i, kind->settings[i].choices);
    }
    for (uint32_t i = 0; i < kind->bug_count; i++) {
        add_name(recording, "bug", id, i, kind->bugs[i].name);
    }
}

static void add_plan_names(struct recording *recording, const struct sim_plan *plan)
{
    for (uint32_t i = 0; i < plan->administrator_count; i++) {
        add_name(recording, "administrator", 0, i, plan->administrators[i]);
    }
    for (uint32_t i = 0; i < plan->zone_count; i++) {
        add_name(recording, "zone", 0, i, plan->zones[i].name);
    }
}

/* ---- Nodes ----------------------------------------------------------------------------------- */

/* The kinds of the plan's nodes, in the order of their first node; NULL for clients. */
struct kinds {
    const struct sim_node_kind *kinds[KINDS_MAX];
    size_t count;
};

static size_t kind_id(struct kinds *kinds, const struct sim_node_kind *kind)
{
    size_t id = 0;
    while (id < kinds->count && kinds->kinds[id] != kind) {
        id++;
    }
    if (id == kinds->count) {
        assert(kinds->count < KINDS_MAX);
        kinds->kinds[kinds->count++] = kind;
    }
    return id;
}

static void add_node(struct recording *recording, uint32_t node, size_t kind)
{
    const struct sim_plan *plan = recording->plan;
    const struct sim_plan_node *n = &plan->nodes[node];
    const struct sim_plan_zone *zone = &plan->zones[n->zone];
    recording_row(recording, "insert into node values (?, ?, ?, ?, ?, ?, ?, ?)", "ititttii",
                  (int64_t)node, n->name, (int64_t)kind,
                  n->kind ? plan->groups[n->group].name : plan->workloads[n->group].name,
                  zone->name, plan->regions[zone->region], (int64_t)n->absent, (int64_t)n->bugs);
}

void recording_add_plan(struct recording *recording)
{
    const struct sim_plan *plan = recording->plan;
    struct kinds kinds = {.count = 0};

    add_fixed_names(recording);
    add_plan_names(recording, plan);
    for (uint32_t i = 0; i < plan->node_count; i++) {
        const struct sim_plan_node *node = &plan->nodes[i];
        add_node(recording, i, kind_id(&kinds, node->kind));
        for (uint32_t s = 0; node->kind && s < node->kind->setting_count; s++) {
            recording_row(recording, "insert into setting values (?, ?, ?, ?)", "iiii", (int64_t)i,
                          (int64_t)s, node->settings[s].low, node->settings[s].high);
        }
    }
    for (size_t i = 0; i < kinds.count; i++) {
        if (kinds.kinds[i]) {
            add_kind_names(recording, i, kinds.kinds[i]);
        } else {
            add_name(recording, "node kind", 0, i, "client");
            add_messages(recording, i, NULL);
        }
    }
}

/* ---- Faults ---------------------------------------------------------------------------------- */

static void append_selector(char words[WORDS_MAX], const struct sim_plan *plan,
                            const struct sim_selector *selector)
{
    static const char *const others[SIM_SELECT_KIND_COUNT] = {
        [SIM_SELECT_ALL] = "all nodes",           [SIM_SELECT_LEADER] = "the leader",
        [SIM_SELECT_FOLLOWER] = "a follower",     [SIM_SELECT_ANY] = "any node",
        [SIM_SELECT_FOLLOWERS] = "all followers", [SIM_SELECT_CLIENTS] = "all clients",
        [SIM_SELECT_MINORITY] = "a minority",
    };
    const uint32_t i = selector->index;
    switch (selector->kind) {
    case SIM_SELECT_NODE:
        sim_append(words, WORDS_MAX, "%s", plan->nodes[i].name);
        break;
    case SIM_SELECT_GROUP:
        sim_append(words, WORDS_MAX, "group %s", plan->groups[i].name);
        break;
    case SIM_SELECT_ZONE:
        sim_append(words, WORDS_MAX, "zone %s", plan->zones[i].name);
        break;
    case SIM_SELECT_REGION:
        sim_append(words, WORDS_MAX, "region %s", plan->regions[i]);
        break;
    default:
        sim_append(words, WORDS_MAX, "%s", others[selector->kind]);
        if (sim_selector_moves(selector->kind) && i != SIM_IN_EACH_GROUP && plan->group_count > 1) {
            sim_append(words, WORDS_MAX, " of %s", plan->groups[i - SIM_IN_GROUP(0)].name);
        }
        break;
    }
}

static void describe_selection(char words[WORDS_MAX], const struct sim_plan *plan,
                               const struct sim_selection *selection)
{
    words[0] = '\0';
    for (uint32_t i = 0; i < selection->count; i++) {
        sim_append(words, WORDS_MAX, "%s", i > 0 ? ", " : "");
        append_selector(words, plan, &selection->selectors[i]);
    }
}

static int64_t fault_amount(const struct sim_fault *fault)
{
    switch (fault->kind) {
    case SIM_FAULT_CLOCK_STEP:
    case SIM_FAULT_CLOCK_DRIFT:
    case SIM_FAULT_SCALE:
        return fault->amount;
    case SIM_FAULT_SLOW:
        return fault->speed_ppm;
    default:
        return fault->index;
    }
}

void recording_add_faults(struct recording *recording, const struct sim_fault *faults, size_t first,
                          size_t count)
{
    const struct sim_plan *plan = recording->plan;
    for (size_t i = first; i < count; i++) {
        const struct sim_fault *f = &faults[i];
        char targets[WORDS_MAX];
        char peers[WORDS_MAX];
        describe_selection(targets, plan, &f->targets);
        if (f->tie.present) {
            SIM_APPEND(targets, " %s %s%s%s", f->tie.after ? "after" : "before",
                       sim_call_names[f->tie.call], f->tie.file[0] ? " of " : "", f->tie.file);
        }
        describe_selection(peers, plan, &f->peers);
        const char *shape = f->kind == SIM_FAULT_PARTITION ? shape_names[f->shape] : NULL;
        recording_row(recording, "insert into fault values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
                      "iiiioottti", (int64_t)i, (int64_t)f->kind, (int64_t)(i >= plan->fault_count),
                      (int64_t)f->at_ns, f->for_ns != 0, (int64_t)f->for_ns, f->every_ns != 0,
                      (int64_t)f->every_ns, targets, peers, shape, fault_amount(f));
    }
}
