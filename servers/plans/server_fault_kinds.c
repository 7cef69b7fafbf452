#include "servers/plans/server_fault_kinds.h"

#include "language/vms/scenario_vms.h"
#include "search/fuzz/plans/injection.h"
#include "servers/plans/servers.h"
#include "sim/basics.h"

static const char *const shortages[] = {"ENOSPC", "short-write", NULL};
static const char *const requests[] = {"write", "flush", "read", NULL};
static const char *const write_errors[] = {"EIO", "EIO, times: 1", "short-write, times: 2", NULL};
static const char *const write_backs[] = {"journal", "some-sectors", "some-files", "some-pages",
                                          NULL};
static const char *const clocks[] = {"offset", "strobe", NULL};

const struct server_fault_kind server_fault_kinds[] = {
    [SERVER_FAULT_KILL] = {"kill", "service-kill", "servers-kill",
                           KIND_STOPS_SERVICES | KIND_NEEDS_SERVICES, 3, 4, NULL},
    [SERVER_FAULT_POWER_CUT] = {"power cut", "node-crash", "servers-power-cut",
                                KIND_STOPS_SERVICES | KIND_STOPS_GUEST | KIND_HARMS_DATA, 3, 4,
                                NULL},
    [SERVER_FAULT_PAUSE] = {"pause", "service-pause", NULL, KIND_IS_SILENCE | KIND_NEEDS_SERVICES,
                            2, 2, NULL},
    {"partition", "server-isolated", NULL, KIND_IS_SILENCE | KIND_NEEDS_PEERS, 4, 3, NULL},
    {"cut-off container", "service-cut-off", NULL, KIND_IS_SILENCE, 3, 2, NULL},
    {"full disk", "guest-disk-full", NULL, KIND_HARMS_DATA | KIND_NEEDS_DISK, 3, 2, shortages},
    {"disk errors", "guest-disk-errors", NULL,
     KIND_HEALS_BY_REBOOT | KIND_HARMS_DATA | KIND_NEEDS_DISK, 2, 1, requests},
    {"failing write", "guest-write-fails", NULL, KIND_HARMS_DATA | KIND_NEEDS_DISK, 3, 2,
     write_errors},
    {"failing sync", "guest-sync-fails", NULL,
     KIND_HEALS_BY_REBOOT | KIND_HARMS_DATA | KIND_NEEDS_DISK, 2, 1, NULL},
    {"power cut after a write-back", "write-back-power-cut", NULL,
     KIND_STOPS_SERVICES | KIND_STOPS_GUEST | KIND_HARMS_DATA | KIND_NEEDS_DISK, 0, 3, write_backs},
    {"failing creation", "guest-create-fails", NULL, KIND_HARMS_DATA | KIND_NEEDS_DISK, 0, 0, NULL},
    {"restart in the past", "clock-back-restart", NULL, KIND_NEEDS_SERVICES | KIND_ALSO_KILLS, 0, 0,
     NULL},
    {"slow disk", "disk-latency", NULL, KIND_NEEDS_DISK, 2, 1, NULL},
    {"wrong clock", "guest-clock", NULL, 0, 2, 1, clocks},
};

const uint32_t server_fault_kind_count = ARRAY_LENGTH(server_fault_kinds);
_Static_assert(ARRAY_LENGTH(server_fault_kinds) <= 32, "a bit for each kind");

bool server_fault_kind_fits(const struct server_fault_kind *kind, const struct scenario *scenario,
                            uint32_t vm)
{
    const struct scenario_vm *own = &scenario->vms[vm];
    const struct catalog_row *row = &catalog[catalog_named(kind->row)];
    if (!servers_is_server(scenario, vm) || own->node == SIM_NONE ||
        !injection_fits(scenario, row)) {
        return false;
    }

    if (catalog_has(row, CATALOG_NEEDS_ISOLATED) && servers_container_count(scenario, vm) == 0) {
        return false;
    }

    const bool strikes_whole_vm = !catalog_uses(row, 'F') && (kind->traits & KIND_NEEDS_PEERS) == 0;
    if (strikes_whole_vm &&
        servers_holds_spared(scenario, (struct scenario_part){SCENARIO_VM, vm})) {
        return false;
    }

    const bool has_disk = servers_keeps_data(scenario, vm) &&
                          (row->target != SCENARIO_DISK || own->disks[0].on.kind == SCENARIO_DISK);
    const uint32_t unmet = (own->guest.program_count > 0 ? 0U : KIND_NEEDS_SERVICES) |
                           (has_disk ? 0U : KIND_NEEDS_DISK);
    return (kind->traits & unmet) == 0;
}

bool server_fault_kind_takes_node_down(const struct server_fault_kind *kind)
{
    return kind != NULL && catalog_has(&catalog[catalog_named(kind->row)], CATALOG_TAKES_DOWN);
}

bool server_fault_kind_is_allowed(const struct plan_rules *rules, uint32_t index)
{
    const struct server_fault_kind *kind = &server_fault_kinds[index];
    if (server_fault_kind_has(kind, KIND_ALSO_KILLS) && !plan_rules_allow(rules, FAMILY_MACHINE)) {
        return false;
    }
    return (rules->servers.fault_kinds >> index & 1U) != 0 &&
           plan_rules_allow(rules, catalog[catalog_named(kind->row)].family) &&
           (rules->servers.is_replicated || !server_fault_kind_has(kind, KIND_NEEDS_PEERS)) &&
           (rules->down_max != 0 || !server_fault_kind_takes_node_down(kind));
}

uint32_t server_fault_kinds_of_vm(const struct scenario *scenario, uint32_t vm)
{
    uint32_t kinds = 0;
    for (uint32_t i = 0; i < server_fault_kind_count; i++) {
        kinds |= (uint32_t)server_fault_kind_fits(&server_fault_kinds[i], scenario, vm) << i;
    }
    return kinds;
}

uint32_t server_fault_kinds_of(const struct scenario *scenario)
{
    uint32_t kinds = 0;
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        kinds |= server_fault_kinds_of_vm(scenario, vm);
    }
    return kinds;
}

uint32_t server_fault_target(const struct scenario *scenario, uint32_t row, uint32_t vm)
{
    switch (catalog[row].target) {
    case SCENARIO_NODE:
        return scenario->vms[vm].node;
    case SCENARIO_DISK:
        return scenario->vms[vm].disks[0].on.index;
    default:
        return vm;
    }
}

/* The priority of each fault kind at a call with each effect. Lower is sooner, and 0 means that
 * the fault would reveal nothing there. A kill preserves what was written. A power cut matters
 * most when the disk has writes that it may still lose, or when a reply has been sent. */
static const uint32_t priorities[EFFECTS][GUEST_FAULT_KINDS] = {
    /* kill, pause, power cut, error */
    [EFFECT_CHANGE] = {1, 8, 4, 2},     [EFFECT_SYNC] = {2, 4, 2, 1},
    [EFFECT_SEND] = {2, 1, 1, 0},       [EFFECT_DISK_WRITE] = {0, 0, 2, 2},
    [EFFECT_DISK_FLUSH] = {0, 0, 1, 4},
};

/* A call on a file in memory never fails. */
uint32_t guest_fault_priority(const struct injection_point *point, enum guest_fault_kind fault)
{
    if (fault == GUEST_FAULT_ERROR && point->is_in_memory) {
        return 0;
    }
    return priorities[point->effect][fault];
}
