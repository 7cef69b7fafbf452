/* testbed/checkup/checkup.h - demands that a world works with the parts that it has left.
 *
 * A checkup looks at the judge's facts again and again, until all demands hold at one instant or
 * one is overdue. It touches no model: it names the ordinary orders that its action is to fire.
 *
 *  K1. It demands that every order has ended; that each member has quorum, uses its volumes directly, and
 *      leaves its quarantine in time; that each VM which is wanted on runs once, and gets answers from the disks that it
 *      uses; that each replica has had a cycle; and that each mirror is healthy.
 *  K2. Then a VM of each cluster, and one outside of clusters, has to migrate. Where none can, one is
 *      paused and resumed. Afterwards K1 has to hold again.
 *  K3. A VM that nobody else would start is switched on, as an administrator would.
 *  K4. The time limit follows from the scenario's timers. It begins anew with each fault and each
 *      order of somebody else, and whenever fewer demands are open than ever before.
 *  K5. A demand is left out only if it does not hold and has an excuse of its own (excuses.h).
 *  K6. With `unharmed`, a VM that needs no part that is down has not stopped or seen an error since
 *      the last fault began or ended, and has not waited for longer than detection takes. */
#ifndef ORRERY_TESTBED_CHECKUP_H
#define ORRERY_TESTBED_CHECKUP_H

#include "testbed/judge/judge.h"
#include "words/report_text.h"

/* The keys of the action. */
struct checkup_terms {
    const struct yaml_node *source;
    bool gives_order, is_unharmed;
};

struct checkup_result {
    uint32_t held, excuses;   /* a count of demands, and a set */
    struct report_text wrong; /* empty unless it has failed */
};

struct checkup;

/* Fills in the orders that the checkup `item` may give (timeline_expand.h). */
void checkup_add_steps(struct scenario *scenario, uint32_t item, struct diagnostics *diagnostics);

/* `scenario` is the one that the world was built from. All are borrowed. */
struct checkup *checkup_new(struct arena *arena, const struct scenario *scenario,
                            const struct judge *judge, uint32_t item);
/* A request of the VM has found no room. */
void checkup_note_full(struct checkup *checkup, uint32_t vm);
/* True, with a result, if it is over. It may call `fire` with items of the timeline. */
bool checkup_look(struct checkup *checkup, sim_time now, void (*fire)(void *context, uint32_t item),
                  void *context, struct checkup_result *result);

struct checkup_losses {
    const struct scenario_part *items;
    uint32_t count;
    bool follows_another; /* it is a node, and fails just before another one is back */
};
/* Whether, once all has recovered, every VM could go on after these parts fail one by one. */
bool checkup_can_spare(const struct scenario *scenario, const struct judge *judge, sim_time now,
                       const struct checkup_losses *parts);
/* By VM: whether it runs, has had answers from its disks since the last fault, and has a link to each
 * of its networks. */
void checkup_list_working(const struct scenario *scenario, const struct judge *judge, sim_time now,
                          bool *works);

#endif
