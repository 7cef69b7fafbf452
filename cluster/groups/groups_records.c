/* cluster/groups/groups_records.c - the table of records, and reasons in words. */
#include "cluster/groups/groups_records.h"
#include "cluster/groups/groups_settings.h"

const char *const group_reason_words[GROUP_REASONS + 1] = {
    [REASON_FIRST_START] = "the cluster started",
    [REASON_OWNER_LOST] = "the cluster lost the node",
    [REASON_VM_FAILED] = "the guest failed",
    [REASON_ADMINISTRATOR] = "an administrator ordered it",
    [REASON_MIGRATED] = "it was migrated",
    [REASON_GIVEN_BACK] = "the target of a migration could not take over",
    [REASON_HOST_SHUT_DOWN] = "the node was shut down",
    [REASON_PREEMPTED] = "a VM of higher priority needed the memory",
    [REASON_STORAGE_LOST] = "the node could not reach the LUN",
    [REASON_DRAIN] = "the node was drained",
    [REASON_FAILBACK] = "a preferred owner was back",
    [REASON_BALANCE] = "the node was overloaded",
    [REASON_QUARANTINE] = "its node was quarantined",
    [REASON_NETWORK_LOST] = "the node had lost a protected network",
    [REASON_QUORUM_LOST] = "the node lost quorum",
    [REASON_GUEST_HUNG] = "the guest hung",
    [REASON_VOLUME_SITE] = "its volume was at another site",
    [REASON_HA_RULE] = "an HA rule asked for it",
    [REASON_NODE_RETURNED] = "its node was back from a shutdown",
    [REASON_START_FAILED] = "its start had failed on another node",
};

const char *const obstacle_names[] = {
    [OBSTACLE_NONE] = "none",
    [OBSTACLE_NOT_POSSIBLE] = "possible-owners",
    [OBSTACLE_NETWORK] = "network",
    [OBSTACLE_STORAGE] = "storage",
    [OBSTACLE_PROCESSOR] = "processor",
    [OBSTACLE_ABSENT] = "no-member",
    [OBSTACLE_DOWN] = "down",
    [OBSTACLE_STOPPING] = "shutting-down",
    [OBSTACLE_PAUSED] = "paused",
    [OBSTACLE_QUARANTINED] = "quarantined",
    [OBSTACLE_ANTI_AFFINITY] = "anti-affinity",
    [OBSTACLE_RIVAL] = "negative-affinity",
    [OBSTACLE_STRICT_RULE] = "strict-rule",
    [OBSTACLE_DEVICES] = "devices",
    [OBSTACLE_NO_MIGRATION] = "no-migration",
    [OBSTACLE_MEMORY] = "memory",
    NULL,
};

__extension__ const struct rt_record_kind groups_record_kinds[GROUPS_RECORDS] = {
    RT_RECORD_ROWS(GROUPS_RECORD_LIST)};
