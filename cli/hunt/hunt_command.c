/* `fallacy hunt`: search for bugs, and save each as a regression test. */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/common/cores.h"
#include "cli/hunt/hunt_report.h"
#include "cli/hunt/tree.h"
#include "cli/sweep/shard.h"
#include "nodes/supervisor/machine.h"
#include "reports/base/errors.h"
#include "reports/base/printer.h"
#include "reports/output/output.h"
#include "scenarios/src/run/interrupt.h"
#include "scenarios/src/run/progress.h"
#include "scenarios/src/values/units.h"
#include "sim/base/text.h"

#define SEEDS_LAST UINT64_C(1000000000)
#define PAGES_MAX 4              /* Of a hunt with a test, because each takes three runs. */
#define OUT_MAX (PATH_MAX - 256) /* Leaves room for the names of files. */

static bool read_words(struct hunt *h, int argc, char **argv)
{
    struct hunt_search *s = &h->search;
    char problem[UNITS_PROBLEM_MAX];
    const char *length = NULL;
    const char *seeds = NULL;
    const char *shard = NULL;
    uint64_t jobs = cores_available();
    h->out = "findings";
    h->budget = LASTING_BUDGET;
    s->causes_max = HUNT_CAUSES_MAX;
    s->first_seed = 1;
    s->last_seed = SEEDS_LAST;
    const struct option_row options[] = {
        {"for", OPTION_TEXT, &length, NULL},
        {"survives", OPTION_TEXT, &h->options.survives, NULL},
        {"faults", OPTION_TEXT, &h->options.faults, NULL},
        {"spare", OPTION_LIST, &h->options.spare, NULL},
        {"accept", OPTION_LIST, &h->options.accept, NULL},
        {"out", OPTION_TEXT, &h->out, NULL},
        {"findings", OPTION_U64, &s->causes_max, NULL},
        {"budget", OPTION_U64, &h->budget, NULL},
        {"seeds", OPTION_TEXT, &seeds, NULL},
        {"shard", OPTION_TEXT, &shard, NULL},
        {"jobs", OPTION_U64, &jobs, NULL},
        {"set", OPTION_LIST, &h->sets, NULL},
        {"json", OPTION_FLAG, &h->json, NULL},
        OPTION_ROWS_CODE,
        {NULL, OPTION_FLAG, NULL, NULL},
    };
    if (!options_read(options, argc, argv, &h->file, 1, 1)) {
        return false;
    }
    s->for_ns = seeds ? SIM_TIME_MAX : 60 * SIM_S;
    if (length && (units_parse(length, UNITS_DURATION, &s->for_ns, problem) || s->for_ns == 0)) {
        return errors_add("--for: expected a duration such as 10min; got '%s'", length);
    }
    if (s->causes_max < 1 || s->causes_max > HUNT_CAUSES_MAX) {
        return errors_add("--findings: from 1 to %d", HUNT_CAUSES_MAX);
    }
    if (!h->out[0] || strlen(h->out) > OUT_MAX) {
        return errors_add("--out: expected the name of a folder");
    }
    return (!seeds || options_seeds(seeds, &s->first_seed, &s->last_seed)) &&
           (!shard || shard_choose(shard, &s->first_seed, &s->last_seed)) &&
           options_jobs(jobs, &s->jobs);
}

/* With its parents. */
static bool make_folder(const char *folder)
{
    char path[PATH_MAX] = "";
    SIM_APPEND(path, "%s/", folder);
    for (char *slash = strchr(path + 1, '/'); slash; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        (void)mkdir(path, 0777);
        *slash = '/';
    }
    return access(path, W_OK | X_OK) == 0 ||
           errors_add("--out: %s cannot be written: %s", folder, strerror(errno));
}

static bool is_empty(const char *folder)
{
    DIR *list = opendir(folder);
    if (!list) {
        return false;
    }
    int count = 0;
    while (readdir(list)) {
        count++;
    }
    (void)closedir(list);
    return count <= 2; /* "." and ".." */
}

/* The mark hides the folder from the programs, whose runs the findings would change. */
static bool prepare_out(const struct hunt *h)
{
    char mark[PATH_MAX] = "";
    SIM_APPEND(mark, "%s/" MACHINE_HIDING_MARK, h->out);
    return make_folder(h->out) &&
           (!h->system.wishes || !is_empty(h->out) || output_write(mark, "", 0));
}

/* Fail before the search if findings cannot be saved, but leave no new folder. */
static bool check_out(const struct hunt *h)
{
    if (access(h->out, F_OK) == 0) {
        return prepare_out(h);
    }
    const bool good = make_folder(h->out);
    (void)rmdir(h->out);
    return good;
}

/* ---- Findings -------------------------------------------------------------------------------- */

/* The other findings have their own tests, so this one passes when its bug is fixed. */
static void accept_others(const struct hunt *h, const struct hunt_cause *cause, cJSON *test)
{
    for (uint32_t i = 0; i < h->search.cause_count; i++) {
        const struct outcome_failure *other = &h->search.causes[i].first.failure;
        if (strstr(other->check.text, "tests_pass") &&
            !strstr(cause->first.failure.detail, other->detail)) {
            hunt_accept(&h->system, test, other->detail);
        }
    }
}

static bool save_test(struct hunt *h, size_t place, uint64_t budget)
{
    const struct hunt_cause *cause = &h->search.causes[place];
    struct hunt_finding *f = &h->findings[place];
    cJSON *starts = cJSON_CreateArray();
    for (uint64_t i = 0; i < cause->count && i < HUNT_EXAMPLES_MAX; i++) {
        (void)cJSON_AddItemToArray(starts, hunt_draw(&h->system, cause->seeds[i], false));
    }
    if (!starts || !starts->child) {
        cJSON_Delete(starts);
        return errors_no_memory();
    }
    cJSON_Delete(f->lasting.mildest);
    f->lasting = (struct lasting){.origin = h->system.stated.file,
                                  .failure = &cause->first.failure,
                                  .budget = budget,
                                  .wishes = h->system.wishes};
    lasting_make(&f->lasting, starts);
    accept_others(h, cause, f->lasting.test);
    const bool saved = tree_save(f->lasting.test, f->lasting.origin, f->test);
    cJSON_Delete(f->lasting.test);
    f->lasting.test = NULL;
    cJSON_Delete(starts);
    return saved;
}

/* Save the failing run at once, so that a stopped hunt loses nothing. */
static bool found(void *context, const struct hunt_cause *cause)
{
    struct hunt *h = context;
    const size_t place = (size_t)(cause - h->search.causes);
    struct hunt_finding *f = &h->findings[place];
    if (!prepare_out(h)) {
        return false;
    }
    /* An earlier hunt's test keeps its name. */
    for (unsigned number = 1; number == 1 || access(f->test, F_OK) == 0; number++) {
        f->name[0] = f->test[0] = '\0';
        SIM_APPEND(f->name, "%s-%" PRIu64, cause->first.failure.check.text, cause->first.seed);
        if (number > 1) {
            SIM_APPEND(f->name, "-%u", number);
        }
        SIM_APPEND(f->test, "%s/%s.json", h->out, f->name);
    }
    if (!h->json) {
        progress_end();
        (void)printf("Seed %" PRIu64 ": %s is %s\n", cause->first.seed,
                     cause->first.failure.check.text,
                     sim_verdict_name(cause->first.failure.verdict));
        (void)fflush(stdout);
    }
    return save_test(h, place, 0);
}

/* Run another command in a child process, with its standard output in a file. `result` names what
 * it makes, and is emptied if it fails. The child has the plug-ins and the trust of the hunt. */
static void delegate(int (*command)(int, char **), const char *const *words, const char *output,
                     char *result)
{
    char *argv[16] = {NULL};
    assert(result);
    int argc = 0;
    int status = -1;
    for (; words[argc]; argc++) {
        argv[argc] = (char *)(uintptr_t)words[argc];
    }
    (void)fflush(NULL);
    const pid_t parent = getpid();
    const pid_t pid = interrupted() ? -1 : fork();
    if (pid == 0) {
        if (prctl(PR_SET_PDEATHSIG, SIGTERM) != 0 || getppid() != parent) {
            _exit(EXIT_FAULT);
        }
        const int file = open(output, O_WRONLY | O_CREAT | O_TRUNC, 0666);
        if (file < 0 || dup2(file, STDOUT_FILENO) < 0) {
            _exit(EXIT_INPUT);
        }
        printer_start(); /* A file gets no colours. */
        const int code = command(argc, argv);
        _exit(fflush(stdout) == 0 ? code : EXIT_INPUT);
    }
    while (pid > 0 && waitpid(pid, &status, 0) < 0 && errno == EINTR) {
        (void)kill(pid, SIGTERM);
    }
    if (status != 0 && !interrupted()) {
        errors_note("`%s` could not make %s", words[0], result);
    }
    if (status != 0) {
        result[0] = '\0';
    }
}

/* The small scenario is in a folder of its own, because it expects the violation. */
static void describe(const struct hunt *h, size_t place, uint64_t budget)
{
    struct hunt_finding *f = &h->findings[place];
    const char *check = h->search.causes[place].first.failure.check.text;
    char folder[PATH_MAX] = "";
    char events[24] = "";
    SIM_APPEND(folder, "%s/shrunk", h->out);
    (void)mkdir(folder, 0777);
    SIM_APPEND(f->shrunk, "%s/%s.json", folder, f->name);
    SIM_APPEND(f->explanation, "%s/%s.txt", h->out, f->name);
    SIM_APPEND(f->page, "%s/%s.html", h->out, f->name);
    SIM_APPEND(events, "%" PRIu64,
               budget / (sim_plan_takes_snapshots(&h->system.stated.plan) ? 8 : 200));
    if (!f->lasting.mildest) {
        delegate(command_shrink,
                 (const char *[]){"shrink", f->test, "--check", check, "--budget", events, "--out",
                                  f->shrunk, "--keep-settings", NULL},
                 "/dev/null", f->shrunk);
    } else if (!tree_save(f->lasting.mildest, f->lasting.origin, f->shrunk)) {
        f->shrunk[0] = '\0';
    }
    const char *small = f->shrunk[0] ? f->shrunk : f->test;
    delegate(command_explain, (const char *[]){"explain", small, "--check", check, NULL},
             f->explanation, f->explanation);
    if (f->lasting.mildest && place >= PAGES_MAX) {
        f->page[0] = '\0';
        return;
    }
    delegate(command_report, (const char *[]){"report", small, "--out", f->page, NULL}, "/dev/null",
             f->page);
}

/* Many findings mostly come from one bug, so beyond four they share their budget. */
static bool work_out(struct hunt *h)
{
    const uint32_t count = h->search.cause_count;
    const uint64_t budget = count > 4 ? h->budget / count * 4 : h->budget;
    for (uint32_t i = 0; i < count && budget > 0 && !interrupted(); i++) {
        if (h->search.causes[i].first.hung) {
            continue;
        }
        if (!h->json) {
            (void)printf("Making a test of %s; a smaller --budget takes less time\n",
                         h->findings[i].name);
            (void)fflush(stdout);
        }
        if (!save_test(h, i, budget)) {
            return false;
        }
        describe(h, i, budget);
    }
    return true;
}

/* A runaway may be a bug too, but no check says so, and so its scenario is no test. */
static bool save_cut_short(struct hunt *h)
{
    const uint64_t seed = h->search.firsts[HUNT_CUT_SHORT].seed;
    if (h->search.counts[HUNT_CUT_SHORT] == 0) {
        return true;
    }
    if (!prepare_out(h)) {
        return false;
    }
    SIM_APPEND(h->cut_short, "%s/cut_short", h->out);
    (void)mkdir(h->cut_short, 0777);
    SIM_APPEND(h->cut_short, "/%" PRIu64 ".json", seed);
    cJSON *tree = hunt_draw(&h->system, seed, false);
    const bool saved = tree_save(tree, h->system.stated.file, h->cut_short);
    cJSON_Delete(tree);
    return saved;
}

/* ---- The command ----------------------------------------------------------------------------- */

static int hunt(struct hunt *h)
{
    h->search.system = &h->system;
    h->search.found = found;
    h->search.context = h;
    if (!hunt_system_load(&h->system, h->file, &h->sets, &h->options) ||
        !(h->system.wishes ? traffic_learn(&h->system) : hunt_system_works(&h->system))) {
        return EXIT_INPUT;
    }
    if (h->system.wishes && !h->json && !interrupted()) {
        hunt_report_traffic(&h->system);
    }
    if (!check_out(h) || !hunt_search_run(&h->search) || !save_cut_short(h) || !work_out(h)) {
        return EXIT_INPUT;
    }
    if (h->search.tally.ended == 0 && !interrupted()) {
        const struct hunt_search *s = &h->search;
        const enum hunt_end end = s->counts[HUNT_REFUSED] ? HUNT_REFUSED : HUNT_CUT_SHORT;
        errors_in(h->file, 0, "no seed ran to its end; seed %" PRIu64 ": %s%s%s",
                  s->firsts[end].seed, s->firsts[end].failure.detail,
                  h->cut_short[0] ? "; see " : "", h->cut_short);
        return EXIT_INPUT;
    }
    if (!h->json) {
        hunt_report_text(h);
    } else if (!hunt_report_json(h)) {
        return EXIT_FAULT;
    }
    return h->search.cause_count > 0 || h->search.gaps.inconclusive ? EXIT_UNMET : EXIT_MET;
}

int command_hunt(int argc, char **argv)
{
    struct hunt *h = calloc(1, sizeof *h);
    struct hunt_finding *findings = calloc(HUNT_CAUSES_MAX, sizeof *findings);
    int code = EXIT_FAULT;
    if (!h || !findings) {
        errors_no_memory();
    } else {
        h->findings = findings;
        code = read_words(h, argc, argv) ? hunt(h) : EXIT_INPUT;
        hunt_system_release(&h->system);
        free((void *)h->sets.items);
        free((void *)h->options.spare.items);
        free((void *)h->options.accept.items);
        for (uint32_t i = 0; i < h->search.cause_count; i++) {
            cJSON_Delete(findings[i].lasting.mildest);
        }
    }
    free(findings);
    free(h);
    return code;
}
