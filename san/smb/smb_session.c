/* san/smb/smb_session.c - dialects, sessions and trees.
 *
 * Clients expect to log on, so the server goes through the two steps of NTLM, bare or inside of
 * SPNEGO. It checks nothing, and tells each client that it is a guest. */
#include "san/smb/smb_parts.h"

#include <string.h>

#define DIALECT_202      0x0202u
#define DIALECT_300      0x0300u
#define DIALECT_WILDCARD 0x02ffu
#define IS_GUEST         1u
#define IS_ANONYMOUS     2u

#define NTLM_SIGNATURE "NTLMSSP"
#define NTLM_FLAGS     0xa08a8215u /* Unicode, NTLM with extended security, target information */
#define NTLM_OID       "\x06\x0a\x2b\x06\x01\x04\x01\x82\x37\x02\x02\x0a"

/* ---- dialects ---- */

static void put_negotiation(struct smb_request *request, uint16_t dialect)
{
    /* SPNEGO's NegTokenInit, with NTLM as its one mechanism. */
    static const char offer[] = "\x60\x1c\x06\x06\x2b\x06\x01\x05\x05\x02"
                                "\xa0\x12\x30\x10\xa0\x0e\x30\x0c" NTLM_OID;
    const uint32_t offer_at = SMB_HEADER_BYTES + 64, offer_bytes = sizeof offer - 1;
    struct share_message *out = request->out;
    uint64_t name = share_hash(rt_id(request->rt));
    bool has_context = dialect == SMB_DIALECT_311;
    uint32_t io_bytes = dialect == DIALECT_202 ? SMB_CREDIT_BYTES : SHARE_IO_BYTES;
    uint32_t capabilities = (dialect > DIALECT_202 ? SMB_CAP_LEASING | SMB_CAP_LARGE_MTU : 0) |
                            (dialect >= DIALECT_300 ? SMB_CAP_PERSISTENT : 0);
    SHARE_PUT(out, {2, 65}, {2, 1}, {2, dialect}, {2, has_context}, {8, name}, {8, ~name},
              {4, capabilities}, {4, io_bytes}, {4, io_bytes}, {4, io_bytes},
              {8, smb_time(rt_wall_clock(request->rt))}, {8, 0}, {2, offer_at}, {2, offer_bytes},
              {4, has_context ? (offer_at + offer_bytes + 7) & ~7u : 0});
    share_put_bytes(out, offer, offer_bytes);
    if (has_context) { /* SHA-512; nothing is signed, so nobody needs the hash */
        share_align(out, 8);
        SHARE_PUT(out, {2, SMB_PREAUTH_CONTEXT}, {2, 38}, {4, 0}, {2, 1}, {2, 32}, {2, 1}, {32, 0});
    }
}

void smb_offer_upgrade(struct smb_request *request)
{
    smb_put_header(request->out, &(struct smb_header){.credits = 1, .flags = SMB_IS_ANSWER});
    put_negotiation(request, DIALECT_WILDCARD);
}

uint32_t smb_negotiate(struct smb_request *request)
{
    struct share_reader *in = &request->in;
    uint16_t count = share_take16(in), best = 0;
    (void)share_take_bytes(in, 8);
    share_take_into(in, request->connection->client, SMB_GUID_BYTES);
    (void)share_take_bytes(in, 8);
    for (uint32_t i = 0; i < count; i++) {
        uint16_t dialect = share_take16(in);
        bool is_known = dialect == DIALECT_202 || dialect == 0x0210 || dialect == DIALECT_300 ||
                        dialect == 0x0302 || dialect == SMB_DIALECT_311;
        best = is_known && dialect > best ? dialect : best;
    }
    if (in->failed || best == 0) {
        return in->failed || count == 0 ? SMB_INVALID_PARAMETER : SMB_NOT_SUPPORTED;
    }
    request->connection->dialect = best;
    put_negotiation(request, best);
    return SMB_OK;
}

/* ---- sessions ---- */

static struct smb_session *find_session(struct smb_connection *connection, uint64_t id)
{
    for (uint32_t i = 0; i < SMB_SESSIONS_MAX; i++) {
        if (connection->sessions[i].id == id) {
            return &connection->sessions[i];
        }
    }
    return NULL;
}

struct smb_session *smb_session_of(const struct smb_request *request)
{
    uint64_t id = request->header.session;
    return id != 0 ? find_session(request->connection, id) : NULL;
}

void smb_end_session(struct smb_server *server, uint64_t id)
{
    for (struct share_connection *each = server->base.connections; each; each = each->next) {
        struct smb_session *session = find_session((struct smb_connection *)each, id);
        if (session != NULL) {
            *session = (struct smb_session){0};
        }
    }
    smb_disconnect_opens(server, id, 0);
}

/* Returns a reader for the NTLM message in a token, positioned after its signature. */
static struct share_reader find_ntlm(struct share_reader token, bool *is_wrapped)
{
    uint32_t at = 0;
    while (at + sizeof NTLM_SIGNATURE <= token.length &&
           memcmp(token.bytes + at, NTLM_SIGNATURE, sizeof NTLM_SIGNATURE) != 0) {
        at++;
    }
    *is_wrapped = at > 0;
    struct share_reader message = share_part(&token, at, token.length - at);
    (void)share_take_bytes(&message, sizeof NTLM_SIGNATURE);
    return message;
}

/* Appends a SESSION_SETUP response with an NTLM challenge, which is inside an SPNEGO token if
 * `is_wrapped` is set. */
static void put_challenge(struct smb_request *request, bool is_wrapped)
{
    /* NegTokenResp: incomplete, NTLM, and a token of 96 bytes. */
    static const char wrapper[] =
        "\xa1\x79\x30\x77\xa0\x03\x0a\x01\x01\xa1\x0c" NTLM_OID "\xa2\x62\x04\x60";
    static const char name[] = "ORRERY";
    const uint32_t name_bytes = 2 * (sizeof name - 1), info_bytes = 2 * (4 + name_bytes) + 4;
    const uint32_t wrapper_bytes = is_wrapped ? sizeof wrapper - 1 : 0;
    struct share_message *out = request->out;
    SHARE_PUT(out, {2, 9}, {2, 0}, {2, SMB_HEADER_BYTES + 8},
              {2, wrapper_bytes + 48 + name_bytes + info_bytes});
    share_put_bytes(out, wrapper, wrapper_bytes);
    share_put_bytes(out, NTLM_SIGNATURE, sizeof NTLM_SIGNATURE);
    SHARE_PUT(out, {4, 2}, {2, name_bytes}, {2, name_bytes}, {4, 48}, {4, NTLM_FLAGS},
              {8, request->header.session}, {8, 0}, {2, info_bytes}, {2, info_bytes},
              {4, 48 + name_bytes});
    (void)smb_put_text(out, name);
    for (uint32_t kind = 2; kind > 0; kind--) { /* the names of the domain and of the computer */
        SHARE_PUT(out, {2, kind}, {2, name_bytes});
        (void)smb_put_text(out, name);
    }
    SHARE_PUT(out, {4, 0});
}

/* Binds an additional channel of the same client to a session, with the trees that the session
 * has now. The server does not advertise multichannel, because it cannot sign. */
static uint32_t bind_session(struct smb_request *request)
{
    struct smb_connection *own = request->connection;
    struct smb_session *slot = smb_session_of(request) == NULL ? find_session(own, 0) : NULL;
    for (struct share_connection *each = request->server->base.connections;
         each != NULL && slot != NULL; each = each->next) {
        struct smb_connection *other = (struct smb_connection *)each;
        const struct smb_session *session = find_session(other, request->header.session);
        if (session != NULL && session->is_valid &&
            memcmp(other->client, own->client, SMB_GUID_BYTES) == 0) {
            *slot = *session;
            slot->is_bound = true;
            SHARE_PUT(request->out, {2, 9}, {2, IS_ANONYMOUS}, {2, SMB_HEADER_BYTES + 8}, {3, 0});
            return SMB_OK;
        }
    }
    return SMB_NOT_SUPPORTED;
}

uint32_t smb_set_up_session(struct smb_request *request)
{
    static const char completed[] = "\xa1\x07\x30\x05\xa0\x03\x0a\x01\x00";
    struct share_reader *in = &request->in;
    bool binds = (share_take(in, 1) & 1) != 0, is_wrapped = false;
    (void)share_take_bytes(in, 9);
    uint16_t token_at = share_take16(in), token_bytes = share_take16(in);
    uint64_t previous = share_take(in, 8);
    struct share_reader ntlm = find_ntlm(share_part(in, token_at, token_bytes), &is_wrapped);
    uint32_t step = share_take32(&ntlm);

    if (in->failed || binds) {
        return in->failed ? SMB_INVALID_PARAMETER : bind_session(request);
    }
    struct smb_session *session = find_session(request->connection, request->header.session);
    if (session == NULL) {
        return request->header.session == 0 ? SMB_INSUFFICIENT_RESOURCES : SMB_USER_SESSION_DELETED;
    }

    /* NTLM takes two requests: message 1 (NEGOTIATE) is answered with a challenge, and message 3
     * (AUTHENTICATE) completes the session. */
    if (step == 1) {
        if (session->id == 0) {
            *session = (struct smb_session){.id = ++request->server->last_id};
        }
        request->header.session = session->id;
        put_challenge(request, is_wrapped);
        return SMB_MORE_PROCESSING;
    }

    (void)share_take_bytes(&ntlm, 24);
    bool has_user = share_take16(&ntlm) > 0;
    if (step != 3 || ntlm.failed || session->id == 0) {
        return SMB_LOGON_FAILURE;
    }

    session->is_valid = true;
    if (previous != 0 && previous != session->id) {
        smb_end_session(request->server, previous);
    }

    uint32_t bytes = is_wrapped ? sizeof completed - 1 : 0;
    SHARE_PUT(request->out, {2, 9}, {2, has_user ? IS_GUEST : IS_ANONYMOUS},
              {2, SMB_HEADER_BYTES + 8}, {2, bytes});
    share_put_bytes(request->out, completed, bytes > 0 ? bytes : 1);
    return SMB_OK;
}

uint32_t smb_log_off(struct smb_request *request)
{
    smb_end_session(request->server, request->header.session);
    SHARE_PUT(request->out, {2, 4}, {2, 0});
    return SMB_OK;
}

/* ---- trees ---- */

static struct smb_tree *find_tree(struct smb_session *session, uint32_t id)
{
    for (uint32_t i = 0; session != NULL && i < SMB_TREES_MAX; i++) {
        if (session->trees[i].id == id) {
            return &session->trees[i];
        }
    }
    return NULL;
}

struct smb_tree *smb_tree_of(const struct smb_request *request)
{
    uint32_t id = request->header.tree;
    return id != 0 ? find_tree(smb_session_of(request), id) : NULL;
}

/* Names of shares ignore the case of ASCII letters. */
static int fold(char letter)
{
    return letter >= 'a' && letter <= 'z' ? letter - 'a' + 'A' : letter;
}

static bool is_same_name(const char *a, const char *b)
{
    while (*a != 0 && fold(*a) == fold(*b)) {
        a++, b++;
    }
    return *a == *b;
}

uint32_t smb_connect_tree(struct smb_request *request)
{
    char path[SHARE_PATH_BYTES];
    (void)share_take16(&request->in);
    uint16_t path_at = share_take16(&request->in), path_bytes = share_take16(&request->in);
    if (!smb_take_text(share_part(&request->in, path_at, path_bytes), path, sizeof path)) {
        return SMB_INVALID_PARAMETER;
    }

    const char *name = path + strlen(path);
    while (name > path && name[-1] != '\\') {
        name--;
    }
    struct smb_share *share = NULL;
    for (uint32_t i = 0; i < request->server->base.options->share_count; i++) {
        struct smb_share *each = &request->server->shares[i];
        bool is_exact = strcmp(each->share->name, name) == 0;
        share = is_exact || (!share && is_same_name(each->share->name, name)) ? each : share;
    }
    if (share == NULL && !is_same_name("IPC$", name)) {
        return SMB_BAD_NETWORK_NAME;
    }

    struct smb_session *session = smb_session_of(request);
    struct smb_tree *tree = find_tree(session, 0);
    if (tree == NULL || session->last_tree == UINT32_MAX - 1) {
        return SMB_INSUFFICIENT_RESOURCES;
    }
    *tree = (struct smb_tree){++session->last_tree, share};
    request->header.tree = tree->id;

    bool is_continuous =
        share != NULL && share->share->is_continuous && request->connection->dialect >= DIALECT_300;
    SHARE_PUT(request->out, {2, 16}, {1, share != NULL ? 1 : 2}, {1, 0}, {4, 0},
              {4, is_continuous ? SMB_SHARE_IS_CONTINUOUS : 0},
              {4, share && share->share->is_read_only ? SMB_ACCESS_TO_READ : SMB_ACCESS_TO_ALL});
    return SMB_OK;
}

uint32_t smb_disconnect_tree(struct smb_request *request)
{
    *smb_tree_of(request) = (struct smb_tree){0};
    smb_disconnect_opens(request->server, request->header.session, request->header.tree);
    SHARE_PUT(request->out, {2, 4}, {2, 0});
    return SMB_OK;
}
