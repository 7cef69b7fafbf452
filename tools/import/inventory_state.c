/* tools/import/inventory_state.c - turns the state and the load that the files have into keys of the
 * scenario (language/scenario_state.h).
 *
 * A run pays for each request of a guest. So a VM that makes more than IO_REQUESTS_MAX a second gets
 * fewer and larger ones, which write as many bytes. */
#include "tools/import/inventory.h"

#include <inttypes.h>
#include <string.h>
#include <strings.h>

#include "sim/basics.h"

#define IO_REQUESTS_MAX     10
#define IO_GUESSED_REQUESTS 5
#define IO_BYTES_MIN        4096
#define IO_BYTES_MAX        INVENTORY_MIB
#define IO_WRITES_PERCENT_MAX 90

/* A replica is behind when it has missed two cycles, and is at least so old. */
#define BEHIND_S_MIN  900
#define BEHIND_CYCLES 3
#define AGE_S_MAX     (INT64_C(30) * 365 * 86400)
#define STORE_SHORT_SHARE 10

static bool has_text(const struct inventory_part *part, const char *key, const char *value)
{
    const char *given = inventory_setting(part, key);
    return given != NULL && strcmp(given, value) == 0;
}

bool inventory_is_down(const struct inventory_host *host)
{
    return has_text(&host->part, "state", "down") || has_text(&host->part, "state", "quarantined");
}

void inventory_stop_vms(struct inventory *inventory)
{
    INVENTORY_EACH(vm, vm, inventory->parts[INVENTORY_VMS]) {
        if (!vm->off && inventory_is_down(vm->host)) {
            inventory_note(inventory, &vm->part, TOPIC_VM_STATE,
                           "it is off, since its host is down");
            vm->off = true;
        }
        vm->off |= has_text(&vm->part, "state", "failed");
    }
}

/* ---- links ---- */

static struct inventory_network *carrier_of(struct inventory_network *network)
{
    while (network->carrier != NULL) {
        network = network->carrier;
    }
    return network;
}

/* Returns how many of the host's links on a network are wholly down. */
static int64_t count_down(const struct inventory_host *host,
                          const struct inventory_network *network)
{
    int64_t count = 0;
    INVENTORY_EACH(link, link, host->down_links) {
        count += link->network == network && !link->is_partial;
    }
    return count;
}

/* Puts the host's links on the networks that the scenario has. A virtual adapter shares its links
 * with others, so its failure takes none down, and adds nothing if all of them are down anyway. */
static void place_links(struct inventory *inventory, struct inventory_host *host)
{
    const struct inventory_list all = host->down_links;
    host->down_links = (struct inventory_list){0};
    INVENTORY_EACH(link, link, all) {
        const int64_t size = max_i64(link->network->nic_count, 1);
        if (link->network->carrier == NULL && count_down(host, link->network) < size) {
            /* The scenario's teams have the size of the smallest. */
            if (link->member > size) {
                link->member = size - count_down(host, link->network);
            }
            inventory_append(inventory, &host->down_links, link);
        }
    }
    INVENTORY_EACH(link, link, all) {
        struct inventory_network *carrier = carrier_of(link->network);
        if (carrier != link->network &&
            count_down(host, carrier) < max_i64(carrier->nic_count, 1)) {
            if (link->adapter == NULL) {
                link->adapter = link->network->part.name;
            }
            link->network = carrier;
            link->member = 1;
            link->is_partial = true;
            inventory_append(inventory, &host->down_links, link);
        }
    }
}

static int64_t connections_on(const struct inventory_host *host,
                              const struct inventory_network *network)
{
    int64_t count = 0;
    INVENTORY_EACH(sessions, each, host->sessions) {
        count += carrier_of(each->network) == network ? each->count : 0;
    }
    return count;
}

static void add_lost_paths(struct inventory *inventory, struct inventory_host *host,
                           struct inventory_network *network, bool is_partial)
{
    struct inventory_link *link = arena_alloc(&inventory->arena, sizeof *link);
    const bool carries_more = network->has_vms || network->nic_count > 1 ||
                              (network->role != NULL && strcmp(network->role, "none") != 0);
    *link = (struct inventory_link){.network = network,
                                    .lacks = "session",
                                    .member = 1,
                                    .is_partial = is_partial || carries_more};
    inventory_append(inventory, &host->down_links, link);
}

/* Finds the paths to the storage that the host lacks and another host of its cluster has. */
static void compare_paths(struct inventory *inventory, struct inventory_host *host)
{
    const struct inventory_cluster *cluster = host->cluster;
    struct inventory_network *last = NULL;
    bool is_explained = false;
    INVENTORY_EACH(host, other, cluster->hosts) {
        host->paths_wanted = max_i64(host->paths_wanted, other->paths);
    }

    INVENTORY_EACH(network, network, inventory->parts[INVENTORY_NETWORKS]) {
        if (network->part.site != host->part.site || network->carrier != NULL ||
            !network->has_storage || network->bus != cluster->bus) {
            continue;
        }
        int64_t most = 0;
        INVENTORY_EACH(host, other, cluster->hosts) {
            most = max_i64(most, connections_on(other, network));
        }
        const int64_t own = connections_on(host, network);
        const bool is_fewer = host->lists_sessions && own < most;
        if (is_fewer && count_down(host, network) == 0) {
            add_lost_paths(inventory, host, network, own > 0);
        }
        is_explained |= is_fewer || count_down(host, network) > 0;
        last = network;
    }

    if (!is_explained && last != NULL && host->paths > 0 && host->paths < host->paths_wanted) {
        add_lost_paths(inventory, host, last, 2 * host->paths > host->paths_wanted);
        inventory_note_key(inventory, &host->part, TOPIC_NETWORK_LAYOUT, "down-links",
                           "which of its paths to the storage it lacks");
    }
}

static void complete_links(struct inventory *inventory, struct inventory_host *host)
{
    place_links(inventory, host);
    if (host->cluster != NULL && !inventory_is_down(host)) {
        compare_paths(inventory, host);
    }
    INVENTORY_EACH(link, link, host->down_links) {
        if (link->is_partial) {
            inventory_note(inventory, &host->part, TOPIC_PARTIAL_LINK,
                           "that it has lost a part of %s; the whole link works here",
                           link->network->part.name);
        }
    }
}

/* ---- the stores of hosts ---- */

static bool is_on_drive(const char *path, const char *drive)
{
    return path != NULL && strncasecmp(path, drive, strlen(drive)) == 0;
}

/* Returns whether Windows itself, a VM or a replica needs a drive of the host. */
static bool is_needed(const struct inventory *inventory, const struct inventory_host *host,
                      const char *drive)
{
    bool is_used = strcasecmp(drive, "C:") == 0;
    INVENTORY_EACH(vm, vm, host->vms) {
        INVENTORY_EACH(disk, disk, vm->disks) {
            is_used |= is_on_drive(disk->path, drive);
        }
    }
    INVENTORY_EACH(replica, replica, inventory->replicas) {
        is_used |= replica->host == host && is_on_drive(replica->path, drive);
    }
    return is_used;
}

static void complete_stores(struct inventory *inventory, struct inventory_host *host)
{
    const struct inventory_list all = host->stores;
    host->stores = (struct inventory_list){0};
    INVENTORY_EACH(store, store, all) {
        if (store->size_bytes == 0 ||
            (!host->runs_proxmox && !is_needed(inventory, host, store->name))) {
            continue;
        }
        store->free_bytes = min_i64(store->free_bytes, store->size_bytes);
        inventory_append(inventory, &host->stores, store);
        if (store->free_bytes < store->size_bytes / STORE_SHORT_SHARE) {
            inventory_note(inventory, &host->part, TOPIC_FULL_STORE,
                           "that %s is nearly full; the host's disks have room here", store->name);
        }
    }
}

/* ---- replicas ---- */

static void remove_notes(struct inventory *inventory, struct inventory_part *part, enum topic topic)
{
    const struct inventory_list all = part->notes;
    part->notes = (struct inventory_list){0};
    INVENTORY_EACH(note, note, all) {
        if (note->topic != topic) {
            inventory_append(inventory, &part->notes, note);
        }
    }
}

/* Sets the state of a replica that is not in step. The age of one that is in step is only the moment
 * of the export within a cycle, and is left out. */
static void complete_replica_state(struct inventory *inventory, struct inventory_vm *vm)
{
    struct arena *arena = &inventory->arena;
    struct inventory_replication_state *read = &vm->replication;
    const bool is_old = read->age_s > max_i64(BEHIND_CYCLES * vm->replica_s, BEHIND_S_MIN);
    if (read->state == NULL && is_old) {
        read->state = "behind";
    }
    if (read->changes_bps == 0 && is_old) {
        read->changes_bps = read->pending_bytes * 8 / read->age_s;
    }
    if (read->changes_bps > 0) {
        inventory_set(inventory, &vm->part, "replica.changes",
                      arena_print(arena, "%" PRId64 "kbit/s",
                                  min_i64((read->changes_bps + 999) / 1000, 1000000000)));
    }
    if (read->state == NULL) {
        return;
    }

    inventory_set(inventory, &vm->part, "replica.state", read->state);
    if (read->age_s > 0) {
        remove_notes(inventory, &vm->part, TOPIC_REPLICA_HEALTH);
        inventory_set(inventory, &vm->part, "replica.age",
                      arena_print(arena, "%" PRId64 "s", min_i64(read->age_s, AGE_S_MAX)));
    } else if (strcmp(read->state, "no-copy") != 0) {
        inventory_note_key(inventory, &vm->part, TOPIC_REPLICA_HEALTH, "replica.age",
                           "how old its stopped replica is; it is fresh at the start here");
    }
    if (read->pending_bytes >= INVENTORY_MIB) {
        inventory_set(inventory, &vm->part, "replica.pending",
                      arena_print(arena, "%" PRId64 "MiB", read->pending_bytes / INVENTORY_MIB));
    }
}

/* ---- load ---- */

/* Chooses a load that writes as many bytes as the real VM. The load lies on one disk, so a replicated
 * VM writes what its replica gets. */
static void complete_io(struct inventory *inventory, struct inventory_vm *vm)
{
    struct inventory_io *io = &vm->io;
    if (vm->replica_host != NULL && vm->replication.changes_bps > 0) {
        io->written_bps = vm->replication.changes_bps;
        io->is_measured = true;
    }
    if (!io->is_measured || vm->disks.count == 0) {
        io->is_measured = false;
        return;
    }

    const int64_t written_bytes = io->written_bps / 8;
    const int64_t real = io->requests > 0 ? io->requests : IO_GUESSED_REQUESTS;
    const struct inventory_disk *disk = vm->disks.items[0];
    io->rate = min_i64(real, IO_REQUESTS_MAX);
    io->size_bytes = IO_BYTES_MIN;
    while (io->size_bytes < IO_BYTES_MAX && disk->size_bytes % (2 * io->size_bytes) == 0 &&
           written_bytes * 100 > io->rate * io->size_bytes * IO_WRITES_PERCENT_MAX) {
        io->size_bytes *= 2;
    }
    const int64_t all_bytes = io->rate * io->size_bytes;
    io->writes_percent =
        min_i64(max_i64(((written_bytes * 100) + (all_bytes / 2)) / all_bytes, 1), 100);

    if (io->requests == 0) {
        inventory_note(inventory, &vm->part, TOPIC_IO,
                       "the number of its requests; only the bytes that it writes are measured");
    }
    if (real > IO_REQUESTS_MAX || written_bytes > all_bytes) {
        inventory_note(inventory, &vm->part, TOPIC_IO_CAP,
                       "at most %d requests a second, of up to 1 MiB, stand for its measured ones; "
                       "more would make runs slow",
                       IO_REQUESTS_MAX);
    }
}

/* ---- the witness ---- */

static bool is_same_machine(const char *name, const char *server)
{
    const size_t length = inventory_short_length(server);
    return inventory_short_length(name) == length && strncasecmp(name, server, length) == 0;
}

/* Finds the cluster's own VM or host that has the name of its witness's file server. */
static void place_witness(struct inventory *inventory, struct inventory_cluster *cluster)
{
    if (cluster->witness != INVENTORY_WITNESS_SHARE || cluster->witness_server == NULL) {
        return;
    }
    INVENTORY_EACH(vm, vm, inventory->parts[INVENTORY_VMS]) {
        if (vm->host->cluster == cluster &&
            is_same_machine(vm->part.name, cluster->witness_server)) {
            cluster->witness_on = &vm->part;
        }
    }
    enum topic topic = TOPIC_SERVER_GUEST;
    INVENTORY_EACH(part, host, cluster->hosts) {
        if (is_same_machine(host->name, cluster->witness_server)) {
            cluster->witness_on = host;
            topic = TOPIC_SERVER_NODE;
        }
    }
    if (cluster->witness_on != NULL) {
        inventory_note_key(
            inventory, &cluster->part, topic, "witness-on",
            "that its witness is on %s, and stops with it; it is a machine of its own here",
            cluster->witness_on->name);
    }
}

void inventory_complete_state(struct inventory *inventory)
{
    INVENTORY_EACH(cluster, cluster, inventory->parts[INVENTORY_CLUSTERS]) {
        place_witness(inventory, cluster);
    }
    INVENTORY_EACH(host, host, inventory->parts[INVENTORY_HOSTS]) {
        complete_links(inventory, host);
        complete_stores(inventory, host);
    }
    INVENTORY_EACH(vm, vm, inventory->parts[INVENTORY_VMS]) {
        if (vm->replica_host != NULL) {
            complete_replica_state(inventory, vm);
        }
        complete_io(inventory, vm);
        INVENTORY_EACH(checkpoint, checkpoint, vm->checkpoints) {
            checkpoint->age_s = min_i64(checkpoint->age_s, AGE_S_MAX);
        }
    }
}
