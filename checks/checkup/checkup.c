/* checks/checkup/checkup.c - the sequence of a checkup: wait for recovery, start VMs, give a
 * test order, and wait again. */
#include "checks/checkup/checkup.h"

#include "checks/checkup/ordered.h"
#include "checks/checkup/requirements.h"
#include "checks/checkup/steps.h"
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_mirrors.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/storage/judge_volumes.h"
#include "language/hosts/cpu_table.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_sites.h"
#include "language/rules/cpu_rules.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/timeline/scenario_end.h"

/* The time before a test order is repeated, and before a VM is started again or resumed. */
#define ATTEMPT_GAP_NS (60 * SIM_S)

/* The progress of the test order (K2) for one group of VMs (steps.h). */
struct test_order {
    uint32_t step; /* The timeline index of the order in progress, or 0. */
    uint32_t failures;
    sim_time retry_at;
    bool is_over;
};

struct checkup {
    const struct scenario *scenario;
    const struct judge *judge;
    struct checkup_survey survey;
    uint32_t item;
    sim_time limit_ns, timer_started_at; /* The time limit, and when it last restarted (K4). */
    uint32_t fewest_pending; /* The lowest number of pending requirements so far (K4). */
    bool *is_storage_full, *is_bystander; /* Both arrays are indexed by VM. */
    /* `disturbed_at` when the bystanders were listed; SIM_NEVER until then. */
    sim_time bystanders_at;
    sim_time *offline_ns; /* Each volume's total offline time when the bystanders were listed. */
    struct test_order *test_orders; /* Indexed by group. */
    /* The results of the requirements that are judged only once. */
    struct checkup_result one_time_result;
    void (*fire)(void *context, uint32_t item);
    void *context;
};

struct checkup *checkup_new(struct arena *arena, const struct scenario *scenario,
                            const struct judge *judge, struct checkup_survey survey, uint32_t item)
{
    struct checkup *c = arena_alloc(arena, sizeof *c);
    *c = (struct checkup){
        .scenario = scenario,
        .judge = judge,
        .survey = survey,
        .item = item,
        .limit_ns = requirements_time_limit(scenario),
        .timer_started_at = judge_action_start(judge, item),
        .fewest_pending = UINT32_MAX,
        .is_storage_full = arena_alloc(arena, scenario->vm_count * sizeof(bool)),
        .is_bystander = arena_alloc(arena, scenario->vm_count * sizeof(bool)),
        .offline_ns = arena_alloc(arena, scenario->volume_count * sizeof(sim_time)),
        .bystanders_at = SIM_NEVER,
        .test_orders = arena_alloc(arena, (scenario->cluster_count + 1) * sizeof *c->test_orders),
    };
    return c;
}

void checkup_note_storage_full(struct checkup *checkup, uint32_t vm)
{
    checkup->is_storage_full[vm] = true;
}

/* Returns whether the order at timeline index `step` has not been given yet. */
static bool is_unused(const struct checkup *c, uint32_t step)
{
    return judge_action_start(c->judge, step) == SIM_NEVER;
}

/* ---- starting VMs (K3) ---- */

/* Returns whether the VM could run on its current node or on another. */
static bool can_run(const struct situation *s, uint32_t vm)
{
    return situation_obstacle_on(s, vm, s->vms[vm].node) == SKIP_NONE ||
           situation_obstacle(s, vm) == SKIP_NONE;
}

/* Returns whether Ceph holds the requests to a disk of the VM on all members. That may last for
 * 15 minutes, so a start would only time out. */
static bool awaits_ceph(const struct situation *s, uint32_t vm)
{
    const struct scenario_vm_disk *disk = NULL;
    for (uint32_t cursor = 0; (disk = situation_next_disk(s, vm, &cursor)) != NULL;) {
        if (disk->on.kind != SCENARIO_VOLUME ||
            !scenario_volume_is_on_ceph(s->scenario->volumes[disk->on.index])) {
            continue;
        }

        const struct judge_volume *volume = judge_volume(s->judge, disk->on.index);
        member_set served = 0;
        for (uint32_t member = 0; member < MEMBERS_MAX; member++) {
            served |= (member_set)(volume->access[member].state == CSV_DIRECT) << member;
        }
        if ((served & s->clusters[s->scenario->volumes[disk->on.index]->cluster].members) == 0) {
            return true;
        }
    }
    return false;
}

/* Starts or resumes a VM that should run and can run, but is waiting for an administrator. */
static void start_vm_if_needed(struct checkup *c, struct requirements *r, uint32_t vm)
{
    const struct situation *s = r->situation;
    bool is_late = r->waited_ns >= ATTEMPT_GAP_NS;
    bool awaits_resume = judge_vm(c->judge, vm)->state == JUDGE_VM_PAUSED && is_late &&
                         ordered_allows(s->ordered, (struct subject){ASPECT_VM_PAUSED, vm, 0}, 1);
    bool awaits_start =
        judge_vm(c->judge, vm)->instances == 0 &&
        ordered_allows(s->ordered, (struct subject){ASPECT_POWER, vm, 0}, POWER_IS_OFF);
    enum vm_step start = is_late ? STEP_START_AGAIN : STEP_START;
    uint32_t step = steps_of_vm(c->scenario, c->item, vm, awaits_resume ? STEP_RESUME : start);
    bool needs_order = s->vms[vm].should_run && (awaits_resume || awaits_start);
    if (needs_order && is_unused(c, step) && can_run(s, vm) && !awaits_ceph(s, vm)) {
        c->fire(c->context, step);
    }
}

/* Resumes a working node of the cluster if all of them are paused. */
static void resume_one_node(struct checkup *c, const struct situation *s, uint32_t cluster)
{
    const struct scenario_parts *nodes = &c->scenario->clusters[cluster].nodes;
    uint32_t step = SIM_NONE;
    for (uint32_t i = 0; i < nodes->count; i++) {
        if ((s->clusters[cluster].members >> i & 1) == 0) {
            continue;
        }
        if (!judge_node_is_paused(c->judge, nodes->items[i].index)) {
            return;
        }
        step = checkup_step_of_node(c->scenario, c->item, nodes->items[i].index);
    }
    if (step != SIM_NONE && is_unused(c, step)) {
        c->fire(c->context, step);
    }
}

/* Gives a replica that stands still a node to fail over to. A paused node takes no role over. */
static void resume_receiver_if_needed(struct checkup *c, const struct requirements *r, uint32_t vm)
{
    const struct situation *s = r->situation;
    const struct scenario_replica *replica = &c->scenario->vms[vm].replica;
    if (replica->site_count == 0 || r->waited_ns < ATTEMPT_GAP_NS + replica->second.every_ns) {
        return;
    }
    const sim_time cut_at = judge_replica_latest(judge_replica(c->judge, vm), 0);
    if (cut_at != SIM_NEVER && cut_at >= s->disturbed_at) {
        return;
    }
    for (uint32_t i = 0; i < replica->site_count; i++) {
        const struct scenario_vm *site = scenario_site_vm(c->scenario, replica->site_vms[i]);
        if (site != s->vms[vm].at_site && site->cluster != SIM_NONE &&
            s->clusters[site->cluster].works) {
            resume_one_node(c, s, site->cluster);
        }
    }
}

/* ---- test orders (K2) ---- */

/* Returns whether the processors let a guest that runs on one node migrate to another. */
static bool suits_processor(const struct scenario *scenario, const struct scenario_vm *vm,
                            const struct scenario_node *from, const struct scenario_node *to)
{
    if (cpu_rules_keeps_maker(scenario, vm) &&
        cpu_table_refuses_vm(from->cpu, to->cpu, true) != NULL) {
        return false;
    }
    return vm->guest.cpu_type != SCENARIO_TYPE_HOST
               ? cpu_table_node_has_type(to, vm->guest.cpu_type)
               : cpu_table_refuses_vm(from->cpu, to->cpu, vm->guest.compatible) == NULL;
}

/* Returns whether one of the migration's networks can carry it from the VM's current node. */
static bool has_migration_network(const struct situation *s, const struct scenario_migrate *move)
{
    uint32_t from = s->vms[move->vm].node;
    for (uint32_t i = 0; i < move->over.count; i++) {
        uint32_t network = move->over.items[i];
        if (spare_connects_over(&s->spare, node_part(from), node_part(move->to), network) &&
            situation_is_bound(s, from, network, "migration") &&
            situation_is_bound(s, move->to, network, "migration")) {
            return true;
        }
    }
    return false;
}

/* Returns whether the cluster has given the node a VM that has yet to start. That VM has a claim
 * to memory, and keeps the VMs in anti-affinity with it away. */
static bool has_waiting_vm(const struct situation *s, uint32_t node)
{
    for (uint32_t vm = 0; vm < s->scenario->vm_count; vm++) {
        if (judge_group_owner(s->judge, vm) == node && judge_vm(s->judge, vm)->instances == 0 &&
            !s->health->vms[vm].is_left_off) {
            return true;
        }
    }
    return false;
}

/* Returns whether the migration can be expected to succeed in the current situation. */
static bool is_migration_possible(const struct situation *s, const struct scenario_migrate *move)
{
    const struct scenario *scenario = s->scenario;
    const struct situation_vm *vm = &s->vms[move->vm];
    if (!vm->runs || vm->node == move->to || vm->at_site->replica.site > 0) {
        return false;
    }
    if (vm->skip_reason != SKIP_NONE || situation_obstacle_on(s, move->vm, vm->node) != SKIP_NONE) {
        return false;
    }
    if (!suits_processor(scenario, vm->at_site, &scenario->nodes[vm->node],
                         &scenario->nodes[move->to])) {
        return false;
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (i != move->vm && s->lun_groups[i] == s->lun_groups[move->vm]) {
            return false;
        }
    }
    return has_migration_network(s, move) && !has_waiting_vm(s, move->to) &&
           situation_admits(s, move->vm, move->to);
}

/* Returns the timeline index of the group's next test order: an unused migration that is
 * possible, or else a pause. Returns 0 if the group has no running VM that suits either. */
static uint32_t choose_test_order(const struct checkup *c, const struct situation *s,
                                  uint32_t group)
{
    uint32_t first = steps_of_group(c->scenario, c->item, group);
    for (uint32_t i = first; i < first + TIMELINE_STEPS_OF_GROUP; i++) {
        const struct scenario_item *step = &c->scenario->timeline[i];
        if (step->kind == SCENARIO_MIGRATE && is_unused(c, i) &&
            is_migration_possible(s, &step->action.migrate)) {
            return i;
        }
    }
    for (uint32_t vm = 0; vm < c->scenario->vm_count; vm++) {
        uint32_t pause = steps_of_vm(c->scenario, c->item, vm, STEP_PAUSE);
        uint32_t resume = steps_of_vm(c->scenario, c->item, vm, STEP_RESUME);
        if (s->vms[vm].runs && steps_group_of(c->scenario, s->vms[vm].at_site) == group &&
            situation_obstacle_on(s, vm, s->vms[vm].node) == SKIP_NONE && is_unused(c, pause) &&
            is_unused(c, resume)) {
            return pause;
        }
    }
    return 0;
}

/* Returns whether a fault, another order or an automatic move of the VM may have interfered with
 * a test order that began at `started_at`. */
static bool had_interference(const struct situation *s, uint32_t vm, sim_time started_at)
{
    for (const struct own_move *move = judge_own_moves_of(s->judge, vm); move != NULL;
         move = move->next_of_vm) {
        if (move->request != 0 && move->ended >= started_at) {
            return true;
        }
    }
    return s->disturbed_at >= started_at;
}

/* Handles the end of a group's test order. It resumes the VM after a pause, and after a failure
 * either allows another attempt or reports the requirement as unmet. */
static void handle_order_end(struct checkup *c, struct requirements *r, struct test_order *order)
{
    const struct scenario_item *step = &c->scenario->timeline[order->step];
    const struct judge_item *observed = judge_item(c->judge, order->step);
    uint32_t vm = item_named_vm(step);
    bool has_succeeded = observed->outcome == OUTCOME_SUCCEEDED;
    bool is_pause = step->kind == SCENARIO_POWER && step->action.power.verb == SCENARIO_PAUSE;
    if (has_succeeded && is_pause && is_unused(c, order->step + 1)) {
        order->step++; /* STEP_RESUME follows STEP_PAUSE. */
        c->fire(c->context, order->step);
        return;
    }
    /* A pause and its resume are one test, because a crash between them leaves nothing to resume. */
    bool is_resume = step->kind == SCENARIO_POWER && !is_pause;
    sim_time started_at = judge_action_start(c->judge, is_resume ? order->step - 1 : order->step);
    order->step = 0;
    order->is_over = has_succeeded;
    order->retry_at = r->situation->now + ATTEMPT_GAP_NS;
    if (has_succeeded || had_interference(r->situation, vm, started_at)) {
        return;
    }
    order->failures++;
    if (order->failures == TEST_ORDER_ATTEMPTS || step->kind == SCENARIO_POWER) {
        order->is_over = true;
        requirements_note_unmet(
            r, first_reason(r->situation->vms[vm].skip_reason, r->situation->skip_reason),
            SIM_NEVER, "%s cannot be %s (%s)", c->scenario->vms[vm].name,
            step->kind == SCENARIO_POWER ? "paused and resumed" : "migrated", observed->how);
    }
}

/* Gives the next test order that is due, and returns whether all groups are done. The groups
 * take turns, because their migrations may need the same memory. */
static bool give_test_orders(struct checkup *c, const struct situation *s)
{
    for (uint32_t group = 0; c->scenario->vm_count > 0 && group <= c->scenario->cluster_count;
         group++) {
        struct test_order *order = &c->test_orders[group];
        if (order->is_over || order->step != 0) {
            continue; /* An order that has not ended by now had a skip reason. */
        }
        if (s->now < order->retry_at) {
            return false;
        }
        order->step = choose_test_order(c, s, group);
        if (order->step != 0) {
            c->timer_started_at = s->now;
            c->fire(c->context, order->step);
            return false;
        }
    }
    return true;
}

/* ---- bystanders (K6) ---- */

/* Returns the total time for which a mirrored volume has been offline, or 0 for a volume on a
 * LUN. */
static sim_time time_offline(const struct checkup *c, uint32_t volume)
{
    if (c->scenario->volumes[volume]->lun != SIM_NONE) {
        return 0;
    }
    const struct judge_mirror *mirror = judge_mirror(c->judge, volume);
    /* The cluster's quorum is a separate requirement. */
    return judge_mirror_offline(mirror) - mirror->spent_ns[POOL_NO_CLUSTER];
}

/* Requires that no mirror with all its nodes and drives has gone offline, because such a mirror
 * needs no part that is down. */
static void check_bystander_mirrors(struct checkup *c, struct requirements *r)
{
    const struct situation *s = r->situation;
    if (s->disturbed_at != c->bystanders_at || s->spare.count == 0) {
        return;
    }
    for (uint32_t i = 0; i < c->scenario->volume_count; i++) {
        const struct scenario_volume *volume = c->scenario->volumes[i];
        const struct situation_cluster *cluster = &s->clusters[volume->cluster];
        if (time_offline(c, i) > c->offline_ns[i] &&
            spare_nodes_without_drive(&s->spare, &c->scenario->clusters[volume->cluster],
                                      cluster->members) == 0) {
            requirements_note_unmet(r, cluster->skip_reason, SIM_NEVER,
                                    "the mirror %s goes offline", volume->name);
        }
    }
}

/* Records which running VMs need no part that is down, and how long each volume has been offline
 * so far. */
static void list_bystanders(struct checkup *c, const struct situation *s)
{
    c->bystanders_at = s->disturbed_at;
    for (uint32_t i = 0; i < c->scenario->volume_count; i++) {
        c->offline_ns[i] = time_offline(c, i);
    }
    for (uint32_t i = 0; i < c->scenario->vm_count; i++) {
        const struct situation_vm *vm = &s->vms[i];
        uint32_t cluster = vm->at_site->cluster;
        c->is_bystander[i] = vm->runs && s->health->vms[i].runs_since <= s->health->fault_at &&
                             situation_obstacle_on(s, i, vm->node) == SKIP_NONE &&
                             (cluster == SIM_NONE || s->clusters[cluster].keeps_quorum);
    }
}

/* Checks K6 once for each bystander. The check is skipped if another fault or order has come
 * since the bystanders were listed. */
static void check_bystander_vms(struct checkup *c, struct requirements *r)
{
    for (uint32_t i = 0; i < c->scenario->vm_count; i++) {
        if (c->is_bystander[i] && r->situation->disturbed_at != c->bystanders_at) {
            r->result->skip_reasons |= 1U << SKIP_AFFECTED;
        } else if (c->is_bystander[i]) {
            requirements_check_bystander(r, i);
        }
        c->is_bystander[i] = false;
    }
}

/* ---- one poll ---- */

/* Returns whether a fault that is listed before the checkup is due now but has not started.
 * Items of one instant need not start in the order in which they are written. */
static bool precedes_its_fault(const struct checkup *c, sim_time now)
{
    for (uint32_t i = 0; i < c->item; i++) {
        const struct scenario_item *item = &c->scenario->timeline[i];
        bool is_due = item->trigger == SCENARIO_AT && item->at_ns == now;
        if (item->kind == SCENARIO_FAULT && is_due &&
            judge_action_start(c->judge, i) == SIM_NEVER) {
            return true;
        }
    }
    return false;
}

/* Checks K8, and returns whether nothing is left to wait for. */
static bool is_redundancy_settled(const struct checkup *c, struct requirements *r)
{
    const sim_time ends_at = scenario_end_limit_or(
        &c->scenario->end, judge_action_start(c->judge, c->item) + SCENARIO_PATIENCE_NS);
    redundancy_check(r);
    if (r->pending_count > 0 && r->situation->now + CHECKUP_POLL_MAX_NS >= ends_at) {
        r->result->skip_reasons |= 1U << SKIP_HELD_BACK;
        return true;
    }
    return r->pending_count == 0;
}

/* Checks the requirements and gives the orders that are due. Returns true if the checkup has
 * nothing left to do. A failure is stored in `result` or `c->one_time_result`, whatever is
 * returned. */
static bool advance(struct checkup *c, const struct situation *s, struct checkup_result *result)
{
    const struct checkup_arguments *arguments = action_arguments(&c->scenario->timeline[c->item]);
    struct requirements one_time = {.situation = s, .result = &c->one_time_result};
    if (precedes_its_fault(c, s->now)) {
        return false;
    }

    if (arguments->checks_bystanders && c->bystanders_at == SIM_NEVER) {
        list_bystanders(c, s);
    }
    for (uint32_t group = 0; group <= c->scenario->cluster_count; group++) {
        struct test_order *order = &c->test_orders[group];
        if (order->step != 0 && judge_item(c->judge, order->step)->ended_at != SIM_NEVER) {
            handle_order_end(c, &one_time, order);
            return false;
        }
    }

    if (s->now < judge_volumes_retry_due(c->judge)) {
        c->timer_started_at = s->now;
    }
    if (s->disturbed_at > c->timer_started_at) {
        c->timer_started_at = s->disturbed_at;
        c->fewest_pending = UINT32_MAX;
    }

    struct requirements r = {
        .situation = s,
        .waited_ns = s->now - c->timer_started_at,
        .limit_ns = c->limit_ns,
        .grace_ns = requirements_grace_period(c->scenario, arguments->checks_bystanders),
        .result = result,
    };
    requirements_check_orders(&r);
    if (r.pending_count > 0 || s->now < situation_noticed_at(s)) {
        c->fewest_pending = UINT32_MAX;
        return false;
    }

    aspects_compare(&r);
    const bool may_repair = r.pending_count == 0 && result->failure.length == 0; /* K7 */
    requirements_check_state(&r);
    if (r.pending_count > 0) {
        for (uint32_t vm = 0; vm < c->scenario->vm_count && may_repair; vm++) {
            start_vm_if_needed(c, &r, vm);
            resume_receiver_if_needed(c, &r, vm);
        }
        if (r.pending_count < c->fewest_pending) {
            c->fewest_pending = r.pending_count;
            if (result->failure.length == 0) {
                c->timer_started_at = s->now;
            }
        }
        return false;
    }

    check_bystander_mirrors(c, &one_time);
    check_bystander_vms(c, &one_time);
    bool has_failed = result->failure.length > 0 || c->one_time_result.failure.length > 0;
    return has_failed || ((!arguments->gives_test_orders || give_test_orders(c, s)) &&
                          is_redundancy_settled(c, &r));
}

bool checkup_poll(struct checkup *checkup, sim_time now, void (*fire)(void *context, uint32_t item),
                  void *context, struct checkup_result *result)
{
    struct checkup *c = checkup;
    struct situation s;
    c->fire = fire;
    c->context = context;
    *result = (struct checkup_result){0};

    situation_open(&s, c->scenario, c->judge, now, NULL);
    for (uint32_t i = 0; i < c->scenario->vm_count; i++) {
        if (c->is_storage_full[i]) {
            s.vms[i].skip_reason = SKIP_STORAGE_FULL;
        }
    }

    struct ordered ordered;
    ordered_open(&ordered, &s);
    s.ordered = &ordered;
    s.survey = &c->survey;
    for (uint32_t i = 0; i < c->scenario->vm_count; i++) {
        s.vms[i].should_run |=
            !ordered_allows(&ordered, (struct subject){ASPECT_POWER, i, 0}, POWER_IS_OFF) &&
            !ordered_allows(&ordered, (struct subject){ASPECT_VM_PAUSED, i, 0}, 1);
    }

    bool is_over = advance(c, &s, result);
    ordered_close(&ordered);
    situation_close(&s);

    result->met_count += c->one_time_result.met_count;
    result->skip_reasons |= c->one_time_result.skip_reasons;
    if (result->failure.length == 0) {
        result->failure = c->one_time_result.failure;
    }
    return is_over || result->failure.length > 0;
}

/* Returns whether every cluster works, and every VM that runs or should run has a host, its
 * storage and a path to its replica. */
static bool can_everything_work(const struct situation *s)
{
    for (uint32_t i = 0; i < s->scenario->cluster_count; i++) {
        if (!s->clusters[i].works) {
            return false;
        }
    }
    for (uint32_t i = 0; i < s->scenario->vm_count; i++) {
        if (!s->vms[i].should_run && !s->vms[i].runs) {
            continue;
        }
        if (situation_obstacle(s, i) != SKIP_NONE ||
            situation_replica_obstacle(s, i) != SKIP_NONE) {
            return false;
        }
    }
    return true;
}

bool checkup_tolerates_losses(const struct scenario *scenario, const struct judge *judge,
                              sim_time now, const struct checkup_losses *parts)
{
    struct situation s;
    situation_open(&s, scenario, judge, now, parts);
    bool is_tolerated = can_everything_work(&s);
    situation_close(&s);
    return is_tolerated;
}

/* Returns whether each disk of the VM has answered since the last fault or order took effect. An
 * idle or detached disk counts as working unless the VM's storage is out of reach. */
static bool are_disks_working(const struct situation *s, uint32_t vm)
{
    for (uint32_t disk = 0; disk < s->vms[vm].at_site->disk_count; disk++) {
        sim_time answered_at = requirements_last_disk_answer(s, vm, disk);
        if (answered_at <= situation_noticed_at(s)) {
            return false;
        }
        if (answered_at == SIM_NEVER &&
            situation_obstacle_on(s, vm, s->vms[vm].node) == SKIP_NO_STORAGE) {
            return false;
        }
    }
    return true;
}

void checkup_list_working(const struct scenario *scenario, const struct judge *judge, sim_time now,
                          bool *works)
{
    struct situation s;
    situation_open(&s, scenario, judge, now, NULL);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct situation_vm *vm = &s.vms[i];
        works[i] = vm->runs && spare_has_networks(&s.spare, vm->at_site, vm->node) &&
                   are_disks_working(&s, i);
    }
    situation_close(&s);
}
