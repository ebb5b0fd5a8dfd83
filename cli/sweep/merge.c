/* `fallacy merge`: the parts of a sweep as one recording. */
#include "reports/reading/merge.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "cli/common/options.h"
#include "cli/common/recorded.h"
#include "cli/sweep/tally.h"
#include "reports/base/errors.h"
#include "reports/output/output.h"
#include "reports/story/result_json.h"

#define PARTS_MAX 10000

/* Judge `expect_over_seeds` on the merged file, and store the results there. They go into `rows`,
 * or to stdout if that is NULL. */
static int judge_over_seeds(const char *file, uint64_t seeds, cJSON *rows)
{
    struct recorded recorded;
    const struct scenario *scenario = &recorded.scenario;
    struct tally *tally = recorded_open_sweep(&recorded, file) ? tally_new(scenario, seeds) : NULL;
    int code = tally && tally_add_recorded(tally, recorded.reading) ? EXIT_MET : EXIT_INPUT;
    for (uint32_t i = 0; code != EXIT_INPUT && i < scenario->over_seeds_count; i++) {
        const struct tally_verdict v = tally_judge(tally, i);
        const char *words = scenario->over_seeds[i].words;
        code = !merge_set_over_seeds(file, words, v.is, v.met) ? EXIT_INPUT
               : v.met                                         ? code
                                                               : EXIT_UNMET;
        if (rows) {
            (void)cJSON_AddItemToArray(rows, tally_json(words, &v));
        } else {
            printf("%s: %s, %s\n", v.met ? "met" : "UNMET", words, v.is);
        }
    }
    if (code == EXIT_INPUT) {
        errors_add("%s is merged, but expect_over_seeds could not be checked", file);
    }
    free(tally);
    recorded_close(&recorded);
    return code;
}

static void print_summary(const char *file, const struct merge *merge, size_t parts)
{
    gaps_print(&merge->untested, stdout);
    printf("%s: %" PRIu64 " seeds from %zu parts, %" PRIu64 " failed\n", file, merge->seeds, parts,
           merge->failed);
    if (merge->failed > 0) {
        printf("`fallacy show %s` lists the failures.\n", file);
    }
    if (merge->missing > 0) {
        printf("Missing: %" PRIu64 " seeds: %s. Run their parts again, then merge again.\n",
               merge->missing, merge->gaps);
    }
    if (merge->never_violated > 0) {
        printf("UNMET: a check that is expected to be violated sometimes was never violated\n");
    }
}

static int report(const char *file, const struct merge *merge, size_t parts, bool json)
{
    cJSON *object = json ? cJSON_CreateObject() : NULL;
    int code = EXIT_MET;
    if (json) {
        result_json_u64(object, "parts", parts);
        result_json_u64(object, "seeds", merge->seeds);
        result_json_u64(object, "failed", merge->failed);
        result_json_u64(object, "never_violated", merge->never_violated);
        result_json_u64(object, "missing", merge->missing);
        (void)cJSON_AddStringToObject(object, "missing_seeds", merge->gaps);
        gaps_json(&merge->untested, object);
    } else {
        print_summary(file, merge, parts);
    }
    if (merge->has_over_seeds && merge->missing == 0) {
        code = judge_over_seeds(file, merge->seeds, cJSON_AddArrayToObject(object, "over_seeds"));
    }
    if (code == EXIT_MET && (merge->untested.inconclusive ||
                             merge->missing + merge->failed + merge->never_violated > 0)) {
        code = EXIT_UNMET;
    }
    (void)cJSON_AddBoolToObject(object, "met", code == EXIT_MET);
    return json && !result_json_print(object) ? EXIT_FAULT : code;
}

static int merge_files(const char *const *words, size_t count, bool json)
{
    struct output output;
    struct merge merge;
    if (!output_open(&output, words[0], OUTPUT_RECORDING)) {
        return EXIT_INPUT;
    }
    (void)unlink(output.partial); /* SQLite creates the file. */
    if (!merge_parts(&merge, output.partial, words + 1, count - 1) ||
        !merge_may_replace(output.partial, words[0])) {
        output_discard(&output);
        return EXIT_INPUT;
    }
    if (merge.inputs_unknown) {
        errors_note("the release that made these parts did not record configuration files or "
                    "programs, so it is not known whether all parts used the same ones");
    }
    if (!output_finish(&output)) {
        return EXIT_INPUT;
    }
    return report(words[0], &merge, count - 1, json);
}

int command_merge(int argc, char **argv)
{
    static const char *words[PARTS_MAX + 1];
    bool json = false;
    const struct option_row options[] = {
        {"json", OPTION_FLAG, &json, NULL}, OPTION_ROWS_CODE, {NULL, OPTION_FLAG, NULL, NULL}};
    if (!options_read(options, argc, argv, words, 2, PARTS_MAX)) {
        return EXIT_INPUT;
    }
    size_t count = 0;
    while (count < PARTS_MAX && words[count]) {
        count++;
    }
    return merge_files(words, count, json);
}
