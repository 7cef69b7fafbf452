/* checks/judge/network/judge_gaps.h - when VMs could not be reached, by the rules of records/reachability.h. */
#ifndef ORRERY_CHECKS_JUDGE_GAPS_H
#define ORRERY_CHECKS_JUDGE_GAPS_H

#include "checks/judge/judge.h"
#include "records/reachability.h"

/* Clients and networks are given by their indices in the scenario. */
const struct reachability *judge_reachability(const struct judge *judge, uint32_t vm);

typedef void judge_gap_visitor(void *context, const struct reachability_way *way,
                               const struct reachability_gap *gap);
/* Calls `visit` for each gap of the VM so far, way by way and in the order of time. */
void judge_each_gap(const struct judge *judge, uint32_t vm, judge_gap_visitor *visit,
                    void *context);

#endif
