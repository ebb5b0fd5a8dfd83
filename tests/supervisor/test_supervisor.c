/* The supervisor, with the small programs of guests/. */
#include <asm/prctl.h>
#include <criterion/criterion.h>
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "nodes/supervisor/machine.h"
#include "tests/supervisor/rig.h"
#include "tests/support/own_folder.h"

#ifndef PROBE
#define PROBE "probe" /* The build defines its path. */
#endif
#define ENDED "ended: exited with code 0\n"

static struct stage stage;

static void begin(void)
{
    if (machine_unavailable()) {
        cr_skip_test("%s", machine_unavailable());
    }
    make_folder();
    cr_assert_eq(chdir(folder), 0);
}

static void end(void)
{
    stage_end(&stage);
    remove_folder();
}

TestSuite(supervisor, .init = begin, .fini = end);

static char *natively(const char *command)
{
    char *text = calloc(1, 1 << 16);
    FILE *output = popen(command, "r"); /* NOLINT(cert-env33-c) */
    cr_assert(text && output);
    cr_assert_lt(fread(text, 1, (1 << 16) - 1, output), (1 << 16) - 1);
    (void)pclose(output);
    return text;
}

#define EXPECT_OUTPUT(node, text) cr_expect_str_eq(rig_output[node], text)
#define EXPECT_IN(output, part)                                                                    \
    cr_expect(strstr(output, part), "no \"%s\" in: %.600s", part, output)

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
    char *flags = natively("grep -m1 cpuid_fault /proc/cpuinfo | grep rdrand");
    const bool traps = flags[0];
    free(flags);
    if (!traps) {
        cr_skip_test("this cpu cannot trap cpuid, or has no rdrand");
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
    /* Where the cpu cannot trap cpuid, the line of that name has a real random number. */
    const char *const command = syscall(SYS_arch_prctl, ARCH_SET_CPUID, 1) == 0
                                    ? PROBES "; date +%N"
                                    : PROBES " | grep -v ^cpuid; date +%N";
    char *with = strdup(rig_once(command, 1));
    EXPECT_IN(with, ENDED);
    forbid(SYS_pidfd_getfd);
    cr_expect_str_eq(rig_once(command, 1), with);
    free(with);
}

Test(supervisor, a_process_sees_only_its_open_descriptors)
{
    cr_expect_str_eq(
        rig_once("ls /proc/self/fd 7</dev/null | grep -c 7; ls /proc/self/fd | grep -c 7", 1),
        "1\n0\nended: exited with code 1\n");
}

Test(supervisor, folders_are_listed_by_name)
{
    free(natively("touch c a d b"));
    cr_expect_str_eq(rig_once(": >bb; ls -U", 1), "a\nb\nbb\nc\nd\n" ENDED);
}

/* ---- Time ---------------------------------------------------------------------------------- */

Test(supervisor, a_loop_on_the_clock_ends)
{
    cr_expect_str_eq(rig_once(PROBE " wait_on_clock", 1), "3 s have passed\n" ENDED);
}

Test(supervisor, a_step_of_the_clock_moves_a_deadline_on_the_wall_clock)
{
    rig_plan(&stage, 1);
    rig_commands[0] = "while sleep 1; do :; done & " PROBE " sleep_until_wall";
    stage_fault(&stage, SIM_FAULT_CLOCK_STEP, 0, SIM_S, 0)->amount = 10 * SIM_S;
    rig_run(&stage, 1);
    EXPECT_OUTPUT(0, "woke at 20 s\nended: exited with code 0 and left a daemon (it must stay in "
                     "the foreground)\n");
}

Test(supervisor, a_pause_stops_all_threads)
{
    rig_plan(&stage, 1);
    rig_commands[0] = PROBE " two_tickers";
    (void)stage_fault(&stage, SIM_FAULT_PAUSE, 0, SIM_S, 500 * SIM_MS);
    rig_run(&stage, 1);
    EXPECT_OUTPUT(0, "late by 500 ms\nlate by 500 ms\n");
}

/* ---- The disk -------------------------------------------------------------------------------- */

static struct sim_disk_knobs *disk_knobs(void)
{
    return &stage.plan.nodes[0].host.disk;
}

/* Run `first` in /data, strike at `at_s`, and return what `second` prints after the restart. */
static const char *after_fault(enum sim_fault_kind kind, uint64_t at_s, const char *first,
                               const char *second)
{
    static char command[1024];
    (void)snprintf(command, sizeof command,
                   "cd /data; if [ $(date +%%S) = 00 ]; then %s; else %s; fi; sleep 99", first,
                   second);
    rig_commands[0] = command;
    stage.plan.fault_count = 0;
    (void)stage_fault(&stage, kind, 0, at_s * SIM_S, SIM_S);
    rig_run(&stage, 1);
    return rig_output[0];
}

static const char *after_power_cut(const char *first)
{
    return after_fault(SIM_FAULT_CRASH, 5, first,
                       "for f in $(find * -type f 2>&-); do echo $f=$(cat $f); done");
}

Test(supervisor, a_sync_covers_one_file)
{
    rig_plan(&stage, 1);
    cr_expect_str_eq(after_power_cut("echo A >a; echo B >b"), "");
    cr_expect_str_eq(after_power_cut("echo B >b; echo A >a; sync b; echo more >>b"), "b=B\n");
    cr_expect_str_eq(after_power_cut("echo A >a; echo B >b; sync b"), "a=\nb=B\n");
    cr_expect_str_eq(after_power_cut("echo A >a; sync ."), "a=\n");
    cr_expect_str_eq(after_power_cut("mkdir d; echo A >d/a; echo B >d/b; sync d/a"), "d/a=A\n");
    cr_expect_str_eq(after_power_cut("echo A >a; echo B >b; sync"), "a=A\nb=B\n");
    cr_expect_str_eq(after_power_cut("echo A | dd of=a oflag=dsync status=none"), "a=A\n");
}

Test(supervisor, names_change_atomically_and_become_durable_with_their_folder)
{
    rig_plan(&stage, 1);
    cr_expect_str_eq(after_power_cut("echo A >a; sync; mv a b"), "a=A\n");
    cr_expect_str_eq(after_power_cut("echo A >a; sync; mv a b; sync ."), "b=A\n");
    cr_expect_str_eq(after_power_cut("echo A >a; sync; rm a"), "a=A\n");
    cr_expect_str_eq(after_power_cut("echo A >a; sync; echo new >b; mv b a; sync ."), "a=new\n");
    cr_expect_str_eq(after_power_cut("echo A >a; sync; mv a b; echo new >a; sync a"),
                     "a=new\nb=A\n");
    cr_expect_str_eq(after_power_cut("mkdir d; echo A >d/a; sync; rm -r d"), "d/a=A\n");
}

Test(supervisor, unsynced_data_survives_30_seconds_a_kill_and_a_shutdown_but_no_wipe)
{
    rig_plan(&stage, 1);
    cr_expect_str_eq(after_fault(SIM_FAULT_CRASH, 29, "echo A >a", "cat a 2>&-"), "");
    cr_expect_str_eq(after_fault(SIM_FAULT_CRASH, 31, "echo A >a", "cat a"), "A\n");
    cr_expect_str_eq(after_fault(SIM_FAULT_KILL, 5, "echo A >a", "cat a"), "A\n");
    cr_expect_str_eq(after_fault(SIM_FAULT_RESTART, 5, "echo A >a", "cat a"), "A\n");
    cr_expect_str_eq(after_fault(SIM_FAULT_WIPE, 5, "echo A >a; sync", "ls"), "");
}

Test(supervisor, stores_into_a_mapping_need_a_sync)
{
    rig_plan(&stage, 1);
    EXPECT_IN(after_fault(SIM_FAULT_CRASH, 5, PROBE " mapped", "head -c 1 m; tr -cd u <m; echo ."),
              "\ns.\n");
    EXPECT_IN(after_fault(SIM_FAULT_CRASH, 5, PROBE " mapped_by_child", "head -c 1 m; echo ."),
              "\ns.\n");
    EXPECT_IN(after_fault(SIM_FAULT_KILL, 5, PROBE " mapped", "cat m; echo ."), "\nsu.\n");
    EXPECT_IN(after_fault(SIM_FAULT_CRASH, 35, PROBE " mapped", "cat m; echo ."), "\nsu.\n");
}

Test(supervisor, the_knobs_of_the_disk_decide_what_a_power_cut_leaves)
{
    rig_plan(&stage, 1);
    disk_knobs()->lie_ppm = SIM_PPM;
    cr_expect_str_eq(after_power_cut("echo A >a; sync a"), "");
    disk_knobs()->survive_ppm = SIM_PPM;
    cr_expect_str_eq(after_power_cut("echo A >a"), "a=A\n");
    *disk_knobs() = (struct sim_disk_knobs){.torn_ppm = SIM_PPM};
    cr_expect_str_eq(
        after_fault(SIM_FAULT_CRASH, 5, ": >a; sync; head -c 1000 /dev/zero >a", "wc -c a"),
        "512 a\n");
    *disk_knobs() = (struct sim_disk_knobs){.corrupt_ppm = SIM_PPM};
    cr_expect_str_eq(
        after_fault(SIM_FAULT_CRASH, 5, "head -c 99 /dev/zero >a; sync", "tr -d '\\0' <a | wc -c"),
        "1\n");
}

Test(supervisor, a_disk_can_stall_fail_and_fill_up)
{
    rig_plan(&stage, 1);
    disk_knobs()->sync_latency = constant(3 * SIM_S);
    cr_expect_str_eq(after_power_cut("echo A >a; sync a; date +%S; echo B >b; sync b"),
                     "03\na=A\n");
    *disk_knobs() = (struct sim_disk_knobs){.sync_error_ppm = SIM_PPM};
    EXPECT_IN(after_power_cut("echo A >a; sync a"), "Input/output error");
    *disk_knobs() = (struct sim_disk_knobs){.write_error_ppm = SIM_PPM};
    EXPECT_IN(after_power_cut("date >a"), "Input/output error");
    *disk_knobs() = (struct sim_disk_knobs){.capacity_bytes = 40};
    cr_expect_str_eq(after_power_cut("date >a; date >b; rm a; date >c && echo room"),
                     "date: write error: No space left on device\nroom\n");
}

Test(supervisor, changes_reach_the_real_file_system_only_in_open_folders)
{
    free(natively("mkdir open shut; echo old >shut/kept; echo old >open/gone"));
    rig_open_folders = "open";
    cr_expect_str_eq(
        rig_once("for d in open shut; do echo new >$d/a; mv $d/a $d/b; done; "
                 "echo new >>shut/kept; cat shut/kept; rm shut/kept open/gone; ls shut",
                 1),
        "old\nnew\nb\n" ENDED);
    char *left = natively("grep -r . open shut");
    cr_expect_str_eq(left, "open/b:new\nshut/kept:old\n");
    free(left);
}

Test(supervisor, a_real_link_to_a_folder_can_be_removed)
{
    free(natively("mkdir d; touch d/a; ln -s d link"));
    cr_expect_str_eq(rig_once("unlink link; ls", 1), "d\n" ENDED);
}

/* ---- Faults that are tied to a call ------------------------------------------------------------
 */

static void tie(enum sim_fault_kind kind, bool after, enum sim_tied_call call, const char *file)
{
    stage.plan.fault_count = 0;
    struct sim_fault *fault = stage_fault(&stage, kind, 0, 0, SIM_S);
    fault->tie = (struct sim_tie){.present = true, .after = after, .call = call};
    (void)snprintf(fault->tie.file, sizeof fault->tie.file, "%s", file);
    rig_run(&stage, 1);
}

Test(supervisor, a_kill_strikes_exactly_between_two_calls)
{
    rig_plan(&stage, 1);
    rig_commands[0] = "cd /data; if [ $(date +%S) = 00 ]; then echo 1 >a.log; echo 2 >b.tmp; "
                      "sync b.tmp; mv b.tmp b; rm a.log; fi; wc -c * | tr -s ' \\n' ' '; echo .";
    tie(SIM_FAULT_KILL, true, SIM_CALL_CREATE, "*.tmp");
    EXPECT_OUTPUT(0, "2 a.log 0 b.tmp 2 total .\n" ENDED);
    tie(SIM_FAULT_KILL, false, SIM_CALL_WRITE, "");
    EXPECT_OUTPUT(0, "0 a.log .\n" ENDED);
    tie(SIM_FAULT_KILL, false, SIM_CALL_RENAME, "/data/b");
    EXPECT_OUTPUT(0, "2 a.log 2 b.tmp 4 total .\n" ENDED);
    tie(SIM_FAULT_KILL, true, SIM_CALL_RENAME, "");
    EXPECT_OUTPUT(0, "2 a.log 2 b 4 total .\n" ENDED);
    tie(SIM_FAULT_CRASH, true, SIM_CALL_SYNC, "");
    EXPECT_OUTPUT(0, "0 a.log 2 b.tmp 2 total .\n" ENDED);
    tie(SIM_FAULT_KILL, true, SIM_CALL_REMOVE, "*.other");
    EXPECT_OUTPUT(0, "2 b .\n" ENDED);
}

Test(supervisor, starving_holds_back_one_thread)
{
    rig_plan(&stage, 1);
    rig_commands[0] = "(echo x >/data/a; echo writer) & sleep 0.5; echo sleeper; wait";
    tie(SIM_FAULT_STARVE, false, SIM_CALL_WRITE, "*/a");
    EXPECT_OUTPUT(0, "sleeper\nwriter\n" ENDED);
    tie(SIM_FAULT_STARVE, false, SIM_CALL_WRITE, "*/b");
    EXPECT_OUTPUT(0, "writer\nsleeper\n" ENDED);
    rig_commands[0] = PROBE " two_tickers";
    stage.plan.fault_count = 0;
    (void)stage_fault(&stage, SIM_FAULT_STARVE, 0, SIM_S, 510 * SIM_MS);
    rig_run(&stage, 1);
    EXPECT_OUTPUT(0, "late by 500 ms\n");
}

/* ---- The network -------------------------------------------------------------------------------
 */

static void plan_numbers(bool tcp)
{
    rig_plan(&stage, 2);
    rig_commands[0] = tcp ? PROBE " tcp_receiver" : PROBE " udp_receiver";
    rig_commands[1] = tcp ? PROBE " tcp_sender" : PROBE " udp_sender";
    stage_link(&stage, ANY, ANY, SIM_LINK_LATENCY)->latency = uniform(SIM_MS, 5 * SIM_MS);
}

Test(supervisor, tcp_outlasts_loss_and_a_long_cut)
{
    plan_numbers(true);
    stage_link(&stage, ANY, ANY, SIM_LINK_LOSS)->loss_ppm = SIM_PPM / 50;
    stage_cut(&stage, 0, 1, 2 * SIM_S, 20 * SIM_S);
    rig_run(&stage, 1);
    EXPECT_OUTPUT(0, "100 numbers, 0 gaps, done at 22 s\n" ENDED);
}

Test(supervisor, udp_loses_what_meets_a_cut)
{
    plan_numbers(false);
    stage_cut(&stage, 0, 1, 2 * SIM_S, 3 * SIM_S);
    rig_run(&stage, 1);
    EXPECT_OUTPUT(0, "70 numbers, 1 gaps, done at 10 s\n" ENDED);
}

Test(supervisor, a_kill_resets_connections_at_once)
{
    plan_numbers(true);
    (void)stage_fault(&stage, SIM_FAULT_KILL, 1, 2 * SIM_S, 0);
    rig_run(&stage, 1);
    EXPECT_OUTPUT(0, "19 numbers, 0 gaps, ECONNRESET at 2 s\n" ENDED);
}

Test(supervisor, a_power_cut_resets_connections_when_the_machine_is_back)
{
    plan_numbers(true);
    (void)stage_fault(&stage, SIM_FAULT_CRASH, 0, 2 * SIM_S, 4 * SIM_S);
    rig_run(&stage, 1);
    EXPECT_OUTPUT(1, "ECONNRESET at 6 s\n" ENDED);
}

Test(supervisor, a_port_without_a_listener_refuses)
{
    plan_numbers(true);
    rig_commands[0] = "sleep 99";
    rig_run(&stage, 1);
    EXPECT_OUTPUT(1, "ECONNREFUSED at 0 s\nended: exited with code 1\n");
    (void)stage_fault(&stage, SIM_FAULT_KILL, 0, SIM_MS, 0);
    rig_run(&stage, 1);
    EXPECT_OUTPUT(1, "ECONNREFUSED at 0 s\nended: exited with code 1\n");
}

/* ---- Programs that misbehave -------------------------------------------------------------------
 */

Test(supervisor, an_unknown_call_is_refused_and_named_once)
{
    const char *output = rig_once(PROBE " unknown_call", 1);
    EXPECT_IN(output, "refused: chroot\nsyscall(SYS_chroot, \"/data\") = -1 ENOSYS\nsyscall");
}

Test(supervisor, an_endless_loop_is_diagnosed)
{
    EXPECT_IN(rig_once(PROBE " spin", 1), "failed: ran for 10 s without waiting");
}

Test(supervisor, a_loop_with_rare_calls_is_diagnosed)
{
    EXPECT_IN(rig_once(PROBE " spin_with_calls", 1), "while virtual time almost stopped");
}

Test(supervisor, limits_name_their_cause_and_leave_no_process)
{
    rig_memory_bytes = 64 << 20;
    EXPECT_IN(rig_once(PROBE " fill_memory", 1), "failed: uses more than the 64 MiB");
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
    (void)snprintf(command, sizeof command, "setsid %s spin %s", PROBE, folder);
    (void)snprintf(count, sizeof count, "grep -las 'spin.%s.$' /proc/[0-9]*/cmdline | wc -l",
                   folder);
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
