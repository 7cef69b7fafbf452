/* A stored order is read as it was written, and one that names unknown hosts or VMs is refused. */
#include "cluster/orders/host_order.h"

#include <criterion/criterion.h>

#define HOSTS 3U
#define VMS   5U

static bool decode(const uint8_t *bytes, uint32_t length, struct host_order *order,
                   struct host_move moves[1])
{
    struct decoder in = {.bytes = bytes, .length = length};
    if (!host_order_decode(&in, order) || order->move_count != 1) {
        return false;
    }
    order->moves = moves;
    return host_order_decode_moves(&in, HOSTS, VMS, order);
}

Test(host_order, only_valid_bytes_are_accepted_and_they_encode_the_same)
{
    struct host_move move = {.vm = 4, .source = 2, .target = 1, .state = MOVE_UNDER_WAY};
    const struct host_order sample = {.id = 9,
                                      .kind = HOST_RETURN,
                                      .host = 1,
                                      .in_cluster = true,
                                      .incarnations = {7, 8},
                                      .move_count = 1,
                                      .moves = &move};
    uint8_t bytes[256] = {0};
    uint8_t again[256];
    struct encoder out = {.bytes = bytes, .capacity = sizeof bytes};
    struct host_order order;
    struct host_move read;
    host_order_encode(&sample, &out);
    for (uint32_t length = 0; length <= out.length + 1; length++) {
        cr_assert_eq(decode(bytes, length, &order, &read), length == out.length);
    }
    for (uint32_t i = 0; i < out.length * 256; i++) {
        uint8_t before = bytes[i / 256];
        bytes[i / 256] = (uint8_t)i;
        if (decode(bytes, out.length, &order, &read)) {
            host_order_encode(&order, &(struct encoder){.bytes = again, .capacity = sizeof again});
            cr_assert_arr_eq(again, bytes, out.length);
            cr_assert(order.host < HOSTS && read.vm < VMS && read.source < HOSTS &&
                      read.target < HOSTS);
        }
        bytes[i / 256] = before;
    }
}
