/* How closely the supervisor follows Linux: one table of the system calls, socket families,
 * options and files that programs can use. Its rows are in the support.def beside their code.
 * Whatever has no row is refused. The manual's page and the notes of a run come from it. */
#ifndef NODES_SUPERVISOR_SUPPORT_SUPPORT_H
#define NODES_SUPERVISOR_SUPPORT_SUPPORT_H

#include <stddef.h>

enum support_kind { SUPPORT_CALL, SUPPORT_FAMILY, SUPPORT_OPTION, SUPPORT_FILE, SUPPORT_OTHER };

enum support_level {
    SUPPORT_FULL,     /* Every answer is one that Linux could give. */
    SUPPORT_FALLBACK, /* It fails as in a container or on an old kernel, and programs expect that.
                       */
    SUPPORT_PARTIAL,  /* It succeeds, but lacks some of its effect. */
    SUPPORT_REFUSED,  /* It fails, although it would work on Linux. */
};

struct support {
    enum support_kind kind;
    enum support_level level;
    const char *names; /* Separated by ", ". A '*' stands for any text. */
    const char *note;
};
extern const struct support support_rows[];
extern const size_t support_row_count;
extern const char *const support_kind_names[], *const support_level_names[];

/* The first row that has the name, or else a refusal without names. */
const struct support *support_of(const char *name);

#endif
