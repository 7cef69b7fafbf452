/* What forks note in the log of hints, and what their parent translates from it. */
#include "cpu/x86/translator/jit_block.h"
#include "cpu/x86/translator/jit_gates.h"
#include "cpu/x86/translator/jit_hints.h"
#include "cpu/x86/x86.h"

#include <criterion/criterion.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define CALLER_AT UINT64_C(0x400000)
#define CALLEE_AT UINT64_C(0x401000)
#define CROSSING  (MMU_PAGE_BYTES - 2)

static struct jit_cache *cache;
static struct jit_hints *hints;

static void set_up(void)
{
    cache = jit_cache_new();
    hints = jit_hints_new();
    cr_assert(cache != NULL && hints != NULL);
    jit_gates_emit(cache, NULL);
}

TestSuite(hints, .init = set_up);

/* Returns the cache's page for this address. Its code is a jump to the start of the next page, then
 * returns, and at last an instruction that crosses into the next page. */
static uint16_t page_at(uint64_t linear)
{
    uint8_t bytes[MMU_PAGE_BYTES];
    memset(bytes, 0xc3, sizeof bytes);
    memcpy(bytes, (uint8_t[]){0xe9, 0xfb, 0x0f, 0x00, 0x00}, 5);
    bytes[CROSSING] = 0xb8;

    /* The cache has a list of the pages with equal bytes. This byte never runs, and keeps those short. */
    bytes[MMU_PAGE_BYTES / 2] = (uint8_t)(linear / MMU_PAGE_BYTES / 128);
    return (uint16_t)jit_cache_page(cache, jit_cache_content(cache, bytes), linear, X86_HAS_64);
}

static struct jit_key key_at(uint64_t linear, enum jit_entry_kind kind)
{
    const uint16_t offset = linear % MMU_PAGE_BYTES;
    return (struct jit_key){page_at(linear - offset), offset, kind};
}

/* Starts `count` forks at once, each of which calls `note` with its number, and waits for them. */
static void in_forks(uint32_t count, void (*note)(uint32_t number))
{
    for (uint32_t number = 0; number < count; number++) {
        const pid_t child = fork();
        cr_assert_geq(child, 0);
        if (child == 0) {
            jit_hints_begin_fork(hints);
            note(number);
            _exit(0);
        }
    }
    for (uint32_t i = 0; i < count; i++) {
        int status = 1;
        cr_assert(wait(&status) > 0 && status == 0);
    }
}

/* Notes the caller and its jump, twice. The pages have another index in each fork. */
static void note_jump(uint32_t number)
{
    for (uint64_t i = 0; i <= number; i++) {
        (void)page_at(i * MMU_PAGE_BYTES);
    }
    for (int turn = 0; turn < 2; turn++) {
        jit_hints_note(hints, cache, 0, key_at(CALLER_AT, JIT_NEAR), NULL);
        jit_hints_note(hints, cache, page_at(CALLER_AT), key_at(CALLEE_AT, JIT_FAR), NULL);
    }
}

static uint32_t linked_jumps(void)
{
    uint32_t count = 0;
    for (uint32_t i = 1; i < cache->exit_count; i++) {
        const struct jit_exit *exit = &cache->exits[i];
        count += exit->kind == JIT_EXIT_FAR && jit_block_is_linked(cache, exit);
    }
    return count;
}

static void expect_linked_jump(void)
{
    cr_assert(jit_hints_take(hints, cache));
    cr_expect_not_null(jit_cache_find(cache, key_at(CALLER_AT, JIT_NEAR)));
    cr_expect_not_null(jit_cache_find(cache, key_at(CALLEE_AT, JIT_FAR)));
    cr_expect_eq(linked_jumps(), 1);
}

Test(hints, code_of_one_fork_stays_out)
{
    note_jump(0);
    in_forks(1, note_jump);
    cr_assert(jit_hints_take(hints, cache));
    cr_expect_eq(cache->entry_count, 1);
}

Test(hints, code_of_two_forks_is_translated_and_linked_also_after_a_clearing)
{
    in_forks(1, note_jump);
    in_forks(1, note_jump);
    expect_linked_jump();
    jit_cache_clear(cache);
    (void)page_at(0);
    expect_linked_jump();
}

static void note_crossing(uint32_t number)
{
    (void)number;
    static const uint8_t next_page[MMU_PAGE_BYTES];
    jit_hints_note(hints, cache, 0, key_at(CALLER_AT + CROSSING, JIT_NEAR), next_page);
}

Test(hints, an_instruction_that_crosses_pages_is_translated)
{
    in_forks(1, note_crossing);
    in_forks(1, note_crossing);
    cr_assert(jit_hints_take(hints, cache));
    cr_expect_not_null(jit_cache_find(cache, key_at(CALLER_AT + CROSSING, JIT_NEAR)));
}

/* Notes more pages than the log and the cache have room for, a third of them in each round. */
static uint64_t round_number;
static void note_many_pages(uint32_t number)
{
    (void)number;
    for (uint64_t i = round_number; i < JIT_PAGES + 3000; i += 3) {
        jit_hints_note(hints, cache, 0, key_at((i * MMU_PAGE_BYTES) + 5, JIT_NEAR), NULL);
    }
}

Test(hints, forks_that_write_at_once_fill_the_log_and_leave_room_in_the_cache)
{
    for (round_number = 0; round_number < 3; round_number++) {
        in_forks(4, note_many_pages);
    }
    cr_expect_not(jit_hints_take(hints, cache));
    cr_expect_geq(cache->entry_count, JIT_PAGES / 2);
    cr_expect_leq(cache->page_count, (JIT_PAGES / 3 * 2) + 2);
}
