/* Transactions are atomic. Brokers report the markers that they write; producers report the records
 * of each transaction, and its outcome as they know it. */
#include "nodes/kafka/checks/checks.h"

#include <inttypes.h>

#include "nodes/kafka/apps/load.h"

enum fate { OPEN, COMMITTED, ABORTED, UNKNOWN /* Its producer has crashed. */ };

struct kafka_written { /* By a producer, in a transaction. */
    uint32_t node;
    uint32_t partition;
    int64_t offset;
    uint32_t count;
    enum fate fate;
    uint64_t producer;
};

static void remember(struct kafka_whole *whole, struct sim_checker *checker,
                     const struct kafka_written *written)
{
    if (whole->count == whole->capacity) {
        const uint32_t capacity = whole->capacity ? 2 * whole->capacity : 256;
        struct kafka_written *list = sim_checker_alloc(checker, capacity * sizeof *list);
        if (!list) {
            return;
        }
        if (whole->count > 0) {
            memcpy(list, whole->list, whole->count * sizeof *list);
        }
        whole->list = list;
        whole->capacity = capacity;
    }
    whole->list[whole->count++] = *written;
}

static void ended(struct kafka_whole *whole, uint32_t node, const uint64_t *words)
{
    for (uint32_t i = whole->open; i < whole->count; i++) {
        struct kafka_written *w = &whole->list[i];
        if (w->node == node && w->fate == OPEN) {
            w->fate = (enum fate)words[1];
            w->producer = words[0];
        }
    }
    while (whole->open < whole->count && whole->list[whole->open].fate != OPEN) {
        whole->open++;
    }
}

/* A key for the offsets of one producer in a partition, because the records of several are
 * interleaved. */
uint64_t kafka_check_lane(uint64_t partition, uint64_t producer)
{
    return (producer + 1) << 24 | partition;
}

void kafka_check_marker(struct sim_checker *checker, const uint64_t *words)
{
    for (uint64_t offset = words[2]; offset < words[3]; offset++) {
        sim_checker_put(checker, kafka_check_lane(words[0], words[1]), offset,
                        words[4] ? COMMITTED : ABORTED);
    }
}

void kafka_whole_told(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    struct kafka_whole *whole = state;
    const uint64_t *words = told->words;
    if (told->kind == &kafka_broker_kind && told->tell == KAFKA_TELL_MARKER) {
        kafka_check_marker(checker, words);
    } else if (told->kind == &kafka_producer_kind && told->tell == KAFKA_TELL_ENDED) {
        ended(whole, told->node, words);
    } else if (told->kind == &kafka_producer_kind && told->tell == KAFKA_TELL_ACKED) {
        const struct kafka_written written = {.node = told->node,
                                              .partition = (uint32_t)words[0],
                                              .offset = (int64_t)words[1],
                                              .count = (uint32_t)words[3]};
        remember(whole, checker, &written);
    }
}

/* At the end markers may be missing, because they are still in flight, but none may be wrong. */
void kafka_whole_finish(void *state, struct sim_checker *checker)
{
    const struct kafka_whole *whole = state;
    for (uint32_t i = 0; i < whole->count; i++) {
        const struct kafka_written *w = &whole->list[i];
        for (uint32_t r = 0; (w->fate == COMMITTED || w->fate == ABORTED) && r < w->count; r++) {
            const uint64_t found = sim_checker_get(
                checker, kafka_check_lane(w->partition, w->producer), (uint64_t)w->offset + r);
            sim_checker_exercise(checker);
            if (found && found != w->fate) {
                sim_checker_violate(checker, w->node,
                                    "partition %" PRIu32 ", offset %" PRId64
                                    ": %s, though its producer was told the opposite",
                                    w->partition, w->offset + r,
                                    found == COMMITTED ? "committed" : "aborted");
                return;
            }
        }
    }
}
