/* The headers of a program or of its loader, in ELF for x86-64. */
#ifndef NODES_SUPERVISOR_GUEST_BINARY_H
#define NODES_SUPERVISOR_GUEST_BINARY_H

#include <elf.h>
#include <limits.h>
#include <stdbool.h>

#define BINARY_SEGMENTS_MAX 128

struct binary {
    int file; /* Borrowed. */
    Elf64_Ehdr header;
    Elf64_Phdr segments[BINARY_SEGMENTS_MAX];
    uint64_t begin; /* Of the pages that it needs, before it is moved. */
    uint64_t end;
    uint64_t alignment;
    uint64_t segments_at;
    bool executes_stack;
    char loader[PATH_MAX]; /* "": it needs none. */
};

/* False if the file is no such program. */
bool binary_read(int file, struct binary *binary);

#endif
