/* testbed/world/world.h - a scenario, built: machines, networks, VMs and node software, wired and powered on.
 *
 *     node stack ──┐                         ┌── switch ── (other machines)
 *     VM's vNIC ───┤ virtual switch ── NIC ══╡
 *     VM's vNIC ───┘                         └── or, on a cable, the other NIC
 *
 * A node has a virtual switch on each network on which some VM of the scenario has a NIC; on the others its stack sits on the NIC itself.
 *
 *  W1. Origins are all made before anything is armed: every part and action of the scenario, both directions of each link.
 *  W2. Everything here is taken down in the reverse order; after world_close no frame, page, fiber or timer is alive (the
 *      oracle "leaks" looks).
 *  W3. A node's software starts when the node is powered on, and again after each reboot. */
#ifndef ORRERY_TESTBED_WORLD_H
#define ORRERY_TESTBED_WORLD_H

#include "base/arena.h"
#include "cluster/migration/migration_service.h"
#include "cluster/storage/storage_service.h"
#include "language/scenario.h"
#include "nic/link/ether_switch.h"
#include "nic/link/link.h"
#include "nic/runtime/rt_streams.h"
#include "records/run_records.h"
#include "san/disk/lun_witness.h"
#include "san/disk/rt_disks.h"
#include "san/iscsi/iscsi_array.h"
#include "sim/chance.h"
#include "sim/machine/fiber.h"
#include "sim/machine/task.h"
#include "vm/runtime/rt_vms.h"

/* A wire between a NIC and its switch or the other NIC. */
struct world_link {
    struct link *from;     /* what the NIC sends: "node1/lan>" */
    struct link *to;       /* towards the NIC: "node1/lan<"; on a cable the other NIC's `from` */
    struct nic *nic;       /* the links of a team have one together */
    struct egress *egress; /* in front of `from` */
    struct egress *switch_egress;        /* in front of `to`; NULL where that is a plain FIFO */
    struct team *team;                   /* that it is a member of, or NULL */
    struct ether_switch *virtual_switch; /* of the node on this network, or NULL */
    uint32_t switch_port;
    bool owns_to;
    bool overrides_role; /* the use `cluster` was bound or unbound by an administrator */
};

/* A node, a client, a controller of an array; or an array, which has power alone. */
struct world_machine {
    uint64_t stopped_by; /* The record that has marked its addresses (nic/net_holds.h), or 0. */
    struct world *world;
    const char *name;
    uint32_t origin;
    struct machine *machine;
    struct ip_stack *stack; /* NULL: of an array */
    struct tcp_layer *tcp;
    struct world_link **links; /* by position in the machine's nics */
    uint32_t link_count;
    struct ip4 *addresses;    /* the same */
    const uint32_t *networks; /* the same */
    bool frozen;
    sim_time thawed_at;
    /* those with node software: nodes, controllers, and clients that run a service */
    struct task_host *tasks;
    struct rt_side *side;
    struct rt *rt;                 /* what its software runs on: the side's, or see stand_in.h */
    struct service_slot *services; /* testbed/world/services/node_services.h */
    struct iscsi_array_settings array; /* of a controller: what its software is told; ... */
    struct iscsi_array *target;        /* ... and that software; NULL while it is off */
    struct scsi_observer observer;     /* ... and who looks on */
    struct node_store *store;          /* of an array: all its controllers have it */
    /* nodes only */
    const struct scenario_node *node;
    struct host_memory *memory;
    struct ether_switch **switches; /* by network */
    const struct wire_pace **paces; /* by network: of the NIC's wire */
    struct vm_host vm_host;
    bool has_watchdog;
    bool is_booting; /* after a reset; it counts as off until the event `boot` */
    uint32_t boot;
    const char *went_off; /* how it last did; NULL: it lost power */
    bool prevents_quorum; /* an option for its next boot */
    uint32_t holds;       /* while an administrator has any, it boots without starting its VMs */
    uint32_t watchdog;    /* the event that resets it */
    struct migration_service *migration; /* NULL while the node is off */
    struct storage_settings storage;     /* without volumes: no VM here has a disk */
};

struct world_network {
    uint32_t origin;
    struct ether_switch *ether_switch; /* NULL: a cable */
    uint32_t next_host;                /* addresses given out so far */
    bool has_vms;
};

/* What faults have a LUN's array do to its commands: san/iscsi/iscsi_target.h. */
#define WORLD_TROUBLES 3u
struct world_lun {
    struct lun_witness *witness;
    struct world_initiator *initiators; /* one for each of the LUN's `vms` */
    uint64_t commands;                  /* so far, trouble or none */
    struct {
        struct chance chance;
        uint64_t share_ppb; /* of the commands; 0: of none */
        uint64_t cause;
    } troubles[WORLD_TROUBLES]; /* in the order of fault kinds, from FAULT_BUSY on */
};

struct world_disk {
    struct world *world;
    uint32_t index;
    struct disk *disk;
};

struct world {
    const struct scenario *scenario;
    struct world_stand_in *stand_in; /* stand_in.h; NULL in a simulated run */
    struct sim *sim;
    struct recorder *recorder;
    struct page_pool *pages;
    struct arena arena; /* names and tables of what nodes and arrays are told of each other */
    struct world_costs *costs; /* world_costs.h */
    struct net net;
    struct fiber_pool *stacks;
    uint32_t record_base;                /* of run_record_kinds */
    struct rt_side_kinds *service_kinds; /* as service_records */
    uint32_t disk_record_base;           /* of disk_record_kinds */
    uint32_t control_origin;             /* "(timeline)" */
    struct world_network *networks;
    struct world_link
        *links; /* by wire; a line has `from` and `to` alone, seen from its first network */
    struct routers *routers; /* NULL without lines */
    struct world_machine *nodes, *clients, *sans, *controllers;
    bool has_begun; /* the VMs that a run begins with are on, so a node that boots starts its own */
    struct vm_world vms;
    struct vm_spec *vm_specs;            /* by site VM (scenario_replica.h); then test copies */
    struct world_replica *replicas;      /* by VM; NULL if none is replicated */
    struct world_snapshots *snapshots;   /* NULL if no VM has a folder */
    struct world_backups *backups;       /* world_backups.h */
    struct plain_file *plain_files;      /* world_volumes.c */
    struct world_opening *opening;       /* world_opening.h; NULL once it is over */
    const struct volume_parent *parents; /* as in world_inputs, until world_new returns */
    struct comparison *comparisons;      /* move_witness.c */
    struct guest_load *loads;
    struct guest_service *services;
    const struct page_trace **traces; /* by VM; NULL for none */
    const struct boot_options *boots; /* by VM; of machines */
    struct world_pc *pcs;             /* by VM */
    struct agents *agents;            /* servers/agents/agents.h; NULL if no guest has a channel */
    struct guest_tcp *guest_tcp;      /* guest_tcp.h; NULL if no VM is a PC */
    struct tcp_profile *profiles;     /* nodes, clients, VMs */
    uint32_t *action_origins;         /* by item of the timeline */
    struct sweep_point *sweep_point;  /* of the timeline, where the scenario sweeps */
    struct world_disk *disks;         /* as scenario->disks */
    struct world_lun *luns;           /* as scenario->luns */
    struct world_mirror *mirrors;     /* by volume; NULL without pools */
    struct guest_disk_spec *guest_disks; /* by VM */
    struct guest_disk_load *disk_loads;
    struct guest_ledger_spec *ledgers;
    uint32_t disk_load_count, ledger_count;
    struct known_vm *known;    /* by VM: inventory.h */
    struct timeline *timeline; /* of this process; NULL until a run has made it */
    struct disk_alarm *alarm;  /* NULL at full size */
};

/* Traces that the scenario names, read before the run: by VM, NULL for none. Borrowed for the life of the world. */
struct world_inputs {
    const struct page_trace **traces;
    const struct boot_options *boots;    /* what machines boot; NULL where there are none */
    const struct volume_parent *parents; /* of VHDs on shared volumes */
};

/* Builds everything; nothing is powered on. The scenario and the inputs are borrowed. */
struct world *world_new(const struct scenario *scenario, const struct world_inputs *inputs);
/* The scenario has grown by the items from `first` on: they get their origins. */
void world_add_items(struct world *world, uint32_t first);
/* Powers on all machines and boots all VMs, at time 0. */
void world_power_on(struct world *world);
/* Its last step: boots the VMs with which a run begins, on the nodes that have their software here. */
void world_begin_with_vms(struct world *world);
/* What the processor of a node is that a VM cannot run on ("an older processor"); NULL where it can. */
const char *world_refuses_vm(const struct world *world, uint32_t vm, uint32_t node);
/* Asserts the invariants of all hardware and node software. Debug builds call it after each fault
 * and at the end of a run. */
void world_check(const struct world *world);
/* The number by which routers know a node, a client or a controller. */
uint32_t world_machine_number(const struct world *world, struct scenario_part machine);
/* The origin of a part, by its path name (W1). */
uint32_t world_origin_of(struct world *world, const char *path);
/* Writes the totals that stand at the end of a recording. */
void world_record_totals(struct world *world);
/* The pages that a node's software holds, as its totals would say now. */
uint64_t world_pages_held(const struct world_machine *m);
/* Two parts of them, for a real run: what the guests and the array of one process know; and what
 * lies on the disks, held against their witnesses. */
void world_record_software(struct world *world, struct scenario_part machine);
void world_record_media(struct world *world);
/* Takes everything down but kernel, recorder and pools, and records RUN_LEAKS. */
void world_take_down(struct world *world);
void world_close(struct world *world);

struct world_machine *world_machine(struct world *world,
                                    struct scenario_part part); /* any but a VM */
/* The stack of a node, client or VM now, or NULL. */
struct ip_stack *world_stack(struct world *world, struct scenario_part part);
/* Whose clock paces what a part does: of a VM without an instance, NULL. */
struct machine *world_clock(struct world *world, struct scenario_part part);
/* A part's address on a network; it has one there (the scenario is checked). */
struct ip4 world_address(const struct world *world, struct scenario_part part, uint32_t network);
/* The node that has the current instance of a VM; SIM_NONE if none has. */
uint32_t world_node_of_vm(struct world *world, uint32_t vm);
/* Freezes or thaws; powers on, off: with the record that says so, and its cause. */
void world_set_power(struct world *world, struct scenario_part part, bool on, uint64_t cause);
/* Powers a node off for another reason than a loss of power. `how` is a constant predicate, such as "was shut down". */
void world_switch_node_off(struct world *world, uint32_t node, const char *how, uint64_t cause);
/* Returns how a node last went off, as a predicate. */
const char *world_how_node_went_off(const struct world *world, uint32_t node);
void world_set_frozen(struct world *world, struct scenario_part part, bool frozen, uint64_t cause);
/* What node software is told of a node: its name, and its addresses on those networks, in order. */
void world_migration_peer(const struct world *world, uint32_t node,
                          const struct scenario_indices *networks, uint32_t other,
                          struct migration_peer *out);
static inline uint64_t world_say(struct world *world, enum run_record kind, uint32_t origin,
                                 uint64_t cause, const int64_t *values, const char *text)
{
    return recorder_record(world->recorder, world->record_base + kind, origin, cause, values, text);
}

#endif
