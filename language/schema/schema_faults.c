/* language/schema/schema_faults.c - rows of the schema: what can break, where and when. The kinds of faults are rows of fault_table.c. */
#include "language/schema_maps.h"

#include "language/vms/scenario_images.h"
#include "records/guest_fault_words.h"

static const struct schema_choice direction_choices[] = {
    {"both", SCENARIO_BOTH, "both directions"},
    {"to", SCENARIO_TO, "frames that the link's machine, or the line's first network, receives"},
    {"from", SCENARIO_FROM, "frames that it sends"},
    {0}};
static const struct schema_choice shape_choices[] = {
    {"uniform", SCENARIO_JITTER_UNIFORM, "uniform between 0 and `jitter`"},
    {"normal", SCENARIO_JITTER_NORMAL,
     "normal, with a mean of 1/2 and a standard deviation of 1/6 of `jitter`"},
    {0}};
static const struct schema_choice end_choices[] = {
    {"auto", SCENARIO_END_AUTO,
     "a reset hits both ends; with `tcp-half-open`, `to` loses its state"},
    {"from", SCENARIO_END_FROM, "the client"},
    {"to", SCENARIO_END_TO, "the server"},
    {"both", SCENARIO_END_BOTH, "both ends"},
    {0}};
static const struct schema_choice error_choices[] = {
    {"EIO", CALL_ERROR_IO, "an I/O error"},
    {"ENOSPC", CALL_ERROR_NO_SPACE, "no space, for calls that make a file longer or add a name"},
    {"short-write", CALL_ERROR_SHORT_WRITE,
     "the same, but one write to each file stores a part of its bytes"},
    {0}};
static const struct schema_choice calls_choices[] = {
    {"write", CALLS_WRITE,
     "`write`, `pwrite64`, their vectored forms, `fallocate` and `ftruncate`"},
    {"sync", CALLS_SYNC, "`fsync` and `fdatasync`"},
    {"create", CALLS_CREATE, "the forms of `open` and `mkdir`, if they make a new file or folder"},
    {"rename", CALLS_RENAME, "the forms of `rename`"},
    {"all", CALLS_ALL, "all of these"},
    {0}};
static const struct schema_key connection_keys[] = {
    {.name = "from",
     AT(scenario_connection, from),
     .type = SCHEMA_PART,
     .parts = ANY_MACHINE | PART(SCENARIO_CONTROLLER),
     .required = true,
     .meaning = "The machine that connects."},
    {.name = "to",
     AT(scenario_connection, to),
     .type = SCHEMA_PART,
     .parts = ANY_MACHINE | PART(SCENARIO_CONTROLLER),
     .required = true,
     .meaning = "The machine that it connects to."},
    {.name = "port",
     AT(scenario_connection, port),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = 65535,
     .required = true,
     .meaning = "The server's TCP port: 6600 for live migration, 3260 for iSCSI, 445 for SMB, 2049 "
                "for NFS."},
    {.name = "end",
     AT(scenario_connection, end),
     .type = SCHEMA_CHOICE,
     .choices = end_choices,
     .default_text = "auto",
     .safe = SCHEMA_ANY,
     .meaning = "Which end is reset, loses its state, or receives nothing in a stall."},
    {.name = "nth",
     AT(scenario_connection, nth),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = 64,
     .derived = "all, or that of the item's `segment`",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Which of the open connections on each network is affected, from "
                "the oldest: one stream of a migration."},
};
static const struct schema_map connection_map = {
    .name = "timeline.fault.connection",
    .bytes = sizeof(struct scenario_connection),
    KEYS(connection_keys),
    .source_marks = true,
    .meaning = "TCP connections from one machine to a port of another, over every network that "
               "both are on.\n\n"
               "TCP faults cannot affect a connection between two programs in the same "
               "guest, because that connection passes through no NIC. A fault can hit a "
               "connection to a floating IP address only if its owner is a guest on the same "
               "network as the other end, because Orrery finds the owner by its MAC address.",
};
static const struct schema_group fault_groups[] = {
    {.what = "a target",
     .required = true,
     .exclusive = true,
     .stored = true,
     .offset = offsetof(struct scenario_fault, written)},
    {.what = "a kind of fault", .required = true}};
static const struct schema_key peer_keys[] = {
    {.name = "peer",
     AT(scenario_word, text),
     .type = SCHEMA_TEXT,
     .required = true,
     .meaning = "The name of an isolated container, in any VM, or of another VM."},
};
static const struct schema_map peer_map = {
    .name = "timeline.fault.peers",
    .bytes = sizeof(struct scenario_word),
    KEYS(peer_keys),
    .shorthand = "peer",
    .meaning = "A container or VM on the other side of a `cut-off`.",
};

static const struct schema_key pause_keys[] = {
    {.name = "thread",
     AT(scenario_pause, thread),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = UINT32_MAX,
     .required = true,
     .meaning = "Its ID in the guest."},
    {.name = "site",
     AT(scenario_pause, site),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .max = SCENARIO_PAUSE_SITES - 1,
     .required = true,
     .meaning = "A hash of the place at which the thread returns from the kernel."},
    {.name = "nth",
     AT(scenario_pause, nth),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = UINT32_MAX,
     .default_text = "1",
     .meaning = "Which of its returns there, counted from the fault's start."},
    {.name = "steps",
     AT(scenario_pause, steps),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = UINT32_MAX,
     .required = true,
     .meaning = "How many instructions it then executes before the pause."},
    {.name = "for",
     AT(scenario_pause, for_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_US,
     .max = SCENARIO_PAUSE_NS_MAX,
     .required = true,
     .meaning = "The length of the pause."},
};
static const struct schema_map pause_map = {
    .name = "timeline.fault.pauses",
    .undrawn = UNDRAWN_SERVERS,
    .bytes = sizeof(struct scenario_pause),
    KEYS(pause_keys),
    .meaning = "A pause of a thread, as a search writes it into a finding. It fits only the same "
               "image.",
};

static const struct schema_key fault_keys[] = {
    {.name = "link",
     AT(scenario_fault, links),
     .type = SCHEMA_PART_LIST,
     .parts = PART(SCENARIO_LINK),
     .group = 1,
     .group_value = SCENARIO_FAULT_LINK,
     .meaning = "Target links or their NICs: NODE/NETWORK, CLIENT/NETWORK or "
                "ARRAY/controller1/NETWORK. `*` is a wildcard."},
    {.name = "machine",
     AT(scenario_fault, machines),
     .type = SCHEMA_PART_LIST,
     .parts = ANY_POWERED,
     .group = 1,
     .group_value = SCENARIO_FAULT_MACHINE,
     .meaning = "Target nodes, clients, VMs, arrays or controllers. `*` is a wildcard."},
    {.name = "switch",
     AT(scenario_fault, at_switch),
     .type = SCHEMA_PART,
     .parts = PART(SCENARIO_NETWORK) | PART(SCENARIO_ONE_SWITCH),
     .group = 1,
     .group_value = SCENARIO_FAULT_SWITCH,
     .meaning = "A network whose switches all fail, or one of several, such as `lan/1`."},
    {.name = "line",
     AT(scenario_fault, lines),
     .type = SCHEMA_PART_LIST,
     .parts = PART(SCENARIO_LINE),
     .group = 1,
     .group_value = SCENARIO_FAULT_LINE,
     .stands_for = "link",
     .meaning =
         "Target lines. They have the faults of links, but not those of NICs. `*` is a wildcard."},
    {.name = "site",
     AT(scenario_fault, site),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_SITE),
     .group = 1,
     .group_value = SCENARIO_FAULT_SITE,
     .stands_for = "between",
     .meaning = "A site. `crash` and the other faults of machines strike all that are there; "
                "`partition`, `loss` and `delay` act between them and all others."},
    {.name = "between",
     AT(scenario_fault, between),
     .type = SCHEMA_PART_LIST,
     .parts = PART(SCENARIO_NODE) | PART(SCENARIO_CLIENT) | PART(SCENARIO_CONTROLLER),
     .group = 1,
     .group_value = SCENARIO_FAULT_PAIR,
     .meaning = "Targets the traffic between these machines and those in `and`, including that of "
                "their VMs. `*` is a wildcard."},
    {.name = "disk",
     AT(scenario_fault, disks),
     .type = SCHEMA_PART_LIST,
     .parts = PART(SCENARIO_DISK),
     .group = 1,
     .group_value = SCENARIO_FAULT_DISK,
     .meaning = "Target disks, such as `node1/disk1`. `*` is a wildcard."},
    {.name = "lun",
     AT(scenario_fault, luns),
     .type = SCHEMA_PART_LIST,
     .parts = PART(SCENARIO_LUN),
     .group = 1,
     .group_value = SCENARIO_FAULT_LUN,
     .meaning = "Target LUNs, such as `array/vms`. `*` is a wildcard."},
    {.name = "start",
     AT(scenario_fault, start_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .max = 64 * TIB,
     .default_text = "0B",
     .after = "disk",
     .safe = "1MiB, span: 2MiB",
     .safe_beside = "disk",
     .meaning = "Start of the affected range of the disk, in whole sectors of 512 bytes."},
    {.name = "span",
     AT(scenario_fault, span_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .min = 512,
     .max = 64 * TIB,
     .derived = "to the end of the disk",
     .after = "disk",
     .safe = "64KiB|4MiB",
     .safe_beside = "disk",
     .meaning = "Length of the affected range."},
    {.name = "and",
     AT(scenario_fault, others),
     .type = SCHEMA_PART_LIST,
     .parts = PART(SCENARIO_NODE) | PART(SCENARIO_CLIENT) | PART(SCENARIO_CONTROLLER),
     .after = "between",
     .meaning = "The other group."},
    {.name = "over",
     AT(scenario_fault, over),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_NETWORK),
     .after = "between",
     .derived = "all networks that both groups are on",
     .safe = SCHEMA_ANY,
     .safe_beside = "between",
     .meaning = "Only on this network."},
    {.name = "one-way",
     AT(scenario_fault, one_way),
     .type = SCHEMA_FLAG,
     .default_text = "false",
     .after = "between",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Affects only the direction from `between` to `and`."},
    {.name = "hold",
     AT(scenario_fault, hold_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = 1,
     .max = 1000 * SIM_S,
     .default_text = "1ms",
     .after = "reorder",
     .safe = "1ms|50ms|1s",
     .safe_beside = "reorder",
     .meaning = "How long `reorder` holds a frame."},
    {.name = "shape",
     AT(scenario_fault, shape),
     .type = SCHEMA_CHOICE,
     .choices = shape_choices,
     .default_text = "uniform",
     .after = "jitter",
     .safe = SCHEMA_ANY,
     .safe_beside = "jitter",
     .meaning = "The distribution of `jitter`."},
    {.name = "connection",
     AT(scenario_fault, connection),
     .type = SCHEMA_MAP,
     .map = &connection_map,
     .group = 1,
     .group_value = SCENARIO_FAULT_CONNECTION,
     .meaning = "Target TCP connections."},
    {.name = "strobe-every",
     AT(scenario_fault, strobe_every_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_US,
     .max = YEAR,
     .default_text = "1s",
     .after = "clock-strobe",
     .safe = "100ms|5s",
     .safe_beside = "clock-strobe",
     .meaning = "Time from one jump of the clock to the next."},
    {.name = "service",
     AT(scenario_fault, service),
     .type = SCHEMA_TEXT,
     .derived = "all of them",
     .after = "machine",
     .undrawn = UNDRAWN_SERVERS,
     .meaning = "The service of the VM that `kill`, `pause`, `cut-off`, `preempt` or `call-fails` "
                "strikes."},
    {.name = "calls",
     AT(scenario_fault, calls),
     .type = SCHEMA_CHOICE,
     .choices = calls_choices,
     .derived = "those that match the item's `call`",
     .after = "call-fails",
     .undrawn = UNDRAWN_SERVERS,
     .meaning = "The system calls that fail in a VM."},
    {.name = "error",
     AT(scenario_fault, error),
     .type = SCHEMA_CHOICE,
     .choices = error_choices,
     .derived = "EIO",
     .after = "call-fails",
     .undrawn = UNDRAWN_SERVERS,
     .meaning = "How the system calls of a VM fail."},
    {.name = "times",
     AT(scenario_fault, times),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = INT64_C(1000000000),
     .derived = "no limit",
     .after = "call-fails",
     .undrawn = UNDRAWN_SERVERS,
     .meaning = "The most system calls that fail in each VM."},
    {.name = "files",
     AT(scenario_fault, files),
     .type = SCHEMA_TEXT,
     .derived = "all files",
     .after = "machine",
     .undrawn = UNDRAWN_SERVERS,
     .meaning = "Confines a VM's `call-fails` or `write-back` to the paths that match this "
                "pattern, such as `*.wal`."},
    {.name = "peers",
     LIST_AT(scenario_fault, peers, peer_count),
     .type = SCHEMA_MAP_LIST,
     .map = &peer_map,
     .after = "cut-off",
     .undrawn = UNDRAWN_SERVERS,
     .meaning = "Makes `cut-off` a partition: only the packets between the `service` and these "
                "containers or VMs are lost, and all others reach both sides."},
    {.name = "pauses",
     LIST_AT(scenario_fault, pauses, pause_count),
     .type = SCHEMA_MAP_LIST,
     .map = &pause_map,
     .after = "preempt",
     .undrawn = UNDRAWN_SERVERS,
     .meaning = "Makes `preempt` pause threads only here, instead of at random."},
    {.name = "for",
     AT(scenario_fault, for_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = 1,
     .max = YEAR,
     .derived = "to the end of the run",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Duration."},
    {.name = "direction",
     AT(scenario_fault, direction),
     .type = SCHEMA_CHOICE,
     .choices = direction_choices,
     .default_text = "both",
     .after = "link",
     .safe = SCHEMA_ANY,
     .safe_beside = "link delay",
     .meaning = "Which direction of the link."},
    {.name = "nth",
     AT(scenario_fault, nth),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = INT64_C(1000000000000),
     .derived = "every frame",
     .after = "link",
     .undrawn =
         "One frame among all is seldom an important one; targeted faults aim at calls instead.",
     .meaning = "Affects only the n-th matching frame, counted from the start of the fault."},
    {.name = "every-kth",
     AT(scenario_fault, every_kth),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = INT64_C(1000000000),
     .derived = "every frame",
     .after = "link",
     .undrawn = "It selects frames as the share in `loss` or `duplicate` does.",
     .meaning = "Affects only every k-th matching frame."},
    {.name = "probability",
     AT(scenario_fault, probability_ppb),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SHARE,
     .max = QUANTITY_WHOLE_PPB,
     .derived = "every frame",
     .after = "link",
     .undrawn = "It selects frames as the share in `loss` or `duplicate` does.",
     .meaning = "Affects each matching frame with this probability."},
    {.name = "frames",
     AT(scenario_fault, frames),
     .type = SCHEMA_TEXT,
     .derived = "every frame",
     .after = "link",
     .safe = "tcp|udp",
     .safe_beside = "link loss",
     .meaning = "Affects only frames that match this tcpdump filter (pcap-filter(7)), such as `tcp "
                "port 6600 and greater 1000`."},
};

static uint32_t kind_count(void)
{
    return FAULT_KINDS;
}

const struct schema_map schema_fault = {
    .name = "timeline.fault",
    .bytes = sizeof(struct scenario_fault),
    KEYS(fault_keys),
    .more_key = fault_table_key,
    .more_count = kind_count,
    GROUPS(fault_groups),
    .meaning = "Injects a fault: give one target and one or more effects. If faults of the same "
               "kind overlap, the latest applies. The target of `read-errors`, `write-errors` "
               "and `flush-errors` is a `disk`, or a VM with an image and a disk.\n\n"
               "With `call-fails` and EIO, a write stores nothing, no file or folder is "
               "made, and a rename leaves both names. A sync fails because the disk refuses "
               "a write; Linux then marks the pages as clean, so a second sync succeeds "
               "without them. If the file has no dirty pages on the first disk, the sync "
               "merely returns the error. With ENOSPC, a sync never fails, and space that "
               "ext4 has preallocated can still be used. With `short-write` and `times: 2`, "
               "the write of the remaining bytes fails, which leaves an incomplete record.\n\n"
               "The fault `call-fails` does not affect writes to memory-mapped files, "
               "`msync`, `sync_file_range`, the sync within an `O_DSYNC` write, `sendfile`, "
               "`copy_file_range` or asynchronous I/O. To make these operations fail, use "
               "the disk fault `write-errors`. Nor can `call-fails` inject errors into "
               "`link`, `symlink`, an `open` with `O_TMPFILE`, or the truncation by "
               "`O_TRUNC`. A failed sync does not always lose its data: if the next append "
               "changes the same page, the whole page still reaches the disk.\n\n"
               "After `write-back: journal` on ext4, an append within a file's last block "
               "reads as zeros. `some-pages` and `some-sectors` take up to eight files. For "
               "`some-sectors`, the host has to lose power before the next flush, and its "
               "disk needs `lazy-cache: true` and a `keeps` other than `all`.",
    .example =
        "networks:\n"
        "  lan:       {rate: 1Gbit/s}\n"
        "  migration: {rate: 1Gbit/s}\n"
        "nodes:\n"
        "  node1..node3: {memory: 8GiB, nics: [lan, migration]}\n"
        "clients:\n"
        "  alice: {nics: [lan]}\n"
        "vms:\n"
        "  web: {node: node1, memory: 1GiB, nics: [lan]}\n"
        "timeline:\n"
        "  - {at: 1s, fault: {link: node2/migration, bursts: {begin: 0.1%, end: 25%}, for: 5s}}\n"
        "  - {at: 1s, fault: {link: 'node*/lan', flap: {down: 2s, up: 5s}, for: 1min}}\n"
        "  - {at: 2s, fault: {link: alice/lan, jitter: 3ms, reorder: 1%, hold: 5ms}}\n"
        "  - {at: 3s, fault: {machine: [node2, node3], crash: true, for: 30s}}\n"
        "  - {at: 4s, fault: {switch: lan, reboot: true, for: 20s}}\n"
        "  - {at: 5s, fault: {between: node1, and: [node2, node3], partition: true, for: 10s}}\n"
        "  - {at: 6s, fault: {between: node1, and: node2, over: migration, delay: 20ms}}\n"
        "  - {at: 7s, fault: {machine: alice, claims: web, for: 2s}}\n",
};
