#include "scenarios/commands/tally.h"

#include <stdio.h>
#include <stdlib.h>

#include "reports/sample.h"

struct tally {
    const struct scenario *scenario;
    uint64_t seeds; /* Room. */
    size_t count;
    int64_t *values; /* By demand and seed. For a share: 1 if the seed meets it, else 0. */
};

struct tally *tally_new(const struct scenario *scenario, uint64_t seeds)
{
    struct tally *t = calloc(1, sizeof *t);
    int64_t *values = calloc(scenario->over_seeds_count * seeds + 1, sizeof *values);
    if (!t || !values) {
        free(t);
        free(values);
        return NULL;
    }
    *t = (struct tally){.scenario = scenario, .seeds = seeds, .values = values};
    return t;
}

void tally_free(struct tally *tally)
{
    if (tally) {
        free(tally->values);
        free(tally);
    }
}

/* Has every check of this name the verdict? */
static bool has_verdict(const struct sim_plan *plan, const struct over_seeds *o,
                        const struct sweep_outcome *outcome)
{
    bool has = true;
    for (uint32_t i = 0; i < plan->check_count; i++) {
        has = has && (outcome->verdicts[i].verdict == o->verdict ||
                      !sim_check_is_called(plan, &plan->checks[i], o->name));
    }
    return has;
}

void tally_add(struct tally *tally, const struct sweep_outcome *outcome)
{
    const struct sim_plan *plan = &tally->scenario->plan;
    if (outcome->impossible || outcome->signal) {
        return;
    }
    const uint64_t *measured = sweep_measures(plan, outcome);
    for (uint32_t i = 0; i < tally->scenario->over_seeds_count; i++) {
        const struct over_seeds *o = &tally->scenario->over_seeds[i];
        int64_t *value = &tally->values[i * tally->seeds + tally->count];
        if (o->kind == OVER_VERDICT) {
            *value = has_verdict(plan, o, outcome);
            continue;
        }
        const uint64_t is = measured[sim_measure_number(plan, &o->measure)];
        *value = o->kind == OVER_SHARE ? is != SIM_UNMEASURED && sim_bound_holds(&o->within, is)
                                       : (int64_t)is;
    }
    tally->count++;
}

/* The mean times `scale`, rounded away from the bound: "at most 0" must fail for any value above.
 */
static uint64_t mean_of(const int64_t *values, size_t count, uint64_t scale,
                        const struct sim_bound *bound)
{
    __extension__ unsigned __int128 sum = 0;
    for (size_t i = 0; i < count; i++) {
        sum += (uint64_t)values[i];
    }
    const uint64_t mean = (uint64_t)(sum * scale / count);
    const uint64_t limit = bound->relation == SIM_BETWEEN ? bound->high : bound->value;
    return mean + (mean == limit && sum * scale % count != 0);
}

struct tally_verdict tally_judge(struct tally *tally, uint32_t i)
{
    const struct sim_plan *plan = &tally->scenario->plan;
    const struct over_seeds *o = &tally->scenario->over_seeds[i];
    int64_t *values = &tally->values[i * tally->seeds];
    struct tally_verdict verdict = {.is = "no seed has an outcome"};
    size_t unmeasured = 0;
    for (size_t k = 0; k < tally->count; k++) {
        unmeasured += (uint64_t)values[k] == SIM_UNMEASURED;
    }
    if (unmeasured > 0) {
        (void)snprintf(verdict.is, sizeof verdict.is, "unmeasured in %zu seeds", unmeasured);
    }
    if (tally->count == 0 || unmeasured > 0) {
        return verdict;
    }
    const uint32_t unit = over_seeds_unit(plan, o);
    const uint64_t scale = o->kind != OVER_MEAN                               ? SIM_PPM
                           : unit != sim_measure_info(plan, &o->measure).unit ? 1000
                                                                              : 1;
    (void)sample_of(values, tally->count); /* Sorts them. */
    const uint64_t is = o->kind == OVER_QUANTILE
                            ? (uint64_t)sample_quantile(values, tally->count, o->quantile_ppm)
                            : mean_of(values, tally->count, scale, &o->bound);
    verdict.met = sim_bound_holds(&o->bound, is);
    sim_measure_text(is, unit, verdict.is);
    return verdict;
}
