/* Messages and disk records as little-endian bytes. Every block ends in a hash of the bytes before
 * it: the library does not check its input, and relies on TCP and on its own checksummed files for
 * that. */
#include "nodes/base/reader.h"
#include "nodes/libraft/libraft_internal.h"

#define SUM_BYTES 8

/* ---- Writing and reading ----------------------------------------------------------------- */

struct writer {
    uint8_t *bytes; /* NULL: only count. */
    size_t size_bytes;
};

static void put_bytes(struct writer *w, const void *data, size_t size_bytes)
{
    if (w->bytes && size_bytes > 0) {
        memcpy(w->bytes + w->size_bytes, data, size_bytes);
    }
    w->size_bytes += size_bytes;
}

static void put(struct writer *w, uint64_t value)
{
    put_bytes(w, &(uint64_t){sim_little64(value)}, sizeof value);
}

static void put_block(struct writer *w, const void *data, size_t size_bytes)
{
    put(w, size_bytes);
    put_bytes(w, data, size_bytes);
}

/* Append the checksum, and return the size of the whole block. */
static size_t seal(struct writer *w, uint64_t salt)
{
    put(w, w->bytes ? sim_mix64(sim_hash_bytes(w->bytes, w->size_bytes) + salt) : 0);
    return w->size_bytes;
}

/* A reader of all but the checksum, bad from the start if that does not match. */
static struct node_in reader_open(const uint8_t *bytes, size_t size_bytes, uint64_t salt)
{
    if (!bytes || size_bytes < SUM_BYTES) {
        return (struct node_in){.bad = true};
    }
    const size_t left = size_bytes - SUM_BYTES;
    const uint64_t sum = sim_mix64(sim_hash_bytes(bytes, left) + salt);
    return (struct node_in){
        .at = bytes, .end = bytes + left, .bad = sum != sim_get64(bytes + left)};
}

static const uint8_t *get_block(struct node_in *r, size_t *size_bytes)
{
    const uint64_t size = node_take64(r);
    const uint8_t *block = node_take(r, size);
    *size_bytes = block ? (size_t)size : 0;
    return block;
}

static bool reader_done(const struct node_in *r)
{
    return !r->bad && node_left(r) == 0;
}

/* A copy in the library's memory, with room for a NUL. */
static void *copy_of(const uint8_t *bytes, size_t size_bytes)
{
    uint8_t *copy = raft_malloc(size_bytes + 1);
    if (copy && size_bytes > 0) {
        memcpy(copy, bytes, size_bytes);
    }
    return copy;
}

/* ---- Configurations ---------------------------------------------------------------------- */

static void configuration_put(struct writer *w, const struct raft_configuration *c)
{
    put(w, c->n);
    for (unsigned i = 0; i < c->n; i++) {
        const struct raft_server *server = &c->servers[i];
        put(w, server->id);
        put(w, (uint64_t)server->role);
        put_block(w, server->address, strlen(server->address));
    }
}

/* On an error the reader is bad; the configuration must be closed either way. */
static void configuration_get(struct node_in *r, struct raft_configuration *c)
{
    raft_configuration_init(c);
    const uint64_t count = node_take64(r);
    for (uint64_t i = 0; i < count && !r->bad; i++) {
        const uint64_t id = node_take64(r);
        const uint64_t role = node_take64(r);
        size_t length;
        const uint8_t *text = get_block(r, &length);
        char address[LIBRAFT_ADDRESS_MAX] = "";
        if (r->bad || length >= sizeof address || role > RAFT_SPARE || id == 0) {
            r->bad = true;
            return;
        }
        memcpy(address, text, length);
        r->bad = raft_configuration_add(c, id, address, (int)role) != 0;
    }
}

/* ---- Messages ---------------------------------------------------------------------------- */

static void append_put(struct writer *w, const struct raft_append_entries *m)
{
    put(w, m->term);
    put(w, m->prev_log_index);
    put(w, m->prev_log_term);
    put(w, m->leader_commit);
    put(w, m->n_entries);
    for (unsigned i = 0; i < m->n_entries; i++) {
        const struct raft_entry *entry = &m->entries[i];
        put(w, entry->term);
        put(w, entry->type);
        put_block(w, entry->buf.base, entry->buf.len);
    }
}

/* The entries and one batch that holds all their bytes, as the library wants them. */
static bool append_get_entries(struct node_in *r, struct raft_append_entries *m)
{
    const size_t batch_bytes = node_left(r);
    m->entries = raft_malloc(m->n_entries * sizeof *m->entries);
    uint8_t *batch = raft_malloc(batch_bytes);
    uint8_t *next = batch;
    for (unsigned i = 0; i < m->n_entries && m->entries && batch; i++) {
        struct raft_entry *entry = &m->entries[i];
        entry->term = node_take64(r);
        entry->type = node_take64(r);
        const uint8_t *data = get_block(r, &entry->buf.len);
        if (r->bad) {
            break;
        }
        memcpy(next, data, entry->buf.len);
        entry->buf.base = next;
        entry->batch = batch;
        next += entry->buf.len;
    }
    if (m->entries && batch && reader_done(r)) {
        return true;
    }
    raft_free(m->entries);
    raft_free(batch);
    return false;
}

static bool append_get(struct node_in *r, struct raft_append_entries *m)
{
    m->term = node_take64(r);
    m->prev_log_index = node_take64(r);
    m->prev_log_term = node_take64(r);
    m->leader_commit = node_take64(r);
    const uint64_t count = node_take64(r);
    if (r->bad || count > node_left(r) / 24) {
        return false;
    }
    m->n_entries = (unsigned)count;
    m->entries = NULL;
    return count > 0 ? append_get_entries(r, m) : reader_done(r);
}

static void install_put(struct writer *w, const struct raft_install_snapshot *m)
{
    put(w, m->term);
    put(w, m->last_index);
    put(w, m->last_term);
    put(w, m->conf_index);
    configuration_put(w, &m->conf);
    put_block(w, m->data.base, m->data.len);
}

static bool install_get(struct node_in *r, struct raft_install_snapshot *m)
{
    m->term = node_take64(r);
    m->last_index = node_take64(r);
    m->last_term = node_take64(r);
    m->conf_index = node_take64(r);
    configuration_get(r, &m->conf);
    const uint8_t *data = get_block(r, &m->data.len);
    m->data.base = reader_done(r) ? copy_of(data, m->data.len) : NULL;
    if (!m->data.base) {
        raft_configuration_close(&m->conf);
        return false;
    }
    return true;
}

static void vote_put(struct writer *w, const struct raft_request_vote *m)
{
    put(w, m->term);
    put(w, m->candidate_id);
    put(w, m->last_log_index);
    put(w, m->last_log_term);
    put(w, (uint64_t)m->disrupt_leader | (uint64_t)m->pre_vote << 1);
}

static bool vote_get(struct node_in *r, struct raft_request_vote *m)
{
    m->term = node_take64(r);
    m->candidate_id = node_take64(r);
    m->last_log_index = node_take64(r);
    m->last_log_term = node_take64(r);
    const uint64_t flags = node_take64(r);
    m->disrupt_leader = flags & 1;
    m->pre_vote = flags >> 1 & 1;
    return reader_done(r);
}

size_t libraft_message_encode(const struct raft_message *message, uint8_t *bytes)
{
    struct writer w = {bytes};
    switch ((int)message->type) {
    case LIBRAFT_APPEND_ENTRIES:
        append_put(&w, &message->append_entries);
        break;
    case LIBRAFT_APPEND_ENTRIES_RESULT:
        put(&w, message->append_entries_result.term);
        put(&w, message->append_entries_result.rejected);
        put(&w, message->append_entries_result.last_log_index);
        break;
    case LIBRAFT_REQUEST_VOTE:
        vote_put(&w, &message->request_vote);
        break;
    case LIBRAFT_REQUEST_VOTE_RESULT:
        put(&w, message->request_vote_result.term);
        put(&w, message->request_vote_result.vote_granted);
        put(&w, (uint64_t)message->request_vote_result.pre_vote);
        break;
    case LIBRAFT_INSTALL_SNAPSHOT:
        install_put(&w, &message->install_snapshot);
        break;
    case LIBRAFT_TIMEOUT_NOW:
        put(&w, message->timeout_now.term);
        put(&w, message->timeout_now.last_log_index);
        put(&w, message->timeout_now.last_log_term);
        break;
    default:
        assert(!"a message type of another version of libraft");
    }
    return seal(&w, message->type);
}

bool libraft_message_decode(struct raft_message *message, uint32_t kind, const uint8_t *bytes,
                            size_t size_bytes)
{
    memset(message, 0, sizeof *message);
    message->type = kind + 1;
    struct node_in r = reader_open(bytes, size_bytes, message->type);
    if (r.bad) {
        return false;
    }
    switch ((int)message->type) {
    case LIBRAFT_APPEND_ENTRIES:
        return append_get(&r, &message->append_entries);
    case LIBRAFT_APPEND_ENTRIES_RESULT:
        message->append_entries_result.term = node_take64(&r);
        message->append_entries_result.rejected = node_take64(&r);
        message->append_entries_result.last_log_index = node_take64(&r);
        break;
    case LIBRAFT_REQUEST_VOTE:
        return vote_get(&r, &message->request_vote);
    case LIBRAFT_REQUEST_VOTE_RESULT:
        message->request_vote_result.term = node_take64(&r);
        message->request_vote_result.vote_granted = node_take64(&r) != 0;
        message->request_vote_result.pre_vote = node_take64(&r);
        break;
    case LIBRAFT_INSTALL_SNAPSHOT:
        return install_get(&r, &message->install_snapshot);
    case LIBRAFT_TIMEOUT_NOW:
        message->timeout_now.term = node_take64(&r);
        message->timeout_now.last_log_index = node_take64(&r);
        message->timeout_now.last_log_term = node_take64(&r);
        break;
    default:
        return false;
    }
    return reader_done(&r);
}

/* ---- Disk records ------------------------------------------------------------------------ */

/* A record in the wrong file is as bad as a torn one; beyond the types of messages. */
#define SALT(file) (100u + (file))

bool libraft_record_is_whole(enum libraft_file file, const uint8_t *bytes, size_t size_bytes)
{
    return !reader_open(bytes, size_bytes, SALT(file)).bad;
}

size_t libraft_entry_encode(const struct raft_entry *entry, uint8_t *bytes)
{
    struct writer w = {bytes};
    put(&w, entry->term);
    put(&w, entry->type);
    put_block(&w, entry->buf.base, entry->buf.len);
    return seal(&w, SALT(LIBRAFT_LOG));
}

bool libraft_entry_decode(struct raft_entry *entry, const uint8_t *bytes, size_t size_bytes)
{
    struct node_in r = reader_open(bytes, size_bytes, SALT(LIBRAFT_LOG));
    entry->term = node_take64(&r);
    entry->type = node_take64(&r);
    const uint8_t *data = get_block(&r, &entry->buf.len);
    entry->buf.base = (void *)(uintptr_t)data; /* Borrowed, and only read. */
    entry->batch = NULL;
    return reader_done(&r);
}

static size_t data_bytes(const struct raft_snapshot *snapshot)
{
    size_t size_bytes = 0;
    for (unsigned i = 0; i < snapshot->n_bufs; i++) {
        size_bytes += snapshot->bufs[i].len;
    }
    return size_bytes;
}

size_t libraft_snapshot_encode(const struct raft_snapshot *snapshot, uint8_t *bytes)
{
    struct writer w = {bytes};
    put(&w, snapshot->index);
    put(&w, snapshot->term);
    put(&w, snapshot->configuration_index);
    configuration_put(&w, &snapshot->configuration);
    put(&w, data_bytes(snapshot));
    for (unsigned i = 0; i < snapshot->n_bufs; i++) {
        put_bytes(&w, snapshot->bufs[i].base, snapshot->bufs[i].len);
    }
    return seal(&w, SALT(LIBRAFT_SNAPSHOT));
}

bool libraft_snapshot_decode(struct raft_snapshot *snapshot, const uint8_t *bytes,
                             size_t size_bytes)
{
    struct node_in r = reader_open(bytes, size_bytes, SALT(LIBRAFT_SNAPSHOT));
    snapshot->index = node_take64(&r);
    snapshot->term = node_take64(&r);
    snapshot->configuration_index = node_take64(&r);
    configuration_get(&r, &snapshot->configuration);
    size_t length;
    const uint8_t *data = get_block(&r, &length);
    snapshot->n_bufs = 1;
    snapshot->bufs = reader_done(&r) ? raft_malloc(sizeof *snapshot->bufs) : NULL;
    if (snapshot->bufs) {
        snapshot->bufs[0].len = length;
        snapshot->bufs[0].base = copy_of(data, length);
    }
    if (!snapshot->bufs || !snapshot->bufs[0].base) {
        raft_free(snapshot->bufs);
        raft_configuration_close(&snapshot->configuration);
        return false;
    }
    return true;
}

size_t libraft_hard_encode(raft_term term, raft_id vote, uint8_t bytes[LIBRAFT_HARD_BYTES])
{
    struct writer w = {bytes};
    put(&w, term);
    put(&w, vote);
    return seal(&w, SALT(LIBRAFT_HARD));
}

bool libraft_hard_decode(raft_term *term, raft_id *vote, const uint8_t *bytes, size_t size_bytes)
{
    struct node_in r = reader_open(bytes, size_bytes, SALT(LIBRAFT_HARD));
    *term = node_take64(&r);
    *vote = node_take64(&r);
    return reader_done(&r);
}

uint64_t libraft_entry_digest(const struct raft_entry *entry)
{
    return sim_mix64(sim_hash_bytes(entry->buf.base, entry->buf.len) + entry->type);
}
