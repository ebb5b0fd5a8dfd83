#include "cli/lab/table.h"

#include <cjson/cJSON.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

const char *table_axis_name(const struct lab *lab, uint32_t axis)
{
    const char *path = lab_axis(lab, axis)->string;
    const char *dot = strrchr(path, '.');
    const char *config = strstr(path, ".config.");
    const char *name = config ? config + strlen(".config.") : dot ? dot + 1 : path;
    for (uint32_t i = 0; i < lab->axis_count; i++) {
        const size_t length = strlen(lab_axis(lab, i)->string);
        if (i != axis && length >= strlen(name) &&
            strcmp(lab_axis(lab, i)->string + length - strlen(name), name) == 0) {
            return path;
        }
    }
    return name;
}

char *table_at(const struct table *t, uint32_t row, uint32_t column)
{
    return t->texts[row * (size_t)t->columns + column];
}

void table_set(const struct table *t, uint32_t row, uint32_t column, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(table_at(t, row, column), TABLE_TEXT_MAX, format, arguments);
    va_end(arguments);
}

bool table_init(struct table *t, const struct lab *lab, uint32_t axes, uint32_t more_columns)
{
    *t = (struct table){.columns = axes + more_columns, .rows = lab->cell_count + 1};
    t->texts = calloc((size_t)t->columns * t->rows, sizeof *t->texts);
    for (uint32_t i = 0; t->texts && i < axes; i++) {
        table_set(t, 0, i, "%s", table_axis_name(lab, i));
        for (uint32_t cell = 0; cell < lab->cell_count; cell++) {
            table_set(t, cell + 1, i, "%s", lab_value(lab, cell, i));
        }
    }
    return t->texts != NULL;
}

void table_finish(const struct table *t, void *stream)
{
    for (uint32_t row = 0; row < t->rows; row++) {
        if (!*table_at(t, row, t->columns - 1)) {
            continue;
        }
        for (uint32_t column = 0; column < t->columns; column++) {
            size_t width = 0;
            for (uint32_t r = 0; r < t->rows; r++) {
                const size_t length = strlen(table_at(t, r, column));
                width = length > width ? length : width;
            }
            const bool last = column + 1 == t->columns;
            fprintf(stream, "  %-*s", last ? 0 : (int)width, table_at(t, row, column));
        }
        fputs("\n", stream);
    }
    free(t->texts);
}
