/* Fuzzes what the supervisor reads of a program: its headers, and the reports in its output. */
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "nodes/server/panics.h"
#include "nodes/supervisor/guest/binary.h"
#include "nodes/supervisor/kernel/reports.h"
#include "tests/fuzz/require.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
    struct binary binary;
    const int file = memfd_create("program", 0);
    REQUIRE(write(file, data, size_bytes) == (ssize_t)size_bytes);
    REQUIRE(!binary_read(file, &binary) ||
            (binary.begin < binary.end && strlen(binary.loader) < sizeof binary.loader));
    (void)close(file);

    struct report_reader reader = {0};
    struct panic_reader panics = {0};
    char *text = strndup((const char *)data, size_bytes);
    for (char *rest = text, *line; (line = strsep(&rest, "\n"));) {
        REQUIRE(!report_read(&reader, line) || reader.summary[0]);
        REQUIRE(!panic_read(&panics, line) || panics.summary[0]);
    }
    free(text);
    return 0;
}
