/* testbed/world/world_alarm.c - tells the guests of a scaled run when a storage outage may begin.
 *
 * A run that is scaled by N issues only one in N disk requests, so a short outage can fall between
 * two requests and go unseen. This file listens for the records of faults, actions and changes in
 * the cluster, and raises the disk alarm. The guests then send extra test requests for some seconds
 * (vm/guest/disk_probe.h). For example, when a link goes down for 2 s, a test request measures the
 * stall although the guest's next regular request is 10 s away.
 *
 * The listeners also inform the run's weights, which let one request load a disk like N requests
 * (sim/kernel/weights.h). An unscaled run has neither weights nor an alarm. */
#include "cluster/migration/migration_records.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/scenario_timeline.h"
#include "sim/basics.h"
#include "testbed/world/world_private.h"
#include "vm/guest/disk_probe.h"

#include <string.h>

/* The records that may precede a storage outage. An outage begins within seconds of a fault, an
 * action or one of these records. */
static const char *const omens[] = {
    "fault.stops",    "machine.state",  "net.link_state",   "connection.struck", "cluster.member",
    "cluster.quorum", "volume.mounted", "volume.unmounted", "volume.access",     "mirror.drive",
    "share.served",   "lun.lost",       "snapshot.step",
};

static void on_omen(void *context, const struct record *record)
{
    const struct world *world = context;
    (void)record;
    disk_alarm_raise(world->alarm, OMEN_CHANGE);
}

/* Has a guest write once before it migrates, so that the pause has recent changes to store
 * (disk_probe.h B5). A new instance is the early sign of a migration, because the target creates its
 * instance while the source still runs the VM. */
static void on_instance(void *context, const struct record *record)
{
    const struct world *world = context;
    disk_alarm_departure(world->alarm, record->origin);
}

/* Tells the weights that a paused VM hands its disks to the target. The requests of that step then
 * compete with the load of the other guests, as they would in an unscaled run (weights.h W6). */
static void on_migration_step(void *context, const struct record *record)
{
    const struct world *world = context;
    if (record_says(record, MIGRATION_STEP_DISKS)) {
        weights_begin_hand_over(weights_of(world->sim));
    }
}

static bool slows_for_a_while(const struct scenario_fault *fault)
{
    return fault->for_ns > 0 &&
           (fault->value[FAULT_DISK_LATENCY] > 0 || fault->value[FAULT_DISK_THROTTLE] > 0);
}

/* Raises the alarm when an action starts. Live migrations and drains are exempt: a migrated VM
 * sends a test request when it arrives, and no other VM is affected.
 *
 * If the action slows a disk for a while, the weights learn when the fault will end. A slowed request
 * stands for N, and would otherwise keep the disk busy long after the fault (weights.h W5). */
static void on_action(void *context, const struct record *record)
{
    const struct world *world = context;
    const struct action_starts_fields *said = record_fields(record);
    const struct scenario_item *item = &world->scenario->timeline[said->number - 1];
    if (item->kind == SCENARIO_FAULT && slows_for_a_while(&item->action.fault)) {
        weights_expect_relief(weights_of(world->sim), record->time + item->action.fault.for_ns);
    }
    if (item->kind != SCENARIO_MIGRATE && !scenario_action_moves_many(item->kind)) {
        disk_alarm_raise(world->alarm, OMEN_ORDER);
    }
}

/* Raises the alarm when a fault starts. A mirror spreads a disk over many drives, so the fault may
 * affect only a part of the disk, for which the test requests have to search. */
static void on_fault(void *context, const struct record *record)
{
    const struct world *world = context;
    (void)record;
    disk_alarm_raise(world->alarm,
                     scenario_has_mirrors(world->scenario) ? OMEN_PARTIAL_FAULT : OMEN_FAULT);
}

void world_add_alarm(struct world *world)
{
    if (weights_of(world->sim) != NULL) {
        world->alarm = disk_alarm_new(world->sim, world->control_origin);
    }
}

void world_connect_alarm(struct world *world)
{
    if (world->alarm == NULL) {
        return;
    }
    for (size_t i = 0; i < ARRAY_LENGTH(omens); i++) {
        const uint32_t kind = recorder_kind_find(world->recorder, omens[i]);
        SIM_ASSERT(kind != SIM_NONE);
        recorder_listen(world->recorder, kind, on_omen, world);
    }
    recorder_listen(world->recorder, recorder_kind_find(world->recorder, "vm.created"), on_instance,
                    world);
    recorder_listen(world->recorder, recorder_kind_find(world->recorder, "migration.step"),
                    on_migration_step, world);
    recorder_listen(world->recorder, world->record_base + RUN_FAULT_STARTS, on_fault, world);
    recorder_listen(world->recorder, world->record_base + RUN_ACTION_STARTS, on_action, world);
}
