#include "sim/kernel/large_pages.h"

#include <limits.h>
#include <malloc.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#if defined(__GLIBC__) && (__GLIBC__ > 2 || __GLIBC_MINOR__ >= 33)

#ifndef MADV_COLLAPSE
#define MADV_COLLAPSE 25 /* since Linux 6.1 */
#endif

#define HEAP_BYTES_MIN (4 * LARGE_PAGE_BYTES)
#define ROOM_BYTES     (8 * LARGE_PAGE_BYTES)
#define GAP_BYTES_MAX  ((size_t)256 << 10)
#define GAP_BYTES_MIN  ((size_t)16 << 10)

static size_t taken_bytes;
static void *volatile filler; /* Receives allocations that are leaked on purpose. */

/* Uses up the large free blocks below `border`, because they are on small pages shared with the
 * parent. */
static void fill_gaps(uintptr_t border)
{
    for (size_t bytes = GAP_BYTES_MAX; bytes >= GAP_BYTES_MIN; bytes /= 4) {
        do {
            filler = malloc(bytes);
        } while (filler != NULL && (uintptr_t)filler < border);
        free(filler);
    }
}

void large_pages_begin_heap(void)
{
    if (mallopt(M_TRIM_THRESHOLD, INT_MAX) != 1 || mallopt(M_MMAP_THRESHOLD, 2 * ROOM_BYTES) != 1) {
        return; /* another allocator, such as that of a sanitizer */
    }
    char *room = malloc(ROOM_BYTES);
    uintptr_t start = (uintptr_t)room;
    (void)mallopt(M_MMAP_THRESHOLD, LARGE_PAGE_BYTES);
    if (start == 0 || start > (uintptr_t)sbrk(0)) {
        free(room);
        return;
    }
    size_t skipped = LARGE_PAGE_BYTES - start % LARGE_PAGE_BYTES;
    (void)madvise(room + skipped, ROOM_BYTES - LARGE_PAGE_BYTES, MADV_HUGEPAGE);
    filler = realloc(room, skipped); /* gives the rest back to the top of the heap */
    fill_gaps(start);
    taken_bytes = mallinfo2().arena;
}

void large_pages_take_heap(void)
{
    static const char *seen_top;
    char *top = sbrk(0);
    if (top == seen_top) {
        return;
    }
    seen_top = top;
    size_t bytes = mallinfo2().arena;
    if (bytes < HEAP_BYTES_MIN) {
        return;
    }
    /* Left to itself, the library takes ever larger arrays into the heap, where they leave holes. */
    (void)mallopt(M_MMAP_THRESHOLD, LARGE_PAGE_BYTES);
    taken_bytes = taken_bytes < bytes ? taken_bytes : bytes;
    /* Starts at the large page in which the last call ended, because that call moved only whole
     * pages. */
    char *first = top - (bytes - taken_bytes);
    size_t into = (uintptr_t)first % LARGE_PAGE_BYTES;
    first = taken_bytes > into ? first - into : first + (LARGE_PAGE_BYTES - into);
    char *end = top - (uintptr_t)top % LARGE_PAGE_BYTES;
    if (first < end) {
        (void)madvise(first, (size_t)(end - first), MADV_COLLAPSE);
    }
    taken_bytes = bytes;
}

void large_pages_collapse(uint8_t *from, const uint8_t *to)
{
    from += -(uintptr_t)from % LARGE_PAGE_BYTES;
    if (from < to) {
        (void)madvise(from, (size_t)(to - from) / LARGE_PAGE_BYTES * LARGE_PAGE_BYTES,
                      MADV_COLLAPSE);
    }
}

#else

void large_pages_collapse(uint8_t *from, const uint8_t *to)
{
    (void)from, (void)to;
}

void large_pages_begin_heap(void)
{
}

void large_pages_take_heap(void)
{
}

#endif
