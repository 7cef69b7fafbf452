/* Hyper-V's interface: hypercalls, messages, events, time. */
#include "rig.h"

#include "cpu/x86/x86_system.h"

#include <criterion/criterion.h>

__extension__ typedef unsigned __int128 wide;

enum {
    GUEST_ID = 0x40000000,
    HYPERCALL_PAGE,
    REFERENCE_TIME = 0x40000020,
    TIME_PAGE,
    CONTROL = 0x40000080,
    EVENT_PAGE = 0x40000082,
    MESSAGE_PAGE,
    END_OF_MESSAGE,
    SOURCE_2 = 0x40000092,
    TIMER_CONFIGURATION = 0x400000b0,
    TIMER_COUNT,
};
enum { MESSAGES = 0x10000, EVENTS = 0x11000, INPUT = 0x12000, SLOT = MESSAGES + 2 * 256 };
enum { VECTOR = 0x50, AUTO_EOI = 0x20000, PENDING = 0x100, POST = 0x5c, SIGNAL = 0x5d };
enum { FAST = 0x10000, ENABLED = 1, PERIODIC = 2, AUTO_ENABLE = 8, DIRECT = 0x1000 };

static struct rig rig;

/* Opens a board with two processors, and enables the second one's SynIC with an interrupt for
 * source 2. */
static void set_up(void)
{
    rig_open(&rig, (struct rig_options){.kind = BOARD_HYPER_V, .processors = 2});
    rig_enable_apics(&rig);
    rig_act_as(&rig, 1);
    rig_store(&rig, SLOT, 0xbad);
    rig_write_msr(&rig, MESSAGE_PAGE, MESSAGES | 1);
    rig_write_msr(&rig, EVENT_PAGE, EVENTS | 1);
    rig_write_msr(&rig, SOURCE_2, AUTO_EOI | VECTOR);
    rig_write_msr(&rig, CONTROL, 1);
}

static void tear_down(void)
{
    rig_close(&rig);
}

TestSuite(hyperv, .init = set_up, .fini = tear_down);

static uint64_t call(uint64_t control, uint64_t input)
{
    return board_platform.hypercall(rig.board, &(struct x86_hypercall){control, input, 0});
}

static void pass(sim_time ns)
{
    board_pass(rig.board, board_now(rig.board) + ns);
}

Test(hyperv, the_hypercall_page_needs_a_guest_id)
{
    rig_write_msr(&rig, HYPERCALL_PAGE, INPUT | 1);
    cr_expect_eq(rig_read_msr(&rig, HYPERCALL_PAGE), INPUT);
    rig_write_msr(&rig, GUEST_ID, 1);
    rig_write_msr(&rig, HYPERCALL_PAGE, INPUT | 1);
    cr_expect_eq(rig_load(&rig, INPUT), 0xc3c1010f);
    rig_write_msr(&rig, GUEST_ID, 0);
    cr_expect_eq(rig_read_msr(&rig, HYPERCALL_PAGE), INPUT);
}

#define CODE 0xc3c1010fu

static bool may_store(uint32_t processor, uint32_t address)
{
    rig_act_as(&rig, processor);
    return x86_probe(rig.board->processors[processor].cpu, address, 4, GUEST_WRITE, false);
}

/* Tests H5 with the page in RAM, in the hole below 1 MiB, beyond RAM, and over a device. */
Test(hyperv, the_hypercall_page_covers_what_is_there_until_it_goes)
{
    static const uint32_t places[] = {INPUT, 0xa0000, 0x20000000, APIC_AT};
    for (size_t i = 0; i < 3 * sizeof places / sizeof *places; i++) {
        uint32_t at = places[i / 3];
        rig_store(&rig, at, 0x12345678);
        rig_store(&rig, at + 0x30, 0x9abcdef0);
        uint32_t first = rig_load(&rig, at), later = rig_load(&rig, at + 0x30);
        cr_assert(may_store(0, at) && may_store(1, at));
        rig_write_msr(&rig, GUEST_ID, 1);
        rig_write_msr(&rig, HYPERCALL_PAGE, at | 1);
        for (int moves = 0; moves < 2; moves++) {
            cr_expect_eq(rig_load(&rig, at), CODE, "%#x", at);
            cr_expect_eq(rig_load(&rig, at + 0x30), 0, "%#x", at);
            cr_expect(!may_store(0, at) && !may_store(1, at - 2), "%#x", at);
            cr_expect(may_store(0, at + MMU_PAGE_BYTES), "%#x", at);
            guest_mmu_check(rig.board->memory);
            rig_move(&rig);
            rig_act_as(&rig, 1);
        }
        /* Disable the page, move it, or clear the guest ID. */
        rig_write_msr(&rig, i % 3 == 2 ? GUEST_ID : HYPERCALL_PAGE, i % 3 == 1 ? 0x20001 : 0);
        cr_expect_eq(rig_load(&rig, at), first, "%#x", at);
        cr_expect_eq(rig_load(&rig, at + 0x30), later, "%#x", at);
        cr_expect(may_store(0, at), "%#x", at);
    }
}

Test(hyperv, the_hypercall_page_stays_in_the_address_space_and_where_it_is_locked)
{
    rig_write_msr(&rig, GUEST_ID, 1);
    cr_expect_eq(board_platform.write_msr(rig.board, HYPERCALL_PAGE, UINT64_C(1) << 36 | 1),
                 X86_MSR_REFUSED);
    rig_write_msr(&rig, HYPERCALL_PAGE, INPUT | 3);
    rig_move(&rig);
    rig_write_msr(&rig, HYPERCALL_PAGE, 0x20001);
    rig_write_msr(&rig, HYPERCALL_PAGE, 0);
    cr_expect_eq(rig_read_msr(&rig, HYPERCALL_PAGE), INPUT | 3);
    cr_expect_eq(rig_load(&rig, INPUT), CODE);
    cr_expect_neq(rig_load(&rig, 0x20000), CODE);
}

Test(hyperv, hypercalls_are_checked)
{
    static const struct {
        uint64_t control, input;
        uint32_t connection, type, bytes;
        enum hyperv_status status;
    } rows[] = {
        {POST, INPUT, 0x10, 1, 240, HYPERV_SUCCESS},
        {POST, INPUT, 0x77, 1, 8, HYPERV_INVALID_CONNECTION},
        {POST, INPUT, 0x10, 1, 241, HYPERV_INVALID_PARAMETER},
        {POST, INPUT, 0x10, 0, 8, HYPERV_INVALID_PARAMETER},
        {POST, INPUT, 0x10, 0x80000010, 8, HYPERV_INVALID_PARAMETER},
        {POST, INPUT + 4, 0x10, 1, 8, HYPERV_INVALID_ALIGNMENT},
        {POST, INPUT + 4000, 0x10, 1, 8, HYPERV_INVALID_ALIGNMENT},
        {POST, ~UINT64_C(0xfff), 0x10, 1, 8, HYPERV_INVALID_ALIGNMENT},
        {POST | UINT64_C(1) << 32, INPUT, 0x10, 1, 8, HYPERV_INVALID_INPUT},
        {SIGNAL | FAST, 0x20, 0, 0, 0, HYPERV_SUCCESS},
        {SIGNAL, INPUT, 0x20, 0, 0, HYPERV_SUCCESS},
        {SIGNAL | FAST, 0x1234, 0, 0, 0, HYPERV_INVALID_CONNECTION},
        {0x7777, 0, 0, 0, 0, HYPERV_INVALID_CODE},
    };

    board_bus.port_write(rig.board, HYPERV_TEST_PORT, 4, 0x10040102);
    board_bus.port_write(rig.board, HYPERV_TEST_PORT, 4, 0x20060102);
    rig_move(&rig);

    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        rig_store(&rig, INPUT, rows[i].connection);
        rig_store(&rig, INPUT + 8, rows[i].type);
        rig_store(&rig, INPUT + 12, rows[i].bytes);
        cr_expect_eq(call(rows[i].control, rows[i].input), rows[i].status, "row %zu", i);
    }

    cr_expect_eq(rig_load(&rig, SLOT + 4), 240);
    cr_expect_eq(rig_load(&rig, EVENTS + 2 * 256 + 4), 1, "flag 20h");
}

Test(hyperv, messages_wait_in_order_behind_a_busy_slot)
{
    uint32_t posted = 0;
    while (hyperv_post(rig.board->hyperv, 1, 2, 7, &posted, sizeof posted)) {
        posted++;
    }
    cr_assert_eq(posted, 1 + HYPERV_QUEUE_MAX);
    rig_move(&rig);
    for (uint32_t i = 0; i < posted; i++) {
        cr_assert_eq(rig_take(&rig, 1), VECTOR, "message %u", i);
        cr_assert_eq(rig_take(&rig, 1), -1);
        cr_assert_eq(rig_load(&rig, SLOT), 7);
        cr_assert_eq(rig_load(&rig, SLOT + 4), (i + 1 < posted ? PENDING : 0) | sizeof posted);
        cr_assert_eq(rig_load(&rig, SLOT + 16), i);
        rig_store(&rig, SLOT, 0);
        if (i % 2 == 0) {
            rig_write_msr(&rig, END_OF_MESSAGE, 0);
        } else {
            rig_store(&rig, APIC_AT + EOI, 0);
        }
    }
    cr_expect_eq(rig_take(&rig, 1), -1);
}

Test(hyperv, an_event_interrupts_when_its_flag_was_clear)
{
    struct hyperv *hyperv = rig.board->hyperv;
    cr_expect(!hyperv_signal(hyperv, 0, 2, 5), "it has no page");
    cr_expect(!hyperv_signal(hyperv, 2, 2, 5));
    cr_expect(!hyperv_signal(hyperv, 1, 2, HYPERV_EVENT_FLAGS));
    rig_write_msr(&rig, SOURCE_2, VECTOR);
    cr_expect(hyperv_signal(hyperv, 1, 2, 5));
    cr_expect_eq(rig_take(&rig, 1), VECTOR);
    cr_expect(hyperv_signal(hyperv, 1, 2, 6));
    cr_expect_eq(rig_take(&rig, 1), -1, "it waits for its EOI");
    rig_store(&rig, APIC_AT + EOI, 0);
    cr_expect_eq(rig_take(&rig, 1), VECTOR);
    rig_store(&rig, APIC_AT + EOI, 0);
    cr_expect(hyperv_signal(hyperv, 1, 2, 5));
    cr_expect_eq(rig_take(&rig, 1), -1);
    cr_expect_eq(rig_load(&rig, EVENTS + 2 * 256), 0x60);
}

Test(hyperv, the_time_page_agrees_with_the_msr_until_the_guest_sets_its_counter)
{
    rig_write_msr(&rig, TIME_PAGE, INPUT | 1);
    uint64_t scale = (uint64_t)rig_load(&rig, INPUT + 12) << 32 | rig_load(&rig, INPUT + 8);
    for (sim_time step_ns = 70; step_ns < 100000 * SIM_S; step_ns *= 7) {
        pass(step_ns);
        uint64_t time = rig_read_msr(&rig, REFERENCE_TIME);
        cr_expect_eq(time, (uint64_t)board_now(rig.board) / 100);
        cr_expect_eq(time, (uint64_t)((wide)x86_time_stamp(rig.board->cpu) * scale >> 64));
    }
    cr_expect_neq(rig_load(&rig, INPUT), 0);
    cr_expect_eq(board_platform.write_msr(rig.board, 0x10, 0), X86_MSR_UNKNOWN);
    cr_expect_eq(rig_load(&rig, INPUT), 0);
}

Test(hyperv, a_direct_timer_expires_at_its_deadline_and_at_once_if_that_is_past)
{
    rig_write_msr(&rig, TIMER_CONFIGURATION, DIRECT | 0x60 << 4 | AUTO_ENABLE | ENABLED);
    rig_write_msr(&rig, TIMER_COUNT, 1000);
    rig_move(&rig);
    cr_expect_eq(board_next(rig.board), 100 * SIM_US);
    pass(100 * SIM_US - 10);
    cr_expect_eq(rig_take(&rig, 1), -1);
    pass(10);
    cr_expect_eq(rig_take(&rig, 1), 0x60);
    cr_expect_eq(rig_read_msr(&rig, TIMER_CONFIGURATION) & ENABLED, 0);
    rig_store(&rig, APIC_AT + EOI, 0);
    rig_write_msr(&rig, TIMER_COUNT, 1);
    cr_expect_eq(rig_take(&rig, 1), 0x60);
}

Test(hyperv, a_periodic_timer_owes_one_message_while_its_slot_is_busy)
{
    rig_write_msr(&rig, TIMER_COUNT, 10000);
    rig_write_msr(&rig, TIMER_CONFIGURATION, PERIODIC | ENABLED);
    cr_expect_eq(rig_read_msr(&rig, TIMER_CONFIGURATION), PERIODIC, "it has no source");
    rig_write_msr(&rig, TIMER_CONFIGURATION, 2 << 16 | PERIODIC | ENABLED);
    for (uint32_t i = 0; i < 3; i++) {
        pass(SIM_MS);
        cr_expect_eq(rig_take(&rig, 1), i == 0 ? VECTOR : -1);
    }
    cr_expect_eq(rig_load(&rig, SLOT), 0x80000010);
    cr_expect_eq(rig_load(&rig, SLOT + 4), PENDING | 24);
    rig_move(&rig);
    rig_store(&rig, SLOT, 0);
    rig_write_msr(&rig, END_OF_MESSAGE, 0);
    cr_expect_eq(rig_take(&rig, 1), VECTOR);
    cr_expect_eq(rig_load(&rig, SLOT + 4), 24);
    cr_expect_eq(rig_load(&rig, SLOT + 24), 30000, "when it expired");
}

/* A processor that runs later in a round is behind in simulated time, so each of its RDTSCs
 * returns one cycle more than the previous one. */
Test(hyperv, reference_time_is_never_behind_a_time_stamp_that_was_read)
{
    uint64_t stamp = 0;
    for (uint32_t i = 0; i < 100000; i++) {
        stamp = board_stamp(rig.board, 0);
    }
    cr_assert_gt(stamp, board_cycles(rig.board));
    cr_assert_geq(rig_read_msr(&rig, REFERENCE_TIME), stamp * 10000000 / rig.board->clock_hz);
}
