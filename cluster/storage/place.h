/* cluster/storage/place.h - what a VM's disk lies on, as a table of functions.
 *
 *     guest ──► filter (the log of a replica) ──► overlay (snapshots) ──► base
 *
 * The base is a part of a disk or LUN, with or without a VHD, or a file on a shared volume.
 *
 * A place is opened when it is first needed, and closed when its VM leaves the node or stops. A kind embeds `struct place` as its first member. */
#ifndef ORRERY_CLUSTER_STORAGE_PLACE_H
#define ORRERY_CLUSTER_STORAGE_PLACE_H

#include "cluster/storage/storage_kinds.h"
#include "rt/rt.h"

struct folder;
struct lun_permit_giver;
struct place;
struct storage_service;
struct storage_volume;

/* All of these may block. */
struct place_kind {
    /* Carries out one request. Several tasks may be in it at once. */
    enum rt_error (*run)(struct rt *rt, struct place *place, struct rt_disk_request *request,
                         rt_time deadline);
    /* No request is under way. After RT_OK another node that opens the place finds every write that was answered, and the place writes nothing more
     * unless it is asked to. It stays open. */
    enum rt_error (*settle)(struct rt *rt, struct place *place, rt_time deadline);
    /* Frees it, with the places below it. Writes nothing, for another node may have the disk by now: what was not settled is lost as in a crash. */
    void (*close)(struct rt *rt, struct place *place);
};
struct place {
    const struct place_kind *kind;
};

/* Services that start after the storage service add to it, before they first block. The structures are borrowed as long as the node runs. */

/* Opens the volumes of one kind that holds files. */
struct place_opener {
    enum rt_error (*open)(struct rt *rt, void *context, const struct storage_volume *volume,
                          rt_time deadline, struct place **out);
    /* The directory `path` on the place of a volume. NULL if there is no memory. */
    struct folder *(*open_folder)(void *context, const struct storage_volume *volume,
                                  const char *path);
    /* A guest's request to the volume has found no room. Calls `retry` until its answer is another,
     * and returns that, or why nobody wants it any more. */
    enum rt_error (*await_room)(void *context, const struct storage_volume *volume,
                                enum rt_error (*retry)(void *request), void *request);
    bool (*is_in_doubt)(void *context, const char *vm); /* as storage_is_in_doubt */
    void *context;
    /* May be NULL where only clusters have such files. As location_revoke_permits. */
    enum rt_error (*revoke_permits)(void *context, const struct storage_volume *volume,
                                    rt_time deadline);
    /* May be NULL where other nodes can carry its requests. As storage_reach. */
    enum rt_error (*reach)(void *context, const struct storage_volume *volume, rt_time deadline);
};
/* As `await_room`, for volumes that are no files. NO_SPACE lets the request fail. */
typedef enum rt_error storage_room_waiter(void *context, const struct storage_volume *volume,
                                          enum rt_error (*retry)(void *request), void *request);
void storage_set_room_waiter(struct storage_service *service, storage_room_waiter *waiter,
                             void *context);
void storage_set_file_opener(struct storage_service *service, enum storage_kind kind,
                             const struct place_opener *opener);

/* For the opener: the LUN or holder that has the file, and whether storage_close waits for its requests. A
 * guest's requests to a file have no deadline, so the opener has to end them then. */
const char *storage_medium_name(const struct storage_service *service,
                                const struct storage_volume *volume);
bool storage_is_closing(struct storage_service *service, const struct storage_volume *volume);

enum file_use {
    FILE_IN_USE,  /* it holds a disk of the VM, or lies in its folder */
    FILE_SCRATCH, /* the VM is saved there while it moves */
    FILE_IDLE,    /* a disk that is detached, or a location where a disk was or may come to be */
};
/* Calls `found` for each volume that has a file on the LUN or holder of that name. */
void storage_file_users(struct storage_service *service, const char *medium, const char *path,
                        void (*found)(void *context, const char *vm, enum file_use use),
                        void *context);
/* The disk that follows position `*at`, which begins at 0, as and where it is now; NULL after the
 * last.  Files for saved state are left out. */
const struct storage_volume *storage_next_disk(struct storage_service *service, uint32_t *at);

/* Is shown each place that was opened, and may replace it with one of its own around it. After a failure `*place` is as it was. */
struct place_filter {
    enum rt_error (*wrap)(struct rt *rt, void *context, const struct storage_volume *volume,
                          rt_time deadline, struct place **place);
    /* It stops its own requests for a VM, whose overlay is about to be settled or closed. */
    RT_BLOCKS enum rt_error (*settle)(void *context, const char *vm, rt_time deadline);
    RT_BLOCKS void (*close)(void *context, const char *vm);
    void *context;
    struct place_filter *next;
};
void storage_add_filter(struct storage_service *service, struct place_filter *filter);

/* Lies above the bases of all disks of a VM, and reaches them by storage_run_if_here. */
struct place_overlay {
    /* Its state for a VM, which the others take; NULL if it leaves that VM alone. */
    void *(*find)(void *context, const char *vm);
    /* False if the volume is no disk of the VM. */
    bool (*find_disk)(void *vm, const char *volume, uint32_t *disk);
    /* `guest` has made the request, or is NULL for node software. NOT_FOUND: nothing was done. */
    RT_BLOCKS enum rt_error (*run)(void *vm, uint32_t disk, struct rt_vm *guest,
                                   struct rt_disk_request *request, rt_time deadline);
    /* Called before the places are settled or closed, with the same meaning. */
    RT_BLOCKS enum rt_error (*settle)(void *vm, bool flushes, rt_time deadline);
    RT_BLOCKS void (*close)(void *vm);
    /* See storage_lift_overlay. */
    RT_BLOCKS enum rt_error (*lift)(void *vm, rt_time deadline);
    void (*lower)(void *vm);
    void *context;
};
void storage_set_overlay(struct storage_service *service, const struct place_overlay *overlay);

/* Makes durable what the VM's guest has written to the overlay, if it has one. */
RT_CHECKED RT_BLOCKS enum rt_error storage_flush_overlay(struct storage_service *service,
                                                         const char *vm, rt_time deadline);

/* Holds the requests to the overlay, if the VM has one, and closes it, so that the bases can grow.
 * After RT_OK storage_lower_overlay follows. IN_USE: other disks are built on the bases. */
RT_CHECKED RT_BLOCKS enum rt_error storage_lift_overlay(struct storage_service *service,
                                                        const char *vm, rt_time deadline);
void storage_lower_overlay(struct storage_service *service, const char *vm);

/* A volume as a folder (folder.h): the directory at its `path` if it is no VHD, or else a file system in it. NULL
 * if this node does not reach it, or has no memory. */
struct folder *storage_open_folder(struct storage_service *service, const char *volume);
/* Deletes the file of a volume whose place holds files, and that is closed. */
RT_CHECKED RT_BLOCKS enum rt_error storage_remove_file(struct storage_service *service,
                                                       const struct storage_volume *volume,
                                                       rt_time deadline);
/* The same by its name, for a disk whose file is missing or damaged: it is empty when it is next
 * opened. INVALID if it is no file. */
RT_CHECKED RT_BLOCKS enum rt_error storage_discard_base(struct storage_service *service,
                                                        const char *volume, rt_time deadline);

/* A request of node software to a volume, by its name, on the same way as a guest's. NOT_FOUND, and the errors of the place. */
RT_CHECKED RT_BLOCKS enum rt_error storage_run(struct storage_service *service, const char *volume,
                                               struct rt_disk_request *request, rt_time deadline);
/* To its base, for work in the background. DENIED if the VM or its LUN has left this
 * node, unless the VM runs here. */
RT_CHECKED RT_BLOCKS enum rt_error storage_run_if_here(struct storage_service *service,
                                                       const char *volume,
                                                       struct rt_disk_request *request,
                                                       rt_time deadline);
/* Settles the open places of a VM, in the order of their names. Its disks are released (rt_vm_disks_release). */
RT_CHECKED RT_BLOCKS enum rt_error storage_settle(struct storage_service *service, const char *vm,
                                                  rt_time deadline);
/* Whether a request of the VM that was given up may still reach an array, even though its place is
 * closed. No other node may use the VM's disks until that has ended. */
bool storage_is_in_doubt(const struct storage_service *service, const char *vm);
/* The node that has the VM, while this one fills files for it as the target of a migration. Else NULL. */
const struct lun_permit_giver *storage_giver(struct storage_service *service, const char *vm);
/* Waits for the requests that are under way, and closes the places of a VM. The next request opens them anew. */
RT_BLOCKS void storage_close(struct storage_service *service, const char *vm);
/* The same for a VM that has no instance here and may run elsewhere: a request that still waits, for
 * however long, fails instead of going on to a disk. */
RT_BLOCKS void storage_abandon(struct storage_service *service, const char *vm);

#endif
