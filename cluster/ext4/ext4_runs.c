/* cluster/ext4/ext4_runs.c - lists of runs of blocks. */
#include "cluster/ext4/ext4_parts.h"

#include "rt/basics.h"

#define RUNS_MAX (1u << 24)

bool ext4_runs_add(struct ext4 *fs, struct ext4_runs *runs, struct ext4_run run)
{
    if (runs->count == runs->capacity) {
        uint32_t capacity = runs->capacity == 0 ? 8 : 2 * runs->capacity;
        struct ext4_run *items =
            capacity <= RUNS_MAX ? rt_alloc(fs->rt, capacity * sizeof *items) : NULL;
        if (items == NULL) {
            return ext4_fail(fs, RT_NO_MEMORY);
        }
        if (runs->count > 0) {
            memcpy(items, runs->items, runs->count * sizeof *items);
        }
        rt_free(fs->rt, runs->items);
        runs->items = items;
        runs->capacity = capacity;
    }
    runs->items[runs->count++] = run;
    return true;
}

bool ext4_runs_join(struct ext4 *fs, struct ext4_runs *runs, uint64_t start, uint64_t count)
{
    if (runs->count > 0) {
        struct ext4_run *last = &runs->items[runs->count - 1];
        if (last->start + last->count == start || start + count == last->start) {
            last->start = min_u64(last->start, start);
            last->count += count;
            return true;
        }
    }
    return ext4_runs_add(fs, runs, (struct ext4_run){.start = start, .count = count});
}

static void sift_down(struct ext4_run *heap, uint32_t count, uint32_t at, struct ext4_run run)
{
    for (uint32_t child = 2 * at + 1; child < count; child = 2 * at + 1) {
        child += child + 1 < count && heap[child + 1].start > heap[child].start;
        if (heap[child].start <= run.start) {
            break;
        }
        heap[at] = heap[child];
        at = child;
    }
    heap[at] = run;
}

/* Heapsort, by the first block: node software has no qsort. */
void ext4_runs_sort(struct ext4_runs *runs)
{
    for (uint32_t i = runs->count / 2; i-- > 0;) {
        sift_down(runs->items, runs->count, i, runs->items[i]);
    }
    for (uint32_t i = runs->count; i-- > 1;) {
        struct ext4_run last = runs->items[i];
        runs->items[i] = runs->items[0];
        sift_down(runs->items, i, 0, last);
    }
}

struct ext4_run ext4_runs_at(const struct ext4_runs *extents, uint64_t logical)
{
    for (uint32_t low = 0, high = extents->count; low < high;) {
        uint32_t middle = low + (high - low) / 2;
        struct ext4_run run = extents->items[middle];
        if (logical < run.logical) {
            high = middle;
        } else if (logical >= run.logical + run.count) {
            low = middle + 1;
        } else {
            run.start += logical - run.logical;
            run.count -= logical - run.logical;
            run.logical = (uint32_t)logical;
            return run;
        }
    }
    return (struct ext4_run){0};
}

void ext4_runs_free(const struct ext4 *fs, struct ext4_runs *runs)
{
    rt_free(fs->rt, runs->items);
    *runs = (struct ext4_runs){0};
}
