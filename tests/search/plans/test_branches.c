/* tests/search/plans/test_branches.c - plans that fork from a checkpoint, and the schedule of
 * targeted faults. */
#include "language/load/scenario_growth.h"
#include "language/scenario_load.h"
#include "language/timeline/scenario_timeline.h"
#include "search/fuzz/plans/schedule.h"
#include "search/fuzz/plans/settings.h"
#include "search/fuzz/plans/shortened_timeline.h"
#include "search/fuzz/trials/trial.h"

#include <criterion/criterion.h>
#include <glob.h>
#include <stdlib.h>
#include <string.h>

#define PLANS_MAX 256U

static const struct worlds one_world;

struct results {
    struct schedule *schedule;
    const struct draft *const *drafts;
    struct trial_verdict verdicts[PLANS_MAX];
};

static void add_points(struct schedule *schedule, const struct draft *run, const char *points,
                       size_t count)
{
    schedule_learn(schedule, run,
                   &(struct lesson){.has_passed = true, .points = points, .point_count = count});
}

/* Stores the trial's verdict, and passes the injection points of a tracing run to the schedule. */
static bool store_result(void *context, uint32_t index, const struct trial *trial)
{
    struct results *results = context;
    results->verdicts[index] = trial->verdict;
    if (results->schedule != NULL && results->drafts[index]->traces_calls) {
        add_points(results->schedule, results->drafts[index], trial->points, trial->point_count);
    }
    return true;
}

static struct scenario *load_world(const char *path)
{
    struct diagnostics *diagnostics = diagnostics_new();
    struct scenario *world = scenario_load_file(path, NULL, diagnostics);
    cr_assert_not_null(world, "%s", path);
    diagnostics_free(diagnostics);
    return world;
}

/* Returns whether the draft's world is built differently from its parent's. An order such as a
 * VM's first snapshot has that effect, and so changes the calls that the parent's run counted. */
static bool changes_world(const struct scenario *world, const struct plan_rules *rules,
                          const struct draft *draft)
{
    struct scenario *plans[2] = {NULL, NULL};
    for (uint32_t i = 0; i < 2; i++) {
        struct sketch sketch;
        sketch_from_scenario(&sketch, world);
        (void)planner_finish(
            planner_new(&sketch, &one_world, rules, i == 0 ? draft->parent : draft), &plans[i]);
        plans[i] = plans[i] != NULL ? plans[i] : sketch_load(&sketch, stderr);
        sketch_close(&sketch);
    }
    scenario_make_room(plans[0], plans[1]->item_count);
    bool changes = !scenario_can_grow(plans[0], plans[1], plans[0]->item_count, GROWTH_LAST);
    scenario_free(plans[0]);
    scenario_free(plans[1]);
    return changes;
}

/* Runs every `stride`-th plan of two rounds both from a checkpoint and from time 0, and compares
 * the hashes. Returns how many plans forked. */
static uint32_t compare_plans(const char *path, uint32_t stride)
{
    static const struct plan_parent *const no_parents[PLANS_MAX];
    static struct results forked, fresh;
    volatile sig_atomic_t signal_number = 0;
    struct scenario *world = load_world(path);
    const struct plan_rules rules = {.seed = 1,
                                     .families = FAMILIES_DEFAULT,
                                     .faults_max = 4,
                                     .down_max = INT64_MAX,
                                     .window_ns = world->end.at_ns,
                                     .recovery_ns = 20 * SIM_S,
                                     .ends_early = true};

    struct trial_runner runner = {.parallel = 1, .signal = &signal_number};
    struct sketch sketch;
    sketch_from_scenario(&sketch, world);
    forked.schedule = schedule_new(&rules, &one_world, 1);

    uint32_t count = 0;
    for (uint32_t round = 0; round < 2; round++) {
        const struct draft *drafts[PLANS_MAX];
        uint32_t scheduled_count = 0;
        const struct draft *const *scheduled = schedule_round(forked.schedule, &scheduled_count);
        struct trial_plans plans = {.worlds = &one_world,
                                    .rules = &rules,
                                    .drafts = drafts,
                                    .parents = no_parents,
                                    .job_plans_max = PLANS_MAX};
        struct trial_batch batch = {
            .sketch = &sketch, .plans = &plans, .done = store_result, .context = &forked};

        for (uint32_t i = 0; i < scheduled_count; i++) {
            if (i % stride == 0 || scheduled[i]->traces_calls) {
                drafts[batch.count++] = scheduled[i];
            }
        }

        forked.drafts = drafts;
        trial_run(&runner, &batch);
        plans.job_plans_max = 1;
        batch.context = &fresh;
        trial_run(&runner, &batch);

        for (uint32_t i = 0; i < batch.count; i++) {
            cr_expect_not(fresh.verdicts[i].forked || (fresh.verdicts[i].missed_call &&
                                                       !changes_world(world, &rules, drafts[i])),
                          "%s: plan %u", path, (unsigned)drafts[i]->number);
            cr_expect_eq(forked.verdicts[i].run_hash, fresh.verdicts[i].run_hash, "%s: plan %u",
                         path, (unsigned)drafts[i]->number);
            count += forked.verdicts[i].forked;
        }
    }

    schedule_free(forked.schedule);
    sketch_close(&sketch);
    scenario_free(world);
    return count;
}

Test(branches, a_forked_plan_has_the_hash_of_its_run_from_time_0)
{
    cr_expect_gt(compare_plans("scenarios/fuzz/migration.yaml", 6), 15);
    cr_expect_gt(compare_plans("scenarios/fuzz/two-nodes.yaml", 8), 10);
    cr_expect_gt(compare_plans("scenarios/fuzz/local-snapshots.yaml", 8), 10);
    cr_expect_gt(compare_plans("scenarios/fuzz/vm-backups.yaml", 64), 0);
    glob_t files = {0};
    if (getenv("ORRERY_TEST_LONG") != NULL) {
        cr_assert_eq(glob("scenarios/fuzz/*.yaml", 0, NULL, &files), 0);
    }
    for (size_t i = 0; i < files.gl_pathc; i++) {
        cr_expect_gt(compare_plans(files.gl_pathv[i], 2), 0, "%s", files.gl_pathv[i]);
    }
    globfree(&files);
}

/* Builds the draft's plan in `sketch`, and returns the plan's text. The caller closes the
 * sketch. */
static const char *build_plan_text(struct sketch *sketch, const struct scenario *world,
                                   const struct plan_rules *rules, const struct draft *draft)
{
    struct scenario *loaded = NULL;
    sketch_from_scenario(sketch, world);
    (void)planner_finish(planner_new(sketch, &one_world, rules, draft), &loaded);
    scenario_free(loaded);
    return sketch_text(sketch);
}

Test(branches, shortened_timelines_vary_in_length_and_drop_the_expectations)
{
    const struct plan_rules rules = {
        .families = FAMILIES_DEFAULT, .faults_max = 8, .window_ns = 13 * SIM_S};
    struct scenario *world = load_world("scenarios/fuzz/host.yaml");
    uint32_t lengths = 0, io_bursts = 0;
    for (uint32_t seed = 1; seed <= 36; seed++) {
        struct sketch sketch;
        const struct shortened_timeline timeline = shortened_timeline_of(&rules, seed);
        const char *text = build_plan_text(&sketch, world, &rules,
                                           &(struct draft){.step = DRAFT_WORLD, .seed = seed});
        struct scenario *plan = sketch_load(&sketch, stderr);
        uint32_t kept = 0;
        for (uint32_t i = 0; i < world->item_count; i++) {
            kept += world->timeline[i].at_ns < timeline.cut;
        }
        cr_expect_eq(plan->item_count, kept, "seed %u", seed);
        cr_expect(plan->expect_count == 0 || timeline.cut == SIM_NEVER, "seed %u", seed);
        lengths |= 1U << kept;
        io_bursts += strstr(text, "phases") != NULL;
        scenario_free(plan);
        sketch_close(&sketch);
    }
    cr_expect_geq(__builtin_popcount(lengths), 6);
    cr_expect_gt(io_bursts, 0);
    scenario_free(world);
}

Test(branches, a_targeted_fault_is_followed_by_a_reboot_or_by_its_order_again)
{
    const struct plan_rules rules = {.families = FAMILIES_DEFAULT,
                                     .faults_max = 8,
                                     .down_max = INT64_MAX,
                                     .window_ns = 13 * SIM_S};
    struct scenario *world = load_world("scenarios/fuzz/host.yaml");
    const struct draft parent = {.step = DRAFT_AS_WRITTEN};
    uint32_t reboots = 0, repeats = 0;
    for (uint32_t number = 1; number <= 30; number++) {
        struct sketch sketch;
        const struct draft targeted_fault = {
            .parent = &parent,
            .step = DRAFT_TARGETED_FAULT,
            .number = number,
            .targeted.point = {CALL_STORE_PUT, .order = 5, .nth = 1},
            .targeted.fault_kind = CALL_FAULT_FAIL};
        const char *added =
            strstr(build_plan_text(&sketch, world, &rules, &targeted_fault), "call-fails");
        cr_assert_not_null(added);
        reboots += strstr(added, "reboot: true") != NULL || strstr(added, "crash: true") != NULL;
        repeats += strstr(added, "restart: db") != NULL;
        sketch_close(&sketch);
    }
    cr_expect(reboots > 15 && repeats > 0, "%u, %u", reboots, repeats);
    scenario_free(world);
}

/* Generates 40 plans with this targeted fault during the first order of hand-over.yaml, and
 * counts how many contain each of the texts. */
static void count_plans_with_texts(struct injection_point point, enum call_fault_kind fault_kind,
                                   const char *const texts[3], uint32_t counts[3])
{
    const struct plan_rules rules = {.families = FAMILIES_DEFAULT,
                                     .faults_max = 8,
                                     .down_max = INT64_MAX,
                                     .window_ns = 5 * SIM_S};
    struct scenario *world = load_world("scenarios/fuzz/hand-over.yaml");
    const struct draft parent = {.step = DRAFT_AS_WRITTEN};
    for (uint32_t number = 1; number <= 40; number++) {
        struct sketch sketch;
        const struct draft targeted_fault = {.parent = &parent,
                                             .step = DRAFT_TARGETED_FAULT,
                                             .number = number,
                                             .targeted.point = point,
                                             .targeted.fault_kind = fault_kind};
        const char *added =
            strstr(build_plan_text(&sketch, world, &rules, &targeted_fault), "{call: ");
        for (uint32_t i = 0; i < 3 && added != NULL; i++) {
            counts[i] += strstr(added, texts[i]) != NULL;
        }
        sketch_close(&sketch);
    }
    scenario_free(world);
}

Test(branches, a_broken_stream_cannot_be_opened_again_from_either_end)
{
    const char *const texts[] = {"call-fails", "{from: node1, to: node2, port: 6600}",
                                 "{from: node2, to: node1, port: 6600}"};
    uint32_t counts[3] = {0};
    count_plans_with_texts((struct injection_point){CALL_WRITE, ", object: \"port 6600\"",
                                                    .port = 6600, .peer = 1, .nth = 1},
                           CALL_FAULT_FAIL, texts, counts);
    cr_expect(counts[0] == 40 && counts[1] > 10 && counts[1] < 30 && counts[2] == counts[1],
              "%u, %u, %u", counts[0], counts[1], counts[2]);
}

Test(branches, other_fault_kinds_cut_the_caller_off_or_stop_its_order)
{
    const char *const texts[] = {"link: node1/", "cancel: quick-migrate1", "machine: db"};
    uint32_t counts[3] = {0};
    count_plans_with_texts((struct injection_point){CALL_WRITE, .peer = 1, .nth = 1},
                           CALL_FAULT_OTHER, texts, counts);
    cr_expect(counts[0] > 2 && counts[1] > 1 && counts[2] > 1, "%u, %u, %u", counts[0], counts[1],
              counts[2]);
}

/* The test models software that makes three writes, and a fourth only after the second has
 * failed. */
Test(branches, every_fault_kind_is_tried_at_every_injection_point_and_in_the_recovery)
{
    const struct plan_rules rules = {
        .families = FAMILIES_DEFAULT, .faults_max = 8, .window_ns = SIM_S};
    const struct injection_point points[] = {{CALL_STORE_PUT, "first", .at = 1},
                                             {CALL_STORE_PUT, "second", .at = 2},
                                             {CALL_STORE_PUT, "third", .at = 3},
                                             {CALL_STORE_PUT, "recovery", .at = 4}};

    struct schedule *schedule = schedule_new(&rules, &one_world, 1);
    uint32_t tried_kinds[4] = {0};

    for (uint64_t next = 1; next < 400;) {
        uint32_t count = 0;
        const struct draft *const *drafts = schedule_round(schedule, &count);
        for (uint32_t i = 0; i < count; i++) {
            const struct draft *draft = drafts[i];
            bool is_targeted = draft->step == DRAFT_TARGETED_FAULT;
            cr_assert_eq(draft->number, next++);
            if (is_targeted) {
                tried_kinds[draft->targeted.point.at - 1] |= 1U << draft->targeted.fault_kind;
            }
            if (draft->traces_calls && draft->parent == NULL) {
                add_points(schedule, draft, (const char *)points, 3);
            } else if (draft->traces_calls && is_targeted && draft->targeted.point.at == 2 &&
                       draft->targeted.fault_kind == CALL_FAULT_FAIL) {
                add_points(schedule, draft, (const char *)&points[3], 1);
            }
        }
    }

    for (uint32_t i = 0; i < 4; i++) {
        cr_expect_eq(tried_kinds[i], (1U << CALL_FAULT_KINDS) - 1, "%s", points[i].kind);
    }
    schedule_free(schedule);
}

/* Returns how many of the first plans have a new world, no fault and no trace. */
static uint32_t count_faultless_plans(uint32_t families)
{
    const struct plan_rules rules = {.families = families, .faults_max = 8, .window_ns = SIM_S};
    struct schedule *schedule = schedule_new(&rules, &one_world, 1);
    uint32_t found = 0;
    uint32_t last_seed = 0;
    for (uint32_t round = 0; round < 4; round++) {
        uint32_t count = 0;
        const struct draft *const *drafts = schedule_round(schedule, &count);
        for (uint32_t i = 0; i < count; i++) {
            if (drafts[i]->step == DRAFT_WORLD && !drafts[i]->traces_calls) {
                cr_assert(settings_enabled(drafts[i]->seed));
                cr_assert_gt(drafts[i]->seed, last_seed);
                last_seed = drafts[i]->seed;
                found++;
            }
        }
    }
    schedule_free(schedule);
    return found;
}

Test(branches, many_worlds_with_stress_settings_also_run_without_a_fault)
{
    cr_expect_geq(count_faultless_plans(FAMILIES_DEFAULT), 24);
    cr_expect_eq(count_faultless_plans(FAMILIES_DEFAULT & ~(1U << FAMILY_SETTINGS)), 0);
}

/* In each round, two tracing runs report more new kinds of injection points than their groups
 * have targeted faults. */
Test(branches, an_epoch_tries_every_kind_of_injection_point)
{
    enum { KINDS = 40 };
    /* For each tracing run, one bit per untried kind. */
    static uint64_t untried[SCHEDULE_EPOCH + 1];
    const struct plan_rules rules = {
        .families = FAMILIES_DEFAULT, .faults_max = 1, .window_ns = SIM_S};
    struct schedule *schedule = schedule_new(&rules, &one_world, 1);

    for (uint64_t next = 1; next <= SCHEDULE_EPOCH;) {
        uint32_t count = 0;
        uint32_t tracing_runs = 0;
        const struct draft *const *drafts = schedule_round(schedule, &count);
        for (uint32_t i = 0; i < count; i++) {
            const struct draft *draft = drafts[i];
            struct injection_point points[KINDS];
            cr_assert_eq(draft->number, next++);
            if (draft->step == DRAFT_TARGETED_FAULT) {
                untried[draft->parent->number] &= ~(UINT64_C(1) << draft->targeted.point.at);
            } else if (draft->traces_calls && tracing_runs++ < 2) {
                for (uint32_t k = 0; k < KINDS; k++) {
                    points[k] = (struct injection_point){CALL_STORE_PUT, .at = k};
                    snprintf(points[k].kind, sizeof points[k].kind, "%u.%u", (unsigned)next, k);
                }
                untried[draft->number] = (UINT64_C(1) << KINDS) - 1;
                add_points(schedule, draft, (const char *)points, KINDS);
            }
        }
    }

    for (uint32_t i = 1; i <= SCHEDULE_EPOCH; i++) {
        cr_assert_eq(untried[i], 0, "scout %u", i);
    }
    schedule_free(schedule);
}
