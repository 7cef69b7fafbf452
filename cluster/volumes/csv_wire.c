/* cluster/volumes/csv_wire.c - encodes and decodes the heads of messages, by one table. */
#include "cluster/volumes/csv_wire.h"

#include "rt/basics.h"

#include <string.h>

#define OP(name)  (1u << CSV_##name)
#define AT(field) offsetof(struct csv_message, field)
#define BYTES_MAX (UINT64_C(1) << 62)
#define OP_BITS   5u

_Static_assert(CSV_OPS <= 1u << OP_BITS, "an op leaves room for the version");

#define GREETINGS (OP(ATTACH) | OP(JOIN))
#define ALL_IO    (OP(IO) | OP(DRIVE_IO) | OP(CEPH_IO))
#define WITH_PATH (OP(OPEN) | OP(GROW) | OP(PUT) | OP(DELETE) | OP(RENAME) | OP(ERASE))
#define WITH_LIST (OP(REPLY) | OP(ATTACH) | OP(OPEN) | OP(CHANGES))

/* The numeric fields in wire order, each with its maximum and the ops that carry it. */
static const struct field {
    size_t offset;
    uint64_t max;
    uint32_t ops;
} fields[] = {
    {AT(error), RT_ERROR_COUNT - 1, OP(REPLY)},
    {AT(flags), UINT8_MAX, OP(REPLY) | OP(OPEN) | ALL_IO},
    {AT(io), RT_DISK_BLOCK_STATUS, ALL_IO},
    {AT(volume), CSV_VOLUMES_MAX - 1, GREETINGS | OP(CEPH_ATTACH)},
    {AT(epoch), UINT64_MAX, GREETINGS | OP(CEPH_IO)},
    {AT(member), MEMBERS_MAX - 1, GREETINGS | OP(CEPH_ATTACH)},
    {AT(incarnation), UINT64_MAX, GREETINGS | OP(CHANGES) | OP(CEPH_IO)},
    {AT(serial), UINT64_MAX, GREETINGS | OP(FROZEN) | OP(DRIVE_IO) | OP(CHANGES) | OP(CEPH_IO)},
    {AT(key), UINT64_MAX, OP(FENCE)},
    {AT(handle), UINT32_MAX, OP(OPEN) | OP(GROW) | OP(CLOSE)},
    {AT(inode), UINT32_MAX, OP(REPLY) | OP(GROW) | OP(CLOSE)},
    {AT(bytes), BYTES_MAX, OP(REPLY) | OP(GROW) | OP(PUT) | OP(EXTEND)},
    {AT(wanted_bytes), BYTES_MAX, OP(GROW)},
    {AT(sector), BYTES_MAX / 512, ALL_IO | OP(SAVE)},
    {AT(sectors), BYTES_MAX / 512, OP(REPLY) | ALL_IO | OP(SAVE)},
    {AT(data_bytes), CSV_DATA_BYTES_MAX, OP(REPLY) | ALL_IO},
    {AT(vms), UINT16_MAX, OP(FROZEN)},
    {AT(quiesced), UINT16_MAX, OP(FROZEN)},
};

static bool has(const struct csv_message *message, uint32_t ops)
{
    return (ops >> message->op & 1) != 0;
}

bool csv_is_lookup(const struct csv_message *message)
{
    return message->op == CSV_RENAME && strcmp(message->path, message->to) == 0;
}

void csv_encode(struct encoder *out, const struct csv_message *message)
{
    encode_u8(out, (uint8_t)(CSV_WIRE_VERSION << OP_BITS | message->op));
    encode_u32(out, message->tag);
#pragma GCC unroll 32
    for (size_t i = 0; i < ARRAY_LENGTH(fields); i++) {
        if (has(message, fields[i].ops)) {
            uint64_t value;
            memcpy(&value, (const char *)message + fields[i].offset, sizeof value);
            encode_u64(out, value);
        }
    }
    if (has(message, WITH_PATH)) {
        encode_string(out, message->path);
    }
    if (message->op == CSV_RENAME) {
        encode_string(out, message->to);
    }
    for (uint32_t i = 0; has(message, WITH_LIST) && i < message->list_count; i++) {
        encode_u64(out, message->list[i]);
    }
}

/* Returns whether a reply's list is a valid map, whose extents are in file order and do not
 * overlap. */
static bool is_map(const struct csv_message *reply)
{
    uint64_t end = 0;
    for (uint32_t i = 0; i + CSV_EXTENT_WORDS <= reply->list_count; i += CSV_EXTENT_WORDS) {
        const uint64_t *extent = &reply->list[i];
        if (extent[CSV_FILE_SECTOR] < end || extent[CSV_SECTORS] == 0 ||
            (extent[CSV_FILE_SECTOR] | extent[CSV_LUN_SECTOR] | extent[CSV_SECTORS]) >= BYTES_MAX) {
            return false;
        }
        end = extent[CSV_FILE_SECTOR] + extent[CSV_SECTORS];
    }
    return reply->list_count % CSV_EXTENT_WORDS == 0;
}

/* Returns whether a message's list and data length are valid for its operation. */
static bool is_consistent(const struct csv_message *message)
{
    switch (message->op) {
    case CSV_REPLY:
        return is_map(message);
    case CSV_OPEN:
        return message->list_count <= MEMBERS_MAX;
    case CSV_CHANGES:
        return message->list_count % 2 == 0;
    case CSV_IO:
    case CSV_DRIVE_IO:
    case CSV_CEPH_IO:
        return message->data_bytes == (message->io == RT_DISK_WRITE ? message->sectors * 512 : 0) &&
               (message->io != RT_DISK_READ || message->sectors * 512 <= CSV_DATA_BYTES_MAX);
    default:
        return true;
    }
}

bool csv_decode(struct decoder *in, uint64_t *list, struct csv_message *out)
{
    uint32_t first = decode_u8(in), op = first & ((1u << OP_BITS) - 1);
    *out = (struct csv_message){.list = list};
    if (first >> OP_BITS != CSV_WIRE_VERSION || op >= CSV_OPS) {
        return false;
    }
    out->op = (enum csv_op)op;
    out->tag = decode_u32(in);
#pragma GCC unroll 32
    for (size_t i = 0; i < ARRAY_LENGTH(fields); i++) {
        uint64_t value = has(out, fields[i].ops) ? decode_u64(in) : 0;
        if (value > fields[i].max) {
            return false;
        }
        memcpy((char *)out + fields[i].offset, &value, sizeof value);
    }
    if (has(out, WITH_PATH)) {
        decode_string(in, out->path, sizeof out->path);
    }
    if (out->op == CSV_RENAME) {
        decode_string(in, out->to, sizeof out->to);
    }
    while (has(out, WITH_LIST) && !in->failed && in->length - in->at >= sizeof *list) {
        list[out->list_count++] = decode_u64(in);
    }
    return decode_finished(in) && is_consistent(out);
}
