/* san/smb/smb_oplocks.c - lets one client at a time cache a file.
 *
 * An oplock is granted only to the sole open of a file, and a lease only if all opens of the
 * file have that lease. Any other open of the file's data first breaks them to none, so later
 * requests never have to. */
#include "san/smb/smb_parts.h"

#include "rt/basics.h"

#include <string.h>

#define BREAK_NS          (35 * RT_S)
#define BREAK_POLL_NS     (RT_S / 50)
#define LEASE_BYTES       32u
#define LEASE_V2_BYTES    52u
#define LEASE_IS_BREAKING 2u

/* ---- leases ---- */

bool smb_take_lease(struct share_reader context, struct smb_lease *out)
{
    share_take_into(&context, out->key, SMB_GUID_BYTES);
    out->state =
        share_take32(&context) & (SMB_CACHES_READS | SMB_CACHES_HANDLES | SMB_CACHES_WRITES);
    out->version = context.length == LEASE_V2_BYTES ? 2 : 1;
    if (out->version == 2) {
        (void)share_take_bytes(&context, 28);
        out->epoch = share_take16(&context);
    }
    return context.length == LEASE_BYTES || context.length == LEASE_V2_BYTES;
}

void smb_put_lease(struct share_message *out, uint32_t *last, const struct smb_open *open)
{
    const struct smb_lease *lease = &open->lease;
    smb_put_context(out, last, SMB_LEASE, lease->version == 2 ? LEASE_V2_BYTES : LEASE_BYTES);
    share_put_bytes(out, lease->key, SMB_GUID_BYTES);
    SHARE_PUT(out, {4, lease->state}, {4, open->break_ends_at != 0 ? LEASE_IS_BREAKING : 0},
              {8, 0});
    if (lease->version == 2) {
        SHARE_PUT(out, {16, 0}, {2, lease->epoch}, {2, 0});
    }
}

bool smb_has_lease(const struct smb_open *open, const uint8_t client[SMB_GUID_BYTES],
                   const struct smb_lease *lease)
{
    return lease->version != 0 && open->lease.version != 0 &&
           memcmp(open->lease.key, lease->key, SMB_GUID_BYTES) == 0 &&
           memcmp(open->grant.client, client, SMB_GUID_BYTES) == 0;
}

/* A connected open is preferred. */
struct smb_open *smb_find_lease(const struct smb_share *share, const uint8_t client[SMB_GUID_BYTES],
                                const struct smb_lease *lease)
{
    struct smb_open *found = NULL;
    for (struct smb_open *open = share->opens; open != NULL && lease->version != 0;
         open = open->next) {
        if (smb_has_lease(open, client, lease) && (found == NULL || found->connection == NULL)) {
            found = open;
        }
    }
    return found;
}

/* Copies an open's lease state to the other opens of that lease. Disconnected durable opens
 * expire when the lease stops caching handles. */
static void spread(const struct smb_share *share, const struct smb_open *open)
{
    for (struct smb_open *each = share->opens; each != NULL; each = each->next) {
        if (each == open || smb_has_lease(each, open->grant.client, &open->lease)) {
            each->lease = open->lease;
            each->oplock = open->oplock;
            each->break_ends_at = open->break_ends_at;
            if (each->is_durable && each->connection == NULL && !each->is_persistent &&
                !smb_caches_handle(each)) {
                each->expires_at = 0;
            }
        }
    }
}

/* ---- granting ---- */

void smb_grant_oplock(struct smb_share *share, struct smb_open *open, uint8_t oplock,
                      const struct smb_lease *lease)
{
    bool is_alone = !open->is_directory && !share->share->has_other_server;
    for (const struct smb_open *other = share->opens; other != NULL; other = other->next) {
        is_alone &= other == open || other->grant.file_id != open->grant.file_id ||
                    smb_has_lease(other, open->grant.client, lease);
    }
    if (lease->version == 0 || open->is_directory) {
        bool is_known =
            oplock == SMB_OPLOCK_II || oplock == SMB_OPLOCK_EXCLUSIVE || oplock == SMB_OPLOCK_BATCH;
        open->oplock = is_known && is_alone ? oplock : SMB_OPLOCK_NONE;
        return;
    }
    const struct smb_open *holder = smb_find_lease(share, open->grant.client, lease);
    const uint32_t had = holder != NULL ? holder->lease.state : 0;
    open->break_ends_at = holder != NULL ? holder->break_ends_at : 0;
    bool grows = is_alone && open->break_ends_at == 0 && (lease->state & SMB_CACHES_READS) != 0 &&
                 lease->state != had && (lease->state & had) == had;
    open->lease = holder != NULL ? holder->lease : *lease;
    open->lease.state = grows ? lease->state : had;
    open->lease.epoch += grows;
    open->oplock = open->lease.state != 0 ? SMB_OPLOCK_LEASE : SMB_OPLOCK_NONE;
    spread(share, open);
}

bool smb_caches_handle(const struct smb_open *open)
{
    return open->oplock == SMB_OPLOCK_BATCH || (open->lease.state & SMB_CACHES_HANDLES) != 0;
}

/* ---- breaking ---- */

static void revoke_oplock(const struct smb_share *share, struct smb_open *open)
{
    open->oplock = SMB_OPLOCK_NONE;
    open->lease.state = 0;
    open->break_ends_at = 0;
    spread(share, open);
}

static void put_no_oplock(struct share_message *out, const struct smb_open *open)
{
    SHARE_PUT(out, {2, 24}, {1, SMB_OPLOCK_NONE}, {5, 0}, {8, open->grant.id}, {8, open->grant.id});
}

/* Sends a break notification. The share's turn is released during the send, so that a client
 * that does not read blocks nobody else. */
RT_BLOCKS static void begin_break(struct smb_share *share, struct smb_open *open)
{
    struct share_connection *connection = &open->connection->base;
    struct smb_lease *lease = &open->lease;
    const bool needs_answer = open->oplock != SMB_OPLOCK_II && lease->state != SMB_CACHES_READS;

    struct share_message out;
    share_message_init(&out, connection->server->rt, false);
    smb_put_header(&out, &(struct smb_header){.command = SMB_OPLOCK_BREAK,
                                              .flags = SMB_IS_ANSWER,
                                              .message_id = SMB_UNASKED});
    if (lease->version == 0) {
        put_no_oplock(&out, open);
    } else {
        lease->epoch++;
        SHARE_PUT(&out, {2, 44}, {2, lease->version == 2 ? lease->epoch : 0u}, {4, needs_answer});
        share_put_bytes(&out, lease->key, SMB_GUID_BYTES);
        SHARE_PUT(&out, {4, lease->state}, {16, 0});
    }

    if (needs_answer) {
        open->break_ends_at = rt_now(out.rt) + BREAK_NS;
        spread(share, open);
    } else {
        revoke_oplock(share, open);
    }

    connection->working++;
    smb_end_turn(share);
    share_answer(connection, &out);
    connection->working--;
    rt_signal(out.rt, &connection->changed);
    share_message_close(&out);
    smb_take_turn(share, NULL);
}

void smb_break_oplock(struct smb_share *share, struct smb_open *open)
{
    struct rt *rt = share->server->base.rt;
    struct smb_open *holder = smb_find_lease(share, open->grant.client, &open->lease);
    open = holder != NULL ? holder : open;
    if (open->connection != NULL && open->break_ends_at == 0) {
        begin_break(share, open);
    } else if (open->connection == NULL || rt_now(rt) >= open->break_ends_at) {
        revoke_oplock(share, open);
    } else {
        smb_end_turn(share);
        (void)!rt_sleep_until(rt, rt_now(rt) + BREAK_POLL_NS);
        smb_take_turn(share, NULL);
    }
}

uint32_t smb_acknowledge_break(struct smb_request *request)
{
    if (request->open->break_ends_at == 0 || request->open->lease.version != 0) {
        return SMB_INVALID_OPLOCK;
    }
    revoke_oplock(request->share, request->open);
    put_no_oplock(request->out, request->open);
    return SMB_OK;
}

uint32_t smb_acknowledge_lease_break(struct smb_request *request)
{
    struct smb_lease lease = {.version = 1};
    (void)share_take_bytes(&request->in, 6);
    share_take_into(&request->in, lease.key, SMB_GUID_BYTES);
    struct smb_open *open = smb_find_lease(request->share, request->connection->client, &lease);
    if (open == NULL || open->break_ends_at == 0) {
        return open == NULL ? SMB_NAME_NOT_FOUND : SMB_UNSUCCESSFUL;
    }
    if (share_take32(&request->in) != 0) {
        return SMB_REQUEST_NOT_ACCEPTED;
    }
    revoke_oplock(request->share, open);
    SHARE_PUT(request->out, {2, 36}, {6, 0});
    share_put_bytes(request->out, lease.key, SMB_GUID_BYTES);
    SHARE_PUT(request->out, {12, 0});
    return SMB_OK;
}
