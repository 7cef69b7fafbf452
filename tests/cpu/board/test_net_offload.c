/* The offloads of a network card, against a plain model of the Internet checksum. */
#include "cpu/devices/net_offload.h"

#include "sim/chance.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

enum { ETHERNET = 14, TAG = 4, IP = 20, TCP = 32, WIRE_BYTES = 1522, FIN_PSH_ACK_CWR = 0x99 };

static uint32_t word_at(const uint8_t *bytes)
{
    return (uint32_t)bytes[0] << 8 | bytes[1];
}

/* Adds the bytes one by one, and returns the folded sum. */
static uint32_t plain_sum(uint32_t sum, const uint8_t *bytes, uint32_t length)
{
    for (uint32_t i = 0; i < length; i++) {
        sum += i % 2 == 0 ? (uint32_t)bytes[i] << 8 : bytes[i];
        sum = (sum & 0xffff) + (sum >> 16);
    }
    return sum;
}

/* Writes a TCP segment with random data, whose sequence number soon wraps. Returns where IP begins. */
static uint32_t write_large(uint8_t *large, uint32_t tags, uint32_t data_bytes)
{
    const uint32_t ip = ETHERNET + (tags * TAG);
    for (uint32_t i = 0; i < ip + IP + TCP + data_bytes; i++) {
        large[i] = (uint8_t)chance_at(chance_key(data_bytes, "test", ""), i);
    }
    for (size_t i = 0; i < tags; i++) {
        memcpy(large + 12 + (i * TAG), (const uint8_t[]){0x81, 0}, 2);
    }
    memcpy(large + ip - 2, (const uint8_t[]){8, 0, 0x45, 0, 0, 0, 0xff, 0xfe, 0x40, 0, 64, 6}, 12);
    memcpy(large + ip + IP + 4, (const uint8_t[]){0xff, 0xff, 0xf0, 0}, 4);
    large[ip + IP + 12] = TCP / 4 << 4;
    large[ip + IP + 13] = FIN_PSH_ACK_CWR;
    return ip;
}

static void check_headers(const uint8_t *ip, uint32_t packet_bytes, uint32_t index, uint32_t before)
{
    const uint8_t *tcp = ip + IP;
    const uint32_t pseudo_header = plain_sum(6 + packet_bytes - IP, ip + 12, 8);
    cr_assert_eq(word_at(ip + 2), packet_bytes);
    cr_assert_eq(word_at(ip + 4), (0xfffe + index) & 0xffff);
    cr_assert_eq(plain_sum(0, ip, IP), 0xffff);
    cr_assert_eq(word_at(tcp + 4) << 16 | word_at(tcp + 6), UINT32_C(0xfffff000) + before);
    cr_assert_eq(plain_sum(pseudo_header, tcp, packet_bytes - IP), 0xffff);
}

Test(net_offload, frames_carry_the_large_segment)
{
    static const struct {
        uint32_t tags, data_bytes, mss;
    } cases[] = {{0, 65483, 1448}, {1, 2896, 1448}, {2, 2897, 1447}, {0, 1, 1448}, {0, 7, 1}};
    static uint8_t large[NET_OFFLOAD_BYTES_MAX];
    uint8_t frame[WIRE_BYTES];

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const uint32_t ip = write_large(large, cases[i].tags, cases[i].data_bytes);
        const uint32_t data = ip + IP + TCP, bytes = data + cases[i].data_bytes;
        uint32_t index = 0;
        for (uint32_t before = 0; before < cases[i].data_bytes; before += cases[i].mss, index++) {
            const bool is_last = before + cases[i].mss >= cases[i].data_bytes;
            const uint32_t end =
                net_offload_segment(large, bytes, cases[i].mss, index, frame, sizeof frame);
            cr_assert_eq(end, is_last ? bytes - before : data + cases[i].mss, "case %zu", i);
            cr_assert_arr_eq(frame, large, ip);
            cr_assert_arr_eq(frame + data, large + data + before, end - data);
            check_headers(frame + ip, end - ip, index, before);
            cr_assert_eq(frame[ip + IP + 13], 0x10 | (index == 0 ? 0x80 : 0) | (is_last ? 9 : 0));

            cr_assert(net_offload_is_valid(frame, end));
            frame[end - 1] ^= 1;
            cr_assert_not(net_offload_is_valid(frame, end));
        }
        cr_assert_eq(net_offload_segment(large, bytes, cases[i].mss, index, frame, sizeof frame),
                     0);
    }
}

Test(net_offload, checksum_completes_the_drivers_sum)
{
    uint8_t frame[WIRE_BYTES];
    for (uint32_t data_bytes = 0; data_bytes < 9; data_bytes++) {
        const uint32_t tcp = write_large(frame, 0, data_bytes) + IP, length = TCP + data_bytes;
        const uint32_t pseudo_header = word_at(frame + tcp + 16);
        cr_assert(net_offload_checksum(frame, tcp + length, tcp, 16));
        cr_assert_eq(plain_sum(pseudo_header, frame + tcp, length), 0xffff);
    }
    cr_expect_not(net_offload_checksum(frame, 60, 50, 9));
    cr_expect_not(net_offload_checksum(frame, 60, UINT32_MAX, 2));
}

/* O1: each buffer has its exact size, so that a sanitizer sees any access beyond it. */
Test(net_offload, damaged_headers_stay_in_bounds)
{
    const struct chance chance = chance_key(1, "test", "");
    uint8_t whole[WIRE_BYTES];
    uint32_t accepted = 0;
    for (uint64_t turn = 0; turn < 20000; turn++) {
        const uint32_t bytes = 1 + (uint32_t)chance_below(chance, 4 * turn, 120);
        const uint32_t capacity = 1 + (uint32_t)chance_below(chance, (4 * turn) + 1, 120);
        uint8_t *large = malloc(bytes), *frame = malloc(capacity);
        write_large(whole, (uint32_t)(turn % 3), 60);
        whole[chance_below(chance, (4 * turn) + 2, 60)] =
            (uint8_t)chance_at(chance, (4 * turn) + 3);
        memcpy(large, whole, bytes);

        (void)net_offload_is_valid(large, bytes);
        const uint32_t end = net_offload_segment(large, bytes, (uint32_t)(turn % 30),
                                                 (uint32_t)(turn % 2), frame, capacity);
        cr_assert(end == 0 || net_offload_is_valid(frame, end));
        accepted += end > 0;
        free(large);
        free(frame);
    }
    cr_expect_gt(accepted, 1000);
}
