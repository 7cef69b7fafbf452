/* cluster/orders/stored_order.c - encodes and decodes orders. The first byte is the format's
 * version. An order is written in the oldest format that can hold it. */
#include "cluster/orders/stored_order.h"

#include "cluster/groups/groups_orders.h"
#include "rt/reason.h"

#define FORMAT       2U
#define FORMAT_CAUSE 3U /* adds the cause of a patch's failure */
#define FORMAT_STOPS 4U /* has the fields of FORMAT_CAUSE, for a patch with `stops_unmovable` */
#define FORMAT_RISKS 5U /* for a patch with `risks_quorum`; adds a byte for `stops_unmovable` */
/* For an order with `follows_windows` or `retries_max`. It adds the former, and in a patch the
 * retries and a byte for `risks_quorum`. */
#define FORMAT_RETRIES 6U
/* For an order that names a member beyond the narrow ones (member_set.h S2). It has the fields of
 * FORMAT_RETRIES, with room for all members. */
#define FORMAT_WIDE 7U

enum { FLAG_REFILLS = 1, FLAG_HEEDLESS = 2 }; /* the flags of a patch */

static uint32_t width_of(uint8_t format)
{
    return format == FORMAT_WIDE ? MEMBERS_MAX : MEMBERS_NARROW;
}

/* Writes a set of indexes in a patch's hosts. */
static void encode_places(struct encoder *out, uint8_t format, member_set set)
{
    if (format == FORMAT_WIDE) {
        encode_u64(out, set);
    } else {
        encode_u16(out, (uint16_t)set);
    }
}

static member_set decode_places(struct decoder *in, uint8_t format)
{
    return format == FORMAT_WIDE ? decode_u64(in) : decode_u16(in);
}

/* The narrow formats keep 32 bits of `excluded`. The highest stands for all further members. */
static member_set widened(uint32_t excluded)
{
    return excluded >> 31 != 0 ? ~member_set_below(32) | excluded : excluded;
}

static void encode_patch(const struct patch_state *patch, uint8_t format, struct encoder *out)
{
    for (uint32_t i = 0; i < width_of(format); i++) {
        encode_u16(out, patch->hosts[i]);
    }
    encode_u8(out, patch->count);
    encode_u8(out, patch->failed_max);
    encode_u8(out, (patch->refills ? FLAG_REFILLS : 0) | (patch->is_heedless ? FLAG_HEEDLESS : 0));
    encode_u64(out, (uint64_t)patch->wait_ns);
    encode_u64(out, (uint64_t)patch->reboot_ns);
    encode_u64(out, (uint64_t)patch->stop_at);
    encode_u8(out, patch->at);
    encode_u8(out, (uint8_t)patch->phase);
    encode_u8(out, patch->was_paused);
    encode_places(out, format, patch->patched);
    encode_places(out, format, patch->failed);
    if (format >= FORMAT_CAUSE) {
        encode_u8(out, patch->cause);
    }
    if (format >= FORMAT_RISKS) {
        encode_u8(out, patch->stops_unmovable);
    }
    if (format >= FORMAT_RETRIES) {
        encode_u8(out, patch->risks_quorum);
        encode_u8(out, patch->retries_max);
        encode_u8(out, patch->retries);
    }
}

static void decode_patch(struct decoder *in, uint8_t format, struct patch_state *out)
{
    for (uint32_t i = 0; i < width_of(format); i++) {
        out->hosts[i] = decode_u16(in);
    }
    out->count = (uint8_t)decode_below(in, width_of(format) + 1);
    out->failed_max = decode_u8(in);
    const uint32_t flags = decode_below(in, 2 * FLAG_HEEDLESS);
    out->refills = (flags & FLAG_REFILLS) != 0;
    out->is_heedless = (flags & FLAG_HEEDLESS) != 0;
    out->wait_ns = (rt_time)decode_u64(in);
    out->reboot_ns = (rt_time)decode_u64(in);
    out->stop_at = (rt_time)decode_u64(in);
    out->at = (uint8_t)decode_below(in, out->count + 1U);
    out->phase = (enum patch_phase)decode_below(in, out->at < out->count ? PATCH_PHASES : 1);
    out->was_paused = decode_below(in, 2) != 0;
    out->patched = decode_places(in, format);
    out->failed = decode_places(in, format);
    out->stops_unmovable = format == FORMAT_STOPS;
    out->cause = format >= FORMAT_CAUSE ? (uint8_t)decode_below(in, CAUSES) : CAUSE_NONE;
    out->risks_quorum = format == FORMAT_RISKS;
    if (format >= FORMAT_RISKS) {
        out->stops_unmovable = decode_below(in, 2) != 0;
    }
    if (format >= FORMAT_RETRIES) {
        out->risks_quorum = decode_below(in, 2) != 0;
        out->retries_max = decode_u8(in);
        out->retries = (uint8_t)decode_below(in, out->retries_max + 1U);
    }
}

static void encode_change(const struct stored_change *change, struct encoder *out)
{
    encode_u8(out, (uint8_t)change->subject);
    encode_u8(out, (uint8_t)change->rest);
    encode_u32(out, change->digest);
}

static void decode_change(struct decoder *in, struct stored_change *out)
{
    out->subject = (enum commit_subject)decode_below(in, COMMIT_SUBJECTS);
    out->rest = (enum commit_rest)decode_below(in, COMMIT_RESTS);
    out->digest = decode_u32(in);
}

static void encode_file(const struct file_order *file, struct encoder *out)
{
    encode_u8(out, (uint8_t)file->verb);
    encode_u8(out, file->volume);
    encode_u8(out, (uint8_t)file->stage);
    encode_u8(out, (uint8_t)file->answer);
    encode_u64(out, file->bytes);
    encode_string(out, file->path);
    encode_string(out, file->to);
}

static void decode_file(struct decoder *in, struct file_order *out)
{
    out->verb = (enum file_verb)decode_below(in, FILE_VERBS);
    out->volume = decode_u8(in);
    out->stage = (enum file_stage)decode_below(in, FILE_STAGES);
    out->answer = (enum rt_error)decode_below(in, RT_ERROR_COUNT);
    out->bytes = decode_u64(in);
    decode_string(in, out->path, sizeof out->path);
    decode_string(in, out->to, sizeof out->to);
}

static void encode_mode(const struct mode_order *mode, struct encoder *out)
{
    encode_u8(out, mode->volume);
    encode_u8(out, mode->mode);
    encode_u8(out, mode->enables);
    encode_u8(out, mode->is_set);
    encode_u64(out, (uint64_t)mode->for_ns);
    encode_u64(out, (uint64_t)mode->ends_at);
}

static void decode_mode(struct decoder *in, struct mode_order *out)
{
    out->volume = decode_u8(in);
    out->mode = decode_u8(in);
    out->enables = decode_below(in, 2) != 0;
    out->is_set = decode_below(in, 2) != 0;
    out->for_ns = (rt_time)decode_u64(in);
    out->ends_at = (rt_time)decode_u64(in);
}

static bool hands_over(const struct stored_order *order)
{
    return order->kind == ORDER_FAIL_OVER || order->kind == ORDER_MOVE_VM;
}

static bool is_wide(const struct stored_order *order)
{
    for (uint32_t i = MEMBERS_NARROW; i < MEMBERS_MAX; i++) {
        if (order->incarnations[i] != 0) {
            return true;
        }
    }
    return order->finisher >= MEMBERS_NARROW ||
           order->excluded != widened((uint32_t)order->excluded) ||
           (order->kind == ORDER_PATCH && order->patch.count > MEMBERS_NARROW);
}

static uint8_t format_of(const struct stored_order *order)
{
    if (is_wide(order)) {
        return FORMAT_WIDE;
    }
    if (order->follows_windows || (order->kind == ORDER_PATCH && order->patch.retries_max > 0)) {
        return FORMAT_RETRIES;
    }
    if (order->kind == ORDER_PATCH && order->patch.risks_quorum) {
        return FORMAT_RISKS;
    }
    if (order->kind == ORDER_PATCH && order->patch.stops_unmovable) {
        return FORMAT_STOPS;
    }
    return order->kind == ORDER_PATCH && order->patch.cause != CAUSE_NONE ? FORMAT_CAUSE : FORMAT;
}

void stored_order_encode(const struct stored_order *order, struct encoder *out)
{
    const uint8_t format = format_of(order);
    encode_u8(out, format);
    encode_u64(out, order->id);
    encode_u8(out, (uint8_t)order->kind);
    encode_u16(out, order->host);
    encode_u8(out, order->in_cluster);
    encode_u8(out, order->leaves_cluster);
    encode_u8(out, (uint8_t)order->how);
    encode_u32(out, order->first_request);
    encode_u32(out, order->parallel);
    if (format == FORMAT_WIDE) {
        encode_u64(out, order->excluded);
    } else {
        encode_u32(out, (uint32_t)order->excluded);
    }
    encode_u8(out, order->moves_the_rest);
    encode_u8(out, (uint8_t)order->finisher);
    for (uint32_t i = 0; i < width_of(format); i++) {
        encode_u64(out, order->incarnations[i]);
    }
    encode_u64(out, (uint64_t)order->limit_ns);
    if (format >= FORMAT_RETRIES) {
        encode_u8(out, order->follows_windows);
    }

    if (order->kind == ORDER_PATCH) {
        encode_patch(&order->patch, format, out);
    } else if (order->kind == ORDER_VM_CHANGE) {
        encode_u16(out, order->vm);
        encode_change(&order->change, out);
    } else if (hands_over(order)) {
        encode_u16(out, order->vm);
        encode_u16(out, order->hand_over.to);
        encode_u64(out, order->hand_over.epoch);
    } else if (order->kind == ORDER_FILE) {
        encode_file(&order->file, out);
    } else if (order->kind == ORDER_SETTINGS) {
        encode_u16(out, order->vm);
        groups_encode_change(&order->settings, out);
    } else if (order->kind == ORDER_MODE) {
        encode_mode(&order->mode, out);
    } else if (order->kind == ORDER_POOL) {
        encode_u8(out, (uint8_t)order->pool.verb);
        drive_set_encode(out, &order->pool.drives);
    }

    encode_u32(out, order->move_count);
    for (uint32_t i = 0; i < order->move_count; i++) {
        const struct order_move *move = &order->moves[i];
        /* Every commit of an order has all its moves, so each is written in one call. */
        encode_u64(out, (uint64_t)move->vm << 48 | (uint64_t)move->source << 32 |
                            (uint64_t)move->target << 16 | (uint64_t)move->state << 8 |
                            (uint64_t)move->is_quick);
    }
}

bool stored_order_decode(struct decoder *in, struct stored_order *out)
{
    uint8_t format = decode_u8(in);
    *out = (struct stored_order){.id = decode_u64(in)};
    out->kind = (enum stored_order_kind)decode_below(in, ORDER_KINDS);
    out->host = decode_u16(in);
    out->in_cluster = decode_below(in, 2) != 0;
    out->leaves_cluster = decode_below(in, 2) != 0;
    out->how = (enum groups_shutdown)decode_below(in, SHUTDOWN_CLUSTER + 1);
    out->first_request = decode_u32(in);
    out->parallel = decode_u32(in);
    out->excluded = format == FORMAT_WIDE ? decode_u64(in) : widened(decode_u32(in));
    out->moves_the_rest = decode_below(in, 2) != 0;
    out->finisher = decode_below(in, MEMBERS_MAX);
    for (uint32_t i = 0; i < width_of(format); i++) {
        out->incarnations[i] = decode_u64(in);
    }
    out->limit_ns = (rt_time)decode_u64(in);
    if (format >= FORMAT_RETRIES) {
        out->follows_windows = decode_below(in, 2) != 0;
    }

    if (out->kind == ORDER_PATCH) {
        decode_patch(in, format, &out->patch);
    } else if (out->kind == ORDER_VM_CHANGE) {
        out->vm = decode_u16(in);
        decode_change(in, &out->change);
    } else if (hands_over(out)) {
        out->vm = decode_u16(in);
        out->hand_over.to = decode_u16(in);
        out->hand_over.epoch = decode_u64(in);
    } else if (out->kind == ORDER_FILE) {
        decode_file(in, &out->file);
    } else if (out->kind == ORDER_SETTINGS) {
        out->vm = decode_u16(in);
        out->settings = groups_decode_change(in, MEMBERS_MAX);
    } else if (out->kind == ORDER_MODE) {
        decode_mode(in, &out->mode);
    } else if (out->kind == ORDER_POOL) {
        out->pool.verb = (enum pool_verb)decode_below(in, POOL_VERBS);
        out->pool.drives = drive_set_decode(in);
    }

    out->move_count = decode_u32(in);
    return format == format_of(out) && !in->failed &&
           in->length - in->at == (uint64_t)out->move_count * ORDER_MOVE_BYTES;
}

bool stored_order_decode_moves(struct decoder *in, uint32_t hosts, uint32_t vms,
                               struct stored_order *order)
{
    bool is_valid = order->host < hosts &&
                    (order->vm < vms || (order->kind != ORDER_VM_CHANGE &&
                                         order->kind != ORDER_SETTINGS && !hands_over(order)));
    for (uint32_t i = 0; i < order->patch.count; i++) {
        is_valid = is_valid && order->patch.hosts[i] < hosts;
    }
    for (uint32_t i = 0; i < order->move_count && is_valid; i++) {
        const uint64_t fields = decode_u64(in);
        if ((uint8_t)(fields >> 8) >= MOVE_STATES || (uint8_t)fields > 1) {
            return false;
        }
        struct order_move *move = &order->moves[i];
        *move = (struct order_move){.vm = (uint16_t)(fields >> 48),
                                    .source = (uint16_t)(fields >> 32),
                                    .target = (uint16_t)(fields >> 16),
                                    .state = (uint8_t)(fields >> 8),
                                    .is_quick = (uint8_t)fields != 0};
        is_valid = move->vm < vms && (move->state == MOVE_SKIPPED || move->state == MOVE_STAYS ||
                                      (move->source < hosts && move->target < hosts));
    }
    return is_valid && decode_finished(in);
}
