/* testbed/real/witnesses.c - sends disk events from a node's witnesses, and receives them in the
 * supervisor. */
#include "testbed/real/witnesses.h"

#include "sim/basics.h"
#include "testbed/real/process.h"
#include "vm/guest/io_records.h"

#include <stdlib.h>
#include <string.h>

/* The header of a NEWS_DISK message. The request's slices come after it, each followed by its
 * bytes if its page is a literal. */
struct disk_news {
    uint32_t spec, disk;
    enum block_call call;
    enum disk_op op;
    enum disk_error error;
    bool fua;
    uint64_t ticket, sector, sectors;
};

/* ---- the node ---- */

struct relay {
    const struct process *process;
    uint32_t spec, disk;
};

/* Serializes the slices of `data` into `out`, each followed by its bytes if its page is literal.
 * Returns the number of bytes written. */
static size_t write_slices(const struct page_pool *pool, const struct rope *data, uint8_t *out)
{
    size_t length = 0;
    for (uint32_t i = 0; i < data->count; i++) {
        const struct slice *slice = rope_at(data, data->head + i);
        memcpy(out + length, slice, sizeof *slice);
        length += sizeof *slice;
        if (page_is_literal(slice->page)) {
            page_copy_out(pool, slice->page, slice->offset, slice->length, out + length);
            length += slice->length;
        }
    }
    return length;
}

/* Sends a block witness's event to the supervisor, with the data of a write that begins or a read
 * that ends. `request` may be NULL. */
static void relay_disk(void *context, enum block_call call, uint64_t ticket,
                       const struct disk_request *request)
{
    static const struct disk_request none = {0};
    const struct relay *relay = context;
    const struct disk_request *r = request != NULL ? request : &none;
    bool has_data = r->op == DISK_READ ? call == BLOCK_END : call == BLOCK_BEGIN;
    const struct rope *data = has_data ? &r->data : &none.data;
    struct disk_news *news =
        checked_malloc(sizeof *news + data->count * sizeof(struct slice) + data->bytes);
    *news = (struct disk_news){relay->spec, relay->disk, call,      r->op,     r->error,
                               r->fua,      ticket,      r->sector, r->sectors};
    size_t length = write_slices(relay->process->world->pages, data, (uint8_t *)(news + 1));
    process_tell(relay->process, NEWS_DISK, news, sizeof *news + length);
    free(news);
}

void witnesses_relay(struct process *process)
{
    struct world *world = process->world;
    for (uint32_t spec = 0; spec < world->vms.spec_count; spec++) {
        for (uint32_t disk = 0; disk < world->vm_specs[spec].disk_count; disk++) {
            struct relay *relay = arena_alloc(&world->arena, sizeof *relay);
            *relay = (struct relay){process, spec, disk};
            block_witness_relay(vm_world_witness(&world->vms, &world->vm_specs[spec], disk),
                                relay_disk, relay);
        }
    }
}

/* ---- the supervisor ---- */

struct open_request {
    struct open_request *next;
    struct block_witness *witness;
    /* The request's tickets at the node's witness and at the supervisor's. */
    uint64_t theirs, ours;
    struct disk_request request;
};

/* Appends to `data` the slices that write_slices put into a disk message. */
static void read_slices(struct page_pool *pool, const struct news *news, struct rope *data)
{
    const uint8_t *bytes = news->bytes;
    for (size_t at = sizeof(struct disk_news); at < news->length;) {
        struct slice slice;
        memcpy(&slice, bytes + at, sizeof slice);
        at += sizeof slice;
        if (page_is_literal(slice.page)) {
            slice = (struct slice){page_literal(pool, bytes + at, slice.length), 0, slice.length};
            at += slice.length;
        }
        rope_push(data, pool, slice);
    }
}

/* Unlinks and frees the open request at `*link`, without telling its witness. */
static void forget(const struct witnesses *witnesses, struct open_request **link)
{
    struct open_request *open = *link;
    *link = open->next;
    rope_close(&open->request.data, witnesses->plan->world->pages);
    free(open);
}

/* Tells the supervisor's witness that a node's disk request has begun, and keeps the request until
 * it ends. */
static void begin(struct witnesses *witnesses, const struct news *news,
                  struct block_witness *witness)
{
    const struct disk_news *told = news->bytes;
    struct open_request *open = checked_malloc(sizeof *open);
    *open = (struct open_request){
        .next = witnesses->requests[news->machine],
        .witness = witness,
        .theirs = told->ticket,
        .request = {
            .op = told->op, .fua = told->fua, .sector = told->sector, .sectors = told->sectors}};
    witnesses->requests[news->machine] = open;
    rope_init(&open->request.data);
    read_slices(witnesses->plan->world->pages, news, &open->request.data);
    open->ours = block_witness_begin(witness, &open->request);
}

/* Completes a request at its witness, and records IO_WRONG if the witness finds wrong data. */
static void judge(const struct world *world, const struct news *news, struct open_request *open)
{
    const struct disk_news *told = news->bytes;
    uint64_t page = 0;
    read_slices(world->pages, news, &open->request.data);
    open->request.error = told->error;
    enum block_verdict verdict =
        block_witness_end(open->witness, open->ours, &open->request, &page);
    if (verdict > BLOCK_UNKNOWN) {
        RECORD(world->recorder, world->vms.io_record_base + IO_WRONG,
               world->vm_specs[told->spec].origin, 0, block_verdict_text(verdict), told->disk,
               (int64_t)page, verdict == BLOCK_LOST);
    }
}

/* Finds the open disk request that the message names, has it checked if it completed or else
 * abandons it, and frees it. */
static void end(struct witnesses *witnesses, const struct news *news, struct block_witness *witness)
{
    const struct disk_news *told = news->bytes;
    struct open_request **link = &witnesses->requests[news->machine];
    while (*link != NULL && ((*link)->witness != witness || (*link)->theirs != told->ticket)) {
        link = &(*link)->next;
    }
    SIM_ASSERT(*link != NULL);
    if (told->call == BLOCK_END) {
        judge(witnesses->plan->world, news, *link);
    } else {
        block_witness_abandon(witness, (*link)->ours, &(*link)->request);
    }
    forget(witnesses, link);
}

void witnesses_hear_disk(struct witnesses *witnesses, const struct news *news)
{
    const struct world *world = witnesses->plan->world;
    const struct disk_news *told = news->bytes;
    struct block_witness *witness =
        vm_world_witness(&world->vms, &world->vm_specs[told->spec], told->disk);
    switch (told->call) {
    case BLOCK_BEGIN:
        begin(witnesses, news, witness);
        break;
    case BLOCK_END:
    case BLOCK_ABANDON:
        end(witnesses, news, witness);
        break;
    case BLOCK_NEW_USER:
        block_witness_new_user(witness);
        break;
    case BLOCK_LOSE_POWER:
        block_witness_lose_power(witness);
        break;
    }
}

void witnesses_lose(struct witnesses *witnesses, uint32_t machine)
{
    struct open_request **first = &witnesses->requests[machine];
    while (*first != NULL) {
        block_witness_abandon((*first)->witness, (*first)->ours, &(*first)->request);
        forget(witnesses, first);
    }
}
