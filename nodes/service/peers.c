/* What a service or a test knows of the other nodes: their names, and how far they have come. */
#include "nodes/server/server.h"
#include "nodes/service/service_internal.h"

const struct service *peer_service(const struct container *c, uint32_t node)
{
    return service_of(sim_own_kind(sim_env_of(c->env, node)));
}

static bool is_test(const struct container *c, uint32_t node)
{
    return peer_service(c, node) && peer_service(c, node)->about.is_test;
}

static struct history history_of(const struct container *c, uint32_t node)
{
    struct sim_env *env = sim_env_of(c->env, node);
    const struct history *history =
        service_of(sim_own_kind(env)) ? sim_lasting(env, sizeof *history) : NULL;
    return history ? *history : (struct history){0};
}

/* ---- Names. Tests and nodes of other kinds are on all networks. ------------------------------ */

static const cJSON *first_network(const struct service *service)
{
    return service && service->networks ? service->networks->child : NULL;
}

static bool has_joined(const struct service *service, const cJSON *network)
{
    return !service->networks ||
           cJSON_GetObjectItemCaseSensitive(service->networks, network->string);
}

bool peer_is_reachable(const struct container *c, uint32_t node)
{
    const struct service *peer = peer_service(c, node);
    bool shares = !peer || !peer->networks || !c->service->networks || node == sim_self(c->env);
    for (const cJSON *network = first_network(peer); network; network = network->next) {
        shares |= has_joined(c->service, network);
    }
    return shares;
}

static void print_host(FILE *out, const struct container *c, uint32_t node)
{
    const struct service *peer = peer_service(c, node);
    const struct sim_env *env = sim_env_of(c->env, node);
    char address[MACHINE_ADDRESS_BYTES];
    machine_address(node, address);
    (void)fprintf(out, "%s %s %s %s", address, peer && peer->hostname ? peer->hostname : "",
                  sim_node_name(env, node), sim_group_size(env) > 1 ? sim_group_name(env) : "");
    for (const cJSON *network = first_network(peer); network; network = network->next) {
        for (const cJSON *alias = network->child; alias && has_joined(c->service, network);
             alias = alias->next) {
            (void)fprintf(out, " %s", alias->valuestring);
        }
    }
    (void)fputc('\n', out);
}

char *peers_hosts(const struct container *c)
{
    char *text = NULL;
    size_t size_bytes;
    FILE *out = open_memstream(&text, &size_bytes);
    assert(out);
    for (uint32_t node = 0; node < sim_server_count(c->env); node++) {
        if (peer_is_reachable(c, node)) {
            print_host(out, c, node);
        }
    }
    (void)fclose(out);
    return text;
}

/* ---- Waiting ------------------------------------------------------------------------------- */

static bool is_ready(const struct container *c, uint32_t node)
{
    const struct sim_env *env = sim_env_of(c->env, node);
    if (!sim_state(env)) {
        return false;
    }
    if (peer_service(c, node)) {
        const struct service_node *peer = sim_state(env);
        return peer->state == STATE_READY ||
               (peer->state == STATE_EXITED && peer->c.history->has_completed &&
                !(peer->will_restart && peer->c.history->has_listened));
    }
    if (server_product_of(sim_own_kind(env))) {
        return ((const struct server *)sim_state(env))->started;
    }
    return machine_has_settled(env, SETTLED_NS);
}

static bool awaits(const struct container *c, uint32_t node)
{
    const struct sim_env *env = sim_env_of(c->env, node);
    const char *condition = cJSON_GetStringValue(
        cJSON_GetObjectItemCaseSensitive(c->service->depends_on, sim_group_name(env)));
    if (sim_is_absent(env) || is_test(c, node) || !(condition || c->service->about.is_test)) {
        return false;
    }
    if (!condition || strcmp(condition, "healthy") == 0) {
        return !is_ready(c, node);
    }
    if (strcmp(condition, "completed") == 0) {
        return !history_of(c, node).has_completed;
    }
    return peer_service(c, node) && !history_of(c, node).has_started;
}

uint32_t peers_awaited(const struct container *c)
{
    for (uint32_t node = 0; node < sim_server_count(c->env); node++) {
        if (awaits(c, node)) {
            return node;
        }
    }
    return SIM_NOBODY;
}

bool peers_have_finished(const struct container *c, enum test_phase phase)
{
    for (uint32_t node = 0; node < sim_server_count(c->env); node++) {
        const struct history history = history_of(c, node);
        if (is_test(c, node) && history.phase + history.has_finished_phase <= phase) {
            return false;
        }
    }
    return true;
}

bool peers_are_setting_up(const struct container *c)
{
    return !sim_has_had_faults(c->env) &&
           (!c->history->was_ready || !peers_have_finished(c, TEST_WAITING));
}
