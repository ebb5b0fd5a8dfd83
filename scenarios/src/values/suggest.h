/* "Did you mean ...?": the known name nearest to a mistyped one. */
#ifndef SCENARIOS_SUGGEST_H
#define SCENARIOS_SUGGEST_H

#include "sim/plan/plan.h"

/* Collects candidates one by one. Start with the word alone: {.word = "nodez"}. */
struct suggestion {
    const char *word;
    const char *nearest; /* Borrowed from suggest_consider(); NULL: nothing is near. */
    size_t distance;     /* Edits from the word to the nearest. */
};

/* Consider a candidate: the nearest one wins, and the first among equals. A name is near if it
 * takes edits of at most a third of the word's letters (at least one), or if it contains the
 * word. Returns whether it is the word itself. */
bool suggest_consider(struct suggestion *suggestion, const char *candidate);
/* Consider a NULL-terminated list. Returns the place of the word in it, or -1. */
int suggest_among(struct suggestion *suggestion, const char *const *names);
/* "; did you mean 'NAME'?", or "" if nothing is near. `prefix` stands before the name. */
struct suggestion_text {
    char text[128];
};
struct suggestion_text suggest_text(const struct suggestion *suggestion, const char *prefix);
/* The names of all checks that the groups of a plan have. */
void suggest_checks(struct suggestion *suggestion, const struct sim_plan *plan);

/* Insertions, deletions, substitutions and swaps of neighbours that turn `a` into `b`
 * (Damerau 1964; each place is edited once). Letter case does not count. Names longer than 63 bytes
 * are infinitely far. */
size_t suggest_distance(const char *a, const char *b);

/* Consider the measures of a plan. If one is the nearest, `name` holds its text. */
struct sim_measure_name;
void suggest_measures(struct suggestion *suggestion, const struct sim_plan *plan,
                      struct sim_measure_name *name);

/* Is the name in this NULL-terminated list? */
bool suggest_is_listed(const char *const *names, const char *name);

#endif
