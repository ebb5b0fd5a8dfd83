#include "cli/sweep/shard.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "cli/common/options.h"
#include "reports/base/errors.h"

static bool from_environment(const char *name, uint64_t *value)
{
    const char *text = getenv(name);
    return text && options_u64(text, value);
}

/* Slurm describes only the array that was submitted, which may repeat some tasks of a larger one.
 * A task's part is known only if the array has the first task of the whole: it starts at 0, or it
 * spans all parts. */
static bool task_of_slurm(uint64_t id, bool counted, uint64_t *index, uint64_t *count)
{
    uint64_t first = 0;
    uint64_t tasks = 0;
    (void)from_environment("SLURM_ARRAY_TASK_MIN", &first);
    (void)from_environment("SLURM_ARRAY_TASK_COUNT", &tasks);
    uint64_t last = tasks > 0 ? first + tasks - 1 : id;
    (void)from_environment("SLURM_ARRAY_TASK_MAX", &last);
    if (!counted && (first > 1 || last - first + 1 != tasks)) {
        return errors_add(
            "--shard auto needs a whole Slurm array, such as 0-15 or 1-16. For a list, a step or "
            "some of the tasks, give the part: --shard I/N, with I from 0 to N - 1");
    }
    *count = counted ? *count : tasks;
    if (last - first >= *count || id - first >= *count) {
        return errors_add("--shard: the tasks %" PRIu64 " to %" PRIu64 " span more than %" PRIu64
                          " parts; number them from 0 to N - 1",
                          first, last, *count);
    }
    if (first > 0 && last - first + 1 != *count) {
        return errors_add(
            "--shard: Slurm does not tell where the whole array starts. Give the part "
            "of task %" PRIu64 ": --shard %" PRIu64 "/%" PRIu64
            " if it starts at 0, or --shard %" PRIu64 "/%" PRIu64 " if it starts at 1",
            id, id, *count, id - 1, *count);
    }
    *index = id - first;
    return true;
}

static bool parse(const char *text, uint64_t *index, uint64_t *count)
{
    const char *slash = strchr(text, '/');
    char before[24] = "";
    const size_t length = slash ? (size_t)(slash - text) : strlen(text);
    memcpy(before, text, length < sizeof before ? length : 0);
    const bool is_auto = strcmp(before, "auto") == 0;
    const bool counted = slash && options_u64(slash + 1, count);
    uint64_t id;
    if (is_auto && (counted || !slash) && from_environment("SLURM_ARRAY_TASK_ID", &id)) {
        return task_of_slurm(id, counted, index, count);
    }
    const bool known =
        is_auto ? from_environment("JOB_COMPLETION_INDEX", index) : options_u64(before, index);
    return (known && counted && *index < *count) ||
           errors_add("--shard: expected I/N with I from 0 to N - 1, or auto/N in a Slurm array or "
                      "a Kubernetes job; got '%s'",
                      text);
}

bool shard_part(const char *text, uint64_t total, uint64_t *begin, uint64_t *end)
{
    uint64_t index = 0;
    uint64_t count = 0;
    if (!parse(text, &index, &count)) {
        return false;
    }
    *begin = sim_muldiv64(total, index, count);
    *end = sim_muldiv64(total, index + 1, count);
    return true;
}

bool shard_choose(const char *text, uint64_t *first_seed, uint64_t *last_seed)
{
    uint64_t index = 0;
    uint64_t count = 0;
    const uint64_t seeds = *last_seed - *first_seed + 1;
    if (!parse(text, &index, &count)) {
        return false;
    }
    if (count > seeds) {
        return errors_add("--shard: %" PRIu64 " parts are too many for %" PRIu64 " seeds", count,
                          seeds);
    }
    const uint64_t begin = *first_seed;
    *first_seed = begin + sim_muldiv64(seeds, index, count);
    *last_seed = begin + sim_muldiv64(seeds, index + 1, count) - 1;
    return true;
}
