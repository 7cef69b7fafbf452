/* cpu/vmbus/gpadl.c - collects the pages of a GPADL, and copies to and from them. */
#include "cpu/vmbus/gpadl.h"

#include "cpu/little_endian.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <stdlib.h>

static uint32_t page_count(const struct gpadl *gpadl)
{
    return (gpadl->bytes + PAGE_BYTES - 1) / PAGE_BYTES;
}

bool gpadl_is_ram(const struct guest_mmu *memory, uint64_t page)
{
    return page <= UINT32_MAX &&
           guest_mmu_is_ram(memory, (struct gpa){page * PAGE_BYTES}, PAGE_BYTES);
}

bool gpadl_begin(struct gpadl *gpadl, uint32_t handle, uint32_t bytes)
{
    SIM_ASSERT(gpadl->pages == NULL);
    if (handle == 0 || bytes == 0 || bytes > GPADL_PAGES_MAX * PAGE_BYTES) {
        return false;
    }
    *gpadl = (struct gpadl){.handle = handle, .bytes = bytes};
    gpadl->pages = checked_calloc(page_count(gpadl), sizeof *gpadl->pages);
    return true;
}

uint32_t gpadl_missing(const struct gpadl *gpadl)
{
    return page_count(gpadl) - gpadl->received;
}

bool gpadl_add(struct gpadl *gpadl, const struct guest_mmu *memory, const uint8_t *numbers,
               uint32_t count)
{
    SIM_ASSERT(count <= gpadl_missing(gpadl));
    for (size_t i = 0; i < count; i++) {
        uint64_t page = get_le64(numbers + 8 * i);
        if (!gpadl_is_ram(memory, page)) {
            return false;
        }
        gpadl->pages[gpadl->received++] = (uint32_t)page;
    }
    return true;
}

void gpadl_close(struct gpadl *gpadl)
{
    free(gpadl->pages);
    *gpadl = (struct gpadl){0};
}

/* Copies out of the GPADL into `to`, or into the GPADL from `from`. The other pointer is NULL. */
static bool copy(const struct gpadl *gpadl, struct guest_mmu *memory, uint64_t offset, uint8_t *to,
                 const uint8_t *from, uint32_t bytes)
{
    SIM_ASSERT(gpadl_missing(gpadl) == 0);
    if (offset > gpadl->bytes || bytes > gpadl->bytes - offset) {
        return false;
    }
    for (uint32_t done = 0, part = 0; done < bytes; done += part) {
        uint32_t within = (uint32_t)((offset + done) % PAGE_BYTES);
        uint64_t page = gpadl->pages[(offset + done) / PAGE_BYTES];
        const struct gpa gpa = {page * PAGE_BYTES + within};
        part = PAGE_BYTES - within < bytes - done ? PAGE_BYTES - within : bytes - done;
        if (to != NULL ? !guest_mmu_dma_read(memory, gpa, to + done, part)
                       : !guest_mmu_dma_write(memory, gpa, from + done, part)) {
            return false;
        }
    }
    return true;
}

bool gpadl_read(const struct gpadl *gpadl, struct guest_mmu *memory, uint64_t offset, uint8_t *to,
                uint32_t bytes)
{
    return copy(gpadl, memory, offset, to, NULL, bytes);
}

bool gpadl_write(const struct gpadl *gpadl, struct guest_mmu *memory, uint64_t offset,
                 const uint8_t *from, uint32_t bytes)
{
    return copy(gpadl, memory, offset, NULL, from, bytes);
}

void gpadl_save(const struct gpadl *gpadl, struct state_writer *writer)
{
    state_put_u32(writer, gpadl->handle);
    if (gpadl->handle == 0) {
        return;
    }
    state_put_u32(writer, gpadl->bytes);
    state_put_u32(writer, gpadl->received);
    for (uint32_t i = 0; i < gpadl->received; i++) {
        state_put_u32(writer, gpadl->pages[i]);
    }
}

void gpadl_load(struct gpadl *gpadl, struct state_reader *reader)
{
    uint32_t handle = state_get_u32(reader);
    gpadl_close(gpadl);
    if (handle == 0) {
        return;
    }
    uint32_t bytes = state_get_u32(reader);
    uint32_t received = state_get_u32(reader);
    if (!gpadl_begin(gpadl, handle, bytes) || received > page_count(gpadl)) {
        reader->failed = true;
        return;
    }
    while (gpadl->received < received) {
        gpadl->pages[gpadl->received++] = state_get_u32(reader);
    }
}
