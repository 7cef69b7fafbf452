/* tools/import/proxmox_servers.c - finds out which machines serve a cluster's storages, its QDevice and
 * its CD images.
 *
 * A scenario makes each such server a separate machine. The real server may instead be a node or a
 * guest of the cluster, such as an NFS server in a VM, and would then fail with that node or guest.
 * This file compares addresses to find such cases, and adds a note for each. No address goes into the
 * scenario (proxmox.h, P1). */
#include <string.h>
#include <strings.h>

#include "tools/import/proxmox_parts.h"

struct inventory_address {
    const char *text;
    /* At most one of these is set. Without either, the address is that of an unknown node. */
    struct inventory_host *host;
    struct inventory_vm *vm;
};

static void add_address(struct proxmox *pve, struct inventory_address values)
{
    if (values.text != NULL) {
        struct inventory_address *address = arena_alloc(&pve->inventory->arena, sizeof *address);
        *address = values;
        inventory_append(pve->inventory, &pve->addresses, address);
    }
}

void proxmox_add_node_address(struct proxmox *pve, struct inventory_host *host, const char *address)
{
    add_address(pve, (struct inventory_address){.text = address, .host = host});
}

void proxmox_add_guest_address(struct proxmox *pve, struct inventory_vm *vm, const char *address)
{
    add_address(pve, (struct inventory_address){.text = address, .vm = vm});
}

/* Returns whether a server, which may have a port, has this host name. "nas" also matches
 * "nas.example.com". */
static bool has_name(const char *server, const char *name)
{
    const size_t length = strlen(name);
    return strchr(name, ':') == NULL && name[strspn(name, "0123456789.")] != '\0' &&
           strncasecmp(server, name, length) == 0 && strchr(".: ", server[length]) != NULL;
}

/* Returns the first known address that is the server's, or NULL. `server` may be NULL. */
static const struct inventory_address *find_address(struct proxmox *pve, const char *server)
{
    INVENTORY_EACH(address, each, pve->addresses) {
        if (server != NULL &&
            (has_name(server, each->text) || proxmox_is_same_address(pve, server, each->text))) {
            return each;
        }
    }
    return NULL;
}

/* Adds a note to `part` that `what` runs on the node or in the guest that has the address. */
static void note_server(struct inventory *inventory, struct inventory_part *part, const char *what,
                        const struct inventory_address *address)
{
    if (address->vm != NULL) {
        inventory_note(
            inventory, part, TOPIC_SERVER_GUEST,
            "that %s is the guest %s, and stops with it; it is a machine of its own here", what,
            address->vm->part.name);
    } else {
        inventory_note(inventory, part, TOPIC_SERVER_NODE,
                       "that %s is %s%s, and stops with it; it is a machine of its own here", what,
                       address->host != NULL ? "the node " : "a node",
                       address->host != NULL ? address->host->part.name : "");
    }
}

const char *proxmox_server_of(struct proxmox *pve, const struct inventory_section *section)
{
    const char *base = proxmox_text_get(section, "base");
    const struct inventory_storage *lower =
        base != NULL
            ? proxmox_storage(pve, arena_copy(&pve->inventory->arena, base, strcspn(base, ":")))
            : NULL;
    if (lower != NULL && lower->section != NULL) {
        section = lower->section;
    }
    const char *server = proxmox_text_get(section, "server");
    return server != NULL ? server : proxmox_text_get(section, "portal");
}

/* Handles a QDevice that runs on a node or in a guest of its own cluster. */
static void place_qdevice(struct proxmox *pve, const struct inventory_address *address)
{
    struct inventory_cluster *cluster = pve->cluster;
    if (address->host == NULL || pve->hosts.count > 2) {
        note_server(pve->inventory, &cluster->part, "its QDevice", address);
        if (address->vm != NULL) {
            cluster->witness_on = &address->vm->part;
        } else if (address->host != NULL) {
            cluster->witness_on = &address->host->part;
        }
        return;
    }

    /* One of two nodes has two of the three votes, so the vote of the other never decides. */
    cluster->witness = INVENTORY_WITNESS_NONE;
    INVENTORY_EACH(host, host, pve->hosts) {
        host->no_vote = host != address->host;
    }
    inventory_note(
        pve->inventory, &cluster->part, TOPIC_SERVER_NODE,
        "its QDevice, which gives the node %s two of three votes; that node has the only "
        "vote here",
        address->host->part.name);
}

/* ---- CDs ---- */

/* Returns the address of the storage's file server, or NULL. */
static const char *file_server_of(const struct inventory_storage *storage)
{
    return storage->section != NULL ? proxmox_text_get(storage->section, "server") : NULL;
}

static bool is_same_server(struct proxmox *pve, const char *one, const char *other)
{
    return one != NULL && other != NULL &&
           (strcasecmp(one, other) == 0 || proxmox_is_same_address(pve, one, other));
}

/* Returns the storage that represents all storages on the same file server: the first with disks of
 * VMs, or else the first of all. */
static struct inventory_storage *first_on_server(struct proxmox *pve,
                                                 struct inventory_storage *storage)
{
    if (storage->volume != NULL) {
        return storage;
    }
    struct inventory_storage *first = NULL;
    INVENTORY_EACH(storage, other, pve->storages) {
        const bool is_better = first == NULL || (first->volume == NULL && other->volume != NULL);
        if (is_better && is_same_server(pve, file_server_of(storage), file_server_of(other))) {
            first = other;
        }
    }
    return first != NULL ? first : storage;
}

/* Returns what serves the CDs on a shared storage, or NULL if the cluster does so itself or the
 * files do not tell. */
static struct inventory_cd_server *cd_server_of(struct proxmox *pve,
                                                struct inventory_storage *storage,
                                                const char *qdevice)
{
    struct inventory *inventory = pve->inventory;
    storage = first_on_server(pve, storage);
    const char *address = file_server_of(storage);
    if (storage->cd_server != NULL) {
        return storage->cd_server;
    }
    if (storage->volume == NULL && (address == NULL || find_address(pve, address) != NULL)) {
        return NULL;
    }

    struct inventory_cd_server *server = arena_alloc(&inventory->arena, sizeof *server);
    server->storage = storage->name;
    if (storage->volume != NULL) {
        server->kind = INVENTORY_CD_ON_SHARE;
    } else if (pve->cluster->witness == INVENTORY_WITNESS_SHARE &&
               is_same_server(pve, address, qdevice)) {
        server->kind = INVENTORY_CD_ON_WITNESS;
    } else {
        server->kind = INVENTORY_CD_ON_CLIENT;
        inventory_append(inventory, &server->networks, proxmox_route_to(pve, address, "iso"));
        inventory_append(inventory, &pve->cluster->cd_clients, server);
    }
    storage->cd_server = server;
    return server;
}

static void place_cds(struct proxmox *pve, const struct inventory_guest *guest, const char *qdevice)
{
    INVENTORY_EACH(storage, storage, guest->cd_storages) {
        struct inventory_cd_server *server = cd_server_of(pve, storage, qdevice);
        if (server != NULL) {
            inventory_append_once(pve->inventory, &guest->vm->cd_servers, server);
        } else {
            inventory_note(pve->inventory, &guest->vm->part, TOPIC_DEVICES, PROXMOX_CD_LEFT_OUT);
        }
    }
}

/* ---- all servers ---- */

void proxmox_find_servers(struct proxmox *pve, const char *qdevice)
{
    INVENTORY_EACH(host, host, pve->hosts) {
        proxmox_add_node_address(pve, host, host->part.name);
    }
    proxmox_add_node_address(pve, NULL, "localhost");
    proxmox_add_node_address(pve, NULL, "127.0.0.1");
    proxmox_add_node_address(pve, NULL, "::1");
    INVENTORY_EACH(guest, guest, pve->guests) {
        proxmox_add_guest_address(pve, guest->vm, guest->vm->part.name);
    }

    INVENTORY_EACH(storage, storage, pve->storages) {
        const struct inventory_address *address =
            storage->volume != NULL && storage->section != NULL
                ? find_address(pve, proxmox_server_of(pve, storage->section))
                : NULL;
        if (address != NULL) {
            note_server(pve->inventory, &storage->volume->part, "its server", address);
        }
    }

    const struct inventory_address *address = find_address(pve, qdevice);
    if (address != NULL && pve->cluster->witness == INVENTORY_WITNESS_SHARE) {
        place_qdevice(pve, address);
    }
    INVENTORY_EACH(guest, guest, pve->guests) {
        place_cds(pve, guest, qdevice);
    }
}
