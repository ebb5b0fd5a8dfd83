#include "cli/common/recorder.h"

#include "cli/common/programs.h"
#include "nodes/plugin/load.h"
#include "reports/base/errors.h"

static void add_program(void *recording, const char *name, const char *digest)
{
    recording_add_input(recording, name, digest, NULL);
}

void recorder_add_inputs(struct recorder *recorder, const struct scenario *scenario)
{
    for (size_t i = 0; i < scenario->input_count; i++) {
        const struct scenario_input *input = &scenario->inputs[i];
        recording_add_input(recorder->recording, input->name, input->digest, input->used);
    }
    programs_visit(&scenario->plan, add_program, recorder->recording);
}

bool recorder_open(struct recorder *recorder, const char *file, const struct scenario *scenario,
                   const struct option_list *sets, uint64_t seed, enum recording_level level,
                   const struct sim_sink **sink)
{
    char error[RECORDING_ERROR_MAX];
    struct recording_plugin plugins[PLUGINS_MAX];
    size_t plugin_count;
    const struct plugin *loaded = plugin_list(&plugin_count);
    for (size_t i = 0; i < plugin_count; i++) {
        plugins[i] = (struct recording_plugin){loaded[i].file, loaded[i].digest};
    }
    const struct recording_run run = {.scenario_file = scenario->file,
                                      .scenario_text = scenario->text,
                                      .sets = sets->items,
                                      .set_count = sets->count,
                                      .seed = seed,
                                      .level = level,
                                      .plugins = plugins,
                                      .plugin_count = plugin_count,
                                      .inputs = scenario->inputs,
                                      .input_count = scenario->input_count,
                                      .version = FALLACY_VERSION};
    *recorder = (struct recorder){.recording = NULL};
    if (!output_open(&recorder->output, file, OUTPUT_RECORDING)) {
        return false;
    }
    recorder->recording = recording_create(recorder->output.partial, error, sizeof error);
    if (!recorder->recording) {
        errors_add("%s", error);
        output_discard(&recorder->output);
        return false;
    }
    const bool begun =
        sink ? (*sink = recording_begin_run(recorder->recording, &run, &scenario->plan)) != NULL
             : recording_begin_sweep(recorder->recording, &run, &scenario->plan) == SIM_OK;
    if (!begun) {
        errors_add("%s", recording_error(recorder->recording));
        recorder_discard(recorder);
    } else {
        programs_visit(&scenario->plan, add_program, recorder->recording);
        programs_watch(sink ? add_program : NULL, recorder->recording, false);
    }
    return begun;
}

bool recorder_close(struct recorder *recorder, bool complete)
{
    char error[RECORDING_ERROR_MAX];
    if (!recorder->recording) {
        return true;
    }
    programs_watch(NULL, NULL, false);
    const enum sim_status status = recording_close(recorder->recording, error, sizeof error);
    recorder->recording = NULL;
    if (status != SIM_OK) {
        errors_add("%s; this recording was not saved, and an existing file is unchanged", error);
        output_discard(&recorder->output);
        return false;
    }
    if (!complete) {
        errors_note("the partial recording is in %s", recorder->output.partial);
        output_leave(&recorder->output);
        return true;
    }
    return output_finish(&recorder->output);
}

void recorder_discard(struct recorder *recorder)
{
    if (recorder->recording) {
        programs_watch(NULL, NULL, false);
        recording_discard(recorder->recording);
        recorder->recording = NULL;
        output_discard(&recorder->output);
    }
}
