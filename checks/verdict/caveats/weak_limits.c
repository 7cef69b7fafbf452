/* checks/verdict/caveats/weak_limits.c - warns of expectations about VMs that hold, but prove less than
 * they seem to. For example, `db.node != web.node` holds at the end, although both VMs shared a node
 * for a time.
 *
 * Each `describe_` function writes the clause of its caveat for one VM, or nothing if the caveat does
 * not apply. */
#include "base/quantity.h"
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/facts.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_layouts.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/values.h"
#include "checks/verdict/caveats/caveat_sources.h"
#include "language/expression/expectation_reads.h"
#include "language/part_labels.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/timeline/scenario_end.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <string.h>

static struct scenario_part vm_part(uint32_t vm)
{
    return (struct scenario_part){SCENARIO_VM, vm};
}

static const char *name_of(const struct uncovered *uncovered, uint32_t vm)
{
    return uncovered->run->scenario->vms[vm].label.shown;
}

static bool is_running(const struct uncovered *uncovered, uint32_t vm)
{
    return judge_vm(uncovered->run->judge, vm)->state == JUDGE_VM_RUNNING;
}

static void describe_reverted_disks(struct report_text *clause, const struct uncovered *uncovered,
                                    uint32_t vm)
{
    const struct scenario *scenario = uncovered->run->scenario;
    if (scenario->vms[vm].guest.ledger_count == 0 || !scenario->vms[vm].running) {
        return;
    }

    for (uint32_t i = 0; i < scenario->item_count && clause->length == 0; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        const struct judge_item *facts = judge_item(uncovered->run->judge, i);
        if (action_has(item, ACTION_REVERTS_DISKS) && item_target_vm(item) == vm &&
            facts->ended_at != SIM_NEVER && facts->outcome == OUTCOME_SUCCEEDED &&
            covers_have(&uncovered->covers, vm_part(vm), "ledger.missing")) {
            report_add(clause,
                       "`ledger.missing` of %s leaves out the records that the `%s` discarded",
                       name_of(uncovered, vm), action_of(item)->word);
        }
    }
}

/* Describes a limit on a VM that never ran. Only a limit that names the VM counts, because a pattern
 * may well match VMs that are off. */
static void describe_unstarted_vm(struct report_text *clause, const struct uncovered *uncovered,
                                  uint32_t vm)
{
    if (uncovered->run->scenario->vms[vm].running ||
        judge_vm(uncovered->run->judge, vm)->node != SIM_NONE ||
        covers_expect(&uncovered->covers, vm_part(vm), "@(state|group)")) {
        return;
    }

    for (uint32_t i = 0; i < uncovered->covers.count && clause->length == 0; i++) {
        const struct cover *cover = &uncovered->covers.items[i];
        if (scenario_same_part(cover->part, vm_part(vm)) && cover->is_named && !cover->expects &&
            cover->property->type == PROPERTY_QUANTITY) {
            report_add(clause, "%s never ran, so the limit on its `%s` tested nothing",
                       name_of(uncovered, vm), cover->property->name);
        }
    }
}

/* Describes a run that ended while the VM's node was isolated. An expectation on the VM's outages makes
 * this caveat needless, because it is also tried after the world has settled. A sweep with its own
 * `end` does not try that. */
static void describe_isolation(struct report_text *clause, const struct uncovered *uncovered,
                               uint32_t vm)
{
    const struct scenario *scenario = uncovered->run->scenario;
    const struct scenario_part node = {SCENARIO_NODE, judge_vm(uncovered->run->judge, vm)->node};
    if (!is_running(uncovered, vm) || scenario->vms[vm].cluster == SIM_NONE ||
        !value_is_word(uncovered->run->judge, node, "membership", "isolated") ||
        covers_expect(&uncovered->covers, node, "membership")) {
        return;
    }

    const bool was_tried =
        scenario->sweep.source == NULL || scenario_end_is_default(&scenario->end);
    if (!was_tried || !any_expectation_reads_outages(scenario, vm_part(vm))) {
        report_add(clause,
                   "the run ended while %s was isolated, before the cluster had acted on %s",
                   part_shown(scenario, node), name_of(uncovered, vm));
    }
}

/* Returns the start of a phase that raises a value above `base`, and that the run has not reached;
 * otherwise 0. Daily phases do not count, because a scenario need not mean to test all hours. */
static sim_time find_unreached(const struct uncovered *uncovered,
                               const struct scenario_phases *phases, int64_t base)
{
    for (uint32_t i = 0; i < phases->count; i++) {
        const struct scenario_phase *phase = &phases->items[i];
        if (phase->at_ns != QUANTITY_ABSENT && phase->at_ns >= judge_now(uncovered->run->judge) &&
            phase->value > base) {
            return phase->at_ns;
        }
    }
    return 0;
}

static void describe_unreached_phase(struct report_text *clause, const struct uncovered *uncovered,
                                     uint32_t vm)
{
    const struct scenario_guest *guest = &uncovered->run->scenario->vms[vm].guest;
    sim_time start =
        max_i64(find_unreached(uncovered, &guest->demand.phases, guest->demand.size_bytes),
                find_unreached(uncovered, &guest->dirty.phases, guest->dirty.rate_bps));
    for (uint32_t i = 0; i < guest->writer_count && start == 0; i++) {
        start =
            find_unreached(uncovered, &guest->writers[i].phases, guest->writers[i].touch_per_hour);
    }
    for (uint32_t i = 0; i < guest->io_count && start == 0; i++) {
        start = find_unreached(uncovered, &guest->io[i].phases, guest->io[i].requests_per_hour);
    }

    char figure[REPORT_FIGURE_BYTES];
    if (start > 0 && uncovered->covers.count > 0 && uncovered->run->ending != RUN_ENDS_AT_UNTIL) {
        report_add(clause, "the run ended before the busier phase of %s at %s",
                   name_of(uncovered, vm), report_moment(start, figure));
    }
}

/* Describes a disk that was added during the run and is not replicated. The replica's properties do not
 * show such a disk. */
static void describe_added_disk(struct report_text *clause, const struct uncovered *uncovered,
                                uint32_t vm)
{
    const struct scenario_vm *own = &uncovered->run->scenario->vms[vm];
    for (uint32_t i = 0; i < own->disk_count && clause->length == 0; i++) {
        if (own->disks[i].is_created && !own->disks[i].replicate &&
            judge_disk_is_attached(uncovered->run->judge, vm, i) &&
            covers_have(&uncovered->covers, vm_part(vm), "replica.*")) {
            report_add(clause, "the disk that was added to %s is not replicated",
                       name_of(uncovered, vm));
        }
    }
}

/* Describes a VM without a replica, which a pattern on the age of all replicas silently leaves out. */
static void describe_missing_replica(struct report_text *clause, const struct uncovered *uncovered,
                                     uint32_t vm)
{
    const struct scenario *scenario = uncovered->run->scenario;
    for (uint32_t i = 0;
         i < scenario->expect_count && judge_replica(uncovered->run->judge, vm) == NULL; i++) {
        const struct expression *holds = scenario->expect[i].holds;
        for (uint32_t k = 0; holds != NULL && k < holds->reference_count; k++) {
            if (strcmp(holds->references[k].part_text, "vms/*") == 0 &&
                strstr(holds->references[k].property_text, "replica.age") != NULL) {
                report_add(clause, "`vms/*.%s` leaves out %s, which has no replica",
                           holds->references[k].property_text, name_of(uncovered, vm));
                return;
            }
        }
    }
}

/* Returns whether two VMs that began on different nodes have met on one. */
static bool have_met(const struct run_evidence *run, uint32_t first, uint32_t second)
{
    uint32_t nodes[] = {run->scenario->vms[first].node, run->scenario->vms[second].node};
    if (nodes[0] == nodes[1]) {
        return false;
    }
    for (const struct outage *o = judge_outages(run->judge); o != NULL && nodes[0] != nodes[1];
         o = o->next) {
        if ((o->vm == first || o->vm == second) && o->to != SIM_NONE) {
            nodes[o->vm == second] = o->to;
        }
    }
    return nodes[0] == nodes[1];
}

/* Describes two VMs that shared a node for a time. `db.node != web.node` misses that, because it is
 * read only at the end. */
static void describe_shared_node(struct report_text *clause, const struct uncovered *uncovered,
                                 uint32_t vm)
{
    const struct scenario *scenario = uncovered->run->scenario;
    for (uint32_t i = 0; i < scenario->expect_count && clause->length == 0; i++) {
        const struct expression *holds = scenario->expect[i].holds;
        if (scenario->expect[i].kind != SCENARIO_EXPECT_THAT || holds->reference_count != 2 ||
            holds->root->op != EXPRESSION_UNEQUAL) {
            continue;
        }

        const struct scenario_part other = holds->references[1].part;
        if (other.kind == SCENARIO_VM && expression_reads(holds, vm_part(vm), "node") &&
            expression_reads(holds, other, "node") && have_met(uncovered->run, vm, other.index)) {
            report_add(clause,
                       "%s and %s shared a node for a time, which only `always` would notice",
                       name_of(uncovered, vm), name_of(uncovered, other.index));
        }
    }
}

void weak_limits_add(struct verdict_list *list, const struct uncovered *uncovered)
{
    static const struct vm_question questions[] = {
        {CAVEAT_REVERTED_DISKS, describe_reverted_disks},
        {CAVEAT_UNSTARTED_VM, describe_unstarted_vm},
        {CAVEAT_EARLY_END, describe_isolation},
        {CAVEAT_EARLY_END, describe_unreached_phase},
        {CAVEAT_UNPROTECTED, describe_added_disk},
        {CAVEAT_UNPROTECTED, describe_missing_replica},
        {CAVEAT_UNTESTED_LIMIT, describe_shared_node},
        {0},
    };
    caveat_cases_ask(list, uncovered, questions);
}
