/* cluster/members/witness_share.c - answers the nodes of clusters as their file-share witness. */
#include "cluster/members/witness_share.h"

#include "cluster/base/format.h"
#include "cluster/base/slices.h"
#include "cluster/base/tasks.h"
#include "cluster/members/members_private.h"

#define STATE_BYTES 28u

struct share {
    uint32_t cluster_id;
    char key[32];
    struct raft_witness state;
    bool is_unreadable; /* the unread state may hold a vote, so the share does not answer */
    uint64_t tenure;    /* the tenure in which the state was read */
    bool was_put;       /* the state has been written in that tenure */
    uint32_t defender;
    uint32_t defender_reach; /* A candidate that reaches more voters is preferred (raft.h A7). */
    rt_time election_ns, defended_at;
};

struct witness_share {
    const struct witness_share_settings *settings;
    struct witness_store store;
    struct rt_socket *socket;
    uint64_t refusals[REFUSALS];
    uint8_t bytes[MEMBERS_DATAGRAM_BYTES_MAX];
    uint32_t count;
    struct share shares[];
};

static uint64_t tenure_of(const struct witness_store *store)
{
    return store->tenure != NULL ? store->tenure(store->context) : 1;
}

/* Resets the witness state for cluster `index` and loads it from the store. Sets `is_unreadable`
 * after an error other than NOT_FOUND. */
static void open_share(struct rt *rt, struct witness_share *server, uint32_t index)
{
    const struct members_settings *cluster = &server->settings->clusters[index];
    const struct witness_store *store = &server->store;
    struct share *share = &server->shares[index];
    uint8_t bytes[STATE_BYTES];
    struct decoder in = {.bytes = bytes, .length = sizeof bytes};
    *share = (struct share){.tenure = tenure_of(store)};
    share->cluster_id = members_cluster_id(rt, cluster->cluster);
    share->election_ns = members_election_ns(cluster);
    share->defended_at = RAFT_LONG_AGO;
    share->state.vote = RAFT_NOBODY;
    share->defender = RAFT_NOBODY;
    share->defender_reach = RAFT_PEERS;
    format_text(share->key, sizeof share->key, "witness/%08x", share->cluster_id);
    enum rt_error err = store->get != NULL
                            ? store->get(store->context, share->key, bytes, &in.length)
                            : rt_store_get(rt, share->key, bytes, sizeof bytes, &in.length);
    share->is_unreadable = err != RT_OK && err != RT_NOT_FOUND;
    if (err == RT_OK) {
        witness_state_decode(&in, &share->state);
        /* After a restart a leader that depends on the share gets time to show itself. */
        share->defended_at = rt_now(rt);
    }
}

/* Replaces the request with its reply. False if there is none. */
RT_BLOCKS static bool answer(struct rt *rt, const struct witness_store *store, struct share *share,
                             struct raft_message *message)
{
    if (share->is_unreadable || share->tenure == 0) {
        return false;
    }

    struct raft_witness state = share->state;
    bool quiet = message->from == share->defender ||
                 rt_now(rt) - share->defended_at >= share->election_ns ||
                 message->reach > share->defender_reach;
    struct raft_witness_result result = raft_witness_step(&state, message, quiet);

    if (result.changed) {
        uint8_t bytes[STATE_BYTES];
        struct encoder out = {.bytes = bytes, .capacity = sizeof bytes};
        witness_state_encode(&out, &state);
        /* Only the store's answer ends this wait. The members do not wait for it. */
        enum rt_error err =
            store->put != NULL
                ? store->put(store->context, share->key, bytes, out.length, !share->was_put)
                : rt_store_put(rt, share->key, bytes, out.length, RT_FOREVER);
        if (err != RT_OK || tenure_of(store) != share->tenure) {
            return false;
        }
        share->was_put = true;
        share->state = state;
    }

    if (result.defended) {
        share->defender = message->from;
        /* A candidate does not yet know whom it reaches. */
        share->defender_reach = message->type == RAFT_APPEND ? message->reach : RAFT_PEERS;
        share->defended_at = rt_now(rt) - message->overdue_ns;
    }

    *message = result.reply;
    return message->type != RAFT_NO_MESSAGE;
}

/* Handles the Raft request in `server->bytes`, and sends any reply to `from`. Returns why the
 * datagram was refused, or REFUSAL_NONE. */
RT_BLOCKS static enum refusal serve(struct rt *rt, struct witness_share *server, uint32_t length,
                                    struct rt_address from)
{
    struct members_datagram datagram;
    enum refusal refusal = members_wire_decode(rt, server->bytes, length, &datagram);
    if (refusal != REFUSAL_NONE) {
        return refusal;
    }
    if (datagram.kind != DATAGRAM_RAFT || datagram.to != RAFT_WITNESS) {
        return REFUSAL_STRANGER;
    }
    for (uint32_t i = 0; i < server->count; i++) {
        if (server->shares[i].cluster_id != datagram.cluster) {
            continue;
        }
        if (server->shares[i].tenure != tenure_of(&server->store)) {
            open_share(rt, server, i);
        }
        if (answer(rt, &server->store, &server->shares[i], &datagram.raft)) {
            datagram.to = datagram.from;
            datagram.from = RAFT_WITNESS;
            const struct rt_slice slice = {.bytes = server->bytes,
                                           .length =
                                               members_wire_encode(rt, &datagram, server->bytes)};
            (void)!rt_send(rt, server->socket, from, &slice, 1);
        }
        return REFUSAL_NONE;
    }
    return REFUSAL_OTHER_CLUSTER;
}

/* Receives and answers datagrams for the witness until the task is cancelled. */
RT_BLOCKS static void run(struct rt *rt, void *context)
{
    struct witness_share *server = context;
    struct rt_slices slices = {0};
    struct rt_address from = {0};
    /* The task listens for as long as the machine runs. */
    while (rt_receive(rt, server->socket, RT_FOREVER, &from, &slices) != RT_CANCELLED) {
        uint32_t length = slices_take(rt, &slices, server->bytes, sizeof server->bytes);
        enum refusal refusal = serve(rt, server, length, from);
        if (refusal != REFUSAL_NONE) {
            transport_refuse(rt, server->refusals, refusal, from.ip4);
        }
    }
    rt_release_all(rt, &slices);
}

struct witness_share *witness_share_start(struct rt *rt,
                                          const struct witness_share_settings *settings,
                                          const struct witness_store *store)
{
    struct witness_share *server =
        rt_alloc(rt, sizeof *server + settings->count * sizeof server->shares[0]);
    if (server == NULL || rt_bind(rt, MEMBERS_SHARE_PORT, &server->socket) != RT_OK) {
        rt_free(rt, server);
        return NULL;
    }
    server->settings = settings;
    server->store = store != NULL ? *store : server->store;
    server->count = settings->count;
    for (uint32_t i = 0; i < settings->count; i++) {
        open_share(rt, server, i);
    }
    if (!spawn_detached(rt, "witness-share", run, server)) {
        rt_close_socket(rt, server->socket);
        rt_free(rt, server);
        return NULL;
    }
    return server;
}
