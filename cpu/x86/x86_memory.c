/* cpu/x86/x86_memory.c - memory by linear address: what misses the TLB, crosses a page, or is a device. */
#include "cpu/x86/x86_system.h"

#include "cpu/little_endian.h"
#include "mmu/guest_guard.h"
#include "sim/assert.h"

#define PAGE_MASK (~(MMU_PAGE_BYTES - 1))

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
static uint32_t take_bytes(const uint8_t *from, uint32_t bytes)
{
    switch (bytes) {
    case 4:
        return get_le32(from);
    case 2:
        return get_le16(from);
    case 1:
        return *from;
    default:
        return get_le16(from) | (uint32_t)from[2] << 16;
    }
}

static void give_bytes(uint8_t *to, uint32_t bytes, uint32_t value)
{
    switch (bytes) {
    case 4:
        put_le32(to, value);
        break;
    case 2:
        put_le16(to, (uint16_t)value);
        break;
    case 1:
        *to = (uint8_t)value;
        break;
    default:
        put_le16(to, (uint16_t)value);
        to[2] = (uint8_t)(value >> 16);
        break;
    }
}

/* Where `bytes` of one page lie, with what the way there costs. False: #PF, or #GP for a guarded page. `out->host` is NULL where a device answers. */
static inline bool translate(struct x86 *cpu, uint32_t linear, enum guest_access access, bool user,
                             struct guest_mmu_result *out)
{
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

static uint32_t page_read(struct x86 *cpu, const struct guest_mmu_result *at, uint32_t bytes)
{
    return at->host != NULL ? take_bytes(at->host, bytes) : device_read(cpu, at->gpa, bytes);
}

static void page_write(struct x86 *cpu, const struct guest_mmu_result *at, uint32_t bytes,
                       uint32_t value)
{
    if (at->host == NULL) {
        device_write(cpu, at->gpa, bytes, value);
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

static uint32_t low_mask(uint32_t bytes)
{
    return bytes == 4 ? UINT32_MAX : (1u << bytes * 8) - 1;
}

/* ---- what instructions and the rest of the processor use ------------------------------------------------------------------------- */

static struct guest_tlb_entry *entry_of(const struct x86 *cpu, uint32_t linear, bool user)
{
    struct guest_tlb *tlb = (struct guest_tlb *)(void *)cpu->memory; /* its first member */
    return &(user ? tlb->user : tlb->supervisor)[guest_tlb_index(linear)];
}

bool x86_read(struct x86 *cpu, uint32_t linear, uint32_t bytes, bool user, uint32_t *out)
{
    SIM_ASSERT(bytes == 1 || bytes == 2 || bytes == 4);
    const struct guest_tlb_entry *entry = entry_of(cpu, linear, user);
    if (entry->read == ((linear + bytes - 1) & PAGE_MASK)) {
        *out = take_bytes((const uint8_t *)(entry->host + linear), bytes);
        return true;
    }
    struct guest_mmu_result first, second;
    if (!translate(cpu, linear, GUEST_READ, user, &first)) {
        return false;
    }
    uint32_t here = MMU_PAGE_BYTES - (linear & ~PAGE_MASK);
    if (here >= bytes) {
        *out = page_read(cpu, &first, bytes) & low_mask(bytes);
        return true;
    }
    if (!translate(cpu, linear + here, GUEST_READ, user, &second)) {
        return false;
    }
    uint32_t low = page_read(cpu, &first, here) & low_mask(here);
    *out = (low | page_read(cpu, &second, bytes - here) << here * 8) & low_mask(bytes);
    return true;
}

bool x86_write(struct x86 *cpu, uint32_t linear, uint32_t bytes, bool user, uint32_t value)
{
    SIM_ASSERT(bytes == 1 || bytes == 2 || bytes == 4);
    const struct guest_tlb_entry *entry = entry_of(cpu, linear, user);
    if (entry->write == ((linear + bytes - 1) & PAGE_MASK)) {
        give_bytes((uint8_t *)(entry->host + linear), bytes, value);
        return true;
    }
    struct guest_mmu_result first, second;
    if (!translate(cpu, linear, GUEST_WRITE, user, &first)) {
        return false;
    }
    uint32_t here = MMU_PAGE_BYTES - (linear & ~PAGE_MASK);
    if (here >= bytes) {
        page_write(cpu, &first, bytes, value & low_mask(bytes));
        return true;
    }
    if (!translate(cpu, linear + here, GUEST_WRITE, user, &second)) {
        return false;
    }
    page_write(cpu, &first, here, value & low_mask(here));
    page_write(cpu, &second, bytes - here, (value & low_mask(bytes)) >> here * 8);
    return true;
}

bool x86_probe(struct x86 *cpu, uint32_t linear, uint32_t bytes, enum guest_access access,
               bool user)
{
    SIM_ASSERT(bytes >= 1 && bytes <= MMU_PAGE_BYTES);
    uint32_t last = linear + bytes - 1;
    for (uint32_t at = linear;; at = (at & PAGE_MASK) + MMU_PAGE_BYTES) {
        const struct guest_tlb_entry *entry = entry_of(cpu, at, user);
        uint32_t tag = access == GUEST_READ    ? entry->read
                       : access == GUEST_WRITE ? entry->write
                                               : entry->execute;
        struct guest_mmu_result result;
        if (tag != (at & PAGE_MASK) && !translate(cpu, at, access, user, &result)) {
            return false;
        }
        if ((at & PAGE_MASK) == (last & PAGE_MASK)) {
            return true;
        }
    }
}

bool x86_fetch(struct x86 *cpu, uint32_t linear, uint64_t *page)
{
    const struct guest_tlb_entry *entry = entry_of(cpu, linear, cpu->cpl == 3);
    if (entry->execute == (linear & PAGE_MASK)) {
        *page = (uint64_t)entry->frame << 32 | entry->execute;
        return true;
    }
    struct guest_mmu_result result;
    if (!translate(cpu, linear, GUEST_EXECUTE, cpu->cpl == 3, &result)) {
        return false;
    }
    *page = result.gpa.v >> MMU_PAGE_SHIFT << 32 | (linear & PAGE_MASK);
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

bool x86_segment_address(struct x86 *cpu, enum x86_segment_register segment, uint32_t offset,
                         uint32_t bytes, enum guest_access access, uint32_t *linear)
{
    const struct x86_segment *s = &cpu->segments[segment];
    if (!type_allows(s->attributes, access) || !limit_allows(s, offset, bytes)) {
        return x86_fault_code(cpu, segment == X86_SS ? X86_SS_FAULT : X86_GP, 0);
    }
    *linear = s->base + offset;
    if (x86_checks_alignment(cpu) && (*linear & (alignment_of(bytes) - 1)) != 0) {
        return x86_fault_code(cpu, X86_AC_FAULT, 0);
    }
    if (SIM_UNLIKELY((cpu->dr[7] & X86_DR7_ENABLED) != 0)) {
        x86_break_on(cpu, access == GUEST_WRITE ? X86_BREAK_WRITE : X86_BREAK_READ, *linear, bytes);
    }
    return true;
}
