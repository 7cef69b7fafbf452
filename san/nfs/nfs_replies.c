/* san/nfs/nfs_replies.c - caches the replies to changes, for retransmitted calls (N5).
 *
 * A retransmission may arrive on a new connection, so it is recognized by its address, XID and
 * content. */
#include "san/nfs/nfs_parts.h"

#include "rt/basics.h"

#include <string.h>

#define REPLIES_MAX 1024u
#define REPLY_BYTES 160u
#define KEEP_NS     (180 * RT_S) /* Linux repeats a call after 60 s */

struct nfs_reply {
    struct nfs_reply *next;
    uint64_t key;
    rt_time kept_until; /* RT_FOREVER while its call is in progress */
    uint32_t status, length;
    uint8_t bytes[REPLY_BYTES];
};

/* Returns a call's cache key. The credential is left out, because it may contain a timestamp. */
static uint64_t key_of(const struct nfs_request *request)
{
    struct share_reader in = share_message_reader(request->message);
    const uint32_t call[] = {share_take32(&in), request->procedure, request->connection->base.ip4};
    return 3 * share_hash_bytes((const uint8_t *)call, sizeof call) +
           share_hash_bytes(in.bytes + request->in.at, in.length - request->in.at);
}

/* Returns the cached reply for a key, or NULL. It frees the expired and surplus replies that it
 * passes. */
static struct nfs_reply *find_reply(struct nfs_server *server, uint64_t key)
{
    const rt_time now = rt_now(server->base.rt);
    uint32_t count = 0;
    for (struct nfs_reply **link = &server->replies; *link != NULL;) {
        struct nfs_reply *reply = *link;
        if (reply->kept_until <= now ||
            (reply->kept_until != RT_FOREVER && ++count > REPLIES_MAX)) {
            *link = reply->next;
            rt_free(server->base.rt, reply);
        } else if (reply->key == key) {
            return reply;
        } else {
            link = &reply->next;
        }
    }
    return NULL;
}

RT_BLOCKS static uint32_t carry_out_and_keep(struct nfs_request *request, struct nfs_reply *reply)
{
    const struct share_message *out = request->out;
    const uint32_t start = out->length;
    reply->status = nfs_carry_out(request);
    reply->length = out->length - start;
    reply->kept_until = rt_now(request->rt);
    if (reply->status != NFS_DISCONNECT && !out->failed && !request->in.failed) {
        RT_ASSERT(request->rt, reply->length <= sizeof reply->bytes);
        memcpy(reply->bytes, out->head + start, reply->length);
        reply->kept_until += KEEP_NS;
    }
    rt_signal_all(request->rt, &request->server->replied);
    return reply->status;
}

uint32_t nfs_carry_out_once(struct nfs_request *request)
{
    struct nfs_server *server = request->server;
    if (request->connection->node != 0 || !nfs_changes(request->procedure)) {
        return nfs_carry_out(request);
    }
    const uint64_t key = key_of(request);
    struct nfs_reply *reply = NULL;
    while ((reply = find_reply(server, key)) != NULL && reply->kept_until == RT_FOREVER) {
        enum rt_error err = rt_wait(request->rt, &server->replied, RT_FOREVER);
        RT_ASSERT(request->rt, err == RT_OK);
    }
    if (reply != NULL) {
        share_put_bytes(request->out, reply->bytes, reply->length);
        return reply->status;
    }
    if ((reply = rt_alloc(request->rt, sizeof *reply)) == NULL) {
        return NFS_DISCONNECT;
    }
    *reply = (struct nfs_reply){.next = server->replies, .key = key, .kept_until = RT_FOREVER};
    server->replies = reply;
    return carry_out_and_keep(request, reply);
}

void nfs_free_replies(struct nfs_server *server)
{
    while (server->replies != NULL) {
        struct nfs_reply *reply = server->replies;
        server->replies = reply->next;
        rt_free(server->base.rt, reply);
    }
}
