/* The facts behind the measures that the history lacks: the records of producers, the operations
 * that never started, the nodes' data at the end, and the writes that are lost. */
#include "reports/recording/recording_internal.h"

static void write_step(struct recording *recording)
{
    const struct recording_step *s = &recording->step;
    if (s->what) {
        recording_row(recording, "insert into produced values (null, ?, ?, ?, ?, ?, ?)", "uwtuuu",
                      s->time_ns, s->node, s->what, s->count, s->timeout_ns, s->latency_ns);
    }
    recording->step.what = NULL;
}

static void add_step(struct recording *recording, struct recording_step step)
{
    write_step(recording);
    recording->step = step;
}

static void note_begun(void *context, uint64_t now_ns, uint32_t node, uint64_t count,
                       uint64_t timeout_ns)
{
    add_step(context,
             (struct recording_step){"begun", now_ns, node, count, timeout_ns, UINT64_MAX});
}

static void note_stopped(void *context, uint64_t now_ns, uint32_t node, uint64_t count,
                         uint64_t overdue)
{
    if (overdue > 0) {
        add_step(context,
                 (struct recording_step){"overdue", now_ns, node, overdue, UINT64_MAX, UINT64_MAX});
    }
    add_step(context, (struct recording_step){"stopped", now_ns, node, count - overdue, UINT64_MAX,
                                              UINT64_MAX});
}

/* Records that were sent together and end together share a row, which keeps the table small. */
static void note_ended(void *context, uint64_t now_ns, uint32_t node, enum sim_load_outcome outcome,
                       uint64_t latency_ns, uint32_t attempts)
{
    static const char *const words[] = {[SIM_LOAD_ACKED] = "acked",
                                        [SIM_LOAD_SENT] = "sent",
                                        [SIM_LOAD_FAILED] = "failed",
                                        [SIM_LOAD_IN_DOUBT] = "in doubt"};
    struct recording *recording = context;
    struct recording_step *last = &recording->step;
    if (last->what == words[outcome] && last->time_ns == now_ns && last->node == node &&
        latency_ns <= last->latency_ns && last->latency_ns - latency_ns < SIM_US) {
        last->count++;
    } else {
        add_step(recording,
                 (struct recording_step){words[outcome], now_ns, node, 1, UINT64_MAX, latency_ns});
    }
}

static void note_lost(void *context, uint32_t node, uint64_t acked_ns, uint32_t count)
{
    recording_row(context, "insert into lost_write values (?, ?, ?)", "wuw", node, acked_ns, count);
}

void recording_service_begin(struct recording *recording)
{
    recording->load_sink = (struct sim_load_sink){.context = recording,
                                                  .begun = note_begun,
                                                  .ended = note_ended,
                                                  .stopped = note_stopped,
                                                  .lost = note_lost};
    recording->sink.load = &recording->load_sink;
}

static void add_backlog(struct recording *recording, const struct sim_world *world)
{
    const struct sim_plan *plan = recording->plan;
    for (uint32_t w = 0; w < plan->workload_count; w++) {
        uint64_t due_ns;
        for (size_t i = 0; (due_ns = sim_inspect_backlog_ns(world, w, i)) != SIM_NEVER; i++) {
            recording_row(recording, "insert into backlog values (?, ?)", "tu",
                          plan->workloads[w].name, due_ns);
        }
    }
}

static void add_stored(struct recording *recording, const struct sim_world *world)
{
    for (uint32_t node = 0; node < recording->plan->node_count; node++) {
        struct sim_item item;
        for (size_t i = 0; sim_inspect_item(world, node, i, &item); i++) {
            for (uint64_t k = 0; k < item.count; k++) {
                recording_row(recording, "insert into stored values (?, ?, ?, ?)", "wioi", node,
                              (int64_t)item.key, item.list, (int64_t)(k + 1),
                              (int64_t)item.words[k]);
            }
        }
    }
}

void recording_service_finish(struct recording *recording, const struct sim_world *world)
{
    write_step(recording);
    sim_inspect_lost_writes(world, &recording->load_sink);
    add_backlog(recording, world);
    add_stored(recording, world);
}
