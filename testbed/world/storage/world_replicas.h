/* testbed/world/storage/world_replicas.h - replicated VMs in a world.
 *
 *     world_replicas.c    the VM at its other sites, its test copies, and the carried disk
 *     replica_witness.c   what the guest had written at each cut, compared with the replicas
 *     replica_losses.c    what the failovers have lost
 *     service_replica.c   the settings of the node software */
#ifndef ORRERY_TESTBED_WORLD_REPLICAS_H
#define ORRERY_TESTBED_WORLD_REPLICAS_H

#include "cluster/replica/replica.h"
#include "records/replica_truth.h"
#include "testbed/world/world.h"

struct world_replica {
    struct world *world;
    uint32_t vm;
    /* The index in vm_specs of the first test copy; there is one for each site. */
    uint32_t first_test;
    /* The roles and states of the sites, as an administrator sees them. */
    uint32_t primary, former;
    struct world_site {
        uint32_t node; /* The node that last acted for the site. */
        uint32_t to;   /* The site to which this site replicates, or REPLICA_NO_SITE. */
        /* The highest failover generation (REPLICA_LIFE) in which the VM has started here. */
        uint32_t life;
        bool pending;     /* A failover to this site has yet to be completed. */
        bool has_yielded; /* The site has yielded to another site since it was last the primary. */
        /* There has been a failover to this site, and the last one was not cancelled. */
        bool has_failover;
        /* Of a job: the cut that the site has received since it last had the VM, or 0. */
        int64_t cut;
    } sites[REPLICA_SITES_MAX];
    /* Of a job: how often the VM has changed its site, and the cut with which it is to move. */
    int64_t changes, parting_cut;
    struct machine *media_power;
    struct disk *media;
    struct machine_timer media_arrives;
    struct replica_witness *witness;
    struct replica_losses *losses;
};

/* Returns the number of VM specs: all VMs, standbys and test copies. */
uint32_t world_spec_count(const struct scenario *scenario);
/* Fills in the specs of standbys and test copies. Call it after those of the VMs. */
void world_fill_standbys(struct world *world);
/* Returns the VM's NIC on a network, at any of its sites or test copies, or NULL. */
const struct vm_nic_spec *world_find_nic(const struct world *world, uint32_t vm, uint32_t network);
/* Fills in the volumes of a VM's test copy and carried disk; returns how many. */
uint32_t world_replica_volumes(struct world *world, uint32_t vm, struct storage_volume *out);
/* Creates the witnesses, the loss accounting and the carried disks of replicated VMs. Call it
 * after the disks have been built. */
void world_add_replicas(struct world *world);
/* Records the sites of all replicated VMs, and the first cut of replicas that begin already
 * seeded. */
void world_say_replicas(struct world *world);
/* Updates the recorded losses at the end of a run, to include what former primaries that still
 * run have written since the failover. */
void world_record_losses(struct world *world);
/* Frees the witnesses and the carried disks. Call it before the nodes are freed. */
void world_free_replicas(struct world *world);
/* Returns the VM's description at its current primary site, or the VM itself if it has no
 * replica. */
const struct scenario_vm *world_vm_at_primary(const struct world *world, uint32_t vm);
/* Receives an event from the replica service, as its observer. The context is the node's
 * world_machine. */
void world_observe_replica(void *context, enum replica_record kind, const int64_t *values,
                           const char *text);
/* Writes a ground-truth record about a replicated VM. */
void world_say_truth(const struct world_replica *replica, enum replica_truth kind,
                     const int64_t *values, const char *text);

struct replica_witness *replica_witness_new(const struct world_replica *replica);
void replica_witness_free(struct replica_witness *witness);
/* Detaches the site's write history from its block witnesses; call it before they are replaced.
 * Earlier cuts remain known. */
void replica_witness_end_era(struct replica_witness *witness, uint32_t site);
/* Passes a record of the replica service to the witness. Call it before the record changes
 * `primary` and `former`. */
void replica_witness_hear(struct replica_witness *witness, enum replica_record kind,
                          const int64_t *values, const char *text);

/* Returns a standalone host at a former primary that has not learned of the failover, and so
 * would start the VM when it boots. Returns SIM_NONE if there is none. */
uint32_t world_unaware_host(const struct world *world, uint32_t vm);

#endif
