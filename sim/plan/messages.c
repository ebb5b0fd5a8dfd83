#include "sim/plan/messages.h"

#include "sim/base/text.h"

/* The kind's own table of a protocol; NULL if it does not speak it. */
static const struct sim_protocol *spoken(const struct sim_node_kind *kind,
                                         const struct sim_protocol *protocol)
{
    for (uint32_t i = 0; kind && kind->protocols && kind->protocols[i]; i++) {
        if (strcmp(kind->protocols[i]->name, protocol->name) == 0) {
            return kind->protocols[i];
        }
    }
    return NULL;
}

/* Does a group before this one speak the protocol? */
static bool is_known(const struct sim_plan *plan, uint32_t group,
                     const struct sim_protocol *protocol)
{
    for (uint32_t g = 0; g < group; g++) {
        if (spoken(plan->nodes[plan->groups[g].first_node].kind, protocol)) {
            return true;
        }
    }
    return false;
}

/* Protocol `p` of a plan, counted over the kinds of its groups in their order; NULL beyond the
 * last. Two tables with the same name are the same protocol. */
static const struct sim_protocol *sim_plan_protocol(const struct sim_plan *plan, uint32_t p)
{
    for (uint32_t g = 0; g < plan->group_count; g++) {
        const struct sim_node_kind *kind = plan->nodes[plan->groups[g].first_node].kind;
        for (uint32_t i = 0; kind && kind->protocols && kind->protocols[i]; i++) {
            if (!is_known(plan, g, kind->protocols[i]) && p-- == 0) {
                return kind->protocols[i];
            }
        }
    }
    return NULL;
}

uint32_t sim_protocol_first(const struct sim_plan *plan, const struct sim_protocol *protocol)
{
    uint32_t p = 0;
    const struct sim_protocol *other = sim_plan_protocol(plan, p);
    while (other && strcmp(other->name, protocol->name) != 0) {
        other = sim_plan_protocol(plan, ++p);
    }
    assert(other); /* Else no kind in the plan lists the protocol. */
    return SIM_MESSAGE_SHARED * (p + 1);
}

const struct sim_protocol *sim_message_protocol(const struct sim_plan *plan,
                                                const struct sim_node_kind *kind, uint32_t number,
                                                uint32_t *index)
{
    if (number < SIM_MESSAGE_SHARED || number >= SIM_MESSAGE_REQUEST) {
        return NULL;
    }
    const struct sim_protocol *protocol = sim_plan_protocol(plan, number / SIM_MESSAGE_SHARED - 1);
    const struct sim_protocol *own = protocol ? spoken(kind, protocol) : NULL;
    if (own && index) {
        *index = number % SIM_MESSAGE_SHARED;
    }
    return own;
}

static const char *nth(const char *const *names, uint32_t n)
{
    return n < sim_name_count(names) ? names[n] : NULL;
}

const char *sim_message_name(const struct sim_plan *plan, const struct sim_node_kind *kind,
                             uint32_t number)
{
    uint32_t index = 0;
    if (number == SIM_MESSAGE_REQUEST || number == SIM_MESSAGE_RESPONSE) {
        return number == SIM_MESSAGE_REQUEST ? "request" : "response";
    }
    if (number < SIM_MESSAGE_SHARED) {
        return kind ? nth(kind->message_names, number) : NULL;
    }
    const struct sim_protocol *protocol = sim_message_protocol(plan, kind, number, &index);
    return protocol ? nth(protocol->messages, index) : NULL;
}

bool sim_message_is_reply(const struct sim_plan *plan, const struct sim_node_kind *kind,
                          uint32_t number)
{
    const char *name = kind && kind->replies ? sim_message_name(plan, kind, number) : NULL;
    return name && sim_name_index(kind->replies, name) >= 0;
}

uint32_t sim_message_next(const struct sim_plan *plan, const struct sim_node_kind *kind,
                          uint32_t number)
{
    for (number++; number < SIM_MESSAGE_REQUEST; number++) {
        if (sim_message_name(plan, kind, number)) {
            return number;
        }
        /* End of this table of names: continue with the next one. */
        number |= SIM_MESSAGE_SHARED - 1;
        if (!sim_plan_protocol(plan, number / SIM_MESSAGE_SHARED)) {
            return SIM_MESSAGE_REQUEST;
        }
    }
    return number <= SIM_MESSAGE_RESPONSE ? number : SIM_NOBODY;
}
