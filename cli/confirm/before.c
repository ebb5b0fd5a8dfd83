#include "cli/confirm/before.h"

#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/common/shell_word.h"
#include "reports/story/result_json.h"

#define ANSWER_MAX (1 << 22)

const char *const confirm_kind_names[CONFIRM_KIND_COUNT] = {"itself", "other_chance", "other_times",
                                                            "shrunk", "longer"};

/* Run a line of the shell, with its stdout in `output` unless that is NULL. The child ends if this
 * process does. Returns whether it succeeded. */
static bool run_line(const char *line, FILE *output)
{
    int status = -1;
    const pid_t child = fork();
    if (child == 0) {
        (void)prctl(PR_SET_PDEATHSIG, SIGTERM);
        (void)dup2(output ? fileno(output) : STDOUT_FILENO, STDOUT_FILENO);
        (void)execl("/bin/sh", "sh", "-c", line, (char *)NULL);
        _exit(127);
    }
    return child > 0 && waitpid(child, &status, 0) == child && status == 0;
}

/* "PROGRAM COMMAND FILE --seed N --set ..." */
static void put_command(const struct before *before, const char *command, FILE *stream)
{
    fputs("exec", stream);
    shell_put_word(before->program, stream);
    shell_put_word(command, stream);
    shell_put_word(before->file, stream);
    fprintf(stream, " --seed %" PRIu64, before->seed);
    fputs(scenario_trusted ? " --trust" : "", stream);
    for (size_t i = 0; i < before->set_count; i++) {
        fputs(" --set", stream);
        shell_put_word(before->sets[i], stream);
    }
}

/* What "PROGRAM COMMAND FILE --seed N ... --json" prints; NULL if it is no object. */
static cJSON *ask(const struct before *before, const char *command, const struct failure *failure)
{
    char *line = NULL;
    size_t size = 0;
    FILE *stream = open_memstream(&line, &size);
    char *answer = calloc(1, ANSWER_MAX);
    if (!stream || !answer) {
        free(answer);
        return NULL;
    }
    put_command(before, command, stream);
    fputs(" --json", stream);
    if (failure) {
        fprintf(stream, " --at %" PRIu64 " --futures %" PRIu64 " --check", failure->at_ns,
                before->futures);
        shell_put_word(failure->how.check.text, stream);
    }
    fputs(" 2>/dev/null", stream);
    FILE *output = fclose(stream) == 0 ? tmpfile() : NULL;
    if (output) {
        (void)run_line(line, output);
        rewind(output);
        (void)!fread(answer, 1, ANSWER_MAX - 1, output);
        (void)fclose(output);
    }
    cJSON *object = cJSON_Parse(answer);
    free(answer);
    free(line);
    return object;
}

static uint64_t number_of(const cJSON *object, const char *name)
{
    const cJSON *number = cJSON_GetObjectItemCaseSensitive(object, name);
    return cJSON_IsNumber(number) ? (uint64_t)number->valuedouble : 0;
}

static const char *text_of(const cJSON *object, const char *name)
{
    return cJSON_GetStringValue(cJSON_GetObjectItemCaseSensitive(object, name));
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
    cJSON *run = ask(before, "run", NULL);
    const cJSON *checks = cJSON_GetObjectItemCaseSensitive(run, "checks");
    const cJSON *check;
    cJSON_ArrayForEach(check, checks)
    {
        const char *name = text_of(check, "name");
        const uint64_t event = number_of(check, "event");
        if (name && event > 0 && (failure->event == 0 || event < failure->event) &&
            (!wanted || strcmp(wanted, name) == 0)) {
            before_describe(failure, name, text_of(check, "verdict"), text_of(check, "detail"));
            failure->at_ns = number_of(check, "at_ns");
            failure->event = event;
        }
    }
    cJSON_Delete(run);
    return failure->recorded;
}

void before_ask_version(const struct before *before, struct failure *failure)
{
    char *line = NULL;
    size_t size = 0;
    FILE *stream = open_memstream(&line, &size);
    if (stream) {
        fputs("exec", stream);
        shell_put_word(before->program, stream);
        fputs(" --version 2>/dev/null", stream);
    }
    FILE *output = stream && fclose(stream) == 0 ? tmpfile() : NULL;
    if (!output || !run_line(line, output) || fseek(output, 0, SEEK_SET) != 0 ||
        fscanf(output, "fallacy %31s", failure->version) != 1) {
        (void)snprintf(failure->version, sizeof failure->version, "unknown");
    }
    free(line);
    if (output) {
        (void)fclose(output);
    }
}

void before_count_futures(const struct before *before, struct failure *failure)
{
    cJSON *answer = ask(before, "confirm", failure);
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

#define SHRINK_STEPS 20000000 /* A few seconds. */

bool before_shrink(const struct before *before, const char *check, const char *file)
{
    char *line = NULL;
    size_t size = 0;
    FILE *stream = open_memstream(&line, &size);
    if (!stream) {
        return false;
    }
    put_command(before, "shrink", stream);
    fputs(" --check", stream);
    shell_put_word(check, stream);
    fprintf(stream, " --budget %d --out %s >/dev/null 2>&1", SHRINK_STEPS, file);
    const bool shrunk = fclose(stream) == 0 && run_line(line, NULL);
    free(line);
    return shrunk;
}
