#include "san/disk/disk_content.h"

#include "sim/assert.h"

#include <stdlib.h>
#include <string.h>

#define SHARED_PAGES   8192u
#define LAST_SECTOR_AT (PAGE_BYTES - DISK_SECTOR_BYTES)

/* ---- life ----------------------------------------------------------------------------------------------------------------- */

void disk_content_init(struct disk_content *content, struct page_pool *pool, uint64_t sectors,
                       uint64_t space_pages, uint32_t cache_pages)
{
    *content = (struct disk_content){.pool = pool, .sectors = sectors, .space_pages = space_pages};
    extent_map_init(&content->medium, pool);
    if (cache_pages > 0) {
        content->capacity = 1;
        while (content->capacity < 2 * cache_pages) { /* pages that wait for their turn take room */
            content->capacity *= 2;
        }
        content->cached = calloc(content->capacity, sizeof *content->cached);
        SIM_ASSERT(content->cached != NULL);
    }
}

static struct cached_page *cached_at(const struct disk_content *content, uint64_t position)
{
    return &content->cached[position & (content->capacity - 1)];
}

/* The version at a position, if it is still there. */
static struct cached_page *version_at(const struct disk_content *content, uint64_t position)
{
    if (position == CONTENT_NOWHERE || position < content->head) {
        return NULL;
    }
    struct cached_page *version = cached_at(content, position);
    return version->live ? version : NULL;
}

static void forget_version(struct disk_content *content, struct cached_page *version)
{
    page_unref(content->pool, version->data);
    version->live = false;
    content->live--;
}

static void forget_all(struct disk_content *content)
{
    for (uint64_t at = content->head; at < content->tail; at++) {
        struct cached_page *version = cached_at(content, at);
        if (version->live) {
            forget_version(content, version);
        }
    }
    SIM_ASSERT(content->live == 0);
    content->head = content->tail;
    page_index_clear(&content->newest);
}

void disk_content_close(struct disk_content *content)
{
    forget_all(content);
    disk_content_remember(content, false);
    disk_content_commit_clears(content);
    page_index_close(&content->newest);
    extent_map_close(&content->medium);
    for (uint32_t i = 0; content->shared != NULL && i < SHARED_PAGES; i++) {
        page_unref(content->pool, content->shared[i]);
    }
    free(content->shared);
    free(content->cached);
}

/* ---- seeing --------------------------------------------------------------------------------------------------------------- */

static uint64_t pages_of(uint64_t sector, uint64_t sectors)
{
    return sectors == 0
               ? 0
               : (sector + sectors - 1) / DISK_PAGE_SECTORS - sector / DISK_PAGE_SECTORS + 1;
}

struct page disk_content_page(const struct disk_content *content, uint64_t page)
{
    uint32_t newest = page_index_get(&content->newest, page);
    return newest != SIM_NONE ? content->cached[newest].data
                              : extent_map_get(&content->medium, page);
}

/* The part of one page that a range of sectors touches, from where it begins. */
struct part {
    uint64_t page;
    uint32_t offset, length;
};
static struct part first_part(uint64_t sector, uint64_t sectors)
{
    uint32_t skipped = (uint32_t)(sector % DISK_PAGE_SECTORS);
    uint64_t there = DISK_PAGE_SECTORS - skipped;
    return (struct part){
        .page = sector / DISK_PAGE_SECTORS,
        .offset = skipped * DISK_SECTOR_BYTES,
        .length = (uint32_t)(there < sectors ? there : sectors) * DISK_SECTOR_BYTES,
    };
}

static void push(const struct disk_content *content, struct rope *out, struct page page,
                 const struct part *part)
{
    rope_push(out, content->pool,
              (struct slice){page_ref(content->pool, page), part->offset, part->length});
}

void disk_content_read(const struct disk_content *content, uint64_t sector, uint64_t sectors,
                       struct rope *out)
{
    while (sectors > 0) {
        struct part part = first_part(sector, sectors);
        push(content, out, disk_content_page(content, part.page), &part);
        sector += part.length / DISK_SECTOR_BYTES;
        sectors -= part.length / DISK_SECTOR_BYTES;
    }
}

bool disk_content_is_cached(const struct disk_content *content, uint64_t sector, uint64_t sectors)
{
    uint64_t first = sector / DISK_PAGE_SECTORS, count = pages_of(sector, sectors);
    if (content->newest.count < count) {
        return false;
    }
    while (count > 0 && page_index_get(&content->newest, first) != SIM_NONE) {
        first++;
        count--;
    }
    return count == 0;
}

bool disk_content_has_space(const struct disk_content *content, uint64_t sector, uint64_t sectors)
{
    uint64_t count = pages_of(sector, sectors);
    if (count <= content->space_pages - content->medium.used) {
        return true;
    }
    uint64_t there = extent_map_count(&content->medium, sector / DISK_PAGE_SECTORS, count);
    return count - there <= content->space_pages - content->medium.used;
}

bool disk_content_has_room(const struct disk_content *content, uint32_t pages)
{
    return content->tail - content->head + pages <= content->capacity &&
           content->live + pages <= content->capacity / 2;
}

/* ---- writing -------------------------------------------------------------------------------------------------------------- */

/* The next bytes of a request's data. */
struct source {
    const struct rope *data;
    struct rope_cursor cursor;
};

static struct source source_at(const struct rope *data, uint64_t offset)
{
    return (struct source){data, rope_seek(data, offset)};
}

/* The slot of the shared pages for this digest. */
static struct page *shared_slot(struct disk_content *content, uint64_t digest)
{
    if (content->shared == NULL) {
        content->shared = calloc(SHARED_PAGES, sizeof *content->shared);
        SIM_ASSERT(content->shared != NULL);
    }
    return &content->shared[digest % SHARED_PAGES];
}

/* A page that ends with a new sector. That is how the bitmap of a VHD's block lies on a disk, behind
 * zeroes or an old footer. After scattered writes most of these are alike, so they share their pages. */
static struct page page_ending_with(struct disk_content *content, struct page base,
                                    struct slice slice)
{
    uint8_t bytes[PAGE_BYTES], *sector = bytes + LAST_SECTOR_AT;
    page_copy_out(content->pool, base, 0, LAST_SECTOR_AT, bytes);
    page_copy_out(content->pool, slice.page, slice.offset, DISK_SECTOR_BYTES, sector);
    struct page *shared = shared_slot(content, page_digest(sector, DISK_SECTOR_BYTES) +
                                                   page_digest(bytes, DISK_SECTOR_BYTES) / 2);
    const uint8_t *known = page_literal_bytes(content->pool, *shared);
    if (known == NULL || memcmp(known, bytes, PAGE_BYTES) != 0) {
        page_unref(content->pool, *shared);
        *shared = page_literal(content->pool, bytes, PAGE_BYTES);
    }
    return page_ref(content->pool, *shared);
}

/* A whole page with the part replaced by the source's next bytes; the caller's reference. One page that is written whole stays that page. */
static struct page compose(struct disk_content *content, const struct part *part,
                           struct source *source)
{
    struct slice slice;
    uint32_t length = 0, done = 0;
    uint8_t bytes[PAGE_BYTES];
    (void)rope_read(source->data, &source->cursor, part->length, &slice, 1, &length);
    if (length == PAGE_BYTES) {
        return page_ref(content->pool, slice.page);
    }
    struct page base = disk_content_page(content, part->page);
    if (part->offset == LAST_SECTOR_AT && length == part->length) {
        return page_ending_with(content, base, slice);
    }
    page_copy_out(content->pool, base, 0, PAGE_BYTES, bytes);
    for (;;) {
        SIM_ASSERT(length > 0);
        page_copy_out(content->pool, slice.page, slice.offset, length, bytes + part->offset + done);
        done += length;
        if (done == part->length) {
            return page_literal(content->pool, bytes, PAGE_BYTES);
        }
        (void)rope_read(source->data, &source->cursor, part->length - done, &slice, 1, &length);
    }
}

static void note_before(struct disk_content *content, uint64_t page)
{
    if (SIM_UNLIKELY(content->before != NULL)) {
        struct page seen = disk_content_page(content, page);
        extent_map_put(content->before, page, page_ref(content->pool, seen));
    }
}

static uint8_t sectors_of(const struct part *part)
{
    uint32_t first = part->offset / DISK_SECTOR_BYTES, count = part->length / DISK_SECTOR_BYTES;
    return (uint8_t)(((1u << count) - 1) << first);
}

void disk_content_cache(struct disk_content *content, uint64_t sector, uint64_t sectors,
                        const struct rope *data, uint64_t offset)
{
    struct source source = source_at(data, offset);
    extent_map_allocate(&content->medium, sector / DISK_PAGE_SECTORS, pages_of(sector, sectors));
    while (sectors > 0) {
        struct part part = first_part(sector, sectors);
        uint32_t newest = page_index_get(&content->newest, part.page);
        uint32_t place = (uint32_t)content->tail & (content->capacity - 1);
        struct cached_page *version = &content->cached[place];
        SIM_ASSERT(content->tail - content->head < content->capacity);
        note_before(content, part.page);
        *version = (struct cached_page){
            .page = part.page,
            .data = compose(content, &part, &source),
            .older = newest == SIM_NONE
                         ? CONTENT_NOWHERE
                         : content->tail - ((place - newest) & (content->capacity - 1)),
            .sectors = sectors_of(&part),
            .live = true,
        };
        page_index_set(&content->newest, part.page, place);
        content->live++;
        content->tail++;
        sector += part.length / DISK_SECTOR_BYTES;
        sectors -= part.length / DISK_SECTOR_BYTES;
    }
}

static void advance_head(struct disk_content *content)
{
    while (content->head < content->tail && !cached_at(content, content->head)->live) {
        content->head++;
    }
}

/* This version and all before it (V2). The head stays. */
static void forget_versions(struct disk_content *content, uint64_t position)
{
    struct cached_page *version = version_at(content, position);
    if (version != NULL &&
        page_index_get(&content->newest, version->page) == (position & (content->capacity - 1))) {
        page_index_remove(&content->newest, version->page);
    }
    for (; version != NULL; version = version_at(content, version->older)) {
        forget_version(content, version);
    }
}

static void forget_page(struct disk_content *content, uint64_t page)
{
    uint32_t newest = page_index_get(&content->newest, page);
    if (newest != SIM_NONE) {
        uint32_t last = (uint32_t)(content->tail - 1) & (content->capacity - 1);
        forget_versions(content, content->tail - 1 - ((last - newest) & (content->capacity - 1)));
    }
}

/* V5: these pages are on the medium as they are seen. */
static void forget_uncleared(struct disk_content *content, uint64_t first, uint64_t count)
{
    if (SIM_UNLIKELY(content->uncleared != NULL)) {
        extent_map_set(content->uncleared,
                       (struct extent){.first = first, .count = count, .shape = EXTENT_HOLE});
    }
}

void disk_content_write(struct disk_content *content, uint64_t sector, uint64_t sectors,
                        const struct rope *data, uint64_t offset)
{
    struct source source = source_at(data, offset);
    while (sectors > 0) {
        struct part part = first_part(sector, sectors);
        note_before(content, part.page);
        struct page page = compose(content, &part, &source);
        forget_page(content, part.page);
        extent_map_put(&content->medium, part.page, page);
        forget_uncleared(content, part.page, 1);
        sector += part.length / DISK_SECTOR_BYTES;
        sectors -= part.length / DISK_SECTOR_BYTES;
    }
    advance_head(content);
}

void disk_content_write_back(struct disk_content *content, uint64_t first, uint32_t count)
{
    for (uint64_t at = first; at < first + count; at++) {
        const struct cached_page *version = version_at(content, at);
        if (version != NULL) {
            uint64_t page = version->page;
            struct page data = page_ref(content->pool, version->data);
            forget_versions(content, at);
            extent_map_put(&content->medium, page, data);
            forget_uncleared(content, page, 1);
        }
    }
    advance_head(content);
}

bool disk_content_has_cached(const struct disk_content *content, uint64_t first, uint32_t count)
{
    uint64_t at = first;
    while (at < first + count && version_at(content, at) == NULL) {
        at++;
    }
    return at < first + count;
}

static void clear_sectors(struct disk_content *content, uint64_t page, uint32_t first,
                          uint32_t count)
{
    uint8_t bytes[PAGE_BYTES];
    page_copy_out(content->pool, disk_content_page(content, page), 0, PAGE_BYTES, bytes);
    memset(bytes + first * DISK_SECTOR_BYTES, 0, count * DISK_SECTOR_BYTES);
    forget_page(content, page);
    extent_map_put(&content->medium, page, page_literal(content->pool, bytes, PAGE_BYTES));
}

/* Whole pages. */
static void clear_pages(struct disk_content *content, uint64_t first, uint64_t count,
                        bool allocated)
{
    if (count > content->newest.count) {
        for (uint64_t at = content->head; at < content->tail; at++) {
            const struct cached_page *version = cached_at(content, at);
            if (version->live && version->page - first < count) {
                forget_page(content, version->page);
            }
        }
    } else {
        for (uint64_t i = 0; i < count; i++) {
            forget_page(content, first + i);
        }
    }
    extent_map_set(&content->medium,
                   (struct extent){.first = first,
                                   .count = count,
                                   .shape = allocated ? EXTENT_SAME : EXTENT_HOLE});
}

static void clear(struct disk_content *content, uint64_t sector, uint64_t sectors, bool allocated)
{
    uint64_t end = sector + sectors;
    while (sector < end) {
        uint32_t skipped = (uint32_t)(sector % DISK_PAGE_SECTORS);
        uint64_t page = sector / DISK_PAGE_SECTORS, left = end - sector, count;
        if (skipped == 0 && (left >= DISK_PAGE_SECTORS || end == content->sectors)) {
            count = end == content->sectors ? pages_of(sector, left) : left / DISK_PAGE_SECTORS;
            clear_pages(content, page, count, allocated);
            sector += count * DISK_PAGE_SECTORS;
        } else {
            count = DISK_PAGE_SECTORS - skipped < left ? DISK_PAGE_SECTORS - skipped : left;
            if (extent_map_has(&content->medium, page)) {
                clear_sectors(content, page, skipped, (uint32_t)count);
            } else if (allocated) {
                extent_map_allocate(&content->medium, page, 1); /* it reads as zeroes already */
            }
            sector += count;
        }
    }
    advance_head(content);
}

void disk_content_clear(struct disk_content *content, uint64_t sector, uint64_t sectors,
                        bool allocated)
{
    clear(content, sector, sectors, allocated);
    forget_uncleared(content, sector / DISK_PAGE_SECTORS, pages_of(sector, sectors));
}

/* Cached writes to the range go to the medium first, for a flush may be waiting for them. */
void disk_content_cache_clear(struct disk_content *content, uint64_t sector, uint64_t sectors,
                              bool allocated)
{
    uint64_t first = sector / DISK_PAGE_SECTORS, count = pages_of(sector, sectors);
    for (uint64_t at = content->head; at < content->tail; at++) {
        const struct cached_page *version = version_at(content, at);
        if (version != NULL && version->page - first < count) {
            disk_content_write_back(content, at, 1);
        }
    }
    if (extent_map_count(&content->medium, first, count) > 0) {
        if (content->uncleared == NULL) {
            content->uncleared = malloc(sizeof *content->uncleared);
            SIM_ASSERT(content->uncleared != NULL);
            extent_map_init(content->uncleared, content->pool);
        }
        extent_map_overlay(content->uncleared, first, &content->medium, first, count);
    }
    clear(content, sector, sectors, allocated);
}

void disk_content_commit_clears(struct disk_content *content)
{
    if (content->uncleared != NULL) {
        extent_map_close(content->uncleared);
        free(content->uncleared);
        content->uncleared = NULL;
    }
}

/* ---- comparing ------------------------------------------------------------------------------------------------------------ */

bool disk_content_equals(const struct disk_content *content, uint64_t sector, uint64_t sectors,
                         const struct rope *data)
{
    for (uint64_t offset = 0; sectors > 0;) {
        struct part part = first_part(sector, sectors);
        uint8_t ours[PAGE_BYTES], theirs[PAGE_BYTES];
        page_copy_out(content->pool, disk_content_page(content, part.page), part.offset,
                      part.length, ours);
        rope_copy_out(data, content->pool, offset, part.length, theirs);
        if (memcmp(ours, theirs, part.length) != 0) {
            return false;
        }
        offset += part.length;
        sector += part.length / DISK_SECTOR_BYTES;
        sectors -= part.length / DISK_SECTOR_BYTES;
    }
    return true;
}

void disk_content_check(const struct disk_content *content)
{
    uint32_t live = 0;
    extent_map_check(&content->medium);
    page_index_check(&content->newest);
    SIM_ASSERT(content->tail - content->head <= content->capacity);
    SIM_ASSERT(content->medium.used <= content->space_pages);
    for (uint64_t at = content->head; at < content->tail; at++) {
        const struct cached_page *version = cached_at(content, at);
        if (version->live) {
            live++;
            SIM_ASSERT(version->sectors != 0);
            SIM_ASSERT(page_index_get(&content->newest, version->page) != SIM_NONE);
            SIM_ASSERT(extent_map_has(&content->medium, version->page));
        }
    }
    SIM_ASSERT(live == content->live);
    SIM_ASSERT(content->newest.count <= live);
    SIM_ASSERT(live == 0 || cached_at(content, content->head)->live);
}
