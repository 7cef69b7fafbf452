/* san/disk/block_book.h - where a block witness keeps what it knows of each page.
 *
 * To the book every block is a page, also where the witness judges sectors.
 * Pages are numbered from 0 in the order in which they were added. The witness loads one, changes it
 * and stores it again. Most pages of a large disk are written once and never read, so that case is
 * packed into 20 bytes; any other takes as much more as it has versions. */
#ifndef ORRERY_SAN_DISK_BLOCK_BOOK_H
#define ORRERY_SAN_DISK_BLOCK_BOOK_H

#include "san/disk/block_witness.h"

#define BLOCK_BOOK_MAX (BLOCK_WITNESS_PAGES_MAX * DISK_PAGE_SECTORS)

enum block_state { BLOCK_UNDER_WAY, BLOCK_DONE, BLOCK_MAY_BE };

struct block_version {
    uint64_t begun, ended; /* tickets; ended 0: under way */
    uint32_t crc;
    uint8_t state; /* enum block_state */
    bool durable;
};

/* What a page held before anybody wrote it. */
static inline struct block_version block_first_version(uint32_t crc)
{
    return (struct block_version){.ended = 1, .crc = crc, .state = BLOCK_DONE, .durable = true};
}

/* The rules W1 to W7 are those of block_witness.h. */
struct block_page {
    uint64_t gone;       /* versions that a durable one followed: a bit for each, by its CRC */
    uint64_t changed_at; /* when a version was last taken away */
    /* W2: what the read brought that began last, at `fixed_at`, and was heard at `fixed_from`. */
    uint64_t fixed_at, fixed_from;
    uint32_t fixed_crc;
    bool fixed;
    bool forgot;  /* W5 */
    bool partial; /* W4 */
    uint8_t count;
    struct block_version versions[BLOCK_WITNESS_VERSIONS]; /* oldest first; at least one */
};

/* Start with {0}. */
struct block_book {
    struct block_entry *entries;
    uint32_t count, capacity;
    uint32_t *slots; /* a hash table of numbers, by page */
    uint32_t slot_count;
    uint64_t *words; /* the pages that are not packed */
    uint32_t word_count, word_capacity;
    uint32_t unused[BLOCK_WITNESS_VERSIONS]; /* by versions - 1: a list of free places there, + 1 */
    bool lists_changes;                      /* somebody has asked for them */
    uint32_t *changed;
    uint32_t changed_count, changed_capacity;
};

/* It is empty afterwards. */
void block_book_close(struct block_book *book);
struct block_book block_book_copy(const struct block_book *book);

/* A page that it does not have, with its first version. There are fewer than BLOCK_BOOK_MAX. */
uint32_t block_book_add(struct block_book *book, uint64_t page, uint32_t crc);
/* The number of a page, or SIM_NONE. */
uint32_t block_book_find(const struct block_book *book, uint64_t page);
/* The same, and quicker if the page was added right after `number`, which may be any. */
uint32_t block_book_find_behind(const struct block_book *book, uint32_t number, uint64_t page);
/* Has the processor fetch what finding it will need. */
void block_book_expect(const struct block_book *book, uint64_t page);
uint64_t block_book_page(const struct block_book *book, uint32_t number);
void block_book_load(const struct block_book *book, uint32_t number, struct block_page *out);
void block_book_store(struct block_book *book, uint32_t number, const struct block_page *page);

/* A list of pages, each at most once. Taking gives the last one first, and then SIM_NONE. Until the
 * first is taken, all pages count as listed. */
void block_book_list_changed(struct block_book *book, uint32_t number);
uint32_t block_book_take_changed(struct block_book *book);

#endif
