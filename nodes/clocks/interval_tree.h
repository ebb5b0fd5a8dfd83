/* Interval tree clocks (Almeida, Baquero and Fonte, OPODIS 2008): like vector clocks they capture
 * causality exactly, but processes may be created and retired without global names.
 *
 * A stamp has two binary trees over the interval [0, 1): the id says which parts the process owns,
 * the event tree counts events for each part. A tree is an array in preorder, with one word for
 * each node: twice its number, plus 1 if it has children. Trees are always in normal form. */
#ifndef NODES_CLOCKS_INTERVAL_TREE_H
#define NODES_CLOCKS_INTERVAL_TREE_H

#include "sim/base/base.h"

#define ITC_DEPTH_MAX 6
#define ITC_WORDS_MAX ((2 << ITC_DEPTH_MAX) - 1)

struct itc {
    uint32_t id[ITC_WORDS_MAX]; /* All zero: an anonymous stamp, as in a message. */
    uint32_t event[ITC_WORDS_MAX];
};

/* The first stamp, which owns the whole interval. */
#define ITC_SEED ((struct itc){.id = {2}})

uint32_t itc_words(const uint32_t *tree);

/* Give half of the id to `other`. Returns false, and changes nothing, if the stamp is anonymous or
 * the ids would become deeper than ITC_DEPTH_MAX. */
bool itc_fork(struct itc *stamp, struct itc *other);
/* Count an event. The stamp must not be anonymous. */
void itc_event(struct itc *stamp);
/* Merge `other` into a stamp. Their ids must not overlap. */
void itc_join(struct itc *stamp, const struct itc *other);
/* Has event tree `b` seen all that `a` has? */
bool itc_leq(const uint32_t *a, const uint32_t *b);

#endif
