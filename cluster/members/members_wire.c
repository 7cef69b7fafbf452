/* cluster/members/members_wire.c - encodes and checks the datagrams of a cluster.
 *
 * Header and heartbeat have fixed offsets: a large cluster sends millions of them in an hour. */
#include "cluster/members/members_wire.h"

#include "rt/wire_bytes.h"

#include <string.h>

#define HEADER_BYTES 20u
#define CRC_BYTES    4u
/* Times, terms and indexes stay below this, so that no sum of them overflows. */
#define NUMBER_MAX (UINT64_C(1) << 61)

const char *refusal_text(enum refusal refusal)
{
    static const char *const texts[REFUSALS] = {
        [REFUSAL_NONE] = "",
        [REFUSAL_SHORT] = "it is cut short",
        [REFUSAL_GARBLED] = "its checksum is wrong",
        [REFUSAL_VERSION] = "it has another version of the protocol",
        [REFUSAL_MALFORMED] = "its fields are not valid",
        [REFUSAL_OTHER_CLUSTER] = "it belongs to another cluster",
        [REFUSAL_STRANGER] = "its sender or receiver is not the member that it names",
        [REFUSAL_EVICTED] = "its sender was evicted",
    };
    return texts[refusal];
}

uint32_t members_cluster_id(struct rt *rt, const char *name)
{
    return rt_crc32c(rt, 0, name, strlen(name));
}

static uint64_t decode_number(struct decoder *in)
{
    uint64_t value = decode_u64(in);
    in->failed |= value >= NUMBER_MAX;
    return in->failed ? 0 : value;
}

static void encode_heartbeat(struct encoder *out, const struct heartbeat *heartbeat)
{
    encode_u8(out, heartbeat->hears);
    encode_u32(out, heartbeat->load.cores);
    encode_u32(out, heartbeat->load.busy_permille);
    encode_u64(out, heartbeat->load.pages);
    encode_u64(out, heartbeat->load.pages_free);
    encode_u64(out, (uint64_t)heartbeat->cluster_time);
    if (heartbeat->grant.boot != 0) {
        encode_u32(out, heartbeat->grant.boot);
        encode_u64(out, heartbeat->grant.incarnation);
        encode_u64(out, (uint64_t)heartbeat->grant.stamp);
        encode_u64(out, (uint64_t)heartbeat->grant.duration_ns);
        encode_u64(out, heartbeat->grant.commit);
    }
}

static void decode_heartbeat(struct decoder *in, struct heartbeat *out)
{
    out->hears = decode_u8(in);
    out->load.cores = decode_u32(in);
    out->load.busy_permille = decode_u32(in);
    out->load.pages = decode_u64(in);
    out->load.pages_free = decode_u64(in);
    out->cluster_time = (rt_time)decode_number(in);
    out->grant = (struct lease_grant){0};
    if (in->at < in->length) {
        out->grant.boot = decode_u32(in);
        out->grant.incarnation = decode_u64(in);
        out->grant.stamp = (rt_time)decode_number(in);
        out->grant.duration_ns = (rt_time)decode_number(in);
        out->grant.commit = decode_number(in);
        in->failed |= out->grant.boot == 0;
    }
}

static void encode_raft(struct encoder *out, const struct raft_message *message)
{
    encode_u8(out, (uint8_t)message->type);
    encode_u8(out, message->accepted);
    encode_u8(out, message->urgent);
    encode_u64(out, message->term);
    encode_u64(out, message->position.term);
    encode_u64(out, message->position.index);
    encode_u64(out, message->commit);
    encode_u64(out, message->serial);
    encode_u64(out, (uint64_t)message->sent_at);
    encode_u64(out, (uint64_t)message->overdue_ns);
    if (message->type == RAFT_SNAPSHOT) {
        raft_set_encode(out, message->voters);
    } else {
        encode_u32(out, message->reach);
    }
    encode_u32(out, message->offset);
    encode_u32(out, message->total);
    encode_bytes(out, message->bytes, message->length);
}

static bool has_valid_data(const struct raft_message *message)
{
    if (message->type == RAFT_SNAPSHOT) {
        return message->voters != 0 && message->length > 0 &&
               (uint64_t)message->offset + message->length <= message->total;
    }
    struct decoder entries = {.bytes = message->bytes, .length = message->length};
    for (struct raft_entry entry;
         message->type == RAFT_APPEND && raft_entry_decode(&entries, &entry);) {
        entries.failed |= entry.term > message->term;
    }
    return decode_finished(&entries);
}

static void decode_raft(struct decoder *in, struct raft_message *out)
{
    uint8_t type = decode_u8(in);
    uint8_t accepted = decode_u8(in);
    uint8_t urgent = decode_u8(in);
    out->type = type < RAFT_MESSAGE_TYPES ? (enum raft_message_type)type : RAFT_NO_MESSAGE;
    out->accepted = accepted != 0;
    out->urgent = urgent != 0;
    out->term = decode_number(in);
    out->position.term = decode_number(in);
    out->position.index = decode_number(in);
    out->commit = decode_number(in);
    out->serial = decode_number(in);
    out->sent_at = (rt_time)decode_number(in);
    out->overdue_ns = (rt_time)decode_number(in);
    out->voters = out->type == RAFT_SNAPSHOT ? raft_set_decode(in) : 0;
    out->reach = out->type == RAFT_SNAPSHOT ? 0 : decode_u32(in);
    out->offset = decode_u32(in);
    out->total = decode_u32(in);
    out->length = in->length - in->at;
    out->bytes = decode_bytes(in, out->length);
    in->failed = in->failed || out->type == RAFT_NO_MESSAGE || accepted > 1 || urgent > 1 ||
                 !has_valid_data(out);
}

uint32_t members_wire_encode(struct rt *rt, const struct members_datagram *datagram,
                             uint8_t bytes[MEMBERS_DATAGRAM_BYTES_MAX])
{
    struct encoder out = {.bytes = bytes, .capacity = MEMBERS_DATAGRAM_BYTES_MAX};
    encode_u8(&out, MEMBERS_WIRE_VERSION);
    encode_u8(&out, (uint8_t)datagram->kind);
    raft_peer_encode(&out, datagram->from);
    raft_peer_encode(&out, datagram->to);
    encode_u32(&out, datagram->cluster);
    encode_u32(&out, datagram->boot);
    encode_u64(&out, (uint64_t)datagram->stamp);
    switch (datagram->kind) {
    case DATAGRAM_HEARTBEAT:
        encode_heartbeat(&out, &datagram->heartbeat);
        break;
    case DATAGRAM_RAFT:
        encode_raft(&out, &datagram->raft);
        break;
    case DATAGRAM_PROPOSAL:
        encode_bytes(&out, datagram->proposal.bytes, datagram->proposal.length);
        break;
    default:
        break;
    }
    encode_u32(&out, rt_crc32c(rt, 0, bytes, out.length));
    RT_ASSERT(rt, !out.failed);
    return out.length;
}

enum refusal members_wire_decode(struct rt *rt, const uint8_t *bytes, uint32_t length,
                                 struct members_datagram *out)
{
    if (length < HEADER_BYTES + CRC_BYTES) {
        return REFUSAL_SHORT;
    }
    if (get_be32(bytes + length - CRC_BYTES) != rt_crc32c(rt, 0, bytes, length - CRC_BYTES)) {
        return REFUSAL_GARBLED;
    }

    struct decoder body = {.bytes = bytes, .length = length - CRC_BYTES};
    if (decode_u8(&body) != MEMBERS_WIRE_VERSION) {
        return REFUSAL_VERSION;
    }
    uint8_t kind = decode_u8(&body);
    out->from = raft_peer_decode(&body);
    out->to = raft_peer_decode(&body);
    out->cluster = decode_u32(&body);
    out->boot = decode_u32(&body);
    out->stamp = (rt_time)decode_number(&body);
    if (body.failed || kind >= DATAGRAM_KINDS || out->from == out->to) {
        return REFUSAL_MALFORMED;
    }

    out->kind = (enum datagram_kind)kind;
    switch (out->kind) {
    case DATAGRAM_HEARTBEAT:
        decode_heartbeat(&body, &out->heartbeat);
        break;
    case DATAGRAM_RAFT:
        out->raft.from = out->from;
        out->raft.to = out->to;
        decode_raft(&body, &out->raft);
        break;
    case DATAGRAM_PROPOSAL:
        out->proposal = (struct decoder){.bytes = bytes + body.at, .length = body.length - body.at};
        return REFUSAL_NONE;
    default:
        break;
    }
    return decode_finished(&body) ? REFUSAL_NONE : REFUSAL_MALFORMED;
}

void witness_state_encode(struct encoder *out, const struct raft_witness *witness)
{
    encode_u64(out, witness->term);
    encode_u32(out, witness->vote);
    encode_u64(out, witness->last.term);
    encode_u64(out, witness->last.index);
}

void witness_state_decode(struct decoder *in, struct raft_witness *out)
{
    out->term = decode_number(in);
    out->vote = decode_u32(in);
    out->last.term = decode_number(in);
    out->last.index = decode_number(in);
}
