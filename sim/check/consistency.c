/* The consistency models of sim/consistency/models.h, applied to the history of a group's clients.
 * They need the whole history, so they run once, at the end of the run.
 *
 * They use the heap and release it before the verdict, so that neither the world's arena nor its
 * snapshots get larger. Chance to break: every operation that returned what it saw. */
#include "sim/check/ghost.h"
#include "sim/consistency/rows.h"

#include <stdlib.h>

/* Beyond these limits a verdict is unknown. The steps run out before the memory does, so that the
 * verdict does not depend on how many bytes a step takes on a machine. */
static const struct sim_budget budget = {.steps = 10000000, .memory_bytes = (size_t)256 << 20};

/* The operations sent to a group. */
struct asked {
    const struct sim_checks *checks;
    struct sim_history_row *rows;
    uint32_t *sessions; /* Those of nodes, in the order of their first row. */
    uint32_t session_count;
};

static const char *client_name(const void *context, uint32_t client)
{
    const struct asked *asked = context;
    const uint32_t nodes = asked->checks->world->node_count;
    return sim_check_client_name(asked->checks,
                                 client < nodes ? client : asked->sessions[client - nodes]);
}

/* The checkers want small numbers: clients keep theirs, sessions of nodes come after all nodes. */
static uint32_t small_number(struct asked *asked, uint32_t client)
{
    const uint32_t nodes = asked->checks->world->node_count;
    if (sim_session_number(client) == 0) {
        return client;
    }
    uint32_t i = 0;
    while (i < asked->session_count && asked->sessions[i] != client) {
        i++;
    }
    asked->sessions[i] = client;
    asked->session_count += i == asked->session_count;
    return nodes + i;
}

/* The violation becomes visible with the last operation of its witness. */
static void violate(struct sim_checks *checks, uint32_t check, const struct sim_rows *rows,
                    const struct sim_rows_result *result)
{
    const struct sim_history_row *last = NULL;
    for (uint32_t i = 0; i < result->witness_count; i++) {
        const struct sim_history_row *row = &rows->rows[result->witness[i]];
        last = !last || row->return_event > last->return_event ? row : last;
    }
    if (last && last->return_event > 0) {
        sim_check_violate_at(checks, check, last->server, last->return_ns, last->return_event, "%s",
                             result->detail);
    } else {
        sim_check_violate(checks, check, SIM_NOBODY, "%s", result->detail);
    }
}

/* Reads test a model only if something may have been written. */
static bool has_write(const struct sim_rows *rows)
{
    bool found = false;
    struct sim_part part;
    for (const struct sim_history_row *r = rows->rows; !found && r < rows->rows + rows->count;
         r++) {
        for (uint32_t i = 0; sim_operation_part(&r->operation, i, &part); i++) {
            found |= r->outcome != SIM_OUTCOME_FAIL && !sim_function_reads(part.function);
        }
    }
    return found;
}

static void judge(struct sim_checks *checks, uint32_t check, const struct sim_rows *rows)
{
    struct sim_check_state *state = &checks->states[check];
    struct sim_rows_result result;
    if (check == SIM_CHECK_MESSAGE_LOG) {
        sim_check_log_rows(rows, &budget, &result);
    } else {
        sim_check_rows(sim_model_find(sim_check_infos[check].name), rows, &budget, &result);
    }
    state->exercised += result.verdict != SIM_HOLDS || has_write(rows) ? result.exercised : 0;
    if (result.verdict == SIM_VIOLATED) {
        violate(checks, check, rows, &result);
    } else if (result.verdict == SIM_UNKNOWN) {
        sim_check_judge(checks, check, SIM_UNKNOWN, result.detail);
    }
    sim_rows_result_release(&result);
}

/* Each group is a store of its own. */
static size_t rows_of_group(struct asked *asked)
{
    const struct sim_world *world = asked->checks->world;
    size_t count = 0;
    for (size_t i = 0; i < world->history_count; i++) {
        if (world->history[i].group == asked->checks->number) {
            asked->rows[count] = world->history[i];
            asked->rows[count].operation.client =
                small_number(asked, world->history[i].operation.client);
            count++;
        }
    }
    return count;
}

void sim_check_consistency(struct sim_checks *checks)
{
    const struct sim_world *world = checks->world;
    bool any = sim_check_watched(checks, SIM_CHECK_MESSAGE_LOG);
    for (size_t m = 0; m < sim_model_count; m++) {
        any = any || sim_check_watched(checks, sim_models[m].number);
    }
    if (!any || world->history_count == 0) {
        return;
    }
    struct asked asked = {.checks = checks,
                          .rows = calloc(world->history_count, sizeof *asked.rows),
                          .sessions = calloc(world->history_count, sizeof *asked.sessions)};
    const bool memory = asked.rows && asked.sessions;
    const struct sim_rows given = {.rows = asked.rows,
                                   .count = memory ? rows_of_group(&asked) : 0,
                                   .name = client_name,
                                   .context = &asked};
    for (size_t m = 0; m <= sim_model_count; m++) {
        const uint32_t check = m < sim_model_count ? sim_models[m].number : SIM_CHECK_MESSAGE_LOG;
        if (memory && sim_check_watched(checks, check)) {
            judge(checks, check, &given);
        } else if (!memory) {
            sim_check_judge(checks, check, SIM_UNKNOWN, "not enough memory to check the history");
        }
    }
    free(asked.rows);
    free(asked.sessions);
}
