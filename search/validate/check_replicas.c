/* search/validate/check_replicas.c - checks whether the sites of replicas have the memory, the
 * space and the line capacity to take over. These checks calculate their results, because a
 * trial would have to last hours. */
#include "base/share.h"
#include "cluster/groups/placement.h"
#include "cluster/replica/replica.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/rules/replica_rules.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_storage.h"
#include "nic/ip/routes.h"
#include "search/validate/checks.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

#define DAY_S (24 * HOUR_S)
/* The share of a line's rate that is left after Ethernet, IP, TCP and HTTP headers. */
#define PAYLOAD_PERCENT 93
/* Above this utilization, catching up takes over twice as long as the outage. */
#define BUSY_PERCENT      70
#define COMPRESSION_RATIO 4 /* Compressible pages shrink to about a quarter. */

static const char *rate_words(struct validator *v, int64_t bps)
{
    char figure[REPORT_FIGURE_BYTES];
    return WORDS(v, "%s", report_rate((uint64_t)bps, figure));
}

static const char *standby_site_name(const struct scenario *scenario,
                                     const struct scenario_vm *standby)
{
    return scenario_site_name(scenario, standby->replica.site_vms[0], standby->replica.site);
}

/* ---- memory ---- */

struct boot {
    uint32_t site_vm;
    int64_t bytes;
};

static int64_t footprint_bytes(const struct scenario_vm *vm)
{
    return (int64_t)placement_footprint((uint64_t)vm->startup_bytes / RT_PAGE_BYTES) *
           RT_PAGE_BYTES;
}

static int largest_first(const void *a, const void *b)
{
    const struct boot *x = a, *y = b;
    if (x->bytes != y->bytes) {
        return x->bytes > y->bytes ? -1 : 1;
    }
    return x->site_vm < y->site_vm ? -1 : 1;
}

/* Returns the node with the largest entry in `bytes` among the nodes that may run the standby
 * VM. */
static uint32_t node_with_most_memory(const struct scenario *scenario, uint32_t site_vm,
                                      const int64_t *bytes)
{
    uint32_t best = scenario_site_vm(scenario, site_vm)->node;
    for (uint32_t node = 0;
         scenario_site_vm(scenario, site_vm)->cluster != SIM_NONE && node < scenario->node_count;
         node++) {
        if (replica_is_hosted(scenario, site_vm, node) && bytes[node] > bytes[best]) {
            best = node;
        }
    }
    return best;
}

void check_replica_memory(struct validator *v)
{
    const struct scenario *scenario = v->replicated;
    struct arena *arena = &v->validation->arena;
    int64_t *total_bytes = arena_alloc(arena, scenario->node_count * sizeof *total_bytes);
    int64_t *free_bytes = arena_alloc(arena, scenario->node_count * sizeof *free_bytes);
    struct boot *boots = arena_alloc(arena, scenario->standby_count * sizeof *boots);
    uint32_t count = 0;

    for (uint32_t i = 0; i < scenario->node_count; i++) {
        total_bytes[i] = free_bytes[i] = scenario_node_room(&scenario->nodes[i]);
    }
    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        const struct scenario_vm *vm = scenario_site_vm(scenario, i);
        if (vm->running && i < scenario->vm_count) {
            free_bytes[vm->node] -= footprint_bytes(vm);
        } else if (vm->running) {
            boots[count++] = (struct boot){i, footprint_bytes(vm)};
        }
    }

    qsort(boots, count, sizeof *boots, largest_first);
    for (const struct boot *boot = boots; boot < boots + count; boot++) {
        const struct scenario_vm *vm = scenario_site_vm(scenario, boot->site_vm);
        uint32_t node = node_with_most_memory(scenario, boot->site_vm, free_bytes);
        if (boot->bytes >
            total_bytes[node_with_most_memory(scenario, boot->site_vm, total_bytes)]) {
            add_finding(
                v, CHECK_FAIL, vm->name,
                WORDS(v, "could never start at %s, where no node has the memory for %s",
                      standby_site_name(scenario, vm), size_words(v, vm->startup_bytes)),
                ADVICE(v, "Give the replica's site more `memory` than the VM has.",
                       .steps = "Give a host at the replica's site more memory than the VM has."));
        } else if (boot->bytes > free_bytes[node]) {
            add_finding(
                v, CHECK_WARNING, vm->name,
                WORDS(v, "would find no memory at %s if all replicas failed over",
                      standby_site_name(scenario, vm)),
                "Add memory or a node there, or decide which VMs stay off after a disaster.");
        } else {
            free_bytes[node] -= boot->bytes;
        }
    }
}

int64_t replicas_memory(const struct validator *v)
{
    const struct scenario *scenario = v->replicated;
    int64_t bytes = 0;
    for (uint32_t i = 0; scenario != NULL && i < scenario->standby_count; i++) {
        const struct scenario_vm *standby = scenario_site_vm(scenario, scenario->vm_count + i);
        if (standby->running && !v->is_proposed &&
            !scenario_has_job(scenario, scenario->vm_count + i) &&
            scenario_lists_node(&v->nodes, standby->node)) {
            bytes += standby->startup_bytes;
        }
    }
    return bytes;
}

/* ---- how much changes ---- */

/* Returns how many bytes a load writes in `seconds` at its highest rate, or INT64_MAX if it has no
 * rate. */
static int64_t written_bytes(const struct scenario_io *io, int64_t seconds)
{
    const int64_t per_hour = phases_peak(&io->phases.decided, io->requests_per_hour);
    if (per_hour == QUANTITY_ABSENT) {
        return INT64_MAX;
    }
    return share_of(share_of(per_hour, io->size_bytes, 1), io->writes_ppb * seconds,
                    QUANTITY_WHOLE_PPB * HOUR_S);
}

/* Returns an upper bound on the bytes that a guest changes on its replicated disks in `seconds`.
 * A page that is written twice counts once, and a load without a rate may change its whole range. */
static int64_t guest_changed_bytes(const struct scenario_vm *vm, int64_t seconds, bool compressed)
{
    int64_t bytes = 0;
    for (uint32_t i = 0; i < vm->guest.io_count; i++) {
        const struct scenario_io *io = &vm->guest.io[i];
        const struct scenario_vm_disk *disk = &vm->disks[io->disk - 1];
        int64_t span = io->span_bytes != QUANTITY_ABSENT
                           ? io->span_bytes
                           : scenario_disk_largest(disk) - io->start_bytes;
        int64_t changed = min_i64(written_bytes(io, seconds), span);
        bool is_compressed = compressed && io->page_class == SCENARIO_PAGES_COMPRESSIBLE;
        if (disk->replicate && io->writes_ppb > 0) {
            bytes += is_compressed ? changed / COMPRESSION_RATIO : changed;
        }
    }
    for (uint32_t i = 0; i < vm->guest.ledger_count; i++) {
        const struct scenario_ledger *ledger = &vm->guest.ledgers[i];
        int64_t written = share_of(ledger->batch * RT_PAGE_BYTES, seconds * SIM_S,
                                   max_i64(ledger->every_ns, SIM_US));
        int64_t changed = min_i64(written, ledger->records * RT_PAGE_BYTES);
        if (vm->disks[ledger->disk - 1].replicate) {
            bytes += changed;
        }
    }
    return bytes;
}

static const struct scenario_vm *original_of(const struct scenario *scenario,
                                             const struct scenario_vm *standby)
{
    return scenario_site_vm(scenario, standby->replica.site_vms[0]);
}

static int64_t interval_s(const struct scenario_vm *standby)
{
    return scenario_site(&standby->replica, standby->replica.site)->every_ns / SIM_S;
}

/* ---- space ---- */

/* The bytes that are required of a file system or a thin disk, initially and after a day of
 * growth. */
struct usage {
    int64_t initial_bytes, after_day_bytes;
    bool has_replica;
};

static void add_usage(struct usage *usage, int64_t initial_bytes, int64_t growth_bytes,
                      int64_t limit_bytes)
{
    usage->initial_bytes += initial_bytes;
    usage->after_day_bytes += min_i64(initial_bytes + growth_bytes, limit_bytes);
}

/* Reports a place that holds a replica and whose `space` is too small: a failure if it is too
 * small at once, a warning if within a day. */
static void check_usage(struct validator *v, const struct usage *usage, const char *part,
                        const char *name, int64_t space)
{
    bool is_too_small = usage->initial_bytes > space;
    if (usage->has_replica && usage->after_day_bytes > space) {
        add_finding(
            v, is_too_small ? CHECK_FAIL : CHECK_WARNING, part,
            WORDS(v, "%s %s of %s%s, which has %s",
                  part != NULL ? "would need" : "Replicas and other disks would need",
                  size_words(v, is_too_small ? usage->initial_bytes : usage->after_day_bytes), name,
                  is_too_small ? "" : " within a day", size_words(v, space)),
            ADVICE(v, "Give the replica's `place` more space.",
                   .steps =
                       "Free or add space where the replica lies, or move it to another volume."));
    }
}

/* Returns the bytes that the standby's journal needs: the changes of one interval while they
 * arrive, plus an undo log for each recovery point. */
static int64_t needed_journal_bytes(const struct scenario *scenario,
                                    const struct scenario_vm *standby)
{
    const struct scenario_vm *vm = original_of(scenario, standby);
    int64_t points = scenario_site(&standby->replica, standby->replica.site)->points;
    return guest_changed_bytes(vm, interval_s(standby), false) +
           points * guest_changed_bytes(vm, HOUR_S, false);
}

/* Fails the check if a replica's journal cannot hold the changes of one interval, and warns if it
 * cannot hold all recovery points. */
static void check_journal(struct validator *v, const struct scenario_vm *standby)
{
    int64_t interval =
        guest_changed_bytes(original_of(v->replicated, standby), interval_s(standby), false);
    int64_t needed = needed_journal_bytes(v->replicated, standby),
            size = standby->journal.size_bytes;
    if (needed > size) {
        add_finding(
            v, interval > size ? CHECK_FAIL : CHECK_WARNING, standby->name,
            WORDS(v, "would need a journal of %s at %s for %s, and there is one of %s",
                  size_words(v, interval > size ? interval : needed),
                  standby_site_name(v->replicated, standby),
                  interval > size ? "the changes of one interval" : "all recovery points",
                  size_words(v, size)),
            ADVICE(
                v,
                "Give the `journal` or the replica's `place` more space, or keep fewer `points`.",
                .steps = "Add space where the replica lies, or keep fewer recovery points.",
                .hyper_v = "Add space where the replica lies, or keep fewer recovery points with "
                           "Set-VMReplication -RecoveryHistory."));
    }
}

/* Adds the space that the VM's disks need to `usages`, which has an entry for each physical
 * disk, followed by an entry for each file system. */
static void add_disks(struct validator *v, const struct scenario_vm *vm, struct usage *usages)
{
    const struct scenario *scenario = v->replicated;
    bool is_standby = vm->replica.site > 0;
    const struct scenario_vm *original = is_standby ? original_of(scenario, vm) : vm;
    /* Assigned to the VM's disks in order, until each is full. */
    int64_t changes = guest_changed_bytes(original, DAY_S, false);

    for (uint32_t i = 0; i < vm->disk_count; i++) {
        const struct scenario_vm_disk *disk = &vm->disks[i];
        struct scenario_part place = disk->on;
        uint32_t backing_disk = scenario_place_of(scenario, disk).disk;
        int64_t used = is_standby && !disk->replicate ? 0 : original->disks[i].used_bytes;
        int64_t growth_bytes = min_i64(changes, disk->size_bytes - used);
        bool grows = scenario_as_grows(disk->as);
        changes -= growth_bytes;

        if (backing_disk != SIM_NONE) {
            add_usage(&usages[backing_disk], used, growth_bytes, disk->size_bytes);
            usages[backing_disk].has_replica |= is_standby;
        }
        if (scenario_place(scenario, place).holds_files) {
            struct usage *volume =
                &usages[scenario->disk_count + scenario_file_system_number(scenario, place)];
            add_usage(volume, grows ? used : disk->size_bytes, growth_bytes, disk->size_bytes);
            volume->has_replica |= is_standby;
        } else if (is_standby && grows) {
            const struct usage disk_usage = {used, used + growth_bytes, true};
            check_usage(v, &disk_usage, vm->name,
                        WORDS(v, "its share of %s", scenario_part_name(scenario, place)),
                        disk->takes_bytes);
        }
    }
}

void check_replica_space(struct validator *v)
{
    const struct scenario *scenario = v->replicated;
    struct usage *usages =
        arena_alloc(&v->validation->arena,
                    (scenario->disk_count + scenario_file_system_count(scenario)) * sizeof *usages);

    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        const struct scenario_vm *vm = scenario_site_vm(scenario, i);
        add_disks(v, vm, usages);
        if (i >= scenario->vm_count) {
            struct scenario_part place = vm->journal.on;
            uint32_t backing_disk = scenario_place(scenario, place).disk;
            int64_t bytes = needed_journal_bytes(scenario, vm);
            check_journal(v, vm);
            if (backing_disk != SIM_NONE) {
                add_usage(&usages[backing_disk], 0, bytes, vm->journal.size_bytes);
            }
            if (scenario_place(scenario, place).holds_files) {
                add_usage(
                    &usages[scenario->disk_count + scenario_file_system_number(scenario, place)], 0,
                    bytes, vm->journal.size_bytes);
            }
        }
    }

    for (uint32_t i = 0; i < scenario->disk_count; i++) {
        if (scenario->disks[i]->space_bytes != QUANTITY_ABSENT) {
            check_usage(v, &usages[i], NULL, scenario->disks[i]->name,
                        scenario->disks[i]->space_bytes);
        }
    }

    for (uint32_t i = 0; i < scenario_file_system_count(scenario); i++) {
        const struct scenario_part part = scenario_file_system_at(scenario, i);
        const struct scenario_volume keys = scenario_file_system(scenario, part);
        int64_t size = keys.size_bytes != QUANTITY_ABSENT
                           ? keys.size_bytes
                           : scenario_place(scenario, part).size_bytes;
        check_usage(v, &usages[scenario->disk_count + i], NULL, keys.name, size);
    }
}

struct replica_space replicas_space_on(const struct validator *v, const char *name)
{
    const struct scenario *scenario = v->replicated;
    struct replica_space space = {0};
    for (uint32_t i = 0; scenario != NULL && i < scenario->standby_count; i++) {
        const struct scenario_vm *standby = scenario_site_vm(scenario, scenario->vm_count + i);
        const struct scenario_part part = scenario_find(scenario, name);
        if (part.kind != SCENARIO_DISK && scenario_same_part(standby->journal.on, part)) {
            /* A journal is a file that grows up to its size. */
            space.growing_bytes +=
                min_i64(needed_journal_bytes(scenario, standby), standby->journal.size_bytes);
        }
        for (uint32_t k = 0; k < standby->disk_count; k++) {
            const struct scenario_vm_disk *disk = &standby->disks[k];
            const bool is_thin =
                part.kind == SCENARIO_DISK && scenario_place_of(scenario, disk).disk == part.index;
            if (!is_thin && !scenario_same_part(disk->on, part)) {
                continue;
            }
            if (!is_thin && !scenario_as_grows(disk->as)) {
                space.fixed_bytes += disk->size_bytes;
            } else if (disk->replicate) {
                space.growing_bytes += original_of(scenario, standby)->disks[k].used_bytes;
            }
        }
    }
    return space;
}

/* ---- lines ---- */

/* The capacity and replication load of a line, or of the link on which a site receives. */
struct channel {
    const char *name;
    int64_t rate_bps, changes_bps, data_bytes;
};

static void add_traffic(struct channel *channel, const char *name, int64_t rate_bps,
                        const struct channel *vm)
{
    channel->name = name;
    channel->rate_bps = share_of(rate_bps, PAYLOAD_PERCENT, 100);
    channel->changes_bps += vm->changes_bps;
    channel->data_bytes += vm->data_bytes;
}

/* Returns the replication traffic towards one standby, with the replica's own `rate` as the
 * capacity. */
static struct channel traffic_of(const struct scenario *scenario, const struct scenario_vm *standby)
{
    const struct scenario_vm *vm = original_of(scenario, standby);
    struct channel traffic = {.name = "its rate limit", .rate_bps = vm->replica.rate_bps};
    if (scenario_state_is_stopped(vm->replica.state) || !vm->running) {
        traffic.changes_bps = 0;
    } else if (vm->replica.changes_bps != QUANTITY_ABSENT) {
        traffic.changes_bps = vm->replica.changes_bps;
    } else {
        traffic.changes_bps = guest_changed_bytes(vm, interval_s(standby), vm->replica.compress) *
                              8 / interval_s(standby);
    }
    for (const struct scenario_vm_disk *disk = vm->disks; disk < vm->disks + vm->disk_count;
         disk++) {
        bool is_compressed =
            vm->replica.compress && disk->page_class == SCENARIO_PAGES_COMPRESSIBLE;
        if (disk->replicate) {
            traffic.data_bytes +=
                is_compressed ? disk->used_bytes / COMPRESSION_RATIO : disk->used_bytes;
        }
    }
    return traffic;
}

/* Reports a channel that the changes fill, or nearly fill. `vm` is NULL if all replicas share
 * it. */
static void check_channel(struct validator *v, const struct channel *channel, const char *vm)
{
    bool falls_behind = channel->changes_bps >= channel->rate_bps;
    if (falls_behind || channel->changes_bps > share_of(channel->rate_bps, BUSY_PERCENT, 100)) {
        add_finding(
            v, falls_behind ? CHECK_FAIL : CHECK_WARNING, vm,
            WORDS(v, "%s changes of %s, and %s carries %s: %s",
                  vm != NULL ? "would send" : "The replicas would send",
                  rate_words(v, channel->changes_bps), channel->name,
                  rate_words(v, channel->rate_bps),
                  falls_behind ? "they fall ever further behind"
                               : "little is left to catch up after an outage"),
            ADVICE(v,
                   "Raise the rate, or leave out disks with `replicate: false`. An `io` load "
                   "without a `rate` counts with all that it covers.",
                   .steps = "Get a faster line, or replicate fewer disks.",
                   .hyper_v = "Get a faster line, or leave out disks that hold only page files or "
                              "temporary data, with Set-VMReplication -ReplicatedDisks.",
                   .proxmox = "Get a faster network, raise the job's rate limit, or set "
                              "replicate=0 on disks whose data can be lost."));
    }
}

/* Returns how long a copy of all data takes at the rate that the changes leave free. */
static const char *full_copy_words(struct validator *v, const struct channel *channel)
{
    const int64_t spare_bytes_s = (channel->rate_bps - channel->changes_bps) / 8;
    if (channel->data_bytes == 0) {
        return "-";
    }
    if (spare_bytes_s <= 0) {
        return "never ends";
    }
    return time_words(v, min_i64(channel->data_bytes / spare_bytes_s + 1, INT32_MAX) * SIM_S);
}

static void list_channel(struct validator *v, struct report_table *table,
                         const struct channel *channel)
{
    report_cell(table, "%s", channel->name);
    report_cell(table, "%s", rate_words(v, channel->rate_bps));
    report_cell(table, "%s", rate_words(v, channel->changes_bps));
    report_cell(table, "%s", size_words(v, channel->data_bytes));
    report_cell(table, "%s", full_copy_words(v, channel));
    report_row(table, NULL);
}

/* Returns the node that receives the standby's changes when the node `lost` is down, or SIM_NONE
 * if no node can take over. */
static uint32_t receiver_of(const struct scenario *scenario, uint32_t site_vm, uint32_t lost)
{
    uint32_t home_node = scenario_site_vm(scenario, site_vm)->node;
    for (uint32_t node = 0; home_node == lost && node < scenario->node_count; node++) {
        if (node != lost && replica_is_hosted(scenario, site_vm, node)) {
            return node;
        }
    }
    return home_node != lost ? home_node : SIM_NONE;
}

static uint32_t channel_count(const struct scenario *scenario)
{
    return scenario->line_count + scenario->link_count;
}

/* Fills `channels` with the replication load of each line and then of each link, with
 * `lost_node` down. A replica that has no route left adds no load. For a line, the busier
 * direction counts. */
static void compute_channel_loads(const struct scenario *scenario, uint32_t lost_node,
                                  struct channel *channels)
{
    struct channel reverse[ROUTES_LINES_MAX] = {{0}};
    memset(channels, 0, channel_count(scenario) * sizeof *channels);

    for (uint32_t site_vm = scenario->vm_count; site_vm < scenario_site_vm_count(scenario);
         site_vm++) {
        const struct scenario_vm *standby = scenario_site_vm(scenario, site_vm);
        const struct channel traffic = traffic_of(scenario, standby);
        uint32_t sender =
            scenario_site_vm(scenario, standby->replica.site_vms[standby->replica.site - 1])->node;
        uint32_t receiver = receiver_of(scenario, site_vm, lost_node);
        uint32_t to =
            receiver != SIM_NONE ? replica_network(scenario, site_vm, sender, receiver) : SIM_NONE;
        uint32_t from = scenario_nic_towards(scenario, &scenario->nodes[sender].nics, to);
        if (from == SIM_NONE) {
            continue;
        }

        uint32_t link =
            scenario_link_find(scenario, (struct scenario_part){SCENARIO_NODE, receiver}, to);
        uint64_t lines = scenario_route(scenario, from, to).lines;
        for (uint32_t i = 0; i < scenario->line_count; i++) {
            if ((lines >> i & 1) != 0) {
                const uint64_t lines_to_first_end =
                    scenario_route(scenario, from, scenario->lines[i].between.items[0]).lines;
                const bool is_reverse = (lines_to_first_end >> i & 1) != 0;
                add_traffic(is_reverse ? &reverse[i] : &channels[i], scenario->lines[i].name,
                            scenario->lines[i].rate_bps, &traffic);
            }
        }
        add_traffic(&channels[scenario->line_count + link], scenario->links[link].name,
                    scenario->networks[to].rate_bps, &traffic);
    }

    for (uint32_t i = 0; i < scenario->line_count; i++) {
        if (channels[i].name == NULL || reverse[i].changes_bps > channels[i].changes_bps) {
            channels[i] = reverse[i];
        }
    }
}

/* The channel with the largest share of its rate in use, in any of the cases that were tried. */
struct bottleneck {
    struct channel channel;
    const char *failed_part; /* The name of the part that had failed in that case, or NULL. */
};

/* Returns by how many percent the changes can grow before the channel is full. */
static int64_t growth_percent(const struct channel *channel)
{
    return (channel->rate_bps - 1) * 100 / channel->changes_bps - 100;
}

/* Updates `worst` if one of the channels has less headroom. `failed_part` names the failed part. */
static void update_bottleneck(struct bottleneck *worst, const struct channel *channels,
                              uint32_t count, const char *failed_part)
{
    for (const struct channel *candidate = channels; candidate < channels + count; candidate++) {
        if (candidate->changes_bps > 0 && candidate->rate_bps > 0 &&
            (worst->channel.name == NULL ||
             growth_percent(candidate) < growth_percent(&worst->channel))) {
            *worst = (struct bottleneck){*candidate, failed_part};
        }
    }
}

/* Returns a shallow copy of the scenario whose routes avoid the line. */
static struct scenario without_line(struct validator *v, uint32_t line)
{
    struct scenario scenario = *v->replicated;
    struct routes *routes = arena_alloc(&v->validation->arena, sizeof *routes);
    *routes = *scenario.routes;
    routes->lines[line].usable = false;
    routes_compute(routes);
    scenario.routes = routes;
    return scenario;
}

struct names replicas_that_need(struct validator *v, uint32_t line)
{
    const struct scenario degraded = without_line(v, line);
    struct names vms = {0};
    for (uint32_t i = degraded.vm_count; i < scenario_site_vm_count(&degraded); i++) {
        const struct scenario_vm *standby = scenario_site_vm(&degraded, i);
        const uint32_t sender =
            scenario_site_vm(&degraded, standby->replica.site_vms[standby->replica.site - 1])->node;
        const uint32_t to = replica_network(&degraded, i, sender, standby->node);
        if (scenario_nic_towards(&degraded, &degraded.nodes[sender].nics, to) == SIM_NONE) {
            names_add(v->validation, &vms, standby->name);
        }
    }
    return vms;
}

/* Updates `worst` for the loss of each node and of each line. `channels` is scratch space. */
static void try_losses(struct validator *v, struct bottleneck *worst, struct channel *channels)
{
    const struct scenario *scenario = v->replicated;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        compute_channel_loads(scenario, i, channels);
        update_bottleneck(worst, channels, channel_count(scenario), scenario->nodes[i].name);
    }
    for (uint32_t i = 0; i < scenario->line_count; i++) {
        const struct scenario degraded = without_line(v, i);
        compute_channel_loads(&degraded, SIM_NONE, channels);
        update_bottleneck(worst, channels, channel_count(scenario), scenario->lines[i].name);
    }
}

/* Reports the replication headroom of the bottleneck. */
static void report_bottleneck(struct validator *v, const struct bottleneck *worst)
{
    const struct channel *channel = &worst->channel;
    int64_t spare_bps = channel->rate_bps - channel->changes_bps;
    const char *lead = worst->failed_part != NULL
                           ? WORDS(v, "Without %s, replication", worst->failed_part)
                           : "Replication";
    add_headroom(
        v, (struct headroom){
               .kind = HEADROOM_REPLICATION,
               .part = channel->name,
               .value = max_i64(spare_bps, 0),
               .sentence = spare_bps > 0
                               ? WORDS(v, "%s traffic can grow from %s by %s before %s is full",
                                       lead, rate_words(v, channel->changes_bps),
                                       rate_words(v, spare_bps), channel->name)
                               : WORDS(v, "%s traffic exceeds what %s carries by %s", lead,
                                       channel->name, rate_words(v, -spare_bps)),
               .amount = spare_bps > 0 ? rate_words(v, spare_bps)
                                       : WORDS(v, "lacks %s", rate_words(v, -spare_bps)),
               .note = WORDS(v, "beyond %s%s%s", rate_words(v, channel->changes_bps),
                             worst->failed_part != NULL ? ", without " : "",
                             worst->failed_part != NULL ? worst->failed_part : "")});
}

void check_replica_line(struct validator *v)
{
    static const char *const headings[] = {"replicas over", "carries",     "changes",
                                           "data",          "a full copy", NULL};
    const struct scenario *scenario = v->replicated;
    uint32_t count = channel_count(scenario);
    struct channel *channels = arena_alloc(&v->validation->arena, count * sizeof *channels);
    struct bottleneck worst = {0};

    for (uint32_t i = scenario->vm_count; i < scenario_site_vm_count(scenario); i++) {
        const struct scenario_vm *standby = scenario_site_vm(scenario, i);
        struct channel traffic = traffic_of(scenario, standby);
        if (traffic.rate_bps != QUANTITY_ABSENT) {
            check_channel(v, &traffic, standby->name);
            traffic.name = WORDS(v, "the rate limit of %s", standby->name);
            update_bottleneck(&worst, &traffic, 1, NULL);
        }
    }

    compute_channel_loads(scenario, SIM_NONE, channels);
    struct report_table *table = add_listing(v, "replicas", headings);
    for (const struct channel *channel = channels; channel < channels + count; channel++) {
        if (channel->name != NULL) {
            check_channel(v, channel, NULL);
            list_channel(v, table, channel);
        }
    }

    update_bottleneck(&worst, channels, count, NULL);
    try_losses(v, &worst, channels);
    if (worst.channel.name != NULL && v->check->result != CHECK_FAIL) {
        report_bottleneck(v, &worst);
    }
}
