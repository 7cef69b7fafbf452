/* tests/nic/tcp/test_tracker.c - follows scripted segments, and checks their phases and the forged
 * resets. */
#include "nic/tcp/tcp_tracker.h"

#include <criterion/criterion.h>

#define STEPS_MAX 12U
/* The first sequence numbers. The peer's wrap around within its first data. */
#define GUEST_START 1000U
#define PEER_START  (UINT32_MAX - 5)
#define GUEST_PORT  40000U
#define PEER_PORT   80U

/* A segment, with numbers that count from the first of each end. A step without flags ends a list. */
struct step {
    enum tcp_side sender;
    uint8_t flags;
    uint32_t sequence, acknowledgment;
    uint16_t bytes;
    enum tcp_phase phase;
};

/* clang-format off */
#define OUT(flags, sequence, ack, bytes, phase) {TCP_GUEST, flags, sequence, ack, bytes, TCP_PHASE_##phase}
#define IN(flags, sequence, ack, bytes, phase)  {TCP_PEER, flags, sequence, ack, bytes, TCP_PHASE_##phase}
#define CONNECT OUT(TCP_SYN, 0, 0, 0, SYN), IN(TCP_SYN | TCP_ACK, 0, 1, 0, SYN_ACK), OUT(TCP_ACK, 1, 1, 0, HANDSHAKE_ACK)
#define LISTEN  IN(TCP_SYN, 0, 0, 0, SYN), OUT(TCP_SYN | TCP_ACK, 0, 1, 0, SYN_ACK)

static const struct script {
    const char *name;
    struct step steps[STEPS_MAX];
    uint32_t resets[TCP_RESETS_MAX]; /* The sequence numbers of the RSTs; none if it has closed. */
} scripts[] = {
    {"idle", {CONNECT}, {1}},
    {"half a handshake, and a repeated SYN", {LISTEN, IN(TCP_SYN, 0, 0, 0, NONE)}, {1}},
    {"a lost third step", {LISTEN, IN(TCP_ACK, 1, 1, 9, FIRST_DATA), IN(TCP_ACK, 10, 1, 0, NONE)}, {10, 1}},
    {"a dialogue", {CONNECT, OUT(TCP_ACK, 1, 1, 5, FIRST_DATA), OUT(TCP_ACK, 6, 1, 5, DATA),
                    IN(TCP_ACK, 1, 11, 10, FIRST_DATA), OUT(TCP_ACK, 11, 11, 5, TURN),
                    IN(TCP_ACK, 1, 11, 10, NONE), OUT(TCP_ACK, 16, 11, 5, DATA)}, {11}},
    {"a gap", {CONNECT, IN(TCP_ACK, 11, 1, 10, FIRST_DATA)}, {1}},
    {"a filled gap", {CONNECT, IN(TCP_ACK, 11, 1, 10, FIRST_DATA), IN(TCP_ACK, 1, 1, 10, DATA),
                      OUT(TCP_ACK, 1, 21, 0, NONE)}, {21}},
    {"a keep-alive", {CONNECT, IN(TCP_ACK, 0, 1, 1, NONE)}, {1}},
    {"half closed", {CONNECT, IN(TCP_FIN | TCP_ACK, 1, 1, 0, FIN), OUT(TCP_ACK, 1, 2, 0, NONE)}, {2}},
    {"closed", {CONNECT, IN(TCP_FIN | TCP_ACK, 1, 1, 3, FIRST_DATA), OUT(TCP_FIN | TCP_ACK, 1, 5, 0, FIN),
                IN(TCP_ACK, 5, 2, 0, NONE)}, {0}},
    {"refused", {OUT(TCP_SYN, 0, 0, 0, SYN), IN(TCP_RST | TCP_ACK, 0, 1, 0, NONE)}, {0}},
    {"reset by the guest", {CONNECT, OUT(TCP_RST, 1, 0, 0, NONE)}, {0}},
    {"reset by the peer", {CONNECT, IN(TCP_RST, 1, 0, 0, NONE)}, {0}},
    {"an inexact reset", {CONNECT, IN(TCP_RST, 7, 0, 0, NONE)}, {1}},
    {"the same ports again", {LISTEN, IN(TCP_SYN, 500, 0, 0, SYN), OUT(TCP_SYN | TCP_ACK, 90, 501, 0, SYN_ACK)}, {501}},
    {"no handshake", {OUT(TCP_ACK, 70, 30, 5, FIRST_DATA)}, {30}},
};
static const struct step handshake[STEPS_MAX] = {CONNECT};
static const struct step only_syn[STEPS_MAX] = {OUT(TCP_SYN, 0, 0, 0, SYN)};
static const struct step guest_resets[STEPS_MAX] = {OUT(TCP_RST, 1, 0, 0, NONE)};
static const struct step guest_acks[STEPS_MAX] = {OUT(TCP_ACK, 1, 8, 0, NONE)};
/* clang-format on */

static struct page_pool *pages;
static struct frame_pool *pool;
static struct tcp_tracker tracker;
static sim_time now;

static void open_pools(void)
{
    pages = page_pool_new();
    pool = frame_pool_new(pages);
}

static void close_pools(void)
{
    tcp_tracker_clear(&tracker);
    frame_pool_close(pool);
    page_pool_close(pages);
}

TestSuite(tracker, .init = open_pools, .fini = close_pools);

static struct frame frame_of(const struct step *step, uint32_t guest_port)
{
    const uint32_t starts[TCP_SIDES] = {GUEST_START, PEER_START};
    const uint16_t ports[TCP_SIDES] = {(uint16_t)guest_port, PEER_PORT};
    const uint32_t from = step->sender, to = 1 - from;
    return (struct frame){.ip_source = {from},
                          .ip_destination = {to},
                          .payload_bytes = step->bytes,
                          .tcp = {.source_port = ports[from],
                                  .destination_port = ports[to],
                                  .sequence = starts[from] + step->sequence,
                                  .acknowledgment = starts[to] + step->acknowledgment,
                                  .flags = step->flags}};
}

/* Passes the segments, and checks their phases. Returns whether the last one needs a RST. */
static bool play(const char *name, const struct step *steps, uint32_t guest_port)
{
    bool needs_answer = false;
    for (uint32_t i = 0; steps[i].flags != 0; i++) {
        const struct frame frame = frame_of(&steps[i], guest_port);
        const struct tcp_passage passage = {&frame, steps[i].sender, 0, now++};
        struct tcp_tracked connection;
        enum tcp_phase phase;
        if (!tcp_tracker_classify(&tracker, &passage, &connection, &phase) ||
            phase != steps[i].phase) {
            cr_assert_fail("%s: step %u is unknown, or has the wrong phase", name, i + 1);
        }
        needs_answer = tcp_tracker_follow(&tracker, &passage);
    }
    return needs_answer;
}

/* Frees a RST for the guest, and returns its header. */
static struct tcp_header take(struct frame *reset)
{
    const struct tcp_header header = reset->tcp;
    cr_expect(reset->ip_destination.v == TCP_GUEST && header.destination_port == GUEST_PORT &&
              header.source_port == PEER_PORT && (header.flags & TCP_RST) != 0);
    frame_free(pool, pages, reset);
    return header;
}

Test(tracker, phases_and_resets)
{
    for (const struct script *s = scripts; s < scripts + sizeof scripts / sizeof *scripts; s++) {
        struct frame *resets[TCP_RESETS_MAX];
        cr_expect_not(play(s->name, s->steps, GUEST_PORT));
        cr_assert_eq(tracker.count, s->resets[0] != 0 ? 1 : 0, "%s", s->name);
        uint32_t count = tracker.count > 0
                             ? tcp_tracker_forge_resets(tracker.connections, false, pool, resets)
                             : 0;
        for (uint32_t i = 0; i < TCP_RESETS_MAX; i++) {
            uint32_t sequence = i < count ? take(resets[i]).sequence - PEER_START : 0;
            cr_expect_eq(sequence, s->resets[i], "%s: RST %u has %u", s->name, i + 1, sequence);
        }
        tcp_tracker_clear(&tracker);
    }
}

Test(tracker, only_an_exact_reset_is_repeated_for_a_challenge_ack)
{
    struct frame *resets[TCP_RESETS_MAX];
    play("open", handshake, GUEST_PORT);
    cr_assert_eq(tcp_tracker_forge_resets(tracker.connections, true, pool, resets), 1);
    cr_expect_eq(take(resets[0]).sequence, PEER_START + 2);
    cr_expect_not(play("after a blind reset", guest_acks, GUEST_PORT));
    cr_assert_eq(tcp_tracker_forge_resets(tracker.connections, false, pool, resets), 1);
    take(resets[0]);
    cr_expect(play("after a reset", guest_acks, GUEST_PORT));
    const struct frame challenge = frame_of(guest_acks, GUEST_PORT);
    cr_expect_eq(take(tcp_tracker_forge_answer(pool, &challenge)).sequence, PEER_START + 8);
    cr_expect_eq(tcp_tracker_forge_resets(tracker.connections, false, pool, resets), 0);
}

Test(tracker, a_reset_for_a_syn_acknowledges_it)
{
    struct frame *resets[TCP_RESETS_MAX];
    const struct frame syn = frame_of(only_syn, GUEST_PORT);
    play("SYN", only_syn, GUEST_PORT);
    cr_assert_eq(tcp_tracker_forge_resets(tracker.connections, false, pool, resets), 1);
    resets[1] = tcp_tracker_forge_answer(pool, &syn);
    for (uint32_t i = 0; i < TCP_RESETS_MAX; i++) {
        const struct tcp_header header = take(resets[i]);
        cr_expect(header.flags == (TCP_RST | TCP_ACK) && header.acknowledgment == GUEST_START + 1);
    }
}

Test(tracker, parallel_connections_keep_their_numbers_and_change_their_places)
{
    play("first", handshake, GUEST_PORT + 3);
    play("second", only_syn, GUEST_PORT + 2);
    play("third", handshake, GUEST_PORT + 1);
    play("the first ends", guest_resets, GUEST_PORT + 3);
    play("fourth", handshake, GUEST_PORT);
    const uint32_t numbers[] = {2, 3, 1}, places[] = {0, 1, 2};
    cr_assert_eq(tracker.count, 3);
    for (uint32_t i = 0; i < 3; i++) {
        cr_expect_eq(tracker.connections[i].number, numbers[i]);
        cr_expect_eq(tcp_tracker_place(&tracker, &tracker.connections[i]), places[i]);
    }
}

Test(tracker, a_full_table_drops_the_idlest_connection)
{
    play("first", handshake, GUEST_PORT);
    for (uint32_t i = 1; i < TCP_TRACKED_MAX; i++) {
        play("filling", only_syn, GUEST_PORT + i);
    }
    play("the first speaks", guest_acks, GUEST_PORT);
    play("one too many", only_syn, GUEST_PORT - 1);
    cr_expect_eq(tracker.count, TCP_TRACKED_MAX);
    cr_expect_eq(tracker.connections[0].ends[TCP_GUEST].port, GUEST_PORT);
    cr_expect_eq(tracker.connections[1].ends[TCP_GUEST].port, GUEST_PORT + 2);
}
