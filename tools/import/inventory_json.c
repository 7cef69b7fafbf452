/* tools/import/inventory_json.c - reads the JSON that tools/powershell/Export-OrreryInventory.ps1
 * writes.
 *
 * docs/reference/formats.md has the format. A missing key and null both mean "not known". */
#include "tools/import/inventory.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/json_size.h"
#include "language/state.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "tools/import/export_coverage.h"
#include "tools/import/row.h"

#define FORMAT      "orrery-inventory"
#define VALUES_MAX  1000000u
#define NUMBER_MAX  (INT64_C(1) << 52)
#define PLACE_BYTES 64u
#define NAMES_MAX   64u /* The maximum length of a list of names. */
#define DAY_S       86400
#define MHZ_MAX 100000
#define PATHS_MAX 1024
/* A mean over less time says no more than a guess. */
#define MEASURED_S_MIN 900
/* The window in which Windows resynchronises by default, from 18:30 to 6:00. */
#define RESYNC_FROM_S  66600
#define RESYNC_UNTIL_S 21600

/* An object of the document. */
struct entry {
    struct inventory *inventory;
    const char *file;
    char place[PLACE_BYTES]; /* The object's path for messages, such as "vms[3].". */
    const json_t *object;
};

/* Returns a key's value, or NULL if it is missing, null or {}. Windows PowerShell writes the
 * result of an empty pipeline as {}. */
static const json_t *value_of(const struct entry *entry, const char *key)
{
    const json_t *value = json_object_get(entry->object, key);
    bool is_empty = json_is_object(value) && json_object_size(value) == 0;
    return json_is_null(value) || is_empty ? NULL : value;
}

static void complain(const struct entry *entry, const char *key, const char *complaint)
{
    inventory_fail(entry->inventory, "%s: %s%s %s", entry->file, entry->place, key, complaint);
}

/* Returns a copy of a key's string, or NULL if the string is missing or empty. */
static const char *text_of(const struct entry *entry, const char *key)
{
    const json_t *value = value_of(entry, key);
    if (value != NULL && !json_is_string(value)) {
        complain(entry, key, "has to be a text");
    }
    size_t length = json_string_length(value);
    return length > 0 ? arena_copy(&entry->inventory->arena, json_string_value(value), length)
                      : NULL;
}

/* Returns the number under `key` without its fraction, or 0 if it is absent. An invalid value is
 * reported as an error and also gives 0. */
static int64_t number_of(const struct entry *entry, const char *key)
{
    const json_t *value = value_of(entry, key);
    double number = json_number_value(value);
    if (value != NULL && (!json_is_number(value) || number < 0 || number > (double)NUMBER_MAX)) {
        complain(entry, key, "has to be a number from 0 to 2^52");
        return 0;
    }
    return (int64_t)number;
}

static bool flag_of(const struct entry *entry, const char *key, bool otherwise)
{
    const json_t *value = value_of(entry, key);
    if (value != NULL && !json_is_boolean(value)) {
        complain(entry, key, "has to be true or false");
    }
    return value != NULL ? json_is_true(value) : otherwise;
}

/* Returns the position of a key's value in `words`, counted from 1. Returns 0 if the value is
 * missing or, after recording an error, invalid. */
static uint32_t choice_of(const struct entry *entry, const char *key, const char *const *words)
{
    const char *text = text_of(entry, key), *complaint = "has to be one of:";
    for (uint32_t i = 0; text != NULL && words[i] != NULL; i++) {
        if (strcasecmp(text, words[i]) == 0) {
            return i + 1;
        }
    }
    if (text != NULL) {
        for (; *words != NULL; words++) {
            complaint = arena_print(&entry->inventory->arena, "%s %s", complaint, *words);
        }
        complain(entry, key, complaint);
    }
    return 0;
}

static const char *word_of(const struct entry *entry, const char *key, const char *const *words)
{
    uint32_t choice = choice_of(entry, key, words);
    return choice > 0 ? words[choice - 1] : NULL;
}

/* Returns the item at `index` of the list under `key`, or NULL past the end. PowerShell writes a
 * list of one item as that item, and Windows PowerShell may wrap a list as {"value": [...],
 * "Count": N}. */
static const json_t *item_of(const struct entry *entry, const char *key, size_t index)
{
    const json_t *list = value_of(entry, key);
    if (json_is_array(json_object_get(list, "value"))) {
        list = json_object_get(list, "value");
    }
    if (json_is_array(list)) {
        return json_array_get(list, index);
    }
    if (index == 0) {
        return list;
    }
    return NULL;
}

/* Calls `read` for each object in the list under `key`, and stops at the first error. */
static void read_each(const struct entry *entry, const char *key,
                      void (*read)(const struct entry *item, void *context), void *context)
{
    struct entry item = *entry;
    for (size_t i = 0; !inventory_failed(entry->inventory); i++) {
        item.object = item_of(entry, key, i);
        if (item.object == NULL) {
            return;
        }
        if (!json_is_object(item.object)) {
            complain(entry, key, "has to be a list of objects");
            return;
        }
        snprintf(item.place, sizeof item.place, "%.20s%.12s[%zu].", entry->place, key, i);
        read(&item, context);
    }
}

/* Appends to `list`, once each, the parts that are named under `key`. Parts that the inventory
 * lacks are created. */
static void read_names(const struct entry *entry, const char *key, enum inventory_kind kind,
                       struct inventory_list *list)
{
    const json_t *name;
    for (size_t i = 0; (name = item_of(entry, key, i)) != NULL; i++) {
        if (!json_is_string(name) || i == NAMES_MAX) {
            complain(entry, key, "has to be a list of at most 64 names");
            return;
        }
        inventory_append_once(
            entry->inventory, list,
            inventory_find_or_add(entry->inventory, kind, json_string_value(name)));
    }
}

/* Returns copies of the texts in the list under `key`. */
static struct inventory_list texts_of(const struct entry *entry, const char *key)
{
    struct inventory_list texts = {0};
    const json_t *text;
    for (size_t i = 0; (text = item_of(entry, key, i)) != NULL; i++) {
        if (!json_is_string(text)) {
            complain(entry, key, "has to be a list of texts");
            break;
        }
        inventory_append(entry->inventory, &texts,
                         arena_print(&entry->inventory->arena, "%s", json_string_value(text)));
    }
    return texts;
}

static const char *name_of(const struct entry *entry)
{
    const char *name = text_of(entry, "name");
    if (name == NULL) {
        complain(entry, "name", "is missing");
    }
    return name != NULL ? name : "";
}

static void *part_of(const struct entry *entry, const char *key, enum inventory_kind kind)
{
    const char *name = text_of(entry, key);
    return name != NULL ? inventory_find_or_add(entry->inventory, kind, name) : NULL;
}

/* Returns a property's value as text, as a table's cell would hold it. */
static const char *cell_of(struct inventory *inventory, const json_t *value)
{
    if (json_is_string(value) || json_is_null(value)) {
        return json_is_null(value) ? "" : json_string_value(value);
    }
    char *dumped = json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT);
    SIM_ASSERT(dumped != NULL);
    const char *cell = arena_copy(&inventory->arena, dumped, strlen(dumped));
    free(dumped);
    return cell;
}

/* Applies the column rules of `kind` to an object's properties, treating the object as a table
 * with one row. */
static void read_object(const struct entry *entry, const struct table_kind *kind, json_t *object,
                        struct inventory_part *part)
{
    const char *name;
    json_t *value;
    uint32_t position = 0;
    struct row_header *header = checked_malloc(sizeof *header);
    header->count = 0;
    json_object_foreach(object, name, value)
    {
        row_header_add(header, name, strlen(name));
    }
    struct row *row = row_new(entry->inventory, kind, entry->file, header);
    json_object_foreach(object, name, value)
    {
        const char *cell = cell_of(entry->inventory, value);
        row_put(row, position++, cell, strlen(cell));
    }
    row_take(row, 1, part);
    row_close(row);
    free(header);
}

/* Reads `settings`, which has an object for each cmdlet, with the property names that Windows
 * uses. */
static void read_settings(const struct entry *entry, struct inventory_part *part)
{
    const char *cmdlet;
    json_t *settings = (json_t *)value_of(entry, "settings"), *object;
    if (settings != NULL && !json_is_object(settings)) {
        complain(entry, "settings", "has to be an object");
    }
    json_object_foreach(settings, cmdlet, object)
    {
        const struct table_kind *kind = hyperv_objects;
        while (kind->name != NULL && strcasecmp(kind->name, cmdlet) != 0) {
            kind++;
        }
        if (kind->name != NULL && json_is_object(object)) {
            read_object(entry, kind, object, part);
        } else if (!json_is_null(object)) {
            inventory_note(entry->inventory, &entry->inventory->whole, TOPIC_UNKNOWN,
                           "the settings of %s, which Orrery does not know", cmdlet);
        }
    }
}

/* Reads the entry's `settings`, and adds a note for each unknown key. `known` lists the keys
 * that the caller has read, besides `name` and `settings`, each between spaces. */
static void read_rest(const struct entry *entry, struct inventory_part *part, const char *known)
{
    const char *key;
    json_t *value;
    char word[PLACE_BYTES];
    read_settings(entry, part);
    json_object_foreach((json_t *)entry->object, key, value)
    {
        snprintf(word, sizeof word, " %.60s ", key);
        if (strstr(known, word) == NULL && strstr(" name settings ", word) == NULL &&
            !json_is_null(value)) {
            inventory_note(entry->inventory, &entry->inventory->whole, TOPIC_UNKNOWN,
                           "the key %.60s, which Orrery does not know", key);
        }
    }
}

/* Takes one host's figure for a network. Where hosts differ, the lowest figure counts. */
static void take_lowest(const struct entry *entry, struct inventory_network *network,
                        enum topic topic, int64_t figure, int64_t *lowest)
{
    if (figure > 0 && *lowest > 0 && figure != *lowest) {
        inventory_note(entry->inventory, &network->part, topic,
                       "the lowest %s of its hosts, which differ",
                       topic == TOPIC_TEAMS ? "number of NICs" : "rate");
    }
    if (figure > 0 && (*lowest == 0 || figure < *lowest)) {
        *lowest = figure;
    }
}

static void read_network(const struct entry *entry, void *context)
{
    (void)context;
    struct inventory_network *network =
        inventory_find_or_add(entry->inventory, INVENTORY_NETWORKS, name_of(entry));
    const char *role = word_of(
        entry, "role", (const char *const[]){"none", "cluster", "cluster-and-client", NULL});
    take_lowest(entry, network, TOPIC_NETWORK_RATE, number_of(entry, "rate_bps"),
                &network->rate_bps);
    take_lowest(entry, network, TOPIC_TEAMS, number_of(entry, "nics"), &network->nic_count);
    if (role != NULL) {
        network->role = role;
    }
    struct inventory_network *carrier = part_of(entry, "switch", INVENTORY_NETWORKS);
    if (carrier != NULL && carrier != network && carrier->carrier == NULL) {
        network->carrier = carrier;
        network->is_on_switch = true;
    }
    read_rest(entry, &network->part, " rate_bps nics role switch ");
}

static void read_cluster(const struct entry *entry, void *context)
{
    (void)context;
    struct inventory_cluster *cluster =
        inventory_find_or_add(entry->inventory, INVENTORY_CLUSTERS, name_of(entry));
    cluster->id = text_of(entry, "id");
    cluster->broker = text_of(entry, "broker");
    cluster->witness_server = text_of(entry, "witness_server");
    cluster->build = number_of(entry, "build");
    cluster->witness = (enum inventory_witness)choice_of(
        entry, "witness", (const char *const[]){"none", "disk", "share", NULL});
    cluster->quorum =
        word_of(entry, "quorum", (const char *const[]){"static", "dynamic", "disk-only", NULL});
    cluster->heartbeat_ms = number_of(entry, "heartbeat_ms");
    cluster->heartbeat_threshold = number_of(entry, "heartbeat_threshold");
    if (value_of(entry, "isolation_s") != NULL) {
        cluster->isolation_s = number_of(entry, "isolation_s");
    }
    read_names(entry, "migration_networks", INVENTORY_NETWORKS, &cluster->migration_networks);
    const char *witness_state = text_of(entry, "witness_state");
    if (witness_state != NULL && strncasecmp(witness_state, "Online", strlen("Online")) != 0 &&
        cluster->witness > INVENTORY_WITNESS_NONE &&
        (cluster->quorum == NULL || strcmp(cluster->quorum, "disk-only") != 0)) {
        inventory_set(entry->inventory, &cluster->part, "witness-state", "failed");
    }
    read_rest(entry, &cluster->part,
              " witness_state id broker build witness quorum heartbeat_ms heartbeat_threshold "
              "isolation_s witness_server "
              "migration_networks ");
}

static struct inventory_network *network_of(const struct entry *entry)
{
    const char *name = text_of(entry, "network");
    struct inventory_network *network =
        name != NULL ? inventory_find(entry->inventory, INVENTORY_NETWORKS, name) : NULL;
    if (network == NULL) {
        complain(entry, "network", "has to be one of the networks");
    }
    return network;
}

static void read_down_link(const struct entry *entry, void *context)
{
    struct inventory_host *host = context;
    struct inventory_link *link = arena_alloc(&entry->inventory->arena, sizeof *link);
    *link = (struct inventory_link){.network = network_of(entry),
                                    .member = max_i64(number_of(entry, "member"), 1),
                                    .adapter = text_of(entry, "adapter"),
                                    .lacks = flag_of(entry, "linked", false) ? "contact" : "cable"};
    if (link->network != NULL) {
        inventory_append(entry->inventory, &host->down_links, link);
    }
}

static void read_sessions(const struct entry *entry, void *context)
{
    struct inventory_host *host = context;
    struct inventory_sessions *sessions = arena_alloc(&entry->inventory->arena, sizeof *sessions);
    *sessions = (struct inventory_sessions){network_of(entry), number_of(entry, "connections")};
    if (sessions->network != NULL) {
        sessions->network->has_storage = true;
        inventory_append(entry->inventory, &host->sessions, sessions);
    }
}

static void read_drive(const struct entry *entry, void *context)
{
    struct inventory_host *host = context;
    struct inventory_store *store = arena_alloc(&entry->inventory->arena, sizeof *store);
    *store = (struct inventory_store){name_of(entry), number_of(entry, "size_bytes"),
                                      number_of(entry, "free_bytes")};
    inventory_append(entry->inventory, &host->stores, store);
}

static void read_host_state(const struct entry *entry, struct inventory_host *host)
{
    host->lacks_dynamic_vote = !flag_of(entry, "dynamic_vote", true);
    host->own_memory_bytes = number_of(entry, "own_memory_bytes");
    host->clock_mhz = min_i64(number_of(entry, "mhz"), MHZ_MAX);
    host->paths = min_i64(number_of(entry, "paths"), PATHS_MAX);
    host->lists_sessions = value_of(entry, "iscsi") != NULL;
    host->down_links = host->sessions = host->stores = (struct inventory_list){0};
    read_each(entry, "down_links", read_down_link, host);
    read_each(entry, "iscsi", read_sessions, host);
    read_each(entry, "drives", read_drive, host);
}

static void read_host(const struct entry *entry, void *context)
{
    (void)context;
    struct inventory_host *host =
        inventory_find_or_add(entry->inventory, INVENTORY_HOSTS, name_of(entry));
    host->cluster = part_of(entry, "cluster", INVENTORY_CLUSTERS);
    host->hardware.memory_bytes = number_of(entry, "memory_bytes");
    host->hardware.cores = number_of(entry, "cores");
    host->hardware.processor = text_of(entry, "processor");
    host->migrations_max = number_of(entry, "migrations_max");
    host->no_vote = !flag_of(entry, "vote", true);
    host->build = number_of(entry, "build");
    host->lists_nics = value_of(entry, "switches") != NULL;
    host->switches = texts_of(entry, "switches");
    read_host_state(entry, host);
    read_rest(entry, &host->part,
              " cluster memory_bytes cores processor migrations_max vote build switches "
              "dynamic_vote own_memory_bytes mhz paths iscsi down_links drives ");
}

static void read_volume(const struct entry *entry, void *context)
{
    (void)context;
    const char *title = name_of(entry), *path = text_of(entry, "path");
    const char *folder = path != NULL ? strrchr(path, '\\') : NULL;
    struct inventory_volume *volume =
        inventory_add(entry->inventory, INVENTORY_VOLUMES, folder != NULL ? folder + 1 : title);
    volume->title = title;
    volume->cluster = part_of(entry, "cluster", INVENTORY_CLUSTERS);
    volume->owner = part_of(entry, "owner", INVENTORY_HOSTS);
    volume->size_bytes = number_of(entry, "size_bytes");
    volume->knows_free = value_of(entry, "free_bytes") != NULL;
    volume->free_bytes = number_of(entry, "free_bytes");
    read_rest(entry, &volume->part, " path cluster owner size_bytes free_bytes ");
}

static bool is_pass_through(const struct entry *disk)
{
    const json_t *drive = json_object_get(value_of(disk, "settings"), "Get-VMHardDiskDrive");
    return json_string_length(json_object_get(drive, "DiskNumber")) > 0;
}

static void read_disk(const struct entry *entry, void *context)
{
    struct inventory_vm *vm = context;
    struct inventory_disk *disk = arena_alloc(&entry->inventory->arena, sizeof *disk);
    disk->path = text_of(entry, "path");
    disk->size_bytes = number_of(entry, "size_bytes");
    disk->used_bytes = number_of(entry, "used_bytes");
    disk->fixed = flag_of(entry, "fixed", false);
    disk->is_scsi = flag_of(entry, "scsi", false);
    disk->is_excluded = !flag_of(entry, "replicated", true);
    if (is_pass_through(entry)) {
        inventory_note_key(
            entry->inventory, &vm->part, TOPIC_STORAGE_SETTINGS, "disks",
            "that a pass-through disk bars checkpoints and their backups; it is a file here");
    }
    inventory_append(entry->inventory, &vm->disks, disk);
    read_rest(entry, &vm->part, " path size_bytes used_bytes fixed scsi replicated ");
}

static void read_rule(const struct entry *entry, void *vm)
{
    const char *kind = text_of(entry, "kind");
    inventory_add_rule(entry->inventory, vm, kind != NULL ? kind : "", name_of(entry));
}

static void read_adapter(const struct entry *entry, void *vm)
{
    read_rest(entry, vm, "");
}

/* Reads the DVDs and devices of a VM, which matter only if its cluster may move it. */
static void read_devices(const struct entry *entry, struct inventory_vm *vm)
{
    struct inventory *inventory = entry->inventory;
    const struct inventory_list dvds = texts_of(entry, "dvds");
    const bool has_device = number_of(entry, "devices") > 0;
    const bool has_partition = number_of(entry, "gpu_partitions") > 0;
    if (!vm->clustered) {
        return;
    }

    bool has_local_dvd = false;
    for (uint32_t i = 0; i < dvds.count; i++) {
        const char *path = dvds.items[i];
        const char *volume = inventory_volume_in(inventory, path);
        if (volume != NULL) {
            struct inventory_cd_server *server = arena_alloc(&inventory->arena, sizeof *server);
            *server =
                (struct inventory_cd_server){.kind = INVENTORY_CD_ON_SHARE, .storage = volume};
            inventory_append(inventory, &vm->cd_servers, server);
        } else if (strncmp(path, "\\\\", 2) == 0 && path[2] != '.' && path[2] != '?') {
            inventory_note_key(inventory, &vm->part, TOPIC_DEVICES, "cds",
                               "its DVD %s; every host can open that file here", path);
        } else {
            inventory_note_key(inventory, &vm->part, TOPIC_UNMOVABLE, "cds",
                               "the DVD %.200s of its host bars its migration and failover", path);
            has_local_dvd = true;
        }
    }
    if (has_local_dvd) {
        struct inventory_cd_server *host = arena_alloc(&inventory->arena, sizeof *host);
        host->kind = INVENTORY_CD_ON_HOST;
        inventory_append(inventory, &vm->cd_servers, host);
    }
    vm->has_gpu_partition = has_partition;
    if (has_device) {
        vm->needs_its_host = true;
        inventory_set(inventory, &vm->part, "migration", "none");
        inventory_note(inventory, &vm->part, TOPIC_UNMOVABLE,
                       "an assigned device bars its migration");
        inventory_note_key(inventory, &vm->part, TOPIC_UNMOVABLE, "devices-on",
                           "no other host has that device, so `devices-on` bars a failover");
    }
}

/* Sets the daily window of resynchronisations, unless it is Windows' default. */
static void read_resync_window(const struct entry *entry, struct inventory_vm *vm)
{
    const int64_t from_s = number_of(entry, "resync_from_s") % DAY_S;
    const int64_t until_s = number_of(entry, "resync_until_s") % DAY_S;
    if (value_of(entry, "resync_from_s") == NULL || value_of(entry, "resync_until_s") == NULL ||
        (from_s == RESYNC_FROM_S && until_s == RESYNC_UNTIL_S)) {
        return;
    }
    const int64_t open_s = until_s > from_s ? until_s - from_s : until_s + DAY_S - from_s;
    inventory_set(entry->inventory, &vm->part, "replica.resync",
                  arena_print(&entry->inventory->arena, "{from: %ds, for: %ds}", (int)from_s,
                              (int)max_i64(open_s, 60)));
}

static void read_checkpoint(const struct entry *entry, void *context)
{
    struct inventory_vm *vm = context;
    struct inventory_checkpoint *checkpoint =
        arena_alloc(&entry->inventory->arena, sizeof *checkpoint);
    *checkpoint = (struct inventory_checkpoint){text_of(entry, "name"), number_of(entry, "age_s"),
                                                number_of(entry, "size_bytes")};
    inventory_append(entry->inventory, &vm->checkpoints, checkpoint);
}

/* Returns the scenario's word for a state of Hyper-V Replica, or NULL if changes are being sent. */
static const char *replica_state_of(const char *state, const char *health)
{
    static const struct {
        const char *pattern, *word;
    } states[] = {
        {"*Initial*", "no-copy"}, {"Resynchronizing", NULL}, {"*Resynchroniz*", "resync-required"},
        {"Suspended", "paused"},  {"*Error*", "error"},      {"*Fail*Over*", "paused"}};
    for (size_t i = 0; state != NULL && i < ARRAY_LENGTH(states); i++) {
        if (fnmatch(states[i].pattern, state, FNM_CASEFOLD) == 0) {
            return states[i].word;
        }
    }
    return health != NULL && strcasecmp(health, "Critical") == 0 ? "error" : NULL;
}

/* Returns the mean rate of the bytes under one key in the time under another, or 0. */
static int64_t mean_bps(const struct entry *entry, const char *bytes_key, const char *time_key)
{
    const int64_t seconds = number_of(entry, time_key);
    return seconds >= MEASURED_S_MIN ? number_of(entry, bytes_key) * 8 / seconds : 0;
}

/* Reads a VM's checkpoints, the state of its replica, and what has been metered. */
static void read_vm_state(const struct entry *entry, struct inventory_vm *vm)
{
    read_each(entry, "checkpoints", read_checkpoint, vm);
    vm->replication = (struct inventory_replication_state){
        .state =
            replica_state_of(text_of(entry, "replica_state"), text_of(entry, "replica_health")),
        .age_s = number_of(entry, "replica_age_s"),
        .pending_bytes = number_of(entry, "replica_pending_bytes"),
        .changes_bps = mean_bps(entry, "replica_sent_bytes", "replica_measured_s")};
    if (number_of(entry, "metered_s") < MEASURED_S_MIN) {
        return;
    }

    vm->mean_mhz = number_of(entry, "mean_mhz");
    vm->io = (struct inventory_io){.is_measured = value_of(entry, "written_bytes") != NULL,
                                   .requests = max_i64(number_of(entry, "iops"), 1),
                                   .written_bps = mean_bps(entry, "written_bytes", "metered_s")};
    if (vm->is_dynamic) { /* What a VM has been given includes the default buffer of 20%. */
        vm->demand_bytes = max_i64(vm->demand_bytes, number_of(entry, "peak_bytes") * 5 / 6);
    }
}

static void read_vm(const struct entry *entry, void *context)
{
    (void)context;
    static const char *const priorities[] = {"high", "medium", "low", "no-auto-start", NULL};
    struct inventory_vm *vm = inventory_add(entry->inventory, INVENTORY_VMS, name_of(entry));
    vm->host = part_of(entry, "host", INVENTORY_HOSTS);
    vm->id = text_of(entry, "id");
    vm->role = text_of(entry, "role");
    vm->clustered = flag_of(entry, "clustered", false);
    vm->off = !flag_of(entry, "running", true);
    vm->compatible = flag_of(entry, "compatible", false);

    vm->memory_bytes = number_of(entry, "memory_bytes");
    vm->minimum_bytes = number_of(entry, "minimum_bytes");
    vm->maximum_bytes = number_of(entry, "maximum_bytes");
    vm->demand_bytes = number_of(entry, "demand_bytes");
    vm->assigned_bytes = number_of(entry, "assigned_bytes");
    vm->is_dynamic = vm->maximum_bytes > 0 || vm->minimum_bytes > 0;

    vm->vcpus = number_of(entry, "vcpus");
    vm->host_load_percent = number_of(entry, "load_percent");
    vm->priority = word_of(entry, "priority", priorities);
    vm->anti_affinity = text_of(entry, "anti_affinity");
    vm->replica_server = text_of(entry, "replica_server");
    vm->replica_s = number_of(entry, "replica_s");
    vm->replica_points = number_of(entry, "replica_points");

    vm->lists_disks = value_of(entry, "disks") != NULL;
    vm->lists_networks = value_of(entry, "networks") != NULL;
    read_each(entry, "disks", read_disk, vm);
    read_names(entry, "networks", INVENTORY_NETWORKS, &vm->networks);
    read_names(entry, "preferred_owners", INVENTORY_HOSTS, &vm->preferred_owners);
    read_names(entry, "possible_owners", INVENTORY_HOSTS, &vm->possible_owners);
    read_each(entry, "rules", read_rule, vm);
    read_each(entry, "adapters", read_adapter, vm);
    vm->start_roles = texts_of(entry, "start_after");
    read_devices(entry, vm);
    read_vm_state(entry, vm);

    read_rest(
        entry, &vm->part,
        " host clustered running compatible memory_bytes minimum_bytes maximum_bytes "
        "demand_bytes assigned_bytes vcpus load_percent priority anti_affinity replica_server "
        "replica_s replica_points disks networks preferred_owners possible_owners rules adapters "
        "id role start_after dvds devices gpu_partitions resync_from_s resync_until_s "
        "checkpoints replica_state replica_health replica_age_s replica_pending_bytes "
        "replica_sent_bytes replica_measured_s metered_s mean_mhz iops written_bytes peak_bytes ");
    read_resync_window(entry, vm);
}

static void read_replica(const struct entry *entry, void *context)
{
    (void)context;
    struct inventory *inventory = entry->inventory;
    struct inventory_replica *replica = arena_alloc(&inventory->arena, sizeof *replica);
    replica->name = name_of(entry);
    replica->id = text_of(entry, "id");
    replica->path = text_of(entry, "path");
    replica->host = part_of(entry, "host", INVENTORY_HOSTS);
    replica->clustered = flag_of(entry, "clustered", true);
    replica->is_extended = flag_of(entry, "extended", false);
    read_names(entry, "networks", INVENTORY_NETWORKS, &replica->networks);
    read_rest(entry, &inventory->whole, " id path host clustered extended networks ");
    if (replica->host == NULL) {
        complain(entry, "host", "is missing");
    } else {
        inventory_append(inventory, &inventory->replicas, replica);
    }
}

/* Reads a warning of the export. Before version 3, "VM on HOST, which is a replica" lists a
 * replica. */
static void read_warning(struct inventory *inventory, const char *text)
{
    const char *ending = strstr(text, ", which is a replica");
    const char *blank = ending != NULL ? memrchr(text, ' ', (size_t)(ending - text)) : NULL;
    const size_t on_length = strlen(" on");
    struct inventory_host *host = NULL;
    if (blank != NULL && (size_t)(blank - text) > on_length) {
        host =
            inventory_find(inventory, INVENTORY_HOSTS,
                           arena_copy(&inventory->arena, blank + 1, (size_t)(ending - blank) - 1));
    }
    if (host == NULL) {
        inventory_note(inventory, &inventory->whole, TOPIC_UNREAD, "what was not exported: %s",
                       text);
        return;
    }

    struct inventory_replica *replica = arena_alloc(&inventory->arena, sizeof *replica);
    *replica = (struct inventory_replica){
        .name = arena_copy(&inventory->arena, text, (size_t)(blank - text) - on_length),
        .host = host,
        .clustered = true};
    inventory_append(inventory, &inventory->replicas, replica);
}

/* Refuses an export that could list the VMs of none of its hosts. The script of release 0.8.0 and
 * earlier writes such a file for a user without rights. */
static void refuse_if_denied(const struct entry *entry)
{
    const char *reason = NULL;
    size_t denied_count = 0;
    const json_t *warning;
    for (size_t i = 0; (warning = item_of(entry, "warnings", i)) != NULL; i++) {
        const char *text = json_string_value(warning);
        if (text != NULL && strncmp(text, "The VMs of ", strlen("The VMs of ")) == 0) {
            reason = text;
            denied_count++;
        }
    }
    if (reason != NULL && item_of(entry, "vms", 0) == NULL &&
        item_of(entry, "hosts", denied_count) == NULL) {
        inventory_fail(entry->inventory,
                       "%s: the export could list the VMs of no host (%.200s); export again in an "
                       "elevated PowerShell, as an administrator of each host",
                       entry->file, reason);
    }
}

static void read_document(const struct entry *entry)
{
    struct inventory *inventory = entry->inventory;
    const char *format = json_string_value(value_of(entry, "format"));
    const json_t *warning;
    if (format == NULL || strcmp(format, FORMAT) != 0) {
        inventory_fail(
            inventory,
            "%s: this JSON was not written by Export-OrreryInventory.ps1, and is no list of "
            "Proxmox VE's resources or of Ceph's OSDs, pools or settings; of Get-VM, "
            "Orrery reads what Export-Csv writes",
            entry->file);
    } else if (number_of(entry, "version") < 1 || number_of(entry, "version") > EXPORT_VERSION) {
        complain(entry, "version", "is not 1, 2, 3 or 4, which this Orrery reads");
    }

    refuse_if_denied(entry);
    const char *exported = text_of(entry, "exported");
    if (exported != NULL && state_export_s(exported) < 0) {
        complain(entry, "exported", "has to be a time such as 2027-02-02 10:00");
    } else if (exported != NULL) {
        inventory_date(inventory, exported);
    }

    /* A site lacks what the oldest of its exports lacks. */
    const int64_t version = number_of(entry, "version");
    if (inventory->site->version == 0 || version < inventory->site->version) {
        inventory->site->version = version;
    }

    read_each(entry, "networks", read_network, NULL);
    read_each(entry, "clusters", read_cluster, NULL);
    read_each(entry, "hosts", read_host, NULL);
    read_each(entry, "volumes", read_volume, NULL);
    read_each(entry, "vms", read_vm, NULL);
    read_each(entry, "replicas", read_replica, NULL);
    read_rest(entry, &inventory->whole,
              " format version exported networks clusters hosts volumes vms replicas warnings ");
    for (size_t i = 0; (warning = item_of(entry, "warnings", i)) != NULL; i++) {
        if (json_is_string(warning)) {
            read_warning(inventory, json_string_value(warning));
        }
    }
}

/* Checks the number of values and list items in the text, and records an error if there are too
 * many. In Proxmox's list of all resources, the guests are the items with a `vmid`. */
static bool is_within_limits(struct inventory *inventory, const char *file, const char *text)
{
    const struct json_size size = json_size_of(text, "vmid");
    return (size.longest_member <= INVENTORY_PARTS_MAX && size.matches <= INVENTORY_PARTS_MAX &&
            size.values <= VALUES_MAX) ||
           inventory_fail(inventory,
                          "%s: the inventory has more than %u VMs or other items in a "
                          "list, or more than %u values",
                          file, INVENTORY_PARTS_MAX, VALUES_MAX);
}

json_t *inventory_parse_json(struct inventory *inventory, const char *file, const char *text)
{
    json_error_t error;
    if (!is_within_limits(inventory, file, text)) {
        return NULL;
    }
    json_t *document = json_loads(text, JSON_REJECT_DUPLICATES, &error);
    if (document == NULL && json_error_code(&error) == json_error_null_character) {
        inventory_fail(inventory, "%s:%d:%d: a text has the zero character \\u0000", file,
                       error.line, error.column);
    } else if (document == NULL) {
        /* The text that jansson quotes may be a secret. */
        const char *quote = strstr(error.text, " near '");
        inventory_fail(inventory, "%s:%d:%d: %.*s", file, error.line, error.column,
                       (int)(quote != NULL ? (size_t)(quote - error.text) : strlen(error.text)),
                       error.text);
    }
    return document;
}

bool inventory_json_has_hosts(const json_t *document)
{
    const struct entry entry = {.object = document};
    return item_of(&entry, "hosts", 0) != NULL || item_of(&entry, "clusters", 0) != NULL;
}

void inventory_read_json(struct inventory *inventory, const char *file, json_t *document)
{
    read_document(&(struct entry){.inventory = inventory, .file = file, .object = document});
}
