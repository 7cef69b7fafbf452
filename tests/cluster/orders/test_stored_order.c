/* Tests that a stored order decodes as it was encoded, and that an order naming unknown hosts or
 * VMs is refused. */
#include "cluster/orders/stored_order.h"

#include <criterion/criterion.h>

#define HOSTS 3U
#define VMS   5U

/* Decodes a stored order with exactly one move. Returns whether the bytes are accepted. */
static bool decode(const uint8_t *bytes, uint32_t length, struct stored_order *order,
                   struct order_move moves[1])
{
    struct decoder in = {.bytes = bytes, .length = length};
    if (!stored_order_decode(&in, order) || order->move_count != 1) {
        return false;
    }
    order->moves = moves;
    return stored_order_decode_moves(&in, HOSTS, VMS, order);
}

Test(stored_order, only_valid_bytes_are_accepted_and_they_encode_the_same)
{
    struct order_move move = {.vm = 4, .source = 2, .target = 1, .state = MOVE_UNDER_WAY};
    const struct stored_order sample = {.id = 9,
                                        .kind = ORDER_RETURN,
                                        .host = 1,
                                        .in_cluster = true,
                                        .incarnations = {7, 8},
                                        .move_count = 1,
                                        .moves = &move};
    uint8_t bytes[256] = {0};
    uint8_t again[256];
    struct encoder out = {.bytes = bytes, .capacity = sizeof bytes};
    struct stored_order order;
    struct order_move read;
    stored_order_encode(&sample, &out);
    for (uint32_t length = 0; length <= out.length + 1; length++) {
        cr_assert_eq(decode(bytes, length, &order, &read), length == out.length);
    }
    for (uint32_t i = 0; i < out.length * 256; i++) {
        uint8_t before = bytes[i / 256];
        bytes[i / 256] = (uint8_t)i;
        if (decode(bytes, out.length, &order, &read)) {
            stored_order_encode(&order,
                                &(struct encoder){.bytes = again, .capacity = sizeof again});
            cr_assert_arr_eq(again, bytes, out.length);
            cr_assert(order.host < HOSTS && read.vm < VMS && read.source < HOSTS &&
                      read.target < HOSTS);
        }
        bytes[i / 256] = before;
    }
}
