/* san/nfs/nfs_nodes.c - gives each node one connection, and bars those that were fenced (N1, N2). */
#include "san/nfs/nfs_parts.h"

#define PREFIX "nfs/"
#define FORMAT 1u

struct nfs_bar {
    struct nfs_bar *next;
    uint64_t node;
    uint64_t up_to, stored; /* The highest barred incarnation, in memory and in the store. */
};

/* Reads a machine name and returns its hash, which is never 0. */
static uint64_t take_name(struct share_reader *in)
{
    char name[NFS_MACHINE_BYTES] = "";
    struct share_reader text = nfs_take_opaque(in, NFS_MACHINE_BYTES - 1);
    share_take_into(&text, name, text.length);
    return share_hash(name) | 1;
}

static struct nfs_bar *find_bar(const struct nfs_server *server, uint64_t node)
{
    struct nfs_bar *bar = server->bars;
    while (bar != NULL && bar->node != node) {
        bar = bar->next;
    }
    return bar;
}

/* Bars a node up to an incarnation, in memory only. Returns NULL if out of memory. */
static struct nfs_bar *raise_bar(struct nfs_server *server, uint64_t node, uint64_t incarnation)
{
    struct nfs_bar *bar = find_bar(server, node);
    if (bar == NULL && (bar = rt_alloc(server->base.rt, sizeof *bar)) != NULL) {
        *bar = (struct nfs_bar){.next = server->bars, .node = node};
        server->bars = bar;
    }
    if (bar != NULL && incarnation > bar->up_to) {
        bar->up_to = incarnation;
    }
    return bar;
}

/* Waits until the node has no call in progress with an incarnation up to `up_to`. Calls on the
 * connection `except` are ignored. */
RT_BLOCKS static void await_calls(struct nfs_server *server, uint64_t node, uint64_t up_to,
                                  const struct nfs_connection *except)
{
    for (const struct nfs_request *call = server->under_way; call != NULL;) {
        if (call->connection == except || call->connection->node != node ||
            call->incarnation > up_to) {
            call = call->next;
            continue;
        }
        RT_REACHED("an NFS server waits for the calls of a node");
        server->awaiting++;
        enum rt_error err = rt_wait(server->base.rt, &server->call_ended, RT_FOREVER);
        RT_ASSERT(server->base.rt, err == RT_OK);
        server->awaiting--;
        call = server->under_way;
    }
}

/* ---- calls ---- */

/* Makes `connection` the node's only connection, by ending the others (N1). */
static void replace_connections(struct nfs_connection *connection, uint64_t node)
{
    for (struct share_connection *each = connection->base.server->connections; each != NULL;
         each = each->next) {
        if (((struct nfs_connection *)each)->node == node && !RT_PLANTED(nfs_old_line_stays)) {
            share_connection_end(each);
        }
    }
    connection->node = node;
}

bool nfs_admit_call(struct nfs_request *request, const struct rpc_call *call)
{
    struct nfs_connection *connection = request->connection;
    struct nfs_server *server = request->server;
    struct share_reader in = call->credential, name;
    (void)share_take32(&in);
    name = in;
    (void)nfs_take_opaque(&in, NFS_MACHINE_BYTES - 1);
    (void)share_take_bytes(&in, 8);
    bool is_node = share_take32(&in) == 3 && share_take32(&in) == NFS_NODE_MARK;
    request->incarnation = share_take(&in, 8);
    if (call->flavor != RPC_AUTH_SYS || !is_node || in.failed) {
        return true;
    }

    if (connection->node == 0) {
        replace_connections(connection, take_name(&name));
    }
    if (!connection->is_alone && !RT_PLANTED(nfs_old_line_stays)) {
        await_calls(server, connection->node, NFS_ANY_INCARNATION, connection);
        connection->is_alone = true;
    }

    const struct nfs_bar *bar = find_bar(server, connection->node);
    if (connection->base.line.stream == NULL ||
        (bar != NULL && request->incarnation <= bar->up_to && !RT_PLANTED(nfs_bar_ignored))) {
        RT_SOMETIMES(connection->base.line.stream != NULL, "the call of a barred node is refused");
        return false;
    }

    request->next = server->under_way;
    server->under_way = request;
    return true;
}

void nfs_end_call(struct nfs_request *request)
{
    struct nfs_server *server = request->server;
    struct nfs_request **link = &server->under_way;
    while (*link != NULL && *link != request) {
        link = &(*link)->next;
    }
    if (*link != NULL) {
        *link = request->next;
    }
    if (server->awaiting > 0) {
        rt_signal_all(request->rt, &server->call_ended);
    }
}

/* ---- bars ---- */

/* Makes a bar durable. Each incarnation has its own record, so that a delayed write cannot lower
 * a newer bar. */
RT_BLOCKS static enum rt_error store_bar(struct nfs_server *server, struct nfs_bar *bar,
                                         uint64_t incarnation)
{
    struct share_message record;
    share_message_init(&record, server->base.rt, false);
    SHARE_PUT(&record, {1, FORMAT}, {8, bar->node}, {8, incarnation});
    enum rt_error err =
        share_store(&server->base, PREFIX, (const uint64_t[]){bar->node, incarnation}, &record);
    share_message_close(&record);
    const uint64_t before[] = {bar->node, bar->stored};
    if (err == RT_OK && incarnation > bar->stored) {
        bar->stored = incarnation;
        if (before[1] > 0) {
            /* A leftover is harmless. */
            (void)!share_store(&server->base, PREFIX, before, NULL);
        }
    }
    return err;
}

uint32_t nfs_bar(struct nfs_request *request)
{
    struct nfs_server *server = request->server;
    uint64_t node = take_name(&request->in), incarnation = share_take(&request->in, 8);
    if (request->in.failed || incarnation >= NFS_ANY_INCARNATION) {
        return NFS_INVAL;
    }
    struct nfs_bar *bar = raise_bar(server, node, incarnation);
    if (bar == NULL) {
        return NFS_DISCONNECT;
    }
    request->incarnation = NFS_ANY_INCARNATION; /* So that this call does not wait for itself. */
    await_calls(server, node, incarnation, NULL);
    return nfs_status_of(bar->stored < incarnation ? store_bar(server, bar, incarnation) : RT_OK);
}

/* Restores from a stored record up to which incarnation a node is fenced. Returns RT_INVALID if the
 * record is malformed. */
static enum rt_error load_bar(struct share_server *server, struct share_reader *record)
{
    bool is_known = share_take(record, 1) == FORMAT;
    uint64_t node = share_take(record, 8), incarnation = share_take(record, 8);
    if (!is_known || record->failed) {
        return RT_INVALID;
    }
    struct nfs_bar *bar = raise_bar((struct nfs_server *)server, node, incarnation);
    if (bar != NULL) {
        bar->stored = bar->up_to;
    }
    return bar != NULL ? RT_OK : RT_NO_MEMORY;
}

enum rt_error nfs_load_bars(struct nfs_server *server)
{
    return share_store_read(&server->base, PREFIX, load_bar);
}

void nfs_free_bars(struct nfs_server *server)
{
    while (server->bars != NULL) {
        struct nfs_bar *bar = server->bars;
        server->bars = bar->next;
        rt_free(server->base.rt, bar);
    }
}

/* ---- claims (N4) ---- */

struct nfs_claim {
    struct nfs_claim *next;
    struct nfs_connection *connection;
    uint64_t key;
};

static struct nfs_claim *find_claim(const struct nfs_server *server, uint64_t key)
{
    struct nfs_claim *claim = server->claims;
    while (claim != NULL && claim->key != key) {
        claim = claim->next;
    }
    return claim;
}

uint32_t nfs_claim(struct nfs_request *request)
{
    struct nfs_server *server = request->server;
    const uint64_t key = share_take(&request->in, 8);
    const bool keeps = share_take32(&request->in) != 0;
    struct nfs_claim *claim = NULL;
    while ((claim = find_claim(server, key)) != NULL && claim->connection != request->connection) {
        if (request->in.failed || request->connection->base.line.stream == NULL) {
            return NFS_DISCONNECT; /* so no two connections wait for each other */
        }
        RT_REACHED("an NFS server ends the connection that has claimed a file");
        share_connection_end(&claim->connection->base);
        enum rt_error err = rt_wait(request->rt, &server->call_ended, RT_FOREVER);
        RT_ASSERT(request->rt, err == RT_OK);
    }
    if (keeps && claim == NULL) {
        if ((claim = rt_alloc(request->rt, sizeof *claim)) == NULL) {
            return NFS_DISCONNECT;
        }
        *claim = (struct nfs_claim){server->claims, request->connection, key};
        server->claims = claim;
    }
    return NFS_OK;
}

void nfs_drop_claims(struct nfs_connection *connection)
{
    struct nfs_server *server = (struct nfs_server *)connection->base.server;
    for (struct nfs_claim **link = &server->claims; *link != NULL;) {
        struct nfs_claim *claim = *link;
        if (claim->connection == connection) {
            *link = claim->next;
            rt_free(server->base.rt, claim);
            rt_signal_all(server->base.rt, &server->call_ended);
        } else {
            link = &claim->next;
        }
    }
}
