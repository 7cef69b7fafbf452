/* language/schema/schema_shares.c - rows of the schema: file servers and their shares. */
#include "language/schema_maps.h"
#include "language/storage/scenario_shares.h"

static const struct schema_choice protocol_choices[] = {
    {"smb", SCENARIO_SMB, "SMB 3.1.1, as Hyper-V uses it"},
    {"nfs", SCENARIO_NFS, "NFS 3, as KVM and Xen hosts mount it"},
    {0}};

static const struct schema_choice mount_choices[] = {
    {"hard", SCENARIO_MOUNT_HARD, "a request waits for as long as it takes"},
    {"soft", SCENARIO_MOUNT_SOFT, "a request fails after `timeout`"},
    {0}};

static const struct schema_key share_keys[] = {
    {.name = "size",
     AT(scenario_file_share, size_bytes),
     .rounding = SCHEMA_ROUND_ALL,
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .min = 16 * MIB,
     .max = 64 * TIB,
     .required = true,
     .meaning = "Capacity, rounded down to pages of 4 KiB."},
    {.name = "protocol",
     AT(scenario_file_share, protocol),
     .type = SCHEMA_CHOICE,
     .choices = protocol_choices,
     .default_text = "smb",
     .safe = SCHEMA_WRITTEN,
     .meaning = "How nodes reach it."},
    {.name = "continuous",
     AT(scenario_file_share, is_continuous),
     .type = SCHEMA_FLAG,
     .default_text = "false",
     .safe = SCHEMA_ANY,
     .meaning = "SMB: whether it is continuously available. Then open files outlast a failover or "
                "reboot of the server, and every write is durable when it is answered."},
    {.name = "mount",
     AT(scenario_file_share, mount),
     .type = SCHEMA_CHOICE,
     .choices = mount_choices,
     .default_text = "hard",
     .safe = SCHEMA_ANY,
     .meaning = "NFS: what a guest's request does while the server is away."},
    {.name = "free",
     AT(scenario_file_share, free),
     .type = SCHEMA_MAP,
     .map = &schema_space,
     .derived = "what the files of VMs leave",
     .undrawn = UNDRAWN_STATE,
     .meaning = "Its free space at the start."},
    {.name = "timeout",
     AT(scenario_file_share, timeout_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_S,
     .max = 24 * HOURS,
     .default_text = "60s",
     .safe = "10s|30s",
     .meaning = "How long a guest's request waits before its VM is paused (SMB's SessionTimeout), "
                "or before it fails on a soft mount, which SMB is under Proxmox VE."},
    {.name = "vms",
     AT(scenario_file_share, vms),
     .type = SCHEMA_PART_LIST,
     .parts = PART(SCENARIO_VM),
     .derived = "none",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "NFS: the VMs whose guests can mount it, in place of the nodes "
                "(docs/guides/testing/cluster-software.md). `*` is a wildcard."},
    LABEL(scenario_file_share),
};

static const struct schema_map share_map = {
    .name = "file-servers.NAME.shares.NAME",
    .bytes = sizeof(struct scenario_file_share),
    .name_offset = offsetof(struct scenario_file_share, given),
    KEYS(share_keys),
    .shorthand = "size",
    .meaning = "A file share, named SERVER/NAME. It is placed on the server's disk with the most "
               "free space, and every node that reaches the server mounts it. Short form: the size "
               "alone.\n\n"
               "A guest under `vms` needs `modules: [nfsv3]` in its image, and mounts the "
               "share with `modprobe nfsv3 && mount -t nfs -o "
               "vers=3,nolock,proto=tcp,port=2049,mountport=2049 SERVER:/NAME /mnt`. The "
               "server then has one controller, and speaks NFS 3 without locks, links, "
               "owners, modes, file times or sparse files.",
};

static const struct schema_key server_keys[] = {
    {.name = "portals",
     AT(scenario_san, portals),
     .type = SCHEMA_INDEX_LIST,
     .parts = PART(SCENARIO_NETWORK),
     .required = true,
     .meaning = "The networks on which each controller listens. NFS uses one at a time, and SMB "
                "the fastest ones together."},
    {.name = "controllers",
     AT(scenario_san, controllers),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = 2,
     .default_text = "1",
     .safe = "2",
     .meaning = "Number of controllers, named SERVER/controller1 and SERVER/controller2. The "
                "second is a standby."},
    TAKEOVER_KEY,
    {.name = "cores",
     AT(scenario_san, cores),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = 256,
     .default_text = "2",
     .safe = "1",
     .meaning = "Cores of each controller."},
    {.name = "tcp",
     AT(scenario_san, tcp),
     .type = SCHEMA_MAP,
     .map = &schema_tcp,
     .safe = SCHEMA_ANY,
     .meaning = "TCP settings of the controllers."},
    {.name = "disks",
     LIST_AT(scenario_san, disks, disk_count),
     .type = SCHEMA_MAP_LIST,
     .map = &schema_disk,
     .required = true,
     .meaning = "Its disks, named SERVER/disk1, SERVER/disk2, and so on."},
    {.name = "shares",
     LIST_AT(scenario_san, shares, share_count),
     .type = SCHEMA_PARTS,
     .map = &share_map,
     .parts = PART(SCENARIO_SHARE),
     .within = true,
     .meaning = "Its shares, by name."},
    LABEL(scenario_san),
};

const struct schema_map schema_file_server = {
    .name = "file-servers.NAME",
    .bytes = sizeof(struct scenario_san),
    .name_offset = offsetof(struct scenario_san, name),
    KEYS(server_keys),
    .meaning = "A NAS that nodes reach by SMB or NFS. Faults, sites and properties take it for a "
               "storage array.\n\n"
               "Each controller has its own IP addresses. When a controller has not answered "
               "for 5 s, a host tries the next address. NFS 3 offers no way to lock a failed "
               "host out of a share. So Orrery's server has a small extra RPC program for "
               "fencing, which has the effect of removing the host from the export list. "
               "Clusters that fence only by waiting, or with lock files, are not modelled. A "
               "share that serves as the cluster's witness fails when its server fails. But "
               "the hosts do not use SMB to talk to the witness, so a fault that hits only "
               "SMB connections does not affect the witness.\n\n"
               "The action `extend-volume` cannot enlarge a share.",
    .example = "networks: {lan: 10Gbit/s}\n"
               "file-servers:\n"
               "  filer:\n"
               "    portals: [lan]\n"
               "    controllers: 2\n"
               "    disks: [2TiB]\n"
               "    shares: {vms: {size: 1TiB, continuous: true}}\n"
               "nodes:\n"
               "  node1..node2: {memory: 8GiB, nics: [lan]}\n"
               "vms:\n"
               "  web: {node: node1, memory: 1GiB, disks: [{size: 20GiB, place: filer/vms}]}\n",
};
