/* A whole trace in memory, with the words for its numbers. */
#include "reports/export/export_internal.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>

struct export_word_row { /* Sorted by what, owner and id. */
    char what[16];
    uint64_t owner;
    uint64_t id;
    char *text;
};

/* The readers of a row return false if out of memory. */
static bool read_event(sqlite3_stmt *row, void *element)
{
    ((struct export_event *)element)->record = reading_record(row);
    return true;
}

static bool read_node(sqlite3_stmt *row, void *element)
{
    struct export_node *node = element;
    node->name = strdup(reading_text(row, 0, "?"));
    node->kind = (uint64_t)sqlite3_column_int64(row, 1);
    return node->name != NULL;
}

static bool read_word(sqlite3_stmt *row, void *element)
{
    struct export_word_row *word = element;
    (void)snprintf(word->what, sizeof word->what, "%s", reading_text(row, 0, ""));
    word->owner = (uint64_t)sqlite3_column_int64(row, 1);
    word->id = (uint64_t)sqlite3_column_int64(row, 2);
    word->text = strdup(reading_text(row, 3, "?"));
    return word->text != NULL;
}

/* A new array of the rows of `sql`, which `count_sql` counts. Does nothing unless *status is
 * SIM_OK. */
static void *read_rows(struct export *x, enum sim_status *status, const char *count_sql,
                       const char *sql, bool (*read)(sqlite3_stmt *row, void *element),
                       size_t element_bytes, size_t *count)
{
    if (*status != SIM_OK) {
        return NULL;
    }
    const int64_t limit = reading_number(x->reading, count_sql, 0);
    char *array = limit >= 0 && (uint64_t)limit < SIZE_MAX / element_bytes - 1
                      ? calloc((size_t)limit + 1, element_bytes)
                      : NULL;
    sqlite3_stmt *rows = array ? reading_query(x->reading, sql) : NULL;
    if (!rows) {
        *status = array ? SIM_EINVAL
                        : reading_fail(x->reading, "out of memory for the events of the run");
        return array;
    }
    bool good = true;
    while (good && *count < (size_t)limit && sqlite3_step(rows) == SQLITE_ROW) {
        good = read(rows, array + (*count)++ * element_bytes);
    }
    const enum sim_status done = export_done(x, rows);
    *status = good ? done : reading_fail(x->reading, "out of memory");
    return array;
}

static int compare_words(const void *left, const void *right)
{
    const struct export_word_row *a = left;
    const struct export_word_row *b = right;
    const int by_what = strcmp(a->what, b->what);
    if (by_what != 0) {
        return by_what;
    }
    if (a->owner != b->owner) {
        return a->owner < b->owner ? -1 : 1;
    }
    return a->id < b->id ? -1 : a->id > b->id;
}

const char *export_word(const struct export_trace *t, const char *what, uint64_t owner, uint64_t id)
{
    struct export_word_row wanted = {.owner = owner, .id = id};
    (void)snprintf(wanted.what, sizeof wanted.what, "%s", what);
    const struct export_word_row *found =
        bsearch(&wanted, t->words, t->word_count, sizeof *t->words, compare_words);
    return found ? found->text : NULL;
}

/* Link each delivery and its send. */
static enum sim_status join(struct export *x, struct export_trace *t)
{
    size_t *sends = join_sends(t->events, sizeof *t->events, t->event_count);
    if (!sends) {
        return reading_fail(x->reading, "out of memory for the events of the run");
    }
    for (size_t i = 0; i < t->event_count; i++) {
        t->events[i].send = EXPORT_NONE;
        t->events[i].next = EXPORT_NONE;
    }
    for (size_t i = t->event_count; i-- > 0;) { /* So that chains are in the order of time. */
        if (sends[i] != EXPORT_NONE && t->events[i].record.kind == SIM_REC_DELIVER) {
            t->events[i].send = sends[i];
            t->events[i].next = t->events[sends[i]].next;
            t->events[sends[i]].next = i;
        }
    }
    free(sends);
    return SIM_OK;
}

/* Node numbers are used as indices. Only a damaged file has one out of range. */
static enum sim_status check_nodes(struct export *x, const struct export_trace *t)
{
    for (size_t i = 0; i < t->event_count; i++) {
        const struct sim_record *r = &t->events[i].record;
        const bool message = r->kind >= SIM_REC_SEND && r->kind <= SIM_REC_DROP;
        if ((r->node != SIM_NOBODY && r->node >= t->node_count) ||
            (message && (r->node >= t->node_count || r->peer >= t->node_count)) ||
            r->kind >= SIM_REC_KIND_COUNT) {
            return reading_fail(x->reading, "%s is damaged: its event %llu is of no node",
                                reading_file(x->reading), (unsigned long long)r->sequence);
        }
    }
    return SIM_OK;
}

enum sim_status export_trace_load(struct export *x, struct export_trace *trace)
{
    *trace = (struct export_trace){.events = NULL};
    enum sim_status status = SIM_OK;
    trace->nodes = read_rows(x, &status, "select count(*) from node",
                             "select name, kind_id from node order by node", read_node,
                             sizeof *trace->nodes, &trace->node_count);
    trace->words = read_rows(x, &status, "select count(*) from name",
                             "select what, owner, id, text from name order by what, owner, id",
                             read_word, sizeof *trace->words, &trace->word_count);
    trace->events = read_rows(x, &status, "select count(*) from event", READING_EVENTS, read_event,
                              sizeof *trace->events, &trace->event_count);
    status = status == SIM_OK ? check_nodes(x, trace) : status;
    return status == SIM_OK ? join(x, trace) : status;
}

void export_trace_release(struct export_trace *trace)
{
    for (size_t i = 0; trace->nodes && i < trace->node_count; i++) {
        free(trace->nodes[i].name);
    }
    for (size_t i = 0; trace->words && i < trace->word_count; i++) {
        free(trace->words[i].text);
    }
    free(trace->nodes);
    free(trace->words);
    free(trace->events);
}

const char *export_node_name(const struct export_trace *t, uint32_t node)
{
    return node < t->node_count ? t->nodes[node].name : "the cluster";
}

/* The sender's kind names a message; requests and answers of clients have names of their own. */
const char *export_message_name(const struct export_trace *t, const struct sim_record *r)
{
    const uint32_t sender = r->kind == SIM_REC_SEND ? r->node : r->peer;
    const char *name =
        sender < t->node_count ? export_word(t, "message", t->nodes[sender].kind, r->detail) : NULL;
    return name ? name : "message";
}

const char *export_fact_value(const struct export_trace *t, const struct sim_record *r,
                              uint64_t value)
{
    return export_word(t, "value", 256 * t->nodes[r->node].kind + r->detail, value);
}

__attribute__((format(printf, 1, 2))) static struct export_text say(const char *format, ...)
{
    struct export_text words;
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(words.text, sizeof words.text, format, arguments);
    va_end(arguments);
    return words;
}

static const char *known(const char *word)
{
    return word ? word : "?";
}

static struct export_text fact_words(const struct export_trace *t, const struct sim_record *r)
{
    const char *fact = export_word(t, "fact", t->nodes[r->node].kind, r->detail);
    const char *now = export_fact_value(t, r, r->a);
    const char *was = export_fact_value(t, r, r->b);
    fact = fact ? fact : "fact";
    return now && was ? say("%s %s (was %s)", fact, now, was)
                      : say("%s %" PRId64 " (was %" PRId64 ")", fact, (int64_t)r->a, (int64_t)r->b);
}

/* "charged order 7, amount 20": what this record has of it. */
static struct export_text tell_words(const struct export_trace *t, const struct sim_record *r)
{
    const uint32_t kind = t->nodes[r->node].kind;
    const char *tell = export_word(t, "tell", kind, r->detail);
    struct export_text words = say("%s", tell ? tell : "tell");
    for (uint32_t i = 0; i < 2; i++) {
        const char *field = export_word(t, "field", 256 * kind + r->detail, r->size_bytes + i);
        if (field) {
            words = say("%s%s %s %" PRIu64, words.text, i ? "," : "", field, i ? r->b : r->a);
        }
    }
    return words;
}

/* The name of the requested operation. Names of a kind's own operations need the server's kind,
 * which the attempt after this record shows. */
static const char *function_name(const struct export_trace *t, const struct sim_record *invoke)
{
    const struct export_event *next = (const struct export_event *)invoke + 1;
    const bool asked = next < t->events + t->event_count && next->record.peer < t->node_count;
    return invoke->detail < SIM_FUNCTION_OWN ? export_word(t, "function", 0, invoke->detail)
           : asked ? export_word(t, "function", t->nodes[next->record.peer].kind, invoke->detail)
                   : NULL;
}

struct export_text export_words(const struct export_trace *t, const struct sim_record *r)
{
    const char *peer = export_node_name(t, r->peer);
    switch ((enum sim_record_kind)r->kind) {
    case SIM_REC_SEND:
        return say("send %s to %s", export_message_name(t, r), peer);
    case SIM_REC_DELIVER:
        return say("recv %s from %s", export_message_name(t, r), peer);
    case SIM_REC_DROP:
        return say("never gets %s from %s (%s)", export_message_name(t, r), peer,
                   sim_drop_name((uint32_t)r->b));
    case SIM_REC_CRASH:
        return say("crash, %" PRIu64 " unsynced records lost", r->b);
    case SIM_REC_TIMER:
        return say("timer %u", (unsigned)r->detail);
    case SIM_REC_SYNCED:
        return say(r->detail == SIM_OK ? "synced" : "sync failed");
    case SIM_REC_INVOKE:
        return say("invoke %s", known(function_name(t, r)));
    case SIM_REC_RETURN:
        return say("return %s", known(export_word(t, "outcome", 0, r->detail)));
    case SIM_REC_FACT:
        return fact_words(t, r);
    case SIM_REC_FAULT:
        return say("fault %s %s", known(export_word(t, "fault", 0, r->detail)),
                   r->b ? "begins" : "ends");
    case SIM_REC_SETTING:
        return say("setting %s = %" PRId64,
                   known(export_word(t, "setting", t->nodes[r->node].kind, r->detail)),
                   (int64_t)r->a);
    case SIM_REC_VIOLATION:
        return say("VIOLATES %s",
                   known(export_word(t, "check", 0, (uint32_t)r->b << 16 | r->detail)));
    case SIM_REC_TELL:
        return tell_words(t, r);
    default: /* boot, pause, resume, leave, ...: the name of the record is enough. */
        return say("%s", sim_record_kind_name(r->kind));
    }
}
