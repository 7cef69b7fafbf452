/* tools/import/columns_hyperv.c - the decision for each property of the objects of Hyper-V and of
 * failover clusters.
 *
 * Export-OrreryInventory.ps1 turns the EXPORTED properties into keys of its own. It copies the
 * properties that are set or marked here into `settings`, and a test compares the script's lists
 * with these rules. */
#include "tools/import/columns.h"
#include "tools/import/inventory.h"
#include "tools/import/readers.h"

#define VM_NAME    "Name|VMName|VM"
#define STARTUP    "MemoryStartup|StartupMemory"
#define ASSIGNED   "MemoryAssigned|Memory|RAM"
#define UNSET      "4294967295;-1"
#define NO_SHARES  "VMs compete as equals here"
#define NO_DEVICES "it migrates freely here"

/* clang-format off */
const struct column_rule hyperv_shared_columns[] = {
    NO_BEARING("Name;Id;Description;Notes;Cluster;ComputerName;CimSession;IsDeleted;Key;VMId;VMName;VMSnapshot*;"
               "VMCheckpoint*;PSComputerName;PSShowComputerName;RunspaceId",
               "They identify or describe the object"),
    {0},
};

const struct column_rule hyperv_vm_columns[] = {
    MAPPED(VM_NAME, FIELD_NAME, "The VM"),
    MAPPED("VMId|Id", FIELD_ID, "Finds a row that is there twice"),
    MAPPED("ComputerName|Host|VMHost|OwnerNode", FIELD_HOST, "`node`"),
    MAPPED("Cluster|ClusterName", FIELD_CLUSTER, "`cluster`"),
    MAPPED("IsClustered", FIELD_CLUSTERED, "Whether it has a `cluster`"),
    MAPPED("State|PowerState", FIELD_STATE, "`running`"),
    MAPPED("ProcessorCount|CPUs|vCPUs|NumCpu", FIELD_CPUS, "`vcpus`"),
    MAPPED("CPUUsage", FIELD_LOAD, "`guest.load`, converted from a share of the host to one of the VM's processors"),
    MAPPED(STARTUP, FIELD_MEMORY, "`memory`"),
    MAPPED(ASSIGNED, FIELD_ASSIGNED, "`guest.demand` if that is unknown, or `memory` if that is"),
    MAPPED("DynamicMemoryEnabled", FIELD_DYNAMIC, "`dynamic-memory`"),
    MAPPED("MemoryMinimum", FIELD_MINIMUM, "`dynamic-memory.minimum`"),
    MAPPED("MemoryMaximum", FIELD_MAXIMUM, "`dynamic-memory.maximum`"),
    MAPPED("MemoryDemand", FIELD_DEMAND, "`guest.demand`"),
    MAPPED("ReplicationMode", FIELD_REPLICATION, "`replica`; a VM that is a replica is left out"),
    MAPPED("Path|ConfigurationLocation", FIELD_PATH, "The volume of its disk, in a table"),
    EXPORTED("HardDrives;NetworkAdapters", "`disks` and `nics`; in a table these are guesses"),
    EXPORTED("DVDDrives", "An image on a shared volume or on the host is one of the `cds`. An assigned device gives `migration: none`, and so does a GPU partition unless the cluster can migrate it. In a table this is marked"),
    CHOICE("AutomaticStartAction", "StartIfRunning", "", "Nothing=starts-with-node: false;Start=always-starts: true"),
    CHOICE("AutomaticStopAction", "Save", "stop-action", "TurnOff=turn-off;ShutDown=shut-down"),
    MARKED(TOPIC_START, "AutomaticStartDelay", "0", "it starts at once here"),
    MARKED(TOPIC_STORAGE_SETTINGS, "AutomaticCriticalErrorAction", "Pause", "it is paused when its storage fails here"),
    MARKED(TOPIC_STORAGE_SETTINGS, "AutomaticCriticalErrorActionTimeout", "30", "the `pause-limit` of its volume decides here"),
    MARKED(TOPIC_STORAGE_SETTINGS, "ParentSnapshotName|ParentCheckpointName", "", "it has no snapshots here, and each disk is one file"),
    MARKED_KEY(TOPIC_DEVICES, "FibreChannelHostBusAdapters", "Microsoft.*;System.*", "migration", "it has no LUNs of its own here"),
    MARKED(TOPIC_REPLICA_HEALTH, "ReplicationHealth", "NotApplicable;Normal", "its replica is in step here"),
    MARKED(TOPIC_PLACEMENT, "SmartPagingFileInUse", "False", "it has all its memory here"),
    NO_BEARING("Status*;OperationalStatus;PrimaryOperationalStatus;SecondaryOperationalStatus;PrimaryStatusDescription;"
               "SecondaryStatusDescription;Uptime;CreationTime;Heartbeat;IntegrationServices*;VMIntegrationService;"
               "MemoryStatus;Numa*;Generation;Version;VirtualMachine*;CheckpointType;AutomaticCheckpointsEnabled;"
               "CheckpointFileLocation;SnapshotFileLocation;SmartPagingFilePath;GuestState*;ParentSnapshotId;"
               "ParentCheckpointId;SizeOfSystemFiles;ReplicationState;ResourceMeteringEnabled;Groups;ComPort?;"
               "FloppyDrive;RemoteFxAdapter;EnhancedSessionTransportType;BatteryPassthroughEnabled;"
               "GuestControlledCacheTypes;LowMemoryMappedIoSpace;HighMemoryMappedIo*;LockOnDisconnect",
               "Passing states, paths of small files, firmware and consoles change no placement and no transfer"),
    {0},
};

static const struct column_rule processor[] = {
    EXPORTED("Count;CompatibilityForMigrationEnabled", "`vcpus` and `guest.compatible`"),
    MARKED(TOPIC_SHARES, "Reserve", "0", NO_SHARES),
    MARKED(TOPIC_SHARES, "Maximum;RelativeWeight", "100", NO_SHARES),
    MARKED_KEY(TOPIC_DEVICES, "ExposeVirtualizationExtensions", "False", "migration", NO_DEVICES),
    NO_BEARING("CompatibilityFor*;HwThreadCountPerCore;MaximumCountPerNuma*;Enable*;ApicMode;AllowACountMCount;"
               "CpuBrandString;PerfCpuFreqCapMhz;L3CacheWays;PhysicalAddressWidth;ResourcePoolName;OperationalStatus;"
               "StatusDescription",
               "Details of the virtual processor change neither its number nor its load"),
    {0},
};

static const struct column_rule memory[] = {
    EXPORTED("DynamicMemoryEnabled;Startup;Minimum;Maximum", "As in Get-VM"),
    NUMBER("Buffer", "20;0", "dynamic-memory.buffer", "%", 5, 2000),
    NUMBER("Priority", "50", "dynamic-memory.priority", "", 0, 100),
    MARKED_KEY(TOPIC_SPEED, "HugePagesEnabled", "False", "dirty-page-size", "`dirty-page-size` is 4KiB here"),
    NO_BEARING("MaximumPerNumaNode;MemoryEncryption*;BackingType;ResourcePoolName",
               "They do not change how much memory the VM takes"),
    {0},
};

static const struct column_rule drive[] = {
    EXPORTED("Path", "`place`; a file that several VMs have counts once, a UNC path on a host of a cluster is a share, and any other path outside ClusterStorage is a disk of the host"),
    EXPORTED("ControllerType", "`bus`"),
    MARKED_KEY(TOPIC_DEVICES, "DiskNumber", "", "migration", "the pass-through disk is a file here"),
    MARKED(TOPIC_STORAGE_SETTINGS, "SupportPersistentReservations", "False", "no VMs share a disk here"),
    MARKED(TOPIC_STORAGE_SETTINGS, "MinimumIOPS;MaximumIOPS", "0", NO_SHARES),
    MARKED(TOPIC_STORAGE_SETTINGS, "QoSPolicyID", "00000000-*", NO_SHARES),
    NO_BEARING("ControllerNumber;ControllerLocation;PoolName",
               "The slot of a disk changes no request"),
    {0},
};

static const struct column_rule vhd[] = {
    EXPORTED("Size;FileSize;VhdType", "`size`, `used` and `as`"),
    MARKED(TOPIC_STORAGE_SETTINGS, "ParentPath", "", "the disk and its parents are one file here"),
    MARKED(TOPIC_STORAGE_SETTINGS, "VhdFormat", "VHDX", "it is a VHDX here"),
    NO_BEARING("Path;MinimumSize;LogicalSectorSize;PhysicalSectorSize;BlockSize;FragmentationPercentage;Alignment;"
               "Attached;DiskNumber;DiskIdentifier",
               "The file's layout is the model's own, and the drive gives its path"),
    {0},
};

static const struct column_rule adapter[] = {
    EXPORTED("SwitchName", "`nics`"),
    MARKED(TOPIC_NETWORK_SETTINGS, "IovWeight", "0", "it is an ordinary NIC here"),
    MARKED_KEY(TOPIC_FAILOVER, "ClusterMonitored", "True", "failover.protected-networks", "`failover.protected-networks` decides here"),
    NO_BEARING("MacAddress*;IPAddresses;Status;IsLegacy;IsManagementOs;Connected;VMQ*;DhcpGuard;RouterGuard",
               "Addresses, filters and offloads change no path"),
    {0},
};

static const struct column_rule replication[] = {
    EXPORTED("ReplicaServerName;ReplicationFrequencySec;RecoveryHistory", "`to`, `every` and `points` of `replica`"),
    CHOICE("CompressionEnabled", "True", "replica.compress", "False=false"),
    EXPORTED("AutoResynchronizeIntervalStart;AutoResynchronizeIntervalEnd", "`from` and `for` of `replica.resync`"),
    CHOICE("AutoResynchronizeEnabled", "True", "replica.resync", "False=manual"),
    MARKED(TOPIC_STORAGE_SETTINGS, "ExcludedDisks", "", "before version 3 all its disks are replicated here"),
    MARKED_KEY(TOPIC_STORAGE_SETTINGS, "VSSSnapshotFrequencyHour", "0", "replica.consistent-every", "`replica.consistent-every` is not set"),
    EXPORTED("State;Health;LastReplicationTime", "Of Measure-VMReplication, with its sizes and counts: `state`, `age`, `pending` and `changes` of `replica`"),
    NO_BEARING("Mode;PrimaryServerName;ReplicaServerPort;AuthenticationType",
               "Get-VM has the replica's mode, and ports change no transfer"),
    {0},
};

static const struct column_rule group[] = {
    EXPORTED("Priority;AntiAffinityClassNames", "`failover.priority` and `failover.anti-affinity`; further classes are marked"),
    EXPORTED("OwnerNodes", "Of Get-ClusterOwnerNode: `failover.preferred-owners` and `failover.possible-owners`"),
    EXPORTED("RuleType", "Of Get-ClusterAffinityRule: `failover.affinity` or `failover.anti-affinity`; rules for sites are marked"),
    NUMBER("FailoverThreshold", UNSET, "failover.threshold", "", 0, 1000000),
    NUMBER("FailoverPeriod", "6", "failover.period", "h", 0, 8760),
    NUMBER("ResiliencyPeriod", UNSET, "failover.isolation", "s", 0, 86400),
    CHOICE("AutoFailbackType", "0", "failover.failback", "1=0s"),
    MARKED_KEY(TOPIC_FAILOVER, "FailbackWindowStart", UNSET, "failover.failback-from", "it may fail back at any time here"),
    MARKED(TOPIC_PLACEMENT, "PreferredSite", "", "all hosts are at one site here"),
    MARKED_KEY(TOPIC_DEVICES, "LockedFromMoving", "0", "migration", NO_DEVICES),
    CHOICE("State", "Online;Offline;PartialOnline;Pending", "state", "Failed=failed"),
    NO_BEARING("OwnerNode;GroupType;IsCoreGroup;DefaultOwner;PersistentState;StatusInformation;ColdStartSetting;"
               "FailbackWindowEnd",
               "Get-VM has the host, and FailbackWindowStart stands for the window"),
    {0},
};

static const struct column_rule resource[] = {
    NUMBER("RestartThreshold", "1", "failover.restarts", "", 0, 1000000),
    NUMBER("RestartPeriod", "900000", "failover.restart-period", "ms", 0, 4294967295),
    NUMBER("RetryPeriodOnFailure", "3600000", "failover.retry-after", "ms;4294967295=0s;-1=0s", 0, 4294967294),
    MARKED_KEY(TOPIC_FAILOVER, "RestartAction", "2", "failover.restarts", "a failed VM is restarted, and then moved here"),
    {0},
};

static const struct column_rule resource_parameter[] = {
    CHOICE("OfflineAction", "1", "failover.offline-action", "0=turn-off;2=shut-down;3=shut-down"),
    CHOICE("CheckHeartbeat", "1", "failover.heartbeat-timeout", "0=0s"),
    MARKED_KEY(TOPIC_DEVICES, "DefaultMoveType", UNSET, "migration", "its priority decides how a drain moves it here"),
    {0},
};

static const struct column_rule resource_type[] = {
    CHOICE("MoveTypeThreshold", UNSET, "failover.live-from", "0=no-auto-start;1000=low;2000=medium;3000=high"),
    {0},
};

static const struct column_rule host[] = {
    EXPORTED("MemoryCapacity;MaximumVirtualMachineMigrations", "`memory` and `migration.max-per-pair`"),
    EXPORTED("NumberOfCores", "Of Win32_Processor, with its name: `cpu`, and `cores` if the logical processors are unknown"),
    NUMBER("LogicalProcessorCount", "0", INVENTORY_THREADS_KEY, "", 1, 100000),
    NUMBER("MaximumStorageMigrations", "2", "migration.max-storage-moves", "", 1, 1000000),
    CHOICE("VirtualMachineMigrationPerformanceOption", "Compression", "migration", "TCPIP=compress: 0;SMB=transport: smb"),
    MARKED(TOPIC_DEVICES, "VirtualMachineMigrationEnabled", "True", "the host can migrate here"),
    MARKED(TOPIC_PLACEMENT, "NumaSpanningEnabled", "True", "a VM may use all memory of the host here"),
    NO_BEARING("FullyQualifiedDomainName;VirtualHardDiskPath;VirtualMachinePath;"
               "VirtualMachineMigrationAuthenticationType;UseAnyNetworkForMigration;MacAddress*;Iov*;"
               "EnableEnhancedSessionMode",
               "Default paths, addresses and authentication change no run"),
    {0},
};

static const struct column_rule vswitch[] = {
    EXPORTED("SwitchType;NetAdapterInterfaceDescriptions", "An external switch is a network with the `rate` of its fastest adapter, and several adapters are a `team`"),
    CHOICE("EmbeddedTeamingEnabled", "False", INVENTORY_TEAM_KEY, "True=2"),
    MARKED_KEY(TOPIC_SPEED, "BandwidthReservationMode", "None;Absolute", "qos", "the network has no `qos` here"),
    NO_BEARING("AllowManagementOS;Iov*;Extensions",
               "Offloads and extensions change no path"),
    {0},
};

static const struct column_rule node[] = {
    EXPORTED("NodeWeight;BuildNumber", "`no-vote` and `version` of the cluster"),
    EXPORTED("DynamicWeight", "`loses-ties` of the cluster"),
    CHOICE("StatusInformation", "Normal;0", "state", "Quarantined=quarantined;Isolated=down"),
    CHOICE("State", "Up", "state", "Paused=paused;Quarantined=quarantined;Down=down;Joining=down;Isolated=down"),
    MARKED(TOPIC_QUORUM, "FaultDomain", "Node:*;Site:Default-First-Site-Name*;Site:,*;Site:Site *", "all hosts are at one site here"),
    NO_BEARING("DrainStatus;DrainTarget;MajorVersion;MinorVersion;NodeName",
               "They follow from State, NodeWeight and BuildNumber"),
    {0},
};

static const struct column_rule volume[] = {
    EXPORTED("OwnerNode;FriendlyVolumeName;Partition", "A volume with its `coordinator` and `free`, and the size of its LUN"),
    MARKED(TOPIC_PLACEMENT, "MaintenanceMode", "False", "the volume is in service here"),
    CHOICE("RedirectedAccess", "False", "redirected-by", "True=request"),
    MARKED(TOPIC_PLACEMENT, "FaultState", "NoFaults", "the volume is in order here"),
    NO_BEARING("State;VolumeOffset;PartitionNumber",
               "FaultState has the state, and offsets change no request"),
    {0},
};

static const struct column_rule volume_state[] = {
    CHOICE("FileSystemRedirectedIOReason", "NotFileSystemRedirected", "redirected-by", "*ReFs*=refs;*Filter*=filter;*Tiering*=tiering;UserRequest=request"),
    MARKED_KEY(TOPIC_STORAGE_SETTINGS, "BlockRedirectedIOReason", "NotBlockRedirected;StorageSpaceNotAttached", "direct-io", "all hosts reach the volume here"),
    {0},
};

static const struct column_rule cluster_disk[] = {
    CHOICE("BusType", "iSCSI;Spaces", INVENTORY_BUS_KEY, "Fibre Channel=fibre-channel;SAS=sas"),
    {0},
};

static const struct column_rule cluster[] = {
    EXPORTED("SameSubnetDelay;SameSubnetThreshold;ResiliencyDefaultPeriod", "`heartbeat` and `isolation`"),
    EXPORTED("DynamicQuorum;QuorumType;QuorumResource", "With Get-ClusterQuorum: `quorum` and `witness`"),
    EXPORTED("Role;MigrationNetworkOrder;MigrationExcludeNetworks", "Of its networks: `networks` and `migration-networks`"),
    NUMBER("MaximumParallelMigrations", "0", INVENTORY_MIGRATIONS_KEY, "", 1, 1000),
    NUMBER("ClusterGroupWaitDelay", "120", "failover.start-wait", "s", 0, 31536000),
    CHOICE("ClusterEnforcedAntiAffinity", "0", "failover.strict-anti-affinity", "1=true"),
    CHOICE("AutoBalancerMode", "2", "balance.mode", "0=none"),
    CHOICE("AutoBalancerLevel", "1", "balance.above", "2=70%"),
    CHOICE("CsvBalancer", "1", "spread-volumes", "0=false"),
    NUMBER("QuarantineThreshold", "3", "quarantine.threshold", "", 0, 10),
    NUMBER("QuarantineDuration", "7200", "quarantine.duration", "s", 1, 31536000),
    CHOICE("S2DEnabled", "0", INVENTORY_MIRROR_KEY, "1=3"),
    MARKED_KEY(TOPIC_PLACEMENT, "DrainOnShutdown", "1", "on-shutdown", "`on-shutdown` decides here"),
    MARKED(TOPIC_FAILOVER, "ResiliencyLevel", "AlwaysIsolate;2", "a silent node is always isolated here"),
    MARKED_KEY(TOPIC_PLACEMENT, "PreferredSite", "", "preferred-site", "all hosts are at one site here"),
    MARKED_KEY(TOPIC_QUORUM, "LowerQuorumPriorityNodeId", "0", "loses-ties", "`loses-ties` is not set"),
    MARKED(TOPIC_QUORUM, "FixQuorum;PreventQuorum", "0", "the cluster forms as usual here"),
    MARKED(TOPIC_STORAGE_SETTINGS, "BlockCacheSize", "0;1024", "volumes have no cache here"),
    MARKED(TOPIC_PLACEMENT, "RootMemoryReserved", UNSET, "VMs may use all memory of a host here"),
    MARKED_KEY(TOPIC_FAILOVER, "MinimumNeverPreemptPriority", "3000", "failover.preemption", "`failover.preemption` decides here"),
    MARKED_KEY(TOPIC_FAILOVER, "MinimumPreemptorPriority", "1", "failover.preemption", "`failover.preemption` decides here"),
    NO_BEARING("Domain;AddEvictDelay;BackupInProgress;ClusSvc*;ClusterLog*;ClusterFunctionalLevel;"
               "CrossSubnet*;CrossSite*;DefaultNetworkRole;HangRecoveryAction;IgnorePersistentStateOnStartup;"
               "PlumbAllCrossSubnetRoutes;QuorumArbitrationTimeMax;RequestReplyTimeout;RouteHistoryLength;"
               "SecurityLevel;SharedVolume*;WitnessDynamicWeight",
               "They concern logs, security, other subnets and internal timers of the cluster service"),
    {0},
};

#define OBJECT(own_name, own_rules) {.name = (own_name), .rules = (own_rules), .shared = hyperv_shared_columns}

const struct table_kind hyperv_objects[] = {
    {"Get-VM", VM_NAME ";" STARTUP "|" ASSIGNED, STARTUP, hyperv_vm_columns, hyperv_shared_columns, 1, omits_replicas, true, read_get_vm, NULL},
    OBJECT("Get-VMProcessor", processor),
    OBJECT("Get-VMMemory", memory),
    OBJECT("Get-VMHardDiskDrive", drive),
    OBJECT("Get-VHD", vhd),
    OBJECT("Get-VMNetworkAdapter", adapter),
    OBJECT("Get-VMReplication", replication),
    OBJECT("Get-ClusterGroup", group),
    OBJECT("Get-ClusterResource", resource),
    OBJECT("Get-ClusterParameter", resource_parameter),
    OBJECT("Get-ClusterResourceType", resource_type),
    OBJECT("Get-VMHost", host),
    OBJECT("Get-VMSwitch", vswitch),
    OBJECT("Get-ClusterNode", node),
    OBJECT("Get-ClusterSharedVolume", volume),
    OBJECT("Get-ClusterSharedVolumeState", volume_state),
    OBJECT("Get-Disk", cluster_disk),
    OBJECT("Get-Cluster", cluster),
    {0},
};
/* clang-format on */
