/* The report of a sweep, as text, JSON and JUnit. */
#ifndef SCENARIOS_SWEEP_REPORT_H
#define SCENARIOS_SWEEP_REPORT_H

#include "cli/common/options.h"
#include "cli/sweep/sweep.h"

struct sweep_report {
    const struct sweep_request *request;
    const struct sweep_result *result;
    const struct option_list *sets; /* Repeated in the lines to paste. */
    uint64_t wall_ns;
};

void sweep_report_text(const struct sweep_report *report, void *stream);
/* False, with a message on stderr, if it could not be written; an older file is then untouched. */
SIM_NODISCARD bool sweep_report_junit(const struct sweep_report *report, const char *file);

/* Parts of those reports, for a sweep of several tests. */
void sweep_report_failures(const struct sweep_report *report, void *stream);
struct cJSON *sweep_report_object(const struct sweep_report *report);
void sweep_report_suite(const struct sweep_report *report, void *out);
#define SWEEP_JUNIT_BEGIN "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n"
#define SWEEP_JUNIT_END "</testsuites>\n"

#endif
