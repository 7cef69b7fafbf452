#include "cpu/board/virtqueue.h"

#include "cpu/little_endian.h"
#include "sim/assert.h"

/* Descriptors. */
#define ENTRY_BYTES   16u
#define FLAG_NEXT     1u
#define FLAG_WRITE    2u
#define FLAG_INDIRECT 4u

#define NO_INTERRUPT 1u /* in the flags of the available ring */

/* ---- where the rings lie: one after the other, the used ring on a page of its own ------------------------------------------------------ */

#define AVAILABLE_AT (VIRTQUEUE_SIZE * ENTRY_BYTES)
#define USED_EVENT   (AVAILABLE_AT + 4 + 2 * VIRTQUEUE_SIZE)
#define USED_AT      ((USED_EVENT + 2 + MMU_PAGE_BYTES - 1) & ~(MMU_PAGE_BYTES - 1))
#define AVAIL_EVENT  (USED_AT + 4 + 8 * VIRTQUEUE_SIZE)

static struct gpa place(const struct virtqueue *queue, uint32_t offset)
{
    return (struct gpa){((uint64_t)queue->frame << MMU_PAGE_SHIFT) + offset};
}

static uint16_t read16(struct virtqueue *queue, struct guest_mmu *memory, uint32_t offset)
{
    uint8_t bytes[2] = {0};
    if (!guest_mmu_dma_read(memory, place(queue, offset), bytes, sizeof bytes)) {
        queue->broken = true;
    }
    return get_le16(bytes);
}

static void write_to(struct virtqueue *queue, struct guest_mmu *memory, uint32_t offset,
                     const void *bytes, uint32_t length)
{
    if (!guest_mmu_dma_write(memory, place(queue, offset), bytes, length)) {
        queue->broken = true;
    }
}

static void write16(struct virtqueue *queue, struct guest_mmu *memory, uint32_t offset,
                    uint16_t value)
{
    uint8_t bytes[2];
    put_le16(bytes, value);
    write_to(queue, memory, offset, bytes, sizeof bytes);
}

/* ---- buffers ------------------------------------------------------------------------------------------------------------------------------ */

/* A table of descriptors: the queue's, or one that a descriptor of it points to. */
struct table {
    struct gpa at;
    uint32_t entries;
};

/* Returns whether an address lies above both 4 GiB and the VM's RAM. */
static bool is_beyond_memory(const struct guest_mmu *memory, struct gpa gpa)
{
    return gpa.v > UINT32_MAX && gpa.v >= guest_mmu_ram_bytes(memory);
}

static bool add_piece(const struct guest_mmu *memory, struct virtqueue_chain *chain,
                      const uint8_t entry[ENTRY_BYTES])
{
    struct virtqueue_piece piece = {{get_le64(entry)}, get_le32(entry + 8)};
    bool writable = (get_le16(entry + 12) & FLAG_WRITE) != 0;
    /* 2.6.4.2: what the device writes comes behind all that it reads. */
    if (chain->count == VIRTQUEUE_PIECES_MAX || is_beyond_memory(memory, piece.gpa) ||
        (!writable && chain->count > chain->readable)) {
        return false;
    }
    chain->pieces[chain->count++] = piece;
    if (writable) {
        chain->writable_bytes += piece.bytes;
    } else {
        chain->readable = chain->count;
        chain->readable_bytes += piece.bytes;
    }
    return true;
}

static bool walk(struct guest_mmu *memory, struct table table, uint32_t number, bool indirect,
                 struct virtqueue_chain *chain)
{
    for (uint32_t steps = 0; steps < VIRTQUEUE_PIECES_MAX; steps++) {
        uint8_t entry[ENTRY_BYTES];
        if (number >= table.entries ||
            !guest_mmu_dma_read(memory, (struct gpa){table.at.v + (uint64_t)number * ENTRY_BYTES},
                                entry, sizeof entry)) {
            return false;
        }
        uint32_t flags = get_le16(entry + 12);
        if ((flags & FLAG_INDIRECT) != 0) {
            /* 2.6.5.3.1: no table in a table, and none with a successor. */
            struct table inner = {{get_le64(entry)}, get_le32(entry + 8) / ENTRY_BYTES};
            return !indirect && (flags & FLAG_NEXT) == 0 && !is_beyond_memory(memory, inner.at) &&
                   walk(memory, inner, 0, true, chain);
        }
        if (!add_piece(memory, chain, entry)) {
            return false;
        }
        if ((flags & FLAG_NEXT) == 0) {
            return true;
        }
        number = get_le16(entry + 14);
    }
    return false;
}

bool virtqueue_read_chain(struct virtqueue *queue, struct guest_mmu *memory, uint16_t head,
                          struct virtqueue_chain *out)
{
    out->head = head;
    out->readable = out->count = 0;
    out->readable_bytes = out->writable_bytes = 0;
    struct table table = {place(queue, 0), VIRTQUEUE_SIZE};
    if (queue->broken || queue->frame == 0 || !walk(memory, table, head, false, out)) {
        queue->broken = true;
        return false;
    }
    return true;
}

bool virtqueue_take(struct virtqueue *queue, struct guest_mmu *memory, struct virtqueue_chain *out)
{
    if (queue->frame == 0 || queue->broken) {
        return false;
    }
    uint16_t made = read16(queue, memory, AVAILABLE_AT + 2);
    uint16_t waiting = (uint16_t)(made - queue->taken);
    if (waiting == 0 || queue->broken) {
        return false;
    }
    if (waiting > VIRTQUEUE_SIZE) {
        queue->broken = true;
        return false;
    }
    uint16_t head = read16(queue, memory, AVAILABLE_AT + 4 + 2 * (queue->taken % VIRTQUEUE_SIZE));
    queue->taken++;
    return virtqueue_read_chain(queue, memory, head, out);
}

void virtqueue_give(struct virtqueue *queue, struct guest_mmu *memory, uint16_t head,
                    uint32_t written)
{
    if (queue->frame == 0 || queue->broken) {
        return;
    }
    uint8_t entry[8];
    put_le32(entry, head);
    put_le32(entry + 4, written);
    write_to(queue, memory, USED_AT + 4 + 8 * (queue->used % VIRTQUEUE_SIZE), entry, sizeof entry);
    queue->used++;
    write16(queue, memory, USED_AT + 2, queue->used);
}

bool virtqueue_interrupts(struct virtqueue *queue, struct guest_mmu *memory, bool event_index)
{
    uint16_t before = queue->signalled;
    if (queue->frame == 0 || queue->used == before) {
        return false;
    }
    queue->signalled = queue->used;
    if (!event_index) {
        return (read16(queue, memory, AVAILABLE_AT) & NO_INTERRUPT) == 0;
    }
    /* 2.6.7.2: the driver asked for the entry `event`, and it is among those since the last interrupt. */
    uint16_t event = read16(queue, memory, USED_EVENT);
    return (uint16_t)(queue->used - event - 1) < (uint16_t)(queue->used - before);
}

void virtqueue_await(struct virtqueue *queue, struct guest_mmu *memory, bool event_index)
{
    if (event_index && queue->frame != 0 && !queue->broken) {
        write16(queue, memory, AVAIL_EVENT, queue->taken);
    }
}

/* ---- bytes ----------------------------------------------------------------------------------------------------------------------------------- */

uint32_t virtqueue_gather(const struct virtqueue_chain *chain, struct guest_mmu *memory,
                          uint64_t skip, void *to, uint32_t bytes)
{
    uint8_t *out = to;
    uint32_t done = 0;
    for (uint32_t i = 0; i < chain->readable && done < bytes; i++) {
        struct virtqueue_piece piece = chain->pieces[i];
        uint32_t past = skip < piece.bytes ? (uint32_t)skip : piece.bytes;
        uint32_t part = piece.bytes - past < bytes - done ? piece.bytes - past : bytes - done;
        skip -= past;
        if (!guest_mmu_dma_read(memory, (struct gpa){piece.gpa.v + past}, out + done, part)) {
            break;
        }
        done += part;
    }
    return done;
}

uint32_t virtqueue_scatter(const struct virtqueue_chain *chain, struct guest_mmu *memory,
                           uint64_t skip, const void *from, uint32_t bytes)
{
    const uint8_t *in = from;
    uint32_t done = 0;
    for (uint32_t i = chain->readable; i < chain->count && done < bytes; i++) {
        struct virtqueue_piece piece = chain->pieces[i];
        uint32_t past = skip < piece.bytes ? (uint32_t)skip : piece.bytes;
        uint32_t part = piece.bytes - past < bytes - done ? piece.bytes - past : bytes - done;
        skip -= past;
        if (!guest_mmu_dma_write(memory, (struct gpa){piece.gpa.v + past}, in + done, part)) {
            break;
        }
        done += part;
    }
    return done;
}

/* ---- state ------------------------------------------------------------------------------------------------------------------------------------ */

void virtqueue_save(const struct virtqueue *queue, struct state_writer *writer)
{
    state_put_u32(writer, queue->frame);
    state_put_u16(writer, queue->taken);
    state_put_u16(writer, queue->used);
    state_put_u16(writer, queue->signalled);
    state_put_u8(writer, queue->broken);
}

void virtqueue_load(struct virtqueue *queue, struct state_reader *reader)
{
    queue->frame = state_get_u32(reader);
    queue->taken = state_get_u16(reader);
    queue->used = state_get_u16(reader);
    queue->signalled = state_get_u16(reader);
    queue->broken = state_get_u8(reader) != 0;
}
