/* cluster/vms/vms_parts.h - what the files of this folder share. Not for others.
 *
 *   vms.c             start; the state of a VM; watchers
 *   vms_instances.c   the calls of the hypervisor: boot, arrival, pauses, the end
 *   vms_operations.c  the table of operations, and their turns
 *   vms_authority.c   the node as the authority; questions to any authority, and to the veto
 *   vms_orders.c      what an administrator asks for
 *   vms_entries.c     reads, changes and writes the entries of vm_entry.h
 *   vms_adoption.c    takes a VM over from a host that is dead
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
#include "rt/reason.h"

#define VMS_S       INT64_C(1000000000)
#define VMS_DISK_NS (60 * VMS_S)

#define VMS_HAS_MOVED  REASON(OVERTAKEN, "the VM has moved to another node")
#define VMS_DISOWNED   REASON(OVERTAKEN, "the VM has no node until a `force-luns` succeeds")
#define VMS_NOT_STORED REASON(IO_ERROR, "its node could not store that, so a reboot may undo it")

/* What a host has only of a VM that no cluster keeps. */
struct lone_vm {
    struct vm_entry entry;
    uint32_t changes, stored_changes; /* in this boot */
    bool is_writing, has_writer;
    bool is_disowned; /* E6, until that is durable: no operation on it goes on */
    bool is_saving;   /* its host shuts down, and has given it an area */
    bool owes_start;  /* E2, if a hand-over ends here */
    struct vms_order start;
};

struct vms_vm {
    struct lone_vm *lone; /* NULL in a cluster */
    struct vms_service *service;
    const struct vms_vm_settings *settings;
    enum vms_state state;
    uint32_t pauses;
    struct rt_vm *instance; /* NULL while it is off, or being created */
    uint32_t life;          /* grows each time it is turned off: work on an earlier one is void */
    bool keeps_memory;      /* the host has kept that of its last instance for a restart */
    bool is_switching;      /* the hypervisor is pausing or resuming it */
    uint32_t switchers;     /* tasks that do that, or wait for their turn */
    uint32_t starts_for;    /* vms_start_for */
    bool storage_lost;
    const char *saved_disk;           /* of vms_settings */
    bool is_marked;                   /* the store may tell the next boot that it is saved */
    bool is_restorable;               /* vms_set_restorable */
    struct vms_operation marking;     /* holds all others off while it does */
    rt_time silent_since;             /* 0: its guest was well when it was last looked at */
    struct vms_operation *operations; /* under way or waiting, the earliest first */
    const struct vms_authority *authority;
    const struct vms_veto *veto; /* or NULL */
    void *authority_context, *veto_context;
};

struct vms_service {
    struct rt *rt;
    const struct vms_settings *settings;
    struct rt_disk *
        *spares;        /* each stays open from its first use, for it can be opened only once */
    bool is_recalled;   /* E1 */
    bool has_booted;    /* vms_start_with_host */
    bool is_stopping;   /* vms_stop_host */
    bool is_listening;  /* to the hypervisor */
    char objection[96]; /* why the hypervisor last made no instance */
    struct storage_service *storage;
    struct vms_watch *watches;
    struct rt_condition changed;
    enum vms_rule held_back; /* vms_hold_back */
    uint32_t stopping;       /* tasks of vms_stop_host */
    uint32_t waiting;        /* tasks, for that */
    uint32_t starting;       /* VMs in that state */
    uint32_t storage_moves;  /* operations that have had their turn for one */
    uint64_t promised_pages; /* to those of them that have no instance yet */
    uint32_t count;
    struct vms_vm vms[];
};

/* ---- vms.c ---- */

/* V2. To stay in a state is no move. */
void vms_move(struct vms_vm *vm, enum vms_state to);
/* Follows what has become of the instance. */
void vms_look(struct vms_vm *vm);
void vms_tell(struct vms_vm *vm, enum vms_news what);
void vms_record(const struct vms_vm *vm, enum vms_record kind, int64_t value);
/* Until vms_notify or the deadline. False if the task is cancelled. */
RT_BLOCKS bool vms_wait(struct vms_service *service, rt_time deadline);

/* ---- vms_operations.c: vms_begin in its two halves ---- */

void vms_enlist(struct vms_vm *vm, struct vms_operation *operation);
RT_CHECKED RT_BLOCKS const char *vms_await_turn(struct vms_operation *operation);
/* It has to give up, unless it has been told so. */
void vms_interrupt(struct vms_operation *operation, const char *why);
/* Whether an operation is under way that may yet call vms_change_disks. */
bool vms_disks_may_change(const struct vms_vm *vm);
/* Whether vms_await_turn would block. */
bool vms_has_to_wait(const struct vms_operation *operation);

/* ---- vms_entries.c ---- */

/* At the start. */
void vms_open_entries(struct vms_service *service);
/* After a change of `lone->entry`. */
void vms_entry_changed(struct vms_vm *vm);
/* As vms_store_entry, with a few attempts. */
RT_CHECKED RT_BLOCKS enum rt_error vms_confirm_entry(struct vms_vm *vm);
/* E3 */
bool vms_power_is_durable(const struct vms_vm *vm);
void vms_note_power(struct vms_vm *vm, enum entry_power power);
/* The VM may have stopped without an order, or an operation has ended. */
void vms_follow_power(struct vms_vm *vm);

/* ---- vms_health.c ---- */

/* For storage_set_room_waiter. */
RT_BLOCKS enum rt_error vms_await_room(void *service, const struct storage_volume *volume,
                                       enum rt_error (*retry)(void *request), void *request);

/* ---- vms_memory.c ---- */

bool vms_saves_to_lun(const struct vms_vm *vm);
/* Sees to it that a lone VM has an area for its saved state. False if no disk has room. */
RT_BLOCKS bool vms_find_area(struct vms_vm *vm);
/* V9: the one place where a change of the disks ends VMS_SAVED. */
void vms_void_memory(struct vms_vm *vm);

/* ---- vms_saved.c ---- */

/* At the start: the entry says that the last boot has saved it (E5). */
void vms_recall_saved(struct vms_vm *vm);
/* Within a start of a VM that is saved. CANCELLED: it was turned off meanwhile. NO_MEMORY: it
 * stays saved, and `why` is set. After any other failure it has to boot. */
RT_CHECKED RT_BLOCKS enum rt_error vms_restore(struct vms_vm *vm, const struct vms_operation *start,
                                               const char **why);

/* ---- vms_authority.c ---- */

/* Whether a start would have to get its memory from other VMs. */
bool vms_lacks_free_memory(const struct vms_vm *vm);
/* The context of both is the VM. */
extern const struct vms_authority vms_node_authority, vms_no_authority;

#endif
