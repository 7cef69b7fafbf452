/* cluster/storage/lun_owner.h - one node's part in the ownership of a LUN outside of a cluster.
 *
 * The array has the record (lun_record.h). Each node has a copy in its store, with the list of its
 * own VMs that live on the LUN: with a disk, snapshots, a journal, or an area for saved state.
 *
 *  N1. A node whose copy says OCCUPIED by itself is the owner, and starts VMs without asking anybody.
 *  N2. So the store stops saying that before another node can have the LUN; or else the journal of
 *      migrations has a hand-over, and until that is settled nothing starts on the LUN.
 *  N3. A VM is on the list before a layout puts something of it on the LUN.
 *  N4. What the node does with the LUN without an order follows from the records of its VMs
 *      alone. A background task does that work, and runs only while there is something to do or
 *      to watch. */
#ifndef ORRERY_CLUSTER_STORAGE_LUN_OWNER_H
#define ORRERY_CLUSTER_STORAGE_LUN_OWNER_H

#include "cluster/storage/lun_ownership.h"

struct source;
struct storage_service;
struct storage_vm;

struct lun_owner {
    struct storage_service *service;
    struct source *source;
    struct lun_record record; /* The node's current copy of the record. */
    /* The encoded content of the store, followed by equally large scratch space. */
    uint8_t *stored;
    uint32_t stored_length, capacity;
    bool is_busy, is_storing; /* A task is working on the array, or writing the store. */
    bool is_watched;          /* the task of N4 exists */
    struct rt_condition changed, due;
};

/* Creates a lun_owner for each single-owner LUN outside a cluster, and marks the VMs on its list
 * as being here. Returns false if memory runs out or a stored copy is unreadable. */
bool storage_start_owners(struct storage_service *service);
/* Wakes the background task after a VM on the LUN has changed its state (N4). `owner` may be
 * NULL. */
void lun_owner_wake(struct lun_owner *owner);
/* Marks the ownership as in doubt, as when `vm` has left and its target may have taken the LUN
 * without asking. */
void lun_owner_doubt(struct lun_owner *owner, uint32_t vm);

/* Returns whether this node is the owner according to its copy of the record (N1). */
bool lun_owner_is_here(const struct lun_owner *owner);
/* Returns whether VMs may start on the LUN: this node is the owner, and no hand-over is
 * unsettled (N1, N2). */
bool lun_owner_admits(const struct lun_owner *owner);
/* Writes a sentence that says who keeps the LUN from this node. Returns false if the last check
 * found nobody. */
bool lun_owner_explain(const struct lun_owner *owner, char *out, uint32_t capacity);

/* All of these return DENIED if another node has the LUN, and the errors of lun_take and the store. */

/* Does the background task's work now (N4). */
RT_CHECKED RT_BLOCKS enum rt_error lun_owner_tend(struct lun_owner *owner, rt_time deadline);
/* Gets access to the LUN for a request (storage_vms.h W4). After RT_OK the LUN is OWNED. */
RT_CHECKED RT_BLOCKS enum rt_error lun_owner_await_access(struct lun_owner *owner,
                                                          rt_time deadline);
/* Like lun_owner_await_access, and also makes the record name a leaving VM if there is one
 * (lun_record.h R1). */
RT_CHECKED RT_BLOCKS enum rt_error lun_owner_hold(struct lun_owner *owner, rt_time deadline);
/* Gets the LUN for LUN_TO_START or LUN_TO_FORCE. Returns IN_USE if a hand-over was not settled
 * in time, and REFUSED if the owner has not answered. */
RT_CHECKED RT_BLOCKS enum rt_error lun_owner_obtain(struct lun_owner *owner,
                                                    const struct storage_vm *vm,
                                                    enum lun_purpose purpose, rt_time deadline);
/* Checks whether a disk could be moved to the LUN now, without changing the reservation. */
RT_CHECKED RT_BLOCKS enum rt_error lun_owner_check_move(struct lun_owner *owner,
                                                        const struct storage_vm *vm,
                                                        rt_time deadline);
/* Takes the LUN for a volume that has claimed it. `permit` is NULL except at the target of a
 * migration. */
RT_CHECKED RT_BLOCKS enum rt_error lun_owner_claim(struct lun_owner *owner,
                                                   const struct storage_vm *vm,
                                                   const struct lun_permit *permit,
                                                   rt_time deadline);
/* Takes the LUN for an arriving or returning VM, with the errors of storage_arrive. */
RT_CHECKED RT_BLOCKS enum rt_error lun_owner_receive(struct lun_owner *owner,
                                                     const struct storage_vm *vm, rt_time deadline);
/* Gives the LUN up for storage_leave, and leaves its record IN_TRANSIT. */
RT_CHECKED RT_BLOCKS enum rt_error lun_owner_send(struct lun_owner *owner,
                                                  const struct storage_vm *vm, rt_time deadline);

/* ---- lun_owner_store.c ---- */

/* The record before any node has reserved the LUN. */
struct lun_record lun_first_record(const struct lun_settings *settings);
/* Loads the node's copy from the store. Returns false if memory runs out or the copy is
 * unreadable. */
bool lun_owner_recall(struct lun_owner *owner);
bool lun_owner_is_stored(const struct lun_owner *owner);
/* Writes the copy and the list of VMs to the store, unless they are unchanged. */
RT_CHECKED RT_BLOCKS enum rt_error lun_owner_store(struct lun_owner *owner, rt_time deadline);

#endif
