/* What a program finds when it has been loaded. */
#include "tests/supervisor/guests/probe.h"

#include <elf.h>
#include <sys/auxv.h>
#include <sys/resource.h>
#include <sys/syscall.h>

static void heap_and_vector(void)
{
    char *begin = sbrk(0);
    (void)SHOW(sbrk(100000) == begin);
    begin[99999] = 1;
    (void)SHOW(brk(begin));
    (void)SHOW(sbrk(100000) == begin);
    (void)SHOW(begin[99999]);
    (void)SHOW(((const Elf64_Phdr *)getauxval(AT_PHDR))->p_type);
    (void)SHOW(syscall(SYS_getcwd, begin, 4096) > 0 &&
               begin[0] == '/'); /* libc hides a wrong one. */
    (void)SHOW(getauxval(AT_PHNUM));
    (void)printf("%s %s %.3s\n", (char *)getauxval(AT_EXECFN), (char *)getauxval(AT_PLATFORM),
                 (char *)getauxval(AT_BASE) + 1);
}

static void use_12_mib(void)
{
    char block[12 << 20];
    (void)memset(block, 1, sizeof block);
    _exit(block[5]);
}

static void stack_limit(void)
{
    for (rlim_t mib = 8; mib <= 16; mib += 8) {
        const pid_t child = fork();
        if (child == 0) {
            (void)setrlimit(RLIMIT_STACK, &(struct rlimit){mib << 20, mib << 20});
            use_12_mib();
        }
        (void)SHOW(status_of(child));
    }
}

static void execute_by_descriptor(void)
{
    char *const arguments[] = {"echo", "executed", NULL};
    const int cut = open("cut", O_CREAT | O_WRONLY, 0755);
    (void)SHOW(write(cut, ELFMAG, SELFMAG));
    (void)close(cut);
    (void)SHOW(execv("cut", arguments));
    (void)SHOW(fexecve(99, arguments, environ));
    (void)SHOW(fexecve(open("/bin/echo", O_RDONLY | O_CLOEXEC), arguments, environ));
}

static const struct probe probes[] = {{"heap_and_vector", heap_and_vector},

                                      {"stack_limit", stack_limit},
                                      {"execute_by_descriptor", execute_by_descriptor},
                                      {NULL}};
PROBES(probes, AS_ON_LINUX)
