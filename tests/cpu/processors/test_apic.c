/* The local APIC and the I/O APIC. */
#include "rig.h"

#include "cpu/chipset/io_apic.h"

#include <criterion/criterion.h>

enum { LOWEST = 0x100, NMI = 0x400, INIT = 0x500, START_UP = 0x600, LOGICAL = 0x800 };
enum { LEVEL = 0x8000, MASKED = 0x10000, PERIODIC = 0x20000 };
enum { TO_SELF = 0x40000, TO_ALL = 0x80000, TO_OTHERS = 0xc0000 };

static struct rig rig;

static void set_up(void)
{
    rig_open(&rig, (struct rig_options){.kind = BOARD_ACPI, .processors = 4});
    rig_enable_apics(&rig);
}

static void tear_down(void)
{
    rig_close(&rig);
}

TestSuite(apic, .init = set_up, .fini = tear_down);

/* Writes a register of the current processor's local APIC. */
static void put(uint32_t offset, uint32_t value)
{
    rig_store(&rig, APIC_AT + offset, value);
}

/* Sends an interprocessor interrupt from the current processor. */
static void send(uint32_t destination, uint32_t command)
{
    put(COMMAND_HIGH, destination << 24);
    put(COMMAND, command);
}

static void pass_cycles(uint64_t cycles)
{
    board_pass(rig.board, board_now(rig.board) + (sim_time)(cycles * SIM_S / RIG_CLOCK_HZ));
}

Test(apic, a_message_reaches_those_whom_it_names)
{
    static const struct {
        const char *name;
        bool is_cluster;
        uint32_t destination, command, reached;
    } rows[] = {
        {"physical", false, 2, 0, 0x4},
        {"nobody", false, 9, 0, 0},
        {"broadcast", false, 0xff, 0, 0xf},
        {"self", false, 3, TO_SELF, 0x2},
        {"all", false, 3, TO_ALL, 0xf},
        {"others", false, 1, TO_OTHERS, 0xd},
        {"flat", false, 0x9, LOGICAL, 0x9},
        {"cluster", true, 0x13, LOGICAL, 0xc},
        {"a level without its assertion", false, 2, LEVEL, 0x4},
        {"one of it", true, 0x02, LOGICAL, 0x2},
        {"lowest", false, 0xe, LOGICAL | LOWEST, 0x8},
    };

    for (size_t row = 0; row < sizeof rows / sizeof *rows; row++) {
        uint32_t reached = 0;
        for (uint32_t i = 0; i < 4; i++) {
            rig_act_as(&rig, i);
            put(LOGICAL_MODEL, rows[row].is_cluster ? 0 : UINT32_MAX);
            put(LOGICAL_ID, (rows[row].is_cluster ? i / 2 << 4 | 1u << i % 2 : 1u << i) << 24);
            put(TASK_PRIORITY, 0x30 - 0x10 * i);
        }

        rig_act_as(&rig, 1);
        send(rows[row].destination, rows[row].command | 0x50);

        for (uint32_t i = 0; i < 4; i++) {
            reached |= (uint32_t)(rig_take(&rig, i) == 0x50) << i;
            put(EOI, 0);
        }
        cr_expect_eq(reached, rows[row].reached, "%s: %#x", rows[row].name, reached);
    }
}

Test(apic, vectors_wait_behind_their_class_and_the_task_priority)
{
    put(TASK_PRIORITY, 0x4f);
    send(0, 0x41);
    cr_expect_eq(rig_take(&rig, 0), -1);
    send(0, 0x52);
    send(0, 0x51);
    cr_expect_eq(rig_take(&rig, 0), 0x52);
    cr_expect_eq(rig_take(&rig, 0), -1);
    send(0, 0x60);
    cr_expect_eq(rig_take(&rig, 0), 0x60);
    put(EOI, 0);
    cr_expect_eq(rig_take(&rig, 0), -1);
    put(EOI, 0);
    cr_expect_eq(rig_take(&rig, 0), 0x51);
    put(EOI, 0);
    put(TASK_PRIORITY, 0);
    cr_expect_eq(rig_take(&rig, 0), 0x41);
}

Test(apic, what_cannot_be_accepted_is_not)
{
    send(0, 0x05);
    put(ERRORS, 0);
    cr_expect_eq(rig_load(&rig, APIC_AT + ERRORS), 0x60);
    put(SPURIOUS, 0xff);
    send(0, 0x50);
    put(TIMER, 0x40);
    cr_expect_eq(rig_load(&rig, APIC_AT + TIMER), MASKED | 0x40);
    cr_expect_eq(rig_take(&rig, 0), -1);
    cr_expect_eq(board_platform.write_msr(rig.board, APIC_BASE_MSR, APIC_AT | 0xc00),
                 X86_MSR_REFUSED, "there is no x2APIC");
    rig_write_msr(&rig, APIC_BASE_MSR, APIC_AT | 0x100);
    cr_expect_eq(rig_load(&rig, APIC_AT + ID), UINT32_MAX);
    rig_write_msr(&rig, APIC_BASE_MSR, 0xfed00900);
    cr_expect_eq(rig_load(&rig, 0xfed00000 + SPURIOUS), 0xff);
}

Test(apic, its_id_outlasts_init_but_not_being_switched_off)
{
    rig_act_as(&rig, 2);
    put(ID, 9u << 24);
    send(9, INIT);
    rig_move(&rig);
    cr_expect_eq(rig_load(&rig, APIC_AT + ID), 9u << 24);
    rig_write_msr(&rig, APIC_BASE_MSR, APIC_AT);
    rig_write_msr(&rig, APIC_BASE_MSR, APIC_AT | 0x800);
    cr_expect_eq(rig_load(&rig, APIC_AT + ID), 2u << 24);
}

Test(apic, the_io_apic_has_an_id_of_four_bits)
{
    rig_store(&rig, IO_APIC_AT, 0);
    rig_store(&rig, IO_APIC_AT + 0x10, UINT32_MAX);
    cr_expect_eq(rig_load(&rig, IO_APIC_AT + 0x10), 0x0f000000);
}

Test(apic, the_timer_counts_divided_cycles)
{
    put(DIVIDE, 0x1); /* Divide by 4. */
    put(TIMER, 0x40);
    put(INITIAL_COUNT, 10000);
    pass_cycles(20000);
    cr_expect_eq(rig_load(&rig, APIC_AT + CURRENT_COUNT), 5000);
    put(DIVIDE, 0xb); /* Divide by 1. */
    rig_move(&rig);
    pass_cycles(4999);
    cr_expect_eq(rig_take(&rig, 0), -1);
    pass_cycles(1);
    cr_expect_eq(rig_take(&rig, 0), 0x40);
    put(EOI, 0);
    put(TIMER, PERIODIC | 0x40);
    pass_cycles(50000);
    cr_expect_eq(rig_take(&rig, 0), -1, "a timer that has run out stays so");
    put(INITIAL_COUNT, 30000);
    pass_cycles(100000);
    cr_expect_eq(rig_take(&rig, 0), 0x40);
    put(EOI, 0);
    cr_expect_eq(rig_load(&rig, APIC_AT + CURRENT_COUNT), 20000);
    pass_cycles(20000);
    cr_expect_eq(rig_take(&rig, 0), 0x40);
}

Test(apic, a_processor_starts_once_after_each_init)
{
    const struct x86 *second = rig.board->processors[1].cpu;
    struct x86_registers registers;
    send(1, NMI);
    cr_expect(x86_is_idle(second));
    send(1, START_UP | 0x08);
    send(1, START_UP | 0x09);
    x86_get_registers(second, &registers);
    cr_expect(!x86_is_idle(second));
    cr_expect_eq(registers.segments[X86_CS].base + registers.eip, 0x8000);
    send(1, INIT | LEVEL);
    cr_expect(!x86_is_idle(second), "the end of the level is no INIT");
    send(1, INIT);
    cr_expect(x86_is_idle(second));
    send(1, START_UP | 0x09);
    x86_get_registers(second, &registers);
    cr_expect_eq(registers.segments[X86_CS].selector, 0x900);
    send(0, INIT);
    cr_expect(board_was_reset(rig.board));
}

/* Programs the I/O APIC's redirection entry for the pin. */
static void redirect(uint32_t pin, uint32_t destination, uint32_t entry)
{
    rig_store(&rig, IO_APIC_AT, 0x11 + 2 * pin);
    rig_store(&rig, IO_APIC_AT + 0x10, destination << 24);
    rig_store(&rig, IO_APIC_AT, 0x10 + 2 * pin);
    rig_store(&rig, IO_APIC_AT + 0x10, entry);
}

Test(apic, a_level_comes_again_until_its_line_falls_and_an_edge_does_not)
{
    for (uint32_t level = 0; level <= LEVEL; level += LEVEL) {
        redirect(20, 2, level | 0x70);
        board_bus.port_write(rig.board, 0x2000 + 20, 1, 1);
        cr_expect_eq(rig_take(&rig, 2), 0x70);
        rig_move(&rig);
        put(EOI, 0);
        cr_expect_eq(rig_take(&rig, 2), level != 0 ? 0x70 : -1);
        board_bus.port_write(rig.board, 0x2000 + 20, 1, 0);
        put(EOI, 0);
        cr_expect_eq(rig_take(&rig, 2), -1);
    }
    redirect(20, 2, MASKED | LEVEL | 0x70);
    board_bus.port_write(rig.board, 0x2000 + 20, 1, 1);
    cr_expect_eq(rig_take(&rig, 2), -1);
    redirect(20, 3, LEVEL | 0x70);
    cr_expect_eq(rig_take(&rig, 3), 0x70);
}

Test(apic, the_power_button_shares_its_line_with_pci)
{
    board_set_up_as_bios(rig.board); /* This masks the IRQ in the 8259. */
    redirect(9, 0, LEVEL | 0x70);
    board_press_power_button(rig.board);
    cr_expect_eq(rig_take(&rig, 0), -1, "it is not enabled");
    board_bus.port_write(rig.board, 0x602, 2, 0x100);
    cr_expect_eq(rig_take(&rig, 0), 0x70);
    board_set_irq(rig.board, 9, true);
    board_set_irq(rig.board, 9, false);
    put(EOI, 0);
    cr_expect_eq(rig_take(&rig, 0), 0x70);
    board_bus.port_write(rig.board, 0x600, 2, 0x100);
    put(EOI, 0);
    cr_expect_eq(rig_take(&rig, 0), -1);
}

/* ---- x2APIC mode ---- */

enum { X2APIC = 0x400, PRESENT = 0x800, SELF = 0x3f0 };
#define MSR(offset) (0x800u + (offset) / 16)

/* Opens a board with 18 processors, all in x2APIC mode. */
static void set_up_wide(void)
{
    rig_open(&rig, (struct rig_options){
                       .kind = BOARD_ACPI, .processors = 18, .model = "intel/haswell-64"});
    rig_enable_apics(&rig);
    for (uint32_t i = 0; i < 18; i++) {
        rig_act_as(&rig, i);
        rig_write_msr(&rig, APIC_BASE_MSR, APIC_AT | PRESENT | X2APIC);
    }
}

TestSuite(x2apic, .init = set_up_wide, .fini = tear_down);

/* Writes an MSR, and returns whether the write was accepted. */
static bool takes(uint32_t number, uint64_t value)
{
    return board_platform.write_msr(rig.board, number, value) == X86_MSR_DONE;
}

Test(apic, only_some_models_have_x2apic_mode)
{
    cr_expect(!takes(APIC_BASE_MSR, APIC_AT | PRESENT | X2APIC));
}

Test(x2apic, a_message_reaches_those_whom_it_names_also_after_a_move)
{
    static const struct {
        const char *name;
        uint32_t offset;
        uint64_t destination;
        uint32_t command, reached;
    } rows[] = {
        {"physical", COMMAND, 17, 0, 0x20000},
        {"255 is nobody", COMMAND, 0xff, 0, 0},
        {"broadcast", COMMAND, UINT32_MAX, 0, 0x3ffff},
        {"the first cluster", COMMAND, 0xd, LOGICAL, 0xd},
        {"the second", COMMAND, 0x10003, LOGICAL, 0x30000},
        {"self", SELF, 0, 0, 0x2},
    };
    rig_move(&rig);
    for (size_t row = 0; row < sizeof rows / sizeof *rows; row++) {
        uint32_t reached = 0;
        rig_act_as(&rig, 1);
        rig_write_msr(&rig, MSR(rows[row].offset),
                      rows[row].destination << 32 | rows[row].command | 0x50);
        for (uint32_t i = 0; i < 18; i++) {
            reached |= (uint32_t)(rig_take(&rig, i) == 0x50) << i;
            rig_write_msr(&rig, MSR(EOI), 0);
        }
        cr_expect_eq(reached, rows[row].reached, "%s: %#x", rows[row].name, reached);
    }
}

Test(x2apic, registers_and_modes_refuse_what_they_do_not_have)
{
    uint64_t value = 0;
    cr_expect_eq(rig_read_msr(&rig, MSR(ID)), 17);
    cr_expect_eq(rig_read_msr(&rig, MSR(LOGICAL_ID)), 0x10002);
    cr_expect_eq(rig_load(&rig, APIC_AT + ID), UINT32_MAX);
    cr_expect_eq(board_platform.read_msr(rig.board, MSR(EOI), &value), X86_MSR_REFUSED);
    cr_expect_eq(board_platform.read_msr(rig.board, MSR(LOGICAL_MODEL), &value), X86_MSR_REFUSED);
    cr_expect(!takes(MSR(ID), 0) && !takes(MSR(COMMAND_HIGH), 0) && !takes(MSR(EOI), 1));
    cr_expect(!takes(MSR(SELF), 0x100) && !takes(MSR(TIMER), UINT64_C(1) << 32));
    cr_expect(!takes(APIC_BASE_MSR, APIC_AT | PRESENT) && !takes(APIC_BASE_MSR, APIC_AT | X2APIC));
    cr_expect(takes(APIC_BASE_MSR, APIC_AT) && !takes(APIC_BASE_MSR, APIC_AT | PRESENT | X2APIC));
    cr_expect(takes(APIC_BASE_MSR, APIC_AT | PRESENT) && !takes(MSR(EOI), 0));
}
