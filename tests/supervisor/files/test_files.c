/* Files, power cuts, and faults that are tied to a call. */
#include "tests/supervisor/fixture.h"

TestSuite(files, .init = begin, .fini = end);

Test(files, folders_are_listed_in_an_order_that_the_seed_draws)
{
    free(natively("touch a b c d e f g h"));
    char *first = strdup(rig_once(": >i; ls -U", 1));
    cr_expect_str_eq(rig_once(": >i; ls -U", 1), first);
    cr_expect_str_neq(rig_once(": >i; ls -U", 2), first);
    free(first);
}

Test(files, real_files_show_neither_their_owner_nor_their_time)
{
    free(natively("echo old >a; chmod 444 a"));
    cr_expect_str_eq(rig_once("stat -c '%u %Y' a; echo new >>a; cat a", 1),
                     "1000 1735689600\nold\nnew\n" ENDED);
}

Test(files, each_mount_is_a_device)
{
    cr_expect_str_eq(rig_once("stat -c %d / /data /dev /dev/shm /run /proc /sys | sort -u | wc -l; "
                              "stat -fc %T /run /proc; : >a; ln a /run 2>&1 | grep -o cross-device",
                              1),
                     "7\ntmpfs\nproc\ncross-device\n" ENDED);
}

/* ---- The disk -------------------------------------------------------------------------------- */

static struct sim_disk_knobs *disk_knobs(void)
{
    return &stage.plan.nodes[0].host.disk;
}

static uint64_t seed = 1;
static bool writes_early;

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
    disk_knobs()->is_lazy = !writes_early;
    rig_run(&stage, seed);
    return rig_output[0];
}

static const char *after_power_cut(const char *first)
{
    return after_fault(SIM_FAULT_CRASH, 5, first,
                       "for f in $(find * -type f 2>&- | sort); do echo $f=$(cat $f); done");
}

Test(files, a_sync_covers_one_file)
{
    rig_plan(&stage, 1);
    cr_expect_str_eq(after_power_cut("echo A >a; echo B >b"), "");
    cr_expect_str_eq(after_power_cut("echo B >b; echo A >a; sync b; echo more >>b"), "a=\nb=B\n");
    cr_expect_str_eq(after_power_cut("echo A >a; echo B >b; sync b"), "a=\nb=B\n");
    cr_expect_str_eq(after_power_cut("echo A >a; sync ."), "a=\n");
    cr_expect_str_eq(after_power_cut("mkdir d; echo A >d/a; echo B >d/b; sync d/a"),
                     "d/a=A\nd/b=\n");
    cr_expect_str_eq(after_power_cut("echo A >a; echo B >b; sync"), "a=A\nb=B\n");
    cr_expect_str_eq(after_power_cut("echo A | dd of=a oflag=dsync status=none"), "a=A\n");
}

Test(files, names_change_atomically_and_become_durable_with_their_folder)
{
    rig_plan(&stage, 1);
    cr_expect_str_eq(after_power_cut("echo A >a; sync; mv a b"), "a=A\n");
    cr_expect_str_eq(after_power_cut("echo A >a; sync; mv a b; sync ."), "b=A\n");
    cr_expect_str_eq(after_power_cut("echo A >a; echo B >a; sync ."), "a=B\n");
    cr_expect_str_eq(after_power_cut("echo A >a; sync; rm a"), "a=A\n");
    cr_expect_str_eq(after_power_cut("echo A >a; sync; echo new >b; mv b a; sync ."), "a=new\n");
    cr_expect_str_eq(after_power_cut("echo A >a; sync; mv a b; echo new >a; sync a"),
                     "a=new\nb=A\n");
    cr_expect_str_eq(after_power_cut("mkdir d; echo A >d/a; sync; rm -r d"), "d/a=A\n");
}

Test(files, unsynced_data_survives_30_seconds_a_kill_and_a_shutdown_but_no_wipe)
{
    rig_plan(&stage, 1);
    cr_expect_str_eq(after_fault(SIM_FAULT_CRASH, 29, "echo A >a", "cat a 2>&-"), "");
    cr_expect_str_eq(after_fault(SIM_FAULT_CRASH, 31, "echo A >a", "cat a"), "A\n");
    cr_expect_str_eq(after_fault(SIM_FAULT_KILL, 5, "echo A >a", "cat a"), "A\n");
    cr_expect_str_eq(after_fault(SIM_FAULT_RESTART, 5, "echo A >a", "cat a"), "A\n");
    cr_expect_str_eq(after_fault(SIM_FAULT_WIPE, 5, "echo A >a; sync", "ls"), "");
}

Test(files, stores_into_a_mapping_need_a_sync)
{
    rig_plan(&stage, 1);
    EXPECT_IN(after_fault(SIM_FAULT_CRASH, 5, PROBE " mapped", "head -c 1 m; tr -cd u <m; echo ."),
              "\ns.\n");
    EXPECT_IN(after_fault(SIM_FAULT_CRASH, 5, PROBE " mapped_by_child", "head -c 1 m; echo ."),
              "\ns.\n");
    EXPECT_IN(after_fault(SIM_FAULT_KILL, 5, PROBE " mapped", "cat m; echo ."), "\nsu.\n");
    EXPECT_IN(after_fault(SIM_FAULT_CRASH, 35, PROBE " mapped", "cat m; echo ."), "\nsu.\n");
}

Test(files, the_knobs_of_the_disk_decide_what_a_power_cut_leaves)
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

Test(files, the_journal_commits_names_and_truncations_without_the_bytes)
{
    rig_plan(&stage, 1);
    cr_expect_str_eq(after_fault(SIM_FAULT_CRASH, 6, "echo A >a", "wc -c a"), "0 a\n");
    cr_expect_str_eq(after_power_cut("echo A >a; sync; exec 3>a; echo B >&3; sync ."), "a=\n");
    cr_expect_str_eq(after_power_cut("echo A >a; sync; echo B >a; sync ."), "a=B\n");
    cr_expect_str_eq(after_power_cut(": >a; : >l; sync; mv a b; echo L >>l; sync -d l"),
                     "b=\nl=L\n");
    cr_expect_str_eq(after_power_cut(": >a; echo K >l; sync; mv a b; echo L 1<>l; sync -d l"),
                     "a=\nl=L\n");
    cr_expect_str_eq(after_power_cut("echo ABC >a; truncate -s 1 a; sync a"), "a=A\n");
}

Test(files, posix_promises_less)
{
    rig_plan(&stage, 1);
    disk_knobs()->posix = true;
    cr_expect_str_eq(after_power_cut("echo A >a; sync a"), "");
    cr_expect_str_eq(after_power_cut("echo A >a; sync a ."), "a=A\n");
    cr_expect_str_eq(after_power_cut("echo A >a; sync; echo B >b; mv b a; sync ."), "a=\n");
    cr_expect_str_eq(after_power_cut("mkdir d e; sync; : >d/a; : >e/b; sync e"), "e/b=\n");
}

/* Twenty files give as many outcomes for each seed. Returns them all, each between bars. */
static const char *outcomes(const char *synced, const char *unsynced, const char *show)
{
    static char all[8192];
    char first[400];
    char second[200];
    (void)snprintf(first, sizeof first,
                   "for f in $(seq 20); do %s; done; sync; for f in *; do %s; done", synced,
                   unsynced);
    (void)snprintf(second, sizeof second, "for f in *; do printf '|'; %s; done; echo '|'", show);
    size_t length = 0;
    for (seed = 1; seed <= 10 && length < sizeof all; seed++) {
        length += (size_t)snprintf(all + length, sizeof all - length, "%s",
                                   after_fault(SIM_FAULT_CRASH, 5, first, second));
    }
    return all;
}

Test(files, pages_are_reordered_but_appended_bytes_are_not)
{
    rig_plan(&stage, 1);
    writes_early = true;
    const char *seen = outcomes("printf %8192s >$f", "printf %08192d 0 1<>$f", "tr -s ' 0' <$f");
    EXPECT_IN(seen, "| |");
    EXPECT_IN(seen, "|0 |");
    EXPECT_IN(seen, "| 0|");
    seen = outcomes(": >$f", "printf %08192d 1 >>$f", "tr -s '\\0000' z0 <$f");
    EXPECT_IN(seen, "||");
    EXPECT_IN(seen, "|0|");
    cr_expect_null(strchr(seen, 'z'), "%s", seen);
}

Test(files, a_whole_file_may_be_written_back_early)
{
    uint32_t whole = 0;
    rig_plan(&stage, 1);
    writes_early = true;
    for (seed = 1; seed <= 16; seed++) {
        whole += strcmp(after_fault(SIM_FAULT_CRASH, 15, "echo A >a", "cat a"), "A\n") == 0;
    }
    cr_expect(whole > 0 && whole < 16);
}

Test(files, a_sync_keeps_the_result_of_random_changes_with_any_knobs)
{
    rig_plan(&stage, 1);
    writes_early = true;
    for (seed = 1; seed <= 24; seed++) {
        *disk_knobs() = (struct sim_disk_knobs){.survive_ppm = seed % 2 * SIM_PPM / 2,
                                                .survive_any = seed % 3 == 1,
                                                .posix = seed % 3 == 2};
        cr_expect_str_eq(after_fault(SIM_FAULT_CRASH, 5, PROBE " random_changes",
                                     "cmp kept model && ls -R >/dev/null && echo equal"),
                         "equal\n", "seed %d: %s", (int)seed, rig_output[0]);
    }
}

Test(files, a_sector_never_keeps_only_the_later_write)
{
    rig_plan(&stage, 1);
    *disk_knobs() = (struct sim_disk_knobs){.survive_ppm = SIM_PPM / 2, .survive_any = true};
    const char *seen =
        outcomes("echo old >$f", "{ printf 1; printf 2; } 1<>$f", "read l <$f; printf $l");
    EXPECT_IN(seen, "|1ld|");
    EXPECT_IN(seen, "|12d|");
    cr_expect_null(strstr(seen, "o2d"));
}

Test(files, a_failed_sync_reaches_each_open_file_once_and_can_lose_cached_pages)
{
    rig_plan(&stage, 1);
    rig_commands[0] = "cd /data; " PROBE " failed_sync";
    stage_fault(&stage, SIM_FAULT_DISK, 0, SIM_S, SIM_S)->disk =
        (struct sim_disk_change){1U << SIM_DISK_SYNC_ERROR, {.sync_error_ppm = SIM_PPM}};
    uint32_t stale = 0;
    for (seed = 1; seed <= 32; seed++) {
        rig_run(&stage, seed);
        EXPECT_IN(rig_output[0], "-1 0 -1 0 0 ");
        stale += strstr(rig_output[0], "'old'") != NULL;
    }
    cr_expect(stale > 0 && stale < 32);
}

Test(files, msync_covers_its_range_also_after_mremap_and_mprotect)
{
    rig_plan(&stage, 1);
    EXPECT_IN(after_fault(SIM_FAULT_CRASH, 5, PROBE " remapped", "cat m p | tr -d '\\0'; echo ."),
              "\nsp.\n");
}

Test(files, tmpfs_outlives_a_kill_but_no_power_cut)
{
    const char *write = "echo A >/run/a; echo B >/dev/shm/b; sync";
    rig_plan(&stage, 1);
    cr_expect_str_eq(after_fault(SIM_FAULT_KILL, 5, write, "cat /run/a /dev/shm/b"), "A\nB\n");
    cr_expect_str_eq(after_fault(SIM_FAULT_CRASH, 5, write, "find /run /dev/shm -type f"), "");
}

Test(files, the_write_that_fills_the_disk_is_short)
{
    rig_plan(&stage, 1);
    disk_knobs()->capacity_bytes = 8192;
    cr_expect_str_eq(after_power_cut("dd if=/dev/zero of=a bs=9999 2>/dev/null; wc -c a"),
                     "8192 a\n");
}

Test(files, a_disk_can_stall_fail_and_fill_up)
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

Test(files, changes_reach_the_real_file_system_only_in_open_folders)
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

Test(files, a_real_link_to_a_folder_can_be_removed)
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

Test(files, a_kill_strikes_exactly_between_two_calls)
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

Test(files, starving_holds_back_one_thread)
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
