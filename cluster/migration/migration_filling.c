/* cluster/migration/migration_filling.c - receives pages and state, and stores them.
 *
 * Each connection has a timeout, so the source's silence ends every wait on it. */
#include "cluster/migration/migration_filling.h"

#include "cluster/migration/migration_rounds.h"
#include "cluster/migration/postcopy.h"

#define WORD_BITS 64U
/* how long to wait for a new stream after the last has broken */
#define REJOIN_NS INT64_C(500000000)

/* The state that all connections of one incoming migration share. The last receiver frees it. */
struct migration_filling {
    struct migration_service *service;
    struct migration_incoming *incoming; /* NULL once the filling has ended (F2) */
    struct receiver *receivers;
    bool has_streams, state_loaded;
    bool is_over; /* the result is decided, and the filling will end */
    struct migration_filled result;
    uint64_t pass;
    bool is_loading; /* a task is blocked loading the VM's state */
    struct rt_condition loaded;
    struct migration_packer_totals packed; /* what came compressed */
};

/* One connection. */
struct receiver {
    struct rt *rt;
    struct migration_filling *filling;
    struct receiver *next;
    struct rt_stream *stream;
    bool has_decided; /* this receiver decided the result, so it ends the filling */
    uint64_t pass, entries;
    rt_time page_cost_ns;
    uint32_t workers;
    struct migration_packer *packer; /* NULL until a page needs it */
    rt_time expanded_ns;
    struct migration_meter meter;
    struct rt_slices slices;
    struct migration_batch batch;
};

/* ---- storing ---- */

static bool is_whole_word(const uint64_t *entries)
{
    uint64_t differences = (entries[0] >> 1) % WORD_BITS;
#pragma GCC unroll 16
    for (uint64_t i = 0; i < WORD_BITS; i++) {
        differences |= entries[i] ^ (entries[0] + 2 * i);
    }
    return differences == 0;
}

/* Counts the entries, from the first on, that can be stored together: they rise within one word of
 * the bitmap, and all or none of them are zero. */
static uint32_t gather_word(const uint64_t *entries, uint32_t left, uint64_t *bits_out)
{
    const uint64_t place = (WORD_BITS - 1) << 1;
    uint64_t bits = 0;
    uint32_t count = 0;
    if (left >= WORD_BITS && is_whole_word(entries)) {
        *bits_out = UINT64_MAX;
        return WORD_BITS;
    }
    do {
        bits |= UINT64_C(1) << (entries[count++] >> 1) % WORD_BITS;
    } while (count < left && entries[count] > entries[count - 1] &&
             (entries[count] | place) == (entries[0] | place));
    *bits_out = bits;
    return count;
}

/* Marks `count` pages of a word as present. Returns the bits of those that were so before. */
static uint64_t mark_present(struct migration_incoming *incoming, uint64_t word, uint64_t bits,
                             uint32_t count)
{
    uint64_t known = incoming->present[word] & bits;
    if (known != bits) {
        incoming->present[word] |= bits;
        incoming->pages_present += count;
        for (uint64_t each = known; each != 0; each &= each - 1) {
            incoming->pages_present--;
        }
    }
    return known;
}

/* Stores a checked batch. INVALID for a page beyond memory: then some may have been stored, and the VM is discarded. */
static enum rt_error store_batch(struct rt *rt, struct migration_incoming *incoming,
                                 struct migration_batch *batch)
{
    static const struct rt_page zeroes[WORD_BITS] = {{0}};
    uint32_t next_page = 0, count = 0;
    for (uint32_t i = 0; i < batch->count; i += count) {
        uint64_t index = batch->entries[i] >> 1, word = index / WORD_BITS, bits = 0;
        bool zero = (batch->entries[i] & 1) != 0;
        const struct rt_page *pages = zero ? zeroes : &batch->pages[next_page];
        count =
            gather_word(&batch->entries[i], RT_PLANTED(skip_page) ? 1 : batch->count - i, &bits);
        next_page += zero ? 0 : count;
        if (batch->entries[i + count - 1] >> 1 >= incoming->pages) {
            return RT_INVALID;
        }
        if (RT_PLANTED(skip_page) && index == 7 && incoming->entries_received > incoming->pages) {
            continue;
        }
        uint64_t known = mark_present(incoming, word, bits, count);
        /* The memory of an empty VM is zero already. */
        enum rt_error err = rt_vm_pages_put(rt, incoming->vm, word, zero ? known : bits, pages);
        if (err != RT_OK) {
            return err;
        }
    }
    RT_ASSERT(rt, next_page == batch->page_count && incoming->pages_present <= incoming->pages);
    incoming->entries_received += batch->count;
    return RT_OK;
}

/* Returns whether any page is still missing. Pages in the balloon are not sent; the loaded state
 * says which they are. */
static bool lacks_pages(struct rt *rt, struct migration_incoming *incoming)
{
    return incoming->pages_present != incoming->pages &&
           migration_mark_pages(rt, incoming->vm, incoming->pages, incoming->present) > 0;
}

/* ---- messages ---- */

/* Sets the result of the filling, unless a receiver has done so already (F2). */
static void decide(struct receiver *receiver, struct migration_filled result)
{
    if (!receiver->filling->is_over) {
        receiver->filling->is_over = receiver->has_decided = true;
        receiver->filling->result = result;
    }
}

/* Samples the processor time of the receiver, its workers and the host's cores into `meter.until`,
 * if the transport has costs. */
static void read_meter(struct receiver *receiver)
{
    struct migration_service *service = receiver->filling->service;
    struct migration_usage *usage = &receiver->meter.until;
    if (service->settings.transport.has_costs) {
        migration_cores_look(receiver->rt, &service->cores);
        usage->at = rt_now(receiver->rt);
        usage->used_ns[MIGRATION_LIMIT_THREAD] = rt_busy(receiver->rt);
        usage->used_ns[MIGRATION_LIMIT_WORKERS] =
            receiver->workers > 0 ? receiver->expanded_ns / receiver->workers : 0;
        usage->used_ns[MIGRATION_LIMIT_CORES] = service->cores.full_ns;
    }
}

/* Counts, stores and releases the receiver's checked batch, which came in `message` and took
 * `busy_ns` to expand. */
static void use_batch(struct receiver *receiver, const struct migration_message *message,
                      rt_time busy_ns)
{
    struct migration_filling *filling = receiver->filling;
    struct migration_batch *batch = &receiver->batch;
    if (message->type == MIGRATION_PACKED) {
        filling->packed.busy_ns += busy_ns;
        filling->packed.pages += batch->page_count;
        filling->packed.before_bytes += (uint64_t)batch->page_count * RT_PAGE_BYTES;
        filling->packed.after_bytes += message->length - 8 * message->argument;
    }
    receiver->entries += batch->count;
    if (receiver->pass < filling->pass && !RT_PLANTED(old_pass_stored)) { /* F1 */
        RT_REACHED("pages arrive on a stream that was given up");
    } else if (!filling->is_over && store_batch(receiver->rt, filling->incoming, batch) != RT_OK) {
        decide(receiver, (struct migration_filled){0});
    }
    migration_release_batch(receiver->rt, batch);
    read_meter(receiver);
}

/* Waits for the next batch that the workers have decompressed, and stores its pages. */
RT_BLOCKS static enum rt_error use_expanded(struct receiver *receiver)
{
    struct migration_packer_totals totals;
    enum rt_error err = migration_packer_take(receiver->packer, &receiver->batch);
    if (err == RT_OK) {
        migration_packer_totals(receiver->packer, &totals);
        rt_time busy_ns = totals.busy_ns - receiver->expanded_ns;
        receiver->expanded_ns = totals.busy_ns;
        use_batch(receiver, &receiver->batch.unexpanded.message, busy_ns);
    }
    return err;
}

static bool is_expanding(const struct receiver *receiver)
{
    return receiver->packer != NULL && migration_packer_count(receiver->packer) > 0;
}

/* Returns whether a message goes to the workers for expansion. A message of only uncompressed
 * pages, or only zeroes, goes to them just to keep its place in the order. */
static bool is_for_workers(const struct receiver *receiver, const struct migration_message *message)
{
    return message->type == MIGRATION_PACKED && receiver->workers > 0 &&
           (is_expanding(receiver) || (message->length > 8 * message->argument &&
                                       message->length < (8 + RT_PAGE_BYTES) * message->argument));
}

/* Receives a compressed batch and queues it for decompression, starting the workers on first use.
 * If their queue is then full, waits for one batch and stores it. */
RT_BLOCKS static enum rt_error hand_to_workers(struct receiver *receiver,
                                               const struct migration_message *message)
{
    struct migration_service *service = receiver->filling->service;
    const struct migration_packer_options options = {.workers = receiver->workers,
                                                     .expands = true,
                                                     .transport = &service->settings.transport,
                                                     .cores = &service->cores};
    if (receiver->packer == NULL) {
        receiver->packer = migration_packer_start(receiver->rt, &options);
    }
    enum rt_error err = receiver->packer == NULL
                            ? RT_NO_MEMORY
                            : migration_receive_packed(receiver->rt, receiver->stream, message,
                                                       &receiver->batch, RT_FOREVER);
    if (err != RT_OK) {
        return err;
    }
    migration_packer_put(receiver->packer, &receiver->batch);
    return migration_packer_full(receiver->packer) ? use_expanded(receiver) : RT_OK;
}

/* Receives the pages that `message` announces and charges their processor time. Stores them, or
 * queues them for decompression. */
RT_BLOCKS static enum rt_error take_batch(struct receiver *receiver,
                                          const struct migration_message *message)
{
    struct rt *rt = receiver->rt;
    if (receiver->meter.bytes == 0) {
        read_meter(receiver);
        receiver->meter.from = receiver->meter.until;
    }
    receiver->meter.bytes += MIGRATION_HEADER_BYTES + message->length;
    migration_charge_bytes(rt, receiver->page_cost_ns, MIGRATION_HEADER_BYTES + message->length);
    if (is_for_workers(receiver, message)) {
        return hand_to_workers(receiver, message);
    }
    rt_time busy = rt_busy(rt);
    enum rt_error err = migration_receive_pages(rt, receiver->stream, message, &receiver->batch,
                                                &receiver->slices, RT_FOREVER);
    if (err == RT_OK) {
        use_batch(receiver, message, receiver->workers == 0 ? rt_busy(rt) - busy : 0);
    }
    return err;
}

RT_BLOCKS static void await_loading(struct rt *rt, struct migration_filling *filling)
{
    while (filling->is_loading) {
        (void)!rt_wait(rt, &filling->loaded, RT_FOREVER); /* until the state is loaded */
    }
}

/* Receives and loads the VM's state. Streams repeat the state if a connection breaks before it
 * is confirmed, so a second copy is ignored. */
RT_BLOCKS static enum rt_error load_state(struct receiver *receiver,
                                          const struct migration_message *message)
{
    struct rt *rt = receiver->rt;
    struct migration_filling *filling = receiver->filling;
    uint8_t *state = NULL;
    enum rt_error err =
        migration_receive_content(rt, receiver->stream, message, &state, RT_FOREVER);
    await_loading(rt, filling);
    if (err == RT_OK && !filling->is_over && !(filling->has_streams && filling->state_loaded)) {
        filling->is_loading = true;
        err = rt_vm_state_load(rt, filling->incoming->vm, state, message->length);
        filling->is_loading = false;
        filling->state_loaded = err == RT_OK;
        if (err != RT_OK) {
            decide(receiver, (struct migration_filled){
                                 .objection = err == RT_INVALID ? MIGRATION_BAD_STATE : 0});
        }
        if (filling->has_streams) {
            rt_signal_all(rt, &filling->loaded);
        }
    }
    rt_free(rt, state);
    return err;
}

/* Receives MISSING and drops its pages, which from then on need not arrive before PREPARE. */
RT_BLOCKS static enum rt_error drop_pages(struct receiver *receiver,
                                          const struct migration_message *message)
{
    struct migration_filling *filling = receiver->filling;
    struct postcopy_piece piece;
    enum rt_error err = postcopy_receive_piece(receiver->rt, receiver->stream, message,
                                               filling->incoming->pages, &piece);
    for (uint32_t i = 0; err == RT_OK && !filling->is_over && i < piece.count; i++) {
        filling->incoming->present[piece.first_word + i] |= piece.words[i];
        err = postcopy_target_drop(filling->incoming, piece.first_word + i, piece.words[i]);
    }
    if (err != RT_OK) {
        decide(receiver, (struct migration_filled){
                             .objection = err == RT_NO_MEMORY ? MIGRATION_NO_TABLES : 0});
    }
    return err;
}

/* Returns whether the state and all `sent` entries have arrived. Streams may have sent a batch
 * twice. */
static bool has_everything(struct rt *rt, const struct migration_filling *filling, uint64_t sent)
{
    uint64_t received = filling->incoming->entries_received;
    return (filling->has_streams ? received >= sent : received == sent) && filling->state_loaded &&
           !lacks_pages(rt, filling->incoming);
}

/* Handles one message from the source. PREPARE, SAVED or any unexpected message ends the transfer
 * and sets its result; the return value is then RT_OK even if the VM is incomplete. */
RT_BLOCKS static enum rt_error fill_with(struct receiver *receiver,
                                         const struct migration_message *message)
{
    struct migration_filling *filling = receiver->filling;
    const bool is_ours = message->id == filling->incoming->entry.id;
    const bool is_live = is_ours && !filling->incoming->by_disk;
    struct migration_filled result = {0};

    if (is_ours && message->type == MIGRATION_ROUND_END) {
        return migration_say(receiver->rt, receiver->stream, MIGRATION_ROUND_OK, message->id,
                             receiver->entries, RT_FOREVER);
    }
    if (is_live && (message->type == MIGRATION_PAGES || message->type == MIGRATION_PACKED)) {
        return take_batch(receiver, message);
    }
    if (is_live && message->type == MIGRATION_STATE) {
        return load_state(receiver, message);
    }
    if (is_live && message->type == MIGRATION_POST_COPY &&
        postcopy_target_open(filling->incoming, message) == RT_OK) {
        return RT_OK;
    }
    if (is_live && message->type == MIGRATION_MISSING && filling->incoming->postcopy != NULL) {
        return drop_pages(receiver, message);
    }
    if (is_live && message->type == MIGRATION_PASS && filling->has_streams) {
        receiver->pass = message->argument;
        filling->pass = receiver->pass > filling->pass ? receiver->pass : filling->pass;
        return RT_OK;
    }

    if (is_live && message->type == MIGRATION_PREPARE) {
        uint64_t flag = message->version >= MIGRATION_VERSION_PAUSED ? MIGRATION_STAYS_PAUSED : 0;
        result.stays_paused = (message->argument & flag) != 0;
        result.is_whole = vms_settings_of(filling->incoming->record)->moves_by_restart ||
                          has_everything(receiver->rt, filling, message->argument & ~flag);
    } else if (is_ours && !is_live && message->type == MIGRATION_SAVED) {
        result = (struct migration_filled){.is_whole = true, .company = message->argument};
    }
    decide(receiver, result);
    return RT_OK;
}

/* ---- a connection ---- */

/* Reads until the filling is decided or the connection fails. The timeout is twice the source's,
 * because the source may be collecting dirty pages or waiting for a store. */
RT_BLOCKS static void receive(struct receiver *receiver, struct migration_timeouts timeouts)
{
    struct rt *rt = receiver->rt;
    const struct migration_filling *filling = receiver->filling;
    enum rt_error err = RT_OK;
    rt_set_patience(rt, receiver->stream, 2 * timeouts.silence_ns);
    rt_delay_keep_alive(rt, receiver->stream, timeouts.silence_ns);
    while (err == RT_OK && !filling->is_over) {
        struct migration_message message;
        if (timeouts.disks_ns > timeouts.silence_ns && !filling->has_streams &&
            (filling->state_loaded || filling->incoming->by_disk)) {
            /* The source waits for its disks. */
            rt_set_patience(rt, receiver->stream, 2 * timeouts.disks_ns);
        }
        err = migration_receive(rt, receiver->stream, &message, RT_FOREVER);
        while (err == RT_OK && is_expanding(receiver) && !is_for_workers(receiver, &message)) {
            err = use_expanded(receiver);
        }
        if (err == RT_OK && !filling->is_over) {
            err = fill_with(receiver, &message);
        }
    }
}

static void record_receiver(struct receiver *receiver)
{
    const struct migration_filling *filling = receiver->filling;
    if (filling->incoming != NULL && filling->service->settings.transport.has_costs) {
        migration_meter_record(receiver->rt, &receiver->meter, filling->incoming->entry.request,
                               PACKED_AT_TARGET);
    }
}

/* Ends the filling and detaches it from the incoming migration (F2). The other receivers leave
 * by themselves. */
RT_BLOCKS static void end_filling(struct rt *rt, struct migration_filling *filling)
{
    await_loading(rt, filling);
    for (struct receiver *each = filling->receivers; each != NULL; each = each->next) {
        record_receiver(each);
        rt_set_patience(rt, each->stream, 1);
    }
    filling->result.packed = filling->packed;
    filling->incoming->filling = NULL;
    filling->incoming = NULL;
}

/* Adds a receiver for a new connection; CONFIGURE also creates the filling. Returns NULL if out
 * of memory. */
static struct receiver *add_receiver(struct migration_incoming *incoming,
                                     const struct migration_message *first)
{
    struct rt *rt = incoming->service->rt;
    const struct migration_transport *transport = &incoming->service->settings.transport;
    const bool joins = first->type != MIGRATION_CONFIGURE;
    struct receiver *receiver = rt_alloc(rt, sizeof *receiver);
    struct migration_filling *filling =
        joins || receiver == NULL ? incoming->filling : rt_alloc(rt, sizeof *filling);
    if (receiver == NULL || filling == NULL) {
        rt_free(rt, receiver);
        return NULL;
    }

    if (!joins) {
        *filling = (struct migration_filling){.service = incoming->service,
                                              .incoming = incoming,
                                              .has_streams =
                                                  (first->argument & MIGRATION_WITH_STREAMS) != 0};
        incoming->filling = filling;
    }

    const uint32_t workers = first->argument >> MIGRATION_WORKERS_SHIFT & MIGRATION_WORKERS_MASK;
    const bool by_rdma = joins && (first->argument & MIGRATION_BY_RDMA) != 0;
    receiver->rt = rt;
    receiver->filling = filling;
    receiver->workers = workers < MIGRATION_WORKERS_MAX ? workers : MIGRATION_WORKERS_MAX;
    receiver->page_cost_ns = (by_rdma ? transport->rdma : transport->tcp).receive_ns;
    receiver->meter.number = joins ? (uint8_t)(first->argument >> MIGRATION_NUMBER_SHIFT) : 1;

    receiver->next = filling->receivers;
    filling->receivers = receiver;
    return receiver;
}

static bool is_last(const struct receiver *receiver)
{
    return receiver->filling->receivers == receiver && receiver->next == NULL;
}

/* Records the receiver's figures, and unlinks and frees it. The last receiver also frees the shared
 * `filling`. */
static void remove_receiver(struct receiver *receiver)
{
    struct rt *rt = receiver->rt;
    struct receiver **link = &receiver->filling->receivers;
    record_receiver(receiver);
    while (*link != receiver) {
        link = &(*link)->next;
    }
    *link = receiver->next;
    if (receiver->filling->receivers == NULL) {
        RT_ASSERT(rt, receiver->filling->incoming == NULL); /* F2 */
        rt_free(rt, receiver->filling);
    }
    rt_release_all(rt, &receiver->slices);
    rt_free(rt, receiver);
}

bool migration_fill(struct migration_incoming *incoming, struct rt_stream *stream,
                    const struct migration_message *first, struct migration_filled *out)
{
    struct rt *rt = incoming->service->rt;
    const struct migration_timeouts timeouts = incoming->timeouts;
    const bool joins = first->type != MIGRATION_CONFIGURE;
    struct receiver *receiver =
        !joins || incoming->filling->has_streams ? add_receiver(incoming, first) : NULL;
    *out = (struct migration_filled){0};
    if (receiver == NULL) {
        return !joins;
    }

    struct migration_filling *filling = receiver->filling;
    const uint64_t flags = !joins && filling->has_streams ? MIGRATION_WITH_STREAMS : 0;
    receiver->stream = stream;
    if (first->type == MIGRATION_CANCEL) {
        decide(receiver, *out);
    } else if (migration_say(rt, stream, MIGRATION_RESERVED, first->id, flags, RT_FOREVER) ==
               RT_OK) {
        receive(receiver, timeouts);
    }

    if (receiver->packer != NULL) {
        migration_packer_stop(receiver->packer);
    }

    /* The last of several streams waits a while, so that a new stream can still join. */
    if (is_last(receiver) && filling->has_streams && !filling->is_over) {
        (void)!rt_sleep_until(rt, rt_now(rt) + REJOIN_NS);
    }
    if (is_last(receiver)) {
        decide(receiver, *out);
    }

    const bool ends = receiver->has_decided;
    if (ends) {
        end_filling(rt, filling);
        *out = filling->result;
    }
    remove_receiver(receiver);
    return ends;
}
