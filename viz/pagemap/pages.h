/* viz/pagemap/pages.h - what state each page of a VM was in at an instant, at both ends of a migration.
 *
 * Page states are records of detail (page.dirtied, page.sent, page.arrived), made where a run was asked for them with --record-pages.
 * A store holds snapshots of the maps at intervals, which share what did not change, and replays the records from the one before.
 *
 *  P1. pages_at gives what a replay from the start would give (tests compare the two).
 *  P2. Any instant of ten million records comes within 50 ms; the next instant costs what happened in between.
 *  P3. Memory stays below PAGES_STORE_BYTES whatever the recording: where it would not, snapshots lie further apart. Of VMs that have more
 *      than PAGES_KNOWN_MAX pages together, those are known that come first: the preferred one, then those that migrate. */
#ifndef ORRERY_VIZ_PAGES_H
#define ORRERY_VIZ_PAGES_H

#include "viz/history/history.h"

#define PAGES_STORE_BYTES (256u << 20)
#define PAGES_KNOWN_MAX   (1u << 23) /* 32 GiB */

/* From harmless to worst. */
enum page_state {
    PAGE_NONE,      /* no page, or nothing known of it */
    PAGE_ZERO,      /* sent, and all zero */
    PAGE_FINAL,     /* sent after the pause: what the target runs on */
    PAGE_SENT,      /* and not written since; with its round */
    PAGE_PUSHED,    /* It arrived in post-copy, and the guest is not known to have waited for it. */
    PAGE_REQUESTED, /* It arrived in post-copy while the guest waited for it. */
    PAGE_UNSENT,
    PAGE_WIRE,  /* taken to be sent, and not there yet */
    PAGE_DIRTY, /* written since the dirty log was last read, or found there and not sent since: it will be sent again */
    PAGE_MISSING, /* The target of a post-copy lacks it. */
    PAGE_AWAITED, /* It is missing, and the guest waits for it. */
    PAGE_STATES
};

struct page_cell {
    uint8_t state;
    uint8_t round; /* it was last sent in, at most 255; 0 for none */
};

struct pages;

struct pages *pages_open(struct history *history);
/* After history_grow. */
void pages_grow(struct pages *pages);
void pages_close(struct pages *pages);
/* How many pages the VM had in the simulation: fewer than its size says in a scaled run. */
uint64_t pages_of(const struct history *history, uint32_t vm);
/* Makes room for this VM, if there was none; the recording is then read again. */
void pages_prefer(struct pages *pages, uint32_t vm);
/* Whether the recording has states of any VM's pages. */
bool pages_recorded(const struct pages *pages);
/* Whether the recording has states of this VM's pages. */
bool pages_known(const struct pages *pages, uint32_t vm);

struct pages_view {
    uint64_t count;                 /* of the VM's pages; 0 where nothing is known */
    const struct page_cell *source; /* borrowed until the next call */
    const struct page_cell *target; /* NULL where no other instance is there */
    bool
        knows_missing; /* The migration has reached post-copy, and its missing pages are recorded. */
};
/* The maps of a VM at an instant: of the instance that its last migration until then left, and of the one that it went to. Before the
 * first one no page was sent. */
struct pages_view pages_at(struct pages *pages, uint32_t vm, sim_time at);

/* What is known of one page until then. Who wrote it is known at any instant at which dirty logging is on. */
struct page_story {
    uint32_t times_sent;
    uint32_t times_dirtied; /* counts rounds in which it was written */
    sim_time last_sent,
        last_dirtied; /* SIM_NEVER: not yet. `last_dirtied`: the first store of that round */
    sim_time watched_from,
        watched_until; /* the last dirty logging; SIM_NEVER: none yet, it goes on */
    uint32_t
        writer; /* who stored to it last: its number among history_vm.writers, from 1; 0: nobody since the VM booted */
    uint32_t sent_writer; /* who had when it was sent last, so that the target has it */
};
struct page_story pages_story(struct pages *pages, uint32_t vm, uint64_t page, sim_time at);

enum page_content {
    PAGE_HOLDS_ZEROES,
    PAGE_HOLDS_COMPRESSIBLE,
    PAGE_HOLDS_RANDOM,
    PAGE_HOLDS_BYTES /* the VM has a processor that computes: recordings do not have its memory */
};
/* What a page holds that `writer` stored to last; 0: what was there at the start. */
enum page_content pages_content(const struct history_vm *vm, uint64_t page, uint32_t writer);

#endif
