/* The active controller elects the leaders of partitions, and changes their ISRs and replicas.
 * Operators ask for that with these messages, whose answers hold only an error:
 *
 *     ElectLeaders                 broker 4 | enum kafka_election 4
 *     AlterPartitionReassignments  (partition 4 | count 4 | a byte for each of 8 replicas)...
 *
 * KAFKA_ELECT_ANY makes that broker the leader wherever it is in sync. */
#include "nodes/kafka/controller/controller.h"
#include "nodes/kafka/metadata/placement.h"

void kafka_write_partition(struct kafka_controller *c, struct sim_env *env, uint32_t number,
                           const struct kafka_partition_info *partition)
{
    struct kafka_out record = KAFKA_OUT(KAFKA_RECORD_BYTES);
    kafka_narrate_change(&c->narrator, env, &c->image, number, partition);
    kafka_record_partition(&record, number, partition);
    kafka_controller_write(c, env, &record);
}

/* ---- Elections ----------------------------------------------------------------------------- */

static bool has_elr(const struct kafka_controller *c, const struct sim_env *env)
{
    return sim_setting(env, KAFKA_CONTROLLER_ELR) > 0 &&
           !kafka_has_bug(c->bugs, KAFKA_M15_LAST_REPLICA_STANDING);
}

static bool allows_unclean(const struct kafka_controller *c, const struct kafka_partition_info *p)
{
    return c->image.topics[p->topic].unclean &&
           (c->in_zookeeper || kafka_has_rule(c->rules, KAFKA_RULE_KRAFT_UNCLEAN_SETTING));
}

/* Set the ISR of a partition, and elect a leader if it needs one. */
void kafka_change_partition(struct kafka_controller *c, struct sim_env *env, uint32_t number,
                            kafka_set target, kafka_set lossy, enum kafka_election election)
{
    struct kafka_partition_info partition = c->image.partitions[number];
    const bool unclean = allows_unclean(c, &partition);
    const struct kafka_elect how = {
        .target = target,
        .live = kafka_active_brokers(&c->image),
        .lossy = lossy,
        .election = election == KAFKA_ELECT_ANY && unclean ? KAFKA_ELECT_UNCLEAN : election,
        .min_isr = kafka_effective_min_isr(&c->image, &partition),
        .elr = has_elr(c, env),
        .missing_rules =
            ~c->rules | (uint64_t)kafka_has_bug(c->bugs, KAFKA_M69_REASSIGN_WAITS_FOR_SICK)
                            << KAFKA_RULE_LENIENT_REASSIGNMENT};
    if (kafka_elect(&partition, &how)) {
        kafka_write_partition(c, env, number, &partition);
    }
}

/* `forced`: by an operator, whatever unclean.leader.election.enable says. */
static void elect(struct kafka_controller *c, struct sim_env *env, uint32_t number,
                  enum kafka_election election, bool forced)
{
    const struct kafka_partition_info *p = &c->image.partitions[number];
    const bool wanted = election == KAFKA_ELECT_PREFERRED
                            ? p->leader >= 0 && p->leader != p->replicas[0]
                            : p->leader < 0 && (forced || allows_unclean(c, p));
    if (wanted) {
        kafka_change_partition(c, env, number, p->isr, 0, election);
    }
}

void kafka_elect_all(struct kafka_controller *c, struct sim_env *env, enum kafka_election election)
{
    for (uint32_t i = 0; i < c->image.partition_count; i++) {
        elect(c, env, i, election, false);
    }
}

static void move_leader(struct kafka_controller *c, struct sim_env *env, uint32_t number,
                        int32_t broker)
{
    struct kafka_partition_info p = c->image.partitions[number];
    if (p.leader != broker && (p.isr & kafka_active_brokers(&c->image) & kafka_bit(broker))) {
        p.leader = broker;
        p.last_known = -1;
        p.leader_epoch++;
        p.partition_epoch++;
        kafka_write_partition(c, env, number, &p);
    }
}

void kafka_broker_gone(struct kafka_controller *c, struct sim_env *env, uint32_t broker, bool lossy)
{
    const kafka_set gone = kafka_bit((int32_t)broker);
    const kafka_set lost =
        lossy && has_elr(c, env) && !kafka_has_bug(c->bugs, KAFKA_M17_ELR_KEEP_UNCLEAN) ? gone : 0;
    c->image.brokers[broker].leaving = true; /* It must not be elected. */
    for (uint32_t i = 0; i < c->image.partition_count; i++) {
        const struct kafka_partition_info *p = &c->image.partitions[i];
        if ((p->isr & gone) || (p->elr & lost)) {
            kafka_change_partition(c, env, i, p->isr & ~gone, lost, KAFKA_ELECT_ANY);
        }
    }
}

void kafka_broker_back(struct kafka_controller *c, struct sim_env *env)
{
    for (uint32_t i = 0; i < c->image.partition_count; i++) {
        if (c->image.partitions[i].leader < 0) {
            kafka_change_partition(c, env, i, c->image.partitions[i].isr, 0, KAFKA_ELECT_ANY);
        }
    }
}

/* ---- AlterPartition ------------------------------------------------------------------------ */

/* Is a member of the new ISR fenced, shutting down, or restarted since (KIP-841, KIP-903)? */
static bool has_ineligible(const struct kafka_controller *c, kafka_set isr, struct node_in *in)
{
    const kafka_set active = kafka_active_brokers(&c->image);
    bool ineligible = (isr & ~active) != 0;
    for (; isr; isr &= isr - 1) {
        const int64_t epoch = kafka_take64(in);
        ineligible =
            ineligible || (epoch != -1 && epoch != c->image.brokers[__builtin_ctzll(isr)].epoch);
    }
    return ineligible;
}

static enum kafka_error alter(struct kafka_controller *c, struct sim_env *env, uint32_t number,
                              const struct kafka_alter *alter)
{
    if (number >= c->image.partition_count) {
        return KAFKA_UNKNOWN_TOPIC_OR_PARTITION;
    }
    const enum kafka_error error = kafka_alter_check(&c->image.partitions[number], alter);
    if (error != KAFKA_NONE) {
        return error;
    }
    if (c->image.partitions[number].recovering) {
        struct kafka_partition_info recovered = c->image.partitions[number];
        recovered.recovering = false;
        recovered.partition_epoch++;
        kafka_write_partition(c, env, number, &recovered);
    }
    kafka_change_partition(c, env, number, alter->isr, 0, KAFKA_ELECT_ANY);
    return c->image.partitions[number].leader == (int32_t)alter->sender ? KAFKA_NONE
                                                                        : KAFKA_NEW_LEADER_ELECTED;
}

void kafka_partitions_altered(struct kafka_controller *c, struct sim_env *env,
                              const struct sim_event *event)
{
    uint8_t bytes[KAFKA_ANSWER_BYTES];
    struct kafka_out out = {.bytes = bytes, .capacity = sizeof bytes};
    struct node_in in = node_in(event->data, event->size_bytes);
    const int32_t request = kafka_take32(&in);
    const uint32_t sender = (uint32_t)kafka_take32(&in);
    const int64_t broker_epoch = kafka_take64(&in);
    if (in.bad || sender >= KAFKA_BROKERS_MAX) {
        return;
    }
    const bool stale = c->image.brokers[sender].epoch != broker_epoch;
    kafka_put32(&out, stale ? KAFKA_STALE_BROKER_EPOCH : KAFKA_NONE);
    kafka_put32(&out, request);
    while (!stale && node_left(&in) > 0) {
        const uint32_t number = (uint32_t)kafka_take32(&in);
        struct kafka_alter asked = {.sender = sender};
        asked.leader_epoch = kafka_take32(&in);
        asked.partition_epoch = kafka_take32(&in);
        asked.isr = (kafka_set)kafka_take64(&in);
        asked.ineligible = has_ineligible(c, asked.isr, &in);
        if (in.bad) {
            return;
        }
        kafka_put32(&out, (int32_t)number);
        kafka_put32(&out, alter(c, env, number, &asked));
        const bool known = number < c->image.partition_count;
        const struct kafka_partition_info *p = known ? &c->image.partitions[number] : NULL;
        kafka_put32(&out, known ? p->leader_epoch : -1);
        kafka_put32(&out, known ? p->partition_epoch : -1);
        kafka_put64(&out, known ? (int64_t)p->isr : 0);
    }
    kafka_controller_answer(c, env, event->from, KAFKA_ALTER_PARTITION_RESPONSE, &out);
}

/* ---- Reassignment -------------------------------------------------------------------------- */

void kafka_move_partition(struct kafka_controller *c, struct sim_env *env, uint32_t number,
                          const struct kafka_assignment *target)
{
    struct kafka_partition_info p = c->image.partitions[number];
    if (kafka_reassign(&p, target)) {
        kafka_write_partition(c, env, number, &p);
        kafka_change_partition(c, env, number, p.isr, 0, KAFKA_ELECT_ANY); /* It may be complete. */
    }
}

static void reassign(struct kafka_controller *c, struct sim_env *env, struct node_in *in)
{
    while (node_left(in) >= 8 + KAFKA_REPLICAS_MAX) {
        const uint32_t number = (uint32_t)kafka_take32(in);
        const uint32_t count = (uint32_t)kafka_take32(in);
        const uint8_t *replicas = node_take(in, KAFKA_REPLICAS_MAX);
        struct kafka_assignment target = {0};
        for (uint32_t i = 0; replicas && i < count && i < KAFKA_REPLICAS_MAX; i++) {
            (void)kafka_assign(&target, replicas[i] % KAFKA_BROKERS_MAX);
        }
        if (number < c->image.partition_count && target.count > 0) {
            kafka_move_partition(c, env, number, &target);
        }
    }
}

/* ---- Requests of operators ----------------------------------------------------------------- */

static void elect_leaders(struct kafka_controller *c, struct sim_env *env, struct node_in *in)
{
    const uint32_t broker = (uint32_t)kafka_take32(in);
    const uint32_t election = (uint32_t)kafka_take32(in);
    if (in->bad || broker >= KAFKA_BROKERS_MAX || election > KAFKA_ELECT_UNCLEAN) {
        return;
    }
    for (uint32_t i = 0; i < c->image.partition_count; i++) {
        if (election == KAFKA_ELECT_ANY) {
            move_leader(c, env, i, (int32_t)broker);
        } else {
            elect(c, env, i, (enum kafka_election)election, true);
        }
    }
}

void kafka_operator_asks(struct kafka_controller *c, struct sim_env *env,
                         const struct sim_event *event)
{
    struct node_in in = node_in(event->data, event->size_bytes);
    (event->message_kind == KAFKA_ELECT_LEADERS ? elect_leaders : reassign)(c, env, &in);
}
