/* report/storage/report_waits.c - reports the VMs whose disk requests waited for seconds, or failed. */
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/storage/judge_disks.h"
#include "checks/judge/storage/judge_volumes.h"
#include "language/vms/scenario_vms.h"
#include "report/report_private.h"
#include "report/storage/disk_waits.h"
#include "report/summary/teller.h"

/* Returns the node on which a VM ran at `at`: the one that it left next, or else its last. */
static uint32_t node_at(const struct judge *judge, uint32_t vm, sim_time at)
{
    for (const struct outage *o = judge_outages(judge); o != NULL; o = o->next) {
        if (o->vm == vm && o->ended > at) {
            return o->from;
        }
    }
    return judge_vm(judge, vm)->node;
}

/* Reports the longest time in which none of a VM's requests succeeded. Stalls with the same cause
 * can be joined. */
static void tell_stall(const struct teller *teller, uint32_t vm)
{
    const struct judge_disks *disks = judge_disks(teller->judge, vm);
    const struct period stall = {disks->stall_from, disks->stall_until};
    const char *name = teller->scenario->vms[vm].label.shown;
    const uint32_t node = node_at(teller->judge, vm, stall.from);
    struct report_text text = {0};
    struct report_text cause = {0};
    char length[REPORT_FIGURE_BYTES];
    char from[REPORT_FIGURE_BYTES];
    if (node != SIM_NONE) {
        const struct disk_wait wait = disk_wait_find(teller->result, vm, node, stall);
        disk_wait_add(&cause, teller->scenario, &wait);
    }
    report_add(&text, "%s had no disk for %s, from %s%s%s", name,
               report_time(stall.until - stall.from, length),
               report_when(teller->result, stall.from, from),
               disks->stall_cut_off ? " until it stopped or the run ended" : "", cause.bytes);
    teller_say_as(teller, &text,
                  (struct sentence_traits){HARM_WAIT, stall.until - stall.from, cause.bytes, name});
    teller_set_gist(teller, name, "had no disk for", "had no disk for up to",
                    stall.until - stall.from, "");
    teller_count_in(teller, TOTAL_STALLS);
    teller_explain(teller, name, "io.@(longest-stall|latency.*)");
}

/* Reports a VM's slowest request. A dead path or a full queue holds up only some requests, and so
 * makes no stall. */
static void tell_slowest(const struct teller *teller, uint32_t vm, sim_time slowest)
{
    const char *name = teller->scenario->vms[vm].label.shown;
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    report_add(&text, "a disk request of %s waited for %s", name, report_time(slowest, figure));
    teller_say_as(teller, &text, (struct sentence_traits){HARM_WAIT, slowest, "slowest", name});
    teller_set_gist(teller, name, "had a disk request that took",
                    "had disk requests that took up to", slowest, "");
    teller_count_in(teller, TOTAL_SLOW_REQUESTS);
    teller_explain(teller, name, "io.@(longest-stall|latency.*)");
}

static void tell_failed(const struct teller *teller, uint32_t vm, uint64_t failed)
{
    const char *name = teller->scenario->vms[vm].label.shown;
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    report_add_subject(&text, name);
    report_add(&text, " had %s",
               report_plural(failed, "failed disk request", "failed disk requests", figure));
    teller_say_as(teller, &text,
                  (struct sentence_traits){HARM_WAIT, (int64_t)failed, "failed", name});
    teller_count_in(teller, TOTAL_FAILED_REQUESTS);
    teller_set_predicate(teller, text.bytes + text.subject_length + 1);
    teller_explain(teller, name, "io.failed");
}

void report_tell_waits(const struct teller *teller)
{
    for (uint32_t vm = 0; vm < teller->scenario->vm_count; vm++) {
        const struct judge_disks *disks = judge_disks(teller->judge, vm);
        const sim_time stall = disks->stall_until - disks->stall_from;
        const struct expression_value slowest =
            report_value(teller->result, (struct scenario_part){SCENARIO_VM, vm}, "io.latency.max");
        /* The wait for an administrator is no part of a stall; the volume's sentence has both. */
        const bool was_left_paused =
            teller->scenario->volume_count > 0 && judge_held_vm(teller->judge, vm)->left_ns > 0;
        if (stall >= SIM_S && !was_left_paused) {
            tell_stall(teller, vm);
        }
        if (slowest.known && slowest.number >= SIM_S && !was_left_paused &&
            (stall < SIM_S || slowest.number > stall + (stall / 2))) {
            tell_slowest(teller, vm, slowest.number);
        }
        if (disks->failed > 0) {
            tell_failed(teller, vm, disks->failed);
        }
    }
}
