/* report/summary/order_totals.h - sums up the related orders of a run, for clauses such as "2 patches
 * took 15 min from first to last". Related orders form a *family*.
 *
 * Drains, returns, patches and shutdowns form the family of maintenance. Live and quick
 * migrations form another. Every other action is a family of its own. */
#ifndef ORRERY_REPORT_ORDER_TOTALS_H
#define ORRERY_REPORT_ORDER_TOTALS_H

#include "checks/verdict/orders.h"
#include "report/report.h"

/* Returns how many different VMs an order should have moved and did not. */
uint32_t order_count_unmoved(const struct run_result *result);

struct order_total {
    uint32_t count, succeeded;
    uint32_t first;       /* The item of the first order. */
    bool is_mixed;        /* The orders are of different actions. */
    sim_time from, until; /* From the first start to the last end, or to the end of the run. */
    sim_time longest_ns, summed_ns;
};

/* Returns the total of the family of the order `item`, which must have begun. */
struct order_total order_total_of(const struct run_result *result, uint32_t item);
/* Returns the total of the family of maintenance, whose count may be 0. */
struct order_total order_total_of_maintenance(const struct run_result *result);
/* Returns the total of the family that took longest. Only families of several orders count, and only if
 * the orders are maintenance or fill at least half of the time from first to last. The count is 0 if
 * there is no such family. */
struct order_total order_total_longest(const struct run_result *result);
bool order_total_includes(const struct run_result *result, const struct order_total *total,
                          uint32_t item);
/* Appends the number and the kind of the orders, such as "2 patches". */
void order_total_add_name(struct report_text *text, const struct scenario *scenario,
                          const struct order_total *total);
/* Appends a clause such as "2 patches took 15 min from first to last". */
void order_total_add(struct report_text *text, const struct scenario *scenario,
                     const struct order_total *total);

#endif
