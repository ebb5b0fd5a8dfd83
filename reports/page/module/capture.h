/* A sink that turns a run into a trace. Besides the records it notes what only the world knows: the
 * words for faults, cut links, the leaders of partitions, and the cost so far. */
#ifndef SCENARIOS_PAGE_CAPTURE_H
#define SCENARIOS_PAGE_CAPTURE_H

#include "reports/page/module/trace.h"
#include "sim/world/inspect.h"

#define PAGE_SAMPLES_MAX 512

struct page_sample {
    uint64_t time_ns;
    uint64_t cost_nano_dollars;
};

struct page_capture {
    struct sim_sink sink; /* To give to the world, like the next. */
    struct sim_load_sink load_sink;
    struct page_trace trace;
    const struct sim_world *world;
    struct sim_record last_fault;
    bool changed; /* At the current time: `cuts_changed`, or some node. */
    bool cuts_changed;
    bool *cuts;                  /* node_count x node_count, as last noted. */
    struct page_leader *leaders; /* By node. */
    uint32_t node_count;
    uint32_t line_count;
    /* One for each `sample_stride` events; the stride doubles when the array is full. */
    struct page_sample samples[PAGE_SAMPLES_MAX];
    uint32_t sample_count;
    uint64_t sample_stride;
};

/* For a world that has not run yet. The capture must not move afterwards. False if out of memory;
 * release it in either case. */
SIM_NODISCARD bool page_capture_init(struct page_capture *capture, const struct sim_world *world);
/* The run has ended. */
void page_capture_finish(struct page_capture *capture);
void page_capture_release(struct page_capture *capture);

#endif
