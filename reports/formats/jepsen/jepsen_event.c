#include "reports/formats/jepsen/jepsen_event.h"

#include <inttypes.h>
#include <stdio.h>
#include <strings.h>

bool jepsen_unexpected(struct history_problem *problem, const struct edn *edn, const char *expected)
{
    if (problem->reason[0]) {
        return false;
    }
    uint32_t column;
    if (edn->token == EDN_ERROR) {
        edn_place(edn, edn->error_at, &problem->line, &column);
        (void)snprintf(problem->reason, sizeof problem->reason, "%s (column %" PRIu32 ")",
                       edn->reason, column);
        return false;
    }
    edn_place(edn, edn->text, &problem->line, &column);
    const int shown = edn->length > 30 ? 30 : (int)edn->length;
    (void)snprintf(problem->reason, sizeof problem->reason,
                   "expected %s, not %s \"%.*s\" (column %" PRIu32 ")", expected,
                   edn_token_name(edn->token), shown, edn->text, column);
    return false;
}

void jepsen_events_begin(struct jepsen_events *events, const char *bytes, size_t size_bytes,
                         struct history_problem *problem)
{
    *events = (struct jepsen_events){.counted = bytes, .line = 1, .problem = problem};
    *problem = (struct history_problem){0};
    edn_begin(&events->edn, bytes, size_bytes);
}

enum member { TYPE, PROCESS, F, VALUE, TIME, KEY, REBALANCES, MEMBER_COUNT };
static const char *const members[MEMBER_COUNT] = {"type", "process",      "f", "value", "time",
                                                  "key",  "rebalance-log"};

static bool read_type(struct jepsen_events *events, struct jepsen_event *event)
{
    static const char *const types[] = {"invoke", "ok", "fail", "info"};
    for (uint32_t i = 0; i < sizeof types / sizeof types[0]; i++) {
        if (edn_keyword_is(&events->edn, types[i])) {
            event->type = (enum event_type)i;
            return true;
        }
    }
    return jepsen_unexpected(events->problem, &events->edn, ":invoke, :ok, :fail or :info");
}

static bool read_process(struct jepsen_events *events, struct jepsen_event *event)
{
    const struct edn *edn = &events->edn;
    event->is_client = edn->token == EDN_INT;
    event->process = (uint64_t)edn->integer;
    events->is_nemesis = edn_keyword_is(edn, "nemesis");
    return (edn->token != EDN_NUMBER && edn->token != EDN_STRING &&
            (!event->is_client || edn->integer >= 0)) ||
           jepsen_unexpected(events->problem, edn, "the number of a client's process, 0 or more");
}

/* An ignored client would lead to a verdict on half a history, so refuse an unclear process. */
static bool says_who(struct jepsen_events *events, const struct jepsen_event *event)
{
    if (!event->is_client && event->type != EVENT_INFO && !events->is_nemesis) {
        return history_fail(
            events->problem, event->line,
            "expected the number of a client's process, 0 or more; any other :process, "
            "such as :nemesis, must have the type :info");
    }
    return true;
}

/* The reader is at the value of a member that is not ignored. */
static bool read_member(struct jepsen_events *events, struct jepsen_event *event,
                        enum member member)
{
    switch (member) {
    case TYPE:
        return read_type(events, event);
    case PROCESS:
        return read_process(events, event);
    case F:
        event->f = events->edn;
        return true;
    case VALUE:
        event->value = events->edn;
        return true;
    case TIME: /* No verdict depends on it, so invalid times are ignored. */
        event->time_ns = events->edn.token == EDN_INT && events->edn.integer > 0
                             ? (uint64_t)events->edn.integer
                             : 0;
        return true;
    case KEY:
        event->key = events->edn;
        return true;
    default:
        event->rebalances = events->edn;
        return true;
    }
}

/* Unknown keys are ignored, but ignoring :Value or "value" would change the verdict. */
static bool check_spelling(struct jepsen_events *events)
{
    const struct edn *edn = &events->edn;
    for (uint32_t i = 0; i < MEMBER_COUNT; i++) {
        if (i != TIME && edn->length == strlen(members[i]) &&
            strncasecmp(edn->text, members[i], edn->length) == 0) {
            char expected[32];
            (void)snprintf(expected, sizeof expected, "the key :%s", members[i]);
            return jepsen_unexpected(events->problem, edn, expected);
        }
    }
    return true;
}

/* The reader is at a key of the map. */
static bool read_entry(struct jepsen_events *events, struct jepsen_event *event, uint32_t *met)
{
    struct edn *edn = &events->edn;
    uint32_t member = 0;
    while (member < MEMBER_COUNT && !edn_keyword_is(edn, members[member])) {
        member++;
    }
    if (member < MEMBER_COUNT && (*met >> member & 1)) {
        return jepsen_unexpected(events->problem, edn, "a key that is not yet in this map");
    }
    if (member == MEMBER_COUNT && !check_spelling(events)) {
        return false;
    }
    *met |= 1U << member;
    if (!edn_skip(edn)) {
        return jepsen_unexpected(events->problem, edn, "a key");
    }
    if (edn_next(edn) <= EDN_CLOSE) {
        return jepsen_unexpected(events->problem, edn, "a value");
    }
    if (member < MEMBER_COUNT && !read_member(events, event, (enum member)member)) {
        return false;
    }
    return edn_skip(edn) || jepsen_unexpected(events->problem, edn, "a value");
}

/* Initialise an event that begins at the token. */
static void begin_event(struct jepsen_events *events, struct jepsen_event *event)
{
    const struct edn *edn = &events->edn;
    const char *newline;
    while ((newline = memchr(events->counted, '\n', (size_t)(edn->text - events->counted)))) {
        events->line++;
        events->counted = newline + 1;
    }
    event->line = events->line;
    event->is_client = false;
    event->time_ns = 0;
    event->f = *edn; /* Missing members are nil, without a text. */
    event->f.token = EDN_NIL;
    event->f.length = 0;
    event->value = event->key = event->rebalances = event->f;
}

/* The map that the reader is at the opening brace of. */
static bool read_event(struct jepsen_events *events, struct jepsen_event *event)
{
    struct edn *edn = &events->edn;
    uint32_t met = 0;
    begin_event(events, event);
    while (edn_next(edn) > EDN_CLOSE) {
        if (!read_entry(events, event, &met)) {
            return false;
        }
    }
    if (edn->token != EDN_CLOSE) {
        return jepsen_unexpected(events->problem, edn, "the map's closing brace");
    }
    if (!(met >> TYPE & 1) || !(met >> PROCESS & 1)) {
        return history_fail(events->problem, event->line, "this map has no :%s",
                            members[met >> TYPE & 1 ? PROCESS : TYPE]);
    }
    return says_who(events, event);
}

/* Two simple values, the second of which may be a type. */
static bool begins_row(struct edn edn)
{
    return (edn.token == EDN_INT || edn.token == EDN_KEYWORD) && edn_next(&edn) == EDN_KEYWORD;
}

/* The line that the reader is at the beginning of: process, type, f and value. An error text may
 * follow them. */
static bool read_row(struct jepsen_events *events, struct jepsen_event *event)
{
    static const enum member columns[] = {PROCESS, TYPE, F, VALUE};
    struct edn *edn = &events->edn;
    const char *newline = memchr(edn->text, '\n', (size_t)(edn->end - edn->text));
    const char *end = newline ? newline : edn->end;
    begin_event(events, event);
    for (size_t i = 0; i < sizeof columns / sizeof columns[0]; i++) {
        if (i > 0 && (edn_next(edn) == EDN_END || edn->text >= end)) {
            return jepsen_unexpected(events->problem, edn,
                                     "PROCESS :TYPE :F VALUE in the line before");
        }
        /* A nemesis may have any text there, even invalid EDN. */
        const bool any = columns[i] == VALUE;
        if ((edn->token <= EDN_CLOSE && !any) || !read_member(events, event, columns[i])) {
            return jepsen_unexpected(events->problem, edn, "PROCESS :TYPE :F VALUE");
        }
    }
    edn_return(edn, end);
    return says_who(events, event);
}

bool jepsen_events_next(struct jepsen_events *events, struct jepsen_event *event)
{
    struct edn *edn = &events->edn;
    (void)edn_next(edn);
    if (!events->begun) {
        events->begun = true;
        events->enclosed = edn->token == EDN_VECTOR || edn->token == EDN_LIST;
        events->rows = begins_row(*edn);
        if (events->enclosed) {
            (void)edn_next(edn);
        }
    }
    if (edn->token == EDN_MAP) {
        return read_event(events, event);
    }
    if (events->rows && edn->token != EDN_END) {
        return read_row(events, event);
    }
    if (events->enclosed && edn->token == EDN_CLOSE) {
        return edn_next(edn) != EDN_END && jepsen_unexpected(events->problem, edn, "the end");
    }
    return edn->token != EDN_END &&
           jepsen_unexpected(events->problem, edn, "an operation, which is a map");
}
