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
 * One rule comes before all but P1:
 *
 *  P7. A member that is cut off from the bundle's storage is chosen only if there is no other.
 *      That is no reason for a VM to leave it (H5). The HA manager heeds it only for migrations.
 *
 * Under the HA manager of Proxmox VE these rules replace P1 to P6 (placement_ha.c):
 *
 *  H1. The favourite, as in P1; and the member that the VM has just left only if there is no other.
 *  H2. Only the candidates of the highest priority count. Of those, members with a rival are out,
 *      and so are those on which the start has failed, even if none is left then.
 *  H3. The member of its partners: where one is going or was moved last, else where most are.
 *  H4. The member whose shutdown it has evaded.
 *  H5. Its present member, if it may stay. A VM that does not fail back stays on any candidate,
 *      unless it has to follow a partner.
 *  H6. The fewest active VMs, which count at both ends of a migration; then the name.
 *  H7. A recovery pays no heed to the copies of a replication job, so it may choose a member on which
 *      the VM cannot start. Any other move goes to a member with a copy.
 *
 * In Proxmox VE, resources are placed in the order of their `sid`. A rule of one VM binds all
 * VMs that share a positive affinity with it. A migration that would break a strict or a
 * negative rule is refused.
 *
 * Among VMs of one priority, the largest is placed first. A migration also needs a compatible
 * processor.
 *
 * A member that is cut off (P7) never gets a VM to balance the load, or at the cost of other
 * VMs. The cluster learns of the loss within 5 s after the member has noticed it. P7 applies to
 * LUNs and file shares, but not to a shared volume, which a member can still reach through
 * another.
 *
 * Source of P4: Microsoft KB 299631, on failover in clusters of three or more nodes. */
#ifndef ORRERY_CLUSTER_GROUPS_PLACEMENT_H
#define ORRERY_CLUSTER_GROUPS_PLACEMENT_H

#include "cluster/groups/groups_settings.h"

#define PLACEMENT_WHY_BYTES 256u

/* A model of the cluster's members and groups, which planning updates as it assigns groups. */
struct placement {
    const struct groups_settings *settings;
    uint32_t member_count;
    struct placement_member {
        const char *name;
        enum obstacle unavailable;
        int64_t pages, free_pages; /* free, or reclaimable */
    } members[MEMBERS_MAX];
    struct placement_group {
        uint32_t member; /* the owner, or MEMBER_NONE */
        uint32_t booted_on;
        member_set cut_off; /* a bit for each member that does not reach its storage now (P7) */
        const struct preferred_owners *preferred;
        bool online; /* the VM should run, and so needs memory */
        /* For a running VM with dynamic memory, the pages that it has and the pages that cannot
         * be reclaimed. 0 stands for its startup memory. */
        uint64_t assigned_pages, committed_pages;
        /* For H1 to H6. The first three are sets of at most one member: the other end of its
         * migration, the target of a move that is known or planned, and the member of H4. */
        member_set also_on, bound_for, home;
        uint64_t moved_at; /* grows with each move in the cluster; 0: never moved */
        bool was_assigned; /* this plan has moved it, so it is active even if it is off */
    } groups[];
};

struct placement_request {
    uint32_t group;
    uint32_t from, favourite; /* the members meant by P2 and P1, or MEMBER_NONE */
    member_set excluded;      /* a bit for each member that is out of the question */
    bool walks;               /* take the next member after `from` in the list of P4 */
    bool migrates;            /* the VM keeps running, so the processor has to be compatible */
    member_set
        volume_site;      /* the set of members at the volume's site (P5); 0: no volume to follow */
    bool may_stay;        /* H5 */
    bool recovers;        /* the VM's owner is lost (H7) */
    bool overcommits;     /* for placement_ha_choose: a lack of memory is no obstacle */
    member_set failed_on; /* the set of members on which the start has failed (H2) */
};

/* The memory that a host gives to a VM of so many pages: large pages, and tables for them. */
int64_t placement_footprint(uint64_t pages);
/* Returns placement_footprint, except in a scaled run, whose hosts count single pages. */
int64_t placement_charge(const struct groups_settings *settings, uint64_t pages);
/* Returns how many of a host's pages VMs cannot use: the withheld pages, and the remainder that
 * fills no large page. */
uint64_t placement_unusable(const struct groups_settings *settings, uint64_t pages,
                            uint64_t withheld_pages);
/* Returns the pages that the group keeps from other VMs on its member. */
int64_t placement_holds(const struct placement *placement, uint32_t group);
/* Returns the pages that the group needs on a member that it migrates to. */
int64_t placement_brings(const struct placement *placement, uint32_t group);
/* Returns why the member is no candidate, or OBSTACLE_NONE. */
enum obstacle placement_obstacle(const struct placement *placement,
                                 const struct placement_request *request, uint32_t member);
/* Returns the best candidate by P1 to P7, or MEMBER_NONE if there is no candidate. */
uint32_t placement_choose(const struct placement *placement,
                          const struct placement_request *request);
/* Says why the members are no candidates: "node1 is down, node2 has only 512 MiB free". If only one
 * was asked for, the remedy follows. */
void placement_explain(const struct placement *placement, const struct placement_request *request,
                       char why[PLACEMENT_WHY_BYTES]);
/* Returns the same as a set, with a bit for each obstacle that some member has. */
uint32_t placement_obstacles(const struct placement *placement,
                             const struct placement_request *request);
/* Whether some member is no candidate only for its lack of memory. */
bool placement_lacks_memory(const struct placement *placement,
                            const struct placement_request *request);
/* Returns whether `member` is at least as good for the group as its present member, by P3 to P5,
 * and reaches its storage. */
bool placement_suits(const struct placement *placement, uint32_t group, uint32_t member);
/* Moves the group's bundle within the model, to a member or to MEMBER_NONE. */
void placement_assign(struct placement *placement, uint32_t group, uint32_t member);

/* ---- placement_ha.c ---- */

/* Returns the best candidate by H1 to H6, or MEMBER_NONE. */
uint32_t placement_ha_choose(const struct placement *placement,
                             const struct placement_request *request);
/* Returns the set of members on which a rival of the group is active. */
member_set placement_ha_rivals(const struct placement *placement, uint32_t group);
/* Returns the member of the one among the group and its partners that was moved last, or
 * MEMBER_NONE. */
uint32_t placement_ha_leading_member(const struct placement *placement, uint32_t group);
/* Returns the member that Proxmox VE would choose although it lacks the memory, or MEMBER_NONE. */
uint32_t placement_ha_overfilled(const struct placement *placement,
                                 const struct placement_request *request);

/* ---- preemption ---- */

/* The groups of lower priority, the lowest first, that have to stop so that the bundle fits. */
struct preemption {
    uint32_t member, count;
    enum group_priority highest; /* the highest priority among the victims */
    uint32_t victims[32];
};
/* Plans a preemption on the member with the least important victims, and then the fewest.
 * Returns false if the bundle fits nowhere even with preemption. */
bool placement_preempt(const struct placement *placement, const struct placement_request *request,
                       struct preemption *out);

#endif
