/* nic/trains/train_reader.c - when a stand-in takes over from a reading task, and how it hands back. */
#include "nic/trains/train_reader.h"

#include "nic/trains/trains_private.h"

/* Returns how many of the receiver's next pages were written as whole pages, up to `most`. */
static uint32_t whole_pages_ahead(const struct train *train, uint32_t most)
{
    const struct rope *here = &train->route.receiver->receive, *there = &train->sender->send;
    uint32_t count = rope_whole_pages(here, (struct rope_cursor){here->head, 0}, most), length = 0;
    uint64_t begun_bytes = here->bytes - (uint64_t)count * PAGE_BYTES;
    struct rope_cursor cursor = train->delivered;
    struct slice rest;
    if (count == most || rope_read(there, &cursor, PAGE_BYTES, &rest, 1, &length) == 0 ||
        rest.offset != begun_bytes || rest.offset + length != PAGE_BYTES) {
        return count;
    }
    if (begun_bytes > 0) {
        const struct slice *last = rope_at(here, here->head + here->count - 1);
        struct slice behind =
            slice_first_page((struct slice){last->page, last->offset + last->length, 0});
        if (last->length < begun_bytes || behind.offset != rest.offset ||
            !page_same_handle(behind.page, rest.page)) {
            return count;
        }
    }
    return count + 1 + rope_whole_pages(there, cursor, most - count - 1);
}

/* Returns whether reading the stream up to `end` only opens the window: no window update is
 * sent, and the stream witness gets the same result if it sees the bytes later. */
static bool takes_quietly(const struct train *train, uint64_t end)
{
    const struct tcp_connection *c = train->route.receiver, *from = train->sender;
    uint64_t margin = 2 * ((uint64_t)c->mss + from->mss);
    uint64_t front = tcp_unwrap(train->carried, (uint32_t)(c->rcv_nxt - c->receive.bytes));
    return end + c->receive_buffer < c->rcv_adv + c->receive_buffer / 4 &&
           end + c->receive_buffer / 8 + margin < c->rcv_adv &&
           front >= train->began + WITNESS_STRIDE_BYTES &&
           from->send_buffer + c->receive_buffer / 2 < WITNESS_CHECKPOINTS * WITNESS_STRIDE_BYTES;
}

/* Returns whether the connection's TCP layer has a stand-in at another port. Readers at two
 * ports could be woken in the same nanosecond, and their order would be unknown. */
static bool reads_at_other_port(const struct tcp_connection *c)
{
    for (const struct train *one = c->layer->trains; one != NULL; one = one->layer_next) {
        for (const struct train *out = one->port->first; out != NULL && one->port != c->train->port;
             out = out->port_next) {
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
    uint64_t front = c->rcv_nxt - c->receive.bytes, piece_bytes = train_reader_piece_bytes(reader);
    if (c->receive.bytes >= (reader->pieces_max + 1) * piece_bytes || c->snd_una != c->snd_end ||
        reader->wait_ns_min < 4 * TRAIN_LAG_NS_MAX || reads_at_other_port(c)) {
        return false;
    }

    uint32_t pieces =
        whole_pages_ahead(train, reader->pieces_max * reader->piece_pages) / reader->piece_pages;
    uint64_t end = front + (pieces + 1) * piece_bytes;
    reader->hold =
        (struct core_hold){.recall = on_recall, .other_ready = on_other_ready, .context = reader};
    if (pieces == 0 || end <= c->rcv_nxt || !takes_quietly(train, end) ||
        !task_hold_core(&reader->hold, &reader->due)) {
        return false;
    }

    reader->state = TRAIN_READER_PAYING;
    reader->pieces = 0;
    reader->task = task_running();
    reader->train = train;
    reader->wanted = front + piece_bytes;
    /* The machine's clock may run fast. */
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
