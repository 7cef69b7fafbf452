/* san/disk/block_history.c - a list of versions for each block, by mark. */
#include "san/disk/block_history.h"

#include "san/disk/page_index.h"
#include "sim/assert.h"

#include <stdlib.h>

/* One content that a block may have from a mark on. Several of one mark lie next to each other. */
struct entry {
    uint32_t place;
    uint32_t older; /* entry of the same block, or SIM_NONE */
    uint32_t crc;
    unsigned mark : 31, unknown : 1;
};

/* Numbered as the witness numbers its blocks. */
struct place {
    uint64_t block;
    uint32_t newest; /* entry, or SIM_NONE */
};

struct block_history {
    struct block_witness *witness;
    bool attached;
    struct block_fill fill;
    uint32_t per_page; /* blocks */
    uint32_t marks;
    struct page_index index; /* filled when it is detached; until then the witness has one */
    struct place *places;
    struct entry *entries;
    uint32_t place_count, place_capacity, entry_count, entry_capacity;
};

static void *with_room(void *items, uint32_t count, uint32_t *capacity, size_t bytes)
{
    if (count == *capacity) {
        SIM_ASSERT(count < UINT32_MAX / 2);
        *capacity = count == 0 ? 256 : 2 * count;
        void *larger = realloc(items, *capacity * bytes);
        SIM_ASSERT(larger != NULL);
        return larger;
    }
    return items;
}

struct block_history *block_history_new(struct block_witness *witness)
{
    struct block_history *history = calloc(1, sizeof *history);
    SIM_ASSERT(history != NULL);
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
        free(history->places);
        free(history->entries);
        free(history);
    }
}

/* ---- marking ---- */

static void take_new_places(struct block_history *history)
{
    while (history->attached &&
           history->place_count < block_witness_count(history->witness) * history->per_page) {
        uint64_t page =
            block_witness_page(history->witness, history->place_count / history->per_page);
        history->places = with_room(history->places, history->place_count, &history->place_capacity,
                                    sizeof *history->places);
        history->places[history->place_count] = (struct place){
            page * history->per_page + history->place_count % history->per_page, SIM_NONE};
        history->place_count++;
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
        struct place *place = &history->places[number];
        for (uint32_t i = 0; i == 0 || i < contents.count; i++) {
            history->entries = with_room(history->entries, history->entry_count,
                                         &history->entry_capacity, sizeof *history->entries);
            history->entries[history->entry_count] =
                (struct entry){number, place->newest, contents.crcs[i], history->marks & INT32_MAX,
                               contents.count == 0};
            place->newest = history->entry_count++;
        }
    }
    return history->marks;
}

void block_history_detach(struct block_history *history)
{
    take_new_places(history);
    history->attached = false;
    for (uint32_t i = 0; i < history->place_count; i++) {
        page_index_set(&history->index, history->places[i].block, i);
    }
}

/* ---- looking back ---- */

static struct block_contents contents_at(const struct block_history *history, struct place place,
                                         uint32_t mark)
{
    const struct entry *entries = history->entries;
    struct block_contents contents = {0};
    uint32_t at = place.newest;
    while (at != SIM_NONE && entries[at].mark > mark) {
        at = entries[at].older;
    }
    if (at == SIM_NONE && !history->fill.unknown) {
        struct page first = block_fill_page(&history->fill, place.block / history->per_page);
        contents.crcs[contents.count++] = block_witness_crc(history->witness, place.block, first);
        return contents;
    }
    for (uint32_t i = at;
         i != SIM_NONE && entries[i].mark == entries[at].mark && !entries[i].unknown;
         i = entries[i].older) {
        contents.crcs[contents.count++] = entries[i].crc;
    }
    return contents;
}

/* `first` is the place of the page's first block; SIM_NONE if it was never written. */
static void compare(const struct block_history *history, uint64_t page, uint32_t first,
                    uint32_t mark, struct block_comparison *comparison)
{
    struct page content = comparison->read(comparison->context, page);
    bool is_known = false, is_wrong = false;
    for (uint32_t i = 0; i < history->per_page; i++) {
        struct place place = first != SIM_NONE
                                 ? history->places[first + i]
                                 : (struct place){page * history->per_page + i, SIM_NONE};
        struct block_contents contents = contents_at(history, place, mark);
        uint32_t crc = block_witness_crc(history->witness, place.block, content);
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
    uint64_t block = page * history->per_page;
    uint32_t number = history->attached ? block_witness_number(history->witness, block)
                                        : page_index_get(&history->index, block);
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
        if (history->places[i].newest != SIM_NONE && history->places[i].newest > entry) {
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
        compare(history, history->places[first].block / per_page, first, mark, comparison);
    }
    for (uint32_t i = history->entry_count;
         since > 0 && i > 0 && history->entries[i - 1].mark > since; i--) {
        first = history->entries[i - 1].place / per_page * per_page;
        if (is_newest(history, first, i - 1)) {
            compare(history, history->places[first].block / per_page, first, mark, comparison);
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
        block_witness_assume(witness, history->places[i].block,
                             contents_at(history, history->places[i], mark));
    }
}
