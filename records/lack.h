/* records/lack.h - the ways in which a VM or a resource can fall short of its service.
 *
 * A lack is a state of the world, whether or not a request, a ping or a ledger noticed it. The row
 * of each metric says which lack the metric measures, so a limit on a metric is known to speak of
 * that lack. */
#ifndef ORRERY_RECORDS_LACK_H
#define ORRERY_RECORDS_LACK_H

enum lack {
    LACK_NONE,         /* Nothing is lacking, or the metric measures no lack. */
    LACK_RUNNING,      /* It does not run: it is off, paused, hung or booting. */
    LACK_DISKS,        /* Its disks, or the volume that holds them, do not serve requests. */
    LACK_REACHABILITY, /* Its clients cannot reach it over the network. */
    LACK_WORK,         /* It runs, but loses time, as to paging, post-copy or a busy host. */
    LACK_SERVICES,     /* A service in it is not ready, or does not answer. */
    LACK_DATA,         /* Some of its data is lost, or lacks a copy that it should have. */
};

#endif
