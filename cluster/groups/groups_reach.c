/* cluster/groups/groups_reach.c - members publish the VMs whose storage they do not reach.
 *
 * The key "cut-off/MEMBER" holds a format byte, the member's incarnation, and a bit for each group.
 * It is absent while the member reaches everything. It may be some seconds old, so placement only
 * prefers other members (placement.h P7). */
#include "cluster/groups/groups_parts.h"

#include "cluster/base/format.h"
#include "cluster/storage/storage_moves.h"
#include "rt/basics.h"
#include "rt/wire_bytes.h"

#include <limits.h>
#include <string.h>

#define FORMAT         1U
#define INCARNATION_AT 1U
#define BITS_AT        9U
#define LOGIN_NS       RT_S /* the time for a new member to connect to its storage */

static const char *key_of(uint32_t member, char key[DB_KEY_BYTES])
{
    return format_text(key, DB_KEY_BYTES, CUT_OFF_PREFIX "%u", member);
}

static uint32_t value_bytes(const struct groups *groups)
{
    return BITS_AT + (groups->settings->count + CHAR_BIT - 1) / CHAR_BIT;
}

void groups_picture_reach(const struct groups *groups, uint32_t member, struct placement *placement)
{
    char key[DB_KEY_BYTES];
    const struct db_object *object = db_get(groups->db, key_of(member, key));
    if (object == NULL || object->length != value_bytes(groups) || object->bytes[0] != FORMAT ||
        get_be64(object->bytes + INCARNATION_AT) != groups_member(groups, member).incarnation) {
        return;
    }
    for (uint32_t i = 0; i < groups->settings->count; i++) {
        uint32_t bits = object->bytes[BITS_AT + i / CHAR_BIT];
        placement->groups[i].cut_off |= (member_set)(bits >> i % CHAR_BIT & 1U) << member;
    }
}

/* Returns the first group from `index` on whose storage this node does not reach, or the number of
 * groups. */
static uint32_t next_cut_off(const struct groups *groups, uint32_t index)
{
    while (index < groups->settings->count &&
           !storage_is_cut_off(groups->with.storage, groups->settings->groups[index].name)) {
        index++;
    }
    return index;
}

/* Commits the value of this node's key, unless the database has it. NULL removes the key. */
RT_BLOCKS static void publish(struct groups *groups, const uint8_t *bytes)
{
    char key[DB_KEY_BYTES];
    const struct db_object *old = db_get(groups->db, key_of(groups->status.self, key));
    const uint32_t length = bytes != NULL ? value_bytes(groups) : 0;
    bool is_known = bytes == NULL ? old == NULL
                                  : old != NULL && old->length == length &&
                                        memcmp(old->bytes, bytes, length) == 0;
    if (!is_known) {
        const struct db_change change = {bytes != NULL ? DB_PUT : DB_REMOVE, key, DB_ANY_VERSION,
                                         bytes, length};
        (void)!db_commit(groups->db, &change, 1, rt_now(groups->rt) + RT_S);
    }
}

void groups_publish_reach(struct groups *groups)
{
    const uint32_t count = groups->settings->count;
    if (groups->reach.incarnation != groups->status.incarnation) {
        groups->reach.incarnation = groups->status.incarnation;
        groups->reach.known_from = rt_now(groups->rt) + LOGIN_NS;
    }
    if (groups->with.storage == NULL || rt_now(groups->rt) < groups->reach.known_from) {
        return;
    }
    const uint32_t first = next_cut_off(groups, 0);
    if (first == count) {
        publish(groups, NULL);
        return;
    }
    uint8_t *bytes = rt_alloc(groups->rt, value_bytes(groups));
    if (bytes == NULL) {
        return;
    }
    bytes[0] = FORMAT;
    put_be64(bytes + INCARNATION_AT, groups->status.incarnation);
    for (uint32_t i = first; i < count; i = next_cut_off(groups, i + 1)) {
        bytes[BITS_AT + i / CHAR_BIT] |= (uint8_t)(1U << i % CHAR_BIT);
    }
    publish(groups, bytes);
    rt_free(groups->rt, bytes);
}
