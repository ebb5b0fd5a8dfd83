/* Any program as a node: it reads messages on its standard input and writes them on its standard
 * output, a JSON object a line, as Maelstrom's nodes do. docs/processes.md tells how to use it.
 *
 * In its group node 1 is "n1" or "n0" to the program, and so on; clients are "c" and a number. Its
 * messages travel through the simulated network unchanged. */
#include "nodes/process/process.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "nodes/base/settings.h"
#include "nodes/process/services.h"
#include "nodes/process/topology.h"
#include "nodes/process/workloads.h"
#include "sim/plan/product.h"
#include "sim/world/program.h"

enum message { REQUEST, REPLY };
static const char *const message_names[] = {"message", "reply", NULL};

enum timer { WAKE, TO_ITSELF, INIT, HALF_LINE };
static const char *const timer_names[] = {"wake", "to_itself", "init", "half_line", NULL};
#define BURST_MESSAGES 10000 /* A node may receive so many more than its message_limit allows. */
#define INIT_NS (10 * SIM_S) /* A program must have answered "init" by then. */
#define HALF_LINE_NS SIM_S   /* A thread may wait briefly between two parts of a line. */
#define TO_ITSELF_NS (10 * SIM_US) /* Delay of a message from the program to itself. */

enum fact { REPEATS };
static const struct sim_fact facts[] = {
    {.name = "repeats", .values = NODE_NAMES("exactly", "threads", "messages")}};

static const struct sim_setting settings[] = {
    {.name = "command",
     .type = SIM_SETTING_TEXT,
     .standard = {-1, -1},
     .starts = true,
     .summary = "the shell command that starts the program"},
    NODE_CHOICE("topology", 0, topology_names,
                "the neighbours that each node is given in the topology message at the start"),
    NODE_GROUP("services", -1, &services_protocol,
               "the group that answers messages to lin-kv, seq-kv, lww-kv and lin-tso"),
    NODE_COUNT(
        "first_id", 1, 0, 1,
        "1: programs have the ids n1, n2, ...; 0: n0, n1, ..., as with Maelstrom's --node-count"),
    NODE_FLAG("maelstrom", false,
              "send requests and validate answers as Maelstrom's tool does, and apply its checks"),
    NODE_DURATION("quiet_period", 0, 0, INT64_MAX,
                  "the time without requests between healing and one final read of each node; 0s: "
                  "nodes are read repeatedly"),
    NODE_DURATION("new_logs_every", 0, 0, INT64_MAX,
                  "how often clients of the kafka workload move on to empty logs; 0s: never"),
    NODE_COUNT("cpus", 2, 1, 64, "the number of cpus that the program sees"),
    NODE_SIZE("memory", INT64_C(2) << 30, INT64_C(1) << 20, INT64_MAX,
              "the limit for the program's memory, and again for its files"),
    NODE_TEXT("open_folders",
              "absolute folders, separated by ':', in which the program changes real files, such "
              "as coverage data"),
    NODE_TEXT(
        "user",
        "the user that the program starts as: root, another name, or uid[:gid]; 1000 unless given"),
    [PROCESS_MESSAGE_LIMIT] = {"message_limit", SIM_SETTING_COUNT, .maximum = 1000000000,
                               .summary = "the run ends if a node keeps receiving more messages a "
                                          "second than this from nodes and services; 0: no limit"},
};

/* A message of the program to itself, on its way. */
struct letter {
    struct letter *next;
    size_t size_bytes;
    char line[];
};

void process_fail(struct process_node *node, const char *format, ...)
{
    if (!node->problem[0]) {
        va_list arguments;
        va_start(arguments, format);
        (void)vsnprintf(node->problem, sizeof node->problem, format, arguments);
        va_end(arguments);
    }
}

static uint32_t first_id(const struct sim_env *env)
{
    return (uint32_t)sim_setting(env, PROCESS_FIRST_ID);
}

static void count_message(struct sim_env *env, bool of_client)
{
    sim_tell(env, WORKLOADS_TELL_MESSAGE, (const uint64_t[]){of_client}, 1);
}

/* ---- To the program ------------------------------------------------------------------------ */

void process_tell(struct process_node *node, struct sim_env *env, uint32_t client, uint64_t id,
                  cJSON *body)
{
    char from[16];
    char to[16];
    (void)snprintf(from, sizeof from, "c%u", client);
    (void)snprintf(to, sizeof to, "n%u", first_id(env) + topology_place(env));
    (void)cJSON_AddNumberToObject(body, "msg_id", (double)id);
    cJSON *message = cJSON_CreateObject();
    (void)cJSON_AddStringToObject(message, "src", from);
    (void)cJSON_AddStringToObject(message, "dest", to);
    (void)cJSON_AddItemToObject(message, "body", body);
    char *line = cJSON_PrintUnformatted(message);
    cJSON_Delete(message);
    if (line) {
        count_message(env, true);
        host_input(node->host, line, strlen(line));
    }
    cJSON_free(line);
}

static void start(struct process_node *node, struct sim_env *env)
{
    const char *folders = sim_setting_text(env, PROCESS_OPEN_FOLDERS);
    const struct machine_options options = {.cpus = (uint32_t)sim_setting(env, PROCESS_CPUS),
                                            .memory_bytes =
                                                (uint64_t)sim_setting(env, PROCESS_MEMORY),
                                            .user = sim_setting_text(env, PROCESS_USER),
                                            .open_folders = *folders ? folders : NULL};
    node->host = host_start(env, sim_setting_text(env, PROCESS_COMMAND), &options, WAKE);
    if (!node->host) {
        process_fail(
            node, "could not be started: the operating system refused to create another process");
        return;
    }
    sim_timer_set(env, INIT, INIT_NS);
    process_tell(node, env, 0, 1, topology_init(env, first_id(env)));
}

/* Send the program what it is ready for; false if there is nothing. As in Maelstrom, the topology
 * follows once "init" is answered. Operations wait for both, so that a start is no failure. */
static bool feed(struct process_node *node, struct sim_env *env)
{
    const uint32_t shape = (uint32_t)sim_setting(env, PROCESS_TOPOLOGY);
    if (node->stage == PROCESS_INITIALISED && shape != TOPOLOGY_NONE) {
        node->stage = PROCESS_INTRODUCED;
        process_tell(node, env, 0, 2, topology_message(env, first_id(env), shape));
        return true;
    }
    if (node->stage == PROCESS_INITIALISED ||
        (node->stage == PROCESS_INTRODUCED && host_is_idle(node->host))) {
        node->stage = PROCESS_SERVING;
    }
    return node->stage == PROCESS_SERVING && requests_send_one(node, env);
}

static void publish_repeats(const struct process_node *node, struct sim_env *env)
{
    sim_publish(env, REPEATS, host_repeats(node->host));
    if (host_repeats(node->host) == PROCESS_REPEATS_MESSAGES) {
        sim_uses_real_clock(env);
    }
}

static void init_timed_out(struct process_node *node, struct sim_env *env)
{
    if (host_repeats(node->host) == PROCESS_REPEATS_MESSAGES) { /* It may wait for a real timer. */
        publish_repeats(node, env);
        sim_note(env, "A program that uses the real clock did not answer the message \"init\".");
        return;
    }
    const bool waits = host_is_idle(node->host) && !host_has_timeout(node->host);
    process_fail(node, "%shas not answered the message \"init\" in 10 s",
                 waits ? "waits for more input, but " : "");
}

/* ---- From the program ---------------------------------------------------------------------- */

/* To "init" or "topology". */
static void answer_start(struct process_node *node, struct sim_env *env, const cJSON *body,
                         const char *line)
{
    if (body_is_error(body)) {
        process_fail(node, "returned an error for a start-up message: %s", line);
    }
    if (node->stage == PROCESS_STARTING) {
        publish_repeats(node, env);
        sim_timer_cancel(env, INIT);
        node->stage = PROCESS_INITIALISED;
    } else if (node->stage == PROCESS_INTRODUCED) {
        node->stage = PROCESS_SERVING;
    }
}

/* The number after a letter: "n3" is 3. UINT32_MAX if it is none. */
static uint32_t number_of(const char *name, char letter)
{
    char *end;
    const unsigned long number = name[0] == letter ? strtoul(name + 1, &end, 10) : 0;
    return name[0] == letter && end != name + 1 && *end == '\0' && number < UINT32_MAX
               ? (uint32_t)number
               : UINT32_MAX;
}

static void post(struct process_node *node, struct sim_env *env, const char *line)
{
    const size_t length = strlen(line);
    struct letter *letter = sim_alloc(env, sizeof *letter + length);
    if (!letter) {
        return;
    }
    memcpy(letter->line, line, length);
    letter->size_bytes = length;
    struct letter **last = &node->letters;
    while (*last) {
        last = &(*last)->next;
    }
    if (last == &node->letters) {
        sim_timer_set(env, TO_ITSELF, TO_ITSELF_NS);
    }
    *last = letter;
}

/* False if there is no service of that name. */
static bool ask_service(struct process_node *node, struct sim_env *env, const char *name,
                        const char *line)
{
    const int64_t group = sim_setting(env, PROCESS_SERVICES);
    const uint32_t size = group < 0 ? 1 : sim_group_size_of(env, (uint32_t)group);
    const uint32_t place = services_place(name, size);
    if (place == SIM_NOBODY) {
        return false;
    }
    if (group < 0) {
        process_fail(node,
                     "needs a group of kind \"services\", named in its setting \"services\": %s",
                     line);
        return true;
    }
    sim_send_as(env, sim_group_member_of(env, (uint32_t)group, place), &services_protocol,
                SERVICES_REQUEST, line, (uint32_t)strlen(line));
    return true;
}

static void deliver(struct process_node *node, struct sim_env *env, const char *line)
{
    cJSON *message = body_parse(line, strlen(line));
    cJSON *body = body_field(message, "body");
    const char *to = body_text(message, "dest");
    const uint32_t client = to ? number_of(to, 'c') : UINT32_MAX;
    const uint32_t place = to ? number_of(to, 'n') - first_id(env) : UINT32_MAX;
    count_message(env, client != UINT32_MAX);
    if (!to || !cJSON_IsObject(body)) {
        process_fail(node, "wrote a line that is not a valid message: %s", line);
    } else if (client == 0) {
        answer_start(node, env, body, line);
    } else if (client != UINT32_MAX) {
        requests_answer(node, env, client, body, line);
    } else if (place >= sim_group_size(env)) {
        if (!ask_service(node, env, to, line)) {
            process_fail(node, "sent a message to a node that does not exist%s: %s",
                         strcmp(to, "n0") == 0 ? " (with \"first_id\": 0 it would)" : "", line);
        }
    } else if (place == topology_place(env)) {
        post(node, env, line);
    } else {
        const bool reply = body_field(body, "in_reply_to");
        sim_send(env, sim_group_member(env, place), reply ? REPLY : REQUEST, line,
                 (uint32_t)strlen(line));
    }
    cJSON_Delete(message);
}

static bool begins(const char *line, const char *prefix)
{
    return strncmp(line, prefix, strlen(prefix)) == 0;
}

/* Runtimes print the cause of a crash, and a stack trace. Most indent the trace, and Rust and
 * Node.js add a last line. Go prints the cause first, and indents only half of the trace. */
static void hear(struct process_node *node, struct sim_env *env, const char *line)
{
    sim_log(env, "%s", line);
    const bool panics = begins(line, "panic: ") || begins(line, "fatal error: ");
    const bool is_trace = strchr(" \t}", line[0]) || begins(line, "note: run with `RUST_") ||
                          begins(line, "Node.js v");
    if (panics || (!node->panicked && !is_trace)) {
        (void)snprintf(node->last_words, sizeof node->last_words, "%s", line);
        node->panicked = panics;
    }
}

static void take_notice(struct process_node *node, struct sim_env *env,
                        const struct machine_notice *notice)
{
    switch (notice->kind) {
    case MACHINE_OUTPUT:
        node->panicked = false;
        node->in_line = false;
        if (!node->problem[0]) {
            deliver(node, env, notice->text);
        }
        break;
    case MACHINE_LOG:
        hear(node, env, notice->text);
        break;
    case MACHINE_REPORT:
        process_fail(node, "has a report of %s", notice->text);
        break;
    case MACHINE_LIMIT:
        sim_give_up(env, notice->text);
        break;
    case MACHINE_ENDED:
    case MACHINE_FAILED:
        process_fail(node, "%s%s%s", notice->text, node->last_words[0] ? "; its last output: " : "",
                     node->last_words);
        break;
    case MACHINE_LISTENS:
        break;
    }
}

/* Send what the program has written, and give it what waits for it. */
static void exchange(struct process_node *node, struct sim_env *env)
{
    do {
        for (struct machine_notice notice; host_next(node->host, &notice);) {
            take_notice(node, env, &notice);
        }
    } while (!node->problem[0] && feed(node, env));
    if (!node->in_line && host_is_idle(node->host) && host_half_line(node->host)) {
        node->in_line = true;
        sim_timer_set(env, HALF_LINE, HALF_LINE_NS);
    }
}

/* ---- The kind ------------------------------------------------------------------------------ */

/* Programs that pass messages around without end make a run take hours. */
static void check_flood(struct process_node *node, struct sim_env *env)
{
    const uint64_t limit = (uint64_t)sim_setting(env, PROCESS_MESSAGE_LIMIT);
    if (limit == 0) {
        return;
    }
    const uint64_t now_ns = sim_monotonic_ns(env);
    const uint64_t gap_ns = SIM_S / limit;
    node->flood_end_ns = (node->flood_end_ns > now_ns ? node->flood_end_ns : now_ns) + gap_ns;
    if (node->flood_end_ns - now_ns > BURST_MESSAGES * gap_ns) {
        char why[200];
        (void)snprintf(why, sizeof why,
                       "receives more than %" PRIu64
                       " messages a second. The programs probably pass "
                       "messages around without end; if not, raise the setting \"message_limit\"",
                       limit);
        sim_give_up(env, why);
    }
}

static void open_letter(struct process_node *node, struct sim_env *env)
{
    struct letter *letter = node->letters;
    node->letters = letter->next;
    if (node->letters) {
        sim_timer_set(env, TO_ITSELF, TO_ITSELF_NS);
    }
    host_input(node->host, letter->line, letter->size_bytes);
    sim_release(env, letter);
}

static void handle(struct process_node *node, struct sim_env *env, const struct sim_event *event)
{
    if (event->kind == SIM_EVENT_MESSAGE && event->protocol != &machine_protocol) {
        if (event->protocol) { /* A service has sent it. */
            count_message(env, false);
        }
        check_flood(node, env);
        host_input(node->host, (const char *)event->data, event->size_bytes);
    } else if (event->kind == SIM_EVENT_OPERATION) {
        requests_add(node, env, event->operation);
    } else if (event->kind == SIM_EVENT_TIMER && event->timer == TO_ITSELF) {
        open_letter(node, env);
    } else if (event->kind == SIM_EVENT_TIMER && event->timer == INIT) {
        init_timed_out(node, env);
    } else if (event->kind == SIM_EVENT_TIMER && event->timer == HALF_LINE && node->in_line &&
               host_half_line(node->host)) {
        process_fail(node, "stopped in the middle of a line of output: %s",
                     host_half_line(node->host));
    }
}

static void process_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct process_node *node = state;
    if (event->kind == SIM_EVENT_BOOT) {
        start(node, env);
    } else if (!host_event(node->host, event)) {
        handle(node, env, event);
    }
    if (node->host) {
        exchange(node, env);
    }
    if (node->problem[0]) {
        sim_fail(env, "`%.60s` %s", sim_setting_text(env, PROCESS_COMMAND), node->problem);
    }
}

static void process_stopped(void *state)
{
    struct process_node *node = state;
    host_stop(node->host);
    node->host = NULL;
    requests_release(node);
}

const struct sim_node_kind process_kind = {
    .name = "process",
    .summary = "Any program that speaks Maelstrom's protocol on standard input and output.",
    .state_bytes = sizeof(struct process_node),
    .event = process_event,
    .stopped = process_stopped,
    .message_names = message_names,
    .timer_names = timer_names,
    .settings = settings,
    .setting_count = sizeof settings / sizeof *settings,
    .facts = facts,
    .fact_count = sizeof facts / sizeof *facts,
    .streams = true,
    .protocols = (const struct sim_protocol *const[]){&services_protocol, &machine_protocol, NULL},
    .tells = workloads_tells,
    .tell_count = WORKLOADS_TELLS,
    .replies = (const char *const[]){"reply", NULL},
    .operations = workloads_operations,
    .operation_count = WORKLOADS_COUNT,
    .objects = UINT32_C(1) << SIM_OBJECT_REGISTER | UINT32_C(1) << SIM_OBJECT_LIST,
    .checks = workloads_checks,
    .check_count = WORKLOADS_CHECKS,
    .hunting =
#include "nodes/process/hunt.def"
};
