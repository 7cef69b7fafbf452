/* counter.c - a service of one's own: the first machine counts, and the others keep a copy.
 *
 * The counter must never go back, whichever machine crashes and whatever the network loses or
 * reorders. docs/guides/testing/own-software.md says how to build and run this. */
#include <rt/service.h>
#include <rt/wire_bytes.h>

#define PORT    47000
#define TICK_NS 100000000
#define KEY     "counter"

enum { STARTED, SAVED, FAILED, RECORDS };

static const struct rt_record_kind records[RECORDS] = {
    [STARTED] = {.name = "counter.started",
                 .meaning = "The service has started, and found this value.",
                 .fields = {{"value", RT_UNIT_COUNT}}},
    [SAVED] = {.name = "counter.saved",
               .meaning = "A new value is durable.",
               .fields = {{"value", RT_UNIT_COUNT}}},
    [FAILED] = {.name = "counter.failed",
                .meaning = "The service has given up.",
                .fields = {{"error", RT_UNIT_NUMBER}}},
};

/* Only a counter that was never saved starts from 0. */
static enum rt_error load(struct rt *rt, int64_t *value)
{
    uint8_t bytes[8] = {0};
    uint32_t length = sizeof bytes;
    enum rt_error err = rt_store_get(rt, KEY, bytes, sizeof bytes, &length);
    if (err != RT_OK && err != RT_NOT_FOUND) {
        return err;
    }
    *value = (int64_t)get_be64(bytes);
    return length == sizeof bytes ? RT_OK : RT_INVALID;
}

RT_BLOCKS static enum rt_error save(struct rt *rt, int64_t value)
{
    uint8_t bytes[8];
    put_be64(bytes, (uint64_t)value);
    enum rt_error err = rt_store_put(rt, KEY, bytes, sizeof bytes, RT_FOREVER);
    if (err == RT_OK) {
        rt_record(rt, &records[SAVED], &value, "");
    }
    return err;
}

/* A value is durable before anybody hears of it. A lost datagram is made up for by the next. */
RT_BLOCKS static enum rt_error count(struct rt *rt, struct rt_socket *socket,
                                     const struct rt_service_settings *settings, int64_t *value)
{
    uint8_t bytes[8];
    const struct rt_slice message = {.bytes = bytes, .length = sizeof bytes};
    enum rt_error err = save(rt, ++*value);
    if (err != RT_OK) {
        return err;
    }

    put_be64(bytes, (uint64_t)*value);
    for (uint32_t i = 1; i < settings->peer_count; i++) {
        (void)!rt_send(rt, socket, (struct rt_address){settings->peers[i], PORT}, &message, 1);
    }
    return rt_sleep_until(rt, rt_now(rt) + TICK_NS);
}

RT_BLOCKS static enum rt_error follow(struct rt *rt, struct rt_socket *socket, int64_t *value)
{
    uint8_t bytes[8] = {0};
    struct rt_address from;
    struct rt_slices message = {0};
    enum rt_error err = rt_receive(rt, socket, RT_FOREVER, &from, &message);
    for (uint32_t i = 0, at = 0; i < message.count && at + message.items[i].length <= 8; i++) {
        const struct rt_slice *part = &message.items[i];
        rt_page_bytes(rt, part->page, part->offset, part->length, bytes + at);
        at += part->length;
    }
    rt_release_all(rt, &message);
    if (err != RT_OK || (int64_t)get_be64(bytes) <= *value) {
        return err;
    }
    RT_SOMETIMES((int64_t)get_be64(bytes) > *value + 1, "a copy skips a value");
    *value = (int64_t)get_be64(bytes);
    return save(rt, *value);
}

RT_BLOCKS static enum rt_error start(struct rt *rt, struct rt_socket **socket, int64_t *value)
{
    enum rt_error err = load(rt, value);
    if (err == RT_OK) {
        err = rt_bind(rt, PORT, socket);
    }
    if (err == RT_OK) {
        rt_record(rt, &records[STARTED], value, "");
    }
    return err;
}

static void run(struct rt *rt, const struct rt_service_settings *settings)
{
    struct rt_socket *socket = NULL;
    int64_t value = 0;
    enum rt_error err = RT_OK;
    while (err == RT_OK) {
        if (socket == NULL) {
            err = start(rt, &socket, &value);
        } else if (settings->self == 0) {
            err = count(rt, socket, settings, &value);
        } else {
            err = follow(rt, socket, &value);
        }
        if (err == RT_NO_MEMORY || err == RT_NO_SPACE || err == RT_MEDIUM) { /* these may pass */
            err = rt_sleep_until(rt, rt_now(rt) + TICK_NS);
        }
    }
    rt_record(rt, &records[FAILED], &(int64_t){err}, "");
}

int main(int argc, char **argv)
{
    static const struct rt_service counter = {"counter", records, RECORDS, run};
    return orrery_main(argc, argv, &counter, 1);
}
