#include "nodes/service/failures.h"

#include <regex.h>
#include <stdio.h>
#include <stdlib.h>

#include "nodes/supervisor/secrets.h"
#include "sim/base/heap.h"
#include "sim/base/text.h"

#define LINE_BYTES 2048
#define GROUPS 5
#define TELLING_LINES 5 /* A line that sounds like a failure beats so many later ones. */

/* ---- Lines and patterns -------------------------------------------------------------------- */

struct pattern {
    const char *text;
    bool is_compiled;
    regex_t compiled;
};

/* `groups` may be NULL. */
static bool matches(struct pattern *pattern, const char *line, regmatch_t *groups)
{
    if (!pattern->is_compiled) {
        pattern->is_compiled = regcomp(&pattern->compiled, pattern->text, REG_EXTENDED) == 0;
        assert(pattern->is_compiled);
    }
    return regexec(&pattern->compiled, line, groups ? GROUPS : 0, groups, 0) == 0;
}

static char *group_text(const char *line, regmatch_t group, char text[LINE_BYTES])
{
    (void)snprintf(text, LINE_BYTES, "%.*s", (int)(group.rm_eo - group.rm_so), line + group.rm_so);
    return text;
}

/* Copy the next line, and move behind it. A long one is masked first, so that no secret is cut. */
static bool take_line(const char **text, char line[LINE_BYTES])
{
    if (!**text) {
        return false;
    }
    const size_t length = strcspn(*text, "\n");
    char *masked = length >= LINE_BYTES ? secrets_mask(*text, &(size_t){length}) : NULL;
    (void)snprintf(line, LINE_BYTES, "%.*s", (int)length, masked ? masked : *text);
    free(masked);
    *text += length + ((*text)[length] == '\n');
    return true;
}

static bool has_line(struct pattern *pattern, const char *text)
{
    for (char line[LINE_BYTES]; take_line(&text, line);) {
        if (matches(pattern, line, NULL)) {
            return true;
        }
    }
    return false;
}

void output_remove_colours(char *output)
{
    char *end = output;
    for (const char *at = output; *at; at += *at != '\0') {
        if (at[0] == '\033' && at[1] == '[') {
            at += 2 + strspn(at + 2, "0123456789;?");
        } else if (*at != '\r') {
            *end++ = *at;
        }
    }
    *end = '\0';
}

/* ---- One failure --------------------------------------------------------------------------- */

/* Append masked words, with one space in place of any gap. */
static void append_words(char *text, size_t size_bytes, const char *words)
{
    char *masked = secrets_mask(words, &(size_t){strlen(words)});
    size_t length = strlen(text);
    bool has_gap = true;
    const char *at = masked;
    for (; *at && length + 2 < size_bytes; at++) {
        const bool is_gap = (unsigned char)*at <= ' ';
        if (!is_gap && has_gap && length > 0) {
            text[length++] = ' ';
        }
        text[length] = *at;
        length += !is_gap;
        has_gap = is_gap;
    }
    for (; (*at & 0xc0) == 0x80 && at > masked && length > 0; at--) { /* Keep UTF-8 whole. */
        length--;
    }
    text[length] = '\0';
    free(masked);
}

static struct failure failure_named(const char *name)
{
    struct failure failure = {.has_failed = false};
    append_words(failure.name, sizeof failure.name, name);
    for (char *colon; (colon = strstr(failure.name, ": "));) { /* That begins the message. */
        *colon = ',';
    }
    return failure;
}

struct failure *failures_add(struct failures *failures, const char *name)
{
    const bool has_room = sim_heap_room(&failures->list, failures->count, sizeof *failures->list);
    assert(has_room);
    failures->list[failures->count] = failure_named(name);
    return &failures->list[failures->count++];
}

void failure_append(struct failure *failure, const char *words)
{
    append_words(failure->message, sizeof failure->message, words);
}

static void take_place(struct failure *failure, const char *line)
{
    static struct pattern place = {"([[:alnum:]_./@+-]+\\.(py|go|rs|java|kt|scala|[cm]?[jt]s|rb|c|"
                                   "cc|cpp))(:|\", line )([0-9]+)"};
    static struct pattern foreign = {
        "-packages/|/lib/python|node_modules/|/pkg/mod/|/src/(runtime|testing)/|/\\.cargo/|/rustc/|"
        "[ \t/](org\\.(junit|opentest4j|hamcrest|assertj)|junit|java|jdk|sun)\\.[[:alnum:]_.$/<>]+"
        "\\("};
    regmatch_t groups[GROUPS];
    if (!matches(&place, line, groups) || matches(&foreign, line, NULL)) {
        return;
    }
    char text[LINE_BYTES];
    const char *slash = strrchr(group_text(line, groups[1], text), '/');
    SIM_APPEND(text, ":%s", group_text(line, groups[4], (char[LINE_BYTES]){0}));
    secrets_mask_into(failure->place, sizeof failure->place, slash ? slash + 1 : text);
}

void failure_find_place(struct failure *failure, const char *trace)
{
    for (char line[LINE_BYTES]; !failure->place[0] && take_line(&trace, line);) {
        take_place(failure, line);
    }
}

void failure_describe(const struct failure *f, char *text, size_t size_bytes)
{
    text[0] = '\0';
    sim_append(text, size_bytes, "failed%s%s%s%s%s%s", f->name[0] ? " in " : "", f->name,
               f->place[0] ? " at " : "", f->place, f->message[0] ? ": " : "", f->message);
}

/* ---- The output of runners ----------------------------------------------------------------- */

enum action {
    BEGINS = 1 << 0,    /* A new case of this name. */
    RESUMES = 1 << 1,   /* The same, unless there is one. */
    FAILS = 1 << 2,     /* The current case has failed, */
    PASSES = 1 << 3,    /* or only cases within it have. */
    SAYS = 1 << 4,      /* Its message, unless it has one. */
    SAYS_REST = 1 << 5, /* Its message follows the match. */
    REPLACES = 1 << 6,  /* Another message and place. */
    ADDS = 1 << 7,      /* More of its message. */
    CONTINUES = 1 << 8, /* So are the next lines, until a rule matches. */
    MOVES = 1 << 9,     /* Another place. */
    SKIPS = 1 << 10,    /* The line has no place. */
    ENDS = 1 << 11,     /* The next lines belong to no case. */
    FORGETS = 1 << 12,  /* Later cases may have the same names. */
    RESTARTS = 1 << 13, /* All failures are printed again. */
};

struct rule {
    unsigned actions;
    unsigned group;
    struct pattern pattern;
};

#define RULE(actions, group, text)                                                                 \
    {                                                                                              \
        actions, group,                                                                            \
        {                                                                                          \
            text                                                                                   \
        }                                                                                          \
    }
#define RUNNER(name, ...) static struct rule name##_rules[] = {__VA_ARGS__, {0}};
#include "nodes/service/runners.def"

struct reader {
    struct failures cases;
    size_t first; /* That a name may refer to. */
    struct failure *current;
    bool continues;
};

static void select_case(struct reader *r, const char *name, bool resumes)
{
    const struct failure wanted = failure_named(name);
    for (size_t i = r->cases.count; resumes && i-- > r->first;) {
        if (strcmp(r->cases.list[i].name, wanted.name) == 0) {
            r->current = &r->cases.list[i];
            return;
        }
    }
    r->current = failures_add(&r->cases, name);
}

static void change_case(struct failure *f, unsigned actions, const char *line, const char *words)
{
    f->has_failed = (f->has_failed || actions & FAILS) && !(actions & PASSES);
    if (actions & REPLACES) {
        f->message[0] = f->place[0] = '\0';
    }
    if (actions & (REPLACES | ADDS | SAYS_REST) || (actions & SAYS && !f->message[0])) {
        failure_append(f, words);
    }
    if (actions & MOVES || (!f->place[0] && !(actions & (SKIPS | ENDS)))) {
        take_place(f, line);
    }
}

static void read_line(struct reader *r, struct rule *rule, const char *line)
{
    regmatch_t groups[GROUPS];
    char text[LINE_BYTES];
    while (rule->pattern.text && !matches(&rule->pattern, line, groups)) {
        rule++;
    }
    const unsigned actions = rule->pattern.text ? rule->actions
                             : r->continues     ? ADDS | CONTINUES
                                                : 0;
    const char *words = rule->pattern.text ? group_text(line, groups[rule->group], text) : line;
    if (actions & (BEGINS | RESUMES)) {
        select_case(r, words, actions & RESUMES);
    }
    if (r->current) {
        change_case(r->current, actions, line,
                    actions & SAYS_REST ? line + groups[0].rm_eo : words);
    }
    for (size_t i = 0; actions & RESTARTS && i < r->cases.count; i++) {
        r->cases.list[i].has_failed = false;
    }
    r->continues = actions & CONTINUES;
    r->current = actions & ENDS ? NULL : r->current;
    r->first = actions & FORGETS ? r->cases.count : r->first;
}

/* Go reports a test as failed if one of its subtests has. */
static bool only_holds_failures(const struct failures *cases, size_t parent)
{
    const struct failure *f = &cases->list[parent];
    const size_t length = strlen(f->name);
    for (const struct failure *g = f + 1; !f->message[0] && g < cases->list + cases->count; g++) {
        if (g->has_failed && strncmp(g->name, f->name, length) == 0 && g->name[length] == '/') {
            return true;
        }
    }
    return false;
}

static void read_runner(struct failures *failures, struct rule *rules, const char *output)
{
    struct reader r = {.current = NULL};
    for (char line[LINE_BYTES]; take_line(&output, line);) {
        read_line(&r, rules, line);
    }
    for (size_t i = 0; i < r.cases.count; i++) {
        if (r.cases.list[i].has_failed && !only_holds_failures(&r.cases, i)) {
            *failures_add(failures, "") = r.cases.list[i];
        }
    }
    free(r.cases.list);
}

void failures_read_output(struct failures *failures, const char *output)
{
    struct rule *const others[] = {unittest_rules, go_rules, cargo_rules, junit_rules, node_rules};
    const size_t reported = failures->count;
    read_runner(failures, pytest_rules, output);
    if (failures->count == reported) {
        read_runner(failures, pytest_summary_rules, output);
    }
    for (size_t i = 0; i < sizeof others / sizeof(struct rule *); i++) {
        read_runner(failures, others[i], output);
    }
    if (failures->count - reported <= reported) {
        failures->count = reported;
    }
}

/* ---- Any other output ---------------------------------------------------------------------- */

static void find_telling_line(const char *output, char telling[LINE_BYTES])
{
    static struct pattern noise = {
        "^([ \t]|[^[:alnum:]]*$|FAIL(ED)?$|FAIL\t|exit status |make(\\[[0-9]+\\])?: \\*|npm |"
        "Node\\.js v|note: |goroutine |created by |[^ ]+\\(.*\\)$|\\[signal |no tests ran)"};
    static struct pattern alarm = {"FAIL|[Aa]ssert|^panic: |^fatal error: |^SUMMARY: "};
    uint32_t lead_lines = 0;
    telling[0] = '\0';
    for (char line[LINE_BYTES]; take_line(&output, line);) {
        if (matches(&noise, line, NULL) && (telling[0] || !line[0])) {
            continue;
        }
        const bool alarms = matches(&alarm, line, NULL);
        if (alarms || lead_lines == 0) {
            memcpy(telling, line, strlen(line) + 1);
        }
        lead_lines = alarms ? TELLING_LINES : lead_lines - (lead_lines > 0);
    }
}

void failures_add_last_words(struct failures *failures, const char *output, const char *how)
{
    char line[LINE_BYTES];
    struct failures crashes = {0};
    struct failure *failure = failures_add(failures, "");
    find_telling_line(output, line);
    failure_append(failure, line[0] ? line : "it");
    failure_append(failure, line[0] ? "" : how);
    read_runner(&crashes, crash_rules, output);
    const struct failure *last = crashes.count ? &crashes.list[crashes.count - 1] : NULL;
    if (last && last->message[0] && /* Else the program has gone on after it. */
        (strstr(failure->message, last->message) || strstr(last->message, failure->message))) {
        *failure = *last;
    }
    free(crashes.list);
}

/* The summaries of unittest and `go test -v` count a skipped case as a success. */
static bool shows_only_skips(const char *output)
{
    static struct pattern skip = {"^ *--- SKIP|^s+$|\\.\\.\\. skipped "};
    static struct pattern success = {"^s*\\.|(^| )ok$"};
    return has_line(&skip, output) && !has_line(&success, output);
}

enum cases_run output_cases_run(const char *output)
{
    static struct pattern passed = {
        "(^| )[1-9][0-9]* (passed|tests successful)|^ *--- PASS|^OK \\([1-9]|"
        "^(#|\xe2\x84\xb9) pass [1-9]|Tests run: [1-9]"};
    static struct pattern ran = {"^ok  \t[^[]*$|^Ran [1-9][0-9]* test"};
    static struct pattern none = {
        "^test result: ok\\. 0 passed|\\[no test(s to run| files)\\]|^Ran 0 tests|^OK \\(0 tests|"
        "^(=+ )?[0-9]+ (skipped|deselected).* in [0-9.]+s|^(#|\xe2\x84\xb9) pass 0|"
        " 0 tests successful|No tests to run|^testing: warning: no tests to run"};
    static struct pattern maven_skipped = {"Tests run: ([0-9]+), .*Skipped: \\1$"};
    static struct pattern maven_ran = {"Tests run: [1-9].*Skipped: 0"};
    if (has_line(&maven_skipped, output) && !has_line(&maven_ran, output)) {
        return CASES_NONE;
    }
    if (has_line(&passed, output)) {
        return CASES_PASSED;
    }
    if (has_line(&ran, output)) {
        return shows_only_skips(output) ? CASES_NONE : CASES_PASSED;
    }
    return has_line(&none, output) ? CASES_NONE : CASES_UNKNOWN;
}

bool output_lacks_test(const char *output)
{
    static struct pattern lacks = {
        "^(=+ )?no tests ran|^NO TESTS RAN|^ERROR: file or directory not found|"
        "python[0-9.]*: (can't open file|No module named)|sh: 0: cannot open|^Could not find '|"
        "^Error: (Cannot find module|Could not find or load main class|Unable to access jarfile)|"
        "^error: (no test target|could not find `Cargo.toml`)|: directory not found$|"
        "^go: (go.mod file not found|cannot find main module)|No rule to make target"};
    return has_line(&lacks, output);
}
