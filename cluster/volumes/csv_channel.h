/* cluster/volumes/csv_channel.h - whole messages over a stream that one task reads and many write. */
#ifndef ORRERY_CLUSTER_VOLUMES_CSV_CHANNEL_H
#define ORRERY_CLUSTER_VOLUMES_CSV_CHANNEL_H

#include "cluster/volumes/csv_wire.h"

/* A stream that carries whole messages. Initialise only `stream`. */
struct csv_channel {
    struct rt_stream *stream; /* NULL once it is closed */
    bool sending;
    struct rt_condition sent;
};

/* Sends a message. Any failure closes the channel. */
RT_CHECKED RT_BLOCKS enum rt_error csv_send(struct rt *rt, struct csv_channel *channel,
                                            const struct csv_message *message, rt_time deadline);
/* Receives a message, which the caller releases after RT_OK. Returns INVALID if it is malformed. */
RT_CHECKED RT_BLOCKS enum rt_error csv_receive(struct rt *rt, struct csv_channel *channel,
                                               struct csv_message *out, rt_time deadline);
/* Closes the channel, so that sending and receiving tasks return with an error. A second call
 * does nothing. */
void csv_channel_close(struct rt *rt, struct csv_channel *channel);

/* Replaces the message's borrowed list with its own copy. Returns false if memory runs out. */
bool csv_message_own_list(struct rt *rt, struct csv_message *message);
/* Frees the message's list and data. */
void csv_message_release(struct rt *rt, struct csv_message *message);

#endif
