/* Processors run random writes to APICs, MSRs and chips, and random hypercalls. The board must
 * keep its invariants, reach the same state however the run is sliced, and survive any damage to
 * its saved state. */
#include "rig.h"

#include "tests/lib/random.h"

#include <criterion/criterion.h>
#include <stdlib.h>

#define PROCESSORS 3u
#define STEPS      150u
#define RUN_NS     (8 * SIM_MS)

enum { GATES = 0x2000, HANDLERS = 0x3000, PAGES = 0x20000, STACKS = 0x200000, CODE = 0x300000 };
enum { MOV_EAX = 0xb8, MOV_ECX, MOV_EDX, MOV_EBX };

struct author {
    uint64_t random;
    uint8_t code[STEPS * 32];
    uint32_t length;
};

static uint32_t below(struct author *author, uint32_t bound)
{
    return (uint32_t)random_below(&author->random, bound);
}

static void emit(struct author *author, uint32_t bytes, uint32_t value)
{
    for (uint32_t i = 0; i < bytes; i++) {
        author->code[author->length++] = (uint8_t)(value >> 8 * i);
    }
}

static void emit_move(struct author *author, uint8_t opcode, uint32_t value)
{
    emit(author, 1, opcode);
    emit(author, 4, value);
}

/* Returns a random value, usually in a form that some register accepts. */
static uint32_t draw_value(struct author *author)
{
    uint32_t any = (uint32_t)random_next(&author->random);
    const uint32_t values[] = {0,
                               1,
                               UINT32_MAX,
                               any,
                               any & 0xf1fff,
                               any & 0x301ff,
                               (any & 0xff) | 0x100,
                               any % 5000,
                               (any & 3) << 24,
                               PAGES | (any & 0x3000) | 1,
                               PAGES | (any & 0x3ff8),
                               any & 0x0307030f};
    return values[below(author, sizeof values / sizeof *values)];
}

static uint32_t draw_msr(struct author *author)
{
    static const uint32_t ranges[][2] = {{0x40000000, 4}, {0x40000020, 4}, {0x40000080, 5},
                                         {0x40000080, 5}, {0x40000090, 4}, {0x400000b0, 9},
                                         {0x400000b0, 9}, {0x40000073, 1}, {0x40000118, 1}};
    const uint32_t *range = ranges[below(author, sizeof ranges / sizeof *ranges)];
    return below(author, 60) == 0 ? APIC_BASE_MSR : range[0] + below(author, range[1]);
}

static uint32_t draw_address(struct author *author)
{
    static const uint32_t often[] = {EOI, COMMAND, COMMAND_HIGH, TIMER, INITIAL_COUNT, SPURIOUS};
    const uint32_t addresses[] = {APIC_AT + often[below(author, 6)],
                                  APIC_AT + often[below(author, 6)],
                                  APIC_AT + below(author, 0x40) * 16,
                                  APIC_AT + below(author, 0x1000),
                                  0xfec00000 + below(author, 2) * 16,
                                  0xff00fff8 + below(author, 16),
                                  PAGES + below(author, 0x40) * 256 + below(author, 4) * 4};
    return addresses[below(author, sizeof addresses / sizeof *addresses)];
}

/* Emits one random operation, such as a memory, MSR or port access or a hypercall. */
static void emit_step(struct author *author)
{
    static const uint32_t ports[] = {0xe0, 0x510, 0x600, 0x604, 0x608, 0x2000, 0x2010, 0x2016};
    static const uint32_t calls[] = {0x5c, 0x5d, 0x1005d, 0x1005c, 8, 2};
    uint32_t kind = below(author, 12);
    emit_move(author, MOV_EAX, draw_value(author));
    if (kind < 4) {
        emit(author, 1, kind == 0 ? 0xa1 : 0xa3); /* A load or a store. */
        emit(author, 4, draw_address(author));
    } else if (kind < 8) {
        emit_move(author, MOV_ECX, draw_msr(author));
        emit_move(author, MOV_EDX, below(author, 8) == 0 ? draw_value(author) : 0);
        emit(author, 2, kind == 4 ? 0x320f : 0x300f); /* RDMSR, WRMSR */
    } else if (kind == 8) {
        emit_move(author, MOV_EAX, calls[below(author, 6)]);
        emit_move(author, MOV_EDX, 0);
        emit_move(author, MOV_EBX, below(author, 8) == 0 ? draw_value(author) : 0);
        emit_move(author, MOV_ECX, draw_value(author));
        emit(author, 3, 0xc1010f); /* VMCALL */
    } else if (kind < 11) {
        emit_move(author, MOV_EDX,
                  kind == 9 ? HYPERV_TEST_PORT : ports[below(author, 8)] + below(author, 4));
        emit(author, 2, (below(author, 2) != 0 ? 0x66 : 0x90) | (0xecu + below(author, 4)) << 8);
    } else {
        /* PAUSE; RDTSC; STI and HLT; CLI. */
        static const uint32_t others[] = {0x90f3, 0x310f, 0x90fb, 0xf4fb, 0x90fa, 0x90f3};
        emit(author, 2, others[below(author, 6)]);
    }
}

/* Installs the interrupt handlers. The #GP handler skips the instruction. All others return at
 * once, after an EOI if the vector is even. */
static void write_handlers(struct rig *rig)
{
    static const uint8_t handlers[] = {0x83, 0xc4, 4,    0x83, 4,    0x24, 2,
                                       0xcf, 0xa3, 0xb0, 0,    0xe0, 0xfe, 0xcf};
    cr_assert(
        guest_mmu_dma_write(rig->board->memory, (struct gpa){HANDLERS}, handlers, sizeof handlers));
    for (uint32_t vector = 0; vector < 256; vector++) {
        uint32_t offset = vector == 13 ? 0 : vector % 2 == 0 ? 8 : 7;
        rig_store(rig, GATES + vector * 8, 0x10 << 16 | (HANDLERS + offset));
        rig_store(rig, GATES + vector * 8 + 4, 0x8e00);
    }
}

/* Opens a board on which each processor loops over its own random program. */
static void set_up(struct rig *rig, uint64_t seed)
{
    struct x86_registers registers;
    rig_open(rig, (struct rig_options){.kind = BOARD_HYPER_V, .processors = PROCESSORS});
    rig_boot(rig, "work", "");
    write_handlers(rig);
    rig_enable_apics(rig);
    x86_get_registers(board_processor(rig->board), &registers);
    registers.idt = (struct x86_table_register){GATES, 256 * 8 - 1};
    registers.eflags |= 0x200;
    for (uint32_t i = 0; i < PROCESSORS; i++) {
        struct author author = {.random = seed * PROCESSORS + i};
        for (uint32_t step = 0; step < STEPS; step++) {
            emit_step(&author);
        }
        emit_move(&author, 0xe9, 0 - author.length - 5); /* JMP to the beginning */
        registers.eip = CODE + i * 0x10000;
        registers.general[X86_ESP] = STACKS + (i + 1) * 0x10000;
        cr_assert(guest_mmu_dma_write(rig->board->memory, (struct gpa){registers.eip}, author.code,
                                      author.length));
        board_start_processor(rig->board, i, 0);
        x86_set_registers(rig->board->processors[i].cpu, &registers);
    }
}

/* Runs the board until RUN_NS in slices of `slice_ns`. Returns the reason for its last stop. */
static enum board_stop run(struct rig *rig, sim_time slice_ns)
{
    enum board_stop stop = BOARD_UNTIL;
    while (board_now(rig->board) < RUN_NS && (stop == BOARD_UNTIL || stop == BOARD_IDLE)) {
        sim_time until_ns = board_now(rig->board) + slice_ns;
        stop = rig_run(rig, until_ns < RUN_NS ? until_ns : RUN_NS);
    }
    board_retime(rig->board);
    return stop;
}

static uint32_t seed_count(void)
{
    return getenv("ORRERY_TEST_LONG") != NULL ? 1500 : 40;
}

Test(random, guests_write_anything, .timeout = 900)
{
    uint32_t survivors = 0;
    for (uint64_t seed = 0; seed < seed_count(); seed++) {
        struct rig whole, cut;
        set_up(&whole, seed);
        set_up(&cut, seed);
        enum board_stop stop = run(&whole, RUN_NS);
        (void)run(&cut, 100 + (sim_time)seed % 40 * 970);
        cr_assert_eq(rig_digest(&whole), rig_digest(&cut), "seed %llu: %s",
                     (unsigned long long)seed, board_differs(whole.board, cut.board));
        survivors += stop == BOARD_UNTIL || stop == BOARD_IDLE;
        rig_move(&whole);
        rig_close(&whole);
        rig_close(&cut);
    }
    cr_expect_gt(survivors, seed_count() / 4, "%u: the programs end too soon", survivors);
}

Test(random, damaged_state_is_refused_or_runs, .timeout = 900)
{
    uint32_t refused = 0;
    for (uint64_t seed = 0; seed < seed_count(); seed++) {
        struct rig rig;
        struct state_writer writer;
        uint64_t random = seed;
        set_up(&rig, seed);
        (void)run(&rig, RUN_NS);
        state_writer_init(&writer);
        board_save(rig.board, &writer);
        for (uint32_t i = 0; i < 6; i++) {
            writer.bytes[random_below(&random, writer.length)] = (uint8_t)random_next(&random);
        }
        struct rig other;
        rig_open(&other, rig.with);
        if (rig_restore(&other, &writer)) {
            (void)rig_run(&other, RUN_NS + SIM_MS);
        } else {
            refused++;
        }
        state_writer_close(&writer);
        rig_close(&other);
        rig_close(&rig);
    }
    cr_expect(refused > 0 && refused < seed_count(), "%u were refused", refused);
}
