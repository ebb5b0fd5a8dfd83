/* The measured PACELC class (Abadi 2012) of each system. The lab's last axis runs a system twice:
 * an even cell has the scenario's faults, and the next one has none. */
#include <cjson/cJSON.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "cli/lab/table.h"
#include "reports/base/errors.h"
#include "sim/consistency/models.h"

#define AVAILABLE_PPM 990000
#define WRITING_PPM 500000 /* More than the writes before the partition and after it. */

enum {
    MINORITY_READS,
    MINORITY_WRITES,
    MAJORITY_READS,
    MAJORITY_WRITES,
    LOST,
    STALE_TIME,
    STALE_VERSIONS,
    READ,
    WRITE,
    MESSAGES,
    DOLLARS,
    COUNT
};

const struct pacelc_column pacelc_columns[COUNT + 1] = {
    {"workload:minority_side.read_success", "minority r"},
    {"workload:minority_side.write_success", "w"},
    {"workload:majority_side.read_success", "majority r"},
    {"workload:majority_side.write_success", "w"},
    {"acked_lost", "lost"},
    {"t_visibility_max", "stale t"},
    {"k_staleness_max", "k"},
    {"read_latency_mean", "read"},
    {"write_latency_mean", "write"},
    {"messages_per_operation", "messages"},
    {"cost_per_operation", "cost"},
};

static bool is_mostly_cut(const struct sim_plan *plan, const struct sim_workload *w)
{
    const uint64_t stop_ns = w->stop_ns < plan->duration_ns ? w->stop_ns : plan->duration_ns;
    uint64_t cut_ns = 0;
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        const struct sim_fault *f = &plan->faults[i];
        const bool ends = f->for_ns > 0 && f->every_ns == 0 && f->at_ns + f->for_ns < stop_ns;
        const uint64_t from_ns = f->at_ns > w->start_ns ? f->at_ns : w->start_ns;
        const uint64_t until_ns = ends ? f->at_ns + f->for_ns : stop_ns;
        cut_ns += f->kind == SIM_FAULT_PARTITION && from_ns < until_ns ? until_ns - from_ns : 0;
    }
    return cut_ns > 0 && cut_ns >= (stop_ns - w->start_ns) / 2;
}

bool pacelc_has_partition(const struct sim_plan *plan)
{
    for (uint32_t i = 0; i < plan->workload_count; i++) {
        const struct sim_workload *w = &plan->workloads[i];
        if ((strcmp(w->name, "minority_side") == 0 || strcmp(w->name, "majority_side") == 0) &&
            !is_mostly_cut(plan, w)) {
            return errors_add("$.faults: the report \"pacelc\" needs a partition for at least half "
                              "of the time from \"start\" to \"stop\" of the workload %s",
                              w->name);
        }
    }
    return true;
}

static uint64_t median(const struct lab *lab, uint32_t cell, uint32_t measure)
{
    const struct sample s = lab_sample(lab, cell, measure, cell);
    return s.count > 0 ? (uint64_t)s.median : SIM_UNMEASURED;
}

static uint64_t linearizable(const struct lab *lab, uint32_t cell, uint32_t verdict)
{
    return lab_verdicts(lab, cell, (uint32_t)(sim_model_find("linearizable") - sim_models),
                        verdict);
}

/* `impossible`: no linearizable store could have answered as this one did. A run may then still be
 * linearizable, for example because its clients rarely share a key. */
static const char *letter(const struct lab *lab, uint32_t cell, bool impossible,
                          const char *inconsistent)
{
    if (impossible || linearizable(lab, cell, SIM_VIOLATED) > 0 ||
        lab_sample(lab, cell, LOST, cell).mean > 0) {
        return inconsistent;
    }
    return linearizable(lab, cell, SIM_HOLDS) == lab_seed_count(lab) ? "C" : "?";
}

static bool is_served(const struct lab *lab, uint32_t cell, uint32_t measure, uint64_t least_ppm)
{
    const uint64_t ppm = median(lab, cell, measure);
    return ppm != SIM_UNMEASURED && ppm >= least_ppm;
}

uint64_t pacelc_round_trip_ns(const struct sim_plan *plan)
{
    uint64_t least_ns = 0;
    for (uint32_t a = 0; plan->base_ns && a < plan->node_count; a++) {
        for (uint32_t b = 0; b < a; b++) {
            const size_t from = plan->nodes[a].zone;
            const size_t to = plan->nodes[b].zone;
            const uint64_t trip_ns = plan->base_ns[from * plan->zone_count + to] +
                                     plan->base_ns[to * plan->zone_count + from];
            if (plan->nodes[a].kind && plan->nodes[b].kind && from != to &&
                (least_ns == 0 || trip_ns < least_ns)) {
                least_ns = trip_ns;
            }
        }
    }
    return least_ns;
}

struct class
{
    char text[8];
};

static struct class classify(const struct lab *lab, uint32_t cell)
{
    bool available = true;
    for (uint32_t m = MINORITY_READS; m <= MAJORITY_WRITES; m++) {
        available &= is_served(lab, cell, m, AVAILABLE_PPM);
    }
    /* One side reads all the time while the other writes (Gilbert and Lynch 2002). */
    const bool split = (is_served(lab, cell, MINORITY_READS, AVAILABLE_PPM) &&
                        is_served(lab, cell, MAJORITY_WRITES, WRITING_PPM)) ||
                       (is_served(lab, cell, MAJORITY_READS, AVAILABLE_PPM) &&
                        is_served(lab, cell, MINORITY_WRITES, WRITING_PPM));
    /* A read and a write together take less than a message between zones (Lipton and Sandberg
     * 1988). */
    const bool local = sim_add_sat(median(lab, cell + 1, READ), median(lab, cell + 1, WRITE)) <
                       lab->cells[cell].round_trip_ns / 2;
    struct class class;
    (void)snprintf(class.text, sizeof class.text, "P%s/E%s",
                   letter(lab, cell, split, available ? "A" : "A*"),
                   letter(lab, cell + 1, local, "L"));
    return class;
}

static void print_classes(const struct lab *lab, bool partitioned, void *stream)
{
    const uint32_t first = partitioned ? 0 : STALE_TIME;
    const uint32_t end = partitioned ? READ : COUNT;
    const uint32_t axes = lab->axis_count - 1;
    struct table t;
    if (!table_init(&t, lab, axes, 2 + end - first)) {
        return;
    }
    table_set(&t, 0, axes, "published");
    table_set(&t, 0, axes + 1, "measured");
    for (uint32_t cell = 0; cell < lab->cell_count && lab->cells[cell + 1].done > 0; cell += 2) {
        const char *published = lab_system_text(lab, cell, "published");
        table_set(&t, cell + 1, axes, "%s", published ? published : "-");
        table_set(&t, cell + 1, axes + 1, "%s", classify(lab, cell).text);
        for (uint32_t m = first; m < end; m++) {
            char text[32];
            const uint64_t value = median(lab, cell + !partitioned, m);
            table_set(&t, 0, axes + 2 + m - first, "%s", pacelc_columns[m].head);
            table_set(&t, cell + 1, axes + 2 + m - first, "%s",
                      value == SIM_UNMEASURED ? "-" : sim_measure_text(value, lab->units[m], text));
        }
    }
    table_finish(&t, stream);
}

static void explain(const struct lab *lab, uint32_t cell, void *stream)
{
    const char *published = lab_system_text(lab, cell, "published");
    const char *note = lab_system_text(lab, cell, "note");
    const struct class class = classify(lab, cell);
    fputs("\n", stream);
    for (uint32_t i = 0; i + 1 < lab->axis_count; i++) {
        fprintf(stream, "%s: ", lab_value(lab, cell, i));
    }
    fputs(class.text, stream);
    if (published && strcmp(published, class.text) != 0) {
        fprintf(stream, " DIFFERS from the published %s", published);
    }
    fprintf(stream,
            "; not linearizable in %" PRIu64 " of the seeds with the partition and %" PRIu64
            " without\n",
            linearizable(lab, cell, SIM_VIOLATED), linearizable(lab, cell + 1, SIM_VIOLATED));
    if (note) {
        fprintf(stream, "  %s\n", note);
    }
}

void pacelc_text(const struct lab *lab, void *stream)
{
    fputs("each system with the partition (P) and without (E); medians\n\nWith the partition\n",
          stream);
    print_classes(lab, true, stream);
    fputs("\nWithout it\n", stream);
    print_classes(lab, false, stream);
    fputs("\nlost: acknowledged writes that were lost (- if not measured).\nstale t, k: how far "
          "the stalest read was behind, in time and in versions.\nread, write: mean latency. "
          "Messages and traffic cost are per operation.\n",
          stream);
    fputs("\nPC, EC: every run is linearizable and loses no acknowledged write. PA, EL: some run "
          "is not.\nPA*: neither consistent nor available: on one side of the partition, more than "
          "1 % of the\nreads (r) or writes (w) failed. ?: some runs have no verdict.\n",
          stream);
    fputs(
        "PA also: one side read while the other wrote. EL also: answers came faster than messages\n"
        "between zones. C holds only for this partition and these keys.\n",
        stream);
    for (uint32_t cell = 0; cell < lab->cell_count && lab->cells[cell + 1].done > 0; cell += 2) {
        explain(lab, cell, stream);
    }
}

void pacelc_json(const struct lab *lab, uint32_t cell, cJSON *object)
{
    const char *published = lab_system_text(lab, cell, "published");
    (void)cJSON_AddStringToObject(object, "pacelc", classify(lab, cell - cell % 2).text);
    if (published) {
        (void)cJSON_AddStringToObject(object, "published", published);
    }
}
