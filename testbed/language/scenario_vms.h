/* testbed/language/scenario_vms.h - the VMs of a scenario and their guests.
 *
 * The rules S1 to S6 of scenario.h hold here. */
#ifndef ORRERY_TESTBED_SCENARIO_VMS_H
#define ORRERY_TESTBED_SCENARIO_VMS_H

#include "sim/content_layout.h"
#include "testbed/language/scenario_machines.h"
#include "testbed/language/scenario_memory.h"
#include "testbed/language/scenario_phases.h"
#include "testbed/language/scenario_qos.h"
#include "testbed/language/scenario_replica.h"

enum scenario_order { SCENARIO_UNIFORM, SCENARIO_SEQUENTIAL, SCENARIO_ZIPF };
enum scenario_page_class { SCENARIO_PAGES_RANDOM, SCENARIO_PAGES_COMPRESSIBLE };

struct scenario_content {
    const struct yaml_node *source;
    int64_t zero_ppb,
        compressible_ppb; /* together at most QUANTITY_WHOLE_PPB; the rest is random */
    enum content_zero_at zero_at;
};

/* A writer, or a reader. The range lies within the VM's memory and both ends are whole pages. */
struct scenario_load {
    const struct yaml_node *source;
    int64_t pages_bytes; /* size of the range */
    int64_t start_bytes; /* where it begins */
    int64_t touch_per_hour;
    enum scenario_order order;
    enum scenario_page_class page_class; /* what a written page becomes; not for readers */
    int64_t spread_bytes;                /* above 0: the pages are scattered over so much memory */
    struct scenario_phases phases;       /* of touch_per_hour */
};

/* A dirty rate as it was measured. */
struct scenario_dirty {
    const struct yaml_node *source; /* NULL: none */
    int64_t rate_bps, interval_ns;
    int64_t long_rate_bps, long_interval_ns;
    int64_t working_set_bytes, spread_bytes;
    enum scenario_page_class page_class;
    struct scenario_phases phases; /* of rate_bps */
};

struct scenario_trace {
    const struct yaml_node *source; /* NULL: the guest replays none */
    const char *file;               /* as written: relative to scenario.directory */
    int64_t speed_ppb;              /* 2 * QUANTITY_WHOLE_PPB: intervals last half as long */
    int64_t start_ns;               /* begin this far into the trace, in its own time */
    int64_t offset_bytes;           /* frame 0 of the trace lies here in RAM; whole pages */
    enum scenario_page_class page_class;
};

/* Guests that come with the program: testbed/language/shipped_traces.h. */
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
    int64_t disk; /* of the VM, from 1 */
    int64_t size_bytes, depth;
    int64_t align_bytes; /* QUANTITY_ABSENT: as size_bytes */
    enum scenario_order order;
    int64_t writes_ppb;
    int64_t fua_ppb;               /* of the writes; QUANTITY_ABSENT: none */
    int64_t burst;                 /* requests; QUANTITY_ABSENT: each comes alone */
    int64_t requests_per_hour;     /* QUANTITY_ABSENT: as fast as they are answered */
    struct scenario_phases phases; /* of requests_per_hour */
    int64_t flush_every;           /* writes; 0: never */
    int64_t start_bytes;
    int64_t span_bytes; /* QUANTITY_ABSENT: to the end */
    enum scenario_page_class page_class;
    int64_t
        full_per_hour; /* in a divided scenario: its requests at full size, if they come evenly */
};

struct scenario_ledger {
    const struct yaml_node *source;
    int64_t disk;
    int64_t records; /* that it has room for */
    int64_t batch;
    int64_t every_ns;
    int64_t start_bytes;
};

/* ---- guests that are machines ---- */
enum scenario_machine { SCENARIO_MODEL, SCENARIO_PC };
enum scenario_pc_board { SCENARIO_LEGACY_BOARD, SCENARIO_ACPI_BOARD, SCENARIO_HYPER_V_BOARD };
enum scenario_pc_nic { SCENARIO_VIRTIO, SCENARIO_NE2000, SCENARIO_VMBUS_NIC };
enum scenario_pc_bus { SCENARIO_ON_VIRTIO, SCENARIO_ON_VMBUS };
enum scenario_boot_kind {
    SCENARIO_BOOT_NONE,
    SCENARIO_BOOT_KERNEL,
    SCENARIO_BOOT_MULTIBOOT,
    SCENARIO_BOOT_ROM,
    SCENARIO_BOOT_PROGRAM,
    SCENARIO_BOOT_DISK
};

/* What a PC boots. One of the five is given, and `kind` says which. */
struct scenario_boot {
    const struct yaml_node *source;
    int kind;
    const char *kernel, *multiboot, *rom; /* files */
    int program;                          /* into guest_programs */
    const char *disk;                     /* a file: what the first disk holds */
    const char *initrd;                   /* or the module of a Multiboot image */
    const char *symbols;                  /* a System.map or ELF file */
    const char *cmdline; /* `{address}` and `{prefix}` stand for those of the VM's first NIC */
};

struct scenario_guest {
    const struct yaml_node *source;
    enum scenario_machine machine;
    bool compatible;
    /* Of a PC. */
    int cpu; /* into the processor models: x86_model_at */
    int64_t clock_hz;
    const char *date; /* or NULL */
    enum scenario_pc_board board;
    enum scenario_pc_nic nic;
    enum scenario_pc_bus disk_controller, balloon_device;
    int64_t heartbeat_timeout_ns; /* or QUANTITY_ABSENT */
    struct scenario_boot boot;
    const char *
        console; /* the file that gets what it writes; from the current directory, like other outputs */
    /* Of a PC with an image: scenario_images.h. */
    const char *image_name;
    const struct scenario_image *image; /* decided */
    struct scenario_program *programs;  /* its `services` */
    uint32_t program_count;
    struct scenario_word *writable, *tmpfs, *aliases;
    uint32_t writable_count, tmpfs_count, alias_count;
    const char *hostname;
    int file_system; /* enum scenario_file_system */
    /* Of a model. */
    struct scenario_content content;
    struct scenario_load *writers;
    uint32_t writer_count;
    struct scenario_dirty dirty;
    const struct scenario_load *all_writers; /* decided: `writers`, then the one for `dirty` */
    uint32_t all_writer_count;
    int64_t time_of_day_ns; /* when the run starts */
    struct scenario_load *reads;
    uint32_t read_count;
    struct scenario_trace trace;
    enum scenario_like like;
    int64_t scale;          /* of `like`: so many copies of the guest, side by side */
    int64_t like_speed_ppb; /* of `like`, as of a trace */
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

/* How a disk of a VM lies on what it lies on. */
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

/* A disk of a VM: a part of a disk or a LUN, which the loader chooses. */
struct scenario_vm_disk {
    const struct yaml_node *source;
    int64_t size_bytes;
    const char
        *place; /* "local": the first disk of its node with room; or the name of a disk or LUN */
    enum scenario_disk_as as;
    const char *file, *parent; /* on a shared volume; NULL: not given */
    int64_t used_bytes;        /* data at its end that it has from the start */
    enum scenario_page_class page_class;
    bool replicate;
    int bus;       /* enum scenario_bus of testbed/language/scenario_layout.h */
    bool attached; /* at first */
    /* Decided. */
    int64_t grown_bytes; /* the most that a `resize-disk` gives it at any site; 0: none names it */
    bool is_created;     /* by an `add-disk`, which is its source */
    const char *name;    /* "web/disk1": what node software calls it */
    struct scenario_part on; /* its place (scenario_places.h); SCENARIO_NO_PART: it has none */
    int64_t start_bytes;     /* on the disk under that */
    int64_t takes_bytes;     /* there: more than its size for a VHD */
    int64_t
        share_bytes;  /* not 0: all that its dynamic file gets of a place that is overcommitted */
    const char *path; /* of its file, where its place holds files; else NULL */
};

static inline bool scenario_disk_is_placed(const struct scenario_vm_disk *disk)
{
    return disk->on.kind != SCENARIO_NO_PART;
}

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

/* How a cluster keeps a VM running; testbed/language/scenario_groups.h has the rest. */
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
};

struct scenario_vm {
    const struct yaml_node *source;
    const char *name;
    struct scenario_label label;
    uint32_t node;    /* where it starts */
    uint32_t cluster; /* that keeps it running, or SIM_NONE */
    bool running;     /* at the start */
    bool starts_with_node;
    int stop_action; /* enum vms_stop_action */
    enum { SCENARIO_FULL_FAILS, SCENARIO_FULL_PAUSES } when_full;
    bool has_backup_service;
    enum { SCENARIO_STATE_NONE, SCENARIO_STATE_IF_SAVED, SCENARIO_STATE_ALWAYS } state_file;
    struct scenario_snapshots snapshots;
    struct scenario_failover failover;
    int64_t startup_bytes; /* its `memory` */
    struct scenario_dynamic_memory dynamic;
    int64_t memory_bytes; /* decided: the most that it can ever have */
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
    struct scenario_layout *layout; /* decided; NULL if its disks never change */
    struct scenario_vm_from {
        const struct yaml_node *source; /* NULL: it does not come from a folder */
        const char *folder;
        int is_clone;
    } from;
    /* Decided: where its snapshots lie; without a name if it never has any. */
    struct scenario_vm_disk folder;
    bool awaits_import; /* decided: it is off until then */
    struct scenario_replica replica;
    struct scenario_vm_disk journal;  /* decided, if it is replicated */
    struct scenario_indices networks; /* decided: of its NICs at any site, and of its test copies */
    struct scenario_vm_disk saved;    /* decided: where it can be saved, if it is placed */
};

/* What the VM holds of a shared volume while it is on, as the file `saved`; else 0. */
int64_t scenario_state_file_bytes(const struct scenario *scenario, const struct scenario_vm *vm);

const char *scenario_pc_cpu(const struct scenario_guest *guest); /* of cpu/x86/x86_model.h */
const char *scenario_boot_program(
    const struct scenario_boot *boot); /* of cpu/boot/guest_programs.h */

#endif
