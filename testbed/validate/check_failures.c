/* testbed/validate/check_failures.c - lets each part fail and come back under the guests' load,
 * and lists who notices. */
#include "testbed/checkup/checkup.h"
#include "testbed/judge/excuses.h"
#include "testbed/judge/judge_groups.h"
#include "testbed/judge/judge_health.h"
#include "testbed/language/load/scale_choice.h"
#include "testbed/language/part_labels.h"
#include "testbed/language/scale.h"
#include "testbed/language/scenario_networks.h"
#include "testbed/language/scenario_vms.h"
#include "testbed/report/name_list.h"
#include "testbed/spare/single_failures.h"
#include "testbed/validate/trial.h"

#include <stdlib.h>
#include <string.h>

#define NOTICED_NS SIM_S
#define SERIES_MAX 16U /* failures in one trial */
#define LONGEST_NS (INT64_C(4) * 3600 * SIM_S)
/* Unless it is asked for, it runs only if the trials times their requests a second are no more. */
#define WORK_MAX        4000
#define WORK_OF_VM      10
#define WORK_OF_UNPACED 10000
#define ALL_TRIALS_MAX                                                                             \
    64U /* of more, one stands for its twins, unless the check is asked for by its full name */

/* From the least to the worst. */
enum effect { EFFECT_NONE, EFFECT_WAIT, EFFECT_ERRORS, EFFECT_RESTART, EFFECT_LASTING };
static const char *const effect_words[] = {"", "wait", "disk errors", "restart", "down"};

/* Like failures with the same effect on some VMs. */
struct row {
    const struct single_failure *like;
    enum effect effect;
    sim_time longest;
    const char **parts, **vms; /* those of the part that most VMs notice */
    uint32_t part_count, vm_count;
    bool vms_differ;
};

struct noticed {
    enum effect effect;
    sim_time longest;
};

static void notice(struct noticed *vm, enum effect effect, sim_time time)
{
    if (effect > EFFECT_WAIT || time >= NOTICED_NS) {
        vm->effect = effect > vm->effect ? effect : vm->effect;
        vm->longest = time > vm->longest ? time : vm->longest;
    }
}

/* ---- one trial ---- */

/* False if the checkup has not ended. */
static bool await(struct trial *trial, uint32_t checkups)
{
    while (judge_health(trial->judge)->checkups < checkups && trial->now < LONGEST_NS) {
        trial_wait(trial, SIM_S / 2);
    }
    return trial->now < LONGEST_NS;
}

static void note_harm(const struct trial *trial, struct noticed *vms)
{
    const struct judge_health *health = judge_health(trial->judge);
    for (uint32_t i = 0; i < trial->scenario->vm_count; i++) {
        notice(&vms[i], health->vms[i].saw_error ? EFFECT_ERRORS : EFFECT_WAIT,
               health->vms[i].longest_stall);
    }
    for (const struct outage *each = judge_outages(trial->judge); each != NULL; each = each->next) {
        if (each->ended > health->fault_at) {
            notice(&vms[each->vm], each->restarted ? EFFECT_RESTART : EFFECT_WAIT,
                   outage_length(trial->judge, each));
        }
    }
}

static bool *list_working(const struct trial *trial)
{
    bool *works =
        arena_alloc(&trial->v->validation->arena, trial->scenario->vm_count * sizeof(bool));
    checkup_list_working(trial->world->scenario, trial->judge, trial->now, works);
    return works;
}

/* A trial in which failures follow each other, each between three checkups. */
struct series {
    struct trial trial;
    uint32_t done, left; /* it runs while any is left */
};

/* After a host or a controller has failed, VMs and roles may stay elsewhere. */
static bool leaves_trace(const struct scenario *scenario, const struct single_failure *failure)
{
    const struct scenario_part part = failure->part;
    return part.kind == SCENARIO_NODE || part.kind == SCENARIO_CONTROLLER ||
           (part.kind == SCENARIO_LINK &&
            scenario->links[part.index].machine.kind == SCENARIO_CONTROLLER);
}

/* A network that was lost is used again within the pause between two failures. */
static bool start_series(struct validator *v, struct series *series,
                         const struct single_failure *failures, uint32_t count)
{
    const char *items = "";
    for (uint32_t i = 0; i < count; i++) {
        items = WORDS(
            v,
            "%s{%s, checkup: {new-order: false}, as: validation-before%u},"
            " {when: validation-before%u.end, delay: 1s, fault: {%s}, as: validation-fault%u},"
            " {when: validation-fault%u.start, checkup: {new-order: false, unharmed: true}, as: "
            "validation-without%u},"
            " {when: validation-without%u.end, delay: 1s, stop: validation-fault%u},"
            " {when: validation-fault%u.end, checkup: {new-order: false, unharmed: true}, as: "
            "validation-after%u}, ",
            items, i == 0 ? "at: 5s" : WORDS(v, "when: validation-after%u.end, delay: 10s", i - 1),
            i, i, failures[i].fault, i, i, i, i, i, i, i);
    }
    *series = (struct series){.left = count};
    return trial_start(&series->trial, v,
                       (struct trial_plan){.last_step = STEP_VMS,
                                           .items = WORDS(v, "[%s]", items),
                                           .with_load = true});
}

/* Ends the series unless the world is as it was. False, after a finding, if it was not sound. */
static bool try_failure(struct validator *v, struct series *series,
                        const struct single_failure *failure, struct noticed *vms)
{
    struct trial *trial = &series->trial;
    const struct judge_health *health = judge_health(trial->judge);
    const uint32_t checkups = 3 * series->done++;
    bool has_ended = await(trial, checkups + 1), is_sound = has_ended && health->wrong[0] == '\0';
    bool goes_on = --series->left > 0 && !leaves_trace(v->scenario, failure);
    const bool *worked = list_working(trial);
    if (is_sound) {
        has_ended = await(trial, checkups + 2);
        const bool *works = list_working(trial);
        note_harm(trial, vms);
        has_ended &= await(trial, checkups + 3);
        note_harm(trial, vms);
        for (uint32_t i = 0; i < trial->scenario->vm_count; i++) {
            vms[i].effect = !worked[i] ? EFFECT_NONE : !works[i] ? EFFECT_LASTING : vms[i].effect;
            goes_on &= vms[i].effect <= EFFECT_WAIT;
        }
    }
    const char *wrong = has_ended ? health->wrong : "the checkup does not end";
    if (!is_sound) {
        check_skip(v, WORDS(v, "even without a failure %s", wrong));
    } else if (wrong[0] != '\0') {
        check_finds_worst(v, CHECK_WARNING, part_shown(v->scenario, failure->part), 1,
                          WORDS(v, "should be redundant, but when such a %s %s, %s", failure->noun,
                                failure->verb, wrong),
                          "Put that `fault` into the timeline with `checkup: {unharmed: true}` "
                          "behind it, and let `orrery explain` say why.");
    } else if ((health->excuses >> EXCUSE_SHORT_TIMEOUT & 1U) != 0) {
        check_finds(v, CHECK_WARNING, part_shown(v->scenario, failure->part),
                    "should be redundant, but VMs gave up before another part had taken over",
                    "Raise `disk-timeout`, `heartbeat.threshold`, a volume's `pause-limit` or a "
                    "share's `timeout`, lower "
                    "`path-timeout`, or make the share `continuous`.");
    }
    if (!goes_on || wrong[0] != '\0' || (health->excuses >> EXCUSE_SHORT_TIMEOUT & 1U) != 0) {
        series->left = 0;
        trial_end(trial);
    }
    return is_sound;
}

/* ---- the table ---- */

struct rows {
    struct row *items;
    uint32_t count, parts_max;
};

/* Cables that VMs notice have a row for each network, and go by the names of their machines. */
static const struct scenario_link *cable_of(const struct validator *v,
                                            const struct single_failure *failure,
                                            enum effect effect)
{
    return failure->part.kind == SCENARIO_LINK && effect != EFFECT_NONE
               ? &v->scenario->links[failure->part.index]
               : NULL;
}

static void add_to_row(struct validator *v, struct rows *rows, const struct single_failure *failure,
                       enum effect effect, const struct noticed *vms)
{
    struct arena *arena = &v->validation->arena;
    const char **names = (const char **)arena_alloc(arena, v->scenario->vm_count * sizeof *names);
    uint32_t count = 0;
    sim_time longest = 0;
    for (uint32_t i = 0; i < v->scenario->vm_count; i++) {
        if (vms[i].effect == effect) {
            names[count++] = v->scenario->vms[i].label.shown;
            longest = vms[i].longest > longest ? vms[i].longest : longest;
        }
    }
    if (count < (effect == EFFECT_NONE ? v->scenario->vm_count : 1)) {
        return;
    }
    const struct scenario_link *cable = cable_of(v, failure, effect);
    struct row *row = rows->items;
    while (row < rows->items + rows->count &&
           (row->effect != effect || !single_failures_are_alike(row->like, failure) ||
            (cable != NULL && cable->network != cable_of(v, row->like, effect)->network))) {
        row++;
    }
    if (row == rows->items + rows->count) {
        rows->items[rows->count++] = (struct row){
            failure, effect, .vms = names, .vm_count = count,
            .parts = (const char **)arena_alloc(arena, rows->parts_max * sizeof *names)};
    }
    row->vms_differ |= count != row->vm_count || memcmp((const void *)names, (const void *)row->vms,
                                                        count * sizeof *names) != 0;
    row->vms = count > row->vm_count ? names : row->vms;
    row->vm_count = count > row->vm_count ? count : row->vm_count;
    row->parts[row->part_count++] =
        part_shown(v->scenario, cable != NULL ? cable->machine : failure->part);
    if (effect != EFFECT_NONE && effect != EFFECT_LASTING && longest > row->longest) {
        row->longest = longest;
    }
}

static int worst_first(const void *left, const void *right)
{
    const struct row *a = left, *b = right;
    if (a->effect != b->effect) {
        return a->effect > b->effect ? -1 : 1;
    }
    if (a->longest != b->longest) {
        return a->longest > b->longest ? -1 : 1;
    }
    if (a->vm_count != b->vm_count) {
        return a->vm_count > b->vm_count ? -1 : 1;
    }
    return a->like < b->like ? -1 : a->like > b->like;
}

static void print_row(struct validator *v, struct report_table *table, const struct row *row)
{
    struct report_text parts = {0}, vms = {0};
    name_list_add(&parts, row->parts, row->part_count,
                  row->effect == EFFECT_LASTING                                         ? 4
                  : row->like->part.kind == SCENARIO_DISK || row->effect == EFFECT_NONE ? 1
                                                                                        : 2);
    if (row->effect == EFFECT_NONE) {
        report_add(&vms, "none");
    } else if (row->vms_differ) {
        report_add(&vms, "%s%u each", row->vm_count > 1 ? "up to " : "", row->vm_count);
    } else if (row->vm_count == v->scenario->vm_count && row->vm_count > 2) {
        report_add(&vms, "all %u", row->vm_count);
    } else {
        name_list_add(&vms, row->vms, row->vm_count, 2);
    }
    const struct scenario_link *cable = cable_of(v, row->like, row->effect);
    report_cell(table, "%s%s%s %s",
                cable != NULL ? v->scenario->networks[cable->network].label.shown : "",
                cable != NULL ? " " : "", row->like->noun, row->like->verb);
    report_cell(table, "%s", parts.bytes);
    report_cell(table, "%s", vms.bytes);
    report_cell(table, "%s", effect_words[row->effect]);
    report_cell(table, "%s",
                row->effect == EFFECT_LASTING ? "until repair"
                : row->effect == EFFECT_NONE  ? ""
                                              : time_words(v, row->longest));
    report_row(table, NULL);
}

static int64_t work_of_trial(const struct scenario *scenario)
{
    int64_t work = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_guest *guest = &scenario->vms[i].guest;
        work += WORK_OF_VM;
        for (const struct scenario_io *io = guest->io;
             guest->io_count > 0 && io < guest->io + guest->io_count; io++) {
            work += io->requests_per_hour != QUANTITY_ABSENT
                        ? io->requests_per_hour / 3600 * (1 + (io->size_bytes >> 14))
                        : WORK_OF_UNPACED;
        }
        for (uint32_t k = 0; k < guest->ledger_count; k++) {
            work += guest->ledgers[k].batch * SIM_S / (guest->ledgers[k].every_ns + SIM_MS);
        }
    }
    return work;
}

/* For `scale: auto`. The write a second of each disk stands for N too, and has to stay a small part. */
static int64_t scale_of_trials(const struct scenario *scenario)
{
    const int64_t work = work_of_trial(scenario);
    return work > WORK_MAX / 4 ? scale_at_most(scenario, work / scenario->vm_count / 2) : 1;
}

/* Leaves out those that have an earlier twin, and returns how many remain. */
static uint32_t drop_twins(const struct scenario *scenario, struct single_failure *all,
                           uint32_t count)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t twin = 0;
        while (twin < kept && !single_failures_are_twins(scenario, &all[twin], &all[i])) {
            twin++;
        }
        if (twin == kept) {
            all[kept++] = all[i];
        }
    }
    return kept;
}

static void try_all(struct validator *v)
{
    struct arena *arena = &v->validation->arena;
    uint32_t count = 0, lasting = 0;
    struct single_failure *all = single_failures(v->scenario, arena, &count);
    const uint32_t listed = count;
    if (count > ALL_TRIALS_MAX && (v->only == NULL || strcmp(v->only, v->check->name) != 0)) {
        count = drop_twins(v->scenario, all, count);
    }
    if (v->scenario->vm_count == 0) {
        check_skip(v, "there is no VM that could notice");
        return;
    }
    if (v->only == NULL && work_of_trial(v->scenario) > WORK_MAX / count) {
        check_skip(v, WORDS(v, "takes long; --only failures tries %s%u",
                            count == listed ? "all " : "", count));
        return;
    }
    if (v->written->scale == SCALE_AUTO) {
        v->validation->scale = scale_of_trials(v->scenario);
    }
    struct rows rows = {arena_alloc(arena, sizeof(struct row) * count * EFFECT_LASTING), 0, count};
    struct series series = {0};
    const uint32_t longest =
        listed > ALL_TRIALS_MAX ? SERIES_MAX : 1; /* a large world takes long to build */
    for (const struct single_failure *each = all; each < all + count; each++) {
        struct noticed *vms = arena_alloc(arena, v->scenario->vm_count * sizeof *vms);
        const uint32_t rest = (uint32_t)(all + count - each);
        if ((series.left == 0 &&
             !start_series(v, &series, each, rest < longest ? rest : longest)) ||
            !try_failure(v, &series, each, vms)) {
            return;
        }
        for (enum effect effect = EFFECT_NONE; effect <= EFFECT_LASTING; effect++) {
            add_to_row(v, &rows, each, effect, vms);
        }
    }
    qsort(rows.items, rows.count, sizeof *rows.items, worst_first);
    struct report_table *table = check_listing(
        v, "single_failures",
        (const char *const[]){"single failure", "part", "VMs that notice", "effect", "for", NULL});
    for (const struct row *row = rows.items; row < rows.items + rows.count; row++) {
        print_row(v, table, row);
        lasting += row->effect == EFFECT_LASTING ? row->part_count : 0;
    }
    v->check->summary =
        WORDS(v, "tried %u %s; %u left VMs down", count,
              v->has_only_lone_hosts ? "without a cluster" : "single failures", lasting);
    if (count < listed) {
        v->check->summary =
            WORDS(v, "tried %u for %u like ones; %u left VMs down", count, listed, lasting);
    }
}

void check_single_failures(struct validator *v)
{
    if (v->has_only_lone_hosts) {
        setup_check_as_lone_hosts(v, try_all);
    } else {
        try_all(v);
    }
}
