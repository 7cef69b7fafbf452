/* search/fuzz/plans/hard_guests.h - makes some guests of a world hard to move, to place and to save.
 *
 * It changes VMs that the world has, so that its own orders meet them. Since it also replaces what
 * the scenario has set, it acts only with the key `hard-guests`. */
#ifndef ORRERY_SEARCH_HARD_GUESTS_H
#define ORRERY_SEARCH_HARD_GUESTS_H

#include "search/fuzz/plans/sketch.h"

/* Makes the changes of this seed, as far as the loader accepts them. The sketch must be valid, and
 * remains valid. */
void hard_guests_draw(struct sketch *sketch, uint32_t seed);

#endif
