/* Create, begin, finish and close a recording; and write its outcome rows. */
#include "reports/recording/recording_internal.h"
#include "scenarios/src/run/gaps.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    PAGE_BYTES_TRACE = 32768, /* Fewer pages to find and to journal; a third faster than 4096. */
    PAGE_BYTES = 4096,        /* Every table takes a page at least. */
    OUTCOMES_PER_COMMIT = 64,
};

static const char *const level_names[] = {"outcome", "history", "trace"};
static const char add_run[] = "insert or replace into run values (?, ?, ?, ?, ?, ?, ?, ?)";

const char *recording_level_name(enum recording_level level)
{
    return level_names[level];
}

bool recording_level_parse(const char *name, enum recording_level *level)
{
    for (int i = RECORDING_OUTCOME; i <= RECORDING_TRACE; i++) {
        if (strcmp(name, level_names[i]) == 0) {
            *level = (enum recording_level)i;
            return true;
        }
    }
    return false;
}

/* ---- Errors and SQL -------------------------------------------------------------------------- */

/* SQLite's "disk I/O error" lacks the reason, so add it. */
static void describe_sqlite_error(struct recording *recording)
{
    const int code = sqlite3_errcode(recording->db);
    const int system_error = sqlite3_system_errno(recording->db);
    const char *why = code == SQLITE_FULL ? "the disk is full" : sqlite3_errmsg(recording->db);
    if (system_error != 0 && code != SQLITE_FULL) {
        snprintf(recording->error, sizeof recording->error, "cannot write %s: %s (%s)",
                 recording->file, why, strerror(system_error));
    } else {
        snprintf(recording->error, sizeof recording->error, "cannot write %s: %s", recording->file,
                 why);
    }
}

enum sim_status recording_fail(struct recording *recording, const char *format, ...)
{
    if (recording->failed) {
        return SIM_EIO;
    }
    recording->failed = true;
    if (!format) {
        describe_sqlite_error(recording);
        return SIM_EIO;
    }
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(recording->error, sizeof recording->error, format, arguments);
    va_end(arguments);
    return SIM_EIO;
}

const char *recording_error(const struct recording *recording)
{
    return recording->failed ? recording->error : NULL;
}

enum sim_status recording_execute(struct recording *recording, const char *sql)
{
    if (!recording->failed && sqlite3_exec(recording->db, sql, NULL, NULL, NULL) != SQLITE_OK) {
        return recording_fail(recording, NULL);
    }
    return recording->failed ? SIM_EIO : SIM_OK;
}

/* The statement for `sql`, which is prepared at its first use. NULL after an error. */
static sqlite3_stmt *statement_of(struct recording *recording, const char *sql)
{
    struct recording_statement *s = recording->statements;
    while (s->sql && s->sql != sql) {
        s++;
    }
    assert(s + 1 < recording->statements + RECORDING_STATEMENTS_MAX);
    if (!recording->failed && !s->sql &&
        sqlite3_prepare_v3(recording->db, sql, -1, SQLITE_PREPARE_PERSISTENT, &s->prepared, NULL) !=
            SQLITE_OK) {
        recording_fail(recording, NULL);
    }
    s->sql = sql;
    return recording->failed ? NULL : s->prepared;
}

static void close_database(struct recording *recording)
{
    for (struct recording_statement *s = recording->statements; s->sql; s++) {
        sqlite3_finalize(s->prepared);
        *s = (struct recording_statement){0};
    }
    sqlite3_close(recording->db);
}

static void bind_number(sqlite3_stmt *statement, int place, bool present, int64_t value)
{
    (void)(present ? sqlite3_bind_int64(statement, place, value)
                   : sqlite3_bind_null(statement, place));
}

/* Bind the next argument, whose type is given by a letter. */
static void bind(sqlite3_stmt *statement, int place, char type, va_list *arguments)
{
    switch (type) {
    case 'i':
        sqlite3_bind_int64(statement, place, va_arg(*arguments, int64_t));
        break;
    case 'u': {
        const uint64_t value = va_arg(*arguments, uint64_t);
        bind_number(statement, place, value != UINT64_MAX, (int64_t)value);
        break;
    }
    case 'w': {
        const uint32_t value = va_arg(*arguments, uint32_t);
        bind_number(statement, place, value != UINT32_MAX, value);
        break;
    }
    case 'o': {
        const bool present = va_arg(*arguments, int);
        bind_number(statement, place, present, va_arg(*arguments, int64_t));
        break;
    }
    case 't':
    case 'T': {
        const char *text = va_arg(*arguments, const char *);
        const bool present = type == 't' || text[0];
        sqlite3_bind_text(statement, place, present ? text : NULL, -1, SQLITE_STATIC);
        break;
    }
    default:
        assert(type == 'n');
        sqlite3_bind_null(statement, place);
        break;
    }
}

void recording_row(struct recording *recording, const char *sql, const char *types, ...)
{
    sqlite3_stmt *statement = statement_of(recording, sql);
    if (!statement) {
        return;
    }
    assert((int)strlen(types) == sqlite3_bind_parameter_count(statement));
    va_list arguments;
    va_start(arguments, types);
    for (int place = 1; types[place - 1]; place++) {
        bind(statement, place, types[place - 1], &arguments);
    }
    va_end(arguments);
    if (sqlite3_step(statement) != SQLITE_DONE) {
        recording_fail(recording, NULL);
    }
    sqlite3_reset(statement);
}

char *recording_end_text(struct recording *recording, sqlite3_str *text, char last)
{
    sqlite3_str_appendchar(text, 1, last);
    char *whole = sqlite3_str_finish(text);
    if (!whole) {
        recording_fail(recording, "out of memory");
    }
    return whole;
}

/* ---- Begin ----------------------------------------------------------------------------------- */

struct recording *recording_create(const char *file, char *error, size_t error_bytes)
{
    if (recording_check_target(file, error, error_bytes) != SIM_OK) {
        return NULL;
    }
    struct recording *recording = calloc(1, sizeof *recording);
    const size_t size = strlen(file) + sizeof ".partial";
    if (recording) {
        recording->file = strdup(file);
        recording->partial = malloc(size);
    }
    if (!recording || !recording->file || !recording->partial) {
        snprintf(error, error_bytes, "out of memory");
        recording_discard(recording);
        return NULL;
    }
    snprintf(recording->partial, size, "%s.partial", file);
    return recording;
}

void recording_add_input(struct recording *recording, const char *name, const char *digest,
                         const char *used)
{
    recording_row(recording,
                  "insert into input select ?1, ?2, ?3 where not exists "
                  "(select 1 from input where file = ?1 and digest = ?2)",
                  "ttt", name, digest, used);
}

static void add_identity(struct recording *recording, const struct recording_run *run,
                         const char *purpose)
{
    recording_row(recording, "insert into recording values (?, ?, ?, ?, ?, ?, 'unfinished')",
                  "tttttu", purpose, recording_level_name(run->level), run->version,
                  run->scenario_file, run->scenario_text, recording->plan->duration_ns);
    for (size_t i = 0; i < run->set_count; i++) {
        recording_row(recording, "insert into scenario_set values (?, ?)", "it", (int64_t)i,
                      run->sets[i]);
    }
    for (size_t i = 0; i < run->input_count; i++) {
        recording_add_input(recording, run->inputs[i].name, run->inputs[i].digest,
                            run->inputs[i].used);
    }
    for (size_t i = 0; i < run->plugin_count; i++) {
        recording_row(recording, "insert into plugin values (?, printf('%016x', ?))", "ti",
                      run->plugins[i].file, (int64_t)run->plugins[i].digest);
    }
}

static enum sim_status begin(struct recording *recording, const struct recording_run *run,
                             const struct sim_plan *plan, const char *purpose)
{
    assert(!recording->db);
    recording->level = run->level;
    recording->plan = plan;
    recording->seed = run->seed;
    const enum sim_status status =
        recording->in_memory
            ? recording_open_memory(recording)
            : recording_open_empty(recording,
                                   run->level == RECORDING_TRACE ? PAGE_BYTES_TRACE : PAGE_BYTES);
    if (status != SIM_OK) {
        return status;
    }
    add_identity(recording, run, purpose);
    if (!recording->in_memory) { /* Else they came with the image. */
        recording_add_outcome_names(recording);
    }
    recording_add_plan_outcome_names(recording);
    return recording->failed ? SIM_EIO : SIM_OK;
}

/* After a kill, the recording contains everything up to the last commit. */
static enum sim_status commit(struct recording *recording)
{
    recording_execute(recording, "commit");
    if (recording->in_memory) {
        recording_publish(recording);
    }
    return recording_execute(recording, "begin");
}

/* The first commit appears as a whole file. If SQLite wrote it, a kill could leave a file that
 * rolls back to nothing. */
static enum sim_status commit_first(struct recording *recording)
{
    if (recording->in_memory) {
        return commit(recording);
    }
    recording_execute(recording, "commit");
    if (recording_publish(recording) != SIM_OK) {
        return SIM_EIO;
    }
    close_database(recording);
    recording_open_file(recording);
    return recording_execute(recording, "begin");
}

const struct sim_sink *recording_begin_run(struct recording *recording,
                                           const struct recording_run *run,
                                           const struct sim_plan *plan)
{
    recording->in_memory = run->level == RECORDING_OUTCOME;
    if (begin(recording, run, plan, "run") != SIM_OK) {
        return NULL;
    }
    recording_row(recording, add_run, "itnnnnnn", (int64_t)run->seed, "unfinished");
    if (run->level != RECORDING_OUTCOME) {
        recording_add_plan(recording);
        recording_add_faults(recording, plan->faults, 0, plan->fault_count);
    }
    if (commit_first(recording) != SIM_OK || recording_events_begin(recording) != SIM_OK) {
        return NULL;
    }
    return &recording->sink;
}

enum sim_status recording_begin_sweep(struct recording *recording,
                                      const struct recording_run *sweep,
                                      const struct sim_plan *plan)
{
    struct recording_run identity = *sweep;
    identity.level = RECORDING_OUTCOME;
    if (begin(recording, &identity, plan, "sweep") != SIM_OK) {
        return SIM_EIO;
    }
    return commit_first(recording);
}

void recording_add_seeds(struct recording *recording, uint64_t first_seed, uint64_t last_seed)
{
    recording_row(recording, "insert into sweep values (?, ?)", "ii", (int64_t)first_seed,
                  (int64_t)last_seed);
}

void recording_add_cell(struct recording *recording, uint32_t cell, const char *setting,
                        const char *value)
{
    recording_row(recording, "insert into cell values (?, ?, ?)", "itt", (int64_t)cell, setting,
                  value);
}

void recording_add_gaps(struct recording *recording, const struct gaps *gaps)
{
    for (uint32_t i = 0; i < gaps->count; i++) {
        const struct gap *gap = &gaps->items[i];
        if (gap->kind != GAP_WORKER_DIED) { /* That seed has its own row. */
            recording_row(recording, "insert or replace into gap values (?, ?, ?)", "tti",
                          gap->text, gaps_kind_name(gap->kind), (int64_t)gap->accepted);
        }
    }
}

void recording_add_over_seeds(struct recording *recording, const char *expected, const char *value,
                              bool met)
{
    recording_row(recording, "insert or replace into over_seeds values (?, ?, ?)", "tTo", expected,
                  value, *value != '\0', (int64_t)met);
}

/* The measures of the plan as a JSON array, for sqlite3_free(). NULL: the recording has failed. */
static char *vector_of(struct recording *recording, const uint64_t *values)
{
    sqlite3_str *text = sqlite3_str_new(NULL);
    for (size_t i = 0, count = sim_measure_count(recording->plan); i < count; i++) {
        sqlite3_str_appendchar(text, 1, i ? ',' : '[');
        sqlite3_str_appendf(text, values[i] == SIM_UNMEASURED ? "null" : "%lld",
                            (long long)values[i]);
    }
    return recording_end_text(recording, text, ']');
}

void recording_add_cell_run(struct recording *recording, uint32_t cell, uint64_t seed,
                            const uint64_t *measures, bool met, const char *verdicts)
{
    char *vector = vector_of(recording, measures);
    recording_row(recording, "insert or replace into cell_measured values (?, ?, ?, ?, ?)", "iitit",
                  (int64_t)cell, (int64_t)seed, vector, (int64_t)met, verdicts);
    sqlite3_free(vector);
}

/* ---- Finish ---------------------------------------------------------------------------------- */

static void add_finding(struct recording *recording, uint64_t seed, const struct recording_check *c)
{
    const bool at = c->event != 0;
    if (!at && (!c->detail || !*c->detail)) {
        return;
    }
    recording_row(recording, "insert or replace into finding values (?, ?, ?, ?, ?)", "iiooT",
                  (int64_t)seed, recording_check_id(&c->check), at, (int64_t)c->at_ns, at,
                  (int64_t)c->event, c->detail);
}

static void add_verdicts(struct recording *recording, uint64_t seed,
                         const struct recording_check *checks, size_t count)
{
    sqlite3_str *text = sqlite3_str_new(NULL);
    sqlite3_str_appendchar(text, 1, '{');
    for (size_t i = 0; i < count; i++) {
        sqlite3_str_appendf(text, "%s\"%lld\":%lld", i ? "," : "",
                            (long long)recording_check_id(&checks[i].check),
                            (long long)recording_pack_verdict(&checks[i].check, checks[i].verdict,
                                                              checks[i].exercised));
        add_finding(recording, seed, &checks[i]);
    }
    char *vector = recording_end_text(recording, text, '}');
    recording_row(recording, "insert or replace into judged values (?, ?)", "it", (int64_t)seed,
                  vector);
    sqlite3_free(vector);
}

static void add_measures(struct recording *recording, uint64_t seed, const uint64_t *values)
{
    char *vector = vector_of(recording, values);
    recording_row(recording, "insert or replace into measured values (?, ?)", "it", (int64_t)seed,
                  vector);
    sqlite3_free(vector);
}

static void add_outages(struct recording *recording, const struct recording_result *result)
{
    const struct sim_plan *plan = recording->plan;
    for (size_t i = 0; i < result->outage_count; i++) {
        const struct sim_outage *o = &result->outages[i];
        recording_row(recording, "insert into outage values (?, ?, ?, ?, ?, ?, ?)", "ittTTii",
                      (int64_t)(i + 1), o->reads ? "reads" : "writes", plan->groups[o->group].name,
                      o->clients.scope == SIM_OF_ZONE ? sim_place_name(plan, o->clients) : "",
                      o->clients.scope == SIM_OF_WORKLOAD ? sim_place_name(plan, o->clients) : "",
                      (int64_t)o->from_ns, (int64_t)o->until_ns);
    }
}

static void hash_text(uint64_t hash, char text[17])
{
    (void)snprintf(text, 17, "%016" PRIx64, hash);
}

static void add_checkpoints(struct recording *recording, const struct recording_result *result)
{
    for (size_t i = 0; i < result->checkpoint_count; i++) {
        char hash[17];
        hash_text(result->checkpoints[i], hash);
        recording_row(recording, "insert into checkpoint values (?, ?)", "it",
                      (int64_t)((i + 1) * SIM_CHECKPOINT_EVERY), hash);
    }
}

enum sim_status recording_finish(struct recording *recording)
{
    return recording_execute(recording, "update recording set state = 'finished'");
}

enum sim_status recording_finish_result(struct recording *recording,
                                        const struct recording_result *result)
{
    if (recording->failed) {
        return SIM_EIO;
    }
    char hash[17];
    hash_text(result->hash, hash);
    const bool whole = !result->stopped;
    recording_row(recording, add_run, "itToiion", (int64_t)recording->seed,
                  whole ? "finished" : "unfinished", whole ? hash : "", whole,
                  (int64_t)result->events, (int64_t)result->simulated_ns, (int64_t)result->wall_ns,
                  whole, (int64_t)result->met);
    add_verdicts(recording, recording->seed, result->checks, result->check_count);
    add_measures(recording, recording->seed, result->measures);
    add_checkpoints(recording, result);
    if (recording->level != RECORDING_OUTCOME) {
        recording_events_flush(recording);
        recording_add_history(recording, result->history, result->history_count);
        add_outages(recording, result);
        recording_add_faults(recording, result->faults, recording->plan->fault_count,
                             result->fault_count);
    }
    if (whole) {
        return recording_finish(recording);
    }
    return recording->failed ? SIM_EIO : SIM_OK;
}

enum sim_status recording_add_outcome(struct recording *recording,
                                      const struct recording_outcome *outcome)
{
    if (recording->failed) {
        return SIM_EIO;
    }
    char hash[17];
    hash_text(outcome->hash, hash);
    const bool crashed = outcome->signal != 0;
    recording_row(recording, add_run, "itToonio", (int64_t)outcome->seed,
                  crashed ? "crashed" : "finished", crashed ? "" : hash, !crashed,
                  (int64_t)outcome->events, !crashed, (int64_t)outcome->simulated_ns,
                  (int64_t)(outcome->met && !crashed), crashed, (int64_t)outcome->signal);
    if (!crashed) {
        add_verdicts(recording, outcome->seed, outcome->checks, outcome->check_count);
    }
    if (outcome->measures && !crashed) {
        add_measures(recording, outcome->seed, outcome->measures);
    }
    if (++recording->outcomes_uncommitted == OUTCOMES_PER_COMMIT) {
        recording->outcomes_uncommitted = 0;
        return commit(recording);
    }
    return recording->failed ? SIM_EIO : SIM_OK;
}

/* ---- Close ----------------------------------------------------------------------------------- */

static void release(struct recording *recording)
{
    close_database(recording);
    free(recording->pending);
    free(recording->file);
    free(recording->partial);
    free(recording);
}

enum sim_status recording_close(struct recording *recording, char *error, size_t error_bytes)
{
    if (!recording) {
        return SIM_OK;
    }
    if (recording->db) {
        recording_events_flush(recording);
        recording_execute(recording, "commit");
        if (recording->in_memory) {
            recording_publish(recording);
        } else { /* Else an empty journal would remain. */
            recording_execute(recording, "pragma journal_mode = delete");
        }
    }
    const enum sim_status status = recording->failed ? SIM_EIO : SIM_OK;
    if (recording->failed) {
        snprintf(error, error_bytes, "%s", recording->error);
        recording_remove(recording);
    }
    release(recording);
    return status;
}

void recording_discard(struct recording *recording)
{
    if (recording) {
        recording_remove(recording);
        release(recording);
    }
}
