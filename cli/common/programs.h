/* Identifies the real files that a scenario's programs depend on. */
#ifndef CLI_PROGRAMS_H
#define CLI_PROGRAMS_H

#include "sim/plan/plan.h"

/* `digest` is the file's SHA-256. Both texts are borrowed. */
typedef void (*programs_fn)(void *context, const char *name, const char *digest);

/* Visit the files that are known without a run, as a sweep needs: those of products, and those that
 * commands name. A file may be visited more than once. */
void programs_visit(const struct sim_plan *plan, programs_fn visit, void *context);

/* Visit each file that a supervised program reads, until this is called with NULL. A file that
 * programs see at its real path has that path as its name; `mounted_only` skips those. */
void programs_watch(programs_fn visit, void *context, bool mounted_only);

/* Visit one file. Its digest is empty if it cannot be read. */
void programs_visit_file(const char *path, programs_fn visit, void *context);

#endif
