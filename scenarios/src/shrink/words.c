/* The resulting scenario: the plan with a title and descriptions. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "scenarios/src/shrink/shrink.h"
#include "scenarios/src/write/write.h"
#include "sim/base/text.h"

/* "3 nodes, 2 faults, 1 fate and 4 operations", without what there is none of. */
static void size_words(const struct shrink_size *size, char *text, size_t text_size)
{
    const struct {
        const char *name;
        uint64_t count;
    } parts[] = {{"node", size->nodes},
                 {"fault", size->faults},
                 {"fate", size->fates},
                 {"operation", size->operations}};
    size_t left = 0;
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        left += parts[i].count > 0;
    }
    text[0] = '\0';
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        if (parts[i].count > 0) {
            left--;
            sim_append(text, text_size, "%" PRIu64 " %s%s%s", parts[i].count, parts[i].name,
                       SIM_PLURAL(parts[i].count),
                       left > 1    ? ", "
                       : left == 1 ? " and "
                                   : "");
        }
    }
}

/* "Shrunk from swarm.json, seed 3, --set a=b (5 nodes, 30 faults and 387 operations)", and where
 * the original has its own from. */
static void write_source(const struct shrink *s, char *text, size_t text_size)
{
    char was[160];
    size_words(&s->before, was, sizeof was);
    const char *file = s->original->file;
    (void)snprintf(text, text_size, "Shrunk from %.300s, seed %" PRIu64,
                   file[0] == '/' ? strrchr(file, '/') + 1 : file, s->original_seed);
    for (size_t i = 0; i < s->set_count && strlen(text) <= text_size / 2; i++) {
        sim_append(text, text_size, ", --set %.120s", s->sets[i]);
    }
    sim_append(text, text_size, " (%s)", was);
    if (s->original->source) {
        sim_append(text, text_size, "; %.600s", s->original->source);
    }
}

char *shrink_text(struct shrink *s, struct sim_plan *plan, const struct shrink_failure *failure)
{
    char title[SIM_DETAIL_MAX + sizeof(struct sim_check_name) + 2];
    char why[400];
    char source[2400];
    char is[160];
    struct shrink_size size;
    const char *problem;
    const struct sim_plan_check *target = shrink_target_of(s, plan);
    shrink_size(plan, failure, &size);
    size_words(&size, is, sizeof is);
    (void)snprintf(title, sizeof title, "%s: %s", s->target.check.text,
                   s->target.verdict == SIM_STUCK ? "stuck after the faults have healed"
                                                  : failure->detail);
    write_source(s, source, sizeof source);
    (void)snprintf(why, sizeof why, "%.200s This violation needs %s.",
                   sim_check_info(plan, target->group, target->check).summary, is);
    if (!shrink_expect(s, plan)) {
        return NULL;
    }
    const struct scenario_words words = {
        .title = title, .why = why, .source = source, .subject = target};
    return scenario_write(plan, &words, &problem);
}

/* ---- The scenario itself -------------------------------------------------------------------- */

/* Express a small scenario as simply as possible. These changes do not make the failure smaller,
 * and may use other seeds. */

/* ---- Faults --------------------------------------------------------------------------------- */

/* In the order of their times. */
static bool sort_faults(struct sim_plan *plan, uint64_t a, uint64_t b)
{
    bool changed = false;
    for (uint32_t i = 1; i < plan->fault_count; i++) {
        const struct sim_fault fault = plan->faults[i];
        uint32_t k = i;
        for (; k > 0 && plan->faults[k - 1].at_ns > fault.at_ns; k--) {
            plan->faults[k] = plan->faults[k - 1];
        }
        plan->faults[k] = fault;
        changed = changed || k != i;
    }
    return changed;
}

/* A link fault that lasts for the whole run becomes a property of the topology. */
static bool links_into_topology(struct sim_plan *plan, uint64_t a, uint64_t b)
{
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        const struct sim_fault f = plan->faults[i];
        if (f.kind != SIM_FAULT_LINK || f.at_ns || f.for_ns || f.every_ns || f.when.present ||
            f.tie.present || f.peers.count == 0 || shrink_moves(&f.targets) ||
            shrink_moves(&f.peers) || plan->link_count == SIM_LINK_RULES_MAX) {
            continue;
        }
        struct sim_link_rule *links =
            realloc(plan->links, (plan->link_count + 1) * sizeof *plan->links);
        if (!links) {
            return false;
        }
        plan->links = links;
        plan->links[plan->link_count++] = (struct sim_link_rule){
            .from = f.targets, .to = f.peers, .both_ways = !f.one_way, .change = f.link};
        shrink_remove(plan, SHRINK_FAULTS, i, 1);
        return true;
    }
    return false;
}

/* Round a share, if possible to 0 or 100 %. */
static bool round_loss(struct sim_plan *plan, uint64_t ppm, uint64_t unused)
{
    bool changed = false;
    for (uint32_t i = 0; i < plan->fault_count + plan->link_count; i++) {
        struct sim_link_change *change = i < plan->fault_count
                                             ? &plan->faults[i].link
                                             : &plan->links[i - plan->fault_count].change;
        if ((change->fields >> SIM_LINK_LOSS & 1) && change->knobs.loss_ppm % 10000 != 0) {
            change->knobs.loss_ppm = ppm;
            changed = true;
        }
    }
    return changed;
}

/* ---- Clients -------------------------------------------------------------------------------- */

/* Restore the default number of attempts. */
static bool standard_attempts(struct sim_plan *plan, uint64_t a, uint64_t b)
{
    bool changed = false;
    for (uint32_t i = 0; i < plan->workload_count; i++) {
        changed = changed || plan->workloads[i].attempts != 10;
        plan->workloads[i].attempts = 10;
    }
    return changed;
}

/* ---- Together ------------------------------------------------------------------------------- */

void shrink_tidy(struct shrink *s)
{
    static const uint32_t shares[] = {1000000, 500000, 100000, 50000, 20000, 10000};
    /* If the cluster must start, more loss is a new cause. */
    for (size_t i = 0; !s->starts && i < sizeof shares / sizeof *shares; i++) {
        shrink_change(s, round_loss, shares[i], 0);
    }
    while (shrink_change(s, links_into_topology, 0, 0)) {
    }
    shrink_change(s, sort_faults, 0, 0);
    const uint32_t luck = s->luck;
    s->luck = 0;
    shrink_change(s, standard_attempts, 0, 0);
    s->luck = luck;
}
