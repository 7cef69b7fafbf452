/* nic/trains/train_reader.c - when a stand-in takes over from a reading task, and how it hands back. */
#include "nic/trains/train_reader.h"

#include "nic/trains/trains_private.h"

/* Returns whether the receive buffer ends with the first `begun_bytes` of the page that `rest` completes. */
static bool ends_with_start_of(const struct rope *received, uint64_t begun_bytes, struct slice rest)
{
    const struct slice *last = rope_at(received, received->head + received->count - 1);
    struct slice behind =
        slice_first_page((struct slice){last->page, last->offset + last->length, 0});
    return last->length >= begun_bytes && behind.offset == rest.offset &&
           page_same_handle(behind.page, rest.page);
}

/* Returns how many of the receiver's next pages were written as whole pages, up to `most`. The pages lie
 * in three places: in the receive buffer, partly in both buffers, and in the send buffer. */
static uint32_t whole_pages_ahead(const struct train *train, uint32_t most)
{
    const struct rope *received = &train->route.receiver->receive;
    uint32_t received_pages =
        rope_whole_pages(received, (struct rope_cursor){received->head, 0}, most);
    if (received_pages == most) {
        return most;
    }

    /* The next page counts if the send buffer has exactly the part that has not arrived. */
    const struct rope *unsent = &train->sender->send;
    uint64_t begun_bytes = received->bytes - (uint64_t)received_pages * PAGE_BYTES;
    struct rope_cursor cursor = train->delivered;
    struct slice rest;
    uint32_t rest_bytes = 0;
    if (rope_read(unsent, &cursor, PAGE_BYTES, &rest, 1, &rest_bytes) == 0 ||
        rest.offset != begun_bytes || rest.offset + rest_bytes != PAGE_BYTES) {
        return received_pages;
    }
    if (begun_bytes > 0 && !ends_with_start_of(received, begun_bytes, rest)) {
        return received_pages;
    }

    return received_pages + 1 + rope_whole_pages(unsent, cursor, most - received_pages - 1);
}

/* Returns whether the receiver can read the stream up to `end` without sending a window update. The two
 * conditions rule out the two cases of tcp_window_update_due_after. */
static bool needs_no_window_update(const struct train *train, uint64_t end)
{
    const struct tcp_connection *c = train->route.receiver;
    uint64_t margin = 2 * ((uint64_t)c->mss + train->sender->mss);
    bool window_grows_little = end + c->receive_buffer < c->rcv_adv + c->receive_buffer / 4;
    bool window_stays_open = end + c->receive_buffer / 8 + margin < c->rcv_adv;
    return window_grows_little && window_stays_open;
}

/* Returns whether the stream witness gets the same result if it sees the bytes later. The reader has to
 * be a stride into the train's data, and the witness's checkpoints have to span both buffers. */
static bool witness_can_wait(const struct train *train)
{
    const struct tcp_connection *c = train->route.receiver;
    uint64_t read_so_far = tcp_unwrap(train->carried, (uint32_t)(c->rcv_nxt - c->receive.bytes));
    return read_so_far >= train->began + WITNESS_STRIDE_BYTES &&
           train->sender->send_buffer + c->receive_buffer / 2 <
               WITNESS_CHECKPOINTS * WITNESS_STRIDE_BYTES;
}

/* Returns whether the connection's TCP layer has a stand-in at another port. Readers at two
 * ports could be woken in the same nanosecond, and their order would be unknown. */
static bool reads_at_other_port(const struct tcp_connection *c)
{
    for (const struct train *own = c->layer->trains; own != NULL; own = own->layer_next) {
        if (own->port == c->train->port) {
            continue;
        }
        for (const struct train *out = own->port->first; out != NULL; out = out->port_next) {
            if (out->back->reader != NULL && out->sender->layer == c->layer) {
                return true;
            }
        }
    }
    return false;
}

static void on_recall(void *context)
{
    train_reader_recall(context);
}

static void on_other_ready(void *context)
{
    struct train_reader *reader = context;
    train_port_touch(reader->train->back->port);
    if (reader->state == TRAIN_READER_WOKEN) {
        train_reader_recall(reader);
    }
}

bool train_reader_begin(struct train_reader *reader, struct tcp_connection *c)
{
    if (c->train == NULL) {
        return false;
    }

    tcp_touch(c);
    struct train *train = c->train->back;
    struct sim *sim = c->layer->net->sim;
    uint64_t front = c->rcv_nxt - c->receive.bytes; /* The first byte that the task has not read. */
    uint64_t piece_bytes = train_reader_piece_bytes(reader);
    bool has_all_pieces = c->receive.bytes >= (reader->pieces_max + 1) * piece_bytes;
    bool is_sending = c->snd_una != c->snd_end;
    bool may_time_out_soon = reader->wait_ns_min < 4 * TRAIN_LAG_NS_MAX;
    if (has_all_pieces || is_sending || may_time_out_soon || reads_at_other_port(c)) {
        return false;
    }

    /* The stand-in takes `pieces`, and the task itself takes the piece that ends at `end`. */
    uint32_t pieces =
        whole_pages_ahead(train, reader->pieces_max * reader->piece_pages) / reader->piece_pages;
    uint64_t end = front + (pieces + 1) * piece_bytes;
    bool saves_events = pieces > 0 && end > c->rcv_nxt;
    reader->hold =
        (struct core_hold){.recall = on_recall, .other_ready = on_other_ready, .context = reader};
    if (!saves_events || !needs_no_window_update(train, end) || !witness_can_wait(train)) {
        return false;
    }
    if (!task_hold_core(&reader->hold, &reader->due)) {
        return false;
    }

    reader->state = TRAIN_READER_PAYING;
    reader->pieces = 0;
    reader->task = task_running();
    reader->train = train;
    reader->wanted = front + piece_bytes;
    /* The task has to be back before its wait can time out, even if the machine's clock runs fast. */
    reader->recall_by = sim_now(sim) + reader->wait_ns_min / 2;
    reader->end = end;
    reader->has_core = true;
    reader->paid_ns = 0;
    reader->pieces_before = 0;

    train->reader = reader;
    train_note_arriving(train);
    tcp_expect(c, end - front);
    return true;
}

static void release_core(struct train_reader *reader)
{
    task_release_core(reader->task, &reader->hold, reader->paid_ns,
                      (reader->pieces - reader->pieces_before) * reader->piece_ns);
    reader->has_core = false;
    reader->paid_ns = 0;
    reader->pieces_before = reader->pieces;
}

void train_reader_prepare(struct train_reader *reader, bool data_comes)
{
    if (reader->state != TRAIN_READER_WAITING || reader->has_core == data_comes) {
        return;
    }
    if (data_comes) {
        reader->has_core = task_regain_core(reader->task, &reader->hold);
    } else {
        release_core(reader);
    }
    reader->train->route.receiver->wake_sequence = reader->has_core ? reader->end : reader->wanted;
}

void train_reader_recall(struct train_reader *reader)
{
    struct train *train = reader->train;
    struct tcp_connection *c = train->route.receiver;
    struct sim_clock *clock = train->port->trains->clock;
    SIM_ASSERT(train->reader == reader);
    SIM_ASSERT(!train->port->trains->late);
    tcp_touch(c);
    train->reader = NULL;
    c->taken_ahead = 0;
    c->wake_sequence = UINT64_MAX;
    if (reader->has_core) {
        release_core(reader);
    }

    if (reader->state == TRAIN_READER_WAITING) {
        /* The machine's clock can be read only at the present, so time is set back for a moment. */
        sim_time now = clock->now;
        clock->now = reader->due.armed_at;
        reader->wait_began = machine_now(c->layer->machine);
        reader->wait_received -= c->rcv_start;
        clock->now = now;
    } else if (reader->state == TRAIN_READER_PAYING) {
        task_return_paying(reader->task, &reader->due);
    } else {
        task_return_woken(reader->task, &reader->due);
    }
    reader->recalled(reader->context);
}
