/* The effects a node may ask for: thin wrappers around the owning module. */
#include "sim/base/text.h"
#include "sim/plan/configuration.h"
#include "sim/process.h"
#include "sim/world/world_internal.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

uint32_t sim_self(const struct sim_env *env)
{
    return env->id;
}

uint32_t sim_group_size_of(const struct sim_env *env, uint32_t group)
{
    assert(group < env->world->plan->group_count);
    return env->world->plan->groups[group].node_count;
}

uint32_t sim_zone(const struct sim_env *env, uint32_t node)
{
    assert(node < env->world->plan->node_count);
    return env->world->nodes[node].zone;
}

uint32_t sim_group_member_of(const struct sim_env *env, uint32_t group, uint32_t i)
{
    assert(i < sim_group_size_of(env, group));
    return env->world->plan->groups[group].first_node + i;
}

uint32_t sim_group_size(const struct sim_env *env)
{
    return sim_group_size_of(env, env->plan->group);
}

uint32_t sim_group_member(const struct sim_env *env, uint32_t i)
{
    return sim_group_member_of(env, env->plan->group, i);
}

/* Is the message that a node sends now a keep-alive? */
static enum sim_keep_alive keep_alive(const struct sim_env *env, uint32_t to, uint32_t number)
{
    const struct sim_world *world = env->world;
    struct sim_link *link = env->links ? env->links[to] : NULL;
    const uint32_t kind = 1u << number % 32;
    if (!link) {
        return world->answering;
    }
    const uint32_t sent = link->keep_alive_event == world->handled ? link->keep_alive_kinds : 0;
    link->keep_alive_event = world->handled;
    link->keep_alive_kinds = sent | kind;
    /* Only the first message of each kind to each peer is one. */
    return sent & kind ? SIM_NO_KEEP_ALIVE : world->answering;
}

/* `number` is that of sim/plan/messages.h. */
static inline void send(struct sim_env *env, uint32_t to, uint32_t number, const void *data,
                        uint32_t size_bytes, uint32_t padding_bytes)
{
    struct sim_world *world = env->world;
    if (SIM_UNLIKELY(to >= world->server_count || to == env->id)) {
        sim_fail(env, "it sends a message to node %" PRIu32 ", which is %s", to,
                 to == env->id ? "itself" : "not a node");
    }
    if (SIM_UNLIKELY(env->cpu.send_ns || env->cpu.byte_ps)) {
        env->extra_cpu_ns +=
            env->cpu.send_ns + env->cpu.byte_ps * (size_bytes + padding_bytes) / 1000;
    }
    world->sending = SIM_NO_KEEP_ALIVE;
    if (world->answering) {
        world->sending = keep_alive(env, to, number);
    }
    env->messages[number < SIM_TALLIES ? number : SIM_TALLIES - 1] +=
        world->sending == SIM_NO_KEEP_ALIVE;
    sim_net_send(world, env->id, to, number, data, size_bytes, padding_bytes);
}

void sim_send(struct sim_env *env, uint32_t to, uint32_t message_kind, const void *data,
              uint32_t size_bytes)
{
    assert(message_kind < SIM_MESSAGE_SHARED);
    send(env, to, message_kind, data, size_bytes, 0);
}

void sim_send_as(struct sim_env *env, uint32_t to, const struct sim_protocol *protocol,
                 uint32_t message, const void *data, uint32_t size_bytes)
{
    sim_send_padded(env, to, protocol, message, data, size_bytes, 0);
}

void sim_send_padded(struct sim_env *env, uint32_t to, const struct sim_protocol *protocol,
                     uint32_t message, const void *data, uint32_t size_bytes,
                     uint32_t padding_bytes)
{
    const struct sim_sink *sink = env->world->trace.sink;
    uint32_t i = 0;
    assert(padding_bytes <= UINT32_MAX - size_bytes);
    assert(message < SIM_MESSAGE_SHARED);
    while (env->kind->protocols && env->kind->protocols[i] && env->kind->protocols[i] != protocol) {
        i++;
    }
    assert(env->kind->protocols && env->kind->protocols[i]); /* The kind must list it. */
    if (SIM_UNLIKELY(sink && sink->sent)) {
        sink->sent(sink->context, &(struct sim_sent){env->world->now_ns, env->id, to, protocol,
                                                     message, size_bytes, data});
    }
    send(env, to, env->protocols[i] + message, data, size_bytes, padding_bytes);
}

/* ---- Time --------------------------------------------------------------------------- */

uint64_t sim_monotonic_ns(const struct sim_env *env)
{
    return sim_clock_monotonic_ns(&env->clock, env->world->now_ns);
}

uint64_t sim_wall_ns(const struct sim_env *env)
{
    return sim_clock_wall_ns(&env->clock, env->world->now_ns);
}

uint64_t sim_wall_error_ns(const struct sim_env *env)
{
    return sim_clock_error_ns(&env->clock, env->world->now_ns);
}

void sim_timer_set(struct sim_env *env, uint32_t timer, uint64_t delay_ns)
{
    if (SIM_UNLIKELY(timer >= env->timer_count) &&
        !sim_host_timers_grow(env->world, env, timer + 1)) {
        return;
    }
    struct sim_timer *t = &env->timers[timer];
    t->monotonic_ns = sim_add_sat(sim_monotonic_ns(env), delay_ns);
    t->deadline_ns = sim_clock_true_ns(&env->clock, t->monotonic_ns);
    t->fired = false;
    /* If the deadline is postponed, its pending event stays: when due, it is rescheduled for the
     * new deadline. This is cheap for election timers, which every heartbeat postpones. */
    if (t->deadline_ns < t->queued_ns) {
        t->queued_ns = t->deadline_ns;
        sim_world_push(env->world, t->deadline_ns, SIM_PEND_TIMER, env->id, timer,
                       env->incarnation);
    }
}

void sim_timer_cancel(struct sim_env *env, uint32_t timer)
{
    if (timer < env->timer_count) { /* Else it has never been set. */
        env->timers[timer].deadline_ns = SIM_NEVER;
        env->timers[timer].fired = false;
    }
}

uint32_t sim_timers(struct sim_env *env, uint32_t count)
{
    const uint32_t first = env->timers_used;
    env->timers_used += count;
    return first;
}

void sim_set_close_delay(struct sim_env *env, uint64_t delay_ns)
{
    env->close_delay_ns = delay_ns;
}

uint32_t sim_setting_index(const struct sim_env *env, const char *name)
{
    const uint32_t index = sim_setting_named(env->kind, name);
    assert(index != SIM_NOBODY);
    return index;
}

bool sim_run_begins(const struct sim_env *env)
{
    return env->world->now_ns == 0;
}

void sim_exit(struct sim_env *env)
{
    sim_world_push(env->world, env->world->now_ns, SIM_PEND_EXIT, env->id, env->incarnation, 0);
}

/* ---- Chance and memory ---------------------------------------------------------------- */

uint32_t sim_random_u32(struct sim_env *env)
{
    return sim_rng_u32(&env->rng);
}

uint64_t sim_random_between(struct sim_env *env, uint64_t low, uint64_t high)
{
    return sim_rng_between(&env->rng, low, high);
}

static size_t block_bytes(size_t size_bytes) /* Impossibly large on overflow. */
{
    static_assert(sizeof(struct sim_block) % 16 == 0, "blocks stay 16-byte aligned");
    return size_bytes > SIZE_MAX / 2 ? SIZE_MAX : sizeof(struct sim_block) + size_bytes;
}

/* Put a new block, all zero, first in the node's list. NULL stays NULL. */
static void *own(struct sim_env *env, struct sim_block *block, size_t size_bytes)
{
    if (!block) {
        return NULL;
    }
    block->size_bytes = size_bytes;
    block->next = env->blocks;
    if (env->blocks) {
        sim_arena_will_write(env->world->arena, env->blocks, sizeof *env->blocks);
        env->blocks->previous = block;
    }
    env->blocks = block;
    return block + 1;
}

void *sim_alloc(struct sim_env *env, size_t size_bytes)
{
    return own(env, sim_world_alloc(env->world, block_bytes(size_bytes)), size_bytes);
}

void *sim_alloc_cold(struct sim_env *env, size_t size_bytes)
{
    struct sim_block *block = sim_world_alloc_cold(env->world, block_bytes(size_bytes));
    if (block) {
        memset(block, 0, block_bytes(size_bytes));
    }
    return own(env, block, size_bytes);
}

void sim_will_write(struct sim_env *env, const void *memory, size_t size_bytes)
{
    sim_arena_will_write(env->world->arena, memory, size_bytes);
}

void sim_release(struct sim_env *env, void *memory)
{
    if (!memory) {
        return;
    }
    struct sim_arena *arena = env->world->arena;
    struct sim_block *block = (struct sim_block *)memory - 1;
    if (block->previous) {
        sim_arena_will_write(arena, block->previous, sizeof *block);
        block->previous->next = block->next;
    } else {
        if (env->blocks != block) {
            sim_fail(env, "it releases memory twice, or memory that it did not allocate");
        }
        env->blocks = block->next;
    }
    if (block->next) {
        sim_arena_will_write(arena, block->next, sizeof *block);
        block->next->previous = block->previous;
    }
    sim_arena_release(arena, block, sizeof *block + block->size_bytes);
}

/* ---- Disk ----------------------------------------------------------------------------- */

enum sim_status sim_disk_write(struct sim_env *env, uint32_t file, uint64_t position,
                               const void *data, uint32_t size_bytes, struct sim_label label)
{
    return sim_disk_write_padded(env, file, position, data, size_bytes, 0, label);
}

enum sim_status sim_disk_write_padded(struct sim_env *env, uint32_t file, uint64_t position,
                                      const void *data, uint32_t size_bytes, uint32_t padding_bytes,
                                      struct sim_label label)
{
    struct sim_world *world = env->world;
    sim_faults_call(env, SIM_CALL_WRITE, false, file);
    const enum sim_status status =
        sim_disk_do_write(env->disk, file, position, data, size_bytes, padding_bytes, label);
    if (status == SIM_ENOMEM) {
        world->out_of_memory = true;
        return SIM_EIO;
    }
    if (status != SIM_OK) {
        sim_faults_disk_error(env);
        return status;
    }
    sim_world_record(world, SIM_REC_WRITE, env->id, SIM_NOBODY, file, size_bytes + padding_bytes,
                     position, sim_trace_fold(label.a, label.b));
    sim_faults_call(env, SIM_CALL_WRITE, true, file);
    return SIM_OK;
}

void sim_disk_truncate(struct sim_env *env, uint32_t file, uint64_t from)
{
    sim_faults_call(env, SIM_CALL_TRUNCATE, false, file);
    const enum sim_status status = sim_disk_do_truncate(env->disk, file, from);
    env->world->out_of_memory |= status != SIM_OK;
    sim_faults_call(env, SIM_CALL_TRUNCATE, true, file);
}

void sim_disk_discard(struct sim_env *env, uint32_t file, uint64_t before)
{
    sim_faults_call(env, SIM_CALL_REMOVE, false, file);
    const enum sim_status status = sim_disk_do_discard(env->disk, file, before);
    env->world->out_of_memory |= status != SIM_OK;
    sim_faults_call(env, SIM_CALL_REMOVE, true, file);
}

bool sim_disk_can_swap(const struct sim_env *env, uint32_t file, uint64_t before)
{
    return sim_disk_may_swap(env->disk, file, before);
}

void sim_disk_swap(struct sim_env *env, uint32_t file, uint64_t before,
                   const struct sim_disk_record *records, uint32_t count)
{
    const enum sim_status status = sim_disk_do_swap(env->disk, file, before, records, count);
    env->world->out_of_memory |= status != SIM_OK;
}

void sim_disk_sync(struct sim_env *env, uint64_t token)
{
    struct sim_world *world = env->world;
    uint64_t done_ns;
    sim_faults_call(env, SIM_CALL_SYNC, false, SIM_NOBODY);
    if (sim_disk_begin_sync(env->disk, world->now_ns, token, &done_ns) != SIM_OK) {
        world->out_of_memory = true;
        return;
    }
    env->syncs_pending++;
    world->metrics.disk_syncs++;
    sim_world_record(world, SIM_REC_SYNC, env->id, SIM_NOBODY, 0, 0, token,
                     done_ns - world->now_ns);
    sim_world_push(world, done_ns, SIM_PEND_SYNCED, env->id, env->incarnation, 0);
}

bool sim_disk_sync_at_boot(struct sim_env *env)
{
    uint64_t done_ns;
    uint64_t token;
    uint32_t records;
    assert(env->syncs_pending == 0);
    enum sim_status status = SIM_OK;
    if (sim_disk_is_dirty(env->disk)) {
        status = sim_disk_begin_sync(env->disk, env->world->now_ns, 0, &done_ns);
        status = status == SIM_OK ? sim_disk_finish_sync(env->disk, &token, &records) : status;
    }
    if (!sim_disk_is_dirty(env->disk)) {
        sim_disk_drop_cache(env->disk);
    }
    env->world->out_of_memory |= status == SIM_ENOMEM;
    return status == SIM_OK;
}

uint64_t sim_disk_begin(const struct sim_env *env, uint32_t file)
{
    return sim_disk_cached_begin(env->disk, file);
}

uint64_t sim_disk_end(const struct sim_env *env, uint32_t file)
{
    return sim_disk_cached_end(env->disk, file);
}

const uint8_t *sim_disk_read(const struct sim_env *env, uint32_t file, uint64_t position,
                             uint32_t *size_bytes)
{
    return sim_disk_cached(env->disk, file, position, size_bytes);
}

/* ---- Clients, facts, settings --------------------------------------------------------- */

void sim_reply(struct sim_env *env, uint32_t client, uint64_t sequence, enum sim_answer answer,
               uint64_t value)
{
    sim_reply_words(env, client, sequence, answer, &value, 1);
}

void sim_reply_words(struct sim_env *env, uint32_t client, uint64_t sequence,
                     enum sim_answer answer, const uint64_t *words, uint32_t count)
{
    struct sim_world *world = env->world;
    const uint32_t node = sim_session_node(client);
    const uint64_t session = sim_session_number(client);
    const struct sim_words token = world->reply_token;
    world->reply_token = (struct sim_words){0};
    if (node >= world->node_count || node == env->id || (node < world->server_count) == !session) {
        return; /* A corrupt request named a client that does not exist. */
    }
    assert(count <= (UINT32_MAX - SIM_RESPONSE_BYTES(0)) / 8);
    uint8_t few[SIM_RESPONSE_BYTES(8)];
    const size_t size_bytes = SIM_RESPONSE_BYTES(count + token.count);
    uint8_t *bytes = size_bytes <= sizeof few ? few : sim_world_alloc(world, size_bytes);
    if (!bytes) {
        return;
    }
    sim_response_encode(session << 48 | sequence, answer, words, count, token, bytes);
    sim_net_send(world, env->id, node, SIM_MESSAGE_RESPONSE, bytes, (uint32_t)size_bytes, 0);
    if (bytes != few) {
        sim_arena_release(world->arena, bytes, size_bytes);
    }
}

/* By convention the first fact is "role". */
static SIM_RARE void note_role(struct sim_env *env, int64_t old, int64_t role)
{
    struct sim_world *world = env->world;
    const char *const *roles = env->kind->facts[0].values;
    if (role == env->leader_value) {
        sim_leadership_gained(world, env);
    } else if (old == env->leader_value) {
        sim_leadership_lost(world, env);
        world->metrics.steps_down++;
    }
    world->metrics.elections += roles && role >= 0 && strcmp(roles[role], "candidate") == 0;
}

static __attribute__((noinline)) void change_fact(struct sim_env *env, uint32_t fact, int64_t value)
{
    const int64_t old = env->facts[fact];
    env->facts[fact] = value;
    const bool elected = fact == 0 && value == env->leader_value;
    if (fact == 0) {
        note_role(env, old, value);
    }
    env->work += elected || env->world->answering == SIM_KEEP_ALIVE; /* See check/storm.c. */
    sim_world_record(env->world, SIM_REC_FACT, env->id, SIM_NOBODY, fact, 0, (uint64_t)value,
                     (uint64_t)old);
    sim_faults_fact(env->world, env->id, fact, value);
}

void sim_publish(struct sim_env *env, uint32_t fact, int64_t value)
{
    if (SIM_UNLIKELY(fact >= env->kind->fact_count)) {
        sim_fail(env, "it publishes fact %" PRIu32 ", but its kind has only %" PRIu32, fact,
                 env->kind->fact_count);
    }
    if (env->facts[fact] != value) {
        change_fact(env, fact, value);
    }
}

void sim_refuse_command(struct sim_env *env)
{
    env->world->refused = true;
}

/* A record holds two words, so a tell with more has several consecutive records. */
void sim_tell(struct sim_env *env, uint32_t tell, const uint64_t *words, uint32_t count)
{
    assert(tell < env->kind->tell_count);
    const struct sim_tell_info *info = &env->kind->tells[tell];
    assert(count == sim_name_count(info->fields));
    for (uint32_t i = 0; !info->quiet && (i == 0 || i < count); i += 2) {
        sim_world_record(env->world, SIM_REC_TELL, env->id, SIM_NOBODY, tell, i,
                         i < count ? words[i] : 0, i + 1 < count ? words[i + 1] : 0);
    }
    const struct sim_told told = {
        .kind = env->kind, .node = env->id, .tell = tell, .words = words, .count = count};
    sim_checks_told(env->checks, &told);
}

void sim_applied(struct sim_env *env, uint64_t index, uint64_t term, uint64_t digest,
                 const struct sim_operation *operation, bool took_effect)
{
    sim_checks_applied(env->checks, env->id, index, term, digest, operation, took_effect);
}

void sim_read_served(struct sim_env *env, const struct sim_operation *operation, uint64_t index,
                     bool leased)
{
    sim_checks_read_served(env->checks, env->id, index, leased,
                           sim_clients_invoked_ns(env->world, operation));
}

void sim_handed_over(struct sim_env *env, uint32_t target, bool answers)
{
    sim_checks_handed_over(env->checks, env->id, target, answers);
}

void sim_count_work(struct sim_env *env)
{
    env->work++;
}

void sim_log(struct sim_env *env, const char *format, ...)
{
    const struct sim_world *world = env->world;
    const struct sim_sink *sink = world->trace.sink;
    if (!sink || !sink->log) {
        return;
    }
    char line[1024];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(line, sizeof line, format, arguments);
    va_end(arguments);
    (sink->log)(sink->context, world->trace.count, world->now_ns, env->id, line); /* Not libm's. */
}

void sim_fail(struct sim_env *env, const char *format, ...)
{
    struct sim_world *world = env->world;
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(world->last_words, sizeof world->last_words, format, arguments);
    va_end(arguments);
    abort(); /* The runner of the world catches the signal and calls sim_world_fail(). */
}

int64_t sim_setting(const struct sim_env *env, uint32_t setting)
{
    assert(setting < env->kind->setting_count);
    return env->settings[setting].low;
}

const char *sim_setting_text(const struct sim_env *env, uint32_t setting)
{
    const int64_t text = sim_setting(env, setting);
    return text < 0 ? "" : env->world->plan->texts[text];
}

struct sim_value sim_setting_range(const struct sim_env *env, uint32_t setting)
{
    assert(setting < env->kind->setting_count);
    return env->settings[setting];
}

bool sim_bug(const struct sim_env *env, uint32_t bug)
{
    return env->plan->bugs >> bug & 1;
}
