#include "san/iscsi/iscsi_chap.h"
#include "san/iscsi/iscsi_initiator_parts.h"

#include <string.h>

#define ANSWER_BYTES    16384u
#define CHALLENGE_BYTES 16u
#define MOVES_MAX       4u /* redirections that are followed */

struct login {
    struct initiator_connection *connection;
    struct iscsi_session *session;
    struct rt_stream *stream;
    rt_time deadline;
    enum iscsi_stage stage;
    uint16_t tsih; /* 0: this connection begins the session */
    bool has_turn;
    struct iscsi_parameters agreed;
    uint64_t offered; /* keys, by bit */
    char question_bytes[ISCSI_LOGIN_DATA_BYTES];
    struct iscsi_text question;
    uint8_t response[ISCSI_HEADER_BYTES];
    char answer[ANSWER_BYTES];
    uint32_t answer_length;
    enum rt_error err;
    const char *why;
};
_Static_assert(ISCSI_KEY_COUNT <= 64, "a bit for each key");

static bool fail(struct login *login, enum rt_error err, const char *why)
{
    login->err = err;
    login->why = why;
    return false;
}

/* ---- questions and answers ---------------------------------------------------------------------------------------------------------------- */

/* Sends the question and forgets it. */
RT_BLOCKS static bool ask(struct rt *rt, struct login *login, bool goes_on)
{
    const struct iscsi_session *session = login->session;
    bool is_last = login->stage == ISCSI_STAGE_OPERATIONAL;
    uint8_t next = is_last ? ISCSI_STAGE_FULL_FEATURE : ISCSI_STAGE_OPERATIONAL;
    uint8_t header[ISCSI_HEADER_BYTES] = {ISCSI_LOGIN | ISCSI_IMMEDIATE,
                                          goes_on ? ISCSI_TRANSIT | ISCSI_STAGES(login->stage, next)
                                                  : ISCSI_STAGES(login->stage, 0),
                                          ISCSI_VERSION, ISCSI_VERSION};
    static const uint8_t zeroes[3] = {0};
    uint32_t length = login->question.length;
    memcpy(header + ISCSI_AT_ISID, session->options.isid, sizeof session->options.isid);
    iscsi_set_tsih(header, login->tsih);
    iscsi_set_task_tag(header, 0);
    iscsi_set_cid(header, login->connection->cid);
    iscsi_set_cmd_sn(header, session->cmd_sn);
    iscsi_set_exp_stat_sn(header, login->connection->exp_stat_sn);
    iscsi_set_data_length(header, length);
    const struct rt_slice slices[] = {
        {.bytes = header, .length = sizeof header},
        {.bytes = login->question_bytes, .length = length},
        {.bytes = zeroes, .length = iscsi_padded(length) - length},
    };
    uint32_t count = length == 0 ? 1 : slices[2].length == 0 ? 2 : 3;
    RT_ASSERT(rt, !login->question.full);
    login->question.length = 0;
    enum rt_error err = rt_write(rt, login->stream, slices, count, login->deadline);
    return err == RT_OK || fail(login, err, "the connection broke during the login");
}

/* 11.13.5 */
static bool is_accepted(struct login *login)
{
    static const struct {
        enum iscsi_login_status status;
        enum rt_error err;
        const char *why;
    } refusals[] = {
        {ISCSI_LOGIN_NOT_AUTHENTICATED, RT_DENIED, "the target wants another proof of who this is"},
        {ISCSI_LOGIN_FORBIDDEN, RT_DENIED, "the target does not let this initiator in"},
        {ISCSI_LOGIN_NO_TARGET, RT_REFUSED, "there is no target of that name"},
        {ISCSI_LOGIN_TARGET_REMOVED, RT_REFUSED, "the target has been taken away"},
        {ISCSI_LOGIN_TOO_MANY_CONNECTIONS, RT_REFUSED, "the session has all its connections"},
        {ISCSI_LOGIN_NO_SESSION, RT_NOT_FOUND, "the target does not know the session any more"},
        {ISCSI_LOGIN_UNAVAILABLE, RT_REFUSED, "the target is not available now"},
        {ISCSI_LOGIN_OUT_OF_RESOURCES, RT_REFUSED, "the target has no room for another session"},
    };
    enum iscsi_login_status status = (enum iscsi_login_status)iscsi_login_status(login->response);
    for (uint32_t i = 0; i < sizeof refusals / sizeof *refusals; i++) {
        if (refusals[i].status == status) {
            return fail(login, refusals[i].err, refusals[i].why);
        }
    }
    return status == ISCSI_LOGIN_OK || fail(login, RT_REFUSED, "the target refuses the login");
}

static bool is_moved(const struct login *login)
{
    return iscsi_login_status(login->response) >> 8 == ISCSI_LOGIN_MOVED >> 8;
}

/* The whole answer: text that goes on in the next PDU is asked for with empty questions (11.13.2). */
RT_BLOCKS static bool hear(struct rt *rt, struct login *login)
{
    uint8_t *header = login->response;
    login->answer_length = 0;
    for (;;) {
        enum rt_error err =
            rt_read_bytes(rt, login->stream, header, ISCSI_HEADER_BYTES, login->deadline);
        if (err != RT_OK) {
            return fail(login, err, "the target does not answer the login");
        }
        uint32_t length = iscsi_data_length(header), padded = iscsi_padded(length);
        if (iscsi_opcode(header) != ISCSI_LOGIN_RESPONSE || iscsi_ahs_bytes(header) != 0 ||
            padded > ANSWER_BYTES - login->answer_length) {
            return fail(login, RT_INVALID, "the target's answer to the login is none");
        }
        char *answer = login->answer + login->answer_length;
        if (length > 0) {
            err = rt_read_bytes(rt, login->stream, answer, padded, login->deadline);
        }
        if (err != RT_OK) {
            return fail(login, err, "the target's answer to the login breaks off");
        }
        login->answer_length += length;
        login->connection->exp_stat_sn = iscsi_stat_sn(header) + 1;
        if (iscsi_login_status(header) != ISCSI_LOGIN_OK) {
            return is_moved(login) || is_accepted(login);
        }
        if ((header[ISCSI_AT_FLAGS] & ISCSI_CONTINUE) == 0) {
            return true;
        }
        if (!ask(rt, login, false)) {
            return false;
        }
    }
}

/* The value of a key in the answer, or NULL. */
static const char *answer_of(const struct login *login, enum iscsi_key key)
{
    struct iscsi_text_reader reader = {.bytes = login->answer, .length = login->answer_length};
    struct iscsi_pair pair;
    while (iscsi_text_next(&reader, &pair)) {
        if (iscsi_key_find(pair.key) == key) {
            return pair.value;
        }
    }
    return NULL;
}

/* ---- CHAP: 12.1.3 ---------------------------------------------------------------------------------------------------------------------------- */

/* What we send to be answered: different each time. */
static void make_challenge(struct rt *rt, struct iscsi_session *session,
                           uint8_t challenge[CHALLENGE_BYTES], uint8_t *identifier)
{
    for (uint32_t i = 0; i < CHALLENGE_BYTES; i += 8) {
        put_be64(challenge + i, rt_draw(rt, "iscsi-initiator-chap", session->draws++));
    }
    *identifier = (uint8_t)rt_draw(rt, "iscsi-initiator-chap", session->draws++);
}

/* Whether the target knows the secret that it has to know. */
static bool knows_secret(const struct login *login, enum iscsi_chap_hash hash, uint8_t identifier,
                         const uint8_t challenge[CHALLENGE_BYTES])
{
    const struct iscsi_secret *secret = &login->session->options.target;
    const char *name = answer_of(login, ISCSI_KEY_CHAP_N);
    const char *text = answer_of(login, ISCSI_KEY_CHAP_R);
    uint8_t response[ISCSI_CHAP_HASH_MAX], expected[ISCSI_CHAP_HASH_MAX];
    uint32_t length = 0;
    return name != NULL && text != NULL && strcmp(name, secret->user) == 0 &&
           iscsi_text_binary(text, response, sizeof response, &length) &&
           iscsi_chap_response(hash, identifier, secret->secret, challenge, CHALLENGE_BYTES,
                               expected) == length &&
           iscsi_chap_equal(response, expected, length);
}

RT_BLOCKS static bool prove(struct rt *rt, struct login *login)
{
    const struct iscsi_session_options *options = &login->session->options;
    uint8_t theirs[ISCSI_CHAP_CHALLENGE_MAX], ours[CHALLENGE_BYTES], response[ISCSI_CHAP_HASH_MAX];
    uint8_t our_identifier = 0;
    uint32_t length = 0;
    uint64_t identifier = 0;
    iscsi_text_put(&login->question, "CHAP_A", ISCSI_CHAP_OFFER);
    if (!ask(rt, login, false) || !hear(rt, login)) {
        return false;
    }
    const char *algorithm = answer_of(login, ISCSI_KEY_CHAP_A);
    const char *number = answer_of(login, ISCSI_KEY_CHAP_I);
    const char *challenge = answer_of(login, ISCSI_KEY_CHAP_C);
    enum iscsi_chap_hash hash = algorithm != NULL ? iscsi_chap_choose(algorithm) : ISCSI_CHAP_NONE;
    if (hash == ISCSI_CHAP_NONE || number == NULL || challenge == NULL ||
        !iscsi_text_number(number, &identifier) || identifier > 255 ||
        !iscsi_text_binary(challenge, theirs, sizeof theirs, &length)) {
        return fail(login, RT_INVALID, "the target's challenge is none");
    }
    uint32_t bytes = iscsi_chap_response(hash, (uint8_t)identifier, options->chap.secret, theirs,
                                         length, response);
    iscsi_text_put(&login->question, "CHAP_N", options->chap.user);
    iscsi_text_put_binary(&login->question, "CHAP_R", response, bytes);
    if (options->target.user != NULL) {
        make_challenge(rt, login->session, ours, &our_identifier);
        iscsi_text_put_number(&login->question, "CHAP_I", our_identifier);
        iscsi_text_put_binary(&login->question, "CHAP_C", ours, sizeof ours);
    }
    if (!ask(rt, login, true) || !hear(rt, login)) {
        return false;
    }
    return options->target.user == NULL || knows_secret(login, hash, our_identifier, ours) ||
           fail(login, RT_DENIED, "the target does not prove who it is");
}

/* ---- stages ----------------------------------------------------------------------------------------------------------------------------------- */

static void put_names(struct login *login)
{
    const struct iscsi_session_options *options = &login->session->options;
    iscsi_text_put(&login->question, "InitiatorName", options->initiator_name);
    if (options->target_name != NULL) {
        iscsi_text_put(&login->question, "TargetName", options->target_name);
    }
    iscsi_key_put(&login->question, ISCSI_KEY_SESSION_TYPE, options->target_name == NULL);
}

/* Proves who we are, where we have something to prove it by. */
RT_BLOCKS static bool security(struct rt *rt, struct login *login)
{
    const struct iscsi_session_options *options = &login->session->options;
    uint32_t method = 0, own = options->target.user != NULL ? 2 : 3; /* CHAP alone, or None too */
    login->stage = ISCSI_STAGE_SECURITY;
    put_names(login);
    iscsi_key_offer(&login->question, ISCSI_KEY_AUTH_METHOD, own);
    if (!ask(rt, login, true) || !hear(rt, login) || is_moved(login)) {
        return login->why == NULL;
    }
    const char *answer = answer_of(login, ISCSI_KEY_AUTH_METHOD);
    if (answer == NULL ||
        iscsi_key_confirm(ISCSI_KEY_AUTH_METHOD, own, answer, &method) != ISCSI_AGREED) {
        return fail(login, RT_DENIED, "the target does not speak CHAP");
    }
    if (method == 1 && !prove(rt, login)) {
        return false;
    }
    if ((login->response[ISCSI_AT_FLAGS] & ISCSI_TRANSIT) == 0) {
        return fail(login, RT_INVALID, "the target does not go on with the login");
    }
    login->stage = ISCSI_STAGE_OPERATIONAL;
    return true;
}

static uint32_t offer_of(uint32_t option, uint32_t otherwise, uint32_t most)
{
    uint32_t value = option != 0 ? option : otherwise;
    return value < most ? value : most;
}

/* What we would like: 13. */
static uint32_t own_value(const struct iscsi_session *session, enum iscsi_key key)
{
    const struct iscsi_session_options *options = &session->options;
    uint32_t max_burst = offer_of(options->max_burst_bytes, INITIATOR_BURST_BYTES, UINT32_MAX);
    switch (key) {
    case ISCSI_KEY_HEADER_DIGEST:
        return options->header_digest ? 3 : 1;
    case ISCSI_KEY_DATA_DIGEST:
        return options->data_digest ? 3 : 1;
    case ISCSI_KEY_RECEIVE_LENGTH:
        return ISCSI_RECEIVE_BYTES;
    case ISCSI_KEY_CONNECTIONS:
        return session->connection_count;
    case ISCSI_KEY_INITIAL_R2T:
        return options->solicited_only;
    case ISCSI_KEY_IMMEDIATE_DATA:
        return !options->solicited_only;
    case ISCSI_KEY_MAX_BURST:
        return max_burst;
    case ISCSI_KEY_FIRST_BURST: /* 13.14 */
        return offer_of(options->first_burst_bytes, ISCSI_RECEIVE_BYTES, max_burst);
    case ISCSI_KEY_OUTSTANDING_R2T:
        return offer_of(options->outstanding_r2ts, 1, INITIATOR_R2TS_MAX);
    case ISCSI_KEY_TIME_TO_WAIT:
        return 0;
    case ISCSI_KEY_RECOVERY_LEVEL:
        return options->error_recovery_level;
    case ISCSI_KEY_TASK_REPORTING:
        return 1; /* RFC3720 */
    case ISCSI_KEY_PROTOCOL_LEVEL:
        return 2; /* RFC 7144, 7.1 */
    default:
        return iscsi_keys[key].value;
    }
}

static void offer_all(struct login *login)
{
    static const enum iscsi_key keys[] = {
        ISCSI_KEY_HEADER_DIGEST, ISCSI_KEY_DATA_DIGEST,       ISCSI_KEY_RECEIVE_LENGTH,
        ISCSI_KEY_TIME_TO_WAIT,  ISCSI_KEY_TIME_TO_RETAIN,    ISCSI_KEY_RECOVERY_LEVEL,
        ISCSI_KEY_CONNECTIONS,   ISCSI_KEY_INITIAL_R2T,       ISCSI_KEY_IMMEDIATE_DATA,
        ISCSI_KEY_MAX_BURST,     ISCSI_KEY_FIRST_BURST,       ISCSI_KEY_OUTSTANDING_R2T,
        ISCSI_KEY_PDU_IN_ORDER,  ISCSI_KEY_SEQUENCE_IN_ORDER, ISCSI_KEY_PROTOCOL_LEVEL,
    };
    bool discovers = login->session->options.target_name == NULL;
    for (uint32_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        uint8_t when = iscsi_keys[keys[i]].when;
        if (((when & ISCSI_LEADING) != 0 && login->tsih != 0) ||
            ((when & ISCSI_NORMAL) != 0 && discovers)) {
            continue;
        }
        iscsi_key_offer(&login->question, keys[i], own_value(login->session, keys[i]));
        login->offered |= UINT64_C(1) << keys[i];
    }
}

/* An answer to what we offered, or an offer of the target's. */
static bool take_pair(struct login *login, const struct iscsi_pair *pair)
{
    enum iscsi_key key = iscsi_key_find(pair->key);
    if (key == ISCSI_KEY_COUNT) {
        iscsi_text_put(&login->question, pair->key, "NotUnderstood");
        return true;
    }
    const struct iscsi_key_info *info = &iscsi_keys[key];
    uint32_t own = own_value(login->session, key), *value = &login->agreed.of[key];
    bool is_declared = info->rule == ISCSI_RULE_NUMBER || info->rule == ISCSI_RULE_WORD;
    if (info->rule == ISCSI_RULE_TEXT) {
        return true;
    }
    if (is_declared) {
        return iscsi_key_answer(key, pair->value, own, value) == ISCSI_AGREED ||
               fail(login, RT_INVALID, "the target declares a value out of range");
    }
    if ((login->offered >> key & 1) != 0) {
        return iscsi_key_confirm(key, own, pair->value, value) != ISCSI_BROKEN ||
               fail(login, RT_INVALID, "the target's answer does not fit what was offered");
    }
    login->offered |= UINT64_C(1) << key;
    if (iscsi_key_answer(key, pair->value, own, value) == ISCSI_AGREED) {
        iscsi_key_put(&login->question, key, *value);
    } else {
        iscsi_text_put(&login->question, info->name, "Reject");
    }
    return true;
}

/* Agrees on all keys: until the target, too, has nothing more to say. */
RT_BLOCKS static bool operational(struct rt *rt, struct login *login)
{
    const uint8_t *response = login->response;
    offer_all(login);
    for (uint32_t rounds = 0; rounds < 8; rounds++) {
        if (!ask(rt, login, true) || !hear(rt, login) || is_moved(login)) {
            return login->why == NULL;
        }
        struct iscsi_text_reader reader = {.bytes = login->answer, .length = login->answer_length};
        struct iscsi_pair pair;
        while (iscsi_text_next(&reader, &pair)) {
            if (!take_pair(login, &pair)) {
                return false;
            }
        }
        if (reader.wrong != NULL || login->question.full) {
            return fail(login, RT_INVALID, "the target's answer to the login is no text");
        }
        if ((response[ISCSI_AT_FLAGS] & ISCSI_TRANSIT) != 0) {
            return iscsi_next_stage(response[ISCSI_AT_FLAGS]) == ISCSI_STAGE_FULL_FEATURE ||
                   fail(login, RT_INVALID, "the target jumps between the stages of a login");
        }
    }
    return fail(login, RT_INVALID, "the target does not come to an end with the login");
}

/* ---- the whole ---------------------------------------------------------------------------------------------------------------------------------- */

/* Two connections that each began the session would end each other's. Who waits here has a portal that answers. */
RT_BLOCKS static bool take_turn(struct rt *rt, struct login *login)
{
    struct iscsi_session *session = login->session;
    while (session->logging_in && !login->has_turn) {
        if (initiator_wait(rt, session, login->deadline) != RT_OK) {
            return false;
        }
    }
    login->has_turn = session->logging_in = true;
    login->tsih = session->tsih;
    return true;
}

/* What was agreed holds from now on. */
static bool settle(struct rt *rt, struct login *login)
{
    struct initiator_connection *connection = login->connection;
    struct iscsi_session *session = login->session;
    const struct iscsi_parameters *agreed = &login->agreed;
    uint32_t length = agreed->of[ISCSI_KEY_RECEIVE_LENGTH];
    if (login->tsih != session->tsih) {
        return fail(login, RT_RESET, "the session ended while a connection joined it");
    }
    /* No digest protects the login itself, so a damaged offer can turn them off. */
    if (session->options.requires_digests &&
        (agreed->of[ISCSI_KEY_HEADER_DIGEST] == 0 || agreed->of[ISCSI_KEY_DATA_DIGEST] == 0)) {
        return fail(login, RT_RESET, "the target did not agree to digests");
    }
    connection->stream = login->stream;
    connection->header_digest = agreed->of[ISCSI_KEY_HEADER_DIGEST] != 0;
    connection->data_digest = agreed->of[ISCSI_KEY_DATA_DIGEST] != 0;
    connection->send_bytes = length < ISCSI_RECEIVE_BYTES ? length : ISCSI_RECEIVE_BYTES;
    connection->heard_at = rt_now(rt);
    connection->pinged = connection->leaves = false;
    connection->held = 0;
    if (login->tsih == 0) {
        session->agreed = *agreed;
        session->tsih = iscsi_tsih(login->response);
        session->exp_cmd_sn = session->cmd_sn;
        session->max_cmd_sn = iscsi_max_cmd_sn(login->response);
    }
    initiator_began(rt, connection, login->tsih == 0);
    return true;
}

/* One attempt. `moved`: the target wants us elsewhere, at `portal`. */
RT_BLOCKS static bool try_portal(struct rt *rt, struct login *login, struct rt_address *portal,
                                 bool *moved)
{
    enum rt_error err = rt_connect(rt, *portal, login->deadline, &login->stream);
    if (err != RT_OK) {
        return fail(login, err, "the portal cannot be reached");
    }
    memset(login->response, 0, sizeof login->response);
    login->stage = ISCSI_STAGE_OPERATIONAL;
    login->offered = 0;
    login->connection->exp_stat_sn = 0;
    iscsi_parameters_init(&login->agreed);
    bool done = take_turn(rt, login);
    if (!done) {
        rt_close(rt, login->stream);
        return fail(login, RT_TIMED_OUT, "another connection of the session logs in all the time");
    }
    if (login->session->options.chap.user != NULL) {
        done = security(rt, login);
    } else {
        put_names(login);
    }
    done = done && (is_moved(login) || operational(rt, login));
    *moved = done && is_moved(login);
    if (done && !*moved && settle(rt, login)) {
        return true;
    }
    rt_close(rt, login->stream);
    login->question.length = 0;
    const char *address = *moved ? answer_of(login, ISCSI_KEY_TARGET_ADDRESS) : NULL;
    uint16_t group;
    if (*moved && (address == NULL || !initiator_parse_address(address, portal, &group))) {
        return fail(login, RT_REFUSED, "the target has moved, and does not say where");
    }
    return false;
}

enum rt_error initiator_login(struct rt *rt, struct initiator_connection *connection,
                              const char **why)
{
    struct iscsi_session *session = connection->session;
    struct login *login = rt_alloc(rt, sizeof *login);
    struct rt_address portal = connection->portal;
    bool done = false, moved = true;
    if (login == NULL) {
        *why = "there is no memory for a login";
        return RT_NO_MEMORY;
    }
    login->connection = connection;
    login->session = session;
    login->deadline = rt_now(rt) + session->options.login_timeout_ns;
    login->question = (struct iscsi_text){.bytes = login->question_bytes,
                                          .capacity = sizeof login->question_bytes};
    for (uint32_t moves = 0; !done && moved && login->why == NULL && moves <= MOVES_MAX; moves++) {
        done = try_portal(rt, login, &portal, &moved);
    }
    enum rt_error err = done ? RT_OK : login->why != NULL ? login->err : RT_REFUSED;
    if (!done) {
        *why = login->why != NULL ? login->why : "the target sends this initiator in circles";
    }
    if (login->has_turn) {
        RT_ASSERT(rt, session->logging_in);
        session->logging_in = false;
        initiator_changed(rt, session);
    }
    rt_free(rt, login);
    return err;
}
