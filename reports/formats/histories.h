/* Readers for histories from other tools. The format of a file is recognised by its content. All
 * readers pair invocations with their returns, by process, in file order. */
#ifndef REPORTS_FORMATS_HISTORIES_H
#define REPORTS_FORMATS_HISTORIES_H

#include "sim/consistency/base/history.h"

struct history_problem {
    uint32_t line;    /* From 1; 0: of the whole file. */
    char reason[200]; /* What was found, and what was expected. */
};

/* Fill in a problem. Returns false. */
bool history_fail(struct history_problem *problem, uint32_t line, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

enum history_format {
    HISTORY_UNKNOWN,
    HISTORY_EMPTY, /* Nothing but blanks: a history without operations. */
    HISTORY_ETCD_LOG,
    HISTORY_KV,
    HISTORY_EDN,  /* Jepsen's own: history.edn, or the lines of history.txt. */
    HISTORY_JSON, /* The same in JSON: json_to_edn() makes it HISTORY_EDN. */
};

enum history_format history_recognise(const char *bytes, size_t size_bytes);

/* Each reads a text into an initialised, empty history and sets its object. Errors: SIM_EINVAL
 * and SIM_ENOMEM (the history's bound), with *problem saying where. */

/* Jepsen's log of etcd, as Porcupine ships it: one compare-and-set register. A failed
 * compare-and-set did not take place, for whatever reason. Lines whose process is not a number are
 * ignored. */
SIM_NODISCARD enum sim_status etcd_log_read(const char *bytes, size_t size_bytes,
                                            struct sim_history *history,
                                            struct history_problem *problem);

/* Porcupine's key-value histories: get, put and append of strings. */
SIM_NODISCARD enum sim_status porcupine_kv_read(const char *bytes, size_t size_bytes,
                                                struct sim_history *history,
                                                struct history_problem *problem);

#endif
