#include "testbed/language/scale_doubts.h"

#include "testbed/language/action.h"
#include "testbed/language/scale.h"
#include "testbed/language/scenario_layout.h"
#include "testbed/language/scenario_networks.h"
#include "testbed/language/scenario_places.h"
#include "testbed/language/scenario_shares.h"
#include "testbed/language/scenario_sites.h"
#include "testbed/language/scenario_vms.h"

/* ---- dead paths ---- */

static bool leads_to(const struct scenario *scenario, uint32_t network,
                     const struct scenario_san *san)
{
    return network != SIM_NONE &&
           scenario_nic_towards(scenario, &san->portals, network) != SIM_NONE;
}

static bool any_leads_to(const struct scenario *scenario, const struct scenario_parts *links,
                         const struct scenario_san *san)
{
    bool leads = false;
    for (uint32_t i = 0; i < links->count; i++) {
        const struct scenario_part link = links->items[i];
        leads |= leads_to(scenario,
                          link.kind == SCENARIO_LINK ? scenario->links[link.index].network
                                                     : scenario->lines[link.index].between.items[0],
                          san);
    }
    return leads;
}

static bool is_of_storage(struct scenario_part machine)
{
    return machine.kind == SCENARIO_SAN || machine.kind == SCENARIO_CONTROLLER;
}

static bool may_cut_a_path(const struct scenario *scenario, const struct scenario_fault *fault,
                           const struct scenario_san *san)
{
    switch (fault->target) {
    case SCENARIO_FAULT_LINK:
        return any_leads_to(scenario, &fault->links, san);
    case SCENARIO_FAULT_SWITCH:
        return leads_to(scenario, fault->network, san);
    case SCENARIO_FAULT_PAIR:
        return leads_to(scenario, fault->over, san);
    case SCENARIO_FAULT_CONNECTION:
        return is_of_storage(fault->connection.to);
    default:
        return false;
    }
}

static bool may_lose_a_path(const struct scenario *scenario, const struct scenario_san *san)
{
    bool may = false;
    for (uint32_t i = 0; i < scenario->item_count && san->portals.count > 1; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        may |= item->kind == SCENARIO_FAULT && may_cut_a_path(scenario, &item->action.fault, san);
    }
    return may;
}

/* ---- NFS ---- */

/* NULL unless the disk lies on one. */
static const struct scenario_file_share *nfs_share_of(const struct scenario *scenario,
                                                      const struct scenario_vm_disk *disk)
{
    for (uint32_t i = 0; i < scenario->share_count; i++) {
        if (scenario->shares[i]->protocol == SCENARIO_NFS &&
            scenario_same_part(disk->on,
                               scenario_file_system_at(scenario, scenario->volume_count + i))) {
            return scenario->shares[i];
        }
    }
    return NULL;
}

static bool uses_nfs(const struct scenario *scenario, const struct scenario_vm *vm)
{
    const struct scenario_vm_disk *disk = NULL;
    bool uses = nfs_share_of(scenario, &vm->folder) != NULL;
    for (uint32_t at = 0; (disk = scenario_next_location(vm, &at, NULL)) != NULL;) {
        uses |= nfs_share_of(scenario, disk) != NULL;
    }
    return uses;
}

bool scale_doubts_order(const struct scenario *scenario, const struct scenario_item *item)
{
    const uint32_t clears = ACTION_CHANGES_SNAPSHOTS | ACTION_REVERTS_DISKS | ACTION_COPIES_VM;
    const uint32_t vm = scale_item_vm(scenario, item);
    return vm != SIM_NONE && (action_of(item)->traits & clears) != 0 &&
           uses_nfs(scenario, &scenario->vms[vm]);
}

/* A host that opens a growing file clears its spare room (cluster/storage/growing_file.h). */
static bool may_clear(const struct scenario *scenario, uint32_t vm, bool grows)
{
    bool may = false;
    for (uint32_t i = 0; i < scenario->item_count && !may; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        const uint32_t own = scale_item_vm(scenario, item);
        may = !item->of_checkup && (own == vm || own == SIM_NONE) &&
              (grows || scale_doubts_order(scenario, item));
    }
    return may;
}

/* ---- the whole ---- */

struct scale_doubts scale_doubts_of_vm(const struct scenario *scenario, uint32_t vm)
{
    const struct scenario_vm *own = &scenario->vms[vm];
    const struct scenario_vm_disk *disk = NULL;
    struct scale_doubts doubts = {0};
    if (own->guest.io_count + own->guest.ledger_count == 0) {
        return doubts;
    }
    for (uint32_t at = 0; (disk = scenario_next_location(own, &at, NULL)) != NULL;) {
        const uint32_t array = scenario_place_array(scenario_place_of(scenario, disk));
        const struct scenario_file_share *share = nfs_share_of(scenario, disk);
        if (share != NULL && may_clear(scenario, vm, scenario_as_grows(disk->as))) {
            doubts.causes |= DOUBT_NFS;
            doubts.stall_ns = SIM_NEVER;
            doubts.may_fail |= share->mount == SCENARIO_MOUNT_SOFT;
        }
        if (array != SIM_NONE && may_lose_a_path(scenario, &scenario->sans[array])) {
            const sim_time ns = scenario_is_file_server(scenario, array)
                                    ? SIM_NEVER
                                    : scenario_path_wait(&scenario->sans[array]);
            doubts.causes |= DOUBT_PATH;
            doubts.stall_ns = ns > doubts.stall_ns ? ns : doubts.stall_ns;
            doubts.may_fail |= ns != SIM_NEVER && ns >= scenario->nodes[own->node].disk_timeout_ns;
        }
    }
    return doubts;
}

uint32_t scale_doubts(const struct scenario *scenario)
{
    uint32_t causes = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        causes |= scale_doubts_of_vm(scenario, i).causes;
    }
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        causes |= !item->of_checkup && scale_doubts_order(scenario, item) ? DOUBT_NFS : 0U;
    }
    return causes;
}
