/* A task that waits with unpaid CPU time pays that debt without an event (core.h, Q3). This test
 * checks that the timing is the same as if the task had paid before waiting. */
#include <criterion/criterion.h>

#include "sim/chance.h"
#include "tests/sim/machines/world.h"

#define TASKS  5u
#define ROUNDS 30u
#define LOOKS  40u

struct outcome {
    sim_time woken_at[TASKS][ROUNDS];
    sim_time busy_ns[LOOKS];
};

struct sleeper {
    struct sim *sim;
    uint64_t seed, number;
    bool pays_first;
    sim_time *woken_at;
};

static sim_time draw(uint64_t seed, const char *site, uint64_t ordinal, sim_time most_ns)
{
    return 1 + (sim_time)chance_below(chance_key(seed, site, ""), ordinal, (uint64_t)most_ns);
}

static void charge_and_sleep(void *context)
{
    const struct sleeper *sleeper = context;
    for (uint64_t round = 0; round < ROUNDS; round++) {
        uint64_t ordinal = sleeper->number * ROUNDS + round;
        sim_time until = sim_now(sleeper->sim) + draw(sleeper->seed, "sleep", ordinal, 9 * SIM_MS);
        task_charge(draw(sleeper->seed, "charge", ordinal, 3 * SIM_MS));
        if (sleeper->pays_first) {
            task_pay();
        }
        if (sim_now(sleeper->sim) < until) {
            (void)task_sleep_until(until);
        }
        sleeper->woken_at[round] = sim_now(sleeper->sim);
    }
}

/* Runs tasks that charge CPU time and sleep, while the host is sometimes frozen or slowed.
 * Records their wake-up times and the host's busy time. */
static void run(uint64_t seed, bool pays_first, struct outcome *out)
{
    struct world world;
    struct sleeper sleepers[TASKS];
    world_open(&world, 1 + (uint32_t)(seed % TASKS), false);
    for (uint32_t i = 0; i < TASKS; i++) {
        sleepers[i] = (struct sleeper){world.sim, seed, i, pays_first, out->woken_at[i]};
        task_detach(task_spawn(world.tasks, "sleeper", charge_and_sleep, &sleepers[i]));
        world_run(&world, sim_now(world.sim) + SIM_US);
    }
    for (uint32_t look = 0; look < LOOKS; look++) {
        world_run(&world, sim_now(world.sim) + draw(seed, "look", look, 4 * SIM_MS));
        if (look % 8 == 1) {
            machine_freeze(world.host);
            machine_thaw(world.host);
        } else if (look % 4 == 2) {
            core_set_slow(task_host_cores(world.tasks), look % 8 == 2 ? CORE_WHOLE / 3 : 0);
        }
        out->busy_ns[look] = task_host_busy_ns(world.tasks);
    }
    machine_crash(world.host);
    world_close(&world);
}

Test(task, paying_while_it_waits_moves_no_time)
{
    for (uint64_t seed = 0; seed < 100; seed++) {
        struct outcome first = {0}, meanwhile = {0};
        run(seed, true, &first);
        run(seed, false, &meanwhile);
        cr_assert_arr_eq(&first, &meanwhile, sizeof first, "seed %u", (unsigned)seed);
    }
}
