/* cpu/vmbus/gpadl.h - a guest physical address descriptor list: pages that a guest shares with its
 * host as one buffer. It arrives in several messages, and can be saved between any two. */
#ifndef ORRERY_CPU_VMBUS_GPADL_H
#define ORRERY_CPU_VMBUS_GPADL_H

#include "mmu/guest_mmu.h"
#include "sim/pages/state.h"

/* The page limit: the byte length of the page list has to fit in 16 bits. */
#define GPADL_PAGES_MAX 8190u

/* An unused GPADL is all zero. */
struct gpadl {
    uint32_t handle; /* the guest's name for it */
    uint32_t bytes;
    uint32_t received; /* The number of page numbers received so far. */
    uint32_t *pages;
};

/* Whether a guest's page number names RAM. */
bool gpadl_is_ram(const struct guest_mmu *memory, uint64_t page);
/* Starts a GPADL of `bytes` bytes. Returns false if the handle or the size is invalid. */
SIM_CHECKED bool gpadl_begin(struct gpadl *gpadl, uint32_t handle, uint32_t bytes);
/* Returns how many page numbers have yet to arrive. */
uint32_t gpadl_missing(const struct gpadl *gpadl);
/* Appends `count` 8-byte page numbers, at most gpadl_missing. Returns false if a page is not
 * RAM. */
SIM_CHECKED bool gpadl_add(struct gpadl *gpadl, const struct guest_mmu *memory,
                           const uint8_t *numbers, uint32_t count);
void gpadl_close(struct gpadl *gpadl);

/* These copy from and to a complete GPADL. They return false if the range is outside the GPADL
 * or outside RAM. */
SIM_CHECKED bool gpadl_read(const struct gpadl *gpadl, struct guest_mmu *memory, uint64_t offset,
                            uint8_t *to, uint32_t bytes);
SIM_CHECKED bool gpadl_write(const struct gpadl *gpadl, struct guest_mmu *memory, uint64_t offset,
                             const uint8_t *from, uint32_t bytes);

void gpadl_save(const struct gpadl *gpadl, struct state_writer *writer);
void gpadl_load(struct gpadl *gpadl, struct state_reader *reader);

#endif
