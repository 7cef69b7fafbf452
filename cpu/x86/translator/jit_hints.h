/* cpu/x86/translator/jit_hints.h - lets a process translate the code that its forks keep running, so that later forks inherit it.
 *
 *     fork: notes a jump to code that is not translated or not linked ──► shared log ──► parent: translates and links, then forks again
 *
 *  H1. A hint holds guest bytes and addresses, and never host code. Whatever a fork leaves in the log, even if it is killed or
 *      faulty, can only cost time (jit_cache.h K1).
 *  H2. A jump enters the log when a second fork notes it. Code that only one run has, such as much of what a guest's own compiler
 *      makes, stays out.
 *  H3. Any number of forks may write at once, and none waits for another. A full log takes no more hints.
 *  H4. Hints leave a third of the cache free, so that a fork does not have to drop what it has
 *      inherited.
 *
 * Two further optimisations are left out on purpose: always dropping the code that was translated
 * while the guests started, and moving the guests' memory back onto huge pages after a fork. In a
 * search on an etcd cluster of three members, each gained less than the noise of the
 * measurement. */
#ifndef ORRERY_CPU_X86_JIT_HINTS_H
#define ORRERY_CPU_X86_JIT_HINTS_H

#include "cpu/x86/translator/jit_cache.h"

struct jit_hints;

/* Creates an empty log, which this process shares with all its later forks and which lasts as
 * long as they do. Returns NULL if its memory cannot be mapped. */
struct jit_hints *jit_hints_new(void);
/* Gives a new fork an identity of its own (H2). A process without one notes nothing. */
void jit_hints_begin_fork(struct jit_hints *hints);
/* Notes that code on the page `from` has jumped to `to`. `from` is 0 if it was no direct jump.
 * `next_page` is as for jit_block_translate. */
void jit_hints_note(struct jit_hints *hints, const struct jit_cache *cache, uint16_t from,
                    struct jit_key to, const uint8_t *next_page);
/* Translates and links what has entered the log since the last call, or all of it if the cache has
 * been cleared since. Returns false if hints are left for lack of room (H4). */
bool jit_hints_take(struct jit_hints *hints, struct jit_cache *cache);

#endif
