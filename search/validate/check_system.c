/* search/validate/check_system.c - the cluster while nothing fails: clocks, membership, shared
 * volumes, and where VMs can run. */
#include "checks/judge/storage/judge_volumes.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "nic/link/team.h"
#include "search/validate/trial.h"
#include "sim/basics.h"

#include "checks/judge/cluster/judge_cluster.h"
#include "cluster/groups/placement.h"
#include "language/hosts/scenario_networks.h"
#include "language/property_table.h"
#include "language/rules/start_rules.h"
#include "language/rules/storage_rules.h"
#include "language/scenario_assumptions.h"
#include "language/vms/scenario_vms.h"
#include "testbed/world/bindings.h"

#include <stdlib.h>
#include <string.h>

#define DRIFT_MEASUREMENT_S 100
#define OFFSET_MAX_NS       SIM_S /* A clock that is further from the median causes a warning. */
#define PPB_PER_PPM         1000
/* The time that the volumes get to come online after the cluster has formed. */
#define MOUNT_NS (60 * SIM_S)

/* ---- clocks ---- */

struct clock_reading {
    struct sim *sim;
    /* How far each clock is ahead of true time, plus an arbitrary offset. */
    sim_time wall_error_ns, uptime_error_ns;
};

static enum rt_error read_clock(struct rt *rt, void *context)
{
    struct clock_reading *reading = context;
    reading->wall_error_ns = rt_wall_clock(rt) - sim_now(reading->sim);
    reading->uptime_error_ns = rt_uptime(rt) - sim_now(reading->sim);
    return RT_OK;
}

/* Reads the clocks of all members into `readings`. Returns the set of members that answered. */
static member_set read_clocks(struct trial *trial, struct clock_reading *readings)
{
    member_set answered = 0;
    for (uint32_t i = 0; i < trial->v->nodes.count; i++) {
        readings[i].sim = trial->world->sim;
        if (trial_call(trial, i, read_clock, &readings[i]) == RT_OK) {
            answered |= member_set_of(i);
        }
    }
    return answered;
}

static sim_time median_wall_error(const struct clock_reading *readings, member_set members)
{
    sim_time median = INT64_MAX;
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        uint32_t not_later = 0;
        for (uint32_t j = 0; j < MEMBERS_MAX; j++) {
            if (member_set_has(members, j) &&
                readings[j].wall_error_ns <= readings[i].wall_error_ns) {
                not_later++;
            }
        }
        if (2 * not_later >= member_set_size(members) && readings[i].wall_error_ns < median) {
            median = readings[i].wall_error_ns;
        }
    }
    return median;
}

void check_clocks(struct validator *v)
{
    struct clock_reading first[MEMBERS_MAX] = {0}, second[MEMBERS_MAX] = {0};
    long long allowed_ppm = v->written->clusters[v->cluster].clock_error_ppb / PPB_PER_PPM;
    struct trial trial;
    if (!trial_start(&trial, v, (struct trial_plan){.last_step = STEP_STORAGE})) {
        return;
    }

    sim_time began = trial.now;
    member_set members = read_clocks(&trial, first);
    trial_wait(&trial, began + DRIFT_MEASUREMENT_S * SIM_S - trial.now);
    members &= read_clocks(&trial, second);

    for (uint32_t i = 0; i < v->nodes.count; i++) {
        if (!member_set_has(members, i)) {
            continue;
        }
        sim_time drift_ns = second[i].uptime_error_ns - first[i].uptime_error_ns;
        sim_time offset = first[i].wall_error_ns - median_wall_error(first, members);
        long long ppm = (llabs(drift_ns) / DRIFT_MEASUREMENT_S + PPB_PER_PPM / 2) / PPB_PER_PPM;

        if (ppm > allowed_ppm) {
            add_finding(
                v, CHECK_FAIL, member_name(v, i),
                WORDS(v,
                      "had a clock that runs %lld ppm %s; beyond %lld ppm a lease can "
                      "outlast a failover",
                      ppm, drift_ns > 0 ? "fast" : "slow", allowed_ppm),
                ADVICE(
                    v,
                    WORDS(v, "Repair the clock, or give the cluster `clock-error: %lldppm`.", ppm),
                    .steps = "Repair the host's clock."));
        }
        if (llabs(offset) > OFFSET_MAX_NS) {
            add_finding(v, CHECK_WARNING, member_name(v, i),
                        WORDS(v, "had a clock that is %s %s the others",
                              time_words(v, llabs(offset)), offset > 0 ? "ahead of" : "behind"),
                        "Synchronize the clocks. Leases do not need it, but logs do.");
        }
    }

    trial_end(&trial);
}

/* ---- the cluster and its volumes ---- */

bool has_known_disk_witness(const struct validator *v)
{
    if (!v->is_imported || v->is_proposed || v->proposed_nodes != NULL) {
        return false;
    }
    return v->whole->clusters[v->cluster].witness.kind == SCENARIO_LUN &&
           !assumption_holds_for(v->whole, "witness",
                                 (struct scenario_part){SCENARIO_CLUSTER, v->cluster});
}

/* A witness breaks ties, so it matters only beside an even number of voting hosts. */
void check_witness(struct validator *v)
{
    if (!has_known_disk_witness(v)) {
        check_skip(v, "no export has shown a disk witness");
        return;
    }
    const struct scenario *scenario = v->whole;
    const struct scenario_cluster *cluster = &scenario->clusters[v->cluster];
    const uint32_t array = scenario->luns[cluster->witness.index]->san;
    bool has_all = cluster->volume_count > 0;
    for (uint32_t i = 0; i < cluster->volume_count; i++) {
        has_all &=
            scenario_place_array(scenario_volume_place(scenario, &cluster->volumes[i])) == array;
    }
    if (has_all && (cluster->nodes.count - cluster->no_vote.count) % 2 == 0) {
        add_finding(v, CHECK_WARNING, NULL,
                    WORDS(v,
                          "The witness of %s is a disk, presumably of the array that has all its "
                          "volumes, so its vote fails with them",
                          cluster->label.shown),
                    "This is usual, and costs a vote only while the VMs lack their disks anyway. "
                    "To keep the vote, use a file share or a cloud witness.");
    }
}

void check_formation(struct validator *v)
{
    const struct scenario_cluster *cluster = &v->scenario->clusters[v->cluster];
    struct trial trial;
    if (!trial_start(&trial, v, (struct trial_plan){.last_step = STEP_CLUSTER})) {
        return;
    }
    trial_wait(&trial, trial_action_time(v));
    const struct judge_cluster *facts = judge_cluster(trial.judge, v->cluster);
    member_set members = trial_quorate_members(&trial);
    v->has_formed = members == all_members(v);
    for (uint32_t i = 0; i < v->nodes.count; i++) {
        if (!member_set_has(members, i)) {
            add_finding(
                v, CHECK_FAIL, member_name(v, i),
                WORDS(v, "had no quorum %s after the start", time_words(v, trial.now)),
                ADVICE(v,
                       "Each node needs a working network to the others, with a role other than "
                       "`none` and with `cluster` bound.",
                       .steps = "Each host needs a working network to the others, on which the "
                                "cluster may communicate."));
        }
    }
    if (members != 0 && cluster->witness.kind != SCENARIO_NO_PART && !facts->witness_online) {
        add_finding(v, CHECK_FAIL, cluster->witness_name, "did not come online as the witness",
                    "Check its power, and the links to it.");
    }
    trial_end(&trial);
}

/* Returns the value of a part's property as a word, or "offline" if the value is unknown. */
static const char *property_word(const struct trial *trial, struct scenario_part part,
                                 const char *property)
{
    struct expression_value value =
        judge_value(trial->judge, part, property_find(PROPERTY_CLASS(part.kind), property));
    return value.known ? value.word : "offline";
}

/* Reports the free space of the cluster's fullest volume as headroom. Failures are not
 * considered, because a single failure takes away either the whole volume or no space at all. */
static void report_volume_headroom(const struct trial *trial,
                                   const struct scenario_cluster *cluster)
{
    struct validator *v = trial->v;
    struct volume_space {
        const char *name;
        int64_t bytes, replica_bytes, free_bytes, free_ppm;
    } fullest = {.free_ppm = INT64_MAX};

    for (uint32_t i = 0; i < cluster->volume_count; i++) {
        const struct judge_volume *volume = judge_volume(trial->judge, cluster->first_volume + i);
        const struct replica_space replicas = replicas_space_on(v, cluster->volumes[i].name);
        struct volume_space volume_space = {.name = cluster->volumes[i].name,
                                            .bytes = (int64_t)volume->bytes,
                                            .replica_bytes =
                                                replicas.fixed_bytes + replicas.growing_bytes};
        /* The trial runs without replicas. */
        const int64_t left_bytes = (int64_t)volume->free_bytes - volume_space.replica_bytes;
        volume_space.free_bytes = max_i64(left_bytes, 0);
        const struct scenario_space *given = &cluster->volumes[i].free;
        if (given->source != NULL) {
            volume_space.free_bytes = given->bytes;
            if (given->of_bytes > 0) {
                volume_space.bytes = given->of_bytes;
            }
        }
        volume_space.free_ppm = volume_space.free_bytes / (volume_space.bytes / 1000000 + 1);
        if (volume_space.bytes > 0 && volume_space.free_ppm < fullest.free_ppm) {
            fullest = volume_space;
        }
    }

    if (fullest.name != NULL) {
        add_headroom(
            v,
            (struct headroom){
                .kind = HEADROOM_SPACE,
                .part = fullest.name,
                .value = fullest.free_bytes,
                .sentence = WORDS(v, "%s%s has %s of its %s free%s", fullest.name,
                                  cluster->volume_count > 1
                                      ? WORDS(v, ", the fullest volume of %s,", cluster->name)
                                      : "",
                                  size_words(v, fullest.free_bytes), size_words(v, fullest.bytes),
                                  fullest.replica_bytes > 0 ? " beside its replicas" : ""),
                .amount = size_words(v, fullest.free_bytes),
                .note = WORDS(v, "of %s%s", size_words(v, fullest.bytes),
                              cluster->volume_count > 1 ? ", on the fullest volume" : "")});
    }
}

/* Reports the space headroom of each thin disk that the cluster's VMs use. It depends on the
 * data that the VMs have written, not on the free space of their volumes. */
static void report_thin_disk_headroom(struct validator *v)
{
    const struct validator *parent = v->parent != NULL ? v->parent : v;
    const struct scenario *scenario = parent->scenario;
    int64_t *used = arena_alloc(&v->validation->arena, scenario->disk_count * sizeof *used);
    bool *is_used_by_cluster =
        arena_alloc(&v->validation->arena, scenario->disk_count * sizeof *is_used_by_cluster);

    for (const struct scenario_vm *vm = scenario->vms; vm < scenario->vms + scenario->vm_count;
         vm++) {
        for (uint32_t i = 0; i < vm->disk_count; i++) {
            uint32_t disk = scenario_place_of(scenario, &vm->disks[i]).disk;
            if (disk != SIM_NONE) {
                used[disk] += vm->disks[i].used_bytes;
                is_used_by_cluster[disk] |= vm->cluster == parent->cluster;
            }
        }
    }

    for (uint32_t i = 0; i < scenario->disk_count; i++) {
        const char *name = scenario->disks[i]->name;
        int64_t space = scenario->disks[i]->space_bytes;
        used[i] += replicas_space_on(v, name).growing_bytes;
        int64_t left_bytes = space > used[i] ? space - used[i] : 0;
        if (is_used_by_cluster[i] && space != QUANTITY_ABSENT) {
            add_headroom(v, (struct headroom){
                                .kind = HEADROOM_SPACE,
                                .part = name,
                                .value = left_bytes,
                                .sentence = WORDS(
                                    v, "%s is thin, and has room for %s beyond the data of the VMs",
                                    name, size_words(v, left_bytes)),
                                .amount = size_words(v, left_bytes),
                                .note = "thin; beyond the data of the VMs"});
        }
    }
}

static void check_mirror(const struct trial *trial, struct scenario_part volume)
{
    const char *health = property_word(trial, volume, "health");
    if (strcmp(health, "healthy") != 0) {
        add_finding(trial->v, CHECK_FAIL, trial->scenario->volumes[volume.index]->name,
                    WORDS(trial->v, "stayed %s", health),
                    "Each node has to reach all drives of the pool; see the network checks.");
    }
}

void check_volumes(struct validator *v)
{
    const struct scenario_cluster *cluster = &v->scenario->clusters[v->cluster];
    struct trial trial;
    if (cluster->volume_count == 0) {
        check_skip(v, "the cluster has no shared volumes");
        return;
    }
    if (!trial_start(&trial, v, (struct trial_plan){.last_step = STEP_VMS})) {
        return;
    }
    trial_wait(&trial, trial_action_time(v) + MOUNT_NS);
    for (uint32_t i = 0; i < cluster->volume_count; i++) {
        const struct scenario_part volume = {SCENARIO_VOLUME, cluster->first_volume + i};
        const char *state = property_word(&trial, volume, "state");
        const struct blemish *redirection =
            state_find(v, BLEMISH_REDIRECTED, cluster->volumes[i].name);
        if (cluster->volumes[i].copies != QUANTITY_ABSENT) {
            check_mirror(&trial, volume);
        } else if (redirection != NULL &&
                   (strcmp(state, "redirected") == 0 || strcmp(state, "direct") == 0)) {
            state_add_finding(v, redirection);
        } else if (strcmp(state, "redirected") == 0) {
            add_finding(v, CHECK_WARNING, cluster->volumes[i].name, "needed redirected I/O",
                        "Give every node a working path to the volume's LUN.");
        } else if (strcmp(state, "direct") != 0) {
            add_finding(
                v, CHECK_FAIL, cluster->volumes[i].name, WORDS(v, "stayed %s", state),
                "A node has to be able to write to the volume's LUN; see the storage checks.");
        }
    }
    report_volume_headroom(&trial, cluster);
    trial_end(&trial);
}

/* ---- where VMs can run ---- */

static bool has_carrier(const struct world_link *link)
{
    return !link_is_down(link->team != NULL ? team_carrier(link->team) : link->from);
}

/* Returns what prevents the VM from running on the member, or OBSTACLE_NONE. It applies the
 * cluster's own rules, and what the trials have shown about the node. */
static enum obstacle obstacle_of(const struct trial *trial, uint32_t index, uint32_t member)
{
    const struct validator *v = trial->v;
    const struct scenario_vm *vm = &v->scenario->vms[index];
    struct scenario_part node = v->nodes.items[member];
    enum obstacle obstacle = group_rules_obstacle(v->scenario, index, node.index);
    if (obstacle != OBSTACLE_NONE) {
        return obstacle;
    }
    for (uint32_t i = 0; i < vm->nics.count; i++) {
        uint32_t link = scenario_link_find(v->scenario, node, vm->nics.items[i]);
        if (!world_serves(trial->world, link, NIC_USE_VMS) ||
            !has_carrier(&trial->world->links[link])) {
            return OBSTACLE_NETWORK;
        }
    }
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        const struct scenario_place place = scenario_place_of(v->scenario, &vm->disks[i]);
        /* With redirected I/O, access by any member is enough. */
        member_set access_members = place.holds_files ? all_members(v) : member_set_of(member);
        if (place.lun != SIM_NONE && (v->lun_members[place.lun] & access_members) == 0) {
            return OBSTACLE_STORAGE;
        }
    }
    int64_t needed =
        placement_footprint((uint64_t)vm->startup_bytes / RT_PAGE_BYTES) * RT_PAGE_BYTES;
    return needed > scenario_node_room(&v->scenario->nodes[node.index]) ? OBSTACLE_MEMORY
                                                                        : OBSTACLE_NONE;
}

/* Reports the nodes on which the VM cannot run. `by_obstacle` holds a set of members for each
 * obstacle. */
static void report_obstacles(struct validator *v, const struct scenario_vm *vm,
                             const member_set *by_obstacle)
{
    const struct {
        enum obstacle obstacle;
        const char *reason, *remedy;
    } rows[] = {
        {OBSTACLE_NOT_POSSIBLE,
         ADVICE(v, "by `possible-owners`", .steps = "by its list of possible owners",
                .proxmox = "by a strict HA rule"),
         ADVICE(v, "List a second possible owner.", .steps = "Allow a second host.",
                .hyper_v = "List a second possible owner with Set-ClusterOwnerNode.",
                .proxmox = "Add a second node to the rule, or turn strict off.")},
        {OBSTACLE_NETWORK, "for lack of a network",
         ADVICE(v, "Give the nodes a working NIC on each network of the VM, with `vms` bound.",
                .steps = "Give each host the virtual switches of the VM, under the same names.",
                .proxmox = "Give each node the bridges of the guest, under the same names.")},
        {OBSTACLE_STORAGE, "for lack of access to a disk",
         ADVICE(v, "Give each disk a `place` on a LUN or shared volume that all nodes reach.",
                .steps =
                    "Move its disks to shared storage, and eject ISO images that lie on its host.",
                .hyper_v = "Move its disks to a shared volume with Move-VMStorage, and eject ISO "
                           "images that lie on its host.")},
        {OBSTACLE_PROCESSOR, "for lack of processor features",
         ADVICE(
             v, "Give the guest `compatible: true`, or an older `cpu`.",
             .steps = "Hide the newer features of the processor from the VM.",
             .hyper_v =
                 "Shut the VM down, and turn on processor compatibility mode with Set-VMProcessor.",
             .proxmox = "Give the guest a CPU type that all processors have.")},
        {OBSTACLE_MEMORY, "for lack of memory",
         ADVICE(v, "Give the nodes more `memory` than the VM has.",
                .steps = "Give the hosts more memory than the VM has.")},
    };
    bool cannot_fail_over = member_set_size(by_obstacle[OBSTACLE_NONE]) < 2;
    for (size_t i = 0; i < ARRAY_LENGTH(rows); i++) {
        bool is_intended = rows[i].obstacle == OBSTACLE_NOT_POSSIBLE;
        const bool is_told = rows[i].obstacle == OBSTACLE_NETWORK && state_explains_networks(v);
        if (by_obstacle[rows[i].obstacle] != 0 &&
            (cannot_fail_over || (!is_intended && !is_told))) {
            add_finding(
                v, cannot_fail_over && !is_intended ? CHECK_FAIL : CHECK_WARNING, vm->name,
                WORDS(v, "cannot run on %s %s%s", member_names(v, by_obstacle[rows[i].obstacle]),
                      rows[i].reason, cannot_fail_over ? ", and so cannot fail over" : ""),
                rows[i].obstacle == OBSTACLE_PROCESSOR && vm->guest.compatible
                    ? ADVICE(v, "Give the guest an older `cpu`, or use processors of one maker.",
                             .steps = "Use processors of one maker, and boot the VM on the oldest.")
                    : rows[i].remedy);
        }
    }
}

/* Warns if the members in `without_devices` leave the VM too few `usable` ones for a failover. */
static void report_devices(struct validator *v, const struct scenario_vm *vm,
                           member_set without_devices, member_set usable)
{
    if (without_devices != 0 && member_set_size(usable) < 2) {
        add_finding(
            v, CHECK_WARNING, vm->name,
            WORDS(v, "cannot run on %s for lack of its devices, and so cannot fail over",
                  member_names(v, without_devices)),
            ADVICE(v, "Give a second node the devices, and list that node in `devices-on`.",
                   .steps =
                       "Give a second host such devices, or let the VM use them over the network.",
                   .proxmox = "Give a second node such devices and add them to a resource mapping, "
                              "or let the guest use them over the network."));
    }
}

void check_placement(struct validator *v)
{
    static const char *const headings[] = {"VM", "memory", "starts on", "can run on", NULL};
    char figure[REPORT_FIGURE_BYTES];
    struct trial trial;
    if (!trial_start(&trial, v, (struct trial_plan){.last_step = STEP_VMS})) {
        return;
    }

    struct report_table *table = add_listing(v, "vms", headings);
    uint32_t *lun_groups = storage_companies(v->scenario);
    for (uint32_t i = 0; i < v->scenario->vm_count; i++) {
        member_set by_obstacle[OBSTACLE_MEMORY + 1] = {0};
        member_set without_devices = 0;
        for (uint32_t member = 0;
             v->scenario->vms[i].cluster == v->cluster && member < v->nodes.count; member++) {
            if (start_rules_has_devices(&v->scenario->vms[i], v->nodes.items[member].index)) {
                by_obstacle[obstacle_of(&trial, i, member)] |= member_set_of(member);
            } else {
                without_devices |= member_set_of(member);
            }
        }
        v->vm_members[i] = by_obstacle[OBSTACLE_NONE];
        report_obstacles(v, &v->scenario->vms[i], by_obstacle);
        report_devices(v, &v->scenario->vms[i], without_devices, v->vm_members[i]);
    }

    for (uint32_t i = 0; i < v->scenario->vm_count; i++) {
        const struct scenario_vm *vm = &v->scenario->vms[i];
        if (vm->cluster != v->cluster) {
            continue;
        }
        /* The VMs of a LUN group move together. */
        for (uint32_t j = 0; j < v->scenario->vm_count; j++) {
            if (lun_groups[j] == lun_groups[i]) {
                v->vm_members[i] &= v->vm_members[j];
            }
        }

        report_cell(table, "%s", vm->name);
        report_cell(table, "%s", report_size((uint64_t)vm->startup_bytes, figure));
        report_cell(table, "%s", v->scenario->nodes[vm->node].name);
        report_cell(table, "%s",
                    v->vm_members[i] == all_members(v) ? "all nodes"
                                                       : member_names(v, v->vm_members[i]));
        report_row(table, NULL);
    }

    free(lun_groups);
    report_thin_disk_headroom(v);
    trial_end(&trial);
}
