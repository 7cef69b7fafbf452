/* vm/runtime/rt_paging.h - the simulator's table of the calls of rt/paging.h. */
#ifndef ORRERY_VM_RT_PAGING_H
#define ORRERY_VM_RT_PAGING_H

#include "rt/paging.h"

extern const struct rt_paging_table rt_paging_of_simulator;

#endif
