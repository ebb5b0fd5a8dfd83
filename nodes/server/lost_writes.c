/* The check no_lost_writes. After healing, it reads each key that has an acknowledged write.
 *
 * A list or a log must contain every acknowledged value. A register has lost each acknowledged
 * write that began after the write of its final value had ended. The check holds only if every key
 * was read. */
#include <inttypes.h>

#include "nodes/server/server.h"
#include "sim/check/checker.h"
#include "sim/client/history.h"
#include "sim/plan/measures.h"

const struct sim_figure server_lost_figure = {"acked_lost",
                                              "Acknowledged writes that are missing at the end."};

struct write { /* Acknowledged or in doubt. */
    struct write *earlier;
    uint64_t value;
    uint64_t invoke_event;
    struct sim_moment acked; /* Its event is UINT64_MAX if the write is in doubt. */
    uint32_t client;
    uint32_t server;
};

struct object {
    struct object *next;
    uint32_t reader; /* The function that reads all of it. */
    uint64_t key;
    struct write *writes;
    bool due; /* It has an acknowledged write, and has not been read at the end. */
};

struct kept {
    struct object *objects;
    struct object *asked; /* The last one; the next read is of the one after it. */
    uint64_t due_count;
    uint64_t judged_count;
    uint64_t lost;
    bool reading; /* The final reads have begun. */
};
static_assert(sizeof(struct kept) <= SERVER_KEPT_BYTES, "the kind's table has room for the state");

static struct object *find(const struct kept *kept, uint32_t reader, uint64_t key)
{
    struct object *object = kept->objects;
    while (object && (object->reader != reader || object->key != key)) {
        object = object->next;
    }
    return object;
}

/* SIM_NOBODY if the check does not know the function as a write. */
static uint32_t reader_of(uint32_t function)
{
    return function == SIM_WRITE || function == SIM_CAS ? SIM_READ
           : function == SIM_APPEND                     ? SIM_READ_LIST
           : function == SIM_SEND                       ? SERVER_READ_LOG
                                                        : SIM_NOBODY;
}

static void note_write(struct kept *kept, struct sim_checker *checker,
                       const struct sim_history_row *row, const struct sim_part *part)
{
    const uint32_t reader = reader_of(part->function);
    struct object *object = find(kept, reader, part->key);
    if (!object && (object = sim_checker_alloc(checker, sizeof *object))) {
        *object = (struct object){.next = kept->objects, .reader = reader, .key = part->key};
        kept->objects = object;
    }
    struct write *write = object ? sim_checker_alloc(checker, sizeof *write) : NULL;
    if (!write) {
        return;
    }
    const bool acked = row->outcome == SIM_OUTCOME_OK;
    *write = (struct write){.earlier = object->writes,
                            .value = part->value,
                            .invoke_event = row->invoke_event,
                            .acked = {row->return_ns, acked ? row->return_event : UINT64_MAX},
                            .client = row->operation.client,
                            .server = row->server};
    object->writes = write;
    kept->due_count += acked && !object->due;
    object->due = object->due || acked;
}

/* When the last write of a register's value ended; 0 if nothing wrote it. */
static uint64_t written_until(const struct object *object, uint64_t value)
{
    uint64_t event = 0;
    for (const struct write *write = object->writes; write; write = write->earlier) {
        event = write->value == value && write->acked.event > event ? write->acked.event : event;
    }
    return event;
}

static bool contains(const struct sim_history_row *row, uint64_t value)
{
    uint32_t i = 0;
    while (i < row->word_count && row->words[i] != value) {
        i++;
    }
    return i < row->word_count;
}

static void judge(struct kept *kept, struct sim_checker *checker, struct object *object,
                  const struct sim_history_row *row)
{
    const bool is_register = object->reader == SIM_READ;
    const uint64_t until = is_register ? written_until(object, row->result) : 0;
    const struct write *first = NULL;
    for (const struct write *write = object->writes; write; write = write->earlier) {
        if (write->acked.event != UINT64_MAX &&
            (is_register ? write->invoke_event > until : !contains(row, write->value))) {
            sim_checker_mark_lost(checker, write->client, write->acked.at_ns, 1);
            kept->lost++;
            first = write;
        }
    }
    object->due = false;
    kept->due_count--;
    kept->judged_count++;
    if (first) {
        sim_checker_violate(checker, row->server,
                            "at %s, %s acknowledged that %" PRIu64 " was %s %" PRIu64
                            ", but the final read from %s %s",
                            sim_measure_text(first->acked.at_ns, SIM_UNIT_NS, (char[32]){0}),
                            sim_checker_name(checker, first->server), first->value,
                            is_register                       ? "written to register"
                            : object->reader == SIM_READ_LIST ? "appended to list"
                                                              : "sent to log",
                            object->key, sim_checker_name(checker, row->server),
                            !is_register  ? "does not have it"
                            : row->result ? "finds an older value"
                                          : "finds no value");
    }
}

void server_kept_observed(void *state, struct sim_checker *checker, uint32_t node,
                          const void *observation)
{
    sim_checker_figure(checker, 0, SIM_UNMEASURED); /* Until the run is over. */
}

void server_kept_ended(void *state, struct sim_checker *checker, const struct sim_history_row *row)
{
    struct kept *kept = state;
    struct sim_part part;
    for (uint32_t i = 0; sim_operation_part(&row->operation, i, &part); i++) {
        if (row->outcome != SIM_OUTCOME_FAIL && reader_of(part.function) != SIM_NOBODY) {
            note_write(kept, checker, row, &part);
        }
    }
    struct object *object = kept->reading && row->outcome == SIM_OUTCOME_OK
                                ? find(kept, row->operation.function, row->operation.key)
                                : NULL;
    if (object && object->due) {
        judge(kept, checker, object, row);
    }
}

uint32_t server_kept_asks(void *state, struct sim_checker *checker, uint32_t node)
{
    struct kept *kept = state;
    kept->reading = true;
    if (kept->due_count == 0) {
        return SIM_NOBODY;
    }
    do {
        kept->asked = kept->asked && kept->asked->next ? kept->asked->next : kept->objects;
    } while (!kept->asked->due);
    return sim_checker_ask_key(checker, kept->asked->reader, kept->asked->key);
}

void server_kept_finish(void *state, struct sim_checker *checker)
{
    const struct kept *kept = state;
    const bool complete = kept->reading && kept->due_count == 0;
    sim_checker_figure(checker, 0, complete ? kept->lost : SIM_UNMEASURED);
    for (uint64_t i = 0; complete && i < kept->judged_count; i++) {
        sim_checker_exercise(checker);
    }
}
