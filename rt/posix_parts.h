/* rt/posix_parts.h - what the files of the POSIX side share (rt/posix_node.h is for everybody else).
 *
 *     posix_node.c      loop, node, memory, clock, signals
 *     posix_tasks.c     tasks, conditions, deadlines
 *     posix_pages.c     pages; posix_compress.c: in fewer bytes
 *     posix_streams.c   listeners, connections, reading and writing; posix_stream_buffer.c: what arrived; posix_sockets.c: datagrams
 *     posix_disks.c     files and block devices
 *     posix_store.c     the node's small durable state
 *     posix_work.c      system calls on libuv's threads
 *
 * The functions that fill in a table of rt.h are named after it (struct rt_stream_table: posix_streams_table). */
#ifndef ORRERY_RT_POSIX_PARTS_H
#define ORRERY_RT_POSIX_PARTS_H

#include <sys/uio.h>
#include <uv.h>

#include "rt/posix_node.h"
#include "sim/assert.h"

#define POSIX_NS_PER_MS INT64_C(1000000)

/* ---- tasks --------------------------------------------------------------------------------------------------------------------------------- */

enum posix_task_state {
    POSIX_TASK_READY,
    POSIX_TASK_RUNNING,
    POSIX_TASK_WAITING,
    POSIX_TASK_ENDED
};

struct rt_task {
    struct posix_node *node;
    const char *name;
    struct fiber *fiber;
    void (*body)(struct rt *rt, void *context);
    void *context;
    struct rt_task *next_ready;
    struct rt_task *next, **link; /* in its node's list */
    enum posix_task_state state;
    bool cancelled, detached;
    /* The wait that it is in. A time-out leaves it in the condition's queue until it runs, for a signal that comes before is not lost. */
    struct rt_condition *condition;
    struct rt_task *before, *behind;
    enum rt_error wake;
    rt_time deadline;
    uint64_t turn;  /* which of two with one deadline is first */
    uint32_t place; /* in the loop's heap of deadlines, from 1; 0: it is not there */
    struct rt_condition ended;
    rt_time busy_ns,
        busy_since; /* what rt_busy says, measured from its first call on; -1: nobody asked */
};

extern const struct rt_node_table posix_node_table;
enum rt_error posix_sleep_until(struct rt *rt, rt_time deadline);
enum rt_error posix_task_spawn(struct rt *rt, const char *name, void (*body)(struct rt *, void *),
                               void *context, struct rt_task **out);
enum rt_error posix_join(struct rt *rt, struct rt_task *task, rt_time deadline);
void posix_cancel(struct rt *rt, struct rt_task *task);
void posix_detach(struct rt *rt, struct rt_task *task);
enum rt_error posix_wait(struct rt *rt, struct rt_condition *condition, rt_time deadline);
void posix_signal(struct rt *rt, struct rt_condition *condition, bool all);
void posix_move_deadline(struct rt *rt, struct rt_condition *condition, struct rt_task *only,
                         rt_time deadline);
rt_time posix_busy(struct rt *rt);
/* Runs what is ready, at most for a while: others want to be heard too. */
void posix_tasks_run(struct posix_loop *loop);
/* Ends waits whose deadline has come. */
void posix_tasks_wake_overdue(struct posix_loop *loop, rt_time now);
/* RT_FOREVER where nobody has one. */
rt_time posix_tasks_next_deadline(const struct posix_loop *loop);
/* Ends all tasks of a node where they stand. */
void posix_tasks_kill(struct posix_node *node);

/* ---- loop and node ---------------------------------------------------------------------------------------------------------------------------- */

struct posix_loop {
    uv_loop_t uv;
    uv_timer_t alarm;
    rt_time alarm_at; /* when it rings; RT_FOREVER: it is not set */
    uv_signal_t signals[2];
    struct posix_stop *stop;
    struct posix_node *stop_node;
    rt_time started; /* on the host's clock: nodes count from there */
    rt_time started_boottime;
    uint32_t quiet_ms;
    bool disturbed; /* something has happened since the last look */
    rt_time now;    /* with quiet_ms: the time */
    uint32_t node_count;
    uint32_t works; /* on threads */
    struct fiber_pool *stacks;
    struct rt_task *running, *ready, *ready_last;
    uint32_t task_count; /* not ended */
    uint64_t turns;
    rt_time looked_at;     /* when the loop last looked at sockets and deadlines */
    struct rt_task **heap; /* by deadline; [0] is not used */
    uint32_t heap_count, heap_capacity;
};

struct posix_memory; /* a piece of the ledger */

struct posix_node {
    struct rt rt; /* first: a struct rt * is a struct posix_node * */
    struct posix_loop *loop;
    struct posix_node_options options;
    char *name;
    uint64_t draw_key[2];
    struct posix_memory *memory;
    uint64_t bytes, bytes_max;
    struct rt_task *tasks;
    struct posix_pages *pages;
    struct rt_stream *streams;
    struct rt_listener *listeners;
    struct rt_socket *sockets;
    uint32_t streams_open;
    uint32_t closing; /* handles that libuv has not let go yet */
    struct rt_disk *disks;
    char disk_why[160];
    struct posix_store *store;
};

static inline struct posix_node *posix_node_of(struct rt *rt)
{
    return (struct posix_node *)(void *)rt;
}
rt_time posix_now(struct rt *rt);
/* Zeroed, in the node's ledger. NULL at its limit. */
void *posix_alloc(struct rt *rt, size_t bytes);
void posix_free(struct rt *rt, void *memory);
void posix_log(struct posix_node *node, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* What a failed system call means to node software. */
enum rt_error posix_error_of(int number);

/* ---- system calls that may wait for a disk ---------------------------------------------------------------------------------------------------- */

/* In its owner's structure. `work` runs on a thread and sees only what its owner prepared for it; `done` on the loop's. */
struct posix_work {
    uv_work_t uv;
    struct posix_loop *loop;
    void (*work)(struct posix_work *work);
    void (*done)(struct posix_work *work);
};
void posix_work_start(struct posix_loop *loop, struct posix_work *work);

/* ---- pages --------------------------------------------------------------------------------------------------------------------------------------- */

extern const struct rt_page_table posix_pages_table;
struct posix_pages *posix_pages_new(struct posix_node *node);
void posix_pages_free(struct posix_pages *pages);
uint64_t posix_pages_held(const struct posix_pages *pages);
/* A page for its first owner to fill in before anybody else sees it; {0} at the limit of memory. */
struct rt_page posix_page_new(struct posix_node *node);
uint8_t *posix_page_bytes(struct rt_page page);
void posix_page_ref(struct rt_page page);
void posix_page_unref(struct posix_node *node, struct rt_page page);
/* Where a slice's bytes are. */
static inline const uint8_t *posix_slice_bytes(const struct rt_slice *slice)
{
    const uint8_t *bytes = slice->bytes != NULL ? slice->bytes : posix_page_bytes(slice->page);
    return bytes + slice->offset;
}
/* Appends a slice, whose reference goes to `out` (or back, where there is no memory). Neighbours of one page become one. */
enum rt_error posix_slices_add(struct posix_node *node, struct rt_slices *out,
                               struct rt_slice slice);
enum rt_error posix_page_compress(struct rt *rt, struct rt_page page, struct rt_slice *out);
enum rt_error posix_page_expand(struct rt *rt, const struct rt_slice *slices, uint32_t count,
                                struct rt_page *out);

/* ---- streams, disks, store ---------------------------------------------------------------------------------------------------------------------- */

extern const struct rt_stream_table posix_streams_table;
/* Closes what the node's software forgot. */
void posix_streams_kill(struct posix_node *node);
extern const struct rt_disk_table posix_disks_table;
void posix_disks_kill(struct posix_node *node);
extern const struct rt_store_table posix_store_table;
void posix_store_kill(struct posix_node *node);

extern const struct rt_vm_table posix_vms_table;

/* ---- the host's hardware (posix_inventory.c) ---- */

void posix_load(struct rt *rt, struct rt_load *out);
enum rt_error posix_nic_info(struct rt *rt, uint32_t number, struct rt_nic_info *out);

#endif
