/* One run for the page: load it, run it, then go to any of its moments. The WebAssembly module and
 * `fallacy report` both use it. After a function has returned false, `runner.problem` says why. */
#ifndef SCENARIOS_PAGE_SESSION_H
#define SCENARIOS_PAGE_SESSION_H

#include "reports/page/module/capture.h"
#include "reports/page/module/describe.h"
#include "scenarios/src/run/runner.h"

#define PAGE_SNAPSHOTS_MAX 255

struct page_session { /* All zero is empty. It must not move while it is in use. */
    struct scenario *scenario;
    uint64_t seed;
    struct runner runner;
    size_t arena_bytes;
    struct sim_world *world;
    uint64_t before_ns; /* The world has handled all events before this time. */

    /* Set by page_session_record(): */
    struct story story;
    struct page_capture capture; /* Has the trace. */
    uint64_t end_ns;
    struct sim_check_name violated; /* The check that is explained; "": none. */
    struct sim_check_state violation;
    struct explain *explain;
    uint32_t snapshot_count; /* Planned; each is taken when a seek first passes its time. */
    uint32_t snapshots_passed;
    struct sim_snapshot snapshots[PAGE_SNAPSHOTS_MAX];
};

/* Begin a run, and forget the session's previous one, whose scenario must still exist. Borrows the
 * scenario, and lowers its limit of events to PAGE_EVENTS_MAX. */
SIM_NODISCARD bool page_session_open(struct page_session *session, struct scenario *scenario,
                                     uint64_t seed);
void page_session_release(struct page_session *session);

/* Run to the end without a trace. `world` then has the result. */
SIM_NODISCARD bool page_session_judge(struct page_session *session);
/* The same with a sink, which may read `world`. */
SIM_NODISCARD bool page_session_watch(struct page_session *session, const struct sim_sink *sink);
/* Run to the end and complete `capture.trace`. */
SIM_NODISCARD bool page_session_record(struct page_session *session);

/* After page_session_record(): bring `world` to the state after all events up to `time_ns`, forth
 * or back. If `event` is not 0, it is the number of an event of that time, and the world stops
 * after the handler that recorded it. It stops before the run's last instant, in which the slow
 * final checks run. */
SIM_NODISCARD bool page_session_seek(struct page_session *session, uint64_t time_ns,
                                     uint64_t event);

/* After page_session_record(): the object of `explain --inevitable --json`, which the caller
 * deletes. NULL if nothing was violated, or if the world cannot be restored. */
cJSON *page_session_inevitable(struct page_session *session);

#endif
