/* cpu/board/board_chipset.c - the chips of a board with ACPI (cpu/chipset/chip.h), and their wires. */
#include "cpu/board/board_private.h"

#include "cpu/chipset/acpi_tables.h"
#include "cpu/chipset/io_apic.h"
#include "cpu/chipset/power.h"
#include "cpu/little_endian.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <stdlib.h>

/* The chips, in the order in which they are saved. */
enum { CHIP_IO_APIC, CHIP_POWER, CHIP_FW_CFG, CHIP_TEST_DEVICE, CHIPS };
static const struct chip_kind *const kinds[CHIPS] = {
    [CHIP_IO_APIC] = &io_apic_kind,
    [CHIP_POWER] = &power_kind,
    [CHIP_FW_CFG] = &fw_cfg_kind,
    [CHIP_TEST_DEVICE] = &test_device_kind,
};

#define USUAL_DEVICES_AT 0xe0000000u /* Where PCI memory begins, unless RAM reaches beyond it. */

#define ISA_LINES    16u
#define CASCADE_LINE 2u
#define CLOCK_LINE   8u

/* The sources of an interrupt line. A line is raised while any source raises it. */
enum driver { DRIVER_DEVICES, DRIVER_CHIPS, DRIVER_SCI, DRIVERS };

struct board_chipset {
    struct chip_wires wires;
    void *chips[CHIPS];
    uint32_t lines[DRIVERS];
};

/* ---- lines ---- */

/* Sets one source's level on a line, and passes the combined level to the 8259s and the I/O
 * APIC. */
static void drive(struct board *board, enum driver driver, uint32_t line, bool level)
{
    struct board_chipset *chipset = board->chipset;
    uint32_t *lines = chipset->lines, bit = 1u << line;
    if (((lines[driver] & bit) != 0) == level) {
        return;
    }
    lines[driver] ^= bit;
    level = ((lines[DRIVER_DEVICES] | lines[DRIVER_CHIPS] | lines[DRIVER_SCI]) & bit) != 0;
    if (line < ISA_LINES && line != CASCADE_LINE) {
        pic_set(&board->pics, line, level);
        board_update_pin(board, 0);
    }
    io_apic_set(chipset->chips[CHIP_IO_APIC], &chipset->wires, line == 0 ? IO_APIC_TIMER_PIN : line,
                level);
}

/* Reports an event to the power chip. If the event wakes the board, the first processor resumes
 * at the waking vector in the FACS. Without a waking vector, the board is reset. */
static void note_power_event(struct board *board, enum power_event event)
{
    uint8_t vector[4];
    if (!power_note(board->chipset->chips[CHIP_POWER], &board->chipset->wires, event)) {
        return;
    }
    if (!guest_mmu_dma_read(board->memory, (struct gpa){ACPI_WAKING_VECTOR_AT}, vector, 4) ||
        get_le32(vector) == 0) {
        board_pull_reset(board);
        return;
    }
    apic_power_on(&board->processors[0].apic, 0);
    board_start_processor(board, 0, get_le32(vector));
    board_update_pin(board, 0);
}

void board_set_chipset_line(struct board *board, uint32_t line, bool level)
{
    drive(board, DRIVER_DEVICES, line, level);
    if (line == CLOCK_LINE && level && board_is_suspended(board)) {
        note_power_event(board, POWER_ALARM);
    }
}

void board_end_level(struct board *board, uint8_t vector)
{
    io_apic_end(board->chipset->chips[CHIP_IO_APIC], &board->chipset->wires, vector);
}

bool board_has_acpi(const struct board *board)
{
    return board->chipset != NULL;
}

void board_press_power_button(struct board *board)
{
    SIM_ASSERT(board->chipset != NULL);
    note_power_event(board, POWER_BUTTON);
}

bool board_is_suspended(const struct board *board)
{
    return power_is_suspended(board->chipset->chips[CHIP_POWER]);
}

/* ---- wires ---- */

static uint64_t on_stamp(void *board)
{
    return ((const struct board *)board)->turns.last_stamp;
}

static uint64_t on_cycles(void *board)
{
    return board_cycles(board);
}

static uint64_t on_tick(void *board, uint32_t hz)
{
    return board_tick(board, hz, board_cycles(board));
}

static void on_line(void *board, uint32_t line, bool level)
{
    drive(board, DRIVER_CHIPS, line, level);
}

static void on_sci(void *board, bool level)
{
    drive(board, DRIVER_SCI, POWER_SCI_LINE, level);
}

static bool on_send(void *board, const struct apic_message *message)
{
    return board_send(board, message);
}

/* Switches the board off for CHIP_OFF, and resets all processors for a suspend. */
static void on_sleep(void *context, enum chip_sleep how)
{
    struct board *board = context;
    if (how == CHIP_OFF) {
        board_switch_off(board);
        return;
    }
    for (uint32_t i = 0; i < board->processor_count; i++) {
        board_reset_processor(board, i);
    }
}

/* ---- creation and destruction ---- */

void board_add_chipset(struct board *board, enum board_kind kind)
{
    struct board_chipset *chipset = checked_calloc(1, sizeof *chipset);
    board->chipset = chipset;
    chipset->wires = (struct chip_wires){.board = board,
                                         .processors = board->processor_count,
                                         .ram_bytes = guest_mmu_ram_bytes(board->memory),
                                         .tick = on_tick,
                                         .set_line = on_line,
                                         .set_sci = on_sci,
                                         .send = on_send,
                                         .sleep = on_sleep};

    for (uint32_t i = 0; i < CHIPS; i++) {
        chipset->chips[i] = checked_calloc(1, kinds[i]->bytes);
        if (kinds[i]->power_on != NULL) {
            kinds[i]->power_on(chipset->chips[i], &chipset->wires);
        }
    }

    for (uint32_t i = 0; i < board->processor_count; i++) {
        apic_power_on(&board->processors[i].apic, (uint8_t)i);
        board->processors[i].due = UINT64_MAX;
        if (i > 0) {
            board_init_processor(board, i);
        }
    }
    board_wake(board, 0);

    if (kind == BOARD_HYPER_V) {
        board->hyperv = hyperv_new(&(struct hyperv_options){.processors = board->processor_count,
                                                            .clock_hz = board->clock_hz,
                                                            .memory = board->memory,
                                                            .cycles = on_cycles,
                                                            .stamp = on_stamp,
                                                            .interrupt = board_synthetic_interrupt,
                                                            .board = board});
    }
}

void board_free_chipset(struct board *board)
{
    for (uint32_t i = 0; i < CHIPS; i++) {
        free(board->chipset->chips[i]);
    }
    free(board->chipset);
    hyperv_free(board->hyperv);
}

bool board_acpi_tables(const struct board *board, struct acpi_tables *out)
{
    if (board->chipset != NULL) {
        acpi_tables_make(
            &(struct acpi_board){.processors = board->processor_count,
                                 .devices_at = board->chipset->wires.ram_bytes > USUAL_DEVICES_AT
                                                   ? BOARD_DEVICES_AT
                                                   : USUAL_DEVICES_AT,
                                 .has_vmbus = board->hyperv != NULL,
                                 .pci_line = pci_line},
            out);
    }
    return board->chipset != NULL;
}

/* ---- address decoding ---- */

/* Returns the chip that decodes an address and describes the access in `out`. Returns CHIPS if
 * no chip does. */
static uint32_t find(const struct board *board, bool is_memory, uint64_t address, uint32_t bytes,
                     struct chip_access *out)
{
    for (uint32_t chip = 0; chip < CHIPS; chip++) {
        for (uint32_t i = 0; i < CHIP_RANGES; i++) {
            const struct chip_range *range = &kinds[chip]->ranges[i];
            if (address >= range->first &&
                address + bytes <= (uint64_t)range->first + range->count &&
                range->is_memory == is_memory) {
                *out = (struct chip_access){&board->chipset->wires, i,
                                            (uint32_t)address - range->first, bytes};
                return chip;
            }
        }
    }
    return CHIPS;
}

bool board_chipset_read(struct board *board, bool is_memory, uint64_t address, uint32_t bytes,
                        uint32_t *out)
{
    struct chip_access access;
    if (!is_memory || !board_apic_read(board, address, out)) {
        uint32_t chip = find(board, is_memory, address, bytes, &access);
        if (chip == CHIPS) {
            return false;
        }
        *out = kinds[chip]->read(board->chipset->chips[chip], &access);
    }
    *out &= UINT32_MAX >> (32 - 8 * bytes);
    return true;
}

bool board_chipset_write(struct board *board, bool is_memory, uint64_t address, uint32_t bytes,
                         uint32_t value)
{
    struct chip_access access;
    if (is_memory && board_apic_write(board, address, bytes, value)) {
        return true;
    }
    if (!is_memory && address == HYPERV_TEST_PORT && bytes == 4 && board->hyperv != NULL) {
        hyperv_test_command(board->hyperv, value);
        return true;
    }
    uint32_t chip = find(board, is_memory, address, bytes, &access);
    if (chip != CHIPS) {
        kinds[chip]->write(board->chipset->chips[chip], &access, value);
    }
    return chip != CHIPS;
}

/* ---- state ---- */

void board_chipset_save(const struct board *board, struct state_writer *writer)
{
    for (uint32_t i = 0; i < DRIVERS; i++) {
        state_put_u32(writer, board->chipset->lines[i]);
    }
    for (uint32_t i = 0; i < CHIPS; i++) {
        kinds[i]->save(board->chipset->chips[i], writer);
    }
}

void board_chipset_load(struct board *board, struct state_reader *reader)
{
    for (uint32_t i = 0; i < DRIVERS; i++) {
        board->chipset->lines[i] = state_get_u32(reader);
    }
    for (uint32_t i = 0; i < CHIPS; i++) {
        kinds[i]->load(board->chipset->chips[i], reader);
    }
}
