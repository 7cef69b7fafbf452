/* san/iscsi/iscsi_pdu.h - PDUs on a stream: one read with its digests, many put together for one write. What both ends of a connection need.
 *
 * An output collects PDUs: their headers and digests lie in it, their data stays where it is. So the owner of the data (`owner`, any pointer of the
 * caller's) is told of when the PDU is in, and again when the output was written and emptied:
 *
 *     iscsi_output_add ... iscsi_output_add ─► rt_write(output->slices) ─► iscsi_output_empty(…, settle)
 *
 *  P1. What an output refers to is not looked at after iscsi_output_empty.
 *  P2. Nothing in here but the two that read waits.
 *
 * Spec: RFC 7143, 11.2 (PDU), 13.1 (digests). */
#ifndef ORRERY_SAN_ISCSI_PDU_H
#define ORRERY_SAN_ISCSI_PDU_H

#include "rt/rt.h"
#include "san/iscsi/iscsi_wire.h"

#define ISCSI_RECEIVE_BYTES 262144u /* longest data segment that we take, and that we send */
#define ISCSI_OUTPUT_PDUS   64u
#define ISCSI_OUTPUT_SLICES 1024u
#define ISCSI_SMALL_BYTES   66u /* data that is copied into the output: sense data with its length */
#define ISCSI_SENT_AHS_BYTES                                                                       \
    20u /* additional header segments of a request: the rest of a long CDB */

/* ---- reading ---------------------------------------------------------------------------------------------------------------------------- */

/* Room for all that can come before the data. */
#define ISCSI_HEADER_ROOM (ISCSI_HEADER_BYTES + ISCSI_AHS_BYTES_MAX + ISCSI_DIGEST_BYTES)

/* Header, additional header segments and their digest. `intact`: the digest is right, or there is none. */
RT_CHECKED RT_BLOCKS enum rt_error iscsi_read_header(struct rt *rt, struct rt_stream *stream,
                                                     bool digest, uint8_t header[ISCSI_HEADER_ROOM],
                                                     bool *intact);
/* A data segment of so many bytes with its padding, appended to `out`. Where it is not intact, it is in `out` all the same. */
RT_CHECKED RT_BLOCKS enum rt_error iscsi_read_data(struct rt *rt, struct rt_stream *stream,
                                                   bool digest, uint32_t length,
                                                   struct rt_slices *out, bool *intact);

/* ---- slices --------------------------------------------------------------------------------------------------------------------------------- */

/* Keeps the first `length` bytes. */
void iscsi_slices_cut(struct rt *rt, struct rt_slices *slices, uint64_t length);
/* The slices that hold `length` bytes from `offset`; in the caller's storage, without references. */
uint32_t iscsi_slices_part(const struct rt_slices *slices, uint64_t offset, uint64_t length,
                           struct rt_slice *out);
/* Room for so many more slices. False: no memory. */
bool iscsi_slices_reserve(struct rt *rt, struct rt_slices *slices, uint32_t more);
/* Moves all of `from` behind those of `to`. False: no memory, and nothing moved. */
bool iscsi_slices_move(struct rt *rt, struct rt_slices *to, struct rt_slices *from);
/* Copies bytes from the start out; returns how many there were. */
uint32_t iscsi_slices_copy(struct rt *rt, const struct rt_slices *slices, void *out,
                           uint32_t capacity);

/* ---- writing -------------------------------------------------------------------------------------------------------------------------------- */

/* What leaves in one write. Slices point into headers and tails here, and to pages of the owners. */
struct iscsi_output {
    uint32_t pdu_count, slice_count;
    struct {
        uint8_t header[ISCSI_HEADER_BYTES + ISCSI_SENT_AHS_BYTES + ISCSI_DIGEST_BYTES];
        uint8_t tail[3 + ISCSI_DIGEST_BYTES];
        uint8_t small[ISCSI_SMALL_BYTES];
        void *owner; /* NULL: none */
    } pdus[ISCSI_OUTPUT_PDUS];
    struct rt_slice slices[ISCSI_OUTPUT_SLICES];
};
/* The data of one PDU: a few bytes that are copied, or `length` bytes from `offset` of slices that stay where they are. */
struct iscsi_segment {
    const uint8_t *small;
    const struct rt_slices *slices;
    uint64_t offset;
    uint32_t length;
};

bool iscsi_output_has_room(const struct iscsi_output *output, const struct iscsi_segment *data);
/* The header is complete but for the data's length. */
void iscsi_output_add(struct rt *rt, struct iscsi_output *output, uint8_t *header,
                      const struct iscsi_segment *data, bool header_digest, bool data_digest,
                      void *owner);
uint64_t iscsi_output_bytes(const struct iscsi_output *output);
/* Forgets the PDUs, and calls `settle` for each owner. */
void iscsi_output_empty(struct rt *rt, struct iscsi_output *output,
                        void (*settle)(struct rt *rt, void *context, void *owner), void *context);

#endif
