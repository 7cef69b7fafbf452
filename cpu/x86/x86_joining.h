/* cpu/x86/x86_joining.h - the macros that join steps into sequences (cpu/x86/x86_sequences.h).
 *
 * The file that includes it defines the steps, EACH_STEP as their list, `replace_flags` (Q3), and LOOK_AHEAD for what a sequence prefetches. */
#ifndef ORRERY_CPU_X86_JOINING_H
#define ORRERY_CPU_X86_JOINING_H

#include "cpu/x86/x86_sequences.h"

#define STEP(name)                                                                                 \
    static X86_INLINE bool try_##name(struct x86 *cpu, struct x86_op *op,                          \
                                      __attribute__((unused)) bool search,                         \
                                      __attribute__((unused)) bool flags)

#define LAST(name)  static X86_INLINE X86_OP(last_##name)
#define ALONE(name) static __attribute__((noinline)) X86_OP(alone_##name)

#define BIT(name) (UINT64_C(1) << X86_STEP_##name)

#define RUN(name, next)                                                                            \
    X86_UNLESS(try_##name(cpu, op, false, (replace_flags & BIT(next)) == 0), alone_##name);        \
    op++

#define STRAIGHT(unused, name)                                                                     \
    ALONE(name)                                                                                    \
    {                                                                                              \
        X86_UNLESS(try_##name(cpu, op, true, true), x86_op_miss);                                  \
        X86_NEXT;                                                                                  \
    }                                                                                              \
    LAST(name)                                                                                     \
    {                                                                                              \
        LOOK_AHEAD(op);                                                                            \
        RUN(name, NONE);                                                                           \
        X86_GO(op);                                                                                \
    }

#define JUMPING(unused, name)                                                                      \
    ALONE(name)                                                                                    \
    {                                                                                              \
        X86_TAIL return last_##name(cpu, op);                                                      \
    }

/* ---- for each beginning, a row with a function for each last step ---- */

struct row {
    x86_handler *run[X86_STEPS];
};
#define ENTRY(beginning, last) .run[X86_STEP_##last] = beginning##_##last,
#define ROW(beginning)         static const struct row after_##beginning = {EACH_STEP(ENTRY, beginning)};

#define PAIR(first, last)                                                                          \
    static X86_OP(first##_##last)                                                                  \
    {                                                                                              \
        RUN(first, last);                                                                          \
        X86_TAIL return last_##last(cpu, op);                                                      \
    }
#define PAIRS(first) EACH_STEP(PAIR, first) ROW(first)

#define JOINED(first, second) first##_##second##_
#define FIRST(first, second)  first
#define SECOND(first, second) second
#define RUN_BOTH(first, second, last)                                                              \
    RUN(first, second);                                                                            \
    RUN(second, last)
#define PASTE(a, b) a##b
#define NAME(a, b)  PASTE(a, b)
#define TRIPLE(both, last)                                                                         \
    static X86_OP(NAME(JOINED both, last))                                                         \
    {                                                                                              \
        RUN_BOTH(FIRST both, SECOND both, last);                                                   \
        X86_TAIL return last_##last(cpu, op);                                                      \
    }
#define TRIPLES(first, second) EACH_STEP(TRIPLE, (first, second)) ROW(first##_##second)

struct sequences {
    struct row singles;
    const struct row *pairs[X86_STEPS], *triples[X86_STEPS][X86_STEPS];
};
#define PAIR_ROW(unused, first) .pairs[X86_STEP_##first] = &after_##first,
#define TRIPLE_ROW(first, second)                                                                  \
    .triples[X86_STEP_##first][X86_STEP_##second] = &after_##first##_##second,
#define SEQUENCE_TABLES(straight_steps, beginnings)                                                \
    static const struct sequences sequences = {.singles = {EACH_STEP(ENTRY, alone)},               \
                                               straight_steps(PAIR_ROW, _) beginnings(TRIPLE_ROW)}

/* Returns the handler of the longest sequence that starts at `steps`. A straight step is never
 * the last of its block, so nothing beyond the block is read. */
static inline x86_handler *longest_sequence(const struct sequences *all, const uint8_t *steps)
{
    if (all->pairs[steps[0]] == NULL || steps[1] == X86_STEP_NONE) {
        return all->singles.run[steps[0]];
    }
    const struct row *row = all->triples[steps[0]][steps[1]];
    return row != NULL && steps[2] != X86_STEP_NONE ? row->run[steps[2]]
                                                    : all->pairs[steps[0]]->run[steps[1]];
}

#endif
