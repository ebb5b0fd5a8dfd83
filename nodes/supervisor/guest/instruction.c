/* The encoding is that of Intel's manual, volume 2, chapter 2 and appendix A. */
#include "nodes/supervisor/guest/instruction.h"

#include <string.h>

/* Added to an opcode, by the map in which it is. */
#define MAP_0F 0x100U
#define MAP_0F38 0x200U
#define MAP_0F3A 0x300U
#define REX_WIDE 8

struct code {
    const uint8_t *begin;
    const uint8_t *at;
    unsigned rex; /* Bit 0 extends the base register, and bit 1 the index. */
    uint64_t segment;
    bool is_narrow; /* Its operands have 16 bits. */
    bool is_vector;
};

static bool within(unsigned opcode, unsigned first, unsigned last)
{
    return opcode >= first && opcode <= last;
}

static bool is_among(unsigned opcode, unsigned map, const char *bytes)
{
    return within(opcode, map + 1, map + 0xff) && strchr(bytes, (int)(opcode - map));
}

unsigned long long *instruction_register(struct user_regs_struct *registers, unsigned number)
{
    struct user_regs_struct *r = registers;
    unsigned long long *const all[] = {&r->rax, &r->rcx, &r->rdx, &r->rbx, &r->rsp, &r->rbp,
                                       &r->rsi, &r->rdi, &r->r8,  &r->r9,  &r->r10, &r->r11,
                                       &r->r12, &r->r13, &r->r14, &r->r15};
    return all[number];
}

static uint64_t register_value(const struct user_regs_struct *r, unsigned number)
{
    return *instruction_register((struct user_regs_struct *)r, number);
}

static unsigned read_opcode(struct code *code, const struct user_regs_struct *r)
{
    static const uint8_t prefixes[] = {0x26, 0x2e, 0x36, 0x3e, 0x64, 0x65,
                                       0x66, 0x67, 0xf0, 0xf2, 0xf3};
    for (; code->at < code->begin + 14 && memchr(prefixes, *code->at, sizeof prefixes);
         code->at++) {
        code->is_narrow |= *code->at == 0x66;
        code->segment = *code->at == 0x64   ? r->fs_base
                        : *code->at == 0x65 ? r->gs_base
                                            : code->segment;
    }
    code->rex = within(*code->at, 0x40, 0x4f) ? *code->at++ : 0;
    const unsigned first = *code->at++;
    if (first == 0xc4 || first == 0xc5 || first == 0x62) { /* VEX and EVEX */
        const unsigned map = first == 0xc5 ? 1 : *code->at & 3U;
        code->is_vector = true;
        code->rex = first == 0xc5 ? 0 : ~(unsigned)*code->at >> 5 & 3;
        code->at += first == 0xc5 ? 1 : first == 0xc4 ? 2 : 3;
        return map * MAP_0F + *code->at++;
    }
    if (first == 0x0f && (*code->at == 0x38 || *code->at == 0x3a)) {
        code->at += 2;
        return (code->at[-2] == 0x38 ? MAP_0F38 : MAP_0F3A) + code->at[-1];
    }
    return first == 0x0f ? MAP_0F + *code->at++ : first;
}

/* Does the byte ModR/M follow? */
static bool has_operand(unsigned opcode)
{
    if (opcode >= MAP_0F) {
        return !within(opcode, 0x180, 0x18f) && !within(opcode, 0x1c8, 0x1cf) &&
               !is_among(opcode, MAP_0F, "\x05\x0b\x31\x77\xa2");
    }
    return (opcode < 0x40 && opcode % 8 < 4) || within(opcode, 0x80, 0x8f) ||
           within(opcode, 0xd0, 0xdf) ||
           is_among(opcode, 0, "\x63\x69\x6b\xc0\xc1\xc6\xc7\xf6\xf7\xfe\xff");
}

/* lea, the long nops and the prefetches only compute an address. */
static bool uses_operand(unsigned opcode)
{
    return has_operand(opcode) && opcode != 0x8d && !within(opcode, 0x118, 0x11f);
}

static size_t immediate_bytes(const struct code *code, unsigned opcode)
{
    const bool is_test = within(opcode, 0xf6, 0xf7) && (*code->at & 0x30) == 0;
    if (within(opcode, 0xa0, 0xa3) || (within(opcode, 0xb8, 0xbf) && code->rex & REX_WIDE)) {
        return 8;
    }
    if ((opcode < 0x40 && opcode % 8 == 5) || within(opcode, 0xb8, 0xbf) ||
        within(opcode, 0x180, 0x18f) || is_among(opcode, 0, "\x68\x69\x81\xa9\xc7\xe8\xe9") ||
        (is_test && opcode == 0xf7)) {
        return code->is_narrow && !(code->rex & REX_WIDE) ? 2 : 4;
    }
    return (opcode < 0x40 && opcode % 8 == 4) || within(opcode, 0x70, 0x80) ||
           within(opcode, 0xb0, 0xb7) || within(opcode, 0xe0, 0xe7) || is_test ||
           opcode >= MAP_0F3A || is_among(opcode, 0, "\x6a\x6b\x83\xa8\xc0\xc1\xc6\xcd\xeb") ||
           is_among(opcode, MAP_0F, "\x70\x71\x72\x73\xa4\xac\xba\xc2\xc4\xc5\xc6");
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
    code->at += mode == 1 ? 1 : mode == 2 || base == 5 ? 4 : 0;
    if (mode == 0 && base == 5) {
        return address + (uint64_t)offset;
    }
    return address + register_value(r, base | (code->rex & 1) << 3) +
           (uint64_t)(mode == 2   ? offset
                      : mode == 1 ? (int8_t)offset
                                  : 0);
}

size_t instruction_length(const uint8_t *bytes, unsigned *opcode)
{
    static const struct user_regs_struct none;
    struct code code = {bytes, bytes};
    *opcode = read_opcode(&code, &none);
    const size_t last_bytes = immediate_bytes(&code, *opcode);
    if (has_operand(*opcode)) {
        (void)read_operand(&code, &none);
    }
    return (size_t)(code.at - bytes) + last_bytes;
}

bool instruction_tests_flags(unsigned opcode)
{
    return within(opcode, 0x70, 0x7f) || within(opcode, 0x140, 0x14f) ||
           within(opcode, 0x180, 0x19f);
}

bool instruction_read(const struct guest *guest, struct instruction *instruction)
{
    const struct user_regs_struct *r = &guest->registers;
    uint8_t bytes[32] = {0};
    (void)guest_read(guest, r->rip, bytes, 15); /* A mapping may end before that. */
    struct code code = {bytes, bytes};
    const unsigned opcode = read_opcode(&code, r);
    const bool on_strings = within(opcode, 0xa4, 0xa7) || within(opcode, 0xaa, 0xaf);
    *instruction =
        (struct instruction){.tests_flags = instruction_tests_flags(opcode),
                             .addresses = {r->rsp - 8, on_strings ? r->rsi : 0,
                                           on_strings             ? r->rdi
                                           : uses_operand(opcode) ? read_operand(&code, r)
                                                                  : 0},
                             .size_bytes = code.is_vector ? 64 : 16};
    /* pushf, popf, int3, int, the loop instructions and syscall */
    return !within(opcode, 0x9c, 0x9d) && !within(opcode, 0xcc, 0xcd) &&
           !within(opcode, 0xe0, 0xe3) && opcode != 0x105 &&
           !(on_strings && (bytes[0] == 0xf2 || bytes[0] == 0xf3));
}
