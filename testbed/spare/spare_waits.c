/* testbed/spare/spare_waits.c - adds up the timeouts between a guest and its storage. */
#include "testbed/spare/spare_waits.h"

#include "testbed/language/scenario_clusters.h"
#include "testbed/language/scenario_machines.h"
#include "testbed/language/scenario_places.h"
#include "testbed/language/scenario_shares.h"
#include "testbed/language/scenario_storage.h"
#include "testbed/spare/spare.h"

/* A node gives up a command that gets no answer, and a pool a drive, after so long. */
#define COMMAND_NS (30 * SIM_S)
/* For a new login, a takeover, and the requests that have queued up. */
#define TAKEOVER_NS (10 * SIM_S)

struct spare_waits spare_waits_of(const struct scenario *scenario, const struct scenario_vm *vm)
{
    struct spare_waits waits = {TAKEOVER_NS, SIM_NEVER};
    if (vm->cluster != SIM_NONE) {
        const struct scenario_cluster *cluster = &scenario->clusters[vm->cluster];
        waits.detection += spare_removal_time(cluster) - cluster->isolation_ns;
    }
    return waits;
}

static sim_time with_pause(sim_time wait, sim_time pause_limit)
{
    return pause_limit != QUANTITY_ABSENT ? wait + pause_limit : SIM_NEVER;
}

/* Volumes and SMB shares pause a VM instead of failing its requests. */
static sim_time longest_wait(const struct scenario *scenario, const struct scenario_vm *vm,
                             uint32_t node, struct scenario_part place)
{
    if (place.kind == SCENARIO_VOLUME) {
        const struct scenario_volume *volume = scenario->volumes[place.index];
        return with_pause(volume->pause_after_ns, volume->pause_limit_ns);
    }
    if (place.kind != SCENARIO_SHARE) {
        return scenario->nodes[node].disk_timeout_ns;
    }
    const struct scenario_file_share *share = scenario->shares[place.index];
    if (share->protocol != SCENARIO_SMB) {
        return share->mount == SCENARIO_MOUNT_SOFT ? share->timeout_ns : SIM_NEVER;
    }
    sim_time limit =
        vm->cluster != SIM_NONE ? scenario->clusters[vm->cluster].share_pause_limit_ns : 0;
    return share->is_continuous ? with_pause(share->timeout_ns, limit) : 0;
}

void spare_waits_add(struct spare_waits *waits, const struct scenario *scenario,
                     const struct scenario_vm *vm, uint32_t node,
                     const struct scenario_vm_disk *disk)
{
    const struct scenario_place place = scenario_place_of(scenario, disk);
    sim_time wait = place.is_remote ? COMMAND_NS : 0;
    if (disk->on.kind != SCENARIO_SHARE && scenario_place_array(place) != SIM_NONE) {
        wait = (2 * scenario_path_wait(&scenario->sans[place.server.index])) + place.mount_ns;
    }
    if (scenario_place_array(place) != SIM_NONE &&
        scenario->sans[place.server.index].takeover_ns > 0) {
        wait += scenario->sans[place.server.index].takeover_ns;
    }
    wait += spare_waits_of(scenario, vm).detection;
    sim_time longest = place.is_remote ? longest_wait(scenario, vm, node, disk->on) : SIM_NEVER;
    waits->detection = wait > waits->detection ? wait : waits->detection;
    waits->shortest = longest < waits->shortest ? longest : waits->shortest;
}
