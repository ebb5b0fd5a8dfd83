/* Gaps in the evidence of a result. Every command that judges follows one rule: it prints the gaps
 * before its verdict, adds them to --json, and gives no all-clear for one that the scenario
 * does not accept. */
#ifndef SCENARIOS_GAPS_H
#define SCENARIOS_GAPS_H

#include <cjson/cJSON.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

enum gap_kind {
    GAP_NOTHING_TESTED, /* Nothing happened that a check could have rejected. */
    GAP_WORKER_DIED,    /* A run has no result. */
    GAP_NO_EFFECT,      /* A fault, step or change never took effect. */
    GAP_NOT_UNDERSTOOD, /* A part of the input was left out. */
};

#define GAPS_MAX 16

/* All zero is the empty list. It owns no memory. */
struct gaps {
    uint32_t count;
    uint32_t more;     /* Gaps beyond GAPS_MAX are only counted. */
    bool inconclusive; /* It has a gap that is not accepted. */
    struct gap {
        enum gap_kind kind;
        bool accepted;
        char text[400]; /* A sentence, without a capital and a full stop. */
    } items[GAPS_MAX];
};

/* Add a gap, unless the list has the same one. */
void gaps_note(struct gaps *gaps, bool accepted, enum gap_kind kind, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
#define gaps_add(gaps, ...) gaps_note(gaps, false, __VA_ARGS__)

const char *gaps_kind_name(enum gap_kind kind);

/* Print a line "Not tested: TEXT." for each gap. */
void gaps_print(const struct gaps *gaps, FILE *stream);

/* Add the keys "gaps", an array of {"kind", "text", "accepted"}, and "gaps_left_out". */
void gaps_json(const struct gaps *gaps, cJSON *object);

#endif
