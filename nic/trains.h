/* nic/trains.h - bulk TCP without an event for each frame, and with the same results.
 *
 * Most arrivals of a long transfer affect only the two TCP endpoints. A *train* holds the
 * segments in flight in one direction of a connection, as small entries in a ring. Their payload
 * stays in the send buffer until they arrive. Trains are evaluated lazily: when other code reads
 * their state, tight loops process everything that should have happened by now, with the
 * kernel's clock set back.
 *
 *              port ──── out ───► switch ──── in ────► port
 *      train:  end ............. forwarded .......... first
 *
 * A *port* is a host's attachment to a network: its two links, its scheduler, and its
 * connections that have trains. Each direction of a line between routers is a port too. Trains
 * only pass through such a port, between `out` and `in`. Ports that are connected by trains form
 * a *group*. Other traffic is still sent as frames, and shares the links and their queues with
 * the trains.
 *
 *  R1. A run has the same records, ids, count of events and hash with trains as without.
 *  R2. Code that reads state which trains change must first *touch* their port, which brings the
 *      port up to date. All ports are touched before an id is given to a record, or to a frame
 *      that is neither bulk nor undivided.
 *  R3. A port has one event, which runs no later than the first arrival that could affect other
 *      code by waking a reader or writer, closing a window, or filling a queue. Code that may
 *      have made this arrival earlier must *disturb* the port, which then reschedules its event
 *      after the running event.
 *  R4. Trains run only while nothing can be lost. Before anything on their path changes, and
 *      before TCP leaves its header prediction, their group *stops*: its segments become frames
 *      again.
 *  R5. Timers, the scheduler and every unusual segment run TCP's own code. Only the loops of
 *      train_tcp.h duplicate some of TCP's rules; tests/scripts/trains.sh checks that they
 *      satisfy R1.
 *
 * A connection gets a train once it has carried 2 MiB and has 96 KiB in its send buffer; in a
 * scaled run, less is enough. Transfers that share a link start their trains together, and a new
 * train takes over the frames that are under way. A segment takes 32 bytes. The tests of R1 use
 * shipped scenarios, plans of the fuzzer, and random scenarios from 10 Mbit/s to 100 Gbit/s.
 *
 * A transfer runs frame by frame in these cases:
 *
 *  - A fault acts on a link, NIC or switch of its path, because a fault decides the fate of each
 *    frame.
 *  - During loss recovery, and while a queue may overflow, because each lost frame is a record.
 *  - The path has more than six lines in a row, for which a train has no room.
 *  - The receiver's window is nearly closed, as in a migration above about 40 Gbit/s, because the
 *    sender may have to probe the window.
 *  - A switch has several queues, because trains pass a switch port in the order of their arrival.
 *    That is so with `switch: weights`, and with a `priority` but no `switch: fifo`.
 *  - In a team, the transfer shares a member with a train in only one direction. The two links of a
 *    train's host are computed together.
 *  - The frames are the output: on a captured link, and with --record-frames.
 *  - The receiver looks at each segment: `request` traffic, a `tcp-bulk` into a disk, and a PC's
 *    own TCP stack.
 *  - Other frames and records outnumber the transfer's segments for longer than a burst. Single
 *    frames are then cheaper.
 *
 * With four or more senders on a link, the receiver's port plans one turn at a time. A reader then
 * occupies a core only while its data arrives, so twenty migrations do not need twenty cores.
 *
 * Pages that a guest never touched have consecutive handles, and rt_write joins them into one
 * slice, whose CRC takes two multiplications (sim/pages/rope.h R4). A page of zeros costs only its
 * entry of 8 bytes. Frames, saved state and node software still see single pages. Even so, the cost
 * of a migration grows with its bytes, for three reasons:
 *
 *  - Each segment and acknowledgment takes one step of a loop on each link, because its time is
 *    rounded to the nanosecond there, and enters the run hash. A formula for many segments would
 *    gain little: a turn of the scheduler has only 43 segments, and the rounding at the switch cuts
 *    the turn into pieces with different phases.
 *  - Each page has an entry in its message, and enters the stream's checksum and so the run hash.
 *  - For each message of 64 pages and for each turn, the code of the tasks, of TCP and of the
 *    scheduler runs. That code sets simulated times, so it cannot be skipped.
 *
 * After a connection's first 2 MiB, its segments enter the run hash as one sum. The sum covers each
 * segment's link, time of arrival, sequence and acknowledgment numbers, length and window. The
 * payload enters the hash when it is written to the stream. These rules also hold without trains,
 * so a capture never changes the hash.
 *
 * trains.c starts and stops trains, train_route.c finds their path, and train_frames.c turns
 * frames into segments and back. train_advance.c implements R2 and train_plan.c R3;
 * train_lines.c implements both for lines. train_reader.h avoids most events of a task that
 * reads from a train. */
#ifndef ORRERY_NIC_TRAINS_H
#define ORRERY_NIC_TRAINS_H

#include "nic/net.h"

/* A connection requests a train only if its send buffer holds at least this many bytes. A
 * CPU-bound sender has just one message in the buffer, and the messages of a scaled run have a
 * quarter of the pages. */
#define TRAIN_BACKLOG_BYTES        (UINT32_C(96) << 10)
#define TRAIN_BACKLOG_BYTES_SCALED (TRAIN_BACKLOG_BYTES / 4)

struct ip_stack;
struct link;
struct tcp_connection;
struct tcp_layer;
struct train;

/* Enables trains. Must not be used if the recording includes frames. */
void trains_open(struct net *net);
/* Stops all trains before the network is taken down. Returns how many events they have saved. */
uint64_t trains_close(struct net *net);

/* ---- touching (R2) and disturbing (R3) ports; these do nothing where no train runs ---- */

/* Brings the port up to the current time (R2). */
void train_port_touch(struct train_port *port);
/* Makes the port reschedule its event after the running event (R3). */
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

/* ---- stopping trains (R4) ---- */

void trains_stop(struct net *net);
void trains_stop_on_wire(const struct wire_pace *pace);
void trains_stop_for(const struct tcp_connection *connection);
/* Stops the trains that depend on the ARP entry for `neighbour` in a host's or router's stack.
 * Call it when that entry changes. */
void trains_stop_to(const struct ip_stack *stack, struct ip4 neighbour);

/* ---- hooks for TCP and links; after false, the caller proceeds as without trains ---- */

/* Requests trains for the connection and its peer. The request is handled after the running
 * event. */
void trains_apply(struct tcp_connection *connection);
/* Notifies the train that its sending end receives a segment as an ordinary frame. */
void train_frame_arrives(const struct train *train);
/* Notifies the train that the application at its sending end waits for fewer bytes than before. */
void train_wake_sooner(struct train *train);
/* Notifies the train that the application at its sending end is writing. `starves` is true if
 * this write makes the application begin to wait for buffer space. */
void train_written(struct train *train, bool starves);
/* Notifies the train that the TCP timer at its sending end has been armed. */
void train_timer_armed(const struct train *train);
/* Sends full segments that begin at or before `last_full` while the wire is not busy. */
bool train_send_data(struct train *train, uint64_t last_full);
bool train_send_ack(struct train *train);
/* Sends a segment that train_send_data and train_send_ack do not handle, through the scheduler. */
bool train_send_frame(struct train *train, struct frame *frame);
/* Does the work of link_send on a link that trains use. */
bool trains_take_frame(struct link *link, struct frame *frame);

#endif
