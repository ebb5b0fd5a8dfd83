/* Write a recording in the formats of other tools.
 *
 *     edn        Jepsen's history, one map a line (Knossos, Elle, elle-cli, Plume)
 *     elle       elle-cli's JSON
 *     shiviz     a log with vector clocks, for the page of ShiViz
 *     perfetto   Chrome's trace events, for ui.perfetto.dev
 *     csv        any table or view of the recording
 *
 * Everything is read from the recording, so only what its level contains can be written. */
#ifndef REPORTS_EXPORT_H
#define REPORTS_EXPORT_H

#include "reports/reading/reading.h"

#include <stdio.h>

enum export_format {
    EXPORT_EDN,
    EXPORT_ELLE,
    EXPORT_SHIVIZ,
    EXPORT_PERFETTO,
    EXPORT_CSV,
    EXPORT_PCAP,     /* Not for export_write(): it needs the run itself (nodes/kafka/pcap/). */
    EXPORT_SCENARIO, /* Nor this, which needs the loader. */
    EXPORT_FORMAT_COUNT
};
const char *export_format_name(enum export_format format);
/* False if `name` is not a format. */
SIM_NODISCARD bool export_format_parse(const char *name, enum export_format *format);

/* How a history of operations is written; the names are elle-cli's. */
enum export_model {
    EXPORT_ANY_MODEL,   /* The one of the following that fits the history. */
    EXPORT_REGISTER,    /* Reads, writes and compare-and-sets of independent registers. */
    EXPORT_LIST_APPEND, /* Transactions over lists, */
    EXPORT_RW_REGISTER, /* or registers. */
    EXPORT_SET,         /* Single operations on independent objects; edn alone. */
    EXPORT_QUEUE,
    EXPORT_COUNTER,
    EXPORT_LOCK,
    EXPORT_LOG,
    EXPORT_MODEL_COUNT
};
const char *export_model_name(enum export_model model);
SIM_NODISCARD bool export_model_parse(const char *name, enum export_model *model);

struct export_request {
    enum export_format format;
    enum export_model model; /* edn, elle */
    bool one_key;            /* edn, no transactions: only operations on `key`, */
    uint64_t key;            /* with plain values instead of [key value], */
    const char *store;       /* of this group of nodes; NULL: the only one that has it. */
    const char *view;        /* csv */
    uint64_t from_ns;        /* shiviz, perfetto: only events from here */
    uint64_t to_ns;          /* to before here; 0: to the end. */
    uint64_t *left_out;      /* edn, elle: number of operations that `model` cannot express. */
};

/* Each group of nodes is a separate store, with its own key 1. If clients use several groups,
 * histories name keys "GROUP/KEY". */

/* The lowest level of a recording that contains the requested data. */
enum recording_level export_level(const struct export_request *request);

/* Write it all to `out`. Errors, with a sentence in reading_error(): SIM_EINVAL, the recording does
 * not contain it, or it does not fit into memory; SIM_EIO, `out` cannot be written. */
SIM_NODISCARD enum sim_status export_write(struct reading *reading,
                                           const struct export_request *request, FILE *out);

#endif
