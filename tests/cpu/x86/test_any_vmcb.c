/* Runs random guests from damaged control blocks. None may crash the processor, and the result may depend neither on the translator,
 * nor on slices, nor on snapshots in between. ORRERY_VMCB_CASES asks for more cases. */
#include "cpu/x86/translator/translator.h"
#include "cpu/x86/x86_snapshot.h"
#include "tests/cpu/x86/hypervisor.h"

#include <criterion/criterion.h>
#include <stdlib.h>

#define CYCLES     120000u
#define CODE_BYTES 256u

/* After each exit it adds the reason to R15, and lets the guest go on one byte further. */
PROGRAM(
    skips,
    ".code64; vmload; 1: vmrun; add 0x70(%rax), %r15; add 0x68(%rax), %r15; add 0x78(%rax), %r15;"
    "incq 0x578(%rax); jmp 1b");

struct dice {
    struct chance chance;
    uint64_t draws;
};

static uint32_t draw(struct dice *dice, uint32_t below)
{
    return (uint32_t)(chance_at(dice->chance, dice->draws++) % below);
}

static void open_case(struct hypervisor *h, uint64_t seed)
{
    static const uint8_t frequent[] = {0x0f, 0x0f, 0x01, 0x22, 0xfb, 0xfa,
                                       0x9c, 0x9d, 0xcf, 0xd8, 0xda};
    static const struct {
        uint32_t offset, bytes;
    } areas[] = {{0, 0x12},  {0x3c, 0x30}, {0x90, 1},  {0xa8, 0x10}, {0x400, 0xa0}, {0x412, 2},
                 {0x4cb, 7}, {0x548, 1},   {0x558, 4}, {0x560, 1},   {0x570, 3},    {0x548, 0x38}};
    struct dice dice = {{seed}, 0};
    uint8_t code[MMU_PAGE_BYTES];
    memset(code, 0xf4, sizeof code); /* HLT */
    for (size_t i = 0; i < CODE_BYTES; i++) {
        code[i] = draw(&dice, 3) == 0 ? frequent[draw(&dice, sizeof frequent)]
                                      : (uint8_t)draw(&dice, 256);
    }
    hypervisor_open(h, (struct program){code, code + sizeof code});
    machine_write(&h->machine, HYPERVISOR_CODE, skips_start, (uint32_t)(skips_end - skips_start));

    if (draw(&dice, 2) == 0) {
        h->vmcb.state.cr0 = draw(&dice, 2);
        h->vmcb.state.segments[X86_CS].attributes = 0xc9b;
        h->vmcb.state.idtr = h->vmcb.state.gdtr =
            (struct vmcb_segment){.limit = CODE_BYTES, .base = PROGRAM_AT};
    }
    h->vmcb.control.injected_event =
        draw(&dice, 4) == 0 ? SVM_EVENT_VALID | (draw(&dice, 0x1000) & 0xf1f) : 0;
    for (uint32_t flips = draw(&dice, 8); flips > 0; flips--) {
        const uint32_t area = draw(&dice, sizeof areas / sizeof *areas);
        uint8_t *byte = (uint8_t *)&h->vmcb + areas[area].offset + draw(&dice, areas[area].bytes);
        *byte ^= (uint8_t)(1u << draw(&dice, 8));
    }
    x86_set_interrupt(h->machine.cpu, draw(&dice, 4) == 0);
    hypervisor_prepare(h);
}

static void save_and_load(struct x86 *cpu)
{
    struct state_writer writer;
    state_writer_init(&writer);
    x86_save(cpu, &writer);
    x86_snapshot_save(cpu, &writer);

    struct state_reader reader;
    state_reader_init(&reader, writer.bytes, writer.length);
    x86_reset(cpu);
    cr_assert(x86_load(cpu, &reader));
    x86_snapshot_load(cpu, &reader);
    state_writer_close(&writer);
}

/* Runs a case in slices, and appends the state of the processor and a digest of the memory. Returns the last exit code. */
static int64_t run_case(uint64_t seed, uint64_t slice, struct state_writer *out)
{
    struct hypervisor h;
    open_case(&h, seed);
    struct x86 *cpu = h.machine.cpu;
    for (uint64_t until = slice; until <= CYCLES; until += slice) {
        while (x86_run(cpu, until) == X86_ASKED) {
        }
        if (until < CYCLES && until % 6000 == 0) {
            save_and_load(cpu);
        }
    }

    state_writer_init(out);
    x86_save(cpu, out);
    state_put_u32(out, program_digest(&h.machine, 0, PROGRAM_AT + MMU_PAGE_BYTES));
    machine_read(&h.machine, HYPERVISOR_VMCB, &h.vmcb, sizeof h.vmcb);
    machine_close(&h.machine);
    return h.vmcb.control.exit_code;
}

Test(any_vmcb, runs_the_same_in_every_way)
{
    const char *wanted = getenv("ORRERY_VMCB_CASES");
    const uint64_t cases = wanted != NULL ? strtoull(wanted, NULL, 10) : 200;
    uint64_t illegal = 0;
    for (uint64_t seed = 1; seed <= cases; seed++) {
        struct state_writer whole, sliced;
        x86_translator_choose(X86_TRANSLATE_SCRAMBLED);
        illegal += run_case(seed, CYCLES, &whole) == SVM_INVALID;
        x86_translator_choose(X86_TRANSLATE_NOTHING);
        (void)run_case(seed, 750, &sliced);

        cr_expect(whole.length == sliced.length &&
                      memcmp(whole.bytes, sliced.bytes, whole.length) == 0,
                  "seed %llu", (unsigned long long)seed);
        state_writer_close(&whole);
        state_writer_close(&sliced);
    }
    cr_expect(illegal > cases / 10 && illegal < cases * 2 / 3, "%llu were illegal",
              (unsigned long long)illegal);
}
