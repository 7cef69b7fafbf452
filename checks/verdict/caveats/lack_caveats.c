/* checks/verdict/caveats/lack_caveats.c - names and words the lacks that no expectation covers. */
#include "checks/service/vm_totals.h"
#include "checks/verdict/caveats/caveat_sources.h"
#include "language/part_labels.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <stdlib.h>

static const char on_its_way[] = ", and may yet have recovered";

/* ---- lacks that are summed over VMs ---- */

static void add_total_of(struct verdict_list *list, const struct uncovered *uncovered,
                         enum caveat_kind kind, struct vm_total total)
{
    const struct run_evidence *run = uncovered->run;
    if (total.count == 0) {
        return;
    }

    struct report_text clause = {0};
    vm_total_add(&clause, run->scenario, &total);
    report_add(&clause, "%s", kind == CAVEAT_EARLY_END ? on_its_way : "");
    if (total.count > 1 && total.count < vm_total_of(&uncovered->record, total.kind).count) {
        report_add(&clause, " (not counting those that need no caveat)");
    }
    caveat_add_joined(list, kind, total.count == 1 ? run->scenario->vms[total.worst].name : "",
                      clause.bytes);
}

/* A harm, a gap and a caveat that is accepted by name are not summed with those of other VMs. */
static void add_total(struct verdict_list *list, const struct uncovered *uncovered,
                      enum caveat_kind kind, enum vm_total_kind total)
{
    const struct scenario *scenario = uncovered->run->scenario;
    const bool is_kind_accepted = caveat_is_accepted(scenario, kind, "");
    struct lack_record together = {0};

    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        const struct lack_record open =
            lack_record_of(&uncovered->open, (struct lack_subject){SUBJECT_VM, vm});
        const bool is_apart =
            open.count > 0 &&
            (caveat_rows[kind].class != CAVEAT_REMARK ||
             (!is_kind_accepted && caveat_is_accepted(scenario, kind, scenario->vms[vm].name)));
        struct lack_record own = {0};
        for (uint32_t i = 0; i < open.count; i++) {
            if (uncovered_kind_of(uncovered, &open.items[i]) == kind) {
                lack_record_add(is_apart ? &own : &together, open.items[i]);
            }
        }
        add_total_of(list, uncovered, kind, vm_total_of(&own, total));
        lack_record_close(&own);
    }

    add_total_of(list, uncovered, kind, vm_total_of(&together, total));
    lack_record_close(&together);
}

/* ---- lacks that are told case by case ---- */

/* Returns the label of the part that has this name. */
static const char *shown(const struct scenario *scenario, const char *name)
{
    return part_shown(scenario, scenario_find(scenario, name));
}

static void describe_gap(struct report_text *clause, const struct scenario *scenario,
                         const struct lack_interval *gap)
{
    char figure[REPORT_FIGURE_BYTES];
    const struct scenario_vm *vm = &scenario->vms[gap->subject.index];
    report_add(clause, "%s could not be reached", vm->label.shown);
    if (gap->is_partial && gap->part != NULL) {
        report_add(clause, " by %s", shown(scenario, gap->part));
    }
    if (gap->is_partial && vm->networks.count > 1) {
        report_add(clause, " on %s", shown(scenario, gap->network));
    }
    report_add(clause, " for %s%s", report_time(gap->until - gap->from, figure),
               gap->has_ended ? "" : ", until the run ended");
}

static void describe_data(struct report_text *clause, const char *name, const char *length,
                          const struct lack_interval *lack)
{
    char amount[REPORT_FIGURE_BYTES];
    switch (lack->cause.reason) {
    case BY_SECOND_INSTANCE:
        report_add(clause, "%s ran twice for %s", name, length);
        break;
    case BY_SECOND_SITE:
        report_add(clause, "%s ran at both sites for %s", name, report_time(lack->amount, amount));
        break;
    case BY_PAGES_AT_SOURCE:
        report_add(clause, "%s still lacked %s at the end", name,
                   report_plural((uint64_t)lack->amount, "page", "pages", amount));
        break;
    case BY_CRITICAL_REPLICA:
        report_add(clause, "the replica of %s is in critical health", name);
        break;
    case BY_WARNED_REPLICA:
        report_add(clause, "the replica of %s needs attention", name);
        break;
    case BY_REPLICA_HOST_DOWN:
        report_add(clause, "the node with the replica of %s was down at the end", name);
        break;
    case BY_MISSING_COPY:
        report_add(clause, "%s had lacked a copy for %s when the run ended", name, length);
        break;
    case BY_RETIRED_DRIVE:
        report_add(clause, "the retired drive %s had not been rebuilt when the run ended", name);
        break;
    default:
        report_add(clause, "%s had %s", name, lack_reasons[lack->cause.reason].name);
        break;
    }
}

/* Returns whether a request of the VM has stalled or failed for this lack. */
static bool was_noticed(const struct lack_record *own, const struct lack_interval *lack)
{
    for (uint32_t i = 0; i < own->count; i++) {
        if (own->items[i].cause.reason == BY_FAILED_REQUESTS) {
            return true;
        }
    }
    return lack_was_met_by_request(own, lack);
}

/* Appends the clause of a lack that has no total. */
static void describe(struct report_text *clause, const struct scenario *scenario,
                     const struct lack_interval *lack, bool is_noticed)
{
    const char *name = part_shown(scenario, run_service_part(lack->subject));
    char length[REPORT_FIGURE_BYTES];
    char amount[REPORT_FIGURE_BYTES];
    (void)report_time(lack->until - lack->from, length);

    if (lack_is_lost_storage(lack) && lack->has_ended) {
        report_add(clause, "%s was without its disk on %s for %s", name,
                   shown(scenario, lack->part), length);
        return;
    }
    if (lack_is_lost_storage(lack)) {
        report_add(clause, "%s had lost its disk on %s at the end%s", name,
                   shown(scenario, lack->part), is_noticed ? "" : ", and had not noticed yet");
        return;
    }
    if (lack->lack == LACK_DATA) {
        describe_data(clause, name, length, lack);
        return;
    }
    if (lack->lack == LACK_WORK) {
        report_add(clause, "%s lost %s of %s to %s", name, report_time(lack->amount, amount),
                   length, lack_reasons[lack->cause.reason].name);
        return;
    }

    switch (lack->cause.reason) {
    case BY_NO_HOLDER:
        report_add(clause, "%s had no holder at the end", name);
        break;
    case BY_OFFLINE_VOLUME:
        report_add(clause, "%s had been offline for %s when the run ended", name, length);
        break;
    case BY_DISK_LEFT_BEHIND:
        report_add(clause,
                   "%s failed over without the data of its disk on %s, which is not replicated",
                   name, shown(scenario, lack->part));
        break;
    case BY_CUT_WAY:
        describe_gap(clause, scenario, lack);
        break;
    case BY_LOSSY_LINK:
        report_add(clause, "%s could hardly be reached on %s for %s%s", name,
                   shown(scenario, lack->network), length,
                   lack->has_ended ? "" : ", until the run ended");
        break;
    case BY_STALE_SWITCH:
        report_add(clause, "the switch of %s sent the frames for %s to %s for another %s",
                   shown(scenario, lack->network), name, shown(scenario, lack->part), length);
        break;
    case BY_NO_ROUTE:
        report_add(clause, "no client had a route to %s after its failover", name);
        break;
    case BY_UNFINISHED_BOOT:
        report_add(clause, "%s did not finish booting", name);
        break;
    case BY_UNREADY_SERVICE:
    case BY_PAUSED_SERVICE:
        report_add(clause, "the service %s of %s was %s", lack->part, name,
                   lack->cause.reason == BY_PAUSED_SERVICE ? "paused" : "not ready");
        if (lack->has_ended) {
            report_add(clause, " for %s", length);
        } else {
            report_add(clause, " at the end");
        }
        break;
    default:
        report_add(clause, "%s had %s for %s", name, lack_reasons[lack->cause.reason].name, length);
        break;
    }
}

static bool is_same_case(const struct lack_interval *a, const struct lack_interval *b)
{
    return a->subject.kind == b->subject.kind && a->subject.index == b->subject.index &&
           a->cause.reason == b->cause.reason;
}

/* Orders pointers into one record: the longest interval first. */
static int by_length(const void *first, const void *second)
{
    const struct lack_interval *a = *(const struct lack_interval *const *)first;
    const struct lack_interval *b = *(const struct lack_interval *const *)second;
    if (a->until - a->from != b->until - b->from) {
        return a->until - a->from > b->until - b->from ? -1 : 1;
    }
    return (a > b) - (a < b);
}

/* The sums of vm_totals.h speak for these lacks. */
static bool is_summed(const struct lack_interval *lack)
{
    const enum vm_total_kind total = vm_total_kind_of(lack);
    return total != TOTAL_NONE && total != TOTAL_CRITICAL_REPLICAS &&
           total != TOTAL_WARNED_REPLICAS;
}

void lack_caveats_describe(struct report_text *clause, const struct scenario *scenario,
                           const struct lack_interval *lack)
{
    if (is_summed(lack)) {
        struct lack_interval only = *lack;
        const struct vm_total total =
            vm_total_of(&(struct lack_record){.items = &only, .count = 1}, vm_total_kind_of(lack));
        vm_total_add(clause, scenario, &total);
    } else {
        describe(clause, scenario, lack, false);
    }
}

/* Adds one case for each subject and reason, with its longest interval. `lacks` has room for all
 * open intervals. */
static void add_cases(struct verdict_list *list, const struct uncovered *uncovered,
                      enum caveat_kind kind, const struct lack_interval **lacks)
{
    const struct scenario *scenario = uncovered->run->scenario;
    uint32_t count = 0;
    for (uint32_t i = 0; i < uncovered->open.count; i++) {
        const struct lack_interval *each = &uncovered->open.items[i];
        if (uncovered->kinds[i] == kind && !is_summed(each)) {
            lacks[count++] = each;
        }
    }
    qsort((void *)lacks, count, sizeof(const struct lack_interval *), by_length);

    struct caveat_cases cases = {.list = list, .scenario = scenario, .kind = kind};
    for (uint32_t i = 0; i < count; i++) {
        uint32_t first = 0;
        while (!is_same_case(lacks[first], lacks[i])) {
            first++;
        }
        if (first == i) {
            struct report_text clause = {0};
            const struct lack_record own = lack_record_of(&uncovered->record, lacks[i]->subject);
            describe(&clause, scenario, lacks[i], was_noticed(&own, lacks[i]));
            report_add(&clause, "%s", kind == CAVEAT_EARLY_END ? on_its_way : "");
            caveat_cases_take(&cases,
                              scenario_part_name(scenario, run_service_part(lacks[i]->subject)),
                              clause.bytes);
        }
    }
    caveat_cases_add(&cases);
}

/* Adds the caveats of this class and of the graver ones. */
static void add_down_to(struct verdict_list *list, const struct uncovered *uncovered,
                        enum caveat_class mildest)
{
    static const struct {
        enum caveat_kind kind;
        enum vm_total_kind total;
    } totals[] = {
        {CAVEAT_DATA_LOSS, TOTAL_LOST_WRITES},
        {CAVEAT_DATA_LOSS, TOTAL_LOST_RECORDS},
        {CAVEAT_REPLICA_LOSS, TOTAL_LOST_WRITES},
        {CAVEAT_STILL_DOWN, TOTAL_STILL_DOWN},
        {CAVEAT_EARLY_END, TOTAL_STILL_DOWN},
        {CAVEAT_DISK_STALL, TOTAL_STALLS},
        {CAVEAT_OUTAGE, TOTAL_STILL_DOWN},
        {CAVEAT_OUTAGE, TOTAL_DOWN},
        {CAVEAT_OUTAGE, TOTAL_PAUSED},
        {CAVEAT_DISK_ERRORS, TOTAL_FAILED_REQUESTS},
    };
    if (uncovered->open.count == 0) {
        return;
    }

    for (size_t i = 0; i < ARRAY_LENGTH(totals); i++) {
        if (caveat_rows[totals[i].kind].class <= mildest) {
            add_total(list, uncovered, totals[i].kind, totals[i].total);
        }
    }

    const struct lack_interval **lacks = (const struct lack_interval **)checked_calloc(
        uncovered->open.count, sizeof(const struct lack_interval *));
    for (enum caveat_kind kind = 0; kind < CAVEAT_KINDS; kind++) {
        if (caveat_rows[kind].class <= mildest) {
            add_cases(list, uncovered, kind, lacks);
        }
    }
    free((void *)lacks);
}

void lack_caveats_add(struct verdict_list *list, const struct uncovered *uncovered)
{
    add_down_to(list, uncovered, CAVEAT_REMARK);
}

void lack_caveats_add_harms(struct verdict_list *list, const struct uncovered *uncovered)
{
    add_down_to(list, uncovered, CAVEAT_HARM);
}
