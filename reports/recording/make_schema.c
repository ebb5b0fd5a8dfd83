/* Turns schema.sql into C, at build time: make_schema schema.sql schema.c
 *
 * The output has three parts: the text of the schema, for files that grow during their run; an
 * image of a file with the tables of level outcome and their constant names; and the views that
 * need only these tables. Creating these tables by SQL would take 2 ms, a seventh of a typical run;
 * copying the image and adding the views as rows takes 0.1 ms. */
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "reports/recording/outcome_names.h"

enum { SCHEMA_BYTES_MAX = 1 << 20 };

static void fail(const char *what, const char *why)
{
    fprintf(stderr, "make_schema: %s: %s\n", what, why);
    exit(1);
}

static char *read_text(const char *file)
{
    FILE *stream = fopen(file, "rb");
    char *text = malloc(SCHEMA_BYTES_MAX);
    if (!stream || !text) {
        fail(file, "cannot be read");
    }
    const size_t size = fread(text, 1, SCHEMA_BYTES_MAX - 1, stream);
    fclose(stream);
    text[size] = '\0';
    return text;
}

static void execute(sqlite3 *db, const char *sql)
{
    char *message = NULL;
    if (sqlite3_exec(db, sql, NULL, NULL, &message) != SQLITE_OK) {
        fail(sql, message);
    }
}

/* Drop the tables that level outcome does not have. */
static const char drop_history[] =
    "drop table node; drop table setting; drop table fault; drop table operation; "
    "drop table outage; drop table part; drop table event; drop table log; "
    "drop table produced; drop table backlog; drop table stored; drop table lost_write";

static void add_name(void *context, const char *what, uint32_t id, const char *text)
{
    char *sql =
        sqlite3_mprintf("insert into name values (%Q, 0, %u, %Q)", what, (unsigned)id, text);
    if (!sql) {
        fail(what, "out of memory");
    }
    execute(context, sql);
    sqlite3_free(sql);
}

static void write_bytes(FILE *out, const char *name, const unsigned char *bytes, size_t size)
{
    fprintf(out, "const unsigned char %s[%zu] = {", name, size);
    for (size_t i = 0; i < size; i++) {
        fprintf(out, "%s%d,", i % 24 ? "" : "\n", bytes[i]);
    }
    fputs("\n};\n", out);
}

/* The views that still work now that the tables of the history are gone. */
static void write_views(FILE *out, sqlite3 *db)
{
    sqlite3_str *drops = sqlite3_str_new(db);
    sqlite3_stmt *views;
    sqlite3_prepare_v2(db, "select name, sql from sqlite_schema where type = 'view'", -1, &views,
                       NULL);
    fputs("const struct recording_view recording_outcome_views[] = {\n", out);
    while (sqlite3_step(views) == SQLITE_ROW) {
        const unsigned char *name = sqlite3_column_text(views, 0);
        char probe[96];
        snprintf(probe, sizeof probe, "select * from %.63s", name);
        if (sqlite3_exec(db, probe, NULL, NULL, NULL) == SQLITE_OK) {
            fprintf(out, "{\"%s\", (const char[]){", name);
            for (const char *c = (const char *)sqlite3_column_text(views, 1); *c; c++) {
                fprintf(out, "%d,", *c);
            }
            fputs("0}},\n", out);
        }
        sqlite3_str_appendf(drops, "drop view %s;", name);
    }
    sqlite3_finalize(views);
    fputs("{NULL, NULL}};\n", out);
    execute(db, sqlite3_str_value(drops)); /* Only now, because views use each other. */
    sqlite3_free(sqlite3_str_finish(drops));
}

int main(int count, char **arguments)
{
    if (count != 3) {
        fail("usage", "make_schema schema.sql schema.c");
    }
    char *schema = read_text(arguments[1]);
    FILE *out = fopen(arguments[2], "wb");
    sqlite3 *db = NULL;
    if (!out || sqlite3_open(":memory:", &db) != SQLITE_OK) {
        fail(arguments[2], "cannot be written");
    }
    execute(db, schema);
    execute(db, drop_history);
    recording_each_outcome_name(add_name, db);

    fputs("/* Made from schema.sql by make_schema.c. */\n#include \"reports/recording/schema.h\"\n",
          out);
    write_bytes(out, "recording_schema", (const unsigned char *)schema, strlen(schema) + 1);
    write_views(out, db);
    execute(db, "vacuum");
    sqlite3_int64 size = 0;
    unsigned char *image = sqlite3_serialize(db, "main", &size, 0);
    write_bytes(out, "recording_outcome_image", image, (size_t)size);
    fprintf(out, "const size_t recording_outcome_image_bytes = %lld;\n", (long long)size);

    sqlite3_free(image);
    sqlite3_close(db);
    free(schema);
    if (ferror(out) || fclose(out) != 0) {
        fail(arguments[2], "cannot be written");
    }
    return 0;
}
