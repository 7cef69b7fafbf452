/* cluster/migration/quick_migration.h - a VM moves by way of its LUN: saved, handed over, restored. It is away all the while.
 *
 *      source                                            target
 *      connect, configure ─────────────────────────────► reserves memory, or refuses: then the VM has not stood still
 *      pause, save memory and state to the LUN
 *              ── SAVED ───────────────────────────────► PREPARED durable
 *              ◄──────────────────────────────── READY ──
 *      GIVEN durable, here and on the LUN
 *      flush, unmount, release the LUN
 *              ── GO ──────────────────────────────────► registers, reserves, mounts, reads memory and state
 *                                                        OWNED durable, resumes
 *              ◄───────────────────────────────── DONE ──
 *
 * The hand-over is that of a live migration (cluster/migration/migration_service.h H1 to H5), and so is what follows from it. What lies on the LUN adds:
 *
 *  Q1. The LUN says GIVEN, too. A target that waits for GO and cannot reach the source reads that, and goes on without it.
 *  Q2. A source that rebooted after the save restores the VM from the LUN, if nobody else was given it or whoever was given it discarded it.
 *  Q3. All VMs on a LUN go together (cluster/storage/storage_moves.h O2): each needs an order to the same target, at about the same time. The LUN is given when
 *      the last of them has been saved and prepared; if one cannot go, all stay.
 *  Q4. The target owns none of them before it has read them all, and discards all if one cannot be read.
 *  Q5. Each has an entry of its own, and a crash may come between two writes. So after a reboot the first GIVEN counts for all, and so does the
 *      first OWNED, which is not forgotten before the others are stored.
 *  Q6. A target may still have a VM from a migration that has failed. So that it never takes that for a neighbour, SAVED names those that go together,
 *      and it prepares no VM beside one on the same LUN that came with others.
 *
 *  fails          while it saves            saved, not GIVEN           after GIVEN                       after OWNED
 *  link           runs on at the source     runs on at the source      the target runs it (Q1)           at the target
 *  source host    lost with its host        restored when it reboots   the target runs it (Q1)           at the target
 *  target host    runs on at the source     runs on at the source      taken back by the source          lost with its host
 *  both hosts     lost with its host        restored by the source     restored by the source (Q2)       lost with its host
 *  LUN            runs on at the source     runs on at the source      nobody runs it until it is back   as any VM without its disk
 *  no memory at   refused before it stood
 *  the target     still
 *
 * Entered through cluster/migration/migration_service.h. */
#ifndef ORRERY_CLUSTER_QUICK_MIGRATION_H
#define ORRERY_CLUSTER_QUICK_MIGRATION_H

#include "cluster/migration/migration_internal.h"
#include "rt/reason.h"

/* Why a power-off is refused: only a cluster would remember it until the VM is restored. */
#define QUICK_MIGRATION_HANDS_OVER REASON(BUSY, "a quick migration is handing the VM over")

/* Waits for the orders of the VM's neighbours (Q3), and sees to it that its LUNs are here. DENIED and the reason where one stays, or where the VM cannot move in this way. */
RT_CHECKED RT_BLOCKS enum rt_error quick_migration_gather(struct migration_source *m);
/* Before the commit point of a live migration: the VM still has no neighbour. DENIED and the reason. */
RT_CHECKED enum rt_error quick_migration_check_alone(struct migration_source *m);
/* Pauses the VM and saves it, and waits for its neighbours. An error and its reason; then the VM stands still, and can run on. */
RT_CHECKED RT_BLOCKS enum rt_error quick_migration_save(struct migration_source *m);
/* Waits until all neighbours have come as far. The last step binds them all: none of them can be cancelled any more. */
RT_CHECKED RT_BLOCKS enum rt_error quick_migration_join(struct migration_source *m,
                                                        enum quick_migration_stage stage);
/* Q6: the least id among its migration and those of its neighbours, once all are saved. */
uint64_t quick_migration_company(const struct migration_source *m);
/* The commit point has passed: says so on the LUN (Q1). */
RT_BLOCKS void quick_migration_say_given(struct migration_source *m);
/* The VM goes on here: what was saved of it counts no longer. */
RT_BLOCKS void quick_migration_forget(struct migration_source *m);
/* Q2: builds the VM from the LUN and runs it here, however often that has to be tried. NULL; or why there is none, "" where it lies on no LUN. */
RT_BLOCKS const char *quick_migration_restore(struct migration_source *m);
/* Q5, at either end, before the journal is settled. */
RT_BLOCKS void quick_migration_align(struct migration_service *service);

/* ---- at the target ---- */

/* Q6 */
bool quick_migration_meets_strangers(const struct migration_incoming *incoming);
/* Fills the VM from its LUN, which this node owns. INVALID: it will never be possible. */
RT_CHECKED RT_BLOCKS enum rt_error quick_migration_fill(struct rt *rt,
                                                        struct migration_incoming *incoming);
/* Q4: the VM has been read, or never can be. RT_OK: all have been. INVALID: it is to be discarded. */
RT_CHECKED RT_BLOCKS enum rt_error quick_migration_await_neighbours(
    struct migration_incoming *incoming, bool is_whole);
/* Q5: whether OWNED is yet to be stored for a neighbour. */
bool quick_migration_is_ahead(const struct migration_incoming *incoming);
/* Q1 */
RT_BLOCKS bool quick_migration_is_given(const struct migration_incoming *incoming);

#endif
