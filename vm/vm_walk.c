#include "vm/vm_walk.h"

#include "cpu/x86/x86.h"
#include "vm/vm_records.h"

/* ---- another host ------------------------------------------------------------------------------------------------------------- */

/* The same pages, in regions that are split where those of the VM are. */
static struct vm_memory *copy_memory(struct vm_memory *from, struct host_memory *host,
                                     enum second_level_format format, bool content)
{
    uint64_t pages = vm_memory_page_count(from);
    struct vm_memory *copy = vm_memory_new(&(struct vm_memory_options){
        .host = host, .page_count = pages, .format = format, .resident = true});
    SIM_ASSERT(copy != NULL);
    for (uint64_t index = 0; index < pages && content; index++) {
        struct page page = vm_memory_peek(from, index);
        if (!page_same_handle(page, page_zero())) {
            vm_memory_put(copy, index, page_ref(vm_memory_pages(from), page));
        }
    }
    for (uint64_t index = 0; index < pages; index += MMU_LARGE_PAGES) {
        bool large;
        struct gpa gpa = {index << MMU_PAGE_SHIFT};
        if (second_level_leaf(vm_memory_tables(from), gpa, &large) != NULL && !large) {
            bool split = second_level_split(vm_memory_tables(copy), gpa);
            SIM_ASSERT(split);
        }
    }
    return copy;
}

/* Regions for data, one for each 512 of their tables, and some for what is above them and for shadow tables. */
static uint64_t bytes_for(const struct vm_memory *memory)
{
    uint64_t ranges = vm_memory_page_count(memory) / MMU_LARGE_PAGES + 1;
    return (ranges + ranges / MMU_LARGE_PAGES + 16) * MMU_LARGE_BYTES;
}

/* Walks as a host with `request->paging` would (K2). */
static void walk_elsewhere(const struct vm_walk_request *request, struct guest_walk *out)
{
    bool shadow = request->paging == VM_WALK_SHADOW;
    enum guest_paging paging = shadow ? GUEST_PAGING_SHADOW : GUEST_PAGING_SECOND_LEVEL;
    enum second_level_format format =
        request->paging == VM_WALK_NPT ? SECOND_LEVEL_NPT : SECOND_LEVEL_EPT;
    struct host_memory *host =
        host_memory_new(vm_memory_pages(request->memory), bytes_for(request->memory));
    struct vm_memory *memory = copy_memory(request->memory, host, format, request->mmu != NULL);
    struct guest_mmu *mmu =
        request->mmu != NULL
            ? guest_mmu_copy(request->mmu, memory, paging)
            : guest_mmu_new(&(struct guest_mmu_options){.memory = memory, .paging = paging});
    if (shadow) {
        /* The first access makes the entries that all later ones find. */
        struct guest_mmu_result result;
        (void)guest_mmu_access(mmu, request->linear, request->access, request->user, &result);
    }
    guest_mmu_walk(mmu, request->linear, request->access, request->user, out);
    out->in_tlb = false;
    guest_mmu_free(mmu);
    vm_memory_close(memory);
    host_memory_free(host);
}

/* ---- the walk ----------------------------------------------------------------------------------------------------------------- */

static enum vm_walk_guest guest_of(const struct guest_mmu *mmu, uint64_t *cr3)
{
    struct guest_paging_registers registers;
    if (mmu == NULL) {
        return VM_WALK_MODEL;
    }
    guest_mmu_get_registers(mmu, &registers);
    *cr3 = registers.cr3;
    if (registers.cr0 >> 31 == 0) {
        return VM_WALK_OFF;
    }
    if ((registers.efer & GUEST_EFER_LMA) != 0) {
        return VM_WALK_FOUR_LEVEL;
    }
    return (registers.cr4 >> 5 & 1) != 0 ? VM_WALK_PAE : VM_WALK_TWO_LEVEL;
}

/* What the hypervisor needs for what stopped the walk: a shadow entry, or a page for the log, whose region it may have to split. */
static sim_time exit_cost(const struct vm_walk *walk)
{
    const struct guest_walk *w = &walk->walk;
    if (!w->exits) {
        return 0;
    }
    if (walk->paging == VM_WALK_SHADOW) {
        return guest_mmu_costs_default.shadow_fault_ns;
    }
    bool large = w->steps[w->count - 1].level == 2;
    return dirty_log_costs_default.write_fault_ns + (large ? dirty_log_costs_default.split_ns : 0);
}

void vm_walk_of(const struct guest_mmu *mmu, enum vm_walk_paging paging, uint64_t linear,
                enum guest_access access, bool user, const struct guest_walk *walk,
                struct vm_walk *out)
{
    *out = (struct vm_walk){
        .paging = paging, .linear = linear, .access = access, .user = user, .walk = *walk};
    out->guest = guest_of(mmu, &out->cr3);
    out->cycles = (uint64_t)walk->references * x86_costs_default.walk_reference_cycles;
    out->exit_ns = exit_cost(out);
}

const char *vm_walk_refuses(const struct vm_walk_request *request)
{
    struct guest_paging_registers registers = {0};
    if (request->mmu != NULL) {
        guest_mmu_get_registers(request->mmu, &registers);
    }
    if (request->paging == VM_WALK_SHADOW &&
        (registers.efer & (GUEST_EFER_LMA | GUEST_EFER_NXE)) != 0) {
        return "the guest uses long mode or execute-disable, and shadow tables have neither";
    }
    if ((registers.efer & GUEST_EFER_LMA) == 0) {
        return request->linear > UINT32_MAX ? "the guest's addresses have 32 bits then" : NULL;
    }
    return guest_is_canonical(request->linear)
               ? NULL
               : "the address is not canonical, so the processor raises #GP without a walk";
}

void vm_walk_take(const struct vm_walk_request *request, struct vm_walk *out)
{
    struct guest_walk walk;
    if (request->paging != request->host ||
        (request->mmu == NULL && request->paging == VM_WALK_SHADOW)) {
        walk_elsewhere(request, &walk);
    } else if (request->mmu == NULL) {
        guest_mmu_walk_physical(request->memory, (struct gpa){request->linear}, request->access,
                                &walk);
    } else {
        guest_mmu_walk(request->mmu, request->linear, request->access, request->user, &walk);
    }
    vm_walk_of(request->mmu, request->paging, request->linear, request->access, request->user,
               &walk, out);
}

void vm_walk_record(const struct vm_walk *walk, struct recorder *recorder, uint32_t record_base,
                    uint32_t origin)
{
    const struct guest_walk *w = &walk->walk;
    RECORD(recorder, record_base + VM_WALK_BEGINS, origin, 0, NULL, (int64_t)walk->linear,
           walk->access, walk->user, walk->paging, walk->guest, (int64_t)walk->cr3, w->in_tlb,
           w->references);
    for (uint32_t i = 0; i < w->count; i++) {
        const struct guest_walk_step *step = &w->steps[i];
        RECORD(recorder, record_base + VM_WALK_STEP, origin, 0, NULL, step->table, step->level,
               (int64_t)step->gpa.v, (int64_t)step->spa.v, step->index, (int64_t)step->before,
               (int64_t)step->after, step->reader);
    }
    RECORD(recorder, record_base + VM_WALK_ENDS, origin, 0, NULL, w->answer, w->error_code,
           w->exits ? (int64_t)w->exit_reason : -1, (int64_t)w->gpa.v, (int64_t)w->spa.v,
           (int64_t)w->page_bytes, (int64_t)walk->cycles, walk->exit_ns);
}
