/* tests/lib/vhdx/file.h - a sparse file in memory that can lose power.
 *
 * Pages are immutable, so copying a file copies only page pointers. Pages are allocated on a
 * stack, and freed in bulk by test_pages_release. */
#ifndef ORRERY_TESTS_VHDX_FILE_H
#define ORRERY_TESTS_VHDX_FILE_H

#include "san/vhd/vhd.h"

#define TEST_MIB       (UINT64_C(1) << 20)
#define TEST_DATA_MARK 0xd7 /* The first byte of each sector of user data. */

struct test_version {
    const uint8_t **pages; /* A NULL entry is a hole. */
    uint64_t bytes;
};
struct test_file {
    struct test_version now, flushed;
    uint64_t capacity;
    uint32_t changes;
    /* Counts requests down; the request that brings it to 0 fails. 0 means no failure. */
    uint32_t fails_in;
    void (*changed)(void *context);
    void *context;
};

/* Which of the changes since the last flush survive a power loss. */
enum test_loss {
    TEST_KEEPS_ALL,
    TEST_LOSES_DATA,    /* Pages with user data are lost, and all other pages survive. */
    TEST_KEEPS_PAGES,   /* A random subset of the pages survives. */
    TEST_KEEPS_SECTORS, /* A random subset of the sectors survives. */
    TEST_GARBLES,       /* The changes survive, but some changed metadata sectors are corrupted. */
    TEST_LOSSES
};

uint64_t test_draw(uint64_t *seed, uint64_t below);
/* Returns a mark of the page stack for test_pages_release. */
void *test_pages_mark(void);
/* Frees all pages that were allocated since the mark. */
void test_pages_release(void *mark);

void test_file_init(struct test_file *file, uint64_t capacity);
void test_file_free(struct test_file *file);
/* Returns the interface through which the VHD code accesses the file. */
struct vhd_file test_file_view(struct test_file *file);
/* Initializes `out` as a copy of the file in the state that a power loss now would leave. */
void test_file_crash(const struct test_file *file, enum test_loss loss, uint64_t *seed,
                     struct test_file *out);
/* test_file_get and test_file_put access the file's bytes directly, without a disk request. The
 * range must be within the capacity. */
void test_file_get(const struct test_file *file, uint64_t at, uint8_t *out, uint64_t length);
void test_file_put(struct test_file *file, uint64_t at, const uint8_t *bytes, uint64_t length);

#endif
