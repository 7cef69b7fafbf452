#include "nic/link/nic.h"

#include "nic/link/egress.h"
#include "nic/link/vlans.h"
#include "nic/net_holds.h"
#include "nic/net_records.h"
#include "nic/trains.h"

#include <stdlib.h>

struct nic {
    /* What every frame touches. */
    struct net *net;
    struct frame_sink in;
    struct egress *egress;        /* where sent frames go; NULL where they go to `out` */
    const struct wire_pace *pace; /* of the link behind `egress` */
    struct frame_sink out;
    struct mac mac;
    uint32_t frame_bytes_max; /* MTU and Ethernet header */
    uint32_t ring_count;
    bool takes, sends; /* what arrives goes straight in, if nothing waits; what is sent goes out */
    bool runs;         /* of the machine, as its news said last */
    bool stalled, hung;
    bool promiscuous;
    uint8_t unbound; /* a bit for each enum nic_use */

    /* The receive ring: frames wait in it in the order of arrival. */
    struct frame *ring_first, *ring_last;
    uint32_t ring_frames_max;
    uint32_t drain_event;
    uint64_t ring_drops;
    uint64_t ring_cause, hang_cause;
    uint64_t unbind_causes[NIC_USES];

    struct link *links[NIC_LINKS_MAX]; /* they are told of crashes and resets */
    uint32_t link_count;
    struct machine *machine;
    uint32_t origin;
    uint32_t mtu;
};

static void nic_machine_news(void *context, enum machine_news news);
static void nic_drain(void *context);

/* After the last of what they depend on has changed. */
static void nic_note_state(struct nic *nic)
{
    nic->takes = nic->runs && !nic->stalled && !nic->hung && nic->ring_frames_max > 0;
    nic->sends = nic->runs && !nic->hung;
}

static void sink_nowhere(void *context, struct frame *frame)
{
    struct nic *nic = context;
    net_lose_frame(nic->net, nic->origin, 0, "down", frame);
}

struct nic *nic_new(struct net *net, const struct nic_options *options)
{
    SIM_ASSERT(options->machine != NULL);
    SIM_ASSERT(options->mtu <= FRAME_MTU_MAX);
    SIM_ASSERT(!mac_is_group(options->mac));
    struct nic *nic = calloc(1, sizeof *nic);
    SIM_ASSERT(nic != NULL);
    nic->net = net;
    nic->in = (struct frame_sink){sink_nowhere, nic};
    nic->out = nic->in;
    nic->mac = options->mac;
    nic->mtu = options->mtu;
    nic->frame_bytes_max = options->mtu + ETH_HEADER_BYTES;
    nic->ring_frames_max = options->ring_frames != 0 ? options->ring_frames : NIC_RING_FRAMES;
    nic->machine = options->machine;
    nic->origin = options->origin;
    nic->runs = machine_runs(options->machine);
    nic_note_state(nic);
    nic->drain_event = sim_event_new(net->sim, options->origin, nic_drain, nic);
    machine_watch(options->machine, nic_machine_news, nic);
    return nic;
}

/* Takes the first frame out of the ring. */
static struct frame *nic_ring_take(struct nic *nic)
{
    struct frame *frame = nic->ring_first;
    SIM_ASSERT(frame != NULL);
    SIM_ASSERT(nic->ring_count > 0);
    nic->ring_first = frame->next;
    nic->ring_count--;
    return frame;
}

void nic_free(struct nic *nic)
{
    machine_unwatch(nic->machine, nic_machine_news, nic);
    while (nic->ring_count > 0) {
        net_free_frame(nic->net, nic_ring_take(nic));
    }
    sim_event_free(nic->net->sim, nic->drain_event);
    free(nic);
}

void nic_connect_out(struct nic *nic, struct frame_sink out)
{
    nic->out = out;
    nic->egress = NULL;
    nic->link_count = 0;
}

void nic_connect_link(struct nic *nic, struct link *link)
{
    SIM_ASSERT(nic->link_count < NIC_LINKS_MAX);
    nic->links[nic->link_count++] = link;
    nic->out = link_entrance(nic->links[0]);
    nic->pace = link_pace(nic->links[0]);
    nic->egress = nic->pace->egress;
}

static void lose_scheduled(const struct link *link, uint64_t cause, const char *reason)
{
    if (link_pace(link)->egress != NULL) {
        egress_lose_frames(link_pace(link)->egress, cause, reason);
    }
}

void nic_connect_in(struct nic *nic, struct frame_sink in)
{
    nic->in = in;
}

/* ---- bindings ------------------------------------------------------------------------------- */

void nic_bind(struct nic *nic, enum nic_use use, bool bound, uint64_t cause)
{
    trains_stop(nic->net);
    nic->unbound = (uint8_t)(bound ? nic->unbound & ~(1u << use) : nic->unbound | 1u << use);
    nic->unbind_causes[use] = cause;
    net_way_changed(nic->net, NET_ALL_STATIONS);
}

bool nic_is_bound(const struct nic *nic, enum nic_use use)
{
    return (nic->unbound >> use & 1) == 0;
}

static enum nic_use host_use(const struct frame *frame)
{
    static const enum nic_use uses[FRAME_TRAFFICS] = {[FRAME_OF_CLIENTS] = NIC_USE_HOST,
                                                      [FRAME_OF_MIGRATION] = NIC_USE_MIGRATION,
                                                      [FRAME_OF_STORAGE] = NIC_USE_ISCSI,
                                                      [FRAME_OF_CLUSTER] = NIC_USE_CLUSTER,
                                                      [FRAME_OF_HTTP] = NIC_USE_HOST};
    return frame_is_redirected_io(frame) ? NIC_USE_CLUSTER : uses[frame->traffic];
}

/* `local` is the frame's address on this side of the wire. Broadcasts come in, since they are for
 * the host and its VMs alike; whoever is not bound cannot answer them. NIC_USES: it passes. */
static enum nic_use unbound_use(const struct nic *nic, const struct frame *frame, struct mac local)
{
    enum nic_use use = NIC_USE_VMS;
    if (mac_same(local, nic->mac)) {
        use = nic_is_bound(nic, NIC_USE_HOST) ? host_use(frame) : NIC_USE_HOST;
    }
    return mac_is_group(local) || nic_is_bound(nic, use) ? NIC_USES : use;
}

static bool nic_drop_unbound(struct nic *nic, struct frame *frame, struct mac local)
{
    enum nic_use use = unbound_use(nic, frame, local);
    if (use == NIC_USES) {
        return false;
    }
    net_lose_frame(nic->net, nic->origin, nic->unbind_causes[use], NIC_UNBOUND_TEXT, frame);
    return true;
}

/* Returns whether the frame is too long for the NIC. The first test settles nearly all frames. */
static inline bool exceeds_mtu(const struct nic *nic, const struct frame *frame)
{
    return frame->wire_bytes > nic->frame_bytes_max &&
           (frame->ether_type != ETHER_OPAQUE || frame_packet_bytes(frame) > nic->mtu);
}

/* ---- receiving ------------------------------------------------------------------------------ */

/* A frame that cannot go straight in: the machine does not run, or others wait in front. */
static void nic_hold(struct nic *nic, struct frame *frame)
{
    uint64_t stopped = nic->runs ? 0 : machine_stop_cause(nic->machine);
    if (!machine_is_on(nic->machine)) {
        net_lose_frame(nic->net, nic->origin, stopped, NET_LOST_WHILE_OFF, frame);
        return;
    }
    if (nic->hung) {
        net_lose_frame(nic->net, nic->origin, nic->hang_cause, "hang", frame);
        return;
    }
    if (nic->ring_count >= nic->ring_frames_max) {
        nic->ring_drops++;
        net_lose_frame(nic->net, nic->origin, nic->ring_cause != 0 ? nic->ring_cause : stopped,
                       "ring", frame);
        return;
    }
    if (nic->stalled) {
        net_hold_frame(nic->net, frame, nic->ring_cause, HOLD_FULLY, sim_now(nic->net->sim));
    }
    if (stopped != 0) {
        net_blame(nic->net, frame, stopped);
    }
    frame->next = NULL;
    if (nic->ring_count == 0) {
        nic->ring_first = frame;
    } else {
        nic->ring_last->next = frame;
    }
    nic->ring_last = frame;
    nic->ring_count++;
}

static void nic_receive(void *context, struct frame *frame)
{
    struct nic *nic = context;
    if (SIM_UNLIKELY(!mac_same(frame->destination, nic->mac)) &&
        !mac_is_group(frame->destination) && !nic->promiscuous) {
        net_free_frame(nic->net, frame);
        return;
    }
    if (SIM_UNLIKELY(nic->net->vlans != NULL) &&
        vlans_separate(nic->net->vlans, nic->mac, frame->source)) {
        net_free_frame(nic->net, frame);
        return;
    }
    if (SIM_UNLIKELY(frame->vlan_tag != 0)) {
        frame_set_tag(frame, 0);
    }
    if (SIM_UNLIKELY(exceeds_mtu(nic, frame))) {
        net_lose_frame(nic->net, nic->origin, 0, "mtu", frame);
        return;
    }
    if (SIM_UNLIKELY(frame->ether_type == ETHER_OPAQUE) && frame->corrupt) { /* by its FCS */
        net_lose_frame(nic->net, nic->origin, frame->cause, "checksum", frame);
        return;
    }
    if (SIM_UNLIKELY(nic->unbound != 0) && nic_drop_unbound(nic, frame, frame->destination)) {
        return;
    }
    if (SIM_UNLIKELY(!nic->takes || nic->ring_count > 0)) {
        nic_hold(nic, frame);
        return;
    }
    nic->in.receive(nic->in.context, frame);
}

/* Hands in what waited, for as long as it is taken: what comes out may stop the machine again. */
static void nic_drain(void *context)
{
    struct nic *nic = context;
    while (nic->takes && nic->ring_count > 0) {
        struct frame *frame = nic_ring_take(nic);
        (void)sim_because(nic->net->sim, frame->cause);
        nic->in.receive(nic->in.context, frame);
    }
}

static void nic_lose_ring(struct nic *nic, uint64_t cause, const char *reason)
{
    while (nic->ring_count > 0) {
        net_lose_frame(nic->net, nic->origin, cause, reason, nic_ring_take(nic));
    }
}

/* Frames may go in again: those that waited first. */
static void nic_let_in(struct nic *nic)
{
    nic_note_state(nic);
    if (nic->takes && nic->ring_count > 0) {
        sim_event_arm(nic->net->sim, nic->drain_event, sim_now(nic->net->sim));
    }
}

static void nic_machine_news(void *context, enum machine_news news)
{
    struct nic *nic = context;
    switch (news) {
    case MACHINE_POWERED_ON:
        SIM_ASSERT(nic->ring_count == 0);
        nic->runs = machine_runs(nic->machine);
        nic_note_state(nic);
        break;
    case MACHINE_STARTED:
        nic->runs = true;
        nic_let_in(nic);
        break;
    case MACHINE_STOPPED:
        nic->runs = false;
        nic_note_state(nic);
        break;
    case MACHINE_CRASHED:
        nic->runs = false;
        nic_note_state(nic);
        sim_event_cancel(nic->net->sim, nic->drain_event);
        nic_lose_ring(nic, 0, NET_LOST_IN_CRASH);
        for (uint32_t i = 0; i < nic->link_count; i++) {
            link_sender_crashed(nic->links[i]);
            lose_scheduled(nic->links[i], 0, NET_LOST_IN_CRASH);
        }
        break;
    }
}

/* ---- sending -------------------------------------------------------------------------------- */

static void nic_send(void *context, struct frame *frame)
{
    struct nic *nic = context;
    if (SIM_UNLIKELY(!nic->sends)) {
        const char *reason = nic->runs                     ? "hang"
                             : machine_is_on(nic->machine) ? "stopped"
                                                           : NET_LOST_WHILE_OFF;
        net_lose_frame(nic->net, nic->origin,
                       nic->runs ? nic->hang_cause : machine_stop_cause(nic->machine), reason,
                       frame);
        return;
    }
    if (SIM_UNLIKELY(exceeds_mtu(nic, frame))) {
        net_lose_frame(nic->net, nic->origin, 0, "mtu", frame);
        return;
    }
    if (SIM_UNLIKELY(nic->unbound != 0) && nic_drop_unbound(nic, frame, frame->source)) {
        return;
    }
    if (SIM_LIKELY(nic->egress != NULL)) {
        trains_touch_wire(nic->pace);
        egress_send(nic->egress, frame);
        return;
    }
    if (SIM_UNLIKELY(nic->net->vlans != NULL) && !mac_same(frame->source, nic->mac)) {
        vlans_learn(nic->net->vlans, nic->mac, frame->source);
    }
    nic->out.receive(nic->out.context, frame);
}

/* ---- looking and setting -------------------------------------------------------------------- */

struct frame_sink nic_wire_side(struct nic *nic)
{
    return (struct frame_sink){nic_receive, nic};
}

struct frame_sink nic_machine_side(struct nic *nic)
{
    return (struct frame_sink){nic_send, nic};
}

bool nic_trace(struct frame_sink *sink, const struct frame *frame)
{
    bool in = sink->receive == nic_receive;
    if (!in && sink->receive != nic_send) {
        return false;
    }
    const struct nic *nic = sink->context;
    if (!nic->takes || !nic->sends || nic->ring_count > 0 ||
        unbound_use(nic, frame, in ? frame->destination : frame->source) != NIC_USES ||
        frame->wire_bytes > nic->frame_bytes_max ||
        (in && !nic->promiscuous && !mac_same(frame->destination, nic->mac))) {
        return false;
    }
    *sink = in ? nic->in : nic->out;
    return true;
}

bool nic_blocks(const struct nic *nic, const struct frame *frame, bool is_incoming)
{
    return nic->hung || (is_incoming && (nic->stalled || nic->ring_frames_max == 0)) ||
           unbound_use(nic, frame, is_incoming ? frame->destination : frame->source) != NIC_USES;
}

void nic_set_mac(struct nic *nic, struct mac mac)
{
    trains_stop(nic->net);
    SIM_ASSERT(!mac_is_group(mac));
    nic->mac = mac;
}

struct mac nic_mac(const struct nic *nic)
{
    return nic->mac;
}

void nic_set_promiscuous(struct nic *nic, bool promiscuous)
{
    nic->promiscuous = promiscuous;
}

void nic_set_ring(struct nic *nic, uint32_t frames, uint64_t cause)
{
    trains_stop(nic->net);
    nic->ring_frames_max = frames;
    nic->ring_cause = cause;
    nic_let_in(nic);
}

void nic_set_stalled(struct nic *nic, bool stalled, uint64_t cause)
{
    trains_stop(nic->net);
    nic->stalled = stalled;
    nic->ring_cause = cause;
    nic_let_in(nic);
}

void nic_reset(struct nic *nic, uint64_t cause)
{
    trains_stop(nic->net);
    nic_lose_ring(nic, cause, "reset");
    sim_event_cancel(nic->net->sim, nic->drain_event);
    for (uint32_t i = 0; i < nic->link_count; i++) {
        link_sender_reset(nic->links[i], cause);
        lose_scheduled(nic->links[i], cause, "reset");
    }
}

void nic_set_hung(struct nic *nic, bool hung, uint64_t cause)
{
    if (nic->hung == hung) {
        return;
    }
    nic->hung = hung;
    nic_reset(nic, hung ? cause : nic->hang_cause);
    nic->hang_cause = cause;
    nic_note_state(nic);
}

uint64_t nic_ring_drops(const struct nic *nic)
{
    return nic->ring_drops;
}

void nic_check(const struct nic *nic)
{
    SIM_ASSERT(nic->runs == machine_runs(nic->machine));
    SIM_ASSERT(machine_is_on(nic->machine) || nic->ring_count == 0);
    uint32_t count = 0;
    for (const struct frame *frame = nic->ring_first; count < nic->ring_count;
         frame = frame->next) {
        SIM_ASSERT(frame != NULL);
        count++;
        SIM_ASSERT(count < nic->ring_count || frame == nic->ring_last);
    }
    SIM_ASSERT(!nic->takes || count == 0 || sim_event_queued(nic->net->sim, nic->drain_event));
    SIM_ASSERT(!nic->hung || count == 0);
    SIM_ASSERT(nic->takes ==
               (nic->runs && !nic->stalled && !nic->hung && nic->ring_frames_max > 0));
}
