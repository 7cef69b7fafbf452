/* cluster/storage/lun_fence.h - persistent reservations on the LUNs of a cluster, where the cluster
 * database decides who may write.
 *
 *  F1. A key names a member, one of its incarnations, and a count. No key is used twice, so a
 *      preemption that arrives late hits nobody.
 *  F2. A node uses a key only if the database has confirmed its incarnation after the registration.
 *      A fence begins after the entry that ends the incarnation, so it finds every key that is ever
 *      used, also on a LUN on which the victim was just about to register.
 *  F3. The holder of a reservation never unregisters: another node preempts it. A LUN that was
 *      reserved stays reserved.
 *  F4. A node does not register where a key of a later era is registered. So the members that a
 *      forced quorum left out stay fenced, even if their own database still confirms them.
 *  F5. A member is given up even if a LUN is out of reach. The database then names that LUN, so
 *      a node that knows of the fence also knows of the LUN. No node sends a request to the LUN
 *      before it has seen that the member's keys are gone from it.
 *  F6. An array that forgets its reservations with its power refuses nobody afterwards. There a node
 *      sends data only over a path on which it has found its key since the last login. Without one
 *      it needs a new key, which a fenced node does not get (F2).
 *
 * docs/internals/safety.md has the whole argument. */
#ifndef ORRERY_CLUSTER_STORAGE_LUN_FENCE_H
#define ORRERY_CLUSTER_STORAGE_LUN_FENCE_H

#include "cluster/storage/storage_service.h"

/* Sets the cluster's fencing callbacks, copying the structure. Call it once, before the first
 * fence_admit. */
void fence_set_authority(struct storage_service *service, const struct fence_authority *authority);
/* Marks a VM as outside the cluster, so that its work on a share continues when the node is
 * fenced. Call it before the node first blocks. */
void fence_spare_vm(struct storage_service *service, const char *vm);
/* From now on this node registers with keys of this incarnation. Requests from an earlier one fail,
 * and are never sent under the new keys. Does not block; requests wait for the registration. */
void fence_admit(struct storage_service *service, struct fence_identity self);
/* Preempts and aborts the victim's keys, including those of earlier incarnations, on the named
 * LUN. After RT_OK nothing sent under them changes the LUN. Any admitted member may call this,
 * repeatedly, and also for its own earlier incarnations. Returns UNREACHABLE if the node has no
 * path or gets no answer in time, DENIED if this node is fenced itself, or CANCELLED. */
RT_CHECKED RT_BLOCKS enum rt_error fence_member(struct storage_service *service, const char *name,
                                                struct fence_identity victim, rt_time deadline);

/* ---- LUNs that were out of reach (F5) ---- */

/* Sets the bit mask of the members for which the authority's `unfenced` callback must be
 * consulted. */
void fence_set_unfenced(struct storage_service *service, member_set members);
/* Starts a task for each LUN that has missed a fence, unless one is running. The task makes one
 * attempt to apply the fence. */
void fence_catch_up(struct storage_service *service);
/* Returns whether this node has applied any missed fence of the member on the named LUN. */
bool fence_has_caught_up(struct storage_service *service, const char *name, uint32_t member);
/* The name of a LUN under the VM on which the member may still have keys, or NULL. */
const char *fence_missing_under(struct storage_service *service, const char *vm, uint32_t member);

/* Returns the LUN with a name such as "array/witness", or NULL if the node does not see it or
 * has no memory. */
struct lun *storage_lun_named(struct storage_service *service, const char *name);
/* Returns whether the node has the LUN open, and neither uses this path to it nor has it stand by. */
bool storage_is_path_down(const struct storage_service *service, const char *name, uint32_t path);

#endif
