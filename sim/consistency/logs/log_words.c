/* Transactions on logs, and errors, in words. */
#include "sim/base/text.h"
#include "sim/consistency/logs/log_internal.h"

#include <inttypes.h>
#include <stdio.h>

void sim_log_words(const struct sim_log *log, uint32_t txn, char *text, size_t size_bytes)
{
    static const char *const kinds[] = {"", " assign", " subscribe", " (no log)"};
    static const char *const ends[] = {" (never returned)", "", " (failed)", " (unknown)"};
    const struct sim_txn_history *h = log->history;
    const struct sim_txn *t = &h->txns[txn];
    (void)snprintf(text, size_bytes, "T%" PRIu32 ":%s", txn, kinds[log->kinds[txn]]);
    for (uint32_t i = t->first; i < t->first + t->count; i++) {
        const struct sim_txn_operation *o = &h->operations[i];
        sim_append(text, size_bytes, "%s", i > t->first ? ", " : " ");
        if (o->action == SIM_TXN_READ_UNKNOWN) {
            sim_append(text, size_bytes, "%s%s", log->kinds[txn] == SIM_LOG_DATA ? "moved: " : "",
                       txn_show(h, h->keys[o->key].name).text);
            continue;
        }
        sim_append(text, size_bytes, "%s %s %s", log_is_send(o) ? "send" : "poll",
                   txn_show(h, h->keys[o->key].name).text,
                   txn_show(h, h->elements[o->element].value).text);
        if (log->offsets[i] != SIM_LOG_NO_OFFSET) {
            sim_append(text, size_bytes, " at %" PRId64, log->offsets[i]);
        }
    }
    sim_append(text, size_bytes, "%s", ends[t->outcome]);
}

/* Two messages of a key, one after the other, by one transaction or two. */
static void put_pair(const struct log_search *s, const struct log_case *c, bool sent, char *text,
                     size_t size_bytes)
{
    const struct sim_txn_history *h = s->h;
    const struct txn_shown a = txn_show(h, h->elements[c->elements[0]].value);
    const struct txn_shown b = txn_show(h, h->elements[c->elements[1]].value);
    const struct txn_shown key = txn_show(h, h->keys[c->key].name);
    const char *verb = sent ? "sent" : "polled";
    sim_append(text, size_bytes, "T%" PRIu32 " %s %s %s key %s and then ", c->txns[0], verb, a.text,
               sent ? "to" : "of", key.text);
    if (c->txns[1] != SIM_TXN_NONE) {
        sim_append(text, size_bytes, "T%" PRIu32 " %s ", c->txns[1], verb);
    }
    sim_append(text, size_bytes, "%s", b.text);
    if (c->number > 0) {
        sim_append(text, size_bytes, ", skipping %" PRId64 " in between", c->number);
    } else if (c->number == -1) {
        sim_append(text, size_bytes, " again");
    } else {
        sim_append(text, size_bytes, ", going back by %" PRId64, -1 - c->number);
    }
}

void log_case_words(const struct log_search *s, enum sim_log_error error, char *text,
                    size_t size_bytes)
{
    const struct sim_txn_history *h = s->h;
    const struct log_case *c = &s->cases[error];
    if (error >= SIM_LOG_G1C && error <= SIM_LOG_STRONG_PL_2) {
        sim_txn_witness_words(h, &s->cycles.cycle, text, size_bytes);
        return;
    }
    struct txn_shown values[2] = {{""}, {""}};
    for (uint32_t i = 0; i < 2 && c->elements[i] != SIM_TXN_NONE; i++) {
        values[i] = txn_show(h, h->elements[c->elements[i]].value);
    }
    const struct txn_shown key = txn_show(h, h->keys[c->key].name);
    const char *a = values[0].text, *b = values[1].text, *k = key.text;
    text[0] = '\0';
    switch (error) {
    case SIM_LOG_INCONSISTENT_OFFSETS:
        sim_append(text, size_bytes,
                   "offset %" PRId64 " of key %s holds both %s (seen by T%" PRIu32
                   ") and %s (seen by T%" PRIu32 ")",
                   c->number, k, a, c->txns[0], b, c->txns[1]);
        break;
    case SIM_LOG_DUPLICATE:
        sim_append(text, size_bytes,
                   "%s appears at %" PRId64 " offsets of key %s (seen by T%" PRIu32 " and T%" PRIu32
                   ")",
                   a, c->number, k, c->txns[0], c->txns[1]);
        break;
    case SIM_LOG_LOST_WRITE:
        sim_append(text, size_bytes,
                   "T%" PRIu32 " sent %s to key %s, but no consumer polled it, although T%" PRIu32
                   " polled a later message",
                   c->txns[0], a, k, c->txns[1]);
        break;
    case SIM_LOG_GARBAGE_READ:
        sim_append(text, size_bytes, "T%" PRIu32 " polled %s of key %s, which was never sent",
                   c->txns[0], a, k);
        break;
    case SIM_LOG_G1A:
        sim_append(text, size_bytes,
                   "T%" PRIu32 " polled %s of key %s, which the failed T%" PRIu32 " sent",
                   c->txns[0], a, k, c->txns[1]);
        break;
    case SIM_LOG_PRECOMMITTED_READ:
        sim_append(text, size_bytes, "T%" PRIu32 " polled %s of key %s, which it sent itself",
                   c->txns[0], a, k);
        break;
    case SIM_LOG_UNSEEN:
        sim_append(text, size_bytes,
                   "T%" PRIu32 " sent %s to key %s, but no consumer ever polled it", c->txns[0], a,
                   k);
        break;
    default:
        put_pair(s, c, error == SIM_LOG_INT_NONMONOTONIC_SEND || error == SIM_LOG_NONMONOTONIC_SEND,
                 text, size_bytes);
        break;
    }
}
