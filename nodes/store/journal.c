/* The journal: a write-ahead log with group commit. One sync is in progress at a time. */
#include "nodes/store/store_internal.h"

#define JOURNAL_FILE 0
#define TO_DISK SIM_NOBODY
#define RETRY_NS (20 * SIM_MS)

struct store_held {
    struct store_held *next;
    uint64_t needs; /* It is released when so many records are durable. */
    uint32_t to;
    uint32_t size_bytes;
    uint8_t bytes[];
};

/* Insert the composed packet into the queue at `link`. */
static void hold(struct store *s, struct store_held **link, uint32_t to, uint64_t needs)
{
    const uint32_t size_bytes = store_seal(s);
    struct store_held *held = size_bytes > 0 ? sim_alloc(s->env, sizeof *held + size_bytes) : NULL;
    if (!held) {
        return;
    }
    s->appended += to == TO_DISK;
    *held = (struct store_held){.next = *link, .needs = needs, .to = to, .size_bytes = size_bytes};
    memcpy(held->bytes, s->packet.bytes, size_bytes);
    *link = held;
    s->last_held = held->next ? s->last_held : held;
}

void store_send_durable(struct store *s, uint32_t to)
{
    hold(s, s->first_held ? &s->last_held->next : &s->first_held, to,
         s->appended + (to == TO_DISK));
}

void journal_loop_back(struct store *s)
{
    struct store_held **link = &s->first_held;
    while (*link && (*link)->needs <= s->synced) {
        link = &(*link)->next;
    }
    hold(s, link, s->self, 0);
}

void store_append(struct store *s)
{
    store_send_durable(s, TO_DISK);
}

static bool read_record(const struct store *s, uint64_t position, struct store_packet *record)
{
    uint32_t size_bytes = 0;
    const uint8_t *bytes = sim_disk_read(s->env, JOURNAL_FILE, position, &size_bytes);
    return store_open(record, s->self, bytes, size_bytes);
}

static void start(struct store *s, const struct store_handlers *handlers)
{
    struct store_packet record;
    for (uint64_t i = 0; i < s->synced && read_record(s, i, &record); i++) {
        handlers->replay(s, &record);
    }
    s->started = true;
    handlers->start(s);
}

/* A process that was killed finds unsynced records in the page cache, so a node with a journal
 * starts only after a sync. */
void journal_boot(struct store *s, const struct store_handlers *handlers)
{
    struct store_packet record;
    while (read_record(s, s->appended, &record)) {
        s->appended++;
    }
    if (sim_disk_end(s->env, JOURNAL_FILE) == 0) {
        start(s, handlers);
    }
}

void journal_synced(struct store *s, const struct store_handlers *handlers,
                    const struct sim_event *event)
{
    if (event->status != SIM_OK) {
        sim_timer_set(s->env, s->retry_timer, RETRY_NS);
        return;
    }
    s->syncing = false;
    s->synced = event->token;
    if (!s->started) {
        start(s, handlers);
    }
}

/* Write the unsynced records from position `first` on. */
static bool write_records(struct store *s, uint64_t first)
{
    if (!s->started) {
        sim_disk_truncate(s->env, JOURNAL_FILE, s->appended); /* Drop a torn tail. */
    }
    for (const struct store_held *held = s->first_held; held; held = held->next) {
        if (held->to == TO_DISK && held->needs > first &&
            sim_disk_write(s->env, JOURNAL_FILE, held->needs - 1, held->bytes, held->size_bytes,
                           (struct sim_label){0}) != SIM_OK) {
            return false;
        }
    }
    s->written = s->appended;
    return true;
}

/* Between periodic syncs records go to the page cache, which survives a kill but not a crash. */
static bool defers_sync(struct store *s)
{
    const uint64_t now_ns = sim_monotonic_ns(s->env);
    if (now_ns >= s->next_sync_ns) {
        s->next_sync_ns = now_ns + s->sync_interval_ns;
        sim_timer_cancel(s->env, s->retry_timer);
        return false;
    }
    if (s->written < s->appended) {
        (void)write_records(s, s->written);
    }
    sim_timer_set(s->env, s->retry_timer, s->next_sync_ns - now_ns);
    return true;
}

void journal_flush(struct store *s, const struct store_handlers *handlers)
{
    while (s->first_held && s->first_held->needs <= s->synced) {
        struct store_held *held = s->first_held;
        struct store_packet message;
        s->first_held = held->next;
        if (held->to != s->self && held->to != TO_DISK) {
            store_transmit(s, held->to, held->bytes, held->size_bytes);
        } else if (held->to == s->self &&
                   store_open(&message, s->self, held->bytes, held->size_bytes)) {
            handlers->message(s, &message);
        }
        sim_release(s->env, held);
    }
    if (s->syncing || (s->started && s->synced == s->appended)) {
        return;
    }
    if (s->sync_interval_ns > 0 && defers_sync(s)) {
        return;
    }
    s->syncing = true;
    if (write_records(s, 0)) { /* A failed sync may have dropped what was written before. */
        sim_disk_sync(s->env, s->appended);
    } else {
        sim_timer_set(s->env, s->retry_timer, RETRY_NS);
    }
}
