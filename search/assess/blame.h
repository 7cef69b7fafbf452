/* search/assess/blame.h - finds what in the configuration has let an event harm a VM.
 *
 * The event is only the trigger. If a host dies, the cause of a VM that stays down is the reason that
 * its cluster has recorded for not starting it, or the fact that no cluster looks after it. If a part
 * such as a switch dies, the cause is that it had no spare. What fits no rule is WHY_UNEXPLAINED. */
#ifndef ORRERY_SEARCH_ASSESS_BLAME_H
#define ORRERY_SEARCH_ASSESS_BLAME_H

#include "checks/judge/cluster/judge_groups.h"
#include "search/assess/assessment.h"

/* A run that has ended. */
struct event_run {
    const struct assess_event *event;
    const struct scenario *scenario;
    const struct judge *judge;
};

/* The VM does not work at the end. */
struct blame blame_lasting(const struct event_run *run, uint32_t vm);
/* It was interrupted, and works again. `outage` may be NULL. */
struct blame blame_passing(const struct event_run *run, uint32_t vm, const struct outage *outage);
/* Its host has too little memory for it. */
struct blame blame_memory(const struct event_run *run, uint32_t vm);
/* No node could take it in a drain or a patch. `obstacles` is as in judge_refusals.h. */
struct blame blame_stay(const struct event_run *run, uint32_t vm, uint32_t obstacles);
/* The patch has failed with this node, although no VM stayed there. */
struct blame blame_patch(const struct event_run *run, uint32_t item, uint32_t node);
struct blame blame_unexplained(const struct event_run *run);
/* Revises the causes that depend on other harms of the run. A VM that waits for another gets that VM's
 * cause. Where the cluster is full, a VM that was refused for memory too gets that cause. */
void blame_revise(const struct event_run *run, struct assess_harm *harms, uint32_t count);

/* Returns whether a disk of the VM lies on its host's own drive, and no job copies it to another. */
bool blame_has_local_disk(const struct scenario *scenario, uint32_t vm);

#endif
