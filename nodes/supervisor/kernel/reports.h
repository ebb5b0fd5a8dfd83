/* Finds the reports of sanitizers and of Go's race detector in a program's output. */
#ifndef NODES_SUPERVISOR_KERNEL_REPORTS_H
#define NODES_SUPERVISOR_KERNEL_REPORTS_H

#include <stdbool.h>

/* All zero at the start of the output. */
struct report_reader {
    bool in_race;
    char summary[300];
};

/* True if this line completes a report, which `summary` then describes. */
bool report_read(struct report_reader *reader, const char *line);

#endif
