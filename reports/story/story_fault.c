/* Describe a fault: its kind, its beginning or end, the nodes, and for links the direction. */
#include "reports/story/story.h"

#include <inttypes.h>

#include "scenarios/src/write/write.h"

struct line {
    const struct sim_plan *plan;
    char text[sizeof((struct story_fault){0}.scope)];
};

static size_t set_bytes(const struct line *line)
{
    return (line->plan->node_count + 63) / 64 * sizeof(uint64_t);
}

static bool has(const uint64_t *set, uint32_t node)
{
    return set && (set[node / 64] >> (node % 64) & 1);
}

/* "n1, n2": the nodes of a set without those of another one, which may be NULL. */
static void say_set(struct line *line, const uint64_t *set, const uint64_t *without)
{
    const char *comma = "";
    for (uint32_t node = 0; node < line->plan->node_count; node++) {
        if (has(set, node) && !has(without, node)) {
            SIM_APPEND(line->text, "%s%s", comma, line->plan->nodes[node].name);
            comma = ", ";
        }
    }
}

/* The nodes in one part of a partition, or with SIM_NOBODY all in the order of their places. */
static void say_place(struct line *line, const uint32_t *places, uint32_t wanted)
{
    const uint32_t count = line->plan->node_count;
    const char *separator = "";
    for (uint32_t i = 0; i < (wanted == SIM_NOBODY ? count * count : count); i++) {
        if (places[i % count] == (wanted == SIM_NOBODY ? i / count : wanted)) {
            SIM_APPEND(line->text, "%s%s", separator, line->plan->nodes[i % count].name);
            separator = wanted == SIM_NOBODY ? "-" : ", ";
        }
    }
}

static void say_division(struct line *line, const struct sim_fault_at_hand *at)
{
    if (at->fault->shape == SIM_CUT_RING) {
        SIM_APPEND(line->text, "all but neighbours in the ring ");
        say_place(line, at->places, SIM_NOBODY);
        return;
    }
    say_place(line, at->places, 0);
    SIM_APPEND(line->text, " from ");
    say_place(line, at->places, 1);
    if (at->fault->shape == SIM_CUT_BRIDGE) {
        SIM_APPEND(line->text, "; both reach ");
        say_place(line, at->places, SIM_PLACE_BRIDGE);
    }
}

/* The targets that reach each other although they are isolated: those of `node`'s place. Returns
 * how many they are, `node` included; 0 if it is not their first. */
static uint32_t place_of(struct line *line, const struct sim_fault_at_hand *at, uint32_t node,
                         uint64_t *set)
{
    uint32_t count = 0;
    memset(set, 0, set_bytes(line));
    for (uint32_t other = 0; other < line->plan->node_count; other++) {
        if (has(at->targets, other) && at->places[other] == at->places[node]) {
            if (other < node) {
                return 0;
            }
            set[other / 64] |= UINT64_C(1) << other % 64;
            count++;
        }
    }
    return count;
}

/* "n4 from all others", "n1, n2 each from all others"; a zone as a whole: "n1, n2 from all
 * others". */
static void say_isolation(struct line *line, const struct sim_fault_at_hand *at)
{
    uint64_t place[(SIM_NODES_MAX + 63) / 64];
    uint32_t alone = 0;
    for (uint32_t node = 0; node < line->plan->node_count; node++) {
        if (has(at->targets, node) && place_of(line, at, node, place) == 1) {
            SIM_APPEND(line->text, "%s%s", alone++ ? ", " : "", line->plan->nodes[node].name);
        }
    }
    SIM_APPEND(line->text, "%s",
               alone > 1 ? " each from all others"
               : alone   ? " from all others"
                         : "");
    const char *semicolon = alone ? "; " : "";
    for (uint32_t node = 0; node < line->plan->node_count; node++) {
        if (has(at->targets, node) && place_of(line, at, node, place) > 1) {
            SIM_APPEND(line->text, "%s", semicolon);
            say_set(line, place, NULL);
            SIM_APPEND(line->text, " from all others");
            semicolon = "; ";
        }
    }
}

/* The only node that two sets have in common. It can be left out of one of them, because a node has
 * no link to itself. NULL: they have none or several in common. */
static const uint64_t *only(struct line *line, const uint64_t *set, const uint64_t *other)
{
    uint32_t count = 0;
    bool common = false;
    for (uint32_t node = 0; set && other && node < line->plan->node_count; node++) {
        count += has(set, node);
        common |= has(set, node) && has(other, node);
    }
    return common && count == 1 ? set : NULL;
}

/* "n1, n2 from n3", "n1 to n2, one way", "between n1, n2, n3". */
static void say_sides(struct line *line, const struct sim_fault_at_hand *at, const char *between,
                      bool one_way)
{
    if (at->peers && memcmp(at->targets, at->peers, set_bytes(line)) == 0) {
        SIM_APPEND(line->text, "between ");
        say_set(line, at->peers, NULL);
        return;
    }
    say_set(line, at->targets, only(line, at->peers, at->targets));
    SIM_APPEND(line->text, " %s ", one_way ? "to" : between);
    if (at->peers) {
        say_set(line, at->peers, only(line, at->targets, at->peers));
    } else {
        SIM_APPEND(line->text, "all others");
    }
    SIM_APPEND(line->text, "%s", one_way ? ", one way" : "");
}

static void say_scope(struct line *line, const struct sim_fault_at_hand *at, bool begins)
{
    const struct sim_fault *f = at->fault;
    if (f->kind == SIM_FAULT_PARTITION && f->shape == SIM_CUT_ISOLATE) {
        say_isolation(line, at);
    } else if (at->places) {
        say_division(line, at);
    } else if (f->kind == SIM_FAULT_PARTITION) {
        say_sides(line, at, "from", f->shape == SIM_CUT_ONE_WAY);
    } else if (f->kind == SIM_FAULT_FIREWALL || f->kind == SIM_FAULT_HOLD) {
        say_sides(line, at, "from", true);
    } else if (f->kind == SIM_FAULT_LINK) {
        say_sides(line, at, "with", f->one_way);
    } else {
        say_set(line, at->targets, NULL);
    }
    char values[128];
    scenario_write_values(line->plan, f, values, sizeof values);
    if (begins && values[0] && f->kind != SIM_FAULT_PARTITION && f->kind != SIM_FAULT_COMMAND) {
        SIM_APPEND(line->text, "; %s", values);
    }
}

/* " just after it renames db.tmp" */
static void say_call(struct story_fault *told, const struct sim_plan *plan, uint32_t node,
                     const struct sim_fault_at_hand *at)
{
    const struct sim_tie *tie = &at->fault->tie;
    const bool numbered = at->file[0] && !plan->nodes[node].kind->stopped;
    SIM_APPEND(told->call, " just %s it %ss%s%s%s", tie->after ? "after" : "before",
               sim_call_names[tie->call], at->file[0] ? " " : "",
               numbered                       ? "records of file "
               : tie->call == SIM_CALL_RENAME ? "a file to "
               : tie->call == SIM_CALL_SEND   ? "to "
                                              : "",
               at->file);
}

struct story_fault story_tell_fault(const struct sim_world *world, const struct sim_record *r)
{
    const struct sim_plan *plan = sim_world_plan(world);
    struct story_fault told = {"", "", ""};
    struct line scope = {.plan = plan};
    struct line value = {.plan = plan};
    struct event_parts parts = {.value = value.text};
    struct sim_fault_at_hand at;
    size_t count;
    const struct sim_fault *faults = sim_world_faults(world, &count);
    if (sim_world_fault_at_hand(world, &at)) {
        say_scope(&scope, &at, r->b);
        if (at.fault->tie.present && r->b) {
            say_call(&told, plan, r->node, &at);
        }
        parts.node = memcpy(told.scope, scope.text, sizeof told.scope);
        for (uint32_t node = 0; node < plan->node_count; node++) {
            parts.plural |= node != r->node && has(at.targets, node);
        }
        if (r->detail == SIM_FAULT_COMMAND) {
            SIM_APPEND(value.text, "%s%s", plan->nodes[r->node].kind->commands[at.fault->index],
                       at.peers ? " " : "");
            say_set(&value, at.peers, NULL);
        }
    } else if (r->detail == SIM_FAULT_SCALE && r->a < count) {
        parts.node = plan->groups[faults[r->a].targets.selectors[0].index].name;
        SIM_APPEND(value.text, "%" PRId64, faults[r->a].amount);
    }
    event_append(told.words, sizeof told.words, plan, r, parts);
    SIM_APPEND(told.words, "%s%s", told.call[0] && strchr(told.words, ':') ? "," : "", told.call);
    return told;
}
