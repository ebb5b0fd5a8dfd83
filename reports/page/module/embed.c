#include "reports/page/module/embed.h"

#include <sys/stat.h>

#include "reports/base/errors.h"
#include "reports/page/module/excerpt.h"
#include "scenarios/src/run/interrupt.h"
#include "scenarios/src/write/write.h"

cJSON *page_embed_entry(struct page_html *html)
{
    cJSON *entry = result_json_row(cJSON_GetObjectItem(html->manifest, "entries"));
    cJSON_AddArrayToObject(entry, "notices");
    return entry;
}

void page_embed_notice(cJSON *entry, const char *file, const char *sentence)
{
    cJSON_AddItemToArray(cJSON_GetObjectItem(entry, "notices"), cJSON_CreateString(sentence));
    errors_note("%s: %s", file, sentence);
}

/* A configuration file may hold passwords, so the page gets only the settings that were read from
 * it. The entry's text then includes its changes. */
static bool resolve_files(cJSON *entry, const struct scenario *scenario)
{
    cJSON *tree = scenario_standalone(scenario);
    char *text = cJSON_PrintUnformatted(tree);
    const bool done = text && cJSON_ReplaceItemInObject(entry, "text", cJSON_CreateString(text));
    if (done) {
        cJSON_AddItemToObject(entry, "appliedSets", cJSON_DetachItemFromObject(entry, "sets"));
    }
    cJSON_free(text);
    cJSON_Delete(tree);
    return done;
}

bool page_embed_live(struct page_html *html, cJSON *entry, const struct scenario *scenario)
{
    const bool live = page_html_can_run(html, &scenario->plan) &&
                      cJSON_GetArraySize(cJSON_GetObjectItem(scenario->tree, "plugins")) == 0 &&
                      (scenario->input_count == 0 || resolve_files(entry, scenario));
    html->needs_simulator |= live;
    cJSON_AddBoolToObject(entry, "live", live);
    return live;
}

static bool add_logs_at(struct page_session *s, uint64_t time_ns)
{
    if (time_ns + 1 == s->before_ns) {
        return true; /* They were just added. */
    }
    if (!page_session_seek(s, time_ns, 0)) {
        return false;
    }
    cJSON *sample = cJSON_CreateObject();
    cJSON_AddNumberToObject(sample, "timeNs", (double)time_ns);
    cJSON_AddItemToObject(sample, "logs", page_describe_logs(s->world));
    page_trace_append(&s->capture.trace, "logSamples", sample);
    return true;
}

static uint64_t time_of(const cJSON *cause)
{
    const cJSON *member = cJSON_GetObjectItem(cause, "timeNs");
    return member ? (uint64_t)member->valuedouble : SIM_NEVER;
}

/* At the causes of the violation, and at the capture's samples from event `first` to `last`. */
static bool add_logs(struct page_session *s, uint64_t first, uint64_t last)
{
    const cJSON *violation = cJSON_GetObjectItem(s->capture.trace.head, "violation");
    const cJSON *cause = cJSON_GetArrayItem(cJSON_GetObjectItem(violation, "causes"), 0);
    bool done = true;
    s->snapshot_count = 0; /* It never goes back. */
    for (uint32_t i = 0; done && i < s->capture.sample_count; i++) {
        const uint64_t time_ns = s->capture.samples[i].time_ns;
        for (; done && time_of(cause) <= time_ns; cause = cause->next) {
            done = add_logs_at(s, time_of(cause));
        }
        const uint64_t stride = s->capture.sample_stride;
        if ((i + 2) * stride > first && i * stride <= last) {
            done = done && add_logs_at(s, time_ns);
        }
    }
    return done;
}

static bool say_failed(const struct page_session *s, const char *problem)
{
    return errors_in(s->scenario->file, 0, "%s", problem);
}

/* A window of `size` events ends shortly after the violation, or else begins with the run. */
static uint64_t window_end(const struct page_session *s, uint64_t size)
{
    const uint64_t after = s->violated.text[0] ? s->violation.event + size / 8 : 0;
    const uint64_t end = after > size ? after : size;
    return end < s->capture.trace.event_count ? end : s->capture.trace.event_count;
}

bool page_embed_trace(struct page_html *html, cJSON *entry, struct page_session *s,
                      uint64_t events_max, bool inevitable)
{
    const struct sim_plan *plan = &s->scenario->plan;
    struct page_trace *trace = &s->capture.trace;
    if (!page_session_record(s)) {
        return say_failed(s, s->runner.problem);
    }
    const bool whole = trace->event_count <= events_max;
    const uint64_t last = window_end(s, events_max);
    const uint64_t first = whole ? 1 : last - events_max + 1;
    /* Processes show no logs, and are slow. */
    if (sim_plan_takes_snapshots(plan) && !add_logs(s, first, last)) {
        return say_failed(s, s->runner.problem);
    }
    if (!whole && !page_trace_excerpt(trace, plan->node_count, first, last)) {
        return say_failed(s, "out of memory");
    }
    if (whole && inevitable) {
        cJSON_AddItemToObject(trace->head, "inevitable", page_session_inevitable(s));
    }
    return page_html_add_trace(html, entry, trace);
}

bool page_embed_finish(struct page_html *html, const char *out, bool complete)
{
    struct stat status;
    if (!page_html_close(html, complete && !interrupted())) {
        return false;
    }
    if (!output_is_stream(out) && stat(out, &status) == 0) {
        printf("Wrote %s, %lld kB. Open it in a browser; it needs no network.\n", out,
               (long long)(status.st_size + 999) / 1000);
    }
    return true;
}
