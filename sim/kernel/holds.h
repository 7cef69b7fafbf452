/* sim/kernel/holds.h - what holds what, so that a cause survives a time-out.
 *
 * A task that wakes by its deadline has heard nothing, and so follows from nothing (sim_cause). This
 * ledger knows what kept the answer away. Its keys stand for an address, a pair of addresses, a
 * connection, a disk, or a thing that node software has named (rt/rt.h, "causes").
 *
 *     fault ── marks ──► disk ◄── awaits ── task of the array ── serves ──► LUN
 *                                                                            ▲
 *            the disks of a VM ◄── serves ── task of the host ── awaits ─────┘
 *
 *  H1. A fault marks the key of what it drops, stops or delays, for the time in which it does so.
 *  H2. A wait names what it awaits, and what it serves. What holds the first during the wait holds
 *      the second for that time. A wait that has not ended counts too.
 *  H3. What holds a wait fully for half of its time leaves no share to what only slows it.
 *  H4. The culprit of a time-out is the hold that is strongest, then in force, and then the latest.
 *      A full hold is only left over once the marks of its fault have long ended.
 *  H5. Nothing here arms an event or takes time, and the model reads a hold only to hand its cause on.
 *  H6. The ledger has a fixed size, and forgets its oldest holds. No key comes from a pointer. */
#ifndef ORRERY_SIM_HOLDS_H
#define ORRERY_SIM_HOLDS_H

#include "sim/kernel/kernel.h"

/* A shorter delay is not marked, and a shorter wait is not looked into. */
#define HOLD_LEAST_NS SIM_MS

enum hold_force {
    HOLD_BY_ORDER,  /* An order of the named kind is under way. */
    HOLD_PARTLY,    /* The fault delays, or drops at random. */
    HOLD_LEFT_OVER, /* The fault has ended, but what it took is still missing. */
    HOLD_FULLY,
};

struct hold {
    uint64_t cause; /* The id of a record, or 0 if nothing is known to hold. */
    enum hold_force force;
    sim_time from, until; /* `until` is SIM_NEVER while the hold lasts. */
};

#define HOLD_KEYS_MAX 6u

/* Initialize with {0}. */
struct hold_keys {
    uint32_t count;
    uint64_t each[HOLD_KEYS_MAX];
};

/* A wait of a task, or a request at a disk. Initialize with {0}. */
struct hold_wait {
    uint64_t serves;    /* 0 if nobody asks what holds this wait. */
    uint64_t waker;     /* What the task serves that has ended the wait, or 0. */
    struct hold missed; /* The culprit of a time-out just before. It holds the whole wait. */
    struct hold_keys awaited;
    sim_time since;
    struct hold_wait *next, **link; /* `link` is NULL unless the wait is under way. */
};

#define HOLD_SHARES_MAX 6u

/* For how long each cause has held something, and from when on. */
struct hold_shares {
    uint32_t count;
    struct hold_share {
        uint64_t cause;
        enum hold_force force;
        sim_time from, held_ns;
    } each[HOLD_SHARES_MAX];
};

struct holds;

/* The kernel creates and closes the ledger of its run. */
struct holds *holds_new(const struct sim *sim);
void holds_close(struct holds *holds);
struct holds *holds_of(const struct sim *sim);

/* ---- keys, none of which is 0 ---- */

uint64_t hold_key_of_address(uint32_t ip4);
/* Both ends get the same key for their pair, and for their connection. */
uint64_t hold_key_of_pair(uint32_t ip4, uint32_t other_ip4);
uint64_t hold_key_of_connection(uint32_t ip4, uint16_t port, uint32_t other_ip4,
                                uint16_t other_port);
/* Takes the members of a struct rt_thing. `node` may be NULL. */
uint64_t hold_key_of_thing(const char *node, const char *name, uint32_t aspect);
/* Adds a key, unless the list is full. */
void hold_keys_add(struct hold_keys *keys, uint64_t key);

/* ---- marks (H1) ---- */

/* Notes a hold, unless its cause is 0. */
void holds_add(struct holds *holds, uint64_t key, struct hold hold);
/* Notes a hold from now on, until holds_end. */
void holds_begin(struct holds *holds, uint64_t key, uint64_t cause, enum hold_force force);
/* Ends the key's holds that have this cause, whose fault or order has ended, or all of them if it is 0. */
void holds_end(struct holds *holds, uint64_t key, uint64_t cause);
/* Notes that what holds `ahead` also holds `key`, until holds_end. */
void holds_queue(struct holds *holds, uint64_t key, uint64_t ahead);

/* ---- waits (H2) ---- */

/* The wait has to serve something, and has to stay in its place until it ends. */
void hold_wait_begin(struct holds *holds, struct hold_wait *wait);
void hold_wait_end(struct holds *holds, struct hold_wait *wait);

/* ---- questions ---- */

/* Returns what has held any of the keys between two instants, the largest share first. */
struct hold_shares holds_shares(const struct holds *holds, const struct hold_keys *keys,
                                sim_time from, sim_time until);
/* Returns the culprit among the holds of the keys from `since` on (H4). Its force is HOLD_FULLY also
 * if it has delayed them for a quarter of that time. */
struct hold holds_culprit(const struct holds *holds, const struct hold_keys *keys, sim_time since);
/* Returns the cause of the culprit of one key, or 0. */
uint64_t holds_cause(const struct holds *holds, uint64_t key, sim_time since);
/* Returns the culprit of two things that are both missing: the stronger, or else the later fault,
 * which took the last vote, path or copy. */
struct hold hold_of_both(struct hold one, struct hold other);

#endif
