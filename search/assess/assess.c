/* search/assess/assess.c - the stages of an assessment. */
#include "base/terminal.h"
#include "language/hosts/scenario_clusters.h"
#include "language/part_labels.h"
#include "language/product.h"
#include "language/scenario_assumptions.h"
#include "search/assess/cures.h"
#include "search/assess/findings.h"
#include "search/assess/questions.h"
#include "search/assess/remedies.h"
#include "search/assess/since.h"
#include "search/assess/trials.h"
#include "search/assess/variants.h"
#include "search/assess/weak_points.h"
#include "search/campaign/command_status.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

static void end_stage(struct assessment *a, const char *stage)
{
    a->stage = stage;
    if (a->options->on_stage != NULL && a->signal == 0) {
        a->options->on_stage(a->options->context, a);
    }
}

/* ---- what the assessment does not know ---- */

static void note_assumption(struct assessment *a, const struct scenario_assumption *assumption)
{
    const bool is_left_out = assumption->left_out != NULL;
    const struct assumption_case *first = assumption->case_count > 0 ? &assumption->cases[0] : NULL;
    const char *example = "";
    if (first != NULL && first->note != NULL) {
        example = first->parts.count > 0
                      ? SAY(a, " (%s%s: %s)", part_shown(a->base->scenario, first->parts.items[0]),
                            first->parts.count > 1 ? " and others" : "", first->note)
                      : SAY(a, " (%s)", first->note);
    }

    const char *sentence = SAY(a, "The scenario %s %s%s.", is_left_out ? "leaves out" : "guesses",
                               is_left_out ? assumption->left_out : assumption->guess, example);
    /* With these, an event may do harm that no run shows. */
    if (strcmp(assumption->name, "unread") == 0 || strcmp(assumption->name, "pool-failures") == 0) {
        LIST_ADD(a->arena, a->doubts, sentence);
    } else if (assumption->effect <= AFFECTS_PATHS) {
        LIST_ADD(a->arena, a->limits, sentence);
    }
}

static void note_limits(struct assessment *a)
{
    const struct scenario *scenario = a->base->scenario;
    const char *stand_in = product_stand_in_words(a->arena, scenario);
    if (stand_in != NULL) {
        LIST_ADD(a->arena, a->limits, stand_in);
    }
    LIST_ADD(a->arena, a->limits,
             "Most pairs of failures, parts that hang, restores from backups and the applications "
             "in the VMs were not tried.");
    if (scenario->site_count < 2) {
        LIST_ADD(a->arena, a->limits, "There is no second site, so its loss takes all VMs.");
    }
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        if (scenario->clusters[i].version == SCENARIO_VERSION_NONE) {
            LIST_ADD(a->arena, a->limits,
                     SAY(a,
                         "%s names no product that Orrery models, so it fails over faster than a "
                         "real one, and remedies have no commands.",
                         scenario->clusters[i].label.shown));
        }
    }
    for (uint32_t i = 0; i < scenario->assumption_count; i++) {
        note_assumption(a, &scenario->assumptions[i]);
    }
}

static void note_doubts(struct assessment *a)
{
    EACH_EVENT(event, a->base) {
        if (trials_doubt(a, event) != NULL) {
            LIST_ADD(a->arena, a->doubts, trials_doubt(a, event));
        }
    }
    if (a->base->has_failed_check) {
        LIST_ADD(a->arena, a->doubts,
                 "A check of the configuration could not be carried out; `validate` says why.");
    }
}

/* ---- the findings ---- */

static void describe_findings(struct assessment *a)
{
    findings_group(a);
    for (uint32_t i = 0; i < a->findings.count; i++) {
        struct assess_finding *finding = a->findings.items[i];
        findings_describe(a, finding);
        remedies_propose(a, finding);
        finding->remedy = finding->remedies.count > 0 ? &finding->remedies.items[0] : NULL;
    }
    findings_rank(a);
}

/* Runs the events of some kinds, and shows what all events so far have found. Those findings are thrown
 * away, and get no remedy, because a weak point such as a paused host may yet claim their harms. */
static void preview(struct assessment *a, const char *stage, uint32_t kinds)
{
    if (!trials_run_kinds(a, stage, kinds)) {
        return;
    }
    struct assessment early = *a;
    early.doubts = early.limits = (text_list){};
    LIST_ADD(a->arena, early.doubts, "Not all events have been run yet.");
    describe_findings(&early);
    for (uint32_t i = 0; i < early.findings.count; i++) {
        early.findings.items[i]->remedy = NULL;
    }
    end_stage(&early, "events");
    EACH_EVENT(event, a->base) {
        EACH_HARM(harm, event) {
            harm->finding = NULL;
        }
    }
}

static void find(struct assessment *a)
{
    trials_ask_kinds(a->base, UINT32_MAX);
    weak_points_ask(a);
    if (a->options->on_stage != NULL) {
        preview(a, "losing each host", EVENTS_OF(EVENT_HOST));
    }
    (void)trials_run(a, "running events");
    weak_points_add(a);
    (void)trials_run(a, "running pairs of events");
    weak_points_settle(a);
    cures_claim_harms(a);
    describe_findings(a);
    note_doubts(a);
}

/* Returns a new reference to the earlier findings. If another release has found them, its scenario is
 * assessed again, so that a change of the model is not taken for a change of the cluster. */
static json_t *earlier_findings(struct assessment *a) /* NOLINT(misc-no-recursion): one level */
{
    const json_t *earlier = a->options->earlier;
    const char *release = json_string_value(json_object_get(earlier, "orrery"));
    const char *text = json_string_value(json_object_get(earlier, "scenario"));
    if (text == NULL || release == NULL || strcmp(release, ORRERY_VERSION) == 0) {
        return json_incref(json_object_get(earlier, "findings"));
    }

    json_t *answers = json_pack("{s:O*}", "questions", json_object_get(earlier, "questions"));
    const struct assess_options options = {.name = "(the earlier scenario)",
                                           .text = text,
                                           .length = strlen(text),
                                           .scale = a->options->scale,
                                           .earlier = answers,
                                           .jobs = a->options->jobs,
                                           .on_progress = a->options->on_progress,
                                           .context = a->options->context};
    struct assessment *again = assess_run(&options, stderr);
    const bool is_whole = again != NULL && again->signal == 0 && again->doubts.count == 0;
    json_t *document = is_whole ? assess_json(again, false) : NULL;
    json_t *findings = json_incref(json_object_get(is_whole ? document : earlier, "findings"));
    LIST_ADD(a->arena, a->limits,
             is_whole
                 ? SAY(a, "The earlier cluster was assessed again, because Orrery %s had done it.",
                       release)
                 : SAY(a, "Orrery %s found the earlier findings, so some changes may be Orrery's.",
                       release));
    if (again != NULL && again->signal != 0) {
        a->signal = again->signal;
    }
    json_decref(document);
    assess_free(again);
    json_decref(answers);
    return findings;
}

static struct assess_finding *chosen_finding(const struct assessment *a, const char *option,
                                             const char *name, FILE *errors)
{
    struct assess_finding *finding = findings_find(a, name);
    if (finding == NULL) {
        terminal_print(errors, "orrery: %s %s: no finding has this number or key%s\n", option, name,
                       a->findings.count > 0 ? "; there are" : "");
    }
    for (uint32_t i = 0; i < a->findings.count && finding == NULL; i++) {
        terminal_print(errors, "  %2u  %s\n", i + 1, a->findings.items[i]->key);
    }
    return finding;
}

static bool take_choices(struct assessment *a, FILE *errors)
{
    const struct assess_options *options = a->options;
    for (uint32_t i = 0; i < options->accepted_count; i++) {
        struct assess_finding *finding =
            chosen_finding(a, "--accept", options->accepted[i], errors);
        if (finding == NULL) {
            return false;
        }
        finding->is_accepted = true;
        finding->accepted_as = NULL;
    }
    if (options->opened != NULL) {
        a->opened = chosen_finding(a, "--finding", options->opened, errors);
    }
    return options->opened == NULL || a->opened != NULL;
}

static void go_deeper(struct assessment *a)
{
    const enum assess_depth depth = a->options->depth;
    if (depth >= ASSESS_REMEDIES || a->opened != NULL) {
        cures_try(a, depth >= ASSESS_REMEDIES ? NULL : a->opened);
        end_stage(a, "remedies");
    }
    if (depth >= ASSESS_REMEDIES) {
        questions_try(a);
        end_stage(a, "questions");
    }
    if (depth == ASSESS_PROOFS || a->opened != NULL) {
        cures_prove(a, depth == ASSESS_PROOFS ? NULL : a->opened);
        end_stage(a, "proofs");
    }
}

/* NOLINTNEXTLINE(misc-no-recursion): the earlier scenario has no earlier one */
struct assessment *assess_run(const struct assess_options *options, FILE *errors)
{
    struct assessment *a = checked_calloc(1, sizeof *a);
    a->arena = checked_calloc(1, sizeof *a->arena);
    a->options = options;
    arena_init(a->arena);
    if (!variants_open(a, errors) || !questions_open(a, errors)) {
        assess_free(a);
        return NULL;
    }

    end_stage(a, "layout");
    note_limits(a);
    find(a);
    if (json_object_get(options->earlier, "findings") != NULL) {
        json_t *findings = earlier_findings(a);
        since_mark_changes(a, findings);
        json_decref(findings);
    }
    if (a->signal == 0 && !take_choices(a, errors)) {
        assess_free(a);
        return NULL;
    }
    end_stage(a, "findings");
    go_deeper(a);
    return a;
}

void assess_free(struct assessment *assessment)
{
    if (assessment == NULL) {
        return;
    }
    for (uint32_t i = 0; i < assessment->variants.count; i++) {
        scenario_free(assessment->variants.items[i]->scenario);
    }
    arena_close(assessment->arena);
    free(assessment->arena);
    free(assessment);
}
