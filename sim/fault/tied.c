/* Faults that are tied to a call: they wait until a selected node makes it, and strike that node.
 *
 * A fault must not interrupt a node's code, so it strikes when the current step of the world ends.
 * Only a disk fault begins within the call, because it must affect that call. */
#include <inttypes.h>
#include <stdio.h>

#include "sim/fault/fault_internal.h"
#include "sim/world/program.h"

/* `*` matches any characters, and `?` one. */
static bool glob_matches(const char *pattern, const char *text)
{
    const char *star = NULL;
    const char *resume = text;
    while (*text) {
        if (*pattern == '*') {
            star = ++pattern;
            resume = text;
        } else if (*pattern == *text || *pattern == '?') {
            pattern++;
            text++;
        } else if (star) {
            pattern = star;
            text = ++resume;
        } else {
            return false;
        }
    }
    return pattern[strspn(pattern, "*")] == '\0';
}

/* A pattern matches the whole path, or its part after any slash. */
static bool path_matches(const char *pattern, const char *path)
{
    while (path && !glob_matches(pattern, path)) {
        path = strchr(path, '/');
        path = path ? path + 1 : NULL;
    }
    return path != NULL;
}

void sim_tied_wait(struct sim_world *world, uint32_t fault)
{
    struct sim_fault_run *run = &world->fault_runs[fault];
    run->tie = SIM_TIE_WAITS;
    run->skipped = 0;
    world->awaited_calls++;
}

bool sim_awaits_calls(const struct sim_env *env)
{
    return env->world->awaited_calls > 0;
}

static bool is_awaited(const struct sim_env *env, const struct sim_fault *f,
                       enum sim_tied_call kind, bool after, const char *path)
{
    return f->tie.call == kind && f->tie.after == after &&
           (!f->tie.file[0] || path_matches(f->tie.file, path)) &&
           sim_selection_covers(env->world, &f->targets, env->id);
}

static void strike(struct sim_world *world, uint32_t fault)
{
    world->fault_runs[fault].tie = SIM_TIE_IDLE;
    sim_fault_begin(world, fault);
}

bool sim_at_call(struct sim_env *env, enum sim_tied_call kind, bool after, const char *path)
{
    struct sim_world *world = env->world;
    bool due = false;
    for (uint32_t i = 0; world->awaited_calls > 0 && i < world->fault_count; i++) {
        struct sim_fault_run *run = &world->fault_runs[i];
        const struct sim_fault *f = &world->faults[i];
        if (run->tie != SIM_TIE_WAITS || !is_awaited(env, f, kind, after, path) ||
            run->skipped++ < f->tie.skip) {
            continue;
        }
        const char *slash = path ? strrchr(path, '/') : NULL;
        (void)snprintf(run->file, sizeof run->file, "%s", slash ? slash + 1 : path ? path : "");
        run->caller = env->id;
        run->tie = SIM_TIE_DUE;
        world->awaited_calls--;
        if (f->kind == SIM_FAULT_DISK) {
            strike(world, i);
        } else {
            due = true;
        }
    }
    /* One step may bring the node several events. The others must wait for the fault. */
    if (due && !env->paused && env->cpu_busy_until_ns <= world->now_ns && !env->cpu_scheduled) {
        env->cpu_busy_until_ns = world->now_ns + 1;
    }
    world->faults_due |= due;
    return due;
}

/* It must not be inlined: some functions that write to a disk inline all that they call, and gcc's
 * link-time optimisation does not finish if that includes the faults. */
SIM_RARE void sim_faults_model_call(struct sim_env *env, enum sim_tied_call kind, bool after,
                                    uint32_t file)
{
    char number[16];
    if (!env->kind->stopped) { /* Else it reports the calls of its program itself. */
        (void)snprintf(number, sizeof number, "%" PRIu32, file);
        (void)sim_at_call(env, kind, after, file == SIM_NOBODY ? NULL : number);
    }
}

void sim_faults_strike(struct sim_world *world)
{
    while (world->faults_due) { /* A restart may make another fault due. */
        world->faults_due = false;
        for (uint32_t i = 0; i < world->fault_count && !world->ended; i++) {
            if (world->fault_runs[i].tie == SIM_TIE_DUE && !sim_schedule_of(world)->settled) {
                strike(world, i);
            }
        }
    }
}
