/* tools/import/proxmox_ceph.h - the Ceph of a Proxmox VE cluster, as the cluster's pool.
 *
 * It comes from ceph.conf, and from the JSON of its OSDs, its pools, its CRUSH rules and its configuration database.
 * Ceph's defaults stand in for each that is missing. Rule P1 of proxmox.h holds for all of them. */
#ifndef ORRERY_TOOLS_PROXMOX_CEPH_H
#define ORRERY_TOOLS_PROXMOX_CEPH_H

#include <string.h>

#include "tools/import/proxmox_parts.h"

struct inventory_osd {
    struct inventory_host *host;
    int64_t id, size_bytes; /* The size is 0 until it is guessed. */
    int64_t used_bytes;     /* The data of all pools on it, or 0 if that is unknown. */
    const char *model;
    const char *device_class; /* Empty if it is unknown. */
};

/* Returns whether the OSD is of a device class. NULL stands for all classes. */
static inline bool inventory_osd_is_of(const struct inventory_osd *osd, const char *device_class)
{
    return device_class == NULL || strcmp(osd->device_class, device_class) == 0;
}

struct inventory_ceph {
    struct inventory_list osds, monitors;
    int64_t grace_s, down_out_s, reporters; /* Negative for the default. */
    bool has_noout;
    int64_t listed_bytes; /* The largest size that pvesh lists for one of its storages. */
};

/* ---- proxmox_ceph.c ---- */

/* Keeps a JSON document in `sources` if it is about Ceph, and returns whether it is. */
bool proxmox_ceph_keep(struct inventory *inventory, const char *file, json_t *document,
                       struct proxmox_sources *sources);
/* Makes mirrors of the RBD storages that lie on the cluster's own nodes, which must be known. */
void proxmox_read_ceph(struct proxmox *pve);

/* ---- inventory_ceph.c; for a cluster that has `ceph` ---- */

/* Divides the data of each pool among its volumes, by the sizes of their disks, which must be placed. */
void inventory_share_ceph_data(struct inventory *inventory);
/* Decides the sizes of the volumes and OSDs once the disks are placed, and adds a volume for what
 * else the OSDs hold. Removes a Ceph without disks. */
void inventory_complete_ceph(struct inventory *inventory, struct inventory_cluster *cluster);
/* Prints a host's OSDs as items of a list, the first after `before`. Returns what precedes the next. */
const char *inventory_print_osds(FILE *out, const struct inventory_host *host, const char *before);
/* Prints the key `disks` of a volume that lies on one device class, or nothing if that is NULL. */
void inventory_print_class_osds(FILE *out, const struct inventory_cluster *cluster,
                                const char *device_class);
/* Prints the cluster's `pool`. */
void inventory_print_ceph(FILE *out, const struct inventory *inventory,
                          const struct inventory_cluster *cluster);

#endif
