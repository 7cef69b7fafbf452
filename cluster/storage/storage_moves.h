/* cluster/storage/storage_moves.h - what whoever moves a VM wants of the node's storage service: its LUNs handed over, and a place to save it.
 *
 *  O1. A node owns a LUN as long as a VM with a disk there is on it (cluster/storage/lun_ownership.h). The last that leaves gives it, the first that comes takes it.
 *  O2. VMs on a LUN are *neighbours*, and so are the neighbours of neighbours: where one goes all go, unless their LUNs are shared.
 *  O3. Outside of a cluster a VM that is off stays behind. But a LUN does not leave a replica, a VM whose disks are being changed, or one that is coming. */
#ifndef ORRERY_CLUSTER_STORAGE_MOVES_H
#define ORRERY_CLUSTER_STORAGE_MOVES_H

#include "cluster/storage/storage_service.h"
#include "san/scsi/scsi.h"

/* The next of the VM's neighbours on this node; NULL after the last. The cursor starts at 0, and is
 * good until the caller blocks. The name is borrowed for as long as the service runs. */
const char *storage_neighbour(struct storage_service *service, const char *vm, uint32_t *cursor);
/* Whether two VMs lie on the same LUN with one owner, whether or not they are on this node. */
bool storage_share_lun(const struct storage_service *service, const char *vm, const char *other);
/* Whether the node can use each LUN of which the VM of this volume has a part. A bad sector does not
 * count, for it is bad from every node. Errors of lun_take and lun_run. */
RT_CHECKED RT_BLOCKS enum rt_error storage_probe(struct storage_service *service,
                                                 const char *volume, rt_time deadline);
/* Where the VM is saved; false: it has no disk on a LUN. */
bool storage_saved_area(struct storage_service *service, const char *vm, struct scsi_medium *out);
/* As iscsi_disk_logins, for such an area on a plain LUN; else 0. */
uint32_t storage_saved_logins(const struct scsi_medium *area);
/* Where that area is a file on a shared volume: the first makes it at least so large, or fails with
 * NO_SPACE, and the second deletes it. Elsewhere both do nothing. */
RT_CHECKED RT_BLOCKS enum rt_error storage_hold_saved_file(struct storage_service *service,
                                                           const char *vm, uint64_t bytes,
                                                           rt_time deadline);
RT_CHECKED RT_BLOCKS enum rt_error storage_drop_saved_file(struct storage_service *service,
                                                           const char *vm, rt_time deadline);
/* Whether a volume is out of this node's reach, or has gone away with its VM or its LUN. */
bool storage_has_left(struct storage_service *service, const char *volume);
/* A migration has begun, and takes the VM's parts to these locations, as by layout_relocate. They are borrowed until it ends; NULL: none moves. */
void storage_plan_departure(struct storage_service *service, const char *vm,
                            const uint16_t *locations);
/* The VM may come: the node logs in to its LUNs, so that nobody has to wait for that later. Does not wait. */
void storage_expect(struct storage_service *service, const char *vm);
/* Whether each of its plain LUNs, shares and shared volumes answers this node. Errors of that request. With several paths
 * a session is enough, because a request may have to wait for a change of path. */
RT_CHECKED RT_BLOCKS enum rt_error storage_reach(struct storage_service *service, const char *vm,
                                                 rt_time deadline);
/* Returns whether this node is trying in vain to connect to a plain LUN or a share of the VM. Unlike
 * storage_reach it sends nothing. */
bool storage_is_cut_off(struct storage_service *service, const char *vm);
/* The VM runs here and is to go: its LUNs are this node's when it returns RT_OK, also where its guest has not used them yet. Errors of lun_take; DENIED: another
 * node has taken one. */
RT_CHECKED RT_BLOCKS enum rt_error storage_hold(struct storage_service *service, const char *vm,
                                                rt_time deadline);
/* The VM goes, and has released and settled its disks. Returns when its LUNs are given, which is when the last neighbour has gone. An error: it is given all the same, but
 * the next owner has to take it by force. */
RT_CHECKED RT_BLOCKS enum rt_error storage_leave(struct storage_service *service, const char *vm,
                                                 rt_time deadline);
/* Outside of a cluster: the VM runs at the target. After RT_OK the node knows that through a reboot, and the journal may forget it. Errors of the store. */
RT_CHECKED RT_BLOCKS enum rt_error storage_part(struct storage_service *service, const char *vm);
/* The VM comes, or comes back: its LUNs are this node's when it returns RT_OK. Errors of lun_take; INVALID: outside of a cluster, other VMs have one. */
RT_CHECKED RT_BLOCKS enum rt_error storage_arrive(struct storage_service *service, const char *vm,
                                                  rt_time deadline);

#endif
