/* Draws the faults for a scenario with a test, from the traffic of its run without faults.
 *
 * Most faults wait for a packet instead of a time. So they hit a request however brief it is, and
 * they move with the traffic when an earlier fault delays it. */
#include <stdlib.h>

#include "cli/hunt/draw_internal.h"
#include "nodes/service/service.h"
#include "sim/base/sort.h"
#include "sim/base/text.h"

#define STRIKES_MAX 8
#define LONGEST_NS (128 * SIM_S)
#define TIMEOUTS_LOW_NS (250 * SIM_MS) /* Most programs' timeouts lie between these. */
#define TIMEOUTS_HIGH_NS (16 * SIM_S)

struct strike {
    const char *family;
    struct moment moment; /* Without a receiver, only its time and its sender count. */
    uint64_t for_ns;
    size_t number;
};

struct aim {
    struct draw *d;
    const struct traffic *traffic;
    uint64_t end_ns;    /* Of all faults; 0: they stretch the run. */
    uint64_t offset_ns; /* When the test begins, on the clock of faults. */
    bool is_timed;      /* No fault of this run waits for a packet. */
};

#define IS_ONE_OF(family, ...)                                                                     \
    (sim_name_index((const char *const[]){__VA_ARGS__, NULL}, family) >= 0)

static bool is_of_link(const char *family)
{
    return IS_ONE_OF(family, "lost_reply", "disconnect", "hold", "delay", "partition");
}

static bool follows_traffic(const char *family)
{
    return is_of_link(family) || IS_ONE_OF(family, "pause", "kill", "crash");
}

/* ---- Where ----------------------------------------------------------------------------------- */

static bool may_strike(const struct draw *d, const char *family, uint32_t node)
{
    const struct sim_plan_node *n = &d->plan->nodes[node];
    if (!n->kind ||
        tree_lists(tree_get(d->system->wishes, "spare"), d->plan->groups[n->group].name)) {
        return false;
    }
    const struct service *s = service_of(n->kind);
    if (IS_ONE_OF(family, "operations", "upgrade")) {
        return s && (IS_ONE_OF(family, "upgrade") ? s->versions[1].command : s->operations[0]);
    }
    return !s || !s->about.is_test || s->about.is_killable ||
           !IS_ONE_OF(family, "kill", "crash", "restart");
}

/* Each kind of request gets its share, however rare it is among the others. */
static bool pick_moment(const struct aim *a, struct strike *s)
{
    const bool only_novel = draw_percent(a->d, a->end_ns ? 15 : 40);
    uint64_t seen = 0;
    for (size_t i = 0; i < a->traffic->count; i++) {
        const struct moment *m = &a->traffic->moments[i];
        if ((m->is_novel || !only_novel) && (!a->end_ns || m->at_ns < a->end_ns) &&
            !IS_ONE_OF(s->family, m->is_reply ? "disconnect" : "lost_reply") &&
            may_strike(a->d, s->family, m->from) &&
            (!is_of_link(s->family) || may_strike(a->d, s->family, m->to)) &&
            sim_rng_between(&a->d->rng, 0, seen++) == 0) {
            s->moment = *m;
        }
    }
    return seen > 0;
}

/* Near the traffic, or at any time of the test. */
static uint64_t pick_time(const struct aim *a)
{
    const struct traffic *t = a->traffic;
    if (!a->end_ns && t->count > 0 && draw_percent(a->d, 60)) {
        return t->moments[sim_rng_between(&a->d->rng, 0, t->count - 1)].at_ns;
    }
    return sim_rng_between(&a->d->rng, 0, a->end_ns ? a->end_ns - 1 : t->length_ns);
}

/* False if the family has no target. */
static bool pick_target(const struct aim *a, struct strike *s)
{
    uint64_t seen = follows_traffic(s->family) && pick_moment(a, s);
    const bool takes_any_node = !seen && !is_of_link(s->family);
    for (uint32_t node = 0; takes_any_node && node < a->d->plan->node_count; node++) {
        if (may_strike(a->d, s->family, node) && sim_rng_between(&a->d->rng, 0, seen++) == 0) {
            s->moment = (struct moment){.from = node, .to = SIM_NOBODY};
        }
    }
    if (takes_any_node || (a->is_timed && !IS_ONE_OF(s->family, "lost_reply"))) {
        s->moment.at_ns = pick_time(a);
    }
    return seen > 0;
}

/* ---- What ------------------------------------------------------------------------------------ */

static cJSON *name_of(const struct aim *a, uint32_t node)
{
    return cJSON_CreateString(a->d->plan->nodes[node].name);
}

static cJSON *add_fault(const struct aim *a, uint64_t at_ns)
{
    cJSON *fault = cJSON_CreateObject();
    at_ns = a->end_ns ? sim_min(at_ns, a->end_ns - 1) : at_ns;
    tree_set_time(fault, "at", at_ns ? (a->offset_ns + at_ns) / SIM_US * SIM_US : 0);
    if (a->offset_ns) {
        tree_set(fault, "when", cJSON_Parse("{\"fact\": \"phase\", \"is\": \"running\"}"));
    }
    (void)cJSON_AddItemToArray(tree_array(a->d->tree, "faults"), fault);
    return fault;
}

static cJSON *add_after_send(const struct aim *a, const struct moment *m, uint64_t later)
{
    cJSON *fault = add_fault(a, 0);
    (void)cJSON_AddStringToObject(fault, "after", "send");
    tree_set(fault, "to", name_of(a, m->to));
    (void)cJSON_AddNumberToObject(fault, "skip", (double)(m->skip + later));
    return fault;
}

static cJSON *add_command(const struct aim *a, uint64_t at_ns, uint32_t node, const char *name)
{
    cJSON *command = tree_object(add_fault(a, at_ns), "command");
    tree_set(command, "of", name_of(a, node));
    (void)cJSON_AddStringToObject(command, "name", name);
    return command;
}

/* An upgrade rolls through the group, and may stop halfway. */
static void add_commands(const struct aim *a, const struct strike *s)
{
    const struct sim_plan_node *node = &a->d->plan->nodes[s->moment.from];
    const struct sim_plan_group *g = &a->d->plan->groups[node->group];
    const char *const *names = node->kind->commands;
    if (IS_ONE_OF(s->family, "operations")) {
        cJSON *command = add_command(
            a, s->moment.at_ns, s->moment.from,
            names[sim_rng_between(&a->d->rng, SERVICE_FIRST_OPERATION, sim_name_count(names) - 1)]);
        if (g->node_count > 1) {
            const uint64_t place =
                s->moment.from - g->first_node + sim_rng_between(&a->d->rng, 1, g->node_count - 1);
            tree_set(command, "argument",
                     name_of(a, g->first_node + (uint32_t)(place % g->node_count)));
        }
        return;
    }
    const uint64_t count = sim_rng_between(&a->d->rng, 1, g->node_count);
    for (uint32_t i = 0; i < count; i++) {
        add_command(a, s->moment.at_ns + s->for_ns / count * i,
                    g->first_node + (s->moment.from + i) % g->node_count, names[SERVICE_UPGRADE]);
    }
}

static void add_template(const struct aim *a, const struct strike *s)
{
    struct draw *d = a->d;
    const uint32_t group = d->plan->nodes[s->moment.from].group;
    d->timeouts_ns[group] = SIM_S;
    cJSON *action =
        draw_fill(d, group, tree_pick(&d->rng, tree_get(d->system->families, s->family)));
    if (tree_get(action, "for")) {
        tree_set_time(action, "for", s->for_ns);
    }
    tree_merge(add_fault(a, s->moment.at_ns), action);
    cJSON_Delete(action);
}

static void set_action(const struct aim *a, const struct strike *s, cJSON *fault)
{
    const struct moment *m = &s->moment;
    if (IS_ONE_OF(s->family, "lost_reply", "disconnect")) {
        tree_set(fault, "disconnect", name_of(a, m->from));
        return;
    }
    if (IS_ONE_OF(s->family, "partition")) {
        (void)cJSON_AddItemToArray(tree_array(fault, s->family), name_of(a, m->from));
        (void)cJSON_AddItemToArray(tree_array(fault, s->family), name_of(a, m->to));
    } else if (is_of_link(s->family)) {
        cJSON *link = tree_object(fault, IS_ONE_OF(s->family, "hold") ? "hold" : "link");
        tree_set(link, "from", name_of(a, m->from));
        tree_set(link, "to", name_of(a, m->to));
    } else {
        tree_set(fault, s->family, name_of(a, m->from));
    }
    if (tree_get(fault, "link")) { /* It varies, to come close to an unknown timeout. */
        const uint64_t delay_ns = draw_on_log_scale(a->d, s->for_ns / 32, s->for_ns / 2);
        tree_set(tree_get(fault, "link"), "latency", tree_range(delay_ns / 3, delay_ns));
    }
    tree_set_time(fault, "for", s->for_ns);
}

static void add_strike(const struct aim *a, const struct strike *s)
{
    const struct moment *m = &s->moment;
    /* A disconnect at a time would also reset the connections of a spared service. */
    const bool needs_packet =
        IS_ONE_OF(s->family, "lost_reply") ||
        (IS_ONE_OF(s->family, "disconnect") && tree_get(a->d->system->wishes, "spare"));
    if (!follows_traffic(s->family)) {
        (IS_ONE_OF(s->family, "operations", "upgrade") ? add_commands : add_template)(a, s);
    } else if (m->to == SIM_NOBODY || (a->is_timed && !needs_packet)) {
        cJSON *fault = add_fault(a, m->at_ns);
        if (IS_ONE_OF(s->family, "kill", "crash") && draw_percent(a->d, 50)) {
            (void)cJSON_AddStringToObject(fault, "after",
                                          draw_percent(a->d, 50) ? "write" : "sync");
        }
        set_action(a, s, fault);
    } else {
        set_action(a, s, add_after_send(a, m, 0));
        /* Interrupt the recovery too. */
        if (tree_lists(tree_get(a->d->system->wishes, "faults"), "disconnect") &&
            may_strike(a->d, "disconnect", m->to) && draw_percent(a->d, 15)) {
            tree_set(add_after_send(a, m, sim_rng_between(&a->d->rng, 1, 4)), "disconnect",
                     name_of(a, m->from));
        }
    }
}

/* ---- When ------------------------------------------------------------------------------------ */

/* All faults together leave a test most of its limit, even if its retries double their waits. */
static uint64_t draw_length(const struct aim *a, size_t count)
{
    uint64_t longest_ns = a->end_ns ? sim_min(a->end_ns / 3, LONGEST_NS) : LONGEST_NS;
    for (uint32_t g = 0; g < a->d->plan->group_count; g++) {
        const struct service *s = service_of(sim_plan_group_kind(a->d->plan, g));
        if (s && s->about.is_test && s->limit_ns > a->traffic->length_ns) {
            longest_ns = sim_min(longest_ns, (s->limit_ns - a->traffic->length_ns) / 4 / count);
        }
    }
    if (longest_ns > TIMEOUTS_LOW_NS && draw_percent(a->d, 65)) {
        return draw_on_log_scale(a->d, TIMEOUTS_LOW_NS, sim_min(longest_ns, TIMEOUTS_HIGH_NS));
    }
    return draw_on_log_scale(a->d, sim_min(4 * SIM_MS, longest_ns / 2), longest_ns);
}

static int by_time(const void *a, const void *b)
{
    const struct strike *x = a;
    const struct strike *y = b;
    if (x->moment.at_ns != y->moment.at_ns) {
        return x->moment.at_ns < y->moment.at_ns ? -1 : 1;
    }
    return (int)x->number - (int)y->number;
}

/* Successive seeds favour each family in turn, so that a few seeds try them all. */
static size_t pick_strikes(const struct aim *a, uint64_t seed, struct strike strikes[STRIKES_MAX])
{
    const cJSON *families = tree_get(a->d->system->wishes, "faults");
    const uint64_t choices = (uint64_t)cJSON_GetArraySize(families);
    const size_t wanted =
        a->end_ns ? DRAW_ONE_OF(a->d, 2, 4, 6, STRIKES_MAX) : DRAW_ONE_OF(a->d, 1, 2, 3, 5);
    size_t count = 0;
    for (uint64_t tries = 0; count < wanted && tries < STRIKES_MAX * choices; tries++) {
        const cJSON *family = tries == 0 || draw_percent(a->d, 50)
                                  ? cJSON_GetArrayItem(families, (int)((seed - 1) % choices))
                                  : tree_pick(&a->d->rng, families);
        strikes[count] = (struct strike){.family = family->valuestring, .number = count};
        if (!IS_ONE_OF(family->valuestring, "lost_reply", "disconnect")) {
            strikes[count].for_ns = draw_length(a, wanted);
        }
        count += pick_target(a, &strikes[count]);
    }
    qsort(strikes, count, sizeof *strikes, by_time);
    return count;
}

/* One fault would hide another that begins during it. */
static void add_strikes(const struct aim *a, uint64_t seed)
{
    struct strike strikes[STRIKES_MAX];
    const size_t count = pick_strikes(a, seed, strikes);
    uint64_t free_ns = 0;
    uint64_t stretch_ns = 0;
    for (struct strike *s = strikes; s < strikes + count; s++) {
        s->moment.at_ns += stretch_ns;
        if (s->moment.at_ns >= free_ns) {
            const uint64_t delay_ns = a->end_ns || follows_traffic(s->family) ? s->for_ns : 0;
            add_strike(a, s);
            free_ns = s->moment.at_ns + delay_ns + 1;
            stretch_ns += a->end_ns ? 0 : delay_ns;
        }
    }
}

void draw_for_tests(struct draw *d, uint64_t seed, bool calm)
{
    struct aim a = {d, &d->system->traffic, .is_timed = draw_percent(d, 20)};
    /* The scenario's own faults keep their clock. */
    if (!tree_get(d->tree, "faults_from") && d->plan->fault_count + d->plan->swarm_count == 0) {
        tree_set(d->tree, "faults_from", cJSON_CreateString("test"));
    }
    if (calm) {
        cJSON_DeleteItemFromObjectCaseSensitive(d->tree, "faults");
        cJSON_DeleteItemFromObjectCaseSensitive(d->tree, "swarm");
        return;
    }
    const char *origin = tree_text(d->tree, "faults_from");
    a.offset_ns = origin && strcmp(origin, "test") == 0 ? 0 : a.traffic->set_up_ns;
    a.end_ns = traffic_deadline_ns(a.traffic);
    if (tree_get(d->tree, "duration")) {
        const uint64_t stated_ns = sim_max(d->plan->duration_ns, a.offset_ns + 1) - a.offset_ns;
        a.end_ns = a.end_ns || stated_ns < LONGEST_NS ? stated_ns : 0;
    } else if (a.end_ns) {
        uint64_t duration_ns = a.offset_ns + a.end_ns;
        for (uint32_t i = 0; i < d->plan->fault_count; i++) {
            const struct sim_fault *f = &d->plan->faults[i];
            duration_ns = sim_max(duration_ns, f->at_ns + f->spread_ns + f->for_ns + 1);
        }
        tree_set_time(d->tree, "duration", duration_ns);
    }
    tree_set(d->tree, "healed", cJSON_CreateString("all"));
    add_strikes(&a, seed);
}
