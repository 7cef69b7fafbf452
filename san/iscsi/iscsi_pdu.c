#include "san/iscsi/iscsi_pdu.h"

#include "san/iscsi/iscsi_digest.h"

#include <string.h>

/* More slices than one PDU can need: pages of its data, broken up to the sector, header and tail. */
_Static_assert(ISCSI_RECEIVE_BYTES / 512 + 4 <= ISCSI_OUTPUT_SLICES, "a PDU fits into an output");

/* ---- reading ---------------------------------------------------------------------------------------------------------------------------- */

enum rt_error iscsi_read_header(struct rt *rt, struct rt_stream *stream, bool digest,
                                uint8_t header[ISCSI_HEADER_ROOM], bool *intact)
{
    uint32_t digest_bytes = digest ? ISCSI_DIGEST_BYTES : 0;
    enum rt_error err =
        rt_read_bytes(rt, stream, header, ISCSI_HEADER_BYTES + digest_bytes, RT_FOREVER);
    *intact = true;
    if (err != RT_OK) {
        return err;
    }
    uint32_t ahs = iscsi_ahs_bytes(header);
    if (ahs > 0) {
        err =
            rt_read_bytes(rt, stream, header + ISCSI_HEADER_BYTES + digest_bytes, ahs, RT_FOREVER);
    }
    if (err == RT_OK && digest) {
        uint8_t expected[ISCSI_DIGEST_BYTES];
        iscsi_put_digest(expected, rt_crc32c(rt, 0, header, ISCSI_HEADER_BYTES + ahs));
        *intact = memcmp(header + ISCSI_HEADER_BYTES + ahs, expected, sizeof expected) == 0;
    }
    return err;
}

/* A data segment may be larger than the receive buffer. Then it is read page by page. */
RT_BLOCKS static enum rt_error read_segment(struct rt *rt, struct rt_stream *stream,
                                            uint32_t length, struct rt_slices *out)
{
    enum rt_error err = rt_read_exact(rt, stream, length, out, RT_FOREVER);
    if (err != RT_INVALID) {
        return err;
    }
    do {
        uint32_t piece = length < RT_PAGE_BYTES ? length : RT_PAGE_BYTES;
        err = rt_read_exact(rt, stream, piece, out, RT_FOREVER);
        length -= piece;
    } while (err == RT_OK && length > 0);
    return err;
}

enum rt_error iscsi_read_data(struct rt *rt, struct rt_stream *stream, bool digest, uint32_t length,
                              struct rt_slices *out, bool *intact)
{
    uint8_t tail[3 + ISCSI_DIGEST_BYTES], expected[ISCSI_DIGEST_BYTES];
    uint32_t pad = iscsi_padded(length) - length, first = out->count;
    uint32_t tail_bytes = pad + (digest ? ISCSI_DIGEST_BYTES : 0);
    *intact = true;
    if (length == 0) {
        return RT_OK;
    }
    enum rt_error err = read_segment(rt, stream, length, out);
    if (err == RT_OK && tail_bytes > 0) {
        err = rt_read_bytes(rt, stream, tail, tail_bytes, RT_FOREVER);
    }
    if (err == RT_OK && digest) {
        uint32_t crc = iscsi_digest_slices(rt, 0, out->items + first, out->count - first);
        iscsi_put_digest(expected, rt_crc32c(rt, crc, tail, pad));
        *intact = memcmp(tail + pad, expected, sizeof expected) == 0 || RT_PLANTED(digest_ignored);
    }
    return err;
}

/* ---- slices --------------------------------------------------------------------------------------------------------------------------------- */

void iscsi_slices_cut(struct rt *rt, struct rt_slices *slices, uint64_t length)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < slices->count; i++) {
        struct rt_slice *slice = &slices->items[i];
        if (length == 0) {
            rt_page_unref(rt, slice->page);
            continue;
        }
        slice->length = slice->length < length ? slice->length : (uint32_t)length;
        length -= slice->length;
        kept++;
    }
    slices->count = kept;
}

uint32_t iscsi_slices_part(const struct rt_slices *slices, uint64_t offset, uint64_t length,
                           struct rt_slice *out)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < slices->count && length > 0; i++) {
        struct rt_slice slice = slices->items[i];
        if (offset >= slice.length) {
            offset -= slice.length;
            continue;
        }
        slice.offset += (uint32_t)offset;
        slice.length -= (uint32_t)offset;
        offset = 0;
        slice.length = slice.length < length ? slice.length : (uint32_t)length;
        length -= slice.length;
        out[count++] = slice;
    }
    return count;
}

bool iscsi_slices_reserve(struct rt *rt, struct rt_slices *slices, uint32_t more)
{
    uint32_t count = slices->count + more;
    if (count <= slices->capacity) {
        return true;
    }
    uint32_t capacity = count < 16 ? 16 : 2 * count;
    struct rt_slice *items = rt_alloc(rt, capacity * sizeof *items);
    if (items == NULL) {
        return false;
    }
    if (slices->count > 0) {
        memcpy(items, slices->items, slices->count * sizeof *items);
    }
    rt_free(rt, slices->items);
    slices->items = items;
    slices->capacity = capacity;
    return true;
}

bool iscsi_slices_move(struct rt *rt, struct rt_slices *to, struct rt_slices *from)
{
    if (!iscsi_slices_reserve(rt, to, from->count)) {
        return false;
    }
    if (from->count > 0) {
        memcpy(to->items + to->count, from->items, from->count * sizeof *from->items);
    }
    to->count += from->count;
    from->count = 0;
    return true;
}

uint32_t iscsi_slices_copy(struct rt *rt, const struct rt_slices *slices, void *out,
                           uint32_t capacity)
{
    uint32_t at = 0;
    for (uint32_t i = 0; i < slices->count && at < capacity; i++) {
        const struct rt_slice *slice = &slices->items[i];
        uint32_t length = slice->length < capacity - at ? slice->length : capacity - at;
        rt_page_bytes(rt, slice->page, slice->offset, length, (uint8_t *)out + at);
        at += length;
    }
    return at;
}

/* ---- writing -------------------------------------------------------------------------------------------------------------------------------- */

/* At most so many slices: each of the data's, header and tail. */
bool iscsi_output_has_room(const struct iscsi_output *output, const struct iscsi_segment *data)
{
    uint32_t most = data->slices == NULL ? 1 : data->length / 512 + 2;
    if (data->slices != NULL && data->slices->count < most) {
        most = data->slices->count;
    }
    return output->pdu_count < ISCSI_OUTPUT_PDUS &&
           output->slice_count + most + 2 <= ISCSI_OUTPUT_SLICES;
}

static void add(struct rt *rt, struct iscsi_output *output, struct rt_slice slice)
{
    RT_ASSERT(rt, output->slice_count < ISCSI_OUTPUT_SLICES);
    output->slices[output->slice_count++] = slice;
}

/* `length` bytes from `offset` of slices, without new references: their owner holds them until they are written. */
static void add_part(struct rt *rt, struct iscsi_output *output, const struct rt_slices *slices,
                     uint64_t offset, uint32_t length)
{
    uint32_t i = 0;
    while (i < slices->count && offset >= slices->items[i].length) {
        offset -= slices->items[i++].length;
    }
    for (; length > 0; i++) {
        RT_ASSERT(rt, i < slices->count);
        struct rt_slice slice = slices->items[i];
        slice.offset += (uint32_t)offset;
        slice.length -= (uint32_t)offset;
        slice.length = slice.length < length ? slice.length : length;
        length -= slice.length;
        offset = 0;
        add(rt, output, slice);
    }
}

static void add_data(struct rt *rt, struct iscsi_output *output, uint32_t place,
                     const struct iscsi_segment *data, bool digest)
{
    uint8_t *tail = output->pdus[place].tail, *small = output->pdus[place].small;
    uint32_t first = output->slice_count, tail_bytes = iscsi_padded(data->length) - data->length;
    if (data->slices != NULL) {
        add_part(rt, output, data->slices, data->offset, data->length);
    } else {
        RT_ASSERT(rt, data->length <= ISCSI_SMALL_BYTES);
        memcpy(small, data->small, data->length);
        add(rt, output, (struct rt_slice){.bytes = small, .length = data->length});
    }
    memset(tail, 0, tail_bytes);
    if (digest) {
        uint32_t crc =
            iscsi_digest_slices(rt, 0, output->slices + first, output->slice_count - first);
        iscsi_put_digest(tail + tail_bytes, rt_crc32c(rt, crc, tail, tail_bytes));
        tail_bytes += ISCSI_DIGEST_BYTES;
    }
    if (tail_bytes > 0) {
        add(rt, output, (struct rt_slice){.bytes = tail, .length = tail_bytes});
    }
}

void iscsi_output_add(struct rt *rt, struct iscsi_output *output, uint8_t *header,
                      const struct iscsi_segment *data, bool header_digest, bool data_digest,
                      void *owner)
{
    uint32_t place = output->pdu_count++, ahs = iscsi_ahs_bytes(header);
    uint32_t bytes = ISCSI_HEADER_BYTES + ahs;
    uint8_t *own = output->pdus[place].header;
    RT_ASSERT(rt, place < ISCSI_OUTPUT_PDUS);
    RT_ASSERT(rt, ahs <= ISCSI_SENT_AHS_BYTES);
    iscsi_set_data_length(header, data->length);
    memcpy(own, header, ISCSI_HEADER_BYTES);
    if (ahs > 0) {
        memcpy(own + ISCSI_HEADER_BYTES, header + ISCSI_HEADER_BYTES, ahs);
    }
    if (header_digest) {
        iscsi_put_digest(own + bytes, rt_crc32c(rt, 0, own, bytes));
        bytes += ISCSI_DIGEST_BYTES;
    }
    add(rt, output, (struct rt_slice){.bytes = own, .length = bytes});
    output->pdus[place].owner = owner;
    if (data->length > 0) {
        add_data(rt, output, place, data, data_digest);
    }
}

uint64_t iscsi_output_bytes(const struct iscsi_output *output)
{
    uint64_t bytes = 0;
    for (uint32_t i = 0; i < output->slice_count; i++) {
        bytes += output->slices[i].length;
    }
    return bytes;
}

void iscsi_output_empty(struct rt *rt, struct iscsi_output *output,
                        void (*settle)(struct rt *rt, void *context, void *owner), void *context)
{
    uint32_t count = output->pdu_count;
    output->pdu_count = 0;
    output->slice_count = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (output->pdus[i].owner != NULL) {
            settle(rt, context, output->pdus[i].owner);
        }
    }
}
