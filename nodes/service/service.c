/* The life of a service. The node stays up while its restart policy starts the program again.
 *
 *     waiting -> starting -> ready -> stopping -> exited
 *                   ^_______________________________|      */
#include "nodes/service/service_internal.h"
#include "sim/base/sort.h"

/* Docker's delay before a restart doubles, until a run lasts (moby, restartmanager.go). */
#define BACK_OFF_NS_MIN (100 * SIM_MS)
#define BACK_OFF_NS_MAX (60 * SIM_S)
#define LASTING_RUN_NS (10 * SIM_S)
#define SET_UP_RESTARTS_MAX 10
#define DYING_NS (10 * SIM_MS) /* An exit this soon after a panic is judged in its place. */
#define ABORT 6                /* SIGABRT */

void service_set_state(struct service_node *node, enum service_state state)
{
    node->state = state;
    node->c.history->was_ready |= state == STATE_READY;
    sim_timer_cancel(node->c.env, TIMER_HEALTH);
    sim_publish(node->c.env, 0, state);
}

/* ---- Starting ------------------------------------------------------------------------------- */

static void start(struct service_node *node)
{
    struct container *c = &node->c;
    if (!c->history->has_started && peers_awaited(c) != SIM_NOBODY) {
        sim_timer_set(c->env, TIMER_LOOK, LOOK_NS);
        return;
    }
    c->history->has_started = true;
    c->history->has_completed = false;
    container_mount_volumes(c);
    node->program = container_start(c, c->service->versions[c->history->is_upgraded].command, NULL);
    node->started_ns = sim_monotonic_ns(c->env);
    node->last_line[0] = '\0';
    node->watch = (struct log_watch){0};
    node->disk_failed = false;
    node->allowed_ns = 0;
    service_set_state(node, STATE_STARTING);
    health_begin(node);
}

static void boot(struct service_node *node, struct sim_env *env)
{
    if (!container_boot(&node->c, env)) {
        return;
    }
    const struct history *history = node->c.history;
    node->program = node->health.probe = SIM_NOBODY;
    memset(node->operations, 0xff, sizeof node->operations);
    if (history->has_completed && !history->has_listened &&
        node->c.service->restart != RESTART_ALWAYS) {
        service_set_state(node, STATE_EXITED); /* A job, such as a migration, runs once. */
    } else {
        start(node);
    }
}

/* ---- Ending --------------------------------------------------------------------------------- */

static void release(struct service_node *node, uint32_t *program)
{
    if (*program != SIM_NOBODY) {
        machine_release(node->c.machine, *program);
        *program = SIM_NOBODY;
    }
}

/* A container's other processes end with its first. */
static void release_all(struct service_node *node)
{
    release(node, &node->program);
    release(node, &node->health.probe);
    for (uint32_t i = 0; i < SERVICE_LIST_MAX; i++) {
        release(node, &node->operations[i]);
    }
}

static bool policy_covers(const struct service_node *node, int status)
{
    const struct service *service = node->c.service;
    return service->restart == RESTART_ALWAYS ||
           (service->restart == RESTART_ON_FAILURE && status != 0 &&
            (service->restarts_max == 0 || node->restarts < service->restarts_max));
}

static uint64_t back_off_ns(struct service_node *node)
{
    const bool lasted = sim_monotonic_ns(node->c.env) - node->started_ns >= LASTING_RUN_NS;
    node->back_off_ns = lasted || node->restarts == 0
                            ? BACK_OFF_NS_MIN
                            : sim_min(2 * node->back_off_ns, BACK_OFF_NS_MAX);
    node->restarts++;
    return node->back_off_ns;
}

static bool cannot_start(const struct service_node *node, const struct machine_notice *end)
{
    if (status_is_not_found(end->status) && node->state == STATE_STARTING &&
        node->c.history->is_upgraded) {
        return true;
    }
    return peers_are_setting_up(&node->c) &&
           (end->status != 0 || machine_is_alive(node->c.machine, node->program)) &&
           (!node->will_restart || node->restarts >= SET_UP_RESTARTS_MAX);
}

static bool is_excused(const struct service_node *node)
{
    return node->state == STATE_STOPPING || node->disk_failed;
}

/* During the set-up, many services fail and restart until those that they need are up. */
static bool has_crashed(const struct service_node *node, int status)
{
    const bool is_allowed = sim_monotonic_ns(node->c.env) < node->allowed_ns;
    const bool has_panicked =
        node->watch.panic[0] || (status != 0 && node->watch.readers[1].may_be_dying);
    const bool has_failed = machine_signal_of(status) == ABORT ||
                            (status != 0 && !node->will_restart) ||
                            (has_panicked && !peers_are_setting_up(&node->c));
    return machine_is_trap(status) || (has_failed && !is_excused(node) && !is_allowed);
}

/* The service has lost a thread or a worker, and lives on. */
static void judge_panic(struct service_node *node)
{
    node->disk_failed |= machine_disk_failed(node->c.machine);
    if (is_excused(node) || !sim_is_checked(node->c.env, "crash_free")) {
        node->watch.panic[0] = '\0';
    } else if (peers_are_setting_up(&node->c)) {
        sim_timer_set(node->c.env, TIMER_PANIC, DYING_NS);
    } else {
        sim_fail(node->c.env, "the service has an uncaught error: %s", node->watch.panic);
    }
}

static void judge_exit(struct service_node *node, const struct machine_notice *end)
{
    struct container *c = &node->c;
    const char *line = node->state == STATE_STOPPING ? ""
                       : node->watch.panic[0]        ? node->watch.panic
                                                     : node->last_line;
    const char *lacked = machine_lacked(c->machine);
    char how[SIM_DETAIL_MAX] = "";
    SIM_APPEND(how, "%s%s%s", end->text, *line ? ": " : "", line);
    container_narrate(c, "the service %s", how);
    if (!machine_is_trap(end->status) && cannot_start(node, end)) {
        machine_note_last_lines(c->machine, node->program);
        container_give_up(c, "does not start%s: it %s%s%s",
                          node->restarts ? ", even after restarts" : "", how,
                          *lacked ? "; it " : "", lacked);
    } else if (has_crashed(node, end->status)) {
        machine_note_last_lines(c->machine, node->program);
        sim_fail(c->env, "the service %s", how);
    }
}

static void ended(struct service_node *node, const struct machine_notice *end)
{
    struct container *c = &node->c;
    const bool was_asked = node->state == STATE_STOPPING;
    node->disk_failed |= machine_disk_failed(c->machine);
    node->will_restart = was_asked ? node->will_restart : policy_covers(node, end->status);
    c->history->has_completed = end->status == 0 && !was_asked;
    judge_exit(node, end);
    release_all(node);
    service_set_state(node, STATE_EXITED);
    sim_timer_cancel(c->env, TIMER_LIMIT);
    sim_timer_cancel(c->env, TIMER_PANIC);
    if (node->will_restart) {
        sim_timer_set(c->env, TIMER_LOOK, was_asked ? BACK_OFF_NS_MIN : back_off_ns(node));
    } else if (!c->history->has_completed) {
        c->is_over = true;
        sim_exit(c->env);
    }
}

/* ---- Commands ------------------------------------------------------------------------------- */

static void stop(struct service_node *node, bool upgrades)
{
    struct container *c = &node->c;
    c->history->is_upgraded |= upgrades;
    node->will_restart = upgrades;
    service_set_state(node, STATE_STOPPING);
    machine_signal(c->machine, node->program, c->service->stop_signal);
    sim_timer_set(c->env, TIMER_LIMIT, c->service->stop_grace_ns);
    c->must_run = true;
}

static bool obey(struct service_node *node, const struct sim_event *event)
{
    struct container *c = &node->c;
    const bool upgrades = event->command == SERVICE_UPGRADE;
    if (event->command >= SERVICE_FIRST_OPERATION) {
        sim_note_goal(c->env, event->command - SERVICE_FIRST_OPERATION, SIM_GOAL_TRIED);
    }
    if ((node->state != STATE_STARTING && node->state != STATE_READY) ||
        (upgrades && (!c->service->versions[1].command || c->history->is_upgraded))) {
        return false;
    }
    if (event->command < SERVICE_FIRST_OPERATION) {
        stop(node, upgrades);
        return true;
    }
    const uint32_t i = event->command - SERVICE_FIRST_OPERATION;
    if (node->operations[i] != SIM_NOBODY) {
        return false;
    }
    char peer[2 * SIM_NAME_MAX] = "FALLACY_PEER=";
    SIM_APPEND(peer, "%s", event->from == SIM_NOBODY ? "" : sim_node_name(c->env, event->from));
    node->operations[i] = container_start(c, c->service->operations[i], peer);
    return true;
}

/* ---- Events --------------------------------------------------------------------------------- */

/* An operation may fail, since it runs under faults. */
static void on_operation(struct service_node *node, uint32_t i, const struct machine_notice *notice)
{
    const char *name = node->c.service->command_names[SERVICE_FIRST_OPERATION + i];
    if (notice->kind == MACHINE_OUTPUT || notice->kind == MACHINE_LOG) {
        container_log(&node->c, name, notice->text);
    } else if (notice->kind == MACHINE_ENDED && status_is_not_found(notice->status)) {
        container_give_up(&node->c, "cannot run the command of its operation %s", name);
        machine_note_last_lines(node->c.machine, notice->program);
    } else if (notice->kind == MACHINE_ENDED) {
        container_narrate(&node->c, "the operation %s %s", name, notice->text);
        sim_note_goal(node->c.env, i, notice->status == 0 ? SIM_GOAL_REACHED : SIM_GOAL_TRIED);
        release(node, &node->operations[i]);
    }
}

static void on_line(struct service_node *node, const char *line, bool is_error)
{
    struct container *c = &node->c;
    const struct log_match match = log_rules_match(&c->service->rules, line);
    const bool had_panicked = node->watch.panic[0];
    if (match.is_shown) {
        sim_narrate(c->env, secrets_mask_into((char[SIM_DETAIL_MAX]){0}, SIM_DETAIL_MAX, line));
    } else {
        container_log(c, "", line);
    }
    log_judge(&node->watch, c->env, &(struct log_line){&c->service->rules, line, match, is_error});
    if (match.is_allowed) {
        node->allowed_ns = sim_monotonic_ns(c->env) + LOG_EXCUSE_NS;
    }
    if (node->watch.panic[0] && !had_panicked) {
        sim_timer_set(c->env, TIMER_PANIC, DYING_NS);
    }
    if (line[0] && line[0] != ' ' && line[0] != '\t') { /* Stack traces are indented. */
        secrets_mask_into(node->last_line, sizeof node->last_line, line);
    }
}

static void on_program(struct service_node *node, const struct machine_notice *notice)
{
    if (notice->kind == MACHINE_ENDED) {
        ended(node, notice);
    } else if (notice->kind == MACHINE_LISTENS) {
        health_on_port(node, notice->status);
    } else if (notice->kind != MACHINE_REPORT) {
        on_line(node, notice->text, notice->kind == MACHINE_LOG);
    } else if (!log_rules_allow(&node->c.service->rules, notice->text)) {
        sim_fail(node->c.env, "the service has a report of %s", notice->text);
    }
}

static void take_notice(struct service_node *node, const struct machine_notice *notice)
{
    if (notice->program == node->program) {
        on_program(node, notice);
    } else if (notice->program == node->health.probe) {
        health_on_probe(node, notice);
    }
    for (uint32_t i = 0; i < SERVICE_LIST_MAX; i++) {
        if (notice->program == node->operations[i]) {
            on_operation(node, i, notice);
        }
    }
}

static void on_timer(struct service_node *node, enum timer timer)
{
    if (timer == TIMER_LOOK) {
        start(node);
    } else if (timer == TIMER_PANIC) {
        judge_panic(node);
    } else if (timer == TIMER_LIMIT) {
        machine_kill(node->c.machine, node->program);
    } else {
        health_on_timer(node);
    }
}

void service_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct service_node *node = state;
    if (node->c.is_over) {
        return;
    }
    if (event->kind == SIM_EVENT_BOOT) {
        boot(node, env);
    } else if (event->kind == SIM_EVENT_COMMAND && !obey(node, event)) {
        sim_refuse_command(env);
    } else if (!machine_event(node->c.machine, event) && event->kind == SIM_EVENT_TIMER) {
        on_timer(node, event->timer);
    }
    for (struct machine_notice notice; container_next(&node->c, &notice);) {
        take_notice(node, &notice);
    }
}
