/* tools/import/assumptions.c - gathers the notes of all parts, and groups those that are alike. */
#include "tools/import/assumptions.h"

#include <stdlib.h>
#include <string.h>

#include "language/scenario_assumptions.h"
#include "language/schema.h"
#include "language/yaml/yaml_flow.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "tools/import/export_coverage.h"
#include "tools/import/inventory.h"

#define PARTS_NAMED   3U  /* A line names this many parts, and counts the rest. */
#define NOTES_NAMED   8U  /* The same for its notes. */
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
    bool is_told; /* An earlier group's line has it. */
};

/* One note about one part. */
struct inventory_remark {
    struct inventory_note note;
    const char *section;
    const char *name; /* NULL if the note is about the whole. */
};

struct grouping {
    struct inventory_list groups;
    json_t *positions; /* Maps what the parts of a group have in common to its index. */
};

struct walk {
    struct inventory *inventory;
    const struct scenario *scenario;
    const char *section;
    struct grouping cases;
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

static const char *key_of(struct inventory_note note)
{
    return note.key != NULL ? note.key : topics[note.topic].key;
}

/* Adds a note about the part of this name, or about the whole if that is NULL. */
static void add_note(struct walk *walk, const char *name, struct inventory_note note)
{
    struct arena *arena = &walk->inventory->arena;
    struct inventory_group yaml_case = {.note = note, .section = walk->section};
    if (name != NULL && key_of(note) != NULL) {
        yaml_case.key = key_of(note);
        const struct yaml_node *value =
            assumption_value(walk->scenario, scenario_find(walk->scenario, name), yaml_case.key);
        yaml_case.value = value != NULL ? yaml_flow_text(arena, value) : NULL;
    }
    add_to_group(walk->inventory, &walk->cases, yaml_case, name);

    struct inventory_remark *remark = arena_alloc(arena, sizeof *remark);
    *remark = (struct inventory_remark){note, walk->section, name};
    inventory_append(walk->inventory, &walk->inventory->remarks, remark);
}

static void add_notes(struct walk *walk, const char *name, const struct inventory_part *part)
{
    INVENTORY_EACH(note, note, part->notes) {
        add_note(walk, name, *note);
    }
}

/* Adds a guess that inventory_print makes, if the scenario has that part and the note's key. */
static void add_printed_guess(struct walk *walk, const char *name, struct inventory_note note)
{
    if (name != NULL && assumption_value(walk->scenario, scenario_find(walk->scenario, name),
                                         key_of(note)) != NULL) {
        add_note(walk, name, note);
    }
}

static void add_default_guess(struct walk *walk, const char *name, enum topic topic,
                              const char *text)
{
    add_printed_guess(walk, name, (struct inventory_note){.topic = topic, .text = text});
}

/* Which notes of a volume to add. A note with a key of its own concerns the cluster's volume, and
 * any other concerns the volume's LUN if it has one. */
enum volume_notes { ALL_NOTES, LUN_NOTES, VOLUME_NOTES };

static void add_volumes(struct walk *walk, const char *holder, struct inventory_list volumes,
                        enum volume_notes which)
{
    INVENTORY_EACH(volume, volume, volumes) {
        const char *name = arena_print(&walk->inventory->arena, "%s/%s", holder, volume->part.key);
        INVENTORY_EACH(note, note, volume->part.notes) {
            if (which == ALL_NOTES || (which == VOLUME_NOTES) == (note->key != NULL)) {
                add_note(walk, name, *note);
            }
        }
    }
}

static void add_paths(struct walk *walk, const struct inventory_cluster *cluster,
                      const char *server)
{
    if (cluster->part.site->guesses_paths) {
        add_printed_guess(walk, server,
                          (struct inventory_note){.topic = TOPIC_NETWORK_LAYOUT,
                                                  .key = "portals",
                                                  .text = "the paths to the storage"});
    }
}

static void add_cluster(struct walk *walk, const struct inventory_cluster *cluster)
{
    walk->section = "sans";
    add_default_guess(walk, cluster->array_key, TOPIC_STORAGE_HARDWARE,
                      "all but the sizes of its LUNs");
    add_paths(walk, cluster, cluster->array_key);
    if (cluster->copies == 0) {
        add_volumes(walk, cluster->array_key, cluster->volumes, LUN_NOTES);
    }

    walk->section = "file-servers";
    add_default_guess(walk, cluster->filer_key, TOPIC_STORAGE_HARDWARE,
                      "all but the names and protocols of its shares, and the sizes of datastores");
    add_paths(walk, cluster, cluster->filer_key);
    add_volumes(walk, cluster->filer_key, cluster->shares, ALL_NOTES);

    walk->section = "clients";
    add_default_guess(walk, cluster->share_key, TOPIC_WITNESS_SERVER,
                      "the server of the witness, and its networks");

    walk->section = "clusters";
    add_notes(walk, cluster->part.key, &cluster->part);
    add_volumes(walk, cluster->part.key, cluster->volumes,
                cluster->copies > 0 ? ALL_NOTES : VOLUME_NOTES);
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

    walk->section = "lines";
    INVENTORY_EACH(line, line, walk->inventory->lines) {
        add_default_guess(walk, line->key, TOPIC_LINES,
                          "a line of 1 Gbit/s and 5 ms joins the sites");
    }

    walk->section = "nodes";
    INVENTORY_EACH(host, host, parts[INVENTORY_HOSTS]) {
        if (!host->lists_nics) {
            add_default_guess(walk, host->part.key, TOPIC_HOST_NICS,
                              host->part.site->file != NULL
                                  ? "each host is on each network"
                                  : "each host has one NIC on each network");
        }
        add_notes(walk, host->part.key, &host->part);
    }
    INVENTORY_EACH(cluster, cluster, parts[INVENTORY_CLUSTERS]) {
        add_cluster(walk, cluster);
    }

    walk->section = "vms";
    INVENTORY_EACH(vm, vm, parts[INVENTORY_VMS]) {
        add_notes(walk, vm->part.key, &vm->part);
        add_default_guess(walk, vm->part.key, TOPIC_DIRTY, "dirty");
        if (!vm->io.is_measured) {
            add_default_guess(walk, vm->part.key, TOPIC_IO, "io");
        }
        add_default_guess(walk, vm->part.key, TOPIC_BOOT_TIME, "boot-time");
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

/* ---- the lines for the terminal ---- */

/* The lines come in the order of these ranks. Below RANK_TIMES each topic has a line of its own. */
enum rank {
    RANK_FLAW,
    RANK_GRAVE,
    RANK_SITES,
    RANK_TIMES,
    RANK_PATHS,
    RANK_STORAGE,
    RANK_NOTHING,
    RANKS
};

static enum rank rank_of(const struct inventory_note *note)
{
    const enum assumption_effect effect = topics[note->topic].effect;
    if (note->is_warning || effect == AFFECTS_EVERYTHING) {
        return RANK_FLAW;
    }
    if (effect <= AFFECTS_FAILOVER) {
        return RANK_GRAVE;
    }
    if (note->topic == TOPIC_LINES || note->topic == TOPIC_REPLICAS ||
        note->topic == TOPIC_REPLICA_SERVER) {
        return RANK_SITES;
    }
    switch (effect) {
    case AFFECTS_PATHS:
        return RANK_PATHS;
    case AFFECTS_STORAGE:
        return RANK_STORAGE;
    case AFFECTS_NOTHING:
        return RANK_NOTHING;
    default:
        return RANK_TIMES;
    }
}

static bool share_a_line(const struct inventory_note *a, const struct inventory_note *b)
{
    const enum rank rank = rank_of(a);
    if (rank == RANK_FLAW || rank != rank_of(b)) {
        return false;
    }
    return rank < RANK_TIMES ? a->topic == b->topic
                             : topics[a->topic].is_guess == topics[b->topic].is_guess;
}

/* Returns a text such as "vcpus (vms: web, db, mail and 4 more)". A brief note ends at its
 * semicolon. */
static const char *clause_of(struct arena *arena, const struct inventory_group *group,
                             bool is_brief)
{
    const uint32_t count = group->names.count;
    const char *note = group->note.text;
    const char *text = is_brief ? arena_copy(arena, note, strcspn(note, ";")) : note;
    if (count == 0) {
        return text;
    }

    text = arena_print(arena, "%s (%s:", text, group->section);
    for (uint32_t i = 0; i < count && i < PARTS_NAMED; i++) {
        text = arena_print(arena, "%s%s %s", text, i > 0 ? "," : "",
                           (const char *)group->names.items[i]);
    }
    return count > PARTS_NAMED ? arena_print(arena, "%s and %u more)", text, count - PARTS_NAMED)
                               : arena_print(arena, "%s)", text);
}

/* Returns the line of the group at `first`, and of the later groups that share it. */
static char *line_from(struct inventory *inventory, struct inventory_list groups, uint32_t first)
{
    struct arena *arena = &inventory->arena;
    struct inventory_group *leader = groups.items[first];
    const enum rank rank = rank_of(&leader->note);
    struct inventory_list members = {0};
    inventory_append(inventory, &members, leader);
    for (uint32_t i = first + 1; i < groups.count && rank != RANK_FLAW; i++) {
        struct inventory_group *group = groups.items[i];
        if (share_a_line(&leader->note, &group->note)) {
            group->is_told = true;
            inventory_append(inventory, &members, group);
        }
    }

    char *line =
        arena_print(arena, "%s:", topics[leader->note.topic].is_guess ? "guess" : "left out");
    for (uint32_t i = 0; i < min_u32(members.count, NOTES_NAMED); i++) {
        line = arena_print(
            arena, "%s%s %s", line, i > 0 ? ";" : "",
            clause_of(arena, members.items[i], rank >= RANK_TIMES && members.count > 1));
    }
    if (members.count > NOTES_NAMED) {
        line = arena_print(arena, "%s; and %u more under `assumptions`", line,
                           members.count - NOTES_NAMED);
    }
    return line;
}

/* Returns the groups of the remarks that the terminal shows. The notes about what an export has not
 * asked for go into `gaps` instead. */
static struct inventory_list groups_of(struct inventory *inventory, struct inventory_list remarks,
                                       struct inventory_list *gaps)
{
    struct grouping lines = {.positions = json_object()};
    INVENTORY_EACH(remark, remark, remarks) {
        struct inventory_group line = {.note = remark->note, .section = remark->section};
        if (remark->name != NULL && export_coverage_has_topic(line.note.topic)) {
            inventory_append(inventory, gaps, &remark->note);
            continue;
        }
        /* The line drops the path or model after ", for ", so that such notes form one group. */
        const char *detail = strstr(line.note.text, ", for ");
        if (remark->name != NULL && topics[line.note.topic].is_guess && detail != NULL) {
            line.note.text =
                arena_copy(&inventory->arena, line.note.text, (size_t)(detail - line.note.text));
        }
        add_to_group(inventory, &lines, line, remark->name);
    }
    json_decref(lines.positions);
    return lines.groups;
}

static void add_gap_line(struct inventory *inventory, struct inventory_list *lines,
                         struct inventory_list gaps, enum export_gap gap)
{
    char *line = export_coverage_line(&inventory->arena, gaps, gap);
    if (line != NULL) {
        inventory_append(inventory, lines, line);
    }
}

static void write_lines(struct inventory *inventory, struct inventory_list remarks,
                        struct import_result *result)
{
    struct inventory_list gaps = {0};
    struct inventory_list notes = {0};
    struct inventory_list warnings = {0};
    const struct inventory_list groups = groups_of(inventory, remarks, &gaps);
    for (enum rank rank = RANK_FLAW; rank < RANKS; rank++) {
        INVENTORY_EACH(group, group, groups) {
            if (group->is_told || rank_of(&group->note) != rank) {
                continue;
            }
            char *line = line_from(inventory, groups, group_at);
            inventory_append(inventory, &notes, line);
            if (group->note.is_warning) {
                inventory_append(inventory, &warnings, line);
            }
        }
        if (rank == RANK_FLAW) {
            add_gap_line(inventory, &notes, gaps, EXPORT_IS_OLD);
        }
    }
    add_gap_line(inventory, &notes, gaps, EXPORT_NEVER_ASKS);
    for (uint32_t i = 0; i < inventory->measured.count; i++) {
        inventory_append(inventory, &notes, inventory->measured.items[i]);
    }

    result->notes = (const char *const *)notes.items;
    result->note_count = notes.count;
    result->warnings = (const char *const *)warnings.items;
    result->warning_count = warnings.count;
}

const char *assumptions_write(struct inventory *inventory, const struct scenario *scenario,
                              struct import_result *result)
{
    struct walk walk = {inventory, scenario, "", {.positions = json_object()}};
    add_all(&walk);
    json_decref(walk.cases.positions);

    write_lines(inventory, inventory->remarks, result);
    return yaml_of(&inventory->arena, walk.cases.groups);
}

/* ---- corrections ---- */

static const char *identity_of(struct arena *arena, const char *topic, const char *note,
                               const char *name)
{
    return arena_print(arena, "%s %s %s", topic, name != NULL ? name : "",
                       note != NULL ? note : "");
}

/* Returns the set of what a scenario assumes about each part, which the caller releases. */
static json_t *assumed_by(struct arena *arena, const struct scenario *scenario)
{
    json_t *assumed = json_object();
    for (uint32_t i = 0; i < scenario->assumption_count; i++) {
        const struct scenario_assumption *assumption = &scenario->assumptions[i];
        for (uint32_t k = 0; k < assumption->case_count; k++) {
            const struct assumption_case *one = &assumption->cases[k];
            char *rest = arena_print(arena, "%s", one->names != NULL ? one->names : "");
            while (rest != NULL) {
                json_object_set_new_nocheck(
                    assumed, identity_of(arena, assumption->name, one->note, strsep(&rest, " ")),
                    json_true());
            }
        }
    }
    return assumed;
}

void assumptions_omit_corrected(struct import_result *result, const struct scenario *imported,
                                const struct scenario *corrected)
{
    struct inventory *inventory = result->inventory;
    json_t *before = assumed_by(&inventory->arena, imported);
    json_t *after = assumed_by(&inventory->arena, corrected);
    struct inventory_list open = {0};
    INVENTORY_EACH(remark, remark, inventory->remarks) {
        const char *identity = identity_of(&inventory->arena, topics[remark->note.topic].name,
                                           remark->note.text, remark->name);
        /* A flaw of the input is told even if the user has removed its assumption. */
        if (rank_of(&remark->note) == RANK_FLAW || json_object_get(before, identity) == NULL ||
            json_object_get(after, identity) != NULL) {
            inventory_append(inventory, &open, remark);
        }
    }
    json_decref(before);
    json_decref(after);
    write_lines(inventory, open, result);
}
