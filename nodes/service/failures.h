/* Finds the failed test cases and their assertions in what a test runner has written. */
#ifndef NODES_SERVICE_FAILURES_H
#define NODES_SERVICE_FAILURES_H

#include <stdbool.h>
#include <stddef.h>

/* Each text may be empty. Secrets are masked. */
struct failure {
    char name[140];
    char place[100]; /* FILE:LINE */
    char message[240];
    bool has_failed; /* Some runners name a case before its result is known. */
};

/* All zero at first; free() the list. */
struct failures {
    struct failure *list;
    size_t count;
};

/* Add the failures of a JUnit XML report. Any other file adds none. */
void failures_read_junit(struct failures *failures, const char *data, size_t size_bytes);
/* Add those that pytest, unittest, go test, cargo test, JUnit or node --test have printed, unless
 * the list has as many already. */
void failures_read_output(struct failures *failures, const char *output);
/* Add one failure, from the last telling lines, or else from `how` the command ended. */
void failures_add_last_words(struct failures *failures, const char *output, const char *how);

struct failure *failures_add(struct failures *failures, const char *name);
void failure_append(struct failure *failure, const char *words); /* To its message. */
/* Take the first line of the user's own code that a stack trace names. */
void failure_find_place(struct failure *failure, const char *trace);
/* "failed in NAME at PLACE: MESSAGE" */
void failure_describe(const struct failure *failure, char *text, size_t size_bytes);

enum cases_run { CASES_UNKNOWN, CASES_NONE, CASES_PASSED };
enum cases_run output_cases_run(const char *output);
bool output_lacks_test(const char *output); /* A runner or an interpreter says so. */
void output_remove_colours(char *output);

#endif
