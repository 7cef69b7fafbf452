#include "tools/import/readers.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "sim/basics.h"
#include "tools/import/row.h"

#define MEGABITS_MAX 1000000
#define SUM_WORD     "@(?(sub|grand )total?(s)|sum|?(zwischen|gesamt)summe|gesamt|?(gesamt)ergebnis)"
/* From these sizes on, a person has more likely written MB into a column of GB. */
#define LIKELY_VM_BYTES_MAX   (512 * INVENTORY_GIB)
#define LIKELY_HOST_BYTES_MAX (8 * INVENTORY_TIB)

static bool is_blank(const struct row *row, enum field field)
{
    return row_text(row, field)[0] == '\0';
}

/* Returns whether the row's field and `known` both have a value, and the values differ. */
static bool differs(const struct row *row, enum field field, const char *known)
{
    return known != NULL && !is_blank(row, field) && strcasecmp(row_text(row, field), known) != 0;
}

static bool agrees(const struct row *row, enum field field, const char *known)
{
    return known != NULL && strcasecmp(row_text(row, field), known) == 0;
}

/* Returns whether the row is a line of sums or a remark that somebody added below the table, and
 * adds a note if so. */
static bool is_footer(struct inventory *inventory, const struct row *row)
{
    const char *name = row_text(row, FIELD_NAME);
    const bool is_sum = fnmatch(SUM_WORD "?(:)", name, FNM_EXTMATCH | FNM_CASEFOLD) == 0;
    if ((!is_sum && *name != '\0') || !is_blank(row, FIELD_STATE) || !is_blank(row, FIELD_HOST) ||
        !is_blank(row, FIELD_PATH)) {
        return false;
    }

    /* A row that has only the size of a disk may continue the row above it. */
    const bool may_be_disk = !is_sum && row_has(row, FIELD_ASSIGNED) &&
                             is_blank(row, FIELD_ASSIGNED) && !is_blank(row, FIELD_CAPACITY);
    if (may_be_disk) {
        inventory_warn(inventory, TOPIC_UNREAD,
                       "a disk in a row without a name; repeat the VM's name there");
    } else if (!is_sum && !is_blank(row, FIELD_ASSIGNED)) {
        inventory_warn(inventory, TOPIC_UNREAD,
                       "a row with memory and without a name; call it Total if it has sums");
    } else {
        inventory_note(inventory, &inventory->whole, TOPIC_IDLE, "a row of sums or remarks");
    }
    return true;
}

bool omits_replicas(struct inventory *inventory, const struct row *row)
{
    bool is_replica = strcasestr(row_text(row, FIELD_REPLICATION), "replica") != NULL;
    if (is_replica) {
        inventory_note(inventory, &inventory->whole, TOPIC_IDLE, "%s, which is a replica",
                       row_text(row, FIELD_NAME));
    }
    return is_replica;
}

bool omits_templates(struct inventory *inventory, const struct row *row)
{
    bool is_template =
        row_says(row, FIELD_TEMPLATE, "True") || row_says(row, FIELD_PLACEHOLDER, "True");
    if (is_template) {
        inventory_note(inventory, &inventory->whole, TOPIC_IDLE, "templates and placeholders");
    }
    return is_template;
}

bool omits_replicas_and_templates(struct inventory *inventory, const struct row *row)
{
    return omits_replicas(inventory, row) || omits_templates(inventory, row);
}

/* ---- clusters and hosts ---- */

/* Returns whether the row has a word for "no cluster" in place of a cluster's name. */
static bool denies_cluster(const struct row *row)
{
    return fnmatch("@(no|none|false|stand?([- ])alone)", row_text(row, FIELD_CLUSTER),
                   FNM_EXTMATCH | FNM_CASEFOLD) == 0;
}

/* Finds or adds the cluster that a row names, or returns NULL if it names none. Clusters in
 * different datacenters or vCenters may have the same name. */
static struct inventory_cluster *cluster_of(struct inventory *inventory, const struct row *row)
{
    const char *name = row_text(row, FIELD_CLUSTER);
    if (*name == '\0' || (denies_cluster(row) && row_has(row, FIELD_ASSIGNED))) {
        return NULL;
    }
    struct inventory_cluster *cluster = inventory_find(inventory, INVENTORY_CLUSTERS, name);
    while (cluster != NULL && (differs(row, FIELD_DATACENTER, cluster->datacenter) ||
                               differs(row, FIELD_SERVER, cluster->part.server))) {
        cluster = cluster->part.namesake;
    }
    if (cluster == NULL) {
        cluster = inventory_add(inventory, INVENTORY_CLUSTERS, name);
        cluster->datacenter = row_kept(row, FIELD_DATACENTER);
        cluster->part.server = row_kept(row, FIELD_SERVER);
    }
    return cluster;
}

/* Finds or adds the host that `field` names, or returns NULL if the field is blank. Puts the host
 * in the row's cluster, or warns if it is already in another. */
static struct inventory_host *host_of(struct inventory *inventory, const struct row *row,
                                      enum field field)
{
    if (is_blank(row, field)) {
        return NULL;
    }
    struct inventory_host *host =
        inventory_find_or_add(inventory, INVENTORY_HOSTS, row_text(row, field));
    if (host->cluster == NULL) {
        host->cluster = cluster_of(inventory, row);
    } else if (!denies_cluster(row) && differs(row, FIELD_CLUSTER, host->cluster->part.name)) {
        inventory_warn(inventory, TOPIC_READING,
                       "the host %s is in %s; the tables also put it in %s", host->part.name,
                       host->cluster->part.name, row_text(row, FIELD_CLUSTER));
    }
    return host;
}

struct inventory_part *read_vhost(struct inventory *inventory, struct row *row)
{
    struct inventory_host *host =
        is_footer(inventory, row) ? NULL : host_of(inventory, row, FIELD_NAME);
    if (host == NULL) {
        return NULL;
    }
    host->is_listed = true;
    host->stands_alone = row_has(row, FIELD_CLUSTER) && host->cluster == NULL;
    host->listed_vm_count = row_value(row, FIELD_COUNT);
    host->hardware = (struct inventory_hardware){.memory_bytes = row_value(row, FIELD_MEMORY),
                                                 .cores = row_value(row, FIELD_CPUS),
                                                 .processor = row_kept(row, FIELD_PROCESSOR),
                                                 .best_evc = row_kept(row, FIELD_BEST_EVC),
                                                 .hides_features = !is_blank(row, FIELD_EVC),
                                                 .may_hide_features = !row_has(row, FIELD_EVC)};
    return &host->part;
}

/* vCluster has no column for the datacenter, so rows with the same name are assigned to the
 * clusters of that name in order. */
struct inventory_part *read_vcluster(struct inventory *inventory, struct row *row)
{
    struct inventory_cluster *found = NULL;
    for (struct inventory_cluster *cluster =
             inventory_find(inventory, INVENTORY_CLUSTERS, row_text(row, FIELD_NAME));
         cluster != NULL; cluster = cluster->part.namesake) {
        if (!cluster->is_listed && !differs(row, FIELD_SERVER, cluster->part.server)) {
            found = cluster;
        }
    }
    if (found == NULL) {
        inventory_note(inventory, &inventory->whole,
                       row_says(row, FIELD_COUNT, "0") ? TOPIC_IDLE : TOPIC_UNREAD,
                       "the cluster %s, in which no table has a host or a VM",
                       row_text(row, FIELD_NAME));
        return NULL;
    }
    found->is_listed = true;
    found->listed_host_count = row_value(row, FIELD_COUNT);
    return &found->part;
}

struct inventory_part *read_vnic(struct inventory *inventory, struct row *row)
{
    struct inventory_host *host =
        inventory_find(inventory, INVENTORY_HOSTS, row_text(row, FIELD_HOST));
    int64_t *fastest_bps = host != NULL ? &host->hardware.uplink_bps : &inventory->uplink_bps;
    int64_t megabits = row_value(row, FIELD_SPEED);
    if (megabits <= MEGABITS_MAX && megabits * 1000000 > *fastest_bps) {
        *fastest_bps = megabits * 1000000;
    }
    return &inventory->whole;
}

struct inventory_part *read_vdatastore(struct inventory *inventory, struct row *row)
{
    if (is_footer(inventory, row)) {
        return NULL;
    }
    struct inventory_volume *volume =
        inventory_add(inventory, INVENTORY_VOLUMES, row_text(row, FIELD_NAME));
    volume->part.server = row_kept(row, FIELD_SERVER);
    volume->size_bytes = row_value(row, FIELD_CAPACITY);
    volume->is_local = row_value(row, FIELD_COUNT) == 1;
    const char *type = row_kept(row, FIELD_TYPE);
    volume->protocol = type != NULL && strncasecmp(type, "NFS", 3) == 0 ? "nfs" : NULL;
    if (type != NULL && strcasecmp(type, "NFS") != 0 && strcasecmp(type, "VMFS") != 0) {
        inventory_note(inventory, &volume->part, TOPIC_STORAGE_TYPE,
                       "that its type is %s; it is %s here", type,
                       volume->protocol != NULL ? "NFS 3" : "a shared volume over iSCSI");
    }
    return &volume->part;
}

/* ---- VMs ---- */

/* Returns whether the row's power state is one of the words, whatever its case and punctuation. */
static bool is_in_state(const struct row *row, const char *const *words)
{
    const struct column_title state = column_title_of(row_text(row, FIELD_STATE));
    while (*words != NULL && strcmp(state.plain, *words) != 0) {
        words++;
    }
    return *words != NULL;
}

static bool is_stopped(const struct row *row)
{
    return is_in_state(row, (const char *const[]){"stopped", "shutoff", "shutdown", "halted",
                                                  "down", "poweredoff", "poweroff", "turnedoff",
                                                  "notrunning", "inactive", "aus", NULL});
}

static bool is_running(const struct row *row)
{
    return is_in_state(row, (const char *const[]){"running", "poweredon", "poweron", "on", "online",
                                                  "up", "started", "active", NULL});
}

/* Notes a guess if the row's power state is missing or is not plainly running or off. It does not
 * set `vm->off`. */
static void read_state(struct inventory *inventory, const struct row *row, struct inventory_vm *vm)
{
    const char *state = row_text(row, FIELD_STATE);
    if (*state == '\0') {
        inventory_note(inventory, &vm->part, TOPIC_VM_STATE, "it runs");
    } else if (vm->off && strcasestr(state, "off") == NULL && !is_stopped(row)) {
        inventory_note(inventory, &vm->part, TOPIC_VM_STATE, "it is off, though its state is %s",
                       state);
    } else if (!vm->off && !is_running(row)) {
        inventory_note(inventory, &vm->part, TOPIC_VM_STATE, "it runs, though its state is %s",
                       state);
    }
}

static bool is_off(const struct row *row)
{
    struct column_title state = column_title_of(row_text(row, FIELD_STATE));
    return strncmp(state.plain, "off", 3) == 0 || is_stopped(row) ||
           strcmp(state.plain, "suspended") == 0 || strstr(state.plain, "saved") != NULL;
}

/* Adds the VM that a row describes. Returns NULL if the row is a footer, is invalid, or repeats
 * an earlier row. */
static struct inventory_vm *add_vm(struct inventory *inventory, struct row *row)
{
    enum field memory = row_has(row, FIELD_MEMORY) ? FIELD_MEMORY : FIELD_ASSIGNED;
    int64_t bytes = row_value(row, memory);
    if (is_footer(inventory, row)) {
        return NULL;
    }
    if (is_blank(row, FIELD_NAME)) {
        return row_refuse(row, FIELD_NAME, "is no name for a VM");
    }
    if (bytes < INVENTORY_MIB && (memory == FIELD_MEMORY || !is_off(row))) {
        return row_refuse(row, memory,
                          bytes == 0 ? "is no memory for a VM"
                                     : "is read as bytes; end the column's name in MB or GB");
    }
    if (bytes > 16 * INVENTORY_TIB) {
        return row_refuse(row, memory, "is more than 16 TiB; is the column's unit right?");
    }
    struct inventory_vm *vm = inventory_find(inventory, INVENTORY_VMS, row_text(row, FIELD_NAME));
    if (vm != NULL && agrees(row, FIELD_ID, vm->id) && !differs(row, FIELD_OBJECT, vm->object)) {
        inventory_note(inventory, &vm->part, TOPIC_IDLE, "a second row with its name and ID");
        return NULL;
    }
    const bool may_repeat = vm != NULL && !differs(row, FIELD_ID, vm->id) &&
                            !differs(row, FIELD_OBJECT, vm->object) &&
                            !differs(row, FIELD_SERVER, vm->part.server);

    vm = inventory_add(inventory, INVENTORY_VMS, row_text(row, FIELD_NAME));
    if (may_repeat) {
        inventory_note(inventory, &vm->part, TOPIC_READING,
                       "two rows with the same name are two VMs");
    }
    if (fnmatch("?(* )" SUM_WORD "?([ :]*)", vm->part.name, FNM_EXTMATCH | FNM_CASEFOLD) == 0) {
        inventory_note(inventory, &vm->part, TOPIC_READING, "it is a VM, and no row of sums");
    }
    vm->part.server = row_kept(row, FIELD_SERVER);
    vm->id = row_kept(row, FIELD_ID);
    vm->object = row_kept(row, FIELD_OBJECT);
    vm->path = row_kept(row, FIELD_PATH);
    vm->host = host_of(inventory, row, FIELD_HOST);
    vm->cluster = vm->host == NULL ? cluster_of(inventory, row) : NULL;
    vm->vcpus = row_value(row, FIELD_CPUS);
    vm->off = is_off(row);
    vm->memory_bytes = bytes;
    read_state(inventory, row, vm);
    return vm;
}

static void read_dynamic_memory(struct inventory *inventory, const struct row *row,
                                struct inventory_vm *vm)
{
    vm->assigned_bytes = row_value(row, FIELD_ASSIGNED);
    bool has_moved = vm->assigned_bytes > 0 && vm->assigned_bytes != vm->memory_bytes;
    if (is_blank(row, FIELD_DYNAMIC) && has_moved) {
        inventory_note(inventory, &vm->part, TOPIC_DYNAMIC_MEMORY,
                       "dynamic memory, as it has not what it began with");
    } else if (row_value(row, FIELD_DYNAMIC) == 0) {
        return;
    }
    vm->minimum_bytes = row_value(row, FIELD_MINIMUM);
    vm->maximum_bytes = row_value(row, FIELD_MAXIMUM);
    vm->demand_bytes = row_value(row, FIELD_DEMAND);
    vm->is_dynamic = true;
}

struct inventory_part *read_get_vm(struct inventory *inventory, struct row *row)
{
    struct inventory_vm *vm = add_vm(inventory, row);
    if (vm == NULL) {
        return NULL;
    }
    vm->clustered = !row_has(row, FIELD_CLUSTERED) || row_value(row, FIELD_CLUSTERED) != 0;
    if (denies_cluster(row) || (!vm->clustered && !row_says(row, FIELD_CLUSTERED, "False"))) {
        inventory_note(inventory, &vm->part, TOPIC_CLUSTERED, "it is in no cluster");
        vm->clustered = false;
    } else if (!row_has(row, FIELD_CLUSTERED) && is_blank(row, FIELD_CLUSTER)) {
        inventory_note(inventory, &inventory->whole, TOPIC_CLUSTERED,
                       "no column names a cluster, so each VM that can fail over does");
    }
    vm->host_load_percent = row_value(row, FIELD_LOAD);
    read_dynamic_memory(inventory, row, vm);
    if (row_says(row, FIELD_REPLICATION, "primary")) {
        inventory_note(inventory, &vm->part, TOPIC_REPLICAS,
                       "its replica; the table does not say where");
    }
    return &vm->part;
}

/* Puts the VM's disk on the storage that the row names. A VM on its host's own storage cannot fail
 * over, so it is not clustered. */
static void read_storage(struct inventory *inventory, const struct row *row,
                         struct inventory_vm *vm)
{
    const char *name = row_text(row, FIELD_STORAGE), *type = row_text(row, FIELD_TYPE);
    const char *protocol = NULL;
    if (strncasecmp(type, "nfs", 3) == 0) {
        protocol = "nfs";
    } else if (strncasecmp(type, "smb", 3) == 0 || strcasecmp(type, "cifs") == 0) {
        protocol = "smb";
    }

    if (strncasecmp(*type != '\0' ? type : name, "local", 5) == 0) {
        inventory_note(inventory, &vm->part, TOPIC_CLUSTERED,
                       "it is on a disk of its host, and so outside the cluster");
        vm->clustered = false;
        return;
    }
    if (isdigit((unsigned char)*name) && column_unit(name + strspn(name, "0123456789.,' ")) != 0) {
        inventory_note(inventory, &vm->part, TOPIC_STORAGE_SETTINGS,
                       "a size in place of its storage; sizes go into Disk (GB)");
        return;
    }

    if (*name == '\0' && protocol != NULL) {
        name = protocol;
    }
    if (*name == '\0') {
        return;
    }

    vm->path = strchr(name, '\\') != NULL ? row_kept(row, FIELD_STORAGE)
                                          : arena_print(&inventory->arena, "[%s]", name);
    if (protocol != NULL) {
        struct inventory_volume *share = inventory_find_or_add(inventory, INVENTORY_VOLUMES, name);
        share->protocol = protocol;
    } else if (*type != '\0' && strcasecmp(type, "iscsi") != 0) {
        inventory_note(inventory, &vm->part, TOPIC_STORAGE_TYPE,
                       "that its storage is %s; it is a shared volume over iSCSI here", type);
    }
}

/* Returns the VM of an earlier row if this row differs from that only in its disk, or else NULL. */
static struct inventory_vm *continued_vm(struct inventory *inventory, const struct row *row)
{
    struct inventory_vm *vm = inventory_find(inventory, INVENTORY_VMS, row_text(row, FIELD_NAME));
    if (vm == NULL || vm->capacity_bytes == 0 || row_value(row, FIELD_CAPACITY) == 0) {
        return NULL;
    }
    const int64_t bytes = row_value(row, FIELD_ASSIGNED);
    const bool is_elsewhere =
        vm->host != NULL
            ? differs(row, FIELD_HOST, vm->host->part.name)
            : vm->cluster != NULL && differs(row, FIELD_CLUSTER, vm->cluster->part.name);
    const bool is_copy =
        agrees(row, FIELD_ID, vm->id) && row_value(row, FIELD_CAPACITY) == vm->capacity_bytes;
    const bool has_other_state = !is_blank(row, FIELD_STATE) && is_off(row) != vm->off;
    return is_elsewhere || is_copy || has_other_state || differs(row, FIELD_ID, vm->id) ||
                   (bytes != 0 && bytes != vm->memory_bytes)
               ? NULL
               : vm;
}

static void list_disk(struct inventory *inventory, struct inventory_vm *vm, int64_t size_bytes,
                      int64_t used_bytes)
{
    struct inventory_disk *disk = arena_alloc(&inventory->arena, sizeof *disk);
    *disk = (struct inventory_disk){
        .path = vm->path, .size_bytes = size_bytes, .used_bytes = used_bytes};
    inventory_append(inventory, &vm->disks, disk);
}

static void read_further_disk(struct inventory *inventory, const struct row *row,
                              struct inventory_vm *vm)
{
    if (!vm->lists_disks) {
        list_disk(inventory, vm, vm->capacity_bytes, vm->used_bytes);
        vm->lists_disks = true;
        vm->used_bytes = 0;
    }

    read_storage(inventory, row, vm);
    list_disk(inventory, vm, row_value(row, FIELD_CAPACITY), row_value(row, FIELD_USED));
    inventory_note(inventory, &vm->part, TOPIC_READING,
                   "rows with the same name are the disks of one VM");
}

static void read_host_figures(struct inventory *inventory, const struct row *row,
                              struct inventory_vm *vm)
{
    const struct inventory_hardware figures = {.memory_bytes = row_value(row, FIELD_HOST_MEMORY),
                                               .cores = row_value(row, FIELD_HOST_CORES)};
    if (vm->host == NULL) {
        if (figures.memory_bytes > 0 || figures.cores > 0) {
            inventory_note(inventory, &vm->part, TOPIC_UNREAD,
                           "the figures of a host without a name");
        }
        return;
    }

    inventory_add_figures(inventory, vm->host, &figures);
    if (figures.memory_bytes >= LIKELY_HOST_BYTES_MAX) {
        inventory_note(inventory, &vm->host->part, TOPIC_HOST_MEMORY,
                       "its very large memory has the right unit");
    }
}

/* Reads the column HA. inventory_compare_rows decides what a blank cell means. */
static void read_ha(struct inventory *inventory, const struct row *row, struct inventory_vm *vm)
{
    if (is_blank(row, FIELD_HA)) {
        vm->ha = row_has(row, FIELD_HA) ? INVENTORY_BLANK : INVENTORY_UNASKED;
        return;
    }

    vm->ha = row_value(row, FIELD_HA) != 0 ? INVENTORY_YES : INVENTORY_NO;
    vm->priority = vm->ha == INVENTORY_NO ? "no-auto-start" : NULL;
    if (vm->ha == INVENTORY_NO && !row_says(row, FIELD_HA, "False")) {
        inventory_note(inventory, &vm->part, TOPIC_VM_HA, "'%s' under HA means no",
                       row_text(row, FIELD_HA));
    }
}

struct inventory_part *read_spreadsheet(struct inventory *inventory, struct row *row)
{
    struct inventory_vm *vm = continued_vm(inventory, row);
    if (vm != NULL) {
        read_further_disk(inventory, row, vm);
        read_host_figures(inventory, row, vm);
        return &vm->part;
    }

    vm = (struct inventory_vm *)read_get_vm(inventory, row);
    if (vm == NULL) {
        return NULL;
    }
    struct inventory_host *host = vm->host;
    const char *platform = row_text(row, FIELD_PLATFORM);
    const bool is_proxmox =
        strncasecmp(platform, "proxmox", 7) == 0 || strcasecmp(platform, "pve") == 0;
    if (*platform != '\0' && (is_proxmox ? host == NULL : strncasecmp(platform, "hyper", 5) != 0)) {
        inventory_note(inventory, &vm->part, TOPIC_UNREAD, "its platform %s%s", platform,
                       is_proxmox ? ", since it has no host" : "");
    }
    if (host != NULL) {
        host->runs_proxmox |= is_proxmox;
    }
    read_host_figures(inventory, row, vm);

    if (vm->memory_bytes >= LIKELY_VM_BYTES_MAX) {
        inventory_note(inventory, &vm->part, TOPIC_VM_MEMORY,
                       "its very large memory has the right unit");
    }
    /* A column CPU may as well have a load or a model. */
    const char *cpu = row_text(row, FIELD_CPU_TEXT);
    if (vm->vcpus == 0 && strlen(cpu) <= 3 && cpu[strspn(cpu, "0123456789")] == '\0') {
        vm->vcpus = strtol(cpu, NULL, 10);
    }
    vm->capacity_bytes = row_value(row, FIELD_CAPACITY);
    vm->used_bytes = row_value(row, FIELD_USED);
    if (vm->capacity_bytes > 0 && vm->used_bytes > vm->capacity_bytes) {
        inventory_note(inventory, &vm->part, TOPIC_DISK_USE,
                       "its disk is full; the row has more data than room");
    }
    read_ha(inventory, row, vm);
    read_storage(inventory, row, vm);
    return &vm->part;
}

/* Returns the first item of a list separated by commas or semicolons, and advances `*list` past
 * it. */
static const char *take_item(struct inventory *inventory, const char **list)
{
    size_t length = strcspn(*list, ",;");
    char *item = arena_alloc(&inventory->arena, length + 1);
    row_trim(*list, length, item, length + 1);
    *list += length + ((*list)[length] != '\0');
    return item;
}

/* Adds a VM's placement rules from two cells that hold parallel lists of kinds and names. A kind
 * that applies to all rules may be given only once. */
static void read_rules(struct inventory *inventory, const struct row *row, struct inventory_vm *vm)
{
    const char *kinds = row_text(row, FIELD_RULE_KINDS), *names = row_text(row, FIELD_RULE_NAMES);
    for (const char *kind = ""; *kinds != '\0' || *names != '\0';) {
        if (*kinds != '\0') {
            kind = take_item(inventory, &kinds);
        }
        inventory_add_rule(inventory, vm, kind, take_item(inventory, &names));
    }
}

struct inventory_part *read_vinfo(struct inventory *inventory, struct row *row)
{
    struct inventory_vm *vm = add_vm(inventory, row);
    if (vm == NULL) {
        return NULL;
    }
    vm->is_of_vsphere = true;
    vm->clustered = vm->cluster != NULL || (vm->host != NULL && vm->host->cluster != NULL);
    if (!vm->clustered && !row_has(row, FIELD_CLUSTER) &&
        (vm->host == NULL || !vm->host->stands_alone)) {
        inventory_note(inventory, &inventory->whole, TOPIC_CLUSTERED,
                       "no column names a cluster, so each VM that can fail over does");
        vm->clustered = true;
    }
    const char *priority = row_text(row, FIELD_PRIORITY);
    vm->capacity_bytes = row_value(row, FIELD_CAPACITY);
    vm->used_bytes = row_value(row, FIELD_USED);
    vm->listed_disk_count = row_value(row, FIELD_COUNT);
    vm->evc = row_kept(row, FIELD_EVC);
    if (strncasecmp(priority, "high", 4) == 0) {
        vm->priority = "high";
    } else if (strncasecmp(priority, "low", 3) == 0) {
        vm->priority = "low";
    } else if (strcasecmp(priority, "disabled") == 0) {
        vm->priority = "no-auto-start";
    } else {
        vm->priority = NULL;
    }
    read_rules(inventory, row, vm);
    return &vm->part;
}

/* ---- tables that name a VM of vInfo ---- */

/* Scores how well the row matches a VM of the same name. Returns 0 if the row is about a
 * different VM. */
static uint32_t fit(const struct row *row, const struct inventory_vm *vm)
{
    const char *host = vm->host != NULL ? vm->host->part.name : NULL;
    if (differs(row, FIELD_ID, vm->id) &&
        (differs(row, FIELD_OBJECT, vm->object) || differs(row, FIELD_HOST, host))) {
        return 0;
    }
    return 1 + 8u * agrees(row, FIELD_ID, vm->id) +
           4u * agrees(row, FIELD_SERVER, vm->part.server) +
           2u * agrees(row, FIELD_OBJECT, vm->object) + agrees(row, FIELD_HOST, host);
}

/* Returns the VM that matches the row best. Returns NULL if none matches or the best match is
 * ambiguous. */
static struct inventory_vm *vm_of(struct inventory *inventory, struct row *row)
{
    struct inventory_vm *best = NULL;
    uint32_t best_fit = 0;
    bool is_tie = false;
    if (is_footer(inventory, row)) {
        return NULL;
    }
    for (struct inventory_vm *vm =
             inventory_find(inventory, INVENTORY_VMS, row_text(row, FIELD_NAME));
         vm != NULL; vm = vm->part.namesake) {
        uint32_t own_fit = fit(row, vm);
        is_tie = own_fit == best_fit || (is_tie && own_fit < best_fit);
        if (own_fit > best_fit) {
            best = vm;
        }
        best_fit = max_u32(best_fit, own_fit);
    }
    if (best == NULL) {
        inventory_note(inventory, &inventory->whole, TOPIC_UNREAD,
                       "rows about VMs that vInfo lacks");
    } else if (is_tie) {
        return row_refuse(row, FIELD_NAME, "is the name of several VMs; keep the column VM UUID");
    }
    return best;
}

struct inventory_part *read_of_vm(struct inventory *inventory, struct row *row)
{
    struct inventory_vm *vm = vm_of(inventory, row);
    return vm != NULL ? &vm->part : NULL;
}

struct inventory_part *read_vdisk(struct inventory *inventory, struct row *row)
{
    struct inventory_vm *vm = vm_of(inventory, row);
    if (vm == NULL) {
        return NULL;
    }
    struct inventory_disk *disk = arena_alloc(&inventory->arena, sizeof *disk);
    disk->path = row_kept(row, FIELD_PATH);
    disk->size_bytes = row_value(row, FIELD_CAPACITY);
    disk->fixed = row_says(row, FIELD_THIN, "False");
    disk->is_raw = row_says(row, FIELD_RAW, "True");
    disk->is_scsi =
        !is_blank(row, FIELD_BUS) && strcasestr(row_text(row, FIELD_BUS), "IDE") == NULL;
    vm->lists_disks = true;
    inventory_append(inventory, &vm->disks, disk);
    return &vm->part;
}

struct inventory_part *read_vpartition(struct inventory *inventory, struct row *row)
{
    struct inventory_vm *vm = vm_of(inventory, row);
    if (vm == NULL) {
        return NULL;
    }
    if (vm->consumed_bytes < 1024 * INVENTORY_TIB) {
        vm->consumed_bytes += row_value(row, FIELD_USED);
    }
    return &vm->part;
}

struct inventory_part *read_vcpu(struct inventory *inventory, struct row *row)
{
    struct inventory_vm *vm = vm_of(inventory, row);
    int64_t used_mhz = row_value(row, FIELD_LOAD), most_mhz = row_value(row, FIELD_SPEED);
    if (vm == NULL) {
        return NULL;
    }
    if (most_mhz > 0) {
        vm->load_percent = used_mhz < most_mhz ? (100 * used_mhz + most_mhz / 2) / most_mhz : 100;
    }
    return &vm->part;
}
