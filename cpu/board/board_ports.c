/* cpu/board/board_ports.c - who answers at which port.
 *
 *      20- 21, A0-A1, 4D0-4D1   interrupt controllers        60, 64      keyboard controller; no key is ever pressed
 *      40- 43                   timer                        61          gate and output of its counter 2
 *      70- 71                   clock                        92          A20 (always open), reset
 *     2F8-2FF, 3F8-3FF          serial ports                 E9, 190, F4 text, POST codes and exit of test images
 *     CF8-CFF                   PCI configuration; further up, what its devices claim
 *     F0                        clears the interrupt of the floating-point unit
 *     CF9                       reset                        604, B004   power off, as in QEMU and Bochs
 *     3DA                       retrace of a screen
 *
 * A board with ACPI asks its further chips first (board_chipset.c). All else reads as ones, and forgets what is written. */
#include "cpu/board/board_private.h"

#include "cpu/little_endian.h"
#include "sim/assert.h"

#define PCI_CONFIG 0xcf8u
#define FLOAT_LINE 13u

#define RESET_CONTROL 0xcf9u
#define SLEEP_BITS    0x3c00u /* of ACPI's PM1 control register: SLP_EN and SLP_TYP */
#define SLEEP_OFF     0x2000u

/* ---- the keyboard controller, and a keyboard that answers drivers that poll ---- */

#define KEYBOARD_FULL    0x01 /* status: something to read */
#define KEYBOARD_READY   0x14 /* self-test passed; not locked */
#define COMMAND_BYTE     0x20
#define WRITE_COMMAND    0x60
#define TEST_AUXILIARY   0xa9
#define SELF_TEST        0xaa
#define TEST_KEYBOARD    0xab
#define READ_OUTPUT      0xd0
#define WRITE_OUTPUT     0xd1
#define LOOP_KEYBOARD    0xd2
#define LOOP_AUXILIARY   0xd3
#define DISABLE_KEYBOARD 0xad
#define ENABLE_KEYBOARD  0xae
#define WRITE_AUXILIARY  0xd4
#define PULSE_LINES      0xf0 /* the low four bits: 0 for each line to pulse; line 0 is reset */
#define MODE_DISABLED    0x10
#define KEYBOARD_ECHO    0xee
#define KEYBOARD_ACK     0xfa
#define KEYBOARD_RESET   0xff
#define KEYBOARD_PASSED  0xaa

static void answer(struct board *board, uint8_t value)
{
    board->keyboard = value;
    board->keyboard_full = true;
}

static void write_keyboard_command(struct board *board, uint8_t command)
{
    board->keyboard_command = 0;
    switch (command) {
    case COMMAND_BYTE:
        answer(board, board->keyboard_mode);
        break;
    case DISABLE_KEYBOARD:
        board->keyboard_mode |= MODE_DISABLED;
        break;
    case ENABLE_KEYBOARD:
        board->keyboard_mode &= (uint8_t)~MODE_DISABLED;
        break;
    case SELF_TEST:
        answer(board, 0x55);
        break;
    case TEST_KEYBOARD:
        answer(board, 0x00);
        break;
    case TEST_AUXILIARY:
        answer(board, 0x01); /* the clock line is stuck low: nothing is there */
        break;
    case READ_OUTPUT:
        answer(board, 0x03);
        break;
    case WRITE_COMMAND:
    case WRITE_OUTPUT:
    case WRITE_AUXILIARY:
    case LOOP_KEYBOARD:
    case LOOP_AUXILIARY:
        board->keyboard_command = command;
        break;
    default:
        if ((command & (PULSE_LINES | 1)) == PULSE_LINES) {
            board_pull_reset(board);
        }
        break;
    }
}

static uint8_t read_keyboard(struct board *board, uint16_t port)
{
    if (port == 0x64) {
        return (uint8_t)(KEYBOARD_READY | (board->keyboard_full ? KEYBOARD_FULL : 0));
    }
    board->keyboard_full = false;
    uint8_t value = board->keyboard;
    if (board->keyboard_command == KEYBOARD_RESET) {
        board->keyboard_command = 0;
        answer(board, KEYBOARD_PASSED);
    }
    return value;
}

static void write_keyboard(struct board *board, uint16_t port, uint8_t value)
{
    if (port == 0x64) {
        write_keyboard_command(board, value);
        return;
    }
    uint8_t command = board->keyboard_command;
    board->keyboard_command = 0;
    if (command == WRITE_OUTPUT && (value & 1) == 0) {
        board_pull_reset(board); /* bit 0 is the reset line */
    } else if (command == WRITE_COMMAND) {
        board->keyboard_mode = value;
    } else if (command == 0 || command == KEYBOARD_RESET) {
        answer(board, value == KEYBOARD_ECHO ? KEYBOARD_ECHO : KEYBOARD_ACK);
        board->keyboard_command = value == KEYBOARD_RESET ? KEYBOARD_RESET : 0;
    } else if (command == LOOP_KEYBOARD || command == LOOP_AUXILIARY) {
        /* It comes back, but never as from a mouse: that ends a kernel's search for one, which waits with interrupts off. */
        answer(board, value);
    }
}

/* ---- bytes -------------------------------------------------------------------------------------------------------------------------- */

static uint64_t timer_tick(const struct board *board)
{
    return board_tick(board, PIT_HZ, board_cycles(board));
}

static uint64_t clock_tick(const struct board *board)
{
    return board_tick(board, RTC_HZ, board_cycles(board));
}

/* Bit 4 turns with each refresh of memory, every 15 us: old delay loops count it. */
static uint8_t read_speaker(const struct board *board)
{
    uint64_t tick = timer_tick(board);
    return (uint8_t)(board->speaker | (tick / 18 & 1) << 4 |
                     (uint32_t)pit_output(&board->pit, 2, tick) << 5);
}

static int serial_number(uint16_t port)
{
    return (port & ~7u) == 0x3f8 ? 0 : (port & ~7u) == 0x2f8 ? 1 : -1;
}

static uint8_t read_byte(struct board *board, uint16_t port)
{
    int serial = serial_number(port);
    if (serial >= 0) {
        uint8_t value = uart_read(&board->uarts[serial], port);
        board_set_irq(board, board_uart_lines[serial], uart_raised(&board->uarts[serial]));
        return value;
    }
    switch (port) {
    case 0x20:
    case 0x21:
    case 0xa0:
    case 0xa1:
    case 0x4d0:
    case 0x4d1: {
        uint8_t value = pic_read(&board->pics, port);
        board_update_pics(board);
        return value;
    }
    case 0x40:
    case 0x41:
    case 0x42:
    case 0x43:
        return pit_read(&board->pit, port, timer_tick(board));
    case 0x60:
    case 0x64:
        return read_keyboard(board, port);
    case 0x61:
        return read_speaker(board);
    case 0x70:
    case 0x71: {
        uint8_t value = rtc_read(&board->rtc, port, clock_tick(board));
        board_set_irq(board, 8, rtc_raised(&board->rtc));
        return value;
    }
    case 0x92:
        return board->a20;
    case 0x3da: /* 70 times a second: programs wait for both edges */
        return timer_tick(board) % (PIT_HZ / 70) < PIT_HZ / 700 ? 0x09 : 0;
    case 0xe9:
        return 0xe9; /* how programs find out that it is there */
    default:
        return 0xff;
    }
}

static void write_serial(struct board *board, uint32_t serial, uint16_t port, uint8_t value)
{
    struct uart *uart = &board->uarts[serial];
    /* A byte to send takes the transmitter's interrupt back, so the next one is a new edge. */
    uart_begin_write(uart, port);
    board_set_irq(board, board_uart_lines[serial], uart_raised(uart));
    if (uart_write(uart, port, value) && board->ports->console != NULL) {
        board->ports->console(board->context, serial, value);
    }
    board_set_irq(board, board_uart_lines[serial], uart_raised(uart));
}

static void write_byte(struct board *board, uint16_t port, uint8_t value)
{
    int serial = serial_number(port);
    if (serial >= 0) {
        write_serial(board, (uint32_t)serial, port, value);
        return;
    }
    switch (port) {
    case 0x20:
    case 0x21:
    case 0xa0:
    case 0xa1:
    case 0x4d0:
    case 0x4d1:
        pic_write(&board->pics, port, value);
        board_update_pics(board);
        break;
    case 0x40:
    case 0x41:
    case 0x42:
    case 0x43:
        board_retime(board);
        pit_write(&board->pit, port, value, timer_tick(board));
        board_retime(board);
        break;
    case 0x60:
    case 0x64:
        write_keyboard(board, port, value);
        break;
    case 0x61:
        board->speaker = value & 0x0f;
        pit_set_gate(&board->pit, 2, (value & 1) != 0, timer_tick(board));
        break;
    case 0x70:
    case 0x71:
        rtc_write(&board->rtc, port, value, clock_tick(board));
        board_retime(board);
        break;
    case 0x92:
        board->a20 = value & 0xfe;
        if ((value & 1) != 0) {
            board_pull_reset(board);
        }
        break;
    case 0xf0:
    case 0xf1:
        board_set_irq(board, FLOAT_LINE, false);
        break;
    case 0xe9:
        if (board->ports->console != NULL) {
            board->ports->console(board->context, BOARD_UARTS, value);
        }
        break;
    case 0x190:
        if (board->ports->post_code != NULL) {
            board->ports->post_code(board->context, value);
        }
        break;
    default:
        break;
    }
}

void board_set_up_as_bios(struct board *board)
{
    /* Vectors 08h and 70h; timer, keyboard and cascade unmasked; 18.2 ticks a second. */
    static const uint8_t writes[][2] = {{0x20, 0x11}, {0x21, 0x08}, {0x21, 0x04}, {0x21, 0x01},
                                        {0x21, 0xf8}, {0xa0, 0x11}, {0xa1, 0x70}, {0xa1, 0x02},
                                        {0xa1, 0x01}, {0xa1, 0xff}};
    for (uint32_t i = 0; i < sizeof writes / sizeof writes[0]; i++) {
        write_byte(board, writes[i][0], writes[i][1]);
    }
    pit_write(&board->pit, 0x43, 0x34, timer_tick(board));
    pit_write(&board->pit, 0x40, 0, timer_tick(board));
    pit_write(&board->pit, 0x40, 0, timer_tick(board));
}

/* ---- the processor's pins -------------------------------------------------------------------------------------------------------------- */

static uint32_t port_read(void *context, uint16_t port, uint32_t bytes)
{
    struct board *board = context;
    uint32_t value = 0;
    if (board->chipset != NULL && board_chipset_read(board, false, port, bytes, &value)) {
        return value;
    }
    if (port >= PCI_CONFIG && port < PCI_CONFIG + 8) {
        return pci_config_read(&board->pci, port, bytes);
    }
    if (pci_read(&board->pci, false, port, bytes, &value)) {
        return value;
    }
    for (uint32_t i = 0; i < bytes; i++) {
        value |= (uint32_t)read_byte(board, (uint16_t)(port + i)) << 8 * i;
    }
    return value;
}

static void port_write(void *context, uint16_t port, uint32_t bytes, uint32_t value)
{
    struct board *board = context;
    if (board->chipset != NULL && board_chipset_write(board, false, port, bytes, value)) {
        return;
    }
    if (port == 0xf4) {
        if (board->ports->exit != NULL) {
            board->ports->exit(board->context, value);
        }
        board_switch_off(board);
        return;
    }
    if (port == RESET_CONTROL && (value & 4) != 0) {
        board_pull_reset(board);
        return;
    }
    if ((port == 0x604 || port == 0xb004) && bytes > 1 && (value & SLEEP_BITS) == SLEEP_OFF) {
        board_switch_off(board);
        return;
    }
    if (port >= PCI_CONFIG && port < PCI_CONFIG + 8) {
        pci_config_write(&board->pci, port, bytes, value);
        for (uint32_t slot = 0; slot < board->pci.count;
             slot++) { /* Interrupt Disable may have changed */
            board_set_irq(board, pci_line(slot), pci_line_raised(&board->pci, pci_line(slot)));
        }
        return;
    }
    if (pci_write(&board->pci, false, port, bytes, value)) {
        return;
    }
    for (uint32_t i = 0; i < bytes; i++) {
        write_byte(board, (uint16_t)(port + i), (uint8_t)(value >> 8 * i));
    }
}

/* Under 4 GiB the first megabyte is seen again, and with it the ROM at its end: processors start there. */
#define FIRST_MEGABYTE_AGAIN UINT64_C(0xfff00000)

static uint32_t memory_read(void *context, struct gpa gpa, uint32_t bytes)
{
    struct board *board = context;
    uint8_t seen[4] = {0};
    uint32_t value;
    if (board->hyperv != NULL && hyperv_overlay_read(board->hyperv, gpa, bytes, &value)) {
        return value;
    }
    if (board->chipset != NULL && board_chipset_read(board, true, gpa.v, bytes, &value)) {
        return value;
    }
    if (gpa.v >= FIRST_MEGABYTE_AGAIN && gpa.v + bytes <= UINT64_C(1) << 32 &&
        guest_mmu_dma_read(board->memory, (struct gpa){gpa.v - FIRST_MEGABYTE_AGAIN}, seen,
                           bytes)) {
        return get_le32(seen);
    }
    if (gpa.v <= UINT32_MAX && pci_read(&board->pci, true, (uint32_t)gpa.v, bytes, &value)) {
        return value;
    }
    return bytes == 4 ? UINT32_MAX : (UINT32_C(1) << 8 * bytes) - 1;
}

static void memory_write(void *context, struct gpa gpa, uint32_t bytes, uint32_t value)
{
    struct board *board = context;
    if (board->chipset != NULL && board_chipset_write(board, true, gpa.v, bytes, value)) {
        return;
    }
    (void)(gpa.v <= UINT32_MAX && pci_write(&board->pci, true, (uint32_t)gpa.v, bytes, value));
}

static uint8_t acknowledge(void *context)
{
    struct board *board = context;
    if (board->chipset != NULL) {
        return board_acknowledge(board);
    }
    uint8_t vector = pic_acknowledge(&board->pics);
    board_update_pics(board);
    return vector;
}

static void float_error(void *context)
{
    board_set_irq(context, FLOAT_LINE, true);
}

const struct x86_bus board_bus = {
    .port_read = port_read,
    .port_write = port_write,
    .memory_read = memory_read,
    .memory_write = memory_write,
    .acknowledge = acknowledge,
    .float_error = float_error,
};
