/* checks/verdict/caveats/limit_questions.h - three questions that show whether a limit was tested.
 *
 * A limit can hold for a poor reason. For example, `probe.lost == 0` holds if the pings ended before
 * the crash. Each question has a file, and untested_limits.c asks all three of every limit:
 *
 *  Q1. Did the thing that the limit measures happen, while it was measured? (limit_occasions.c)
 *      exposure.h asks the same from the side of the faults.
 *  Q2. Did anything look at the damage? (limit_observers.c)
 *  Q3. Does the figure rest on something that the file left out, or on luck? (limit_premises.c)
 *      missing_inputs.h asks about the keys that a user could supply.
 *
 * The questions know a metric by the lack that it measures (language/gauge.h), and compare it with
 * the record of service. They use its name only where that column says too little. */
#ifndef ORRERY_CHECKS_VERDICT_CAVEATS_LIMIT_QUESTIONS_H
#define ORRERY_CHECKS_VERDICT_CAVEATS_LIMIT_QUESTIONS_H

#include "base/report_text.h"
#include "checks/judge/facts.h"
#include "checks/verdict/caveats/uncovered.h"

/* A metric of one part, which an expectation limits or by which `best` ranks. */
struct limit {
    const struct uncovered *uncovered;
    const struct scenario *scenario;
    const struct judge *judge;
    struct cover cover; /* For `best`, it has only the part and the property. */
    int64_t value;
    const struct scenario_item *item; /* The part, if that is an item of the timeline, or NULL. */
    /* The VM that has the metric, on which the order acts or to which the traffic goes, or SIM_NONE. */
    uint32_t vm;
};

/* Why a limit has tested nothing. */
struct limit_doubt {
    const char *reason;  /* A clause, or NULL if there is no doubt. */
    bool is_premature;   /* A longer measurement would have tested the limit. */
    bool is_in_each_run; /* The doubt remains wherever the fault of a sweep strikes. */
};

/* What a figure could have been with less luck, or with what the file left out. */
struct worst_case {
    int64_t value;
    struct report_text reason; /* A clause, which is empty if the figure could be no worse. */
};

struct missing_inputs; /* checks/verdict/caveats/missing_inputs.h */

/* These answer Q1, Q2 and Q3 for a quantity. */
struct limit_doubt limit_lacks_occasion(const struct limit *limit);
struct limit_doubt limit_lacks_observer(const struct limit *limit);
struct limit_doubt limit_lacks_load(const struct limit *limit);
/* Returns whether the file says that the limit's work is not done, as by `db.replica.cycles == 0`. */
bool limit_is_meant_idle(const struct limit *limit);

/* Returns the worst case that Q3 finds for a quantity. */
struct worst_case limit_worst_case(const struct limit *limit);
/* Returns only the worst case of another moment in the cycle of a replica. */
struct worst_case limit_without_luck(const struct limit *limit);

/* Each of these returns by how much the figure could grow with the inputs of one sort that the scenario
 * leaves out, and appends those to `blamed`. For a `within` that waits for a VM, `value` is that wait. */
typedef int64_t limit_growth(const struct limit *limit, struct missing_inputs *blamed);
limit_growth limit_with_boots, limit_with_node_boots, limit_with_product, limit_with_backup_jobs,
    limit_with_working_sets, limit_with_data;

/* ---- for the files of the questions ---- */

/* Returns the intervals of the limit's VM, or none if it has no VM. */
static inline struct lack_record limit_lacks(const struct limit *limit)
{
    return lack_record_of(&limit->uncovered->record, (struct lack_subject){SUBJECT_VM, limit->vm});
}

/* Returns the limit that a cover sets. */
struct limit limit_of(const struct uncovered *uncovered, struct cover cover);
/* Returns whether the limit is on a quantity that has a value. */
bool limit_has_figure(const struct limit *limit);
/* Returns whether the limit is that of a `within` which waits for a VM to run. */
bool limit_awaits_recovery(const struct limit *limit);
/* Returns whether the figure grows with the data that disks have at the start. */
bool limit_depends_on_data(const struct limit *limit);
/* Returns whether the limit's VM is a model guest that uses no disk. */
bool limit_has_no_disk_load(const struct limit *limit);

/* The time from the first start to the last end of all traffic of one kind. */
struct traffic_span {
    sim_time from, until;
};

/* Returns the span of the traffic that is of the same kind as the limit's item. */
struct traffic_span limit_traffic_span(const struct limit *limit);

#endif
