/* language/hosts/version_table.c - behaviour by version of Windows Server (versions.h). */
#include "language/hosts/versions.h"

static const struct version_source thresholds = {
    "Tuning thresholds", "https://learn.microsoft.com/troubleshoot/windows-server/"
                         "high-availability/iaas-sql-failover-cluster-network-thresholds"};
static const struct version_source delay = {
    "Cluster properties",
    "https://learn.microsoft.com/previous-versions/windows/desktop/mscs/clusters-samesubnetdelay"};
static const struct version_source latency = {
    "Savill 2017",
    "http://windowsitpro.com/windows-server-2016/what-are-defaults-2016-latency-settings"};
static const struct version_source new_2012_r2 = {
    "New in 2012 R2", "https://technet.microsoft.com/library/dn265972.aspx"};
static const struct version_source new_2016 = {
    "New in 2016", "https://learn.microsoft.com/windows-server/failover-clustering/"
                   "whats-new-in-failover-clustering"};
static const struct version_source resiliency = {
    "Compute resiliency", "https://blogs.msdn.microsoft.com/clustering/2015/06/03/"
                          "virtual-machine-compute-resiliency-in-windows-server-2016/"};
static const struct version_source isolated = {
    "Van Hoye 2015", "https://blog.workinghardinit.work/tag/vm-compute-resiliency/"};
static const struct version_source savill = {"Savill, Mastering Windows Server 2016 Hyper-V", NULL};
static const struct version_source storage = {"Storage resiliency",
                                              "http://innovativeii.com/vm-storage-resiliency/"};
static const struct version_source shutdown = {
    "Posey 2014", "https://techgenix.com/taking-fresh-look-hyper-v-clusters-part2/"};
static const struct version_source drain = {
    "How VMs are moved", "https://techcommunity.microsoft.com/t5/failover-clustering/"
                         "configuring-how-vms-are-moved-when-a-node-is-drained/ba-p/371848"};
static const struct version_source volumes = {
    "Shared volumes",
    "https://learn.microsoft.com/windows-server/failover-clustering/failover-cluster-csvs"};
static const struct version_source direct_backup = {"Finn 2012", "https://aidanfinn.com/?p=12844"};
static const struct version_source balancing = {
    "Load balancing",
    "https://learn.microsoft.com/windows-server/failover-clustering/vm-load-balancing-deep-dive"};
static const struct version_source parallel = {
    "Parallel migrations",
    "https://techcommunity.microsoft.com/t5/failover-clustering/"
    "new-cluster-wide-control-for-virtual-machine-live-migrations-in/ba-p/3709680"};
static const struct version_source compression = {
    "Armstrong 2013", "https://blogs.msdn.microsoft.com/virtual_pc_guy/2013/10/29/"
                      "faster-live-migration-with-compression-in-windows-server-2012-r2/"};
static const struct version_source performance_options = {"Finn 2013",
                                                          "https://aidanfinn.com/?p=14907"};
static const struct version_source fast_networks = {"fitted",
                                                    "../internals/validation.md#fast-networks"};
static const struct version_source finn = {"fitted to Finn 2012", "https://aidanfinn.com/?p=12228"};
static const struct version_source networks = {
    "Armstrong 2014", "https://blogs.msdn.microsoft.com/virtual_pc_guy/2014/03/11/"
                      "protected-networks-in-windows-server-2012-r2/"};
static const struct version_source heartbeat = {
    "KB 2913486", "https://learn.microsoft.com/troubleshoot/windows-server/high-availability/"
                  "corrupted-memory-dump-file"};
static const struct version_source retry = {"Resource properties",
                                            "https://learn.microsoft.com/previous-versions/windows/"
                                            "desktop/mscs/resources-retryperiodonfailure"};
static const struct version_source transfers = {
    "KB 2767928", "https://learn.microsoft.com/troubleshoot/windows-server/virtualization/"
                  "feature-performance-optimization-hyper-v-replica"};
static const struct version_source replica = {
    "Replication settings",
    "https://learn.microsoft.com/windows/win32/hyperv_v2/msvm-replicationsettingdata"};
static const struct version_source new_replica = {
    "New in Replica", "https://learn.microsoft.com/virtualization/community/team-blog/2013/"
                      "20131022-whats-new-in-hyper-v-replica-in-windows-server-2012-r2"};
static const struct version_source resize = {
    "Online resize",
    "https://learn.microsoft.com/virtualization/community/team-blog/2013/"
    "20131114-online-resize-of-virtual-disks-attached-to-replicating-virtual-machines"};
static const struct version_source policies = {
    "Failover policies", "https://blogs.msdn.com/b/clustering/archive/2010/12/14/10104402.aspx"};
static const struct version_source sites = {"Van Hoye on sites",
                                            "https://blog.workinghardinit.work/tag/csv/"};
static const struct version_source repair_jobs = {
    "Server maintenance",
    "https://docs.microsoft.com/en-us/windows-server/storage/storage-spaces/maintain-servers"};
static const struct version_source finer_repair = {
    "Storage in 2022", "https://techcommunity.microsoft.com/t5/storage-at-microsoft/"
                       "storage-innovations-in-windows-server-2022/bc-p/2734342"};
static const struct version_source retirement = {
    "Errors on physical disks",
    "https://social.technet.microsoft.com/wiki/contents/articles/"
    "17947.how-storage-spaces-responds-to-errors-on-physical-disks.aspx"};
static const struct version_source failed_volume = {
    "Volume goes offline",
    "https://learn.microsoft.com/troubleshoot/windows-server/high-availability/"
    "csv-offline-after-component-goes-offline-during-active-io"};
static const struct version_source offline = {
    "Settings of a VM", "https://learn.microsoft.com/previous-versions/windows/it-pro/"
                        "windows-server-2008-R2-and-2008/dd834728(v=ws.11)"};
static const struct version_source automatic = {
    "Brown 2008",
    "https://learn.microsoft.com/archive/blogs/taylorb/"
    "hyper-v-wmi-configuring-automatic-startupshutdownrecovery-actions-for-virtual-machines"};
static const struct version_source storage_moves = {
    "Savill on storage migration",
    "http://www.itprotoday.com/windows-8/windows-server-2012-storage-live-migration"};
static const struct version_source compatibility = {
    "Processor compatibility",
    "https://learn.microsoft.com/windows-server/virtualization/hyper-v/manage/"
    "dynamic-processor-compatibility-mode"};
static const struct version_source new_2022 = {
    "New in 2022", "https://argonsys.com/microsoft-cloud/library/"
                   "new-features-of-windows-server-2022-failover-clustering/"};
static const struct version_source thresholds_2019 = {
    "Cluster settings for SQL Server", "https://learn.microsoft.com/azure/azure-sql/"
                                       "virtual-machines/windows/hadr-cluster-best-practices"};
static const struct version_source offline_backup = {
    "Veeam on offline backup",
    "https://helpcenter.veeam.com/docs/backup/hyperv/offline_backup.html"};
static const struct version_source heartbeat_default = {
    "a case of 2015", "http://vniklas.djungeln.se/2015/06/04/"
                      "hyper-v-cluster-heartbeat-for-mdt-ref-vm-goes-bananas-or/"};
static const struct version_source resize_formats = {
    "Resizing overview", "https://technet.microsoft.com/library/dn282286.aspx"};
static const struct version_source low_space = {
    "KB 2486243", "https://learn.microsoft.com/troubleshoot/windows-server/virtualization/"
                  "virtual-machines-enter-paused-state-low-disk-free"};
static const struct version_source blackout = {
    "Event 20415",
    "https://ramprasadtech.com/hyper-v-live-migration-terms-brownout-blackout-and-dirty-pages/"};
static const struct version_source reserve = {
    "Vredevoort 2012", "http://www.hyper-v.nu/archives/hvredevoort/2012/10/"
                       "intelligent-automatic-paging-file-setting-in-windows-server-2012-hyper-v/"};
static const struct version_source state_files = {
    "BIN files",
    "https://thefullcircle.com/2019/04/10/hyper-v-bin-file-removal-and-reclaiming-storage-space/"};
static const struct version_source missing_file = {
    "Event 12010", "https://github.com/jamesstringer90/appsandbox/discussions/237"};
static const struct version_source checkpoints = {
    "Types of checkpoints", "https://learn.microsoft.com/windows-server/virtualization/hyper-v/"
                            "manage/choose-between-standard-or-production-checkpoints-in-hyper-v"};
static const struct version_source live_merge = {
    "Robbins 2012", "https://mikefrobbins.com/2012/08/14/"
                    "hyper-v-live-merge-snapshot-feature-in-windows-server-2012/"};
static const struct version_source exports = {
    "ExportSystemDefinition",
    "https://learn.microsoft.com/previous-versions/windows/desktop/clushyperv/"
    "msvm-virtualsystemmanagementservice-exportsystemdefinition"};
static const struct version_source wait_delay = {
    "Cluster properties", "https://learn.microsoft.com/previous-versions/windows/desktop/mscs/"
                          "clusters-clustergroupwaitdelay"};
static const struct version_source start_order = {
    "Start ordering",
    "https://www.veeam.com/blog/cluster-group-stat-ordering-windows-server-2016.html"};
static const struct version_source start_sets = {
    "Sets for start ordering", "https://techcommunity.microsoft.com/t5/failover-clustering/"
                               "failover-clustering-sets-for-start-ordering/ba-p/372105"};
static const struct version_source maintenance = {
    "Savill on maintenance mode",
    "http://windowsitpro.com/windows/"
    "q-whats-difference-between-redirected-access-and-maintenance-mode-cluster-shared-volume-csv"};
static const struct version_source updating = {
    "Cluster-Aware Updating", "https://learn.microsoft.com/windows-server/failover-clustering/"
                              "cluster-aware-updating-options"};
static const struct version_source mpio = {
    "MPIO timers", "https://learn.microsoft.com/previous-versions/windows/it-pro/"
                   "windows-server-2008-R2-and-2008/ee619749(v=ws.10)"};
static const struct version_source pve_manager = {"Proxmox VE's manager",
                                                  "https://github.com/proxmox/pve-manager"};
static const struct version_source ha_manager = {"Proxmox VE",
                                                 "https://github.com/proxmox/pve-ha-manager"};
static const struct version_source task_logs = {
    "task logs of Proxmox VE", "../concepts/accuracy.md#the-task-logs-of-proxmox-ve"};

/* Each row lists its defaults in this order: without a version, 2008 R2, 2012, 2012 R2, 2016,
 * 2019, 2022, 2025, Proxmox VE. */
const struct version_row version_rows[] = {
    /* ---- heartbeats and votes ---- */
    {"clusters",
     "heartbeat.threshold",
     "SameSubnetThreshold",
     {NULL, "5", "5", "10", "10", "20", "20", "20"},
     .range = {SCENARIO_VERSION_2008_R2, "3", "10"},
     .source = &thresholds,
     .also = &thresholds_2019,
     .test = "heartbeats"},
    {"clusters",
     "heartbeat.cross-subnet-threshold",
     "CrossSubnetThreshold",
     {NULL, "5", "5", "20", "20", "20", "20", "20"},
     .range = {SCENARIO_VERSION_2008_R2, "3", "20"},
     .source = &latency,
     .test = "heartbeats-across-subnets"},
    {"clusters", "heartbeat.interval", "SameSubnetDelay",
     .range = {SCENARIO_VERSION_2025, "250ms", "2s"}, .source = &delay, .test = "heartbeats"},
    {"clusters",
     "heartbeat.reports-crash",
     NULL,
     {NULL, "true", "true", "true", "true", "true", "true", "true"},
     .ours = "that the others notice it at once",
     .source = &resiliency,
     .test = "service-crashes"},
    {"clusters",
     "quorum",
     "DynamicQuorum",
     {"static", "static", "dynamic-nodes", "dynamic", "dynamic", "dynamic", "dynamic", "dynamic",
      "static"},
     .new_words = {{"dynamic-nodes", SCENARIO_VERSION_2012}, {"dynamic", SCENARIO_VERSION_2012_R2}},
     .source = &new_2012_r2,
     .test = "votes"},
    {"clusters", "loses-ties", "LowerQuorumPriorityNodeID", .since = SCENARIO_VERSION_2012_R2,
     .source = &new_2012_r2, .test = "refused"},
    {"clusters", "preferred-site", "PreferredSite", .since = SCENARIO_VERSION_2016,
     .source = &new_2016, .test = "refused"},
    /* ---- nodes without quorum ---- */
    {"clusters",
     "isolation",
     "ResiliencyDefaultPeriod",
     {NULL, NULL, NULL, NULL, "4min", "4min", "4min", "4min", "55s"},
     .since = SCENARIO_VERSION_2016,
     .source = &resiliency,
     .also = &ha_manager,
     .test = "isolation"},
    {"clusters",
     "when-isolated",
     NULL,
     {NULL, NULL, NULL, NULL, "pause", "pause", "pause", "pause"},
     .source = &isolated,
     .test = "isolation"},
    {"clusters",
     "quarantine.threshold",
     "QuarantineThreshold",
     {NULL, NULL, NULL, NULL, "3", "3", "3", "3"},
     .since = SCENARIO_VERSION_2016,
     .source = &resiliency,
     .test = "quarantine"},
    {"clusters",
     "quarantine.keeps-vote",
     NULL,
     {NULL, NULL, NULL, NULL, "false", "false", "false", "false"},
     .source = &savill,
     .test = "quarantine"},
    {"vms", "failover.isolation", "ResiliencyPeriod", .since = SCENARIO_VERSION_2016,
     .source = &savill, .test = "isolation-of-a-vm"},
    {"clusters",
     "without-quorum",
     NULL,
     {NULL, "turn-off", "turn-off", "turn-off", "turn-off", "turn-off", "turn-off", "turn-off",
      "reset"},
     .source = &savill,
     .also = &ha_manager,
     .test = "without-quorum"},
    /* ---- shared volumes ---- */
    {"clusters",
     "volumes.needs-coordinator",
     NULL,
     {NULL, "true", "true", "true", "true", "true", "true", "true"},
     .source = &volumes,
     .test = "coordinator"},
    {"clusters",
     "spread-volumes",
     NULL,
     {NULL, "false", "false", "true", "true", "true", "true", "true"},
     .source = &volumes,
     .test = "coordinator"},
    {"clusters",
     "multichannel",
     "SMB Multichannel",
     {NULL, "false", "true", "true", "true", "true", "true", "true"},
     .source = &volumes,
     .test = "multichannel"},
    {"clusters",
     "pool.retire-after",
     NULL,
     {NULL, "1min", "1min", "1min", "1min", "1min", "1min", "1min"},
     .source = &retirement,
     .ours = "the time",
     .test = "rebuild"},
    {"clusters",
     "pool.region",
     NULL,
     {NULL, "256MiB", "256MiB", "256MiB", "256MiB", "256MiB", NULL, NULL},
     .source = &repair_jobs,
     .also = &finer_repair,
     .ours = "to infer it from jobs of 2016, two of whose three totals are whole slabs, and the "
             "size of the finer regions of 2022",
     .test = "repair"},
    {"clusters",
     "volumes.pause-after",
     NULL,
     {NULL, "1min", "1min", "1min", "1min", "1min", "1min", "1min"},
     .source = &savill,
     .ours = "the minute, as long as a guest waits for its disk",
     .test = "storage-outage"},
    {"clusters",
     "volumes.pause-limit",
     "AutomaticCriticalErrorActionTimeout",
     {NULL, "0s", "0s", "0s", "30min", "30min", "30min", "30min"},
     .since = SCENARIO_VERSION_2016,
     .source = &storage,
     .test = "storage-outage"},
    {"clusters",
     "share-pause-limit",
     "AutomaticCriticalErrorActionTimeout",
     {NULL, "0s", "0s", "0s", "30min", "30min", "30min", "30min"},
     .since = SCENARIO_VERSION_2016,
     .source = &storage,
     .test = "share-outage"},
    {"clusters",
     "volumes.after-limit",
     NULL,
     {NULL, NULL, NULL, NULL, NULL, NULL, NULL, "stay-off"},
     .source = &failed_volume,
     .test = "storage-outage"},
    {"clusters",
     "volumes.retry-after",
     "RetryPeriodOnFailure",
     {NULL, "1h", "1h", "1h", "10min", "10min", "10min", "15min"},
     .source = &retry,
     .also = &failed_volume,
     .ours = "that the first restarts have failed after `pause-after`, and the 10 min, which a "
             "cluster of 2022 reports in the tests of Prometheus' exporter for Windows",
     .test = "volume-retry"},
    {"nodes",
     "lun-removal",
     "PDORemovePeriod",
     {NULL, "20s", "20s", "20s", "20s", "20s", "20s", "20s"},
     .source = &mpio,
     .ours = "that the LUN is back with its first path",
     .test = "lun-removal"},
    {"clusters",
     "volumes.pause-below",
     NULL,
     {NULL, "200MB", "200MB", "200MB", "0B", "0B", "0B", "0B"},
     .source = &savill,
     .test = "full-volume"},
    {"clusters",
     "volumes.after-full",
     NULL,
     {NULL, "stay-paused", "stay-paused", "stay-paused", "stay-paused", "stay-paused",
      "stay-paused", "stay-paused"},
     .source = &savill,
     .test = "full-volume"},
    {"clusters",
     "volumes.backup-redirects",
     NULL,
     {NULL, "true", "false", "false", "false", "false", "false", "false"},
     .source = &direct_backup,
     .test = "backup"},
    {"clusters",
     "volumes.backup-saves",
     NULL,
     {NULL, "true", "true", "true", "false", "false", "false", "false"},
     .source = &offline_backup,
     .test = "backup-saves"},
    {"clusters",
     "volumes.maintenance",
     NULL,
     {NULL, "shut-down", "shut-down", "shut-down", "shut-down", "shut-down", "shut-down",
      "shut-down"},
     .source = &maintenance,
     .ours = "to shut down a VM that Windows would save",
     .test = "maintenance"},
    {"vms",
     "state-file",
     NULL,
     {NULL, "always", "if-saved", "if-saved", "if-saved", "if-saved", "if-saved", "if-saved"},
     .source = &state_files,
     .test = "state-file"},
    {"clusters",
     "failover.follow-volume",
     "storage affinity",
     {NULL, NULL, NULL, NULL, "1min", "1min", "1min", "1min"},
     .since = SCENARIO_VERSION_2016,
     .source = &sites,
     .test = "volume-site"},
    /* ---- shutdown, drain and migration ---- */
    {"clusters",
     "procedure",
     NULL,
     {NULL, "windows", "windows", "windows", "windows", "windows", "windows", "windows"},
     .source = &updating,
     .ours = "the same in 2008-r2, which has no Cluster-Aware Updating",
     .test = "procedure"},
    {"clusters",
     "on-shutdown",
     "DrainOnShutdown",
     {NULL, "save", "save", "migrate", "migrate", "migrate", "migrate", "migrate"},
     .since = SCENARIO_VERSION_2012_R2,
     .source = &shutdown,
     .test = "shutdown"},
    {"vms",
     "failover.offline-action",
     "OfflineAction",
     {NULL, "save", "save", "save", "save", "save", "save", "save"},
     .source = &offline,
     .test = "saved"},
    {"vms",
     "starts-with-node",
     "AutomaticStartAction",
     {NULL, "true", "true", "true", "true", "true", "true", "true"},
     .source = &automatic,
     .test = "host-restarts"},
    {"vms",
     "stop-action",
     "AutomaticStopAction",
     {NULL, "save", "save", "save", "save", "save", "save", "save", "shut-down"},
     .source = &automatic,
     .also = &pve_manager,
     .test = "host-shuts-down"},
    {"clusters",
     "failover.live-from",
     "MoveTypeThreshold",
     {NULL, NULL, "medium", "low", "low", "low", "low", "low"},
     .since = SCENARIO_VERSION_2012,
     .source = &drain,
     .ours = "`low` from 2012-r2, as the source covers only 2012",
     .test = "drain"},
    {"nodes",
     "migration.max-at-once",
     "MaximumVirtualMachineMigrations",
     {NULL, "1", "2", "2", "2", "2", "1", "1"},
     .alone_until = SCENARIO_VERSION_2019,
     .since = SCENARIO_VERSION_2012,
     .source = &parallel,
     .test = "drain"},
    {"nodes", "migration.max-per-pair", "MaximumVirtualMachineMigrations",
     .range = {SCENARIO_VERSION_2008_R2, "1", "1"}, .source = &parallel, .test = "refused"},
    {"nodes",
     "migration.max-storage-moves",
     "MaximumStorageMigrations",
     {NULL, NULL, "2", "2", "2", "2", "2", "2"},
     .since = SCENARIO_VERSION_2012,
     .ours = "the number, and that further moves wait",
     .source = &storage_moves,
     .test = "storage-moves"},
    {"timeline", "move-storage", "storage migration", .since = SCENARIO_VERSION_2012,
     .source = &storage_moves, .test = "refused"},
    {"timeline", "live-migrate.storage", "migration without shared storage",
     .since = SCENARIO_VERSION_2012, .source = &storage_moves, .test = "refused"},
    {"vms", "disks.as", "VHDX",
     .new_words = {{"vhdx", SCENARIO_VERSION_2012}, {"fixed-vhdx", SCENARIO_VERSION_2012}},
     .source = &storage_moves, .test = "refused"},
    {"nodes",
     "migration.unfit-target",
     NULL,
     {NULL, "refuse", "refuse", "refuse", "refuse", "refuse", "refuse", "refuse"},
     .source = &compatibility,
     .test = "unfit-target"},
    {"nodes",
     "migration.compress",
     "VirtualMachineMigrationPerformanceOption",
     {NULL, NULL, NULL, "4", "4", "4", "4", "4"},
     .since = SCENARIO_VERSION_2012_R2,
     .source = &compression,
     .ours = "the number of threads",
     .test = "migration"},
    {"nodes",
     "migration.compress-rate",
     NULL,
     {NULL, NULL, NULL, "350MB/s", "350MB/s", "350MB/s", "350MB/s", "350MB/s"},
     .source = &performance_options,
     .ours = "the rate, which is fitted to QEMU's zstd",
     .test = "fast-migration"},
    {"nodes", "migration.transport", "VirtualMachineMigrationPerformanceOption",
     .new_words = {{"smb", SCENARIO_VERSION_2012_R2}}, .source = &performance_options,
     .test = "fast-migration"},
    {"nodes",
     "migration.page-cost",
     NULL,
     {NULL, "8us", "8us", "4500ns", "2us", "2us", "2us", "2us"},
     .source = &fast_networks,
     .ours = "to borrow the cost from other products from 2016 on; a node's `cpu` goes first",
     .test = "fast-migration"},
    {"nodes",
     "migration.setup",
     NULL,
     {NULL, "2600ms", "2600ms", "2600ms", "2600ms", "2600ms", "2600ms", "2600ms", "4s"},
     .source = &finn,
     .also = &task_logs,
     .test = "migration"},
    {"nodes",
     "migration.switch-over",
     NULL,
     {NULL, "500ms", "500ms", "500ms", "500ms", "500ms", "500ms", "500ms"},
     .source = &blackout,
     .ours = "the half second, after two such events of 2017 that log 0.5 and 0.6 s",
     .test = "migration"},
    {"nodes",
     "migration.clean-up",
     NULL,
     {NULL, "100ms", "100ms", "100ms", "100ms", "100ms", "100ms", "100ms", "3s"},
     .source = &finn,
     .also = &task_logs,
     .test = "migration"},
    {"nodes",
     "migration.spacing",
     NULL,
     {NULL, "900ms", "900ms", "900ms", "900ms", "900ms", "900ms", "900ms"},
     .source = &finn,
     .test = "drain"},
    /* ---- what a cluster does automatically ---- */
    {"vms",
     "failover.protected-networks",
     "ClusterMonitored",
     {NULL, NULL, NULL, "true", "true", "true", "true", "true"},
     .since = SCENARIO_VERSION_2012_R2,
     .source = &networks,
     .test = "protected-network"},
    {"clusters",
     "failover.network-check",
     NULL,
     {NULL, NULL, NULL, "1min", "1min", "1min", "1min", "1min"},
     .source = &networks,
     .test = "protected-network"},
    {"vms",
     "failover.heartbeat-timeout",
     "CheckHeartbeat",
     {NULL, NULL, "1min", "1min", "1min", "1min", "1min", "1min"},
     .source = &heartbeat,
     .also = &heartbeat_default,
     .ours = "2012 as the first version that has it on",
     .test = "guest-hangs"},
    {"vms",
     "failover.retry-after",
     "RetryPeriodOnFailure",
     {NULL, "1h", "1h", "1h", "1h", "1h", "1h", "1h"},
     .source = &retry,
     .test = "retry"},
    {"vms",
     "failover.restarts",
     NULL,
     {[SCENARIO_VERSION_PROXMOX] = "1000000"},
     .source = &ha_manager,
     .test = "proxmox-restarts"},
    {"vms", "failover.priority", "Priority", .since = SCENARIO_VERSION_2012, .source = &drain,
     .test = "refused"},
    {"clusters",
     "failover.preemption",
     "Priority",
     {NULL, "false", "true", "true", "true", "true", "true", "true"},
     .since = SCENARIO_VERSION_2012,
     .source = &drain,
     .test = "preemption"},
    {"clusters",
     "failover.place-by",
     NULL,
     {NULL, "fewest-vms", NULL, NULL, NULL, NULL, NULL, NULL},
     .source = &policies,
     .test = "placement"},
    {"clusters",
     "failover.starts-at-once",
     NULL,
     {NULL, "32", NULL, NULL, NULL, NULL, NULL, NULL},
     .source = &policies,
     .test = "boot-storm"},
    {"vms", "failover.start-after", "start order", .since = SCENARIO_VERSION_2016,
     .source = &new_2016, .test = "refused"},
    {"clusters",
     "failover.starts-needed",
     "start order",
     {NULL, NULL, NULL, NULL, "true", "true", "true", "true"},
     .since = SCENARIO_VERSION_2016,
     .source = &start_order,
     .test = "start-order"},
    {"clusters",
     "failover.start-delay",
     "StartupDelay",
     {NULL, NULL, NULL, NULL, "20s", "20s", "20s", "20s"},
     .since = SCENARIO_VERSION_2016,
     .source = &start_sets,
     .ours = "to wait for the `boot-time` as well",
     .test = "start-order"},
    {"clusters",
     "failover.start-wait",
     "ClusterGroupWaitDelay",
     {NULL, NULL, "2min", "2min", "2min", "2min", "2min", "2min"},
     .since = SCENARIO_VERSION_2012,
     .range = {SCENARIO_VERSION_2025, "0s", "1h"},
     .source = &wait_delay,
     .test = "cold-start"},
    {"vms", "failover.affinity", "affinity rules", .since = SCENARIO_VERSION_2022,
     .source = &new_2022, .test = "refused"},
    {"clusters",
     "balance.mode",
     "AutoBalancerMode",
     {"none", "none", "none", "none", "move", "move", "move", "move", "none"},
     .since = SCENARIO_VERSION_2016,
     .implied = true,
     .source = &balancing,
     .test = "balance"},
    {"clusters",
     "balance.every",
     NULL,
     {NULL, NULL, NULL, NULL, "10s", "10s", "10s", "10s"},
     .source = &balancing,
     .ours = "the 10 s between two moves",
     .test = "balance"},
    {"clusters",
     "balance.window",
     NULL,
     {NULL, NULL, NULL, NULL, "5min", "5min", "5min", "5min"},
     .source = &balancing,
     .test = "balance-window"},
    {"clusters",
     "balance.rest",
     NULL,
     {NULL, NULL, NULL, NULL, "30min", "30min", "30min", "30min"},
     .source = &balancing,
     .test = "balance"},
    /* ---- memory ---- */
    {"nodes",
     "overcommit",
     NULL,
     {[SCENARIO_VERSION_PROXMOX] = "true"},
     .source = &ha_manager,
     .test = "proxmox-overcommits"},
    {"nodes",
     "reserve.size",
     "MemoryReserve",
     {NULL, "384MiB", "384MiB", "384MiB", "384MiB", "384MiB", "384MiB", "384MiB"},
     .implied = true,
     .source = &reserve,
     .test = "reserve"},
    {"nodes",
     "reserve.share",
     "MemoryReserve",
     {NULL, "6.25%", "3%", "3%", "1%", "1%", "1%", "1%"},
     .implied = true,
     .source = &reserve,
     .ours = "the 1%, as later versions decide by a rule that is not published",
     .test = "reserve"},
    /* ---- snapshots ---- */
    {"vms",
     "snapshots.type",
     "CheckpointType",
     {NULL, NULL, NULL, NULL, "production", "production", "production", "production"},
     .since = SCENARIO_VERSION_2016,
     .source = &checkpoints,
     .test = "checkpoints"},
    {"vms",
     "snapshots.live-merge",
     "live merge",
     {NULL, "false", NULL, NULL, NULL, NULL, NULL, NULL},
     .since = SCENARIO_VERSION_2012,
     .source = &live_merge,
     .test = "live-merge"},
    {"vms",
     "snapshots.live-export",
     "live export",
     {NULL, "false", "false", NULL, NULL, NULL, NULL, NULL},
     .since = SCENARIO_VERSION_2012_R2,
     .source = &exports,
     .ours = "2012-r2 as the first version that has it",
     .test = "live-export"},
    /* ---- disks ---- */
    {"vms",
     "starts-without-disk",
     NULL,
     {NULL, "false", "false", "false", "false", "false", "false", "false"},
     .source = &missing_file,
     .ours = "to treat a disk like the missing ISO of that log, and to try no other node",
     .test = "missing-disk"},
    {"vms",
     "when-full",
     NULL,
     {NULL, "pause", "pause", "pause", "pause", "pause", "pause", "pause"},
     .source = &low_space,
     .also = &savill,
     .test = "full-disk"},
    {"vms",
     "online-resize",
     "online resize",
     {NULL, "none", "none", "vhdx", "vhdx", "vhdx", "vhdx", "vhdx"},
     .since = SCENARIO_VERSION_2012_R2,
     .source = &resize,
     .also = &resize_formats,
     .test = "online-resize"},
    /* ---- replicas ---- */
    {"vms", "replica", "Hyper-V Replica", .since = SCENARIO_VERSION_2012, .source = &replica,
     .test = "refused"},
    {"vms", "replica.every", "ReplicationFrequencySec", .since = SCENARIO_VERSION_2012_R2,
     .source = &new_replica, .test = "refused"},
    {"vms", "replica.points", "RecoveryHistory", .range = {SCENARIO_VERSION_2012, "0", "16"},
     .source = &new_replica, .test = "refused"},
    {"vms", "replica.extend", "extended replication", .since = SCENARIO_VERSION_2012_R2,
     .source = &new_replica, .test = "refused"},
    {"nodes",
     "replica.max-transfers",
     "MaximumActiveTransfers",
     {NULL, NULL, "3", "3", "3", "3", "3", "3"},
     .range = {SCENARIO_VERSION_2025, "1", "1024"},
     .source = &transfers,
     .test = "replica-transfers"},
    {"vms",
     "replica.resync.from",
     "AutoResynchronizeIntervalStart",
     {NULL, NULL, "18.5h", "18.5h", "18.5h", "18.5h", "18.5h", "18.5h"},
     .source = &replica,
     .test = "resync"},
    {"vms",
     "replica.resync.for",
     "AutoResynchronizeIntervalEnd",
     {NULL, NULL, "11.5h", "11.5h", "11.5h", "11.5h", "11.5h", "11.5h"},
     .source = &replica,
     .test = "resync"},
    {0},
};
