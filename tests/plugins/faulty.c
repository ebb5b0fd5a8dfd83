/* A plug-in with one fault, chosen by a macro such as -DCRASH: the program must report it. */
#include <pthread.h>
#include <stdlib.h>
#include <time.h>

#include "nodes/plugin/plugin.h"

#ifdef VERSION
#undef FALLACY_INTERFACE
#define FALLACY_INTERFACE 1000
#endif

#ifdef CRASH
__attribute__((constructor)) static void crash(void)
{
    abort();
}
#endif

/* Built without -fvisibility=hidden. The program has loaded a library with a function of this name;
 * that one answers 0. */
int raft_init(void *raft, void *io, void *fsm, uint64_t id, const char *address);
int raft_init(void *raft, void *io, void *fsm, uint64_t id, const char *address)
{
    return 4711;
}

static void event(void *state, struct sim_env *env, const struct sim_event *event)
{
#ifdef CLOCK
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    sim_publish(env, 0, now.tv_nsec);
#elif defined THREAD
    pthread_t thread;
    pthread_create(&thread, NULL, NULL, NULL);
#elif defined ASSERTION
    assert(!"this node works");
#elif defined VOTES /* The first node fails once two others have replied. */
    if (event->kind == SIM_EVENT_BOOT && sim_self(env) == 0) {
        sim_send(env, 1, 0, "", 1);
        sim_send(env, 2, 0, "", 1);
    } else if (event->kind == SIM_EVENT_MESSAGE && event->message_kind == 0) {
        sim_send(env, event->from, 1, "", 1);
    } else if (event->kind == SIM_EVENT_MESSAGE && ++*(uint64_t *)state == 2) {
        sim_publish(env, 0, 1);
        sim_fail(env, "elected");
    }
#endif
    if (raft_init(NULL, NULL, NULL, 1, "") != 4711) {
        sim_fail(env, "raft_init() is that of another library");
    }
    sim_log(env, "my own raft_init()");
}

#ifdef NAMESAKE
#define NAME "raft"
#else
#define NAME "faulty"
#endif

static const char *const message_names[] = {"vote", "vote_reply", NULL};
#ifdef OLDER_CHECKS /* Compiled when a check had fewer members. */
static const char *const checks[][2] = {{"first_check", "One."}, {"second_check", "Another."}};
#endif
static const struct sim_node_kind faulty = {
#ifdef INCOMPLETE
    .consensus = &(const struct sim_consensus){.log_file = 0},
#elif defined OLDER_CHECKS
    .checks = (const void *)checks,
    .check_count = 2,
#elif defined VOTES
    .facts = (const struct sim_fact[]){{"role", (const char *const[]){"follower", "leader", NULL}}},
    .fact_count = 1,
#endif
#ifdef HUNTING
    .hunting = HUNTING,
#endif
    .name = NAME,
    .summary = "",
    .state_bytes = 8,
    .event = event,
    .message_names = message_names};
static const struct sim_node_kind *const kinds[] = {&faulty, NULL};
#ifdef OLDER /* Compiled when a node kind had fewer members. */
const struct fallacy_plugin fallacy_plugin = {FALLACY_INTERFACE,
                                              offsetof(struct sim_node_kind, timer_names), kinds};
#elif defined OLDER_CHECKS
const struct fallacy_plugin fallacy_plugin = {FALLACY_INTERFACE, sizeof faulty, kinds,
                                              sizeof *checks};
#elif defined VOTES /* Compiled when kinds did not declare their replies. */
const struct fallacy_plugin fallacy_plugin = {FALLACY_INTERFACE,
                                              offsetof(struct sim_node_kind, replies), kinds};
#elif !defined SYMBOL
FALLACY_PLUGIN(kinds);
#endif
