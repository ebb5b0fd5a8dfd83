/* When a started service is ready: its healthcheck has passed, or it listens, or it has settled.
 *
 * Probes are timed as in Docker (moby, daemon/health.go). They stop at the first success after each
 * start, because Compose does nothing about a service that becomes unhealthy later. */
#include "nodes/service/service_internal.h"

#define PORT_PATIENCE_NS (60 * SIM_S) /* For a service with "ports" to listen on one. */

static uint64_t age_ns(const struct service_node *node)
{
    return sim_monotonic_ns(node->c.env) - node->started_ns;
}

static void look_later(struct service_node *node)
{
    const struct service_healthcheck *check = &node->c.service->healthcheck;
    const uint64_t interval_ns =
        age_ns(node) < check->start_period_ns ? check->start_interval_ns : check->interval_ns;
    sim_timer_set(node->c.env, TIMER_HEALTH, check->command ? interval_ns : LOOK_NS);
}

void health_begin(struct service_node *node)
{
    node->health = (struct health){.probe = SIM_NOBODY};
    look_later(node);
}

void health_on_port(struct service_node *node, int port)
{
    const struct service *service = node->c.service;
    node->health.listens |= port != 0;
    node->c.history->has_listened |= port != 0;
    for (uint32_t i = 0; i < service->port_count; i++) {
        node->health.serves_port |= service->ports[i].target == port;
    }
}

static bool has_settled(const struct service_node *node)
{
    const struct machine *machine = node->c.machine;
    const bool has_ports = node->c.service->port_count > 0;
    const bool serves = has_ports ? node->health.serves_port : node->health.listens;
    const bool will_listen = has_ports || node->c.history->has_listened;
    const bool rests = machine_is_idle(machine) && !machine_is_syncing(machine);
    return (rests && (serves || (!will_listen && age_ns(node) >= SETTLED_NS))) ||
           age_ns(node) >= PORT_PATIENCE_NS;
}

void health_on_timer(struct service_node *node)
{
    const struct service_healthcheck *check = &node->c.service->healthcheck;
    struct health *health = &node->health;
    if (health->probe != SIM_NOBODY) {
        health->timed_out = true;
        machine_kill(node->c.machine, health->probe);
    } else if (check->command) {
        health->probe = container_start(&node->c, check->command, NULL);
        health->probed_ns = age_ns(node);
        health->timed_out = false;
        health->last_line[0] = '\0';
        sim_timer_set(node->c.env, TIMER_HEALTH, check->timeout_ns);
    } else if (has_settled(node)) {
        service_set_state(node, STATE_READY);
    } else {
        look_later(node);
    }
}

static void probe_failed(struct service_node *node, const struct machine_notice *end)
{
    const struct service_healthcheck *check = &node->c.service->healthcheck;
    struct health *health = &node->health;
    health->failures += health->probed_ns >= check->start_period_ns;
    const bool is_hopeless =
        health->failures >= check->retries || age_ns(node) >= SERVICE_SET_UP_NS / 2;
    if (is_hopeless && peers_are_setting_up(&node->c)) {
        container_give_up(&node->c, "never became healthy: its healthcheck %s%s%s; %s%s",
                          health->timed_out ? "timed out" : end->text,
                          health->last_line[0] ? ": " : "", health->last_line,
                          node->last_line[0] ? "the service's last line: "
                                             : "the service printed nothing",
                          node->last_line);
        machine_note_last_lines(node->c.machine, node->program);
    }
    look_later(node);
}

void health_on_probe(struct service_node *node, const struct machine_notice *notice)
{
    struct health *health = &node->health;
    if ((notice->kind == MACHINE_OUTPUT || notice->kind == MACHINE_LOG) && notice->text[0]) {
        secrets_mask_into(health->last_line, sizeof health->last_line, notice->text);
        container_log(&node->c, "healthcheck", notice->text);
    } else if (notice->kind == MACHINE_ENDED) {
        if (node->state == STATE_STARTING && notice->status == 0) {
            service_set_state(node, STATE_READY);
        } else if (node->state == STATE_STARTING) {
            probe_failed(node, notice);
        }
        machine_release(node->c.machine, health->probe);
        health->probe = SIM_NOBODY;
    }
}
