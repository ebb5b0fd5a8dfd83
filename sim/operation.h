/* Client operations: the requests of client sessions to a group of nodes.
 *
 * Groups keep objects. Registers hold a number (0 is "absent"). Lists and sets only grow; queues
 * are first in, first out; counters are sums; a lock is free or held. A key names one object of
 * each type, and these are independent of each other. A transaction has up to four parts, reads and
 * writes of registers and lists, which take effect together or not at all. sim/client/types.c
 * describes all these operations. In addition, or instead, a kind of nodes may have operations of
 * its own, such as "place_order": `operations` of struct sim_node_kind.
 *
 * Each type of operation is described by one row of a table. The loader and the writer of
 * scenarios, scenarios/schema.json, workloads, recordings, `fallacy list operations` and the
 * checkers of histories all use that row.
 *
 * All operations have the same fixed size, so that logs and messages can contain them directly. */
#ifndef SIM_OPERATION_H
#define SIM_OPERATION_H

#include "sim/base/base.h"

struct sim_node_kind; /* sim/node.h */

/* ---- Types of operations -------------------------------------------------------------------- */

/* Traces contain these numbers: add new ones at the end. */
enum sim_function {
    SIM_READ,
    SIM_WRITE,
    SIM_CAS,
    SIM_READ_LIST,
    SIM_APPEND,
    SIM_TXN,
    SIM_ADD, /* To a set. */
    SIM_READ_SET,
    SIM_ENQUEUE,
    SIM_DEQUEUE,
    SIM_INCREMENT,
    SIM_READ_COUNTER,
    SIM_ACQUIRE,
    SIM_RELEASE,
    SIM_SEND, /* To a message log. */
    SIM_POLL, /* `expected` is the offset to begin at; a client continues where it was. */
    SIM_FUNCTION_COUNT
};

/* Operation i of a kind's own table has the function SIM_FUNCTION_OWN + i; all are below the
 * maximum. */
#define SIM_FUNCTION_OWN 64
#define SIM_FUNCTIONS_MAX 128

/* Objects and what is done to them, as the checkers of histories know them. */
enum sim_object {
    SIM_OBJECT_REGISTER,
    SIM_OBJECT_KV, /* Strings under keys, first "". */
    SIM_OBJECT_LIST,
    SIM_OBJECT_SET,
    SIM_OBJECT_QUEUE, /* First in, first out. */
    SIM_OBJECT_STACK,
    SIM_OBJECT_COUNTER,
    SIM_OBJECT_LOCK, /* Any process may release it, not only its holder. */
    SIM_OBJECT_COUNT,
    SIM_OBJECT_LOG =
        16, /* Messages at offsets. It has a checker of its own, not the models of these. */
};

enum sim_action {
    SIM_ACTION_READ,  /* result: the value; of a list or set: which list (sim_history_list()) */
    SIM_ACTION_WRITE, /* value */
    SIM_ACTION_CAS,   /* expected is replaced by value */
    SIM_ACTION_CAS_MISSED, /* The object held something else than expected. */
    SIM_ACTION_APPEND,     /* value: to a list, or to the string under a key */
    SIM_ACTION_ADD,        /* value: an element of a set, an amount for a counter */
    SIM_ACTION_REMOVE,     /* value: from a set, present or not */
    SIM_ACTION_HAS,        /* value; result: SIM_VALUE_NIL if it is not in the set */
    SIM_ACTION_ENQUEUE,    /* value */
    SIM_ACTION_DEQUEUE,    /* result: the value; SIM_VALUE_NIL: it was empty */
    SIM_ACTION_PUSH,       /* value */
    SIM_ACTION_POP,        /* result: as of dequeue */
    SIM_ACTION_ACQUIRE,
    SIM_ACTION_RELEASE,
    SIM_ACTION_COUNT
};

/* One of an operation's numbers: its name, and the values that a workload draws. A number of the
 * range low .. high is drawn uniformly. If `high` is 0, `key` is one of the workload's keys,
 * `value` is unique among all operations, and `expected` is 0 (CAS: the register's last known
 * value). */
struct sim_argument {
    const char *name; /* "customer"; NULL: not used, and 0. */
    uint64_t low;     /* Included. */
    uint64_t high;    /* Included. */
};

struct sim_operation_type {
    const char *name;    /* "place_order" */
    const char *summary; /* A sentence. */
    struct sim_argument key;
    struct sim_argument value;
    struct sim_argument expected;
    const char *result; /* What the words of the answer are; NULL: nothing of use. */
    bool reads;         /* It changes nothing. */
    bool list;          /* The answer is any number of words, else one. */
    uint8_t object;     /* enum sim_object; SIM_OBJECT_COUNT: no history checker judges it. */
    uint8_t action;     /* Both are ignored for a kind's own operations. */
};

/* The row of a function as a kind of nodes knows it; NULL if it has no such operation. */
const struct sim_operation_type *sim_operation_type(const struct sim_node_kind *kind,
                                                    uint32_t function);
/* Does a kind keep all these objects (a bit for each enum sim_object) for clients? */
bool sim_kind_keeps(const struct sim_node_kind *kind, uint32_t objects);
/* The rows of the functions that are below SIM_FUNCTION_COUNT. */
extern const struct sim_operation_type sim_operation_types[];

/* The object that a function is about; SIM_OBJECT_COUNT: several, or it is a kind's own. */
static inline uint32_t sim_function_object(uint32_t function)
{
    return function < SIM_FUNCTION_COUNT ? sim_operation_types[function].object : SIM_OBJECT_COUNT;
}

/* Whether a function of objects changes nothing. */
static inline bool sim_function_reads(uint32_t function)
{
    return function < SIM_FUNCTION_COUNT && sim_operation_types[function].reads;
}

/* ---- Operations ----------------------------------------------------------------------------- */

/* One operation of one client session. Retries carry the same (client, sequence), and a
 * session has at most one operation open, with sequences 1, 2, 3, ... */
struct sim_operation {
    uint32_t client;   /* Who asks: sim_session_node(). */
    uint32_t function; /* enum sim_function, or SIM_FUNCTION_OWN + i */
    uint64_t sequence;
    uint64_t key; /* These three as the function's row says. TXN: the key of its first part. */
    uint64_t value;
    uint64_t expected; /* TXN: its parts, packed. */
};

/* Clients of workloads have one session each, number 0, so their number is that of the node. Nodes
 * that call other groups have a session for each call that is open, numbered from 1. */
static inline uint32_t sim_session(uint32_t node, uint32_t number)
{
    return number << 16 | node;
}

static inline uint32_t sim_session_node(uint32_t client)
{
    return client & 0xffff;
}

static inline uint32_t sim_session_number(uint32_t client)
{
    return client >> 16;
}

/* A transaction's parts take 16 bits each of `expected`, the first the lowest:
 *
 *     15        14 13                0
 *     | function  | key, 0: no part  |     function: READ, WRITE, READ_LIST, APPEND as 0 .. 3
 *
 * Part i writes or appends the operation's value with i in its bits 48 and 49: if the values of
 * operations are unique and below 2^48, so are those of parts. */
#define SIM_TXN_PARTS_MAX 4
#define SIM_TXN_KEY_MAX UINT64_C(0x3fff)
#define SIM_TXN_FUNCTION_COUNT 4

struct sim_part {
    uint32_t function; /* Never CAS or TXN. */
    uint64_t key;
    uint64_t value; /* Written or appended; 0 for reads. */
};

/* Which functions a part may have, in the order of their packed numbers. */
static inline uint32_t sim_txn_function(uint32_t packed)
{
    static const uint8_t functions[SIM_TXN_FUNCTION_COUNT] = {SIM_READ, SIM_WRITE, SIM_READ_LIST,
                                                              SIM_APPEND};
    return functions[packed & 3];
}

/* `packed_function` indexes sim_txn_function(); the key is 1 .. SIM_TXN_KEY_MAX. */
static inline uint64_t sim_txn_pack(uint32_t place, uint32_t packed_function, uint64_t key)
{
    return ((uint64_t)(packed_function & 3) << 14 | (key & SIM_TXN_KEY_MAX)) << (16 * place);
}

/* Part `place` of a transaction; false beyond the last. An operation that is no transaction has
 * itself as its only part, so that one loop handles all; CAS occurs only like this. */
static inline bool sim_operation_part(const struct sim_operation *operation, uint32_t place,
                                      struct sim_part *part)
{
    if (operation->function != SIM_TXN) {
        *part = (struct sim_part){operation->function, operation->key, operation->value};
        return place == 0;
    }
    const uint64_t packed = place < SIM_TXN_PARTS_MAX ? operation->expected >> (16 * place) : 0;
    part->function = sim_txn_function((uint32_t)(packed >> 14));
    part->key = packed & SIM_TXN_KEY_MAX;
    part->value = sim_function_reads(part->function) ? 0 : operation->value ^ (uint64_t)place << 48;
    return part->key != 0;
}

/* Whether an operation of this kind of nodes can never change anything. */
bool sim_operation_reads(const struct sim_node_kind *kind, const struct sim_operation *operation);

/* An operation as bytes, in messages and logs:
 *
 *     | client 4 | function 4 | sequence 8 | key 8 | value 8 | expected 8 |
 */
#define SIM_OPERATION_BYTES 40

static inline void sim_operation_encode(const struct sim_operation *operation,
                                        uint8_t bytes[SIM_OPERATION_BYTES])
{
    sim_put32(bytes, operation->client);
    sim_put32(bytes + 4, operation->function);
    sim_put64(bytes + 8, operation->sequence);
    sim_put64(bytes + 16, operation->key);
    sim_put64(bytes + 24, operation->value);
    sim_put64(bytes + 32, operation->expected);
}

/* The caller must check that the function exists. */
static inline void sim_operation_decode(struct sim_operation *operation,
                                        const uint8_t bytes[SIM_OPERATION_BYTES])
{
    *operation = (struct sim_operation){.client = sim_get32(bytes),
                                        .function = sim_get32(bytes + 4),
                                        .sequence = sim_get64(bytes + 8),
                                        .key = sim_get64(bytes + 16),
                                        .value = sim_get64(bytes + 24),
                                        .expected = sim_get64(bytes + 32)};
}

/* What an answer of SIM_ANSWER_OK holds, in words of 64 bits:
 *
 *     READ                 the value
 *     others that change   the value written, which clients ignore
 *     READ_LIST, READ_SET  the elements
 *     READ_COUNTER         the sum
 *     DEQUEUE              the value; 0: the queue was empty
 *     SEND                 the offset of the message
 *     POLL                 of each message its offset, then its value
 *     TXN                  of each part that reads, in order: of READ the value, of READ_LIST
 *                          the number of elements and then the elements
 *     a kind's own         one word, or any number if its row says `list`
 */

#endif
