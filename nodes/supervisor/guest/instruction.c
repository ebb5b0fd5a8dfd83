/* Just enough of x86-64 to find the memory that an instruction uses. The encoding is that of
 * Intel's manual, volume 2, chapter 2 and appendix A. Naming too much memory does no harm. */
#include "nodes/supervisor/guest/spin.h"

#include <string.h>

#define TWO_BYTES 0x100U /* Added to an opcode that follows 0x0f. */
#define VECTOR 0x200     /* Stands for all longer opcodes. */

struct code {
    const uint8_t *begin;
    const uint8_t *at;
    unsigned rex; /* Bit 0 extends the base register, and bit 1 the index. */
    uint64_t segment;
};

static bool within(unsigned opcode, unsigned first, unsigned last)
{
    return opcode >= first && opcode <= last;
}

static uint64_t register_value(const struct user_regs_struct *r, unsigned number)
{
    const uint64_t values[] = {r->rax, r->rcx, r->rdx, r->rbx, r->rsp, r->rbp, r->rsi, r->rdi,
                               r->r8,  r->r9,  r->r10, r->r11, r->r12, r->r13, r->r14, r->r15};
    return values[number];
}

static unsigned read_opcode(struct code *code, const struct user_regs_struct *r)
{
    static const uint8_t prefixes[] = {0x26, 0x2e, 0x36, 0x3e, 0x64, 0x65,
                                       0x66, 0x67, 0xf0, 0xf2, 0xf3};
    for (; memchr(prefixes, *code->at, sizeof prefixes); code->at++) {
        code->segment = *code->at == 0x64   ? r->fs_base
                        : *code->at == 0x65 ? r->gs_base
                                            : code->segment;
    }
    code->rex = within(*code->at, 0x40, 0x4f) ? *code->at++ : 0;
    const unsigned first = *code->at++;
    if (first == 0xc4 || first == 0xc5 || first == 0x62) { /* VEX and EVEX */
        code->rex = first == 0xc5 ? 0 : ~(unsigned)*code->at >> 5;
        code->at += first == 0xc5 ? 2 : first == 0xc4 ? 3 : 4;
        return VECTOR;
    }
    if (first == 0x0f && (*code->at == 0x38 || *code->at == 0x3a)) {
        code->at += 2;
        return VECTOR;
    }
    return first == 0x0f ? TWO_BYTES + *code->at++ : first;
}

/* Not lea, the long nops and the prefetches, which only compute an address. */
static bool has_operand(unsigned opcode)
{
    if (opcode >= TWO_BYTES) {
        return !within(opcode, 0x118, 0x11f) && !within(opcode, 0x180, 0x18f) &&
               !within(opcode, 0x1c8, 0x1cf);
    }
    return (opcode < 0x40 && opcode % 8 < 4) || (within(opcode, 0x80, 0x8f) && opcode != 0x8d) ||
           within(opcode, 0xd0, 0xdf) ||
           strchr("\x63\x69\x6b\xc0\xc1\xc6\xc7\xf6\xf7\xfe\xff", (int)opcode);
}

/* An address relative to the instruction's end is too low by the size of an immediate operand. */
static uint64_t read_operand(struct code *code, const struct user_regs_struct *r)
{
    const unsigned mode = *code->at >> 6;
    unsigned base = *code->at++ & 7U;
    uint64_t address = code->segment;
    if (mode == 3) {
        return 0;
    }
    if (base == 4) {
        const unsigned index = (*code->at >> 3 & 7U) | (code->rex & 2) << 2;
        address += index == 4 ? 0 : register_value(r, index) << (*code->at >> 6);
        base = *code->at++ & 7U;
    } else if (mode == 0 && base == 5) {
        address += r->rip + (uint64_t)(code->at + 4 - code->begin);
    }
    int32_t offset;
    memcpy(&offset, code->at, sizeof offset);
    if (mode == 0 && base == 5) {
        return address + (uint64_t)offset;
    }
    return address + register_value(r, base | (code->rex & 1) << 3) +
           (uint64_t)(mode == 2   ? offset
                      : mode == 1 ? (int8_t)offset
                                  : 0);
}

bool instruction_read(const struct guest *guest, struct instruction *instruction)
{
    const struct user_regs_struct *r = &guest->registers;
    uint8_t bytes[32] = {0};
    (void)guest_read(guest, r->rip, bytes, 15); /* A mapping may end before that. */
    struct code code = {bytes, bytes};
    const unsigned opcode = read_opcode(&code, r);
    const bool on_strings = within(opcode, 0xa4, 0xa7) || within(opcode, 0xaa, 0xaf);
    *instruction = (struct instruction){.tests_flags = within(opcode, 0x70, 0x7f) ||
                                                       within(opcode, 0x140, 0x14f) ||
                                                       within(opcode, 0x180, 0x19f),
                                        .addresses = {r->rsp - 8, on_strings ? r->rsi : 0,
                                                      on_strings            ? r->rdi
                                                      : has_operand(opcode) ? read_operand(&code, r)
                                                                            : 0},
                                        .size_bytes = opcode == VECTOR ? 64 : 16};
    /* pushf, popf, int3, int, the loop instructions and syscall */
    return !within(opcode, 0x9c, 0x9d) && !within(opcode, 0xcc, 0xcd) &&
           !within(opcode, 0xe0, 0xe3) && opcode != 0x105 &&
           !(on_strings && (bytes[0] == 0xf2 || bytes[0] == 0xf3));
}
