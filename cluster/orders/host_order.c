/* cluster/orders/host_order.c - an order as bytes. The first is the format. */
#include "cluster/orders/host_order.h"

#define FORMAT 1U

void host_order_encode(const struct host_order *order, struct encoder *out)
{
    encode_u8(out, FORMAT);
    encode_u64(out, order->id);
    encode_u8(out, (uint8_t)order->kind);
    encode_u16(out, order->host);
    encode_u8(out, order->in_cluster);
    encode_u8(out, order->leaves_cluster);
    encode_u8(out, (uint8_t)order->how);
    encode_u32(out, order->first_request);
    encode_u32(out, order->parallel);
    encode_u32(out, order->excluded);
    encode_u8(out, order->moves_the_rest);
    encode_u8(out, (uint8_t)order->finisher);
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        encode_u64(out, order->incarnations[i]);
    }
    encode_u32(out, order->move_count);
    for (uint32_t i = 0; i < order->move_count; i++) {
        const struct host_move *move = &order->moves[i];
        encode_u16(out, move->vm);
        encode_u16(out, move->source);
        encode_u16(out, move->target);
        encode_u8(out, move->state);
        encode_u8(out, move->is_quick);
    }
}

bool host_order_decode(struct decoder *in, struct host_order *out)
{
    uint8_t format = decode_u8(in);
    *out = (struct host_order){.id = decode_u64(in)};
    out->kind = (enum host_order_kind)decode_below(in, HOST_ORDER_KINDS);
    out->host = decode_u16(in);
    out->in_cluster = decode_below(in, 2) != 0;
    out->leaves_cluster = decode_below(in, 2) != 0;
    out->how = (enum groups_shutdown)decode_below(in, SHUTDOWN_CLUSTER + 1);
    out->first_request = decode_u32(in);
    out->parallel = decode_u32(in);
    out->excluded = decode_u32(in);
    out->moves_the_rest = decode_below(in, 2) != 0;
    out->finisher = decode_below(in, MEMBERS_MAX);
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        out->incarnations[i] = decode_u64(in);
    }
    out->move_count = decode_u32(in);
    return format == FORMAT && !in->failed &&
           in->length - in->at == (uint64_t)out->move_count * HOST_MOVE_BYTES;
}

bool host_order_decode_moves(struct decoder *in, uint32_t hosts, uint32_t vms,
                             struct host_order *order)
{
    bool is_valid = order->host < hosts;
    for (uint32_t i = 0; i < order->move_count && is_valid; i++) {
        struct host_move *move = &order->moves[i];
        move->vm = decode_u16(in);
        move->source = decode_u16(in);
        move->target = decode_u16(in);
        move->state = (uint8_t)decode_below(in, MOVE_STATES);
        move->is_quick = decode_below(in, 2) != 0;
        is_valid = move->vm < vms && (move->state == MOVE_SKIPPED || move->state == MOVE_STAYS ||
                                      (move->source < hosts && move->target < hosts));
    }
    return is_valid && decode_finished(in);
}
