/* search/fuzz/regression/neighbours.h - makes small variations of a finding, its *neighbours*, which
 * tell a real fix from a lucky change of timing.
 *
 * Any edit of the software shifts its timing, so the finding's own run may pass although the bug is
 * still there. For example, a finding cuts the power of db1 3 ms after the 40th acknowledged write. One
 * neighbour cuts the power of db2 5 ms after the 41st. survey.h runs the neighbours.
 *
 *  N1. A neighbour depends only on the finding's scenario and on its number. Saved findings state how
 *      many of these neighbours failed. A change here that makes them fail less often therefore needs a
 *      new key in `finding`.
 *  N2. In conditions such as `load.acknowledged >= 40`, all counts move by the same step. A delay after
 *      such a condition is drawn from zero to twice its length. Any other time moves by up to a
 *      quarter.
 *  N3. An item that waits for a system call or a TCP segment may get another `nth`, and may lose its
 *      `object`.
 *  N4. The guests get other random numbers. A fault `preempt` lasts up to three times as long.
 *  N5. Servers with the same image and services take each other's places in turn, as do their nodes,
 *      because another server may now have the role that the failure needs.
 *  N6. The sync that begins a settled plan, the schedule of a test template and the circumstances of a
 *      suite stay as they are. If a finding has no `reseed` and no fault that waits for a condition, the
 *      scenario gets another `seed`.
 *  N7. *Distant* neighbours only test a fix, and count in no rate. A *later* one waits for more
 *      operations, in case an edit has merely delayed the bug. A *harder* one has one more fault, in
 *      case a fix works only if the recovery is undisturbed.
 *  N8. That further fault repeats a kill, a pause, a power cut or a partition of the finding, mostly on
 *      a peer. The software might not promise to survive a kind of fault that the finding lacks.
 *  N9. The fault of suite_pauses.h loses its list of pauses, which fits only one run, and pauses at
 *      random again. It never begins later, because a test may be over within a millisecond. */
#ifndef ORRERY_SEARCH_NEIGHBOURS_H
#define ORRERY_SEARCH_NEIGHBOURS_H

#include "search/fuzz/plans/sketch.h"

/* Turns the sketch of a finding into its neighbour with this number, which counts from 1. Returns
 * whether the neighbour keeps the scenario's `seed` (N6), and so can share the finding's boot. That
 * result is the same for all numbers. */
bool neighbour_make(struct sketch *sketch, uint32_t number);

enum distant_kind { DISTANT_LATER, DISTANT_HARDER, DISTANT_KINDS };
#define NEIGHBOURS_DISTANT 8U /* The number of distant neighbours of each kind. */

/* Turns the sketch of a finding into a distant neighbour, with a number from 1 to NEIGHBOURS_DISTANT.
 * Returns false if the finding has none of this kind. */
bool neighbour_make_distant(struct sketch *sketch, enum distant_kind kind, uint32_t number);

#endif
