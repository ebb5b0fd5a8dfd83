/* `fallacy test`: regression tests, each with the seeds that its file names. */
#ifndef CLI_SWEEP_TESTS_H
#define CLI_SWEEP_TESTS_H

#include "cli/common/options.h"

struct sweep_tests {
    const char *const *paths; /* Files and folders; NULL-terminated. */
    const struct option_list *sets;
    const char *shard; /* It divides the files. NULL: all. */
    const char *junit; /* NULL: none. */
    uint32_t jobs;
    bool json;
};

int sweep_tests(const struct sweep_tests *tests); /* Returns an enum exit_code. */

#endif
