/* tests/lib/vhdx/file.c - a sparse file in memory that can lose power. */
#include "tests/lib/vhdx/file.h"

#include "san/scsi/scsi_device.h"
#include "sim/assert.h"

#include <stdlib.h>
#include <string.h>

#define PAGE   4096u
#define SECTOR 512u

struct stacked {
    struct stacked *below;
    uint8_t bytes[PAGE];
};
static struct stacked *top;
static const uint8_t hole[PAGE];

uint64_t test_draw(uint64_t *seed, uint64_t below)
{
    *seed = *seed * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (*seed >> 24) % below;
}

void *test_pages_mark(void)
{
    return top;
}

void test_pages_release(void *mark)
{
    while (top != mark) {
        struct stacked *below = top->below;
        free(top);
        top = below;
    }
}

static const uint8_t *bytes_of(const uint8_t *page)
{
    return page != NULL ? page : hole;
}

static uint8_t *copy_page(const uint8_t *page)
{
    struct stacked *copy = malloc(sizeof *copy);
    SIM_ASSERT(copy != NULL);
    copy->below = top;
    top = copy;
    return memcpy(copy->bytes, bytes_of(page), PAGE);
}

/* Returns how many of the `length` bytes from `at` are in the same page as `at`. */
static uint64_t within_page(uint64_t at, uint64_t length)
{
    return length < PAGE - at % PAGE ? length : PAGE - at % PAGE;
}

void test_file_init(struct test_file *file, uint64_t capacity)
{
    *file = (struct test_file){.now.pages = calloc(capacity / PAGE, sizeof(uint8_t *)),
                               .flushed.pages = calloc(capacity / PAGE, sizeof(uint8_t *)),
                               .capacity = capacity};
    SIM_ASSERT(file->now.pages != NULL && file->flushed.pages != NULL);
}

void test_file_free(struct test_file *file)
{
    free(file->now.pages);
    free(file->flushed.pages);
}

void test_file_get(const struct test_file *file, uint64_t at, uint8_t *out, uint64_t length)
{
    for (uint64_t part = 0; length > 0; at += part, out += part, length -= part) {
        part = within_page(at, length);
        memcpy(out, bytes_of(file->now.pages[at / PAGE]) + at % PAGE, part);
    }
}

void test_file_put(struct test_file *file, uint64_t at, const uint8_t *bytes, uint64_t length)
{
    for (uint64_t part = 0; length > 0; at += part, bytes += part, length -= part) {
        uint8_t *page = copy_page(file->now.pages[at / PAGE]);
        part = within_page(at, length);
        memcpy(page + at % PAGE, bytes, part);
        file->now.pages[at / PAGE] = page;
    }
}

static void clear(struct test_file *file, uint64_t at, uint64_t length)
{
    for (uint64_t part = 0; length > 0; at += part, length -= part) {
        part = within_page(at, length);
        if (part == PAGE) {
            file->now.pages[at / PAGE] = NULL;
        } else {
            test_file_put(file, at, hole, part);
        }
    }
}

static void flush(struct test_file *file)
{
    memcpy(file->flushed.pages, file->now.pages, file->capacity / PAGE * sizeof(uint8_t *));
    file->flushed.bytes = file->now.bytes;
}

/* ---- as a medium ---- */

static enum rt_error end_change(struct test_file *file)
{
    file->changes++;
    if (file->changed != NULL) {
        file->changed(file->context);
    }
    return RT_OK;
}

static bool fails(struct test_file *file)
{
    return file->fails_in > 0 && --file->fails_in == 0;
}

static enum rt_error read_pages(struct rt *rt, const struct test_file *file,
                                struct rt_disk_request *request)
{
    enum rt_error err = RT_OK;
    uint64_t at = request->sector * SECTOR, length = request->sectors * SECTOR;
    for (uint64_t part = 0; err == RT_OK && length > 0; at += part, length -= part) {
        struct rt_slice slice = {.offset = (uint32_t)(at % PAGE),
                                 .length = (uint32_t)within_page(at, length)};
        part = slice.length;
        slice.bytes = bytes_of(file->now.pages[at / PAGE]);
        err = scsi_slices_add(rt, &request->slices, slice);
    }
    return err;
}

static void write_pages(struct rt *rt, struct test_file *file,
                        const struct rt_disk_request *request)
{
    uint8_t *bytes = malloc(request->sectors * SECTOR);
    SIM_ASSERT(bytes != NULL);
    scsi_slices_bytes(rt, &request->slices, 0, (uint32_t)request->sectors * SECTOR, bytes);
    test_file_put(file, request->sector * SECTOR, bytes, request->sectors * SECTOR);
    free(bytes);
}

static void tell_status(const struct test_file *file, struct rt_disk_request *request)
{
    uint64_t at = request->sector * SECTOR, end = at + request->sectors * SECTOR;
    request->allocated = file->now.pages[at / PAGE] != NULL;
    while (at < end && (file->now.pages[at / PAGE] != NULL) == request->allocated) {
        at += within_page(at, end - at);
    }
    request->allocated_sectors = at / SECTOR - request->sector;
}

static enum rt_error run(struct rt *rt, void *context, struct rt_disk_request *request,
                         rt_time deadline)
{
    struct test_file *file = context;
    uint64_t at = request->sector * SECTOR, length = request->sectors * SECTOR;
    (void)deadline;
    SIM_ASSERT(at + length <= file->now.bytes);
    if (fails(file)) {
        return RT_MEDIUM;
    }
    switch (request->op) {
    case RT_DISK_READ:
        return read_pages(rt, file, request);
    case RT_DISK_BLOCK_STATUS:
        tell_status(file, request);
        return RT_OK;
    case RT_DISK_FLUSH:
        flush(file);
        return RT_OK;
    case RT_DISK_WRITE:
        write_pages(rt, file, request);
        break;
    default:
        clear(file, at, length);
    }
    for (uint64_t page = at / PAGE; request->fua && page * PAGE < at + length; page++) {
        file->flushed.pages[page] = file->now.pages[page];
    }
    return end_change(file);
}

static enum rt_error resize(struct rt *rt, void *context, uint64_t bytes, rt_time deadline)
{
    struct test_file *file = context;
    (void)rt, (void)deadline;
    if (fails(file) || bytes > file->capacity) {
        return RT_NO_SPACE;
    }
    clear(file, bytes, bytes < file->now.bytes ? file->now.bytes - bytes : 0);
    file->now.bytes = bytes;
    return end_change(file);
}

struct vhd_file test_file_view(struct test_file *file)
{
    return (struct vhd_file){
        .medium = {.run = run, .context = file, .block_bytes = SECTOR, .thin = true},
        .bytes = file->now.bytes,
        .resize = resize,
        .is_sparse = true};
}

/* ---- losing power ---- */

static bool has_data(const uint8_t *page)
{
    bool is_found = false;
    for (uint32_t at = 0; at < PAGE; at += SECTOR) {
        is_found |= bytes_of(page)[at] == TEST_DATA_MARK;
    }
    return is_found;
}

/* Returns a copy of `after` in which random sectors revert to `before` or, with `garbles`,
 * random changed metadata sectors are corrupted. */
static const uint8_t *mix(const uint8_t *before, const uint8_t *after, bool garbles, uint64_t *seed)
{
    uint8_t *page = copy_page(after);
    for (uint32_t at = 0; at < PAGE; at += SECTOR) {
        bool is_structure = page[at] != TEST_DATA_MARK && memcmp(page + at, hole, SECTOR) != 0 &&
                            memcmp(page + at, bytes_of(before) + at, SECTOR) != 0;
        if (!garbles && test_draw(seed, 2) == 0) {
            memcpy(page + at, bytes_of(before) + at, SECTOR);
        } else if (garbles && is_structure && test_draw(seed, 3) == 0) {
            memset(page + at + 8, 0x5e, 32);
        }
    }
    return page;
}

void test_file_crash(const struct test_file *file, enum test_loss loss, uint64_t *seed,
                     struct test_file *out)
{
    test_file_init(out, file->capacity);
    out->now.bytes =
        loss <= TEST_LOSES_DATA || test_draw(seed, 2) == 0 ? file->now.bytes : file->flushed.bytes;
    for (uint64_t i = 0; i * PAGE < out->now.bytes; i++) {
        const uint8_t *before = file->flushed.pages[i], *after = file->now.pages[i];
        if (before == after || loss == TEST_KEEPS_ALL) {
            out->now.pages[i] = after;
        } else if (loss == TEST_LOSES_DATA) {
            out->now.pages[i] = has_data(after) ? before : after;
        } else if (loss == TEST_KEEPS_PAGES) {
            out->now.pages[i] = test_draw(seed, 2) == 0 ? before : after;
        } else {
            out->now.pages[i] = mix(before, after, loss == TEST_GARBLES, seed);
        }
    }
    flush(out);
}
