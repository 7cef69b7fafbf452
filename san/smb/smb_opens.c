/* san/smb/smb_opens.c - the opens of a share, from when they are granted until they are closed. */
#include "san/smb/smb_parts.h"

#include "rt/basics.h"

#include <string.h>

#define PREFIX "smb/"
#define FORMAT 1u

static struct rt *rt_of(const struct smb_share *share)
{
    return share->server->base.rt;
}

/* Waits for a change of the share. The wait cannot fail, because the server cancels none of its
 * tasks. */
RT_BLOCKS static void await_change(struct smb_share *share)
{
    enum rt_error err = rt_wait(rt_of(share), &share->changed, RT_FOREVER);
    RT_ASSERT(rt_of(share), err == RT_OK);
}

void smb_take_turn(struct smb_share *share, const struct smb_connection *taker)
{
    while (share->is_taken) {
        if (share->taker != NULL) {
            rt_awaits(rt_of(share), rt_reply_on(share->taker->base.line.stream));
        }
        await_change(share);
    }
    share->is_taken = true;
    share->taker = taker;
}

void smb_end_turn(struct smb_share *share)
{
    RT_ASSERT(rt_of(share), share->is_taken);
    share->is_taken = false;
    rt_signal_all(rt_of(share), &share->changed);
}

void smb_await_idle(struct smb_share *share, const struct smb_open *open)
{
    RT_ASSERT(rt_of(share), open->connection == NULL);
    RT_SOMETIMES(open->busy > 0, "an open changes hands while its writes are under way");
    while (open->busy > 0) {
        await_change(share);
    }
}

struct smb_open *smb_find_open(const struct smb_share *share, uint64_t id)
{
    struct smb_open *open = share->opens;
    while (open != NULL && open->grant.id != id) {
        open = open->next;
    }
    return open;
}

void smb_add_open(struct smb_share *share, struct smb_open *open)
{
    open->next = share->opens;
    share->opens = open;
    share->open_count++;
}

static void free_open(struct smb_share *share, struct smb_open *open)
{
    struct smb_open **link = &share->opens;
    while (*link != open) {
        link = &(*link)->next;
    }
    *link = open->next;
    share->open_count--;
    if (open->file != NULL) {
        share->share->files->kind->close(open->file);
    }
    share_listing_close(rt_of(share), &open->listing);
    rt_free(rt_of(share), open);
}

void smb_free_opens(struct smb_share *share)
{
    while (share->opens != NULL) {
        free_open(share, share->opens);
    }
}

/* ---- the store ---- */

RT_BLOCKS static enum rt_error store(struct smb_share *share, const struct smb_open *open,
                                     const struct share_message *record)
{
    const uint64_t key[] = {share_hash(share->share->name), open->grant.id};
    return share_store(&share->server->base, PREFIX, key, record);
}

enum rt_error smb_store_open(struct smb_share *share, const struct smb_open *open)
{
    const struct smb_grant *grant = &open->grant;
    struct share_message record;
    share_message_init(&record, rt_of(share), false);
    SHARE_PUT(&record, {1, FORMAT}, {8, share_hash(share->share->name)}, {8, grant->id},
              {8, grant->file_id}, {4, grant->access}, {4, grant->share_mode},
              {4, grant->timeout_ms}, {8, grant->version[0]}, {8, grant->version[1]});
    share_put_bytes(&record, grant->client, SMB_GUID_BYTES);
    share_put_bytes(&record, grant->create_guid, SMB_GUID_BYTES);
    share_put_bytes(&record, grant->instance, SMB_GUID_BYTES);
    share_put_bytes(&record, grant->path, strlen(grant->path));
    enum rt_error err = store(share, open, &record);
    share_message_close(&record);
    return err;
}

/* Opens the file of a restored handle, to keep other programs out until its client reconnects. A
 * failure is reported at the reconnect. */
RT_BLOCKS static void hold_file(const struct share *share, struct smb_open *open)
{
    const struct share_files_kind *kind = share->files->kind;
    const bool writes = (open->grant.access & SMB_WRITES) != 0 && !share->is_read_only;
    struct share_file *file = NULL;
    if ((open->grant.access & (SMB_READS | SMB_WRITES)) == 0 ||
        kind->open(share->files, open->grant.path, writes, &file) != RT_OK) {
        return;
    }
    if (file->status.id == open->grant.file_id) {
        open->file = file;
    } else {
        kind->close(file);
    }
}

/* Restores a persistent open from its stored record, as disconnected. A record of an unknown share
 * is ignored, and a malformed one returns RT_INVALID. */
RT_BLOCKS static enum rt_error load_open(struct share_server *base, struct share_reader *record)
{
    struct smb_server *server = (struct smb_server *)base;
    struct smb_open *open = rt_alloc(base->rt, sizeof *open);
    if (open == NULL) {
        return RT_NO_MEMORY;
    }

    struct smb_grant *grant = &open->grant;
    bool is_known = share_take(record, 1) == FORMAT;
    uint64_t share_name = share_take(record, 8);
    grant->id = share_take(record, 8);
    grant->file_id = share_take(record, 8);
    grant->access = share_take32(record);
    grant->share_mode = share_take32(record);
    grant->timeout_ms = share_take32(record);
    grant->version[0] = share_take(record, 8);
    grant->version[1] = share_take(record, 8);
    share_take_into(record, grant->client, SMB_GUID_BYTES);
    share_take_into(record, grant->create_guid, SMB_GUID_BYTES);
    share_take_into(record, grant->instance, SMB_GUID_BYTES);
    is_known = is_known && !record->failed && record->length - record->at < SHARE_PATH_BYTES;

    for (uint32_t i = 0; is_known && i < base->options->share_count; i++) {
        if (share_hash(server->shares[i].share->name) == share_name) {
            share_take_into(record, grant->path, record->length - record->at);
            open->is_durable = open->is_persistent = open->writes_through = true;
            hold_file(server->shares[i].share, open);
            smb_add_open(&server->shares[i], open);
            smb_disconnect_open(&server->shares[i], open, true);
            return RT_OK;
        }
    }

    rt_free(base->rt, open);
    return is_known ? RT_OK : RT_INVALID;
}

enum rt_error smb_load_opens(struct smb_server *server)
{
    return share_store_read(&server->base, PREFIX, load_open);
}

/* ---- closing ---- */

void smb_disconnect_open(struct smb_share *share, struct smb_open *open, bool keeps)
{
    keeps = keeps && (open->is_persistent ||
                      (open->is_durable && smb_caches_handle(open) && open->break_ends_at == 0));
    open->connection = NULL;
    open->session = 0;
    open->break_ends_at = 0;
    open->expires_at = keeps ? rt_now(rt_of(share)) + open->grant.timeout_ms * RT_MS : 0;
    rt_signal_all(rt_of(share), &share->changed);
    rt_signal_all(rt_of(share), &share->server->base.changed);
}

/* Returns whether closing this open deletes its file. If other opens remain, marks them so that
 * the last one deletes it. */
static bool is_last_of_doomed(struct smb_share *share, const struct smb_open *open)
{
    bool is_doomed = open->deletes_on_close || open->is_delete_pending, is_last = true;
    for (struct smb_open *other = share->opens; is_doomed && other != NULL; other = other->next) {
        if (other != open && other->grant.file_id == open->grant.file_id) {
            other->is_delete_pending = true;
            is_last = false;
        }
    }
    return is_doomed && is_last;
}

enum rt_error smb_close_open(struct smb_share *share, struct smb_open *open)
{
    struct share_files *files = share->share->files;
    struct share_status status;
    RT_ASSERT(rt_of(share), share->is_taken);
    smb_disconnect_open(share, open, false);
    smb_await_idle(share, open);
    enum rt_error err = open->is_persistent ? store(share, open, NULL) : RT_OK;
    if (err != RT_OK) {
        return err;
    }
    if (is_last_of_doomed(share, open)) {
        if (open->file != NULL) {
            files->kind->close(open->file);
            open->file = NULL;
        }
        err = files->kind->look_up(files, open->grant.path, &status);
        if (err == RT_OK && status.id == open->grant.file_id) {
            err = files->kind->remove(files, open->grant.path);
        }
    }
    free_open(share, open);
    return err == RT_NOT_FOUND || err == RT_IN_USE ? RT_OK : err;
}

static bool is_expired(const struct smb_open *open, rt_time now)
{
    return open->connection == NULL && open->expires_at <= now;
}

void smb_close_expired(struct smb_share *share)
{
    for (struct smb_open *open = share->opens, *next; open != NULL; open = next) {
        next = open->next;
        if (is_expired(open, rt_now(rt_of(share)))) {
            (void)!smb_close_open(share, open); /* A failed close is retried later. */
        }
    }
}

/* Closes the expired opens of all shares. Returns when the next open expires. */
RT_BLOCKS static rt_time expire(struct smb_server *server)
{
    rt_time next = RT_FOREVER;
    for (uint32_t i = 0; i < server->base.options->share_count; i++) {
        struct smb_share *share = &server->shares[i];
        const struct smb_open *open = share->opens;
        while (open != NULL && !is_expired(open, rt_now(server->base.rt))) {
            open = open->next;
        }
        if (open != NULL) {
            smb_take_turn(share, NULL);
            smb_close_expired(share);
            smb_end_turn(share);
        }
    }
    for (uint32_t i = 0; i < server->base.options->share_count; i++) {
        for (const struct smb_open *open = server->shares[i].opens; open; open = open->next) {
            next = open->connection == NULL && open->expires_at < next ? open->expires_at : next;
        }
    }
    return next;
}

void smb_disconnect_opens(struct smb_server *server, uint64_t session, uint32_t tree)
{
    for (uint32_t i = 0; i < server->base.options->share_count; i++) {
        for (struct smb_open *open = server->shares[i].opens; open != NULL; open = open->next) {
            if (open->session == session && (tree == 0 || open->tree == tree)) {
                smb_disconnect_open(&server->shares[i], open, tree == 0);
            }
        }
    }
}

void smb_expire_opens(struct rt *rt, void *context)
{
    struct smb_server *server = context;
    enum rt_error err = RT_OK;
    while (!server->base.stops && err != RT_CANCELLED) {
        rt_time next = expire(server), soon = rt_now(rt) + RT_S;
        if (!server->base.stops) {
            err = rt_wait(rt, &server->base.changed, next > soon ? next : soon);
        }
    }
    share_server_leave(&server->base);
}
