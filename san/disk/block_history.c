/* san/disk/block_history.c - a list of versions for each block, by mark. */
#include "san/disk/block_history.h"

#include "san/disk/array_room.h"
#include "san/disk/page_index.h"
#include "sim/basics.h"

#include <stdlib.h>

/* One content that a block may have from a mark on. A block's entries for one mark are adjacent. */
struct entry {
    uint32_t place;
    uint32_t older; /* The previous entry of the same block, or SIM_NONE. */
    uint32_t crc;
    unsigned mark : 31, unknown : 1;
};

/* A "place" is the number that the witness has given to a block. */
struct block_history {
    struct block_witness *witness;
    bool attached;
    struct block_fill fill;
    uint32_t per_page; /* The number of blocks in a page. */
    uint32_t marks;
    /* The next two fields are filled on detaching. Until then the witness provides both
     * mappings. */
    uint64_t *pages;         /* Maps the witness's page numbers to disk pages. */
    struct page_index index; /* Maps a disk page to the place of its first block. */
    uint32_t *newest;        /* The newest entry of each place, or SIM_NONE. */
    struct entry *entries;
    uint32_t place_count, place_capacity, entry_count, entry_capacity;
};

struct block_history *block_history_new(struct block_witness *witness)
{
    struct block_history *history = checked_calloc(1, sizeof *history);
    history->witness = witness;
    history->attached = true;
    history->per_page = block_witness_per_page(witness);
    history->fill = block_witness_fill(witness);
    return history;
}

void block_history_free(struct block_history *history)
{
    if (history != NULL) {
        page_index_close(&history->index);
        free(history->pages);
        free(history->newest);
        free(history->entries);
        free(history);
    }
}

static uint64_t page_of(const struct block_history *history, uint32_t place)
{
    uint32_t number = place / history->per_page;
    return history->attached ? block_witness_page(history->witness, number)
                             : history->pages[number];
}

/* ---- marking ---- */

/* Extends `newest` to the blocks that the witness has added since the last call. */
static void take_new_places(struct block_history *history)
{
    while (history->attached &&
           history->place_count < block_witness_count(history->witness) * history->per_page) {
        history->newest = array_with_room(history->newest, history->place_count + 1,
                                          &history->place_capacity, sizeof *history->newest);
        history->newest[history->place_count++] = SIM_NONE;
    }
}

uint32_t block_history_mark(struct block_history *history)
{
    SIM_ASSERT(history->attached);
    take_new_places(history);
    history->marks++;
    for (uint32_t number = block_witness_take_changed(history->witness); number != SIM_NONE;
         number = block_witness_take_changed(history->witness)) {
        struct block_contents contents = block_witness_contents(history->witness, number);
        uint32_t *newest = &history->newest[number];
        for (uint32_t i = 0; i == 0 || i < contents.count; i++) {
            history->entries = array_with_room(history->entries, history->entry_count + 1,
                                               &history->entry_capacity, sizeof *history->entries);
            history->entries[history->entry_count] = (struct entry){
                number, *newest, contents.crcs[i], history->marks & INT32_MAX, contents.count == 0};
            *newest = history->entry_count++;
        }
    }
    return history->marks;
}

void block_history_detach(struct block_history *history)
{
    take_new_places(history);
    SIM_ASSERT(history->attached);
    history->pages =
        checked_calloc(history->place_count / history->per_page + 1, sizeof *history->pages);
    for (uint32_t first = 0; first < history->place_count; first += history->per_page) {
        history->pages[first / history->per_page] = page_of(history, first);
        page_index_set(&history->index, page_of(history, first), first);
    }
    history->attached = false;
}

/* ---- queries ---- */

/* Returns a block's possible contents at a mark. `at` is the block's newest entry. */
static struct block_contents contents_at(const struct block_history *history, uint64_t block,
                                         uint32_t at, uint32_t mark)
{
    const struct entry *entries = history->entries;
    struct block_contents contents = {0};
    while (at != SIM_NONE && entries[at].mark > mark) {
        at = entries[at].older;
    }
    if (at == SIM_NONE && !history->fill.unknown) {
        struct page first = block_fill_page(&history->fill, block / history->per_page);
        contents.crcs[contents.count++] = block_witness_crc(history->witness, block, first);
        return contents;
    }
    for (uint32_t i = at;
         i != SIM_NONE && entries[i].mark == entries[at].mark && !entries[i].unknown;
         i = entries[i].older) {
        contents.crcs[contents.count++] = entries[i].crc;
    }
    return contents;
}

/* Compares one page of the copy with a mark. `first` is the place of the page's first block, or
 * SIM_NONE if the page was never written. */
static void compare(const struct block_history *history, uint64_t page, uint32_t first,
                    uint32_t mark, struct block_comparison *comparison)
{
    struct page content = comparison->read(comparison->context, page);
    bool is_known = false, is_wrong = false;
    for (uint32_t i = 0; i < history->per_page; i++) {
        uint64_t block = page * history->per_page + i;
        uint32_t newest = first != SIM_NONE ? history->newest[first + i] : SIM_NONE;
        struct block_contents contents = contents_at(history, block, newest, mark);
        uint32_t crc = block_witness_crc(history->witness, block, content);
        bool fits = contents.count == 0;
        for (uint32_t k = 0; k < contents.count; k++) {
            fits = fits || contents.crcs[k] == crc;
        }
        is_known |= contents.count > 0;
        is_wrong |= !fits;
    }
    comparison->pages += is_known;
    if (is_wrong && comparison->wrong++ == 0) {
        comparison->first_wrong = page;
    }
}

static uint32_t first_place_of(const struct block_history *history, uint64_t page)
{
    uint32_t number = history->attached
                          ? block_witness_number(history->witness, page * history->per_page)
                          : page_index_get(&history->index, page);
    return number < history->place_count ? number : SIM_NONE;
}

bool block_history_watches(const struct block_history *history, uint64_t page)
{
    return first_place_of(history, page) != SIM_NONE;
}

struct block_fill block_history_fill(const struct block_history *history)
{
    return history->fill;
}

void block_history_compare_page(const struct block_history *history, uint32_t mark, uint64_t page,
                                struct block_comparison *comparison)
{
    uint32_t first = first_place_of(history, page);
    if (first != SIM_NONE || history->place_count / history->per_page < BLOCK_WITNESS_PAGES) {
        compare(history, page, first, mark, comparison);
    }
}

/* Whether the entry is the newest of all blocks of its page. */
static bool is_newest(const struct block_history *history, uint32_t first, uint32_t entry)
{
    for (uint32_t i = first; i < first + history->per_page; i++) {
        if (history->newest[i] != SIM_NONE && history->newest[i] > entry) {
            return false;
        }
    }
    return true;
}

void block_history_compare(struct block_history *history, uint32_t mark, uint32_t since,
                           struct block_comparison *comparison)
{
    uint32_t per_page = history->per_page, first = since > 0 ? history->place_count : 0;
    take_new_places(history);
    for (; first < history->place_count; first += per_page) {
        compare(history, page_of(history, first), first, mark, comparison);
    }
    for (uint32_t i = history->entry_count;
         since > 0 && i > 0 && history->entries[i - 1].mark > since; i--) {
        first = history->entries[i - 1].place / per_page * per_page;
        if (is_newest(history, first, i - 1)) {
            compare(history, page_of(history, first), first, mark, comparison);
        }
    }
}

void block_history_seed(const struct block_history *history, uint32_t mark,
                        struct block_witness *witness)
{
    SIM_ASSERT(witness != history->witness || !history->attached);
    SIM_ASSERT(block_witness_per_page(witness) == history->per_page);
    block_witness_reset(witness, history->fill);
    for (uint32_t i = 0; i < history->place_count; i++) {
        uint64_t block = page_of(history, i) * history->per_page + i % history->per_page;
        block_witness_assume(witness, block, contents_at(history, block, history->newest[i], mark));
    }
}
