#include "viz/pagemap/pages.h"

#include "sim/assert.h"
#include "viz/pagemap/page_log.h"
#include "vm/paging_records.h"
#include "vm/vm_records.h"

#include <stdlib.h>
#include <string.h>

#define INTERVAL 131072u /* records of pages between two snapshots, at first */

struct snapshot {
    sim_time until; /* all records up to there are in it */
    struct page_moment moment;
};

/* What pages_at gave last, from which the next instant is reached. */
struct present {
    struct page_moment moment;
    sim_time until;
    bool whole; /* nothing follows */
    struct history_reader reader;
    struct page_change next; /* read already, and later than `until` */
    sim_time next_at;        /* SIM_NEVER: none was */
};

struct pages {
    struct history_book *book;
    enum page_event *events; /* by kind */
    uint32_t kind_count;
    struct page_pool pool;
    uint32_t preferred;      /* a VM, or SIM_NONE */
    bool *known;             /* by VM */
    struct page_moment last; /* of everything that was read */
    sim_time end;
    struct history_reader reader;
    struct snapshot *snapshots; /* the first one is empty */
    uint32_t snapshot_count;
    uint64_t interval, since; /* records of pages between snapshots, and since the last one */
    struct page_log log;
    struct present present;
    uint32_t
        shown; /* the VM whose maps are in `cells`, as they are in the present; SIM_NONE: none is */
    struct page_cell *cells[2];
    uint64_t cell_count;
};

/* ---- records ------------------------------------------------------------------------------------------------------------------------ */

static void read_kinds(struct pages *pages)
{
    static const struct {
        const char *kind;
        enum page_event event;
    } rows[] = {
        {"page.dirtied", PAGE_WAS_DIRTIED}, {"page.writer", PAGE_HAS_WRITER},
        {"page.sent", PAGE_WAS_SENT},       {"page.arrived", PAGE_ARRIVED},
        {"vm.harvested", PAGE_HARVEST},     {"vm.log", PAGE_LOG},
        {"vm.created", PAGE_CREATED},       {"vm.runs", PAGE_RUNS},
        {"vm.paused", PAGE_PAUSED},         {"vm.gone", PAGE_GONE},
        {"page.harvested", PAGE_HARVEST},   {"page.missing", PAGE_IS_MISSING},
        {"page.awaited", PAGE_IS_AWAITED},
    };
    struct recording *recording = pages->book->history.recording;
    pages->kind_count = recording_kind_count(recording);
    pages->events = realloc(pages->events, ((size_t)pages->kind_count + 1) * sizeof *pages->events);
    SIM_ASSERT(pages->events != NULL);
    for (uint32_t i = 0; i < pages->kind_count; i++) {
        const struct record_kind *kind = recording_kind(recording, i);
        pages->events[i] = PAGE_NO_EVENT;
        for (size_t j = 0; j < sizeof rows / sizeof *rows; j++) {
            if (strcmp(rows[j].kind, kind->name) == 0) {
                pages->events[i] = rows[j].event;
            }
        }
    }
}

static struct page_change change_of(enum page_event event, const struct record *record)
{
    /* All these kinds begin with the instance. */
    const struct page_writer_fields *stored = record_fields(record);
    const struct page_sent_fields *sent = record_fields(record);
    const struct page_arrived_fields *arrived = record_fields(record);
    const struct page_missing_fields *missing = record_fields(record);
    const struct vm_log_fields *log = record_fields(record);
    struct page_change change = {.event = event, .instance = log->instance};
    if (event == PAGE_WAS_DIRTIED || event == PAGE_HAS_WRITER) {
        change.page = stored->page;
        change.writer = stored->writer;
    } else if (event == PAGE_WAS_SENT) {
        change.page = sent->page;
        change.round = sent->round;
        change.zero = sent->zero != 0;
    } else if (event == PAGE_ARRIVED) {
        change.page = arrived->page;
        change.zero = arrived->zero != 0;
    } else if (event == PAGE_IS_MISSING || event == PAGE_IS_AWAITED) {
        change.page = missing->page;
    } else if (event == PAGE_LOG) {
        change.on = log->on != 0;
    }
    return change;
}

/* The next record that concerns a map; false at the end. */
static bool read_change(struct pages *pages, struct history_reader *reader,
                        struct page_change *change, sim_time *at)
{
    struct record record;
    while (history_read(pages->book, reader, &record)) {
        enum page_event event = pages->events[record.kind];
        bool taken_down =
            event == PAGE_GONE && pages->book->over && record.time >= pages->book->over_at;
        if (event == PAGE_NO_EVENT || taken_down) {
            continue;
        }
        const struct history_place *place = history_place(pages->book, record.origin);
        if (place != NULL && place->sort == HISTORY_IS_VM && pages->pool.counts[place->index] > 0) {
            const struct record declared = history_as_declared(pages->book, &record);
            *change = change_of(event, &declared);
            change->vm = place->index;
            *at = record.time;
            return true;
        }
    }
    return false;
}

/* ---- snapshots ---------------------------------------------------------------------------------------------------------------------- */

static uint64_t bytes_taken(const struct pages *pages)
{
    uint64_t pointers =
        2 * (pages->pool.known / PAGE_BLOCK + pages->pool.vm_count) * sizeof(struct page_block *);
    uint64_t moment = pages->pool.vm_count * sizeof(struct page_maps) + pointers;
    return pages->pool.blocks * sizeof(struct page_block) + (pages->snapshot_count + 2) * moment +
           page_log_bytes(&pages->log, &pages->pool) +
           2 * pages->cell_count * sizeof **pages->cells;
}

/* Every second snapshot goes, but not the first. */
static void thin_out(struct pages *pages)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < pages->snapshot_count; i++) {
        if (i % 2 == 0) {
            pages->snapshots[kept++] = pages->snapshots[i];
        } else {
            page_moment_free(&pages->pool, &pages->snapshots[i].moment);
        }
    }
    pages->snapshot_count = kept;
    pages->interval *= 2;
}

static void take_snapshot(struct pages *pages)
{
    struct snapshot snapshot = {.until = pages->end,
                                .moment = page_moment_new(&pages->pool, &pages->last)};
    pages->snapshots = history_room(pages->book, pages->snapshots, pages->snapshot_count,
                                    sizeof *pages->snapshots);
    pages->snapshots[pages->snapshot_count++] = snapshot;
    pages->since = 0;
    while (bytes_taken(pages) > PAGES_STORE_BYTES && pages->snapshot_count > 1) {
        thin_out(pages);
    }
}

/* ---- a life ------------------------------------------------------------------------------------------------------------------------- */

uint64_t pages_of(const struct history *history, uint32_t vm)
{
    return history->vms[vm].pages / (history->scale > 1 ? history->scale : 1);
}

static void keep(const struct history *history, uint32_t vm, uint64_t *counts, uint64_t *known)
{
    if (vm < history->vm_count && counts[vm] == 0 &&
        pages_of(history, vm) <= PAGES_KNOWN_MAX - *known) {
        counts[vm] = pages_of(history, vm);
        *known += counts[vm];
    }
}

/* How many pages of each VM are kept (P3). The caller frees the list. */
static uint64_t *count_pages(const struct pages *pages)
{
    const struct history *history = &pages->book->history;
    uint64_t known = 0, *counts = calloc((size_t)history->vm_count + 1, sizeof *counts);
    SIM_ASSERT(counts != NULL);
    keep(history, pages->preferred, counts, &known);
    for (uint32_t i = 0; i < history->move_count; i++) {
        keep(history, history->moves[i].vm, counts, &known);
    }
    for (uint32_t i = 0; i < history->vm_count; i++) {
        keep(history, i, counts, &known);
    }
    return counts;
}

static void start(struct pages *pages)
{
    struct history_book *book = pages->book;
    *pages = (struct pages){
        .book = book, .preferred = pages->preferred, .end = -1, .interval = INTERVAL};
    if (!book->has_pages) {
        return;
    }
    struct page_pool *pool = &pages->pool;
    pool->vm_count = book->history.vm_count;
    pool->counts = count_pages(pages);
    pages->known = calloc((size_t)pool->vm_count + 1, sizeof *pages->known);
    SIM_ASSERT(pages->known != NULL);
    for (uint32_t i = 0; i < pool->vm_count; i++) {
        pool->known += pool->counts[i];
        pages->cell_count =
            pool->counts[i] > pages->cell_count ? pool->counts[i] : pages->cell_count;
    }
    read_kinds(pages);
    pages->last = page_moment_new(&pages->pool, NULL);
    page_log_open(&pages->log, &pages->pool);
    for (uint32_t i = 0; i < 2; i++) {
        pages->cells[i] = calloc((size_t)pages->cell_count + 1, sizeof **pages->cells);
        SIM_ASSERT(pages->cells[i] != NULL);
    }
    take_snapshot(pages);
}

static void stop(struct pages *pages)
{
    if (pages->events == NULL) {
        return;
    }
    for (uint32_t i = 0; i < pages->snapshot_count; i++) {
        page_moment_free(&pages->pool, &pages->snapshots[i].moment);
    }
    page_moment_free(&pages->pool, &pages->last);
    page_moment_free(&pages->pool, &pages->present.moment);
    SIM_ASSERT(pages->pool.blocks == 0);
    page_log_close(&pages->log, &pages->pool);
    free(pages->snapshots);
    free(pages->events);
    free(pages->known);
    free(pages->pool.counts);
    free(pages->cells[0]);
    free(pages->cells[1]);
}

/* Whether the VMs are those that the maps were made for. */
static bool fits(const struct pages *pages)
{
    const struct history *history = &pages->book->history;
    if (pages->events == NULL || pages->pool.vm_count != history->vm_count ||
        pages->kind_count != recording_kind_count(history->recording)) {
        return false;
    }
    uint64_t *counts = count_pages(pages);
    bool same = memcmp(counts, pages->pool.counts, history->vm_count * sizeof *counts) == 0;
    free(counts);
    return same;
}

void pages_grow(struct pages *pages)
{
    struct page_change change;
    sim_time at;
    if (!fits(pages)) {
        stop(pages);
        start(pages);
    }
    while (pages->events != NULL && read_change(pages, &pages->reader, &change, &at)) {
        bool moved = change.event == PAGE_WAS_SENT || change.event == PAGE_WAS_DIRTIED;
        if (at > pages->end && pages->since >= pages->interval) {
            take_snapshot(pages);
        }
        pages->end = at > pages->end ? at : pages->end;
        page_moment_take(&pages->pool, &pages->last, &change);
        pages->since += moved || change.event == PAGE_IS_MISSING || change.event == PAGE_ARRIVED ||
                        change.event == PAGE_HAS_WRITER;
        pages->known[change.vm] |= moved;
        page_log_add(&pages->log, &pages->pool, &change, pages->end);
    }
    page_moment_free(&pages->pool, &pages->present.moment);
    pages->present = (struct present){0};
    pages->shown = SIM_NONE;
}

struct pages *pages_open(struct history *history)
{
    struct pages *pages = calloc(1, sizeof *pages);
    SIM_ASSERT(pages != NULL);
    pages->book = (struct history_book *)(void *)history;
    pages->preferred = SIM_NONE;
    pages_grow(pages);
    return pages;
}

void pages_close(struct pages *pages)
{
    stop(pages);
    free(pages);
}

void pages_prefer(struct pages *pages, uint32_t vm)
{
    if (vm < pages->pool.vm_count && pages->pool.counts[vm] == 0 && vm != pages->preferred) {
        pages->preferred = vm;
        pages_grow(pages);
    }
}

bool pages_recorded(const struct pages *pages)
{
    return pages->book->has_pages;
}

bool pages_known(const struct pages *pages, uint32_t vm)
{
    return vm < pages->pool.vm_count && pages->known[vm];
}

/* ---- at an instant ------------------------------------------------------------------------------------------------------------------- */

/* Begins anew from the last snapshot before `at`, unless the present is nearer. */
static void approach(struct pages *pages, sim_time at)
{
    struct present *present = &pages->present;
    uint32_t low = 0, high = pages->snapshot_count;
    while (high - low > 1) {
        uint32_t middle = low + (high - low) / 2;
        if (pages->snapshots[middle].until <= at) {
            low = middle;
        } else {
            high = middle;
        }
    }
    const struct snapshot *near = &pages->snapshots[low];
    bool whole = at >= pages->end;
    if (present->moment.vms != NULL &&
        (whole ? present->whole
               : !present->whole && present->until <= at && present->until >= near->until)) {
        return;
    }
    page_moment_free(&pages->pool, &present->moment);
    pages->shown = SIM_NONE;
    *present = (struct present){
        .moment = page_moment_new(&pages->pool, whole ? &pages->last : &near->moment),
        .until = near->until,
        .whole = whole,
        .reader = {.last_time = near->until + 1},
        .next_at = SIM_NEVER};
}

struct pages_view pages_at(struct pages *pages, uint32_t vm, sim_time at)
{
    struct present *present = &pages->present;
    if (!pages_known(pages, vm) || pages->pool.counts[vm] == 0) {
        return (struct pages_view){0};
    }
    at = at < 0 ? 0 : at;
    approach(pages, at);
    while (!present->whole) {
        if (present->next_at == SIM_NEVER &&
            !read_change(pages, &present->reader, &present->next, &present->next_at)) {
            break;
        }
        if (present->next_at > at) {
            break;
        }
        page_moment_take(&pages->pool, &present->moment, &present->next);
        present->next_at = SIM_NEVER;
        pages->shown = pages->shown == present->next.vm ? SIM_NONE : pages->shown;
    }
    present->until = at;
    const struct page_maps *maps = &present->moment.vms[vm];
    bool there = maps->target.instance != 0;
    if (pages->shown != vm) {
        page_map_read(&maps->source, pages->pool.counts[vm], PAGE_UNSENT, pages->cells[0]);
        if (there) {
            page_map_read(&maps->target, pages->pool.counts[vm], PAGE_NONE, pages->cells[1]);
        }
        pages->shown = vm;
    }
    return (struct pages_view){.count = pages->pool.counts[vm],
                               .source = pages->cells[0],
                               .target = there ? pages->cells[1] : NULL,
                               .knows_missing = there && maps->has_missing};
}

struct page_story pages_story(struct pages *pages, uint32_t vm, uint64_t page, sim_time at)
{
    struct page_story story = {.last_sent = SIM_NEVER,
                               .last_dirtied = SIM_NEVER,
                               .watched_from = SIM_NEVER,
                               .watched_until = SIM_NEVER};
    if (!pages_known(pages, vm) || page >= pages->pool.counts[vm]) {
        return story;
    }
    story = page_log_tell(&pages->log, vm, page, at);
    if (recording_kind_find(pages->book->history.recording, "page.writer") == SIM_NONE) {
        story.watched_from = SIM_NEVER; /* a recording from before there were writers */
    }
    struct history_reader reader = {.last_time = pages->log.until + 1};
    struct page_change change;
    sim_time time;
    while (pages->log.full && read_change(pages, &reader, &change, &time) && time <= at) {
        struct page_deed deed;
        if (change.vm == vm && page_deed_of(&change, time, &deed) && change.page == (int64_t)page) {
            page_story_add(&story, &deed);
        }
    }
    return story;
}

enum page_content pages_content(const struct history_vm *vm, uint64_t page, uint32_t writer)
{
    if (vm->writer_count > 0 && vm->writers[0].computes) {
        return PAGE_HOLDS_BYTES;
    }
    if (writer == 0) {
        static const enum page_content holds[] = {[CONTENT_ZERO] = PAGE_HOLDS_ZEROES,
                                                  [CONTENT_COMPRESSIBLE] = PAGE_HOLDS_COMPRESSIBLE,
                                                  [CONTENT_RANDOM] = PAGE_HOLDS_RANDOM};
        return holds[content_at(&vm->content, page).kind];
    }
    return writer <= vm->writer_count && vm->writers[writer - 1].compressible
               ? PAGE_HOLDS_COMPRESSIBLE
               : PAGE_HOLDS_RANDOM;
}
