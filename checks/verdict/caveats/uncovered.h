/* checks/verdict/caveats/uncovered.h - finds the lacks of the record of service and the failed orders that no
 * expectation covers.
 *
 *  U1. A pause, a wait or a gap of less than a second needs no cover, but a restart does.
 *  U2. An expectation covers a harm to a VM if it limits or expects a property that measures the
 *      harm (checks/judge/expectations/covers.h).
 *  U3. It covers a failed order if it does so for the way in which the order or one of its steps
 *      ended, or for the place of a migration's VM. So does the item's own `outcome`.
 *  U4. An outage that never ended stays uncovered while an earlier one of the same VM does.
 *      Otherwise the report would give the earlier one as the VM's longest.
 *  U5. A lack that was ordered, or that is just its fault, needs no cover.
 *  U6. Neither does one that another lack stands for, such as a stall while the VM was down.
 *  U7. A sweep exists to disturb the run. Once its fault has started, only lost data and lacks that
 *      last until the end need a cover.
 *  U8. The figure of an order or of traffic covers only the lacks of the time in which that ran.
 *  U9. A figure of downtime covers an outage only if it has read all but less than a second of it.
 * U10. An expectation that has failed covers what it reads, so that one harm is one failure.
 * U11. An open lack is harm only if its subject should return and will not (outlook.h), or if it lost
 *      more than its replica's interval allows. A caveat that the scenario accepts keeps its kind.
 *
 * A lack is more than its fault if it came about through the loss of a quorum or a pool, or
 * followed an order such as `patch`; if it lasted a second longer than the fault and the boots,
 * or the fault never ended; if a service took over two seconds longer to return than its VM
 * needed to become ready at the start; if data was lost; or if the VM has a replica, or a
 * cluster that could have moved it. */
#ifndef ORRERY_CHECKS_VERDICT_CAVEATS_UNCOVERED_H
#define ORRERY_CHECKS_VERDICT_CAVEATS_UNCOVERED_H

#include "checks/judge/expectations/covers.h"
#include "checks/service/run_service.h"
#include "checks/verdict/run_results.h"
#include "language/caveat_kinds.h"

/* The kinds of harm to a VM, as finely as the properties that measure them tell them apart. */
enum vm_harm {
    VM_LOST_WRITES = 1 << 0,
    VM_LOST_RECORDS = 1 << 1,
    VM_DAMAGED_RECORDS = 1 << 2,
    VM_STILL_DOWN = 1 << 3,
    VM_WAS_DOWN = 1 << 4,
    VM_WAS_PAUSED = 1 << 5,
    VM_QUICK_RESTART = 1 << 6,
    VM_FAILED_REQUESTS = 1 << 7,
    VM_STALL = 1 << 8,
    VM_GAPS = 1 << 9,
    VM_STARVED = 1 << 10,
    VM_MISPLACED = 1 << 11, /* It is no lack, but a cover of it expects a migration to fail. */
    VM_AWAY = VM_STILL_DOWN | VM_WAS_DOWN | VM_WAS_PAUSED,
};

struct uncovered {
    const struct run_evidence *run;
    struct covers covers;
    struct lack_record record; /* All lacks of the run. */
    struct lack_record open;   /* Those that need a cover, and have none. */
    enum caveat_kind *kinds;   /* For each open lack, the kind of its caveat (U11). */
    bool *is_failed_order;     /* For each item. */
    bool is_swept;             /* The fault of a sweep has started (U7). */
};

/* Borrows `run` until it is closed. */
struct uncovered uncovered_open(const struct run_evidence *run);
void uncovered_close(struct uncovered *uncovered);
/* Returns whether a lack is a harm that a report has to tell, covered or not: it is notable (U1), was
 * not ordered, and no other lack stands for it (U6). `own` has the lacks of its subject. */
bool uncovered_is_harm(const struct uncovered *uncovered, const struct lack_record *own,
                       const struct lack_interval *lack);
/* Returns the harm that a lack is, or 0 if it is none of `enum vm_harm`. */
uint32_t uncovered_harm_of(const struct lack_interval *lack);
/* Returns the gravest kind of caveat that a lack can give, or CAVEAT_KINDS if it is no harm. */
enum caveat_kind uncovered_caveat_of(const struct lack_interval *lack);
/* Returns the kind of caveat that an element of `open` gives (U11). */
static inline enum caveat_kind uncovered_kind_of(const struct uncovered *uncovered,
                                                 const struct lack_interval *open)
{
    return uncovered->kinds[open - uncovered->open.items];
}
/* Does the same for an element of `record`. One that is not open has its gravest kind. */
enum caveat_kind uncovered_kind_in_record(const struct uncovered *uncovered,
                                          const struct lack_interval *lack);
/* Returns whether something is out of service that should not be, and the scenario neither expects nor
 * accepts that. It may be on its way back. */
bool uncovered_awaits_return(const struct uncovered *uncovered);

/* ---- whose lacks a figure is about ---- */

struct judge_item;

/* Returns whether the cover's figure is one of downtime, and has read the lack (U9). */
bool uncovered_has_read(const struct judge *judge, const struct cover *cover,
                        const struct lack_interval *lack);
/* Returns the part if it is a VM, the VM of an order, the target of a probe, or else SIM_NONE. */
uint32_t uncovered_vm_of(const struct scenario *scenario, struct scenario_part part);
/* Returns whether the item is a drain, a return or a patch, which moves VMs without naming them. */
bool uncovered_moves_any_vm(const struct scenario_item *item);
/* Returns whether the item is a probe: a ping or a request. */
bool uncovered_is_probe(const struct scenario_item *item);
/* Returns whether a probe has ever lacked an answer, or waited long for one. */
bool uncovered_probe_has_noticed(const struct judge_item *probe);

#endif
