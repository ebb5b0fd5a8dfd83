/* The check no_lost_writes. After healing, it reads each key that has an acknowledged write.
 *
 * A list or a log must contain every acknowledged value. A register has lost each acknowledged
 * write that began after the write of its final value had ended. A read may be stale, so a write is
 * lost only if it is missing in rounds of reads that go on, ever more rarely, while `settle`
 * lasts: from the leader if there is exactly one, or else from every node.
 *
 * The check holds only if every key was read, and if later writes have not hidden all those from
 * before the last time that a node went down. */
#include <inttypes.h>

#include "nodes/server/server.h"
#include "sim/check/checker.h"
#include "sim/client/history.h"
#include "sim/plan/measures.h"

#define ROUNDS 3
#define ROUND_NS SIM_S

const struct sim_figure server_lost_figure = {"acked_lost",
                                              "Acknowledged writes that are missing at the end."};

struct write { /* Acknowledged or in doubt. */
    struct write *earlier;
    uint64_t value;
    uint64_t invoke_event;
    struct sim_moment acked; /* Its event is UINT64_MAX if the write is in doubt. */
    uint32_t client;
    uint32_t server;
    bool found; /* A final read has it, or a later write. */
};

struct object {
    struct object *next;
    uint32_t reader; /* The function that reads all of it. */
    uint64_t key;
    struct write *writes;
    bool due;                 /* It has an acknowledged write that no final read has found. */
    uint64_t value;           /* Of a register, in the latest final read. */
    uint32_t tries;           /* The final reads since the first that missed a write, */
    uint32_t server;          /* who answered that, */
    struct sim_moment missed; /* and when. */
    uint32_t answers;         /* To final reads. */
    uint64_t next_ns;         /* The next round begins. */
};

struct kept {
    struct object *objects;
    struct object *asked; /* The last one; the next read is of the one after it. */
    uint64_t due_count;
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

static bool is_missing(const struct write *write)
{
    return write->acked.event != UINT64_MAX && !write->found;
}

static void report_lost(struct kept *kept, struct sim_checker *checker, const struct object *object)
{
    const bool is_register = object->reader == SIM_READ;
    const struct write *first = NULL;
    for (const struct write *write = object->writes; write; write = write->earlier) {
        if (is_missing(write)) {
            sim_checker_mark_lost(checker, write->client, write->acked.at_ns, 1);
            kept->lost++;
            first = write;
        }
    }
    if (first) {
        sim_checker_violate_at(checker, object->server, object->missed,
                               "at %s, %s acknowledged that %" PRIu64 " was %s %" PRIu64
                               ", but the final read from %s %s",
                               sim_measure_text(first->acked.at_ns, SIM_UNIT_NS, (char[32]){0}),
                               sim_checker_name(checker, first->server), first->value,
                               is_register                       ? "written to register"
                               : object->reader == SIM_READ_LIST ? "appended to list"
                                                                 : "sent to log",
                               object->key, sim_checker_name(checker, object->server),
                               !is_register    ? "does not have it"
                               : object->value ? "finds an older value"
                                               : "finds no value");
    }
}

static void conclude(struct kept *kept, struct sim_checker *checker, struct object *object)
{
    report_lost(kept, checker, object);
    object->due = false;
    kept->due_count--;
}

/* Mark what a successful read has found. Returns whether that leaves no write missing. */
static bool take_read(struct object *object, const struct sim_history_row *row)
{
    const bool is_register = object->reader == SIM_READ;
    const uint64_t until = is_register ? written_until(object, row->result) : 0;
    bool complete = true;
    for (struct write *write = object->writes; write; write = write->earlier) {
        write->found |= is_register ? write->invoke_event <= until : contains(row, write->value);
        complete &= !is_missing(write);
    }
    object->value = row->result;
    return complete;
}

/* The number of nodes that a round asks. */
static uint32_t round_size(const struct sim_checker *checker)
{
    return sim_checker_sole_leader(checker) != SIM_NOBODY ? 1 : sim_checker_nodes(checker);
}

static void judge(struct kept *kept, struct sim_checker *checker, struct object *object,
                  const struct sim_history_row *row)
{
    const uint32_t nodes = round_size(checker);
    const bool answered = row->outcome == SIM_OUTCOME_OK;
    const bool complete = answered && take_read(object, row);
    if (answered && object->tries == 0) {
        object->server = row->server;
        object->missed = sim_checker_moment(checker);
    }
    object->tries += answered || object->tries > 0;
    object->answers += answered;
    const uint64_t now_ns = sim_checker_now_ns(checker);
    const uint64_t next_ns = now_ns + ROUND_NS + (now_ns - object->missed.at_ns);
    if (complete || (object->tries > ROUNDS * nodes && object->answers > ROUNDS &&
                     next_ns >= sim_checker_end_ns(checker))) {
        conclude(kept, checker, object);
    } else if (object->tries > 1 && (object->tries - 1) % nodes == 0) {
        object->next_ns = next_ns;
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
        if (row->outcome != SIM_OUTCOME_FAIL && reader_of(part.function) != SIM_NOBODY &&
            part.key != SERVER_PROBE_KEY) {
            note_write(kept, checker, row, &part);
        }
    }
    struct object *object =
        kept->reading ? find(kept, row->operation.function, row->operation.key) : NULL;
    if (object && object->due) {
        judge(kept, checker, object, row);
    }
}

/* Without a sole leader, after a miss the nodes take turns; one that is down leaves its turn to any
 * other. */
static bool is_to_read(const struct sim_checker *checker, const struct object *object,
                       uint32_t node)
{
    const uint32_t turn = sim_checker_node(checker, object->tries % sim_checker_nodes(checker));
    const uint32_t leader = sim_checker_sole_leader(checker);
    return object->due && object->next_ns <= sim_checker_now_ns(checker) &&
           (leader != SIM_NOBODY
                ? node == leader
                : object->tries == 0 || node == turn || !sim_checker_state(checker, turn));
}

uint32_t server_kept_asks(void *state, struct sim_checker *checker, uint32_t node)
{
    struct kept *kept = state;
    kept->reading = true;
    for (const struct object *each = kept->objects; each; each = each->next) {
        kept->asked = kept->asked && kept->asked->next ? kept->asked->next : kept->objects;
        if (is_to_read(checker, kept->asked, node)) {
            return sim_checker_ask_key(checker, kept->asked->reader, kept->asked->key);
        }
    }
    return kept->due_count > 0 ? SIM_ASK_LATER : SIM_NOBODY;
}

/* Have later writes hidden all that were acknowledged before a node last went down? */
static bool hides_all(const struct kept *kept, const struct sim_checker *checker)
{
    uint64_t down_ns = 0;
    for (uint32_t i = 0; i < sim_checker_nodes(checker); i++) {
        const uint64_t at_ns = sim_checker_down_ns(checker, sim_checker_node(checker, i));
        down_ns = at_ns > down_ns ? at_ns : down_ns;
    }
    bool any = false;
    for (const struct object *object = kept->objects; object; object = object->next) {
        for (const struct write *write = object->writes; write; write = write->earlier) {
            if (write->acked.event != UINT64_MAX && write->acked.at_ns < down_ns) {
                if (object->reader != SIM_READ || write->value == object->value) {
                    return false;
                }
                any = true;
            }
        }
    }
    return any;
}

void server_kept_finish(void *state, struct sim_checker *checker)
{
    struct kept *kept = state;
    for (struct object *object = kept->objects; object; object = object->next) {
        if (object->due && object->tries > round_size(checker) && object->answers > 1) {
            conclude(kept, checker, object); /* There was time for one round only. */
        }
    }
    const bool complete =
        kept->reading && kept->due_count == 0 && (kept->lost > 0 || !hides_all(kept, checker));
    sim_checker_figure(checker, 0, complete ? kept->lost : SIM_UNMEASURED);
    for (const struct object *o = kept->objects; complete && o; o = o->next) {
        if (o->missed.event > 0) {
            sim_checker_exercise(checker);
        }
    }
}
