/* cluster/replica/replica_records.h - the records that replication writes.
 *
 * Each record begins with the fields `vm` and `site`. */
#ifndef ORRERY_CLUSTER_REPLICA_RECORDS_H
#define ORRERY_CLUSTER_REPLICA_RECORDS_H

#include "rt/record_list.h"
#include "rt/rt.h"

/* clang-format off */
#define REPLICA_RECORD_LIST(KIND, FIELD)                                                           \
    KIND(REPLICA_OPENED, replica_opened, "replica.opened",                                         \
         FIELD(vm, NUMBER) FIELD(site, NUMBER) FIELD(cut, NUMBER) FIELD(replica, FLAG)             \
         FIELD(intact, FLAG) FIELD(points, COUNT) FIELD(consistent_points, COUNT),                 \
         "A node has read the journal of a site and now acts for it. The site has this cut; "      \
         "intact: its disks hold exactly that.")                                                   \
    KIND(REPLICA_STATUS, replica_status, "replica.status",                                         \
         FIELD(vm, NUMBER) FIELD(site, NUMBER) FIELD(to, NUMBER) FIELD(extended, FLAG)             \
         FIELD(state, NUMBER) FIELD(health, NUMBER) FIELD(pending, BYTES) FIELD(missed, FLAG),     \
         "The state and health of replication from this site, when they change and once in "       \
         "each interval.", .text = "why the health is not normal")                                 \
    KIND(REPLICA_STEP, replica_step, "replica.step", FIELD(vm, NUMBER) FIELD(site, NUMBER),        \
         "A site begins a step of a cycle, a merge or a failover.", .text = "step")                \
    KIND(REPLICA_CUT, replica_cut, "replica.cut",                                                  \
         FIELD(vm, NUMBER) FIELD(site, NUMBER) FIELD(cut, NUMBER) FIELD(consistent, FLAG) FIELD(same_as, NUMBER),         \
         "The primary cuts its log: the writes completed so far form the next state of the "       \
         "replica. A site that yielded before its VM started names the cut that it still holds.")  \
    KIND(REPLICA_SENT, replica_sent, "replica.sent",                                               \
         FIELD(vm, NUMBER) FIELD(site, NUMBER) FIELD(extended, FLAG) FIELD(bytes, BYTES)           \
         FIELD(position, BYTES) FIELD(size, BYTES),                                                \
         "A site has sent or fetched so many more bytes; a copy of the disks has come to this "    \
         "position.")                                                                              \
    KIND(REPLICA_CYCLE, replica_cycle, "replica.cycle",                                            \
         FIELD(vm, NUMBER) FIELD(site, NUMBER) FIELD(to, NUMBER) FIELD(extended, FLAG)             \
         FIELD(cut, NUMBER) FIELD(kind, NUMBER) FIELD(logged, BYTES) FIELD(took, NS),              \
         "The replica has acknowledged a cut.")                                                    \
    KIND(REPLICA_RECEIVED, replica_received, "replica.received",                                   \
         FIELD(vm, NUMBER) FIELD(site, NUMBER) FIELD(cut, NUMBER),                                 \
         "This is now the latest cut that is durable at a replica; 0: it has none.")               \
    KIND(REPLICA_MERGED, replica_merged, "replica.merged",                                         \
         FIELD(vm, NUMBER) FIELD(site, NUMBER) FIELD(cut, NUMBER),                                 \
         "The disks of a replica now hold exactly this cut.")                                      \
    KIND(REPLICA_POINT, replica_point, "replica.point",                                            \
         FIELD(vm, NUMBER) FIELD(site, NUMBER) FIELD(cut, NUMBER) FIELD(kept, FLAG)                \
         FIELD(consistent, FLAG) FIELD(points, COUNT) FIELD(consistent_points, COUNT),             \
         "A replica keeps a cut as a recovery point, or no longer does.")                          \
    KIND(REPLICA_LOG_LOST, replica_log_lost, "replica.log-lost",                                   \
         FIELD(vm, NUMBER) FIELD(site, NUMBER) FIELD(extended, FLAG) FIELD(logged, BYTES),         \
         "A site gives up its log; the disks have to be compared.", .text = "why")                 \
    KIND(REPLICA_ERROR, replica_error, "replica.error",                                            \
         FIELD(vm, NUMBER) FIELD(site, NUMBER) FIELD(cause, NUMBER),                               \
         "Something failed or was refused; it will be tried again.", .text = "what")               \
    KIND(REPLICA_EXPORTED, replica_exported, "replica.exported",                                   \
         FIELD(vm, NUMBER) FIELD(site, NUMBER) FIELD(bytes, BYTES),                                \
         "The first copy is on the carried disk.")                                                 \
    KIND(REPLICA_LIFE, replica_life, "replica.life",                                               \
         FIELD(vm, NUMBER) FIELD(site, NUMBER) FIELD(request, NUMBER) FIELD(cut, NUMBER)           \
         FIELD(how, NUMBER) FIELD(life, NUMBER),                                                   \
         "The VM is about to boot from a cut, or its failover was cancelled instead.")             \
    KIND(REPLICA_LOCKED, replica_locked, "replica.locked",                                         \
         FIELD(vm, NUMBER) FIELD(site, NUMBER) FIELD(request, NUMBER) FIELD(life, NUMBER)          \
         FIELD(at, NUMBER),                                                                        \
         "A former primary no longer lets the VM run, because of this later life at that site.")   \
    KIND(REPLICA_ENDED, replica_ended, "replica.ended",                                            \
         FIELD(vm, NUMBER) FIELD(site, NUMBER) FIELD(request, NUMBER) FIELD(outcome, NUMBER)       \
         FIELD(cause, NUMBER),                                                                     \
         "An order has ended. One that was refused has changed nothing.", .text = "why it failed") \
    KIND(REPLICA_DAMAGED, replica_damaged, "replica.damaged",                                      \
         FIELD(vm, NUMBER) FIELD(site, NUMBER) FIELD(cut, NUMBER),                                 \
         "The timeline has damaged the recovery point of this cut.")
/* clang-format on */

enum replica_record { RECORD_CONSTANTS(REPLICA_RECORD_LIST) REPLICA_RECORDS };
RECORD_STRUCTS(REPLICA_RECORD_LIST)
extern const struct rt_record_kind replica_record_kinds[REPLICA_RECORDS];

/* The texts of REPLICA_STEP that programs act on. */
#define REPLICA_STEP_COPY       "copy"
#define REPLICA_STEP_SEND       "send"
#define REPLICA_STEP_RECEIVED   "received"
#define REPLICA_STEP_IMPORT     "import"
#define REPLICA_STEP_LOCK       "lock"
#define REPLICA_STEP_SHUT_DOWN  "shut down"
#define REPLICA_STEP_TURN_OFF   "turn off"
#define REPLICA_STEP_ROLL_BACK  "roll back"
#define REPLICA_STEP_FAIL_OVER  "fail over"
#define REPLICA_STEP_TAKE_OVER  "take over"
#define REPLICA_STEP_KEEP_DISKS "keep disks"

/* Recordings contain the values of these enums, so the values must never change. */
enum replica_state {
    REPLICA_STATE_WAITING,
    REPLICA_STATE_COPYING,
    REPLICA_STATE_REPLICATING,
    REPLICA_STATE_PAUSED,
    REPLICA_STATE_ERROR,
    REPLICA_STATE_RESYNC_REQUIRED,
    REPLICA_STATE_RESYNCING,
    REPLICA_STATE_RESYNC_PAUSED,
    REPLICA_STATE_PREPARED,
    REPLICA_STATE_FAILOVER_PENDING,
    REPLICA_STATE_FAILED_OVER,
    REPLICA_STATES
};
enum replica_health { REPLICA_NORMAL, REPLICA_WARNING, REPLICA_CRITICAL };
enum replica_cycle_kind { REPLICA_CYCLE_CHANGES, REPLICA_CYCLE_FIRST, REPLICA_CYCLE_RESYNC };
enum replica_outcome { REPLICA_FAILED, REPLICA_SUCCEEDED, REPLICA_REFUSED, REPLICA_IN_DOUBT };
enum replica_how {
    REPLICA_HOW_NONE,
    REPLICA_HOW_PLANNED,
    REPLICA_HOW_UNPLANNED,
    REPLICA_HOW_TEST,
    REPLICA_HOW_CANCELLED,
};

#endif
