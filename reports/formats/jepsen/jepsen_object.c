/* The text is read twice: jepsen_survey.c has determined the object before. */
#include "reports/formats/jepsen/jepsen_drain.h"
#include "reports/formats/jepsen/jepsen_object_internal.h"
#include "reports/formats/scan.h"

#include <inttypes.h>
#include <stdio.h>

#include "sim/consistency/base/machine.h"

/* ---- Values ---------------------------------------------------------------------------------- */

struct reader {
    struct pairing pairing;
    const char *bytes; /* The whole text, */
    size_t size_bytes;
    const struct jepsen_events *events; /* and how far it has been read. */
    uint32_t object;
    bool pairs;     /* Values come with keys. */
    bool initial;   /* The initial value of registers is not nil. */
    uint32_t *list; /* Being read. */
    size_t list_capacity;
    char *text; /* A string without its escapes. */
    size_t text_capacity;
};

static bool unexpected(struct reader *r, const struct edn *edn, const char *expected)
{
    if (r->pairing.status == SIM_OK) {
        r->pairing.status = SIM_EINVAL;
        (void)jepsen_unexpected(r->pairing.problem, edn, expected);
    }
    return false;
}

/* Was there memory for a number? The caller reports the line. */
static bool got(struct reader *r, uint32_t number)
{
    if (number == SIM_HISTORY_NOTHING) {
        r->pairing.status = SIM_ENOMEM;
    }
    return number != SIM_HISTORY_NOTHING;
}

static bool read_string(struct reader *r, const struct edn *edn, uint32_t *value)
{
    struct sim_history *h = r->pairing.history;
    const char *text = edn->text;
    size_t length = edn->length;
    if (memchr(text, '\\', length)) {
        if (!sim_scratch_grow(&h->scratch, &r->text, &r->text_capacity, length + 1, 1)) {
            return got(r, SIM_HISTORY_NOTHING);
        }
        length = edn_string(edn, r->text);
        text = r->text;
    }
    *value = sim_history_text(h, SIM_VALUE_IS_TEXT, text, length);
    return got(r, *value);
}

/* A number or a name. */
static bool read_atom(struct reader *r, const struct edn *edn, uint32_t *value,
                      const char *expected)
{
    struct sim_history *h = r->pairing.history;
    switch (edn->token) {
    case EDN_INT:
        *value = sim_history_integer(h, edn->integer);
        return got(r, *value);
    case EDN_STRING:
        return read_string(r, edn, value);
    case EDN_KEYWORD:
    case EDN_CHAR: /* As it is written, with its colon or backslash. */
        *value = sim_history_text(h, SIM_VALUE_IS_SYMBOL, edn->text - 1, edn->length + 1);
        return got(r, *value);
    case EDN_SYMBOL:
    case EDN_NUMBER:
    case EDN_TRUE:
    case EDN_FALSE:
        *value = sim_history_text(h, SIM_VALUE_IS_SYMBOL, edn->text, edn->length);
        return got(r, *value);
    default:
        return unexpected(r, edn, expected);
    }
}

/* Sums of as many amounts as a history can have still fit 64 bits. */
#define AMOUNT_MAX (INT64_C(1) << 32)

static bool read_value(struct reader *r, const struct edn *edn, bool amount, uint32_t *value)
{
    switch (r->object) {
    case SIM_OBJECT_COUNTER:
        if (edn->token != EDN_INT ||
            (amount && (edn->integer > AMOUNT_MAX || edn->integer < -AMOUNT_MAX))) {
            return unexpected(r, edn,
                              amount ? "an amount, an integer from -2^32 to 2^32"
                                     : "an integer of 64 bits");
        }
        break;
    case SIM_OBJECT_KV:
        if (edn->token != EDN_STRING) {
            return unexpected(r, edn, "a string, since the type is kv");
        }
        break;
    case SIM_OBJECT_REGISTER:
        if (edn->token == EDN_NIL) {
            *value = r->initial
                         ? sim_history_text(r->pairing.history, SIM_VALUE_IS_SYMBOL, "nil", 3)
                         : SIM_VALUE_NIL;
            return got(r, *value);
        }
        break;
    default:
        break;
    }
    return read_atom(r, edn, value, "a value: a number, a string or a name");
}

/* Read the contents of a list or a set; the token is its opening bracket. */
static bool read_list(struct reader *r, struct edn *edn, uint32_t *list)
{
    struct sim_history *h = r->pairing.history;
    size_t count = 0;
    if (!jepsen_is_collection(edn) || edn->token == EDN_MAP) {
        return unexpected(r, edn, "the whole contents, as a vector, list or set");
    }
    while (edn_next(edn) > EDN_CLOSE) {
        if (!SIM_GROW(&h->scratch, r->list, r->list_capacity, count + 1)) {
            return got(r, SIM_HISTORY_NOTHING);
        }
        if (!read_value(r, edn, false, &r->list[count++])) {
            return false;
        }
    }
    if (edn->token != EDN_CLOSE) {
        return unexpected(r, edn, "the closing bracket");
    }
    *list = sim_history_list(h, r->list, count);
    return got(r, *list);
}

/* ---- Operations ------------------------------------------------------------------------------ */

/* Go to the value itself, and store the key in *key. */
static bool enter(struct reader *r, const struct jepsen_event *event, struct edn *edn,
                  uint32_t *key)
{
    static const char expected[] = "a key: a number, a string or a name";
    *key = SIM_VALUE_NIL;
    *edn = event->value;
    if (event->key.token != EDN_NIL && !read_atom(r, &event->key, key, expected)) {
        return false;
    }
    if (!r->pairs) {
        return true;
    }
    if (!jepsen_is_sequence(edn)) {
        return unexpected(r, edn, "[key value], as other operations of this history have");
    }
    (void)edn_next(edn);
    if (!read_atom(r, edn, key, expected)) {
        return false;
    }
    (void)edn_next(edn);
    return true;
}

/* Leave the value after it was read. */
static bool leave(struct reader *r, struct edn *edn)
{
    return !r->pairs || edn_next(edn) == EDN_CLOSE ||
           unexpected(r, edn, "the closing bracket of [key value]");
}

/* Read the argument of an invocation. */
static bool read_argument(struct reader *r, const struct jepsen_function *f, struct edn *edn,
                          struct sim_history_operation *o)
{
    if (f->takes == JEPSEN_TAKES_NOTHING) {
        return (edn->token > EDN_CLOSE && !jepsen_is_collection(edn)) || unexpected(r, edn, "nil");
    }
    if (f->takes == JEPSEN_TAKES_VALUE) {
        return read_value(r, edn, true, &o->value);
    }
    if (!jepsen_is_sequence(edn)) {
        return unexpected(r, edn, "[expected new]");
    }
    (void)edn_next(edn);
    if (!read_value(r, edn, false, &o->expected)) {
        return false;
    }
    (void)edn_next(edn);
    return read_value(r, edn, false, &o->value) &&
           (edn_next(edn) == EDN_CLOSE ||
            unexpected(r, edn, "the closing bracket of [expected new]"));
}

static bool put_invoke(struct reader *r, const struct jepsen_event *event,
                       const struct jepsen_function *f)
{
    struct sim_history_operation o = {.action = f->action, .invoke_ns = event->time_ns};
    struct edn edn;
    return enter(r, event, &edn, &o.key) && read_argument(r, f, &edn, &o) && leave(r, &edn) &&
           pairing_invoke(&r->pairing, event->process, event->line, o);
}

static bool tells(const struct jepsen_function *f)
{
    return f->action == SIM_ACTION_READ || f->action == SIM_ACTION_DEQUEUE ||
           f->action == SIM_ACTION_POP;
}

/* Read the result of a completion. */
static bool read_result(struct reader *r, const struct jepsen_function *f, struct edn *edn,
                        uint32_t *result)
{
    if (edn->token == EDN_NIL) {
        *result = f->action == SIM_ACTION_READ ? SIM_VALUE_UNKNOWN : SIM_VALUE_NIL;
        return true;
    }
    const bool whole = r->object == SIM_OBJECT_LIST || r->object == SIM_OBJECT_SET;
    return whole ? read_list(r, edn, result) : read_value(r, edn, false, result);
}

/* Read a completion, whose arguments must equal those of the invocation. */
static bool read_ok(struct reader *r, const struct jepsen_event *event,
                    const struct jepsen_function *f, const struct sim_history_operation *o,
                    uint32_t *result)
{
    struct sim_history_operation again = *o;
    struct edn edn;
    *result = SIM_VALUE_UNKNOWN;
    if (event->value.token == EDN_NIL && (!tells(f) || f->action == SIM_ACTION_READ)) {
        return true;
    }
    if (!enter(r, event, &edn, &again.key)) {
        return false;
    }
    const bool read = tells(f) ? read_result(r, f, &edn, result)
                      : f->takes == JEPSEN_TAKES_NOTHING
                          ? edn_skip(&edn) || unexpected(r, &edn, "a value")
                          : read_argument(r, f, &edn, &again);
    if (!read || !leave(r, &edn)) {
        return false;
    }
    return (again.key == o->key && again.value == o->value && again.expected == o->expected) ||
           pairing_fail(
               &r->pairing, event->line,
               "the %s completes with a different key or value than its :invoke in line %" PRIu32,
               f->name, o->invoke_line);
}

static bool put_return(struct reader *r, const struct jepsen_event *event,
                       const struct jepsen_function *f)
{
    struct sim_history_operation *o =
        pairing_open(&r->pairing, event->process, event->line, f->action, f->name);
    uint32_t result = SIM_VALUE_UNKNOWN;
    if (!o || (event->type == EVENT_OK && !read_ok(r, event, f, o, &result))) {
        return false;
    }
    if (event->type != EVENT_INFO) {
        o->return_ns = event->time_ns;
    }
    pairing_return(&r->pairing, o, event->type, result, event->line);
    return true;
}

static bool put_drain(struct reader *r, const struct jepsen_event *event)
{
    struct sim_history_operation o = {.action = SIM_ACTION_DEQUEUE, .invoke_ns = event->time_ns};
    uint32_t list = SIM_VALUE_UNKNOWN;
    struct edn edn;
    if (event->type == EVENT_INVOKE) {
        const struct jepsen_text text = {r->bytes, r->size_bytes, r->pairs};
        return enter(r, event, &edn, &o.key) && leave(r, &edn) &&
               jepsen_drain_invoke(&r->pairing, event, &o,
                                   jepsen_drain_size(&text, r->events, event));
    }
    if (event->type == EVENT_OK && event->value.token != EDN_NIL &&
        !(enter(r, event, &edn, &o.key) && read_list(r, &edn, &list) && leave(r, &edn))) {
        return false;
    }
    return jepsen_drain_return(&r->pairing, event, list);
}

static bool put_event(struct reader *r, const struct jepsen_event *event)
{
    const struct jepsen_function *f = jepsen_function_of(&event->f);
    if (f && r->object == SIM_OBJECT_COUNT) {
        return pairing_fail(&r->pairing, event->line,
                            "this history has only reads, so its type is unclear; give --type "
                            "register, counter or kv");
    }
    if (!f) {
        return event->f.token == EDN_NIL
                   ? pairing_fail(&r->pairing, event->line, "this map has no :f")
                   : unexpected(r, &event->f,
                                "an operation of an object, such as :read, :write, :cas, :add, "
                                ":enqueue");
    }
    if (!sim_object_has((enum sim_object)r->object, (enum sim_action)f->action)) {
        return pairing_fail(&r->pairing, event->line,
                            ":%s is not an operation of a %s, the type detected for this history; "
                            "--type overrides it",
                            f->name, sim_object_names[r->object]);
    }
    if (edn_keyword_is(&event->f, "drain")) {
        return put_drain(r, event);
    }
    return event->type == EVENT_INVOKE ? put_invoke(r, event, f) : put_return(r, event, f);
}

static bool set_initial(struct reader *r, const char *initial)
{
    struct edn edn;
    uint32_t value;
    edn_begin(&edn, initial, strlen(initial));
    if (r->object != SIM_OBJECT_REGISTER || edn_next(&edn) < EDN_TRUE ||
        jepsen_is_collection(&edn)) {
        return pairing_fail(&r->pairing, 0,
                            "an initial value must be a number, a string or a name, and the type "
                            "must be register; got \"%.30s\" for a %s",
                            initial, sim_object_names[r->object]);
    }
    if (!read_atom(r, &edn, &value, "")) {
        return pairing_no_memory(&r->pairing, 0);
    }
    sim_history_initial(r->pairing.history, value);
    r->initial = true;
    return true;
}

/* Is this line `index` of an export of release 0.1.0? That has a fixed layout, writes only values
 * above 2^32, and never reads nil. */
static bool is_old_export_line(struct scan s, int64_t index, bool *has_write)
{
    int64_t number = 0;
    if (!scan_word(&s, "{:index ") || !scan_integer(&s, &number) || number != index ||
        !scan_word(&s, ", :type :")) {
        return false;
    }
    const bool ok = scan_word(&s, "ok");
    if (!(ok || scan_word(&s, "invoke") || scan_word(&s, "fail") || scan_word(&s, "info")) ||
        !scan_word(&s, ", :process ") || !scan_integer(&s, &number) || !scan_word(&s, ", :f :")) {
        return false;
    }
    const bool reads = scan_word(&s, "read");
    if (!(reads || scan_word(&s, "write") || scan_word(&s, "cas")) || !scan_word(&s, ", :value ")) {
        return false;
    }
    *has_write |= !reads;
    int64_t last = -1; /* Of the numbers in the value; -1: nil. */
    while (!scan_word(&s, ", :time ")) {
        if (scan_word(&s, "nil")) {
            last = -1;
        } else if (!scan_integer(&s, &last) && !scan_word(&s, "[") && !scan_word(&s, "]") &&
                   !scan_word(&s, " ")) {
            return false;
        }
    }
    return (reads ? ok == (last >= 0) : last > (int64_t)UINT32_MAX) && scan_integer(&s, &number) &&
           scan_word(&s, "}") && s.at == s.end;
}

static bool is_old_export(const char *bytes, size_t size_bytes)
{
    struct scan line;
    size_t offset = 0;
    int64_t count = 0;
    bool has_write = false; /* The layout alone could be anyone's. */
    while (scan_line(bytes, size_bytes, &offset, &line)) {
        if (line.at < line.end && !is_old_export_line(line, count++, &has_write)) {
            return false;
        }
    }
    return has_write;
}

/* The initial value of registers that the first operation gives, as `:initial 0`; NULL if none.
 * Release 0.1.0 exported registers that start at 0 without saying so. */
static const char *find_initial(const char *bytes, size_t size_bytes, char *text, size_t room)
{
    struct edn edn;
    edn_begin(&edn, bytes, size_bytes);
    enum edn_token token = edn_next(&edn);
    if (token == EDN_VECTOR || token == EDN_LIST) {
        token = edn_next(&edn);
    }
    while (token == EDN_MAP && edn_next(&edn) == EDN_KEYWORD) {
        const bool found = edn_keyword_is(&edn, "initial");
        if (edn_next(&edn) == EDN_INT && found) {
            (void)snprintf(text, room, "%" PRId64, edn.integer);
            return text;
        }
        if (!edn_skip(&edn)) {
            break;
        }
    }
    return is_old_export(bytes, size_bytes) ? "0" : NULL;
}

enum sim_status jepsen_object_read(const char *bytes, size_t size_bytes, uint32_t object,
                                   const char *initial, struct sim_history *history,
                                   struct history_problem *problem)
{
    struct jepsen_events events;
    struct reader r = {.pairing = {.history = history, .problem = problem},
                       .object = object,
                       .bytes = bytes,
                       .size_bytes = size_bytes,
                       .events = &events};
    struct jepsen_event event;
    char said[24];
    jepsen_survey(bytes, size_bytes, &r.object, &r.pairs);
    if (!initial && (r.object == SIM_OBJECT_REGISTER || r.object == SIM_OBJECT_COUNT)) {
        initial = find_initial(bytes, size_bytes, said, sizeof said);
    }
    if (initial && r.object == SIM_OBJECT_COUNT) {
        r.object = SIM_OBJECT_REGISTER; /* Only registers can have one. */
    }
    history->object = r.object;
    jepsen_events_begin(&events, bytes, size_bytes, problem);
    if (initial && !set_initial(&r, initial)) {
        return r.pairing.status;
    }
    while (r.pairing.status == SIM_OK && jepsen_events_next(&events, &event)) {
        if (event.is_client && !put_event(&r, &event) && r.pairing.status == SIM_ENOMEM) {
            (void)pairing_no_memory(&r.pairing, event.line);
        }
    }
    if (r.pairing.status == SIM_OK && problem->reason[0]) {
        r.pairing.status = SIM_EINVAL;
    }
    sim_scratch_release(&history->scratch, r.list);
    sim_scratch_release(&history->scratch, r.text);
    return r.pairing.status;
}
