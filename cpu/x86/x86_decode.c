#include "cpu/x86/x86_decode.h"

#include "cpu/x86/x86_sequences.h"
#include "cpu/x86/x86_watch.h"
#include "sim/assert.h"

/* What a block is made from: the rest of its page, or as much as it can hold, and the next page's first bytes where the first instruction needs them. */
struct source {
    uint8_t code[X86_BLOCK_BYTES + X86_INSTRUCTION_BYTES];
    uint32_t available;
    uint32_t second_frame; /* SIM_NONE: only one page */
    bool device;           /* nobody tells when these bytes change */
};

static bool read_code(struct x86 *cpu, struct gpa gpa, uint8_t *to, uint32_t bytes)
{
    if (guest_mmu_dma_read(cpu->memory, gpa, to, bytes)) {
        return true;
    }
    for (uint32_t i = 0; i < bytes; i++) {
        to[i] = (uint8_t)cpu->bus->memory_read(cpu->bus_context, (struct gpa){gpa.v + i}, 1);
    }
    return false;
}

static void read_first_page(struct x86 *cpu, const struct x86_code *code, struct source *source)
{
    uint32_t offset = code->linear & ~X86_PAGE_MASK, room = MMU_PAGE_BYTES - offset;
    uint64_t frame = guest_place_frame(code->page);
    bool single = (code->mode & X86_MODE_SINGLE) != 0;
    uint32_t most = single ? X86_INSTRUCTION_BYTES : X86_BLOCK_BYTES;
    source->available = room < most ? room : most;
    source->second_frame = SIM_NONE;
    source->device = !read_code(cpu, (struct gpa){frame << MMU_PAGE_SHIFT | offset}, source->code,
                                source->available);
}

static bool read_second_page(struct x86 *cpu, const struct x86_code *code, struct source *source)
{
    uint64_t page;
    if (!x86_fetch(cpu, x86_linear(cpu, X86_CS, code->eip + source->available), &page)) {
        return false;
    }
    source->second_frame = guest_place_frame(page);
    source->device |=
        !read_code(cpu, (struct gpa){(uint64_t)source->second_frame << MMU_PAGE_SHIFT},
                   source->code + source->available, X86_INSTRUCTION_BYTES);
    source->available += X86_INSTRUCTION_BYTES;
    return true;
}

/* ---- operations ----------------------------------------------------------------------------------------------------------------------- */

static bool too_long(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    return x86_fault_code(cpu, X86_GP, 0);
}

struct builder {
    const struct x86 *cpu;
    struct x86_block *block;
    uint32_t bytes; /* of all instructions so far */
    struct x86_op_place places[X86_BLOCK_OPS];
    bool returns_rest[X86_BLOCK_OPS]; /* conditional jumps in the middle */
    uint8_t steps[X86_BLOCK_OPS];     /* enum x86_step */
    struct x86_comparison comparison; /* if the last operation is one */
    bool ended, is_64;
};

static struct x86_op *append(struct builder *b, const struct x86_op *op, uint32_t cost)
{
    struct x86_block *block = b->block;
    SIM_ASSERT(block->count < X86_BLOCK_OPS && b->bytes <= UINT8_MAX);
    struct x86_op *added = &block->ops[block->count];
    *added = *op;
    added->number = block->count;
    added->start = (uint8_t)b->bytes;
    b->comparison = (struct x86_comparison){0};
    b->places[block->count++] = (struct x86_op_place){.cost_from = cost};
    return added;
}

/* ---- jumps in flat segments: they know the blocks they lead to ---- */

static bool is_jcc(const struct x86_instruction *i)
{
    return i->row->execute == x86_jump_if && (i->op.form & X86_FORM_WIDE) != 0;
}

/* Gives a direct jump its target. Returns whether that lies in the block's page. */
static bool aim(struct builder *b, struct x86_op *op, uint32_t distance)
{
    op->next = b->cpu->blocks->none;
    b->places[op->number].target = x86_eip_in(b->block, b->bytes + (uint64_t)(int32_t)distance);
    return b->block->offset + b->bytes + distance < MMU_PAGE_BYTES;
}

static void append_jcc(struct builder *b, const struct x86_instruction *i)
{
    const struct x86_comparison comparison = b->comparison;
    uint32_t condition = x86_variant(&i->op);
    struct x86_op *op = append(b, &i->op, x86_row_cost(i->row));
    b->returns_rest[op->number] = true;
    b->bytes += i->bytes;
    bool within = aim(b, op, i->op.immediate);
    if (b->is_64) {
        op->b = !within;
        x86_long_branch(b->block->ops, b->steps, b->block->count, condition);
    } else if (!within) {
        op->run = x86_jcc_across_handlers[condition];
    } else {
        op->run = x86_jcc_handlers[condition];
        b->steps[op->number] = (uint8_t)x86_jcc_step(condition);
        if (comparison.with_jump != NULL) {
            b->steps[op->number - 1] = (uint8_t)x86_fuse(&comparison, op - 1, condition);
        }
    }
}

/* JMP, and the end of a block, which is a jump of no bytes. */
static void append_jump(struct builder *b, uint32_t cost, uint32_t bytes, uint32_t distance)
{
    struct x86_op *op = append(b, &(struct x86_op){.run = x86_jump_across}, cost);
    b->bytes += bytes;
    op->b = !aim(b, op, distance);
    b->steps[op->number] = b->is_64 ? X86_STEP_long_jump : op->b ? X86_STEP_NONE : X86_STEP_jump;
    b->ended = true;
}

static void append_call(struct builder *b, const struct x86_instruction *i)
{
    struct x86_op *op = append(b, &i->op, x86_row_cost(i->row));
    b->bytes += i->bytes;
    (void)aim(b, op, i->op.immediate);
    x86_blocks_anchor(b->cpu->blocks, op, x86_eip_in(b->block, b->bytes));
    b->places[op->number].plain = i->row->execute;
    b->steps[op->number] = b->is_64 ? X86_STEP_long_call : X86_STEP_call;
    b->ended = true;
}

/* False: the instruction has no fast form. */
static bool append_fast(struct builder *b, const struct x86_instruction *i)
{
    struct x86_op fast = i->op;
    struct x86_comparison comparison = {0};
    fast.hint = b->cpu->tlb;
    enum x86_step step = b->is_64 ? x86_long_select(i, &fast) : x86_select_step(i, &fast);
    if (step == X86_STEP_NONE &&
        (b->is_64 ? fast.run == NULL : !x86_select_fast(i, &fast, &comparison))) {
        return false;
    }
    struct x86_op *op = append(b, &fast, x86_row_cost(i->row));
    b->bytes += i->bytes;
    if (i->row->execute == x86_call_rm) { /* where it comes back to */
        op->immediate = (uint32_t)x86_eip_in(b->block, b->bytes);
    }
    b->places[op->number].plain = i->row->execute;
    b->steps[op->number] = (uint8_t)step;
    b->comparison = comparison;
    b->ended = (i->row->flags & X86_ROW_JUMP) != 0;
    return true;
}

static void append_plain(struct builder *b, const struct x86_instruction *instruction)
{
    const struct x86_row *row = instruction->row;
    struct x86_op *op = append(b, &instruction->op, x86_row_cost(row));
    bool jump = (row->flags & X86_ROW_JUMP) != 0, system = (row->flags & X86_ROW_SYSTEM) != 0;
    op->execute = row->execute;
    op->run = system                             ? x86_op_call_system
              : (row->flags & X86_ROW_TIME) != 0 ? x86_op_call_string
              : jump                             ? x86_op_call_jump
                                                 : x86_op_call;
    b->ended = jump || system;
    b->bytes += instruction->bytes;
}

/* A direct jump to an address that is not canonical is left to its plain function. */
static bool jumps_astray(const struct builder *b, const struct x86_instruction *i)
{
    return (i->row->flags & X86_ROW_NEAR) != 0 &&
           !guest_is_canonical(x86_eip_in(b->block, b->bytes + i->bytes + x86_immediate(&i->op)));
}

static void append_instruction(struct builder *b, struct x86_instruction *i, uint32_t mode)
{
    if (i->is_relative) {
        x86_blocks_anchor(b->cpu->blocks, &i->op,
                          x86_eip_in(b->block, b->bytes + i->bytes + x86_displacement(&i->op)));
    }
    bool wide = (i->op.form & X86_FORM_WIDE) != 0;
    bool flat = (mode & X86_MODE_FLAT) != 0 && !jumps_astray(b, i);
    if (flat && is_jcc(i)) {
        append_jcc(b, i);
    } else if (flat && wide && i->row->execute == x86_jump_near) {
        append_jump(b, x86_row_cost(i->row), i->bytes, i->op.immediate);
    } else if (flat && wide && i->row->execute == x86_call_near) {
        append_call(b, i);
    } else if (!flat || (i->opcode & X86_OPCODE_VEX) != 0 || !append_fast(b, i)) {
        append_plain(b, i);
    }
}

/* An instruction that is none. A change to any of the `available` bytes that it could have may make it one (x86_blocks.h B1). Where
 * segments have limits, the length also decides about #GP, and is 1. */
static void append_fault(struct builder *b, x86_execute *execute, uint64_t lacks,
                         uint32_t available)
{
    struct x86_op *op = append(b,
                               &(struct x86_op){.run = x86_op_call_jump,
                                                .immediate = (uint32_t)lacks,
                                                .displacement = (uint32_t)(lacks >> 32)},
                               1u << X86_BUDGET_SHIFT | 1);
    op->execute = execute;
    b->ended = true;
    available = (b->block->mode & (X86_MODE_FLAT | X86_MODE_64)) != 0 ? available : 1;
    b->bytes += available < X86_INSTRUCTION_BYTES ? available : X86_INSTRUCTION_BYTES;
}

/* The last operation: on to the next block. Then what each operation costs with all behind it. */
static void finish(struct builder *b, const struct source *source)
{
    struct x86_block *block = b->block;
    append_jump(b, 0, 0, 0);
    (b->is_64 ? x86_long_join_steps : x86_join_steps)(block->ops, b->steps, block->count);
    block->bytes = (uint8_t)b->bytes;
    block->second_frame =
        block->offset + b->bytes > MMU_PAGE_BYTES ? source->second_frame : SIM_NONE;
    uint32_t cost = 0;
    for (uint32_t i = block->count; i-- > 0;) {
        if (b->returns_rest[i]) {
            block->ops[i].displacement = cost;
        }
        cost += b->places[i].cost_from;
        b->places[i].cost_from = cost;
        *x86_place(block, i) = b->places[i];
    }
    block->cost = cost;
}

/* ---- the block ---------------------------------------------------------------------------------------------------------------------------- */

/* One more instruction. False: it crosses into the next page, and is not there yet. */
static bool decode_next(struct x86 *cpu, struct builder *b, const struct source *source,
                        uint32_t mode)
{
    struct x86_instruction instruction;
    switch (x86_parse(source->code + b->bytes, source->available - b->bytes, mode, cpu->features,
                      &instruction)) {
    case X86_PARSED:
        append_instruction(b, &instruction, mode);
        return true;
    case X86_PARSE_SHORT:
        return false;
    case X86_PARSE_LONG:
        append_fault(b, too_long, 0, source->available - b->bytes);
        return true;
    case X86_PARSE_UNDEFINED:
        append_fault(b, x86_undefined, instruction.lacks, source->available - b->bytes);
        return true;
    }
    return true;
}

bool x86_decode_block(struct x86 *cpu, const struct x86_code *code, struct x86_block **out)
{
    struct source source;
    struct builder b = {.cpu = cpu, .is_64 = (code->mode & X86_MODE_64) != 0};
    read_first_page(cpu, code, &source);
    b.block = x86_blocks_room(cpu->blocks);
    *b.block = (struct x86_block){
        .place = code->page,
        .eip = code->eip,
        .mode = (uint16_t)code->mode,
        .second_frame = SIM_NONE,
        .offset = (uint16_t)(code->linear & ~X86_PAGE_MASK),
        .tlb_index = (uint16_t)guest_tlb_index(cpu->tlb_shape, code->linear),
    };
    if (!decode_next(cpu, &b, &source, code->mode)) {
        if (!read_second_page(cpu, code, &source)) {
            return false;
        }
        bool complete = decode_next(cpu, &b, &source, code->mode);
        SIM_ASSERT(complete);
        b.ended = true;
    }
    bool single = (code->mode & X86_MODE_SINGLE) != 0 || source.device;
    uint32_t most = single ? 1 : x86_blocks_length(cpu->blocks, x86_block_frame(b.block, 0));
    while (!b.ended && b.block->count < most && b.bytes < X86_BLOCK_BYTES - X86_INSTRUCTION_BYTES) {
        if ((cpu->watch != NULL && cpu->watch->breaks_at(cpu->watch, code->linear + b.bytes)) ||
            !decode_next(cpu, &b, &source, code->mode)) {
            break;
        }
    }
    finish(&b, &source);
    if (!source.device && x86_block_frame(b.block, 0) != b.block->second_frame) {
        x86_blocks_keep(cpu->blocks, b.block);
    } else {
        /* Nothing may lead to it: its room is free again. */
        b.block->mode |= X86_MODE_SINGLE;
        cpu->blocks->has_loose = b.is_64;
    }
    *out = b.block;
    return true;
}
