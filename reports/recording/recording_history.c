/* The operations of clients, and of nodes that call other groups. Each operation is a row; so is
 * each part of an operation that reads or writes more than one number. */
#include "reports/recording/recording_internal.h"
#include "sim/world/inspect.h"

#include <stdlib.h>

struct history_writer {
    struct recording *recording;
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

/* "[1, 2, 3]": a JSON array, which SQLite's json_each() takes apart. For sqlite3_free(). */
static char *list_text(struct history_writer *w, const uint64_t *elements, uint32_t count)
{
    sqlite3_str *list = sqlite3_str_new(NULL);
    sqlite3_str_appendchar(list, 1, '[');
    for (uint32_t i = 0; i < count; i++) {
        sqlite3_str_appendf(list, "%s%llu", i ? ", " : "", (unsigned long long)elements[i]);
    }
    return recording_end_text(w->recording, list, ']');
}

static void add_part(struct history_writer *w, int64_t operation, uint32_t place,
                     const struct sim_part *part, const struct sim_history_row *row)
{
    uint32_t count;
    const uint64_t *read = sim_history_read(row, place, &count);
    const bool own = part->function >= SIM_FUNCTION_OWN;
    const bool list = own || sim_operation_types[part->function].list;
    char *text = read && list ? list_text(w, read, count) : NULL;
    recording_row(w->recording, "insert into part values (?, ?, ?, ?, ?, ?, ?)", "iiiioot",
                  operation, (int64_t)(place + 1), (int64_t)part->function, (int64_t)part->key,
                  !own && !sim_function_reads(part->function), (int64_t)part->value, read && !list,
                  read && !list ? (int64_t)*read : 0, text);
    sqlite3_free(text);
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
    const struct sim_node_kind *kind = sim_plan_group_kind(plan, row->group);
    const struct sim_operation_type *type = sim_operation_type(kind, o->function);
    const struct sim_plan_node *asker = &plan->nodes[sim_session_node(o->client)];
    const struct sim_workload *workload = asker->kind ? NULL : &plan->workloads[asker->group];
    const bool told = type->result && !type->list && row->outcome == SIM_OUTCOME_OK;
    const bool unable = row->outcome == SIM_OUTCOME_FAIL && kind->fails_when_unable;
    recording_row(
        w->recording,
        "insert into operation values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, "
        "(select kind_id from node where node = ?), ?, ?, ?, ?, ?)",
        "iiiiotiooooiiiuwiiuiuoi", operation, (int64_t)sim_session_node(o->client),
        session_of(w, o->client), (int64_t)o->sequence, row->cause > 0, (int64_t)row->cause,
        plan->groups[row->group].name, (int64_t)o->function, type->key.name != NULL,
        (int64_t)o->key, type->value.name && o->function != SIM_TXN, (int64_t)o->value,
        type->expected.name != NULL, (int64_t)o->expected, told, (int64_t)row->result,
        (int64_t)row->outcome, (int64_t)row->due_ns, (int64_t)row->invoke_ns, row->return_ns,
        row->server, (int64_t)row->attempts, (int64_t)plan->groups[row->group].first_node,
        ended_ns(row), (int64_t)sim_operation_reads(kind, o),
        workload ? workload->timeout_ns : UINT64_MAX, workload != NULL,
        (int64_t)(workload && sim_workload_mixes(workload, kind)),
        (int64_t)(row->server != SIM_NOBODY && !unable));
    struct sim_part part;
    for (uint32_t i = 0; type->list && sim_operation_part(o, i, &part); i++) {
        add_part(w, operation, i, &part, row);
    }
}

void recording_add_history(struct recording *recording, const struct sim_history_row *rows,
                           size_t count)
{
    struct history_writer w = {recording, .sessions = calloc(count + 1, sizeof *w.sessions)};
    if (!w.sessions) {
        recording_fail(recording, "out of memory");
    }
    for (size_t i = 0; w.sessions && i < count; i++) {
        add_operation(&w, (int64_t)(i + 1), &rows[i]);
    }
    free(w.sessions);
}
