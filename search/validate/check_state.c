/* search/validate/check_state.c - reports what is wrong with the cluster today (language/state.h). */
#include "language/part_labels.h"
#include "language/product.h"
#include "language/scenario_assumptions.h"
#include "language/storage/scenario_storage.h"
#include "search/validate/checks.h"

#include <ctype.h>
#include <string.h>

void state_survey(struct validator *v)
{
    struct validation *validation = v->validation;
    const struct scenario *scenario = v->whole;
    if (scenario == NULL) {
        return;
    }
    validation->blemishes = state_blemishes(&validation->arena, scenario);
    validation->export_words = state_export_words(&validation->arena, scenario);
    validation->stand_in_words = product_stand_in_words(&validation->arena, scenario);
    v->is_imported = state_is_imported(scenario);
}

/* In a file that is written by hand, other checks give the keys that mend a setting. A redirected
 * volume is always left to the check that has mounted it. */
static bool is_reported(const struct validator *v, const struct blemish *blemish)
{
    return blemish->kind != BLEMISH_REDIRECTED && (v->is_imported || !blemish->is_setting);
}

bool state_is_checked(const struct validator *v)
{
    const struct blemishes all = v->validation->blemishes;
    for (uint32_t i = 0; i < all.count; i++) {
        if (is_reported(v, &all.items[i])) {
            return true;
        }
    }
    return v->validation->export_words != NULL;
}

const struct blemish *state_find(const struct validator *v, enum blemish_kind kind,
                                 const char *name)
{
    const struct blemishes all = v->validation->blemishes;
    for (uint32_t i = 0; i < all.count; i++) {
        if (all.items[i].kind == kind && strcmp(all.items[i].part_name, name) == 0) {
            return &all.items[i];
        }
    }
    return NULL;
}

bool state_explains_networks(const struct validator *v)
{
    for (uint32_t i = 0; v->is_imported && i < v->nodes.count; i++) {
        if (state_find(v, BLEMISH_SWITCH, member_name(v, i)) != NULL) {
            return true;
        }
    }
    return false;
}

const char *state_remedy_first(struct validator *v, bool is_of_votes, const char *remedy)
{
    const struct blemish *cause =
        is_of_votes ? state_find(v, BLEMISH_WITNESS, v->check->cluster) : NULL;
    for (uint32_t i = 0; cause == NULL && i < v->nodes.count; i++) {
        cause = state_find(v, BLEMISH_DOWN_HOST, member_name(v, i));
        if (cause == NULL && !is_of_votes) {
            cause = state_find(v, BLEMISH_PAUSED_HOST, member_name(v, i));
        }
    }
    if (cause == NULL) {
        return remedy;
    }
    return WORDS(v, "Buy nothing yet: %s. Mend that first; `--set %s` shows what is left then.",
                 cause->brief, cause->override);
}

void state_add_finding(struct validator *v, const struct blemish *blemish)
{
    char *sentence = WORDS(v, "%s", blemish->sentence);
    if (strncmp(sentence, "the ", strlen("the ")) == 0 || blemish->kind == BLEMISH_EXCLUDED_DISK) {
        sentence[0] = (char)toupper((unsigned char)sentence[0]);
    }
    add_finding(v, CHECK_WARNING, NULL, sentence, blemish->remedy)->blemish = blemish;
}

void check_state(struct validator *v)
{
    const struct blemishes all = v->validation->blemishes;
    if (v->whole == NULL) {
        check_skip(v, "the set-up did not get this far");
    }
    for (uint32_t i = 0; i < all.count; i++) {
        if (is_reported(v, &all.items[i])) {
            state_add_finding(v, &all.items[i]);
        }
    }
}

static bool guess_names(const struct scenario_assumption *assumption, struct scenario_part machine)
{
    for (uint32_t i = 0; assumption->guess != NULL && i < assumption->case_count; i++) {
        const struct scenario_parts *parts = &assumption->cases[i].parts;
        for (uint32_t k = 0; k < parts->count; k++) {
            if (parts->items[k].kind == machine.kind && parts->items[k].index == machine.index) {
                return true;
            }
        }
    }
    return false;
}

bool state_part_is_guessed(const struct scenario *scenario, struct scenario_part part)
{
    if (part.kind != SCENARIO_DISK && part.kind != SCENARIO_CONTROLLER) {
        return false;
    }
    const struct scenario_part machine =
        part.kind == SCENARIO_DISK
            ? scenario->disks[part.index]->machine
            : (struct scenario_part){SCENARIO_SAN, scenario->controllers[part.index].san};
    for (uint32_t i = 0; i < scenario->assumption_count; i++) {
        const struct scenario_assumption *each = &scenario->assumptions[i];
        if ((strcmp(each->name, "storage-hardware") == 0 ||
             strcmp(each->name, "host-disks") == 0) &&
            guess_names(each, machine)) {
            return true;
        }
    }
    return false;
}

const char *state_part_shown(const struct scenario *scenario, struct scenario_part part)
{
    if (!state_part_is_guessed(scenario, part)) {
        return part_shown(scenario, part);
    }
    return part.kind == SCENARIO_DISK ? "(guessed storage)" : "(guessed controller)";
}
