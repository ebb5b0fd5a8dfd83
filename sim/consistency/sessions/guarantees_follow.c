/* Writes follow reads, of registers and keys. The causes of a write are the writes that its session
 * had read before, and the causes of those. After a session has read a write, its later reads must
 * not return anything older than the write's causes: neither the initial value nor a cause of a
 * cause.
 *
 * Every cause was read by some session, and a session that passes on one of its reads passes on all
 * earlier ones. So a set of causes is stored as one number for each session: how many of its first
 * nodes it contains, and the causes are the writes that their reads saw. */
#include "sim/consistency/sessions/guarantees.h"

struct follow {
    struct sim_guarantees *g;
    const struct sim_sessions *s;
    uint32_t *causes;  /* By write: its causes. */
    uint32_t *older;   /* By read: the causes of what its session has read of its key so far. */
    uint32_t *held;    /* By session: the causes of all that it has read so far. */
    uint32_t *reads;   /* Nodes that read, by key and then by number; those of key k begin at */
    uint32_t *starts;  /* starts[k]. */
    uint32_t *readers; /* By write: the first read of a session that saw it, plus 1; */
    uint32_t *next;    /* by read: that of another session. */
    bool *written;     /* By read: its session has seen a write of its key by now. */
};

static uint32_t *row(const struct follow *f, uint32_t *table, uint32_t of)
{
    return table + (size_t)of * f->s->session_count;
}

static bool holds_read(const struct follow *f, const uint32_t *causes, uint32_t read)
{
    return causes[f->s->nodes[read].session] > sim_session_index(f->s, read);
}

static void unite(const struct follow *f, uint32_t *into, const uint32_t *more)
{
    for (uint32_t t = 0; t < f->s->session_count; t++) {
        into[t] = more[t] > into[t] ? more[t] : into[t];
    }
}

/* The last read of the key among the first `count` nodes of a session; SIM_NODE_NOTHING. */
static uint32_t last_read(const struct follow *f, uint32_t key, uint32_t session, uint32_t count)
{
    const uint32_t first = f->starts[key];
    const size_t low = first + sim_count_below32(f->reads + first, f->starts[key + 1] - first,
                                                 f->s->starts[session] + count);
    return low > first && f->reads[low - 1] >= f->s->starts[session] ? f->reads[low - 1]
                                                                     : SIM_NODE_NOTHING;
}

/* A read that saw `write` and is among the causes; SIM_NODE_NOTHING. */
static uint32_t reader_among(const struct follow *f, const uint32_t *causes, uint32_t write)
{
    uint32_t reader = f->readers[write];
    while (reader && !holds_read(f, causes, reader - 1)) {
        reader = f->next[reader - 1];
    }
    return reader ? reader - 1 : SIM_NODE_NOTHING;
}

/* ---- Words ----------------------------------------------------------------------------------- */

static void blame(const struct follow *f, uint32_t node)
{
    sim_trial_blame(f->g->trial, f->s->nodes[node].place);
}

/* Blame the path by which the first `count` nodes of a session follow from `read`: back from
 * session to session, first by a read of `key` (SIM_VALUE_UNKNOWN: any key). */
static void blame_way(struct follow *f, uint32_t session, uint32_t count, uint32_t key,
                      uint32_t read)
{
    const struct sim_session_node *nodes = f->s->nodes;
    do {
        uint32_t by = f->s->starts[session];
        const uint32_t end = by + count;
        while (by < end && ((key != SIM_VALUE_UNKNOWN && nodes[by].key != key) ||
                            nodes[by].source > SIM_SOURCE_NODE_MAX ||
                            !holds_read(f, row(f, f->causes, nodes[by].source), read))) {
            by++;
        }
        if (by == end) {
            return;
        }
        uint32_t write = nodes[by].source;
        blame(f, by);
        blame(f, write);
        const uint32_t parent = f->s->parents[nodes[write].session];
        write = parent == SIM_NODE_NOTHING ? write : parent;
        session = nodes[write].session;
        count = sim_session_index(f->s, write) + 1;
        key = SIM_VALUE_UNKNOWN;
    } while (session != nodes[read].session || sim_session_index(f->s, read) >= count);
}

static bool violated(struct follow *f, uint32_t read, uint32_t cause, const char *why)
{
    sim_trial_violated(f->g->trial, f->g->anomaly, why, f->s->nodes[read].place);
    blame(f, read);
    blame(f, cause);
    blame_way(f, f->s->nodes[read].session, sim_session_index(f->s, read), SIM_VALUE_UNKNOWN,
              cause);
    return false;
}

/* ---- The check ------------------------------------------------------------------------------- */

/* Check that the read's value is not older than a cause of the session's earlier reads. */
static bool finds_causes(struct follow *f, uint32_t read)
{
    const struct sim_session_node *n = &f->s->nodes[read];
    const uint32_t *held = row(f, f->held, n->session);
    if (f->g->trial->steps++ > f->g->trial->steps_max) {
        return false;
    }
    for (uint32_t t = 0; t < f->s->session_count; t++) {
        const uint32_t cause = held[t] ? last_read(f, n->key, t, held[t]) : SIM_NODE_NOTHING;
        if (cause == SIM_NODE_NOTHING) {
            continue;
        }
        if (n->source == SIM_SOURCE_INITIAL && f->written[cause]) {
            return violated(f, read, cause,
                            "a session saw a write, and then the initial value of a key that the "
                            "write depends on");
        }
        const uint32_t reader = n->source == SIM_SOURCE_INITIAL
                                    ? SIM_NODE_NOTHING
                                    : reader_among(f, row(f, f->older, cause), n->source);
        if (reader != SIM_NODE_NOTHING) {
            blame(f, reader);
            blame_way(f, t, sim_session_index(f->s, cause) + 1, n->key, reader);
            return violated(
                f, read, cause,
                "a session saw a write, and then a value older than one that the write depends on");
        }
    }
    return true;
}

/* Add the value read, and its causes, to those of the session. */
static void hold(struct follow *f, uint32_t read)
{
    const struct sim_session_node *n = &f->s->nodes[read];
    const uint32_t before = last_read(f, n->key, n->session, sim_session_index(f->s, read));
    if (before != SIM_NODE_NOTHING) {
        unite(f, row(f, f->older, read), row(f, f->older, before));
        f->written[read] = f->written[before];
    }
    if (n->source <= SIM_SOURCE_NODE_MAX) {
        unite(f, row(f, f->older, read), row(f, f->causes, n->source));
        unite(f, row(f, f->held, n->session), row(f, f->causes, n->source));
        f->written[read] = true;
    }
}

/* Process all nodes, each write before its reads. */
static bool follow(struct follow *f, const uint32_t *sequence)
{
    const struct sim_sessions *s = f->s;
    for (uint32_t i = 0; i < s->node_count; i++) {
        const uint32_t node = sequence[i];
        const struct sim_session_node *n = &s->nodes[node];
        const uint32_t parent = s->parents[n->session];
        if (sim_source_is_known(n->source)) {
            if (!finds_causes(f, node)) {
                return false;
            }
            hold(f, node);
        }
        if (n->writes) {
            uint32_t *causes = row(f, f->causes, node);
            unite(f, causes, row(f, f->held, n->session));
            causes[n->session] = sim_session_index(s, node) + 1;
            if (parent != SIM_NODE_NOTHING) {
                const uint32_t had = sim_session_index(s, parent) + 1;
                uint32_t *of_parent = &causes[s->nodes[parent].session];
                *of_parent = had > *of_parent ? had : *of_parent;
            }
        }
        for (uint32_t t = n->session + 1; t < s->session_count; t++) {
            if (s->parents[t] == node) {
                unite(f, row(f, f->held, t), row(f, f->held, n->session));
            }
        }
    }
    return true;
}

static void find_reads(struct follow *f)
{
    const struct sim_sessions *s = f->s;
    for (uint32_t n = 0; n < s->node_count; n++) {
        const uint32_t source = s->nodes[n].source;
        f->starts[s->nodes[n].key] += sim_source_is_known(source);
        if (source <= SIM_SOURCE_NODE_MAX &&
            (!f->readers[source] ||
             s->nodes[f->readers[source] - 1].session != s->nodes[n].session)) {
            f->next[n] = f->readers[source];
            f->readers[source] = n + 1;
        }
    }
    sim_sizes_to_ends(f->starts, s->history->value_count);
    for (uint32_t n = s->node_count; n-- > 0;) {
        if (sim_source_is_known(s->nodes[n].source)) {
            f->reads[--f->starts[s->nodes[n].key]] = n;
        }
    }
}

bool sim_guarantee_finds_causes(struct sim_guarantees *g, const uint32_t *sequence)
{
    const struct sim_sessions *s = g->sessions;
    struct sim_scratch scratch = {.parent = g->trial->scratch};
    const size_t nodes = s->node_count;
    const size_t cells = nodes * s->session_count; /* As many as sim_precedence has. */
    const size_t square = (size_t)s->session_count * s->session_count;
    const size_t keys = s->history->value_count;
    struct follow f = {
        .g = g,
        .s = s,
        .causes = sim_scratch_alloc(&scratch, cells, sizeof *f.causes),
        .older = sim_scratch_alloc(&scratch, cells, sizeof *f.older),
        .held = sim_scratch_alloc(&scratch, square, sizeof *f.held),
        .reads = sim_scratch_alloc(&scratch, nodes, sizeof *f.reads),
        .starts = sim_scratch_alloc(&scratch, keys + 1, sizeof *f.starts),
        .readers = sim_scratch_alloc(&scratch, nodes, sizeof *f.readers),
        .next = sim_scratch_alloc(&scratch, nodes, sizeof *f.next),
        .written = sim_scratch_alloc(&scratch, nodes, sizeof *f.written),
    };
    bool good = !scratch.exhausted;
    if (good) {
        find_reads(&f);
        good = follow(&f, sequence);
    }
    sim_scratch_release_all(&scratch);
    return good;
}
