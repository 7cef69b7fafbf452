/* search/fuzz/plans/hard_guests.h - edits some VMs of a searched scenario so that they are hard to
 * migrate, to place and to save. The scenario's own orders then take their rare paths.
 *
 *     busy    The guest dirties its memory faster than a migration may copy it.
 *     large   The VM takes nearly all free memory of its host.
 *     holes   A balloon takes scattered pages out of the guest's memory.
 *
 * These edits replace values that the user has set, so they need the scenario's key `hard-guests`. */
#ifndef ORRERY_SEARCH_HARD_GUESTS_H
#define ORRERY_SEARCH_HARD_GUESTS_H

#include "search/fuzz/plans/sketch.h"

/* Makes the changes of this seed, as far as the loader accepts them. The sketch must be valid, and
 * remains valid. */
void hard_guests_draw(struct sketch *sketch, uint32_t seed);

#endif
