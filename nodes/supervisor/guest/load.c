/* Maps a program and its loader into a blank guest, and builds the stack that the System V ABI
 * describes under "Process Initialization". */
#include "nodes/supervisor/guest/guest.h"

#include <asm/prctl.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#define FRAME_BYTES_MAX (3 << 20) /* The kernel allows 2 MiB of arguments and variables. */
#define STACK_BYTES_MIN (128 << 10)
#define PLATFORM "x86_64"

/* ---- Segments ----------------------------------------------------------------------------------
 */

static bool map_segment(struct guest *guest, const struct binary *binary, long file,
                        const Elf64_Phdr *segment, uint64_t shift)
{
    static const uint8_t zeros[PAGE_SIZE];
    const int access = (segment->p_flags & PF_R ? PROT_READ : 0) |
                       (segment->p_flags & PF_W ? PROT_WRITE : 0) |
                       (segment->p_flags & PF_X ? PROT_EXEC : 0);
    const uint64_t at = shift + segment->p_vaddr;
    const uint64_t begin = at & PAGE_MASK;
    const uint64_t file_end = at + segment->p_filesz;
    const uint64_t zeros_at = segment->p_filesz ? guest_page_end(file_end) : begin;
    const uint64_t end = guest_page_end(at + segment->p_memsz);
    if (segment->p_filesz && guest_map_file(guest, binary->file,
                                            (uint64_t[6]){begin, zeros_at - begin, (uint64_t)access,
                                                          MAP_PRIVATE | MAP_FIXED, (uint64_t)file,
                                                          segment->p_offset - (at - begin)}) < 0) {
        return false;
    }
    if (segment->p_filesz && segment->p_memsz > segment->p_filesz) {
        (void)guest_write(guest, file_end, zeros, zeros_at - file_end);
    }
    return end == zeros_at ||
           guest_map_zeros(guest, zeros_at, end - zeros_at, access, MAP_FIXED) >= 0;
}

/* `at` counts only if the binary can be moved; `*shift` says how far it was. */
static bool map_binary(struct guest *guest, const struct guest_shared *shared,
                       const struct binary *binary, uint64_t at, uint64_t *shift)
{
    *shift = binary->header.e_type == ET_DYN ? (at - binary->begin) & -binary->alignment : 0;
    const long file = guest_open(guest, shared, binary->file, O_RDONLY);
    bool ok = file >= 0 && *shift + binary->end <= GUEST_STACK_AT;
    for (size_t i = 0; ok && i < binary->header.e_phnum; i++) {
        ok = binary->segments[i].p_type != PT_LOAD ||
             map_segment(guest, binary, file, &binary->segments[i], *shift);
    }
    (void)guest_call(guest, SYS_close, (uint64_t[6]){(uint64_t)file});
    return ok;
}

/* ---- The stack ---------------------------------------------------------------------------------
 */

/* A copy of the stack that the kernel built for the blank program: the number of arguments,
 * pointers to them and to the variables, the auxiliary vector, and further up the texts. */
struct frame {
    uint64_t *words;
    uint64_t at;
    Elf64_auxv_t *vector;
    Elf64_auxv_t *vector_end;
    uint64_t texts_at;
    uint64_t variables_at;
    uint64_t texts_end;
};

static bool read_frame(const struct guest *guest, struct frame *frame)
{
    static uint64_t words[FRAME_BYTES_MAX / 8];
    const struct iovec here = {words, sizeof words};
    const struct iovec there = {(void *)guest->registers.rsp, sizeof words};
    if (process_vm_readv(guest->id, &here, 1, &there, 1, 0) <= 0) { /* Up to the stack's end. */
        return false;
    }
    uint64_t *variables = words + words[0] + 2;
    uint64_t *last = variables;
    while (*last) {
        last++;
    }
    *frame = (struct frame){words, guest->registers.rsp, .vector = (Elf64_auxv_t *)(last + 1)};
    Elf64_auxv_t *entry = frame->vector;
    for (; entry->a_type != AT_NULL; entry++) {
        frame->texts_end = entry->a_type == AT_EXECFN ? entry->a_un.a_val : frame->texts_end;
    }
    frame->vector_end = entry + 1;
    frame->variables_at = variables[0] ? variables[0] : frame->texts_end;
    frame->texts_at = words[1] ? words[1] : frame->variables_at;
    return frame->texts_end != 0;
}

static void set_entry(const struct frame *frame, uint64_t type, uint64_t value)
{
    for (Elf64_auxv_t *entry = frame->vector; entry < frame->vector_end; entry++) {
        entry->a_un.a_val = entry->a_type == type ? value : entry->a_un.a_val;
    }
}

static uint64_t push(struct guest *guest, const void *data, size_t size_bytes)
{
    guest->registers.rsp -= size_bytes;
    (void)guest_write(guest, guest->registers.rsp, data, size_bytes);
    return guest->registers.rsp;
}

static void push_texts(struct guest *guest, const struct frame *frame,
                       const struct guest_program *program, struct guest_layout *layout)
{
    const char *slash = strrchr(program->path, '/');
    const uint64_t path_at = push(guest, program->path, strlen(program->path) + 1);
    const uint64_t name_at = path_at + (slash ? (uint64_t)(slash + 1 - program->path) : 0);
    (void)guest_call(guest, SYS_prctl,
                     (uint64_t[6]){PR_SET_NAME, name_at}); /* For the real `ps`. */
    set_entry(frame, AT_EXECFN, path_at);

    layout->environment_end = path_at;
    layout->arguments_begin = push(guest, (char *)frame->words + (frame->texts_at - frame->at),
                                   frame->texts_end - frame->texts_at);
    const uint64_t shift = layout->arguments_begin - frame->texts_at;
    layout->environment_begin = frame->variables_at + shift;
    for (uint64_t *word = frame->words + 1; word < (uint64_t *)frame->vector; word++) {
        *word += *word ? shift : 0;
    }
    set_entry(frame, AT_PLATFORM, push(guest, PLATFORM, sizeof PLATFORM));
    if (guest_cures(CURE_AT_RANDOM)) {
        set_entry(frame, AT_RANDOM, push(guest, program->random, sizeof program->random));
    }
}

static bool build_stack(struct guest *guest, const struct frame *frame,
                        const struct guest_program *program, uint64_t heap_at)
{
    const size_t words_bytes = (size_t)((char *)frame->vector_end - (char *)frame->words);
    const uint64_t least_bytes = STACK_BYTES_MIN + words_bytes + frame->texts_end - frame->texts_at;
    struct guest_layout layout = {
        .stack_begin = guest_stack_begin(program->stack_bytes > least_bytes ? program->stack_bytes
                                                                            : least_bytes),
        .heap_begin = heap_at,
        .heap_end = heap_at};
    const int access = PROT_READ | PROT_WRITE | (program->binary.executes_stack ? PROT_EXEC : 0);
    if (guest_map_zeros(guest, layout.stack_begin, GUEST_HIDDEN_AT - layout.stack_begin, access,
                        GUEST_STACK_FLAGS) < 0) {
        return false;
    }
    guest->registers.rsp = GUEST_LAYOUT_AT;
    push_texts(guest, frame, program, &layout);
    guest->registers.rsp -= (guest->registers.rsp - words_bytes) % 16;
    layout.vector_end = guest->registers.rsp;
    layout.vector_begin =
        layout.vector_end - (size_t)(frame->vector_end - frame->vector) * sizeof *frame->vector;
    layout.stack_pointer = push(guest, frame->words, words_bytes);
    return guest_write(guest, GUEST_LAYOUT_AT, &layout, sizeof layout);
}

bool guest_load(struct guest *guest, const struct guest_shared *shared,
                const struct guest_program *program)
{
    const struct binary *binary = &program->binary;
    const struct binary *loader = binary->loader[0] ? &program->loader : NULL;
    struct frame frame;
    uint64_t shift;
    uint64_t loader_shift = 0;
    if (!read_frame(guest, &frame) ||
        !map_binary(guest, shared, binary, GUEST_PROGRAM_AT, &shift) ||
        (loader &&
         !map_binary(guest, shared, loader,
                     GUEST_STACK_AT - PAGE_SIZE - (loader->end - loader->begin), &loader_shift))) {
        return false;
    }
    memcpy(&shared->page->random, program->random, sizeof shared->page->random);
    set_entry(&frame, AT_PHDR, shift + binary->segments_at);
    set_entry(&frame, AT_PHNUM, binary->header.e_phnum);
    set_entry(&frame, AT_ENTRY, shift + binary->header.e_entry);
    set_entry(&frame, AT_BASE, loader_shift);
    for (uint64_t type = AT_UID; type <= AT_EGID; type++) {
        set_entry(&frame, type, program->ids[type - AT_UID]);
    }
    if (guest_cures(CURE_VDSO)) {
        set_entry(&frame, AT_SYSINFO_EHDR, GUEST_VDSO_AT);
    }
    if (guest_cures(CURE_CPUID)) { /* Not every cpu can trap it. */
        (void)guest_call(guest, SYS_arch_prctl, (uint64_t[6]){ARCH_SET_CPUID, 0});
    }
    guest->registers.rip =
        loader ? loader_shift + loader->header.e_entry : shift + binary->header.e_entry;
    guest_return(guest, 0);
    return build_stack(guest, &frame, program, shift + binary->end);
}
