/* The steps of a lesson on the terminal. A step runs exactly the command that it prints. */
#include <stdlib.h>

#include "cli/common/command.h"
#include "cli/common/shell_word.h"
#include "cli/course/variant.h"
#include "reports/base/errors.h"
#include "reports/base/printer.h"
#include "reports/story/story.h"
#include "scenarios/src/run/outcome.h"
#include "scenarios/src/run/runner.h"

#define INDENT "           "

static void print_command(const struct variant *v)
{
    printf(INDENT "$ %s\n", shell_line((const char *[]){"run", v->file, NULL}, v->sets, v->count));
}

/* The checks that the step names, and any other that fails. */
static void print_verdicts(const struct sim_world *world)
{
    const struct sim_plan *plan = sim_world_plan(world);
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        const struct sim_check_state *state = sim_world_check(world, c->group, c->check);
        if (c->expected != SIM_EXPECT_NOTHING || !outcome_is_met(world, c)) {
            printf(INDENT "%-9s %s%s", sim_verdict_name(state->verdict),
                   sim_check_name(plan, c->group, c->check).text, state->detail[0] ? ": " : "");
            story_detail(state->detail, stdout);
        }
    }
}

/* The finished world, or NULL after a message. Release `scenario` and `runner` in either case. */
static const struct sim_world *run_variant(const struct variant *v, struct scenario *scenario,
                                           struct runner *runner, const struct sim_sink *sink)
{
    struct sim_world *world;
    uint64_t wall_ns;
    if (!variant_load(v, scenario)) {
        return NULL;
    }
    const struct sim_plan *plan = &scenario->plan;
    if (!runner_init(runner, plan) ||
        runner_run(runner, plan, plan->seed, sink, &world, &wall_ns) != RUNNER_DONE) {
        errors_in(v->file, 0, "%s", runner->problem);
        return NULL;
    }
    return world;
}

/* Is there an outcome, and is it the wanted one? */
static bool ends_as(const struct variant *v, bool met, bool print)
{
    struct scenario scenario;
    struct runner runner = {0};
    const struct sim_world *world = run_variant(v, &scenario, &runner, NULL);
    bool right = false;
    if (world) {
        right = outcome_met(world) == met;
        if (!right) {
            printf(INDENT COLOUR_RED "UNMET" COLOUR_OFF ": this command should %s\n",
                   met ? "pass" : "fail");
            print_command(v);
        }
        if (print || !right) {
            print_verdicts(world);
        }
    }
    runner_release(&runner);
    scenario_release(&scenario);
    return right;
}

/* Notes a fault that finds no target, such as "leader" before the first election. */
static void note_missed_fault(void *context, const struct sim_record *r)
{
    bool *missed = context;
    *missed |= r->node == SIM_NOBODY && r->detail != SIM_FAULT_HEAL &&
               r->detail != SIM_FAULT_SCALE && r->detail != SIM_FAULT_RESEED;
}

static void print_knob_outcome(const struct variant *v)
{
    struct scenario scenario;
    struct runner runner = {0};
    bool missed = false;
    const struct sim_sink sink = {
        .context = &missed, .kinds = 1U << SIM_REC_FAULT, .record = note_missed_fault};
    const struct sim_world *world = run_variant(v, &scenario, &runner, &sink);
    if (world) {
        printf(INDENT "%-9s %s%s\n", outcome_met(world) ? "passes" : "fails", v->sets[v->count - 1],
               missed ? COLOUR_RED " (a fault affects no node)" COLOUR_OFF : "");
    }
    runner_release(&runner);
    scenario_release(&scenario);
}

/* Shows the author whether a task has solutions that were not intended. */
static void print_knob_outcomes(const char *file, const cJSON *step)
{
    printf(INDENT "The result with each value alone:\n");
    for (const cJSON *knob = course_first(step, "knobs"); knob; knob = knob->next) {
        for (const cJSON *value = knob->child; value; value = value->next) {
            struct variant v;
            variant_of_step(&v, file, step, false);
            variant_add(&v, knob->string, value);
            print_knob_outcome(&v);
        }
    }
}

static void print_question(const cJSON *step)
{
    static const char *const kinds[] = {"predict", "run", "see", "change", "task"};
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        if (course_member(step, kinds[i])) {
            printf("  " COLOUR_BOLD "%-9s" COLOUR_OFF "%s\n", kinds[i],
                   course_text(course_member(step, kinds[i])));
        }
    }
    if (course_member(step, "terms")) {
        printf(INDENT "%s\n", course_text(course_member(step, "terms")));
    }
    int number = 0;
    for (const cJSON *choice = course_first(step, "choices"); choice; choice = choice->next) {
        printf(INDENT "%d) %s\n", ++number, course_text(choice));
    }
    if (course_member(step, "task")) {
        printf(INDENT "Add --set PATH=VALUE to the command until it passes. You may change:\n");
    }
    for (const cJSON *knob = course_first(step, "knobs"); knob; knob = knob->next) {
        char *values = cJSON_PrintUnformatted(knob);
        const cJSON *names = course_member(course_member(step, "names"), knob->string);
        const char *name = course_text(names && names->child ? names->child : names);
        printf(INDENT "  %s%s%s to one of %s\n", name, name[0] ? ": " : "", knob->string,
               values ? values : "");
        cJSON_free(values);
    }
    if (course_member(step, "faults")) {
        printf(INDENT "  faults, by adding up to %d\n", course_member(step, "faults")->valueint);
    }
}

static void print_commands(const cJSON *step, const struct variant *v,
                           const struct course_mode *mode)
{
    if (course_member(step, "see")) {
        const char *words[] = {"run", v->file, "--level", "trace", "--out", "run.db", NULL};
        printf(INDENT "$ %s\n", shell_line(words, v->sets, v->count));
        printf(INDENT "$ %s show run.db messages  # or timeline, or ops; read from %s on\n",
               shell_program(), course_text(course_member(step, "at")));
    } else if (!course_member(step, "predict") || mode->run) {
        print_command(v);
    } else if (!course_member(step->next, "run")) {
        /* The expectation would reveal the answer, but a changed scenario needs its own. */
        printf(INDENT "Answer first, then check:\n");
        print_command(course_member(step, "set") ? v : &(struct variant){.file = v->file});
    }
}

static bool do_step(const char *file, const cJSON *step, const struct course_mode *mode)
{
    const bool is_task = course_member(step, "task") != NULL;
    const bool reveal = mode->teacher || (mode->print && mode->run && !is_task);
    struct variant v;
    variant_of_step(&v, file, step, false);
    if (mode->print) {
        print_question(step);
        print_commands(step, &v, mode);
    }
    bool right = !mode->run || !course_member(step, "expect") || ends_as(&v, !is_task, mode->print);
    if (is_task) {
        variant_of_step(&v, file, step, true);
        if (reveal) {
            printf(INDENT "Solution:\n");
            print_command(&v);
        }
        right &= !mode->run || ends_as(&v, true, reveal);
    }
    if (reveal && course_member(step, "correct")) {
        printf(INDENT "Answer %d is correct.\n", course_member(step, "correct")->valueint);
    }
    if (reveal && course_member(step, "because")) {
        printf(INDENT "%s\n", course_text(course_member(step, "because")));
    }
    if (mode->try_knobs && course_member(step, "knobs")) {
        print_knob_outcomes(file, step);
    }
    return right;
}

/* A prediction describes the situation itself, and the title might reveal its answer. */
static void print_introduction(const struct scenario *scenario, const char *file)
{
    printf("\n%s\n", file);
    if (!course_member(course_first(scenario->tree, "steps"), "predict")) {
        printf("  " COLOUR_BOLD "%-9s" COLOUR_OFF "%s\n" INDENT "%s\n", "given",
               course_text(course_member(scenario->tree, "title")),
               course_text(course_member(scenario->tree, "why")));
        print_command(&(struct variant){.file = file});
    }
}

static bool load_lesson(struct scenario *scenario, const char *file)
{
    if (!variant_load(&(struct variant){.file = file}, scenario)) {
        return false;
    }
    if (!course_first(scenario->tree, "steps")) {
        return errors_in(file, 0, "a lesson needs \"steps\"; see docs/teaching.md");
    }
    return course_validate(scenario);
}

int course_steps(const char *file, const struct course_mode *mode)
{
    struct scenario scenario;
    if (!load_lesson(&scenario, file)) {
        scenario_release(&scenario);
        return EXIT_INPUT;
    }
    if (mode->print) {
        print_introduction(&scenario, file);
    }
    bool right = true;
    for (const cJSON *step = course_first(scenario.tree, "steps"); step; step = step->next) {
        right &= do_step(file, step, mode);
    }
    scenario_release(&scenario);
    return right ? EXIT_MET : EXIT_UNMET;
}
