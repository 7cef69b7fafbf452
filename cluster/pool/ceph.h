/* cluster/pool/ceph.h - the rules by which a pool behaves as Ceph does. Its drives are the OSDs.
 *
 *     guest ──► its node ──► the primary of the slab's stripe ──► the other hosts with a copy
 *
 * Each stripe of a volume is a mirror as pool.h describes it. Its primary does what a coordinator does
 * there, and its database is that of the monitors. The volume's coordinator only keeps the file system,
 * as one more client. These rules replace P6.
 *
 *     a host:   UP ── no heartbeat ──► SILENT ── the grace is over ──► DOWN ──► its OSDs are out
 *                └─────────────────── it shuts down in order ──────────┘
 *
 *  R1. Requests and heartbeats use Ceph's network. Only these heartbeats say which hosts are up.
 *  R2. A disk is spread over all hosts, so all requests wait while a host with copies is SILENT.
 *  R3. A write is answered only if `min_size` copies have it. While a slab has fewer copies that take
 *      writes, the mirror serves no requests, and is still repaired.
 *  R4. A node that does not hear most monitors serves no requests, and marks no host down.
 *  R5. An OSD that stays down is marked out, which retires it. That waits while `noout` is set, or
 *      while less than three quarters of the OSDs are in.
 *  R6. The leader of the monitors chooses the primary of each stripe. That is the stripe's home, which
 *      has a copy of each of its slabs unless it is small, or else another host with current copies.
 *  R7. A primary takes a member's requests only from its latest session. A client sends requests only
 *      while it has a session with each primary, in the latest epoch that it knows.
 *  R8. Before a client uses a file or the file system, the volume's blocklist names the fenced members
 *      and the earlier coordinators. A primary refuses their requests, and knows the blocklist at least
 *      as well as the client before it takes a request.
 *  R9. The grace marks a host down only if enough other hosts with OSDs are up to report it. Otherwise
 *      the host stays SILENT until the monitors' own time-out.
 * R10. A volume lies only on the OSDs that it may use, and on each in proportion to its size.
 *
 * Under R3, a lack of copies ends the epoch, and the next epoch serves requests once it has enough
 * copies. Under R6, the leader also stores which hosts are down, for the nodes that boot. The
 * time-out of R9 is 15 min.
 *
 * A home with small drives lacks some slabs of its stripe, and reads those from other hosts.
 * language/rules/pool_rules.c says how R6 and R10 give way if the volumes do not fit otherwise.
 *
 * The oracle `mirrors` checks R3 and R4, with the planted bugs ceph_ignores_min_size and
 * ceph_ignores_monitors. The oracles for the disks of guests check R7 and R8, and the check of the
 * file system also covers R8. tests/scripts/ceph.sh checks the other rules, and the suite `pool`
 * also checks R10.
 *
 * After a crash, the disks stall within 6 s. An OSD that returns counts as a copy at once, and
 * receives the writes that it has missed. One that is marked out has the `pool-state` retired. A
 * guest that is booting hangs until Ceph answers. The order `redirect` and the key
 * `needs-coordinator` have no effect.
 *
 * A small host is the primary of as many slabs as a large host. If the pool is too full for R10,
 * the data is spread in proportion to the free space.
 *
 * The monitors are a second instance of the cluster database. That instance runs on Ceph's
 * network, and only the nodes with a monitor vote in it.
 *
 * A delayed write never overwrites a newer write. The primary carries out writes to the same
 * sectors one after the other (pool.h P8). If a client gets no answer to a write, it opens a new
 * session before it sends the write again. If the primary is still the same node, it refuses the
 * old session from then on (R7). If another node has become the primary, that node has locked
 * the old primary out of the drives (P4). In both cases, the first attempt can no longer take
 * effect.
 *
 * When a VM on Ceph fails over, its new node first adds the old node to the volume's *blocklist*
 * in the monitors' database. From then on, Ceph refuses all requests of the old node (R8). While
 * it updates the blocklist, the new node also learns which nodes currently serve the volume's
 * data, so it cannot read outdated data from a node that has lost that role (P7).
 *
 * Spec: Ceph, "Configuring Monitor/OSD Interaction" and "CRUSH Maps"; OSDMonitor::check_failure and
 * can_mark_out. */
#ifndef ORRERY_CLUSTER_POOL_CEPH_H
#define ORRERY_CLUSTER_POOL_CEPH_H

#include "cluster/members/members.h"
#include "rt/basics.h"

#define CEPH_BEAT_NS           RT_S
#define CEPH_SILENCE_NS        (5 * CEPH_BEAT_NS) /* A host is SILENT after so long without a heartbeat. */
#define CEPH_REPORT_TIMEOUT_NS (900 * CEPH_BEAT_NS) /* mon_osd_report_timeout */

struct pool_service;

struct ceph_settings {
    uint32_t ip4[MEMBERS_MAX]; /* Each member's address on Ceph's network. */
    uint32_t member_count;
    member_set monitors; /* A bit for each member that has a monitor. */
    rt_time grace_ns;
    uint32_t reporters;
    bool patch_sets_noout;
};

/* Returns how long a host is silent before it is marked down, if so many hosts report it (R9). */
static inline rt_time ceph_time_until_down(rt_time grace_ns, int64_t needed, int64_t reporters)
{
    return reporters >= needed || grace_ns > CEPH_REPORT_TIMEOUT_NS ? grace_ns
                                                                    : CEPH_REPORT_TIMEOUT_NS;
}

/* Returns whether a bit set of members has most of the `monitors`. */
static inline bool ceph_is_quorum(member_set monitors, member_set members)
{
    return 2 * member_set_size(monitors & members) > member_set_size(monitors);
}

/* The functions below accept any pool, or NULL. They do nothing unless it is Ceph. */

bool pool_is_ceph(const struct pool_service *service);
/* Tells this node whether a patch of the cluster is under way (R5). */
void ceph_note_patch(struct pool_service *service, bool is_under_way);
/* Has this node's OSDs marked down at once, and hands over its roles, before it powers off. */
RT_BLOCKS void ceph_shut_down(struct pool_service *service);

#endif
