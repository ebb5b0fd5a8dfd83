/* Builds a sentence piece by piece in a buffer of fixed size, and searches lists of names. */
#ifndef SIM_TEXT_H
#define SIM_TEXT_H

#include <stddef.h>
#include <stdint.h>

/* Append to the string in `text`, a buffer of `size_bytes`. What does not fit is cut off. */
void sim_append(char *text, size_t size_bytes, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* The same for an array. */
#define SIM_APPEND(array, ...) sim_append(array, sizeof(array), __VA_ARGS__)

/* The ending of a regular noun after a count: "1 write", "2 writes". */
#define SIM_PLURAL(count) ((count) == 1 ? "" : "s")

/* These take a NULL-terminated list, or NULL for an empty one. A missing name has the index -1. */
uint32_t sim_name_count(const char *const *names);
int sim_name_index(const char *const *names, const char *name);

#endif
