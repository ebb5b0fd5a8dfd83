/* Summarise a run in a few sentences, in the order of harm: lost, wrong, unavailable, slow. Only a
 * run with none of these is called fine. */
#include <inttypes.h>
#include <stdio.h>

#include "reports/base/printer.h"
#include "reports/story/story.h"
#include "sim/check/figure.h"

#define SLOW_NS SIM_S
#define BOLD(text) COLOUR_BOLD text COLOUR_OFF

/* An outage for the clients of a group, or for those of one zone or workload. */
struct spell {
    uint32_t group;
    struct sim_place clients;
    bool reads;
    size_t count;
    uint64_t total_ns;
    uint64_t first_ns; /* When the first outage begins, and the last one ends. */
    uint64_t last_ns;
    struct sim_outage longest;
};

static struct spell spell_of(const struct sim_world *world, uint32_t group,
                             struct sim_place clients, bool reads)
{
    size_t count;
    struct spell spell = {.group = group, .clients = clients, .reads = reads};
    const struct sim_outage *outages = sim_world_outages(world, &count);
    for (size_t i = 0; i < count; i++) {
        const struct sim_outage *o = &outages[i];
        const uint64_t length_ns = o->until_ns - o->from_ns;
        if (o->group == group && o->clients.scope == clients.scope &&
            o->clients.index == clients.index && o->reads == reads) {
            spell.first_ns = spell.count++ == 0 ? o->from_ns : spell.first_ns;
            spell.last_ns = o->until_ns;
            spell.total_ns += length_ns;
            spell.longest =
                length_ns > spell.longest.until_ns - spell.longest.from_ns ? *o : spell.longest;
        }
    }
    return spell;
}

static void print_spell(const struct sim_world *world, const struct spell *spell, void *stream)
{
    const struct sim_plan *plan = sim_world_plan(world);
    const struct sim_outage *o = &spell->longest;
    const uint64_t now_ns = sim_world_now_ns(world);
    char text[4][32];
    const char *of = plan->group_count > 1 ? plan->groups[spell->group].name : "";
    fprintf(stream, "No %s%s%s was %s", spell->reads ? "read" : "write", *of ? " of " : "", of,
            spell->reads ? "answered" : "acknowledged");
    if (spell->clients.scope != SIM_OF_GROUP) {
        fprintf(stream, " to clients %s %s",
                spell->clients.scope == SIM_OF_ZONE ? "in zone" : "of workload",
                sim_place_name(plan, spell->clients));
    }
    if (spell->count > 1) {
        fprintf(stream,
                " for " BOLD("%s") " in total, in %zu outages; the longest lasted %s, from %s",
                story_time(spell->total_ns, text[0]), spell->count,
                story_time(o->until_ns - o->from_ns, text[1]), story_time(o->from_ns, text[2]));
    } else {
        fprintf(stream, " for " BOLD("%s") ", from %s",
                story_time(o->until_ns - o->from_ns, text[1]), story_time(o->from_ns, text[2]));
    }
    fprintf(stream, " to %s.\n",
            o->until_ns == now_ns ? "the end of the run" : story_time(o->until_ns, text[3]));
}

/* Have both about the same length, and at the same time? */
static bool is_alike(const struct spell *a, const struct spell *b)
{
    const uint64_t more = a->total_ns > b->total_ns ? a->total_ns : b->total_ns;
    const uint64_t less = a->total_ns > b->total_ns ? b->total_ns : a->total_ns;
    return more - less <= more / 4 && a->first_ns < b->last_ns && b->first_ns < a->last_ns;
}

/* Do the clients of a workload share a zone that has the same outages? */
static bool is_told_by_zone(const struct sim_world *world, const struct spell *spell)
{
    const struct sim_plan *plan = sim_world_plan(world);
    if (spell->clients.scope != SIM_OF_WORKLOAD) {
        return false;
    }
    const uint32_t zone = plan->nodes[plan->workloads[spell->clients.index].first_client].zone;
    const struct spell of_zone =
        spell_of(world, spell->group, (struct sim_place){SIM_OF_ZONE, zone}, spell->reads);
    return is_alike(spell, &of_zone);
}

/* The name of a workload that was served without an outage while another one had the outages of
 * `all`; else NULL. These are then only the pauses between its operations, and the group is up. */
static const char *spared_workload(const struct sim_world *world, const struct spell *all)
{
    const struct sim_plan *plan = sim_world_plan(world);
    const char *spared = NULL;
    bool explained = false;
    for (uint32_t i = 0; all->count > 0 && i < plan->workload_count; i++) {
        const struct sim_workload *w = &plan->workloads[i];
        const struct spell own =
            spell_of(world, all->group, (struct sim_place){SIM_OF_WORKLOAD, i}, all->reads);
        explained |= own.total_ns >= all->total_ns;
        if (w->target_group == all->group && own.count == 0 && !w->scripted && !w->operations &&
            w->start_ns <= all->first_ns && w->stop_ns > all->longest.from_ns) {
            char name[SIM_NAME_MAX + 32];
            (void)snprintf(name, sizeof name, "workload:%s.%s_success", w->name,
                           all->reads ? "read" : "write");
            const struct sim_found success = sim_figure_named(world, name);
            spared = success.name && success.value == SIM_PPM ? w->name : spared;
        }
    }
    return explained ? spared : NULL;
}

/* Print the outages of some clients that differ from those of all clients of the group, and those
 * of reads only if they differ from those of writes. Returns whether there are outages. */
static bool print_clients(const struct sim_world *world, uint32_t group, struct sim_place clients,
                          void *stream)
{
    const struct spell own[2] = {spell_of(world, group, clients, false),
                                 spell_of(world, group, clients, true)};
    for (int reads = 0; reads < 2; reads++) {
        const struct spell *spell = &own[reads];
        const struct spell all =
            spell_of(world, group, (struct sim_place){SIM_OF_GROUP, group}, reads);
        const bool partial = spell->count > 0 && spared_workload(world, &all);
        const bool told =
            (clients.scope == SIM_OF_GROUP ? partial : !partial && is_alike(spell, &all)) ||
            (reads && is_alike(spell, &own[0])) || is_told_by_zone(world, spell);
        if (spell->count > 0 && !told) {
            print_spell(world, spell, stream);
        }
    }
    return own[0].count + own[1].count > 0;
}

static bool print_group(const struct sim_world *world, uint32_t group, void *stream)
{
    const struct sim_plan *plan = sim_world_plan(world);
    bool any = print_clients(world, group, (struct sim_place){SIM_OF_GROUP, group}, stream);
    for (uint32_t scope = SIM_OF_ZONE; scope <= SIM_OF_WORKLOAD; scope++) {
        for (struct sim_place place = {scope, 0}; sim_place_name(plan, place); place.index++) {
            any |= print_clients(world, group, place, stream);
        }
    }
    const struct spell writes =
        spell_of(world, group, (struct sim_place){SIM_OF_GROUP, group}, false);
    const char *spared = spared_workload(world, &writes);
    if (spared) {
        fprintf(stream, "Every write of workload %s was answered, without an outage.\n", spared);
    }
    return any;
}

static bool is_some(uint64_t value)
{
    return value > 0 && value != SIM_UNMEASURED;
}

static bool print_lost(const struct sim_world *world, const struct sim_metrics *m, void *stream)
{
    const struct sim_found sent = sim_figure_named(world, "sent_lost");
    const bool sent_lost = sent.name && is_some(sent.value);
    if (is_some(m->acked_lost)) {
        fprintf(stream, BOLD("%" PRIu64) " acknowledged write%s lost.\n", m->acked_lost,
                m->acked_lost == 1 ? " was" : "s were");
    }
    if (sent_lost) {
        fprintf(stream, BOLD("%" PRIu64) " record%s sent with acks=0 %s lost.\n", sent.value,
                SIM_PLURAL(sent.value), sent.value == 1 ? "was" : "were");
    }
    return is_some(m->acked_lost) || sent_lost;
}

static bool print_wrong(const struct sim_world *world, const struct sim_metrics *m, void *stream)
{
    const struct sim_plan *plan = sim_world_plan(world);
    const struct sim_plan_check *first = NULL;
    uint64_t first_event = UINT64_MAX;
    uint32_t count = 0;
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        const struct sim_check_state *state = sim_world_check(world, c->group, c->check);
        if (!sim_check_is_bound(c->check) && state && state->violated) {
            count++;
            first = state->event < first_event ? c : first;
            first_event = state->event < first_event ? state->event : first_event;
        }
    }
    if (is_some(m->stale_reads)) {
        fprintf(stream, BOLD("%" PRIu64) " read%s stale.\n", m->stale_reads,
                m->stale_reads == 1 ? " was" : "s were");
    }
    if (first) {
        fprintf(stream, "The run violated " BOLD("%s"),
                sim_check_name(plan, first->group, first->check).text);
        if (count > 1) {
            fprintf(stream, " and %" PRIu32 " more check%s", count - 1, SIM_PLURAL(count - 1));
        }
        fputs(".\n", stream);
    }
    return is_some(m->stale_reads) || first;
}

/* The start-up is no outage, but a long one must not go unmentioned. */
static bool print_late_start(const struct sim_world *world, const struct sim_metrics *m,
                             uint64_t first_answer_ns, void *stream)
{
    const struct sim_plan *plan = sim_world_plan(world);
    char text[32];
    uint64_t start_ns = 0;
    for (uint32_t i = 0; i < plan->workload_count; i++) {
        const struct sim_workload *w = &plan->workloads[i];
        const uint64_t own_ns = w->scripted ? SIM_NEVER : w->start_ns;
        start_ns = own_ns > start_ns ? own_ns : start_ns;
    }
    const uint64_t long_ns = plan->duration_ns / 4 > SIM_S ? plan->duration_ns / 4 : SIM_S;
    if (m->first_leader_ns < plan->duration_ns && m->first_leader_ns < sim_world_now_ns(world) &&
        m->first_leader_ns >= SIM_S &&
        (m->first_fault_ns < m->first_leader_ns || m->first_leader_ns > long_ns)) {
        fprintf(stream, "The first leader was elected only after " BOLD("%s") ".\n",
                story_time(m->first_leader_ns, text));
        return true;
    }
    if (first_answer_ns > sim_add_sat(start_ns, long_ns) && first_answer_ns <= m->first_fault_ns) {
        fprintf(stream, "The first answer came only after " BOLD("%s") ".\n",
                story_time(first_answer_ns, text));
        return true;
    }
    return false;
}

/* A few operations wait for a session in a healthy open loop, too. */
static bool print_backlog(const struct sim_metrics *m, uint64_t overdue, void *stream)
{
    const uint64_t due = m->operations + m->operations_waiting;
    if (overdue == 0 && (m->operations_waiting < 2 || m->operations_waiting * 100 < due)) {
        return false;
    }
    fprintf(stream,
            BOLD("%" PRIu64 " of %" PRIu64) " operations never started, because all sessions were "
                                            "busy; %" PRIu64 " of them %s overdue.\n",
            m->operations_waiting, due, overdue, overdue == 1 ? "is" : "are");
    return true;
}

static bool print_unavailable(const struct sim_world *world, const struct sim_metrics *m,
                              void *stream)
{
    const struct sim_unserved unserved = sim_world_unserved(world);
    bool any = false;
    for (uint32_t group = 0; group < sim_world_plan(world)->group_count; group++) {
        any |= print_group(world, group, stream);
    }
    if (m->operations_ok == 0 && !any) {
        fputs(BOLD("No operation") " succeeded.\n", stream);
        return true;
    }
    if (unserved.outside_outages > 0 || (unserved.unanswered > 0 && !any)) {
        fprintf(stream, BOLD("%" PRIu64 " of %" PRIu64) " operations failed or are overdue%s.\n",
                unserved.unanswered, m->operations,
                unserved.outside_outages == 0 ? ", all before the first answer" : "");
    }
    any |= print_backlog(m, unserved.unstarted, stream);
    any |= print_late_start(world, m, unserved.first_answer_ns, stream);
    return any || unserved.unanswered > 0;
}

static bool has_clients(const struct sim_plan *plan)
{
    bool any = plan->workload_count > 0;
    for (uint32_t group = 0; group < plan->group_count; group++) {
        any |= sim_plan_group_kind(plan, group)->generates_load;
    }
    return any;
}

/* Consumers have no outages, so their longest wait stands in. Without a fault, a short one is their
 * start-up. */
static bool print_read_gap(const struct sim_world *world, const struct sim_metrics *m, void *stream)
{
    char text[32];
    const struct sim_found gap = sim_figure_named(world, "read_gap");
    if (!gap.name || !is_some(gap.value) || gap.value < SLOW_NS ||
        (m->faults == 0 && gap.value <= sim_world_plan(world)->duration_ns / 4)) {
        return false;
    }
    fprintf(stream, "Consumers waited up to " BOLD("%s") " for the records of a partition.\n",
            story_time(gap.value, text));
    return true;
}

void story_headline(const struct sim_world *world, void *stream)
{
    struct sim_metrics m;
    char text[2][32];
    sim_world_metrics(world, &m);
    bool harmed = print_lost(world, &m, stream);
    harmed |= print_wrong(world, &m, stream);
    if (m.operations == 0) {
        if (has_clients(sim_world_plan(world))) {
            fputs(BOLD("No operation") " began, so availability is unmeasured.\n", stream);
        }
        return;
    }
    const bool unavailable = print_unavailable(world, &m, stream);
    if (m.operations_ok == 0) {
        return;
    }
    /* An outage explains a long tail, but not a long median. */
    const bool slow = (unavailable ? m.latency_p50_ns : m.latency_p99_ns) >= SLOW_NS;
    harmed = harmed || unavailable || print_read_gap(world, &m, stream);
    const bool observed = m.write_outages != SIM_UNMEASURED || m.read_outages != SIM_UNMEASURED;
    if (slow || !harmed) {
        fprintf(stream, "%s median latency was " BOLD("%s") ", and the max %s.\n",
                slow       ? "Operations were slow: the"
                : observed ? "There was no outage; the"
                           : "No write asked for an acknowledgement; the",
                story_time(m.latency_p50_ns, text[0]), story_time(m.latency_max_ns, text[1]));
    }
}
