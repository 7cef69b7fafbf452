/* testbed/world/world_replicas.h - replicated VMs in a world.
 *
 *     world_replicas.c    the VM at its other sites, its test copies, and the carried disk
 *     replica_witness.c   what the guest had written at each cut, compared with the replicas
 *     replica_losses.c    what the failovers have lost
 *     service_replica.c   the settings of the node software */
#ifndef ORRERY_TESTBED_WORLD_REPLICAS_H
#define ORRERY_TESTBED_WORLD_REPLICAS_H

#include "cluster/replica/replica.h"
#include "testbed/language/replica_truth.h"
#include "testbed/world/world.h"

struct world_replica {
    struct world *world;
    uint32_t vm;
    uint32_t first_test; /* into vm_specs: one for each site */
    /* As an administrator sees it. */
    uint32_t primary, former;
    struct world_site {
        uint32_t node;     /* that acted for it last */
        uint32_t to;       /* the site that it sends to, or REPLICA_NO_SITE */
        uint32_t life;     /* the highest in which the VM has started there */
        bool pending;      /* a failover to it has yet to be completed */
        bool has_yielded;  /* to another site, since it last was the primary */
        bool has_failover; /* there was one, and the last is not cancelled */
    } sites[REPLICA_SITES_MAX];
    struct machine *media_power;
    struct disk *media;
    struct machine_timer media_arrives;
    struct replica_witness *witness;
    struct replica_losses *losses;
};

/* VMs, standbys and test copies. */
uint32_t world_spec_count(const struct scenario *scenario);
/* The specs of standbys and test copies, once those of the VMs are filled. */
void world_fill_standbys(struct world *world);
/* The VM's NIC on a network, at whichever site or test copy; or NULL. */
const struct vm_nic_spec *world_find_nic(const struct world *world, uint32_t vm, uint32_t network);
/* Fills in the volumes of a VM's test copy and carried disk; returns how many. */
uint32_t world_replica_volumes(struct world *world, uint32_t vm, struct storage_volume *out);
/* After the disks. */
void world_add_replicas(struct world *world);
/* Records the sites. */
void world_say_replicas(struct world *world);
/* At the end of a run: what former primaries that still run have written since. */
void world_record_losses(struct world *world);
/* Before the nodes. */
void world_free_replicas(struct world *world);
/* Any VM, as it is at the site where it should run now. */
const struct scenario_vm *world_vm_at_primary(const struct world *world, uint32_t vm);
/* The observer of the replica service; the context is the node's world_machine. */
void world_observe_replica(void *context, enum replica_record kind, const int64_t *values,
                           const char *text);
void world_say_truth(const struct world_replica *replica, enum replica_truth kind,
                     const int64_t *values, const char *text);

struct replica_witness *replica_witness_new(const struct world_replica *replica);
void replica_witness_free(struct replica_witness *witness);
/* Before the block witnesses of a site are replaced. The cuts so far stay known. */
void replica_witness_end_era(struct replica_witness *witness, uint32_t site);
/* Before `primary` and `former` change with the record. */
void replica_witness_hear(struct replica_witness *witness, enum replica_record kind,
                          const int64_t *values, const char *text);

/* A lone host at a former primary that has not heard of the failover, and so would start the VM when it
 * boots; or SIM_NONE. */
uint32_t world_unaware_host(const struct world *world, uint32_t vm);

#endif
