/* vm/pc/pc.h - a guest that is a machine: a PC's board (cpu/board/board.h) between the clock, the cores, the NICs and the disks of its VM.
 *
 *     clock ── after each slice while it works, at its next timer while it is halted ──► board_run
 *     NIC  ◄─► frames as bytes            disks ◄─► requests            console ──► records, a line each
 *
 *  Z1. The board's time is the VM's monotonic clock. It runs ahead of it by one slice at most; what leaves the board leaves at the instant of the
 *      instruction that sent it, and what arrives is seen at the end of the slice.
 *  Z2. A slice touches the VM's own memory and devices and nothing else.
 *  Z3. Time in which the host has no core for it, in which it is throttled or its host frozen, passes on the board without the processor, as it does
 *      for a real guest.
 *      Its processors ask the host for the time that they used together in the period before.
 *  Z4. Saved state has what the guest sent and the world has not seen yet; requests to disks that it has not heard of are asked again (rt/rt.h R6).
 *  Z5. A slice lasts PC_SLICE_NS. While a guest with an image only computes, each is twice as long as the last, up to PC_SLICE_NS_MAX.
 *      A halt and any input or output end that. Slices stay short while a disk request is open, and under `stutter` and `preempt`.
 *
 * The network of a model carries IPv4 and ARP. Other frames of a guest are lost, and counted. */
#ifndef ORRERY_VM_PC_H
#define ORRERY_VM_PC_H

#include "cpu/boot/boot.h"
#include "cpu/vmbus/vmbus.h"
#include "nic/net.h"
#include "san/disk/disk_request.h"
#include "vm/guest/guest.h"

#define PC_SLICE_NS     (10 * SIM_US)
#define PC_SLICE_NS_MAX (200 * SIM_US)

/* What it is; immutable, shared by the instances of a VM. */
struct pc_spec {
    const struct x86_model *model;
    uint64_t clock_hz;
    enum board_kind board;
    uint32_t processors; /* 0: one */
    enum board_nic nic;
    bool vmbus_disks, vmbus_balloon;
    bool has_watchdog, records_resets;
    sim_time heartbeat_timeout_ns; /* 0: it is never taken to hang */
    sim_time date_ns;              /* how far its clocks are ahead of those of the hosts */
    struct boot_options boot;
    const struct pc_channel *channel;     /* vm/pc/pc_channel.h; NULL: nobody listens */
    const struct pc_frame_tap *frame_tap; /* vm/pc/pc_frame_tap.h; may be NULL */
};

enum pc_news { PC_SWITCHED_OFF, PC_DIED, PC_HANGS, PC_BACKUP_ANSWERED };

struct pc_options {
    const struct pc_spec *spec;
    struct machine *machine;  /* the VM's */
    struct machine *host;     /* whose time the guest is given, on a Hyper-V board */
    struct vm_memory *memory; /* resident */
    enum guest_paging paging;
    const struct board_balloon_host *balloon; /* NULL: its memory is static */
    struct net *net;
    struct guest_cores *cores;
    uint32_t instance;    /* its number, for records */
    uint32_t record_base; /* of pc_record_kinds */
    uint32_t nic_count;
    struct pc_nic {
        struct mac mac;
        uint32_t mtu;
        struct frame_sink out;
    } nics[BOARD_NICS_MAX];
    uint32_t disk_count;
    struct disk_port disks[BOARD_DISKS_MAX];
    uint32_t disk_numbers[BOARD_DISKS_MAX]; /* of those, among the ones of `scsi` */
    struct virtual_disks *scsi;             /* has the ports of the disks that pc_plug names */
    void (*heard)(void *context, enum pc_news news); /* may be NULL */
    void *context;
};

struct pc;

struct pc *pc_new(const struct pc_options *options);
/* Disks have forgotten its requests before. */
void pc_free(struct pc *pc);
/* Where frames for the guest go. */
struct frame_sink pc_sink(struct pc *pc, uint32_t nic);
/* Loads what it boots from into memory. It was checked when the scenario was read. */
void pc_boot(struct pc *pc);
/* Begins, or goes on after pc_load. */
void pc_start(struct pc *pc);
/* All state but RAM. The machine stands still. */
void pc_save(const struct pc *pc, struct state_writer *writer);
SIM_CHECKED bool pc_load(struct pc *pc, struct state_reader *reader);
void pc_set_share(struct pc *pc, enum guest_cpu_taker taker, int64_t share_ppb);
/* From now on its processors stall for random times up to this, and take turns of random lengths. 0 ends that. */
void pc_set_stutter(struct pc *pc, sim_time most_ns);
/* While `fails` is set, an expired watchdog does not reset the PC. */
void pc_set_watchdog_fails(struct pc *pc, bool fails);
/* As board_plug, after it has started. */
void pc_plug(struct pc *pc, uint32_t slot, struct board_scsi_disk disk);
/* Nothing happens on a board without ACPI. */
void pc_press_power_button(struct pc *pc);
/* Whether the guest has a driver for that device of the VMBus. */
bool pc_has_service(const struct pc *pc, enum vmbus_device service);
/* By the shutdown service, or else by the power button. */
void pc_ask_to_shut_down(struct pc *pc);
/* As vmbus_freeze and vmbus_frozen. PC_BACKUP_ANSWERED says that the latter may have changed. */
void pc_freeze(struct pc *pc, bool held);
enum vmbus_freeze pc_frozen(const struct pc *pc);
/* As if somebody typed it on the first serial port. */
void pc_type(struct pc *pc, const char *text);
struct board *pc_board(struct pc *pc);
/* The address that the guest has given a NIC; the configured one if that is not valid. */
struct mac pc_mac(const struct pc *pc, uint32_t nic);
bool pc_has_stopped(const struct pc *pc);
void pc_statistics(const struct pc *pc, struct guest_statistics *out);
/* Records what its processor did, once in its life, if it ever ran. */
void pc_record_totals(struct pc *pc);
/* Records its time, and what is about to happen: what `state` and `commit` judge (checks/oracles/oracles.h O6). */
void pc_record_clocks(const struct pc *pc);
/* The saved state of a PC is not that of the one that it came from: records where. */
void pc_record_difference(const struct pc *pc, const struct pc *from);
void pc_check(const struct pc *pc);

/* "ports": what takes the processor from its guest. */
const char *pc_exit_word(enum x86_exit cause);

/* "wrote a wrong index": what the guest did. */
const char *pc_fault_text(enum vmbus_fault fault);

#endif
