#include "cli/sweep/tally.h"

#include <stdio.h>
#include <stdlib.h>

#include "reports/base/sample.h"

struct tally {
    const struct scenario *scenario;
    uint64_t seeds; /* Room. */
    size_t count;
    int64_t values[]; /* By demand and seed. For a share: 1 if the seed meets it, else 0. */
};

struct tally *tally_new(const struct scenario *scenario, uint64_t seeds)
{
    struct tally *t = calloc(1, sizeof *t + scenario->over_seeds_count * seeds * sizeof *t->values);
    if (t) {
        *t = (struct tally){.scenario = scenario, .seeds = seeds};
    }
    return t;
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
    const bool ended = !outcome->impossible && !outcome->signal;
    const uint64_t *measured = sweep_measures(plan, outcome);
    for (uint32_t i = 0; i < tally->scenario->over_seeds_count; i++) {
        const struct over_seeds *o = &tally->scenario->over_seeds[i];
        int64_t *value = &tally->values[i * tally->seeds + tally->count];
        if (o->kind == OVER_VERDICT) {
            *value = ended && has_verdict(plan, o, outcome);
            continue;
        }
        const uint64_t is =
            ended ? measured[sim_measure_number(plan, &o->measure)] : SIM_UNMEASURED;
        *value = o->kind == OVER_SHARE ? is != SIM_UNMEASURED && sim_bound_holds(&o->within, is)
                                       : (int64_t)is;
    }
    tally->count++;
}

/* The number in the only column for a seed and a name; `otherwise` if there is none. */
static uint64_t look_up(sqlite3_stmt *query, int64_t seed, const char *name, uint64_t otherwise)
{
    sqlite3_bind_int64(query, 1, seed);
    sqlite3_bind_text(query, 2, name, -1, SQLITE_TRANSIENT);
    const bool found =
        sqlite3_step(query) == SQLITE_ROW && sqlite3_column_type(query, 0) != SQLITE_NULL;
    const uint64_t number = found ? (uint64_t)sqlite3_column_int64(query, 0) : otherwise;
    sqlite3_reset(query);
    return number;
}

/* Fill in what the demands need. Names find it, because another release numbers it differently. */
static void read_outcome(const struct scenario *scenario, sqlite3_stmt *measure,
                         sqlite3_stmt *verdict, int64_t seed, struct sweep_outcome *outcome)
{
    const struct sim_plan *plan = &scenario->plan;
    for (uint32_t i = 0; i < scenario->over_seeds_count; i++) {
        const struct over_seeds *o = &scenario->over_seeds[i];
        if (o->kind != OVER_VERDICT) {
            const size_t number = sim_measure_number(plan, &o->measure);
            const struct sim_measure stored = sim_measure_at(plan, number);
            sweep_measures(plan, outcome)[number] =
                look_up(measure, seed, sim_measure_name(plan, &stored, true).text, SIM_UNMEASURED);
        }
        for (uint32_t k = 0; o->kind == OVER_VERDICT && k < plan->check_count; k++) {
            const struct sim_plan_check *c = &plan->checks[k];
            if (sim_check_is_called(plan, c, o->name)) {
                outcome->verdicts[k].verdict = (uint32_t)look_up(
                    verdict, seed, sim_check_name(plan, c->group, c->check).text, SIM_NOBODY);
            }
        }
    }
}

bool tally_add_recorded(struct tally *tally, struct reading *reading)
{
    struct sweep_outcome *outcome = calloc(1, sweep_outcome_bytes(&tally->scenario->plan));
    sqlite3_stmt *rows = reading_query(
        reading, "select seed, vector is null from run left join measured using (seed)");
    sqlite3_stmt *measure =
        reading_query(reading, "select json_extract(vector, '$[' || id || ']') from measured, name "
                               "where seed = ?1 and what = 'metric' and owner = 0 and text = ?2");
    sqlite3_stmt *verdict = reading_query(
        reading, "select verdict_id from verdict cross join name on what = 'check' and owner = 0 "
                 "and id = check_id where seed = ?1 and text = ?2");
    int step = SQLITE_ERROR;
    while (outcome && rows && measure && verdict && (step = sqlite3_step(rows)) == SQLITE_ROW &&
           tally->count < tally->seeds) {
        read_outcome(tally->scenario, measure, verdict, sqlite3_column_int64(rows, 0), outcome);
        outcome->impossible = sqlite3_column_int(rows, 1);
        tally_add(tally, outcome);
    }
    sqlite3_finalize(verdict);
    sqlite3_finalize(measure);
    sqlite3_finalize(rows);
    free(outcome);
    return step == SQLITE_DONE;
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

cJSON *tally_json(const char *expected, const struct tally_verdict *verdict)
{
    cJSON *row = cJSON_CreateObject();
    (void)cJSON_AddStringToObject(row, "expected", expected);
    (void)cJSON_AddStringToObject(row, "is", verdict->is);
    (void)cJSON_AddBoolToObject(row, "met", verdict->met);
    return row;
}
