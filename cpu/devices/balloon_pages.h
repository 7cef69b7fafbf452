/* cpu/devices/balloon_pages.h - the pages that a guest has given to its host.
 *
 * A page is zeroed when it enters the balloon. Numbers that are not RAM, pages given twice and
 * pages taken out that were never given are ignored. */
#ifndef ORRERY_CPU_DEVICES_BALLOON_PAGES_H
#define ORRERY_CPU_DEVICES_BALLOON_PAGES_H

#include "cpu/devices/ports.h"
#include "mmu/guest_mmu.h"
#include "sim/pages/state.h"

struct balloon_pages {
    struct guest_mmu *memory;
    struct board_balloon_host host;
    uint32_t ram_pages, count;
    bool was_reset; /* All pages return to the guest as soon as the host allows it. */
    uint8_t *map;   /* a bit for each page of RAM */
};

void balloon_pages_init(struct balloon_pages *pages, struct guest_mmu *memory,
                        const struct board_balloon_host *host);
void balloon_pages_close(struct balloon_pages *pages);
bool balloon_pages_hold(const struct balloon_pages *pages, uint64_t page);
/* Moves a page into or out of the balloon. The caller notifies the host, once per batch. */
void balloon_pages_move(struct balloon_pages *pages, uint32_t page, bool inwards);
/* Returns all pages to the guest after its driver has gone. If the host does not allow that yet,
 * balloon_pages_settle completes the reset. */
void balloon_pages_reset(struct balloon_pages *pages);
/* Completes a pending reset. Returns false if the host still does not allow it. */
bool balloon_pages_settle(struct balloon_pages *pages);
/* Saves only the bitmap. The caller saves `was_reset`. */
void balloon_pages_save(const struct balloon_pages *pages, struct state_writer *writer);
void balloon_pages_load(struct balloon_pages *pages, struct state_reader *reader);

#endif
