/* language/vms/scenario_vms.h - the VMs of a scenario and their guests.
 *
 * The rules S1 to S6 of scenario.h hold here. */
#ifndef ORRERY_LANGUAGE_SCENARIO_VMS_H
#define ORRERY_LANGUAGE_SCENARIO_VMS_H

#include "language/hosts/scenario_ha.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_qos.h"
#include "language/storage/scenario_replica.h"
#include "language/vms/scenario_memory.h"
#include "language/vms/scenario_phases.h"
#include "sim/content_layout.h"

enum scenario_order { SCENARIO_UNIFORM, SCENARIO_SEQUENTIAL, SCENARIO_ZIPF };
enum scenario_page_class { SCENARIO_PAGES_RANDOM, SCENARIO_PAGES_COMPRESSIBLE };

struct scenario_content {
    const struct yaml_node *source;
    int64_t zero_ppb,
        compressible_ppb; /* together at most QUANTITY_WHOLE_PPB; the rest is random */
    enum content_zero_at zero_at;
};

/* A load that writes or reads guest memory. Its range is within the VM's memory, and both ends
 * are page-aligned. */
struct scenario_load {
    const struct yaml_node *source;
    int64_t pages_bytes; /* size of the range */
    int64_t start_bytes; /* start of the range */
    int64_t touch_per_hour;
    enum scenario_order order;
    enum scenario_page_class page_class; /* what a written page becomes; not for readers */
    int64_t spread_bytes;          /* If above 0, the pages are scattered over this much memory. */
    struct scenario_phases phases; /* The changes of `touch_per_hour` over time. */
};

/* A dirty rate as it was measured. */
struct scenario_dirty {
    const struct yaml_node *source; /* NULL: none */
    int64_t rate_bps, interval_ns;
    int64_t long_rate_bps, long_interval_ns;
    int64_t working_set_bytes, spread_bytes;
    enum scenario_page_class page_class;
    struct scenario_phases phases; /* The changes of `rate_bps` over time. */
};

struct scenario_trace {
    const struct yaml_node *source; /* NULL if the guest replays no trace. */
    const char *file;               /* as written: relative to scenario.directory */
    int64_t speed_ppb;              /* 2 * QUANTITY_WHOLE_PPB: intervals last half as long */
    int64_t start_ns;               /* begin this far into the trace, in its own time */
    int64_t offset_bytes;           /* The page-aligned RAM address of frame 0 of the trace. */
    enum scenario_page_class page_class;
};

/* Guests that come with the program: language/vms/shipped_traces.h. */
enum scenario_like {
    SCENARIO_LIKE_NONE,
    SCENARIO_LIKE_REDIS,
    SCENARIO_LIKE_PGBENCH,
    SCENARIO_LIKE_SQLITE,
    SCENARIO_LIKE_CC1,
    SCENARIO_LIKE_IDLE,
    SCENARIO_LIKE_BOOT,
    SCENARIO_LIKES
};

/* A request/response server; ports that only a `request` of the timeline names are served without work. */
struct scenario_service {
    const struct yaml_node *source;
    int64_t port;
    int64_t work_ns; /* how long each request is worked on */
};

/* Requests of a guest to one of its disks. */
struct scenario_io {
    const struct yaml_node *source;
    int64_t disk; /* The number of the VM's disk, from 1. */
    int64_t size_bytes, depth;
    int64_t align_bytes; /* QUANTITY_ABSENT: as size_bytes */
    enum scenario_order order;
    int64_t writes_ppb;
    int64_t fua_ppb;           /* The share of writes with FUA; QUANTITY_ABSENT for none. */
    int64_t burst;             /* The requests per burst; QUANTITY_ABSENT for single requests. */
    int64_t requests_per_hour; /* QUANTITY_ABSENT: as fast as they are answered */
    struct scenario_phases phases; /* The changes of `requests_per_hour` over time. */
    int64_t flush_every;           /* The number of writes between flushes; 0 for no flushes. */
    int64_t start_bytes;
    int64_t span_bytes; /* QUANTITY_ABSENT: to the end */
    enum scenario_page_class page_class;
    /* In a scaled-down scenario, the request rate at full size, if the requests are evenly
     * spaced. */
    int64_t full_per_hour;
};

struct scenario_ledger {
    const struct yaml_node *source;
    int64_t disk;
    int64_t records; /* The number of records that the ledger has room for. */
    int64_t batch;
    int64_t every_ns;
    int64_t start_bytes;
};

/* ---- guests that are machines ---- */
enum scenario_machine { SCENARIO_MODEL, SCENARIO_PC };
enum scenario_pc_board { SCENARIO_LEGACY_BOARD, SCENARIO_ACPI_BOARD, SCENARIO_HYPER_V_BOARD };
enum scenario_pc_nic {
    SCENARIO_VIRTIO,
    SCENARIO_NE2000,
    SCENARIO_VMBUS_NIC,
    SCENARIO_VIRTIO_OFFLOAD
};
enum scenario_pc_bus { SCENARIO_ON_VIRTIO, SCENARIO_ON_VMBUS };
enum scenario_boot_kind {
    SCENARIO_BOOT_NONE,
    SCENARIO_BOOT_KERNEL,
    SCENARIO_BOOT_MULTIBOOT,
    SCENARIO_BOOT_ROM,
    SCENARIO_BOOT_PROGRAM,
    SCENARIO_BOOT_DISK
};

/* What a PC boots. One of `kernel`, `multiboot`, `rom`, `program` and `disk` is given, and
 * `kind` says which. */
struct scenario_boot {
    const struct yaml_node *source;
    int kind;
    const char *kernel, *multiboot, *rom; /* File names. */
    int program;                          /* An index into guest_programs. */
    const char *disk;                     /* The file with the content of the first disk. */
    const char *initrd;                   /* The initrd, or the module of a Multiboot image. */
    const char *symbols;                  /* a System.map or ELF file */
    const char *cmdline; /* `{address}` and `{prefix}` stand for those of the VM's first NIC */
};

enum scenario_reset { SCENARIO_RESET_UNSPECIFIED, SCENARIO_RESET_STOPS, SCENARIO_RESET_REBOOTS };
enum scenario_watchdog { SCENARIO_NO_WATCHDOG, SCENARIO_I6300ESB };

struct scenario_fence_agent {
    const struct yaml_node *source; /* NULL if the guest has no fence agent. */
    int64_t delay_ns;
    struct scenario_parts targets;
};

/* The command that says whether a guest's software has recovered (servers/services/health_check.h). */
struct scenario_healthy {
    const struct yaml_node *source;
    const char *run; /* NULL if the guest has no such command. */
    int64_t timeout_ns;
};

struct scenario_cpu_feature {
    const struct yaml_node *source;
    int bit; /* The number of its bit among X86_HAS_*. */
};

/* The hypervisor that boots before the Linux of a guest's image. */
struct scenario_xen {
    const struct yaml_node *source; /* NULL: none */
    bool is_enabled;
    const char *from, *options; /* NULL if not given. */
};

struct scenario_guest {
    const struct yaml_node *source;
    enum scenario_machine machine;
    bool compatible;
    int cpu_type; /* An enum scenario_cpu_type. */
    /* The settings of a PC. */
    int cpu; /* The processor model, as an index for x86_model_at. */
    struct scenario_cpu_feature *cpu_without;
    uint32_t cpu_without_count;
    const struct x86_model
        *reduced_cpu; /* Derived: the model without those features, or NULL if there are none. */
    int64_t clock_hz;
    const char *date; /* NULL if not given. */
    enum scenario_pc_board board;
    enum scenario_pc_nic nic;
    enum scenario_pc_bus disk_controller, balloon_device;
    int64_t heartbeat_timeout_ns; /* May be QUANTITY_ABSENT. */
    /* scenario_fencing.h applies the defaults of these four. */
    enum scenario_reset reset;
    int64_t reboot_ns;
    enum scenario_watchdog watchdog;
    struct scenario_fence_agent fence_agent;
    struct scenario_boot boot;
    /* The file that receives the console output. Like other outputs, it is relative to the
     * current directory. */
    const char *console;
    /* The settings of a PC with an image (scenario_images.h). */
    const char *image_name;
    const struct scenario_image *image; /* Derived from `image_name`. */
    struct scenario_program *programs;  /* The guest's `services`. */
    uint32_t program_count;
    struct scenario_word *writable, *tmpfs, *aliases;
    uint32_t writable_count, tmpfs_count, alias_count;
    const char *hostname, *address;
    uint32_t ip4;        /* Derived from `address`, in host byte order; 0 without it. */
    uint32_t root_count; /* Derived: how many different images its isolated containers have. */
    int file_system;     /* enum scenario_file_system */
    int64_t commit_ns;   /* The commit interval of ext4, or QUANTITY_ABSENT. */
    bool has_systemd;    /* The rules also set it if a service is a unit. */
    bool units_may_crash;
    bool has_kvm;
    bool randomizes_addresses;
    struct scenario_xen xen;
    struct scenario_healthy healthy;
    /* The settings of a model guest. */
    struct scenario_content content;
    struct scenario_load *writers;
    uint32_t writer_count;
    struct scenario_dirty dirty;
    /* Derived: `writers`, followed by the writer for `dirty`. */
    const struct scenario_load *all_writers;
    uint32_t all_writer_count;
    int64_t time_of_day_ns; /* The time of day at which the run starts. */
    struct scenario_load *reads;
    uint32_t read_count;
    struct scenario_trace trace;
    enum scenario_like like;
    int64_t scale;          /* The number of copies of the `like` guest, side by side. */
    int64_t like_speed_ppb; /* The replay speed of the `like` guest, as for a trace. */
    int64_t load_ppb;       /* share of each vCPU that is used */
    struct scenario_demand demand;
    struct scenario_balloon balloon;
    struct scenario_service *services;
    uint32_t service_count;
    struct scenario_tcp tcp;
    struct scenario_io *io;
    uint32_t io_count;
    struct scenario_ledger *ledgers;
    uint32_t ledger_count;
};

static inline bool scenario_guest_has_xen(const struct scenario_guest *guest)
{
    return guest->xen.source != NULL && guest->xen.is_enabled;
}

/* Returns whether the guest sees the same processor on every node that can run it. */
static inline bool scenario_has_fixed_cpu(const struct scenario_guest *guest)
{
    return guest->machine == SCENARIO_PC || guest->cpu_type != SCENARIO_TYPE_HOST;
}

/* The form in which a disk of a VM is stored on its place. */
enum scenario_disk_as {
    SCENARIO_AS_PART,
    SCENARIO_AS_WHOLE,
    SCENARIO_AS_VHD,
    SCENARIO_AS_FIXED_VHD,
    SCENARIO_AS_VHDX,
    SCENARIO_AS_FIXED_VHDX
};
static inline bool scenario_as_grows(enum scenario_disk_as as)
{
    return as == SCENARIO_AS_VHD || as == SCENARIO_AS_VHDX;
}
static inline bool scenario_as_is_fixed(enum scenario_disk_as as)
{
    return as == SCENARIO_AS_FIXED_VHD || as == SCENARIO_AS_FIXED_VHDX;
}
static inline bool scenario_as_is_vhdx(enum scenario_disk_as as)
{
    return as == SCENARIO_AS_VHDX || as == SCENARIO_AS_FIXED_VHDX;
}

/* A disk of a VM. It occupies a range of a disk or LUN, which the loader chooses. */
struct scenario_vm_disk {
    const struct yaml_node *source;
    int64_t size_bytes;
    const char
        *place; /* "local": the first disk of its node with room; or the name of a disk or LUN */
    enum scenario_disk_as as;
    const char *file, *parent; /* Paths on a shared volume, or NULL if not given. */
    int64_t used_bytes;        /* The amount of initial data at the end of the disk. */
    enum scenario_page_class page_class;
    bool replicate;
    int bus;       /* enum scenario_bus of language/storage/scenario_layout.h */
    bool attached; /* The disk is attached at the start. */
    /* The loader derives the fields below. */
    /* The largest size that a `resize-disk` gives the disk at any site, or 0 if none does. */
    int64_t grown_bytes;
    bool is_created;         /* An `add-disk` creates the disk, and is its `source`. */
    const char *name;        /* "web/disk1": what node software calls it */
    struct scenario_part on; /* The disk's place (scenario_places.h), or SCENARIO_NO_PART. */
    int64_t start_bytes;     /* The offset on the disk that underlies the place. */
    int64_t takes_bytes;     /* The space taken on the place; for a VHD, more than `size_bytes`. */
    /* If not 0, the most space that the dynamic file gets on an overcommitted place. */
    int64_t share_bytes;
    const char *path; /* The path of the disk's file if the place holds files; otherwise NULL. */
};

static inline bool scenario_disk_is_placed(const struct scenario_vm_disk *disk)
{
    return disk->on.kind != SCENARIO_NO_PART;
}

/* Returns the largest size that the disk ever has. */
static inline int64_t scenario_disk_largest(const struct scenario_vm_disk *disk)
{
    return disk->grown_bytes > 0 ? disk->grown_bytes : disk->size_bytes;
}

/* Gratuitous ARPs of a VM that has just arrived: the first at once, the gap grows by `step` up to `spacing_max`. */
struct scenario_announce {
    const struct yaml_node *source;
    int64_t count;
    int64_t spacing_ns, step_ns, spacing_max_ns;
};

/* How a cluster keeps a VM running; language/hosts/scenario_groups.h has the rest. */
struct scenario_failover {
    const struct yaml_node *source;
    int priority; /* enum group_priority */
    struct scenario_indices preferred, possible;
    struct scenario_parts start_after;
    const char *anti_affinity, *affinity;
    int64_t boot_ns;
    int64_t restarts, restart_period_ns, failovers, failover_period_ns;
    int64_t failback_ns, failback_from_ns, failback_for_ns;
    enum {
        SCENARIO_OFFLINE_SHUT_DOWN,
        SCENARIO_OFFLINE_SAVE,
        SCENARIO_OFFLINE_TURN_OFF
    } offline_action;
    int64_t retry_ns, heartbeat_timeout_ns; /* 0: never */
    bool protected_networks;
    int64_t isolation_ns;
};

struct scenario_snapshots {
    const struct yaml_node *source;
    enum { SCENARIO_STANDARD, SCENARIO_PRODUCTION } type;
    bool live_merge, live_export;
    struct scenario_old_snapshot *existing;
    uint32_t existing_count;
};

struct scenario_vm {
    const struct yaml_node *source;
    const char *name;
    struct scenario_label label;
    uint32_t node;    /* The node on which the VM starts. */
    uint32_t cluster; /* The cluster that keeps the VM running, or SIM_NONE. */
    bool running;     /* The VM runs at the start. */
    enum scenario_health state;
    const char *lock; /* Read it with scenario_vm_is_locked. */
    bool starts_with_node;
    bool always_starts; /* It starts with its node even if it was off. */
    int stop_action;    /* enum vms_stop_action */
    enum { SCENARIO_FULL_FAILS, SCENARIO_FULL_PAUSES } when_full;
    bool has_backup_service;
    enum {
        SCENARIO_MIGRATES_LIVE,
        SCENARIO_MIGRATES_QUICK,
        SCENARIO_MIGRATES_NEVER,
        SCENARIO_MIGRATES_BY_RESTART
    } migration;
    enum { SCENARIO_STATE_NONE, SCENARIO_STATE_IF_SAVED, SCENARIO_STATE_ALWAYS } state_file;
    bool starts_without_disk;
    struct scenario_parts cds;        /* The shares, volumes and clients that hold its CDs. */
    struct scenario_parts devices_on; /* The nodes that have its devices; empty if it needs none. */
    struct scenario_snapshots snapshots;
    struct scenario_failover failover;
    struct scenario_ha_resource ha;
    int64_t startup_bytes; /* The value of the key `memory`. */
    int64_t used_bytes;    /* May be QUANTITY_ABSENT; see scenario_used_memory. */
    struct scenario_dynamic_memory dynamic;
    int64_t memory_bytes; /* Derived: the most memory that the VM can ever have. */
    int64_t dirty_page_bytes;
    int64_t vcpus;
    struct scenario_indices nics;
    struct scenario_guest guest;
    struct scenario_announce announce;
    struct scenario_share qos;
    struct scenario_vm_disk *disks;
    uint32_t disk_count;
    int64_t scsi_controllers;
    int online_resize;              /* enum resize_online */
    struct scenario_layout *layout; /* Derived; NULL if the VM's disks never change. */
    struct scenario_vm_from {
        const struct yaml_node *source; /* NULL if the VM does not come from a folder. */
        const char *folder;
        int is_clone;
    } from;
    /* Derived: where the VM's snapshots are stored. The name is NULL if the VM never has any. */
    struct scenario_vm_disk folder;
    bool awaits_import; /* Derived: the VM is off until it is imported. */
    struct scenario_replica replica;
    struct scenario_vm_disk journal; /* Derived: the journal of a replicated VM. */
    /* Derived: the networks of the VM's NICs at all sites, and of its test copies. */
    struct scenario_indices networks;
    /* Derived: the area for saved state, which is usable only if it is placed. */
    struct scenario_vm_disk saved;
};

bool scenario_vm_is_locked(const struct scenario_vm *vm);

/* Returns the space that the file `saved` reserves on a shared volume while the VM is on, or 0
 * if it reserves none. */
int64_t scenario_state_file_bytes(const struct scenario *scenario, const struct scenario_vm *vm);

/* A model name from cpu/x86/x86_model.h. */
const char *scenario_pc_cpu(const struct scenario_guest *guest);
/* A program name from cpu/boot/guest_programs.h. */
const char *scenario_boot_program(const struct scenario_boot *boot);

#endif
