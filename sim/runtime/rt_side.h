/* sim/runtime/rt_side.h - the simulator's side of rt/rt.h: one structure for each node, whose tables the rooms fill in.
 *
 * sim fills in the node (clock, tasks, memory, records), the store and pages; nic the streams (nic/runtime/rt_streams.h); vm the virtual
 * machines (vm/runtime/rt_vms.h); san the disks. testbed hands a machine its set.
 *
 *  Q1. Every call charges its processor time by itself (struct rt_costs); it is paid before the task next acts on the world: in each call
 *      that blocks or that others can see. Calls from outside of a task (an administrator's order) cost nothing.
 *  Q2. What a task obtained is gone with the node: memory by the machine's ledger, page references by rt_pages, the rest by its
 *      room's own watcher.
 *  Q3. Nothing here outlives an incarnation but the store. */
#ifndef ORRERY_SIM_RT_SIDE_H
#define ORRERY_SIM_RT_SIDE_H

#include "rt/rt.h"
#include "sim/machine/task.h"
#include "sim/pages/page.h"
#include "sim/pages/rope.h"
#include "sim/recording/recorder.h"

/* Processor time of calls, in nanoseconds; docs/concepts/models.md cites sources. */
struct rt_costs {
    sim_time call;           /* each call that enters the kernel                       */
    sim_time stream_per_kib; /* rt_read_*, rt_write of bytes: one copy                  */
    sim_time page;           /* rt_vm_page_get, rt_vm_page_put: map, copy or reference  */
    sim_time page_crc;       /* CRC32C over 4,096 bytes, with the processor's instruction */
    sim_time page_compress;  /* 4,096 bytes, by a fast compressor on one core           */
    sim_time page_expand;    /* ... and back                                            */
    sim_time store_write;    /* until a write to the node's store is durable            */
    sim_time store_page;     /* ... and for each page that it has                       */
};
extern const struct rt_costs rt_costs_default;

struct node_store;
struct rt_page_ledger;

/* A table of node software's kinds of records, and what rt_side_add_kinds returned for it. */
struct rt_side_kinds {
    const struct rt_record_kind *kinds;
    uint32_t count, base;
};

struct rt_side {
    struct rt rt; /* first: a struct rt * is a struct rt_side * */
    struct machine *machine;
    struct task_host *tasks;
    struct recorder *recorder;
    struct page_pool *pages;
    uint32_t origin;
    const struct rt_costs *costs;
    struct node_store *store;
    bool shares_store;
    uint64_t own_seizures; /* of the store */
    struct rt_page_ledger *page_ledger;
    void *streams; /* of nic/runtime/rt_streams.c */
    void *vms;     /* of vm/runtime/rt_vms.c */
    void *disks;   /* of san */
    /* Fills in the memory of rt_load; NULL where the machine has none for VMs. */
    void (*memory_load)(struct rt *rt, struct rt_load *out);
    /* Records of node software: kinds of its own, by table, as registered with the recorder. */
    const struct rt_side_kinds *record_tables;
    uint32_t record_table_count;
    /* A test's eye on the node's software: called at each call that may block, before it does, with how many there were before it in this
     * incarnation's life and those before. NULL: none. It may arm events and nothing else. */
    void (*probe)(void *context, uint64_t ordinal);
    void *probe_context;
    uint64_t probe_ordinal;
    void *tap; /* of testbed/calls */
    /* The call that is being made hangs until this local time where it first pays; 0: it does not. */
    sim_time hangs_until;
    struct weights *weights; /* NULL at full size */
    bool serves_guests;      /* in a scaled run: one has made a disk request */
    /* Of data that the scale divides and that has no ticket, such as the memory of VMs. */
    struct rt_costs divided_costs;
};

struct rt_side_options {
    struct machine *machine; /* borrowed; watched */
    struct task_host *tasks;
    struct recorder *recorder;
    struct page_pool *pages;
    const struct rt_costs *costs; /* NULL: default */
    struct node_store
        *store; /* borrowed, and seen by all that have it; NULL: the side has one of its own */
    const struct rt_side_kinds *record_tables; /* borrowed */
    uint32_t record_table_count;
};

/* Adds node software's kinds to a recorder, once for all nodes; the converted table lives as long as the process. */
uint32_t rt_side_add_kinds(struct recorder *recorder, const struct rt_record_kind *kinds,
                           uint32_t count);

/* Fills in node, store and page tables; the others fail with RT_NOT_FOUND or RT_UNREACHABLE until their rooms fill them in. */
struct rt_side *rt_side_new(const struct rt_side_options *options);
void rt_side_free(struct rt_side *side);

static inline struct rt_side *rt_side_of(struct rt *rt)
{
    return (struct rt_side *)(void *)rt;
}
/* False in an event of the simulator that is no task. A real process brings its own way to wait. */
bool rt_side_can_wait(const struct rt *rt);
/* Charges the running task, if any. */
static inline void rt_side_charge(sim_time cpu_ns)
{
    if (task_running() != NULL) {
        task_charge(cpu_ns);
    }
}
/* For work on pages. A piece of a copy is stretched as a whole, so it has the real costs. */
static inline const struct rt_costs *rt_side_page_costs(const struct rt_side *side)
{
    if (SIM_LIKELY(side->weights == NULL) || task_running() == NULL) {
        return side->costs;
    }
    return task_ticket(side->weights).v != 0 ? side->costs : &side->divided_costs;
}
/* Tells the test's eye of a call that may block. */
static inline void rt_side_probe(struct rt_side *side)
{
    if (SIM_UNLIKELY(side->probe != NULL) && task_running() != NULL) {
        side->probe(side->probe_context, side->probe_ordinal++);
    }
}
/* Blocks until `hangs_until`, or until the task is cancelled. */
void rt_side_hang(struct rt_side *side);
/* In the place of rt_side_pay, for a call that is about to wait: the wait pays (sim/machine/task.h T3). */
static inline void rt_side_will_wait(struct rt_side *side)
{
    rt_side_probe(side);
    if (SIM_UNLIKELY(side->hangs_until != 0)) {
        rt_side_hang(side);
    }
}
/* Pays what the running task owes, before it acts on the world; the machine may have been frozen meanwhile. */
static inline void rt_side_pay(struct rt_side *side)
{
    rt_side_will_wait(side);
    if (task_running() != NULL) {
        task_pay();
    }
}
/* As rt_signal, but by task_wake_last. */
void rt_side_signal_last(struct rt_side *side, struct rt_condition *condition);
/* As rt_signal_all, from within a call that has been charged already. */
void rt_side_wake_all(struct rt_side *side, struct rt_condition *condition);
static inline enum rt_error rt_side_wake(enum task_wake wake)
{
    return wake == TASK_SIGNALLED ? RT_OK : wake == TASK_TIMED_OUT ? RT_TIMED_OUT : RT_CANCELLED;
}

/* ---- pages that node software holds (sim/runtime/rt_pages.c) ---- */

void rt_page_ledger_add(struct rt_page_ledger *ledger, struct page literal); /* for rt_pages_give */
bool rt_slices_grow(struct rt_side *side, struct rt_slices *slices); /* for rt_pages_append */

/* A page whose reference node software now owns; pages of the simulator and of rt are the same number. */
static inline struct rt_page rt_pages_give(struct rt_side *side, struct page page)
{
    if (SIM_UNLIKELY(page_is_literal(page))) {
        rt_page_ledger_add(side->page_ledger, page);
    }
    return (struct rt_page){page.v};
}
/* The reverse: node software gave its reference back. */
void rt_pages_take_back(struct rt_side *side, struct rt_page page);
/* Adds a slice to what a read returns; takes over its reference. The container grows in the node's ledger. NO_MEMORY: the slice is gone. */
SIM_CHECKED static inline enum rt_error rt_pages_append(struct rt_side *side, struct rt_slices *out,
                                                        struct slice slice)
{
    if (SIM_UNLIKELY(out->count == out->capacity) && !rt_slices_grow(side, out)) {
        page_unref(side->pages, slice.page);
        return RT_NO_MEMORY;
    }
    struct rt_page page = rt_pages_give(side, slice.page);
    out->items[out->count++] =
        (struct rt_slice){.page = page, .offset = slice.offset, .length = slice.length};
    return RT_OK;
}
static inline struct page rt_pages_of(struct rt_page page)
{
    return (struct page){page.v};
}
static inline const struct page *rt_pages_of_many(const struct rt_page *pages)
{
    _Static_assert(sizeof(struct page) == sizeof(struct rt_page), "both are one number");
    return (const struct page *)(const void *)pages;
}
extern const struct rt_page_table rt_pages_table;
struct rt_page_ledger *rt_page_ledger_new(struct page_pool *pool);
void rt_page_ledger_free(struct rt_page_ledger *ledger); /* gives all references back */
void rt_page_ledger_reset(struct rt_page_ledger *ledger);
/* References that node software holds to literals. */
uint64_t rt_page_ledger_held(const struct rt_page_ledger *ledger);

extern const struct rt_copy_table rt_copies_table;

/* ---- the node's store (sim/runtime/rt_store.c) ---- */
extern const struct rt_store_table rt_store_table;
struct node_store *node_store_new(void);
void node_store_free(struct node_store *store);
/* Removes all keys that begin and end so. */
void node_store_forget(struct node_store *store, const char *prefix, const char *suffix);
/* The store's part of rt_disk_seize. */
void rt_side_seize_store(struct rt_side *side);
/* Fails writes from now on with RT_NO_SPACE (a full disk), or works again. */
void node_store_set_full(struct node_store *store, bool full);

#endif
