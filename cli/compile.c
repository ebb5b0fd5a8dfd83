/* `fallacy compile`: a scenario in the binary format of plans. */
#include <stdlib.h>

#include "cli/common/command.h"
#include "cli/common/options.h"
#include "reports/base/errors.h"
#include "reports/output/output.h"
#include "scenarios/src/scenario.h"

int command_compile(int argc, char **argv)
{
    const char *file = NULL;
    const char *out = NULL;
    struct option_list sets = {0};
    const struct option_row options[] = {{"out", OPTION_FILE, &out, NULL},
                                         {"set", OPTION_LIST, &sets, NULL},
                                         OPTION_ROWS_CODE,
                                         {NULL, OPTION_FLAG, NULL, NULL}};
    if (!options_read(options, argc, argv, &file, 1, 1)) {
        return EXIT_INPUT;
    }
    if (!out) {
        errors_add("--out is missing; for example: --out scenario.plan");
        return EXIT_INPUT;
    }
    struct scenario scenario;
    int code = EXIT_INPUT;
    if (options_load(&scenario, file, &sets)) {
        const size_t size_bytes = sim_plan_write(&scenario.plan, NULL, 0);
        uint8_t *bytes = malloc(size_bytes);
        if (bytes) {
            (void)sim_plan_write(&scenario.plan, bytes, size_bytes);
            code = output_write(out, bytes, size_bytes) ? EXIT_MET : EXIT_INPUT;
        }
        free(bytes);
    }
    scenario_release(&scenario);
    free(sets.items);
    return code;
}
