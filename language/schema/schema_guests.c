/* language/schema/schema_guests.c - rows of the schema: the guests of VMs. */
#include "language/hosts/cpu_table.h"
#include "language/schema_maps.h"
#include "language/vms/scenario_phases.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

const struct schema_choice schema_orders[] = {
    {"uniform", SCENARIO_UNIFORM, "any page of the range, equally likely"},
    {"sequential", SCENARIO_SEQUENTIAL, "one page after another, wrapping around"},
    {"zipf", SCENARIO_ZIPF,
     "page k of the range in proportion to 1/k: few hot pages, many cold ones"},
    {0}};
const struct schema_choice schema_page_classes[] = {
    {"random", SCENARIO_PAGES_RANDOM, "does not compress"},
    {"compressible", SCENARIO_PAGES_COMPRESSIBLE, "compresses to about a quarter"},
    {0}};

static const struct schema_choice zero_places[] = {
    {"start", CONTENT_ZERO_AT_START, "at the lowest addresses, which a migration sends first"},
    {"end", CONTENT_ZERO_AT_END, "at the highest addresses"},
    {"scattered", CONTENT_ZERO_SCATTERED, "in regions of 2 MiB, evenly all over the memory"},
    {0}};

static const struct schema_key content_keys[] = {
    {.name = "zero",
     AT(scenario_content, zero_ppb),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SHARE,
     .max = QUANTITY_WHOLE_PPB,
     .default_text = "0%",
     .safe = "50%",
     .meaning = "Share of zero pages."},
    {.name = "zero-at",
     AT(scenario_content, zero_at),
     .type = SCHEMA_CHOICE,
     .choices = zero_places,
     .default_text = "start",
     .safe = SCHEMA_ANY,
     .safe_beside = "zero",
     .meaning = "Where the zero pages lie. With dynamic memory they are always scattered."},
    {.name = "compressible",
     AT(scenario_content, compressible_ppb),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SHARE,
     .max = QUANTITY_WHOLE_PPB,
     .default_text = "0%",
     .safe = "25%",
     .meaning = "Share of the pages that compress to about a quarter; the rest does not compress."},
};

static const struct schema_map content_map = {
    .name = "guest.content",
    .bytes = sizeof(struct scenario_content),
    KEYS(content_keys),
    .meaning = "What the memory holds at the start of the run.",
};

#define LOAD_PAGES(words)                                                                          \
    {                                                                                              \
        .name = "pages", AT(scenario_load, pages_bytes), .rounding = SCHEMA_ROUND_FRACTIONS,       \
        .type = SCHEMA_QUANTITY, .unit = QUANTITY_SIZE, .min = 4 * KIB, .max = 64 * TIB,           \
        .required = true, .meaning = (words)                                                       \
    }
#define LOAD_TOUCH(least, words)                                                                   \
    {                                                                                              \
        .name = "touch", AT(scenario_load, touch_per_hour), .type = SCHEMA_QUANTITY,               \
        .unit = QUANTITY_FREQUENCY, .min = (least), .max = INT64_C(3600000000000),                 \
        .required = true, .meaning = (words)                                                       \
    }
#define LOAD_ORDER(words)                                                                          \
    {                                                                                              \
        .name = "order", AT(scenario_load, order), .type = SCHEMA_CHOICE,                          \
        .choices = schema_orders, .default_text = "uniform", .safe = SCHEMA_ANY,                   \
        .meaning = (words)                                                                         \
    }
#define LOAD_START                                                                                 \
    {                                                                                              \
        .name = "start", AT(scenario_load, start_bytes), .rounding = SCHEMA_ROUND_FRACTIONS,       \
        .type = SCHEMA_QUANTITY, .unit = QUANTITY_SIZE, .max = 64 * TIB, .default_text = "0B",     \
        .undrawn = "It moves only which pages are dirty.",                                         \
        .meaning = "Where in memory the range begins, in whole pages."                             \
    }

static const struct schema_key writer_keys[] = {
    LOAD_PAGES("Size of the working set that it writes, in whole pages of 4 KiB."),
    LOAD_TOUCH(0, "Write rate outside of phases. Each write dirties one page."),
    LOAD_ORDER("Access pattern."),
    LOAD_START,
    {.name = "class",
     AT(scenario_load, page_class),
     .type = SCHEMA_CHOICE,
     .choices = schema_page_classes,
     .default_text = "random",
     .safe = SCHEMA_ANY,
     .meaning = "Content of a written page."},
    {.name = "spread",
     AT(scenario_load, spread_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .min = 4 * KIB,
     .max = 64 * TIB,
     .derived = "the pages are adjacent",
     .undrawn = "It has to suit the size of the memory, and moves only which pages are dirty.",
     .meaning = "The pages lie at equal distances within this much memory. That matters with a "
                "large `dirty-page-size`."},
    {.name = "phases",
     LIST_AT(scenario_load, phases.items, phases.count),
     .type = SCHEMA_MAP_LIST,
     .map = &schema_writer_phase,
     .undrawn = "It changes the rate of writes over time, as pauses and faults do.",
     .meaning = "Times with another write rate."},
};

static const struct schema_map writer_map = {
    .name = "guest.writers",
    .bytes = sizeof(struct scenario_load),
    KEYS(writer_keys),
    .meaning = "A writer dirties pages in a range of guest memory. Ranges may overlap.",
};

static const struct schema_key reader_keys[] = {
    LOAD_PAGES("Size of the range of memory that it reads, in whole pages of 4 KiB."),
    LOAD_TOUCH(1, "Read rate. Each read accesses one page."),
    LOAD_ORDER("Access pattern."),
    LOAD_START,
};

static const struct schema_map reader_map = {
    .name = "guest.reads",
    .bytes = sizeof(struct scenario_load),
    KEYS(reader_keys),
    .meaning =
        "A reader reads pages in a range of guest memory. Reads are translated, but dirty nothing.",
};

static const struct schema_key trace_keys[] = {
    {.name = "file",
     AT(scenario_trace, file),
     .type = SCHEMA_PATH,
     .required = true,
     .meaning = "A page-write trace (`.pwt.gz`, see scenarios/traces/FORMAT.md)."},
    {.name = "speed",
     AT(scenario_trace, speed_ppb),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_FACTOR,
     .min = QUANTITY_WHOLE_PPB / 1000,
     .max = 1000 * QUANTITY_WHOLE_PPB,
     .default_text = "1",
     .meaning = "Replay speed, as a multiple of the recorded speed."},
    {.name = "start",
     AT(scenario_trace, start_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = YEAR,
     .default_text = "0s",
     .meaning = "Starting position in the trace. The trace repeats when it ends."},
    {.name = "offset",
     AT(scenario_trace, offset_bytes),
     .rounding = SCHEMA_ROUND_FRACTIONS,
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .max = 64 * TIB,
     .default_text = "0B",
     .meaning = "Guest address of the trace's first page, in whole pages."},
    {.name = "class",
     AT(scenario_trace, page_class),
     .type = SCHEMA_CHOICE,
     .choices = schema_page_classes,
     .default_text = "random",
     .meaning = "Content of a written page."},
};

static const struct schema_map trace_map = {
    .name = "guest.trace",
    .bytes = sizeof(struct scenario_trace),
    .source_marks = true,
    KEYS(trace_keys),
    .meaning = "Replays the page writes recorded from a real guest.",
};

static const struct schema_key service_keys[] = {
    {.name = "port",
     AT(scenario_service, port),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = 65535,
     .required = true,
     .meaning = "TCP port it listens on."},
    {.name = "work",
     AT(scenario_service, work_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = HOURS,
     .default_text = "0s",
     .meaning = "Service time of a request. Requests are served in parallel."},
};

static const struct schema_map service_map = {
    .name = "guest.services",
    .bytes = sizeof(struct scenario_service),
    KEYS(service_keys),
    .meaning = "A server for the timeline's `request` action. A port that is not listed here is "
               "served with no service time. Pings are always answered.",
};

static const struct schema_choice like_choices[] = {
    {"redis", SCENARIO_LIKE_REDIS, "redis-server under load, 512 MiB"},
    {"pgbench", SCENARIO_LIKE_PGBENCH, "PostgreSQL under TPC-B, 512 MiB"},
    {"sqlite", SCENARIO_LIKE_SQLITE, "sqlite3 on a file in memory, 512 MiB"},
    {"cc1", SCENARIO_LIKE_CC1, "a C compiler in a loop, 512 MiB"},
    {"idle", SCENARIO_LIKE_IDLE, "a small idle Linux, 256 MiB"},
    {"boot", SCENARIO_LIKE_BOOT, "the boot of a small Linux, 256 MiB"},
    {0}};

static const struct schema_choice cpu_type_choices[] = {
    {"host", SCENARIO_TYPE_HOST, "that of the node on which it boots"},
    {"x86-64-v1", SCENARIO_TYPE_V1, "every node has it; QEMU's `kvm64`"},
    {"x86-64-v2", SCENARIO_TYPE_V2, "from `intel/nehalem` and `amd/zen` on"},
    {"x86-64-v2-aes", SCENARIO_TYPE_V2_AES, "from `intel/westmere` and `amd/zen` on"},
    {"x86-64-v3", SCENARIO_TYPE_V3, "from `intel/haswell` and `amd/zen` on"},
    {"x86-64-v4", SCENARIO_TYPE_V4, "from `intel/skylake` and `amd/zen4` on"},
    {"intel/core2", SCENARIO_TYPE_GENERATION + SCENARIO_CPU_CORE2,
     "QEMU's `Conroe`; also from `amd/zen` on"},
    {"intel/nehalem", SCENARIO_TYPE_GENERATION + SCENARIO_CPU_NEHALEM,
     "QEMU's `Nehalem`; also from `amd/zen` on"},
    {"intel/westmere", SCENARIO_TYPE_GENERATION + SCENARIO_CPU_WESTMERE,
     "QEMU's `Westmere`; also from `amd/zen` on"},
    {"intel/ivybridge", CPU_TABLE_IVY_BRIDGE,
     "QEMU's `IvyBridge`; from `intel/westmere`, which stands for such nodes too, and `amd/zen3` "
     "on"},
    {"intel/haswell", SCENARIO_TYPE_GENERATION + SCENARIO_CPU_HASWELL, "QEMU's `Haswell`"},
    {"intel/haswell-notsx", CPU_TABLE_HASWELL_NO_TSX,
     "QEMU's `Haswell-noTSX`; also from `amd/zen3` on"},
    {"intel/broadwell", SCENARIO_TYPE_GENERATION + SCENARIO_CPU_BROADWELL, "QEMU's `Broadwell`"},
    {"intel/broadwell-notsx", CPU_TABLE_BROADWELL_NO_TSX,
     "QEMU's `Broadwell-noTSX`; also from `amd/zen3` on"},
    {"intel/skylake", SCENARIO_TYPE_GENERATION + SCENARIO_CPU_SKYLAKE, "QEMU's `Skylake-Server`"},
    {"intel/skylake-notsx", CPU_TABLE_SKYLAKE_NO_TSX,
     "QEMU's `Skylake-Server-noTSX-IBRS`; also from `amd/zen4` on"},
    {"intel/cascadelake", SCENARIO_TYPE_GENERATION + SCENARIO_CPU_CASCADE_LAKE,
     "QEMU's `Cascadelake-Server`"},
    {"intel/icelake", SCENARIO_TYPE_GENERATION + SCENARIO_CPU_ICE_LAKE, "QEMU's `Icelake-Server`"},
    {"intel/sapphirerapids", SCENARIO_TYPE_GENERATION + SCENARIO_CPU_SAPPHIRE_RAPIDS,
     "QEMU's `SapphireRapids`"},
    {"amd/k10", SCENARIO_TYPE_GENERATION + SCENARIO_CPU_K10, "QEMU's `Opteron_G3`"},
    {"amd/zen", SCENARIO_TYPE_GENERATION + SCENARIO_CPU_ZEN, "QEMU's `EPYC`"},
    {"amd/zen2", SCENARIO_TYPE_GENERATION + SCENARIO_CPU_ZEN2, "QEMU's `EPYC-Rome`"},
    {"amd/zen3", SCENARIO_TYPE_GENERATION + SCENARIO_CPU_ZEN3, "QEMU's `EPYC-Milan`"},
    {"amd/zen4", SCENARIO_TYPE_GENERATION + SCENARIO_CPU_ZEN4, "QEMU's `EPYC-Genoa`"},
    {"amd/zen5", SCENARIO_TYPE_GENERATION + SCENARIO_CPU_ZEN5, "QEMU's `EPYC-Turin`"},
    {0}};

static const struct schema_key guest_keys[] = {
    {.name = "machine",
     AT(scenario_guest, machine),
     .type = SCHEMA_CHOICE,
     .choices = schema_machines,
     .derived = "none: a model, which executes no instructions",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Makes the guest a PC that executes x86 code. It takes `cpu`, `clock`, `nic` and "
                "`boot`, and none of the keys of model guests."},
    {.name = "image",
     AT(scenario_guest, image_name),
     .type = SCHEMA_TEXT,
     .derived = "none",
     .stands_for = "machine",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "Makes the guest a PC that runs Linux with this one of the `images` as its root. "
                "Its defaults are `cpu: intel/nehalem-64` (`amd/zen-64` on such a node), `board: "
                "acpi` and `clock: 2GHz`. Its first disk is /data."},
    {.name = "writable",
     LIST_AT(scenario_guest, writable, writable_count),
     .type = SCHEMA_MAP_LIST,
     .map = &schema_writable,
     .after = "image",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "Volumes: folders that lie directly on the first disk."},
    {.name = "tmpfs",
     LIST_AT(scenario_guest, tmpfs, tmpfs_count),
     .type = SCHEMA_MAP_LIST,
     .map = &schema_tmpfs,
     .after = "image",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "Folders in memory."},
    {.name = "file-system",
     AT(scenario_guest, file_system),
     .type = SCHEMA_CHOICE,
     .choices = schema_file_systems,
     .default_text = "ext4",
     .after = "image",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "What the first disk is formatted with."},
    {.name = "commit-interval",
     AT(scenario_guest, commit_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_S,
     .max = 3600 * SIM_S,
     .derived = "30s; Linux's default of 5s with `as-installed`, and in the plans of a search",
     .after = "image",
     .undrawn = UNDRAWN_GUEST,
     .meaning =
         "How long ext4 keeps changes of names and sizes in memory, unless something syncs them."},
    {.name = "systemd",
     AT(scenario_guest, has_systemd),
     .type = SCHEMA_FLAG,
     .default_text = "false",
     .after = "image",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "It boots systemd even if none of its services is a `unit`. With a disk, that is "
                "the default for a `debian` image with `as-installed`."},
    {.name = "randomize-addresses",
     AT(scenario_guest, randomizes_addresses),
     .type = SCHEMA_FLAG,
     .default_text = "false",
     .after = "image",
     .undrawn = UNDRAWN_GUEST,
     .meaning =
         "Linux gives programs random addresses (ASLR), which follow from the seed. Otherwise "
         "a program has the same addresses in each run, and starts at a lower cost."},
    {.name = "kvm",
     AT(scenario_guest, has_kvm),
     .type = SCHEMA_FLAG,
     .default_text = "false",
     .after = "image",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "It has /dev/kvm. Its `cpu` is `amd/zen-svm` unless you choose `amd/epyc`, its "
                "image gets the module kvm_amd, "
                "and nodes without a `cpu` are `amd/zen`."},
    {.name = "xen",
     AT(scenario_guest, xen),
     .type = SCHEMA_MAP,
     .map = &schema_xen,
     .after = "image",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "It boots Xen, with the Linux of its image as dom0. Its `cpu` is `amd/zen-svm` "
                "unless you choose another, its image gets the generic kernel with Xen's modules, "
                "and nodes "
                "without a `cpu` are `amd/zen`."},
    {.name = "units-may-crash",
     AT(scenario_guest, units_may_crash),
     .type = SCHEMA_FLAG,
     .default_text = "false",
     .after = "image",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "A crash of a unit that is not among its `services` is reported, but does not fail "
                "the oracle `services`."},
    {.name = "healthy",
     AT(scenario_guest, healthy),
     .type = SCHEMA_MAP,
     .map = &schema_healthy,
     .after = "image",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "A command that has to succeed at the end of the run."},
    {.name = "hostname",
     AT(scenario_guest, hostname),
     .type = SCHEMA_TEXT,
     .derived = "the name of the VM",
     .after = "image",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "What it calls itself. Other guests know this name too."},
    {.name = "address",
     AT(scenario_guest, address),
     .type = SCHEMA_TEXT,
     .derived = "the next free one",
     .after = "image",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "The IPv4 address of its first NIC, in the `subnet` of that network."},
    {.name = "aliases",
     LIST_AT(scenario_guest, aliases, alias_count),
     .type = SCHEMA_MAP_LIST,
     .map = &schema_alias,
     .after = "image",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "Further names by which guests reach it."},
    {.name = "cpu",
     AT(scenario_guest, cpu),
     .type = SCHEMA_CHOICE,
     .choices = schema_pc_cpus,
     .default_text = "intel/pentium3",
     .after = "machine",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "The processor model that the guest sees. It can migrate only to nodes with all "
                "its features."},
    {.name = "cpu-without",
     LIST_AT(scenario_guest, cpu_without, cpu_without_count),
     .type = SCHEMA_MAP_LIST,
     .map = &schema_cpu_feature,
     .after = "machine",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "Features of its `cpu` that are switched off, as in `[adx, smap]`."},
    {.name = "compatible",
     AT(scenario_guest, compatible),
     .type = SCHEMA_FLAG,
     .default_text = "false",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "Processor compatibility mode: hides features that older processors of the same "
                "maker lack, so that the VM can migrate to them."},
    {.name = "cpu-type",
     AT(scenario_guest, cpu_type),
     .type = SCHEMA_CHOICE,
     .choices = cpu_type_choices,
     .default_text = "host",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "The processor that a model guest sees, as QEMU's CPU type. Unless that is `host`, "
                "the VM starts on and migrates to exactly the nodes that have the type. A node has "
                "its own generation and the older ones of its maker. Unless it has a `version` of "
                "Windows, "
                "it also has the other maker's types whose features it has."},
    {.name = "clock",
     AT(scenario_guest, clock_hz),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_CLOCK,
     .min = 1000000,
     .max = INT64_C(10000000000),
     .default_text = "100MHz",
     .after = "machine",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "Clock rate of the guest's processor. A slower one is cheaper to simulate."},
    {.name = "date",
     AT(scenario_guest, date),
     .type = SCHEMA_TEXT,
     .derived = "2010-01-01 like the hosts, or 2026-01-01 with 64-bit mode",
     .after = "machine",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "The day on which the run starts by the guest's clocks, as in \"2026-03-31\"."},
    {.name = "board",
     AT(scenario_guest, board),
     .type = SCHEMA_CHOICE,
     .choices = schema_pc_boards,
     .derived = "legacy",
     .after = "machine",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "What the PC has around its processors."},
    {.name = "nic",
     AT(scenario_guest, nic),
     .type = SCHEMA_CHOICE,
     .choices = schema_pc_nics,
     .default_text = "virtio",
     .after = "machine",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "The model of its network cards."},
    {.name = "disk-controller",
     AT(scenario_guest, disk_controller),
     .type = SCHEMA_CHOICE,
     .choices = schema_pc_buses,
     .derived = "virtio",
     .after = "machine",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "How it reaches all its disks, IDE and SCSI."},
    {.name = "balloon-device",
     AT(scenario_guest, balloon_device),
     .type = SCHEMA_CHOICE,
     .choices = schema_pc_buses,
     .derived = "virtio",
     .after = "machine",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "The device behind its `dynamic-memory`."},
    {.name = "heartbeat-timeout",
     AT(scenario_guest, heartbeat_timeout_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .derived = "30s",
     .after = "machine",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "On a `hyper-v` board, a guest that has stopped answering its heartbeat for so "
                "long hangs, and a cluster restarts it. 0s turns that off."},
    {.name = "reset",
     AT(scenario_guest, reset),
     .type = SCHEMA_CHOICE,
     .choices = schema_pc_resets,
     .derived = "`reboot` beside `reboot-time`, `watchdog` or `fence-agent` or with "
                "`as-installed`, and otherwise `stop`",
     .after = "machine",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "What follows when the guest resets its machine, as after a panic."},
    {.name = "reboot-time",
     AT(scenario_guest, reboot_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_MS,
     .max = YEAR,
     .derived = "1s",
     .after = "machine",
     .undrawn = UNDRAWN_GUEST,
     .meaning =
         "The time from a reset, or from a fence agent's `reboot` or `on`, until the boot begins."},
    {.name = "watchdog",
     AT(scenario_guest, watchdog),
     .type = SCHEMA_CHOICE,
     .choices = schema_pc_watchdogs,
     .derived = "none",
     .after = "machine",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "A hardware watchdog, which resets the machine even if its kernel hangs."},
    {.name = "fence-agent",
     AT(scenario_guest, fence_agent),
     .type = SCHEMA_MAP,
     .map = &schema_fence_agent,
     .after = "image",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "Installs `/usr/sbin/fence_orrery`, with which the guest switches VMs off and on."},
    {.name = "boot",
     AT(scenario_guest, boot),
     .type = SCHEMA_MAP,
     .map = &schema_boot,
     .after = "machine",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "What it boots."},
    {.name = "console",
     AT(scenario_guest, console),
     .type = SCHEMA_TEXT,
     .derived = "none",
     .after = "machine",
     .undrawn = UNDRAWN_GUEST,
     .meaning =
         "A file for the output of its serial ports and port E9, as a relative path below the "
         "working directory. `{name}` is the VM's name, which gives each VM of a range its own "
         "file. In a table of cells, `a.log` becomes `a-CELL.log`. The first line marks the file "
         "as Orrery's log, and a run refuses to replace a file with other content. Sweeps, "
         "recordings and `orrery test` do not write it."},
    {.name = "like",
     AT(scenario_guest, like),
     .type = SCHEMA_CHOICE,
     .choices = like_choices,
     .derived = "none",
     .undrawn = "Node software sees only dirty pages, which `writers` make at less cost.",
     .meaning = "Replays a shipped trace of a real workload (scenarios/traces/FORMAT.md), in "
                "addition to any writers."},
    {.name = "scale",
     AT(scenario_guest, scale),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = 1024,
     .default_text = "1",
     .after = "like",
     .undrawn = "It belongs to `like`.",
     .meaning = "Number of copies of the trace, each with its own memory and starting position. "
                "Scales working set and dirty rate."},
    {.name = "speed",
     AT(scenario_guest, like_speed_ppb),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_FACTOR,
     .min = QUANTITY_WHOLE_PPB / 1000,
     .max = 1000 * QUANTITY_WHOLE_PPB,
     .default_text = "1",
     .after = "like",
     .undrawn = "It belongs to `like`.",
     .meaning = "Replay speed. The traces were recorded at 1e9 instructions per second."},
    {.name = "content",
     AT(scenario_guest, content),
     .type = SCHEMA_MAP,
     .map = &content_map,
     .safe = SCHEMA_ANY,
     .safe_beside = "!machine",
     .meaning = "Initial memory content."},
    {.name = "writers",
     LIST_AT(scenario_guest, writers, writer_count),
     .type = SCHEMA_MAP_LIST,
     .map = &writer_map,
     .safe = "[{pages: 64KiB, touch: 2000/s}]",
     .safe_beside = "!machine",
     .meaning = "Synthetic memory writes."},
    {.name = "dirty",
     AT(scenario_guest, dirty),
     .type = SCHEMA_MAP,
     .map = &schema_dirty,
     .undrawn = "Node software sees only dirty pages, which `writers` make at less cost.",
     .meaning = "Memory writes, described by a measured dirty rate."},
    {.name = "time-of-day",
     AT(scenario_guest, time_of_day_ns),
     .clock = SCHEMA_TIME_OF_DAY,
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = SIM_DAY,
     .derived = "that of the scenario's clock",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "The time of day at which the run starts for its `daily` phases, as in another "
                "time zone."},
    {.name = "reads",
     LIST_AT(scenario_guest, reads, read_count),
     .type = SCHEMA_MAP_LIST,
     .map = &reader_map,
     .undrawn = "Node software does not see which pages a guest reads.",
     .meaning = "Synthetic memory reads."},
    {.name = "trace",
     AT(scenario_guest, trace),
     .type = SCHEMA_MAP,
     .map = &trace_map,
     .undrawn = "It needs a file that the user has recorded.",
     .meaning = "A page-write trace to replay, in addition to any writers."},
    {.name = "load",
     AT(scenario_guest, load_ppb),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SHARE,
     .max = QUANTITY_WHOLE_PPB,
     .default_text = "0%",
     .safe = "50%",
     .safe_beside = "!machine",
     .meaning = "CPU utilisation of each vCPU. The node's cores are shared in time slices of 1 ms, "
                "and contention slows down the guest's writers, reads, trace and services."},
    {.name = "services",
     LIST_AT(scenario_guest, services, service_count),
     .type = SCHEMA_MAP_LIST,
     .map = &service_map,
     .has_twin = true,
     .undrawn = UNDRAWN_GUEST,
     .meaning = "Of a model: TCP servers."},
    {.name = "services",
     LIST_AT(scenario_guest, programs, program_count),
     .type = SCHEMA_PARTS,
     .map = &schema_program,
     .parts = PART(SCENARIO_NO_PART),
     .within = true,
     .has_twin = true,
     .undrawn = UNDRAWN_GUEST,
     .meaning = "Of a guest with an `image`: what it runs."},
    {.name = "demand",
     AT(scenario_guest, demand),
     .type = SCHEMA_MAP,
     .map = &schema_demand,
     .meaning = "The memory that it needs."},
    {.name = "balloon",
     AT(scenario_guest, balloon),
     .type = SCHEMA_MAP,
     .map = &schema_balloon,
     .safe = SCHEMA_ANY,
     .safe_beside = "demand",
     .meaning = "Its driver for dynamic memory."},
    {.name = "tcp",
     AT(scenario_guest, tcp),
     .type = SCHEMA_MAP,
     .map = &schema_tcp,
     .undrawn = UNDRAWN_GUEST,
     .meaning = "TCP settings."},
    {.name = "io",
     LIST_AT(scenario_guest, io, io_count),
     .type = SCHEMA_MAP_LIST,
     .map = &schema_io,
     .meaning = "Disk workloads."},
    {.name = "ledgers",
     LIST_AT(scenario_guest, ledgers, ledger_count),
     .type = SCHEMA_MAP_LIST,
     .map = &schema_ledger,
     .meaning = "Disk workloads that verify durability."},
};

const struct schema_map schema_guest = {
    .name = "vms.NAME.guest",
    .bytes = sizeof(struct scenario_guest),
    KEYS(guest_keys),
    .meaning = "The VM's workload: a model that writes, reads and answers, or with `machine` a PC "
               "that executes x86 code.\n\n"
               "On the VMBus, the NIC (`hv_netvsc`) has one queue and no offloads, and the "
               "guest cannot change its MAC address. The BIOS cannot boot from the disks "
               "(`hv_storvsc`). The balloon (`hv_balloon`) adds no memory, and a 32-bit "
               "Linux reports its demand only after five minutes.\n\n"
               "With `hv_utils`, the host shuts the guest down through `/sbin/poweroff` "
               "instead of the power button, and asks for a heartbeat once a second from the "
               "first answer until the driver is unloaded. It sets the guest's clock at boot "
               "and after each pause, migration and restore. It asks `hv_vss_daemon` to "
               "freeze the file systems before a backup, a snapshot without memory, an "
               "application-consistent recovery point or a `restart`. If the freeze fails or "
               "takes more than 10 s, the copy is only crash-consistent.\n\n"
               "Orrery records at most 200,000 lines of output from each VM in a run. In one "
               "run, a VM may send Orrery 2,000,000 reports of workload operations and "
               "assertions. Beyond that, the oracle `assertions` fails.",
    .example =
        "networks:\n"
        "  lan: {rate: 1Gbit/s}\n"
        "nodes:\n"
        "  node1: {memory: 8GiB, nics: [lan]}\n"
        "vms:\n"
        "  web:\n"
        "    node: node1\n"
        "    memory: 1GiB\n"
        "    nics: [lan]\n"
        "    guest:\n"
        "      content: {zero: 25%, compressible: 50%}\n"
        "      writers:\n"
        "        - {pages: 64MiB, touch: 5000/s}\n"
        "        - {pages: 8MiB, touch: 200/s, order: zipf, start: 256MiB, class: compressible}\n"
        "      reads:\n"
        "        - {pages: 1GiB, touch: 1000/s, order: sequential}\n"
        "      services:\n"
        "        - {port: 80, work: 200us}\n"
        "      load: 30%\n"
        "      tcp: linux\n"
        "  store: {node: node1, memory: 2GiB, guest: {like: redis, scale: 4, speed: 2}}\n",
};
