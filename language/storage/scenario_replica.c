/* language/storage/scenario_replica.c - the sites of a replicated VM. */
#include "language/storage/scenario_replica.h"

#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/storage/replica_jobs.h"
#include "language/vms/scenario_vms.h"
#include "sim/assert.h"

const struct scenario_replica_site *scenario_site(const struct scenario_replica *replica,
                                                  uint32_t site)
{
    return site == 2 ? &replica->third : &replica->second;
}

bool scenario_has_job(const struct scenario *scenario, uint32_t site_vm)
{
    const struct scenario_vm *vm = &scenario->vms[scenario_vm_original(scenario, site_vm)];
    const uint32_t cluster = vm->replica.site_count > 0 && vm->node != SIM_NONE
                                 ? scenario->nodes[vm->node].cluster
                                 : SIM_NONE;
    return cluster < scenario->cluster_count &&
           scenario->clusters[cluster].version == SCENARIO_VERSION_PROXMOX;
}

const char *scenario_site_name(const struct scenario *scenario, uint32_t vm, uint32_t site)
{
    const struct scenario_vm *there =
        scenario_site_vm(scenario, scenario->vms[vm].replica.site_vms[site]);
    return there->cluster != SIM_NONE && !scenario_has_job(scenario, vm)
               ? scenario->clusters[there->cluster].name
               : scenario->nodes[there->node].name;
}

uint32_t scenario_site_of(const struct scenario *scenario, uint32_t vm, uint32_t node)
{
    const struct scenario_replica *replica = &scenario_site_vm(scenario, vm)->replica;
    for (uint32_t site = 1; site < replica->site_count && node != SIM_NONE; site++) {
        const struct scenario_vm *there = scenario_site_vm(scenario, replica->site_vms[site]);
        if (there->cluster != SIM_NONE && !scenario_has_job(scenario, vm)
                ? scenario->nodes[node].cluster == there->cluster
                : node == there->node) {
            return site;
        }
    }
    return 0;
}

uint32_t scenario_site_vm_count(const struct scenario *scenario)
{
    return scenario->vm_count + scenario->standby_count;
}

struct scenario_vm *scenario_site_vm(const struct scenario *scenario, uint32_t site_vm)
{
    SIM_ASSERT(site_vm < scenario_site_vm_count(scenario));
    return site_vm < scenario->vm_count ? &scenario->vms[site_vm]
                                        : &scenario->standbys[site_vm - scenario->vm_count];
}

uint32_t scenario_site_vm_of(const struct scenario *scenario, const struct scenario_vm *vm)
{
    return vm->replica.site > 0 ? vm->replica.site_vms[vm->replica.site]
                                : (uint32_t)(vm - scenario->vms);
}

uint32_t scenario_site_vm_on(const struct scenario *scenario, uint32_t vm, uint32_t node)
{
    const struct scenario_replica *replica = &scenario_site_vm(scenario, vm)->replica;
    return replica->site_count > 0 ? replica->site_vms[scenario_site_of(scenario, vm, node)] : vm;
}

const struct scenario_vm *scenario_vm_on(const struct scenario *scenario, uint32_t vm,
                                         uint32_t node)
{
    return scenario_site_vm(scenario, scenario_site_vm_on(scenario, vm, node));
}

uint32_t scenario_vm_original(const struct scenario *scenario, uint32_t site_vm)
{
    return site_vm < scenario->vm_count ? site_vm
                                        : scenario_site_vm(scenario, site_vm)->replica.site_vms[0];
}
