/* Many cpus cannot trap cpuid, so programs still find rdrand and rdseed there; C++'s random_device
 * does. These instructions are therefore replaced by ud1 in all code that a guest maps from a file.
 * That has the same length and operand, and cpu.c emulates it. */
#include "nodes/supervisor/guest/instruction.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#define SITES_MAX 256
#define BEFORE_BYTES                                                                               \
    160 /* Decoding from anywhere falls into step with the real code within them. */
#define AFTER_INSTRUCTIONS 8
#define AFTER_BYTES (32UL * (AFTER_INSTRUCTIONS + 1))

/* Where a file has them: the offsets of the byte that differs from ud1. */
struct sites {
    struct stat file;
    uint32_t count;
    uint64_t offsets[SITES_MAX];
};

/* The bytes may also be part of another instruction. A real one tells its success by the carry. */
static bool is_instruction(const uint8_t *begin, const uint8_t *opcode)
{
    const uint8_t *at = opcode - begin > BEFORE_BYTES ? opcode - BEFORE_BYTES : begin;
    unsigned last = 0;
    while (at <= opcode) {
        at += instruction_length(at, &last);
    }
    bool tested = false;
    const bool in_step = at == opcode + 2 && last == OPCODE_RDRAND;
    for (int i = 0; in_step && i < AFTER_INSTRUCTIONS; i++) {
        at += instruction_length(at, &last);
        tested |= instruction_tests_flags(last) && (last & 0xe) == 2;
    }
    return tested;
}

static void search_section(const uint8_t *image, const Elf64_Shdr *section, struct sites *sites)
{
    const uint8_t *begin = image + section->sh_offset;
    const uint8_t *end = begin + section->sh_size;
    for (const uint8_t *at = begin + 1;
         at < end && (at = memchr(at, (uint8_t)OPCODE_RDRAND, (size_t)(end - at))); at++) {
        if (at[-1] == 0x0f && at[1] >= 0xf0 && sites->count < SITES_MAX &&
            is_instruction(begin, at)) {
            sites->offsets[sites->count++] = (uint64_t)(at - image);
        }
    }
}

/* By sections, because a segment of code may also hold constants. */
static void search(int file, struct sites *sites)
{
    const size_t size_bytes = (size_t)sites->file.st_size;
    const uint8_t *image = size_bytes > AFTER_BYTES
                               ? mmap(NULL, size_bytes, PROT_READ, MAP_PRIVATE, file, 0)
                               : MAP_FAILED;
    if (image == MAP_FAILED) {
        return;
    }
    const Elf64_Ehdr *header = (const void *)image;
    const size_t room_bytes = size_bytes - AFTER_BYTES;
    const bool has_sections = memcmp(image, ELFMAG, SELFMAG) == 0 && header->e_shoff < size_bytes &&
                              header->e_shnum * sizeof(Elf64_Shdr) <= size_bytes - header->e_shoff;
    for (size_t i = 0; has_sections && i < header->e_shnum; i++) {
        Elf64_Shdr section;
        memcpy(&section, image + header->e_shoff + i * sizeof section, sizeof section);
        if (section.sh_flags & SHF_EXECINSTR && section.sh_offset < room_bytes &&
            section.sh_size <= room_bytes - section.sh_offset) {
            search_section(image, &section, sites);
        }
    }
    (void)munmap((void *)image, size_bytes);
}

static const struct sites *sites_of(int file)
{
    static struct sites known[509];
    struct stat status = {0};
    (void)fstat(file, &status);
    struct sites *sites = &known[status.st_ino % 509];
    if (sites->file.st_ino != status.st_ino || sites->file.st_dev != status.st_dev ||
        sites->file.st_size != status.st_size ||
        sites->file.st_ctim.tv_nsec != status.st_ctim.tv_nsec) {
        *sites = (struct sites){.file = status};
        search(file, sites);
    }
    return sites;
}

long guest_map_file(struct guest *guest, int file, const uint64_t arguments[6])
{
    const long address = guest_call(guest, SYS_mmap, arguments);
    const bool is_code = address >= 0 && arguments[2] & PROT_EXEC && !(arguments[3] & MAP_SHARED);
    const struct sites *sites = is_code && guest_cures(CURE_CPUID) ? sites_of(file) : NULL;
    for (uint32_t i = 0; sites && i < sites->count; i++) {
        const uint64_t within = sites->offsets[i] - arguments[5];
        if (within < arguments[1]) {
            const uint64_t at = (uint64_t)address + within - within % sizeof(long);
            long word = ptrace(PTRACE_PEEKTEXT, guest->id, at, NULL);
            ((uint8_t *)&word)[within % sizeof word] = (uint8_t)OPCODE_UD1;
            (void)ptrace(PTRACE_POKETEXT, guest->id, at, word);
        }
    }
    return address;
}
