/* testbed/oracles/cluster/whole_clusters.c - the part of the oracle `recovery` that takes no excuse:
 * once the world has healed and had time to settle, a cluster is whole again.
 *
 *  H1. Each node that has had quorum has it again.
 *  H2. A node that reaches a shared volume uses it directly, unless an administrator says otherwise.
 *  H3. A VM that has run, and that neither an order nor the cluster has left off, exists somewhere,
 *      whatever it says that it waits for, if no node of its cluster can lack what a VM needs.
 *      So does one whose latest order was to switch it on, and reported success.
 *  H4. A cluster does not wait for a node that is down, beyond `reboot-wait` and `start-wait`.
 *      While that is the only trouble, H2 and H3
 *      hold for the other nodes, and orders about hosts end. So does H1, if it is the first trouble
 *      of a cluster with three nodes. With a mirror, H3 holds only in the first trouble, because an
 *      earlier one, or the replacement of a drive, may have left the only current copy on that node.
 *  H5. While the only trouble is that links of one node are down, the others take over what it can no
 *      longer do: its VMs do not stay without their disks, unless `share-pause-limit` keeps them paused. */
#include "cluster/groups/groups_records.h"
#include "cluster/vms/vms_records.h"
#include "cluster/volumes/csv_records.h"
#include "testbed/language/action.h"
#include "testbed/language/run_records.h"
#include "testbed/language/scenario_layout.h"
#include "testbed/language/scenario_networks.h"
#include "testbed/language/scenario_places.h"
#include "testbed/oracles/trackers/calm.h"
#include "testbed/oracles/trackers/clusters.h"
#include "testbed/oracles/trackers/damage.h"
#include "testbed/oracles/trackers/instances.h"
#include "testbed/oracles/trackers/order_terms.h"
#include "testbed/oracles/trackers/touches.h"
#include "vm/guest/io_records.h"
#include "vm/vm_records.h"

#include <stdio.h>

#define LACK_BYTES   (2 * RECORD_TEXT_MAX)
#define REGION_BYTES (INT64_C(2) << 20)
#define FORMING_NS   (5 * SIM_S)
#define REMOVED_NS   (60 * SIM_S) /* that an order may wait for a node which was removed */

struct member {
    uint32_t starts;
    bool had_quorum, has_quorum;
    bool is_kept_out;
};

struct vm_duty {
    bool should_run;
    bool is_offline;  /* also if its instance resumes before it has shut down */
    bool is_released; /* an order may have left it off, or taken it to another site */
    const struct scenario_item *latest; /* order about its power */
    bool may_be_off;                    /* by such an order */
    sim_time stranded_at;               /* H5; 0: never */
    uint32_t stranded_on;
    char waits_for[RECORD_TEXT_MAX + 1];
};

struct state {
    struct member *nodes;
    struct vm_duty *vms;
    bool *is_detoured;      /* by volume and node */
    bool has_broken_volume; /* or a full one */
    /* H4 */
    sim_time first_trouble_at;
    bool has_new_drive;
    uint32_t stopping;                        /* orders under way that may switch a node off */
    bool is_ordered_off;                      /* there was one when a node last stopped */
    const struct scenario_item *stored_order; /* the latest, while it is under way */
    uint32_t cut_off; /* H5: the node of the latest fault, if that is such a one; or SIM_NONE */
    uint32_t cut_links;
    char lack[LACK_BYTES];
    sim_time lacked_at;
    uint32_t lacked_node;
    bool lacked_links; /* of that node, and not all of it */
};

static bool *detour_of(const struct oracle_run *oracle, uint32_t volume, uint32_t node)
{
    const struct state *state = oracle->state;
    return &state->is_detoured[((size_t)volume * oracle->scenario->node_count) + node];
}

/* ---- records ---- */

static void take_started(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct state *state = oracle->state;
    uint32_t node = oracle_index(oracle, record->origin, SCENARIO_NODE);
    state->nodes[node].starts++;
    state->nodes[node].has_quorum = false;
    for (uint32_t i = 0; i < oracle->scenario->volume_count; i++) {
        *detour_of(oracle, i, node) = false;
    }
}

static void take_quorum(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct cluster_quorum_fields *said = record_fields(record);
    const struct state *state = oracle->state;
    struct member *member = &state->nodes[oracle_index(oracle, record->origin, SCENARIO_NODE)];
    member->has_quorum = said->has != 0;
    member->had_quorum |= member->has_quorum;
}

static void take_member(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct cluster_member_fields *said = record_fields(record);
    const struct state *state = oracle->state;
    struct cluster_origin from;
    if (clusters_origin(oracle, record, &from)) {
        state->nodes[from.cluster->nodes.items[said->member].index].is_kept_out =
            said->state >= PHASE_QUARANTINED || said->reason == OUT_UNRELIABLE;
    }
}

static void take_access(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct scenario *scenario = oracle->scenario;
    const struct volume_access_fields *said = record_fields(record);
    struct cluster_origin from;
    if (clusters_origin(oracle, record, &from)) {
        uint32_t volume = from.cluster->first_volume + (uint32_t)said->number;
        *detour_of(oracle, volume, from.node) =
            said->state != CSV_DIRECT && said->state != CSV_UNAVAILABLE &&
            said->reason != CSV_ADMINISTRATOR && said->reason != CSV_VOLUME_FULL &&
            said->reason != CSV_LUN_FULL && scenario->volumes[volume]->lun != SIM_NONE &&
            scenario_reaches(scenario, from.node, (struct scenario_part){SCENARIO_VOLUME, volume});
    }
}

static void take_problem(void *context, const struct record *record)
{
    (void)record;
    ((struct state *)((const struct oracle_run *)context)->state)->has_broken_volume = true;
}

static void take_volume_pause(void *context, const struct record *record)
{
    const struct volume_vm_paused_fields *said = record_fields(record);
    if (said->reason == CSV_VOLUME_FULL || said->reason == CSV_LUN_FULL) {
        take_problem(context, record);
    }
}

static struct vm_duty *duty_of(const struct oracle_run *oracle, int64_t vm)
{
    return &((const struct state *)oracle->state)->vms[vm];
}

static void take_runs(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct instance *instance = instance_of(oracle, record);
    if (instance != NULL && instance->node != SIM_NONE) {
        const struct scenario_vm *vm = &oracle->scenario->vms[instance->vm];
        struct vm_duty *duty = duty_of(oracle, instance->vm);
        duty->is_offline &= instance->ran;
        duty->should_run = !duty->is_offline && vm->cluster != SIM_NONE &&
                           vm->guest.machine != SCENARIO_PC &&
                           vm->cluster == oracle->scenario->nodes[instance->node].cluster;
        duty->waits_for[0] = '\0';
    }
}

static void take_waits(void *context, const struct record *record)
{
    const struct group_waits_fields *said = record_fields(record);
    struct vm_duty *duty = duty_of(context, said->vm);
    (void)snprintf(duty->waits_for, sizeof duty->waits_for, "%s", record->text);
}

static void take_offline(void *context, const struct record *record)
{
    const struct group_offline_fields *said = record_fields(record);
    duty_of(context, said->vm)->is_offline = true;
    duty_of(context, said->vm)->should_run = false;
}

static void take_owned(void *context, const struct record *record)
{
    const struct group_owned_fields *said = record_fields(record);
    duty_of(context, said->vm)->should_run &= said->online != 0;
}

/* `end` is NULL at its start. */
static void change_duty(const struct oracle_run *oracle, const struct scenario_item *order,
                        const struct record *end)
{
    const struct scenario_vm *vm = &oracle->scenario->vms[order_terms_vm(order)];
    struct vm_duty *duty = duty_of(oracle, order_terms_vm(order));
    if (order->kind != SCENARIO_POWER) {
        duty->is_released |= action_has(order, ACTION_REPLACES_FILES) ||
                             (action_has(order, ACTION_OF_REPLICA) && vm->replica.site_count > 0);
        return;
    }
    enum scenario_power_verb verb = order->action.power.verb;
    if (end == NULL && verb != SCENARIO_PAUSE && verb != SCENARIO_RESUME) {
        duty->latest = order;
        duty->may_be_off |= verb != SCENARIO_POWER_ON;
    } else if (end != NULL && order == duty->latest && verb == SCENARIO_POWER_ON &&
               order_terms_is_success(end)) {
        duty->may_be_off = false;
        duty->should_run |= vm->cluster != SIM_NONE && vm->guest.machine != SCENARIO_PC &&
                            vm->replica.site_count == 0;
    }
}

static bool is_owed(const struct vm_duty *duty)
{
    return duty->should_run && !duty->is_released && !duty->may_be_off;
}

static void change_order(const struct oracle_run *oracle, const struct record *record, bool starts)
{
    struct state *state = oracle->state;
    uint32_t index = oracle_index(oracle, record->origin, SCENARIO_ACTION);
    const struct scenario_item *item =
        index != SIM_NONE ? &oracle->scenario->timeline[index] : NULL;
    if (item == NULL || !order_terms_is_order(item)) {
        return;
    }
    uint32_t vm = order_terms_vm(item);
    if (vm != SIM_NONE) {
        change_duty(oracle, item, starts ? NULL : record);
    } else if (action_is(item, replace_disk)) {
        state->has_new_drive = true;
    } else if (action_has(item, ACTION_PAUSES_NODE | ACTION_RESUMES_NODE)) {
        state->stored_order = starts ? item : NULL;
    } else if (action_has(item, ACTION_SWITCHES_POWER) && (starts || state->stopping > 0)) {
        state->stopping = starts ? state->stopping + 1 : state->stopping - 1;
    }
}

static void take_order_start(void *context, const struct record *record)
{
    change_order(context, record, true);
}

static void take_order_end(void *context, const struct record *record)
{
    change_order(context, record, false);
}

/* ---- what is owed ---- */

static bool has_all_of(const struct scenario *scenario, uint32_t node, const struct scenario_vm *vm)
{
    const struct scenario_vm_disk *disk;
    bool has = true;
    for (uint32_t at = 0; (disk = scenario_next_location(vm, &at, NULL)) != NULL;) {
        has &= scenario_reaches(scenario, node, disk->on);
    }
    for (uint32_t i = 0; i < vm->nics.count; i++) {
        has &= scenario_link_find(scenario, (struct scenario_part){SCENARIO_NODE, node},
                                  vm->nics.items[i]) != SIM_NONE;
    }
    return has;
}

/* A cluster at a moment at which nothing keeps it from being whole, but for the node that is down. */
struct scene {
    const struct oracle_run *oracle;
    const struct scenario_cluster *cluster;
    uint32_t index;
    uint32_t down; /* H4; or SIM_NONE */
};

static bool set_scene(const struct oracle_run *oracle, uint32_t index, struct scene *scene)
{
    const struct state *state = oracle->state;
    const struct calm *calm = calm_of(oracle);
    *scene = (struct scene){oracle, &oracle->scenario->clusters[index], index, SIM_NONE};
    bool is = calm->faults == 0 && !damage_on_any_disk(oracle) && !calm->is_over &&
              oracle->scenario->software_count == 0;
    for (uint32_t i = 0; i < scene->cluster->nodes.count && is; i++) {
        struct scenario_part node = scene->cluster->nodes.items[i];
        scene->down = calm_is_stopped(oracle, node) ? node.index : scene->down;
        is = !state->nodes[node.index].is_kept_out;
    }
    if (scene->down != SIM_NONE) {
        return is && calm->stopped == 1 && touches_count(oracle) == 1 + state->stopping &&
               calm->orders == state->stopping + (state->stored_order != NULL);
    }
    for (uint32_t i = 0; i < oracle->scenario->vm_count && is; i++) {
        is = touches_last(oracle, i) != SIM_NEVER;
    }
    return is && calm->stopped + calm->orders + touches_count(oracle) == 0;
}

static bool is_first_trouble(const struct scene *scene)
{
    const struct state *state = scene->oracle->state;
    return state->first_trouble_at == calm_of(scene->oracle)->disturbed_at &&
           state->first_trouble_at >= FORMING_NS;
}

static bool may_lack_a_copy(const struct scene *scene)
{
    const struct state *state = scene->oracle->state;
    bool has_mirror = false;
    for (uint32_t i = 0; i < scene->cluster->volume_count; i++) {
        has_mirror |= scene->cluster->volumes[i].lun == SIM_NONE;
    }
    return has_mirror && scene->down != SIM_NONE &&
           (state->has_new_drive || !is_first_trouble(scene));
}

/* Whether a rule of its own may keep the VM off. Those on its LUN share its possible owners. */
static bool may_have_to_wait(const struct scene *scene, uint32_t index)
{
    const struct scenario *scenario = scene->oracle->scenario;
    const struct scenario_vm *vm = &scenario->vms[index];
    bool may = false;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        may |= (i == index ? scene->down != SIM_NONE || scene->cluster->joins_later.count > 0
                           : vm->disk_count > 0) &&
               scenario->vms[i].failover.possible.count > 0;
    }
    for (uint32_t i = 0; i < vm->failover.start_after.count; i++) {
        may |= scene->cluster->placement.start_delay_ns > 0 ||
               !instances_running(scene->oracle, vm->failover.start_after.items[i].index);
    }
    return may;
}

/* H3: each node could run all VMs of the cluster, with memory to spare. */
static bool leaves_no_doubt(const struct scene *scene)
{
    const struct scenario *scenario = scene->oracle->scenario;
    const struct scenario_cluster *cluster = scene->cluster;
    bool is_plain = !cluster->placement.strict_anti_affinity &&
                    cluster->placement.domain_controllers.count == 0 && !may_lack_a_copy(scene);
    for (uint32_t i = 0; i < cluster->nodes.count && is_plain; i++) {
        uint32_t node = cluster->nodes.items[i].index;
        int64_t room = scenario->nodes[node].memory_bytes / 2;
        /* A host gives out whole regions, and needs one for page tables. */
        int64_t regions = scenario_node_room(&scenario->nodes[node]) / REGION_BYTES - 1;
        for (uint32_t k = 0; k < scenario->vm_count && room >= 0; k++) {
            const struct scenario_vm *vm = &scenario->vms[k];
            int64_t bytes = calm_later(vm->memory_bytes, vm->dynamic.maximum_bytes);
            room -= bytes;
            regions -= (bytes + REGION_BYTES - 1) / REGION_BYTES;
            is_plain &= vm->cluster != scene->index || has_all_of(scenario, node, vm);
        }
        is_plain &= room >= 0 && regions >= 0 &&
                    (node == scene->down || !clusters_is_paused(scene->oracle, node));
    }
    return is_plain;
}

/* The first node that is up and has no quorum, or SIM_NONE. */
static uint32_t find_outsider(const struct scene *scene)
{
    const struct state *state = scene->oracle->state;
    for (uint32_t i = 0; i < scene->cluster->nodes.count; i++) {
        uint32_t node = scene->cluster->nodes.items[i].index;
        if (node != scene->down && !state->nodes[node].has_quorum) {
            return node;
        }
    }
    return SIM_NONE;
}

static bool is_owed_quorum(const struct scene *scene, uint32_t node)
{
    const struct state *state = scene->oracle->state;
    const struct scenario_cluster *cluster = scene->cluster;
    return state->nodes[node].had_quorum &&
           (scene->down == SIM_NONE || (is_first_trouble(scene) && cluster->nodes.count >= 3 &&
                                        cluster->no_vote.count + cluster->joins_later.count == 0));
}

static bool find_detour(const struct scene *scene, char out[LACK_BYTES])
{
    const struct scenario_cluster *cluster = scene->cluster;
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        uint32_t node = cluster->nodes.items[i].index;
        for (uint32_t k = 0; k < cluster->volume_count && node != scene->down; k++) {
            if (*detour_of(scene->oracle, cluster->first_volume + k, node)) {
                return snprintf(out, LACK_BYTES, "%s stays without direct access to %s",
                                oracle_node_name(scene->oracle, node),
                                cluster->volumes[k].name) > 0;
            }
        }
    }
    return false;
}

static bool find_missing_vm(const struct scene *scene, char out[LACK_BYTES])
{
    const struct oracle_run *oracle = scene->oracle;
    for (uint32_t i = 0; i < oracle->scenario->vm_count; i++) {
        const struct vm_duty *duty = duty_of(oracle, i);
        const struct vm_instances *all = instances_of(oracle, i);
        bool is_missing = all->count == 0 || (all->count == 1 && scene->down != SIM_NONE &&
                                              all->items[0].node == scene->down);
        bool waits = duty->waits_for[0] != '\0';
        if (oracle->scenario->vms[i].cluster == scene->index && is_owed(duty) && is_missing &&
            !may_have_to_wait(scene, i)) {
            return leaves_no_doubt(scene) &&
                   snprintf(out, LACK_BYTES, "%s stays off%s%s%s", oracle_vm_name(oracle, i),
                            waits ? " (" : "", duty->waits_for, waits ? ")" : "") > 0;
        }
    }
    return false;
}

/* The first thing that the cluster lacks, in words; false if there is none. */
static bool find_lack(const struct scene *scene, char out[LACK_BYTES])
{
    const struct state *state = scene->oracle->state;
    uint32_t outsider = find_outsider(scene);
    if (outsider != SIM_NONE) {
        return is_owed_quorum(scene, outsider) &&
               snprintf(out, LACK_BYTES, "%s stays without quorum",
                        oracle_node_name(scene->oracle, outsider)) > 0;
    }
    return !state->has_broken_volume && (find_detour(scene, out) || find_missing_vm(scene, out));
}

/* Whether the node that is down may be late for a start of the whole cluster. */
static bool may_be_late(const struct scene *scene)
{
    const struct state *state = scene->oracle->state;
    bool may = scene->down != SIM_NONE;
    for (uint32_t i = 0; i < scene->cluster->nodes.count; i++) {
        uint32_t node = scene->cluster->nodes.items[i].index;
        may &= node == scene->down || state->nodes[node].starts > 1;
    }
    return may;
}

static sim_time due_at(const struct scene *scene)
{
    const struct scenario *scenario = scene->oracle->scenario;
    const struct scenario_cluster *cluster = scene->cluster;
    const struct calm *calm = calm_of(scene->oracle);
    sim_time isolation = cluster->isolation_ns;
    sim_time due = calm_later(calm_later(calm->disturbed_at, calm->ordered_at), 0) +
                   calm_patience(scenario) +
                   (2 * cluster->heartbeat.interval_ns * cluster->heartbeat.lease_threshold);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        due += scenario->vms[i].failover.boot_ns; /* they may start one by one */
        isolation = calm_later(isolation, scenario->vms[i].failover.isolation_ns);
    }
    const struct state *state = scene->oracle->state;
    bool is_awaited = scene->down != SIM_NONE && state->is_ordered_off;
    due += may_be_late(scene) ? cluster->placement.start_wait_ns : 0;
    return due + isolation + (is_awaited ? cluster->placement.reboot_wait_ns : 0);
}

static bool waits(const struct oracle_run *oracle, sim_time now)
{
    char lack[LACK_BYTES];
    struct scene scene;
    for (uint32_t i = 0; i < oracle->scenario->cluster_count; i++) {
        if (set_scene(oracle, i, &scene) && calm_is_pending(due_at(&scene), now) &&
            find_lack(&scene, lack)) {
            return true;
        }
    }
    return false;
}

/* H4. Only where all nodes are in the cluster, for lone hosts wait longer for each other. */
static bool find_endless_order(const struct scene *scene, sim_time now, char out[LACK_BYTES])
{
    const struct scenario *scenario = scene->oracle->scenario;
    const struct scenario_item *order = ((const struct state *)scene->oracle->state)->stored_order;
    return order != NULL && scenario->node_count == scene->cluster->nodes.count &&
           find_outsider(scene) == SIM_NONE &&
           due_at(scene) + REMOVED_NS + calm_time_to_copy(scenario, SIM_NONE, INT64_MAX) < now &&
           snprintf(out, LACK_BYTES, "the %s '%s' does not end", action_of(order)->word,
                    order->name) > 0;
}

/* Keeps the first lack of the scene that ends now. Whether it counts is known at the end (C3). */
static void take_change(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    struct state *state = oracle->state;
    struct scene scene;
    for (uint32_t i = 0; i < oracle->scenario->cluster_count && state->lack[0] == '\0'; i++) {
        if (set_scene(oracle, i, &scene) && due_at(&scene) < record->time &&
            (find_lack(&scene, state->lack) ||
             find_endless_order(&scene, record->time, state->lack))) {
            state->lacked_at = due_at(&scene);
            state->lacked_node = scene.down;
        }
    }
}

/* H5. Notes the VMs that still run on a node which has been cut off for too long. */
static void note_stranded(const struct oracle_run *oracle, sim_time now)
{
    const struct scenario *scenario = oracle->scenario;
    const struct calm *calm = calm_of(oracle);
    const struct state *state = oracle->state;
    uint32_t index =
        state->cut_off != SIM_NONE ? scenario->nodes[state->cut_off].cluster : SIM_NONE;
    if (index == SIM_NONE || calm->faults != 1 || calm->stopped + calm->orders > 0 ||
        touches_count(oracle) != state->cut_links || state->has_broken_volume ||
        damage_on_any_disk(oracle) || scenario->software_count > 0) {
        return;
    }
    const struct scene scene = {oracle, &scenario->clusters[index], index, state->cut_off};
    bool has_others = scene.cluster->nodes.count > 1 && find_outsider(&scene) == SIM_NONE;
    for (uint32_t i = 0; i < scene.cluster->nodes.count; i++) {
        has_others &= !state->nodes[scene.cluster->nodes.items[i].index].is_kept_out;
    }
    sim_time due = due_at(&scene) + scenario->nodes[state->cut_off].disk_timeout_ns;
    if (due >= now || !has_others || !leaves_no_doubt(&scene)) {
        return;
    }
    bool may_be_paused =
        scenario->share_count > 0 && scene.cluster->share_pause_limit_ns >= now - due;
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        const struct vm_instances *all = instances_of(oracle, vm);
        struct vm_duty *duty = duty_of(oracle, vm);
        if (is_owed(duty) && !may_have_to_wait(&scene, vm) && all->count == 1 &&
            all->items[0].node == state->cut_off && (all->items[0].running || !may_be_paused)) {
            duty->stranded_at = due;
            duty->stranded_on = state->cut_off;
        }
    }
}

/* H5. A stall is told of when it ends. */
static void take_stall(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct io_stalled_fields *said = record_fields(record);
    struct state *state = oracle->state;
    uint32_t vm = oracle_index(oracle, record->origin, SCENARIO_VM);
    if (vm == SIM_NONE || said->failed == 0 || said->lasted < calm_patience(oracle->scenario) ||
        state->lack[0] != '\0') {
        return;
    }
    note_stranded(oracle, record->time);
    const struct vm_duty *duty = duty_of(oracle, vm);
    sim_time began = record->time - said->ended_ago - said->lasted;
    if (duty->stranded_at > began + calm_patience(oracle->scenario)) {
        (void)snprintf(state->lack, sizeof state->lack, "%s stays without its disk",
                       oracle_vm_name(oracle, vm));
        state->lacked_at = duty->stranded_at;
        state->lacked_node = duty->stranded_on;
        state->lacked_links = true;
    }
}

/* The node, if the fault takes only links of one down; else SIM_NONE. */
static uint32_t node_cut_off(const struct scenario *scenario, const struct scenario_fault *fault)
{
    uint32_t node = SIM_NONE;
    for (uint32_t i = 0; i < fault->links.count && fault->value[FAULT_DOWN] != QUANTITY_ABSENT;
         i++) {
        struct scenario_part link = fault->links.items[i];
        struct scenario_part end =
            link.kind == SCENARIO_LINK ? scenario->links[link.index].machine : link;
        if (end.kind != SCENARIO_NODE || (i > 0 && end.index != node)) {
            return SIM_NONE;
        }
        node = end.index;
    }
    return node;
}

static void take_fault_stop(void *context, const struct record *record)
{
    take_change(context, record);
    note_stranded(context, record->time);
    ((struct state *)((const struct oracle_run *)context)->state)->cut_off = SIM_NONE;
}

static void take_fault_start(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    struct state *state = oracle->state;
    uint32_t item = oracle_index(oracle, record->origin, SCENARIO_ACTION);
    take_fault_stop(context, record);
    if (item != SIM_NONE) {
        const struct scenario_fault *fault = &oracle->scenario->timeline[item].action.fault;
        state->cut_off = node_cut_off(oracle->scenario, fault);
        state->cut_links = fault->links.count;
    }
    state->first_trouble_at =
        state->first_trouble_at == SIM_NEVER ? record->time : state->first_trouble_at;
}

static void take_machine(void *context, const struct record *record)
{
    struct state *state = ((const struct oracle_run *)context)->state;
    take_change(context, record);
    if (oracle_part(context, record->origin).kind == SCENARIO_NODE && record->time > 0) {
        state->is_ordered_off =
            state->stopping > 0 || (state->is_ordered_off && calm_of(context)->stopped > 0);
        state->first_trouble_at = state->stopping > 0 ? 0 : state->first_trouble_at;
    }
}

static void finish(struct oracle_run *oracle, sim_time now)
{
    const struct state *state = oracle->state;
    (void)now;
    if (state->lack[0] != '\0' && !calm_of(oracle)->is_overloaded) {
        bool is_down = state->lacked_node != SIM_NONE;
        oracle_check(oracle, state->lacked_at, false, "%s, although %s%s", state->lack,
                     state->lacked_links ? "the only trouble is with the links of "
                     : is_down           ? "the only trouble is the loss of "
                                         : "no fault is left",
                     is_down ? oracle_node_name(oracle, state->lacked_node) : "");
    }
}

static void *open_state(struct oracle_run *oracle)
{
    const struct scenario *scenario = oracle->scenario;
    struct state *state = arena_alloc(oracle->arena, sizeof *state);
    state->first_trouble_at = SIM_NEVER;
    state->cut_off = SIM_NONE;
    state->nodes = arena_alloc(oracle->arena, scenario->node_count * sizeof *state->nodes);
    state->vms = arena_alloc(oracle->arena, scenario->vm_count * sizeof *state->vms);
    state->is_detoured =
        arena_alloc(oracle->arena, (size_t)scenario->volume_count * scenario->node_count);
    return state;
}

static const struct reading readings[] = {
    READS(members_record_kinds[CLUSTER_STARTED], take_started),
    READS(members_record_kinds[CLUSTER_QUORUM], take_quorum),
    READS(members_record_kinds[CLUSTER_MEMBER], take_member),
    READS(csv_record_kinds[CSV_RECORD_ACCESS], take_access),
    READS(csv_record_kinds[CSV_RECORD_PROBLEM], take_problem),
    READS(csv_record_kinds[CSV_RECORD_VM_PAUSED], take_volume_pause),
    READS(vms_record_kinds[VMS_RECORD_LACKS_ROOM], take_problem),
    READS(groups_record_kinds[GROUPS_WAITS], take_waits),
    READS(groups_record_kinds[GROUPS_OFFLINE], take_offline),
    READS(groups_record_kinds[GROUPS_OWNED], take_owned),
    READS(vm_record_kinds[VM_RUNS], take_runs),
    READS(run_record_kinds[RUN_ACTION_STARTS], take_order_start),
    READS(run_record_kinds[RUN_ACTION_ENDS], take_order_end),
    READS(run_record_kinds[RUN_FAULT_STARTS], take_fault_start),
    READS(run_record_kinds[RUN_FAULT_STOPS], take_fault_stop),
    READS(io_record_kinds[IO_STALLED], take_stall),
    READS(run_record_kinds[RUN_MACHINE], take_machine),
    READS(run_record_kinds[RUN_NODE_TOTALS], take_change),
    {0},
};

const struct oracle_row whole_clusters_tracker = {.part_of = &recovery_oracle,
                                                  .readings = readings,
                                                  .open = open_state,
                                                  .finish = finish,
                                                  .waits = waits};
