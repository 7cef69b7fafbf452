#include "cpu/board/watchdog.h"

#include "cpu/board/board_private.h"

#define SECTION UINT32_C(0x57444f47) /* "WDOG" */
#define VERSION 1U

/* The registers in configuration space, and their bits. */
enum { CONFIGURATION = 0x60, CONTROL = 0x68 };
enum { INTERRUPT_TYPE = 0x03, COUNTS_FAST = 0x04, NO_RESET = 0x20 };
enum { LOCKED = 0x01, ENABLED = 0x02, FREE_RUNNING = 0x04 };

/* The registers in memory, and the values that are written to RELOAD. */
enum { FIRST_PRELOAD = 0x00, SECOND_PRELOAD = 0x04, RELOAD = 0x0c, REGISTER_BYTES = 0x10 };
enum { FIRST_KEY = 0x80, SECOND_KEY = 0x86, RELOADS = 0x100 };

#define UNLOCKED     2U
#define PRELOAD_BITS 0xfffffU
#define PCI_CYCLE_NS 30

/* Starts the first stage. A count lasts 2^15 cycles of the PCI clock, or 2^5 in the fast mode. */
static void reload(struct board *board)
{
    struct watchdog *watchdog = &board->watchdog;
    sim_time count_ns = PCI_CYCLE_NS << ((watchdog->configuration & COUNTS_FAST) != 0 ? 5 : 15);
    watchdog->ends_at =
        board_now(board) + (count_ns * (watchdog->preloads[0] + watchdog->preloads[1]));
}

static uint32_t read_configuration(void *context, uint32_t offset)
{
    const struct watchdog *watchdog = &((struct board *)context)->watchdog;
    if (offset == CONFIGURATION) {
        return watchdog->configuration;
    }
    return offset == CONTROL ? watchdog->control : 0;
}

static void write_configuration(void *context, uint32_t offset, uint32_t value)
{
    struct board *board = context;
    struct watchdog *watchdog = &board->watchdog;
    if (offset == CONFIGURATION) {
        watchdog->configuration = value & (INTERRUPT_TYPE | COUNTS_FAST | NO_RESET);
    } else if (offset == CONTROL && (watchdog->control & LOCKED) == 0) {
        if ((watchdog->control & ENABLED) == 0) {
            reload(board);
        }
        watchdog->control = value & (LOCKED | ENABLED | FREE_RUNNING);
    }
}

static uint32_t read_register(void *context, uint32_t bar, uint32_t offset, uint32_t bytes)
{
    const struct watchdog *watchdog = &((struct board *)context)->watchdog;
    bool is_preload = offset == FIRST_PRELOAD || offset == SECOND_PRELOAD;
    (void)bar;
    return is_preload ? watchdog->preloads[offset / 4] & UINT32_MAX >> (32 - (8 * bytes)) : 0;
}

/* Handles a write to a register in memory. The two keys allow one write. */
static void write_register(void *context, uint32_t bar, uint32_t offset, uint32_t bytes,
                           uint32_t value)
{
    struct board *board = context;
    struct watchdog *watchdog = &board->watchdog;
    uint8_t step = watchdog->unlock_step;
    (void)bar, (void)bytes;
    watchdog->unlock_step = 0;
    if (offset == RELOAD && value == FIRST_KEY) {
        watchdog->unlock_step = 1;
    } else if (offset == RELOAD && value == SECOND_KEY && step == 1) {
        watchdog->unlock_step = UNLOCKED;
    } else if (step == UNLOCKED && offset == RELOAD && (value & RELOADS) != 0) {
        reload(board);
    } else if (step == UNLOCKED && (offset == FIRST_PRELOAD || offset == SECOND_PRELOAD)) {
        watchdog->preloads[offset / 4] = value & PRELOAD_BITS;
    }
}

void watchdog_add(struct board *board)
{
    board->has_watchdog = true;
    watchdog_reset(board);
    (void)pci_add(&board->pci, &(struct pci_device){.vendor = 0x8086,
                                                    .id = 0x25ab,
                                                    .class_code = 0x088000,
                                                    .bars = {{REGISTER_BYTES, true}},
                                                    .read = read_register,
                                                    .write = write_register,
                                                    .read_configuration = read_configuration,
                                                    .write_configuration = write_configuration,
                                                    .context = board});
}

void watchdog_reset(struct board *board)
{
    board->watchdog = (struct watchdog){.preloads = {PRELOAD_BITS, PRELOAD_BITS}};
}

sim_time watchdog_deadline(const struct board *board)
{
    const struct watchdog *watchdog = &board->watchdog;
    bool resets = (watchdog->control & (ENABLED | FREE_RUNNING)) == ENABLED &&
                  (watchdog->configuration & NO_RESET) == 0;
    return resets ? watchdog->ends_at : SIM_NEVER;
}

void watchdog_save(const struct board *board, struct state_writer *writer)
{
    const struct watchdog *watchdog = &board->watchdog;
    if (!board->has_watchdog) {
        return;
    }
    size_t section = state_begin_section(writer, SECTION, VERSION);
    state_put_u16(writer, watchdog->configuration);
    state_put_u8(writer, watchdog->control);
    state_put_u8(writer, watchdog->unlock_step);
    state_put_u32(writer, watchdog->preloads[0]);
    state_put_u32(writer, watchdog->preloads[1]);
    state_put_u64(writer, (uint64_t)watchdog->ends_at);
    state_end_section(writer, section);
}

bool watchdog_load(struct board *board, struct state_reader *reader)
{
    struct watchdog *watchdog = &board->watchdog;
    if (!board->has_watchdog) {
        return true;
    }
    struct state_reader section = state_get_section(reader, SECTION, VERSION);
    watchdog->configuration = state_get_u16(&section);
    watchdog->control = state_get_u8(&section);
    watchdog->unlock_step = state_get_u8(&section);
    watchdog->preloads[0] = state_get_u32(&section) & PRELOAD_BITS;
    watchdog->preloads[1] = state_get_u32(&section) & PRELOAD_BITS;
    watchdog->ends_at = (sim_time)state_get_u64(&section);
    return state_reader_done(&section) && watchdog->ends_at >= 0 &&
           watchdog->ends_at < SIM_NEVER / 2;
}
