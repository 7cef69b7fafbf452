#include "language/load/loader_private.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "base/ip6_text.h"
#include "base/numeral.h"
#include "language/expression/expression.h"
#include "language/hosts/scenario_networks.h"
#include "language/other_words.h"
#include "language/yaml/name_range.h"
#include "sim/assert.h"
#include "sim/pages/page.h"

#define DEFAULTS_KEPT 1024u

static bool is_rounded(const struct schema_key *key, const char *text)
{
    struct numeral number;
    return key->rounding == SCHEMA_ROUND_ALL ||
           (key->rounding == SCHEMA_ROUND_FRACTIONS && numeral_starts(text) &&
            numeral_scan(text, &number) == NULL && number.fraction);
}

static void fill_quantity(struct loader *loader, const struct schema_key *key,
                          const struct yaml_node *node, int64_t *out)
{
    char quoted[DIAGNOSTICS_QUOTE_BYTES], error[QUANTITY_ERROR_BYTES], low[QUANTITY_TEXT_BYTES],
        high[QUANTITY_TEXT_BYTES];
    int64_t value;
    *out = QUANTITY_ABSENT;
    if (strcmp(key->name, "mirror") == 0 && loader_left_out(node->text) != NULL) {
        LOADER_ERROR(loader, node->place, "%s: %s", key->name, loader_left_out(node->text));
        return;
    }
    if (key->choices != NULL && strcmp(node->text, key->choices->word) == 0) {
        *out = key->choices->value; /* a quantity has one word at most */
        return;
    }
    if (loader_fill_clock(loader, key, node, out)) {
        return;
    }
    if (!quantity_parse(key->unit, node->text, &value, error)) {
        if (key->choices != NULL) {
            snprintf(error, sizeof error, "is neither %s nor '%s'", quantity_kind_name(key->unit),
                     key->choices->word);
        }
        LOADER_ERROR(loader, node->place, "%s: %s %s", key->name,
                     diagnostics_quote(node->text, quoted), error);
        return;
    }
    if (quantity_is_doubtful(key->unit, node->text, error)) {
        diagnostics_warning(loader->diagnostics, node->place, "%s: %s %s", key->name,
                            diagnostics_quote(node->text, quoted), error);
    }
    if (value < 0 && !key->signed_value) {
        LOADER_ERROR(loader, node->place, "%s: %s is below 0", key->name,
                     diagnostics_quote(node->text, quoted));
        return;
    }
    if (is_rounded(key, node->text)) {
        value -= value % PAGE_BYTES;
    }
    if ((key->min != 0 || key->max != 0) && (value < key->min || value > key->max)) {
        LOADER_ERROR(loader, node->place, "%s: %s is out of range; expected %s to %s", key->name,
                     diagnostics_quote(node->text, quoted),
                     quantity_print(key->unit, key->min, low),
                     quantity_print(key->unit, key->max, high));
        return;
    }
    *out = value;
}

/* Whether the text is the word, apart from case and from '_' or a space for '-'. */
static bool spells(const char *text, const char *word)
{
    for (; *word != '\0'; text++, word++) {
        bool joins = *word == '-' && (*text == '_' || *text == ' ');
        if (!joins && tolower((unsigned char)*text) != tolower((unsigned char)*word)) {
            return false;
        }
    }
    return *text == '\0';
}

static void fill_choice(struct loader *loader, const struct schema_key *key,
                        const struct yaml_node *node, int *out)
{
    char quoted[DIAGNOSTICS_QUOTE_BYTES], hint[DIAGNOSTICS_QUOTE_BYTES], expected[256];
    for (const struct schema_choice *choice = key->choices; choice->word != NULL; choice++) {
        if (spells(node->text, choice->word)) {
            *out = choice->value;
            return;
        }
    }
    struct nearest_word nearest;
    nearest_word_init(&nearest, node->text);
    for (const struct schema_choice *choice = key->choices; choice->word != NULL; choice++) {
        const char *name = other_words_proper_name(key, choice);
        if (name != NULL && spells(node->text, name)) {
            *out = choice->value;
            return;
        }
        nearest_word_offer(&nearest, choice->word);
    }
    /* "amd/genoa" is spelt most like amd/zen, but amd/zen4 is described as Genoa. */
    const char *other_name = strchr(node->text, '/');
    for (const struct schema_choice *choice = key->choices;
         choice->word != NULL && other_name != NULL && strlen(other_name) > 4; choice++) {
        if (strcasestr(choice->meaning, other_name + 1) != NULL && nearest.distance > 1) {
            nearest = (struct nearest_word){.wanted = node->text, .best = choice->word};
        }
    }
    LOADER_ERROR(
        loader, node->place, "%s: %s is not %s%s", key->name, diagnostics_quote(node->text, quoted),
        schema_expected(key, expected, sizeof(expected)), nearest_word_hint(&nearest, hint));
}

static bool fill_truth(struct loader *loader, const struct schema_key *key,
                       const struct yaml_node *node)
{
    bool is_true = spells(node->text, "true");
    bool is_false = spells(node->text, "false");
    bool allowed = is_true || (is_false && key->type == SCHEMA_FLAG);
    if (!allowed) {
        char quoted[DIAGNOSTICS_QUOTE_BYTES];
        LOADER_ERROR(loader, node->place, "%s: %s is not %s%s", key->name,
                     diagnostics_quote(node->text, quoted),
                     key->type == SCHEMA_FLAG ? "true or false" : "true",
                     is_false ? "; leave the key out instead" : "");
    }
    return is_true;
}

/* RFC 4632 3.1, "Basic Concept and Prefix Notation": four decimal octets, a slash, the length of the prefix. */
static bool parse_subnet(const char *text, struct scenario_subnet *out)
{
    uint32_t octets[4], prefix;
    char rest;
    size_t allowed = strspn(text, "0123456789./");
    if (text[allowed] != '\0' || allowed > 18 ||
        sscanf(text, "%3u.%3u.%3u.%3u/%2u%c", &octets[0], &octets[1], &octets[2], &octets[3],
               &prefix, &rest) != 5) {
        return false;
    }
    uint32_t address = 0;
    for (uint32_t i = 0; i < 4; i++) {
        if (octets[i] > 255) {
            return false;
        }
        address = address << 8 | octets[i];
    }
    if (prefix < 8 || prefix > 30 || (address & (UINT32_MAX >> prefix)) != 0) {
        return false;
    }
    *out = (struct scenario_subnet){address, prefix};
    return true;
}

static void fill_name(struct loader *loader, const struct schema_key *key,
                      const struct yaml_node *node, const char **out)
{
    struct name_range range;
    const char *error = NULL;
    char quoted[DIAGNOSTICS_QUOTE_BYTES];
    diagnostics_quote(node->text, quoted);
    if (!name_range_parse(node->text, &range, &error)) {
        LOADER_ERROR(loader, node->place, "%s: %s %s", key->name, quoted, error);
    } else if (name_is_reserved(node->text)) {
        LOADER_ERROR(loader, node->place, "%s: %s is a word of the language and cannot be a name",
                     key->name, quoted);
    } else {
        *out = loader_deal(loader, key, node);
    }
}

struct loader_reference *loader_add_reference(struct loader *loader, const struct schema_key *key,
                                              const struct yaml_node *node)
{
    const char *text = loader_deal(loader, key, node);
    if (text == NULL) {
        return NULL;
    }
    struct loader_reference *reference = arena_alloc(&loader->scenario->arena, sizeof(*reference));
    reference->key = key;
    reference->text = text;
    reference->place = node->place;
    reference->is_of_hardware = loader->is_in_hardware;
    *loader->last_reference = reference;
    loader->last_reference = &reference->next;
    return reference;
}

static void fill_condition(struct loader *loader, const struct schema_key *key,
                           const struct yaml_node *node, struct expression **out)
{
    struct source_place place = node->place;
    bool plain = node->style == YAML_STYLE_PLAIN && place.width == node->length;
    bool quoted = node->style == YAML_STYLE_QUOTED && place.width == node->length + 2;
    place.column += quoted ? 1 : 0;
    const char *text = loader->turn.in_range ? loader_deal(loader, key, node) : node->text;
    if (text == NULL) {
        return;
    }
    *out = expression_parse(&loader->scenario->arena, loader->diagnostics, text, place,
                            (plain || quoted) && text == node->text);
    if (*out != NULL) {
        struct loader_condition *condition =
            arena_alloc(&loader->scenario->arena, sizeof(*condition));
        condition->expression = *out;
        condition->value = key->type == SCHEMA_VALUE;
        *loader->last_condition = condition;
        loader->last_condition = &condition->next;
    }
}

/* A path as seen from the directory of the scenario, whatever file it stands in. */
static const char *path_of(struct loader *loader, const struct yaml_node *node)
{
    return node->directory == NULL || node->text[0] == '/'
               ? node->text
               : arena_print(&loader->scenario->arena, "%s/%s", node->directory, node->text);
}

/* A default, such as `witness: none`, is a word and no name. */
static bool may_be_bare_place(const struct schema_key *key, const struct yaml_node *node)
{
    return (key->parts & UINT32_C(1) << SCENARIO_LUN) != 0 &&
           (key->default_text == NULL || strcmp(key->default_text, node->text) != 0);
}

void loader_fill_scalar(struct loader *loader, const struct schema_key *key,
                        const struct yaml_node *node, void *member)
{
    struct loader_reference *reference;
    char quoted[DIAGNOSTICS_QUOTE_BYTES];
    switch (key->type) {
    case SCHEMA_TEXT:
        *(const char **)member = key->parts != 0 ? loader_deal(loader, key, node) : node->text;
        if (*(const char **)member != NULL && may_be_bare_place(key, node)) {
            reference = loader_add_reference(loader, key, node);
            SIM_ASSERT(reference != NULL);
            reference->place_text = member;
        }
        break;
    case SCHEMA_PATH:
        *(const char **)member = path_of(loader, node);
        break;
    case SCHEMA_NAME:
        fill_name(loader, key, node, member);
        break;
    case SCHEMA_FLAG:
        *(bool *)member = fill_truth(loader, key, node);
        break;
    case SCHEMA_MARK:
        fill_truth(loader, key, node);
        *(int64_t *)member = 1;
        break;
    case SCHEMA_CHOICE:
        fill_choice(loader, key, node, member);
        break;
    case SCHEMA_QUANTITY:
        fill_quantity(loader, key, node, member);
        break;
    case SCHEMA_SUBNET:
        if (ip6_text_is_address(node->text)) {
            LOADER_ERROR(loader, node->place, "%s: %s " IP6_TEXT_REFUSAL ", as in 10.1.0.0/16",
                         key->name, diagnostics_quote(node->text, quoted));
        } else if (!parse_subnet(node->text, member)) {
            LOADER_ERROR(loader, node->place,
                         "%s: %s is not a subnet; expected an address and a prefix of 8 to 30, as "
                         "in 10.1.0.0/16",
                         key->name, diagnostics_quote(node->text, quoted));
        }
        break;
    case SCHEMA_INDEX:
        *(uint32_t *)member = SIM_NONE;
        reference = loader_add_reference(loader, key, node);
        if (reference != NULL) {
            reference->index = member;
        }
        break;
    case SCHEMA_PART:
        reference = loader_add_reference(loader, key, node);
        if (reference != NULL) {
            reference->part = member;
        }
        break;
    default:
        SIM_ASSERT(key->type == SCHEMA_CONDITION || key->type == SCHEMA_VALUE);
        fill_condition(loader, key, node, member);
        break;
    }
}

/* Most values of a scenario are defaults, and a campaign loads thousands of scenarios. So the
 * quantities among them are remembered. */
void loader_fill_default(struct loader *loader, const struct schema_key *key, void *member)
{
    static struct {
        const struct schema_key *key;
        int64_t value;
    } known[DEFAULTS_KEPT];
    size_t slot = (uintptr_t)key / sizeof *key % DEFAULTS_KEPT;
    if (known[slot].key == key) {
        *(int64_t *)member = known[slot].value;
        return;
    }
    const struct yaml_node value = {.kind = YAML_NODE_SCALAR,
                                    .text = key->default_text,
                                    .length = (uint32_t)strlen(key->default_text)};
    loader_fill_scalar(loader, key, &value, member);
    if (key->type == SCHEMA_QUANTITY) {
        known[slot].key = key;
        known[slot].value = *(const int64_t *)member;
    }
}
