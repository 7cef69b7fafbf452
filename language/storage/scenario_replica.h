/* language/storage/scenario_replica.h - a VM's `replica`. scenario.h includes this file.
 *
 * For each further site the rules make a *standby*: the same VM with the node or cluster, the
 * NICs and the disks that it has there. Standbys are not parts and are not in scenario.vms, so
 * nothing can name them.
 *
 * A *site VM* is a VM at one of its sites: the VM itself, or a standby. Code that places disks
 * or builds hardware iterates over the site VMs. A VM's own site VM has the VM's index. */
#ifndef ORRERY_LANGUAGE_SCENARIO_REPLICA_H
#define ORRERY_LANGUAGE_SCENARIO_REPLICA_H

#include "language/scenario_state.h"

#define SCENARIO_SITES_MAX 3u

struct diagnostics;
struct scenario;
struct scenario_vm;
struct yaml_node;

struct scenario_nic_move {
    const struct yaml_node *source;
    const char *given; /* the network that the NIC is on at first */
    uint32_t network;
};

/* A site that receives changes. */
struct scenario_replica_site {
    const struct yaml_node *source;
    const char *to, *place;
    int as; /* enum scenario_disk_as */
    uint32_t over, test_network;
    int64_t every_ns, points;
    struct scenario_nic_move *nics;
    uint32_t nic_count;
};

struct scenario_first_copy {
    const struct yaml_node *source;
    int by; /* enum replica_seed */
    int64_t at_ns, rate_bps, takes_ns, differs_ppb;
};

struct scenario_resync {
    const struct yaml_node *source;
    enum { SCENARIO_RESYNC_AUTO, SCENARIO_RESYNC_MANUAL } start;
    int64_t from_ns, for_ns;
};

struct scenario_journal {
    const struct yaml_node *source;
    int64_t size_bytes;
    const char *place;
};

struct scenario_replica {
    /* Must be the first member, so that both structs can use the same keys. */
    struct scenario_replica_site second;
    struct scenario_replica_site third;
    bool compress;
    int64_t rate_bps, consistent_ns;
    struct scenario_first_copy first_copy;
    struct scenario_resync resync;
    struct scenario_journal journal;
    enum scenario_replica_state state;
    int64_t age_ns, pending_bytes; /* Read the age with scenario_replica_age_ns. */
    int64_t changes_bps;           /* QUANTITY_ABSENT if it has not been measured. */
    const char *job;               /* May be NULL. */
    /* The loader derives the fields below. Except for `site`, they are equal in a VM and its
     * standbys. */
    uint32_t site_count; /* 0 if the VM is not replicated. */
    uint32_t site;
    uint32_t site_vms[SCENARIO_SITES_MAX];
};

/* Returns how old the replica is at the start. */
static inline int64_t scenario_replica_age_ns(const struct scenario_replica *replica)
{
    const bool is_old =
        replica->state == SCENARIO_REPLICA_BEHIND || scenario_state_is_stopped(replica->state);
    return is_old ? replica->age_ns : 0;
}

/* Returns the settings with which a site receives changes. After a failover, the first site uses
 * the settings of the second. */
const struct scenario_replica_site *scenario_site(const struct scenario_replica *replica,
                                                  uint32_t site);
/* Returns the name of the node or cluster at one of the VM's sites. */
const char *scenario_site_name(const struct scenario *scenario, uint32_t vm, uint32_t site);
/* Returns which of the VM's sites a node belongs to. Returns 0 if the node is at none of the
 * further sites. */
uint32_t scenario_site_of(const struct scenario *scenario, uint32_t vm, uint32_t node);

uint32_t scenario_site_vm_count(const struct scenario *scenario);
struct scenario_vm *scenario_site_vm(const struct scenario *scenario, uint32_t site_vm);
uint32_t scenario_site_vm_of(const struct scenario *scenario, const struct scenario_vm *vm);
/* Returns the index of the site VM that describes the VM on this node. */
uint32_t scenario_site_vm_on(const struct scenario *scenario, uint32_t vm, uint32_t node);
/* Returns the site VM that describes the VM on this node. */
const struct scenario_vm *scenario_vm_on(const struct scenario *scenario, uint32_t vm,
                                         uint32_t node);
/* Returns the index of the VM to which a site VM belongs. */
uint32_t scenario_vm_original(const struct scenario *scenario, uint32_t site_vm);

#endif
