#include "reports/page/module/fields.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "sim/world/inspect.h"

#define ROWS_MAX 200000 /* Later changes are left out. */

struct lane {
    bool touched; /* It has a record at `now_ns`. */
    struct sim_drawn_field fields[SIM_DRAWN_FIELDS];
};

struct watch {
    struct page_session *session;
    FILE *out;
    uint64_t now_ns;
    uint32_t row_count;
    uint32_t node_count;
    struct lane *lanes;
};

static bool is_same(const struct sim_drawn_field *a, const struct sim_drawn_field *b)
{
    return a->name == b->name && a->thing == b->thing && a->count == b->count &&
           memcmp(a->numbers, b->numbers, sizeof a->numbers) == 0;
}

static void put_row(struct watch *w, uint32_t node, const struct sim_drawn_field *field)
{
    (void)fprintf(w->out, "%s[%" PRIu64 ",%" PRIu32 ",\"%s\",\"%.0" PRIx64 "\",[",
                  w->row_count++ ? "," : "", w->now_ns, node, field->name, field->thing);
    for (uint32_t i = 0; i < field->count; i++) {
        (void)fprintf(w->out, "%s%" PRIu64, i ? "," : "", field->numbers[i]);
    }
    (void)fputs("]]", w->out);
}

static void note_node(struct watch *w, uint32_t node)
{
    struct lane *lane = &w->lanes[node];
    struct sim_drawn_field fields[SIM_DRAWN_FIELDS];
    sim_inspect_fields(w->session->world, node, fields);
    for (uint32_t i = 0; i < SIM_DRAWN_FIELDS; i++) {
        if (fields[i].name && !is_same(&fields[i], &lane->fields[i]) && w->row_count < ROWS_MAX) {
            lane->fields[i] = fields[i];
            put_row(w, node, &fields[i]);
        }
    }
    lane->touched = false;
}

static void note_changes(struct watch *w)
{
    for (uint32_t node = 0; node < w->node_count; node++) {
        if (w->lanes[node].touched) {
            note_node(w, node);
        }
    }
}

/* A record comes before its effects, so the world is read only when time advances. */
static void collect(void *context, const struct sim_record *r)
{
    struct watch *w = context;
    if (r->time_ns > w->now_ns) {
        note_changes(w);
        w->now_ns = r->time_ns;
    }
    if (r->node < w->node_count) {
        w->lanes[r->node].touched = true;
    }
}

char *page_fields_take(struct page_session *session)
{
    static struct watch w; /* The world keeps the address of its sink. */
    static const struct sim_sink sink = {.context = &w, .kinds = UINT32_MAX, .record = collect};
    const uint32_t node_count = session->scenario->plan.node_count;
    char *text = NULL;
    size_t size_bytes;
    w = (struct watch){.session = session,
                       .out = open_memstream(&text, &size_bytes),
                       .node_count = node_count,
                       .lanes = calloc(node_count, sizeof *w.lanes)};
    (void)snprintf(session->runner.problem, sizeof session->runner.problem, "out of memory");
    bool complete =
        w.out && w.lanes && fputc('[', w.out) != EOF && page_session_watch(session, &sink);
    if (complete) {
        note_changes(&w);
        complete = fputc(']', w.out) != EOF && !ferror(w.out);
    }
    free(w.lanes);
    if (w.out && fclose(w.out) == 0 && complete) {
        return text;
    }
    free(text);
    return NULL;
}
