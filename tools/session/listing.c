#include "tools/session/listing.h"

#include "base/json_output.h"
#include "checks/judge/facts.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/load/resolved.h"
#include "language/part_labels.h"
#include "language/schema.h"
#include "language/storage/scenario_shares.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "report/report_docs.h"
#include "tools/session/details.h"

/* ---- kinds ------------------------------------------------------------------------------------ */

static bool is_replicated(const struct session *session, uint32_t vm)
{
    return session_scenario(session)->vms[vm].replica.site_count > 0;
}

/* Returns whether to list an item. A drain has an item for every VM, and the items that never
 * started are left out. */
static bool is_used(const struct session *session, uint32_t item)
{
    const struct scenario_item *own = &session_scenario(session)->timeline[item];
    return !(own->of_drain || own->of_plan) ||
           judge_action_start(session_judge(session), item) != SIM_NEVER;
}

static bool is_order(const struct session *session, uint32_t item)
{
    return item >= session_first_order(session) &&
           !session_scenario(session)->timeline[item].of_drain &&
           !session_scenario(session)->timeline[item].of_plan;
}

const struct listing_kind listing_kinds[] = {
    {"sites", SCENARIO_SITE, NULL},           {"networks", SCENARIO_NETWORK, NULL},
    {"switches", SCENARIO_ONE_SWITCH, NULL},  {"lines", SCENARIO_LINE, NULL},
    {"links", SCENARIO_LINK, NULL},           {"nodes", SCENARIO_NODE, NULL},
    {"clients", SCENARIO_CLIENT, NULL},       {"sans", SCENARIO_SAN, NULL},
    {"arrays", SCENARIO_SAN, NULL},           {"controllers", SCENARIO_CONTROLLER, NULL},
    {"disks", SCENARIO_DISK, NULL},           {"luns", SCENARIO_LUN, NULL},
    {"clusters", SCENARIO_CLUSTER, NULL},     {"cluster", SCENARIO_CLUSTER, NULL},
    {"volumes", SCENARIO_VOLUME, NULL},       {"vms", SCENARIO_VM, NULL},
    {"replicas", SCENARIO_VM, is_replicated}, {"timeline", SCENARIO_ACTION, is_used},
    {"orders", SCENARIO_ACTION, is_order},    {"shares", SCENARIO_SHARE, NULL},
    {NULL, SCENARIO_NO_PART, NULL},
};

/* ---- settings --------------------------------------------------------------------------------- */

static json_t *name_of(const struct scenario *scenario, struct scenario_part part)
{
    return json_string(scenario_given_name(scenario, part));
}

static json_t *name_at(const struct scenario *scenario, const struct schema_key *key,
                       uint32_t index)
{
    return name_of(scenario, (struct scenario_part){
                                 (enum scenario_part_kind)__builtin_ctz(key->parts), index});
}

/* Returns a JSON array with the names of the parts in `member`, which is a list of parts or of
 * indices according to `key`. */
static json_t *names_of(const struct scenario *scenario, const struct schema_key *key,
                        const void *member)
{
    json_t *names = json_array();
    if (key->type == SCHEMA_PART_LIST) {
        const struct scenario_parts *parts = member;
        for (uint32_t i = 0; i < parts->count; i++) {
            json_array_append_new(names, name_of(scenario, parts->items[i]));
        }
    } else {
        const struct scenario_indices *indices = member;
        for (uint32_t i = 0; i < indices->count; i++) {
            json_array_append_new(names, name_at(scenario, key, indices->items[i]));
        }
    }
    return names;
}

static json_t *address_of(uint32_t address, const char *suffix)
{
    return json_sprintf("%u.%u.%u.%u%s", address >> 24, (address >> 16) & 255, (address >> 8) & 255,
                        address & 255, suffix);
}

static json_t *subnet_of(const struct scenario_subnet *subnet)
{
    char suffix[16];
    snprintf(suffix, sizeof suffix, "/%u", subnet->prefix);
    return address_of(subnet->address, suffix);
}

static json_t *map_of(const struct scenario *scenario, const struct schema_map *map,
                      const void *object);

/* Returns the settings of each element under `key` as JSON: an object by name for SCHEMA_PARTS, and
 * otherwise an array. */
static json_t *maps_of(const struct scenario *scenario, const struct schema_key *key,
                       const char *object)
{
    json_t *maps = key->type == SCHEMA_PARTS ? json_object() : json_array();
    const char *element = *(const char *const *)schema_member(key, object);
    uint32_t count = schema_member_count(key, object);
    for (uint32_t i = 0; i < count; i++, element += key->map->bytes) {
        json_t *map = map_of(scenario, key->map, element);
        if (key->type == SCHEMA_PARTS) {
            const void *name = element + key->map->name_offset;
            json_object_set_new(maps, *(const char *const *)name, map);
        } else {
            json_array_append_new(maps, map);
        }
    }
    return maps;
}

static json_t *texts_of(const struct yaml_node *map)
{
    if (map->kind == YAML_NODE_SCALAR) {
        return json_output_text(map->text);
    }
    json_t *texts = map->kind == YAML_NODE_MAPPING ? json_object() : json_array();
    for (const struct yaml_node *each = map->first_child; each != NULL; each = each->next) {
        if (json_is_array(texts)) {
            json_array_append_new(texts, texts_of(each));
        } else {
            json_object_set_new(texts, each->key, texts_of(each));
        }
    }
    return texts;
}

/* Returns the value that `object` has for a schema key, as JSON. */
static json_t *setting_of(const struct scenario *scenario, const struct schema_key *key,
                          const char *object)
{
    const void *member = schema_member(key, object);
    switch (key->type) {
    case SCHEMA_FLAG:
        return json_boolean(*(const bool *)member);
    case SCHEMA_MARK:
        return json_true();
    case SCHEMA_CHOICE:
        return json_string(schema_choice_word(key->choices, *(const int *)member));
    case SCHEMA_QUANTITY:
        return json_integer(*(const int64_t *)member);
    case SCHEMA_TEXT_MAP:
        return texts_of(*(const struct yaml_node *const *)member);
    case SCHEMA_SUBNET:
        return subnet_of(member);
    case SCHEMA_INDEX:
        return name_at(scenario, key, *(const uint32_t *)member);
    case SCHEMA_PART:
        return name_of(scenario, *(const struct scenario_part *)member);
    case SCHEMA_PART_LIST:
    case SCHEMA_INDEX_LIST:
        return names_of(scenario, key, member);
    case SCHEMA_CONDITION:
    case SCHEMA_VALUE:
        return json_output_text((*(const struct expression *const *)member)->text);
    case SCHEMA_MAP:
        return map_of(scenario, key->map, member);
    case SCHEMA_MAP_LIST:
    case SCHEMA_PARTS:
        return maps_of(scenario, key, object);
    default:
        return json_output_text(*(const char *const *)member);
    }
}

/* Returns a JSON object with the value of each key of `map` that `object` has. */
static json_t *map_of(const struct scenario *scenario, const struct schema_map *map,
                      const void *object)
{
    json_t *settings = json_object();
    for (uint32_t i = 0; i < schema_key_count(map); i++) {
        const struct schema_key *key = schema_key_at(map, i);
        if (resolved_has(map, key, object) || resolved_is_implied(scenario, map, key, object)) {
            json_object_set_new(settings, key->name, setting_of(scenario, key, object));
        }
    }
    return settings;
}

/* Returns the settings of `object`, using the schema of the top-level key `outer` or, if given,
 * of its subkey `inner`. */
static json_t *settings_under(const struct scenario *scenario, const char *outer, const char *inner,
                              const void *object)
{
    const struct schema_map *map = schema_key_find(&schema_scenario, outer)->map;
    return map_of(scenario, inner != NULL ? schema_key_find(map, inner)->map : map, object);
}

static json_t *settings_of_item(const struct scenario *scenario, const struct scenario_item *item)
{
    if (!item->of_drain) {
        return settings_under(scenario, "timeline", NULL, item);
    }
    return json_pack("{s{ss}ss}", scenario_action_word(item->kind), "vm",
                     scenario->vms[item->action.migrate.vm].name, "of",
                     scenario->timeline[item->drain].name);
}

static json_t *settings_of(const struct scenario *scenario, struct scenario_part part)
{
    uint32_t i = part.index;
    switch (part.kind) {
    case SCENARIO_SITE:
        return settings_under(scenario, "sites", NULL, &scenario->sites[i]);
    case SCENARIO_NETWORK:
        return settings_under(scenario, "networks", NULL, &scenario->networks[i]);
    case SCENARIO_LINE:
        return settings_under(scenario, "lines", NULL, &scenario->lines[i]);
    case SCENARIO_NODE:
        return settings_under(scenario, "nodes", NULL, &scenario->nodes[i]);
    case SCENARIO_CLIENT:
        return settings_under(scenario, "clients", NULL, &scenario->clients[i]);
    case SCENARIO_SAN:
        return settings_under(scenario,
                              scenario_is_file_server(scenario, i) ? "file-servers" : "sans", NULL,
                              &scenario->sans[i]);
    case SCENARIO_DISK:
        return settings_under(scenario, "sans", "disks", scenario->disks[i]);
    case SCENARIO_LUN:
        return settings_under(scenario, "sans", "luns", scenario->luns[i]);
    case SCENARIO_SHARE:
        return settings_under(scenario, "file-servers", "shares", scenario->shares[i]);
    case SCENARIO_CLUSTER:
        return settings_under(scenario, "clusters", NULL, &scenario->clusters[i]);
    case SCENARIO_VOLUME:
        return settings_under(scenario, "clusters", "volumes", scenario->volumes[i]);
    case SCENARIO_VM:
        return settings_under(scenario, "vms", NULL, &scenario->vms[i]);
    case SCENARIO_ACTION:
        return settings_of_item(scenario, &scenario->timeline[i]);
    case SCENARIO_LINK:
        return json_pack("{soss}", "machine", name_of(scenario, scenario->links[i].machine),
                         "network", scenario->networks[scenario->links[i].network].name);
    default:
        return json_object();
    }
}

/* ---- values ----------------------------------------------------------------------------------- */

/* Converts an expression's value to a JSON string, boolean or integer, or to JSON null if it is
 * unknown. */
static json_t *value_of(struct expression_value value, bool is_word, bool is_truth)
{
    if (!value.known) {
        return json_null();
    }
    if (is_word) {
        return json_output_text(value.word);
    }
    return is_truth ? json_boolean(value.number != 0) : json_integer(value.number);
}

static json_t *properties_of(const struct session *session, struct scenario_part part)
{
    json_t *properties = json_object();
    uint64_t class_bit = property_class(session_scenario(session), part);
    for (uint32_t i = 0; i < property_count(); i++) {
        const struct property_row *row = property_at(i);
        if (property_belongs(row, class_bit)) {
            json_object_set_new(properties, row->name,
                                value_of(judge_value(session_judge(session), part, row),
                                         row->type == PROPERTY_WORD || row->type == PROPERTY_NODE,
                                         row->type == PROPERTY_FLAG));
        }
    }
    return properties;
}

json_t *listing_part(const struct session *session, struct scenario_part part, bool with_settings)
{
    const struct scenario *scenario = session_scenario(session);
    const struct scenario_label *label = part_label(scenario, part);
    const char *name = scenario_part_name(scenario, part);
    return json_pack(
        "{sssoso*soso}", "name", name, "label",
        json_output_text(label != NULL ? label->text : name), "settings",
        with_settings ? settings_of(judge_scenario(session_judge(session)), part) : NULL,
        "properties", properties_of(session, part), "details", details_of(session, part));
}

json_t *listing_value(const struct session *session, const struct expression *expression)
{
    const struct expression_node *root = expression->root;
    struct expression_value value = judge_compute(session_judge(session), expression);
    enum quantity_kind kind = root->type == EXPRESSION_INSTANT ? QUANTITY_TIME : root->unit;
    char figure[QUANTITY_TEXT_BYTES];
    const char *unit = "";
    const char *text = value.word;
    if (root->type == EXPRESSION_TRUTH) {
        text = truth_word(value.number != 0 ? TRUTH_TRUE : TRUTH_FALSE);
    } else if (root->type != EXPRESSION_WORD) {
        unit = report_unit_suffix(kind);
        unit += unit[0] == '_';
        text = quantity_print_rounded(kind, value.known ? value.number : 0, figure);
    }
    return json_pack("{sossso}", "value",
                     value_of(value, root->type == EXPRESSION_WORD, root->type == EXPRESSION_TRUTH),
                     "unit", unit, "text", json_output_text(value.known ? text : "unknown"));
}

/* ---- records ---------------------------------------------------------------------------------- */

static json_t *origin_of(const struct recorder *recorder, int64_t origin)
{
    return origin == SIM_NONE
               ? json_null()
               : json_string(sim_origin_path(recorder_sim(recorder), (uint32_t)origin));
}

json_t *listing_record(const struct recorder *recorder, const struct record *record)
{
    struct record copy;
    const struct record_kind *kind = recorder_kind(recorder, record->kind);
    record = recorder_magnified(recorder, record, &copy);
    const int64_t *numbers = record->values;
    json_t *values = json_object();
    for (uint32_t i = 0; i < RECORD_VALUES_MAX && kind->fields[i].unit != RECORD_END; i++) {
        json_t *value = NULL;
        if (kind->fields[i].unit == RECORD_ORIGIN) {
            value = origin_of(recorder, numbers[i]);
        } else if (kind->fields[i].unit == RECORD_IP4) {
            value = address_of((uint32_t)numbers[i], "");
        } else {
            value = json_integer(numbers[i]);
        }
        json_object_set_new(values, kind->fields[i].name, value);
    }
    return json_pack("{sIsIsIsssososo}", "time_ns", (json_int_t)record->time, "id",
                     (json_int_t)record->id, "cause", (json_int_t)record->cause, "kind", kind->name,
                     "origin", origin_of(recorder, record->origin), "values", values, "text",
                     json_output_text(record->text));
}
