/* The interface of the judges of `fallacy check`, each a row in check.c: for single objects
 * (check_objects.c), transactions, banks, logs. */
#ifndef SCENARIOS_CHECK_H
#define SCENARIOS_CHECK_H

#include "reports/formats/histories.h"
#include "reports/formats/jepsen/jepsen_txn.h"
#include "scenarios/src/run/gaps.h"
#include "sim/consistency/base/result.h"
#include "sim/plan/checks.h"

struct check_file {
    const char *path;
    const char *bytes; /* Its content, with no zero at the end. */
    size_t size_bytes;
    enum history_format format;
    const char *type;    /* Value of --type, or NULL: recognise it from the content. */
    const char *model;   /* Value of --model, or NULL: the type's default. */
    const char *initial; /* Value of --initial, or NULL. */
    struct sim_budget budget;
};

/* An operation of the witness. */
struct check_line {
    uint32_t line; /* In the file; 0: none. */
    uint32_t return_line;
    char text[200];
};

struct check_answer {
    const char *type; /* Constants. */
    const char *model;
    struct sim_consistency_result result; /* Released by the command. */
    struct check_line *lines;             /* Heap; one for each operation of the witness. */
    struct history_problem problem;       /* Of SIM_EINVAL and SIM_ENOMEM. */
    struct gaps gaps;                     /* If they are inconclusive, it does not hold. */
};

/* What an operation, or a part of a transaction, is known to have done with a key. */
struct check_access {
    uint32_t process, key;
    uint32_t invoked, returned; /* Positions in the history. */
    bool writes;                /* It was acknowledged. */
    bool reads;                 /* It has a result that depends on the key. */
    bool saw;                   /* That result shows the write of another operation. */
    bool initial; /* That result is an initial value that the user or the file has stated. */
};

struct check_accesses {
    struct check_access *list; /* Heap; NULL if there was no memory. */
    size_t count, key_count;
};

/* Add a gap if the accesses have not tested the model `check` (enum sim_check; SIM_CHECK_COUNT for
 * any that is no session guarantee). Frees their list. False without memory. */
bool check_weigh(struct check_accesses all, uint32_t check, struct check_answer *answer);
/* Is it one of Jepsen's histories with this --type, or without that option, of this kind? */
bool check_is_jepsen(const struct check_file *file, const char *type, enum jepsen_kind kind);
/* Make the lines of a witness of transactions, without their texts. False without memory. */
bool check_txn_lines(const struct jepsen_txns *txns, struct check_answer *answer);
struct check_accesses check_txn_accesses(const struct sim_txn_history *history);

/* Judge the file. *status is SIM_OK with a complete answer, or SIM_EINVAL or SIM_ENOMEM with a
 * problem. False: this judge does not handle the file, its type or the model. */
typedef bool (*check_judge_fn)(const struct check_file *file, struct check_answer *answer,
                               enum sim_status *status);

extern const char *const check_log_models[]; /* Up to a NULL. */

bool check_objects(const struct check_file *file, struct check_answer *answer,
                   enum sim_status *status);
bool check_txn(const struct check_file *file, struct check_answer *answer, enum sim_status *status);
bool check_bank(const struct check_file *file, struct check_answer *answer,
                enum sim_status *status);
/* Can a bank be judged at this level (enum sim_txn_model)? */
bool check_bank_has(uint32_t model);
bool check_log(const struct check_file *file, struct check_answer *answer, enum sim_status *status);

#endif
