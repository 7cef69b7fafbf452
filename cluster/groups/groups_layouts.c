/* cluster/groups/groups_layouts.c - keeps the layouts of VMs (cluster/storage/layout.h Y1) in the
 * cluster database, as "layout/NAME". */
#include "cluster/groups/groups_parts.h"

#include "cluster/base/format.h"
#include "cluster/storage/layout.h"
#include "rt/basics.h"

#include <string.h>

#define LAYOUT_PREFIX "layout/"

/* Returns the incarnation in which this node owns the group and holds its disks, or 0. */
static uint64_t incarnation_of(void *context)
{
    const struct group *group = context;
    return group_is_mine(group) && group->holds_disks &&
                   group->disks_incarnation == group->entry.incarnation
               ? group->entry.incarnation
               : 0;
}

static uint64_t version_of(const struct groups *groups, const char *key)
{
    const struct db_object *object = db_get(groups->db, key);
    return object != NULL ? object->version : 0;
}

/* Commits a VM's layout. A proposal that timed out may still take effect, so it is repeated
 * until the layout has changed or the group's entry names another owner. Returns RT_DENIED
 * unless this layout was stored. */
RT_BLOCKS static enum rt_error commit(void *context, uint64_t incarnation, const uint8_t *bytes,
                                      uint32_t length)
{
    const struct group *group = context;
    struct groups *groups = group->groups;
    char key[DB_KEY_BYTES], group_key[DB_KEY_BYTES];
    format_text(key, sizeof key, LAYOUT_PREFIX "%s", group->settings->name);
    format_text(group_key, sizeof group_key, GROUP_PREFIX "%s", group->settings->name);
    uint64_t version = version_of(groups, key);
    while (version_of(groups, key) == version) {
        const struct db_change changes[] = {{DB_CHECK, group_key, group->version, NULL, 0},
                                            {DB_PUT, key, version, bytes, length}};
        if (group->entry.owner != groups->status.self || group->entry.incarnation != incarnation) {
            return RT_DENIED;
        }
        if (db_commit(groups->db, changes, 2, rt_now(groups->rt) + RT_S) != RT_OK) {
            RT_REACHED("the layout of a VM's disks is proposed again");
            groups_sleep(groups, GROUPS_RETRY_NS);
        }
    }
    const struct db_object *object = db_get(groups->db, key);
    return object != NULL && object->length == length && memcmp(object->bytes, bytes, length) == 0
               ? RT_OK
               : RT_DENIED;
}

/* Adopts a VM's layout after a change in the database, or its initial layout if the object is
 * gone. */
static void on_layout(void *context, const char *key)
{
    const struct groups *groups = context;
    const struct db_object *object = db_get(groups->db, key);
    struct vm_layout *vm = layout_find(groups->with.storage, key + sizeof LAYOUT_PREFIX - 1);
    if (vm == NULL) {
        return;
    }
    if (object == NULL) {
        layout_adopt(vm, &vm->settings->first);
        return;
    }
    bool is_valid = layout_adopt_stored(vm, object->bytes, object->length);
    RT_ASSERT(groups->rt, is_valid);
}

static bool is_saved(void *context)
{
    return ((const struct group *)context)->entry.saved;
}

void groups_keep_layouts(struct groups *groups)
{
    static const struct layout_database database = {incarnation_of, commit, is_saved};
    for (uint32_t i = 0; i < groups->settings->count; i++) {
        const char *name = groups->settings->groups[i].name;
        struct vm_layout *vm = layout_find(groups->with.storage, name);
        char key[DB_KEY_BYTES];
        if (vm != NULL) {
            vm->database = &database;
            vm->database_context = &groups->all[i];
            on_layout(groups, format_text(key, sizeof key, LAYOUT_PREFIX "%s", name));
        }
    }
    groups->layout_watch =
        (struct db_watch){.prefix = LAYOUT_PREFIX, .changed = on_layout, .context = groups};
    db_watch(groups->db, &groups->layout_watch);
}
