/* tools/import/proxmox_parts.h - the state and the helpers that the files of the Proxmox VE import
 * share.
 *
 * proxmox_read fills an inventory in steps. For example, proxmox_read_guests adds each VM, and
 * proxmox_read_ha then adds the VM's HA settings. `struct proxmox` holds the facts that a later step
 * needs from an earlier one. */
#ifndef ORRERY_TOOLS_PROXMOX_PARTS_H
#define ORRERY_TOOLS_PROXMOX_PARTS_H

#include "tools/import/columns.h"
#include "tools/import/proxmox.h"
#include "tools/import/proxmox_text.h"

#define PROXMOX_CD_LEFT_OUT "its CD, without whose storage it can neither start nor migrate"

struct inventory_storage {
    const struct inventory_section *section; /* NULL unless storage.cfg has it. */
    const json_t *listed;                    /* Its entry in the JSON, if it is shared; or NULL. */
    const char *type;
    const char *name;
    bool is_shared, has_images, is_disabled;
    struct inventory_volume *volume;       /* NULL unless it is shared. */
    struct inventory_cd_server *cd_server; /* NULL until a guest has a CD there. */
};

struct inventory_guest {
    struct inventory_vm *vm;
    int64_t id;
    bool has_local_firmware;    /* Its EFI or TPM disk lies on its node. */
    bool has_unreplicated_disk; /* A local disk has `replicate=0`. */
    const char *sid;            /* "vm:100" or "ct:100" */
    const json_t *listed;       /* Its entry in the JSON, or NULL. */
    const char *ha_state;       /* NULL unless it is an HA resource. */
    const char *group;
    const char *lock;   /* The lock in its file, or NULL. */
    const char *job_id; /* The job that gives its replica, or NULL. */
    bool has_local_disk, has_node_rule, stays_away;
    bool has_onboot;
    struct inventory_list cd_storages;  /* The shared storages that hold its CDs. */
    struct inventory_list barred_hosts; /* The nodes that lack one of its shared storages. */
};

struct proxmox {
    struct inventory *inventory;
    const struct proxmox_sources *sources;
    struct inventory_cluster *cluster;
    struct inventory_network *lan;
    struct inventory_list hosts, storages, guests;
    struct inventory_list interfaces, subnets; /* Private to proxmox_networks.c. */
    struct inventory_list addresses;           /* Private to proxmox_servers.c. */
    bool knows_nodes;                          /* `hosts` has all nodes of the cluster. */
};

/* Returns the sections of a file of /etc/pve, or none if that is missing. */
struct inventory_list proxmox_sections(struct proxmox *pve, const char *inner,
                                       enum proxmox_syntax syntax);
/* Returns the node of this name. An unknown name adds a node, or gives NULL if `knows_nodes` is set. */
struct inventory_host *proxmox_host(struct proxmox *pve, const char *name);
/* Returns the storage of this name, or NULL. */
struct inventory_storage *proxmox_storage(const struct proxmox *pve, const char *name);
/* Return a field of an entry of the JSON, or "" or 0 if the entry is NULL or lacks it. */
const char *proxmox_json_text(const json_t *entry, const char *key);
int64_t proxmox_json_number(struct proxmox *pve, const json_t *entry, const char *key);

/* These add a note to `part` for each key that is marked or unknown (columns.h): among the keys of a
 * section, the options in the value of one key, or the fields of an entry, which may be NULL. */
void proxmox_mark_keys(struct proxmox *pve, enum proxmox_kind kind,
                       const struct inventory_section *section, struct inventory_part *part);
void proxmox_mark_options(struct proxmox *pve, enum proxmox_kind kind, const char *value,
                          struct inventory_part *part);
void proxmox_mark_fields(struct proxmox *pve, enum proxmox_kind kind, const json_t *entry,
                         struct inventory_part *part);

void proxmox_read_guests(struct proxmox *pve);
/* Reads the CPU type from the keys of a VM's file. */
void proxmox_read_cpu(struct proxmox *pve, struct inventory_vm *vm,
                      const struct inventory_section *keys);
/* Guesses for each node a processor that has the CPU types of its guests. */
void proxmox_guess_cpus(struct proxmox *pve);
void proxmox_read_replication(struct proxmox *pve);
void proxmox_read_state(struct proxmox *pve);
void proxmox_read_ha(struct proxmox *pve);
/* Removes the HA rules that Proxmox VE disables because they conflict. */
void proxmox_drop_conflicts(struct proxmox *pve);
void proxmox_read_backups(struct proxmox *pve);

/* Records an address or a name of a node, or of a guest. `address` is borrowed, and may be NULL.
 * `host` is NULL if the files do not tell which node has it. */
void proxmox_add_node_address(struct proxmox *pve, struct inventory_host *host,
                              const char *address);
void proxmox_add_guest_address(struct proxmox *pve, struct inventory_vm *vm, const char *address);
/* Returns the address of a storage's server, or NULL. LVM has that of its `base`. */
const char *proxmox_server_of(struct proxmox *pve, const struct inventory_section *section);
/* Finds the storages and the QDevice that a node or a guest serves, and the servers of CDs.
 * `qdevice` is the QDevice's address, or NULL. */
void proxmox_find_servers(struct proxmox *pve, const char *qdevice);

/* Returns whether two texts begin with the same IP address, whatever their prefixes and ports. */
bool proxmox_is_same_address(struct proxmox *pve, const char *one, const char *other);
/* Reads /etc/network/interfaces, and adds the first network. */
void proxmox_read_interfaces(struct proxmox *pve, const char *first_link);
/* Returns the network that leads to an address or a subnet, which may be NULL. Unless an earlier call
 * has returned that network, it is added with the role `none`, and named after its bridge or else
 * `use`. If the files do not tell, it is a network of its own, with a note. */
struct inventory_network *proxmox_network_to(struct proxmox *pve, const char *address,
                                             const char *use);
/* Works like proxmox_network_to, but returns the LAN unless a known subnet has the address. */
struct inventory_network *proxmox_route_to(struct proxmox *pve, const char *address,
                                           const char *use);
/* Returns whether the files show that an address, which may be NULL, is on another network. */
bool proxmox_is_off_network(struct proxmox *pve, const char *address,
                            const struct inventory_network *network);
/* Returns the network of a guest's bridge. */
struct inventory_network *proxmox_network_of_bridge(struct proxmox *pve, const char *bridge);

#endif
