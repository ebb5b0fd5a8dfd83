/* The questions of scenarios/kafka/ demand their numbers in "expect", which the catalogue's test
 * judges for one seed. This sweeps those whose answer is a distribution. */
#include "tests/support/command_line.h"

TestSuite(kafka_questions, .init = make_folder, .fini = remove_folder, .timeout = 600);

Test(kafka_questions, have_their_answers_over_seeds)
{
    shell(
        "files=$(grep -l expect_over_seeds scenarios/kafka/K*.json) || exit 1; for f in $files; do "
        "\"$FALLACY\" sweep $f --seeds 1..40 --jobs 1 >$D/out || { cat $D/out >&2; exit 1; }; "
        "done");
}

Test(kafka_questions, the_example_of_the_readme_meets_its_expectations)
{
    shell("sed -n '/^```json/,/^```$/p' docs/kafka/README.md | grep -v '^```' >$D/example.json");
    cr_expect_eq(fallacy("sweep $D/example.json --seeds 1..40 --jobs 1"), 0, "%s", output);
}

Test(kafka_questions, many_partitions_in_several_zones_get_a_warning_about_their_traffic)
{
#define RUN_WITH(partitions)                                                                       \
    "run consumer_reads_across_zones --set faults=[] --set duration=1s --set "                     \
    "'nodes[0].config.topics=--topic "                                                             \
    "orders --replication-factor 3 --partitions " #partitions "'"
    (void)fallacy(RUN_WITH(100));
    EXPECT_SAYS("no fetch sessions");
    (void)fallacy(RUN_WITH(99));
    EXPECT_SAYS("Measures over");
    cr_expect_null(strstr(output, "no fetch sessions"));
}

Test(kafka_questions, the_lag_of_each_partition_shows_the_hot_one)
{
    EXPECT_EXIT(0, "run hot_key_lags_one_partition",
                "lag_by_partition             of consumer: orders-");
    EXPECT_EXIT(0, "run hot_key_lags_one_partition --json >$D/out");
    shell("python3 -c \"import json; r = json.load(open('$D/out')); "
          "lags = list(r['breakdowns']['consumer']['lag_by_partition'].values()); "
          "assert len(lags) == 6 and sum(lags) == r['metrics']['lag'], r; "
          "assert lags[0] == r['metrics']['partition_lag_max'] > 20 * lags[1], r\"");
}
