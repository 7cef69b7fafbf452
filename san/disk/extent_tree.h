/* san/disk/extent_tree.h - extents in the order of their pages: one layer of an extent map.
 *
 * The functions behave like those of the same name in extent_map.h, and X1 to X3 hold. Every
 * search leaves a hint for the next, so reads also modify the tree. */
#ifndef ORRERY_SAN_DISK_EXTENT_TREE_H
#define ORRERY_SAN_DISK_EXTENT_TREE_H

#include "san/disk/extent_map.h"

/* A position between two extents. `slot` extents of the leaf come before it. */
struct extent_position {
    uint32_t branch, leaf, slot;
};

/* Initialize with {pool}. */
struct extent_tree {
    struct page_pool *pool;
    uint64_t used; /* pages in its extents */
    struct extent_branch **branches;
    uint64_t *starts; /* The first page of each branch. */
    uint32_t branch_count, branch_capacity;
    struct extent_stripes *stripes;
    uint32_t stripes_count;
    struct extent_position hint;   /* where the last search ended; may be out of date */
    uint64_t hint_first, hint_end; /* The range of pages for which `hint` is known to be valid. */
};

void extent_tree_close(struct extent_tree *tree);

struct extent extent_tree_at(struct extent_tree *tree, uint64_t page, uint64_t end);
/* Stores a page's borrowed content in `out`. In a hole, stores zero and returns false. */
bool extent_tree_find(struct extent_tree *tree, uint64_t page, struct page *out);
/* Returns the length of the whole extent that contains `page`, or 0 in a hole. */
uint64_t extent_tree_length(struct extent_tree *tree, uint64_t page);
void extent_tree_expect(const struct extent_tree *tree, uint64_t page);
uint64_t extent_tree_change(struct extent_tree *tree, uint64_t page, uint64_t end);

void extent_tree_put(struct extent_tree *tree, uint64_t page, struct page content);
void extent_tree_set(struct extent_tree *tree, struct extent extent);
void extent_tree_allocate(struct extent_tree *tree, uint64_t first, uint64_t count);

void extent_tree_check(const struct extent_tree *tree);

#endif
