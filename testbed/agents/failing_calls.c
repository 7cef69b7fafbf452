#include "testbed/agents/failing_calls.h"

#include "language/timeline/fallible_calls.h"
#include "language/timeline/scenario_timeline.h"
#include "testbed/agents/agents_private.h"
#include "testbed/agents/linux_change.h"

#include <fnmatch.h>
#include <inttypes.h>
#include <string.h>

#define TRAPS_MAX     64U /* A processor has at most one trap, and only for some microseconds. */
#define CUT_FILES_MAX 16U
/* Failures are rapid after so many in a row, each within this time of the one before. */
#define RAPID_COUNT 32U
#define RAPID_NS    SIM_MS

struct call_fault {
    struct call_fault *next;
    const struct scenario_item *item;
    uint64_t cause;
    sim_time from, until;
    int64_t hits;
    uint64_t cut_files[CUT_FILES_MAX]; /* The inode numbers of the files that had a short write. */
    uint32_t cut_count;
};

struct trapped_call {
    struct guest_call is;
    struct linux_file file; /* Zero for a call on a path. */
    uint64_t stack;
    uint32_t service;
    sim_time at;
};

struct failing_calls {
    struct call_fault *faults; /* The latest comes first. Those that have ended stay (C5). */
    struct trapped_call traps[TRAPS_MAX];
    uint32_t trap_count, rapid_count;
    sim_time failed_at;
};

static sim_time now_of(const struct agent *agent)
{
    return sim_now(recorder_sim(agent->all->recorder));
}

void failing_calls_begin(struct agents *agents, uint32_t vm, const struct scenario_item *item,
                         uint64_t cause)
{
    struct agent *agent = agents->of_vm[vm];
    if (agent->failing == NULL) {
        agent->failing = arena_alloc(&agents->arena, sizeof *agent->failing);
    }

    struct call_fault *fault = arena_alloc(&agents->arena, sizeof *fault);
    *fault = (struct call_fault){.next = agent->failing->faults,
                                 .item = item,
                                 .cause = cause,
                                 .from = now_of(agent),
                                 .until = SIM_NEVER};
    agent->failing->faults = fault;
}

void failing_calls_end(struct agents *agents, uint32_t vm, uint64_t cause)
{
    struct call_fault *fault = agents->of_vm[vm]->failing->faults;
    while (fault->cause != cause) {
        fault = fault->next;
    }
    fault->until = now_of(agents->of_vm[vm]);
}

uint64_t failing_calls_without_room(const struct agents *agents, uint32_t vm)
{
    return agents->of_vm[vm]->calls_without_room;
}

/* ---- which calls a fault selects ---- */

static bool selects_name(const struct call_fault *fault, int name, sim_time at)
{
    const struct scenario_fault *keys = &fault->item->action.fault;
    const enum file_operation operation = file_operation_of(name);
    if (at < fault->from || at >= fault->until || fault->hits == keys->times ||
        !file_operation_can_fail(operation, fault_call_error(keys))) {
        return false;
    }
    return keys->calls == CALLS_UNSET
               ? name == fault->item->call.name
               : keys->calls == CALLS_ALL || keys->calls == (int)file_operation_class(operation);
}

/* Returns the first fault from `fault` on that selects the call, or NULL. */
static struct call_fault *next_fault(struct call_fault *fault, const struct trapped_call *call)
{
    for (; fault != NULL; fault = fault->next) {
        const struct scenario_fault *keys = &fault->item->action.fault;
        if (selects_name(fault, call->is.name, call->at) &&
            (keys->calls != CALLS_UNSET || guest_call_matches(&fault->item->call, &call->is)) &&
            (keys->service == NULL || strcmp(keys->service, call->is.service) == 0) &&
            (keys->files == NULL || fnmatch(keys->files, call->is.object, 0) == 0)) {
            break;
        }
    }
    return fault;
}

bool failing_calls_want(const struct agent *agent, int name, sim_time at)
{
    const struct call_fault *fault = agent->failing != NULL ? agent->failing->faults : NULL;
    while (fault != NULL && !selects_name(fault, name, at)) {
        fault = fault->next;
    }
    return fault != NULL;
}

bool failing_calls_are_rapid(const struct agent *agent)
{
    return agent->failing->rapid_count >= RAPID_COUNT &&
           now_of(agent) - agent->failing->failed_at < RAPID_NS;
}

void failing_calls_set_trap(struct agent *agent, const struct running_thread *thread,
                            const struct guest_call *call, sim_time at)
{
    struct failing_calls *all = agent->failing;
    const enum file_operation operation = file_operation_of(call->name);
    struct trapped_call trapped = {.is = *call, .service = linux_thread_service(thread), .at = at};
    if (call->effect == EFFECT_NONE || strstr(call->object, "/.orrery/") != NULL ||
        next_fault(all->faults, &trapped) == NULL ||
        (operation < FILE_OP_CREATE && !linux_change_file(thread, &trapped.file))) {
        return;
    }

    const uint32_t slot = all->trap_count++ % TRAPS_MAX;
    linux_change_set_trap(thread, operation, slot);
    trapped.stack = thread->on->orders->detour.stack;
    all->traps[slot] = trapped;
}

/* ---- failures ---- */

/* Returns whether this is the fault's first short write to the file, and notes it. */
static bool is_first_cut(struct call_fault *fault, uint64_t inode)
{
    for (uint32_t i = 0; i < fault->cut_count; i++) {
        if (fault->cut_files[i] == inode) {
            return false;
        }
    }
    if (fault->cut_count == CUT_FILES_MAX) {
        return false;
    }
    fault->cut_files[fault->cut_count++] = inode;
    return true;
}

/* Makes the call fail, and returns the fields of its record. */
static struct guest_call_fails_fields fail(struct agent *agent, struct call_fault *fault,
                                           const struct trapped_call *call,
                                           const struct linux_change *change)
{
    const enum call_error error = fault_call_error(&fault->item->action.fault);
    const struct linux_inode inode = call->file.inode;
    struct guest_call_fails_fields result = {.call = call->is.name - CALL_NAMES};
    if (error == CALL_ERROR_SHORT_WRITE && change->short_bytes > 0 &&
        is_first_cut(fault, inode.number)) {
        linux_change_shorten(change);
        result.written = (int64_t)change->short_bytes;
        return result;
    }

    result.error = error == CALL_ERROR_IO ? LINUX_EIO : LINUX_ENOSPC;
    if (file_operation_class(change->operation) == CALLS_SYNC &&
        agent_has_dirty_data(agent, change->on->memory, &inode)) {
        agent->refuses_next_write = true; /* C4 */
    } else {
        linux_change_refuse(change, result.error);
    }
    return result;
}

static void record_failure(const struct agent *agent, uint64_t cause, const struct guest_call *call,
                           struct guest_call_fails_fields result)
{
    char what[2 * GUEST_OBJECT_BYTES], clean[RECORD_TEXT_MAX + 1];
    snprintf(what, sizeof what, "%s of %s", call_word(call->name), call->object);
    recorder_record(agent->all->recorder, agent->all->record_base + GUEST_CALL_FAILS, agent->origin,
                    cause, (const int64_t[]){result.call, result.error, result.written},
                    agent_clean(what, strlen(what), clean));
}

void failing_calls_see_trap(struct agent *agent, const struct x86_thread *on)
{
    struct failing_calls *all = agent->failing;
    const struct trapped_call *call = &all->traps[on->orders->detour.arguments[0]];
    if (call->stack != on->orders->detour.stack) {
        return; /* Other processors have used up the slots meanwhile. */
    }
    const struct linux_kernel *kernel = agent_kernel(agent, on->memory);
    if (linux_change_move_trap(kernel, on)) {
        return;
    }

    const struct linux_change change =
        linux_change_at_trap(kernel, on, file_operation_of(call->is.name), call->file.inode);
    struct call_fault *fault = next_fault(all->faults, call);
    while (fault != NULL && !change.needs_space &&
           fault_call_error(&fault->item->action.fault) != CALL_ERROR_IO) {
        fault = next_fault(fault->next, call);
    }
    if (fault == NULL || !change.reaches_disk) {
        return;
    }

    fault->hits++;
    all->rapid_count = now_of(agent) - all->failed_at < RAPID_NS ? all->rapid_count + 1 : 0;
    all->failed_at = now_of(agent);
    record_failure(agent, fault->cause, &call->is, fail(agent, fault, call, &change));
    agent_call_failed(agent, call->service);
}
