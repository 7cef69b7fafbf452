/* nic/trains/train_lines.c - trains on the lines between routers (nic/trains.h, R2 and R3).
 *
 * A line merges incoming trains as a switch does. It is usually the slowest link of their path,
 * so it has a standing queue, and its maximum input rate says little about when the queue fills.
 * The senders' windows give a better bound, because they admit only as much data as
 * acknowledgments make room for.
 *
 * CUBIC spends much of its time within a few segments of an overflow, and trains have to stop just
 * before the queue may overflow. That instant is found as follows:
 *
 *  1. Each train gets a share of the room that is left in the queue.
 *  2. The acknowledgments under way, and a bound on the growth of the congestion window, give the
 *     earliest time at which the train's sender can exceed its share.
 *  3. By that time, the line has sent some of the queued data. The freed room is shared out in
 *     turn.
 *
 * Other traffic either only delays these segments, or enters the line itself, and then the instant
 * is computed anew. Each loss and its recovery, about two round trips, run frame by frame. */
#include "nic/trains/trains_private.h"

#include "sim/basics.h"

/* Beyond whole_until a segment may have as little as one byte in each slice. */
#define SHORT_SEGMENT_BYTES FRAME_SLICES_MAX

static const struct train_port *port_before(const struct train_passage *passage)
{
    return passage->train->route.links[passage->hop]->pace.port;
}

/* ---- advancing a line (R2) ---- */

void train_cross(struct train *train, uint32_t hop, sim_time until)
{
    uint32_t *entered = hop < train->line_count ? &train->passages[hop].entered : &train->forwarded;
    struct train_segment *first = train_at(train, *entered), *segment = first;
    const struct train_segment *stop = train_run_end(train, *entered, train_entered(train, hop));
    struct train_arrivals arrivals = {.length = segment->shape.length};
    struct link_burst burst =
        link_burst_begin(train->route.links[hop + 1],
                         train_bytes_at(train, hop + 1, arrivals.length), segment->arrival);
    do {
        arrivals.at = segment->arrival;
        arrivals.terms += train_term(segment);
        segment->arrival = link_burst_send(&burst, arrivals.at);
        segment++;
    } while (segment < stop && segment->arrival < until &&
             segment->shape.length == arrivals.length);
    arrivals.count = (uint32_t)(segment - first);
    link_burst_end(&burst, arrivals.count);
    *entered += arrivals.count;
    train_count(train, hop, arrivals);
}

sim_time train_line_known_through(const struct train_port *line)
{
    sim_time known = SIM_NEVER;
    for (const struct train_passage *passage = line->passages; passage != NULL;
         passage = passage->next) {
        const struct train_port *before = port_before(passage);
        known = min_i64(known, train_port_next_start(before) + before->out->delay_ns);
    }
    return known;
}

void train_line_run(const struct train_port *line, const struct sim_position *limit)
{
    for (;;) {
        const struct train_passage *best = NULL;
        struct sim_position first = {.time = limit->time, .order = limit->order}, second = first;
        for (const struct train_passage *passage = line->passages; passage != NULL;
             passage = passage->next) {
            struct sim_position at = {.time = train_next_arrival(passage->train, passage->hop),
                                      .order = port_before(passage)->out_rank};
            if (sim_position_before(&at, &first)) {
                second = first;
                first = at;
                best = passage;
            } else if (sim_position_before(&at, &second)) {
                second = at;
            }
        }
        if (best == NULL) {
            return;
        }
        train_cross(best->train, best->hop,
                    train_arrivals_until(&second, port_before(best)->out_rank));
    }
}

/* ---- predicting arrivals (R3) ---- */

/* Returns the payload bytes of the segments [from, to), plus `overhead` for each segment. */
static uint64_t bytes_between(const struct train *train, uint32_t from, uint32_t to,
                              uint64_t overhead)
{
    const struct train_segment *first = train_at(train, from);
    return from == to ? 0
                      : train_at(train, to - 1)->end - first->end + first->shape.length +
                            (to - from) * overhead;
}

sim_time train_arrival_over_lines(const struct train *train, uint32_t hop, sim_time at,
                                  uint32_t end, uint64_t unsent_bytes)
{
    while (++hop < train->route.link_count) {
        const struct link *link = train->route.links[hop];
        uint64_t overhead = link_framed(link, ETH_BYTES_MIN) - ETH_BYTES_MIN + train->header_bytes;
        uint64_t own = unsent_bytes > 0 ? 0 : bytes_between(train, end - 1, end, 0);
        uint64_t all =
            bytes_between(train, train_entered(train, hop), end, overhead) + unsent_bytes;
        sim_time start = hop <= train->line_count ? train_port_next_start(link->pace.port)
                                                  : link->pace.busy_until;
        at = max_i64(at + sending_ns(link, own + overhead, 0), start + sending_ns(link, all, 0)) +
             link->delay_ns;
    }
    return at;
}

/* ---- predicting when the queue fills (R3) ----
 *
 * Each train is allotted a ration of the queue's free space, which lasts until its sender may
 * have sent more than that. By then the line has drained part of the current queue, and the
 * freed space is allotted next. Other traffic either only delays the trains, or enters the line
 * itself and thereby disturbs the line's port. */

/* Returns the minimum time that a segment needs from the start of link `hop` to the line. */
static sim_time way_ns(const struct train_passage *passage, uint32_t hop, uint32_t length)
{
    const struct train *train = passage->train;
    sim_time ns = 0;
    for (; hop <= passage->hop; hop++) {
        const struct link *link = train->route.links[hop];
        ns += sending_ns(link, link_framed(link, train_bytes_at(train, hop, length)), 0) +
              link->delay_ns;
    }
    return ns;
}

/* Returns how much payload the short segments beyond whole_until can carry in total without
 * using more queue space than one full frame. */
static uint64_t short_bytes_per_frame(const struct train *train)
{
    uint32_t short_frame_bytes = link_padded(train->header_bytes) + SHORT_SEGMENT_BYTES;
    return (uint64_t)(train->route.model.wire_bytes / short_frame_bytes - 1) * SHORT_SEGMENT_BYTES;
}

/* Returns the earliest time at which the windows allow the sender to send up to `sequence`. */
static sim_time windows_reach(const struct train *train, uint64_t sequence, uint32_t growth_every)
{
    const struct tcp_connection *c = train->sender;
    uint64_t ahead = sequence - c->snd_una, buffer = train->route.receiver->receive_buffer;
    uint64_t acked = tcp_congestion_acked_min(c, ahead, growth_every);
    acked = ahead > buffer + acked ? ahead - buffer : acked;
    return acked > 0 ? train_arrival_of_ack(train, c->snd_una + acked) : 0;
}

/* Returns the earliest time at which a segment that the ration does not cover can reach the
 * line. */
static sim_time ration_ends(const struct train_passage *passage)
{
    const struct train_ration *ration = &passage->ration;
    struct train *train = passage->train;
    if (ration->next != train->end) {
        const struct train_segment *segment = train_at(train, ration->next);
        uint32_t hop = passage->hop;
        while (ration->next - train->first >= train_entered(train, hop) - train->first) {
            hop--;
        }
        return segment->arrival + way_ns(passage, hop + 1, segment->shape.length);
    }
    if (ration->frames == ration->frames_all) {
        train->lines_await = true;
        return SIM_NEVER;
    }
    uint32_t mss = train->sender->mss;
    bool is_whole = ration->frames < ration->frames_whole;
    uint64_t bytes =
        is_whole ? (ration->frames + 1) * mss
                 : ration->frames_whole * mss + 1 +
                       (ration->frames - ration->frames_whole) * short_bytes_per_frame(train);
    sim_time sent = windows_reach(train, train->carried + bytes, ration->growth_every);
    return max_i64(sent, train_port_next_start(train->port)) +
           way_ns(passage, 0, is_whole ? mss : 0);
}

/* Adds at most `room` bytes of queue space to the ration. Returns the bytes added. */
static uint64_t ration_add(struct train_passage *passage, uint64_t room)
{
    struct train_ration *ration = &passage->ration;
    const struct train *train = passage->train;
    uint64_t left = room, frame_bytes = train->route.model.wire_bytes;
    for (; ration->next != train->end; ration->next++) {
        uint64_t bytes =
            link_padded(train->header_bytes + train_at(train, ration->next)->shape.length);
        if (bytes > left) {
            return room - left;
        }
        left -= bytes;
    }
    uint64_t frames = left / frame_bytes, wanted = ration->frames_all - ration->frames;
    frames = frames < wanted ? frames : wanted;
    ration->frames += frames;
    return room - left + frames * frame_bytes;
}

/* Resets the part of a train that is known to fit into the line's queue to the segments that have
 * entered the line. Computes how many frames the unsent data needs, and when the next segment can
 * arrive at the earliest. */
static void ration_begin(struct train_passage *passage, sim_time horizon)
{
    struct train *train = passage->train;
    const struct tcp_connection *c = train->sender;
    struct train_ration *ration = &passage->ration;
    *ration = (struct train_ration){.next = passage->entered};
    if (train->carried < c->snd_end) {
        train_find_whole(train);
        uint64_t whole =
            train->whole_until > train->carried ? train->whole_until - train->carried : 0;
        ration->frames_whole = whole / c->mss;
        uint64_t rest = c->snd_end - train->carried - ration->frames_whole * c->mss;
        ration->frames_all = ration->frames_whole + 1 + (rest - 1) / short_bytes_per_frame(train);
        ration->growth_every =
            train->drifts ? 0 : tcp_congestion_every_min(c, horizon + train->clock_offset);
    }
    ration->until = ration_ends(passage);
}

/* Returns the bytes that may enter the line regardless of the sender's windows: frames queued in
 * its scheduler, and acknowledgments. The acknowledgments can be bounded only until new data can
 * reach the sender, so `*horizon` is lowered to that time. */
static uint64_t bytes_unrationed(const struct train *train, sim_time *horizon)
{
    struct train *back = train->back;
    struct egress *egress = train->port->egress;
    uint64_t bytes = egress_holds_frames(egress) ? egress_held_bytes_max(egress) : 0;
    if (back->sender->snd_una == back->sender->snd_end) {
        back->lines_await = true;
        return bytes;
    }
    *horizon = min_i64(*horizon, train_arrival_of_next(back));
    return bytes + (uint64_t)(back->end - back->first + 1) * link_padded(train->header_bytes);
}

sim_time train_line_has_room_until(struct train_port *line, sim_time now, sim_time horizon)
{
    const struct link *link = line->out;
    uint64_t promised = 0, waiting = 0;
    SIM_ASSERT(line->passages != NULL);

    for (struct train_passage *passage = line->passages; passage != NULL; passage = passage->next) {
        promised += bytes_unrationed(passage->train, &horizon);
        ration_begin(passage, horizon);
        waiting += passage->ration.until != SIM_NEVER;
    }
    if (link_queued_runs(line->out) + promised > link->queue_bytes_max) {
        return 0;
    }

    struct link_drain drain = {link->runs_first, 0};
    for (sim_time at = now;;) {
        struct train_passage *first = line->passages;
        for (struct train_passage *other = first->next; other != NULL; other = other->next) {
            first = other->ration.until < first->ration.until ? other : first;
        }
        at = max_i64(at, first->ration.until);
        if (at > horizon) {
            return horizon;
        }

        uint64_t room = link->queue_bytes_max - link_queued_at(link, &drain, at) - promised;
        uint64_t share = waiting > 1 ? room / waiting : room;
        uint64_t frame_bytes = first->train->route.model.wire_bytes;
        uint64_t added = ration_add(first, share < frame_bytes ? room : share);
        if (added == 0) {
            return at - 1;
        }

        promised += added;
        first->ration.until = ration_ends(first);
        waiting -= first->ration.until == SIM_NEVER;
    }
}
