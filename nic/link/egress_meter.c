/* nic/link/egress_meter.c - the records of how a link was shared. */
#include "nic/link/egress_meter.h"

#include "nic/net_records.h"
#include "nic/trains.h"

#define PERIOD_NS (100 * SIM_MS)
/* A period in which no class waited for this long is not recorded. */
#define WAIT_NS_MIN SIM_MS

/* Resumes the meter's count of time, and starts a measuring period unless one is running. */
static void start_counting(struct egress_meter *meter)
{
    sim_time now = sim_now(meter->net->sim);
    if (meter->counts_since == SIM_NEVER) {
        meter->counts_since = now;
    }
    if (!meter->in_period) {
        meter->in_period = true;
        sim_event_arm(meter->net->sim, meter->event, now + PERIOD_NS);
    }
}

void egress_meter_pause(struct egress_meter *meter, sim_time since)
{
    if (since > meter->counts_since) {
        meter->counted_ns += since - meter->counts_since;
    }
    meter->counts_since = SIM_NEVER;
}

/* Returns the time in which a class had something to send, minus the time in which it was
 * sending. */
static sim_time waited_ns(const struct egress_meter *meter, const struct egress_usage *usage)
{
    __extension__ typedef unsigned __int128 wide;
    sim_time sending_ns = (sim_time)((wide)usage->bytes * 8 * SIM_S / link_rate(meter->link));
    return usage->backlog_ns > sending_ns ? usage->backlog_ns - sending_ns : 0;
}

static void record_class(const struct egress_meter *meter, uint32_t traffic, uint64_t all_bytes)
{
    const struct egress_usage *usage = &meter->classes[traffic];
    sim_time waited = waited_ns(meter, usage);
    if (usage->bytes > 0 || waited > 0) {
        RECORD(meter->net->recorder, meter->net->record_base + NET_EGRESS_SHARED,
               link_origin(meter->link), 0, qos_class_names[traffic], (int64_t)usage->bytes,
               (int64_t)all_bytes, meter->counted_ns, waited,
               usage->capped_ns < waited ? usage->capped_ns : waited, (int64_t)usage->maximum_bps);
    }
}

/* Ends a measuring period and resets the counters, after recording the usage of the classes if any
 * waited for at least WAIT_NS_MIN. Starts another period if traffic still waits. */
static void end_period(void *context)
{
    struct egress_meter *meter = context;
    sim_time now = sim_now(meter->net->sim);
    uint64_t all_bytes = 0;
    bool notable = false, goes_on = false;

    trains_touch_wire(link_pace(meter->link));
    egress_meter_pause(meter, now);

    for (uint32_t i = 0; i < QOS_CLASSES; i++) {
        struct egress_usage *usage = &meter->classes[i];
        if (usage->waiting > 0) {
            usage->backlog_ns += now - usage->backlog_since;
            goes_on = true;
        }
        all_bytes += usage->bytes;
        notable = notable || waited_ns(meter, usage) >= WAIT_NS_MIN;
    }

    for (uint32_t i = 0; i < QOS_CLASSES; i++) {
        struct egress_usage *usage = &meter->classes[i];
        if (notable) {
            record_class(meter, i, all_bytes);
        }
        *usage = (struct egress_usage){
            .waiting = usage->waiting, .backlog_since = now, .capped_until = usage->capped_until};
    }

    meter->counted_ns = 0;
    meter->in_period = false;
    if (goes_on) {
        start_counting(meter);
    }
}

void egress_meter_init(struct egress_meter *meter, struct net *net, const struct link *link)
{
    *meter = (struct egress_meter){.net = net, .link = link, .counts_since = SIM_NEVER};
    meter->event = sim_event_new(net->sim, link_origin(link), end_period, meter);
}

void egress_meter_flush(struct egress_meter *meter)
{
    sim_event_cancel(meter->net->sim, meter->event);
    end_period(meter);
}

void egress_meter_close(struct egress_meter *meter)
{
    sim_event_free(meter->net->sim, meter->event);
}

void egress_meter_wait(struct egress_meter *meter, enum qos_class traffic, bool waits)
{
    struct egress_usage *usage = &meter->classes[traffic];
    sim_time now = sim_now(meter->net->sim);
    SIM_ASSERT(waits || usage->waiting > 0);
    if (usage->waiting > 0) {
        usage->backlog_ns += now - usage->backlog_since;
    }
    usage->backlog_since = now;
    usage->waiting = waits ? usage->waiting + 1 : usage->waiting - 1;
    start_counting(meter);
}

void egress_meter_sent(struct egress_meter *meter, enum qos_class traffic, uint64_t bytes)
{
    meter->classes[traffic].bytes += bytes;
    start_counting(meter);
}

void egress_meter_capped(struct egress_meter *meter, enum qos_class traffic,
                         const struct fair_queue *cap)
{
    struct egress_usage *usage = &meter->classes[traffic];
    sim_time now = sim_now(meter->net->sim);
    sim_time from = usage->capped_until > now ? usage->capped_until : now;
    if (cap->maximum_due > from) {
        usage->capped_ns += cap->maximum_due - from;
        usage->capped_until = cap->maximum_due;
        usage->maximum_bps = cap->share.maximum_bps;
    }
}
