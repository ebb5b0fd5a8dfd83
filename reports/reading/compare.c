#include "reports/reading/compare.h"
#include "reports/story/event_words.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { WORDS_MAX = 1024 };

struct compare {
    struct reading *reading;
    const struct reading_run *run;
    sqlite3_stmt *events; /* NULL: the recording has no event rows. */
    struct sim_sink sink;
    bool exhausted; /* All recorded events have been compared. */
    bool broken;    /* The recording could not be read on. */
    /* The first difference; a missing event has sequence 0. */
    bool differs;
    struct sim_record recorded;
    struct sim_record now;
    char words[WORDS_MAX];
    uint64_t first;
    uint64_t last;
};

/* ---- Comparing events --------------------------------------------------------------------------
 */

/* False at the end of what was recorded. */
static bool next_recorded(struct compare *compare, struct sim_record *r)
{
    sqlite3_stmt *s = compare->events;
    const int got = compare->exhausted ? SQLITE_DONE : sqlite3_step(s);
    if (got != SQLITE_ROW) {
        compare->exhausted = true;
        compare->broken |= got != SQLITE_DONE;
        return false;
    }
    *r = reading_record(s);
    return true;
}

/* The names of the fields in which two records differ; "" if they are the same. */
static struct event_text differences(const struct sim_record *x, const struct sim_record *y)
{
    static const char *const names[] = {"sequence", "time", "kind", "node", "peer",
                                        "detail",   "size", "a",    "b"};
    const bool differs[] = {x->sequence != y->sequence,
                            x->time_ns != y->time_ns,
                            x->kind != y->kind,
                            x->node != y->node,
                            x->peer != y->peer,
                            x->detail != y->detail,
                            x->size_bytes != y->size_bytes,
                            x->a != y->a,
                            x->b != y->b};
    struct event_text list;
    list.text[0] = '\0';
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if (differs[i]) {
            SIM_APPEND(list.text, "%s%s", *list.text ? ", " : "", names[i]);
        }
    }
    return list;
}

static void record(void *context, const struct sim_record *now)
{
    struct compare *compare = context;
    if (compare->differs || compare->exhausted) {
        return;
    }
    struct sim_record recorded = {.sequence = 0};
    if (!next_recorded(compare, &recorded)) {
        /* After the end of an unfinished or damaged recording nothing can be compared. */
        if (compare->broken || !compare->run->finished) {
            return;
        }
    } else if (!*differences(&recorded, now).text) {
        return;
    }
    compare->differs = true;
    compare->recorded = recorded;
    compare->now = *now;
}

struct compare *compare_new(struct reading *reading)
{
    const struct reading_run *run = reading_run(reading);
    if (!run) {
        return NULL;
    }
    struct compare *compare = calloc(1, sizeof *compare);
    if (!compare) {
        reading_fail(reading, "out of memory");
        return NULL;
    }
    compare->reading = reading;
    compare->run = run;
    compare->sink = (struct sim_sink){.context = compare, .record = record};
    if (reading_level(reading) == RECORDING_OUTCOME) {
        return compare;
    }
    compare->sink.kinds = recording_level_kinds(reading_level(reading));
    compare->events = reading_query(reading, READING_EVENTS);
    if (!compare->events) {
        compare_free(compare);
        return NULL;
    }
    return compare;
}

void compare_free(struct compare *compare)
{
    if (compare) {
        sqlite3_finalize(compare->events);
        free(compare);
    }
}

const struct sim_sink *compare_sink(struct compare *compare)
{
    return &compare->sink;
}

/* ---- Descriptions
 * -------------------------------------------------------------------------------- */

/* Times are exact, because two runs may differ by a nanosecond. */
static void say_record(struct compare *compare, const struct sim_plan *plan,
                       const struct sim_record *r)
{
    if (r->sequence == 0) {
        SIM_APPEND(compare->words, "the run had ended");
        return;
    }
    SIM_APPEND(compare->words, "event %" PRIu64 " at %" PRIu64 ".%09" PRIu64 " s: ", r->sequence,
               r->time_ns / SIM_S, r->time_ns % SIM_S);
    event_append(compare->words, sizeof compare->words, plan, r, (struct event_parts){0});
    SIM_APPEND(compare->words, " (detail %u, size %u, a %" PRIu64 ", b %" PRIu64 ")",
               (unsigned)r->detail, (unsigned)r->size_bytes, r->a, r->b);
}

static void say_event(struct compare *compare, const struct sim_plan *plan)
{
    SIM_APPEND(compare->words, "\n  recorded: ");
    say_record(compare, plan, &compare->recorded);
    SIM_APPEND(compare->words, "\n  replayed: ");
    say_record(compare, plan, &compare->now);
    if (compare->recorded.sequence != 0 && compare->now.sequence != 0) {
        SIM_APPEND(compare->words, "\n  they differ in: %s",
                   differences(&compare->recorded, &compare->now).text);
    }
}

/* ---- The whole ------------------------------------------------------------------------------- */

/* The first block of events whose checkpoints differ; false if there is none. */
static bool differing_block(const struct reading_run *run, uint64_t hash, uint64_t events,
                            const uint64_t *checkpoints, size_t checkpoint_count, uint64_t *first,
                            uint64_t *last)
{
    const size_t both =
        run->checkpoint_count < checkpoint_count ? run->checkpoint_count : checkpoint_count;
    size_t i = 0;
    while (i < both && run->checkpoints[i] == checkpoints[i]) {
        i++;
    }
    if (i == both && run->hash == hash && run->events == events) {
        return false;
    }
    *first = i * SIM_CHECKPOINT_EVERY + 1;
    *last = (i + 1) * SIM_CHECKPOINT_EVERY;
    if (i == both) { /* The last block of one of them is shorter. */
        const uint64_t longer = run->events > events ? run->events : events;
        *last = longer < *last ? longer : *last;
    }
    return true;
}

static uint64_t earlier(uint64_t x, uint64_t y)
{
    return x == 0 || (y != 0 && y < x) ? y : x;
}

static void conclude(struct compare *compare, const struct sim_plan *plan, bool block_differs)
{
    if (compare->differs) {
        const uint64_t event = earlier(compare->recorded.sequence, compare->now.sequence);
        if (!block_differs || event <= compare->last) {
            /* Only level trace has all events, so that this is certainly the first difference. */
            const bool exact = reading_level(compare->reading) == RECORDING_TRACE;
            compare->first = exact || !block_differs ? event : compare->first;
            compare->last = event;
            SIM_APPEND(compare->words, exact ? "The first event that differs:"
                                             : "The first recorded event that differs:");
            say_event(compare, plan);
            return;
        }
    }
    if (!block_differs) {
        return;
    }
    if (compare->events && reading_level(compare->reading) == RECORDING_TRACE) {
        SIM_APPEND(compare->words, "All events are the same, but the hashes differ: the recording "
                                   "was modified, or this version computes hashes differently.");
        return;
    }
    SIM_APPEND(compare->words,
               "The first difference is between events %" PRIu64 " and %" PRIu64
               ". A recording at --level trace would show the exact event.",
               compare->first, compare->last);
}

bool compare_finish(struct compare *compare, uint64_t hash, uint64_t events,
                    const uint64_t *checkpoints, size_t checkpoint_count,
                    const struct sim_plan *plan)
{
    const struct reading_run *run = compare->run;
    struct sim_record left = {.sequence = 0};
    if (compare->events && !compare->differs && next_recorded(compare, &left)) {
        compare->differs = true;
        compare->recorded = left;
        compare->now = (struct sim_record){.sequence = 0};
    }
    if (compare->broken) {
        SIM_APPEND(compare->words, "%s is damaged and cannot be compared.",
                   reading_file(compare->reading));
        return false;
    }
    const bool block_differs =
        run->finished && differing_block(run, hash, events, checkpoints, checkpoint_count,
                                         &compare->first, &compare->last);
    if (!compare->differs && !block_differs) {
        return true;
    }
    if (run->finished) {
        SIM_APPEND(compare->words,
                   "Recorded: %" PRIu64 " events, hash %016" PRIx64 ". Replayed: %" PRIu64
                   " events, hash %016" PRIx64 ".\n",
                   run->events, run->hash, events, hash);
    }
    conclude(compare, plan, block_differs);
    return false;
}

const char *compare_difference(const struct compare *compare)
{
    return compare->words;
}

void compare_where(const struct compare *compare, uint64_t *first, uint64_t *last)
{
    *first = compare->first;
    *last = compare->last;
}
