/* The instructions through which a program sees the real machine without a system call. */
#include "nodes/supervisor/guest/guest.h"

#include <asm/prctl.h>
#include <cpuid.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "nodes/supervisor/guest/instruction.h"
#include "sim/base/base.h"

/* ---- The supervisor's own traps ------------------------------------------------------------ */

static volatile sig_atomic_t trapping;
static struct sigaction other_handler;

void guest_unshare_traps(void)
{
    if (trapping) {
        (void)syscall(SYS_prctl, PR_SET_TSC, PR_TSC_ENABLE);
        (void)syscall(SYS_arch_prctl, ARCH_SET_CPUID, 1);
        (void)sigaction(SIGSEGV, &other_handler, NULL);
        trapping = false;
    }
}

/* The instruction runs again. If it was no trap, it then faults into the other handler. */
static void on_fault(int number)
{
    guest_unshare_traps();
}

void guest_share_traps(void)
{
    if (!trapping && guest_cures(CURE_RDTSC)) {
        const struct sigaction action = {.sa_handler = on_fault, .sa_flags = SA_ONSTACK};
        (void)sigaction(SIGSEGV, &action, &other_handler);
        trapping = true;
        (void)syscall(SYS_prctl, PR_SET_TSC, PR_TSC_SIGSEGV);
        if (guest_cures(CURE_CPUID)) {
            (void)syscall(SYS_arch_prctl, ARCH_SET_CPUID, 0);
        }
    }
}

/* ---- Those of guests ----------------------------------------------------------------------- */

struct cpuid {
    bool known;
    uint32_t leaf;
    uint32_t part;
    uint32_t words[4];
};

/* Every program asks dozens of times at its start, and asking the real cpu is slow. */
static const uint32_t *real_cpuid(uint32_t leaf, uint32_t part)
{
    static struct cpuid answers[509];
    struct cpuid *answer = &answers[(leaf * 16 + (leaf >> 28) + part) % 509];
    if (!answer->known || answer->leaf != leaf || answer->part != part) {
        *answer = (struct cpuid){.known = true, .leaf = leaf, .part = part};
        guest_unshare_traps();
        __cpuid_count(leaf, part, answer->words[0], answer->words[1], answer->words[2],
                      answer->words[3]);
        guest_share_traps();
    }
    return answer->words;
}

/* The real cpu, without the core's number and without sources of chance. The leaves and bits are
 * those of Intel's manual, volume 2A, CPUID, and of AMD's, volume 3, appendix E. */
static void emulate_cpuid(struct user_regs_struct *registers)
{
    const uint32_t leaf = (uint32_t)registers->rax;
    const uint32_t part = (uint32_t)registers->rcx;
    const uint32_t *words = real_cpuid(leaf, part);
    uint32_t a = words[0];
    uint32_t b = words[1];
    uint32_t c = words[2];
    uint32_t d = words[3];
    if (leaf == 1) {
        b &= 0x00ffffff; /* The APIC id. */
        c &= ~(uint32_t)bit_RDRND;
    } else if (leaf == 7 && part == 0) {
        b &= ~(uint32_t)(bit_RDSEED | bit_RTM | bit_HLE); /* Interrupts abort transactions. */
        c &= ~(uint32_t)bit_RDPID;
    } else if (leaf == 0xb || leaf == 0x1f || leaf == 0x80000026) {
        d = 0; /* The x2APIC id. */
    } else if (leaf == 0x8000001e) {
        a = 0;
        b &= ~UINT32_C(0xff);
        c &= ~UINT32_C(0xff);
    }
    registers->rax = a;
    registers->rbx = b;
    registers->rcx = c;
    registers->rdx = d;
}

static void emulate_rdtsc(struct user_regs_struct *registers, struct guest_page *page)
{
    page->reads_left--;
    page->now_ns += GUEST_CLOCK_READ_NS;
    const uint64_t cycles = 2 * page->now_ns; /* 2 GHz. */
    registers->rax = (uint32_t)cycles;
    registers->rdx = cycles >> 32;
}

/* In the form that rdrand.c has given it. */
static bool emulate_rdrand(struct guest *guest, struct guest_page *page)
{
    uint8_t code[32] = {0};
    unsigned opcode;
    (void)guest_read(guest, guest->registers.rip, code, 5);
    const size_t length = instruction_length(code, &opcode);
    if (opcode != OPCODE_UD1 || code[length - 2] != (uint8_t)OPCODE_UD1 ||
        code[length - 1] < 0xf0) {
        return false;
    }
    const unsigned rex = length > 3 && code[length - 4] >> 4 == 4 ? code[length - 4] : 0;
    unsigned long long *target =
        instruction_register(&guest->registers, (code[length - 1] & 7U) | (rex & 1) << 3);
    const uint64_t value = sim_mix64(++page->random);
    *target = rex & 8 ? value : code[0] == 0x66 ? *target ^ (uint16_t)value : (uint32_t)value;
    guest->registers.eflags |= 1; /* The carry: success. */
    guest->registers.rip += length;
    guest->changed = true;
    return true;
}

bool guest_emulate(struct guest *guest, struct guest_page *page, const siginfo_t *fault)
{
    if (fault->si_signo != SIGSEGV || fault->si_code != SI_KERNEL) {
        return fault->si_signo == SIGILL && emulate_rdrand(guest, page);
    }
    struct user_regs_struct *registers = &guest->registers;
    uint8_t code[3] = {0, 0, 0};
    if (!guest_read(guest, registers->rip, code, 2) || code[0] != 0x0f) {
        return false;
    }
    if (code[1] == 0xa2) {
        emulate_cpuid(registers);
    } else if (code[1] == 0x31) {
        emulate_rdtsc(registers, page);
    } else if (guest_read(guest, registers->rip, code, 3) && code[1] == 0x01 && code[2] == 0xf9) {
        emulate_rdtsc(registers, page); /* rdtscp, which also gives the core's number. */
        registers->rcx = 0;
        registers->rip++;
    } else {
        return false;
    }
    registers->rip += 2;
    guest->changed = true;
    return true;
}
