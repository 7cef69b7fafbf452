/* tools/import/inventory_ceph.c - completes the Ceph of a cluster, and prints it. */
#include "tools/import/proxmox_ceph.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/min_max.h"
#include "base/quantity.h"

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
            pool_bytes += is_same ? other->stored_bytes : 0;
        }
        if (pool_bytes > volume->stored_bytes) {
            volume->ceph.used_bytes = (int64_t)((double)volume->ceph.used_bytes *
                                                (double)volume->stored_bytes / (double)pool_bytes);
        }
    }
}

/* Returns whether the OSDs hold all copies of so many bytes, with at most one copy on each host. */
static bool has_room(const struct inventory_cluster *cluster, int64_t bytes)
{
    int64_t usable_bytes = 0;
    INVENTORY_EACH(host, host, cluster->hosts) {
        int64_t own_bytes = 0;
        INVENTORY_EACH(osd, osd, cluster->ceph->osds) {
            own_bytes += osd->host == host ? osd->size_bytes - INVENTORY_GIB : 0;
        }
        usable_bytes += min_i64(own_bytes, bytes);
    }
    return usable_bytes >= bytes * cluster->copies;
}

/* Doubles the sizes of the OSDs. Returns false if none can grow. */
static bool enlarge_osds(const struct inventory_ceph *ceph)
{
    bool has_grown = false;
    INVENTORY_EACH(osd, osd, ceph->osds) {
        has_grown |= osd->size_bytes < OSD_BYTES_MAX;
        osd->size_bytes = min_i64(2 * osd->size_bytes, OSD_BYTES_MAX);
    }
    return has_grown;
}

/* The real space of some OSDs. */
struct space {
    int64_t size_bytes, used_bytes;
};

/* Returns the space of a host's OSDs, or of all if `host` is NULL. */
static struct space space_of(const struct inventory_ceph *ceph, const struct inventory_host *host)
{
    struct space space = {0};
    INVENTORY_EACH(osd, osd, ceph->osds) {
        if (host == NULL || osd->host == host) {
            space.size_bytes += min_i64(osd->size_bytes, OSD_BYTES_MAX);
            space.used_bytes += min_i64(osd->used_bytes, OSD_BYTES_MAX);
        }
    }
    return space;
}

/* Returns whether the data would pass Ceph's limit for a recovery once so many bytes of OSDs are lost. */
static bool is_too_full(struct space space, int64_t lost_bytes)
{
    return space.size_bytes > lost_bytes &&
           space.used_bytes > (space.size_bytes - lost_bytes) / 100 * BACKFILLFULL_PERCENT;
}

/* Adds a note if Ceph would not finish the recovery from the loss of one OSD or host. */
static void note_fullness(struct inventory *inventory, struct inventory_cluster *cluster)
{
    const struct space all = space_of(cluster->ceph, NULL);
    int64_t host_count = 0;
    INVENTORY_EACH(host, host, cluster->hosts) {
        host_count += space_of(cluster->ceph, host).size_bytes > 0;
    }

    /* If each host has a copy, the data of a lost OSD can only go to the others of its host. */
    bool is_full = false;
    INVENTORY_EACH(osd, osd, cluster->ceph->osds) {
        const struct space own = space_of(cluster->ceph, osd->host);
        is_full |= host_count > cluster->copies ? is_too_full(all, own.size_bytes)
                                                : is_too_full(own, osd->size_bytes);
    }
    if (is_full) {
        inventory_note(inventory, &cluster->part, TOPIC_CEPH_FULL,
                       "that a recovery stops at OSDs that are %d %% full, and Ceph is %" PRId64
                       " %% full already; a recovery fills them entirely here",
                       BACKFILLFULL_PERCENT, all.used_bytes * 100 / all.size_bytes);
    }
}

/* Adds a volume without disks for the data on the OSDs that the other volumes do not account for,
 * such as that of CephFS. `taken_bytes` is what one copy of those volumes needs. */
static void add_other_data(struct inventory *inventory, struct inventory_cluster *cluster,
                           struct space real, int64_t taken_bytes)
{
    struct inventory_ceph_pool pool = {.size = cluster->copies, .min_size = cluster->copies};
    int64_t bytes = real.used_bytes;
    INVENTORY_EACH(volume, volume, cluster->volumes) {
        bytes -= volume->size_bytes * volume->ceph.size;
        pool.min_size = volume->ceph.size == pool.size
                            ? min_i64(pool.min_size, volume->ceph.min_size)
                            : pool.min_size;
    }

    /* The layout of a pool needs some spare room. Less than a percent is not worth a volume. */
    const int64_t least_bytes = max_i64(real.size_bytes / 100 / pool.size, INVENTORY_GIB);
    bytes = min_i64(bytes / pool.size, VOLUME_BYTES_MAX);
    while (bytes >= least_bytes && !has_room(cluster, (taken_bytes + bytes) / 32 * 33)) {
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

    /* Volumes get the room for a recovery in their order. Where it lacks, Ceph leaves a part of
     * each pool degraded, so the guests' volumes must not come first. */
    const struct inventory_list volumes = cluster->volumes;
    cluster->volumes = (struct inventory_list){0};
    inventory_append(inventory, &cluster->volumes, other);
    INVENTORY_EACH(volume, volume, volumes) {
        inventory_append(inventory, &cluster->volumes, volume);
    }
}

void inventory_complete_ceph(struct inventory *inventory, struct inventory_cluster *cluster)
{
    const struct inventory_ceph *ceph = cluster->ceph;
    int64_t total_bytes = 0;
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
    }

    const struct space real = space_of(ceph, NULL);
    note_fullness(inventory, cluster);

    const int64_t share_bytes =
        max_i64(ceph->listed_bytes, 2 * total_bytes) * cluster->copies / ceph->osds.count;
    INVENTORY_EACH(osd, osd, ceph->osds) {
        const int64_t bytes = osd->size_bytes > 0 ? osd->size_bytes : share_bytes + INVENTORY_GIB;
        osd->size_bytes = min_i64(inventory_round_up(bytes, INVENTORY_GIB), OSD_BYTES_MAX);
    }
    while (!has_room(cluster, total_bytes) && enlarge_osds(ceph)) {
        inventory_note(inventory, &cluster->part, TOPIC_CEPH,
                       "larger OSDs, because the real ones lack the room for the disks here");
    }
    add_other_data(inventory, cluster, real, total_bytes);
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
    if (ceph->has_noout || ceph->down_out_s == 0) {
        (void)fputs("        noout: always\n", out);
    }
    if (ceph->down_out_s > 0) {
        (void)fprintf(out, "      retire-after: %" PRId64 "s\n", ceph->down_out_s);
    }
    (void)fprintf(out, "      region: %" PRId64 "KiB\n", region_kib(cluster));

    (void)fputs("      disks:\n", out);
    INVENTORY_EACH(host, host, cluster->hosts) {
        /* If the host stores VMs locally, they are on its first disk. */
        int number = host->stored_bytes > 0 ? 2 : 1;
        INVENTORY_EACH(osd, osd, ceph->osds) {
            if (osd->host == host) {
                (void)fprintf(out, "        - %s/disk%d\n", host->part.key, number++);
            }
        }
    }
}
