/* tests/cluster/raft/test_fuzz.c - Raft and its store under random schedules, against a model of the log.
 *
 * Messages are lost, repeated, reordered, replayed in later terms and cut off in one direction. Nodes crash between any two
 * writes, and run out of memory. Voters change, logs are compacted, and leadership is handed over.
 * The state machine is a hash of all entries. At the end the faults stop, and all must catch up. */
#include "cluster/members/log_store.h"
#include "cluster/members/members_wire.h"
#include "rt/wire_bytes.h"
#include "tests/lib/dice.h"
#include "tests/lib/fake_rt.h"

#include <criterion/criterion.h>
#include <string.h>

#define NODES_MAX      5u
#define PACKETS_MAX    48u
#define STEPS          10000u
#define HISTORY_MAX    8192u
#define HEARTBEAT      INT64_C(1000)
#define ELECTION       (HEARTBEAT * 5 / 2)
#define SNAPSHOT_WORDS 12u

/* Criterion's own assertions are too slow for millions of steps. */
#define CHECK(world, condition)                                                                    \
    do {                                                                                           \
        if (!(condition)) {                                                                        \
            cr_assert_fail("seed %u, step %u: %s", (world)->seed, (world)->step, #condition);      \
        }                                                                                          \
    } while (0)

struct node {
    struct fake_rt fake;
    struct raft raft;
    struct log_store store;
    rt_time booted_at;
    uint64_t applied, hash;
};

struct packet {
    uint32_t length;
    uint8_t bytes[192];
};

struct coverage {
    uint64_t elections, commits, snapshots, adoptions, voter_changes, torn_saves, stale;
};

struct world {
    uint32_t seed, step, count, extra_votes;
    raft_set members, voters;
    uint64_t dice;
    rt_time now;
    bool calm, has_disk;
    struct node nodes[NODES_MAX];
    raft_set deaf[RAFT_PEERS]; /* For each peer, the set of senders whose messages are dropped. */
    struct packet packets[PACKETS_MAX];
    uint32_t packet_count;
    /* Earlier packets to replay, by type and receiver. */
    struct packet old[RAFT_MESSAGE_TYPES][RAFT_PEERS];
    struct raft_witness witness;
    rt_time defended_at;
    struct decoder copy;
    uint8_t copy_bytes[8192];
    /* The model: the committed entries by index, and the leaders by term. */
    uint64_t committed, last_term;
    struct {
        uint64_t hash, term, known_in;
    } entries[HISTORY_MAX];
    struct {
        bool won;
        uint32_t leader;
        rt_time at;
    } terms[HISTORY_MAX];
    struct coverage *coverage;
};

static uint32_t roll(struct world *world, uint32_t sides)
{
    return dice_roll(&world->dice, sides);
}

/* Returns a random set of the narrow nodes and the witness. */
static raft_set roll_set(struct world *world)
{
    const uint32_t bits = roll(world, 2U << MEMBERS_NARROW);
    return (bits & member_set_below(MEMBERS_NARROW)) |
           (bits >> MEMBERS_NARROW != 0 ? set_of(RAFT_WITNESS) : 0);
}

static void *allocate(void *rt, size_t bytes)
{
    return rt_alloc(rt, bytes);
}

static void release(void *rt, void *memory)
{
    rt_free(rt, memory);
}

static void boot(struct world *world, uint32_t self)
{
    struct node *node = &world->nodes[self];
    const struct raft_options options = {.self = self,
                                         .voters = world->voters,
                                         .message_bytes = world->seed % 2 == 0 ? 48 : 16,
                                         .heartbeat_ns = HEARTBEAT,
                                         .election_ns = ELECTION,
                                         .quorum_ns = 5 * HEARTBEAT,
                                         .seed = world->dice + self,
                                         .memory = {allocate, release, &node->fake.rt},
                                         .extra_votes = world->extra_votes,
                                         .node_count = world->count};
    node->fake.failing_alloc = node->fake.failing_write = 0;
    node->booted_at = world->now;
    node->applied = node->hash = 0;
    raft_init(&node->raft, &options, 0);
    node->raft.members = world->members;
    CHECK(world, log_store_load(&node->fake.rt, "cluster", &node->store, &node->raft) == RT_OK);
}

static void reboot(struct world *world, uint32_t self)
{
    raft_close(&world->nodes[self].raft);
    boot(world, self);
}

/* Queues the message, in place of a random packet if the queue is full. Sometimes keeps a copy
 * to replay later. */
static void send(struct world *world, const struct raft_message *message)
{
    uint8_t bytes[MEMBERS_DATAGRAM_BYTES_MAX];
    const struct members_datagram datagram = {
        .kind = DATAGRAM_RAFT, .from = message->from, .to = message->to, .raft = *message};
    struct packet *packet =
        &world->packets[world->packet_count < PACKETS_MAX ? world->packet_count++
                                                          : roll(world, PACKETS_MAX)];
    packet->length = members_wire_encode(&world->nodes[0].fake.rt, &datagram, bytes);
    CHECK(world, packet->length <= sizeof packet->bytes);
    memcpy(packet->bytes, bytes, packet->length);
    if (roll(world, 8) == 0) {
        world->old[message->type][message->to] = *packet;
    }
}

/* ---- the model ---- */

/* Checks that the node is the only leader of its term, that it has the committed entries, and
 * that its leadership was not confirmed after a later election. */
static void check_leader(struct world *world, const struct node *node)
{
    const struct raft *raft = &node->raft;
    CHECK(world, raft->term < HISTORY_MAX);
    if (!world->terms[raft->term].won) {
        world->terms[raft->term].won = true;
        world->terms[raft->term].leader = raft->options.self;
        world->terms[raft->term].at = world->now;
        world->last_term = raft->term > world->last_term ? raft->term : world->last_term;
        world->coverage->elections++;
    }
    /* One leader per term (A1). */
    CHECK(world, world->terms[raft->term].leader == raft->options.self);
    struct raft_position last = {world->entries[world->committed].term, world->committed};
    CHECK(world,
          raft->term < world->entries[last.index].known_in || raft_log_has(&raft->log, last));
    /* This checks A3. */
    for (uint64_t later = raft->term + 1; later <= world->last_term && raft_leads(raft); later++) {
        CHECK(world, !world->terms[later].won ||
                         world->terms[later].at >= node->booted_at + raft->confirmed_at);
    }
}

/* Checks that no node that lacks the committed entry could win an election. This detects a wrong
 * commit at once, without depending on the rare schedule in which such a node becomes a
 * candidate. */
static void check_electable(struct world *world, struct raft_position committed)
{
    for (uint32_t i = 0; i < world->count; i++) {
        const struct raft *raft = &world->nodes[i].raft;
        struct raft_position last = raft_log_last(&raft->log);
        raft_set votes = raft_is_newer(world->witness.last, last) ? 0 : set_of(RAFT_WITNESS);
        for (uint32_t j = 0; j < world->count; j++) {
            votes |= raft_is_newer(raft_log_last(&world->nodes[j].raft.log), last) ? 0 : set_of(j);
        }
        CHECK(world, last.term <= raft->term);
        CHECK(world, raft_log_has(&raft->log, committed) ||
                         !raft_is_majority(raft, votes, raft_voters(raft)));
    }
}

/* Applies the node's snapshot and committed entries to its hash, and compares the hash with the
 * model. Adds newly committed entries to the model. */
static void apply(struct world *world, struct node *node)
{
    const struct raft_log *log = &node->raft.log;
    if (node->applied < log->base.index) {
        node->applied = log->base.index;
        node->hash = world->entries[node->applied].hash;
        CHECK(world, log->snapshot.length == 8 * SNAPSHOT_WORDS);
        for (uint32_t i = 0; i < SNAPSHOT_WORDS; i++) {
            CHECK(world, get_be64(log->snapshot.bytes + 8 * i) == node->hash + i);
        }
    }
    while (node->applied < node->raft.commit) {
        struct raft_entry entry = raft_log_get(log, ++node->applied);
        node->hash = (node->hash * 1000003 + entry.term) * 1000003 + set_nodes(entry.voters) +
                     set_size(entry.voters) + (entry.length > 0 ? get_be32(entry.bytes) : 0);
        if (node->applied > world->committed) {
            CHECK(world, node->applied < HISTORY_MAX);
            world->committed = node->applied;
            world->entries[node->applied].hash = node->hash;
            world->entries[node->applied].term = entry.term;
            world->entries[node->applied].known_in = node->raft.term;
            world->coverage->commits++;
            check_electable(world, (struct raft_position){entry.term, node->applied});
        }
        CHECK(world, world->entries[node->applied].hash == node->hash);
    }
}

/* ---- what happens to a node ---- */

static void compact(struct node *node)
{
    uint8_t bytes[8 * SNAPSHOT_WORDS];
    struct raft_buffer state = {0};
    for (uint32_t i = 0; i < SNAPSHOT_WORDS; i++) {
        put_be64(bytes + 8 * i, node->hash + i);
    }
    if (raft_buffer_add(&node->raft.log.memory, &state, bytes, sizeof bytes)) {
        raft_compact(&node->raft, node->applied, &state);
    }
}

static void store_send_apply(struct world *world, struct node *node)
{
    if (log_store_save(&node->fake.rt, &node->store, &node->raft) != RT_OK) {
        world->coverage->torn_saves++;
        if (roll(world, 2) == 0) {
            reboot(world, node->raft.options.self);
        }
        return;
    }
    for (struct raft_message message; raft_next_message(&node->raft, &message);) {
        world->coverage->snapshots += message.type == RAFT_SNAPSHOT;
        send(world, &message);
    }
    apply(world, node);
    if (node->raft.role == RAFT_LEADER) {
        check_leader(world, node);
    }
    if (node->applied > node->raft.log.base.index + 4 + world->seed % 32) {
        compact(node);
    }
    if (node->store.has_garbage) {
        log_store_sweep(&node->fake.rt, &node->store);
    }
}

/* Advances the node's Raft clock to the current time, and returns the node. */
static struct node *tick(struct world *world, uint32_t number)
{
    struct node *node = &world->nodes[number];
    raft_tick(&node->raft, world->now - node->booted_at);
    return node;
}

/* Passes the message to raft_step, and checks that a message of an earlier term changes nothing. */
static void step(struct world *world, struct raft *raft, const struct raft_message *message)
{
    const struct raft before = *raft;
    struct raft_position last = raft_log_last(&raft->log);
    raft_step(raft, message);
    /* Pre-votes and probes are handled regardless of the sender's term. */
    if (message->term >= before.term || message->type <= RAFT_PRE_VOTE_REPLY) {
        return;
    }
    world->coverage->stale++;
    CHECK(world, raft->term == before.term && raft->vote == before.vote);
    CHECK(world, raft->role == before.role && raft->leader == before.leader);
    CHECK(world, raft->granted == before.granted && raft->refused == before.refused);
    CHECK(world, raft->commit == before.commit && raft_log_last(&raft->log).index == last.index);
    CHECK(world, raft->leader_heard_at == before.leader_heard_at);
    CHECK(world, raft->progress[message->from].match == before.progress[message->from].match);
    CHECK(world, raft->progress[message->from].acked == before.progress[message->from].acked);
}

/* Handles a request to the witness and checks the witness's invariants. A disk witness also
 * keeps a copy of the log, which a lagging candidate adopts. */
static void ask_witness(struct world *world, struct raft_message request)
{
    struct raft *raft = &tick(world, request.from)->raft;
    if (world->has_disk && request.type == RAFT_PRE_VOTE &&
        raft_is_newer(world->witness.last, request.position)) {
        struct raft_log copy = {.memory = raft->log.memory};
        struct decoder in = world->copy;
        world->coverage->adoptions +=
            raft_log_decode(&copy, &in) && raft_adopt(raft, &copy, world->witness.term);
        raft_log_close(&copy);
        CHECK(world, raft_log_last(&raft->log).term <= raft->term);
        return;
    }

    if (world->has_disk && request.type == RAFT_APPEND && request.term >= world->witness.term &&
        raft_is_newer(request.position, world->witness.last)) {
        struct encoder out = {.bytes = world->copy_bytes, .capacity = sizeof world->copy_bytes};
        if (raft->role != RAFT_LEADER || raft->term != request.term) {
            return;
        }
        request.position = raft_log_last(&raft->log);
        raft_log_encode(&raft->log, &out);
        world->copy = (struct decoder){.bytes = out.bytes, .length = out.length};
    }

    const struct raft_witness before = world->witness;
    struct raft_witness_result result =
        raft_witness_step(&world->witness, &request, world->now - world->defended_at >= ELECTION);
    CHECK(world, result.changed ||
                     (world->witness.term == before.term && world->witness.vote == before.vote &&
                      world->witness.last.index == before.last.index));
    CHECK(world, request.term >= before.term ||
                     !(result.changed || result.defended || result.reply.accepted));
    CHECK(world, request.term == result.reply.term || result.reply.serial == 0);

    world->defended_at = result.defended ? world->now : world->defended_at;
    send(world, &result.reply);
}

/* Delivers, duplicates or drops a random packet. If no packet is eligible, advances the time and
 * ticks a random node. */
static void deliver(struct world *world)
{
    /* The first few packets are rarely eligible, which gives them long delays. */
    uint32_t held = world->calm || roll(world, 40) == 0 ? 0 : 4;
    if (world->packet_count <= held) {
        world->now += roll(world, HEARTBEAT / 8);
        store_send_apply(world, tick(world, roll(world, world->count)));
        return;
    }

    uint32_t which = held + roll(world, world->packet_count - held);
    struct packet packet = world->packets[which];
    struct members_datagram datagram;
    if (world->calm || roll(world, 16) != 0) {
        world->packets[which] = world->packets[--world->packet_count];
    }
    CHECK(world, members_wire_decode(&world->nodes[0].fake.rt, packet.bytes, packet.length,
                                     &datagram) == REFUSAL_NONE);

    if (!world->calm &&
        (set_has(world->deaf[datagram.to], datagram.from) || roll(world, 16) == 0)) {
        return;
    }
    if (datagram.to == RAFT_WITNESS) {
        ask_witness(world, datagram.raft);
        return;
    }

    struct node *node = tick(world, datagram.to);
    step(world, &node->raft, &datagram.raft);
    if (!world->calm && datagram.raft.type == RAFT_SNAPSHOT && roll(world, 8) == 0) {
        node->fake.failing_write = 1 + roll(world, 4);
    }

    /* Changes of the voters are most dangerous just after a leader is elected. */
    if (!world->calm && datagram.raft.type == RAFT_VOTE_REPLY && world->seed % 4 != 0) {
        raft_toggle_voter(&node->raft, roll(world, world->count));
    }

    if (roll(world, 8) != 0) {
        store_send_apply(world, node);
    }
    if (!world->calm && datagram.raft.type == RAFT_VOTE && roll(world, 4) == 0) {
        reboot(world, datagram.to);
    }
}

static void repartition(struct world *world)
{
    raft_set side = roll_set(world);
    uint32_t style = roll(world, 4);
    for (uint32_t i = 0; i < RAFT_PEERS; i++) {
        raft_set others = set_has(side, i) ? ~side : side;
        world->deaf[i] = style == 0 ? 0 : style == 1 ? others & roll_set(world) : others;
    }
}

/* Replays an old packet, and causes one random event: a proposal, a change of voters or leader,
 * a fault, or a jump in time. */
static void disturb(struct world *world)
{
    struct node *node = tick(world, roll(world, world->count));
    uint32_t other = roll(world, world->count + 1);
    uint32_t what = roll(world, 100);
    other = other == world->count ? RAFT_WITNESS : other;
    const struct packet *old = &world->old[roll(world, RAFT_MESSAGE_TYPES)][other];
    if (old->length > 0 && world->packet_count < PACKETS_MAX) {
        world->packets[world->packet_count++] = *old;
    }
    if (what < 50) {
        raft_propose(&node->raft, &world->step, sizeof world->step);
    } else if (what < 70 && world->seed % 4 != 0 && set_has(world->members, other)) {
        world->coverage->voter_changes += raft_toggle_voter(&node->raft, other);
    } else if (what < 75 && other != RAFT_WITNESS) {
        raft_transfer(&node->raft, other);
    } else if (what < 80) {
        node->fake.failing_write = 1 + roll(world, 6);
    } else if (what < 83) {
        node->fake.failing_alloc = 1 + roll(world, 3);
    } else if (what < 88) {
        reboot(world, node->raft.options.self);
    } else if (what < 94) {
        repartition(world);
    } else {
        world->now += roll(world, 2 * ELECTION);
    }
}

/* ---- runs ---- */

static bool all_have_applied(const struct world *world, uint64_t index)
{
    for (uint32_t i = 0; i < world->count; i++) {
        if (world->nodes[i].applied < index) {
            return false;
        }
    }
    return true;
}

/* Stops the faults, and checks that all nodes apply three more entries within 40 heartbeats. */
static void recover(struct world *world)
{
    uint64_t goal = world->committed + 3;
    rt_time deadline = world->now + 40 * HEARTBEAT;
    world->calm = true;
    for (; !all_have_applied(world, goal); world->step++) {
        CHECK(world, world->now < deadline);
        struct raft *raft = &world->nodes[roll(world, world->count)].raft;
        if (raft_log_last(&raft->log).index < goal) {
            raft_propose(raft, &world->step, sizeof world->step);
        }
        world->now++;
        deliver(world);
    }
}

static void run_seed(uint32_t seed, struct coverage *coverage)
{
    static struct world the_world;
    struct world *world = &the_world;

    memset(world, 0, sizeof *world);
    world->dice = world->seed = seed;
    world->coverage = coverage;
    world->count = 2 + roll(world, NODES_MAX - 1);
    world->has_disk = seed % 3 == 1;
    world->extra_votes = seed % 9 == 2 ? world->count - 2 : 0;
    world->witness.vote = RAFT_NOBODY;
    world->voters = world->members =
        (set_of(world->count) - 1) | (seed % 3 != 0 ? set_of(RAFT_WITNESS) : 0);

    for (uint32_t i = 0; i < world->count; i++) {
        fake_rt_init(&world->nodes[i].fake, "node");
        boot(world, i);
    }

    for (; world->step < STEPS; world->step++, world->now++) {
        if (roll(world, 8) == 0) {
            disturb(world);
        } else {
            deliver(world);
        }
    }
    recover(world);

    for (uint32_t i = 0; i < world->count; i++) {
        raft_close(&world->nodes[i].raft);
        CHECK(world, world->nodes[i].fake.live_memory == 0);
        fake_rt_close(&world->nodes[i].fake);
    }
}

Test(raft, random_schedules_keep_the_log_and_end_in_agreement)
{
    struct coverage seen = {0};
    uint32_t seeds = dice_seeds(400, 10000);
    for (uint32_t seed = 1; seed <= seeds; seed++) {
        run_seed(seed, &seen);
    }
    cr_expect_gt(seen.elections, 20 * seeds);
    cr_expect_gt(seen.commits, 50 * seeds);
    cr_expect_gt(seen.snapshots, seeds);
    cr_expect_gt(seen.adoptions, seeds);
    cr_expect_gt(seen.voter_changes, seeds);
    cr_expect_gt(seen.torn_saves, seeds);
    cr_expect_gt(seen.stale, seeds);
}
