/* testbed/real/clock.c - runs the guests in slices, and drops the time that cannot be caught up. */
#include "testbed/real/clock.h"

#define SLICE_NS   SIM_MS
#define TURN_NS    (2 * SIM_MS) /* The real time after which the kernel yields to node software. */
#define LAG_MAX_NS (100 * SIM_MS) /* The largest lag that is caught up rather than dropped. */
/* The longest sleep between two turns while the guests are idle. */
#define REST_MAX_NS (8 * SIM_MS)

static void never(void *context)
{
    (void)context;
}

/* Schedules a dummy event, because a kernel without events would not advance its clock. */
void clock_open(struct process *process)
{
    struct sim *sim = process->world->sim;
    (void)sim_call_at(sim, process->machine->origin, SIM_NEVER - 1, never, NULL);
    process->began = plan_now(process->plan);
    (void)sim_run(sim, process->began);
}

void clock_tell_lease(const struct process *process, struct vm_instance *instance)
{
    sim_time until = vm_instance_lease(instance)->until;
    const struct news_lease lease = {
        .instance = vm_instance_number(instance),
        .runs = vm_instance_state(instance) == VM_RUNNING,
        .until = until < SIM_NEVER - process->began ? process->began + until : SIM_NEVER};
    process_tell(process, NEWS_LEASE, &lease, sizeof lease);
}

/* Skips to `now` with the host frozen (C2), and then reports the leases of its instances. */
static void drop_time(const struct process *process, sim_time now)
{
    struct world_machine *machine = process->machine;
    machine_freeze(machine->machine);
    (void)sim_run(process->world->sim, now);
    machine_thaw(machine->machine);
    for (struct vm_instance *i = machine->vm_host.instances; i != NULL;
         i = vm_instance_neighbour(i)) {
        clock_tell_lease(process, i);
    }
}

static bool is_lease_due(const struct process *process, sim_time now)
{
    sim_time watchdog = process->machine->vm_host.supervisor.watchdog_at;
    return watchdog != 0 && now - process->began >= watchdog;
}

/* Runs the kernel towards the current real time, for about TURN_NS at most. Returns false if it
 * is still behind. */
static bool run_turn(struct process *process)
{
    struct sim *sim = process->world->sim;
    const sim_time goal = plan_now(process->plan);
    sim_time now = goal;
    process->is_in_kernel = true;
    do {
        if (now - sim_now(sim) > LAG_MAX_NS || is_lease_due(process, now)) {
            drop_time(process, now);
        }
        sim_time end = sim_now(sim) + SLICE_NS < goal ? sim_now(sim) + SLICE_NS : goal;
        (void)sim_run(sim, end > sim_now(sim) ? end : sim_now(sim));
        now = plan_now(process->plan);
    } while (sim_now(sim) < goal && now - goal < TURN_NS);
    process->is_in_kernel = false;
    return sim_now(sim) >= goal;
}

void clock_stir(struct process *process)
{
    if (!process->is_in_kernel) {
        rt_signal(process->rt, &process->stirred);
    }
}

void clock_catch_up(struct process *process)
{
    if (!process->is_in_kernel && machine_is_on(process->machine->machine)) {
        (void)run_turn(process);
    }
}

void clock_call(struct process *process, sim_callback *callback, void *context)
{
    clock_catch_up(process);
    process->is_in_kernel = true;
    callback(context);
    process->is_in_kernel = false;
    clock_stir(process);
}

void clock_follow(struct rt *rt, void *context)
{
    struct process *process = context;
    const struct sim *sim = process->world->sim;
    for (sim_time rest = SLICE_NS;;) {
        uint64_t events = sim_events_run(sim);
        bool is_present = run_turn(process);
        if (sim_events_run(sim) != events) {
            rest = SLICE_NS;
        } else if (rest < REST_MAX_NS) {
            rest = 2 * rest;
        }
        (void)!rt_wait(rt, &process->stirred, rt_now(rt) + (is_present ? rest : 0));
    }
}
