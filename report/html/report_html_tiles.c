/* report/html/report_html_tiles.c - the key figures below the verdict of an HTML report. */
#include "language/timeline/item.h"
#include "report/html/report_html_private.h"
#include "report/summary/order_totals.h"

#include "checks/judge/cluster/judge_patch.h"
#include "checks/judge/storage/judge_disks.h"
#include "checks/service/run_service.h"
#include "checks/service/vm_totals.h"
#include "language/part_labels.h"
#include "language/timeline/action.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"
#include "report/report_plug.h"
#include "sim/basics.h"

#include <stdarg.h>
#include <string.h>

__attribute__((format(printf, 3, 4))) static void print_figure(const struct html_page *page,
                                                               const char *value,
                                                               const char *format, ...)
{
    struct report_text label = {0};
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(label.bytes, sizeof label.bytes, format, arguments);
    va_end(arguments);
    fputs("<div><dt>", page->out);
    html_text(page->out, label.bytes);
    fprintf(page->out, "</dt><dd>%s</dd></div>\n", value);
}

/* Prints a tile for the longest time that a client got no answer. */
static void print_longest_gap(const struct html_page *page)
{
    const struct scenario *scenario = page->result->scenario;
    struct scenario_part from = {0}, to = {0};
    char figure[REPORT_FIGURE_BYTES];
    sim_time longest = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        bool pings = item->kind == SCENARIO_PING;
        if ((pings || item->kind == SCENARIO_REQUEST) &&
            judge_ping(page->result->judge, i)->longest_gap > longest) {
            longest = judge_ping(page->result->judge, i)->longest_gap;
            from = pings ? item->action.ping.from : item->action.request.from;
            to = pings ? item->action.ping.to : item->action.request.to;
        }
    }
    if (longest > 0) {
        print_figure(page, report_time(longest, figure), "longest gap, %s to %s",
                     part_shown(scenario, from), part_shown(scenario, to));
    }
}

/* Prints a tile for the longest disk stall of any VM, if it lasted at least `least`. */
static void print_longest_stall(const struct html_page *page, sim_time least)
{
    const struct scenario *scenario = page->result->scenario;
    char figure[REPORT_FIGURE_BYTES];
    sim_time longest = 0;
    uint32_t vm = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct judge_disks *disks = judge_disks(page->result->judge, i);
        if (disks->longest_stall_ns > longest) {
            longest = disks->longest_stall_ns;
            vm = i;
        }
    }
    if (longest >= least) {
        print_figure(page, report_time(longest, figure), "longest disk stall, %s",
                     scenario->vms[vm].label.shown);
    }
}

/* Prints a tile for the acknowledged values that all workloads together lost, if any. */
static void print_lost_values(const struct html_page *page)
{
    if (!page->result->scenario->has_servers) {
        return;
    }

    const struct owed_values values = report_plug()->owed_values(page->result->judge);
    if (values.lost > 0) {
        struct report_text value = {0};
        char part[REPORT_FIGURE_BYTES], all[REPORT_FIGURE_BYTES];
        report_add(&value, "%s of %s", report_count(values.lost, part),
                   report_count(values.all, all));
        print_figure(page, value.bytes, "acknowledged values lost");
    }
}

/* Prints a tile for the service that took longest to be ready again. Returns that time, or 0. */
static sim_time print_longest_return(const struct html_page *page)
{
    if (!page->result->scenario->has_servers) {
        return 0;
    }

    char figure[REPORT_FIGURE_BYTES];
    const struct slowest_return slowest = report_plug()->slowest_return(page->result->judge);
    if (slowest.took_ns > 0) {
        print_figure(page, report_time(slowest.took_ns, figure), "until %s/%s was ready again",
                     slowest.vm, slowest.service);
    }
    return slowest.took_ns;
}

struct outage_totals {
    struct vm_total down, still_down, lost_writes;
};

/* Returns the totals of the outages. A pause counts if it is longer than `moving_ns`, the longest
 * downtime of the moves, which have tiles of their own. */
static struct outage_totals outage_totals_of(const struct judge *judge, sim_time moving_ns)
{
    struct lack_record record = run_service_record(judge);
    struct outage_totals totals = {.down = vm_total_of(&record, TOTAL_DOWN),
                                   .still_down = vm_total_of(&record, TOTAL_STILL_DOWN),
                                   .lost_writes = vm_total_of(&record, TOTAL_LOST_WRITES)};
    const struct vm_total paused = vm_total_of(&record, TOTAL_PAUSED);
    if (paused.most > max_i64(totals.down.most, moving_ns)) {
        totals.down = paused;
    }
    lack_record_close(&record);
    return totals;
}

static void print_outages(const struct html_page *page, const struct outage_totals *totals)
{
    const struct scenario_vm *vms = page->result->scenario->vms;
    const uint32_t still_down = totals->still_down.count;
    char figure[REPORT_FIGURE_BYTES];
    if (totals->down.most > print_longest_return(page)) {
        print_figure(page, report_time(totals->down.most, figure), "%s, %s",
                     still_down > 0 ? "longest downtime of those that came back" : "down",
                     vms[totals->down.worst].label.shown);
    }
    if (totals->lost_writes.count > 0) {
        print_figure(page, report_time(totals->lost_writes.most, figure), "of writes lost, %s",
                     vms[totals->lost_writes.worst].label.shown);
    }
    if (still_down > 0) {
        print_figure(page, report_plural(still_down, "VM", "VMs", figure), "down at the end");
    }
}

/* Returns the patch with the longest downtime in a move. Its `longest_vm` is SIM_NONE if no patch
 * has moved a VM. */
static struct judge_patch worst_patch(const struct judge *judge)
{
    struct judge_patch worst = {.longest_vm = SIM_NONE};
    uint32_t item = SIM_NONE;
    for (const struct patched_node *node = judge_patched_nodes(judge); node != NULL;
         node = node->next) {
        struct judge_patch patch;
        if (node->item != item) {
            item = node->item;
            judge_patch(judge, item, &patch);
            if (patch.moved > 0 && patch.longest_pause >= worst.longest_pause) {
                worst = patch;
            }
        }
    }
    return worst;
}

/* Prints a tile for the longest job of several orders, and returns its total. */
static struct order_total print_longest_job(const struct html_page *page)
{
    const struct order_total job = order_total_longest(page->result);
    struct report_text name = {0};
    char figure[REPORT_FIGURE_BYTES];
    /* Readers would mistake the time of failovers for the downtime. */
    if (job.until - job.from < SIM_S ||
        page->result->scenario->timeline[job.first].kind == SCENARIO_FAIL_OVER) {
        return (struct order_total){0};
    }
    order_total_add_name(&name, page->result->scenario, &job);
    if (job.succeeded < job.count) {
        report_add(&name, ", of which %u succeeded", job.succeeded);
    }
    print_figure(page, report_time(job.until - job.from, figure), "for %s, from first to last",
                 name.bytes);
    return job;
}

/* Prints a tile for that job, and one for the order outside it that took longest. Single migrations are skipped, because they
 * have their own tiles. A failover shorter than `down_ns` is skipped, because readers would
 * mistake it for the downtime. */
static void print_longest_order(const struct html_page *page, sim_time down_ns)
{
    const struct scenario *scenario = page->result->scenario;
    struct report_text label = {0};
    char figure[REPORT_FIGURE_BYTES];
    const struct order_total job = print_longest_job(page);
    sim_time longest = SIM_S - 1;

    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        const bool is_drain = scenario_action_moves_many(item->kind);
        if ((!is_drain && action_of(item)->subject == NULL) || item->of_checkup || item->of_plan ||
            order_total_includes(page->result, &job, i)) {
            continue;
        }

        const struct scenario_part part = {SCENARIO_ACTION, i};
        const struct expression_value took = report_value(page->result, part, "duration");
        const struct expression_value outcome = report_value(page->result, part, "outcome");
        if (!took.known || took.number <= longest ||
            ((item->kind == SCENARIO_FAIL_OVER || item->kind == SCENARIO_RECOVER) &&
             took.number < down_ns)) {
            continue;
        }

        longest = took.number;
        label.length = 0;
        if (is_drain) {
            report_add(&label, "%s (%s)", item->name, action_of(item)->word);
        } else {
            item_add_subject(&label, scenario, item);
        }
        if (outcome.known && strcmp(outcome.word, "succeeded") != 0) {
            report_add(&label, ", which did not succeed");
        }
    }

    if (label.length > 0) {
        print_figure(page, report_time(longest, figure), "for %s", label.bytes);
    }
}

void html_tiles(const struct html_page *page)
{
    const struct run_result *result = page->result;
    const struct scenario *scenario = result->scenario;
    char figure[REPORT_FIGURE_BYTES];
    sim_time away;
    uint32_t longest = report_longest_away(result, &away), held = 0;
    uint32_t begun = report_migration_count(result);

    fputs("<dl class=\"figures\">\n", page->out);
    const struct judge_patch patch = worst_patch(result->judge);
    const struct outage_totals totals =
        outage_totals_of(result->judge, max_i64(away, patch.longest_pause));
    const bool was_down =
        totals.down.count > 0 || totals.still_down.count > 0 || patch.longest_vm != SIM_NONE;
    print_lost_values(page);
    print_longest_order(page, totals.down.most);
    print_outages(page, &totals);
    if (patch.longest_vm != SIM_NONE) {
        print_figure(page, report_time(patch.longest_pause, figure),
                     "longest downtime in a move of the patch, %s",
                     scenario->vms[patch.longest_vm].label.shown);
    }

    const uint32_t unmoved = order_count_unmoved(result);
    if (unmoved > 0) {
        print_figure(page, report_plural(unmoved, "VM", "VMs", figure), "did not move");
    }
    if (longest != SIM_NONE) {
        print_figure(page, report_time(away, figure), "%sdowntime%s, %s",
                     begun > 1 ? "longest " : "", was_down ? " in an ordered move" : "",
                     report_moved_vm(result, longest));
    }

    print_longest_gap(page);
    print_longest_stall(page, was_down ? SIM_S : 1);
    if (begun == 1 && longest != SIM_NONE && judge_migration(result->judge, longest)->ended) {
        print_figure(page,
                     report_time(judge_migration(result->judge, longest)->ended_at -
                                     judge_action_start(result->judge, longest),
                                 figure),
                     "total migration time");
    }

    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        struct judge_expectation expectation;
        judge_expectation(result->judge, i, &expectation);
        held += expectation.held == TRUTH_TRUE;
    }
    if (scenario->expect_count > 0) {
        snprintf(figure, sizeof figure, "%u of %u", held, scenario->expect_count);
        print_figure(page, figure, "expectations held");
    }

    fputs("</dl>\n", page->out);
}
