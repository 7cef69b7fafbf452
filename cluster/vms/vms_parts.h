/* cluster/vms/vms_parts.h - the internal interface of the VM service.
 *
 *   vms.c             start; the state of a VM; watchers
 *   vms_instances.c   the calls of the hypervisor: boot, arrival, pauses, the end
 *   vms_operations.c  the table of operations, and their turns
 *   vms_authority.c   the node as the authority; questions to any authority, and to the veto
 *   vms_orders.c      what an administrator asks for
 *   vms_entries.c     reads, changes and writes the entries of vm_entry.h
 *   vms_adoption.c    takes a VM over from a host that is dead
 *   vms_needs.c       tests the disks, CDs and devices before a start
 *   vms_health.c      guests that hang, and storage that is lost or full
 *   vms_memory.c      saves and loads the memory of a VM, as saved_vm.h lays it out
 *   vms_saved.c       saves a VM with its host or for a backup */
#ifndef ORRERY_CLUSTER_VMS_VMS_PARTS_H
#define ORRERY_CLUSTER_VMS_VMS_PARTS_H

#include "cluster/storage/place.h"
#include "cluster/storage/storage_vms.h"
#include "cluster/vms/vm_entry.h"
#include "cluster/vms/vms.h"
#include "cluster/vms/vms_records.h"
#include "rt/basics.h"
#include "rt/reason.h"

#define VMS_DISK_NS (60 * RT_S)

#define VMS_HAS_MOVED  REASON(OVERTAKEN, "the VM has moved to another node")
#define VMS_DISOWNED   REASON(OVERTAKEN, "the VM has no node until a `force-luns` succeeds")
#define VMS_NOT_STORED REASON(IO_ERROR, "its node could not store that, so a reboot may undo it")

/* The additional state of a VM that belongs to no cluster. */
struct lone_vm {
    struct vm_entry entry;
    /* The changes to `entry` in this boot, and how many are stored. */
    uint32_t changes, stored_changes;
    bool is_writing, has_writer;
    bool is_disowned; /* Aborts all operations until the disowning is durable (E6). */
    bool is_saving;   /* its host shuts down, and has given it an area */
    bool owes_start;  /* An automatic start is pending, if the VM turns out to live here (E2). */
    struct vms_order start;
};

struct vms_vm {
    struct lone_vm *lone; /* NULL in a cluster */
    struct vms_service *service;
    const struct vms_vm_settings *settings;
    enum vms_state state;
    uint32_t pauses;
    struct rt_vm *instance; /* NULL while it is off, or being created */
    uint32_t life;          /* Incremented at each power-off, which voids work begun before it. */
    bool keeps_memory;      /* The host has kept the last instance's memory for a restart. */
    bool is_switching;      /* the hypervisor is pausing or resuming it */
    uint32_t switchers;     /* The tasks that are pausing or resuming the VM, or wait to. */
    uint32_t starts_for;    /* The request set by vms_start_for. */
    bool is_booting;        /* The result of vms_is_booting. */
    bool reads_boot_disk;   /* A task reads the boot disk, possibly for an earlier boot. */
    bool storage_lost;
    bool arrives_paused;    /* Set by vms_arrive_paused, until the instance is resumed or gone. */
    const char *saved_disk; /* The VM's entry in vms_settings.saved_disks. */
    bool is_marked;         /* The store may still mark the VM as saved. */
    bool is_restorable;     /* Set by vms_set_restorable. */
    struct vms_operation marking; /* Blocks all other operations while the VM is marked. */
    bool is_in_backup_job;        /* It ran here when the present job began. */
    rt_time locked_until;         /* The end of its last backup by a job. */
    rt_time silent_since;         /* When the guest was first found hung, or 0 if it was healthy. */
    struct vms_operation *operations; /* The operations in progress or waiting, earliest first. */
    const struct vms_authority *authority;
    const struct vms_veto *veto;     /* NULL if no veto is set. */
    const struct vms_copier *copier; /* NULL unless a job replicates the VM. */
    void *authority_context, *veto_context;
};

struct vms_service {
    struct rt *rt;
    const struct vms_settings *settings;
    struct rt_disk *
        *spares;        /* each stays open from its first use, for it can be opened only once */
    bool is_recalled;   /* The entries have been read (E1). */
    bool has_booted;    /* vms_start_with_host has been called. */
    bool holds_starts;  /* vms_hold_starts */
    bool is_stopping;   /* vms_stop_host has been called. */
    bool is_listening;  /* The task for hypervisor events is running. */
    char objection[96]; /* Why the hypervisor last refused to create an instance. */
    struct storage_service *storage;
    struct vms_watch *watches;
    struct rt_condition changed;
    enum vms_rule held_back; /* The rule set by vms_hold_back. */
    uint32_t stopping;       /* tasks of vms_stop_host */
    uint32_t waiting;        /* The number of tasks in vms_wait. */
    uint32_t starting;       /* The number of VMs in VMS_STARTING. */
    uint32_t storage_moves;  /* The operations that hold a slot for a storage move. */
    uint64_t promised_pages; /* The memory of the instances that are being created. */
    uint32_t count;
    struct vms_vm vms[];
};

/* ---- vms.c ---- */

/* Changes the VM's state, and asserts that the transition is legal (V2). Does nothing if the
 * state is the same. */
void vms_move(struct vms_vm *vm, enum vms_state to);
/* Updates the VM's state from that of its instance in the hypervisor. */
void vms_look(struct vms_vm *vm);
/* Sends an event to all watchers. */
void vms_tell(struct vms_vm *vm, enum vms_news what);
void vms_record(const struct vms_vm *vm, enum vms_record kind, int64_t value);
/* Waits until vms_notify or the deadline. Returns false if the task is cancelled. */
RT_BLOCKS bool vms_wait(struct vms_service *service, rt_time deadline);

/* ---- vms_operations.c: vms_begin in its two halves ---- */

void vms_enlist(struct vms_vm *vm, struct vms_operation *operation);
RT_CHECKED RT_BLOCKS const char *vms_await_turn(struct vms_operation *operation);
/* Makes an operation abort with the reason `why`, unless it is aborting already. */
void vms_interrupt(struct vms_operation *operation, const char *why);
/* Returns whether an operation in progress may yet call vms_change_disks. */
bool vms_disks_may_change(const struct vms_vm *vm);
/* Whether vms_await_turn would block. */
bool vms_has_to_wait(const struct vms_operation *operation);

/* ---- vms_entries.c ---- */

/* Initialises and reads the entries when the service starts. */
void vms_open_entries(struct vms_service *service);
/* Schedules a write of `lone->entry` after a change. */
void vms_entry_changed(struct vms_vm *vm);
/* As vms_store_entry, with a few attempts. */
RT_CHECKED RT_BLOCKS enum rt_error vms_confirm_entry(struct vms_vm *vm);
/* Returns whether the VM's power state is stored, or need not be (E3). */
bool vms_power_is_durable(const struct vms_vm *vm);
void vms_note_power(struct vms_vm *vm, enum entry_power power);
/* Updates the entry's power state and triggers a due automatic start. Call it when the VM may
 * have stopped without an order, or an operation has ended. */
void vms_follow_power(struct vms_vm *vm);

/* ---- vms_health.c ---- */

/* Pauses a VM whose disk is full, and retries its request. It is the callback for
 * storage_set_room_waiter. */
RT_BLOCKS enum rt_error vms_await_room(void *service, const struct storage_volume *volume,
                                       enum rt_error (*retry)(void *request), void *request);

/* ---- vms_memory.c ---- */

bool vms_saves_to_lun(const struct vms_vm *vm);
/* Assigns an area for the saved state of an unclustered VM. Returns false if no disk has room. */
RT_BLOCKS bool vms_find_area(struct vms_vm *vm);
/* Discards the VM's saved memory. It is the one place where a change of the disks ends VMS_SAVED
 * (V9). */
void vms_void_memory(struct vms_vm *vm);

/* ---- vms_saved.c ---- */

/* Puts a VM whose entry is marked as saved into VMS_SAVED at boot, and begins to remove the mark
 * (E5). */
void vms_recall_saved(struct vms_vm *vm);
/* Restores a saved VM within its start operation. Returns CANCELLED if it was turned off
 * meanwhile. After NO_MEMORY it stays saved, and `*why` is set. After any other failure it has
 * to boot. */
RT_CHECKED RT_BLOCKS enum rt_error vms_restore(struct vms_vm *vm, const struct vms_operation *start,
                                               const char **why);

/* ---- vms_authority.c ---- */

/* Whether a start would have to get its memory from other VMs. */
bool vms_lacks_free_memory(const struct vms_vm *vm);
/* The authority of an unclustered VM, and the placeholder until a cluster sets its own. The
 * context of both is the VM. */
extern const struct vms_authority vms_node_authority, vms_no_authority;

#endif
