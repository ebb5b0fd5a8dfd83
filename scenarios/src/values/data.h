/* The tables of scenarios/data, embedded in the program by scenarios/embed.py. */
#ifndef SCENARIOS_DATA_H
#define SCENARIOS_DATA_H

#include "sim/base/base.h"

struct data_file {
    const char *name; /* Without ".csv". */
    const char *text; /* NUL-terminated. */
};

extern const struct data_file data_files[];
extern const size_t data_file_count;

/* The text of the file whose name has these two parts; NULL if there is none. */
const char *data_text(const char *prefix, const char *name);

#endif
