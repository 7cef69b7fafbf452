#include "search/fuzz/trials/point_samples.h"

#include "base/arena.h"
#include "sim/chance.h"

#include <sys/param.h>

#define SAMPLES   16U /* The injection points kept of each kind. */
#define KINDS_MAX 512U

/* A uniform sample of the points of one kind. */
struct point_reservoir {
    struct point_reservoir *next;
    uint64_t key, count;
    struct injection_point points[SAMPLES];
};

struct injection_point *point_samples_slot(struct point_samples *samples, struct arena *arena,
                                           uint64_t key)
{
    struct point_reservoir **link = &samples->reservoirs;
    while (*link != NULL && (*link)->key != key) {
        link = &(*link)->next;
    }
    if (*link == NULL) {
        if (samples->kind_count == KINDS_MAX) {
            return NULL;
        }
        samples->kind_count++;
        *link = arena_alloc(arena, sizeof **link);
        (*link)->key = key;
    }
    uint64_t seen = (*link)->count++;
    uint64_t slot = seen < SAMPLES ? seen : chance_below((struct chance){key}, seen, seen + 1);
    return slot < SAMPLES ? &(*link)->points[slot] : NULL;
}

size_t point_samples_write(const struct point_samples *samples, FILE *out)
{
    size_t count = 0;
    for (const struct point_reservoir *each = samples->reservoirs; each != NULL;
         each = each->next) {
        count += fwrite(each->points, sizeof *each->points, MIN(each->count, SAMPLES), out);
    }
    return count;
}
