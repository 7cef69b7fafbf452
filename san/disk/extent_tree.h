/* san/disk/extent_tree.h - extents in the order of their pages: one layer of an extent map.
 *
 * Calls mean what those of the same name in extent_map.h do, and X1 to X3 hold. Every search leaves
 * a hint for the next, so reading changes the tree too. */
#ifndef ORRERY_SAN_DISK_EXTENT_TREE_H
#define ORRERY_SAN_DISK_EXTENT_TREE_H

#include "san/disk/extent_map.h"

/* Between two extents: `slot` of them in this leaf lie before it. */
struct extent_position {
    uint32_t branch, leaf, slot;
};

/* Start with {pool}. */
struct extent_tree {
    struct page_pool *pool;
    uint64_t used; /* pages in its extents */
    struct extent_branch **branches;
    uint64_t *starts; /* of each branch, its first page */
    uint32_t branch_count, branch_capacity;
    struct extent_stripes *stripes;
    uint32_t stripes_count;
    struct extent_position hint;   /* where the last search ended; may be out of date */
    uint64_t hint_first, hint_end; /* for these pages it is not */
};

void extent_tree_close(struct extent_tree *tree);

struct extent extent_tree_at(struct extent_tree *tree, uint64_t page, uint64_t end);
/* False in a hole, where `out` is zero. It is borrowed. */
bool extent_tree_find(struct extent_tree *tree, uint64_t page, struct page *out);
/* Of the whole extent that `page` is in; 0 in a hole. */
uint64_t extent_tree_length(struct extent_tree *tree, uint64_t page);
void extent_tree_expect(const struct extent_tree *tree, uint64_t page);
uint64_t extent_tree_change(struct extent_tree *tree, uint64_t page, uint64_t end);

void extent_tree_put(struct extent_tree *tree, uint64_t page, struct page content);
void extent_tree_set(struct extent_tree *tree, struct extent extent);
void extent_tree_allocate(struct extent_tree *tree, uint64_t first, uint64_t count);

void extent_tree_check(const struct extent_tree *tree);

#endif
