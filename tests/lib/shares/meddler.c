/* tests/lib/shares/meddler.c - the relay, and the requests that our clients never send. */
#include "tests/lib/shares/meddler.h"

#include "san/nfs/nfs_wire.h"
#include "san/smb/smb_wire.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "tests/lib/shares/rig.h"
#include "tests/lib/shares/user.h"

#include <stdlib.h>
#include <string.h>

#define RELAY_PORT 999u

enum way { SPOILS_REQUESTS, SPOILS_ANSWERS, MAKES_UP, WAYS };

struct meddler {
    const uint8_t *input;
    size_t length;
    enum rig_protocol protocol;
    enum way way;
    uint32_t changed;
    struct rt_address server;
    struct rt_listener *listener;
    /* The connections to the client (SPOILS_REQUESTS) and to the server (SPOILS_ANSWERS). */
    struct share_line lines[2];
};

static uint8_t next_byte(struct meddler *m)
{
    if (m->length == 0) {
        return 0;
    }
    m->length--;
    return *m->input++;
}

/* Changes up to three bytes of the message and may truncate it, as the input directs. The bytes
 * before `from` stay intact. */
static void spoil(struct meddler *m, struct share_message *message, uint32_t from)
{
    static const uint8_t edges[] = {0, 1, 2, 0x2e, 0x2f, 0x5c, 0x80, 0xff};
    const uint8_t how = next_byte(m);
    for (uint32_t i = 0; i < how % 4U && message->length > from; i++) {
        uint8_t *at = &message->head[from + next_byte(m) % (message->length - from)];
        *at = (how & 4) != 0 ? edges[next_byte(m) % sizeof edges] : next_byte(m);
    }
    if (how >= 240 && message->length > from) {
        message->length = from + 1 + next_byte(m) % (message->length - from);
    }
    m->changed++;
}

/* ---- the relay ---- */

static uint32_t all_is_head(void *context, struct share_reader head)
{
    (void)context, (void)head;
    return UINT32_MAX;
}

/* Forwards the messages of one direction until the connection ends, and corrupts some of them if
 * `way` is the chosen mode. */
RT_BLOCKS static void pass_on(struct rt *rt, struct meddler *m, enum way way)
{
    const struct share_framing framing = {m->protocol == RIG_NFS, all_is_head};
    struct share_message message;
    share_message_init(&message, rt, false);
    while (share_receive(&m->lines[way].stream, &framing, NULL, &message) == RT_OK) {
        if (way == m->way && next_byte(m) >= 224) {
            spoil(m, &message, 0);
        }
        (void)!share_send(&m->lines[1 - way], &framing, &message, RT_S);
        share_message_close(&message);
    }
    share_message_close(&message);
    share_line_end(rt, &m->lines[0]);
    share_line_end(rt, &m->lines[1]);
}

static void pass_answers(struct rt *rt, void *context)
{
    pass_on(rt, context, SPOILS_ANSWERS);
}

static void relay(struct rt *rt, void *context)
{
    struct meddler *m = context;
    struct rt_address peer;
    struct rt_task *task = NULL;
    while (m->listener != NULL &&
           rt_accept(rt, m->listener, RT_FOREVER, &m->lines[0].stream, &peer) == RT_OK) {
        SIM_ASSERT(rt_connect(rt, m->server, RT_FOREVER, &m->lines[1].stream) == RT_OK);
        SIM_ASSERT(rt_spawn(rt, "answers", pass_answers, m, &task) == RT_OK);
        pass_on(rt, m, SPOILS_REQUESTS);
        SIM_ASSERT(rt_join(rt, task, RT_FOREVER) == RT_OK);
    }
    rt_free(rt, m->lines[0].pieces.items);
    rt_free(rt, m->lines[1].pieces.items);
}

RT_BLOCKS static void use_relay(struct rig *rig, struct meddler *m, struct rig_client *user)
{
    struct rt_task *task = NULL;
    m->server = user->portal;
    user->portal = (struct rt_address){rig->own_ip4, RELAY_PORT};
    SIM_ASSERT(rt_listen(rig->rt, user->portal, 4, &m->listener) == RT_OK);
    SIM_ASSERT(rt_spawn(rig->rt, "relay", relay, m, &task) == RT_OK);
    for (uint32_t i = 0; i < 4; i++) {
        (void)user_exercise(user->client);
    }
    share_client_free(user->client);
    rt_close_listener(rig->rt, m->listener);
    m->listener = NULL;
    SIM_ASSERT(rt_join(rig->rt, task, RT_FOREVER) == RT_OK);
}

/* ---- requests of all kinds ---- */

/* A request template. `body` is a list of words: BYTES:VALUE for an integer field, F for the
 * file's handle, D for the root's handle, and 'NAME for a string. */
struct shape {
    uint16_t command;
    const char *body;
};

static const struct shape smb_templates[] = {
    {SMB_CREATE, "2:57 1:0 1:9 20:0 4:0x10000000 4:0 4:7 4:3 4:0x1000 2:120 2:8 8:0 'a/ab"},
    {SMB_CREATE, "2:57 22:0 4:0x10000000 4:0 4:7 4:5 4:0 2:120 2:8 4:128 4:40 'abcd 4:0 2:16 2:4 "
                 "2:0 2:24 4:16 8:0x516e4844 16:0"},
    {SMB_QUERY_DIRECTORY, "2:33 1:37 1:1 4:0 D 2:96 2:6 4:300 '*?*"},
    {SMB_QUERY_INFO, "2:41 1:1 1:18 4:200 16:0 F"},
    {SMB_QUERY_INFO, "2:41 1:2 1:1 4:20 16:0 D"},
    {SMB_SET_INFO, "2:33 1:1 1:10 4:28 2:96 6:0 F 16:0 4:8 'a/.b"},
    {SMB_SET_INFO, "2:33 1:1 1:20 4:8 2:96 6:0 F 8:5000"},
    {SMB_SET_INFO, "2:33 1:1 1:13 4:1 2:96 6:0 F 1:1"},
    {SMB_IOCTL, "4:57 4:0x940cf F 4:120 4:16 12:0 4:64 8:1 8:0 8:9000"},
    {SMB_READ, "4:49 4:700 8:3 F 17:0"},
    {SMB_WRITE, "2:49 2:112 4:600 8:5 F 16:0 600:0"},
    {SMB_OPLOCK_BREAK, "8:24 F"},
    {SMB_CLOSE, "2:24 6:1 F"},
    {SMB_TREE_DISCONNECT, "4:4"},
    {SMB_LOGOFF, "4:4"},
};
static const struct shape nfs_templates[] = {
    {NFS_SETATTR, "F 12:0 4:1 8:5000 12:0"},
    {NFS_LOOKUP, "D '.."},
    {NFS_ACCESS, "F 4:63"},
    {NFS_READ, "F 8:3 4:700"},
    {NFS_WRITE, "F 8:5 4:600 4:0 4:600 600:0"},
    {NFS_CREATE, "D '.b 16:0 4:1 8:9 8:0"},
    {NFS_MKDIR, "D 'c 24:0"},
    {NFS_REMOVE, "D '.b"},
    {NFS_RMDIR, "D 'c"},
    {NFS_RENAME, "D 'a D '..c"},
    {NFS_READDIR, "D 16:0 4:200"},
    {NFS_READDIRPLUS, "D 8:1 8:0 4:600 4:600"},
    {NFS_FSSTAT, "D"},
    {NFS_PATHCONF, "D"},
    {NFS_COMMIT, "F 12:0"},
};
#define TEMPLATES (sizeof smb_templates / sizeof *smb_templates)
_Static_assert(sizeof smb_templates == sizeof nfs_templates, "one byte chooses in both");

static void put_body(struct share_message *out, const char *body,
                     const struct share_handle handles[2])
{
    const bool is_nfs = out->is_big_endian;
    for (size_t length; *body != 0; body += length + (body[length] == ' ')) {
        const struct share_handle *handle = &handles[*body == 'D'];
        char word[32] = "", *value = NULL;
        length = strcspn(body, " ");
        memcpy(word, body, length);
        if (word[0] == '\'' && is_nfs) {
            nfs_put_opaque(out, word + 1, length - 1);
        } else if (word[0] == '\'') {
            (void)smb_put_text(out, word + 1);
        } else if (length == 1 && is_nfs) {
            nfs_put_opaque(out, handle->id, handle->length);
        } else if (length == 1) {
            share_put_bytes(out, handle->id, 16);
        } else {
            uint32_t bytes = (uint32_t)strtoul(word, &value, 10);
            SHARE_PUT(out, {bytes, strtoull(value + 1, NULL, 0)});
        }
    }
}

/* Sends a request built from `shape`, corrupted unless `m` is NULL, and returns a reader of the
 * answer. The header is taken from a ping, because that carries the client's session. */
RT_BLOCKS static struct share_reader send_template(struct meddler *m, struct share_client *client,
                                                   struct share_call *call, struct shape shape,
                                                   const struct share_handle handles[2])
{
    const bool is_nfs = client->kind->is_big_endian;
    share_call_init(call, client);
    client->kind->make_ping(client, call);
    const uint32_t start = is_nfs ? call->request.length : SMB_HEADER_BYTES;
    call->request.length = start;
    share_patch(&call->request, is_nfs ? 20 : 12,
                (struct share_field){is_nfs ? 4 : 2, shape.command});
    put_body(&call->request, shape.body, handles);
    if (m != NULL) {
        spoil(m, &call->request, start);
    }
    (void)!share_call(client, client->connection, call, USER_WAIT(client, 1000));
    return share_message_reader(&call->answer);
}

/* Stores a handle of the share's root directory in handles[1]. */
RT_BLOCKS static void open_root(struct share_client *client, struct share_handle handles[2])
{
    static const struct shape opening = {SMB_CREATE, "2:57 22:0 4:1 4:0 4:7 4:1 4:1 13:0"};
    struct share_call call;
    /* For NFS, build the handle directly: the root is the rig's first file. */
    if (client->kind->is_big_endian) {
        handles[1] = handles[0];
        memset(handles[1].id + 8, 0, 7);
        handles[1].id[15] = 1;
        return;
    }
    struct share_reader answer = send_template(NULL, client, &call, opening, handles);
    (void)share_take_bytes(&answer, SMB_HEADER_BYTES + 64);
    share_take_into(&answer, handles[1].id, 16);
    (void)!share_call_end(client, &call, &(struct share_reader){0}, RT_OK);
}

/* Sends up to 64 corrupted template requests that the input chooses, and frees the client. */
RT_BLOCKS static void make_up(struct meddler *m, struct share_client *client)
{
    struct share_handle handles[2] = {0};
    for (uint32_t i = 0; i < 64 && m->length > 0; i++) {
        struct share_call call;
        if (i % 8 == 0 || !share_client_is_connected(client)) {
            share_line_end(client->rt, &client->line);
            handles[0] = (struct share_handle){.path = "a/f", .writes = true, .creates = true};
            (void)user_open(client, &handles[0]);
            open_root(client, handles);
        }
        const struct shape *all = m->protocol == RIG_SMB ? smb_templates : nfs_templates;
        (void)send_template(m, client, &call, all[next_byte(m) % TEMPLATES], handles);
        (void)!share_call_end(client, &call, &(struct share_reader){0}, RT_OK);
    }
    share_client_free(client);
}

static void meddle_in(struct rig *rig)
{
    struct meddler *m = rig->context;
    struct rig_client user;
    rig_client_init(rig, &user, m->protocol, "meddler");
    if (m->way == MAKES_UP) {
        make_up(m, user.client);
    } else {
        use_relay(rig, m, &user);
    }
    rig_client_init(rig, &user, m->protocol, "next");
    SIM_ASSERT(user_connect(user.client) == RT_OK);
    share_client_free(user.client);
}

uint32_t meddle(const uint8_t *input, size_t length)
{
    struct meddler m = {.input = input, .length = length};
    const uint8_t how = next_byte(&m);
    m.protocol = (enum rig_protocol)(how % 2);
    m.way = (enum way)(how / 2 % WAYS);
    rig_play(&(struct rig){.body = meddle_in, .is_continuous = how >= 128, .context = &m});
    return m.changed;
}
