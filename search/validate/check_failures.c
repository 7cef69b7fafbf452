/* search/validate/check_failures.c - chooses the single failures to try, and tries them. */
#include "checks/checkup/checkup.h"
#include "checks/judge/cluster/judge_cluster.h"
#include "checks/judge/storage/judge_volumes.h"
#include "checks/spare/spare.h"
#include "language/hosts/scenario_networks.h"
#include "language/load/scale_choice.h"
#include "language/part_labels.h"
#include "language/scale/scale.h"
#include "language/vms/scenario_vms.h"
#include "search/campaign/jobs.h"
#include "search/validate/failures.h"

#include <stdlib.h>
#include <string.h>

/* If the number of trials times their requests per second exceeds this limit, the check runs in
 * its brief form, unless the user has selected it. */
#define COST_MAX 4000
/* The requests per second that stand for a VM itself, and for an I/O load without a rate. */
#define VM_COST           10
#define UNPACED_LOAD_COST 10000
/* A request counts once more for each 16 KiB of its size. */
#define COST_UNIT_SHIFT 14
/* `scale: auto` leaves trials up to this cost at full size, which is slower but exact. */
#define UNSCALED_COST_MAX (COST_MAX / 4)
/* `scale: auto` lets a brief check copy about this much memory, which takes a second or so. */
#define MOVED_BYTES_MAX (INT64_C(16) << 30)
/* With more failures than this, only representative ones are tried, unless the user selects the
 * check by its full name. */
#define ALL_TRIALS_MAX 64U

/* Estimates the cost of one trial, in small requests per simulated second. */
static int64_t trial_cost(const struct scenario *scenario)
{
    int64_t cost = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_guest *guest = &scenario->vms[i].guest;
        cost += VM_COST;
        for (const struct scenario_io *io = guest->io;
             guest->io_count > 0 && io < guest->io + guest->io_count; io++) {
            cost += io->requests_per_hour != QUANTITY_ABSENT
                        ? io->requests_per_hour / HOUR_S * (1 + (io->size_bytes >> COST_UNIT_SHIFT))
                        : UNPACED_LOAD_COST;
        }
        for (uint32_t k = 0; k < guest->ledger_count; k++) {
            cost += guest->ledgers[k].batch * SIM_S / (guest->ledgers[k].every_ns + SIM_MS);
        }
    }
    return cost;
}

/* Chooses the scale of the trials for `scale: auto`. The writes that a trial adds also stand for
 * N each, and must stay a small part of the load. */
static int64_t scale_of_trials(const struct scenario *scenario)
{
    const int64_t cost = trial_cost(scenario);
    return cost > UNSCALED_COST_MAX
               ? scale_at_most(scenario, cost / scenario->vm_count / 2 * TRIAL_WRITE_GAP_S)
               : 1;
}

/* ---- choosing the failures ---- */

/* Returns the node at the end of a cable, or SIM_NONE if `part` is not a node's cable. */
static uint32_t cable_host(const struct scenario *scenario, struct scenario_part part)
{
    return part.kind == SCENARIO_LINK && scenario->links[part.index].machine.kind == SCENARIO_NODE
               ? scenario->links[part.index].machine.index
               : SIM_NONE;
}

/* Chooses the scale of a brief check for `scale: auto`. Its cost is the memory of the VMs that are
 * moved when a cable takes a protected network from them. */
static int64_t scale_of_brief_trials(const struct failures *failures)
{
    const struct scenario *scenario = failures->v->scenario;
    int64_t bytes = 0;
    for (uint32_t i = 0; i < failures->count; i++) {
        const struct spare_loss loss = {failures->cases[i].failure->part, 0};
        const struct spare spare = {.scenario = scenario, .losses = &loss, .count = 1};
        for (uint32_t k = 0; k < scenario->vm_count; k++) {
            const struct scenario_vm *vm = &scenario->vms[k];
            if (vm->cluster != SIM_NONE && vm->failover.protected_networks &&
                vm->node == cable_host(scenario, loss.part) &&
                !spare_has_networks(&spare, vm, vm->node)) {
                bytes += vm->memory_bytes;
            }
        }
    }
    return scale_at_most(scenario, bytes / MOVED_BYTES_MAX);
}

/* Returns whether the part is not redundant: the checkup expects harm from its loss, or a VM
 * would lose a network. */
static bool lacks_spare(const struct trial *trial, struct scenario_part part)
{
    const struct scenario *scenario = trial->world->scenario;
    const struct spare spare = {
        .scenario = scenario, .losses = &(struct spare_loss){part, trial->now}, .count = 1};
    if (!checkup_tolerates_losses(scenario, trial->judge, trial->now,
                                  &(struct checkup_losses){.items = &part, .count = 1})) {
        return true;
    }
    for (uint32_t i = 0; i < scenario->vm_count && part.kind != SCENARIO_NODE; i++) {
        if (!spare_has_networks(&spare, &scenario->vms[i], scenario->vms[i].node)) {
            return true;
        }
    }
    return false;
}

/* Returns how heavily a part is used: the number of requests of a drive, or the number of VMs on
 * a cable's host. */
static uint64_t usage_weight(const struct trial *trial, struct scenario_part part)
{
    if (part.kind == SCENARIO_DISK) {
        const struct disk_statistics done = disk_statistics(trial->world->disks[part.index].disk);
        return done.reads + done.writes;
    }
    uint64_t vms = 0;
    for (uint32_t i = 0; i < trial->scenario->vm_count; i++) {
        if (trial->scenario->vms[i].node == cable_host(trial->scenario, part)) {
            vms++;
        }
    }
    return vms;
}

enum host_role { HOST_LEADS_CLUSTER = 1 << 0, HOST_COORDINATES_VOLUME = 1 << 1 };

/* Returns the set of roles of a cable's host, or 0 if `part` is not a node's cable. */
static uint32_t host_roles(const struct trial *trial, struct scenario_part part)
{
    const struct scenario *scenario = trial->scenario;
    const uint32_t node = cable_host(scenario, part);
    if (node == SIM_NONE) {
        return 0;
    }
    const uint32_t cluster = scenario->nodes[node].cluster;
    const bool is_leader = judge_cluster_leader(judge_cluster(trial->judge, cluster)) ==
                           scenario_member_of(&scenario->clusters[cluster], node);
    uint32_t roles = is_leader ? HOST_LEADS_CLUSTER : 0;
    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        if (judge_volume(trial->judge, i)->coordinator == node) {
            roles |= HOST_COORDINATES_VOLUME;
        }
    }
    return roles;
}

/* Returns whether a trial of `a` also covers `b`. */
static bool represents(const struct failures *failures, const struct failure_case *a,
                       const struct failure_case *b)
{
    return a->lacks_spare == b->lacks_spare &&
           single_failure_covers(failures->v->scenario, a->failure, b->failure) &&
           (host_roles(&failures->trial, b->failure->part) &
            ~host_roles(&failures->trial, a->failure->part)) == 0;
}

/* Orders failure cases for qsort. Parts without a spare come first, so that even an interrupted
 * check has tried them. */
static int by_priority(const void *left, const void *right)
{
    const struct failure_case *a = *(struct failure_case *const *)left,
                              *b = *(struct failure_case *const *)right;
    if (a->lacks_spare != b->lacks_spare) {
        return a->lacks_spare ? -1 : 1;
    }
    if (a->failure->part.kind != b->failure->part.kind) {
        return a->failure->part.kind < b->failure->part.kind ? -1 : 1;
    }
    if (a->weight != b->weight) {
        return a->weight > b->weight ? -1 : 1;
    }
    return a < b ? -1 : a > b;
}

struct selection {
    struct failures *failures;
    struct failure_case **cases;
    uint32_t count, done, fatal_count;
};

/* Selects the cases to try, the most urgent first, and sets `representative` of each case that they
 * cover. */
static struct selection select_cases(struct failures *failures)
{
    const struct validator *v = failures->v;
    failures->tries_each = failures->count <= ALL_TRIALS_MAX ||
                           (v->only != NULL && strcmp(v->only, v->check->name) == 0);
    struct selection selection = {.failures = failures};
    selection.cases = (struct failure_case **)arena_alloc(&v->validation->arena,
                                                          failures->count * sizeof(void *));
    for (uint32_t i = 0; i < failures->count; i++) {
        struct failure_case *failure_case = selection.cases[i] = &failures->cases[i];
        failure_case->lacks_spare = lacks_spare(&failures->trial, failure_case->failure->part);
        failure_case->weight = usage_weight(&failures->trial, failure_case->failure->part);
    }
    qsort((void *)selection.cases, failures->count, sizeof(void *), by_priority);
    for (uint32_t i = 0; i < failures->count; i++) {
        struct failure_case *failure_case = selection.cases[i];
        if (failures->is_brief && (!failure_case->lacks_spare || failure_case->failure->hangs)) {
            continue;
        }
        for (uint32_t k = 0;
             k < selection.count && !failures->tries_each && failure_case->representative == NULL;
             k++) {
            failure_case->representative =
                represents(failures, selection.cases[k], failure_case) ? selection.cases[k] : NULL;
        }
        if (failure_case->representative == NULL) {
            failure_case->representative = selection.cases[selection.count++] = failure_case;
        }
    }
    return selection;
}

/* ---- the trials ---- */

/* Runs in a forked process: tries one failure and writes the result to `out`. */
static int try_in_child(void *context, uint32_t index, FILE *out)
{
    const struct selection *selection = context;
    (void)fwrite(failure_trial_try(selection->failures, selection->cases[index]),
                 failure_result_bytes(selection->failures), 1, out);
    return 0;
}

/* Stores the result of one trial and reports its findings. Returns false if the validation was
 * interrupted. */
static bool collect_result(void *context, uint32_t index, const struct job_end *end)
{
    struct selection *selection = context;
    struct validator *v = selection->failures->v;
    struct failure_case *failure_case = selection->cases[index];
    const char *part = part_shown(v->scenario, failure_case->failure->part);
    if (is_interrupted(v) || end->after_signal) {
        return false;
    }

    if (end->status != 0 || end->length != failure_result_bytes(selection->failures)) {
        add_finding(v, CHECK_UNKNOWN, part,
                    WORDS(v, "could not be tried: the trial ended with the status %d", end->status),
                    "If memory ran out, validate again with --jobs 1 or --scale auto.")
            ->detail = WORDS(v, "%s", end->said);
        return true;
    }

    failure_case->result =
        memcpy(arena_alloc(&v->validation->arena, end->length), end->output, end->length);
    if (failure_case->result->violation[0] != '\0') {
        add_worst_finding(v, CHECK_WARNING, part, 1,
                          WORDS(v, "should be redundant, but when such a %s %s, %s",
                                failure_case->failure->noun, failure_case->failure->verb,
                                failure_case->result->violation),
                          "Put that `fault` into the timeline with `checkup: {unharmed: true}` "
                          "behind it, and let `orrery explain` say why.");
    } else if (failure_case->result->has_short_timeout) {
        add_finding(
            v, CHECK_WARNING, part,
            "should be redundant, but VMs gave up before another part had taken over",
            ADVICE(v,
                   "Raise `disk-timeout`, `heartbeat.threshold`, a volume's `pause-limit` or a "
                   "share's `timeout`, lower `path-timeout`, or make the share `continuous`.",
                   .steps = "Let hosts and VMs wait longer for their storage and for each other, "
                            "or let a failed path be given up sooner.",
                   .hyper_v =
                       "Raise the disk time-out (Set-MPIOSetting), the cluster's "
                       "SameSubnetThreshold or the VMs' AutomaticCriticalErrorActionTimeout, or "
                       "make the share continuously available."));
    }

    if (failure_leaves_down(selection->failures, failure_case)) {
        selection->fatal_count++;
    }
    selection->done++;
    if (v->progress.trial < selection->count) {
        v->progress.trial++;
    }
    show_progress(v);
    return true;
}

/* Returns the check's summary, which says how many failures were tried and how many left VMs
 * down. */
static const char *summary_of(const struct selection *selection)
{
    struct validator *v = selection->failures->v;
    const char *which =
        v->has_only_standalone_hosts ? "failures without a cluster" : "single failures";
    if (selection->done < selection->count) {
        which = WORDS(v, "of %u failures", selection->count);
    } else if (selection->failures->is_brief) {
        which = "of the parts, which had no spare";
    } else if (selection->count < selection->failures->count) {
        which = WORDS(v, "failures that stand for all %u", selection->failures->count);
    }
    return WORDS(v, "tried %u %s; %u left VMs down", selection->done, which,
                 selection->fatal_count);
}

/* Estimates how many trials the failures need. The roles of hosts are ignored, because they are
 * unknown until a trial runs. */
static uint32_t estimate_trial_count(const struct scenario *scenario,
                                     const struct single_failure *listed, uint32_t count)
{
    uint32_t trials = 0;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t covering = count > ALL_TRIALS_MAX ? 0 : i;
        while (covering < i && !single_failure_covers(scenario, &listed[covering], &listed[i])) {
            covering++;
        }
        if (covering == i) {
            trials++;
        }
    }
    return trials;
}

/* Selects single failures, simulates them in child processes, and adds the table of results and the
 * summary. Skips the check if there are no VMs. */
static void try_failures(struct validator *v)
{
    struct arena *arena = &v->validation->arena;
    struct failures failures = {.v = v};
    const struct single_failure *listed = single_failures(v->scenario, arena, &failures.count);
    if (v->scenario->vm_count == 0) {
        check_skip(v, "there is no VM that could notice");
        return;
    }

    failures.cases = arena_alloc(arena, failures.count * sizeof *failures.cases);
    for (uint32_t i = 0; i < failures.count; i++) {
        failures.cases[i].failure = &listed[i];
    }

    failures.is_brief =
        v->only == NULL &&
        trial_cost(v->scenario) * estimate_trial_count(v->scenario, listed, failures.count) >
            COST_MAX;
    if (v->written->scale == SCALE_AUTO) {
        v->validation->scale =
            failures.is_brief ? scale_of_brief_trials(&failures) : scale_of_trials(v->scenario);
    }

    if (!failure_trial_start(&failures)) {
        return;
    }

    struct selection selection = select_cases(&failures);
    v->progress.trial_count = selection.count;
    show_progress(v);
    trial_run_forked(v, &(struct jobs_options){.count = selection.count,
                                               .parallel = v->jobs,
                                               .work = try_in_child,
                                               .done = collect_result,
                                               .context = &selection});
    failure_table_add(&failures);
    v->check->summary = summary_of(&selection);
    trial_end(&failures.trial);
}

void check_single_failures(struct validator *v)
{
    v->validation->failures.check = v->check;
    if (v->has_only_standalone_hosts) {
        setup_check_standalone(v, try_failures);
    } else {
        try_failures(v);
    }
}
