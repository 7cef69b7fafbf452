/* cluster/storage/storage_parts.h - what the files of the storage service share; everybody else sees storage_service.h and storage_moves.h.
 *
 *   storage_service.c   requests of guests, and where they go
 *   place.c             opening, settling and closing what volumes lie on
 *   overlay.c           the way to the snapshots of a VM
 *   layout*.c           volumes that are attached, detached and moved
 *   storage_defence.c   LUNs that other nodes must not take
 *   storage_moves.c     VMs that come and go, and their LUNs with them */
#ifndef ORRERY_CLUSTER_STORAGE_PARTS_H
#define ORRERY_CLUSTER_STORAGE_PARTS_H

#include "cluster/storage/lun_permit.h"
#include "cluster/storage/place.h"
#include "cluster/storage/storage_moves.h"
#include "cluster/storage/storage_vhd.h"

struct storage_job;

/* What volumes lie on: a disk of the node, or a LUN. */
struct source {
    const char *disk; /* NULL: */
    const struct lun_settings *settings;
    struct lun_host *host;
    struct lun *lun; /* NULL before it was needed */
    /* Grows when the node was fenced: places that were opened before fail until they are closed. */
    uint64_t tenure;
    bool given;                /* to another node, and not taken back since */
    uint32_t workers, waiters; /* the waiters are workers whose requests wait for room */
    struct storage_job *first_job, *last_job; /* that wait for a worker */
    struct scsi_medium medium;                /* of a disk */
    bool marked;                              /* while VMs are looked for that lie there */
};

/* Whether the VM that a volume belongs to is on this node, as far as that was said. */
enum lodging { LODGING_UNSAID, LODGING_HERE, LODGING_GONE };

/* A guest's request under way; it lies on the stack of its worker. */
struct guest_request {
    const struct rt_vm_disk_request *request;
    struct guest_request *next;
};

struct volume {
    const struct storage_volume *settings;
    struct source *source;
    enum lodging lodging;
    bool is_at_home; /* this node has had its VM since it booted, unless that is GONE */
    bool is_leaving; /* its VM migrates */
    bool is_stale;   /* by volume_abandon */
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
    struct source *sources; /* LUNs, then disks */
    struct volume *volumes;
    const struct place_opener *files;
    storage_room_waiter *room_waiter;
    void *room_context;
    struct place_filter *filters;
    const struct place_overlay *overlay;
    struct vm_layout *layouts;
    uint32_t idle; /* workers */
    struct storage_job *spare_jobs;
    struct rt_condition moved; /* a VM has come or gone, or a LUN with it */
    uint32_t stale_count;      /* of volumes */
    /* Where guests' requests went last, by the address of the name. It is a guess that is checked. */
    struct volume *recent[STORAGE_RECENT_VOLUMES];
};

struct volume *storage_find_volume(struct storage_service *service, const char *name);
/* Where the VM is saved; NULL if it has no such volume here. */
struct volume *storage_saved_volume(struct storage_service *service, const char *vm);
/* The LUN, which the node logs in to from the first time on; NULL: no memory. */
struct lun *storage_lun(struct rt *rt, struct source *source);
/* A guest that runs here uses it: so it was booted from there, and nobody else's it can be. */
RT_CHECKED RT_BLOCKS enum rt_error storage_own(struct rt *rt, struct source *source,
                                               rt_time deadline);
/* Opens a disk, or owns a LUN. */
RT_CHECKED RT_BLOCKS enum rt_error storage_open_source(struct rt *rt, struct source *source,
                                                       rt_time deadline);
/* A request to a volume's place, which is opened where it has to be. */
RT_CHECKED RT_BLOCKS enum rt_error storage_run_on_volume(struct storage_service *service,
                                                         struct volume *volume,
                                                         struct rt_disk_request *request,
                                                         rt_time deadline);
/* Waits for its requests, and closes its place. */
RT_BLOCKS void storage_close_volume(struct storage_service *service, struct volume *volume);
/* Whether its VM is on this node: it runs or stands still there, or its disks came before it. */
bool volume_is_here(const struct volume *volume);
/* As storage_has_left. */
bool volume_has_left(const struct volume *volume);
/* Whether no VM on this node has anything on it. */
bool storage_is_unused(struct storage_service *service, const struct source *source);
/* False: there is no memory, or a stored layout is unreadable. */
bool storage_start_layouts(struct storage_service *service);
/* Whether a VM of this node, on or off, has more on it than an area for its saved state. */
bool storage_is_needed(const struct storage_service *service, const struct source *source);
/* Defends the LUNs that VMs on this node need (lun_ownership.h L6). False: there is no memory. */
bool storage_start_defence(struct storage_service *service);
/* Its VM may run elsewhere by now. Until the volume is closed and its requests have ended, no request
 * of that VM takes a LUN or reaches a disk, however long it has waited and for whatever. */
void volume_abandon(struct volume *volume);
/* storage_open_source for one of the volume's users. A take that is cancelled for the sake of another
 * VM on the same LUN begins again. */
RT_CHECKED RT_BLOCKS enum rt_error volume_open_source(const struct volume *volume,
                                                      rt_time deadline);
/* The same for lun_take, which mounts. DENIED if the volume is abandoned meanwhile. */
RT_CHECKED RT_BLOCKS enum rt_error volume_take_lun(struct volume *volume, struct source *source,
                                                   rt_time deadline);
/* Takes one from the volume's users. */
void storage_end_use(struct storage_service *service, struct volume *volume);
/* A request to a volume's part of a LUN, as one to the LUN. What another node owns can be read. */
RT_CHECKED RT_BLOCKS enum rt_error storage_run_on_lun(struct rt *rt, const struct volume *volume,
                                                      struct rt_disk_request *request,
                                                      rt_time deadline);
/* As iscsi_disk_logins, of the sessions that carry such a request; 0 on a disk of the node. */
uint32_t volume_logins(const struct volume *volume);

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
