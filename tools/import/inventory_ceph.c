/* tools/import/inventory_ceph.c - completes the Ceph of a cluster, and prints it. */
#include "tools/import/proxmox_ceph.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/quantity.h"
#include "sim/basics.h"

#define OSD_BYTES_MAX  (63 * INVENTORY_TIB)
#define REGION_KIB_MIN 64
#define REGIONS_MAX    (INT64_C(1) << 28) /* A scenario's mirror can have so many regions. */

#define VOLUME_BYTES_MAX     (63 * INVENTORY_TIB)
#define BACKFILLFULL_PERCENT 90 /* Ceph's default backfillfull_ratio */

/* ---- sizes ---- */

void inventory_share_ceph_data(struct inventory *inventory)
{
    INVENTORY_EACH(volume, volume, inventory->parts[INVENTORY_VOLUMES]) {
        int64_t pool_bytes = 0;
        if (volume->ceph.name == NULL) {
            continue;
        }
        INVENTORY_EACH(volume, other, inventory->parts[INVENTORY_VOLUMES]) {
            const bool is_same =
                other->ceph.name != NULL && strcmp(other->ceph.name, volume->ceph.name) == 0;
            if (is_same) {
                pool_bytes += other->stored_bytes;
            }
        }
        if (pool_bytes > volume->stored_bytes) {
            volume->ceph.used_bytes = (int64_t)((double)volume->ceph.used_bytes *
                                                (double)volume->stored_bytes / (double)pool_bytes);
        }
    }
}

/* The real space of some OSDs. */
struct space {
    int64_t size_bytes, used_bytes;
};

/* Returns the space of the OSDs of a device class in a host. NULL stands for all classes or all hosts. */
static struct space space_of(const struct inventory_ceph *ceph, const char *device_class,
                             const struct inventory_host *host)
{
    struct space space = {0};
    INVENTORY_EACH(osd, osd, ceph->osds) {
        if ((host == NULL || osd->host == host) && inventory_osd_is_of(osd, device_class)) {
            space.size_bytes += min_i64(osd->size_bytes, OSD_BYTES_MAX);
            space.used_bytes += min_i64(osd->used_bytes, OSD_BYTES_MAX);
        }
    }
    return space;
}

/* OSDs whose room is reckoned together: those of a device class, or all if no pool has a class. */
struct inventory_group {
    const char *device_class;
    struct space real;
    int64_t host_count;
    int64_t copies, min_size; /* Those of its volumes with the most copies. */
    int64_t taken_bytes;      /* What one copy of its volumes needs. */
    int64_t raw_bytes;        /* The size of its volumes with all their copies. */
};

/* Returns the group of a device class, or of all OSDs for NULL. A volume without a class counts with the
 * share that the group has of all space. */
static struct inventory_group group_of(const struct inventory_cluster *cluster,
                                       const char *device_class)
{
    struct inventory_group group = {.device_class = device_class,
                                    .real = space_of(cluster->ceph, device_class, NULL)};
    INVENTORY_EACH(host, host, cluster->hosts) {
        group.host_count += space_of(cluster->ceph, device_class, host).size_bytes > 0;
    }

    const double share = (double)group.real.size_bytes /
                         (double)max_i64(space_of(cluster->ceph, NULL, NULL).size_bytes, 1);
    INVENTORY_EACH(volume, volume, cluster->volumes) {
        const struct inventory_ceph_pool *pool = &volume->ceph;
        int64_t bytes = volume->size_bytes;
        if (device_class != NULL && pool->device_class == NULL) {
            bytes = (int64_t)((double)bytes * share);
        } else if (device_class != NULL && strcmp(pool->device_class, device_class) != 0) {
            continue;
        }
        group.taken_bytes += bytes + INVENTORY_GIB;
        group.raw_bytes += bytes * pool->size;
        if (pool->size > group.copies ||
            (pool->size == group.copies && pool->min_size < group.min_size)) {
            group.copies = pool->size;
            group.min_size = pool->min_size;
        }
    }
    return group;
}

/* Returns the names of the OSDs' device classes if `by_class` is set, and otherwise one NULL for all. */
static struct inventory_list list_classes(struct inventory *inventory,
                                          const struct inventory_ceph *ceph, bool by_class)
{
    struct inventory_list classes = {0};
    if (!by_class) {
        inventory_append(inventory, &classes, NULL);
        return classes;
    }
    INVENTORY_EACH(osd, osd, ceph->osds) {
        bool is_listed = false;
        for (uint32_t i = 0; i < classes.count; i++) {
            is_listed |= inventory_osd_is_of(osd, classes.items[i]);
        }
        if (!is_listed) {
            inventory_append(inventory, &classes,
                             arena_print(&inventory->arena, "%s", osd->device_class));
        }
    }
    return classes;
}

/* Returns whether a group's OSDs hold all copies of so many bytes, with at most one copy on each host. */
static bool has_room(const struct inventory_cluster *cluster, const struct inventory_group *group,
                     int64_t bytes)
{
    int64_t usable_bytes = 0;
    INVENTORY_EACH(host, host, cluster->hosts) {
        int64_t own_bytes = 0;
        INVENTORY_EACH(osd, osd, cluster->ceph->osds) {
            if (osd->host == host && inventory_osd_is_of(osd, group->device_class)) {
                own_bytes += osd->size_bytes - INVENTORY_GIB;
            }
        }
        usable_bytes += min_i64(own_bytes, bytes);
    }
    return usable_bytes >= bytes * min_i64(group->copies, group->host_count);
}

/* Doubles the sizes of the OSDs of a device class. Returns false if none can grow. */
static bool enlarge_osds(const struct inventory_ceph *ceph, const char *device_class)
{
    bool has_grown = false;
    INVENTORY_EACH(osd, osd, ceph->osds) {
        if (inventory_osd_is_of(osd, device_class)) {
            has_grown |= osd->size_bytes < OSD_BYTES_MAX;
            osd->size_bytes = min_i64(2 * osd->size_bytes, OSD_BYTES_MAX);
        }
    }
    return has_grown;
}

/* Returns whether the data would pass Ceph's limit for a recovery once so many bytes of OSDs are lost. */
static bool is_too_full(struct space space, int64_t lost_bytes)
{
    return space.size_bytes > lost_bytes &&
           space.used_bytes > (space.size_bytes - lost_bytes) / 100 * BACKFILLFULL_PERCENT;
}

/* Adds a note if Ceph would not finish the recovery from the loss of one OSD or host of a device class. */
static void note_fullness(struct inventory *inventory, struct inventory_cluster *cluster,
                          const char *device_class)
{
    const struct inventory_group group = group_of(cluster, device_class);

    /* If each host has a copy, the data of a lost OSD can only go to the others of its host. */
    bool is_full = false;
    INVENTORY_EACH(osd, osd, cluster->ceph->osds) {
        if (group.copies > 0 && inventory_osd_is_of(osd, device_class)) {
            const struct space own = space_of(cluster->ceph, device_class, osd->host);
            is_full |= group.host_count > group.copies ? is_too_full(group.real, own.size_bytes)
                                                       : is_too_full(own, osd->size_bytes);
        }
    }
    if (is_full) {
        inventory_note(inventory, &cluster->part, TOPIC_CEPH_FULL,
                       "that a recovery stops at OSDs that are %d %% full, and %s is %" PRId64
                       " %% full already; a recovery fills them entirely here",
                       BACKFILLFULL_PERCENT, device_class != NULL ? "a device class" : "Ceph",
                       group.real.used_bytes * 100 / group.real.size_bytes);
    }
}

/* Adds a volume without disks for the data on a group's OSDs that the other volumes do not account for,
 * such as that of CephFS. */
static void add_other_data(struct inventory *inventory, struct inventory_cluster *cluster,
                           const struct inventory_group *group)
{
    const struct inventory_ceph_pool pool = {
        .size = group->copies, .min_size = group->min_size, .device_class = group->device_class};
    if (group->copies == 0 || group->host_count < group->copies) {
        return;
    }

    /* The layout of a pool needs some spare room. Less than a percent is not worth a volume. */
    const int64_t least_bytes = max_i64(group->real.size_bytes / 100 / pool.size, INVENTORY_GIB);
    int64_t bytes =
        min_i64((group->real.used_bytes - group->raw_bytes) / pool.size, VOLUME_BYTES_MAX);
    while (bytes >= least_bytes &&
           !has_room(cluster, group, (group->taken_bytes + bytes) / 32 * 33)) {
        bytes -= least_bytes;
    }
    if (bytes < least_bytes) {
        return;
    }

    struct inventory_volume *other = inventory_add(inventory, INVENTORY_VOLUMES, "other-data");
    other->cluster = cluster;
    other->ceph = pool;
    other->size_bytes = bytes - (bytes % INVENTORY_GIB);
    inventory_note(inventory, &other->part, TOPIC_CEPH,
                   "it stands for all else that the OSDs hold; a recovery needs room for it, but "
                   "copies nothing");
    inventory_append(inventory, &cluster->volumes, other);
}

void inventory_complete_ceph(struct inventory *inventory, struct inventory_cluster *cluster)
{
    const struct inventory_ceph *ceph = cluster->ceph;
    int64_t total_bytes = 0;
    bool has_classes = false, may_have_classes = false;
    if (cluster->volumes.count == 0) {
        cluster->ceph = NULL;
        return;
    }

    /* A mirror takes its whole size from the OSDs, and Ceph only what is used. So a volume is not
     * much larger than its data, which leaves the rest for a recovery. */
    INVENTORY_EACH(volume, volume, cluster->volumes) {
        const int64_t needed_bytes = volume->stored_bytes + (volume->stored_bytes / 16) +
                                     volume->saved_bytes + INVENTORY_GIB;
        volume->size_bytes = min_i64(
            volume->size_bytes,
            inventory_round_up(max_i64(needed_bytes, volume->ceph.used_bytes), INVENTORY_GIB));
        inventory_note(inventory, &volume->part, TOPIC_VOLUME_SIZE,
                       "its size, which follows its data and not Ceph's free space");
        total_bytes += volume->size_bytes + INVENTORY_GIB;
        cluster->copies = max_i64(cluster->copies, volume->ceph.size);
        has_classes |= volume->ceph.device_class != NULL;
        may_have_classes |= volume->ceph.has_unknown_rule;
    }

    struct inventory_list classes = list_classes(inventory, ceph, has_classes || may_have_classes);
    for (uint32_t i = 0; i < classes.count; i++) {
        note_fullness(inventory, cluster, classes.items[i]);
    }

    const int64_t share_bytes =
        max_i64(ceph->listed_bytes, 2 * total_bytes) * cluster->copies / ceph->osds.count;
    INVENTORY_EACH(osd, osd, ceph->osds) {
        const int64_t bytes = osd->size_bytes > 0 ? osd->size_bytes : share_bytes + INVENTORY_GIB;
        osd->size_bytes = min_i64(inventory_round_up(bytes, INVENTORY_GIB), OSD_BYTES_MAX);
    }

    classes = list_classes(inventory, ceph, has_classes);
    for (uint32_t i = 0; i < classes.count; i++) {
        const struct inventory_group group = group_of(cluster, classes.items[i]);
        while (!has_room(cluster, &group, group.taken_bytes) &&
               enlarge_osds(ceph, group.device_class)) {
            inventory_note(inventory, &cluster->part, TOPIC_CEPH,
                           "larger OSDs, because the real ones lack the room for the disks here");
        }
        add_other_data(inventory, cluster, &group);
    }
}

/* ---- printing ---- */

const char *inventory_print_osds(FILE *out, const struct inventory_host *host, const char *before)
{
    char size[QUANTITY_TEXT_BYTES];
    INVENTORY_EACH(osd, osd, host->cluster->ceph->osds) {
        if (osd->host == host) {
            (void)fprintf(out, "%s{size: %s, model: %s}", before,
                          quantity_print(QUANTITY_SIZE, osd->size_bytes, size), osd->model);
            before = ", ";
        }
    }
    return before;
}

/* Prints the names of the OSDs of a device class, the first after `before` and the others after `between`. */
static void print_osd_names(FILE *out, const struct inventory_cluster *cluster,
                            const char *device_class, const char *before, const char *between)
{
    INVENTORY_EACH(host, host, cluster->hosts) {
        /* If the host stores VMs locally, they are on its first disk. */
        int number = host->stored_bytes > 0 ? 2 : 1;
        INVENTORY_EACH(osd, osd, cluster->ceph->osds) {
            if (osd->host == host && inventory_osd_is_of(osd, device_class)) {
                (void)fprintf(out, "%s%s/disk%d", before, host->part.key, number);
                before = between;
            }
            number += osd->host == host;
        }
    }
}

void inventory_print_class_osds(FILE *out, const struct inventory_cluster *cluster,
                                const char *device_class)
{
    if (device_class != NULL) {
        print_osd_names(out, cluster, device_class, ", disks: [", ", ");
        (void)fputc(']', out);
    }
}

/* Returns the key of the first network that leads to storage, or else of the first network. */
static const char *network_of(const struct inventory *inventory)
{
    const struct inventory_list networks = inventory->parts[INVENTORY_NETWORKS];
    INVENTORY_EACH(network, network, networks) {
        if (network->has_storage && network->carrier == NULL && network->kind == NULL) {
            return network->part.key;
        }
    }
    return ((const struct inventory_network *)networks.items[0])->part.key;
}

/* Returns the smallest `region` that the cluster's volumes can have, with room to enlarge them. An
 * OSD that returns gets only the changed parts of its objects. */
static int64_t region_kib(const struct inventory_cluster *cluster)
{
    int64_t kib = REGION_KIB_MIN;
    INVENTORY_EACH(volume, volume, cluster->volumes) {
        while (2 * volume->size_bytes / (kib << 10) > REGIONS_MAX) {
            kib *= 2;
        }
    }
    return kib;
}

void inventory_print_ceph(FILE *out, const struct inventory *inventory,
                          const struct inventory_cluster *cluster)
{
    const struct inventory_ceph *ceph = cluster->ceph;
    (void)fprintf(out, "    pool:\n      ceph:\n        network: %s\n", network_of(inventory));
    INVENTORY_EACH(host, host, ceph->monitors) {
        (void)fprintf(out, "%s%s", host_at == 0 ? "        monitors: [" : ", ", host->part.key);
    }
    (void)fputs("]\n", out);
    if (ceph->grace_s >= 0) {
        (void)fprintf(out, "        heartbeat-grace: %" PRId64 "s\n", ceph->grace_s);
    }
    if (ceph->reporters >= 0) {
        (void)fprintf(out, "        down-reporters: %" PRId64 "\n", max_i64(ceph->reporters, 1));
    }
    if (ceph->has_noout || ceph->down_out_s == 0) {
        (void)fputs("        noout: always\n", out);
    }
    if (ceph->down_out_s > 0) {
        (void)fprintf(out, "      retire-after: %" PRId64 "s\n", ceph->down_out_s);
    }
    (void)fprintf(out, "      region: %" PRId64 "KiB\n", region_kib(cluster));

    print_osd_names(out, cluster, NULL, "      disks:\n        - ", "\n        - ");
    (void)fputc('\n', out);
}
