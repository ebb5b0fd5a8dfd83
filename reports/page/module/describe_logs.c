/* The replicas of each log side by side. A log may have millions of entries, so only some windows
 * are described, the same for all replicas: one at each replica's end, and one where they begin to
 * diverge. */
#include "reports/page/module/describe.h"
#include "sim/world/inspect.h"

#define LOGS_MAX 64     /* Of a group. */
#define REPLICAS_MAX 32 /* Of a log. */
#define WINDOW 8        /* Entries. */
#define EQUAL_MAX 256   /* The search for a divergence ends after so many equal entries. */

struct replica {
    uint32_t node;
    struct sim_drawn_log log;
};

struct replicas {
    const struct sim_world *world;
    uint32_t number; /* Of the log. */
    uint32_t count;
    struct replica all[REPLICAS_MAX];
    const struct replica *reference; /* It has the highest term; a leader wins a tie. */
    int64_t window_ends[REPLICAS_MAX + 1];
};

static bool read_entry(const struct replicas *set, const struct replica *r, int64_t index,
                       struct sim_entry_id *id)
{
    return index >= r->log.first && index <= r->log.last &&
           sim_inspect_entry(set->world, r->node, set->number, index, id);
}

static bool diverges(const struct replicas *set, const struct replica *r, int64_t index)
{
    struct sim_entry_id own;
    struct sim_entry_id other;
    return r != set->reference && read_entry(set, r, index, &own) &&
           read_entry(set, set->reference, index, &other) &&
           (own.term != other.term || own.digest != other.digest);
}

static void gather(struct replicas *set, const struct sim_plan_group *group)
{
    for (uint32_t i = 0; i < group->node_count && set->count < REPLICAS_MAX; i++) {
        struct replica *r = &set->all[set->count];
        r->node = group->first_node + i;
        if (set->number >= sim_inspect_log_count(set->world, r->node) ||
            !sim_inspect_log(set->world, r->node, set->number, &r->log)) {
            continue;
        }
        set->count++;
        if (!set->reference || r->log.term > set->reference->log.term ||
            (r->log.term == set->reference->log.term && r->log.leads)) {
            set->reference = r;
        }
    }
}

static void place_windows(struct replicas *set)
{
    int64_t first = INT64_MAX;
    for (uint32_t i = 0; i < set->count; i++) {
        const struct replica *r = &set->all[i];
        set->window_ends[i] = r->log.last;
        int64_t index =
            r->log.last < set->reference->log.last ? r->log.last : set->reference->log.last;
        for (uint32_t equal = 0; index >= r->log.first && equal < EQUAL_MAX; index--) {
            equal = diverges(set, r, index) ? 0 : equal + 1;
            first = equal == 0 && index < first ? index : first;
        }
    }
    set->window_ends[set->count] = first == INT64_MAX ? -1 : first + WINDOW / 2;
}

/* The lowest index from `index` on that lies in a window; INT64_MAX if there is none. */
static int64_t next_shown(const struct replicas *set, int64_t index)
{
    int64_t next = INT64_MAX;
    for (uint32_t i = 0; i <= set->count; i++) {
        const int64_t end = set->window_ends[i];
        next = end >= index && end - WINDOW + 1 < next ? end - WINDOW + 1 : next;
    }
    return next > index ? next : index;
}

static void add_replica(cJSON *logs, const struct replicas *set, const struct replica *r)
{
    const struct sim_node_kind *kind = sim_world_plan(set->world)->nodes[r->node].kind;
    cJSON *row = result_json_row(logs);
    cJSON_AddNumberToObject(row, "node", r->node);
    cJSON_AddStringToObject(row, "scope", r->log.name);
    cJSON_AddNumberToObject(row, "first", (double)r->log.first);
    cJSON_AddNumberToObject(row, "last", (double)r->log.last);
    cJSON_AddNumberToObject(row, "commit", (double)r->log.commit);
    cJSON *entries = cJSON_AddArrayToObject(row, "entries");
    for (int64_t i = next_shown(set, r->log.first); i <= r->log.last; i = next_shown(set, i + 1)) {
        struct sim_entry_id id;
        if (read_entry(set, r, i, &id)) {
            const struct sim_operation *operation = sim_inspect_operation(set->world, r->node, i);
            cJSON *entry = result_json_row(entries);
            cJSON_AddNumberToObject(entry, "index", (double)i);
            cJSON_AddNumberToObject(entry, "term", (double)id.term);
            if (operation) {
                const struct page_operation words = page_operation_words(kind, operation);
                cJSON_AddStringToObject(entry, "name", words.name);
                cJSON_AddStringToObject(entry, "operands", words.operands);
            }
            cJSON_AddBoolToObject(entry, "diverges", diverges(set, r, i));
        }
    }
}

cJSON *page_describe_logs(const struct sim_world *world)
{
    const struct sim_plan *plan = sim_world_plan(world);
    cJSON *logs = cJSON_CreateArray();
    for (uint32_t group = 0; group < plan->group_count; group++) {
        for (uint32_t number = 0; number < LOGS_MAX; number++) {
            struct replicas set = {.world = world, .number = number};
            gather(&set, &plan->groups[group]);
            place_windows(&set);
            for (uint32_t i = 0; i < set.count; i++) {
                add_replica(logs, &set, &set.all[i]);
            }
        }
    }
    return logs;
}
