/* cluster/groups/group_waits.c - what a VM waits for at its owner, and the memory that it claims
 * meanwhile.
 *
 * Placement counts the memory of each online VM. A VM is stuck if its storage is offline, or if it
 * needs a VM that no node is about to start. Its owner then publishes the key "stuck/NAME", which
 * holds a format byte and the group's epoch, and placement treats the VM as off. The owner removes
 * the key before it starts the VM. If the memory has gone to another VM by then, the start fails,
 * and the leader looks for another node. */
#include "cluster/groups/groups_parts.h"

#include "cluster/base/format.h"
#include "rt/basics.h"
#include "rt/reason.h"
#include "rt/wire_bytes.h"

#define FORMAT      1U
#define EPOCH_AT    1U
#define VALUE_BYTES 9U

static const char *key_of(const struct group *group, char key[DB_KEY_BYTES])
{
    return format_text(key, DB_KEY_BYTES, STUCK_PREFIX "%s", group->settings->name);
}

static const struct group *needed_by(const struct group *group, uint32_t i)
{
    return &group->groups->all[group->settings->needs[i]];
}

bool group_is_marked_stuck(const struct group *group)
{
    char key[DB_KEY_BYTES];
    const struct db_object *object =
        group->groups->has_stuck ? db_get(group->groups->db, key_of(group, key)) : NULL;
    return object != NULL && object->length == VALUE_BYTES && object->bytes[0] == FORMAT &&
           get_be64(object->bytes + EPOCH_AT) == group->entry.epoch;
}

/* Returns whether nothing that the cluster is doing now will let the VM start. */
static bool is_stuck(const struct group *group)
{
    for (uint32_t i = 0; i < group->settings->need_count; i++) {
        const struct group *needed = needed_by(group, i);
        if (needed->entry.state != GROUP_ONLINE || !group_owner_lives(needed) ||
            group_is_marked_stuck(needed)) {
            return true;
        }
    }
    return vms_storage_is_lost(group->record);
}

bool group_stuck_mark_is_wrong(const struct group *group)
{
    return group_is_marked_stuck(group) != (group->vm == NULL && is_stuck(group));
}

void group_correct_stuck_mark(struct group *group)
{
    struct groups *groups = group->groups;
    char key[DB_KEY_BYTES];
    uint8_t bytes[VALUE_BYTES] = {FORMAT};
    const struct db_object *old = db_get(groups->db, key_of(group, key));
    const bool marks = !group_is_marked_stuck(group);
    const struct db_change change = {marks ? DB_PUT : DB_REMOVE, key,
                                     old != NULL ? old->version : 0, marks ? bytes : NULL,
                                     marks ? VALUE_BYTES : 0};
    RT_SOMETIMES(marks, "a VM that cannot start gives up its claim to memory");
    put_be64(bytes + EPOCH_AT, group->entry.epoch);
    if (db_commit(groups->db, &change, 1, rt_now(groups->rt) + (2 * RT_S)) != RT_OK) {
        groups_sleep(groups, GROUPS_RETRY_NS);
    }
}

/* Wakes all groups, because a VM that needs a stuck VM is stuck too. */
static void on_mark(void *context, const char *key)
{
    struct groups *groups = context;
    (void)key;
    groups->has_stuck = db_next(groups->db, STUCK_PREFIX, "") != NULL;
    groups_wake_all(groups);
}

void groups_follow_stuck_marks(struct groups *groups)
{
    groups->has_stuck = db_next(groups->db, STUCK_PREFIX, "") != NULL;
    groups->stuck_watch =
        (struct db_watch){.prefix = STUCK_PREFIX, .changed = on_mark, .context = groups};
    db_watch(groups->db, &groups->stuck_watch);
}

bool group_has_to_wait(struct group *group)
{
    char why[PLACEMENT_WHY_BYTES];
    if (group->groups->awaits_domain) {
        group_record_wait(
            group, REASON(UNREACHABLE, "the owner has rebooted and reaches no domain controller"));
        return true;
    }
    if (vms_storage_is_lost(group->record) && !group_counts_failed_starts(group)) {
        group_record_wait(group, REASON(STORAGE_OFFLINE, "its volume is offline"));
        return true;
    }
    for (uint32_t i = 0; i < group->settings->need_count; i++) {
        const struct group *needed = needed_by(group, i);
        if ((!needed->entry.ready && !RT_PLANTED(start_after_ignored)) ||
            !group_owner_lives(needed)) {
            group_record_wait(group, format_text(why, sizeof why,
                                                 REASON(DEPENDENCY, "%s has to run first"),
                                                 needed->settings->name));
            return true;
        }
    }
    return false;
}
