/* `fallacy check`: histories from elsewhere against a consistency model. */
#include "cli/check/check.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "cli/check/check_paths.h"
#include "cli/common/command.h"
#include "cli/common/options.h"
#include "reports/base/errors.h"
#include "reports/base/printer.h"
#include "reports/formats/jepsen/json.h"
#include "reports/story/result_json.h"
#include "scenarios/src/run/interrupt.h"
#include "scenarios/src/run/runner.h"
#include "scenarios/src/text/decode.h"
#include "scenarios/src/values/suggest.h"
#include "sim/base/text.h"
#include "sim/consistency/models.h"
#include "sim/consistency/transactions/txn.h"

static const check_judge_fn judges[] = {check_objects, check_txn, check_bank, check_log};

enum { STEPS_STANDARD = 20 * 1000 * 1000, MEMORY_STANDARD_MIB = 1024, SUMMARY_ROWS_MAX = 64 };
enum { WITNESS_MAX = 40, WITNESS_FIRST = 10 }; /* Operations shown in words. */

/* ---- The files ----------------------------------------------------------------------------- */

/* A history is read twice, so input from a pipe is kept in memory. */
static const char *read_stream(struct check_file *file, int fd)
{
    size_t size = 0;
    size_t room = 1 << 16;
    char *bytes = mmap(NULL, room, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    ssize_t got = 1;
    while (bytes != MAP_FAILED && got != 0) {
        if (size == room) {
            char *larger = mremap(bytes, room, 2 * room, MREMAP_MAYMOVE);
            if (larger == MAP_FAILED) {
                break;
            }
            bytes = larger;
            room *= 2;
        }
        got = read(fd, bytes + size, room - size);
        if (got < 0 && errno != EINTR) {
            break;
        }
        size += got > 0 ? (size_t)got : 0;
    }
    if (bytes == MAP_FAILED || got != 0) {
        const char *why = strerror(errno);
        if (bytes != MAP_FAILED) {
            (void)munmap(bytes, room);
        }
        return why;
    }
    file->bytes = size > 0 ? mremap(bytes, room, size, 0) : "";
    file->size_bytes = size;
    return NULL;
}

/* Map a file, or read a pipe into memory; an empty one is "". Returns NULL, or an error message. */
static const char *map_file(struct check_file *file)
{
    const bool standard = strcmp(file->path, "-") == 0;
    const int fd = standard ? dup(STDIN_FILENO) : open(file->path, O_RDONLY | O_CLOEXEC);
    struct stat stat_now;
    const char *why = NULL;
    if (fd < 0) {
        return strerror(errno);
    }
    if (fstat(fd, &stat_now) != 0) {
        why = strerror(errno);
    } else if (!S_ISREG(stat_now.st_mode) || lseek(fd, 0, SEEK_CUR) > 0) {
        why = read_stream(file, fd);
    } else if (stat_now.st_size == 0) {
        file->bytes = "";
    } else {
        file->size_bytes = (size_t)stat_now.st_size;
        void *map = mmap(NULL, file->size_bytes, PROT_READ, MAP_PRIVATE | MAP_POPULATE, fd, 0);
        why = map == MAP_FAILED ? strerror(errno) : NULL;
        file->bytes = why ? NULL : map;
    }
    (void)close(fd);
    return why;
}

static void unmap_file(struct check_file *file)
{
    if (file->size_bytes > 0 && file->bytes) {
        (void)munmap((void *)(uintptr_t)file->bytes, file->size_bytes);
    }
}

/* Replace the mapping by one in plain UTF-8. Outside of strings, a no-break space is a blank. */
static const char *decode_file(struct check_file *file)
{
    size_t size = file->size_bytes;
    char *text = decode_text(file->bytes, &size, DECODE_UTF8);
    char *copy =
        text ? mmap(NULL, size + 1, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0)
             : MAP_FAILED;
    if (copy == MAP_FAILED) {
        free(text);
        return "out of memory";
    }
    bool quoted = false;
    for (size_t i = 0; i < size; i++) {
        quoted = text[i] != '\n' && quoted != (text[i] == '"');
        i += quoted && text[i] == '\\';
        if (!quoted && decode_blank(text + i) == 2) {
            memset(text + i, ' ', 2);
        }
    }
    memcpy(copy, text, size);
    copy[size] = '\n';
    free(text);
    unmap_file(file);
    file->bytes = copy;
    file->size_bytes = size + 1;
    return NULL;
}

/* Recognise the format, and convert JSON to the equivalent EDN, in place: the mapping is
 * private. */
static const char *recognise(struct check_file *file)
{
    file->format = history_recognise(file->bytes, file->size_bytes);
    if (file->format == HISTORY_JSON) {
        char *bytes = (char *)(uintptr_t)file->bytes;
        if (mprotect(bytes, file->size_bytes, PROT_READ | PROT_WRITE) != 0) {
            return strerror(errno);
        }
        json_to_edn(bytes, file->size_bytes);
        file->format = HISTORY_EDN;
    }
    return NULL;
}

/* ---- The summary ----------------------------------------------------------------------------- */

struct summary_row {
    const char *type;
    const char *model;
    uint64_t files;
    uint64_t verdicts[SIM_VERDICT_COUNT];
    uint64_t operations;
    uint64_t steps;
    uint64_t wall_ns;
};

struct session {
    cJSON *json; /* NULL: words. */
    struct summary_row rows[SUMMARY_ROWS_MAX];
    size_t row_count;
    uint64_t judged;
    uint64_t bad;
    bool unmet;
};

static void count_answer(struct session *session, const struct check_answer *answer,
                         uint64_t wall_ns)
{
    size_t i = 0;
    while (i < session->row_count && (strcmp(session->rows[i].type, answer->type) != 0 ||
                                      strcmp(session->rows[i].model, answer->model) != 0)) {
        i++;
    }
    if (i == SUMMARY_ROWS_MAX) {
        return;
    }
    if (i == session->row_count) {
        session->rows[session->row_count++] =
            (struct summary_row){.type = answer->type, .model = answer->model};
    }
    struct summary_row *row = &session->rows[i];
    row->files++;
    row->verdicts[answer->result.verdict]++;
    row->operations += answer->result.operations;
    row->steps += answer->result.steps;
    row->wall_ns += wall_ns;
}

static void put_summary(const struct session *session)
{
    printf("\n%-10s %-22s %7s %7s %9s %8s %8s %12s %14s %10s\n", "type", "model", "files", "holds",
           "violated", "unknown", "vacuous", "operations", "steps", "ms");
    for (size_t i = 0; i < session->row_count; i++) {
        const struct summary_row *r = &session->rows[i];
        printf("%-10s %-22s %7" PRIu64 " %7" PRIu64 " %9" PRIu64 " %8" PRIu64 " %8" PRIu64
               " %12" PRIu64 " %14" PRIu64 " %10.1f\n",
               r->type, r->model, r->files, r->verdicts[SIM_HOLDS], r->verdicts[SIM_VIOLATED],
               r->verdicts[SIM_UNKNOWN], r->verdicts[SIM_VACUOUS], r->operations, r->steps,
               (double)r->wall_ns / 1e6);
    }
    if (session->bad > 0) {
        printf("%" PRIu64 " files could not be read\n", session->bad);
    }
}

/* ---- One file -------------------------------------------------------------------------------- */

static void put_words(const struct check_file *file, const struct check_answer *answer,
                      uint64_t wall_ns)
{
    const struct sim_consistency_result *r = &answer->result;
    const char *colour = r->verdict == SIM_HOLDS      ? COLOUR_GREEN
                         : r->verdict == SIM_VIOLATED ? COLOUR_RED
                                                      : COLOUR_YELLOW;
    printf("%-40s %s%-9s%s %8" PRIu64 " operations %10" PRIu64 " steps %9.2f ms\n", file->path,
           colour, sim_verdict_name(r->verdict), COLOUR_OFF, r->operations, r->steps,
           (double)wall_ns / 1e6);
    gaps_print(&answer->gaps, stdout);
    for (uint32_t i = 0; i < r->anomaly_count; i++) {
        printf("%s%s", i == 0 ? "    " : ", ", r->anomalies[i]);
        if (r->times[i] > 1) {
            printf(" (%" PRIu64 ")", r->times[i]);
        }
    }
    if (r->detail[0]) {
        printf("%s%s\n", r->anomaly_count > 0 ? ": " : "    ", r->detail);
    }
    /* A lock's witness can be its whole history, since nothing less shows that it was held. */
    const uint32_t left_out = r->witness_count > WITNESS_MAX ? r->witness_count - WITNESS_MAX : 0;
    for (uint32_t i = 0; i < r->witness_count; i++) {
        const struct check_line *l = &answer->lines[i];
        char place[40] = "";
        if (left_out && i == WITNESS_FIRST) {
            printf("      (%" PRIu32 " more operations; --json lists all)\n", left_out);
            i += left_out;
            l += left_out;
        }
        if (l->return_line) {
            (void)snprintf(place, sizeof place, "lines %" PRIu32 "-%" PRIu32, l->line,
                           l->return_line);
        } else if (l->line) {
            (void)snprintf(place, sizeof place, "line %" PRIu32, l->line);
        }
        printf("      %-18s %s\n", place, l->text);
    }
}

static void put_json(cJSON *files, const struct check_file *file, const struct check_answer *answer,
                     uint64_t wall_ns)
{
    const struct sim_consistency_result *r = &answer->result;
    cJSON *row = result_json_row(files);
    (void)cJSON_AddStringToObject(row, "file", file->path);
    (void)cJSON_AddStringToObject(row, "type", answer->type);
    (void)cJSON_AddStringToObject(row, "model", answer->model);
    (void)cJSON_AddStringToObject(row, "verdict", sim_verdict_name(r->verdict));
    gaps_json(&answer->gaps, row);
    result_json_u64(row, "operations", r->operations);
    result_json_u64(row, "steps", r->steps);
    result_json_u64(row, "wall_ns", wall_ns);
    cJSON *anomalies = cJSON_AddArrayToObject(row, "anomalies");
    for (uint32_t i = 0; i < r->anomaly_count; i++) {
        (void)cJSON_AddItemToArray(anomalies, cJSON_CreateString(r->anomalies[i]));
    }
    cJSON *times = cJSON_AddObjectToObject(row, "times");
    for (uint32_t i = 0; i < r->anomaly_count; i++) {
        if (r->times[i] > 0) {
            result_json_u64(times, r->anomalies[i], r->times[i]);
        }
    }
    (void)cJSON_AddStringToObject(row, "detail", r->detail);
    cJSON *witness = cJSON_AddArrayToObject(row, "witness");
    for (uint32_t i = 0; i < r->witness_count; i++) {
        cJSON *line = result_json_row(witness);
        result_json_u64(line, "line", answer->lines[i].line);
        result_json_u64(line, "return_line", answer->lines[i].return_line);
        (void)cJSON_AddStringToObject(line, "operation", answer->lines[i].text);
    }
}

/* Pick the judge for the file, or report why none applies. */
static enum sim_status judge(const struct check_file *file, struct check_answer *answer)
{
    enum sim_status status = SIM_EINVAL;
    for (size_t i = 0; i < sizeof judges / sizeof judges[0]; i++) {
        if (judges[i](file, answer, &status)) {
            if (answer->result.verdict == SIM_HOLDS && answer->gaps.inconclusive) {
                const bool untested = answer->gaps.items[0].kind == GAP_NOTHING_TESTED;
                answer->result.verdict = untested ? SIM_VACUOUS : SIM_UNKNOWN;
            }
            if (status == SIM_OK && answer->result.operations == 0) { /* Every model would hold. */
                history_fail(&answer->problem, 0,
                             "this history has no client operations, so there is nothing to check");
                return SIM_EINVAL;
            }
            return status;
        }
    }
    history_fail(&answer->problem, 0,
                 file->format == HISTORY_UNKNOWN
                     ? "unknown history format; expected Jepsen's history.edn, history.txt or "
                       "etcd log, elle-cli's JSON, or Porcupine's key-value format"
                     : "no checker handles this history as type %s, model %s%s; see: "
                       "fallacy help check",
                 file->type ? file->type : "(as detected)", file->model ? file->model : "(default)",
                 file->initial ? ", with an initial value" : "");
    return SIM_EINVAL;
}

struct judging {
    const struct check_file *file;
    struct check_answer answer;
    enum sim_status status;
};

static void judge_file(void *context)
{
    struct judging *judging = context;
    judging->status = judge(judging->file, &judging->answer);
}

static void tell_problem(struct session *session, const struct check_file *file, uint32_t line,
                         const char *reason)
{
    session->bad++;
    errors_in(file->path, line, "%s", reason);
    if (session->json) {
        cJSON *row = result_json_row(session->json);
        (void)cJSON_AddStringToObject(row, "file", file->path);
        (void)cJSON_AddStringToObject(row, "error", reason);
        result_json_u64(row, "line", line); /* 0: it is about none. */
    }
}

/* False: stopped before the file was judged. */
static bool check_one(struct session *session, struct check_file *file)
{
    static struct judging judging; /* One at a time. */
    const uint64_t start_ns = runner_wall_ns();
    const char *why = map_file(file);
    why = why || !decode_is_needed(file->bytes, file->size_bytes) ? why : decode_file(file);
    why = why ? why : recognise(file);
    if (why) {
        tell_problem(session, file, 0, why);
        unmap_file(file);
        return true;
    }
    judging = (struct judging){.file = file};
    if (!interrupt_do(judge_file, &judging)) { /* Searches may take long. */
        return false;
    }
    struct check_answer *answer = &judging.answer;
    if (judging.status != SIM_OK) {
        tell_problem(session, file, answer->problem.line, answer->problem.reason);
    } else {
        const uint64_t wall_ns = runner_wall_ns() - start_ns;
        session->judged++;
        session->unmet |= answer->result.verdict != SIM_HOLDS;
        count_answer(session, answer, wall_ns);
        if (session->json) {
            put_json(session->json, file, answer, wall_ns);
        } else {
            put_words(file, answer, wall_ns);
        }
    }
    free(answer->lines);
    sim_consistency_result_release(&answer->result);
    unmap_file(file);
    return true;
}

static int check_all(const struct check_file *request, const struct check_paths *paths, bool json)
{
    static struct session session;
    static struct check_file file; /* An abandoned search still reads it. */
    cJSON *object = json ? cJSON_CreateObject() : NULL;
    session.json = json ? cJSON_AddArrayToObject(object, "files") : NULL;
    size_t done = 0;
    for (; done < paths->count && !interrupted(); done++) {
        file = *request;
        file.path = paths->names[done];
        if (!check_one(&session, &file)) {
            break;
        }
    }
    if (json) {
        (void)cJSON_AddBoolToObject(object, "stopped", done < paths->count);
    }
    if (json && !result_json_print(object)) {
        return EXIT_FAULT;
    }
    if (!json && session.judged > 1) {
        put_summary(&session);
    }
    if (done < paths->count) {
        errors_add("stopped at %s; %zu of %zu files were checked", paths->names[done], done,
                   paths->count);
        (void)fflush(stdout);
        _exit(interrupt_exit_code()); /* Without freeing what the search uses. */
    }
    return session.bad > 0 ? EXIT_INPUT : session.unmet ? EXIT_UNMET : EXIT_MET;
}

/* A model of registers and the like, of transactions or of logs. */
static bool check_model(const char *name)
{
    struct suggestion suggestion = {.word = name};
    if (!name || suggest_among(&suggestion, check_log_models) >= 0 || sim_model_find(name) ||
        sim_txn_model_find(name) != SIM_TXN_MODEL_COUNT) {
        return true;
    }
    for (size_t i = 0; i < sim_model_count; i++) {
        suggest_consider(&suggestion, sim_model_name(&sim_models[i]));
    }
    for (uint32_t i = 0; i < SIM_TXN_MODEL_COUNT; i++) {
        suggest_consider(&suggestion, sim_txn_model_name(i));
    }
    return errors_add("--model: there is no model '%s'%s\nSee: fallacy list models", name,
                      suggest_text(&suggestion, "").text);
}

static bool check_type(const char *name)
{
    static const char *const others[] = {"txn", "bank", "log"};
    enum { OTHERS = sizeof others / sizeof *others };
    struct suggestion suggestion = {.word = name};
    for (uint32_t i = 0; name && i < SIM_OBJECT_COUNT + OTHERS; i++) {
        const char *type =
            i < SIM_OBJECT_COUNT ? sim_object_names[i] : others[i - SIM_OBJECT_COUNT];
        if (suggest_consider(&suggestion, type)) {
            return true;
        }
    }
    char types[160] = "";
    for (uint32_t i = 0; i < SIM_OBJECT_COUNT; i++) {
        SIM_APPEND(types, " %s,", sim_object_names[i]);
    }
    return !name ||
           errors_add("--type: there is no type '%s'%s\nThe types are%s %s, %s and %s", name,
                      suggest_text(&suggestion, "").text, types, others[0], others[1], others[2]);
}

int command_check(int argc, char **argv)
{
    struct check_file request = {.budget = {.steps = STEPS_STANDARD}};
    uint64_t memory_mib = MEMORY_STANDARD_MIB;
    bool json = false;
    const struct option_row options[] = {
        {"model", OPTION_TEXT, &request.model, NULL},
        {"type", OPTION_TEXT, &request.type, NULL},
        {"initial", OPTION_TEXT, &request.initial, NULL},
        {"budget", OPTION_U64, &request.budget.steps, NULL},
        {"memory", OPTION_U64, &memory_mib, NULL},
        {"json", OPTION_FLAG, &json, NULL},
        {NULL, OPTION_FLAG, NULL, NULL},
    };
    const char **words = calloc((size_t)argc + 1, sizeof *words);
    int code = EXIT_INPUT;
    if (!words) {
        code = EXIT_FAULT;
    } else if (options_read(options, argc, argv, words, 1, argc) && check_model(request.model) &&
               check_type(request.type)) {
        struct check_paths paths = {0};
        const size_t mib = memory_mib < SIZE_MAX >> 20 ? (size_t)memory_mib : SIZE_MAX >> 20;
        request.budget.memory_bytes = mib << 20;
        code = check_paths_gather(&paths, words) ? check_all(&request, &paths, json) : EXIT_INPUT;
        check_paths_release(&paths);
    }
    free(words);
    return code;
}
