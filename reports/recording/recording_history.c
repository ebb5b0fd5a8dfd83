/* The operations of clients, and of nodes that call other groups. Each operation is a row; so is
 * each part of an operation that reads or writes more than one number. */
#include "reports/recording/recording_internal.h"
#include "sim/world/inspect.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

struct history_writer {
    struct recording *recording;
    sqlite3_stmt *add_operation;
    sqlite3_stmt *add_part;
    char *text; /* Of a list. */
    size_t capacity;
    uint32_t *sessions; /* Of nodes, in the order of their first operations. */
    uint32_t session_count;
};

/* Sessions by small numbers: clients have that of their node, sessions of nodes come after them. */
static int64_t session_of(struct history_writer *w, uint32_t client)
{
    uint32_t i = 0;
    if (sim_session_number(client) == 0) {
        return client;
    }
    while (i < w->session_count && w->sessions[i] != client) {
        i++;
    }
    w->sessions[i] = client;
    w->session_count += i == w->session_count;
    return (int64_t)w->recording->plan->node_count + i;
}

/* "[1, 2, 3]": a JSON array, which SQLite's json_each() takes apart. NULL if out of memory. */
static const char *list_text(struct history_writer *w, const uint64_t *elements, uint32_t count)
{
    const size_t needed = 3 + 22 * (size_t)count; /* A number has 20 digits at most. */
    if (needed > w->capacity) {
        char *larger = realloc(w->text, 2 * needed);
        if (!larger) {
            recording_fail(w->recording, "out of memory");
            return NULL;
        }
        w->text = larger;
        w->capacity = 2 * needed;
    }
    size_t at = 0;
    w->text[at++] = '[';
    for (uint32_t i = 0; i < count; i++) {
        at += (size_t)snprintf(w->text + at, w->capacity - at, "%s%" PRIu64, i ? ", " : "",
                               elements[i]);
    }
    w->text[at] = ']';
    w->text[at + 1] = '\0';
    return w->text;
}

static void add_part(struct history_writer *w, int64_t operation, uint32_t place,
                     const struct sim_part *part, const struct sim_history_row *row)
{
    uint32_t count;
    const uint64_t *read = sim_history_read(row, place, &count);
    const bool own = part->function >= SIM_FUNCTION_OWN;
    const bool list = own || sim_operation_types[part->function].list;
    recording_row(w->recording, w->add_part, "iiiioot", operation, (int64_t)(place + 1),
                  (int64_t)part->function, (int64_t)part->key,
                  !own && !sim_function_reads(part->function), (int64_t)part->value, read && !list,
                  read && !list ? (int64_t)*read : 0,
                  read && list ? list_text(w, read, count) : NULL);
}

static uint64_t ended_ns(const struct sim_history_row *row)
{
    return row->outcome == SIM_OUTCOME_INFO && row->result > 0 ? row->result : row->return_ns;
}

static void add_operation(struct history_writer *w, int64_t operation,
                          const struct sim_history_row *row)
{
    const struct sim_operation *o = &row->operation;
    const struct sim_plan *plan = w->recording->plan;
    const struct sim_operation_type *type =
        sim_operation_type(sim_plan_group_kind(plan, row->group), o->function);
    const struct sim_plan_node *asker = &plan->nodes[sim_session_node(o->client)];
    const struct sim_workload *workload = asker->kind ? NULL : &plan->workloads[asker->group];
    const bool told = type->result && !type->list && row->outcome == SIM_OUTCOME_OK;
    const bool unable = row->outcome == SIM_OUTCOME_FAIL &&
                        sim_plan_group_kind(plan, row->group)->fails_when_unable;
    recording_row(
        w->recording, w->add_operation, "iiiiotiooooiiiuwiiuiuoi", operation,
        (int64_t)sim_session_node(o->client), session_of(w, o->client), (int64_t)o->sequence,
        row->cause > 0, (int64_t)row->cause, plan->groups[row->group].name, (int64_t)o->function,
        type->key.name != NULL, (int64_t)o->key, type->value.name && o->function != SIM_TXN,
        (int64_t)o->value, type->expected.name != NULL, (int64_t)o->expected, told,
        (int64_t)row->result, (int64_t)row->outcome, (int64_t)row->due_ns, (int64_t)row->invoke_ns,
        row->return_ns, row->server, (int64_t)row->attempts,
        (int64_t)plan->groups[row->group].first_node, ended_ns(row),
        (int64_t)sim_operation_reads(sim_plan_group_kind(plan, row->group), o),
        workload ? workload->timeout_ns : UINT64_MAX, workload != NULL,
        (int64_t)(workload && sim_workload_mixes(workload, sim_plan_group_kind(plan, row->group))),
        (int64_t)(row->server != SIM_NOBODY && !unable));
    struct sim_part part;
    for (uint32_t i = 0; type->list && sim_operation_part(o, i, &part); i++) {
        add_part(w, operation, i, &part, row);
    }
}

void recording_add_history(struct recording *recording, const struct sim_history_row *rows,
                           size_t count)
{
    struct history_writer w = {
        .recording = recording,
        .add_operation = recording_prepare(
            recording,
            "insert into operation values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, "
            "(select kind_id from node where node = ?), ?, ?, ?, ?, ?)"),
        .add_part = recording_prepare(recording, "insert into part values (?, ?, ?, ?, ?, ?, ?)"),
        .sessions = calloc(count + 1, sizeof *w.sessions),
    };
    if (!w.sessions) {
        recording_fail(recording, "out of memory");
    }
    for (size_t i = 0; w.sessions && i < count; i++) {
        add_operation(&w, (int64_t)(i + 1), &rows[i]);
    }
    sqlite3_finalize(w.add_operation);
    sqlite3_finalize(w.add_part);
    free(w.sessions);
    free(w.text);
}
