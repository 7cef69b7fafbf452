/* testbed/language/replica_truth.c - the table of record kinds, and the ranks of sites. */
#include "testbed/language/replica_truth.h"

#define FIELDS(...) .fields = {{"vm", RT_UNIT_NUMBER}, {"site", RT_UNIT_NUMBER}, __VA_ARGS__}

const struct rt_record_kind replica_truth_kinds[REPLICA_TRUTHS] = {
    [REPLICA_PART] = {.name = "replica.site",
                      .meaning = "A site of a replicated VM, with the origins of the node that "
                                 "first acts for it and of its test copy.",
                      FIELDS({"node", RT_UNIT_NUMBER}, {"every", RT_UNIT_NS},
                             {"points", RT_UNIT_COUNT}, {"test", RT_UNIT_NUMBER}),
                      .text = "site"},
    [REPLICA_CHECKED] =
        {.name = "replica.checked",
         .meaning = "The medium of a replica was compared with what the guest had written at a "
                    "cut. Occasion 0: after a merge, 1: before a boot, 2: after a restart, 3: "
                    "after a test. Disk and page are those of the first difference.",
         FIELDS({"cut", RT_UNIT_NUMBER}, {"occasion", RT_UNIT_NUMBER}, {"pages", RT_UNIT_PAGES},
                {"wrong", RT_UNIT_PAGES}, {"disk", RT_UNIT_NUMBER}, {"page", RT_UNIT_NUMBER})},
    [REPLICA_LOSS] = {.name = "replica.loss",
                      .meaning =
                          "The writes, and the durable ledger records, that a failover has lost: "
                          "those that site `from` has made on all disks since that instant.",
                      FIELDS({"request", RT_UNIT_NUMBER}, {"how", RT_UNIT_NUMBER},
                             {"bytes", RT_UNIT_BYTES}, {"records", RT_UNIT_COUNT},
                             {"from", RT_UNIT_NUMBER}, {"since", RT_UNIT_NS})},
    [REPLICA_LACKS] =
        {.name = "replica.lacks-disk",
         .meaning = "The former primary has written to a disk that the site of a "
                    "failover has removed and cannot reach, or never had. Disks count from 1.",
         FIELDS({"request", RT_UNIT_NUMBER}, {"disk", RT_UNIT_NUMBER}, {"bytes", RT_UNIT_BYTES})},
    [REPLICA_STAYS] = {.name = "replica.left-behind",
                       .meaning =
                           "The writes to disks that are not replicated, which stay at site "
                           "`from` and are not in `replica.loss`. Disk is the first of them.",
                       FIELDS({"request", RT_UNIT_NUMBER}, {"disk", RT_UNIT_NUMBER},
                              {"disks", RT_UNIT_COUNT}, {"bytes", RT_UNIT_BYTES},
                              {"records", RT_UNIT_COUNT}, {"from", RT_UNIT_NUMBER})},
};

void replica_rank_first(uint32_t site, uint32_t *primary, uint32_t *former)
{
    *former = site != *primary ? *primary : *former;
    *primary = site;
}

void replica_rank_last(uint32_t site, uint32_t site_count, uint32_t *primary, uint32_t *former)
{
    uint32_t third = site_count > 2 ? 0 + 1 + 2 - *primary - *former : site;
    if (site == *primary || site == *former) {
        *primary = site == *primary ? *former : *primary;
        *former = third;
    }
}
