/* Fuzzes the inputs of `fallacy kafka import`. A form feed separates two files. */
#include <stdlib.h>

#include "cli/kafka/import/survey.h"
#include "reports/base/errors.h"
#include "scenarios/src/text/decode.h"
#include "tests/fuzz/require.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

/* The real functions keep every message until the program ends. */
static uint32_t error_count;

bool errors_in(const char *file, uint32_t line, const char *format, ...)
{
    error_count++;
    return false;
}

bool errors_add(const char *format, ...)
{
    return errors_in(NULL, 0, "%s", format);
}

bool errors_no_memory(void)
{
    abort();
}

static char *no_file(const char *file)
{
    return NULL;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
    struct survey s = {.read_file = no_file};
    struct cluster c = {0};
    char *text = decode_text((const char *)data, &size_bytes, DECODE_GUESS);
    bool good = true;
    REQUIRE(text);
    error_count = 0;
    for (char *rest = text, *part; good && (part = strsep(&rest, "\f"));) {
        good = !*part || survey_read(&s, part, strdup(part), SURVEY_UNKNOWN);
    }
    good = good && survey_assemble(&s, &c, NULL);
    REQUIRE(good == (error_count == 0));
    REQUIRE(!good || (c.broker_count > 0 && c.partition_count > 0));
    cluster_release(&c);
    survey_release(&s);
    free(text);
    return 0;
}
