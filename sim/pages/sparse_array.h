/* sim/pages/sparse_array.h - zeroed arrays that may be far larger than the part that is ever used.
 *
 * A large one costs memory only where it is touched. A small one lies on the heap, because a mapping
 * of its own would cost each fork and each boot of a small world more than the array. */
#ifndef ORRERY_SIM_SPARSE_ARRAY_H
#define ORRERY_SIM_SPARSE_ARRAY_H

#include "sim/types.h"

/* Ends the program if the system refuses. */
void *sparse_array_new(uint64_t bytes);
void sparse_array_free(void *array, uint64_t bytes);

#endif
