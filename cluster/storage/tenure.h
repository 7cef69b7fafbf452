/* cluster/storage/tenure.h - binds a folder to the incarnation of its node in which it was first used.
 *
 * A VM runs before its node is first admitted. What it begins then belongs to the first incarnation, even
 * if the folder is not used again until a later one. */
#ifndef ORRERY_CLUSTER_STORAGE_TENURE_H
#define ORRERY_CLUSTER_STORAGE_TENURE_H

#include <stdbool.h>
#include <stdint.h>

/* The incarnation that a folder is bound to. Start with {0}. */
struct tenure {
    bool has_begun;
    uint64_t incarnation;
};

/* Notes a use of the folder. Returns false if the node was fenced since the first use. `first`
 * and `latest` are the node's incarnations, both 0 until it is admitted. */
static inline bool tenure_holds(struct tenure *tenure, uint64_t first, uint64_t latest)
{
    if (tenure->incarnation == 0) {
        tenure->incarnation = tenure->has_begun ? first : latest;
    }
    tenure->has_begun = true;
    return tenure->incarnation == latest;
}

#endif
