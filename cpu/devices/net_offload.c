#include "cpu/devices/net_offload.h"

#include "cpu/little_endian.h"
#include "sim/basics.h"

#include <string.h>

enum {
    ETHERNET_TYPE_AT = 12,
    ETHERNET_IPV4 = 0x0800,
    ETHERNET_VLAN = 0x8100,
    ETHERNET_OUTER_VLAN = 0x88a8,
    VLAN_TAG_BYTES = 4,
};
enum {
    IP_LENGTH_AT = 2,
    IP_IDENTIFICATION_AT = 4,
    IP_FRAGMENT_AT = 6,
    IP_PROTOCOL_AT = 9,
    IP_CHECKSUM_AT = 10,
    IP_ADDRESSES_AT = 12,
    IP_ADDRESSES_BYTES = 8,
    IP_HEADER_BYTES_MIN = 20,
    IP_MORE_OR_OFFSET = 0x3fff, /* A packet with one of these bits is a fragment. */
    IP_PROTOCOL_TCP = 6,
};
enum {
    TCP_SEQUENCE_AT = 4,
    TCP_DATA_OFFSET_AT = 12,
    TCP_FLAGS_AT = 13,
    TCP_CHECKSUM_AT = 16,
    TCP_HEADER_BYTES_MIN = 20,
    TCP_FLAGS_OF_LAST = 0x09,  /* FIN and PSH */
    TCP_FLAGS_OF_FIRST = 0x80, /* CWR */
};

static uint32_t get_network16(const uint8_t *bytes)
{
    return (uint32_t)bytes[0] << 8 | bytes[1];
}

static void put_network16(uint8_t *out, uint32_t value)
{
    out[0] = (uint8_t)(value >> 8);
    out[1] = (uint8_t)value;
}

/* ---- checksums ---- */

/* Returns the ones' complement sum of `sum` and the bytes. That sum does not depend on the order of the
 * bytes in a word, so this file adds and stores little-endian words. */
static uint16_t add_bytes(uint64_t sum, const uint8_t *bytes, uint32_t length)
{
    uint8_t rest[sizeof(uint32_t)] = {0};
    for (; length >= sizeof rest; bytes += sizeof rest, length -= (uint32_t)sizeof rest) {
        sum += get_le32(bytes);
    }
    memcpy(rest, bytes, length);
    sum += get_le32(rest);

    while (sum > UINT16_MAX) {
        sum = (sum & UINT16_MAX) + (sum >> 16);
    }
    return (uint16_t)sum;
}

bool net_offload_checksum(uint8_t *frame, uint32_t bytes, uint32_t start, uint32_t offset)
{
    if ((uint64_t)start + offset + sizeof(uint16_t) > bytes) {
        return false;
    }

    /* For UDP, a checksum of 0 means that there is none. */
    const uint16_t checksum = (uint16_t)~add_bytes(0, frame + start, bytes - start);
    put_le16(frame + start + offset, checksum != 0 ? checksum : UINT16_MAX);
    return true;
}

/* ---- TCP segments ---- */

/* Where the parts of a frame begin. */
struct layout {
    uint32_t ip, tcp, data;
};

/* Finds the headers of a whole TCP segment over IPv4. Returns false if the frame is anything else. */
static bool find_headers(const uint8_t *frame, uint32_t bytes, struct layout *at)
{
    uint32_t type_at = ETHERNET_TYPE_AT;
    while (type_at + 2 <= bytes && (get_network16(frame + type_at) == ETHERNET_VLAN ||
                                    get_network16(frame + type_at) == ETHERNET_OUTER_VLAN)) {
        type_at += VLAN_TAG_BYTES;
    }
    at->ip = type_at + 2;
    if (at->ip + IP_HEADER_BYTES_MIN > bytes || get_network16(frame + type_at) != ETHERNET_IPV4) {
        return false;
    }

    const uint8_t *ip = frame + at->ip;
    at->tcp = at->ip + (4 * (ip[0] & 0xfU));
    if (at->tcp < at->ip + IP_HEADER_BYTES_MIN || at->tcp + TCP_HEADER_BYTES_MIN > bytes ||
        ip[IP_PROTOCOL_AT] != IP_PROTOCOL_TCP ||
        (get_network16(ip + IP_FRAGMENT_AT) & IP_MORE_OR_OFFSET) != 0) {
        return false;
    }

    at->data = at->tcp + (4 * ((uint32_t)frame[at->tcp + TCP_DATA_OFFSET_AT] >> 4));
    return at->data >= at->tcp + TCP_HEADER_BYTES_MIN && at->data <= bytes;
}

/* Returns the sum of the pseudo header and of the TCP segment, which ends at `end`. */
static uint16_t sum_of_tcp(const uint8_t *frame, struct layout at, uint32_t end)
{
    uint8_t protocol_and_length[4] = {0, IP_PROTOCOL_TCP};
    put_network16(protocol_and_length + 2, end - at.tcp);
    const uint16_t pseudo_header = add_bytes(get_le32(protocol_and_length),
                                             frame + at.ip + IP_ADDRESSES_AT, IP_ADDRESSES_BYTES);
    return add_bytes(pseudo_header, frame + at.tcp, end - at.tcp);
}

bool net_offload_is_valid(const uint8_t *frame, uint32_t bytes)
{
    struct layout at;
    if (!find_headers(frame, bytes, &at)) {
        return false;
    }

    /* A short frame has padding behind its packet. */
    const uint32_t end = at.ip + get_network16(frame + at.ip + IP_LENGTH_AT);
    return end >= at.data && end <= bytes && sum_of_tcp(frame, at, end) == UINT16_MAX;
}

static void advance_sequence(uint8_t *tcp, uint32_t bytes)
{
    uint8_t *field = tcp + TCP_SEQUENCE_AT;
    const uint32_t sequence = (get_network16(field) << 16 | get_network16(field + 2)) + bytes;
    put_network16(field, sequence >> 16);
    put_network16(field + 2, sequence);
}

uint32_t net_offload_segment(const uint8_t *large, uint32_t bytes, uint32_t mss, uint32_t index,
                             uint8_t *out, uint32_t capacity)
{
    struct layout at;
    if (mss == 0 || !find_headers(large, bytes, &at) || (uint64_t)index * mss >= bytes - at.data) {
        return 0;
    }
    const uint32_t before = index * mss, left = bytes - at.data - before;
    const uint32_t end = at.data + min_u32(left, mss);
    if (end > capacity) {
        return 0;
    }
    memcpy(out, large, at.data);
    memcpy(out + at.data, large + at.data + before, end - at.data);

    uint8_t *ip = out + at.ip;
    put_network16(ip + IP_LENGTH_AT, end - at.ip);
    put_network16(ip + IP_IDENTIFICATION_AT, get_network16(ip + IP_IDENTIFICATION_AT) + index);
    put_le16(ip + IP_CHECKSUM_AT, 0);
    put_le16(ip + IP_CHECKSUM_AT, (uint16_t)~add_bytes(0, ip, at.tcp - at.ip));

    uint8_t *tcp = out + at.tcp;
    advance_sequence(tcp, before);
    if (index > 0) {
        tcp[TCP_FLAGS_AT] &= (uint8_t)~TCP_FLAGS_OF_FIRST;
    }
    if (left > mss) {
        tcp[TCP_FLAGS_AT] &= (uint8_t)~TCP_FLAGS_OF_LAST;
    }
    put_le16(tcp + TCP_CHECKSUM_AT, 0);
    put_le16(tcp + TCP_CHECKSUM_AT, (uint16_t)~sum_of_tcp(out, at, end));
    return end;
}
