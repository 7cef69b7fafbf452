/* tools/import/inventory_match.c - matches up hosts that vInfo and vHost name differently.
 *
 * One table may have domains and the other not, or only one may have been made anonymous. Taken
 * as they are, such tables would double the hosts, and the empty half would hide any lack of
 * memory. So the host that has the VMs is kept, and takes over the data of its counterpart in
 * vHost. */
#include "tools/import/inventory.h"

#include <inttypes.h>
#include <string.h>
#include <strings.h>

struct matching {
    struct inventory *inventory;
    /* The hosts that have VMs but are not in vHost, and the hosts in vHost that have no VMs. */
    struct inventory_list unlisted, idle;
    uint32_t agreed_count, guessed_count;
};

typedef bool likeness(const struct matching *matching, const struct inventory_host *unlisted,
                      const struct inventory_host *idle);

static bool has_same_short_name(const struct matching *matching,
                                const struct inventory_host *unlisted,
                                const struct inventory_host *idle)
{
    (void)matching;
    const char *a = unlisted->part.name, *b = idle->part.name;
    size_t length = inventory_short_length(a);
    return strncasecmp(a, b, length) == 0 && length == inventory_short_length(b) &&
           (a[length] == '\0' || b[length] == '\0' || unlisted->cluster == idle->cluster);
}

/* Matches two hosts of the same cluster, unless the idle host seems to be really empty. In that
 * case the other host is just missing from vHost, and the names do not disagree. */
static bool is_in_same_cluster(const struct matching *matching,
                               const struct inventory_host *unlisted,
                               const struct inventory_host *idle)
{
    (void)matching;
    return unlisted->cluster == idle->cluster &&
           (idle->listed_vm_count > 0 ||
            (idle->cluster != NULL && !idle->cluster->has_agreed_host));
}

static bool nothing_agrees(const struct matching *matching, const struct inventory_host *unlisted,
                           const struct inventory_host *idle)
{
    (void)unlisted;
    (void)idle;
    return matching->agreed_count == 0;
}

/* Gives `host` the hardware and notes of `idle`, its counterpart in vHost, and also the cluster if
 * it has none. Marks `idle` as dropped. */
static void merge(struct matching *matching, struct inventory_host *host,
                  struct inventory_host *idle)
{
    host->hardware = idle->hardware;
    if (host->cluster == NULL) {
        host->cluster = idle->cluster;
    }
    host->is_listed = idle->part.is_dropped = true;
    for (uint32_t i = 0; i < idle->part.notes.count; i++) {
        inventory_append(matching->inventory, &host->part.notes, idle->part.notes.items[i]);
    }
}

static void count_as_agreed(struct matching *matching, struct inventory_host *host)
{
    matching->agreed_count++;
    if (host->cluster != NULL) {
        host->cluster->has_agreed_host = true;
    }
}

/* Merges each unlisted host with the first remaining idle host that `is_like` accepts. */
static void pair(struct matching *matching, likeness *is_like)
{
    INVENTORY_EACH(host, host, matching->unlisted) {
        for (uint32_t i = 0; i < matching->idle.count && !host->is_listed; i++) {
            struct inventory_host *idle = matching->idle.items[i];
            if (idle->part.is_dropped || !is_like(matching, host, idle)) {
                continue;
            }
            merge(matching, host, idle);
            if (is_like == has_same_short_name) {
                count_as_agreed(matching, host);
            } else {
                inventory_note(matching->inventory, &host->part, TOPIC_READING,
                               "it is the host that vHost calls %s", idle->part.name);
                matching->guessed_count++;
            }
        }
    }
}

/* Collects the hosts that are in vHost without VMs in `idle`, and those that have VMs but are not
 * in vHost in `unlisted`. Counts those in vHost with VMs as agreed. */
static void sort_hosts(struct matching *matching)
{
    struct inventory *inventory = matching->inventory;
    INVENTORY_EACH(vm, vm, inventory->parts[INVENTORY_VMS]) {
        if (vm->host != NULL) {
            vm->host->has_vms = true;
        }
    }
    INVENTORY_EACH(host, host, inventory->parts[INVENTORY_HOSTS]) {
        if (host->is_listed && host->has_vms) {
            count_as_agreed(matching, host);
        } else if (host->is_listed || host->has_vms) {
            inventory_append(inventory, host->is_listed ? &matching->idle : &matching->unlisted,
                             host);
        }
    }
}

/* Drops the clusters that only vHost had, under other names, with the hosts that are left in them. */
static void drop_empty_clusters(struct matching *matching)
{
    struct inventory *inventory = matching->inventory;
    INVENTORY_EACH(host, idle, matching->idle) {
        if (idle->part.is_dropped && idle->cluster != NULL) {
            idle->cluster->part.is_dropped = true;
        }
    }
    INVENTORY_EACH(vm, vm, inventory->parts[INVENTORY_VMS]) {
        struct inventory_cluster *cluster = vm->host != NULL ? vm->host->cluster : vm->cluster;
        if (cluster != NULL) {
            cluster->part.is_dropped = false;
        }
    }
    INVENTORY_EACH(volume, volume, inventory->parts[INVENTORY_VOLUMES]) {
        volume->part.is_dropped = volume->cluster != NULL && volume->cluster->part.is_dropped;
    }
    INVENTORY_EACH(host, host, inventory->parts[INVENTORY_HOSTS]) {
        if (!host->part.is_dropped && host->cluster != NULL && host->cluster->part.is_dropped) {
            inventory_warn(inventory, TOPIC_UNREAD,
                           "the host %s of vHost, whose cluster vInfo lacks", host->part.name);
            host->part.is_dropped = true;
        }
    }
}

/* Warns of each cluster whose number of hosts in vCluster differs from that in the other tables. */
static void warn_of_counts(struct inventory *inventory)
{
    INVENTORY_EACH(cluster, cluster, inventory->parts[INVENTORY_CLUSTERS]) {
        if (cluster->listed_host_count == 0) {
            continue;
        }
        int64_t count = 0;
        INVENTORY_EACH(host, host, inventory->parts[INVENTORY_HOSTS]) {
            count += host->cluster == cluster;
        }
        if (count != cluster->listed_host_count) {
            inventory_warn(inventory, TOPIC_READING,
                           "the tables disagree about hosts: vCluster gives %s %" PRId64
                           ", and the others name %" PRId64,
                           cluster->part.name, cluster->listed_host_count, count);
        }
    }
}

void inventory_match_hosts(struct inventory *inventory)
{
    struct matching matching = {.inventory = inventory};
    const char *first_lacking = NULL;
    uint32_t lacking_count = 0;
    sort_hosts(&matching);
    pair(&matching, has_same_short_name);
    pair(&matching, is_in_same_cluster);
    pair(&matching, nothing_agrees);
    if (matching.guessed_count > 0) {
        inventory_warn(inventory, TOPIC_READING,
                       "the tables disagree about hosts: vInfo and vHost have other names for %u, "
                       "which are paired in their order",
                       matching.guessed_count);
    }
    INVENTORY_EACH(host, host, matching.unlisted) {
        if (!host->is_listed && lacking_count++ == 0) {
            first_lacking = host->part.name;
        }
    }
    if (lacking_count > 0 && matching.agreed_count + matching.idle.count > 0) {
        inventory_warn(inventory, TOPIC_READING,
                       "the tables disagree about hosts: vHost lacks %u that ha%s VMs, such as %s",
                       lacking_count, lacking_count == 1 ? "s" : "ve", first_lacking);
    }
    drop_empty_clusters(&matching);
    inventory_sweep(inventory);
    warn_of_counts(inventory);
}
