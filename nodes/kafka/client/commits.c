/* A consumer commits its positions, and resumes at the committed ones in partitions that it gets.
 */
#include "nodes/kafka/client/consumer_internal.h"

void kafka_commits_note(struct kafka_consumer *c, struct sim_env *env)
{
    c->group.commit_ns =
        sim_monotonic_ns(env) + kafka_ms(env, c->settings + KAFKA_CONSUMER_COMMIT_INTERVAL);
    c->group.commits_once = false;
    for (uint32_t i = 0; c->group.channel.key && i < position_count(c); i++) {
        struct kafka_position *position = &c->positions[i];
        if (position->state == KAFKA_FETCHING) {
            position->commits = true;
            position->commit_offset = position->offset;
            position->asked = false;
        }
    }
}

void kafka_consumer_commit(struct kafka_consumer *c, struct sim_env *env, bool retries)
{
    c->group.commit_failed = false;
    kafka_commits_note(c, env);
    c->group.commits_once = !retries;
    kafka_member_advance(c, env);
}

bool kafka_consumer_is_committing(const struct kafka_consumer *c)
{
    for (uint32_t i = 0; i < position_count(c); i++) {
        if (c->positions[i].commits) {
            return true;
        }
    }
    return false;
}

static struct kafka_out asked_offsets(const struct kafka_consumer *c, struct sim_env *env)
{
    struct kafka_out out = kafka_message_new(env, position_count(c) * KAFKA_OFFSET_BYTES);
    for (uint32_t i = 0; i < position_count(c); i++) {
        if (c->positions[i].commits && c->positions[i].asked) {
            kafka_put32(&out, (int32_t)kafka_partition_at(&c->routes.topics, i));
            kafka_put64(&out, c->positions[i].commit_offset);
        }
    }
    return out;
}

void kafka_commits_send(struct kafka_consumer *c, struct sim_env *env)
{
    struct kafka_member *m = &c->group;
    for (uint32_t i = 0; i < position_count(c); i++) {
        c->positions[i].asked = c->positions[i].commits;
    }
    const struct kafka_out out = asked_offsets(c, env);
    kafka_channel_send(&m->channel, env, KAFKA_OFFSET_COMMIT, m->id, m->generation, &out, 0);
    sim_release(env, out.bytes);
}

void kafka_commits_keep(struct kafka_consumer *c, struct sim_env *env)
{
    struct kafka_member *m = &c->group;
    if (m->channel.last_commit > m->channel.answered && m->channel.state == KAFKA_CHANNEL_ASKS &&
        !m->retried.bytes) {
        m->retried = asked_offsets(c, env);
        m->retried_by = (struct kafka_keyed){.id = m->id, .epoch = m->generation};
    }
}

void kafka_commits_retry(struct kafka_consumer *c, struct sim_env *env)
{
    struct kafka_member *m = &c->group;
    kafka_channel_send(&m->channel, env, KAFKA_OFFSET_COMMIT, m->retried_by.id, m->retried_by.epoch,
                       &m->retried, 0);
    sim_release(env, m->retried.bytes);
    m->retried = (struct kafka_out){0};
}

void kafka_commits_ended(struct kafka_consumer *c)
{
    if (c->group.channel.last_commit != c->group.channel.answered) {
        return;
    }
    for (uint32_t i = 0; i < position_count(c); i++) {
        c->positions[i].commits = c->positions[i].commits && !c->positions[i].asked;
    }
}

void kafka_commits_failed(struct kafka_consumer *c)
{
    const struct kafka_channel *channel = &c->group.channel;
    const bool of_commit =
        channel->message == KAFKA_OFFSET_COMMIT || channel->last_commit > channel->answered;
    if (!c->group.commits_once || (!of_commit && channel->message != KAFKA_FIND_COORDINATOR)) {
        return;
    }
    for (uint32_t i = 0; i < position_count(c); i++) {
        c->positions[i].commits = c->positions[i].commits && of_commit && !c->positions[i].asked;
    }
}

void kafka_commits_fetch(struct kafka_consumer *c, struct sim_env *env)
{
    struct kafka_out out = KAFKA_OUT(KAFKA_TOPICS_BYTES + KAFKA_PARTITIONS_BYTES);
    struct kafka_member *m = &c->group;
    struct kafka_partitions wanted = {{0}};
    for (uint32_t i = 0; i < position_count(c); i++) {
        c->positions[i].asked = c->positions[i].state == KAFKA_RESUMING;
        if (c->positions[i].asked) {
            kafka_partitions_add(&wanted, i);
        }
    }
    kafka_put_topics(&out, &c->routes.topics);
    kafka_put_partitions(&out, &wanted);
    kafka_channel_send(&m->channel, env, KAFKA_OFFSET_FETCH, m->id, m->generation, &out, 0);
}

static bool awaits_offset(const struct kafka_consumer *c, uint32_t partition)
{
    return partition < position_count(c) && c->positions[partition].state == KAFKA_RESUMING &&
           c->positions[partition].asked;
}

void kafka_commits_fetched(struct kafka_consumer *c, struct sim_env *env, struct node_in *answer)
{
    for (uint32_t i = 0; c->resets && i < position_count(c); i++) {
        if (awaits_offset(c, i)) {
            c->positions[i].state = KAFKA_RESETTING;
            c->positions[i].to_latest = true;
            kafka_consumer_observe(
                c, env, (struct kafka_observation){.what = KAFKA_SAW_SKIP, .partition = i});
        }
    }
    c->resets = false;
    while (node_left(answer) >= KAFKA_OFFSET_BYTES && !answer->bad) {
        const uint32_t partition =
            kafka_index_of(&c->routes.topics, (uint32_t)kafka_take32(answer));
        const int64_t offset = kafka_take64(answer);
        if (offset >= 0 && awaits_offset(c, partition)) {
            kafka_consumer_seek(c, partition, offset);
        }
    }
    for (uint32_t i = 0; i < position_count(c); i++) {
        if (awaits_offset(c, i)) {
            kafka_consumer_reset(c, env, i, KAFKA_NONE);
        }
    }
}
