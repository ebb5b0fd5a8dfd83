#include "sim/consistency/base/result.h"

#include <stdlib.h>

void sim_consistency_result_release(struct sim_consistency_result *result)
{
    free(result->witness);
    result->witness = NULL;
    result->witness_count = 0;
}

void sim_consistency_anomaly(struct sim_consistency_result *result, const char *name)
{
    sim_consistency_anomalies(result, name, 0);
}

void sim_consistency_anomalies(struct sim_consistency_result *result, const char *name,
                               uint64_t times)
{
    uint32_t at = 0;
    while (at < result->anomaly_count && strcmp(result->anomalies[at], name) < 0) {
        at++;
    }
    const bool known = at < result->anomaly_count && strcmp(result->anomalies[at], name) == 0;
    if (!known && result->anomaly_count < SIM_ANOMALIES_MAX) {
        memmove(result->anomalies + at + 1, result->anomalies + at,
                (result->anomaly_count - at) * sizeof *result->anomalies);
        memmove(result->times + at + 1, result->times + at,
                (result->anomaly_count - at) * sizeof *result->times);
        result->anomalies[at] = name;
        result->times[at] = times;
        result->anomaly_count++;
    }
}

bool sim_consistency_witness(struct sim_consistency_result *result, const uint32_t *places,
                             uint32_t count)
{
    sim_consistency_result_release(result);
    result->witness = malloc((count + !count) * sizeof *places);
    if (!result->witness) {
        return false;
    }
    for (uint32_t i = 0; i < count; i++) { /* Insertion sort. */
        uint32_t at = i;
        for (; at > 0 && result->witness[at - 1] > places[i]; at--) {
            result->witness[at] = result->witness[at - 1];
        }
        result->witness[at] = places[i];
    }
    result->witness_count = count;
    return true;
}
