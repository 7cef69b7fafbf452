/* tools/import/inventory.h - the model of a real cluster that an import builds from the files
 * that describe it.
 *
 *     JSON, tables ──read──► inventory ──complete──► inventory ──print──► scenario, questions
 *
 * The readers fill in what a file says and leave the rest 0 or NULL. inventory_complete decides
 * all that a scenario needs besides.
 *
 *  I1. Every value that is not taken from a file adds a note to its part, which becomes a
 *      case of an assumption. So does all that is left out.
 *  I2. Only the first error is kept. After an error, the inventory can only be closed.
 *  I3. Names are compared without regard to case, as Windows does.
 *  I4. Each export of Hyper-V describes a *site*, and all other files together describe one more.
 *      The names in an export, and the name of any network, are local to their site. Exports of the
 *      same cluster share a site, and with `has_one_site` all files do. */
#ifndef ORRERY_TOOLS_INVENTORY_H
#define ORRERY_TOOLS_INVENTORY_H

#include <jansson.h>

#include "base/arena.h"
#include "cluster/base/member_set.h"
#include "sim/types.h"
#include "tools/import/topics.h"

#define INVENTORY_PARTS_MAX         16384u /* The maximum number of parts of each kind. */
#define INVENTORY_BUILD_2016        14393  /* The build number of Windows Server 2016. */
#define INVENTORY_ERROR_SIZE        1024u
#define INVENTORY_UNRANKED          UINT32_MAX
#define INVENTORY_BUILD_2022        20348
#define INVENTORY_BUILD_2025        26100
#define INVENTORY_MIB               (INT64_C(1) << 20)
#define INVENTORY_GIB               (INT64_C(1) << 30)
#define INVENTORY_TIB               (INT64_C(1) << 40)

/* The memory that a host may need for a VM on top of the VM's own, even in a scaled run. */
#define INVENTORY_VM_OVERHEAD (256 * INVENTORY_MIB)
/* The guessed I/O of a VM stays within this many bytes of its disk, so that it does not fill a
 * thin volume. */
#define INVENTORY_IO_SPAN (256 * INVENTORY_MIB)

#define INVENTORY_NO_HEADER                                                                        \
    "no row is a header that Orrery knows: a spreadsheet has the columns Name and Memory (GB), "   \
    "Get-VM has Name and MemoryStartup, and RVTools' vInfo has VM and Memory; pvesh needs "        \
    "--output-format json"

struct inventory_list {
    void **items;
    uint32_t count;
};

/* Loops over a list of `struct inventory_TYPE`, which may grow during the loop. NAME_at is the
 * index, from 0. `break` does not leave the loop. */
#define INVENTORY_EACH(type, name, list)                                                           \
    for (uint32_t name##_at = 0, name##_once = 1; name##_at < (list).count;                        \
         name##_at++, name##_once = 1)                                                             \
        for (struct inventory_##type * (name) = (list).items[name##_at]; name##_once;              \
             name##_once = 0)

/* A key and value that go into the scenario unchanged, such as "failover.period" and "2h". */
struct inventory_setting {
    const char *key, *value;
};

/* Something that is guessed or left out. */
struct inventory_note {
    enum topic topic;
    const char *text;
    const char *key; /* The key of the part that corrects it, if the topic's key does not. */
    bool is_warning; /* Even a command that does not list all notes prints it. */
};

/* The first member of each of the structs below. */
struct inventory_part {
    const char *name; /* The name in the real cluster. */
    /* The part's key and label in the scenario. The label is NULL if it would add nothing to the
     * key. */
    const char *key, *label;
    const char *known_as; /* The real name if the label, or else the key, is another. */
    struct inventory_list notes;
    struct inventory_list settings;
    struct inventory_site *site;
    const char *server; /* The vCenter that manages the part. */
    bool is_dropped;    /* inventory_sweep will remove the part. */
    void *namesake;     /* The previously added part of the same kind and name, or NULL. */
};

struct inventory_site {
    struct inventory_part part; /* It is named after its first cluster or host. */
    const char *file;           /* The export, or NULL for the site of all other files. */
    int64_t version;            /* The version of the export's format, or 0. */
    uint32_t rank; /* It orders the sites as the earlier import did, or is INVENTORY_UNRANKED. */
    struct inventory_list hosts;
    struct inventory_network *lan;          /* The network at which its lines end. */
    bool guesses_paths;                     /* No file says which networks lead to its storage. */
    struct inventory_list partial_networks; /* The virtual switches that some of its hosts lack. */
    /* The clusters that are invented for Hyper-V and for Proxmox VE, or NULL. */
    struct inventory_cluster *unnamed[2];
};

/* A line between two sites, of which no file tells. */
struct inventory_line {
    const char *key;
    struct inventory_site *ends[2];
};

/* How hosts reach an array. */
enum inventory_bus { INVENTORY_ISCSI, INVENTORY_FIBRE_CHANNEL, INVENTORY_SAS, INVENTORY_BUSES };

/* The setting of a cluster whose array is on a fabric. */
#define INVENTORY_BUS_KEY "networks.kind"

/* The setting of a virtual switch that has a team of unknown size. */
#define INVENTORY_TEAM_KEY "team.nics"

struct inventory_network {
    struct inventory_part part;
    int64_t rate_bps;
    int64_t nic_count; /* The NICs of each host, or 0 if unknown. */
    bool is_on_switch; /* An export says that `carrier` is its virtual switch. */
    const char *role;  /* The role, as the scenario language spells it. */
    bool has_vms, has_storage;
    enum inventory_bus bus; /* The bus, if `has_storage` is set. */
    const char *kind; /* The kind, as the scenario language spells it, or NULL for Ethernet. */
    struct inventory_network *carrier; /* The network into which this network is merged, or NULL. */
};

enum inventory_witness {
    INVENTORY_WITNESS_UNKNOWN,
    INVENTORY_WITNESS_NONE,
    INVENTORY_WITNESS_DISK,
    INVENTORY_WITNESS_SHARE,
};

#define INVENTORY_MIRROR_KEY  "volumes.mirror" /* the setting of a cluster that has a pool */
#define INVENTORY_POOL_DRIVES 4                /* The number of a pool's drives in each host. */

/* An HA rule of Proxmox VE, which has either `hosts` or an `affinity`. */
struct inventory_rule {
    const char *name, *affinity;
    struct inventory_list vms, hosts;
    int64_t priorities[MEMBERS_MAX]; /* One for each of `hosts`. */
    bool is_strict;
};

/* A backup job of Proxmox VE. */
struct inventory_backup {
    const char *schedule;
    struct inventory_list vms;
    struct inventory_host *host; /* The only one that runs it, or NULL. */
};

/* The setting of a cluster that limits the live migrations of all its hosts. */
#define INVENTORY_MIGRATIONS_KEY "nodes.migration.max-at-once"

struct inventory_cluster {
    struct inventory_part part;
    const char *id;
    const char *broker; /* The name of its Replica Broker, or NULL. */
    const char *datacenter;
    bool is_listed;       /* The table vCluster lists the cluster. */
    bool has_agreed_host; /* At least one of its hosts appears in both vInfo and vHost. */
    int64_t listed_host_count;
    int64_t build; /* The build number of Windows. */
    bool is_proxmox;
    struct inventory_list rules, backups;
    const char *backup_time;          /* The `time-per-vm` of its backup jobs. */
    bool migrates_insecurely;         /* Its migrations bypass the SSH tunnel of Proxmox VE. */
    struct inventory_list cd_clients; /* The servers of CDs that are machines of their own. */
    enum inventory_witness witness;
    const char *witness_server;        /* The server of a file-share witness, or NULL. */
    struct inventory_part *witness_on; /* Its own VM or host that serves the witness, or NULL. */
    struct inventory_list witness_networks; /* Empty if they are unknown. */
    int64_t heartbeat_ms, heartbeat_threshold;
    int64_t isolation_s; /* Negative if unknown. */
    const char *quorum;  /* The quorum mode, as the scenario language spells it. */
    struct inventory_list hosts, volumes, shares, migration_networks;
    struct inventory_network *replication_network; /* NULL if replicas use that of migrations. */
    enum inventory_bus bus;
    uint32_t guessed_count; /* The number of VMs whose host was guessed. */
    /* The pool's number of copies and size of each drive, or 0 if the volumes are on an array. */
    int64_t copies, drive_bytes;
    struct inventory_ceph *ceph; /* proxmox_ceph.h; NULL unless the pool is Ceph. */
    const char *array_key, *filer_key, *share_key, *drain_key, *patch_key;
};

/* The setting of a host whose export gives its logical processors. */
#define INVENTORY_THREADS_KEY "nodes.cores"

struct inventory_hardware {
    int64_t memory_bytes, cores;
    int64_t uplink_bps; /* The rate of the host's fastest NIC. */
    /* The processor's model name, and its highest EVC mode in VMware. */
    const char *processor, *best_evc;
    const char *cpu; /* The processor, as the scenario language spells it. */
    const char
        *likely_cpu; /* A guess for `cpu` that has the CPU types of the host's VMs, or NULL. */
    /* Whether EVC is on, and whether it may be on because that is not known. */
    bool hides_features, may_hide_features;
};

/* A link of a host that is down. */
struct inventory_link {
    struct inventory_network *network;
    int64_t member;      /* Its position in a team, from 1. */
    const char *adapter; /* May be NULL. */
    const char *lacks;   /* As the scenario language spells it. */
    bool is_partial;
};

/* The iSCSI connections of a host over one network. */
struct inventory_sessions {
    struct inventory_network *network;
    int64_t count;
};

/* A drive of Windows, or a local storage of Proxmox VE. */
struct inventory_store {
    const char *name;
    int64_t size_bytes, free_bytes;
};

struct inventory_host {
    struct inventory_part part;
    struct inventory_cluster *cluster;
    struct inventory_hardware hardware;
    int64_t migrations_max;
    int64_t build;                  /* The build number of Windows outside a cluster, or 0. */
    struct inventory_list switches; /* The names of its virtual switches, if `lists_nics`. */
    bool no_vote, runs_proxmox;
    bool lists_nics;
    int64_t used_memory_bytes; /* What the host and its guests use together; 0 if unknown. */
    /* Whether vHost lists the host, and whether it does so without a cluster. */
    bool is_listed, stands_alone;
    bool has_vms;
    int64_t listed_vm_count;
    struct inventory_list vms;
    /* What the host's VMs need: their memory at the start, their memory at their demand, the
     * memory of the largest VM, and space on the host's disks. */
    int64_t running_bytes, busy_bytes, largest_bytes, stored_bytes;
    int64_t local_free_bytes; /* The room on its largest local storage for disks; 0 if unknown. */
    int64_t own_memory_bytes; /* What Windows uses besides its VMs; 0 if unknown. */
    int64_t clock_mhz;
    bool lacks_dynamic_vote, lists_sessions;
    struct inventory_list down_links, sessions, stores;
    /* The fewest paths to any of its disks, and the most of any host of its cluster; 0 if unknown. */
    int64_t paths, paths_wanted;
    struct inventory_list lacked_networks; /* The networks of its site on which it has no NIC. */
};

struct inventory_ceph_pool {
    const char *name; /* Several storages may lie on one pool. */
    int64_t size, min_size, used_bytes;
    const char *device_class; /* NULL if the pool uses all OSDs. */
    bool has_unknown_rule;    /* Its CRUSH rule may take any one class. */
};

struct inventory_volume {
    struct inventory_part part;
    struct inventory_cluster *cluster; /* NULL: a datastore, which any cluster may use */
    const char *title; /* The name of the cluster resource; `part.name` is the volume's folder. */
    /* A share's protocol, as the scenario language spells it, or NULL if the volume is not a
     * share. */
    const char *protocol;
    struct inventory_host *owner;
    struct inventory_ceph_pool ceph; /* All 0 unless the volume is on Ceph. */
    /* For a datastore: whether only one host reaches it, and whether it has become a volume. */
    bool is_local, is_used;
    int64_t size_bytes, stored_bytes;
    int64_t saved_bytes;      /* the memory of its VMs, which a quick migration saves there */
    int64_t state_file_bytes; /* The part of that for which Hyper-V keeps files at all times. */
    bool knows_free;
    int64_t free_bytes;
    int64_t real_bytes; /* Its real size if `size_bytes` had to be larger; otherwise 0. */
};

struct inventory_disk {
    const char *path;
    int64_t size_bytes, used_bytes;
    bool fixed, is_scsi, is_raw;
    bool is_excluded;                /* The VM's replica lacks the disk. */
    bool is_local;                   /* The disk is on the host, even if the VM is clustered. */
    struct inventory_volume *volume; /* NULL if the disk is in the host's local storage. */
};

/* What serves the images of CDs: a storage with disks of VMs, the QDevice's machine, the VM's
 * host, or else a machine of its own. */
struct inventory_cd_server {
    enum {
        INVENTORY_CD_ON_SHARE,
        INVENTORY_CD_ON_WITNESS,
        INVENTORY_CD_ON_HOST,
        INVENTORY_CD_ON_CLIENT
    } kind;
    const char *storage;            /* The name of the storage. */
    struct inventory_volume *share; /* Only on a share. */
    const char *key;                /* This and the networks are only for a client. */
    struct inventory_list networks;
};

enum inventory_answer {
    INVENTORY_UNASKED,
    INVENTORY_BLANK,
    INVENTORY_YES,
    INVENTORY_NO,
    INVENTORY_ANSWERS
};

/* A CPU type as the scenario language spells it, and as its enum. Both are 0 for that of the host. */
struct inventory_cpu_type {
    const char *word;
    int type;
};

/* A copy of a VM, as the export of the site that keeps it lists it. */
struct inventory_replica {
    const char *name;
    const char *id, *path; /* The VM's ID, and the path of a disk. Either may be NULL. */
    struct inventory_host *host;
    struct inventory_list networks;
    bool clustered, is_extended;
    bool is_claimed; /* Its primary VM is in the inventory. */
};

struct inventory_checkpoint {
    const char *name;          /* May be NULL. */
    int64_t age_s, size_bytes; /* Each is 0 if unknown. */
};

/* What has been read about a VM's replication. Each figure is 0 if unknown. */
struct inventory_replication_state {
    const char *state; /* As the scenario language spells it, or NULL while it replicates. */
    int64_t age_s, pending_bytes, changes_bps;
};

/* A VM's disk load. */
struct inventory_io {
    bool is_measured;
    int64_t requests, written_bps;            /* The means. The first is 0 if unknown. */
    int64_t rate, size_bytes, writes_percent; /* The load that stands for them in a run. */
};

struct inventory_vm {
    struct inventory_part part;
    const char *id, *object, *path, *evc;
    struct inventory_host *host;
    struct inventory_cluster *cluster; /* Used only if the VM's host is not known. */
    bool clustered, off, compatible, is_dynamic;
    struct inventory_cpu_type cpu_type;
    enum inventory_answer ha; /* What the column HA of a spreadsheet says. */
    bool is_ignored;          /* The VM is no HA resource of its Proxmox VE cluster. */
    /* For an HA resource of the real cluster, why it cannot fail over; otherwise NULL. */
    const char *ha_obstacle;
    bool is_container, has_gpu_partition, is_of_vsphere;
    bool needs_its_host;                 /* The VM starts only with a device or file of its host. */
    struct inventory_list storage_hosts; /* The hosts with its storages; empty if all have them. */
    struct inventory_list cd_servers;
    int64_t used_memory_bytes; /* What it takes from a host of Proxmox VE; 0 if unknown. */
    int64_t memory_bytes, minimum_bytes, maximum_bytes, demand_bytes, assigned_bytes;
    int64_t vcpus, load_percent; /* The load is that of each vCPU. */
    int64_t host_load_percent;   /* Hyper-V gives it as a share of the whole host instead. */
    /* The totals of all the VM's disks, for when the disks are not listed. */
    int64_t capacity_bytes, used_bytes;
    int64_t consumed_bytes; /* The space used in the guest's file systems. */
    int64_t listed_disk_count;
    bool lists_disks, lists_networks;
    struct inventory_list disks, networks, preferred_owners, possible_owners;
    const char *priority; /* The failover priority, as the scenario language spells it. */
    const char *anti_affinity, *affinity;
    const char *replica_server;
    const char *role;                  /* The name of its cluster role, or NULL. */
    struct inventory_list start_roles; /* The names of the roles that start before it. */
    struct inventory_list start_after; /* The VMs among those roles. */
    /* With a `replica_cluster`, this is any of its hosts. */
    struct inventory_host *replica_host;
    struct inventory_cluster *replica_cluster; /* NULL if a single host keeps the replica. */
    struct inventory_volume *replica_volume;   /* Only with a `replica_cluster`. */
    struct inventory_replica *replica;         /* NULL if no export lists the replica. */
    struct inventory_list replica_networks;    /* At another site, one for each of `networks`. */
    int64_t replica_s, replica_points;
    struct inventory_replication_state replication;
    struct inventory_list checkpoints;
    struct inventory_io io;
    int64_t mean_mhz; /* The metered use of all its vCPUs, or 0. */
};

enum inventory_kind {
    INVENTORY_NETWORKS,
    INVENTORY_CLUSTERS,
    INVENTORY_HOSTS,
    INVENTORY_VOLUMES,
    INVENTORY_VMS,
    INVENTORY_KINDS
};

struct table_kind;

struct inventory_table {
    const char *file; /* The table's name in messages. */
    const char *name; /* The name of the sheet, or of the file without its folder. */
    /* The workbook that contains the table, or NULL if the table is a file of its own. */
    const char *workbook;
    char *text; /* UTF-8, from malloc */
    const struct table_kind *kind;
};

struct inventory {
    struct arena arena;
    struct inventory_part whole; /* Holds the notes that concern no single part. */
    struct inventory_list parts[INVENTORY_KINDS];
    struct inventory_list replicas;
    struct inventory_list remarks;  /* assumptions_write lists each note with its part here. */
    struct inventory_list measured; /* The lines that tell what the task logs have shown. */
    struct inventory_site *site;    /* The site of the parts that are added next (I4). */
    bool has_one_site;              /* All files describe one site (L2 of earlier_import.h). */
    /* The sites that have hosts, and the lines between them. inventory_complete fills both. */
    struct inventory_list sites, lines;
    /* Maps a lowercase name to the index of the last part added with that name. */
    json_t *positions[INVENTORY_KINDS];
    int64_t uplink_bps; /* The rate of the fastest NIC among hosts that could not be identified. */
    const char *exported; /* The time of the oldest export, as the scenario spells it, or NULL. */
    char error[INVENTORY_ERROR_SIZE]; /* The first error, or empty. */
};

void inventory_init(struct inventory *inventory);
void inventory_close(struct inventory *inventory);

/* Records an error unless there is one already (I2). Always returns false. */
__attribute__((format(printf, 2, 3))) bool inventory_fail(struct inventory *inventory,
                                                          const char *format, ...);
bool inventory_failed(const struct inventory *inventory);
/* Adds a note to a part, unless the part has the same note already. */
__attribute__((format(printf, 4, 5))) void inventory_note(struct inventory *inventory,
                                                          struct inventory_part *part,
                                                          enum topic topic, const char *format,
                                                          ...);
/* The same for a note that ends when the user sets `key` of the part. `key` is borrowed. */
__attribute__((format(printf, 5, 6))) void inventory_note_key(struct inventory *inventory,
                                                              struct inventory_part *part,
                                                              enum topic topic, const char *key,
                                                              const char *format, ...);
/* Adds a note about the whole that is a warning. */
__attribute__((format(printf, 3, 4))) void inventory_warn(struct inventory *inventory,
                                                          enum topic topic, const char *format,
                                                          ...);
/* Adds a setting to a part, unless the key is already set. Both strings are borrowed. */
void inventory_set(struct inventory *inventory, struct inventory_part *part, const char *key,
                   const char *value);
/* Returns the value of a setting, or NULL. */
const char *inventory_setting(const struct inventory_part *part, const char *key);
bool inventory_has_setting(const struct inventory_part *part, const char *key);
/* Adds a placement rule, of a kind such as "Anti Affinity" or "SameNode", to a VM. A rule that
 * cannot be expressed becomes a note. `name` is borrowed. */
void inventory_add_rule(struct inventory *inventory, struct inventory_vm *vm, const char *kind,
                        const char *name);

/* Puts the team of a network on two switches, as a guess. */
void inventory_guess_two_switches(struct inventory *inventory, struct inventory_network *network);

/* Takes the time of an export, such as "2027-02-02 10:00", if it is the oldest so far. */
void inventory_date(struct inventory *inventory, const char *time);
bool inventory_lists(struct inventory_list list, const void *item);

/* Gives a host the memory and cores that it lacks, and notes those that differ from its own. */
void inventory_add_figures(struct inventory *inventory, struct inventory_host *host,
                           const struct inventory_hardware *figures);

static inline int64_t inventory_round_up(int64_t value, int64_t step)
{
    return (value + step - 1) / step * step;
}

/* Clamps a value to the range that the scenario language allows, and notes a change. An unknown
 * value stays 0. */
void inventory_limit(struct inventory *inventory, struct inventory_part *part, enum topic topic,
                     const char *what, int64_t *value, int64_t least, int64_t most);

void inventory_append(struct inventory *inventory, struct inventory_list *list, void *item);
void inventory_append_once(struct inventory *inventory, struct inventory_list *list, void *item);

/* Adds and returns a new part, even if others have the same name. Exceeding INVENTORY_PARTS_MAX
 * records an error, but the part is still returned. */
void *inventory_add(struct inventory *inventory, enum inventory_kind kind, const char *name);
/* Returns the last part added with this name, or NULL if there is none. It searches only the
 * current site if that is an export's, or if the part is a network (I4). */
void *inventory_find(struct inventory *inventory, enum inventory_kind kind, const char *name);
void *inventory_find_or_add(struct inventory *inventory, enum inventory_kind kind,
                            const char *name);
/* Returns a new site, and makes it the current one. */
struct inventory_site *inventory_add_site(struct inventory *inventory);
/* Removes the parts that have `is_dropped` set. */
void inventory_sweep(struct inventory *inventory);
/* Returns the length of a host's name without its domain. An IP address has no domain. */
size_t inventory_short_length(const char *name);

/* ---- the steps ---- */

/* Parses UTF-8 text as JSON, which the caller releases. Returns NULL after an error. `file` is the
 * name to use in messages. */
json_t *inventory_parse_json(struct inventory *inventory, const char *file, const char *text);
/* Reads the JSON of Export-OrreryInventory.ps1, and returns the site that it describes (I4). */
struct inventory_site *inventory_read_export(struct inventory *inventory, const char *file,
                                             json_t *document);
/* Returns whether such JSON lists a host or a cluster. */
bool inventory_json_has_hosts(const json_t *document);
/* Reads such JSON into the current site. */
void inventory_read_json(struct inventory *inventory, const char *file, json_t *document);

/* Reads what only several rows together show, such as two spellings of a host, or warns of it. */
void inventory_compare_rows(struct inventory *inventory);
/* Makes two hosts one, with a warning. inventory_sweep then removes `dropped`. */
void inventory_merge_hosts(struct inventory *inventory, struct inventory_host *kept,
                           struct inventory_host *dropped);
/* Merges the hosts that the tables name differently, and warns where the tables disagree. */
void inventory_match_hosts(struct inventory *inventory);
/* Leaves out all but the clusters of this name. */
void inventory_keep_cluster(struct inventory *inventory, const char *name);
/* Guesses every value that a scenario needs and the files did not give. */
void inventory_complete(struct inventory *inventory);
/* These functions are steps of inventory_complete. They run in this order, once each VM has a host
 * and each cluster has its nodes. */
void inventory_gather_sites(struct inventory *inventory);
void inventory_complete_replicas(struct inventory *inventory);
void inventory_complete_storage(struct inventory *inventory);
void inventory_complete_hosts(struct inventory *inventory);
void inventory_complete_networks(struct inventory *inventory);
void inventory_connect_sites(struct inventory *inventory);
void inventory_complete_state(struct inventory *inventory);
/* Turns off the VMs that have failed, or whose hosts are down. It precedes the steps above. */
void inventory_stop_vms(struct inventory *inventory);
bool inventory_is_down(const struct inventory_host *host);
/* Returns the volume's name in a path such as "C:\ClusterStorage\Volume1\..." or "[datastore1]
 * ...", or NULL for another path. */
const char *inventory_volume_in(struct inventory *inventory, const char *path);
/* Gives each part its key and label. */
void inventory_name_parts(struct inventory *inventory);
/* Prints text from an input file as a quoted YAML value on one line. */
void inventory_print_text(FILE *out, const char *text);
/* Returns the scenario's text without its assumptions, which the caller frees. */
char *inventory_print(const struct inventory *inventory);

#endif
