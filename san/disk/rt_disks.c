#include "san/disk/rt_disks.h"

#include "san/disk/disk_holds.h"
#include "sim/assert.h"
#include "sim/machine/task_holds.h"

#include <stdlib.h>
#include <string.h>

/* A request on its way through a disk; the side's, for the disk may still have it when the node is gone. */
struct io {
    struct disk_request request; /* first */
    struct disks *disks;
    struct rt_disk *disk;
    struct rt_disk_request *asked; /* NULL: nobody waits for it */
    struct io *previous, *next;    /* in flight, oldest last; or free */
};

struct disks {
    struct rt_side *side;
    struct rt_disk_place *places;
    uint32_t place_count;
    uint32_t open;
    struct io *in_flight, *free;
    sim_time written_at;
};

/* What node software has in its hands; in its ledger. */
struct rt_disk {
    struct rt_disk_place place;
    uint64_t key; /* See sim/kernel/holds.h. */
};

static struct disks *disks_of(const struct rt_side *side)
{
    SIM_ASSERT(side->disks != NULL);
    return side->disks;
}

/* ---- requests under way ----------------------------------------------------------------------------------------------- */

static struct io *io_new(struct disks *disks)
{
    struct io *io = disks->free;
    if (io != NULL) {
        disks->free = io->next;
    } else {
        io = calloc(1, sizeof *io);
        SIM_ASSERT(io != NULL);
        io->disks = disks;
        rope_init(&io->request.data);
    }
    io->previous = NULL;
    io->next = disks->in_flight;
    if (io->next != NULL) {
        io->next->previous = io;
    }
    disks->in_flight = io;
    return io;
}

static void io_free(struct io *io)
{
    struct disks *disks = io->disks;
    rope_drop(&io->request.data, disks->side->pages, io->request.data.bytes);
    if (io->previous != NULL) {
        io->previous->next = io->next;
    } else {
        disks->in_flight = io->next;
    }
    if (io->next != NULL) {
        io->next->previous = io->previous;
    }
    io->next = disks->free;
    disks->free = io;
}

static void end(struct rt_side *side, struct rt_disk_request *asked, enum rt_error err)
{
    asked->error = err;
    asked->done = true;
    if (asked->completed != NULL) {
        rt_signal_all(&side->rt, asked->completed);
    }
}

/* Nobody waits for the requests of a disk any more, or of all where it is NULL. Without `tells` the node is gone, and with it its link to the disks:
 * they end what it had asked for. */
static void abandon(struct disks *disks, const struct rt_disk *disk, bool tells)
{
    for (struct io *io = disks->in_flight; io != NULL; io = io->next) {
        struct rt_disk_request *asked = io->asked;
        if (asked == NULL || (disk != NULL && io->disk != disk)) {
            continue;
        }
        io->asked = NULL;
        io->request.withdrawn = !tells;
        if (tells) {
            end(disks->side, asked, RT_CANCELLED);
        }
    }
}

/* ---- the end of a request --------------------------------------------------------------------------------------------- */

static enum rt_error error_of(enum disk_error error)
{
    static const enum rt_error errors[] = {
        [DISK_OK] = RT_OK,
        [DISK_MEDIUM_ERROR] = RT_MEDIUM,
        [DISK_NO_SPACE] = RT_NO_SPACE,
        [DISK_MISCOMPARE] = RT_MISCOMPARE,
        [DISK_INVALID] = RT_INVALID,
    };
    return errors[error];
}

static enum rt_error hand_over(struct rt_side *side, struct rope *data, struct rt_slices *out)
{
    enum rt_error err = RT_OK;
    uint32_t before = out->count;
    while (data->bytes > 0 && err == RT_OK) {
        err = rt_pages_append(side, out, rope_take(data, side->pages, UINT32_MAX));
    }
    while (err != RT_OK && out->count > before) {
        rt_pages_take_back(side, out->items[--out->count].page);
    }
    return err;
}

static bool is_change(enum rt_disk_op op)
{
    return op != RT_DISK_READ && op != RT_DISK_FLUSH && op != RT_DISK_BLOCK_STATUS;
}

static void on_done(void *context, struct disk_request *request)
{
    struct io *io = context;
    struct rt_side *side = io->disks->side;
    struct rt_disk_request *asked = io->asked;
    enum rt_error err = error_of(request->error);
    if (asked != NULL) {
        if (err == RT_OK && request->op == DISK_READ) {
            err = hand_over(side, &request->data, &asked->slices);
        } else if (err == RT_OK && is_change(asked->op)) {
            io->disks->written_at = sim_now(machine_sim(side->machine));
        }
        asked->allocated = request->allocated;
        asked->allocated_sectors = request->allocated_sectors;
    }
    task_turn.ticket = request->ticket;
    io_free(io);
    if (asked != NULL) {
        end(side, asked, err);
    }
    task_turn.ticket = (struct ticket){0};
}

/* The disk lost power, the node perhaps not. */
static void on_gone(void *context, struct disk_request *request)
{
    struct io *io = context;
    struct rt_disk_request *asked = io->asked;
    struct rt_side *side = io->disks->side;
    (void)request;
    io_free(io);
    if (asked != NULL && machine_is_on(side->machine)) {
        end(side, asked, RT_MEDIUM);
    }
}

/* ---- the beginning ---------------------------------------------------------------------------------------------------- */

/* Bytes become literals that lie as the disk's pages do, so that whole ones are stored as they are. */
static void push_bytes(struct page_pool *pages, struct rope *data, uint64_t *at,
                       const struct rt_slice *slice)
{
    const uint8_t *bytes = (const uint8_t *)slice->bytes + slice->offset;
    for (uint32_t left = slice->length; left > 0;) {
        uint32_t length = PAGE_BYTES - (uint32_t)(*at % PAGE_BYTES);
        length = length < left ? length : left;
        rope_push(data, pages, (struct slice){page_literal(pages, bytes, length), 0, length});
        bytes += length;
        left -= length;
        *at += length;
    }
}

static void push_slices(struct page_pool *pages, struct disk_request *request,
                        const struct rt_slices *slices)
{
    uint64_t at = request->sector * DISK_SECTOR_BYTES;
    for (uint32_t i = 0; i < slices->count; i++) {
        const struct rt_slice *slice = &slices->items[i];
        if (slice->length == 0) {
            continue;
        }
        if (slice->bytes != NULL) {
            push_bytes(pages, &request->data, &at, slice);
        } else {
            struct page page = page_ref(pages, rt_pages_of(slice->page));
            rope_push(&request->data, pages, (struct slice){page, slice->offset, slice->length});
            at += slice->length;
        }
    }
}

static enum rt_error may_begin(const struct rt_disk *disk, const struct rt_disk_request *asked)
{
    const struct rt_disk_place *place = &disk->place;
    if (asked->op != RT_DISK_FLUSH &&
        (asked->sector > place->sectors || asked->sectors > place->sectors - asked->sector)) {
        return RT_INVALID;
    }
    if (!disk_is_on(place->disk)) {
        return RT_MEDIUM;
    }
    return is_change(asked->op) && place->read_only ? RT_DENIED : RT_OK;
}

static void disks_submit(struct rt *rt, struct rt_disk *disk, struct rt_disk_request *asked)
{
    static const enum disk_op ops[] = {
        [RT_DISK_READ] = DISK_READ,
        [RT_DISK_WRITE] = DISK_WRITE,
        [RT_DISK_FLUSH] = DISK_FLUSH,
        [RT_DISK_UNMAP] = DISK_UNMAP,
        [RT_DISK_WRITE_ZEROES] = DISK_WRITE_ZEROES,
        [RT_DISK_BLOCK_STATUS] = DISK_BLOCK_STATUS,
        [RT_DISK_COMPARE_AND_WRITE] = DISK_COMPARE_AND_WRITE,
    };
    struct rt_side *side = rt_side_of(rt);
    rt_side_charge(side->costs->call);
    asked->done = false;
    enum rt_error err = may_begin(disk, asked);
    if (err != RT_OK) {
        end(side, asked, err);
        return;
    }
    struct io *io = io_new(disks_of(side));
    struct disk_request *request = &io->request;
    io->disk = disk;
    io->asked = asked;
    request->op = ops[asked->op];
    request->fua = asked->fua;
    request->withdrawn = false;
    request->ticket = side->weights != NULL ? task_ticket(side->weights) : (struct ticket){0};
    request->late_ns = side->hangs_until != 0 ? side->hangs_until - machine_now(side->machine) : 0;
    request->sector = asked->sector + disk->place.first_sector;
    request->sectors = asked->sectors;
    request->done = on_done;
    request->gone = on_gone;
    request->context = io;
    if (asked->op == RT_DISK_WRITE || asked->op == RT_DISK_COMPARE_AND_WRITE) {
        push_slices(side->pages, request, &asked->slices);
    }
    struct hold_wait *wait = task_next_wait();
    if (wait != NULL && wait->serves != 0) {
        hold_keys_add(&wait->awaited, disk->key);
    }
    disk_submit(disk->place.disk, request);
}

/* ---- disks by name ---------------------------------------------------------------------------------------------------- */

static enum rt_error disks_open(struct rt *rt, const char *name, struct rt_disk **out)
{
    struct rt_side *side = rt_side_of(rt);
    struct disks *disks = disks_of(side);
    rt_side_charge(side->costs->call);
    uint32_t i = 0;
    while (i < disks->place_count && strcmp(disks->places[i].name, name) != 0) {
        i++;
    }
    if (i == disks->place_count) {
        return RT_NOT_FOUND;
    }
    if (disks->places[i].denied) {
        return RT_DENIED;
    }
    struct rt_disk *disk = machine_alloc(side->machine, sizeof *disk);
    if (disk == NULL) {
        return RT_NO_MEMORY;
    }
    disk->place = disks->places[i];
    disk->key = disk_hold_key(disk->place.disk);
    disks->open++;
    *out = disk;
    return RT_OK;
}

static void disks_info(struct rt *rt, struct rt_disk *disk, struct rt_disk_info *out)
{
    (void)rt;
    *out = (struct rt_disk_info){
        .sectors = disk->place.sectors,
        .physical_sector_bytes = PAGE_BYTES,
        .read_only = disk->place.read_only,
    };
}

static void disks_close(struct rt *rt, struct rt_disk *disk)
{
    struct rt_side *side = rt_side_of(rt);
    struct disks *disks = disks_of(side);
    rt_side_charge(side->costs->call);
    abandon(disks, disk, true);
    disks->open--;
    machine_free_memory(side->machine, disk);
}

struct seizure {
    const struct disks *by;
    const struct rt_disk_place *place;
};

static void withdraw_if_foreign(void *context, struct disk_request *request)
{
    const struct seizure *seizure = context;
    struct io *io = request->context;
    if (request->done != on_done || io->disks == seizure->by ||
        request->sector - seizure->place->first_sector >= seizure->place->sectors) {
        return;
    }
    request->withdrawn = true;
    if (io->asked != NULL) {
        end(io->disks->side, io->asked, RT_UNREACHABLE);
        io->asked = NULL;
    }
}

static void disks_seize(struct rt *rt, struct rt_disk *disk)
{
    rt_side_seize_store(rt_side_of(rt));
    disk_visit_requests(disk->place.disk, withdraw_if_foreign,
                        &(struct seizure){disks_of(rt_side_of(rt)), &disk->place});
}

static const struct rt_disk_table disk_table = {
    .open = disks_open,
    .info = disks_info,
    .submit = disks_submit,
    .close = disks_close,
    .seize = disks_seize,
};

/* ---- life --------------------------------------------------------------------------------------------------------------- */

static void on_machine(void *context, enum machine_news news)
{
    struct disks *disks = context;
    if (news == MACHINE_CRASHED) {
        abandon(disks, NULL, false);
        disks->open = 0;
    }
}

void rt_disks_attach(struct rt_side *side)
{
    struct disks *disks = calloc(1, sizeof *disks);
    SIM_ASSERT(disks != NULL);
    disks->side = side;
    side->disks = disks;
    side->rt.disks = &disk_table;
    machine_watch(side->machine, on_machine, disks);
}

void rt_disks_detach(struct rt_side *side)
{
    struct disks *disks = disks_of(side);
    SIM_ASSERT(disks->in_flight == NULL);
    machine_unwatch(side->machine, on_machine, disks);
    while (disks->free != NULL) {
        struct io *io = disks->free;
        disks->free = io->next;
        rope_close(&io->request.data, side->pages);
        free(io);
    }
    free(disks->places);
    free(disks);
    side->disks = NULL;
}

void rt_disks_add(struct rt_side *side, const struct rt_disk_place *place)
{
    struct disks *disks = disks_of(side);
    struct rt_disk_place *places =
        realloc(disks->places, (disks->place_count + 1) * sizeof *places);
    SIM_ASSERT(places != NULL);
    disks->places = places;
    places[disks->place_count] = *place;
    if (place->sectors == 0) {
        places[disks->place_count].sectors = disk_sectors(place->disk) - place->first_sector;
    }
    disks->place_count++;
}

const struct rt_disk_place *rt_disks_place(const struct rt_side *side, uint32_t number)
{
    const struct disks *disks = side->disks;
    return disks != NULL && number < disks->place_count ? &disks->places[number] : NULL;
}

uint32_t rt_disks_open(const struct rt_side *side)
{
    return disks_of(side)->open;
}

sim_time rt_disks_written_at(const struct rt_side *side)
{
    return disks_of(side)->written_at;
}
