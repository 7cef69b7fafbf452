/* testbed/calls/call_census.h - sorts the calls of a world's software into kinds, and counts them.
 *
 *  C1. A kind is the call, the function and the task that make it, its object, and the task's latest
 *      record. All are texts without numbers or names of VMs and nodes, so a kind is the same in every
 *      world and every build, and after edits elsewhere in the source.
 *  C2. A site is a kind on one machine. Its count goes on across reboots. */
#ifndef ORRERY_TESTBED_CALL_CENSUS_H
#define ORRERY_TESTBED_CALL_CENSUS_H

#include "testbed/calls/call_tap.h"
#include "testbed/language/scenario_timeline.h"

struct world;
struct call_census;

struct call_site {
    struct call_site *next;
    struct scenario_call call; /* its texts are "" where it has none, and never NULL */
    uint64_t count;            /* the call that is being made included */
    void *note;                /* the watcher's own */
};

/* `judge` decides the fate of each call. All lives in the world's arena. */
struct call_census *call_census_new(struct world *world,
                                    struct call_fate (*judge)(void *context,
                                                              const struct call_site *site),
                                    void *context);
/* Tells one watcher of each call, with the machine that its task last spoke to, if any. */
void call_census_watch(struct call_census *census,
                       void (*watch)(void *context, struct call_site *site, uint32_t peer_ip4),
                       void *context);
/* Unless it has a watcher, no further call is counted or judged. */
void call_census_end(struct call_census *census);

bool call_matches(const struct scenario_call *pattern, const struct call_site *site);
/* How many calls so far match. */
uint64_t call_census_count(const struct call_census *census, const struct scenario_call *pattern);

#endif
