/* Histories of single objects: registers, keys, lists, sets, queues, counters, locks. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/check/check.h"
#include "reports/formats/jepsen/jepsen_object.h"
#include "reports/formats/jepsen/jepsen_txn.h"
#include "sim/consistency/base/operations.h"
#include "sim/consistency/linearizable/staleness.h"
#include "sim/consistency/models.h"
#include "sim/consistency/versions_behind.h"

/* The object that --type names; SIM_OBJECT_COUNT if it was not given. */
static uint32_t object_of(const char *type)
{
    uint32_t object = 0;
    while (object < SIM_OBJECT_COUNT && !(type && strcmp(type, sim_object_names[object]) == 0)) {
        object++;
    }
    return object;
}

static enum sim_status read_history(const struct check_file *file, struct sim_history *history,
                                    struct history_problem *problem)
{
    switch (file->format) {
    case HISTORY_ETCD_LOG:
        return etcd_log_read(file->bytes, file->size_bytes, history, problem);
    case HISTORY_KV:
        return porcupine_kv_read(file->bytes, file->size_bytes, history, problem);
    case HISTORY_EDN:
        return jepsen_object_read(file->bytes, file->size_bytes, object_of(file->type),
                                  file->initial, history, problem);
    default: /* Empty. */
        history->object = file->type ? object_of(file->type) : SIM_OBJECT_REGISTER;
        return SIM_OK;
    }
}

static bool show_witness(const struct sim_history *history, struct check_answer *answer)
{
    const uint32_t count = answer->result.witness_count;
    answer->lines = calloc(count + !count, sizeof *answer->lines);
    for (uint32_t i = 0; answer->lines && i < count; i++) {
        const uint32_t place = answer->result.witness[i];
        answer->lines[i].line = history->operations[place].invoke_line;
        answer->lines[i].return_line = history->operations[place].return_line;
        (void)sim_history_show(history, place, answer->lines[i].text, sizeof answer->lines[i].text);
    }
    return answer->lines != NULL;
}

/* The first known result of a read; SIM_VALUE_UNKNOWN: there is none. */
static uint32_t first_seen(const struct sim_history *h)
{
    uint32_t value = SIM_VALUE_UNKNOWN;
    uint32_t returned = SIM_POSITION_NEVER;
    for (size_t i = 0; i < h->count; i++) {
        const struct sim_history_operation *o = &h->operations[i];
        if (o->action == SIM_ACTION_READ && o->outcome == SIM_OUTCOME_OK &&
            o->result != SIM_VALUE_UNKNOWN && o->result != SIM_VALUE_NIL &&
            o->returned < returned) {
            returned = o->returned;
            value = o->result;
        }
    }
    return value;
}

/* Registers are assumed to hold nil at first, but many hold 0, which can be the only violation.
 * Does the history hold if judged again with the first read's value as the initial one? */
static bool tell_initial(const struct check_file *file, const struct sim_model *model,
                         const struct sim_history *history, struct sim_consistency_result *result)
{
    const uint32_t value = first_seen(history);
    const bool may_differ = file->format == HISTORY_EDN && !file->initial &&
                            history->object == SIM_OBJECT_REGISTER &&
                            history->values[SIM_VALUE_NIL].type == SIM_VALUE_IS_NIL;
    if (!may_differ || value == SIM_VALUE_UNKNOWN) {
        return false;
    }
    char text[60];
    struct history_problem unused;
    struct sim_history again;
    struct sim_consistency_result other = {.verdict = SIM_UNKNOWN};
    const size_t length = sim_history_show_value(history, value, text, sizeof text);
    if (length < sizeof text - 1 && sim_history_init(&again, file->budget.memory_bytes) == SIM_OK) {
        if (jepsen_object_read(file->bytes, file->size_bytes, SIM_OBJECT_REGISTER, text, &again,
                               &unused) == SIM_OK) {
            model->check(&again, &file->budget, &other);
        }
        sim_history_release(&again);
    }
    sim_consistency_result_release(&other);
    if (other.verdict == SIM_HOLDS) {
        const size_t used = strlen(result->detail);
        const char *quote = history->values[value].type == SIM_VALUE_IS_INTEGER ? "" : "'";
        (void)snprintf(result->detail + used, sizeof result->detail - used,
                       "; it holds if the initial value is %s: try --initial %s%s%s", text, quote,
                       text, quote);
    }
    return other.verdict == SIM_HOLDS;
}

static bool saw_value(const struct sim_history *h, const struct sim_history_operation *o)
{
    if (o->action == SIM_ACTION_CAS) {
        return o->expected > SIM_VALUE_EMPTY;
    }
    if (o->result == SIM_VALUE_UNKNOWN) {
        return false;
    }
    if (o->action == SIM_ACTION_READ &&
        (h->object == SIM_OBJECT_LIST || h->object == SIM_OBJECT_SET)) {
        return o->result < h->list_count &&
               h->list_starts[o->result + 1] > h->list_starts[o->result];
    }
    const struct sim_history_value *value = &h->values[o->result];
    return o->result > SIM_VALUE_EMPTY && !(h->object == SIM_OBJECT_COUNTER && value->bits == 0);
}

static struct check_accesses accesses_of(const struct sim_history *h)
{
    struct check_access *list = calloc(h->count + 1, sizeof *list);
    const bool stated = h->values[SIM_VALUE_NIL].type != SIM_VALUE_IS_NIL;
    for (size_t i = 0; list && i < h->count; i++) {
        const struct sim_history_operation *o = &h->operations[i];
        list[i] = (struct check_access){o->process, o->key, o->invoked, o->returned};
        list[i].writes = o->outcome == SIM_OUTCOME_OK && !sim_only_looks(o);
        list[i].reads = sim_depends_on_state(o) && !sim_saw_nothing(o);
        list[i].saw = list[i].reads && saw_value(h, o);
        list[i].initial =
            stated && list[i].reads && o->action == SIM_ACTION_READ && o->result == SIM_VALUE_NIL;
    }
    return (struct check_accesses){list, h->count, h->value_count};
}

/* The result of a read of an object that was never written. */
static uint32_t initial_result(struct sim_history *h)
{
    switch (h->object) {
    case SIM_OBJECT_LIST:
    case SIM_OBJECT_SET:
        return sim_history_list(h, (uint32_t[1]){0}, 0);
    case SIM_OBJECT_COUNTER:
        return sim_history_integer(h, 0);
    default:
        return h->object == SIM_OBJECT_KV ? SIM_VALUE_EMPTY : SIM_VALUE_NIL;
    }
}

/* As in Knossos, a read of nil matches any value. It may also mean that the value is lost, so a
 * history that holds only for that reason is not known to hold. This changes the history. */
static void doubt_nil_reads(const struct check_file *file, const struct sim_model *model,
                            struct sim_history *h, struct check_answer *answer)
{
    const uint32_t initial = initial_result(h);
    bool any = false;
    for (size_t i = 0; i < h->count; i++) {
        struct sim_history_operation *o = &h->operations[i];
        if (o->action == SIM_ACTION_READ && o->outcome == SIM_OUTCOME_OK &&
            o->result == SIM_VALUE_UNKNOWN) {
            o->result = initial;
            any = true;
        }
    }
    struct sim_consistency_result strict = {.verdict = SIM_HOLDS};
    if (any) {
        model->check(h, &file->budget, &strict);
    }
    if (strict.verdict == SIM_VIOLATED) {
        gaps_add(&answer->gaps, GAP_NOT_UNDERSTOOD,
                 "reads that returned nil. If nil means that there was no value, the history "
                 "violates the model: %.250s",
                 strict.detail);
    }
    sim_consistency_result_release(&strict);
}

static enum sim_status judge(const struct check_file *file, const struct sim_model *model,
                             struct check_answer *answer)
{
    struct sim_history history;
    enum sim_status status = sim_history_init(&history, file->budget.memory_bytes);
    if (status == SIM_OK) {
        status = read_history(file, &history, &answer->problem);
    }
    if (status == SIM_OK && file->type && history.object != object_of(file->type)) {
        history_fail(&answer->problem, 0, "this history has the type %s, but --type says %s",
                     sim_object_names[history.object], file->type);
        status = SIM_EINVAL;
    }
    if (status == SIM_OK && !sim_model_judges(model, history.object)) {
        history_fail(&answer->problem, 0, "the model %s does not apply to a %s",
                     sim_model_name(model), sim_object_names[history.object]);
        status = SIM_EINVAL;
    }
    if (status == SIM_OK) {
        answer->type = sim_object_names[history.object];
        model->check(&history, &file->budget, &answer->result);
        if (answer->result.verdict == SIM_HOLDS) {
            doubt_nil_reads(file, model, &history, answer);
        }
        const bool weighed = check_weigh(accesses_of(&history), model->number, answer);
        if (answer->result.verdict == SIM_VIOLATED &&
            !tell_initial(file, model, &history, &answer->result) &&
            model->number == SIM_CHECK_LINEARIZABLE) {
            sim_tell_staleness(&history, &file->budget, &answer->result);
            sim_tell_versions_behind(&history, &answer->result);
        }
        status = weighed && show_witness(&history, answer) ? SIM_OK : SIM_ENOMEM;
    }
    if (status == SIM_ENOMEM && !answer->problem.reason[0]) {
        history_fail(&answer->problem, 0,
                     "the memory limit of %zu MiB is reached; --memory raises it",
                     file->budget.memory_bytes >> 20);
    }
    sim_history_release(&history);
    return status;
}

bool check_objects(const struct check_file *file, struct check_answer *answer,
                   enum sim_status *status)
{
    const bool asked = object_of(file->type) < SIM_OBJECT_COUNT;
    if ((file->type && !asked) || file->format == HISTORY_UNKNOWN ||
        (file->initial && file->format != HISTORY_EDN)) {
        return false;
    }
    if (file->format == HISTORY_EDN && !asked) {
        /* Unrecognised files are handled here as well, so that an error is reported. */
        const enum jepsen_kind kind = jepsen_recognise(file->bytes, file->size_bytes);
        if (kind != JEPSEN_OBJECT && kind != JEPSEN_EMPTY) {
            return false;
        }
    }
    const struct sim_model *model = sim_model_find(file->model ? file->model : "linearizable");
    if (!model || !model->check) {
        return false;
    }
    answer->model = sim_model_name(model);
    *status = judge(file, model, answer);
    return true;
}
