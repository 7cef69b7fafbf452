/* language/schema/schema_vms.c - rows of the schema: VMs. */
#include "cluster/disks/disk_orders.h"
#include "cluster/vms/vms.h"
#include "language/hosts/cpu_table.h"
#include "language/hosts/scenario_groups.h"
#include "language/schema_maps.h"
#include "language/vms/scenario_phases.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

/* ---- VMs ----------------------------------------------------------------------------------------------------------- */

static const struct schema_key announce_keys[] = {
    {.name = "count",
     AT(scenario_announce, count),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .max = 100,
     .default_text = "5",
     .safe = "1",
     .meaning = "Gratuitous ARPs; 0 leaves the switches to learn by themselves."},
    {.name = "spacing",
     AT(scenario_announce, spacing_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = HOURS,
     .default_text = "50ms",
     .safe = "1s, spacing-max: 2s",
     .meaning = "Interval between the first two."},
    {.name = "step",
     AT(scenario_announce, step_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = HOURS,
     .default_text = "100ms",
     .safe = "0s",
     .meaning = "Increase of each further interval."},
    {.name = "spacing-max",
     AT(scenario_announce, spacing_max_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = HOURS,
     .default_text = "550ms",
     .safe = "100ms",
     .meaning = "Longest interval."},
};

static const struct schema_map announce_map = {
    .name = "vms.NAME.announce",
    .bytes = sizeof(struct scenario_announce),
    KEYS(announce_keys),
    .meaning = "After a migration the VM sends gratuitous ARPs, so that switches learn its new "
               "port. The defaults are QEMU's.",
    .example = "networks:\n"
               "  lan: {rate: 1Gbit/s}\n"
               "nodes:\n"
               "  node1: {memory: 8GiB, nics: [lan]}\n"
               "vms:\n"
               "  web: {node: node1, memory: 1GiB, nics: [lan], announce: {count: 3, spacing: 1s, "
               "step: 0s, spacing-max: 1s}}\n",
};

static const struct schema_choice identity_choices[] = {
    {"keep", false, "it is the exported VM, with its ID"},
    {"new", true, "it is a clone, with a new ID and new VHD identifiers"},
    {0}};

static const struct schema_key from_keys[] = {
    {.name = "folder",
     AT(scenario_vm_from, folder),
     .type = SCHEMA_PATH,
     .required = true,
     .meaning = "A folder that `orrery run --export` has written. It is only read."},
    {.name = "identity",
     AT(scenario_vm_from, is_clone),
     .type = SCHEMA_CHOICE,
     .choices = identity_choices,
     .default_text = "keep",
     .meaning = "Only one VM of a scenario may keep an identity."},
};

static const struct schema_map from_map = {
    .name = "vms.NAME.from",
    .bytes = sizeof(struct scenario_vm_from),
    KEYS(from_keys),
    .shorthand = "folder",
    .source_marks = true,
    .meaning =
        "The VM has the disks and snapshots of an exported VM, and the keys that the scenario "
        "leaves out. Its files are in place from the start, unless an `import` copies them.\n\n"
        "The list `disks` is matched with the exported disks by position. The snapshots of a "
        "clone have no saved memory.",
};

static const struct schema_choice online_resize_choices[] = {
    {"none", RESIZE_ONLINE_NONE, "the VM has to be off"},
    {"vhdx", RESIZE_ONLINE_VHDX, "SCSI disks, unless they are VHD files"},
    {"scsi", RESIZE_ONLINE_SCSI, "all SCSI disks"},
    {0}};

static const struct schema_choice snapshot_types[] = {
    {"standard", SCENARIO_STANDARD, "it has the memory, and the VM goes on from there"},
    {"production", SCENARIO_PRODUCTION,
     "the guest flushes its disks, and boots from them; without `backup-service` it is standard"},
    {0}};

static const struct schema_key snapshots_keys[] = {
    {.name = "type",
     AT(scenario_snapshots, type),
     .type = SCHEMA_CHOICE,
     .choices = snapshot_types,
     .default_text = "standard",
     .safe = SCHEMA_ANY,
     .meaning = "What a `snapshot` takes that says nothing of `memory`."},
    {.name = "live-merge",
     AT(scenario_snapshots, live_merge),
     .type = SCHEMA_FLAG,
     .default_text = "true",
     .safe = SCHEMA_ANY,
     .meaning = "Deleted snapshots are merged while the VM runs. Otherwise their files grow until "
                "it is off."},
    {.name = "live-export",
     AT(scenario_snapshots, live_export),
     .type = SCHEMA_FLAG,
     .default_text = "true",
     .safe = SCHEMA_ANY,
     .meaning = "The VM can be exported while it runs."},
    {.name = "existing",
     LIST_AT(scenario_snapshots, existing, existing_count),
     .type = SCHEMA_MAP_LIST,
     .map = &schema_old_snapshot,
     .undrawn = UNDRAWN_STATE,
     .meaning = "The checkpoints that the real VM has."},
};

static const struct schema_map snapshots_map = {
    .name = "vms.NAME.snapshots",
    .bytes = sizeof(struct scenario_snapshots),
    KEYS(snapshots_keys),
    .shorthand = "type",
    .meaning = "How the VM's snapshots, or checkpoints, are taken and merged. A type may stand in "
               "place of the map.",
};

static const struct schema_choice state_file_choices[] = {
    {"none", SCENARIO_STATE_NONE, "the file is made when the VM is first saved"},
    {"if-saved", SCENARIO_STATE_IF_SAVED, "it does if its `stop-action` is `save`"},
    {"always", SCENARIO_STATE_ALWAYS, "it does whatever its `stop-action`"},
    {0}};

static const struct schema_choice stop_action_choices[] = {
    {"turn-off", VMS_STOP_TURN_OFF, "it loses power with its node"},
    {"shut-down", VMS_STOP_SHUT_DOWN, "its guest is shut down first"},
    {"save", VMS_STOP_SAVE,
     "it is saved to its LUN or a disk of the node, and goes on from there; without room it is "
     "shut down"},
    {0}};

static const struct schema_choice migration_choices[] = {
    {"live", SCENARIO_MIGRATES_LIVE, "by live or quick migration"},
    {"quick", SCENARIO_MIGRATES_QUICK,
     "only by quick migration, which drains, patches and failback then use"},
    {"none", SCENARIO_MIGRATES_NEVER,
     "not at all, as with a GPU that is passed through; it can still fail over"},
    {"restart", SCENARIO_MIGRATES_BY_RESTART,
     "as a container of Proxmox VE: each migration stops it, and boots it on the target"},
    {0}};

static const struct schema_choice when_full_choices[] = {
    {"fail", SCENARIO_FULL_FAILS, "the guest gets an error"},
    {"pause", SCENARIO_FULL_PAUSES,
     "the VM is paused, and can be resumed once the write has found room"},
    {0}};

static const struct schema_key vm_keys[] = {
    {.name = "node",
     AT(scenario_vm, node),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_NODE),
     .group = 1,
     .derived = "needed outside of a cluster; in one, the node with the most free memory",
     .meaning = "The node it starts on. A range is assigned round-robin: `web1..web8: {node: "
                "node1..node4}`."},
    {.name = "cluster",
     AT(scenario_vm, cluster),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_CLUSTER),
     .group = 1,
     .derived = "none: it stops with its node",
     .meaning = "The failover cluster that keeps it running."},
    {.name = "running",
     AT(scenario_vm, running),
     .type = SCHEMA_FLAG,
     .default_text = "true",
     .safe = SCHEMA_WRITTEN,
     .meaning =
         "Whether it runs at the start. If not, it takes no memory until `power` turns it on."},
    {.name = "state",
     AT(scenario_vm, state),
     .type = SCHEMA_CHOICE,
     .choices = schema_healths,
     .default_text = "ok",
     .undrawn = UNDRAWN_STATE,
     .meaning = "The state of its role. A VM that has failed is off at the start, whatever "
                "`running` says."},
    {.name = "lock",
     AT(scenario_vm, lock),
     .type = SCHEMA_TEXT,
     .derived = "`none`",
     .undrawn = UNDRAWN_STATE,
     .meaning = "The lock that a task of Proxmox VE has left on it, such as `backup`. A locked "
                "guest cannot migrate, whatever `migration` says."},
    {.name = "starts-with-node",
     AT(scenario_vm, starts_with_node),
     .type = SCHEMA_FLAG,
     .default_text = "false",
     .safe = "true",
     .safe_beside = "!cluster",
     .drawn_often = true,
     .meaning = "Outside a cluster: whether it boots when its node gets power again, if it was "
                "running there."},
    {.name = "always-starts",
     AT(scenario_vm, always_starts),
     .type = SCHEMA_FLAG,
     .default_text = "false",
     .safe = SCHEMA_WRITTEN,
     .meaning = "With `starts-with-node`: it boots with its node even if it was switched off, as "
                "with `onboot` of Proxmox VE."},
    {.name = "stop-action",
     AT(scenario_vm, stop_action),
     .type = SCHEMA_CHOICE,
     .choices = stop_action_choices,
     .default_text = "turn-off",
     .safe = SCHEMA_ANY,
     .drawn_often = true,
     .meaning =
         "What becomes of it when its node shuts down outside a cluster. In a cluster too, it "
         "can decide whether the VM has a `state-file`."},
    {.name = "state-file",
     AT(scenario_vm, state_file),
     .type = SCHEMA_CHOICE,
     .choices = state_file_choices,
     .default_text = "none",
     .safe = SCHEMA_ANY,
     .safe_beside = "cluster",
     .meaning = "Whether it holds a file as large as its `memory` on its shared volume while it is "
                "on. Without room for that file it does not start."},
    {.name = "starts-without-disk",
     AT(scenario_vm, starts_without_disk),
     .type = SCHEMA_FLAG,
     .default_text = "true",
     .safe = SCHEMA_ANY,
     .safe_beside = "cluster",
     .meaning =
         "Whether it starts after a file of an attached disk was deleted, renamed or replaced. "
         "If so, its guest gets I/O errors. If not, the cluster leaves it failed."},
    {.name = "cds",
     AT(scenario_vm, cds),
     .type = SCHEMA_PART_LIST,
     .parts =
         PART(SCENARIO_SHARE) | PART(SCENARIO_VOLUME) | PART(SCENARIO_CLIENT) | PART(SCENARIO_NODE),
     .derived = "none",
     .safe = SCHEMA_WRITTEN,
     .meaning = "The shares or shared volumes that hold the images in its CD drives. A client "
                "stands for a server without disks of VMs. The VM starts on a node, or migrates "
                "there, only if they answer that node. A node stands for an image on its own "
                "drive, which no other node has."},
    {.name = "devices-on",
     AT(scenario_vm, devices_on),
     .type = SCHEMA_PART_LIST,
     .parts = PART(SCENARIO_NODE),
     .derived = "it needs no device; for an HA resource with `migration: none`, its `node`",
     .safe = SCHEMA_WRITTEN,
     .meaning = "The nodes that have the devices and local files that it needs, such as a PCI card "
                "or a local CD image. On other nodes its start fails."},
    {.name = "snapshots",
     AT(scenario_vm, snapshots),
     .type = SCHEMA_MAP,
     .map = &snapshots_map,
     .safe = SCHEMA_ANY,
     .safe_beside = "disks",
     .meaning = "The type of its snapshots, and when they are merged."},
    {.name = "from",
     AT(scenario_vm, from),
     .type = SCHEMA_MAP,
     .map = &from_map,
     .undrawn = "It needs a folder that the user has exported.",
     .meaning = "The exported VM that it is made from."},
    {.name = "failover",
     AT(scenario_vm, failover),
     .type = SCHEMA_MAP,
     .map = &schema_failover,
     .safe = SCHEMA_ANY,
     .safe_beside = "cluster",
     .meaning = "Its priority, owners and restart policy in the cluster."},
    {.name = "ha",
     AT(scenario_vm, ha),
     .type = SCHEMA_MAP,
     .map = &schema_ha_resource,
     .meaning = "Its state and resource ID in a Proxmox VE cluster."},
    {.name = "memory",
     AT(scenario_vm, startup_bytes),
     .rounding = SCHEMA_ROUND_FRACTIONS,
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .min = 64 * KIB,
     .max = 16 * TIB,
     .required = true,
     .meaning =
         "RAM of the guest, in whole pages of 4 KiB. With `dynamic-memory`, its startup memory."},
    {.name = "used-memory",
     AT(scenario_vm, used_bytes),
     .rounding = SCHEMA_ROUND_FRACTIONS,
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .max = 16 * TIB,
     .derived = "all its `memory`",
     .safe = SCHEMA_WRITTEN,
     .meaning = "How much of its `memory` it really takes from a node with `overcommit`."},
    {.name = "dynamic-memory",
     AT(scenario_vm, dynamic),
     .type = SCHEMA_MAP,
     .map = &schema_dynamic_memory,
     .safe = "{minimum: 64KiB}",
     .meaning = "Lets its memory follow the guest's demand."},
    {.name = "dirty-page-size",
     AT(scenario_vm, dirty_page_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .min = 4 * KIB,
     .max = GIB,
     .default_text = "4KiB",
     .safe = "64KiB",
     .meaning = "The unit of dirty tracking: one write makes a migration resend this much. Use "
                "2MiB or 16MiB for huge pages that the host does not split."},
    {.name = "vcpus",
     AT(scenario_vm, vcpus),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = 64,
     .default_text = "1",
     .safe = "2",
     .meaning = "Number of virtual processors. Each uses the guest's `load` of a core. "
                "A PC has up to 32, and needs a `board` with ACPI for more than one."},
    {.name = "nics",
     AT(scenario_vm, nics),
     .type = SCHEMA_INDEX_LIST,
     .parts = PART(SCENARIO_NETWORK),
     .meaning =
         "The networks it has a NIC on; its node, and each node it moves to, needs one there too."},
    {.name = "guest",
     AT(scenario_vm, guest),
     .type = SCHEMA_MAP,
     .map = &schema_guest,
     .meaning = "Its workload. The default is an idle guest."},
    {.name = "qos",
     AT(scenario_vm, qos),
     .type = SCHEMA_MAP,
     .map = &schema_share,
     .undrawn = UNDRAWN_WIRE,
     .meaning = "Its share of its node's NIC, on each of its networks."},
    {.name = "announce",
     AT(scenario_vm, announce),
     .type = SCHEMA_MAP,
     .map = &announce_map,
     .safe = SCHEMA_ANY,
     .meaning = "Gratuitous ARPs after a migration."},
    {.name = "disks",
     LIST_AT(scenario_vm, disks, disk_count),
     .type = SCHEMA_MAP_LIST,
     .map = &schema_vm_disk,
     .meaning = "Its disks, counted from 1."},
    {.name = "scsi-controllers",
     AT(scenario_vm, scsi_controllers),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .max = 4,
     .derived = "as many as its SCSI disks need",
     .safe = "2|4",
     .meaning = "Each takes 64 disks."},
    {.name = "when-full",
     AT(scenario_vm, when_full),
     .type = SCHEMA_CHOICE,
     .choices = when_full_choices,
     .default_text = "fail",
     .safe = SCHEMA_ANY,
     .safe_beside = "disks",
     .meaning = "What follows when a write finds no room on a local disk or a LUN."},
    {.name = "migration",
     AT(scenario_vm, migration),
     .type = SCHEMA_CHOICE,
     .choices = migration_choices,
     .default_text = "live",
     .safe = "quick|none",
     .undrawn = "`restart` needs Proxmox VE, whose world has containers.",
     .meaning = "How the VM can move to another node while it is on."},
    {.name = "backup-service",
     AT(scenario_vm, has_backup_service),
     .type = SCHEMA_FLAG,
     .default_text = "true",
     .safe = SCHEMA_ANY,
     .safe_beside = "cluster",
     .meaning = "Whether a `backup` may quiesce it. A PC also needs that service of the VMBus."},
    {.name = "online-resize",
     AT(scenario_vm, online_resize),
     .type = SCHEMA_CHOICE,
     .choices = online_resize_choices,
     .default_text = "scsi",
     .safe = SCHEMA_ANY,
     .safe_beside = "disks",
     .meaning = "Which disks `resize-disk` can enlarge while the VM is on."},
    {.name = "replica",
     AT(scenario_vm, replica),
     .type = SCHEMA_MAP,
     .map = &schema_replica,
     .meaning = "A copy of its disks at another site."},
    LABEL(scenario_vm),
    KNOWN_AS(scenario_vm),
};

static const struct schema_group vm_groups[] = {{.what = "where the VM runs", .required = true}};

const struct schema_map schema_vm = {
    .name = "vms.NAME",
    .bytes = sizeof(struct scenario_vm),
    .name_offset = offsetof(struct scenario_vm, name),
    KEYS(vm_keys),
    GROUPS(vm_groups),
    .meaning = "A virtual machine, and the node or cluster that it belongs to.\n\n"
               "A VM with `migration: quick` or `none` still fails over, and load balancing "
               "never moves it. To keep it on the hosts that have its device, list them "
               "under `possible-owners`.\n\n"
               "Before a start, a host only checks that the server or array of the VM's "
               "storage answers. If the disks behind it are dead, the VM starts, and its "
               "boot hangs. A standalone host gives up after a minute, which is Orrery's "
               "choice, and the VM stays off until a `power` order.",
    .example = "networks:\n"
               "  lan: {rate: 1Gbit/s}\n"
               "nodes:\n"
               "  node1..node4: {memory: 8GiB, nics: [lan]}\n"
               "vms:\n"
               "  web1..web8: {node: node1..node4, memory: 1GiB, nics: [lan]}\n",
};
