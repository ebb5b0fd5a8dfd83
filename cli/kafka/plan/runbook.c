#include "cli/kafka/plan/change.h"

#include <stdlib.h>
#include <strings.h>

#include "cli/kafka/import/survey.h"
#include "nodes/kafka/metadata/placement.h"
#include "sim/base/sort.h"

#define BLANKS RUNBOOK_BLANKS
#define WORK_MAX 100000000 /* Of a search, in visits of a partition: a few seconds. */
#define SEEN_MAX 65536

static const char *const actions[CLUSTER_ACTIONS] = {
    [CLUSTER_ROLL] = "roll",       [CLUSTER_STOP] = "stop",     [CLUSTER_LOSE] = "lose",
    [CLUSTER_DESTROY] = "destroy", [CLUSTER_RETURN] = "return", [CLUSTER_REPLACE] = "replace"};

static const struct {
    const char *verb;
    bool (*read)(struct change_reader *r, char *words, struct runbook_step *step);
} changes[] = {{"add", change_read_add},
               {"drain", change_read_drain},
               {"reassign", change_read_reassign},
               {"set", change_read_set},
               {"upgrade", change_read_upgrade}};

/* ---- Predictions --------------------------------------------------------------------------- */

void change_apply(struct cluster *c, const struct change *change)
{
    for (uint32_t i = 0; change->topics && i < c->partition_count; i++) {
        struct kafka_partition_info *p = &c->partitions[i].info;
        /* As in the controller, a new min.insync.replicas ends the replicas' eligibility. */
        p->elr = change->topics[p->topic].min_isr == c->topics[p->topic].min_isr ? p->elr : 0;
    }
    c->topics = change->topics ? change->topics : c->topics;
    c->version = change->version;
    c->rules = kafka_rules(change->version);
    c->elr = change->elr;
    c->hands_over = change->hands_over;
    for (uint32_t i = 0; i < change->move_count; i++) {
        const struct change_move *move = &change->moves[i];
        (void)kafka_reassign(&c->partitions[move->partition].info, &move->target);
    }
    (void)cluster_apply(c, CLUSTER_RETURN, 0);
}

struct cluster_harm runbook_apply(struct cluster *c, const struct runbook_step *step)
{
    if (step->change) {
        change_apply(c, step->change);
    }
    return cluster_apply(c, step->action, step->brokers);
}

/* ---- Reading ------------------------------------------------------------------------------- */

static bool is_word(const char *word, const char *singular)
{
    const size_t length = strlen(singular);
    return strncasecmp(word, singular, length) == 0 &&
           (!word[length] || strcasecmp(word + length, "s") == 0);
}

/* "3", "broker3", or a range "1-3" whose ends both exist. */
static kafka_set read_ids(const struct cluster *c, const char *word)
{
    char *end;
    word += strncasecmp(word, "broker", 6) == 0 ? 6 + strspn(word + 6, "-_") : 0;
    const long first = strtol(word, &end, 10);
    const size_t dash = *end == '-'                            ? 1
                        : strncmp(end, "..", 2) == 0           ? 2
                        : strncmp(end, "\xe2\x80\x93", 3) == 0 ? 3
                                                               : 0;
    const long last = dash && end[dash] ? strtol(end + dash, &end, 10) : first;
    kafka_set found = 0;
    for (uint32_t i = 0; i < c->broker_count; i++) {
        found |= (kafka_set)(c->brokers[i].id >= first && c->brokers[i].id <= last) << i;
    }
    return *end || end == word || cluster_place(c, first) < 0 || cluster_place(c, last) < 0 ? 0
                                                                                            : found;
}

bool change_read_brokers(struct change_reader *r, char *words, struct runbook_step *step)
{
    struct cluster *c = r->cluster;
    const uint32_t line = r->line;
    bool zones = false;
    for (const char *word; (word = strtok_r(NULL, BLANKS, &words)) != NULL;) {
        const bool is_keyword =
            is_word(word, "zone") || is_word(word, "rack") || is_word(word, "broker");
        if (is_keyword && !(zones && cluster_zone(c, word))) {
            zones = !is_word(word, "broker");
            continue;
        }
        const kafka_set found = zones                          ? cluster_zone(c, word)
                                : strcasecmp(word, "all") == 0 ? cluster_all(c)
                                                               : read_ids(c, word);
        if (!found && zones) {
            return cluster_fail(c, line,
                                "no broker is in zone \"%.80s\"; broker %d is in \"%s\" (import "
                                "--racks names the zones)",
                                word, c->brokers[0].id, c->brokers[0].zone);
        }
        if (!found) {
            return cluster_fail(
                c, line,
                "there is no broker \"%.80s\"; expected `zone NAME`, `all` or ids from: %.198s",
                word, cluster_list_ids(c, cluster_all(c), " ").text);
        }
        for (kafka_set left = found & ~step->brokers; left; left &= left - 1) {
            step->order[kafka_set_size(step->brokers)] = (int8_t)__builtin_ctzll(left);
            step->brokers |= left & -left;
        }
    }
    return step->brokers || cluster_fail(c, line, "expected broker ids, `zone NAME` or `all`");
}

static bool read_action(struct change_reader *r, const char *verb, char *words,
                        struct runbook_step *step)
{
    for (size_t i = 0; i < sizeof changes / sizeof *changes; i++) {
        if (strcasecmp(verb, changes[i].verb) == 0) {
            step->change = cluster_alloc(1, sizeof *step->change);
            *step->change = (struct change){.settings = cJSON_CreateObject(),
                                            .version = r->state.version,
                                            .elr = r->state.elr,
                                            .hands_over = r->state.hands_over};
            return changes[i].read(r, words, step);
        }
    }
    while (strcasecmp(verb, actions[step->action]) != 0) {
        if (++step->action == CLUSTER_ACTIONS) { /* A misplaced file may have passwords. */
            return cluster_fail(r->cluster, r->line,
                                "expected roll, stop, lose, destroy, return, replace, add, drain, "
                                "reassign, set or upgrade, found \"%.*s\"",
                                (int)strcspn(verb, "=:"), verb);
        }
    }
    if (!change_read_brokers(r, words, step)) {
        return false;
    }
    const kafka_set intact = step->brokers & ~r->state.destroyed;
    return step->action != CLUSTER_REPLACE || !intact ||
           cluster_fail(r->cluster, r->line,
                        "broker %d still has its disk: `destroy` it first, or let it `return`",
                        r->cluster->brokers[__builtin_ctzll(intact)].id);
}

static bool read_step(struct cluster *c, uint32_t line, char *text, void *context)
{
    struct change_reader *r = context;
    struct runbook *runbook = r->runbook;
    struct runbook_step step = {0};
    char *rest;
    survey_tidy(text);
    text += strspn(text, BLANKS);
    size_t length = strcspn(text, "#");
    while (length > 0 && strchr(BLANKS, text[length - 1])) {
        length--;
    }
    text[length] = '\0';
    if (snprintf(step.text, sizeof step.text, "%s", text) >= (int)sizeof step.text) {
        memcpy(step.text + sizeof step.text - 4, "...", 4);
    }
    const char *verb = strtok_r(text, BLANKS, &rest);
    if (verb && !verb[strspn(verb, "0123456789.)-*")]) { /* An item of a list. */
        const char *next = strtok_r(NULL, BLANKS, &rest);
        verb = next ? next : verb;
    }
    if (!verb || (runbook->count == 0 && (is_word(verb, "step") || is_word(verb, "action")) &&
                  !strpbrk(rest ? rest : "", "0123456789"))) {
        return true; /* An empty line, or the header of a table. */
    }
    if (runbook->count == RUNBOOK_STEPS_MAX) {
        return cluster_fail(c, line, "a runbook has at most %d steps", RUNBOOK_STEPS_MAX);
    }
    r->line = line;
    const bool good = read_action(r, verb, rest ? rest : text + length, &step);
    runbook->steps[runbook->count++] = step;
    if (good) {
        (void)runbook_apply(&r->state, &step);
    }
    return good;
}

bool runbook_read(struct runbook *runbook, struct cluster *c, const char *text,
                  const struct runbook_files *files)
{
    struct change_reader r = {
        .runbook = runbook, .files = files, .cluster = c, .state = cluster_fork(c)};
    runbook->count = 0;
    const bool good = cluster_each_line(c, text, read_step, &r);
    free(r.state.partitions);
    return good &&
           (runbook->count > 0 ||
            cluster_fail(c, 0, "the runbook is empty; expected a step such as `roll 1 2 3`"));
}

void runbook_release(struct runbook *runbook)
{
    for (uint32_t i = 0; i < runbook->count; i++) {
        struct change *change = runbook->steps[i].change;
        if (change) {
            free(change->moves);
            free(change->topics);
            cJSON_Delete(change->settings);
            free(change);
        }
    }
    runbook->count = 0;
}

/* ---- Better orders ------------------------------------------------------------------------- */

uint64_t runbook_harm(const struct runbook *runbook, const struct cluster *c)
{
    struct cluster state = cluster_fork(c);
    uint64_t worst = 0;
    for (uint32_t i = 0; i < runbook->count; i++) {
        worst = sim_max(worst, cluster_harm_rank(runbook_apply(&state, &runbook->steps[i])));
    }
    free(state.partitions);
    return worst;
}

struct search { /* Depth first, for an order whose every step does less harm than `bound`. */
    const struct runbook *given;
    struct runbook order;
    bool done[RUNBOOK_STEPS_MAX];
    kafka_set rolled[RUNBOOK_STEPS_MAX]; /* The brokers that a roll finds up in the given order. */
    uint64_t bound;
    uint64_t work;
    uint64_t seen[SEEN_MAX]; /* Hashes of states from which no such order goes on. */
};

static bool starts(const struct runbook_step *step)
{
    return step->action >= CLUSTER_RETURN;
}

/* Every order must have the same result, so a broker's stops and starts keep their sequence, and no
 * step passes a change. */
static bool is_ready(const struct search *s, const struct cluster *c, uint32_t next)
{
    const struct runbook_step *step = &s->given->steps[next];
    for (uint32_t i = 0; i < next; i++) {
        if (!s->done[i] && (step->change || s->given->steps[i].change)) {
            return false;
        }
    }
    if (step->action == CLUSTER_ROLL) {
        return !(s->rolled[next] & c->down);
    }
    for (uint32_t i = 0; i < next; i++) {
        const struct runbook_step *earlier = &s->given->steps[i];
        if (!s->done[i] && (earlier->brokers & step->brokers) && earlier->action != CLUSTER_ROLL &&
            starts(earlier) != starts(step) &&
            !(earlier->action == CLUSTER_DESTROY && step->action == CLUSTER_RETURN)) {
            return false;
        }
    }
    return true;
}

static uint64_t hash_of(const struct search *s, const struct cluster *c)
{
    uint64_t hash = sim_hash_bytes(s->done, sizeof s->done);
    for (uint32_t i = 0; i < c->partition_count; i++) {
        const struct cluster_partition *p = &c->partitions[i];
        const uint64_t words[] = {hash, p->info.isr, p->info.elr, p->complete, p->stalled};
        hash = sim_hash_bytes(words, sizeof words);
    }
    return hash;
}

static bool extend(struct search *s, const struct cluster *c, uint32_t depth)
{
    const uint32_t count = s->given->count;
    const uint64_t hash = hash_of(s, c);
    bool found = depth == count;
    if (found || s->seen[hash % SEEN_MAX] == hash) {
        return found;
    }
    /* Two passes: steps that start brokers come first, because they never hurt. */
    for (uint32_t turn = 0; !found && turn < 2 * count && s->work < WORK_MAX; turn++) {
        const uint32_t i = turn % count;
        const struct runbook_step *step = &s->given->steps[i];
        if (!s->done[i] && starts(step) == (turn < count) && is_ready(s, c, i)) {
            struct cluster next = cluster_fork(c);
            s->work += (uint64_t)(c->partition_count + 100) *
                       (kafka_set_size(step->brokers) + (step->change != NULL));
            s->done[i] = true;
            s->order.steps[depth] = *step;
            found = cluster_harm_rank(runbook_apply(&next, step)) < s->bound &&
                    extend(s, &next, depth + 1);
            s->done[i] = false;
            free(next.partitions);
        }
    }
    s->seen[hash % SEEN_MAX] = found ? 0 : hash;
    return found;
}

bool runbook_reorder(struct runbook *runbook, const struct cluster *c)
{
    const struct runbook given = *runbook;
    struct search *s = cluster_alloc(1, sizeof *s);
    struct cluster end = cluster_fork(c);
    for (uint32_t i = 0; i < given.count; i++) {
        s->rolled[i] = given.steps[i].brokers & ~end.down;
        (void)runbook_apply(&end, &given.steps[i]);
    }
    free(end.partitions);
    s->given = &given;
    s->order.count = given.count;
    while ((s->bound = runbook_harm(runbook, c)) > 0 && extend(s, c, 0)) {
        *runbook = s->order;
    }
    const bool exhaustive = s->work < WORK_MAX;
    free(s);
    return exhaustive;
}

static void add_step(struct runbook *runbook, const struct cluster *c, enum cluster_action action,
                     kafka_set broker)
{
    struct runbook_step *step = &runbook->steps[runbook->count++];
    *step = (struct runbook_step){.action = action, .brokers = broker};
    (void)snprintf(step->text, sizeof step->text, "%s %d", actions[action],
                   c->brokers[__builtin_ctzll(broker)].id);
}

bool runbook_replace_at_once(struct runbook *changed, const struct runbook *runbook,
                             const struct cluster *c)
{
    kafka_set destroyed = 0;
    changed->count = 0;
    for (const struct runbook_step *s = runbook->steps; s < runbook->steps + runbook->count; s++) {
        if (changed->count + 2 * kafka_set_size(s->brokers) > RUNBOOK_STEPS_MAX) {
            return false;
        }
        if (s->action == CLUSTER_DESTROY) {
            destroyed |= s->brokers;
            for (kafka_set left = s->brokers; left; left &= left - 1) {
                add_step(changed, c, CLUSTER_DESTROY, left & -left);
                add_step(changed, c, CLUSTER_REPLACE, left & -left);
            }
        } else if (s->action != CLUSTER_REPLACE) {
            changed->steps[changed->count++] = *s;
        }
    }
    return destroyed != 0;
}
