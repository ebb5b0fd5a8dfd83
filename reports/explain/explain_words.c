/* A sentence for each milestone, with the names of its node kind. */
#include "reports/explain/explain_internal.h"
#include "reports/story/story.h"
#include "scenarios/src/write/write.h"

#include <inttypes.h>

static const struct sim_node_kind *kind_of(const struct explain *e, uint32_t node)
{
    return node < e->plan->node_count ? e->plan->nodes[node].kind : NULL;
}

bool explain_is_named(const struct sim_fact *fact)
{
    return fact->values && fact->values[0];
}

static bool is_statistic(const struct sim_node_kind *kind, uint32_t fact)
{
    return fact < 64 && (kind->statistics >> fact & 1);
}

/* Facts at the first boot are initial values. A node's own sentence says more than its counters. */
static bool is_news(const struct explain *e, const struct explain_record *r)
{
    const struct sim_node_kind *kind = kind_of(e, r->record.node);
    if (!kind || r->record.detail >= kind->fact_count || is_statistic(kind, r->record.detail)) {
        return false;
    }
    if (r->trigger == EXPLAIN_NONE) {
        return true;
    }
    const struct explain_record *trigger = &e->records[r->trigger];
    return !(trigger->record.kind == SIM_REC_BOOT && r->record.time_ns == 0) &&
           (!trigger->narrated || explain_is_named(&kind->facts[r->record.detail]));
}

bool explain_is_milestone(const struct explain *e, const struct explain_record *r)
{
    switch (r->record.kind) {
    case SIM_REC_BOOT:
        return r->record.time_ns > 0;
    case SIM_REC_SYNCED:
        return r->record.detail != SIM_OK;
    case SIM_REC_FACT:
        return is_news(e, r);
    case SIM_REC_CRASH: /* That of a kill says nothing new. */
        return r->record.b > 0 || r->previous == EXPLAIN_NONE ||
               e->records[r->previous].record.kind != SIM_REC_FAULT ||
               e->records[r->previous].record.detail != SIM_FAULT_KILL;
    case SIM_REC_PAUSE:
    case SIM_REC_RESUME:
    case SIM_REC_LEAVE:
    case SIM_REC_SETTING:
    case SIM_REC_VIOLATION:
        return true;
    case SIM_REC_TELL:
        return r->record.size_bytes == 0; /* The next words are in the records after it. */
    case SIM_REC_FAULT:
        return r->record.detail == SIM_FAULT_HEAL
                   ? e->had_fault
                   : r->record.detail != SIM_FAULT_ADMIN_SET && !event_is_told_by_host(&r->record);
    case SIM_REC_RETURN: /* Of a node that asked another group. */
        return kind_of(e, r->record.node) != NULL;
    default:
        return false;
    }
}

void explain_watch(struct explain *e, struct sim_world *const *world)
{
    e->world = world;
}

void explain_note_fault(const struct explain *e, struct explain_record *r)
{
    if (e->world && r->record.kind == SIM_REC_FAULT && r->record.a != UINT64_MAX) {
        r->fault_words = strdup(story_tell_fault(*e->world, &r->record).words);
    }
}

/* An aside begins or ends here. */
static void mark(struct explain_line *line)
{
    if (line->mark_count < sizeof line->marks) {
        line->marks[line->mark_count++] = (uint8_t)strlen(line->words);
    }
}

/* Facts changed by one event share a sentence: is this one in the sentence of an earlier one? */
static bool is_told(const struct explain *e, size_t at)
{
    const size_t trigger = e->records[at].trigger;
    for (size_t i = e->records[at].previous; i != trigger && i != EXPLAIN_NONE;
         i = e->records[i].previous) {
        if (e->records[i].told) {
            return true;
        }
    }
    return false;
}

bool explain_starts_line(const struct explain *e, size_t at)
{
    const struct explain_record *r = &e->records[at];
    return r->record.kind == SIM_REC_FACT ? e->records[at].told && !is_told(e, at)
                                          : r->kept && explain_is_milestone(e, r);
}

/* The senders of the messages that caused it together, each once. */
static void say_gathered(const struct explain *e, size_t fact, struct explain_line *line)
{
    const size_t trigger = e->records[fact].trigger;
    uint64_t seen[(SIM_NODES_MAX + 63) / 64] = {0};
    const char *separator = "";
    for (size_t at = trigger; at != EXPLAIN_NONE; at = e->records[at].previous) {
        const struct sim_record *r = &e->records[at].record;
        if (r->kind == SIM_REC_FACT) {
            return;
        }
        const bool joins = at == trigger || explain_gathers(e, fact, at);
        if (joins && r->peer < SIM_NODES_MAX && !(seen[r->peer / 64] >> (r->peer % 64) & 1)) {
            seen[r->peer / 64] |= UINT64_C(1) << (r->peer % 64);
            SIM_APPEND(line->words, "%s%s", separator, event_node_name(e->plan, r->peer));
            separator = ", ";
        }
    }
}

static void say_trigger(const struct explain *e, size_t at, struct explain_line *line)
{
    const struct explain_record *r = &e->records[at];
    if (r->trigger == EXPLAIN_NONE) {
        return;
    }
    const struct sim_record *t = &e->records[r->trigger].record;
    const struct event_text what = event_what(e->plan, t);
    mark(line);
    if (t->kind == SIM_REC_DELIVER) {
        SIM_APPEND(line->words, ", on %s from ", what.text);
        if (explain_is_named(&kind_of(e, r->record.node)->facts[r->record.detail])) {
            say_gathered(e, at, line);
        } else {
            SIM_APPEND(line->words, "%s", event_node_name(e->plan, t->peer));
        }
    } else if (t->kind == SIM_REC_TIMER) {
        SIM_APPEND(line->words, ", when %s%s timer fires", *what.text ? "the " : "a", what.text);
    } else if (t->kind == SIM_REC_SYNCED) {
        SIM_APPEND(line->words, ", after a %sdisk sync", t->detail == SIM_OK ? "" : "failed ");
    } else if (t->kind == SIM_REC_BOOT || t->kind == SIM_REC_FAULT) {
        SIM_APPEND(line->words, t->kind == SIM_REC_BOOT ? ", at startup" : ", as told");
    }
}

/* Describe all facts that one event changed. If one of them is a named fact, such as a role, it
 * gives the cause, which may be several messages. */
static void tell_facts(const struct explain *e, size_t at, struct event_parts parts,
                       struct explain_line *line)
{
    const uint32_t node = e->records[at].record.node;
    const size_t trigger = e->records[at].trigger;
    size_t told = at;
    for (size_t i = at; i < e->count; i++) {
        const struct explain_record *r = &e->records[i];
        if (r->record.node != node) {
            continue;
        }
        if (r->trigger != trigger) {
            break;
        }
        if (!e->records[i].told) {
            continue;
        }
        event_append(line->words, sizeof line->words, e->plan, &r->record, parts);
        parts.node = ","; /* Further facts continue the sentence. */
        told = explain_is_named(&kind_of(e, node)->facts[r->record.detail]) ? i : told;
        if (trigger == EXPLAIN_NONE || e->records[trigger].record.kind != SIM_REC_BOOT) {
            mark(line); /* "earlier": values in between are omitted. */
            SIM_APPEND(line->words, " (%s %s)", r->was == r->record.b ? "was" : "earlier",
                       event_fact_value(e->plan, &r->record, r->was).text);
            mark(line);
        }
    }
    say_trigger(e, told, line);
}

/* Do two nodes change the same facts in the same way, for the same reason? */
static bool have_same_facts(const struct explain *e, size_t a, size_t b)
{
    struct explain_line lines[2] = {{.words = ""}, {.words = ""}};
    tell_facts(e, a, (struct event_parts){.node = ""}, &lines[0]);
    tell_facts(e, b, (struct event_parts){.node = ""}, &lines[1]);
    return strcmp(lines[0].words, lines[1].words) == 0;
}

/* A fault that concerns several nodes is one line, and so are equal events of several nodes. */
/* A setting that is a duration gets its unit. */
static void tell_event(const struct explain *e, const struct sim_record *r,
                       struct event_parts parts, struct explain_line *line)
{
    const struct sim_node_kind *kind = kind_of(e, r->node);
    char value[100] = "";
    if (r->kind == SIM_REC_SETTING && kind && r->detail < kind->setting_count &&
        (kind->settings[r->detail].type == SIM_SETTING_DURATION ||
         kind->settings[r->detail].type == SIM_SETTING_DURATION_RANGE)) {
        const struct sim_value set = {.low = (int64_t)r->a, .high = (int64_t)r->b};
        scenario_write_setting(e->plan, &kind->settings[r->detail], set, value, sizeof value);
        parts.value = value;
    }
    event_append(line->words, sizeof line->words, e->plan, r, parts);
}

bool explain_join(const struct explain *e, size_t before, size_t at, struct explain_line *line)
{
    const struct sim_record *a = &e->records[before].record;
    const struct sim_record *b = &e->records[at].record;
    const bool same =
        a->time_ns == b->time_ns && a->kind == b->kind &&
        (a->kind == SIM_REC_FACT ? have_same_facts(e, before, at)
                                 : a->kind == SIM_REC_FAULT && a->a == b->a && a->b == b->b);
    if (!same || e->records[at].fault_words) {
        return same;
    }
    if (!event_add_node(&line->nodes, e->plan, b->node)) {
        return false;
    }
    const struct event_parts parts = {.node = line->nodes.text, .plural = true};
    line->words[0] = '\0';
    line->mark_count = 0;
    if (b->kind == SIM_REC_FACT) {
        tell_facts(e, at, parts, line);
    } else {
        tell_event(e, b, parts, line);
    }
    return true;
}

/* The kind's own sentence, else its fields: "order 7, amount 20". Two words are in each of the
 * records from `at` on. */
static void tell_tell(const struct explain *e, size_t at, struct explain_line *line)
{
    const struct sim_record *first = &e->records[at].record;
    const struct sim_node_kind *kind = kind_of(e, first->node);
    const struct sim_tell_info *info = &kind->tells[first->detail];
    char fields[sizeof line->words] = "";
    uint64_t words[SIM_DESCRIBED_WORDS] = {0};
    for (size_t i = 0; info->fields && info->fields[i] && at + i / 2 < e->count; i++) {
        const struct sim_record *r = &e->records[at + i / 2].record;
        const uint64_t word = i % 2 ? r->b : r->a;
        SIM_APPEND(fields, "%s%s %" PRIu64, i ? ", " : "", info->fields[i], word);
        if (i < SIM_DESCRIBED_WORDS) {
            words[i] = word;
        }
    }
    char sentence[sizeof line->words] = "";
    if (kind->describe_tell) {
        kind->describe_tell(first->detail, words, sentence, sizeof sentence);
    }
    if (*sentence) {
        SIM_APPEND(line->words, "%s %s", line->nodes.text, sentence);
    } else {
        event_append(line->words, sizeof line->words, e->plan, first,
                     (struct event_parts){.value = fields});
    }
}

/* The operation is in the record of the call's beginning. */
static void tell_answer(const struct explain *e, size_t at, struct explain_line *line)
{
    const struct sim_record *r = &e->records[at].record;
    size_t asked = e->records[at].previous;
    while (asked != EXPLAIN_NONE && (e->records[asked].record.kind != SIM_REC_INVOKE ||
                                     e->records[asked].record.a != r->a)) {
        asked = e->records[asked].previous;
    }
    const struct sim_node_kind *kind = kind_of(e, r->peer);
    const struct sim_operation_type *type =
        kind && asked != EXPLAIN_NONE ? sim_operation_type(kind, e->records[asked].record.detail)
                                      : NULL;
    char result[24] = "";
    if (type && type->result && !type->list) {
        SIM_APPEND(result, "%" PRIu64, r->b);
    }
    event_append(line->words, sizeof line->words, e->plan, r,
                 (struct event_parts){.what = type ? type->name : "a request", .value = result});
}

void explain_tell(const struct explain *e, size_t at, struct explain_line *line)
{
    const struct sim_record *r = &e->records[at].record;
    *line = (struct explain_line){.time_ns = r->time_ns, .event = r->sequence, .node = r->node};
    (void)event_add_node(&line->nodes, e->plan, r->node);
    if (e->records[at].fault_words) {
        SIM_APPEND(line->words, "%s", e->records[at].fault_words);
    } else if (r->kind == SIM_REC_FACT) {
        tell_facts(e, at, (struct event_parts){0}, line);
    } else if (r->kind == SIM_REC_RETURN) {
        tell_answer(e, at, line);
    } else if (r->kind == SIM_REC_TELL) {
        tell_tell(e, at, line);
    } else {
        tell_event(e, r, (struct event_parts){0}, line);
    }
}
