/* tests/cluster/promises/test_promises.c - nothing is acknowledged or published while its data is unflushed.
 *
 * The disk caches here write nothing back by themselves, and the guests rarely flush. Whenever
 * node software emits one of the records that a case lists, the disk that stores the data must
 * have no unflushed writes. One run thus covers a power failure at each of these instants. */
#include "testbed/world/world.h"
#include "tests/lib/scenario_run.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <string.h>

#define PROMISES_MAX 10U
/* The polling interval, which is shorter than a request to an array. */
#define LOOK_NS (50 * SIM_US)

struct promises {
    const char *name, *world, *rest, *disk;
    sim_time from;
    /* The records at which the cache must be clean, as "KIND" or "KIND: TEXT". Each must occur.
     * If the list is empty, the disk must never have unflushed data, because an array can lose
     * its cache without the next flush reporting the loss. */
    const char *records[PROMISES_MAX];
};

/* clang-format off */
#define LAZY "{size: 256MiB, model: flash, lazy-cache: true}"
#define ARRAY \
    "networks: {lan: 1Gbit/s}\n" \
    "sans: {array: {portals: [lan], disks: [" LAZY "],\n" \
    "  luns: {one: {size: 256MiB, mount-time: 10ms}}}}\n"
#define NODES "nodes: {node1..node2: {memory: 64MiB, nics: [lan], disks: [" LAZY ", " LAZY "]}}\n"
#define CLUSTER(keys) ARRAY NODES "clusters: {office: {nodes: node*, " keys "}}\n"
#define VOLUME(keys) CLUSTER("volumes: {One: {lun: array/one, coordinator: node1, " keys "}}")
#define VM(keys, disk) \
    "vms: {db: {" keys ", memory: 256KiB, disks: [{size: 4MiB, used: 64KiB, bus: scsi, " disk "}]}}\n"
#define WRITES ", guest: {io: [{writes: 100%, rate: 20/s, span: 3MiB}]}"
#define LOCAL(keys, disk) ARRAY NODES VM("node: node1" keys, disk)
#define ON_VOLUME(keys) VM("cluster: office, node: node2" keys, "place: office/One, as: vhd")
#define REPLICATED(keys, disk) LOCAL(WRITES ", replica: {to: node2, every: 30s, " keys "}", disk)
#define UNTIL(end, items) "end: {at: " end "}\ntimeline: [" items "]\n"

#define SNAPSHOTS UNTIL("6s", \
    "{at: 1s, every: 1s, times: 2, snapshot: db}, {at: 3s, delete-snapshot: db}," \
    "{at: 4s, apply-snapshot: db}, {at: 5s, remove-disk: db}")
#define OF_SNAPSHOTS \
    {"snapshot.step: commit", "snapshot.step: name", "snapshot.step: switch", "snapshot.merged", \
     "snapshot.step: remove disks", "snapshot.tree", "scsi.changed"}
#define EXPORT_AND_IMPORT \
    "{at: 2s, export: db, as: copy}, {at: 2.5s, power: {machine: db, do: power-off}}," \
    "{at: 3s, import: {vm: db, from: copy, start: false}}"
#define PLAIN_IMPORT UNTIL("4s", EXPORT_AND_IMPORT)
#define IMPORT UNTIL("4s", "{at: 1s, snapshot: db}," EXPORT_AND_IMPORT)
#define MOVE(to) UNTIL("4s", "{at: 1s, move-storage: {vm: db, to: " to ", rate: 8Mbit/s}}")
#define RESIZE UNTIL("2s", "{at: 1s, resize-disk: {vm: db, size: 100MiB}}")
#define SAVES ", failover: {offline-action: save}"
#define SAVE UNTIL("1.5s", "{at: 1s, shut-down: {machine: office}}")
#define SHARED \
    "networks: {lan: 1Gbit/s}\n" \
    "sans: {array: {portals: [lan], disks: [" LAZY "], luns: {one: {size: 256MiB, shared: true}}}}\n" \
    NODES "clusters: {office: {nodes: node*}}\n"
#define ON_SHARED(keys) SHARED VM("cluster: office, node: node2" keys, "place: array/one")
#define JOURNAL_APART REPLICATED("journal: {place: node1/disk1}", "place: node1/disk2")
#define FAIL_OVER UNTIL("42s", "{at: 40s, fail-over: {vm: db, how: planned}}")
#define OF_REPLICAS {"replica.step: received", "replica.step: merged", "replica.step: take over"}

static const struct promises cases[] = {
    {"removal", LOCAL(WRITES, "as: vhd"), UNTIL("2s", "{at: 1s, remove-disk: db}"),
     "node1/disk1", 0, {"scsi.changed"}},
    {"removal of a raw disk", LOCAL(WRITES, "as: part"), UNTIL("2s", "{at: 1s, remove-disk: db}"),
     "node1/disk1", 0, {"scsi.changed"}},
    {"removal of a disk whose snapshots are elsewhere", ARRAY NODES
     "vms: {db: {node: node1, memory: 256KiB, disks: [4MiB, {size: 4MiB, bus: scsi, place: node1/disk2}],\n"
     "  guest: {io: [{disk: 2, writes: 100%, rate: 20/s, span: 4KiB, flush-every: 15}]}}}\n",
     UNTIL("3s", "{at: 1s, snapshot: db}, {at: 2s, remove-disk: db}"),
     "node1/disk1", 0, {"scsi.changed"}},
    {"local snapshots", LOCAL(WRITES, "as: vhd"), SNAPSHOTS, "node1/disk1", 0, OF_SNAPSHOTS},
    {"snapshots of a VHDX", LOCAL(WRITES, "as: vhdx"), SNAPSHOTS, "node1/disk1", 0, OF_SNAPSHOTS},
    {"snapshots on a LUN", LOCAL(WRITES, "place: array/one"), SNAPSHOTS,
     "array/disk1", 0, OF_SNAPSHOTS},
    {"snapshots on a volume", VOLUME("write-through: false") ON_VOLUME(WRITES), SNAPSHOTS,
     "array/disk1", 0, OF_SNAPSHOTS},
    {"import", LOCAL(WRITES, "as: part"), IMPORT,
     "node1/disk1", 3 * SIM_S, {"snapshot.step: complete", "snapshot.copied", "action.ends"}},
    {"import without snapshots", LOCAL(WRITES, "as: part"), PLAIN_IMPORT,
     "node1/disk1", 3 * SIM_S, {"snapshot.step: complete"}},
    {"import of a disk that is elsewhere", ARRAY NODES
     "vms: {db: {node: node1, memory: 256KiB, disks: [4MiB, {size: 4MiB, used: 64KiB, place: node1/disk2}]}}\n",
     PLAIN_IMPORT, "node1/disk2", 3 * SIM_S, {"snapshot.step: complete"}},
    {"a merge under a busy guest",
     LOCAL(", guest: {io: [{writes: 100%, rate: 3000/s, span: 64KiB}]}", "as: vhd"),
     UNTIL("400ms", "{at: 10ms, snapshot: db}, {at: 200ms, delete-snapshot: db}"),
     "node1/disk1", 0, {"snapshot.step: switch"}},
    {"resize of a VHD", LOCAL("", "as: vhd"), RESIZE, "node1/disk1", 0, {"storage.resized"}},
    {"resize of a fixed VHD", LOCAL("", "as: fixed-vhd"), RESIZE, "node1/disk1", 0, {"storage.resized"}},
    {"resize of a VHDX", LOCAL("", "as: vhdx"), RESIZE, "node1/disk1", 0, {"storage.resized"}},
    {"resize of a fixed VHDX", LOCAL("", "as: fixed-vhdx"), RESIZE, "node1/disk1", 0, {"storage.resized"}},
    {"resize on a volume", VOLUME("write-through: false") ON_VOLUME(WRITES), RESIZE,
     "array/disk1", 0, {"storage.resized"}},
    {"saving on a volume", VOLUME("write-through: false") ON_VOLUME(WRITES SAVES), SAVE,
     "array/disk1", SIM_S, {"cluster.applied: group/db", "vm.gone"}},
    {"saving on a LUN", ON_SHARED(WRITES SAVES), SAVE,
     "array/disk1", SIM_S, {"cluster.applied: group/db", "vm.gone"}},
    {"a VM that is turned off leaves a LUN", ON_SHARED(WRITES),
     UNTIL("3s", "{at: 1s, power: {machine: db, do: crash}}, {at: 2s, fail-over: {vm: db, to: node1}}"),
     "array/disk1", 2 * SIM_S, {"group.owned"}},
    {"destination of a move", LOCAL(WRITES, "as: vhd"), MOVE("node1/disk2"),
     "node1/disk2", 0, {"storage.progress", "storage.equal", "storage.totals"}},
    {"source of a move", LOCAL(WRITES, "as: vhd"), MOVE("node1/disk2"),
     "node1/disk1", 0, {"storage.equal", "storage.totals"}},
    {"replica", REPLICATED("", "as: part"), FAIL_OVER, "node2/disk1", 0, OF_REPLICAS},
    {"replica on another disk", REPLICATED("place: node2/disk2", "as: part"), FAIL_OVER,
     "node2/disk2", 0, OF_REPLICAS},
    {"first copy on media", REPLICATED("first-copy: {by: media, takes: 5s}", "as: part"),
     UNTIL("12s", ""), "node2/disk1", 0, {"replica.step: imported"}},
    {"primary", REPLICATED("", "as: part"), FAIL_OVER,
     "node1/disk1", 0, {"replica.step: send", "replica.locked"}},
    {"primary on another disk", REPLICATED("", "place: node1/disk2"), FAIL_OVER,
     "node1/disk2", 0, {"replica.locked"}},
    {"primary apart from its journal", JOURNAL_APART, FAIL_OVER, "node1/disk2", 0, {"replica.locked"}},
    {"a log that is closed", JOURNAL_APART, UNTIL("9s", "{at: 5s, power: {machine: db, do: crash}}, {at: 8s, fault: {machine: node2, crash: true}}"),
     "node1/disk2", 0, {"fault.starts"}},
    {"first copy apart from its journal", ARRAY NODES
     "vms: {db: {node: node1, memory: 256KiB, disks: [150MiB, {size: 150MiB, used: 64KiB}],\n"
     "  replica: {to: node2, every: 30s, journal: {size: 16MiB}}}}\n",
     UNTIL("2s", ""), "node2/disk2", 0, {"replica.step: received"}},
    {"quick migration", VOLUME("write-through: false") ON_VOLUME(WRITES),
     UNTIL("3s", "{at: 1s, quick-migrate: {vm: db, to: node1}}"),
     "array/disk1", 0, {"migration.step: disks", "migration.handover"}},
    {"live migration", VOLUME("write-through: false") ON_VOLUME(WRITES),
     UNTIL("3s", "{at: 1s, live-migrate: {vm: db, to: node1}}"),
     "array/disk1", 0, {"migration.handover: given"}},
    {"backup", VOLUME("write-through: false") ON_VOLUME(WRITES),
     UNTIL("3s", "{at: 1s, backup: {volume: office/One, snapshot-time: 1s}}"),
     "array/disk1", 0, {"volume.snapshot"}},
    {"backup of a VM that cannot be quiesced", VOLUME("write-through: false") ON_VOLUME(WRITES),
     UNTIL("3s", "{at: 900ms, power: {machine: db, do: pause}}, {at: 1s, backup: {volume: office/One, snapshot-time: 1s}}"),
     "array/disk1", 0, {"volume.snapshot"}},

    {"a volume that writes through", VOLUME("") ON_VOLUME(WRITES),
     UNTIL("3s", "{at: 1s, redirect: {volume: office/One, for: 1s}}"), "array/disk1", 0, {NULL}},
    {"the files of an idle VM on a volume", VOLUME("write-through: false") ON_VOLUME(""),
     IMPORT, "array/disk1", 0, {NULL}},
    {"a saved VM on a volume", VOLUME("write-through: false") ON_VOLUME(""),
     UNTIL("2s", "{at: 1s, quick-migrate: {vm: db, to: node1}}"), "array/disk1", 0, {NULL}},
    {"the files of an idle VM on a LUN", LOCAL("", "place: array/one, as: vhd"),
     IMPORT, "array/disk1", 0, {NULL}},
    {"a resize on a LUN", LOCAL("", "place: array/one, as: vhd"), RESIZE, "array/disk1", 0, {NULL}},
    {"a move to a LUN", LOCAL("", "as: vhd"), MOVE("array/one"), "array/disk1", 0, {NULL}},
    {"a replica on a LUN", REPLICATED("place: array/one", "as: part"), UNTIL("2s", ""),
     "array/disk1", 0, {NULL}},
    {"a disk witness", CLUSTER("witness: array/one"),
     UNTIL("12s", "{at: 1s, fault: {machine: node1, crash: true}}"), "array/disk1", 0, {NULL}},
};
/* clang-format on */

struct watch {
    const struct promises *promises;
    struct world *world;
    const struct disk *disk;
    uint64_t writes; /* The number of writes that the disk had received at the last check. */
    uint32_t look;
    uint32_t seen[PROMISES_MAX];
    bool has_failed;
};

static void expect_empty_cache(struct watch *watch, const char *when)
{
    const struct disk_statistics statistics = disk_statistics(watch->disk);
    watch->writes = statistics.writes;
    if (!watch->has_failed && statistics.unflushed_pages > 0) {
        watch->has_failed = true;
        cr_expect_fail("%s: %s has unflushed data at '%s', after %lld us", watch->promises->name,
                       watch->promises->disk, when,
                       (long long)(sim_now(watch->world->sim) / SIM_US));
    }
}

/* Checks that the disk has no unflushed data, and schedules the next check. */
static void look(void *context)
{
    struct watch *watch = context;
    sim_time next = sim_now(watch->world->sim) + LOOK_NS;
    expect_empty_cache(watch, "some time");
    if (next < watch->world->scenario->end.at_ns) {
        sim_event_arm(watch->world->sim, watch->look, next);
    }
}

/* If the case lists this record, counts it and checks that the disk has no unflushed data. */
static void take_record(void *context, const struct record *record)
{
    struct watch *watch = context;
    const struct promises *promises = watch->promises;
    const char *kind = recorder_kind(watch->world->recorder, record->kind)->name;
    char whole[128];
    (void)snprintf(whole, sizeof whole, "%s: %s", kind, record->text);
    for (uint32_t i = 0; promises->records[i] != NULL && record->time >= promises->from; i++) {
        if (strcmp(promises->records[i], kind) == 0 || strcmp(promises->records[i], whole) == 0) {
            watch->seen[i]++;
            expect_empty_cache(watch, whole);
        }
    }
}

/* Runs the case while watching its disk, and checks that every listed record occurred. */
static void check(const struct promises *promises)
{
    struct scenario_run run;
    scenario_run_make(&run, promises->name, promises->world, promises->rest);
    struct world *world = run_world(run.run);
    struct watch watch = {.promises = promises,
                          .world = world,
                          .disk =
                              world->disks[scenario_find(run.scenario, promises->disk).index].disk};
    if (promises->records[0] == NULL) {
        watch.look = sim_event_new(world->sim, world->nodes[0].origin, look, &watch);
        sim_event_arm(world->sim, watch.look, LOOK_NS);
    }
    for (uint32_t kind = 0; kind < recorder_kind_count(world->recorder); kind++) {
        recorder_listen(world->recorder, kind, take_record, &watch);
    }
    scenario_run_go(&run, promises->name);
    scenario_run_verdicts(&run, promises->name, "");
    cr_expect_gt(watch.writes, 0, "%s", promises->name);
    for (uint32_t i = 0; promises->records[i] != NULL; i++) {
        cr_expect_gt(watch.seen[i], 0, "%s: no '%s'", promises->name, promises->records[i]);
    }
    scenario_run_close(&run);
}

Test(promises, leave_nothing_in_a_cache)
{
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        check(&cases[i]);
    }
}
