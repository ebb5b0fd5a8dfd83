#include "scenarios/page/embed.h"

#include <sys/stat.h>

#include "scenarios/commands/command.h"
#include "scenarios/commands/interrupt.h"

cJSON *page_embed_entry(struct page_html *html)
{
    cJSON *entry = page_add_row(cJSON_GetObjectItem(html->manifest, "entries"));
    cJSON_AddArrayToObject(entry, "notices");
    return entry;
}

void page_embed_notice(cJSON *entry, const char *file, const char *sentence)
{
    cJSON_AddItemToArray(cJSON_GetObjectItem(entry, "notices"), cJSON_CreateString(sentence));
    fprintf(stderr, "fallacy: %s: %s\n", file, sentence);
}

bool page_embed_live(struct page_html *html, cJSON *entry, const struct scenario *scenario)
{
    const bool live = page_html_can_run(html, &scenario->plan) &&
                      cJSON_GetArraySize(cJSON_GetObjectItem(scenario->tree, "plugins")) == 0;
    html->needs_simulator |= live;
    cJSON_AddBoolToObject(entry, "live", live);
    return live;
}

static bool add_logs_at(struct page_session *s, uint64_t time_ns)
{
    if (time_ns + 1 == s->before_ns) {
        return true; /* They were just added. */
    }
    if (!page_session_seek(s, time_ns)) {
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

/* At the capture's samples and at the causes of the violation, in order of time. */
static bool add_logs(struct page_session *s)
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
        done = done && add_logs_at(s, time_ns);
    }
    return done;
}

bool page_embed_trace(struct page_html *html, cJSON *entry, struct page_session *s, bool inevitable)
{
    /* Processes show no logs, and are slow. */
    if (!page_session_record(s) || (sim_plan_takes_snapshots(&s->scenario->plan) && !add_logs(s))) {
        fprintf(stderr, "fallacy: %s: %s\n", s->scenario->file, s->runner.problem);
        return false;
    }
    if (inevitable) {
        cJSON_AddItemToObject(s->capture.trace.head, "inevitable", page_session_inevitable(s));
    }
    return page_html_add_trace(html, entry, &s->capture.trace);
}

int page_embed_finish(struct page_html *html, const char *out, bool complete)
{
    struct stat status;
    if (!page_html_close(html, complete && !interrupted())) {
        return EXIT_INPUT;
    }
    if (!output_is_stream(out) && stat(out, &status) == 0) {
        printf("Wrote %s, %lld kB. Open it in a browser; it needs no network.\n", out,
               (long long)(status.st_size + 999) / 1000);
    }
    return EXIT_MET;
}
