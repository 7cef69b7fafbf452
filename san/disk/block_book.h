/* san/disk/block_book.h - a block witness's compact table of the versions of each page.
 *
 * The book calls every block a page, even if the witness checks sectors. Pages are numbered from
 * 0 in the order in which they were added. The witness loads a page, changes it and stores it
 * again. Most pages of a large disk are written once and never read, so that case is packed into
 * 20 bytes. Any other page takes additional space for each version. */
#ifndef ORRERY_SAN_DISK_BLOCK_BOOK_H
#define ORRERY_SAN_DISK_BLOCK_BOOK_H

#include "san/disk/block_witness.h"

#define BLOCK_BOOK_MAX (BLOCK_WITNESS_PAGES_MAX * DISK_PAGE_SECTORS)

enum block_state { BLOCK_UNDER_WAY, BLOCK_DONE, BLOCK_MAY_BE };

struct block_version {
    uint64_t begun, ended; /* The write's tickets. `ended` is 0 while it is in progress. */
    uint32_t crc;
    uint8_t state; /* enum block_state */
    bool durable;
};

/* Returns the version for the content of a page before any write. */
static inline struct block_version block_first_version(uint32_t crc)
{
    return (struct block_version){.ended = 1, .crc = crc, .state = BLOCK_DONE, .durable = true};
}

/* The unpacked state of a page. The rules W1 to W7 are in block_witness.h. */
struct block_page {
    uint64_t gone;       /* The versions superseded by a durable one: a bit for each, by CRC. */
    uint64_t changed_at; /* The ticket at which a version was last removed. */
    /* The result of the read that began last, at ticket `fixed_at`, and completed at
     * `fixed_from` (W2). */
    uint64_t fixed_at, fixed_from;
    uint32_t fixed_crc;
    bool fixed;
    bool forgot;  /* Versions were dropped for lack of room (W5). */
    bool partial; /* The page was written in part, or unmapped, and is not checked (W4). */
    uint8_t count;
    struct block_version versions[BLOCK_WITNESS_VERSIONS]; /* oldest first; at least one */
};

/* Initialize with {0}. */
struct block_book {
    struct block_entry *entries;
    uint32_t count, capacity;
    uint32_t *slots; /* a hash table of numbers, by page */
    uint32_t slot_count;
    uint64_t *words; /* the pages that are not packed */
    uint32_t word_count, word_capacity;
    /* Free lists in `words`, by version count - 1. Each is an offset + 1. */
    uint32_t unused[BLOCK_WITNESS_VERSIONS];
    bool lists_changes; /* Set by the first block_book_take_changed. */
    uint32_t *changed;
    uint32_t changed_count, changed_capacity;
};

/* Frees the book's memory and leaves it empty. */
void block_book_close(struct block_book *book);
struct block_book block_book_copy(const struct block_book *book);

/* Adds a new page with its first version, and returns its number. The book must have fewer than
 * BLOCK_BOOK_MAX pages. */
uint32_t block_book_add(struct block_book *book, uint64_t page, uint32_t crc);
/* Returns the number of a page, or SIM_NONE. */
uint32_t block_book_find(const struct block_book *book, uint64_t page);
/* Works like block_book_find, but is faster if the page was added right after `number`. Any
 * `number` is allowed. */
uint32_t block_book_find_behind(const struct block_book *book, uint32_t number, uint64_t page);
/* Prefetches the hash slot of a page. */
void block_book_expect(const struct block_book *book, uint64_t page);
uint64_t block_book_page(const struct block_book *book, uint32_t number);
void block_book_load(const struct block_book *book, uint32_t number, struct block_page *out);
void block_book_store(struct block_book *book, uint32_t number, const struct block_page *page);

/* These add to and take from the list of changed pages, which has each page at most once. Taking
 * returns the last one added, or SIM_NONE. Until the first take, all pages count as changed. */
void block_book_list_changed(struct block_book *book, uint32_t number);
uint32_t block_book_take_changed(struct block_book *book);

#endif
