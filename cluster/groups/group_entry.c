/* cluster/groups/group_entry.c - entries of groups and hosts as bytes. */
#include "cluster/groups/group_entry.h"

#include "cluster/base/codec.h"

#define FORMAT       1u
#define FORMAT_SAVED 2u /* the same fields as FORMAT, for a group that is `saved` */
#define FORMAT_FROZE 2u /* the same fields as FORMAT, for a host that `freezes` */
#define FORMAT_ORDER 2u /* a power entry with `is_order` and `order_id` */
#define FORMAT_START 3u /* a power entry that also names the request of a failover */
#define NO_MEMBER    0xffu

void group_entry_encode(const struct group_entry *entry, uint8_t out[GROUP_ENTRY_BYTES])
{
    struct encoder to = {.capacity = GROUP_ENTRY_BYTES};
    to.bytes = out;
    encode_u8(&to, entry->saved ? FORMAT_SAVED : FORMAT);
    encode_u8(&to, (uint8_t)entry->state);
    encode_u8(&to, (uint8_t)entry->reason);
    encode_u8(&to, (uint8_t)entry->owner);
    encode_u8(&to, (uint8_t)entry->peer);
    encode_u8(&to, (uint8_t)entry->booted_on);
    encode_u8(&to, entry->ready);
    encode_u8(&to, entry->moving);
    encode_u32(&to, entry->failovers);
    encode_u64(&to, entry->incarnation);
    encode_u64(&to, entry->epoch);
    encode_u64(&to, entry->ticket);
    encode_u64(&to, (uint64_t)entry->failovers_since);
    encode_u64(&to, (uint64_t)entry->balanced_at);
}

static uint32_t decode_member(struct decoder *in, uint32_t members)
{
    uint32_t member = decode_u8(in);
    in->failed = in->failed || (member >= members && member != NO_MEMBER);
    return member == NO_MEMBER ? MEMBER_NONE : member;
}

bool group_entry_decode(const uint8_t *bytes, uint32_t length, uint32_t members,
                        struct group_entry *out)
{
    struct decoder in = {.bytes = bytes, .length = length};
    struct group_entry entry;
    uint8_t format = decode_u8(&in);
    entry.state = (enum group_state)decode_below(&in, GROUP_STATES);
    entry.reason = (enum group_reason)decode_below(&in, GROUP_REASONS);
    entry.owner = decode_member(&in, members);
    entry.peer = decode_member(&in, members);
    entry.booted_on = decode_below(&in, members);
    entry.ready = decode_below(&in, 2) != 0;
    entry.moving = decode_below(&in, 2) != 0;
    entry.failovers = decode_u32(&in);
    entry.incarnation = decode_u64(&in);
    entry.epoch = decode_u64(&in);
    entry.ticket = decode_u64(&in);
    entry.failovers_since = (rt_time)decode_u64(&in);
    entry.balanced_at = (rt_time)decode_u64(&in);
    entry.saved = format == FORMAT_SAVED;
    if ((format != FORMAT && !entry.saved) || !decode_finished(&in) ||
        (entry.moving && (entry.peer == MEMBER_NONE || entry.saved))) {
        return false;
    }
    *out = entry;
    return true;
}

void host_entry_encode(const struct host_entry *entry, uint8_t out[HOST_ENTRY_BYTES])
{
    struct encoder to = {.capacity = HOST_ENTRY_BYTES};
    to.bytes = out;
    encode_u8(&to, entry->freezes ? FORMAT_FROZE : FORMAT);
    encode_u8(&to, entry->paused);
    encode_u64(&to, entry->stopping);
    encode_u64(&to, entry->foreign_pages);
}

bool host_entry_decode(const uint8_t *bytes, uint32_t length, struct host_entry *out)
{
    struct decoder in = {.bytes = bytes, .length = length};
    struct host_entry entry;
    uint8_t format = decode_u8(&in);
    entry.paused = decode_below(&in, 2) != 0;
    entry.stopping = decode_u64(&in);
    entry.foreign_pages = decode_u64(&in);
    entry.freezes = format == FORMAT_FROZE;
    if ((format != FORMAT && !entry.freezes) || !decode_finished(&in)) {
        return false;
    }
    *out = entry;
    return true;
}

uint32_t power_entry_encode(const struct power_entry *entry, uint8_t out[POWER_ENTRY_BYTES])
{
    struct encoder to = {.capacity = POWER_ENTRY_BYTES};
    to.bytes = out;
    encode_u8(&to, entry->started_for != 0 ? FORMAT_START : FORMAT_ORDER);
    encode_u8(&to, (uint8_t)entry->member);
    encode_u8(&to, entry->had_lease);
    encode_u64(&to, (uint64_t)entry->made_at);
    encode_u8(&to, entry->is_order);
    encode_u64(&to, entry->order_id);
    if (entry->started_for != 0) {
        encode_u32(&to, entry->started_for);
    }
    return to.length;
}

bool power_entry_decode(const uint8_t *bytes, uint32_t length, struct power_entry *out)
{
    struct decoder in = {.bytes = bytes, .length = length};
    struct power_entry entry = {0};
    uint8_t format = decode_u8(&in);
    entry.member = decode_below(&in, MEMBERS_MAX);
    entry.had_lease = decode_below(&in, 2) != 0;
    entry.made_at = (rt_time)decode_u64(&in);
    if (format >= FORMAT_ORDER) {
        entry.is_order = decode_below(&in, 2) != 0;
        entry.order_id = decode_u64(&in);
    }
    entry.started_for = format == FORMAT_START ? decode_u32(&in) : 0;
    if (format < FORMAT || format > FORMAT_START || !decode_finished(&in)) {
        return false;
    }
    *out = entry;
    return true;
}

void group_entry_restart(struct group_entry *entry, enum group_reason reason)
{
    entry->epoch++;
    entry->reason = reason;
    entry->ready = false;
    entry->moving = entry->saved = false;
    entry->ticket = 0;
    if (entry->owner != MEMBER_NONE) {
        entry->booted_on = entry->owner;
    }
}
