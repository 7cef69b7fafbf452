/* report/cluster/report_groups.c - reports the phases of the outages of clustered VMs,
 * and the moves that a cluster made by itself. */
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/cluster/judge_patch.h"
#include "checks/judge/judge_index.h"
#include "checks/judge/judge_item.h"
#include "checks/service/run_service.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/vms/scenario_vms.h"
#include "report/cluster/outage_times.h"
#include "report/migration/move_downtime.h"
#include "report/report_private.h"
#include "report/sections.h"
#include "report/summary/harm_causes.h"
#include "report/summary/harms.h"
#include "rt/reason.h"
#include "sim/basics.h"

#include <inttypes.h>
#include <jansson.h>
#include <sys/param.h>

#define WAITS_TOLD  6u
#define MOVES_TOLD  4u
#define TOGETHER_NS (2 * SIM_S)

/* ---- moves ---- */

static void add_loads(struct report_text *text, const struct teller *teller,
                      const struct own_move *move)
{
    report_add(text,
               "; %s load on %s %s from %" PRId64 "%% to %" PRId64 "%%, and on %s from %" PRId64
               "%% to %" PRId64 "%%",
               move->by_memory ? "the memory" : "the", teller_node(teller, move->from),
               move->measured ? "went" : "would go", move->before[0] / 10, move->after[0] / 10,
               teller_node(teller, move->to), move->before[1] / 10, move->after[1] / 10);
}

static void tell_move(const struct teller *teller, const struct own_move *move)
{
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    const char *verb = "tried to move";
    if (move->completed) {
        verb = "moved";
    } else if (move->request == 0) {
        verb = "proposed to move";
    }

    report_add(&text, "at %s the cluster %s %s to %s",
               report_when(teller->result, move->began, figure), verb,
               teller->scenario->vms[move->vm].label.shown, teller_node(teller, move->to));
    report_end_gist(&text);

    if (move->reason == REASON_ADMINISTRATOR && judge_patch_has_move(teller->judge, move)) {
        report_add(&text, " because the patch refilled that node");
    } else {
        const struct harm_cause cause =
            harm_cause_of_reason(teller->scenario, move->reason, move->vm, move->from);
        report_add(&text, " because %s", harm_cause_text(&cause).bytes);
    }
    if (move->completed) {
        report_add(&text, " (downtime %s)",
                   move_downtime_text(teller, move->vm, move->downtime).bytes);
    }
    if (move->how != NULL && !move->completed) {
        report_add(&text, ": %s", move->how);
    } else if (move->reason == REASON_BALANCE) {
        add_loads(&text, teller, move);
    }

    struct sentence_traits traits = teller->traits;
    if (move->completed) {
        traits =
            (struct sentence_traits){HARM_NONE, move->downtime, group_reason_words[move->reason],
                                     teller->scenario->vms[move->vm].label.shown};
    }
    teller_say_as(teller, &text, traits);
    teller_explain_by_gist(teller, teller->scenario->vms[move->vm].label.shown,
                           "@(node|owner|moves)");
    if (move->completed) {
        teller_state_downtime(teller, move->vm, "had a downtime of", move->downtime);
    }
}

static uint32_t count_moves(const struct judge *judge)
{
    uint32_t count = 0;
    for (const struct own_move *move = judge_own_moves(judge); move != NULL; move = move->next) {
        count++;
    }
    return count;
}

/* Returns the `drain` that was emptying the move's source when it began, or SIM_NONE. */
static uint32_t drain_of(const struct run_result *result, const struct own_move *move)
{
    const struct judge_items drains = judge_items_of(result->judge, SCENARIO_DRAIN);
    for (uint32_t i = 0; move->reason == REASON_DRAIN && i < drains.count; i++) {
        const struct judge_item *drain = judge_item(result->judge, drains.items[i]);
        if (result->scenario->timeline[drains.items[i]].action.drain.node == move->from &&
            drain->started_at <= move->began && move->began <= drain->ended_at) {
            return drains.items[i];
        }
    }
    return SIM_NONE;
}

/* Returns whether the report of a patch or a drain covers this move. Only their failed moves get
 * sentences of their own. */
static bool is_told_by_order(const struct run_result *result, const struct own_move *move)
{
    const uint32_t drain = drain_of(result, move);
    if (drain != SIM_NONE) {
        const uint32_t first = result->scenario->timeline[drain].action.drain.first_move + move->vm;
        return judge_second_attempt(result->judge, first) == move;
    }
    return (move->completed || move->how == NULL) && judge_patch_has_move(result->judge, move);
}

static uint32_t count_moves_beside_orders(const struct run_result *result)
{
    uint32_t count = 0;
    for (const struct own_move *move = judge_own_moves(result->judge); move != NULL;
         move = move->next) {
        count += !is_told_by_order(result, move);
    }
    return count;
}

/* Reports the migrations that clusters began by themselves, except those reported with an order.
 * More than MOVES_TOLD are summarized in one sentence. */
static void tell_moves(const struct teller *teller)
{
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    uint32_t count = count_moves_beside_orders(teller->result), completed = 0;
    uint32_t of_orders = 0;
    sim_time longest = 0;
    const char *failure = NULL;
    for (const struct own_move *move = judge_own_moves(teller->judge); move != NULL;
         move = move->next) {
        if (is_told_by_order(teller->result, move)) {
            continue;
        }
        completed += move->completed;
        if (failure == NULL && !move->completed) {
            failure = move->how;
        }
        of_orders +=
            drain_of(teller->result, move) != SIM_NONE || judge_patch_has_move(teller->judge, move);
        longest = max_i64(longest, move->downtime);
        if (count <= MOVES_TOLD) {
            tell_move(teller, move);
        }
    }
    if (count > MOVES_TOLD) {
        report_add(&text, "the cluster planned %u %s and completed %u", count,
                   of_orders > 0 ? "further migrations" : "migrations by itself", completed);
        report_end_gist(&text);
        if (longest > 0) {
            report_add(&text, "; the longest downtime was %s", report_time(longest, figure));
        }
        if (failure != NULL) {
            report_add(&text, "; the first failure was: %s", failure);
        }
        teller_say(teller, &text);
    }
}

/* Reports the first VM that ran on two nodes at once, and the number of further cases. */
static void tell_second_copies(const struct teller *teller)
{
    const struct scenario *scenario = teller->scenario;
    const struct second_copy *copy = judge_second_copies(teller->result->judge);
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    uint64_t others = 0;
    if (copy == NULL) {
        return;
    }
    report_add_subject(&text, scenario->vms[copy->vm].label.shown);
    report_add(
        &text, " ran twice, on %s and %s, from %s", scenario->nodes[copy->first_node].label.shown,
        scenario->nodes[copy->node].label.shown, report_when(teller->result, copy->began, figure));
    report_end_gist(&text);
    if (copy->ended != SIM_NEVER) {
        report_add(
            &text, " for %s; the copy on %s went on",
            report_time(copy->ended - copy->began, figure),
            scenario->nodes[copy->first_went_on ? copy->first_node : copy->node].label.shown);
    }
    for (const struct second_copy *other = copy->next; other != NULL; other = other->next) {
        others++;
    }
    if (others > 0) {
        report_add(&text, "; there %s %s", others > 1 ? "were" : "was",
                   report_plural(others, "more such copy", "more such copies", figure));
    }
    teller_say_as(teller, &text, (struct sentence_traits){.harm = HARM_LOST_DATA});
    for (; copy != NULL; copy = copy->next) {
        harms_claim(teller, (struct lack_subject){SUBJECT_VM, copy->vm}, BY_SECOND_INSTANCE);
    }
}

static void tell(const struct teller *teller)
{
    tell_second_copies(teller);
    tell_moves(teller);
}

/* ---- tables ---- */

/* Returns the outages that clusters had to deal with, in the order of their starts. */
static struct lack_record outages_of(const struct run_result *result)
{
    struct lack_record all = run_service_downtimes(result->judge);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < all.count; i++) {
        if (harm_is_of_cluster(result->scenario, all.items[i].outage)) {
            all.items[kept++] = all.items[i];
        }
    }
    all.count = kept;
    return all;
}

static bool is_same_failover(const struct lack_interval *earlier, const struct lack_interval *later)
{
    return earlier->subject.index != later->subject.index &&
           later->from - earlier->from <= TOGETHER_NS &&
           earlier->outage->cause == later->outage->cause;
}

/* Returns the slowest of each group of restarts whose outages began together, for one cause. */
static struct lack_record slowest_restarts_of(const struct run_result *result)
{
    struct lack_record all = outages_of(result);
    struct lack_record slowest = {0};
    for (uint32_t i = 0; i < all.count; i++) {
        const struct lack_interval *each = &all.items[i];
        if (!each->has_ended || !each->has_restarted) {
            continue;
        }
        uint32_t own = 0;
        while (own < slowest.count && !is_same_failover(&slowest.items[own], each)) {
            own++;
        }
        if (own == slowest.count) {
            lack_record_add(&slowest, *each);
        } else if (each->amount > slowest.items[own].amount) {
            slowest.items[own] = *each;
        }
    }
    lack_record_close(&all);
    return slowest;
}

static const char *const part_names[OUTAGE_PARTS] = {"detection", "lease", "fencing",
                                                     "placement", "start", "boot"};

static bool has_parts(const struct outage *outage)
{
    return outage->restarted && outage->part_ended[OUTAGE_START] != 0;
}

static void add_part(struct report_table *table, sim_time ns)
{
    char figure[REPORT_FIGURE_BYTES];
    report_cell(table, "%s", ns >= SIM_MS ? report_time(ns, figure) : "-");
}

/* Returns a table that divides these outages into their phases, or NULL if it would have no rows. */
static struct report_table *parts_table(const struct report_page *page,
                                        const struct lack_record *all)
{
    const uint32_t rows = MIN(all->count, page->rows_max);
    bool has_rows = false;
    bool lacked_quorum = false;
    bool was_kept_off = false;
    for (uint32_t i = 0; i < rows; i++) {
        const struct lack_interval *each = &all->items[i];
        has_rows |= has_parts(each->outage);
        lacked_quorum |= has_parts(each->outage) &&
                         outage_times_of(page->result, each->outage).no_quorum >= SIM_MS;
        was_kept_off |= has_parts(each->outage) &&
                        outage_times_of(page->result, each->outage).kept_off >= SIM_MS;
    }
    if (!has_rows) {
        return NULL;
    }

    static const char *const alignments[] = {"lrrrrrrr", "lrrrrrrrr", "lrrrrrrrrr"};
    struct report_table *table = report_table_new(alignments[lacked_quorum + was_kept_off]);
    report_cell(table, "slowest");
    report_cell(table, "downtime");
    if (lacked_quorum) {
        report_cell(table, "no quorum");
    }
    if (was_kept_off) {
        report_cell(table, "kept off");
    }
    for (uint32_t part = 0; part < OUTAGE_PARTS; part++) {
        report_cell(table, "%s", part_names[part]);
    }
    report_row(table, NULL);

    for (uint32_t i = 0; i < rows; i++) {
        const struct outage *outage = all->items[i].outage;
        if (!has_parts(outage)) {
            continue;
        }
        const struct outage_times times = outage_times_of(page->result, outage);
        report_cell(table, "%s", page->result->scenario->vms[outage->vm].label.shown);
        add_part(table, outage->ended - outage->began);
        if (lacked_quorum) {
            add_part(table, times.no_quorum);
        }
        if (was_kept_off) {
            add_part(table, times.kept_off);
        }
        for (enum outage_part part = 0; part < OUTAGE_PARTS; part++) {
            add_part(table, times.parts[part]);
        }
        report_row(table, NULL);
    }
    return table;
}

static struct report_table *moves_table(const struct report_page *page)
{
    static const char *const headings[] = {"at", "VM", "from", "to", "downtime", "why"};
    const struct scenario *scenario = page->result->scenario;
    const struct own_move *move = judge_own_moves(page->result->judge);
    struct report_table *table = report_table_new("rlllrl");
    char figure[REPORT_FIGURE_BYTES];

    for (size_t i = 0; i < ARRAY_LENGTH(headings); i++) {
        report_cell(table, "%s", headings[i]);
    }
    report_row(table, NULL);

    for (uint32_t row = 0; move != NULL && row < page->rows_max; move = move->next, row++) {
        report_cell(table, "%s", report_when(page->result, move->began, figure));
        report_cell(table, "%s", scenario->vms[move->vm].label.shown);
        report_cell(table, "%s", scenario->nodes[move->from].label.shown);
        report_cell(table, "%s", scenario->nodes[move->to].label.shown);
        report_cell(table, "%s",
                    move->completed ? report_time(move->downtime, figure) : "not moved");
        if (move->reason == REASON_BALANCE) {
            report_cell(table, "%s %" PRId64 "%%, %s %" PRId64 "%%",
                        move->by_memory ? "memory" : "CPU", move->before[0] / 10,
                        move->measured ? "then" : "expected", move->after[0] / 10);
        } else if (judge_patch_has_move(page->result->judge, move)) {
            const char *purpose = "refilled the node";
            if (move->reason == REASON_DRAIN) {
                purpose = "drained the node";
            } else if (move->completed) {
                purpose = "brought it back";
            }
            report_cell(table, "the patch %s", purpose);
        } else {
            report_cell(table, "%s", group_reason_words[move->reason]);
        }
        report_row(table, NULL);
    }

    if (move != NULL) {
        report_cell(table, "... %u more", count_moves(page->result->judge) - page->rows_max);
        report_row(table, NULL);
    }
    return table;
}

/* Returns whether the VM's own node came back, and so ended the wait for its fencing. */
static bool waited_for_own_node(const struct outage *outage)
{
    return outage->wait_cause == CAUSE_NOT_FENCED && outage->to == outage->from &&
           outage_part(outage, OUTAGE_FENCING) + outage_part(outage, OUTAGE_PLACEMENT) < SIM_S;
}

/* Shows the phases of outages, why restarts had to wait, and a table of the clusters' own
 * migrations if there were many. */
static void show(struct report_page *page)
{
    struct lack_record all = slowest_restarts_of(page->result);
    struct report_text text = {0};
    page->table(page, parts_table(page, &all));
    for (uint32_t i = 0; i < all.count && i < WAITS_TOLD; i++) {
        const struct outage *outage = all.items[i].outage;
        if (waited_for_own_node(outage)) {
            report_add(&text, "%s%s had to wait until %s was back.", text.length > 0 ? " " : "",
                       page->result->scenario->vms[outage->vm].label.shown,
                       page->result->scenario->nodes[outage->from].label.shown);
        } else if (outage->waited != NULL) {
            report_add(&text, "%s%s had to wait (%s).", text.length > 0 ? " " : "",
                       page->result->scenario->vms[outage->vm].label.shown, outage->waited);
        }
    }
    lack_record_close(&all);
    page->paragraph(page, &text);
    const uint32_t moves = page->rows_max > SECTION_ROWS ? count_moves(page->result->judge)
                                                         : count_moves_beside_orders(page->result);
    if (moves > MOVES_TOLD) {
        page->table(page, moves_table(page));
    }
}

/* Warns if the downtime of a restart lacks the boot, because the VM's boot time is 0. */
static void warn_of_boot(struct report_page *page)
{
    struct lack_record all = outages_of(page->result);
    struct report_text text = {0};
    for (uint32_t i = 0; i < all.count && text.length == 0; i++) {
        if (all.items[i].has_restarted &&
            page->result->scenario->vms[all.items[i].subject.index].failover.boot_ns == 0) {
            report_add(
                &text,
                "The guest's own boot is not included for VMs without `failover.boot-time`.");
        }
    }
    lack_record_close(&all);
    page->paragraph(page, &text);
}

/* ---- JSON ---- */

static const struct report_field part_fields[] = {
    {"detection_ns", FIELD_INTEGER,
     .meaning = "Until its node was declared out, or the VM was given up."},
    {"lease_ns", FIELD_INTEGER, .meaning = "Until the lease of that node had certainly expired."},
    {"fencing_ns", FIELD_INTEGER, .meaning = "Until that node could not write to any LUN."},
    {"placement_ns", FIELD_INTEGER, .meaning = "Until the VM had an owner."},
    {"start_ns", FIELD_INTEGER, .meaning = "Until it had disks and memory, and it was its turn."},
    {"boot_ns", FIELD_INTEGER, .meaning = "Until it had booted."},
    {"no_quorum_ns", FIELD_INTEGER,
     .meaning = "While its cluster had no power or no quorum. The other parts leave this time out.",
     .may_miss = true},
    {"kept_off_ns", FIELD_INTEGER,
     .meaning = "While it was not meant to start. The other parts leave this time out.",
     .may_miss = true},
    {0},
};

static const struct report_field outage_fields[] = {
    {"vm", FIELD_TEXT, .meaning = "The VM."},
    {"from", FIELD_TEXT, .meaning = "The node on which it stopped."},
    {"to", FIELD_TEXT_OR_NULL, .meaning = "The node on which it ran again."},
    {"began_ns", FIELD_INTEGER, .meaning = "When it stopped."},
    {"downtime_ns", FIELD_INTEGER, .meaning = "Until it ran again, or until the end of the run."},
    {"cause", FIELD_TEXT, .meaning = "Why it stopped, in words."},
    {"outcome", FIELD_TEXT, .meaning = "`restarted`, `resumed`, `failed`, `off` or `down`."},
    {"waited", FIELD_TEXT_OR_NULL, .meaning = "The last reason why it could not start."},
    {"parts", FIELD_OBJECT, "The parts of the downtime, if it restarted.", part_fields, true},
    {0},
};

static const struct report_field fields[] = {
    {"outages", FIELD_OBJECTS,
     "With a cluster: each time that one of its VMs was down, except for migrations.",
     outage_fields, true},
    {0},
};

static json_t *outage_json(const struct run_result *result, const struct lack_interval *down)
{
    const struct scenario *scenario = result->scenario;
    const struct outage *outage = down->outage;
    struct harm_cause cause = harm_cause_of_downtime(result, down);
    cause.part = cause.part != NULL ? "the node" : NULL;
    json_t *object =
        json_pack("{s:s, s:s, s:s?, s:I, s:I, s:s, s:s, s:s?}", "vm",
                  scenario->vms[outage->vm].name, "from", scenario->nodes[outage->from].name, "to",
                  outage->to != SIM_NONE ? scenario->nodes[outage->to].name : NULL, "began_ns",
                  (json_int_t)down->from, "downtime_ns", (json_int_t)down->amount, "cause",
                  harm_cause_text(&cause).bytes, "outcome", harm_outcome_word(outage), "waited",
                  outage->waited);
    if (outage->restarted) {
        const struct outage_times times = outage_times_of(result, outage);
        json_t *parts = json_object();
        for (enum outage_part part = 0; part < OUTAGE_PARTS; part++) {
            json_object_set_new(parts, part_fields[part].name, json_integer(times.parts[part]));
        }
        json_object_set_new(parts, part_fields[OUTAGE_PARTS].name, json_integer(times.no_quorum));
        json_object_set_new(parts, "kept_off_ns", json_integer(times.kept_off));
        json_object_set_new(object, "parts", parts);
    }
    return object;
}

/* Adds "outages", the list of outages of clustered VMs, if the scenario has a cluster. */
static void json(json_t *document, const struct run_result *result)
{
    if (result->scenario->cluster_count == 0) {
        return;
    }
    json_t *outages = json_array();
    struct lack_record all = outages_of(result);
    for (uint32_t i = 0; i < all.count; i++) {
        json_array_append_new(outages, outage_json(result, &all.items[i]));
    }
    lack_record_close(&all);
    json_object_set_new(document, "outages", outages);
}

const struct report_section report_section_groups = {
    .title = "Failovers and moves",
    .leads = true,
    .tell = tell,
    .show = show,
    .show_always = warn_of_boot,
    .json = json,
    .fields = fields,
};
