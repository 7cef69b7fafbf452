#include "san/disk/block_book.h"

#include "san/disk/array_room.h"
#include "sim/basics.h"

#include <stddef.h>
#include <stdlib.h>
#include <string.h>

/* A slot has a number + 1 in its low bits, and above them hash bits that avoid most comparisons. */
#define NUMBER_BITS 23u
#define NUMBER_MASK ((UINT32_C(1) << NUMBER_BITS) - 1)
_Static_assert(BLOCK_BOOK_MAX < NUMBER_MASK, "a slot holds any number");

#define DURATION_BITS 11u

/* The entry of a page. A packed entry has one version, optionally preceded by the page's first
 * version. */
struct block_entry {
    uint32_t page_low;
    unsigned page_high : 8;
    unsigned is_listed : 1, is_long : 1, has_first : 1, is_durable : 1;
    unsigned state : 2;
    unsigned gone : 7; /* the index + 1 of the only bit of `gone`, or 0 */
    /* ended - begun + 1, or 0 while in progress */
    unsigned duration : DURATION_BITS;
    union {
        struct {
            uint32_t crc, begun;
            uint32_t before; /* the first version's CRC if `has_first`, else `changed_at` */
        };
        struct {
            /* if `is_long`: the offset in `words`, and the version count */
            uint32_t word, versions;
        };
    };
};
_Static_assert(sizeof(struct block_entry) == 20, "as the header says");

/* Returns a copy that the caller must free, or NULL if `bytes` is 0. */
static void *duplicate(const void *items, size_t bytes)
{
    if (bytes == 0) {
        return NULL;
    }
    void *copy = checked_malloc(bytes);
    return memcpy(copy, items, bytes);
}

void block_book_close(struct block_book *book)
{
    free(book->entries);
    free(book->slots);
    free(book->words);
    free(book->changed);
    *book = (struct block_book){0};
}

struct block_book block_book_copy(const struct block_book *book)
{
    struct block_book copy = *book;
    copy.capacity = book->count;
    copy.entries = duplicate(book->entries, book->count * sizeof *book->entries);
    copy.slots = duplicate(book->slots, book->slot_count * sizeof *book->slots);
    copy.word_capacity = book->word_count;
    copy.words = duplicate(book->words, book->word_count * sizeof *book->words);
    copy.changed_capacity = book->changed_count;
    copy.changed = duplicate(book->changed, book->changed_count * sizeof *book->changed);
    return copy;
}

/* ---- finding ---- */

uint64_t block_book_page(const struct block_book *book, uint32_t number)
{
    SIM_ASSERT(number < book->count);
    return (uint64_t)book->entries[number].page_high << 32 | book->entries[number].page_low;
}

static uint32_t hash_of(uint64_t page)
{
    return (uint32_t)(page * UINT64_C(0x9e3779b97f4a7c15) >> 32);
}

/* Returns the page's hash slot, or the empty slot where it belongs. */
static uint32_t *slot_of(const struct block_book *book, uint64_t page)
{
    uint32_t hash = hash_of(page);
    for (uint32_t at = hash;; at++) {
        uint32_t *slot = &book->slots[at & (book->slot_count - 1)];
        if (*slot == 0 || ((*slot ^ hash) <= NUMBER_MASK &&
                           block_book_page(book, (*slot & NUMBER_MASK) - 1) == page)) {
            return slot;
        }
    }
}

static void enter(struct block_book *book, uint32_t number)
{
    uint64_t page = block_book_page(book, number);
    *slot_of(book, page) = (hash_of(page) & ~NUMBER_MASK) | (number + 1);
}

uint32_t block_book_find(const struct block_book *book, uint64_t page)
{
    uint32_t slot = book->count > 0 ? *slot_of(book, page) : 0;
    return slot != 0 ? (slot & NUMBER_MASK) - 1 : SIM_NONE;
}

uint32_t block_book_find_behind(const struct block_book *book, uint32_t number, uint64_t page)
{
    bool is_next = number + 1 < book->count && block_book_page(book, number + 1) == page;
    return is_next ? number + 1 : block_book_find(book, page);
}

void block_book_expect(const struct block_book *book, uint64_t page)
{
    if (book->count > 0) {
        __builtin_prefetch(&book->slots[hash_of(page) & (book->slot_count - 1)]);
    }
}

uint32_t block_book_add(struct block_book *book, uint64_t page, uint32_t crc)
{
    SIM_ASSERT(book->count < BLOCK_BOOK_MAX);
    SIM_ASSERT(page >> 40 == 0);
    book->entries =
        array_with_room(book->entries, book->count + 1, &book->capacity, sizeof *book->entries);
    if (4 * (book->count + 1) > 3 * book->slot_count) {
        free(book->slots);
        book->slot_count = book->slot_count == 0 ? 128 : 2 * book->slot_count;
        book->slots = checked_calloc(book->slot_count, sizeof *book->slots);
        for (uint32_t i = 0; i < book->count; i++) {
            enter(book, i);
        }
    }
    book->entries[book->count] = (struct block_entry){.page_low = (uint32_t)page,
                                                      .page_high = (uint8_t)(page >> 32),
                                                      .is_durable = true,
                                                      .state = BLOCK_DONE,
                                                      .crc = crc,
                                                      .duration = 2};
    enter(book, book->count++);
    return book->count - 1;
}

/* ---- packing ---- */

static size_t long_bytes(uint32_t versions)
{
    return offsetof(struct block_page, versions) + versions * sizeof(struct block_version);
}

void block_book_load(const struct block_book *book, uint32_t number, struct block_page *out)
{
    SIM_ASSERT(number < book->count);
    const struct block_entry *entry = &book->entries[number];
    if (entry->is_long) {
        memcpy(out, &book->words[entry->word], long_bytes(entry->versions));
        return;
    }
    memset(out, 0, long_bytes(0));
    out->gone = entry->gone > 0 ? UINT64_C(1) << (entry->gone - 1) : 0;
    if (entry->has_first) {
        out->versions[out->count++] = block_first_version(entry->before);
    } else {
        out->changed_at = entry->before;
    }
    uint64_t ended = entry->duration > 0 ? (uint64_t)entry->begun + entry->duration - 1 : 0;
    out->versions[out->count++] =
        (struct block_version){entry->begun, ended, entry->crc, entry->state, entry->is_durable};
}

static uint64_t duration_of(const struct block_version *version)
{
    return version->ended != 0 ? version->ended - version->begun + 1 : 0;
}

/* Returns whether the page's state can be packed into a block_entry alone, without additional
 * words. */
static bool fits_entry(const struct block_page *page)
{
    const struct block_version *first = &page->versions[0],
                               *last = &page->versions[page->count - 1];
    bool has_first = page->count == 2 && first->begun == 0; /* no write has that ticket */
    return (page->count == 1 || (has_first && page->changed_at == 0)) &&
           duration_of(last) >> DURATION_BITS == 0 && page->fixed_at == 0 && !page->forgot &&
           !page->partial && (page->gone & (page->gone - 1)) == 0 &&
           (last->begun | page->changed_at) <= UINT32_MAX;
}

/* Allocates space for an unpacked page, and returns its offset in `words`. */
static uint32_t take_words(struct block_book *book, uint32_t versions)
{
    uint32_t *unused = &book->unused[versions - 1];
    uint32_t words = (uint32_t)(long_bytes(versions) / sizeof *book->words);
    if (*unused != 0) {
        uint32_t word = *unused - 1;
        *unused = (uint32_t)book->words[word];
        return word;
    }
    book->word_count += words;
    book->words =
        array_with_room(book->words, book->word_count, &book->word_capacity, sizeof *book->words);
    return book->word_count - words;
}

void block_book_store(struct block_book *book, uint32_t number, const struct block_page *page)
{
    SIM_ASSERT(page->count > 0 && page->count <= BLOCK_WITNESS_VERSIONS);
    struct block_entry *entry = &book->entries[number];
    bool fits = fits_entry(page);

    /* Words that are no longer needed, or are of the wrong length, go back to the free list for
     * their length. */
    if (entry->is_long && (fits || entry->versions != page->count)) {
        book->words[entry->word] = book->unused[entry->versions - 1];
        book->unused[entry->versions - 1] = entry->word + 1;
        entry->is_long = false;
    }

    if (!fits) {
        if (!entry->is_long) {
            entry->is_long = true;
            entry->word = take_words(book, page->count);
            entry->versions = page->count;
        }
        memcpy(&book->words[entry->word], page, long_bytes(page->count));
        return;
    }

    const struct block_version *last = &page->versions[page->count - 1];
    *entry = (struct block_entry){
        .page_low = entry->page_low,
        .page_high = entry->page_high,
        .is_listed = entry->is_listed,
        .has_first = page->count == 2,
        .is_durable = last->durable,
        .state = last->state & 3u,
        .gone = (unsigned)__builtin_ffsll((long long)page->gone) & 127u,
        .duration = duration_of(last) & ((1u << DURATION_BITS) - 1),
        .crc = last->crc,
        .begun = (uint32_t)last->begun,
        .before = page->count == 2 ? page->versions[0].crc : (uint32_t)page->changed_at,
    };
}

/* ---- changed pages ---- */

void block_book_list_changed(struct block_book *book, uint32_t number)
{
    if (book->lists_changes && !book->entries[number].is_listed) {
        book->entries[number].is_listed = true;
        book->changed = array_with_room(book->changed, book->changed_count + 1,
                                        &book->changed_capacity, sizeof *book->changed);
        book->changed[book->changed_count++] = number;
    }
}

uint32_t block_book_take_changed(struct block_book *book)
{
    if (!book->lists_changes) {
        book->lists_changes = true;
        for (uint32_t number = 0; number < book->count; number++) {
            block_book_list_changed(book, number);
        }
    }
    if (book->changed_count == 0) {
        return SIM_NONE;
    }
    uint32_t number = book->changed[--book->changed_count];
    book->entries[number].is_listed = false;
    return number;
}
