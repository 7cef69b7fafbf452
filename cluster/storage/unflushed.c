/* cluster/storage/unflushed.c - the list of writes that no flush has covered. */
#include "cluster/storage/unflushed.h"

#include "rt/thresholds.h"
#include "san/iscsi/iscsi_pdu.h"

#define SECTORS_MAX (UINT64_C(64) << 11) /* 64 MiB */

struct kept_write {
    struct kept_write *next;
    uint64_t serial;
    enum rt_disk_op op;
    bool is_durable; /* it has no slices, and is kept only because it hides older ones (U2) */
    uint64_t sector, end;
    uint32_t count;
    struct rt_slice slices[];
};

/* One call of unflushed_run. */
struct call {
    struct rt *rt;
    struct unflushed *list;
    const struct unflushed_medium *medium;
    rt_time deadline;
};

static uint64_t verifier_now(const struct call *call)
{
    return call->medium->verifier(call->medium->context);
}

static bool may_be_lost(const struct call *call)
{
    const struct unflushed *list = call->list;
    return list->first != NULL && (list->in_doubt || list->verifier != verifier_now(call));
}

static bool overlaps(const struct kept_write *writes, const struct rt_disk_request *request)
{
    while (writes != NULL && (writes->end <= request->sector ||
                              writes->sector >= request->sector + request->sectors)) {
        writes = writes->next;
    }
    return writes != NULL;
}

RT_BLOCKS static enum rt_error await_change(const struct call *call)
{
    call->list->waiting++;
    enum rt_error err = rt_wait(call->rt, &call->list->changed, call->deadline);
    call->list->waiting--;
    return err;
}

static void tell_change(const struct call *call)
{
    if (call->list->waiting > 0) {
        rt_signal_all(call->rt, &call->list->changed);
    }
}

/* Runs a request on the medium, counting it as running meanwhile, and then wakes waiting tasks. */
RT_BLOCKS static enum rt_error send(const struct call *call, struct rt_disk_request *request)
{
    call->list->running++;
    enum rt_error err = call->medium->run(call->rt, call->medium->context, request, call->deadline);
    call->list->running--;
    tell_change(call);
    return err;
}

/* ---- the list ---- */

static void free_write(struct rt *rt, struct kept_write *write)
{
    for (uint32_t i = 0; i < write->count; i++) {
        rt_page_unref(rt, write->slices[i].page);
    }
    rt_free(rt, write);
}

static uint64_t sectors_held(const struct kept_write *write)
{
    return write->count > 0 ? write->end - write->sector : 0;
}

/* Appends a completed write to the list, which takes ownership. Marks the list as in doubt if
 * `verifier` differs from that of its earlier writes. */
static void keep(struct unflushed *list, struct kept_write *write, uint64_t verifier)
{
    if (list->first == NULL) {
        list->verifier = verifier;
        list->in_doubt = false;
    }
    list->in_doubt |= verifier != list->verifier;
    write->next = NULL;
    write->serial = ++list->serial;
    *(list->first == NULL ? &list->first : &list->last->next) = write;
    list->last = write;
    list->count++;
    list->sectors += sectors_held(write);
}

static void drop_up_to(struct rt *rt, struct unflushed *list, uint64_t serial)
{
    while (list->first != NULL && list->first->serial <= serial) {
        struct kept_write *write = list->first;
        list->first = write->next;
        list->count--;
        list->sectors -= sectors_held(write);
        free_write(rt, write);
    }
    RT_ASSERT(rt, list->first != NULL || (list->count == 0 && list->sectors == 0));
}

/* ---- writing again (U2) ---- */

/* Moves `sector` past what later writes hide. Returns the end of the piece that begins there. */
static uint64_t next_piece(const struct kept_write *write, uint64_t *sector)
{
    uint64_t end = write->end;
    for (const struct kept_write *later = write->next; later != NULL && *sector < write->end;) {
        if (later->sector <= *sector && *sector < later->end) {
            *sector = later->end;
            end = write->end;
            later = write->next;
        } else {
            end = later->sector > *sector && later->sector < end ? later->sector : end;
            later = later->next;
        }
    }
    return end;
}

/* Sends again the parts of an unflushed write that no later write has overwritten. */
RT_BLOCKS static enum rt_error rewrite(const struct call *call, struct kept_write *write)
{
    const struct rt_slices all = {write->slices, write->count, write->count};
    struct rt_slice *part = rt_alloc(call->rt, (write->count + 1) * sizeof *part);
    enum rt_error err = part != NULL ? RT_OK : RT_NO_MEMORY;
    uint64_t sector = write->sector;
    for (uint64_t end; err == RT_OK && (end = next_piece(write, &sector)) > sector; sector = end) {
        struct rt_disk_request request = {
            .op = write->op, .sector = sector, .sectors = end - sector};
        if (write->count > 0) {
            uint32_t count = iscsi_slices_part(&all, (sector - write->sector) * 512,
                                               request.sectors * 512, part);
            request.slices = (struct rt_slices){part, count, count};
        }
        err = send(call, &request);
    }
    rt_free(call->rt, part);
    return err;
}

/* Waits for running requests, and then sends again all listed writes that are not durable. After a
 * failure the list is in doubt. */
RT_BLOCKS static enum rt_error rewrite_all(const struct call *call)
{
    RT_REACHED("unflushed writes are sent to an array again");
    struct unflushed *list = call->list;
    enum rt_error err = RT_OK;
    list->rewriting = true;
    while (list->running > 0 && err == RT_OK) {
        err = await_change(call);
    }
    list->verifier = verifier_now(call);
    for (struct kept_write *write = list->first; write != NULL && err == RT_OK;
         write = write->next) {
        RT_ASSERT(call->rt, list->running == 0 && list->under_way == NULL); /* U2 */
        err = write->is_durable ? RT_OK : rewrite(call, write);
    }
    list->in_doubt = err != RT_OK;
    list->rewriting = false;
    tell_change(call);
    return err;
}

/* Waits until the medium has all kept writes, repeating them if necessary. For a `write`, also
 * waits for overlapping writes in progress. */
RT_BLOCKS static enum rt_error await_turn(const struct call *call,
                                          const struct rt_disk_request *write)
{
    enum rt_error err = RT_OK;
    while (err == RT_OK) {
        if (call->list->rewriting || (write != NULL && overlaps(call->list->under_way, write))) {
            err = await_change(call);
        } else if (may_be_lost(call)) {
            err = rewrite_all(call);
        } else {
            break;
        }
    }
    return err;
}

/* ---- requests ---- */

/* Runs a read or flush, and repeats it if the cache may have been lost meanwhile (U1). */
RT_BLOCKS static enum rt_error run_on_whole(const struct call *call,
                                            struct rt_disk_request *request)
{
    for (uint32_t had = request->slices.count;;) {
        enum rt_error err = await_turn(call, NULL);
        uint64_t covered = call->list->serial;
        err = err != RT_OK ? err : send(call, request);
        if (err != RT_OK) {
            return err;
        }
        if (!may_be_lost(call)) {
            covered = RT_PLANTED(flush_covers_later_writes) ? call->list->serial : covered;
            drop_up_to(call->rt, call->list, request->op == RT_DISK_FLUSH ? covered : 0);
            return RT_OK;
        }
        while (request->slices.count > had) {
            rt_page_unref(call->rt, request->slices.items[--request->slices.count].page);
        }
    }
}

RT_BLOCKS static enum rt_error flush(const struct call *call)
{
    struct rt_disk_request request = {.op = RT_DISK_FLUSH};
    return call->list->first != NULL ? run_on_whole(call, &request) : RT_OK;
}

/* Returns whether all slices are pages. Plain buffers do not outlive the call, and so cannot be
 * kept. */
static bool has_only_pages(const struct rt_slices *slices)
{
    uint32_t i = 0;
    while (i < slices->count && slices->items[i].bytes == NULL) {
        i++;
    }
    return i == slices->count;
}

/* Sends a write after await_turn. Returns whether the list has taken ownership of `write`. */
RT_BLOCKS static bool send_write(const struct call *call, struct rt_disk_request *request,
                                 struct kept_write *write, enum rt_error *err)
{
    struct unflushed *list = call->list;
    RT_ASSERT(call->rt, !list->rewriting && !overlaps(list->under_way, request)); /* U2, U3 */
    uint64_t verifier = verifier_now(call);
    bool had_fua = request->fua;
    write->next = list->under_way;
    list->under_way = write;
    request->fua = write->is_durable;
    *err = send(call, request);
    request->fua = had_fua;
    struct kept_write **link = &list->under_way;
    while (*link != write) {
        link = &(*link)->next;
    }
    *link = write->next;
    bool hides = (*err != RT_OK || write->is_durable) && overlaps(list->first, request);
    if (*err != RT_OK) {
        /* The failed write may have happened, and must not be undone after a read. */
        list->in_doubt |= hides;
    } else if (!write->is_durable || hides) {
        keep(list, write, verifier);
        return true;
    }
    return false;
}

/* Writes with FUA when there is no memory to keep the write. Kept writes that overlap it are
 * flushed first. */
RT_BLOCKS static enum rt_error write_unkept(const struct call *call,
                                            struct rt_disk_request *request)
{
    struct kept_write write = {
        .is_durable = true, .sector = request->sector, .end = request->sector + request->sectors};
    enum rt_error err = request->op == RT_DISK_WRITE ? await_turn(call, request) : RT_NO_MEMORY;
    while (err == RT_OK && overlaps(call->list->first, request)) {
        err = flush(call);
        err = err != RT_OK ? err : await_turn(call, request);
    }
    bool is_kept = err == RT_OK && send_write(call, request, &write, &err);
    RT_ASSERT(call->rt, !is_kept); /* U3 */
    return err;
}

/* Sends a write and keeps it for resending until a flush covers it; data that cannot be kept is
 * written with FUA. Flushes if the list has reached its limit. */
RT_BLOCKS static enum rt_error run_write(const struct call *call, struct rt_disk_request *request)
{
    struct unflushed *list = call->list;
    bool has_data = request->op == RT_DISK_WRITE || request->op == RT_DISK_COMPARE_AND_WRITE;
    bool is_durable =
        request->fua ||
        (has_data && (request->op != RT_DISK_WRITE || !has_only_pages(&request->slices)));
    uint32_t count = has_data && !is_durable ? request->slices.count : 0;
    struct kept_write *write = rt_alloc(call->rt, sizeof *write + count * sizeof *write->slices);
    if (write == NULL) {
        return write_unkept(call, request);
    }

    write->op = request->op;
    write->is_durable = is_durable;
    write->sector = request->sector;
    write->end = request->sector + request->sectors;
    for (; write->count < count; write->count++) {
        write->slices[write->count] = request->slices.items[write->count];
        (void)rt_page_ref(call->rt, write->slices[write->count].page);
    }

    enum rt_error err = await_turn(call, request);
    if (err != RT_OK || !send_write(call, request, write, &err)) {
        free_write(call->rt, write);
    } else if ((list->count >= rt_threshold(call->rt, RT_THRESHOLD_UNFLUSHED_WRITES) ||
                list->sectors >= SECTORS_MAX) &&
               !list->making_room) {
        list->making_room = true; /* U4; after a failure the next write tries again */
        (void)!flush(call);
        list->making_room = false;
    }
    return err;
}

enum rt_error unflushed_run(struct rt *rt, struct unflushed *unflushed,
                            const struct unflushed_medium *medium, struct rt_disk_request *request,
                            rt_time deadline)
{
    const struct call call = {rt, unflushed, medium, deadline};
    bool writes = request->op != RT_DISK_READ && request->op != RT_DISK_FLUSH &&
                  request->op != RT_DISK_BLOCK_STATUS;
    return writes ? run_write(&call, request) : run_on_whole(&call, request);
}

enum rt_error unflushed_settle(struct rt *rt, struct unflushed *unflushed,
                               const struct unflushed_medium *medium, rt_time deadline)
{
    return flush(&(struct call){rt, unflushed, medium, deadline});
}

void unflushed_close(struct rt *rt, struct unflushed *unflushed)
{
    RT_ASSERT(rt, unflushed->running == 0 && unflushed->waiting == 0);
    drop_up_to(rt, unflushed, unflushed->serial);
}
