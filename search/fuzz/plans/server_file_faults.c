#include "search/fuzz/plans/server_file_faults.h"

#include "language/timeline/fallible_calls.h"

/* ENOSPC is drawn less often, since it spares the writes within a file. */
static const char *draw_error(struct planner *p, enum file_operation operation)
{
    if (operation == FILE_OP_NONE || one_in(p, 4)) {
        return NULL;
    }
    if (file_operation_class(operation) == CALLS_SYNC) {
        return "sync-fails-at-call";
    }
    return file_operation_can_fail(operation, CALL_ERROR_NO_SPACE) && one_in(p, 3)
               ? "no-space-at-call"
               : "io-error-at-call";
}

/* A commit between an append and its sync leaves zeros at the end of the file. ext4 can do that, but
 * only while the writer stalls, and servers such as Redis then ask for a repair as for any corrupt log. */
static const char *draw_write_back(struct planner *p, enum guest_effect effect)
{
    if (effect != EFFECT_SYNC) {
        return "write-back-at-call";
    }
    return plan_rules_allow(p->rules, FAMILY_CORRUPTION) && !one_in(p, 4) ? "write-back-at-sync"
                                                                          : "torn-write-at-sync";
}

const char *planner_draw_file_fault(struct planner *p, const struct injection_point *point,
                                    enum guest_fault_kind kind)
{
    if ((point->effect != EFFECT_CHANGE && point->effect != EFFECT_SYNC) ||
        !servers_keeps_data(p->scenario, point->machine)) {
        return NULL;
    }
    if (kind == GUEST_FAULT_ERROR) {
        return draw_error(p, file_operation_of(point->guest_call));
    }
    return kind == GUEST_FAULT_POWER_CUT && one_in(p, 2) ? draw_write_back(p, point->effect) : NULL;
}
