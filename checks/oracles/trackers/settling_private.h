/* checks/oracles/trackers/settling_private.h - the state that the files of the settling tracker
 * share. The rules C1 to C3 are in settling.h. */
#ifndef ORRERY_CHECKS_SETTLING_PRIVATE_H
#define ORRERY_CHECKS_SETTLING_PRIVATE_H

#include "checks/oracles/trackers/settling.h"

/* The busy periods of a disk, a link or a line (C3). The flags are set from its totals record at
 * the end of the run. */
struct hardware_load {
    struct settling_span *spans;
    bool is_busy, has_long_queue;
};

struct stopped_machine {
    struct stopped_machine *next;
    struct scenario_part machine;
};

struct settling_state {
    struct settling
        settling;    /* Must be first: a pointer to the state is also used as one to this. */
    bool *is_active; /* For each timeline item: whether the fault or order is active. */
    struct stopped_machine *stopped;
    uint64_t *quarantined; /* For each cluster: a bit for each quarantined member. */
    bool *is_offline;      /* For each volume: whether its mirror is offline. */
    bool *has_failed;      /* For each volume: whether it waits for the cluster to try it again. */
    /* Both point into one array that holds the disks, then the links, then the lines. */
    struct hardware_load *disks, *wires;
    /* A failover has been ordered. Before that, no guest waits for a replica's disks. */
    bool may_have_failed_over;
};

/* Returns the length of the array that begins at `disks`. */
static inline uint32_t load_count(const struct scenario *scenario)
{
    return scenario->disk_count + scenario->link_count + scenario->line_count;
}

/* ---- the readings of settling_load.c ---- */

/* Marks a link or line as overloaded if it reached nine tenths of its rate for a whole second,
 * and frames may have waited long in a queue or behind other traffic classes. A high rate alone
 * does no harm, and a dropped frame already disturbs the world when it is dropped (C1). */
void settling_take_link_totals(void *context, const struct record *record);
/* Decides whether a disk was busy for long, and whether it had a long queue. */
void settling_take_disk_totals(void *context, const struct record *record);
/* Records a busy period of a disk. */
void settling_take_disk_busy(void *context, const struct record *record);
/* Records a busy period of a link or line. */
void settling_take_link_busy(void *context, const struct record *record);

#endif
