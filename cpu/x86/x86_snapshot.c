#include "cpu/x86/x86_snapshot.h"

#include "cpu/x86/x86_private.h"
#include "cpu/x86/x86_svm.h"
#include "mmu/guest_snapshot.h"
#include "sim/basics.h"

/* The members of a processor that are copied as they are. */
#define FIELD(name)                                                                                \
    {                                                                                              \
        offsetof(struct x86, name), sizeof((struct x86 *)NULL)->name                               \
    }
static const struct {
    size_t offset, bytes;
} fields[] = {FIELD(fetch),      FIELD(eip_start),   FIELD(repeating),
              FIELD(trail),      FIELD(trail_count), FIELD(long_mode_asked),
              FIELD(tap_orders), FIELD(tapped_eip),  FIELD(tapped_cpl)};

bool x86_snapshot_is_possible(const struct x86 *cpu)
{
    return cpu->missed.extension == NULL && cpu->fixed_descriptor == NULL;
}

void x86_snapshot_save(const struct x86 *cpu, struct state_writer *out)
{
    struct x86_statistics statistics;
    x86_statistics(cpu, &statistics);
    state_put_bytes(out, &statistics, sizeof statistics);
    for (size_t i = 0; i < ARRAY_LENGTH(fields); i++) {
        state_put_bytes(out, (const char *)cpu + fields[i].offset, (uint32_t)fields[i].bytes);
    }
    guest_snapshot_save_tlb(cpu->own_memory, out);
    if (cpu->svm != NULL) {
        svm_snapshot_save(cpu, out);
    }
}

void x86_snapshot_load(struct x86 *cpu, struct state_reader *in)
{
    guest_snapshot_get(in, &cpu->statistics, sizeof cpu->statistics);
    for (size_t i = 0; i < ARRAY_LENGTH(fields); i++) {
        guest_snapshot_get(in, (char *)cpu + fields[i].offset, fields[i].bytes);
    }
    guest_snapshot_load_tlb(cpu->own_memory, in);
    if (cpu->svm != NULL) {
        svm_snapshot_load(cpu, in);
    }
}
