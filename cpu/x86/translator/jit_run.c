#include "cpu/x86/translator/jit_run.h"

#include "cpu/x86/translator/jit_block.h"
#include "cpu/x86/translator/jit_gates.h"
#include "cpu/x86/translator/jit_hints.h"
#include "cpu/x86/translator/jit_instructions.h"
#include "cpu/x86/translator/translator.h"
#include "cpu/x86/x86_descriptor.h"
#include "cpu/x86/x86_svm.h"
#include "cpu/x86/x86_vex.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <stdlib.h>
#if defined(__x86_64__)
#include <cpuid.h>
#endif

/* A place that matches no TLB entry, because no VM has its frame. */
#define NO_PLACE (GUEST_PLACE_NONE >> 1)

/* The first VERSIONS_FREE contents of a frame are translated at once. The next waits
 * WAIT_CYCLES, and the wait doubles up to VERSIONS_MAX (U3). */
#define VERSIONS_FREE 2u
#define VERSIONS_MAX  14u
#define WAIT_CYCLES   UINT64_C(50000)

/* A loop with more exits to plain functions than these parses each again at every turn. */
#define PARSED 4096u

/* The use of the host's stack up to which a budget is renewed in place. */
#define SHALLOW_BYTES 8192U

static enum x86_translation chosen;
static uint64_t hidden_features;
static struct jit_cache *cache;
static struct jit_hints *hints; /* NULL unless forks share what they run. */

/* A cache of the parsed instructions of exits to plain functions, hashed by exit number. */
static struct parsed {
    const struct jit_exit *exit;
    struct x86_instruction instruction;
} parsed[PARSED];

static struct jit_processor *processor_of(struct x86 *cpu)
{
    return (struct jit_processor *)cpu;
}

/* ---- which page of the cache a frame holds ---- */

static void clear_cache(void)
{
    jit_cache_clear(cache);
    memset(parsed, 0, sizeof parsed);
}

/* Resets a processor's tables for a new generation of the cache. */
static void forget_cache(struct jit_processor *p)
{
    p->generation = cache->generation;
    p->not_found = cache->gates.not_found;
    for (uint32_t i = 0; i < JIT_PAGES; i++) {
        p->places[i] = NO_PLACE;
    }
    for (uint32_t i = 0; i < JIT_TARGETS; i++) {
        p->targets[i].code = p->not_found;
    }
}

void jit_frame_changed(struct x86 *cpu, uint32_t frame, struct x86_frame_note *note)
{
    uint64_t *places = processor_of(cpu)->places;
    uint32_t page =
        note->generation == cache->generation ? cache->contents[note->content].first_page : 0;
    for (; page != 0; page = cache->pages[page].next) {
        places[page] = guest_place_frame(places[page]) == frame ? NO_PLACE : places[page];
    }
    note->content = 0;
    cpu->attention = true; /* a string instruction may have overwritten itself */
    if (note->versions >= VERSIONS_FREE && !cache->scrambles) {
        note->not_before = x86_cycles(cpu) + (WAIT_CYCLES << (note->versions - VERSIONS_FREE));
    }
}

/* Returns the index of a frame's content in the cache, or 0 if the frame is not RAM or has to
 * wait (U3). */
static uint32_t content_of(struct x86 *cpu, uint32_t frame)
{
    const struct gpa gpa = {(uint64_t)frame << MMU_PAGE_SHIFT};
    uint8_t bytes[MMU_PAGE_BYTES];
    if (!guest_mmu_is_ram(cpu->memory, gpa, sizeof bytes)) {
        return 0;
    }
    struct x86_frame_note *note = x86_blocks_note(cpu->blocks, frame);
    if (note->content != 0 && note->generation == cache->generation) {
        return note->content;
    }
    if (x86_cycles(cpu) < note->not_before ||
        !guest_mmu_dma_read(cpu->memory, gpa, bytes, sizeof bytes)) {
        return 0;
    }
    note->content = (uint16_t)jit_cache_content(cache, bytes);
    note->generation = cache->generation;
    note->versions = (uint8_t)(note->versions + (note->versions < VERSIONS_MAX));
    guest_mmu_watch_code(cpu->memory, frame);
    return note->content;
}

static bool is_fetched(struct x86 *cpu, uint32_t page)
{
    return processor_of(cpu)->places[page] == cpu->fetch && cpu->fetch != NO_PLACE;
}

/* Returns the cache page for cpu->fetch, or 0 if the interpreter has to run that page. */
static uint16_t fetched_page(struct x86 *cpu)
{
    struct jit_processor *p = processor_of(cpu);
    uint16_t *page = &p->pages[jit_likely_index(cpu->eip)];
    if (SIM_LIKELY(is_fetched(cpu, *page))) {
        return *page;
    }
    uint32_t content =
        jit_cache_has_room(cache) ? content_of(cpu, guest_place_frame(cpu->fetch)) : 0;
    if (content == 0) {
        return 0;
    }
    uint64_t features = cpu->features | (guest_tlb_is_large(cpu->tlb_shape) ? JIT_LARGE_TLB : 0);
    *page = (uint16_t)jit_cache_page(cache, content, cpu->eip & X86_PAGE_MASK, features);
    p->places[*page] = cpu->fetch;
    return *page;
}

/* ---- plain functions ---- */

/* Parses the instruction at cpu->eip. If it is undefined or crosses into the next page, leaves
 * it to the interpreter and returns false. */
static bool parse(struct x86 *cpu, uint32_t page, struct x86_instruction *out)
{
    uint32_t offset = cpu->eip % MMU_PAGE_BYTES;
    bool is_parsed = jit_parse(cache->bytes[cache->pages[page].content] + offset,
                               MMU_PAGE_BYTES - offset, cpu->features, out);
    processor_of(cpu)->outcome = is_parsed ? JIT_RAN : JIT_INTERPRET_ONE;
    return is_parsed;
}

static bool is_system(const struct x86_instruction *i)
{
    return (i->row->flags & X86_ROW_SYSTEM) != 0;
}

/* Returns whether the loop of x86_run.c would only call the translator again. */
static bool is_undisturbed(const struct x86 *cpu)
{
    return cpu->limit >= cpu->armed && !cpu->shutdown && !cpu->asked && !cpu->halted && !cpu->nmi &&
           x86_due(cpu) == X86_DUE_NOTHING && x86_may_translate(cpu) &&
           (cpu->tap == NULL || cpu->cpl == cpu->tapped_cpl || cpu->nested != 0);
}

/* Runs one plain function, as x86_run.c runs a block of one instruction. Returns false if
 * control must go back to the loop of x86_run.c. */
static bool step(struct x86 *cpu, const struct x86_instruction *i)
{
    uint64_t place = cpu->fetch;
    cpu->run_mode = (uint16_t)cpu->mode;
    cpu->eip_start = cpu->eip;
    cpu->eip = cpu->r[X86_NEXT_EIP] = cpu->eip + i->bytes;
    cpu->repeating = false;
    cpu->budget -= x86_row_cost(i->row);
    if (SIM_UNLIKELY(!i->row->execute(cpu, &i->op))) {
        cpu->budget += x86_row_cost(i->row) & X86_BUDGET_INSTRUCTIONS;
        cpu->eip = cpu->eip_start;
        cpu->faulted = true;
        return false;
    }
    cpu->fetch = is_system(i) ? X86_FETCH_NONE : place;
    if (cpu->budget < JIT_CYCLE || ((cpu->attention || is_system(i)) && !is_undisturbed(cpu))) {
        return false;
    }
    cpu->attention = false;
    return true;
}

/* ---- into translated code ---- */

static const struct jit_resumption nowhere;

/* Moves the stack window to the page of `linear` (jit_builder.h W4). Returns false if the TLB
 * does not allow stores to that page. */
static bool open_window(struct x86 *cpu, uint64_t linear)
{
    const struct guest_tlb_entry *entry = &cpu->tlb[guest_tlb_index(cpu->tlb_shape, linear)];
    bool is_open = entry->write == (linear & X86_PAGE_MASK);
    cpu->r[X86_WINDOW_PAGE] = linear & X86_PAGE_MASK;
    cpu->r[X86_WINDOW_HOST] = entry->host;
    cpu->r[X86_WINDOW_CLOSED] = is_open ? 0 : UINT64_MAX;
    return is_open;
}

static struct jit_resumption resume_at(struct x86 *cpu, uint32_t code)
{
    uint32_t flags =
        cpu->lazy_kind == X86_LAZY_EXPLICIT ? (uint32_t)cpu->lazy_a : x86_arithmetic_flags(cpu);
    SIM_ASSERT(cpu->budget >= JIT_CYCLE && cpu->budget <= UINT32_MAX);
    return (struct jit_resumption){cache->code + code,
                                   (flags & UINT8_MAX) << 8 | ((flags & X86_OF) != 0)};
}

/* Prepares the processor for a translated block, updating the availability of SSE and AVX and the
 * stack window. Returns the resumption at `code`. */
static struct jit_resumption enter_block(struct x86 *cpu, uint32_t code)
{
    processor_of(cpu)->lacks_sse =
        (cpu->cr0 & (X86_CR0_EM | X86_CR0_TS)) != 0 || (cpu->cr4 & X86_CR4_OSFXSR) == 0;
    processor_of(cpu)->lacks_avx = !x86_avx_is_enabled(cpu) || (cpu->cr0 & X86_CR0_TS) != 0;
    processor_of(cpu)->sequel = 0;
    cpu->repeating = false;
    (void)open_window(cpu, cpu->r[X86_ESP]);
    return resume_at(cpu, code);
}

/* Returns the bytes of the page after that of cpu->eip, or NULL if the TLB lacks it. */
static const uint8_t *next_page_of(const struct x86 *cpu)
{
    uint64_t next_page = (cpu->eip & X86_PAGE_MASK) + MMU_PAGE_BYTES;
    return x86_known(cpu, next_page, 1, GUEST_READ, cpu->cpl == 3);
}

/* Notes for later forks that code on the page `from`, or none if that is 0, has led to `key`. */
static void hint(const struct x86 *cpu, uint16_t from, struct jit_key key)
{
    if (hints != NULL) {
        jit_hints_note(hints, cache, from, key, next_page_of(cpu));
    }
}

/* Returns the entry for a key, translating the block if it has become hot. Otherwise returns
 * NULL. */
static struct jit_entry *entry_of(const struct x86 *cpu, struct jit_key key)
{
    struct jit_entry *entry = jit_cache_find(cache, key);
    if (entry != NULL || !jit_cache_count_run(cache, key) || !jit_cache_has_room(cache)) {
        return entry;
    }
    hint(cpu, 0, key);
    return jit_block_translate(cache, key, next_page_of(cpu));
}

/* Returns the block that an exit leads to, or NULL. Links the exit or caches the target if
 * possible, so that the exit is not taken again. */
static const struct jit_entry *follow(struct x86 *cpu, struct jit_exit *from, struct jit_key key)
{
    bool is_jump = from->kind <= JIT_EXIT_CAREFUL;
    if (from->kind == JIT_EXIT_UNMAPPED && from->page == key.page) {
        return jit_cache_find(cache, key);
    }
    if (from->kind == JIT_EXIT_UNMAPPED) {
        jit_block_unlink(cache,
                         jit_cache_find(cache, (struct jit_key){from->page, key.offset, JIT_FAR}));
    }
    key.kind = is_jump ? from->kind : JIT_FAR;
    SIM_ASSERT(key.kind == JIT_FAR || key.page == from->page);
    struct jit_entry *entry = entry_of(cpu, key);
    if (is_jump || entry == NULL) {
        hint(cpu, is_jump ? from->page : 0, key);
    }
    if (entry != NULL && is_jump && jit_cache_has_room(cache)) {
        jit_block_link(cache, from, entry);
    } else if (entry != NULL && !is_jump) {
        processor_of(cpu)->targets[jit_target_index(cpu->eip)] =
            (struct jit_target){cpu->eip, cache->code + entry->code};
    }
    return key.kind != JIT_FAR
               ? entry
               : jit_cache_find(cache, (struct jit_key){key.page, key.offset, JIT_NEAR});
}

/* Takes a new budget if the run has room for `need` and the host's stack is shallow (jit_gates.h
 * A3). That keeps the return addresses on it. Returns false if nothing has changed. */
static __attribute__((noinline)) bool renew_budget(struct x86 *cpu, uint32_t need)
{
    uintptr_t depth =
        (uintptr_t)processor_of(cpu)->host_stack - (uintptr_t)__builtin_frame_address(0);
    if (depth > SHALLOW_BYTES || x86_cycles(cpu) + (need / JIT_CYCLE) > cpu->limit) {
        return false;
    }
    x86_arm(cpu);
    return true;
}

/* Runs plain functions from cpu->eip on, up to a block that fits the budget. `from` is the exit that led here, or NULL. */
static struct jit_resumption dispatch(struct x86 *cpu, struct jit_exit *from)
{
    struct jit_processor *p = processor_of(cpu);
    for (uint16_t jumped_from = 0;; from = NULL) {
        if (cpu->eip >= X86_PAGE_MASK) { /* a place in the last page can equal X86_FETCH_NONE */
            p->outcome = JIT_INTERPRET;
            return nowhere;
        }

        /* After a fetch one instruction runs, whatever the fetch has cost (x86_run.c R2). */
        if (!guest_place_holds(cpu->fetch, cpu->eip) && !x86_fetch(cpu, cpu->eip, &cpu->fetch)) {
            cpu->faulted = true;
            return nowhere;
        }
        if (from != NULL && from->kind == JIT_EXIT_UNMAPPED && is_fetched(cpu, from->page) &&
            cpu->budget >= JIT_CYCLE) {
            return enter_block(cpu, from->code); /* only the TLB lacked the page */
        }

        const struct jit_key key = {fetched_page(cpu), cpu->eip % MMU_PAGE_BYTES, JIT_NEAR};
        if (key.page == 0) {
            p->outcome = JIT_INTERPRET;
            return nowhere;
        }
        if (jumped_from != 0 && cpu->eip != p->sequel) {
            enum jit_entry_kind kind = jumped_from == key.page ? JIT_NEAR : JIT_FAR;
            hint(cpu, jumped_from, (struct jit_key){key.page, key.offset, kind});
        }

        const struct jit_entry *entry = from != NULL            ? follow(cpu, from, key)
                                        : cpu->eip == p->sequel ? jit_cache_find(cache, key)
                                                                : entry_of(cpu, key);
        if (entry != NULL && (cpu->budget >= entry->need || renew_budget(cpu, entry->need))) {
            return enter_block(cpu, entry->code);
        }

        struct x86_instruction i;
        if (!parse(cpu, key.page, &i)) {
            return nowhere;
        }
        if ((i.row->flags & X86_ROW_TIME) != 0 && x86_ends_now(cpu)) {
            cpu->repeating = false;
            return nowhere;
        }

        /* A return from an interrupt may lead to any instruction, so it gives no hint. */
        jumped_from = is_system(&i) || entry != NULL ? 0 : key.page;
        p->sequel = is_system(&i) ? 0 : cpu->eip + i.bytes;
        if (!step(cpu, &i)) {
            return nowhere;
        }
    }
}

/* Runs the plain function of an exit, and those of the exits that the block would take directly
 * after it. The block resumes after the last instruction if all of its checks still hold. */
static struct jit_resumption run_plain(struct x86 *cpu, const struct jit_exit *exit)
{
    for (;; exit++) {
        struct parsed *known = &parsed[(size_t)(exit - cache->exits) % PARSED];
        const struct x86_instruction *i = &known->instruction;
        cpu->budget -= exit->unpaid;
        if (known->exit != exit) {
            known->exit = parse(cpu, exit->page, &known->instruction) ? exit : NULL;
        }
        if (known->exit == NULL || !step(cpu, i)) {
            return nowhere;
        }
        if (exit->code == 0 || cpu->repeating || cpu->budget / JIT_CYCLE < exit->need ||
            !is_fetched(cpu, exit->page)) {
            return dispatch(cpu, NULL);
        }
        if (!open_window(cpu, cpu->r[exit->needs_window ? X86_WINDOW_PAGE : X86_ESP]) &&
            exit->needs_window) {
            return dispatch(cpu, NULL);
        }
        cpu->budget += exit->unpaid + x86_row_cost(i->row);
        if (!exit->has_next) {
            return resume_at(cpu, exit->code);
        }
    }
}

static struct jit_resumption on_exit_taken(struct x86 *cpu, uint32_t number, uint32_t flags)
{
    struct jit_exit *exit = &cache->exits[number];
    uint32_t cleared = (flags & JIT_AFTER_LOGIC) != 0 ? X86_AF : 0;
    x86_set_arithmetic_flags(cpu, (flags >> 8 & UINT8_MAX & ~cleared) | (flags & 1) * X86_OF);
    cpu->eip = exit->kind == JIT_EXIT_INDIRECT ? cpu->eip : exit->eip;
    return exit->kind == JIT_EXIT_PLAIN
               ? run_plain(cpu, exit)
               : dispatch(cpu, exit->kind == JIT_EXIT_BUDGET ? NULL : exit);
}

enum jit_outcome jit_run(struct x86 *cpu)
{
    struct jit_processor *p = processor_of(cpu);
    if (!jit_cache_has_room(cache)) {
        clear_cache();
    }
    if (p->generation != cache->generation) {
        forget_cache(p);
    }
    p->outcome = JIT_RAN;
    struct jit_resumption start = dispatch(cpu, NULL);
    if (start.code != NULL) {
        p->runs++;
        const uint64_t before = x86_cycles(cpu);
        jit_gates_enter(cache, cpu, start);
        jit_cache_count_cycles(cache, x86_cycles(cpu) - before);
    }
    return p->outcome;
}

/* ---- whether to translate ---- */

/* Returns whether the host supports x86-64-v2. */
static bool host_is_fit(void)
{
#if defined(__x86_64__) && defined(__LP64__)
    const unsigned needed = bit_SSE3 | bit_SSSE3 | bit_SSE4_1 | bit_SSE4_2 | bit_POPCNT;
    unsigned a, b, c, d;
    return __get_cpuid(1, &a, &b, &c, &d) && (c & needed) == needed &&
           __get_cpuid(0x80000001, &a, &b, &c, &d) && (c & bit_LAHF_LM) != 0;
#else
    return false;
#endif
}

/* Returns the X86_HAS_ bits of the optional extensions that the host's CPU lacks, or all bits if it
 * is not x86-64. AVX counts as missing without AVX2, FMA or F16C. */
static uint64_t host_lacks(void)
{
#if defined(__x86_64__)
    unsigned unused, basic = 0, structured = 0, extended = 0;
    (void)__get_cpuid(1, &unused, &unused, &basic, &unused);
    (void)__get_cpuid_count(7, 0, &unused, &structured, &unused, &unused);
    (void)__get_cpuid(0x80000001, &unused, &unused, &extended, &unused);
    return (__builtin_cpu_supports("avx2") && (~basic & (bit_FMA | bit_F16C)) == 0 ? 0
                                                                                   : X86_HAS_AVX) |
           ((~structured & (bit_BMI | bit_BMI2)) == 0 && (extended & bit_LZCNT) != 0
                ? 0
                : X86_HAS_BMI) |
           ((basic & bit_AES) != 0 ? 0 : X86_HAS_AES) |
           ((basic & bit_PCLMUL) != 0 ? 0 : X86_HAS_PCLMUL) |
           ((basic & bit_MOVBE) != 0 ? 0 : X86_HAS_MOVBE) |
           ((structured & bit_SHA) != 0 ? 0 : X86_HAS_SHA);
#else
    return UINT64_MAX;
#endif
}

bool jit_host_has(uint64_t features)
{
    static bool has_asked;
    static uint64_t lacks;
    lacks = has_asked ? lacks : host_lacks();
    has_asked = true;
    return (features & (lacks | hidden_features)) == 0;
}

void jit_host_hide(uint64_t features)
{
    hidden_features = features;
}

bool x86_translator_is_available(void)
{
    static bool has_tried;
    if (!has_tried && host_is_fit() && (cache = jit_cache_new()) != NULL) {
        jit_gates_emit(cache, on_exit_taken);
    }
    has_tried = true;
    return cache != NULL;
}

void x86_translator_choose(enum x86_translation translation)
{
    chosen = translation;
}

bool x86_translator_suspend(struct x86 *cpu)
{
    const bool translated = cpu->translates;
    cpu->translates = false;
    return translated;
}

void x86_translator_resume(struct x86 *cpu)
{
    cpu->translates = true;
}

void x86_translator_learn_from_forks(void)
{
    if (hints == NULL && chosen != X86_TRANSLATE_NOTHING && x86_translator_is_available()) {
        hints = jit_hints_new();
    }
}

void x86_translator_before_fork(void)
{
    static bool has_only_hinted_code;
    if (hints != NULL && !jit_hints_take(hints, cache) && !has_only_hinted_code) {
        /* Most of what fills the cache has run only while the guests started. */
        has_only_hinted_code = true;
        clear_cache();
        (void)jit_hints_take(hints, cache);
    }
}

void x86_translator_after_fork(void)
{
    if (hints != NULL) {
        jit_hints_begin_fork(hints);
        cache->cycles = 0;
    }
}

struct x86 *jit_new_processor(bool has_64_bit_mode)
{
    bool translates =
        has_64_bit_mode && chosen != X86_TRANSLATE_NOTHING && x86_translator_is_available();
    struct x86 *cpu = checked_calloc(1, translates ? sizeof(struct jit_processor) : sizeof *cpu);
    cpu->translates = translates;
    if (translates && cache->scrambles != (chosen == X86_TRANSLATE_SCRAMBLED)) {
        cache->scrambles = !cache->scrambles;
        clear_cache();
    }
    return cpu;
}
