/* testbed/histories/cycles.h - finds a short cycle in a directed graph, in linear time. */
#ifndef ORRERY_TESTBED_CYCLES_H
#define ORRERY_TESTBED_CYCLES_H

#include "sim/types.h"

struct cycles_edge {
    uint32_t from, to;
    uint32_t kind; /* 0: it does not count towards the length of a cycle */
    int64_t key;   /* the caller's */
};

/* Looks among the edges up to `kind_max`. Returns the number of edges in `cycle`, which has room for
 * one for each node; 0 if there is no cycle. */
uint32_t cycles_find(const struct cycles_edge *edges, uint32_t edge_count, uint32_t node_count,
                     uint32_t kind_max, struct cycles_edge *cycle);

#endif
