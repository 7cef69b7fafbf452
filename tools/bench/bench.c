#include "tools/bench/bench.h"

#include "base/child_process.h"
#include "checks/verdict/caveat.h"
#include "language/scenario_load.h"
#include "servers/cache/state_cache.h"
#include "sim/assert.h"
#include "testbed/run/run.h"
#include "testbed/run/run_input.h"
#include "testbed/world/world.h"
#include "tools/bench/bench_kernel.h"
#include "tools/bench/bench_kvm.h"
#include "tools/bench/bench_linux.h"
#include "tools/bench/bench_parallel.h"
#include "tools/bench/bench_plans.h"
#include "tools/bench/bench_queue.h"
#include "tools/bench/bench_san.h"
#include "tools/bench/bench_software.h"
#include "tools/bench/bench_stacks.h"
#include "tools/bench/bench_suite.h"
#include "tools/bench/bench_yardstick.h"
#include "tools/bench/cluster_storm.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define QUEUE_EVENTS  UINT64_C(10000000)
#define LINUX_BOOT    "linux-boot"
#define AMD64         "amd64"
#define SERVERS       "servers"
#define STACK         "stack-"
#define KVM           "kvm"
#define KERNEL_LOOP   "kernel-loop"
#define XEN           "xen-migration"
#define CPU_BUSY      "cpu-busy"
#define CPU_IDLE      "cpu-idle"
#define STORMS        "cluster-seeds"
#define STARTUP_TIMES 9u /* starts for one measurement, for one is too short to be told exactly */

enum { STATUS_WRONG_INPUT = 2, STATUS_DEFECT = 3 };

static const struct bench_row rows[] = {
    {"queue-exp-1e3", "hold model, exponential delays", BENCH_EVENTS_A_SECOND, 20e6, "exp", 1000},
    {"queue-exp-1e5", "hold model, exponential delays", BENCH_EVENTS_A_SECOND, 12e6, "exp", 100000},
    {"queue-exp-1e6", "hold model, exponential delays", BENCH_EVENTS_A_SECOND, 6e6, "exp", 1000000},
    {"queue-bimodal-1e3", "hold model, packets and time-outs", BENCH_EVENTS_A_SECOND, 20e6,
     "bimodal", 1000},
    {"queue-bimodal-1e5", "hold model, packets and time-outs", BENCH_EVENTS_A_SECOND, 12e6,
     "bimodal", 100000},
    {"queue-bimodal-1e6", "hold model, packets and time-outs", BENCH_EVENTS_A_SECOND, 6e6,
     "bimodal", 1000000},
    {"tcp-1g", "1 GiB over one cable, every segment an event", BENCH_CPU_SECONDS, 0.12, NULL, 0},
    {"tcp-1g-ppp", "the same with framing: ppp", BENCH_CPU_SECONDS, 0.12, NULL, 0},
    {"tcp-1g-switch", "the same through a switch", BENCH_CPU_SECONDS, 0.20, NULL, 0},
    {"tcp-1g-bytes", "the same, literal bytes landing and compared", BENCH_CPU_SECONDS, 0.40, NULL,
     0},
    {"tcp-8x256m", "8 pairs, one switch", BENCH_CPU_SECONDS, 0.5, NULL, 0},
    {"migrate-busy-1g", "a guest of 1 GiB that writes 62.5 MB/s, one cable", BENCH_CPU_SECONDS,
     0.35, NULL, 0},
    {"post-copy-busy-1g", "the same by post-copy alone", BENCH_CPU_SECONDS, 0.7, NULL, 0},
    {"migrate-16-nodes", "8 of these at once, one switch", BENCH_CPU_SECONDS, 4, NULL, 0},
    {"drain-1t", "32 VMs of 32 GiB, two at a time, 25 Gbit/s", BENCH_CPU_SECONDS, 60, NULL, 0},
    {"migrate-64g", "an idle guest of 64 GiB over 10 Gbit/s", BENCH_MIB, 1536, NULL, 0},
    {"memory-16x256g", "16 nodes with 256 GiB of idle guests each, a minute", BENCH_MIB, 2048, NULL,
     0},
    {"dynamic-memory-hour", "100 VMs with dynamic memory on one host, an hour", BENCH_CPU_SECONDS,
     10, NULL, 0},
    {"san-read-4k", "100,000 random reads of 4 KiB by iSCSI, 32 at a time, 1 Gbit/s",
     BENCH_CPU_SECONDS, 0.3, NULL, 0},
    {"lun-read-4k", "the same from a guest, through a fixed VHD on a LUN", BENCH_CPU_SECONDS, 0.6,
     NULL, 0},
    {"csv-read-4k", "the same with the VHD on a shared volume", BENCH_CPU_SECONDS, 0.66, NULL, 0},
    {"csv-1000-vms", "16 nodes, 10 volumes, 1,000 VMs at 5 requests a second, a minute",
     BENCH_CPU_SECONDS, 15, NULL, 0},
    {"cluster-idle-hour", "16 nodes, 4 networks, 1,000 idle VMs, an hour", BENCH_CPU_SECONDS, 10,
     NULL, 0},
    {"cluster-failover", "16 nodes, 1,000 VMs, a crash with failover, two minutes",
     BENCH_CPU_SECONDS, 0.5, NULL, 0},
    {"replica-day", "20 VMs replicate 2 GB each, every 5 min for a day", BENCH_CPU_SECONDS, 60,
     NULL, 0},
    {"snapshot-merge", "a snapshot of 1 TiB, 1 GiB of changes, the merge", BENCH_CPU_SECONDS, 1,
     NULL, 0},
    {"replica-first-copy", "the first copy of 80 GB at 1 Gbit/s", BENCH_CPU_SECONDS, 15, NULL, 0},
    {"company-drain", "5 hosts, 60 VMs with disks and replicas; one host is drained",
     BENCH_CPU_SECONDS, 3, NULL, 0},
    {"company-host-dies", "the same company; a host crashes, ten minutes", BENCH_CPU_SECONDS, 7,
     NULL, 0},
    {"company-patch-night", "the same; each host in turn is drained and rebooted",
     BENCH_CPU_SECONDS, 90, NULL, 0},
    {"company-scaled", "that patch night with --scale 32", BENCH_CPU_SECONDS, 7, NULL, 0},
    {"twenty-in-turn", "20 VMs of 512 MiB migrate over one link, one after another",
     BENCH_CPU_SECONDS, 0.3, NULL, 0},
    {"twenty-at-once", "the same, all at once", BENCH_CPU_SECONDS, 0.45, NULL, 0},
    {"busy-ledgers", "5 guests write ledgers to a shared volume; all nodes crash",
     BENCH_CPU_SECONDS, 5, NULL, 0},
    {"reboot-1000-vms", "16 hosts, 1,000 VMs of 12 GiB, a rolling reboot, scaled",
     BENCH_CPU_SECONDS, 40, NULL, 0},
    {STORMS, "100 seeds of 5 nodes under random faults, a minute each", BENCH_CPU_SECONDS, 6, NULL,
     100},
    {"cpu-compute", "instructions of an x86 guest that computes", BENCH_MILLIONS_A_SECOND, 380,
     NULL, BENCH_CPU_COMPUTE},
    {"cpu-system", "the same with TLB misses, traps, page faults, dirty tracking",
     BENCH_MILLIONS_A_SECOND, 100, NULL, BENCH_CPU_SYSTEM},
    {"cpu-all", "all phases of that guest", BENCH_MILLIONS_A_SECOND, 325, NULL, BENCH_CPU_ALL},
    {"cpu-rep", "iterations of its REP STOS and REP MOVS", BENCH_MILLIONS_A_SECOND, 300, NULL,
     BENCH_CPU_STRINGS},
    {CPU_BUSY "-1", "instructions of a guest with ACPI and one busy processor",
     BENCH_MILLIONS_A_SECOND, 380, NULL, 1},
    {CPU_BUSY "-4", "the same work, shared by four", BENCH_MILLIONS_A_SECOND, 380 / 1.3, NULL, 4},
    {CPU_IDLE "-31", "the same work on one, beside 31 that are halted", BENCH_MILLIONS_A_SECOND,
     380, NULL, 31},
    {LINUX_BOOT, "instructions of Debian's kernel, from its entry to a shell's prompt",
     BENCH_MILLIONS_A_SECOND, 300, NULL, 1},
    {LINUX_BOOT "-4", "the same with four processors", BENCH_MILLIONS_A_SECOND, 300 / 1.3, NULL, 4},
    {AMD64 "-boot", "Debian's kernel for amd64 boots, and mounts its root", BENCH_CPU_SECONDS, 1,
     NULL, 0},
    {AMD64 "-etcd", "300 writes to etcd in that guest", BENCH_CPU_SECONDS, 1.3, NULL, 0},
    {AMD64 "-etcd-warm", "300 more", BENCH_CPU_SECONDS, 0.5, NULL, 0},
    {AMD64 "-etcd-idle", "an idle minute of that etcd", BENCH_CPU_SECONDS, 0.5, NULL, 0},
    {AMD64 "-redis", "5,000 writes to Redis, each with fsync", BENCH_CPU_SECONDS, 1.7, NULL, 0},
    {AMD64 "-postgres", "2,000 commits of PostgreSQL", BENCH_CPU_SECONDS, 1.1, NULL, 0},
    {AMD64 "-gzip", "gzip of the C library", BENCH_CPU_SECONDS, 0.3, NULL, 0},
    {AMD64 "-python-text", "Python writes, reads and searches JSON", BENCH_CPU_SECONDS, 0.5, NULL,
     0},
    {AMD64 "-python-float", "Python calls sin, cos, exp, log and pow", BENCH_CPU_SECONDS, 2, NULL,
     0},
    {SERVERS "-redis", "12 fixed plans against Redis, with their set-up", BENCH_CPU_SECONDS, 4,
     NULL, 0},
    {SERVERS "-etcd", "the same against three members of etcd", BENCH_CPU_SECONDS, 14, NULL, 0},
    {SERVERS "-postgres", "the same against PostgreSQL", BENCH_CPU_SECONDS, 9, NULL, 0},
    {SERVERS "-finding", "plans until Redis loses a write, which is shrunk and recorded",
     BENCH_CPU_SECONDS, 8, NULL, 1},
    {SERVERS "-run", "one run of those members of etcd", BENCH_CPU_SECONDS, 5, NULL, 0},
    {STACK "ceph-up", "the template ceph, from its prepared disks until it is up",
     BENCH_CPU_SECONDS, 60, NULL, 0},
    {STACK "ceph-rss", "its peak memory until then", BENCH_MIB, 2048, NULL, 0},
    {STACK "ceph-plan", "the mean of the first 12 plans of its search", BENCH_CPU_SECONDS, 20, NULL,
     12},
    {STACK "libvirt-up", "the template libvirt, from its prepared disks until it is up",
     BENCH_CPU_SECONDS, 60, NULL, 0},
    {STACK "libvirt-rss", "its peak memory until then", BENCH_MIB, 2048, NULL, 0},
    {STACK "libvirt-plan", "the mean of the first 12 plans of its search", BENCH_CPU_SECONDS, 20,
     NULL, 12},
    {STACK "ha-up", "the template ha, from its prepared disks until it is up", BENCH_CPU_SECONDS,
     60, NULL, 0},
    {STACK "ha-rss", "its peak memory until then", BENCH_MIB, 2048, NULL, 0},
    {STACK "ha-plan", "the mean of the first 12 plans of its search", BENCH_CPU_SECONDS, 20, NULL,
     12},
    {STACK "kvm-up", "the template kvm, from its prepared disks until it is up", BENCH_CPU_SECONDS,
     60, NULL, 0},
    {STACK "kvm-rss", "its peak memory until then", BENCH_MIB, 3072, NULL, 0},
    {STACK "kvm-plan", "the mean of the first 12 plans of its search", BENCH_CPU_SECONDS, 20, NULL,
     12},
    {KVM "-boot", "QEMU starts and boots Linux under KVM, beside a direct boot", BENCH_FACTOR, 4,
     NULL, 0},
    {KVM "-gzip", "gzip in that guest, beside gzip in its host", BENCH_FACTOR, 1.3, NULL, 0},
    {KERNEL_LOOP, "from a rebuilt kernel to the verdict of one small migration", BENCH_CPU_SECONDS,
     60, NULL, 0},
    {XEN, "the template xen, with its start from the state cache", BENCH_CPU_SECONDS, 20, NULL, 0},
    {"startup", "the program, started on a trivial scenario", BENCH_CPU_MILLISECONDS, 5, NULL, 0},
    {"test-200", "orrery test of 200 small migrations: how busy processors are", BENCH_BUSY_PERCENT,
     90, NULL, 0},
    {"test-200-each", "the same: what a run costs beside itself, idle time too",
     BENCH_OVERHEAD_MILLISECONDS, 1, NULL, 0},
};
#define ROW_COUNT (sizeof rows / sizeof rows[0])

const struct bench_row *bench_rows(uint32_t *count)
{
    *count = ROW_COUNT;
    return rows;
}

const struct bench_row *bench_row_find(const char *name)
{
    for (size_t i = 0; i < ROW_COUNT; i++) {
        if (strcmp(rows[i].name, name) == 0) {
            return &rows[i];
        }
    }
    return NULL;
}

const char *bench_unit_name(enum bench_unit unit)
{
    static const char *const names[] = {
        [BENCH_EVENTS_A_SECOND] = "events/s",
        [BENCH_MILLIONS_A_SECOND] = "M/s",
        [BENCH_CPU_SECONDS] = "s",
        [BENCH_CPU_MILLISECONDS] = "ms",
        [BENCH_MIB] = "MiB",
        [BENCH_BUSY_PERCENT] = "%",
        [BENCH_FACTOR] = "times",
        [BENCH_OVERHEAD_MILLISECONDS] = "ms",
    };
    SIM_ASSERT(unit < sizeof names / sizeof names[0]);
    return names[unit];
}

static bool is_speed(enum bench_unit unit)
{
    return unit == BENCH_EVENTS_A_SECOND || unit == BENCH_MILLIONS_A_SECOND;
}

double bench_ratio(enum bench_unit unit, double value, double reach)
{
    bool least = is_speed(unit) || unit == BENCH_BUSY_PERCENT;
    return least ? reach / (value > 0 ? value : 1e-9) : value / reach;
}

static double reach_here(const struct bench_row *row, double yardstick_s)
{
    double slowdown = yardstick_s / BENCH_YARDSTICK_REFERENCE_S;
    if (row->unit == BENCH_MIB || row->unit == BENCH_BUSY_PERCENT || row->unit == BENCH_FACTOR ||
        slowdown <= 0) {
        return row->reach;
    }
    return is_speed(row->unit) ? row->reach / slowdown : row->reach * slowdown;
}

/* ---- in the child --------------------------------------------------------------------------------------------------------------- */

/* What a child tells its parent, through a pipe. */
struct child_report {
    uint64_t run_hash;
    sim_time simulated_ns;
    double
        work_cpu_s; /* of the queue alone, of a guest's work, or of a stack's start or plan; 0 for others */
    uint64_t start_rss_bytes; /* of stack-*; 0 for others */
    double millions_a_second; /* of cpu-*; 0 for others */
    double factor;            /* of kvm-*; 0 for others */
    int status;
    char why[256];
};

static void fail(struct child_report *report, int status, const char *why)
{
    report->status = status;
    snprintf(report->why, sizeof report->why, "%s", why);
}

static double cpu_seconds(const struct rusage *usage)
{
    return (double)(usage->ru_utime.tv_sec + usage->ru_stime.tv_sec) +
           (double)(usage->ru_utime.tv_usec + usage->ru_stime.tv_usec) * 1e-6;
}

static void measure_queue(const struct bench_row *row, struct child_report *report)
{
    struct rusage before, after;
    getrusage(RUSAGE_SELF, &before);
    struct bench_queue_result result =
        bench_queue_run(row->distribution, row->pending, QUEUE_EVENTS);
    getrusage(RUSAGE_SELF, &after);
    SIM_ASSERT(result.events >= QUEUE_EVENTS);
    report->work_cpu_s = cpu_seconds(&after) - cpu_seconds(&before);
    report->run_hash = result.checksum;
    report->simulated_ns = result.simulated_ns;
}

static bool is_among(const struct bench_row *row, const char *family)
{
    return strncmp(row->name, family, strlen(family)) == 0;
}

static void scenario_path_of(const struct bench_row *row, const char *folder, char out[PATH_MAX])
{
    if (is_among(row, STACK)) {
        const char *name = row->name + strlen(STACK);
        snprintf(out, PATH_MAX, "%s/templates/%.*s.yaml", folder, (int)strcspn(name, "-"), name);
    } else if (is_among(row, KERNEL_LOOP)) {
        snprintf(out, PATH_MAX, "%s/templates/qemu.yaml", folder);
    } else {
        snprintf(out, PATH_MAX, "%s/bench/%s.yaml", folder, is_among(row, KVM) ? KVM : row->name);
    }
}

/* Returns the cell of a row's scenario that is not weakened, or NULL if there is only one. */
static const char *cell_of(const struct bench_row *row)
{
    if (is_among(row, STACK "libvirt")) {
        return "disk=exclusive";
    }
    return is_among(row, STACK KVM) || is_among(row, KERNEL_LOOP) ? "mode=pre-copy" : NULL;
}

bool bench_possible(const struct bench_row *row, const char *folder)
{
    char path[PATH_MAX];
    scenario_path_of(row, folder, path);
    return is_among(row, SERVERS) || is_among(row, STACK) || is_among(row, KVM) ||
                   is_among(row, KERNEL_LOOP) || is_among(row, XEN)
               ? bench_plans_has_images(path, cell_of(row))
           : is_among(row, AMD64) ? bench_software_there(folder)
                                  : !is_among(row, LINUX_BOOT) || bench_linux_there(folder);
}

static void measure_cpu(const struct bench_row *row, const char *folder,
                        struct child_report *report)
{
    struct bench_cpu_result result =
        is_among(row, LINUX_BOOT) ? bench_linux_run(folder, row->pending)
        : is_among(row, CPU_BUSY) ? bench_parallel_run(row->pending, row->pending)
        : is_among(row, CPU_IDLE) ? bench_parallel_run(1 + row->pending, 1)
                                  : bench_cpu_run((enum bench_cpu_phases)row->pending);
    report->millions_a_second = result.millions_a_second;
    report->run_hash = result.checksum;
    report->simulated_ns = result.simulated_ns;
    if (result.wrong != NULL) {
        fail(report, bench_possible(row, folder) ? STATUS_DEFECT : STATUS_WRONG_INPUT,
             result.wrong);
    }
}

static void measure_software(const struct bench_row *row, const struct bench_options *options,
                             struct child_report *report)
{
    struct bench_software_result result =
        is_among(row, KERNEL_LOOP)
            ? bench_kernel_run(options->program, options->folder)
            : bench_software_run(options->program, options->folder, row->name);
    report->work_cpu_s = result.cpu_s;
    report->run_hash = result.checksum;
    if (result.wrong != NULL) {
        fail(report, bench_possible(row, options->folder) ? STATUS_DEFECT : STATUS_WRONG_INPUT,
             result.wrong);
    }
}

static void measure_plans(const struct bench_row *row, const char *folder,
                          struct child_report *report)
{
    char path[PATH_MAX];
    scenario_path_of(row, folder, path);
    const char *wrong = is_among(row, STACK) ? bench_plans_mean(path, cell_of(row), row->pending,
                                                                &report->work_cpu_s)
                                             : bench_plans_run(path, row->pending != 0);
    if (wrong != NULL) {
        fail(report, bench_possible(row, folder) ? STATUS_DEFECT : STATUS_WRONG_INPUT, wrong);
    }
}

/* A benchmark measures speed, and may leave VMs down or orders unfinished to do so. */
static int status_of(const struct run_result *result)
{
    return caveats_decide(&result->results) ? 0 : run_result_exit_status(result);
}

/* The run as `orrery run` makes it, without a report. */
static void run_scenario(const struct bench_row *row, const struct bench_options *options,
                         struct child_report *report)
{
    char path[PATH_MAX];
    struct run_input input;
    scenario_path_of(row, options->folder, path);
    report->status = STATUS_WRONG_INPUT;
    if (!run_input_open_cell(&input, path, cell_of(row), NULL, stderr)) {
        snprintf(report->why, sizeof report->why, "the scenario cannot be run");
        return;
    }
    const struct run_options wanted = {
        .scenario = input.scenario,
        .pcap = {.until = SIM_NEVER},
        .until = SIM_NEVER,
        .version = options->version,
    };
    if (is_among(row, STACK) || is_among(row, KVM)) {
        state_cache_choose(STATE_CACHE_OFF);
    }
    struct run *run = run_new(&wanted, report->why, sizeof report->why);
    if (run != NULL && is_among(row, XEN)) {
        state_cache_use(run, STATE_CACHE_ORDINARY);
    }
    if (run != NULL) {
        bool is_san = strcmp(row->name, "san-read-4k") == 0;
        struct bench_san *san = is_san ? bench_san_new(run_world(run)) : NULL;
        struct bench_kvm marks;
        if (is_among(row, KVM)) {
            bench_kvm_listen(&marks, run_world(run)->recorder);
        }
        struct bench_stack_cost *samples = is_among(row, STACK) ? bench_stack_run(run) : NULL;
        enum run_state state = samples != NULL ? RUN_OVER : run_go(run, SIM_NEVER);
        SIM_ASSERT(state != RUN_GOES_ON);
        const char *wrong = is_san ? bench_san_free(san) : NULL;
        if (run_finish(run, report->why, sizeof report->why)) {
            const struct run_result *result = run_result_of(run);
            report->run_hash = result->run_hash;
            report->simulated_ns = result->simulated_ns;
            report->status = status_of(result);
            snprintf(report->why, sizeof report->why, "%s",
                     report->status != 0 ? result->failed_by : "");
        }
        if (samples != NULL && report->status == 0) {
            const struct bench_stack_cost cost = bench_stack_cost_of_start(samples, run);
            report->work_cpu_s = cost.cpu_s;
            report->start_rss_bytes = cost.peak_rss_bytes;
        }
        free(samples);
        if (is_among(row, KVM)) {
            report->factor = bench_kvm_factor(&marks, strcmp(row->name, KVM "-boot") == 0);
            wrong = report->factor > 0 ? NULL : "the guest did not finish its work";
        }
        if (wrong != NULL) {
            fail(report, STATUS_DEFECT, wrong);
        }
        run_free(run);
    }
    run_input_close(&input);
}

/* Measures a run after a child's run has stored its start in the state cache. */
static void run_from_cache(const struct bench_row *row, const struct bench_options *options,
                           struct child_report *report)
{
    state_cache_choose(STATE_CACHE_ON);
    const pid_t first = child_process_start(SIGKILL);
    if (first == 0) {
        run_scenario(row, options, report);
        _exit(0);
    }
    (void)child_process_wait(first);

    run_scenario(row, options, report);
    report->work_cpu_s = (double)clock() / CLOCKS_PER_SEC;
}

static void run_storm(uint32_t seed, const struct bench_options *options,
                      struct child_report *report)
{
    char *text = cluster_storm(seed, STORM_NO_DISKS);
    struct diagnostics *diagnostics = diagnostics_new();
    struct scenario *scenario = scenario_load_text("storm", text, strlen(text), NULL, diagnostics);
    SIM_ASSERT(scenario != NULL);
    const struct run_options wanted = {
        .scenario = scenario, .until = SIM_NEVER, .version = options->version};
    struct run *run = run_new(&wanted, report->why, sizeof report->why);
    SIM_ASSERT(run != NULL);
    (void)run_go(run, SIM_NEVER);
    bool finished = run_finish(run, report->why, sizeof report->why);
    const struct run_result *result = run_result_of(run);
    report->run_hash ^= result->run_hash;
    report->simulated_ns += result->simulated_ns;
    if (!finished || status_of(result) != 0) {
        fail(report, STATUS_DEFECT, result->failed_by);
    }
    run_free(run);
    scenario_free(scenario);
    diagnostics_free(diagnostics);
    free(text);
}

static _Noreturn void exec_startup(const struct bench_row *row, const struct bench_options *options)
{
    char path[PATH_MAX];
    char *const arguments[] = {(char *)"orrery", (char *)"run", path, (char *)"--quiet", NULL};
    scenario_path_of(row, options->folder, path);
    execv(options->program, arguments);
    fprintf(stderr, "orrery: %s: %s\n", options->program, strerror(errno));
    _exit(STATUS_WRONG_INPUT);
}

/* ---- in the parent -------------------------------------------------------------------------------------------------------------- */

struct measurement {
    struct child_report report;
    double cpu_s;
    double value; /* of test-*; 0 for others */
    uint64_t peak_rss_bytes;
};

/* Waits for a child, and takes over what the system says of it. */
static int wait_for(pid_t child, struct measurement *measurement)
{
    struct rusage usage;
    int status = 0;
    pid_t ended;
    do {
        ended = wait4(child, &status, 0, &usage);
    } while (ended < 0 && errno == EINTR);
    SIM_ASSERT(ended == child);
    measurement->cpu_s += cpu_seconds(&usage);
    measurement->peak_rss_bytes = (uint64_t)usage.ru_maxrss * 1024;
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

/* One measurement in a child that reports through a pipe. */
static void measure_in_child(const struct bench_row *row, const struct bench_options *options,
                             struct measurement *measurement)
{
    int ends[2];
    if (pipe(ends) != 0) {
        fail(&measurement->report, STATUS_WRONG_INPUT, strerror(errno));
        return;
    }
    pid_t child = child_process_start(SIGKILL);
    if (child == 0) {
        struct child_report report = {0};
        close(ends[0]);
        if (row->distribution != NULL) {
            measure_queue(row, &report);
        } else if (strcmp(row->name, STORMS) == 0) {
            for (uint32_t seed = 1; seed <= row->pending && report.status == 0; seed++) {
                run_storm(seed, options, &report);
            }
        } else if ((is_among(row, SERVERS) && !is_among(row, SERVERS "-run")) ||
                   (is_among(row, STACK) && row->pending > 0)) {
            measure_plans(row, options->folder, &report);
        } else if (is_among(row, XEN)) {
            run_from_cache(row, options, &report);
        } else if (is_among(row, AMD64) || is_among(row, KERNEL_LOOP)) {
            measure_software(row, options, &report);
        } else if (row->unit == BENCH_MILLIONS_A_SECOND) {
            measure_cpu(row, options->folder, &report);
        } else {
            run_scenario(row, options, &report);
        }
        ssize_t written = write(ends[1], &report, sizeof report);
        _exit(written == (ssize_t)sizeof report ? 0 : STATUS_DEFECT);
    }
    close(ends[1]);
    if (child < 0) {
        fail(&measurement->report, STATUS_WRONG_INPUT, strerror(errno));
    } else {
        /* A report is shorter than what a pipe passes at once. */
        _Static_assert(sizeof(struct child_report) <= PIPE_BUF, "one write, one read");
        ssize_t taken = read(ends[0], &measurement->report, sizeof measurement->report);
        int status = wait_for(child, measurement);
        if (status != 0 || taken != (ssize_t)sizeof measurement->report) {
            fail(&measurement->report, status != 0 ? status : STATUS_DEFECT, "it did not end well");
        }
    }
    close(ends[0]);
}

/* The mean of a few starts; hash and simulated time come from a run in a child. */
static void measure_startup(const struct bench_row *row, const struct bench_options *options,
                            struct measurement *measurement)
{
    measure_in_child(row, options, measurement);
    measurement->cpu_s = 0;
    for (uint32_t i = 0; i < STARTUP_TIMES && measurement->report.status == 0; i++) {
        pid_t child = child_process_start(SIGKILL);
        if (child == 0) {
            exec_startup(row, options);
        }
        if (child < 0) {
            fail(&measurement->report, STATUS_WRONG_INPUT, strerror(errno));
            return;
        }
        int status = wait_for(child, measurement);
        if (status != 0) {
            fail(&measurement->report, status, "the program did not end well");
        }
    }
    measurement->cpu_s /= STARTUP_TIMES;
}

static bool is_suite(const struct bench_row *row)
{
    return row->unit == BENCH_BUSY_PERCENT || row->unit == BENCH_OVERHEAD_MILLISECONDS;
}

static void measure_suite(const struct bench_row *row, const struct bench_options *options,
                          struct measurement *measurement)
{
    char path[PATH_MAX];
    struct bench_suite_result result;
    snprintf(path, sizeof path, "%s/bench/test-200.yaml", options->folder);
    bench_suite_measure(options->program, path, &result);
    fail(&measurement->report, result.status, result.why);
    measurement->report.run_hash = result.run_hash;
    measurement->cpu_s = result.cpu_s;
    measurement->peak_rss_bytes = result.peak_rss_bytes;
    measurement->value = row->unit == BENCH_BUSY_PERCENT ? result.busy_percent : result.each_ms;
}

static double value_of(const struct bench_row *row, const struct measurement *measurement)
{
    switch (row->unit) {
    case BENCH_EVENTS_A_SECOND:
        return (double)QUEUE_EVENTS /
               (measurement->report.work_cpu_s > 0 ? measurement->report.work_cpu_s : 1e-9);
    case BENCH_MILLIONS_A_SECOND:
        return measurement->report.millions_a_second;
    case BENCH_FACTOR:
        return measurement->report.factor;
    case BENCH_CPU_MILLISECONDS:
        return measurement->cpu_s * 1e3;
    case BENCH_MIB:
        return (double)(is_among(row, STACK) ? measurement->report.start_rss_bytes
                                             : measurement->peak_rss_bytes) /
               (1 << 20);
    case BENCH_BUSY_PERCENT:
    case BENCH_OVERHEAD_MILLISECONDS:
        return measurement->value;
    default:
        return is_among(row, AMD64) || is_among(row, STACK) || is_among(row, KERNEL_LOOP) ||
                       is_among(row, XEN)
                   ? measurement->report.work_cpu_s
                   : measurement->cpu_s;
    }
}

static int compare_doubles(const void *a, const void *b)
{
    double x = *(const double *)a, y = *(const double *)b;
    return (x > y) - (x < y);
}

/* The middle one, or the lower of the two in the middle. */
static double median(double *values, uint32_t count)
{
    SIM_ASSERT(count > 0);
    qsort(values, count, sizeof *values, compare_doubles);
    return values[(count - 1) / 2];
}

void bench_measure(const struct bench_row *row, const struct bench_options *options,
                   struct bench_result *result)
{
    const uint32_t runs = options->runs;
    SIM_ASSERT(runs > 0);
    double *figures = calloc((size_t)runs * 4 + 1, sizeof *figures);
    SIM_ASSERT(figures != NULL);
    double *cpu_s = figures, *values = figures + runs, *peaks = figures + 2 * (size_t)runs;
    double *yardsticks = figures + 3 * (size_t)runs;
    *result = (struct bench_result){0};
    yardsticks[runs] = bench_yardstick_s();
    for (uint32_t i = 0; i < runs && result->status == 0; i++) {
        struct measurement measurement = {0};
        if (is_suite(row)) {
            measure_suite(row, options, &measurement);
        } else if (row->unit == BENCH_CPU_MILLISECONDS) {
            measure_startup(row, options, &measurement);
        } else {
            measure_in_child(row, options, &measurement);
        }
        yardsticks[i] = bench_yardstick_s();
        cpu_s[i] = measurement.cpu_s;
        values[i] = value_of(row, &measurement);
        peaks[i] = (double)measurement.peak_rss_bytes;
        if (measurement.report.start_rss_bytes > result->start_rss_bytes) {
            result->start_rss_bytes = measurement.report.start_rss_bytes;
        }
        result->status = measurement.report.status;
        snprintf(result->why, sizeof result->why, "%s", measurement.report.why);
        if (result->status == 0 && i > 0 && result->run_hash != measurement.report.run_hash) {
            result->status = STATUS_DEFECT;
            snprintf(result->why, sizeof result->why, "its hash does not repeat");
        }
        result->run_hash = measurement.report.run_hash;
        result->simulated_ns = measurement.report.simulated_ns;
    }
    if (result->status == 0) {
        result->cpu_s = median(cpu_s, runs);
        result->value = median(values, runs);
        result->peak_rss_bytes = (uint64_t)median(peaks, runs);
        result->yardstick_s = median(yardsticks, runs + 1);
        result->reach_here = reach_here(row, result->yardstick_s);
    }
    free(figures);
}

bool bench_reuse(const struct bench_row *row, const struct bench_row *before,
                 struct bench_result *result)
{
    if (!is_among(row, STACK) || row->unit != BENCH_MIB || before != row - 1) {
        return false;
    }
    result->value = (double)result->start_rss_bytes / (1 << 20);
    result->reach_here = row->reach;
    return true;
}
