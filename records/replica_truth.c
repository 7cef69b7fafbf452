/* records/replica_truth.c - the table of record kinds, and the ranks of sites. */
#include "records/replica_truth.h"

__extension__ const struct rt_record_kind replica_truth_kinds[REPLICA_TRUTHS] = {
    RT_RECORD_ROWS(REPLICA_TRUTH_RECORD_LIST)};

void replica_rank_first(uint32_t site, uint32_t *primary, uint32_t *former)
{
    if (site != *primary) {
        *former = *primary;
    }
    *primary = site;
}

void replica_rank_last(uint32_t site, uint32_t site_count, uint32_t *primary, uint32_t *former)
{
    uint32_t third = site_count > 2 ? 0 + 1 + 2 - *primary - *former : site;
    if (site == *primary || site == *former) {
        if (site == *primary) {
            *primary = *former;
        }
        *former = third;
    }
}
