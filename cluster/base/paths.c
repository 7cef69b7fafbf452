/* cluster/base/paths.c - chooses among the network paths to one peer. */
#include "cluster/base/paths.h"

#include "rt/require.h"

void paths_add(struct paths *paths, uint32_t ip4, uint32_t rank)
{
    if (paths->count < PATHS_MAX) {
        paths->each[paths->count++] = (struct path){.ip4 = ip4, .rank = rank};
    }
}

/* Returns a path's score; lower is better. Among recently failed paths the earliest failure
 * scores best, so that each path gets an attempt. */
static uint64_t badness(const struct path *path, rt_time now)
{
    const uint64_t silence = path->is_silent ? UINT64_C(1) << 63 : 0;
    return silence + (now < path->rests_until ? UINT32_MAX + (uint64_t)(path->rests_until - now)
                                              : path->rank);
}

uint32_t paths_best(const struct paths *paths, rt_time now)
{
    uint64_t least = UINT64_MAX;
    uint32_t best = 0;
    for (uint32_t i = 0; i < paths->count; i++) {
        const uint64_t own = badness(&paths->each[i], now);
        if (paths->each[i].ip4 != 0 && own <= least) {
            best = (own == least ? best : 0) | 1U << i;
            least = own;
        }
    }
    return best;
}

uint32_t paths_take(struct paths *paths, uint32_t among)
{
    uint32_t chosen = PATH_NONE;
    for (uint32_t n = 0; n < paths->count; n++) {
        const uint32_t i = (paths->turn + n) % paths->count;
        if ((among >> i & 1) != 0 &&
            (chosen == PATH_NONE || paths->each[i].load < paths->each[chosen].load)) {
            chosen = i;
        }
    }
    if (chosen != PATH_NONE) {
        paths->each[chosen].load++;
        paths->turn = chosen + 1;
    }
    return chosen;
}

void paths_give_back(struct paths *paths, uint32_t path)
{
    RT_REQUIRE(path < paths->count && paths->each[path].load > 0);
    paths->each[path].load--;
}

void paths_fail(struct paths *paths, uint32_t path, rt_time now)
{
    RT_REQUIRE(path < paths->count);
    paths->each[path].rests_until = now + PATH_REST_NS;
}
