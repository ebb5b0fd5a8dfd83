#include "cli/common/recorded.h"

#include <stdio.h>
#include <unistd.h>

#include "cli/common/given.h"
#include "cli/common/programs.h"
#include "cli/common/shell_word.h"
#include "nodes/plugin/load.h"
#include "nodes/service/service.h"
#include "reports/base/errors.h"

/* The plug-ins of the run must be loaded: given on the command line, under any name, or, if that is
 * allowed, from their recorded paths. */
static bool demand_plugins(const char *recording, const struct recording_run *run)
{
    size_t given_count;
    const struct plugin *given = plugin_list(&given_count);
    for (size_t i = 0; i < run->plugin_count; i++) {
        const struct recording_plugin *plugin = &run->plugins[i];
        const struct plugin *loaded = plugin_find(plugin->file);
        char problem[PLUGIN_PROBLEM_MAX] = "";
        if (!loaded && given_count == run->plugin_count) {
            loaded = &given[i];
        } else if (!loaded && scenario_trusted && plugin_load(plugin->file, problem)) {
            loaded = plugin_find(plugin->file);
        }
        if (!loaded) {
            return errors_add("%s was recorded with the plug-in %s%s%s", recording, plugin->file,
                              *problem ? ", which " : ": give it again with --plugin FILE",
                              problem);
        }
        if (loaded->digest != plugin->digest) {
            errors_note(
                "the plug-in %s has changed since the recording was made: the run may differ",
                loaded->file);
        }
    }
    return true;
}

void recorded_note_change(const struct recording_run *run, const char *name, const char *digest)
{
    bool is_known = false;
    bool is_equal = false; /* Groups of nodes can have different files of the same name. */
    for (size_t i = 0; i < run->input_count; i++) {
        if (strcmp(run->inputs[i].name, name) == 0) {
            is_known = true;
            is_equal |= strcmp(run->inputs[i].digest, digest) == 0;
        }
    }
    if (is_known && !is_equal) {
        errors_note("%s has %s since the recording was made: the run may differ", name,
                    digest[0] ? "changed" : "disappeared");
    }
}

static void check_program(void *context, const char *name, const char *digest)
{
    const struct recorded *recorded = context;
    recorded_note_change(&recorded->run->run, name, digest);
}

static void check_named_program(void *context, const char *name, const char *digest)
{
    if (name[0] != '/') {
        check_program(context, name, digest);
    }
}

static void check_programs(struct recorded *recorded)
{
    const struct recording_run *run = &recorded->run->run;
    if (sim_plan_takes_snapshots(&recorded->scenario.plan)) {
        return; /* It has only models. */
    }
    for (size_t i = 0; i < recorded->scenario.input_count; i++) { /* Compose files are read anew. */
        const struct scenario_input *input = &recorded->scenario.inputs[i];
        check_named_program(recorded, input->name, input->digest);
    }
    programs_visit(&recorded->scenario.plan, check_named_program, recorded);
    for (size_t i = 0; i < run->input_count; i++) {
        const struct scenario_input *input = &run->inputs[i];
        if (input->name[0] == '/' && !(input->used && input->used[0])) {
            programs_visit_file(input->name, check_program, recorded);
        }
    }
    programs_watch(check_program, recorded, true);
}

/* Services and tests run in the folder of their scenario, so its name must lead there. */
static bool lacks_folder(const struct scenario *scenario)
{
    bool needs_it = false;
    for (uint32_t g = 0; g < scenario->plan.group_count; g++) {
        needs_it |= service_of(sim_plan_group_kind(&scenario->plan, g)) != NULL;
    }
    return needs_it && scenario->file[0] != '/' && strcmp(scenario->file, "-") != 0 &&
           access(scenario->file, F_OK) != 0;
}

static bool parse_as(struct scenario *scenario, const char *name, const struct recording_run *run)
{
    return scenario_parse_stored(scenario, name, run->scenario_text, strlen(run->scenario_text),
                                 run->sets, run->set_count, run->inputs,
                                 run->input_count) == SIM_OK &&
           !lacks_folder(scenario);
}

bool recorded_parse(struct scenario *scenario, const char *file, const struct recording_run *run)
{
    if (parse_as(scenario, run->scenario_file, run)) {
        return true;
    }
    /* The recording may lack files that it names, and was probably made in its own folder. */
    const char *slash = strrchr(file, '/');
    if (!slash || run->scenario_file[0] == '/') {
        return false;
    }
    char name[4096];
    struct scenario beside;
    (void)snprintf(name, sizeof name, "%.*s/%s", (int)(slash - file), file, run->scenario_file);
    const bool found = parse_as(&beside, name, run);
    scenario_release(found ? scenario : &beside);
    if (found) {
        *scenario = beside;
    }
    return found;
}

bool recorded_uses_present_files(const struct scenario *scenario, const struct recording_run *run)
{
    return scenario->input_count > 0 && run->input_count == 0;
}

void recorded_note_present_files(const struct scenario *scenario, const struct recording_run *run)
{
    for (size_t i = 0; recorded_uses_present_files(scenario, run) && i < scenario->input_count;
         i++) {
        errors_note("version %s did not record %s, so the present file is used", run->version,
                    scenario->inputs[i].name);
    }
}

struct reading *recorded_read(const char *file)
{
    char error[RECORDING_ERROR_MAX];
    struct reading *reading = reading_open(file, error, sizeof error);
    if (!reading) {
        errors_add("%s", error);
    }
    return reading;
}

static bool open_file(struct recorded *recorded, const char *file, bool sweep)
{
    *recorded = (struct recorded){.reading = recorded_read(file)};
    if (!recorded->reading) {
        return false;
    }
    recorded->run = (sweep ? reading_origin : reading_run)(recorded->reading);
    if (!recorded->run) {
        return errors_add("%s", reading_error(recorded->reading));
    }
    const struct recording_run *run = &recorded->run->run;
    if (!demand_plugins(file, run)) {
        return false;
    }
    if (!recorded_parse(&recorded->scenario, file, run)) {
        if (lacks_folder(&recorded->scenario) ||
            (given_is_compose(run->scenario_file) && access(run->scenario_file, F_OK) != 0 &&
             scenario_trusted)) {
            return errors_in(file, 0, "run this in the folder that has %s", run->scenario_file);
        }
        if (recorded->scenario.error_count != recorded->scenario.untrusted_count) {
            errors_in(
                file, 0,
                "the scenario of this recording, made by version %s, does not load in version %s:",
                run->version, FALLACY_VERSION);
        }
        return errors_of_scenario(&recorded->scenario);
    }
    recorded_note_present_files(&recorded->scenario, run);
    check_programs(recorded);
    return true;
}

bool recorded_open(struct recorded *recorded, const char *file)
{
    return open_file(recorded, file, false);
}

bool recorded_open_sweep(struct recorded *recorded, const char *file)
{
    return open_file(recorded, file, true);
}

const char *recorded_export_line(const char *file)
{
    const char *const words[] = {"export",        file, "--format", "scenario", "--out",
                                 "scenario.json", NULL};
    return shell_line(words, NULL, 0);
}

void recorded_close(struct recorded *recorded)
{
    programs_watch(NULL, NULL, false);
    scenario_release(&recorded->scenario);
    reading_close(recorded->reading);
}
