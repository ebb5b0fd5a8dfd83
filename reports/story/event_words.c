#include "reports/story/event_words.h"

#include <inttypes.h>

#include "sim/plan/messages.h"

const struct event_form event_forms[] = {
    {SIM_REC_BOOT, EVENT_A, 1, NULL, "{node} start{s|}"},
    {SIM_REC_BOOT, .text = "{node} restart{s|}"},
    {SIM_REC_CRASH, EVENT_B, 0, NULL, "{node} crash{es|}"},
    {SIM_REC_CRASH, EVENT_B, 1, NULL, "{node} crash{es|}{tie} and lose{s|} 1 unsynced write"},
    {SIM_REC_CRASH, .text = "{node} crash{es|}{tie} and lose{s|} {b} unsynced writes"},
    {SIM_REC_PAUSE, .text = "{node} {is|are} paused"},
    {SIM_REC_RESUME, .text = "{node} resume{s|}"},
    {SIM_REC_LEAVE, .text = "{node} shut{s|} down"},
    {SIM_REC_SEND, .text = "{node} sends {what} to {peer}"},
    {SIM_REC_DELIVER, .text = "{node} receives {what} from {peer}"},
    {SIM_REC_DROP, .text = "{node} does not receive {what} from {peer} ({value})"},
    {SIM_REC_TIMER, .what = "", .text = "{node}: timer {detail} fires"},
    {SIM_REC_TIMER, .text = "{node}: the {what} timer fires"},
    {SIM_REC_WRITE, .text = "{node} writes record {a} of file {detail}"},
    {SIM_REC_SYNC, .text = "{node} starts to sync its disk"},
    {SIM_REC_SYNCED, EVENT_DETAIL, SIM_OK, NULL, "{node} has synced its disk"},
    {SIM_REC_SYNCED, .text = "{node} fails to sync its disk"},
    {SIM_REC_INVOKE, .what = "", .text = "{node} begins an operation"},
    {SIM_REC_INVOKE, .text = "{node} begins {what}"},
    {SIM_REC_ATTEMPT, .what = "", .text = "{node} sends a request to {peer}"},
    {SIM_REC_ATTEMPT, .text = "{node} asks {peer} for {what}"},
    {SIM_REC_RETURN, EVENT_DETAIL, SIM_OUTCOME_INFO, "", "{node}: an operation is in doubt"},
    {SIM_REC_RETURN, .what = "", .text = "{node}: an operation ends"},
    {SIM_REC_RETURN, EVENT_DETAIL, SIM_OUTCOME_INFO, NULL, "{node}: {what} is in doubt"},
    {SIM_REC_RETURN, EVENT_DETAIL, SIM_OUTCOME_FAIL, NULL, "{node}: {what} fails"},
    {SIM_REC_RETURN, EVENT_VALUE, true, NULL, "{node}: {what} on {peer} returns {value}"},
    {SIM_REC_RETURN, .text = "{node}: {what} on {peer} succeeds"},
    {SIM_REC_FACT, .what = "role", .text = "{node} become{s|} {value}"},
    {SIM_REC_FACT, .what = "state", .text = "{node} become{s|} {value}"},
    {SIM_REC_FACT, .what = "term", .text = "{node} enter{s|} term {value}"},
    {SIM_REC_FACT, .what = "commit", .text = "{node} commit{s|} up to {value}"},
    {SIM_REC_FACT, .what = "last", .text = "{node} hold{s|} entries up to {value}"},
    {SIM_REC_FACT, .text = "{node} set{s|} {what} to {value}"},
    {SIM_REC_FAULT, EVENT_A, -1, NULL, "any faults of {node} end"},
    {SIM_REC_FAULT, .what = "heal", .text = "all faults end"},
    {SIM_REC_FAULT, .what = "reseed", .text = "the run is reseeded"},
    {SIM_REC_FAULT, EVENT_VALUE, true, "scale", "the size of {node} is set to {value}"},
    {SIM_REC_FAULT, .what = "scale", .text = "the size of a group changes"},
    {SIM_REC_FAULT, EVENT_NODE, -1, NULL, "{what} fault is skipped: no node matches"},
    {SIM_REC_FAULT, EVENT_VALUE, true, "command", "{node} {is|are} told to {value}"},
    {SIM_REC_FAULT, EVENT_B, 1, "kill", "{node} {is|are} killed"},
    {SIM_REC_FAULT, EVENT_B, 1, "partition", "partition begins: {node}"},
    {SIM_REC_FAULT, .what = "partition", .text = "partition ends: {node}"},
    {SIM_REC_FAULT, EVENT_LASTS, false, NULL, "{what} fault: {node}"},
    {SIM_REC_FAULT, EVENT_B, 1, NULL, "{what} fault begins: {node}"},
    {SIM_REC_FAULT, .text = "{what} fault ends: {node}"},
    {SIM_REC_CLOCK, .text = "{node}: the clock's offset becomes {value}"},
    {SIM_REC_SETTING, EVENT_VALUE, true, NULL, "{node}: setting {what} becomes {value}"},
    {SIM_REC_SETTING, .text = "{node}: setting {what} becomes {a}"},
    {SIM_REC_VIOLATION, EVENT_NODE, -1, NULL, "{what} is violated"},
    {SIM_REC_VIOLATION, .text = "{what} is violated, detected on {node}"},
    {SIM_REC_TELL, EVENT_VALUE, true, NULL, "{node}: {what} {value}"},
    {SIM_REC_TELL, .text = "{node}: {what}"},
    {.text = NULL},
};

const char *const event_labels[SIM_REC_KIND_COUNT] = {
    [SIM_REC_BOOT] = "boots",     [SIM_REC_CRASH] = "crashes",   [SIM_REC_PAUSE] = "pauses",
    [SIM_REC_RESUME] = "resumes", [SIM_REC_LEAVE] = "leaves",    [SIM_REC_FAULT] = "fault",
    [SIM_REC_CLOCK] = "clock:",   [SIM_REC_SETTING] = "setting", [SIM_REC_VIOLATION] = "VIOLATES"};

const char *event_node_name(const struct sim_plan *plan, uint32_t node)
{
    return node < plan->node_count ? plan->nodes[node].name : "?";
}

bool event_add_node(struct event_text *nodes, const struct sim_plan *plan, uint32_t node)
{
    const char *name = event_node_name(plan, node);
    const bool fits = strlen(nodes->text) + strlen(name) + sizeof ", " <= sizeof nodes->text;
    if (fits) {
        SIM_APPEND(nodes->text, "%s%s", *nodes->text ? ", " : "", name);
    }
    return fits;
}

static const struct sim_node_kind *kind_of(const struct sim_plan *plan, uint32_t node)
{
    return node < plan->node_count ? plan->nodes[node].kind : NULL;
}

/* An element of a list that ends with NULL; NULL if there is none. */
static const char *name_at(const char *const *names, uint64_t index)
{
    for (; names && *names && index > 0; index--) {
        names++;
    }
    return names ? *names : NULL;
}

static const char *detail_name(const struct sim_plan *plan, const struct sim_record *r)
{
    const struct sim_node_kind *kind = kind_of(plan, r->node);
    switch (r->kind) {
    case SIM_REC_SEND:
        return sim_message_name(plan, kind, r->detail);
    case SIM_REC_DELIVER:
    case SIM_REC_DROP:
        return sim_message_name(plan, kind_of(plan, r->peer), r->detail);
    case SIM_REC_TIMER:
        return kind ? name_at(kind->timer_names, r->detail) : NULL;
    case SIM_REC_FACT:
        return kind && r->detail < kind->fact_count ? kind->facts[r->detail].name : "?";
    case SIM_REC_FAULT:
        return r->detail < SIM_FAULT_KIND_COUNT ? sim_fault_kind_name(r->detail) : "?";
    case SIM_REC_SETTING:
        return kind && r->detail < kind->setting_count ? kind->settings[r->detail].name : "?";
    case SIM_REC_TELL:
        return kind && r->detail < kind->tell_count ? kind->tells[r->detail].name : "?";
    default:
        return NULL;
    }
}

struct event_text event_what(const struct sim_plan *plan, const struct sim_record *r)
{
    struct event_text what = {""};
    const char *name = detail_name(plan, r);
    if (r->kind == SIM_REC_VIOLATION && sim_plan_check(plan, (uint32_t)r->b, r->detail)) {
        SIM_APPEND(what.text, "%s", sim_check_name(plan, (uint32_t)r->b, r->detail).text);
    } else if (name || (r->kind >= SIM_REC_SEND && r->kind <= SIM_REC_DROP)) {
        SIM_APPEND(what.text, "%s", name ? name : "a message");
    }
    return what;
}

struct event_text event_fact_value(const struct sim_plan *plan, const struct sim_record *r,
                                   uint64_t value)
{
    struct event_text words = {""};
    const struct sim_node_kind *kind = kind_of(plan, r->node);
    const struct sim_fact unknown = {.name = ""};
    const struct sim_fact *fact =
        kind && r->detail < kind->fact_count ? &kind->facts[r->detail] : &unknown;
    const char *name = name_at(fact->values, value);
    if (strcmp(fact->name, "voters") == 0) { /* A bit for each place in the group. */
        const struct sim_plan_group *group = &plan->groups[plan->nodes[r->node].group];
        for (uint32_t i = 0; i < group->node_count && i < 64; i++) {
            if (value >> i & 1) {
                (void)event_add_node(&words, plan, group->first_node + i);
            }
        }
        SIM_APPEND(words.text, "%s", value == 0 ? "the initial members" : "");
    } else if (fact->values == sim_fact_is_node) {
        SIM_APPEND(words.text, "%s", value < plan->node_count ? plan->nodes[value].name : "none");
    } else if (name) {
        SIM_APPEND(words.text, "%s", name);
    } else {
        SIM_APPEND(words.text, "%" PRId64, (int64_t)value);
    }
    return words;
}

static struct event_text value_of(const struct sim_plan *plan, const struct sim_record *r)
{
    struct event_text value = {""};
    if (r->kind == SIM_REC_DROP) {
        SIM_APPEND(value.text, "%s", r->b < SIM_DROP_COUNT ? sim_drop_name((uint32_t)r->b) : "?");
    } else if (r->kind == SIM_REC_CLOCK) {
        SIM_APPEND(value.text, "%+" PRId64 " ns", (int64_t)r->a);
    }
    return r->kind == SIM_REC_FACT ? event_fact_value(plan, r, r->a) : value;
}

static const char *form_of(const struct sim_record *r, const struct event_parts *parts)
{
    const bool lasts = r->detail < SIM_FAULT_KIND_COUNT && sim_fault_can_end(r->detail);
    const int64_t tested[] = {
        [EVENT_NODE] = (int32_t)r->node, [EVENT_DETAIL] = r->detail,
        [EVENT_A] = (int64_t)r->a,       [EVENT_B] = (int64_t)r->b,
        [EVENT_LASTS] = lasts,           [EVENT_VALUE] = *parts->value != '\0'};
    for (const struct event_form *f = event_forms; f->text; f++) {
        if (f->kind == r->kind && tested[f->test] == f->equals &&
            (!f->what || strcmp(f->what, parts->what) == 0)) {
            return f->text;
        }
    }
    return "an unknown event";
}

void event_append(char *text, size_t size, const struct sim_plan *plan, const struct sim_record *r,
                  struct event_parts parts)
{
    const struct event_text what = event_what(plan, r);
    const struct event_text value = value_of(plan, r);
    parts.node = parts.node ? parts.node : event_node_name(plan, r->node);
    parts.what = parts.what ? parts.what : what.text;
    parts.value = parts.value ? parts.value : value.text;
    const char *tie = parts.tie ? parts.tie : "";
    const char *at = form_of(r, &parts);
    for (const char *open; (open = strchr(at, '{')); at = strchr(open, '}') + 1) {
        sim_append(text, size, "%.*s", (int)(open - at), at);
        const char *bar = strpbrk(open, "|}");
        const char key = open[1]; /* Names differ in their first letters. */
        if (*bar == '|') {
            const char *word = 1 + (parts.plural ? bar : open);
            sim_append(text, size, "%.*s", (int)strcspn(word, "|}"), word);
        } else if (key == 't') {
            sim_append(text, size, "%s%s", tie, *tie ? "," : "");
            tie = "";
        } else if (key == 'a' || key == 'b' || key == 'd') {
            sim_append(text, size, "%" PRId64,
                       (int64_t)(key == 'a'   ? r->a
                                 : key == 'b' ? r->b
                                              : r->detail));
        } else {
            sim_append(text, size, "%s",
                       key == 'n'   ? parts.node
                       : key == 'w' ? parts.what
                       : key == 'v' ? parts.value
                                    : event_node_name(plan, r->peer));
        }
    }
    sim_append(text, size, "%s%s", at, tie);
}

bool event_is_told_by_host(const struct sim_record *r)
{
    return r->node != SIM_NOBODY &&
           (r->detail == SIM_FAULT_CRASH || r->detail == SIM_FAULT_PAUSE ||
            r->detail == SIM_FAULT_RESTART || r->detail == SIM_FAULT_JOIN ||
            r->detail == SIM_FAULT_LEAVE || (r->detail == SIM_FAULT_KILL && !r->b));
}
