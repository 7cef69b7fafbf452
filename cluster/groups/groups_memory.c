/* cluster/groups/groups_memory.c - owners publish how much their VMs with dynamic memory have.
 *
 * The key "memory/NAME" holds a format byte, the group's epoch, its assigned pages and the pages
 * that cannot be reclaimed. Placement only plans by it: a node that turns out to lack the memory
 * refuses the VM. */
#include "cluster/groups/groups_parts.h"

#include "cluster/base/codec.h"
#include "cluster/base/format.h"
#include "cluster/memory/shares.h"
#include "rt/basics.h"

#include <string.h>

#define FORMAT      1u
#define VALUE_BYTES 25u
#define BATCH       128u

struct batch {
    struct db_change changes[BATCH];
    char keys[BATCH][DB_KEY_BYTES];
    uint8_t values[BATCH][VALUE_BYTES];
    uint32_t count;
};

static const char *key_of(const struct group *group, char key[DB_KEY_BYTES])
{
    return format_text(key, DB_KEY_BYTES, MEMORY_PREFIX "%s", group->settings->name);
}

/* A VM that migrates is held, but will give its buffer up again afterwards. */
uint64_t groups_committed_pages(struct rt_vm_memory memory)
{
    memory.held = false;
    return share_of(&memory).levels[SHARE_NEED];
}

void group_picture_memory(const struct group *group, struct placement_group *out)
{
    char key[DB_KEY_BYTES];
    const struct db_object *object =
        group->settings->dynamic_memory ? db_get(group->groups->db, key_of(group, key)) : NULL;
    if (object == NULL) {
        return;
    }
    struct decoder in = {.bytes = object->bytes, .length = object->length};
    uint8_t format = decode_u8(&in);
    uint64_t epoch = decode_u64(&in);
    uint64_t assigned = decode_u64(&in);
    uint64_t committed = decode_u64(&in);
    /* A migration begins an epoch and keeps the memory. */
    bool is_current = epoch == group->entry.epoch || group->entry.reason == REASON_MIGRATED;
    if (format == FORMAT && decode_finished(&in) && is_current) {
        out->assigned_pages = assigned;
        out->committed_pages = committed;
    }
}

static void add_if_changed(struct batch *batch, const struct group *group)
{
    struct rt_vm_memory memory;
    if (!group_vm_is_current(group) ||
        rt_vm_memory(group->groups->rt, group->vm, &memory) != RT_OK) {
        return;
    }
    const char *key = key_of(group, batch->keys[batch->count]);
    const struct db_object *old = db_get(group->groups->db, key);
    struct encoder to = {.bytes = batch->values[batch->count], .capacity = VALUE_BYTES};
    encode_u8(&to, FORMAT);
    encode_u64(&to, group->entry.epoch);
    encode_u64(&to, memory.assigned);
    encode_u64(&to, groups_committed_pages(memory));
    if (old == NULL || old->length != VALUE_BYTES ||
        memcmp(old->bytes, to.bytes, VALUE_BYTES) != 0) {
        batch->changes[batch->count++] =
            (struct db_change){DB_PUT, key, DB_ANY_VERSION, to.bytes, VALUE_BYTES};
    }
}

void groups_publish_memory(struct groups *groups)
{
    struct rt *rt = groups->rt;
    struct batch *batch = rt_memory_list(rt, NULL, 0) > 0 ? rt_alloc(rt, sizeof *batch) : NULL;
    if (batch == NULL) {
        return;
    }
    enum rt_error err = RT_OK;
    for (uint32_t i = 0; i < groups->settings->count && err == RT_OK; i++) {
        add_if_changed(batch, &groups->all[i]);
        if (batch->count == BATCH || (batch->count > 0 && i + 1 == groups->settings->count)) {
            err = db_commit(groups->db, batch->changes, batch->count, rt_now(rt) + 2 * RT_S);
            batch->count = 0;
        }
    }
    rt_free(rt, batch);
}
