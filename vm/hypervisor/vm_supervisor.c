/* vm/hypervisor/vm_supervisor.c - leases of instances, and the log of events. */
#include "vm/hypervisor/vm_supervisor.h"

#include "rt/narrow.h"
#include "sim/basics.h"
#include "sim/kernel/holds.h"
#include "sim/planted.h"
#include "vm/hypervisor/vm_instance.h"

#include <stdio.h>
#include <stdlib.h>

bool vm_supervisor_allows(struct vm_instance *instance)
{
    return machine_uptime(vm_instance_host(instance)->machine) < vm_instance_lease(instance)->until;
}

static void on_watchdog(void *context);

/* Returns what keeps a host from renewing its lease, or 0. */
static uint64_t why_lease_ends(const struct vm_host *host)
{
    const struct sim *sim = machine_sim(host->machine);
    if (!machine_runs(host->machine)) {
        return machine_stop_cause(host->machine);
    }
    const char *name = sim_origin_path(sim, machine_origin(host->machine));
    return holds_cause(holds_of(sim), hold_key_of_thing(NULL, name, RT_ASPECT_LEASE), sim_now(sim));
}

/* Pauses a running instance whose lease has expired, or arms the watchdog for a valid lease. */
static void enforce(struct vm_instance *instance)
{
    struct vm_host *host = vm_instance_host(instance);
    struct vm_lease *lease = vm_instance_lease(instance);
    if (vm_supervisor_allows(instance)) {
        if (host->supervisor.watchdog_at == 0 || lease->until < host->supervisor.watchdog_at) {
            host->supervisor.watchdog_at = lease->until;
            machine_arm_watchdog(host->machine, lease->until, on_watchdog, host);
        }
    } else if (vm_instance_state(instance) == VM_RUNNING) {
        (void)sim_because(machine_sim(host->machine), why_lease_ends(host));
        lease->stopped = vm_instance_pause(instance) == VM_OK;
        vm_supervisor_note(instance, RT_VM_LEASE_OVER);
    }
}

/* Pauses the host's running instances whose leases have expired, even if the host hangs, and arms
 * the watchdog for the next expiry. */
static void on_watchdog(void *context)
{
    struct vm_host *host = context;
    host->supervisor.watchdog_at = 0;
    if (SIM_PLANTED(watchdog_hangs_with_host) && !machine_runs(host->machine)) {
        return;
    }
    for (struct vm_instance *i = host->instances; i != NULL; i = vm_instance_neighbour(i)) {
        enforce(i);
    }
}

void vm_supervisor_lease(struct vm_instance *instance, sim_time until)
{
    vm_instance_lease(instance)->until = until;
    enforce(instance);
}

void vm_supervisor_note(struct vm_instance *instance, enum rt_vm_news what)
{
    struct vm_host *host = vm_instance_host(instance);
    struct vm_supervisor *supervisor = &host->supervisor;
    uint64_t count = supervisor->event_count++;
    if (count < RT_VM_EVENTS_KEPT && (count & (count - 1)) == 0) {
        struct rt_vm_event *grown =
            checked_realloc(supervisor->events, to_size((2 * count + 1) * sizeof *grown));
        supervisor->events = grown;
    }
    struct rt_vm_event *event = &supervisor->events[count % RT_VM_EVENTS_KEPT];
    *event = (struct rt_vm_event){
        .handle = vm_instance_handle(instance), .what = what, .at = machine_uptime(host->machine)};
    (void)snprintf(event->vm, sizeof event->vm, "%s", vm_instance_spec(instance)->name);
    if (what == RT_VM_DIED || what == RT_VM_HUNG) {
        admission_note_death(instance);
    }
    vm_supervisor_wake(host);
}

void vm_supervisor_wake(const struct vm_host *host)
{
    if (host->supervisor.noted != NULL) {
        host->supervisor.noted(host->supervisor.context);
    }
}

bool vm_supervisor_event(const struct vm_host *host, uint64_t *cursor, struct rt_vm_event *out)
{
    const struct vm_supervisor *supervisor = &host->supervisor;
    if (*cursor >= supervisor->event_count) {
        return false;
    }
    if (supervisor->event_count - *cursor > RT_VM_EVENTS_KEPT) {
        *cursor = supervisor->event_count - RT_VM_EVENTS_KEPT;
    }
    *out = supervisor->events[(*cursor)++ % RT_VM_EVENTS_KEPT];
    return true;
}

void vm_supervisor_reset(struct vm_host *host)
{
    machine_arm_watchdog(host->machine, SIM_NEVER, NULL, NULL);
    free(host->supervisor.events);
    host->supervisor.events = NULL;
    host->supervisor.event_count = 0;
    host->supervisor.watchdog_at = 0;
}
