/* tools/import/proxmox.h - reads one Proxmox VE cluster from the JSON of `pvesh get
 * /cluster/resources`, from files of /etc/pve, or from both.
 *
 *  P1. Only names, numbers and the words of known choices go into the inventory or into a message.
 *      No other value does, and no unknown key, because either may be a secret.
 *  P2. Where both sources speak, /etc/pve gives the configuration, and the JSON gives the sizes of
 *      nodes and storages, and which guests run. */
#ifndef ORRERY_TOOLS_PROXMOX_H
#define ORRERY_TOOLS_PROXMOX_H

#include "tools/import/inventory.h"

enum proxmox_ceph_kind {
    PROXMOX_CEPH_OSDS,
    PROXMOX_CEPH_POOLS,
    PROXMOX_CEPH_DATABASE,
    PROXMOX_CEPH_RULES,
    PROXMOX_CEPH_KINDS
};

/* What a command has printed about Ceph. */
struct proxmox_ceph_output {
    const char *file;
    json_t *json; /* NULL if it was not given. */
};

struct proxmox_sources {
    struct proxmox_ceph_output ceph[PROXMOX_CEPH_KINDS];
    const char *json_file;
    json_t *resources;           /* The array of pvesh, or NULL. */
    struct inventory_list files; /* `struct inventory_text` */
};

/* A file of /etc/pve. */
struct inventory_text {
    const char *file;  /* Its name in messages. */
    const char *inner; /* Its path within the folder, which matches one of import_proxmox_files. */
    const char *text;  /* UTF-8 */
};

/* Returns the array of resources in a JSON document, or NULL if pvesh did not write it. */
json_t *proxmox_resources_in(json_t *document);
/* Returns whether a text is a copy of /etc/network/interfaces. */
bool proxmox_is_interfaces(const char *text);
/* Adds the cluster to the inventory, unless the sources are empty. */
void proxmox_read(struct inventory *inventory, const struct proxmox_sources *sources);

#endif
