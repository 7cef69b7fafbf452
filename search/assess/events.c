#include "search/assess/events.h"

#include "checks/spare/single_failures.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/part_labels.h"
#include "language/rules/ha_rules.h"
#include "language/scenario_assumptions.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "report/summary/name_list.h"
#include "sim/basics.h"

#include <inttypes.h>
#include <string.h>

#define PATCH_AT_S     60
#define MORNING_MINUTE (10 * 60)
#define NIGHT_MINUTE   (20 * 60)
#define CALM_END       "end={after-last: calm}"

uint32_t events_site_of_node(const struct scenario *scenario, uint32_t node)
{
    return scenario_site_holding(scenario, (struct scenario_part){SCENARIO_NODE, node});
}

const struct scenario_vm *events_remote_replica(const struct scenario *scenario, uint32_t vm)
{
    const struct scenario_vm *own = &scenario->vms[vm];
    for (uint32_t i = 1; i < own->replica.site_count && !scenario_has_job(scenario, vm); i++) {
        const struct scenario_vm *replica = scenario_site_vm(scenario, own->replica.site_vms[i]);
        if (events_site_of_node(scenario, replica->node) !=
            events_site_of_node(scenario, own->node)) {
            return replica;
        }
    }
    return NULL;
}

/* ---- overrides ---- */

static const char *clock_set(const struct assessment *a, int64_t minute)
{
    return SAY(a, "window-start='%02d:%02d'", (int)(minute / 60), (int)(minute % 60));
}

/* Returns an event with the items of a timeline, without backup jobs (E4). */
static struct assess_event event_of(const struct assessment *a, const struct scenario *scenario,
                                    struct family family, const char *title, const char *items)
{
    struct assess_event event = {
        .family = family, .part = family.part, .title = title, .stands_for = 1};
    LIST_ADD(a->arena, event.sets, SAY(a, "timeline=[%s]", items));
    LIST_ADD(a->arena, event.sets, family.kind == EVENT_NOTHING ? "end={at: 1min}" : CALM_END);
    if (family.kind == EVENT_BUSY_PATCH) {
        return event;
    }

    LIST_ADD(a->arena, event.sets,
             clock_set(a, family.kind == EVENT_PATCH ? NIGHT_MINUTE : MORNING_MINUTE));
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        if (scenario->clusters[i].backup_job_count > 0) {
            LIST_ADD(a->arena, event.sets,
                     SAY(a, "clusters.%s.backup-jobs=[]", scenario->clusters[i].name));
        }
    }
    return event;
}

static const char *fault_item(const struct assessment *a, sim_time at, const char *fault)
{
    return SAY(a, "{at: %" PRId64 "s, fault: {%s}}", at / SIM_S, fault);
}

static struct assess_event fault_event(const struct assessment *a, const struct scenario *scenario,
                                       struct family family, const char *title, sim_time at,
                                       const char *fault)
{
    struct assess_event event = event_of(a, scenario, family, title, fault_item(a, at, fault));
    event.at = at;
    return event;
}

/* ---- the patch night ---- */

/* Returns whether a cluster of Proxmox VE loses its quorum in each reboot, and has no HA resource whose
 * watchdog would then reset the other node. Its administrator does not wait for a spare vote. */
static bool is_patched_without_quorum(const struct scenario *scenario, uint32_t index)
{
    const struct scenario_cluster *cluster = &scenario->clusters[index];
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (scenario->vms[i].cluster == index && scenario->vms[i].running) {
            return false;
        }
    }
    return cluster->version == SCENARIO_VERSION_PROXMOX &&
           cluster->witness.kind == SCENARIO_NO_PART &&
           cluster->nodes.count - cluster->no_vote.count <= 2;
}

/* `more` has further keys of the patch, each behind a comma. */
static const char *patch_item(const struct assessment *a, const struct scenario *scenario,
                              uint32_t index, const char *more)
{
    const struct scenario_cluster *cluster = &scenario->clusters[index];
    /* Cluster-Aware Updating stops no role. An administrator of Proxmox VE does. */
    return SAY(a, "{at: %ds, patch: {cluster: '%s'%s%s%s}}", PATCH_AT_S, cluster->name,
               cluster->version == SCENARIO_VERSION_PROXMOX ? ", unmovable: shut-down" : "",
               is_patched_without_quorum(scenario, index) ? ", keep-quorum: false" : "", more);
}

static void add_patches(const struct assessment *a, struct variant *variant)
{
    const struct scenario *scenario = variant->scenario;
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        const struct family family = {EVENT_PATCH, {SCENARIO_CLUSTER, i}};
        if (scenario->clusters[i].nodes.count > 1) {
            LIST_ADD(a->arena, variant->events,
                     event_of(a, scenario, family,
                              SAY(a, "%s is patched", part_shown(scenario, family.part)),
                              patch_item(a, scenario, i, "")));
        }
    }
}

/* ---- single failures ---- */

/* Returns the family of a failure, or one of the kind EVENT_NOTHING if the failure is not run. An
 * array's disks stand for whole RAID groups, and the loss of the array covers them. A host's disk that
 * an import has guessed is none of the user's parts. */
static struct family family_of(const struct scenario *scenario, struct scenario_part part)
{
    switch (part.kind) {
    case SCENARIO_NODE:
        return (struct family){EVENT_HOST, part};
    case SCENARIO_CLIENT:
        return (struct family){EVENT_WITNESS, part};
    case SCENARIO_LINE:
        return (struct family){EVENT_LINE, part};
    case SCENARIO_NETWORK:
        return (struct family){EVENT_SWITCH, part};
    case SCENARIO_ONE_SWITCH:
        return (struct family){EVENT_SWITCH,
                               {SCENARIO_NETWORK, scenario->switches[part.index].network}};
    case SCENARIO_LINK:
        return (struct family){scenario->links[part.index].machine.kind == SCENARIO_CLIENT
                                   ? EVENT_NOTHING
                                   : EVENT_CABLE,
                               {SCENARIO_NETWORK, scenario->links[part.index].network}};
    case SCENARIO_CONTROLLER:
        return (struct family){EVENT_CONTROLLER,
                               {SCENARIO_SAN, scenario->controllers[part.index].san}};
    default:
        break;
    }

    const struct scenario_disk *disk = scenario->disks[part.index];
    if (disk->is_pooled) {
        return (struct family){EVENT_DRIVE,
                               {SCENARIO_CLUSTER, scenario->nodes[disk->machine.index].cluster}};
    }
    const bool is_known = disk->machine.kind == SCENARIO_NODE &&
                          !assumptions_name(scenario, AFFECTS_STORAGE, disk->machine);
    return (struct family){is_known ? EVENT_DRIVE : EVENT_NOTHING, disk->machine};
}

/* Returns whether the VM comes back from a replica if the host or site is lost, and only by an order if
 * `by_hand` is set. */
static bool is_rescued(const struct scenario *scenario, uint32_t index, struct scenario_part lost,
                       bool by_hand)
{
    const struct scenario_vm *vm = &scenario->vms[index];
    if (!vm->running || vm->replica.site_count == 0) {
        return false;
    }
    if (lost.kind == SCENARIO_SITE) {
        return events_site_of_node(scenario, vm->node) == lost.index &&
               events_remote_replica(scenario, index) != NULL;
    }
    const bool is_on_host = lost.kind == SCENARIO_NODE && vm->node == lost.index;
    return is_on_host &&
           (scenario_has_job(scenario, index) ? !by_hand
                                              : scenario->nodes[vm->node].cluster == SIM_NONE);
}

/* Returns the event of a lasting fault, with the recovery from replicas that it calls for (E3). */
static struct assess_event loss_event(const struct assessment *a, const struct variant *variant,
                                      struct family family, const char *title, const char *fault)
{
    const struct scenario *scenario = variant->scenario;
    sim_time at = FIRST_FAULT_NS;
    bool needs_order = false;
    for (uint32_t i = 0; i < scenario->vm_count && family.kind != EVENT_DRIVE; i++) {
        if (is_rescued(scenario, i, family.part, false)) {
            at = max_i64(at, scenario->vms[i].replica.second.every_ns - SIM_S);
            needs_order |= is_rescued(scenario, i, family.part, true);
        }
    }

    const char *items = fault_item(a, at, fault);
    if (needs_order) {
        items = SAY(a, "%s, {at: %" PRId64 "s, recover: {how: unplanned}}", items,
                    (at + variant->terms.decision_ns) / SIM_S);
    }
    struct assess_event event = event_of(a, scenario, family, title, items);
    event.at = at;
    return event;
}

static uint32_t running_vms_on(const struct scenario *scenario, uint32_t node)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        count += scenario->vms[i].running && scenario->vms[i].node == node;
    }
    return count;
}

/* Returns the event that has been listed for a failure that covers this one, or NULL. Where a team's
 * NICs lead to different switches, a switch covers its cables. */
static struct assess_event *covering_event(struct variant *variant,
                                           const struct single_failure *failure)
{
    const struct scenario_link *link =
        failure->part.kind == SCENARIO_LINK ? &variant->scenario->links[failure->part.index] : NULL;
    const struct scenario_part its_switch = {SCENARIO_ONE_SWITCH,
                                             link != NULL ? link->at_switch : SIM_NONE};
    for (uint32_t i = 0; i < variant->events.count; i++) {
        struct assess_event *event = &variant->events.items[i];
        struct single_failure listed = *failure;
        listed.part = event->part;
        if (scenario_same_part(event->part, its_switch) ||
            (event->part.kind == failure->part.kind &&
             single_failure_covers(variant->scenario, &listed, failure))) {
            return event;
        }
    }
    return NULL;
}

/* Returns whether the base runs the event with this title. A variant runs it too, so that the two can be
 * compared VM by VM. */
static bool is_run_by_base(const struct assessment *a, const struct variant *variant,
                           const char *title)
{
    if (a->base != NULL && a->base != variant) {
        EACH_EVENT(event, a->base) {
            if (strcmp(event->title, title) == 0) {
                return true;
            }
        }
    }
    return false;
}

static void add_single_failures(const struct assessment *a, struct variant *variant)
{
    const struct scenario *scenario = variant->scenario;
    uint32_t count = 0;
    const struct single_failure *failures = single_failures(scenario, a->arena, &count);
    for (const struct single_failure *each = failures; each < failures + count; each++) {
        const struct family family = family_of(scenario, each->part);
        if (each->hangs || family.kind == EVENT_NOTHING) {
            continue;
        }
        const char *name = part_shown(scenario, each->part);
        const char *title = family.kind == EVENT_HOST
                                ? SAY(a, "%s %s", name, each->verb)
                                : SAY(a, "the %s %s %s", each->noun, name, each->verb);
        struct assess_event *covering = covering_event(variant, each);
        if (covering != NULL && !is_run_by_base(a, variant, title)) {
            covering->stands_for += covering->family.kind == family.kind;
            continue;
        }

        struct assess_event event = loss_event(a, variant, family, title, each->fault);
        event.part = each->part;
        LIST_ADD(a->arena, variant->events, event);
    }
}

/* Adds a short outage of all networks of each cluster's busiest host. It shows what too little patience
 * costs. */
static void add_cut_offs(const struct assessment *a, struct variant *variant)
{
    const struct scenario *scenario = variant->scenario;
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        const struct scenario_parts nodes = scenario->clusters[i].nodes;
        struct scenario_part busiest = nodes.items[0];
        for (uint32_t k = 1; k < nodes.count; k++) {
            if (running_vms_on(scenario, nodes.items[k].index) >
                running_vms_on(scenario, busiest.index)) {
                busiest = nodes.items[k];
            }
        }

        const char *links = "";
        for (uint32_t k = 0; k < scenario->link_count; k++) {
            if (scenario_same_part(scenario->links[k].machine, busiest)) {
                links =
                    SAY(a, "%s%s'%s'", links, *links != '\0' ? ", " : "", scenario->links[k].name);
            }
        }
        if (nodes.count > 1 && *links != '\0') {
            LIST_ADD(a->arena, variant->events,
                     fault_event(
                         a, scenario, (struct family){EVENT_CUT_OFF, {SCENARIO_CLUSTER, i}},
                         SAY(a, "%s is cut off for %d s", part_shown(scenario, busiest), CUT_OFF_S),
                         FIRST_FAULT_NS,
                         SAY(a, "link: [%s], down: true, for: %ds", links, CUT_OFF_S)));
        }
    }
}

/* ---- arrays and sites ---- */

static void add_arrays(const struct assessment *a, struct variant *variant)
{
    const struct scenario *scenario = variant->scenario;
    for (uint32_t i = 0; i < scenario->san_count; i++) {
        const struct family family = {EVENT_ARRAY, {SCENARIO_SAN, i}};
        LIST_ADD(a->arena, variant->events,
                 fault_event(a, scenario, family,
                             SAY(a, "%s dies", part_shown(scenario, family.part)), FIRST_FAULT_NS,
                             SAY(a, "machine: '%s', crash: true", scenario->sans[i].name)));
    }
}

static void add_site(const struct assessment *a, struct variant *variant, uint32_t site)
{
    const struct scenario *scenario = variant->scenario;
    const struct family family = {EVENT_SITE, {SCENARIO_SITE, site}};
    LIST_ADD(a->arena, variant->events,
             loss_event(a, variant, family, SAY(a, "%s is lost", part_shown(scenario, family.part)),
                        SAY(a, "site: '%s', crash: true", scenario->sites[site].name)));
}

void events_list(const struct assessment *a, struct variant *variant)
{
    const struct scenario *scenario = variant->scenario;
    LIST_ADD(a->arena, variant->events,
             event_of(a, scenario, (struct family){.kind = EVENT_NOTHING}, "nothing fails", ""));
    add_patches(a, variant);
    add_single_failures(a, variant);
    add_cut_offs(a, variant);
    add_arrays(a, variant);
    for (uint32_t i = 0; i < scenario->site_count && scenario->site_count > 1; i++) {
        add_site(a, variant, i);
    }
    for (uint32_t i = 0; i < a->pairs.count; i++) {
        LIST_ADD(a->arena, variant->events, a->pairs.items[i]);
    }
}

/* ---- pairs ---- */

struct assess_event event_half_of_hosts(const struct assessment *a, uint32_t cluster,
                                        uint32_t first)
{
    const struct scenario *scenario = a->base->scenario;
    const struct scenario_parts nodes = scenario->clusters[cluster].nodes;
    const uint32_t half = nodes.count / 2;
    const char *machines = "";
    const char *names = "";
    for (uint32_t i = 0; i < half; i++) {
        const struct scenario_part node = nodes.items[first + i];
        machines =
            SAY(a, "%s%s'%s'", machines, i > 0 ? ", " : "", scenario_part_name(scenario, node));
        names = SAY(a, "%s%s%s", names, name_list_separator(i, half), part_shown(scenario, node));
    }
    /* Each half is a family, because a remedy can save only the VMs of the other half. */
    struct assess_event event = fault_event(
        a, scenario, (struct family){EVENT_HALF_OF_HOSTS, nodes.items[first]},
        half > 3 ? SAY(a, "%u hosts die together", half) : SAY(a, "%s die together", names),
        FIRST_FAULT_NS, SAY(a, "machine: [%s], crash: true", machines));
    event.part = (struct scenario_part){SCENARIO_CLUSTER, cluster};
    return event;
}

struct assess_event event_narrow_drain(const struct assessment *a, uint32_t drained, uint32_t out)
{
    const struct scenario *scenario = a->base->scenario;
    const struct scenario_node *nodes = scenario->nodes;
    return event_of(a, scenario, (struct family){EVENT_NARROW_DRAIN, {SCENARIO_NODE, drained}},
                    SAY(a, "%s is drained while %s is paused", nodes[drained].label.shown,
                        nodes[out].label.shown),
                    SAY(a, "{at: 10s, pause-node: '%s'}, {at: 30s, drain: '%s'}", nodes[out].name,
                        nodes[drained].name));
}

struct assess_event event_busy_patch(const struct assessment *a, uint32_t first_node,
                                     int64_t minute)
{
    const struct scenario *scenario = a->base->scenario;
    const uint32_t cluster = scenario->nodes[first_node].cluster;
    const char *nodes = SAY(a, "'%s'", scenario->nodes[first_node].name);
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        if (i != first_node && scenario->nodes[i].cluster == cluster) {
            nodes = SAY(a, "%s, '%s'", nodes, scenario->nodes[i].name);
        }
    }

    struct assess_event event = event_of(
        a, scenario, (struct family){EVENT_BUSY_PATCH, {SCENARIO_CLUSTER, cluster}},
        SAY(a, "patch night meets the backup of %02d:%02d", (int)(minute / 60), (int)(minute % 60)),
        patch_item(a, scenario, cluster, SAY(a, ", nodes: [%s]", nodes)));
    LIST_ADD(a->arena, event.sets, clock_set(a, minute));
    return event;
}
