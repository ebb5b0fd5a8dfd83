/* The check tests_pass: what the end of a test's command means. */
#include "nodes/service/failures.h"
#include "nodes/service/service_internal.h"
#include "sim/base/gist.h"
#include "sim/base/sort.h"
#include "sim/check/checker.h"

/* The observation is a failure, as the rest of a sentence about the node, or "" for a success. */
void verdict_observed(void *state, struct sim_checker *checker, uint32_t node,
                      const void *observation)
{
    const char *text = observation;
    sim_checker_exercise(checker);
    if (text[0]) {
        sim_checker_violate(checker, node, "%s %s", sim_checker_name(checker, node), text);
    }
}

static bool is_accepted(const struct container *c, const char *text)
{
    char detail[SIM_DETAIL_MAX] = "";
    SIM_APPEND(detail, "%s %s", sim_node_name(c->env, sim_self(c->env)), text);
    const cJSON *entry;
    cJSON_ArrayForEach(entry, c->service->accept)
    {
        char wanted[SIM_DETAIL_MAX];
        secrets_mask_into(wanted, sizeof wanted, entry->valuestring);
        if (strstr(detail, entry->valuestring) || strstr(detail, wanted) ||
            sim_same_assertion(detail, wanted)) {
            sim_note(c->env, "An accepted failure: %s", detail);
            return true;
        }
    }
    return false;
}

bool verdict_fail(struct test_node *node, const char *text)
{
    struct container *c = &node->c;
    const char *lacked = machine_lacked(c->machine);
    if (is_accepted(c, text)) {
        return false;
    }
    if (*lacked && !sim_has_had_faults(c->env)) {
        container_give_up(c, "%s, and then %s", lacked, text);
    } else {
        sim_observe(c->env, SIM_NOBODY, text);
    }
    return true;
}

void verdict_watch(struct test_node *node, struct job *job, const struct machine_notice *notice)
{
    char line[PANIC_BYTES];
    char text[PANIC_BYTES] = "";
    secrets_mask_into(line, sizeof line, notice->text);
    if (notice->kind == MACHINE_REPORT) {
        SIM_APPEND(text, "has a report of %s", line);
    } else if (notice->kind == MACHINE_LOG && panic_read(&job->panics, line)) {
        SIM_APPEND(text, "has an uncaught error: %s", job->panics.summary);
    }
    if (text[0] && !job->uncaught[0] && !is_accepted(&node->c, text)) {
        memcpy(job->uncaught, text, sizeof text);
    }
}

/* Rust's runner catches panics, and a case may demand one. */
static bool has_uncaught(const struct job *job)
{
    return job->uncaught[0] &&
           !(strstr(job->uncaught, " panicked at ") && strstr(job->output, "test result: ok"));
}

/* True if all are accepted. */
static bool report_failures(struct test_node *node, const struct failures *failures)
{
    for (size_t i = 0; i < failures->count; i++) {
        char text[SIM_DETAIL_MAX];
        failure_describe(&failures->list[i], text, sizeof text);
        if (verdict_fail(node, text)) {
            return false;
        }
    }
    return true;
}

static void note_success(const struct container *c, enum cases_run run)
{
    const char *name = sim_node_name(c->env, sim_self(c->env));
    if (run == CASES_NONE) {
        sim_note(c->env, "A command of %s ran no test case, or skipped them all.", name);
    } else {
        sim_observe(c->env, SIM_NOBODY, "");
    }
    if (*machine_lacked(c->machine)) {
        sim_note(c->env, "%s %s.", name, machine_lacked(c->machine));
    }
}

static void read_report(void *context, const char *data, size_t size_bytes)
{
    failures_read_junit(context, data, size_bytes);
}

static bool judge_failure(struct test_node *node, const struct job *job,
                          const struct machine_notice *end, uint64_t since_ns)
{
    struct container *c = &node->c;
    struct failures failures = {0};
    machine_visit_written(c->machine, "*.xml", since_ns, read_report, &failures);
    failures_read_output(&failures, job->output);
    const bool names_cases = failures.count > 0;
    if (!names_cases || machine_signal_of(end->status)) {
        failures_add_last_words(&failures, names_cases ? "" : job->output, end->text);
    }
    if (!names_cases && !sim_has_had_faults(c->env) && output_lacks_test(job->output)) {
        container_give_up(c, "found no test to run: %s", failures.list[0].message);
    } else if (!names_cases && status_is_not_found(end->status)) {
        container_give_up(c, "cannot run its command: %s", failures.list[0].message);
    }
    const bool goes_on = !c->is_over && report_failures(node, &failures);
    free(failures.list);
    return goes_on;
}

bool verdict_of_exit(struct test_node *node, struct job *job, const struct machine_notice *end)
{
    struct container *c = &node->c;
    /* An earlier report belongs to a command that has ended. */
    const uint64_t since_ns = sim_max(job->started_ns, node->reports_read_ns);
    node->reports_read_ns = sim_outside_now_ns(c->env) + 1;
    (void)fflush(job->stream);
    output_remove_colours(job->output);
    if (end->status != 0 ? !judge_failure(node, job, end, since_ns)
                         : has_uncaught(job) && verdict_fail(node, job->uncaught)) {
        machine_note_last_lines(c->machine, job->program);
        return false;
    }
    const enum cases_run run = output_cases_run(job->output);
    if (c->history->phase != TEST_PREPARING && (end->status == 0 || run == CASES_PASSED)) {
        note_success(c, run);
    }
    return true;
}
