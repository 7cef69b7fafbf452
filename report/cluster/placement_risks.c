#include "report/cluster/placement_risks.h"

#include "base/arena.h"
#include "checks/judge/judge_settings.h"
#include "language/hosts/scenario_groups.h"
#include "language/rules/ha_rules.h"
#include "language/rules/start_rules.h"
#include "language/storage/scenario_replica.h"
#include "sim/basics.h"
#include "viz/history/history_patches.h"

#include <string.h>

/* A set of hosts has a bit for each member of the cluster, and a single host is a set with one bit.
 * `set & -set` is the first host of a set, and `set &= set - 1` removes that host. */
#define SET_BITS 32U

struct placed_vm {
    uint32_t index, site_vm; /* In the scenario. */
    const struct scenario_vm *rules;
    member_set possible; /* The hosts on which it can ever run. */
    bool may_have_rival;
    sim_time at_risk_since; /* SIM_NEVER while it is safe. */
    const char *why;        /* What barred the other hosts at that time. */
    /* These describe the present instant. `host` is empty if the VM does not run in the cluster. */
    member_set host;
    member_set rivals;
    int64_t bytes;
    bool is_at_risk;
};

struct survey {
    const struct judge *judge;
    const struct scenario *scenario; /* It has the settings of the present instant. */
    const struct history *history;
    const struct history_cluster *cluster;
    struct placed_vm *vms; /* As the history numbers them. */
    member_set in_service;
    int64_t free_bytes[SET_BITS];
};

/* Returns the scenario's index of the first host of a set that is not empty. */
static uint32_t node_of_first(const struct survey *survey, member_set set)
{
    return survey->cluster->members[member_set_first(set)].machine;
}

/* Notes the rules of a VM. Returns whether they can ever bar it from a host. */
static bool read_rules(const struct survey *survey, uint32_t number)
{
    const struct scenario *scenario = survey->scenario;
    const struct scenario_part part = scenario_find(scenario, survey->history->vms[number].name);
    const member_set all = survey->cluster->present;
    struct placed_vm *vm = &survey->vms[number];
    vm->index = part.index;
    vm->possible = all;
    if (part.kind != SCENARIO_VM || all == 0) {
        return false;
    }
    vm->site_vm = scenario_site_vm_on(scenario, part.index, node_of_first(survey, all));
    vm->rules = scenario_site_vm(scenario, vm->site_vm);
    vm->may_have_rival = vm->rules->ha.has_rival || vm->rules->failover.anti_affinity != NULL;
    for (member_set set = all; set != 0 && vm->rules->cluster != SIM_NONE; set &= set - 1) {
        const uint32_t node = node_of_first(survey, set);
        if (group_rules_obstacle(scenario, vm->site_vm, node) != OBSTACLE_NONE ||
            !start_rules_has_devices(vm->rules, node)) {
            vm->possible &= ~(set & -set);
        }
    }
    return vm->may_have_rival || vm->possible != all;
}

/* Notes the rules that all VMs have at `at`. Returns whether any can bar a VM from a host. */
static bool read_all_rules(struct survey *survey, sim_time at)
{
    bool may_bar = false;
    survey->scenario = judge_scenario_at(survey->judge, at);
    for (uint32_t i = 0; i < survey->history->vm_count; i++) {
        may_bar |= read_rules(survey, i);
    }
    return may_bar;
}

/* Notes the hosts in service, their free memory, and where the VMs are. */
static void look_at(struct survey *survey, sim_time at)
{
    const struct history *history = survey->history;
    const struct history_cluster *cluster = survey->cluster;
    survey->in_service = 0;
    for (member_set set = cluster->present; set != 0; set &= set - 1) {
        const uint32_t i = member_set_first(set);
        survey->free_bytes[i] = (int64_t)spare_memory_of_member(history, &cluster->members[i], at);
        survey->in_service |= (member_set)(survey->free_bytes[i] > 0) << i;
    }
    for (uint32_t i = 0; i < history->vm_count; i++) {
        struct placed_vm *vm = &survey->vms[i];
        const uint32_t stay = history_stay_at(&history->vms[i], at);
        vm->host = vm->rivals = 0;
        vm->is_at_risk = false;
        if (stay != SIM_NONE && cluster_of_vm(history, i, at) == cluster) {
            vm->bytes = (int64_t)spare_memory_of_vm(&history->vms[i], at);
            for (member_set set = cluster->present; set != 0; set &= set - 1) {
                if (node_of_first(survey, set) == history->vms[i].stays[stay].machine) {
                    vm->host = set & -set;
                    survey->free_bytes[member_set_first(set)] -= vm->bytes;
                }
            }
        }
    }
}

/* Sets each VM's `rivals` to the hosts of the VMs with which it must not share a host. */
static void find_rivals(const struct survey *survey)
{
    const struct placed_vm *end = survey->vms + survey->history->vm_count;
    for (struct placed_vm *vm = survey->vms; vm < end; vm++) {
        for (struct placed_vm *other = vm + 1; vm->may_have_rival && other < end; other++) {
            if (other->may_have_rival &&
                ha_rules_are_rivals(survey->scenario, vm->rules, other->rules)) {
                vm->rivals |= other->host;
                other->rivals |= vm->host;
            }
        }
    }
}

/* Returns the other hosts in service that the VM's rules allow. Proxmox VE takes only those of the
 * highest priority, even if all of them have rivals (H2 of cluster/groups/placement.h). */
static member_set allowed_hosts(const struct survey *survey, const struct placed_vm *vm)
{
    const member_set candidates = survey->in_service & vm->possible & ~vm->host;
    member_set best = 0;
    int32_t highest = INT32_MIN;
    for (member_set set = candidates; set != 0 && vm->rivals != 0; set &= set - 1) {
        const int32_t priority = ha_rules_priority(vm->rules, node_of_first(survey, set));
        if (priority >= highest) {
            best = (priority == highest ? best : 0) | (set & -set);
            highest = priority;
        }
    }
    return vm->rivals != 0 ? best & ~vm->rivals : candidates;
}

/* Takes memory from the host of the set that has most. Returns false if none has enough. */
static bool take_room(struct survey *survey, member_set set, int64_t bytes)
{
    int64_t *most = NULL;
    for (; set != 0; set &= set - 1) {
        int64_t *each = &survey->free_bytes[member_set_first(set)];
        if (most == NULL || *each > *most) {
            most = each;
        }
    }
    if (most == NULL || *most < bytes) {
        return false;
    }
    *most -= bytes;
    return true;
}

/* Marks the VMs that a crash of `host` would keep down (R2, R3). It works on a copy of the survey. */
static void try_crash(struct survey survey, member_set host)
{
    for (uint32_t count = 0; count < member_set_size(survey.in_service & ~host); count++) {
        for (struct placed_vm *vm = survey.vms; vm < survey.vms + survey.history->vm_count; vm++) {
            if (vm->host == host && member_set_size(allowed_hosts(&survey, vm)) == count) {
                vm->is_at_risk = !take_room(&survey, allowed_hosts(&survey, vm), vm->bytes);
            }
        }
    }
}

/* Returns the words for what keeps a VM at risk from another host. */
static const char *obstacle_at(const struct survey *survey, const struct placed_vm *vm,
                               member_set host)
{
    static const char *const words[] = {[OBSTACLE_NOT_POSSIBLE] = "barred by its rules",
                                        [OBSTACLE_NETWORK] = "without its networks",
                                        [OBSTACLE_STORAGE] = "without its disks",
                                        [OBSTACLE_PROCESSOR] = "without a suitable processor"};
    if (!start_rules_has_devices(vm->rules, node_of_first(survey, host))) {
        return "without its devices";
    }
    if ((vm->possible & host) == 0) {
        return words[group_rules_obstacle(survey->scenario, vm->site_vm,
                                          node_of_first(survey, host))];
    }
    if ((survey->in_service & host) == 0) {
        return "out of service";
    }
    if ((vm->rivals & host) != 0) {
        return "barred by anti-affinity";
    }
    return (allowed_hosts(survey, vm) & host) != 0 ? "short of memory" : "of a lower priority";
}

/* Returns a text such as "a, b are barred by its rules; c is short of memory". */
static const char *explain(struct arena *arena, const struct survey *survey,
                           const struct placed_vm *vm)
{
    const char *text = "";
    for (member_set left = survey->cluster->present & ~vm->host; left != 0;) {
        const char *obstacle = obstacle_at(survey, vm, left & -left);
        const char *before = *text != '\0' ? "; " : "";
        uint32_t count = 0;
        for (member_set set = left; set != 0; set &= set - 1) {
            if (strcmp(obstacle_at(survey, vm, set & -set), obstacle) == 0) {
                text = arena_print(arena, "%s%s%s", text, count > 0 ? ", " : before,
                                   survey->scenario->nodes[node_of_first(survey, set)].label.shown);
                count++;
                left &= ~(set & -set);
            }
        }
        text = arena_print(arena, "%s %s %s", text, count > 1 ? "are" : "is", obstacle);
    }
    return text;
}

/* Returns when a host, a setting or the place of a VM next changes, or else the end of the history. */
static sim_time next_change(const struct survey *survey, sim_time at)
{
    const struct history *history = survey->history;
    sim_time next = min_i64(spare_next_change(history, survey->cluster, at),
                            judge_next_settings_change(survey->judge, at));
    for (uint32_t i = 0; i < history->vm_count; i++) {
        for (uint32_t k = 0; k < history->vms[i].stay_count; k++) {
            const struct history_stay *stay = &history->vms[i].stays[k];
            const sim_time change = stay->from > at ? stay->from : stay->until;
            if (change > at && stay->kind == HISTORY_RUNS) {
                next = min_i64(next, change);
            }
        }
    }
    return next;
}

void placement_risks_each(const struct judge *judge, const struct history *history,
                          const struct history_cluster *cluster,
                          void (*take)(void *context, const struct placement_risk *risk),
                          void *context)
{
    struct arena arena = {0};
    struct survey survey = {.judge = judge, .history = history, .cluster = cluster};
    survey.vms = arena_alloc(&arena, ((size_t)history->vm_count + 1) * sizeof *survey.vms);
    for (uint32_t i = 0; i < history->vm_count; i++) {
        survey.vms[i].at_risk_since = SIM_NEVER;
    }

    sim_time at = min_i64(cluster->formed, history->end);
    sim_time rules_until = judge_next_settings_change(judge, at);
    for (bool goes_on = read_all_rules(&survey, at) || rules_until != SIM_NEVER; goes_on;
         at = next_change(&survey, at)) {
        if (at >= rules_until) {
            (void)read_all_rules(&survey, at);
            rules_until = judge_next_settings_change(judge, at);
        }
        goes_on = at < history->end;
        look_at(&survey, at);
        find_rivals(&survey);
        for (member_set set = cluster->present; set != 0 && goes_on; set &= set - 1) {
            try_crash(survey, set & -set);
        }
        for (struct placed_vm *vm = survey.vms; vm < survey.vms + history->vm_count; vm++) {
            if (!vm->is_at_risk && vm->at_risk_since <= at - SIM_S) {
                take(context, &(struct placement_risk){vm->index, vm->at_risk_since, at, vm->why});
            }
            if (vm->is_at_risk && vm->at_risk_since == SIM_NEVER) {
                vm->why = explain(&arena, &survey, vm);
            }
            vm->at_risk_since = vm->is_at_risk ? min_i64(vm->at_risk_since, at) : SIM_NEVER;
        }
    }
    arena_close(&arena);
}
