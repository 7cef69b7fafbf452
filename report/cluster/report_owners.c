/* report/cluster/report_owners.c - VMs that are saved with their host, or paused for a full disk. */
#include "checks/judge/cluster/judge_owners.h"
#include "checks/judge/cluster/judge_proxmox.h"
#include "cluster/vms/vms.h"
#include "language/vms/scenario_vms.h"
#include "report/sections.h"
#include "rt/reason.h"

/* Reports whether a VM whose stop action is to save was saved when its node shut down, and how long
 * saving and restoring took. */
static void tell_saves(const struct teller *teller, uint32_t index)
{
    const struct judge_owned_vm *vm = judge_owned_vm(teller->judge, index);
    const char *name = teller->scenario->vms[index].label.shown;
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    bool is_saving =
        vm->saves < vm->stops && judge_vm(teller->judge, index)->state == JUDGE_VM_PAUSED;
    if (vm->stops == 0 || is_saving || teller->scenario->vms[index].stop_action != VMS_STOP_SAVE) {
        return;
    }
    report_add_subject(&text, name);
    if (vm->saves < vm->stops) {
        report_add(&text, " was not saved with its node");
        report_end_gist(&text);
        report_add(&text, ", which needs room for that on its LUN or on a disk of the node, and an "
                          "end to other work on the VM");
    } else {
        report_add(&text, " was saved with its node in %s", report_time(vm->save_ns, figure));
    }
    if (vm->saves == vm->stops && vm->restores == vm->saves) {
        report_add(&text, ", and restored in %s", report_time(vm->restore_ns, figure));
    }
    teller_say_as(teller, &text,
                  (struct sentence_traits){.like = vm->saves < vm->stops ? "not saved" : "saved",
                                           .name = name});
}

/* Reports why a VM did not start with its node, if that happened. */
static void tell_left_off(const struct teller *teller, uint32_t index)
{
    const struct judge_owned_vm *vm = judge_owned_vm(teller->judge, index);
    const char *name = teller->scenario->vms[index].label.shown;
    const char *why = "the owner of its LUN did not answer";
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    if (vm->left_off_for == CAUSE_NONE) {
        return;
    }
    if (vm->left_off_for == CAUSE_IN_USE) {
        why = "the node did not get its LUN, which has one owner at a time";
    } else if (vm->left_off_for == CAUSE_DAMAGED) {
        why = "what the node had stored of it was damaged";
    } else if (vm->left_off_for == CAUSE_STORAGE_OFFLINE) {
        why = "the node could not open its disks or CDs";
    } else if (vm->left_off_for == CAUSE_NOT_FOUND) {
        why = "the node lacks one of its devices";
    }
    report_add_subject(&text, name);
    report_add(&text, " did not start with its node at %s",
               report_when(teller->result, vm->left_off_at, figure));
    report_end_gist(&text);
    report_add(&text, ": %s", why);
    teller_say_as(teller, &text, (struct sentence_traits){.like = why, .name = name});
    teller_explain_by_gist(teller, name, "state");
}

/* Reports the longest lock of a backup job that a migration of the VM has met, if there was one. */
static void tell_lock(const struct teller *teller, uint32_t index)
{
    const char *name = teller->scenario->vms[index].label.shown;
    const struct lock_wait *longest = NULL;
    struct report_text text = {0};
    char from[REPORT_FIGURE_BYTES], left[REPORT_FIGURE_BYTES];
    for (const struct lock_wait *w = judge_lock_waits(teller->judge); w != NULL; w = w->earlier) {
        if (w->vm == index && (longest == NULL || w->left_ns > longest->left_ns)) {
            longest = w;
        }
    }
    if (longest == NULL) {
        return;
    }

    report_add_subject(&text, name);
    report_add(&text, " could not migrate at %s", report_when(teller->result, longest->from, from));
    report_end_gist(&text);
    report_add(&text, ": a backup job had locked it for another %s",
               report_time(longest->left_ns, left));
    teller_say_as(teller, &text, (struct sentence_traits){.like = "locked", .name = name});
}

static void tell(const struct teller *teller)
{
    for (uint32_t i = 0; i < teller->scenario->vm_count; i++) {
        tell_saves(teller, i);
        tell_left_off(teller, i);
        tell_lock(teller, i);
    }
}

const struct report_section report_section_owners = {.title = "Hosts", .tell = tell};
