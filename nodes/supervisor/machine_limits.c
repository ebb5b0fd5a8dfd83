#include "nodes/supervisor/machine_limits.h"

#include <inttypes.h>

#define COMPUTING_S_MAX 10
#define SLOWDOWN_MAX 100          /* Cpu time for each unit of virtual time, in the long term. */
#define WORKING_FACTOR 12         /* A program that visibly works may compute so much longer. */
#define OPENING_NS (100 * SIM_MS) /* Cpu time for each new file, socket or process. */

uint64_t limits_computing_ns(const struct machine *m)
{
    const char *given = getenv("FALLACY_CPU_LIMIT");
    const uint64_t seconds = given ? strtoull(given, NULL, 10) : 0;
    return (seconds ? sim_min(seconds, UINT32_MAX) : sim_max(m->computing_s, COMPUTING_S_MAX)) *
           SIM_S;
}

static void check_memory(struct machine *m, uint32_t program)
{
    uint64_t size_bytes = 0;
    for (const struct process *process = m->processes; process; process = process->next) {
        const bool own = process->first && !process->vfork_parent;
        size_bytes += own ? guest_memory_bytes(&process->first->guest) : 0;
    }
    if (size_bytes > m->memory_bytes) {
        notice_limit(m, program, "uses more than the %" PRIu64 " MiB of the setting \"memory\"",
                     m->memory_bytes >> 20);
    }
}

static void check_files(struct machine *m, uint32_t program)
{
    uint64_t size_bytes = 0;
    for (const struct mounted *each = &m->disk->own; each; each = each->next) {
        size_bytes += sim_max(each->disk->used_bytes, each->disk->unsynced_bytes);
    }
    if (size_bytes > m->memory_bytes) {
        notice_failure(m, program,
                       "has written more than the %" PRIu64
                       " MiB of the setting \"memory\", which also limits its files",
                       m->memory_bytes >> 20);
    }
}

/* An endless loop makes no call, or only a few: it reads the clock, or its runtime preempts it. */
static void check_pace(struct machine *m, const struct thread *t)
{
    uint64_t cpu_ns = 0;
    for (const struct process *process = m->processes; process; process = process->next) {
        cpu_ns += process->first ? guest_cpu_ns(&process->first->guest) : 0;
    }
    const uint64_t allowed_ns =
        (m->spinning.preempts ? 0 : SLOWDOWN_MAX) * (now_ns(m) - m->pace.now_ns) +
        OPENING_NS * (m->numbers - m->pace.numbers);
    m->pace.numbers = m->numbers;
    m->pace.excess_ns +=
        (cpu_ns - sim_min(cpu_ns, m->pace.cpu_ns)) / (m->pace.works ? WORKING_FACTOR : 1);
    m->pace.works = false;
    m->pace.excess_ns -= sim_min(m->pace.excess_ns, allowed_ns);
    m->pace.cpu_ns = cpu_ns;
    m->pace.now_ns = now_ns(m);
    if (m->pace.excess_ns > limits_computing_ns(m)) {
        notice_limit(m, t->process->program,
                     "ran for %" PRIu64
                     " s without waiting, while virtual time almost stopped. Thread %d (%s) is in "
                     "an endless loop, or needs more cpu seconds than FALLACY_CPU_LIMIT allows",
                     limits_computing_ns(m) / SIM_S, t->id, t->name);
    }
}

void limits_check(const struct thread *t)
{
    struct machine *m = t->machine;
    check_files(m, t->process->program);
    if (guest_ticks() != m->pace.tick) {
        m->pace.tick = guest_ticks();
        check_memory(m, t->process->program);
        check_pace(m, t);
    }
}
