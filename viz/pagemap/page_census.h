/* viz/pagemap/page_census.h - how many of some pages are in each state. */
#ifndef ORRERY_VIZ_PAGEMAP_PAGE_CENSUS_H
#define ORRERY_VIZ_PAGEMAP_PAGE_CENSUS_H

#include "viz/pagemap/pages.h"

struct page_census {
    uint64_t in[PAGE_STATES];
    uint64_t rounds; /* The sum of the rounds of the pages in PAGE_SENT. */
};

struct page_census page_census_of(const struct page_cell *cells, uint64_t count);

#endif
