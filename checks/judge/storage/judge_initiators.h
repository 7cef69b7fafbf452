/* checks/judge/storage/judge_initiators.h - sums up the commands of guests that use LUNs with their own
 * iSCSI initiator, for properties such as `db.iscsi.conflicts`. */
#ifndef ORRERY_CHECKS_JUDGE_INITIATORS_H
#define ORRERY_CHECKS_JUDGE_INITIATORS_H

#include "checks/judge/judge.h"

/* The totals of a VM over all of its LUNs. */
struct judge_initiator {
    bool has_totals; /* The totals are known only at the end of the run. */
    int64_t paths, reads, writes, conflicts;
    sim_time gap_ns, write_gap_ns;
    /* The LUN and the time of the first reservation conflict, or NULL. */
    const char *refused_by;
    sim_time refused_at;
};

const struct judge_initiator *judge_initiator(const struct judge *judge, uint32_t vm);

#endif
