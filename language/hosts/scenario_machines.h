/* language/hosts/scenario_machines.h - the nodes and clients of a scenario.
 *
 * The rules S1 to S6 of scenario.h hold here. */
#ifndef ORRERY_LANGUAGE_SCENARIO_MACHINES_H
#define ORRERY_LANGUAGE_SCENARIO_MACHINES_H

#include "language/hosts/scenario_version.h"
#include "language/scenario_parts.h"
#include "language/scenario_state.h"

struct scenario_disk; /* scenario_storage.h */

enum scenario_tcp_profile { SCENARIO_TCP_LINUX, SCENARIO_TCP_WINDOWS, SCENARIO_TCP_RFC6298 };
enum scenario_congestion { SCENARIO_CUBIC, SCENARIO_RENO };

struct scenario_tcp {
    const struct yaml_node *source;
    enum scenario_tcp_profile profile;
    enum scenario_congestion congestion;
    int64_t rto_initial_ns, rto_min_ns, rto_max_ns; /* QUANTITY_ABSENT means the profile's value. */
    int64_t send_buffer_bytes, receive_buffer_bytes;
    /* The buffer sizes before scaling, which scale.c saves here; otherwise 0. They have no keys. */
    int64_t full_send_bytes, full_receive_bytes;
};

struct scenario_clock {
    const struct yaml_node *source;
    int64_t offset_ns; /* The offset of the wall clock, which may be negative. */
    int64_t drift_ppb; /* The rate error of the monotonic clock. */
};

enum scenario_cpu {
    SCENARIO_CPU_CORE2,
    SCENARIO_CPU_NEHALEM,
    SCENARIO_CPU_WESTMERE,
    SCENARIO_CPU_HASWELL,
    SCENARIO_CPU_BROADWELL,
    SCENARIO_CPU_SKYLAKE,
    SCENARIO_CPU_CASCADE_LAKE,
    SCENARIO_CPU_ICE_LAKE,
    SCENARIO_CPU_SAPPHIRE_RAPIDS,
    SCENARIO_CPU_EMERALD_RAPIDS,
    SCENARIO_CPU_K8,
    SCENARIO_CPU_K10,
    SCENARIO_CPU_ZEN,
    SCENARIO_CPU_ZEN2,
    SCENARIO_CPU_ZEN3,
    SCENARIO_CPU_ZEN4,
    SCENARIO_CPU_ZEN5,
    SCENARIO_CPUS
};
/* The processor that a model guest sees. The type of generation G is SCENARIO_TYPE_GENERATION + G. */
enum scenario_cpu_type {
    SCENARIO_TYPE_HOST,
    SCENARIO_TYPE_V1,
    SCENARIO_TYPE_V2,
    SCENARIO_TYPE_V2_AES,
    SCENARIO_TYPE_V3,
    SCENARIO_TYPE_V4,
    SCENARIO_TYPE_GENERATION
};
enum scenario_paging { SCENARIO_PAGING_AUTO, SCENARIO_EPT, SCENARIO_NPT, SCENARIO_SHADOW };
enum scenario_dirty_log {
    SCENARIO_DIRTY_LOG_AUTO,
    SCENARIO_WRITE_PROTECT,
    SCENARIO_DIRTY_BITS,
    SCENARIO_PML,
};
enum scenario_when_busy { SCENARIO_QUEUE, SCENARIO_REFUSE, SCENARIO_AS_NODE };

enum scenario_transport {
    SCENARIO_TRANSPORT_UNSET,
    SCENARIO_TRANSPORT_TCP,
    SCENARIO_TRANSPORT_SMB
};

struct scenario_migration_rules {
    const struct yaml_node *source;
    int64_t max_per_pair;
    int64_t max_outgoing;      /* Derived if left out; 0 means no limit. */
    int64_t max_storage_moves; /* 0: no limit */
    enum { SCENARIO_UNFIT_IS_ERROR, SCENARIO_UNFIT_REFUSES } unfit_target;
    int64_t max_at_once, compress_workers; /* 0 means no limit and no compression, respectively. */
    int64_t setup_ns, switch_over_ns, clean_up_ns; /* The product's own overhead in each phase. */
    int64_t spacing_ns; /* The time from the start of one migration to the start of the next. */
    enum scenario_when_busy when_busy; /* never SCENARIO_AS_NODE */
    enum scenario_transport transport;
    int64_t streams, bandwidth_bps, compress_bps; /* each may be QUANTITY_ABSENT */
    int64_t page_cost_ns; /* Derived. With QUANTITY_ABSENT, only the calls of rt take time. */
};

struct scenario_node_replica {
    const struct yaml_node *source;
    int64_t max_transfers; /* 0: no limit */
};

/* The memory that a host keeps for itself: a fixed size, and a share of its total memory. */
struct scenario_reserve {
    const struct yaml_node *source;
    int64_t size_bytes, share_ppb;
};

struct scenario_node {
    const struct yaml_node *source;
    const char *name;
    struct scenario_label label;
    enum scenario_cpu cpu;
    int64_t cores;
    int64_t memory_bytes;
    struct scenario_reserve reserve;
    bool overcommits;
    int64_t overcommit_bytes; /* Derived: how much more than its memory it may give to VMs. */
    int64_t boot_ns;
    struct scenario_indices nics; /* The network of each NIC. */
    enum scenario_paging paging;
    enum scenario_dirty_log dirty_log;
    struct scenario_tcp tcp;
    struct scenario_clock clock;
    struct scenario_migration_rules migration;
    struct scenario_node_replica replica;
    enum scenario_version version; /* Defaults to the version of the node's cluster. */
    int64_t disk_timeout_ns;
    int64_t lun_removal_ns; /* How long a LUN may lack all of several paths; 0 for no limit. */
    struct scenario_disk *disks;
    uint32_t disk_count;
    uint32_t cluster;   /* Derived: the node's cluster, or SIM_NONE. */
    const char *rack;   /* NULL if the node names no rack. */
    int64_t copy_depth; /* QUANTITY_ABSENT if not given. */
    enum scenario_node_state state;
    struct scenario_down_link *down_links;
    uint32_t down_link_count;
    struct scenario_store *stores;
    uint32_t store_count;
};

struct scenario_client {
    const struct yaml_node *source;
    const char *name;
    struct scenario_label label;
    struct scenario_indices nics;
    struct scenario_tcp tcp;
    struct scenario_clock clock;
    int64_t vlan; /* QUANTITY_ABSENT if the client is in all VLANs. */
};

/* Returns the bytes of memory that the node keeps for itself, a multiple of the page size. */
int64_t scenario_node_reserve(const struct scenario_node *node);
/* Returns the bytes of memory that the node may assign, its reserve included. */
int64_t scenario_node_capacity(const struct scenario_node *node);
/* Returns the bytes of memory that the node has left for VMs, a multiple of the page size. */
int64_t scenario_node_room(const struct scenario_node *node);

/* These return the scenario's word for a choice, as the documentation and reports print it. */
const char *scenario_cpu_word(enum scenario_cpu cpu);
const char *scenario_paging_word(enum scenario_paging paging);
const char *scenario_dirty_log_word(enum scenario_dirty_log dirty_log);
bool scenario_cpu_is_intel(enum scenario_cpu cpu);

#endif
