#include "language/timeline/fault_table.h"

#include "language/schema_maps.h"
#include "records/guest_fault_words.h"
#include "sim/assert.h"
#include "sim/machine/machine.h"

/* ---- kinds with more than one value --------------------------------------------------------------------------------- */

static const struct schema_key flap_keys[] = {
    {.name = "down",
     AT(scenario_flap, down_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = 1000,
     .max = YEAR,
     .required = true,
     .safe = "50ms|1s|4s",
     .meaning = "How long it is down each time; it begins down."},
    {.name = "up",
     AT(scenario_flap, up_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = 1000,
     .max = YEAR,
     .required = true,
     .safe = "100ms|1s|5s",
     .meaning = "How long it is up in between."},
};
static const struct schema_map flap_map = {
    .name = "timeline.fault.flap",
    .bytes = sizeof(struct scenario_flap),
    KEYS(flap_keys),
    .source_marks = true,
    .meaning = "A link that flaps.",
};

static const struct schema_key burst_keys[] = {
    {.name = "begin",
     AT(scenario_bursts, begin_ppb),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SHARE,
     .max = QUANTITY_WHOLE_PPB,
     .required = true,
     .safe = "1%|5%",
     .meaning = "Outside a burst, each frame begins one with this probability (`p`)."},
    {.name = "end",
     AT(scenario_bursts, end_ppb),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SHARE,
     .max = QUANTITY_WHOLE_PPB,
     .required = true,
     .meaning =
         "Within a burst, each frame ends it with this probability (`r`): a burst has 1/`end` "
         "frames on average."},
    {.name = "loss",
     AT(scenario_bursts, loss_ppb),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SHARE,
     .max = QUANTITY_WHOLE_PPB,
     .default_text = "100%",
     .safe = "50%",
     .meaning = "Each frame of a burst is lost with this probability (`1-h`)."},
    {.name = "loss-between",
     AT(scenario_bursts, between_ppb),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SHARE,
     .max = QUANTITY_WHOLE_PPB,
     .default_text = "0%",
     .safe = "1%",
     .meaning = "Each frame outside bursts is lost with this probability (`1-k`)."},
};
static const struct schema_map bursts_map = {
    .name = "timeline.fault.bursts",
    .bytes = sizeof(struct scenario_bursts),
    KEYS(burst_keys),
    .source_marks = true,
    .meaning = "Loss in bursts: the two-state model of Gilbert and Elliott.",
};

static const struct schema_choice write_back_choices[] = {
    {"journal", WRITE_BACK_JOURNAL,
     "the file system's journal, so new files have names but no data"},
    {"files", WRITE_BACK_FILES, "the journal, and the data of all `files`"},
    {"some-files", WRITE_BACK_SOME_FILES, "the journal, and the data of some of them"},
    {"some-pages", WRITE_BACK_SOME_PAGES, "the journal, and some of their dirty pages"},
    {"some-sectors", WRITE_BACK_SOME_SECTORS,
     "only their dirty pages, as far as the volatile cache of the node's disk, where a "
     "power cut tears them"},
    {0}};

/* ---- the table ------------------------------------------------------------------------------------------------------ */

#define LASTS   FAULT_LASTS
#define STRIKES FAULT_STRIKES
#define PASSIVE FAULT_PASSIVE
#define PICKS   FAULT_PICKS

/* What a key stands beside, where that is one word; what may stand beside several, timeline_rules.c checks. */
#define BESIDE(targets)                                                                            \
    ((targets) == FAULT_ON_LINK         ? "link"                                                   \
     : (targets) == FAULT_ON_MACHINE    ? "machine"                                                \
     : (targets) == FAULT_ON_SWITCH     ? "switch"                                                 \
     : (targets) == FAULT_ON_PAIR       ? "between"                                                \
     : (targets) == FAULT_ON_CONNECTION ? "connection"                                             \
     : (targets) == FAULT_ON_DISK       ? "disk"                                                   \
     : (targets) == FAULT_ON_LUN        ? "lun"                                                    \
                                        : NULL)

/* A row: how the kind acts, and its key in the schema, whose value goes to scenario_fault.value[kind] or where `offset` says. */
#define ROW_AT(place, fault, on, kind_ways, ...)                                                   \
    [fault] = {.key = &(const struct schema_key){.offset = (place),                                \
                                                 .group = 2,                                       \
                                                 .group_value = (fault),                           \
                                                 .after = BESIDE(on),                              \
                                                 __VA_ARGS__},                                     \
               .targets = (on),                                                                    \
               .ways = (kind_ways)}
#define ROW(fault, on, ways, ...)                                                                  \
    ROW_AT(offsetof(struct scenario_fault, value) + (fault) * sizeof(int64_t), fault, on, ways,    \
           __VA_ARGS__)
#define SHARE_OF_FRAMES   .type = SCHEMA_QUANTITY, .unit = QUANTITY_SHARE, .max = QUANTITY_WHOLE_PPB
#define SHARE_OF_REQUESTS SHARE_OF_FRAMES, .min = 1

const struct fault_row fault_table[FAULT_KINDS] = {
    ROW(FAULT_DOWN, FAULT_ON_LINK, LASTS, .name = "down", .type = SCHEMA_MARK,
        .meaning = "The link is down. Frames in flight are lost."),
    ROW(FAULT_LOSS, FAULT_ON_LINK | FAULT_ON_PAIR, LASTS | PICKS | FAULT_SLOWS, .name = "loss",
        SHARE_OF_FRAMES, .safe = "1%|10%|30%",
        .meaning = "Each frame is lost with this probability as it arrives, independently."),
    ROW(FAULT_DELAY, FAULT_ON_LINK | FAULT_ON_PAIR, LASTS | PASSIVE | FAULT_SLOWS | FAULT_ALTERS,
        .name = "delay", .type = SCHEMA_QUANTITY, .unit = QUANTITY_TIME, .max = 1000 * SIM_S,
        .safe = "100us|10ms|50ms|200ms|500ms|1s|2s|5s|10s",
        .meaning = "Extra delay on the link, or between the machines."),
    ROW(FAULT_RATE, FAULT_ON_LINK, LASTS | PASSIVE | FAULT_SLOWS | FAULT_ALTERS, .name = "rate",
        .type = SCHEMA_QUANTITY, .unit = QUANTITY_RATE, .min = 1000, .max = INT64_C(1000000000000),
        .safe = "1Mbit/s|10Mbit/s", .meaning = "Overrides the link's rate."),
    ROW(FAULT_QUEUE, FAULT_ON_LINK, LASTS | FAULT_SLOWS, .name = "queue", .type = SCHEMA_QUANTITY,
        .unit = QUANTITY_SIZE, .max = INT64_C(1) << 36, .safe = "16KiB|64KiB",
        .meaning = "Overrides the size of the link's output queues. `0B`: unlimited."),
    ROW(FAULT_CRASH, FAULT_ON_MACHINE | FAULT_ON_SWITCH, STRIKES | FAULT_OF_POWER, .name = "crash",
        .type = SCHEMA_MARK,
        .meaning = "Power loss; with `for`, power returns after that time. A switch also loses its "
                   "MAC table."),
    ROW(FAULT_FREEZE, FAULT_ON_MACHINE, LASTS | STRIKES | FAULT_OF_POWER, .name = "freeze",
        .type = SCHEMA_MARK,
        .meaning = "The machine hangs: tasks and timers stop, but its clock keeps running."),
    ROW(FAULT_REBOOT, FAULT_ON_MACHINE | FAULT_ON_SWITCH, STRIKES | FAULT_OF_POWER,
        .name = "reboot", .type = SCHEMA_MARK,
        .meaning = "The machine restarts; with `for`, it stays off for that time."),
    ROW_AT(offsetof(struct scenario_fault, flap), FAULT_FLAP, FAULT_ON_LINK, LASTS, .name = "flap",
           .type = SCHEMA_MAP, .map = &flap_map,
           .meaning = "The link goes down and up again and again."),
    ROW_AT(offsetof(struct scenario_fault, bursts), FAULT_BURSTS, FAULT_ON_LINK,
           LASTS | FAULT_SLOWS, .name = "bursts", .type = SCHEMA_MAP, .map = &bursts_map,
           .meaning = "Frames are lost in bursts."),
    ROW(FAULT_DUPLICATE, FAULT_ON_LINK, LASTS | PICKS | FAULT_ALTERS, .name = "duplicate",
        SHARE_OF_FRAMES, .safe = "10%|100%",
        .meaning = "Each frame is duplicated with this probability."),
    ROW(FAULT_CORRUPT, FAULT_ON_LINK, LASTS | PICKS | FAULT_SLOWS | FAULT_ALTERS, .name = "corrupt",
        SHARE_OF_FRAMES, .safe = "1%|5%",
        .meaning =
            "Each frame is damaged with this probability; the receiver sees a wrong checksum "
            "and drops it."),
    ROW(FAULT_CORRUPT_REPAIRED, FAULT_ON_LINK, LASTS | PICKS | FAULT_ALTERS,
        .name = "corrupt-repaired", SHARE_OF_FRAMES, .safe = "1%|10%",
        .meaning = "With this probability a payload byte changes and the checksums are recomputed, "
                   "as with bad memory in a NIC. Only an end-to-end check detects it."),
    ROW(FAULT_REORDER, FAULT_ON_LINK, LASTS | PICKS | FAULT_SLOWS | FAULT_ALTERS, .name = "reorder",
        SHARE_OF_FRAMES, .safe = "5%|30%",
        .meaning = "Each frame is held for `hold` with this probability, and overtaken by those "
                   "behind it."),
    ROW(FAULT_JITTER, FAULT_ON_LINK, LASTS | PASSIVE | FAULT_SLOWS | FAULT_ALTERS, .name = "jitter",
        .type = SCHEMA_QUANTITY, .unit = QUANTITY_TIME, .max = 1000 * SIM_S, .safe = "1ms|50ms",
        .meaning = "Each frame takes up to this much longer; none overtakes another."),
    ROW(FAULT_BLACK_HOLE, FAULT_ON_LINK, LASTS, .name = "black-hole", .type = SCHEMA_QUANTITY,
        .unit = QUANTITY_SIZE, .min = 68, .max = 9216, .safe = "576B|1400B",
        .meaning = "MTU black hole: longer IP packets are dropped silently."),
    ROW(FAULT_RING, FAULT_ON_LINK, LASTS, .name = "ring", .type = SCHEMA_QUANTITY,
        .unit = QUANTITY_COUNT, .max = 4096, .safe = SCHEMA_WRITTEN,
        .meaning =
            "Overrides the size of the NIC's receive ring (512). With 0 it receives nothing."),
    ROW(FAULT_STALL, FAULT_ON_LINK, LASTS, .name = "stall", .type = SCHEMA_MARK,
        .meaning = "The NIC's receive ring is not serviced. Frames are dropped once it is full."),
    ROW(FAULT_HANG, FAULT_ON_LINK, LASTS, .name = "hang", .type = SCHEMA_MARK,
        .meaning = "The NIC neither sends nor receives; at the end it is reset."),
    ROW(FAULT_RESET, FAULT_ON_LINK, 0, .name = "reset", .type = SCHEMA_MARK,
        .meaning = "The NIC is reset: what is in its receive ring and in its queue is lost."),
    ROW_AT(offsetof(struct scenario_fault, claims), FAULT_CLAIMS, FAULT_ON_MACHINE, LASTS,
           .name = "claims", .type = SCHEMA_PART, .parts = ANY_MACHINE,
           .meaning = "IP address conflict: the target announces this machine's addresses and "
                      "answers ARP requests for them."),
    ROW(FAULT_FORGET, FAULT_ON_SWITCH, STRIKES, .name = "forget", .type = SCHEMA_MARK,
        .meaning =
            "The switch clears its MAC table, and floods until it has learnt the addresses again."),
    ROW(FAULT_TABLE, FAULT_ON_SWITCH, LASTS | PASSIVE | FAULT_ALTERS, .name = "table",
        .type = SCHEMA_QUANTITY, .unit = QUANTITY_COUNT, .max = 4096, .safe = SCHEMA_WRITTEN,
        .meaning = "Limits the switch's MAC table to this many entries. Frames to other addresses "
                   "are flooded."),
    ROW(FAULT_STALE, FAULT_ON_SWITCH, LASTS | PASSIVE | FAULT_ALTERS, .name = "stale",
        .type = SCHEMA_MARK,
        .meaning =
            "The switch stops learning, so frames for a migrated VM still go to its old port."),
    ROW(FAULT_LOSE_ANNOUNCEMENTS, FAULT_ON_SWITCH, LASTS, .name = "lose-announcements",
        SHARE_OF_FRAMES, .safe = SCHEMA_WRITTEN,
        .meaning = "The switch drops each gratuitous ARP with this probability."),
    ROW(FAULT_REPEAT_ANNOUNCEMENTS, FAULT_ON_SWITCH, LASTS | FAULT_ALTERS,
        .name = "repeat-announcements", .type = SCHEMA_QUANTITY, .unit = QUANTITY_COUNT, .min = 1,
        .max = 100, .safe = SCHEMA_WRITTEN,
        .meaning = "The switch sends this many extra copies of each gratuitous ARP."),
    ROW(FAULT_PARTITION, FAULT_ON_PAIR, LASTS, .name = "partition", .type = SCHEMA_MARK,
        .meaning =
            "Network partition between the two groups. Both still reach all other machines."),
    ROW(FAULT_CLOCK_STEP, FAULT_ON_MACHINE, STRIKES | FAULT_OF_TIME, .name = "clock-step",
        .type = SCHEMA_QUANTITY, .unit = QUANTITY_TIME, .min = -YEAR, .max = YEAR,
        .signed_value = true, .safe = "1s|1min|2h",
        .meaning = "The wall clock jumps permanently by this amount."),
    ROW(FAULT_CLOCK_OFFSET, FAULT_ON_MACHINE, LASTS | STRIKES | FAULT_OF_TIME,
        .name = "clock-offset", .type = SCHEMA_QUANTITY, .unit = QUANTITY_TIME, .min = -YEAR,
        .max = YEAR, .signed_value = true, .safe = "1s|1min|2h",
        .meaning = "The wall clock is off by this amount until the fault ends."),
    ROW(FAULT_CLOCK_DRIFT, FAULT_ON_MACHINE, LASTS | STRIKES | FAULT_OF_TIME, .name = "clock-drift",
        .type = SCHEMA_QUANTITY, .unit = QUANTITY_DRIFT, .min = -SIM_MACHINE_DRIFT_PPB_MAX,
        .max = SIM_MACHINE_DRIFT_PPB_MAX, .signed_value = true, .safe = SCHEMA_WRITTEN,
        .meaning = "Overrides the clock drift, which affects timers and both clocks."),
    ROW(FAULT_CLOCK_STROBE, FAULT_ON_MACHINE, LASTS | STRIKES | FAULT_OF_TIME,
        .name = "clock-strobe", .type = SCHEMA_QUANTITY, .unit = QUANTITY_TIME, .min = -YEAR,
        .max = YEAR, .signed_value = true, .safe = "1s|1min",
        .meaning = "Its wall clock jumps by this and back again, once every `strobe-every`."),
    ROW(FAULT_STEAL, FAULT_ON_MACHINE, LASTS | STRIKES | FAULT_OF_TIME, .name = "steal",
        .type = SCHEMA_QUANTITY, .unit = QUANTITY_SHARE, .max = 999000000, .safe = "50%|90%|99%",
        .meaning = "CPU steal: a VM loses this share of its CPU time."),
    ROW(FAULT_SLOW, FAULT_ON_MACHINE, LASTS | STRIKES | FAULT_OF_TIME, .name = "slow",
        .type = SCHEMA_QUANTITY, .unit = QUANTITY_SHARE, .max = 999000000, .safe = "50%|90%|99%",
        .meaning = "A node's cores lose this share of their speed. With `50%`, all work takes "
                   "twice as long."),
    ROW(FAULT_TCP_RESET, FAULT_ON_CONNECTION, 0, .name = "tcp-reset", .type = SCHEMA_MARK,
        .meaning = "Injects a RST with the exact sequence number, as a firewall would. The "
                   "connection ends."),
    ROW(FAULT_TCP_BLIND_RESET, FAULT_ON_CONNECTION, 0, .name = "tcp-blind-reset",
        .type = SCHEMA_MARK,
        .meaning = "Injects a RST with a guessed sequence number inside the window. The connection "
                   "survives with a challenge ACK (RFC 5961)."),
    ROW(FAULT_TCP_HALF_OPEN, FAULT_ON_CONNECTION, 0, .name = "tcp-half-open", .type = SCHEMA_MARK,
        .meaning = "One end loses its connection state. The other notices when it next sends."),
    ROW(FAULT_TCP_REFUSE, FAULT_ON_CONNECTION, LASTS | FAULT_REFUSES, .name = "tcp-refuse",
        .type = SCHEMA_MARK,
        .meaning = "New connections are refused with a RST. Established ones continue."),
    ROW(FAULT_TCP_HANG, FAULT_ON_CONNECTION, LASTS | FAULT_REFUSES, .name = "tcp-hang",
        .type = SCHEMA_MARK,
        .meaning = "New connections get no answer. Established ones continue."),
    ROW(FAULT_TCP_DROP, FAULT_ON_CONNECTION, 0, .name = "tcp-drop", .type = SCHEMA_MARK,
        .undrawn = UNDRAWN_SERVERS, .meaning = "Loses the `segment` at which the item starts."),
    ROW(FAULT_TCP_STALL, FAULT_ON_CONNECTION, LASTS, .name = "tcp-stall", .type = SCHEMA_MARK,
        .undrawn = UNDRAWN_SERVERS,
        .meaning = "Loses all segments, or those for one `end`. One of the machines is a PC."),
    ROW(FAULT_DISK_LATENCY, FAULT_ON_DISK, LASTS, .name = "latency", .type = SCHEMA_QUANTITY,
        .unit = QUANTITY_TIME, .max = 1000 * SIM_S, .safe = "10ms|200ms|2s",
        .meaning = "Each request takes this much longer."),
    ROW(FAULT_DISK_STALL, FAULT_ON_DISK, LASTS, .name = "stuck", .type = SCHEMA_MARK,
        .meaning = "No request completes until the fault ends."),
    ROW(FAULT_DISK_THROTTLE, FAULT_ON_DISK, LASTS, .name = "throttle", .type = SCHEMA_QUANTITY,
        .unit = QUANTITY_RATE, .min = 8000, .max = INT64_C(1000000000000),
        .safe = "8Mbit/s|80Mbit/s", .meaning = "Limits the disk's throughput."),
    ROW(FAULT_READ_ERRORS, FAULT_ON_DISK | FAULT_ON_MACHINE, LASTS | FAULT_OF_IMAGE,
        .name = "read-errors", SHARE_OF_REQUESTS, .safe = "10%|100%",
        .meaning = "Reads fail with this probability; below 100% trying again may help."),
    ROW(FAULT_WRITE_ERRORS, FAULT_ON_DISK | FAULT_ON_MACHINE, LASTS | FAULT_OF_IMAGE,
        .name = "write-errors", SHARE_OF_REQUESTS, .safe = "10%|100%",
        .meaning = "Writes fail with this probability."),
    ROW(FAULT_FLUSH_ERRORS, FAULT_ON_DISK | FAULT_ON_MACHINE, LASTS | FAULT_OF_IMAGE,
        .name = "flush-errors", SHARE_OF_REQUESTS, .safe = "10%|100%",
        .meaning = "Flushes fail with this probability."),
    ROW(FAULT_ROT, FAULT_ON_DISK, LASTS | FAULT_LIES, .name = "rot", SHARE_OF_REQUESTS,
        .safe = "1%|20%",
        .meaning = "Bit rot: with this probability a read finds one bit permanently flipped. The "
                   "disk reports no error."),
    ROW(FAULT_TORN_WRITES, FAULT_ON_DISK, LASTS | FAULT_LIES, .name = "torn-writes",
        SHARE_OF_REQUESTS, .safe = "1%|20%",
        .meaning = "With this probability only the start of a write is stored, but the disk "
                   "reports success."),
    ROW(FAULT_PHANTOM_WRITES, FAULT_ON_DISK, LASTS | FAULT_LIES, .name = "phantom-writes",
        SHARE_OF_REQUESTS, .safe = "1%|20%",
        .meaning = "With this probability a write is not stored, but the disk reports success."),
    ROW(FAULT_MISDIRECTED_WRITES, FAULT_ON_DISK, LASTS | FAULT_LIES, .name = "misdirected-writes",
        SHARE_OF_REQUESTS, .safe = "1%|20%",
        .meaning = "With this probability a write lands somewhere else in the range."),
    ROW(FAULT_STALE_READS, FAULT_ON_DISK, LASTS | FAULT_LIES, .name = "stale-reads",
        SHARE_OF_REQUESTS, .safe = "1%|20%",
        .meaning = "With this probability a read returns the data from before the last write made "
                   "during the fault."),
    ROW(FAULT_LYING_FLUSHES, FAULT_ON_DISK, LASTS | FAULT_LIES, .name = "lying-flushes",
        SHARE_OF_REQUESTS, .safe = "100%",
        .meaning = "With this probability a flush or FUA write reports success while the data is "
                   "only in the cache."),
    ROW(FAULT_BUSY, FAULT_ON_LUN, LASTS, .name = "busy", SHARE_OF_REQUESTS, .safe = "30%|100%",
        .meaning =
            "The array rejects each command with BUSY with this probability. The node retries."),
    ROW(FAULT_TASK_SET_FULL, FAULT_ON_LUN, LASTS, .name = "task-set-full", SHARE_OF_REQUESTS,
        .safe = "30%|100%", .meaning = "The same with TASK SET FULL."),
    ROW(FAULT_LOST_REPLIES, FAULT_ON_LUN, LASTS, .name = "lost-replies", SHARE_OF_REQUESTS,
        .safe = "5%|50%",
        .meaning = "With this probability a command is executed, but its reply is lost."),
    ROW(FAULT_FAIL_OVER, FAULT_ON_MACHINE, STRIKES | FAULT_OF_ARRAY, .name = "fail-over",
        .type = SCHEMA_MARK,
        .meaning = "Planned controller failover: the active controller finishes its commands and "
                   "hands over."),
    ROW(FAULT_TARGET_RESET, FAULT_ON_MACHINE, STRIKES | FAULT_OF_ARRAY, .name = "target-reset",
        .type = SCHEMA_MARK,
        .meaning = "The array's iSCSI target is reset. Outstanding commands get no reply."),
    ROW(FAULT_MEMORY_PRESSURE, FAULT_ON_MACHINE, LASTS | STRIKES | FAULT_OF_MEMORY,
        .name = "memory-pressure", .type = SCHEMA_QUANTITY, .unit = QUANTITY_SHARE,
        .max = QUANTITY_WHOLE_PPB, .safe = "50%|90%|100%",
        .meaning = "A node needs this share of its RAM for itself. VMs with dynamic memory shrink, "
                   "and new VMs may not fit."),
    ROW(FAULT_FAILED_ALLOCATIONS, FAULT_ON_MACHINE, LASTS | STRIKES | FAULT_OF_MEMORY,
        .name = "failed-allocations", .type = SCHEMA_QUANTITY, .unit = QUANTITY_SHARE,
        .max = QUANTITY_WHOLE_PPB, .safe = "2%|20%|100%",
        .meaning = "This share of the memory allocations of a node's software fails."),
    ROW(FAULT_MEMORY_ERROR, FAULT_ON_MACHINE, STRIKES | FAULT_OF_MEMORY, .name = "memory-error",
        .type = SCHEMA_MARK,
        .meaning = "An uncorrectable error in a random page of a node's running VMs. The VM that "
                   "has the page crashes."),
    ROW(FAULT_SERVICE_CRASH, FAULT_ON_MACHINE, LASTS | STRIKES | FAULT_OF_SERVICE,
        .name = "service-crash", .type = SCHEMA_MARK,
        .meaning = "The cluster service of a node dies while the host runs on. It starts again "
                   "after `for`, or when the host reboots."),
    ROW(FAULT_CALL_FAILS, FAULT_ON_MACHINE, LASTS | STRIKES | FAULT_OF_CALL, .name = "call-fails",
        .type = SCHEMA_MARK,
        .undrawn = "Only targeted faults have it, at a call that a tracing run has found.",
        .meaning = "The `call` at which the item starts returns an error, and so do all that match "
                   "it until the fault ends. A VM with an image can name `calls` instead."),
    ROW(FAULT_CALL_HANGS, FAULT_ON_MACHINE, LASTS | STRIKES | FAULT_OF_CALL, .name = "call-hangs",
        .type = SCHEMA_MARK,
        .undrawn = "Only targeted faults have it, at a call that a tracing run has found.",
        .meaning = "The same calls wait until `for` is over, or until their deadline."),
    ROW(FAULT_STORE_ERRORS, FAULT_ON_MACHINE, LASTS | STRIKES | FAULT_OF_STORE,
        .name = "store-errors", SHARE_OF_REQUESTS, .safe = SCHEMA_WRITTEN,
        .meaning = "Writes to the store, where a machine's software keeps its journals and its "
                   "copy of the cluster database, fail with this probability."),
    ROW(FAULT_STORE_FULL, FAULT_ON_MACHINE, LASTS | STRIKES | FAULT_OF_STORE, .name = "store-full",
        .type = SCHEMA_MARK, .meaning = "The store takes nothing more. Keys can still be removed."),
    ROW(FAULT_STORE_LATENCY, FAULT_ON_MACHINE, LASTS | STRIKES | FAULT_OF_STORE,
        .name = "store-latency", .type = SCHEMA_QUANTITY, .unit = QUANTITY_TIME,
        .max = 1000 * SIM_S, .safe = "100us|10ms|50ms|200ms|500ms|1s|2s|5s|10s",
        .meaning = "Each write to the store takes this much longer."),
    ROW(FAULT_DISK_DEAD, FAULT_ON_DISK, LASTS, .name = "dead", .type = SCHEMA_MARK,
        .meaning = "Every request fails. The disk keeps its data, in case the fault ends."),
    ROW(FAULT_KILL, FAULT_ON_MACHINE, STRIKES | FAULT_OF_GUEST, .name = "kill", .type = SCHEMA_MARK,
        .undrawn = UNDRAWN_SERVERS,
        .meaning = "All processes of a VM's `service` get SIGKILL. It starts again after `for`, "
                   "or else by itself."),
    ROW(FAULT_PAUSE, FAULT_ON_MACHINE, LASTS | STRIKES | FAULT_OF_GUEST, .name = "pause",
        .type = SCHEMA_MARK, .undrawn = UNDRAWN_SERVERS,
        .meaning = "They stand still, while the guest's kernel and its clock go on."),
    ROW(FAULT_STUTTER, FAULT_ON_MACHINE, LASTS | STRIKES | FAULT_OF_GUEST, .name = "stutter",
        .type = SCHEMA_QUANTITY, .unit = QUANTITY_TIME, .min = SIM_US, .max = SIM_S,
        .undrawn = UNDRAWN_SERVERS,
        .meaning = "A PC takes its interrupts up to this late, stalls for as long now and then, "
                   "and its processors take turns of random lengths."),
    ROW(FAULT_DISK_FULL, FAULT_ON_MACHINE, LASTS | STRIKES | FAULT_OF_IMAGE, .name = "disk-full",
        .type = SCHEMA_MARK, .undrawn = UNDRAWN_SERVERS,
        .meaning = "The file system on a VM's `/data` has no room left."),
    ROW_AT(offsetof(struct scenario_fault, damage), FAULT_DAMAGE, FAULT_ON_MACHINE,
           STRIKES | FAULT_OF_IMAGE, .name = "damage", .type = SCHEMA_TEXT,
           .undrawn = UNDRAWN_SERVERS,
           .meaning = "One bit flips in one of the files below a VM's `/data` whose path matches "
                      "this pattern, such as `*.wal`."),
    ROW(FAULT_PREEMPT, FAULT_ON_MACHINE, LASTS | FAULT_OF_GUEST, .name = "preempt",
        .type = SCHEMA_QUANTITY, .unit = QUANTITY_TIME, .min = 100 * SIM_US, .max = SIM_S,
        .undrawn = UNDRAWN_SERVERS,
        .meaning = "In a VM with an image, one thread after another stops at a random instruction "
                   "for up to this long."),
    ROW(FAULT_WATCHDOG_FAILS, FAULT_ON_MACHINE, LASTS | STRIKES | FAULT_OF_GUEST,
        .name = "watchdog-fails", .type = SCHEMA_MARK, .undrawn = UNDRAWN_SERVERS,
        .meaning = "A VM's `watchdog` does not reset it until the fault ends."),
    ROW(FAULT_FENCE_DELAY, FAULT_ON_MACHINE, LASTS | STRIKES | FAULT_OF_GUEST | FAULT_OF_FENCING,
        .name = "fence-delay", .type = SCHEMA_QUANTITY, .unit = QUANTITY_TIME, .max = 1000 * SIM_S,
        .undrawn = UNDRAWN_SERVERS,
        .meaning = "Each request of a fence agent about this VM takes this much longer."),
    ROW(FAULT_FENCE_FAILS, FAULT_ON_MACHINE, LASTS | STRIKES | FAULT_OF_GUEST | FAULT_OF_FENCING,
        .name = "fence-fails", .type = SCHEMA_MARK, .undrawn = UNDRAWN_SERVERS,
        .meaning = "Each request of a fence agent about this VM fails."),
    ROW(FAULT_FENCE_LIES, FAULT_ON_MACHINE, LASTS | STRIKES | FAULT_OF_GUEST | FAULT_OF_FENCING,
        .name = "fence-lies", .type = SCHEMA_MARK, .undrawn = "No cluster can survive it.",
        .meaning = "Fence agents report success without switching this VM."),
    ROW(FAULT_CUT_OFF, FAULT_ON_MACHINE, LASTS | STRIKES | FAULT_OF_GUEST, .name = "cut-off",
        .type = SCHEMA_MARK, .undrawn = UNDRAWN_SERVERS,
        .meaning = "All packets from and to a VM's `service`, which has an `image` of its own, are "
                   "lost. Its volumes and their Unix sockets still work."),
    ROW_AT(offsetof(struct scenario_fault, truncate), FAULT_TRUNCATE, FAULT_ON_MACHINE,
           STRIKES | FAULT_OF_IMAGE, .name = "truncate", .type = SCHEMA_TEXT,
           .undrawn = UNDRAWN_SERVERS,
           .meaning = "One of the files below a VM's `/data` whose path matches this pattern loses "
                      "its end, from one byte to all."),
    ROW_AT(offsetof(struct scenario_fault, write_back), FAULT_WRITE_BACK, FAULT_ON_MACHINE,
           STRIKES | FAULT_OF_IMAGE, .name = "write-back", .type = SCHEMA_CHOICE,
           .choices = write_back_choices, .undrawn = UNDRAWN_SERVERS,
           .meaning =
               "A VM writes this part of its unsynced changes to its first disk, which takes some "
               "milliseconds. The thread of the item's `call` waits during `for`."),
};

const struct schema_key *fault_table_key(uint32_t index)
{
    SIM_ASSERT(index < FAULT_KINDS);
    return fault_table[index].key;
}

bool fault_kind_is(uint32_t kind, uint32_t ways)
{
    SIM_ASSERT(kind < FAULT_KINDS);
    return (fault_table[kind].ways & ways) != 0;
}

bool fault_is(const struct scenario_fault *fault, uint32_t ways)
{
    for (uint32_t kind = 0; kind < FAULT_KINDS; kind++) {
        if (fault->value[kind] != QUANTITY_ABSENT && fault_kind_is(kind, ways)) {
            return true;
        }
    }
    return false;
}
