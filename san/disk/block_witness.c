#include "san/disk/block_witness.h"

#include "san/disk/array_room.h"
#include "san/disk/block_book.h"
#include "sim/assert.h"
#include "sim/crc32c.h"
#include "sim/pages/content_hash.h"

#include <stdlib.h>
#include <string.h>

#define EXPECTED_PAGES_MAX 16u
#define UNFLUSHED_MAX      (1u << 20) /* writes that a flush may make durable */
#define LOOK_PAGES_MIN     48u        /* written between two looks */
#define LOOK_PAGES_MAX     16384u     /* watched; more are too many to look at again and again */
#define SUSPICIONS_MAX     16u        /* that get a look */
#define FIRST_TICKET       2u

/* Writes that are done, oldest first: a flush looks at them once. */
struct unflushed {
    unsigned number : 24, count : 8; /* of pages that follow each other in the book */
    uint32_t begun;                  /* the low bits of its ticket */
};

_Static_assert(BLOCK_BOOK_MAX < 1u << 24, "it holds any number");

struct block_witness {
    struct page_pool *pages;
    uint64_t clock;
    uint32_t shift;         /* a page has 2^shift blocks */
    uint64_t user_since;    /* when its present user began */
    uint64_t lost_at;       /* what began before this may be lost, unless it is durable */
    uint64_t cache_lost_at; /* the same for the medium (W7); never before `lost_at` */
    uint64_t unfixed_at;    /* a read that began before this fixes nothing (W2) */
    uint64_t judged;
    uint64_t written;
    uint64_t written_at_look;
    bool owes_look; /* a cache was lost since then, or a request below has failed */
    uint32_t suspicions;
    uint32_t changes_under_way;
    uint32_t zero_crc;
    bool sample_closed; /* pages that it does not watch have lost their first content */
    struct block_fill fill;
    struct block_book book;
    uint32_t last_opened;        /* pages are often written again in the order of the first time */
    struct unflushed *unflushed; /* those from `first` to before `last` */
    uint32_t first, last;
    uint32_t capacity;
    block_relay *relay;
    void *relay_context;
};

const char *block_verdict_text(enum block_verdict verdict)
{
    static const char *const texts[] = {
        [BLOCK_RIGHT] = "right",
        [BLOCK_UNKNOWN] = "not watched",
        [BLOCK_STALE] = "an older version came back",
        [BLOCK_LOST] = "a durable write is lost",
        [BLOCK_FOREIGN] = "it was never written there",
    };
    return texts[verdict];
}

/* ---- versions --------------------------------------------------------------------------------------------------------------- */

/* `b` began when `a` had ended. */
static bool follows(const struct block_version *b, const struct block_version *a)
{
    return a->ended != 0 && b->begun > a->ended;
}

static void drop(const struct block_witness *witness, struct block_page *page, uint32_t index)
{
    page->count--;
    memmove(&page->versions[index], &page->versions[index + 1],
            (page->count - index) * sizeof *page->versions);
    page->changed_at = witness->clock;
}

static bool is_followed(const struct block_page *page, const struct block_version *version)
{
    for (uint32_t i = 0; i < page->count; i++) {
        if (page->versions[i].durable && follows(&page->versions[i], version)) {
            return true;
        }
    }
    return false;
}

/* What a durable version follows can never come back. */
static void prune(const struct block_witness *witness, struct block_page *page)
{
    for (uint32_t i = 0; i < page->count;) {
        if (is_followed(page, &page->versions[i])) {
            page->gone |= UINT64_C(1) << page->versions[i].crc % 64;
            drop(witness, page, i);
        } else {
            i++;
        }
    }
    page->forgot &= page->count > 1; /* the one that is left follows all that were forgotten */
}

/* A power loss aside, nobody can read it any more. */
static bool is_past(const struct block_page *page, const struct block_version *version)
{
    for (uint32_t i = 0; i < page->count && !version->durable; i++) {
        if (page->versions[i].state == BLOCK_DONE && follows(&page->versions[i], version)) {
            return true;
        }
    }
    return false;
}

/* To make room, the oldest goes that can be spared (W5). */
static void add_version(const struct block_witness *witness, struct block_page *page,
                        struct block_version version)
{
    for (uint32_t i = 0; i < page->count && page->count == BLOCK_WITNESS_VERSIONS; i++) {
        if (is_past(page, &page->versions[i])) {
            drop(witness, page, i);
            page->forgot = true;
        }
    }
    page->partial |= page->count == BLOCK_WITNESS_VERSIONS; /* so many at once: it is given up */
    if (!page->partial) {
        page->versions[page->count++] = version;
    }
}

static struct block_version *find_version(struct block_page *page, uint32_t begun)
{
    for (uint32_t i = page->count; i-- > 0;) {
        if ((uint32_t)page->versions[i].begun == begun) {
            return &page->versions[i];
        }
    }
    return NULL;
}

/* ---- pages ------------------------------------------------------------------------------------------------------------------- */

static uint32_t sectors_per_block(const struct block_witness *witness)
{
    return DISK_PAGE_SECTORS >> witness->shift;
}

static uint64_t first_block_of(const struct block_witness *witness,
                               const struct disk_request *request)
{
    return (request->sector << witness->shift) / DISK_PAGE_SECTORS;
}

static uint64_t blocks_of(const struct block_witness *witness, const struct disk_request *request)
{
    return (request->sectors << witness->shift) / DISK_PAGE_SECTORS;
}

/* Returns the checksum of a block's bytes. A CRC32C alone would be the same for all versions of a block that ends with its
 * own. It still gives the bits that select a bit of `gone`, because run hashes depend on those. */
static uint32_t checksum_of(const struct block_witness *witness, const uint8_t *bytes,
                            uint32_t length)
{
    const uint32_t crc = crc32c(0, bytes, length);
    const struct content_hash hash = length == PAGE_BYTES
                                         ? content_hash_of_page_bytes(witness->pages, bytes)
                                         : content_hash_of(bytes, length);
    return crc ^ (uint32_t)(hash.high * 64);
}

uint32_t block_witness_crc(const struct block_witness *witness, uint64_t block, struct page content)
{
    uint8_t bytes[DISK_SECTOR_BYTES];
    if (witness->shift == 0) {
        return page_is_literal(content)
                   ? checksum_of(witness, page_literal_bytes(witness->pages, content),
                                 page_length(witness->pages, content))
                   : page_crc32c(witness->pages, content);
    }
    page_copy_out(witness->pages, content, (uint32_t)(block % DISK_PAGE_SECTORS * sizeof bytes),
                  sizeof bytes, bytes);
    return checksum_of(witness, bytes, sizeof bytes);
}

static uint32_t first_crc(const struct block_witness *witness, uint64_t block)
{
    struct page first = block_fill_page(&witness->fill, block >> witness->shift);
    return page_is_pattern(first) ? block_witness_crc(witness, block, first) : witness->zero_crc;
}

/* The sample begins with every fourth page, and halves 16 times. It only ever shrinks, so a page is
 * watched from its first write on, or never. */
static bool is_worth_watching(const struct block_witness *witness, uint64_t page)
{
    uint32_t count = block_witness_count(witness);
    if (count < BLOCK_WITNESS_PAGES) {
        return true;
    }
    uint32_t bits = 2 + (count - BLOCK_WITNESS_PAGES) / (BLOCK_WITNESS_PAGES / 16);
    return count < BLOCK_WITNESS_PAGES_MAX && !witness->sample_closed &&
           page * UINT64_C(0xd6e8feb86659fd93) >> (64 - bits) == 0;
}

/* Adds all blocks of its page, and returns the number of this one. */
static uint32_t watch(struct block_witness *witness, uint64_t block)
{
    uint64_t first = block >> witness->shift << witness->shift;
    uint32_t number = witness->book.count + (uint32_t)(block - first);
    for (uint64_t at = first; at < first + block_witness_per_page(witness); at++) {
        (void)block_book_add(&witness->book, at, first_crc(witness, at));
    }
    return number;
}

/* Loads a block that is about to change, and returns its number. SIM_NONE where there are too many. */
static uint32_t open_page(struct block_witness *witness, uint64_t block, struct block_page *out)
{
    struct block_book *book = &witness->book;
    uint32_t number = block_book_find_behind(book, witness->last_opened, block);
    if (number == SIM_NONE && is_worth_watching(witness, block >> witness->shift)) {
        number = watch(witness, block);
    }
    if (number != SIM_NONE) {
        witness->last_opened = number;
        block_book_list_changed(book, number);
        block_book_load(book, number, out);
    }
    return number;
}

static bool is_whole(const struct block_witness *witness, const struct disk_request *request)
{
    return ((request->sector | request->sectors) & (sectors_per_block(witness) - 1)) == 0;
}

static void give_up_page(struct block_witness *witness, uint64_t at)
{
    struct block_page page;
    uint32_t number = open_page(witness, at, &page);
    if (number != SIM_NONE) {
        page.partial = true;
        block_book_store(&witness->book, number, &page);
    }
}

/* Blocks of which nothing can be said any more. */
static void give_up(struct block_witness *witness, const struct disk_request *request)
{
    uint32_t sectors = sectors_per_block(witness);
    uint64_t first = first_block_of(witness, request);
    uint64_t end = (request->sector + request->sectors + sectors - 1) / sectors;
    if (request->op == DISK_WRITE) {
        for (uint64_t at = first; at < end; at++) {
            give_up_page(witness, at);
        }
        return;
    }
    for (uint32_t i = 0; i < witness->book.count; i++) {
        uint64_t at = block_book_page(&witness->book, i);
        if (at >= first && at < end) {
            give_up_page(witness, at);
        }
    }
    uint64_t filled = witness->fill.first << witness->shift;
    for (uint64_t at = first > filled ? first : filled;
         at < end && (at - filled) >> witness->shift < witness->fill.count &&
         !witness->sample_closed;
         at++) {
        witness->sample_closed = block_witness_count(witness) >= BLOCK_WITNESS_PAGES;
        give_up_page(witness, at);
    }
}

/* ---- judging -------------------------------------------------------------------------------------------------------------------- */

/* A read of the user's, or a look at the medium. */
struct look {
    uint64_t begun;
    uint64_t lost_at; /* what it has to forgive */
};

static struct look look_at_medium(const struct block_witness *witness)
{
    return (struct look){witness->clock + 1, witness->cache_lost_at};
}

/* W1, W2 of one version. */
static bool may_be_read(const struct block_page *page, const struct block_version *version,
                        struct look look)
{
    for (uint32_t i = 0; i < page->count; i++) {
        const struct block_version *other = &page->versions[i];
        if (other->state == BLOCK_DONE && other->ended < look.begun && follows(other, version) &&
            other->begun > look.lost_at) {
            return false;
        }
    }
    return !page->fixed || look.begun <= page->fixed_from || version->crc == page->fixed_crc ||
           version->ended == 0 || version->ended > page->fixed_at;
}

static enum block_verdict judge_unwritten(const struct block_witness *witness, uint64_t block,
                                          uint32_t crc)
{
    if (block_witness_count(witness) >= BLOCK_WITNESS_PAGES || witness->fill.unknown) {
        return BLOCK_UNKNOWN;
    }
    return crc == first_crc(witness, block) ? BLOCK_RIGHT : BLOCK_FOREIGN;
}

/* W5, W6: it may hold what no version says, unless it was written between the loss and the look. */
static bool is_unsettled(const struct block_page *page, struct look look)
{
    bool unsettled = page->forgot && look.lost_at > 0;
    for (uint32_t i = 0; i < page->count && unsettled; i++) {
        const struct block_version *version = &page->versions[i];
        unsettled = version->state != BLOCK_DONE || version->begun <= look.lost_at ||
                    version->ended >= look.begun;
    }
    return unsettled;
}

static enum block_verdict judge(const struct block_witness *witness, const struct block_page *page,
                                uint32_t crc, struct look look)
{
    bool known = false;
    if (page->partial) {
        return BLOCK_UNKNOWN;
    }
    for (uint32_t i = 0; i < page->count; i++) {
        if (page->versions[i].crc == crc) {
            known = true;
            if (may_be_read(page, &page->versions[i], look)) {
                return BLOCK_RIGHT;
            }
        }
    }
    const struct block_version *oldest = &page->versions[0];
    if (witness->fill.unknown && oldest->begun == 0 && may_be_read(page, oldest, look)) {
        return BLOCK_UNKNOWN;
    }
    if (known) {
        return BLOCK_STALE;
    }
    if (look.begun <= page->changed_at || is_unsettled(page, look)) {
        return BLOCK_UNKNOWN; /* it may be one that was taken away meanwhile */
    }
    return (page->gone >> crc % 64 & 1) != 0 ? BLOCK_LOST : BLOCK_FOREIGN;
}

enum block_verdict block_witness_judge(const struct block_witness *witness, uint64_t page,
                                       struct page content)
{
    uint64_t first = page << witness->shift;
    uint32_t number = block_book_find(&witness->book, first);
    if (number != SIM_NONE) {
        return block_witness_judge_at(witness, number >> witness->shift, content);
    }
    enum block_verdict verdict = BLOCK_RIGHT;
    for (uint32_t i = 0; i < block_witness_per_page(witness) && verdict == BLOCK_RIGHT; i++) {
        verdict = judge_unwritten(witness, first + i, block_witness_crc(witness, i, content));
    }
    return verdict;
}

enum block_verdict block_witness_judge_at(const struct block_witness *witness, uint32_t number,
                                          struct page content)
{
    enum block_verdict worst = BLOCK_UNKNOWN; /* only if none of its blocks is known */
    for (uint32_t i = 0; i < block_witness_per_page(witness) && worst <= BLOCK_UNKNOWN; i++) {
        struct block_page page;
        block_book_load(&witness->book, (number << witness->shift) + i, &page);
        enum block_verdict verdict =
            judge(witness, &page, block_witness_crc(witness, i, content), look_at_medium(witness));
        worst = verdict != BLOCK_UNKNOWN ? verdict : worst;
    }
    return worst;
}

/* Of the next block of a request's data, in however many pieces it comes. */
static uint32_t next_crc(const struct block_witness *witness, const struct rope *data,
                         struct rope_cursor *cursor)
{
    struct slice slice;
    uint32_t block_bytes = PAGE_BYTES >> witness->shift, length = 0;
    uint8_t bytes[PAGE_BYTES];
    (void)rope_read(data, cursor, block_bytes, &slice, 1, &length);
    if (length == PAGE_BYTES) {
        return block_witness_crc(witness, 0, slice.page);
    }
    for (uint32_t done = 0; done < block_bytes; done += length) {
        if (done > 0) {
            (void)rope_read(data, cursor, block_bytes - done, &slice, 1, &length);
        }
        SIM_ASSERT(length > 0);
        page_copy_out(witness->pages, slice.page, slice.offset, length, bytes + done);
    }
    return checksum_of(witness, bytes, block_bytes);
}

/* Judges one block that a read brought, and remembers it for W2. */
static enum block_verdict take_read(struct block_witness *witness, uint64_t at, uint32_t crc,
                                    uint64_t begun)
{
    struct block_page page;
    uint32_t number = block_book_find(&witness->book, at);
    if (number == SIM_NONE) {
        return judge_unwritten(witness, at, crc);
    }
    block_book_load(&witness->book, number, &page);
    enum block_verdict verdict = judge(witness, &page, crc, (struct look){begun, witness->lost_at});
    if (verdict == BLOCK_RIGHT && begun > witness->unfixed_at && begun > page.fixed_at) {
        page.fixed = true;
        page.fixed_crc = crc;
        page.fixed_at = begun;
        page.fixed_from = witness->clock;
        block_book_store(&witness->book, number, &page);
    }
    return verdict;
}

static enum block_verdict judge_read(struct block_witness *witness, uint64_t begun,
                                     const struct disk_request *request, uint64_t *page)
{
    enum block_verdict worst = BLOCK_RIGHT;
    struct rope_cursor cursor = rope_seek(&request->data, 0);
    uint64_t first = first_block_of(witness, request);
    for (uint64_t i = 0; i < blocks_of(witness, request); i++) {
        uint32_t crc = next_crc(witness, &request->data, &cursor);
        enum block_verdict verdict = take_read(witness, first + i, crc, begun);
        witness->judged += verdict != BLOCK_UNKNOWN;
        if (verdict > worst) {
            worst = verdict;
            *page = (first + i) >> witness->shift;
        }
    }
    return worst;
}

/* ---- requests --------------------------------------------------------------------------------------------------------------------- */

void block_witness_relay(struct block_witness *witness, block_relay *relay, void *context)
{
    witness->relay = relay;
    witness->relay_context = context;
}

static bool is_relayed(const struct block_witness *witness, enum block_call call, uint64_t ticket,
                       const struct disk_request *request)
{
    if (SIM_UNLIKELY(witness->relay != NULL)) {
        witness->relay(witness->relay_context, call, ticket, request);
    }
    return witness->relay != NULL;
}

static void expect_pages(const struct block_witness *witness, const struct disk_request *request)
{
    for (uint64_t i = 0; i < blocks_of(witness, request) && i < EXPECTED_PAGES_MAX; i++) {
        block_book_expect(&witness->book, first_block_of(witness, request) + i);
    }
}

static bool is_change(const struct disk_request *request)
{
    return request->op != DISK_READ && request->op != DISK_FLUSH &&
           request->op != DISK_BLOCK_STATUS;
}

uint64_t block_witness_begin(struct block_witness *witness, const struct disk_request *request)
{
    uint64_t ticket = ++witness->clock;
    if (is_relayed(witness, BLOCK_BEGIN, ticket, request)) {
        return ticket;
    }
    expect_pages(witness, request);
    if (!is_change(request)) {
        return ticket;
    }
    witness->changes_under_way++;
    if (request->op != DISK_WRITE || !is_whole(witness, request)) {
        give_up(witness, request);
        return ticket;
    }
    struct rope_cursor cursor = rope_seek(&request->data, 0);
    for (uint64_t i = 0; i < blocks_of(witness, request); i++) {
        struct block_page page;
        uint32_t number = open_page(witness, first_block_of(witness, request) + i, &page);
        uint32_t crc = next_crc(witness, &request->data, &cursor);
        if (number != SIM_NONE) {
            add_version(witness, &page, (struct block_version){.begun = ticket, .crc = crc});
            block_book_store(&witness->book, number, &page);
        }
    }
    return ticket;
}

static void remember_unflushed(struct block_witness *witness, uint32_t number, uint64_t begun)
{
    struct unflushed *latest =
        witness->first < witness->last ? &witness->unflushed[witness->last - 1] : NULL;
    if (latest != NULL && latest->begun == (uint32_t)begun && latest->count < UINT8_MAX &&
        (uint32_t)(latest->number + latest->count) == number) {
        latest->count++;
        return;
    }
    uint32_t count = witness->last - witness->first;
    if (count == UNFLUSHED_MAX) {
        witness->first++; /* it is held against nobody that this one was not durable */
        count--;
    }
    if (witness->first > count / 4) {
        memmove(witness->unflushed, &witness->unflushed[witness->first],
                count * sizeof *witness->unflushed);
        witness->first = 0;
        witness->last = count;
    }
    witness->unflushed = array_with_room(witness->unflushed, witness->last + 1, &witness->capacity,
                                         sizeof *witness->unflushed);
    witness->unflushed[witness->last++] =
        (struct unflushed){number & 0xffffffu, 1, (uint32_t)begun};
}

static void end_write(struct block_witness *witness, uint64_t ticket,
                      const struct disk_request *request, bool done)
{
    if (is_change(request) && witness->changes_under_way > 0) {
        witness->changes_under_way--;
    }
    if (done && request->op == DISK_WRITE) {
        witness->written += request->sectors * DISK_SECTOR_BYTES;
    }
    if (request->op != DISK_WRITE || !is_whole(witness, request)) {
        return;
    }
    for (uint64_t i = 0; i < blocks_of(witness, request); i++) {
        struct block_page page;
        uint32_t number = block_book_find(&witness->book, first_block_of(witness, request) + i);
        if (number == SIM_NONE) {
            continue;
        }
        block_book_load(&witness->book, number, &page);
        struct block_version *version = find_version(&page, (uint32_t)ticket);
        if (version == NULL || version->state != BLOCK_UNDER_WAY) {
            continue;
        }
        /* What was on its way when power was lost may have been lost, whatever was said of it. */
        bool kept = done && ticket > witness->lost_at;
        block_book_list_changed(&witness->book, number);
        version->ended = witness->clock;
        version->state = kept ? BLOCK_DONE : BLOCK_MAY_BE;
        version->durable = done && request->fua;
        if (version->durable) {
            prune(witness, &page);
        } else if (kept) {
            remember_unflushed(witness, number, ticket);
        }
        block_book_store(&witness->book, number, &page);
    }
}

/* W3 */
static void end_flush(struct block_witness *witness, uint64_t ticket)
{
    while (witness->first < witness->last) {
        struct unflushed *next = &witness->unflushed[witness->first];
        struct block_page page;
        block_book_load(&witness->book, next->number, &page);
        struct block_version *version = find_version(&page, next->begun);
        if (version != NULL && version->ended >= ticket) {
            return;
        }
        bool version_is_in_doubt = version != NULL && version->begun <= witness->cache_lost_at;
        if (version != NULL && !version->durable && version->begun > witness->lost_at) {
            version->durable = true;
            prune(witness, &page);
            if (version_is_in_doubt) {
                block_book_list_changed(&witness->book, next->number);
            }
            block_book_store(&witness->book, next->number, &page);
        }
        next->number++;
        witness->first += --next->count == 0;
    }
}

enum block_verdict block_witness_end(struct block_witness *witness, uint64_t ticket,
                                     const struct disk_request *request, uint64_t *page)
{
    bool done = request->error == DISK_OK;
    if (is_relayed(witness, BLOCK_END, ticket, request)) {
        return BLOCK_RIGHT;
    }
    witness->clock++;
    if (request->op == DISK_READ) {
        return done && is_whole(witness, request) ? judge_read(witness, ticket, request, page)
                                                  : BLOCK_RIGHT;
    }
    if (request->op == DISK_FLUSH && done) {
        end_flush(witness, ticket);
    } else {
        end_write(witness, ticket, request, done);
    }
    return BLOCK_RIGHT;
}

void block_witness_abandon(struct block_witness *witness, uint64_t ticket,
                           const struct disk_request *request)
{
    witness->clock++;
    if (!is_relayed(witness, BLOCK_ABANDON, ticket, request)) {
        end_write(witness, ticket, request, false);
    }
}

/* What was read may be gone from the medium, and every block may have other contents there. */
static void unfix(struct block_witness *witness, bool tears)
{
    witness->unfixed_at = witness->cache_lost_at = ++witness->clock;
    for (uint32_t number = 0; number < witness->book.count; number++) {
        struct block_page page;
        block_book_load(&witness->book, number, &page);
        page.fixed = false;
        for (uint32_t i = 0; tears && i < page.count; i++) {
            page.forgot |= !page.versions[i].durable;
        }
        block_book_store(&witness->book, number, &page);
        block_book_list_changed(&witness->book, number);
    }
}

/* W2 and W7: the user is gone, or is no user of this copy. */
static void end_user(struct block_witness *witness)
{
    witness->user_since = ++witness->clock;
    witness->lost_at = witness->cache_lost_at;
    for (uint32_t number = 0; number < witness->book.count; number++) {
        struct block_page page;
        block_book_load(&witness->book, number, &page);
        for (uint32_t i = 0; i < page.count; i++) {
            if (page.versions[i].state == BLOCK_UNDER_WAY) {
                page.versions[i].state = BLOCK_MAY_BE;
                page.versions[i].ended = witness->clock;
                block_book_store(&witness->book, number, &page);
            }
        }
    }
}

void block_witness_new_user(struct block_witness *witness)
{
    if (!is_relayed(witness, BLOCK_NEW_USER, 0, NULL)) {
        end_user(witness);
    }
}

void block_witness_lose_power(struct block_witness *witness)
{
    if (!is_relayed(witness, BLOCK_LOSE_POWER, 0, NULL)) {
        unfix(witness, false);
        witness->lost_at = witness->clock;
        witness->first = witness->last; /* what was not durable then will not become so */
    }
}

void block_witness_lose_cache(struct block_witness *witness, bool tears)
{
    unfix(witness, tears && witness->shift == 0);
    witness->owes_look |= witness->first < witness->last;
    if (witness->user_since > witness->lost_at) {
        witness->lost_at = witness->user_since; /* nobody writes again what earlier users wrote */
    }
}

void block_witness_suspect(struct block_witness *witness)
{
    witness->owes_look |= witness->suspicions < SUSPICIONS_MAX;
    witness->suspicions += witness->suspicions < SUSPICIONS_MAX;
}

void block_witness_resume(struct block_witness *witness)
{
    witness->cache_lost_at = witness->lost_at;
}

bool block_witness_wants_look(struct block_witness *witness, const struct disk_request *request)
{
    uint64_t pages = (witness->written - witness->written_at_look) / PAGE_BYTES;
    bool confirms = request->op == DISK_FLUSH || request->fua;
    bool follows_loss = confirms && witness->owes_look;
    if (SIM_LIKELY(pages < LOOK_PAGES_MIN && !follows_loss) || request->error != DISK_OK ||
        block_witness_count(witness) > LOOK_PAGES_MAX) {
        return false;
    }
    uint64_t due = block_witness_count(witness) * 3 / 4 + witness->written / PAGE_BYTES / 8;
    if (!follows_loss && pages < (confirms ? due : 2 * due + LOOK_PAGES_MIN)) {
        return false; /* a look after a flush sees more */
    }
    witness->owes_look &= !confirms;
    witness->written_at_look = witness->written;
    return true;
}

/* ---- life --------------------------------------------------------------------------------------------------------------------------- */

struct block_witness *block_witness_new(struct page_pool *pages, enum block_size size)
{
    struct block_witness *witness = calloc(1, sizeof *witness);
    SIM_ASSERT(witness != NULL);
    witness->pages = pages;
    witness->shift = size == BLOCK_IS_SECTOR ? (uint32_t)__builtin_ctz(DISK_PAGE_SECTORS) : 0;
    witness->clock = FIRST_TICKET;
    block_witness_reset(witness, (struct block_fill){0});
    witness->zero_crc = block_witness_crc(witness, 0, page_zero());
    return witness;
}

void block_witness_begin_unknown(struct block_witness *witness)
{
    witness->fill.unknown = true;
}

void block_witness_free(struct block_witness *witness)
{
    if (witness == NULL) {
        return;
    }
    block_book_close(&witness->book);
    free(witness->unflushed);
    free(witness);
}

uint32_t block_witness_count(const struct block_witness *witness)
{
    return witness->book.count >> witness->shift;
}

uint64_t block_witness_page(const struct block_witness *witness, uint32_t number)
{
    return block_book_page(&witness->book, number << witness->shift) >> witness->shift;
}

bool block_witness_watches(const struct block_witness *witness, uint64_t page)
{
    return block_book_find(&witness->book, page << witness->shift) != SIM_NONE;
}

uint64_t block_witness_judged(const struct block_witness *witness)
{
    return witness->judged;
}

/* ---- histories ---- */

void block_witness_reset(struct block_witness *witness, struct block_fill fill)
{
    block_book_close(&witness->book);
    witness->fill = fill;
    witness->first = witness->last;
    witness->user_since = witness->lost_at = witness->cache_lost_at = witness->unfixed_at = 0;
    witness->sample_closed = false;
}

uint32_t block_witness_per_page(const struct block_witness *witness)
{
    return UINT32_C(1) << witness->shift;
}

void block_witness_assume(struct block_witness *witness, uint64_t block,
                          struct block_contents contents)
{
    struct block_page known;
    uint32_t number = open_page(witness, block, &known);
    if (number == SIM_NONE) {
        return;
    }
    known.partial = contents.count == 0;
    known.versions[0].crc = contents.crcs[0];
    known.versions[0].begun = 1; /* it is known, whatever the fill says */
    for (uint32_t i = 1; i < contents.count; i++) {
        add_version(witness, &known,
                    (struct block_version){
                        .begun = 1, .ended = 1, .crc = contents.crcs[i], .state = BLOCK_MAY_BE});
    }
    block_book_store(&witness->book, number, &known);
}

struct block_fill block_witness_fill(const struct block_witness *witness)
{
    return witness->fill;
}

uint32_t block_witness_number(const struct block_witness *witness, uint64_t block)
{
    return block_book_find(&witness->book, block);
}

uint32_t block_witness_take_changed(struct block_witness *witness)
{
    return block_book_take_changed(&witness->book);
}

struct block_contents block_witness_contents(const struct block_witness *witness, uint32_t number)
{
    struct block_page page;
    struct block_contents contents = {0};
    block_book_load(&witness->book, number, &page);
    bool is_settled = !is_unsettled(&page, look_at_medium(witness));
    page.fixed = false;
    for (uint32_t i = 0; i < page.count && !page.partial; i++) {
        const struct block_version *version = &page.versions[i];
        if (may_be_read(&page, version, look_at_medium(witness))) {
            contents.crcs[contents.count++] = version->crc;
            page.partial = witness->fill.unknown && version->begun == 0;
        }
    }
    return is_settled && !page.partial ? contents : (struct block_contents){0};
}

uint64_t block_witness_written(const struct block_witness *witness)
{
    return witness->written;
}

/* ---- snapshots ---- */

struct block_witness *block_witness_copy(const struct block_witness *witness)
{
    struct block_witness *copy = malloc(sizeof *copy);
    SIM_ASSERT(copy != NULL);
    *copy = *witness;
    copy->book = block_book_copy(&witness->book);
    copy->unflushed = NULL;
    copy->first = copy->last = copy->capacity = 0;
    end_user(copy);
    return copy;
}

void block_witness_go_back(struct block_witness *witness, const struct block_witness *copy)
{
    bool is_known = copy != NULL && copy->shift == witness->shift;
    enum block_size size = witness->shift > 0 ? BLOCK_IS_SECTOR : BLOCK_IS_PAGE;
    struct block_witness *old =
        is_known ? block_witness_copy(copy) : block_witness_new(witness->pages, size);
    struct block_witness swapped = *witness;
    old->fill.unknown |= !is_known;
    *witness = *old;
    *old = swapped;
    witness->judged = old->judged;
    witness->written = old->written;
    witness->changes_under_way = old->changes_under_way;
    witness->written_at_look = old->written_at_look;
    witness->clock = old->clock > witness->clock ? old->clock : witness->clock;
    for (uint32_t i = 0; i < old->book.count; i++) {
        /* It stays watched, so that a copy which still has the undone write is found out. */
        struct block_page was, page;
        uint32_t number = open_page(witness, block_book_page(&old->book, i), &page);
        block_book_load(&old->book, i, &was);
        if (was.partial && old->changes_under_way > 0) { /* it has no versions of them (W4) */
            give_up_page(witness, block_book_page(&old->book, i));
            continue;
        }
        for (uint32_t k = 0; k < was.count && number != SIM_NONE; k++) {
            if (was.versions[k].state == BLOCK_UNDER_WAY) {
                add_version(witness, &page, was.versions[k]);
                block_book_store(&witness->book, number, &page);
            }
        }
    }
    for (uint32_t i = 0; i < witness->book.count; i++) {
        block_book_list_changed(&witness->book, i); /* for the next history */
    }
    block_witness_free(old);
}
