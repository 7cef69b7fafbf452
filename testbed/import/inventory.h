/* testbed/import/inventory.h - a real cluster, as far as the files that describe it go.
 *
 *     JSON, tables ──read──► inventory ──complete──► inventory ──print──► scenario, questions
 *
 * The readers fill in what a file says and leave the rest 0 or NULL. inventory_complete decides
 * all that a scenario needs besides.
 *
 *  I1. Whatever is not taken from a file leaves a note at its part, which becomes a comment.
 *  I2. Only the first error is kept. After it the inventory is only good for closing.
 *  I3. Names are compared without regard to case, as Windows does. */
#ifndef ORRERY_TESTBED_INVENTORY_H
#define ORRERY_TESTBED_INVENTORY_H

#include <jansson.h>

#include "sim/types.h"
#include "words/arena.h"

#define INVENTORY_PARTS_MAX  16384u /* of each kind */
#define INVENTORY_ERROR_SIZE 1024u
#define INVENTORY_MIB        (INT64_C(1) << 20)
#define INVENTORY_GIB        (INT64_C(1) << 30)
#define INVENTORY_TIB        (INT64_C(1) << 40)

/* What a host may spend on a VM besides its memory, also in a scaled run. */
#define INVENTORY_VM_OVERHEAD (256 * INVENTORY_MIB)
/* The guessed I/O of a VM stays within so much of its disk, lest it fill a thin volume. */
#define INVENTORY_IO_SPAN (256 * INVENTORY_MIB)

#define INVENTORY_NO_HEADER                                                                        \
    "no row is a header that Orrery knows: Get-VM has the columns Name and MemoryStartup, and "    \
    "RVTools' vInfo has VM and Memory"

struct inventory_list {
    void **items;
    uint32_t count;
};

/* A loop over a list of `struct inventory_TYPE`, which may grow meanwhile. NAME_at counts from 0.
 * `break` does not leave it. */
#define INVENTORY_EACH(type, name, list)                                                           \
    for (uint32_t name##_at = 0, name##_once = 1; name##_at < (list).count;                        \
         name##_at++, name##_once = 1)                                                             \
        for (struct inventory_##type * (name) = (list).items[name##_at]; name##_once;              \
             name##_once = 0)

/* A key of the language that needs no decision: "failover.period" is "2h". */
struct inventory_setting {
    const char *key, *value;
};

/* The first member of each of the structs below. */
struct inventory_part {
    const char *name;            /* the real one */
    const char *key, *label;     /* in the scenario; no label if the key says it all */
    struct inventory_list notes; /* texts */
    struct inventory_list settings;
    const char *server; /* the vCenter that has it */
    bool is_dropped;    /* inventory_sweep takes it away */
    void *namesake;     /* the part of this kind that was added before with this name */
};

/* How hosts reach an array. */
enum inventory_bus { INVENTORY_ISCSI, INVENTORY_FIBRE_CHANNEL, INVENTORY_SAS, INVENTORY_BUSES };

/* The setting of a cluster whose array is on a fabric. */
#define INVENTORY_BUS_KEY "networks.kind"

struct inventory_network {
    struct inventory_part part;
    int64_t rate_bps;
    const char *role; /* a word of the language */
    bool has_vms, has_storage;
    enum inventory_bus bus;            /* of one that has storage */
    const char *kind;                  /* a word of the language; NULL: Ethernet */
    struct inventory_network *carrier; /* the network that stands for this one, if another does */
};

enum inventory_witness {
    INVENTORY_WITNESS_UNKNOWN,
    INVENTORY_WITNESS_NONE,
    INVENTORY_WITNESS_DISK,
    INVENTORY_WITNESS_SHARE,
};

#define INVENTORY_MIRROR_KEY  "volumes.mirror" /* the setting of a cluster that has a pool */
#define INVENTORY_POOL_DRIVES 4                /* in each host */

struct inventory_cluster {
    struct inventory_part part;
    const char *datacenter;
    bool is_listed;       /* in vCluster */
    bool has_agreed_host; /* one that both vInfo and vHost have */
    int64_t listed_host_count;
    int64_t build; /* of Windows */
    enum inventory_witness witness;
    int64_t heartbeat_ms, heartbeat_threshold;
    int64_t isolation_s; /* negative: unknown */
    const char *quorum;  /* a word of the language */
    struct inventory_list hosts, volumes, shares, migration_networks;
    enum inventory_bus bus;
    uint32_t guessed_count;      /* VMs whose host was guessed */
    int64_t copies, drive_bytes; /* of its pool; 0 if its volumes are on an array */
    const char *array_key, *filer_key, *share_key, *drain_key;
};

struct inventory_hardware {
    int64_t memory_bytes, cores;
    int64_t uplink_bps;                     /* its fastest NIC */
    const char *processor, *best_evc;       /* as its maker and as VMware call it */
    const char *cpu;                        /* a word of the language */
    bool hides_features, may_hide_features; /* EVC is on; that is not known */
};

struct inventory_host {
    struct inventory_part part;
    struct inventory_cluster *cluster;
    struct inventory_hardware hardware;
    int64_t migrations_max;
    bool no_vote;
    bool is_listed, stands_alone; /* vHost has it; without a cluster */
    bool has_vms;
    int64_t listed_vm_count;
    struct inventory_list vms;
    /* What its VMs need: to start, at their demand, the largest of them, and on its disks. */
    int64_t running_bytes, busy_bytes, largest_bytes, stored_bytes;
};

struct inventory_volume {
    struct inventory_part part;
    struct inventory_cluster *cluster; /* NULL: a datastore, which any cluster may use */
    const char *title;                 /* its name as a resource, where `part` has its folder */
    const char *protocol;              /* of a share, as a word of the language; else NULL */
    struct inventory_host *owner;
    bool is_local, is_used; /* of a datastore: one host has it; it has become a volume */
    int64_t size_bytes, stored_bytes;
    int64_t saved_bytes; /* the memory of its VMs, which a quick migration saves there */
};

struct inventory_disk {
    const char *path;
    int64_t size_bytes, used_bytes;
    bool fixed, is_scsi, is_raw;
    struct inventory_volume *volume; /* NULL: on its host */
};

struct inventory_vm {
    struct inventory_part part;
    const char *id, *object, *path, *evc;
    struct inventory_host *host;
    struct inventory_cluster *cluster; /* only of one whose host is not known */
    bool clustered, off, compatible, is_dynamic;
    int64_t memory_bytes, minimum_bytes, maximum_bytes, demand_bytes, assigned_bytes;
    int64_t vcpus, load_percent;
    int64_t capacity_bytes, used_bytes; /* of all its disks, where these are not listed */
    int64_t consumed_bytes;             /* in the guest's file systems */
    int64_t listed_disk_count;
    bool lists_disks, lists_networks;
    struct inventory_list disks, networks, preferred_owners, possible_owners;
    const char *priority; /* a word of the language */
    const char *anti_affinity, *affinity;
    const char *replica_server;
    struct inventory_host *replica_host;
    int64_t replica_s, replica_points;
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
    const char *file;     /* what messages call it */
    const char *name;     /* of the sheet, or of the file without its folder */
    const char *workbook; /* NULL: it is a file of its own */
    char *text;           /* UTF-8, from malloc */
    const struct table_kind *kind;
};

struct inventory {
    struct arena arena;
    struct inventory_part whole; /* for the notes on no single part */
    struct inventory_list parts[INVENTORY_KINDS];
    json_t *positions[INVENTORY_KINDS]; /* by name in lower case: the last one added */
    struct inventory_list warnings;     /* those notes of `whole` that the terminal shows too */
    int64_t uplink_bps;                 /* the fastest NIC of hosts that are not known */
    char error[INVENTORY_ERROR_SIZE];   /* empty: none */
};

void inventory_init(struct inventory *inventory);
void inventory_close(struct inventory *inventory);

/* Returns false. */
__attribute__((format(printf, 2, 3))) bool inventory_fail(struct inventory *inventory,
                                                          const char *format, ...);
bool inventory_failed(const struct inventory *inventory);
/* A part gets the same note only once. */
__attribute__((format(printf, 3, 4))) void inventory_note(struct inventory *inventory,
                                                          struct inventory_part *part,
                                                          const char *format, ...);

__attribute__((format(printf, 2, 3))) void inventory_warn(struct inventory *inventory,
                                                          const char *format, ...);
/* Of two values for one key, the first stays. Both texts are borrowed. */
void inventory_set(struct inventory *inventory, struct inventory_part *part, const char *key,
                   const char *value);
bool inventory_has_setting(const struct inventory_part *part, const char *key);
/* A rule of placement, of a kind such as "Anti Affinity" or "SameNode". `name` is borrowed. */
void inventory_add_rule(struct inventory *inventory, struct inventory_vm *vm, const char *kind,
                        const char *name);

static inline int64_t inventory_round_up(int64_t value, int64_t step)
{
    return (value + step - 1) / step * step;
}

static inline int64_t inventory_larger(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

/* Brings a value within the range of the language. One that is not known stays 0. */
void inventory_limit(struct inventory *inventory, struct inventory_part *part, const char *what,
                     int64_t *value, int64_t least, int64_t most);

void inventory_append(struct inventory *inventory, struct inventory_list *list, void *item);
void inventory_append_once(struct inventory *inventory, struct inventory_list *list, void *item);

/* A new part, whatever others have its name. One too many is an error, but is still returned. */
void *inventory_add(struct inventory *inventory, enum inventory_kind kind, const char *name);
/* NULL if there is none. */
void *inventory_find(struct inventory *inventory, enum inventory_kind kind, const char *name);
void *inventory_find_or_add(struct inventory *inventory, enum inventory_kind kind,
                            const char *name);
/* Takes away the parts that are dropped. */
void inventory_sweep(struct inventory *inventory);
/* The length of a host's name without its domain. An IP address has no domain. */
size_t inventory_short_length(const char *name);

/* ---- the steps ---- */

/* `text` is UTF-8, and `file` what messages call it. */
void inventory_read_json(struct inventory *inventory, const char *file, const char *text);

/* Where tables call the same hosts differently, makes one host of two, and warns. */
void inventory_match_hosts(struct inventory *inventory);
/* Leaves out all but the clusters of this name. */
void inventory_keep_cluster(struct inventory *inventory, const char *name);
void inventory_complete(struct inventory *inventory);
/* Two steps of that, in this order, once each VM has a host and each cluster its nodes. */
void inventory_complete_storage(struct inventory *inventory);
void inventory_complete_hosts(struct inventory *inventory);
/* Gives each part its key and label. */
void inventory_name_parts(struct inventory *inventory);
/* The scenario; the caller frees it. */
char *inventory_print(const struct inventory *inventory);

#endif
