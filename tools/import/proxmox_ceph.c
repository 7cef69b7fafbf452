/* tools/import/proxmox_ceph.c - reads Ceph's settings, monitors, OSDs and pools.
 *
 * Spec: pveceph(1), and PVE/API2/Ceph/OSD.pm and Pool.pm of pve-manager. */
#include "tools/import/proxmox_ceph.h"

#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/basics.h"

#define DEFAULT_SIZE     3
#define DEFAULT_MIN_SIZE 2
#define DEFAULT_MONITORS 3U
#define COPIES_MAX       4
#define OSDS_MAX         512U
#define DEFAULT_GRACE_S  20
#define GRACE_S_MIN      5
#define GRACE_S_MAX      3600
#define DOWN_OUT_S_MAX   31536000
#define NUMBER_MAX       1e15
#define WEIGHT_MAX       1e3
#define WEIGHT_TOLERANCE 0.1 /* A weight that is so near to its OSD's size counts as that size. */
#define ERASURE_TYPE     3   /* `ceph osd pool ls detail` prints the type of a pool as a number. */

struct reader {
    struct proxmox *pve;
    struct inventory *inventory;
    struct inventory_part *part; /* The cluster, which gets the notes. */
    struct inventory_ceph *ceph;
    struct inventory_list conf; /* The sections of ceph.conf. */
    const struct proxmox_ceph_output *osds, *pools, *database, *rules;
};

static bool has_text(const json_t *entry, const char *key, const char *text)
{
    return strcmp(proxmox_json_text(entry, key), text) == 0;
}

/* ---- the outputs of commands ---- */

static enum proxmox_ceph_kind kind_of(const json_t *json)
{
    const json_t *first = json_array_get(json, 0);
    if (json_object_get(json_object_get(json, "root"), "children") != NULL ||
        (json_object_get(json, "nodes") != NULL && json_object_get(json, "stray") != NULL)) {
        return PROXMOX_CEPH_OSDS;
    }
    if (json_object_get(first, "rule_name") != NULL) {
        return PROXMOX_CEPH_RULES;
    }
    if (json_object_get(first, "pool_name") != NULL) {
        return PROXMOX_CEPH_POOLS;
    }
    return json_object_get(first, "section") != NULL && json_object_get(first, "value") != NULL
               ? PROXMOX_CEPH_DATABASE
               : PROXMOX_CEPH_KINDS;
}

bool proxmox_ceph_keep(struct inventory *inventory, const char *file, json_t *document,
                       struct proxmox_sources *sources)
{
    json_t *data = json_object_get(document, "data"), *json = data != NULL ? data : document;
    const enum proxmox_ceph_kind kind = kind_of(json);
    if (kind == PROXMOX_CEPH_KINDS) {
        return false;
    }
    if (sources->ceph[kind].json != NULL) {
        inventory_fail(inventory, "%s: %s has the same list of Ceph; name only one", file,
                       sources->ceph[kind].file);
    } else {
        sources->ceph[kind] = (struct proxmox_ceph_output){file, json_incref(json)};
    }
    return true;
}

/* Returns a field that is a number up to `most`, or a string with one; 0 if it is missing. `place`
 * names the entry in an error. */
static double number_in(const struct reader *reader, const char *place, const json_t *entry,
                        const char *key, double most)
{
    const json_t *value = json_object_get(entry, key);
    const char *text = json_string_value(value);
    char *end = NULL;
    const double number = text != NULL ? strtod(text, &end) : json_number_value(value);
    const bool is_number = text != NULL ? end != text && *end == '\0' : json_is_number(value);
    if (value != NULL && !json_is_null(value) && !(is_number && number >= 0 && number <= most)) {
        inventory_fail(reader->inventory, "%s: %s has to be a number from 0 to %g", place, key,
                       most);
        return 0;
    }
    return number;
}

static const char *place_of_entry(const struct reader *reader, const char *file, size_t index)
{
    return arena_print(&reader->inventory->arena, "%s: entry %zu", file, index + 1);
}

/* ---- settings ---- */

/* Returns the section of ceph.conf that decides a key for all daemons of a type, which is "mon" or "osd",
 * or NULL. The section of the type overrides [global]. */
static const struct inventory_section *section_with(const struct reader *reader, const char *daemon,
                                                    const char *key)
{
    const struct inventory_section *found = NULL;
    INVENTORY_EACH(section, section, reader->conf) {
        if (proxmox_text_get(section, key) != NULL &&
            (strcmp(section->name, daemon) == 0 ||
             (found == NULL && strcmp(section->name, "global") == 0))) {
            found = section;
        }
    }
    return found;
}

/* Returns the text of a key as the monitors have it, or else as the OSDs have it, or NULL. */
static const char *conf_text(const struct reader *reader, const char *key)
{
    const struct inventory_section *section = section_with(reader, "mon", key);
    if (section == NULL) {
        section = section_with(reader, "osd", key);
    }
    return section != NULL ? proxmox_text_get(section, key) : NULL;
}

/* Returns a setting of all daemons of a type: from ceph.conf, or else from the database, or else `absent`. */
static int64_t setting(const struct reader *reader, const char *daemon, const char *key,
                       int64_t absent)
{
    const struct inventory_section *section = section_with(reader, daemon, key);
    int64_t value = -1;
    if (section != NULL) {
        return proxmox_text_number(reader->inventory, section, key, proxmox_text_get(section, key),
                                   absent);
    }
    for (size_t i = 0; i < json_array_size(reader->database->json); i++) {
        const json_t *entry = json_array_get(reader->database->json, i);
        if (has_text(entry, "name", key) && has_text(entry, "mask", "") &&
            (has_text(entry, "section", daemon) ||
             (value < 0 && has_text(entry, "section", "global")))) {
            value = (int64_t)number_in(reader, place_of_entry(reader, reader->database->file, i),
                                       entry, "value", NUMBER_MAX);
        }
    }
    return value >= 0 ? value : absent;
}

/* Adds a note if a setting changes how Ceph stalls or recovers, and is not simulated. `is_for_some` says
 * that it applies only to some daemons of their type. */
static void note_if_left_out(const struct reader *reader, const char *key, bool is_for_some)
{
    static const char *const followed[] = {"osd_heartbeat_grace", "mon_osd_down_out_interval",
                                           "mon_osd_min_down_reporters"};
    static const char *const patterns[] = {"mon_osd_*_ratio",        "mon_osd_*_subtree_*",
                                           "mon_osd_report_timeout", "osd_heartbeat_interval",
                                           "osd_max_backfills",      "osd_recovery_*",
                                           "osd_mclock_profile",     "osd_crush_chooseleaf_type"};
    for (size_t i = 0; is_for_some && i < ARRAY_LENGTH(followed); i++) {
        if (strcmp(followed[i], key) == 0) {
            inventory_note(reader->inventory, reader->part, TOPIC_CEPH_DETAILS,
                           "the %s of single daemons", followed[i]);
        }
    }
    for (size_t i = 0; i < ARRAY_LENGTH(patterns); i++) {
        if (fnmatch(patterns[i], key, 0) == 0) {
            inventory_note(reader->inventory, reader->part, TOPIC_CEPH_DETAILS, "%s", patterns[i]);
        }
    }
}

/* Returns the grace in seconds, or -1 for the default. An OSD reports its peer after its own grace, and the
 * monitors act after theirs (OSDMonitor::check_failure), so the longer one counts. */
static int64_t read_grace(const struct reader *reader)
{
    const int64_t of_monitors = setting(reader, "mon", "osd_heartbeat_grace", -1);
    const int64_t of_osds = setting(reader, "osd", "osd_heartbeat_grace", -1);
    if (of_monitors < 0 && of_osds < 0) {
        return -1;
    }
    return max_i64(of_monitors < 0 ? DEFAULT_GRACE_S : of_monitors,
                   of_osds < 0 ? DEFAULT_GRACE_S : of_osds);
}

static void read_settings(const struct reader *reader)
{
    struct inventory_ceph *ceph = reader->ceph;
    ceph->grace_s = read_grace(reader);
    ceph->down_out_s =
        min_i64(setting(reader, "mon", "mon_osd_down_out_interval", -1), DOWN_OUT_S_MAX);
    ceph->reporters =
        min_i64(setting(reader, "mon", "mon_osd_min_down_reporters", -1), MEMBERS_MAX);
    if (ceph->grace_s >= 0) {
        ceph->grace_s = max_i64(ceph->grace_s, 1);
        inventory_limit(reader->inventory, reader->part, TOPIC_LIMITS, "heartbeat-grace",
                        &ceph->grace_s, GRACE_S_MIN, GRACE_S_MAX);
    }
    if (reader->database->json == NULL && (ceph->grace_s < 0 || ceph->down_out_s < 0)) {
        inventory_note(
            reader->inventory, reader->part, TOPIC_CEPH,
            "Ceph's default times until an OSD is down and out; `ceph config dump` has any others");
    }

    INVENTORY_EACH(section, section, reader->conf) {
        INVENTORY_EACH(property, property, section->properties) {
            note_if_left_out(reader, property->key, strchr(section->name, '.') != NULL);
        }
    }
    for (size_t i = 0; i < json_array_size(reader->database->json); i++) {
        const json_t *entry = json_array_get(reader->database->json, i);
        note_if_left_out(reader, proxmox_json_text(entry, "name"),
                         strchr(proxmox_json_text(entry, "section"), '.') != NULL ||
                             !has_text(entry, "mask", ""));
    }

    const char *front = conf_text(reader, "public_network"),
               *back = conf_text(reader, "cluster_network");
    if (front != NULL && back != NULL && strcmp(front, back) != 0) {
        inventory_note(reader->inventory, reader->part, TOPIC_NETWORK_SETTINGS,
                       "Ceph's cluster_network; one network carries all its traffic here");
    }
}

/* ---- monitors ---- */

static struct inventory_host *host_named(const struct reader *reader, const char *name)
{
    INVENTORY_EACH(host, host, reader->pve->hosts) {
        if (strcmp(host->part.name, name) == 0) {
            return host;
        }
    }
    return NULL;
}

/* Returns how many monitors `mon_host` lists, or 0. Brackets group the addresses of one. */
static uint32_t count_addresses(const struct reader *reader)
{
    const struct inventory_list items =
        proxmox_text_list(reader->inventory, conf_text(reader, "mon_host"));
    uint32_t count = 0;
    int depth = 0;
    for (uint32_t i = 0; i < items.count; i++) {
        count += depth == 0;
        for (const char *at = items.items[i]; *at != '\0'; at++) {
            depth += (*at == '[') - (*at == ']');
        }
    }
    return count;
}

/* Reads the sections [mon.NODE]. Monitors that have none go to the first other nodes. */
static void read_monitors(const struct reader *reader)
{
    struct inventory_list *monitors = &reader->ceph->monitors;
    uint32_t count = 0;
    INVENTORY_EACH(section, section, reader->conf) {
        if (strncmp(section->name, "mon.", 4) == 0) {
            const char *name = proxmox_text_get(section, "host");
            struct inventory_host *host =
                host_named(reader, name != NULL ? name : section->name + 4);
            count++;
            if (host != NULL) {
                inventory_append_once(reader->inventory, monitors, host);
            }
        }
    }

    count = (uint32_t)max_i64(count, count_addresses(reader));
    if (count == 0) {
        count = DEFAULT_MONITORS;
    }
    INVENTORY_EACH(host, host, reader->pve->hosts) {
        if (monitors->count < count) {
            inventory_append_once(reader->inventory, monitors, host);
            inventory_note(reader->inventory, reader->part, TOPIC_CEPH,
                           "Ceph's monitors are on the first nodes, unless ceph.conf names a node");
        }
    }
}

/* ---- OSDs ---- */

static void add_osd(const struct reader *reader, struct inventory_osd values)
{
    struct inventory_osd *osd = arena_alloc(&reader->inventory->arena, sizeof *osd);
    *osd = values;
    inventory_append(reader->inventory, &reader->ceph->osds, osd);
}

/* Adds a note if an OSD's share of the data does not follow its size. */
static void note_weight(const struct reader *reader, const char *place, const json_t *entry,
                        const struct inventory_osd *osd)
{
    double share = 1;
    if (json_object_get(entry, "crush_weight") != NULL) {
        share = number_in(reader, place, entry, "crush_weight", WEIGHT_MAX) *
                (double)INVENTORY_TIB / (double)osd->size_bytes;
    }
    if (json_object_get(entry, "reweight") != NULL) {
        share *= number_in(reader, place, entry, "reweight", 1);
    }
    if (share < 1 - WEIGHT_TOLERANCE || share > 1 + WEIGHT_TOLERANCE) {
        inventory_note(reader->inventory, reader->part, TOPIC_CEPH_DETAILS,
                       "the weight of osd.%" PRId64 "; its size is its weight here", osd->id);
    }
}

/* Adds an OSD below a `bucket` of the CRUSH tree, unless it is out. */
static void read_osd(const struct reader *reader, const json_t *entry, const json_t *bucket)
{
    struct inventory *inventory = reader->inventory;
    struct inventory_osd osd = {
        .host = host_named(reader, proxmox_json_text(bucket, "name")),
        .id = (int64_t)number_in(reader, reader->osds->file, entry, "id", NUMBER_MAX),
        .model = has_text(entry, "device_class", "hdd") ? "sas-7200" : "flash-protected",
        .device_class =
            arena_print(&inventory->arena, "%s", proxmox_json_text(entry, "device_class"))};
    const char *place =
        arena_print(&inventory->arena, "%s: osd.%" PRId64, reader->osds->file, osd.id);
    /* A bucket may have another name than its node, such as "pve1-ssd". pvesh names the node too. */
    if (osd.host == NULL) {
        osd.host = host_named(reader, proxmox_json_text(entry, "host"));
    }
    if (has_text(entry, "device_class", "nvme")) {
        osd.model = "nvme";
    }

    /* An OSD that is down reports no size, and its weight is usually its size in TiB. */
    osd.size_bytes = max_i64((int64_t)number_in(reader, place, entry, "total_space", NUMBER_MAX),
                             (int64_t)number_in(reader, place, entry, "kb", NUMBER_MAX) << 10);
    if (osd.size_bytes < INVENTORY_MIB) {
        osd.size_bytes = (int64_t)(number_in(reader, place, entry, "crush_weight", WEIGHT_MAX) *
                                   (double)INVENTORY_TIB);
    }
    osd.used_bytes = max_i64((int64_t)number_in(reader, place, entry, "bytes_used", NUMBER_MAX),
                             (int64_t)number_in(reader, place, entry, "kb_used", NUMBER_MAX) << 10);
    osd.used_bytes = min_i64(osd.used_bytes, min_i64(osd.size_bytes, (int64_t)NUMBER_MAX));
    const bool is_out = json_object_get(entry, "reweight") != NULL &&
                        number_in(reader, place, entry, "reweight", 1) <= 0;

    INVENTORY_EACH(osd, other, reader->ceph->osds) {
        if (other->id == osd.id) {
            return; /* Several roots may have the same host. */
        }
    }
    if (is_out || osd.size_bytes == 0) {
        inventory_note(inventory, reader->part, TOPIC_IDLE, "OSDs that are out or have no size");
    } else if (osd.host == NULL) {
        inventory_note(inventory, reader->part, TOPIC_CEPH_DETAILS, "OSDs in other hosts");
    } else if (reader->ceph->osds.count == OSDS_MAX) {
        inventory_fail(inventory, "%s: a pool has at most %u OSDs", place, OSDS_MAX);
    } else {
        add_osd(reader, osd);
        note_weight(reader, place, entry, &osd);
    }
    if (!is_out && has_text(entry, "status", "down")) {
        inventory_note(inventory, reader->part, TOPIC_CEPH_DETAILS, "that osd.%" PRId64 " is down",
                       osd.id);
    }
}

/* Returns the entries of the CRUSH tree by their IDs, for an output that does not nest them. The
 * caller releases the result. */
static json_t *index_by_id(const struct reader *reader, const json_t *nodes)
{
    json_t *index = json_object();
    for (size_t i = 0; i < json_array_size(nodes); i++) {
        json_t *node = json_array_get(nodes, i);
        json_object_set(index,
                        arena_print(&reader->inventory->arena, "%" JSON_INTEGER_FORMAT,
                                    json_integer_value(json_object_get(node, "id"))),
                        node);
    }
    return index;
}

static int by_id(const void *left, const void *right)
{
    const struct inventory_osd *a = *(void *const *)left, *b = *(void *const *)right;
    return (a->id > b->id) - (a->id < b->id);
}

/* Reads the flags of the OSD map. Only pvesh lists them. */
static void read_flags(const struct reader *reader)
{
    static const char *const harmless =
        "@(sortbitwise|recovery_deletes|purged_snapdirs|pglog_hardlimit|"
        "require_*|no?(deep-)scrub|nosnaptrim|notieragent|noautoscale)";
    static const char *const left_out =
        "@(no@(down|up|in|backfill|rebalance|recover)|pause?(rd|wr)|full)";
    struct inventory *inventory = reader->inventory;
    const struct inventory_list flags =
        proxmox_text_list(inventory, proxmox_json_text(reader->osds->json, "flags"));
    if (json_object_get(reader->osds->json, "nodes") != NULL) {
        inventory_note(
            inventory, reader->part, TOPIC_CEPH,
            "no flag such as noout is set; `pvesh get /nodes/NODE/ceph/osd` has the flags");
    }
    for (uint32_t i = 0; i < flags.count; i++) {
        const char *flag = flags.items[i];
        if (strcmp(flag, "noout") == 0) {
            reader->ceph->has_noout = true;
        } else if (fnmatch(left_out, flag, FNM_EXTMATCH) == 0) {
            inventory_note(inventory, reader->part, TOPIC_CEPH_DETAILS, "Ceph's flag %s", flag);
        } else if (fnmatch(harmless, flag, FNM_EXTMATCH) != 0) {
            inventory_note(inventory, reader->part, TOPIC_UNKNOWN,
                           "a flag of Ceph that Orrery does not know");
        }
    }
}

/* Reads the CRUSH tree. pvesh nests its buckets, and `ceph osd df tree` lists them with the IDs of
 * their children. */
static void read_osds(const struct reader *reader)
{
    struct inventory *inventory = reader->inventory;
    json_t *nodes = json_object_get(reader->osds->json, "nodes"),
           *index = index_by_id(reader, nodes);
    struct inventory_list buckets = {0};
    inventory_append(inventory, &buckets, json_object_get(reader->osds->json, "root"));
    for (size_t i = 0; i < json_array_size(nodes); i++) {
        inventory_append(inventory, &buckets, json_array_get(nodes, i));
    }

    for (uint32_t i = 0; i < buckets.count && !inventory_failed(inventory); i++) {
        const json_t *children = json_object_get(buckets.items[i], "children");
        for (size_t k = 0; k < json_array_size(children); k++) {
            json_t *child = json_array_get(children, k);
            const json_t *entry =
                json_is_integer(child)
                    ? json_object_get(index, arena_print(&inventory->arena, "%" JSON_INTEGER_FORMAT,
                                                         json_integer_value(child)))
                    : child;
            if (has_text(entry, "type", "osd") ||
                fnmatch("osd.[0-9]*", proxmox_json_text(entry, "name"), 0) == 0) {
                read_osd(reader, entry, buckets.items[i]);
            } else if (json_is_object(child)) {
                inventory_append(inventory, &buckets, child);
            }
        }
    }
    json_decref(index);

    struct inventory_list osds = reader->ceph->osds;
    if (osds.count == 0) {
        inventory_fail(inventory, "%s: it has no OSD in a node of this cluster",
                       reader->osds->file);
        return;
    }
    qsort((void *)osds.items, osds.count, sizeof osds.items[0], by_id);
}

static void guess_osds(const struct reader *reader)
{
    INVENTORY_EACH(host, host, reader->pve->hosts) {
        for (int i = 0; i < INVENTORY_POOL_DRIVES; i++) {
            add_osd(reader,
                    (struct inventory_osd){.host = host, .model = "nvme", .device_class = ""});
        }
    }
}

static uint32_t count_osd_hosts(const struct reader *reader, const char *device_class)
{
    member_set hosts = 0;
    INVENTORY_EACH(host, host, reader->pve->hosts) {
        INVENTORY_EACH(osd, osd, reader->ceph->osds) {
            hosts |= (member_set)(osd->host == host && inventory_osd_is_of(osd, device_class))
                     << host_at;
        }
    }
    return member_set_size(hosts);
}

/* ---- CRUSH rules ---- */

/* Reads the device class that a rule of `ceph osd crush rule dump` takes. Returns whether the rule is
 * followed entirely: it takes the default root once, and puts all copies on different hosts. */
static bool read_steps(const struct reader *reader, const json_t *rule,
                       struct inventory_ceph_pool *pool)
{
    const json_t *steps = json_object_get(rule, "steps");
    const char *root = "";
    uint32_t takes = 0;
    bool is_plain = true;
    for (size_t i = 0; i < json_array_size(steps); i++) {
        const json_t *step = json_array_get(steps, i);
        const char *operation = proxmox_json_text(step, "op");
        if (strcmp(operation, "take") == 0) {
            root = proxmox_json_text(step, "item_name");
            takes++;
        } else if (strcmp(operation, "emit") != 0 && fnmatch("set_*", operation, 0) != 0) {
            is_plain &= strcmp(operation, "chooseleaf_firstn") == 0 &&
                        has_text(step, "type", "host") &&
                        json_integer_value(json_object_get(step, "num")) == 0;
        }
    }

    if (takes == 1 && strchr(root, '~') != NULL && reader->osds->json != NULL) {
        pool->device_class = arena_print(&reader->inventory->arena, "%s", strchr(root, '~') + 1);
    }
    return is_plain && takes == 1 && (pool->device_class != NULL || strchr(root, '~') == NULL) &&
           fnmatch("default?(~*)", root, FNM_EXTMATCH) == 0;
}

/* Returns the one device class that is a word of a rule's name, as in "replicated_nvme", or NULL. */
static const char *class_in_name(const struct reader *reader, const char *name)
{
    const char *found = NULL;
    char *rest = arena_print(&reader->inventory->arena, "%s", name);
    while (rest != NULL) {
        const char *word = strsep(&rest, "-_.");
        INVENTORY_EACH(osd, osd, reader->ceph->osds) {
            if (*word == '\0' || strcasecmp(word, osd->device_class) != 0) {
                continue;
            }
            if (!inventory_osd_is_of(osd, found)) {
                return NULL;
            }
            found = osd->device_class;
        }
    }
    return found;
}

/* Finds the device class of the pool in `entry`, which may be NULL. Returns what is guessed or left out
 * of its rule; the text is NULL if nothing is. */
static struct inventory_note read_rule(const struct reader *reader, const json_t *entry,
                                       struct inventory_ceph_pool *pool)
{
    const int64_t id =
        (int64_t)number_in(reader, reader->pools->file, entry, "crush_rule", NUMBER_MAX);
    for (size_t i = 0; entry != NULL && i < json_array_size(reader->rules->json); i++) {
        const json_t *rule = json_array_get(reader->rules->json, i);
        const char *place = place_of_entry(reader, reader->rules->file, i);
        if ((int64_t)number_in(reader, place, rule, "rule_id", NUMBER_MAX) != id) {
            continue;
        }
        if (read_steps(reader, rule, pool)) {
            return (struct inventory_note){0};
        }
        return (struct inventory_note){
            .topic = TOPIC_CEPH_DETAILS,
            .text = "the steps of its CRUSH rule; any host may get one copy here"};
    }
    if (id == 0) {
        return (struct inventory_note){0};
    }

    pool->device_class = class_in_name(reader, proxmox_json_text(entry, "crush_rule_name"));
    pool->has_unknown_rule = pool->device_class == NULL;
    if (pool->has_unknown_rule) {
        return (struct inventory_note){
            .topic = TOPIC_CEPH_DETAILS,
            .text = "its CRUSH rule; it uses all OSDs here, with one copy on a host"};
    }
    return (struct inventory_note){.topic = TOPIC_CEPH,
                                   .text =
                                       "its CRUSH rule takes the device class in the rule's name; "
                                       "`ceph osd crush rule dump` has the real one"};
}

/* ---- pools ---- */

/* Returns the host in an item of a list of monitors, such as "[v2:10.0.0.1:3300/0" or "[fd00::1]:6789". */
static const char *host_in(const struct reader *reader, const char *item)
{
    item += strspn(item, "[");
    if (fnmatch("v[12]:*", item, 0) == 0) {
        item += strlen("v1:");
    }
    item += strspn(item, "[");
    const char *colon = strchr(item, ':');
    const bool is_ip6 = colon != NULL && strchr(colon + 1, ':') != NULL;
    return arena_copy(&reader->inventory->arena, item, strcspn(item, is_ip6 ? "]/" : ":]/"));
}

static bool lists_host(const struct reader *reader, const char *list, const char *host)
{
    const struct inventory_list items = proxmox_text_list(reader->inventory, list);
    for (uint32_t i = 0; i < items.count; i++) {
        if (strcmp(host_in(reader, items.items[i]), host) == 0) {
            return true;
        }
    }
    return false;
}

/* Returns whether a name or an address is that of a node, or of a monitor in ceph.conf. */
static bool is_own_monitor(const struct reader *reader, const char *host)
{
    bool is_own =
        host_named(reader, host) != NULL || lists_host(reader, conf_text(reader, "mon_host"), host);
    INVENTORY_EACH(section, section, reader->conf) {
        is_own |= strncmp(section->name, "mon.", 4) == 0 &&
                  (lists_host(reader, proxmox_text_get(section, "public_addr"), host) ||
                   lists_host(reader, proxmox_text_get(section, "mon_addr"), host));
    }
    return is_own;
}

/* Returns whether a storage has a `monhost` that names none of this cluster's monitors. Older versions
 * of Proxmox VE wrote that key for their own Ceph too. */
static bool is_external(const struct reader *reader, const struct inventory_section *storage)
{
    const struct inventory_list theirs =
        proxmox_text_list(reader->inventory, proxmox_text_get(storage, "monhost"));
    bool is_ours = theirs.count == 0;
    for (uint32_t i = 0; i < theirs.count && !is_ours; i++) {
        is_ours = is_own_monitor(reader, host_in(reader, theirs.items[i]));
    }
    return !is_ours;
}

/* Returns the name of the pool that has a storage's data, or NULL unless that is RBD on this Ceph. */
static const char *pool_of(const struct reader *reader, const struct inventory_storage *storage)
{
    const struct inventory_section *section = storage->section;
    if (storage->volume == NULL || strcmp(storage->type, "rbd") != 0) {
        return NULL;
    }
    if (section == NULL) {
        return storage->name;
    }
    if (is_external(reader, section) || proxmox_text_get(section, "data-pool") != NULL) {
        return NULL;
    }
    const char *pool = proxmox_text_name(reader->inventory, proxmox_text_get(section, "pool"));
    return pool != NULL ? pool : "rbd";
}

/* Reads the sizes of the named pool into `out`. Returns its entry, or NULL if they are defaults. */
static const json_t *read_pool(const struct reader *reader, const char *name,
                               struct inventory_ceph_pool *out)
{
    for (size_t i = 0; i < json_array_size(reader->pools->json); i++) {
        const json_t *entry = json_array_get(reader->pools->json, i);
        if (has_text(entry, "pool_name", name)) {
            const char *place = place_of_entry(reader, reader->pools->file, i);
            out->size = (int64_t)number_in(reader, place, entry, "size", OSDS_MAX);
            out->min_size = (int64_t)number_in(reader, place, entry, "min_size", OSDS_MAX);
            if (out->min_size < 1 || out->min_size > out->size) {
                inventory_fail(reader->inventory,
                               "%s: a pool needs a size, and a min_size from 1 to that", place);
                return entry;
            }
            out->used_bytes =
                (int64_t)number_in(reader, place, entry, "bytes_used", OSDS_MAX * NUMBER_MAX) /
                out->size;
            return entry;
        }
    }

    out->size = setting(reader, "mon", "osd_pool_default_size", DEFAULT_SIZE);
    out->min_size =
        min_i64(setting(reader, "mon", "osd_pool_default_min_size", DEFAULT_MIN_SIZE), out->size);
    if (out->min_size <= 0) {
        out->min_size = out->size - (out->size / 2);
    }
    return NULL;
}

/* Removes the note that the volume is a share in place of its real type. */
static void remove_type_note(struct inventory_volume *volume)
{
    const struct inventory_list all = volume->part.notes;
    volume->part.notes.count = 0;
    INVENTORY_EACH(note, note, all) {
        if (note->topic != TOPIC_STORAGE_TYPE) {
            all.items[volume->part.notes.count++] = note;
        }
    }
}

/* Returns why no mirror can stand for a pool, as a clause, or NULL. */
static const char *obstacle_of(const json_t *entry, int64_t copies, int64_t host_count)
{
    if (has_text(entry, "type", "erasure") ||
        json_integer_value(json_object_get(entry, "type")) == ERASURE_TYPE) {
        return "is erasure-coded";
    }
    if (copies > host_count) {
        return "has more copies than hosts with OSDs";
    }
    if (copies > COPIES_MAX) {
        return "has more than four copies";
    }
    return copies < 2 ? "has one copy" : NULL;
}

/* Makes a mirror of a storage, unless no mirror can stand for it. Returns whether it did. */
static bool read_storage(const struct reader *reader, const struct inventory_storage *storage)
{
    struct inventory_volume *volume = storage->volume;
    const char *name = pool_of(reader, storage);
    if (name == NULL) {
        return false;
    }
    struct inventory_ceph_pool pool = {.name = name};
    const json_t *entry = read_pool(reader, name, &pool);
    const struct inventory_note rule = read_rule(reader, entry, &pool);

    /* With too few hosts Ceph keeps one copy on each, and goes on while it has `min_size`. */
    const int64_t wanted_size = pool.size;
    const int64_t host_count = count_osd_hosts(reader, pool.device_class);
    if (reader->osds->json != NULL && host_count >= max_i64(pool.min_size, 2)) {
        pool.size = min_i64(pool.size, host_count);
    }

    const char *obstacle = obstacle_of(entry, pool.size, host_count);
    remove_type_note(volume);
    if (obstacle != NULL) {
        inventory_note(reader->inventory, &volume->part, TOPIC_STORAGE_TYPE,
                       "that its type is rbd and that it depends on the nodes: an NFS share stands "
                       "in for the pool, which %s",
                       obstacle);
        inventory_note(reader->inventory, &volume->part, TOPIC_POOL_FAILURES, "the pool %s",
                       obstacle);
        return false;
    }
    if (pool.size < wanted_size) {
        inventory_note(reader->inventory, &volume->part, TOPIC_CEPH_DETAILS,
                       "that it is degraded: it should have %" PRId64 " copies, but only %" PRId64
                       " hosts have an OSD that is in",
                       wanted_size, host_count);
    }
    if (pool.used_bytes == 0) {
        pool.used_bytes = proxmox_json_number(reader->pve, storage->listed, "disk");
    }

    volume->protocol = NULL;
    volume->ceph = pool;
    reader->ceph->listed_bytes = max_i64(reader->ceph->listed_bytes, volume->size_bytes);
    if (entry == NULL) {
        inventory_note(reader->inventory, reader->part, TOPIC_CEPH,
                       "Ceph's default size %" PRId64 " and min_size %" PRId64
                       "; `pveceph pool ls` has the real ones",
                       wanted_size, pool.min_size);
    } else if (rule.text != NULL) {
        inventory_note(reader->inventory, &volume->part, rule.topic, "%s", rule.text);
    }
    return true;
}

void proxmox_read_ceph(struct proxmox *pve)
{
    struct inventory *inventory = pve->inventory;
    const struct reader reader = {.pve = pve,
                                  .inventory = inventory,
                                  .part = &pve->cluster->part,
                                  .ceph = arena_alloc(&inventory->arena, sizeof *reader.ceph),
                                  .conf = proxmox_sections(pve, "ceph.conf", PROXMOX_INI),
                                  .osds = &pve->sources->ceph[PROXMOX_CEPH_OSDS],
                                  .pools = &pve->sources->ceph[PROXMOX_CEPH_POOLS],
                                  .database = &pve->sources->ceph[PROXMOX_CEPH_DATABASE],
                                  .rules = &pve->sources->ceph[PROXMOX_CEPH_RULES]};
    if (reader.osds->json != NULL) {
        read_osds(&reader);
    } else {
        guess_osds(&reader);
    }

    bool is_used = false;
    INVENTORY_EACH(storage, storage, pve->storages) {
        is_used |= read_storage(&reader, storage);
    }
    if (!is_used) {
        return;
    }

    pve->cluster->ceph = reader.ceph;
    read_settings(&reader);
    read_flags(&reader);
    read_monitors(&reader);
    if (reader.osds->json == NULL) {
        inventory_note(
            inventory, reader.part, TOPIC_CEPH,
            "each node has %d equal OSDs; `pvesh get /nodes/NODE/ceph/osd` has the real ones",
            INVENTORY_POOL_DRIVES);
    }
    INVENTORY_EACH(osd, osd, reader.ceph->osds) {
        inventory_note(inventory, &osd->host->part, TOPIC_HOST_DISKS, "the models of its OSDs");
    }
}
