#include "servers/trials/ending.h"

#include "checks/checkup/checkup.h"
#include "checks/judge/cluster/judge_health.h"
#include "checks/judge/facts.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_data_loss.h"
#include "checks/spare/lasting_faults.h"
#include "checks/spare/single_failures.h"
#include "checks/spare/spare.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/rules/fault_rules.h"
#include "language/scenario_load.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/scenario_end.h"
#include "language/timeline/scenario_timeline.h"
#include "language/timeline/timeline_expand.h"
#include "language/vms/scenario_resources.h"
#include "language/vms/scenario_vms.h"
#include "language/yaml/yaml_flow.h"
#include "search/campaign/jobs.h"
#include "search/fuzz/plans/budget.h"
#include "search/fuzz/trials/settle.h"
#include "servers/workloads/judge_workloads.h"
#include "sim/chance.h"
#include "testbed/run/run.h"
#include "testbed/world/world.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

/* An ending that has not finished after this time is given up. */
#define DURATION_MAX_NS (INT64_C(4) * 3600 * SIM_S)
/* The time that a written ending gets if its fork has not reported how long it takes. */
#define DEFAULT_DURATION_NS (DURATION_MAX_NS / 8)
#define POLL_INTERVAL_NS    (SIM_S / 4) /* How often the fork checks whether it can stop. */
#define CHECKUPS_MAX        (ENDING_FAULTS_MAX + 2) /* One first, and one after each fault or repair. */
#define TIMED_EVERY         6U /* One plan in this many gets an ending of N4. */
#define REBOOT_TURN         2U /* So does one of N5, in this turn and in each that N4 cannot use. */
#define DRIFT_HEARTBEATS    8  /* After this many heartbeats, every member has measured a drift. */

#define SELDOM_EVERY 4U /* The period of N8, and that of targeted faults. */
#define CHANGES_OF_WORK 5U /* So many acknowledged changes show that the servers work (N6). */

/* The endings of N4. */
enum { TIMED_HANG, TIMED_OVERLAPPING_CRASHES, TIMED_POWER_CUT, TIMED_SLOW_CLOCK, TIMED_KINDS };

uint32_t ending_items_max(const struct scenario *scenario)
{
    /* Besides the orders that it may give, each checkup needs an item for itself and at most one
 * for the fault or repair before it. */
    return CHECKUPS_MAX * (timeline_step_count(scenario) + 2);
}

/* Returns whether the world, as it is now, could keep working after these losses. */
static bool can_tolerate(struct run *run, struct checkup_losses losses)
{
    return checkup_tolerates_losses(run_world(run)->scenario, run_judge(run), run_now(run),
                                    &losses);
}

/* ---- single failures (N3) ---- */

/* Filters `failures` down to those that the world can tolerate, and returns their number. If the
 * failure `earlier` is not NULL, only failures of another node are kept. */
static uint32_t keep_tolerable(struct run *run, struct single_failure *failures, uint32_t count,
                               const struct single_failure *earlier)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < count; i++) {
        struct scenario_part parts[] = {earlier != NULL ? earlier->part : failures[i].part,
                                        failures[i].part};
        bool is_wanted = earlier == NULL || (failures[i].part.kind == SCENARIO_NODE &&
                                             !scenario_same_part(parts[0], parts[1]));
        if (is_wanted && can_tolerate(run, (struct checkup_losses){parts, .count = 2})) {
            failures[kept++] = failures[i];
        }
    }
    return kept;
}

/* Returns how many consecutive failures, from `first` on, are of the same kind. */
static uint32_t count_alike(const struct single_failure *failures, uint32_t count, uint32_t first)
{
    uint32_t end = first + 1;
    while (end < count && single_failures_are_alike(&failures[first], &failures[end])) {
        end++;
    }
    return end - first;
}

/* Returns the failure for this turn. Even turns cycle through all failures and odd turns through
 * their kinds, so that the many cables do not crowd out the few hosts. */
static struct single_failure failure_for_turn(const struct single_failure *failures, uint32_t count,
                                              uint64_t turn)
{
    uint64_t position = turn / 2;
    if (turn % 2 == 0) {
        return failures[position % count];
    }
    uint32_t kinds = 1;
    for (uint32_t i = 1; i < count; i++) {
        kinds += !single_failures_are_alike(&failures[i - 1], &failures[i]);
    }
    uint32_t first = 0;
    for (uint64_t kind = 0; kind < position % kinds; kind++) {
        first += count_alike(failures, count, first);
    }
    return failures[first + (position / kinds % count_alike(failures, count, first))];
}

/* Chooses a tolerable single failure for the ending, and whether the part then comes back or a
 * node fails too. */
static void choose_single_failures(struct ending *ending, struct run *run, struct arena *arena,
                                   uint64_t turn)
{
    const struct scenario *scenario = run_world(run)->scenario;
    enum { DRAW_SECOND_FAILURE, DRAW_REPAIR, DRAW_SECOND_NODE, DRAW_AGAIN, DRAW_ONE_WAY, DRAW_WAY };
    const struct chance chance = chance_key(turn, "fuzz.ending", "");

    uint32_t count = 0;
    struct single_failure *failures = single_failures(scenario, arena, &count);
    count = keep_tolerable(run, failures, count, NULL);
    if (count == 0) {
        return;
    }

    const struct single_failure first = failure_for_turn(failures, count, turn);
    snprintf(ending->faults[0], ENDING_FAULT_BYTES, "%s", first.fault);
    if (first.part.kind == SCENARIO_LINK && lasting_is_single_link(scenario, first.part.index) &&
        chance_hit(chance, DRAW_ONE_WAY, 1, 2)) {
        snprintf(ending->faults[0], ENDING_FAULT_BYTES, "link: '%s', loss: 100%%, direction: %s",
                 scenario_part_name(scenario, first.part),
                 chance_hit(chance, DRAW_WAY, 1, 2) ? "to" : "from");
    }

    bool has_vote = scenario->cluster_count > 0 &&
                    (first.part.kind == SCENARIO_NODE || first.part.kind == SCENARIO_CLIENT);
    bool wants_second = has_vote && chance_hit(chance, DRAW_SECOND_FAILURE, 1, 2);
    count = wants_second ? keep_tolerable(run, failures, count, &first) : 0;
    ending->is_repaired = count == 0 && chance_hit(chance, DRAW_REPAIR, 1, 2);
    ending->fails_again = ending->is_repaired && chance_hit(chance, DRAW_AGAIN, 2, 3);
    if (count > 0) {
        snprintf(ending->faults[1], ENDING_FAULT_BYTES, "%s",
                 failures[chance_below(chance, DRAW_SECOND_NODE, count)].fault);
    }

    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        const struct scenario_cluster *cluster = &scenario->clusters[i];
        /* A dynamic quorum needs time to recount its votes. */
        if (cluster->quorum != SCENARIO_QUORUM_STATIC) {
            ending->gap_ns = MAX(ending->gap_ns, spare_removal_time(cluster));
        }
    }
}

/* ---- failures that a timer resolves (N4) ---- */

/* Makes the ending hang the VM's guest permanently, if its cluster watches for that. */
static void choose_hang(struct ending *ending, const struct scenario_vm *vm)
{
    if (spare_is_guest_monitored(vm)) {
        snprintf(ending->faults[0], ENDING_FAULT_BYTES, "machine: '%s', freeze: true", vm->name);
        ending->is_timed = true;
    }
}

/* Makes the ending cut the power of the node's whole cluster and leave `node` off, if the
 * cluster can tolerate that. */
static void choose_power_cut(struct ending *ending, struct run *run, struct arena *arena,
                             uint32_t node)
{
    const struct scenario *scenario = run_world(run)->scenario;
    struct scenario_part lost = {SCENARIO_NODE, node};
    const struct scenario_parts *nodes = &scenario->clusters[scenario->nodes[node].cluster].nodes;
    const char *others = "";
    for (uint32_t i = 0; i < nodes->count; i++) {
        if (nodes->items[i].index != node) {
            others = arena_print(arena, "%s'%s', ", others,
                                 scenario_part_name(scenario, nodes->items[i]));
        }
    }
    const char *cut = arena_print(arena, "machine: [%s], crash: true, for: 1s", others);
    if (nodes->count > 2 && strlen(cut) < ENDING_FAULT_BYTES &&
        can_tolerate(run, (struct checkup_losses){&lost, .count = 1})) {
        snprintf(ending->faults[0], ENDING_FAULT_BYTES, "machine: '%s', crash: true",
                 scenario_part_name(scenario, lost));
        snprintf(ending->faults[1], ENDING_FAULT_BYTES, "%s", cut);
        ending->is_timed = true;
    }
}

/* Makes the ending crash `node`, and then the next node just before the first is back, if the
 * cluster can tolerate that. The returning node has missed the cluster's latest decisions. */
static void choose_overlapping_crashes(struct ending *ending, struct run *run, uint32_t node)
{
    const struct scenario *scenario = run_world(run)->scenario;
    const struct scenario_cluster *cluster = &scenario->clusters[scenario->nodes[node].cluster];
    const struct scenario_part next =
        cluster->nodes.items[(scenario_member_of(cluster, node) + 1) % cluster->nodes.count];
    if (can_tolerate(run, (struct checkup_losses){&next, 1, true})) {
        ending->gap_ns = spare_removal_time(cluster);
        snprintf(ending->faults[0], ENDING_FAULT_BYTES,
                 "machine: '%s', crash: true, for: %" PRId64 "ms", scenario->nodes[node].name,
                 (ending->gap_ns + SIM_S) / SIM_MS);
        snprintf(ending->faults[1], ENDING_FAULT_BYTES, "machine: '%s', crash: true",
                 scenario_part_name(scenario, next));
        ending->is_timed = true;
    }
}

/* Makes the ending slow down the node's clock and then cut the node off, if the cluster can
 * tolerate that. The leader allows for a drift that it has measured
 * (docs/internals/safety.md). */
static void choose_slow_clock(struct ending *ending, struct run *run, uint32_t node)
{
    const struct scenario *scenario = run_world(run)->scenario;
    const struct scenario_part lost = {SCENARIO_NODE, node};
    const char *name = scenario->nodes[node].name;
    if (can_tolerate(run, (struct checkup_losses){&lost, .count = 1})) {
        ending->gap_ns = DRIFT_HEARTBEATS *
                         scenario->clusters[scenario->nodes[node].cluster].heartbeat.interval_ns;
        snprintf(ending->faults[0], ENDING_FAULT_BYTES, "machine: '%s', clock-drift: -300000ppm",
                 name);
        snprintf(ending->faults[1], ENDING_FAULT_BYTES, "link: '%s/*', down: true", name);
        ending->is_timed = true;
    }
}

/* Chooses an ending of N4. Successive turns cycle through the four kinds and through the VMs. */
static void choose_timed(struct ending *ending, struct run *run, struct arena *arena, uint64_t turn)
{
    const struct scenario *scenario = run_world(run)->scenario;
    uint32_t vm = (uint32_t)(turn / TIMED_KINDS % scenario->vm_count);
    uint32_t node = judge_vm(run_judge(run), vm)->node;
    if (node == SIM_NONE || scenario->nodes[node].cluster == SIM_NONE) {
        return;
    }
    switch (turn % TIMED_KINDS) {
    case TIMED_HANG:
        choose_hang(ending, &scenario->vms[vm]);
        break;
    case TIMED_OVERLAPPING_CRASHES:
        choose_overlapping_crashes(ending, run, node);
        break;
    case TIMED_POWER_CUT:
        choose_power_cut(ending, run, arena, node);
        break;
    case TIMED_SLOW_CLOCK:
    default:
        choose_slow_clock(ending, run, node);
        break;
    }
}

/* ---- a reboot of every host (N5) ---- */

/* Makes the ending cut the power of all nodes, if their names fit into one fault. */
static void choose_reboot(struct ending *ending, const struct scenario *scenario,
                          struct arena *arena)
{
    const char *names = "";
    for (uint32_t i = 0; i < scenario->node_count && strlen(names) < ENDING_FAULT_BYTES; i++) {
        names = arena_print(arena, "%s%s'%s'", names, i > 0 ? ", " : "", scenario->nodes[i].name);
    }
    const char *cut = arena_print(arena, "machine: [%s], crash: true, for: 1s", names);
    if (strlen(cut) < ENDING_FAULT_BYTES) {
        snprintf(ending->faults[0], ENDING_FAULT_BYTES, "%s", cut);
        ending->is_timed = true;
    }
}

/* ---- the harmed server returns first (N6) ---- */

/* Returns the only server with data that the fault strikes, or SIM_NONE. */
static uint32_t find_victim(const struct scenario *scenario, const struct scenario_item *fault)
{
    uint32_t victim = SIM_NONE, count = 0;
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        if (servers_keeps_data(scenario, vm) && fault_strikes_vm(scenario, fault, vm)) {
            victim = vm;
            count++;
        }
    }
    return count == 1 ? victim : SIM_NONE;
}

/* Returns the server that most likely has what the victim lacks, or SIM_NONE. A peer is preferred, and
 * then the leader. */
static uint32_t find_healthy(const struct scenario *scenario, uint32_t victim, uint32_t leader)
{
    uint32_t healthy = SIM_NONE, best = 0;
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        const uint32_t rank =
            1U + (servers_are_peers(scenario, vm, victim) ? 2U : 0U) + (vm == leader ? 1U : 0U);
        if (vm != victim && servers_keeps_data(scenario, vm) && rank > best) {
            healthy = vm;
            best = rank;
        }
    }
    return healthy;
}

static bool share_lun(const struct scenario *scenario, uint32_t a, uint32_t b)
{
    bool share = false;
    for (uint32_t i = 0; i < scenario->lun_count; i++) {
        share |= fault_has_part(&scenario->luns[i]->vms, (struct scenario_part){SCENARIO_VM, a}) &&
                 fault_has_part(&scenario->luns[i]->vms, (struct scenario_part){SCENARIO_VM, b});
    }
    return share;
}

static uint32_t count_peers(const struct scenario *scenario, uint32_t victim)
{
    uint32_t count = 0;
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        count += vm != victim && servers_are_peers(scenario, vm, victim);
    }
    return count;
}

/* Returns whether a VM that no fault strikes has a disk, as a server of files or objects does. */
static bool has_spared_storage(const struct scenario *scenario)
{
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        if (scenario->vms[vm].disk_count > 0 &&
            scenario_guest_has_spared(&scenario->vms[vm].guest)) {
            return true;
        }
    }
    return false;
}

uint32_t ending_period(const struct scenario *scenario, uint32_t victim, enum fault_class sort)
{
    const uint32_t healthy = find_healthy(scenario, victim, SIM_NONE);
    if (healthy == SIM_NONE || !(fault_class_is_absence(sort) || fault_class_harms_data(sort))) {
        return 0;
    }

    const bool are_hosts = scenario_has_domains(scenario);
    if (share_lun(scenario, victim, healthy)) {
        return are_hosts && scenario->vms[victim].disk_count == 1 ? 0 : SELDOM_EVERY;
    }
    const bool may_lack_copy = has_spared_storage(scenario) && count_peers(scenario, victim) == 0;
    return may_lack_copy || (are_hosts && sort == FAULT_CLASS_KILL) ? SELDOM_EVERY : 1;
}

/* Returns whether the VM's node can lose power without stopping another VM. */
static bool is_alone_on_node(const struct scenario *scenario, uint32_t vm)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        count += scenario->vms[i].node == scenario->vms[vm].node;
    }
    return count == 1 && scenario->vms[vm].node != SIM_NONE;
}

/* Sets the faults that stop all servers, by a power cut or else by a kill. Returns false if a server
 * cannot be stopped in that way. */
static bool stop_servers(struct ending *ending, const struct scenario *scenario, uint32_t late,
                         bool cuts_power)
{
    struct report_text names[ENDING_FAULTS_MAX] = {0};
    const bool may_kill = !scenario_has_domains(scenario); /* A kill leaves the guests running. */
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        const struct scenario_vm *own = &scenario->vms[vm];
        if (!servers_is_server(scenario, vm)) {
            continue;
        }
        if (scenario_guest_has_spared(&own->guest) ||
            (cuts_power ? !is_alone_on_node(scenario, vm)
                        : !may_kill || own->guest.program_count == 0)) {
            return false;
        }
        report_add(&names[vm == late], "%s'%s'", names[vm == late].length > 0 ? ", " : "",
                   cuts_power ? scenario->nodes[own->node].name : own->name);
    }

    const sim_time lengths[ENDING_FAULTS_MAX] = {SIM_S, ending->gap_ns};
    bool fits = true;
    for (uint32_t i = 0; i < ENDING_FAULTS_MAX; i++) {
        fits &=
            snprintf(ending->faults[i], ENDING_FAULT_BYTES,
                     "machine: [%s], %s: true, for: %" PRId64 "s", names[i].bytes,
                     cuts_power ? "crash" : "kill", lengths[i] / SIM_S) < (int)ENDING_FAULT_BYTES;
    }
    return fits;
}

struct ending ending_for_servers(const struct judge *judge, const struct plan_rules *rules,
                                 uint32_t fault, uint64_t plan)
{
    const struct scenario *scenario = judge_scenario(judge);
    const struct scenario_item *item = &scenario->timeline[fault];
    const struct judge_item *seen = judge_item(judge, fault);
    const enum fault_class sort = fault_class_of(item);
    const bool may_stop_all =
        plan_rules_allow(rules, FAMILY_MACHINE) && rules->faults_max > ENDING_FAULTS_MAX &&
        scenario->cluster_count == 0 &&
        (rules->down_max == BUDGET_QUORUM || rules->down_max >= servers_count_with_data(scenario));
    const uint32_t victim = find_victim(scenario, item);
    const uint32_t period = victim != SIM_NONE ? ending_period(scenario, victim, sort) : 0;
    const bool is_due =
        period > 0 && plan % (item->trigger == SCENARIO_AT ? period : SELDOM_EVERY) == 0;
    const uint32_t workload = judge_promised_data_between(judge, seen->started_at, seen->ended_at);
    if (!may_stop_all || !is_due || seen->ended_at == SIM_NEVER || workload == SIM_NONE) {
        return (struct ending){0};
    }

    const uint32_t leader = server_leader_at(&rules->servers.leaders, seen->started_at);
    const uint32_t late = find_healthy(scenario, victim, leader);
    struct ending ending = {.state = ENDING_TO_BE_WRITTEN,
                            .at = MAX(seen->ended_at - SIM_MS, seen->started_at),
                            .gap_ns = roundup(rules->servers.checkup_ns, SIM_S),
                            .is_of_servers = true,
                            .workload = workload};
    /* A test template also counts its commands as acknowledged, so its history gives no such count. */
    if (count_peers(scenario, victim) > 1 &&
        scenario_workload_of(&scenario->timeline[workload])->template == NULL) {
        const struct op_history *history = &judge_workload(judge, workload)->history;
        ending.acknowledged =
            op_history_tally(history, 0, ending.at, NULL).changes_ok + CHANGES_OF_WORK;
    }

    /* A kill is cheaper. But it leaves the page cache, which can hide what a disk has lost, and it does
     * not stop a mirror in the kernel. */
    const bool prefers_power_cut = fault_class_harms_data(sort) || sort == FAULT_CLASS_POWER_CUT;
    const bool is_possible = stop_servers(&ending, scenario, late, prefers_power_cut) ||
                             stop_servers(&ending, scenario, late, !prefers_power_cut);
    return is_possible ? ending : (struct ending){0};
}

/* ---- the ending's timeline items ---- */

/* Adds the faults of an N6 ending. They are named like a plan's faults, so that workloads outlast them. */
static void add_server_items(const struct ending *ending, struct sketch *sketch)
{
    struct scenario *scenario = sketch_load_tree(sketch);
    const char *name = NULL;
    for (uint32_t i = 0; i < ENDING_FAULTS_MAX; i++) {
        name = arena_print(&sketch->arena, "%s-%s", injection_unused_name(scenario, sketch),
                           i == 0 ? "first" : "late");
        sketch_inject(sketch,
                      arena_print(&sketch->arena, "{at: %s, fault: {%s}, as: %s}",
                                  sketch_time(sketch, ending->at), ending->faults[i], name));
    }
    if (ending->acknowledged > 0) {
        sketch_inject(
            sketch,
            arena_print(
                &sketch->arena,
                "{when: \"%s.acknowledged >= %u or %s.end\", stop: %s, as: %s" SKETCH_UNDO "}",
                scenario->timeline[ending->workload].name, ending->acknowledged, name, name, name));
    }

    /* The checkup after a long outage may take longer by the length of that outage. */
    const bool is_fixed = scenario->end.kind == SCENARIO_END_AT;
    const sim_time end = scenario_end_limit_or(&scenario->end, SCENARIO_PATIENCE_NS);
    sketch_put(sketch, yaml_tree_get(sketch->root, "end"), is_fixed ? "at" : "at-most",
               sketch_time(sketch, end + (2 * ending->gap_ns)));
    scenario_free(scenario);
}

/* Adds the faults of an N4 or N5 ending and the checkup after them. Returns the name of that checkup. */
static const char *add_timed_items(const struct ending *ending, struct sketch *sketch,
                                   const char *prefix)
{
    struct arena *arena = &sketch->arena;
    uint32_t steps = 0;
    for (; steps < ENDING_FAULTS_MAX && ending->faults[steps][0] != '\0'; steps++) {
        sketch_inject(sketch,
                      arena_print(arena,
                                  "{when: %s-look1.end, delay: %s, fault: {%s}, as: %s-step%u}",
                                  prefix, sketch_time(sketch, steps * ending->gap_ns),
                                  ending->faults[steps], prefix, steps + 1));
    }
    sketch_inject(
        sketch, arena_print(arena, "{when: %s-step%u.start, delay: 2s, checkup: {}, as: %s-look2}",
                            prefix, steps, prefix));
    return arena_print(arena, "%s-look2", prefix);
}

/* Returns the number of faults and repairs in an ending of N3. */
static uint32_t count_steps(const struct ending *ending)
{
    if (ending->faults[0][0] == '\0') {
        return 0;
    }
    if (ending->fails_again) {
        return 3;
    }
    return ending->is_repaired || ending->faults[1][0] != '\0' ? 2 : 1;
}

/* Returns the YAML keys of the fault or repair that is step 1, 2 or 3 of an ending of N3. */
static const char *step_action(const struct ending *ending, struct sketch *sketch,
                               const char *prefix, uint32_t step)
{
    struct arena *arena = &sketch->arena;
    if (step == 1) {
        return arena_print(arena, "fault: {%s}", ending->faults[0]);
    }
    if (ending->is_repaired && step == 2) {
        return arena_print(arena, "stop: %s-step1", prefix);
    }
    return arena_print(arena, "delay: %s, fault: {%s}", sketch_time(sketch, ending->gap_ns),
                       ending->faults[ending->fails_again ? 0 : 1]);
}

/* Adds the steps of an N3 ending, each followed by a checkup. Returns the name of the ending's
 * last checkup. */
static const char *add_single_failure_items(const struct ending *ending, struct sketch *sketch,
                                            const char *prefix)
{
    struct arena *arena = &sketch->arena;
    uint32_t steps = count_steps(ending);
    for (uint32_t step = 1; step <= steps; step++) {
        const char *action = step_action(ending, sketch, prefix, step);
        sketch_inject(sketch, arena_print(arena, "{when: %s-look%u.end, %s, as: %s-step%u}", prefix,
                                          step, action, prefix, step));
        const char *checkup = arena_print(
            arena, "{when: %s-step%u.start, checkup: {unharmed: true%s}, as: %s-look%u}", prefix,
            step, step != MIN(steps, 2) ? ", new-order: false" : "", prefix, step + 1);
        sketch_inject(sketch, checkup);
    }
    return arena_print(arena, "%s-look%u", prefix, steps + 1);
}

/* Returns a prefix for the names of the ending's items that the timeline does not use yet. A
 * finding that is fuzzed again already contains an ending. */
static const char *unused_prefix(struct sketch *sketch)
{
    struct arena *arena = &sketch->arena;
    const struct yaml_node *timeline = yaml_tree_get(sketch->root, "timeline");
    const char *written = timeline != NULL ? yaml_flow_text(arena, timeline) : "";
    const char *prefix = "last";
    while (strstr(written, arena_print(arena, "%s-", prefix)) != NULL) {
        prefix = arena_print(arena, "%s2", prefix);
    }
    return prefix;
}

/* Adds the ending's checkups and faults to the sketch, and returns the name of the last checkup. */
static const char *add_items(const struct ending *ending, struct sketch *sketch)
{
    struct arena *arena = &sketch->arena;
    const char *prefix = unused_prefix(sketch);
    bool has_loss = ending->faults[0][0] != '\0';
    sketch_inject(sketch, arena_print(arena, "{at: %s, checkup: {%s}, as: %s-look1}",
                                      sketch_time(sketch, ending->at),
                                      has_loss ? "new-order: false" : "", prefix));
    if (ending->is_timed) {
        return add_timed_items(ending, sketch, prefix);
    }
    return add_single_failure_items(ending, sketch, prefix);
}

void ending_write(const struct ending *ending, struct sketch *sketch)
{
    if (ending->is_of_servers) {
        add_server_items(ending, sketch);
        return;
    }
    (void)add_items(ending, sketch);
    yaml_tree_remove(sketch->root, "expect");
    sketch_set(sketch, "end",
               arena_print(&sketch->arena, "{at: %s}", sketch_time(sketch, ending->until)));
}

/* ---- running the ending in a fork (N1) ---- */

struct ending_job {
    struct ending ending;
    struct run *run;
    struct scenario *scenario;
    struct sketch *sketch;
};

/* Advances the run until the timeline item `last_checkup` is over or an oracle fails, and stores
 * the result in `ending`. */
static void run_checkups(struct ending *ending, struct run *run, uint32_t last_checkup)
{
    bool is_running = true, is_over = false;
    sim_time now = ending->at;
    while (is_running && !is_over && !settle_has_violation(run)) {
        const char *how = NULL;
        now += POLL_INTERVAL_NS;
        is_running = run_go(run, now) == RUN_GOES_ON;
        is_over = judge_action_end(run_judge(run), last_checkup, &how) != SIM_NEVER;
    }
    ending->until = roundup(now + SIM_S, SIM_S);
    ending->skip_reasons = judge_health(run_judge(run))->skip_reasons;
    if (settle_has_violation(run)) {
        ending->state = ENDING_TO_BE_WRITTEN;
    } else {
        ending->state = is_over ? ENDING_OVER : ENDING_UNFINISHED;
    }
}

/* In the fork, adds the ending to the run, runs it, and writes the resulting struct ending to
 * `out`. Returns the exit status. */
static int run_in_fork(void *context, uint32_t index, FILE *out)
{
    (void)index;
    struct ending_job *job = context;
    struct ending *ending = &job->ending;
    const char *last_checkup = add_items(ending, job->sketch);
    struct scenario *extended = sketch_load_tree(job->sketch);
    if (extended == NULL) {
        ending->state = ENDING_UNFINISHED; /* The timeline has no room for the ending. */
    } else {
        extended->end.at_ns = ending->at + DURATION_MAX_NS;
        if (run_branch(job->run, job->scenario, extended)) {
            run_checkups(ending, job->run, scenario_find(job->scenario, last_checkup).index);
        }
    }
    return fwrite(ending, sizeof *ending, 1, out) == 1 ? 0 : 1;
}

/* In the parent, reads the fork's result. After a crash, the state remains ENDING_TO_BE_WRITTEN. */
static bool read_fork_result(void *context, uint32_t index, const struct job_end *end)
{
    (void)index;
    struct ending *ending = &((struct ending_job *)context)->ending;
    if (end->length == sizeof *ending) {
        memcpy(ending, end->output, sizeof *ending);
    } else if (end->timed_out) {
        ending->state = ENDING_UNFINISHED;
    }
    return true;
}

struct ending ending_try(struct run *run, struct scenario *scenario, struct sketch *sketch,
                         uint64_t plan, double cpu_limit)
{
    /* The run ends at the next instant, and the ending starts after that. */
    sim_time at = roundup(run_now(run) + 2, SIM_MS);
    struct ending_job job = {
        .ending = {.state = ENDING_TO_BE_WRITTEN,
                   .at = at,
                   .until = roundup(at, SIM_S) + DEFAULT_DURATION_NS},
        .run = run,
        .scenario = scenario,
        .sketch = sketch,
    };

    if (settle_has_violation(run)) {
        return (struct ending){0};
    }

    if (plan % 2 == 1) {
        choose_single_failures(&job.ending, run, &sketch->arena, plan / 2);
    } else if (scenario->vm_count > 0 && plan % TIMED_EVERY == 0) {
        choose_timed(&job.ending, run, &sketch->arena, plan / TIMED_EVERY);
    }
    bool is_turn_free = plan % TIMED_EVERY == 0 && !job.ending.is_timed;
    if (scenario->node_count > 0 && (plan % TIMED_EVERY == REBOOT_TURN || is_turn_free)) {
        choose_reboot(&job.ending, scenario, &sketch->arena);
    }

    (void)!jobs_run(&(struct jobs_options){.count = 1,
                                           .parallel = 1,
                                           .cpu_limit = cpu_limit,
                                           .work = run_in_fork,
                                           .done = read_fork_result,
                                           .context = &job});
    return job.ending;
}
