#include "nodes/kafka/coordinator/groups.h"
#include "nodes/kafka/common/settings.h"

enum log_record { LOG_COMMIT, LOG_GROUP }; /* The first word of each in __consumer_offsets. */

struct kafka_group_request kafka_take_group_request(struct kafka_in *in)
{
    struct kafka_group_request r;
    r.number = kafka_take32(in);
    r.group = (uint64_t)kafka_take64(in);
    r.hash = kafka_take32(in);
    r.member = (uint64_t)kafka_take64(in);
    r.generation = kafka_take32(in);
    return r;
}

void kafka_put_group_request(struct kafka_out *out, const struct kafka_group_request *request)
{
    kafka_put32(out, request->number);
    kafka_put64(out, (int64_t)request->group);
    kafka_put32(out, request->hash);
    kafka_put64(out, (int64_t)request->member);
    kafka_put32(out, request->generation);
}

/* ---- The coordinator of a group ------------------------------------------------------------ */

static void answer(struct sim_env *env, uint32_t node, uint32_t message, int32_t number, int error)
{
    uint8_t bytes[8];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    kafka_put32(&out, number);
    kafka_put32(&out, error);
    kafka_send(env, node, message, &out);
}

void kafka_find_coordinator(struct kafka_broker *b, struct sim_env *env,
                            const struct sim_event *event)
{
    uint8_t bytes[12];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    struct kafka_in in = kafka_in(event->data, event->size_bytes);
    const struct kafka_group_request r = kafka_take_group_request(&in);
    /* Requests for coordinators of transactions have this extra field. */
    const uint32_t which = kafka_left(&in) > 0 ? KAFKA_TRANSACTIONS_TOPIC : KAFKA_OFFSETS_TOPIC;
    const struct kafka_topic *topic = kafka_own_topic(&b->image, which);
    if (!topic) {
        kafka_ask_for_topic(b, env, which); /* The first request creates the topic. */
    }
    const int32_t leader = topic ? b->image.partitions[kafka_home_of(topic, r.hash)].leader : -1;
    kafka_put32(&out, r.number);
    kafka_put32(&out, leader >= 0 ? KAFKA_NONE : KAFKA_COORDINATOR_NOT_AVAILABLE);
    kafka_put32(&out, leader);
    kafka_send(env, event->from, KAFKA_FIND_COORDINATOR_RESPONSE, &out);
}

/* ---- The log ------------------------------------------------------------------------------- */

int64_t kafka_append_words(struct kafka_broker *b, struct sim_env *env, uint32_t partition,
                           const uint8_t *words, uint32_t count)
{
    struct kafka_replica *r = &kafka_slot(b, partition)->replica;
    const struct kafka_around around = kafka_around(b, env);
    const struct kafka_batch batch = {.base = r->log.leo,
                                      .epoch = r->leader_epoch,
                                      .count = count,
                                      .producer = -1,
                                      .values = words};
    if (kafka_may_append(r, true) != KAFKA_NONE ||
        kafka_log_append(&r->log, env, &batch) != SIM_OK) {
        return 0;
    }
    (void)kafka_advance_hw(r, &around);
    kafka_touch(b, env, partition);
    return r->log.leo;
}

static void save_members(struct kafka_broker *b, struct sim_env *env, const struct kafka_group *g)
{
    uint8_t words[8 * (4 + 4 * 256)];
    const uint32_t count = g->count < 256 ? g->count : 256;
    sim_put64(words, LOG_GROUP);
    sim_put64(words + 8, g->id);
    sim_put64(words + 16, (uint64_t)(uint32_t)g->generation);
    sim_put64(words + 24, count);
    for (uint32_t i = 0; i < count; i++) {
        const struct kafka_group_member *m = &g->members[i];
        sim_put64(words + 32 + 32 * i, m->id);
        sim_put64(words + 40 + 32 * i, m->node);
        sim_put64(words + 48 + 32 * i, m->session_ns / SIM_MS << 32 | m->rebalance_ns / SIM_MS);
        sim_put64(words + 56 + 32 * i, m->instance);
    }
    (void)kafka_append_words(b, env, g->home, words, 4 + 4 * count);
}

static struct kafka_group *group_of(struct kafka_broker *b, struct sim_env *env, uint64_t id,
                                    uint32_t home)
{
    for (uint32_t i = 0; i < b->group_count; i++) {
        if (b->groups[i].id == id) {
            return &b->groups[i];
        }
    }
    if (!kafka_grow(env, &b->groups, &b->group_capacity, b->group_count, sizeof *b->groups)) {
        return NULL;
    }
    struct kafka_group *g = &b->groups[b->group_count++];
    *g = (struct kafka_group){.id = id, .home = home};
    return g;
}

static struct kafka_group_member *add_member(struct sim_env *env, struct kafka_group *g,
                                             uint64_t id, uint32_t node)
{
    if (!kafka_grow(env, &g->members, &g->capacity, g->count, sizeof *g->members)) {
        return NULL;
    }
    struct kafka_group_member *m = &g->members[g->count++];
    *m = (struct kafka_group_member){.id = id, .node = node, .heard_ns = sim_monotonic_ns(env)};
    return m;
}

static void set_offset(struct sim_env *env, struct kafka_group *g, uint32_t partition,
                       int64_t offset)
{
    uint32_t i = 0;
    while (i < g->offset_count && g->offsets[i].partition != partition) {
        i++;
    }
    if (i == g->offset_count &&
        kafka_grow(env, &g->offsets, &g->offset_capacity, i, sizeof *g->offsets)) {
        g->offset_count++;
    }
    if (i < g->offset_count) {
        g->offsets[i] = (struct kafka_committed_offset){partition, offset};
    }
}

static void load_batch(struct kafka_broker *b, struct sim_env *env, uint32_t home,
                       const struct kafka_batch *batch)
{
    if (batch->count < 4) {
        return;
    }
    struct kafka_group *g = group_of(b, env, kafka_batch_value(batch, 1), home);
    if (g && kafka_batch_value(batch, 0) == LOG_COMMIT) {
        set_offset(env, g, (uint32_t)kafka_batch_value(batch, 2),
                   (int64_t)kafka_batch_value(batch, 3));
    } else if (g) {
        g->generation = (int32_t)kafka_batch_value(batch, 2);
        g->count = 0;
        for (uint32_t i = 4; i + 3 < batch->count; i += 4) {
            struct kafka_group_member *m = add_member(env, g, kafka_batch_value(batch, i),
                                                      (uint32_t)kafka_batch_value(batch, i + 1));
            const uint64_t times_ms = kafka_batch_value(batch, i + 2);
            if (m) {
                m->session_ns = (times_ms >> 32) * SIM_MS;
                m->rebalance_ns = (uint32_t)times_ms * SIM_MS;
                m->instance = kafka_batch_value(batch, i + 3);
            }
        }
        g->state = g->count > 0 ? KAFKA_GROUP_STABLE : KAFKA_GROUP_EMPTY;
    }
}

static void drop_groups(struct kafka_broker *b, struct sim_env *env, uint32_t home)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < b->group_count; i++) {
        struct kafka_group *g = &b->groups[i];
        if (g->home != home) {
            b->groups[kept++] = *g;
            continue;
        }
        for (uint32_t m = 0; m < g->count; m++) {
            if (g->members[m].join) {
                answer(env, g->members[m].node, KAFKA_JOIN_GROUP_RESPONSE, g->members[m].join,
                       KAFKA_NOT_COORDINATOR);
            }
            if (g->members[m].sync) {
                answer(env, g->members[m].node, KAFKA_SYNC_GROUP_RESPONSE, g->members[m].sync,
                       KAFKA_NOT_COORDINATOR);
            }
        }
        sim_release(env, g->members);
        sim_release(env, g->offsets);
    }
    b->group_count = kept;
}

void kafka_groups_lead(struct kafka_broker *b, struct sim_env *env, uint32_t partition, bool leads)
{
    const struct kafka_topic *topic = kafka_own_topic(&b->image, KAFKA_OFFSETS_TOPIC);
    if (!topic || partition - topic->first >= topic->partitions) {
        return;
    }
    drop_groups(b, env, partition);
    if (leads) {
        const struct kafka_log *log = &kafka_slot(b, partition)->replica.log;
        struct kafka_batch batch;
        for (uint64_t i = sim_disk_begin(env, log->file);
             i < sim_disk_end(env, log->file) && kafka_log_batch(log, env, i, &batch); i++) {
            load_batch(b, env, partition, &batch);
        }
        kafka_groups_tick(b, env);
    }
}

/* ---- Rebalances ---------------------------------------------------------------------------- */

static struct kafka_group_member *member_of(const struct kafka_group *g, uint64_t id)
{
    for (uint32_t i = 0; i < g->count; i++) {
        if (g->members[i].id == id) {
            return &g->members[i];
        }
    }
    return NULL;
}

static void prepare(struct kafka_group *g, struct sim_env *env)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    uint64_t longest_ns = 0;
    for (uint32_t i = 0; i < g->count; i++) {
        struct kafka_group_member *m = &g->members[i];
        longest_ns = m->rebalance_ns > longest_ns ? m->rebalance_ns : longest_ns;
        if (m->sync) {
            answer(env, m->node, KAFKA_SYNC_GROUP_RESPONSE, m->sync, KAFKA_REBALANCE_IN_PROGRESS);
            m->sync = 0;
        }
    }
    if (g->state != KAFKA_GROUP_PREPARING) {
        g->initial = g->state == KAFKA_GROUP_EMPTY;
        g->begun_ns = now_ns;
        g->until_ns = now_ns + longest_ns;
        g->state = KAFKA_GROUP_PREPARING;
    }
    if (g->initial) { /* Wait for other members, which are probably starting, too. */
        const uint64_t delay_ns = kafka_ms(env, KAFKA_SET_GROUP_DELAY);
        const uint64_t most_ns = g->begun_ns + longest_ns;
        g->until_ns = now_ns + delay_ns < most_ns ? now_ns + delay_ns : most_ns;
    }
}

static void tell_joined(struct sim_env *env, const struct kafka_group *g,
                        struct kafka_group_member *m)
{
    uint8_t bytes[24];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    kafka_put32(&out, m->join);
    kafka_put32(&out, KAFKA_NONE);
    kafka_put64(&out, (int64_t)m->id);
    kafka_put32(&out, g->generation);
    kafka_send(env, m->node, KAFKA_JOIN_GROUP_RESPONSE, &out);
    m->join = 0;
    m->heard_ns = sim_monotonic_ns(env);
}

/* All members have joined, or the time is up: begin a generation. */
static void complete(struct kafka_broker *b, struct sim_env *env, struct kafka_group *g)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < g->count; i++) {
        if (g->members[i].join) {
            g->members[kept++] = g->members[i];
        }
    }
    g->count = kept;
    g->generation++;
    g->state = kept > 0 ? KAFKA_GROUP_COMPLETING : KAFKA_GROUP_EMPTY;
    for (uint32_t i = 0; i < kept; i++) {
        tell_joined(env, g, &g->members[i]);
    }
    if (kept == 0) {
        save_members(b, env, g);
    }
}

static void try_complete(struct kafka_broker *b, struct sim_env *env, struct kafka_group *g)
{
    bool all = true;
    for (uint32_t i = 0; i < g->count; i++) {
        all = all && g->members[i].join;
    }
    if (g->state == KAFKA_GROUP_PREPARING &&
        ((all && !g->initial) || sim_monotonic_ns(env) >= g->until_ns)) {
        complete(b, env, g);
    }
}

static void remove_member(struct kafka_broker *b, struct sim_env *env, struct kafka_group *g,
                          struct kafka_group_member *m)
{
    const uint32_t place = (uint32_t)(m - g->members);
    memmove(m, m + 1, (--g->count - place) * sizeof *m);
    if (g->state != KAFKA_GROUP_PREPARING) {
        prepare(g, env);
    }
    try_complete(b, env, g);
}

/* A member waits in a JoinGroup without heartbeats; all others must send them. */
static uint64_t session_end(const struct kafka_group_member *m)
{
    return m->join ? SIM_NEVER : m->heard_ns + m->session_ns;
}

static void expire_members(struct kafka_broker *b, struct sim_env *env, struct kafka_group *g)
{
    for (uint32_t i = 0; i < g->count;) {
        if (session_end(&g->members[i]) <= sim_monotonic_ns(env)) {
            remove_member(b, env, g, &g->members[i]);
            i = 0;
        } else {
            i++;
        }
    }
}

/* The time of the group's next time-out. */
static uint64_t next_change(const struct kafka_group *g)
{
    uint64_t next_ns = g->state == KAFKA_GROUP_PREPARING ? g->until_ns : SIM_NEVER;
    for (uint32_t i = 0; i < g->count; i++) {
        const uint64_t end_ns = session_end(&g->members[i]);
        next_ns = end_ns < next_ns ? end_ns : next_ns;
    }
    return next_ns;
}

void kafka_groups_tick(struct kafka_broker *b, struct sim_env *env)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    uint64_t next_ns = SIM_NEVER;
    for (uint32_t i = 0; i < b->group_count; i++) {
        struct kafka_group *g = &b->groups[i];
        expire_members(b, env, g);
        try_complete(b, env, g); /* Sessions of its members begin with it. */
        const uint64_t change_ns = next_change(g);
        next_ns = change_ns < next_ns ? change_ns : next_ns;
    }
    if (next_ns != SIM_NEVER) {
        sim_timer_set(env, b->timers + KAFKA_TIMER_GROUPS, next_ns > now_ns ? next_ns - now_ns : 0);
    }
}

/* ---- Requests ------------------------------------------------------------------------------ */

/* The group that a request is about; NULL if this broker does not coordinate it. */
static struct kafka_group *asked_for(struct kafka_broker *b, struct sim_env *env,
                                     const struct kafka_group_request *r)
{
    const struct kafka_topic *topic = kafka_own_topic(&b->image, KAFKA_OFFSETS_TOPIC);
    const struct kafka_slot *slot = topic ? kafka_slot(b, kafka_home_of(topic, r->hash)) : NULL;
    return slot && slot->replica.role == KAFKA_LEADER
               ? group_of(b, env, r->group, kafka_home_of(topic, r->hash))
               : NULL;
}

/* A member that has restarted under its old name takes its old place (KIP-345). */
static struct kafka_group_member *returning(const struct kafka_group *g, uint64_t instance)
{
    for (uint32_t i = 0; instance && i < g->count; i++) {
        if (g->members[i].instance == instance) {
            return &g->members[i];
        }
    }
    return NULL;
}

static void join(struct kafka_broker *b, struct sim_env *env, struct kafka_group *g,
                 const struct kafka_group_request *r, struct kafka_in *in, uint32_t node)
{
    struct kafka_group_member *m = r->member ? member_of(g, r->member) : NULL;
    if (r->member && !m) {
        answer(env, node, KAFKA_JOIN_GROUP_RESPONSE, r->number, KAFKA_UNKNOWN_MEMBER_ID);
        return;
    }
    const uint64_t session_ns = (uint32_t)kafka_take32(in) * SIM_MS;
    const uint64_t rebalance_ns = (uint32_t)kafka_take32(in) * SIM_MS;
    const uint64_t instance = (uint64_t)kafka_take64(in);
    const uint64_t id = m ? m->id : (uint64_t)sim_random_u32(env) << 32 | sim_random_u32(env);
    struct kafka_group_member *old = m ? NULL : returning(g, instance);
    m = m ? m : old ? old : add_member(env, g, id, node);
    if (m) {
        m->id = id;
        m->node = node;
        m->join = r->number;
        m->session_ns = session_ns;
        m->rebalance_ns = rebalance_ns;
        m->instance = instance;
        m->heard_ns = sim_monotonic_ns(env);
        if (old && g->state == KAFKA_GROUP_STABLE) {
            tell_joined(env, g, m);
            save_members(b, env, g);
            return;
        }
        prepare(g, env);
        try_complete(b, env, g);
        kafka_groups_tick(b, env);
    }
}

static void answer_sync(struct sim_env *env, const struct kafka_group *g, uint32_t place,
                        int32_t number)
{
    uint8_t bytes[16];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    kafka_put32(&out, number);
    kafka_put32(&out, KAFKA_NONE);
    kafka_put32(&out, (int32_t)place);
    kafka_put32(&out, (int32_t)g->count);
    kafka_send(env, g->members[place].node, KAFKA_SYNC_GROUP_RESPONSE, &out);
}

/* The leader of the group sends the assignment; the other members wait for it. */
static void sync(struct kafka_broker *b, struct sim_env *env, struct kafka_group *g,
                 struct kafka_group_member *m, int32_t number)
{
    m->sync = number;
    if (g->state == KAFKA_GROUP_COMPLETING && m == g->members) {
        g->state = KAFKA_GROUP_STABLE;
        save_members(b, env, g);
    }
    for (uint32_t i = 0; g->state == KAFKA_GROUP_STABLE && i < g->count; i++) {
        if (g->members[i].sync) {
            answer_sync(env, g, i, g->members[i].sync);
            g->members[i].sync = 0;
        }
    }
}

static void commit(struct kafka_broker *b, struct sim_env *env, struct kafka_group *g,
                   struct kafka_in *in)
{
    while (kafka_left(in) > 0 && !in->bad) {
        uint8_t words[32];
        const uint32_t partition = (uint32_t)kafka_take32(in);
        const int64_t offset = kafka_take64(in);
        sim_put64(words, LOG_COMMIT);
        sim_put64(words + 8, g->id);
        sim_put64(words + 16, partition);
        sim_put64(words + 24, (uint64_t)offset);
        if (!in->bad && kafka_append_words(b, env, g->home, words, 4) > 0) {
            set_offset(env, g, partition, offset);
        }
    }
}

static int check_member(const struct kafka_group *g, const struct kafka_group_request *r,
                        uint32_t message)
{
    const bool preparing = g->state == KAFKA_GROUP_PREPARING;
    if (!member_of(g, r->member)) {
        return KAFKA_UNKNOWN_MEMBER_ID;
    }
    if (r->generation != g->generation) {
        return KAFKA_ILLEGAL_GENERATION;
    }
    if (message == KAFKA_OFFSET_COMMIT) {
        return g->state == KAFKA_GROUP_COMPLETING ? KAFKA_REBALANCE_IN_PROGRESS : KAFKA_NONE;
    }
    return preparing && message != KAFKA_LEAVE_GROUP ? KAFKA_REBALANCE_IN_PROGRESS : KAFKA_NONE;
}

static void tell_committed(struct sim_env *env, const struct kafka_group *g, uint32_t node,
                           int32_t number)
{
    struct kafka_out out = {.capacity = 8 + 12 * g->offset_count};
    out.bytes = sim_alloc(env, out.capacity);
    if (out.bytes) {
        kafka_put32(&out, number);
        kafka_put32(&out, KAFKA_NONE);
        for (uint32_t i = 0; i < g->offset_count; i++) {
            kafka_put32(&out, (int32_t)g->offsets[i].partition);
            kafka_put64(&out, g->offsets[i].offset);
        }
        kafka_send(env, node, KAFKA_OFFSET_FETCH_RESPONSE, &out);
        sim_release(env, out.bytes);
    }
}

void kafka_group_asked(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    struct kafka_in in = kafka_in(event->data, event->size_bytes);
    const struct kafka_group_request r = kafka_take_group_request(&in);
    struct kafka_group *g = in.bad ? NULL : asked_for(b, env, &r);
    const uint32_t message = event->message_kind;
    if (!g) {
        answer(env, event->from, message + 1, r.number, KAFKA_NOT_COORDINATOR);
        return;
    }
    if (message == KAFKA_JOIN_GROUP) {
        join(b, env, g, &r, &in, event->from);
        return;
    }
    if (message == KAFKA_OFFSET_FETCH) {
        tell_committed(env, g, event->from, r.number);
        return;
    }
    const int error = check_member(g, &r, message);
    struct kafka_group_member *m = member_of(g, r.member);
    if (m) {
        m->heard_ns = sim_monotonic_ns(env);
    }
    if (!error && message == KAFKA_SYNC_GROUP) {
        sync(b, env, g, m, r.number);
        return;
    }
    if (!error && message == KAFKA_OFFSET_COMMIT) {
        commit(b, env, g, &in);
    } else if (m && message == KAFKA_LEAVE_GROUP) {
        remove_member(b, env, g, m);
        kafka_groups_tick(b, env);
    }
    answer(env, event->from, message + 1, r.number, error);
}
