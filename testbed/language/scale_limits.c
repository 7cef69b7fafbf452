/* testbed/language/scale_limits.c - what cannot be scaled, and what a scaled run gets wrong. */
#include "testbed/language/scale.h"

#include "san/disk/disk.h"
#include "testbed/language/scenario_clusters.h"
#include "testbed/language/scenario_networks.h"
#include "testbed/language/scenario_places.h"
#include "testbed/language/scenario_storage.h"
#include "testbed/language/scenario_vms.h"
#include "testbed/language/user_services.h"
#include "words/report_text.h"

/* The hypervisor hands out memory in regions of this size. */
#define VM_BYTES_MIN (INT64_C(2) << 20)
#define SENDERS_MAX  5u

/* ---- refusals --------------------------------------------------------------------------------- */

static const char *refusal_of_vm(const struct scenario *scenario, const struct scenario_vm *vm)
{
    const int64_t scale = scale_of(scenario);
    const struct scenario_guest *guest = &vm->guest;
    if (guest->machine == SCENARIO_PC) {
        return "is a PC guest, whose software needs all its memory";
    }
    if (guest->trace.source != NULL) {
        return "replays a trace, which names single pages";
    }
    if (guest->like != SCENARIO_LIKE_NONE && guest->scale % scale != 0) {
        return "replays a trace (`like`), and its number of copies cannot be divided by that";
    }
    if (vm->from.source != NULL) {
        return "comes from a folder, whose files have their sizes";
    }
    if (vm->startup_bytes / scale < VM_BYTES_MIN) {
        return "would have less than 2 MiB of memory";
    }
    for (uint32_t i = 0; i < guest->io_count; i++) {
        const struct scenario_io *io = &guest->io[i];
        if (io->requests_per_hour == QUANTITY_ABSENT &&
            scale_request_weight(scenario, vm, i, scale) > 1) {
            return "has `io` without a `rate`, and its requests are too small to be divided";
        }
    }
    return NULL;
}

bool scale_is_refused(const struct scenario *scenario, struct report_text *why)
{
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const char *refusal = refusal_of_vm(scenario, &scenario->vms[i]);
        if (refusal != NULL) {
            report_add(why, "the VM '%s' %s", scenario->vms[i].name, refusal);
            return true;
        }
    }
    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        if (scenario->volumes[i]->image != NULL) {
            report_add(why, "the volume '%s' comes from an image, which has its size",
                       scenario->volumes[i]->name);
            return true;
        }
    }
    if (scenario->software_count > 0) {
        report_add(why, "the software '%s' would send as much as at full size",
                   scenario->software[0].service);
    }
    return scenario->software_count > 0;
}

/* ---- doubts ----------------------------------------------------------------------------------- */

/* So many requests of metadata may come at once, as for the first write to a VHDX. The scale does
 * not make them fewer. */
#define BURST_REQUESTS 64
/* A write to a mirror crosses a link for each copy, and waits for other writes that do. */
#define MIRROR_CROSSINGS 16

#define ADVISED_BPS   INT64_C(10000000)
#define ADVISED_BYTES (INT64_C(8) << 20)

/* So many wait long for each other, or are more than the short queue of a port has room for. */
static bool has_many_senders(const struct scenario *scenario)
{
    return scenario->node_count > SENDERS_MAX + 1;
}

static bool has_disk_loads(const struct scenario *scenario)
{
    bool found = false;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        found |= scenario->vms[i].guest.io_count + scenario->vms[i].guest.ledger_count > 0;
    }
    return found;
}

static bool has_disks(const struct scenario *scenario)
{
    return scenario->disk_count > 0;
}

static bool has_growing_disks(const struct scenario *scenario)
{
    bool found = false;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        for (uint32_t j = 0; j < scenario->vms[i].disk_count; j++) {
            found |= scenario_as_grows(scenario->vms[i].disks[j].as);
        }
    }
    return found;
}

static bool has_spinning_disks(const struct scenario *scenario)
{
    bool found = false;
    for (uint32_t i = 0; i < scenario->disk_count; i++) {
        found |= disk_models[scenario->disks[i]->model].rpm > 0;
    }
    return found;
}

static bool has_zipf_writers(const struct scenario *scenario)
{
    bool found = false;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_guest *guest = &scenario->vms[i].guest;
        for (uint32_t j = 0; j < guest->writer_count; j++) {
            found |= guest->writers[j].order == SCENARIO_ZIPF;
        }
    }
    return found;
}

static bool has_faults_of_frames(const struct scenario *scenario)
{
    static const enum fault_kind kinds[] = {FAULT_LOSS, FAULT_BURSTS, FAULT_CORRUPT, FAULT_REORDER,
                                            FAULT_JITTER};
    bool found = false;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        for (size_t j = 0; j < sizeof kinds / sizeof *kinds && item->kind == SCENARIO_FAULT; j++) {
            found |= item->action.fault.value[kinds[j]] != QUANTITY_ABSENT;
        }
    }
    return found;
}

/* The disk with the fewest `iops`, or NULL. */
static const struct scenario_disk *slowest_disk(const struct scenario *scenario)
{
    const struct scenario_disk *slowest = NULL;
    for (uint32_t i = 0; i < scenario->disk_count; i++) {
        const struct scenario_disk *disk = scenario->disks[i];
        if (disk->iops > 0 && (slowest == NULL || disk->iops < slowest->iops)) {
            slowest = disk;
        }
    }
    return slowest;
}

static int64_t burst_seconds(const struct scenario *scenario)
{
    const struct scenario_disk *disk = slowest_disk(scenario);
    return disk != NULL ? BURST_REQUESTS * scale_of(scenario) / disk->iops : 0;
}

/* Of the largest request to a mirror, on the fastest network. */
static int64_t mirror_seconds(const struct scenario *scenario)
{
    int64_t bytes = 0, bps = 1;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        for (uint32_t j = 0; j < vm->guest.io_count; j++) {
            const struct scenario_io *io = &vm->guest.io[j];
            if (io->disk <= vm->disk_count &&
                scenario_place_is_mirror(scenario_place_of(scenario, &vm->disks[io->disk - 1]))) {
                int64_t own =
                    io->size_bytes * scale_request_weight(scenario, vm, j, scale_of(scenario));
                bytes = own > bytes ? own : bytes;
            }
        }
    }
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        bps = scenario->networks[i].rate_bps > bps ? scenario->networks[i].rate_bps : bps;
    }
    return MIRROR_CROSSINGS * bytes * 8 / bps;
}

sim_time scale_least_stall(const struct scenario *scenario)
{
    int64_t burst = burst_seconds(scenario), mirror = mirror_seconds(scenario);
    int64_t seconds = burst > mirror ? burst : mirror;
    return (scale_of(scenario) > 1 && seconds > 1 ? seconds : 1) * SIM_S;
}

/* Names the first network, VM and pool that are left smaller than is advised. */
static void add_too_small(struct report_text *text, int64_t scale, const struct scenario *scenario)
{
    char figure[REPORT_FIGURE_BYTES];
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        const struct scenario_network *network = &scenario->networks[i];
        if (network->rate_bps / scale < ADVISED_BPS) {
            report_add(text, " The scale leaves %s only %s; 10 Mbit/s are advised.", network->name,
                       report_rate((uint64_t)(network->rate_bps / scale), figure));
            break;
        }
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        if (vm->memory_bytes / scale < ADVISED_BYTES) {
            report_add(text, " The scale leaves %s only %s; 8 MiB are advised.", vm->name,
                       report_size((uint64_t)(vm->memory_bytes / scale), figure));
            break;
        }
    }
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        const struct scenario_pool *pool = &scenario->clusters[i].pool;
        if (pool->layout != NULL && pool->slab_bytes / scale < pool->region_bytes) {
            report_add(text, " Above the scale %lld, the repairs of %s are too short.",
                       (long long)(pool->slab_bytes / pool->region_bytes),
                       scenario->clusters[i].name);
            break;
        }
    }
    if (scale_least_stall(scenario) > SIM_S) {
        report_add(text, " The scale slows %s so much that stalls under %s are only in the table.",
                   burst_seconds(scenario) > mirror_seconds(scenario) ? slowest_disk(scenario)->name
                                                                      : "the mirrors",
                   report_time(scale_least_stall(scenario), figure));
    }
}

void scale_add_notice(struct report_text *text, int64_t scale, const struct scenario *scenario)
{
    static const struct {
        bool (*applies)(const struct scenario *scenario);
        const char *figures;
    } doubts[] = {
        {has_many_senders, "downtimes and time-outs while many migrations share a host"},
        {has_disk_loads, "disk latencies, short stalls and limits of requests a second"},
        {has_disks, "copies of disks that take only seconds"},
        {has_growing_disks, "the space that dynamic disks take"},
        {scenario_has_mirrors, "short repairs of mirrors"},
        {has_spinning_disks, "the time that disks spend seeking"},
        {has_zipf_writers, "the dirty pages of `zipf` writers"},
        {has_faults_of_frames, "throughput while frames are lost or reordered"},
    };
    report_add(text,
               "Memory, data and rates were divided by %lld, and the figures multiplied back. Do "
               "not trust: differences under 10 ms in downtimes and latencies",
               (long long)scale);
    for (size_t i = 0; i < sizeof doubts / sizeof *doubts; i++) {
        if (scenario == NULL || doubts[i].applies(scenario)) {
            report_add(text, "; %s", doubts[i].figures);
        }
    }
    report_add(text, "; counts of frames; the bytes of heartbeats, pings and metadata.");
    if (scenario != NULL) {
        add_too_small(text, scale, scenario);
    }
}

void scale_print_notice(FILE *out, int64_t scale, const struct scenario *scenario)
{
    static const char label[] = "scaled  ";
    if (scale > 1) {
        struct report_text text = {0};
        scale_add_notice(&text, scale, scenario);
        fputs(label, out);
        report_wrap(out, sizeof label - 1, sizeof label - 1, text.bytes);
    }
}
