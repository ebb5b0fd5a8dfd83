/* Message storms: nodes that keep each other busy without making progress.
 *
 * Correct protocols send messages in proportion to their work. A loop of requests and rejections,
 * or an answer that makes a sender repeat its whole window, sends them without end.
 *
 * The check counts messages between the servers of a group, without keep-alives (enum
 * sim_keep_alive), which depend on time and not on work. Work is: operations with their retries,
 * commands, changed settings, boots and ends of pauses; elections won; and timeouts that change a
 * fact of the node, because a failed election has begun with one. A term raised by a message is not
 * work, else a loop of rejected candidacies would justify itself. The limit is far from both sides:
 * under any faults our Raft sends 1 to 1.6 messages for each unit of work and node, and storms send
 * hundreds. */
#include "sim/check/ghost.h"
#include "sim/plan/measures.h"
#include "sim/plan/messages.h"

#include <inttypes.h>
#include <stdio.h>

#define MESSAGES_MAX 50 /* For each unit of work and node. */

struct sender { /* The node and message kind with the most messages. */
    uint32_t node;
    uint32_t kind;
    uint32_t messages;
};

static struct sender worst_sender(const struct sim_world *world, const struct sim_plan_group *group,
                                  uint32_t without)
{
    struct sender worst = {.node = SIM_NOBODY};
    for (uint32_t i = 0; i < group->node_count; i++) {
        const struct sim_env *env = &world->nodes[group->first_node + i];
        for (uint32_t kind = 0; kind < SIM_TALLIES; kind++) {
            if (env->id != without && env->messages[kind] > worst.messages) {
                worst = (struct sender){env->id, kind, env->messages[kind]};
            }
        }
    }
    return worst;
}

static const char *name_of(const struct sim_world *world, const struct sender *sender)
{
    const char *name = sim_message_name(world->plan, world->nodes[sender->node].kind, sender->kind);
    return name ? name : "messages";
}

static void violate(struct sim_checks *checks, const struct sim_plan_group *group, uint64_t work)
{
    const struct sim_world *world = checks->world;
    const struct sender first = worst_sender(world, group, SIM_NOBODY);
    const struct sender second = worst_sender(world, group, first.node);
    char other[128] = "";
    if (second.messages > 0) {
        snprintf(other, sizeof other, " and %s %" PRIu32 " %s",
                 sim_check_node_name(checks, second.node), second.messages,
                 name_of(world, &second));
    }
    sim_check_violate(
        checks, SIM_CHECK_MESSAGE_STORM, first.node,
        "%s sent %" PRIu32 " %s%s in the first %s (keep-alives excluded), for only %" PRIu64
        " operations, commands, restarts and elections",
        sim_check_node_name(checks, first.node), first.messages, name_of(world, &first), other,
        sim_measure_text(world->now_ns, SIM_UNIT_NS, (char[32]){0}), work);
}

void sim_check_storm(struct sim_checks *checks)
{
    const struct sim_world *world = checks->world;
    const struct sim_plan_group *group = &world->plan->groups[checks->number];
    uint64_t work = 0;
    uint64_t messages = 0;
    if (!sim_check_watched(checks, SIM_CHECK_MESSAGE_STORM) ||
        world->nodes[group->first_node].kind->product) {
        return;
    }
    for (uint32_t i = 0; i < group->node_count; i++) {
        const struct sim_env *env = &world->nodes[group->first_node + i];
        work += env->work;
        for (uint32_t kind = 0; kind < SIM_TALLIES; kind++) {
            messages += env->messages[kind];
        }
    }
    if (messages > MESSAGES_MAX * work * group->node_count) {
        violate(checks, group, work);
    }
    checks->states[SIM_CHECK_MESSAGE_STORM].exercised += messages > 0;
}
