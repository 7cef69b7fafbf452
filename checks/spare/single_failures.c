#include "checks/spare/single_failures.h"

#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/rules/timeline_rules.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <string.h>

static const struct failure_mode {
    enum scenario_part_kind kind;
    const char *noun, *verb;    /* The words for reports. */
    const char *target, *fault; /* The keys of a `fault` that name the part and the fault kind. */
} modes[] = {
    {SCENARIO_NODE, "host", "dies", "machine", "crash"},
    {SCENARIO_NODE, "host", "hangs", "machine", "freeze"},
    {SCENARIO_CONTROLLER, "controller", "dies", "machine", "crash"},
    {SCENARIO_CONTROLLER, "controller", "hangs", "machine", "freeze"},
    {SCENARIO_CLIENT, "witness", "dies", "machine", "crash"},
    {SCENARIO_CLIENT, "witness", "hangs", "machine", "freeze"},
    {SCENARIO_DISK, "drive", "dies", "disk", "dead"},
    {SCENARIO_DISK, "drive", "hangs", "disk", "stuck"},
    {SCENARIO_NETWORK, "switch", "dies", "switch", "crash"},
    {SCENARIO_ONE_SWITCH, "switch", "dies", "switch", "crash"},
    {SCENARIO_LINE, "line", "is cut", "line", "down"},
    {SCENARIO_LINK, "cable", "is cut", "link", "down"},
};
#define MODE_COUNT ARRAY_LENGTH(modes)

/* Returns whether the part gets its own single failures. A network does only if it is a single
 * switch, and a client or its link only if the client is a witness. */
static bool has_single_failures(const struct scenario *scenario, struct scenario_part part)
{
    if (part.kind == SCENARIO_NETWORK) {
        const struct scenario_network *network = &scenario->networks[part.index];
        return network->switches <= 1 &&
               (network->kind == SCENARIO_SWITCH || network->kind == SCENARIO_FIBRE_CHANNEL);
    }
    if (part.kind == SCENARIO_LINK) {
        part = scenario->links[part.index].machine;
    }
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        if (scenario_same_part(scenario->clusters[i].witness, part)) {
            return true;
        }
    }
    return part.kind != SCENARIO_CLIENT;
}

struct single_failure *single_failures(const struct scenario *scenario, struct arena *arena,
                                       uint32_t *count)
{
    size_t capacity = 0;
    for (const struct failure_mode *mode = modes; mode < modes + MODE_COUNT; mode++) {
        capacity += scenario_part_count(scenario, mode->kind);
    }
    struct single_failure *failures = arena_alloc(arena, capacity * sizeof *failures);
    *count = 0;
    for (const struct failure_mode *mode = modes; mode < modes + MODE_COUNT; mode++) {
        for (uint32_t i = 0; i < scenario_part_count(scenario, mode->kind); i++) {
            const struct scenario_part part = {mode->kind, i};
            if (has_single_failures(scenario, part)) {
                failures[(*count)++] = (struct single_failure){
                    part, mode->noun, mode->verb,
                    arena_print(arena, "%s: '%s', %s: true", mode->target,
                                scenario_part_name(scenario, part), mode->fault),
                    strcmp(mode->verb, "hangs") == 0};
            }
        }
    }
    return failures;
}

bool single_failures_are_alike(const struct single_failure *a, const struct single_failure *b)
{
    return strcmp(a->noun, b->noun) == 0 && strcmp(a->verb, b->verb) == 0;
}

/* Returns whether the VM cannot move freely, because it uses a local disk, is outside a cluster,
 * or has restricted owners. */
static bool is_pinned(const struct scenario_vm *vm)
{
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        if (vm->disks[i].on.kind == SCENARIO_DISK) {
            return true;
        }
    }
    return vm->cluster == SIM_NONE || vm->failover.possible.count > 0;
}

static bool has_pinned_vm(const struct scenario *scenario, uint32_t node)
{
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (scenario->vms[i].node == node && is_pinned(&scenario->vms[i])) {
            return true;
        }
    }
    return false;
}

/* Returns whether both parts are interchangeable hosts: in the same cluster and site, equipped
 * alike, and with no VM pinned to them. */
static bool are_equivalent_hosts(const struct scenario *scenario, struct scenario_part a,
                                 struct scenario_part b)
{
    if (a.kind != SCENARIO_NODE || b.kind != SCENARIO_NODE) {
        return false;
    }
    const struct scenario_node *one = &scenario->nodes[a.index], *other = &scenario->nodes[b.index];
    bool share_cluster = one->cluster != SIM_NONE && one->cluster == other->cluster;
    bool share_site = scenario_site_holding(scenario, a) == scenario_site_holding(scenario, b);
    bool are_equipped_alike = one->memory_bytes == other->memory_bytes &&
                              one->nics.count == other->nics.count &&
                              one->disk_count == other->disk_count && one->state == other->state &&
                              one->down_link_count + other->down_link_count == 0;
    return share_cluster && share_site && are_equipped_alike && !has_pinned_vm(scenario, a.index) &&
           !has_pinned_vm(scenario, b.index);
}

/* Returns whether a running VM of the node uses `part`, as a network or as the server of a disk. */
static bool node_uses(const struct scenario *scenario, uint32_t node, struct scenario_part part)
{
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        if (vm->node != node || !vm->running) {
            continue;
        }
        if (part.kind == SCENARIO_NETWORK && nics_include(&vm->nics, part.index)) {
            return true;
        }
        for (uint32_t k = 0; k < vm->disk_count; k++) {
            if (scenario_same_part(scenario_place_of(scenario, &vm->disks[k]).server, part)) {
                return true;
            }
        }
    }
    return false;
}

/* Returns whether the VMs of `node` use every network and storage server that the VMs of `other`
 * use. */
static bool uses_superset(const struct scenario *scenario, uint32_t node, uint32_t other)
{
    static const enum scenario_part_kind kinds[] = {SCENARIO_NETWORK, SCENARIO_SAN,
                                                    SCENARIO_CLUSTER};
    for (size_t i = 0; i < ARRAY_LENGTH(kinds); i++) {
        for (uint32_t k = 0; k < scenario_part_count(scenario, kinds[i]); k++) {
            const struct scenario_part part = {kinds[i], k};
            if (!node_uses(scenario, node, part) && node_uses(scenario, other, part)) {
                return false;
            }
        }
    }
    return true;
}

bool single_failure_covers(const struct scenario *scenario, const struct single_failure *a,
                           const struct single_failure *b)
{
    if (!single_failures_are_alike(a, b)) {
        return false;
    }
    if (a->part.kind == SCENARIO_DISK) {
        const struct scenario_disk *one = scenario->disks[a->part.index],
                                   *other = scenario->disks[b->part.index];
        return one->is_pooled && other->is_pooled && one->model == other->model &&
               one->size_bytes == other->size_bytes &&
               scenario->nodes[one->machine.index].cluster ==
                   scenario->nodes[other->machine.index].cluster;
    }
    if (a->part.kind == SCENARIO_LINK) {
        const struct scenario_link *one = &scenario->links[a->part.index],
                                   *other = &scenario->links[b->part.index];
        return one->network == other->network && one->member == other->member &&
               are_equivalent_hosts(scenario, one->machine, other->machine) &&
               uses_superset(scenario, one->machine.index, other->machine.index);
    }
    return false;
}
