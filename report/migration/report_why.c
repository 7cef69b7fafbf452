/* Why a migration went as it did: the rule that ended its rounds, what the last rounds were good for, and what was full. */
#include "checks/judge/cluster/judge_precopy.h"
#include "checks/judge/estimates/migration_range.h"
#include "checks/judge/judge_causes.h"
#include "checks/judge/judge_index.h"
#include "checks/service/run_service.h"
#include "cluster/migration/migration_policy.h"
#include "language/hosts/scenario_networks.h"
#include "language/storage/scenario_places.h"
#include "report/migration/why_causes.h"
#include "sim/assert.h"
#include "sim/pages/page.h"

#include "checks/judge/cluster/judge_postcopy.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/rules/fault_rules.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "report/storage/fault_log.h"

#include <string.h>

/* Rounds that together shortened the pause by less than a quarter were for nothing. */
#define VAIN_PERCENT 25

uint64_t report_pages_left(const struct run_result *result, uint32_t item, uint32_t round)
{
    const struct scenario_migrate *migrate = &result->scenario->timeline[item].action.migrate;
    const struct judge_round *rounds = judge_migration(result->judge, item)->rounds;
    if (migrate->policy.predict_by != SCENARIO_POLICY_THIRD ||
        migrate->policy.redirtied == SCENARIO_POLICY_FIRST) {
        return rounds[round].dirtied;
    }
    uint64_t left = (uint64_t)result->scenario->vms[migrate->vm].memory_bytes / PAGE_BYTES;
    for (uint32_t i = 0; i <= round; i++) {
        left = (left > rounds[i].pages ? left - rounds[i].pages : 0) + rounds[i].dirtied;
    }
    return left;
}

enum judge_step report_last_step(const struct judge_migration *m)
{
    enum judge_step last = JUDGE_WAITING;
    for (uint32_t step = 0; step < JUDGE_DONE; step++) {
        if (m->step_at[step] != SIM_NEVER) {
            last = (enum judge_step)step;
        }
    }
    return last;
}

/* ---- facts --------------------------------------------------------------------------------------------------------------------- */

static sim_time end_of(const struct run_result *result, const struct judge_migration *m)
{
    return m->ended ? m->ended_at : result->simulated_ns;
}

/* How many migrations shared the link while its pages went: on average, 100 for each. */
static uint64_t sharing_of(const struct why_facts *facts)
{
    sim_time began = facts->m->step_at[JUDGE_PRE_COPY];
    uint64_t together = 0;
    if (began == SIM_NEVER || facts->end <= began) {
        return 100;
    }
    const struct judge_items moves = judge_moves_around(facts->result->judge, began, facts->end);
    for (uint32_t n = 0; n < moves.count; n++) {
        uint32_t i = moves.items[n];
        const struct judge_migration *other = judge_migration(facts->result->judge, i);
        bool same_link =
            other->from_node == facts->m->from_node || other->to_node == facts->m->to_node;
        sim_time from = other->step_at[JUDGE_PRE_COPY], until = end_of(facts->result, other);
        from = from > began ? from : began;
        until = until < facts->end ? until : facts->end;
        if (other->ordered && other->network == facts->m->network && same_link && from < until) {
            together += report_percent((uint64_t)(until - from), (uint64_t)(facts->end - began));
        }
    }
    return together;
}

/* The busier of the two nodes: its software's processor time over the time that its migrations took. */
static void find_busy(struct why_facts *facts)
{
    uint32_t nodes[2] = {facts->m->from_node, facts->m->to_node};
    for (uint32_t n = 0; n < 2; n++) {
        if (nodes[n] == SIM_NONE) {
            continue;
        }
        uint64_t working = judge_node_migrating_ns(facts->result->judge, nodes[n]);
        uint64_t percent =
            report_percent((uint64_t)judge_node_busy(facts->result->judge, nodes[n]), working);
        if (percent > facts->busy_percent) {
            facts->busy_percent = percent < 100 ? percent : 100;
            facts->busy_node = nodes[n];
        }
    }
}

static void find_speed(struct why_facts *facts)
{
    struct expression_value goodput = report_value(
        facts->result, (struct scenario_part){SCENARIO_ACTION, facts->item}, "goodput");
    facts->goodput_bps = goodput.known ? (uint64_t)goodput.number : 0;
    if (facts->m->network != SIM_NONE) {
        facts->capacity_bps = migration_capacity_bps(facts->m->way);
    }
}

static struct why_facts gather(const struct run_result *result, uint32_t item)
{
    struct why_facts facts = {
        .result = result,
        .item = item,
        .m = judge_migration(result->judge, item),
        .migrate = &result->scenario->timeline[item].action.migrate,
    };
    facts.end = end_of(result, facts.m);
    facts.rounds = facts.m->round_count - (facts.m->has_final ? 1 : 0);
    facts.last = facts.rounds > 0 ? &facts.m->rounds[facts.rounds - 1] : NULL;
    for (uint32_t step = 0; step < JUDGE_STEPS; step++) {
        facts.timeouts += facts.m->timeouts[step];
    }
    facts.sharing_percent = sharing_of(&facts);
    find_busy(&facts);
    find_speed(&facts);
    why_find_streams(&facts);
    facts.contention = contention_of(result, item);
    return facts;
}

uint64_t report_move_capacity_bps(const struct run_result *result, uint32_t item)
{
    return gather(result, item).capacity_bps;
}

/* ---- sentences --------------------------------------------------------------------------------------------------------------------- */

static char upper(char c)
{
    return c >= 'a' && c <= 'z' ? (char)(c - 'a' + 'A') : c;
}

static void add_rule(const struct why_facts *facts, struct report_text *text)
{
    char figure[REPORT_FIGURE_BYTES], rounds[REPORT_FIGURE_BYTES];
    const struct judge_migration *m = facts->m;
    size_t begins = text->length;
    report_plural(facts->rounds, "round", "rounds", rounds);
    if (m->rule[0] == 0 || why_gave_up(facts)) {
        return; /* or it has been said */
    }
    if (is_rule(m, MIGRATION_STOP_ROUNDS)) {
        report_add(text, "stopped at the limit of %s. ", rounds);
    } else if (is_rule(m, MIGRATION_STOP_THRESHOLD)) {
        const struct judge_precopy *precopy = judge_precopy(facts->result->judge, facts->item);
        report_add(text, "the downtime predicted after %s fell below the threshold of %s. ", rounds,
                   precopy->raises > 0
                       ? report_time(precopy->threshold_ns, figure)
                       : quantity_print(QUANTITY_TIME, facts->migrate->threshold_ns, figure));
    } else if (is_rule(m, MIGRATION_STOP_CLEAN)) {
        report_add(text, "after %s nothing was left to send. ", rounds);
    } else if (is_rule(m, MIGRATION_STOP_FEW)) {
        report_add(text, "after %s fewer than %lld pages were left. ", rounds,
                   (long long)facts->migrate->policy.few_pages);
    } else if (is_rule(m, MIGRATION_STOP_VOLUME)) {
        report_add(text, "after %s more than %s times its RAM had been sent. ", rounds,
                   quantity_print(QUANTITY_FACTOR, facts->migrate->policy.sent_limit_ppb, figure));
    } else if (is_rule(m, MIGRATION_STOP_DIRTYING)) {
        report_add(text, "more than %s of what was sent had been dirtied again, after %s. ",
                   quantity_print(QUANTITY_SHARE, facts->migrate->policy.trigger_ppb, figure),
                   rounds);
    } else {
        report_add_reason(text, m->rule);
        report_add(text, ", after %s. ", rounds);
    }
    if (begins > 0) { /* a sentence of its own; the first goes on behind "Why: " */
        text->bytes[begins] = upper(text->bytes[begins]);
    }
}

/* What the policy did: slowed the guest down, skipped pages. */
static void add_policy(const struct why_facts *facts, struct report_text *text)
{
    char figure[REPORT_FIGURE_BYTES];
    const struct judge_migration *m = facts->m;
    const struct judge_precopy *precopy = judge_precopy(facts->result->judge, facts->item);
    if (precopy->raises > 0) {
        why_begin(text, "The");
        report_add(text, " threshold rose from %s",
                   report_time(facts->migrate->threshold_ns, figure));
        report_add(text, " to %s", report_time(precopy->threshold_ns, figure));
        report_add(text, " in %s. ", report_plural(precopy->raises, "step", "steps", figure));
    }
    if (m->first_throttled_round > 0 && m->first_throttled_round == m->throttled_round) {
        why_begin(text, "The");
        report_add(text, " guest ran at %u%% from round %u. ", m->throttled_left,
                   m->throttled_round);
    } else if (m->first_throttled_round > 0) {
        why_begin(text, "The");
        report_add(text, " guest was throttled from round %u on, and ran at %u%% from round %u. ",
                   m->first_throttled_round, m->throttled_left, m->throttled_round);
    }
    if (m->skipped_pages > 0) {
        report_add(text, "%s were deferred to a later round because they were dirty again. ",
                   report_plural(m->skipped_pages, "page", "pages", figure));
    }
}

static void add_compression(const struct why_facts *facts, struct report_text *text)
{
    char saved[REPORT_FIGURE_BYTES], of[REPORT_FIGURE_BYTES], here[REPORT_FIGURE_BYTES];
    const struct judge_packed *source = &facts->m->packed[0], *target = &facts->m->packed[1];
    if (source->pages == 0) {
        return;
    }
    const struct scenario *scenario = facts->result->scenario;
    report_add(text, "Compression saved %s of %s and took %s of CPU time on %s",
               report_size(source->before - source->after, saved), report_size(source->before, of),
               report_time(source->busy, here), scenario->nodes[facts->m->from_node].label.shown);
    if (target->pages > 0) {
        report_add(text, ", %s on %s", report_time(target->busy, here),
                   scenario->nodes[facts->m->to_node].label.shown);
    }
    report_add(text, ". ");
    const struct scenario_vm *vm = &scenario->vms[facts->migrate->vm];
    if (source->before == source->after && vm->guest.content.compressible_ppb == 0) {
        report_add(text, "By default, a guest's pages do not compress; set its "
                         "`content.compressible`. ");
    }
}

static sim_time downtime_after(const struct why_facts *facts, uint32_t round)
{
    return contention_downtime(facts->result, facts->item, round - 1);
}

/* From which round on they were for nothing: the first after which the pause was hardly longer than after the last; one more than there
 * are where the last still helped. */
static uint32_t first_vain_round(const struct why_facts *facts)
{
    sim_time final = downtime_after(facts, facts->rounds);
    for (uint32_t i = 0; i + 1 < facts->rounds; i++) {
        sim_time before = downtime_after(facts, i + 1);
        if (before > 0 && (before - final) <= before / 100 * VAIN_PERCENT) {
            return i + 2;
        }
    }
    return facts->rounds + 1;
}

static void add_vain_rounds(const struct why_facts *facts, struct report_text *text)
{
    char size[REPORT_FIGURE_BYTES], time[REPORT_FIGURE_BYTES], more[REPORT_FIGURE_BYTES];
    uint64_t bytes = 0;
    if (facts->rounds < 2 || !is_rule(facts->m, MIGRATION_STOP_ROUNDS) ||
        judge_postcopy(facts->result->judge, facts->item) != NULL) {
        return;
    }
    uint32_t first = first_vain_round(facts);
    if (first > facts->rounds) {
        report_add(text, "Round %u still shortened the downtime from %s to %s. ", facts->rounds,
                   report_time(downtime_after(facts, facts->rounds - 1), time),
                   report_time(downtime_after(facts, facts->rounds), more));
        return;
    }
    for (uint32_t i = first - 1; i < facts->rounds; i++) {
        bytes += facts->m->rounds[i].bytes;
    }
    if (first == facts->rounds) {
        report_add(text, "Round %u", first);
    } else {
        report_add(text, "Rounds %u-%u", first, facts->rounds);
    }
    sim_time saved = downtime_after(facts, first - 1) - downtime_after(facts, facts->rounds);
    if (saved > 0) {
        report_add(text, " sent %s and saved %s. ", report_size(bytes, size),
                   report_time(saved, time));
    } else {
        report_add(text, " sent %s and saved nothing. ", report_size(bytes, size));
    }
}

/* What the pause was said to be, where it became something else. */
static void add_surprise(const struct why_facts *facts, struct report_text *text)
{
    char said[REPORT_FIGURE_BYTES], took[REPORT_FIGURE_BYTES];
    if (!facts->m->has_final || facts->rounds == 0) {
        return;
    }
    const struct judge_round *final = &facts->m->rounds[facts->m->round_count - 1];
    sim_time predicted = facts->last->pause_if_stopped;
    if (final->took - predicted > predicted / 2 + 20 * SIM_MS) {
        why_begin(text, "The");
        report_add(text, " policy predicted %s for the last pages, and they took %s. ",
                   report_time(predicted, said), report_time(final->took, took));
    }
}

/* A LUN with one owner is unmounted and mounted while the VM is paused. */
static void add_lun_hand_over(const struct why_facts *facts, struct report_text *text)
{
    const struct scenario *scenario = facts->result->scenario;
    const struct scenario_vm *vm = &scenario->vms[facts->migrate->vm];
    char time[REPORT_FIGURE_BYTES];
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        const struct scenario_vm_disk *disk = &vm->disks[i];
        const struct scenario_place place = scenario_place_of(scenario, disk);
        sim_time takes = place.unmount_ns + place.mount_ns;
        if (takes > 0 && place.has_one_owner && migration_after_last_page(facts->m) >= takes) {
            report_add(
                text,
                "%s has one owner, so %s of the downtime is its `unmount-time` and `mount-time`. ",
                scenario->luns[place.lun]->label.shown, report_time(takes, time));
            return;
        }
    }
}

static void add_timeouts(const struct why_facts *facts, struct report_text *text)
{
    char time[REPORT_FIGURE_BYTES];
    const struct judge_migration *m = facts->m;
    for (uint32_t step = 0; step < JUDGE_STEPS; step++) {
        /* Post-copy has several connections, whose waits overlap. */
        if (m->timeouts[step] == 0 || step == JUDGE_POST_COPY) {
            continue;
        }
        bool pause = step >= JUDGE_STOP_COPY && m->paused_known && m->running_known &&
                     m->waited[step] <= m->resumed_at - m->paused_at;
        report_add(text, "TCP timed out %u %s in %s: %s of %s. ", m->timeouts[step],
                   m->timeouts[step] == 1 ? "time" : "times",
                   judge_step_word((enum judge_step)step), report_time(m->waited[step], time),
                   pause ? "the downtime" : "waiting");
    }
}

/* Returns what held the VM's disks when the migration gave up waiting for them, or SIM_NONE. */
static uint32_t holder_of_disks(const struct why_facts *facts)
{
    const struct judge *judge = facts->result->judge;
    if (!facts->m->ended || facts->m->completed ||
        judge_result(judge, facts->item).cause != CAUSE_STORAGE_TIMEOUT) {
        return SIM_NONE;
    }

    uint32_t holder = judge_last_strike(judge, STRIKE_TRAFFIC,
                                        (struct scenario_part){SCENARIO_ACTION, facts->item},
                                        facts->m->started, facts->end);
    struct lack_record record = run_service_record(judge);
    for (uint32_t i = 0; i < record.count && holder == SIM_NONE; i++) {
        const struct lack_interval *stall = &record.items[i];
        if (stall->cause.reason == BY_STALL && stall->subject.kind == SUBJECT_VM &&
            stall->subject.index == facts->migrate->vm && stall->from < facts->end &&
            stall->until >= facts->end) {
            holder = stall->cause.item;
        }
    }
    lack_record_close(&record);
    return holder;
}

/* Returns whether a fault has slowed one of the migration's machines or links. That leaves no record
 * to follow, so the sentence only says when the fault began. */
static bool has_slowed(const struct why_facts *facts, uint32_t index)
{
    const struct scenario *scenario = facts->result->scenario;
    const struct scenario_fault *fault = &scenario->timeline[index].action.fault;
    const struct scenario_part parts[] = {{SCENARIO_NODE, facts->m->from_node},
                                          {SCENARIO_NODE, facts->m->to_node},
                                          {SCENARIO_VM, facts->migrate->vm}};
    const char *how = NULL;
    if (!fault_is(fault, FAULT_SLOWS) ||
        judge_action_start(facts->result->judge, index) >= facts->end ||
        judge_action_end(facts->result->judge, index, &how) <= facts->m->started) {
        return false;
    }
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        const uint32_t link = scenario_link_find(scenario, parts[i], facts->m->network);
        if (fault_has_part(&fault->machines, parts[i]) ||
            (link != SIM_NONE && fault_concerns_link(scenario, fault, link))) {
            return true;
        }
    }
    return false;
}

static bool has_struck(const struct why_facts *facts, enum strike_kind kind,
                       struct scenario_part part, uint32_t index)
{
    const sim_time until = facts->end - (facts->m->completed ? 1 : 0);
    const struct strikes strikes =
        judge_strikes(facts->result->judge, kind, part, facts->m->started, until);
    for (uint32_t i = 0; i < strikes.count; i++) {
        if (strikes.items[i].item == index) {
            return true;
        }
    }
    return false;
}

/* Returns whether a fault is the root of a time-out, a failure or a node's stop, or has slowed it. */
static bool met(const struct why_facts *facts, uint32_t index)
{
    return has_struck(facts, STRIKE_TRAFFIC, (struct scenario_part){SCENARIO_ACTION, facts->item},
                      index) ||
           has_struck(facts, STRIKE_POWER,
                      (struct scenario_part){SCENARIO_NODE, facts->m->from_node}, index) ||
           has_struck(facts, STRIKE_POWER, (struct scenario_part){SCENARIO_NODE, facts->m->to_node},
                      index) ||
           holder_of_disks(facts) == index || has_slowed(facts, index);
}

/* The step that it met it in. */
static void add_fault(const struct why_facts *facts, uint32_t index, uint32_t times,
                      struct report_text *text)
{
    const struct scenario_item *item = &facts->result->scenario->timeline[index];
    sim_time began = judge_action_start(facts->result->judge, index);
    uint32_t step = JUDGE_WAITING;
    for (uint32_t i = 0; i < JUDGE_DONE; i++) {
        if (facts->m->step_at[i] != SIM_NEVER && facts->m->step_at[i] <= began) {
            step = i;
        }
    }
    if (times > 1) {
        why_begin(text, "The");
        report_add(text, " fault '%s' occurred %u times, first ", item->given, (unsigned)times);
    } else {
        why_begin(text, "The");
        report_add(text, " fault '%s' ", item->name);
    }
    if (began < facts->m->started) {
        report_add(text, times > 1 ? "before the migration: " : "was already active: ");
    } else if (step == JUDGE_WAITING) {
        report_add(text, times > 1 ? "as the migration began: " : "began with the migration: ");
    } else {
        report_add(text,
                   times > 1 ? "in %s: " : "began in %s: ", judge_step_word((enum judge_step)step));
    }
    report_add_fault(text, facts->result->scenario, index);
    report_add(text, ". ");
}

/* Faults that met it; one that happened several times is said once. */
static void add_faults(const struct why_facts *facts, struct report_text *text)
{
    const struct scenario *scenario = facts->result->scenario;
    uint32_t repetitions;
    const struct judge_items faults = judge_items_of(facts->result->judge, SCENARIO_FAULT);
    for (uint32_t n = 0; n < faults.count; n += repetitions) {
        uint32_t i = faults.items[n];
        uint32_t first = SIM_NONE, times = 0;
        repetitions = scenario->timeline[i].repetitions;
        SIM_ASSERT(scenario->timeline[i].repetition == 1);
        for (uint32_t j = i; j < i + repetitions; j++) {
            if (met(facts, j)) {
                first = times == 0 ? j : first;
                times++;
            }
        }
        if (times > 0) {
            add_fault(facts, first, times, text);
        }
    }
}

/* Says what the disks waited for, on the source or else on the target. If that was one dead path
 * among several, two time-outs raced, and a shorter one for the path would have helped. */
static void add_disk_timeouts(const struct why_facts *facts, struct report_text *text)
{
    const struct scenario *scenario = facts->result->scenario;
    const sim_time limit = facts->migrate->policy.disk_wait_ns;
    const struct period wait = {facts->end > limit ? facts->end - limit : 0, facts->end};
    const uint32_t nodes[] = {facts->m->from_node, facts->m->to_node};
    const struct scenario_vm *vm = &scenario->vms[facts->migrate->vm];
    const struct fault_log log = fault_log_of_judge(facts->result->judge, holder_of_disks(facts));
    enum struck_paths paths = STRUCK_NO_PATH;
    uint32_t array = SIM_NONE;
    uint32_t coordinator = SIM_NONE;
    char waits[QUANTITY_TEXT_BYTES], path[QUANTITY_TEXT_BYTES];
    report_add(text, "A migration waits %s for the VM's disks. ",
               quantity_print(QUANTITY_TIME, limit, waits));

    for (uint32_t i = 0; i < vm->disk_count; i++) {
        const struct scenario_part on = vm->disks[i].on;
        const uint32_t lun = scenario_place_of(scenario, &vm->disks[i]).lun;
        for (size_t k = 0;
             k < 2 && nodes[k] != SIM_NONE && lun != SIM_NONE && paths == STRUCK_NO_PATH; k++) {
            array = scenario->luns[lun]->san;
            paths = fault_log_paths(&log, nodes[k], array, wait);
        }
        if (coordinator != SIM_NONE || on.kind != SCENARIO_VOLUME ||
            scenario_volume_is_on_ceph(scenario->volumes[on.index])) {
            continue;
        }
        coordinator =
            run_service_missed_coordinator(facts->result->judge, on.index, wait.from, wait.until);
        if (coordinator != SIM_NONE) {
            report_add(text, "%s had lost its coordinator %s, and had no new one yet. ",
                       scenario->volumes[on.index]->label.shown,
                       scenario->nodes[coordinator].label.shown);
        }
    }
    if (paths == STRUCK_NO_PATH) {
        return;
    }
    const struct scenario_san *san = &scenario->sans[array];
    if (paths == STRUCK_ALL_PATHS) {
        report_add(text, "Faults had struck every path to %s. ", san->name);
    } else if (paths == STRUCK_ARRAY) {
        report_add(text, "A fault had struck %s. ", san->name);
    } else if (paths == STRUCK_BY_HANDOVER) {
        report_add(text, "%s had been told to hand over to its other controller. ", san->name);
    } else if (scenario_path_wait(san) >= limit && coordinator == SIM_NONE) {
        report_add(text,
                   "A dead %spath to %s is given up only after %s; to fail over in time, set "
                   "sans.%s.%s below %s, or raise policy.disk-wait. ",
                   san->link_down_ns != QUANTITY_ABSENT ? "" : "iSCSI ", san->name,
                   quantity_print(QUANTITY_TIME, scenario_path_wait(san), path), san->name,
                   scenario_path_wait_key(san), waits);
    }
}

void report_explain(const struct run_result *result, uint32_t item, struct report_why *out)
{
    struct why_facts facts = gather(result, item);
    *out = (struct report_why){.limit = why_limit(&facts),
                               .goodput_bps = facts.goodput_bps,
                               .capacity_bps = facts.capacity_bps};
    if (facts.m->ended && !facts.m->completed) {
        bool refused = out->limit == REPORT_LIMIT_TARGET;
        const char *reason = facts.m->how + (refused ? strlen(REFUSED) : 0);
        report_add(&out->text, "%s", refused ? "the target refused" : "");
        report_add_reason(&out->text, reason);
        report_add(&out->text, ". ");
        const uint32_t cause = judge_result(result->judge, item).cause;
        if (cause == CAUSE_STORAGE_TIMEOUT) {
            add_disk_timeouts(&facts, &out->text);
        } else if (cause == CAUSE_STALLED && report_last_step(facts.m) != JUDGE_SAVE) {
            report_add(&out->text, "The key policy.silence-timeout sets that time. ");
        }
    }
    add_rule(&facts, &out->text);
    add_vain_rounds(&facts, &out->text);
    add_policy(&facts, &out->text);
    why_add_causes(&facts, &out->text);
    add_compression(&facts, &out->text);
    why_add_stream_troubles(&facts, &out->text);
    add_surprise(&facts, &out->text);
    add_lun_hand_over(&facts, &out->text);
    add_timeouts(&facts, &out->text);
    add_faults(&facts, &out->text);
    while (out->text.length > 0 && out->text.bytes[out->text.length - 1] == ' ') {
        out->text.bytes[--out->text.length] = 0;
    }
}
