/* search/assess/lists.c - the lists of assessment.h. */
#include "language/storage/scenario_places.h"
#include "search/assess/assessment.h"

#include <string.h>

void *list_with_room(struct arena *arena, void *items, uint32_t count, size_t item_bytes)
{
    if (count != 0 && (count & (count - 1)) != 0) {
        return items;
    }
    void *larger = arena_alloc(arena, (count == 0 ? 1 : 2 * (size_t)count) * item_bytes);
    return count == 0 ? larger : memcpy(larger, items, count * item_bytes);
}

bool index_list_has(index_list list, uint32_t index)
{
    for (uint32_t i = 0; i < list.count; i++) {
        if (list.items[i] == index) {
            return true;
        }
    }
    return false;
}

void index_list_add_once(struct arena *arena, index_list *list, uint32_t index)
{
    if (!index_list_has(*list, index)) {
        LIST_ADD(arena, *list, index);
    }
}

void text_list_append(struct arena *arena, text_list *list, text_list more)
{
    for (uint32_t i = 0; i < more.count; i++) {
        LIST_ADD(arena, *list, more.items[i]);
    }
}

bool family_is(struct family one, struct family other)
{
    return one.kind == other.kind && scenario_same_part(one.part, other.part);
}

bool family_list_has(family_list list, struct family family)
{
    for (uint32_t i = 0; i < list.count; i++) {
        if (family_is(list.items[i], family)) {
            return true;
        }
    }
    return false;
}

void family_list_add_once(struct arena *arena, family_list *list, struct family family)
{
    if (!family_list_has(*list, family)) {
        LIST_ADD(arena, *list, family);
    }
}
