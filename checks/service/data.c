/* checks/service/data.c - finds the data that VMs have lost, such as the writes before an unplanned
 * failover, and the times when data was at risk, as on a mirror without all its copies. Both go into
 * the record of service (service_private.h). */
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/cluster/judge_postcopy.h"
#include "checks/judge/judge_causes.h"
#include "checks/judge/storage/judge_disks.h"
#include "checks/judge/storage/judge_mirrors.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/values.h"
#include "checks/service/service_private.h"
#include "sim/basics.h"

/* ---- losses ---- */

static void add_loss(struct lack_record *record, const struct judge *judge, uint32_t vm,
                     enum lack_reason reason, sim_time at, int64_t amount)
{
    struct lack_interval loss = lack_interval_of(judge, lack_subject_vm(vm), reason, at, at);
    loss.amount = amount;
    lack_record_add(record, loss);
}

/* Adds the ledger records that were missing or damaged. Only their totals are known, so the losses get
 * the present time. */
static void add_records(struct lack_record *record, const struct judge *judge, uint32_t vm)
{
    const struct judge_disks *disks = judge_disks(judge, vm);
    if (disks->missing > 0) {
        add_loss(record, judge, vm, BY_MISSING_RECORDS, judge_now(judge), (int64_t)disks->missing);
    }
    if (disks->damaged > 0) {
        add_loss(record, judge, vm, BY_DAMAGED_RECORDS, judge_now(judge), (int64_t)disks->damaged);
    }
}

static void add_failovers(struct lack_record *record, const struct judge *judge, uint32_t vm)
{
    for (const struct judge_failover *each = judge_replica(judge, vm)->failover; each != NULL;
         each = each->earlier) {
        if (judge_failover_lost_writes(each)) {
            add_loss(record, judge, vm, BY_LOST_WRITES, each->began, each->lost);
            const uint32_t root = judge_lag_root(judge, vm, each);
            if (root != SIM_NONE) {
                record->items[record->count - 1].prolonged =
                    (struct lack_cause){.reason = BY_LOST_WRITES, .item = root};
            }
        }
        if (each->both_ran > 0) {
            struct lack_interval both = lack_interval_of(judge, lack_subject_vm(vm), BY_SECOND_SITE,
                                                         each->started, each->both_ran_until);
            both.amount = each->both_ran;
            lack_record_add(record, both);
        }
    }
}

/* ---- copies ---- */

static void add_replica(struct lack_record *record, const struct judge *judge, uint32_t vm)
{
    const struct judge_replica *replica = judge_replica(judge, vm);
    const sim_time now = judge_now(judge);
    for (uint32_t leg = 0; leg < ARRAY_LENGTH(replica->legs); leg++) {
        const struct judge_status status = judge_replica_status(replica, leg, now);
        if (status.known && status.health != REPLICA_NORMAL) {
            const enum lack_reason reason =
                status.health == REPLICA_CRITICAL ? BY_CRITICAL_REPLICA : BY_WARNED_REPLICA;
            struct lack_interval ailing = lack_interval_of(judge, lack_subject_vm(vm), reason,
                                                           status.unhealthy_since, SIM_NEVER);
            ailing.amount = now - min_i64(judge_replica_latest(replica, leg), now);
            lack_record_add(record, ailing);
        }
    }
}

/* Adds an interval if the replica's node is down but its health is still normal. The health changes
 * only when the next cycle fails. */
static void add_replica_host(struct lack_record *record, const struct judge *judge, uint32_t vm)
{
    const struct scenario_part part = {SCENARIO_VM, vm};
    const struct expression_value to = value_named(judge, part, "replica.to");
    if (!to.known || !value_is_word(judge, part, "replica.health", "normal")) {
        return;
    }

    const struct scenario_part node = scenario_find(judge_scenario(judge), to.word);
    if (node.kind == SCENARIO_NODE && !value_is_word(judge, node, "state", "running")) {
        lack_record_add(record, lack_interval_of(judge, lack_subject_vm(vm), BY_REPLICA_HOST_DOWN,
                                                 judge_now(judge), SIM_NEVER));
    }
}

static void add_pools(struct lack_record *record, const struct judge *judge)
{
    const struct scenario *scenario = judge_scenario(judge);
    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        for (const struct judge_ailment *each = judge_mirror(judge, i)->last_ailment; each != NULL;
             each = each->earlier) {
            lack_record_add(record,
                            lack_interval_of(judge, (struct lack_subject){SUBJECT_VOLUME, i},
                                             BY_MISSING_COPY, each->from, each->until));
        }
    }

    for (uint32_t i = 0; i < scenario->disk_count; i++) {
        if (judge_drive_state(judge, i) == POOL_DRIVE_RETIRED &&
            judge_drive_allocated(judge, i) > 0) {
            lack_record_add(record,
                            lack_interval_of(judge, (struct lack_subject){SUBJECT_DRIVE, i},
                                             BY_RETIRED_DRIVE, judge_now(judge), SIM_NEVER));
        }
    }
}

/* Adds the times when a VM had two instances, or when post-copy had split its memory between two nodes. */
static void add_instances(struct lack_record *record, const struct judge *judge)
{
    for (const struct second_copy *c = judge_second_copies(judge); c != NULL; c = c->next) {
        lack_record_add(record, lack_interval_of(judge, lack_subject_vm(c->vm), BY_SECOND_INSTANCE,
                                                 c->began, c->ended));
    }

    for (const struct judge_postcopy *p = judge_postcopies(judge); p != NULL; p = p->next) {
        struct lack_interval split =
            lack_interval_of(judge, lack_subject_vm(p->vm), BY_PAGES_AT_SOURCE, p->began, p->ended);
        split.amount = (int64_t)p->missing_pages;
        split.cause.item = p->item;
        lack_record_add(record, split);
    }
}

void data_add(struct lack_record *record, const struct judge *judge)
{
    for (uint32_t vm = 0; vm < judge_scenario(judge)->vm_count; vm++) {
        add_records(record, judge, vm);
        if (judge_replica(judge, vm) != NULL) {
            add_failovers(record, judge, vm);
            add_replica(record, judge, vm);
            add_replica_host(record, judge, vm);
        }
    }
    add_pools(record, judge);
    add_instances(record, judge);
}
