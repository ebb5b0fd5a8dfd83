/* A text table with a row for each cell of a lab. */
#ifndef SCENARIOS_LAB_TABLE_H
#define SCENARIOS_LAB_TABLE_H

#include "cli/lab/lab.h"

#define TABLE_TEXT_MAX 80

struct table {
    char (*texts)[TABLE_TEXT_MAX]; /* Row by row; the first has the heads. To be freed. */
    uint32_t columns;
    uint32_t rows;
};

/* The first columns show the lab's first `axes` settings. False if there is no memory. */
SIM_NODISCARD bool table_init(struct table *t, const struct lab *lab, uint32_t axes,
                              uint32_t more_columns);
char *table_at(const struct table *t, uint32_t row, uint32_t column);
void table_set(const struct table *t, uint32_t row, uint32_t column, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
/* Print and free the table. Rows without a text in the last column are left out. */
void table_finish(const struct table *t, void *stream);

/* The last key of an axis's path, unless another axis has it, too. A setting's key may have dots.
 */
const char *table_axis_name(const struct lab *lab, uint32_t axis);

#endif
