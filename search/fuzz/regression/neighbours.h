/* search/fuzz/regression/neighbours.h - plans that have the shape of a finding, and differ in what an edit of
 * the software would change too.
 *
 *  N1. A neighbour depends only on the finding's scenario and on its number. Stored rates count these
 *      neighbours, so a change that makes them fail less often needs a new key.
 *  N2. All awaited counts of operations move by the same step. A delay after such a count
 *      is drawn from zero to twice its length, and any other time stays within a quarter of it.
 *  N3. An item at a call or a segment may take another of its kind, and some calls lose their `object`.
 *  N4. The guests get other random numbers. Preemptions differ, and go on up to three times as long.
 *  N5. Servers with the same image and services take each other's places in turn, with their nodes,
 *      because another of them may have the role that the failure needs.
 *  N6. The sync of a settled start and the schedule of a test template stay as they are. A finding
 *      without a `reseed` or an anchored fault gets another `seed`.
 *  N7. *Distant* neighbours test a fix, and are in no rate. A *later* one awaits more operations, for an
 *      edit that has moved the bug. A *harder* one has one more fault, for a fix that works only if the
 *      recovery is undisturbed.
 *  N8. That fault repeats a kill, a pause, a power cut or a partition of the finding, mostly on a peer. A
 *      kind that the finding lacks might be one that the software does not promise to survive. */
#ifndef ORRERY_SEARCH_NEIGHBOURS_H
#define ORRERY_SEARCH_NEIGHBOURS_H

#include "search/fuzz/plans/sketch.h"

/* Turns the sketch of a finding into its neighbour with this number, which counts from 1. Returns
 * false if it has another `seed`, and so not the finding's start. That is the same for all numbers. */
bool neighbour_make(struct sketch *sketch, uint32_t number);

enum distant_kind { DISTANT_LATER, DISTANT_HARDER, DISTANT_KINDS };
#define NEIGHBOURS_DISTANT 8U /* The number of distant neighbours of each kind. */

/* Turns the sketch of a finding into a distant neighbour, with a number from 1 to NEIGHBOURS_DISTANT.
 * Returns false if the finding has none of this kind. */
bool neighbour_make_distant(struct sketch *sketch, enum distant_kind kind, uint32_t number);

#endif
