/* tools/import/inventory_storage.c - the disks of VMs, and the volumes that store them. */
#include "tools/import/inventory.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>
#include <strings.h>

#include "sim/basics.h"
#include "tools/import/proxmox_ceph.h"

#define VM_DISKS_MAX    256u
#define GUESSED_DISK    (100 * INVENTORY_GIB)
#define DISK_BYTES_MAX  (62 * INVENTORY_TIB)
#define STORE_BYTES_MAX (63 * INVENTORY_TIB)
/* The maximum total size of a pool's mirrors, with slabs of the usual size. */
#define POOL_BYTES_MAX (500 * INVENTORY_TIB)
#define FILL_BYTES_MAX (56 * INVENTORY_TIB) /* The most data that is placed on one volume. */
#define RAW_VOLUME     "raw-luns"

/* ---- disks ---- */

/* Guesses the missing sizes and used space of a VM's disks, and limits their number and sizes. A VM
 * whose disks are not listed gets one. */
static void complete_disks(struct inventory *inventory, struct inventory_vm *vm)
{
    int64_t listed_bytes = 0;

    if (!vm->lists_disks) {
        struct inventory_disk *disk = arena_alloc(&inventory->arena, sizeof *disk);
        *disk = (struct inventory_disk){.path = vm->path, .size_bytes = vm->capacity_bytes};
        inventory_append(inventory, &vm->disks, disk);
        inventory_note(inventory, &vm->part, TOPIC_DISK_SIZE, "it has one disk");
    }
    if (vm->listed_disk_count > vm->disks.count) {
        inventory_note(inventory, &vm->part, TOPIC_STORAGE_SETTINGS,
                       "the disks that vDisk lacks; it has %" PRId64, vm->listed_disk_count);
    }
    if (vm->used_bytes <= 0) {
        vm->used_bytes = vm->consumed_bytes;
    }
    if (vm->disks.count > VM_DISKS_MAX) {
        inventory_note(inventory, &vm->part, TOPIC_STORAGE_SETTINGS, "its disks after the first %u",
                       VM_DISKS_MAX);
        vm->disks.count = VM_DISKS_MAX;
    }

    INVENTORY_EACH(disk, disk, vm->disks) {
        if (disk->size_bytes == 0) {
            inventory_note(inventory, &vm->part, TOPIC_DISK_SIZE, "the size of a disk");
            disk->size_bytes = GUESSED_DISK;
        }
        inventory_limit(inventory, &vm->part, TOPIC_DISK_SIZE, "the size of a disk",
                        &disk->size_bytes, 4 * INVENTORY_MIB, DISK_BYTES_MAX);
        disk->size_bytes = inventory_round_up(disk->size_bytes, INVENTORY_MIB);
        disk->fixed |= vm->host->runs_proxmox; /* It has no VHDX, whose growth would stall. */
        listed_bytes += disk->size_bytes;
    }

    INVENTORY_EACH(disk, disk, vm->disks) {
        if (disk->used_bytes == 0 && vm->used_bytes > 0) {
            int64_t percent =
                vm->used_bytes < listed_bytes ? vm->used_bytes * 100 / listed_bytes : 100;
            disk->used_bytes =
                vm->disks.count == 1 ? vm->used_bytes : disk->size_bytes / 100 * percent;
            if (vm->disks.count > 1) {
                inventory_note(inventory, &vm->part, TOPIC_DISK_USE, "its disks are equally full");
            }
        }

        disk->used_bytes = min_i64(disk->used_bytes, disk->size_bytes);
        disk->used_bytes -= disk->used_bytes % INVENTORY_MIB;
    }
}

/* Notes the disks of a VM whose data is unknown. Those on Ceph get their share of the pool's data,
 * which decides how long a recovery takes. */
static void guess_data(struct inventory *inventory, struct inventory_vm *vm)
{
    INVENTORY_EACH(disk, disk, vm->disks) {
        const struct inventory_volume *volume = disk->volume;
        if (disk->used_bytes == 0 && volume != NULL && volume->ceph.used_bytes > 0) {
            /* Whole percents keep the figure from changing with each import. */
            const int64_t percent =
                min_i64((volume->ceph.used_bytes / (volume->stored_bytes / 100)) + 1, 100);
            disk->used_bytes = disk->size_bytes * percent / 100;
            inventory_note(inventory, &vm->part, TOPIC_DISK_USE,
                           "the disks on a pool of Ceph are equally full");
        } else if (disk->used_bytes == 0) {
            inventory_note(inventory, &vm->part, TOPIC_DISK_USE,
                           "a disk without `used` holds no data");
        }
        disk->used_bytes -= disk->used_bytes % INVENTORY_MIB;
    }
}

/* Returns whether a path of Windows lies outside ClusterStorage, on a drive that one host has mounted. */
static bool is_on_host_drive(const char *path)
{
    static const char volume[] = "\\\\?\\Volume{";
    static const char shared[] = ":\\ClusterStorage";
    if (path == NULL) {
        return false;
    }
    const bool has_letter = isalpha((unsigned char)path[0]) && strncmp(path + 1, ":\\", 2) == 0;
    return has_letter ? strncasecmp(path + 1, shared, strlen(shared)) != 0
                      : strncasecmp(path, volume, strlen(volume)) == 0;
}

/* Returns a key that is equal for all VMs that use the same disk file, or NULL if the disk is
 * not a listed VMDK or VHD file. */
static const char *identity_of(struct inventory *inventory, const struct inventory_vm *vm,
                               const struct inventory_disk *disk)
{
    const char *ending = vm->lists_disks && disk->path != NULL ? strrchr(disk->path, '.') : NULL;
    if (ending == NULL || (strcasecmp(ending, ".vmdk") != 0 && strcasestr(ending, "vhd") == NULL)) {
        return NULL;
    }
    const bool is_shared = vm->clustered ? !is_on_host_drive(disk->path)
                                         : vm->host->cluster != NULL &&
                                               inventory_volume_in(inventory, disk->path) != NULL;
    const struct inventory_part *home = is_shared ? &vm->host->cluster->part : &vm->host->part;
    char *identity = arena_print(&inventory->arena, "%s/%s/%s/%" PRId64 "/%s",
                                 home->site->file != NULL ? home->site->file : "",
                                 vm->part.server != NULL ? vm->part.server : "", home->name,
                                 disk->size_bytes, disk->path);
    for (char *at = identity; *at != '\0'; at++) {
        *at = (char)tolower((unsigned char)*at);
    }
    return identity;
}

/* Removes from a VM the disks that an earlier VM also has. `owners` maps each disk file's
 * identity to the position of its first VM. */
static void drop_shared_disks(struct inventory *inventory, uint32_t position, json_t *owners)
{
    struct inventory_vm *vm = inventory->parts[INVENTORY_VMS].items[position];
    struct inventory_list all = vm->disks;
    vm->disks = (struct inventory_list){0};
    INVENTORY_EACH(disk, disk, all) {
        const char *identity = identity_of(inventory, vm, disk);
        const json_t *known = identity != NULL ? json_object_get(owners, identity) : NULL;
        if (known != NULL && json_integer_value(known) != position) {
            struct inventory_vm *owner =
                inventory->parts[INVENTORY_VMS].items[json_integer_value(known)];
            inventory_note(inventory, &vm->part, TOPIC_STORAGE_SETTINGS,
                           "the disk %s, which it shares with %s; it counts once, there",
                           disk->path, owner->part.name);
            inventory_note(inventory, &owner->part, TOPIC_STORAGE_SETTINGS,
                           "that other VMs share its disk %s", disk->path);
        } else {
            inventory_append(inventory, &vm->disks, disk);
        }
        if (known == NULL && identity != NULL) {
            json_object_set_new_nocheck(owners, identity, json_integer(position));
        }
    }
    if (vm->disks.count == 0 && vm->replica_host != NULL) {
        inventory_note(inventory, &vm->part, TOPIC_REPLICAS, "its replica at %s",
                       vm->replica_server);
        vm->replica_host = NULL;
        vm->replica_cluster = NULL;
    }
}

/* ---- volumes ---- */

const char *inventory_volume_in(struct inventory *inventory, const char *path)
{
    static const char root[] = ":\\ClusterStorage\\";
    if (path != NULL && path[0] == '[') {
        return arena_copy(&inventory->arena, path + 1, strcspn(path + 1, "]"));
    }
    if (path != NULL && path[0] != '\0' && strncasecmp(path + 1, root, strlen(root)) == 0) {
        path += 1 + strlen(root);
        return arena_copy(&inventory->arena, path, strcspn(path, "\\"));
    }
    return NULL;
}

/* Returns the server and share at the start of a UNC path, or NULL for another path. */
static const char *share_in(struct inventory *inventory, const char *path)
{
    if (path == NULL || strncmp(path, "\\\\", 2) != 0 || is_on_host_drive(path)) {
        return NULL;
    }
    size_t length = 2 + strcspn(path + 2, "\\");
    if (path[length] != '\0') {
        length += 1 + strcspn(path + length + 1, "\\");
    }
    return arena_copy(&inventory->arena, path, length);
}

/* Returns the datastore of this name, or NULL. Among several, the datastore in the cluster's
 * vCenter is preferred. */
static struct inventory_volume *datastore_of(struct inventory *inventory,
                                             const struct inventory_cluster *cluster,
                                             const char *name)
{
    struct inventory_volume *found = NULL;
    for (struct inventory_volume *volume = inventory_find(inventory, INVENTORY_VOLUMES, name);
         volume != NULL; volume = volume->part.namesake) {
        bool is_at_home = volume->part.server != NULL && cluster->part.server != NULL &&
                          strcasecmp(volume->part.server, cluster->part.server) == 0;
        if (volume->cluster == NULL && (found == NULL || is_at_home)) {
            found = volume;
        }
    }
    return found;
}

/* Returns the cluster's volume of this name that has room for `stored_bytes` more, and creates a
 * volume if there is none. */
static struct inventory_volume *volume_of(struct inventory *inventory,
                                          struct inventory_cluster *cluster, const char *name,
                                          int64_t stored_bytes)
{
    struct inventory_volume *volume = inventory_find(inventory, INVENTORY_VOLUMES, name);
    bool overflows = false;
    for (; volume != NULL; volume = volume->part.namesake) {
        if (volume->cluster == cluster &&
            (volume->stored_bytes == 0 || volume->stored_bytes + stored_bytes <= FILL_BYTES_MAX)) {
            return volume;
        }
        overflows |= volume->cluster == cluster;
    }

    struct inventory_volume *datastore = datastore_of(inventory, cluster, name);
    volume = inventory_add(inventory, INVENTORY_VOLUMES, name);
    volume->cluster = cluster;
    if (share_in(inventory, name) != NULL) {
        volume->protocol = "smb";
    } else if (datastore != NULL) {
        volume->protocol = datastore->protocol;
    } else {
        volume->protocol = NULL;
    }
    if (datastore != NULL && cluster->ceph != NULL) {
        volume->ceph = datastore->ceph;
    }
    if (volume->protocol == NULL && cluster->is_proxmox && volume->ceph.size == 0) {
        inventory_note(inventory, &volume->part, TOPIC_STORAGE_PROTOCOL, "it is an NFS share");
        volume->protocol = "nfs";
    }
    inventory_append(inventory, volume->protocol != NULL ? &cluster->shares : &cluster->volumes,
                     volume);

    if (overflows) {
        inventory_note(inventory, &volume->part, TOPIC_VOLUME_SIZE,
                       "a further part of %s, which is too large for one LUN here", name);
    } else if (datastore != NULL && datastore->is_used) {
        inventory_note(inventory, &volume->part, TOPIC_STORAGE_SETTINGS,
                       "that other clusters have it too; each has all its space here");
    }

    if (datastore != NULL) {
        datastore->is_used = true;
        volume->size_bytes = overflows ? 0 : datastore->size_bytes;
        volume->is_local = datastore->is_local;
        volume->knows_free = datastore->knows_free && !overflows;
        volume->free_bytes = datastore->free_bytes;
        for (uint32_t i = 0; i < datastore->part.notes.count; i++) {
            inventory_append(inventory, &volume->part.notes, datastore->part.notes.items[i]);
        }
    }
    return volume;
}

/* Returns whether the drive of a path is known to be no cluster disk. Only its owner has a cluster
 * disk, so that holds for the drive of Windows, and for a letter that several hosts list. */
static bool is_no_cluster_disk(const struct inventory_cluster *cluster, const char *path)
{
    uint32_t count = 0;
    INVENTORY_EACH(host, host, cluster->hosts) {
        INVENTORY_EACH(store, store, host->stores) {
            count += strncasecmp(path, store->name, strlen("C:")) == 0;
        }
    }
    return count > 1 || strncasecmp(path, "C:", strlen("C:")) == 0;
}

/* Returns the name of the volume or share on which to place a disk, or NULL for a disk of the VM's host.
 * Adds a note if that differs from what the disk's path says. */
static const char *place_of(struct inventory *inventory, struct inventory_vm *vm, uint32_t position)
{
    const struct inventory_disk *disk = vm->disks.items[position];
    const char *share = share_in(inventory, disk->path);
    const char *name = share != NULL ? share : inventory_volume_in(inventory, disk->path);
    if (disk->is_raw) {
        inventory_note(inventory, &vm->part, TOPIC_STORAGE_SETTINGS,
                       "that a disk is a raw LUN; it is a file on %s here",
                       vm->clustered ? "a shared volume over iSCSI" : "a disk of its host");
        return vm->clustered ? RAW_VOLUME : NULL;
    }
    if (vm->host->cluster == NULL) {
        if (share != NULL) {
            inventory_note(inventory, &vm->part, TOPIC_STORAGE_SETTINGS,
                           "the SMB file share %s; it is a disk of its host here", share);
        } else if (name != NULL) {
            inventory_note(inventory, &vm->part, TOPIC_DISK_PLACE, "%s is a disk of its host",
                           name);
        }
        return NULL;
    }
    if (vm->clustered && is_on_host_drive(disk->path)) {
        if (!vm->lists_disks || !is_no_cluster_disk(vm->host->cluster, disk->path)) {
            inventory_note_key(
                inventory, &vm->part, TOPIC_DISK_PLACE,
                arena_print(&inventory->arena, "disks.%u.place", position),
                "%.200s is on its host's own drive, and not on a cluster disk that moves with it",
                disk->path);
        }
        return NULL;
    }
    if (vm->clustered && name == NULL) {
        inventory_note(inventory, &vm->part, TOPIC_DISK_PLACE, "the volume of a disk%s%s",
                       disk->path != NULL ? ", for " : "", disk->path != NULL ? disk->path : "");
        return "Volume1";
    }
    return name;
}

/* Returns whether the VM has Hyper-V's default of being saved when its host stops. */
static bool keeps_state_file(const struct inventory_vm *vm)
{
    return !vm->host->runs_proxmox && inventory_setting(&vm->part, "stop-action") == NULL;
}

/* Returns the space that a disk needs. A dynamic disk also needs room for its tables, its log, and a
 * partly filled block. */
static int64_t space_of(const struct inventory_disk *disk)
{
    return (disk->fixed ? disk->size_bytes : disk->used_bytes) + (disk->size_bytes / 1024) +
           (64 * INVENTORY_MIB);
}

/* Assigns each disk of a VM to its volume, if it has one. Adds the space that each disk needs to that
 * volume or else to the VM's host, and to any replica host. */
static void place_disks(struct inventory *inventory, struct inventory_vm *vm)
{
    INVENTORY_EACH(disk, disk, vm->disks) {
        int64_t stored_bytes = space_of(disk);
        const char *name = disk->is_local ? NULL : place_of(inventory, vm, disk_at);
        if (vm->replica_host != NULL) {
            /* This includes the replica's journal. */
            vm->replica_host->stored_bytes +=
                vm->replica_cluster == NULL ? 3 * disk->size_bytes : 0;
            stored_bytes += 64 * INVENTORY_MIB;
        }
        if (name == NULL) {
            vm->host->stored_bytes += disk->size_bytes + disk->size_bytes / 8 + INVENTORY_GIB;
            continue;
        }
        if (disk_at == 0 && !disk->fixed && !vm->off) {
            stored_bytes += INVENTORY_IO_SPAN;
        }
        disk->volume = volume_of(inventory, vm->host->cluster, name, stored_bytes);
        disk->volume->stored_bytes += stored_bytes;
        if (disk_at == 0 && !vm->off) {
            disk->volume->saved_bytes += vm->memory_bytes;
            disk->volume->state_file_bytes += keeps_state_file(vm) ? vm->memory_bytes : 0;
        }
        if (disk->volume->is_local) {
            inventory_note(inventory, &vm->part, TOPIC_PLACEMENT,
                           "that only one host has its datastore %s; all have it here", name);
        }
    }
}

/* Returns the name of the cluster's volume that has the most room. */
static const char *emptiest_volume(const struct inventory_cluster *cluster)
{
    const struct inventory_volume *best = NULL;
    INVENTORY_EACH(volume, volume, cluster->volumes) {
        if (best == NULL ||
            volume->size_bytes - volume->stored_bytes > best->size_bytes - best->stored_bytes) {
            best = volume;
        }
    }
    return best != NULL ? best->part.name : "Volume1";
}

/* Puts a replica that a cluster keeps on one of its volumes or shares. */
static void place_replica(struct inventory *inventory, struct inventory_vm *vm)
{
    int64_t stored_bytes = INVENTORY_IO_SPAN;
    INVENTORY_EACH(disk, disk, vm->disks) {
        stored_bytes += space_of(disk);
    }

    const char *path = vm->replica != NULL ? vm->replica->path : NULL;
    const char *name = inventory_volume_in(inventory, path);
    if (name == NULL) {
        name = share_in(inventory, path);
    }
    if (name == NULL && vm->replica_cluster->volumes.count != 1) {
        inventory_note(inventory, &vm->part, TOPIC_REPLICA_DETAILS, "the volume of its replica");
    }
    vm->replica_volume =
        volume_of(inventory, vm->replica_cluster,
                  name != NULL ? name : emptiest_volume(vm->replica_cluster), stored_bytes);
    vm->replica_volume->stored_bytes += stored_bytes;
}

/* Finds the shares of a VM's CDs. A storage that holds no disk becomes a share here. */
static void place_cds(struct inventory *inventory, const struct inventory_vm *vm)
{
    INVENTORY_EACH(cd_server, server, vm->cd_servers) {
        if (server->kind == INVENTORY_CD_ON_SHARE) {
            server->share = volume_of(inventory, vm->host->cluster, server->storage, 0);
        }
    }
}

/* Guesses the volume's size if it is unknown or too small for its disks, and drops an owner that is
 * outside its cluster. */
static void complete_volume(struct inventory *inventory, struct inventory_volume *volume)
{
    int64_t needed_bytes = volume->stored_bytes + volume->stored_bytes / 50 + INVENTORY_GIB / 4;
    volume->knows_free &=
        volume->size_bytes > 0 && volume->size_bytes <= STORE_BYTES_MAX && volume->ceph.size == 0;
    volume->free_bytes =
        min_i64(volume->free_bytes, volume->size_bytes) / INVENTORY_MIB * INVENTORY_MIB;
    /* Thin disks take their full size here, and nothing is deduplicated, so the volume may need
     * more to have its free space. */
    const int64_t taken_bytes = needed_bytes + volume->state_file_bytes;
    const int64_t roomy_bytes = taken_bytes + volume->free_bytes;
    if (volume->knows_free && volume->size_bytes < taken_bytes + (volume->free_bytes / 2)) {
        volume->real_bytes = volume->size_bytes;
        volume->size_bytes = inventory_round_up(roomy_bytes, INVENTORY_GIB);
        inventory_note(inventory, &volume->part, TOPIC_VOLUME_SIZE,
                       "its size; it has %" PRId64
                       " GiB, too little for its disks and its free space here",
                       volume->real_bytes / INVENTORY_GIB);
    } else if (volume->size_bytes == 0) {
        inventory_note(inventory, &volume->part, TOPIC_VOLUME_SIZE, "its size");
        volume->size_bytes = inventory_round_up(
            needed_bytes + needed_bytes / 4 + volume->saved_bytes, INVENTORY_TIB);
    } else if (volume->size_bytes < needed_bytes) {
        inventory_note(inventory, &volume->part, TOPIC_VOLUME_SIZE,
                       "its size; it has %" PRId64 " GiB, too little for its disks here",
                       volume->size_bytes / INVENTORY_GIB);
        volume->size_bytes = inventory_round_up(needed_bytes + volume->saved_bytes, INVENTORY_GIB);
    }
    inventory_limit(inventory, &volume->part, TOPIC_VOLUME_SIZE, "its size", &volume->size_bytes, 1,
                    STORE_BYTES_MAX);
    volume->size_bytes = inventory_round_up(volume->size_bytes, INVENTORY_MIB);
    if (volume->owner != NULL && volume->owner->cluster != volume->cluster) {
        volume->owner = NULL;
    }
}

/* Chooses the number of mirror copies and the drive size for a cluster with Storage Spaces Direct.
 * The cluster keeps an array if it has only one host or the pool would be too large. */
static void complete_pool(struct inventory *inventory, struct inventory_cluster *cluster)
{
    int64_t total_bytes = 0;
    INVENTORY_EACH(volume, volume, cluster->volumes) {
        total_bytes += volume->size_bytes + INVENTORY_GIB;
    }
    if (!inventory_has_setting(&cluster->part, INVENTORY_MIRROR_KEY) || total_bytes == 0) {
        return;
    }
    const int64_t hosts = cluster->hosts.count, copies = hosts < 3 ? hosts : 3;
    const int64_t drive_bytes = inventory_round_up(
        total_bytes * copies / (hosts * INVENTORY_POOL_DRIVES) + 64 * INVENTORY_GIB, INVENTORY_TIB);
    if (copies < 2 || drive_bytes > STORE_BYTES_MAX || total_bytes > POOL_BYTES_MAX) {
        inventory_note(inventory, &cluster->part, TOPIC_STORAGE_TYPE,
                       "Storage Spaces Direct of this size; it is an array here, which "
                       "no host's failure touches");
        return;
    }
    inventory_note(inventory, &cluster->part, TOPIC_POOL,
                   "the drives of the pool, and each `mirror`");
    cluster->copies = copies;
    cluster->drive_bytes = drive_bytes;
}

static void note_idle_datastores(struct inventory *inventory)
{
    uint32_t count = 0;
    const char *first = NULL;
    INVENTORY_EACH(volume, volume, inventory->parts[INVENTORY_VOLUMES]) {
        if (volume->cluster == NULL && !volume->is_used && count++ == 0) {
            first = volume->part.name;
        }
    }
    if (count > 0) {
        inventory_note(inventory, &inventory->whole, TOPIC_IDLE,
                       "%u datastore%s without a disk of these clusters, such as %s", count,
                       count == 1 ? "" : "s", first);
    }
}

void inventory_complete_storage(struct inventory *inventory)
{
    json_t *owners = json_object();
    INVENTORY_EACH(volume, volume, inventory->parts[INVENTORY_VOLUMES]) {
        if (volume->cluster != NULL) {
            inventory_append(inventory, &volume->cluster->volumes, volume);
        }
    }

    INVENTORY_EACH(vm, vm, inventory->parts[INVENTORY_VMS]) {
        complete_disks(inventory, vm);
        drop_shared_disks(inventory, vm_at, owners);
        place_disks(inventory, vm);
        place_cds(inventory, vm);
    }
    json_decref(owners);
    INVENTORY_EACH(vm, vm, inventory->parts[INVENTORY_VMS]) {
        if (vm->replica_cluster != NULL) {
            place_replica(inventory, vm);
        }
    }

    inventory_share_ceph_data(inventory);
    INVENTORY_EACH(vm, vm, inventory->parts[INVENTORY_VMS]) {
        guess_data(inventory, vm);
    }
    INVENTORY_EACH(volume, volume, inventory->parts[INVENTORY_VOLUMES]) {
        complete_volume(inventory, volume);
    }

    INVENTORY_EACH(cluster, cluster, inventory->parts[INVENTORY_CLUSTERS]) {
        if (cluster->ceph != NULL) {
            inventory_complete_ceph(inventory, cluster);
        } else {
            complete_pool(inventory, cluster);
        }
    }
    note_idle_datastores(inventory);

    INVENTORY_EACH(host, host, inventory->parts[INVENTORY_HOSTS]) {
        host->local_free_bytes =
            min_i64(host->local_free_bytes, STORE_BYTES_MAX) / INVENTORY_GIB * INVENTORY_GIB;
        if (host->stored_bytes == 0 && host->local_free_bytes > 0) {
            inventory_note(inventory, &host->part, TOPIC_HOST_DISKS, "the model of its local disk");
        }
        if (host->stored_bytes > 0) {
            inventory_note(inventory, &host->part, TOPIC_HOST_DISKS, "disks");
            host->stored_bytes = inventory_round_up(host->stored_bytes, INVENTORY_TIB);
            inventory_limit(inventory, &host->part, TOPIC_HOST_DISKS, "disks", &host->stored_bytes,
                            1, STORE_BYTES_MAX);
        }
    }
}
