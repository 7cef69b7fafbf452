/* san/disk/block_witness.h - what each page of a disk may hold, from what its user asked for and heard: the judge of everything in between.
 *
 * Every write is a *version* of its pages. It is under way until the user hears of it; then it is done, or, if it failed or its user is gone, it
 * may or may not have happened.
 *
 *      version A  ├────done────┤                         a read that begins here ▼ brings B, or C: A ended before B began,
 *      version B                   ├─────done─────┤                             │   and B was done before the read began
 *      version C                                     ├──────under way───────────┼─ ─ ─
 *
 *  W1. A read brings a version that began before the read ended, and that no other version follows which was done before the read began. (A follows
 *      B where A began after B had ended.)
 *  W2. Once a read has brought a version, later reads bring that one, or one that had not ended when that read began: what failed does not happen
 *      late, and nothing happens twice.
 *  W3. A flush that is done makes all durable that was done when it began; so does FUA its own write. After a loss of power W1 and W2 forget what
 *      followed what, but nothing comes back that a durable version follows.
 *  W4. It judges *blocks*: whole pages, or single sectors if it was made for a user that writes less than a page. What is said of pages here
 *      holds for blocks. Of one that was ever written in part, or unmapped, it says nothing. A disk begins as zeroes.
 *  W5. Of a page that is written again and again without a flush it remembers the last versions; after a loss of power it does not hold against it
 *      what it has forgotten.
 *  W6. On a disk that tears pages, one that was not durable at a loss of power may hold anything until it is written again.
 *  W7. Only a loss of the user's own power excuses anything. When a cache below it is lost, reads and flushes are judged as before: somebody has to
 *      write again what was in it. Until then the medium and its copies may lack that, and it is gone for good if the user goes first.
 *
 * Blocks are known by a checksum of 32 bits, called `crc`, so a wrong one passes with a small chance. It is the CRC32C only for
 * zeroes and patterns, and else mostly from sim/pages/content_hash.h.
 * It does not matter whether they came back as handles or as bytes. It watches the first
 * BLOCK_WITNESS_PAGES pages that are written, and of later ones a sample that gets thinner as it grows. */
#ifndef ORRERY_SAN_BLOCK_WITNESS_H
#define ORRERY_SAN_BLOCK_WITNESS_H

#include "san/disk/disk_request.h"

#define BLOCK_WITNESS_PAGES     (1u << 18)
#define BLOCK_WITNESS_PAGES_MAX (2 * BLOCK_WITNESS_PAGES)
#define BLOCK_WITNESS_VERSIONS  8u /* of a page (W5) */

struct block_witness;

enum block_verdict {
    BLOCK_RIGHT,
    BLOCK_UNKNOWN, /* not watched */
    BLOCK_STALE,   /* it was there, and something newer had taken its place */
    BLOCK_LOST,    /* the same, and the newer one was durable */
    BLOCK_FOREIGN, /* it was never written there */
};
const char *block_verdict_text(enum block_verdict verdict);

enum block_size { BLOCK_IS_PAGE, BLOCK_IS_SECTOR }; /* W4 */
struct block_witness *block_witness_new(struct page_pool *pages, enum block_size size);
void block_witness_free(struct block_witness *witness);
/* The disk does not begin as zeroes: a page is judged once a write has replaced what it held. */
void block_witness_begin_unknown(struct block_witness *witness);
/* The user asks for something. Returns a ticket, under which it hears of it. */
uint64_t block_witness_begin(struct block_witness *witness, const struct disk_request *request);
/* The user heard of it, with request->error and the data of a read. Returns the worst verdict on the pages that a read brought, and which page
 * that is. */
enum block_verdict block_witness_end(struct block_witness *witness, uint64_t ticket,
                                     const struct disk_request *request, uint64_t *page);
/* The user will not hear of it. */
void block_witness_abandon(struct block_witness *witness, uint64_t ticket,
                           const struct disk_request *request);
/* Another user begins, while the old one may still exist somewhere, fenced. The writes that are under
 * way may have happened, but must not happen any more (W2). */
void block_witness_new_user(struct block_witness *witness);
/* The user has lost power, and so may all that lies below it. */
void block_witness_lose_power(struct block_witness *witness);
/* W7. `tears`: the disk of that cache writes less than a page at once (W6). */
void block_witness_lose_cache(struct block_witness *witness, bool tears);
/* A request somewhere below has failed, or may soon: what the user is told next deserves a look. */
void block_witness_suspect(struct block_witness *witness);
/* The user was saved and goes on. So no cache that was lost meanwhile had a write of it. */
void block_witness_resume(struct block_witness *witness);
/* Asked after each request that has ended: whether to look at the medium now, before new writes hide
 * what may be wrong there. That is at the first flush after a cache was lost or a suspicion, and whenever most of the watched
 * pages have been written once more; the more is written in all, the more rarely. */
bool block_witness_wants_look(struct block_witness *witness, const struct disk_request *request);
/* Whether the medium may hold this in a page now. */
enum block_verdict block_witness_judge(const struct block_witness *witness, uint64_t page,
                                       struct page content);
/* The same for block_witness_page(number), without looking it up. */
enum block_verdict block_witness_judge_at(const struct block_witness *witness, uint32_t number,
                                          struct page content);
/* The pages that it watches, numbered from 0 in the order in which they were first written. */
uint32_t block_witness_count(const struct block_witness *witness);
uint64_t block_witness_page(const struct block_witness *witness, uint32_t number);
bool block_witness_watches(const struct block_witness *witness, uint64_t page);
/* Blocks of reads that were judged so far. */
uint64_t block_witness_judged(const struct block_witness *witness);

/* ---- for disks that begin with data ---- */

/* Pages that hold consecutive patterns from the start. `unknown`: any page may hold anything. */
struct block_fill {
    uint64_t first, count;
    struct page base;
    bool unknown;
};
/* What a page held before anybody wrote it. */
static inline struct page block_fill_page(const struct block_fill *fill, uint64_t page)
{
    return page - fill->first < fill->count ? (struct page){fill->base.v + (page - fill->first)}
                                            : page_zero();
}

/* Forgets all pages. No request is under way. */
void block_witness_reset(struct block_witness *witness, struct block_fill fill);
struct block_fill block_witness_fill(const struct block_witness *witness);
/* Bytes of all writes that succeeded; a reset does not clear it. */
uint64_t block_witness_written(const struct block_witness *witness);

/* ---- for san/disk/block_history.h, which goes by blocks ---- */

/* The checksums of what a block may hold; none: anything. */
struct block_contents {
    uint32_t count;
    uint32_t crcs[BLOCK_WITNESS_VERSIONS];
};

/* Blocks in a page. Those of one page have consecutive numbers. */
uint32_t block_witness_per_page(const struct block_witness *witness);
/* Of a block, if its page holds `content`. */
uint32_t block_witness_crc(const struct block_witness *witness, uint64_t block,
                           struct page content);
/* The number of a block, or SIM_NONE. */
uint32_t block_witness_number(const struct block_witness *witness, uint64_t block);
/* The number of a block whose contents have changed since it was last taken, or SIM_NONE. */
uint32_t block_witness_take_changed(struct block_witness *witness);
/* On the medium, by W1 and W3 alone: a copy of the disk has not seen the reads that W2 is about. */
struct block_contents block_witness_contents(const struct block_witness *witness, uint32_t number);
/* After a reset: the block holds one of these. */
void block_witness_assume(struct block_witness *witness, uint64_t block,
                          struct block_contents contents);

/* ---- for a user in another process ---- */

enum block_call { BLOCK_BEGIN, BLOCK_END, BLOCK_ABANDON, BLOCK_NEW_USER, BLOCK_LOSE_POWER };
/* `request` is NULL for the last two. */
typedef void block_relay(void *context, enum block_call call, uint64_t ticket,
                         const struct disk_request *request);
/* From now on the witness passes these five calls on, and itself finds nothing wrong. */
void block_witness_relay(struct block_witness *witness, block_relay *relay, void *context);

/* ---- for snapshots ---- */

/* The disk as it is now: the writes that are under way may or may not be in it. */
struct block_witness *block_witness_copy(const struct block_witness *witness);
/* The disk holds again what such a copy describes. Writes that are under way come after that. Nothing
 * is known of it if `copy` is NULL, or has blocks of another size. */
void block_witness_go_back(struct block_witness *witness, const struct block_witness *copy);

#endif
