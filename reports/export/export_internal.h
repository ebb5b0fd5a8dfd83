/* Shared by the files of `export`, one for each format. */
#ifndef REPORTS_EXPORT_INTERNAL_H
#define REPORTS_EXPORT_INTERNAL_H

#include "reports/base/join.h"
#include "reports/export/export.h"

struct export
{
    struct reading *reading;
    const struct export_request *request;
    FILE *out; /* export_write() checks the stream for errors at the end. */
};

/* Finalises it. SIM_EINVAL if it ended by an error: the file is damaged. */
SIM_NODISCARD enum sim_status export_done(struct export *x, sqlite3_stmt *statement);

/* Is the time between --from and --to? */
static inline bool export_shows(const struct export *x, uint64_t time_ns)
{
    return time_ns >= x->request->from_ns &&
           (x->request->to_ns == 0 || time_ns < x->request->to_ns);
}

/* Does the model consist of transactions? */
static inline bool export_is_txn(enum export_model model)
{
    return model == EXPORT_LIST_APPEND || model == EXPORT_RW_REGISTER;
}

/* ---- export_history.c: clients' operations ------------------------------------------------- */

struct export_part {   /* One read or write of an operation. */
    uint32_t function; /* enum sim_function, never SIM_TXN. */
    uint64_t key;
    uint64_t value;    /* Written or appended. */
    uint64_t expected; /* CAS */
    uint64_t result;   /* Of a register's read that ended ok; 0 for absent. */
    char *list;        /* Of a list's read that ended ok: "[1, 2]"; else NULL. */
};

struct export_operation {
    uint32_t session;
    uint32_t store;   /* The group that was asked: its place in the history's stores. */
    uint32_t outcome; /* enum sim_outcome, never OPEN. */
    size_t first_part;
    uint32_t part_count;
    uint64_t invoke_ns;
    uint64_t return_ns; /* SIM_NEVER if it did not end. */
    uint64_t process;   /* A session, until it leaves an operation in doubt; then another. */
};

struct export_entry { /* Half an operation: its begin or its end. */
    size_t operation;
    uint64_t time_ns;
    uint32_t turn;    /* Among those of the same time. */
    uint32_t outcome; /* SIM_OUTCOME_OPEN for the begin. */
};

struct export_history {
    enum export_model model; /* The requested or recognised one. */
    struct export_operation *operations;
    size_t operation_count;
    size_t all_count; /* Number of operations, including those left out. */
    struct export_part *parts;
    size_t part_count;
    struct export_entry *entries; /* In the order of the history. */
    size_t entry_count;
    char (*stores)[SIM_NAME_MAX]; /* The groups that clients used. */
    uint32_t store_count;
};

/* Load only the operations that the model and the request can express. Release it even after an
 * error. */
SIM_NODISCARD enum sim_status export_history_load(struct export *x, struct export_history *history);
void export_history_release(struct export_history *history);

/* ---- export_stores.c ------------------------------------------------------------------------ */

/* The place of a group in the stores, to which it is added; UINT32_MAX without memory. */
uint32_t export_store(struct export_history *history, const char *name);
/* The group that an operation asked; "" if there is only one. */
const char *export_store_of(const struct export_history *history,
                            const struct export_operation *operation);
/* If only one key was requested: SIM_EINVAL if its operations belong to several stores. */
SIM_NODISCARD enum sim_status export_check_only_store(struct export *x,
                                                      const struct export_history *history);
/* A key of an operation: 5, or "a/5" if there are several stores. */
void export_put_key(struct export *x, const struct export_history *history,
                    const struct export_operation *operation, uint64_t key);

/* The notation of EDN or JSON. */
struct export_notation {
    const char *before; /* A keyword. */
    const char *after;
    const char *between; /* Elements. */
    const char *nothing;
};
/* "[[:append 5 1] [:r 6 [1, 2]]]": an operation as a transaction, with the results of its reads if
 * `outcome` is ok. */
void export_put_txn(struct export *x, const struct export_notation *notation,
                    const struct export_history *history, const struct export_entry *entry);

/* ---- export_trace.c: every event ------------------------------------------------------------- */

#define EXPORT_NONE JOIN_NONE

struct export_event {
    struct sim_record record;
    size_t send; /* Of a delivery; EXPORT_NONE if unknown, or for other kinds. */
    size_t next; /* Of a send its first delivery, of a delivery the next of the same send. */
};

struct export_node {
    char *name;
    uint64_t kind; /* Owner of words. */
};

struct export_trace {
    struct export_event *events;
    size_t event_count;
    struct export_node *nodes;
    size_t node_count;
    struct export_word_row *words;
    size_t word_count;
};

/* Release it even after an error. All node numbers of its events are in range, or SIM_NOBODY where
 * a record may have none. */
SIM_NODISCARD enum sim_status export_trace_load(struct export *x, struct export_trace *trace);
void export_trace_release(struct export_trace *trace);

/* The word for a number; NULL if there is none. */
const char *export_word(const struct export_trace *trace, const char *what, uint64_t owner,
                        uint64_t id);
const char *export_node_name(const struct export_trace *trace, uint32_t node);
const char *export_message_name(const struct export_trace *trace, const struct sim_record *r);
/* A value of the fact that the record is about, if the fact's values have names; else NULL. */
const char *export_fact_value(const struct export_trace *trace, const struct sim_record *r,
                              uint64_t value);
/* A record of the trace as a few words, without the name of its node: "role leader (was
 * candidate)". */
struct export_text {
    char text[160];
};
struct export_text export_words(const struct export_trace *trace, const struct sim_record *r);

/* ---- Formats -------------------------------------------------------------------------------- */
enum sim_status export_edn(struct export *x);
enum sim_status export_elle(struct export *x);
enum sim_status export_shiviz(struct export *x);
enum sim_status export_perfetto(struct export *x);
enum sim_status export_csv(struct export *x);
enum recording_level export_csv_level(const char *view);

#endif
