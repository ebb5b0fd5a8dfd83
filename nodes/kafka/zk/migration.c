#include "nodes/kafka/zk/migration.h"

static void write_phase(struct kafka_controller *c, struct sim_env *env,
                        enum kafka_migration_phase phase)
{
    struct kafka_out record = KAFKA_OUT(KAFKA_RECORD_BYTES);
    sim_log(env, phase == KAFKA_DUAL_WRITE
                     ? "has copied the metadata from ZooKeeper: dual writes begin"
                     : "finalizes the migration: dual writes end");
    kafka_record_migration(&record, phase);
    kafka_controller_write(c, env, &record);
}

static kafka_set brokers_in_zookeeper(const struct kafka_zk_store *store)
{
    kafka_set brokers = 0;
    for (int32_t i = 0; i < KAFKA_BROKERS_MAX; i++) {
        brokers |= store->brokers[i].czxid ? kafka_bit(i) : 0;
    }
    return brokers;
}

/* The brokers whose process has registered both in ZooKeeper and with the quorum. */
static kafka_set migrating_brokers(const struct kafka_zk_store *store,
                                   const struct kafka_image *image)
{
    kafka_set brokers = 0;
    for (int32_t i = 0; i < KAFKA_BROKERS_MAX; i++) {
        brokers |=
            store->brokers[i].incarnation == image->brokers[i].incarnation ? kafka_bit(i) : 0;
    }
    return brokers & brokers_in_zookeeper(store);
}

/* Are all brokers ready that are registered in ZooKeeper, or have a replica? */
static bool brokers_are_ready(const struct kafka_zk_store *store, const struct kafka_image *image)
{
    kafka_set needed = brokers_in_zookeeper(store);
    for (uint32_t i = 0; i < store->image.partition_count; i++) {
        needed |= kafka_partition_replicas(&store->image.partitions[i]);
    }
    return needed && !(needed & ~(migrating_brokers(store, image) & kafka_active_brokers(image)));
}

/* If the controller fails before the last record is committed, the next one copies all again. */
static void copy_to_log(struct kafka_controller *c, struct sim_env *env)
{
    const struct kafka_image *source = &c->migration->store.image;
    for (uint32_t type = KAFKA_RECORD_TOPIC; type <= KAFKA_RECORD_PARTITION; type++) {
        for (uint32_t i = 0; i < kafka_zk_record_count(source, type); i++) {
            uint8_t bytes[KAFKA_RECORD_BYTES];
            const uint32_t size = kafka_zk_record(bytes, source, type, i).size;
            kafka_controller_write(c, env, &(struct kafka_out){.bytes = bytes, .size = size});
        }
    }
    kafka_zk_reconcile(c, env);
    write_phase(c, env, KAFKA_DUAL_WRITE);
    kafka_create_topics_soon(c, env);
}

/* After a failover, the first write repairs what the last controller left unwritten (KAFKA-15010).
 */
static void finish_loading(struct kafka_controller *c, struct sim_env *env)
{
    struct kafka_image *cache = &c->migration->store.image;
    if (c->image.migration == KAFKA_NOT_MIGRATED) {
        copy_to_log(c, env);
    } else if (kafka_has_bug(c->bugs, KAFKA_K32_NO_RECONCILIATION) &&
               cache->partition_count == c->image.partition_count) {
        kafka_zk_copy_topics(cache, env, &c->image);
    }
}

static void enter(struct kafka_migration *m, struct sim_env *env, enum kafka_migration_stage stage)
{
    m->stage = stage;
    m->election.epoch = stage == KAFKA_MIGRATION_LOADING ? m->election.epoch : 0;
    kafka_zk_store_reset(&m->store, env, &m->client, m->election.epoch);
    kafka_zk_publisher_reset(&m->publisher, env);
    if (stage == KAFKA_MIGRATION_CLAIMING) {
        kafka_zk_campaign(&m->client, env);
    } else if (stage != KAFKA_MIGRATION_INACTIVE) {
        kafka_zk_read_topics(&m->store, env);
    }
}

/* The image also has uncommitted changes, so it is written when there are none. */
static bool dual_write(struct kafka_controller *c, struct sim_env *env)
{
    struct kafka_migration *m = c->migration;
    if (m->written != c->applied && c->quorum.hw >= c->applied) {
        m->written = c->applied;
        m->stage = KAFKA_MIGRATION_WRITING;
        kafka_zk_store_write(&m->store, env, &c->image);
        return true;
    }
    if (!m->enabled && !brokers_in_zookeeper(&m->store)) {
        write_phase(c, env, KAFKA_MIGRATED);
        enter(m, env, KAFKA_MIGRATION_INACTIVE);
    }
    return false;
}

/* False if it must wait. */
static bool step(struct kafka_controller *c, struct sim_env *env)
{
    struct kafka_migration *m = c->migration;
    if (m->stage == KAFKA_MIGRATION_WRITING) {
        if (m->store.conflict) {
            m->written = -1;
        } else {
            kafka_zk_publish(&m->publisher, env, &m->store,
                             migrating_brokers(&m->store, &m->store.image));
        }
        m->stage = KAFKA_MIGRATION_IDLE;
    } else if (m->store.brokers_changed) {
        kafka_zk_read_brokers(&m->store, env);
        m->written = -1;
    } else if (m->stage == KAFKA_MIGRATION_LOADING) {
        finish_loading(c, env);
        m->stage = KAFKA_MIGRATION_IDLE;
    } else if (m->stage == KAFKA_MIGRATION_WAITING_FOR_BROKERS &&
               brokers_are_ready(&m->store, &c->image)) {
        enter(m, env, KAFKA_MIGRATION_CLAIMING);
    } else {
        return m->stage == KAFKA_MIGRATION_IDLE && dual_write(c, env);
    }
    return true;
}

void kafka_migration_advance(struct kafka_controller *c, struct sim_env *env)
{
    struct kafka_migration *m = c->migration;
    const bool copied = c->image.migration == KAFKA_DUAL_WRITE;
    if (!c->active || !(copied || (m->enabled && c->image.migration == KAFKA_NOT_MIGRATED))) {
        if (m->stage != KAFKA_MIGRATION_INACTIVE) {
            enter(m, env, KAFKA_MIGRATION_INACTIVE);
        }
        return;
    }
    if (m->stage == KAFKA_MIGRATION_INACTIVE) {
        m->election.quorum_epoch = c->quorum.ballot.epoch;
        enter(m, env, copied ? KAFKA_MIGRATION_CLAIMING : KAFKA_MIGRATION_WAITING_FOR_BROKERS);
    } else if (m->election.epoch != m->store.epoch) {
        enter(m, env, m->election.epoch ? KAFKA_MIGRATION_LOADING : KAFKA_MIGRATION_CLAIMING);
    }
    while (m->store.pending == 0 && !m->store.deposed && step(c, env)) {
    }
}

bool kafka_migration_event(struct kafka_controller *c, struct sim_env *env,
                           const struct sim_event *event)
{
    struct kafka_migration *m = c->migration;
    struct zk_news news;
    if (!zk_client_event(&m->client, env, event, &news)) {
        /* Until the metadata is copied, the topics belong to ZooKeeper. */
        const bool too_early = event->kind == SIM_EVENT_TIMER &&
                               event->timer == c->timers + KAFKA_TIMER_TOPICS && m->enabled &&
                               c->image.migration == KAFKA_NOT_MIGRATED;
        return too_early || kafka_zk_publisher_event(&m->publisher, env, event);
    }
    kafka_zk_store_news(&m->store, env, &news);
    if (m->stage >= KAFKA_MIGRATION_CLAIMING) {
        kafka_zk_election_news(&m->election, &m->client, env, &news);
        if (news.kind == ZK_SESSION_EXPIRED) {
            kafka_zk_campaign(&m->client, env);
        }
    }
    return true;
}

void kafka_migration_boot(struct kafka_controller *c, struct sim_env *env)
{
    c->migration =
        sim_setting(env, KAFKA_SET_ZK_CONNECT) >= 0 ? sim_alloc(env, sizeof *c->migration) : NULL;
    if (c->migration) {
        c->migration->enabled = sim_setting(env, KAFKA_SET_ZK_MIGRATION) != 0;
        kafka_zk_connect(&c->migration->client, env);
        kafka_zk_publisher_boot(&c->migration->publisher, env);
    }
}
