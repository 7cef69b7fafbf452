/* nic/trains.h - bulk TCP without an event for each frame, and with the same results.
 *
 * Most arrivals of a long transfer concern nobody but the two ends of TCP. A *train* holds the
 * segments in flight of one direction of a connection, as small entries in a ring. Their payload
 * stays in the send buffer until they arrive, and nothing moves until somebody looks. Then tight
 * loops work off all that should have happened by now, with the kernel's clock set back.
 *
 *              port ──── out ───► switch ──── in ────► port
 *      train:  end ............. forwarded .......... first
 *
 * A *port* is a host's place on a network: its two links, its scheduler, and the connections with
 * trains there. Each direction of a line between routers is a port too, through which trains only
 * pass: it lies between `out` and `in`. Ports that trains connect form a *group*. Other traffic stays frames, and shares
 * the links and their queues with the trains.
 *
 *  R1. A run has the same records, ids, count of events and hash with trains as without.
 *  R2. Whoever reads what trains change *touches* their port first, which brings it up to date.
 *      All ports are touched before a record, or a frame that is neither bulk nor undivided, gets its id.
 *  R3. A port has one event, no later than the first arrival that could matter to anybody else: one
 *      that wakes a reader or writer, closes a window, or fills a queue. Whoever may have made that
 *      earlier *disturbs* the port, which plans again after the running event.
 *  R4. Trains run only while nothing can be lost. Before anything on their way changes, and before
 *      TCP leaves its header prediction, their group *stops*: its segments become frames again.
 *  R5. Timers, the scheduler and every unusual segment run TCP's own code. Only the loops of
 *      train_tcp.h repeat some of its rules; tests/scripts/trains.sh holds them to R1.
 *
 * trains.c starts and stops them, train_route.c finds their way, and train_frames.c turns frames into
 * segments and back. train_advance.c does R2 and train_plan.c R3; train_lines.c does both for lines.
 * train_reader.h spares a reading task most of its events. */
#ifndef ORRERY_NIC_TRAINS_H
#define ORRERY_NIC_TRAINS_H

#include "nic/net.h"

/* A connection with less in its send buffer does not ask for a train. A sender that its processor
 * limits has one message there, and those of a scaled run have a quarter of the pages. */
#define TRAIN_BACKLOG_BYTES        (UINT32_C(96) << 10)
#define TRAIN_BACKLOG_BYTES_SCALED (TRAIN_BACKLOG_BYTES / 4)

struct ip_stack;
struct link;
struct tcp_connection;
struct tcp_layer;
struct train;

/* Allows trains. Not where a recording holds frames. */
void trains_open(struct net *net);
/* Stops all, before the network is taken down. Returns how many events they have spared. */
uint64_t trains_close(struct net *net);

/* ---- R2 and R3. Each does nothing where there is no train. ---- */

void train_port_touch(struct train_port *port);
void train_port_disturb(struct train_port *port);
static inline void trains_touch_wire(const struct wire_pace *pace)
{
    if (SIM_UNLIKELY(pace->port != NULL)) {
        train_port_touch(pace->port);
    }
}
static inline void trains_disturb_wire(const struct wire_pace *pace)
{
    if (SIM_UNLIKELY(pace->port != NULL)) {
        train_port_disturb(pace->port);
    }
}
void trains_touch_layer(const struct tcp_layer *layer);

/* ---- R4 ---- */

void trains_stop(struct net *net);
void trains_stop_on_wire(const struct wire_pace *pace);
void trains_stop_for(const struct tcp_connection *connection);
/* What the stack, a host's or a router's, knows of the neighbour changes. */
void trains_stop_to(const struct ip_stack *stack, struct ip4 neighbour);

/* ---- for TCP and links. Where one returns false, the caller goes on as without trains. ---- */

/* Asks for trains for the connection and its peer, after the running event. */
void trains_apply(struct tcp_connection *connection);
/* The train's sending end gets a segment as a frame. */
void train_frame_arrives(const struct train *train);
/* The user at the train's sending end waits for fewer bytes than before. */
void train_wake_sooner(struct train *train);
/* That user is writing. `starves`: it will now wait for room, which it did not before. */
void train_written(struct train *train, bool starves);
/* The timer at the train's sending end has been armed. */
void train_timer_armed(const struct train *train);
/* Sends full segments that begin at or before `last_full` while the wire is not busy. */
bool train_send_data(struct train *train, uint64_t last_full);
bool train_send_ack(struct train *train);
/* Sends any other segment through the scheduler. */
bool train_send_frame(struct train *train, struct frame *frame);
/* link_send for a link that trains use. */
bool trains_take_frame(struct link *link, struct frame *frame);

#endif
