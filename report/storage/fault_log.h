/* report/storage/fault_log.h - looks for a fault that explains why a machine had to wait, for example
 * the crash of the switch that its only link is on.
 *
 * The report and `orrery explain` blame such a fault only if this module finds it. Each supplies a
 * function that says when an item of the timeline began and ended. */
#ifndef ORRERY_REPORT_FAULT_LOG_H
#define ORRERY_REPORT_FAULT_LOG_H

#include "base/report_text.h"
#include "language/scenario.h"

struct judge;

struct period {
    sim_time from, until; /* SIM_NEVER if it did not begin, or did not end. */
};

struct fault_log {
    const struct scenario *scenario;
    struct period (*period_of)(const void *context, uint32_t item);
    const void *context;
};

struct fault_log fault_log_of_judge(const struct judge *judge);

/* Returns whether a node or client had no link on a network for at least half of `wait`. If so,
 * appends why, as in "its only link, desk/lan, is on the switch lan/1, which was down". */
bool fault_log_add_cut_off(struct report_text *text, const struct fault_log *log,
                           struct scenario_part machine, uint32_t network, struct period wait);

enum struck_paths {
    STRUCK_NO_PATH,
    STRUCK_SOME_PATHS,
    /* The others concern all paths. If several apply, the last counts. */
    STRUCK_BY_HANDOVER, /* The array was told to change its active controller. */
    STRUCK_ARRAY,       /* Another fault or an order acted on the whole array. */
    STRUCK_ALL_PATHS,   /* Each path had a fault of a link or a controller. */
};
/* Returns how many paths between a node and an array were struck by the faults that began during
 * `wait`, or so shortly before it that the node had not yet given the path up. */
enum struck_paths fault_log_paths(const struct fault_log *log, uint32_t node, uint32_t san,
                                  struct period wait);

#endif
