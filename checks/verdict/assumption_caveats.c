/* checks/verdict/assumption_caveats.c - decides which assumptions bear on a run, and words them. */
#include "checks/verdict/assumption_caveats.h"

#include "checks/judge/cluster/judge_patch.h"
#include "checks/judge/judge_item.h"
#include "checks/verdict/caveat.h"
#include "language/expression/expectation_reads.h"
#include "language/hosts/scenario_clusters.h"
#include "language/scale/scale.h"
#include "language/scenario_assumptions.h"
#include "language/timeline/fault_parts.h"
#include "language/timeline/item.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

#define NAMES_MAX 3U /* A clause names this many parts, and counts the rest. */

/* What has happened in a run. */
enum activity {
    RAN = 1 << 0,
    MOVED = 1 << 1,   /* A VM was to move. */
    STOPPED = 1 << 2, /* A VM was stopped or restarted. */
    LOST_PART = 1 << 3,
    LOST_PATH = 1 << 4,
    USED_DISKS = 1 << 5,
    HAD_TRAFFIC = 1 << 6,
    ASKED_LOAD = 1 << 7,
    GREW = 1 << 8,    /* A VM asked for other memory. */
    PATCHED = 1 << 9, /* A patch has begun that has the `reboot` of its cluster. */
};

static const struct {
    uint32_t activities; /* An assumption bears on a run with any of these. */
    bool is_per_vm;      /* For a VM, only what has happened to that VM counts. */
} bearings[ASSUMPTION_EFFECTS] = {
    [AFFECTS_RESTARTS] = {MOVED, true},
    [AFFECTS_EVERYTHING] = {RAN, false},
    [AFFECTS_PLACEMENT] = {MOVED | STOPPED | GREW | LOST_PART, false},
    [AFFECTS_REDUNDANCY] = {LOST_PART, false},
    [AFFECTS_MOVES] = {MOVED, true},
    [AFFECTS_FAILOVER] = {LOST_PART, false},
    [AFFECTS_PATHS] = {LOST_PATH | HAD_TRAFFIC, false},
    [AFFECTS_STORAGE] = {LOST_PATH | USED_DISKS, false},
    [AFFECTS_PATCHES] = {PATCHED, false},
    [AFFECTS_SPEED] = {MOVED | USED_DISKS | HAD_TRAFFIC, true},
    [AFFECTS_BOOTS] = {STOPPED, true},
    [AFFECTS_LOAD] = {HAD_TRAFFIC | ASKED_LOAD, false},
};

struct survey {
    const struct scenario *scenario;
    uint32_t whole; /* A set of activities. */
    uint32_t *vms;  /* The same for each VM, or NULL if anything may happen to each. */
};

/* ---- what has happened ---- */

/* Notes activities for the whole, and for `vm` unless that is SIM_NONE. */
static void mark(struct survey *survey, uint32_t vm, uint32_t activities)
{
    survey->whole |= activities;
    if (vm < survey->scenario->vm_count) {
        survey->vms[vm] |= activities;
    }
}

static void mark_broken(void *survey, struct scenario_part part)
{
    mark(survey, SIM_NONE, part.kind == SCENARIO_NODE || part.kind == SCENARIO_VM ? 0 : LOST_PATH);
}

static uint32_t activities_of(const struct scenario_item *item)
{
    switch (item->kind) {
    case SCENARIO_PING:
    case SCENARIO_REQUEST:
    case SCENARIO_BULK:
    case SCENARIO_VIDEO:
        return HAD_TRAFFIC;
    case SCENARIO_MIGRATE:
    case SCENARIO_MOVE_VM:
    case SCENARIO_DRAIN:
    case SCENARIO_RETURN:
        return MOVED;
    case SCENARIO_QUICK_MIGRATE:
        return MOVED | USED_DISKS;
    case SCENARIO_PATCH:
        return MOVED | LOST_PART;
    case SCENARIO_FAULT:
        return fault_targets(&item->action.fault).count > 0 ? LOST_PART : LOST_PART | LOST_PATH;
    case SCENARIO_POWER:
    case SCENARIO_SHUT_DOWN:
    case SCENARIO_EVICT:
    case SCENARIO_RESTART:
    case SCENARIO_FAIL_OVER:
        return item_target_vm(item) != SIM_NONE ? STOPPED : LOST_PART;
    case SCENARIO_SET_MEMORY:
    case SCENARIO_DEMAND:
        return GREW;
    case SCENARIO_CANCEL:
    case SCENARIO_POST_COPY:
    case SCENARIO_PAUSE_NODE:
    case SCENARIO_RESUME_NODE:
    case SCENARIO_PREFER:
    case SCENARIO_SET_MIGRATION:
    case SCENARIO_CONFIGURE:
        return 0;
    default:
        return item_is_order(item) ? USED_DISKS : 0;
    }
}

static void survey_item(struct survey *survey, const struct judge *judge, uint32_t index)
{
    const struct scenario_item *item = &survey->scenario->timeline[index];
    mark(survey, item_target_vm(item), activities_of(item));
    if (scale_item_copies(survey->scenario, item)) {
        mark(survey, SIM_NONE, USED_DISKS);
    }

    if (item->kind == SCENARIO_FAULT) {
        fault_each_part(&item->action.fault, FAULT_ROLE_TARGET | FAULT_ROLE_CUT, mark_broken,
                        survey);
    } else if (item->kind == SCENARIO_POWER) {
        item_each_part(item, mark_broken, survey);
    } else if (item->kind == SCENARIO_PATCH &&
               item_quantity(item, "reboot") ==
                   survey->scenario->clusters[item_index(item, "cluster")].reboot_ns) {
        mark(survey, SIM_NONE, PATCHED);
    }

    const struct judge_item *facts = judge_item(judge, index);
    for (uint32_t i = 0; i < facts->stay_count; i++) {
        mark(survey, facts->stays[i].vm, MOVED);
    }
}

/* Notes what the cluster has done to VMs by itself, or for a patch. */
static void survey_cluster(struct survey *survey, const struct judge *judge)
{
    for (const struct outage *o = judge_outages(judge); o != NULL; o = o->next) {
        mark(survey, o->vm, o->cause != OUTAGE_PAUSE || o->restarted ? STOPPED : 0);
    }
    for (const struct own_move *m = judge_own_moves(judge); m != NULL; m = m->next) {
        mark(survey, m->vm, MOVED);
    }
    for (const struct patched_node *n = judge_patched_nodes(judge); n != NULL; n = n->next) {
        for (const struct patch_stay *stay = n->stays; stay != NULL; stay = stay->next) {
            mark(survey, stay->vm, MOVED);
        }
    }
}

/* Notes the work of guests that the expectations ask about. */
static void survey_expectations(struct survey *survey)
{
    static const struct {
        const char *properties;
        enum activity activity;
    } questions[] = {{"io.*", USED_DISKS},
                     {"ledger.*", USED_DISKS},
                     {"free", USED_DISKS},
                     {"processor-time", ASKED_LOAD},
                     {"stolen-time", ASKED_LOAD}};

    for (size_t i = 0; i < ARRAY_LENGTH(questions); i++) {
        if (any_expectation_reads(survey->scenario, ANY_PART, questions[i].properties)) {
            mark(survey, SIM_NONE, questions[i].activity);
        }
    }
}

/* Returns what has happened in a run. The caller frees `vms`. */
static struct survey survey_run(const struct scenario *scenario, const struct judge *judge)
{
    struct survey survey = {scenario, scenario->standby_count > 0 ? RAN | USED_DISKS : RAN,
                            checked_calloc(scenario->vm_count + 1, sizeof *survey.vms)};

    for (uint32_t i = scenario->state_item_count; i < scenario->item_count; i++) {
        if (judge_action_start(judge, i) != SIM_NEVER) {
            survey_item(&survey, judge, i);
        }
    }
    survey_cluster(&survey, judge);
    survey_expectations(&survey);
    return survey;
}

/* ---- the caveats ---- */

/* The parts of an assumption that a run has met. */
struct met {
    const char *note; /* The note of the first case that the run has met, or NULL. */
    const char *names[NAMES_MAX];
    uint32_t name_count, case_count;
    uint32_t other_count; /* The cases that the clause only counts. */
};

static void add_name(struct met *met, const char *name)
{
    for (uint32_t i = 0; i < met->name_count && i < NAMES_MAX; i++) {
        if (met->names[i] == name) {
            return;
        }
    }
    if (met->name_count++ < NAMES_MAX) {
        met->names[met->name_count - 1] = name;
    }
}

/* Adds a case of an assumption to `met` if the case bears on the run. The clause of a guess names the
 * parts of all its cases together. A case that has no parts, or leaves something out, is described by
 * its note. The clause has room only for the first note, and counts the cases with other notes. */
static void add_case(struct met *met, const struct survey *survey,
                     const struct scenario_assumption *assumption,
                     const struct assumption_case *one)
{
    const bool is_per_vm = bearings[assumption->effect].is_per_vm && survey->vms != NULL;
    const char *note = assumption->left_out != NULL || one->parts.count == 0 ? one->note : NULL;
    const bool is_told =
        met->case_count == 0 ||
        (note != NULL && met->note != NULL ? strcmp(note, met->note) == 0 : note == met->note);
    bool is_met = one->parts.count == 0;

    for (uint32_t i = 0; i < one->parts.count; i++) {
        const struct scenario_part part = one->parts.items[i];
        if (is_per_vm && part.kind == SCENARIO_VM &&
            (survey->vms[part.index] & bearings[assumption->effect].activities) == 0) {
            continue;
        }
        is_met = true;
        if (is_told) {
            add_name(met, scenario_part_name(survey->scenario, part));
        }
    }

    if (is_met && met->case_count++ == 0) {
        met->note = note;
    }
    met->other_count += is_met && !is_told;
}

static void add_names(struct report_text *text, const struct met *met, const char *before,
                      const char *after)
{
    for (uint32_t i = 0; i < met->name_count && i < NAMES_MAX; i++) {
        report_add(text, "%s%s", i == 0 ? before : ", ", met->names[i]);
    }
    if (met->name_count > NAMES_MAX) {
        report_add(text, " and %u more", met->name_count - NAMES_MAX);
    }
    report_add(text, "%s", met->name_count > 0 ? after : "");
}

/* Returns a clause such as "the scenario guesses the memory of hosts (hv1, hv2)", or "for db the
 * scenario leaves out its replica". */
static struct report_text clause_of(const struct scenario_assumption *assumption,
                                    const struct met *met)
{
    struct report_text text = {0};
    const char *note = met->note != NULL ? met->note : "";
    const int length = (int)strcspn(note, ";");
    if (assumption->guess != NULL) {
        report_add(&text, "the scenario guesses %s%s%.*s", assumption->guess,
                   length > 0 ? ": " : "", length, note);
        add_names(&text, met, " (", ")");
    } else {
        add_names(&text, met, "for ", " ");
        report_add(&text, "the scenario leaves out %s%.*s", length > 0 ? "" : assumption->left_out,
                   length, note);
    }

    if (met->other_count > 0) {
        report_add(&text, ", and %u more of this kind", met->other_count);
    }
    return text;
}

static enum caveat_kind kind_of(const struct scenario_assumption *assumption)
{
    return assumption->guess != NULL ? CAVEAT_GUESS : CAVEAT_LEFT_OUT;
}

static void add_caveat(struct verdict_list *list, const struct survey *survey,
                       const struct scenario_assumption *assumption)
{
    struct met met = {0};
    for (uint32_t i = 0; i < assumption->case_count; i++) {
        add_case(&met, survey, assumption, &assumption->cases[i]);
    }
    if (met.case_count > 0 || assumption->case_count == 0) {
        const struct report_text clause = clause_of(assumption, &met);
        caveat_add(list, kind_of(assumption), assumption->name, clause.bytes);
    }
}

void assumption_caveats_add(struct verdict_list *list, const struct scenario *scenario,
                            const struct judge *judge)
{
    if (scenario->assumption_count == 0) {
        return;
    }
    const struct survey survey =
        judge != NULL ? survey_run(scenario, judge) : (struct survey){scenario, UINT32_MAX, NULL};

    for (enum assumption_effect effect = 0; effect < ASSUMPTION_EFFECTS; effect++) {
        for (uint32_t i = 0; i < scenario->assumption_count; i++) {
            if (scenario->assumptions[i].effect == effect &&
                (survey.whole & bearings[effect].activities) != 0) {
                add_caveat(list, &survey, &scenario->assumptions[i]);
            }
        }
    }
    free(survey.vms);
}

const struct scenario_assumption *assumption_of_caveat(const struct scenario *scenario,
                                                       const struct verdict_result *caveat)
{
    for (uint32_t i = 0; i < scenario->assumption_count; i++) {
        const struct scenario_assumption *each = &scenario->assumptions[i];
        if (kind_of(each) == caveat_kind_of(caveat->name) &&
            strcmp(each->name, caveat_subject(caveat)) == 0) {
            return each;
        }
    }
    return NULL;
}
