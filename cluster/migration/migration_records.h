/* cluster/migration/migration_records.h - what a live migration says of itself. All records of one carry the orderer's request number. */
#ifndef ORRERY_CLUSTER_MIGRATION_RECORDS_H
#define ORRERY_CLUSTER_MIGRATION_RECORDS_H

#include "rt/record_list.h"
#include "rt/rt.h"

/* clang-format off */
#define MIGRATION_RECORD_LIST(KIND, FIELD)                                                         \
    KIND(MIGRATION_ORDERED, migration_ordered, "migration.ordered", FIELD(request, NUMBER),        \
         "A live migration was asked for at its source.", .text = "VM")                            \
    KIND(MIGRATION_WAITS, migration_waits, "migration.waits",                                      \
         FIELD(request, NUMBER) FIELD(active, COUNT),                                              \
         "A migration is queued: its nodes are at their limit.", .text = "peer")                   \
    KIND(MIGRATION_STEP, migration_step, "migration.step",                                         \
         FIELD(request, NUMBER) FIELD(number, COUNT),                                              \
         "The source begins a step.", .text = "step")                                              \
    KIND(MIGRATION_ROUND, migration_round, "migration.round",                                      \
         FIELD(request, NUMBER) FIELD(round, COUNT) FIELD(pages, PAGES) FIELD(zero_pages, PAGES)   \
         FIELD(bytes, BYTES) FIELD(took, NS) FIELD(dirtied, PAGES) FIELD(pause_if_stopped, NS),    \
         "A round of pages has ended.")                                                            \
    KIND(MIGRATION_RULE, migration_rule, "migration.rule",                                         \
         FIELD(request, NUMBER) FIELD(rounds, COUNT),                                              \
         "Pre-copy ends, by this rule.", .text = "rule")                                           \
    KIND(MIGRATION_HANDOVER, migration_handover, "migration.handover",                             \
         FIELD(request, NUMBER) FIELD(id, NUMBER),                                                 \
         "A node durably recorded a stage of the hand-over.", .text = "state")                     \
    KIND(MIGRATION_ENDED, migration_ended, "migration.ended",                                      \
         FIELD(request, NUMBER) FIELD(completed, FLAG) FIELD(id, NUMBER)                           \
         FIELD(outcome, NUMBER) FIELD(cause, NUMBER),                                              \
         "A migration ended at its source.", .text = "how")                                        \
    KIND(MIGRATION_PACE, migration_pace, "migration.pace",                                         \
         FIELD(request, NUMBER) FIELD(round, COUNT) FIELD(rate, BPS) FIELD(skipped, PAGES),        \
         "A round's rate limit (0: none), and the pages that it deferred because they were "       \
         "dirty again.")                                                                           \
    KIND(MIGRATION_THROTTLED, migration_throttled, "migration.throttled",                          \
         FIELD(request, NUMBER) FIELD(round, COUNT) FIELD(left, COUNT),                            \
         "The guest is throttled to this percentage from this round on.")                          \
    KIND(MIGRATION_PACKED_PAGES, migration_packed, "migration.packed",                             \
         FIELD(request, NUMBER) FIELD(pages, PAGES) FIELD(before, BYTES) FIELD(after, BYTES)       \
         FIELD(busy, NS),                                                                          \
         "What compression did at one end of a migration: pages, their bytes before and after, "   \
         "the processor time that it took there.", .text = "end")                                  \
    KIND(MIGRATION_THRESHOLD, migration_threshold, "migration.threshold",                          \
         FIELD(request, NUMBER) FIELD(round, COUNT) FIELD(threshold, NS),                          \
         "The downtime threshold was raised in this round.")                                       \
    KIND(MIGRATION_STREAM, migration_stream, "migration.stream",                                   \
         FIELD(request, NUMBER) FIELD(number, COUNT) FIELD(address, NUMBER) FIELD(bytes, BYTES)    \
         FIELD(took, NS) FIELD(limit, NUMBER) FIELD(percent, COUNT) FIELD(broke, FLAG),            \
         "What a stream's connection carried, and which limit it used most at one end.",           \
         .text = "end")                                                                            \
    KIND(MIGRATION_FETCHED, migration_fetched, "migration.fetched",                                \
         FIELD(request, NUMBER) FIELD(pages, PAGES) FIELD(zero_pages, PAGES) FIELD(bytes, BYTES),  \
         "What the target has received in post-copy since its last such record.")                  \
    KIND(MIGRATION_INTERRUPTED, migration_interrupted, "migration.interrupted",                    \
         FIELD(request, NUMBER) FIELD(interrupted, FLAG),                                          \
         "The target has lost its connection in post-copy, or has recovered it.")                  \
    KIND(MIGRATION_ABANDONED, migration_abandoned, "migration.abandoned", FIELD(request, NUMBER),  \
         "The target gives up a VM whose missing pages will not come.", .text = "why")
/* clang-format on */

enum migration_record { RECORD_CONSTANTS(MIGRATION_RECORD_LIST) MIGRATION_RECORDS };
RECORD_STRUCTS(MIGRATION_RECORD_LIST)
extern const struct rt_record_kind migration_record_kinds[MIGRATION_RECORDS];

/* The `limit` of MIGRATION_STREAM. Recordings hold these numbers. */
enum migration_limit {
    MIGRATION_LIMIT_ELSEWHERE, /* the network, or the other end */
    MIGRATION_LIMIT_THREAD,    /* the stream's own */
    MIGRATION_LIMIT_WORKERS,   /* that compress or expand */
    MIGRATION_LIMIT_READER,    /* the thread that reads the VM's memory for all streams */
    MIGRATION_LIMIT_POLICY,
    MIGRATION_LIMIT_BANDWIDTH,
    MIGRATION_LIMIT_CORES,
    MIGRATION_LIMITS
};

/* A limit held a stream back if it was in use for this share of the time. */
#define MIGRATION_REACHED_PERCENT 90

/* Of two limits, the one with the higher rank tells more. Full cores explain only what no other does. */
static inline int64_t migration_limit_rank(int64_t limit, int64_t percent)
{
    bool is_capped = limit == MIGRATION_LIMIT_CORES && percent >= MIGRATION_REACHED_PERCENT;
    return is_capped ? 2 * MIGRATION_REACHED_PERCENT - 1 : 2 * percent;
}

/* Texts of MIGRATION_STEP. */
#define MIGRATION_STEP_CONNECT   "connect"
#define MIGRATION_STEP_CONFIGURE "configure"
#define MIGRATION_STEP_RESERVE   "reserve"
#define MIGRATION_STEP_STORAGE   "storage"
#define MIGRATION_STEP_PRE_COPY  "pre-copy"
#define MIGRATION_STEP_STOP_COPY "stop-copy"
#define MIGRATION_STEP_SAVE      "save"
#define MIGRATION_STEP_DISKS     "disks"
#define MIGRATION_STEP_RESUME    "resume"
#define MIGRATION_STEP_RESTORE   "restore"
#define MIGRATION_STEP_POST_COPY "post-copy"

/* Texts of MIGRATION_HANDOVER. */
#define HANDOVER_PREPARED             "prepared"
#define HANDOVER_GIVEN                "given"
#define HANDOVER_OWNED                "owned"
#define HANDOVER_OWNED_BEFORE_RESTART "owned before restart"
#define HANDOVER_RESTORED             "restored"
#define HANDOVER_DISCARDED            "discarded"
#define HANDOVER_TAKEN_BACK           "taken back"
#define HANDOVER_LOST_WITH_ITS_HOST   "lost with its host"
#define HANDOVER_FREED                "freed"
#define HANDOVER_FORGOTTEN            "forgotten"
#define HANDOVER_WRITTEN_OFF          "written off"
#define HANDOVER_FORCED               "forced"

/* Texts of MIGRATION_PACKED_PAGES and MIGRATION_STREAM. */
#define PACKED_AT_SOURCE "source"
#define PACKED_AT_TARGET "target"

#endif
