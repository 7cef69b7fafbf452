/* cluster/base/names.h - finds a name in a list that is sorted as by strcmp. */
#ifndef ORRERY_CLUSTER_BASE_NAMES_H
#define ORRERY_CLUSTER_BASE_NAMES_H

#include <stdint.h>
#include <string.h>

/* Returns the index of `name` in the list, or `count` if the name is not there. */
static inline uint32_t names_find(const void *list, uint32_t count,
                                  const char *(*name_at)(const void *list, uint32_t index),
                                  const char *name)
{
    uint32_t low = 0;
    uint32_t high = count;
    while (low < high) {
        uint32_t middle = low + ((high - low) / 2);
        int order = strcmp(name, name_at(list, middle));
        if (order == 0) {
            return middle;
        }
        if (order < 0) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    return count;
}

#endif
