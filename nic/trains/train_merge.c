/* nic/trains/train_merge.c - delivers trains whose segments alternate on the way to one port.
 *
 * If several hosts send to one, its switch interleaves their segments, and in the order of arrival
 * each run would have a single segment. But receivers that only acknowledge do not affect each
 * other while every acknowledgment finds their link idle. So each train is delivered as a whole,
 * and the acknowledgments are numbered afterwards in the order in which they were sent. */
#include "nic/trains/train_tcp.h"

#include "sim/basics.h"

#define MERGED_TRAINS_MAX 8u

/* Returns whether the order of the train's acknowledgments and of those of `first` affects only
 * their IP identifications. Sets the clock to the train's next arrival if so. */
static bool can_merge(struct train *train, const struct train *first)
{
    const struct train *acks = train->back;
    return acks->sender->layer == first->back->sender->layer && !acks->sender->takes_pages &&
           acks->route.lane.queue == first->back->route.lane.queue &&
           train_bytes(acks, 0) == train_bytes(first->back, 0) &&
           acks_are_spaced(acks, train_at(train, train->first)->shape.length) &&
           train_begins_run_of_data(train);
}

/* Returns the earlier of `until` and the arrival of the first segment with another shape. */
static sim_time alike_until(const struct train *train, sim_time until)
{
    const uint64_t shape = train_at(train, train->first)->shape.word;
    for (uint32_t i = train->first; i != train->forwarded; i++) {
        const struct train_segment *segment = train_at(train, i);
        if (segment->shape.word != shape || segment->arrival >= until) {
            return min_i64(until, segment->arrival);
        }
    }
    return until;
}

struct merged_train {
    struct train *data;
    uint32_t next_ack; /* The index of its first acknowledgment that has no identification yet. */
};

/* Gives the new acknowledgments the identifications from `id` up to `end`, in their order on the
 * link. */
static void number_acks(struct merged_train *trains, uint32_t count, uint32_t id, uint32_t end)
{
    for (; id != end; id++) {
        struct merged_train *first = trains;
        struct train_segment *ack = train_at(first->data->back, first->next_ack);
        for (uint32_t i = 1; i < count; i++) {
            struct train_segment *other = train_at(trains[i].data->back, trains[i].next_ack);
            if (other->arrival < ack->arrival) {
                first = &trains[i];
                ack = other;
            }
        }
        ack->ip_id = (uint16_t)(id - first->next_ack++);
    }
}

bool train_deliver_merged(struct train *first, sim_time until)
{
    const struct train_port *port = first->back->port;
    struct wire_pace *pace = &port->out->pace;
    const sim_time idle_since = pace->busy_until;
    if (idle_since >= train_next_at_receiver(first) ||
        !egress_lane_is_untimed(&first->back->route.lane) || !can_merge(first, first)) {
        return false;
    }

    struct merged_train trains[MERGED_TRAINS_MAX] = {{.data = first}};
    uint32_t count = 1;
    until = min_i64(until, next_tick(first->route.receiver));
    for (struct train *in = port->arriving; in != NULL; in = in->arriving_next) {
        if (in == first || train_next_at_receiver(in) >= until) {
            continue;
        }
        if (count < MERGED_TRAINS_MAX && can_merge(in, first)) {
            trains[count++].data = in;
        } else {
            until = train_next_at_receiver(in);
        }
    }

    for (uint32_t i = 0; i < count; i++) {
        until = alike_until(trains[i].data, until);
    }

    const uint32_t first_id = first->route.receiver->layer->stack->next_id;
    uint32_t end_id = first_id;
    sim_time busy_until = idle_since;
    for (uint32_t i = 0; i < count; i++) {
        const struct train *acks = trains[i].data->back;
        const uint32_t in_flight = acks->end - acks->first;
        pace->busy_until = idle_since;
        train_receive_data(trains[i].data, until);
        busy_until = max_i64(busy_until, pace->busy_until);
        trains[i].next_ack = acks->first + in_flight;
        end_id += acks->end - trains[i].next_ack;
    }

    pace->busy_until = busy_until;
    number_acks(trains, count, first_id, end_id);
    return true;
}
