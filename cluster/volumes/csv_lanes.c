/* cluster/volumes/csv_lanes.c - opens, chooses and ends the connections of a session. */
#include "cluster/volumes/csv_lanes.h"

#define STEP_NS INT64_C(5000000000) /* The timeout for connecting, and for a JOIN. */

static uint32_t number_of(const struct csv_lane *lane)
{
    return (uint32_t)(lane - lane->lanes->each);
}

/* Opens the lane's connection to the peer. Its stream stays NULL if that fails or the session was
 * closed meanwhile. */
RT_BLOCKS static void connect_lane(struct rt *rt, struct csv_lane *lane)
{
    const struct csv_lanes *lanes = lane->lanes;
    const struct rt_address peer = {lanes->paths.each[number_of(lane)].ip4, lanes->kind->port};
    struct rt_stream *stream = NULL;
    RT_ASSERT(rt, lane->channel.stream == NULL && !lane->channel.sending);
    if (rt_connect(rt, peer, rt_now(rt) + STEP_NS, &stream) != RT_OK) {
        return;
    }
    lane->channel.stream = stream;
    if (!lanes->is_open) {
        csv_channel_close(rt, &lane->channel);
    } else if (lanes->kind->idle_ns > 0) {
        rt_delay_keep_alive(rt, stream, lanes->kind->idle_ns);
    }
}

/* Connects the first lane. It runs as a separate task, so that csv_lanes_close can cancel it. */
RT_BLOCKS static void connect_first(struct rt *rt, void *context)
{
    struct csv_lane *lane = context;
    connect_lane(rt, lane);
    lane->task = NULL;
}

/* Only heartbeats decide which paths are best. A failure of the peer's service says nothing of them. */
bool csv_lanes_review(struct csv_lanes *lanes)
{
    lanes->kind->find_paths(lanes->context, lanes->member, &lanes->paths);
    lanes->best = paths_best(&lanes->paths, RT_FOREVER);
    return (lanes->used & ~lanes->best) == 0;
}

bool csv_lanes_reach(const struct csv_lanes *lanes, uint32_t member)
{
    struct paths paths = {0};
    lanes->kind->find_paths(lanes->context, member, &paths);
    return paths_best(&paths, RT_FOREVER) != 0;
}

bool csv_lanes_open(struct csv_lanes *lanes, uint32_t member)
{
    RT_ASSERT(lanes->rt, !lanes->is_open);
    lanes->member = member;
    (void)csv_lanes_review(lanes);
    if (lanes->best == 0) {
        return false;
    }
    lanes->first = (uint32_t)__builtin_ctz(lanes->best);
    lanes->used = 1U << lanes->first;
    lanes->is_open = true;
    struct csv_lane *lane = &lanes->each[lanes->first];
    lane->lanes = lanes;
    /* The attempt to connect has a deadline. */
    return rt_spawn(lanes->rt, "volume connect", connect_first, lane, &lane->task) == RT_OK &&
           rt_join(lanes->rt, lane->task, RT_FOREVER) == RT_OK && lane->channel.stream != NULL;
}

/* Connects a further lane and joins it to the session. A peer that does not know JOIN closes the
 * connection, and the session continues without it. */
RT_BLOCKS static bool join(struct rt *rt, struct csv_lane *lane)
{
    const struct csv_lanes *lanes = lane->lanes;
    struct csv_message request = {.op = CSV_JOIN}, reply = {0};
    lanes->kind->name_session(lanes->context, &request);
    connect_lane(rt, lane);
    const rt_time deadline = rt_now(rt) + STEP_NS;
    const bool is_answered = csv_send(rt, &lane->channel, &request, deadline) == RT_OK &&
                             csv_receive(rt, &lane->channel, &reply, deadline) == RT_OK;
    csv_message_release(rt, &reply);
    return is_answered && lanes->is_open && (lanes->best >> number_of(lane) & 1) != 0;
}

/* Runs the task of an additional connection, which joins the session and delivers replies. If the
 * connection breaks, all the session's connections are closed; a failure to join only marks its
 * path as failed. */
RT_BLOCKS static void run_lane(struct rt *rt, void *context)
{
    struct csv_lane *lane = context;
    struct csv_lanes *lanes = lane->lanes;
    struct csv_message reply;
    if (join(rt, lane)) {
        RT_REACHED("a session between nodes takes one more network");
        lanes->used |= 1U << number_of(lane);
        /* The loop ends when the lanes are closed. */
        while (csv_receive(rt, &lane->channel, &reply, RT_FOREVER) == RT_OK) {
            lanes->kind->take_reply(lanes->context, &reply);
        }
        csv_lanes_close(lanes);
    } else if (lanes->is_open) {
        paths_fail(&lanes->paths, number_of(lane), rt_now(rt));
        csv_channel_close(rt, &lane->channel);
    }
    lane->task = NULL;
    rt_signal(rt, &lanes->ended);
}

uint32_t csv_lanes_take(struct csv_lanes *lanes)
{
    uint32_t lacking = lanes->is_open ? lanes->best & ~lanes->used : 0;
    lacking &= lacking != 0 ? paths_best(&lanes->paths, rt_now(lanes->rt)) : 0;
    for (; lacking != 0; lacking &= lacking - 1) {
        struct csv_lane *lane = &lanes->each[__builtin_ctz(lacking)];
        lane->lanes = lanes;
        if (lane->task == NULL &&
            rt_spawn(lanes->rt, "volume lane", run_lane, lane, &lane->task) == RT_OK) {
            rt_detach(lanes->rt, lane->task);
        }
    }
    return paths_take(&lanes->paths, lanes->used | 1U << lanes->first);
}

void csv_lanes_close(struct csv_lanes *lanes)
{
    lanes->is_open = false;
    lanes->used = 0;
    for (struct csv_lane *lane = lanes->each; lane < lanes->each + PATHS_MAX; lane++) {
        if (lane->task != NULL) {
            rt_cancel(lanes->rt, lane->task);
        }
        csv_channel_close(lanes->rt, &lane->channel);
    }
}

void csv_lanes_finish(struct csv_lanes *lanes)
{
    csv_lanes_close(lanes);
    for (uint32_t i = 0; i < PATHS_MAX; i++) {
        while (lanes->each[i].task != NULL) {
            /* The task ends promptly, because it has been cancelled. */
            enum rt_error err = rt_wait(lanes->rt, &lanes->ended, RT_FOREVER);
            RT_ASSERT(lanes->rt, err == RT_OK);
        }
    }
}
