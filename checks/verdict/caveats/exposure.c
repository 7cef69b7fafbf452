/* checks/verdict/caveats/exposure.c - compares what items act on with what the subjects of expectations use. */
#include "checks/verdict/caveats/exposure.h"

#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/facts.h"
#include "checks/judge/fault_effects.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_layouts.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/values.h"
#include "checks/verdict/caveats/software_vms.h"
#include "checks/verdict/fault_caveats.h"
#include "language/expression/expectation_reads.h"
#include "language/hosts/scenario_networks.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/action.h"
#include "language/timeline/fault_parts.h"
#include "language/timeline/item.h"
#include "language/timeline/scenario_expect.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <stdlib.h>

/* The covers that are looked at together (E4). */
enum group { ALL_COVERS, FIGURES_OF_VMS, FIGURES_OF_ORDERS };

struct subjects {
    enum group group;
    const struct cover *first;                  /* NULL if the group has no cover. */
    bool limits_downtime, limits_only_downtime; /* A cover allows some downtime, or each does. */
    const struct run_evidence *run;
    const struct scenario *scenario;
    bool *
        has[SCENARIO_PART_KINDS]; /* The subjects and the parts that they use, by kind and index. */
    sim_time *left_at; /* For each node that is not in `has`: until when a subject used it, or 0. */
    bool uses_all;     /* No item can miss by its place. */
    bool uses_arrays, has_disk_load, has_stalled, has_moved;
    bool has_only_orders, has_only_moves;
    bool has_software;    /* A subject is one of software_vms.h. */
    sim_time from, until; /* When the orders among the subjects ran. */
};

/* ---- what the subjects use (E1) ---- */

static bool uses(const struct subjects *s, struct scenario_part part)
{
    return s->has[part.kind] == NULL || s->has[part.kind][part.index];
}

static void add(const struct subjects *s, enum scenario_part_kind kind, uint32_t index)
{
    if (s->has[kind] != NULL && index != SIM_NONE) {
        s->has[kind][index] = true;
    }
}

static void add_part(void *context, struct scenario_part part)
{
    add(context, part.kind, part.index);
}

static void add_former_node(const struct subjects *s, uint32_t node, sim_time until)
{
    if (node != SIM_NONE) {
        s->left_at[node] = max_i64(s->left_at[node], until);
    }
}

/* Returns whether the subjects use the part at this instant or later. A fault of a sweep, which has
 * no start in this run, can come at any time. */
static bool uses_from(const struct subjects *s, struct scenario_part part, sim_time at)
{
    return uses(s, part) || (part.kind == SCENARIO_NODE && s->left_at[part.index] > 0 &&
                             (at == SIM_NEVER || at <= s->left_at[part.index]));
}

/* Returns whether a node can spread a migration over several networks. */
static bool has_several_streams(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const struct scenario_migration_rules *rules = &scenario->nodes[i].migration;
        if (rules->streams > 1 || rules->transport == SCENARIO_TRANSPORT_SMB) {
            return true;
        }
    }
    return false;
}

static void add_item(struct subjects *s, uint32_t index)
{
    const struct scenario_item *item = &s->scenario->timeline[index];
    const struct judge_item *facts = judge_item(s->run->judge, index);
    const bool is_move = scenario_action_moves_one(item->kind);
    s->has_only_orders &= item_is_order(item);
    s->has_only_moves &= is_move;
    s->uses_all |= !is_move && item->kind != SCENARIO_PING && item->kind != SCENARIO_REQUEST;
    s->from = min_i64(s->from, facts->started_at);
    s->until = max_i64(s->until, facts->ended_at);

    if (is_move) {
        /* A migration that failed, or left its first network, has met something. */
        const struct scenario_indices over = item->action.migrate.over;
        s->uses_all |= facts->outcome != OUTCOME_SUCCEEDED || facts->migration.network == SIM_NONE;
        s->has_only_moves &= over.count > 0 && over.items[0] == facts->migration.network;
        s->has_only_moves &= !has_several_streams(s->scenario);
        add(s, SCENARIO_VM, item->action.migrate.vm);
        add(s, SCENARIO_NETWORK, facts->migration.network);
    } else {
        item_each_part(item, add_part, s);
    }
}

/* Adds the VMs on which software depends. Its guests may log in to any array themselves. */
static void add_software(struct subjects *s, struct scenario_part part)
{
    s->has_only_orders = s->has_only_moves = false;
    s->has_software = s->uses_arrays = s->has_disk_load = s->has_stalled = true;
    for (uint32_t vm = 0; vm < s->scenario->vm_count; vm++) {
        if (software_uses_vm(s->run->judge, part, vm)) {
            add(s, SCENARIO_VM, vm);
        }
    }
    for (uint32_t lun = 0; lun < scenario_part_count(s->scenario, SCENARIO_LUN); lun++) {
        add(s, SCENARIO_LUN, lun);
    }
}

static bool is_in_group(const struct subjects *s, const struct cover *cover)
{
    const struct scenario_item *item =
        cover->part.kind == SCENARIO_ACTION ? &s->scenario->timeline[cover->part.index] : NULL;
    if (s->group == ALL_COVERS || cover->property->type != PROPERTY_QUANTITY || cover->expects) {
        return s->group == ALL_COVERS;
    }
    if (item != NULL && software_is_part(s->scenario, cover->part)) {
        return s->group == FIGURES_OF_VMS && scenario_workload_of(item) != NULL;
    }
    if (s->group == FIGURES_OF_ORDERS) {
        return item != NULL && item_is_order(item);
    }
    return item != NULL ? action_of(item)->is_traffic : cover->part.kind == SCENARIO_VM;
}

static void add_cover(struct subjects *s, const struct cover *cover)
{
    if (s->first == NULL) {
        s->first = cover;
    }
    const bool allows_downtime =
        !cover->is_at_limit && cover->part.kind == SCENARIO_VM &&
        property_measures(cover->property, MEASURE(LACK_RUNNING, GAUGE_TIME));
    s->limits_downtime |= allows_downtime;
    s->limits_only_downtime &= allows_downtime;
    if (software_is_part(s->scenario, cover->part)) {
        add_software(s, cover->part);
        if (cover->part.kind != SCENARIO_VM) {
            return;
        }
    }
    if (cover->part.kind == SCENARIO_ACTION) {
        add(s, SCENARIO_ACTION, cover->part.index);
        add_item(s, cover->part.index);
        return;
    }

    s->has_only_orders = s->has_only_moves = false;
    s->uses_all |= cover->part.kind != SCENARIO_VM ||
                   (cover->is_at_limit &&
                    property_measures(cover->property, MEASURE(LACK_RUNNING, GAUGE_TIME) |
                                                           MEASURE(LACK_RUNNING, GAUGE_BOOTS))) ||
                   cover_is_about(cover, "@(memory.*|node|owner)") ||
                   (cover->is_watched &&
                    s->scenario->expect[cover->expectation].kind != SCENARIO_EXPECT_WITHIN);
    add_part(s, cover->part);
}

static void add_place(struct subjects *s, struct scenario_part part)
{
    const struct scenario_place place = scenario_place(s->scenario, part);
    s->uses_arrays |= place.server.kind == SCENARIO_SAN;
    s->uses_all |= scenario_place_is_mirror(place);
    add_part(s, part);
    add(s, SCENARIO_LUN, place.lun);

    /* The coordinator of a shared volume serves all its VMs. */
    if (place.holds_files && place.cluster != SIM_NONE) {
        const struct expression_value coordinator = value_named(s->run->judge, part, "coordinator");
        s->uses_all |=
            s->has_disk_load &&
            (!coordinator.known || value_named(s->run->judge, part, "takeovers").number > 0);
        if (coordinator.known) {
            add_part(s, scenario_find(s->scenario, coordinator.word));
        }
    }
}

/* Adds the node of a replica. One that has had trouble, or whose site has shared storage or a
 * further replica, may use any part. */
static void add_replica(struct subjects *s, struct scenario_part vm)
{
    const struct expression_value to = value_named(s->run->judge, vm, "replica.to");
    s->uses_all |= !to.known || s->scenario->san_count > 0 || s->scenario->volume_count > 0 ||
                   value_named(s->run->judge, vm, "replica.errors").number > 0 ||
                   value_named(s->run->judge, vm, "replica.missed").number > 0 ||
                   value_named(s->run->judge, vm, "replica.extended.state").known;
    if (to.known) {
        add_part(s, scenario_find(s->scenario, to.word));
    }
}

/* The guests of PCs use more than the scenario shows. */
static void add_vm(struct subjects *s, uint32_t index)
{
    const struct scenario_vm *vm = &s->scenario->vms[index];
    const struct judge *judge = s->run->judge;
    const int64_t stall =
        value_named(s->run->judge, (struct scenario_part){SCENARIO_VM, index}, "io.longest-stall")
            .number;
    s->uses_all |= (vm->guest.machine != SCENARIO_MODEL && !s->has_software) || stall >= SIM_S;
    s->has_stalled |= stall >= 100 * SIM_MS;

    add(s, SCENARIO_NODE, judge_vm(judge, index)->node);
    if (judge_replica(judge, index) != NULL) {
        add_replica(s, (struct scenario_part){SCENARIO_VM, index});
    }
    s->has_disk_load |= vm->guest.ledger_count + vm->guest.io_count > 0;
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        add_place(s, vm->disks[i].on);
        add_place(s, judge_disk_location(judge, index, i)->on);
    }
}

/* Adds the nodes that VMs have left, and those to which they were sent. A migration needs both its
 * nodes until it has ended, which for post-copy is after the VM's pause. */
static void add_former_nodes(struct subjects *s)
{
    const struct judge *judge = s->run->judge;
    for (const struct outage *o = judge_outages(judge); o != NULL; o = o->next) {
        if (s->has[SCENARIO_VM][o->vm]) {
            s->has_moved = true;
            add_former_node(s, o->from, o->ended);
            add_former_node(s, o->to, o->ended);
        }
    }
    for (const struct own_move *move = judge_own_moves(judge); move != NULL; move = move->next) {
        if (s->has[SCENARIO_VM][move->vm] && move->request != 0) {
            add_former_node(s, move->from, move->ended);
            add_former_node(s, move->to, move->ended);
        }
    }

    for (uint32_t i = 0; i < s->scenario->item_count; i++) {
        const struct scenario_item *item = &s->scenario->timeline[i];
        const struct judge_item *facts = judge_item(judge, i);
        if (scenario_action_moves_one(item->kind) && s->has[SCENARIO_VM][item->action.migrate.vm]) {
            s->uses_all |= item->action.migrate.to == SIM_NONE;
            add_former_node(s, item->action.migrate.to, facts->ended_at);
            if (facts->started_at != SIM_NEVER) {
                add_former_node(s, facts->migration.from_node, facts->ended_at);
            }
        }
    }
}

/* Returns whether a subject was down, or another VM was down for more than just its fault (E3). */
static bool has_harmed_vm(const struct subjects *s, const struct lack_record *record)
{
    for (uint32_t i = 0; i < record->count; i++) {
        const struct lack_interval *each = &record->items[i];
        if (each->subject.kind == SUBJECT_VM && each->lack == LACK_RUNNING &&
            (each->cause.reason != BY_PAUSE || each->amount >= LACK_NOTABLE_NS) &&
            (s->has[SCENARIO_VM][each->subject.index] || !each->cause.is_just_the_fault)) {
            return true;
        }
    }
    return false;
}

static void subjects_open(struct subjects *s, const struct uncovered *uncovered, enum group group)
{
    static const enum scenario_part_kind kinds[] = {SCENARIO_NETWORK, SCENARIO_NODE,
                                                    SCENARIO_VM,      SCENARIO_ACTION,
                                                    SCENARIO_LUN,     SCENARIO_VOLUME};
    const struct scenario *scenario = uncovered->run->scenario;
    *s = (struct subjects){.group = group,
                           .limits_only_downtime = true,
                           .run = uncovered->run,
                           .scenario = scenario,
                           .has_only_orders = true,
                           .has_only_moves = true,
                           .from = SIM_NEVER};
    for (size_t i = 0; i < ARRAY_LENGTH(kinds); i++) {
        s->has[kinds[i]] =
            checked_calloc((size_t)scenario_part_count(scenario, kinds[i]) + 1, sizeof(bool));
    }
    s->left_at = checked_calloc((size_t)scenario->node_count + 1, sizeof *s->left_at);

    for (uint32_t i = 0; i < uncovered->covers.count; i++) {
        if (is_in_group(s, &uncovered->covers.items[i])) {
            add_cover(s, &uncovered->covers.items[i]);
        }
    }
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        if (s->has[SCENARIO_VM][vm]) {
            add_vm(s, vm);
        }
    }
    add_former_nodes(s);
    s->uses_all |= has_harmed_vm(s, &uncovered->record);
}

static void subjects_close(struct subjects *s)
{
    for (uint32_t kind = 0; kind < SCENARIO_PART_KINDS; kind++) {
        free(s->has[kind]);
    }
    free(s->left_at);
}

/* ---- what items miss (E2) ---- */

/* Only migrations are known to use just one network. */
static bool uses_any_network(const struct subjects *s)
{
    return !s->has_only_moves || s->uses_arrays || s->scenario->line_count > 0 ||
           (s->scenario->cluster_count > 0 && s->scenario->sweep.source != NULL);
}

static bool uses_target(const struct subjects *s, const struct scenario_fault *fault,
                        struct scenario_part part, sim_time at)
{
    switch (part.kind) {
    case SCENARIO_LINK: {
        const struct scenario_link *link = &s->scenario->links[part.index];
        return uses_from(s, link->machine, at) &&
               (uses_any_network(s) || s->has[SCENARIO_NETWORK][link->network]);
    }
    case SCENARIO_NETWORK:
        return uses_any_network(s) || uses(s, part);
    case SCENARIO_SAN:
        return s->uses_arrays && (s->has_disk_load || judge_outages(s->run->judge) != NULL);
    case SCENARIO_CONTROLLER:
        return s->uses_arrays && (s->has_stalled || fault->value[FAULT_CRASH] == QUANTITY_ABSENT);
    default:
        return uses_from(s, part, at);
    }
}

static bool is_volume_order(const struct scenario_item *item)
{
    return item->kind == SCENARIO_BACKUP || item->kind == SCENARIO_MAINTENANCE ||
           item->kind == SCENARIO_REDIRECT || item->kind == SCENARIO_MOVE_VOLUME;
}

static void keep_volume(void *context, struct scenario_part part)
{
    if (part.kind == SCENARIO_VOLUME) {
        *(struct scenario_part *)context = part;
    }
}

/* Returns a part that the item acts on, if the subjects use none of them. Else returns ANY_PART. */
static struct scenario_part find_unused_part(const struct subjects *s,
                                             const struct scenario_item *item, sim_time at)
{
    struct scenario_part part = ANY_PART;
    if (item->kind == SCENARIO_FAULT && item->action.fault.value[FAULT_CLAIMS] == QUANTITY_ABSENT) {
        const struct scenario_parts targets = fault_targets(&item->action.fault);
        for (uint32_t i = 0; i < targets.count; i++) {
            if (uses_target(s, &item->action.fault, targets.items[i], at)) {
                return ANY_PART;
            }
        }
        return targets.count > 0 ? targets.items[0] : ANY_PART;
    }

    if (scenario_action_moves_one(item->kind)) {
        part = (struct scenario_part){SCENARIO_VM, item->action.migrate.vm};
    } else if (item->kind == SCENARIO_BULK && !uses_any_network(s) &&
               item_optional_index(item, "over") != SIM_NONE) {
        part = (struct scenario_part){SCENARIO_NETWORK, item_index(item, "over")};
    } else if (item->kind == SCENARIO_POWER) {
        part = item->action.power.machine;
    } else if (is_volume_order(item)) {
        item_each_part(item, keep_volume, &part);
    }
    return uses_from(s, part, at) ? ANY_PART : part;
}

/* Returns whether the effect of an item ends with it, unlike that of a crash. */
static bool leaves_no_trace(const struct scenario_item *item)
{
    return item->kind == SCENARIO_BULK ||
           (item->kind == SCENARIO_FAULT && item->action.fault.target == SCENARIO_FAULT_LINK);
}

static bool is_swept(const struct subjects *s, uint32_t item)
{
    return s->scenario->sweep.source != NULL && s->scenario->sweep.item == item;
}

/* Appends why the item has missed, or nothing. */
static void describe_item(struct report_text *clause, const struct subjects *s, uint32_t index)
{
    const struct scenario_item *item = &s->scenario->timeline[index];
    const struct judge_item *facts = judge_item(s->run->judge, index);
    const bool is_timed = s->has_only_orders && item->trigger == SCENARIO_AT &&
                          item->repetitions == 1 && facts->started_at != SIM_NEVER;
    if (s->has[SCENARIO_ACTION][index]) {
        return;
    }

    /* Beside other expectations, a crash or a cut is meant for those and not for the orders. */
    if (s->group == FIGURES_OF_ORDERS &&
        (!leaves_no_trace(item) || (item->kind == SCENARIO_FAULT &&
                                    item->action.fault.value[FAULT_DOWN] != QUANTITY_ABSENT))) {
        return;
    }

    const char *subject = scenario_part_name(s->scenario, s->first->part);
    struct scenario_part unused;
    if (s->uses_all) {
        unused = ANY_PART;
    } else {
        unused = find_unused_part(s, item, is_swept(s, index) ? SIM_NEVER : facts->started_at);
    }
    /* A reader does not know the name of an item that has no `as`. */
    struct report_text name = {0};
    char at[REPORT_FIGURE_BYTES];
    report_add(&name, "%s", item->given);
    if (!item->named && !is_swept(s, index) && facts->started_at != SIM_NEVER) {
        report_add(&name, " (the %s at %s)", scenario_action_word(item->kind),
                   report_time(facts->started_at, at));
    }

    if (s->uses_arrays && (unused.kind == SCENARIO_SAN || unused.kind == SCENARIO_CONTROLLER)) {
        report_add(
            clause,
            "%s did not test `%s.%s`: it acted on %s, and no disk request of %s waited for that",
            name.bytes, subject, s->first->property->name, scenario_part_name(s->scenario, unused),
            subject);
    } else if (unused.kind != SCENARIO_NO_PART) {
        report_add(clause, "%s did not test `%s.%s`: it acted on %s, which %s was not using",
                   name.bytes, subject, s->first->property->name,
                   scenario_part_name(s->scenario, unused), subject);
    } else if (is_timed && facts->started_at > s->until) {
        report_add(clause, "%s began only after %s had ended", name.bytes, subject);
    } else if (is_timed && facts->ended_at < s->from && leaves_no_trace(item)) {
        report_add(clause, "%s had ended before %s began", name.bytes, subject);
    } else if (s->limits_only_downtime && !s->has_moved &&
               (item->kind == SCENARIO_PATCH || item->kind == SCENARIO_PAUSE_NODE ||
                item->kind == SCENARIO_FAIL_OVER || item->kind == SCENARIO_DRAIN)) {
        report_add(clause, "%s did not test `%s.%s`: it did not move %s", name.bytes, subject,
                   s->first->property->name, subject);
    }
}

/* Returns whether an item is there only for its effect on others. */
static bool is_disturbance(const struct scenario_item *item)
{
    return item_role_of(item) == ITEM_BREAKS || item->kind == SCENARIO_BULK ||
           item->kind == SCENARIO_POST_COPY;
}

/* What the items of one class have done. */
struct tally {
    uint32_t count, missed;
    const char *first;
    struct report_text clause;
};

/* Counts the items of a class that have started, and the fault of a sweep. */
static struct tally tally_of(const struct subjects *s,
                             bool (*is_of_class)(const struct scenario_item *item))
{
    struct tally tally = {0};
    for (uint32_t i = s->scenario->state_item_count; i < s->scenario->item_count; i++) {
        const struct scenario_item *item = &s->scenario->timeline[i];
        if (!is_of_class(item) || scenario_workload_of(item) != NULL ||
            (!is_swept(s, i) && judge_item(s->run->judge, i)->started_at == SIM_NEVER)) {
            continue;
        }

        /* A fault that has met nothing at all has a caveat already. */
        struct report_text clause = {0};
        if (item->kind != SCENARIO_FAULT || is_swept(s, i) || fault_has_met(s->run->judge, i)) {
            describe_item(&clause, s, i);
        }
        tally.count++;
        if (clause.length > 0 && tally.missed++ == 0) {
            tally.first = item->given;
            tally.clause = clause;
        }
    }
    return tally;
}

bool exposure_has_changes(const struct scenario *scenario)
{
    for (uint32_t i = scenario->state_item_count; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (item_is_order(item) || item_role_of(item) == ITEM_BREAKS) {
            return true;
        }
    }
    return false;
}

/* Describes a miss for one group of covers, and returns the name of its item. */
static const char *describe_group(struct report_text *clause, const struct subjects *s)
{
    struct tally tally = tally_of(s, is_disturbance);
    const bool counts_each = s->group == ALL_COVERS && tally.count > 0;
    if (tally.count == 0) {
        tally = tally_of(s, item_is_order);
    }

    if (tally.missed > 0 && (counts_each || tally.missed == tally.count)) {
        *clause = tally.clause;
        return tally.first;
    }
    if (s->limits_downtime && !exposure_has_changes(s->scenario) &&
        judge_outages(s->run->judge) == NULL) {
        report_add(clause, "the limits on downtime met no fault and no order");
    }
    return "";
}

const char *exposure_describe_miss(struct report_text *clause, const struct uncovered *uncovered)
{
    const char *item = "";
    for (enum group group = ALL_COVERS; group <= FIGURES_OF_ORDERS && clause->length == 0;
         group++) {
        struct subjects subjects;
        subjects_open(&subjects, uncovered, group);
        item = subjects.first != NULL ? describe_group(clause, &subjects) : "";
        subjects_close(&subjects);
    }
    return item;
}
