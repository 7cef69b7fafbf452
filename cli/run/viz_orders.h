/* cli/run/viz_orders.h - serves the orders that a user gives in the window, such as a migration
 * (records/order_lines.h). Each order is added to a temporary copy of the scenario, which then runs
 * again. */
#ifndef ORRERY_CLI_VIZ_ORDERS_H
#define ORRERY_CLI_VIZ_ORDERS_H

#include "language/scenario.h"

struct viz_orders {
    const struct scenario *scenario; /* NULL if the scenario could not be loaded. */
    const char *scratch; /* The path of a temporary file for the scenario with its orders. */
    /* Stops the current run, and starts a run of `file`. Returns true once the new run has begun
     * its recording. */
    bool (*run_again)(void *context, const char *file);
    void *context;
    bool has_other_cells;
};

enum viz_orders_end { VIZ_WINDOW_CLOSED, VIZ_WANTS_NEXT_CELL, VIZ_WANTS_PREVIOUS_CELL };

/* Answers the window's requests until the window closes its end of the socket, or asks for another
 * cell. The caller answers that request. Orders that were not saved are printed. */
enum viz_orders_end viz_orders_serve(const struct viz_orders *orders, int socket);
/* Sends the window an answer, which begins with one of the words of records/order_lines.h. */
void viz_orders_answer(int socket, const char *word, const char *text);

#endif
