#include "rt/synthetic.h"

#include "sim/pages/page_pattern.h"

bool rt_page_is_synthetic(struct rt *rt, struct rt_page page)
{
    /* On POSIX a page is an address in user space, which never looks like a pattern's handle. */
    if (page_is_pattern((struct page){page.v})) {
        return true;
    }

    uint8_t sector[PAGE_PATTERN_SECTOR_BYTES];
    for (uint32_t offset = 0; offset < RT_PAGE_BYTES; offset += PAGE_PATTERN_SECTOR_BYTES) {
        rt_page_bytes(rt, page, offset, sizeof sector, sector);
        if (!page_pattern_matches_sector(offset, sector)) {
            return false;
        }
    }
    return true;
}
