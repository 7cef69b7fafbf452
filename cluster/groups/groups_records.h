/* cluster/groups/groups_records.h - the records that nodes write about their cluster's VMs.
 *
 * `vm` is group_settings.number. Members are given by number, and none as -1. */
#ifndef ORRERY_CLUSTER_GROUPS_GROUPS_RECORDS_H
#define ORRERY_CLUSTER_GROUPS_GROUPS_RECORDS_H

#include "rt/record_list.h"
#include "rt/rt.h"

/* Why a group starts, stops or moves. The numbers stand in recordings and in the database. */
enum group_reason {
    REASON_FIRST_START,
    REASON_OWNER_LOST,
    REASON_VM_FAILED,
    REASON_ADMINISTRATOR,
    REASON_MIGRATED,
    REASON_GIVEN_BACK,
    REASON_HOST_SHUT_DOWN,
    REASON_PREEMPTED,
    REASON_STORAGE_LOST,
    REASON_DRAIN,
    REASON_FAILBACK,
    REASON_BALANCE,
    REASON_NETWORK_LOST,
    REASON_QUARANTINE,
    REASON_QUORUM_LOST, /* this reason and the next two are never stored in an entry */
    REASON_GUEST_HUNG,
    REASON_VOLUME_SITE,
    REASON_HA_RULE,
    REASON_NODE_RETURNED,
    REASON_START_FAILED,
    GROUP_REASONS
};
/* For each reason, a clause that can follow "because". The array ends with NULL. */
extern const char *const group_reason_words[GROUP_REASONS + 1];
/* The name of each constant of `enum obstacle` (groups_settings.h), whose numbers stand in recordings.
 * The array ends with NULL. */
extern const char *const obstacle_names[];

/* clang-format off */
#define GROUPS_RECORD_LIST(KIND, FIELD)                                                            \
    KIND(GROUPS_DEFINED, group_defined, "group.defined",                                           \
         FIELD(vm, NUMBER) FIELD(possible, NUMBER) FIELD(preferred, NUMBER)                        \
         FIELD(priority, NUMBER),                                                                  \
         "The VM is a group of this node's cluster. The two sets have a bit for each member.",     \
         .text = "VM")                                                                             \
    KIND(GROUPS_OWNED, group_owned, "group.owned",                                                 \
         FIELD(vm, NUMBER) FIELD(epoch, NUMBER) FIELD(from, NUMBER) FIELD(reason, NUMBER)          \
         FIELD(online, FLAG),                                                                      \
         "The cluster database names this node as the VM's owner in a new epoch.", .text = "VM")   \
    KIND(GROUPS_BOOTS, group_boots, "group.boots", FIELD(vm, NUMBER) FIELD(epoch, NUMBER),         \
         "The owner has the VM's disks and memory, and boots it.", .text = "VM")                   \
    KIND(GROUPS_STOPS, group_stops, "group.stops", FIELD(vm, NUMBER) FIELD(reason, NUMBER),        \
         "This node shuts its instance of the VM down, or destroys it.", .text = "VM")             \
    KIND(GROUPS_WAITS, group_waits, "group.waits", FIELD(vm, NUMBER) FIELD(cause, NUMBER),         \
         "The VM should run, and cannot start yet.", .text = "why")                                \
    KIND(GROUPS_OFFLINE, group_offline, "group.offline", FIELD(vm, NUMBER) FIELD(failed, FLAG),    \
         "The cluster leaves the VM off until an administrator starts it.", .text = "VM")          \
    KIND(GROUPS_LEASE_EXPIRED, group_lease_expired, "group.lease-expired",                         \
         FIELD(vm, NUMBER) FIELD(ago, NS),                                                         \
         "The hypervisor paused the VM so long ago, because its lease had expired.", .text = "VM") \
    KIND(GROUPS_MOVES, group_moves, "group.moves",                                                 \
         FIELD(vm, NUMBER) FIELD(to, NUMBER) FIELD(reason, NUMBER) FIELD(request, NUMBER),         \
         "The cluster migrates the VM by itself.", .text = "VM")                                   \
    KIND(GROUPS_BALANCE, group_balance, "group.balance",                                           \
         FIELD(vm, NUMBER) FIELD(to, NUMBER) FIELD(here, COUNT) FIELD(there, COUNT)                \
         FIELD(here_after, COUNT) FIELD(there_after, COUNT) FIELD(memory, FLAG)                    \
         FIELD(moves, FLAG),                                                                       \
         "Moving the VM would relieve this node. Loads are in thousandths: of both nodes now, "    \
         "and as expected afterwards.", .text = "VM")                                              \
    KIND(GROUPS_BALANCED, group_balanced, "group.balanced",                                        \
         FIELD(vm, NUMBER) FIELD(to, NUMBER) FIELD(here, COUNT) FIELD(there, COUNT),               \
         "The loads of both nodes, in thousandths, as measured after a move for balance.",         \
         .text = "VM")                                                                             \
    KIND(GROUPS_HOST_PAUSED, group_host_paused, "group.host-paused",                               \
         FIELD(member, NUMBER) FIELD(paused, FLAG),                                                \
         "A member was paused, so that it gets no VMs, or resumed.", .text = "node")               \
    KIND(GROUPS_REVERTED, group_reverted, "group.reverted",                                        \
         FIELD(vm, NUMBER) FIELD(epoch, NUMBER),                                                   \
         "The cluster database has taken back this epoch of the VM, or given it another owner. "   \
         "Only a forced quorum may do that.", .text = "VM")                                        \
    KIND(GROUPS_OVERFILLS, group_overfills, "group.overfills",                                     \
         FIELD(vm, NUMBER) FIELD(to, NUMBER),                                                      \
         "Proxmox VE would have given the VM to this member, which lacks the memory for it.",      \
         .text = "VM")                                                                             \
    KIND(GROUPS_REFUSED, group_refused, "group.refused",                                           \
         FIELD(vm, NUMBER) FIELD(obstacles, NUMBER) FIELD(migrates, FLAG),                         \
         "No member can start the VM, or take it by a migration. The set has a bit for each "      \
         "kind of obstacle that some member has.", .text = "VM")
/* clang-format on */

enum groups_record { RECORD_CONSTANTS(GROUPS_RECORD_LIST) GROUPS_RECORDS };
RECORD_STRUCTS(GROUPS_RECORD_LIST)
extern const struct rt_record_kind groups_record_kinds[GROUPS_RECORDS];

#endif
