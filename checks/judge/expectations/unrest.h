/* checks/judge/expectations/unrest.h - says whether a world is still reacting to a fault or an order,
 * and how long to wait for that reaction.
 *
 * For example, a node has crashed, but its cluster still counts the node as up. A run that ended now
 * would miss the failover. So the default end of a run, the end `after-last: calm` and the end of a
 * session all wait for the world to settle. */
#ifndef ORRERY_CHECKS_UNREST_H
#define ORRERY_CHECKS_UNREST_H

#include "base/report_text.h"
#include "checks/judge/judge.h"

enum unrest_scope {
    /* A VM is down or moving, a node is about to be declared down, or a volume is paused. What only
     * waits for power does not count: a cluster whose nodes are all off, and a VM outside of any
     * cluster whose host is off. */
    UNREST_PENDING,
    /* What waits for power counts too. */
    UNREST_REACTIONS,
    /* In addition, a copy or a merge is in progress, or an administrator has left a VM off. */
    UNREST_ALL,
};

/* Returns whether anything is unsettled, and describes the first such thing in `open`. */
bool unrest_find(const struct judge *judge, enum unrest_scope scope, struct report_text *open);
/* Returns whether a copy to a replica, a merge or a repair is in progress, and an expectation reads
 * something that this work changes. */
bool unrest_has_read_work(const struct judge *judge);
/* Returns how long the world must stay settled: long enough for a silent node to be noticed, and
 * for a failback to begin. */
sim_time unrest_settled_time(const struct scenario *scenario);
/* Returns how long to wait for a world that does not settle, which is longer than any expectation
 * measures. */
sim_time unrest_timeout(const struct scenario *scenario);
/* Returns the instant by which the world will have noticed each fault that is still in force, or 0
 * if there is none, or nothing that could react to it. */
sim_time unrest_noticed_by(const struct judge *judge);
/* Returns the instant at which the last running timer of a cluster stops a VM, or 0 if none runs. Such
 * a timer runs for a VM whose cluster has no quorum, and for one that is paused for its storage. */
sim_time unrest_timers_end(const struct judge *judge);
/* Returns the instant by which Ceph will have marked out the OSDs whose loss keeps a volume below
 * `min-size`, or 0 if no recovery on the other OSDs could follow. */
sim_time unrest_marked_out_by(const struct judge *judge, uint32_t volume);
/* Returns the instant until which a VM that is down may still be on its way back, or 0 if none is
 * down. It follows from the waits that the scenario describes, such as `isolation`, `boot-time` and a
 * volume's `retry-after`. It moves on while VMs start one after the other, but only a finite time
 * beyond the last start or end of an item. */
sim_time unrest_returns_end(const struct judge *judge);
/* Returns until when a VM that is down is awaited because its saved memory is being restored, or 0. Each
 * advance of the copy starts the timeout anew. */
sim_time unrest_restores_end(const struct judge *judge);

/* A wait for the world to settle. Both instants begin as the end of the last item. */
struct unrest_wait {
    sim_time busy_at;     /* The timeout counts from here. */
    sim_time restless_at; /* The settled time counts from here. */
};

/* Returns whether the world has stayed settled for long enough, or the wait has timed out and no VM is
 * on its way back. Otherwise `open` describes what is unsettled now, if anything. */
bool unrest_wait_is_over(struct unrest_wait *wait, const struct judge *judge, sim_time now,
                         enum unrest_scope scope, struct report_text *open);
/* Works like unrest_noticed_by, but does not wait for replicas to miss their cycles. */
sim_time unrest_noticed_by_hosts(const struct judge *judge);

#endif
