/* What the test files of the supervisor share. Each test runs in a folder of its own. */
#ifndef TESTS_SUPERVISOR_FIXTURE_H
#define TESTS_SUPERVISOR_FIXTURE_H

#include <criterion/criterion.h>
#include <unistd.h>

#include "nodes/supervisor/machine.h"
#include "tests/supervisor/rig.h"
#include "tests/support/own_folder.h"

#ifndef PROBE
#define PROBE "probe" /* The build defines its path. */
#endif
#define ENDED "ended: exited with code 0\n"

static struct stage stage;

static inline void begin(void)
{
    if (machine_unavailable()) {
        cr_skip_test("%s", machine_unavailable());
    }
    make_folder();
    cr_assert_eq(chdir(folder), 0);
}

static inline void end(void)
{
    stage_end(&stage);
    remove_folder();
}

static inline char *natively(const char *command)
{
    char *text = calloc(1, 1 << 16);
    FILE *output = popen(command, "r"); /* NOLINT(cert-env33-c) */
    cr_assert(text && output);
    cr_assert_lt(fread(text, 1, (1 << 16) - 1, output), (1 << 16) - 1);
    (void)pclose(output);
    return text;
}

#define EXPECT_OUTPUT(node, text) cr_expect_str_eq(rig_output[node], text)
#define EXPECT_IN(output, part)                                                                    \
    cr_expect(strstr(output, part), "no \"%s\" in: %.600s", part, output)

#endif
