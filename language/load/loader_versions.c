/* language/load/loader_versions.c - gives keys the defaults of their version, and warns
 * of values that the version would refuse (language/hosts/versions.h). */
#include "language/hosts/cpu_table.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/versions.h"
#include "language/load/loader_private.h"
#include "language/scale/scale.h"
#include "sim/pages/page.h"

#include <string.h>

#define RESERVE_PARTS 16

/* What a key of the table can hold. */
union value {
    int64_t quantity;
    int choice;
    bool flag;
};

struct pass {
    struct loader *loader;
    /* The value that was checked last. The parts of a range share it, and get one warning. */
    const struct yaml_node *warned;
};

/* Parses `text` as a value of the setting's key into `member`, and scales it in a divided
 * scenario. */
static void fill(struct loader *loader, const struct version_setting *setting, const char *text,
                 void *member)
{
    const struct yaml_node value = {
        .kind = YAML_NODE_SCALAR, .text = text, .length = (uint32_t)strlen(text)};
    loader_fill_scalar(loader, setting->key, &value, member);
    if (setting->key->type == SCHEMA_QUANTITY && loader->scenario->divisor > 1) {
        int64_t *quantity = member;
        *quantity = scale_value(setting->map, setting->key, *quantity, loader->scenario->divisor);
    }
}

/* Compares the setting's value with the value in `text`. Returns 0 if they are equal. For a
 * quantity, the result is negative if the setting is less. */
static int compare(struct loader *loader, const struct version_setting *setting, const char *text)
{
    union value value = {0};
    fill(loader, setting, text, &value);
    if (setting->key->type == SCHEMA_QUANTITY) {
        int64_t given = *(const int64_t *)setting->member;
        return (given > value.quantity) - (given < value.quantity);
    }
    return setting->key->type == SCHEMA_FLAG ? *(const bool *)setting->member != value.flag
                                             : *(const int *)setting->member != value.choice;
}

static bool is_too_new(struct loader *loader, const struct version_setting *setting)
{
    const char *text = version_default(setting->row, setting->version);
    const struct version_word *words = setting->row->new_words;
    for (uint32_t i = 0; i < 2 && words[i].word != NULL; i++) {
        if (setting->version < words[i].since && compare(loader, setting, words[i].word) == 0) {
            return true;
        }
    }
    return setting->version < setting->row->since &&
           (text == NULL || compare(loader, setting, text) != 0);
}

/* Warns if the version would refuse the given value. */
static void check(struct pass *pass, const struct version_setting *setting)
{
    const struct version_row *row = setting->row;
    const struct version_range *range = &row->range;
    struct loader *loader = pass->loader;
    const char *name = version_name(setting->version);
    const char *property = row->property != NULL ? row->property : "Windows has no such setting";
    if (is_too_new(loader, setting)) {
        diagnostics_warning(loader->diagnostics, setting->given->place,
                            "%s: %s cannot be set up like this (%s); Orrery does as you say",
                            setting->key->name, name, property);
    } else if (setting->version <= range->until && (compare(loader, setting, range->least) < 0 ||
                                                    compare(loader, setting, range->most) > 0)) {
        diagnostics_warning(loader->diagnostics, setting->given->place,
                            "%s: %s accepts only %s to %s (%s); Orrery does as you say",
                            setting->key->name, name, range->least, range->most, property);
    }
}

/* Gives a setting its version's default if the scenario omits it. Otherwise checks the given value
 * against the version, if one is named. */
static void apply(void *context, const struct version_setting *setting)
{
    struct pass *pass = context;
    const char *text = setting->row->defaults[setting->defaults_of];
    if (setting->given == NULL && text != NULL) {
        fill(pass->loader, setting, text, setting->member);
    } else if (setting->given != NULL && setting->given != pass->warned &&
               setting->version != SCENARIO_VERSION_NONE &&
               diagnostics_count(pass->loader->diagnostics) == 0) {
        pass->warned = setting->given;
        check(pass, setting);
    }
}

static void hand_versions_to_nodes(struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        const struct scenario_parts *nodes = &scenario->clusters[i].nodes;
        for (uint32_t n = 0; n < nodes->count; n++) {
            struct scenario_node *node = &scenario->nodes[nodes->items[n].index];
            if (node->version == SCENARIO_VERSION_NONE) {
                node->version = scenario->clusters[i].version;
            }
        }
    }
}

/* Makes `max-per-pair` and `max-at-once` agree, so that raising one limit is not defeated by the
 * default of the other. */
static void reconcile_limits(struct scenario_migration_rules *rules)
{
    if (rules->max_per_pair == QUANTITY_ABSENT) {
        rules->max_per_pair = rules->max_at_once > 0 ? rules->max_at_once : 1;
    } else if (rules->max_at_once > 0 && rules->max_at_once < rules->max_per_pair &&
               yaml_tree_get(rules->source, "max-at-once") == NULL) {
        rules->max_at_once = rules->max_per_pair;
    }
}

/* Turns off the default compression if the transport is SMB, because Hyper-V either compresses
 * or uses SMB. */
static void reconcile_transport(struct scenario_migration_rules *rules)
{
    if (rules->transport == SCENARIO_TRANSPORT_SMB &&
        yaml_tree_get(rules->source, "compress") == NULL) {
        rules->compress_workers = 0;
    }
}

/* Sets the default cost of migrating a page. Pages have a cost only if the node has a version,
 * or a key for fast networks. An explicit `cpu` takes precedence over the version. */
static void decide_page_cost(struct scenario_node *node, int64_t divisor)
{
    struct scenario_migration_rules *rules = &node->migration;
    bool has_cost = rules->page_cost_ns != QUANTITY_ABSENT ||
                    rules->transport != SCENARIO_TRANSPORT_UNSET || rules->streams > 0 ||
                    rules->bandwidth_bps > 0 || rules->compress_bps > 0;
    if (!has_cost || yaml_tree_get(rules->source, "page-cost") != NULL) {
        return;
    }
    if (yaml_tree_get(node->source, "cpu") != NULL) {
        rules->page_cost_ns = cpu_table_page_cost(node->cpu) * divisor;
    } else if (rules->page_cost_ns == QUANTITY_ABSENT) {
        rules->page_cost_ns = CPU_TABLE_PAGE_COST_NS * divisor;
    }
}

/* Limits the default reserve to a fraction of the node's memory. This matters only for the tiny
 * nodes of examples. */
static void limit_reserve(struct scenario_node *node)
{
    int64_t most = node->memory_bytes / RESERVE_PARTS / PAGE_BYTES * PAGE_BYTES;
    if (node->reserve.source == NULL && most >= 0 && node->reserve.size_bytes > most) {
        node->reserve.size_bytes = most;
    }
}

/* Makes a version's default `region` the whole slab, if the slab is not a multiple of it. */
static void fit_region(struct scenario_cluster *cluster)
{
    struct scenario_pool *pool = &cluster->pool;
    if (version_row_of("pool.region")->defaults[cluster->version] != NULL && pool->source != NULL &&
        yaml_tree_get(pool->source, "region") == NULL && pool->slab_bytes > 0 &&
        pool->region_bytes > 0 && pool->slab_bytes % pool->region_bytes != 0) {
        pool->region_bytes = pool->slab_bytes;
    }
}

void loader_apply_versions(struct loader *loader)
{
    struct scenario *scenario = loader->scenario;
    struct pass pass = {.loader = loader};
    hand_versions_to_nodes(scenario);
    bool has_version = false;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        has_version |= scenario->nodes[i].version != SCENARIO_VERSION_NONE;
    }
    for (const struct version_row *row = version_rows; row->key != NULL; row++) {
        if (!has_version && row->defaults[SCENARIO_VERSION_NONE] == NULL) {
            continue;
        }
        for (uint32_t i = 0, count = version_part_count(scenario, row); i < count; i++) {
            version_visit(scenario, row, i, apply, &pass);
        }
    }
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        reconcile_limits(&scenario->nodes[i].migration);
        reconcile_transport(&scenario->nodes[i].migration);
        decide_page_cost(&scenario->nodes[i], scenario->divisor);
        limit_reserve(&scenario->nodes[i]);
    }
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        fit_region(&scenario->clusters[i]);
    }
}
