#include "cluster/replica/wire/replica_hash.h"

#include "rt/synthetic.h"

#define XXH_INLINE_ALL
#define XXH_NO_STDLIB /* Node software may not call malloc. */
#include <xxhash.h>

struct replica_hash replica_hash_of(struct rt *rt, struct rt_page page)
{
    if (rt_page_is_synthetic(rt, page)) {
        return (struct replica_hash){0};
    }

    uint8_t bytes[RT_PAGE_BYTES];
    rt_page_bytes(rt, page, 0, sizeof bytes, bytes);
    const XXH128_hash_t hash = XXH3_128bits(bytes, sizeof bytes);
    return (struct replica_hash){hash.high64, hash.low64};
}
