/* `fallacy kafka verify`: play a scenario on the model and on Kafka, and compare them. */
#include <errno.h>
#include <stdlib.h>

#include "cli/common/given.h"
#include "cli/kafka/sets.h"
#include "cli/kafka/verify/verify.h"
#include "reports/base/errors.h"
#include "scenarios/src/run/interrupt.h"

#define MODEL_SEEDS 20 /* At least; they cost little. */
#define SEEDS_MAX 1000

struct request {
    const char *file;
    const char *seeds;
    const char *release;
    const char *log;
    struct option_list sets;
    bool json;
    uint64_t first, last;
};

static void begin_runs(struct verify_runs *runs, const struct sim_plan *plan, uint64_t first,
                       size_t count)
{
    *runs = (struct verify_runs){cluster_alloc(count, sizeof *runs->runs), count, first};
    for (size_t i = 0; i < count; i++) {
        verify_run_init(&runs->runs[i], plan);
    }
}

static void release_runs(struct verify_runs *runs)
{
    for (size_t i = 0; i < runs->count; i++) {
        sets_release(&runs->runs[i].situation);
        free(runs->runs[i].figures);
    }
    free(runs->runs);
}

/* With the user's changes, and then `more`. */
static bool load(const struct request *request, struct scenario *scenario,
                 const struct option_list *more)
{
    struct option_list sets = {
        (const char **)cluster_alloc(request->sets.count + more->count + 1, sizeof(char *))};
    for (size_t i = 0; i < request->sets.count + more->count; i++) {
        sets.items[sets.count++] =
            i < request->sets.count ? request->sets.items[i] : more->items[i - request->sets.count];
    }
    sets.items[sets.count++] = "checks=all"; /* The figures belong to checks. */
    const bool good = options_load(scenario, request->file, &sets);
    free((void *)sets.items);
    if (!good && (given_is_compose(request->file) || !options_is_scenario(request->file))) {
        errors_add("expected a scenario, such as `fallacy kafka import` writes");
    }
    return good;
}

/* Each run of Kafka gives its situation to an equal share of the model's runs. */
static bool play_both(const struct request *request, struct verify *v, struct verify_runs *model,
                      struct verify_runs *real)
{
    FILE *log = request->log ? fopen(request->log, "we") : NULL;
    bool good =
        !request->log || log || errors_add("cannot write %s: %s", request->log, strerror(errno));
    for (size_t k = 0; good && k < real->count; k++) {
        struct scenario placed = {0};
        v->seed = real->first_seed + k;
        good = verify_run_kafka(v, log, &real->runs[k]) &&
               load(request, &placed, &real->runs[k].situation);
        for (size_t i = k; good && i < model->count; i += real->count) {
            good = verify_run_model(v, &placed.plan, model->first_seed + i, &model->runs[i]);
        }
        scenario_release(&placed);
    }
    if (log && fclose(log) != 0) {
        good = errors_add("cannot write %s: %s", request->log, strerror(errno));
    }
    return good;
}

static int play(const struct request *request, const struct scenario *scenario)
{
    struct verify v = {.plan = &scenario->plan};
    sets_find_ignored(scenario, &request->sets, &v.gaps);
    struct verify_runs model, real;
    const size_t count = (size_t)(request->last - request->first) + 1;
    assert(count > 0);
    begin_runs(&real, v.plan, request->first, count);
    begin_runs(&model, v.plan, request->first, (MODEL_SEEDS + count - 1) / count * count);
    bool good = verify_is_playable(&v, scenario->file) &&
                (scenario_trusted ||
                 errors_add("verify starts real programs with the scenario's settings; add --trust "
                            "if you trust it"));
    interrupt_catch();
    good = good && verify_prepare(&v, request->release);
    good = good && verify_run_model(&v, v.plan, request->first, NULL) &&
           play_both(request, &v, &model, &real);
    const int code = good            ? verify_report(&v, scenario, &model, &real, request->json)
                     : interrupted() ? interrupt_exit_code()
                                     : EXIT_INPUT;
    release_runs(&model);
    release_runs(&real);
    free(v.topics);
    free(v.partitions);
    scenario_release(&v.templates);
    return code;
}

int command_kafka_verify(int argc, char **argv)
{
    struct request request = {.seeds = "1..1"};
    const struct option_row options[] = {{"seeds", OPTION_TEXT, (void *)&request.seeds, NULL},
                                         {"release", OPTION_TEXT, (void *)&request.release, NULL},
                                         {"log", OPTION_FILE, (void *)&request.log, NULL},
                                         {"set", OPTION_LIST, &request.sets, NULL},
                                         {"json", OPTION_FLAG, &request.json, NULL},
                                         {"trust", OPTION_FLAG, &scenario_trusted, NULL},
                                         {NULL, OPTION_FLAG, NULL, NULL}};
    if (!options_read(options, argc, argv, &request.file, 1, 1)) {
        return EXIT_INPUT;
    }
    struct scenario scenario = {0};
    int code = EXIT_INPUT;
    if (sets_place(request.file, &request.sets) &&
        options_seeds(request.seeds, &request.first, &request.last) &&
        (request.last - request.first < SEEDS_MAX ||
         errors_add("--seeds: at most %d, because each takes a minute or more", SEEDS_MAX)) &&
        load(&request, &scenario, &(struct option_list){0})) {
        code = play(&request, &scenario);
    }
    scenario_release(&scenario);
    sets_release(&request.sets);
    return code;
}
