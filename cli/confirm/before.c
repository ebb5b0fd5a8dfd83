#include "cli/confirm/before.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/hunt/tree.h"
#include "reports/story/result_json.h"
#include "scenarios/src/values/units.h"

#define ANSWER_MAX (1 << 22)
#define WORDS_MAX 16 /* Of a command line, without --set. */

const char *const confirm_kind_names[CONFIRM_KIND_COUNT] = {"itself", "other_chance", "other_times",
                                                            "shrunk", "longer"};

/* Run a program, which ends if this process does. Returns whether it succeeded. `answer` gets its
 * stdout. */
static bool run_program(const char *const *argv, char *answer, size_t answer_bytes)
{
    int status = -1;
    FILE *output = tmpfile();
    if (!output) {
        return false;
    }
    const pid_t child = fork();
    if (child == 0) {
        (void)prctl(PR_SET_PDEATHSIG, SIGTERM);
        (void)dup2(fileno(output), STDOUT_FILENO);
        (void)dup2(open("/dev/null", O_WRONLY | O_CLOEXEC), STDERR_FILENO);
        (void)execvp(argv[0], (char *const *)argv);
        _exit(127);
    }
    const bool succeeded = child > 0 && waitpid(child, &status, 0) == child && status == 0;
    rewind(output);
    answer[fread(answer, 1, answer_bytes - 1, output)] = '\0';
    (void)fclose(output);
    return succeeded;
}

/* Run "PROGRAM WORDS... --seed N --set ...". Unless `json` is NULL, it gets what that prints. */
static bool ask(const struct before *before, const char *const *words, cJSON **json)
{
    const char **argv = calloc(WORDS_MAX + 2 * before->set_count, sizeof *argv);
    if (!argv) {
        return false;
    }
    const struct units_text seed = units_format(before->seed, UNITS_COUNT);
    size_t count = 0;
    argv[count++] = before->program;
    while (*words) {
        argv[count++] = *words++;
    }
    argv[count++] = "--seed";
    argv[count++] = seed.text;
    for (size_t i = 0; i < before->set_count; i++) {
        argv[count++] = "--set";
        argv[count++] = before->sets[i];
    }
    argv[count] = scenario_trusted ? "--trust" : NULL;
    char *answer = calloc(1, ANSWER_MAX);
    const bool succeeded = answer && run_program(argv, answer, ANSWER_MAX);
    if (json) {
        *json = cJSON_Parse(answer);
    }
    free(answer);
    free(argv);
    return succeeded;
}

static uint64_t number_of(const cJSON *object, const char *name)
{
    const cJSON *number = tree_get(object, name);
    return cJSON_IsNumber(number) ? (uint64_t)number->valuedouble : 0;
}

void before_describe(struct failure *failure, const char *check, const char *verdict,
                     const char *detail)
{
    struct outcome_failure *how = &failure->how;
    const bool stuck = verdict && strcmp(verdict, sim_verdict_name(SIM_STUCK)) == 0;
    how->verdict = stuck ? SIM_STUCK : SIM_VIOLATED;
    (void)snprintf(how->check.text, sizeof how->check.text, "%s", check);
    (void)snprintf(how->detail, sizeof how->detail, "%s", detail ? detail : "");
    failure->recorded = true;
}

bool before_find_failure(const struct before *before, const char *wanted, struct failure *failure)
{
    cJSON *run = NULL;
    ask(before, (const char *[]){"run", before->file, "--json", NULL}, &run);
    const cJSON *check;
    cJSON_ArrayForEach(check, tree_get(run, "checks"))
    {
        const char *name = tree_text(check, "name");
        const uint64_t event = number_of(check, "event");
        if (name && event > 0 && (failure->event == 0 || event < failure->event) &&
            (!wanted || strcmp(wanted, name) == 0)) {
            before_describe(failure, name, tree_text(check, "verdict"), tree_text(check, "detail"));
            failure->at_ns = number_of(check, "at_ns");
            failure->event = event;
        }
    }
    cJSON_Delete(run);
    return failure->recorded;
}

void before_ask_version(const struct before *before, struct failure *failure)
{
    char answer[100];
    if (!run_program((const char *[]){before->program, "--version", NULL}, answer, sizeof answer) ||
        sscanf(answer, "fallacy %31s", failure->version) != 1) {
        (void)snprintf(failure->version, sizeof failure->version, "unknown");
    }
}

void before_count_futures(const struct before *before, struct failure *failure)
{
    cJSON *answer = NULL;
    ask(before,
        (const char *[]){"confirm", before->file, "--json", "--at",
                         units_format(failure->at_ns, UNITS_COUNT).text, "--futures",
                         units_format(before->futures, UNITS_COUNT).text, "--check",
                         failure->how.check.text, NULL},
        &answer);
    const cJSON *now = cJSON_GetObjectItemCaseSensitive(answer, "now");
    for (int kind = 0; kind < CONFIRM_KIND_COUNT; kind++) {
        const cJSON *count = cJSON_GetObjectItemCaseSensitive(now, confirm_kind_names[kind]);
        failure->known[kind] = count && (kind != CONFIRM_LONGER || number_of(count, "runs") > 0);
        failure->counts[kind] =
            (struct confirm_count){.runs = (uint32_t)number_of(count, "runs"),
                                   .violated = (uint32_t)number_of(count, "violated")};
    }
    cJSON_Delete(answer);
}

#define SHRINK_STEPS "20000000" /* A few seconds. */

bool before_shrink(const struct before *before, const char *check, const char *file)
{
    const char *words[] = {"shrink",     before->file, "--check", check, "--budget",
                           SHRINK_STEPS, "--out",      file,      NULL};
    return ask(before, words, NULL);
}
