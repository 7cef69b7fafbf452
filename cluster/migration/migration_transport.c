/* cluster/migration/migration_transport.c - what SMB makes of a node's NICs. */
#include "cluster/migration/migration_transport.h"

/* Windows' ConnectionCountPerRssNetworkInterface and ConnectionCountPerRdmaNetworkInterface. */
#define STREAMS_PER_NIC      4U
#define STREAMS_PER_RDMA_NIC 2U

struct migration_nic migration_nic_towards(const struct migration_transport *transport,
                                           uint32_t ip4)
{
    for (uint32_t i = 0; i < transport->nic_count && transport->is_smb; i++) {
        if ((ip4 & transport->nics[i].mask) == transport->nics[i].subnet) {
            return transport->nics[i];
        }
    }
    return (struct migration_nic){.members = 1};
}

bool migration_nic_is_better(const struct migration_nic *a, const struct migration_nic *b)
{
    return a->has_rdma != b->has_rdma ? a->has_rdma : a->bps > b->bps;
}

uint32_t migration_nic_streams(const struct migration_nic *nic)
{
    return nic->members * (nic->has_rdma ? STREAMS_PER_RDMA_NIC : STREAMS_PER_NIC);
}

void migration_charge_bytes(struct rt *rt, rt_time page_ns, uint64_t bytes)
{
    if (page_ns > 0) {
        rt_charge(rt, page_ns * (rt_time)bytes / RT_PAGE_BYTES);
    }
}
