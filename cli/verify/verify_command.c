/* `fallacy kafka verify`: play a scenario on the model and on Kafka, and compare them. */
#include <errno.h>
#include <stdlib.h>

#include "cli/common/catalogue.h"
#include "cli/common/options.h"
#include "cli/verify/verify.h"
#include "reports/base/errors.h"
#include "scenarios/src/run/interrupt.h"

#define MODEL_SEEDS 20 /* At least; they cost little. */
#define SEEDS_MAX 1000

struct request {
    const char *words[2];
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
        free(runs->runs[i].figures);
    }
    free(runs->runs);
}

static bool play_kafka(const struct request *request, const struct verify *v,
                       struct verify_runs *real)
{
    struct sim_plan plan = {0};
    FILE *log = request->log ? fopen(request->log, "we") : NULL;
    bool good = (!request->log || log ||
                 errors_add("cannot write %s: %s", request->log, strerror(errno))) &&
                verify_translate(v, &plan);
    for (size_t i = 0; good && i < real->count; i++) {
        good = verify_run_kafka(v, &plan, real->first_seed + i, log, &real->runs[i]);
    }
    if (log && fclose(log) != 0) {
        good = errors_add("cannot write %s: %s", request->log, strerror(errno));
    }
    sim_plan_release(&plan);
    return good;
}

static int play(const struct request *request, const struct scenario *scenario)
{
    struct verify v = {.plan = &scenario->plan};
    struct verify_runs model, real;
    const size_t count = (size_t)(request->last - request->first) + 1;
    begin_runs(&real, v.plan, request->first, count);
    begin_runs(&model, v.plan, request->first, count > MODEL_SEEDS ? count : MODEL_SEEDS);
    bool good = verify_is_playable(&v, scenario->file) &&
                (scenario_trusted ||
                 errors_add("verify starts real programs with the scenario's settings; add --trust "
                            "if you trust it"));
    interrupt_catch();
    good = good && verify_prepare(&v, request->release);
    for (size_t i = 0; good && i < model.count; i++) {
        good = verify_run_model(&v, model.first_seed + i, &model.runs[i]);
    }
    good = good && play_kafka(request, &v, &real);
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
    if (!options_read(options, argc, argv, request.words, 2, 2)) {
        return EXIT_INPUT;
    }
    /* The figures belong to checks, and the scenario may have switched some off. */
    struct option_list sets = {
        (const char **)cluster_alloc(request.sets.count + 1, sizeof(char *))};
    for (; sets.count < request.sets.count; sets.count++) {
        sets.items[sets.count] = request.sets.items[sets.count];
    }
    sets.items[sets.count++] = "checks=all";
    struct scenario scenario = {0};
    const char *file = catalogue_scenario(request.words[1]);
    int code = EXIT_INPUT;
    if (options_seeds(request.seeds, &request.first, &request.last) &&
        (request.last - request.first < SEEDS_MAX ||
         errors_add("--seeds: at most %d, because each takes a minute or more", SEEDS_MAX)) &&
        file && options_load(&scenario, file, &sets)) {
        code = play(&request, &scenario);
    }
    scenario_release(&scenario);
    free((void *)sets.items);
    free((void *)request.sets.items);
    return code;
}
