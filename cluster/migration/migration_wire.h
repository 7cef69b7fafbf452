/* cluster/migration/migration_wire.h - the messages of a migration, versions 1 to 9 (docs/reference/formats.md, "Live migration").
 *
 *       0        4       6      8                16               24       28       32
 *      ┌────────┬───────┬──────┬────────────────┬────────────────┬────────┬────────┬─────────────┐
 *      │ "OLM1" │version│ type │ migration id   │ argument       │ length │ CRC32C │ content ... │
 *      └────────┴───────┴──────┴────────────────┴────────────────┴────────┴────────┴─────────────┘
 *
 * All fields are big-endian. The CRC covers the header with the CRC field as zero, then the content.
 *
 *   source ──► target                               target ──► source
 *   CONFIGURE   order and VM configuration           RESERVED    memory is reserved
 *                                                    REFUSED     why, in words; argument: 1 if it may try again later
 *   PAGES       argument: entries; see below
 *   PACKED      the same, compressed
 *   ROUND_END   argument: round                      ROUND_OK    argument: entries received so far
 *   STATE       processor and devices
 *   PREPARE     argument: entries sent in all        READY       PREPARED is durable, it does not run
 *   SAVED       in place of all those: the VM is on its LUN; argument: its company
 *   GO          GIVEN is durable                     DONE        OWNED is durable, it runs
 *   FORGET      the source has freed the VM
 *   CANCEL                                           DISCARDED   it will never run here
 *   DISCARD     (answer to QUERY)                    QUERY       what became of it? argument: enum migration_stage
 *
 * PAGES: argument entries of 8 bytes, each index << 1 | zero, then 4,096 bytes for each entry whose zero bit is clear.
 *
 * PACKED: argument entries of 8 bytes, each index << 16 | bytes: 0 for a page that is all zero, 4,096 for one that follows as it is, else how
 * many bytes its compressed form has, which follows; then what follows, in that order. Its CRC covers the pages as they were before.
 *
 * Version 2 is version 1 and PACKED. A message says the least version that has it; CONFIGURE says 2 where PACKED may come, so that a target
 * that does not know it refuses at once. Version 3 adds SAVED in the same way: then the argument of CONFIGURE is MIGRATION_BY_DISK.
 * Version 4 adds the source's time-outs to that argument, if they are not the default.
 * Version 5 adds DISKS, which opens a second connection (cluster/migration/migration_disks.h). Version 6 adds CONFIRM there,
 * and the argument of SAVED (cluster/migration/quick_migration.h Q6).
 * Version 7 adds JOIN and PASS (cluster/migration/migration_streams.h). CONFIGURE only offers them, by a flag that older
 * targets ignore, and they follow only if RESERVED has the same flag.
 * Version 8 adds MIGRATION_STAYS_PAUSED to the argument of PREPARE.
 * Version 9 adds the messages from POST_COPY on (cluster/migration/postcopy.h).
 *
 * A target that needs long to free memory sends ROUND_OK before RESERVED, to show that it is there.
 *
 *  W1. A message is used only after its CRC was right, content included.
 *  W2. Lengths are checked against what the type allows before memory is taken. */
#ifndef ORRERY_CLUSTER_MIGRATION_WIRE_H
#define ORRERY_CLUSTER_MIGRATION_WIRE_H

#include "cluster/base/codec.h"
#include "rt/rt.h"

#define MIGRATION_PORT              6600 /* DOMAIN: Hyper-V's */
#define MIGRATION_VERSION           1u
#define MIGRATION_VERSION_PACKED    2u
#define MIGRATION_VERSION_SAVED     3u
#define MIGRATION_VERSION_TIMED     4u
#define MIGRATION_VERSION_DISKS     5u
#define MIGRATION_VERSION_PERMIT    6u
#define MIGRATION_VERSION_STREAMS   7u
#define MIGRATION_VERSION_PAUSED    8u
#define MIGRATION_VERSION_POST_COPY 9u
#define MIGRATION_MISSING_WORDS     256u /* the most words of a bitmap in one MISSING */
#define MIGRATION_BY_DISK           1u
#define MIGRATION_HEADER_BYTES      32u
#define MIGRATION_BATCH_PAGES       64u
#define MIGRATION_CONTENT_MAX       (64u << 20)
#define MIGRATION_NAME_MAX          64u
#define MIGRATION_ADDRESSES_MAX     8u
#define MIGRATION_TRY_AGAIN         1u /* argument of REFUSED */
#define MIGRATION_BAD_STATE         1u /* argument of DISCARDED */
#define MIGRATION_STRANGER          2u /* likewise */
#define MIGRATION_NO_DISKS          3u /* of both */
#define MIGRATION_NO_TABLES         4u /* of DISCARDED */
#define MIGRATION_LACKS_PAGES       1u /* argument of DONE */

/* In the argument of PREPARE: an administrator has paused the VM. */
#define MIGRATION_STAYS_PAUSED (UINT64_C(1) << 63)

/* In the arguments of CONFIGURE, RESERVED and JOIN. */
#define MIGRATION_BY_RDMA       1u /* JOIN */
#define MIGRATION_WITH_STREAMS  2u /* CONFIGURE and RESERVED */
#define MIGRATION_WORKERS_SHIFT 2u /* CONFIGURE and JOIN: how many should expand its pages */
#define MIGRATION_WORKERS_MASK  31u
#define MIGRATION_NUMBER_SHIFT  8u /* JOIN: of the stream */

enum migration_message_type {
    MIGRATION_CONFIGURE = 1,
    MIGRATION_RESERVED,
    MIGRATION_REFUSED,
    MIGRATION_PAGES,
    MIGRATION_ROUND_END,
    MIGRATION_ROUND_OK,
    MIGRATION_STATE,
    MIGRATION_PREPARE,
    MIGRATION_READY,
    MIGRATION_GO,
    MIGRATION_DONE,
    MIGRATION_FORGET,
    MIGRATION_CANCEL,
    MIGRATION_DISCARDED,
    MIGRATION_DISCARD,
    MIGRATION_QUERY,
    MIGRATION_PACKED,
    MIGRATION_SAVED,
    MIGRATION_DISKS,
    MIGRATION_CONFIRM,
    MIGRATION_JOIN,
    MIGRATION_PASS,
    MIGRATION_POST_COPY,
    MIGRATION_MISSING,
    MIGRATION_FETCH,
    MIGRATION_REQUEST,
    MIGRATION_AWAIT,
    MIGRATION_STATUS,
    MIGRATION_MESSAGE_TYPES
};

struct migration_message {
    enum migration_message_type type;
    uint64_t id;
    uint64_t argument;
    uint32_t length;
    uint32_t crc;     /* as received */
    uint32_t version; /* 0: the least that has the type */
};

/* Somebody at the other end: a name and an address on each network, in the order in which to try them. */
struct migration_peer {
    char name[MIGRATION_NAME_MAX];
    uint32_t address_count;
    struct rt_address addresses[MIGRATION_ADDRESSES_MAX];
};

/* What CONFIGURE carries. */
struct migration_configure {
    uint64_t request; /* the number under which records speak of this migration */
    char vm[MIGRATION_NAME_MAX];
    struct migration_peer source;
    struct rt_announcement announcement;
    const void *config; /* the VM's; borrowed from the content */
    uint32_t config_length;
};

/* Pages as a message carries them. */
struct migration_batch {
    uint32_t count;
    uint64_t entries[MIGRATION_BATCH_PAGES];
    struct rt_page
        pages[MIGRATION_BATCH_PAGES]; /* of entries without the zero bit, in their order; owned */
    uint32_t page_count;
    bool is_packed; /* migration_pack has filled in `packed` */
    struct rt_slice
        packed[MIGRATION_BATCH_PAGES]; /* of `pages`, compressed; length 0: as it is. Owned */
    /* Between migration_receive_packed and migration_expand. */
    struct migration_unexpanded {
        struct migration_message message;
        struct rt_slices slices; /* owned */
        uint16_t lengths[MIGRATION_BATCH_PAGES];
        uint32_t pages, crc;
    } unexpanded;
};

const char *migration_message_name(enum migration_message_type type);

/* Header to and from bytes. decode: INVALID for another magic, version, type, or a length that the type does not allow. Pure. */
void migration_encode_header(const struct migration_message *message,
                             uint8_t bytes[MIGRATION_HEADER_BYTES]);
RT_CHECKED enum rt_error migration_decode_header(const uint8_t bytes[MIGRATION_HEADER_BYTES],
                                                 struct migration_message *message);
/* A peer, as CONFIGURE and the journal have it. */
void migration_encode_peer(struct encoder *out, const struct migration_peer *peer);
void migration_decode_peer(struct decoder *in, struct migration_peer *peer);
/* CONFIGURE's content. encode returns its length (capacity is enough for all but `config`: MIGRATION_CONFIGURE_BYTES_MAX + its length). */
#define MIGRATION_CONFIGURE_BYTES_MAX 512u
uint32_t migration_encode_configure(const struct migration_configure *configure, uint8_t *bytes);
RT_CHECKED enum rt_error migration_decode_configure(const uint8_t *bytes, uint32_t length,
                                                    struct migration_configure *configure);

/* Whole milliseconds, of at most three days. */
struct migration_timeouts {
    rt_time silence_ns, disks_ns;
};
/* Into and out of the header of CONFIGURE. Nothing is sent if both are `default_ns`. */
void migration_put_timeouts(struct migration_message *configure, struct migration_timeouts timeouts,
                            rt_time default_ns);
struct migration_timeouts migration_get_timeouts(const struct migration_message *configure,
                                                 rt_time default_ns);

/* Sends a message with byte content. Errors of rt_write. */
RT_CHECKED RT_BLOCKS enum rt_error migration_send(struct rt *rt, struct rt_stream *stream,
                                                  const struct migration_message *message,
                                                  const void *content, rt_time deadline);
/* The length of a batch's message. */
uint64_t migration_batch_bytes(const struct migration_batch *batch);
/* Sends a batch, as PACKED if migration_pack has seen it and else as PAGES. */
RT_CHECKED RT_BLOCKS enum rt_error migration_write_batch(struct rt *rt, struct rt_stream *stream,
                                                         uint64_t id,
                                                         const struct migration_batch *batch,
                                                         rt_time deadline);
/* The same, and releases its pages, whatever the result. */
RT_CHECKED RT_BLOCKS enum rt_error migration_send_pages(struct rt *rt, struct rt_stream *stream,
                                                        uint64_t id, struct migration_batch *batch,
                                                        rt_time deadline);
/* Compresses the pages of a batch, each once: bulk work of the processor, which is paid for before the batch is sent. */
void migration_pack(struct rt *rt, struct migration_batch *batch);
/* Receives a header. The content is still in the stream. Errors of rt_read_bytes, INVALID. */
RT_CHECKED RT_BLOCKS enum rt_error migration_receive(struct rt *rt, struct rt_stream *stream,
                                                     struct migration_message *message,
                                                     rt_time deadline);
/* Receives byte content of a message (NULL where length is 0) and checks the CRC; rt_free it. INVALID, NO_MEMORY. */
RT_CHECKED RT_BLOCKS enum rt_error migration_receive_content(
    struct rt *rt, struct rt_stream *stream, const struct migration_message *message,
    uint8_t **content, rt_time deadline);
/* Receives the content of PAGES or PACKED and checks the CRC (W1); the batch owns the pages. `slices` is the caller's container. */
RT_CHECKED RT_BLOCKS enum rt_error migration_receive_pages(struct rt *rt, struct rt_stream *stream,
                                                           const struct migration_message *message,
                                                           struct migration_batch *batch,
                                                           struct rt_slices *slices,
                                                           rt_time deadline);
/* The same for PACKED in two halves, so that another task can do the second. After a failure of
 * either, the batch is empty. */
RT_CHECKED RT_BLOCKS enum rt_error migration_receive_packed(struct rt *rt, struct rt_stream *stream,
                                                            const struct migration_message *message,
                                                            struct migration_batch *batch,
                                                            rt_time deadline);
RT_CHECKED enum rt_error migration_expand(struct rt *rt, struct migration_batch *batch);
/* Leaves `from` empty. */
void migration_move_batch(struct migration_batch *to, struct migration_batch *from);
void migration_release_batch(struct rt *rt, struct migration_batch *batch);

#endif
