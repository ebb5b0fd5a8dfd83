/* Faults drawn at random, family by family, and the fates of single messages. */
#include "scenarios/src/load/load.h"
#include "sim/plan/messages.h"

/* ---- The swarm --------------------------------------------------------------------------- */

static void set_standard(struct sim_swarm_rule *rule)
{
    const struct sim_swarm_info *family = &sim_swarm_infos[rule->family];
    sim_knobs_init(sim_swarm_table, rule);
    rule->strength_ppm = family->strength_ppm;
    if (family->amount) {
        rule->amount = (struct sim_dist){.kind = SIM_DIST_EXPONENTIAL, .a = family->amount_mean};
    }
}

static void load_force(struct load *l, const struct json_at *at, struct sim_swarm_rule *rule)
{
    const struct sim_swarm_info *family = &sim_swarm_infos[rule->family];
    const char *name = sim_swarm_family_name(rule->family);
    const struct json_at strength = json_member(at, "strength");
    const struct json_at amount = json_member(at, "amount");
    const struct json_at majority = json_member(at, "majority");
    if (strength.json && family->strength_ppm == 0) {
        load_error_key(l, &strength, "the family %s has no strength", name);
    } else if (strength.json && rule->strength_ppm == 0) {
        load_error(l, &strength, "must be more than 0%%; leave the family out instead");
    }
    if (amount.json && !family->amount) {
        load_error_key(l, &amount, "the family %s has no amount", name);
    } else if (amount.json) {
        load_distribution(l, &amount, units_of_knob(family->amount), &rule->amount);
    }
    if (majority.json && !family->may_hit_majority) {
        load_error_key(l, &majority, "\"majority\" is for the families crash, pause and isolate");
    }
}

static void load_swarm_command(struct load *l, const struct json_at *at,
                               struct sim_swarm_rule *rule)
{
    const struct json_at command = json_member(at, "command");
    const struct sim_node_kind *kind = NULL;
    const struct sim_selection nodes = {.count = 1, .selectors = {{SIM_SELECT_GROUP, rule->group}}};
    if (rule->family != SIM_SWARM_COMMAND && command.json) {
        load_error_key(l, &command, "\"command\" is for the family command");
    } else if (rule->family == SIM_SWARM_COMMAND && !command.json) {
        load_error(l, at, "\"command\" is missing: name the command to send");
    } else if (command.json) {
        load_feature(l, &command, &nodes, LOAD_COMMAND_NAME, &kind, &rule->index);
    }
}

static bool is_drawn_twice(const struct sim_plan *plan, const struct sim_swarm_rule *rule)
{
    for (uint32_t i = 0; i < plan->swarm_count; i++) {
        const struct sim_swarm_rule *other = &plan->swarm[i];
        if (other->family == rule->family && other->group == rule->group &&
            other->index == rule->index) {
            return true;
        }
    }
    return false;
}

static void load_family(struct load *l, const struct json_at *at, const struct json_at *name)
{
    static const char *names[SIM_SWARM_FAMILY_COUNT + 1];
    struct sim_plan *plan = l->plan;
    struct sim_swarm_rule rule = {0};
    for (uint32_t i = 0; i < SIM_SWARM_FAMILY_COUNT; i++) {
        names[i] = sim_swarm_family_name(i);
    }
    if (!load_choice(l, name, "family of faults", names, &rule.family)) {
        return;
    }
    set_standard(&rule);
    load_knobs(l, at, sim_swarm_table, &rule);
    const struct json_at every = json_member(at, "every");
    if (sim_dist_high(&rule.interval) == 0) {
        load_error(l, &every, "must be more than 0s, or the number of faults would be infinite");
    }
    const struct json_at group = json_member(at, "group");
    if (group.json) {
        load_group(l, &group, &rule.group);
    } else if (plan->group_count > 1) {
        load_error(l, at, "\"group\" is missing: there are %u groups of nodes",
                   (unsigned)plan->group_count);
    }
    load_force(l, at, &rule);
    load_swarm_command(l, at, &rule);
    if (is_drawn_twice(plan, &rule)) {
        load_error(l, name, "the family %s is already listed for this group",
                   sim_swarm_family_name(rule.family));
        return;
    }
    load_append(l, at, &plan->swarm, &plan->swarm_count, SIM_SWARM_RULES_MAX, &rule, sizeof rule);
}

/* One object: a family, or several with the same values. */
static void load_swarm_rule(struct load *l, const struct json_at *at)
{
    const struct json_at one = json_member(at, "family");
    const struct json_at many = json_member(at, "families");
    if (!load_object(l, at, LOAD_SWARM)) {
        return;
    }
    if (!one.json == !many.json) {
        load_error(l, at, "one of \"family\" and \"families\"");
        return;
    }
    if (one.json) {
        load_family(l, at, &one);
        return;
    }
    if (!load_array(l, &many, SIM_SWARM_FAMILY_COUNT)) {
        return;
    }
    if (!many.json->child) {
        load_expected(l, &many, "at least one family of faults");
    }
    JSON_EACH (name, &many) {
        load_family(l, at, &name);
    }
}

void load_swarm(struct load *l, const struct json_at *root)
{
    const struct json_at at = json_member(root, "swarm");
    if (cJSON_IsObject(at.json)) {
        load_swarm_rule(l, &at);
    } else {
        load_each(l, root, "swarm", SIM_SWARM_RULES_MAX, load_swarm_rule);
    }
}

/* ---- Fates ------------------------------------------------------------------------------- */

#define MESSAGES_MAX 1024 /* That one kind can send. */

/* A message that the sender can send to this receiver. */
static bool load_message(struct load *l, const struct json_at *at, struct sim_fate_override *fate)
{
    const struct json_at message = json_member(at, "message");
    fate->message_kind = SIM_NOBODY;
    if (!message.json) {
        return true;
    }
    const char *names[MESSAGES_MAX + 1] = {NULL};
    uint32_t numbers[MESSAGES_MAX];
    uint32_t count = 0;
    const struct sim_node_kind *kind = l->plan->nodes[fate->from].kind;
    const bool from_client = fate->from >= l->server_count;
    const bool to_client = fate->to >= l->server_count;
    if (!from_client && !kind) {
        return false; /* The kind's error was reported already. */
    }
    uint32_t number = from_client ? SIM_MESSAGE_REQUEST : to_client ? SIM_MESSAGE_RESPONSE : 0;
    number = sim_message_next(l->plan, kind, number - 1);
    for (; number != SIM_NOBODY && count < MESSAGES_MAX && (!from_client || count == 0);
         number = sim_message_next(l->plan, kind, number)) {
        names[count] = sim_message_name(l->plan, kind, number);
        numbers[count++] = number;
    }
    uint32_t choice = 0;
    if (!load_choice(l, &message, "message", names, &choice)) {
        return false;
    }
    fate->message_kind = numbers[choice];
    return true;
}

static bool load_fate_action(struct load *l, const struct json_at *at,
                             struct sim_fate_override *fate)
{
    static const struct {
        const char *key;
        enum sim_fate_action action;
    } actions[] = {
        {"drop", SIM_ACT_DROP},           {"delay", SIM_ACT_DELAY},
        {"duplicate", SIM_ACT_DUPLICATE}, {"corrupt", SIM_ACT_CORRUPT},
        {"deliver", SIM_ACT_DELIVER},
    };
    uint32_t found = 0;
    bool good = true;
    for (size_t i = 0; i < sizeof actions / sizeof actions[0]; i++) {
        const struct json_at member = json_member(at, actions[i].key);
        if (!member.json) {
            continue;
        }
        found++;
        fate->action = actions[i].action;
        if (fate->action == SIM_ACT_DELAY) {
            good = load_quantity(l, &member, UNITS_DURATION, &fate->delay_ns) && good;
        } else if (!cJSON_IsTrue(member.json)) {
            good = load_expected(l, &member, "true");
        }
    }
    if (found != 1) {
        load_error(l, at, "one of \"drop\", \"delay\", \"duplicate\", \"corrupt\" and \"deliver\"");
    }
    return good && found == 1;
}

static void load_fate(struct load *l, const struct json_at *at)
{
    struct sim_plan *plan = l->plan;
    struct sim_fate_override fate = {.ordinal = 1};
    struct json_at from;
    struct json_at to;
    struct json_at ordinal;
    if (!load_object(l, at, LOAD_FATE)) {
        return;
    }
    bool good = load_required(l, at, "from", &from) && load_node_name(l, &from, &fate.from);
    good = load_required(l, at, "to", &to) && load_node_name(l, &to, &fate.to) && good;
    good = load_required(l, at, "ordinal", &ordinal) &&
           load_count(l, &ordinal, 1, UINT32_MAX, &fate.ordinal) && good;
    good = load_fate_action(l, at, &fate) && good;
    if (!good || !load_message(l, at, &fate)) {
        return;
    }
    if (fate.from == fate.to) {
        load_error(l, &to, "the sender and the receiver must differ");
        return;
    }
    load_append(l, at, &plan->fates, &plan->fate_count, SIM_FATES_MAX, &fate, sizeof fate);
}

void load_fates(struct load *l, const struct json_at *root)
{
    load_each(l, root, "fates", SIM_FATES_MAX, load_fate);
}
