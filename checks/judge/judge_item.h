/* checks/judge/judge_item.h - the facts about a timeline item, from which actions compute their
 * properties. */
#ifndef ORRERY_CHECKS_JUDGE_ITEM_H
#define ORRERY_CHECKS_JUDGE_ITEM_H

#include "checks/judge/judge.h"
#include "checks/judge/judge_guests.h"
#include "records/results.h"

/* How a failed order ends without the faults (testbed/run/control_run.h). */
enum control_outcome { CONTROL_UNKNOWN, CONTROL_SUCCEEDS, CONTROL_FAILS };
struct control_result {
    enum control_outcome outcome;
    uint32_t other_cause; /* Its cause there, or CAUSE_NONE if it fails alike. */
};

struct judge_item {
    sim_time started_at, ended_at;
    /* `outcome`, `cause` and `how` are valid once the item has ended. */
    enum order_outcome outcome;
    uint32_t cause;
    char how[192];
    struct control_result control;
    struct judge_migration migration;
    bool is_listed_move;    /* The item is in the judge's list of open migrations. */
    struct judge_ping ping; /* Also used for requests: sent, answered, failed, gaps. */
    struct judge_latency latency;
    struct judge_video video;
    uint64_t bulk_bytes, bulk_damaged;
    sim_time bulk_took;
    bool bulk_done;
    uint64_t bulk_flow; /* The flow of the bulk transfer; 0 before it connects. */
    uint64_t timeouts, retransmissions, reconnects;
    uint32_t server; /* For a request: the address of its first connection, or 0. */
    uint64_t hits;
    uint64_t met; /* How much a fault has met (language/timeline/fault_meeting.h). */
    uint32_t claimed_address;
    uint32_t found_off;   /* The number of machines that a freeze could not stop. */
    uint32_t released;    /* The number of machines whose freeze was ended by something else. */
    sim_time released_at; /* When the first machine was released. */
    bool is_freezing;
    struct judge_stay *stays; /* For a drain or a shutdown: the VMs that stayed on the node. */
    uint32_t stay_count;
    /* The ids of the first and last record that began the fault. */
    uint64_t fault_first, fault_last;
};

const struct judge_item *judge_item(const struct judge *judge, uint32_t item);
void judge_note_control(struct judge *judge, uint32_t item, struct control_result result);

/* Returns an action's result. Until the action has ended, the result is a success with an empty
 * message. */
struct result judge_result(const struct judge *judge, uint32_t item);

struct own_move; /* checks/judge/cluster/judge_groups.h */
/* Returns the attempt by which a cluster has moved the VM after this migration of a drain or a
 * return had failed, or NULL. */
const struct own_move *judge_second_attempt(const struct judge *judge, uint32_t item);

#endif
