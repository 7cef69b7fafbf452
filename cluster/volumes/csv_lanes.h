/* cluster/volumes/csv_lanes.h - the connections of one session with a member: a lane on each equal path.
 *
 * The owner opens the first lane, and reads it. The others are opened once there are requests to spread,
 * begin with a JOIN, and have readers of their own. A reply comes on the lane of its request.
 *
 * Lanes end together. So the owner learns of any failure by reading the first, and has only one thing
 * to make sure of: that the peer has ended the session before a request is sent again (paths.h W3). */
#ifndef ORRERY_CLUSTER_VOLUMES_CSV_LANES_H
#define ORRERY_CLUSTER_VOLUMES_CSV_LANES_H

#include "cluster/base/paths.h"
#include "cluster/volumes/csv_channel.h"

/* Its functions must not block. */
struct csv_lanes_kind {
    uint16_t port;
    rt_time idle_ns; /* before TCP probes a lane; 0: as usual */
    /* Fills in the fields by which the peer knows the session. */
    void (*name_session)(void *context, struct csv_message *join);
    /* Takes over a message that has come on another lane than the first. */
    void (*take_reply)(void *context, struct csv_message *reply);
};

struct csv_lane {
    struct csv_lanes *lanes;
    struct csv_channel channel;
    struct rt_task *task;
};

/* Start with the fields up to `context`. Lanes have the numbers of their paths. */
struct csv_lanes {
    struct rt *rt;
    const struct members *members;
    const struct csv_lanes_kind *kind;
    void *context;

    bool is_open; /* or being opened */
    uint32_t member, first;
    uint32_t best, used; /* sets of lanes */
    struct paths paths;
    struct csv_lane each[PATHS_MAX];
    struct rt_condition ended; /* the task of a lane */
};

/* Whether any path leads to the member. */
bool csv_lanes_reach(const struct csv_lanes *lanes, uint32_t member);
/* Connects the first lane. csv_lanes_finish follows, whatever the result. No task may still be sending
 * for the last session, and the calling task must not be cancelled. */
RT_CHECKED RT_BLOCKS bool csv_lanes_open(struct csv_lanes *lanes, uint32_t member);
/* After news of the members. False: a lane in use is no longer on one of the best paths. */
bool csv_lanes_review(struct csv_lanes *lanes);
/* The lane for a request that may pass others. paths_give_back follows when it has ended. */
uint32_t csv_lanes_take(struct csv_lanes *lanes);
/* Tasks that connect, send or receive return with an error. May be called again. */
void csv_lanes_close(struct csv_lanes *lanes);
/* Closes them, and waits for their readers. */
RT_BLOCKS void csv_lanes_finish(struct csv_lanes *lanes);

static inline struct csv_channel *csv_first_lane(struct csv_lanes *lanes)
{
    return &lanes->each[lanes->first].channel;
}

#endif
