/* cluster/migration/migration_meter.h - how busy a node's cores are, and what holds a stream back. */
#ifndef ORRERY_CLUSTER_MIGRATION_METER_H
#define ORRERY_CLUSTER_MIGRATION_METER_H

#include "cluster/migration/migration_records.h"

/* The cores that guests and other software leave to the workers of all migrations. Start with {0}. */
struct migration_cores {
    uint32_t idle, taken;
    rt_time full_ns;            /* for how long no core was free, in all */
    rt_time looked_at, busy_ns; /* the last sample of the load: its time and the cores' busy time */
    rt_time counted_at;
    rt_time taken_ns; /* the workers' total core time from that sample to `counted_at` */
};

/* Brings `idle` and `full_ns` up to date, unless that was done a moment ago. */
void migration_cores_look(struct rt *rt, struct migration_cores *cores);
/* Takes an idle core for a worker. Returns false if no core is idle. */
bool migration_cores_take(struct rt *rt, struct migration_cores *cores);
void migration_cores_give_back(struct rt *rt, struct migration_cores *cores);

/* For how long each limit had been fully used at an instant. Only differences count. */
struct migration_usage {
    rt_time at;
    rt_time used_ns[MIGRATION_LIMITS];
};

/* One end of a connection that carries pages. */
struct migration_meter {
    uint32_t number; /* the stream's number, from 1 */
    uint32_t ip4;    /* the target's address; 0 in the target's own meter */
    uint64_t bytes;
    bool broke;
    struct migration_usage from, until;
};

/* Records the connection's traffic and the limit that was used most, and resets the meter.
 * Nothing is recorded if the connection carried nothing and did not break. `end` is
 * PACKED_AT_SOURCE or PACKED_AT_TARGET. */
void migration_meter_record(struct rt *rt, struct migration_meter *meter, uint64_t request,
                            const char *end);

#endif
