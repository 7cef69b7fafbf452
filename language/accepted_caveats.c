/* language/accepted_caveats.c - checks and matches the entries of `accept`. */
#include "language/accepted_caveats.h"

#include "language/caveat_kinds.h"
#include "language/timeline/added_items.h"
#include "language/vms/scenario_images.h"

#include <fnmatch.h>
#include <string.h>

static void refuse_word(const struct scenario_word *entry, struct diagnostics *diagnostics)
{
    char word[DIAGNOSTICS_QUOTE_BYTES];
    (void)snprintf(word, sizeof word, "%.*s", (int)strcspn(entry->text, "/"), entry->text);

    struct nearest_word nearest;
    nearest_word_init(&nearest, word);
    for (enum caveat_kind kind = 0; kind < CAVEAT_KINDS; kind++) {
        nearest_word_offer(&nearest, caveat_rows[kind].word);
    }

    char quoted[DIAGNOSTICS_QUOTE_BYTES];
    char buffer[DIAGNOSTICS_QUOTE_BYTES];
    const char *hint = nearest_word_hint(&nearest, buffer);
    diagnostics_error(diagnostics, entry->source->place, "accept: %s is not a kind of caveat%s",
                      diagnostics_quote(word, quoted),
                      hint[0] != '\0' ? hint : "; 'orrery docs caveats' lists them");
}

void accepted_caveats_check(const struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->accept_count; i++) {
        const struct scenario_word *entry = &scenario->accept[i];
        if (entry->text != NULL && caveat_kind_of(entry->text) == CAVEAT_KINDS &&
            strcmp(entry->text, ADDED_ITEMS_MARK) != 0) {
            refuse_word(entry, diagnostics);
        }
    }
}

const char *accepted_caveats_entry(const struct scenario *scenario, uint32_t index)
{
    return scenario->accept[index].text;
}

/* A subject may itself look like a glob, as the name of a repeated item does. */
bool accepted_caveats_match(const char *entry, const char *name)
{
    return strcmp(entry, name) == 0 || fnmatch(entry, name, FNM_LEADING_DIR) == 0;
}

bool accepted_caveats_have(const struct scenario *scenario, const char *name)
{
    for (uint32_t i = 0; i < scenario->accept_count; i++) {
        if (accepted_caveats_match(accepted_caveats_entry(scenario, i), name)) {
            return true;
        }
    }
    return false;
}
