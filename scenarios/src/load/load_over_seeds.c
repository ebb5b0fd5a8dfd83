/* "expect_over_seeds": see over_seeds.h. */
#include "scenarios/src/load/load.h"
#include "scenarios/src/over_seeds.h"
#include "sim/base/heap.h"

#include <stdio.h>
#include <stdlib.h>

static const struct sim_metric_info share = {.unit = SIM_UNIT_PPM};

uint32_t over_seeds_unit(const struct sim_plan *plan, const struct over_seeds *o)
{
    if (o->kind != OVER_MEAN && o->kind != OVER_QUANTILE) {
        return SIM_UNIT_PPM;
    }
    const uint32_t unit = sim_measure_info(plan, &o->measure).unit;
    return o->kind == OVER_MEAN && unit == SIM_UNIT_COUNT ? SIM_UNIT_MILLI : unit;
}

/* "mean", "median", "max", "min", "p95", "p99.9" */
static bool parse_statistic(const char *text, struct over_seeds *o)
{
    static const struct {
        const char *name;
        uint32_t ppm;
    } names[] = {{"min", 0}, {"median", SIM_PPM / 2}, {"max", SIM_PPM}};
    char problem[UNITS_PROBLEM_MAX];
    char percent[16];
    uint64_t ppm;
    o->kind = OVER_QUANTILE;
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if (strcmp(text, names[i].name) == 0) {
            o->quantile_ppm = names[i].ppm;
            return true;
        }
    }
    if (strcmp(text, "mean") == 0) {
        o->kind = OVER_MEAN;
        return true;
    }
    (void)snprintf(percent, sizeof percent, "%s%%", text + 1);
    if (text[0] != 'p' || units_parse(percent, UNITS_SHARE, &ppm, problem) || ppm > SIM_PPM) {
        return false;
    }
    o->quantile_ppm = (uint32_t)ppm;
    return true;
}

static bool load_one_bound(struct load *l, const struct json_at *at,
                           const struct sim_metric_info *info, struct sim_bound *bound)
{
    char problem[UNITS_PROBLEM_MAX];
    if (!cJSON_IsString(at->json)) {
        return load_expected(l, at,
                             info == &share ? "a share of seeds such as \">= 99%\""
                                            : "a limit such as \"<= 10s\"");
    }
    const char *wrong = bound_parse(at->json->valuestring, info, bound, problem);
    return !wrong || load_error(l, at, "invalid limit: %s", wrong);
}

static bool load_of_measure(struct load *l, const struct json_at *at, struct over_seeds *o)
{
    struct sim_metric_info info = sim_measure_info(l->plan, &o->measure);
    char problem[UNITS_PROBLEM_MAX];
    if (parse_statistic(at->key, o)) {
        (void)snprintf(o->words, sizeof o->words, "%s of %s %s", at->key, o->name,
                       cJSON_IsString(at->json) ? at->json->valuestring : "");
        info.unit = over_seeds_unit(l->plan, o);
        return load_one_bound(l, at, &info, &o->bound);
    }
    o->kind = OVER_SHARE;
    const char *wrong = bound_parse(at->key, &info, &o->within, problem);
    if (wrong) {
        return load_error_key(
            l, at,
            "expected mean, median, min, max, a quantile such as p95, or a limit such "
            "as \"<= 10s\": %s",
            wrong);
    }
    (void)snprintf(o->words, sizeof o->words, "%s %s in %s of seeds", o->name, at->key,
                   cJSON_IsString(at->json) ? at->json->valuestring : "");
    return load_one_bound(l, at, &share, &o->bound);
}

static bool load_of_check(struct load *l, const struct json_at *at, struct over_seeds *o)
{
    o->kind = OVER_VERDICT;
    while (o->verdict < SIM_VERDICT_COUNT && strcmp(sim_verdict_name(o->verdict), at->key) != 0) {
        o->verdict++;
    }
    if (o->verdict == SIM_VERDICT_COUNT) {
        return load_error_key(l, at, "there is no verdict \"%.40s\"; expected holds, violated, ...",
                              at->key);
    }
    (void)snprintf(o->words, sizeof o->words, "%s %s in %s of seeds", o->name, at->key,
                   cJSON_IsString(at->json) ? at->json->valuestring : "");
    return load_one_bound(l, at, &share, &o->bound);
}

static bool is_watched(const struct sim_plan *plan, const char *name)
{
    for (uint32_t i = 0; i < plan->check_count; i++) {
        if (sim_check_is_called(plan, &plan->checks[i], name)) {
            return true;
        }
    }
    return false;
}

static void load_of_name(struct load *l, const struct json_at *at)
{
    struct scenario *s = l->scenario;
    struct over_seeds o = {.verdict = 0};
    const bool measure = sim_measure_find(l->plan, at->key, &o.measure);
    if (!measure && !is_watched(l->plan, at->key)) {
        load_error_key(l, at, "there is no measure or active check \"%.60s\"", at->key);
        return;
    }
    if (!cJSON_IsObject(at->json)) {
        load_expected(l, at, "an object such as {\"p95\": \"<= 10s\"}, or {\"holds\": \">= 99%\"}");
        return;
    }
    (void)snprintf(o.name, sizeof o.name, "%s", at->key);
    JSON_EACH (member, at) {
        struct over_seeds one = o;
        if (!(measure ? load_of_measure : load_of_check)(l, &member, &one)) {
            continue;
        }
        if (sim_heap_room(&s->over_seeds, s->over_seeds_count, sizeof one)) {
            s->over_seeds[s->over_seeds_count++] = one;
        } else {
            l->out_of_memory = true;
        }
    }
}

void load_over_seeds(struct load *l, const struct json_at *root)
{
    const struct json_at at = json_member(root, "expect_over_seeds");
    if (at.json && !cJSON_IsObject(at.json)) {
        load_expected(l, &at, "an object such as {\"write_outage_max\": {\"p95\": \"<= 10s\"}}");
        return;
    }
    JSON_EACH (member, &at) {
        load_of_name(l, &member);
    }
}
