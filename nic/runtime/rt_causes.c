/* nic/runtime/rt_causes.c - the simulator's side of the calls of rt.h that name what a task awaits.
 * It lies here because streams and peers are among those things. */
#include "nic/net_holds.h"
#include "nic/runtime/rt_streams_private.h"
#include "sim/basics.h"
#include "sim/machine/task_holds.h"

/* A stream fails at once after a reset, and after a time-out its connection is still marked. */
#define FAILURE_NS SIM_S

static struct sim *sim_of(struct rt *rt)
{
    return machine_sim(rt_side_of(rt)->machine);
}

static uint64_t key_of_thing(const struct rt_thing *thing)
{
    return thing->name != NULL ? hold_key_of_thing(thing->node, thing->name, thing->aspect) : 0;
}

static uint64_t key_of(const struct rt_thing *thing)
{
    return thing->stream != NULL ? thing->stream->key : key_of_thing(thing);
}

static void add_keys_of_stream(struct hold_keys *keys, const struct rt_stream *stream)
{
    hold_keys_add(keys, stream->key);
    net_add_way_keys(keys, stream->here, stream->there);
}

static void add_keys(struct hold_keys *keys, struct rt *rt, const struct rt_thing *thing)
{
    if (thing->name != NULL) {
        hold_keys_add(keys, key_of_thing(thing));
    }
    if (thing->stream != NULL) {
        add_keys_of_stream(keys, thing->stream);
    }

    const struct ip_stack *stack = streams_of(rt_side_of(rt))->stack;
    const struct ip4 peer = {thing->peer_ip4};
    const uint32_t interface = peer.v != 0 ? ip_stack_route(stack, peer) : SIM_NONE;
    if (interface != SIM_NONE) {
        net_add_way_keys(keys, ip_stack_interface(stack, interface)->address, peer);
    }
}

/* ---- the table ---- */

static void causes_awaits(struct rt *rt, const struct rt_thing *thing)
{
    struct hold_wait *wait = task_next_wait();
    if (wait != NULL && wait->serves != 0) {
        add_keys(&wait->awaited, rt, thing);
    }
}

static void causes_serves(struct rt *rt, const struct rt_thing *thing)
{
    (void)rt;
    struct hold_wait *wait = task_next_wait();
    if (wait != NULL) {
        wait->serves = key_of(thing);
    }
}

static void causes_misses(struct rt *rt, const struct rt_thing *thing, rt_time for_ns)
{
    struct hold_wait *wait = task_next_wait();
    if (wait == NULL) {
        return;
    }

    struct sim *sim = sim_of(rt);
    struct hold_keys keys = {0};
    add_keys(&keys, rt, thing);
    const sim_time since = sim_now(sim) - min_i64(for_ns, sim_now(sim));
    wait->missed = hold_of_both(wait->missed, holds_culprit(holds_of(sim), &keys, since));
    task_follow(sim, wait->missed.cause);
}

static void causes_lacks(struct rt *rt, const struct rt_thing *thing)
{
    struct sim *sim = sim_of(rt);
    const struct hold_wait *wait = task_next_wait();
    const struct hold hold =
        wait != NULL ? wait->missed : (struct hold){.cause = sim_cause(sim), .force = HOLD_FULLY};
    if (hold.cause != 0) {
        holds_end(holds_of(sim), key_of(thing), 0);
        holds_begin(holds_of(sim), key_of(thing), hold.cause, hold.force);
    }
}

static void causes_regains(struct rt *rt, const struct rt_thing *thing)
{
    holds_end(holds_of(sim_of(rt)), key_of(thing), 0);
}

static void causes_queues(struct rt *rt, const struct rt_thing *thing, const struct rt_thing *ahead)
{
    holds_queue(holds_of(sim_of(rt)), key_of(thing), key_of(ahead));
}

const struct rt_cause_table rt_causes_table = {
    .awaits = causes_awaits,
    .serves = causes_serves,
    .misses = causes_misses,
    .lacks = causes_lacks,
    .regains = causes_regains,
    .queues = causes_queues,
};

/* ---- streams name themselves ---- */

void rt_causes_know_stream(struct rt_stream *stream)
{
    uint16_t port = 0;
    uint16_t peer_port = 0;
    tcp_addresses(stream->connection, &stream->here, &port, &stream->there, &peer_port);
    stream->key = hold_key_of_connection(stream->here.v, port, stream->there.v, peer_port);
}

enum task_wake rt_causes_wait_on(const struct rt_stream *stream, struct task_queue *queue,
                                 rt_time deadline)
{
    struct hold_wait *wait = task_next_wait();
    if (wait->serves != 0 && wait->serves != stream->key) {
        add_keys_of_stream(&wait->awaited, stream);
    }
    return task_wait(queue, deadline);
}

void rt_causes_miss_stream(const struct rt_stream *stream)
{
    struct sim *sim = machine_sim(stream->side->machine);
    struct hold_wait *wait = task_next_wait();
    struct hold_keys keys = {0};
    add_keys_of_stream(&keys, stream);
    struct hold culprit = holds_culprit(holds_of(sim), &keys, sim_now(sim) - FAILURE_NS);

    wait->missed = hold_of_both(wait->missed, culprit);
    sim_because_also(sim, culprit.cause);
    if (wait->serves != 0) {
        culprit.from = culprit.until;
        holds_add(holds_of(sim), wait->serves, culprit);
    }
}
