/* cpu/x86/x86_memory.c - memory by linear address: what misses the TLB, crosses a page, or is a device. */
#include "cpu/x86/x86_system.h"

#include "cpu/little_endian.h"
#include "cpu/x86/x86_descriptor.h"
#include "cpu/x86/x86_svm.h"
#include "cpu/x86/x86_watch.h"
#include "mmu/guest_guard.h"
#include "sim/assert.h"

#include <string.h>

#define PAGE_MASK (~(uint64_t)(MMU_PAGE_BYTES - 1))

/* ---- faults --------------------------------------------------------------------------------------------------------------------- */

bool x86_fault(struct x86 *cpu, enum x86_vector vector)
{
    cpu->fault = (struct x86_fault){.vector = (uint8_t)vector};
    return false;
}

bool x86_fault_code(struct x86 *cpu, enum x86_vector vector, uint32_t code)
{
    cpu->fault = (struct x86_fault){.vector = (uint8_t)vector, .has_code = true, .code = code};
    return false;
}

/* ---- within one page ------------------------------------------------------------------------------------------------------------ */

/* Sizes are told apart first: a copy of so many bytes as a variable says is a call, and what it leaves is read with a delay. */
static uint64_t take_bytes(const uint8_t *from, uint32_t bytes)
{
    uint64_t value = 0;
    switch (bytes) {
    case 8:
        return get_le64(from);
    case 4:
        return get_le32(from);
    case 2:
        return get_le16(from);
    case 1:
        return *from;
    default:
        memcpy(&value, from, bytes);
        return value;
    }
}

static void give_bytes(uint8_t *to, uint32_t bytes, uint64_t value)
{
    switch (bytes) {
    case 8:
        memcpy(to, &value, 8);
        break;
    case 4:
        memcpy(to, &value, 4);
        break;
    case 1:
        *to = (uint8_t)value;
        break;
    default:
        memcpy(to, &value, bytes);
        break;
    }
}

static struct guest_tlb_entry *entry_of(const struct x86 *cpu, uint64_t linear, bool user)
{
    struct guest_tlb *tlb = (struct guest_tlb *)(void *)cpu->memory; /* its first member */
    return &(user ? tlb->user : tlb->supervisor)[guest_tlb_index(cpu->tlb_shape, linear)];
}

/* Each store to a page that a debugger guards comes here. As with stores near code, that costs the guest nothing (mmu/guest_mmu.h T2). */
static __attribute__((noinline)) void keep_guard(struct x86 *cpu, uint64_t linear, bool stores,
                                                 bool user)
{
    if (cpu->watch->guards(cpu->watch, linear, stores)) {
        entry_of(cpu, linear, user)->write = GUEST_TLB_NONE;
        cpu->attention |= stores;
    }
}

/* Where `bytes` of one page lie, with what the way there costs. False: #PF, or #GP for a guarded page or an address that is not canonical. `out->host` is NULL where a device answers. */
static inline bool translate(struct x86 *cpu, uint64_t linear, enum guest_access access, bool user,
                             struct guest_mmu_result *out)
{
    linear &= cpu->linear_mask;
    if (SIM_UNLIKELY(!guest_is_canonical(linear))) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    enum guest_mmu_answer answer = guest_mmu_access(cpu->memory, linear, access, user, out);
    if (out->references != 0) {
        x86_charge(cpu, (uint64_t)out->references * cpu->costs.walk_reference_cycles);
    }
    if (out->host_ns != 0) {
        x86_charge_ns(cpu, out->host_ns);
    }
    if (answer == GUEST_MMU_FAULT) {
        cpu->fault = (struct x86_fault){
            .vector = X86_PAGE, .has_code = true, .code = out->error_code, .cr2 = linear};
        return false;
    }
    if (SIM_UNLIKELY(answer == GUEST_MMU_NESTED_FAULT)) {
        return svm_nested_fault(cpu, out);
    }
    if (SIM_UNLIKELY(cpu->watch != NULL) && cpu->nested == 0) {
        keep_guard(cpu, linear, access == GUEST_WRITE, user);
    }
    if (answer == GUEST_MMU_DEVICE) {
        out->host = NULL;
        if (access == GUEST_WRITE && guest_guard_covers(cpu->memory, out->gpa)) {
            return x86_fault_code(cpu, X86_GP, 0);
        }
    }
    return true;
}

/* A device or the open bus: 1, 2 or 4 bytes at their natural places, as the bus transfers them. */
static uint32_t device_read(struct x86 *cpu, struct gpa gpa, uint32_t bytes)
{
    cpu->statistics.device_accesses++;
    x86_charge(cpu, cpu->costs.port_exit_cycles);
    if (bytes != 3) {
        return cpu->bus->memory_read(cpu->bus_context, gpa, bytes);
    }
    uint32_t low = cpu->bus->memory_read(cpu->bus_context, gpa, 1);
    uint32_t high = cpu->bus->memory_read(cpu->bus_context, (struct gpa){gpa.v + 1}, 2);
    return (low & 0xff) | high << 8;
}

static void device_write(struct x86 *cpu, struct gpa gpa, uint32_t bytes, uint32_t value)
{
    cpu->statistics.device_accesses++;
    x86_charge(cpu, cpu->costs.port_exit_cycles);
    if (bytes != 3) {
        cpu->bus->memory_write(cpu->bus_context, gpa, bytes, value);
        return;
    }
    cpu->bus->memory_write(cpu->bus_context, gpa, 1, value & 0xff);
    cpu->bus->memory_write(cpu->bus_context, (struct gpa){gpa.v + 1}, 2, value >> 8);
}

static uint64_t page_read(struct x86 *cpu, const struct guest_mmu_result *at, uint32_t bytes)
{
    if (at->host != NULL) {
        return take_bytes(at->host, bytes);
    }
    uint64_t low = device_read(cpu, at->gpa, bytes < 4 ? bytes : 4);
    return bytes <= 4
               ? low
               : low | (uint64_t)device_read(cpu, (struct gpa){at->gpa.v + 4}, bytes - 4) << 32;
}

static void page_write(struct x86 *cpu, const struct guest_mmu_result *at, uint32_t bytes,
                       uint64_t value)
{
    if (at->host == NULL) {
        device_write(cpu, at->gpa, bytes < 4 ? bytes : 4, (uint32_t)value);
        if (bytes > 4) {
            device_write(cpu, (struct gpa){at->gpa.v + 4}, bytes - 4, (uint32_t)(value >> 32));
        }
        return;
    }
    give_bytes(at->host, bytes, value);
    if (at->code) {
        x86_code_changed(cpu, at->gpa, bytes);
        guest_mmu_code_written(cpu->memory, at->gpa, bytes);
    }
    if (at->table) {
        guest_mmu_table_written(cpu->memory, at->gpa, bytes);
    }
}

/* ---- what instructions and the rest of the processor use ------------------------------------------------------------------------- */

bool x86_read(struct x86 *cpu, uint64_t linear, uint32_t bytes, bool user, uint64_t *out)
{
    SIM_ASSERT(bytes >= 1 && bytes <= 8);
    const struct guest_tlb_entry *entry = entry_of(cpu, linear, user);
    if (entry->read == ((linear + bytes - 1) & PAGE_MASK)) {
        *out = take_bytes((const uint8_t *)(entry->host + linear), bytes);
        return true;
    }
    struct guest_mmu_result first, second;
    if (!translate(cpu, linear, GUEST_READ, user, &first)) {
        return false;
    }
    uint32_t here = MMU_PAGE_BYTES - (uint32_t)(linear & ~PAGE_MASK);
    if (here >= bytes) {
        *out = page_read(cpu, &first, bytes) & x86_mask(bytes);
        return true;
    }
    if (!translate(cpu, linear + here, GUEST_READ, user, &second)) {
        return false;
    }
    uint64_t low = page_read(cpu, &first, here) & x86_mask(here);
    *out = (low | page_read(cpu, &second, bytes - here) << here * 8) & x86_mask(bytes);
    return true;
}

bool x86_write(struct x86 *cpu, uint64_t linear, uint32_t bytes, bool user, uint64_t value)
{
    SIM_ASSERT(bytes >= 1 && bytes <= 8);
    const struct guest_tlb_entry *entry = entry_of(cpu, linear, user);
    if (entry->write == ((linear + bytes - 1) & PAGE_MASK)) {
        give_bytes((uint8_t *)(entry->host + linear), bytes, value);
        return true;
    }
    struct guest_mmu_result first, second;
    if (!translate(cpu, linear, GUEST_WRITE, user, &first)) {
        return false;
    }
    uint32_t here = MMU_PAGE_BYTES - (uint32_t)(linear & ~PAGE_MASK);
    if (here >= bytes) {
        page_write(cpu, &first, bytes, value & x86_mask(bytes));
        return true;
    }
    if (!translate(cpu, linear + here, GUEST_WRITE, user, &second)) {
        return false;
    }
    page_write(cpu, &first, here, value & x86_mask(here));
    page_write(cpu, &second, bytes - here, (value & x86_mask(bytes)) >> here * 8);
    return true;
}

bool x86_probe(struct x86 *cpu, uint64_t linear, uint32_t bytes, enum guest_access access,
               bool user)
{
    SIM_ASSERT(bytes >= 1 && bytes <= MMU_PAGE_BYTES);
    SIM_ASSERT(access != GUEST_EXECUTE);
    uint64_t last = linear + bytes - 1;
    for (uint64_t at = linear;; at = (at & PAGE_MASK) + MMU_PAGE_BYTES) {
        const struct guest_tlb_entry *entry = entry_of(cpu, at, user);
        uint64_t tag = access == GUEST_READ ? entry->read : entry->write;
        struct guest_mmu_result result;
        if (tag != (at & PAGE_MASK) && !translate(cpu, at, access, user, &result)) {
            return false;
        }
        if ((at & PAGE_MASK) == (last & PAGE_MASK)) {
            return true;
        }
    }
}

bool x86_read32(struct x86 *cpu, uint64_t linear, uint32_t bytes, bool user, uint32_t *out)
{
    uint64_t value;
    if (!x86_read(cpu, linear, bytes, user, &value)) {
        return false;
    }
    *out = (uint32_t)value;
    return true;
}

bool x86_read_bytes(struct x86 *cpu, uint64_t linear, void *out, uint32_t bytes)
{
    const uint8_t *known = x86_known(cpu, linear, bytes, GUEST_READ, cpu->cpl == 3);
    if (known != NULL) {
        memcpy(out, known, bytes);
        return true;
    }
    for (uint32_t i = 0; i < bytes; i += 4) {
        uint32_t part = bytes - i < 4 ? bytes - i : 4;
        uint64_t value;
        if (!x86_read(cpu, linear + i, part, cpu->cpl == 3, &value)) {
            return false;
        }
        give_bytes((uint8_t *)out + i, part, value);
    }
    return true;
}

bool x86_write_bytes(struct x86 *cpu, uint64_t linear, const void *from, uint32_t bytes)
{
    uint8_t *known = x86_known(cpu, linear, bytes, GUEST_WRITE, cpu->cpl == 3);
    if (known != NULL) {
        memcpy(known, from, bytes);
        return true;
    }
    if (!x86_probe(cpu, linear, bytes, GUEST_WRITE, cpu->cpl == 3)) {
        return false;
    }
    for (uint32_t i = 0; i < bytes; i += 4) {
        uint32_t part = bytes - i < 4 ? bytes - i : 4;
        x86_write_probed(cpu, linear + i, part, cpu->cpl == 3,
                         take_bytes((const uint8_t *)from + i, part));
    }
    return true;
}

bool x86_fetch(struct x86 *cpu, uint64_t linear, uint64_t *page)
{
    const struct guest_tlb_entry *entry = entry_of(cpu, linear, cpu->cpl == 3);
    if (guest_place_holds(entry->execute, linear)) {
        *page = entry->execute;
        return true;
    }
    struct guest_mmu_result result;
    if (!translate(cpu, linear, GUEST_EXECUTE, cpu->cpl == 3, &result)) {
        return false;
    }
    *page = guest_place(linear, (uint32_t)(result.gpa.v >> MMU_PAGE_SHIFT));
    return true;
}

/* ---- segments ------------------------------------------------------------------------------------------------------------------- */

static bool type_allows(uint32_t attributes, enum guest_access access)
{
    uint32_t wanted = X86_SEGMENT_PRESENT | X86_SEGMENT_MEMORY;
    if ((attributes & wanted) != wanted) {
        return false;
    }
    bool code = (attributes & X86_SEGMENT_CODE) != 0;
    if (access == GUEST_WRITE) {
        return !code && (attributes & X86_SEGMENT_WRITABLE) != 0;
    }
    return !code || (attributes & X86_SEGMENT_READABLE) != 0;
}

/* A hypervisor may give any types to the segments of real and VM86 mode, which do not check them. */
static bool is_nested_8086(const struct x86 *cpu)
{
    return cpu->nested != 0 && (cpu->mode & X86_MODE_PROTECTED) == 0;
}

/* SDM Vol. 3, "Limit Checking": an expand-down segment holds what lies above its limit. */
static bool limit_allows(const struct x86_segment *segment, uint32_t offset, uint32_t bytes)
{
    uint32_t last = offset + bytes - 1;
    bool down = (segment->attributes & (X86_SEGMENT_CODE | X86_SEGMENT_EXPAND_DOWN)) ==
                X86_SEGMENT_EXPAND_DOWN;
    if (!down) {
        return last >= offset ? last <= segment->limit : segment->limit == UINT32_MAX;
    }
    uint32_t top = (segment->attributes & X86_SEGMENT_BIG) != 0 ? UINT32_MAX : 0xffff;
    return last >= offset && offset > segment->limit && last <= top;
}

/* SDM Vol. 3, "Alignment Requirements by Data Type". Images of the floating-point unit count by the size of their fields. */
static uint32_t alignment_of(uint32_t bytes)
{
    switch (bytes) {
    case 2:
    case 14:
    case 94:
        return 2;
    case 4:
    case 28:
    case 108:
        return 4;
    case 8:
    case 10:
        return 8;
    default:
        return 1;
    }
}

bool x86_segment_address(struct x86 *cpu, enum x86_segment_register segment, uint64_t offset,
                         uint32_t bytes, enum guest_access access, uint64_t *linear)
{
    const struct x86_segment *s = &cpu->segments[segment];
    *linear = x86_linear(cpu, segment, offset);
    bool allowed = x86_in_64_bit_mode(cpu)
                       ? guest_is_canonical(*linear) && guest_is_canonical(*linear + bytes - 1)
                       : (type_allows(s->attributes, access) || is_nested_8086(cpu)) &&
                             limit_allows(s, (uint32_t)offset, bytes);
    if (!allowed) {
        return x86_fault_code(cpu, segment == X86_SS ? X86_SS_FAULT : X86_GP, 0);
    }

    if (x86_checks_alignment(cpu) && (*linear & (alignment_of(bytes) - 1)) != 0) {
        return x86_fault_code(cpu, X86_AC_FAULT, 0);
    }
    if (SIM_UNLIKELY((cpu->dr[7] & X86_DR7_ENABLED) != 0)) {
        x86_break_on(cpu, access == GUEST_WRITE ? X86_BREAK_WRITE : X86_BREAK_READ, *linear, bytes);
    }
    if (SIM_UNLIKELY(cpu->watch != NULL) && cpu->watch->touches != NULL && cpu->nested == 0) {
        cpu->attention |= cpu->watch->touches(cpu->watch, *linear, bytes);
    }
    return true;
}
