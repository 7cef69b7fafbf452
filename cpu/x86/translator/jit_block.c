#include "cpu/x86/translator/jit_block.h"

#include "cpu/x86/translator/jit_builder.h"
#include "sim/assert.h"

#define WINDOW_REACH 512 /* How far a window check may reach from RSP, in both directions. */
#define LINKS_MAX    8u  /* A far jump becomes indirect after this many links (L3). */

struct block {
    struct jit_key key;
    const uint8_t *next_page;
    uint32_t count, cost;
    struct jit_instruction instructions[JIT_BLOCK_INSTRUCTIONS];
};

/* ---- reading and planning ---- */

/* Returns whether an instruction ends its block. String instructions do, because they may
 * repeat. */
static bool ends_block(const struct jit_instruction *i)
{
    return (i->row->flags & (X86_ROW_JUMP | X86_ROW_SYSTEM)) != 0 && i->emit != jit_branch &&
           (i->row->flags & X86_ROW_TIME) == 0;
}

/* Returns whether an instruction crosses a page boundary. */
static bool crosses(const struct jit_instruction *i)
{
    return (i->eip ^ (i->next_eip - 1)) >= MMU_PAGE_BYTES;
}

/* Reads a block that is a single page-crossing instruction (L1). Returns false if there is none. */
static bool read_crossing(const struct jit_cache *cache, struct block *block)
{
    const struct jit_page *page = &cache->pages[block->key.page];
    uint32_t here = MMU_PAGE_BYTES - block->key.offset;
    uint8_t code[X86_INSTRUCTION_BYTES];
    struct x86_instruction parsed;
    if (block->next_page == NULL || here >= sizeof code) {
        return false;
    }
    memcpy(code, cache->bytes[page->content] + block->key.offset, here);
    memcpy(code + here, block->next_page, sizeof code - here);
    if (!jit_parse(code, sizeof code, page->features, &parsed) || parsed.bytes <= here) {
        return false;
    }
    jit_describe(&parsed, page->linear + block->key.offset, block->instructions);
    block->instructions->effects |= JIT_MAY_EXIT;
    block->count = 1;
    block->cost = block->instructions->cost;
    return true;
}

/* Decodes the guest instructions of the block that starts at `key`. Returns false if not even one
 * can be decoded. */
static bool read_block(const struct jit_cache *cache, struct jit_key key, struct block *block)
{
    const struct jit_page *page = &cache->pages[key.page];
    struct x86_instruction parsed;
    block->key = key;
    block->count = block->cost = 0;
    const uint8_t *code = cache->bytes[page->content];
    uint32_t at = key.offset;
    while (block->count < JIT_BLOCK_INSTRUCTIONS &&
           jit_parse(code + at, MMU_PAGE_BYTES - at, page->features, &parsed)) {
        struct jit_instruction *i = &block->instructions[block->count++];
        jit_describe(&parsed, page->linear + at, i);
        jit_join_x87_clearing(i, code + at, MMU_PAGE_BYTES - at);
        at += (uint32_t)(i->next_eip - i->eip);
        block->cost += i->cost;
        if (ends_block(i)) {
            break;
        }
    }
    return block->count > 0 || read_crossing(cache, block);
}

/* Bytes [from, to) of the stack; empty if `from` is not below `to`. */
struct span {
    int64_t from, to;
};
static const struct span no_span = {INT32_MAX, INT32_MIN};

static struct span joined(struct span a, int64_t from, int64_t to)
{
    return (struct span){from < a.from ? from : a.from, to > a.to ? to : a.to};
}

/* Returns the bytes that the instruction accesses relative to RSP. */
static struct span span_of(const struct jit_instruction *i)
{
    int64_t operand = (int32_t)i->op.displacement;
    struct span span = jit_is_on_stack(i) ? (struct span){operand, operand + i->rm_bytes} : no_span;
    return (i->effects & JIT_PUSHES) != 0 ? joined(span, -8, 0)
           : (i->effects & JIT_POPS) != 0 ? joined(span, 0, 8)
                                          : span;
}

/* Adds the instruction's change of RSP to `*moved`. Returns false if the change is unknown. */
static bool follow_rsp(const struct jit_instruction *i, int64_t *moved)
{
    uint32_t alu = x86_digit(&i->op);
    if ((i->effects & JIT_SETS_RSP) == 0) {
        *moved += (i->effects & JIT_PUSHES) != 0 ? -8 : (i->effects & JIT_POPS) != 0 ? 8 : 0;
        return true;
    }
    *moved += (alu == HOST_SUB ? -1 : 1) * (int64_t)x86_immediate(&i->op);
    return i->emit != NULL && i->row->execute == x86_alu_rm_imm && i->bytes == 8 &&
           (alu == HOST_ADD || alu == HOST_SUB);
}

/* Lets the check before `first` cover as much as it can (W4). Returns the first instruction that it does not cover. */
static struct jit_instruction *plan_window(struct jit_instruction *first,
                                           const struct jit_instruction *end)
{
    struct jit_instruction *behind = first;
    struct span all = no_span;
    int64_t moved = 0;
    for (struct jit_instruction *i = first; i < end; i++) {
        struct span own = span_of(i);
        if (own.from < own.to) {
            if (moved + own.from < -WINDOW_REACH || moved + own.to > WINDOW_REACH) {
                break;
            }
            all = joined(all, moved + own.from, moved + own.to);
            first->window_from = (int32_t)all.from;
            first->window_bytes = (uint32_t)(all.to - all.from);
            while (behind <= i) {
                behind++->is_in_window = true;
            }
        }
        if (behind == first || !follow_rsp(i, &moved)) {
            break;
        }
    }
    return behind == first ? first + 1 : behind;
}

/* Returns whether the guest's flags must be valid before the instruction, which is so if it
 * reads them or may exit (W1). */
static bool sees_flags(const struct jit_instruction *i)
{
    bool asks_tlb = i->is_in_window
                        ? jit_has_memory(i) && !jit_is_on_stack(i)
                        : jit_has_memory(i) || (i->effects & (JIT_PUSHES | JIT_POPS)) != 0;
    return asks_tlb || i->window_bytes > 0 || (i->effects & (JIT_READS_FLAGS | JIT_MAY_EXIT)) != 0;
}

/* Places the block's window checks, and computes where the flags are live. */
static void plan(struct block *block)
{
    struct jit_instruction *first = block->instructions, *end = first + block->count;
    /* A page-crossing instruction gets no window: its careful form could be translated from
     * different bytes. */
    bool has_windows = block->key.kind != JIT_CAREFUL && !crosses(first);
    for (struct jit_instruction *i = first; i < end && has_windows;) {
        i = plan_window(i, end);
    }
    bool matter = true;
    for (uint32_t n = block->count; n-- > 0;) {
        first[n].flags_matter = matter;
        matter = sees_flags(&first[n]) || (matter && (first[n].effects & JIT_SETS_FLAGS) == 0);
    }
}

/* ---- exits ---- */

static uint32_t add_exit(struct jit_builder *b, enum jit_exit_kind kind, uint64_t eip)
{
    return jit_cache_add_exit(
        b->cache, (struct jit_exit){.eip = eip, .page = b->page, .kind = (uint8_t)kind});
}

static struct jit_exit *emit_exit(struct jit_builder *b, enum host_condition when,
                                  enum jit_exit_kind kind, uint64_t eip)
{
    uint32_t exit = add_exit(b, kind, eip);
    (void)emit_jump(b->e, when, b->cache->exits[exit].stub);
    b->cache->exits[exit].code = jit_cache_position(b->cache);
    return &b->cache->exits[exit];
}

void jit_exit_to_plain(struct jit_builder *b, const struct jit_instruction *i,
                       enum host_condition when)
{
    SIM_ASSERT(b->flags_in_ax && sees_flags(i));
    if (b->exit == 0) {
        b->exit = add_exit(b, JIT_EXIT_PLAIN, i->eip);
        b->cache->exits[b->exit].unpaid = b->unpaid - i->cost;
    }
    (void)emit_jump(b->e, when, b->cache->exits[b->exit].stub);
}

void jit_charge(struct jit_builder *b)
{
    if (b->unpaid != 0) {
        emit_lea(b->e, 4, JIT_BUDGET, host_at(JIT_BUDGET, -(int32_t)b->unpaid));
    }
    b->unpaid = 0;
}

void jit_go_to(struct jit_builder *b, enum host_condition when, uint64_t eip)
{
    uint64_t offset = eip - b->cache->pages[b->page].linear;
    bool is_near = offset < MMU_PAGE_BYTES;
    const struct jit_entry *entry =
        is_near ? jit_cache_find(b->cache, (struct jit_key){b->page, (uint16_t)offset, JIT_NEAR})
                : NULL;
    jit_save_flags(b);
    jit_charge(b);
    if (entry != NULL) {
        (void)emit_jump(b->e, when, b->cache->code + entry->code);
    } else {
        emit_exit(b, when, is_near ? JIT_EXIT_NEAR : JIT_EXIT_FAR, eip);
    }
}

/* ---- emitting ---- */

static void emit_page_check(struct jit_builder *b, uint64_t eip)
{
    size_t mapped = jit_tlb_offset(b, eip) + offsetof(struct guest_tlb_entry, execute);
    emit_move(b->e, 8, JIT_T0,
              jit_field_at(offsetof(struct jit_processor, places) + b->page * sizeof(uint64_t)));
    emit_alu(b->e, HOST_CMP, 8, JIT_T0, host_at(JIT_TLB, (int32_t)mapped));
    struct jit_exit *exit = emit_exit(b, HOST_IF_NE, JIT_EXIT_UNMAPPED, eip);
    emit_store(b->e, 8, JIT_FIELD(cpu.fetch), JIT_T0);
    exit->code = jit_cache_position(b->cache);
}

static void emit_window_check(struct jit_builder *b, const struct jit_instruction *i)
{
    jit_free_flags(b);
    jit_charge(b);
    emit_lea(b->e, 8, JIT_T1, host_at(jit_home(X86_ESP).base, i->window_from));
    emit_alu(b->e, HOST_SUB, 8, JIT_T1, jit_slot(X86_WINDOW_PAGE));
    emit_alu(b->e, HOST_OR, 8, JIT_T1, jit_slot(X86_WINDOW_CLOSED));
    emit_alu_constant(b->e, HOST_CMP, 8, host_direct(JIT_T1),
                      (int32_t)(MMU_PAGE_BYTES - i->window_bytes));
    emit_exit(b, HOST_IF_A, JIT_EXIT_CAREFUL, i->eip);
}

/* Emits the check that the next page is mapped and still holds the rest of the instruction (L1). */
static void emit_crossing_check(struct jit_builder *b, const struct jit_instruction *i,
                                const uint8_t *next_page)
{
    uint64_t linear = i->next_eip & X86_PAGE_MASK;
    emit_constant(b->e, JIT_T1, jit_tlb_offset(b, linear));
    emit_constant(b->e, JIT_T0, guest_place(linear, 0));
    emit_alu(b->e, HOST_XOR, 8, JIT_T0, JIT_TLB_FIELD(execute));
    emit_shift(b->e, HOST_SHR, 8, JIT_T0, GUEST_FRAME_BITS);
    jit_exit_to_plain(b, i, HOST_IF_NE);
    emit_constant(b->e, JIT_T0, linear);
    emit_alu(b->e, HOST_CMP, 8, JIT_T0, JIT_TLB_FIELD(read));
    jit_exit_to_plain(b, i, HOST_IF_NE);
    emit_alu(b->e, HOST_ADD, 8, JIT_T0, JIT_TLB_FIELD(host));
    for (int32_t at = 0; at < (int32_t)(i->next_eip - linear); at++) {
        emit_alu_constant(b->e, HOST_CMP, 1, host_at(JIT_T0, at), next_page[at]);
        jit_exit_to_plain(b, i, HOST_IF_NE);
    }
}

/* Emits an instruction with its checks. `need` is the budget that the rest of the block
 * requires. */
static void emit_instruction(struct jit_builder *b, const struct block *block,
                             const struct jit_instruction *i, uint32_t need)
{
    if (i->window_bytes > 0) {
        emit_window_check(b, i);
    }
    struct jit_exit *previous = b->exit != 0 ? &b->cache->exits[b->exit] : NULL;
    b->exit = 0;
    b->unpaid += i->cost;
    if (crosses(i)) {
        emit_crossing_check(b, i, block->next_page);
    }
    if (i->emit != NULL) {
        i->emit(b, i);
    } else {
        jit_save_flags(b);
        bool is_adjacent = previous != NULL && previous->code == jit_cache_position(b->cache);
        jit_exit_to_plain(b, i, HOST_ALWAYS);
        if (is_adjacent) {
            SIM_ASSERT(previous + 1 == &b->cache->exits[b->exit]);
            previous->has_next = true;
        }
    }
    if (b->exit != 0 && !ends_block(i) && !i->is_sequence) {
        struct jit_exit *exit = &b->cache->exits[b->exit];
        exit->code = jit_cache_position(b->cache);
        exit->need = (uint16_t)(need / JIT_CYCLE);
        exit->needs_window = i->is_in_window;
    }
}

/* Adds the block's cache entry and emits its host code: the budget check, the instructions, and a
 * jump to the next block if it falls through. */
static void emit_body(struct jit_builder *b, struct block *block)
{
    const struct jit_instruction *first = block->instructions, *last = first + block->count - 1;
    uint32_t need = block->cost + JIT_CYCLE;
    plan(block);
    jit_cache_add_entry(b->cache, block->key)->need = need;
    emit_alu_constant(b->e, HOST_CMP, 4, host_direct(JIT_BUDGET), (int32_t)need);
    emit_exit(b, HOST_IF_B, JIT_EXIT_BUDGET, first->eip);
    if (block->key.kind == JIT_CAREFUL) {
        (void)emit_jump(b->e, HOST_BY_CALL, b->cache->gates.move_window[jit_has_large_tlb(b)]);
    }
    for (const struct jit_instruction *i = first; i <= last; i++) {
        need -= i->cost;
        emit_instruction(b, block, i, need);
    }
    if (!ends_block(last)) {
        jit_go_to(b, HOST_ALWAYS, last->next_eip);
    }
}

/* Emits a block and its entries. Returns whether the block ends with a call. */
static bool emit_block(struct jit_builder *b, struct block *block)
{
    const struct jit_instruction *last = &block->instructions[block->count - 1];
    *b = (struct jit_builder){b->cache, b->e, b->page, .flags_in_ax = true};
    if (block->key.kind == JIT_FAR) {
        (void)jit_cache_add_entry(b->cache, block->key);
        emit_page_check(b, block->instructions[0].eip);
        block->key.kind = JIT_NEAR;
        if (jit_cache_find(b->cache, block->key) != NULL) {
            jit_go_to(b, HOST_ALWAYS, block->instructions[0].eip);
            return false;
        }
    }
    emit_body(b, block);
    return ends_block(last) && (last->effects & JIT_PUSHES) != 0;
}

/* Emits the check after a call, where any return may land with its target in T0 (jit_gates.h
 * A3). Returns true if `block` now holds the block after the call, which must be emitted next. */
static bool emit_landing(struct jit_builder *b, struct block *block)
{
    uint64_t eip = block->instructions[block->count - 1].next_eip;
    const struct jit_key key = {b->page, eip % MMU_PAGE_BYTES, JIT_FAR};
    if (host_fits_32(eip)) {
        emit_alu_constant(b->e, HOST_CMP, 8, host_direct(JIT_T0), (int32_t)eip);
    } else {
        emit_constant(b->e, JIT_T1, eip);
        emit_alu(b->e, HOST_CMP, 8, JIT_T0, host_direct(JIT_T1));
    }
    (void)emit_jump(b->e, HOST_IF_NE, b->cache->gates.look_up);
    if (key.offset > block->key.offset && jit_cache_has_room(b->cache) &&
        jit_cache_find(b->cache, key) == NULL && read_block(b->cache, key, block)) {
        return true;
    }
    emit_exit(b, HOST_ALWAYS, JIT_EXIT_FAR, eip);
    return false;
}

struct jit_entry *jit_block_translate(struct jit_cache *cache, struct jit_key key,
                                      const uint8_t *next_page)
{
    struct jit_builder b = {.cache = cache, .e = &cache->free, .page = key.page};
    struct block block;
    block.next_page = next_page;
    for (bool more = read_block(cache, key, &block); more;) {
        more = emit_block(&b, &block) && emit_landing(&b, &block);
    }
    return jit_cache_find(cache, key);
}

/* ---- links ---- */

void jit_block_link(struct jit_cache *cache, struct jit_exit *from, struct jit_entry *to)
{
    const uint8_t *target = cache->code + to->code;
    SIM_ASSERT(from->kind == to->kind && from->eip % MMU_PAGE_BYTES == to->offset);
    if (from->kind == JIT_EXIT_FAR && from->links++ == LINKS_MAX) {
        target = cache->free.at;
        emit_constant(&cache->free, JIT_T0, from->eip);
        jit_emit_look_up(&cache->free, HOST_ALWAYS);
    } else if (from->kind == JIT_EXIT_FAR) {
        from->next_link = to->first_link;
        to->first_link = (uint32_t)(from - cache->exits);
    }
    emit_redirect(cache->code + from->code, target);
}

bool jit_block_is_linked(const struct jit_cache *cache, const struct jit_exit *exit)
{
    return emit_target(cache->code + exit->code) != exit->stub;
}

void jit_block_unlink(struct jit_cache *cache, struct jit_entry *entry)
{
    SIM_ASSERT(entry->kind == JIT_FAR);
    for (; entry->first_link != 0; entry->first_link = cache->exits[entry->first_link].next_link) {
        emit_redirect(cache->code + cache->exits[entry->first_link].code,
                      cache->exits[entry->first_link].stub);
    }
}
