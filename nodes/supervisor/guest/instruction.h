/* Just enough of x86-64 to find an instruction's length, and the memory that it uses. */
#ifndef NODES_SUPERVISOR_GUEST_INSTRUCTION_H
#define NODES_SUPERVISOR_GUEST_INSTRUCTION_H

#include "nodes/supervisor/guest/guest.h"

/* An opcode has 0x100 added if it follows 0x0f. */
#define OPCODE_RDRAND 0x1c7U /* Also rdseed. */
#define OPCODE_UD1 0x1b9U

/* `bytes` must have 32 of them. */
size_t instruction_length(const uint8_t *bytes, unsigned *opcode);
bool instruction_tests_flags(unsigned opcode);
unsigned long long *instruction_register(struct user_regs_struct *registers, unsigned number);

struct instruction {
    bool tests_flags;      /* A conditional jump, move or set. */
    uint64_t addresses[3]; /* Of all memory that it may use; 0: none. */
    uint32_t size_bytes;   /* At most so many from each. */
};
/* The guest's next one. False if stepping would disturb it, as it would a system call. */
bool instruction_read(const struct guest *guest, struct instruction *instruction);

#endif
