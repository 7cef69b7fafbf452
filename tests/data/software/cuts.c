/* Linked into the program with --wrap=x86_run. Ends runs of the processors at random cycles, and now and then prints a digest of
 * their state at all cuts so far, and one of a guest's memory. */
#include "cpu/x86/translator/jit_run.h"
#include "mmu/guest_mmu_private.h"
#include "sim/crc32c.h"

#include <inttypes.h>
#include <stdio.h>

#define CUTS_A_LINE 20000u

enum x86_stop whole_run(struct x86 *cpu, uint64_t until) __asm__("__real_x86_run");
enum x86_stop cut_run(struct x86 *cpu, uint64_t until) __asm__("__wrap_x86_run");

static uint32_t digest_of_memory(const struct guest_mmu *mmu)
{
    uint32_t digest = 0;
    for (uint64_t frame = 0; frame < mmu->frame_count; frame++) {
        if ((mmu->frames[frame] & FRAME_READ) != 0) {
            digest = crc32c(digest, guest_frame_bytes(mmu, frame), MMU_PAGE_BYTES);
        }
    }
    return digest;
}

enum x86_stop cut_run(struct x86 *cpu, uint64_t until)
{
    static uint64_t cuts;
    static uint32_t digest;
    uint64_t cut = x86_cycles(cpu) + 1 + chance_identifier((struct chance){1}, cuts++) % 30000;
    enum x86_stop why = whole_run(cpu, cut < until ? cut : until);
    struct x86_statistics statistics;
    x86_statistics(cpu, &statistics);
    const uint64_t rest[] = {cpu->eip, x86_flags(cpu), x86_cycles(cpu), statistics.instructions,
                             cpu->memory->statistics.references};
    digest = crc32c(digest, cpu->r, X86_REGISTERS * sizeof *cpu->r);
    digest = crc32c(digest, cpu->ymm_upper, sizeof cpu->ymm_upper);
    digest = crc32c(crc32c(digest, cpu->xmm, sizeof cpu->xmm), rest, sizeof rest);
    if (cuts % CUTS_A_LINE == 0) {
        fprintf(stderr, "cut %" PRIu64 ": registers %08x, memory %08x\n", cuts, digest,
                digest_of_memory(cpu->memory));
        fputs(cpu->translates && ((struct jit_processor *)cpu)->runs > 0 ? "translated\n" : "",
              stderr);
    }
    return why;
}
