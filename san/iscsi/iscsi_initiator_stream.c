#include "san/iscsi/iscsi_initiator_parts.h"

#include <string.h>

#define PUT_OFF_NS       INT64_C(1000000) /* a busy connection puts its watchdogs off no more often */
#define CALM_SILENCE_NS  INT64_C(20000000000) /* less than it takes a run to become calm */
#define PING_DELAY_SHARE 1024                 /* of its interval */

/* ---- output ----------------------------------------------------------------------------------------------------------------------------- */

static struct iscsi_output *filling(struct initiator_connection *connection)
{
    return &connection->output[connection->filling];
}

bool initiator_has_room(const struct initiator_connection *connection,
                        const struct iscsi_segment *data)
{
    return connection->up && iscsi_output_has_room(&connection->output[connection->filling], data);
}

enum rt_error initiator_make_room(struct rt *rt, struct initiator_connection *connection,
                                  const struct iscsi_segment *data, rt_time deadline)
{
    enum rt_error err = RT_OK;
    while (err == RT_OK && connection->up && !initiator_has_room(connection, data)) {
        RT_REACHED("a PDU waits for room in its connection");
        rt_signal(rt, &connection->work);
        err = initiator_wait(rt, connection->session, deadline);
    }
    return err == RT_OK && !connection->up ? RT_RESET : err;
}

void initiator_add(struct rt *rt, struct initiator_connection *connection, uint8_t *header,
                   const struct iscsi_segment *data, struct initiator_task *owner)
{
    uint8_t opcode = iscsi_opcode(header);
    RT_ASSERT(rt, initiator_has_room(connection, data));
    iscsi_set_exp_stat_sn(header, connection->held > 0 ? connection->held_stat_sn
                                                       : connection->exp_stat_sn);
    if (iscsi_is_immediate(header)) {
        iscsi_set_cmd_sn(header, connection->session->cmd_sn);
    }
    if (owner != NULL) {
        owner->uses++;
        owner->changes |= data->length > 0 && (opcode == ISCSI_COMMAND || opcode == ISCSI_DATA_OUT);
    }
    iscsi_output_add(rt, filling(connection), header, data, connection->header_digest,
                     connection->data_digest, owner);
}

void initiator_put(struct rt *rt, struct initiator_connection *connection, uint8_t *header,
                   const struct iscsi_segment *data, struct initiator_task *owner)
{
    initiator_add(rt, connection, header, data, owner);
    rt_signal(rt, &connection->work);
}

/* Whoever is writing sees to what comes meanwhile. */
static bool awaits_writer(struct initiator_connection *connection)
{
    return connection->up && !connection->writing && filling(connection)->pdu_count > 0;
}

RT_BLOCKS static void write_out(struct rt *rt, struct initiator_connection *connection)
{
    struct iscsi_output *output = filling(connection);
    for (uint32_t i = 0; i < output->pdu_count; i++) {
        struct initiator_task *task = output->pdus[i].owner;
        if (task != NULL) {
            task->departed = true;
        }
    }
    connection->filling ^= 1;
    connection->writing = true;
    RT_ASSERT(rt, filling(connection)->pdu_count == 0);
    if (connection->session->waiting > 0) {
        initiator_changed(rt, connection->session); /* there is room again */
    }
    enum rt_error err =
        rt_write(rt, connection->stream, output->slices, output->slice_count, RT_FOREVER);
    connection->writing = false;
    iscsi_output_empty(rt, output, initiator_unuse, connection->session);
    if (err != RT_OK || !connection->up) {
        initiator_break(rt, connection);
        initiator_changed(rt, connection->session); /* the reader waits for the writer to end */
    }
}

void initiator_flush(struct rt *rt, struct initiator_connection *connection)
{
    if (awaits_writer(connection) &&
        iscsi_output_bytes(filling(connection)) <= rt_writable(rt, connection->stream)) {
        write_out(rt, connection);
    }
    if (awaits_writer(connection)) {
        rt_signal(rt, &connection->work);
    }
}

/* 11.18: asks a silent target whether it is there; its answer also takes what we acknowledge. */
static void ping(struct rt *rt, struct initiator_connection *connection)
{
    uint8_t header[ISCSI_HEADER_BYTES] = {ISCSI_NOP_OUT | ISCSI_IMMEDIATE, ISCSI_FINAL};
    const struct iscsi_segment none = {0};
    iscsi_set_task_tag(header, INITIATOR_PING_TAG);
    iscsi_set_transfer_tag(header, ISCSI_NO_TAG);
    if (initiator_has_room(connection, &none)) {
        initiator_put(rt, connection, header, &none, NULL);
    }
    connection->pinged = true;
    connection->heard_at = rt_now(rt);
}

/* A ping may queue behind data, and TCP's window takes so many round trips to grow and to carry that. */
#define PING_ROUND_TRIPS 16

static rt_time ping_timeout(const struct initiator_connection *connection)
{
    const struct iscsi_session *session = connection->session;
    rt_time needed = connection->task_count > 0 ? PING_ROUND_TRIPS * session->round_trip_ns : 0;
    return needed > session->options.ping_timeout_ns ? needed : session->options.ping_timeout_ns;
}

/* A ping is a little late, so that the check of an idle path, which has the same interval, makes it needless. */
static rt_time silence_max(const struct initiator_connection *connection)
{
    const struct iscsi_session_options *options = &connection->session->options;
    return connection->pinged
               ? ping_timeout(connection)
               : options->ping_interval_ns + options->ping_interval_ns / PING_DELAY_SHARE;
}

void initiator_heard(struct rt *rt, struct initiator_connection *connection)
{
    bool was_pinged = connection->pinged;
    connection->heard_at = rt_now(rt);
    connection->pinged = connection->is_credited = false;
    if (!was_pinged && connection->heard_at - connection->put_off_at < PUT_OFF_NS) {
        return;
    }
    connection->put_off_at = connection->heard_at;
    rt_move_deadline(rt, &connection->work, connection->writer,
                     connection->heard_at + silence_max(connection));
    if (connection->heard_at >= connection->session->next_step) {
        initiator_put_off_keeper(rt, connection->session);
    }
}

/* While the writer waits for room it cannot ping, so the stream watches the silence in its place. */
RT_BLOCKS static void write_out_watched(struct rt *rt, struct initiator_connection *connection)
{
    const struct iscsi_session_options *options = &connection->session->options;
    rt_set_patience(rt, connection->stream,
                    options->ping_interval_ns + 2 * options->ping_timeout_ns);
    write_out(rt, connection);
    if (connection->up) {
        rt_set_patience(rt, connection->stream, 0);
    }
}

/* Whether it has been heard since anything last happened to storage. */
static bool is_surely_well(struct rt *rt, const struct initiator_connection *connection)
{
    return rt_is_calm(rt) && connection->task_count == 0 &&
           silence_max(connection) < CALM_SILENCE_NS;
}

/* Writes what there is to write, and pings when nothing comes. */
static void write_on(struct rt *rt, void *context)
{
    struct initiator_connection *connection = context;
    enum rt_error err = RT_OK;
    while (err != RT_CANCELLED) {
        if (awaits_writer(connection)) {
            write_out_watched(rt, connection);
            continue;
        }
        rt_time due = connection->up ? connection->heard_at + silence_max(connection) : RT_FOREVER;
        err = rt_wait(rt, &connection->work, due);
        if (connection->up && rt_now(rt) - connection->heard_at >= silence_max(connection)) {
            if (connection->pinged) {
                initiator_break(rt, connection);
            } else if (is_surely_well(rt, connection)) {
                connection->heard_at = rt_now(rt);
            } else if (rt_is_scaled(rt) && connection->carries_data && !connection->is_credited &&
                       rt_struck_at(rt) > connection->heard_at) {
                connection->heard_at = rt_struck_at(rt);
                connection->is_credited = true;
            } else {
                ping(rt, connection);
            }
        }
    }
}

/* ---- the life of a connection -------------------------------------------------------------------------------------------------------------- */

void initiator_break(struct rt *rt, struct initiator_connection *connection)
{
    if (connection->stream != NULL) {
        rt_close(rt, connection->stream);
        connection->stream = NULL;
        connection->up = false;
        rt_signal_all(rt, &connection->work);
        initiator_changed(rt, connection->session);
    }
}

void initiator_break_all(struct rt *rt, struct iscsi_session *session)
{
    for (uint32_t i = 0; i < session->connection_count; i++) {
        initiator_break(rt, session->connections[i]);
    }
}

#define SHORT_LIFE_NS   INT64_C(10000000)
#define SHORT_LIVES_MAX 32u

/* Logs in again, until it is done or the session closes. A target that keeps dropping the connection
 * soon after the login is asked no more often than one that refuses the login. */
RT_BLOCKS static bool log_in_again(struct rt *rt, struct initiator_connection *connection,
                                   uint32_t short_lives)
{
    RT_SOMETIMES(connection->tsih != 0, "a session logs in again");
    struct iscsi_session *session = connection->session;
    const char *why = NULL;
    bool was_in = connection->tsih != 0;
    rt_time wait_ns = was_in ? INT64_C(1000000000) * session->agreed.of[ISCSI_KEY_TIME_TO_WAIT] : 0;
    if (short_lives > SHORT_LIVES_MAX && wait_ns < INITIATOR_RETRY_NS) {
        wait_ns = INITIATOR_RETRY_NS;
    }
    while (!session->closing) {
        if (wait_ns > 0 && rt_sleep_until(rt, rt_now(rt) + wait_ns) != RT_OK) {
            return false;
        }
        enum rt_error err = initiator_login(rt, connection, &why);
        if (err == RT_OK) {
            return true;
        }
        if (err == RT_NOT_FOUND) {
            initiator_forget(rt, session); /* the target has */
        }
        wait_ns = err == RT_NOT_FOUND ? 0 : INITIATOR_RETRY_NS;
    }
    return false;
}

/* Reads until the connection breaks, and begins again. */
static void read_on(struct rt *rt, void *context)
{
    struct initiator_connection *connection = context;
    struct iscsi_session *session = connection->session;
    uint32_t short_lives = 0; /* of its last connections, in a row */
    while (!session->closing && (connection->up || log_in_again(rt, connection, short_lives))) {
        rt_time began = rt_now(rt);
        while (connection->up && initiator_read(rt, connection)) {
        }
        short_lives = rt_now(rt) - began < SHORT_LIFE_NS ? short_lives + 1 : 0;
        initiator_break(rt, connection);
        rt_release(rt, &connection->arrived);
        while (connection->writing && !session->closing) {
            if (initiator_wait(rt, session, RT_FOREVER) != RT_OK) {
                return;
            }
        }
        if (!session->closing) {
            RT_ASSERT(rt, !connection->writing); /* its output is about to be emptied */
            initiator_lost(rt, connection);
        }
    }
}

enum rt_error initiator_start(struct rt *rt, struct initiator_connection *connection)
{
    enum rt_error err = rt_spawn(rt, "iSCSI reader", read_on, connection, &connection->reader);
    return err != RT_OK ? err
                        : rt_spawn(rt, "iSCSI writer", write_on, connection, &connection->writer);
}
