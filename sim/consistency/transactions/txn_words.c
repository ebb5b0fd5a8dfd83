/* Transactions, dependencies and anomalies in words. */
#include "sim/base/text.h"
#include "sim/consistency/transactions/txn_internal.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

struct text {
    char *at;
    size_t size_bytes;
};
#define put(text, ...) sim_append((text)->at, (text)->size_bytes, __VA_ARGS__)

struct named {
    char text[80];
};

struct txn_shown txn_show(const struct sim_txn_history *h, uint64_t number)
{
    struct txn_shown shown = {""};
    if (h->show) {
        h->show(h->show_context, number, shown.text, sizeof shown.text);
    } else {
        (void)snprintf(shown.text, sizeof shown.text, "%" PRIu64, number);
    }
    return shown;
}

static struct txn_shown value_of(const struct sim_txn_history *h, uint32_t element)
{
    return txn_show(h, h->elements[element].value);
}

/* "key 5"; where there are lists and registers, which of them. */
static struct named key_of(const struct sim_txn_history *h, uint32_t key)
{
    struct named named = {""};
    const char *noun = !h->mixed                             ? "key"
                       : h->keys[key].object == SIM_TXN_LIST ? "list"
                                                             : "register";
    (void)snprintf(named.text, sizeof named.text, "%s %s", noun,
                   txn_show(h, h->keys[key].name).text);
    return named;
}

static void put_step(struct text *text, const struct sim_txn_history *h,
                     const struct sim_txn_step *step)
{
    const uint32_t from = step->from, to = step->to;
    if (step->why == SIM_TXN_PROCESS) {
        put(text, "process %" PRIu64 " ran T%" PRIu32 " before T%" PRIu32, h->txns[from].process,
            from, to);
        return;
    }
    if (step->why == SIM_TXN_REALTIME) {
        put(text, "T%" PRIu32 " ended before T%" PRIu32 " began", from, to);
        return;
    }
    const uint32_t object = h->keys[h->elements[step->element].key].object;
    const bool list = object == SIM_TXN_LIST;
    const struct named key = key_of(h, h->elements[step->element].key);
    const struct txn_shown value = value_of(h, step->element);
    const bool seen = step->seen != SIM_TXN_NONE;
    if (object == SIM_TXN_LOG) {
        put(text,
            step->why == SIM_TXN_WR ? "T%" PRIu32 " polled message %s of %s, which T%" PRIu32
                                      " sent"
                                    : "T%" PRIu32 " sent %s to %s after a message of T%" PRIu32,
            to, value.text, key.text, from);
    } else if (step->why == SIM_TXN_WR) {
        put(text,
            list ? "T%" PRIu32 " read %s up to element %s, which T%" PRIu32 " appended"
                 : "T%" PRIu32 " read %s = %s, which T%" PRIu32 " wrote",
            to, key.text, value.text, from);
    } else if (step->why == SIM_TXN_RW && list) {
        put(text, "T%" PRIu32 " read %s without element %s, which T%" PRIu32 " appended", from,
            key.text, value.text, to);
    } else if (step->why == SIM_TXN_RW && !seen) {
        put(text, "T%" PRIu32 " read %s as empty, and T%" PRIu32 " wrote %s to it", from, key.text,
            to, value.text);
    } else if (step->why == SIM_TXN_RW) {
        put(text, "T%" PRIu32 " read %s = %s, which T%" PRIu32 " overwrote with %s", from, key.text,
            value_of(h, step->seen).text, to, value.text);
    } else {
        put(text,
            list ? "T%" PRIu32 " appended %s to %s after element %s of T%" PRIu32
                 : "T%" PRIu32 " wrote %s to %s, overwriting value %s of T%" PRIu32,
            to, value.text, key.text, value_of(h, step->seen).text, from);
        if (step->reader != SIM_TXN_NONE) {
            put(text, ", because T%" PRIu32 " read %s and comes after T%" PRIu32, step->reader,
                value.text, from);
        }
    }
}

/* "5, which T2 wrote" */
static void put_written(struct text *text, const struct sim_txn_history *h,
                        const struct sim_txn_witness *w)
{
    put(text, "T%" PRIu32 " read %s from %s", w->txns[0], value_of(h, w->element).text,
        key_of(h, w->key).text);
    if (w->txns[1] != SIM_TXN_NONE) {
        put(text, ", which T%" PRIu32, w->txns[1]);
    }
}

static void put_local(struct text *text, const struct sim_txn_history *h,
                      const struct sim_txn_witness *w)
{
    const uint32_t a = w->txns[0], b = w->txns[1];
    const struct named key = w->key == SIM_TXN_NONE ? (struct named){""} : key_of(h, w->key);
    switch (w->anomaly) {
    case SIM_TXN_DUPLICATE_ELEMENTS:
        put(text, "T%" PRIu32 " read %s twice in %s", a, value_of(h, w->element).text, key.text);
        break;
    case SIM_TXN_CYCLIC_VERSIONS:
        put(text,
            "T%" PRIu32 " and T%" PRIu32 " both wrote %s, and each write comes after the other", a,
            b, key.text);
        break;
    case SIM_TXN_INCOMPATIBLE_ORDER:
        put(text,
            "T%" PRIu32 " and T%" PRIu32 " read %s, and neither list is a prefix of the other", a,
            b, key.text);
        break;
    case SIM_TXN_GARBAGE_READ:
        put_written(text, h, w);
        put(text, ", which was never written");
        break;
    case SIM_TXN_REORDERED:
        put(text,
            "T%" PRIu32
            " appended %s to %s before it appended the element that precedes it in the list",
            a, value_of(h, w->element).text, key.text);
        break;
    case SIM_TXN_INTERNAL:
        put(text,
            "T%" PRIu32 " read a value of %s that contradicts its own earlier reads and writes", a,
            key.text);
        break;
    case SIM_TXN_FUTURE_READ:
        put(text, "T%" PRIu32 " read %s from %s before it wrote that value itself", a,
            value_of(h, w->element).text, key.text);
        break;
    case SIM_TXN_G1A:
        put_written(text, h, w);
        put(text, " wrote before it failed");
        break;
    case SIM_TXN_G1B:
        put_written(text, h, w);
        put(text, " wrote and later overwrote");
        break;
    case SIM_TXN_DIRTY_UPDATE:
        put(text, "T%" PRIu32 " wrote %s to %s on top of a write of T%" PRIu32 ", which failed", a,
            value_of(h, w->element).text, key.text, b);
        break;
    case SIM_TXN_LOST_UPDATE:
        put(text,
            "T%" PRIu32 " and T%" PRIu32 " read the same version of %s"
            ", and both wrote the key",
            a, b, key.text);
        break;
    default:
        put(text, "every possible order of a key's versions leads to a cycle");
        break;
    }
}

void sim_txn_witness_words(const struct sim_txn_history *h, const struct sim_txn_witness *w,
                           char *text, size_t size_bytes)
{
    struct text out = {text, size_bytes};
    text[0] = '\0';
    if (w->anomaly == SIM_TXN_ANOMALY_COUNT) {
        return;
    }
    if (w->step_count == 0) {
        put_local(&out, h, w);
        return;
    }
    for (uint32_t i = 0; i < w->step_count; i++) {
        put(&out, "%s", i ? "; " : "");
        put_step(&out, h, &w->steps[i]);
    }
}

void sim_txn_words(const struct sim_txn_history *h, uint32_t txn, char *text, size_t size_bytes)
{
    struct text out = {text, size_bytes};
    text[0] = '\0';
    const struct sim_txn *t = &h->txns[txn];
    put(&out, "T%" PRIu32 ":", txn);
    for (uint32_t i = t->first; i < t->first + t->count; i++) {
        const struct sim_txn_operation *o = &h->operations[i];
        const char *comma = i > t->first ? "," : "";
        const struct txn_shown key = txn_show(h, h->keys[o->key].name);
        if (o->action == SIM_TXN_WRITE) {
            put(&out, "%s %s %s %s", comma, txn_is_list(h, o) ? "append" : "write", key.text,
                value_of(h, o->element).text);
        } else if (o->action == SIM_TXN_READ_UNKNOWN) {
            put(&out, "%s read %s ?", comma, key.text);
        } else if (!txn_is_list(h, o) && o->element == SIM_TXN_NONE) {
            put(&out, "%s read %s nil", comma, key.text);
        } else if (!txn_is_list(h, o)) {
            put(&out, "%s read %s %s", comma, key.text, value_of(h, o->element).text);
        } else {
            put(&out, "%s read %s [", comma, key.text);
            for (uint32_t e = 0; e < o->length && e < size_bytes; e++) {
                put(&out, "%s%s", e ? " " : "", value_of(h, sim_txn_item(h, o, e)).text);
            }
            put(&out, "]");
        }
    }
    static const char *const ends[] = {" (never returned)", "", " (failed)", " (unknown)"};
    put(&out, "%s", ends[t->outcome]);
}

bool txn_tell_twice(const struct sim_txn_history *h, struct sim_consistency_result *result)
{
    if (h->twice_first == SIM_TXN_NONE) {
        return false;
    }
    struct text out = {result->detail, sizeof result->detail};
    result->detail[0] = '\0';
    const struct sim_txn_operation *o = &h->operations[h->twice_second];
    const uint32_t txns[2] = {h->operations[h->twice_first].txn, o->txn};
    result->verdict = SIM_UNKNOWN;
    /* Without memory the words are enough. */
    (void)sim_consistency_witness(result, txns, txns[0] == txns[1] ? 1 : 2);
    if (txns[0] == txns[1]) {
        put(&out, "T%" PRIu32 " wrote", txns[0]);
    } else {
        put(&out, "T%" PRIu32 " and T%" PRIu32 " both wrote", txns[0], txns[1]);
    }
    put(&out, " %s to %s%s, so a read of that value does not identify its writer",
        value_of(h, o->element).text, key_of(h, o->key).text, txns[0] == txns[1] ? " twice" : "");
    return true;
}

void sim_txn_witness_release(struct sim_txn_witness *witness)
{
    free(witness->steps);
    witness->steps = NULL;
    witness->step_count = 0;
}
