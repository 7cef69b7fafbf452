/* language/scenario_assumptions.c - decides which assumptions a correction has ended. */
#include "language/scenario_assumptions.h"

#include "base/follow_on_errors.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_shares.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "language/yaml/yaml_flow.h"

#include <stdio.h>
#include <string.h>

#define SEPARATORS   " ,\n"
#define NUMBER_BYTES 12U

/* Returns the node that describes a part, or NULL for a kind of part that has no keys here. */
static const struct yaml_node *source_of(const struct scenario *scenario, struct scenario_part part)
{
    switch (part.kind) {
    case SCENARIO_NETWORK:
        return scenario->networks[part.index].source;
    case SCENARIO_NODE:
        return scenario->nodes[part.index].source;
    case SCENARIO_CLIENT:
        return scenario->clients[part.index].source;
    case SCENARIO_VM:
        return scenario->vms[part.index].source;
    case SCENARIO_SAN:
        return scenario->sans[part.index].source;
    case SCENARIO_CLUSTER:
        return scenario->clusters[part.index].source;
    case SCENARIO_LUN:
        return scenario->luns[part.index]->source;
    case SCENARIO_VOLUME:
        return scenario->volumes[part.index]->source;
    case SCENARIO_SHARE:
        return scenario->shares[part.index]->source;
    default:
        return NULL;
    }
}

/* Returns the child whose key, or whose number in a list, is the first `length` bytes of `step`. */
static const struct yaml_node *child_at(const struct yaml_node *node, const char *step,
                                        size_t length)
{
    uint32_t index = 0;
    for (const struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        char number[NUMBER_BYTES];
        (void)snprintf(number, sizeof number, "%u", index++);
        const char *name = node->kind == YAML_NODE_MAPPING ? child->key : number;
        if (strncmp(name, step, length) == 0 && name[length] == '\0') {
            return child;
        }
    }
    return NULL;
}

const struct yaml_node *assumption_value(const struct scenario *scenario, struct scenario_part part,
                                         const char *key)
{
    /* A single value on the way is the short form of a map, as in `lan: 1Gbit/s`. */
    const struct yaml_node *node = source_of(scenario, part);
    while (node != NULL && node->kind != YAML_NODE_SCALAR && *key != '\0') {
        const size_t length = strcspn(key, ".");
        node = child_at(node, key, length);
        key += length + (key[length] == '.');
    }
    return node;
}

/* Returns whether the case still holds for a part that the scenario has (A1). */
static bool holds_for(struct scenario *scenario, const struct assumption_case *one,
                      struct scenario_part part, const struct diagnostics *diagnostics)
{
    if (one->key == NULL) {
        return true;
    }
    const struct yaml_node *given = assumption_value(scenario, part, one->key);
    if (given == NULL || one->value == NULL) {
        return given == NULL && one->value == NULL;
    }

    const uint32_t own = one->source->place.source;
    const bool is_restated =
        given->place.source != own && !diagnostics_is_base(diagnostics, given->place.source, own);
    return !is_restated && strcmp(yaml_flow_text(&scenario->arena, given), one->value) == 0;
}

/* Warns of a name or a key that the case's own file does not have. In a file that another extends,
 * a correction may have removed it. */
static void check_spelling(const struct scenario *scenario, const struct assumption_case *one,
                           const char *name, struct diagnostics *diagnostics)
{
    const struct scenario_part part = scenario_find(scenario, name);
    char quoted[DIAGNOSTICS_QUOTE_BYTES];
    if (name[0] == '\0' || one->source->place.source != 0) {
        return;
    }

    if (part.kind == SCENARIO_NO_PART) {
        diagnostics_warning(diagnostics, one->source->place,
                            "this case gives no caveat for %s: no part has that name",
                            diagnostics_quote(name, quoted));
    } else if (one->key != NULL && one->value != NULL &&
               assumption_value(scenario, part, one->key) == NULL) {
        diagnostics_warning(diagnostics, one->source->place,
                            "this case gives no caveat for '%s', which has no key %s", name,
                            diagnostics_quote(one->key, quoted));
    }
}

/* Keeps the parts for which the case still holds. Returns whether anything is left of it. */
static bool settle_case(struct scenario *scenario, struct assumption_case *one,
                        struct diagnostics *diagnostics)
{
    if (one->names == NULL) {
        return one->note != NULL;
    }
    struct arena *arena = &scenario->arena;
    const size_t length = strlen(one->names);
    char *rest = arena_copy(arena, one->names, length);
    char *kept = arena_alloc(arena, length + 1);
    one->names = kept;
    one->parts.items = arena_alloc(arena, ((length / 2) + 1) * sizeof *one->parts.items);

    while (rest != NULL) {
        const char *name = strsep(&rest, SEPARATORS);
        const struct scenario_part part = scenario_find(scenario, name);
        check_spelling(scenario, one, name, diagnostics);
        if (part.kind != SCENARIO_NO_PART && holds_for(scenario, one, part, diagnostics)) {
            kept = stpcpy(stpcpy(kept, one->parts.count > 0 ? " " : ""), name);
            one->parts.items[one->parts.count++] = part;
        }
    }

    one->key = one->value = NULL;
    return one->parts.count > 0;
}

/* Keeps the cases that still hold. Returns whether anything is left of the assumption. */
static bool settle(struct scenario *scenario, struct scenario_assumption *assumption,
                   struct diagnostics *diagnostics)
{
    /* `NAME: null` remains in the corrections when a later import no longer has the name. */
    if (assumption->source == NULL) {
        return false;
    }
    if (assumption->guess == NULL && assumption->left_out == NULL) {
        diagnostics_error(diagnostics, assumption->source->place,
                          "the assumption '%s' needs 'guess' or 'left-out'", assumption->name);
    }

    const uint32_t count = assumption->case_count;
    assumption->case_count = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (settle_case(scenario, &assumption->cases[i], diagnostics)) {
            assumption->cases[assumption->case_count++] = assumption->cases[i];
        }
    }
    return count == 0 || assumption->case_count > 0;
}

void assumptions_settle(struct scenario *scenario, struct diagnostics *diagnostics)
{
    const uint32_t count = scenario->assumption_count;
    scenario->assumption_count = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (settle(scenario, &scenario->assumptions[i], diagnostics)) {
            scenario->assumptions[scenario->assumption_count++] = scenario->assumptions[i];
        }
    }
}

static bool case_names(const struct assumption_case *one, struct scenario_part part)
{
    for (uint32_t i = 0; i < one->parts.count; i++) {
        if (scenario_same_part(one->parts.items[i], part)) {
            return true;
        }
    }
    return false;
}

bool assumptions_name(const struct scenario *scenario, enum assumption_effect effect,
                      struct scenario_part part)
{
    for (uint32_t i = 0; i < scenario->assumption_count; i++) {
        const struct scenario_assumption *each = &scenario->assumptions[i];
        for (uint32_t k = 0; each->effect == effect && k < each->case_count; k++) {
            if (case_names(&each->cases[k], part)) {
                return true;
            }
        }
    }
    return false;
}
