/* The phases of a test. All tests of a run enter each phase together, and the first failure that
 * is not accepted ends the run. */
#include "nodes/service/service_internal.h"

static void close_output(struct job *job)
{
    if (job->stream) {
        (void)fclose(job->stream);
        free(job->output);
    }
    *job = (struct job){.program = SIM_NOBODY};
}

void test_stop(void *state)
{
    struct test_node *node = state;
    for (uint32_t i = 0; i < SERVICE_LIST_MAX; i++) {
        close_output(&node->jobs[i]);
    }
    container_stop(state);
}

static void start_job(struct test_node *node, uint32_t i)
{
    struct job *job = &node->jobs[i];
    job->stream = open_memstream(&job->output, &job->output_bytes);
    assert(job->stream);
    job->started_ns = sim_outside_now_ns(node->c.env);
    job->program = container_start(&node->c, node->c.service->commands[i].line, NULL);
}

/* The first job that runs, or NULL. */
static struct job *running_job(struct test_node *node, bool or_repeats)
{
    const struct service *test = node->c.service;
    for (uint32_t i = 0; i < test->command_count; i++) {
        if (node->jobs[i].stream && (or_repeats || !test->commands[i].repeats)) {
            return &node->jobs[i];
        }
    }
    return NULL;
}

static bool runs_once_in(const struct service *test, enum test_phase phase)
{
    bool found = false;
    for (uint32_t i = 0; i < test->command_count; i++) {
        found |= test->commands[i].phase == phase && !test->commands[i].repeats;
    }
    return found;
}

/* Has it a command whose end also ends those that repeat? */
static bool test_has_end(const struct service *test)
{
    return runs_once_in(test, TEST_RUNNING);
}

/* ---- Phases --------------------------------------------------------------------------------- */

static void set_limit(struct test_node *node, uint64_t left_ns)
{
    node->deadline_ns = sim_monotonic_ns(node->c.env) + left_ns;
    sim_timer_set(node->c.env, TIMER_LIMIT, left_ns);
}

static void enter(struct test_node *node, enum test_phase phase)
{
    struct container *c = &node->c;
    c->history->phase = phase;
    c->history->has_finished_phase = node->has_begun_phase = false;
    set_limit(node, SERVICE_SET_UP_NS);
    if (phase == TEST_RUNNING) {
        sim_begin_faults(c->env);
    } else if (phase == TEST_DONE) {
        if (!sim_has_sent(c->env) && sim_has_had_faults(c->env)) {
            sim_note(c->env, "%s sent no packet to any other node.",
                     sim_node_name(c->env, sim_self(c->env)));
        }
        sim_end_tests(c->env);
        c->is_over = true;
    } else if (!runs_once_in(c->service, phase)) {
        return;
    } else if (phase == TEST_JUDGING) {
        sim_end_faults(c->env);
    }
    sim_publish(c->env, 0, phase);
}

static bool may_begin(const struct container *c)
{
    if (c->history->phase == TEST_JUDGING && runs_once_in(c->service, TEST_JUDGING)) {
        return sim_faults_are_over(c->env) && peers_awaited(c) == SIM_NOBODY;
    }
    return c->history->phase != TEST_WAITING || peers_awaited(c) == SIM_NOBODY;
}

static bool goes_on_repeating(struct test_node *node)
{
    return node->c.history->phase == TEST_RUNNING &&
           (test_has_end(node->c.service) ? running_job(node, false) != NULL
                                          : !sim_faults_are_over(node->c.env));
}

static void start_jobs(struct test_node *node)
{
    const struct service *test = node->c.service;
    for (uint32_t i = 0; i < test->command_count; i++) {
        const struct test_command *command = &test->commands[i];
        if (command->phase == node->c.history->phase && !node->jobs[i].stream &&
            (!node->has_begun_phase || (command->repeats && goes_on_repeating(node)))) {
            if (!node->has_begun_phase || !test_has_end(test)) {
                set_limit(node, test->limit_ns);
            }
            start_job(node, i);
        }
    }
    node->has_begun_phase = true;
}

static void advance(struct test_node *node)
{
    struct container *c = &node->c;
    while (!c->is_over && (node->has_begun_phase || may_begin(c))) {
        start_jobs(node);
        if (running_job(node, true)) {
            return;
        }
        c->history->has_finished_phase = true;
        sim_timer_cancel(c->env, TIMER_LIMIT);
        if (!peers_have_finished(c, c->history->phase)) {
            break;
        }
        enter(node, c->history->phase + 1);
    }
    sim_timer_set(c->env, TIMER_LOOK, LOOK_NS);
}

/* ---- Events --------------------------------------------------------------------------------- */

static void services_are_late(struct test_node *node, uint32_t late)
{
    struct container *c = &node->c;
    const struct service_node *peer =
        peer_service(c, late) ? sim_state(sim_env_of(c->env, late)) : NULL;
    char text[SIM_DETAIL_MAX] = "";
    SIM_APPEND(text, "waited %s for %s to be ready", TIME_TEXT(SERVICE_SET_UP_NS),
               sim_node_name(c->env, late));
    if (peer && peer->state == STATE_WAITING && peers_awaited(&peer->c) != SIM_NOBODY) {
        SIM_APPEND(text, ", which depends on %s", sim_node_name(c->env, peers_awaited(&peer->c)));
    } else if (peer && peer->last_line[0]) {
        sim_note(c->env, "The last line of %s: %s", sim_node_name(c->env, late), peer->last_line);
    }
    if (c->history->phase == TEST_WAITING) {
        container_give_up(c, "%s", text);
    } else {
        SIM_APPEND(text, " after all faults had healed");
        (void)verdict_fail(node, text);
        enter(node, TEST_DONE);
    }
}

static void on_limit(struct test_node *node)
{
    struct container *c = &node->c;
    struct job *job = running_job(node, !running_job(node, false));
    if (job) {
        char text[SIM_DETAIL_MAX] = "";
        SIM_APPEND(text, "did not end within its limit of %s", TIME_TEXT(c->service->limit_ns));
        machine_note_last_lines(c->machine, job->program);
        if (verdict_fail(node, text)) {
            enter(node, TEST_DONE);
        }
    } else if (!node->has_begun_phase && peers_awaited(c) != SIM_NOBODY) {
        services_are_late(node, peers_awaited(c));
    }
    while (!c->is_over && (job = running_job(node, true))) {
        machine_release(c->machine, job->program);
        close_output(job);
    }
    sim_timer_set(c->env, TIMER_LOOK, LOOK_NS);
}

static void job_ended(struct test_node *node, uint32_t i, const struct machine_notice *end)
{
    struct container *c = &node->c;
    const bool goes_on = verdict_of_exit(node, &node->jobs[i], end);
    if (!machine_is_alive(c->machine, end->program)) { /* Later commands may need its daemons. */
        machine_release(c->machine, end->program);
    }
    close_output(&node->jobs[i]);
    if (!goes_on) {
        enter(node, TEST_DONE);
    } else {
        sim_timer_set(c->env, TIMER_LOOK, c->service->commands[i].repeats ? LOOK_NS : 1);
    }
}

static void take_notice(struct test_node *node, const struct machine_notice *notice)
{
    const bool is_line = notice->kind == MACHINE_OUTPUT || notice->kind == MACHINE_LOG;
    if (is_line) {
        container_log(&node->c, "", notice->text);
    }
    for (uint32_t i = 0; i < node->c.service->command_count; i++) {
        if (!node->jobs[i].stream || node->jobs[i].program != notice->program) {
            continue;
        }
        verdict_watch(node, &node->jobs[i], notice);
        if (is_line) {
            (void)fprintf(node->jobs[i].stream, "%s\n", notice->text);
        } else if (notice->kind == MACHINE_ENDED) {
            job_ended(node, i, notice);
        }
    }
}

static void boot(struct test_node *node, struct sim_env *env)
{
    if (container_boot(&node->c, env)) {
        const struct history before = *node->c.history;
        container_mount_volumes(&node->c);
        enter(node, before.phase);
        node->has_begun_phase = node->c.history->has_finished_phase = before.has_finished_phase;
        sim_timer_set(env, TIMER_LOOK, 1); /* After the other nodes have booted. */
    }
}

void test_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct test_node *node = state;
    if (node->c.is_over) {
        return;
    }
    if (event->kind == SIM_EVENT_RESUME && node->deadline_ns > node->event_ns) {
        set_limit(node, node->deadline_ns - node->event_ns); /* A pause does not count. */
    }
    node->event_ns = sim_monotonic_ns(env);
    if (event->kind == SIM_EVENT_BOOT) {
        boot(node, env);
    } else if (!machine_event(node->c.machine, event) && event->kind == SIM_EVENT_TIMER) {
        (event->timer == TIMER_LIMIT ? on_limit : advance)(node);
    }
    for (struct machine_notice notice; container_next(&node->c, &notice);) {
        take_notice(node, &notice);
    }
}
