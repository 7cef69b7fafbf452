#include "search/assess/questions.h"

#include "base/quantity.h"
#include "base/terminal.h"
#include "checks/service/run_service.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/part_labels.h"
#include "language/rules/cluster_networks.h"
#include "language/rules/timeline_rules.h"
#include "language/scenario_assumptions.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "search/assess/blame.h"
#include "search/assess/cures.h"
#include "search/assess/events.h"
#include "search/assess/trials.h"
#include "search/assess/variants.h"
#include "search/assess/words.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

#define LETTERS            26U
#define REBOOT_NS          (300 * SIM_S)
#define DECISION_NS        (300 * SIM_S)
#define BOOT_NS            (60 * SIM_S)
#define LONGEST_ANSWER_NS  (24 * 3600 * SIM_S)
#define SLOW_LINE_BPS      INT64_C(50'000'000)
#define SLOW_NETWORK_BPS   INT64_C(1'000'000'000)
#define LARGEST_SCALE      1024
#define NOTABLE_CHANGE_DIV 33 /* About 3 %. */

/* A variant in the making. */
struct draft {
    const struct scenario *scenario; /* Without answers. */
    text_list sets;
    struct assess_terms terms;
};

struct question_row {
    const char *name;
    enum quantity_kind kind;
    /* The statement is the part's name if there is one, these words, and the value. */
    const char *words;
    const char *section, *key; /* Where the answer goes, unless there is `apply`. */
    void (*apply)(const struct assessment *a, struct draft *draft, int64_t value);
    uint32_t events; /* The kinds of events on which it is tried. */
};

static bool has_guessed_boot(const struct scenario *scenario, uint32_t vm)
{
    return run_service_lacks_boot_time(&scenario->vms[vm]) ||
           (assumption_holds_for(scenario, "boot-time", (struct scenario_part){SCENARIO_VM, vm}) &&
            scenario->vms[vm].migration != SCENARIO_MIGRATES_BY_RESTART);
}

static void apply_boot(const struct assessment *a, struct draft *draft, int64_t value)
{
    char text[QUANTITY_TEXT_BYTES];
    for (uint32_t i = 0; i < draft->scenario->vm_count; i++) {
        const struct scenario_vm *vm = &draft->scenario->vms[i];
        if (has_guessed_boot(draft->scenario, i) && vm->failover.boot_ns != value) {
            LIST_ADD(a->arena, draft->sets,
                     SAY(a, "vms.%s.failover.boot-time=%s", vm->name,
                         quantity_print(QUANTITY_TIME, value, text)));
        }
    }
}

/* The default counts as a guess too. */
static bool has_guessed_reboot(const struct scenario *scenario, uint32_t cluster)
{
    return scenario->clusters[cluster].reboot_ns == REBOOT_NS ||
           assumption_holds_for(scenario, "reboot",
                                (struct scenario_part){SCENARIO_CLUSTER, cluster});
}

static void apply_reboot(const struct assessment *a, struct draft *draft, int64_t value)
{
    char text[QUANTITY_TEXT_BYTES];
    for (uint32_t i = 0; i < draft->scenario->cluster_count; i++) {
        if (has_guessed_reboot(draft->scenario, i)) {
            LIST_ADD(a->arena, draft->sets,
                     SAY(a, "clusters.%s.reboot=%s", draft->scenario->clusters[i].name,
                         quantity_print(QUANTITY_TIME, value, text)));
        }
    }
}

static void apply_decision(const struct assessment *, struct draft *draft, int64_t value)
{
    draft->terms.decision_ns = value;
}

enum { ASK_SWITCHES, ASK_CONTROLLERS, ASK_REBOOT, ASK_DECISION, ASK_BOOT, ASK_LINE, ASK_RATE };
static const struct question_row question_rows[] = {
    [ASK_SWITCHES] = {"switches", QUANTITY_COUNT, "has", "networks", "switches", NULL,
                      EVENTS_OF(EVENT_SWITCH)},
    [ASK_CONTROLLERS] = {"controllers", QUANTITY_COUNT, "has", "sans", "controllers", NULL,
                         EVENTS_OF(EVENT_CONTROLLER)},
    [ASK_REBOOT] = {"reboot", QUANTITY_TIME, "a host is patched and rebooted in", NULL, NULL,
                    apply_reboot, EVENTS_OF(EVENT_PATCH)},
    [ASK_DECISION] = {"decision", QUANTITY_TIME, "you fail a lost site over after", NULL, NULL,
                      apply_decision, EVENTS_OF(EVENT_SITE)},
    [ASK_BOOT] = {"boot-time", QUANTITY_TIME, "a VM boots in", NULL, NULL, apply_boot,
                  EVENTS_OF(EVENT_HOST)},
    [ASK_LINE] = {"line", QUANTITY_RATE, "carries", "lines", "rate", NULL, EVENTS_OF(EVENT_SITE)},
    [ASK_RATE] = {"rate", QUANTITY_RATE, "carries", "networks", "rate", NULL,
                  EVENTS_OF(EVENT_PATCH)},
};

/* ---- the guesses ---- */

static const char *value_words(const struct assessment *a, const struct question_row *row,
                               int64_t value)
{
    char text[QUANTITY_TEXT_BYTES];
    return SAY(a, "%s", quantity_print(row->kind, value, text));
}

static void set_value(const struct assessment *a, const struct scenario *scenario,
                      struct question *question, int64_t value)
{
    const struct question_row *row = question->row;
    const bool has_part = question->part.kind != SCENARIO_NO_PART;
    const char *figure =
        row->kind == QUANTITY_TIME ? words_time(a, value) : value_words(a, row, value);
    if (row->kind == QUANTITY_COUNT) {
        const bool are_switches = row == &question_rows[ASK_SWITCHES];
        const char *one = are_switches ? "switch" : "controller";
        figure = SAY(a, "%s %s", figure, value == 1 ? one : row->name);
    }
    question->value = value_words(a, row, value);
    question->statement = SAY(a, "%s%s%s %s", has_part ? part_shown(scenario, question->part) : "",
                              has_part ? " " : "", row->words, figure);
}

static void add_guess(struct assessment *a, const struct scenario *scenario, int kind,
                      struct scenario_part part, int64_t value, int64_t other)
{
    const struct question_row *row = &question_rows[kind];
    const uint32_t number = a->questions.count;
    struct question question = {
        .letter = number < LETTERS ? SAY(a, "%c", 'A' + number)
                                   : SAY(a, "%c%u", 'A' + (number % LETTERS), number / LETTERS),
        .key = part.kind != SCENARIO_NO_PART
                   ? SAY(a, "%s/%s", row->name, scenario_part_name(scenario, part))
                   : row->name,
        .row = row,
        .part = part,
        .other = value_words(a, row, other),
        .other_words =
            row->kind == QUANTITY_TIME ? words_time(a, other) : value_words(a, row, other)};
    set_value(a, scenario, &question, value);
    LIST_ADD(a->arena, a->questions, question);
}

/* Returns whether the export does not say how many switches the network has. */
static bool has_guessed_switches(const struct scenario *scenario, uint32_t index)
{
    const struct scenario_part part = {SCENARIO_NETWORK, index};
    if (scenario_team_size(&scenario->networks[index].team) > 1) {
        return assumption_holds_for(scenario, "teams", part) ||
               assumption_holds_for(scenario, "network-layout", part);
    }
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        if (nics_include(&scenario->nodes[i].nics, index) &&
            assumption_holds_for(scenario, "host-nics", (struct scenario_part){SCENARIO_NODE, i})) {
            return true;
        }
    }
    return false;
}

static void list_structures(struct assessment *a, const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        const struct scenario_network *network = &scenario->networks[i];
        const struct scenario_part part = {SCENARIO_NETWORK, i};
        if (has_guessed_switches(scenario, i)) {
            add_guess(a, scenario, ASK_SWITCHES, part, max_i64(network->switches, 1),
                      network->switches > 1 ? 1 : 2);
        }
    }
    for (uint32_t i = 0; i < scenario->array_count; i++) {
        const struct scenario_part part = {SCENARIO_SAN, i};
        const int64_t controllers = scenario->sans[i].controllers;
        if (assumption_holds_for(scenario, "storage-hardware", part)) {
            add_guess(a, scenario, ASK_CONTROLLERS, part, controllers, controllers > 1 ? 1 : 2);
        }
    }
}

static void list_times(struct assessment *a, const struct scenario *scenario)
{
    const struct scenario_part none = {};
    bool has_plan = false;
    bool has_boot = false;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        has_plan |= events_remote_replica(scenario, i) != NULL;
        has_boot |= has_guessed_boot(scenario, i);
    }
    bool has_reboot = false;
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        has_reboot |= has_guessed_reboot(scenario, i);
    }
    if (has_reboot) {
        add_guess(a, scenario, ASK_REBOOT, none, REBOOT_NS, 2 * REBOOT_NS);
    }
    if (has_plan) {
        add_guess(a, scenario, ASK_DECISION, none, DECISION_NS, 2 * DECISION_NS);
    }
    if (has_boot) {
        add_guess(a, scenario, ASK_BOOT, none, BOOT_NS, 2 * BOOT_NS);
    }
}

static void list_rates(struct assessment *a, const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->line_count; i++) {
        const struct scenario_part part = {SCENARIO_LINE, i};
        if (assumption_holds_for(scenario, "lines", part)) {
            add_guess(a, scenario, ASK_LINE, part, scenario->lines[i].rate_bps, SLOW_LINE_BPS);
        }
    }
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        const struct scenario_part part = {SCENARIO_NETWORK, i};
        bool carries_migrations = false;
        for (uint32_t k = 0; k < scenario->cluster_count; k++) {
            carries_migrations |= cluster_migration_rank(scenario, &scenario->clusters[k], i) == 1;
        }
        if (carries_migrations && assumption_holds_for(scenario, "network-rate", part)) {
            add_guess(a, scenario, ASK_RATE, part, scenario->networks[i].rate_bps,
                      SLOW_NETWORK_BPS);
        }
    }
}

/* ---- answers ---- */

/* Puts a value of the question into the draft. Returns NULL, or what is wrong with the value. */
static const char *apply(const struct assessment *a, struct draft *draft,
                         const struct question *question, const char *text, int64_t *value)
{
    const struct question_row *row = question->row;
    char error[QUANTITY_ERROR_BYTES];
    if (!quantity_parse(row->kind, text, value, error)) {
        return SAY(a, "%s", error);
    }
    if (row->kind == QUANTITY_TIME && (*value < SIM_S || *value > LONGEST_ANSWER_NS)) {
        return "a time from 1s to 24h is expected";
    }

    if (row->apply != NULL) {
        row->apply(a, draft, *value);
    } else {
        LIST_ADD(a->arena, draft->sets,
                 SAY(a, "%s.%s.%s=%s", row->section,
                     scenario_part_name(draft->scenario, question->part), row->key,
                     value_words(a, row, *value)));
    }

    /* A host needs a second NIC to reach a second switch. */
    if (row == &question_rows[ASK_SWITCHES] && *value > 1) {
        const struct scenario_network *network = &draft->scenario->networks[question->part.index];
        if (scenario_team_size(&network->team) < 2) {
            LIST_ADD(a->arena, draft->sets, SAY(a, "networks.%s.team=2", network->name));
        }
    }
    return NULL;
}

static struct question *question_named(const struct assessment *a, const char *name, size_t length)
{
    for (uint32_t i = 0; i < a->questions.count; i++) {
        struct question *question = &a->questions.items[i];
        const char *own = SAY(a, "%.*s", (int)length, name);
        if (strcmp(question->key, own) == 0 || strcasecmp(question->letter, own) == 0) {
            return question;
        }
    }
    return NULL;
}

static const char *answer(struct assessment *a, struct draft *draft, struct question *question,
                          const char *text)
{
    int64_t value = 0;
    const char *error = apply(a, draft, question, text, &value);
    if (error == NULL) {
        question->is_answered = true;
        set_value(a, draft->scenario, question, value);
    }
    return error;
}

/* An earlier answer about a part that has gone, or that is no guess any more, is set aside. */
static void take_earlier_answers(struct assessment *a, struct draft *draft)
{
    const json_t *questions = json_object_get(a->options->earlier, "questions");
    for (size_t i = 0; i < json_array_size(questions); i++) {
        const json_t *each = json_array_get(questions, i);
        const char *key = json_string_value(json_object_get(each, "key"));
        const char *value = json_string_value(json_object_get(each, "value"));
        if (key == NULL || value == NULL || !json_is_true(json_object_get(each, "answered"))) {
            continue;
        }
        struct question *question = question_named(a, key, strlen(key));
        if (question == NULL || answer(a, draft, question, value) != NULL) {
            LIST_ADD(a->arena, a->limits,
                     SAY(a, "The earlier answer %s=%s no longer applies.", key, value));
        }
    }
}

static bool take_given_answers(struct assessment *a, struct draft *draft, FILE *errors)
{
    for (uint32_t i = 0; i < a->options->answer_count; i++) {
        const char *given = a->options->answers[i];
        const size_t length = strcspn(given, "=");
        struct question *question = question_named(a, given, length);
        const char *error = question == NULL || given[length] != '='
                                ? "it has to be LETTER=VALUE, for one of these guesses"
                                : answer(a, draft, question, given + length + 1);
        if (error == NULL) {
            continue;
        }
        terminal_print(errors, "orrery: --answer %s: %s\n", given, error);
        for (uint32_t k = 0; k < a->questions.count && (question == NULL || given[length] != '=');
             k++) {
            const struct question *each = &a->questions.items[k];
            terminal_print(errors, "  %s=%s  %s\n", each->letter, each->value, each->statement);
        }
        return false;
    }
    return true;
}

static struct draft draft_of(const struct assessment *a, struct assess_terms terms)
{
    return (struct draft){.scenario = a->variants.items[0]->scenario, .terms = terms};
}

bool questions_open(struct assessment *a, FILE *errors)
{
    const struct assess_terms terms = {.scale = a->options->scale > 0 ? a->options->scale
                                                                      : LARGEST_SCALE,
                                       .decision_ns = DECISION_NS};
    a->base = variant_new(a, NULL, (text_list){}, terms);
    if (a->base->scenario != NULL) {
        list_structures(a, a->base->scenario);
        list_times(a, a->base->scenario);
        list_rates(a, a->base->scenario);

        struct draft draft = draft_of(a, terms);
        apply_boot(a, &draft, BOOT_NS);
        take_earlier_answers(a, &draft);
        if (!take_given_answers(a, &draft, errors)) {
            return false;
        }
        a->base = variant_new(a, NULL, draft.sets, draft.terms);
    }
    if (a->base->scenario == NULL) {
        terminal_print(errors, "orrery: %s cannot be assessed with these answers: %s\n",
                       a->options->name, a->base->refusal);
    }
    return a->base->scenario != NULL;
}

/* ---- whether a guess matters ---- */

static sim_time longest_time(const struct assess_event *event)
{
    sim_time most = event->outcome != NULL ? event->outcome->head.took : 0;
    EACH_HARM(harm, event) {
        most = max_i64(most, harm->effect == EFFECT_RETURNS ? harm->amount : 0);
    }
    return most;
}

/* Returns the events of the guess's part, or else the one of its kinds that has the longest time. */
static family_list families_of(const struct assessment *a, const struct question *question)
{
    family_list families = {};
    const struct assess_event *longest = NULL;
    EACH_EVENT(event, a->base) {
        if ((question->row->events & EVENTS_OF(event->family.kind)) == 0) {
            continue;
        }
        if (family_is(event->family, (struct family){event->family.kind, question->part})) {
            family_list_add_once(a->arena, &families, event->family);
        } else if (longest == NULL || longest_time(event) > longest_time(longest)) {
            longest = event;
        }
    }
    if (families.count == 0 && longest != NULL && question->row->kind != QUANTITY_COUNT) {
        LIST_ADD(a->arena, families, longest->family);
    }
    return families;
}

static bool differs(sim_time one, sim_time other)
{
    return llabs(one - other) > max_i64(max_i64(one, other) / NOTABLE_CHANGE_DIV, SIM_S);
}

static const struct assess_event *first_run(const struct variant *variant)
{
    EACH_EVENT(event, variant) {
        if (event->outcome != NULL) {
            return event;
        }
    }
    return NULL;
}

/* Compares the variant of a question with the base. Each question is tried on one family. */
static void judge_question(struct assessment *a, struct question *question)
{
    const struct assess_event *tried = first_run(question->variant);
    if (tried == NULL) {
        return;
    }
    const family_list families = families_of(a, question);
    const struct tally before = tally_of(a, a->base, (struct harm_filter){.families = &families});
    struct tally after = tally_of(a, question->variant, (struct harm_filter){});
    bool has_other_vms = false;
    bool has_other_times = false;
    for (enum assess_effect effect = 0; effect < EFFECTS; effect++) {
        const bool are_others = before.of[effect].vms.count != after.of[effect].vms.count;
        const bool is_changed =
            effect != EFFECT_STOPS_REPLICA &&
            (are_others || differs(before.of[effect].most, after.of[effect].most));
        has_other_vms |= is_changed && are_others;
        has_other_times |= is_changed;
        if (!is_changed) {
            after.of[effect].events = 0;
        }
    }

    const char *words = words_tally(a, &after, 1);
    const char *then = NULL;
    if (trials_doubt(a, tried) != NULL) {
        then = SAY(a, "it is not known what happens if %s", tried->title);
    } else if (has_other_vms || (has_other_times && tried->family.kind != EVENT_PATCH)) {
        then = SAY(a, "%s if %s", words != NULL ? words : "no VM is harmed",
                   tried->family.kind == EVENT_SWITCH || tried->family.kind == EVENT_CONTROLLER
                       ? "one dies"
                       : tried->title);
    }
    EACH_EVENT(event, a->base) {
        if (then == NULL && family_is(event->family, tried->family) && event->outcome != NULL &&
            differs(event->outcome->head.took, tried->outcome->head.took)) {
            then = SAY(a, "patch night takes %s", words_time(a, tried->outcome->head.took));
        }
    }
    question->consequence =
        then != NULL ? SAY(a, "with %s, %s", question->other_words, then) : NULL;
    question->changed = has_other_vms ? families : (family_list){};
}

text_list questions_behind(const struct assessment *a, family_list families)
{
    text_list letters = {};
    for (uint32_t i = 0; i < a->questions.count; i++) {
        const struct question *question = &a->questions.items[i];
        if (question->changed.count > 0 && family_list_has(families, question->changed.items[0])) {
            LIST_ADD(a->arena, letters, question->letter);
        }
    }
    return letters;
}

/* A finding rests on a guess if one of its harms vanishes with the other value. */
static void mark_findings(struct assessment *a, const struct question *question)
{
    EACH_EVENT(event, a->base) {
        EACH_HARM(harm, event) {
            struct assess_finding *finding = harm->finding;
            if (finding == NULL || !family_list_has(question->changed, event->family) ||
                cures_find_again(question->variant, event->family, harm) != NULL) {
                continue;
            }
            if (finding->guesses.count == 0 ||
                finding->guesses.items[finding->guesses.count - 1] != question->letter) {
                LIST_ADD(a->arena, finding->guesses, question->letter);
            }
        }
    }
}

void questions_try(struct assessment *a)
{
    for (uint32_t i = 0; i < a->questions.count; i++) {
        struct question *question = &a->questions.items[i];
        struct draft draft = draft_of(a, a->base->terms);
        int64_t value = 0;
        if (!question->is_answered && apply(a, &draft, question, question->other, &value) == NULL) {
            question->variant = variant_new(a, a->base, draft.sets, draft.terms);
            trials_ask(question->variant, families_of(a, question));
        }
    }
    if (!trials_run(a, "varying guesses")) {
        return;
    }

    for (uint32_t i = 0; i < a->questions.count; i++) {
        if (a->questions.items[i].variant != NULL) {
            judge_question(a, &a->questions.items[i]);
            mark_findings(a, &a->questions.items[i]);
        }
    }
}
