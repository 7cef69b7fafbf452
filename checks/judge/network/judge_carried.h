/* checks/judge/network/judge_carried.h - the bytes that each network and line has carried. They are
 * known at the end of a run that has a cluster or a line. */
#ifndef ORRERY_CHECKS_JUDGE_CARRIED_H
#define ORRERY_CHECKS_JUDGE_CARRIED_H

#include "checks/judge/judge.h"

/* The kinds of traffic, in the order of the fields of the record link.carried. */
enum carried_kind {
    CARRIED_MIGRATION,
    CARRIED_STORAGE,
    CARRIED_CLUSTER,
    CARRIED_HTTP,
    CARRIED_OTHER,
    CARRIED_KINDS
};

/* Returns the bytes of one kind of traffic that a part has carried. For a line this is the sum
 * of both directions; for a network it is all that reached its switch, from NICs and over lines. */
uint64_t judge_carried(const struct judge *judge, struct scenario_part part,
                       enum carried_kind kind);

#endif
