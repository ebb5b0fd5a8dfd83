/* The checks of the kafka workload. With the setting `maelstrom` they include those anomalies of
 * Jepsen's checker that a client's retry would excuse. */
#include "nodes/process/checks.h"

#include <inttypes.h>

/* ---- logs_agree ----------------------------------------------------------------------------- */

#define GAP_MAX 1000 /* Offsets may be sparse: check at most so many between two messages. */

/* The first key of the check's map is a log and one of these. */
enum agree_map {
    MESSAGE,    /* By offset: the message plus 1. */
    ACKED_AT,   /* By offset: the event after which it was acknowledged. */
    SKIPPED,    /* By offset: 1 if a poll has passed over it. */
    OFFSET,     /* By message: its offset plus 1. */
    SENT_BELOW, /* By client: the offset of its last send, plus 1. */
    ASKED_AT,   /* Of log 0, by client: the event after which a program got its latest request. */
    MAPS
};

struct message { /* One that was sent or polled. */
    uint32_t node;
    uint64_t client;
    uint64_t log;
    uint64_t offset;
    uint64_t value;
};

static uint64_t get(const struct sim_checker *checker, uint64_t key, enum agree_map map,
                    uint64_t by)
{
    return sim_checker_get(checker, key * MAPS + map, by);
}

static void put(struct sim_checker *checker, uint64_t key, enum agree_map map, uint64_t by,
                uint64_t value)
{
    sim_checker_put(checker, key * MAPS + map, by, value);
}

static void report_skip(struct sim_checker *checker, const struct message *m, uint64_t offset)
{
    sim_checker_violate(checker, m->node,
                        "a poll of log %" PRIu64 " skipped offset %" PRIu64
                        ", which holds a message",
                        m->log, offset);
}

static void note_message(struct sim_checker *checker, const struct message *m)
{
    const uint64_t known = get(checker, m->log, MESSAGE, m->offset);
    if (known && known != m->value + 1) {
        sim_checker_violate(checker, m->node,
                            "offset %" PRIu64 " of log %" PRIu64 " holds both message %" PRIu64
                            " and message %" PRIu64,
                            m->offset, m->log, checks_shown(checker, known - 1),
                            checks_shown(checker, m->value));
    }
    put(checker, m->log, MESSAGE, m->offset, m->value + 1);
    if (known || !checks_maelstrom(checker)) {
        return;
    }
    const uint64_t other = get(checker, m->log, OFFSET, m->value);
    if (other) {
        sim_checker_violate(checker, m->node,
                            "log %" PRIu64 " holds message %" PRIu64 " at both offset %" PRIu64
                            " and offset %" PRIu64,
                            m->log, checks_shown(checker, m->value), other - 1, m->offset);
    }
    put(checker, m->log, OFFSET, m->value, m->offset + 1);
    if (get(checker, m->log, SKIPPED, m->offset)) {
        report_skip(checker, m, m->offset);
    }
}

static void note_send(struct sim_checker *checker, const struct message *m)
{
    const bool again = get(checker, m->log, ACKED_AT, m->offset) > 0;
    const uint64_t below = get(checker, m->log, SENT_BELOW, m->client);
    note_message(checker, m);
    if (again) {
        return;
    }
    put(checker, m->log, ACKED_AT, m->offset, sim_checker_moment(checker).event);
    put(checker, m->log, SENT_BELOW, m->client, m->offset + 1);
    if (m->offset < below && checks_maelstrom(checker)) {
        sim_checker_violate(checker, m->node,
                            "a client's send to log %" PRIu64 " got offset %" PRIu64
                            ", after its previous send got offset %" PRIu64,
                            m->log, m->offset, below - 1);
    }
}

/* A poll must not skip a message between `from` and the next one returned, if it was acknowledged
 * before the poll began. Maelstrom's consumers never go back, so once they have got a message of
 * the log they must not skip any. */
static void judge_gap(struct sim_checker *checker, const struct message *m, uint64_t from,
                      uint64_t began)
{
    const bool strict = from > 0 && from < m->offset && checks_maelstrom(checker);
    for (uint64_t i = from; i < m->offset && i < from + GAP_MAX; i++) {
        const uint64_t event = get(checker, m->log, ACKED_AT, i);
        if (event && event < began) {
            sim_checker_violate(checker, m->node,
                                "a poll of log %" PRIu64 " returned offset %" PRIu64
                                ", but not offset %" PRIu64 ", which was acknowledged before",
                                m->log, m->offset, i);
        } else if (strict && get(checker, m->log, MESSAGE, i)) {
            report_skip(checker, m, i);
        } else if (strict) {
            put(checker, m->log, SKIPPED, i, 1);
        }
    }
}

static void note_polled(struct sim_checker *checker, const struct message *m, uint64_t from,
                        uint64_t began)
{
    sim_checker_exercise(checker);
    if (m->offset < from) {
        sim_checker_violate(checker, m->node,
                            "a poll of log %" PRIu64 " returned offset %" PRIu64
                            ", but the next offset must be at least %" PRIu64,
                            m->log, m->offset, from);
    }
    note_message(checker, m);
    judge_gap(checker, m, from, began);
}

static struct message message_of(const struct sim_told *told)
{
    return (struct message){told->node, told->words[WORKLOADS_CLIENT], told->words[WORKLOADS_LOG],
                            told->words[WORKLOADS_OFFSET], told->words[WORKLOADS_MESSAGE]};
}

void logs_agree_told(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    if (checks_is_tell(told, WORKLOADS_TELL_ASKED)) {
        put(checker, 0, ASKED_AT, told->words[WORKLOADS_CLIENT], sim_checker_moment(checker).event);
    } else if (checks_is_tell(told, WORKLOADS_TELL_SENT)) {
        const struct message m = message_of(told);
        note_send(checker, &m);
    } else if (checks_is_tell(told, WORKLOADS_TELL_POLLED)) {
        const struct message m = message_of(told);
        note_polled(checker, &m, told->words[WORKLOADS_FROM], get(checker, 0, ASKED_AT, m.client));
    }
}

void logs_agree_ended(void *state, struct sim_checker *checker, const struct sim_history_row *row)
{
    const struct sim_operation *operation = &row->operation;
    if (row->outcome != SIM_OUTCOME_OK || sim_checker_kind(checker)->tells == workloads_tells) {
        return;
    }
    struct message m = {row->server, operation->client, operation->key, row->result,
                        operation->value};
    if (operation->function == WORKLOADS_SEND) {
        note_send(checker, &m);
    }
    uint64_t from = operation->value;
    for (uint32_t i = 0; operation->function == WORKLOADS_POLL && i + 1 < row->word_count; i += 2) {
        m.offset = row->words[i];
        m.value = row->words[i + 1];
        note_polled(checker, &m, from, row->invoke_event);
        from = m.offset + 1;
    }
}

/* ---- logs_complete -------------------------------------------------------------------------- */

struct acked_message {
    struct acked_message *next;
    struct message message;
};

/* The check's map has these bits, by log and message. */
enum { ACKED = 1, SEEN = 2 };

void logs_complete_told(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    struct logs_complete *logs = state;
    const bool sent = checks_is_tell(told, WORKLOADS_TELL_SENT);
    if ((!sent && !checks_is_tell(told, WORKLOADS_TELL_POLLED)) || !checks_maelstrom(checker)) {
        return;
    }
    const struct message m = message_of(told);
    const uint64_t before = sim_checker_get(checker, m.log, m.value);
    sim_checker_put(checker, m.log, m.value, before | (sent ? ACKED : SEEN));
    logs->unseen += sent && before == 0;
    logs->unseen -= !sent && before == ACKED;
    struct acked_message *acked = sent ? sim_checker_alloc(checker, sizeof *acked) : NULL;
    if (acked) {
        *acked = (struct acked_message){logs->acked, m};
        logs->acked = acked;
    }
}

uint32_t logs_complete_asks(void *state, struct sim_checker *checker, uint32_t node)
{
    struct logs_complete *logs = state;
    const uint64_t now_ns = sim_checker_now_ns(checker);
    if (logs->polls_ns == 0) {
        logs->polls_ns =
            sim_add_sat(now_ns, (uint64_t)sim_checker_setting_named(checker, "quiet_period", 0));
    }
    return logs->unseen == 0         ? SIM_NOBODY
           : now_ns < logs->polls_ns ? SIM_ASK_LATER
                                     : WORKLOADS_POLL;
}

void logs_complete_finish(void *state, struct sim_checker *checker)
{
    const struct logs_complete *logs = state;
    for (const struct acked_message *acked = logs->acked; acked; acked = acked->next) {
        const struct message *m = &acked->message;
        if (sim_checker_get(checker, m->log, m->value) & SEEN) {
            sim_checker_exercise(checker);
        } else if (sim_checker_had_time(checker, m->node, WORKLOADS_POLL)) {
            sim_checker_violate(checker, m->node,
                                "no poll has returned message %" PRIu64 ", which %s acknowledged "
                                "at offset %" PRIu64 " of log %" PRIu64,
                                checks_shown(checker, m->value), sim_checker_name(checker, m->node),
                                m->offset, m->log);
            return;
        }
    }
}
