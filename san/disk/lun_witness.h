/* san/disk/lun_witness.h - what an array did to one of its LUNs, and for whom: the judge of its reservations, and of how its commands end.
 *
 * It hears what took effect, and keeps its own account of it: nothing here is shared with the code that it judges (san/scsi_reserve*.c).
 *
 *  U1. A write of a node is fenced where a reservation holds, and neither does the node hold it nor is it registered where that is enough. Once a change
 *      of reservations has ended, nothing of a fenced write reaches the medium.
 *  U2. A command ends once: with one status, or with none, where it was aborted or nobody is left to hear it. An answer that was lost with its connection may
 *      be sent again on another. One that has no end has been left behind when its controller answered another that came LUN_PATIENCE_NS later: so a
 *      disk that hangs, or a controller, leaves nothing behind.
 *  U3. Of what it cannot follow (registrations for others, or through all ports; a reservation that was moved; SPC-2's RESERVE) it says nothing, until all
 *      reservations are cleared.
 *  U4. A change that a loss of power or a takeover interrupted may have happened. Where that matters the node repeats it.
 *  U5. A write is late if it lands after its abort was answered.
 *  U6. In a cluster a write is also late if another node wrote the same sectors while the array had
 *      it, or if its key had written before and has been preempted since. Either can destroy newer
 *      data, whether or not it does in this run.
 *
 * Spec: SPC-4, 5.13 (persistent reservations) and 6.16 (PERSISTENT RESERVE OUT); SAM-5, 5.3 (status). */
#ifndef ORRERY_SAN_LUN_WITNESS_H
#define ORRERY_SAN_LUN_WITNESS_H

#include "sim/types.h"

#define LUN_PATIENCE_NS (60 * SIM_S) /* initiators abort what takes so long */
#define LUN_LIST_BYTES  24u          /* of a PERSISTENT RESERVE OUT, at least */

/* An I_T nexus. */
struct lun_user {
    const char *port; /* the initiator port's name */
    uint32_t target_port;
};

/* What a command asks for. The pointer is only compared. */
struct lun_task {
    const void *nexus;
    uint64_t tag;
    uint64_t initiator;       /* the same number on all paths of a node */
    uint64_t sector, sectors; /* of a plain write */
    bool reserves;            /* it is a PERSISTENT RESERVE OUT */
};

/* The commands that task management ends. NULL stands for any. */
struct lun_abort {
    uint32_t controller;
    const void *nexus;
    const uint64_t *tag;
    sim_time began;
};

enum lun_lateness { LUN_IN_TIME, LUN_AFTER_ABORT, LUN_OVERTAKEN, LUN_AFTER_PREEMPTION };

enum lun_verdict { LUN_RIGHT, LUN_UNKNOWN, LUN_WRONG };

struct lun_totals {
    uint64_t commands; /* that ended with a status */
    uint64_t aborted;  /* ... without */
    uint64_t writes;   /* that were held against a reservation */
};

struct lun_witness;

struct lun_witness *lun_witness_new(void);
void lun_witness_free(struct lun_witness *witness);

/* A PERSISTENT RESERVE OUT took effect: its service action, the type that it names, and its parameters. */
void lun_witness_reserves(struct lun_witness *witness, const struct lun_user *user, uint8_t action,
                          uint8_t type, const uint8_t list[LUN_LIST_BYTES]);
bool lun_witness_is_reserved(const struct lun_witness *witness);
/* U4: it may have missed a change, and so be wrong about who holds the reservation. */
bool lun_witness_is_in_doubt(const struct lun_witness *witness);
/* U4. A change has failed, but may be in the store. */
void lun_witness_doubt(struct lun_witness *witness);
/* A controller has a PERSISTENT RESERVE OUT that it has not answered. */
bool lun_witness_is_changing(const struct lun_witness *witness);
/* Reserved, and no change that is under way or was interrupted (U4) can have ended that. */
bool lun_witness_must_be_reserved(const struct lun_witness *witness);
/* The key with which the user is registered, or 0. */
uint64_t lun_witness_key_of(const struct lun_witness *witness, const struct lun_user *user);
/* The key of each registration in turn, and then 0. */
uint64_t lun_witness_key_at(const struct lun_witness *witness, uint32_t index);
bool lun_witness_has_key(const struct lun_witness *witness, uint64_t key);
/* Something that the user wrote is on the medium now. UNKNOWN: no reservation holds, or U3. */
enum lun_verdict lun_witness_written(struct lun_witness *witness, const struct lun_user *user);
/* The array lost power, and with it reservations that were not to survive that, or all where it does not keep them. */
void lun_witness_lose_power(struct lun_witness *witness, bool keeps);

/* A controller has a command; those of an array have two numbers, one after the other. Returns a ticket, not 0, for what follows. */
uint64_t lun_witness_take(struct lun_witness *witness, uint32_t controller, sim_time now);
void lun_witness_describe(struct lun_witness *witness, uint64_t ticket, struct lun_task command);
void lun_witness_aborted(struct lun_witness *witness, struct lun_abort scope);
/* The command has changed the medium, and its user has this key (U5, U6). */
enum lun_lateness lun_witness_landed(struct lun_witness *witness, uint64_t ticket, uint64_t key);
/* Its status was sent. WRONG: that had happened before. */
enum lun_verdict lun_witness_answered(struct lun_witness *witness, uint64_t ticket);
/* That answer went with its connection. */
void lun_witness_unheard(struct lun_witness *witness, uint64_t ticket);
/* The controller has forgotten the command. */
void lun_witness_forgotten(struct lun_witness *witness, uint64_t ticket);
/* The controller has no power any more, and so no commands. */
void lun_witness_lose_controller(struct lun_witness *witness, uint32_t controller);

/* Commands that were left behind and have no end yet. */
uint32_t lun_witness_left_behind(const struct lun_witness *witness);
struct lun_totals lun_witness_totals(const struct lun_witness *witness);

#endif
