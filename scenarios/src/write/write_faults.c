/* Faults, the rules of the swarm, and the fates of single messages, written. */
#include "scenarios/src/load/load.h"
#include "scenarios/src/write/write_internal.h"
#include "sim/base/text.h"
#include "sim/plan/messages.h"

#include <stdio.h>

/* ---- When ---------------------------------------------------------------------------------- */

static void write_condition(struct write *w, cJSON *object, const struct sim_condition *when)
{
    const struct sim_selector *s = &when->nodes.selectors[0];
    const struct sim_node_kind *kind = when->kind;
    cJSON *condition = write_object(object, "when");
    if (when->nodes.count != 1 || s->kind != SIM_SELECT_ALL) {
        write_selection(w, condition, "nodes", &when->nodes);
    }
    if (!kind || when->fact >= kind->fact_count) {
        write_fail(w, "a condition on a fact without a name");
        return;
    }
    const struct sim_fact *fact = &kind->facts[when->fact];
    write_text(condition, "fact", fact->name);
    const char *key = when->at_least ? "at_least" : "is";
    if (when->wanted >= 0 && when->wanted < sim_name_count(fact->values)) {
        write_text(condition, key, fact->values[when->wanted]);
    } else {
        write_integer(condition, key, when->wanted);
    }
}

static void write_when(struct write *w, cJSON *object, const struct sim_fault *f)
{
    if (f->at_ns || f->spread_ns || !f->when.present) {
        write_range(object, "at", UNITS_DURATION, f->at_ns, f->at_ns + f->spread_ns);
    }
    if (f->when.present) {
        write_condition(w, object, &f->when);
    }
    if (!f->tie.present) {
        return;
    }
    write_text(object, f->tie.after ? "after" : "before", sim_call_names[f->tie.call]);
    if (f->tie.file[0]) {
        write_text(object, f->tie.call == SIM_CALL_SEND ? "to" : "file", f->tie.file);
    }
    if (f->tie.skip_spread) {
        char range[24] = "";
        SIM_APPEND(range, "%u..%u", f->tie.skip, f->tie.skip + f->tie.skip_spread);
        write_text(object, "skip", range);
    } else if (f->tie.skip) {
        write_count(object, "skip", f->tie.skip);
    }
}

static void write_repeats(cJSON *object, const struct sim_fault *f)
{
    if (f->for_ns) {
        write_quantity(object, "for", UNITS_DURATION, f->for_ns);
    }
    if (f->every_ns) {
        write_quantity(object, "every", UNITS_DURATION, f->every_ns);
    }
    if (f->times) {
        write_count(object, "times", f->times);
    }
}

/* ---- What ---------------------------------------------------------------------------------- */

static void write_partition(struct write *w, cJSON *object, const struct sim_fault *f)
{
    if (f->shape == SIM_CUT_ISOLATE) {
        write_selection(w, object, "isolate", &f->targets);
        return;
    }
    if (f->shape == SIM_CUT_BETWEEN && f->peers.count > 0) {
        write_sides(w, object, "partition", &f->targets, &f->peers);
        return;
    }
    const bool drawn = f->shape >= SIM_CUT_HALVES;
    if (drawn && f->amount) {
        write_fail(w, "a division with a number of its own");
    }
    cJSON *inner = write_object(object, "partition");
    write_text(inner, "shape", load_partition_shapes[f->shape]);
    if (!drawn || f->targets.count != 1 || f->targets.selectors[0].kind != SIM_SELECT_ALL) {
        write_selection(w, inner, "of", &f->targets);
    }
    if (f->peers.count > 0) {
        write_selection(w, inner, "from", &f->peers);
    }
}

static void write_link(struct write *w, cJSON *object, const struct sim_fault *f)
{
    const bool adversary = f->link.fields == 1u << SIM_LINK_ADVERSARY;
    cJSON *inner = write_object(object, adversary ? "adversary" : "link");
    write_ends(w, inner, &f->targets, &f->peers, f->one_way);
    write_link_knobs(w, inner, &f->link);
}

/* A setting or a command, which the kind of the targets gives a name. */
static void write_feature(struct write *w, cJSON *object, const struct sim_knob *k,
                          const struct sim_fault *f)
{
    const struct sim_node_kind *kind = write_kind_of(w, &f->targets);
    if (k->type == SIM_KNOB_SETTING && kind && f->index < kind->setting_count) {
        write_setting(w, write_object(object, k->name), &kind->settings[f->index], f->value);
    } else if (k->type == SIM_KNOB_COMMAND && kind && kind->commands) {
        write_text(object, k->name, kind->commands[f->index]);
    } else {
        write_fail(w, "a setting or a command without a name");
    }
}

static void write_argument(struct write *w, cJSON *object, const struct sim_knob *k,
                           const struct sim_fault *f)
{
    const struct sim_selection *nodes = (const void *)((const char *)f + k->offset);
    switch ((enum sim_knob_type)k->type) {
    case SIM_KNOB_NODES:
        if (nodes->count > 0 || (k->flags & SIM_KNOB_REQUIRED)) {
            write_selection(w, object, k->name, nodes);
        }
        break;
    case SIM_KNOB_ZONE:
        write_text(object, k->name, w->plan->zones[sim_knob_get(k, f)].name);
        break;
    case SIM_KNOB_ADMINISTRATOR:
        if (f->administrator == SIM_NOBODY) {
            write_fail(w, "a change without an administrator");
        } else {
            write_text(object, k->name, w->plan->administrators[f->administrator]);
        }
        break;
    case SIM_KNOB_COMMAND:
    case SIM_KNOB_SETTING:
        write_feature(w, object, k, f);
        break;
    case SIM_KNOB_TRUE:
        write_bool(object, k->name, true);
        break;
    default:
        write_knob(object, k, f);
        break;
    }
}

/* A kind without a form of its own. */
static void write_by_rows(struct write *w, cJSON *object, const struct sim_fault *f)
{
    const struct sim_knob *arguments = sim_fault_arguments(f->kind);
    const char *key = load_fault_key(f->kind);
    if (sim_fault_infos[f->kind].flags & SIM_FAULT_OF_NOTHING) {
        if (arguments->name) {
            write_knob(object, arguments, f);
        } else {
            write_bool(object, key, true);
        }
        return;
    }
    if (arguments->type == SIM_KNOB_END) {
        write_selection(w, object, key, &f->targets);
        return;
    }
    cJSON *inner = write_object(object, key);
    for (const struct sim_knob *k = arguments; k->type != SIM_KNOB_END; k = sim_knob_next(k)) {
        if (k->name) {
            write_argument(w, inner, k, f);
        } else if (k->type == SIM_KNOB_OBJECT && sim_knob_get(k - 1, f)) {
            write_knobs(inner, k->part, (const char *)f + k->offset,
                        (uint32_t)sim_knob_get(k - 1, f));
        }
    }
}

static void write_what(struct write *w, cJSON *object, const struct sim_fault *f)
{
    struct sim_fault scale;
    switch (f->kind) {
    case SIM_FAULT_PARTITION:
        write_partition(w, object, f);
        break;
    case SIM_FAULT_LINK:
        write_link(w, object, f);
        break;
    case SIM_FAULT_SCALE: /* A plan may ask for more nodes than there are. */
        scale = *f;
        const int64_t most = w->plan->groups[f->targets.selectors[0].index].node_count;
        scale.amount = f->amount < most ? f->amount : most;
        write_by_rows(w, object, &scale);
        break;
    default:
        write_by_rows(w, object, f);
        break;
    }
}

static bool names_nodes(const struct sim_fault *f, const char *key)
{
    return strcmp(key, "of") == 0 || strcmp(key, "by") == 0 || strcmp(key, "from") == 0 ||
           strcmp(key, "between") == 0 || (strcmp(key, "to") == 0 && f->kind != SIM_FAULT_MOVE);
}

void scenario_write_values(const struct sim_plan *plan, const struct sim_fault *fault, char *text,
                           size_t size_bytes)
{
    struct write w = {.plan = plan};
    size_t length = 0;
    cJSON *object = cJSON_CreateObject();
    text[0] = '\0';
    write_what(&w, object, fault);
    const cJSON *inner = object ? object->child : NULL;
    const cJSON *set = cJSON_GetObjectItem(inner, "set"); /* Of an administrator. */
    const cJSON *value = set ? set->child : cJSON_IsObject(inner) ? inner->child : NULL;
    for (; value && length < size_bytes; value = value->next) {
        char *json = names_nodes(fault, value->string) ? NULL : cJSON_PrintUnformatted(value);
        if (json) {
            const char *said = cJSON_IsString(value) ? value->valuestring : json;
            length += (size_t)snprintf(text + length, size_bytes - length, "%s%s %s",
                                       length ? ", " : "", value->string, said);
        }
        cJSON_free(json);
    }
    cJSON_Delete(object);
}

void write_faults(struct write *w, cJSON *root)
{
    const struct sim_plan *plan = w->plan;
    cJSON *names = plan->administrator_count ? write_array(root, "administrators") : NULL;
    for (uint32_t i = 0; i < plan->administrator_count; i++) {
        write_string(names, plan->administrators[i]);
    }
    cJSON *array = plan->fault_count ? write_array(root, "faults") : NULL;
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        cJSON *object = write_element(array);
        write_when(w, object, &plan->faults[i]);
        write_what(w, object, &plan->faults[i]);
        write_repeats(object, &plan->faults[i]);
    }
}

/* ---- The swarm ----------------------------------------------------------------------------- */

static void write_force(struct write *w, cJSON *object, const struct sim_swarm_rule *rule)
{
    const uint32_t amount = sim_swarm_infos[rule->family].amount;
    if (amount) {
        write_dist(object, "amount", units_of_knob(amount), &rule->amount);
    }
    if (rule->family == SIM_SWARM_COMMAND) {
        const struct sim_plan_group *group = &w->plan->groups[rule->group];
        const struct sim_node_kind *kind = w->plan->nodes[group->first_node].kind;
        if (kind->commands) {
            write_text(object, "command", kind->commands[rule->index]);
        }
    }
}

void write_swarm(struct write *w, cJSON *root)
{
    cJSON *array = w->plan->swarm_count ? write_array(root, "swarm") : NULL;
    for (uint32_t i = 0; i < w->plan->swarm_count; i++) {
        const struct sim_swarm_rule *rule = &w->plan->swarm[i];
        cJSON *object = write_element(array);
        write_text(object, "family", sim_swarm_family_name(rule->family));
        if (w->plan->group_count > 1) {
            write_text(object, "group", w->plan->groups[rule->group].name);
        }
        write_knobs(object, sim_swarm_table, rule, 0);
        write_force(w, object, rule);
    }
}

/* ---- Fates --------------------------------------------------------------------------------- */

static const char *message_name(const struct write *w, const struct sim_fate_override *fate)
{
    return sim_message_name(w->plan, w->plan->nodes[fate->from].kind, fate->message_kind);
}

void write_fates(struct write *w, cJSON *root)
{
    cJSON *array = w->plan->fate_count ? write_array(root, "fates") : NULL;
    for (uint32_t i = 0; i < w->plan->fate_count; i++) {
        static const char *const actions[] = {[SIM_ACT_DROP] = "drop",
                                              [SIM_ACT_DUPLICATE] = "duplicate",
                                              [SIM_ACT_CORRUPT] = "corrupt",
                                              [SIM_ACT_DELIVER] = "deliver"};
        const struct sim_fate_override *fate = &w->plan->fates[i];
        const char *message = message_name(w, fate);
        cJSON *object = write_element(array);
        write_text(object, "from", w->plan->nodes[fate->from].name);
        write_text(object, "to", w->plan->nodes[fate->to].name);
        if (message) {
            write_text(object, "message", message);
        } else if (fate->message_kind != SIM_NOBODY) {
            write_fail(w, "a fate of a message without a name");
        }
        write_count(object, "ordinal", fate->ordinal);
        if (fate->action == SIM_ACT_DELAY) {
            write_quantity(object, "delay", UNITS_DURATION, fate->delay_ns);
        } else {
            write_bool(object, actions[fate->action], true);
        }
    }
}
