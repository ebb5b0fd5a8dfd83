/* Values of environment variables that no log, message or page may show. They are kept for the
 * whole process, and never affect what programs see. */
#ifndef NODES_SUPERVISOR_SECRETS_H
#define NODES_SUPERVISOR_SECRETS_H

#include <stdbool.h>
#include <stddef.h>

/* Remember the value if its name suggests a secret, and any password that it holds. A value that
 * a scenario or compose file gives also counts if it is long, unless it is a number. */
void secrets_add(const char *name, const char *value, bool is_given);

/* A copy with ${NAME} in place of each secret, and a final NUL, to be freed. Updates the size. */
char *secrets_mask(const void *data, size_t *size_bytes);
/* The same for a text, which is then cut to fit. `out` may be `text`. Returns `out`. */
char *secrets_mask_into(char *out, size_t size_bytes, const char *text);

#endif
