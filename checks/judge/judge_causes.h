/* checks/judge/judge_causes.h - the fault or order at the root of each record, and what it has struck.
 *
 *  K1. The records that begin an item, and those of a machine's power, are *sources*. The root of any
 *      other record is that of its cause.
 *  K2. A task keeps its last cause while it is idle, so a chain can lead to a fault that is long past.
 *      A root is therefore *certain* only if the record follows directly from the source, as after a
 *      time-out that names what it has missed, or if the source is of the same instant.
 *  K3. Orders travel through the cluster's database, which keeps no causes. An order holds the VM or
 *      the node that it names while it is under way, and is the root of what is done to them on order.
 *  K4. An order excuses the outage that it begins only while it goes as planned. */
#ifndef ORRERY_CHECKS_JUDGE_CAUSES_H
#define ORRERY_CHECKS_JUDGE_CAUSES_H

#include "checks/judge/judge.h"

struct judge_failover; /* checks/judge/storage/judge_replica.h */
struct outage;         /* checks/judge/cluster/judge_groups.h */

enum strike_kind {
    STRIKE_STOPS,    /* A VM has been paused or destroyed. */
    STRIKE_GIVES_UP, /* Its node has decided to stop a VM. */
    STRIKE_HOLDS,    /* A VM's disk requests were held. */
    STRIKE_QUIESCES, /* A guest was told to hold its writes back. */
    STRIKE_CUTS,     /* A way to a VM was cut. */
    STRIKE_AILS,     /* A VM's replica, or a mirrored volume, has been found unhealthy. */
    STRIKE_POWER,    /* A node, an array or a controller has lost power, or has frozen. */
    STRIKE_TRAFFIC,  /* An item, such as a ping or a migration, has lost frames or has failed. */
    STRIKE_RELEASES, /* A VM or a node has thawed, or a way to a VM has been restored. */
    STRIKE_KINDS
};

/* What a fault or an order has done to a part. */
struct strike {
    sim_time at;         /* The time of the record. */
    uint32_t item;       /* Only for STRIKE_POWER, it may be SIM_NONE. */
    uint32_t network;    /* Only for STRIKE_CUTS and STRIKE_RELEASES. A thaw has SIM_NONE. */
    bool is_freeze;      /* Only for STRIKE_POWER. */
    bool lacks_monitors; /* Only for STRIKE_AILS: the monitors of Ceph have no quorum. */
    /* Only for STRIKE_HOLDS, STRIKE_QUIESCES and STRIKE_POWER. `held_ns` is SIM_NEVER while it lasts. */
    sim_time from, held_ns;
};

struct strikes {
    const struct strike *items;
    uint32_t count;
};

/* Returns the strikes of a part between two instants, both included, the earliest first. They are
 * borrowed until the next record. */
struct strikes judge_strikes(const struct judge *judge, enum strike_kind kind,
                             struct scenario_part part, sim_time from, sim_time until);
/* Returns the item of the first, or of the last, of those strikes, or SIM_NONE. */
uint32_t judge_first_strike(const struct judge *judge, enum strike_kind kind,
                            struct scenario_part part, sim_time from, sim_time until);
uint32_t judge_last_strike(const struct judge *judge, enum strike_kind kind,
                           struct scenario_part part, sim_time from, sim_time until);

/* Returns the certain root of the record that the judge is taking (K2), or SIM_NONE. */
uint32_t judge_present_root(const struct judge *judge);
/* Notes that the root of the present record has struck an item, if that root is a fault. */
void judge_strike_item(struct judge *judge, uint32_t item);

/* Returns whether the item is a fault, or cuts the power of a machine that VMs need. */
bool item_acts_as_fault(const struct scenario_item *item);
/* Returns the latest order for the VM that was under way at an instant (K3), or SIM_NONE. */
uint32_t judge_order_for(const struct judge *judge, uint32_t vm, sim_time at);
/* Returns the fault or the order that stopped the VM of an outage, or SIM_NONE. */
uint32_t judge_outage_root(const struct judge *judge, const struct outage *outage);
/* Returns what has kept the order behind an outage from going as planned (K4): a fault that stopped its
 * node, or else the order itself if it has failed. Returns SIM_NONE if nothing has. */
uint32_t judge_outage_mishap(const struct judge *judge, const struct outage *outage);
/* Returns the fault or the pause that had held the replica back before a failover lost more than one
 * interval of the VM's writes, or SIM_NONE. */
uint32_t judge_lag_root(const struct judge *judge, uint32_t vm,
                        const struct judge_failover *failover);
/* Returns whether a restore or an import has begun to replace the VM's disks, and has not completed. */
bool judge_has_half_replaced_disks(const struct judge *judge, uint32_t vm);

#endif
