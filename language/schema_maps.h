/* language/schema_maps.h - what the files of the schema table share. The rows (schema.h) stand in the order in which the reference prints
 * them, by what they describe:
 *
 *     schema_machines.c   networks, nodes, clients
 *     schema_sites.c      sites and lines
 *     schema_qos.c        shares of a NIC, and teams
 *     schema_vms.c        VMs
 *     schema_guests.c     their guests
 *     schema_workload.c   phases and measured dirty rates
 *     schema_pcs.c        guests that are machines
 *     schema_storage.c    disks of nodes and VMs, and what guests do with them
 *     schema_sans.c       storage arrays
 *     schema_shares.c     file servers
 *     schema_clusters.c   failover clusters and their shared volumes
 *     schema_ha.c         the HA manager of Proxmox VE
 *     schema_replica.c    replicas of VMs
 *     schema_state.c      the state in which parts begin
 *     schema_timeline.c   items; what each action takes is in testbed/actions/
 *     schema_faults.c     faults
 *     schema_policy.c     policies of migrations, compression
 *     schema_table.c      ends, expectations, the whole file
 *
 * For those files and the actions alone. */
#ifndef ORRERY_TESTBED_SCHEMA_MAPS_H
#define ORRERY_TESTBED_SCHEMA_MAPS_H

#include "language/schema.h"

#define AT(type_name, member) .offset = offsetof(struct type_name, member)
#define LIST_AT(type_name, member, counter)                                                        \
    .offset = offsetof(struct type_name, member),                                                  \
    .count_offset = offsetof(struct type_name, counter)
#define KEYS(rows)   .keys = (rows), .key_count = sizeof(rows) / sizeof((rows)[0])
#define GROUPS(rows) .groups = (rows), .group_count = sizeof(rows) / sizeof((rows)[0])
#define PART(kind)   (UINT32_C(1) << (kind))
#define ANY_MACHINE  (PART(SCENARIO_NODE) | PART(SCENARIO_CLIENT) | PART(SCENARIO_VM))

/* The reasons that many rows have in `undrawn` (schema.h, K5). */
#define UNDRAWN_NAME    "It is a text for people, and changes no run."
#define UNDRAWN_HARNESS "It says which runs are made or how they are judged, and not what runs."
#define UNDRAWN_GUEST   "It concerns the machine or software of a guest, and not node software."
#define UNDRAWN_SERVERS "It concerns guests with an image, for which the search has its own faults."
#define UNDRAWN_TRAFFIC "It is traffic of clients, which node software does not see."
#define UNDRAWN_WIRE    "Node software sees only the delay and loss that follow, which faults draw."
#define UNDRAWN_STATE   "It is a state of a real system, which faults and orders draw too."

#define LABEL(type_name)                                                                           \
    {                                                                                              \
        .name = "label", AT(type_name, label.text), .type = SCHEMA_TEXT, .derived = "its name",    \
        .undrawn = UNDRAWN_NAME,                                                                   \
        .meaning = "Any text of up to 255 bytes, which reports and the window show for its name."  \
    }

#define KNOWN_AS(type_name) \
    { \
        .name = "known-as", AT(type_name, label.known_as), .type = SCHEMA_TEXT, .derived = "its label", \
        .undrawn = UNDRAWN_NAME, \
        .meaning = "Its name in the real system, which the commands in remedies use. Unlike labels, these names may repeat." \
    }

#define TAKEOVER_KEY                                                                               \
    {                                                                                              \
        .name = "takeover", AT(scenario_san, takeover_ns), .type = SCHEMA_QUANTITY,                \
        .unit = QUANTITY_TIME, .min = 2 * SIM_S, .max = QUANTITY_HOUR_NS, .default_text = "3s",    \
        .safe = "2s|15s",                                                                          \
        .meaning = "How long after the active controller has died, or lost all its links, the "    \
                   "standby takes over."                                                           \
    }

#define KIB   INT64_C(1024)
#define MIB   (KIB * 1024)
#define GIB   (MIB * 1024)
#define TIB   (GIB * 1024)
#define HOURS (3600 * SIM_S)
#define ANY_PLACE                                                                                  \
    (PART(SCENARIO_DISK) | PART(SCENARIO_LUN) | PART(SCENARIO_VOLUME) | PART(SCENARIO_SHARE))
#define ANY_POWERED (ANY_MACHINE | PART(SCENARIO_SAN) | PART(SCENARIO_CONTROLLER))
#define YEAR        (8760 * HOURS) /* longer than any run, and far from the end of sim_time */

#define STATE_AGE_MAX (30 * YEAR)

/* The maps that the folder `servers` defines, besides those of its actions. */
#define SERVER_MAPS(ROW) \
    ROW(image) ROW(program) ROW(writable) ROW(tmpfs) ROW(alias) ROW(healthy) ROW(prepare) ROW(resource)
#define DECLARE_SERVER_MAP(name) extern const struct schema_map schema_##name;
SERVER_MAPS(DECLARE_SERVER_MAP)

extern const struct schema_map schema_network, schema_node, schema_client,
    schema_tcp;                                                       /* schema_machines.c */
extern const struct schema_map schema_qos, schema_share, schema_team; /* schema_qos.c */
extern const struct schema_choice schema_disk_models[];               /* schema_storage.c */
extern const struct schema_map schema_vm;                             /* schema_vms.c */
extern const struct schema_map schema_disk, schema_vm_disk, schema_io,
    schema_ledger;                                                        /* schema_storage.c */
extern const struct schema_map schema_guest;                              /* schema_guests.c */
extern const struct schema_choice schema_orders[], schema_page_classes[]; /* schema_guests.c */
extern const struct schema_map schema_boot;                               /* schema_pcs.c */
extern const struct schema_choice schema_machines[], schema_pc_cpus[], schema_pc_boards[],
    schema_pc_nics[], schema_file_systems[], schema_pc_buses[], schema_guest_programs[];
extern const struct schema_choice schema_pc_resets[], schema_pc_watchdogs[];
extern const struct schema_map schema_xen, schema_fence_agent, schema_cpu_feature;
extern const struct schema_map schema_site, schema_line;              /* schema_sites.c */
extern const struct schema_map schema_cluster;                        /* schema_clusters.c */
extern const struct schema_map schema_ha_manager, schema_ha_resource; /* schema_ha.c */
extern const struct schema_map schema_replica;                        /* schema_replica.c */
extern const struct schema_map schema_segment;                        /* schema_segments.c */
extern const struct schema_choice
    scenario_phase_choices[]; /* language/timeline/scenario_segments.c */
extern const struct schema_map schema_call, schema_thresholds; /* schema_calls.c */
extern const struct schema_map schema_software;                /* schema_software.c */
extern const struct schema_map schema_san;                     /* schema_sans.c */
extern const struct schema_map schema_file_server;             /* schema_shares.c */
extern const struct schema_map schema_item;                    /* schema_timeline.c */
extern const struct schema_map schema_fault;                   /* schema_faults.c */
extern const struct schema_choice transport_choices[];         /* schema_machines.c */
extern const struct schema_map schema_policy, schema_compress; /* schema_policy.c */

extern const struct schema_map schema_dirty, schema_writer_phase; /* schema_workload.c */

/* schema_state.c */
extern const struct schema_map schema_down_link, schema_store, schema_space, schema_old_snapshot;
extern const struct schema_choice schema_node_states[], schema_healths[], schema_redirections[],
    schema_replica_states[];

/* The words of the key `procedure`, which clusters, drains and patches have. */
extern const struct schema_choice schema_procedures[];

#endif
