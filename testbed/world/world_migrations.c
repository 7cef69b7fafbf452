/* testbed/world/world_migrations.c - turns a migration of the timeline into the order of a node. */
#include "language/hosts/scenario_machines.h"
#include "language/rules/layout_rules.h"
#include "language/rules/policy_rules.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "rt/reason.h"
#include "testbed/world/services/service_orders.h"
#include "testbed/world/storage/world_layouts.h"

#include <stdio.h>

/* Fills in where the migration moves the VM's disks. Returns NULL, or the reason for a refusal. */
static const char *plan_storage(struct world *world, const struct scenario_migrate *migrate,
                                uint32_t source, uint32_t target, struct migration_order *order)
{
    const struct scenario_destination to = {.source = migrate->source,
                                            .key = "storage",
                                            .vm = migrate->vm,
                                            .disk = SIM_NONE,
                                            .place = migrate->storage,
                                            .node = target};
    const struct vm_layout *layout = world_layout_at_first_site(world, source, to.vm);
    if (layout == NULL) {
        return REASON(
            NODE_DOWN,
            "refused: the VM is at the site of its replica, or the source does not run the "
            "storage service");
    }
    order->locations = world_plan_move(world, &to, layout->current);
    return NULL;
}

const char *world_describe_migration(struct world *world, uint32_t item, uint32_t source,
                                     uint32_t target, struct migration_order *out)
{
    const struct scenario *scenario = world->scenario;
    SIM_ASSERT(item < scenario->item_count);
    const struct scenario_migrate *migrate = &scenario->timeline[item].action.migrate;
    const struct scenario_vm *vm = &scenario->vms[migrate->vm];

    if (source == target) {
        return REASON(WRONG_STATE, "refused: the VM is on that node");
    }
    const char *processor = world_refuses_vm(world, migrate->vm, target);
    if (processor != NULL) {
        return arena_print(&world->arena,
                           REASON(INCOMPATIBLE, "refused: %s has %s than the VM was booted on%s"),
                           scenario->nodes[target].name, processor,
                           vm->cluster != SIM_NONE ? "; `fail-over` boots it there" : "");
    }

    enum scenario_when_busy busy = migrate->when_busy == SCENARIO_AS_NODE
                                       ? scenario->nodes[source].migration.when_busy
                                       : migrate->when_busy;
    *out = (struct migration_order){
        .request = item + 1,
        .policy = policy_rules_policy(&migrate->policy),
        .compress_workers =
            migrate->compress.source != NULL ? (uint32_t)migrate->compress.workers : 0,
        .compresses_as_node = migrate->compress.source == NULL,
        .time_limit_ns = migrate->time_limit_ns == QUANTITY_ABSENT ? 0 : migrate->time_limit_ns,
        .priority = (uint32_t)migrate->priority,
        .quick = scenario->timeline[item].kind == SCENARIO_QUICK_MIGRATE,
        .skips_zeroes = migrate->zero_pages == SCENARIO_ZEROES_SKIPPED,
        .queue_when_busy = busy == SCENARIO_QUEUE,
        .announcement = {(uint32_t)vm->announce.count, vm->announce.spacing_ns,
                         vm->announce.step_ns, vm->announce.spacing_max_ns},
    };

    (void)snprintf(out->vm, sizeof out->vm, "%s", vm->name);
    world_migration_peer(world, source, &migrate->over, target, &out->self);
    world_migration_peer(world, target, &migrate->over, source, &out->target);
    return migrate->storage != NULL ? plan_storage(world, migrate, source, target, out) : NULL;
}
