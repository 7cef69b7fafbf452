/* vm/guest/guest_steady.c - a host with room serves its guests without periods (guest_cpu.h, G6).
 *
 * The host is steady as a whole, or not at all: the bursts of one guest would take the cores that
 * are reserved for the others. */
#include "vm/guest/guest_cpu.h"

#include "sim/assert.h"

/* For the tasks of the host. If they need more than is left, the host is steady no longer. */
#define CORES_SPARE 1u
/* After it found no room, and after it lost it. */
#define RETRY_NS      SIM_S
#define RETRY_LOST_NS (10 * SIM_S)

__extension__ typedef __int128 steady_int128;

static sim_time now_of(const struct guest_cpu *cpu)
{
    return sim_now(machine_sim(cpu->machine));
}

/* The cores to reserve for all members; 0 unless the host has room for them (G6). */
static uint32_t cores_needed(const struct guest_cores *cores)
{
    const int64_t whole = GUEST_CPU_WHOLE, room = core_set_count(cores->set) - CORES_SPARE;
    int64_t vcpus = 0, mean = 0;
    for (const struct guest_cpu *cpu = cores->members; cpu != NULL; cpu = cpu->steady.next) {
        if (guest_cpu_share(cpu) < whole || guest_cpu_stands(cpu)) {
            return 0;
        }
        vcpus += cpu->count;
        mean += cpu->count * cpu->load_ppb;
    }
    for (const struct guest_cpu *cpu = cores->members; cpu != NULL && vcpus > room;
         cpu = cpu->steady.next) {
        if (cpu->count * whole + (mean - cpu->count * cpu->load_ppb) * 3 / 2 > room * whole) {
            return 0;
        }
    }
    return (uint32_t)((mean + whole - 1) / whole);
}

/* ---- what is served --------------------------------------------------------------------------- */

void guest_cpu_grant(struct guest_cpu *cpu, sim_time served_ns)
{
    cpu->served_ns += served_ns;
    cpu->cores->served_ns += served_ns;
    core_set_book(cpu->cores->set, served_ns);
}

void guest_cpu_catch_up(struct guest_cpu *cpu)
{
    struct guest_steady *steady = &cpu->steady;
    if (!steady->on) {
        return;
    }
    sim_time all = (sim_time)((steady_int128)(now_of(cpu) - steady->since) * cpu->count *
                              cpu->load_ppb / GUEST_CPU_WHOLE);
    guest_cpu_grant(cpu, all - steady->booked_ns);
    steady->booked_ns = all;
}

static void catch_up_all(void *context)
{
    const struct guest_cores *cores = context;
    for (struct guest_cpu *cpu = cores->members; cpu != NULL; cpu = cpu->steady.next) {
        guest_cpu_catch_up(cpu);
    }
}

/* ---- one guest -------------------------------------------------------------------------------- */

static void become_steady(struct guest_cpu *cpu)
{
    cpu->steady.on = true;
    cpu->steady.since = now_of(cpu);
    cpu->steady.booked_ns = 0;
    cpu->end = SIM_NEVER;
    cpu->last_ns = GUEST_CPU_PERIOD_NS;
}

void guest_cpu_unsteady(struct guest_cpu *cpu)
{
    if (cpu->steady.on) {
        guest_cpu_catch_up(cpu);
        cpu->steady.on = false;
        cpu->steady.replan(cpu->steady.context);
    }
}

/* ---- the host --------------------------------------------------------------------------------- */

static void lose_room(void *context)
{
    struct guest_cores *cores = context;
    cores->is_steady = false;
    cores->retry_at = now_of(cores->members) + RETRY_LOST_NS;
    core_reserve(cores->set, &cores->reserve, 0);
    for (struct guest_cpu *cpu = cores->members; cpu != NULL; cpu = cpu->steady.next) {
        guest_cpu_unsteady(cpu);
    }
}

void guest_cores_review(struct guest_cores *cores)
{
    if (!cores->is_steady) {
        return;
    }
    uint32_t needed = cores_needed(cores);
    if (needed > 0 && needed <= core_set_room(cores->set)) {
        core_reserve(cores->set, &cores->reserve, needed);
    } else if (cores->members != NULL) {
        lose_room(cores);
    } else {
        cores->is_steady = false;
        core_reserve(cores->set, &cores->reserve, 0);
    }
}

static bool has_room(const struct guest_cores *cores)
{
    int64_t needed = cores_needed(cores), bursting = 0;
    for (const struct guest_cpu *cpu = cores->members; cpu != NULL; cpu = cpu->steady.next) {
        for (uint32_t i = 0; i < cpu->count; i++) {
            bursting += cpu->vcpus[i].user.state != CORE_USER_IDLE;
        }
    }
    return needed > 0 && needed + CORES_SPARE <= core_set_room(cores->set) + bursting;
}

/* The other guests follow as their periods end. */
static void settle_host(struct guest_cores *cores)
{
    for (struct guest_cpu *cpu = cores->members; cpu != NULL; cpu = cpu->steady.next) {
        guest_cpu_drop_demands(cpu);
    }
    cores->is_steady = true;
    cores->reserve = (struct core_reserve){lose_room, catch_up_all, cores};
    core_reserve(cores->set, &cores->reserve, cores_needed(cores));
}

bool guest_cpu_try_steady(struct guest_cpu *cpu)
{
    struct guest_cores *cores = cpu->cores;
    if (!cpu->steady.is_member) {
        return false;
    }
    if (!cores->is_steady && now_of(cpu) >= cores->retry_at) {
        cores->retry_at = now_of(cpu) + RETRY_NS;
        if (has_room(cores)) {
            settle_host(cores);
        }
    }
    if (cores->is_steady) {
        become_steady(cpu);
    }
    return cores->is_steady;
}

void guest_cpu_join(struct guest_cpu *cpu)
{
    if (cpu->steady.replan != NULL && cpu->count > 0 && !cpu->steady.is_member) {
        cpu->steady.is_member = true;
        cpu->steady.next = cpu->cores->members;
        cpu->cores->members = cpu;
        guest_cores_review(cpu->cores);
    }
}

void guest_cpu_leave(struct guest_cpu *cpu)
{
    if (!cpu->steady.is_member) {
        return;
    }
    guest_cpu_catch_up(cpu);
    cpu->steady.on = false;
    cpu->steady.is_member = false;
    struct guest_cpu **link = &cpu->cores->members;
    while (*link != cpu) {
        link = &(*link)->steady.next;
    }
    *link = cpu->steady.next;
    guest_cores_review(cpu->cores);
}
