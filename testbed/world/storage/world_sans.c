#include "testbed/world/world_private.h"

#include "language/hosts/scenario_sites.h"
#include "language/rules/storage_rules.h"
#include "language/storage/scenario_initiators.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_shares.h"
#include "language/storage/scenario_storage.h"
#include "san/iscsi/iscsi_wire.h"
#include "sim/assert.h"
#include "sim/machine/task_holds.h"
#include "testbed/world/world_plug.h"

static const char *initiator_of(struct world *world, uint32_t node)
{
    return arena_print(&world->arena, SCENARIO_IQN_PREFIX "%s", world->scenario->nodes[node].name);
}

static const char *target_of(struct world *world, uint32_t san)
{
    return arena_print(&world->arena, SCENARIO_IQN_PREFIX "%s", world->scenario->sans[san].name);
}

/* ---- arrays ------------------------------------------------------------------------------------------------------------- */

static void fill_unit(struct world *world, const struct scenario_lun *lun,
                      struct iscsi_array_unit *out)
{
    const struct scenario_parts *users = lun->vms.count > 0 ? &lun->vms : &lun->nodes;
    const char **names = arena_alloc(&world->arena, users->count * sizeof *names);
    for (uint32_t i = 0; i < users->count; i++) {
        names[i] = arena_print(&world->arena, SCENARIO_IQN_PREFIX "%s",
                               scenario_part_name(world->scenario, users->items[i]));
    }
    *out = (struct iscsi_array_unit){.disk = lun->name,
                                     .lun = lun->number,
                                     .initiators = names,
                                     .initiator_count = users->count};
}

/* Marks the LUN that the running task serves, for as long as an initiator usually waits before it
 * repeats such a command. */
static void hold_lun(const struct world *world, uint64_t cause, enum iscsi_trouble trouble)
{
    const struct hold_wait *wait = task_next_wait();
    const sim_time now = sim_now(world->sim);
    const sim_time wait_ns = trouble == ISCSI_LOST_REPLY ? 30 * SIM_S : 10 * SIM_MS;
    if (wait != NULL && wait->serves != 0) {
        holds_add(holds_of(world->sim), wait->serves,
                  (struct hold){cause, HOLD_PARTLY, now, now + wait_ns});
    }
}

/* A target asks what is to be done to a command. The kinds are drawn one after the other, and the first that hits acts. */
static enum iscsi_trouble find_trouble(void *context, uint64_t number)
{
    static const enum iscsi_trouble troubles[WORLD_TROUBLES] = {ISCSI_BUSY, ISCSI_TASK_SET_FULL,
                                                                ISCSI_LOST_REPLY};
    static const char *const words[WORLD_TROUBLES] = {"busy", "task set full", "reply lost"};
    const struct world_machine *m = context;
    struct world *world = m->world;
    const struct scenario_controller *controller =
        &world->scenario->controllers[m - world->controllers];
    const struct scenario_san *san = &world->scenario->sans[controller->san];
    if (number >= san->lun_count) {
        return ISCSI_NO_TROUBLE;
    }
    uint32_t index = san->first_lun + (uint32_t)number;
    struct world_lun *lun = &world->luns[index];
    const int64_t values[] = {(int64_t)++lun->commands};
    for (uint32_t i = 0; i < WORLD_TROUBLES; i++) {
        if (chance_hit(lun->troubles[i].chance, lun->commands, lun->troubles[i].share_ppb,
                       QUANTITY_WHOLE_PPB)) {
            world_say(world, RUN_LUN, world_origin_of(world, world->scenario->luns[index]->name),
                      lun->troubles[i].cause, values, words[i]);
            hold_lun(world, lun->troubles[i].cause, troubles[i]);
            return troubles[i];
        }
    }
    return ISCSI_NO_TROUBLE;
}

static void add_lun(struct world *world, uint32_t index)
{
    static const char *const sites[WORLD_TROUBLES] = {"lun-busy", "lun-task-set-full",
                                                      "lun-lost-reply"};
    for (uint32_t i = 0; i < WORLD_TROUBLES; i++) {
        world->luns[index].troubles[i].chance = chance_key(
            (uint64_t)world->scenario->seed, sites[i], world->scenario->luns[index]->name);
    }
}

/* The portals of a controller; each is a target port of its own, and no two of the array have the same number. */
static uint32_t fill_portals(const struct world *world, uint32_t controller,
                             struct iscsi_portal *out)
{
    const struct scenario_controller *of = &world->scenario->controllers[controller];
    uint32_t before =
        (controller - world->scenario->sans[of->san].first_controller) * of->nics.count;
    for (uint32_t i = 0; i < of->nics.count; i++) {
        out[i] = (struct iscsi_portal){{world->controllers[controller].addresses[i].v, ISCSI_PORT},
                                       (uint16_t)(before + i + 1)};
    }
    return of->nics.count;
}

static uint32_t or_default(int64_t setting)
{
    return setting == QUANTITY_ABSENT ? 0 : (uint32_t)setting;
}

static void wire(struct world *world, struct world_machine *controller, struct scenario_part part)
{
    const struct scenario_place place = scenario_place(world->scenario, part);
    rt_disks_add(controller->side,
                 &(struct rt_disk_place){
                     .name = place.name,
                     .disk = world->disks[place.disk].disk,
                     .first_sector = (uint64_t)place.start_bytes / DISK_SECTOR_BYTES,
                     .sectors = (uint64_t)place.size_bytes / DISK_SECTOR_BYTES,
                 });
}

/* A controller has all LUNs or shares of its array, and a portal on each of its networks. */
static void fill_controller(struct world *world, uint32_t index)
{
    const struct scenario *scenario = world->scenario;
    const struct scenario_controller *controller = &scenario->controllers[index];
    const struct scenario_san *san = &scenario->sans[controller->san];
    struct world_machine *m = &world->controllers[index];
    struct iscsi_portal *portals = arena_alloc(
        &world->arena, (size_t)san->controllers * controller->nics.count * sizeof *portals);
    struct iscsi_array_unit *units = arena_alloc(&world->arena, san->lun_count * sizeof *units);
    uint32_t number = index - san->first_controller;
    uint32_t own = fill_portals(world, index, portals), others = 0;
    if (san->controllers > 1) {
        others = fill_portals(world, san->first_controller + 1 - number, portals + own);
    }
    bool serves_guests = san->lun_count > 0;
    for (uint32_t i = 0; i < san->share_count; i++) {
        serves_guests |= san->shares[i].vms.count > 0;
    }
    for (uint32_t i = 0; i < own && world->agents != NULL && serves_guests; i++) {
        world_plug()->add_portal(world, index, controller->nics.items[i], m->addresses[i].v);
    }
    rt_disks_attach(m->side);
    for (uint32_t i = 0; i < san->lun_count; i++) {
        fill_unit(world, &san->luns[i], &units[i]);
        wire(world, m, (struct scenario_part){SCENARIO_LUN, san->first_lun + i});
    }
    for (uint32_t i = 0; i < san->share_count; i++) {
        wire(world, m, scenario_find(scenario, san->shares[i].name));
    }
    m->array = (struct iscsi_array_settings){.name = target_of(world, controller->san),
                                             .portals = portals,
                                             .portal_count = own,
                                             .other_count = others,
                                             .takeover_ns = san->takeover_ns,
                                             .number = number,
                                             .max_burst_bytes = or_default(san->max_burst_bytes),
                                             .outstanding_r2ts = or_default(san->outstanding_r2ts),
                                             .trouble = find_trouble,
                                             .trouble_context = m,
                                             .observer = &m->observer,
                                             .units = units,
                                             .unit_count = san->lun_count};
}

/* ---- nodes -------------------------------------------------------------------------------------------------------------- */

/* A path for each controller and each of its networks that the node uses, those of a controller one after the other. */
static uint32_t find_paths(struct world *world, uint32_t node, uint32_t san, struct rt_address *out)
{
    const struct scenario *scenario = world->scenario;
    const struct scenario_san *of = &scenario->sans[san];
    uint32_t count = 0;
    for (uint32_t c = of->first_controller; c < of->first_controller + of->controllers; c++) {
        for (uint32_t i = 0; i < of->portals.count; i++) {
            if (scenario_path_to_portal(scenario, node, san, i) != SIM_NONE) {
                out[count++] =
                    (struct rt_address){world->controllers[c].addresses[i].v, ISCSI_PORT};
            }
        }
    }
    return count;
}

static bool keeps_cache(const struct scenario_disk *disk)
{
    return disk->keeps == SCENARIO_KEEPS_AS_MODEL ? disk_models[disk->model].loss == DISK_KEEPS_ALL
                                                  : disk->keeps == SCENARIO_KEEPS_ALL;
}

/* All LUNs have the same ISID, so those of an array share their sessions. */
static void fill_lun(struct world *world, uint32_t node, uint32_t lun, struct lun_settings *out)
{
    const struct scenario_lun *of = world->scenario->luns[lun];
    const struct scenario_san *san = &world->scenario->sans[of->san];
    struct rt_address *portals =
        arena_alloc(&world->arena, (size_t)san->controllers * san->portals.count * sizeof *portals);
    *out = (struct lun_settings){
        .name = of->name,
        .key = node + 1,
        .shared = of->shared,
        .clustered = of->cluster != SIM_NONE,
        .keeps_reservations = san->keeps_reservations,
        .mount_ns = of->mount_ns,
        .unmount_ns = of->unmount_ns,
        .target = {.session = {.initiator_name = initiator_of(world, node),
                               .target_name = target_of(world, of->san),
                               .isid = {0x80},
                               .portals = portals,
                               .portal_count = find_paths(world, node, of->san, portals),
                               .header_digest = san->digests,
                               .data_digest = san->digests,
                               .requires_digests = san->digests,
                               .max_burst_bytes = or_default(san->max_burst_bytes),
                               .first_burst_bytes = or_default(san->first_burst_bytes),
                               .outstanding_r2ts = or_default(san->outstanding_r2ts),
                               .ping_interval_ns = scenario_path_wait(san) / 2,
                               .ping_timeout_ns = scenario_path_wait(san) / 2},
                   .lun = of->number,
                   .policy = (enum iscsi_policy)san->paths,
                   .failback = true,
                   .keeps_cache = keeps_cache(world->scenario->disks[of->disk])}};
    for (uint32_t i = 0; i < lun; i++) {
        out->number += world->scenario->luns[i]->cluster == of->cluster;
    }
    if (out->clustered && of->cluster != world->scenario->nodes[node].cluster) {
        out->number = LUN_OF_OTHERS;
    }
    if (world->scenario->nodes[node].disk_timeout_ns > ISCSI_RECOVERY_NS) {
        out->target.session.recovery_ns = world->scenario->nodes[node].disk_timeout_ns;
    }
    if (out->target.session.portal_count > 1) { /* A single path needs no MPIO. */
        out->removal_ns = world->scenario->nodes[node].lun_removal_ns;
    }
    SIM_ASSERT(out->target.session.portal_count > 0);
}

/* What the node sees, and all that VMs have there: any of them may come to it. */
static void fill_node(struct world *world, uint32_t node)
{
    const struct scenario *scenario = world->scenario;
    struct storage_settings *storage = &world->nodes[node].storage;
    struct lun_settings *luns = arena_alloc(&world->arena, scenario->lun_count * sizeof *luns);
    storage->luns = luns;
    for (uint32_t i = 0; i < scenario->lun_count; i++) {
        if (storage_sees(scenario->luns[i], node)) {
            fill_lun(world, node, i, &luns[storage->lun_count++]);
        }
    }
}

void world_add_sans(struct world *world)
{
    world->luns = arena_alloc(&world->arena, world->scenario->lun_count * sizeof *world->luns);
    for (uint32_t i = 0; i < world->scenario->lun_count; i++) {
        add_lun(world, i);
    }
    world_add_witnesses(world);
    for (uint32_t i = 0; i < world->scenario->controller_count; i++) {
        fill_controller(world, i);
    }
    for (uint32_t i = 0; i < world->scenario->node_count; i++) {
        fill_node(world, i);
    }
}
