/* The files of /proc and /sys about the whole machine. Only the cpu's flags depend on the host. */
#include "nodes/supervisor/proc/proc.h"

#define MASK_WORD_BITS 32

void proc_print_cpu_list(FILE *out, uint64_t cpus)
{
    while (cpus) {
        const uint64_t rest = cpus & (cpus + (cpus & -cpus)); /* Without the lowest run of bits. */
        const int first = __builtin_ctzll(cpus);
        const int count = __builtin_popcountll(cpus ^ rest);
        say(out, "%d", first);
        if (count > 1) {
            say(out, "-%d", first + count - 1);
        }
        say(out, "%s", rest ? "," : "");
        cpus = rest;
    }
    say(out, "\n");
}

void proc_print_cpu_mask(FILE *out, const struct machine *m, uint64_t cpus)
{
    if (m->cpus > MASK_WORD_BITS) {
        say(out, "%lx,", cpus >> MASK_WORD_BITS);
    }
    say(out, "%0*x\n", (int)(sim_min(m->cpus, MASK_WORD_BITS) + 3) / 4, (uint32_t)cpus);
}

static void print_all_list(FILE *out, const struct subject *s)
{
    proc_print_cpu_list(out, cpus_of_machine(s->machine));
}

static void print_all_mask(FILE *out, const struct subject *s)
{
    proc_print_cpu_mask(out, s->machine, cpus_of_machine(s->machine));
}

static void print_own_mask(FILE *out, const struct subject *s)
{
    proc_print_cpu_mask(out, s->machine, UINT64_C(1) << s->number);
}

static void print_number(FILE *out, const struct subject *s)
{
    say(out, "%d\n", s->number);
}

/* The flags are those of x86-64-v2, and those of v3 where the real cpu has them. The frequency is
 * that of rdtsc in guest/cpu.c. */
static void print_cpuinfo(FILE *out, const struct subject *s)
{
    const uint32_t cpus = s->machine->cpus;
    for (uint32_t i = 0; i < cpus; i++) {
        say(out,
            "processor\t: %u\nvendor_id\t: unknown\ncpu family\t: 6\nmodel\t\t: 0\nmodel name\t: "
            "Simulated CPU @ 2.00GHz\nstepping\t: 0\ncpu MHz\t\t: 2000.000\ncache size\t: 1024 "
            "KB\n",
            i);
        say(out,
            "physical id\t: 0\nsiblings\t: %u\ncore id\t\t: %u\ncpu cores\t: %u\napicid\t\t: "
            "%u\nfpu\t\t: yes\n",
            cpus, i, cpus, i);
        say(out,
            "flags\t\t: fpu tsc cx8 cmov clflush mmx fxsr sse sse2 syscall nx rdtscp lm "
            "constant_tsc nonstop_tsc cpuid pni ssse3 cx16 sse4_1 sse4_2 popcnt lahf_lm%s\n",
            __builtin_cpu_supports("avx2") ? " fma movbe xsave avx f16c abm bmi1 avx2 bmi2" : "");
        say(out, "bogomips\t: 4000.00\nclflush size\t: 64\ncache_alignment\t: 64\naddress sizes\t: "
                 "46 bits physical, 48 bits virtual\n\n");
    }
}

static void print_meminfo(FILE *out, const struct subject *s)
{
    static const struct {
        const char *name;
        uint64_t halves;
    } sizes[] = {{"MemTotal:", 2},  {"MemFree:", 1},     {"MemAvailable:", 1}, {"Buffers:"},
                 {"Cached:"},       {"SwapCached:"},     {"Active:", 1},       {"Inactive:"},
                 {"SwapTotal:"},    {"SwapFree:"},       {"Dirty:"},           {"Writeback:"},
                 {"AnonPages:", 1}, {"Mapped:"},         {"Shmem:"},           {"Slab:"},
                 {"SReclaimable:"}, {"CommitLimit:", 1}, {"Committed_AS:", 1}, {"AnonHugePages:"}};
    for (size_t i = 0; i < sizeof sizes / sizeof *sizes; i++) {
        say(out, "%-15s %8lu kB\n", sizes[i].name,
            (s->machine->memory_bytes >> 10) * sizes[i].halves / 2);
    }
    say(out, "HugePages_Total:       0\nHugePages_Free:        0\nHugepagesize:       2048 kB\n");
}

/* The cpus are idle, since computing takes no time. */
static void print_stat(FILE *out, const struct subject *s)
{
    const struct machine *m = s->machine;
    const uint64_t ticks = now_ns(m) / TICK_OF_USERS_NS;
    say(out, "cpu  0 0 0 %lu 0 0 0 0 0 0\n", ticks * m->cpus);
    for (uint32_t i = 0; i < m->cpus; i++) {
        say(out, "cpu%u 0 0 0 %lu 0 0 0 0 0 0\n", i, ticks);
    }
    say(out,
        "intr 0\nctxt 0\nbtime %lu\nprocesses %d\nprocs_running 1\nprocs_blocked 0\nsoftirq 0 0 0 "
        "0 0 0 0 0 0 0 0\n",
        m->shared.page->wall_gap_ns / SIM_S, m->ids);
}

static void print_uptime(FILE *out, const struct subject *s)
{
    const uint64_t ticks = now_ns(s->machine) / TICK_OF_USERS_NS;
    const uint64_t idle = ticks * s->machine->cpus;
    say(out, "%lu.%02lu %lu.%02lu\n", ticks / 100, ticks % 100, idle / 100, idle % 100);
}

static void print_loadavg(FILE *out, const struct subject *s)
{
    const struct machine *m = s->machine;
    say(out, "0.00 0.00 0.00 1/%u %d\n", m->thread_count, m->threads[m->thread_count - 1]->id);
}

static void print_self(FILE *out, const struct subject *s)
{
    say(out, "%d", s->caller->process->id);
}

static void print_thread_self(FILE *out, const struct subject *s)
{
    say(out, "%d/task/%d", s->caller->process->id, s->caller->id);
}

static void print_hostname(FILE *out, const struct subject *s)
{
    say(out, "%s\n", s->machine->hostname);
}

static void print_network(FILE *out, const struct subject *s)
{
    struct bytes text = {0};
    network_table(s->machine, basename(s->pattern), &text);
    say(out, "%s", text.data ? (char *)text.data : "");
    free(text.data);
}

static void print_as_uuid(FILE *out, const uint16_t parts[8])
{
    say(out, "%04x%04x-%04x-4%03x-8%03x-%04x%04x%04x\n", parts[0], parts[1], parts[2],
        parts[3] >> 4, parts[4] >> 4, parts[5], parts[6], parts[7]);
}

static void print_uuid(FILE *out, const struct subject *s)
{
    uint16_t parts[8];
    random_fill(s->machine, (uint8_t *)parts, sizeof parts);
    print_as_uuid(out, parts);
}

static void print_boot_id(FILE *out, const struct subject *s)
{
    struct tasks *tasks = &s->machine->tasks;
    while (!tasks->boot_id[0]) {
        random_fill(s->machine, (uint8_t *)tasks->boot_id, sizeof tasks->boot_id);
    }
    print_as_uuid(out, tasks->boot_id);
}

const struct proc_row proc_machine_rows[] = {
    {"/proc/self", .print = print_self, .is_link = true},
    {"/proc/thread-self", .print = print_thread_self, .is_link = true},
    {"/proc/mounts", "self/mounts", .is_link = true},
    {"/proc/diskstats"},
    {"/proc/version", "Linux version " KERNEL_RELEASE " (fallacy) " KERNEL_VERSION},
    {"/proc/sys/kernel/osrelease", KERNEL_RELEASE},
    {"/proc/sys/kernel/version", KERNEL_VERSION},
    {"/proc/cpuinfo", .print = print_cpuinfo},
    {"/proc/meminfo", .print = print_meminfo},
    {"/proc/stat", .print = print_stat},
    {"/proc/uptime", .print = print_uptime},
    {"/proc/loadavg", .print = print_loadavg},
    {"/proc/cmdline", "quiet"},
    {"/proc/cgroups", "#subsys_name\thierarchy\tnum_cgroups\tenabled"},
    {"/proc/filesystems", "nodev\tsysfs\nnodev\ttmpfs\nnodev\tproc\n\text4"},
    {"/proc/swaps", "Filename\tType\tSize\tUsed\tPriority"},
    {"/proc/vmstat", "pgpgin 0\npgpgout 0\npswpin 0\npswpout 0\npgfault 0\npgmajfault 0"},
    {"/proc/tty/drivers", "pty_slave /dev/pts 136 0-1048575 pty:slave"},
    {"/proc/net/tcp", .print = print_network},
    {"/proc/net/tcp6", .print = print_network},
    {"/proc/net/udp", .print = print_network},
    {"/proc/net/udp6", .print = print_network},
    {"/proc/net/unix", .print = print_network},
    {"/proc/net/if_inet6", .print = print_network},
    {"/proc/net/route", .print = print_network},
    {"/proc/net/igmp", .print = print_network},
    {"/proc/net/igmp6", .print = print_network},
    {"/proc/net/netstat",
     "TcpExt: ListenOverflows ListenDrops\nTcpExt: 0 0\nIpExt: InOctets OutOctets\nIpExt: 0 0"},
    {"/proc/net/snmp",
     "Ip: Forwarding DefaultTTL\nIp: 2 64\nTcp: InSegs OutSegs RetransSegs\nTcp: 0 0 0"},
    {"/proc/net/sockstat",
     "sockets: used 0\nTCP: inuse 0 orphan 0 tw 0 alloc 0 mem 0\nUDP: inuse 0 mem 0"},
    {"/proc/net/dev",
     "Inter-| Receive | Transmit\n face |bytes packets errs drop fifo frame compressed "
     "multicast|bytes packets errs drop fifo colls carrier compressed\n    lo: 0 0 0 0 0 0 0 0 0 0 "
     "0 0 0 0 0 0\n  eth0: 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0"},
    {"/proc/sys/kernel/ostype", "Linux"},
    {"/proc/sys/kernel/hostname", .print = print_hostname},
    {"/proc/sys/kernel/pid_max", "4194304"},
    {"/proc/sys/kernel/threads-max", "65536"},
    {"/proc/sys/kernel/ngroups_max", "65536"},
    {"/proc/sys/kernel/cap_last_cap", "40"},
    {"/proc/sys/kernel/core_pattern", "core"},
    {"/proc/sys/kernel/core_uses_pid", "0"},
    {"/proc/sys/kernel/randomize_va_space", "0"},
    {"/proc/sys/kernel/overflowuid", "65534"},
    {"/proc/sys/kernel/overflowgid", "65534"},
    {"/proc/sys/kernel/sem", "32000\t1024000000\t500\t1024"},
    {"/proc/sys/kernel/msgmax", "8192"},
    {"/proc/sys/kernel/msgmnb", "16384"},
    {"/proc/sys/kernel/shmmax", "18446744073692774399"},
    {"/proc/sys/kernel/shmall", "18446744073692774399"},
    {"/proc/sys/kernel/random/uuid", .print = print_uuid},
    {"/proc/sys/kernel/random/boot_id", .print = print_boot_id},
    {"/proc/sys/kernel/random/entropy_avail", "256"},
    {"/proc/sys/vm/overcommit_memory", "1"},
    {"/proc/sys/vm/overcommit_ratio", "50"},
    {"/proc/sys/vm/max_map_count", "262144"},
    {"/proc/sys/vm/mmap_min_addr", "65536"},
    {"/proc/sys/vm/min_free_kbytes", "16384"},
    {"/proc/sys/vm/swappiness", "1"},
    {"/proc/sys/vm/nr_hugepages", "0"},
    {"/proc/sys/vm/dirty_ratio", "20"},
    {"/proc/sys/vm/dirty_background_ratio", "10"},
    {"/proc/sys/vm/dirty_expire_centisecs", "3000"},
    {"/proc/sys/fs/file-max", "1048576"},
    {"/proc/sys/fs/file-nr", "1024\t0\t1048576"},
    {"/proc/sys/fs/nr_open", "1048576"},
    {"/proc/sys/fs/pipe-max-size", "1048576"},
    {"/proc/sys/net/core/somaxconn", "4096"},
    {"/proc/sys/net/core/rmem_default", "212992"},
    {"/proc/sys/net/core/rmem_max", "4194304"},
    {"/proc/sys/net/core/wmem_default", "212992"},
    {"/proc/sys/net/core/wmem_max", "4194304"},
    {"/proc/sys/net/ipv4/ip_local_port_range", "32768\t60999"},
    {"/proc/sys/net/ipv4/tcp_fastopen", "0"},
    {"/proc/sys/net/ipv4/tcp_fin_timeout", "60"},
    {"/proc/sys/net/ipv4/tcp_keepalive_time", "7200"},
    {"/proc/sys/net/ipv4/tcp_keepalive_intvl", "75"},
    {"/proc/sys/net/ipv4/tcp_keepalive_probes", "9"},
    {"/proc/sys/net/ipv4/tcp_max_syn_backlog", "4096"},
    {"/proc/sys/net/ipv4/tcp_retries2", "15"},
    {"/proc/sys/net/ipv4/tcp_syn_retries", "6"},
    {"/proc/sys/net/ipv4/tcp_rmem", "4096\t131072\t6291456"},
    {"/proc/sys/net/ipv4/tcp_wmem", "4096\t16384\t4194304"},
    {"/proc/sys/net/ipv4/ip_unprivileged_port_start", "0"},
    {"/proc/sys/net/unix/max_dgram_qlen", "512"},
    {"/proc/sys/net/ipv6/bindv6only", "0"},
    {"/proc/sys/net/ipv6/conf/all/disable_ipv6", "0"},
    {"/sys/devices/system/cpu/online", .print = print_all_list},
    {"/sys/devices/system/cpu/possible", .print = print_all_list},
    {"/sys/devices/system/cpu/present", .print = print_all_list},
    {"/sys/devices/system/cpu/offline", ""},
    {"/sys/devices/system/cpu/kernel_max", "63"},
    {"/sys/devices/system/cpu/cpuN/online", "1"},
    {"/sys/devices/system/cpu/cpuN/topology/physical_package_id", "0"},
    {"/sys/devices/system/cpu/cpuN/topology/core_id", .print = print_number},
    {"/sys/devices/system/cpu/cpuN/topology/core_cpus", .print = print_own_mask},
    {"/sys/devices/system/cpu/cpuN/topology/core_cpus_list", .print = print_number},
    {"/sys/devices/system/cpu/cpuN/topology/thread_siblings", .print = print_own_mask},
    {"/sys/devices/system/cpu/cpuN/topology/thread_siblings_list", .print = print_number},
    {"/sys/devices/system/cpu/cpuN/topology/core_siblings", .print = print_all_mask},
    {"/sys/devices/system/cpu/cpuN/topology/core_siblings_list", .print = print_all_list},
    {"/sys/devices/system/clocksource/clocksource0/current_clocksource", "tsc"},
    {"/sys/devices/system/clocksource/clocksource0/available_clocksource", "tsc"},
    {"/sys/kernel/mm/transparent_hugepage/enabled", "always madvise [never]"},
    {"/sys/kernel/mm/transparent_hugepage/defrag", "always defer defer+madvise madvise [never]"},
    {"/sys/kernel/mm/transparent_hugepage/shmem_enabled",
     "always within_size advise [never] deny force"},
    {"/sys/kernel/mm/transparent_hugepage/hpage_pmd_size", "2097152"},
    {"/sys/kernel/mm/transparent_hugepage/khugepaged/max_ptes_none", "0"},
    {NULL},
};
