/* cluster/storage/place.h - what a VM's disk is stored on, as a table of functions.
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

/* The operations of a place. All of them may block. */
struct place_kind {
    /* Carries out one request. Several tasks may be in it at once. */
    enum rt_error (*run)(struct rt *rt, struct place *place, struct rt_disk_request *request,
                         rt_time deadline);
    /* Prepares the place for a hand-over, while no request is in progress. After RT_OK another
     * node that opens the place finds every completed write, and the place writes nothing more
     * unless asked to. It stays open. */
    enum rt_error (*settle)(struct rt *rt, struct place *place, rt_time deadline);
    /* Frees the place and the places below it. Writes nothing, because another node may have the
     * disk by now: what was not settled is lost as in a crash. */
    void (*close)(struct rt *rt, struct place *place);
};
struct place {
    const struct place_kind *kind;
};

/* Services that start after the storage service register the following hooks before they first
 * block. The structures are borrowed for as long as the node runs. */

/* Opens the volumes of one kind that holds files. */
struct place_opener {
    enum rt_error (*open)(struct rt *rt, void *context, const struct storage_volume *volume,
                          rt_time deadline, struct place **out);
    /* The directory `path` on the place of a volume. NULL if there is no memory. */
    struct folder *(*open_folder)(void *context, const struct storage_volume *volume,
                                  const char *path);
    /* Handles a guest's request that has failed for lack of space. Calls `retry` until the
     * result is different and returns that, or the reason why the request was abandoned. */
    enum rt_error (*await_room)(void *context, const struct storage_volume *volume,
                                enum rt_error (*retry)(void *request), void *request);
    bool (*is_in_doubt)(void *context, const char *vm); /* as storage_is_in_doubt */
    void *context;
    /* Implements location_revoke_permits. May be NULL if only clusters have such files. */
    enum rt_error (*revoke_permits)(void *context, const struct storage_volume *volume,
                                    rt_time deadline);
    /* Implements storage_reach. */
    enum rt_error (*reach)(void *context, const struct storage_volume *volume, rt_time deadline);
    /* Implements storage_is_cut_off. May be NULL if other nodes can carry the requests. */
    bool (*is_cut_off)(void *context, const struct storage_volume *volume);
    /* Implements storage_may_lack_file. May be NULL if no order can take such a file away. */
    bool (*may_lack_file)(void *context, const char *vm);
    /* Before a start, makes sure that the server of the files has just answered. NULL if the kind
     * has no server of its own, and `reach` is enough. */
    enum rt_error (*ask_server)(void *context, const struct storage_volume *volume,
                                rt_time deadline);
};
/* Like place_opener.await_room, for volumes that are not files. Returning NO_SPACE fails the
 * request. */
typedef enum rt_error storage_room_waiter(void *context, const struct storage_volume *volume,
                                          enum rt_error (*retry)(void *request), void *request);
void storage_set_room_waiter(struct storage_service *service, storage_room_waiter *waiter,
                             void *context);
void storage_set_file_opener(struct storage_service *service, enum storage_kind kind,
                             const struct place_opener *opener);

/* Returns the name of the LUN or holder that has the volume's file. */
const char *storage_medium_name(const struct storage_service *service,
                                const struct storage_volume *volume);
/* Returns whether storage_close is waiting for the volume's requests. A guest's requests to a
 * file have no deadline, so the opener has to end them then. */
bool storage_is_closing(struct storage_service *service, const struct storage_volume *volume);

enum file_use {
    FILE_IN_USE,  /* the file holds a disk of the VM, or is in the VM's folder */
    FILE_SCRATCH, /* the VM is saved there while it moves */
    FILE_IDLE,    /* a disk that is detached, or a location where a disk was or may come to be */
};
/* Calls `found` for each volume that has a file on the LUN or holder of that name. */
void storage_file_users(struct storage_service *service, const char *medium, const char *path,
                        void (*found)(void *context, const char *vm, enum file_use use),
                        void *context);
/* Iterates over the current settings of all disks, leaving out files for saved state. `*at`
 * begins at 0. Returns NULL after the last disk. */
const struct storage_volume *storage_next_disk(struct storage_service *service, uint32_t *at);

/* A hook that may wrap each newly opened place in a place of its own. If `wrap` fails, `*place`
 * is unchanged. */
struct place_filter {
    enum rt_error (*wrap)(struct rt *rt, void *context, const struct storage_volume *volume,
                          rt_time deadline, struct place **place);
    /* These stop the filter's own requests for a VM whose overlay is about to be settled or
     * closed. */
    RT_BLOCKS enum rt_error (*settle)(void *context, const char *vm, rt_time deadline);
    RT_BLOCKS void (*close)(void *context, const char *vm);
    void *context;
    struct place_filter *next;
};
void storage_add_filter(struct storage_service *service, struct place_filter *filter);

/* A layer above the bases of all disks of a VM, which it reaches by storage_run_if_here. */
struct place_overlay {
    /* Returns the overlay's state for a VM, which the other functions take, or NULL if the VM
     * has no overlay. */
    void *(*find)(void *context, const char *vm);
    /* Gets the disk index of a volume. Returns false if the volume is not a disk of the VM. */
    bool (*find_disk)(void *vm, const char *volume, uint32_t *disk);
    /* Runs a request of `guest`, or of node software if that is NULL. NOT_FOUND means that
     * nothing was done. */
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

/* Holds the requests to the VM's overlay, if any, and closes it so that the bases can grow.
 * After RT_OK the caller must call storage_lower_overlay. Returns IN_USE if other disks are
 * built on the bases. */
RT_CHECKED RT_BLOCKS enum rt_error storage_lift_overlay(struct storage_service *service,
                                                        const char *vm, rt_time deadline);
void storage_lower_overlay(struct storage_service *service, const char *vm);

/* Opens a volume as a folder (folder.h): the directory at its `path` if it is not a VHD, or else
 * a file system inside it. Returns NULL if this node does not reach it or has no memory. */
struct folder *storage_open_folder(struct storage_service *service, const char *volume);
/* Deletes the file of a volume whose place holds files, and that is closed. */
RT_CHECKED RT_BLOCKS enum rt_error storage_remove_file(struct storage_service *service,
                                                       const struct storage_volume *volume,
                                                       rt_time deadline);
/* Deletes the missing or damaged file of the named volume, so that the disk is empty when next
 * opened. Returns INVALID if the volume is not a file. */
RT_CHECKED RT_BLOCKS enum rt_error storage_discard_base(struct storage_service *service,
                                                        const char *volume, rt_time deadline);

/* Runs a request of node software on the named volume, along the same path as a guest's. Fails
 * with NOT_FOUND or an error of the place. */
RT_CHECKED RT_BLOCKS enum rt_error storage_run(struct storage_service *service, const char *volume,
                                               struct rt_disk_request *request, rt_time deadline);
/* Runs a background request on the volume's base, below filters and overlay. Returns DENIED if
 * the VM or its LUN has left this node, unless the VM runs here. */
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
/* Returns whether an administrator has ever deleted, renamed or replaced a file of the VM. It sends
 * nothing, and so cannot tell whether the file is back. */
bool storage_may_lack_file(const struct storage_service *service, const char *vm);
/* Returns the source node while this node fills the VM's files as the target of a migration, or
 * else NULL. */
const struct lun_permit_giver *storage_giver(struct storage_service *service, const char *vm);
/* Waits for the requests in progress, and closes the places of a VM. The next request opens them
 * again. */
RT_BLOCKS void storage_close(struct storage_service *service, const char *vm);
/* Like storage_close, for a VM that has no instance here and may run elsewhere. A request that
 * is still waiting, for however long, fails instead of going on to a disk. */
RT_BLOCKS void storage_abandon(struct storage_service *service, const char *vm);

#endif
