/* cluster/members/witness_disk.c - makes a LUN vote: each node carries out its own requests to it.
 *
 *     ┌────────┬────────────────┬────────────────┬────────────────┬─────
 *     │ header │ node 0, slot 0 │ node 0, slot 1 │ node 1, slot 0 │ ...
 *     └────────┴────────────────┴────────────────┴────────────────┴─────
 *
 *  W1. The header is the witness's state. It fills one sector, and changes only by COMPARE AND WRITE
 *      with FUA. No two headers are alike, so of two nodes that have read the same one, one fails.
 *  W2. A request whose outcome is unknown gets no reply. Raft repeats it, and the header then shows
 *      what has happened.
 *  W3. The header names a slot with a copy of the log. A node writes only its own slots, never the
 *      one that is named, and with FUA. So late writes of an old leader do no harm.
 *  W4. A disk cannot refuse. A leader that needs it rewrites the header with each heartbeat, and a
 *      node stands against it only after it has seen no change for an election time-out. */
#include "cluster/members/members_private.h"

#include "cluster/base/slices.h"
#include "cluster/base/tasks.h"
#include "cluster/members/missing.h"
#include "cluster/storage/lun_fence.h"
#include "cluster/storage/lun_ownership.h"
#include "rt/wire_bytes.h"

#include <string.h>

#define SECTOR_BYTES 512u
#define PAGE_SECTORS (RT_PAGE_BYTES / SECTOR_BYTES)
#define CRC_AT       (SECTOR_BYTES - 4)
#define MAGIC        0x4f525731u /* "ORW1" */

struct header {
    struct raft_witness state;
    uint64_t number; /* the number of this write; 0 on a blank disk */
    uint32_t writer;
    uint32_t slot, copy_bytes, copy_crc;
};

struct witness_disk {
    struct members *m;
    struct lun *lun;
    struct raft_message request; /* the next request to carry out */
    struct rt_condition asked;
    rt_time deadline;
    uint8_t sector[SECTOR_BYTES]; /* the header's sector as last read */
    uint64_t seen_number;
    rt_time seen_at; /* when this node first saw the last change by another node */
    /* A newer log, on its way to the task that may change Raft. */
    struct raft_log copy;
    uint64_t copy_term;
};

/* ---- the LUN ---- */

RT_BLOCKS static enum rt_error run_request(struct witness_disk *disk,
                                           struct rt_disk_request *request)
{
    return lun_run_unreserved(disk->m->rt, disk->lun, request, disk->deadline);
}

RT_BLOCKS static enum rt_error read_bytes(struct witness_disk *disk, uint64_t sector,
                                          uint8_t *bytes, uint32_t length)
{
    struct rt_disk_request read = {.op = RT_DISK_READ,
                                   .sector = sector,
                                   .sectors = (length + SECTOR_BYTES - 1) / SECTOR_BYTES};
    enum rt_error err = run_request(disk, &read);
    if (err == RT_OK) {
        slices_take(disk->m->rt, &read.slices, bytes, length);
    }
    rt_release_all(disk->m->rt, &read.slices);
    return err;
}

static uint64_t slot_sectors(const struct witness_disk *disk)
{
    struct rt_disk_info info;
    lun_info(disk->m->rt, disk->lun, &info);
    uint64_t pages = info.sectors / PAGE_SECTORS;
    return pages == 0 ? 0 : (pages - 1) / (2 * disk->m->settings->node_count) * PAGE_SECTORS;
}

static uint64_t slot_start(const struct witness_disk *disk, uint32_t slot)
{
    return PAGE_SECTORS + slot * slot_sectors(disk);
}

/* ---- the header ---- */

/* Decodes `disk->sector`, and returns why it is invalid, or REFUSAL_NONE. A sector of zeroes gives
 * the header of an unused witness. */
static enum refusal decode_header(const struct witness_disk *disk, struct header *out)
{
    static const uint8_t blank[SECTOR_BYTES];
    struct decoder in = {.bytes = disk->sector, .length = CRC_AT};
    *out = (struct header){.state.vote = RAFT_NOBODY, .writer = RAFT_NOBODY, .slot = RAFT_NOBODY};
    if (memcmp(disk->sector, blank, SECTOR_BYTES) == 0) {
        return REFUSAL_NONE;
    }
    if (get_be32(disk->sector + CRC_AT) != rt_crc32c(disk->m->rt, 0, disk->sector, CRC_AT)) {
        return REFUSAL_GARBLED;
    }
    if (decode_u32(&in) != MAGIC) {
        return REFUSAL_VERSION;
    }
    if (decode_u32(&in) != disk->m->cluster_id) {
        return REFUSAL_OTHER_CLUSTER;
    }
    witness_state_decode(&in, &out->state);
    out->number = decode_u64(&in);
    out->writer = decode_u32(&in);
    out->slot = decode_u32(&in);
    out->copy_bytes = decode_u32(&in);
    out->copy_crc = decode_u32(&in);
    return in.failed || out->copy_bytes > RAFT_BUFFER_BYTES_MAX ? REFUSAL_MALFORMED : REFUSAL_NONE;
}

/* Reads the header from the disk, and notes the time if another node has changed it. Returns false
 * if it is unreadable or invalid. */
RT_BLOCKS static bool read_header(struct witness_disk *disk, struct header *out)
{
    struct members *m = disk->m;
    if (read_bytes(disk, 0, disk->sector, SECTOR_BYTES) != RT_OK) {
        return false;
    }
    enum refusal refusal = decode_header(disk, out);
    if (refusal != REFUSAL_NONE) {
        transport_refuse(m->rt, m->refusals, refusal, 0);
        return false;
    }
    if (out->number != disk->seen_number) {
        disk->seen_number = out->number;
        disk->seen_at = out->writer == m->self ? RAFT_LONG_AGO : rt_uptime(m->rt);
    }
    return true;
}

/* Writes the header, with the next number, by COMPARE AND WRITE. Returns false if the sector has
 * changed since it was read, or the request fails. */
RT_BLOCKS static bool swap_header(struct witness_disk *disk, const struct header *header)
{
    uint8_t sector[SECTOR_BYTES] = {0};
    struct encoder out = {.bytes = sector, .capacity = CRC_AT};
    encode_u32(&out, MAGIC);
    encode_u32(&out, disk->m->cluster_id);
    witness_state_encode(&out, &header->state);
    encode_u64(&out, header->number + 1);
    encode_u32(&out, disk->m->self);
    encode_u32(&out, header->slot);
    encode_u32(&out, header->copy_bytes);
    encode_u32(&out, header->copy_crc);
    RT_ASSERT(disk->m->rt, !out.failed);
    put_be32(sector + CRC_AT, rt_crc32c(disk->m->rt, 0, sector, CRC_AT));
    RT_ASSERT(disk->m->rt, memcmp(sector, disk->sector, SECTOR_BYTES) != 0); /* W1 */
    struct rt_slice halves[] = {{.bytes = disk->sector, .length = SECTOR_BYTES},
                                {.bytes = sector, .length = SECTOR_BYTES}};
    struct rt_disk_request swap = {
        .op = RT_DISK_COMPARE_AND_WRITE, .fua = true, .sectors = 1, .slices = {halves, 2, 2}};
    return run_request(disk, &swap) == RT_OK;
}

/* ---- copies of the log ---- */

/* Writes the log to a free slot of this node, and names the slot in `header` (W3). The log is
 * encoded before the function first blocks. */
RT_BLOCKS static bool write_copy(struct witness_disk *disk, struct header *header)
{
    struct members *m = disk->m;
    struct encoder out = {0};
    raft_log_encode(&m->raft.log, &out);
    uint32_t padded = (out.length + RT_PAGE_BYTES - 1) / RT_PAGE_BYTES * RT_PAGE_BYTES;
    out = (struct encoder){
        .bytes = padded / SECTOR_BYTES <= slot_sectors(disk) ? rt_alloc(m->rt, padded) : NULL,
        .capacity = padded};
    if (out.bytes == NULL) {
        return false;
    }
    raft_log_encode(&m->raft.log, &out);
    header->slot = header->slot == 2 * m->self ? 2 * m->self + 1 : 2 * m->self;
    header->copy_bytes = out.length;
    header->copy_crc = rt_crc32c(m->rt, 0, out.bytes, out.length);
    RT_ASSERT(m->rt, header->slot / 2 == m->self); /* W3 */
    RT_ASSERT(m->rt, m->raft.role == RAFT_LEADER && m->raft.term == header->state.term);
    struct rt_slice slice = {.bytes = out.bytes, .length = padded};
    struct rt_disk_request write = {.op = RT_DISK_WRITE,
                                    .fua = true,
                                    .sector = slot_start(disk, header->slot),
                                    .sectors = padded / SECTOR_BYTES,
                                    .slices = {&slice, 1, 1}};
    enum rt_error err = run_request(disk, &write);
    rt_free(m->rt, out.bytes);
    return err == RT_OK;
}

/* Loads the disk's copy of the Raft log into `disk->copy`, and wakes the main task. Does nothing if
 * the read or the checksum fails. */
RT_BLOCKS static void read_copy(struct witness_disk *disk, const struct header *header)
{
    struct rt *rt = disk->m->rt;
    uint8_t *bytes = rt_alloc(rt, header->copy_bytes);
    struct decoder in = {.bytes = bytes, .length = header->copy_bytes};
    if (bytes != NULL &&
        read_bytes(disk, slot_start(disk, header->slot), bytes, in.length) == RT_OK &&
        rt_crc32c(rt, 0, bytes, in.length) == header->copy_crc) {
        raft_log_close(&disk->copy);
        disk->copy_term = raft_log_decode(&disk->copy, &in) ? header->state.term : 0;
        members_wake(disk->m);
    }
    rt_free(rt, bytes);
}

void witness_disk_turn(struct witness_disk *disk)
{
    if (disk->copy_term == 0) {
        return;
    }
    struct raft_position last = raft_log_last(&disk->copy);
    if (raft_adopt(&disk->m->raft, &disk->copy, disk->copy_term)) {
        members_record(disk->m, CLUSTER_ADOPTED,
                       RECORD_VALUES(cluster_adopted, .last_term = (int64_t)last.term,
                                     .last_index = (int64_t)last.index),
                       "");
    }
    raft_log_close(&disk->copy);
    disk->copy_term = 0;
}

/* ---- requests ---- */

/* Applies a Raft request to the state on the witness disk, and queues the witness's reply. There is
 * no reply if I/O fails, the request is outdated, or a pre-vote fetches the disk's newer log
 * instead. */
RT_BLOCKS static void carry_out(struct witness_disk *disk, struct raft_message request)
{
    struct members *m = disk->m;
    struct header header;
    rt_time began = rt_uptime(m->rt);
    if (!read_header(disk, &header)) {
        return;
    }

    bool quiet = began - disk->seen_at >= m->raft.options.election_ns; /* W4 */
    if (request.type == RAFT_PRE_VOTE && quiet &&
        raft_is_newer(header.state.last, request.position)) {
        read_copy(disk, &header);
        return;
    }

    if (request.type == RAFT_APPEND &&
        (m->raft.role != RAFT_LEADER || m->raft.term != request.term)) {
        return;
    }
    if (request.type == RAFT_APPEND && raft_is_newer(request.position, header.state.last)) {
        RT_REACHED("the database is copied to the disk witness");
        request.position = raft_log_last(&m->raft.log); /* that is what the copy will hold */
    }

    struct raft_position had = header.state.last;
    struct raft_witness_result result = raft_witness_step(&header.state, &request, quiet);
    bool has_grown = raft_is_newer(header.state.last, had);
    if (has_grown && !write_copy(disk, &header)) {
        return;
    }

    /* A leader that has no majority even with the disk leaves the disk to other nodes, which
     * would take any write for a defence (W4). A heartbeat needs no write: it only checks that
     * no later term has begun. */
    bool defends = result.defended && request.overdue_ns < m->interval_ns;
    bool writes = defends || (request.type == RAFT_APPEND ? has_grown : result.changed);
    if (!writes || swap_header(disk, &header)) {
        transport_enqueue(m, &(struct members_datagram){.kind = DATAGRAM_RAFT,
                                                        .from = RAFT_WITNESS,
                                                        .raft = result.reply});
    }
}

/* Carries out this node's requests to the witness disk, one at a time, until the task is
 * cancelled. */
RT_BLOCKS static void run(struct rt *rt, void *context)
{
    struct witness_disk *disk = context;
    rt_serves(rt, missing_disk_witness(rt));
    while (disk->request.type != RAFT_NO_MESSAGE ||
           rt_wait(rt, &disk->asked, RT_FOREVER) == RT_OK) { /* idle until it is asked */
        struct raft_message request = disk->request;
        disk->request.type = RAFT_NO_MESSAGE;
        disk->deadline = rt_now(rt) + 4 * disk->m->silence_ns;
        carry_out(disk, request);
    }
}

void witness_disk_send(struct witness_disk *disk, const struct raft_message *request)
{
    RT_ASSERT(disk->m->rt, request->to == RAFT_WITNESS);
    RT_ASSERT(disk->m->rt, request->length == 0); /* nothing borrowed is kept */
    disk->request = *request;
    rt_signal(disk->m->rt, &disk->asked);
}

bool witness_disk_start(struct members *m)
{
    RT_ASSERT(m->rt, m->storage != NULL);
    struct lun *lun = storage_lun_named(m->storage, m->settings->witness.name);
    while (lun == NULL && wait_for_memory(m->rt)) {
        lun = storage_lun_named(m->storage, m->settings->witness.name);
    }
    m->disk = lun == NULL ? NULL : alloc_eventually(m->rt, sizeof *m->disk);
    if (m->disk == NULL) {
        return false;
    }
    *m->disk = (struct witness_disk){
        .m = m, .lun = lun, .seen_at = RAFT_LONG_AGO, .copy.memory = m->raft.log.memory};
    return spawn_eventually(m->rt, "cluster-witness", run, m->disk);
}
