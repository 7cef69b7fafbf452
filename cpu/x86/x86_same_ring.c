#include "cpu/x86/x86_same_ring.h"

#include "cpu/little_endian.h"
#include "cpu/x86/x86_descriptor.h"

/* The second doubleword of an interrupt or trap gate of 32 bits: P, S and type but for its lowest bit. Then of code: base 0, 4 GiB, present, 32 bits,
 * readable, not conforming; DPL, AVL and the accessed bit are left out. */
#define GATE_MASK 0x00009e00u
#define GATE      0x00008e00u
#define GATE_TRAP 0x00000100u
#define CODE_MASK 0xffef9effu
#define CODE      0x00cf9a00u
#define CODE_LOW  0x0000ffffu
#define DPL(high) ((high) >> 13 & 3)

static bool is_plain(const struct x86 *cpu)
{
    return (cpu->mode & X86_MODE_FLAT) != 0 && !x86_in_long_mode(cpu) &&
           (cpu->eflags & (X86_AC | X86_NT | X86_TF | X86_VM)) == 0 &&
           (cpu->dr[7] & X86_DR7_ENABLED) == 0;
}

/* Does the selector name flat code of the present ring, in the GDT? */
static bool names_this_ring(const struct x86 *cpu, uint32_t selector)
{
    uint32_t offset = selector & 0xfff8u;
    if (offset == 0 || x86_selector_local(selector) || offset + 7 > cpu->gdt.limit) {
        return false;
    }
    const uint8_t *at = x86_known(cpu, cpu->gdt.base + offset, 8, GUEST_READ, false);
    if (at == NULL || get_le32(at) != CODE_LOW) {
        return false;
    }
    uint32_t high = get_le32(at + 4);
    /* One that was not accessed yet has to be marked, unless it cannot be. */
    bool marked = (high & X86_SEGMENT_ACCESSED << 8) != 0 || at == cpu->fixed_descriptor;
    return marked && (high & CODE_MASK) == CODE && DPL(high) == cpu->cpl;
}

bool x86_interrupt_same_ring(struct x86 *cpu, const struct x86_same_ring_event *event)
{
    uint32_t bytes = event->has_code ? 16 : 12, esp = (uint32_t)cpu->r[X86_ESP] - bytes;
    if (!is_plain(cpu) || event->vector * 8u + 7 > cpu->idt.limit) {
        return false;
    }
    const uint8_t *gate = x86_known(cpu, cpu->idt.base + event->vector * 8u, 8, GUEST_READ, false);
    uint8_t *frame = x86_known(cpu, esp, bytes, GUEST_WRITE, cpu->cpl == 3);
    if (gate == NULL || frame == NULL) {
        return false;
    }
    uint32_t low = get_le32(gate), high = get_le32(gate + 4);
    if ((high & GATE_MASK) != GATE || (event->by_software && DPL(high) < cpu->cpl) ||
        !names_this_ring(cpu, low >> 16)) {
        return false;
    }
    if (event->has_code) {
        put_le32(frame, event->code);
        frame += 4;
    }
    put_le32(frame, (uint32_t)cpu->eip);
    put_le32(frame + 4, cpu->segments[X86_CS].selector);
    put_le32(frame + 8, event->flags);
    cpu->r[X86_ESP] = esp;
    cpu->segments[X86_CS].selector = (uint16_t)((low >> 16 & 0xfffcu) | cpu->cpl);
    cpu->eip = (high & 0xffff0000u) | (low & 0xffff);
    cpu->eflags &= ~(X86_RF | ((high & GATE_TRAP) != 0 ? 0 : X86_IF));
    return true;
}

bool x86_iret_same_ring(struct x86 *cpu)
{
    uint32_t esp = (uint32_t)cpu->r[X86_ESP];
    const uint8_t *frame = x86_known(cpu, esp, 12, GUEST_READ, cpu->cpl == 3);
    if (!is_plain(cpu) || frame == NULL) {
        return false;
    }
    uint32_t eip = get_le32(frame), selector = get_le32(frame + 4) & 0xffff;
    uint32_t flags = get_le32(frame + 8);
    if (x86_selector_rpl(selector) != cpu->cpl || (flags & X86_VM) != 0 ||
        !names_this_ring(cpu, selector)) {
        return false;
    }
    uint32_t mask = X86_FLAGS_32 | (cpu->cpl <= (cpu->eflags >> 12 & 3) ? X86_IF : 0) |
                    (cpu->cpl == 0 ? X86_IOPL | X86_VIF | X86_VIP : 0);
    x86_set_flags(cpu, flags, mask);
    cpu->r[X86_ESP] = esp + 12;
    cpu->segments[X86_CS].selector = (uint16_t)selector;
    cpu->eip = eip;
    return true;
}
