#include "language/scenario.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/part_names.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_shares.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/action.h"
#include "language/timeline/timeline_expand.h"
#include "language/vms/scenario_replay.h"
#include "language/vms/scenario_resources.h"
#include "language/vms/shipped_traces.h"
#include "language/yaml/name_range.h"
#include "sim/assert.h"

/* ---- loading ------------------------------------------------------------------------------------------------------- */

void scenario_free(struct scenario *scenario)
{
    while (scenario != NULL) {
        struct scenario *next = scenario->lenders;
        arena_close(&scenario->arena);
        free(scenario);
        scenario = next;
    }
}

/* ---- looking things up --------------------------------------------------------------------------------------------- */

struct scenario_part scenario_find(const struct scenario *scenario, const char *name)
{
    const struct scenario_name *entry = part_names_find(scenario, name);
    return entry == NULL ? (struct scenario_part){SCENARIO_NO_PART, SIM_NONE} : entry->part;
}

bool scenario_vm_is_locked(const struct scenario_vm *vm)
{
    return vm->lock != NULL && strcmp(vm->lock, "none") != 0;
}

uint32_t scenario_next_listed(const struct scenario *scenario, uint32_t item)
{
    item++;
    while (item < scenario->item_count && scenario->timeline[item].of_drain) {
        item += scenario->vm_count;
    }
    while (item < scenario->item_count && scenario->timeline[item].of_checkup) {
        item += timeline_step_count(scenario);
    }
    while (item < scenario->item_count && scenario->timeline[item].of_plan) {
        item++;
    }
    return item;
}

uint32_t scenario_part_count(const struct scenario *scenario, enum scenario_part_kind kind)
{
    const uint32_t counts[SCENARIO_PART_KINDS] = {
        [SCENARIO_NETWORK] = scenario->network_count,
        [SCENARIO_NODE] = scenario->node_count,
        [SCENARIO_CLIENT] = scenario->client_count,
        [SCENARIO_VM] = scenario->vm_count,
        [SCENARIO_LINK] = scenario->link_count,
        [SCENARIO_ACTION] = scenario->item_count,
        [SCENARIO_DISK] = scenario->disk_count,
        [SCENARIO_SAN] = scenario->san_count,
        [SCENARIO_CONTROLLER] = scenario->controller_count,
        [SCENARIO_LUN] = scenario->lun_count,
        [SCENARIO_CLUSTER] = scenario->cluster_count,
        [SCENARIO_VOLUME] = scenario->volume_count,
        [SCENARIO_SITE] = scenario->site_count,
        [SCENARIO_LINE] = scenario->line_count,
        [SCENARIO_ONE_SWITCH] = scenario->switch_count,
        [SCENARIO_SHARE] = scenario->share_count,
        [SCENARIO_RESOURCE] = scenario->resource_count,
    };
    return counts[kind];
}

const char *scenario_part_name(const struct scenario *scenario, struct scenario_part part)
{
    switch (part.kind) {
    case SCENARIO_NETWORK:
        SIM_ASSERT(part.index < scenario->network_count);
        return scenario->networks[part.index].name;
    case SCENARIO_NODE:
        SIM_ASSERT(part.index < scenario->node_count);
        return scenario->nodes[part.index].name;
    case SCENARIO_CLIENT:
        SIM_ASSERT(part.index < scenario->client_count);
        return scenario->clients[part.index].name;
    case SCENARIO_VM:
        SIM_ASSERT(part.index < scenario->vm_count);
        return scenario->vms[part.index].name;
    case SCENARIO_LINK:
        SIM_ASSERT(part.index < scenario->link_count);
        return scenario->links[part.index].name;
    case SCENARIO_DISK:
        SIM_ASSERT(part.index < scenario->disk_count);
        return scenario->disks[part.index]->name;
    case SCENARIO_SAN:
        SIM_ASSERT(part.index < scenario->san_count);
        return scenario->sans[part.index].name;
    case SCENARIO_CONTROLLER:
        SIM_ASSERT(part.index < scenario->controller_count);
        return scenario->controllers[part.index].name;
    case SCENARIO_LUN:
        SIM_ASSERT(part.index < scenario->lun_count);
        return scenario->luns[part.index]->name;
    case SCENARIO_CLUSTER:
        SIM_ASSERT(part.index < scenario->cluster_count);
        return scenario->clusters[part.index].name;
    case SCENARIO_VOLUME:
        SIM_ASSERT(part.index < scenario->volume_count);
        return scenario->volumes[part.index]->name;
    case SCENARIO_SHARE:
        SIM_ASSERT(part.index < scenario->share_count);
        return scenario->shares[part.index]->name;
    case SCENARIO_RESOURCE:
        SIM_ASSERT(part.index < scenario->resource_count);
        return scenario->resources[part.index].name;
    case SCENARIO_SITE:
        SIM_ASSERT(part.index < scenario->site_count);
        return scenario->sites[part.index].name;
    case SCENARIO_LINE:
        SIM_ASSERT(part.index < scenario->line_count);
        return scenario->lines[part.index].name;
    case SCENARIO_ONE_SWITCH:
        SIM_ASSERT(part.index < scenario->switch_count);
        return scenario->switches[part.index].name;
    default:
        SIM_ASSERT(part.kind == SCENARIO_ACTION);
        SIM_ASSERT(part.index < scenario->item_count);
        return scenario->timeline[part.index].name;
    }
}

const char *scenario_given_name(const struct scenario *scenario, struct scenario_part part)
{
    return part.kind == SCENARIO_ACTION ? scenario->timeline[part.index].given
                                        : scenario_part_name(scenario, part);
}

const char *scenario_part_kind_name(enum scenario_part_kind kind)
{
    static const char *const names[SCENARIO_PART_KINDS] = {"part",
                                                           "network",
                                                           "node",
                                                           "client",
                                                           "VM",
                                                           "link",
                                                           "item of the timeline",
                                                           "disk",
                                                           "storage array",
                                                           "controller",
                                                           "LUN",
                                                           "cluster",
                                                           "shared volume",
                                                           "site",
                                                           "line",
                                                           "switch",
                                                           "share",
                                                           "resource"};
    SIM_ASSERT(kind < SCENARIO_PART_KINDS);
    return names[kind];
}

const char *scenario_action_word(enum scenario_action_kind kind)
{
    SIM_ASSERT(kind < action_count);
    return action_table[kind]->word;
}

bool scenario_action_moves_many(enum scenario_action_kind kind)
{
    return kind == SCENARIO_DRAIN || kind == SCENARIO_RETURN;
}

bool scenario_action_moves_one(enum scenario_action_kind kind)
{
    return kind == SCENARIO_MIGRATE || kind == SCENARIO_QUICK_MIGRATE;
}

const struct scenario_indices *scenario_part_nics(const struct scenario *scenario,
                                                  struct scenario_part machine)
{
    static const struct scenario_indices none = {0};
    switch (machine.kind) {
    case SCENARIO_NODE:
        SIM_ASSERT(machine.index < scenario->node_count);
        return &scenario->nodes[machine.index].nics;
    case SCENARIO_CLIENT:
        SIM_ASSERT(machine.index < scenario->client_count);
        return &scenario->clients[machine.index].nics;
    case SCENARIO_CONTROLLER:
        SIM_ASSERT(machine.index < scenario->controller_count);
        return &scenario->controllers[machine.index].nics;
    case SCENARIO_SAN:
        return &none;
    default:
        SIM_ASSERT(machine.kind == SCENARIO_VM);
        SIM_ASSERT(machine.index < scenario_site_vm_count(scenario));
        return &scenario_site_vm(scenario, machine.index)->nics;
    }
}

/* 02 (locally administered), the network, the host. */
uint64_t scenario_mac(uint32_t network, uint32_t host)
{
    return UINT64_C(2) << 40 | (uint64_t)(network & 0xffff) << 24 | host;
}

uint32_t scenario_address(const struct scenario *scenario, uint32_t network, uint32_t host)
{
    const struct scenario_network *own = &scenario->networks[network];
    uint32_t address = own->subnet.address + host;
    if (own->reserved_count == 0) {
        return address;
    }
    const struct scenario_part owner =
        scenario_machine_of_mac(scenario, scenario_mac(network, host));
    const struct scenario_vm *vm = owner.kind == SCENARIO_VM ? &scenario->vms[owner.index] : NULL;
    if (vm != NULL && vm->guest.ip4 != 0 && vm->nics.items[0] == network) {
        return vm->guest.ip4;
    }
    for (uint32_t i = 0; i < own->reserved_count; i++) {
        address += own->reserved[i] <= address;
    }
    return address;
}

struct scenario_part scenario_machine_of_mac(const struct scenario *scenario, uint64_t mac)
{
    const struct {
        enum scenario_part_kind kind;
        uint32_t count;
    } all[] = {{SCENARIO_NODE, scenario->node_count},
               {SCENARIO_CLIENT, scenario->client_count},
               {SCENARIO_CONTROLLER, scenario->controller_count},
               {SCENARIO_VM, scenario->vm_count}};
    uint32_t network = (uint32_t)(mac >> 24) & 0xffff, given = 0;
    for (size_t k = 0; k < sizeof all / sizeof *all; k++) {
        for (uint32_t i = 0; i < all[k].count; i++) {
            struct scenario_part machine = {all[k].kind, i};
            const struct scenario_indices *nics = scenario_part_nics(scenario, machine);
            for (uint32_t n = 0; n < nics->count; n++) {
                given += nics->items[n] == network;
                if (nics->items[n] == network && scenario_mac(network, given) == mac) {
                    return machine;
                }
            }
        }
    }
    return (struct scenario_part){SCENARIO_NO_PART, SIM_NONE};
}

uint32_t scenario_link_find(const struct scenario *scenario, struct scenario_part machine,
                            uint32_t network)
{
    for (uint32_t i = 0; i < scenario->link_count; i++) {
        const struct scenario_link *link = &scenario->links[i];
        if (link->machine.kind == machine.kind && link->machine.index == machine.index &&
            link->network == network) {
            return i;
        }
    }
    return SIM_NONE;
}

bool scenario_guest_replay(const struct scenario_guest *guest, struct scenario_replay *out)
{
    const struct shipped_trace *shipped = shipped_trace(guest->like);
    const struct scenario_trace *trace = &guest->trace;
    if (shipped != NULL) {
        static const char *const files[SCENARIO_LIKES] = {
            [SCENARIO_LIKE_REDIS] = "like: redis",   [SCENARIO_LIKE_PGBENCH] = "like: pgbench",
            [SCENARIO_LIKE_SQLITE] = "like: sqlite", [SCENARIO_LIKE_CC1] = "like: cc1",
            [SCENARIO_LIKE_IDLE] = "like: idle",     [SCENARIO_LIKE_BOOT] = "like: boot",
        };
        *out = (struct scenario_replay){
            .file = files[guest->like],
            .like = guest->like,
            .speed_ppb = guest->like_speed_ppb,
            .copies = guest->scale,
            .page_class = shipped->page_class,
        };
        return true;
    }
    if (trace->source == NULL || trace->file == NULL) {
        return false;
    }
    *out = (struct scenario_replay){
        .file = trace->file,
        .speed_ppb = trace->speed_ppb,
        .start_ns = trace->start_ns,
        .offset_bytes = trace->offset_bytes,
        .copies = 1,
        .page_class = trace->page_class,
    };
    return true;
}

bool scenario_replay_path(const struct scenario *scenario, const struct scenario_replay *replay,
                          char *out, size_t capacity)
{
    const struct shipped_trace *shipped = shipped_trace(replay->like);
    return shipped != NULL ? shipped_trace_path(shipped, out, capacity)
                           : scenario_path(scenario, replay->file, out, capacity);
}

bool scenario_path(const struct scenario *scenario, const char *file, char *out, size_t capacity)
{
    int length = file[0] == '/' ? snprintf(out, capacity, "%s", file)
                                : snprintf(out, capacity, "%s/%s", scenario->directory, file);
    return length >= 0 && (size_t)length < capacity;
}

/* ---- invariants ---------------------------------------------------------------------------------------------------- */

static void check_order(const struct scenario *scenario)
{
    for (uint32_t i = 1; i < scenario->network_count; i++) {
        SIM_ASSERT(name_compare(scenario->networks[i - 1].name, scenario->networks[i].name) < 0);
    }
    for (uint32_t i = 1; i < scenario->node_count; i++) {
        SIM_ASSERT(name_compare(scenario->nodes[i - 1].name, scenario->nodes[i].name) < 0);
    }
    for (uint32_t i = 1; i < scenario->client_count; i++) {
        SIM_ASSERT(name_compare(scenario->clients[i - 1].name, scenario->clients[i].name) < 0);
    }
    for (uint32_t i = 1; i < scenario->vm_count; i++) {
        SIM_ASSERT(name_compare(scenario->vms[i - 1].name, scenario->vms[i].name) < 0);
    }
}

static void check_names(const struct scenario *scenario)
{
    uint32_t total = 0;
    for (uint32_t kind = 0; kind < SCENARIO_PART_KINDS; kind++) {
        total += scenario_part_count(scenario, (enum scenario_part_kind)kind);
    }
    for (uint32_t i = 0; i < scenario->item_count; i++) { /* the name of all its repetitions */
        total += scenario->timeline[i].repetitions > 1 && scenario->timeline[i].repetition == 1;
    }
    SIM_ASSERT(scenario->name_count == total);
    for (uint32_t i = 0; i < scenario->name_count; i++) {
        const char *name = scenario->names[i].name;
        SIM_ASSERT(strcmp(scenario_part_name(scenario, scenario->names[i].part), name) == 0 ||
                   strcmp(scenario_given_name(scenario, scenario->names[i].part), name) == 0);
        SIM_ASSERT(i == 0 || strcmp(scenario->names[i - 1].name, scenario->names[i].name) < 0);
    }
}

static void check_nics(const struct scenario *scenario, const struct scenario_indices *nics)
{
    for (uint32_t i = 0; i < nics->count; i++) {
        SIM_ASSERT(nics->items[i] < scenario->network_count);
    }
}

static void check_parts(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        SIM_ASSERT(scenario->networks[i].subnet.prefix >= 8);
        SIM_ASSERT(scenario->networks[i].rate_bps > 0);
    }
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        SIM_ASSERT(scenario->nodes[i].paging != SCENARIO_PAGING_AUTO);
        SIM_ASSERT(scenario->nodes[i].dirty_log != SCENARIO_DIRTY_LOG_AUTO);
        SIM_ASSERT(scenario->nodes[i].memory_bytes > 0);
        check_nics(scenario, &scenario->nodes[i].nics);
    }
    for (uint32_t i = 0; i < scenario->client_count; i++) {
        check_nics(scenario, &scenario->clients[i].nics);
    }
    for (uint32_t i = 0; i < scenario->controller_count; i++) {
        SIM_ASSERT(scenario->controllers[i].san < scenario->san_count);
        check_nics(scenario, &scenario->controllers[i].nics);
    }
    for (uint32_t i = 0; i < scenario->lun_count; i++) {
        SIM_ASSERT(scenario->luns[i]->disk < scenario->disk_count);
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        SIM_ASSERT(scenario->vms[i].node < scenario->node_count);
        SIM_ASSERT(scenario->vms[i].memory_bytes > 0);
        check_nics(scenario, &scenario->vms[i].nics);
    }
}

void scenario_check(const struct scenario *scenario)
{
    check_order(scenario);
    check_names(scenario);
    check_parts(scenario);
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        SIM_ASSERT(item->kind != SCENARIO_ACTION_UNSET);
        SIM_ASSERT((item->trigger == SCENARIO_WHEN) == (item->when != NULL));
        SIM_ASSERT(item->trigger != SCENARIO_AT || item->at_ns >= 0);
        SIM_ASSERT(!item->of_drain || i == scenario->timeline[item->drain].action.drain.first_move +
                                               item->action.migrate.vm);
        SIM_ASSERT((item->of_drain || item->of_checkup || item->of_plan) ==
                   (item->trigger == SCENARIO_TRIGGER_UNSET));
        SIM_ASSERT(!scenario_action_moves_many(item->kind) || item->action.drain.to.count > 0);
    }
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        bool sequence = scenario->expect[i].kind == SCENARIO_EXPECT_SEQUENCE;
        SIM_ASSERT((scenario->expect[i].holds == NULL) ==
                   (sequence || scenario->expect[i].probe != NULL));
        SIM_ASSERT((scenario->expect[i].step_count > 0) == sequence);
        SIM_ASSERT(scenario->expect[i].text != NULL);
    }
    SIM_ASSERT((scenario->end.kind == SCENARIO_END_WHEN) == (scenario->end.when != NULL));
}
