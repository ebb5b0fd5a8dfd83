/* The questions of scenarios/kafka/ demand their numbers in "expect", which the catalogue's test
 * judges for one seed. This sweeps those whose answer is a distribution. */
#include "tests/command_line.h"

TestSuite(kafka_questions, .init = make_folder, .fini = remove_folder, .timeout = 600);

Test(kafka_questions, have_their_answers_over_seeds)
{
    static const char *const questions[] = {
        "K02_follower_dies_writes_hang",     "K02_follower_dies_in_kafka_3",
        "K02_follower_cut_off_writes_hang",  "K10_unclean_election_switched_on",
        "K12_power_cut_everywhere",          "K12_one_broker_never_returns",
        "K14_third_site_for_a_controller",   "K22_crash_of_a_consumer_doubles",
        "K30_open_transaction_holds_readers"};
    for (size_t i = 0; i < sizeof questions / sizeof *questions; i++) {
        char arguments[200];
        (void)snprintf(arguments, sizeof arguments,
                       "sweep scenarios/kafka/%s.json --seeds 1..40 --jobs 1", questions[i]);
        cr_expect_eq(fallacy(arguments), 0, "%s", output);
    }
}

Test(kafka_questions, the_example_of_the_readme_meets_its_expectations)
{
    shell("sed -n '/^```json/,/^```$/p' nodes/kafka/README.md | grep -v '^```' >$D/example.json");
    cr_expect_eq(fallacy("sweep $D/example.json --seeds 1..40 --jobs 1"), 0, "%s", output);
}
