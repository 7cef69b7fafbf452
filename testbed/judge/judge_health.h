/* testbed/judge/judge_health.h - what a checkup has to know of the time before it, and its results. */
#ifndef ORRERY_TESTBED_JUDGE_HEALTH_H
#define ORRERY_TESTBED_JUDGE_HEALTH_H

#include "testbed/judge/judge.h"
#include "vm/guest/guest_disk.h"

struct judge_vm_health {
    sim_time runs_since;
    /* When the last request began that succeeded, likewise the last write, and when a ledger last grew. */
    sim_time loads[GUEST_DISK_LOADS_MAX], writes[GUEST_DISK_LOADS_MAX],
        ledgers[GUEST_DISK_LOADS_MAX];
    bool is_left_off, has_failed; /* by its cluster, since it last ran */
    bool lacked_room;             /* on its storage or that of its replica, at any time */
    bool is_handled;              /* a user's service has changed its latest instance */
    /* Since a fault last began or ended. */
    sim_time longest_stall;
    bool saw_error;
};

struct judge_health {
    struct judge_vm_health *vms;
    /* By kind of machine and index: since when it is off or frozen; SIM_NEVER while it runs. */
    sim_time *down_since[SCENARIO_PART_KINDS];
    bool *has_lied;       /* by disk */
    sim_time returned_at; /* when a machine last came back, or a fault ended */
    sim_time fault_at;    /* when a fault last began or ended */
    sim_time *unbound_at; /* by link: when it last lost a frame for being unbound; 0: never */
    /* Of the checkups that have ended. */
    uint32_t checkups, excuses;
    char wrong[RECORD_TEXT_MAX + 1]; /* in the first that failed */
    sim_time whole_at;  /* the first after `returned_at` that needed no excuse; else before that */
    sim_time all_up_at; /* the last that needed none while every machine ran */
};

const struct judge_health *judge_health(const struct judge *judge);

#endif
