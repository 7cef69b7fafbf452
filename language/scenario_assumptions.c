/* language/scenario_assumptions.c - decides which assumptions a correction has ended. */
#include "language/scenario_assumptions.h"

#include "base/follow_on_errors.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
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
    case SCENARIO_LINE:
        return scenario->lines[part.index].source;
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
static bool holds_for(struct scenario *scenario, const struct assumption_case *the_case,
                      struct scenario_part part, const struct diagnostics *diagnostics)
{
    if (the_case->key == NULL) {
        return true;
    }
    const struct yaml_node *given = assumption_value(scenario, part, the_case->key);
    if (given == NULL || the_case->value == NULL) {
        return given == NULL && the_case->value == NULL;
    }

    const uint32_t case_source = the_case->source->place.source;
    const bool is_restated = given->place.source != case_source &&
                             !diagnostics_is_base(diagnostics, given->place.source, case_source);
    return !is_restated && strcmp(yaml_flow_text(&scenario->arena, given), the_case->value) == 0;
}

/* Warns of a name or a key that the case's own file does not have. In a file that another extends,
 * a correction may have removed it. */
static void check_spelling(const struct scenario *scenario, const struct assumption_case *the_case,
                           const char *name, struct diagnostics *diagnostics)
{
    const struct scenario_part part = scenario_find(scenario, name);
    char quoted[DIAGNOSTICS_QUOTE_BYTES];
    if (name[0] == '\0' || the_case->source->place.source != 0) {
        return;
    }

    if (part.kind == SCENARIO_NO_PART) {
        diagnostics_warning(diagnostics, the_case->source->place,
                            "this case gives no caveat for %s: no part has that name",
                            diagnostics_quote(name, quoted));
    } else if (the_case->key != NULL && the_case->value != NULL &&
               assumption_value(scenario, part, the_case->key) == NULL) {
        diagnostics_warning(diagnostics, the_case->source->place,
                            "this case gives no caveat for '%s', which has no key %s", name,
                            diagnostics_quote(the_case->key, quoted));
    }
}

/* Keeps the parts for which the case still holds. Returns whether anything is left of it. */
static bool settle_case(struct scenario *scenario, struct assumption_case *the_case,
                        struct diagnostics *diagnostics)
{
    if (the_case->names == NULL) {
        return the_case->note != NULL;
    }
    struct arena *arena = &scenario->arena;
    const size_t length = strlen(the_case->names);
    char *rest = arena_copy(arena, the_case->names, length);
    char *kept = arena_alloc(arena, length + 1);
    the_case->names = kept;
    the_case->parts.items = arena_alloc(arena, ((length / 2) + 1) * sizeof *the_case->parts.items);

    while (rest != NULL) {
        const char *name = strsep(&rest, SEPARATORS);
        const struct scenario_part part = scenario_find(scenario, name);
        check_spelling(scenario, the_case, name, diagnostics);
        if (part.kind != SCENARIO_NO_PART && holds_for(scenario, the_case, part, diagnostics)) {
            kept = stpcpy(stpcpy(kept, the_case->parts.count > 0 ? " " : ""), name);
            the_case->parts.items[the_case->parts.count++] = part;
        }
    }

    the_case->key = the_case->value = NULL;
    return the_case->parts.count > 0;
}

/* Keeps the cases that still hold. Returns whether anything is left of the assumption. */
static bool settle_assumption(struct scenario *scenario, struct scenario_assumption *assumption,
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
        if (settle_assumption(scenario, &scenario->assumptions[i], diagnostics)) {
            scenario->assumptions[scenario->assumption_count++] = scenario->assumptions[i];
        }
    }
}

static bool case_names(const struct assumption_case *the_case, struct scenario_part part)
{
    for (uint32_t i = 0; i < the_case->parts.count; i++) {
        if (scenario_same_part(the_case->parts.items[i], part)) {
            return true;
        }
    }
    return false;
}

bool assumption_holds_for(const struct scenario *scenario, const char *name,
                          struct scenario_part part)
{
    for (uint32_t i = 0; i < scenario->assumption_count; i++) {
        const struct scenario_assumption *own = &scenario->assumptions[i];
        for (uint32_t k = 0; k < own->case_count && strcmp(own->name, name) == 0; k++) {
            const struct scenario_parts parts = own->cases[k].parts;
            for (uint32_t n = 0; n < parts.count; n++) {
                if (scenario_same_part(parts.items[n], part)) {
                    return true;
                }
            }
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
