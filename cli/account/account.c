#include "cli/account/account.h"

#include <inttypes.h>

#include "cli/account/connections.h"
#include "reports/story/result_json.h"
#include "reports/story/story.h"
#include "scenarios/src/run/outcome.h"
#include "sim/base/heap.h"
#include "sim/base/sort.h"
#include "sim/world/tests.h"

#define QUOTE_BYTES 260
#define BRIEF_WIDTH 260
#define MATCHED_BYTES 32         /* Of a verdict's message, which may join several lines. */
#define OVERDUE_NS (10 * SIM_MS) /* A client that closes sooner expected no reply. */
#define QUOTED_MAX 3             /* Connections for each fault. */

enum section { FAULTS, FILES, OUTPUT, LOGS, SECTION_COUNT };
static const char *const titles[SECTION_COUNT] = {"Faults, and the requests that they hit",
                                                  "Files that a power cut damaged",
                                                  "The test's output", "All logs"};

struct line {
    uint64_t time_ns;
    uint32_t node; /* SIM_NOBODY: the line is Fallacy's. */
    enum section section;
    bool is_logged; /* It is also in LOGS. */
    char *text;
};

struct account {
    const struct sim_plan *plan;
    struct sim_world *const *world;
    struct sim_sink sink;
    struct sim_sink next;
    struct connections connections;
    struct sim_record fault;   /* The latest that was told. */
    struct sim_record waiting; /* A fault that lasts, and has hit no request yet, if `b` is set. */
    struct line *lines;
    size_t line_count;
};

static void add(struct account *a, enum section section, bool is_logged, uint32_t node,
                const char *text)
{
    char *copy = strdup(text);
    if (!copy || !sim_heap_room(&a->lines, a->line_count, sizeof *a->lines)) {
        free(copy);
        return;
    }
    const uint64_t now_ns = *a->world ? sim_world_now_ns(*a->world) : 0;
    a->lines[a->line_count++] = (struct line){now_ns, node, section, is_logged, copy};
}

/* ---- Connections ----------------------------------------------------------------------------- */

static void tell_connection(struct account *a, const struct connection *c, const char *news)
{
    char text[QUOTE_BYTES] = "";
    SIM_APPEND(text, "  connection %s:%u -> %s:%u %s",
               a->plan->nodes[c->ends[SIDE_CLIENT].node].name, c->ends[SIDE_CLIENT].port,
               a->plan->nodes[c->ends[SIDE_SERVER].node].name, c->ends[SIDE_SERVER].port, news);
    add(a, FAULTS, false, SIM_NOBODY, text);
}

static void quote(struct account *a, struct connection *c, bool is_busy)
{
    c->is_marked = true;
    tell_connection(a, c,
                    !is_busy                    ? "is idle, after"
                    : c->speaker == SIDE_CLIENT ? "has a request without a reply"
                                                : "has a reply in flight");
    for (unsigned side = SIDE_CLIENT; side <= c->speaker; side++) {
        char text[QUOTE_BYTES] = "";
        SIM_APPEND(text, "    %-8s ", side == SIDE_CLIENT ? "request" : "reply");
        connection_quote(&c->ends[side], text, sizeof text);
        if (c->ends[side].turn_bytes > 0) {
            add(a, FAULTS, false, SIM_NOBODY, text);
        }
    }
}

static bool is_hit(const struct connection *c, const struct sim_record *fault)
{
    const uint32_t client = c->ends[SIDE_CLIENT].node;
    const uint32_t server = c->ends[SIDE_SERVER].node;
    return c->spoke_ns > 0 && (client == fault->node || server == fault->node) &&
           (fault->peer == SIM_NOBODY || client == fault->peer || server == fault->peer);
}

/* Quote the connections that are busy, or else the one that was used last. */
static void tell_hit(struct account *a, const struct sim_record *fault)
{
    struct connection *idle = NULL;
    uint32_t quoted = 0;
    for (size_t i = 0; i < CONNECTIONS_MAX; i++) {
        struct connection *c = &a->connections.list[i];
        const bool has_just_sent = c->spoke_ns == fault->time_ns;
        if (!is_hit(c, fault) || (c->is_closed && !has_just_sent)) {
            continue;
        }
        if ((has_just_sent || c->speaker == SIDE_CLIENT) && quoted++ < QUOTED_MAX) {
            quote(a, c, true);
        }
        idle = !idle || c->used > idle->used ? c : idle;
        c->is_closed |= fault->detail == SIM_FAULT_DISCONNECT || fault->detail == SIM_FAULT_CRASH;
    }
    if (idle && quoted == 0) {
        quote(a, idle, false);
    }
    if (sim_fault_can_end(fault->detail) && fault->detail != SIM_FAULT_HOLD) {
        a->waiting = *fault;
    }
}

/* ---- The sink -------------------------------------------------------------------------------- */

/* Is the request overdue while the latest fault lasts, or was it sent before that ended? */
static bool has_waited(const struct account *a, const struct connection *c, uint64_t now_ns)
{
    return c->speaker == SIDE_CLIENT && c->spoke_ns > 0 && now_ns > c->spoke_ns + OVERDUE_NS &&
           (c->spoke_ns <= a->fault.time_ns || (a->fault.b && sim_fault_can_end(a->fault.detail)));
}

static void on_packet(void *context, const struct sim_sent *packet)
{
    struct account *a = context;
    struct connection *c = NULL;
    const enum connection_news news = connections_take(&a->connections, packet, &c);
    if (news == CONNECTION_NEW_TURN && c->speaker == SIDE_CLIENT) {
        c->is_marked = false;
        if (a->waiting.b && is_hit(c, &a->waiting)) {
            a->waiting.b = false;
            quote(a, c, true);
        }
    } else if (news == CONNECTION_CLOSED && (c->is_marked || has_waited(a, c, packet->time_ns))) {
        if (!c->is_marked) {
            quote(a, c, true);
        }
        char text[QUOTE_BYTES] = "";
        SIM_APPEND(text, "is closed by %s", a->plan->nodes[packet->from].name);
        tell_connection(a, c, text);
    }
    if (a->next.sent) {
        a->next.sent(a->next.context, packet);
    }
}

static void on_record(void *context, const struct sim_record *r)
{
    struct account *a = context;
    struct sim_fault_at_hand at;
    if (a->next.kinds >> r->kind & 1) {
        a->next.record(a->next.context, r);
    }
    if (r->kind != SIM_REC_FAULT || !sim_world_fault_at_hand(*a->world, &at)) {
        return;
    }
    if (r->time_ns != a->fault.time_ns || r->a != a->fault.a || r->b != a->fault.b) {
        add(a, FAULTS, true, SIM_NOBODY, story_tell_fault(*a->world, r).words);
    }
    a->fault = *r;
    for (uint32_t i = 0; r->detail == SIM_FAULT_DISCONNECT && i < a->plan->node_count; i++) {
        a->fault.peer = strcmp(a->plan->nodes[i].name, at.file) == 0 ? i : a->fault.peer;
    }
    if (r->b) {
        tell_hit(a, &a->fault);
    } else if (r->a == a->waiting.a) {
        a->waiting.b = false;
    }
}

static void on_log(void *context, uint64_t sequence, uint64_t time_ns, uint32_t node,
                   const char *line)
{
    struct account *a = context;
    const struct sim_node_kind *kind = a->plan->nodes[node].kind;
    enum section section = kind && kind->product && kind->product->is_test ? OUTPUT : LOGS;
    if (kind && *a->world && sim_world_is_narrating(*a->world, node)) {
        section = strstr(line, "the power cut ") == line ? FILES : LOGS;
    }
    add(a, section, true, node, line);
    if (a->next.log) {
        a->next.log(a->next.context, sequence, time_ns, node, line);
    }
}

struct account *account_new(const struct sim_plan *plan, struct sim_world *const *world,
                            const struct sim_sink *next)
{
    struct account *a = sim_plan_test(plan) ? calloc(1, sizeof *a) : NULL;
    if (a) {
        a->plan = plan;
        a->world = world;
        a->next = next ? *next : a->next;
        a->sink =
            (struct sim_sink){a, a->next.kinds | 1u << SIM_REC_FAULT, on_record, on_log, on_packet};
    }
    return a;
}

void account_free(struct account *account)
{
    if (account) {
        for (size_t i = 0; i < account->line_count; i++) {
            free(account->lines[i].text);
        }
        free(account->lines);
        free(account);
    }
}

const struct sim_sink *account_sink(const struct account *account)
{
    return &account->sink;
}

/* ---- Sections -------------------------------------------------------------------------------- */

/* Brief logs leave out what the other sections show, except the faults. */
static bool belongs(const struct line *line, enum section section, size_t lines_max)
{
    return line->section == section ||
           (section == LOGS && line->is_logged &&
            (line->section == FAULTS || lines_max > ACCOUNT_LINES_BRIEF));
}

static void print_line(const struct account *a, const struct line *line, enum section section,
                       int width, FILE *stream)
{
    if (section != OUTPUT) {
        (void)fprintf(stream, "%4" PRIu64 ".%06" PRIu64 " s", line->time_ns / SIM_S,
                      line->time_ns % SIM_S / SIM_US);
    }
    if (section == LOGS || section == FILES) {
        (void)fprintf(stream, "  %-8s",
                      line->node == SIM_NOBODY ? "FAULT" : a->plan->nodes[line->node].name);
    }
    (void)fprintf(stream, "  %.*s\n", width, line->text);
}

static void print_left_out(size_t count, const char *which, FILE *stream)
{
    if (count > 0) {
        (void)fprintf(stream, "  ... %zu %s line%s\n", count, which, SIM_PLURAL(count));
    }
}

/* The first line of the test's output with the message that the verdict quotes, or NULL. */
static const struct line *failing_line(const struct account *a)
{
    const struct sim_plan_check *check =
        *a->world ? outcome_first_violated(*a->world, "all") : NULL;
    if (!check) {
        return NULL;
    }
    const struct outcome_failure failure = outcome_failure_of(*a->world, check);
    for (const char *at = strstr(failure.detail, ": "); at; at = strstr(at + 1, ": ")) {
        char message[MATCHED_BYTES] = "";
        SIM_APPEND(message, "%.*s", MATCHED_BYTES - 1, at + 2);
        for (size_t i = 0; i < a->line_count; i++) {
            if (a->lines[i].section == OUTPUT && strstr(a->lines[i].text, message)) {
                return &a->lines[i];
            }
        }
    }
    return NULL;
}

/* A long section shows the lines around the failure or its last fault, or else its end. That of the
 * faults shows its start. */
static void print_section(const struct account *a, enum section section, size_t lines_max,
                          FILE *stream)
{
    const struct line *failing = section == OUTPUT ? failing_line(a) : NULL;
    size_t count = 0;
    size_t anchor = SIZE_MAX;
    for (size_t i = 0; i < a->line_count; i++) {
        if (belongs(&a->lines[i], section, lines_max)) {
            anchor = a->lines[i].section == FAULTS || &a->lines[i] == failing ? count : anchor;
            count++;
        }
    }
    const size_t first = section == FAULTS ? 0
                                           : sim_min(anchor - sim_min(anchor, lines_max / 2),
                                                     count - sim_min(count, lines_max));
    const size_t end = sim_min(count, first + lines_max);
    print_left_out(first, "earlier", stream);
    for (size_t i = 0, place = 0; place < end; i++) {
        if (belongs(&a->lines[i], section, lines_max) && place++ >= first) {
            print_line(a, &a->lines[i], section, lines_max > ACCOUNT_LINES_BRIEF ? -1 : BRIEF_WIDTH,
                       stream);
        }
    }
    print_left_out(count - end, "later", stream);
}

cJSON *account_json(const struct account *account, size_t lines_max)
{
    cJSON *sections = cJSON_CreateArray();
    for (enum section section = FAULTS; section < SECTION_COUNT; section++) {
        char *text = NULL;
        size_t size_bytes = 0;
        FILE *stream = open_memstream(&text, &size_bytes);
        if (stream) {
            print_section(account, section, lines_max, stream);
        }
        if (stream && fclose(stream) == 0 && size_bytes > 0) {
            cJSON *row = result_json_row(sections);
            result_json_text(row, "title", titles[section]);
            result_json_text(row, "text", text);
        }
        free(text);
    }
    return sections;
}

void account_print(const struct account *account, size_t lines_max, FILE *stream)
{
    cJSON *sections = account_json(account, lines_max);
    for (const cJSON *row = sections ? sections->child : NULL; row; row = row->next) {
        (void)fprintf(stream, "\n%s:\n%s", cJSON_GetStringValue(cJSON_GetObjectItem(row, "title")),
                      cJSON_GetStringValue(cJSON_GetObjectItem(row, "text")));
    }
    cJSON_Delete(sections);
}
