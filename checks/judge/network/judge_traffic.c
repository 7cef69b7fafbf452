/* What records say of traffic: pings, requests, bulk transfers, and the frames and connections below them. */
#include "checks/judge/judge_index.h"
#include "checks/judge/judge_private.h"
#include "cluster/migration/migration_wire.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/timeline/fallible_calls.h"
#include "language/timeline/scenario_timeline.h"
#include "nic/ip/arp.h"
#include "nic/ip/routes.h"
#include "nic/net.h"
#include "nic/net_records.h"
#include "records/guest_records.h"
#include "records/run_records.h"
#include "san/disk/disk.h"
#include "san/disk/disk_records.h"
#include "vm/vm_records.h"

#include <stdio.h>

/* ---- traffic ----------------------------------------------------------------------------------------------------------------------- */

void judge_take_latency(struct judge_latency *latency, sim_time value)
{
    if (latency->count == 0 || value < latency->min) {
        latency->min = value;
    }
    if (value > latency->max) {
        latency->max = value;
    }
    histogram_add(&latency->times, value);
    latency->sum += value;
    latency->count++;
}

void judge_take_unfinished(struct judge_latency *latency, sim_time waited)
{
    if (waited > latency->max) {
        judge_take_latency(latency, waited);
    }
}

void judge_take_gap(struct judge_item *item, sim_time now)
{
    sim_time from = item->ping.last_reply != SIM_NEVER ? item->ping.last_reply : item->started_at;
    if (now - from > item->ping.longest_gap) {
        item->ping.longest_gap = now - from;
        item->ping.gap_from = from;
        item->ping.gap_to = now;
    }
    item->ping.last_reply = now;
    item->ping.open = false;
}

/* Replies to later requests may have come before this one's time is over, so it is numbers that say what is in a row. */
static void take_loss(struct judge_ping *ping, uint64_t number)
{
    ping->lost++;
    ping->lost_run = ping->lost > 1 && number == ping->lost_last + 1 ? ping->lost_run + 1 : 1;
    ping->lost_last = number;
    if (ping->lost_run > ping->lost_run_longest) {
        ping->lost_run_longest = ping->lost_run;
    }
}

static void take_sent(void *context, const struct record *record)
{
    struct judge_item *item = context;
    item->ping.asked_at = record->time;
    item->ping.pending = true;
    item->ping.sent++;
    item->ping.open = true;
}

static void count_answer(struct judge_item *item, sim_time now, sim_time took_ns)
{
    item->ping.received++;
    item->ping.pending = false;
    judge_take_gap(item, now);
    judge_take_latency(&item->latency, took_ns);
}

static void take_reply(void *context, const struct record *record)
{
    const struct ping_reply_fields *said = record_fields(record);
    count_answer(context, record->time, said->rtt);
}

static void take_request_done(void *context, const struct record *record)
{
    const struct request_done_fields *said = record_fields(record);
    count_answer(context, record->time, said->latency);
}

static void take_lost(void *context, const struct record *record)
{
    struct judge_item *item = context;
    const struct ping_lost_fields *said = record_fields(record);
    take_loss(&item->ping, (uint64_t)said->sequence);
}

/* Its user has waited for it. A lost ping has no round trip, as in ping(8). */
static void take_request_lost(void *context, const struct record *record)
{
    struct judge_item *item = context;
    const struct request_lost_fields *said = record_fields(record);
    take_loss(&item->ping, (uint64_t)said->number);
    if (item->ping.pending) {
        judge_take_latency(&item->latency, record->time - item->ping.asked_at);
    }
    item->ping.pending = false;
}

static void take_bulk_begins(void *context, const struct record *record)
{
    struct judge_item *item = context;
    const struct bulk_begins_fields *said = record_fields(record);
    item->bulk_flow = (uint64_t)said->flow;
}

static void take_bulk_progress(void *context, const struct record *record)
{
    struct judge_item *item = context;
    const struct bulk_progress_fields *said = record_fields(record);
    item->bulk_bytes = (uint64_t)said->bytes;
}

static void take_bulk_done(void *context, const struct record *record)
{
    struct judge_item *item = context;
    const struct bulk_done_fields *said = record_fields(record);
    item->bulk_bytes = (uint64_t)said->bytes;
    item->bulk_took = said->took;
    item->bulk_damaged = (uint64_t)said->damaged;
    item->bulk_done = true;
}

static void take_ended(void *context, const struct record *record)
{
    struct judge_item *item = context;
    snprintf(item->how, sizeof item->how, "%s", record->text);
}

/* ---- frames and connections ----------------------------------------------------------------------------------------------------------- */

/* Something happened to a frame because of a fault: it has hit. What a machine or a switch loses while it is struck is no hit of its own. */
static void judge_take_hit(void *context, const struct record *record)
{
    struct judge *judge = context;
    const struct judge_items faults = judge_items_of(judge, SCENARIO_FAULT);
    for (uint32_t n = 0; record->cause != 0 && n < faults.count; n++) {
        uint32_t i = faults.items[n];
        if (record->cause < judge->items[i].fault_first ||
            record->cause > judge->items[i].fault_last) {
            continue;
        }
        judge->items[i].met++;
        const struct scenario_fault *fault = &judge->scenario->timeline[i].action.fault;
        if (!fault_is(fault, FAULT_STRIKES) || fault_call_error(fault) != CALL_ERROR_UNSET) {
            judge->items[i].hits++;
            judge_changed(judge, (struct scenario_part){SCENARIO_ACTION, i});
        }
    }
}

static void judge_take_claim(void *context, const struct record *record)
{
    struct judge *judge = context;
    const struct net_arp_claimed_fields *said = record_fields(record);
    for (uint32_t i = 0; i < judge->scenario->item_count; i++) {
        if (judge->items[i].fault_first <= record->cause &&
            record->cause <= judge->items[i].fault_last) {
            judge->items[i].claimed_address = (uint32_t)said->address;
        }
    }
    judge_take_hit(judge, record);
}

static void judge_take_switch_learned(void *context, const struct record *record)
{
    struct judge *judge = context;
    const struct net_switch_learned_fields *said = record_fields(record);
    struct scenario_part network = judge_part_of(judge, record->origin);
    if (network.kind != SCENARIO_NETWORK) { /* the virtual switch of a node */
        return;
    }
    struct scenario_part machine = scenario_machine_of_mac(judge->scenario, (uint64_t)said->mac);
    if (machine.kind != SCENARIO_VM || judge->vms[machine.index].arrived_at == SIM_NEVER) {
        return;
    }
    struct judge_vm *vm = &judge->vms[machine.index];
    sim_time lasted = record->time - vm->arrived_at;
    if (lasted > vm->detour.lasted) {
        vm->detour = (struct judge_detour){lasted, record->time, network.index, vm->left_node};
    }
}

static void judge_take_frame_lost(void *context, const struct record *record)
{
    struct judge *judge = context;
    struct scenario_part part = judge_part_of(judge, record->origin);
    if (part.kind == SCENARIO_NETWORK) { /* in the switch */
        judge->networks[part.index].drops++;
        judge_changed(judge, part);
    }
    if (part.kind == SCENARIO_LINK || part.kind == SCENARIO_LINE) {
        judge->links[scenario_wire_of(judge->scenario, part)].drops++;
        judge_changed(judge, part);
    }
    if (part.kind == SCENARIO_LINK) {
        uint32_t network = judge->scenario->links[part.index].network;
        judge->networks[network].drops++;
        judge_changed(judge, (struct scenario_part){SCENARIO_NETWORK, network});
    }
    /* A frame that has waited in vain for an address follows from a fault, but has never met it. */
    if (!record_says(record, ARP_UNRESOLVED_TEXT)) {
        judge_take_hit(judge, record);
    }
}

static void add_totals(struct judge_traffic *totals, const struct record *record)
{
    const struct link_totals_fields *said = record_fields(record);
    totals->frames += (uint64_t)said->frames;
    totals->bytes += (uint64_t)said->bytes;
    if ((uint64_t)said->queue_peak > totals->queue_peak) {
        totals->queue_peak = (uint64_t)said->queue_peak;
    }
    if ((uint64_t)said->busiest_second > totals->second_peak) {
        totals->second_peak = (uint64_t)said->busiest_second;
    }
    totals->known = true;
}

static void judge_take_link_totals(void *context, const struct record *record)
{
    struct judge *judge = context;
    struct scenario_part part = judge_part_of(judge, record->origin);
    if (part.kind == SCENARIO_LINK || part.kind == SCENARIO_LINE) {
        add_totals(&judge->links[scenario_wire_of(judge->scenario, part)], record);
    }
    if (part.kind == SCENARIO_LINK) {
        add_totals(&judge->networks[judge->scenario->links[part.index].network], record);
    }
}

/* The bulk transfer whose sender has this end of a connection, or SIM_NONE. */
static uint32_t bulk_of(const struct judge *judge, struct scenario_part end, uint64_t flow)
{
    const struct judge_items transfers = judge_items_of(judge, SCENARIO_BULK);
    for (uint32_t n = 0; n < transfers.count; n++) {
        uint32_t i = transfers.items[n];
        const struct scenario_item *item = &judge->scenario->timeline[i];
        if (judge->items[i].bulk_flow == flow && item->action.bulk.from.kind == end.kind &&
            item->action.bulk.from.index == end.index) {
            return i;
        }
    }
    return SIM_NONE;
}

static void judge_take_timeout(void *context, const struct record *record)
{
    struct judge *judge = context;
    const struct net_tcp_timeout_fields *said = record_fields(record);
    struct scenario_part node = judge_part_of(judge, record->origin);
    if (node.kind == SCENARIO_NODE) {
        judge_socket_timed_out(judge, node.index, record);
    }
    uint32_t bulk = bulk_of(judge, node, (uint64_t)said->flow);
    if (bulk != SIM_NONE && judge->items[bulk].ended_at == SIM_NEVER) {
        judge->items[bulk].timeouts++;
        judge_changed(judge, (struct scenario_part){SCENARIO_ACTION, bulk});
    }
}

/* Connections of a request: those that its client opens to its port, at the address that the first of them had. */
static void count_connection(struct judge *judge, struct scenario_part part,
                             const struct record *record)
{
    const struct net_tcp_opened_fields *said = record_fields(record);
    const struct judge_items requests = judge_items_of(judge, SCENARIO_REQUEST);
    for (uint32_t n = 0; n < requests.count; n++) {
        uint32_t i = requests.items[n];
        const struct scenario_item *item = &judge->scenario->timeline[i];
        struct judge_item *j = &judge->items[i];
        uint32_t server = (uint32_t)said->peer_address;
        if (j->started_at != SIM_NEVER && item->action.request.from.kind == part.kind &&
            item->action.request.from.index == part.index &&
            item->action.request.port == said->peer_port &&
            (j->server == 0 || j->server == server)) {
            j->reconnects += j->server == server;
            j->server = server;
            judge_changed(judge, (struct scenario_part){SCENARIO_ACTION, i});
            return;
        }
    }
}

static uint32_t network_holding(const struct scenario *scenario, uint32_t address)
{
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        const struct scenario_subnet *subnet = &scenario->networks[i].subnet;
        if ((address & ~(UINT32_MAX >> subnet->prefix)) == subnet->address) {
            return i;
        }
    }
    return SIM_NONE;
}

/* It bears the name of its slowest part. */
static const struct scenario_network *way_between(struct judge *judge, uint32_t from, uint32_t to)
{
    const struct scenario *scenario = judge->scenario;
    struct scenario_route route = scenario_route(scenario, from, to);
    if (route.lines == 0) {
        return from != SIM_NONE ? &scenario->networks[from] : NULL;
    }
    struct scenario_network *way = arena_alloc(&judge->arena, sizeof *way);
    *way = scenario->networks[from];
    if (scenario->networks[to].rate_bps < way->rate_bps) {
        way->name = scenario->networks[to].name;
        way->label = scenario->networks[to].label;
    }
    way->rate_bps = route.rate_bps;
    way->delay_ns = (way->delay_ns + route.delay_ns + scenario->networks[to].delay_ns) / 2;
    way->mtu_bytes = way->mtu_bytes < ROUTES_LINE_MTU ? way->mtu_bytes : ROUTES_LINE_MTU;
    for (uint32_t i = 0; i < scenario->line_count; i++) {
        if ((route.lines >> i & 1) != 0 && scenario->lines[i].rate_bps == route.rate_bps) {
            way->name = scenario->lines[i].name;
            way->label = scenario->lines[i].label;
        }
    }
    return way;
}

/* The connection of a migration that is connecting: its addresses say which way it takes. */
static void judge_take_tcp_opened(void *context, const struct record *record)
{
    struct judge *judge = context;
    const struct net_tcp_opened_fields *said = record_fields(record);
    struct scenario_part node = judge_part_of(judge, record->origin);
    count_connection(judge, node, record);
    if (node.kind == SCENARIO_NODE) {
        judge_socket_opened(judge, node.index, record);
    }
    bool migrates = node.kind == SCENARIO_NODE && said->peer_port == MIGRATION_PORT;
    for (uint32_t n = 0; n < judge->move_count && migrates; n++) {
        struct judge_migration *m = &judge->items[judge->moves[n]].migration;
        if (m->ended || m->step != JUDGE_CONNECT || m->from_node != node.index) {
            continue;
        }
        m->network = network_holding(judge->scenario, (uint32_t)said->local_address);
        m->way = way_between(judge, m->network,
                             network_holding(judge->scenario, (uint32_t)said->peer_address));
    }
}

static void judge_take_tcp_closed(void *context, const struct record *record)
{
    struct judge *judge = context;
    const struct net_tcp_closed_fields *said = record_fields(record);
    struct scenario_part part = judge_part_of(judge, record->origin);
    if (part.kind == SCENARIO_NODE) {
        judge_socket_closed(judge, part.index, record);
    }
    uint32_t bulk = bulk_of(judge, part, (uint64_t)said->flow);
    if (bulk != SIM_NONE) {
        judge->items[bulk].retransmissions += (uint64_t)said->retransmitted_segments;
        judge_changed(judge, (struct scenario_part){SCENARIO_ACTION, bulk});
    }
}

const struct reading judge_traffic_readings[] = {
    READS_INTO(vm_record_kinds[TRAFFIC_PING_SENT], judge_find_item, take_sent),
    READS_INTO(vm_record_kinds[TRAFFIC_REQUEST_SENT], judge_find_item, take_sent),
    READS_INTO(vm_record_kinds[TRAFFIC_PING_REPLY], judge_find_item, take_reply),
    READS_INTO(vm_record_kinds[TRAFFIC_REQUEST_DONE], judge_find_item, take_request_done),
    READS_INTO(vm_record_kinds[TRAFFIC_PING_LOST], judge_find_item, take_lost),
    READS_INTO(vm_record_kinds[TRAFFIC_REQUEST_LOST], judge_find_item, take_request_lost),
    READS_INTO(vm_record_kinds[TRAFFIC_BULK_BEGINS], judge_find_item, take_bulk_begins),
    READS_INTO(vm_record_kinds[TRAFFIC_BULK_PROGRESS], judge_find_item, take_bulk_progress),
    READS_INTO(vm_record_kinds[TRAFFIC_BULK_DONE], judge_find_item, take_bulk_done),
    READS_INTO(vm_record_kinds[TRAFFIC_ENDED], judge_find_item, take_ended),
    READS(net_record_kinds[NET_FRAME_CHANGED], judge_take_hit),
    READS(disk_record_kinds[DISK_FAILED], judge_take_hit),
    READS(disk_record_kinds[DISK_LIED], judge_take_hit),
    READS(guest_record_kinds[GUEST_DISK_ERROR], judge_take_hit),
    READS(guest_record_kinds[GUEST_CALL_FAILS], judge_take_hit),
    READS(guest_record_kinds[GUEST_PREEMPTED], judge_take_hit),
    READS(run_record_kinds[RUN_LUN], judge_take_hit),
    READS(net_record_kinds[NET_ARP_CLAIMED], judge_take_claim),
    READS(net_record_kinds[NET_SWITCH_LEARNED], judge_take_switch_learned),
    READS(net_record_kinds[NET_FRAME_LOST], judge_take_frame_lost),
    READS(run_record_kinds[RUN_LINK_TOTALS], judge_take_link_totals),
    READS(net_record_kinds[NET_TCP_TIMEOUT], judge_take_timeout),
    READS(net_record_kinds[NET_TCP_OPENED], judge_take_tcp_opened),
    READS(net_record_kinds[NET_TCP_CLOSED], judge_take_tcp_closed),
    {0},
};
