/* language/timeline/scenario_segments.h - the trigger `segment`: a TCP segment to or from a PC. */
#ifndef ORRERY_LANGUAGE_SCENARIO_SEGMENTS_H
#define ORRERY_LANGUAGE_SCENARIO_SEGMENTS_H

#include "language/scenario_parts.h"

struct expression;
struct scenario;
struct scenario_item;
struct schema_choice;
struct yaml_node;

/* A pattern for segments. */
struct scenario_segment {
    const struct yaml_node *source;
    struct scenario_part from, to; /* The sender and the receiver. */
    int64_t port;                  /* The listening port, at either of them. */
    int64_t connection; /* The number among the parallel connections, or QUANTITY_ABSENT. */
    int phases;         /* A bit for each enum tcp_phase that matches. */
    int64_t since_ns;
    struct expression *once; /* If it is not NULL, `since_ns` counts from when it first holds. */
};

/* Returns the choice of `phase` with the fewest phases that has all of these. */
const struct schema_choice *scenario_phase_choice(int phases);

/* Returns whether the part is a VM whose guest runs on an emulated PC, and so has its own TCP. */
bool scenario_is_pc(const struct scenario *scenario, struct scenario_part part);
/* Returns whether the item is a fault that affects only the connection of the segment at which it
 * starts. It is if both name the same machines and port, and the fault has no `nth`. */
bool scenario_targets_own_connection(const struct scenario_item *item);

#endif
