#include "language/part_labels.h"

#include "base/utf8.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/loader.h"
#include "language/storage/scenario_shares.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/real_hosts.h"
#include "language/vms/scenario_vms.h"
#include "sim/recording/record.h"

#include <stdlib.h>
#include <string.h>

struct bearer {
    struct scenario_label *label; /* NULL if parts of this kind have no labels. */
    const struct yaml_node *source;
    const struct scenario_name *name;
};

#define BEARER(item) ((struct bearer){.label = &(item)->label, .source = (item)->source})

/* Returns the label and the YAML source of a part. */
static struct bearer bearer_of(const struct scenario *scenario, struct scenario_part part)
{
    switch (part.kind) {
    case SCENARIO_NETWORK:
        return BEARER(&scenario->networks[part.index]);
    case SCENARIO_NODE:
        return BEARER(&scenario->nodes[part.index]);
    case SCENARIO_CLIENT:
        return BEARER(&scenario->clients[part.index]);
    case SCENARIO_VM:
        return BEARER(&scenario->vms[part.index]);
    case SCENARIO_DISK:
        return BEARER(scenario->disks[part.index]);
    case SCENARIO_SAN:
        return BEARER(&scenario->sans[part.index]);
    case SCENARIO_LUN:
        return BEARER(scenario->luns[part.index]);
    case SCENARIO_CLUSTER:
        return BEARER(&scenario->clusters[part.index]);
    case SCENARIO_VOLUME:
        return BEARER(scenario->volumes[part.index]);
    case SCENARIO_SHARE:
        return BEARER(scenario->shares[part.index]);
    case SCENARIO_SITE:
        return BEARER(&scenario->sites[part.index]);
    case SCENARIO_LINE:
        return BEARER(&scenario->lines[part.index]);
    default:
        return (struct bearer){0};
    }
}

const struct scenario_label *part_label(const struct scenario *scenario, struct scenario_part part)
{
    const struct scenario_label *label = bearer_of(scenario, part).label;
    return label != NULL && label->text != NULL ? label : NULL;
}

const char *part_shown(const struct scenario *scenario, struct scenario_part part)
{
    const struct scenario_label *label = bearer_of(scenario, part).label;
    return label != NULL && label->shown != NULL ? label->shown
                                                 : scenario_part_name(scenario, part);
}

const char *part_real_name(const struct scenario *scenario, struct scenario_part part)
{
    const struct scenario_label *label = bearer_of(scenario, part).label;
    return label != NULL && label->known_as != NULL ? label->known_as : part_shown(scenario, part);
}

/* Returns a copy of `text` in which each run of blanks and control characters is one space, with
 * no space at either end. */
static const char *on_one_line(struct arena *arena, const char *text)
{
    size_t length = strlen(text), used = 0;
    char *shown = arena_alloc(arena, length + 1);
    bool gap = false;
    for (size_t at = 0, taken; at < length; at += taken) {
        uint32_t code = utf8_read(text + at, length - at, &taken);
        if (code <= ' ' || code == UTF8_REPLACEMENT) {
            gap = used > 0;
            continue;
        }
        if (gap) {
            shown[used++] = ' ';
        }
        gap = false;
        used += utf8_write(code, shown + used);
    }
    return shown;
}

static int by_label(const void *a, const void *b)
{
    const struct bearer *x = a, *y = b;
    int order = strcmp(x->label->shown, y->label->shown);
    return order != 0 ? order : strcmp(x->name->name, y->name->name);
}

/* Reports a label that is empty, too long or ambiguous (L1). `before` is the previous part in
 * label order, or NULL. */
static void check(const struct scenario *scenario, const struct bearer *bearer,
                  const struct bearer *before, struct diagnostics *diagnostics)
{
    char quoted[DIAGNOSTICS_QUOTE_BYTES];
    const char *shown = bearer->label->shown, *name = bearer->name->name;
    struct source_place place = loader_place(bearer->source, "label");
    struct scenario_part namesake = scenario_find(scenario, shown);
    diagnostics_quote(shown, quoted);
    if (shown[0] == '\0') {
        diagnostics_error(diagnostics, place,
                          "label: has nothing to show; leave the key out instead");
    } else if (strlen(bearer->label->text) > RECORD_TEXT_MAX) {
        diagnostics_error(diagnostics, place, "label: longer than %u bytes", RECORD_TEXT_MAX);
    } else if (before != NULL && strcmp(before->label->shown, shown) == 0) {
        diagnostics_error(diagnostics, place, "label: '%s' and '%s' both have the label %s%s",
                          before->name->name, name, quoted,
                          before->source == bearer->source ? "; a range cannot have a label" : "");
    } else if (namesake.kind != SCENARIO_NO_PART && strcmp(shown, name) != 0 &&
               part_label(scenario, namesake) == NULL) {
        diagnostics_error(diagnostics, place, "label: %s is the name of a %s, which is not '%s'",
                          quoted, scenario_part_kind_name(namesake.kind), name);
    }
}

void part_labels_apply(struct scenario *scenario, struct diagnostics *diagnostics)
{
    struct bearer *bearers =
        arena_alloc(&scenario->arena, (scenario->name_count + 1) * sizeof *bearers);
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->name_count; i++) {
        struct bearer bearer = bearer_of(scenario, scenario->names[i].part);
        if (bearer.label != NULL && bearer.label->text != NULL) {
            bearer.label->shown = on_one_line(&scenario->arena, bearer.label->text);
            bearer.name = &scenario->names[i];
            bearers[count++] = bearer;
        } else if (bearer.label != NULL) {
            bearer.label->shown = scenario->names[i].name;
        }
    }
    qsort(bearers, count, sizeof *bearers, by_label);
    for (uint32_t i = 0; i < count; i++) {
        check(scenario, &bearers[i], i > 0 ? &bearers[i - 1] : NULL, diagnostics);
    }

    for (uint32_t node = 0; node < scenario->node_count; node++) {
        const uint32_t system = real_host_system(scenario, node);
        if (system != SIM_NONE) {
            scenario->nodes[node].label.shown = scenario->vms[system].label.shown;
        }
    }
}
