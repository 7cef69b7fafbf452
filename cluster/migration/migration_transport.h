/* cluster/migration/migration_transport.h - how a node moves pages, and what that costs it. */
#ifndef ORRERY_CLUSTER_MIGRATION_TRANSPORT_H
#define ORRERY_CLUSTER_MIGRATION_TRANSPORT_H

#include "rt/rt.h"

#define MIGRATION_STREAMS_MAX 32U

/* A NIC or a team of the node. */
struct migration_nic {
    uint32_t subnet, mask;
    uint64_t bps;     /* the speed of one member of the team */
    uint32_t members; /* the number of members that can send at the same time */
    bool has_rdma;
};

/* Processor time for 4,096 bytes of a message, beyond what the calls of rt charge. */
struct migration_page_cost {
    rt_time send_ns, receive_ns;
};

/* A node's settings for sending and receiving pages. All zeroes mean one connection, and no cost
 * but that of the calls. */
struct migration_transport {
    bool is_smb;
    uint32_t streams;       /* 0: one, or as many as SMB opens for the NICs */
    uint64_t bandwidth_bps; /* for the pages of all outgoing migrations together; 0: no limit */
    /* The compression for orders that leave it to the node. On a NIC faster than
     * `compress_bps_max` the workers would hold pages up. */
    uint32_t compress_workers;
    uint64_t compress_bps_max;
    const struct migration_nic *nics; /* borrowed */
    uint32_t nic_count;
    /* The times below are known. Only then do workers keep to idle cores, does the target expand in
     * parallel, and is it recorded what held each stream back. */
    bool has_costs;
    struct migration_page_cost tcp, rdma;
    rt_time compress_ns, expand_ns; /* for a page, in place of what rt charges */
};

/* Returns the NIC by which SMB reaches an address. For TCP, or a path through a router, returns
 * a single NIC of unknown speed. */
struct migration_nic migration_nic_towards(const struct migration_transport *transport,
                                           uint32_t ip4);
/* Returns whether `a` is preferred to `b`. As in SMB Multichannel, RDMA comes first, then speed. */
bool migration_nic_is_better(const struct migration_nic *a, const struct migration_nic *b);
/* Returns how many streams SMB opens on the NIC. */
uint32_t migration_nic_streams(const struct migration_nic *nic);
/* Charges the calling task `page_ns` for each 4,096 bytes. */
void migration_charge_bytes(struct rt *rt, rt_time page_ns, uint64_t bytes);

#endif
