/* The model's figures and errors beside Kafka's, as a table or as JSON. */
#include <inttypes.h>
#include <stdlib.h>

#include "cli/common/command.h"
#include "cli/kafka/verify/verify.h"
#include "nodes/kafka/config/review.h"
#include "reports/base/printer.h"
#include "reports/story/result_json.h"
#include "sim/base/sort.h"
#include "sim/base/text.h"

struct sample {        /* The runs that have measured a figure. */
    uint64_t *by_seed; /* With SIM_UNMEASURED for the others. */
    uint64_t *sorted;
    size_t runs, count;
    uint64_t median;
};

struct comparison {
    const struct verify *v;
    const struct verify_runs *model, *real;
    cJSON *rows; /* NULL: print the table. */
    uint32_t compared, differing;
    struct gaps gaps;
    bool within_spread; /* Of the model's seeds, for some figure that differs. */
};

bool verify_agrees(bool is_time, uint64_t model, const uint64_t *real, size_t count)
{
    if (is_time) { /* Within 20 % or 1 s of the range. */
        const uint64_t low = real[0], high = real[count - 1];
        return model + sim_max(low / 5, SIM_S) >= low && model <= high + sim_max(high / 5, SIM_S);
    }
    /* Within a factor of 2 of the middle half, where none is never half of some. */
    return model >= real[count / 4] / 2 && (model > 0 || real[count / 4] == 0) &&
           model <= 2 * real[count - 1 - count / 4];
}

static struct sample sample_of(const struct verify_runs *runs, uint32_t group, uint32_t figure)
{
    struct sample s = {cluster_alloc(runs->count, sizeof *s.by_seed),
                       cluster_alloc(runs->count, sizeof *s.sorted), runs->count, 0,
                       SIM_UNMEASURED};
    for (size_t i = 0; i < runs->count; i++) {
        s.by_seed[i] = s.sorted[i] = runs->runs[i].figures[group][figure];
        s.count += s.by_seed[i] != SIM_UNMEASURED;
    }
    qsort(s.sorted, runs->count, sizeof *s.sorted, sim_compare_words);
    if (s.count > 0) {
        s.median = (s.sorted[(s.count - 1) / 2] + s.sorted[s.count / 2]) / 2;
    }
    return s;
}

static const char *value_text(uint64_t value, bool is_time, char text[32])
{
    if (is_time) {
        (void)snprintf(text, 32, "%.2f", (double)value / 1e9);
    } else {
        (void)snprintf(text, 32, "%" PRIu64, value);
    }
    return text;
}

static void print_sample(const struct sample *s, bool is_time)
{
    char text[128] = "unmeasured", median[32], low[32], high[32];
    if (s->count > 0) {
        (void)snprintf(text, sizeof text, "%s%s", value_text(s->median, is_time, median),
                       is_time ? " s" : "");
        if (strcmp(value_text(s->sorted[0], is_time, low),
                   value_text(s->sorted[s->count - 1], is_time, high)) != 0) {
            SIM_APPEND(text, " (%s..%s)", low, high);
        }
    }
    printf("  %-24s", text);
}

static void add_sample(cJSON *row, const char *name, const struct sample *s)
{
    cJSON *object = cJSON_AddObjectToObject(row, name);
    result_json_known(object, "median", s->count > 0, s->median);
    cJSON *values = cJSON_AddArrayToObject(object, "values");
    for (size_t i = 0; i < s->runs; i++) {
        (void)cJSON_AddItemToArray(values, s->by_seed[i] == SIM_UNMEASURED
                                               ? cJSON_CreateNull()
                                               : cJSON_CreateNumber((double)s->by_seed[i]));
    }
}

static void print_verdict(struct comparison *c, bool agrees)
{
    c->compared++;
    c->differing += !agrees;
    if (!c->rows) {
        printf("  %s%s%s\n", agrees ? "" : COLOUR_RED, agrees ? "agrees" : "DIFFERS",
               agrees ? "" : COLOUR_OFF);
    }
}

/* Loss must be usual on both sides or on neither, and the model must show any that Kafka has. */
static bool agree_on_loss(const struct sample *model, const struct sample *real)
{
    return (model->sorted[model->count / 2] > 0) == (real->sorted[real->count / 2] > 0) &&
           (model->sorted[model->count - 1] > 0 || real->sorted[real->count - 1] == 0);
}

/* A failover is undefined for a leader that still runs, so the model alone may lack one. */
static void compare_figure(struct comparison *c, uint32_t group, uint32_t figure)
{
    const struct verify_figure_info *info = &verify_figures[figure];
    struct sample model = sample_of(c->model, group, figure),
                  real = sample_of(c->real, group, figure);
    if (real.count > 0 && (model.count > 0 || info->role != VERIFY_BROKER)) {
        const bool agrees = model.count > 0 &&
                            verify_agrees(info->is_time, model.median, real.sorted, real.count) &&
                            ((figure != VERIFY_ACKED_LOST && figure != VERIFY_SENT_LOST) ||
                             agree_on_loss(&model, &real));
        char name[2 * SIM_NAME_MAX];
        (void)snprintf(name, sizeof name, "%s.%s", c->v->plan->groups[group].name, info->name);
        c->within_spread |= !agrees && model.count > 0 && real.median >= model.sorted[0] &&
                            real.median <= model.sorted[model.count - 1];
        if (c->rows) {
            cJSON *row = result_json_row(c->rows);
            result_json_text(row, "name", name);
            result_json_text(row, "unit", info->is_time ? "ns" : "count");
            add_sample(row, "model", &model);
            add_sample(row, "kafka", &real);
            (void)cJSON_AddBoolToObject(row, "agrees", agrees);
        } else {
            printf("  %-34s", name);
            print_sample(&model, info->is_time);
            print_sample(&real, info->is_time);
        }
        print_verdict(c, agrees);
    }
    free(model.by_seed);
    free(model.sorted);
    free(real.by_seed);
    free(real.sorted);
}

static size_t runs_with(const struct verify_runs *runs, const char *error)
{
    size_t count = 0;
    for (size_t i = 0; i < runs->count; i++) {
        for (uint32_t e = 0; e < runs->runs[i].error_count; e++) {
            count += strcmp(runs->runs[i].errors[e], error) == 0;
        }
    }
    return count;
}

static int by_name(const void *a, const void *b)
{
    return strcmp(a, b);
}

/* An error agrees if most runs of both sides have it, or of neither. */
static void compare_errors(struct comparison *c)
{
    struct verify_run all = {0};
    for (size_t i = 0; i < c->model->count + c->real->count; i++) {
        const struct verify_run *run =
            i < c->model->count ? &c->model->runs[i] : &c->real->runs[i - c->model->count];
        for (uint32_t e = 0; e < run->error_count; e++) {
            verify_note_error(&all, run->errors[e]);
        }
    }
    qsort(all.errors, all.error_count, sizeof *all.errors, by_name);
    for (uint32_t e = 0; e < all.error_count; e++) {
        const size_t model = runs_with(c->model, all.errors[e]);
        const size_t real = runs_with(c->real, all.errors[e]);
        const bool agrees = (2 * model > c->model->count) == (2 * real > c->real->count);
        c->within_spread |= !agrees && model > 0 && model < c->model->count;
        if (c->rows) {
            cJSON *row = result_json_row(c->rows);
            result_json_text(row, "name", all.errors[e]);
            result_json_u64(row, "model_runs", model);
            result_json_u64(row, "kafka_runs", real);
            (void)cJSON_AddBoolToObject(row, "agrees", agrees);
        } else {
            char texts[2][64];
            (void)snprintf(texts[0], sizeof texts[0], "in %zu of %zu", model, c->model->count);
            (void)snprintf(texts[1], sizeof texts[1], "in %zu of %zu", real, c->real->count);
            printf("  %-34s  %-24s  %-24s", all.errors[e], texts[0], texts[1]);
        }
        print_verdict(c, agrees);
    }
}

static bool ever_has(const struct verify_runs *runs, uint32_t group, uint32_t figure,
                     uint64_t least)
{
    bool found = false;
    for (size_t i = 0; i < runs->count; i++) {
        const uint64_t value = runs->runs[i].figures[group][figure];
        found |= value != SIM_UNMEASURED && value >= least;
    }
    return found;
}

/* Has every run a gap that differs from this one at most in its cause? */
static bool all_have(const struct verify_runs *runs, const char *text)
{
    const char *cause = strstr(text, ", because");
    const size_t length = cause ? (size_t)(cause - text) : strlen(text);
    bool found = true;
    for (const struct verify_run *run = runs->runs; found && run < runs->runs + runs->count;
         run++) {
        found = false;
        for (uint32_t i = 0; i < run->gaps.count; i++) {
            found |= strncmp(run->gaps.items[i].text, text, length) == 0;
        }
    }
    return found;
}

/* As in a sweep, a fault counts if it took effect in some run. */
static void find_side_gaps(struct comparison *c, const struct verify_runs *runs, const char *side)
{
    const struct sim_plan *plan = c->v->plan;
    for (const struct verify_run *run = runs->runs; run < runs->runs + runs->count; run++) {
        for (const struct gap *g = run->gaps.items; g < run->gaps.items + run->gaps.count; g++) {
            if (g->kind != GAP_NO_EFFECT || (run == runs->runs && all_have(runs, g->text))) {
                gaps_add(&c->gaps, g->kind, "%s, %s", side, g->text);
            }
        }
    }
    for (uint32_t g = 0; g < plan->group_count; g++) {
        const enum verify_role role = verify_role(sim_group_node(plan, g));
        const bool works =
            kafka_value(sim_group_node(plan, g), "acks") == 0
                ? ever_has(runs, g, VERIFY_SENT_LOST, 0)
                : ever_has(runs, g, role == VERIFY_PRODUCER ? VERIFY_ACKED : VERIFY_PROCESSED, 1);
        if (role >= VERIFY_PRODUCER && !works) {
            gaps_add(&c->gaps, GAP_NOTHING_TESTED, "%s, the clients \"%s\" %s no record", side,
                     plan->groups[g].name, role == VERIFY_PRODUCER ? "wrote" : "read");
        }
    }
}

/* Two sides on which nothing happened agree in every row. */
static void find_gaps(struct comparison *c)
{
    const struct sim_plan *plan = c->v->plan;
    bool has_producers = false;
    find_side_gaps(c, c->real, "on Kafka");
    find_side_gaps(c, c->model, "in the model");
    for (uint32_t g = 0; g < plan->group_count; g++) {
        has_producers |= verify_role(sim_group_node(plan, g)) == VERIFY_PRODUCER;
        for (uint32_t i = VERIFY_ACK_GAP; i < VERIFY_FIGURES; i++) {
            if (ever_has(c->model, g, i, 1) && !ever_has(c->real, g, i, 0)) {
                gaps_add(&c->gaps, GAP_NOTHING_TESTED, "%s.%s, because only the model measured it",
                         plan->groups[g].name, verify_figures[i].name);
            }
        }
    }
    if (!has_producers) {
        gaps_add(&c->gaps, GAP_NOTHING_TESTED, "writes, because the scenario has no producer");
    }
}

static void print_head(const struct comparison *c, const struct scenario *scenario)
{
    char model[64], real[160];
    printf("%s%s%s\n%s, on Kafka %s%s%s\n", COLOUR_BOLD, scenario->title, COLOUR_OFF,
           scenario->file, c->v->version, c->v->librdkafka[0] ? " with librdkafka " : "",
           c->v->librdkafka);
    gaps_print(&c->gaps, stdout);
    if (scenario->without_effect) {
        printf("Neither gets the settings that the model lacks: %s\n", scenario->without_effect);
    }
    (void)snprintf(model, sizeof model, "model, %zu seeds", c->model->count);
    (void)snprintf(real, sizeof real, "Kafka, %zu seed%s", c->real->count,
                   SIM_PLURAL(c->real->count));
    printf("\n  %-34s  %-24s  %s\n", "median (range)", model, real);
}

/* What lets `run` and `lab` repeat the model's side. */
static void print_situation(const struct verify_runs *real)
{
    const struct option_list *sets = &real->runs[0].situation;
    printf("To see the model in the situation of Kafka's seed %" PRIu64 ", give `run` these:\n",
           real->first_seed);
    for (size_t i = 0; i < sets->count; i++) {
        printf("  --set '%s'%s\n", sets->items[i], i + 1 < sets->count ? " \\" : "");
    }
}

static void print_conclusion(const struct comparison *c)
{
    if (c->differing == 0 && c->gaps.count > 0) {
        printf("\n%sNo row differs, but that is no agreement: see above what was not tested.%s\n",
               COLOUR_RED, COLOUR_OFF);
        return;
    }
    if (c->differing == 0) {
        printf("\n%sThe model agrees with Kafka in all %u rows.%s\n", COLOUR_BOLD, c->compared,
               COLOUR_OFF);
        return;
    }
    printf("\n%sThe model differs from Kafka in %u of %u rows.%s\n", COLOUR_RED, c->differing,
           c->compared, COLOUR_OFF);
    if (c->within_spread && c->real->count < 5) {
        printf("Some seeds of the model do as Kafka did, so chance may be the cause. Try --seeds "
               "1..5.\n");
    }
    print_situation(c->real);
}

int verify_report(const struct verify *v, const struct scenario *scenario,
                  const struct verify_runs *model, const struct verify_runs *real, bool json)
{
    cJSON *object = json ? cJSON_CreateObject() : NULL;
    struct comparison c = {v, model, real, .gaps = v->gaps};
    find_gaps(&c);
    if (json) {
        gaps_json(&c.gaps, object);
        result_json_text(object, "scenario", scenario->file);
        result_json_text(object, "kafka", v->version);
        result_json_text(object, "librdkafka", v->librdkafka);
        result_json_text(object, "without_effect", scenario->without_effect);
        result_json_seed(object, "first_seed", real->first_seed);
        result_json_u64(object, "model_runs", model->count);
        result_json_u64(object, "kafka_runs", real->count);
        cJSON *situations = cJSON_AddArrayToObject(object, "situations");
        for (size_t i = 0; i < real->count; i++) {
            const struct option_list *sets = &real->runs[i].situation;
            (void)cJSON_AddItemToArray(situations,
                                       cJSON_CreateStringArray(sets->items, (int)sets->count));
        }
        c.rows = cJSON_AddArrayToObject(object, "figures");
    } else {
        print_head(&c, scenario);
    }
    for (uint32_t g = 0; g < v->plan->group_count; g++) {
        for (uint32_t i = 0; i < VERIFY_FIGURES; i++) {
            compare_figure(&c, g, i);
        }
    }
    c.rows = json ? cJSON_AddArrayToObject(object, "producer_errors") : NULL;
    compare_errors(&c);
    const bool agrees = c.differing == 0 && c.gaps.count == 0;
    if (!json) {
        print_conclusion(&c);
    } else if (!cJSON_AddBoolToObject(object, "agrees", agrees) || !result_json_print(object)) {
        return EXIT_FAULT;
    }
    return agrees ? EXIT_MET : EXIT_UNMET;
}
