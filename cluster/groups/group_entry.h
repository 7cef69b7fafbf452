/* cluster/groups/group_entry.h - what the cluster database holds of groups and of their hosts.
 *
 * Each key is a prefix and the name of a VM or the number of a member. Each value begins with a byte
 * for its format. */
#ifndef ORRERY_CLUSTER_GROUPS_GROUP_ENTRY_H
#define ORRERY_CLUSTER_GROUPS_GROUP_ENTRY_H

#include "cluster/groups/groups_records.h"
#include "cluster/members/members.h"

#define POWER_PREFIX      "wish/"
#define GROUP_PREFIX      "group/"
#define HOST_PREFIX       "host/"
#define MEMORY_PREFIX     "memory/" /* groups_memory.c */
#define GROUP_ENTRY_BYTES 52u
#define HOST_ENTRY_BYTES  18u
#define POWER_ENTRY_BYTES 24u /* the largest encoding */

enum group_state {
    GROUP_ONLINE,
    GROUP_OFFLINE,    /* its guest is asked to shut down */
    GROUP_TURNED_OFF, /* off without asking the guest to shut down */
    GROUP_FAILED,     /* failed too often; stays off until an administrator starts it */
    GROUP_PARKED,     /* shut down with its owner, and waiting for the owner's return */
    GROUP_YIELDING,   /* its owner has to give it up, for a VM of higher priority */
    GROUP_STATES
};

struct group_entry {
    enum group_state state;
    uint32_t owner;       /* the owning member, or MEMBER_NONE */
    uint64_t incarnation; /* the owner's incarnation; 0 until the first owner's claim */
    uint64_t epoch;
    enum group_reason reason; /* why this epoch began */
    /* The other end of its migration, else the previous owner; or MEMBER_NONE. */
    uint32_t peer;
    uint32_t booted_on;
    bool ready; /* it has booted; kept only for groups that others need */
    /* The id of its last migration. While `moving`, a VM that this migration has paused runs
     * nowhere, so either end may go on with its memory if it is the owner. */
    uint64_t ticket;
    bool moving;
    bool saved; /* it runs nowhere, and goes on from the saved state whose id is `ticket` */
    uint32_t failovers;
    rt_time failovers_since, balanced_at; /* rt_wall_clock: policy only, never safety */
};

struct host_entry {
    bool paused;
    uint64_t stopping;      /* the incarnation that shuts down; 0: none */
    uint64_t foreign_pages; /* memory of the host itself, and of VMs outside the cluster */
    bool freezes;           /* no other member recovers the VMs that its last shutdown has left */
};

/* The last request for a VM's power that was committed. */
struct power_entry {
    uint32_t member; /* the member on which the request was made */
    bool had_lease;
    rt_time made_at;      /* rt_wall_clock */
    bool is_order;        /* the request was an administrator's order */
    uint64_t order_id;    /* the id of the last administrator's order; 0: none */
    uint32_t started_for; /* the request given to vms_start_for */
};

void group_entry_encode(const struct group_entry *entry, uint8_t out[GROUP_ENTRY_BYTES]);
/* Decodes an entry. Returns false, with `out` unchanged, unless it is valid for a cluster of
 * `members` members. */
bool group_entry_decode(const uint8_t *bytes, uint32_t length, uint32_t members,
                        struct group_entry *out);
void host_entry_encode(const struct host_entry *entry, uint8_t out[HOST_ENTRY_BYTES]);
bool host_entry_decode(const uint8_t *bytes, uint32_t length, struct host_entry *out);
/* Encodes the entry in the oldest format that can hold it, and returns the length. */
uint32_t power_entry_encode(const struct power_entry *entry, uint8_t out[POWER_ENTRY_BYTES]);
bool power_entry_decode(const uint8_t *bytes, uint32_t length, struct power_entry *out);

/* Begins an epoch in which the VM boots: memory from earlier ones is void. */
void group_entry_restart(struct group_entry *entry, enum group_reason reason);

#endif
