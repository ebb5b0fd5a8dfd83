/* Recognise the kind of a Jepsen history. */
#include "reports/formats/jepsen/jepsen_event.h"
#include "reports/formats/jepsen/jepsen_txn.h"

/* The reader is at the value of :value. The first micro-operation, [[:r 5 nil]], distinguishes
 * transactions and logs. */
static enum jepsen_kind kind_of_value(struct edn edn)
{
    if (!jepsen_is_sequence(&edn) || (edn_next(&edn) != EDN_VECTOR && edn.token != EDN_LIST)) {
        return JEPSEN_EMPTY;
    }
    (void)edn_next(&edn);
    if (edn_keyword_is(&edn, "r") || edn_keyword_is(&edn, "w") || edn_keyword_is(&edn, "append")) {
        return JEPSEN_TXN;
    }
    return edn_keyword_is(&edn, "send") || edn_keyword_is(&edn, "poll") ? JEPSEN_LOG
                                                                        : JEPSEN_OBJECT;
}

/* The kind of history that a single operation shows. A read without a value fits all. */
static enum jepsen_kind kind_of(const struct jepsen_event *event)
{
    static const char *const logs[] = {"send", "poll", "assign", "subscribe", "crash"};
    const struct edn *f = &event->f;
    for (size_t i = 0; i < sizeof logs / sizeof logs[0]; i++) {
        if (edn_keyword_is(f, logs[i])) {
            return JEPSEN_LOG;
        }
    }
    if (edn_keyword_is(f, "transfer")) {
        return JEPSEN_BANK;
    }
    const enum jepsen_kind value = kind_of_value(event->value);
    if (edn_keyword_is(f, "txn")) { /* Errors in it are reported by its reader. */
        return value == JEPSEN_OBJECT ? JEPSEN_TXN : value;
    }
    const bool read = edn_keyword_is(f, "read");
    if ((read || edn_keyword_is(f, "write")) && value == JEPSEN_TXN) {
        return JEPSEN_TXN; /* Jepsen's tests for long forks name them so. */
    }
    return !read ? JEPSEN_OBJECT : event->value.token == EDN_MAP ? JEPSEN_BANK : JEPSEN_EMPTY;
}

enum jepsen_kind jepsen_recognise(const char *bytes, size_t size_bytes)
{
    struct jepsen_events events;
    struct jepsen_event event;
    struct history_problem problem;
    enum jepsen_kind otherwise = JEPSEN_EMPTY; /* If no operation shows more. */
    jepsen_events_begin(&events, bytes, size_bytes, &problem);
    while (jepsen_events_next(&events, &event)) {
        const enum jepsen_kind kind = event.is_client ? kind_of(&event) : JEPSEN_EMPTY;
        if (kind != JEPSEN_EMPTY) {
            return kind;
        }
        if (event.is_client) {
            otherwise = edn_keyword_is(&event.f, "txn") ? JEPSEN_TXN : JEPSEN_OBJECT;
        }
    }
    return otherwise;
}
