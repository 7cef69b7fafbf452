/* vm/hypervisor/vm_instance.h - one instance of a VM on one host: second-level tables, dirty log, virtual NICs, guest, run state.
 *
 *   create ─► EMPTY ──boot──────────────────► RUNNING ◄──resume── PAUSED
 *               └──load state──► LOADED ──resume──▲  └───pause───────▲
 *   any ── destroy, or the host's crash ──► gone
 *
 * Nothing is ever re-parented (DESIGN idea 4): a VM that moves is a second instance, built from configuration, pages and state that
 * arrived. Two instances of a VM can exist, and could run; then an oracle says so.
 *
 *  I1. An instance runs only if its machine runs: pause stops its clock, its timers and its guest.
 *  I2. What a host's crash takes with it: instances, memory, virtual NICs. Nothing of them is left in switches or pools.
 *  I3. At its first resume from loaded state the hardware side compares memory and state with the instance it came from, and
 *      records the outcome (VM_COMPARED). */
#ifndef ORRERY_VM_VM_INSTANCE_H
#define ORRERY_VM_VM_INSTANCE_H

#include "nic/link/ether_switch.h"
#include "nic/link/nic.h"
#include "vm/guest/guest_disk.h"
#include "vm/guest/virtual_disk.h"
#include "vm/hypervisor/admission.h"
#include "vm/hypervisor/page_states.h"
#include "vm/hypervisor/vm_supervisor.h"
#include "vm/pc/pc.h"
#include "vm/vm_records.h"

#define VM_NICS_MAX 8u
#define VM_NAME_MAX 64u

/* A VM of the scenario: immutable, known to the whole run by its name. */
struct vm_spec {
    const char *name;
    uint32_t origin;
    /* Not 0: the VM `original` as it is at this site of its replica, with other NICs and disks. */
    uint32_t site;
    const struct vm_spec *original;
    uint32_t vcpus;
    sim_time boot_ns;         /* how long rt_vm_boot takes */
    struct guest_spec guest;  /* of a PC: its size and number alone count */
    const struct pc_spec *pc; /* NULL: the guest is a model */
    struct memory_settings
        *memory; /* vm/hypervisor/balloon.h; NULL in runs that do not track memory */
    uint32_t nic_count;
    struct vm_nic_spec {
        uint32_t network; /* number in the scenario: chooses the host's virtual switch */
        struct mac mac;
        struct ip4 address;
        uint8_t prefix_bits;
        uint32_t mtu;
    } nics[VM_NICS_MAX];
    uint32_t disk_count;
    const struct vm_disk_spec *disks; /* borrowed; no two specs share them */
    bool has_scsi;                    /* it has disks, and may have controllers at some time */
    uint32_t scsi_controllers;        /* at first */
    bool hides_features; /* a model guest that sees only what all processors of a maker have */
    bool keeps_maker; /* Even with a fixed processor, it stays with the maker on which it booted. */
    /* For a model guest with a fixed CPU type, a bit for each host's `processor` that has it; else 0. */
    uint64_t fit_processors;
};

enum vm_look {
    VM_LOOK_AFTER_WRITE,
    VM_LOOK_AFTER_FLUSH,
    VM_LOOK_AT_RESUME, /* from memory that was saved */
};

/* All VMs of a run, and all their instances, wherever they are: what the hardware side knows and no node sees. */
struct vm_world {
    struct net *net;
    uint32_t record_base;
    const struct vm_spec *specs;
    uint32_t spec_count;
    struct vm_instance *instances; /* all, newest first */
    uint32_t next_instance;        /* instances are numbered from 1 */
    struct vm_instance **numbered; /* by number; NULL where it is gone */
    uint32_t io_record_base;       /* of io_record_kinds */
    uint32_t memory_record_base;   /* of memory_record_kinds, where specs have `memory` */
    uint32_t pc_record_base;       /* of pc_record_kinds, where a VM is a PC */
    /* Where VMs have disks: of their ledgers, GUEST_DISK_LOADS_MAX for each spec; of their disks, a list for each. */
    struct guest_receipt *receipts;
    struct block_witness ***witnesses;
    /* Optional: looks at the medium of a disk (vm/guest/virtual_disk.h). */
    void (*look)(void *context, const struct vm_spec *spec, uint32_t disk, enum vm_look occasion);
    void *look_context;
    struct memory_witness *memory_witness; /* vm/hypervisor/memory_witness.h; or NULL */
    struct vm_host **ran_last; /* by spec: the host that ran it last; NULL before it ever ran */
    struct vm_instance **instances_of; /* by spec: its instances at all sites, newest first */

    uint16_t **page_writers; /* by spec: where its page states are asked for; NULL: of no VM */
};

/* One host as VMs see it. */
struct vm_host {
    struct vm_world *world;
    struct machine *machine;
    uint32_t origin;
    struct host_memory *memory;
    struct guest_cores cores;
    uint32_t processor; /* a number for its model; 0 if all hosts have the same */
    enum second_level_format paging;
    bool shadow; /* no second level for the guests' processors: shadow tables */
    enum dirty_log_mechanism dirty_log;
    const struct dirty_log_costs *dirty_log_costs; /* NULL: default */
    struct ether_switch **switches; /* by network number; NULL where the host has no NIC on it */
    const struct wire_pace **paces; /* the same: of the NIC's wire */
    uint32_t switch_count;
    struct vm_instance *instances; /* its own, newest first */
    struct vm_instance **by_name;  /* the same, sorted by their names, which differ */
    uint32_t instance_count;
    struct vm_supervisor supervisor;
    struct admission admission;
    struct virtual_disk_queue disks;
    /* A bit for each `processor` that another maker has made, and for each that has more features. */
    uint64_t foreign_processors, newer_processors;
};

enum vm_instance_state { VM_EMPTY, VM_LOADED, VM_RUNNING, VM_PAUSED_STATE };

enum vm_error {
    VM_OK,
    VM_NO_MEMORY,
    VM_EXISTS,
    VM_UNKNOWN,
    VM_WRONG_STATE,
    VM_BAD_STATE,
    VM_NO_NETWORK,
    VM_NO_DISK
};
const char *vm_error_text(enum vm_error error);

struct vm_instance;

void vm_world_init(struct vm_world *world, struct net *net, const struct vm_spec *specs,
                   uint32_t spec_count);
/* VMs have disks: keeps receipts for their ledgers, and a witness for each disk. Before there is an instance. */
void vm_world_add_disks(struct vm_world *world);
struct block_witness *vm_world_witness(const struct vm_world *world, const struct vm_spec *spec,
                                       uint32_t disk);
/* The next instance gets this number, at least the one that was due: others have given those between. */
void vm_world_skip_to(struct vm_world *world, uint32_t number);
/* Destroys what instances are left. */
void vm_world_close(struct vm_world *world);
/* The host that runs a VM, or ran it last, or NULL. */
struct vm_host *vm_world_ran_last(const struct vm_world *world, const struct vm_spec *spec);
const struct vm_spec *vm_world_spec(const struct vm_world *world, const char *name); /* or NULL */

/* The loaded instance of a VM comes from a snapshot, so I3 has nothing to compare it with. */
void vm_world_forget_origin(struct vm_world *world, const struct vm_spec *spec);

/* Asks the recorder for page states (VM_PAGE_*) of a VM, or of all where it is NULL. Before there is an instance. They are records of
 * detail: they change neither the run nor its hash. */
void vm_world_record_pages(struct vm_world *world, const struct vm_spec *spec);

/* Watches the host's machine: its crash destroys all instances and resets its memory. */
void vm_host_init(struct vm_host *host);
void vm_host_close(struct vm_host *host);
/* Processor time that the host's cores gave to vCPUs until now. */
sim_time vm_host_served(const struct vm_host *host);
/* guest_catch_up for all its guests. */
void vm_host_catch_up(const struct vm_host *host);

/* An EMPTY instance of a VM. VM_EXISTS where this host has one, VM_NO_MEMORY, VM_NO_NETWORK; then VM_REFUSED is recorded. */
SIM_CHECKED enum vm_error vm_instance_create(struct vm_host *host, const struct vm_spec *spec,
                                             struct vm_instance **out);
/* The same with so many pages assigned, if its memory is dynamic. */
SIM_CHECKED enum vm_error vm_instance_create_with(struct vm_host *host, const struct vm_spec *spec,
                                                  uint64_t pages, struct vm_instance **out);
/* Records VM_REFUSED. */
void vm_host_refuse(struct vm_host *host, const struct vm_spec *spec, enum vm_error error);
void vm_instance_destroy(struct vm_instance *instance);
/* Asserts the invariants of its memory, its network stack and its guest. */
void vm_instance_check(const struct vm_instance *instance);
struct vm_instance *vm_host_find(struct vm_host *host, const char *name); /* or NULL */
/* Returns the host's instance with the least name that is greater than `after`, or NULL. */
struct vm_instance *vm_host_next(const struct vm_host *host, const char *after);
/* The instance of that number, if it is on this host; or NULL. */
struct vm_instance *vm_host_instance(struct vm_host *host, uint32_t number);

/* EMPTY to RUNNING, with initial memory. */
SIM_CHECKED enum vm_error vm_instance_boot(struct vm_instance *instance);
SIM_CHECKED enum vm_error vm_instance_pause(struct vm_instance *instance);
SIM_CHECKED enum vm_error vm_instance_resume(struct vm_instance *instance);
/* All but RAM of a PAUSED instance; the same bytes every time until it runs again. */
SIM_CHECKED enum vm_error vm_instance_save(const struct vm_instance *instance,
                                           struct state_writer *writer);
/* Into an EMPTY one that has its pages: with PAE a processor reads the top of its page tables now.
 * VM_BAD_STATE leaves it EMPTY. */
SIM_CHECKED enum vm_error vm_instance_load(struct vm_instance *instance, const void *bytes,
                                           size_t length);
/* Logging on or off; off twice is fine. Returns the host's processor time. */
sim_time vm_instance_log(struct vm_instance *instance, bool on);
/* As dirty_log_harvest, then the witness's check is recorded (VM_HARVESTED). */
uint64_t vm_instance_harvest(struct vm_instance *instance, uint64_t *bitmap, sim_time *host_ns);
/* Leaves the guest a share of its time, of GUEST_CPU_WHOLE (at least GUEST_CPU_SHARE_MIN): what the hypervisor throttles, and what a
 * fault steals. Both act, until they are set to the whole again; an instance begins unthrottled. Recorded (VM_THROTTLED) where it
 * changes. */
void vm_instance_set_throttle(struct vm_instance *instance, int64_t share_ppb);
void vm_instance_set_stolen(struct vm_instance *instance, int64_t share_ppb);
void vm_instance_announce(struct vm_instance *instance, const struct ip_announcement *announcement);

const struct vm_spec *vm_instance_spec(const struct vm_instance *instance);
enum vm_instance_state vm_instance_state(const struct vm_instance *instance);
uint32_t vm_instance_number(const struct vm_instance *instance);
struct vm_host *vm_instance_host(const struct vm_instance *instance);
/* The next older instance of the same host, or NULL. */
struct vm_instance *vm_instance_neighbour(const struct vm_instance *instance);
/* What node software knows it by: its number. */
struct rt_vm *vm_instance_handle(const struct vm_instance *instance);
struct vm_lease *vm_instance_lease(struct vm_instance *instance);
struct vm_memory *vm_instance_memory(struct vm_instance *instance);
struct balloon *vm_instance_balloon(struct vm_instance *instance); /* or NULL */
struct ip_stack *vm_instance_stack(struct vm_instance *instance);
struct tcp_layer *vm_instance_tcp(struct vm_instance *instance);
struct machine *vm_instance_machine(struct vm_instance *instance);
struct guest *vm_instance_guest(struct vm_instance *instance); /* NULL: it is a PC */
/* What its guest did, and what it was given. */
void vm_instance_statistics(const struct vm_instance *instance, struct guest_statistics *out);
/* Their `served_ns` alone, which costs less. */
sim_time vm_instance_served(const struct vm_instance *instance);
struct pc *vm_instance_pc(struct vm_instance *instance); /* NULL: it is a model */
/* Hears of pages that node software takes and puts, where vm_world.page_writers is there. */
struct page_states *vm_instance_pages(struct vm_instance *instance);
/* Counts a page that node software has put into the instance or read from it, unless the instance
 * runs. Records the progress as VM_MEMORY_COPIED. */
void vm_instance_note_copy(struct vm_instance *instance);
struct virtual_disks *vm_instance_disks(struct vm_instance *instance); /* NULL: it has none */
/* The running instance of a VM, or its newest one, or NULL: for what the scenario does to a VM by name. */
struct vm_instance *vm_world_current(const struct vm_world *world, const struct vm_spec *spec);

/* That of the host on which its guest has booted, wherever it has moved since. */
uint32_t vm_instance_processor(const struct vm_instance *instance);
void vm_instance_set_processor(struct vm_instance *instance, uint32_t processor);

#endif
