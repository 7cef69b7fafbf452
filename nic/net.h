/* nic/net.h - what all network parts of a run share: kernel, recorder, pools, and the record kinds of this room. */
#ifndef ORRERY_NIC_NET_H
#define ORRERY_NIC_NET_H

#include "nic/frame.h"
#include "nic/net_records.h"
#include "nic/stream_witness.h"
#include "sim/recording/recorder.h"

#define NET_BLAMES 4096u
struct net_blame {
    uint64_t key;
    uint64_t cause;
    sim_time at;
};

struct net {
    struct sim *sim;
    struct recorder *recorder;
    struct page_pool *pages;
    struct frame_pool *frames;
    struct stream_witness *streams;
    struct net_blame *blames; /* NET_BLAMES, the last of each hash */
    struct tcp_syn_rule
        *syn_rules;              /* nic/tcp/tcp_fault.h; NULL: no connection is refused or hangs */
    struct trains *trains;       /* nic/trains.h; NULL: every segment is a frame */
    const struct routes *routes; /* nic/ip/routes.h, as all stacks know them; NULL: no routers */
    struct vlans *vlans;         /* nic/link/vlans.h; NULL: nobody is kept from anybody */
    bool train_wanted;           /* a connection has qualified for one, allowed or not */
    bool has_ipv6;               /* A guest uses IPv6 (nic/frame_of_guest.h). */
    uint32_t record_base;        /* number of NET_FRAME_LOST in the recorder */
    /* See net_way_changed. May be NULL. */
    void (*way_watcher)(void *context, uint64_t address);
    void *way_context;
};

/* Tells the watcher that the way to a station may have changed by other means than the start or end
 * of a fault. `address` is the value of the station's MAC or IP address, or NET_ALL_STATIONS. Call
 * it after the change. */
#define NET_ALL_STATIONS UINT64_MAX
static inline void net_way_changed(const struct net *net, uint64_t address)
{
    if (net->way_watcher != NULL) {
        net->way_watcher(net->way_context, address);
    }
}

/* How a wire tells senders to hold back: they wait while it is busy beyond now + patience_ns. That is WIRE_PATIENCE_NS, or half of what
 * its queue holds where that is less, so that those who heed it never overflow it. */
#define WIRE_PATIENCE_NS SIM_MS
struct wire_pace {
    sim_time busy_until; /* the instant at which all that was queued will have been sent */
    sim_time patience_ns;
    /* The scheduler in front of the wire (nic/link/egress.h), or NULL. While the wire is `scheduled`,
     * senders ask that instead. With a policy or in a team it is `configured`: always scheduled. */
    struct egress *egress;
    bool scheduled, configured;
    /* While trains use the wire, all of this is up to date only after trains_touch_wire. */
    struct train_port *port;
};

/* Adds the kinds and makes the frame pool and the witness of streams. The other parts are borrowed. */
void net_init(struct net *net, struct sim *sim, struct recorder *recorder, struct page_pool *pages);
/* Asserts that no frame is alive, and no TCP connection. */
void net_close(struct net *net);
static inline void net_free_frame(struct net *net, struct frame *frame)
{
    frame_free(net->frames, net->pages, frame);
}
/* A frame did not arrive, or not yet, because of the record `cause`: for those who wait for its answer, and ask. */
void net_blame(struct net *net, const struct frame *frame, uint64_t cause);
/* Who is to blame for a TCP segment, by its sender's and receiver's address and port and its sequence number; or for an echo request and its
 * reply, by the address that was asked. The latest, at or after `since`; 0 where none is known (any more). */
uint64_t net_blamed_segment(const struct net *net, struct ip4 from, uint16_t from_port,
                            struct ip4 to, uint16_t to_port, uint32_t sequence, sim_time since);
uint64_t net_blamed_echo(const struct net *net, struct ip4 asked, uint16_t identifier,
                         uint16_t sequence, sim_time since);
/* Records something about a frame, of kind NET_FRAME_LOST or NET_FRAME_CHANGED. Returns the record's id. */
uint64_t net_record_frame(struct net *net, enum net_record kind, uint32_t origin, uint64_t cause,
                          const char *text, const struct frame *frame);
/* Records that `frame` is lost at `origin` for `reason`, which is then to blame, and frees it. `cause` as in records. */
void net_lose_frame(struct net *net, uint32_t origin, uint64_t cause, const char *reason,
                    struct frame *frame);

#endif
