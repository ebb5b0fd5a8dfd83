#include "nodes/supervisor/guest/binary.h"

#include <string.h>
#include <sys/user.h>
#include <unistd.h>

#include "sim/base/sort.h"

#define ADDRESS_MAX (UINT64_C(1) << 46)

static bool read_at(int file, uint64_t offset, void *data, size_t size_bytes)
{
    return pread(file, data, size_bytes, (off_t)offset) == (ssize_t)size_bytes;
}

static bool add_pages(struct binary *binary, const Elf64_Phdr *segment)
{
    if (segment->p_vaddr > ADDRESS_MAX || segment->p_memsz > ADDRESS_MAX ||
        segment->p_filesz > segment->p_memsz) {
        return false;
    }
    binary->begin = sim_min(binary->begin, segment->p_vaddr & PAGE_MASK);
    binary->end =
        sim_max(binary->end, (segment->p_vaddr + segment->p_memsz + PAGE_SIZE - 1) & PAGE_MASK);
    if (__builtin_popcountll(segment->p_align) == 1) {
        binary->alignment = sim_max(binary->alignment, segment->p_align);
    }
    const uint64_t headers_at = binary->header.e_phoff - segment->p_offset;
    if (headers_at < segment->p_filesz) {
        binary->segments_at = segment->p_vaddr + headers_at;
    }
    return true;
}

static bool add_segment(struct binary *binary, const Elf64_Phdr *segment)
{
    if (segment->p_type == PT_INTERP) {
        return segment->p_filesz < sizeof binary->loader &&
               read_at(binary->file, segment->p_offset, binary->loader, segment->p_filesz);
    }
    binary->executes_stack |= segment->p_type == PT_GNU_STACK && segment->p_flags & PF_X;
    return segment->p_type != PT_LOAD || add_pages(binary, segment);
}

bool binary_read(int file, struct binary *binary)
{
    *binary = (struct binary){.file = file, .begin = UINT64_MAX, .alignment = PAGE_SIZE};
    Elf64_Ehdr *h = &binary->header;
    bool ok = read_at(file, 0, h, sizeof *h) && memcmp(h->e_ident, ELFMAG, SELFMAG) == 0 &&
              h->e_ident[EI_CLASS] == ELFCLASS64 && h->e_machine == EM_X86_64 &&
              (h->e_type == ET_EXEC || h->e_type == ET_DYN) &&
              h->e_phentsize == sizeof(Elf64_Phdr) && h->e_phnum <= BINARY_SEGMENTS_MAX &&
              read_at(file, h->e_phoff, binary->segments, h->e_phnum * sizeof(Elf64_Phdr));
    for (size_t i = 0; ok && i < h->e_phnum; i++) {
        ok = add_segment(binary, &binary->segments[i]);
    }
    return ok && binary->begin < binary->end;
}
