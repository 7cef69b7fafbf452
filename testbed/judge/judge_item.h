/* testbed/judge/judge_item.h - the facts about an item of the timeline, from which actions
 * answer for their properties. */
#ifndef ORRERY_TESTBED_JUDGE_ITEM_H
#define ORRERY_TESTBED_JUDGE_ITEM_H

#include "testbed/judge/judge.h"
#include "testbed/judge/judge_guests.h"
#include "words/results.h"

struct judge_item {
    sim_time started_at, ended_at;
    enum order_outcome outcome; /* these three once it has ended */
    uint32_t cause;
    char how[192];
    struct judge_migration migration;
    bool is_listed_move;    /* The item is in the judge's list of open migrations. */
    struct judge_ping ping; /* also of requests: sent, answered, failed, gaps */
    struct judge_latency latency;
    struct judge_video video;
    uint64_t bulk_bytes, bulk_damaged;
    sim_time bulk_took;
    bool bulk_done;
    uint64_t bulk_flow; /* of its connection; 0 before it asked for one */
    uint64_t timeouts, retransmissions, reconnects;
    uint32_t server; /* of a request: the address that its first connection was opened to; 0 */
    uint64_t hits;
    uint32_t claimed_address;
    uint32_t found_off;   /* machines that a freeze could not stop */
    uint32_t released;    /* machines whose freeze something else has ended */
    sim_time released_at; /* the first of them */
    bool is_freezing;
    char **stays; /* of a drain */
    uint32_t stay_count;
    uint64_t fault_first, fault_last; /* ids of the records that began it */
};

const struct judge_item *judge_item(const struct judge *judge, uint32_t item);

/* How an action has ended. Before that it is a success with an empty sentence. */
struct result judge_result(const struct judge *judge, uint32_t item);

#endif
