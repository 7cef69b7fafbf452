#include "nic/net.h"

#include "nic/net_holds.h"
#include "nic/net_records.h"

#include <stdlib.h>
#include <string.h>

void net_init(struct net *net, struct sim *sim, struct recorder *recorder, struct page_pool *pages)
{
    SIM_ASSERT(sim != NULL);
    SIM_ASSERT(recorder != NULL);
    *net = (struct net){
        .sim = sim,
        .recorder = recorder,
        .pages = pages,
        .frames = frame_pool_new(pages),
        .streams = stream_witness_new(),
        .blames = calloc(NET_BLAMES, sizeof(struct net_blame)),
        .record_base = recorder_add_kinds(recorder, net_record_kinds, NET_RECORD_KINDS),
    };
    SIM_ASSERT(net->blames != NULL);
}

void net_close(struct net *net)
{
    stream_witness_close(net->streams);
    frame_pool_close(net->frames);
    free(net->blames);
    *net = (struct net){0};
}

/* What tells frames of a flow apart: the sequence number of TCP, the number of an echo, else IP's identification. */
static uint32_t frame_sequence(const struct frame *frame)
{
    if (frame->ether_type != ETHER_IPV4) {
        return 0;
    }
    if (frame->fragment_offset == 0 && frame->protocol == IP_TCP) {
        return frame->tcp.sequence;
    }
    if (frame->fragment_offset == 0 && frame->protocol == IP_ICMP) {
        return frame->icmp.sequence;
    }
    return frame->ip_id;
}

uint64_t net_record_frame(struct net *net, enum net_record kind, uint32_t origin, uint64_t cause,
                          const char *text, const struct frame *frame)
{
    SIM_ASSERT(text != NULL);
    SIM_ASSERT(kind == NET_FRAME_LOST || kind == NET_FRAME_CHANGED);
    const int64_t values[] = {(int64_t)frame->wire_bytes, (int64_t)frame_flow(frame),
                              (int64_t)frame_sequence(frame), (int64_t)frame->payload_bytes};
    return recorder_record(net->recorder, net->record_base + kind, origin, cause, values, text);
}

/* ---- who is to blame -------------------------------------------------------------------------- */

static uint64_t blame_key(uint64_t a, uint64_t b)
{
    struct run_hash hash = {0};
    run_hash_fold(&hash, a, b);
    return run_hash_value(&hash);
}

static uint64_t segment_key(struct ip4 from, uint16_t from_port, struct ip4 to, uint16_t to_port,
                            uint32_t sequence)
{
    uint64_t ports = (uint64_t)from_port << 16 | to_port;
    return blame_key((uint64_t)from.v << 32 | to.v, ports << 32 | sequence);
}

static uint64_t echo_key(struct ip4 asked, uint16_t identifier, uint16_t sequence)
{
    return blame_key(asked.v, (uint64_t)identifier << 16 | sequence);
}

static uint64_t blamed(const struct net *net, uint64_t key, sim_time since)
{
    const struct net_blame *blame = &net->blames[key % NET_BLAMES];
    return blame->key == key && blame->at >= since ? blame->cause : 0;
}

void net_blame(struct net *net, const struct frame *frame, uint64_t cause)
{
    uint64_t key = 0;
    if (frame->ether_type != ETHER_IPV4 || frame->fragment_offset != 0) {
        return;
    }
    if (frame->protocol == IP_TCP) {
        key = segment_key(frame->ip_source, frame->tcp.source_port, frame->ip_destination,
                          frame->tcp.destination_port, frame->tcp.sequence);
    } else if (frame->protocol == IP_ICMP) {
        struct ip4 asked = frame->icmp.type == 0 ? frame->ip_source : frame->ip_destination;
        key = echo_key(asked, frame->icmp.identifier, frame->icmp.sequence);
    } else {
        return;
    }
    net->blames[key % NET_BLAMES] = (struct net_blame){key, cause, sim_now(net->sim)};
}

uint64_t net_blamed_segment(const struct net *net, struct ip4 from, uint16_t from_port,
                            struct ip4 to, uint16_t to_port, uint32_t sequence, sim_time since)
{
    return blamed(net, segment_key(from, from_port, to, to_port, sequence), since);
}

uint64_t net_blamed_echo(const struct net *net, struct ip4 asked, uint16_t identifier,
                         uint16_t sequence, sim_time since)
{
    return blamed(net, echo_key(asked, identifier, sequence), since);
}

/* Returns whether all frames meet the same fate as one that is lost for this reason. */
static bool is_blockade(const char *reason)
{
    static const char *const reasons[] = {"down", NET_LOST_WHILE_OFF, "hang", "partition",
                                          "unbound"};
    for (size_t i = 0; i < sizeof reasons / sizeof *reasons; i++) {
        if (strcmp(reason, reasons[i]) == 0) {
            return true;
        }
    }
    return false;
}

void net_lose_frame(struct net *net, uint32_t origin, uint64_t cause, const char *reason,
                    struct frame *frame)
{
    if (cause != 0) {
        net_hold_frame(net, frame, cause, is_blockade(reason) ? HOLD_FULLY : HOLD_PARTLY,
                       sim_now(net->sim));
    }
    net_blame(net, frame, net_record_frame(net, NET_FRAME_LOST, origin, cause, reason, frame));
    net_free_frame(net, frame);
}
