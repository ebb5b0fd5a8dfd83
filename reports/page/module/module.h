/* The interface of simulator.wasm; reports/page/src/engine/simulator.ts is its user.
 *
 * An instance holds one run. The host calls `_initialize` once, and passes memory from
 * page_alloc(). Each function that returns bool leaves its answer at page_output() until the next
 * call; after false that is a message, with a further line for each error of the loader. Times are
 * nanoseconds as double, exact for 104 days. */
#ifndef SCENARIOS_PAGE_MODULE_H
#define SCENARIOS_PAGE_MODULE_H

#include "sim/base/base.h"

#ifdef __wasm__
#define PAGE_EXPORT(name) __attribute__((export_name(#name))) name
#define PAGE_IMPORT(name) __attribute__((import_module("host"), import_name(#name))) name
#else
#define PAGE_EXPORT(name) name
#define PAGE_IMPORT(name) name
#endif

void *PAGE_EXPORT(page_alloc)(size_t size_bytes);
const void *PAGE_EXPORT(page_output)(void);
size_t PAGE_EXPORT(page_output_bytes)(void);

/* Load a scenario. `texts` has its JSON and then `set_count` times PATH=VALUE, each ended by a NUL;
 * the call frees it. */
bool PAGE_EXPORT(page_load)(char *texts, size_t set_count);
/* Run to the end. Output: the result as JSON. */
bool PAGE_EXPORT(page_judge)(void);
/* Run to the end, once for each load. Output: the trace (trace.h), which has every event, fact and
 * change of a clock. The following functions need this call first. */
bool PAGE_EXPORT(page_record)(void);
/* Run until a time, or go back to it from a snapshot. For a step, `event` is the number of one of
 * that time's events, from 1; 0 stands for the last. Output: the logs, and the hash and number of
 * the events so far, as JSON. */
bool PAGE_EXPORT(page_seek)(double time_ns, uint32_t event);
/* Output: the curve of `explain --inevitable` as JSON, or null. */
bool PAGE_EXPORT(page_inevitable)(void);
/* Only in playground.wasm. Run to the end. Output: the film (film.h), with the messages and timers
 * from `from_ns` on. */
bool PAGE_EXPORT(page_film)(double from_ns);
/* The same. Output: the fields (fields.h). */
bool PAGE_EXPORT(page_fields)(void);

/* Called every few thousand events. */
void PAGE_IMPORT(host_progress)(double now_ns, double events);
/* WebAssembly cannot catch a trap. The host calls page_guarded(call), and returns false if that
 * traps. */
bool PAGE_IMPORT(host_guard)(void *call);
void PAGE_EXPORT(page_guarded)(void *call);

#endif
