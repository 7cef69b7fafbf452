/* tools/import/proxmox_guests.c - the VMs and containers of a Proxmox VE cluster.
 *
 * A container gets `migration: restart`. Its `memory` is only an upper limit, and its migration
 * counts in `restarts` and `moves`. If that migration fails, the container keeps running,
 * whereas a real one restarts. Its replication job sends the last changes before the stop,
 * whereas Proxmox VE sends them afterwards. */
#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "tools/import/proxmox_parts.h"

/* The devices that the kernel provides without any special hardware. */
#define DEVICES_OF_EVERY_NODE                                                                      \
    "/dev/@(net/tun|fuse|kvm|vhost-net|ppp|loop-control|kmsg|null|zero|full|?(u)random)"
#define DEFAULT_MEMORY_MIB 512
#define ID_MAX             999999999

struct reading {
    struct proxmox *pve;
    json_t *listed; /* The guests of the JSON by their IDs. A guest that was read is null. */
};

static bool is_key(const char *key, const char *pattern)
{
    return fnmatch(pattern, key, FNM_EXTMATCH) == 0;
}

/* Adds a guest, or returns NULL if its node is not in the cluster. */
static struct inventory_guest *add_guest(struct proxmox *pve, int64_t id, bool is_container,
                                         const char *name, const char *node)
{
    struct inventory *inventory = pve->inventory;
    const char *kind = is_container ? "ct" : "vm";
    struct inventory_host *host = proxmox_host(pve, node);
    if (host == NULL) {
        inventory_warn(inventory, TOPIC_UNREAD,
                       "%s:%" PRId64 ", whose node %s is not in the cluster", kind, id, node);
        return NULL;
    }
    struct inventory_guest *guest = arena_alloc(&inventory->arena, sizeof *guest);
    guest->id = id;
    guest->sid = arena_print(&inventory->arena, "%s:%" PRId64, kind, id);
    guest->vm = inventory_add(inventory, INVENTORY_VMS,
                              name != NULL && *name != '\0'
                                  ? name
                                  : arena_print(&inventory->arena, "%s%" PRId64, kind, id));
    guest->vm->host = host;
    guest->vm->clustered = true;
    /* The commands of a remedy need the ID of a guest without HA too. */
    inventory_set(inventory, &guest->vm->part, "ha.sid",
                  arena_print(&inventory->arena, "'%s'", guest->sid));
    inventory_append(inventory, &pve->guests, guest);
    guest->vm->is_container = is_container;
    return guest;
}

static void add_disk(struct proxmox *pve, struct inventory_guest *guest,
                     const struct inventory_storage *storage, int64_t bytes)
{
    struct inventory *inventory = pve->inventory;
    struct inventory_disk *disk = arena_alloc(&inventory->arena, sizeof *disk);
    *disk = (struct inventory_disk){
        .size_bytes = bytes, .is_scsi = true, .is_local = storage == NULL || !storage->is_shared};
    if (!disk->is_local) {
        disk->path = arena_print(&inventory->arena, "[%s]", storage->name);
    }
    guest->has_local_disk |= disk->is_local;
    guest->vm->lists_disks = true;
    inventory_append(inventory, &guest->vm->disks, disk);
}

/* ---- from a configuration file ---- */

/* Returns the bytes of a size such as "32G" or "1.5T", or 0 if the disk has none. */
static int64_t disk_bytes(struct inventory *inventory, const struct inventory_section *keys,
                          const struct inventory_property *disk)
{
    static const char units[] = "KMGT";
    const char *size = proxmox_text_option(inventory, disk->value, "size", false);
    if (size == NULL) {
        return 0;
    }
    const char *unit = size + strspn(size, "0123456789.");
    const char *power = *unit != '\0' ? strchr(units, *unit) : NULL;
    const double bytes =
        strtod(size, NULL) * (double)(INT64_C(1) << (power != NULL ? 10 * (power - units + 1) : 0));
    if (unit == size || unit[power != NULL] != '\0' || bytes > 1024.0 * (double)INVENTORY_TIB) {
        proxmox_text_refuse(inventory, keys, disk->key, "needs a size such as 32G");
        return 0;
    }
    return (int64_t)bytes;
}

/* Notes the nodes that the key `nodes` of a guest's storage leaves out. The guest cannot start
 * there. Source: storage_check_node in Storage.pm of pve-storage. */
static void bar_hosts(struct proxmox *pve, struct inventory_guest *guest,
                      const struct inventory_section *storage)
{
    const struct inventory_list names =
        proxmox_text_list(pve->inventory, proxmox_text_get(storage, "nodes"));
    INVENTORY_EACH(host, host, pve->hosts) {
        bool has_storage = names.count == 0 || host == guest->vm->host;
        for (uint32_t i = 0; i < names.count; i++) {
            has_storage |= proxmox_host(pve, names.items[i]) == host;
        }
        if (!has_storage) {
            inventory_append_once(pve->inventory, &guest->barred_hosts, host);
        }
    }
}

/* Reads a CD drive. `volume` and `storage` may be NULL. */
static void read_cd(struct proxmox *pve, struct inventory_guest *guest, const char *volume,
                    struct inventory_storage *storage)
{
    struct inventory *inventory = pve->inventory;
    /* Proxmox VE makes a drive of cloud-init anew on the other node. */
    if (volume == NULL || strcmp(volume, "none") == 0 || is_key(volume, "*-cloudinit?(.*)")) {
        return;
    }

    if (storage != NULL && storage->is_shared) {
        inventory_append_once(inventory, &guest->cd_storages, storage);
    } else if (storage != NULL || strcmp(volume, "cdrom") == 0 || volume[0] == '/') {
        inventory_note(inventory, &guest->vm->part, TOPIC_UNMOVABLE,
                       "a CD of its node bars its migration");
        guest->vm->needs_its_host = true;
        inventory_set(inventory, &guest->vm->part, "migration", "none");
    } else {
        inventory_note(inventory, &guest->vm->part, TOPIC_DEVICES, PROXMOX_CD_LEFT_OUT);
    }
}

static void read_disk(struct proxmox *pve, struct inventory_guest *guest,
                      const struct inventory_section *keys, const struct inventory_property *disk)
{
    struct inventory *inventory = pve->inventory;
    const char *volume = proxmox_text_option(inventory, disk->value, "volume", true);
    if (volume == NULL) {
        volume = proxmox_text_option(inventory, disk->value, "file", false);
    }
    const char *media = strcmp(disk->key, "cdrom") == 0
                            ? "cdrom"
                            : proxmox_text_option(inventory, disk->value, "media", false);
    const char *shared = proxmox_text_option(inventory, disk->value, "shared", false);
    const bool has_storage = volume != NULL && strchr(volume, ':') != NULL && volume[0] != '/';
    struct inventory_storage *storage =
        has_storage
            ? proxmox_storage(pve, arena_copy(&inventory->arena, volume, strcspn(volume, ":")))
            : NULL;
    const bool is_local = storage != NULL && !storage->is_shared;
    if (storage != NULL && storage->is_shared && storage->section != NULL) {
        bar_hosts(pve, guest, storage->section);
    }

    if (media != NULL && strcmp(media, "cdrom") == 0) {
        read_cd(pve, guest, volume, storage);
        return;
    }

    if (is_key(disk->key, "@(efidisk|tpmstate)*")) {
        guest->has_local_firmware |= is_local;
        return;
    }

    if (!has_storage && shared != NULL && is_key(shared, "@(1|yes|on|true)")) {
        inventory_note(inventory, &guest->vm->part, TOPIC_STORAGE_SETTINGS,
                       "a device or folder that all nodes share");
        return;
    }
    if (!has_storage) {
        inventory_note(inventory, &guest->vm->part, TOPIC_DEVICES,
                       "a device or folder of its node; it cannot migrate here");
        guest->vm->needs_its_host = true;
        inventory_set(inventory, &guest->vm->part, "migration", "none");
        return;
    }

    if (storage == NULL) {
        inventory_note(inventory, &guest->vm->part, TOPIC_DISK_PLACE,
                       "a disk is local, since storage.cfg lacks its storage");
    } else if (storage->is_disabled) {
        inventory_note(inventory, &guest->vm->part, TOPIC_UNMOVABLE,
                       "a disabled storage bars its migration");
        inventory_set(inventory, &guest->vm->part, "migration", "none");
    }
    const char *replicate = proxmox_text_option(inventory, disk->value, "replicate", false);
    guest->has_unreplicated_disk |=
        is_local && replicate != NULL && is_key(replicate, "@(0|no|off|false)");
    proxmox_mark_options(pve, PVE_DISK, disk->value, &guest->vm->part);
    add_disk(pve, guest, storage, disk_bytes(inventory, keys, disk));
}

static void read_nic(struct proxmox *pve, struct inventory_vm *vm, const char *value)
{
    struct inventory *inventory = pve->inventory;
    const char *bridge =
        proxmox_text_name(inventory, proxmox_text_option(inventory, value, "bridge", false));
    if (bridge == NULL) {
        inventory_note(inventory, &vm->part, TOPIC_NETWORK_SETTINGS, "a NIC without a bridge");
        return;
    }
    inventory_append_once(inventory, &vm->networks, proxmox_network_of_bridge(pve, bridge));
    proxmox_mark_options(pve, PVE_NIC, value, &vm->part);
}

/* Adds a note if one of the files in a value such as "user=local:snippets/u.yml" lies on the node.
 * Source: get_custom_cloudinit_files of qemu-server. */
static void read_snippets(struct proxmox *pve, struct inventory_vm *vm, const char *value)
{
    const struct inventory_list items = proxmox_text_list(pve->inventory, value);
    for (uint32_t i = 0; i < items.count; i++) {
        char *name = strchr(items.items[i], '=');
        name = name != NULL ? name + 1 : items.items[i];
        name[strcspn(name, ":")] = '\0';
        const struct inventory_storage *storage = proxmox_storage(pve, name);
        if (storage == NULL || !storage->is_shared) {
            inventory_note(
                pve->inventory, &vm->part, TOPIC_LOCAL_FILES,
                "that it starts only on a node that has its local snippet of cloud-init");
        }
    }
}

/* Returns whether the key keeps a running guest on its node. Source: check_local_resources of
 * qemu-server. */
static bool is_device_of_node(const struct inventory_property *device)
{
    if (is_key(device->key, "serial+([0-9])")) {
        return strcmp(device->value, "socket") != 0;
    }
    return is_key(device->key,
                  "@(ivshmem|amd-sev|intel-tdx|@(hostpci|usb|parallel|virtiofs)+([0-9]))") &&
           strstr(device->value, "spice") == NULL;
}

/* Reads a device of a container. Proxmox VE moves a container without a look at its devices, but the
 * start fails on a node that lacks one. Source: LXC/Migrate.pm of pve-container. */
static void read_container_device(struct proxmox *pve, struct inventory_vm *vm, const char *value)
{
    const char *path = proxmox_text_option(pve->inventory, value, "path", true);
    if (path == NULL || !is_key(path, DEVICES_OF_EVERY_NODE)) {
        inventory_note(pve->inventory, &vm->part, TOPIC_DEVICES,
                       "that it starts only on a node that has its device");
        vm->needs_its_host = true;
    }
}

static void read_devices(struct proxmox *pve, struct inventory_guest *guest,
                         const struct inventory_section *keys)
{
    struct inventory *inventory = pve->inventory;
    struct inventory_vm *vm = guest->vm;
    vm->lists_disks = vm->lists_networks = true;
    INVENTORY_EACH(property, each, keys->properties) {
        if (is_key(each->key, "@(net|ipconfig)+([0-9])")) {
            proxmox_add_guest_address(pve, vm,
                                      proxmox_text_option(inventory, each->value, "ip", false));
            proxmox_add_guest_address(pve, vm,
                                      proxmox_text_option(inventory, each->value, "ip6", false));
        }

        if (is_key(each->key, "@(ide|sata|scsi|virtio|efidisk|tpmstate|mp)+([0-9])") ||
            is_key(each->key, "@(rootfs|cdrom)")) {
            read_disk(pve, guest, keys, each);
        } else if (is_key(each->key, "net+([0-9])")) {
            read_nic(pve, vm, each->value);
        } else if (strcmp(each->key, "cicustom") == 0) {
            read_snippets(pve, vm, each->value);
        } else if (is_key(each->key, "@(cpu|machine|vga|rng[0-9])")) {
            proxmox_mark_options(pve, PVE_HARDWARE, each->value, &vm->part);
        } else if (is_key(each->key, "dev+([0-9])")) {
            read_container_device(pve, vm, each->value);
        } else if (is_device_of_node(each)) {
            inventory_note(inventory, &vm->part, TOPIC_UNMOVABLE,
                           "a device of its node bars its migration");
            vm->needs_its_host = true;
            inventory_set(inventory, &vm->part, "migration", "none");
        }
    }
    proxmox_mark_keys(pve, PVE_GUEST, keys, &vm->part);
}

static void read_sizes(struct proxmox *pve, struct inventory_guest *guest,
                       const struct inventory_section *keys)
{
    struct inventory *inventory = pve->inventory;
    const char *memory = proxmox_text_get(keys, "memory");
    const char *current = proxmox_text_option(inventory, memory, "current", true);
    int64_t counts[3];
    for (size_t i = 0; i < 3; i++) {
        const char *key = (const char *const[]){"vcpus", "sockets", "cores"}[i];
        counts[i] = proxmox_text_number(inventory, keys, key, proxmox_text_get(keys, key), i > 0);
    }
    guest->vm->memory_bytes =
        INVENTORY_MIB * proxmox_text_number(inventory, keys, "memory",
                                            current != NULL ? current : memory, DEFAULT_MEMORY_MIB);
    guest->vm->vcpus = counts[0] > 0 ? counts[0] : counts[1] * counts[2];
    /* A container without `cores` may use all those of its node. */
    if (guest->sid[0] == 'c' && proxmox_text_get(keys, "cores") == NULL) {
        guest->vm->vcpus = proxmox_json_number(pve, guest->listed, "maxcpu");
    }
}

static void read_file(struct reading *reading, const struct inventory_text *file)
{
    struct proxmox *pve = reading->pve;
    struct inventory *inventory = pve->inventory;
    const char *node = file->inner + strlen("nodes/"), *number = strrchr(file->inner, '/') + 1;
    const bool is_container = strncmp(strchr(node, '/'), "/lxc/", 5) == 0;
    const size_t digits = strspn(number, "0123456789");
    const char *id = arena_copy(&inventory->arena, number, digits);
    if (strcmp(number + digits, ".conf") != 0 || digits > 9) {
        inventory_warn(inventory, TOPIC_UNREAD, "%s, whose name is not that of a guest",
                       file->file);
        return;
    }

    const struct inventory_section *keys =
        proxmox_text_parse(inventory, file->file, file->text, PROXMOX_KEYS).items[0];
    const json_t *listed = json_object_get(reading->listed, id);
    if (json_is_null(listed) || keys->properties.count == 0) {
        inventory_fail(inventory, "%s: %s", file->file,
                       json_is_null(listed) ? "another file has a guest with this ID"
                                            : "the file has no keys");
        return;
    }
    json_object_set_new(reading->listed, id, json_null());

    if (proxmox_text_flag(inventory, keys, "template", false)) {
        inventory_note(inventory, &inventory->whole, TOPIC_IDLE, "templates");
        return;
    }

    node = arena_copy(&inventory->arena, node, strcspn(node, "/"));
    const char *name =
        proxmox_text_name(inventory, proxmox_text_get(keys, is_container ? "hostname" : "name"));
    struct inventory_guest *guest = add_guest(pve, strtoll(id, NULL, 10), is_container, name, node);
    if (guest == NULL) {
        return;
    }

    guest->listed = listed;
    guest->lock = proxmox_text_get(keys, "lock");
    read_sizes(pve, guest, keys);
    read_devices(pve, guest, keys);
    if (!is_container) {
        proxmox_read_cpu(pve, guest->vm, keys);
    }
    guest->has_onboot = proxmox_text_flag(inventory, keys, "onboot", false);
    inventory_set(inventory, &guest->vm->part, "starts-with-node",
                  guest->has_onboot ? "true" : "false");

    if (keys->has_more) {
        inventory_note(inventory, &guest->vm->part, TOPIC_STORAGE_SETTINGS,
                       "its snapshots or pending changes");
    }
    if (listed != NULL && strcmp(proxmox_json_text(listed, "node"), node) != 0) {
        inventory_note(inventory, &guest->vm->part, TOPIC_VM_HOST,
                       "its node is that of /etc/pve; the JSON has another");
    }
}

/* ---- from the JSON ---- */

/* Returns the largest shared storage that may hold disks, or NULL. */
static const struct inventory_storage *likely_storage(const struct proxmox *pve)
{
    const struct inventory_storage *best = NULL;
    INVENTORY_EACH(storage, each, pve->storages) {
        if (each->volume != NULL && !each->is_disabled &&
            (best == NULL || each->volume->size_bytes > best->volume->size_bytes ||
             (each->volume->size_bytes == best->volume->size_bytes &&
              strcmp(each->name, best->name) < 0))) {
            best = each;
        }
    }
    return best;
}

/* Adds a guest that only the JSON has. */
static void read_entry(struct proxmox *pve, const json_t *entry)
{
    struct inventory *inventory = pve->inventory;
    if (proxmox_json_number(pve, entry, "template") != 0) {
        inventory_note(inventory, &inventory->whole, TOPIC_IDLE, "templates");
        return;
    }
    struct inventory_guest *guest =
        add_guest(pve, proxmox_json_number(pve, entry, "vmid"),
                  strcmp(proxmox_json_text(entry, "type"), "lxc") == 0,
                  proxmox_json_text(entry, "name"), proxmox_json_text(entry, "node"));
    if (guest == NULL) {
        return;
    }
    const struct inventory_storage *storage = likely_storage(pve);
    guest->listed = entry;
    guest->vm->memory_bytes = proxmox_json_number(pve, entry, "maxmem");
    guest->vm->vcpus = proxmox_json_number(pve, entry, "maxcpu");
    add_disk(pve, guest, storage, proxmox_json_number(pve, entry, "maxdisk"));
    inventory_append(inventory, &guest->vm->networks, pve->lan);
    guest->vm->lists_networks = true;
    inventory_note(inventory, &guest->vm->part, TOPIC_DISK_PLACE,
                   "one NIC, and one disk on %s; its file in /etc/pve has them",
                   storage != NULL ? storage->name : "its node");
    if (!guest->vm->is_container) {
        inventory_note(inventory, &guest->vm->part, TOPIC_CPU_TYPE,
                       "its CPU type is `host`; its file in /etc/pve has it");
    }
}

/* Reads how much of its host's memory a guest takes. `mem` may be what a VM's own system reports,
 * so `memhost` of newer versions goes first. */
static void read_used_memory(struct proxmox *pve, const struct inventory_guest *guest)
{
    struct inventory_vm *vm = guest->vm;
    int64_t bytes = proxmox_json_number(pve, guest->listed, "memhost");
    if (bytes <= 0) {
        bytes = proxmox_json_number(pve, guest->listed, "mem");
    }
    if (bytes > 0 && bytes < vm->memory_bytes) {
        vm->used_memory_bytes = inventory_round_up(bytes, INVENTORY_MIB);
    } else if (bytes == 0 && vm->is_container && !vm->off) {
        inventory_note(pve->inventory, &vm->part, TOPIC_USED_MEMORY, "it uses all its memory");
    }
}

static int by_id(const void *left, const void *right)
{
    return strverscmp(*(char *const *)left, *(char *const *)right);
}

/* Fills `listed`, and returns the IDs in ascending order. */
static struct inventory_list list_entries(struct reading *reading)
{
    struct proxmox *pve = reading->pve;
    struct inventory_list ids = {0};
    for (size_t i = 0; i < json_array_size(pve->sources->resources); i++) {
        json_t *entry = json_array_get(pve->sources->resources, i);
        const char *type = proxmox_json_text(entry, "type");
        if (strcmp(type, "qemu") != 0 && strcmp(type, "lxc") != 0) {
            continue;
        }
        const int64_t number = proxmox_json_number(pve, entry, "vmid");
        char *id = arena_print(&pve->inventory->arena, "%" PRId64, number);
        if (number == 0 || number > ID_MAX || *proxmox_json_text(entry, "node") == '\0' ||
            json_object_get(reading->listed, id) != NULL) {
            inventory_fail(pve->inventory, "%s: entry %zu needs a node, and a vmid of its own",
                           pve->sources->json_file, i + 1);
        }
        json_object_set(reading->listed, id, entry);
        inventory_append(pve->inventory, &ids, id);
    }
    if (ids.count > 0) {
        qsort((void *)ids.items, ids.count, sizeof ids.items[0], by_id);
    }
    return ids;
}

static int by_file_id(const void *left, const void *right)
{
    const struct inventory_text *a = *(void *const *)left, *b = *(void *const *)right;
    const int order = strverscmp(basename(a->inner), basename(b->inner));
    return order != 0 ? order : strcmp(a->inner, b->inner);
}

/* The guests are added in the order of their IDs, so that two of one name keep their keys when
 * they move. */
void proxmox_read_guests(struct proxmox *pve)
{
    struct inventory *inventory = pve->inventory;
    struct reading reading = {pve, json_object()};
    const struct inventory_list ids = list_entries(&reading), files = pve->sources->files;
    if (files.count > 0) {
        qsort((void *)files.items, files.count, sizeof files.items[0], by_file_id);
    }
    INVENTORY_EACH(text, file, files) {
        if (is_key(file->inner, "nodes/*.conf") && !inventory_failed(inventory)) {
            read_file(&reading, file);
        }
    }
    for (uint32_t i = 0; i < ids.count && !inventory_failed(inventory); i++) {
        const json_t *entry = json_object_get(reading.listed, ids.items[i]);
        if (!json_is_null(entry)) {
            read_entry(pve, entry);
        }
    }
    INVENTORY_EACH(guest, guest, pve->guests) {
        const char *status = proxmox_json_text(guest->listed, "status");
        proxmox_mark_fields(pve, PVE_LISTED_GUEST, guest->listed, &guest->vm->part);
        guest->vm->off = strcmp(status, "stopped") == 0;
        read_used_memory(pve, guest);
        if (!guest->vm->off && strcmp(status, "running") != 0) {
            inventory_note(inventory, &guest->vm->part, TOPIC_VM_STATE,
                           "it runs, unless HA has stopped it");
        }
    }
    json_decref(reading.listed);
}
