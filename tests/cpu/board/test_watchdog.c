/* The registers and the saved state of the i6300esb watchdog. */
#include "bench.h"

#include <criterion/criterion.h>

#define COUNT_NS INT64_C(983040)

static struct bench bench;

static void set_up(void)
{
    bench_open(&bench);
    watchdog_add(bench.board);
    pci_assign(&bench.board->pci);
}

static void tear_down(void)
{
    bench_close(&bench);
}

TestSuite(watchdog, .init = set_up, .fini = tear_down);

static void configure(uint32_t offset, uint32_t value)
{
    bench_out(&bench, 0xcf8, 4, 0x80000000 | (bench.board->pci.count - 1) << 11 | offset);
    out8(&bench, 0xcfc, value);
}

static void store(uint32_t offset, uint32_t value)
{
    const struct pci_bus *bus = &bench.board->pci;
    cr_assert(pci_write(bus, true, bus->devices[bus->count - 1].addresses[0] + offset, 4, value));
}

static void store_unlocked(uint32_t offset, uint32_t value)
{
    store(0x0c, 0x80);
    store(0x0c, 0x86);
    store(offset, value);
}

Test(watchdog, only_an_unlocked_reload_postpones_the_reset)
{
    store_unlocked(0, 1000);
    store_unlocked(4, 2000);
    cr_expect_eq(watchdog_deadline(bench.board), SIM_NEVER);
    configure(0x68, 2);
    board_pass(bench.board, SIM_S);
    store(0x0c, 0x100);
    cr_expect_eq(watchdog_deadline(bench.board), 3000 * COUNT_NS);
    store_unlocked(0x0c, 0x100);
    cr_expect_eq(watchdog_deadline(bench.board), SIM_S + (3000 * COUNT_NS));
}

Test(watchdog, a_locked_timer_cannot_be_stopped)
{
    configure(0x68, 2);
    configure(0x68, 0);
    cr_expect_eq(watchdog_deadline(bench.board), SIM_NEVER);
    configure(0x68, 3);
    configure(0x68, 0);
    cr_expect_neq(watchdog_deadline(bench.board), SIM_NEVER);
}

static bool copy_state(const struct board *from, struct board *to)
{
    struct state_writer writer;
    struct state_reader reader;
    state_writer_init(&writer);
    board_save(from, &writer);
    state_reader_init(&reader, writer.bytes, writer.length);
    bool is_loaded = board_load(to, &reader);
    state_writer_close(&writer);
    return is_loaded;
}

Test(watchdog, its_state_fits_only_a_board_with_a_watchdog)
{
    struct bench other;
    bench_open(&other);
    configure(0x68, 2);
    cr_expect_not(copy_state(bench.board, other.board));
    watchdog_add(other.board);
    cr_expect(copy_state(bench.board, other.board));
    cr_expect_eq(watchdog_deadline(other.board), COUNT_NS * 2 * 0xfffff);
    bench_close(&other);
}
