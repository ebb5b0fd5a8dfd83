#include "reports/reading/stored_trace.h"

#include <stdio.h>

#include "reports/story/event_words.h"

/* Each event with the name that the recording has for its `detail`, then the lines logged after
 * it. */
static const char rows_sql[] =
    "select e.sequence, e.time_ns, e.kind, coalesce(e.node, -1), coalesce(e.peer, -1), e.detail, "
    "  e.size_bytes, e.a, e.b, iif(e.kind in (5, 15, 16, 18, 19, 20), v.detail, null), v.node, "
    "  0 as place "
    "from event e join events v using (sequence) "
    "union all select event, time_ns, null, node, 0, 0, 0, 0, 0, line, null, rowid from log "
    "order by 1, place";
enum { KIND_AT = 2, TEXT_AT = 9, NODE_NAME_AT = 10 };

static bool renumber_violation(struct sim_plan *plan, struct sim_record *record, const char *name)
{
    /* Release 0.1.0 judged all groups together, and recorded group 0. */
    for (uint64_t group = record->b; group < plan->group_count; group++) {
        const uint32_t check = sim_check_meant(plan, (uint32_t)group, name);
        if (check != SIM_NOBODY) {
            record->b = group;
            record->detail = (uint16_t)check;
            return sim_plan_add_check(plan, (uint32_t)group, check) != NULL;
        }
    }
    return false;
}

/* Does the record mean in the plan what it means in the recording? */
static bool fits(struct sim_plan *plan, struct sim_record *record, sqlite3_stmt *row)
{
    const char *name = (const char *)sqlite3_column_text(row, TEXT_AT);
    const char *node = (const char *)sqlite3_column_text(row, NODE_NAME_AT);
    const bool has_node = record->node != SIM_NOBODY;
    const bool is_message = record->kind >= SIM_REC_SEND && record->kind <= SIM_REC_DROP;
    const bool of_server = record->kind == SIM_REC_FACT || record->kind == SIM_REC_TELL ||
                           record->kind == SIM_REC_SETTING;
    if (record->kind >= SIM_REC_KIND_COUNT ||
        (has_node && (record->node >= plan->node_count || !node ||
                      strcmp(node, plan->nodes[record->node].name) != 0)) ||
        (is_message && (!has_node || record->peer >= plan->node_count)) ||
        (of_server && (!has_node || !plan->nodes[record->node].kind || !name))) {
        return false;
    }
    if (record->kind == SIM_REC_VIOLATION) {
        return name && renumber_violation(plan, record, name);
    }
    return !name || strcmp(name, event_what(plan, record).text) == 0;
}

bool stored_trace_play(struct reading *reading, struct sim_plan *plan, const struct sim_sink *sink)
{
    sqlite3_stmt *row = reading_query(reading, rows_sql);
    if (!row) {
        return false;
    }
    uint64_t played = 0;
    int step;
    while ((step = sqlite3_step(row)) == SQLITE_ROW) {
        struct sim_record record = reading_record(row);
        if (sqlite3_column_type(row, KIND_AT) == SQLITE_NULL) {
            const char *line = (const char *)sqlite3_column_text(row, TEXT_AT);
            if (sink->log && line && record.node < plan->node_count &&
                plan->nodes[record.node].kind) {
                sink->log(sink->context, record.sequence, record.time_ns, record.node, line);
            }
        } else if (record.sequence == played + 1 && fits(plan, &record, row)) {
            sink->record(sink->context, &record);
            played++;
        } else {
            break;
        }
    }
    sqlite3_finalize(row);
    if (step != SQLITE_DONE) {
        reading_fail(reading,
                     "%s is damaged, or its event %llu means something else in this version; "
                     "`fallacy show` prints the recording in its own terms",
                     reading_file(reading), (unsigned long long)played + 1);
    }
    return step == SQLITE_DONE;
}
