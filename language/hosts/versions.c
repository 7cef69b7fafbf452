/* language/hosts/versions.c - finds the keys of version_table.c in a scenario, and prints them. */
#include "language/hosts/versions.h"

#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/schema_maps.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "sim/assert.h"

#include <string.h>

#define NAME_BYTES 64u

const struct schema_choice version_choices[] = {
    {"none", SCENARIO_VERSION_NONE, "Orrery's own defaults"},
    {"2008-r2", SCENARIO_VERSION_2008_R2, "Windows Server 2008 R2"},
    {"2012", SCENARIO_VERSION_2012, "Windows Server 2012"},
    {"2012-r2", SCENARIO_VERSION_2012_R2, "Windows Server 2012 R2"},
    {"2016", SCENARIO_VERSION_2016, "Windows Server 2016"},
    {"2019", SCENARIO_VERSION_2019, "Windows Server 2019"},
    {"2022", SCENARIO_VERSION_2022, "Windows Server 2022"},
    {"2025", SCENARIO_VERSION_2025, "Windows Server 2025"},
    {"proxmox", SCENARIO_VERSION_PROXMOX, "Proxmox VE"},
    {0}};

const char *version_name(enum scenario_version version)
{
    return version_choices[version].meaning;
}

const struct version_row *version_row_of(const char *key)
{
    const struct version_row *row = version_rows;
    while (row->key != NULL && strcmp(row->key, key) != 0) {
        row++;
    }
    SIM_ASSERT(row->key != NULL);
    return row;
}

/* ---- from a row to its keys ---- */

/* Returns the key that `*path` begins with, and advances `*path` to the rest, or to NULL at the
 * end. */
static const struct schema_key *take_key(const struct schema_map *map, const char **path)
{
    char name[NAME_BYTES];
    size_t length = strcspn(*path, ".");
    SIM_ASSERT(length < sizeof name);
    memcpy(name, *path, length);
    name[length] = '\0';
    *path = (*path)[length] == '.' ? *path + length + 1 : NULL;
    const struct schema_key *key = schema_key_find(map, name);
    SIM_ASSERT(key != NULL);
    return key;
}

static const struct schema_key *key_of(const struct version_row *row)
{
    const struct schema_key *key = schema_key_find(&schema_scenario, row->part);
    for (const char *path = row->key; path != NULL;) {
        key = take_key(key->map, &path);
    }
    return key;
}

static uint32_t count_in(const void *object, const struct schema_key *parts)
{
    return *(const uint32_t *)(const void *)((const char *)object + parts->count_offset);
}

static void *item_in(const void *object, const struct schema_key *parts, uint32_t index)
{
    char *items = *(char *const *)(const void *)((const char *)object + parts->offset);
    return items + index * parts->map->bytes;
}

/* Returns the YAML value that the scenario gives for the setting, or NULL if the default
 * applies. The word `auto` asks for the default. */
static const struct yaml_node *given_in(const struct version_setting *setting, const void *object)
{
    const struct yaml_node *source = *(const struct yaml_node *const *)object;
    const char *shorthand = setting->map->shorthand;
    if (source == NULL || setting->row->implied) {
        return source;
    }
    if (source->kind != YAML_NODE_MAPPING) {
        return shorthand != NULL && strcmp(shorthand, setting->key->name) == 0 ? source : NULL;
    }
    const struct yaml_node *value = yaml_tree_get(source, setting->key->name);
    bool is_auto =
        value != NULL && value->kind == YAML_NODE_SCALAR && strcmp(value->text, "auto") == 0;
    return is_auto ? NULL : value;
}

struct walk {
    struct version_setting setting;
    void (*visit)(void *context, const struct version_setting *setting);
    void *context;
};

/* Follows `path` from `object`, through every element of any list, and visits the settings at
 * its end. */
static void descend(struct walk *walk, const struct schema_map *map, void *object, const char *path)
{
    const struct schema_key *key = take_key(map, &path);
    void *member = (char *)object + key->offset;
    if (path == NULL) {
        walk->setting.map = map;
        walk->setting.key = key;
        walk->setting.member = member;
        walk->setting.given = given_in(&walk->setting, object);
        walk->visit(walk->context, &walk->setting);
    } else if (key->type == SCHEMA_MAP) {
        descend(walk, key->map, member, path);
    } else {
        for (uint32_t i = 0; i < count_in(object, key); i++) {
            descend(walk, key->map, item_in(object, key, i), path);
        }
    }
}

enum scenario_version version_of_vm(const struct scenario *scenario, const struct scenario_vm *vm)
{
    if (vm->cluster != SIM_NONE) {
        return scenario->clusters[vm->cluster].version;
    }
    return vm->node != SIM_NONE ? scenario->nodes[vm->node].version : SCENARIO_VERSION_NONE;
}

static const struct yaml_node *written_in(const struct yaml_node *map, const char *key)
{
    return map != NULL && map->kind == YAML_NODE_MAPPING ? yaml_tree_get(map, key) : NULL;
}

/* Visits the row's setting in a timeline item, with the version of the item's VM. It reads the
 * YAML, because each action has a different struct. */
static void visit_action(struct walk *walk, const struct scenario *scenario,
                         const struct scenario_item *item)
{
    const char *path = walk->setting.row->key;
    const struct schema_key *key = take_key(&schema_item, &path);
    const struct yaml_node *action = written_in(item->source, key->name);
    const struct yaml_node *vm = written_in(action, "vm");
    walk->setting.key = key_of(walk->setting.row);
    walk->setting.given = path != NULL ? written_in(action, path) : action;
    for (uint32_t i = 0; vm != NULL && vm->kind == YAML_NODE_SCALAR && i < scenario->vm_count;
         i++) {
        if (strcmp(scenario->vms[i].name, vm->text) == 0) {
            walk->setting.version = version_of_vm(scenario, &scenario->vms[i]);
            walk->visit(walk->context, &walk->setting);
        }
    }
}

/* Sets the setting's `version` and `defaults_of` from the cluster, node or VM with this index. */
static void find_version(const struct scenario *scenario, uint32_t index,
                         struct version_setting *setting)
{
    const struct version_row *row = setting->row;
    bool is_alone = false;
    if (strcmp(row->part, "clusters") == 0) {
        setting->version = scenario->clusters[index].version;
    } else if (strcmp(row->part, "nodes") == 0) {
        setting->version = scenario->nodes[index].version;
        is_alone = true;
        for (uint32_t i = 0; i < scenario->cluster_count; i++) { /* node.cluster is not set yet. */
            is_alone = is_alone && !scenario_lists_node(&scenario->clusters[i].nodes, index);
        }
    } else {
        setting->version = version_of_vm(scenario, &scenario->vms[index]);
    }
    bool lags = is_alone && row->alone_until != SCENARIO_VERSION_NONE &&
                setting->version > row->alone_until && setting->version != SCENARIO_VERSION_PROXMOX;
    setting->defaults_of = lags ? row->alone_until : setting->version;
}

uint32_t version_part_count(const struct scenario *scenario, const struct version_row *row)
{
    return count_in(scenario, schema_key_find(&schema_scenario, row->part));
}

void version_visit(const struct scenario *scenario, const struct version_row *row, uint32_t index,
                   void (*visit)(void *context, const struct version_setting *setting),
                   void *context)
{
    const struct schema_key *parts = schema_key_find(&schema_scenario, row->part);
    struct walk walk = {{.row = row}, visit, context};
    if (parts->map == &schema_item) {
        visit_action(&walk, scenario, item_in(scenario, parts, index));
        return;
    }
    find_version(scenario, index, &walk.setting);
    descend(&walk, parts->map, item_in(scenario, parts, index), row->key);
}

const char *version_default(const struct version_row *row, enum scenario_version version)
{
    return row->defaults[version] != NULL ? row->defaults[version] : key_of(row)->default_text;
}

static bool has_defaults(const struct version_row *row)
{
    bool has = false;
    for (enum scenario_version version = 0; version < SCENARIO_VERSIONS; version++) {
        has = has || row->defaults[version] != NULL;
    }
    return has;
}

bool version_sets(const struct schema_key *key)
{
    const struct version_row *row = version_rows;
    while (row->key != NULL && (key_of(row) != key || !has_defaults(row))) {
        row++;
    }
    return row->key != NULL;
}

/* ---- the manual ---- */

static const char introduction[] =
    "# Versions of Windows Server\n\n"
    "`version` gives a cluster, its nodes and its VMs the defaults of Windows Server `2008-r2`, "
    "`2012`,\n"
    "`2012-r2`, `2016`, `2019`, `2022` or `2025` with the Hyper-V role. A node outside a cluster "
    "takes a\n"
    "`version` of its own. Without one, Orrery's own defaults apply.\n"
    "[`proxmox`](../guides/cluster/proxmox.md) has Orrery's own too, except where a row names "
    "it.\n\n"
    "Each key overrides its default. A value that the version would refuse gives a warning, and "
    "is\n"
    "used. The last lines of a report name the version, and the defaults that decided an outcome.\n"
    "`orrery check --resolved` prints the values that apply. [Differences from "
    "Windows](products.md#differences-from-windows)\n"
    "lists what no key changes.\n\n"
    "Each key links to a scenario that shows it. Values are those of 2008 R2, until a later "
    "version is named.\nWhere no source gives a value, the last column says what is our "
    "choice.\n\n";

static bool are_equal(const char *a, const char *b)
{
    return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

static void print_value(FILE *out, const char *text)
{
    (void)fprintf(out, text != NULL ? "`%s`" : "%s", text != NULL ? text : "-");
}

/* Prints the row's defaults, naming each version in which the value changes. */
static void print_defaults(FILE *out, const struct version_row *row)
{
    for (enum scenario_version version = 1; version <= SCENARIO_VERSION_2025; version++) {
        const char *text = version_default(row, version);
        if (version == 1 || !are_equal(text, version_default(row, version - 1))) {
            if (version > 1) {
                (void)fprintf(out, ", from %s ", version_choices[version].word);
            }
            print_value(out, text);
        }
    }
    if (row->alone_until != SCENARIO_VERSION_NONE) {
        (void)fputs(" in a cluster", out);
    }
    if (row->defaults[SCENARIO_VERSION_PROXMOX] != NULL) {
        (void)fprintf(out, "; with `proxmox` `%s`", row->defaults[SCENARIO_VERSION_PROXMOX]);
    }
}

/* Prints which versions can set the row's key, and to which values. */
static void print_refusals(FILE *out, const struct version_row *row)
{
    const struct version_range *range = &row->range;
    for (uint32_t i = 0; i < 2 && row->new_words[i].word != NULL; i++) {
        (void)fprintf(out, "%s`%s` from %s", i > 0 ? ", " : "", row->new_words[i].word,
                      version_choices[row->new_words[i].since].word);
    }
    if (row->since != SCENARIO_VERSION_NONE) {
        (void)fprintf(out, "from %s%s", version_choices[row->since].word,
                      range->most != NULL ? "; " : "");
    }
    if (range->most != NULL) {
        (void)fprintf(out, "%s to %s", range->least, range->most);
    }
    if (range->most != NULL && range->until < SCENARIO_VERSION_2025) {
        (void)fprintf(out, " up to %s", version_choices[range->until].word);
    }
}

static void print_source(FILE *out, const char *before, const struct version_source *source)
{
    if (source->address != NULL) {
        (void)fprintf(out, "%s[%s](%s)", before, source->title, source->address);
    } else {
        (void)fprintf(out, "%s%s", before, source->title);
    }
}

void version_print_table(FILE *out)
{
    (void)fputs(introduction, out);
    (void)fputs(
        "| In | Key | Without `version` | With `version` | Property | Can be set | Source |\n"
        "|---|---|---|---|---|---|---|\n",
        out);
    for (const struct version_row *row = version_rows; row->key != NULL; row++) {
        (void)fprintf(out, "| `%s` | [`%s`](../../scenarios/versions/%s.yaml) | ", row->part,
                      row->key, row->test);
        print_value(out, version_default(row, SCENARIO_VERSION_NONE));
        (void)fputs(" | ", out);
        print_defaults(out, row);
        (void)fprintf(out, " | %s | ", row->property != NULL ? row->property : "");
        print_refusals(out, row);
        print_source(out, " | ", row->source);
        if (row->also != NULL) {
            print_source(out, ", ", row->also);
        }
        if (row->ours != NULL) {
            (void)fprintf(out, "; our choice: %s", row->ours);
        }
        (void)fputs(" |\n", out);
    }
    (void)fputs("\n<!-- Generated by `make docs` from language/hosts/version_table.c. -->\n", out);
}
