/* san/disk/extent_map.c - sorted arrays: of branches, of their leaves, of their extents. */
#include "san/disk/extent_map.h"

#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#define LEAF_EXTENTS     64u
#define BRANCH_LEAVES    128u
#define CACHE_LINE_BYTES 64u
#define RULE_BITS        24u

/* An extent without its beginning. From EXTENT_STRIPES on, a rule is a row of the stripes. */
struct body {
    uint64_t value; /* the first handle; of stripes, how many of their pages are skipped */
    uint64_t count_and_rule;
};

struct leaf {
    uint32_t count; /* not 0 */
    uint64_t firsts[LEAF_EXTENTS];
    struct body bodies[LEAF_EXTENTS];
};

struct branch {
    uint32_t count;                 /* not 0 */
    uint64_t starts[BRANCH_LEAVES]; /* of each leaf, its first page */
    struct leaf *leaves[BRANCH_LEAVES];
};

struct stripes {
    struct page page, gap; /* holds a reference to the gap */
    uint64_t stripe_pages;
};

/* Between two extents: `slot` of them in this leaf lie before it. */
struct position {
    uint32_t branch, leaf, slot;
};

struct extent_index {
    struct branch **branches;
    uint64_t *starts; /* of each branch, its first page */
    uint32_t branch_count, branch_capacity;
    struct stripes *stripes;
    uint32_t stripes_count;
    struct position hint;          /* where the last search ended; may be out of date */
    uint64_t hint_first, hint_end; /* for these pages it is not */
};

static uint64_t least(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

/* ---- extents ---- */

struct page extent_page(const struct extent *extent, uint64_t index)
{
    SIM_ASSERT(index < extent->count);
    if (extent->shape != EXTENT_STRIPES) {
        return (struct page){extent->page.v + (extent->shape == EXTENT_RUN ? index : 0)};
    }
    uint64_t at = extent->skipped + index, period = extent->stripe_pages + 1;
    return at % period == 0 ? extent->gap : (struct page){extent->page.v + at - at / period - 1};
}

void extent_skip(struct extent *extent, uint64_t count)
{
    SIM_ASSERT(count <= extent->count);
    extent->first += count;
    extent->count -= count;
    extent->page.v += extent->shape == EXTENT_RUN ? count : 0;
    extent->skipped += extent->shape == EXTENT_STRIPES ? count : 0;
}

static uint64_t count_of(struct body body)
{
    return body.count_and_rule >> RULE_BITS;
}

static uint32_t rule_of(struct body body)
{
    return (uint32_t)body.count_and_rule & ((1u << RULE_BITS) - 1);
}

static struct body body_of(uint64_t value, uint64_t count, uint32_t rule)
{
    return (struct body){value, count << RULE_BITS | rule};
}

/* What is left of it behind so many pages. */
static struct body behind(struct body body, uint64_t count)
{
    uint64_t step = rule_of(body) == EXTENT_SAME ? 0 : count;
    return body_of(body.value + step, count_of(body) - count, rule_of(body));
}

/* Whether `b`, put right behind `a`, follows its rule. */
static bool continues(struct body a, struct body b)
{
    return rule_of(a) == rule_of(b) && behind(a, count_of(a)).value == b.value;
}

/* The handle to which it holds a reference, or zero. */
static struct page held_by(struct body body)
{
    return (struct page){rule_of(body) == EXTENT_SAME ? body.value : 0};
}

/* ---- leaves ---- */

/* How many of the sorted numbers are at most `page`. */
static uint32_t rank(const uint64_t *numbers, uint32_t count, uint64_t page)
{
    uint32_t low = 0;
    for (; count > 1; count -= count / 2) {
        low += count / 2 & -(uint32_t)(numbers[low + count / 2 - 1] <= page); /* without a branch */
    }
    return low + (count > 0 && numbers[low] <= page);
}

/* The last of the sorted numbers that is at most `page`, or else the first. */
static uint32_t holder(const uint64_t *starts, uint32_t count, uint64_t page)
{
    return rank(starts + 1, count - 1, page);
}

static bool is_holder(const uint64_t *starts, uint32_t count, uint32_t at, uint64_t page)
{
    return at < count && starts[at] <= page && (at + 1 == count || starts[at + 1] > page);
}

/* A search would wait for these lines one after the other. */
static void prefetch(const void *first, size_t bytes)
{
    for (size_t at = 0; at < bytes; at += CACHE_LINE_BYTES) {
        __builtin_prefetch((const char *)first + at);
    }
}

static struct leaf *leaf_at(const struct extent_index *index, struct position at)
{
    return index->branches[at.branch]->leaves[at.leaf];
}

/* Where the extent behind `at` begins. */
static uint64_t next_start(const struct extent_index *index, struct position at)
{
    const struct branch *branch = index->branches[at.branch];
    if (at.slot < branch->leaves[at.leaf]->count) {
        return branch->leaves[at.leaf]->firsts[at.slot];
    }
    if (at.leaf + 1 < branch->count) {
        return branch->starts[at.leaf + 1];
    }
    return at.branch + 1 < index->branch_count ? index->starts[at.branch + 1] : UINT64_MAX;
}

static struct position search(struct extent_index *index, uint64_t page)
{
    struct position at = index->hint;
    if (index->branch_count == 0) {
        return (struct position){0};
    }
    if (!is_holder(index->starts, index->branch_count, at.branch, page)) {
        at.branch = holder(index->starts, index->branch_count, page);
    }
    const struct branch *branch = index->branches[at.branch];
    if (!is_holder(branch->starts, branch->count, at.leaf, page)) {
        at.leaf = holder(branch->starts, branch->count, page);
        prefetch(branch->leaves[at.leaf], offsetof(struct leaf, bodies));
    }
    const struct leaf *leaf = branch->leaves[at.leaf];
    if (at.slot == 0 || !is_holder(leaf->firsts, leaf->count, at.slot - 1, page)) {
        at.slot = rank(leaf->firsts, leaf->count, page);
    }
    index->hint = at;
    index->hint_first = at.slot > 0 ? leaf->firsts[at.slot - 1] : 0;
    index->hint_end = next_start(index, at);
    return at;
}

/* Behind the last extent that begins at `page` or before. Its slot is 0 only if there is none. */
static inline struct position seek(struct extent_index *index, uint64_t page)
{
    return page >= index->hint_first && page < index->hint_end ? index->hint : search(index, page);
}

/* Moves to the leaf of the extent behind it. False if there is none. */
static bool step_to_next(const struct extent_index *index, struct position *at)
{
    if (at->branch == index->branch_count) {
        return false;
    }
    const struct branch *branch = index->branches[at->branch];
    if (at->leaf < branch->count && at->slot == branch->leaves[at->leaf]->count) {
        *at = (struct position){.branch = at->branch, .leaf = at->leaf + 1};
    }
    if (at->leaf == branch->count) {
        *at = (struct position){.branch = at->branch + 1};
    }
    return at->branch < index->branch_count;
}

/* After the beginnings of extents in a leaf have changed. */
static void note_start(struct extent_index *index, struct position at)
{
    struct branch *branch = index->branches[at.branch];
    branch->starts[at.leaf] = branch->leaves[at.leaf]->firsts[0];
    index->starts[at.branch] = branch->starts[0];
    index->hint_end = 0;
}

static void move_branches(struct extent_index *index, uint32_t to, uint32_t first)
{
    uint32_t count = index->branch_count - first;
    memmove((void *)&index->branches[to], (void *)&index->branches[first],
            count * sizeof(struct branch *));
    memmove(&index->starts[to], &index->starts[first], count * sizeof *index->starts);
    index->branch_count = to + count;
}

/* Those from `first` on become the last ones of `to`, from `at` on. */
static void move_leaves(struct branch *to, uint32_t at, struct branch *from, uint32_t first)
{
    uint32_t count = from->count - first;
    memmove((void *)&to->leaves[at], (void *)&from->leaves[first], count * sizeof(struct leaf *));
    memmove(&to->starts[at], &from->starts[first], count * sizeof *to->starts);
    from->count = first;
    to->count = at + count;
}

static void move_extents(struct leaf *to, uint32_t at, const struct leaf *from, uint32_t first,
                         uint32_t count)
{
    memmove(&to->firsts[at], &from->firsts[first], count * sizeof *to->firsts);
    memmove(&to->bodies[at], &from->bodies[first], count * sizeof *to->bodies);
}

/* The caller fills it, and sets its start. */
static struct branch *add_branch(struct extent_index *index, uint32_t number)
{
    if (index->branch_count == index->branch_capacity) {
        index->branch_capacity = 2 * index->branch_capacity + 4;
        index->branches = (struct branch **)realloc(
            (void *)index->branches, index->branch_capacity * sizeof(struct branch *));
        index->starts = realloc(index->starts, index->branch_capacity * sizeof *index->starts);
        SIM_ASSERT(index->branches != NULL && index->starts != NULL);
    }
    move_branches(index, number + 1, number);
    index->branches[number] = malloc(sizeof(struct branch));
    SIM_ASSERT(index->branches[number] != NULL);
    index->branches[number]->count = 0;
    return index->branches[number];
}

/* The same for a leaf. */
static struct leaf *add_leaf(struct branch *branch, uint32_t number)
{
    SIM_ASSERT(branch->count < BRANCH_LEAVES);
    move_leaves(branch, number + 1, branch, number);
    branch->leaves[number] = malloc(sizeof(struct leaf));
    SIM_ASSERT(branch->leaves[number] != NULL);
    branch->leaves[number]->count = 0;
    return branch->leaves[number];
}

static struct position split_branch(struct extent_index *index, struct position at)
{
    struct branch *next = add_branch(index, at.branch + 1), *full = index->branches[at.branch];
    move_leaves(next, 0, full, BRANCH_LEAVES / 2);
    index->starts[at.branch + 1] = next->starts[0];
    return at.leaf < full->count ? at
                                 : (struct position){at.branch + 1, at.leaf - full->count, at.slot};
}

/* At the end of the map a leaf stays full, for more will follow in order. */
static struct position split_leaf(struct extent_index *index, struct position at)
{
    if (index->branches[at.branch]->count == BRANCH_LEAVES) {
        at = split_branch(index, at);
    }
    struct position after = at;
    bool appends = !step_to_next(index, &after);
    struct leaf *full = leaf_at(index, at);
    struct leaf *next = add_leaf(index->branches[at.branch], at.leaf + 1);
    full->count = appends ? LEAF_EXTENTS - 1 : LEAF_EXTENTS / 2;
    next->count = LEAF_EXTENTS - full->count;
    move_extents(next, 0, full, full->count, next->count);
    after = (struct position){at.branch, at.leaf + 1, at.slot - full->count};
    note_start(index, after);
    return at.slot > full->count ? after : at;
}

static void insert(struct extent_index *index, struct position at, uint64_t first, struct body body)
{
    if (index->branch_count == 0) {
        (void)add_leaf(add_branch(index, 0), 0);
    } else if (leaf_at(index, at)->count == LEAF_EXTENTS) {
        at = split_leaf(index, at);
    }
    struct leaf *leaf = leaf_at(index, at);
    move_extents(leaf, at.slot + 1, leaf, at.slot, leaf->count - at.slot);
    leaf->count++;
    leaf->firsts[at.slot] = first;
    leaf->bodies[at.slot] = body;
    note_start(index, at);
    index->hint = (struct position){at.branch, at.leaf, at.slot + 1};
}

/* Takes the extent behind `at` out. The position stays before the next one. */
static void take_out(struct extent_map *map, struct position at)
{
    struct extent_index *index = map->index;
    struct branch *branch = index->branches[at.branch];
    struct leaf *leaf = branch->leaves[at.leaf];
    page_unref(map->pool, held_by(leaf->bodies[at.slot]));
    if (--leaf->count > 0) {
        move_extents(leaf, at.slot, leaf, at.slot + 1, leaf->count - at.slot);
        note_start(index, at);
        return;
    }
    free(leaf);
    index->hint_end = 0;
    move_leaves(branch, at.leaf, branch, at.leaf + 1);
    if (branch->count > 0) {
        index->starts[at.branch] = branch->starts[0];
        return;
    }
    free(branch);
    move_branches(index, at.branch, at.branch + 1);
}

/* ---- life ---- */

void extent_map_init(struct extent_map *map, struct page_pool *pool)
{
    *map = (struct extent_map){.pool = pool, .index = calloc(1, sizeof *map->index)};
    SIM_ASSERT(map->index != NULL);
}

static void free_branch(struct page_pool *pool, struct branch *branch)
{
    for (uint32_t i = 0; i < branch->count; i++) {
        for (uint32_t slot = 0; slot < branch->leaves[i]->count; slot++) {
            page_unref(pool, held_by(branch->leaves[i]->bodies[slot]));
        }
        free(branch->leaves[i]);
    }
    free(branch);
}

void extent_map_close(struct extent_map *map)
{
    struct extent_index *index = map->index;
    for (uint32_t i = 0; i < index->branch_count; i++) {
        free_branch(map->pool, index->branches[i]);
    }
    for (uint32_t i = 0; i < index->stripes_count; i++) {
        page_unref(map->pool, index->stripes[i].gap);
    }
    free((void *)index->branches);
    free(index->starts);
    free(index->stripes);
    free(index);
    map->index = NULL;
}

/* ---- reading ---- */

/* What is left of the extent before `at` from `page` on; no pages if it ends before. */
static inline struct body body_at(const struct extent_index *index, struct position at,
                                  uint64_t page)
{
    if (at.slot == 0) {
        return (struct body){0};
    }
    const struct leaf *leaf = leaf_at(index, at);
    uint64_t before = page - leaf->firsts[at.slot - 1];
    return before < count_of(leaf->bodies[at.slot - 1]) ? behind(leaf->bodies[at.slot - 1], before)
                                                        : (struct body){0};
}

struct extent extent_map_at(const struct extent_map *map, uint64_t page, uint64_t end)
{
    SIM_ASSERT(page < end);
    const struct extent_index *index = map->index;
    struct position at = seek(map->index, page);
    struct body body = body_at(index, at, page);
    struct extent extent = {.first = page, .count = least(count_of(body), end - page)};
    if (count_of(body) == 0) {
        bool is_last = !step_to_next(index, &at);
        extent.count = (is_last ? end : least(leaf_at(index, at)->firsts[at.slot], end)) - page;
    } else if (rule_of(body) < EXTENT_STRIPES) {
        extent.shape = (enum extent_shape)rule_of(body);
        extent.page.v = body.value;
    } else {
        const struct stripes *stripes = &index->stripes[rule_of(body) - EXTENT_STRIPES];
        extent.shape = EXTENT_STRIPES;
        extent.page = stripes->page;
        extent.gap = stripes->gap;
        extent.stripe_pages = stripes->stripe_pages;
        extent.skipped = body.value;
    }
    return extent;
}

struct page extent_map_get(const struct extent_map *map, uint64_t page)
{
    struct body body = body_at(map->index, seek(map->index, page), page);
    if (rule_of(body) < EXTENT_STRIPES) {
        return (struct page){body.value};
    }
    const struct extent stripes = extent_map_at(map, page, page + 1);
    return extent_page(&stripes, 0);
}

void extent_map_expect(const struct extent_map *map, uint64_t page)
{
    const struct extent_index *index = map->index;
    if (index->branch_count > 1) { /* less than that stays in the cache */
        const struct branch *branch =
            index->branches[holder(index->starts, index->branch_count, page)];
        prefetch(branch, offsetof(struct branch, leaves));
        prefetch(branch->leaves[holder(branch->starts, branch->count, page)], sizeof(struct leaf));
    }
}

bool extent_map_has(const struct extent_map *map, uint64_t page)
{
    return count_of(body_at(map->index, seek(map->index, page), page)) > 0;
}

uint64_t extent_map_count(const struct extent_map *map, uint64_t first, uint64_t count)
{
    uint64_t found = 0;
    for (uint64_t at = first; at < first + count;) {
        struct extent extent = extent_map_at(map, at, first + count);
        found += extent.shape != EXTENT_HOLE ? extent.count : 0;
        at += extent.count;
    }
    return found;
}

uint64_t extent_map_change(const struct extent_map *map, uint64_t page, uint64_t end)
{
    if (page >= end) {
        return page;
    }
    struct position at = seek(map->index, page);
    uint64_t reached = page + count_of(body_at(map->index, at, page));
    if (reached == page) {
        return page + extent_map_at(map, page, end).count;
    }
    /* Scattered writes cut a stretch into many thousands of extents: too many to search for each. */
    while (step_to_next(map->index, &at)) {
        for (const struct leaf *leaf = leaf_at(map->index, at); at.slot < leaf->count; at.slot++) {
            if (leaf->firsts[at.slot] != reached || reached >= end) {
                return least(reached, end);
            }
            reached += count_of(leaf->bodies[at.slot]);
        }
    }
    return least(reached, end);
}

uint64_t extent_map_difference(const struct extent_map *a, const struct extent_map *b, uint64_t end)
{
    SIM_ASSERT(a->pool == b->pool);
    uint64_t page = 0;
    while (page < end) {
        struct extent ours = extent_map_at(a, page, end), theirs = extent_map_at(b, page, end);
        if (!page_equal(a->pool, extent_page(&ours, 0), extent_page(&theirs, 0))) {
            break;
        }
        bool are_flat = ours.shape <= EXTENT_SAME && theirs.shape <= EXTENT_SAME;
        bool are_runs = ours.shape == EXTENT_RUN && theirs.shape == EXTENT_RUN;
        page += are_flat || are_runs ? least(ours.count, theirs.count) : 1;
    }
    return page;
}

/* ---- writing ---- */

/* Makes a hole of the range. */
static void carve(struct extent_map *map, uint64_t first, uint64_t end)
{
    struct extent_index *index = map->index;
    struct position at = seek(index, first);
    uint64_t overlap = count_of(body_at(index, at, first));
    if (overlap > 0 && leaf_at(index, at)->firsts[at.slot - 1] < first) {
        struct body *body = &leaf_at(index, at)->bodies[at.slot - 1];
        struct body tail = body_at(index, at, end);
        *body = body_of(body->value, count_of(*body) - overlap, rule_of(*body));
        map->used -= overlap - count_of(tail);
        if (count_of(tail) > 0) {
            (void)page_ref(map->pool, held_by(tail));
            insert(index, at, end, tail);
            return;
        }
    } else if (overlap > 0) {
        at.slot--;
    }
    while (step_to_next(index, &at) && leaf_at(index, at)->firsts[at.slot] < end) {
        struct leaf *leaf = leaf_at(index, at);
        uint64_t count = least(count_of(leaf->bodies[at.slot]), end - leaf->firsts[at.slot]);
        map->used -= count;
        if (count == count_of(leaf->bodies[at.slot])) {
            take_out(map, at);
        } else {
            leaf->firsts[at.slot] = end;
            leaf->bodies[at.slot] = behind(leaf->bodies[at.slot], count);
            note_start(index, at);
        }
    }
}

/* Puts an extent into a hole, and joins it with its neighbours. Takes over the reference. */
static void fill(struct extent_map *map, uint64_t first, struct body body)
{
    struct extent_index *index = map->index;
    struct position at = seek(index, first), next = at;
    map->used += count_of(body);
    if (step_to_next(index, &next) &&
        leaf_at(index, next)->firsts[next.slot] == first + count_of(body) &&
        continues(body, leaf_at(index, next)->bodies[next.slot])) {
        body.count_and_rule += count_of(leaf_at(index, next)->bodies[next.slot]) << RULE_BITS;
        take_out(map, next);
        at = seek(index, first);
    }
    struct leaf *leaf = at.slot > 0 ? leaf_at(index, at) : NULL;
    struct body *before = leaf != NULL ? &leaf->bodies[at.slot - 1] : NULL;
    if (before != NULL && leaf->firsts[at.slot - 1] + count_of(*before) == first &&
        continues(*before, body)) {
        before->count_and_rule += count_of(body) << RULE_BITS;
        page_unref(map->pool, held_by(body));
    } else {
        insert(index, at, first, body);
    }
}

void extent_map_put(struct extent_map *map, uint64_t page, struct page content)
{
    SIM_ASSERT(page < EXTENT_PAGES_MAX);
    struct body body = body_of(content.v, 1, page_is_pattern(content) ? EXTENT_RUN : EXTENT_SAME);
    struct position at = seek(map->index, page);
    struct leaf *leaf = at.slot > 1 ? leaf_at(map->index, at) : NULL;
    /* A single page that stays single, as most do under random writes, keeps its slot. */
    if (leaf != NULL && leaf->firsts[at.slot - 1] == page &&
        count_of(leaf->bodies[at.slot - 1]) == 1 && !continues(leaf->bodies[at.slot - 2], body)) {
        page_unref(map->pool, held_by(leaf->bodies[at.slot - 1]));
        leaf->bodies[at.slot - 1] = body;
        return;
    }
    /* In a copy, each page passes from the front of one extent to the end of the one before. */
    if (leaf != NULL && leaf->firsts[at.slot - 1] == page &&
        count_of(leaf->bodies[at.slot - 1]) > 1 &&
        leaf->firsts[at.slot - 2] + count_of(leaf->bodies[at.slot - 2]) == page &&
        continues(leaf->bodies[at.slot - 2], body) &&
        !continues(body, behind(leaf->bodies[at.slot - 1], 1))) {
        leaf->bodies[at.slot - 2].count_and_rule += UINT64_C(1) << RULE_BITS;
        leaf->bodies[at.slot - 1] = behind(leaf->bodies[at.slot - 1], 1);
        map->index->hint_first = ++leaf->firsts[at.slot - 1];
        page_unref(map->pool, held_by(body));
        return;
    }
    carve(map, page, page + 1);
    fill(map, page, body);
}

static uint32_t rule_of_stripes(struct extent_map *map, const struct extent *extent)
{
    struct extent_index *index = map->index;
    const struct stripes wanted = {extent->page, extent->gap, extent->stripe_pages};
    uint32_t count = index->stripes_count;
    if (count == 0 || memcmp(&index->stripes[count - 1], &wanted, sizeof wanted) != 0) {
        SIM_ASSERT(count < (1u << RULE_BITS) - EXTENT_STRIPES);
        index->stripes = realloc(index->stripes, (count + 1) * sizeof wanted);
        SIM_ASSERT(index->stripes != NULL);
        index->stripes[index->stripes_count++] = wanted;
        (void)page_ref(map->pool, wanted.gap);
    }
    return EXTENT_STRIPES + index->stripes_count - 1;
}

void extent_map_set(struct extent_map *map, struct extent extent)
{
    SIM_ASSERT(extent.first + extent.count <= EXTENT_PAGES_MAX);
    SIM_ASSERT(extent.shape <= EXTENT_SAME || page_is_pattern(extent.page));
    if (extent.count == 0) {
        return;
    }
    struct body body = extent.shape == EXTENT_STRIPES
                           ? body_of(extent.skipped, extent.count, rule_of_stripes(map, &extent))
                           : body_of(extent.page.v, extent.count, extent.shape);
    (void)page_ref(map->pool, held_by(body));
    carve(map, extent.first, extent.first + extent.count);
    if (extent.shape != EXTENT_HOLE) {
        fill(map, extent.first, body);
    }
}

void extent_map_allocate(struct extent_map *map, uint64_t first, uint64_t count)
{
    for (uint64_t at = first; at < first + count;) {
        struct extent extent = extent_map_at(map, at, first + count);
        if (extent.shape == EXTENT_HOLE) {
            fill(map, at, body_of(page_zero().v, extent.count, EXTENT_SAME));
        }
        at += extent.count;
    }
}

/* The last literal that was brought from one pool into another. Its repetitions stay one page. */
struct translation {
    struct page theirs, ours;
};

static struct page translate(struct translation *last, struct page_pool *to,
                             const struct page_pool *from, struct page page)
{
    if (to == from || !page_is_literal(page)) {
        return page;
    }
    if (!page_same_handle(page, last->theirs)) {
        page_unref(to, last->ours);
        *last = (struct translation){page,
                                     page_literal(to, page_literal_bytes(from, page), PAGE_BYTES)};
    }
    return last->ours;
}

void extent_map_copy(struct extent_map *map, uint64_t at, const struct extent_map *from,
                     uint64_t first, uint64_t count)
{
    struct translation page = {0}, gap = {0};
    SIM_ASSERT(map != from);
    for (uint64_t done = 0; done < count;) {
        struct extent extent = extent_map_at(from, first + done, first + count);
        extent.first = at + done;
        extent.page = translate(&page, map->pool, from->pool, extent.page);
        extent.gap = translate(&gap, map->pool, from->pool, extent.gap);
        extent_map_set(map, extent);
        done += extent.count;
    }
    page_unref(map->pool, page.ours);
    page_unref(map->pool, gap.ours);
}

void extent_map_overlay(struct extent_map *map, uint64_t at, const struct extent_map *from,
                        uint64_t first, uint64_t count)
{
    for (uint64_t page = first, end; page < first + count; page = end) {
        end = extent_map_change(from, page, first + count);
        if (extent_map_has(from, page)) {
            extent_map_copy(map, at + page - first, from, page, end - page);
        }
    }
}

void extent_map_check(const struct extent_map *map)
{
    const struct extent_index *index = map->index;
    uint64_t end = 0, used = 0;
    for (struct position at = {0}; step_to_next(index, &at); at.slot++) {
        const struct branch *branch = index->branches[at.branch];
        const struct leaf *leaf = leaf_at(index, at);
        SIM_ASSERT(at.slot < leaf->count);
        SIM_ASSERT(branch->starts[at.leaf] == leaf->firsts[0]);
        SIM_ASSERT(index->starts[at.branch] == branch->starts[0]);
        SIM_ASSERT(leaf->firsts[at.slot] >= end); /* X1 */
        SIM_ASSERT(count_of(leaf->bodies[at.slot]) > 0);
        SIM_ASSERT(rule_of(leaf->bodies[at.slot]) != EXTENT_HOLE);
        end = leaf->firsts[at.slot] + count_of(leaf->bodies[at.slot]);
        used += count_of(leaf->bodies[at.slot]);
    }
    SIM_ASSERT(used == map->used);
}
