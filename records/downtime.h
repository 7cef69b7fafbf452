/* records/downtime.h - decides when a VM is down. The judge uses it during a run, and the window
 * when it reads a recording, so that both give the same figure for an outage.
 *
 * There is a function for each relevant kind of record. Each updates the VM's state and returns
 * what has changed.
 *
 *  D1. A VM that has never run is not down.
 *  D2. A VM is down from the moment that its instance or its host stops, or that its guest last
 *      answered a heartbeat, until an instance runs.
 *  D3. A VM on a host that hangs stays down until the host thaws, whatever is done to the VM
 *      there.
 *  D4. If a VM's node loses its lease while the VM is down, and the VM was cut off from all its
 *      clients when it stopped, then it was down from the start of that cut
 *      (records/reachability.h).
 *  D5. While a cluster runs two instances of a VM, the end of either is no outage.
 *  D6. A migration's downtime is the first pause of its VM between the step that stops the VM and
 *      the migration's end. It lasts until the VM runs again, on any node.
 *  D7. If the VM is handed over without such a pause, it was paused already, and the downtime
 *      begins with that step.
 *  D8. A VM that arrives paused has `vm.runs` and `vm.paused` in one instant. That ends the
 *      migration's downtime, but the VM's outage goes on.
 *  D9. A guest that hangs stays down when its instance is paused and resumed.
 *  D10. An outage goes on if the VM stops again in the instant in which it began to run.
 *  D11. An instance that runs on after a failover to another site does not count, until that
 *      failover is cancelled or yields.
 *  D12. A guest in post-copy is down during a long wait for a page. Its longest wait, however short,
 *      is the migration's downtime if it exceeds the pause. */
#ifndef ORRERY_RECORDS_DOWNTIME_H
#define ORRERY_RECORDS_DOWNTIME_H

#include "records/power_state.h"
#include "sim/types.h"

struct reachability;

struct downtime_instance {
    int64_t number; /* 0 if there is no instance. */
    uint32_t node;  /* The node, in the caller's numbering. */
};

/* The downtime state of one VM. Initialize it with {0}. */
struct downtime {
    struct downtime_instance last;     /* The instance that runs, or ran last. */
    struct downtime_instance first;    /* An earlier instance that still runs beside `last` (D5). */
    struct downtime_instance outdated; /* One that still runs at the former site (D11). */
    sim_time runs_since;
    sim_time down_since;  /* Valid while `is_down` is set. */
    sim_time up_since;    /* When the last outage ended; valid if `was_down` is set. */
    sim_time lease_until; /* The end of the node's lease, or 0 while that is being renewed. */
    bool is_down, was_down;
    /* The state of the last instance itself, independent of its host. */
    bool is_stopped, is_frozen, is_stalled;
    bool host_hangs;
    bool has_arrived; /* The last `vm.runs` ended an outage, on another node. */
};

enum downtime_change {
    DOWNTIME_SAME,
    DOWNTIME_DOWN, /* The VM went down, or is down for one more reason. */
    DOWNTIME_UP,
    DOWNTIME_STILL_DOWN, /* The outage that has just ended goes on (D8). */
    DOWNTIME_DOWN_AGAIN, /* The same, and the VM is down for one more reason (D10). */
    DOWNTIME_DOUBLED,
    DOWNTIME_FIRST_GOES_ON,
    DOWNTIME_SECOND_GOES_ON,
};

/* Handles `vm.runs`. `is_peer` says that the instance's node is in the same cluster as the node
 * of the last instance. */
enum downtime_change downtime_runs(struct downtime *vm, sim_time now,
                                   struct downtime_instance instance, bool is_peer);
/* Handles the cancellation of the last failover, or its yielding to an earlier one (D11). */
enum downtime_change downtime_failover_undone(struct downtime *vm, sim_time now);
/* Handles `vm.paused`. */
enum downtime_change downtime_paused(struct downtime *vm, sim_time now, int64_t instance);
/* Handles `vm.gone` and `pc.stopped`. */
enum downtime_change downtime_stops(struct downtime *vm, sim_time now, int64_t instance);
/* Handles `pc.heartbeat`. `silent_since` is when the guest last answered, or SIM_NEVER if it
 * answers again. */
enum downtime_change downtime_heartbeat(struct downtime *vm, sim_time now, int64_t instance,
                                        sim_time silent_since);
/* Handles `vm.stalled` (D12). `since` is when the wait began, or SIM_NEVER if it has ended. */
enum downtime_change downtime_stalled(struct downtime *vm, sim_time now, int64_t instance,
                                      sim_time since);
/* Handles `machine.watchdog` of the node of the last instance. */
enum downtime_change downtime_watchdog(struct downtime *vm, sim_time now);

/* Handles `machine.state` of the node of the last instance. */
enum downtime_change downtime_host_power(struct downtime *vm, sim_time now, enum power_state power);
/* Handles `machine.state` of the VM itself. */
enum downtime_change downtime_own_power(struct downtime *vm, sim_time now, enum power_state power);

/* Handles a record that shows that the node of the last instance has lost its lease:
 * `group.lease-expired`, `group.stops` for the lost quorum, `machine.watchdog`, or a
 * `cluster.member` that removes the node. Returns true if `down_since` has moved earlier (D4). */
bool downtime_lease_lost(struct downtime *vm, const struct reachability *reachability);
/* Handles `cluster.lease` of that node, and the end of the run. `until` is when the lease ends, or
 * 0 if it is renewed. Returns true if the lease has run out since the last call while the VM was
 * down, which leaves no other record if the VM was paused already. */
bool downtime_lease_changes(struct downtime *vm, sim_time now, sim_time until);

/* ---- the downtime of one migration (D6, D7) ---- */

/* The state starts as {0}. */
struct downtime_move {
    enum {
        DOWNTIME_MOVE_PREPARES,
        DOWNTIME_MOVE_STOPS,
        DOWNTIME_MOVE_DOWN,
        DOWNTIME_MOVE_UP
    } phase;
    sim_time since; /* The start of the downtime, or before that, of the step that stops the VM. */
    bool has_ended;
};

/* Takes `migration.step` for stop-copy or save. */
void downtime_move_stops(struct downtime_move *move, sim_time now);
/* Takes `vm.paused`, and returns whether the downtime begins. On a host that hangs, the pause comes
 * from an expired lease and does not count. */
bool downtime_move_paused(struct downtime_move *move, sim_time now, bool host_hangs);
/* Takes the source's `migration.handover` at the commit point. Returns whether that reveals a
 * downtime, which began at `since` (D7). */
bool downtime_move_given(struct downtime_move *move);
/* Takes `vm.runs`, and returns whether the downtime ends. */
bool downtime_move_runs(struct downtime_move *move);
/* Takes the end of the migration, whatever its outcome. A downtime in progress continues. */
void downtime_move_ends(struct downtime_move *move);

#endif
