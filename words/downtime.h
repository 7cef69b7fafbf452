/* words/downtime.h - when a VM is down. The judge asks this during a run, and the window when it
 * reads a recording, so that both give one figure for an outage.
 *
 * There is a function for each kind of record that matters. It returns what has changed.
 *
 *  D1. A VM that has never run is not down.
 *  D2. It is down from the moment that its instance or its host stops, or that its guest last
 *      answered a heartbeat, until an instance runs.
 *  D3. Whatever is done to a VM on a host that hangs, it stays down until the thaw.
 *  D4. A VM that ran on until its lease expired was down from the moment that nobody reached it.
 *  D5. While a cluster runs two instances of a VM, the end of either is no outage.
 *  D6. A migration's downtime is the first pause of its VM between the step that stops the VM and
 *      the migration's end. It lasts until the VM runs again, on any node.
 *  D7. If the VM is handed over without such a pause, it was paused already, and the downtime
 *      begins with that step. */
#ifndef ORRERY_WORDS_DOWNTIME_H
#define ORRERY_WORDS_DOWNTIME_H

#include "sim/types.h"
#include "words/power_state.h"

struct downtime_instance {
    int64_t number; /* 0: there is none */
    uint32_t node;  /* as the reader numbers them */
};

/* Of one VM. It starts as {0}. */
struct downtime {
    struct downtime_instance last;  /* that runs, or ran last */
    struct downtime_instance first; /* that runs beside it (D5) */
    sim_time runs_since;
    sim_time down_since; /* while it `is_down` */
    bool is_down;
    bool is_stopped, is_frozen; /* the last instance itself, whatever its host does */
    bool host_hangs;
};

enum downtime_change {
    DOWNTIME_SAME,
    DOWNTIME_DOWN, /* from now on, or for one more reason */
    DOWNTIME_UP,
    DOWNTIME_DOUBLED,
    DOWNTIME_FIRST_GOES_ON,
    DOWNTIME_SECOND_GOES_ON,
};

/* `vm.runs`. `is_peer`: its node is in one cluster with that of the last instance. */
enum downtime_change downtime_runs(struct downtime *vm, sim_time now,
                                   struct downtime_instance instance, bool is_peer);
/* `vm.paused`, `vm.gone` and `pc.stopped`. */
enum downtime_change downtime_stops(struct downtime *vm, sim_time now, int64_t instance);
/* `pc.heartbeat`, which says that the guest has been silent since then, or else (SIM_NEVER) that it
 * answers again. */
enum downtime_change downtime_heartbeat(struct downtime *vm, int64_t instance,
                                        sim_time silent_since);
/* `machine.watchdog` of the node of the last instance. */
enum downtime_change downtime_watchdog(struct downtime *vm, sim_time now);

/* `machine.state` of the node of the last instance, and of the VM itself. */
enum downtime_change downtime_host_power(struct downtime *vm, sim_time now, enum power_state power);
enum downtime_change downtime_own_power(struct downtime *vm, sim_time now, enum power_state power);

/* `group.lease-expired` of the node of the last instance, which has had no link on any of the VM's
 * networks since then, or has one (SIM_NEVER). True if `down_since` is earlier now (D4). */
bool downtime_lease_expired(struct downtime *vm, sim_time cut_off_since);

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
