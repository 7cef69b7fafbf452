/* cpu/board/board.h - a PC's board: a processor, its memory, and the chips around it.
 *
 *     processor ── ports, device memory ──► board ──► 8259 x2, 8254, 16550 x2, RTC, i8042, PCI ──► virtio, NE2000
 *         ▲  INTR                            │                                                        │ frames, blocks
 *         └──────────────────────────────────┘                                                        ▼ struct board_ports: the VM's
 *
 * Chips are plain structs with functions (cpu/board/pic.h, cpu/board/pit.h, ...); the board knows their ports, wires their lines, and counts time for them.
 *
 *  B1. Chips count in cycles of the guest's clock, from the processor's counter. Nothing happens on the board between two instructions that does not
 *      have its cycle, whatever the length of a slice.
 *  B2. What leaves the board is handed out with its time, and ends the slice there, so that the world can answer at the right moment.
 *  B3. Saved state is all of it but RAM: chips, queues, what is under way. An equal board loaded from it goes on in the same way.
 *
 * That is the legacy board. One with ACPI adds cpu/chipset and up to 32 processors, which take
 * turns (board_turns.c); a Hyper-V board adds cpu/hyperv and cpu/vmbus to that.
 *
 * Test images find: POST codes on port 0x190, text on 0xE9 or COM1, exit on 0xF4. */
#ifndef ORRERY_CPU_BOARD_H
#define ORRERY_CPU_BOARD_H

#include "cpu/devices/ports.h"
#include "cpu/x86/x86.h"

#define BOARD_PROCESSORS_MAX GUEST_MMU_SIBLINGS_MAX

/* From here to 4 GiB devices answer, and RAM that lies there is out of reach. */
#define BOARD_DEVICES_AT  UINT64_C(0xfe000000)
#define BOARD_DEVICES_END UINT64_C(0x100000000)

/* Each includes the one before. */
enum board_kind { BOARD_LEGACY, BOARD_ACPI, BOARD_HYPER_V };
enum board_nic { BOARD_VIRTIO_NET, BOARD_NE2000, BOARD_VMBUS_NET, BOARD_VIRTIO_OFFLOAD_NET };

struct board_options {
    enum board_kind kind;
    uint32_t processors; /* 0: one; more need ACPI */
    const struct x86_model *model;
    uint64_t clock_hz;
    struct vm_memory *memory; /* resident; borrowed */
    enum guest_paging paging;
    bool has_large_tlb; /* mmu/guest_mmu.h */
    uint32_t nic_count;
    struct board_nic_options {
        enum board_nic kind;
        uint8_t mac[6];
        uint32_t mtu;
    } nics[BOARD_NICS_MAX];
    uint32_t disk_count;
    struct board_disk_options {
        uint64_t sectors;
        uint32_t number; /* on the VMBus: as struct board_scsi_disk has it */
    } disks[BOARD_DISKS_MAX];
    const struct board_balloon_host *balloon; /* NULL: it has none */
    bool vmbus_disks, vmbus_balloon;          /* instead of virtio; they need a Hyper-V board */
    bool has_watchdog;                        /* cpu/board/watchdog.h */
    int64_t wall_clock_s;  /* what the RTC shows at cycle 0: seconds since 1970 */
    struct chance entropy; /* of RDRAND and board_random */
    const struct board_ports *ports;
    void *context;
};

struct board;

struct board *board_new(const struct board_options *options);
void board_free(struct board *board);

enum board_stop {
    BOARD_UNTIL,  /* that instant was reached */
    BOARD_IDLE,   /* all processors are halted, and nothing happens before board_next */
    BOARD_OUTPUT, /* something left the board (B2): run on when the world has had its turn */
    BOARD_OFF,    /* the guest switched itself off, or port 0xF4 */
    BOARD_DEAD, /* triple fault or reset; or halted with interrupts off, and nothing can wake it */
};
/* Runs from board_now to `until_ns`, in guest time since power-on. Several processors finish
 * their round, which takes 100 us at most. */
enum board_stop board_run(struct board *board, sim_time until_ns);
sim_time board_now(const struct board *board);
/* Time passes up to `until_ns` without the processor: it is halted, or its host does other things. Timers that come due meanwhile raise their interrupts once. */
void board_pass(struct board *board, sim_time until_ns);
/* Time in which any processor executed, of board_now. */
sim_time board_worked(const struct board *board);
/* The sum of the times in which each did, since this board with ACPI was made. */
sim_time board_processor_time(const struct board *board);
/* The next instant at which a halted board does something by itself; SIM_NEVER: not before something arrives. */
sim_time board_next(const struct board *board);

/* Turns of its processors last this share of their usual length from now on, in 256ths. */
void board_shorten_turns(struct board *board, uint32_t share);

/* ---- what arrives; between two board_runs ---- */
/* False: the guest has no buffer for it, and the frame is lost. */
bool board_receive(struct board *board, uint32_t nic, const uint8_t *frame, uint32_t bytes);
void board_disk_done(struct board *board, uint32_t disk, struct board_disk_request *request);
/* A byte for a serial port; false: its buffer is full. */
SIM_CHECKED bool board_type(struct board *board, uint32_t port, uint8_t byte);

/* The most memory that a PC with this processor can have. */
uint64_t board_memory_max(const struct x86_model *model);
/* Whether its guest can enter long mode: the processor has it, and tables are not shadowed. */
bool board_has_long_mode(const struct board *board);
/* What its RTC would have shown at cycle 0, in seconds since 1970. */
int64_t board_date(const struct board *board);
/* Random bits for a loader. */
uint64_t board_random(const struct board *board, uint32_t ordinal);
/* What any of its processors missed last; `count` is of all. */
struct x86_missed board_missed(const struct board *board);

bool board_has_acpi(const struct board *board);
/* Of a board with ACPI. */
void board_press_power_button(struct board *board);

/* ---- SCSI disks; requests name them as BOARD_DISKS_MAX + number ---- */
/* Replaces the controllers with empty ones, before the board runs or is loaded. */
void board_set_scsi_controllers(struct board *board, uint32_t count);
bool board_has_scsi(const struct board *board);
/* Fills or empties the slot controller * BOARD_SCSI_LUNS + LUN. The guest hears of it when it next
 * runs. */
void board_plug(struct board *board, uint32_t slot, struct board_scsi_disk disk);

/* The guest has pulled the reset line. The board does not start again, as with qemu -no-reboot. */
bool board_was_reset(const struct board *board);
/* The six bytes of a NIC's address, which the guest may have changed. */
const uint8_t *board_mac(const struct board *board, uint32_t nic);
/* Programs the interrupt controllers and the timer as a BIOS leaves them. */
void board_set_up_as_bios(struct board *board);

struct vmbus; /* cpu/vmbus/vmbus.h */
/* NULL, unless it is a Hyper-V board. */
struct vmbus *board_vmbus(struct board *board);

struct acpi_tables; /* cpu/chipset/acpi_tables.h */
/* False: a legacy board has none. */
SIM_CHECKED bool board_acpi_tables(const struct board *board, struct acpi_tables *out);

/* The processor that runs, or ran last, and its MMU; at power-on the first. */
struct x86 *board_processor(struct board *board);
struct guest_mmu *board_memory(struct board *board);
/* Of all processors together. */
struct board_statistics {
    uint64_t instructions;
    uint64_t misses[3], references; /* as struct guest_mmu_statistics has them */
    struct x86_exit_statistics exits[X86_EXITS];
};
void board_statistics(const struct board *board, struct board_statistics *out);
/* What the guest's software has of time and of interrupts, read from the chips themselves and not by way of saved state: the two ends of a move
 * have to agree in it, whatever saved state holds. */
struct board_clocks {
    uint64_t instructions; /* that this board's processors executed: a loaded one begins anew */
    uint64_t cycles, time_stamp;
    int64_t wall_clock; /* of the RTC, in its ticks */
    uint32_t
        interrupts; /* a bit for each line: it was raised, and the processor has not taken it */
    sim_time next_timer; /* board_next */
};
void board_clocks(const struct board *board, struct board_clocks *out);
void board_save(const struct board *board, struct state_writer *writer);
/* The first part whose saved state is another one on the second board, which has the same devices: "timer"; NULL: all is equal. */
const char *board_differs(const struct board *a, const struct board *b);
SIM_CHECKED bool board_load(struct board *board, struct state_reader *reader);
/* The same into a new board that keeps the date of its RTC, and has not worked yet. */
SIM_CHECKED bool board_load_booted(struct board *board, struct state_reader *reader);
void board_check(const struct board *board);

#endif
