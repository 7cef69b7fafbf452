/* checks/judge/cluster/judge_health.h - the history of the run that a checkup needs, and the checkups'
 * results. */
#ifndef ORRERY_CHECKS_JUDGE_HEALTH_H
#define ORRERY_CHECKS_JUDGE_HEALTH_H

#include "checks/judge/judge.h"
#include "vm/guest/guest_disk.h"

#define JUDGE_NOT_YET         (-1) /* The time of an event that has not happened. */
#define JUDGE_HINDRANCE_BYTES 288U

struct judge_vm_health {
    sim_time runs_since;
    /* For each disk load, the start of its last successful request and of its last successful
     * write; and for each ledger, when it last grew. */
    sim_time loads[GUEST_DISK_LOADS_MAX], writes[GUEST_DISK_LOADS_MAX],
        ledgers[GUEST_DISK_LOADS_MAX];
    /* The cluster has left the VM off, or marked it failed, since it last ran. */
    bool is_left_off, has_failed;
    /* Why its cluster could last not start it, and when it said so; empty once it has run. */
    char hindrance[JUDGE_HINDRANCE_BYTES];
    sim_time hindered_at;
    bool lacked_room; /* The storage of the VM or of its replica was full at some time. */
    bool lacked_file; /* Since its last instance, a start has found a file missing or damaged. */
    bool is_handled;  /* A user's service has changed the VM's latest instance. */
    /* The longest I/O stall, and whether any I/O failed, since a fault last began or ended. */
    sim_time longest_stall;
    bool saw_error;
    /* The following times are those of the latest such event, or JUDGE_NOT_YET. */
    sim_time gone_at;          /* An instance of it ended. */
    sim_time lost_host_at;     /* Its host lost power, or began to stop it. */
    sim_time lost_pages_at;    /* Its host gave it up in post-copy. */
    sim_time start_refused_at; /* A host did not start it for lack of memory, a LUN or its entry. */
    sim_time placed_at; /* Its cluster chose a node for it, other than for an order to move. */
};

struct judge_health {
    struct judge_vm_health *vms;
    /* When each machine was turned off or frozen, by kind and index; SIM_NEVER while it runs. */
    sim_time *down_since[SCENARIO_PART_KINDS];
    bool *is_off;         /* For each node, whether it has no power. */
    sim_time *booted_at;  /* For each node, when it last got power; 0 if it always had it. */
    bool *has_lied;       /* For each disk, whether it has had a DISK_LIED record. */
    sim_time returned_at; /* when a machine last came back, or a fault ended */
    sim_time fault_at;    /* when a fault last began or ended */
    sim_time *unbound_at; /* When each link last lost a frame for being unbound; 0 if never. */
    /* The number of finished checkups, and the bit set of the skip reasons that they used. */
    uint32_t checkups, skip_reasons;
    char wrong[RECORD_TEXT_MAX + 1]; /* The message of the first checkup that failed. */
    /* When a checkup first passed without a skip reason after `returned_at`; an earlier time
     * until one has. */
    sim_time whole_at;
    /* When a checkup last passed without a skip reason while all machines ran. */
    sim_time all_up_at;
};

const struct judge_health *judge_health(const struct judge *judge);

#endif
