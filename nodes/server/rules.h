/* Rules for the log lines of a server or a service, and the checks that they feed. */
#ifndef NODES_SERVER_RULES_H
#define NODES_SERVER_RULES_H

#include <cjson/cJSON.h>
#include <regex.h>

#include "nodes/server/panics.h"
#include "sim/plan/product.h"

#define LOG_LIST_MAX 32                  /* The rules of a product, or those of a scenario. */
#define LOG_RULES_MAX (2 * LOG_LIST_MAX) /* Both. */
#define LOG_GOALS 64 /* A rule's goal has this number plus its own; operations come before. */
#define LOG_EXCUSE_NS (2 * SIM_S) /* A program may exit this long after an excuse. */

enum log_claim { LOG_NEVER, LOG_SOMETIMES, LOG_AGREE, LOG_CLAIM_COUNT };

/* The meaning of the log lines that match a pattern. */
struct log_rule {
    const char *match; /* A POSIX extended regular expression. */
    bool claims[LOG_CLAIM_COUNT];
    bool allow; /* The line is no finding, and excuses an exit. */
    bool show;  /* The story shows the line. */
    /* Only of servers. */
    int role;       /* The value of the fact "role"; -1: no change. */
    int controller; /* 0 or 1; -1: no change. */
    bool term;      /* The first group of the pattern is the term. */
    bool started;   /* The server has recovered its data and works. */
    bool fatal;     /* The line may explain an exit. */
    bool bug;       /* The server has hit a bug, so a disk error does not excuse its exit. */
    bool removed;   /* The server has ceased to be a member, so it may exit. */
};

struct log_rules {
    struct log_rule list[LOG_RULES_MAX];
    regex_t patterns[LOG_RULES_MAX];
    uint32_t count;
    uint32_t compiled;
    cJSON *given; /* Owns the texts of the scenario's rules. */
};

/* These two return false, with a sentence in `problem`, if a pattern is wrong. */
bool log_compile(regex_t *compiled, const char *pattern, char *problem, size_t size_bytes);
bool log_rules_compile(struct log_rules *rules, char *problem, size_t size_bytes);
void log_rules_release(struct log_rules *rules);

/* Append the checks that the rules need to the NULL-terminated `checks`, and set their `goals`. */
void log_rules_declare(const struct log_rules *rules, const char **checks, struct sim_goal *goals);

bool log_rules_allow(const struct log_rules *rules, const char *text);

/* The state of one program's log; all zero at its start. */
struct log_watch {
    struct panic_reader readers[2]; /* Of standard output and standard error. */
    char panic[PANIC_BYTES];        /* The first that no rule allows, for the kind to judge. */
};

struct log_match {
    uint64_t rules; /* A bit for each. */
    bool is_shown;
    bool is_allowed;
};
struct log_match log_rules_match(const struct log_rules *rules, const char *line);

struct log_line {
    const struct log_rules *rules;
    const char *text;
    struct log_match match;
    bool is_error; /* It is from standard error. */
};
/* Look for a panic, and pass the line to the checks. */
void log_judge(struct log_watch *watch, struct sim_env *env, const struct log_line *line);

void log_never_observed(void *state, struct sim_checker *checker, uint32_t node,
                        const void *observation);
void log_sometimes_observed(void *state, struct sim_checker *checker, uint32_t node,
                            const void *observation);
void log_agrees_observed(void *state, struct sim_checker *checker, uint32_t node,
                         const void *observation);

/* Rows for a kind's table, in the order of enum log_claim. */
/* clang-format off */
#define LOG_CHECKS                                                                                 \
    {"log_never", "No node logs a line that a rule forbids.",                                      \
     .observed = log_never_observed, .quotes = true},                                              \
    {"log_sometimes", "Each line that a rule expects is logged by some node; else it is vacuous.", \
     sizeof(uint64_t), .observed = log_sometimes_observed},                                        \
    {"log_agrees", "All nodes log the same value for the same index.",                             \
     .observed = log_agrees_observed}
/* clang-format on */

#endif
