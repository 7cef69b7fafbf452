/* language/schema/schema_replica.c - rows of the schema: a VM's replica. */
#include "cluster/replica/replica.h"
#include "language/schema_maps.h"
#include "language/storage/scenario_replica.h"
#include "language/vms/scenario_vms.h"

#define TIME .type = SCHEMA_QUANTITY, .unit = QUANTITY_TIME
#define RATE_LIMIT                                                                                 \
    .type = SCHEMA_QUANTITY, .unit = QUANTITY_RATE, .min = 64000, .max = INT64_C(1000000000000)
#define NETWORK .type = SCHEMA_INDEX, .parts = PART(SCENARIO_NETWORK)
#define PLACE   .type = SCHEMA_TEXT, .parts = ANY_PLACE

static const struct schema_key nic_keys[] = {
    {.name = "network",
     AT(scenario_nic_move, network),
     NETWORK,
     .required = true,
     .meaning = "The network that the NIC is on at that site."},
};

static const struct schema_map nic_map = {
    .name = "replica.nics.NAME",
    .bytes = sizeof(struct scenario_nic_move),
    .name_offset = offsetof(struct scenario_nic_move, given),
    KEYS(nic_keys),
    .shorthand = "network",
    .meaning = "Moves the VM's NIC on network NAME to another network after a failover, as in "
               "`{lan: there}`. The guest gets an address of that network.",
};

static const struct schema_choice seeds[] = {
    {"network", REPLICA_BY_NETWORK, "it is sent over the line"},
    {"media", REPLICA_BY_MEDIA, "it is exported to a disk, carried, and imported"},
    {"backup", REPLICA_BY_BACKUP,
     "the replica begins as a restored backup, and only what differs is sent"},
    {"done", REPLICA_SEED_DONE, "it was made before the run: all sites begin in step"},
    {0}};

static const struct schema_key first_copy_keys[] = {
    {.name = "by",
     AT(scenario_first_copy, by),
     .type = SCHEMA_CHOICE,
     .choices = seeds,
     .default_text = "network",
     .safe = SCHEMA_WRITTEN,
     .meaning = "How it gets there."},
    {.name = "at",
     AT(scenario_first_copy, at_ns),
     .clock = SCHEMA_INSTANT,
     TIME,
     .max = YEAR,
     .default_text = "0s",
     .safe = SCHEMA_WRITTEN,
     .meaning =
         "When it starts, by the primary's clock. `replicate: {do: resume}` starts it earlier."},
    {.name = "rate",
     AT(scenario_first_copy, rate_bps),
     RATE_LIMIT,
     .derived = "the replica's `rate`",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Its rate limit."},
    {.name = "takes",
     AT(scenario_first_copy, takes_ns),
     TIME,
     .max = YEAR,
     .derived = "24h",
     .safe = SCHEMA_WRITTEN,
     .meaning =
         "With `media`: the time from the end of the export until the disk is at the replica."},
    {.name = "differs",
     AT(scenario_first_copy, differs_ppb),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SHARE,
     .max = QUANTITY_WHOLE_PPB,
     .derived = "0%",
     .safe = SCHEMA_WRITTEN,
     .meaning =
         "With `backup`: the share of the disks' `used` data that has changed since the backup."},
};

static const struct schema_map first_copy_map = {
    .name = "replica.first-copy",
    .bytes = sizeof(struct scenario_first_copy),
    KEYS(first_copy_keys),
    .shorthand = "by",
    .meaning = "The initial replication. It copies the pages that hold data: those that the guest "
               "has written, and a disk's `used`.",
};

static const struct schema_choice resync_starts[] = {
    {"auto", SCENARIO_RESYNC_AUTO, "by itself, within its daily window"},
    {"manual", SCENARIO_RESYNC_MANUAL, "only on `replicate: {do: resume}` or `{do: resync}`"},
    {0}};

static const struct schema_key resync_keys[] = {
    {.name = "start",
     AT(scenario_resync, start),
     .type = SCHEMA_CHOICE,
     .choices = resync_starts,
     .default_text = "auto",

     .undrawn = "With `manual` a replica waits for an order, and no fault could be said to heal.",
     .meaning = "How it starts."},
    {.name = "from",
     AT(scenario_resync, from_ns),
     .clock = SCHEMA_TIME_OF_DAY,
     TIME,
     .max = 24 * HOURS,
     .default_text = "0s",
     .safe = "20s",
     .meaning = "The time of day at which the window opens."},
    {.name = "for",
     AT(scenario_resync, for_ns),
     TIME,
     .min = 60 * SIM_S,
     .max = 24 * HOURS,
     .default_text = "24h",
     .undrawn = "A window that closes holds a replica back for a day.",
     .meaning =
         "How long the window stays open. A resynchronisation that has started is finished."},
};

static const struct schema_map resync_map = {
    .name = "replica.resync",
    .bytes = sizeof(struct scenario_resync),
    KEYS(resync_keys),
    .shorthand = "start",
    .meaning = "When the disks are compared after the log was lost.",
};

static const struct schema_key journal_keys[] = {
    {.name = "size",
     AT(scenario_journal, size_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .min = 16 * MIB,
     .max = 64 * TIB,
     .derived = "twice the disks, or an even share of the space that is left",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Its size at each site."},
    {.name = "place",
     AT(scenario_journal, place),
     PLACE,
     .derived = "where the first replicated disk is",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Where it lies at the first site. A disk of its own keeps the log out of the "
                "guest's way."},
};

static const struct schema_map journal_map = {
    .name = "replica.journal",
    .bytes = sizeof(struct scenario_journal),
    KEYS(journal_keys),
    .shorthand = "size",
    .meaning =
        "The space for the log, incoming changes, recovery points and the writes of a test "
        "copy.\n\n"
        "The log of a VM's writes is stored in a *journal*, an area on the same storage as "
        "the VM's disks. Each write goes to both the disk and the journal. So if the VM lies "
        "on a busy spinning disk, move the journal to another disk with the key "
        "`journal.place`.",
};

static const struct schema_choice formats[] = {
    {"part", SCENARIO_AS_PART, "a part of the disk or LUN; on a shared volume, a fixed VHD"},
    {"vhd", SCENARIO_AS_VHD, "a dynamic VHD"},
    {"fixed-vhd", SCENARIO_AS_FIXED_VHD, "a fixed VHD"},
    {"vhdx", SCENARIO_AS_VHDX, "a dynamic VHDX"},
    {"fixed-vhdx", SCENARIO_AS_FIXED_VHDX, "a fixed VHDX"},
    {0}};

static const struct schema_map extend_map;

/* The first SITE_KEYS rows also describe the third site. */
#define SITE_KEYS 8u
static const struct schema_key replica_keys[] = {
    {.name = "to",
     AT(scenario_replica_site, to),
     .type = SCHEMA_TEXT,
     .parts = PART(SCENARIO_NODE) | PART(SCENARIO_CLUSTER),
     .required = true,
     .meaning = "The node or cluster that keeps the copy."},
    {.name = "every",
     AT(scenario_replica_site, every_ns),
     TIME,
     .max = YEAR,
     .default_text = "5min",
     .safe = SCHEMA_WRITTEN,
     .meaning = "How often changes are sent: `30s`, `5min` or `15min`. In a Proxmox VE cluster it "
                "is from `1min` to a week, and `15min` by default."},
    {.name = "points",
     AT(scenario_replica_site, points),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .max = REPLICA_POINTS_MAX,
     .default_text = "0",
     .safe = "2",
     .meaning = "Hourly recovery points that are kept besides the latest state."},
    {.name = "over",
     AT(scenario_replica_site, over),
     NETWORK,
     .derived = "the first network that both ends are on",
     .meaning = "The network that carries the changes."},
    {.name = "place",
     AT(scenario_replica_site, place),
     PLACE,
     .derived = "`local`; in a cluster its first shared volume",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Where the copy's disks lie."},
    {.name = "as",
     AT(scenario_replica_site, as),
     .type = SCHEMA_CHOICE,
     .choices = formats,
     .default_text = "part",
     .safe = SCHEMA_ANY,
     .meaning = "The format of the copy's disks, whatever the originals have."},
    {.name = "nics",
     LIST_AT(scenario_replica_site, nics, nic_count),
     .type = SCHEMA_PARTS,
     .map = &nic_map,
     .parts = PART(SCENARIO_NETWORK),
     .within = true,
     .undrawn = UNDRAWN_GUEST,
     .meaning = "The networks of the VM's NICs there. A NIC that is not named keeps its network "
                "and its address."},
    {.name = "test-network",
     AT(scenario_replica_site, test_network),
     NETWORK,
     .derived = "a test copy has no NIC",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "The isolated network of a test copy. A ping or request to the VM over it reaches "
                "the test copy."},
    {.name = "consistent-every",
     AT(scenario_replica, consistent_ns),
     TIME,
     .min = HOURS,
     .max = 12 * HOURS,
     .derived = "never",
     .safe = "1h",
     .meaning = "How often, in whole hours, a recovery point is application-consistent: the guest "
                "flushes and holds its writes for it."},
    {.name = "compress",
     AT(scenario_replica, compress),
     .type = SCHEMA_FLAG,
     .default_text = "true",
     .safe = SCHEMA_ANY,
     .meaning = "Compresses pages on the line, which takes processor time at both ends. In a "
                "Proxmox VE cluster the default is `false`."},
    {.name = "rate",
     AT(scenario_replica, rate_bps),
     RATE_LIMIT,
     .derived = "no limit",
     .safe = "8Mbit/s",
     .meaning = "The rate limit of this VM's transfers."},
    {.name = "first-copy",
     AT(scenario_replica, first_copy),
     .type = SCHEMA_MAP,
     .map = &first_copy_map,
     .safe = "done|done|{rate: 8Mbit/s}|{at: 3s}|{by: media, takes: 2s}|{by: backup, differs: 30%}",
     .drawn_often = true,
     .meaning = "When and how the disks first get there."},
    {.name = "resync",
     AT(scenario_replica, resync),
     .type = SCHEMA_MAP,
     .map = &resync_map,
     .safe = SCHEMA_ANY,
     .meaning = "When a resynchronisation starts."},
    {.name = "journal",
     AT(scenario_replica, journal),
     .type = SCHEMA_MAP,
     .map = &journal_map,
     .meaning = "The space that replication needs besides the disks."},
    {.name = "state",
     AT(scenario_replica, state),
     .type = SCHEMA_CHOICE,
     .choices = schema_replica_states,
     .default_text = "auto",
     .undrawn = UNDRAWN_STATE,
     .meaning = "Its state at the start."},
    {.name = "age",
     AT(scenario_replica, age_ns),
     TIME,
     .max = STATE_AGE_MAX,
     .default_text = "0s",
     .undrawn = UNDRAWN_STATE,
     .meaning = "How old the copy is at the start. A failover loses that time too, unless a cycle "
                "has ended before."},
    {.name = "pending",
     AT(scenario_replica, pending_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .max = 4096 * TIB,
     .default_text = "0B",
     .undrawn = UNDRAWN_STATE,
     .meaning = "The changes of that time. They count as lost, but a run does not send them."},
    {.name = "changes",
     AT(scenario_replica, changes_bps),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_RATE,
     .max = INT64_C(1000000000000),
     .derived = "what the guest's loads write",
     .undrawn = "It changes only `orrery validate`.",
     .meaning = "The measured rate at which the replicated disks change. `orrery validate` "
                "compares it with the lines."},
    {.name = "job",
     AT(scenario_replica, job),
     .type = SCHEMA_TEXT,
     .derived = "none",
     .undrawn = UNDRAWN_NAME,
     .meaning = "The job's ID under Proxmox VE, such as `100-0`, for the commands in remedies."},
    {.name = "extend",
     AT(scenario_replica, third),
     .type = SCHEMA_MAP,
     .map = &extend_map,
     .meaning = "A third site."},
};

static const struct schema_map extend_map = {
    .name = "replica.extend",
    .bytes = sizeof(struct scenario_replica_site),
    .keys = replica_keys,
    .key_count = SITE_KEYS,
    .shorthand = "to",
    .source_marks = true,
    .meaning = "Extended replication: the replica passes the changes on to a third site, every "
               "`5min` or `15min` and never more often than it receives them.",
};

const struct schema_map schema_replica = {
    .name = "vms.NAME.replica",
    .bytes = sizeof(struct scenario_replica),
    KEYS(replica_keys),
    .shorthand = "to",
    .source_marks = true,
    .meaning =
        "Keeps a copy of the VM's disks at another site. The actions `fail-over` and "
        "`replicate` use it. In a Proxmox VE cluster it is a replication job to another "
        "node, which migrations and HA use.\n\n"
        "Replication continues without a new comparison of the disks when the VM "
        "migrates within its cluster, or when the host that holds the replica in a "
        "cluster fails. It cannot be removed during a run.\n\n"
        "You can add, remove and move the disks of a replicated VM only while the VM "
        "is at its original site.\n\n"
        "Under Proxmox VE, a guest has only one job, and "
        "runs only on the job's two hosts. The HA manager may recover it on another host, "
        "where its starts fail, as they do without a complete copy. "
        "When a failed host returns, the job overwrites the guest's disks there, "
        "which destroys the writes that were never sent. An import assumes that first "
        "copies are complete, and turns a schedule into its longest gap, so `mon..fri "
        "22:00` gives `every: 72h`.\n\n"
        "Under Proxmox VE, all disks of a replicated guest have to be local, and all have to be "
        "replicated. Orrery refuses snapshots, disk changes and the order `replicate` "
        "for such a guest.\n\n"
        "If the HA manager has recovered a guest on a host without a copy, move the guest to one "
        "of the job's hosts with `fail-over`, and power it on. In a real cluster, you move the "
        "guest's configuration file instead. In "
        "Orrery, the replication jobs of one host run at the same time, whereas "
        "`pvesr` runs them one after the other.",
    .example = "networks: {line: 10Mbit/s}\n"
               "nodes:\n"
               "  office: {memory: 8GiB, nics: [line], disks: [300GiB]}\n"
               "  branch: {memory: 8GiB, nics: [line], disks: [300GiB]}\n"
               "vms:\n"
               "  db:\n"
               "    node: office\n"
               "    memory: 1GiB\n"
               "    disks: [20GiB]\n"
               "    replica: {to: branch, every: 5min, points: 4}\n",
};
