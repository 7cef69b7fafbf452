/* servers/services/unchecked_software.c - warns of services and nested guests that count as
 * working although nothing has checked them. For example, QEMU reports a guest as running even if the
 * guest hangs. */
#include "checks/judge/judge_item.h"
#include "checks/judge/judge_observations.h"
#include "checks/verdict/caveat.h"
#include "checks/verdict/caveats/caveat_sources.h"
#include "language/expression/expectation_reads.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_resources.h"
#include "language/vms/scenario_vms.h"
#include "servers/resources/judge_reported.h"
#include "servers/resources/judge_resources.h"
#include "servers/services/judge_services.h"
#include "servers/services/service_results.h"
#include "servers/templates/judge_templates.h"
#include "servers/workloads/judge_workloads.h"
#include "sim/basics.h"

#include <inttypes.h>
#include <string.h>

/* A check may read what a guest has printed up to this long before. */
#define OUTPUT_COUNTS_NS SIM_S

#define COMPARED_PAGE_BYTES 4096U

/* Adds a caveat if a `within` has timed the return of a command that has no `ready`. Such a service
 * counts as ready when it has started, however long it then needs to recover. */
static void add_unprobed_return(struct verdict_list *list, const struct run_evidence *run,
                                uint32_t index)
{
    bool is_timed = false;
    for (uint32_t i = 0; i < run->scenario->expect_count; i++) {
        const struct scenario_expect *expect = &run->scenario->expect[i];
        is_timed |=
            expect->kind == SCENARIO_EXPECT_WITHIN &&
            expression_reads(expect->holds, (struct scenario_part){SCENARIO_VM, index}, "ready");
    }

    const struct scenario_vm *vm = &run->scenario->vms[index];
    for (uint32_t i = 0; is_timed && i < vm->guest.program_count; i++) {
        const struct scenario_program *program = &vm->guest.programs[i];
        if (program->run != NULL && program->ready == NULL &&
            judge_inside(run->judge, index)->services[i].longest_return_ns > 0) {
            struct report_text clause = {0};
            report_add(&clause,
                       "the limit on `%s.ready` timed only the start of the service %s, which has "
                       "no `ready`",
                       vm->name, program->name);
            struct report_text subject = {0};
            report_add(&subject, "%s/ready", vm->name);
            caveat_add(list, CAVEAT_MISSING_INPUT, subject.bytes, clause.bytes);
        }
    }
}

/* Returns the time of the last such observation about a resource, or -1 if there is none. */
static sim_time last_seen(const struct judge *judge, enum guest_observation what,
                          const char *resource)
{
    sim_time last = -1;
    for (const struct judge_observation *seen = judge_observations(judge); seen != NULL;
         seen = seen->next) {
        if (seen->what == what && strcmp(seen->name, resource) == 0) {
            last = max_i64(last, seen->last_at);
        }
    }
    return last;
}

/* Returns when the checkup of a workload began, or the workload itself if it had no checkup. */
static sim_time check_start(const struct judge *judge, uint32_t item)
{
    const struct op_history *history = &judge_workload(judge, item)->history;
    for (uint32_t i = 0; i < history->count; i++) {
        if (history->operations[i].is_checkup) {
            return history->operations[i].is.at;
        }
    }
    return judge_action_start(judge, item);
}

/* Returns whether an operation or a test command has succeeded that began at `from` or later. A workload
 * whose check began after `silent_from` has not reached the guest, and does not count. */
static bool has_work_since(const struct run_evidence *run, sim_time from, sim_time silent_from)
{
    for (uint32_t i = 0; i < run->scenario->item_count; i++) {
        const struct judge_workload *workload = judge_workload(run->judge, i);
        if (workload == NULL || check_start(run->judge, i) > silent_from) {
            continue;
        }
        const struct op_tally tally = op_history_tally(&workload->history, from, SIM_NEVER, NULL);
        const struct judge_template *template = judge_template(run->judge, i);
        if (tally.reads_ok + tally.changes_ok > 0 ||
            (template != NULL && template->has_last_ended &&
             judge_item(run->judge, i)->ended_at >= from)) {
            return true;
        }
    }
    return false;
}

/* Returns whether the `healthy` of any guest has succeeded at `from` or later, and began by `silent_from`. */
static bool has_health_since(const struct run_evidence *run, sim_time from, sim_time silent_from)
{
    for (uint32_t vm = 0; vm < run->scenario->vm_count; vm++) {
        const struct judge_healthy *healthy = &judge_inside(run->judge, vm)->healthy;
        if (healthy->outcome == GUEST_HEALTH_HELD && healthy->ended_at >= from &&
            healthy->began_at <= silent_from) {
            return true;
        }
    }
    return false;
}

/* Adds a caveat if only QEMU says that a guest has survived, because QEMU also runs a guest that
 * hangs. A check counts if it came after the guest's last resumption, and after the last fault began. */
static void add_unchecked_guest(struct verdict_list *list, const struct run_evidence *run,
                                uint32_t index)
{
    const struct scenario_resource *resource = &run->scenario->resources[index];
    const struct judge_resource *facts = judge_resource(run->judge, index);
    if (resource->domain == NULL || resource->survives_ns <= 0 || facts->holders == 0) {
        return;
    }

    sim_time from = facts->changed_at;
    for (uint32_t i = 0; i < run->scenario->item_count; i++) {
        const sim_time at = judge_action_start(run->judge, i);
        if (item_role_of(&run->scenario->timeline[i]) == ITEM_BREAKS && at != SIM_NEVER &&
            at > from) {
            from = at;
        }
    }

    /* A guest on a bridge has to answer the check there. Any other has to have output near the check. */
    const sim_time frame_at = last_seen(run->judge, GUEST_BRIDGED_FRAME, resource->name);
    const sim_time output_at = last_seen(run->judge, GUEST_NESTED_OUTPUT, resource->name);
    const bool is_bridged = frame_at >= 0;
    const sim_time silent_from =
        is_bridged ? frame_at + (GUEST_BRIDGED_PERIOD_MS * SIM_MS) : output_at + OUTPUT_COUNTS_NS;
    if (from <= (is_bridged ? silent_from : output_at) &&
        (has_work_since(run, from, silent_from) || has_health_since(run, from, silent_from))) {
        return;
    }

    const char *reason = "no workload and no `healthy` checked it at the end";
    if (has_work_since(run, from, SIM_NEVER) || has_health_since(run, from, SIM_NEVER)) {
        reason = is_bridged ? "no answer of it crossed the network during the last checks"
                            : "no output of it was seen during the last checks";
    }
    struct report_text clause = {0};
    report_add(&clause, "%s may hang inside its QEMU, because %s", resource->name, reason);
    caveat_add(list, CAVEAT_UNCHECKED_GUEST, resource->name, clause.bytes);
}

/* Adds a caveat for each successful migration between hosts with KVM of whose pages the oracle `memory`
 * has compared less than half. The oracle always leaves out some pages, such as unmapped ones. */
static void add_uncompared_pages(struct verdict_list *list, const struct run_evidence *run,
                                 uint32_t index)
{
    const char *name = run->scenario->resources[index].name;
    for (const struct judge_comparison *each = judge_reported(run->judge, index)->comparison;
         each != NULL; each = each->earlier) {
        const struct scenario_vm *from = &run->scenario->vms[each->from_vm];
        const struct scenario_vm *to = &run->scenario->vms[each->to_vm];
        const uint64_t total = each->memory_bytes / COMPARED_PAGE_BYTES;
        const bool is_compared = each->pages > 0 && 2 * each->pages >= total;
        if (is_compared || !each->has_succeeded || !from->guest.has_kvm || !to->guest.has_kvm) {
            continue;
        }

        struct report_text clause = {0};
        if (each->pages == 0) {
            report_add(&clause, "no page of %s was compared", name);
        } else {
            report_add(&clause,
                       "the oracle `memory` compared only %" PRIu64 " of the %" PRIu64
                       " pages of %s",
                       each->pages, total, name);
        }
        report_add(&clause, " when it moved from %s to %s", from->name, to->name);
        caveat_add(list, CAVEAT_UNCOMPARED_PAGES, name, clause.bytes);
    }
}

void unchecked_software_add(struct verdict_list *list, const struct run_evidence *run)
{
    for (uint32_t i = 0; i < run->scenario->vm_count; i++) {
        if (run->scenario->vms[i].guest.program_count > 0) {
            add_unprobed_return(list, run, i);
        }
    }
    for (uint32_t i = 0; i < run->scenario->resource_count; i++) {
        add_unchecked_guest(list, run, i);
        add_uncompared_pages(list, run, i);
    }
}
