/* The results of a lab: a table of medians with their intervals, and one of the differences to the
 * first cell, seed by seed. */
#include "cli/lab/table.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "reports/base/csv_cell.h"
#include "reports/base/sample.h"
#include "reports/story/result_json.h"
#include "sim/base/text.h"

struct sample lab_sample(const struct lab *lab, uint32_t cell, uint32_t measure, uint32_t base)
{
    int64_t *values = calloc(lab_seed_count(lab), sizeof *values);
    struct sample s = {0};
    if (values) {
        s = sample_of(values, lab_values(lab, cell, measure, base, values));
    }
    free(values);
    return s;
}

/* ---- Words ---------------------------------------------------------------------------------- */

/* The unit in which a sample is shown. */
struct scale {
    double one;
    const char *name;
    int decimals;
};

/* Cents, or as many decimals as three significant digits need. */
static int dollar_decimals(int64_t nano_dollars)
{
    int decimals = 2;
    for (; nano_dollars > 0 && nano_dollars < 1000000000 && decimals < 9; nano_dollars *= 10) {
        decimals++;
    }
    return decimals;
}

static struct scale scale_of(uint32_t unit, const struct sample *s)
{
    const int64_t high = s->high > -s->low ? s->high : -s->low;
    switch ((enum sim_unit)unit) {
    case SIM_UNIT_NS:
        return high >= 1000000000 ? (struct scale){1e9, " s", 2}
               : high >= 1000000  ? (struct scale){1e6, " ms", 1}
                                  : (struct scale){1e3, " us", 1};
    case SIM_UNIT_BYTES:
        return (struct scale){1e6, " MB", 2};
    case SIM_UNIT_NANO_DOLLARS:
        return (struct scale){1e9, " USD", dollar_decimals(high)};
    case SIM_UNIT_PPM:
        return (struct scale){1e4, " %", 2};
    case SIM_UNIT_MILLI:
        return (struct scale){1e3, "", 2};
    default:
        return (struct scale){1, "", 0};
    }
}

/* "4.14 s (3.90..4.43)", with signs if it is a difference. An interval of a single value is left
 * out. */
static void format_sample(uint32_t unit, const struct sample *s, bool sign, char *text,
                          size_t size_bytes)
{
    const struct scale scale = scale_of(unit, s);
    const int n = scale.decimals;
    char low[32], high[32];
    (void)snprintf(low, sizeof low, "%.*f", n, (double)s->low / scale.one);
    (void)snprintf(high, sizeof high, "%.*f", n, (double)s->high / scale.one);
    if (!sample_has_interval(s) || strcmp(low, high) == 0) {
        (void)snprintf(text, size_bytes,
                       s->count == 0 ? "-"
                       : sign        ? "%+.*f%s"
                                     : "%.*f%s",
                       n, (double)s->median / scale.one, scale.name);
        return;
    }
    const char *format = sign ? "%+.*f%s (%+.*f..%+.*f)" : "%.*f%s (%.*f..%.*f)";
    (void)snprintf(text, size_bytes, format, n, (double)s->median / scale.one, scale.name, n,
                   (double)s->low / scale.one, n, (double)s->high / scale.one);
}

static void print_medians(const struct lab *lab, void *stream)
{
    struct table t;
    if (!table_init(&t, lab, lab->axis_count, lab->measure_count + 1)) {
        return;
    }
    table_set(&t, 0, lab->axis_count, "met");
    for (uint32_t cell = 0; cell < lab->cell_count; cell++) {
        const struct lab_cell *c = &lab->cells[cell];
        if (c->gaps.inconclusive && !c->unmet) {
            table_set(&t, cell + 1, lab->axis_count, "not tested");
        } else if (lab->over_seeds) {
            table_set(&t, cell + 1, lab->axis_count, "%s", c->unmet ? "no" : "yes");
        } else {
            table_set(&t, cell + 1, lab->axis_count, "%" PRIu64 "/%" PRIu64, c->met, c->done);
        }
    }
    for (uint32_t m = 0; m < lab->measure_count; m++) {
        const uint32_t column = lab->axis_count + 1 + m;
        table_set(&t, 0, column, "%s", lab->measures[m]);
        for (uint32_t cell = 0; cell < lab->cell_count; cell++) {
            const struct sample s = lab_sample(lab, cell, m, cell);
            if (lab->cells[cell].done > 0) {
                format_sample(lab->units[m], &s, false, table_at(&t, cell + 1, column),
                              sizeof *t.texts);
            }
        }
    }
    table_finish(&t, stream);
}

/* A star where the whole interval is on one side of 0. */
static void print_differences(const struct lab *lab, void *stream)
{
    struct table t;
    if (lab->cell_count < 2 || !table_init(&t, lab, lab->axis_count, lab->measure_count)) {
        return;
    }
    for (uint32_t m = 0; m < lab->measure_count; m++) {
        const uint32_t column = lab->axis_count + m;
        table_set(&t, 0, column, "%s", lab->measures[m]);
        for (uint32_t cell = 1; cell < lab->cell_count && lab->cells[cell].done > 0; cell++) {
            char *text = table_at(&t, cell + 1, column);
            const struct sample s = lab_sample(lab, cell, m, 0);
            format_sample(lab->units[m], &s, true, text, sizeof *t.texts);
            sim_append(text, TABLE_TEXT_MAX, "%s",
                       sample_has_interval(&s) && (s.low > 0 || s.high < 0) ? " *" : "");
        }
    }
    fprintf(stream, "\nDifference from the first row, for the same seeds; * marks an interval that "
                    "excludes 0\n");
    table_finish(&t, stream);
}

/* Findings, and unmet demands on all seeds together, cell by cell. */
static void print_unmet(const struct lab *lab, void *stream)
{
    for (uint32_t cell = 0; cell < lab->cell_count; cell++) {
        const struct lab_cell *c = &lab->cells[cell];
        if (!c->unmet && !c->findings) {
            continue;
        }
        fputs(lab->axis_count > 0 ? "\nWith" : "\nFindings", stream);
        for (uint32_t i = 0; i < lab->axis_count; i++) {
            fprintf(stream, "%s %s=%s", i ? "," : "", table_axis_name(lab, i),
                    lab_value(lab, cell, i));
        }
        fprintf(stream, "\n%s%s", c->findings ? c->findings : "", c->unmet ? c->unmet : "");
    }
}

/* The seeds without a value are often the worst, so a median without them must say so. */
static void print_unmeasured(const struct lab *lab, void *stream)
{
    for (uint32_t cell = 0; cell < lab->cell_count; cell++) {
        for (uint32_t m = 0; m < lab->measure_count; m++) {
            const size_t count = lab_sample(lab, cell, m, cell).count;
            if (count > 0 && count < lab->cells[cell].done) {
                fprintf(stream,
                        "Row %" PRIu32 ": %s has a value in only %zu of %" PRIu64 " seeds.\n",
                        cell + 1, lab->measures[m], count, lab->cells[cell].done);
            }
        }
    }
}

/* Do two cells have the same runs and the same values? */
static bool same_runs(const struct lab *lab, uint32_t cell, uint32_t other)
{
    bool same = lab->cells[cell].hash == lab->cells[other].hash;
    for (uint32_t m = 0; same && m < lab->measure_count; m++) {
        same = lab_sample(lab, cell, m, other).mean == 0;
    }
    return same;
}

/* Equal rows would otherwise suggest that the setting makes no difference in the real system. */
static void print_idle_axes(const struct lab *lab, void *stream)
{
    uint32_t stride = lab->cell_count;
    for (uint32_t axis = 0; axis < lab->axis_count && !lab->interrupted; axis++) {
        const uint32_t count = (uint32_t)cJSON_GetArraySize(lab_axis(lab, axis));
        stride /= count;
        bool idle = count > 1;
        for (uint32_t cell = 0; idle && cell < lab->cell_count; cell++) {
            idle = cell / stride % count == 0 || same_runs(lab, cell, cell - stride);
        }
        if (idle) {
            fprintf(stream,
                    "All values of %s gave identical runs.\nEither the scenario never exercises "
                    "this setting, another one overrides it, or the model ignores it.\n",
                    table_axis_name(lab, axis));
        }
    }
}

/* A lab without axes is about the spread, and an interval of the median hides rare results. */
static void print_extremes(const struct lab *lab, void *stream)
{
    int64_t *values = lab->axis_count == 0 ? calloc(lab_seed_count(lab), sizeof *values) : NULL;
    for (uint32_t m = 0; values && m < lab->measure_count; m++) {
        const size_t count = lab_values(lab, 0, m, 0, values);
        int64_t min = INT64_MAX, max = 0;
        for (size_t i = 0; i < count; i++) {
            min = values[i] < min ? values[i] : min;
            max = values[i] > max ? values[i] : max;
        }
        char low[32], high[32];
        if (count > 0) {
            fprintf(stream, "%s%s: min %s, max %s\n", m == 0 ? "\n" : "", lab->measures[m],
                    sim_measure_text((uint64_t)min, lab->units[m], low),
                    sim_measure_text((uint64_t)max, lab->units[m], high));
        }
    }
    free(values);
}

static void measures_text(const struct lab *lab, void *stream)
{
    fprintf(stream, "medians %s; the column `met` shows %s\n\n",
            lab_seed_count(lab) >= SAMPLE_INTERVAL_MIN ? "with 95 % confidence intervals"
                                                       : "(confidence intervals need 6 seeds)",
            lab->over_seeds ? "whether the row meets `expect_over_seeds`"
                            : "how many seeds meet the scenario's `expect`");
    print_medians(lab, stream);
    print_extremes(lab, stream);
    print_unmeasured(lab, stream);
    print_idle_axes(lab, stream);
    print_differences(lab, stream);
}

static const struct {
    void (*text)(const struct lab *lab, void *stream);
    void (*json)(const struct lab *lab, uint32_t cell, cJSON *object); /* NULL: adds nothing. */
} reports[] = {
    [SCENARIO_MEASURES] = {measures_text},
    [SCENARIO_LADDER] = {ladder_text, ladder_json},
    [SCENARIO_PACELC] = {pacelc_text, pacelc_json},
    [SCENARIO_VIOLATIONS] = {violations_text, violations_json},
};

void lab_report_text(const struct lab *lab, uint64_t wall_ns, void *stream)
{
    fprintf(stream, "%s, seeds %" PRIu64 "..%" PRIu64 ": ", lab->file, lab->first_seed,
            lab->last_seed);
    reports[lab->report].text(lab, stream);
    print_unmet(lab, stream);
    if (lab->interrupted) {
        fprintf(stream,
                "\nStopped: only %" PRIu64 " of %" PRIu64
                " runs finished in %.2f s. The results cover only these.\n",
                lab->done, lab->cell_count * lab_seed_count(lab), (double)wall_ns / 1e9);
        return;
    }
    fprintf(stream, "\n%" PRIu32 " cell%s, %" PRIu64 " run%s in %.2f s\n", lab->cell_count,
            lab->cell_count == 1 ? "" : "s", lab->done, lab->done == 1 ? "" : "s",
            (double)wall_ns / 1e9);
}

/* ---- For programs --------------------------------------------------------------------------- */

static void put_csv_number(bool known, int64_t value, void *stream)
{
    fprintf(stream, known ? ",%" PRId64 : ",", value);
}

static void put_csv_median(const struct sample *s, void *stream)
{
    put_csv_number(s->count > 0, s->median, stream);
    put_csv_number(sample_has_interval(s), s->low, stream);
    put_csv_number(sample_has_interval(s), s->high, stream);
}

/* A row for each cell and measure, in the unit that the measure's name ends with. */
void lab_report_csv(const struct lab *lab, void *stream)
{
    for (uint32_t i = 0; i < lab->axis_count; i++) {
        csv_put_cell(lab_axis(lab, i)->string, true, stream);
        fputc(',', stream);
    }
    fputs("measure,seeds,median,low,high,mean,difference,difference_low,difference_high\n", stream);
    for (uint32_t cell = 0; cell < lab->cell_count; cell++) {
        for (uint32_t m = 0; m < lab->measure_count && lab->cells[cell].done > 0; m++) {
            const struct sample s = lab_sample(lab, cell, m, cell);
            const struct sample d = cell ? lab_sample(lab, cell, m, 0) : (struct sample){0};
            for (uint32_t i = 0; i < lab->axis_count; i++) {
                csv_put_cell(lab_value(lab, cell, i), true, stream);
                fputc(',', stream);
            }
            fprintf(stream, "%s,%zu", lab->names[m].text, s.count);
            put_csv_median(&s, stream);
            fprintf(stream, s.count > 0 ? ",%.3f" : ",", s.mean);
            put_csv_median(&d, stream);
            fputc('\n', stream);
        }
    }
}

static void add_number(cJSON *object, const char *name, bool known, int64_t value)
{
    char digits[24];
    (void)snprintf(digits, sizeof digits, "%" PRId64, value);
    (void)cJSON_AddRawToObject(object, name, known ? digits : "null");
}

static void add_sample(cJSON *object, const struct sample *s)
{
    result_json_u64(object, "seeds", s->count);
    add_number(object, "median", s->count > 0, s->median);
    add_number(object, "low", sample_has_interval(s), s->low);
    add_number(object, "high", sample_has_interval(s), s->high);
    (void)cJSON_AddItemToObject(object, "mean",
                                s->count > 0 ? cJSON_CreateNumber(s->mean) : cJSON_CreateNull());
}

static cJSON *cell_json(const struct lab *lab, uint32_t cell)
{
    cJSON *object = cJSON_CreateObject();
    cJSON *settings = cJSON_AddObjectToObject(object, "settings");
    for (uint32_t i = 0; i < lab->axis_count; i++) {
        cJSON *value = cJSON_ParseWithOpts(lab_value(lab, cell, i), NULL, true);
        value = value ? value : cJSON_CreateString(lab_value(lab, cell, i));
        (void)cJSON_AddItemToObject(settings, lab_axis(lab, i)->string, value);
    }
    result_json_u64(object, "seeds", lab->cells[cell].done);
    result_json_u64(object, "met", lab->cells[cell].met);
    result_json_u64(object, "limited_seeds", lab->cells[cell].limited);
    result_json_text(object, "limit_detail", lab->cells[cell].limit_detail);
    result_json_hash(object, "hash", lab->cells[cell].hash);
    (void)cJSON_AddBoolToObject(object, "over_seeds_met", !lab->cells[cell].unmet);
    gaps_json(&lab->cells[cell].gaps, object);
    cJSON *measures = cJSON_AddObjectToObject(object, "measures");
    for (uint32_t m = 0; m < lab->measure_count; m++) {
        const struct sample s = lab_sample(lab, cell, m, cell);
        cJSON *measure = cJSON_AddObjectToObject(measures, lab->names[m].text);
        add_sample(measure, &s);
        if (cell > 0) {
            const struct sample d = lab_sample(lab, cell, m, 0);
            add_sample(cJSON_AddObjectToObject(measure, "difference"), &d);
        }
    }
    if (reports[lab->report].json) {
        reports[lab->report].json(lab, cell, object);
    }
    return object;
}

bool lab_report_json(const struct lab *lab, uint64_t wall_ns)
{
    cJSON *object = cJSON_CreateObject();
    (void)cJSON_AddStringToObject(object, "scenario", lab->file);
    result_json_seed(object, "first_seed", lab->first_seed);
    result_json_seed(object, "last_seed", lab->last_seed);
    (void)cJSON_AddBoolToObject(object, "stopped", lab->interrupted);
    cJSON *cells = cJSON_AddArrayToObject(object, "cells");
    for (uint32_t cell = 0; cell < lab->cell_count && lab->cells[cell].done > 0; cell++) {
        (void)cJSON_AddItemToArray(cells, cell_json(lab, cell));
    }
    result_json_u64(object, "wall_ns", wall_ns);
    return result_json_print(object);
}
