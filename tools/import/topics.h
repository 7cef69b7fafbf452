/* tools/import/topics.h - the kinds of things that an import guesses or leaves out.
 *
 * Each topic that has notes becomes an entry of the scenario's `assumptions`. Users' files remove and
 * accept entries by name, so a name never changes. */
#ifndef ORRERY_TOOLS_TOPICS_H
#define ORRERY_TOOLS_TOPICS_H

/* Each row has the constant, the name, the effect (language/scenario_assumptions.h), the key of the
 * part that corrects it, and the words for a caveat. */
/* clang-format off */
#define IMPORT_TOPICS(GUESS, LEFT_OUT) \
    /* The input as a whole. */ \
    LEFT_OUT(TOPIC_UNREAD, "unread", AFFECTS_EVERYTHING, NULL, "parts of the inventory that could not be read") \
    LEFT_OUT(TOPIC_UNKNOWN, "unknown", AFFECTS_EVERYTHING, NULL, "tables, columns and keys that Orrery does not know") \
    LEFT_OUT(TOPIC_IDLE, "idle", AFFECTS_NOTHING, NULL, "what does not run") \
    GUESS(TOPIC_READING, "reading", AFFECTS_EVERYTHING, NULL, "how the inventory is meant") \
    GUESS(TOPIC_SPELLING, "spelling", AFFECTS_NOTHING, NULL, "the spelling of names and numbers") \
    GUESS(TOPIC_LIMITS, "limits", AFFECTS_EVERYTHING, NULL, "values in place of those that Orrery has no room for") \
    /* What an export of Hyper-V has not asked for (export_coverage.h). */ \
    LEFT_OUT(TOPIC_UNASKED_MOVES, "unasked-moves", AFFECTS_MOVES, NULL, "what the export has not asked about migrations") \
    LEFT_OUT(TOPIC_UNASKED_FAILOVER, "unasked-failover", AFFECTS_FAILOVER, NULL, "what the export has not asked about failovers") \
    LEFT_OUT(TOPIC_UNASKED_PATHS, "unasked-paths", AFFECTS_PATHS, NULL, "what the export has not asked about networks") \
    LEFT_OUT(TOPIC_UNASKED_STORAGE, "unasked-storage", AFFECTS_STORAGE, NULL, "what the export has not asked about storage and replicas") \
    LEFT_OUT(TOPIC_UNASKED_SPEED, "unasked-speed", AFFECTS_SPEED, NULL, "what the export has not asked about the speed of transfers") \
    /* Hosts and clusters. */ \
    GUESS(TOPIC_HOSTS, "hosts", AFFECTS_PLACEMENT, NULL, "which hosts there are") \
    GUESS(TOPIC_HOST_MEMORY, "host-memory", AFFECTS_PLACEMENT, "memory", "the memory of hosts") \
    GUESS(TOPIC_HOST_RESERVE, "host-reserve", AFFECTS_PLACEMENT, "reserve", "the memory that hosts use themselves") \
    GUESS(TOPIC_HOST_BOOT, "host-boot-time", AFFECTS_PATHS, "boot-time", "how long hosts take to boot after a reset") \
    GUESS(TOPIC_HOST_CORES, "host-cores", AFFECTS_LOAD, "cores", "the cores of hosts") \
    GUESS(TOPIC_HOST_CPU, "host-cpu", AFFECTS_MOVES, "cpu", "the processors of hosts") \
    GUESS(TOPIC_HOST_DISKS, "host-disks", AFFECTS_STORAGE, "disks", "the disks of hosts") \
    GUESS(TOPIC_HOST_NICS, "host-nics", AFFECTS_PATHS, "nics", "the NICs of hosts") \
    GUESS(TOPIC_MIGRATION_LIMIT, "migration-limit", AFFECTS_MOVES, "migration.max-at-once", "how many VMs migrate at once") \
    LEFT_OUT(TOPIC_SERVER_GUEST, "server-in-guest", AFFECTS_PLACEMENT, NULL, "that a guest serves a storage or the witness") \
    LEFT_OUT(TOPIC_SERVER_NODE, "server-on-node", AFFECTS_REDUNDANCY, NULL, "that a node serves a storage or the witness") \
    LEFT_OUT(TOPIC_FULL_STORE, "full-store", AFFECTS_STORAGE, NULL, "that drives of hosts are nearly full") \
    LEFT_OUT(TOPIC_PARTIAL_LINK, "partial-link", AFFECTS_PATHS, NULL, "that hosts have lost some sessions or a virtual adapter") \
    LEFT_OUT(TOPIC_HOST_STATE, "host-state", AFFECTS_PLACEMENT, NULL, "that hosts are out of service") \
    GUESS(TOPIC_MEMBERS, "members", AFFECTS_PLACEMENT, "nodes", "which hosts form a cluster") \
    GUESS(TOPIC_VERSION, "version", AFFECTS_FAILOVER, "version", "the version of the cluster") \
    GUESS(TOPIC_WITNESS, "witness", AFFECTS_REDUNDANCY, "witness", "the votes and the witness of the cluster") \
    GUESS(TOPIC_WITNESS_SERVER, "witness-server", AFFECTS_PATHS, "nics", "the networks of the witness") \
    LEFT_OUT(TOPIC_QUORUM, "quorum", AFFECTS_REDUNDANCY, NULL, "settings of the quorum") \
    GUESS(TOPIC_HA_RULES, "ha-rules", AFFECTS_PLACEMENT, "ha.rules", "that the cluster has no HA rules") \
    LEFT_OUT(TOPIC_PLACEMENT, "placement", AFFECTS_PLACEMENT, NULL, "rules and settings that decide where VMs run") \
    LEFT_OUT(TOPIC_FAILOVER, "failover", AFFECTS_FAILOVER, NULL, "settings of failover") \
    GUESS(TOPIC_BACKUP_TIME, "backup-time", AFFECTS_SPEED, "backup-jobs.0.time-per-vm", "how long a backup locks a guest") \
    GUESS(TOPIC_REBOOT, "reboot", AFFECTS_PATCHES, "reboot", "how long a host is away to update and reboot") \
    LEFT_OUT(TOPIC_UPDATES, "updates", AFFECTS_PATCHES, "reboot", "the time to install updates") \
    GUESS(TOPIC_MIGRATION_SPEED, "migration-speed", AFFECTS_SPEED, "policy.bandwidth", "the speed of secure migrations") \
    LEFT_OUT(TOPIC_TASKS, "task-logs", AFFECTS_NOTHING, NULL, "parts of the task logs") \
    LEFT_OUT(TOPIC_BACKUP_JOBS, "backup-jobs", AFFECTS_MOVES, NULL, "backup jobs and their settings") \
    GUESS(TOPIC_NO_HA, "no-ha", AFFECTS_NOTHING, NULL, "that the inventory has all HA resources") \
    /* Networks and storage. */ \
    GUESS(TOPIC_NETWORK_LAYOUT, "network-layout", AFFECTS_PATHS, NULL, "which traffic each network carries") \
    GUESS(TOPIC_NETWORK_RATE, "network-rate", AFFECTS_SPEED, "rate", "the rates of networks") \
    GUESS(TOPIC_TEAMS, "teams", AFFECTS_PATHS, "team", "the NICs and switches of teams") \
    GUESS(TOPIC_LINES, "lines", AFFECTS_STORAGE, "rate", "the lines between the sites") \
    LEFT_OUT(TOPIC_NETWORK_SETTINGS, "network-settings", AFFECTS_PATHS, NULL, "settings of networks") \
    LEFT_OUT(TOPIC_SPEED, "speed", AFFECTS_SPEED, NULL, "settings that limit transfers") \
    GUESS(TOPIC_STORAGE_HARDWARE, "storage-hardware", AFFECTS_STORAGE, "disks", "the hardware of the storage") \
    GUESS(TOPIC_STORAGE_PROTOCOL, "storage-protocol", AFFECTS_REDUNDANCY, "protocol", "that the storage is a file server") \
    LEFT_OUT(TOPIC_STORAGE_TYPE, "storage-type", AFFECTS_REDUNDANCY, NULL, "the type of a storage") \
    LEFT_OUT(TOPIC_POOL_FAILURES, "pool-failures", AFFECTS_REDUNDANCY, NULL, "what the loss of a host or drive does to a pool") \
    LEFT_OUT(TOPIC_STORAGE_SETTINGS, "storage-settings", AFFECTS_STORAGE, NULL, "details of disks and volumes") \
    GUESS(TOPIC_VOLUME_SIZE, "volume-size", AFFECTS_STORAGE, "size", "the sizes of volumes") \
    GUESS(TOPIC_POOL, "pool", AFFECTS_REDUNDANCY, "pool", "the drives and mirrors of the pool") \
    GUESS(TOPIC_CEPH, "ceph", AFFECTS_REDUNDANCY, "pool", "the OSDs, monitors or settings of Ceph") \
    LEFT_OUT(TOPIC_CEPH_FULL, "ceph-full", AFFECTS_REDUNDANCY, NULL, "that Ceph is too full for a recovery") \
    LEFT_OUT(TOPIC_CEPH_DETAILS, "ceph-details", AFFECTS_REDUNDANCY, NULL, "rules and settings of Ceph") \
    LEFT_OUT(TOPIC_REPLICAS, "replicas", AFFECTS_STORAGE, "replica", "the replicas of VMs") \
    LEFT_OUT(TOPIC_REPLICA_HEALTH, "replica-health", AFFECTS_FAILOVER, "replica.state", "that replicas are in bad health") \
    GUESS(TOPIC_REPLICA_SERVER, "replica-server", AFFECTS_STORAGE, "replica.to", "where replicas are kept") \
    GUESS(TOPIC_REPLICA_DETAILS, "replica-details", AFFECTS_STORAGE, "replica.place", "the volumes and networks of replicas") \
    GUESS(TOPIC_REPLICA_INTERVAL, "replica-interval", AFFECTS_STORAGE, "replica.every", "how often VMs are replicated") \
    LEFT_OUT(TOPIC_HA_ERROR, "ha-error", AFFECTS_PLACEMENT, NULL, "that HA resources are in the state error") \
    LEFT_OUT(TOPIC_LOCAL_FILES, "local-files", AFFECTS_PLACEMENT, NULL, "that guests need files or devices of their node to start") \
    LEFT_OUT(TOPIC_LOCAL_HA, "local-ha", AFFECTS_PLACEMENT, NULL, "that guests with local disks are HA resources") \
    /* VMs. */ \
    GUESS(TOPIC_CLUSTERED, "clustered", AFFECTS_PLACEMENT, NULL, "which VMs the cluster manages") \
    GUESS(TOPIC_VM_HA, "vm-ha", AFFECTS_PLACEMENT, "failover.priority", "which VMs fail over") \
    GUESS(TOPIC_VM_HOST, "vm-host", AFFECTS_PLACEMENT, "node", "the hosts of VMs") \
    GUESS(TOPIC_VM_STATE, "vm-state", AFFECTS_PLACEMENT, "running", "which VMs run") \
    GUESS(TOPIC_VM_MEMORY, "vm-memory", AFFECTS_PLACEMENT, "memory", "the memory of VMs") \
    GUESS(TOPIC_USED_MEMORY, "used-memory", AFFECTS_PLACEMENT, "used-memory", "how much memory guests use") \
    GUESS(TOPIC_VCPUS, "vcpus", AFFECTS_LOAD, "vcpus", "the vCPUs of VMs") \
    GUESS(TOPIC_LOAD, "load", AFFECTS_LOAD, "guest.load", "how busy the vCPUs of VMs are") \
    GUESS(TOPIC_DYNAMIC_MEMORY, "dynamic-memory", AFFECTS_PLACEMENT, "dynamic-memory", "the limits of dynamic memory") \
    GUESS(TOPIC_DEMAND, "demand", AFFECTS_PLACEMENT, "guest.demand", "how much memory VMs demand") \
    GUESS(TOPIC_COMPATIBLE, "compatible", AFFECTS_MOVES, "guest.compatible", "that VMs run in compatibility mode") \
    GUESS(TOPIC_CPU_TYPE, "cpu-type", AFFECTS_MOVES, "guest.cpu-type", "the CPU types of VMs") \
    GUESS(TOPIC_UNMOVABLE, "unmovable", AFFECTS_MOVES, "migration", "that VMs cannot migrate") \
    LEFT_OUT(TOPIC_DEVICES, "devices", AFFECTS_MOVES, "migration", "what may keep VMs from migrating") \
    LEFT_OUT(TOPIC_SHARES, "shares", AFFECTS_LOAD, NULL, "how VMs share processors") \
    GUESS(TOPIC_DISK_SIZE, "disk-size", AFFECTS_STORAGE, "disks.0.size", "the number and sizes of disks") \
    GUESS(TOPIC_DISK_USE, "disk-use", AFFECTS_STORAGE, "disks.0.used", "how full disks are") \
    GUESS(TOPIC_DISK_PLACE, "disk-place", AFFECTS_PLACEMENT, "disks.0.place", "on which storage VMs lie") \
    GUESS(TOPIC_DIRTY, "dirty", AFFECTS_SPEED, "guest.dirty", "how fast VMs write to their memory") \
    GUESS(TOPIC_IO, "io", AFFECTS_STORAGE, "guest.io", "the disk requests of VMs") \
    GUESS(TOPIC_IO_CAP, "io-cap", AFFECTS_STORAGE, "guest.io", "fewer disk requests than were measured") \
    GUESS(TOPIC_BOOT_TIME, "boot-time", AFFECTS_BOOTS, "failover.boot-time", "how long VMs take to boot") \
    LEFT_OUT(TOPIC_START, "start", AFFECTS_BOOTS, NULL, "the order and delays of starts")
/* clang-format on */

#define TOPIC_CONSTANT(constant, name, effect, key, words) constant,
enum topic { IMPORT_TOPICS(TOPIC_CONSTANT, TOPIC_CONSTANT) TOPICS };
#undef TOPIC_CONSTANT

#endif
