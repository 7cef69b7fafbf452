#include "testbed/run/faults/sweep_point.h"

#include "cluster/migration/migration_records.h"
#include "language/rules/frame_filter.h"
#include "nic/capture/pcap_filter.h"
#include "sim/assert.h"
#include "testbed/run/faults/fault_trigger.h"
#include "testbed/run/timeline/output_watch.h"
#include "testbed/world/world.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define WHAT_BYTES 96u
#define STEP_BYTES 32u

struct sweep_point {
    struct world *world;
    const struct scenario_sweep *sweep;
    struct sweep_watch watch;
    void (*strike)(void *context);
    void *context;
    uint64_t count;
    bool struck;
    uint32_t event; /* strikes in the next wave */
    char step[STEP_BYTES];
    /* Frames that are counted for a fault that is none of single frames: a look at both directions of a link. */
    struct pcap_filter *filter;
};

/* ---- coming by points ------------------------------------------------------------------------------------------------------ */

/* Counts a point; true where the fault strikes here. */
static bool pass(struct sweep_point *point, const char *what)
{
    if (point->struck) {
        return false;
    }
    point->count++;
    bool wanted =
        point->sweep->point != QUANTITY_ABSENT && point->count == (uint64_t)point->sweep->point;
    if (!wanted && point->watch.reached != NULL) {
        wanted = point->watch.reached(point->watch.context, point->count, what);
    }
    point->struck = wanted;
    return wanted;
}

static const char *tcp_what(const struct frame *frame)
{
    uint8_t flags = frame->tcp.flags;
    if ((flags & TCP_RST) != 0) {
        return "RST";
    }
    if ((flags & TCP_SYN) != 0) {
        return (flags & TCP_ACK) != 0 ? "SYN-ACK" : "SYN";
    }
    if ((flags & TCP_FIN) != 0) {
        return "FIN";
    }
    return frame->payload_bytes > 0 ? "data" : "ACK";
}

static const char *frame_what(const struct frame *frame)
{
    if (frame->ether_type == ETHER_OPAQUE) {
        return "Ethernet";
    }
    if (frame->ether_type != ETHER_IPV4) {
        return frame->ether_type == ETHER_ARP ? "ARP" : "RARP";
    }
    switch (frame->protocol) {
    case IP_TCP:
        return tcp_what(frame);
    case IP_UDP:
        return "UDP";
    case IP_ICMP:
        return "ICMP";
    default:
        return "IP";
    }
}

bool sweep_point_frame(struct sweep_point *point, const struct frame *frame)
{
    char what[WHAT_BYTES];
    what[0] = 0;
    if (point->watch.reached != NULL && !point->struck) {
        snprintf(what, sizeof what, "%s%s%s", point->step, point->step[0] != 0 ? ": " : "",
                 frame_what(frame));
    }
    return pass(point, what);
}

/* A link asks it as a fault's selector; it takes no frame. */
static bool look_at_frame(void *context, const struct frame *frame)
{
    struct sweep_point *point = context;
    struct world *world = point->world;
    if ((point->filter == NULL || pcap_filter_matches(point->filter, &world->net, frame)) &&
        sweep_point_frame(point, frame)) {
        sim_event_arm(world->sim, point->event, sim_now(world->sim));
    }
    return false;
}

static void on_record(void *context, const struct record *record)
{
    struct sweep_point *point = context;
    char what[WHAT_BYTES];
    if (point->sweep->kind == SCENARIO_SWEEP_STEPS &&
        record->values[0] != (int64_t)point->sweep->action + 1) {
        return;
    }
    snprintf(what, sizeof what, "%s",
             record->text != NULL && record->text[0] != 0 ? record->text : point->sweep->at + 5);
    if (pass(point, what)) {
        sim_event_arm(point->world->sim, point->event, sim_now(point->world->sim));
    }
}

static void on_step(void *context, const struct record *record)
{
    struct sweep_point *point = context;
    snprintf(point->step, sizeof point->step, "%s", record->text);
}

static void on_strike(void *context)
{
    struct sweep_point *point = context;
    point->strike(point->context);
}

/* ---- life -------------------------------------------------------------------------------------------------------------------- */

static void watch_frames(struct sweep_point *point)
{
    struct world *world = point->world;
    const struct scenario *scenario = world->scenario;
    const struct world_link *link = &world->links[scenario_wire_of(scenario, point->sweep->link)];
    point->filter = frame_filter_new(scenario, point->sweep->filter, point->sweep->link);
    const struct link_fault_setting look = {
        .kind = LINK_LOSS, .selects = look_at_frame, .context = point};
    link_begin_fault(link->from, &look);
    link_begin_fault(link->to, &look);
}

struct sweep_point *sweep_point_new(struct world *world, const struct sweep_watch *watch,
                                    void (*strike)(void *context), void *context)
{
    const struct scenario_sweep *sweep = &world->scenario->sweep;
    SIM_ASSERT(sweep->source != NULL);
    /* The recorder and the links know it for as long as the world exists. */
    struct sweep_point *point = arena_alloc(&world->arena, sizeof *point);
    point->world = world;
    point->sweep = sweep;
    point->watch = watch != NULL ? *watch : (struct sweep_watch){NULL, NULL};
    point->strike = strike;
    point->context = context;
    point->event = sim_event_new(world->sim, world->action_origins[sweep->item], on_strike, point);
    uint32_t step_kind =
        recorder_kind_find(world->recorder, migration_record_kinds[MIGRATION_STEP].name);
    recorder_listen(world->recorder, step_kind, on_step, point);
    if (sweep->kind == SCENARIO_SWEEP_STEPS) {
        recorder_listen(world->recorder, step_kind, on_record, point);
    } else if (sweep->kind == SCENARIO_SWEEP_LINES) {
        output_watch(world, &sweep->output, on_record, point);
    } else if (sweep->kind == SCENARIO_SWEEP_RECORDS) {
        uint32_t kind = recorder_kind_find(world->recorder, sweep->record);
        SIM_ASSERT(kind != SIM_NONE);
        recorder_listen(world->recorder, kind, on_record, point);
    } else if (!sweep_point_picks_frames(world->scenario, sweep->item)) {
        watch_frames(point);
    }
    return point;
}

void sweep_point_stop(struct sweep_point *point)
{
    point->struck = true;
    if (point->event != SIM_NONE) {
        sim_event_free(point->world->sim, point->event);
    }
    point->event = SIM_NONE;
    pcap_filter_free(point->filter);
    point->filter = NULL;
}
