/* report/storage/fault_log.h - describes how the recorded cause of a wait has cut a machine off, or
 * has struck its paths to storage.
 *
 * The report and `orrery explain` each supply that cause, and a function that says when an item of the
 * timeline began and ended. Other faults only tell whether a further link or path was left. */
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
    uint32_t root; /* The item to which the records of the wait lead, or SIM_NONE. */
};

struct fault_log fault_log_of_judge(const struct judge *judge, uint32_t root);

/* Returns whether the root left a machine no link on a network for at least half of `wait`. If so,
 * appends why, as in "its only link, desk/lan, is on the switch lan/1, which was down". */
bool fault_log_add_cut_off(struct report_text *text, const struct fault_log *log,
                           struct scenario_part machine, uint32_t network, struct period wait);

enum struck_paths {
    STRUCK_NO_PATH,
    STRUCK_SOME_PATHS,
    /* The others concern all paths. */
    STRUCK_BY_HANDOVER, /* The array was told to change its active controller. */
    STRUCK_ARRAY,       /* Another fault or an order acted on the whole array. */
    STRUCK_ALL_PATHS,   /* Each path had a fault of a link or a controller. */
};
/* Returns how many paths between a node and an array were struck during `wait`, or so shortly before
 * it that the node had not yet given them up. Returns STRUCK_NO_PATH unless the root struck one. */
enum struck_paths fault_log_paths(const struct fault_log *log, uint32_t node, uint32_t san,
                                  struct period wait);

#endif
