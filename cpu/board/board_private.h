/* cpu/board/board_private.h - what is on the board, shared by cpu/board*.c.
 *
 *     board.c         time, and what runs when; its life      board_ports.c   who answers at which port and address
 *     board_state.c   saved state                             board_turns.c   which processor runs when
 *     board_chipset.c the further chips of a board with ACPI  board_interrupts.c  its processors' APICs and MSRs */
#ifndef ORRERY_CPU_BOARD_PRIVATE_H
#define ORRERY_CPU_BOARD_PRIVATE_H

#include "cpu/board/board.h"
#include "cpu/board/pci.h"
#include "cpu/board/pic.h"
#include "cpu/board/pit.h"
#include "cpu/board/rtc.h"
#include "cpu/board/uart.h"
#include "cpu/board/watchdog.h"
#include "cpu/chipset/apic.h"
#include "cpu/hyperv/hyperv.h"
#include "cpu/vmbus/vmbus.h"

#define BOARD_UARTS 2u
extern const uint8_t board_uart_lines[BOARD_UARTS]; /* their interrupts */

struct virtio; /* cpu/board/virtio.h */
struct ne2000;

/* One of them, as the VM has it. With neither it is on the VMBus. */
struct board_card {
    struct virtio *virtio;
    struct ne2000 *emulated;
    uint8_t vmbus_mac[6];
};

struct board_processor {
    struct x86 *cpu;
    struct guest_mmu *memory;
    /* With ACPI: */
    uint64_t due; /* the cycle of the next of its timers */
    bool awaits_start_up;
    struct apic apic;
};

enum board_phase { BOARD_BETWEEN, BOARD_ALONE, BOARD_IN_ROUND };
struct board_turns {
    enum board_phase phase;
    uint32_t current;    /* the processor that runs, or ran last */
    uint32_t runnable;   /* a bit for each that is not idle; kept with ACPI alone */
    uint64_t latest;     /* no other processor has come beyond this cycle */
    uint64_t last_stamp; /* the latest cycle that any has been told of */
    uint32_t cut;        /* 256ths that a round lacks of its usual length */
    uint64_t busy;       /* cycles that they have executed */
};

struct board {
    struct x86 *cpu;          /* the current processor */
    struct guest_mmu *memory; /* the first one's; DMA through it reaches all */
    struct board_turns turns;
    uint64_t processors_due;       /* the least of their `due` */
    struct board_chipset *chipset; /* NULL: a legacy board */
    struct hyperv *hyperv;         /* or NULL */
    struct vmbus *vmbus;           /* with `hyperv` */
    bool has_vmbus_disks;          /* and so no others */
    bool has_long_mode, has_x2apic;
    uint64_t clock_hz;
    struct chance entropy;
    const struct board_ports *ports;
    void *context;

    struct pic_pair pics;
    struct pit pit;
    struct rtc rtc;
    struct uart uarts[BOARD_UARTS];
    struct pci_bus pci;
    bool has_watchdog;
    struct watchdog watchdog;
    struct virtio_balloon *balloon; /* or NULL */
    uint32_t nic_count, disk_count;
    struct board_card nics[BOARD_NICS_MAX];
    struct virtio *disks[BOARD_DISKS_MAX];
    uint32_t scsi_count;
    struct virtio *scsi[BOARD_SCSI_MAX]; /* in the last slots of the PCI bus */
    uint8_t speaker;  /* port 61h: gate of counter 2, and its way to the loudspeaker */
    uint8_t keyboard; /* the last answer of the keyboard or its controller */
    bool keyboard_full;
    uint8_t keyboard_command; /* one that waits for its data; 0: none */
    uint8_t keyboard_mode;    /* the controller's command byte */
    uint8_t a20;              /* port 92h */

    uint64_t timers_seen; /* cycle up to which chips have had their time */
    uint64_t passed;      /* cycles in which the processor stood still */
    bool output;          /* something has left the board in this run (B2) */
    bool off, was_reset;
    bool loaded; /* from a saved state, and has not run since */

    uint32_t processor_count;
    struct board_processor processors[];
};

/* ---- time (board.c): cycles of the guest's clock, ticks of a chip's ---- */
uint64_t board_tick(const struct board *board, uint32_t hz, uint64_t cycle);
/* The first cycle of a tick. */
uint64_t board_cycle(const struct board *board, uint32_t hz, uint64_t tick);
/* Chips have the time of the processor's present cycle, and it has theirs: after a register was written. */
void board_retime(struct board *board);
/* Something left: the slice ends with this instruction (B2). */
void board_leave(struct board *board);
void board_switch_off(struct board *board);
void board_pull_reset(struct board *board);
void board_set_irq(struct board *board, uint32_t irq, bool level);
/* The 8259s may have changed their wire. */
void board_update_pics(struct board *board);

/* ---- turns (board_turns.c) ---- */
uint64_t board_cycles(const struct board *board);
/* Time passes up to a later cycle without the processors. */
void board_skip(struct board *board, uint64_t cycle);
/* One processor until that cycle, or a round. X86_HALTED: all are idle. */
enum x86_stop board_take_turns(struct board *board, uint64_t until);
bool board_can_wake(const struct board *board);
/* A processor's pins have changed. */
void board_wake(struct board *board, uint32_t number);
/* It stops, until board_start_processor gives it an address in real mode. */
void board_init_processor(struct board *board, uint32_t number);
void board_start_processor(struct board *board, uint32_t number, uint32_t address);
/* As struct x86_platform has them. */
bool board_is_awaited(const struct board *board);
uint64_t board_stamp(struct board *board, uint64_t cycle);
void board_turns_save(const struct board *board, struct state_writer *writer);
/* After the processors. */
void board_turns_load(struct board *board, struct state_reader *reader);

/* ---- with ACPI: processors (board_interrupts.c) ---- */
extern const struct x86_platform board_platform;
void board_update_pin(struct board *board, uint32_t number);
uint8_t board_acknowledge(struct board *board);
/* `processors_due` has come. */
void board_run_processor_timers(struct board *board);
/* False: no processor has accepted it. */
bool board_send(struct board *board, const struct apic_message *message);
void board_synthetic_interrupt(void *board, uint32_t number, uint8_t vector);
/* INIT, of the processor and its APIC. */
void board_reset_processor(struct board *board, uint32_t number);
/* False: the current processor's APIC is not at that address. */
SIM_CHECKED bool board_apic_read(struct board *board, uint64_t address, uint32_t *out);
SIM_CHECKED bool board_apic_write(struct board *board, uint64_t address, uint32_t bytes,
                                  uint32_t value);
void board_apics_save(const struct board *board, struct state_writer *writer);
void board_apics_load(struct board *board, struct state_reader *reader);

/* ---- with ACPI: chips (board_chipset.c) ---- */
void board_add_chipset(struct board *board, enum board_kind kind);
void board_free_chipset(struct board *board);
void board_set_chipset_line(struct board *board, uint32_t line, bool level);
void board_end_level(struct board *board, uint8_t vector);
bool board_is_suspended(const struct board *board);
/* False: none of them answers there. */
SIM_CHECKED bool board_chipset_read(struct board *board, bool is_memory, uint64_t address,
                                    uint32_t bytes, uint32_t *out);
SIM_CHECKED bool board_chipset_write(struct board *board, bool is_memory, uint64_t address,
                                     uint32_t bytes, uint32_t value);
void board_chipset_save(const struct board *board, struct state_writer *writer);
void board_chipset_load(struct board *board, struct state_reader *reader);

/* ---- on a Hyper-V board (board_vmbus.c) ---- */
void board_add_vmbus(struct board *board);

/* ---- who answers (board_ports.c) ---- */
extern const struct x86_bus board_bus;

#endif
