/* tools/import/columns_spreadsheet.c - the columns of a plain spreadsheet of VMs, and its
 * template. */
#include "tools/import/columns.h"
#include "tools/import/import.h"
#include "tools/import/readers.h"

#define VM_NAME                                                                                    \
    "Name|VMName|VM|Virtual machine|Guest name|Guest|Machine|Server name|Server|Hostname"
#define MEMORY "MemoryAssigned|Memory|RAM|vRAM|Mem|Memory size|Max memory|maxmem"

/* clang-format off */
const char import_template[] =
    "Name,Host,Cluster,Platform,State,vCPUs,Memory (GB),Disk (GB),Used (GB),Storage,Storage type,HA,Host memory (GB),Host cores,Notes\n"
    "web,host1,office,Hyper-V,running,2,4,60,20,vms,NFS,yes,64,16,Only Name and Memory are required. Platform is Hyper-V or Proxmox\n"
    "db,host2,office,Hyper-V,running,4,8,200,80,vms,NFS,yes,64,16,Storage type is NFS or SMB or iSCSI or local\n"
    "test,host2,office,Hyper-V,stopped,1,2,40,10,vms,NFS,no,,,One row of a host is enough for its memory and cores\n";

static const struct column_rule columns[] = {
    MAPPED(VM_NAME, FIELD_NAME, "The VM"),
    MAPPED("ComputerName|Host|VMHost|OwnerNode|Node|Hypervisor|Runs on", FIELD_HOST, "`node`"),
    MAPPED("Cluster|ClusterName", FIELD_CLUSTER, "`cluster`"),
    MAPPED("Platform", FIELD_PLATFORM, "`Proxmox` gives the cluster of its host `version: proxmox`"),
    MAPPED("Datacenter", FIELD_DATACENTER, "Tells apart clusters of one name"),
    MAPPED("State|PowerState|Power|Status", FIELD_STATE, "`running`"),
    MAPPED("ProcessorCount|CPUs|vCPUs|NumCpu|vCPU|Cores|CPU cores|CPU count|Processors|maxcpu", FIELD_CPUS, "`vcpus`"),
    MAPPED("CPU", FIELD_CPU_TEXT, "`vcpus`, if it is a whole number and no other column gives them"),
    MAPPED(MEMORY, FIELD_ASSIGNED, "`memory`"),
    MAPPED("Storage|Datastore|Volume|Share", FIELD_STORAGE,
           "`place`; a VM on `local` or `local-*` is outside the cluster"),
    MAPPED("Storage type", FIELD_TYPE, "`NFS` and `SMB` give a share, `local` a disk of the host, and others a shared volume"),
    MAPPED("Disk|Disk size|Disks|Storage|Storage size|Provisioned|Capacity|HDD|Bootdisk|Bootdisk size|maxdisk",
           FIELD_CAPACITY, "The `size` of its disk"),
    MAPPED("Used|Disk used|Used disk|Used space|In use", FIELD_USED, "`used` of its disk"),
    MAPPED("HA|High availability|Highly available", FIELD_HA, "`no` gives `failover.priority: no-auto-start`, or in Proxmox VE `ha: ignored`"),
    MAPPED("Host memory|Host RAM|Node memory", FIELD_HOST_MEMORY, "`memory` of its host"),
    MAPPED("Host cores|Node cores", FIELD_HOST_CORES, "`cores` of its host"),
    MAPPED("Template", FIELD_TEMPLATE, "A template is left out"),
    NO_BEARING("Notes;Description;Comment;Comments;Tags;OS;IP;IP address;CimSession;IsDeleted;VMSnapshot*;VMCheckpoint*;"
               "PSComputerName;PSShowComputerName;RunspaceId",
               "Descriptions, addresses and PowerShell's own properties change no run"),
    {0},
};
/* clang-format on */

const struct table_kind spreadsheet_table = {.name = "the spreadsheet",
                                             .required = VM_NAME ";" MEMORY,
                                             .rules = columns,
                                             .shared = hyperv_vm_columns,
                                             .omits = omits_replicas_and_templates,
                                             .lists_vms = true,
                                             .read = read_spreadsheet};
