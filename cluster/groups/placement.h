/* cluster/groups/placement.h - chooses the member for a bundle of groups. Pure: no clock, no I/O.
 *
 * A member is a candidate if it is available, is a possible owner of all of the bundle, and has the
 * memory. Among candidates these decide, in this order:
 *
 *  P1. The favourite, if there is one: it has the VM's memory, or had the VM before it rebooted.
 *  P2. Not the member that the bundle has just left.
 *  P3. The fewest VMs of the same anti-affinity class, then the most of the same affinity class.
 *  P4. Preferred owners. They head a list that the other members follow by number. A request that
 *      `walks` takes the next member after `from`, wrapping round; else the first preferred one.
 *  P5. The site of its volume if it follows that, else the site at which the bundle is or was; then
 *      the preferred site.
 *  P6. The most free memory or the fewest VMs, as `place_by` says; then the lowest number.
 *
 * Source of P4: Microsoft KB 299631, on failover in clusters of three or more nodes. */
#ifndef ORRERY_CLUSTER_GROUPS_PLACEMENT_H
#define ORRERY_CLUSTER_GROUPS_PLACEMENT_H

#include "cluster/groups/groups_settings.h"

#define PLACEMENT_WHY_BYTES 256u

/* A picture of the cluster, which a plan changes as it goes. */
struct placement {
    const struct groups_settings *settings;
    uint32_t member_count;
    struct placement_member {
        const char *name;
        enum obstacle unavailable;
        int64_t pages, free_pages; /* free, or reclaimable */
    } members[MEMBERS_MAX];
    struct placement_group {
        uint32_t member; /* or MEMBER_NONE */
        uint32_t booted_on;
        const struct preferred_owners *preferred;
        bool online; /* it needs memory */
        /* Of a running VM with dynamic memory: what it has, and what of that cannot be reclaimed.
         * 0: its startup memory. */
        uint64_t assigned_pages, committed_pages;
    } groups[];
};

struct placement_request {
    uint32_t group;
    uint32_t from, favourite; /* or MEMBER_NONE */
    uint32_t excluded;        /* a bit for each member that is out of the question */
    bool walks;               /* P4 */
    bool migrates;            /* it keeps running, so the processor has to suit it */
    uint32_t volume_site;     /* P5: a bit for each member there; 0: it follows no volume */
};

/* The memory that a host gives to a VM of so many pages: large pages, and tables for them. */
int64_t placement_footprint(uint64_t pages);
/* The same at the cluster's scale: the hosts of a scaled run count single pages. */
int64_t placement_charge(const struct groups_settings *settings, uint64_t pages);
/* What a host of so many pages cannot give to VMs: its own, and the rest that is no large page. */
uint64_t placement_unusable(const struct groups_settings *settings, uint64_t pages,
                            uint64_t withheld_pages);
/* What the group keeps from others on its member, and what it needs on one that it migrates to. */
int64_t placement_holds(const struct placement *placement, uint32_t group);
int64_t placement_brings(const struct placement *placement, uint32_t group);
/* Why the member is no candidate. */
enum obstacle placement_obstacle(const struct placement *placement,
                                 const struct placement_request *request, uint32_t member);
/* MEMBER_NONE if there is no candidate. */
uint32_t placement_choose(const struct placement *placement,
                          const struct placement_request *request);
/* Says why the members are no candidates: "node1 is down, node2 has only 512 MiB free". If only one
 * was asked for, the remedy follows. */
void placement_explain(const struct placement *placement, const struct placement_request *request,
                       char why[PLACEMENT_WHY_BYTES]);
/* Whether some member is no candidate only for its lack of memory. */
bool placement_lacks_memory(const struct placement *placement,
                            const struct placement_request *request);
/* Whether the group is at least as well off there as where it is, by P3 to P5. */
bool placement_suits(const struct placement *placement, uint32_t group, uint32_t member);
/* Moves the group's bundle in the picture, to a member or to MEMBER_NONE. */
void placement_assign(struct placement *placement, uint32_t group, uint32_t member);

/* The groups of lower priority, the lowest first, that have to stop so that the bundle fits. */
struct preemption {
    uint32_t member, count;
    enum group_priority highest; /* of the victims */
    uint32_t victims[32];
};
/* Takes the member with the least important victims, then the fewest; false if it fits nowhere even so. */
bool placement_preempt(const struct placement *placement, const struct placement_request *request,
                       struct preemption *out);

#endif
