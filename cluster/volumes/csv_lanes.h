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

/* The protocol that runs over the lanes. The callbacks must not block. */
struct csv_lanes_kind {
    uint16_t port;
    rt_time idle_ns; /* The idle time before TCP probes a lane, or 0 for the default. */
    /* Fills in the fields by which the peer knows the session. */
    void (*name_session)(void *context, struct csv_message *join);
    /* Takes over a message that has come on another lane than the first. */
    void (*take_reply)(void *context, struct csv_message *reply);
    /* Updates the paths to a member, as members_paths does. */
    void (*find_paths)(void *context, uint32_t member, struct paths *paths);
};

struct csv_lane {
    struct csv_lanes *lanes;
    struct csv_channel channel;
    struct rt_task *task;
};

/* The lanes of one session, indexed by path. The caller sets the fields up to `context`. */
struct csv_lanes {
    struct rt *rt;
    const struct csv_lanes_kind *kind;
    void *context;

    bool is_open; /* The session is open or being opened. */
    uint32_t member, first;
    uint32_t best, used; /* Bit sets of the lanes on the best paths, and of those in use. */
    struct paths paths;
    struct csv_lane each[PATHS_MAX];
    struct rt_condition ended; /* Signalled when the task of a lane ends. */
};

/* Whether any path leads to the member. */
bool csv_lanes_reach(const struct csv_lanes *lanes, uint32_t member);
/* Connects the first lane. The caller must call csv_lanes_finish whatever the result. No task
 * may still be sending for the last session, and the calling task must not be cancelled. */
RT_CHECKED RT_BLOCKS bool csv_lanes_open(struct csv_lanes *lanes, uint32_t member);
/* Refreshes the paths after a membership event. Returns false if a lane in use is no longer on
 * one of the best paths. */
bool csv_lanes_review(struct csv_lanes *lanes);
/* Chooses the lane for a request that may overtake others. The caller must call paths_give_back
 * when the request has ended. */
uint32_t csv_lanes_take(struct csv_lanes *lanes);
/* Closes all lanes, so that tasks that connect, send or receive return with an error. It may be
 * called repeatedly. */
void csv_lanes_close(struct csv_lanes *lanes);
/* Closes all lanes, and waits for their readers. */
RT_BLOCKS void csv_lanes_finish(struct csv_lanes *lanes);

static inline struct csv_channel *csv_first_lane(struct csv_lanes *lanes)
{
    return &lanes->each[lanes->first].channel;
}

#endif
