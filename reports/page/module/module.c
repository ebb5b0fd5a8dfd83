#include "reports/page/module/module.h"

#include <stdio.h>
#include <stdlib.h>

#include "reports/page/module/fields.h"
#include "reports/page/module/film.h"
#include "reports/page/module/session.h"
#include "reports/story/result_json.h"

static struct scenario scenario;
static struct page_session session;
static void *output;
static size_t output_bytes;

void *page_alloc(size_t size_bytes)
{
    return malloc(size_bytes);
}

const void *page_output(void)
{
    return output;
}

size_t page_output_bytes(void)
{
    return output_bytes;
}

/* Takes `data`. NULL, for lack of memory, is a failure with an empty message. */
static bool answer(void *data, size_t size_bytes)
{
    free(output);
    output = data;
    output_bytes = data ? size_bytes : 0;
    return data != NULL;
}

static bool answer_json(cJSON *json)
{
    char *text = cJSON_PrintUnformatted(json);
    cJSON_Delete(json);
    return answer(text, text ? strlen(text) : 0);
}

static bool fail(void)
{
    answer(strdup(session.runner.problem), strlen(session.runner.problem));
    return false;
}

static bool fail_to_load(void)
{
    char *text = NULL;
    size_t size_bytes = 0;
    FILE *stream = open_memstream(&text, &size_bytes);
    if (stream) {
        fputs("the scenario has errors\n", stream);
        scenario_print_errors(&scenario, stream);
        fclose(stream);
    }
    answer(text, size_bytes);
    return false;
}

bool page_load(char *texts, size_t set_count)
{
    runner_forget(&session.runner);
    scenario_release(&scenario);
    scenario_trusted = true; /* The module can start no code: plugin_load() refuses. */
    const char **sets = calloc(set_count + 1, sizeof *sets);
    for (size_t i = 0; sets && i < set_count; i++) {
        sets[i] = strchr(i > 0 ? sets[i - 1] : texts, '\0') + 1;
    }
    const enum sim_status status =
        sets ? scenario_parse(&scenario, "scenario", texts, strlen(texts), sets, set_count)
             : SIM_ENOMEM;
    free(sets);
    free(texts);
    if (status != SIM_OK) {
        return status == SIM_ENOMEM ? answer(NULL, 0) : fail_to_load();
    }
    return page_session_open(&session, &scenario, scenario.plan.seed) || fail();
}

bool page_judge(void)
{
    return page_session_judge(&session)
               ? answer_json(page_describe_result(&scenario, session.world))
               : fail();
}

bool page_record(void)
{
    if (!page_session_record(&session)) {
        return fail();
    }
    const struct page_bytes bytes = page_trace_encode(&session.capture.trace);
    page_trace_release(&session.capture.trace);
    return answer(bytes.data, bytes.size);
}

bool page_seek(double time_ns, uint32_t event)
{
    const double end_ns = (double)session.end_ns;
    if (!page_session_seek(
            &session, time_ns > 0 ? (uint64_t)(time_ns < end_ns ? time_ns : end_ns) : 0, event)) {
        return fail();
    }
    cJSON *state = cJSON_CreateObject();
    result_json_hash(state, "hash", sim_world_hash(session.world));
    result_json_u64(state, "events", sim_world_events(session.world));
    cJSON_AddItemToObject(state, "logs", page_describe_logs(session.world));
    return answer_json(state);
}

bool page_inevitable(void)
{
    cJSON *curve = page_session_inevitable(&session);
    return answer_json(curve ? curve : cJSON_CreateNull());
}

#ifdef PAGE_PLAYGROUND
bool page_film(double from_ns)
{
    char *text = page_film_take(&session, from_ns > 0 ? (uint64_t)from_ns : 0);
    return text ? answer(text, strlen(text)) : fail();
}

bool page_fields(void)
{
    char *text = page_fields_take(&session);
    return text ? answer(text, strlen(text)) : fail();
}
#endif
