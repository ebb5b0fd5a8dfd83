#include "reports/story/story.h"

#define TOLD                                                                                       \
    (1u << SIM_REC_CRASH | 1u << SIM_REC_PAUSE | 1u << SIM_REC_LEAVE | 1u << SIM_REC_FACT |        \
     1u << SIM_REC_FAULT | 1u << SIM_REC_VIOLATION | 1u << SIM_REC_BOOT | 1u << SIM_REC_RESUME)

static const char *step_down_reason(const struct story *story, uint32_t node)
{
    const struct sim_plan_group *group = &story->plan->groups[story->plan->nodes[node].group];
    if (!story_reaches_majority(*story->world, node)) {
        return ": it cannot reach a majority";
    }
    for (uint32_t i = 0; i < group->node_count; i++) {
        if (story->terms[group->first_node + i] > story->led_terms[node]) {
            return ": another node has a newer term";
        }
    }
    return "";
}

/* Lines for new leaders and, where configurations change, for their voters; and for servers that
 * stop for good because of their disk. By convention the fact "role" comes first, "voters" has a
 * bit for each place in the group, "health" may be "halted", "refused" counts refused changes, and
 * "repeats" says what two runs of a program have in common. */
static bool tell_fact(struct story *story, const struct sim_record *r, struct story_line *line)
{
    const struct sim_plan_node *node = &story->plan->nodes[r->node];
    const struct sim_fact *fact = &node->kind->facts[r->detail];
    if (r->detail == 0 && fact->values && strcmp(fact->values[r->a], "leader") == 0) {
        story->leader = r->node;
        story->led_terms[r->node] = story->terms[r->node];
        event_append(line->words, sizeof line->words, story->plan, r, (struct event_parts){0});
    } else if (r->detail == 0 && (int64_t)r->b == sim_leader_value(node->kind)) {
        SIM_APPEND(line->words, "%s steps down%s", node->name, step_down_reason(story, r->node));
        story->leader = r->node == story->leader ? SIM_NOBODY : story->leader;
    } else if (strcmp(fact->name, "term") == 0) {
        story->terms[r->node] = r->a;
    } else if (fact->values && strcmp(fact->name, "health") == 0 &&
               strcmp(fact->values[r->a], "halted") == 0) {
        SIM_APPEND(line->words, "%s halts: it cannot rely on its disk", node->name);
    } else if (fact->values && strcmp(fact->name, "repeats") == 0 && r->a > 0) {
        SIM_APPEND(line->words, "%s %s", node->name,
                   r->a == 1
                       ? "is deterministic only if its threads run in the same order"
                       : "does not load libc: only the order of its messages is deterministic");
    } else if (strcmp(fact->name, "refused") == 0 && r->a > 0) {
        SIM_APPEND(line->words, "%s refuses the membership change", node->name);
    } else if (r->node == story->leader && r->a > 0 && strcmp(fact->name, "voters") == 0) {
        event_append(line->words, sizeof line->words, story->plan, r, (struct event_parts){0});
    }
    return line->words[0] != '\0';
}

/* A check of the history finds its violation only at the end of the run. */
static void tell_violation(const struct story *story, struct sim_record r, struct story_line *line)
{
    const struct sim_check_state *state = sim_world_check(*story->world, (uint32_t)r.b, r.detail);
    char text[32];
    r.node = SIM_NOBODY;
    event_append(line->words, sizeof line->words, story->plan, &r, (struct event_parts){0});
    if (state && state->violated && state->at_ns < r.time_ns) {
        SIM_APPEND(line->words, " (detected now; it happened at %s)",
                   story_time(state->at_ns, text));
    }
}

/* Is it the healing of a node after the scenario's duration? */
static bool is_healing(const struct sim_record *r)
{
    return r->kind == SIM_REC_FAULT && r->a == UINT64_MAX;
}

/* Word the line's event for its nodes and one more. False if it has no room for another. */
static bool tell_of_node(const struct story *story, struct story_line *line, uint32_t node)
{
    const struct event_parts parts = {
        .node = line->nodes.text, .tie = story->call, .plural = line->nodes.text[0]};
    if (!event_add_node(&line->nodes, story->plan, node)) {
        return false;
    }
    line->words[0] = '\0';
    event_append(line->words, sizeof line->words, story->plan, &line->record, parts);
    if (is_healing(&line->record) && line->time_ns == story->settle_ns &&
        sim_plan_checks(story->plan, SIM_CHECK_LIVENESS)) {
        SIM_APPEND(line->words, "; the liveness check starts");
    }
    return true;
}

/* The line of the same event of other nodes at the same time; NULL if there is none. */
static struct story_line *find_same(struct story *story, const struct sim_record *r)
{
    for (size_t i = story->line_count; i > 0 && story->left_out == 0; i--) {
        struct story_line *line = &story->lines[i - 1];
        const struct sim_record *other = &line->record;
        if (line->time_ns != r->time_ns) {
            break;
        }
        if (other->sequence && other->kind == r->kind && other->a == r->a && other->b == r->b) {
            return line;
        }
    }
    return NULL;
}

/* The words for a record; false if it needs no line of its own. */
static bool tell(struct story *story, const struct sim_record *r, struct story_line *line)
{
    struct story_line *same = find_same(story, r);
    if (r->kind == SIM_REC_FACT) {
        return tell_fact(story, r, line);
    }
    if (r->kind == SIM_REC_VIOLATION) {
        tell_violation(story, *r, line);
        return true;
    }
    if (is_healing(r)) {
        story->settle_ns = story->settle_ns ? story->settle_ns : r->time_ns;
    } else if (r->kind == SIM_REC_FAULT) {
        if (r->detail == SIM_FAULT_PARTITION && r->b) {
            story->cut_ns = r->time_ns;
        } else if (r->detail == SIM_FAULT_KILL && r->node != SIM_NOBODY) {
            story->killed[r->node] = r->b;
        }
        const struct story_fault told = story_tell_fault(*story->world, r);
        SIM_APPEND(line->words, "%s", told.words);
        story->call[0] = '\0';
        SIM_APPEND(story->call, "%s", event_is_told_by_host(r) ? told.call : "");
        return !same && !event_is_told_by_host(r); /* The first record names all nodes. */
    } else if (r->kind == SIM_REC_BOOT) {
        story->leader = r->node == story->leader ? SIM_NOBODY : story->leader;
        story->killed[r->node] = false;
    }
    if ((r->kind == SIM_REC_BOOT && r->time_ns == 0) ||
        (r->kind == SIM_REC_CRASH && r->b == 0 && story->killed[r->node])) {
        return false;
    }
    if (story->call[0] && tell_of_node(story, line, r->node)) {
        line->record.sequence = 0; /* No other node joins this line. */
        story->call[0] = '\0';
        return true;
    }
    return !(same && tell_of_node(story, same, r->node)) && tell_of_node(story, line, r->node);
}

/* After four consecutive lines about leaders, the fourth counts all that follow. */
static bool is_one_more_change(struct story *story, const struct story_line *line)
{
    struct story_line *last = story->line_count >= 4 ? &story->lines[story->line_count - 1] : NULL;
    for (size_t i = 1; last && i <= 4; i++) {
        last = story->lines[story->line_count - i].leadership ? last : NULL;
    }
    if (!last || !line->leadership || story->left_out > 0) {
        return false;
    }
    last->more++;
    last->until_ns = line->time_ns;
    return true;
}

static void add_line(struct story *story, const struct story_line *line)
{
    if (is_one_more_change(story, line)) {
        return;
    }
    if (story->line_count < STORY_LINES_MAX) {
        story->lines[story->line_count++] = *line;
    } else {
        story->left_out++;
    }
}

/* Links are cut only after the record of the fault. So the effect is described with the next
 * record, before any other line. */
static void tell_reach(struct story *story, uint64_t now_ns)
{
    struct story_line line = {.time_ns = story->cut_ns};
    if (story->cut_ns != SIM_NEVER && now_ns > story->cut_ns) {
        if (story_tell_reach(*story->world, line.words, sizeof line.words)) {
            add_line(story, &line);
        }
        story->cut_ns = SIM_NEVER;
    }
}

static void collect(void *context, const struct sim_record *record)
{
    struct story *story = context;
    if (story->next && (story->next->kinds >> record->kind & 1)) {
        story->next->record(story->next->context, record);
    }
    if (record->sequence == story->stop_at) {
        story->stop(story->stop_context);
    }
    if (!(TOLD >> record->kind & 1)) {
        return;
    }
    tell_reach(story, record->time_ns);
    struct story_line line = {.time_ns = record->time_ns, .record = *record};
    line.leadership = record->kind == SIM_REC_FACT && record->detail == 0;
    if (tell(story, record, &line)) {
        add_line(story, &line);
    }
}

static void collect_line(void *context, uint64_t sequence, uint64_t time_ns, uint32_t node,
                         const char *text)
{
    struct story *story = context;
    if (story->next && story->next->log) {
        (story->next->log)(story->next->context, sequence, time_ns, node, text);
    }
    if (sim_world_is_narrating(*story->world, node)) {
        struct story_line line = {.time_ns = time_ns};
        SIM_APPEND(line.words, "%s: %s", story->plan->nodes[node].name, text);
        tell_reach(story, time_ns);
        add_line(story, &line);
    }
}

void story_init(struct story *story, const struct sim_plan *plan, struct sim_world *const *world,
                const struct sim_sink *next)
{
    *story = (struct story){
        .plan = plan, .world = world, .next = next, .leader = SIM_NOBODY, .cut_ns = SIM_NEVER};
    story->sink = (struct sim_sink){
        .context = story, .kinds = TOLD | (next ? next->kinds : 0), .record = collect};
    story->sink.log = collect_line;
    story->sink.load = next ? next->load : NULL;
}

void story_stop_at(struct story *story, uint64_t event, void (*stop)(const void *context),
                   const void *context)
{
    if (event > 0) {
        story->stop = stop;
        story->stop_context = context;
        story->stop_at = event;
        story->sink.kinds = UINT32_MAX;
    }
}
