/* tools/import/assumptions.c - gathers the notes of all parts, and groups those that are alike. */
#include "tools/import/assumptions.h"

#include <stdlib.h>
#include <string.h>

#include "language/scenario_assumptions.h"
#include "language/schema.h"
#include "language/yaml/yaml_flow.h"
#include "sim/assert.h"
#include "tools/import/inventory.h"

#define PARTS_NAMED   3U  /* A line names this many parts, and counts the rest. */
#define NAMES_COLUMNS 80U /* A longer list of names goes on in the next line. */

#define GUESS(constant, name, effect, key, words)    [constant] = {name, key, words, effect, true},
#define LEFT_OUT(constant, name, effect, key, words) [constant] = {name, key, words, effect, false},
static const struct {
    const char *name, *key, *words;
    enum assumption_effect effect;
    bool is_guess;
} topics[TOPICS] = {IMPORT_TOPICS(GUESS, LEFT_OUT)};

/* The parts of one section that have the same note, and the same value if it has a key. */
struct inventory_group {
    struct inventory_note note;
    const char *section;
    const char *key, *value; /* Either may be NULL. */
    struct inventory_list names;
};

struct grouping {
    struct inventory_list groups;
    json_t *positions; /* Maps what the parts of a group have in common to its index. */
};

struct walk {
    struct inventory *inventory;
    const struct scenario *scenario;
    const char *section;
    struct grouping cases, lines;
};

/* ---- gathering ---- */

/* Adds a part, whose `name` may be NULL, to the group that equals `wanted`. */
static void add_to_group(struct inventory *inventory, struct grouping *grouping,
                         struct inventory_group wanted, const char *name)
{
    struct arena *arena = &inventory->arena;
    const char *common = arena_print(arena, "%d %s %s\n%s", (int)wanted.note.topic, wanted.section,
                                     wanted.value != NULL ? wanted.value : "", wanted.note.text);
    const json_t *position = json_object_get(grouping->positions, common);
    struct inventory_group *group = NULL;
    if (position != NULL) {
        SIM_ASSERT(grouping->groups.items != NULL);
        group = grouping->groups.items[json_integer_value(position)];
    } else {
        group = arena_alloc(arena, sizeof *group);
        *group = wanted;
        json_object_set_new_nocheck(grouping->positions, common,
                                    json_integer(grouping->groups.count));
        inventory_append(inventory, &grouping->groups, group);
    }

    if (name != NULL && (group->names.count == 0 ||
                         strcmp(group->names.items[group->names.count - 1], name) != 0)) {
        inventory_append(inventory, &group->names, arena_copy(arena, name, strlen(name)));
    }
}

/* Adds a note about the part of this name, or about the whole if that is NULL. */
static void add_note(struct walk *walk, const char *name, struct inventory_note note)
{
    struct arena *arena = &walk->inventory->arena;
    struct inventory_group yaml_case = {.note = note, .section = walk->section};
    struct inventory_group line = yaml_case;
    if (name != NULL && topics[note.topic].key != NULL) {
        yaml_case.key = topics[note.topic].key;
        const struct yaml_node *value =
            assumption_value(walk->scenario, scenario_find(walk->scenario, name), yaml_case.key);
        yaml_case.value = value != NULL ? yaml_flow_text(arena, value) : NULL;
    }
    add_to_group(walk->inventory, &walk->cases, yaml_case, name);

    /* The terminal's line drops the path or model after ", for ", so that such notes can share one
     * line. */
    const char *detail = strstr(note.text, ", for ");
    if (name != NULL && topics[note.topic].is_guess && detail != NULL) {
        line.note.text = arena_copy(arena, note.text, (size_t)(detail - note.text));
    }
    add_to_group(walk->inventory, &walk->lines, line, name);
}

static void add_notes(struct walk *walk, const char *name, const struct inventory_part *part)
{
    INVENTORY_EACH(note, note, part->notes) {
        add_note(walk, name, *note);
    }
}

/* Adds a guess that inventory_print makes, if the scenario has that part and the topic's key. */
static void add_default_guess(struct walk *walk, const char *name, enum topic topic,
                              const char *text)
{
    if (name != NULL && assumption_value(walk->scenario, scenario_find(walk->scenario, name),
                                         topics[topic].key) != NULL) {
        add_note(walk, name, (struct inventory_note){.topic = topic, .text = text});
    }
}

static void add_volumes(struct walk *walk, const char *holder, struct inventory_list volumes)
{
    INVENTORY_EACH(volume, volume, volumes) {
        add_notes(walk, arena_print(&walk->inventory->arena, "%s/%s", holder, volume->part.key),
                  &volume->part);
    }
}

static void add_cluster(struct walk *walk, const struct inventory_cluster *cluster)
{
    walk->section = "sans";
    add_default_guess(walk, cluster->array_key, TOPIC_STORAGE_HARDWARE,
                      "all but the sizes of its LUNs");
    if (cluster->copies == 0) {
        add_volumes(walk, cluster->array_key, cluster->volumes);
    }

    walk->section = "file-servers";
    add_default_guess(walk, cluster->filer_key, TOPIC_STORAGE_HARDWARE,
                      "all but the names and protocols of its shares, and the sizes of datastores");
    add_volumes(walk, cluster->filer_key, cluster->shares);

    walk->section = "clients";
    add_default_guess(walk, cluster->share_key, TOPIC_WITNESS_SERVER,
                      "the server of the witness, and its networks");

    walk->section = "clusters";
    add_notes(walk, cluster->part.key, &cluster->part);
    if (cluster->copies > 0) {
        add_volumes(walk, cluster->part.key, cluster->volumes);
    }
}

static void add_all(struct walk *walk)
{
    const struct inventory_list *parts = walk->inventory->parts;
    add_notes(walk, NULL, &walk->inventory->whole);

    walk->section = "networks";
    INVENTORY_EACH(network, network, parts[INVENTORY_NETWORKS]) {
        if (network->carrier == NULL) {
            add_notes(walk, network->part.key, &network->part);
        }
    }

    walk->section = "nodes";
    INVENTORY_EACH(host, host, parts[INVENTORY_HOSTS]) {
        if (!host->lists_nics) {
            add_default_guess(walk, host->part.key, TOPIC_HOST_NICS,
                              "each host has one NIC on each network");
        }
        add_notes(walk, host->part.key, &host->part);
    }
    INVENTORY_EACH(cluster, cluster, parts[INVENTORY_CLUSTERS]) {
        add_cluster(walk, cluster);
    }

    walk->section = "vms";
    INVENTORY_EACH(part, vm, parts[INVENTORY_VMS]) {
        add_notes(walk, vm->key, vm);
        add_default_guess(walk, vm->key, TOPIC_DIRTY, "dirty");
        add_default_guess(walk, vm->key, TOPIC_IO, "io");
        add_default_guess(walk, vm->key, TOPIC_BOOT_TIME, "boot-time");
    }
}

/* ---- printing ---- */

static void print_case(FILE *out, const struct inventory_group *yaml_case)
{
    (void)fputs("      - note: ", out);
    inventory_print_text(out, yaml_case->note.text);

    size_t column = 0;
    (void)fputs(yaml_case->names.count > 0 ? "\n        of:" : "", out);
    for (uint32_t i = 0; i < yaml_case->names.count; i++) {
        if (column > NAMES_COLUMNS) {
            (void)fputs("\n           ", out);
            column = 0;
        }
        column += (size_t)fprintf(out, " %s", (const char *)yaml_case->names.items[i]);
    }

    if (yaml_case->key != NULL) {
        (void)fprintf(out, "\n        key: %s", yaml_case->key);
    }
    if (yaml_case->value != NULL) {
        (void)fputs("\n        value: ", out);
        inventory_print_text(out, yaml_case->value);
    }
    (void)fputc('\n', out);
}

static void print_topic(FILE *out, enum topic topic, struct inventory_list cases)
{
    const struct schema_choice *effects = schema_key_find(&schema_assumption, "affects")->choices;
    uint32_t count = 0;
    INVENTORY_EACH(group, yaml_case, cases) {
        if (yaml_case->note.topic != topic) {
            continue;
        }
        if (count++ == 0) {
            (void)fprintf(out, "  %s:\n    %s: %s\n    affects: %s\n    cases:\n",
                          topics[topic].name, topics[topic].is_guess ? "guess" : "left-out",
                          topics[topic].words,
                          schema_choice_word(effects, (int)topics[topic].effect));
        }
        print_case(out, yaml_case);
    }
}

static const char *yaml_of(struct arena *arena, struct inventory_list cases)
{
    char *text = NULL;
    size_t length = 0;
    FILE *out = open_memstream(&text, &length);
    SIM_ASSERT(out != NULL);

    (void)fputs(
        "\n# A run names those that bear on it. Your own value for a `key` ends its case, and\n"
        "# `assumptions: {NAME: null}` ends a whole entry (docs/guides/cluster/import.md).\n"
        "assumptions:\n",
        out);
    for (enum topic topic = 0; topic < TOPICS; topic++) {
        print_topic(out, topic, cases);
    }

    const int failed = fclose(out);
    SIM_ASSERT(failed == 0);
    const char *kept = arena_copy(arena, text, length);
    free(text);
    return kept;
}

/* Returns a line such as "guess: vcpus (vms: web, db, mail and 4 more)". */
static char *line_of(struct arena *arena, const struct inventory_group *group)
{
    const uint32_t count = group->names.count;
    char *line =
        arena_print(arena, "%s: %s", topics[group->note.topic].is_guess ? "guess" : "left out",
                    group->note.text);
    if (count == 0) {
        return line;
    }

    line = arena_print(arena, "%s (%s:", line, group->section);
    for (uint32_t i = 0; i < count && i < PARTS_NAMED; i++) {
        line = arena_print(arena, "%s%s %s", line, i > 0 ? "," : "",
                           (const char *)group->names.items[i]);
    }
    return count > PARTS_NAMED ? arena_print(arena, "%s and %u more)", line, count - PARTS_NAMED)
                               : arena_print(arena, "%s)", line);
}

const char *assumptions_write(struct inventory *inventory, const struct scenario *scenario,
                              struct import_result *result)
{
    struct walk walk = {
        inventory, scenario, "", {.positions = json_object()}, {.positions = json_object()}};
    add_all(&walk);
    json_decref(walk.cases.positions);
    json_decref(walk.lines.positions);

    struct inventory_list notes = {0};
    struct inventory_list warnings = {0};
    INVENTORY_EACH(group, group, walk.lines.groups) {
        char *line = line_of(&inventory->arena, group);
        inventory_append(inventory, &notes, line);
        if (group->note.is_warning) {
            inventory_append(inventory, &warnings, line);
        }
    }
    result->notes = (const char *const *)notes.items;
    result->note_count = notes.count;
    result->warnings = (const char *const *)warnings.items;
    result->warning_count = warnings.count;

    return yaml_of(&inventory->arena, walk.cases.groups);
}
