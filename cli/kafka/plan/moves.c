/* The steps that add a broker, drain brokers, and apply a reassignment. */
#include "cli/kafka/plan/change.h"

#include <stdlib.h>
#include <strings.h>

#include "cli/kafka/import/survey.h"
#include "scenarios/src/values/units.h"
#include "sim/base/text.h"

struct kafka_assignment change_target(const struct kafka_partition_info *p)
{
    struct kafka_assignment target = {0};
    for (uint32_t i = 0; i < p->replica_count - kafka_set_size(p->removing); i++) {
        (void)kafka_assign(&target, p->replicas[i]);
    }
    return target;
}

/* ---- add ----------------------------------------------------------------------------------- */

static bool add_broker(struct change_reader *r, int32_t id, const char *rack,
                       struct runbook_step *step)
{
    struct cluster *c = r->cluster;
    if (cluster_place(c, id) >= 0) {
        return cluster_fail(c, r->line, "broker %d exists; `return` or `replace` starts it again",
                            id);
    }
    if (cluster_is_voter(c, id)) {
        return cluster_fail(c, r->line, "a controller has the id %d; choose another", id);
    }
    if (c->broker_count == KAFKA_BROKERS_MAX) {
        return cluster_fail(c, r->line, "the model has at most %d brokers", KAFKA_BROKERS_MAX);
    }
    const kafka_set zone = cluster_zone(c, rack ? rack : c->brokers[0].zone);
    if (!rack && zone != cluster_all(c)) {
        return cluster_fail(c, r->line, "the brokers are in several zones; write `add %d zone %s`",
                            id, c->brokers[0].zone);
    }
    struct cluster_broker broker = {.id = id};
    cluster_zone_name(zone ? c->brokers[__builtin_ctzll(zone)].zone : rack, broker.zone);
    if (!zone) {
        (void)snprintf(step->change->notes, sizeof step->change->notes,
                       "no other broker is in zone %s\n", broker.zone);
    }
    const kafka_set added = kafka_bit((int32_t)c->broker_count);
    step->brokers |= added;
    c->down |= added;
    r->state.down |= added;
    c->brokers[c->broker_count++] = r->state.brokers[r->state.broker_count++] = broker;
    return true;
}

bool change_read_add(struct change_reader *r, char *words, struct runbook_step *step)
{
    int32_t ids[KAFKA_BROKERS_MAX];
    uint32_t count = 0;
    const char *rack = NULL;
    bool good = true;
    for (const char *word; good && (word = strtok_r(NULL, RUNBOOK_BLANKS, &words));) {
        if (strcasecmp(word, "zone") == 0 || strcasecmp(word, "rack") == 0) {
            good = !rack && (rack = strtok_r(NULL, RUNBOOK_BLANKS, &words));
            continue;
        }
        word += strncasecmp(word, "broker", 6) == 0 ? 6 + strspn(word + 6, "s-_") : 0;
        if (*word && strcasecmp(word, "in") != 0) {
            good = count < KAFKA_BROKERS_MAX && (ids[count++] = survey_number(word)) >= 0;
        }
    }
    if (!good || count == 0) {
        return cluster_fail(r->cluster, r->line,
                            "expected the ids of new brokers and their zone, as in `add 4 zone a`");
    }
    step->action = CLUSTER_RETURN;
    for (uint32_t i = 0; good && i < count; i++) {
        good = add_broker(r, ids[i], rack, step);
    }
    SIM_APPEND(step->change->notes,
               "a new broker stays empty until `drain` or `reassign` gives it replicas\n");
    return good;
}

/* ---- Throttles ----------------------------------------------------------------------------- */

/* Cut "throttle 50MB/s" or "--throttle 50000000" off the end of the words. */
static bool take_throttle(struct change_reader *r, char *words, struct change *change)
{
    static const char keyword[] = "throttle";
    for (char *word = words; *word; word += strcspn(word, RUNBOOK_BLANKS)) {
        word += strspn(word, RUNBOOK_BLANKS);
        char *value = word + strspn(word, "-");
        if (strncasecmp(value, keyword, strlen(keyword)) != 0 ||
            !strchr(" \t=:", value[strlen(keyword)])) {
            continue;
        }
        value += strlen(keyword);
        value += strspn(value, " \t=:");
        char problem[UNITS_PROBLEM_MAX];
        const bool bare = !value[strspn(value, "0123456789")];
        if (units_parse(value, bare ? UNITS_COUNT : UNITS_RATE, &change->throttle, problem) ||
            change->throttle == 0) {
            return cluster_fail(r->cluster, r->line,
                                "expected the throttle at the end of the line, in bytes a second "
                                "or with a unit, as in `throttle 50MB/s`");
        }
        *word = '\0';
    }
    return true;
}

/* During its move, a partition has both the old and the new replicas. */
static bool check_room(struct change_reader *r, const struct change *change)
{
    for (uint32_t i = 0; i < change->move_count; i++) {
        const struct cluster_partition *p = &r->state.partitions[change->moves[i].partition];
        if (kafka_set_size(kafka_partition_replicas(&p->info) | change->moves[i].target.set) >
            KAFKA_REPLICAS_MAX) {
            return cluster_fail(r->cluster, r->line,
                                "%s-%u would have more than %d replicas during its move, which is "
                                "the model's limit; move it in two steps",
                                r->state.topics[p->info.topic].name, p->number, KAFKA_REPLICAS_MAX);
        }
    }
    return true;
}

/* ---- drain --------------------------------------------------------------------------------- */

struct candidates {
    kafka_set brokers;
    kafka_set zones[KAFKA_BROKERS_MAX];         /* The brokers in the zone of each. */
    uint32_t replica_counts[KAFKA_BROKERS_MAX]; /* With the moves so far. */
};

/* A broker in the zone with the fewest of the replicas `kept`, and then with the fewest replicas of
 * all partitions; -1 if there is none. */
static int32_t choose(struct candidates *from, kafka_set kept)
{
    int32_t best = -1;
    uint64_t least = UINT64_MAX;
    for (kafka_set left = from->brokers & ~kept; left; left &= left - 1) {
        const int32_t broker = __builtin_ctzll(left);
        const uint64_t rank = (uint64_t)kafka_set_size(from->zones[broker] & kept) << 32 |
                              from->replica_counts[broker];
        if (rank < least) {
            least = rank;
            best = broker;
        }
    }
    if (best >= 0) {
        from->replica_counts[best]++;
    }
    return best;
}

static bool lacks_brokers(struct change_reader *r, const struct cluster_partition *p,
                          kafka_set usable, int32_t drained)
{
    const struct cluster *c = &r->state;
    int32_t highest = 0;
    for (uint32_t i = 0; i < c->broker_count; i++) {
        highest = c->brokers[i].id > highest ? c->brokers[i].id : highest;
    }
    while (cluster_is_voter(c, (long)highest + 1) && highest < INT32_MAX) {
        highest++;
    }
    const bool has_zones = cluster_zone(c, c->brokers[0].zone) != cluster_all(c);
    return cluster_fail(r->cluster, r->line,
                        "broker %d cannot be drained: %.100s-%u needs %u brokers, and this step "
                        "leaves %u running. Put `add %ld%s%s` before it, or lower the replication "
                        "factor with `reassign`",
                        c->brokers[drained].id, c->topics[p->info.topic].name, p->number,
                        change_target(&p->info).count, kafka_set_size(usable), (long)highest + 1,
                        has_zones ? " zone " : "", has_zones ? c->brokers[drained].zone : "");
}

/* Each new replica takes the place of the drained one in the list, and no other replica moves. */
static bool plan_drain(struct change_reader *r, kafka_set drained, struct change *change)
{
    const struct cluster *c = &r->state;
    struct candidates from = {.brokers = cluster_all(c) & ~c->down & ~r->drained};
    for (uint32_t i = 0; i < c->broker_count; i++) {
        from.zones[i] = cluster_zone(c, c->brokers[i].zone);
    }
    for (uint32_t i = 0; i < c->partition_count; i++) {
        for (kafka_set left = change_target(&c->partitions[i].info).set; left; left &= left - 1) {
            from.replica_counts[__builtin_ctzll(left)]++;
        }
    }
    for (uint32_t i = 0; i < c->partition_count; i++) {
        const struct kafka_assignment old = change_target(&c->partitions[i].info);
        struct kafka_assignment target = {0};
        for (uint32_t n = 0; (old.set & drained) && n < old.count; n++) {
            const int32_t broker = drained & kafka_bit(old.replicas[n])
                                       ? choose(&from, (old.set & ~drained) | target.set)
                                       : old.replicas[n];
            if (broker < 0) {
                return lacks_brokers(r, &c->partitions[i], from.brokers, old.replicas[n]);
            }
            (void)kafka_assign(&target, broker);
        }
        if (target.count > 0) {
            struct change_move *move =
                cluster_append((void *)&change->moves, &change->move_count, sizeof *move);
            *move = (struct change_move){i, target};
        }
    }
    return true;
}

bool change_read_drain(struct change_reader *r, char *words, struct runbook_step *step)
{
    struct change *change = step->change;
    struct runbook_step named = {0};
    if (!take_throttle(r, words, change) || !change_read_brokers(r, words, &named)) {
        return false;
    }
    r->drained |= named.brokers;
    const bool good = plan_drain(r, named.brokers, change) && check_room(r, change);
    change->no_effect = change->move_count ? NULL : "these brokers have no replicas";
    SIM_APPEND(change->notes, "%s%s",
               change->move_count ? "" : "changes nothing: these brokers have no replicas\n",
               named.brokers & r->state.voters
                   ? "a drained broker is still a controller, and counts for their majority\n"
                   : "");
    return good;
}

/* ---- reassign ------------------------------------------------------------------------------ */

bool change_read_reassign(struct change_reader *r, char *words, struct runbook_step *step)
{
    if (!take_throttle(r, words, step->change)) {
        return false;
    }
    char *name = survey_trim(words);
    name += strspn(name, "\"'");
    name[strcspn(name, "\"'")] = '\0';
    char *path = cluster_path_beside(r->files->runbook, name);
    char *text = *name ? r->files->read(path) : NULL;
    bool good = text != NULL;
    if (!good) {
        cluster_fail(r->cluster, r->line,
                     "cannot read \"%.200s\"; expected the JSON file of kafka-reassign-partitions, "
                     "relative to the runbook, as in `reassign moves.json throttle 50MB/s`",
                     *name ? path : "");
    } else if (!listing_read_moves(&r->state, path, text, step->change)) {
        good = cluster_fail(r->cluster, r->line, "the reassignment of this step cannot be used");
    }
    bool changes = false;
    for (uint32_t i = 0; good && i < step->change->move_count; i++) {
        const struct change_move *m = &step->change->moves[i];
        const struct kafka_assignment old = change_target(&r->state.partitions[m->partition].info);
        changes |= old.count != m->target.count ||
                   memcmp(old.replicas, m->target.replicas, old.count * sizeof *old.replicas) != 0;
    }
    if (good && !changes) {
        step->change->no_effect = "the file has the current assignment";
        (void)snprintf(step->change->notes, sizeof step->change->notes,
                       "changes nothing: the file has the current assignment; is it the one for a "
                       "rollback?\n");
    }
    free(text);
    free(path);
    return good && check_room(r, step->change);
}
