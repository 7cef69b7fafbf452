#include "tools/import/questions.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/assert.h"
#include "sim/basics.h"
#include "tools/import/proxmox_ceph.h"

/* The most hosts in one question, because the number of drains times the number of VMs is
 * limited. */
#define HOSTS_MAX   16u
/* A guest's request fails after the default `disk-timeout`. A switch stays off for longer, so that
 * only a second path lets the VMs run on. The paths then have time to come back. */
#define DISK_TIMEOUT_S 60
#define SWITCH_OFF_S   80
#define SWITCH_TURN_S  110

/* How long after the loss of a site an administrator fails its VMs over. */
#define DECISION_S 300

#define CALM_END "end: {after-last: calm}  # until the cluster has calmed down\n"

#define REDUNDANT_MONITORS 3U
#define NAME_BYTES         96U

struct subject {
    const struct inventory *inventory;
    struct inventory_list hosts;
    const struct inventory_site *site; /* The site that is lost. */
};

static bool is_kept_running(const struct inventory_vm *vm)
{
    return vm->clustered && (!vm->is_ignored || vm->ha_obstacle != NULL) && !vm->off &&
           (vm->priority == NULL || strcmp(vm->priority, "no-auto-start") != 0);
}

/* The running guests of a host. A later value makes the host a better subject for a question. */
enum work { NO_WORK, GUESTS_WITHOUT_HA, HA_GUESTS };

static enum work work_of(const struct inventory_host *host)
{
    enum work work = NO_WORK;
    INVENTORY_EACH(vm, vm, host->vms) {
        if (is_kept_running(vm)) {
            return HA_GUESTS;
        }
        if (vm->is_ignored && !vm->off) {
            work = GUESTS_WITHOUT_HA;
        }
    }
    return work;
}

/* Returns the memory that a host's VMs would need on the other hosts. */
static int64_t load_of(const struct inventory_host *host)
{
    return host->runs_proxmox ? host->running_bytes : host->busy_bytes;
}

static bool is_fuller(const struct inventory_host *host, const struct inventory_host *other)
{
    return work_of(host) != work_of(other) ? work_of(host) > work_of(other)
                                           : load_of(host) > load_of(other);
}

/* Returns, for up to HOSTS_MAX clusters, the host whose VMs need the most memory. Hosts with a
 * VM that the cluster keeps running come first. */
static struct inventory_list fullest_hosts(struct inventory *inventory)
{
    struct inventory_list hosts = {0};
    INVENTORY_EACH(cluster, cluster, inventory->parts[INVENTORY_CLUSTERS]) {
        struct inventory_host *fullest = NULL;
        INVENTORY_EACH(host, host, cluster->hosts) {
            if (work_of(host) != NO_WORK && (fullest == NULL || is_fuller(host, fullest))) {
                fullest = host;
            }
        }
        if (fullest != NULL && hosts.count < HOSTS_MAX) {
            inventory_append(inventory, &hosts, fullest);
        }
    }
    return hosts;
}

/* ---- the questions; each returns false if it cannot be asked ---- */

/* Prints the start of a question's scenario up to `timeline:`, leaving the value of `extends`
 * empty. */
static void print_head(FILE *out, const char *name, const char *question)
{
    fprintf(out,
            "# yaml-language-server: $schema=orrery.schema.json\n# %s\n" IMPORT_QUESTION_MARK
            "extends: \nname: %s\n",
            question, name);
    fputs("scale: auto  # a quick estimate, and the exact run if that cannot decide\n", out);
    fputs("timeline:\n", out);
}

/* Prints the expectation that no host is overfilled, if any overcommits. */
static void expect_room(FILE *out, const struct subject *subject)
{
    bool overcommits = false;
    INVENTORY_EACH(host, host, subject->hosts) {
        overcommits |= host->runs_proxmox;
    }
    fputs(overcommits ? "  - each(not nodes/*.overfilled)\n" : "", out);
}

/* Prints the expectation that a volume on Ceph stays online, because guests count as running even
 * while their disks hang. No estimate decides that, so it is only asked of a volume that has no copy
 * or no monitor to spare. */
static void expect_ceph(FILE *out, const struct subject *subject)
{
    INVENTORY_EACH(host, host, subject->hosts) {
        const struct inventory_cluster *cluster = host->cluster;
        INVENTORY_EACH(volume, volume, cluster->volumes) {
            if (cluster->ceph != NULL && (volume->ceph.min_size == volume->ceph.size ||
                                          cluster->ceph->monitors.count < REDUNDANT_MONITORS)) {
                fprintf(out, "  - never: %s/%s.health == offline\n", cluster->part.key,
                        volume->part.key);
            }
        }
    }
}

/* Prints the expectation that a drain restarts nothing but containers. */
static void expect_no_restarts(FILE *out, const struct subject *subject)
{
    uint32_t containers = 0;
    INVENTORY_EACH(host, host, subject->hosts) {
        INVENTORY_EACH(vm, vm, host->vms) {
            containers += vm->is_container && !vm->off;
        }
    }
    if (containers == 0) {
        fputs("  - each(*.restarts == 0)\n", out);
        return;
    }

    INVENTORY_EACH(host, host, subject->hosts) {
        INVENTORY_EACH(vm, vm, host->vms) {
            fprintf(out, "  - %s.restarts %s\n", vm->part.key,
                    vm->is_container ? "<= 1  # a container restarts when it moves" : "== 0");
        }
    }
}

/* Prints a scenario that drains the subject's only host and expects all VMs to move without a
 * restart. Always returns true. */
static bool ask_drain(FILE *out, const struct subject *subject)
{
    const struct inventory_host *host = subject->hosts.items[0];
    const char *key = host->cluster->drain_key;
    print_head(out, "a host is drained",
               "The fullest host is drained for maintenance. Do all its VMs move, and how long "
               "does it take?");
    fprintf(out, "  - {at: 10s, drain: %s, as: %s}\n", host->part.key, key);
    fputs(CALM_END "expect:\n", out);
    fprintf(out, "  - %s.failed == 0\n  - %s.outcome == succeeded\n", key, key);
    expect_no_restarts(out, subject);
    return true;
}

/* Prints the limit on what a failover of the VM to its replica may lose. */
static void expect_loss(FILE *out, const struct inventory_vm *vm)
{
    fprintf(out, "  - %s.replica.lost <= %" PRId64 "s  # the interval of its replica\n",
            vm->part.key, vm->replica_s);
}

/* Prints that limit for the guests that the HA manager of Proxmox VE starts from their replicas. */
static void expect_host_losses(FILE *out, const struct subject *subject)
{
    INVENTORY_EACH(host, host, subject->hosts) {
        INVENTORY_EACH(vm, vm, host->vms) {
            if (host->runs_proxmox && is_kept_running(vm) && vm->replica_host != NULL &&
                vm->replica_host->cluster == host->cluster) {
                expect_loss(out, vm);
            }
        }
    }
}

/* Prints one entry of a commented `accept`, and before the first one what the list is for. */
static void offer_to_give_up(FILE *out, const struct inventory_vm *vm, const char *why,
                             bool *has_begun)
{
    if (!*has_begun) {
        fprintf(out,
                "# %s\n# To give some up, remove the `# ` before `accept` and before each of "
                "them.\n# accept:\n",
                why);
        *has_begun = true;
    }
    fprintf(out, "#   - still-down/%s\n", vm->part.key);
}

/* Offers to give up the VMs of the hosts that have a replica, and that no cluster restarts. */
static void offer_unkept_replicas(FILE *out, const struct subject *subject)
{
    bool has_begun = false;
    INVENTORY_EACH(host, host, subject->hosts) {
        INVENTORY_EACH(vm, vm, host->vms) {
            if (work_of(host) == HA_GUESTS && !is_kept_running(vm) && !vm->off &&
                vm->replica_host != NULL) {
                offer_to_give_up(
                    out, vm,
                    "These VMs wait for a `fail-over` to their replicas, so the run fails.",
                    &has_begun);
            }
        }
    }
}

/* Prints a scenario that crashes the subject's hosts and expects their clustered VMs to run again.
 * Always returns true. */
static bool ask_host_dies(FILE *out, const struct subject *subject)
{
    print_head(out, "a host dies",
               "The fullest host loses power. Do its highly available VMs come back, and how long "
               "are they away?");
    INVENTORY_EACH(host, host, subject->hosts) {
        const bool has_ha = work_of(host) == HA_GUESTS;
        fputs(has_ha ? ""
                     : "  # Without HA its guests wait for it, and start only with "
                       "`starts-with-node`.\n",
              out);
        fprintf(out, "  - {at: 30s, fault: {machine: %s, crash: true%s}}\n", host->part.key,
                has_ha ? "" : ", for: 5min");
    }
    fputs(CALM_END "expect:\n", out);
    INVENTORY_EACH(host, host, subject->hosts) {
        const bool has_ha = work_of(host) == HA_GUESTS;
        INVENTORY_EACH(vm, vm, host->vms) {
            if (has_ha ? is_kept_running(vm) : !vm->off) {
                fprintf(out, "  - %s.state == running%s%s\n", vm->part.key,
                        vm->ha_obstacle != NULL ? "  # an HA resource, but " : "",
                        vm->ha_obstacle != NULL ? vm->ha_obstacle : "");
            }
        }
    }
    expect_host_losses(out, subject);
    expect_room(out, subject);
    expect_ceph(out, subject);
    offer_unkept_replicas(out, subject);
    return true;
}

static bool has_nfs(const struct inventory *inventory)
{
    INVENTORY_EACH(volume, volume, inventory->parts[INVENTORY_VOLUMES]) {
        if (volume->cluster != NULL && volume->protocol != NULL &&
            strcmp(volume->protocol, "nfs") == 0) {
            return true;
        }
    }
    return false;
}

/* Returns how many earlier networks lead to the same storage as `network`. */
static uint32_t turn_of(const struct inventory *inventory, const struct inventory_network *network)
{
    uint32_t turn = 0;
    INVENTORY_EACH(network, other, inventory->parts[INVENTORY_NETWORKS]) {
        if (other == network) {
            return turn;
        }
        turn += other->has_storage && other->bus == network->bus &&
                other->part.site == network->part.site;
    }
    return turn;
}

/* Prints a scenario that crashes each storage switch in turn. Returns false and prints nothing unless there
 * are two storage networks, a volume or share, and a running VM with a disk. */
static bool ask_switch_dies(FILE *out, const struct subject *subject)
{
    uint32_t count = 0, volume_count = 0;
    INVENTORY_EACH(network, network, subject->inventory->parts[INVENTORY_NETWORKS]) {
        count = max_u32(count, network->has_storage ? 1 + turn_of(subject->inventory, network) : 0);
    }
    INVENTORY_EACH(host, host, subject->hosts) {
        volume_count += host->cluster->volumes.count + host->cluster->shares.count;
    }
    bool has_requests = false;
    INVENTORY_EACH(vm, vm, subject->inventory->parts[INVENTORY_VMS]) {
        has_requests |= !vm->off && vm->disks.count > 0;
    }
    if (!has_requests || count < 2 || volume_count == 0) {
        return false;
    }
    print_head(
        out, "a storage switch dies",
        "One switch to the storage dies, and when it is back, the other. Do the VMs run on?");
    if (has_nfs(subject->inventory)) {
        fputs("  # An NFS mount stays on its network, so this fails. If your NICs are teamed,\n"
              "  # give the file server one network in `portals`, give that `switches: 2` and\n"
              "  # `team: 2`, and crash NETWORK/1 and NETWORK/2 here.\n",
              out);
    }

    INVENTORY_EACH(network, network, subject->inventory->parts[INVENTORY_NETWORKS]) {
        if (network->has_storage) {
            fprintf(out, "  - {at: %ds, fault: {switch: %s, crash: true, for: %ds}}\n",
                    10 + (SWITCH_TURN_S * (int)turn_of(subject->inventory, network)),
                    network->part.key, SWITCH_OFF_S);
        }
    }
    fprintf(out,
            CALM_END "expect:\n  - each(*.restarts == 0) and each(*.io.failed == 0)\n"
                     "  - each(*.io.longest-stall < %ds)\n",
            DISK_TIMEOUT_S);
    return true;
}

/* Returns whether a cluster of Proxmox VE loses its quorum in some reboot, and has no HA resource
 * whose watchdog would then reset another node. */
static bool is_patched_without_quorum(const struct inventory_cluster *cluster)
{
    uint32_t votes = cluster->witness == INVENTORY_WITNESS_SHARE ? 1 : 0;
    INVENTORY_EACH(host, host, cluster->hosts) {
        if (work_of(host) == HA_GUESTS) {
            return false;
        }
        if (!host->no_vote) {
            votes++;
        }
    }
    return cluster->is_proxmox && votes <= 2;
}

/* Prints a backup of a Hyper-V cluster as a comment, because no export sees the backup software. Versions
 * before Windows Server 2016 back up whole volumes. */
static void offer_backup(FILE *out, const struct inventory_cluster *cluster)
{
    const bool uses_checkpoints = cluster->build <= 0 || cluster->build >= INVENTORY_BUILD_2016;
    if (cluster->is_proxmox || (!uses_checkpoints && cluster->volumes.count == 0)) {
        return;
    }

    fputs("  # The export does not see backup software. If yours may run during the patch, add:\n",
          out);
    if (uses_checkpoints) {
        fprintf(out, "  # - {at: 10s, backup: {cluster: %s, incremental: true, changed: 3%%}}\n",
                cluster->part.key);
    } else {
        const struct inventory_volume *volume = cluster->volumes.items[0];
        fprintf(out, "  # - {at: 10s, backup: {volume: %s/%s}}\n", cluster->part.key,
                volume->part.key);
    }
}

/* Prints a scenario that patches the cluster of the subject's only host. It first gives the empty
 * disks of the VMs a minute to grow. Always returns true. */
static bool ask_patch_night(FILE *out, const struct subject *subject)
{
    const struct inventory_host *host = subject->hosts.items[0];
    const struct inventory_cluster *cluster = host->cluster;
    char name[NAME_BYTES] = "patch night";
    if (subject->inventory->parts[INVENTORY_CLUSTERS].count > 1) {
        (void)snprintf(name, sizeof name, "patch night of %s", cluster->part.key);
    }

    print_head(out, name,
               "Each host in turn is drained and rebooted. Are all patched? The report has the "
               "window, and who is down.");
    /* Cluster-Aware Updating stops no role, and waits for no VM that starts with its host. */
    fprintf(out, "  - {at: 1min, patch: {cluster: %s%s%s}, as: %s}\n", cluster->part.key,
            cluster->is_proxmox ? ", unmovable: shut-down" : "",
            is_patched_without_quorum(cluster) ? ", keep-quorum: false" : "", cluster->patch_key);
    offer_backup(out, cluster);
    fputs(CALM_END, out);
    fprintf(out, "expect:\n  - %s.outcome == succeeded\n", cluster->patch_key);
    expect_ceph(out, subject);
    return true;
}

/* Returns whether a VM runs at the site, and has a replica at another. */
static bool is_rescued(const struct inventory_vm *vm, const struct inventory_site *site)
{
    return vm->part.site == site && !vm->off && vm->replica_host != NULL &&
           vm->replica_host->part.site != site;
}

/* Prints a scenario in which the subject's site is lost just before the longest interval of its
 * replicas ends. Returns false and prints nothing if no VM of the site has a replica elsewhere. */
static bool ask_site_lost(FILE *out, const struct subject *subject)
{
    const struct inventory_list vms = subject->inventory->parts[INVENTORY_VMS];
    int64_t loss_s = 0;
    INVENTORY_EACH(vm, vm, vms) {
        loss_s = max_i64(loss_s, is_rescued(vm, subject->site) ? vm->replica_s - 1 : 0);
    }
    if (loss_s == 0) {
        return false;
    }

    char name[NAME_BYTES];
    (void)snprintf(name, sizeof name, "%s is lost", subject->site->part.key);
    print_head(out, name,
               "A site is lost, and its VMs are failed over to their replicas. Do all start, and "
               "how much is lost?");
    fprintf(out, "  - {at: %" PRId64 "s, fault: {site: %s, crash: true}}\n", loss_s,
            subject->site->part.key);
    fputs(
        "  # The replicas start by `start-after` and priority. `groups` can give your own order.\n",
        out);
    fprintf(out, "  - {at: %" PRId64 "s, recover: {how: unplanned}}\n", loss_s + DECISION_S);
    fputs(CALM_END "expect:\n", out);
    INVENTORY_EACH(vm, vm, vms) {
        if (is_rescued(vm, subject->site)) {
            fprintf(out, "  - %s.state == running\n", vm->part.key);
            expect_loss(out, vm);
        }
    }

    bool has_begun = false;
    INVENTORY_EACH(vm, vm, vms) {
        if (vm->part.site == subject->site && !is_rescued(vm, subject->site) &&
            (is_kept_running(vm) || (!vm->off && vm->replica_host != NULL))) {
            offer_to_give_up(
                out, vm,
                "These VMs have no replica at another site, so they stay down, and the run fails.",
                &has_begun);
        }
    }
    return true;
}

/* ---- the list of questions ---- */

typedef bool asker(FILE *out, const struct subject *subject);

/* Returns the text of a question, or NULL if it cannot be asked. */
static const char *text_of(struct inventory *inventory, asker *ask, const struct subject *subject)
{
    char *text = NULL;
    size_t length = 0;
    FILE *out = open_memstream(&text, &length);
    SIM_ASSERT(out != NULL);
    const bool is_asked = (subject->hosts.count > 0 || subject->site != NULL) && ask(out, subject);
    const int failed = fclose(out);
    SIM_ASSERT(failed == 0);
    const char *kept = is_asked ? arena_copy(&inventory->arena, text, length) : NULL;
    free(text);
    return kept;
}

/* The questions so far, with room for all. */
struct questions {
    struct inventory *inventory;
    struct import_question *items;
    uint32_t count;
};

/* Adds a question about the cluster or site `key`. The first of its kind goes into `first`, which has
 * the plain suffix. */
static void add_about(struct questions *questions, struct import_question *first, const char *key,
                      const char *text)
{
    if (first->text == NULL) {
        first->text = text;
    } else if (text != NULL) {
        questions->items[questions->count++] = (struct import_question){
            arena_print(&questions->inventory->arena, "%s-%s", first->suffix, key), text};
    }
}

/* Adds a drain for each of `hosts`. Drains in one run would race, and so get no estimate. */
static void add_drains(struct questions *questions, struct import_question *first,
                       struct inventory_list hosts)
{
    INVENTORY_EACH(host, host, hosts) {
        const struct subject subject = {.inventory = questions->inventory,
                                        .hosts = {&hosts.items[host_at], 1}};
        add_about(questions, first, host->cluster->part.key,
                  text_of(questions->inventory, ask_drain, &subject));
    }
}

/* Adds a patch night for each cluster. `first` is that of the cluster of `lead`, which has VMs. */
static void add_nights(struct questions *questions, struct import_question *first,
                       struct inventory_host *lead)
{
    struct inventory *inventory = questions->inventory;
    struct subject subject = {.inventory = inventory, .hosts = {(void *[]){lead}, 1}};
    first->text = text_of(inventory, ask_patch_night, &subject);
    INVENTORY_EACH(cluster, cluster, inventory->parts[INVENTORY_CLUSTERS]) {
        if (cluster != lead->cluster) {
            subject.hosts.items = cluster->hosts.items;
            add_about(questions, first, cluster->part.key,
                      text_of(inventory, ask_patch_night, &subject));
        }
    }
}

void questions_write(struct inventory *inventory, struct import_result *result)
{
    enum { DRAIN, HOST_DIES, SWITCH_DIES, NIGHT, SITE_LOST, KINDS };
    const size_t most = (size_t)KINDS + HOSTS_MAX + inventory->parts[INVENTORY_CLUSTERS].count +
                        inventory->sites.count;
    struct import_question *items = arena_alloc(&inventory->arena, most * sizeof *items);
    struct questions questions = {inventory, items, KINDS};
    struct subject subject = {.inventory = inventory, .hosts = fullest_hosts(inventory)};
    items[DRAIN].suffix = IMPORT_DRAIN_SUFFIX;
    items[HOST_DIES] =
        (struct import_question){"-host-dies", text_of(inventory, ask_host_dies, &subject)};
    items[SWITCH_DIES] =
        (struct import_question){"-switch-dies", text_of(inventory, ask_switch_dies, &subject)};
    items[NIGHT].suffix = IMPORT_NIGHT_SUFFIX;
    items[SITE_LOST].suffix = IMPORT_SITE_SUFFIX;

    add_drains(&questions, &items[DRAIN], subject.hosts);
    if (subject.hosts.count > 0) {
        add_nights(&questions, &items[NIGHT], subject.hosts.items[0]);
    }
    INVENTORY_EACH(site, site, inventory->sites) {
        subject.site = site;
        add_about(&questions, &items[SITE_LOST], site->part.key,
                  text_of(inventory, ask_site_lost, &subject));
    }
    result->questions = items;
    result->question_count = questions.count;
}
