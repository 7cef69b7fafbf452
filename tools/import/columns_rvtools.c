/* tools/import/columns_rvtools.c - the decision for each table and column of RVTools.
 *
 * Each column is listed under the name that RVTools displays. After '|' follows the name that
 * RVTools writes with -DBColumnNames, if its letters differ. Sizes are in MiB, even where a
 * title says MB. */
#include "tools/import/columns.h"
#include "tools/import/readers.h"

#define VM_NAME "VM|VMName"
#define SERVER_COLUMN                                                                              \
    MAPPED("VI SDK Server|SDKServer", FIELD_SERVER, "Tells apart things of one name")
#define NO_SHARES     "VMs compete as equals here"
#define ONE_LAN       "all VMs are on one LAN here"
#define ONE_NIC       "each host has one NIC on each network here"
#define NO_SHAPING    "no traffic is limited here"
#define GUESSED_PATHS "each host has two paths over iSCSI here"
#define NO_DEVICES    "it migrates freely here"

/* clang-format off */
const struct column_rule rvtools_vm_columns[] = {
    MAPPED(VM_NAME, FIELD_NAME, "The VM"),
    MAPPED("VM UUID|UUID", FIELD_ID, "Tells apart VMs of one name"),
    MAPPED("VM ID|Object ID", FIELD_OBJECT, "Tells apart VMs of one name"),
    SERVER_COLUMN,
    MAPPED("Host|HostName", FIELD_HOST, "`node`"),
    MAPPED("Template", FIELD_TEMPLATE, "A template is left out"),
    MAPPED("SRM Placeholder", FIELD_PLACEHOLDER, "A placeholder is left out"),
    NO_BEARING("Powerstate;Datacenter;Cluster;Folder;Folder ID;Resource pool;vApp;Annotation|Notes;"
               "OS according to*|OS|OSTools;VMRef;VI SDK UUID|SDKUUID|InstanceUUID;Internal Sort Column|SortColumn",
               "They describe the VM, or repeat vInfo"),
    {0},
};

const struct column_rule rvtools_other_columns[] = {
    SERVER_COLUMN,
    NO_BEARING("Host|HostName;Datacenter;Cluster;Config status;Object ID;VI SDK UUID|SDKUUID|InstanceUUID",
               "They only say where the row belongs"),
    {0},
};

static const struct column_rule vhost[] = {
    MAPPED("Host|Name", FIELD_NAME, "The node"),
    MAPPED("Cluster", FIELD_CLUSTER, "The cluster of which it is a node"),
    MAPPED("Datacenter", FIELD_DATACENTER, "Tells apart clusters of one name"),
    MAPPED("# Memory|MemorySize|Memory", FIELD_MEMORY, "`memory`"),
    MAPPED("# Cores|NumCpuCores", FIELD_CPUS, "`cores`"),
    MAPPED("CPU Model", FIELD_PROCESSOR, "`cpu`"),
    MAPPED("Max EVC|MaxEVCModeKey", FIELD_BEST_EVC, "`cpu`, if the model is unknown"),
    MAPPED("Current EVC|CurrentEVCModeKey", FIELD_EVC, "`guest.compatible` of its VMs"),
    MAPPED("# VMs|VMs", FIELD_COUNT, "Finds hosts that vInfo calls otherwise"),
    MARKED(TOPIC_HOST_STATE, "in Maintenance Mode;in Quarantine Mode", "False", "the host takes VMs here"),
    MARKED(TOPIC_DEVICES, "VMotion support|VmotionSupported;Storage VMotion support|StorageVmotionSupported", "True",
           "the host can migrate here"),
    MARKED(TOPIC_QUORUM, "vSAN Fault Domain Name", "", "all hosts are at one site here"),
    MARKED(TOPIC_PLACEMENT, "Memory Tiering Type", "noTiering;none", "all its memory is alike here"),
    MARKED(TOPIC_PLACEMENT, "VM Memory Swapped|VMSwappedMemory;VM Memory Ballooned|VMBalloonedMemory", "0",
           "its VMs have all their memory here"),
    NO_BEARING("Compliance Check State;Speed|CpuMhz;HT Available;HT Active;# CPU|NumCpu;Cores per CPU;"
               "CPU usage %|OverallCpuUsage;Memory usage %|OverallMemoryUsage;Console|ServiceConsoleReserved;"
               "# NICs|NumNics;# HBAs|NumHBAs;# VMs total|VMsTotal;VMs per Core;# vCPUs|vCPUs;vCPUs per Core;vRAM;"
               "VM Used memory;Assigned License(s);ATS Heartbeat;ATS Locking;"
               "Current CPU power man. policy|CurrentPolicy;Supported CPU power man.|HardwareSupport;Host Power Policy*;"
               "ESX Version|FullName;Boot time;DNS Servers;DHCP;Domain|DomainName;Domain List|SearchDomains;"
               "DNS Search Order;NTP Server(s);NTPD running|NTPD;Time Zone*|TZDescription|TZName;GMT Offset|TZOffset;"
               "Vendor;Model;Serial number;Service tag;OEM specific string;BIOS*;Certificate*;AutoDeploy*;UUID",
               "They describe the host, or follow from its hardware and its VMs"),
    {0},
};

static const struct column_rule vinfo[] = {
    MAPPED("Cluster", FIELD_CLUSTER, "`cluster`"),
    MAPPED("Datacenter", FIELD_DATACENTER, "Tells apart clusters of one name"),
    MAPPED("Powerstate", FIELD_STATE, "`running`"),
    MAPPED("CPUs", FIELD_CPUS, "`vcpus`"),
    MAPPED("Memory", FIELD_MEMORY, "`memory`"),
    MAPPED("Total disk capacity|Provisioned", FIELD_CAPACITY, "The size of its disk, without vDisk"),
    MAPPED("In Use", FIELD_USED, "`used` of its disks"),
    MAPPED("Disks|NumVirtualDisks", FIELD_COUNT, "A note, if vDisk has fewer"),
    MAPPED("Path", FIELD_PATH, "The volume of its disk, without vDisk"),
    MAPPED("HA Restart Priority", FIELD_PRIORITY, "`failover.priority`"),
    MAPPED("Cluster rule(s)|ClusterRule", FIELD_RULE_KINDS,
           "`failover.anti-affinity` or `failover.affinity`; other and further rules are marked"),
    MAPPED("Cluster rule name(s)|ClusterRuleName", FIELD_RULE_NAMES, "The class of that rule"),
    MAPPED("min Required EVC Mode Key", FIELD_EVC, "`guest.compatible`, if it is not the mode of its host"),
    MARKED(TOPIC_HOST_STATE, "Connection state", "connected", "it is in order here"),
    MARKED(TOPIC_STORAGE_SETTINGS, "Consolidation Needed", "False", "each disk is one file here"),
    MARKED(TOPIC_FAILOVER, "FT State|FaultToleranceState", "notConfigured", "it has no second instance here, and boots after a failure"),
    MARKED(TOPIC_SHARES, "Latency Sensitivity", "normal", "it has no cores of its own here"),
    MARKED(TOPIC_DEVICES, "Fixed Passthru HotPlug", "False", NO_DEVICES),
    MARKED(TOPIC_FAILOVER, "HA Isolation Response", "none;clusterIsolationResponse", "the cluster's `isolation` decides here"),
    MARKED(TOPIC_FAILOVER, "HA VM Monitoring|VMmonitoring", "vmMonitoringDisabled", "`failover.heartbeat-timeout` decides here"),
    MARKED(TOPIC_START, "Boot delay", "0", "`boot-time` is a guess without it"),
    MARKED(TOPIC_FAILOVER, "Vm Failover In Progress", "False", "it is at rest here"),
    MARKED(TOPIC_NETWORK_SETTINGS, "Network #2|Network2;Network #3|Network3;Network #4|Network4;Network #5|Network5;Network #6|Network6;"
           "Network #7|Network7;Network #8|Network8", "", "it has one NIC here"),
    NO_BEARING("Config status;DNS Name|GuestHostName;Guest state;Heartbeat;PowerOn|BootTime;Suspend*;"
               "Creation date|CreateDate;Change Version;Overall Cpu Readiness;Active Memory;NICs;Network #1|Network1;"
               "Op Notification Timeout;EnableUUID;CBT;Primary IP Address;Num Monitors|NumDisplays;Video Ram;"
               "DAS protection;FT*;Unshared;Boot*|InstallBootRequired;Reboot PowerOff;EFI Secure boot;Firmware;"
               "HW*|Version;Log directory;Snapshot directory;Customization Info;Guest Detailed Data;SMBIOS UUID;"
               "VI SDK Server type;VI SDK API Version|VISDKAPI",
               "They describe the guest and its firmware, or are passing readings"),
    {0},
};

static const struct column_rule vcluster[] = {
    MAPPED("Name", FIELD_NAME, "The cluster"),
    MAPPED("NumHosts", FIELD_COUNT, "A warning, if the other tables have another number"),
    CHOICE("DRS enabled", "True", "balance.mode", "False=none"),
    MARKED(TOPIC_PLACEMENT, "DRS default VM behavior", "fullyAutomated", "`balance` decides here"),
    MARKED(TOPIC_PLACEMENT, "DRS vmotion rate", "3", "`balance.above` decides here"),
    MARKED(TOPIC_FAILOVER, "HA enabled|Enabled", "True", "its VMs fail over here"),
    MARKED(TOPIC_FAILOVER, "Host monitoring", "enabled", "its VMs fail over here"),
    MARKED(TOPIC_PLACEMENT, "AdmissionControlEnabled", "False", "nothing is reserved here; `orrery validate` tries the loss of each host"),
    MARKED(TOPIC_FAILOVER, "Failover Level", "0;1", "`orrery validate` tries the loss of one host"),
    MARKED(TOPIC_FAILOVER, "Isolation Response", "none", "`isolation` decides here"),
    MARKED(TOPIC_FAILOVER, "Restart Priority", "medium", "a VM without a priority has `medium` here"),
    MARKED(TOPIC_FAILOVER, "VM Monitoring", "vmMonitoringDisabled", "`failover.heartbeat-timeout` decides here"),
    MARKED(TOPIC_HOST_STATE, "DPM enabled", "False", "all hosts stay on here"),
    NO_BEARING("OverallStatus;numEffectiveHosts;TotalCpu;NumCpuCores;NumCpuThreads;Effective Cpu;TotalMemory;"
               "Effective Memory;Num VMotions;HB Datastore Candidate Policy;Cluster Settings;Max Failures;"
               "Max Failure Window;Failure Interval;Min Up Time;DPM default behavior|DefaultDpmBehavior;"
               "DPM Host Power Action Rate|HostPowerActionRate",
               "They are sums of the hosts, or details of marked settings"),
    {0},
};

static const struct column_rule vpartition[] = {
    MAPPED("Consumed", FIELD_USED, "`used` of its disks, if vInfo lacks it"),
    NO_BEARING("Disk;Disk Key;Capacity;Free|FreeSpace|FreePercentage",
               "vDisk has the sizes of disks"),
    {0},
};

static const struct column_rule vdisk[] = {
    MAPPED("Capacity", FIELD_CAPACITY, "`size`"),
    MAPPED("Thin|ThinProvisioned", FIELD_THIN, "`as`"),
    MAPPED("Path|Disk Path", FIELD_PATH, "`place`; a file that several VMs have counts once"),
    MAPPED("Controller", FIELD_BUS, "`bus`"),
    MAPPED("Raw", FIELD_RAW, "A raw LUN becomes a file on a volume of its own, with a note"),
    MARKED(TOPIC_STORAGE_SETTINGS, "Disk Mode|Mode", "persistent", "it is an ordinary disk here"),
    MARKED(TOPIC_DEVICES, "Sharing mode;Shared Bus|ControllerSharedBus", "sharingNone;noSharing", "no VMs share a disk here"),
    MARKED(TOPIC_STORAGE_SETTINGS, "Write Through", "False", "writes may be cached here"),
    MARKED(TOPIC_STORAGE_SETTINGS, "Level", "normal", NO_SHARES),
    MARKED(TOPIC_STORAGE_SETTINGS, "Reservation;Limit", "0;-1", NO_SHARES),
    NO_BEARING("Disk|Name;Disk Key|Key;Disk UUID;Eagerly Scrub;Split;Shares;Label|ControllerLabel;"
               "SCSI Unit #|SCSICtlrUnitNumber;Unit #|Unit;Raw LUN ID;Raw Comp. Mode",
               "They identify the disk, or are details of marked settings"),
    {0},
};

static const struct column_rule vcpu[] = {
    MAPPED("Overall|OverallCpuUsage", FIELD_LOAD, "`guest.load`"),
    MAPPED("Max|MaxCpuUsage", FIELD_SPEED, "What a `guest.load` of 100% is"),
    MARKED(TOPIC_SHARES, "Level|SharesLevel", "normal", NO_SHARES),
    MARKED(TOPIC_SHARES, "Reservation;Limit|ReservationLimit", "0;-1", NO_SHARES),
    NO_BEARING("CPUs;Sockets;Cores p/s|CoresPerSocket;Shares;Entitlement|StaticCpuEntitlement;"
               "DRS Entitlement|DistributedCpuEntitlement;Hot Add;Hot Remove;Numa Hotadd Exposed",
               "vInfo has the vCPUs, and Level stands for the shares"),
    {0},
};

static const struct column_rule vmemory[] = {
    MARKED(TOPIC_SHARES, "Level|SharesLevel", "normal", NO_SHARES),
    MARKED(TOPIC_PLACEMENT, "Reservation;Limit|ReservationLimit;Swapped|swappedMemory;Ballooned|balloonedMemory", "0;-1",
           "it always has all its memory here"),
    MARKED(TOPIC_PLACEMENT, "Memory Reservation Locked To Max|ReservationLockedToMax", "False", "every VM has all its memory here"),
    NO_BEARING("Size;Overhead;Max|MaxUsage;Consumed|HostMemoryUsage;Consumed Overhead*;Private*;Shared*;"
               "Active|GuestMemoryUsage;Entitlement|staticMemoryEntitlement;"
               "DRS Entitlement|distributedMemoryEntitlement;Shares;Hot Add",
               "vInfo has the size, and the rest are passing readings"),
    {0},
};

static const struct column_rule vnetwork[] = {
    MARKED(TOPIC_DEVICES, "Direct Path IO", "False", NO_DEVICES),
    MARKED(TOPIC_DEVICES, "Adapter", "*vmxnet*;*e1000*;*pcnet*;flexible", "it is an ordinary NIC here"),
    MARKED(TOPIC_NETWORK_SETTINGS, "Starts Connected", "True", "its NIC is connected here"),
    NO_BEARING("NIC label|Nic;Network|Name;Switch;Connected;Mac Address;Type|MacAddressType;"
               "IP Address|IPv? Address|IP?Address",
               "Addresses change no run, and the one LAN is a guess of its own"),
    {0},
};

static const struct column_rule vsnapshot[] = {
    MARKED(TOPIC_STORAGE_SETTINGS, "Name", "", "it has no snapshots here, and each disk is one file"),
    NO_BEARING("Description;Date / time|CreateTime;Filename;Size*;Quiesced;State",
               "Name already marks the snapshot"),
    {0},
};

static const struct column_rule vcd[] = {
    MARKED(TOPIC_DEVICES, "Connected", "False", NO_DEVICES),
    NO_BEARING("Device Node|Label;Starts Connected|Startup;Device Type|Summary",
               "Only a connected device bars a migration"),
    {0},
};

static const struct column_rule vusb[] = {
    MARKED(TOPIC_DEVICES, "Connected", "False", NO_DEVICES),
    NO_BEARING("Device Node|Label;Device Type|Summary;Family;Speed;EHCI enabled;Auto connect;Bus number;Unit number",
               "Only a connected device bars a migration"),
    {0},
};

static const struct column_rule vdatastore[] = {
    MAPPED("Name", FIELD_NAME, "A shared volume or share of each cluster that has disks on it"),
    MAPPED("Capacity", FIELD_CAPACITY, "The size of its LUN"),
    MAPPED("# Hosts|NumberofHosts", FIELD_COUNT, "A note at each VM on a datastore of one host"),
    MAPPED("Type", FIELD_TYPE, "NFS makes it a share of a file server; a note names other types than VMFS"),
    MARKED(TOPIC_PLACEMENT, "Accessible", "True", "all nodes reach it here"),
    MARKED(TOPIC_STORAGE_SETTINGS, "SIOC enabled|SIOCFlag", "False", NO_SHARES),
    MARKED(TOPIC_STORAGE_SETTINGS, "Cluster name", "", "no disk moves by itself here"),
    MARKED(TOPIC_STORAGE_SETTINGS, "# Extents|Extents", "0;1", "it is one LUN here"),
    NO_BEARING("Address;# VMs total|VMsTotal;# VMs|VMs;Provisioned;In Use;Free|FreeSpace|FreePercentage;SIOC Threshold;"
               "Hosts;Cluster capacity;Cluster free space;Block size;Max Blocks;Major Version;Version;"
               "VMFS Upgradeable|VMFSUpgradable;MHA|MultipleHostAccess;URL",
               "They describe the format, or follow from the disks of VMs"),
    {0},
};

static const struct column_rule vnic[] = {
    MAPPED("Host|HostName", FIELD_HOST, "The host"),
    MAPPED("Speed", FIELD_SPEED, "The `rate` of the LAN: that of the fastest NIC of most hosts"),
    MARKED(TOPIC_NETWORK_SETTINGS, "Switch", "", ONE_NIC),
    NO_BEARING("Network Device|Device;Driver;Duplex;MAC;Uplink port;PCI;WakeOn",
               "They describe the adapter, of which only the speed counts"),
    {0},
};

static const struct column_rule vhba[] = {
    MARKED(TOPIC_NETWORK_SETTINGS, "Type", "Block*;*Parallel*;*Serial*;SCSI;SAS;SATA;*PCIe*", GUESSED_PATHS),
    NO_BEARING("Device;Status;Bus;Pci;Driver;Model;WWN|WorldWideName",
               "They describe the adapter, of which only the type counts"),
    {0},
};

static const struct column_rule vmultipath[] = {
    MARKED(TOPIC_NETWORK_SETTINGS, "Policy", "", GUESSED_PATHS),
    MARKED(TOPIC_NETWORK_SETTINGS, "Oper. State|OperationalState;Path ? state", "ok;active;standby", "all paths work here"),
    MARKED(TOPIC_NETWORK_SETTINGS, "Path 3", "", GUESSED_PATHS),
    NO_BEARING("Datastore|DatastoreName;Disk|DiskName;Display name;Path ?;vStorage*;Queue depth;Vendor;Model;Revision;"
               "Level|SCSILevel;Serial #|SerialNumber;UUID",
               "They identify the disk and its paths"),
    {0},
};

#define PORT_POLICY                                                                                     \
    "Promiscuous Mode|AllowPromiscuous;Mac Changes;Forged Transmits;Width|AverageBandwidth;"            \
    "Peak|PeakBandwidth;Burst|BurstSize;Policy;Reverse Policy;Notify Switch*;Rolling Order;"            \
    "Offload|CsumOffload;TSO|TCPSegmentation;Zero Copy Xmit"

static const struct column_rule vswitch[] = {
    MARKED(TOPIC_SPEED, "Traffic Shaping", "False", NO_SHAPING),
    MARKED(TOPIC_SPEED, "MTU", "1500", "`mtu` is 1500B here"),
    NO_BEARING("Switch|Name;# Ports|NumPorts;Free Ports;" PORT_POLICY,
               "They are counts, filters, offloads, or details of marked settings"),
    {0},
};

static const struct column_rule vport[] = {
    MARKED(TOPIC_NETWORK_SETTINGS, "VLAN", "0", ONE_LAN),
    MARKED(TOPIC_SPEED, "Traffic Shaping", "False", NO_SHAPING),
    NO_BEARING("Port Group|Name;Switch;" PORT_POLICY,
               "They are names, filters, offloads, or details of marked settings"),
    {0},
};

static const struct column_rule dvswitch[] = {
    MARKED(TOPIC_PLACEMENT, "Host members", "", "all hosts have all networks here"),
    MARKED(TOPIC_SPEED, "In Traffic Shaping|InTrafficEnabled;Out Traffic Shaping|OutTrafficEnabled", "False", NO_SHAPING),
    MARKED(TOPIC_NETWORK_SETTINGS, "LACP Name", "", ONE_NIC),
    MARKED(TOPIC_SPEED, "Max MTU", "1500", "`mtu` is 1500B here"),
    NO_BEARING("Switch;Name;Vendor;Version;ProductInfo*;Description;Created|CreateTime;Max Ports;# Ports|NumPorts;"
               "# VMs|NumVms;In Avg;In Peak;In Burst;InTraffic*;Out Avg;Out Peak;Out Burst;OutTraffic*;CDP*;LACP*;"
               "Contact*;Admin Name",
               "They describe the switch, or are details of marked settings"),
    {0},
};

static const struct column_rule dvport[] = {
    MARKED(TOPIC_NETWORK_SETTINGS, "VLAN", "0", ONE_LAN),
    MARKED(TOPIC_NETWORK_SETTINGS, "Blocked", "False", "no port is blocked here"),
    MARKED(TOPIC_SPEED, "In Traffic Shaping;Out Traffic Shaping", "False", NO_SHAPING),
    MARKED(TOPIC_NETWORK_SETTINGS, "Active Uplink;Standby Uplink", "", ONE_NIC),
    NO_BEARING("Port|Name;Switch;Type;# Ports|NumPorts;Speed;Full Duplex;In Avg;In Peak;In Burst;Out Avg;Out Peak;"
               "Out Burst;Check*;Percentage;Live Port Moving;Block Override;Config Reset;Shaping Override;"
               "Vendor Config Override;Sec. Policy Override;Teaming Override;Vlan Override;" PORT_POLICY,
               "They are names, filters, offloads, or details of marked settings"),
    {0},
};

static const struct column_rule vsc_vmk[] = {
    MARKED(TOPIC_SPEED, "Port Group", "Management*", "the networks for migration and storage are guesses here"),
    MARKED(TOPIC_SPEED, "MTU", "1500", "`mtu` is 1500B here"),
    NO_BEARING("Device;Mac Address|MAC;DHCP;IP*;Subnet mask|Mask;Gateway*",
               "Addresses change no run"),
    {0},
};

static const struct column_rule vrp[] = {
    MARKED(TOPIC_SHARES, "CPU level;Mem level", "normal", "there are no resource pools here"),
    MARKED(TOPIC_PLACEMENT, "CPU limit;CPU reservation;Mem limit;Mem reservation", "0;-1", "there are no resource pools here"),
    NO_BEARING("Resource Pool*|Name|Path;Status;# VMs total|VMsTotal;# VMs|VMs;# vCPUs|numberOfCPUs;CPU*;"
               "Mem*|configuredMemory;QS*",
               "They are sums of its VMs, or details of marked settings"),
    {0},
};

#define ABOUT_VMS(rules) rules, rvtools_vm_columns, INVENTORY_MIB, omits_templates
#define OTHER(rules)     rules, rvtools_other_columns, INVENTORY_MIB, NULL, false

const struct table_kind rvtools_tables[] = {
    {"vHost", "Host|Name", "# Memory|MemorySize", OTHER(vhost), read_vhost, NULL},
    {"vInfo", VM_NAME ";Memory", "", ABOUT_VMS(vinfo), true, read_vinfo, NULL},
    {"vCluster", "Name", "NumHosts", OTHER(vcluster), read_vcluster, NULL},
    {"vPartition", VM_NAME, "Capacity;Consumed|Free", ABOUT_VMS(vpartition), false, read_vpartition, NULL},
    {"vDisk", VM_NAME ";Capacity", "", ABOUT_VMS(vdisk), false, read_vdisk, NULL},
    {"vCPU", VM_NAME, "Sockets", ABOUT_VMS(vcpu), false, read_vcpu, NULL},
    {"vMemory", VM_NAME, "Size;Reservation", ABOUT_VMS(vmemory), false, read_of_vm, NULL},
    {"vNetwork", VM_NAME, "Adapter", ABOUT_VMS(vnetwork), false, read_of_vm, NULL},
    {"vSnapshot", VM_NAME, "Quiesced", ABOUT_VMS(vsnapshot), false, read_of_vm, NULL},
    {"vUSB", VM_NAME, "EHCI enabled", ABOUT_VMS(vusb), false, read_of_vm, NULL},
    {"vCD", VM_NAME, "Device Node", ABOUT_VMS(vcd), false, read_of_vm, NULL},
    {"vFloppy", VM_NAME, NULL, ABOUT_VMS(vcd), false, read_of_vm, NULL},
    {"vDatastore", "Name;Capacity", "", OTHER(vdatastore), read_vdatastore, NULL},
    {"vNIC", "Speed", "Network Device|Device", OTHER(vnic), read_vnic, NULL},
    {"vHBA", "Type", "WWN|WorldWideName", OTHER(vhba), NULL, NULL},
    {"vMultiPath", "Host|HostName", "Path 1", OTHER(vmultipath), NULL, NULL},
    {"vSwitch", "Switch|Name", "Free Ports", OTHER(vswitch), NULL, NULL},
    {"vPort", "Port Group|Name", "Switch;VLAN;Host", OTHER(vport), NULL, NULL},
    {"dvSwitch", "Switch|Name", "Host members", OTHER(dvswitch), NULL, NULL},
    {"dvPort", "Port|Name", "Active Uplink", OTHER(dvport), NULL, NULL},
    {"vSC_VMK", "Host|HostName", "Port Group;Subnet mask|Mask", OTHER(vsc_vmk), NULL, NULL},
    {"vRP", "Resource Pool*|Name", "Mem limit", OTHER(vrp), NULL, NULL},
    {.name = "vTools", .why_skipped = "It describes software in the guests"},
    {.name = "vSource", .why_skipped = "It describes the vCenter"},
    {.name = "vLicense", .why_skipped = "Licences change no run"},
    {.name = "vFileInfo", .why_skipped = "vDisk has the files of VMs"},
    {.name = "vHealth", .why_skipped = "Its messages follow from the other tables"},
    {.name = "vMetaData", .why_skipped = "It describes the export"},
    {0},
};
/* clang-format on */
