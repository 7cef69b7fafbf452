/* cpu/x86/translator/jit_block.h - makes blocks, and links them.
 *
 *     far entry:    does the TLB map this page, with these bytes?     no: exit
 *     near entry:   does the whole block fit the budget?              no: exit
 *                   instructions; a conditional jump that is not taken goes on in the block
 *                   a jump, a call or a return
 *
 *  L1. A block lies in one page, and has at most JIT_BLOCK_INSTRUCTIONS. An instruction that crosses into the next page is a block
 *      by itself, which checks at each run that the TLB has that page, and that its bytes there are the same.
 *  L2. A direct jump leads to its exit until it is linked. One within the page is linked for good, since all its bytes are known.
 *  L3. A jump into another page is linked to a far entry, and unlinked when other bytes are found there. If that happens again and
 *      again, as with VMs that differ, it becomes an indirect jump.
 *
 * All functions need room in the cache. */
#ifndef ORRERY_CPU_X86_JIT_BLOCK_H
#define ORRERY_CPU_X86_JIT_BLOCK_H

#include "cpu/x86/translator/jit_cache.h"

/* The cache has no such entry yet. A far one comes with its near one. `next_page` has the bytes of that, or is NULL.
 * Returns NULL if no instruction can be parsed there. */
struct jit_entry *jit_block_translate(struct jit_cache *cache, struct jit_key key,
                                      const uint8_t *next_page);
void jit_block_link(struct jit_cache *cache, struct jit_exit *from, struct jit_entry *to);
/* All jumps to that far entry lead to their exits again. */
void jit_block_unlink(struct jit_cache *cache, struct jit_entry *entry);

#endif
