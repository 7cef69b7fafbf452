/* language/schema/schema_clusters.c - rows of the schema: failover clusters and their shared volumes. */
#include "cluster/members/members_settings.h"
#include "cluster/pool/pool.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/versions.h"
#include "language/schema_maps.h"
#include "language/storage/backup_jobs.h"
#include "language/timeline/procedure.h"

static const struct schema_choice after_full_choices[] = {
    {"resume", SCENARIO_RESUMES, "it resumes by itself"},
    {"stay-paused", SCENARIO_STAYS_PAUSED, "it waits for `power: {do: resume}`"},
    {0}};

static const struct schema_choice after_limit_choices[] = {
    {"restart", SCENARIO_STARTS_AGAIN, "it starts again when a node has the volume"},
    {"stay-off", SCENARIO_STAYS_OFF, "it waits for `power: {do: power-on}`"},
    {0}};

static const struct schema_choice maintenance_choices[] = {
    {"pause", SCENARIO_MAINTENANCE_PAUSES, "a VM that uses it is paused until the mode ends"},
    {"shut-down", SCENARIO_MAINTENANCE_STOPS,
     "they are shut down first, and wait for `power: {do: power-on}`"},
    {0}};

const struct schema_choice schema_procedures[] = {
    {"orrery", PROCEDURE_ORRERY,
     "a drain moves all VMs, and waits for the backup of a volume, though not for one of single "
     "VMs; a patch goes by name, and stops at a failed node"},
    {"windows", PROCEDURE_WINDOWS,
     "a drain moves only the cluster's roles and waits for no backup; a patch follows "
     "Cluster-Aware Updating"},
    {0}};

static const struct schema_key volume_keys[] = {
    {.name = "lun",
     AT(scenario_volume, lun),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_LUN),
     .group = 1,
     .meaning = "The LUN that holds its file system."},
    {.name = "mirror",
     AT(scenario_volume, copies),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 2,
     .max = POOL_COPIES_MAX,
     .group = 1,
     .safe = SCHEMA_WRITTEN,
     .meaning = "In place of a LUN: so many copies on different nodes of the cluster's `pool`."},
    {.name = "min-size",
     AT(scenario_volume, min_size),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = POOL_COPIES_MAX,
     .derived = "2",
     .safe = SCHEMA_WRITTEN,
     .meaning = "For a `mirror` on Ceph: its disks hang while some data has fewer copies."},
    {.name = "disks",
     AT(scenario_volume, disks),
     .type = SCHEMA_PART_LIST,
     .parts = PART(SCENARIO_DISK),
     .derived = "all drives of the pool",
     .safe = SCHEMA_WRITTEN,
     .meaning = "For a `mirror` on Ceph: the OSDs that may hold it, such as those of the device "
                "class that its CRUSH rule takes."},
    {.name = "size",
     AT(scenario_volume, size_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .min = 8 * MIB,
     .max = 64 * TIB,
     .derived = "that of the `image`, or of the LUN; a mirror needs one",
     .safe = SCHEMA_WRITTEN,
     .meaning = "The size of its file system at the start. `extend-volume` grows it."},
    {.name = "image",
     AT(scenario_volume, image),
     .type = SCHEMA_PATH,
     .derived = "a new file system",
     .undrawn = "It needs a file that the user has made.",
     .meaning = "A raw ext4 image that the volume begins with; the file does not change. The VHDs "
                "of VMs that it lacks are added."},
    {.name = "blank",
     AT(scenario_volume, blank),
     .type = SCHEMA_FLAG,
     .default_text = "false",
     .safe = SCHEMA_ANY,
     .meaning = "Whether the LUN begins empty: the first coordinator then formats it during the "
                "run, and each VHD is created when it is first used."},
    {.name = "coordinator",
     AT(scenario_volume, coordinator),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_NODE),
     .derived = "the node with the fewest volumes",
     .safe = SCHEMA_ANY,
     .meaning = "The node that coordinates it at first."},
    {.name = "needs-coordinator",
     AT(scenario_volume, needs_coordinator),
     .type = SCHEMA_FLAG,
     .default_text = "false",
     .safe = SCHEMA_ANY,
     .meaning = "Whether direct I/O, too, waits while the volume has no coordinator. "
                "Redirected I/O and changes of files always wait."},
    {.name = "unmount-time",
     AT(scenario_volume, unmount_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = QUANTITY_HOUR_NS,
     .derived = "that of its LUN if the scenario gives one, else 0s",
     .safe = "100ms|1s",
     .meaning = "Time for a coordinator to give it up in order, in addition to flushing."},
    {.name = "mount-time",
     AT(scenario_volume, mount_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = QUANTITY_HOUR_NS,
     .derived = "that of its LUN if the scenario gives one, else 0s",
     .safe = "300ms|2s",
     .meaning = "Time for each coordinator after the first to bring it online, in addition to "
                "reading its metadata."},
    {.name = "write-through",
     AT(scenario_volume, writes_through),
     .type = SCHEMA_FLAG,
     .default_text = "true",
     .safe = SCHEMA_ANY,
     .drawn_often = true,
     .meaning = "Whether writes bypass a volatile cache of the array. Without it, nodes keep "
                "writes until they are flushed, and repeat them after an outage of the array."},
    {.name = "pause-after",
     AT(scenario_volume, pause_after_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_S,
     .max = YEAR,
     .default_text = "20s",
     .safe = "3s",
     .meaning = "How long a request waits for the volume before its VM is paused and the node "
                "reports the volume as offline. Ceph has no such limit by default. On another "
                "volume of Proxmox VE the VM runs on, and the request fails after the node's "
                "`disk-timeout`."},
    {.name = "pause-limit",
     AT(scenario_volume, pause_limit_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = YEAR,
     .derived = "none",
     .safe = "3s",
     .meaning = "How long after `pause-after` the VMs of an offline volume are turned off. "
                "With a limit, idle VMs are paused, too."},
    {.name = "after-limit",
     AT(scenario_volume, after_limit),
     .type = SCHEMA_CHOICE,
     .choices = after_limit_choices,
     .default_text = "restart",
     .safe = SCHEMA_ANY,
     .safe_beside = "pause-limit",
     .meaning = "What a VM does that was turned off by `pause-limit`."},
    {.name = "retry-after",
     AT(scenario_volume, retry_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = YEAR,
     .default_text = "0s",
     .undrawn = "It follows from `version`, and acts only after an outage of a minute.",
     .meaning = "A volume has failed when it is offline and no node has a path to its LUN. The "
                "cluster then tries it only at this interval, or at a `move-volume`. With `0s` it "
                "returns with the first path."},
    {.name = "pause-below",
     AT(scenario_volume, pause_below_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .max = 64 * TIB,
     .default_text = "0B",
     .safe = "1MiB",
     .meaning = "With less free space, all VMs with a dynamic or differencing disk on it are "
                "paused. A VM whose write finds no room is paused in any case."},
    {.name = "after-full",
     AT(scenario_volume, after_full),
     .type = SCHEMA_CHOICE,
     .choices = after_full_choices,
     .default_text = "resume",
     .safe = SCHEMA_ANY,
     .drawn_often = true,
     .meaning = "What a VM that was paused for want of room does when there is room again."},
    {.name = "maintenance",
     AT(scenario_volume, maintenance),
     .type = SCHEMA_CHOICE,
     .choices = maintenance_choices,
     .default_text = "pause",
     .safe = SCHEMA_ANY,
     .meaning = "What its maintenance mode does to the VMs that have a disk on it."},
    {.name = "direct-io",
     AT(scenario_volume, has_direct_io),
     .type = SCHEMA_FLAG,
     .default_text = "true",
     .undrawn = "The action `redirect` draws the same paths.",
     .meaning = "Whether nodes other than the coordinator may reach its LUN themselves. With ReFS "
                "they may not, and their I/O is always redirected."},
    {.name = "redirected-by",
     AT(scenario_volume, redirected_by),
     .type = SCHEMA_CHOICE,
     .choices = schema_redirections,
     .default_text = "unknown",
     .undrawn = UNDRAWN_NAME,
     .meaning = "The reason for `direct-io: false`, which decides the remedy that reports give."},
    {.name = "free",
     AT(scenario_volume, free),
     .type = SCHEMA_MAP,
     .map = &schema_space,
     .derived = "what the files of VMs leave",
     .undrawn = UNDRAWN_STATE,
     .meaning = "Its free space at the start."},
    {.name = "backup-redirects",
     AT(scenario_volume, backup_redirects),
     .type = SCHEMA_FLAG,
     .default_text = "true",
     .safe = SCHEMA_ANY,
     .drawn_often = true,
     .meaning = "Whether a `backup` redirects all I/O. If not, I/O stays direct, and each write "
                "first has the coordinator save what it overwrites."},
    {.name = "backup-saves",
     AT(scenario_volume, backup_saves),
     .type = SCHEMA_FLAG,
     .default_text = "false",
     .safe = SCHEMA_ANY,
     .meaning = "Whether a `backup` saves and restores a VM that has no `backup-service`. If not, "
                "the VM runs on."},
    LABEL(scenario_volume),
    KNOWN_AS(scenario_volume),
};

static const struct schema_group volume_groups[] = {
    {.what = "a LUN or a mirror", .required = true, .exclusive = true}};
static const struct schema_map volume_map = {
    .name = "clusters.NAME.volumes.NAME",
    .bytes = sizeof(struct scenario_volume),
    .name_offset = offsetof(struct scenario_volume, given),
    KEYS(volume_keys),
    GROUPS(volume_groups),
    .shorthand = "lun",
    .meaning = "A Cluster Shared Volume: a LUN or a mirror that all nodes use at the same time. It "
               "is called "
               "CLUSTER/NAME, and a VM's disk with that `place` is a VHD file on it. The name of a "
               "LUN may stand in place of the map.\n\n"
               "A shutdown, a reboot or `evict` makes a running backup of the node's volumes "
               "fail, so drain the node first. By default the array stores each write "
               "durably before it answers (`write-through`). That is slow if the array's "
               "cache is not protected against power loss.\n\n"
               "An `image` needs the ext4 features `has_journal`, `extent`, `filetype`, "
               "`sparse_super`, `large_file`, `huge_file` and `metadata_csum`. It may have "
               "`64bit`, `flex_bg`, `meta_bg`, `resize_inode`, `sparse_super2`, `dir_index`, "
               "`dir_nlink`, `ext_attr`, `extra_isize`, `metadata_csum_seed` and "
               "`orphan_file`; others are refused by name. It may have blocks of 1, 2 or 4 "
               "KiB, and need not have been unmounted cleanly. A file may have 16 TiB, or 4 "
               "TiB with blocks of 1 KiB. A new volume has blocks of 4 KiB, and room for one "
               "file for each 8 MiB, but for at least 4,000 from 128 MiB on. Shrinking, "
               "following symbolic links, indirect blocks and permissions are not supported.",
};

static const struct schema_choice domain_choices[] = {
    {"node", SCENARIO_DOMAIN_NODE, "the nodes"},
    {"rack", SCENARIO_DOMAIN_RACK, "the racks that the nodes name with `rack`"},
    {"site", SCENARIO_DOMAIN_SITE, "the `sites`"},
    {0}};

static const struct schema_choice noout_choices[] = {
    {"patch", SCENARIO_NOOUT_PATCH, "while a `patch` is under way"},
    {"never", SCENARIO_NOOUT_NEVER, "not even then"},
    {"always", SCENARIO_NOOUT_ALWAYS, "for the whole run"},
    {0}};

static const struct schema_key ceph_keys[] = {
    {.name = "network",
     AT(scenario_ceph, network),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_NETWORK),
     .required = true,
     .meaning = "The network of its requests and heartbeats. All nodes of the cluster are on it."},
    {.name = "monitors",
     AT(scenario_ceph, monitors),
     .type = SCHEMA_PART_LIST,
     .parts = PART(SCENARIO_NODE),
     .derived = "the cluster's first three nodes",
     .safe = SCHEMA_WRITTEN,
     .meaning = "The nodes with a monitor. All disks hang unless most of them are in reach."},
    {.name = "heartbeat-grace",
     AT(scenario_ceph, grace_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = 5 * SIM_S,
     .max = QUANTITY_HOUR_NS,
     .default_text = "20s",
     .safe = SCHEMA_WRITTEN,
     .meaning = "How long all disks wait for a silent host, until its OSDs are marked down "
                "(`osd_heartbeat_grace`)."},
    {.name = "down-reporters",
     AT(scenario_ceph, reporters),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = MEMBERS_MAX,
     .default_text = "2",
     .safe = SCHEMA_WRITTEN,
     .meaning = "How many other hosts with OSDs have to report a silent host "
                "(`mon_osd_min_down_reporters`). With fewer, it is marked down only after 15 min."},
    {.name = "noout",
     AT(scenario_ceph, noout),
     .type = SCHEMA_CHOICE,
     .choices = noout_choices,
     .default_text = "patch",
     .safe = SCHEMA_WRITTEN,
     .meaning = "When the flag is set that keeps OSDs from being marked out."},
};
static const struct schema_map ceph_map = {
    .name = "clusters.NAME.pool.ceph",
    .bytes = sizeof(struct scenario_ceph),
    KEYS(ceph_keys),
    .shorthand = "network",
    .source_marks = true,
    .meaning = "The settings of a pool whose drives are the OSDs of Ceph. The name of a network "
               "may stand in place of the map.\n\n"
               "The model differs from Ceph in these ways. A disk lies in slabs of 256 MiB "
               "instead of objects of 4 MiB, so one slow OSD holds up fewer disks. A volume "
               "has one group of slabs for each host, and a single other host becomes the "
               "primary of a failed host's whole group. With too few copies or monitors all "
               "disks hang, whereas Ceph blocks single placement groups, and its clients go "
               "on without monitors until they need a failed OSD. A disk needs corosync's "
               "quorum to grow, and for the first request after a start or a move. Peering "
               "and elections take no time. Ceph counts the 15 min of `down-reporters` from "
               "an OSD's last report, and so marks the host down some minutes sooner.\n\n"
               "A recovery copies the disks' `used` data and what the guests have written. "
               "Data for which guests are waiting gets no priority. A volume occupies its "
               "whole size on the OSDs, even while it is empty. Ceph's separate cluster "
               "network, a full-mesh network without a switch, and scrubbing are not "
               "simulated.",
};

static const struct schema_key pool_keys[] = {
    {.name = "disks",
     AT(scenario_pool, disks),
     .type = SCHEMA_PART_LIST,
     .parts = PART(SCENARIO_DISK),
     .required = true,
     .meaning = "Its drives, at most 512: disks of the cluster's nodes, such as `hv*/disk*`. They "
                "hold nothing else."},
    {.name = "ceph",
     AT(scenario_pool, ceph),
     .type = SCHEMA_MAP,
     .map = &ceph_map,
     .meaning = "Makes it stall and recover [as Ceph "
                "does](../../guides/cluster/pools.md#ceph-under-proxmox-ve)."},
    {.name = "added-later",
     AT(scenario_pool, added_later),
     .type = SCHEMA_PART_LIST,
     .parts = PART(SCENARIO_DISK),
     .meaning = "Those of its drives that it does not have until `add-to-pool` adds them."},
    {.name = "fault-domain",
     AT(scenario_pool, fault_domain),
     .type = SCHEMA_CHOICE,
     .choices = domain_choices,
     .default_text = "node",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Over what the copies of a slab are spread evenly. No node ever has two."},
    {.name = "retire-after",
     AT(scenario_pool, retire_after_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_S,
     .max = 8760 * QUANTITY_HOUR_NS,
     .derived = "never",
     .safe = "2s|20s",
     .meaning = "When a drive has been dead for so long, or its node evicted, its copies are "
                "rebuilt in the free space of the others. With `ceph` it is the time from down to "
                "out, also for the OSDs of a host that is down, and 10min by default."},
    {.name = "repair-depth",
     AT(scenario_pool, repair_depth),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = POOL_REPAIR_DEPTH_MAX,
     .default_text = "4",
     .safe = "1|16",
     .meaning = "How many requests the repair of a volume has under way."},
    {.name = "repair-rate",
     AT(scenario_pool, repair_bps),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_RATE,
     .min = 8000,
     .max = INT64_C(1000000000000),
     .derived = "no limit",
     .safe = "8Mbit/s",
     .safe_beside = "!region",
     .meaning = "The most that the repair of one volume copies."},
    {.name = "region",
     AT(scenario_pool, region_bytes),
     .rounding = SCHEMA_ROUND_ALL,
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .min = 4 * KIB,
     .max = 4 * GIB,
     .default_text = "1MiB",
     .safe = "64KiB|5MiB",
     .safe_beside = "!repair-rate",
     .drawn_often = true,
     .meaning = "What a repair copies for one missed write, at most a `slab`. It decides how long "
                "repairs take. Above 4 MiB it is rounded down to whole MiB, and is copied even "
                "where it holds no data."},
    {.name = "slab",
     AT(scenario_pool, slab_bytes),
     .rounding = SCHEMA_ROUND_ALL,
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .min = 4 * KIB,
     .max = 4 * GIB,
     .default_text = "256MiB",
     .safe = SCHEMA_WRITTEN,
     .meaning =
         "The pieces in which volumes are spread over the drives, rounded down to whole regions."},
};
static const struct schema_map pool_map = {
    .name = "clusters.NAME.pool",
    .bytes = sizeof(struct scenario_pool),
    KEYS(pool_keys),
    .shorthand = "disks",
    .source_marks = true,
    .meaning = "The nodes' own drives as storage for volumes with `mirror`, as in Storage Spaces "
               "Direct. A name of disks may stand in place of the map.\n\n"
               "Most repair jobs that Microsoft has published fit a `region` of 256 MiB. "
               "Windows Server 2022 tracks changes in smaller units of an unpublished size, "
               "so 1 MiB is Orrery's own choice, and a real repair may copy more. To make a "
               "guest touch fewer regions, confine its `io` with `span`.\n\n"
               "Orrery refuses a scenario that combines a pool with the action "
               "`force-quorum`, a backup with a hardware snapshot, or the option `--real`.",
};

static const struct schema_choice role_choices[] = {
    {"auto", SCENARIO_ROLE_AUTO,
     "`cluster-and-client` if a client or a VM is on it; else `none` if an array is on it, it is "
     "none of the `migration-networks`, and the "
     "nodes share another network; else `cluster`"},
    {"none", SCENARIO_ROLE_NONE,
     "the cluster does not use it; only Proxmox VE migrates over it, if `migration-networks` names "
     "it"},
    {"cluster", SCENARIO_ROLE_CLUSTER, "for heartbeats and other traffic between nodes"},
    {"cluster-and-client", SCENARIO_ROLE_CLUSTER_AND_CLIENT, "for the same, and for clients"},
    {0}};

static const struct schema_key network_keys[] = {
    {.name = "role",
     AT(scenario_cluster_network, role),
     .type = SCHEMA_CHOICE,
     .choices = role_choices,
     .default_text = "auto",
     .safe = SCHEMA_WRITTEN,
     .meaning = "What the cluster uses it for."},
    {.name = "metric",
     AT(scenario_cluster_network, metric),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = 1000000,
     .derived = "the fastest network first, in steps of 100: from 1000 for the role `cluster` "
                "unless a network with clients is faster, else from 10000",
     .safe = "1|50000",
     .meaning = "Traffic between nodes takes the working network with the lowest metric."},
};

static const struct schema_map network_map = {
    .name = "clusters.NAME.networks.NAME",
    .bytes = sizeof(struct scenario_cluster_network),
    .name_offset = offsetof(struct scenario_cluster_network, given),
    KEYS(network_keys),
    .shorthand = "role",
    .meaning = "How the cluster uses one network. A role may stand in place of the map.",
};

static const struct schema_choice isolated_choices[] = {
    {"run", SCENARIO_ISOLATED_RUN, "they run on"},
    {"pause", SCENARIO_ISOLATED_PAUSE,
     "the node loses its volumes, and they are paused until it is back"},
    {0}};

static const struct schema_choice without_quorum_choices[] = {
    {"pause", WITHOUT_QUORUM_PAUSE, "they are paused, and keep their memory unless they fail over"},
    {"turn-off", WITHOUT_QUORUM_TURN_OFF, "they are turned off, and boot when there is a quorum"},
    {"reset", WITHOUT_QUORUM_RESET, "a watchdog resets the node if it has VMs, also if it hangs"},
    {0}};

static const struct schema_choice quorum_choices[] = {
    {"auto", SCENARIO_QUORUM_AUTO, "`static`, unless the `version` has another"},
    {"static", SCENARIO_QUORUM_STATIC, "a majority of all nodes and the witness"},
    {"dynamic", SCENARIO_QUORUM_DYNAMIC,
     "a majority of the present votes: a node or witness that is down loses its vote, and the "
     "number of votes is kept odd"},
    {"dynamic-nodes", SCENARIO_QUORUM_DYNAMIC_NODES,
     "a node that is down loses its vote, but the witness never does, and the number of votes may "
     "be even"},
    {"disk-only", SCENARIO_QUORUM_DISK_ONLY, "the disk witness alone"},
    {0}};

static const struct schema_key heartbeat_keys[] = {
    {.name = "interval",
     AT(scenario_heartbeat, interval_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = 100 * SIM_MS,
     .max = 60 * SIM_S,
     .default_text = "1s",
     .safe = "500ms|2s",
     .meaning = "The time between two heartbeats (SameSubnetDelay in Windows)."},
    {.name = "threshold",
     AT(scenario_heartbeat, threshold),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 3,
     .max = 120,
     .default_text = "5",
     .safe = "3|10|20",
     .meaning = "A node is down after so many missed heartbeats on all networks "
                "(SameSubnetThreshold). A lease lasts as many intervals."},
    {.name = "cross-subnet-threshold",
     AT(scenario_heartbeat, cross_threshold),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 3,
     .max = 120,
     .derived = "`threshold`",
     .safe = "20",
     .meaning = "The same between nodes in different subnets or at different sites "
                "(CrossSubnetThreshold, CrossSiteThreshold). In a cluster with such nodes, all "
                "leases last for the larger of the two."},
    {.name = "reports-crash",
     AT(scenario_heartbeat, reports_crash),
     .type = SCHEMA_FLAG,
     .default_text = "false",
     .safe = SCHEMA_ANY,
     .meaning = "Whether the others count a node as silent as soon as its cluster service dies. "
                "Its lease lasts as long either way."},
};

static const struct schema_map heartbeat_map = {
    .name = "clusters.NAME.heartbeat",
    .bytes = sizeof(struct scenario_heartbeat),
    KEYS(heartbeat_keys),
    .shorthand = "interval",
    .meaning = "Each node sends heartbeats to all others, on every cluster network. A time may "
               "stand in place of the map.\n\n"
               "A slow network can stop a node's VMs even if no heartbeat is lost, because "
               "the renewal of the lease arrives too late. The default lease expires at a "
               "delay of 2 s from the leader, or of 4 s towards it. To tolerate longer "
               "delays, raise `threshold`. docs/internals/rt.md lists what else fails on "
               "slow links.",
};

static const struct schema_key quarantine_keys[] = {
    {.name = "threshold",
     AT(scenario_quarantine, threshold),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .max = MEMBERS_QUARANTINE_THRESHOLD_MAX,
     .default_text = "0",
     .safe = "1, duration: 15s|2, duration: 15s",
     .meaning =
         "The number of failures within an hour that leads to quarantine; 0 switches it off."},
    {.name = "duration",
     AT(scenario_quarantine, duration_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .default_text = "2h",
     .safe = SCHEMA_WRITTEN,
     .meaning = "How long after its last failure the node may join again. The action `join` ends "
                "the quarantine earlier."},
    {.name = "keeps-vote",
     AT(scenario_quarantine, keeps_vote),
     .type = SCHEMA_FLAG,
     .default_text = "true",
     .safe = SCHEMA_ANY,
     .safe_beside = "threshold",
     .meaning = "Whether dynamic quorum leaves its vote to a node that came back from `isolation` "
                "into quarantine."},
};

static const struct schema_map quarantine_map = {
    .name = "clusters.NAME.quarantine",
    .bytes = sizeof(struct scenario_quarantine),
    KEYS(quarantine_keys),
    .shorthand = "threshold",
    .meaning = "A node that keeps failing is kept out for a time. At most a quarter of the nodes, "
               "or one, is in quarantine at once. A number may stand in place of the map.",
};

static const struct schema_key cluster_keys[] = {
    {.name = "nodes",
     AT(scenario_cluster, nodes),
     .type = SCHEMA_PART_LIST,
     .parts = PART(SCENARIO_NODE),
     .required = true,
     .meaning = "Its nodes, at most 64, by name; `*` stands for any letters."},
    {.name = "witness",
     AT(scenario_cluster, witness_name),
     .type = SCHEMA_TEXT,
     .parts = PART(SCENARIO_LUN) | PART(SCENARIO_CLIENT),
     .default_text = "none",
     .safe = SCHEMA_WRITTEN,
     .meaning =
         "One more vote: a LUN is a disk witness, a share or a client is a file-share witness. In "
         "Proxmox VE a client is the QDevice."},
    {.name = "witness-state",
     AT(scenario_cluster, witness_state),
     .type = SCHEMA_CHOICE,
     .choices = schema_healths,
     .default_text = "ok",
     .undrawn = UNDRAWN_STATE,
     .meaning = "The state of the witness. Windows counts its votes without one that has failed. "
                "Under Proxmox VE the QDevice's machine is off, and its votes are missing."},
    {.name = "witness-on",
     AT(scenario_cluster, witness_on),
     .type = SCHEMA_PART,
     .parts = PART(SCENARIO_VM) | PART(SCENARIO_NODE),
     .derived = "none",
     .undrawn = UNDRAWN_STATE,
     .meaning =
         "The VM or node that serves the witness in the real system. `validate` and `assess` "
         "report one that belongs to this cluster. In a run, the witness stays a machine of its "
         "own."},
    {.name = "stands-for",
     AT(scenario_cluster, stands_for),
     .type = SCHEMA_TEXT,
     .derived = "none",
     .undrawn = UNDRAWN_NAME,
     .meaning =
         "The real product, such as `vSphere`, if `version` is only a stand-in for it. "
         "`validate` and `assess` then say so, and name no command or setting of the stand-in."},
    {.name = "version",
     AT(scenario_cluster, version),
     .type = SCHEMA_CHOICE,
     .choices = version_choices,
     .default_text = "none",
     .safe = "2008-r2|2012|2012-r2|2016, isolation: 5s|2019, isolation: 5s|2022, isolation: "
             "5s|2025, isolation: 5s",
     .undrawn = "`proxmox` needs a world that is written for it.",
     .meaning = "The version of Windows Server whose [defaults](../versions.md) the cluster, its "
                "nodes and its VMs have, or Proxmox VE."},
    {.name = "quorum",
     AT(scenario_cluster, quorum),
     .type = SCHEMA_CHOICE,
     .choices = quorum_choices,
     .default_text = "auto",
     .safe = "static|dynamic|dynamic-nodes|dynamic|dynamic-nodes",
     .safe_beside = "!version",
     .drawn_often = true,
     .undrawn =
         "With `disk-only` the cluster cannot spare its witness, so few faults would be left.",
     .meaning = "Whose votes the cluster needs in order to run."},
    {.name = "no-vote",
     AT(scenario_cluster, no_vote),
     .type = SCHEMA_PART_LIST,
     .parts = PART(SCENARIO_NODE),
     .safe = SCHEMA_WRITTEN,
     .meaning = "Nodes that run VMs but have no vote (NodeWeight 0 in Windows)."},
    {.name = "loses-ties",
     AT(scenario_cluster, loses_ties),
     .type = SCHEMA_PART_LIST,
     .parts = PART(SCENARIO_NODE),
     .safe = SCHEMA_ANY,
     .meaning = "Nodes whose vote dynamic quorum takes first to make the number of votes odd "
                "(LowerQuorumPriorityNodeID)."},
    {.name = "joins-later",
     AT(scenario_cluster, joins_later),
     .type = SCHEMA_PART_LIST,
     .parts = PART(SCENARIO_NODE),
     .safe = SCHEMA_WRITTEN,
     .meaning = "Those of its nodes that are not members until the action `join` adds them."},
    {.name = "heartbeat",
     AT(scenario_cluster, heartbeat),
     .type = SCHEMA_MAP,
     .map = &heartbeat_map,
     .safe = SCHEMA_ANY,
     .meaning = "How soon a silent node counts as down."},
    {.name = "isolation",
     AT(scenario_cluster, isolation_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = 24 * QUANTITY_HOUR_NS,
     .default_text = "0s",
     .safe = "5s|5s, when-isolated: pause",
     .meaning = "How long a silent node keeps its VMs before they fail over "
                "(ResiliencyDefaultPeriod). All leases are that much longer."},
    {.name = "when-isolated",
     AT(scenario_cluster, when_isolated),
     .type = SCHEMA_CHOICE,
     .choices = isolated_choices,
     .default_text = "run",
     .safe = SCHEMA_ANY,
     .safe_beside = "isolation",
     .meaning = "What VMs with a disk on a shared volume do while their node is without quorum, "
                "during `isolation`."},
    {.name = "share-pause-limit",
     AT(scenario_cluster, share_pause_limit_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = YEAR,
     .derived = "none",
     .safe = "0s|20s",
     .meaning =
         "How long a VM stays paused for an SMB share before it is turned off and restarted. "
         "With `0s` that also happens when the server has forgotten its open files."},
    {.name = "without-quorum",
     AT(scenario_cluster, without_quorum),
     .type = SCHEMA_CHOICE,
     .choices = without_quorum_choices,
     .default_text = "pause",
     .safe = SCHEMA_ANY,
     .meaning =
         "What becomes of the VMs of a node that is still without quorum after `isolation`."},
    {.name = "on-shutdown",
     AT(scenario_cluster, on_shutdown),
     .type = SCHEMA_CHOICE,
     .choices = schema_shutdown_choices + 1,
     .default_text = "conditional",
     .safe = SCHEMA_ANY,
     .meaning = "What becomes of the VMs of a node that is shut down or rebooted in order."},
    {.name = "quarantine",
     AT(scenario_cluster, quarantine),
     .type = SCHEMA_MAP,
     .map = &quarantine_map,
     .safe = SCHEMA_ANY,
     .meaning = "When a node that keeps failing is kept out."},
    {.name = "clock-error",
     AT(scenario_cluster, clock_error_ppb),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_DRIFT,
     .min = 1000,
     .max = 500000000,
     .default_text = "1000ppm",
     .safe = "200000ppm",
     .meaning = "The largest drift of a node's clock for which leases are safe. A larger value "
                "delays failover; a clock that is worse is reported."},
    {.name = "networks",
     LIST_AT(scenario_cluster, networks, network_count),
     .type = SCHEMA_PARTS,
     .map = &network_map,
     .parts = PART(SCENARIO_NETWORK),
     .within = true,
     .meaning = "Exceptions to the automatic roles and metrics of networks, by name."},
    {.name = "migration-networks",
     AT(scenario_cluster, migration_networks),
     .type = SCHEMA_INDEX_LIST,
     .parts = PART(SCENARIO_NETWORK),
     .derived = "all whose role is not `none`, the fastest first",
     .safe = SCHEMA_WRITTEN,
     .meaning = "The only networks that its migrations take, in the order of preference."},
    {.name = "procedure",
     AT(scenario_cluster, procedure),
     .type = SCHEMA_CHOICE,
     .choices = schema_procedures,
     .default_text = "orrery",
     .safe = SCHEMA_WRITTEN,
     .meaning = "How its nodes are drained and patched."},
    {.name = "reboot",
     AT(scenario_cluster, reboot_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_MS,
     .max = YEAR,
     .default_text = "5min",
     .safe = SCHEMA_WRITTEN,
     .meaning = "How long each node is away in a `patch`, to install its updates and boot, unless "
                "the patch has a `reboot` of its own."},
    {.name = "bulk-migrate",
     AT(scenario_cluster, migrates_in_bulk),
     .type = SCHEMA_FLAG,
     .default_text = "false",
     .safe = SCHEMA_WRITTEN,
     .meaning = "With `version: proxmox`: whether patches and drains also migrate the guests "
                "without HA, as an administrator does with Bulk Migrate."},
    {.name = "backup-jobs",
     LIST_AT(scenario_cluster, backup_jobs, backup_job_count),
     .type = SCHEMA_MAP_LIST,
     .map = &schema_backup_job,
     .derived = "none",
     .meaning = "With `version: proxmox`: its scheduled backups, which lock guests."},
    {.name = "preferred-site",
     AT(scenario_cluster, preferred_site),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_SITE),
     .derived = "none",
     .safe = SCHEMA_ANY,
     .meaning = "The site at which its VMs start, and whose nodes keep their votes in a tie "
                "(PreferredSite)."},
    {.name = "volumes",
     LIST_AT(scenario_cluster, volumes, volume_count),
     .type = SCHEMA_PARTS,
     .map = &volume_map,
     .parts = PART(SCENARIO_VOLUME),
     .within = true,
     .meaning = "Its Cluster Shared Volumes, by name."},
    {.name = "pool",
     AT(scenario_cluster, pool),
     .type = SCHEMA_MAP,
     .map = &pool_map,
     .meaning = "Drives of its nodes that hold [mirrored volumes](../../guides/cluster/pools.md)."},
    {.name = "multichannel",
     AT(scenario_cluster, is_multichannel),
     .type = SCHEMA_FLAG,
     .default_text = "true",
     .safe = SCHEMA_ANY,
     .meaning = "Whether pools, redirected I/O and SMB shares use equal networks together. Between "
                "nodes these have the same role and speed, or are given the same `metric`."},
    {.name = "spread-volumes",
     AT(scenario_cluster, spreads_volumes),
     .type = SCHEMA_FLAG,
     .default_text = "true",
     .safe = SCHEMA_ANY,
     .meaning = "Whether coordinators change when nodes come or go, so that each node has as many "
                "volumes."},
    {.name = "failover",
     AT(scenario_cluster, placement),
     .type = SCHEMA_MAP,
     .map = &schema_placement,
     .safe = SCHEMA_ANY,
     .meaning = "How it places and starts VMs."},
    {.name = "balance",
     AT(scenario_cluster, balance),
     .type = SCHEMA_MAP,
     .map = &schema_balance,
     .safe = "{above: 1%, gain: 1%, every: 5s, cool-down: 60s}",
     .meaning = "Whether it moves VMs off overloaded nodes; left out, it does not."},
    {.name = "ha",
     AT(scenario_cluster, ha),
     .type = SCHEMA_MAP,
     .map = &schema_ha_manager,
     .meaning = "With `version: proxmox`: its [shutdown policy and affinity "
                "rules](../../guides/cluster/proxmox.md)."},
    {.name = "policy",
     AT(scenario_cluster, policy),
     .type = SCHEMA_MAP,
     .map = &schema_policy,
     .meaning = "The migration policy of its nodes. It builds on the top-level `policy`, or if "
                "there is none and the `version` is `proxmox`, on `proxmox`."},
    LABEL(scenario_cluster),
    KNOWN_AS(scenario_cluster),
};

const struct schema_map schema_cluster = {
    .name = "clusters.NAME",
    .bytes = sizeof(struct scenario_cluster),
    .name_offset = offsetof(struct scenario_cluster, name),
    KEYS(cluster_keys),
    .meaning = "A failover cluster: nodes that exchange heartbeats, and start the VMs of a failed "
               "node elsewhere for as long as they have quorum.\n\n"
               "If the witness of two nodes dies, dynamic quorum takes the vote of one node. "
               "The cluster then stops if the other node crashes. A disk witness also stores "
               "a copy of the cluster's database, and a file-share witness does not. So a "
               "last surviving node that has missed the latest changes can start the cluster "
               "only with a disk witness.",
    .example = "networks: {lan: 1Gbit/s, heartbeat: 1Gbit/s, storage: 1Gbit/s}\n"
               "sans:\n"
               "  array: {portals: [storage], disks: [1TiB], luns: {vms: 500GiB, witness: 1GiB}}\n"
               "nodes:\n"
               "  node1..node2: {memory: 8GiB, nics: [lan, heartbeat, storage]}\n"
               "clusters:\n"
               "  office: {nodes: node*, witness: array/witness, volumes: {Volume1: array/vms}}\n"
               "vms:\n"
               "  web1..web4:\n"
               "    cluster: office\n"
               "    memory: 1GiB\n"
               "    disks: [{size: 20GiB, place: office/Volume1}]\n",
};
