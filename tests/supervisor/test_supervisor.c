/* The supervisor, with the small programs of guests/. */
#include <criterion/criterion.h>
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/supervisor/fixture.h"

TestSuite(supervisor, .init = begin, .fini = end);

/* ---- Against the real kernel -------------------------------------------------------------------
 */

Test(supervisor, small_programs_print_the_same_inside_and_outside)
{
    char *names = natively(PROBE);
    size_t count = 0;
    for (char *rest = names, *name; (name = strsep(&rest, "\n")) && *name; count++) {
        char command[1024];
        (void)snprintf(command, sizeof command, "umask 22; mkdir %s; cd %s; %s %s 2>&1; echo $?",
                       name, name, PROBE, name);
        const char *inside = rig_once(command, 1); /* First: it must leave no file behind. */
        char *outside = natively(command);
        cr_expect_gt(strlen(outside), 20, "%s printed nothing", name);
        memcpy(outside + strlen(outside), ENDED, sizeof ENDED);
        cr_expect_str_eq(inside, outside, "%s\ninside:\n%s\noutside:\n%s", name, inside, outside);
        free(outside);
    }
    cr_expect_geq(count, 20);
    free(names);
}

/* ---- Determinism -------------------------------------------------------------------------------
 */

/* The line of the probe "chance" for one cure, in a process of its own. */
static char *chance_line(const char *cure, const char *without)
{
    char command[64];
    (void)snprintf(command, sizeof command, "grep ^%s line", cure);
    const pid_t child = fork();
    if (child == 0) {
        FILE *file = fopen("line", "w");
        (void)setenv("FALLACY_WITHOUT_CURES", without, 1);
        _exit(!file || fputs(rig_once(PROBE " chance", 1), file) < 0 || fclose(file) != 0);
    }
    cr_assert_eq(waitpid(child, NULL, 0), child);
    return natively(command);
}

static void expect_cure(const char *cure, const char *without)
{
    char *lines[4] = {chance_line(cure, ""), chance_line(cure, ""), chance_line(cure, without),
                      chance_line(cure, without)};
    cr_expect_str_not_empty(lines[0]);
    cr_expect_str_eq(lines[0], lines[1]);
    cr_expect_str_neq(lines[2], lines[3], "%s is not needed: %s", cure, lines[2]);
    for (int i = 0; i < 4; i++) {
        free(lines[i]);
    }
}

Test(supervisor, each_cure_makes_two_runs_equal_that_differ_without_it)
{
    expect_cure("addresses", "addresses");
    expect_cure("rdtsc", "rdtsc");
    expect_cure("vdso", "vdso rdtsc"); /* The kernel's vDSO reads the counter. */
    expect_cure("auxv", "auxv");
    expect_cure("random", "random");
    expect_cure("ids", "ids");
    expect_cure("stat", "stat");
}

Test(supervisor, the_cpu_hides_its_random_numbers)
{
    char *flags = natively("grep -m1 rdrand /proc/cpuinfo");
    const bool has_it = flags[0];
    free(flags);
    if (!has_it) {
        cr_skip_test("this cpu has no rdrand");
    }
    expect_cure("cpuid", "cpuid");
}

Test(supervisor, runs_repeat_on_a_cpu_that_cannot_trap_cpuid)
{
    char *lines[2] = {chance_line("random", "cpuid"), chance_line("random", "cpuid")};
    cr_expect_str_not_empty(lines[0]);
    cr_expect_str_eq(lines[0], lines[1]);
    free(lines[0]);
    free(lines[1]);
}

Test(supervisor, the_seed_decides_the_order_of_threads)
{
    char *first = strdup(rig_once(PROBE " race", 1));
    EXPECT_IN(first, "ab");
    EXPECT_IN(first, "ba");
    cr_expect_str_eq(rig_once(PROBE " race", 1), first);
    cr_expect_str_neq(rig_once(PROBE " race", 2), first);
    free(first);
}

/* As some containers do. */
static void forbid(long call)
{
    struct sock_filter rules[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, (uint32_t)call, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EPERM),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
    cr_assert_eq(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), 0);
    cr_assert_eq(prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &(struct sock_fprog){4, rules}), 0);
}

#define PROBES PROBE " race; " PROBE " interruptions; " PROBE " chance"

Test(supervisor, a_run_is_the_same_without_seccomp_notifications)
{
    const char *const command = PROBES "; date +%N";
    char *with = strdup(rig_once(command, 1));
    EXPECT_IN(with, ENDED);
    forbid(SYS_pidfd_getfd);
    cr_expect_str_eq(rig_once(command, 1), with);
    free(with);
}

/* ---- Programs that misbehave -------------------------------------------------------------------
 */

Test(supervisor, an_unknown_call_is_refused_and_named_once)
{
    const char *output = rig_once(PROBE " unknown_call", 1);
    EXPECT_IN(output, "syscall(SYS_acct, \"/data\") = -1 ENOSYS\nsyscall");
    const char *named = strstr(rig_departures, "acct\n");
    cr_expect(named && !strstr(named + 1, "acct"), "%s", rig_departures);
}

Test(supervisor, an_endless_loop_is_diagnosed)
{
    EXPECT_IN(rig_once(PROBE " spin", 1), "failed: spins for ever: its only thread, 100 (probe)");
    EXPECT_IN(rig_once(PROBE " spin_in_thread", 1),
              "limit: has spun for 30 s of virtual time; thread 101 (poller)");
}

Test(supervisor, spinning_threads_wait_for_the_others_and_the_run_repeats)
{
    for (uint64_t seed = 1; seed <= 2; seed++) {
        char *first = strdup(rig_once(PROBE " spins", seed));
        EXPECT_IN(first, "counting");
        EXPECT_IN(first, "signalled");
        cr_expect_str_eq(rig_once(PROBE " spins", seed), first);
        EXPECT_IN(rig_departures, "with a counter");
        cr_expect_null(strstr(rig_departures, "a long loop"));
        free(first);
    }
}

Test(supervisor, a_loop_that_ends_by_itself_is_left_alone)
{
    cr_expect_str_eq(rig_once(PROBE " computations", 1), "7 20000000 0\n" ENDED);
    cr_expect_null(strstr(rig_departures, "loop"));
}

Test(supervisor, a_loop_whose_state_never_repeats_is_preempted_and_named)
{
    (void)setenv("FALLACY_CPU_LIMIT", "4", 1);
    cr_expect_str_eq(rig_once(PROBE " spin_randomly", 1), "done\n" ENDED);
    EXPECT_IN(rig_departures, "a long loop without calls");
    EXPECT_IN(rig_departures, "a long computation");
}

Test(supervisor, a_loop_with_rare_calls_is_diagnosed)
{
    (void)setenv("FALLACY_CPU_LIMIT", "1", 1);
    EXPECT_IN(rig_once(PROBE " spin_with_calls", 1),
              "limit: ran for 1 s without waiting, while virtual time almost stopped");
}

Test(supervisor, limits_name_their_cause_and_leave_no_process)
{
    rig_memory_bytes = 64 << 20;
    EXPECT_IN(rig_once(PROBE " fill_memory", 1), "limit: uses more than the 64 MiB");
    EXPECT_IN(rig_once("cat /dev/zero >/data/big", 1), "failed: has written more than the 64 MiB");
    rig_memory_bytes = UINT64_C(1) << 30;
    EXPECT_IN(rig_once(PROBE " fork_always", 1), "failed: starts processes without end");
    EXPECT_IN(rig_once("yes", 1), "failed: writes output endlessly");
    EXPECT_IN(rig_once("cat /dev/zero", 1), "failed: writes output endlessly");
    EXPECT_IN(rig_once("/no/such/program", 1), "not found\nended: exited with code 127");
    cr_expect_eq(waitpid(-1, NULL, WNOHANG | __WALL), -1);
}

Test(supervisor, no_process_outlives_a_killed_supervisor)
{
    char command[256];
    char count[256];
    (void)snprintf(command, sizeof command, "setsid %s spin_with_calls %s", PROBE, folder);
    (void)snprintf(count, sizeof count,
                   "grep -las 'spin_with_calls.%s.$' /proc/[0-9]*/cmdline | wc -l", folder);
    const pid_t supervisor = fork();
    if (supervisor == 0) {
        _exit(rig_once(command, 1) == NULL);
    }
    for (int wanted = '1'; wanted >= '0'; wanted--) {
        char seen = '?';
        for (int tries = 0; tries < 400 && seen != wanted; tries++, usleep(20000)) {
            char *line = natively(count);
            seen = line[0];
            free(line);
        }
        cr_expect_eq(seen, wanted);
        (void)kill(supervisor, SIGKILL);
    }
    cr_expect_eq(waitpid(supervisor, NULL, 0), supervisor);
}
