/* tools/import/proxmox.h - reads one Proxmox VE cluster from the JSON of `pvesh get
 * /cluster/resources`, from files of /etc/pve, or from both.
 *
 *  P1. Only names, numbers and the words of known choices go into the inventory or into a message.
 *      No other value does, and no unknown key, because either may be a secret.
 *  P2. Where both sources speak, /etc/pve gives the configuration, and the JSON gives the sizes of
 *      nodes and storages, which guests run, and the state. The JSON of /nodes/NODE/replication
 *      and /cluster/config/qdevice adds the state of replicas and of the QDevice.
 *
 * What a node uses besides its guests' memory becomes its `reserve`. With only the JSON, each
 * guest gets one disk on the largest shared storage. A guest with a device, folder or CD that
 * only its node has gets `migration: none`, but the devices of a container do not bar its
 * migration. A negative node affinity becomes a list of the other nodes, and rules that conflict
 * are dropped, as Proxmox VE drops them. Each NIC or bond of a file `interfaces` becomes one
 * network, together with its VLANs, bridges and VXLAN tunnels. The addresses tell which network
 * carries Corosync, migrations and storage.
 *
 * As in vzdump, a backup job with a `pool` ignores `all` and `exclude`. Jobs that have `vmid`
 * beside one of these three are left out, because vzdump refuses them. Lines of vzdump.cron with
 * ranges, dates or further commands, the modes `stop` and `suspend`, and the time zone of a
 * schedule in UTC are left out and listed as assumptions.
 *
 * The import also sets some keys so that the scenario behaves like Proxmox VE:
 *  - Containers get `migration: restart`, so they stop and boot again when they move.
 *  - Nodes get `overcommit`, so they accept guests regardless of free memory. Their `boot-time`
 *    is a guess.
 *  - The cluster gets `bulk-migrate`, so emptying a node also moves the guests that HA does not
 *    manage.
 *  - A node that has no guests on local storage still gets a local disk. The disk's size is the
 *    free space that `pvesh` lists for the node's largest local storage.
 *
 * These configurations are not reproduced exactly:
 *  - An HA resource with a PCI, USB or mapped device, a physical disk, a folder or a CD of its
 *    node: The resource's key `devices-on`, which lists the nodes that can start it, names only
 *    that node. So its start fails elsewhere.
 *  - A container with a device that not every node has, such as `/dev/dri/renderD128`: If the
 *    container is an HA resource, `devices-on` names only its node. Otherwise it moves to any
 *    node, with a caveat. Devices such as `/dev/net/tun` and `/dev/fuse` restrict nothing.
 *  - An HA resource with a local `cicustom` snippet: The resource fails over with a caveat,
 *    because the files do not tell which nodes could start it.
 *  - A shared storage that is limited to some `nodes`: The HA resources on that storage can
 *    start only on these nodes (`devices-on`). If a failover puts such a resource on another
 *    node, the start fails, and Orrery's HA manager moves the resource on. A real HA manager
 *    could not move it from there, because that node lacks the storage.
 *  - Guests with CPU types: The nodes get a guessed processor that supports the types of their
 *    guests. A custom type counts as `host`, and the `flags` of a type are not simulated.
 *  - A CD on a file server: The CD becomes one of the guest's `cds`. If the server holds no
 *    disks of guests, the import describes the server as a client. If the server has the
 *    QDevice's address, that client is the QDevice too. A CD on a CephFS that holds no disks is
 *    not simulated.
 *
 * The address of a guest is known only if it is a container or uses cloud-init, so the import
 * can miss a storage or QDevice in a guest. If the QDevice of a two-node cluster runs on one of
 * the nodes, that node gets the only vote. An HA resource in the state `error` cannot migrate. A
 * share uses SMB if its storage has the type CIFS.
 *
 * A storage or QDevice that runs on a node or in a guest becomes a separate machine, and does not
 * fail with that node or guest. The import adds a caveat if a name or an address reveals this.
 * A VM with a mapped device cannot migrate. */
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
    json_t *jobs;                /* The states of the replication jobs of all nodes, or NULL. */
    bool has_qdevice_state, has_dead_qdevice;
};

/* A file of /etc/pve. */
struct inventory_text {
    const char *file;  /* Its name in messages. */
    const char *inner; /* Its path within the folder, which matches one of import_proxmox_files. */
    const char *text;  /* UTF-8 */
};

/* Returns the array of resources in a JSON document, or NULL if pvesh did not write it. */
json_t *proxmox_resources_in(json_t *document);
/* Keeps a document if it has the state of replication jobs or of a QDevice, and returns whether it
 * has. It also takes any empty list, which says nothing. */
bool proxmox_state_keep(json_t *document, struct proxmox_sources *sources);
/* Returns whether a text is a copy of /etc/network/interfaces. */
bool proxmox_is_interfaces(const char *text);
/* Adds the cluster to the inventory, unless the sources are empty. */
void proxmox_read(struct inventory *inventory, const struct proxmox_sources *sources);

#endif
