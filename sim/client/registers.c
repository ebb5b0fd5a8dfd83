/* The keys of registers. A write hides the earlier ones of its register, and so their loss. If a
 * check asks for it, clients therefore leave a register as it is and go on with a new key: whenever
 * a fault has begun or ended, and after a few acknowledged writes. That number grows, so that a
 * long run has few keys to read at its end.
 *
 * The keys that follow `key` are key + key_count, key + 2 key_count, and so on, as with lists. */
#include "sim/client/client_internal.h"

#define FIRST_WRITES 4

struct sim_register {
    uint64_t generation;
    uint64_t acked; /* Writes of this generation. */
    uint64_t turn;  /* When it began. */
};

/* A single key, a fixed one and a script all ask for the same registers throughout. */
static bool retires_keys(const struct sim_plan *plan, const struct sim_workload *own)
{
    bool wanted = sim_group_retires_keys(plan, own->target_group);
    for (uint32_t i = 0; i < plan->workload_count; i++) {
        const struct sim_workload *w = &plan->workloads[i];
        wanted &= w->target_group != own->target_group ||
                  (w->key_count == own->key_count && !w->fixed_keys && !w->scripted);
    }
    return wanted && own->key_count > 1;
}

void sim_registers_init(struct sim_world *world, const struct sim_workload *workload)
{
    struct sim_register **registers = &world->writes[workload->target_group].registers;
    if (!*registers && retires_keys(world->plan, workload)) {
        *registers = sim_world_alloc(world, workload->key_count * sizeof **registers);
    }
}

static void retire_if_due(struct sim_world *world, const struct sim_workload *workload,
                          uint64_t key)
{
    struct sim_register *r = &world->writes[workload->target_group].registers[key - 1];
    const uint64_t turn = world->fault_turns + world->phase;
    if (r->acked == 0 || (r->turn == turn && r->acked < FIRST_WRITES + r->generation) ||
        key + (r->generation + 1) * workload->key_count > SIM_TXN_KEY_MAX) {
        return;
    }
    *r = (struct sim_register){.generation = r->generation + 1, .turn = turn};
    for (uint32_t i = 0; i < world->plan->workload_count; i++) {
        if (world->plan->workloads[i].target_group == workload->target_group) {
            world->workloads[i].known[key - 1] = 0;
        }
    }
}

void sim_registers_choose(struct sim_world *world, const struct sim_client *client,
                          struct sim_operation *operation)
{
    const struct sim_workload *workload = sim_client_workload(world, client);
    const struct sim_register *registers = world->writes[workload->target_group].registers;
    struct sim_part part;
    for (uint32_t i = 0; registers && sim_operation_part(operation, i, &part); i++) {
        if (sim_function_object(part.function) != SIM_OBJECT_REGISTER) {
            continue;
        }
        retire_if_due(world, workload, part.key);
        uint64_t generation = registers[part.key - 1].generation;
        /* Every other read is of the register before, where a stale value can show. */
        generation -= part.function == SIM_READ && generation > 0 && operation->sequence % 2;
        const uint64_t step = generation * workload->key_count;
        operation->key += i == 0 ? step : 0;
        if (operation->function == SIM_TXN) {
            operation->expected += sim_txn_pack(i, 0, step);
        } else if (operation->function == SIM_CAS) {
            operation->expected = world->workloads[client->workload].known[part.key - 1];
        }
    }
}

bool sim_registers_note(struct sim_world *world, const struct sim_workload *workload,
                        const struct sim_part *part)
{
    struct sim_register *r = world->writes[workload->target_group].registers;
    if (!r) {
        return true;
    }
    r += (part->key - 1) % workload->key_count;
    const bool is_current = (part->key - 1) / workload->key_count == r->generation;
    r->acked += is_current && part->function != SIM_READ;
    return is_current;
}
