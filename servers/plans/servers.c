#include "servers/plans/servers.h"

#include "language/expression/expression.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/rules/fault_rules.h"
#include "language/scenario_load.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/item.h"
#include "language/timeline/scenario_end.h"
#include "language/timeline/scenario_expect.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "servers/images/file_order.h"
#include "servers/images/image_store.h"
#include "servers/plans/server_disks.h"
#include "servers/prepare/prepared_store.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <string.h>
#include <sys/param.h>

#define ERROR_BYTES 256U
/* The `start-limit` of a service that has none. */
#define START_LIMIT "3"
/* An undo is repeated for this long beyond its own timeout, so that it outlasts a long partition. */
#define UNDO_OVERTIME_NS (90 * SIM_S)

/* ---- the window ---- */

uint64_t servers_fork_slots(const struct servers_window *window)
{
    return window->ack_count > 0 ? window->ack_count
                                 : (uint64_t)((window->end - window->begin) / SIM_MS);
}

sim_time servers_fork_time(const struct servers_window *window, uint64_t slot)
{
    if (window->ack_count > 0) {
        return roundup(window->ack_times[slot] + 1, SIM_US);
    }
    return roundup(window->begin, SIM_MS) + ((sim_time)slot * SIM_MS);
}

/* ---- editing the scenario ---- */

/* Writes the digest of each image, the order of its files' times, and whether it resumes, into the sketch (V5). */
static void pin_images(struct sketch *sketch, const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->image_count; i++) {
        const struct scenario_image *image = &scenario->images[i];
        struct yaml_node *node = yaml_tree_get(yaml_tree_get(sketch->root, "images"), image->name);
        struct boot_options boot;
        char error[ERROR_BYTES]; /* Ignored: the run reports the same error. */
        if (node != NULL && image_store_boot(scenario, image, &boot, error, sizeof error)) {
            const char *order = image_store_order(&sketch->arena, scenario, image);
            yaml_tree_remove(node, "file-order");
            if (order[0] != '\0' && strlen(order) <= FILE_ORDER_STORED_BYTES_MAX) {
                sketch_put(sketch, node, "file-order", arena_print(&sketch->arena, "'%s'", order));
            }
            sketch_put(sketch, node, "digest", arena_print(&sketch->arena, "'%s'", boot.digest));
            sketch_put(sketch, node, "resume", image->resumes ? "true" : "false");
        }
    }
}

static void pin_prepared_disks(struct sketch *sketch, const struct scenario *scenario)
{
    struct prepared_disks disks;
    char error[ERROR_BYTES]; /* Ignored: the run reports the same error. */
    if (scenario->prepare.source != NULL && scenario->prepare.packed == NULL &&
        prepared_store_open(scenario, &disks, error, sizeof error)) {
        struct yaml_node *node = yaml_tree_get(sketch->root, "prepare");
        const char *order = prepared_store_order_to_pin(&sketch->arena, scenario);
        if (order != NULL) {
            sketch_put(sketch, node, "file-order", arena_print(&sketch->arena, "'%s'", order));
        }
        sketch_put(sketch, node, "digest",
                   arena_print(&sketch->arena, "'%s'", basename(disks.folder)));
    }
}

/* Makes each VM with an image and without a cluster start with its node, by default (V4). */
static void start_vms_with_nodes(struct sketch *sketch)
{
    for (struct yaml_node *vm = yaml_tree_get(sketch->root, "vms")->first_child; vm != NULL;
         vm = vm->next) {
        if (yaml_tree_get(yaml_tree_get(vm, "guest"), "image") != NULL &&
            yaml_tree_get(vm, "cluster") == NULL && yaml_tree_get(vm, "starts-with-node") == NULL) {
            sketch_put(sketch, vm, "starts-with-node", "true");
        }
    }
}

/* Returns whether the timeline has a fault that does not act from the start. */
static bool has_later_fault(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (item_role_of(item) == ITEM_BREAKS &&
            (item->trigger != SCENARIO_AT || item->at_ns > 0)) {
            return true;
        }
    }
    return false;
}

/* Gives each workload a full checkup (V7), and lets it outlast the faults of plans (V12). `recovers-within`
 * needs the latter in any case. */
static void complete_workloads(struct sketch *sketch, const struct scenario *scenario)
{
    for (struct yaml_node *item = sketch_first(sketch->root, "timeline"); item != NULL;
         item = item->next) {
        struct yaml_node *workload = yaml_tree_get(item, "workload");
        if (workload != NULL && yaml_tree_get(workload, "checkup") == NULL) {
            sketch_put(sketch, workload, "checkup", "full");
        }
        if (workload != NULL && yaml_tree_get(workload, "outlasts") == NULL &&
            yaml_tree_get(workload, "template") == NULL &&
            (!has_later_fault(scenario) || yaml_tree_get(workload, "recovers-within") != NULL)) {
            sketch_put(sketch, workload, "outlasts", "'fuzz[0-9]*'");
        }
    }
}

/* Gives a start limit to each service of the guest that has none (V10). */
static void limit_starts(struct sketch *sketch, const struct yaml_node *guest)
{
    struct yaml_node *services = yaml_tree_get(guest, "services");
    if (services == NULL || services->kind != YAML_NODE_MAPPING) {
        return;
    }
    for (struct yaml_node *service = services->first_child; service != NULL;
         service = service->next) {
        if (service->kind == YAML_NODE_SCALAR) { /* The shorthand for `run`. */
            struct yaml_node *run = arena_alloc(&sketch->arena, sizeof *run);
            struct yaml_node map = *sketch_parse(sketch, "{}");
            *run = *service;
            run->next = NULL;
            map.key = service->key;
            map.next = service->next;
            *service = map;
            yaml_tree_put(service, "run", (struct source_place){0}, run);
        }
        if (yaml_tree_get(service, "start-limit") == NULL) {
            sketch_put(sketch, service, "start-limit", START_LIMIT);
        }
    }
}

void servers_prepare(struct sketch *sketch, const struct scenario *scenario)
{
    pin_images(sketch, scenario);
    pin_prepared_disks(sketch, scenario);
    start_vms_with_nodes(sketch);
    complete_workloads(sketch, scenario);
    for (const struct yaml_node *vm = sketch_first(sketch->root, "vms"); vm != NULL;
         vm = vm->next) {
        limit_starts(sketch, yaml_tree_get(vm, "guest"));
    }
    server_disks_prepare(sketch);
    /* Otherwise a finding would be named after its file. */
    if (yaml_tree_get(sketch->root, "name") == NULL) {
        sketch_put(sketch, sketch->root, "name", "''");
        yaml_tree_get(sketch->root, "name")->text =
            arena_print(&sketch->arena, "%s", scenario->name);
    }
}

const struct yaml_node *servers_add_sync(struct sketch *sketch, const struct scenario *scenario,
                                         const struct servers_window *fresh)
{
    const char *vms = "";
    SIM_ASSERT(sketch->injected == 0);
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        if (servers_keeps_data(scenario, vm)) {
            vms = arena_print(&sketch->arena, "%s'%s', ", vms, scenario->vms[vm].name);
        }
    }
    const struct yaml_node *item = sketch_inject(
        sketch, arena_print(&sketch->arena,
                            "{at: %s, exec: {vm: [%s], run: sync}, as: " SERVERS_SYNC_ITEM "}",
                            sketch_time(sketch, roundup(fresh->begin, SIM_US)), vms));
    sketch->injected = 0;
    return item;
}

static bool expectation_needs_recovery(const struct scenario_expect *expect)
{
    if (expect->kind != SCENARIO_EXPECT_THAT) {
        return expect->kind != SCENARIO_EXPECT_NEVER && expect->kind != SCENARIO_EXPECT_ALWAYS;
    }
    for (uint32_t i = 0; i < expect->holds->reference_count; i++) {
        if (expect->holds->references[i].part.kind != SCENARIO_ACTION) {
            return true;
        }
    }
    return false;
}

bool servers_need_recovery(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        if (expectation_needs_recovery(&scenario->expect[i])) {
            return true;
        }
    }
    return false;
}

void servers_set_end(struct sketch *sketch, const struct scenario_end *written, sim_time window_end,
                     sim_time overtime, sim_time recovery_ns, sim_time checkup_ns)
{
    if (written->kind != SCENARIO_END_WHEN) {
        sketch_set(sketch, "end", "{}");
    }
    struct yaml_node *end = yaml_tree_get(sketch->root, "end");
    if (written->kind == SCENARIO_END_AT) {
        sim_time at = MAX(written->at_ns, window_end + MAX(recovery_ns, checkup_ns)) + overtime;
        sketch_put(sketch, end, "at", sketch_time(sketch, roundup(at, SIM_MS)));
        return;
    }
    if (written->kind == SCENARIO_END_AFTER_LAST) {
        sketch_put(sketch, end, "after-last",
                   sketch_time(sketch, MAX(scenario_end_tail_ns(written), recovery_ns)));
    } else if (recovery_ns > written->then_ns) {
        sketch_put(sketch, end, "then", sketch_time(sketch, recovery_ns));
    }
    sketch_put(sketch, end, "at-most",
               sketch_time(sketch, written->at_most_ns + roundup(overtime, SIM_S) + recovery_ns +
                                       checkup_ns));
}

bool servers_allow_for_checkup(struct sketch *sketch, const struct servers_window *window)
{
    struct scenario *scenario = window->ack_count > 0 ? sketch_load_tree(sketch) : NULL;
    const bool is_cut = scenario != NULL && window->run_end + SIM_MS >=
                                                scenario_end_limit_or(&scenario->end, SIM_NEVER);
    if (is_cut) {
        servers_set_end(sketch, &scenario->end, window->run_end, 0, 0, window->checkup_ns);
    }
    scenario_free(scenario);
    return is_cut;
}

/* ---- faults ---- */

sim_time servers_restart_delay(const struct scenario *scenario, sim_time limit_ns)
{
    sim_time longest = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_workload *workload = scenario_workload_of(&scenario->timeline[i]);
        if (workload == NULL || workload->template != NULL) {
            continue;
        }

        /* A change has to begin after the limit, and may fail only by its timeout. */
        const sim_time limit =
            workload->recovers_ns != QUANTITY_ABSENT ? workload->recovers_ns : limit_ns;
        if (limit > 0) {
            longest = MAX(longest, limit + MAX(workload->every_ns, SIM_S) + workload->timeout_ns);
        }
    }
    return longest;
}

uint32_t servers_weight(const struct catalog_row *row)
{
    /* The table omits orders that roll a VM back in time, and faults that affect only the node
     * software. */
    static const char *const rows_by_weight[][14] = {
        [12] = {"service-cut-off"},
        [8] = {"server-cut-off", "servers-power-cut"},
        [7] = {"node-crash", "write-back-power-cut"},
        [6] = {"service-kill", "guest-disk-errors"},
        [5] = {"service-pause", "array-crash", "guest-clock", "guest-disk-full", "burst",
               "guest-write-fails"},
        [4] = {"link-down", "line-down", "site-cut-off"},
        [3] = {"partition", "link-delay", "vm-crash", "vm-hang", "disk-latency", "servers-kill",
               "preempt", "container-partition"},
        [2] = {"link-one-way", "line-slow", "site-crash", "loss", "node-freeze", "power-cut",
               "stutter", "live-migrate", "guest-sync-fails"},
        [1] = {"link-flap", "switch-crash", "reorder", "duplicate", "vm-steal", "vm-pause",
               "disk-throttle", "array-hang", "array-fail-over", "controller-down", "quick-migrate",
               "shared-nothing", "guest-drift"},
    };

    for (uint32_t weight = 0; weight < ARRAY_LENGTH(rows_by_weight); weight++) {
        for (const char *const *name = rows_by_weight[weight]; *name != NULL; name++) {
            if (strcmp(*name, row->name) == 0) {
                return weight;
            }
        }
    }
    bool is_opt_in = (FAMILIES_DEFAULT >> row->family & 1U) == 0;
    return is_opt_in ? row->weight : 0;
}

/* Returns whether a service of the VM, or with NULL the VM, is a set-up job: other services wait until
 * it has finished, so it is idle when the faults begin. */
static bool is_setup_job(const struct scenario *scenario, uint32_t vm, const char *service)
{
    for (const struct scenario_vm *other = scenario->vms;
         other < scenario->vms + scenario->vm_count; other++) {
        for (uint32_t i = 0; i < other->guest.program_count; i++) {
            const struct scenario_program *program = &other->guest.programs[i];
            for (uint32_t k = 0; k < program->dependency_count; k++) {
                const struct scenario_dependency *each = &program->dependencies[k];
                if (each->vm == vm && each->until == SCENARIO_HAS_FINISHED &&
                    (each->service == NULL ||
                     (service != NULL && strcmp(each->service, service) == 0))) {
                    return true;
                }
            }
        }
    }
    return false;
}

/* What the workloads say about a VM. */
struct workload_roles {
    bool runs_workload;
    bool is_listed;      /* It is among the `servers` of a workload. */
    bool are_all_listed; /* A test template names its `servers`, so all other VMs are clients. */
};

static struct workload_roles roles_of(const struct scenario *scenario, uint32_t vm)
{
    const bool has_services = scenario->vms[vm].guest.program_count > 0;
    struct workload_roles roles = {};
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_workload *each = scenario_workload_of(&scenario->timeline[i]);
        if (each != NULL) {
            const bool runs_anywhere = each->template != NULL && each->vm == SIM_NONE;
            roles.runs_workload |= each->vm == vm || (runs_anywhere && !has_services);
            roles.is_listed |=
                fault_has_part(&each->servers, (struct scenario_part){SCENARIO_VM, vm});
            roles.are_all_listed |= each->template != NULL && each->servers.count > 0;
        }
    }
    return roles;
}

bool servers_may_strike_alone(const struct scenario *scenario, uint32_t vm,
                              const struct scenario_program *program)
{
    return program->image != NULL && !program->is_spared &&
           !is_setup_job(scenario, vm, program->name);
}

uint32_t servers_container_count(const struct scenario *scenario, uint32_t vm)
{
    const struct scenario_guest *guest = &scenario->vms[vm].guest;
    uint32_t count = 0;
    for (uint32_t i = 0; i < guest->program_count; i++) {
        count += servers_may_strike_alone(scenario, vm, &guest->programs[i]);
    }
    return count;
}

const char *servers_container(const struct scenario *scenario, uint32_t vm, uint32_t index)
{
    const struct scenario_guest *guest = &scenario->vms[vm].guest;
    const uint32_t count = servers_container_count(scenario, vm);
    for (uint32_t i = 0, seen = 0; i < guest->program_count && count > 0; i++) {
        if (servers_may_strike_alone(scenario, vm, &guest->programs[i]) &&
            seen++ == index % count) {
            return guest->programs[i].name;
        }
    }
    return NULL;
}

/* Returns whether the VM only runs workloads or set-up jobs, or can get no fault that leaves its spared
 * services alone. A VM with a disk is no client if it
 * is the only VM or is listed among a workload's `servers`, because a store that is a library
 * uses the disk of its workload's VM. */
static bool is_client(const struct scenario *scenario, uint32_t vm)
{
    if (scenario_guest_has_spared(&scenario->vms[vm].guest) &&
        servers_container(scenario, vm, 0) == NULL) {
        return true;
    }
    const struct workload_roles roles = roles_of(scenario, vm);
    if (roles.are_all_listed) {
        return !roles.is_listed;
    }
    bool may_serve = scenario->vm_count == 1 || roles.is_listed;
    if (may_serve && scenario->vms[vm].disk_count > 0) {
        return false;
    }
    if (scenario->vms[vm].guest.program_count == 0) {
        return roles.runs_workload;
    }
    return is_setup_job(scenario, vm, NULL);
}

bool servers_is_server(const struct scenario *scenario, uint32_t vm)
{
    return scenario->vms[vm].guest.image != NULL && !is_client(scenario, vm);
}

bool servers_are_peers(const struct scenario *scenario, uint32_t a, uint32_t b)
{
    const struct scenario_guest *one = &scenario->vms[a].guest;
    const struct scenario_guest *other = &scenario->vms[b].guest;
    bool are = servers_is_server(scenario, a) && servers_is_server(scenario, b) &&
               one->image == other->image && one->program_count == other->program_count;
    for (uint32_t i = 0; are && i < one->program_count; i++) {
        are = strcmp(one->programs[i].name, other->programs[i].name) == 0;
    }
    return are;
}

bool servers_run_on(const struct scenario *scenario, uint32_t node)
{
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        if (scenario->vms[vm].node == node && servers_is_server(scenario, vm)) {
            return true;
        }
    }
    return false;
}

uint32_t servers_count_nodes(const struct scenario *scenario)
{
    uint32_t count = 0;
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        count += servers_run_on(scenario, node);
    }
    return count;
}

bool servers_may_embed_store(const struct scenario *scenario, uint32_t vm)
{
    return scenario->vms[vm].guest.program_count == 0 || roles_of(scenario, vm).runs_workload;
}

bool servers_keeps_data(const struct scenario *scenario, uint32_t vm)
{
    return servers_is_server(scenario, vm) && scenario->vms[vm].disk_count > 0 &&
           !scenario_guest_has_spared(&scenario->vms[vm].guest);
}

uint32_t servers_count_with_data(const struct scenario *scenario)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        count += servers_keeps_data(scenario, i);
    }
    return count;
}

/* Returns whether the node has VMs, and all of them are clients. */
static bool hosts_only_clients(const struct scenario *scenario, uint32_t node)
{
    bool has_vm = false;
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        if (scenario->vms[vm].node != node) {
            continue;
        }
        if (!is_client(scenario, vm)) {
            return false;
        }
        has_vm = true;
    }
    return has_vm;
}

/* Returns the machine of a link or a disk, and any other part itself. */
static struct scenario_part machine_of(const struct scenario *scenario, struct scenario_part part)
{
    if (part.kind == SCENARIO_LINK) {
        return scenario->links[part.index].machine;
    }
    if (part.kind == SCENARIO_DISK) {
        return scenario->disks[part.index]->machine;
    }
    return part;
}

bool servers_is_exempt(const struct scenario *scenario, struct scenario_part part)
{
    if (part.kind == SCENARIO_VM) {
        return is_client(scenario, part.index);
    }
    const struct scenario_part machine = machine_of(scenario, part);
    return machine.kind == SCENARIO_NODE && hosts_only_clients(scenario, machine.index);
}

bool servers_holds_spared(const struct scenario *scenario, struct scenario_part part)
{
    const struct scenario_part machine = machine_of(scenario, part);
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        bool holds = machine.kind == SCENARIO_VM
                         ? machine.index == vm
                         : machine.kind == SCENARIO_NODE && machine.index == scenario->vms[vm].node;
        if (holds && scenario_guest_has_spared(&scenario->vms[vm].guest)) {
            return true;
        }
    }
    return false;
}

/* ---- offers ---- */

uint32_t servers_offer_count(const struct scenario *scenario, uint32_t vm)
{
    const struct scenario_guest *guest = &scenario->vms[vm].guest;
    uint32_t count = 0;
    for (uint32_t i = 0; i < guest->program_count; i++) {
        count += guest->programs[i].offer_count;
    }
    return count;
}

const struct scenario_offer *servers_offer(const struct scenario *scenario, uint32_t vm,
                                           uint32_t index)
{
    const uint32_t count = servers_offer_count(scenario, vm);
    if (count == 0) {
        return NULL;
    }
    const struct scenario_program *program = scenario->vms[vm].guest.programs;
    for (index %= count; index >= program->offer_count; program++) {
        index -= program->offer_count;
    }
    return &program->offers[index];
}

/* Returns the offer number `nth` of the VM's service with this name. */
static struct server_command command_in(const struct scenario *scenario, uint32_t vm,
                                        const char *service, uint32_t nth)
{
    uint32_t index = nth;
    for (uint32_t i = 0; vm < scenario->vm_count && i < scenario->vms[vm].guest.program_count;
         i++) {
        const struct scenario_program *program = &scenario->vms[vm].guest.programs[i];
        if (strcmp(program->name, service) == 0 && nth < program->offer_count) {
            return (struct server_command){&program->offers[nth], vm, index};
        }
        index += program->offer_count;
    }
    return (struct server_command){0};
}

/* Returns how many of the service's offers a VM before `vm` has too. */
static uint32_t count_earlier_offers(const struct scenario *scenario, uint32_t vm,
                                     const struct scenario_program *program)
{
    uint32_t count = 0;
    for (uint32_t other = 0; other < vm; other++) {
        while (count < program->offer_count &&
               command_in(scenario, other, program->name, count).offer != NULL) {
            count++;
        }
    }
    return count;
}

struct server_command servers_command(const struct scenario *scenario, uint32_t number,
                                      uint32_t preferred)
{
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        for (uint32_t i = 0; i < scenario->vms[vm].guest.program_count; i++) {
            const struct scenario_program *program = &scenario->vms[vm].guest.programs[i];
            const uint32_t nth = count_earlier_offers(scenario, vm, program) + number;
            if (nth < program->offer_count) {
                const struct server_command own =
                    command_in(scenario, preferred, program->name, nth);
                return own.offer != NULL ? own : command_in(scenario, vm, program->name, nth);
            }
            number = nth - program->offer_count;
        }
    }
    return (struct server_command){0};
}

sim_time servers_undo_timeout(const struct scenario_offer *offer)
{
    return offer->timeout_ns + UNDO_OVERTIME_NS;
}
