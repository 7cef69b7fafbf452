#include "tools/import/export_coverage.h"

#include <string.h>

#include "sim/basics.h"

enum source { READ, READ_SINCE_2, READ_SINCE_3, READ_SINCE_4, GUESSED, UNASKED, NO_SETTING };

/* The parts that get the note of a row. */
enum subject { NOBODY, NETWORKS, HOSTS, LONE_HOSTS, CLUSTERS, LUN_VOLUMES, ROLES, REPLICATED_VMS };

struct coverage {
    /* The keys stand between blanks. `map.*` is all keys of a map. */
    const char *section, *keys;
    enum source source;
    const char *words; /* What is read or not asked for, or the reason. */
    enum subject subject;
    enum topic topic;
};

/* clang-format off */
#define ROW(section, keys, source, words) {section, keys, source, words, NOBODY, TOPICS}

static const struct coverage rows[] = {
    ROW("networks", "rate kind team.nics label known-as", READ, "Get-NetAdapter, Get-VMSwitch and Get-Disk; before version 3 the size of a team is a guess"),
    ROW("networks", "switches", GUESSED, "A team is on two switches"),
    {"networks", "qos.*", UNASKED, "the weights and VLANs of traffic", NETWORKS, TOPIC_UNASKED_SPEED},
    {"networks", "mtu rdma", UNASKED, "jumbo frames and RDMA", NETWORKS, TOPIC_UNASKED_SPEED},
    {"networks", "team.balance team.switch-balance", UNASKED, "LBFO teams and the balancing of teams", NETWORKS, TOPIC_UNASKED_PATHS},
    ROW("networks", "delay framing queue port-queue ageing subnet team.detect", NO_SETTING, "They describe cables, switches and addresses"),
    ROW("lines", "between rate delay queue transit detect label", GUESSED, "Windows knows nothing of the lines between sites"),

    ROW("nodes", "memory cpu cores label known-as migration.max-per-pair migration.max-storage-moves migration.compress migration.transport", READ, "Get-VMHost and Win32_Processor"),
    ROW("nodes", "migration.max-at-once", READ, "MaximumParallelMigrations of Get-Cluster; before version 3 it is a guess"),
    ROW("nodes", "nics", READ, "Get-VMSwitch of each host; before version 3 it is a guess"),
    ROW("nodes", "reserve.* rack", READ, "From version 4, the memory that Windows uses itself. RootMemoryReserved and FaultDomain are marked"),
    ROW("nodes", "state", READ, "Get-ClusterNode"),
    {"nodes", "down-links.*", READ_SINCE_4, "whether cables and paths work", HOSTS, TOPIC_UNASKED_PATHS},
    {"nodes", "stores.*", READ_SINCE_4, "how full the drives of hosts are", LONE_HOSTS, TOPIC_UNASKED_STORAGE},
    {"nodes", "version", READ_SINCE_3, "the Windows version of hosts outside a cluster", LONE_HOSTS, TOPIC_UNASKED_STORAGE},
    ROW("nodes", "disks.*", GUESSED, "The disks have room for the host's VMs"),
    {"nodes", "migration.bandwidth migration.streams", UNASKED, "the SMB limits of live migrations", HOSTS, TOPIC_UNASKED_SPEED},
    {"nodes", "disk-timeout lun-removal replica.max-transfers", UNASKED, "the registry's disk time-out and limit of replica transfers", HOSTS, TOPIC_UNASKED_STORAGE},
    ROW("nodes", "overcommit boot-time migration.max-outgoing", NO_SETTING, "They are for other products"),
    ROW("nodes", "paging dirty-log tcp.* clock.* copy-depth migration.when-busy migration.unfit-target migration.compress-rate migration.page-cost "
        "migration.spacing migration.setup migration.switch-over migration.clean-up", NO_SETTING, "They follow from `version` and `cpu`"),

    ROW("clusters", "nodes witness version quorum no-vote isolation heartbeat.interval heartbeat.threshold networks.role migration-networks label known-as", READ, "Get-Cluster, Get-ClusterNode, Get-ClusterQuorum and Get-ClusterNetwork"),
    {"clusters", "quarantine.threshold quarantine.duration loses-ties on-shutdown preferred-site spread-volumes balance.mode balance.above "
     "failover.preemption failover.strict-anti-affinity", READ_SINCE_2, "the settings of Get-Cluster, Get-ClusterGroup, Get-VMHost and Get-VM", CLUSTERS, TOPIC_UNASKED_FAILOVER},
    {"clusters", "witness-state witness-on", READ_SINCE_4, "whether the witness works", CLUSTERS, TOPIC_UNASKED_FAILOVER},
    {"clusters", "failover.live-from", READ_SINCE_3, "which priorities a drain moves live", CLUSTERS, TOPIC_UNASKED_MOVES},
    {"clusters", "failover.start-wait", READ_SINCE_3, "how long a starting cluster waits for its hosts", CLUSTERS, TOPIC_UNASKED_FAILOVER},
    {"clusters", "failover.domain-controllers failover.start-delay", UNASKED, "the domain controllers, and the delays and global sets of the start order", CLUSTERS, TOPIC_UNASKED_FAILOVER},
    {"clusters", "heartbeat.cross-subnet-threshold", UNASKED, "heartbeats across subnets", CLUSTERS, TOPIC_UNASKED_FAILOVER},
    {"clusters", "networks.metric multichannel", UNASKED, "the metrics of networks, and SMB Multichannel", CLUSTERS, TOPIC_UNASKED_PATHS},
    ROW("clusters", "pool.* volumes.mirror volumes.size", GUESSED, "The export has only the size of each volume of a pool"),
    ROW("clusters", "bulk-migrate backup-jobs.* ha.* volumes.min-size volumes.disks", NO_SETTING, "They are for Proxmox VE"),
    ROW("clusters", "stands-for", NO_SETTING, "It is for other products"),
    ROW("clusters", "procedure", NO_SETTING, "It follows from `version`, with the defaults of Cluster-Aware Updating"),
    ROW("clusters", "reboot", GUESSED, "The export has no history of the hosts' reboots"),
    ROW("clusters", "joins-later volumes.image volumes.blank", NO_SETTING, "They set up an experiment"),
    ROW("clusters", "when-isolated without-quorum clock-error heartbeat.reports-crash quarantine.keeps-vote policy.* failover.reboot-wait failover.starts-needed "
        "failover.place-by failover.starts-at-once failover.network-check failover.follow-volume balance.gain balance.every balance.window balance.rest "
        "balance.cool-down", NO_SETTING, "They follow from `version`"),
    ROW("clusters", "volumes.lun volumes.coordinator volumes.label volumes.known-as", READ, "Get-ClusterSharedVolume"),
    ROW("clusters", "volumes.pause-limit share-pause-limit", READ, "AutomaticCriticalErrorActionTimeout of Get-VM is marked"),
    {"clusters.volumes", "free.*", READ_SINCE_4, "how full volumes are", LUN_VOLUMES, TOPIC_UNASKED_STORAGE},
    {"clusters.volumes", "direct-io redirected-by", READ_SINCE_3, "whether a volume is redirected, as with ReFS", LUN_VOLUMES, TOPIC_UNASKED_STORAGE},
    ROW("clusters.volumes", "needs-coordinator unmount-time mount-time write-through pause-after after-limit retry-after pause-below after-full maintenance "
        "backup-redirects backup-saves", NO_SETTING, "They follow from `version` and the array"),

    ROW("vms", "node cluster running memory dynamic-memory.* dirty-page-size vcpus nics label known-as starts-with-node always-starts stop-action guest.compatible guest.load guest.demand.* "
        "disks.size disks.as disks.place disks.bus disks.used disks.parent", READ, "Get-VM, Get-VMProcessor, Get-VMMemory and Get-VHD"),
    ROW("vms", "failover.priority failover.preferred-owners failover.possible-owners failover.anti-affinity failover.affinity failover.threshold failover.period "
        "failover.isolation failover.failback failover.failback-from failover.failback-for failover.protected-networks", READ, "Get-ClusterGroup, Get-ClusterOwnerNode and Get-ClusterAffinityRule"),
    {"vms", "migration cds devices-on", READ_SINCE_3, "the ISO images in DVD drives, and assigned devices", ROLES, TOPIC_UNASKED_MOVES},
    {"vms", "failover.start-after", READ_SINCE_3, "the start order", ROLES, TOPIC_UNASKED_FAILOVER},
    {"vms", "failover.restarts failover.restart-period failover.retry-after failover.heartbeat-timeout failover.offline-action", READ_SINCE_3, "the restart policy and offline action", ROLES, TOPIC_UNASKED_FAILOVER},
    ROW("vms", "replica.to replica.every replica.points replica.compress replica.consistent-every disks.replicate", READ, "Get-VMReplication"),
    ROW("vms", "replica.place replica.as replica.nics.* replica.extend.*", READ, "The export of the site that keeps the replica; otherwise they are guesses. An extended replica is marked"),
    ROW("vms", "replica.first-copy.*", READ, "The first copy is done, unless `state` says otherwise"),
    {"vms", "replica.state replica.age replica.pending replica.changes", READ_SINCE_4, "the age and the traffic of replicas", REPLICATED_VMS, TOPIC_UNASKED_STORAGE},
    {"vms", "state snapshots.existing.*", READ_SINCE_4, "failed roles, and the age of checkpoints", ROLES, TOPIC_UNASKED_STORAGE},
    {"vms", "replica.resync.*", READ_SINCE_3, "when replicas are resynchronised", REPLICATED_VMS, TOPIC_UNASKED_STORAGE},
    {"vms", "replica.rate replica.over replica.test-network", UNASKED, "the throttling, route and test network of replicas", REPLICATED_VMS, TOPIC_UNASKED_STORAGE},
    {"vms", "qos.*", UNASKED, "the bandwidth limits of VMs", ROLES, TOPIC_UNASKED_SPEED},
    {"vms", "backup-service snapshots.type", UNASKED, "the integration services and the type of checkpoints", ROLES, TOPIC_UNASKED_STORAGE},
    ROW("vms", "guest.* failover.boot-time disks.class", GUESSED, "No cmdlet tells what a guest does, but Measure-VM and Measure-VMReplication give its `io`"),
    ROW("vms", "ha.* used-memory lock replica.job", NO_SETTING, "They are for Proxmox VE"),
    ROW("vms", "from.* disks.attached disks.file scsi-controllers", NO_SETTING, "They set up an experiment"),
    ROW("vms", "state-file starts-without-disk when-full online-resize announce.* snapshots.live-merge snapshots.live-export replica.journal.*", NO_SETTING, "They follow from `version`"),
};
/* clang-format on */

/* ---- the notes ---- */

/* Returns whether the export of the part's site lacks what the row is about. */
static bool lacks(const struct inventory_part *part, const struct coverage *row)
{
    const int64_t version = part->site->version;
    return version > 0 && (row->source == UNASKED || (row->source == READ_SINCE_2 && version < 2) ||
                           (row->source == READ_SINCE_3 && version < 3) ||
                           (row->source == READ_SINCE_4 && version < 4));
}

static enum inventory_kind kind_of(enum subject subject)
{
    static const enum inventory_kind kinds[] = {
        [NETWORKS] = INVENTORY_NETWORKS,   [HOSTS] = INVENTORY_HOSTS,
        [LONE_HOSTS] = INVENTORY_HOSTS,    [CLUSTERS] = INVENTORY_CLUSTERS,
        [LUN_VOLUMES] = INVENTORY_VOLUMES, [ROLES] = INVENTORY_VMS,
        [REPLICATED_VMS] = INVENTORY_VMS};
    return kinds[subject];
}

/* Returns whether a part of the subject's kind is one of the subject. */
static bool is_among(const void *part, enum subject subject)
{
    const struct inventory_network *network = part;
    const struct inventory_host *host = part;
    const struct inventory_volume *volume = part;
    const struct inventory_vm *vm = part;
    switch (subject) {
    case NETWORKS:
        return network->carrier == NULL && network->kind == NULL;
    case LONE_HOSTS:
        return host->cluster == NULL;
    case LUN_VOLUMES:
        return volume->cluster != NULL && volume->cluster->copies == 0 && volume->protocol == NULL;
    case ROLES:
        return vm->clustered;
    case REPLICATED_VMS:
        return vm->replica_host != NULL;
    default:
        return subject != NOBODY;
    }
}

void export_coverage_note(struct inventory *inventory)
{
    for (const struct coverage *row = rows; row < rows + ARRAY_LENGTH(rows); row++) {
        size_t length = strcspn(row->keys, " *");
        length -= row->keys[length] == '*' ? 1 : 0;
        const char *key = arena_copy(&inventory->arena, row->keys, length);
        INVENTORY_EACH(part, part, inventory->parts[kind_of(row->subject)]) {
            if (is_among(part, row->subject) && lacks(part, row)) {
                inventory_note_key(inventory, part, row->topic, key, "%s; %s", row->words,
                                   row->source == UNASKED ? "the export does not ask"
                                                          : "a new export reads that");
            }
        }
    }
}

bool export_coverage_has_topic(enum topic topic)
{
    return topic >= TOPIC_UNASKED_MOVES && topic <= TOPIC_UNASKED_SPEED;
}

static bool has_note(struct inventory_list notes, const struct coverage *row)
{
    INVENTORY_EACH(note, note, notes) {
        if (strncmp(note->text, row->words, strlen(row->words)) == 0) {
            return true;
        }
    }
    return false;
}

char *export_coverage_line(struct arena *arena, struct inventory_list notes, enum export_gap gap)
{
    const char *heading = gap == EXPORT_IS_OLD
                              ? "left out: an old export lacks these, so export again:"
                              : "left out: the export does not ask for";
    char *line = NULL;
    for (enum topic topic = TOPIC_UNASKED_MOVES; topic <= TOPIC_UNASKED_SPEED; topic++) {
        for (const struct coverage *row = rows; row < rows + ARRAY_LENGTH(rows); row++) {
            if (row->topic == topic && (row->source == UNASKED) == (gap == EXPORT_NEVER_ASKS) &&
                has_note(notes, row)) {
                line = arena_print(arena, "%s%s %s", line != NULL ? line : heading,
                                   line != NULL ? ";" : "", row->words);
            }
        }
    }
    return line;
}

/* ---- the page of the docs ---- */

void export_coverage_print(FILE *out)
{
    static const char *const sources[] = {[READ] = "read",
                                          [READ_SINCE_2] = "read from version 2",
                                          [READ_SINCE_3] = "read from version 3",
                                          [READ_SINCE_4] = "read from version 4",
                                          [GUESSED] = "guessed",
                                          [UNASKED] = "not asked",
                                          [NO_SETTING] = "no setting"};
    (void)fputs(
        "\n## From the scenario to the export of Hyper-V\n\n"
        "This table says where an import of `Export-OrreryInventory.ps1` gets each key of a "
        "scenario. Whatever an export has not asked for is an assumption of each import.\n\n"
        "| Part | Keys | Source | What or why |\n|---|---|---|---|\n",
        out);
    for (const struct coverage *row = rows; row < rows + ARRAY_LENGTH(rows); row++) {
        (void)fprintf(out, "| `%s` | `", row->section);
        for (const char *at = row->keys; *at != '\0'; at++) {
            if (*at == ' ') {
                (void)fputs("`, `", out);
            } else {
                (void)fputc(*at, out);
            }
        }
        (void)fprintf(out, "` | %s | %s |\n", sources[row->source], row->words);
    }
}
