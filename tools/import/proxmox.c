/* tools/import/proxmox.c - the nodes, storages, networks and settings of a Proxmox VE cluster. */
#include "tools/import/proxmox.h"

#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/basics.h"
#include "tools/import/import.h"
#include "tools/import/proxmox_ceph.h"
#include "tools/import/proxmox_parts.h"

#define LINKS_MAX  8 /* Corosync has the links 0 to 7. */
#define NUMBER_MAX 4.5e15

const char *const import_proxmox_files[] = {"corosync.conf",
                                            "ceph.conf",
                                            "datacenter.cfg",
                                            "storage.cfg",
                                            "jobs.cfg",
                                            "vzdump.cron",
                                            "interfaces",
                                            "network/interfaces",
                                            "nodes/*/interfaces",
                                            "ha/resources.cfg",
                                            "ha/rules.cfg",
                                            "ha/groups.cfg",
                                            "replication.cfg",
                                            "nodes/*/qemu-server/[0-9]*.conf",
                                            "nodes/*/lxc/[0-9]*.conf",
                                            NULL};

/* ---- the sources ---- */

json_t *proxmox_resources_in(json_t *document)
{
    json_t *array = json_is_object(document) ? json_object_get(document, "data") : document;
    const json_t *first = json_array_get(array, 0);
    return json_is_string(json_object_get(first, "type")) &&
                   strchr(proxmox_json_text(first, "id"), '/') != NULL
               ? array
               : NULL;
}

const char *proxmox_json_text(const json_t *entry, const char *key)
{
    const char *text = json_string_value(json_object_get(entry, key));
    return text != NULL ? text : "";
}

int64_t proxmox_json_number(struct proxmox *pve, const json_t *entry, const char *key)
{
    const json_t *value = json_object_get(entry, key);
    const char *text = json_string_value(value);
    char *end = NULL;
    if (value == NULL || json_is_null(value) || json_is_boolean(value)) {
        return json_is_true(value);
    }
    /* Perl writes some numbers as strings. */
    const double number = text != NULL ? strtod(text, &end) : json_number_value(value);
    if ((text != NULL ? *end != '\0' : !json_is_number(value)) ||
        !(number >= 0 && number <= NUMBER_MAX)) {
        inventory_fail(pve->inventory, "%s: %s of %.80s has to be a number from 0 to %g",
                       pve->sources->json_file, key, proxmox_json_text(entry, "id"), NUMBER_MAX);
        return 0;
    }
    return (int64_t)number;
}

struct inventory_list proxmox_sections(struct proxmox *pve, const char *inner,
                                       enum proxmox_syntax syntax)
{
    INVENTORY_EACH(text, file, pve->sources->files) {
        if (strcmp(file->inner, inner) == 0) {
            return proxmox_text_parse(pve->inventory, file->file, file->text, syntax);
        }
    }
    return (struct inventory_list){0};
}

/* ---- nodes ---- */

struct inventory_host *proxmox_host(struct proxmox *pve, const char *name)
{
    INVENTORY_EACH(host, host, pve->hosts) {
        if (strcmp(host->part.name, name) == 0) {
            return host;
        }
    }
    if (pve->knows_nodes || inventory_failed(pve->inventory)) {
        return NULL;
    }
    if (pve->hosts.count == MEMBERS_MAX) {
        inventory_fail(pve->inventory, "the Proxmox VE cluster has more than %u nodes",
                       MEMBERS_MAX);
        return NULL;
    }
    struct inventory_host *host = inventory_add(pve->inventory, INVENTORY_HOSTS, name);
    host->cluster = pve->cluster;
    host->runs_proxmox = true;
    inventory_append(pve->inventory, &pve->hosts, host);
    return host;
}

static int64_t number_of(struct proxmox *pve, const struct inventory_section *section,
                         const char *key, int64_t absent)
{
    return proxmox_text_number(pve->inventory, section, key, proxmox_text_get(section, key),
                               absent);
}

static int by_node_id(const void *left, const void *right)
{
    const struct inventory_section *a = *(void *const *)left, *b = *(void *const *)right;
    const char *x = proxmox_text_get(a, "nodeid"), *y = proxmox_text_get(b, "nodeid");
    const int order = strverscmp(x != NULL ? x : "", y != NULL ? y : "");
    return order != 0 ? order : (a->line > b->line) - (a->line < b->line);
}

/* Adds a node of corosync.conf, and its addresses to the links that have none yet. */
static void read_member(struct proxmox *pve, const struct inventory_section *node,
                        const char *links[LINKS_MAX])
{
    struct inventory *inventory = pve->inventory;
    const char *name = proxmox_text_name(inventory, proxmox_text_get(node, "name"));
    const int64_t votes = number_of(pve, node, "quorum_votes", 1);
    if (name == NULL) { /* Older files have the name in place of the address. */
        name = proxmox_text_name(inventory, proxmox_text_get(node, "ring0_addr"));
        if (name == NULL || strpbrk(name, ".:") != NULL) {
            name = NULL;
        }
    }
    if (name == NULL || *name == '\0') {
        proxmox_text_refuse(inventory, node, "name", "is missing in this node");
        return;
    }
    struct inventory_host *host = proxmox_host(pve, name);
    if (host != NULL) {
        host->no_vote = votes == 0;
    }
    if (host != NULL && votes > 1) {
        inventory_note(inventory, &host->part, TOPIC_QUORUM,
                       "that it has %" PRId64 " votes; it has one here", votes);
    }
    for (int i = 0; i < LINKS_MAX; i++) {
        const char *address =
            proxmox_text_get(node, arena_print(&inventory->arena, "ring%d_addr", i));
        if (links[i] == NULL) {
            links[i] = address;
        }
        proxmox_add_node_address(pve, host, address);
    }
}

static void read_qdevice(struct proxmox *pve)
{
    uint32_t voters = 0;
    INVENTORY_EACH(host, host, pve->hosts) {
        voters += !host->no_vote;
    }
    if (voters > 1) {
        pve->cluster->witness = INVENTORY_WITNESS_SHARE;
    } else {
        inventory_note(pve->inventory, &pve->cluster->part, TOPIC_QUORUM,
                       "the QDevice, which has no vote beside a single node");
    }
}

/* Adds the cluster with the nodes of corosync.conf, in the order of their IDs. `links` gets an address
 * on each of its links. */
static void read_corosync(struct proxmox *pve, const char *links[LINKS_MAX])
{
    struct inventory *inventory = pve->inventory;
    const struct inventory_list sections = proxmox_sections(pve, "corosync.conf", PROXMOX_BRACES);
    struct inventory_list nodes = {0};
    const char *name = NULL;
    bool has_qdevice = false, has_options = false, has_two_node = false;

    INVENTORY_EACH(section, section, sections) {
        if (strcmp(section->type, "node") == 0) {
            inventory_append(inventory, &nodes, section);
        }
        if (name == NULL) {
            name = proxmox_text_name(inventory, proxmox_text_get(section, "cluster_name"));
        }
        has_qdevice |= strcmp(section->type, "device") == 0;
        has_two_node |= proxmox_text_flag(inventory, section, "two_node", false);
        has_options |= strcmp(section->type, "quorum") == 0 &&
                       section->properties.count > (proxmox_text_get(section, "provider") != NULL);
    }

    pve->cluster = inventory_add(inventory, INVENTORY_CLUSTERS, name != NULL ? name : "pve");
    pve->cluster->witness = INVENTORY_WITNESS_NONE;
    INVENTORY_EACH(section, section, sections) {
        if (strcmp(section->type, "quorum") != 0) {
            proxmox_mark_keys(pve, PVE_COROSYNC, section, &pve->cluster->part);
        }
    }

    if (nodes.count == 0) {
        inventory_note(inventory, &pve->cluster->part, TOPIC_WITNESS,
                       "its name, one vote for each node, and no QDevice; corosync.conf "
                       "has them");
        return;
    }

    qsort((void *)nodes.items, nodes.count, sizeof nodes.items[0], by_node_id);
    INVENTORY_EACH(section, node, nodes) {
        read_member(pve, node, links);
    }
    pve->knows_nodes = true;

    if (has_qdevice) {
        read_qdevice(pve);
    }
    /* No quorum of a scenario lets both halves of a partition go on, as two_node does. */
    if (has_two_node && nodes.count == 2 && !has_qdevice) {
        inventory_note(inventory, &pve->cluster->part, TOPIC_QUORUM,
                       "the options of corosync's quorum: with two_node either node keeps quorum "
                       "alone; it needs "
                       "both votes here");
    } else if (has_options) {
        inventory_note(inventory, &pve->cluster->part, TOPIC_QUORUM,
                       "the options of corosync's quorum, such as two_node; a majority "
                       "of all votes decides here");
    }
}

static int by_node_name(const void *left, const void *right)
{
    return strverscmp(proxmox_json_text(*(void *const *)left, "node"),
                      proxmox_json_text(*(void *const *)right, "node"));
}

/* Reads the nodes of the JSON, whose order changes from one call of pvesh to the next. */
static void read_listed_nodes(struct proxmox *pve)
{
    struct inventory *inventory = pve->inventory;
    struct inventory_list nodes = {0};
    for (size_t i = 0; i < json_array_size(pve->sources->resources); i++) {
        json_t *entry = json_array_get(pve->sources->resources, i);
        if (strcmp(proxmox_json_text(entry, "type"), "node") == 0) {
            inventory_append(inventory, &nodes, entry);
        }
    }
    if (nodes.count == 0) {
        return;
    }

    qsort((void *)nodes.items, nodes.count, sizeof nodes.items[0], by_node_name);
    for (uint32_t i = 0; i < nodes.count; i++) {
        const char *name = proxmox_json_text(nodes.items[i], "node");
        struct inventory_host *host = proxmox_host(pve, name);
        if (host == NULL) {
            inventory_warn(inventory, TOPIC_UNREAD, "the node %s, which corosync.conf lacks", name);
            continue;
        }

        host->hardware.memory_bytes = proxmox_json_number(pve, nodes.items[i], "maxmem");
        host->used_memory_bytes = proxmox_json_number(pve, nodes.items[i], "mem");
        host->hardware.cores = proxmox_json_number(pve, nodes.items[i], "maxcpu");
        proxmox_mark_fields(pve, PVE_LISTED_NODE, nodes.items[i], &host->part);
        const char *status = proxmox_json_text(nodes.items[i], "status");
        if (strcmp(status, "offline") == 0) {
            inventory_set(inventory, &host->part, "state", "down");
        } else if (strcmp(status, "online") != 0) { /* Its statistics may merely have stopped. */
            inventory_note(inventory, &host->part, TOPIC_HOST_STATE,
                           "that it is not online; it is up here");
        }
        if (strcmp(proxmox_json_text(nodes.items[i], "hastate"), "maintenance") == 0) {
            inventory_set(inventory, &host->part, "state", "paused");
        }
    }
    pve->knows_nodes = true;
}

/* ---- storages ---- */

struct inventory_storage *proxmox_storage(const struct proxmox *pve, const char *name)
{
    INVENTORY_EACH(storage, storage, pve->storages) {
        if (strcmp(storage->name, name) == 0) {
            return storage;
        }
    }
    return NULL;
}

/* Returns whether Proxmox VE has a type of storage that is local unless it says otherwise. */
static bool is_local_type(const char *type)
{
    return fnmatch("@(dir|btrfs|lvm|lvmthin|zfspool|)", type, FNM_EXTMATCH) == 0;
}

/* Adds a storage. It is shared if it says so, or if its type always is. */
static struct inventory_storage *add_storage(struct proxmox *pve, const char *name,
                                             const char *type, bool is_shared, const char *content)
{
    static const char *const shared_types[] = {
        "nfs", "cifs", "glusterfs", "cephfs", "iscsi", "iscsidirect", "rbd", "zfs", "drbd"};

    struct inventory *inventory = pve->inventory;
    struct inventory_storage *storage = arena_alloc(&inventory->arena, sizeof *storage);
    for (size_t i = 0; i < ARRAY_LENGTH(shared_types); i++) {
        is_shared |= strcmp(type, shared_types[i]) == 0;
    }

    *storage = (struct inventory_storage){.name = arena_print(&inventory->arena, "%s", name),
                                          .type = type,
                                          .is_shared = is_shared,
                                          .has_images = content == NULL || *content == '\0' ||
                                                        strstr(content, "images") != NULL ||
                                                        strstr(content, "rootdir") != NULL};
    inventory_append(inventory, &pve->storages, storage);

    if (!is_shared && content != NULL && storage->has_images && !is_local_type(type)) {
        inventory_note(inventory, &inventory->whole, TOPIC_UNKNOWN,
                       "the type of the storage %s, which Orrery does not know; it is local here",
                       storage->name);
    }
    if (is_shared && storage->has_images) {
        storage->volume = inventory_add(inventory, INVENTORY_VOLUMES, name);
        storage->volume->protocol = strcmp(type, "cifs") == 0 ? "smb" : "nfs";
    }
    if (storage->volume != NULL && strcmp(type, "nfs") != 0 && strcmp(type, "cifs") != 0) {
        /* Other types, such as Ceph, may lie on the nodes themselves. */
        const bool is_array =
            strncmp(type, "iscsi", 5) == 0 || strcmp(type, "lvm") == 0 || strcmp(type, "zfs") == 0;
        inventory_note(inventory, &storage->volume->part,
                       is_array ? TOPIC_STORAGE_SETTINGS : TOPIC_STORAGE_TYPE,
                       "that its type is %.32s; it is an NFS share here, which no "
                       "node's failure touches",
                       *type != '\0' ? type : "unknown");
        if (is_array) { /* storage.cfg has one portal at most, and a node logs in to all. */
            inventory_note(inventory, &storage->volume->part, TOPIC_NETWORK_SETTINGS,
                           "any second path to it (multipath); one network leads to it here");
        }
    }
    return storage;
}

static int by_store_name(const void *left, const void *right)
{
    const struct inventory_store *a = *(void *const *)left, *b = *(void *const *)right;
    return strcmp(a->name, b->name);
}

/* Reads the free space in an entry of the JSON for a local storage that may hold disks. */
static void read_local_room(struct proxmox *pve, const char *name, const json_t *entry)
{
    const int64_t bytes =
        proxmox_json_number(pve, entry, "maxdisk") - proxmox_json_number(pve, entry, "disk");
    INVENTORY_EACH(host, host, pve->hosts) {
        if (strcmp(host->part.name, proxmox_json_text(entry, "node")) != 0) {
            continue;
        }
        struct inventory_store *store = arena_alloc(&pve->inventory->arena, sizeof *store);
        *store = (struct inventory_store){name, proxmox_json_number(pve, entry, "maxdisk"),
                                          max_i64(bytes, 0)};
        if (json_object_get(entry, "disk") != NULL) {
            inventory_append(pve->inventory, &host->stores, store);
            qsort((void *)host->stores.items, host->stores.count, sizeof(void *), by_store_name);
        }
        host->local_free_bytes = max_i64(host->local_free_bytes, bytes);
    }
}

static void read_storages(struct proxmox *pve)
{
    struct inventory *inventory = pve->inventory;
    const struct inventory_list sections = proxmox_sections(pve, "storage.cfg", PROXMOX_SECTIONS);
    INVENTORY_EACH(section, section, sections) {
        struct inventory_storage *storage =
            add_storage(pve, section->name, section->type,
                        proxmox_text_flag(inventory, section, "shared", false),
                        proxmox_text_get(section, "content"));
        storage->section = section;
        storage->is_disabled = proxmox_text_flag(inventory, section, "disable", false);
        if (storage->volume != NULL) {
            proxmox_mark_keys(pve, PVE_STORAGE, section, &storage->volume->part);
        }
    }

    for (size_t i = 0; i < json_array_size(pve->sources->resources); i++) {
        const json_t *entry = json_array_get(pve->sources->resources, i);
        if (strcmp(proxmox_json_text(entry, "type"), "storage") != 0) {
            continue;
        }
        const char *name = proxmox_json_text(entry, "storage");
        struct inventory_storage *storage = proxmox_storage(pve, name);
        const int64_t bytes = proxmox_json_number(pve, entry, "maxdisk");
        if (storage == NULL) {
            storage = add_storage(pve, name, proxmox_json_text(entry, "plugintype"),
                                  proxmox_json_number(pve, entry, "shared") != 0,
                                  proxmox_json_text(entry, "content"));
        }

        if (!storage->is_shared && storage->has_images && !storage->is_disabled) {
            read_local_room(pve, storage->name, entry);
        }
        if (storage->volume != NULL) {
            proxmox_mark_fields(pve, PVE_LISTED_STORAGE, entry, &storage->volume->part);
        }
        if (storage->volume != NULL && bytes > storage->volume->size_bytes) {
            storage->volume->size_bytes = bytes;
            storage->volume->knows_free = json_object_get(entry, "disk") != NULL;
            storage->volume->free_bytes =
                max_i64(bytes - proxmox_json_number(pve, entry, "disk"), 0);
            storage->listed = entry;
        }
    }
}

/* ---- networks and settings ---- */

/* Adds the networks of Corosync's links. */
static void add_links(struct proxmox *pve, const char *const links[LINKS_MAX])
{
    uint32_t first = 0;
    while (first + 1 < LINKS_MAX && links[first] == NULL) {
        first++;
    }
    proxmox_read_interfaces(pve, links[first]);

    for (uint32_t i = first + 1; i < LINKS_MAX; i++) {
        if (links[i] != NULL) {
            struct inventory_network *link = proxmox_network_to(
                pve, links[i], arena_print(&pve->inventory->arena, "corosync%u", i));
            if (strcmp(link->role, "none") == 0) {
                link->role = "cluster";
            }
        }
    }
}

/* Returns the address of the QDevice, or NULL. */
static const char *qdevice_address(struct proxmox *pve)
{
    const struct inventory_list sections = proxmox_sections(pve, "corosync.conf", PROXMOX_BRACES);
    const char *address = NULL;
    INVENTORY_EACH(section, section, sections) {
        if (strcmp(section->type, "net") == 0) {
            address = proxmox_text_get(section, "host");
        }
    }
    return address;
}

/* Puts the QDevice on the network of its one address. */
static void connect_qdevice(struct proxmox *pve)
{
    if (pve->cluster->witness == INVENTORY_WITNESS_SHARE) {
        inventory_append(pve->inventory, &pve->cluster->witness_networks,
                         proxmox_route_to(pve, qdevice_address(pve), "qdevice"));
    }
}

/* Adds the network that leads to Ceph, or else to the first shared storage with an address. */
static void add_storage_network(struct proxmox *pve)
{
    static const char *const keys[] = {"server", "portal", "monhost"};
    const struct inventory_list sections = proxmox_sections(pve, "storage.cfg", PROXMOX_SECTIONS);
    const struct inventory_list ceph = proxmox_sections(pve, "ceph.conf", PROXMOX_INI);
    const char *address = NULL;
    INVENTORY_EACH(section, section, ceph) {
        if (address == NULL) {
            address = proxmox_text_get(section, "public_network");
        }
    }
    INVENTORY_EACH(section, section, sections) {
        const bool holds_disks = proxmox_storage(pve, section->name)->volume != NULL ||
                                 strcmp(section->type, "iscsi") == 0;
        for (size_t i = 0; holds_disks && address == NULL && i < ARRAY_LENGTH(keys); i++) {
            address = proxmox_text_get(section, keys[i]);
        }
    }
    struct inventory_network *network = proxmox_network_to(pve, address, "storage");
    network->has_storage = true;

    INVENTORY_EACH(section, section, sections) {
        struct inventory_volume *volume = proxmox_storage(pve, section->name)->volume;
        if (volume != NULL &&
            proxmox_is_off_network(pve, proxmox_server_of(pve, section), network)) {
            inventory_note(pve->inventory, &volume->part, TOPIC_NETWORK_SETTINGS,
                           "that its server is on another network; one network leads to all "
                           "storages here");
        }
    }
}

static void read_ha_settings(struct proxmox *pve, const struct inventory_section *keys)
{
    static const char *const policies[] = {"conditional", "freeze", "failover", "migrate"};
    struct inventory *inventory = pve->inventory;
    struct inventory_part *part = &pve->cluster->part;
    const char *policy =
        proxmox_text_option(inventory, proxmox_text_get(keys, "ha"), "shutdown_policy", false);
    const char *crs = proxmox_text_get(keys, "crs"), *fencing = proxmox_text_get(keys, "fencing");
    int64_t workers = number_of(pve, keys, "max_workers", 0);

    for (size_t i = 0; policy != NULL && i < ARRAY_LENGTH(policies); i++) {
        if (strcmp(policy, policies[i]) == 0) {
            inventory_set(inventory, part, "ha.shutdown-policy", policies[i]);
        }
    }
    if (policy != NULL && !inventory_has_setting(part, "ha.shutdown-policy")) {
        proxmox_text_refuse(inventory, keys, "ha",
                            "needs a shutdown_policy of conditional, freeze, failover or migrate");
    }

    inventory_limit(inventory, part, TOPIC_LIMITS, "max-workers", &workers, 1, 500);
    if (workers > 0) {
        inventory_set(inventory, part, "ha.max-workers",
                      arena_print(&inventory->arena, "%" PRId64, workers));
    }

    if (crs != NULL && strcmp(crs, "ha=basic") != 0) {
        inventory_note(inventory, part, TOPIC_PLACEMENT,
                       "crs; the node with the fewest HA resources gets a VM here");
    }
    if (fencing != NULL && strcmp(fencing, "watchdog") != 0) {
        inventory_note(inventory, part, TOPIC_FAILOVER,
                       "fencing by hardware; the watchdog fences here");
    }
}

/* Returns the network that datacenter.cfg gives to "migration" or to "replication", or NULL. */
static struct inventory_network *network_for(struct proxmox *pve,
                                             const struct inventory_section *keys, const char *use)
{
    const char *subnet =
        proxmox_text_option(pve->inventory, proxmox_text_get(keys, use), "network", false);
    return subnet != NULL ? proxmox_network_to(pve, subnet, use) : NULL;
}

static void read_datacenter(struct proxmox *pve)
{
    struct inventory *inventory = pve->inventory;
    const struct inventory_list sections = proxmox_sections(pve, "datacenter.cfg", PROXMOX_KEYS);
    struct inventory_network *way = NULL;
    if (pve->sources->files.count == 0) {
        inventory_note(inventory, &pve->cluster->part, TOPIC_HA_RULES,
                       "no HA rules, and the default shutdown policy and migration network; "
                       "/etc/pve has them");
    }

    INVENTORY_EACH(section, keys, sections) {
        const char *limits = proxmox_text_get(keys, "bwlimit");
        const char *limit = proxmox_text_option(inventory, limits, "migration", false);
        if (limit == NULL) {
            limit = proxmox_text_option(inventory, limits, "default", false);
        }
        /* The limit is in KiB/s, and may have a fraction. */
        limit = limit != NULL ? arena_copy(&inventory->arena, limit, strcspn(limit, ".")) : NULL;
        int64_t bps = proxmox_text_number(inventory, keys, "bwlimit", limit, 0) * 8192;
        inventory_limit(inventory, &pve->cluster->part, TOPIC_LIMITS, "bandwidth", &bps, 1000000,
                        INT64_C(1000000000000));
        if (bps > 0) {
            inventory_set(inventory, &pve->cluster->part, "policy.bandwidth",
                          arena_print(&inventory->arena, "%" PRId64 "KiB/s", (bps + 8191) / 8192));
        }

        const char *type =
            proxmox_text_option(inventory, proxmox_text_get(keys, "migration"), "type", true);
        pve->cluster->migrates_insecurely = type != NULL && strcmp(type, "insecure") == 0;
        way = network_for(pve, keys, "migration");
        pve->cluster->replication_network = network_for(pve, keys, "replication");

        read_ha_settings(pve, keys);
        proxmox_mark_keys(pve, PVE_DATACENTER, keys, &pve->cluster->part);
        INVENTORY_EACH(property, each, keys->properties) {
            if (fnmatch("@(ha|bwlimit|migration|replication)", each->key, FNM_EXTMATCH) == 0) {
                proxmox_mark_options(pve, PVE_DATACENTER_OPTION, each->value, &pve->cluster->part);
            }
        }
    }
    inventory_append(inventory, &pve->cluster->migration_networks, way != NULL ? way : pve->lan);
}

/* A node that boots starts each guest with `onboot` that HA does not manage, even one that was off.
 * Source: startall in API2/Nodes.pm of pve-manager. */
static void set_starts_at_boot(struct proxmox *pve)
{
    INVENTORY_EACH(guest, guest, pve->guests) {
        if (guest->has_onboot && guest->ha_state == NULL && guest->vm->ha_obstacle == NULL) {
            inventory_set(pve->inventory, &guest->vm->part, "always-starts", "true");
        }
    }
}

/* Makes a single node a host without a cluster. */
static void dissolve_cluster(struct proxmox *pve)
{
    INVENTORY_EACH(host, host, pve->hosts) {
        host->cluster = NULL;
    }
    INVENTORY_EACH(guest, guest, pve->guests) {
        guest->vm->clustered = false;
        if (guest->cd_storages.count > 0) {
            inventory_note(pve->inventory, &guest->vm->part, TOPIC_DEVICES, PROXMOX_CD_LEFT_OUT);
        }
    }
    pve->cluster->part.is_dropped = true;
    inventory_sweep(pve->inventory);
}

void proxmox_read(struct inventory *inventory, const struct proxmox_sources *sources)
{
    struct proxmox pve = {.inventory = inventory, .sources = sources};
    if (sources->resources == NULL && sources->files.count == 0) {
        return;
    }
    const char *links[LINKS_MAX] = {0};
    read_corosync(&pve, links);
    read_listed_nodes(&pve);
    add_links(&pve, links);
    read_storages(&pve);
    add_storage_network(&pve);
    read_datacenter(&pve);
    connect_qdevice(&pve);
    proxmox_read_guests(&pve);
    proxmox_guess_cpus(&pve);
    proxmox_read_replication(&pve);
    proxmox_read_state(&pve);
    if (!pve.knows_nodes) {
        inventory_note(inventory, &inventory->whole, TOPIC_HOSTS, "each node has a guest");
    }
    if (pve.hosts.count < 2) {
        dissolve_cluster(&pve);
    } else {
        proxmox_find_servers(&pve, qdevice_address(&pve));
        proxmox_read_ceph(&pve);
        proxmox_read_ha(&pve);
        proxmox_read_backups(&pve);
    }
    set_starts_at_boot(&pve);
}
