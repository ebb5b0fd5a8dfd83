/* `fallacy import`: write compose files as a scenario. */
#include <stdio.h>

#include "cli/common/given.h"
#include "cli/common/options.h"
#include "cli/common/shell_word.h"
#include "cli/hunt/tree.h"
#include "reports/base/errors.h"
#include "reports/output/output.h"

int command_import(int argc, char **argv)
{
    const char *file = NULL;
    const char *out = NULL;
    const struct option_row options[] = {{"out", OPTION_FILE, &out, NULL},
                                         {"trust", OPTION_FLAG, &scenario_trusted, NULL},
                                         {NULL, OPTION_FLAG, NULL, NULL}};
    if (!options_read(options, argc, argv, &file, 1, 1)) {
        return EXIT_INPUT;
    }
    if (!given_is_compose(file)) {
        errors_in(file, 0, "expected a compose file, whose name ends in .yaml or .yml");
        return EXIT_INPUT;
    }
    struct scenario scenario;
    const bool drafted = given_draft(&scenario, file) == SIM_OK;
    scenario_print_notes(&scenario, stderr);
    const bool saved =
        drafted ? tree_save(scenario.tree, file, out ? out : "-") : errors_of_scenario(&scenario);
    if (saved && out && !output_is_stream(out)) {
        printf("Wrote %s. Add \"faults\" or a \"topology\", and run it: %s%s\n", out,
               shell_line((const char *[]){"run", out, NULL}, NULL, 0),
               scenario_trusted ? "" : " --trust");
    }
    scenario_release(&scenario);
    return saved ? EXIT_MET : EXIT_INPUT;
}
