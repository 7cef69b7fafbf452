/* cluster/storage/storage_parts.h - what the files of the storage service share; everybody else sees storage_service.h and storage_moves.h.
 *
 *   storage_service.c   requests of guests, and where they go
 *   place.c             opening, settling and closing what volumes lie on
 *   overlay.c           the way to the snapshots of a VM
 *   layout*.c           volumes that are attached, detached and moved
 *   storage_vms.c       the record of each VM, and its right to LUNs
 *   lun_owner*.c        the owner of a LUN outside of a cluster
 *   storage_moves.c     VMs that come and go, and their LUNs with them */
#ifndef ORRERY_CLUSTER_STORAGE_PARTS_H
#define ORRERY_CLUSTER_STORAGE_PARTS_H

#include "cluster/storage/lun_permit.h"
#include "cluster/storage/place.h"
#include "cluster/storage/storage_moves.h"
#include "cluster/storage/storage_vhd.h"
#include "cluster/storage/storage_vms.h"

struct lun_owner;
struct storage_job;

/* What volumes lie on: a disk of the node, a LUN, or a holder of files. */
struct source {
    const char *disk;                    /* of the first */
    const struct lun_settings *settings; /* of the second; else NULL */
    bool is_clustered;
    struct lun_host *host;
    struct lun *lun; /* NULL before it was needed */
    /* Grows when the node was fenced: places that were opened before fail until they are closed. */
    uint64_t generation;
    struct lun_owner *owner;   /* NULL unless it is a LUN with one owner outside of a cluster */
    uint32_t workers, waiters; /* the waiters are workers whose requests wait for room */
    struct storage_job *first_job, *last_job; /* that wait for a worker */
    const char *served;                       /* the VM of the request that a worker took last */
    struct scsi_medium medium;                /* of a disk */
    bool marked;                              /* while VMs are looked for that lie there */
};

struct storage_vm {
    const struct storage_vm_settings *settings;
    struct storage_service *service;
    enum storage_vm_state state;
    struct volume *volumes;               /* in the order of their names */
    const uint16_t *destinations;         /* by storage_plan_departure */
    const struct lun_permit_giver *giver; /* as storage_giver */
    bool is_abandoned;                    /* by vm_abandon, in whatever state */
    bool is_spared;                       /* fence_spare_vm */
};

/* What the VM has asked of the source before this last changed is void. */
static inline uint64_t generation_for(const struct storage_vm *vm, const struct source *source)
{
    return vm->is_spared ? 0 : source->generation;
}

/* A guest's request under way; it lies on the stack of its worker. */
struct guest_request {
    const struct rt_vm_disk_request *request;
    struct guest_request *next;
};

struct volume {
    const struct storage_volume *settings;
    struct source *source;
    struct storage_vm *vm;
    struct volume *next; /* of the VM; locations are not among them */
    struct storage_service *service;
    struct place *place; /* NULL while it is not open */
    struct place *base;  /* at the bottom of that */
    /* Those that may reach the overlay, newest first. */
    struct guest_request *guests;
    bool changing; /* a task opens or closes it */
    enum rt_error open_error;
    uint32_t users, closers; /* requests under way or queued; tasks that wait for their end */
    struct rt_condition changed;
    /* Of a VM with a layout. Then `settings` and `source` are those of its current location. */
    struct layout_part *part;
    struct source *claimed;    /* by location_claim */
    struct lun_permit *permit; /* by location_claim */
    bool is_location;          /* it is below a part, and not among the service's volumes */
};

struct layout_part {
    struct place place; /* first */
    struct vm_layout *vm;
    struct volume *volume;
    struct layout_tap *tap;
    /* What the volume has while it is detached or out of reach. */
    const struct storage_volume *idle_settings;
    struct source *idle_source;
};
extern const struct place_kind layout_part_kind;

#define STORAGE_RECENT_VOLUMES 251U /* a prime, for addresses are aligned */

struct storage_service {
    struct rt *rt;
    struct storage_settings settings;
    struct lun_host host;
    struct source *sources; /* LUNs, holders, then disks */
    struct volume *volumes;
    struct storage_vm *vms;
    enum storage_use (*use_of)(void *context, const char *vm);
    void *use_context;
    const struct place_opener *openers[STORAGE_KINDS];
    storage_room_waiter *room_waiter;
    void *room_context;
    struct place_filter *filters;
    struct storage_parting *partings;
    const struct place_overlay *overlay;
    struct vm_layout *layouts;
    uint32_t idle; /* workers */
    struct storage_job *spare_jobs;
    struct rt_condition moved; /* a VM has come or gone, or a LUN with it */
    /* Where guests' requests went last, by the address of the name. It is a guess that is checked. */
    struct volume *recent[STORAGE_RECENT_VOLUMES];
};

static inline struct storage_traits traits_of(const struct volume *volume)
{
    return storage_traits(volume->settings->kind);
}

struct volume *storage_find_volume(struct storage_service *service, const char *name);
/* Where the VM is saved; NULL if it has no such volume here. */
struct volume *storage_saved_volume(struct storage_service *service, const char *vm);
/* The LUN, which the node logs in to from the first time on; NULL: no memory. */
struct lun *storage_lun(struct rt *rt, struct source *source);
RT_CHECKED enum rt_error storage_open_disk(struct rt *rt, struct source *source);
/* A request to a volume's place, which is opened where it has to be. */
RT_CHECKED RT_BLOCKS enum rt_error storage_run_on_volume(struct storage_service *service,
                                                         struct volume *volume,
                                                         struct rt_disk_request *request,
                                                         rt_time deadline);
/* Waits for its requests, and closes its place. */
RT_BLOCKS void storage_close_volume(struct storage_service *service, struct volume *volume);
/* False: there is no memory, or a stored layout is unreadable. */
bool storage_start_layouts(struct storage_service *service);
/* Whether no VM that is on here has anything on a clustered LUN, and none has claimed it. */
bool storage_is_unused(const struct storage_service *service, const struct source *source);
/* Takes one from the volume's users. */
void storage_end_use(struct storage_service *service, struct volume *volume);
/* A request to a volume's part of a LUN, as one to the LUN. What another node owns can be read. */
RT_CHECKED RT_BLOCKS enum rt_error storage_run_on_lun(struct rt *rt, const struct volume *volume,
                                                      struct rt_disk_request *request,
                                                      rt_time deadline);
/* As iscsi_disk_logins, of the sessions that carry such a request; 0 on a disk of the node. */
uint32_t volume_logins(const struct volume *volume);

/* ---- storage_vms.c ---- */
/* Fills in the records, and ties the volumes to them. */
void storage_start_vms(struct storage_service *service);
/* These return NULL if there is none. */
struct storage_vm *storage_find_vm(const struct storage_service *service, const char *name);
struct storage_vm *storage_vm_numbered(const struct storage_service *service, uint32_t number);
/* The first volume of a VM. */
struct volume *storage_volumes_of(const struct storage_service *service, const char *name);
uint32_t vm_number(const struct storage_vm *vm);
void vm_hear(struct storage_vm *vm, enum storage_news news);
/* It is this node's, on or off, or may be so again when its hand-over is settled. */
bool vm_is_resident(const struct storage_vm *vm);
bool vm_is_coming(const struct storage_vm *vm);
bool vm_is_departing(const struct storage_vm *vm);
enum storage_use vm_use(const struct storage_vm *vm);
/* It runs or stands still here, or its disks came before it. */
bool vm_is_on_here(const struct storage_vm *vm);
/* That, or its disks are used here while it is off. */
bool vm_is_active(const struct storage_vm *vm);
bool vm_lies_on(const struct storage_vm *vm, const struct source *source);
bool vm_has_claimed(const struct storage_vm *vm, const struct source *source);
/* One of these two. */
bool vm_needs(const struct storage_vm *vm, const struct source *source);
/* Something of it lies there, and will still do so after its migration. */
bool vm_takes_along(const struct storage_vm *vm, const struct source *source);
/* It may run elsewhere by now. Until its volumes are closed and their requests have ended, none of
 * its requests takes a LUN or reaches a disk, however long it has waited and for whatever. */
void vm_abandon(struct storage_vm *vm);
/* Ends that if it is time. */
void vm_forget_if_unused(struct storage_vm *vm);
/* As storage_has_left. */
bool volume_has_left(const struct volume *volume);
/* For a request: opens a disk, or sees to it that a LUN is OWNED (storage_vms.h W4). */
RT_CHECKED RT_BLOCKS enum rt_error volume_open_source(const struct volume *volume,
                                                      rt_time deadline);
/* For an order: takes and mounts a LUN that has no `owner`. DENIED if the VM is abandoned meanwhile. */
RT_CHECKED RT_BLOCKS enum rt_error volume_take_lun(struct volume *volume, struct source *source,
                                                   rt_time deadline);

/* ---- overlay.c ---- */
/* Puts the overlay around a place, if it covers the volume. NO_MEMORY. */
RT_CHECKED enum rt_error storage_wrap_overlay(struct volume *volume, struct place **place);
RT_CHECKED RT_BLOCKS enum rt_error storage_run_for_guest(struct volume *volume,
                                                         struct rt_vm_disk_request *request,
                                                         rt_time deadline);
RT_CHECKED RT_BLOCKS enum rt_error storage_settle_overlay(struct storage_service *service,
                                                          const char *vm, rt_time deadline);
RT_BLOCKS void storage_close_overlay(struct storage_service *service, const char *vm);
/* The overlay's state for a VM, or NULL. */
void *storage_overlaid(const struct storage_service *service, const char *vm);

#endif
