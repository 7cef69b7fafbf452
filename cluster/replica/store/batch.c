/* cluster/replica/store/batch.c - fills and empties batches of pages. */
#include "cluster/replica/store/batch.h"

#define PIECES_MAX 64u /* The most slices that one page may be split over. */

void batch_add(struct rt *rt, struct batch *batch, uint64_t number, struct rt_page page,
               uint32_t crc)
{
    RT_ASSERT(rt, batch->count < BATCH_PAGES);
    batch->numbers[batch->count] = number;
    batch->crcs[batch->count] = crc;
    batch->data[batch->count++] =
        (struct rt_slice){.page = rt_page_ref(rt, page), .length = RT_PAGE_BYTES};
}

enum rt_error batch_add_slices(struct rt *rt, struct batch *batch, uint64_t first,
                               const struct rt_slices *slices)
{
    struct batch_reader reader = {.slices = slices};
    while (reader.index < slices->count) {
        struct rt_page page;
        enum rt_error err = batch->count < BATCH_PAGES
                                ? batch_reader_next(rt, &reader, RT_PAGE_BYTES, &page)
                                : RT_INVALID;
        if (err != RT_OK) {
            return err;
        }
        batch_add(rt, batch, first++, page, rt_page_crc32c(rt, page));
        rt_page_unref(rt, page);
    }
    return RT_OK;
}

void batch_drop_zeroes(struct rt *rt, struct batch *batch, uint32_t from)
{
    uint32_t kept = from;
    for (uint32_t i = from; i < batch->count; i++) {
        if (rt_page_is_zero(rt, batch->data[i].page)) {
            rt_page_unref(rt, batch->data[i].page);
            continue;
        }
        batch->numbers[kept] = batch->numbers[i];
        batch->crcs[kept] = batch->crcs[i];
        batch->data[kept++] = batch->data[i];
    }
    batch->count = kept;
}

void batch_remove(struct rt *rt, struct batch *batch, uint32_t index)
{
    rt_page_unref(rt, batch->data[index].page);
    batch->count--;
    for (uint32_t i = index; i < batch->count; i++) {
        batch->numbers[i] = batch->numbers[i + 1];
        batch->crcs[i] = batch->crcs[i + 1];
        batch->data[i] = batch->data[i + 1];
    }
}

void batch_clear(struct rt *rt, struct batch *batch)
{
    while (batch->count > 0) {
        rt_page_unref(rt, batch->data[--batch->count].page);
    }
}

void batch_free(struct rt *rt, struct batch *batch)
{
    if (batch != NULL) {
        batch_clear(rt, batch);
        rt_free(rt, batch);
    }
}

uint32_t batch_run_length(const uint64_t *numbers, uint32_t count)
{
    uint32_t length = 1;
    while (length < count && numbers[length] == numbers[0] + length) {
        length++;
    }
    return length;
}

enum rt_error batch_reader_next(struct rt *rt, struct batch_reader *reader, uint32_t length,
                                struct rt_page *out)
{
    if (length == RT_PAGE_BYTES && reader->offset == 0 && reader->index < reader->slices->count &&
        reader->slices->items[reader->index].length == length) {
        return rt_page_make(rt, &reader->slices->items[reader->index++], 1, out);
    }
    struct rt_slice pieces[PIECES_MAX];
    uint32_t count = 0;
    for (uint32_t left = length; left > 0; count++) {
        if (reader->index == reader->slices->count || count == PIECES_MAX) {
            return RT_INVALID;
        }
        struct rt_slice *piece = &pieces[count];
        *piece = reader->slices->items[reader->index];
        piece->offset += reader->offset;
        piece->length -= reader->offset;
        if (piece->length > left) {
            piece->length = left;
            reader->offset += left;
        } else {
            reader->index++;
            reader->offset = 0;
        }
        left -= piece->length;
    }
    return length == RT_PAGE_BYTES ? rt_page_make(rt, pieces, count, out)
                                   : rt_page_expand(rt, pieces, count, out);
}
