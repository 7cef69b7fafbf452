/* cluster/replica/replica_records.c - the table of record kinds. */
#include "cluster/replica/replica_records.h"

#define FIELDS(...) .fields = {{"vm", RT_UNIT_NUMBER}, {"site", RT_UNIT_NUMBER}, __VA_ARGS__}

const struct rt_record_kind replica_record_kinds[REPLICA_RECORDS] = {
    [REPLICA_OPENED] = {.name = "replica.opened",
                        .meaning = "A node has read the journal of a site and now acts for it. The "
                                   "site has this cut; intact: its disks hold exactly that.",
                        FIELDS({"cut", RT_UNIT_NUMBER}, {"replica", RT_UNIT_FLAG},
                               {"intact", RT_UNIT_FLAG}, {"points", RT_UNIT_COUNT},
                               {"consistent_points", RT_UNIT_COUNT})},
    [REPLICA_STATUS] = {.name = "replica.status",
                        .meaning = "The state and health of replication from this site, when they "
                                   "change and once in each interval.",
                        FIELDS({"to", RT_UNIT_NUMBER}, {"extended", RT_UNIT_FLAG},
                               {"state", RT_UNIT_NUMBER}, {"health", RT_UNIT_NUMBER},
                               {"pending", RT_UNIT_BYTES}, {"missed", RT_UNIT_FLAG}),
                        .text = "why the health is not normal"},
    [REPLICA_STEP] = {.name = "replica.step",
                      .meaning = "A site begins a step of a cycle, a merge or a failover.",
                      FIELDS({NULL, RT_UNIT_END}),
                      .text = "step"},
    [REPLICA_CUT] = {.name = "replica.cut",
                     .meaning = "The primary cuts its log: the writes completed so far form the "
                                "next state of the replica.",
                     FIELDS({"cut", RT_UNIT_NUMBER}, {"consistent", RT_UNIT_FLAG})},
    [REPLICA_SENT] = {.name = "replica.sent",
                      .meaning = "A site has sent or fetched so many more bytes; a copy of the "
                                 "disks has come to this position.",
                      FIELDS({"extended", RT_UNIT_FLAG}, {"bytes", RT_UNIT_BYTES},
                             {"position", RT_UNIT_BYTES}, {"size", RT_UNIT_BYTES})},
    [REPLICA_CYCLE] = {.name = "replica.cycle",
                       .meaning = "The replica has acknowledged a cut. Kind 0: changes, 1: the "
                                  "first copy, 2: a resynchronisation.",
                       FIELDS({"to", RT_UNIT_NUMBER}, {"extended", RT_UNIT_FLAG},
                              {"cut", RT_UNIT_NUMBER}, {"kind", RT_UNIT_NUMBER},
                              {"logged", RT_UNIT_BYTES}, {"took", RT_UNIT_NS})},
    [REPLICA_RECEIVED] =
        {.name = "replica.received",
         .meaning = "This is now the latest cut that is durable at a replica; 0: it has none.",
         FIELDS({"cut", RT_UNIT_NUMBER})},
    [REPLICA_MERGED] = {.name = "replica.merged",
                        .meaning = "The disks of a replica now hold exactly this cut.",
                        FIELDS({"cut", RT_UNIT_NUMBER})},
    [REPLICA_POINT] = {.name = "replica.point",
                       .meaning = "A replica keeps a cut as a recovery point, or no longer does.",
                       FIELDS({"cut", RT_UNIT_NUMBER}, {"kept", RT_UNIT_FLAG},
                              {"consistent", RT_UNIT_FLAG}, {"points", RT_UNIT_COUNT},
                              {"consistent_points", RT_UNIT_COUNT})},
    [REPLICA_LOG_LOST] = {.name = "replica.log-lost",
                          .meaning = "A site gives up its log; the disks have to be compared.",
                          FIELDS({"extended", RT_UNIT_FLAG}, {"logged", RT_UNIT_BYTES}),
                          .text = "why"},
    [REPLICA_ERROR] = {.name = "replica.error",
                       .meaning = "Something failed or was refused; it will be tried again.",
                       FIELDS({NULL, RT_UNIT_END}),
                       .text = "what"},
    [REPLICA_EXPORTED] = {.name = "replica.exported",
                          .meaning = "The first copy is on the carried disk.",
                          FIELDS({"bytes", RT_UNIT_BYTES})},
    [REPLICA_LIFE] = {.name = "replica.life",
                      .meaning =
                          "The VM is about to boot from a cut. How 1: planned, 2: unplanned, 3: as "
                          "a test copy; 4: the failover was cancelled instead.",
                      FIELDS({"request", RT_UNIT_NUMBER}, {"cut", RT_UNIT_NUMBER},
                             {"how", RT_UNIT_NUMBER}, {"life", RT_UNIT_NUMBER})},
    [REPLICA_LOCKED] =
        {.name = "replica.locked",
         .meaning =
             "A former primary no longer lets the VM run, because of this later life at that site.",
         FIELDS({"request", RT_UNIT_NUMBER}, {"life", RT_UNIT_NUMBER}, {"at", RT_UNIT_NUMBER})},
    [REPLICA_ENDED] = {.name = "replica.ended",
                       .meaning = "An order has ended. Outcome 0: failed, 1: succeeded, 2: refused "
                                  "before it changed anything.",
                       FIELDS({"request", RT_UNIT_NUMBER}, {"outcome", RT_UNIT_NUMBER}),
                       .text = "why it failed"},
    [REPLICA_DAMAGED] = {.name = "replica.damaged",
                         .meaning = "The timeline has damaged the recovery point of this cut.",
                         FIELDS({"cut", RT_UNIT_NUMBER})},
};
