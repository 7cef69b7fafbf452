#include "language/timeline/test_template.h"

#include "language/timeline/scenario_timeline.h"
#include "sim/basics.h"

#include <string.h>

/* One step in this many is due together with the one before, so that commands overlap. */
#define TOGETHER_EVERY 3U
/* One schedule in this many has a singleton driver, if there are other drivers too. */
#define SINGLETON_EVERY 3U

struct draws {
    struct chance chance;
    uint64_t count;
};

static uint64_t draw(struct draws *draws, uint64_t bound)
{
    return chance_below(draws->chance, draws->count++, bound);
}

enum test_kind test_kind_of(const char *name)
{
    static const char *const prefixes[TEST_KINDS] = {
        "first_",   "parallel_driver_", "serial_driver_", "singleton_driver_",
        "anytime_", "eventually_",      "finally_"};
    enum test_kind kind = 0;
    while (kind < TEST_KINDS && strncmp(name, prefixes[kind], strlen(prefixes[kind])) != 0) {
        kind++;
    }
    return kind;
}

uint32_t test_commands_count(const struct test_commands *commands, enum test_kind kind)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < commands->count; i++) {
        count += test_kind_of(commands->items[i].name) == kind;
    }
    return count;
}

uint32_t test_commands_pick(const struct test_commands *commands, enum test_kind kind,
                            uint64_t turn)
{
    turn %= max_u64(test_commands_count(commands, kind), 1);
    for (uint32_t i = 0; i < commands->count; i++) {
        if (test_kind_of(commands->items[i].name) == kind && turn-- == 0) {
            return i;
        }
    }
    return SIM_NONE;
}

/* Returns whether the template has a driver that may run more than once. */
static bool has_repeated_drivers(const struct test_commands *commands)
{
    return test_commands_count(commands, TEST_PARALLEL_DRIVER) +
               test_commands_count(commands, TEST_SERIAL_DRIVER) >
           0;
}

/* Appends the commands of a kind to a list, and returns its new length. With `draws`, each is
 * appended a random number of times. */
static uint32_t add_kind(const struct test_commands *commands, enum test_kind kind,
                         struct draws *draws, uint32_t *candidates, uint32_t length)
{
    static const uint32_t weights[] = {0, 1, 1, 4};
    for (uint32_t i = 0; i < test_commands_count(commands, kind); i++) {
        uint32_t times = draws != NULL ? weights[draw(draws, ARRAY_LENGTH(weights))] : 1;
        for (; times > 0; times--) {
            candidates[length++] = test_commands_pick(commands, kind, i);
        }
    }
    return length;
}

/* Writes the steps of a schedule. The first step is the command `singleton`, or another driver if that
 * is SIM_NONE. With `is_plain` the commands take turns. Otherwise each step is drawn from a list of
 * candidates, in which a command stands 0, 1 or 4 times. */
static void draw_steps(const struct scenario_workload *workload,
                       const struct test_commands *commands, struct draws *draws,
                       uint32_t singleton, bool is_plain, struct test_schedule *out)
{
    uint32_t candidates[4 * TEST_COMMANDS_MAX], driver_count = 0;
    struct draws *weight_draws = is_plain ? NULL : draws;
    while (singleton == SIM_NONE && driver_count == 0 && has_repeated_drivers(commands)) {
        driver_count = add_kind(commands, TEST_PARALLEL_DRIVER, weight_draws, candidates, 0);
        driver_count =
            add_kind(commands, TEST_SERIAL_DRIVER, weight_draws, candidates, driver_count);
    }
    const uint32_t length =
        add_kind(commands, TEST_ANYTIME, weight_draws, candidates, driver_count);

    /* Some steps have no pause, so the other pauses are longer. The mean of all is then `every`. */
    const uint64_t pause_ms_max =
        (uint64_t)(workload->every_ns / SIM_MS) * 2 * TOGETHER_EVERY / (TOGETHER_EVERY - 1);
    sim_time after = TEST_FIRST_STEP_NS;

    out->count = 0;
    if (singleton != SIM_NONE) {
        out->steps[out->count++] = (struct test_step){after, singleton};
    }
    for (uint32_t i = 0; length > 0 && out->count < TEST_STEPS_MAX &&
                         (i == 0 || after < workload->for_ns || (is_plain && i < length));
         i++) {
        uint64_t index;
        if (is_plain) {
            index = i % length;
        } else {
            index = draw(draws, i == 0 && driver_count > 0 ? driver_count : length);
        }
        out->steps[out->count++] = (struct test_step){after, candidates[index]};
        if (draw(draws, TOGETHER_EVERY) != 0) {
            after += (sim_time)draw(draws, pause_ms_max + 1) * SIM_MS;
            after = min_i64(after, max_i64(workload->for_ns, TEST_FIRST_STEP_NS));
        }
    }
}

void test_schedule_plain(const struct scenario *scenario, uint32_t item,
                         const struct test_commands *commands, struct test_schedule *out)
{
    const struct scenario_workload *workload = scenario_workload_of(&scenario->timeline[item]);
    struct draws draws = {
        chance_key((uint64_t)scenario->seed, "template", scenario->timeline[item].name), 0};
    uint32_t singleton = has_repeated_drivers(commands)
                             ? SIM_NONE
                             : test_commands_pick(commands, TEST_SINGLETON_DRIVER, 0);
    draw_steps(workload, commands, &draws, singleton, true, out);
    uint32_t last = test_commands_pick(commands, TEST_FINALLY, 0);
    out->last = (struct test_step){
        workload->for_ns,
        last != SIM_NONE ? last : test_commands_pick(commands, TEST_EVENTUALLY, 0)};
}

void test_schedule_draw(const struct scenario_workload *workload,
                        const struct test_commands *commands, struct chance chance,
                        bool keeps_drivers, struct test_schedule *out)
{
    struct draws draws = {chance, 0};
    uint32_t singleton =
        test_commands_pick(commands, TEST_SINGLETON_DRIVER, draw(&draws, UINT32_MAX));
    if (has_repeated_drivers(commands) && (keeps_drivers || draw(&draws, SINGLETON_EVERY) != 0)) {
        singleton = SIM_NONE;
    }
    draw_steps(workload, commands, &draws, singleton, false, out);
    uint32_t eventually = test_commands_count(commands, TEST_EVENTUALLY);
    uint64_t turn =
        draw(&draws, max_u64(eventually + test_commands_count(commands, TEST_FINALLY), 1));
    out->last = (struct test_step){
        workload->for_ns,
        test_commands_pick(commands, turn < eventually ? TEST_EVENTUALLY : TEST_FINALLY, turn)};
}
