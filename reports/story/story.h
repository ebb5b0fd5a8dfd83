/* The short story of a run: faults and leaders, as lines in order of time. A sink collects them
 * during the run. */
#ifndef SCENARIOS_STORY_H
#define SCENARIOS_STORY_H

#include "reports/story/event_words.h"

#define STORY_LINES_MAX 256 /* The rest is counted. */

struct story_line {
    uint64_t time_ns;
    struct sim_record record; /* The first one of the line; all zero for other lines. */
    struct event_text nodes;  /* To which the same happened at the same time. */
    bool leadership;          /* A change of leaders, */
    uint32_t more;            /* followed by so many more, */
    uint64_t until_ns;        /* until this time. */
    char words[240];
};

struct story {
    const struct sim_plan *plan;
    struct sim_world *const *world; /* Set when the run begins. */
    const struct sim_sink *next;    /* A recording, which gets every record it wants; or NULL. */
    struct sim_sink sink;           /* To give to the world. */
    uint64_t stop_at;               /* See story_stop_at(). */
    void (*stop)(const void *context);
    const void *stop_context;
    struct story_line lines[STORY_LINES_MAX];
    size_t line_count;
    size_t left_out;
    uint64_t terms[SIM_NODES_MAX];     /* The last that each node published. */
    uint64_t led_terms[SIM_NODES_MAX]; /* The last in which it led. */
    bool killed[SIM_NODES_MAX];        /* Its crash has been told as a kill. */
    char call[100];     /* Of a tied fault whose line follows: see struct story_fault. */
    uint32_t leader;    /* The latest leader. */
    uint64_t settle_ns; /* When a quorum was healed; 0: not yet. */
    uint64_t cut_ns; /* When a partition began whose effect on majorities is not described yet; else
                      * SIM_NEVER. */
};

/* `next` may be NULL. The story must not move while its sink is in use, and `world` must point to
 * the pointer that sim_world_new() fills in. */
void story_init(struct story *story, const struct sim_plan *plan, struct sim_world *const *world,
                const struct sim_sink *next);
/* Before the run: call `stop` at this event, for a debugger; 0: never. */
void story_stop_at(struct story *story, uint64_t event, void (*stop)(const void *context),
                   const void *context);

struct story_text {
    char text[320];
};
/* The words of a line, and after `separator` how many more changes of leaders it stands for. */
struct story_text story_line_text(const struct story_line *line, const char *separator);

struct story_fault {
    char words[240]; /* "partition begins: n1 to n2, one way" */
    char scope[200]; /* "n1 to n2, one way"; "" if the fault has no nodes. */
    char call[100];  /* The end of `words`: " just after it syncs"; "" if it is not tied. */
};
/* Describe a record of kind FAULT with all nodes of its fault. Only a sink may call it. */
struct story_fault story_tell_fault(const struct sim_world *world, const struct sim_record *record);

/* A time in a readable unit: "12.345 s", "3.2 ms"; `text` holds at least 32 bytes. Returns it. */
const char *story_time(uint64_t time_ns, char *text);

/* Print the detail of a verdict and end the line. A long one is wrapped. */
void story_detail(const char *detail, void *stream);

/* A scenario's answer, on a line of its own, with measures in bold in place of {NAME}. */
void story_answer(const char *answer, const struct sim_world *world, void *stream);
/* Do messages between this server and a majority of its group, itself included, pass both ways? */
bool story_reaches_majority(const struct sim_world *world, uint32_t node);
/* Which servers still reach a majority: "only n1, n2 still reach a majority". False if all do. */
bool story_tell_reach(const struct sim_world *world, char *words, size_t size_bytes);

/* Print the result of the run: the noteworthy verdicts, the timeline and the measures.
 * With `verbose` every line and every verdict. Unless it is `complete`, no summary says that
 * checks hold. */
void story_print(const struct story *story, const struct sim_world *world, bool verbose,
                 bool complete, void *stream);
/* What clients experienced: a sentence on each line, the worst first, with its main number in bold.
 */
void story_headline(const struct sim_world *world, void *stream);

#endif
