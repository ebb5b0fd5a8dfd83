/* Clients' operations as a history: begins and ends in order of time.
 *
 * A process of a history has one operation at a time and none after one in doubt (Jepsen's
 * :info), so a client that continues after one becomes another process. The end of an operation in
 * doubt is unknown: it is written as late as possible, so that no order follows from it.
 *
 * At equal times begins come before ends. So the operations overlap, and no reader concludes that
 * one ended before the other began, which is unknown. But a process's own end comes before its next
 * begin. */
#include "reports/export/export_internal.h"
#include "sim/base/heap.h"

#include <inttypes.h>
#include <stdlib.h>

/* ---- Reading ------------------------------------------------------------------------------- */

/* The object of each model. */
static const uint32_t objects[EXPORT_MODEL_COUNT] = {
    [EXPORT_ANY_MODEL] = SIM_OBJECT_COUNT,  [EXPORT_REGISTER] = SIM_OBJECT_REGISTER,
    [EXPORT_LIST_APPEND] = SIM_OBJECT_LIST, [EXPORT_RW_REGISTER] = SIM_OBJECT_REGISTER,
    [EXPORT_SET] = SIM_OBJECT_SET,          [EXPORT_QUEUE] = SIM_OBJECT_QUEUE,
    [EXPORT_COUNTER] = SIM_OBJECT_COUNTER,  [EXPORT_LOCK] = SIM_OBJECT_LOCK,
    [EXPORT_LOG] = SIM_OBJECT_LOG,
};

/* Can the model express it? */
static bool belongs(enum export_model model, uint32_t function)
{
    return model == EXPORT_ANY_MODEL || sim_function_object(function) == objects[model];
}

static bool add_part(struct export_history *h, const struct export_part *part)
{
    if (!sim_heap_room(&h->parts, h->part_count, sizeof *h->parts)) {
        free(part->list);
        return false;
    }
    h->parts[h->part_count++] = *part;
    return true;
}

/* Add the parts of one operation; `rows` is at or before the first one. */
static enum sim_status add_parts(struct export *x, struct export_history *h, sqlite3_stmt *rows,
                                 int64_t operation, bool *more)
{
    for (; *more && sqlite3_column_int64(rows, 0) == operation;
         *more = sqlite3_step(rows) == SQLITE_ROW) {
        const char *list = (const char *)sqlite3_column_text(rows, 5);
        const struct export_part part = {
            .function = (uint32_t)sqlite3_column_int(rows, 1),
            .key = (uint64_t)sqlite3_column_int64(rows, 2),
            .value = (uint64_t)sqlite3_column_int64(rows, 3),
            .result = (uint64_t)sqlite3_column_int64(rows, 4),
            .list = list ? strdup(list) : NULL,
        };
        if ((list && !part.list) || !add_part(h, &part)) {
            return reading_fail(x->reading, "out of memory");
        }
    }
    return SIM_OK;
}

/* Columns of the operation: 0 number, 1 session, 2 function, 3 outcome, 4 invoke_ns, 5 return_ns,
 * 6 key, 7 value, 8 expected, 9 result, 10 the group that was asked. */
static enum sim_status add_operation(struct export *x, struct export_history *h, sqlite3_stmt *row,
                                     sqlite3_stmt *parts, bool *more)
{
    const uint32_t function = (uint32_t)sqlite3_column_int(row, 2);
    const uint32_t store = export_store(h, reading_text(row, 10, ""));
    if (store == UINT32_MAX ||
        !sim_heap_room(&h->operations, h->operation_count, sizeof *h->operations)) {
        return reading_fail(x->reading, "out of memory");
    }
    struct export_operation *o = &h->operations[h->operation_count++];
    *o = (struct export_operation){
        .session = (uint32_t)sqlite3_column_int64(row, 1),
        .store = store,
        .outcome = (uint32_t)sqlite3_column_int(row, 3),
        .first_part = h->part_count,
        .invoke_ns = (uint64_t)sqlite3_column_int64(row, 4),
        .return_ns = sqlite3_column_type(row, 5) == SQLITE_NULL
                         ? SIM_NEVER
                         : (uint64_t)sqlite3_column_int64(row, 5),
    };
    if (o->outcome == SIM_OUTCOME_OPEN) { /* In an unfinished run. */
        o->outcome = SIM_OUTCOME_INFO;
    }
    enum sim_status status = add_parts(x, h, parts, sqlite3_column_int64(row, 0), more);
    if (status == SIM_OK && h->part_count == o->first_part) {
        const struct export_part part = {
            .function = function,
            .key = (uint64_t)sqlite3_column_int64(row, 6),
            .value = (uint64_t)sqlite3_column_int64(row, 7),
            .expected = (uint64_t)sqlite3_column_int64(row, 8),
            .result = (uint64_t)sqlite3_column_int64(row, 9),
        };
        status = add_part(h, &part) ? SIM_OK : reading_fail(x->reading, "out of memory");
    }
    o->part_count = (uint32_t)(h->part_count - o->first_part);
    return status;
}

static enum sim_status read_all(struct export *x, struct export_history *h)
{
    sqlite3_stmt *parts = reading_query(
        x->reading, "select operation, function_id, key, value, result, list from part "
                    "order by operation, place");
    if (!parts) {
        return SIM_EINVAL;
    }
    sqlite3_stmt *rows = reading_query(
        x->reading,
        "select operation, session, function_id, outcome_id, invoke_ns, return_ns, key, value, "
        "expected, result, asked from operation order by operation");
    enum sim_status status = rows ? SIM_OK : SIM_EINVAL;
    bool more = sqlite3_step(parts) == SQLITE_ROW;
    while (status == SIM_OK && sqlite3_step(rows) == SQLITE_ROW) {
        status = add_operation(x, h, rows, parts, &more);
    }
    const enum sim_status parts_status = export_done(x, parts);
    const enum sim_status rows_status = rows ? export_done(x, rows) : SIM_EINVAL;
    return status != SIM_OK ? status : rows_status != SIM_OK ? rows_status : parts_status;
}

/* ---- The model ------------------------------------------------------------------------------ */

/* The number of an operation's parts that the model can express. */
static uint32_t count_parts(const struct export_history *h, size_t operation,
                            enum export_model model)
{
    const struct export_operation *o = &h->operations[operation];
    uint32_t count = 0;
    for (uint32_t i = 0; i < o->part_count; i++) {
        count += belongs(model, h->parts[o->first_part + i].function);
    }
    return count;
}

static void count_left_out(const struct export *x, const struct export_history *h)
{
    for (size_t i = 0; x->request->left_out && i < h->operation_count; i++) {
        *x->request->left_out += count_parts(h, i, h->model) < h->operations[i].part_count;
    }
}

/* The models that fit the objects, a bit for each: "--model list-append or --model queue". Returns
 * their number, and one of them in *model. */
static uint32_t fitting_models(uint32_t present, char *words, size_t size_bytes,
                               enum export_model *model)
{
    uint32_t count = 0;
    int size = 0;
    for (int m = EXPORT_LIST_APPEND; m < EXPORT_MODEL_COUNT; m++) {
        if (present >> objects[m] & 1) {
            *model = (enum export_model)m;
            size += snprintf(words + size, size_bytes - (size_t)size, "%s--model %s",
                             count++ ? " or " : "", export_model_name(*model));
        }
    }
    return count;
}

/* Choose the model if none was requested, and refuse impossible requests. */
static enum sim_status choose_model(struct export *x, struct export_history *h)
{
    uint32_t present = 0;
    bool several = false; /* Transactions over registers, which explain its reads. */
    for (size_t i = 0; i < h->part_count; i++) {
        present |= UINT32_C(1) << sim_function_object(h->parts[i].function);
    }
    for (size_t i = 0; i < h->operation_count; i++) {
        several |= h->operations[i].part_count != 1 && count_parts(h, i, EXPORT_RW_REGISTER) > 0;
    }
    const char *file = reading_file(x->reading);
    char words[160];
    const uint32_t fitting = fitting_models(present, words, sizeof words, &h->model);
    if (h->part_count > 0 && fitting == 0) {
        return reading_fail(x->reading,
                            "%s holds only operations that are specific to its node kinds; export "
                            "them with --format csv",
                            file);
    }
    if (x->request->model == EXPORT_ANY_MODEL && fitting > 1) {
        return reading_fail(x->reading, "%s holds operations on several types of object; choose %s",
                            file, words);
    }
    if (x->request->model != EXPORT_ANY_MODEL) {
        h->model = x->request->model;
    } else if (h->model == EXPORT_RW_REGISTER && x->request->format == EXPORT_EDN && !several) {
        h->model = EXPORT_REGISTER;
    }
    if (h->model == EXPORT_REGISTER && several) {
        return reading_fail(
            x->reading,
            "%s holds transactions, not register operations; choose --model rw-register", file);
    }
    if (x->request->format == EXPORT_ELLE && !export_is_txn(h->model)) {
        return reading_fail(x->reading,
                            "elle takes transactions over lists or registers; choose --format edn");
    }
    if (x->request->one_key && export_is_txn(h->model)) {
        return reading_fail(x->reading,
                            "--key needs --model register, because a transaction has several keys");
    }
    return SIM_OK;
}

static bool is_wanted(const struct export *x, const struct export_history *h,
                      const struct export_operation *o)
{
    if (x->request->store && strcmp(x->request->store, export_store_of(h, o)) != 0) {
        return false;
    }
    for (uint32_t i = 0; i < o->part_count; i++) {
        const struct export_part *part = &h->parts[o->first_part + i];
        if (belongs(h->model, part->function) &&
            (!x->request->one_key || part->key == x->request->key)) {
            return true;
        }
    }
    return false;
}

static void keep_wanted(const struct export *x, struct export_history *h)
{
    size_t kept = 0;
    for (size_t i = 0; i < h->operation_count; i++) {
        if (is_wanted(x, h, &h->operations[i])) {
            h->operations[kept++] = h->operations[i];
        }
    }
    h->operation_count = kept;
}

/* ---- The order ------------------------------------------------------------------------------ */

struct session { /* Of a client or a node, while operations are processed in the order of their
                  * begins. */
    bool known;
    uint64_t process;
    size_t last; /* Its latest operation's end, in the entries. */
};

static void put_entry(struct export_history *h, size_t operation, uint64_t time_ns, uint32_t turn,
                      uint32_t outcome)
{
    h->entries[h->entry_count++] = (struct export_entry){
        .operation = operation, .time_ns = time_ns, .turn = turn, .outcome = outcome};
}

/* A session may begin its next operation in the moment in which the last one ends. */
static void put_operation(struct export_history *h, size_t operation, struct session *s,
                          uint64_t *process_count)
{
    struct export_operation *o = &h->operations[operation];
    uint32_t turn = 1;
    if (!s->known) {
        s->process = (*process_count)++;
    } else {
        struct export_entry *before = &h->entries[s->last];
        if (before->outcome == SIM_OUTCOME_INFO) {
            s->process = (*process_count)++;
        } else if (before->time_ns >= o->invoke_ns) {
            const bool at_once = h->operations[before->operation].invoke_ns == before->time_ns;
            before->turn = at_once ? before->turn : 0;
            turn = before->turn + 1;
            o->invoke_ns = before->time_ns;
        }
    }
    s->known = true;
    o->process = s->process;
    put_entry(h, operation, o->invoke_ns, turn, SIM_OUTCOME_OPEN);
    s->last = h->entry_count;
    if (o->outcome == SIM_OUTCOME_INFO || o->return_ns == SIM_NEVER) {
        put_entry(h, operation, SIM_NEVER, 0, SIM_OUTCOME_INFO);
    } else {
        const bool at_once = o->return_ns == o->invoke_ns;
        put_entry(h, operation, o->return_ns, at_once ? turn + 1 : 2, o->outcome);
    }
}

static int compare_entries(const void *left, const void *right)
{
    const struct export_entry *a = left;
    const struct export_entry *b = right;
    if (a->time_ns != b->time_ns) {
        return a->time_ns < b->time_ns ? -1 : 1;
    }
    if (a->turn != b->turn) {
        return a->turn < b->turn ? -1 : 1;
    }
    return a->operation < b->operation ? -1 : a->operation > b->operation;
}

/* Operations that never ended are ended at the last time of the sorted history. */
static void end_open(struct export_history *h)
{
    uint64_t last_ns = 0;
    for (size_t i = 0; i < h->entry_count; i++) {
        last_ns = h->entries[i].time_ns == SIM_NEVER ? last_ns : h->entries[i].time_ns;
        h->entries[i].time_ns = last_ns;
    }
}

static enum sim_status put_in_order(struct export *x, struct export_history *h)
{
    uint32_t last = 0;
    for (size_t i = 0; i < h->operation_count; i++) {
        last = h->operations[i].session > last ? h->operations[i].session : last;
    }
    if (last >= SIM_NODES_MAX + h->all_count) {
        return reading_fail(x->reading, "%s is damaged: there is no session %" PRIu32,
                            reading_file(x->reading), last);
    }
    struct session *sessions = calloc((size_t)last + 1, sizeof *sessions);
    h->entries = malloc((2 * h->operation_count + 1) * sizeof *h->entries);
    if (!sessions || !h->entries) {
        free(sessions);
        return reading_fail(x->reading, "out of memory");
    }
    uint64_t process_count = 0;
    for (size_t i = 0; i < h->operation_count; i++) {
        put_operation(h, i, &sessions[h->operations[i].session], &process_count);
    }
    free(sessions);
    /* Sorted before they get their time, so that they come last. */
    qsort(h->entries, h->entry_count, sizeof *h->entries, compare_entries);
    end_open(h);
    return SIM_OK;
}

enum sim_status export_history_load(struct export *x, struct export_history *history)
{
    *history = (struct export_history){.model = EXPORT_ANY_MODEL};
    enum sim_status status = read_all(x, history);
    status = status == SIM_OK ? choose_model(x, history) : status;
    if (status != SIM_OK) {
        return status;
    }
    history->all_count = history->operation_count;
    count_left_out(x, history);
    keep_wanted(x, history);
    if (history->operation_count == 0) {
        return reading_fail(x->reading, "%s holds no such client operations",
                            reading_file(x->reading));
    }
    status = export_check_only_store(x, history);
    return status == SIM_OK ? put_in_order(x, history) : status;
}

void export_history_release(struct export_history *history)
{
    for (size_t i = 0; i < history->part_count; i++) {
        free(history->parts[i].list);
    }
    free(history->parts);
    free(history->operations);
    free(history->entries);
    free(history->stores);
}

/* ---- Transactions ---------------------------------------------------------------------------- */

/* The notation of a transaction. */
struct txn_text {
    struct export *x;
    const struct export_notation *notation;
    const struct export_history *history;
    const struct export_operation *operation;
    bool first;
};

/* "[:r 5 nil]". A value of 0 means absent, and is written as `list`, or else as nil. */
static void put_part(struct txn_text *t, const char *what, uint64_t key, uint64_t value,
                     const char *list)
{
    const struct export_notation *n = t->notation;
    fprintf(t->x->out, "%s[%s%s%s%s", t->first ? "" : n->between, n->before, what, n->after,
            n->between);
    export_put_key(t->x, t->history, t->operation, key);
    if (value != 0) {
        fprintf(t->x->out, "%s%" PRIu64 "]", n->between, value);
    } else {
        fprintf(t->x->out, "%s%s]", n->between, list ? list : n->nothing);
    }
    t->first = false;
}

void export_put_txn(struct export *x, const struct export_notation *n,
                    const struct export_history *history, const struct export_entry *entry)
{
    const struct export_operation *o = &history->operations[entry->operation];
    const bool ok = entry->outcome == SIM_OUTCOME_OK;
    struct txn_text t = {x, n, history, o, true};
    fputc('[', x->out);
    for (uint32_t i = 0; i < o->part_count; i++) {
        const struct export_part *part = &history->parts[o->first_part + i];
        if (!belongs(history->model, part->function)) {
            continue;
        }
        switch (part->function) {
        case SIM_READ:
            put_part(&t, "r", part->key, ok ? part->result : 0, NULL);
            break;
        case SIM_CAS: /* It succeeded, so it read the expected value. */
            put_part(&t, "r", part->key, ok ? part->expected : 0, NULL);
            put_part(&t, "w", part->key, part->value, NULL);
            break;
        case SIM_WRITE:
            put_part(&t, "w", part->key, part->value, NULL);
            break;
        case SIM_READ_LIST:
            put_part(&t, "r", part->key, 0, ok ? part->list : NULL);
            break;
        default:
            put_part(&t, "append", part->key, part->value, NULL);
            break;
        }
    }
    fputc(']', x->out);
}
