/* cpu/hyperv/hyperv_overlay.c - the hypercall page and its MSR (H5).
 *
 * Spec: TLFS, "Establishing the Hypercall Interface". */
#include "cpu/hyperv/hyperv_private.h"

#include "mmu/guest_guard.h"
#include "sim/assert.h"

#include <string.h>

#define LOCKED          2u
#define ADDRESS_BITS    36u                  /* The width of a guest-physical address. */
#define COVERED_TAG     UINT32_C(0x48564f56) /* "HVOV" */
#define COVERED_VERSION 1u

static const uint8_t content[MMU_PAGE_BYTES] = {0x0f, 0x01, 0xc1, 0xc3}; /* VMCALL; RET */

void hyperv_overlay_guard(const struct hyperv *hyperv)
{
    uint64_t msr = hyperv->hypercall_page;
    guest_guard_set(hyperv->with.memory,
                    (msr & HYPERV_ENABLED) != 0 ? msr >> MMU_PAGE_SHIFT : GUEST_GUARD_NONE);
}

void hyperv_overlay_place(struct hyperv *hyperv, uint64_t msr)
{
    struct gpa page;
    if (hyperv_page(hyperv, hyperv->hypercall_page, &page)) {
        hyperv_store(hyperv, page, hyperv->covered, MMU_PAGE_BYTES);
    }
    memset(hyperv->covered, 0, MMU_PAGE_BYTES);
    /* The page can be enabled only after the guest has set its ID. */
    hyperv->hypercall_page = hyperv->guest_id != 0 ? msr : msr & ~(uint64_t)HYPERV_ENABLED;
    if (hyperv_page(hyperv, hyperv->hypercall_page, &page)) {
        bool is_read =
            guest_mmu_dma_read(hyperv->with.memory, page, hyperv->covered, MMU_PAGE_BYTES);
        SIM_ASSERT(is_read);
        hyperv_store(hyperv, page, content, MMU_PAGE_BYTES);
    }
    hyperv_overlay_guard(hyperv);
}

enum x86_msr_answer hyperv_overlay_write_msr(struct hyperv *hyperv, uint64_t value)
{
    if ((hyperv->hypercall_page & LOCKED) != 0) {
        return X86_MSR_DONE;
    }
    if (value >> ADDRESS_BITS != 0) {
        return X86_MSR_REFUSED;
    }
    hyperv_overlay_place(hyperv, value);
    return X86_MSR_DONE;
}

bool hyperv_overlay_read(const struct hyperv *hyperv, struct gpa gpa, uint32_t bytes, uint32_t *out)
{
    if (!guest_guard_covers(hyperv->with.memory, gpa)) {
        return false;
    }
    *out = 0;
    for (uint32_t i = 0; i < bytes; i++) {
        *out |= (uint32_t)content[(gpa.v + i) % MMU_PAGE_BYTES] << 8 * i;
    }
    return true;
}

void hyperv_overlay_save(const struct hyperv *hyperv, struct state_writer *writer)
{
    static const uint8_t zeroes[MMU_PAGE_BYTES];
    if (memcmp(hyperv->covered, zeroes, MMU_PAGE_BYTES) != 0) {
        size_t section = state_begin_section(writer, COVERED_TAG, COVERED_VERSION);
        state_put_bytes(writer, hyperv->covered, MMU_PAGE_BYTES);
        state_end_section(writer, section);
    }
}

void hyperv_overlay_load(struct hyperv *hyperv, struct state_reader *reader)
{
    memset(hyperv->covered, 0, MMU_PAGE_BYTES);
    if (state_reader_done(reader)) {
        return;
    }
    uint32_t length = 0;
    struct state_reader section = state_get_section(reader, COVERED_TAG, COVERED_VERSION);
    const uint8_t *bytes = state_get_bytes(&section, &length);
    if (length == MMU_PAGE_BYTES && state_reader_done(&section)) {
        memcpy(hyperv->covered, bytes, length);
    } else {
        reader->failed = true;
    }
}
