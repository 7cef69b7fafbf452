/* sim/pages/sparse_array.h - zeroed arrays that may be far larger than the part that is ever used.
 *
 * A large array costs memory only where it is touched. A small array is on the heap, because its
 * own mapping would cost each fork and each boot of a small world more than the array does. */
#ifndef ORRERY_SIM_SPARSE_ARRAY_H
#define ORRERY_SIM_SPARSE_ARRAY_H

#include "sim/types.h"

/* Allocates a zeroed array. Ends the program if out of memory. */
void *sparse_array_new(uint64_t bytes);
void sparse_array_free(void *array, uint64_t bytes);

#endif
