/* Maelstrom's services lin-kv, seq-kv, lww-kv and lin-tso.
 *
 * Each change is a record on the disk, and is acknowledged once it is synced: a crash loses no
 * acknowledged change. A reply also waits for all earlier changes, because it may depend on
 * them. */
#include "nodes/process/services.h"

#include <cjson/cJSON.h>
#include <stdlib.h>

#include "nodes/process/body.h"
#include "nodes/process/table.h"
#include "sim/base/text.h"

enum service { LIN_KV, SEQ_KV, LWW_KV, LIN_TSO, SERVICE_COUNT };
static const char *const names[] = {"lin-kv", "seq-kv", "lww-kv", "lin-tso", NULL};

static const char *const messages[] = {"request", "reply", NULL};
const struct sim_protocol services_protocol = {.name = "services", .messages = messages};

#define SEQ_KV_REACH 32 /* By how many writes an answer of seq-kv may be stale. */

/* A client of seq-kv, and the latest write that it may have seen. */
struct asker {
    struct asker *next;
    uint32_t node;
    uint64_t seen;
};

struct reply { /* One that waits for the disk. */
    struct reply *next;
    uint32_t to;
    uint32_t size_bytes;
    char text[];
};

/* lww-kv has two replicas. */
enum table_number { TABLE_LIN, TABLE_SEQ, TABLE_LWW, TABLE_LWW_OTHER, TABLE_COUNT };

struct services {
    struct table tables[TABLE_COUNT];
    uint64_t stamps[SERVICE_COUNT]; /* Of the last change; lin-tso: the last timestamp given. */
    struct asker *askers;
    uint64_t recovered;    /* The stamp of seq-kv at the boot, which any client may have seen. */
    struct reply *replies; /* In the order of their syncs. */
    bool halted;           /* The disk has failed: silent until a restart. */
};

uint32_t services_place(const char *name, uint32_t size)
{
    const int service = sim_name_index(names, name);
    return service >= 0 ? (uint32_t)service % size : SIM_NOBODY;
}

/* ---- Requests and answers, as JSON ---------------------------------------------------------- */

static cJSON *error(int code, const char *text)
{
    cJSON *body = body_new("error");
    (void)cJSON_AddNumberToObject(body, "code", code);
    (void)cJSON_AddStringToObject(body, "text", text);
    return body;
}

static cJSON *compare_and_set(const cJSON *request, const char *current, const cJSON **change)
{
    const bool creates = cJSON_IsTrue(body_field(request, "create_if_not_exists"));
    if (!current && !creates) {
        return error(20, "the key does not exist");
    }
    cJSON *value = current ? body_parse(current, strlen(current)) : NULL;
    const bool met = !current || cJSON_Compare(value, body_field(request, "from"), true);
    cJSON_Delete(value);
    if (!met) {
        return error(22, "the key holds another value");
    }
    *change = body_field(request, "to");
    return body_new("cas_ok");
}

/* The answer to a request for a key with the value `current`, NULL if the key does not exist. If
 * the request changes the value, *change is the new one. */
static cJSON *answer_of(const cJSON *request, const char *type, const char *current,
                        const cJSON **change)
{
    if (strcmp(type, "read") == 0) {
        cJSON *body = current ? body_new("read_ok") : error(20, "the key does not exist");
        if (current) {
            (void)cJSON_AddItemToObject(body, "value", body_parse(current, strlen(current)));
        }
        return body;
    }
    if (strcmp(type, "write") == 0) {
        *change = body_field(request, "value");
        return body_new("write_ok");
    }
    return strcmp(type, "cas") == 0 ? compare_and_set(request, current, change)
                                    : error(10, "this request type is not supported");
}

/* ---- Services ------------------------------------------------------------------------------- */

static struct asker *asker_of(struct services *s, struct sim_env *env, uint32_t node)
{
    struct asker *asker = s->askers;
    while (asker && asker->node != node) {
        asker = asker->next;
    }
    if (!asker && (asker = sim_alloc(env, sizeof *asker))) {
        *asker = (struct asker){.next = s->askers, .node = node, .seen = s->recovered};
        s->askers = asker;
    }
    return asker;
}

/* Would a request change the value `current`? */
static bool changes(const cJSON *request, const char *type, const char *current)
{
    const cJSON *change = NULL;
    cJSON_Delete(answer_of(request, type, current, &change));
    cJSON *value = change && current ? body_parse(current, strlen(current)) : NULL;
    const bool differs = change && !cJSON_Compare(value, change, true);
    cJSON_Delete(value);
    return differs;
}

/* All changes of seq-kv are totally ordered. A request takes effect in any state between the last
 * one that its client has seen and the present, if it changes nothing there. Otherwise it takes
 * effect in the present. */
static uint64_t moment_of(const struct services *s, struct sim_env *env, struct asker *asker,
                          const cJSON *request, const char *type, const char *key)
{
    const uint64_t now = s->stamps[SEQ_KV];
    const uint64_t first = now > SEQ_KV_REACH ? now - SEQ_KV_REACH : 0;
    const uint64_t at = sim_random_between(env, asker->seen > first ? asker->seen : first, now);
    const struct table_entry *entry = table_find(&s->tables[TABLE_SEQ], key, at);
    asker->seen = changes(request, type, entry ? entry->value : NULL) ? now : at;
    return asker->seen;
}

/* A random replica of lww-kv answers. Half of the time it first gets the key from the other one. */
static uint32_t replica_for(struct services *s, struct sim_env *env, const char *key)
{
    const uint32_t draw = sim_random_u32(env);
    const uint32_t replica = draw & 1 ? TABLE_LWW : TABLE_LWW_OTHER;
    const uint32_t other = draw & 1 ? TABLE_LWW_OTHER : TABLE_LWW;
    const struct table_entry *own = table_find(&s->tables[replica], key, UINT64_MAX);
    const struct table_entry *heard = table_find(&s->tables[other], key, UINT64_MAX);
    if (heard && (draw & 2) && (!own || own->stamp < heard->stamp)) {
        table_put(&s->tables[replica], env, key, heard->value, heard->stamp, 0);
    }
    return replica;
}

/* ---- Records -------------------------------------------------------------------------------- */

/* A change on the disk. The checksum is of all that follows it:
 *
 *     0          8         9
 *     | checksum | service | key, 0 | value, 0 |
 */
#define SERVICE_AT 8
#define KEY_AT 9

struct change { /* Borrowed from its record. */
    uint32_t service;
    const char *key;
    const char *value;
};

static uint64_t checksum_of(const char *record, size_t size_bytes)
{
    return sim_hash_bytes(record + SERVICE_AT, size_bytes - SERVICE_AT);
}

/* False if the record is missing, torn or corrupt. */
static bool read_change(const struct sim_env *env, uint64_t position, struct change *change)
{
    uint32_t size_bytes;
    const uint8_t *bytes = sim_disk_read(env, 0, position, &size_bytes);
    const char *record = (const char *)bytes;
    if (!record || size_bytes <= KEY_AT || sim_get64(bytes) != checksum_of(record, size_bytes)) {
        return false;
    }
    change->service = bytes[SERVICE_AT];
    change->key = record + KEY_AT;
    change->value = change->key + strlen(change->key) + 1;
    return true;
}

/* Make a change durable. False: the disk does not take it. */
static bool log_change(struct sim_env *env, uint32_t service, const char *key, const char *value)
{
    const size_t key_bytes = strlen(key) + 1;
    const size_t value_bytes = strlen(value) + 1;
    const size_t size_bytes = KEY_AT + key_bytes + value_bytes;
    char *record = malloc(size_bytes);
    assert(record);
    record[SERVICE_AT] = (char)service;
    memcpy(record + KEY_AT, key, key_bytes);
    memcpy(record + KEY_AT + key_bytes, value, value_bytes);
    sim_put64((uint8_t *)record, checksum_of(record, size_bytes));
    const enum sim_status status = sim_disk_write(env, 0, sim_disk_end(env, 0), record,
                                                  (uint32_t)size_bytes, (struct sim_label){0});
    free(record);
    return status == SIM_OK;
}

static void apply(struct services *s, struct sim_env *env, uint32_t service, uint32_t table,
                  const char *key, const char *value)
{
    const uint64_t stamp = ++s->stamps[service];
    if (service != LIN_TSO) {
        table_put(&s->tables[table], env, key, value, stamp, service == SEQ_KV ? SEQ_KV_REACH : 0);
    }
}

static cJSON *give_time(struct services *s, struct sim_env *env, const char *type)
{
    if (strcmp(type, "ts") != 0) {
        return error(10, "this request type is not supported");
    }
    if (!log_change(env, LIN_TSO, "", "")) {
        return error(11, "the disk is full");
    }
    cJSON *body = body_new("ts_ok");
    (void)cJSON_AddNumberToObject(body, "ts", (double)s->stamps[LIN_TSO]);
    apply(s, env, LIN_TSO, 0, "", "");
    return body;
}

static cJSON *serve_key(struct services *s, struct sim_env *env, uint32_t service, uint32_t from,
                        const cJSON *request, const char *type, const char *key)
{
    struct asker *asker = service == SEQ_KV ? asker_of(s, env, from) : NULL;
    const uint32_t table = service == LWW_KV ? replica_for(s, env, key) : service;
    const uint64_t at = asker ? moment_of(s, env, asker, request, type, key) : UINT64_MAX;
    const struct table_entry *entry = table_find(&s->tables[table], key, at);
    const cJSON *change = NULL;
    cJSON *body = answer_of(request, type, entry ? entry->value : NULL, &change);
    char *value = change && at >= s->stamps[service] ? cJSON_PrintUnformatted(change) : NULL;
    if (value && log_change(env, service, key, value)) {
        apply(s, env, service, table, key, value);
        if (asker) {
            asker->seen = s->stamps[SEQ_KV];
        }
    } else if (value) {
        cJSON_Delete(body);
        body = error(11, "the disk is full");
    }
    cJSON_free(value);
    return body;
}

static cJSON *serve(struct services *s, struct sim_env *env, uint32_t service, uint32_t from,
                    const cJSON *request)
{
    const char *type = body_text(request, "type");
    if (!type) {
        return error(12, "the request has no type");
    }
    if (service == LIN_TSO) {
        return give_time(s, env, type);
    }
    char *key = cJSON_PrintUnformatted(body_field(request, "key"));
    cJSON *body = key ? serve_key(s, env, service, from, request, type, key)
                      : error(12, "the request has no key");
    cJSON_free(key);
    return body;
}

/* ---- Messages ------------------------------------------------------------------------------- */

/* Send it once all changes so far are on the disk. */
static void reply_later(struct services *s, struct sim_env *env, uint32_t to, const char *text)
{
    const size_t size_bytes = strlen(text);
    struct reply *reply = sim_alloc(env, sizeof *reply + size_bytes);
    if (!reply) {
        return;
    }
    *reply = (struct reply){.to = to, .size_bytes = (uint32_t)size_bytes};
    memcpy(reply->text, text, size_bytes);
    struct reply **last = &s->replies;
    while (*last) {
        last = &(*last)->next;
    }
    *last = reply;
    sim_disk_sync(env, 0);
}

static void on_request(struct services *s, struct sim_env *env, const struct sim_event *event)
{
    cJSON *message = body_parse((const char *)event->data, event->size_bytes);
    const cJSON *request = body_field(message, "body");
    const cJSON *from = body_field(message, "src");
    const cJSON *id = body_field(request, "msg_id");
    const char *to = body_text(message, "dest");
    const int service = to ? sim_name_index(names, to) : -1;
    if (service >= 0 && cJSON_IsString(from) && cJSON_IsObject(request)) {
        cJSON *body = serve(s, env, (uint32_t)service, event->from, request);
        if (id) {
            (void)cJSON_AddItemToObject(body, "in_reply_to", cJSON_Duplicate(id, true));
        }
        cJSON *reply = cJSON_CreateObject();
        (void)cJSON_AddStringToObject(reply, "src", to);
        (void)cJSON_AddStringToObject(reply, "dest", from->valuestring);
        (void)cJSON_AddItemToObject(reply, "body", body);
        char *text = cJSON_PrintUnformatted(reply);
        reply_later(s, env, event->from, text ? text : "");
        cJSON_free(text);
        cJSON_Delete(reply);
    }
    cJSON_Delete(message);
}

static void on_synced(struct services *s, struct sim_env *env, bool durable)
{
    struct reply *reply = s->replies;
    s->halted = s->halted || !durable;
    if (reply && !s->halted) {
        s->replies = reply->next;
        sim_send_as(env, reply->to, &services_protocol, SERVICES_REPLY, reply->text,
                    reply->size_bytes);
        sim_release(env, reply);
    }
}

/* ---- The kind ------------------------------------------------------------------------------- */

/* A torn or corrupt record ends the log. New records overwrite it and all that follow, so that the
 * next restart finds them. */
static void recover(struct services *s, struct sim_env *env)
{
    struct change change;
    uint64_t position = sim_disk_begin(env, 0);
    for (; position < sim_disk_end(env, 0) && read_change(env, position, &change); position++) {
        apply(s, env, change.service, change.service, change.key, change.value);
    }
    if (position < sim_disk_end(env, 0)) {
        sim_disk_truncate(env, 0, position);
    }
    s->recovered = s->stamps[SEQ_KV];
}

static void services_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct services *s = state;
    if (event->kind == SIM_EVENT_BOOT) {
        recover(s, env);
    } else if (event->kind == SIM_EVENT_SYNCED) {
        on_synced(s, env, event->status == SIM_OK);
    } else if (event->kind == SIM_EVENT_MESSAGE && event->protocol && !s->halted) {
        on_request(s, env, event);
    }
}

const struct sim_node_kind services_kind = {
    .name = "services",
    .summary = "Maelstrom's built-in services: lin-kv, seq-kv, lww-kv and lin-tso.",
    .state_bytes = sizeof(struct services),
    .event = services_event,
    .streams = true,
    .protocols = (const struct sim_protocol *const[]){&services_protocol, NULL},
    .objects = SIM_NO_OBJECTS, /* Only programs use it, not clients. */
};
