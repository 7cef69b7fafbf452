/* The programs of guests/ on a board. Each comes to the same end whether its machine stays where it is or goes on on another board, again and again,
 * from saved state and a copy of its memory. */
#include "cpu/boot/boot.h"
#include "cpu/boot/guest_programs.h"
#include "cpu/x86/x86_model.h"
#include "guests/work.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define RAM_PAGES 2048u /* 8 MiB */

/* What a guest has said and done, whatever boards it was on. */
struct guest {
    struct page_pool *pages;
    struct host_memory *host;
    struct vm_memory *memory;
    struct board *board;
    char text[20000];
    size_t length;
    bool ended;
    uint32_t result;
};

static void on_console(void *context, uint32_t port, uint8_t byte)
{
    struct guest *guest = context;
    (void)port;
    cr_assert_lt(guest->length, sizeof guest->text - 1);
    guest->text[guest->length++] = (char)byte;
}

static void on_result(void *context, uint32_t value)
{
    struct guest *guest = context;
    guest->ended = true;
    guest->result = value;
}

static const struct board_ports ports = {.console = on_console, .exit = on_result};

static void make_board(struct guest *guest)
{
    guest->memory = vm_memory_new(&(struct vm_memory_options){
        .host = guest->host, .page_count = RAM_PAGES, .resident = true});
    guest->board = board_new(&(struct board_options){.model = x86_model_find("intel/pentium3"),
                                                     .clock_hz = 100000000,
                                                     .memory = guest->memory,
                                                     .ports = &ports,
                                                     .context = guest});
}

static void begin(struct guest *guest, const char *name, const char *arguments)
{
    const struct guest_program *program = guest_programs;
    char why[160];
    memset(guest, 0, sizeof *guest);
    guest->pages = page_pool_new();
    guest->host = host_memory_new(guest->pages, 32 * MMU_LARGE_BYTES);
    make_board(guest);
    while (strcmp(program->name, name) != 0) {
        program++;
    }
    struct boot_options options = {.kind = BOOT_MULTIBOOT,
                                   .image = {program->bytes, program->length},
                                   .command_line = arguments};
    cr_assert(boot_load(guest->board, &options, why), "%s", why);
}

static void end(struct guest *guest)
{
    board_free(guest->board);
    vm_memory_close(guest->memory);
    host_memory_free(guest->host);
    page_pool_close(guest->pages);
}

/* Another board, with a copy of the memory, goes on from the saved state. */
static void move(struct guest *guest)
{
    struct board *old = guest->board;
    struct vm_memory *old_memory = guest->memory;
    uint8_t *page = malloc(MMU_PAGE_BYTES);
    struct state_writer writer;
    struct state_reader reader;
    state_writer_init(&writer);
    board_save(old, &writer);
    make_board(guest);
    for (uint32_t i = 0; i < RAM_PAGES; i++) {
        struct gpa at = {(uint64_t)i * MMU_PAGE_BYTES};
        cr_assert(guest_mmu_dma_read(board_memory(old), at, page, MMU_PAGE_BYTES));
        cr_assert(guest_mmu_dma_write(board_memory(guest->board), at, page, MMU_PAGE_BYTES));
    }
    state_reader_init(&reader, writer.bytes, writer.length);
    cr_assert(board_load(guest->board, &reader));
    state_writer_close(&writer);
    free(page);
    board_free(old);
    vm_memory_close(old_memory);
}

/* Runs up to this instant, or until the guest has nothing more to do. `every_ns`: moves so often; 0: never. */
static void run(struct guest *guest, sim_time until_ns, sim_time every_ns)
{
    sim_time next_move_ns = every_ns;
    while (board_now(guest->board) < until_ns && !guest->ended) {
        sim_time slice_ns = every_ns != 0 && next_move_ns < until_ns ? next_move_ns : until_ns;
        enum board_stop stop = board_run(guest->board, slice_ns);
        if (stop == BOARD_DEAD) {
            return;
        }
        if (stop == BOARD_IDLE) {
            board_pass(guest->board, slice_ns);
        }
        if (board_now(guest->board) >= slice_ns && slice_ns == next_move_ns) {
            move(guest);
            next_move_ns += every_ns;
        }
    }
}

#define SECOND SIM_S

Test(guests, work_comes_to_its_digest_wherever_it_runs)
{
    static const sim_time moves[] = {0, 200 * SIM_MS, 31 * SIM_MS};
    static uint32_t words[64 * 1024];
    char wanted[40];
    snprintf(wanted, sizeof wanted, "digest %08x\ndone\n", work_digest(words, 64 * 1024, 20));
    for (uint32_t i = 0; i < 3; i++) {
        struct guest guest;
        begin(&guest, "work", "pages=64 rounds=20");
        run(&guest, 2 * SECOND, moves[i]);
        cr_assert_str_eq(guest.text, wanted);
        end(&guest);
    }
}

Test(guests, checker_finds_no_stale_page_after_moves_and_one_that_is_planted)
{
    struct guest guest;
    begin(&guest, "checker", "pages=100 sweeps=10");
    run(&guest, 5 * SECOND, 17 * SIM_MS);
    cr_assert_neq(strstr(guest.text, "sweep 10\ndone\n"), NULL, "%s", guest.text);
    end(&guest);

    begin(&guest, "checker", "pages=100");
    run(&guest, 50 * SIM_MS, 0);
    uint8_t page[MMU_PAGE_BYTES];
    struct gpa at = {0x200000 - 0x100000 + 0x10000};
    cr_assert(guest_mmu_dma_read(board_memory(guest.board), at, page, sizeof page));
    run(&guest, 200 * SIM_MS, 0);
    cr_assert(guest_mmu_dma_write(board_memory(guest.board), at, page, sizeof page));
    run(&guest, 5 * SECOND, 0);
    cr_assert(guest.ended);
    cr_assert_eq(guest.result, 1);
    cr_assert_neq(strstr(guest.text, ": expected "), NULL);
    end(&guest);
}

/* Runs the guest for a while, and then gives a range of pages their earlier content back. */
static void lose_writes(struct guest *guest, uint32_t first_page, uint32_t page_count,
                        sim_time for_ns)
{
    const struct gpa at = {(uint64_t)first_page * MMU_PAGE_BYTES};
    const size_t bytes = (size_t)page_count * MMU_PAGE_BYTES;
    uint8_t *earlier = malloc(bytes);
    cr_assert(guest_mmu_dma_read(board_memory(guest->board), at, earlier, bytes));
    run(guest, board_now(guest->board) + for_ns, 0);
    cr_assert_not(guest->ended, "%s", guest->text);
    cr_assert(guest_mmu_dma_write(board_memory(guest->board), at, earlier, bytes));
    free(earlier);
    run(guest, board_now(guest->board) + SECOND, 0);
}

Test(guests, checker_notices_that_all_memory_has_gone_back_in_time)
{
    static const char *const workloads[] = {"pages=8 pause=20", "mixed=1 pages=64"};
    for (uint32_t i = 0; i < 8; i++) {
        struct guest guest;
        begin(&guest, "checker", workloads[i > 0]);
        run(&guest, 300 * SIM_MS, 0);
        lose_writes(&guest, 0, RAM_PAGES, (i > 0 ? 20 : 250) * SIM_MS + i * 1300 * SIM_US);
        cr_expect_eq(guest.result, 1, "row %u: %s", i, guest.text);
        cr_expect_neq(strstr(guest.text, ": expected "), NULL, "row %u: %s", i, guest.text);
        end(&guest);
    }
}

Test(guests, mixed_checker_survives_moves_and_names_a_lost_page)
{
    struct guest guest;
    begin(&guest, "checker", "mixed=1 pages=8 sweeps=2");
    run(&guest, 2 * SECOND, 97 * SIM_MS);
    cr_assert_str_eq(guest.text, "sweep 1\nsweep 2\ndone\n");
    end(&guest);

    /* Each of the last four pages changes in its own way within an odd number of steps. */
    for (uint32_t page = RAM_PAGES - 4; page < RAM_PAGES; page++) {
        char wanted[32];
        snprintf(wanted, sizeof wanted, "page %u: expected ", page);
        begin(&guest, "checker", "mixed=1 pages=8");
        run(&guest, 300 * SIM_MS, 0);
        lose_writes(&guest, page, 1, 30 * SIM_MS);
        cr_expect_neq(strstr(guest.text, wanted), NULL, "%s: %s", wanted, guest.text);
        end(&guest);
    }

    /* The pages in the middle are written seldom. */
    begin(&guest, "checker", "mixed=1 pages=8");
    run(&guest, 300 * SIM_MS, 0);
    lose_writes(&guest, 1000, 1000, 300 * SIM_MS);
    cr_expect_neq(strstr(guest.text, "page 1"), NULL, "%s", guest.text);
    end(&guest);
}

Test(guests, dirtier_keeps_its_rate_through_its_own_tables)
{
    struct guest guest;
    begin(&guest, "dirtier", "pages=1000 rate=5000 seconds=2 order=1");
    run(&guest, 3 * SECOND, 301 * SIM_MS);
    cr_assert_str_eq(guest.text, "dirtied 5000\ndirtied 10000\ndone\n");
    end(&guest);
}

Test(guests, watcher_sees_no_jump_where_time_goes_on)
{
    struct guest guest;
    begin(&guest, "watcher", "seconds=2");
    run(&guest, 3 * SECOND, 97 * SIM_MS);
    cr_assert_eq(strstr(guest.text, "jump"), NULL, "%s", guest.text);
    cr_assert_eq(strstr(guest.text, "backwards"), NULL);
    cr_assert_neq(strstr(guest.text, "second 2\ndone\n"), NULL, "%s", guest.text);
    end(&guest);
}
