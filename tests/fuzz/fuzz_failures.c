/* Reads any bytes as the output of a test, and as its JUnit XML. There must be no crash, and each
 * failure must be one line without the secret. */
#include <string.h>

#include "nodes/service/failures.h"
#include "nodes/supervisor/secrets.h"
#include "sim/base/gist.h"
#include "sim/base/heap.h"
#include "sim/base/verdict.h"
#include "tests/fuzz/require.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct failures failures = {0};
    char *output = strndup((const char *)data, size);
    secrets_add("PASSWORD", "swordfish", true);
    output_remove_colours(output);
    failures_read_junit(&failures, (const char *)data, size);
    failures_read_output(&failures, output);
    failures_add_last_words(&failures, output, "exited");
    for (size_t i = 0; i < failures.count; i++) {
        char text[SIM_DETAIL_MAX];
        failure_describe(&failures.list[i], text, sizeof text);
        REQUIRE(!strchr(text, '\n') && !strstr(text, "swordfish"));
        REQUIRE(sim_same_assertion(text, text));
    }
    free(failures.list);
    free(output);
    return 0;
}
