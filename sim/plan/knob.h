/* A knob is one parameter that a scenario can set, such as the loss of a link or the latency of a
 * disk. Each is described once, by an entry of a list (NAME_knobs.def) next to the code that
 * implements it:
 *
 *     KNOB(SIM_LINK_LOSS, uint32_t, loss_ppm, .name = "loss", .type = SIM_KNOB_PROBABILITY,
 *          .summary = "Chance of a packet to be lost.")
 *
 * The list is included twice: it declares the members of a structure, and it fills a table of the
 * rows below. The loader and the writer of scenarios, the binary format of plans and its
 * validation, scenarios/schema.json, `fallacy list knobs` and shrink all use that table. So a new
 * knob needs only an entry in a list, and the code that implements it. */
#ifndef SIM_KNOB_H
#define SIM_KNOB_H

#include <stddef.h>

#include "sim/base/dist.h"

#define SIM_KNOB_ROWS_MAX 64             /* In a table, including those of its objects. */
#define SIM_KNOB_MAX (UINT64_C(1) << 62) /* Of every value: the sum of two never wraps. */

enum sim_knob_type {
    SIM_KNOB_END,         /* No knob: the end of a table, or of an object within one. */
    SIM_KNOB_OBJECT,      /* An object of the scenario. It holds the knobs of `part`, or else the */
                          /* rows that follow, up to a SIM_KNOB_END. Without a name its keys are */
                          /* among those of the object around it. */
    SIM_KNOB_FLAG,        /* 0 or 1 */
    SIM_KNOB_CHOICE,      /* Index into `choices`. */
    SIM_KNOB_COUNT,       /* A whole number. */
    SIM_KNOB_PROBABILITY, /* Parts per million, at most SIM_PPM. */
    SIM_KNOB_SHARE,       /* The same without that limit. */
    SIM_KNOB_DURATION,    /* Nanoseconds. */
    SIM_KNOB_OFFSET,      /* The same, signed. */
    SIM_KNOB_BYTE_COST,   /* Picoseconds. */
    SIM_KNOB_DRIFT,       /* Parts per billion. */
    SIM_KNOB_DRIFT_RANGE, /* The same, signed: the low end of a range. The next row is */
    SIM_KNOB_SPREAD,      /* its length, and has no name of its own. */
    SIM_KNOB_SIZE,        /* Bytes. */
    SIM_KNOB_RATE,        /* Bytes a second. */
    SIM_KNOB_PRICE,       /* 10^-9 dollars for 10^9 bytes. */
    SIM_KNOB_DELAY,       /* struct sim_dist, of nanoseconds. */
    SIM_KNOB_RATIO,       /* struct sim_dist, of parts per million. */
    SIM_KNOB_DEVIATION,   /* Parts per billion, signed. */
    SIM_KNOB_OTHER,       /* Loaded by hand: in no structure. See `definition`. */

    /* Only for arguments of faults; they refer to items of the plan. */
    SIM_KNOB_NODES,         /* struct sim_selection */
    SIM_KNOB_ZONE,          /* A number, as the next ones. */
    SIM_KNOB_ADMINISTRATOR, /* SIM_NOBODY: none. */
    SIM_KNOB_COMMAND,       /* Of the kind of the targets. */
    SIM_KNOB_SETTING,       /* The same; its value is in the two rows that follow. */
    SIM_KNOB_PART,          /* A figure that has no name of its own: part of the row before. */
    SIM_KNOB_TRUE,          /* Only its presence counts: the member is not used. */
    SIM_KNOB_TYPE_COUNT
};

enum sim_knob_flag {
    SIM_KNOB_REQUIRED = 1,    /* Its object is incomplete without it. */
    SIM_KNOB_0_IS_NONE = 2,   /* 0 stands for "none" or "no limit", and is below `minimum`. */
    SIM_KNOB_0_IS_TACIT = 4,  /* The same, but a scenario leaves the knob out instead. */
    SIM_KNOB_SHORTENS = 8,    /* It limits a run: shrink does not try the default. */
    SIM_KNOB_OR_CLIENTS = 16, /* Nodes: clients, too. */
    SIM_KNOB_PACKED = 32,     /* A flag that plans store with the probability before it. */
};

/* The page never shows the summary of a knob, a fault or a key, so its build leaves them out. */
#ifdef SIM_WITHOUT_KNOB_SUMMARIES
#define SIM_KNOB_SUMMARY(text) NULL
#define SIM_KNOB_ROW_END , .summary = NULL
#else
#define SIM_KNOB_SUMMARY(text) text
#define SIM_KNOB_ROW_END
#endif

struct sim_knob {
    const char *name;    /* In a scenario; NULL: part of the knob before. */
    const char *summary; /* A sentence or more. */
    uint32_t type;       /* enum sim_knob_type */
    uint32_t flags;      /* Bit set of enum sim_knob_flag. */
    uint32_t field;      /* Of a change: the bit that says whether it sets this knob. */
    uint32_t offset;     /* In the structure: bytes. An unsigned integer of `size_bytes`, or a */
    uint32_t size_bytes; /* struct sim_dist. */
    uint64_t minimum;
    uint64_t maximum;   /* 0: what the type and the member can hold. */
    uint64_t standard;  /* The default (SIM_NEVER: none); of a distribution the value or mean, */
    uint32_t shape;     /* by enum sim_dist_kind. */
    const char *needs;  /* The knob without which this one does nothing; NULL: none. */
    const char *limits; /* Describes the allowed values in errors; NULL: as minimum .. maximum. */
    const char *definition;      /* Its definition in the schema, as load_keys.c explains, unless */
                                 /* that follows from the type. OTHER always has one. */
    const char *const *choices;  /* NULL-terminated. */
    const struct sim_knob *part; /* The table of a structure within this one, at `offset`. */
};

/* A row of a table, of a member of a structure. */
#define SIM_KNOB_ROW(structure, member_type, member, ...)                                          \
    {                                                                                              \
        .offset = offsetof(structure, member), .size_bytes = sizeof(member_type),                  \
        __VA_ARGS__ SIM_KNOB_ROW_END                                                               \
    }

/* The knobs of an object, and what follows it in the table. */
static inline const struct sim_knob *sim_knob_inside(const struct sim_knob *object)
{
    return object->part ? object->part : object + 1;
}
const struct sim_knob *sim_knob_next(const struct sim_knob *knob);

/* The integer of a knob in the structure `knobs`; a signed one in two's complement. */
uint64_t sim_knob_get(const struct sim_knob *knob, const void *knobs);
void sim_knob_set(const struct sim_knob *knob, void *knobs, uint64_t value);
bool sim_knob_is_dist(const struct sim_knob *knob);
/* The largest value that the type and the member can hold. */
uint64_t sim_knob_maximum(const struct sim_knob *knob);
/* Is the value allowed? A signed one is if its absolute value is at most the maximum. */
bool sim_knob_allows(const struct sim_knob *knob, uint64_t value);
bool sim_knob_is_standard(const struct sim_knob *knob, const void *knobs);

/* Give every knob of a table its default. */
void sim_knobs_init(const struct sim_knob *table, void *knobs);
/* Reset row `n` of a table to its default, with all knobs inside if it is an object. Rows are
 * numbered from 0, including those inside objects. Returns false if there is no such row or nothing
 * changes; knobs that are required or limit a run are not reset. */
bool sim_knobs_reset(const struct sim_knob *table, void *knobs, uint32_t n);
/* Do all knobs have allowed values? */
bool sim_knobs_are_good(const struct sim_knob *table, const void *knobs);
/* Copy the knobs whose bits are in `fields`. */
void sim_knobs_apply(const struct sim_knob *table, void *knobs, const void *from, uint32_t fields);

#endif
