/* schema.sql, as make_schema.c compiles it into the program. */
#ifndef REPORTS_SCHEMA_H
#define REPORTS_SCHEMA_H

#include <stddef.h>

/* "FALC", at offset 68 of every recording. */
#define RECORDING_APPLICATION_ID 0x46414c43
/* Of schema.sql. reports/reading/migrate.c converts those of earlier releases. */
#define RECORDING_VERSION 14

extern const unsigned char recording_schema[]; /* Its text, NUL-terminated. */

/* A complete, empty file with only the tables of level outcome. */
extern const unsigned char recording_outcome_image[];
extern const size_t recording_outcome_image_bytes;

/* The views that need only these tables; ends with a row whose name is NULL. */
struct recording_view {
    const char *name;
    const char *sql;
};
extern const struct recording_view recording_outcome_views[];

#endif
