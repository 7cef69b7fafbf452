/* cpu/x86/translator/jit_cache.h - translated code, shared by all processors of the process.
 *
 *     content (4 KiB of bytes) ──► pages (that content at a linear address) ──► entries (blocks, by offset) ──► host code ──► exits
 *
 *  K1. Code is made from the cache's own copy of a page, and depends on nothing but that, its linear address and the processor's
 *      features. So it never becomes wrong, and VMs and reboots share it. Each processor knows where it has seen that page.
 *  K2. All tables have a fixed size, JIT_CACHE_BYTES in all. When one is full, everything is dropped and `generation` changes. That
 *      happens only while no translated code is on the host's stack.
 *  K3. Table elements are identified by their index. Index 0 means none. */
#ifndef ORRERY_CPU_X86_JIT_CACHE_H
#define ORRERY_CPU_X86_JIT_CACHE_H

#include "cpu/x86/translator/emitter.h"
#include "mmu/address.h"

/* The code of a whole cluster has to fit into two thirds of each table (jit_hints.h H4), or every plan of a
 * search translates it again. Only the parts that are used take memory. */
#define JIT_CACHE_BYTES (1280u << 20)
#define JIT_CODE_BYTES  (512u << 20)
#define JIT_CONTENTS    65535u
#define JIT_PAGES       65535u
#define JIT_ENTRIES     (4u << 20)
#define JIT_EXITS       (13u << 20)
#define JIT_STUB_BYTES  10u
#define JIT_GATE_BYTES  4096u

#define JIT_BLOCK_INSTRUCTIONS 32u
#define JIT_PAGE_BUCKETS       64u
#define JIT_CONTENT_BUCKETS    16384u
#define JIT_COUNTERS           (1u << 18)

struct jit_content {
    uint32_t digest;
    uint16_t next, first_page;
};

/* Among the features of a page: its code indexes a large TLB. CPUID has this bit only on Itanium. */
#define JIT_LARGE_TLB (UINT64_C(1) << 30)

struct jit_page {
    uint64_t linear, features;
    uint16_t content, next; /* the next page of that content */
    uint32_t entries[JIT_PAGE_BUCKETS];
};

enum jit_entry_kind {
    JIT_NEAR,    /* a block, for jumps from its own page */
    JIT_FAR,     /* checks that the TLB maps the page, and goes on to that block */
    JIT_CAREFUL, /* the same block without a stack window (jit_builder.h W4) */
};

struct jit_entry {
    uint32_t next; /* The next entry in the bucket. */
    uint32_t code; /* an offset in the cache's code */
    union {
        uint32_t need;       /* the least budget with which it is entered */
        uint32_t first_link; /* JIT_FAR: the head of the list of exits linked to the entry */
    };
    uint16_t offset;
    uint8_t kind;
};

/* The first three are jumps that can be linked to an entry of that kind. */
enum jit_exit_kind {
    JIT_EXIT_NEAR = JIT_NEAR,
    JIT_EXIT_FAR = JIT_FAR,
    JIT_EXIT_CAREFUL = JIT_CAREFUL,
    JIT_EXIT_PLAIN,    /* the instruction needs its plain function */
    JIT_EXIT_BUDGET,   /* the block does not fit */
    JIT_EXIT_UNMAPPED, /* the check of a far entry has failed */
    JIT_EXIT_INDIRECT, /* the target, which is in cpu->eip, is not in the processor's table */
};

/* An exit from translated code to jit_run.c. */
struct jit_exit {
    uint64_t eip;
    /* The offset after a linkable jump, or where the block resumes, or 0. */
    uint32_t code;
    union {
        /* JIT_EXIT_PLAIN: the uncharged cost of earlier instructions */
        uint32_t unpaid;
        uint32_t next_link; /* JIT_EXIT_FAR: the next exit linked to the same entry */
    };
    uint16_t need; /* JIT_EXIT_PLAIN: the least budget for the rest of the block, in cycles */
    uint16_t page;
    uint8_t kind;
    union {
        struct {                   /* JIT_EXIT_PLAIN: */
            bool needs_window : 1; /* the rest relies on the stack window */
            bool has_next : 1;     /* the rest begins by taking the exit with the next number */
        };
        uint8_t links; /* JIT_EXIT_FAR: how often it has been linked */
    };
    uint8_t stub[JIT_STUB_BYTES]; /* The code that takes the exit, in the same host cache line. */
};

struct jit_cache {
    /* Executable: the gates, the exits, and the blocks. */
    uint8_t *code;
    struct jit_exit *exits;
    struct emitter free;
    struct jit_gates {
        const uint8_t *enter, *exit, *look_up, *not_found, *load_mxcsr;
        const uint8_t *move_window[2]; /* For a small and a large TLB. */
    } gates;
    uint32_t generation;
    bool scrambles;  /* X86_TRANSLATE_SCRAMBLED */
    uint64_t cycles; /* Those that guests have run since the last fork or collapse. */
    uint32_t content_count, page_count, entry_count, exit_count;
    uint16_t buckets[JIT_CONTENT_BUCKETS];
    uint8_t counters[JIT_COUNTERS];
    struct jit_content contents[JIT_CONTENTS];
    struct jit_page pages[JIT_PAGES];
    struct jit_entry entries[JIT_ENTRIES];
    uint8_t bytes[JIT_CONTENTS][MMU_PAGE_BYTES];
};

/* Creates a cache that lasts as long as the process. Returns NULL if its memory cannot be
 * mapped. */
struct jit_cache *jit_cache_new(void);
/* Returns whether one more content, page and block fit. Check it before adding anything. */
bool jit_cache_has_room(const struct jit_cache *cache);
/* Returns whether at least a third of each table is free. */
bool jit_cache_has_third_free(const struct jit_cache *cache);
void jit_cache_clear(struct jit_cache *cache);
/* Counts cycles that a guest has run. After a fork, each link splits a large page of the code. Once
 * the process has run long enough to pay for copying them, they are collapsed again. */
void jit_cache_count_cycles(struct jit_cache *cache, uint64_t cycles);

/* These return the index of a content or a page, adding it if it is new. */
uint32_t jit_cache_content(struct jit_cache *cache, const uint8_t bytes[MMU_PAGE_BYTES]);
uint32_t jit_cache_page(struct jit_cache *cache, uint32_t content, uint64_t linear,
                        uint64_t features);

/* Where a block begins. */
struct jit_key {
    uint16_t page, offset;
    enum jit_entry_kind kind;
};
/* Returns the entry for a key, or NULL. */
static inline struct jit_entry *jit_cache_find(struct jit_cache *cache, struct jit_key key)
{
    uint32_t at = cache->pages[key.page].entries[key.offset / (MMU_PAGE_BYTES / JIT_PAGE_BUCKETS)];
    for (; at != 0; at = cache->entries[at].next) {
        if (cache->entries[at].offset == key.offset && cache->entries[at].kind == key.kind) {
            return &cache->entries[at];
        }
    }
    return NULL;
}
/* Adds an entry that points to the code emitted next. */
struct jit_entry *jit_cache_add_entry(struct jit_cache *cache, struct jit_key key);
/* Counts one run of untranslated code. Returns true if the code is now hot enough to translate. */
bool jit_cache_count_run(struct jit_cache *cache, struct jit_key key);

uint32_t jit_cache_add_exit(struct jit_cache *cache, struct jit_exit exit);
static inline uint32_t jit_cache_position(const struct jit_cache *cache)
{
    return (uint32_t)(cache->free.at - cache->code);
}

#endif
