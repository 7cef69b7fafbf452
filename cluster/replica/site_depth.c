/* cluster/replica/site_depth.c - reads or writes several batches of a copy at a time. */
#include "cluster/replica/site.h"

#include "rt/basics.h"
#include "san/vhd/copy_pieces.h"

#define FIRST_WIDTH 8U

/* A group of batches that are read or written in parallel. The `sector` of a copy_piece is the
 * index of its batch. */
struct step {
    struct site *site;
    struct batch *batches;
    struct site_scan scans[COPY_PIECES_MAX];
};

RT_BLOCKS static enum rt_error run_step(struct step *step, uint32_t count,
                                        enum rt_error (*each)(struct rt *, void *,
                                                              struct copy_piece))
{
    struct copy_pieces pieces = {.copy = each, .context = step};
    const uint64_t added =
        copy_pieces_add(step->site->rt, &pieces, (struct copy_piece){0, count}, 1);
    RT_ASSERT(step->site->rt, added == count);
    return copy_pieces_run(step->site->rt, &pieces);
}

RT_BLOCKS static enum rt_error scan_one(struct rt *rt, void *context, struct copy_piece piece)
{
    struct step *step = context;
    (void)rt;
    return site_scan(step->site, &step->scans[piece.sector], &step->batches[piece.sector]);
}

enum rt_error site_scan_many(struct site *site, struct site_scan *scan, struct batch *out,
                             uint32_t *count)
{
    struct step step = {.site = site, .batches = out, .scans = {*scan}};
    const uint32_t depth = rt_copy_depth(site->rt, 1);
    const uint32_t wanted = scan->width > 0 ? scan->width : FIRST_WIDTH;
    const uint32_t width = wanted < depth ? wanted : depth;

    struct site_scan *last = step.scans;
    /* The last scan takes all the remaining pages, and so skips a hole of any length. */
    for (; last + 1 < step.scans + width && last->end - last->at > BATCH_PAGES; last++) {
        const uint64_t end = last->at + BATCH_PAGES;
        last[1] = (struct site_scan){end, last->end, last->allocated_to, 0};
        last->end = end;
        last->allocated_to = last->allocated_to < end ? last->allocated_to : end;
    }

    if (depth > 1) {
        rt_copy_rest(site->rt);
    }
    const rt_time began = rt_now(site->rt);
    const enum rt_error err = run_step(&step, (uint32_t)(last - step.scans) + 1, scan_one);

    /* What follows a scan that has stopped early is read again. */
    const struct site_scan *reached = step.scans;
    while (reached < last && reached->at == reached->end) {
        reached++;
    }

    /* The receiver gets no data during a step, so a slow disk is given fewer batches. */
    const uint32_t next = rt_now(site->rt) - began < RT_S ? 2 * width : (width + 1) / 2;
    *scan = (struct site_scan){reached->at, scan->end, reached->allocated_to, next};
    *count = (uint32_t)(reached - step.scans) + 1;
    return err;
}

RT_BLOCKS static enum rt_error write_one(struct rt *rt, void *context, struct copy_piece piece)
{
    const struct step *step = context;
    (void)rt;
    return site_write(step->site, &step->batches[piece.sector]);
}

/* Returns whether the page numbers rise strictly across the batches, so that no writes overlap. */
static bool ascend(const struct batch *batches, uint32_t count)
{
    uint64_t least = 0;
    for (const struct batch *batch = batches; batch < batches + count; batch++) {
        for (uint32_t i = 0; i < batch->count; i++) {
            if (batch->numbers[i] < least) {
                return false;
            }
            least = batch->numbers[i] + 1;
        }
    }
    return true;
}

enum rt_error site_write_many(struct site *site, struct batch *batches, uint32_t count)
{
    if (count > 1 && ascend(batches, count)) {
        return run_step(&(struct step){.site = site, .batches = batches}, count, write_one);
    }
    enum rt_error err = RT_OK;
    for (uint32_t i = 0; i < count && err == RT_OK; i++) {
        err = site_write(site, &batches[i]);
    }
    return err;
}
