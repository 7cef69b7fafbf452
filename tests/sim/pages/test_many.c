/* Tests that the batch calls for pages and slices give the same results as a loop over the
 * single-item calls. */
#include "sim/crc32c.h"
#include "sim/pages/page_map.h"
#include "sim/pages/page_run.h"
#include "sim/pages/rope.h"
#include "sim/pages/state.h"
#include "tests/lib/random.h"

#include <criterion/criterion.h>
#include <string.h>

enum { WORD = 64, MAP_PAGES = 1024, ROUNDS = 400 };

/* Fills `out` with a run of pattern pages. Occasionally mixes in zero pages, other patterns and
 * `literal`. */
static void draw_pages(uint64_t *state, uint64_t first, struct page literal, struct page out[WORD])
{
    bool mixed = random_below(state, 8) == 0;
    for (uint64_t i = 0; i < WORD; i++) {
        const struct page kinds[] = {page_pattern(PAGE_RANDOM, 230 + first + i), page_zero(),
                                     page_pattern(PAGE_COMPRESSIBLE, i), literal};
        out[i] = kinds[mixed ? random_below(state, 4) : 0];
    }
}

static struct page new_literal(struct page_pool *pool, uint64_t *state)
{
    uint8_t bytes[PAGE_BYTES];
    random_fill(state, bytes, sizeof bytes);
    return page_literal(pool, bytes, sizeof bytes);
}

static void close_pool(struct page_pool *pool, struct page literal)
{
    page_unref(pool, literal);
    cr_expect_eq(page_pool_live(pool), 0);
    page_pool_close(pool);
}

Test(many, words_of_a_map_and_their_crc)
{
    struct page_pool *pool = page_pool_new();
    uint64_t state = 1;
    struct page literal = new_literal(pool, &state), pages[WORD], got[WORD];
    struct page_map map, twin;
    page_map_init(&map, pool, MAP_PAGES);
    page_map_init(&twin, pool, MAP_PAGES);

    for (uint64_t round = 0; round < ROUNDS; round++) {
        uint64_t first = round * WORD % MAP_PAGES;
        uint64_t bits =
            random_below(&state, 8) == 0 ? random_below(&state, UINT64_MAX) : UINT64_MAX;
        uint32_t count = 0, crc = 7;
        if (round % 48 == 0) {
            page_map_clear(&map, 0, MAP_PAGES);
            page_map_clear(&twin, 0, MAP_PAGES);
        }

        draw_pages(&state, first, literal, pages);
        page_map_put_word(&map, first, bits, pages);
        for (uint64_t left = bits; left != 0; left &= left - 1, count++) {
            page_map_put(&twin, first + (uint64_t)__builtin_ctzll(left),
                         page_ref(pool, pages[count]));
            crc = crc32c_concat(crc, page_crc32c(pool, pages[count]), PAGE_BYTES);
        }

        uint32_t different = 0;
        for (uint64_t i = 0; i < MAP_PAGES; i++) {
            different += page_map_get(&map, i).v != page_map_get(&twin, i).v;
        }
        cr_assert_eq(different, 0);
        cr_assert_eq(page_map_get_word(&map, first, bits, got), count);
        cr_assert_eq(page_crc32c_many(pool, 7, got, count), crc);
        page_map_check(&map);
    }

    page_map_close(&map);
    page_map_close(&twin);
    close_pool(pool, literal);
}

/* Takes up to `length` bytes from `rope` in one batch and from `twin` page by page, and checks
 * that the slices match. */
static void expect_same_taken(struct page_pool *pool, struct rope *rope, struct rope *twin,
                              uint64_t length)
{
    struct slice slices[WORD];
    uint32_t count = rope_take_many(rope, pool, length, slices, WORD), different = 0, pages = 0;
    for (uint32_t i = 0; i < count; i++) {
        for (; slices[i].length > 0; pages++) {
            struct slice got = slice_cut_page(&slices[i]), one = rope_take(twin, pool, length);
            different +=
                one.page.v != got.page.v || one.offset != got.offset || one.length != got.length;
            length -= one.length;
            page_unref(pool, one.page);
            page_unref(pool, got.page);
        }
    }
    cr_assert(different == 0 && pages <= WORD && (length == 0 || pages == WORD));
}

Test(many, slices_go_from_rope_to_rope)
{
    struct page_pool *pool = page_pool_new();
    uint64_t state = 2, unmoved = 0;
    struct page literal = new_literal(pool, &state), pages[WORD];
    struct rope from = {0}, to = {0}, twin = {0};
    struct rope_cursor cursor = {0};

    for (uint64_t round = 0; round < ROUNDS; round++) {
        struct slice slices[WORD];
        uint32_t count = 1 + (uint32_t)random_below(&state, WORD);
        draw_pages(&state, round, literal, pages);
        for (uint32_t i = 0; i < count; i++) {
            uint32_t offset = (uint32_t)random_below(&state, 2) * 2048;
            slices[i] = (struct slice){page_ref(pool, pages[i / 2]), offset, 2048};
            page_ref(pool, slices[i].page);
            rope_push(&twin, pool, slices[i]);
            unmoved += slices[i].length;
        }
        rope_push_many(&from, pool, slices, count);

        uint64_t moved = round % 4 == 0 ? unmoved : 1 + random_below(&state, unmoved);
        rope_push_from(&to, pool, &from, &cursor, moved);
        unmoved -= moved;
        rope_drop(&from, pool, (from.bytes - unmoved) / (1 + round % 3));

        rope_check(&from, pool);
        rope_check(&to, pool);
        expect_same_taken(pool, &to, &twin, 1 + random_below(&state, to.bytes));
    }

    rope_close(&from, pool);
    rope_close(&to, pool);
    rope_close(&twin, pool);
    close_pool(pool, literal);
}

/* Appends the same pages to `rope` as runs and to `twin` one by one. */
static void push_runs(struct page_pool *pool, const struct page pages[WORD], struct rope *rope,
                      struct rope *twin)
{
    for (uint32_t i = 0, count = 0; i < WORD; i += count) {
        count = page_run_length(&pages[i], WORD - i);
        rope_push_run(rope, pool, (struct slice){page_ref(pool, pages[i]), 0, count * PAGE_BYTES});
        for (uint32_t k = i; k < i + count; k++) {
            rope_push(twin, pool, (struct slice){page_ref(pool, pages[k]), 0, PAGE_BYTES});
        }
    }
}

/* Copies bytes between ropes, either slice by slice as a frame does, or in one call as a train
 * does. */
static void move_bytes(struct page_pool *pool, struct rope *to, const struct rope *from,
                       struct rope_cursor *cursor, uint32_t length, bool as_frame)
{
    struct slice slices[2 * WORD];
    if (!as_frame) {
        rope_push_from(to, pool, from, cursor, length);
        return;
    }
    uint32_t count = rope_read(from, cursor, length, slices, 2 * WORD, &length);
    for (uint32_t i = 0; i < count; i++) {
        page_ref(pool, slices[i].page);
        rope_push(to, pool, slices[i]);
    }
}

static void expect_same_saved(struct page_pool *pool, const struct rope *rope,
                              const struct rope *twin)
{
    struct state_writer a, b;
    state_writer_init(&a);
    state_writer_init(&b);
    state_put_rope(&a, rope, pool);
    state_put_rope(&b, twin, pool);
    cr_assert(a.length == b.length && memcmp(a.bytes, b.bytes, a.length) == 0);
    state_writer_close(&a);
    state_writer_close(&b);
}

Test(many, runs_come_out_as_their_pages_whatever_the_cuts)
{
    struct page_pool *pool = page_pool_new();
    uint64_t state = 3;
    struct page literal = new_literal(pool, &state), pages[WORD];
    struct rope from = {0}, to = {0}, twin = {0};
    struct rope_cursor cursor = {0};

    for (uint64_t round = 0; round < ROUNDS; round++) {
        draw_pages(&state, round * WORD, literal, pages);
        push_runs(pool, pages, &from, &twin);
        while (from.bytes > 0) {
            uint64_t length =
                random_below(&state, 2) ? PAGE_BYTES : random_below(&state, 60000) + 1;
            length = length < from.bytes ? length : from.bytes;
            move_bytes(pool, &to, &from, &cursor, (uint32_t)length, random_below(&state, 3) == 0);
            rope_drop(&from, pool, length);
            rope_check(&from, pool);
            rope_check(&to, pool);
        }

        expect_same_saved(pool, &to, &twin);
        uint64_t begun = to.bytes % PAGE_BYTES;
        cr_assert_eq(rope_whole_pages(&to, rope_seek(&to, 0), UINT32_MAX),
                     begun == 0 ? to.bytes / PAGE_BYTES : 0);
        cr_assert_eq(rope_whole_pages(&to, rope_seek(&to, begun), 60), 60);
        while (to.bytes > UINT64_C(8) * PAGE_BYTES) {
            expect_same_taken(pool, &to, &twin, 1 + random_below(&state, to.bytes));
        }
    }

    rope_close(&from, pool);
    rope_close(&to, pool);
    rope_close(&twin, pool);
    close_pool(pool, literal);
}

/* Incrementing the last pattern's handle wraps around to the zero page and the literals, which
 * must not join the run. */
Test(many, a_run_holds_patterns_only)
{
    const struct page pages[] = {{UINT64_MAX - 1}, {UINT64_MAX}, {0}, {1}, {2}};
    for (uint32_t i = 1; i < 5; i++) {
        cr_expect_eq(page_run_length(&pages[i], 5 - i), 1);
    }
    cr_expect_leq(page_run_length(pages, 5), 2);
}

/* The runs cross the end of a row, where more than the lowest byte of the pattern number
 * changes. */
Test(many, the_crc_of_rows_with_one_page_out_of_line)
{
    struct page_pool *pool = page_pool_new();
    for (uint64_t round = 0; round < ROUNDS; round++) {
        struct page pages[WORD];
        uint32_t crc = 7;
        for (uint64_t i = 0; i < WORD; i++) {
            uint64_t number =
                (1u << 24) - round % 19 * 4 + i + ((uint64_t)(i == round % 71) << round % 41);
            pages[i] = page_pattern(round % 2 ? PAGE_RANDOM : PAGE_COMPRESSIBLE, number);
            crc = crc32c_concat(crc, page_crc32c(pool, pages[i]), PAGE_BYTES);
        }
        cr_assert_eq(page_crc32c_many(pool, 7, pages, WORD), crc);
    }
    page_pool_close(pool);
}
