#include "report/summary/harm_causes.h"

#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/cluster/judge_memory.h"
#include "checks/judge/judge_causes.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_mirrors.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/storage/judge_storage_pauses.h"
#include "checks/judge/values.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/rules/fault_rules.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_boot_disk.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/vms/real_hosts.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"
#include "records/words/value_words.h"
#include "report/cluster/late_lease.h"
#include "report/cluster/lost_votes.h"
#include "report/report_plug.h"
#include "report/summary/name_list.h"
#include "report/summary/report_faults.h"
#include "report/summary/teller.h"
#include "rt/reason.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

static const char *node_name(const struct scenario *scenario, uint32_t node)
{
    return scenario->nodes[node].label.shown;
}

static struct harm_cause plain_cause(const char *words)
{
    struct harm_cause cause = {.of_many = ""};
    report_add(&cause.lead, "%s", words);
    return cause;
}

/* The words of a cause that concerns a node. `of_many` is NULL if the plural is the same. */
struct node_words {
    const char *lead, *of_one, *of_many;
};

static struct harm_cause node_cause(struct node_words words, const char *node)
{
    struct harm_cause cause = plain_cause(words.lead);
    if (words.of_one != NULL) {
        cause.part = node;
        cause.of_many = words.of_many != NULL ? words.of_many : words.of_one;
        report_add(&cause.of_one, "%s", words.of_one);
    }
    return cause;
}

/* ---- why a VM was down ---- */

/* Returns the words for the loss of the storage that holds a VM's remote disks. */
static const char *lost_storage_words(const struct scenario *scenario, const struct scenario_vm *vm)
{
    const char *words = NULL;
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        const struct scenario_place place = scenario_place_of(scenario, &vm->disks[i]);
        const char *own = " could not reach the volume";
        if (place.server.kind == SCENARIO_SAN) {
            own = place.server.index < scenario->array_count ? " could not reach the LUN"
                                                             : " could not reach the share";
        }
        if (place.is_remote && words != NULL && strcmp(words, own) != 0) {
            return " could not reach the storage";
        }
        if (place.is_remote) {
            words = own;
        }
    }
    return words != NULL ? words : " could not reach the storage";
}

struct harm_cause harm_cause_of_reason(const struct scenario *scenario, enum group_reason reason,
                                       uint32_t vm, uint32_t node)
{
    static const struct node_words of_nodes[GROUP_REASONS] = {
        [REASON_OWNER_LOST] = {"the cluster lost ", "", NULL},
        [REASON_HOST_SHUT_DOWN] = {"", " was shut down", " were shut down"},
        [REASON_DRAIN] = {"", " was drained", " were drained"},
        [REASON_BALANCE] = {"", " was overloaded", " were overloaded"},
        [REASON_NETWORK_LOST] = {"", " had lost a protected network", NULL},
        [REASON_QUORUM_LOST] = {"", " lost quorum", NULL},
    };
    struct node_words words = of_nodes[reason];
    if (reason == REASON_STORAGE_LOST) {
        words = (struct node_words){
            "", lost_storage_words(scenario, scenario_vm_on(scenario, vm, node)), NULL};
    } else if (words.lead == NULL) {
        words.lead = group_reason_words[reason];
    }
    return node_cause(words, node_name(scenario, node));
}

struct harm_cause harm_cause_of_stop(const struct scenario *scenario, const struct outage *outage)
{
    static const struct node_words causes[] = {
        [OUTAGE_PAUSE] = {.lead = "the VM was paused"},
        [OUTAGE_HOST_OFF] = {"", " lost power", NULL},
        [OUTAGE_HOST_FROZEN] = {"", " hung", NULL},
        [OUTAGE_LEASE] = {"", " lost quorum", NULL},
        [OUTAGE_GUEST] = {.lead = "the guest stopped"},
        [OUTAGE_SNAPSHOT] = {.lead = "a snapshot was applied"},
        [OUTAGE_WATCHDOG] = {"", " lost quorum and was reset", " lost quorum and were reset"},
        [OUTAGE_GUEST_HUNG] = {.lead = "the guest hung"},
        [OUTAGE_IMPORT] = {.lead = "its disks were restored"},
        [OUTAGE_POST_COPY] = {.lead = "pages were missing in post-copy"},
    };
    const char *node = node_name(scenario, outage->from);
    if (real_host_system(scenario, outage->from) == outage->vm &&
        (outage->cause == OUTAGE_HOST_OFF || outage->cause == OUTAGE_HOST_FROZEN)) {
        return plain_cause(outage->cause == OUTAGE_HOST_OFF ? "of a loss of power" : "of a hang");
    }
    if (outage->is_restart_move) {
        return plain_cause("a container restarts when it moves");
    }
    if (outage->was_evicted) {
        return node_cause((struct node_words){"", " was evicted", " were evicted"}, node);
    }
    if (outage->service_died) {
        return node_cause((struct node_words){"the cluster service of ", " died", NULL}, node);
    }
    return outage->cause == OUTAGE_STOPPED
               ? harm_cause_of_reason(scenario, outage->reason, outage->vm, outage->from)
               : node_cause(causes[outage->cause], node);
}

/* Returns the item that began the lack if that item names the lack's VM, or else NULL. */
static const struct scenario_item *own_item(const struct scenario *scenario,
                                            const struct lack_interval *lack)
{
    if (lack->cause.item == SIM_NONE) {
        return NULL;
    }
    const struct scenario_item *item = &scenario->timeline[lack->cause.item];
    const struct scenario_part vm = {SCENARIO_VM, lack->subject.index};
    const bool names_vm = item->kind == SCENARIO_FAULT
                              ? fault_has_part(&item->action.fault.machines, vm)
                              : item_target_vm(item) == vm.index;
    return names_vm ? item : NULL;
}

static bool is_move(const struct scenario *scenario, const struct lack_interval *lack)
{
    const struct scenario_item *item = own_item(scenario, lack);
    return (lack->has_ended && lack->outage->to != lack->outage->from) ||
           (item != NULL && scenario_action_moves_one(item->kind));
}

/* Returns whether the VM is a container that its target has taken over, but not yet run. */
static bool boots_after_move(const struct run_result *result, uint32_t vm)
{
    const struct judge_vm *own = judge_vm(result->judge, vm);
    return result->scenario->vms[vm].migration == SCENARIO_MIGRATES_BY_RESTART &&
           own->state == JUDGE_VM_PAUSED && own->lost_with != own->node &&
           value_is_word(result->judge, (struct scenario_part){SCENARIO_NODE, own->lost_with},
                         "state", "running");
}

bool harm_is_paused(const struct run_result *result, const struct lack_interval *lack)
{
    if (!lack_is_pause(lack) || lack->has_ended) {
        return lack_is_pause(lack);
    }
    const struct judge_vm *vm = judge_vm(result->judge, lack->subject.index);
    return (vm->state == JUDGE_VM_PAUSED || vm->state == JUDGE_VM_FROZEN) &&
           !boots_after_move(result, lack->subject.index);
}

static struct storage_pauses storage_pauses_in(const struct run_result *result,
                                               const struct lack_interval *lack)
{
    return judge_storage_pauses(result->judge, lack->subject.index, lack->from,
                                lack->has_ended ? lack->until : SIM_NEVER);
}

bool harm_is_storage_pause(const struct run_result *result, const struct lack_interval *lack)
{
    const struct scenario_item *item = own_item(result->scenario, lack);
    if (!lack_is_pause(lack) || is_move(result->scenario, lack) ||
        (item != NULL && (item->kind == SCENARIO_FAULT || item->kind == SCENARIO_POWER))) {
        return false;
    }
    return storage_pauses_in(result, lack).first != NULL;
}

static const char *volume_pause_words(const struct storage_pause *pause)
{
    if (pause->reason == CSV_NO_QUORUM) {
        return "a node without quorum cannot use it";
    }
    return pause->reason != CSV_NO_REASON ? volume_reason_words[pause->reason]
                                          : "the LUN did not answer";
}

static struct harm_cause cause_of_storage_pause(const struct run_result *result,
                                                struct storage_pauses pauses)
{
    static const char *const words[] = {
        [PAUSED_BY_VOLUME] = " because of ",
        [PAUSED_BY_LOST_SHARE] = " because the share was out of reach",
        [PAUSED_BY_FULL_SHARE] = " because the share was full",
        [PAUSED_BY_FULL_DISK] = " because a write found no room",
    };
    struct harm_cause cause = plain_cause(words[pauses.first->cause]);
    if (pauses.first->cause != PAUSED_BY_VOLUME) {
        return cause;
    }

    cause.part = result->scenario->volumes[pauses.first->volume]->label.shown;
    report_add(&cause.of_one, " (%s", volume_pause_words(pauses.first));
    if (pauses.last->cause == PAUSED_BY_VOLUME && pauses.last->reason != pauses.first->reason) {
        report_add(&cause.of_one, ", and later %s", volume_pause_words(pauses.last));
    }
    report_add(&cause.of_one, ")");
    cause.of_many = NULL;
    return cause;
}

static struct harm_cause cause_of_pause(const struct run_result *result,
                                        const struct lack_interval *lack)
{
    const struct scenario_item *item = own_item(result->scenario, lack);
    const struct judge_vm *vm = judge_vm(result->judge, lack->subject.index);
    if (!harm_is_paused(result, lack) && vm->state == JUDGE_VM_LOST) {
        struct harm_cause cause = plain_cause("; after a pause, it was lost with ");
        report_add(&cause.lead, "%s", node_name(result->scenario, vm->lost_with));
        return cause;
    }
    if (!lack->has_ended && boots_after_move(result, lack->subject.index)) {
        struct harm_cause cause = plain_cause(", and has not finished its boot on ");
        report_add(&cause.lead, "%s", node_name(result->scenario, vm->lost_with));
        return cause;
    }
    if (harm_is_storage_pause(result, lack)) {
        return cause_of_storage_pause(result, storage_pauses_in(result, lack));
    }
    if (is_move(result->scenario, lack)) {
        return plain_cause(" during migration");
    }
    if (item == NULL) {
        return plain_cause("");
    }
    return plain_cause(item->kind == SCENARIO_FAULT ? " by a fault" : " by an order");
}

/* ---- why a VM waited for its disks ---- */

/* Appends a fault, as in "array lost power". */
static void add_fault(struct report_text *text, const struct run_result *result, uint32_t index)
{
    const struct scenario_item *item = &result->scenario->timeline[index];
    if (item->kind == SCENARIO_FAULT) {
        (void)report_add_fault_outcome(text, result, index);
    } else {
        report_add(text, "a 'power' order struck %s",
                   scenario_part_name(result->scenario, item->action.power.machine));
    }
}

void harm_cause_add_item(struct report_text *text, const struct run_result *result, uint32_t index)
{
    const struct scenario_item *item = &result->scenario->timeline[index];
    if (item_acts_as_fault(item)) {
        add_fault(text, result, index);
    } else if (action_of(item)->subject != NULL) {
        report_add(text, "of ");
        action_of(item)->subject(text, result->scenario, item);
    } else {
        report_add(text, "of a '%s' order", scenario_action_word(item->kind));
    }
}

/* Returns whether another fault has prolonged a stall. A mirror that is offline also changes when an
 * earlier fault ends, which prolongs nothing. */
static bool has_later_fault(const struct run_result *result, const struct lack_interval *stall)
{
    const uint32_t later = stall->prolonged.item;
    return later != SIM_NONE && later != stall->cause.item && stall->cause.item != SIM_NONE &&
           item_role_of(&result->scenario->timeline[later]) == ITEM_BREAKS &&
           (stall->prolonged.reason != BY_OFFLINE_VOLUME ||
            judge_action_start(result->judge, later) >
                judge_action_start(result->judge, stall->cause.item));
}

/* Appends the fault or the maintenance behind a stall. The words for a missing coordinator name its
 * node already, which is enough unless another fault follows. */
static void add_item_of_stall(struct report_text *text, const struct run_result *result,
                              const struct lack_interval *stall)
{
    const struct scenario_item *item = &result->scenario->timeline[stall->cause.item];
    const struct scenario_part coordinator = {SCENARIO_NODE, stall->awaited.last_coordinator};
    if (item->kind == SCENARIO_PATCH || item->kind == SCENARIO_BACKUP ||
        item->kind == SCENARIO_MAINTENANCE) {
        report_add(text, ", during the %s", scenario_action_word(item->kind));
    } else if (item_acts_as_fault(item) &&
               (has_later_fault(result, stall) || stall->awaited.kind != AWAITED_COORDINATOR ||
                item->kind != SCENARIO_FAULT ||
                !fault_has_part(&item->action.fault.machines, coordinator))) {
        report_add(text, ", because ");
        add_fault(text, result, stall->cause.item);
    }
}

/* Appends what had taken another copy or monitor, without which the volume would have stayed online. */
static void add_other_loss(struct report_text *text, const struct run_result *result,
                           const struct lack_interval *lack)
{
    const struct scenario_item *item = &result->scenario->timeline[lack->prolonged.item];
    if (item_acts_as_fault(item)) {
        const bool is_earlier = judge_action_start(result->judge, lack->prolonged.item) <
                                judge_action_start(result->judge, lack->cause.item);
        report_add(text, is_earlier ? ", and earlier " : ", and ");
        add_fault(text, result, lack->prolonged.item);
    } else if (action_of(item)->subject != NULL) {
        const bool had_ended =
            judge_item(result->judge, lack->prolonged.item)->ended_at <= lack->from;
        report_add(text, had_ended ? ", after " : ", during ");
        action_of(item)->subject(text, result->scenario, item);
    } else {
        report_add(text, ", during the %s", scenario_action_word(item->kind));
    }
}

static struct harm_cause cause_of_stall(const struct run_result *result,
                                        const struct lack_interval *stall)
{
    const struct scenario *scenario = result->scenario;
    struct harm_cause cause = plain_cause("");
    if (stall->cause.item != SIM_NONE) {
        add_item_of_stall(&cause.lead, result, stall);
    }

    const bool went_offline = stall->prolonged.reason == BY_OFFLINE_VOLUME;
    if (cause.lead.length > 0 && stall->prolonged.reason == BY_MISSING_COPY) {
        add_other_loss(&cause.lead, result, stall);
    } else if (cause.lead.length > 0 && has_later_fault(result, stall)) {
        report_add(&cause.lead, ", and then ");
        add_fault(&cause.lead, result, stall->prolonged.item);
    }

    if (stall->awaited.kind == AWAITED_SILENT_OSDS) {
        const uint32_t cluster = scenario->volumes[stall->awaited.volume]->cluster;
        char figure[REPORT_FIGURE_BYTES];
        report_add(&cause.lead, ", while Ceph waited for silent OSDs, which it marks down after %s",
                   report_time(scenario->clusters[cluster].pool.ceph.silence_ns, figure));
    } else if (stall->awaited.kind == AWAITED_COORDINATOR) {
        report_add(&cause.lead, ", while ");
        cause.part = scenario->volumes[stall->awaited.volume]->label.shown;
        cause.of_many =
            went_offline ? " had no coordinator and later went offline" : " had no coordinator";
        report_add(&cause.of_one, " had no coordinator (the last was %s)%s",
                   node_name(scenario, stall->awaited.last_coordinator),
                   went_offline ? " and later went offline" : "");
    }
    return cause;
}

/* ---- the cause of an interval, and of an incident ---- */

/* Returns whether the outage began with a cut, well before the node stopped the VM for lack of quorum. */
static bool ran_on_while_cut_off(const struct outage *outage)
{
    return late_lease_is_lapse(outage) && outage->stopped >= outage->began + LACK_NOTABLE_NS;
}

struct harm_cause harm_cause_of_downtime(const struct run_result *result,
                                         const struct lack_interval *down)
{
    const struct scenario *scenario = result->scenario;
    const struct outage *outage = down->outage;
    const uint32_t stopper = judge_first_strike(result->judge, STRIKE_POWER,
                                                (struct scenario_part){SCENARIO_NODE, outage->from},
                                                down->from, down->until);
    if (outage->cause == OUTAGE_HOST_OFF && stopper != SIM_NONE &&
        !item_acts_as_fault(&scenario->timeline[stopper])) {
        return harm_cause_of_reason(scenario, REASON_HOST_SHUT_DOWN, outage->vm, outage->from);
    }

    /* The usual words say that the order has done its work. */
    const struct judge_item *order =
        down->cause.item != SIM_NONE ? judge_item(result->judge, down->cause.item) : NULL;
    if (order != NULL && (outage->cause == OUTAGE_IMPORT || outage->cause == OUTAGE_SNAPSHOT) &&
        (order->ended_at == SIM_NEVER || order->outcome != OUTCOME_SUCCEEDED)) {
        struct harm_cause cause =
            plain_cause(outage->cause == OUTAGE_IMPORT ? "it was stopped for a restore of its disks"
                                                       : "it was stopped to apply a snapshot");
        report_add(&cause.lead, ", which %s",
                   order->ended_at == SIM_NEVER ? "had not ended when the run did" : "failed");
        return cause;
    }
    return harm_cause_of_stop(scenario, outage);
}

struct harm_cause harm_cause_of(const struct run_result *result, const struct lack_interval *lack)
{
    const struct scenario *scenario = result->scenario;
    if (lack->cause.reason == BY_STALL) {
        return cause_of_stall(result, lack);
    }
    if (lack_is_pause(lack)) {
        return cause_of_pause(result, lack);
    }
    if (lack->cause.reason == BY_CUT_OFF_HOST) {
        return node_cause((struct node_words){"", " was cut off", " were cut off"},
                          node_name(scenario, lack->node));
    }
    if (lack->cause.reason == BY_PROLONGED_PAUSE) {
        return plain_cause("the VM was paused");
    }
    if (lack->cause.reason == BY_FAILED_FAILOVER) {
        return plain_cause("a planned failover stopped the VM and did not finish");
    }
    if (ran_on_while_cut_off(lack->outage)) {
        static const struct node_words lease = {"", " was cut off and then lost quorum",
                                                " were cut off and then lost quorum"};
        static const struct node_words reset = {"", " was cut off and later reset",
                                                " were cut off and later reset"};
        return node_cause(lack->outage->cause == OUTAGE_WATCHDOG ? reset : lease,
                          node_name(scenario, lack->outage->from));
    }

    const struct scenario_item *order =
        lack->cause.item != SIM_NONE ? &scenario->timeline[lack->cause.item] : NULL;
    if (order != NULL && order->kind == SCENARIO_MAINTENANCE) {
        struct harm_cause cause = plain_cause("of the ");
        action_of(order)->subject(&cause.lead, scenario, order);
        return cause;
    }

    const struct scenario_item *item = own_item(scenario, lack);
    if (lack->outage->cause == OUTAGE_GUEST && item != NULL && item->kind == SCENARIO_RESTART) {
        return plain_cause("an order restarted the guest");
    }
    if (lack->outage->cause == OUTAGE_GUEST && item != NULL && item->kind == SCENARIO_FAULT &&
        scenario->vms[lack->subject.index].cluster == SIM_NONE) {
        return plain_cause("of a fault");
    }
    return harm_cause_of_downtime(result, lack);
}

const char *harm_cause_of_many(const struct harm_cause *cause)
{
    return cause->of_many != NULL ? cause->of_many : cause->of_one.bytes;
}

struct report_text harm_cause_text(const struct harm_cause *cause)
{
    struct report_text text = cause->lead;
    if (cause->part != NULL) {
        report_add(&text, "%s%s", cause->part, cause->of_one.bytes);
    }
    return text;
}

bool harm_has_later_stop(const struct lack_interval *down)
{
    return down->prolonged.reason != down->cause.reason &&
           (down->prolonged.reason == BY_HOST_OFF || down->prolonged.reason == BY_HOST_FROZEN);
}

/* Appends the later fault that stopped a VM which was cut off, paused or frozen. */
static void add_second_cause(struct report_text *text, const struct run_result *result,
                             const struct lack_interval *down)
{
    if (harm_has_later_stop(down)) {
        struct outage later = *down->outage;
        later.cause = down->prolonged.reason == BY_HOST_OFF ? OUTAGE_HOST_OFF : OUTAGE_HOST_FROZEN;
        const bool is_ordered =
            down->prolonged.item != SIM_NONE &&
            !item_acts_as_fault(&result->scenario->timeline[down->prolonged.item]);
        const struct harm_cause stop =
            is_ordered ? harm_cause_of_reason(result->scenario, REASON_HOST_SHUT_DOWN, later.vm,
                                              later.from)
                       : harm_cause_of_stop(result->scenario, &later);
        char at[REPORT_FIGURE_BYTES];
        report_add(text, ", and then %s", harm_cause_text(&stop).bytes);
        if (down->prolonged.item != SIM_NONE && !is_ordered) {
            report_add(
                text, " at %s",
                report_when(result, judge_action_start(result->judge, down->prolonged.item), at));
        }
    }
}

struct report_text harm_reason_text(const struct run_result *result,
                                    const struct lack_interval *down)
{
    const bool is_prolonged =
        down->cause.reason == BY_CUT_OFF_HOST || down->cause.reason == BY_PROLONGED_PAUSE;
    const struct harm_cause cause =
        is_prolonged ? harm_cause_of(result, down) : harm_cause_of_downtime(result, down);
    struct report_text text = harm_cause_text(&cause);
    add_second_cause(&text, result, down);
    return text;
}

/* Appends why the replica of a VM that stays down was critical before the VM stopped, if it was. */
static void add_failed_replica(struct report_text *text, const struct run_result *result,
                               const struct lack_interval *down)
{
    const struct scenario_vm *vm = &result->scenario->vms[down->subject.index];
    const struct judge_replica *replica = judge_replica(result->judge, down->subject.index);
    for (uint32_t i = 0; replica != NULL && !down->has_ended && i < vm->replica.site_count; i++) {
        const struct judge_status *status = &replica->sites[i].status[0];
        if (replica->sites[i].node == down->node && status->known && status->at < down->from &&
            status->health == REPLICA_CRITICAL) {
            report_add(text, ", when the replica of %s was already critical (%s)", vm->label.shown,
                       status->why);
        }
    }
}

void harm_cause_add(struct report_text *text, const struct run_result *result,
                    const struct lack_record *lacks, const struct lack_interval *worst)
{
    const struct scenario_vm *vm = &result->scenario->vms[worst->subject.index];
    const struct harm_cause cause = harm_cause_of(result, worst);
    const bool is_outage = worst->outage != NULL && !lack_is_pause(worst);
    if (worst->has_restarted && vm->guest.image != NULL && vm->failover.boot_ns == 0) {
        report_add(text, ", not counting its boot,");
    }
    report_add(text, "%s%s", is_outage ? " because " : "", cause.lead.bytes);

    if (cause.part != NULL) {
        const char **parts = (const char **)checked_calloc(lacks->count, sizeof *parts);
        for (uint32_t i = 0; i < lacks->count; i++) {
            parts[i] = harm_cause_of(result, &lacks->items[i]).part;
        }
        const uint32_t count =
            name_list_add_few(text, parts, lacks->count, is_outage ? "nodes" : "volumes");
        free((void *)parts);
        report_add(text, "%s", count > 1 ? harm_cause_of_many(&cause) : cause.of_one.bytes);
    }

    if (is_outage) {
        late_lease_add_cause(text, result->scenario, worst->outage, worst->cause.item);
        add_second_cause(text, result, worst);
        if (worst->prolonged.reason == BY_BROKEN_STORAGE && worst->cause.reason != BY_CLUSTER) {
            report_add(text, ", and a fault of the storage %s the restart",
                       worst->has_ended ? "delayed" : "prevented");
        }
        if (worst->cause.reason == BY_HOST_OFF || worst->cause.reason == BY_HOST_FROZEN) {
            lost_votes_add_delay(text, result, worst);
            add_failed_replica(text, result, worst);
        }
    }
}

/* ---- how a downtime ended ---- */

bool harm_is_of_cluster(const struct scenario *scenario, const struct outage *outage)
{
    const struct scenario_vm *vm = scenario_vm_on(scenario, outage->vm, outage->from);
    const bool stays = outage->to == SIM_NONE || scenario_has_job(scenario, outage->vm) ||
                       vm == scenario_vm_on(scenario, outage->vm, outage->to);
    return vm->cluster != SIM_NONE && stays && (outage->cause != OUTAGE_PAUSE || outage->restarted);
}

const char *harm_outcome_word(const struct outage *outage)
{
    if (outage->ended != SIM_NEVER) {
        return outage->restarted ? "restarted" : "resumed";
    }
    if (outage->failed) {
        return "failed";
    }
    return outage->left_off ? "off" : "down";
}

/* Returns why the VM waited, with a leading name of its old node removed. */
static const char *wait_of(const struct scenario *scenario, const struct outage *outage)
{
    const char *node = scenario->nodes[outage->from].name;
    const char *why = outage->waited != NULL ? outage->waited : "";
    const size_t length = strlen(node);
    return strncmp(why, node, length) == 0 && why[length] == ' ' ? why + length : why;
}

void harm_outcome_add_kind(struct report_text *text, const struct scenario *scenario,
                           const struct lack_interval *lack)
{
    if (lack->outage != NULL) {
        report_add(text, " %s %s", harm_outcome_word(lack->outage),
                   lack->has_ended ? "" : wait_of(scenario, lack->outage));
    }
}

/* Appends the nodes on which the VMs ran again, or else those on which they stopped. */
static void add_nodes(struct report_text *text, const struct scenario *scenario,
                      const struct lack_record *lacks)
{
    const char **nodes = (const char **)checked_calloc(lacks->count, sizeof *nodes);
    for (uint32_t i = 0; i < lacks->count; i++) {
        const struct outage *outage = lacks->items[i].outage;
        nodes[i] = node_name(scenario, outage->to != SIM_NONE ? outage->to : outage->from);
    }
    (void)name_list_add_few(text, nodes, lacks->count, "nodes");
    free((void *)nodes);
}

/* Appends the first service of the VM that was ready before this outage, and never after it. */
static void add_lost_service(struct report_text *text, const struct run_result *result,
                             const struct lack_interval *down, bool is_plural)
{
    const struct scenario_vm *vm = &result->scenario->vms[down->subject.index];
    const char *service = down->has_restarted && vm->guest.program_count > 0
                              ? report_plug()->lost_service(result->judge, down)
                              : NULL;
    if (service != NULL) {
        report_add(text, ", and %s%s service %s has not been ready since",
                   is_plural ? vm->label.shown : "its", is_plural ? "'s" : "", service);
    }
}

/* Appends why the boot from a remote disk has not ended. */
static void add_unfinished_boot(struct report_text *text, const struct run_result *result,
                                const struct outage *outage, bool is_plural)
{
    const struct scenario_vm *vm = &result->scenario->vms[outage->vm];
    const sim_time due = outage->part_ended[OUTAGE_START] + vm->failover.boot_ns + SIM_S;
    const struct scenario_part place = vm->disks[0].on;
    const bool is_on_ceph = place.kind == SCENARIO_VOLUME &&
                            scenario_volume_is_on_ceph(result->scenario->volumes[place.index]);
    if (is_on_ceph && judge_mirror(result->judge, place.index)->health >= POOL_NO_COPY) {
        report_add(text, "; %s cannot boot while Ceph is offline", is_plural ? "they" : "it");
    } else if (result->simulated_ns > due) {
        report_add(text, "; %s no answer from %s",
                   is_plural ? "they cannot boot while their nodes get"
                             : "it cannot boot while its node gets",
                   is_on_ceph ? "Ceph" : "the storage");
    } else {
        report_add(text, "; %s still booting", is_plural ? "they are" : "it is");
    }
}

/* Returns whether the HA manager has given the VM up because it lacked storage, a complete copy
 * of its disks, a device or a processor. */
static bool is_in_error(const struct scenario *scenario, const struct outage *outage)
{
    return outage->failed && scenario->vms[outage->vm].ha.rank > 0 &&
           (outage->wait_cause == CAUSE_STORAGE_OFFLINE || outage->wait_cause == CAUSE_NOT_FOUND ||
            outage->wait_cause == CAUSE_INCOMPLETE || outage->wait_cause == CAUSE_INCOMPATIBLE);
}

/* Appends why a VM had to wait. Where Hyper-V calls a node paused, Proxmox VE speaks of maintenance mode. */
static void add_wait(struct report_text *text, const struct scenario_vm *vm, const char *why)
{
    static const char paused[] = " paused";
    const char *found = vm->ha.rank > 0 ? strstr(why, paused) : NULL;
    for (; found != NULL; found = strstr(why, paused)) {
        report_add(text, "%.*s in maintenance mode", (int)(found - why), why);
        why = found + strlen(paused);
    }
    report_add(text, "%s", why);
}

static void add_why_still_down(struct report_text *text, const struct run_result *result,
                               const struct lack_record *lacks, const struct lack_interval *worst)
{
    const struct scenario *scenario = result->scenario;
    const struct outage *outage = worst->outage;
    const bool is_plural = lacks->count > 1;
    const bool boots_from_remote_disk =
        outage->part_ended[OUTAGE_START] != 0 &&
        judge_vm(result->judge, outage->vm)->instances > 0 &&
        scenario_boot_disk(scenario, &scenario->vms[outage->vm]) != NULL;
    if (is_in_error(scenario, outage)) {
        report_add(text,
                   "; %s in the HA state 'error' after failed starts (%s), and stays off until a "
                   "'power' order",
                   is_plural ? "each is" : "it is", outage->waited);
    } else if (outage->failed && outage->wait_cause != CAUSE_DAMAGED) {
        report_add(text, "; the failover threshold is reached, so the cluster has given up");
    } else if (worst->cause.reason == BY_FAILED_ORDER &&
               judge_has_half_replaced_disks(result->judge, outage->vm)) {
        report_add(text, "; %s off", is_plural ? "they stay" : "it stays");
    } else if (worst->cause.reason == BY_OTHER_ORDER && !outage->left_off &&
               outage->waited == NULL) {
        report_add(text, "; %s off until a 'power' order", is_plural ? "they stay" : "it stays");
    } else if (outage->left_off && !outage->failed) {
        report_add(text, "; the cluster leaves %s off", is_plural ? "them" : "it");
    } else if (boots_from_remote_disk) {
        add_unfinished_boot(text, result, outage, is_plural);
    } else if (outage->waited != NULL) {
        const char *why = wait_of(scenario, outage);
        report_add(text, "; ");
        if (why != outage->waited) {
            add_nodes(text, scenario, lacks);
        }
        add_wait(text, &scenario->vms[outage->vm], why);
    }
}

/* Appends from when on a VM that was paused for lack of room only waited for an administrator. */
static void add_room(struct report_text *text, const struct run_result *result,
                     const struct lack_interval *pause)
{
    const struct storage_pause *last = storage_pauses_in(result, pause).last;
    char figure[REPORT_FIGURE_BYTES];
    if (last->room_at < pause->from || last->room_at > pause->until) {
        return;
    }
    if (last->cause != PAUSED_BY_VOLUME) {
        report_add(text, "; there was room at %s", report_when(result, last->room_at, figure));
    } else if (pause->has_ended) {
        report_add(text, "; for %s of that there was room, and it waited to be resumed",
                   report_time(pause->until - last->room_at, figure));
    }
}

/* Appends when a VM was switched off that has not run since its pause. */
static void add_switching_off(struct report_text *text, const struct run_result *result,
                              const struct lack_interval *pause)
{
    const struct judge_vm *vm = judge_vm(result->judge, pause->subject.index);
    char at[REPORT_FIGURE_BYTES];
    if (!pause->has_ended && vm->state == JUDGE_VM_OFF) {
        report_add(text, "; %s was switched off at %s",
                   result->scenario->vms[pause->subject.index].label.shown,
                   report_when(result, max_i64(vm->gone_at, pause->from), at));
    }
}

void harm_outcome_add(struct report_text *text, const struct run_result *result,
                      const struct lack_record *lacks, const struct lack_interval *worst)
{
    const struct outage *outage = worst->outage;
    const bool is_plural = lacks->count > 1;
    if (outage == NULL) {
        return;
    }
    if (lack_is_pause(worst)) {
        if (harm_is_storage_pause(result, worst)) {
            add_room(text, result, worst);
        }
        add_switching_off(text, result, worst);
    } else if (!worst->has_ended) {
        add_why_still_down(text, result, lacks, worst);
    } else {
        if (harm_is_of_cluster(result->scenario, outage) || outage->to != outage->from) {
            report_add(text, "; %s %s on ", is_plural ? "they" : "it", harm_outcome_word(outage));
            add_nodes(text, result->scenario, lacks);
        }
        for (uint32_t i = 0; i < lacks->count; i++) {
            add_lost_service(text, result, &lacks->items[i], is_plural);
        }
    }
}

void harm_add_failed_start(struct report_text *text, const struct run_result *result,
                           const struct lack_interval *lack)
{
    const struct scenario_part vm = {SCENARIO_VM, lack->subject.index};
    const uint32_t node = judge_memory(result->judge, vm)->last_refused_by;
    report_add_subject(text, result->scenario->vms[vm.index].label.shown);
    report_add(text, " never ran");
    report_end_gist(text);
    if (node != SIM_NONE) {
        report_add(text, ", because %s had no memory for it and its page tables",
                   node_name(result->scenario, node));
    }
}
