/* cluster/groups/group_wish.c - makes a wish for a VM's power durable, from any member (G5).
 *
 * It has a task of its own, for the worker may wait for its disks for minutes. With the entry it
 * writes "wish/NAME": a byte for the format, the member, whether that had a lease, and when the wish
 * was made there. */
#include "cluster/groups/groups_parts.h"

#include "cluster/base/codec.h"
#include "cluster/base/format.h"

#define WISH_FORMAT 1U
#define WISH_BYTES  11U

static const char *wish_key(const struct group *group, char key[DB_KEY_BYTES])
{
    return format_text(key, DB_KEY_BYTES, WISH_PREFIX "%s", group->settings->name);
}

static const struct db_object *last_wish(const struct group *group)
{
    char key[DB_KEY_BYTES];
    return db_get(group->groups->db, wish_key(group, key));
}

uint64_t group_wish_version(const struct group *group)
{
    const struct db_object *last = last_wish(group);
    return last != NULL ? last->version : 0;
}

void group_wish_make(struct group *group, enum vms_power power, bool as_owner)
{
    group->wish = (struct group_wish){.state = WISH_OPEN,
                                      .power = power,
                                      .serial = group->wish.serial + 1,
                                      .resets = power == VMS_START,
                                      .as_owner = as_owner,
                                      .incarnation = group->entry.incarnation,
                                      .follows = group_wish_version(group),
                                      .had_lease = groups_have_lease(group->groups),
                                      .made_at = rt_wall_clock(group->groups->rt)};
    group_wake(group);
}

/* A node without a lease may commit an old wish late, or not know of one that is older than its own.
 * So the order of the commits decides only if both had one, and otherwise the clocks do. */
static bool is_overtaken(const struct group *group)
{
    const struct db_object *last = last_wish(group);
    if (last == NULL || last->version == group->wish.follows) {
        return false;
    }
    struct decoder in = {.bytes = last->bytes, .length = last->length};
    uint8_t format = decode_u8(&in);
    uint8_t member = decode_u8(&in);
    bool had_lease = decode_u8(&in) != 0;
    rt_time made_at = (rt_time)decode_u64(&in);
    return format == WISH_FORMAT && !in.failed && member != group->groups->status.self &&
           ((had_lease && group->wish.had_lease) || made_at > group->wish.made_at);
}

static bool has_lost_vm(const struct group *group)
{
    uint64_t incarnation = group->wish.incarnation;
    if (!group->wish.as_owner) {
        return false;
    }
    return incarnation == 0 ? group->entry.owner != group->groups->status.self
                            : !group_is_mine(group) || group->entry.incarnation != incarnation;
}

/* The entry's version guards both keys, for they change together. */
RT_BLOCKS static bool commit_wish(const struct group *group)
{
    struct transaction transaction = {.groups = group->groups};
    struct group_entry entry = group->entry;
    char key[DB_KEY_BYTES];
    uint8_t bytes[WISH_BYTES];
    struct encoder out = {.bytes = bytes, .capacity = sizeof bytes};
    if (group->wish.power == VMS_START) {
        entry.failovers = entry.state == GROUP_FAILED ? 0 : entry.failovers;
        entry.state = GROUP_ONLINE;
    } else {
        entry.state = group->wish.power == VMS_SHUT_DOWN ? GROUP_OFFLINE : GROUP_TURNED_OFF;
        entry.ready = entry.saved = false;
    }
    encode_u8(&out, WISH_FORMAT);
    encode_u8(&out, (uint8_t)group->groups->status.self);
    encode_u8(&out, group->wish.had_lease);
    encode_u64(&out, (uint64_t)group->wish.made_at);
    transaction_put(&transaction, group, &entry);
    transaction_add(&transaction, (struct db_change){DB_PUT, wish_key(group, key), DB_ANY_VERSION,
                                                     bytes, sizeof bytes});
    return transaction_commit(&transaction);
}

bool group_wish_is_due(const struct group *group)
{
    return group->wish.state == WISH_OPEN &&
           (groups_have_lease(group->groups) || has_lost_vm(group));
}

void group_wish_task(struct rt *rt, void *context)
{
    struct group *group = context;
    struct group_wish *wish = &group->wish;
    while (group_wish_is_due(group)) {
        uint32_t serial = wish->serial;
        RT_ASSERT(rt, group->wishing);
        if (has_lost_vm(group)) {
            RT_REACHED("a wish for power outlives the ownership in which it was made");
            wish->state = WISH_VOID;
        } else if (is_overtaken(group)) {
            RT_REACHED("a wish for power is overtaken by that of another member");
            wish->state = WISH_OVERTAKEN;
        } else if (commit_wish(group) && wish->serial == serial && wish->state == WISH_OPEN) {
            wish->state = WISH_NONE;
        }
    }
    wish->had_lease = false; /* if it is still open, it has outlived that lease */
    group->wishing = false;
    group_wake(group);
    groups_notify(group->groups);
}
