/* tools/import/inventory_print.c - a completed inventory as a scenario. */
#include "tools/import/inventory.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/quantity.h"
#include "base/utf8.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "tools/import/proxmox_ceph.h"

#define POOL_BYTES_MAX (64 * INVENTORY_TIB)
#define IDE_DISKS_MAX  4u

static void print_quantity(FILE *out, const char *before, enum quantity_kind kind, int64_t value)
{
    char text[QUANTITY_TEXT_BYTES];
    fprintf(out, "%s%s", before, quantity_print(kind, value, text));
}

static void print_size(FILE *out, const char *before, int64_t bytes)
{
    print_quantity(out, before, QUANTITY_SIZE, bytes);
}

void inventory_print_text(FILE *out, const char *text)
{
    char bytes[UTF8_BYTES];
    fputc('\'', out);
    for (size_t at = 0, length = strlen(text), taken; at < length; at += taken) {
        uint32_t code = utf8_read(text + at, length - at, &taken);
        if (utf8_is_control(code) || code == 0xfeff) {
            code = UTF8_REPLACEMENT;
        }
        fwrite(bytes, 1, utf8_write(code, bytes), out);
        if (code == '\'' || code == '$') {
            fputc((int)code, out);
        }
    }
    fputc('\'', out);
}

/* Begins the map of a part. */
static void print_head(FILE *out, const struct inventory_part *part)
{
    fprintf(out, "  %s:\n", part->key);
    if (part->label != NULL) {
        fputs("    label: ", out);
        inventory_print_text(out, part->label);
        fputc('\n', out);
    }
    if (part->known_as != NULL) {
        fputs("    known-as: ", out);
        inventory_print_text(out, part->known_as);
        fputc('\n', out);
    }
}

static void print_keys(FILE *out, const char *before, struct inventory_list parts)
{
    INVENTORY_EACH(part, part, parts) {
        fprintf(out, "%s%s%s", part_at == 0 ? before : "", part_at == 0 ? ": [" : ", ", part->key);
    }
    fputs(parts.count > 0 ? "]\n" : "", out);
}

/* Prints each setting of a group as "key: value", with `first` before the first setting and
 * `between` before the others. A group is a prefix such as "failover.", or "" for top-level
 * settings. Returns whether anything was printed. */
static bool print_settings(FILE *out, const struct inventory_part *part, const char *group,
                           const char *first, const char *between)
{
    bool any = false;
    INVENTORY_EACH(setting, setting, part->settings) {
        if (strncmp(setting->key, group, strlen(group)) == 0 &&
            strchr(setting->key + strlen(group), '.') == NULL) {
            fprintf(out, "%s%s: %s", any ? between : first, setting->key + strlen(group),
                    setting->value);
            any = true;
        }
    }
    return any;
}

static void print_setting_lines(FILE *out, const struct inventory_part *part, const char *group,
                                const char *indent)
{
    char between[16];
    snprintf(between, sizeof between, "\n%s", indent);
    fputs(print_settings(out, part, group, indent, between) ? "\n" : "", out);
}

static void print_setting_map(FILE *out, const struct inventory_part *part, const char *key)
{
    char group[32], first[48];
    snprintf(group, sizeof group, "%s.", key);
    snprintf(first, sizeof first, "    %s: {", key);
    fputs(print_settings(out, part, group, first, ", ") ? "}\n" : "", out);
}

/* Prints the list of the storage networks of `cluster`, which may be NULL. With `others`, the
 * list also has all other networks of the site that the machine is attached to, but for `lacked`. */
static void print_networks_but(FILE *out, const struct inventory *inventory, const char *before,
                               const struct inventory_site *site,
                               const struct inventory_cluster *cluster, bool others,
                               struct inventory_list lacked)
{
    const char *separator = ": [";
    fputs(before, out);
    INVENTORY_EACH(network, network, inventory->parts[INVENTORY_NETWORKS]) {
        const bool is_way = cluster != NULL && network->has_storage && network->bus == cluster->bus;
        const bool has_clients =
            network->role != NULL && (network->has_vms || strcmp(network->role, "none") != 0);
        const bool is_other =
            !network->has_storage || has_clients || (cluster != NULL && network->role != NULL);
        if (network->part.site == site && network->carrier == NULL &&
            (is_way || (others && is_other)) && !inventory_lists(lacked, network)) {
            fprintf(out, "%s%s", separator, network->part.key);
            separator = ", ";
        }
    }
    fputs("]\n", out);
}

/* The same for a server. It is on no virtual switch that some host lacks. */
static void print_networks_with(FILE *out, const struct inventory *inventory, const char *before,
                                const struct inventory_site *site,
                                const struct inventory_cluster *cluster, bool others)
{
    print_networks_but(out, inventory, before, site, cluster, others, site->partial_networks);
}

/* Returns the Windows Server version of a build number, as a scenario spells it. */
static const char *version_of(int64_t build)
{
    if (build >= 26100) {
        return "2025";
    }
    if (build >= 20348) {
        return "2022";
    }
    if (build >= 17763) {
        return "2019";
    }
    if (build >= INVENTORY_BUILD_2016) {
        return "2016";
    }
    if (build >= 9600) {
        return "2012-r2";
    }
    if (build >= 9200) {
        return "2012";
    }
    return "2008-r2";
}

static void print_down_links(FILE *out, const struct inventory_host *host)
{
    INVENTORY_EACH(link, link, host->down_links) {
        fprintf(out, "%s      - {link: %s", link_at == 0 ? "    down-links:\n" : "",
                link->network->part.key);
        if (link->member > 1) {
            fprintf(out, "/%" PRId64, link->member);
        }
        if (link->adapter != NULL) {
            fputs(", adapter: ", out);
            inventory_print_text(out, link->adapter);
        }
        fprintf(out, ", lacks: %s%s", link->lacks, link->is_partial ? ", partly: true" : "");
        if (link->network->has_storage && host->paths > 0 && host->paths < host->paths_wanted) {
            fprintf(out, ", paths-left: %" PRId64 ", paths-wanted: %" PRId64, host->paths,
                    host->paths_wanted);
        }
        fputs("}\n", out);
    }
}

static void print_mebibytes(FILE *out, const char *before, int64_t bytes)
{
    print_size(out, before, bytes - (bytes % INVENTORY_MIB));
}

static void print_stores(FILE *out, const struct inventory_host *host)
{
    INVENTORY_EACH(store, store, host->stores) {
        fputs(store_at == 0 ? "    stores:\n      - {name: " : "      - {name: ", out);
        inventory_print_text(out, store->name);
        print_mebibytes(out, ", size: ", store->size_bytes);
        print_mebibytes(out, ", free: ", store->free_bytes);
        fputs("}\n", out);
    }
}

/* Prints the key `free` of a volume or share after a comma, if it is known. */
static void print_free(FILE *out, const struct inventory_volume *volume)
{
    if (volume->knows_free && volume->real_bytes > 0) {
        print_size(out, ", free: {size: ", volume->free_bytes);
        print_mebibytes(out, ", of: ", volume->real_bytes);
        fputc('}', out);
    } else if (volume->knows_free) {
        print_size(out, ", free: ", volume->free_bytes);
    }
}

static void print_host(FILE *out, const struct inventory *inventory,
                       const struct inventory_host *host)
{
    print_head(out, &host->part);
    print_size(out, "    memory: ", host->hardware.memory_bytes);
    fprintf(out, "\n    cores: %" PRId64 "\n    cpu: %s\n", host->hardware.cores,
            host->hardware.cpu);
    print_networks_but(out, inventory, "    nics", host->part.site, host->cluster, true,
                       host->lacked_networks);
    print_down_links(out, host);
    print_stores(out, host);
    if (host->cluster == NULL && host->build > 0) {
        fprintf(out, "    version: %s\n", version_of(host->build));
    }
    print_setting_lines(out, &host->part, "", "    ");
    print_setting_map(out, &host->part, "migration");
    const char *before = "    disks: [";
    if (host->stored_bytes > 0) {
        print_size(out, before, host->stored_bytes);
        before = ", ";
    }
    if (host->cluster != NULL && host->cluster->ceph != NULL) {
        before = inventory_print_osds(out, host, before);
    }
    for (int i = 0;
         host->cluster != NULL && host->cluster->drive_bytes > 0 && i < INVENTORY_POOL_DRIVES;
         i++) {
        fputs(before, out);
        print_size(out, "{size: ", host->cluster->drive_bytes);
        fputs(", model: nvme}", out);
        before = ", ";
    }
    /* An empty local disk comes last, so that it changes the name of no drive of a pool. */
    if (host->stored_bytes == 0 && host->local_free_bytes > 0) {
        print_size(out, before, host->local_free_bytes);
        before = ", ";
    }
    fputs(before[0] == ',' ? "]\n" : "", out);
}

static struct inventory_list volumes_on_luns(const struct inventory_cluster *cluster)
{
    return cluster->copies > 0 ? (struct inventory_list){0} : cluster->volumes;
}

/* Prints the controllers and disks of an array or a file server that is large enough for
 * `volumes`. */
static void print_hardware(FILE *out, struct inventory_list volumes)
{
    int64_t total_bytes = 2 * INVENTORY_GIB;
    INVENTORY_EACH(volume, volume, volumes) {
        total_bytes += volume->size_bytes;
    }
    fputs("    controllers: 2\n    disks:\n", out);
    /* A LUN is stored on a single disk, the disk with the most free space. */
    uint32_t pools = total_bytes <= POOL_BYTES_MAX ? 1 : volumes.count;
    for (uint32_t i = 0; i < pools; i++) {
        print_size(out, "      - {size: ",
                   pools > 1 ? POOL_BYTES_MAX
                             : (total_bytes + INVENTORY_TIB - 1) / INVENTORY_TIB * INVENTORY_TIB);
        fputs(", iops: 100000, latency: 400us, throughput: 2GB/s}\n", out);
    }
}

static void print_file_server(FILE *out, const struct inventory *inventory,
                              const struct inventory_cluster *cluster)
{
    fprintf(out, "  %s:\n", cluster->filer_key);
    /* A fabric cannot carry the traffic of a share. */
    const bool has_fabric = cluster->bus != INVENTORY_ISCSI;
    print_networks_with(out, inventory, "    portals", cluster->part.site,
                        has_fabric ? NULL : cluster, has_fabric);
    print_hardware(out, cluster->shares);
    fputs("    shares:\n", out);
    INVENTORY_EACH(volume, share, cluster->shares) {
        fprintf(out, "      %s: {protocol: %s%s", share->part.key, share->protocol,
                strcmp(share->protocol, "smb") == 0 ? ", continuous: true" : "");
        print_size(out, ", size: ", share->size_bytes);
        print_free(out, share);
        if (share->part.label != NULL) {
            fputs(", label: ", out);
            inventory_print_text(out, share->part.label);
        }
        fputs("}\n", out);
    }
}

static void print_array(FILE *out, const struct inventory *inventory,
                        const struct inventory_cluster *cluster)
{
    const struct inventory_list volumes = volumes_on_luns(cluster);
    fprintf(out, "  %s:\n", cluster->array_key);
    if (inventory->parts[INVENTORY_CLUSTERS].count > 1) {
        fprintf(out, "    label: \"%s's array\"\n", cluster->part.key);
    }
    print_networks_with(out, inventory, "    portals", cluster->part.site, cluster, false);
    print_hardware(out, volumes);
    fputs("    luns:\n", out);
    INVENTORY_EACH(volume, volume, volumes) {
        fprintf(out, "      %s", volume->part.key);
        print_size(out, ": ", volume->size_bytes);
        fputc('\n', out);
    }
    fputs(cluster->witness == INVENTORY_WITNESS_DISK ? "      quorum: 1GiB\n" : "", out);
}

static bool has_array(const struct inventory_cluster *cluster)
{
    return volumes_on_luns(cluster).count > 0 || cluster->witness == INVENTORY_WITNESS_DISK;
}

/* Prints a cluster's witness, quorum mode, nodes without a vote, heartbeat and isolation time. */
static void print_quorum(FILE *out, const struct inventory_cluster *cluster)
{
    const char *before = "    no-vote: [";
    if (cluster->witness == INVENTORY_WITNESS_DISK) {
        fprintf(out, "    witness: %s/quorum\n", cluster->array_key);
    } else if (cluster->witness == INVENTORY_WITNESS_SHARE) {
        fprintf(out, "    witness: %s\n", cluster->share_key);
    }
    if (cluster->witness_on != NULL) {
        fprintf(out, "    witness-on: %s\n", cluster->witness_on->key);
    }
    if (cluster->quorum != NULL) {
        fprintf(out, "    quorum: %s\n", cluster->quorum);
    }
    INVENTORY_EACH(host, host, cluster->hosts) {
        if (host->no_vote) {
            fprintf(out, "%s%s", before, host->part.key);
            before = ", ";
        }
    }
    fputs(before[0] == ',' ? "]\n" : "", out);
    before = "    loses-ties: [";
    INVENTORY_EACH(host, host, cluster->hosts) {
        if (host->lacks_dynamic_vote && !host->no_vote && !inventory_is_down(host) &&
            cluster->quorum != NULL && strcmp(cluster->quorum, "dynamic") == 0) {
            fprintf(out, "%s%s", before, host->part.key);
            before = ", ";
        }
    }
    fputs(before[0] == ',' ? "]\n" : "", out);
    if (cluster->heartbeat_ms > 0 && cluster->heartbeat_threshold > 0) {
        print_quantity(out, "    heartbeat: {interval: ", QUANTITY_TIME,
                       cluster->heartbeat_ms * SIM_MS);
        fprintf(out, ", threshold: %" PRId64 "}\n", cluster->heartbeat_threshold);
    }
    if (cluster->isolation_s >= 0) {
        fprintf(out, "    isolation: %" PRId64 "s\n", cluster->isolation_s);
    }
}

static void print_pool(FILE *out, const struct inventory_cluster *cluster)
{
    fputs("    pool:\n      disks:\n", out);
    INVENTORY_EACH(host, host, cluster->hosts) {
        /* If the host stores VMs locally, they are on its first disk. */
        const int first = host->stored_bytes > 0 ? 2 : 1;
        for (int i = first; i < first + INVENTORY_POOL_DRIVES; i++) {
            fprintf(out, "        - %s/disk%d\n", host->part.key, i);
        }
    }
}

static void print_volume(FILE *out, const struct inventory_cluster *cluster,
                         const struct inventory_volume *volume)
{
    if (cluster->ceph != NULL) {
        fprintf(out, "      %s: {mirror: %" PRId64 ", min-size: %" PRId64, volume->part.key,
                volume->ceph.size, volume->ceph.min_size);
        print_size(out, ", size: ", volume->size_bytes);
        inventory_print_class_osds(out, cluster, volume->ceph.device_class);
    } else if (cluster->copies > 0) {
        fprintf(out, "      %s: {mirror: %" PRId64, volume->part.key, cluster->copies);
        print_size(out, ", size: ", volume->size_bytes);
    } else {
        fprintf(out, "      %s: {lun: %s/%s", volume->part.key, cluster->array_key,
                volume->part.key);
        fputs(inventory_has_setting(&volume->part, "redirected-by") ? ", direct-io: false" : "",
              out);
        print_settings(out, &volume->part, "", ", ", ", ");
    }
    print_free(out, volume);
    if (volume->owner != NULL) {
        fprintf(out, ", coordinator: %s", volume->owner->part.key);
    }
    if (volume->part.label != NULL) {
        fputs(", label: ", out);
        inventory_print_text(out, volume->part.label);
    }
    if (volume->part.known_as != NULL) {
        fputs(", known-as: ", out);
        inventory_print_text(out, volume->part.known_as);
    }
    fputs("}\n", out);
}

static void print_rule(FILE *out, const struct inventory_rule *rule)
{
    fputs("        - name: ", out);
    inventory_print_text(out, rule->name);
    fputc('\n', out);
    print_keys(out, "          resources", rule->vms);
    if (rule->affinity != NULL) {
        fprintf(out, "          affinity: %s\n", rule->affinity);
        return;
    }
    INVENTORY_EACH(host, host, rule->hosts) {
        fprintf(out, "%s%s: %" PRId64, host_at == 0 ? "          nodes: {" : ", ", host->part.key,
                rule->priorities[host_at]);
    }
    fputs(rule->is_strict ? "}\n          strict: true\n" : "}\n", out);
}

/* Prints the settings and rules of a Proxmox VE cluster's HA manager, if it has any. */
static void print_ha(FILE *out, const struct inventory_cluster *cluster)
{
    const bool has_settings =
        print_settings(out, &cluster->part, "ha.", "    ha:\n      ", "\n      ");
    const char *opening = "";
    if (has_settings) {
        opening = "\n";
    } else if (cluster->rules.count > 0) {
        opening = "    ha:\n";
    }
    fputs(opening, out);
    INVENTORY_EACH(rule, rule, cluster->rules) {
        fputs(rule_at == 0 ? "      rules:\n" : "", out);
        print_rule(out, rule);
    }
}

static void print_backups(FILE *out, const struct inventory_cluster *cluster)
{
    INVENTORY_EACH(backup, job, cluster->backups) {
        fputs(job_at == 0 ? "    backup-jobs:\n      - schedule: " : "      - schedule: ", out);
        inventory_print_text(out, job->schedule);
        fprintf(out, "\n        time-per-vm: %s\n", cluster->backup_time);
        if (job->host != NULL) {
            fprintf(out, "        node: %s\n", job->host->part.key);
        }
        print_keys(out, "        vms", job->vms);
    }
}

static void print_cluster(FILE *out, const struct inventory *inventory,
                          const struct inventory_cluster *cluster)
{
    const char *heading = "    networks:\n";
    print_head(out, &cluster->part);
    print_keys(out, "    nodes", cluster->hosts);
    fprintf(out, "    version: %s\n", cluster->is_proxmox ? "proxmox" : version_of(cluster->build));
    print_quorum(out, cluster);
    print_setting_lines(out, &cluster->part, "", "    ");
    print_setting_map(out, &cluster->part, "quarantine");
    print_setting_map(out, &cluster->part, "failover");
    print_setting_map(out, &cluster->part, "balance");
    print_setting_map(out, &cluster->part, "policy");
    print_ha(out, cluster);
    print_backups(out, cluster);
    INVENTORY_EACH(network, network, inventory->parts[INVENTORY_NETWORKS]) {
        if (network->part.site == cluster->part.site && network->carrier == NULL &&
            network->role != NULL) {
            fprintf(out, "%s      %s: %s\n", heading, network->part.key, network->role);
            heading = "";
        }
    }
    print_keys(out, "    migration-networks", cluster->migration_networks);
    if (cluster->ceph != NULL) {
        inventory_print_ceph(out, inventory, cluster);
    } else if (cluster->copies > 0) {
        print_pool(out, cluster);
    }
    INVENTORY_EACH(volume, volume, cluster->volumes) {
        fputs(volume_at == 0 ? "    volumes:\n" : "", out);
        print_volume(out, cluster, volume);
    }
}

static void print_place(FILE *out, const struct inventory_volume *volume)
{
    const struct inventory_cluster *cluster = volume->cluster;
    fprintf(out, "%s/%s", volume->protocol != NULL ? cluster->filer_key : cluster->part.key,
            volume->part.key);
}

static void print_cds(FILE *out, const struct inventory_vm *vm)
{
    INVENTORY_EACH(cd_server, server, vm->cd_servers) {
        fputs(server_at == 0 ? "    cds: [" : ", ", out);
        if (server->kind == INVENTORY_CD_ON_SHARE) {
            print_place(out, server->share);
        } else if (server->kind == INVENTORY_CD_ON_WITNESS) {
            fputs(vm->host->cluster->share_key, out);
        } else if (server->kind == INVENTORY_CD_ON_HOST) {
            fputs(vm->host->part.key, out);
        } else {
            fputs(server->key, out);
        }
    }
    if (vm->cd_servers.count > 0) {
        fputs("]\n", out);
    }
}

static void print_disks(FILE *out, const struct inventory_vm *vm)
{
    INVENTORY_EACH(disk, disk, vm->disks) {
        print_size(out, disk_at == 0 ? "    disks:\n      - {size: " : "      - {size: ",
                   disk->size_bytes);
        if (disk->used_bytes > 0) {
            print_size(out, ", used: ", disk->used_bytes);
        }
        if (!vm->host->runs_proxmox) {
            fputs(disk->fixed ? ", as: fixed-vhdx" : ", as: vhdx", out);
        }
        fputs(disk->is_scsi || disk_at >= IDE_DISKS_MAX ? ", bus: scsi" : "", out);
        fputs(disk->is_excluded && vm->replica_host != NULL ? ", replicate: false" : "", out);
        if (disk->volume != NULL) {
            fputs(", place: ", out);
            print_place(out, disk->volume);
        }
        fputs("}\n", out);
    }
}

/* Prints a VM's `guest` section with its workload. `dirty_max` caps the rate of dirtying
 * memory, in MB/s. */
static void print_guest(FILE *out, const struct inventory_vm *vm, int64_t dirty_max)
{
    /* A megabyte a second for each 4 GiB. */
    int64_t dirty = 1 + (vm->memory_bytes - 1) / (4 * INVENTORY_GIB);
    fprintf(out, "    guest:\n      dirty: %" PRId64 "MB/s\n",
            dirty < dirty_max ? dirty : dirty_max);
    if (vm->disks.count > 0) {
        const struct inventory_disk *disk = vm->disks.items[0];
        if (vm->io.is_measured) {
            fprintf(out, "      io: [{rate: %" PRId64 "/s, writes: %" PRId64 "%%", vm->io.rate,
                    vm->io.writes_percent);
            print_size(out, ", size: ", vm->io.size_bytes);
        } else {
            fputs("      io: [{rate: 5/s, writes: 40%", out);
        }
        if (disk->size_bytes > INVENTORY_IO_SPAN) {
            print_size(out, ", span: ", INVENTORY_IO_SPAN);
        }
        fputs("}]", out);
        if (vm->io.is_measured && vm->io.requests > vm->io.rate) {
            fprintf(out, "  # measured: %" PRId64 " requests of 8KiB a second", vm->io.requests);
        }
        fputc('\n', out);
    }
    if (vm->load_percent > 0) {
        fprintf(out, "      load: %" PRId64 "%%\n", vm->load_percent);
    }
    if (vm->is_dynamic) {
        print_size(out,
                   "      demand: {size: ", vm->demand_bytes - vm->demand_bytes % INVENTORY_MIB);
        fputs("}\n", out);
    }
    fputs(vm->compatible ? "      compatible: true\n" : "", out);
    if (vm->cpu_type.word != NULL) {
        fprintf(out, "      cpu-type: %s\n", vm->cpu_type.word);
    }
}

static void print_class(FILE *out, const char *key, const char *class)
{
    if (class != NULL) {
        fprintf(out, "      %s: ", key);
        inventory_print_text(out, class);
        fputc('\n', out);
    }
}

/* Begins the map `failover` with a guessed boot time. */
static void print_boot_time(FILE *out, const struct inventory_vm *vm)
{
    fprintf(out, "    failover:\n      boot-time: %s\n", vm->is_container ? "10s" : "60s");
}

static void print_failover(FILE *out, const struct inventory_vm *vm)
{
    print_boot_time(out, vm);
    if (vm->priority != NULL) {
        fprintf(out, "      priority: %s\n", vm->priority);
    }
    print_keys(out, "      preferred-owners", vm->preferred_owners);
    if (vm->possible_owners.count < vm->host->cluster->hosts.count) {
        print_keys(out, "      possible-owners", vm->possible_owners);
    }
    print_keys(out, "      start-after", vm->start_after);
    print_class(out, "anti-affinity", vm->anti_affinity);
    print_class(out, "affinity", vm->affinity);
    print_setting_lines(out, &vm->part, "failover.", "      ");
}

/* Prints where a cluster keeps a replica, and in which format. */
static void print_replica_place(FILE *out, const struct inventory_vm *vm)
{
    bool is_fixed = true;
    INVENTORY_EACH(disk, disk, vm->disks) {
        is_fixed &= disk->fixed;
    }
    fputs(", place: ", out);
    print_place(out, vm->replica_volume);
    fputs(is_fixed ? ", as: fixed-vhdx" : ", as: vhdx", out);
}

static void print_replica(FILE *out, const struct inventory_vm *vm)
{
    const struct inventory_cluster *cluster = vm->replica_host->cluster;
    fprintf(out, "    replica: {to: %s",
            vm->replica_cluster != NULL ? cluster->part.key : vm->replica_host->part.key);
    print_quantity(out, ", every: ", QUANTITY_TIME, vm->replica_s * SIM_S);
    if (cluster == NULL || !cluster->is_proxmox) {
        fprintf(out, ", points: %" PRId64, vm->replica_points);
    } else if (cluster->replication_network != NULL) {
        fprintf(out, ", over: %s", cluster->replication_network->part.key);
    } else if (cluster->migration_networks.count > 0) {
        const struct inventory_network *over = cluster->migration_networks.items[0];
        fprintf(out, ", over: %s", over->part.key);
    }
    if (vm->replica_cluster != NULL) {
        print_replica_place(out, vm);
    }

    INVENTORY_EACH(part, there, vm->replica_networks) {
        const struct inventory_part *own = vm->networks.items[there_at];
        fprintf(out, "%s%s: %s", there_at == 0 ? ", nics: {" : ", ", own->key, there->key);
    }
    fputs(vm->replica_networks.count > 0 ? "}" : "", out);
    fputs(", first-copy: done", out);
    print_settings(out, &vm->part, "replica.", ", ", ", ");
    fputs("}\n", out);
}

static void print_checkpoints(FILE *out, const struct inventory_vm *vm)
{
    INVENTORY_EACH(checkpoint, checkpoint, vm->checkpoints) {
        fputs(checkpoint_at == 0 ? "    snapshots:\n      existing:\n" : "", out);
        print_mebibytes(out, "        - {size: ", checkpoint->size_bytes);
        if (checkpoint->name != NULL) {
            fprintf(out, ", age: %" PRId64 "s, name: ", checkpoint->age_s);
            inventory_print_text(out, checkpoint->name);
        }
        fputs("}\n", out);
    }
}

static void print_vm(FILE *out, const struct inventory_vm *vm, int64_t dirty_max)
{
    print_head(out, &vm->part);
    if (vm->clustered) {
        fprintf(out, "    cluster: %s\n", vm->host->cluster->part.key);
    }
    /* A VM that has failed runs once that is mended. */
    const bool has_failed = inventory_has_setting(&vm->part, "state");
    fprintf(out, "    node: %s\n%s", vm->host->part.key,
            vm->off && !has_failed ? "    running: false\n" : "");

    print_size(out, "    memory: ", vm->memory_bytes);
    if (vm->used_memory_bytes > 0) {
        print_size(out, "\n    used-memory: ", vm->used_memory_bytes);
    }
    if (vm->is_dynamic) {
        print_size(out, "\n    dynamic-memory: {minimum: ",
                   vm->minimum_bytes > 0 ? vm->minimum_bytes : vm->memory_bytes);
        print_size(out, ", maximum: ", vm->maximum_bytes);
        print_settings(out, &vm->part, "dynamic-memory.", ", ", ", ");
        fputc('}', out);
    }

    fprintf(out, "\n    vcpus: %" PRId64 "\n", vm->vcpus);
    print_keys(out, "    nics", vm->networks);
    print_disks(out, vm);
    print_cds(out, vm);
    print_guest(out, vm, dirty_max);

    if (vm->clustered && !vm->is_ignored) {
        print_failover(out, vm);
        print_setting_map(out, &vm->part, "ha");
        if (vm->needs_its_host) {
            fprintf(out, "    devices-on: [%s]\n", vm->host->part.key);
        } else {
            print_keys(out, "    devices-on", vm->storage_hosts);
        }
    } else if (vm->host->cluster != NULL) { /* A patch restarts it with its host. */
        print_boot_time(out, vm);
    }
    if ((vm->is_ignored || !vm->clustered) && inventory_has_setting(&vm->part, "ha.sid")) {
        fprintf(out, "    ha: {sid: %s, state: ignored}\n", inventory_setting(&vm->part, "ha.sid"));
    } else if (vm->is_ignored) {
        fputs("    ha: ignored\n", out);
    }
    if (!vm->clustered || vm->host->cluster->is_proxmox) {
        print_setting_lines(out, &vm->part, "", "    ");
    } else {
        if (inventory_has_setting(&vm->part, "migration")) {
            fprintf(out, "    migration: %s\n", inventory_setting(&vm->part, "migration"));
        }
        fputs(has_failed ? "    state: failed\n" : "", out);
    }
    print_checkpoints(out, vm);

    if (vm->replica_host != NULL) {
        print_replica(out, vm);
    }
}

/* Prints the arrays, the file servers, the clients that serve witnesses or CDs, and the clusters. */
static void print_shared_parts(FILE *out, const struct inventory *inventory)
{
    const struct inventory_list *clusters = &inventory->parts[INVENTORY_CLUSTERS];
    const char *heading = "\nsans:\n";
    INVENTORY_EACH(cluster, cluster, *clusters) {
        if (has_array(cluster)) {
            fputs(heading, out);
            print_array(out, inventory, cluster);
            heading = "";
        }
    }

    heading = "\nfile-servers:\n";
    INVENTORY_EACH(cluster, cluster, *clusters) {
        if (cluster->shares.count > 0) {
            fputs(heading, out);
            print_file_server(out, inventory, cluster);
            heading = "";
        }
    }

    heading = "\nclients:\n";
    INVENTORY_EACH(cluster, cluster, *clusters) {
        if (cluster->witness == INVENTORY_WITNESS_SHARE) {
            fprintf(out, "%s  %s:\n", heading, cluster->share_key);
            if (cluster->witness_networks.count > 0) {
                const struct inventory_network *network = cluster->witness_networks.items[0];
                fprintf(out, "    nics: [%s]\n", network->part.key);
            } else {
                print_networks_with(out, inventory, "    nics", cluster->part.site, NULL, true);
            }
            heading = "";
        }
        INVENTORY_EACH(cd_server, server, cluster->cd_clients) {
            fprintf(out, "%s  %s:\n", heading, server->key);
            print_keys(out, "    nics", server->networks);
            heading = "";
        }
    }

    INVENTORY_EACH(cluster, cluster, *clusters) {
        fputs(cluster_at == 0 ? "\nclusters:\n" : "", out);
        print_cluster(out, inventory, cluster);
    }
}

/* Prints the machines that a cluster has besides its hosts, each after a comma. */
static void print_servers(FILE *out, const struct inventory_cluster *cluster)
{
    if (has_array(cluster)) {
        fprintf(out, ", %s", cluster->array_key);
    }
    if (cluster->shares.count > 0) {
        fprintf(out, ", %s", cluster->filer_key);
    }
    if (cluster->witness == INVENTORY_WITNESS_SHARE) {
        fprintf(out, ", %s", cluster->share_key);
    }
    INVENTORY_EACH(cd_server, server, cluster->cd_clients) {
        fprintf(out, ", %s", server->key);
    }
}

static void print_sites(FILE *out, const struct inventory *inventory)
{
    fputs("\nsites:\n", out);
    INVENTORY_EACH(site, site, inventory->sites) {
        fprintf(out, "  %s: [", site->part.key);
        INVENTORY_EACH(part, host, site->hosts) {
            fprintf(out, "%s%s", host_at > 0 ? ", " : "", host->key);
        }
        INVENTORY_EACH(cluster, cluster, inventory->parts[INVENTORY_CLUSTERS]) {
            if (cluster->part.site == site) {
                print_servers(out, cluster);
            }
        }
        fputs("]\n", out);
    }

    fputs("\nlines:\n", out);
    INVENTORY_EACH(line, line, inventory->lines) {
        fprintf(out, "  %s: {between: [%s, %s], rate: 1Gbit/s, delay: 5ms}\n", line->key,
                line->ends[0]->lan->part.key, line->ends[1]->lan->part.key);
    }
}

/* Returns the limit for a guessed dirty rate, in MB/s. It is a tenth of the slowest network's
 * rate, so that no guess keeps a migration from ending. */
static int64_t largest_dirty_rate(const struct inventory *inventory)
{
    int64_t slowest_bps = INT64_MAX;
    INVENTORY_EACH(network, network, inventory->parts[INVENTORY_NETWORKS]) {
        if (network->carrier == NULL && network->rate_bps < slowest_bps) {
            slowest_bps = network->rate_bps;
        }
    }
    return max_i64(slowest_bps / 80000000, 1);
}

char *inventory_print(const struct inventory *inventory)
{
    int64_t dirty_max = largest_dirty_rate(inventory);
    char *text = NULL;
    size_t length = 0;
    FILE *out = open_memstream(&text, &length);
    SIM_ASSERT(out != NULL);

    fputs("# yaml-language-server: $schema=orrery.schema.json\n"
          "# An imported inventory. `assumptions`, at its end, has what is guessed or left out.\n",
          out);
    for (uint32_t i = 0; i < inventory->measured.count; i++) {
        fprintf(out, "# %s\n", (const char *)inventory->measured.items[i]);
    }

    if (inventory->exported != NULL) {
        fprintf(out, "\nexported: '%s'\n", inventory->exported);
    }
    fputs("\nnetworks:\n", out);
    INVENTORY_EACH(network, network, inventory->parts[INVENTORY_NETWORKS]) {
        if (network->carrier == NULL) {
            print_head(out, &network->part);
            print_quantity(out, "    rate: ", QUANTITY_RATE, network->rate_bps);
            fputc('\n', out);
            print_setting_lines(out, &network->part, "", "    ");
            if (network->kind != NULL) {
                fprintf(out, "    kind: %s\n", network->kind);
            }
        }
    }

    if (inventory->sites.count > 1) {
        print_sites(out, inventory);
    }

    fputs("\nnodes:\n", out);
    INVENTORY_EACH(host, host, inventory->parts[INVENTORY_HOSTS]) {
        print_host(out, inventory, host);
    }

    print_shared_parts(out, inventory);
    INVENTORY_EACH(vm, vm, inventory->parts[INVENTORY_VMS]) {
        fputs(vm_at == 0 ? "\nvms:\n" : "", out);
        print_vm(out, vm, dirty_max);
    }

    int failed = fclose(out);
    SIM_ASSERT(failed == 0);
    return text;
}
