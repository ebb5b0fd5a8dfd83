/* Histories of logs. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/check/check.h"
#include "reports/formats/jepsen/jepsen_log.h"
#include "scenarios/src/values/suggest.h"

const char *const check_log_models[] = {"kafka", "kafka-ww", NULL};

bool check_log(const struct check_file *file, struct check_answer *answer, enum sim_status *status)
{
    static struct jepsen_txns txns; /* The history within refers to it. */
    struct sim_log log;
    const char *model = file->model ? file->model : "kafka";
    if (!suggest_is_listed(check_log_models, model) || !check_is_jepsen(file, "log", JEPSEN_LOG)) {
        return false;
    }
    answer->type = "log";
    answer->model = model;
    *status = jepsen_log_read(&txns, &log, file->bytes, file->size_bytes, file->budget.memory_bytes,
                              &answer->problem);
    if (*status == SIM_OK) {
        const struct sim_log_options options = {.ww_deps = strcmp(model, "kafka-ww") == 0};
        struct sim_log_result result;
        sim_log_check(&log, &options, &file->budget, &result);
        answer->result = result.result;
        if (txns.strange_line > 0) {
            gaps_add(&answer->gaps, GAP_NOT_UNDERSTOOD,
                     "operations with an unknown :f were left out, the first in line %u",
                     txns.strange_line);
        }
        const bool weighed =
            check_weigh(check_txn_accesses(&txns.history), SIM_CHECK_COUNT, answer);
        *status = weighed && check_txn_lines(&txns, answer) ? SIM_OK : SIM_ENOMEM;
        for (uint32_t i = 0; *status == SIM_OK && i < answer->result.witness_count; i++) {
            sim_log_words(&log, answer->result.witness[i], answer->lines[i].text,
                          sizeof answer->lines->text);
        }
    }
    sim_log_release(&log);
    jepsen_txns_release(&txns);
    return true;
}
