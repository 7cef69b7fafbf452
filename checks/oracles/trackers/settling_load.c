/* checks/oracles/trackers/settling_load.c - tracks when disks, links and lines were busy, and which
 * delays that explains (C3).
 *
 * A disk is overloaded if it has worked for at least 30 s in all, and for at least a twentieth
 * of the run. A link is overloaded if it has run at 90 % of its rate for a second, and may also
 * have delayed frames. Such delays are assumed if its network has `qos` settings, if its queue
 * has grown to 100 ms of traffic, or if it has been in use for as long as an overloaded disk.
 *
 * Overloaded hardware explains slow orders and copies within 30 s of each of its busy periods.
 * In a busy period a disk works at least half of the time, or a link runs at three quarters of
 * its rate.
 *
 * A stalled or failed request needs more to be explained. A disk's queue must have grown to 100
 * ms of work. A link must carry the VM's requests, and its busy period must have lasted for 30 s
 * or for half of the VM's shortest timeout. */
#include "checks/oracles/trackers/settling_private.h"

#include "checks/spare/spare.h"
#include "checks/spare/spare_waits.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/storage/scenario_layout.h"
#include "language/vms/scenario_vms.h"
#include "nic/net_records.h"
#include "records/run_records.h"
#include "san/disk/disk_records.h"
#include "sim/basics.h"

#include <limits.h>

/* Requests may time out at hardware that is busy for this long. */
#define LONG_BUSY_NS (30 * SIM_S)
/* A busy time is long only if it is also at least the run's length divided by this. A larger
 * divisor skips more checks of long runs. */
#define LONG_BUSY_RUN_DIVISOR 20
#define LONG_QUEUES_PER_S     10          /* A queue is long if it takes 100 ms to drain. */
#define SATURATED_TENTHS      9           /* A link is saturated at this share of its rate. */
#define MERGED_GAP_NS         (2 * SIM_S) /* A shorter gap does not end a busy period. */

struct settling_span **settling_add_span(struct arena *arena, struct settling_span **at,
                                         sim_time from, sim_time until)
{
    while (*at != NULL && (*at)->from > until + MERGED_GAP_NS) {
        at = &(*at)->earlier;
    }
    struct settling_span *span = NULL;
    for (; *at != NULL && (*at)->until + MERGED_GAP_NS >= from; *at = span->earlier) {
        span = *at;
        from = min_i64(span->from, from);
        until = max_i64(span->until, until);
    }
    if (span == NULL) {
        span = arena_alloc(arena, sizeof *span);
    }
    *span = (struct settling_span){*at, from, until};
    *at = span;
    return at;
}

/* The union of the periods in which load delayed one VM. */
struct delay_periods {
    struct arena *arena;
    struct settling_span *spans;
    enum load_delay delay;
};

/* If the load can explain this kind of delay, adds its busy periods of at least `shortest_ns` to
 * `periods`, each extended by LONG_BUSY_NS at both ends. */
static void add_load(struct delay_periods *periods, const struct hardware_load *load,
                     sim_time shortest_ns)
{
    bool explains_delay =
        load->is_busy && (periods->delay == LOAD_DELAYS_COPIES || load->has_long_queue);
    struct settling_span **at = &periods->spans;
    for (const struct settling_span *each = load->spans; explains_delay && each != NULL;
         each = each->earlier) {
        if (each->until - each->from >= shortest_ns) {
            at = settling_add_span(periods->arena, at, each->from - LONG_BUSY_NS,
                                   each->until + LONG_BUSY_NS);
        }
    }
}

/* Adds the busy periods of the drives, links and lines that the VM uses at one site. */
static void add_site_loads(struct delay_periods *periods, const struct scenario *scenario,
                           const struct settling_state *state, const struct scenario_vm *vm)
{
    const struct scenario_vm_disk *disk;
    struct spare_waits timeouts = spare_waits_of(scenario, vm);
    for (uint32_t at = 0; (disk = scenario_next_location(vm, &at, NULL)) != NULL;) {
        spare_waits_add(&timeouts, scenario, vm, vm->node, disk);
    }
    for (uint32_t i = 0; i < scenario->disk_count; i++) {
        if (state->disks[i].is_busy && spare_uses_drive(scenario, vm, i)) {
            add_load(periods, &state->disks[i], 0);
        }
    }
    for (uint32_t i = 0; i < scenario->link_count + scenario->line_count; i++) {
        bool is_link = i < scenario->link_count;
        uint32_t network = is_link ? scenario->links[i].network
                                   : scenario->lines[i - scenario->link_count].between.items[0];
        if (!state->wires[i].is_busy ||
            scenario_nic_towards(scenario, &scenario->nodes[vm->node].nics, network) == SIM_NONE) {
            continue;
        }
        if (periods->delay == LOAD_DELAYS_COPIES) {
            add_load(periods, &state->wires[i], 0);
        } else if (spare_carries_requests(scenario, vm, network) &&
                   (is_link || spare_uses_lines(scenario, vm, vm->node))) {
            add_load(periods, &state->wires[i],
                     min_i64(timeouts.shortest_timeout / 2, LONG_BUSY_NS));
        }
    }
}

sim_time settling_time_under_load(const struct oracle_run *oracle, uint32_t vm,
                                  enum load_delay delay, sim_time from, sim_time until)
{
    const struct scenario *scenario = oracle->scenario;
    const struct settling_state *state = oracle_state_of(oracle, &settling_tracker);
    struct delay_periods periods = {oracle->arena, NULL, delay};
    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        if (scenario_vm_original(scenario, i) == vm &&
            (i == vm || delay == LOAD_DELAYS_COPIES || state->may_have_failed_over)) {
            add_site_loads(&periods, scenario, state, scenario_site_vm(scenario, i));
        }
    }
    for (uint32_t i = 0; vm == SIM_NONE && i < load_count(scenario); i++) {
        add_load(&periods, &state->disks[i], 0);
    }
    sim_time time = 0;
    for (const struct settling_span *each = periods.spans; each != NULL; each = each->earlier) {
        time += max_i64(min_i64(each->until, until) - max_i64(each->from, from), 0);
    }
    return time;
}

bool settling_load_explains_delay(struct oracle_run *oracle, uint32_t vm, sim_time since,
                                  sim_time due, sim_time now)
{
    sim_time under_load_ns = settling_time_under_load(oracle, vm, LOAD_DELAYS_COPIES, since, now);
    return oracle_skip_if(oracle, SKIP_OVERLOAD, due + under_load_ns >= now);
}

/* ---- records ---- */

/* Returns the load of the record's origin, or NULL for hardware that the scenario does not name. */
static struct hardware_load *find_load(const struct oracle_run *oracle, const struct record *record)
{
    const struct settling_state *state = oracle->state;
    const struct scenario_part part = oracle_part(oracle, record->origin);
    switch (part.kind) {
    case SCENARIO_DISK:
        return &state->disks[part.index];
    case SCENARIO_LINK:
        return &state->wires[part.index];
    case SCENARIO_LINE:
        return &state->wires[oracle->scenario->link_count + part.index];
    default:
        return NULL;
    }
}

/* Returns whether the busy time is long enough for requests to time out, and is at least a
 * twentieth of the run. */
static bool is_long_busy_time(sim_time busy_ns, sim_time run_ns)
{
    return busy_ns >= max_i64(LONG_BUSY_NS, run_ns / LONG_BUSY_RUN_DIVISOR);
}

void settling_take_link_totals(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct link_totals_fields *fields = record_fields(record);
    const struct scenario *scenario = oracle->scenario;
    struct hardware_load *load = find_load(oracle, record);
    struct scenario_part wire = oracle_part(oracle, record->origin);
    int64_t rate_bps = INT64_MAX;
    bool has_classes = false;
    if (wire.kind == SCENARIO_LINK) {
        const struct scenario_network *network =
            &scenario->networks[scenario->links[wire.index].network];
        rate_bps = network->rate_bps;
        has_classes = network->qos.source != NULL;
    } else if (wire.kind == SCENARIO_LINE) {
        rate_bps = scenario->lines[wire.index].rate_bps;
    }
    bool is_saturated = fields->busiest_second * CHAR_BIT >= rate_bps / 10 * SATURATED_TENTHS;
    bool has_long_queue = fields->queue_peak * CHAR_BIT >= rate_bps / LONG_QUEUES_PER_S;
    bool may_delay_frames =
        has_classes || has_long_queue || is_long_busy_time(fields->busy, record->time);
    if (load != NULL && is_saturated && may_delay_frames) {
        load->is_busy = load->has_long_queue = true;
    }
}

void settling_take_disk_totals(void *context, const struct record *record)
{
    const struct disk_totals_fields *fields = record_fields(record);
    struct hardware_load *load = find_load(context, record);
    /* The number of requests that one request stands for. */
    int64_t weight = ((const struct oracle_run *)context)->scenario->divisor;
    int64_t requests = ((fields->reads + fields->writes) * weight) + fields->flushes;
    sim_time service_time_ns = fields->busy / (requests + 1);
    if (load != NULL) {
        load->is_busy = is_long_busy_time(fields->busy, record->time);
        load->has_long_queue = fields->deepest * service_time_ns >= SIM_S / LONG_QUEUES_PER_S;
    }
}

/* Adds a busy period to the load, unless that is NULL. */
static void note_busy(const struct oracle_run *oracle, struct hardware_load *load, sim_time end,
                      sim_time duration_ns)
{
    if (load != NULL) {
        (void)settling_add_span(oracle->arena, &load->spans, end - duration_ns, end);
    }
}

void settling_take_disk_busy(void *context, const struct record *record)
{
    const struct disk_was_busy_fields *fields = record_fields(record);
    note_busy(context, find_load(context, record), record->time - fields->ended_ago,
              fields->lasted);
}

void settling_take_link_busy(void *context, const struct record *record)
{
    const struct net_link_was_busy_fields *fields = record_fields(record);
    note_busy(context, find_load(context, record), record->time - fields->ended_ago,
              fields->lasted);
}
