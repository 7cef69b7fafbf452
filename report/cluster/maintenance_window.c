#include "report/cluster/maintenance_window.h"

#include "base/clock_time.h"
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/cluster/judge_patch.h"
#include "checks/judge/cluster/judge_postcopy.h"
#include "checks/judge/cluster/judge_proxmox.h"
#include "checks/judge/estimates/judge_trust.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_mirrors.h"
#include "checks/service/run_service.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/part_labels.h"
#include "language/rules/fault_rules.h"
#include "language/rules/start_rules.h"
#include "language/scenario_assumptions.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "language/yaml/yaml_tree.h"
#include "report/caveats/scale_note.h"
#include "report/cluster/placement_risks.h"
#include "report/cluster/window_doubts.h"
#include "report/report_private.h"
#include "report/summary/harm_causes.h"
#include "report/summary/order_totals.h"
#include "sim/basics.h"
#include "viz/history/history_patches.h"

static void insert(struct maintenance_window *window, struct window_period **list,
                   struct window_period period)
{
    while (*list != NULL && (*list)->from <= period.from) {
        list = &(*list)->next;
    }
    period.next = *list;
    period.text = arena_print(&window->arena, "%s", period.text);
    *list = arena_alloc(&window->arena, sizeof period);
    **list = period;
}

/* ---- its limits (W1 to W3) ---- */

/* Extends the window to `until`. If that never comes, `subject` and `state` say why it is open. */
static void extend(struct maintenance_window *window, sim_time until, const char *subject,
                   const char *state)
{
    window->until = max_i64(window->until, min_i64(until, window->result->simulated_ns));
    if (until == SIM_NEVER && window->why_open == NULL) {
        window->why_open = arena_print(&window->arena, "%s %s", subject, state);
    }
}

static void extend_to_recovery(struct maintenance_window *window)
{
    const struct run_result *result = window->result;
    const struct scenario *scenario = result->scenario;
    const sim_time from = window->from;
    const sim_time until = window->until;
    struct lack_record downtimes = run_service_downtimes(result->judge);
    for (uint32_t i = 0; i < downtimes.count; i++) {
        const struct lack_interval *down = &downtimes.items[i];
        const sim_time end = down->has_ended ? down->until : SIM_NEVER;
        const bool is_for_window = down->cause.reason == BY_SWITCHING_OFF && down->has_ended;
        if (down->from <= until && end > from && (down->from >= from || is_for_window)) {
            window->from = min_i64(window->from, down->from);
            extend(window, end, scenario->vms[down->subject.index].label.shown, "is still down");
        }
    }
    lack_record_close(&downtimes);

    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        const struct judge_ailment *ailment = judge_mirror(result->judge, i)->last_ailment;
        for (; ailment != NULL; ailment = ailment->earlier) {
            if (ailment->from >= from && ailment->from <= until) {
                extend(window, ailment->until, scenario->volumes[i]->label.shown,
                       "still lacks a copy");
            }
        }
    }
}

/* ---- who is down (W4) ---- */

static const char restarts_to_move[] = "it is a container, and restarts when it moves";

struct vm_survey {
    struct maintenance_window *window;
    uint32_t vm;
    bool is_listed;
};

static void add_down(struct vm_survey *survey, sim_time from, sim_time until, const char *why)
{
    struct maintenance_window *window = survey->window;
    const struct scenario_vm *vm = &window->result->scenario->vms[survey->vm];
    if (until > window->from) {
        window->down_count += !survey->is_listed;
        survey->is_listed = true;
        insert(window, &window->down,
               (struct window_period){.name = vm->name,
                                      .shown = vm->label.shown,
                                      .text = why,
                                      .from = max_i64(from, window->from),
                                      .until = until,
                                      .lasts_longer = why == restarts_to_move});
    }
}

/* Returns whether the margins of a property of the VM leave open if a time reaches a second (W5). */
static bool is_undecided(const struct vm_survey *survey, const char *property, sim_time length)
{
    const struct run_result *result = survey->window->result;
    if (scale_note_of(result->scenario).divisor <= 1) {
        return false;
    }

    const struct scenario_part vm = {SCENARIO_VM, survey->vm};
    const struct expression_value figure =
        judge_figure(result->judge, vm,
                     property_find(property_class(result->scenario, vm), property))
            .value;
    return length < SIM_S ? figure.above >= SIM_S - length
                          : figure.below != EXPRESSION_NO_ESTIMATE && figure.below > length - SIM_S;
}

/* Returns why the key `name` ties a VM to its host. An import notes that in an assumption. */
static const char *reason_of_tie(const struct scenario *scenario, uint32_t vm, const char *name)
{
    for (uint32_t i = 0; i < scenario->assumption_count; i++) {
        const struct scenario_assumption *assumption = &scenario->assumptions[i];
        for (uint32_t k = 0; k < assumption->case_count; k++) {
            const struct assumption_case *one = &assumption->cases[k];
            const struct yaml_node *key = yaml_tree_get(one->source, "key");
            if (one->note != NULL && key != NULL && key->kind == YAML_NODE_SCALAR &&
                strcmp(key->text, name) == 0 &&
                fault_has_part(&one->parts, (struct scenario_part){SCENARIO_VM, vm})) {
                return one->note;
            }
        }
    }
    return "it is tied to its host";
}

/* Returns why a VM cannot move. `recorded` is the cluster's reason, and may be NULL. */
static const char *reason_of_stay(const struct maintenance_window *window, uint32_t vm,
                                  const char *recorded)
{
    const struct scenario *scenario = window->result->scenario;
    if (recorded != NULL && scenario->vms[vm].migration != SCENARIO_MIGRATES_NEVER) {
        const bool names_cd =
            window->words == WINDOW_PLAIN_WORDS && start_rules_has_local_cd(&scenario->vms[vm]);
        return names_cd ? reason_of_tie(scenario, vm, "cds") : recorded;
    }
    return window->words == WINDOW_PLAIN_WORDS ? reason_of_tie(scenario, vm, "migration")
                                               : "it has `migration: none`";
}

/* Returns why the VM was still on a node that a patch rebooted, or NULL if none did. */
static const char *reason_to_stay(const struct maintenance_window *window,
                                  const struct outage *outage)
{
    const struct run_result *result = window->result;
    for (const struct patched_node *n = judge_patched_nodes(result->judge); n != NULL;
         n = n->next) {
        if (!judge_patch_has_stopped(n, outage)) {
            continue;
        }
        for (const struct patch_stay *stay = n->stays; stay != NULL; stay = stay->next) {
            if (stay->vm == outage->vm) {
                return reason_of_stay(window, stay->vm, stay->why);
            }
        }
        if (result->scenario->vms[outage->vm].cluster == SIM_NONE) {
            return reason_of_stay(window, outage->vm, "the cluster does not manage it");
        }
    }
    return NULL;
}

static void add_outage(struct vm_survey *survey, const struct lack_interval *down)
{
    const struct outage *outage = down->outage;
    struct maintenance_window *window = survey->window;
    const struct run_result *result = window->result;
    const sim_time length = down->amount;
    const bool is_move = outage->cause == OUTAGE_PAUSE && outage->to != SIM_NONE &&
                         outage->to != outage->from && !outage->restarted;
    if (is_move && assumptions_name(result->scenario, AFFECTS_RESTARTS,
                                    (struct scenario_part){SCENARIO_VM, outage->vm})) {
        add_down(survey, outage->began, outage->ended, restarts_to_move);
        return;
    }
    if (is_move && is_undecided(survey, "longest-pause", length)) {
        window->undecided_count++;
        return;
    }
    if (length < SIM_S && outage->ended != SIM_NEVER && !outage->restarted) {
        if (window->pause_count++ == 0 || length > window->longest_pause) {
            window->longest_pause = length;
            window->longest_pause_vm = outage->vm;
        }
        return;
    }

    const char *stay = reason_to_stay(window, outage);
    struct report_text why = {0};
    if (stay != NULL) {
        report_add(&why, "%s reboots, and the VM stays there: %s",
                   result->scenario->nodes[outage->from].label.shown, stay);
    } else if (is_move) {
        report_add(&why, "the VM is paused while it moves");
    } else {
        why = harm_reason_text(result, down);
    }
    if (outage->restarted && result->scenario->vms[outage->vm].failover.boot_ns == 0 &&
        result->scenario->vms[outage->vm].guest.machine != SCENARIO_PC) {
        report_add(&why, " (its boot comes on top: it has no `boot-time`)");
    }
    add_down(survey, outage->began, outage->ended, why.bytes);
}

/* Returns why a lack interrupts a VM that runs. The text is empty if it does not (W4). */
static struct report_text why_interrupted(const struct scenario *scenario,
                                          const struct lack_record *own,
                                          const struct lack_interval *lack)
{
    const bool was_always_busy = lack->cause.reason == BY_BUSY_HOST && lack->from == 0;
    struct report_text why = {0};
    if (lack->cause.reason == BY_CUT_WAY && lack->amount >= LACK_NOTABLE_NS) {
        report_add(&why, "%s cannot reach the VM on %s",
                   lack->part != NULL ? lack->part : "other nodes", lack->network);
    } else if (lack_is_lost_storage(lack) && !lack_was_met_by_request(own, lack) &&
               lack_time_while_up(own, lack) >= LACK_NOTABLE_NS) {
        report_add(&why, "the VM is without its disk on %s, because of %s",
                   part_shown(scenario, scenario_find(scenario, lack->part)),
                   lack_reasons[lack->cause.reason].name);
    } else if (lack_is_starvation(lack) && !was_always_busy &&
               lack_time_while_up(own, lack) > (lack->until - lack->from) / 2) {
        report_add(&why, "the VM loses most of its time to %s",
                   lack_reasons[lack->cause.reason].name);
    }
    return why;
}

/* Adds a wait for disks, unless the VM's downtime accounts for it. */
static void add_stall(struct vm_survey *survey, const struct lack_record *own,
                      const struct lack_interval *stall)
{
    const sim_time rest_ns = lack_time_while_up(own, stall);
    if (rest_ns >= SIM_S && is_undecided(survey, "io.longest-stall", rest_ns)) {
        survey->window->undecided_count += stall->until > survey->window->from;
    } else if (rest_ns >= SIM_S) {
        add_down(survey, stall->from, stall->until, "the VM waits for its disks");
    }
}

static void add_lack(struct vm_survey *survey, const struct lack_record *own,
                     const struct lack_interval *lack)
{
    const struct run_result *result = survey->window->result;
    const sim_time until = lack->has_ended ? lack->until : SIM_NEVER;
    if (until <= survey->window->from) {
        return;
    }

    if (lack->cause.reason == BY_FAILED_START) {
        add_down(survey, 0, SIM_NEVER, "the VM never started");
    } else if (lack->lack == LACK_RUNNING) {
        add_outage(survey, lack);
    } else if (lack->cause.reason == BY_STALL) {
        add_stall(survey, own, lack);
    } else {
        const struct report_text why = why_interrupted(result->scenario, own, lack);
        if (why.length > 0) {
            add_down(survey, lack->from, until, why.bytes);
        }
    }
}

static void add_interruptions(struct maintenance_window *window)
{
    struct lack_record record = run_service_record(window->result->judge);
    for (uint32_t vm = 0; vm < window->result->scenario->vm_count; vm++) {
        const struct lack_record own =
            lack_record_of(&record, (struct lack_subject){SUBJECT_VM, vm});
        struct vm_survey survey = {.window = window, .vm = vm};
        for (uint32_t i = 0; i < own.count; i++) {
            add_lack(&survey, &own, &own.items[i]);
        }
    }
    lack_record_close(&record);
}

/* ---- the steps, and what blocks them ---- */

/* Adds a blocker, or a delay, that has the subject and the times of a step. */
static void add_remark(struct maintenance_window *window, struct window_period **list,
                       struct window_period step, const char *text)
{
    step.text = text;
    insert(window, list, step);
}

static void add_stay(struct maintenance_window *window, struct window_period step, uint32_t vm,
                     const char *why)
{
    add_remark(window, &window->blockers, step,
               arena_print(&window->arena, "%s cannot move: %s",
                           window->result->scenario->vms[vm].label.shown,
                           reason_of_stay(window, vm, why)));
}

/* Adds why a patch has not patched a node. For a node that it left out, that includes the VMs which
 * would block it next. */
static void add_node_blockers(struct maintenance_window *window, const struct patched_node *node,
                              struct window_period step)
{
    const struct scenario *scenario = window->result->scenario;
    const bool vms_block = item_chooses(&scenario->timeline[node->item], "unmovable", "block");
    step.from = node->since;

    if (node->stays == NULL || !vms_block) {
        add_remark(window, &window->blockers, step,
                   arena_print(&window->arena, "%s: %s", step.text, node->why));
    }
    for (const struct patch_stay *stay = node->stays; vms_block && stay != NULL;
         stay = stay->next) {
        add_stay(window, step, stay->vm, stay->why);
    }

    for (uint32_t i = 0; vms_block && node->step == PATCH_SKIPPED && i < scenario->vm_count; i++) {
        const struct judge_vm *vm = judge_vm(window->result->judge, i);
        if (vm->node == node->node && vm->state == JUDGE_VM_RUNNING &&
            scenario->vms[i].cluster != SIM_NONE &&
            scenario->vms[i].migration == SCENARIO_MIGRATES_NEVER) {
            add_stay(window, step, i, NULL);
        }
    }

    for (const struct own_move *m = judge_own_moves(window->result->judge); m != NULL;
         m = m->next) {
        if (m->from == node->node && m->began >= node->began && m->ended <= node->since &&
            !m->completed) {
            add_remark(window, &window->blockers, step,
                       arena_print(&window->arena, "%s does not get to %s: %s",
                                   scenario->vms[m->vm].label.shown,
                                   scenario->nodes[m->to].label.shown, m->how));
        }
    }
}

static void add_node(struct maintenance_window *window, const struct patched_node *node)
{
    static const char *const results[] = {
        [PATCH_DONE] = "patched", [PATCH_FAILED] = "not patched", [PATCH_SKIPPED] = "left out"};
    const struct scenario_node *host = &window->result->scenario->nodes[node->node];
    const bool is_over = node->step >= PATCH_DONE;
    const struct window_period step = {.name = host->name,
                                       .shown = host->label.shown,
                                       .text = is_over ? results[node->step] : "not finished",
                                       .from = node->began,
                                       .until = is_over ? node->since : SIM_NEVER};
    char figure[REPORT_FIGURE_BYTES];
    insert(window, &window->steps, step);
    if (node->step > PATCH_DONE || node->step == PATCH_WAITS) {
        add_node_blockers(window, node, step);
    } else if (node->waited >= SIM_S) {
        add_remark(window, &window->delays, step,
                   arena_print(&window->arena, "it waits %s: %s", report_time(node->waited, figure),
                               node->why));
    }
}

/* Adds the steps of an order of maintenance. Those of a patch are its nodes, if it came to any. */
static void add_order(struct maintenance_window *window, uint32_t item)
{
    const struct run_result *result = window->result;
    const struct judge_item *facts = judge_item(result->judge, item);
    const bool is_over = facts->ended_at != SIM_NEVER;
    const bool has_failed = is_over && facts->outcome != OUTCOME_SUCCEEDED;
    struct report_text name = {0};
    bool has_nodes = false;
    bool is_explained = facts->stay_count > 0;

    order_add_name(&name, result->scenario, item);
    extend(window, facts->ended_at, name.bytes, "is still under way");
    window->is_blocked |= has_failed;

    for (const struct patched_node *n = judge_patched_nodes(result->judge); n != NULL;
         n = n->next) {
        if (n->item == item) {
            add_node(window, n);
            has_nodes = true;
            is_explained |= n->step > PATCH_DONE;
        }
    }

    struct window_period step = {.name = result->scenario->timeline[item].name,
                                 .shown = arena_print(&window->arena, "%s", name.bytes),
                                 .text = is_over ? outcome_words[facts->outcome] : "not finished",
                                 .from = facts->started_at,
                                 .until = facts->ended_at};
    if (!has_nodes) {
        insert(window, &window->steps, step);
    }

    step.from = min_i64(step.until, result->simulated_ns);
    for (uint32_t i = 0; i < facts->stay_count; i++) {
        add_stay(window, step, facts->stays[i].vm, facts->stays[i].why);
    }
    if (has_failed && !is_explained) {
        add_remark(window, &window->blockers, step, facts->how);
    }
}

/* Adds the waits for backup jobs. */
static void add_lock_waits(struct maintenance_window *window)
{
    const struct scenario *scenario = window->result->scenario;
    const struct judge *judge = window->result->judge;
    char figure[REPORT_FIGURE_BYTES];
    for (const struct lock_wait *wait = judge_lock_waits(judge); wait != NULL;
         wait = wait->earlier) {
        const struct scenario_node *node = &scenario->nodes[wait->node];
        add_remark(
            window, &window->delays,
            (struct window_period){.name = node->name,
                                   .shown = node->label.shown,
                                   .from = wait->from,
                                   .until = wait->from + wait->left_ns},
            arena_print(&window->arena, "%s cannot migrate for %s: a backup job has locked it",
                        scenario->vms[wait->vm].label.shown, report_time(wait->left_ns, figure)));
    }
}

/* ---- risks ---- */

struct risk_survey {
    struct maintenance_window *window;
    const char *cluster;
    sim_time end;
};

/* Adds a risk if it touches the window or is left behind by it, and returns whether it does. */
static bool add_risk(const struct risk_survey *survey, sim_time from, sim_time until,
                     const char *text)
{
    struct maintenance_window *window = survey->window;
    const bool touches = until > window->from && (from < window->until || until >= survey->end);
    if (touches) {
        insert(window, &window->risks,
               (struct window_period){.name = survey->cluster,
                                      .shown = survey->cluster,
                                      .text = text,
                                      .from = max_i64(from, window->from),
                                      .until = until < survey->end ? until : SIM_NEVER});
    }
    return touches;
}

static void add_placement_risk(void *context, const struct placement_risk *risk)
{
    const struct risk_survey *survey = context;
    struct maintenance_window *window = survey->window;
    const struct scenario_vm *vm = &window->result->scenario->vms[risk->vm];
    struct report_text text = {0};
    report_add(&text, "no other host may take %s", vm->label.shown);
    bool is_new = add_risk(survey, risk->from, risk->until, text.bytes);

    for (const struct window_period *told = window->placements; told != NULL; told = told->next) {
        is_new &= strcmp(told->name, vm->name) != 0 || strcmp(told->text, risk->why) != 0;
    }
    if (is_new) {
        add_remark(window, &window->placements,
                   (struct window_period){.name = vm->name,
                                          .shown = vm->label.shown,
                                          .from = risk->from,
                                          .until = risk->until},
                   arena_print(&window->arena, "%s", risk->why));
    }
}

/* Returns the words for the risk while a mirror of the named cluster lacks a copy. */
static const char *missing_copy_words(const struct scenario *scenario, const char *name)
{
    const char *words = "a mirror lacks a copy";
    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        const struct scenario_volume *volume = scenario->volumes[i];
        const struct scenario_cluster *cluster = &scenario->clusters[volume->cluster];
        if (scenario_volume_is_on_ceph(volume) &&
            (strcmp(cluster->name, name) == 0 || strcmp(cluster->label.shown, name) == 0)) {
            if (volume->copies - 1 < volume->min_size) {
                return "Ceph lacks a copy, which blocks its disks";
            }
            if (volume->copies - 1 == volume->min_size) {
                return "Ceph lacks a copy, and one more crash blocks its disks";
            }
            words = "Ceph lacks a copy";
        }
    }
    return words;
}

static void add_risks(struct maintenance_window *window, const struct history *history,
                      const struct history_cluster *cluster)
{
    const char *const texts[SPARE_LACKS] = {
        [SPARE_NO_COPY] = missing_copy_words(window->result->scenario, cluster->name),
        [SPARE_NO_MEMORY] = "no memory to spare",
        [SPARE_NO_VOTE] = "no vote to spare",
        [SPARE_NO_QUORUM] = "quorum is lost"};
    static const char *const consequences[SPARE_LACKS] = {
        [SPARE_NO_COPY] = "",
        [SPARE_NO_MEMORY] = ": after one more crash, not all VMs fit",
        [SPARE_NO_VOTE] = ": one more crash stops the cluster",
        [SPARE_NO_QUORUM] = ""};
    struct risk_survey survey = {.window = window, .cluster = cluster->name, .end = history->end};
    for (enum spare_lack lack = SPARE_ENOUGH + 1; lack < SPARE_LACKS; lack++) {
        const char *text =
            arena_print(&window->arena, "%s%s", texts[lack],
                        window->words == WINDOW_PLAIN_WORDS ? consequences[lack] : "");
        for (struct spare_span span = {0}; spare_next_of(history, cluster, lack, &span);) {
            (void)add_risk(&survey, span.from, span.until, text);
        }
    }
    placement_risks_each(window->result->judge, history, cluster, add_placement_risk, &survey);
}

static void add_post_copy_risks(struct maintenance_window *window, const struct history *history)
{
    const struct scenario *scenario = window->result->scenario;
    for (const struct judge_postcopy *each = judge_postcopies(window->result->judge); each != NULL;
         each = each->next) {
        const struct scenario_node *target = &scenario->nodes[each->to];
        const struct risk_survey survey = {.window = window,
                                           .cluster = target->cluster != SIM_NONE
                                                          ? scenario->clusters[target->cluster].name
                                                          : target->name,
                                           .end = history->end};
        struct report_text text = {0};
        report_add(&text, "%s is in post-copy, and is lost with either host",
                   scenario->vms[each->vm].label.shown);
        (void)add_risk(&survey, each->began, each->ended, text.bytes);
    }
}

/* ---- the whole ---- */

bool window_open(struct maintenance_window *window, const struct run_result *result,
                 const struct history *history, enum window_words words)
{
    if (!orders_have_window(result->judge)) {
        return false;
    }
    const struct scenario *scenario = result->scenario;
    const struct order_total work = order_total_of_maintenance(result);
    *window = (struct maintenance_window){
        .words = words, .result = result, .from = work.from, .until = work.until};
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        if (order_has_begun(result->judge, i) && order_total_includes(result, &work, i)) {
            add_order(window, i);
        }
    }
    add_lock_waits(window);
    extend_to_recovery(window);
    window->clock = (scenario->start_time_ns + window->from) % SIM_DAY;
    add_interruptions(window);
    for (uint32_t i = 0; history != NULL && i < history->cluster_count; i++) {
        const struct history_cluster *cluster = &history->clusters[i];
        if (patch_touches(history, cluster) || patch_night_of(history).until == 0) {
            add_risks(window, history, cluster);
        }
    }
    if (history != NULL) {
        add_post_copy_risks(window, history);
    }
    return true;
}

void window_close(struct maintenance_window *window)
{
    arena_close(&window->arena);
}

const char *window_clock(const struct maintenance_window *window, sim_time at,
                         char out[REPORT_FIGURE_BYTES])
{
    return clock_time_text(window->clock + max_i64(at - window->from, 0), true, out);
}

sim_time window_clock_of_run(const struct maintenance_window *window)
{
    const sim_time clock = (window->clock - window->from) % SIM_DAY;
    return clock > 0 ? clock : clock + SIM_DAY;
}

sim_time window_length_of(const struct maintenance_window *window,
                          const struct window_period *period)
{
    return min_i64(period->until, window->result->simulated_ns) - period->from;
}

sim_time window_time_at_risk(const struct maintenance_window *window)
{
    sim_time sum = 0;
    sim_time counted = 0;
    for (const struct window_period *risk = window->risks; risk != NULL; risk = risk->next) {
        const sim_time until = max_i64(counted, min_i64(risk->until, window->until));
        sum += max_i64(until - max_i64(risk->from, counted), 0);
        counted = until;
    }
    return sum;
}

struct report_text window_headline(const struct maintenance_window *window)
{
    const sim_time length = window->until - window->from;
    struct report_text text = {0};
    char from[REPORT_FIGURE_BYTES];
    char until[REPORT_FIGURE_BYTES];
    char figure[REPORT_FIGURE_BYTES];
    clock_time_text(window->clock, false, from);
    clock_time_text(window->clock + length + SIM_MINUTE - 1, false, until);
    report_add(&text, "%s", window->is_blocked ? "The work is blocked. " : "");
    if (window->why_open != NULL) {
        report_add(&text, "The window begins at %s, and is not over when the run ends at %s: %s.",
                   from, window_clock(window, window->until, until), window->why_open);
    } else {
        report_add(&text, "%s from %s to %s (%s).",
                   window->is_blocked ? "The attempt lasts" : "The window lasts", from, until,
                   report_time(length, figure));
    }
    if (window->down_count > 0) {
        report_add(&text, " %s interrupted.",
                   report_plural(window->down_count, "VM is", "VMs are", figure));
    } else if (window->undecided_count > 0) {
        report_add(&text, " This estimate cannot tell whether a VM pauses for a second or more.");
    } else if (window_doubt_count(window->result, DENIES_DOWNTIME) > 0) {
        report_add(&text, " The caveats leave open whether a VM is interrupted.");
    } else {
        report_add(&text, " No VM is down for a second or more.");
    }
    return text;
}
