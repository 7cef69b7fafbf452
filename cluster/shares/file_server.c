/* cluster/shares/file_server.c - one task decides whether the controller is active, and another
 * starts and stops its servers, which may take as long as a disk hangs. */
#include "cluster/shares/file_server.h"

#include "cluster/base/format.h"
#include "cluster/base/tasks.h"
#include "cluster/shares/ext4_files.h"
#include "cluster/shares/share_disk.h"
#include "cluster/shares/shares_records.h"
#include "rt/basics.h"
#include "rt/links.h"
#include "rt/wire_bytes.h"
#include "san/nfs/nfs_server.h"
#include "san/nfs/nfs_wire.h"
#include "san/smb/smb_server.h"
#include "san/smb/smb_wire.h"

#include <string.h>

#define ACTIVE_KEY "file-server/active"
#define BEAT_NS    (RT_S / 2)
/* A hand-over needs a heartbeat of the partner within this time. */
#define ALIVE_NS   (4 * BEAT_NS)
#define COPY_BYTES 64u
#define KEY_BYTES  64u
#define UNKNOWN    UINT64_MAX /* The result of read_number if the store cannot be read. */

struct unit {
    struct file_server *server;
    struct rt_disk *disk;
    struct scsi_medium medium;
    struct share_disk tracked;
    struct share_files *files;
};

struct file_server {
    struct rt *rt;
    const struct file_server_settings *settings;
    struct unit *units;
    struct share *shares; /* The SMB shares come first. */
    struct rt_address portals[SHARE_PROTOCOLS];
    struct share_server_options options[SHARE_PROTOCOLS];
    struct smb_server *smb;
    struct nfs_server *nfs;
    uint64_t term;   /* The term in which the controller serves, or last served. */
    uint64_t starts; /* How often the controller has begun to serve. */
    bool is_serving, hands_over, resets;
    struct rt_condition changed;
};

/* ---- who is active ---- */

static uint64_t read_number(struct rt *rt, const char *key)
{
    uint8_t bytes[8] = {0};
    uint32_t length;
    enum rt_error err = rt_store_get(rt, key, bytes, sizeof bytes, &length);
    return err == RT_OK || err == RT_NOT_FOUND ? get_be64(bytes) : UNKNOWN;
}

/* Writes a number to the store. Errors are ignored, because the next heartbeat tries again. */
RT_BLOCKS static void write_number(struct rt *rt, const char *key, uint64_t value)
{
    uint8_t bytes[8];
    put_be64(bytes, value);
    (void)!rt_store_put(rt, key, bytes, sizeof bytes, RT_FOREVER);
}

/* Returns the current term, which is even if the first controller is active and odd for the
 * second. */
static uint64_t read_term(const struct file_server *server)
{
    return server->settings->has_partner ? read_number(server->rt, ACTIVE_KEY) : 0;
}

static bool is_own(const struct file_server *server, uint64_t term)
{
    return term != UNKNOWN && term % 2 == server->settings->number;
}

/* Returns whether the term in which this controller served has ended (Z1). */
static bool is_elsewhere(void *context)
{
    const struct file_server *server = context;
    return read_term(server) != server->term && !RT_PLANTED(file_server_ignores_takeover);
}

/* Writes a new term that switches the active controller. A controller that hangs between reading
 * and writing could repeat an old term, so each term includes the writer's heartbeat count and
 * is unique. */
RT_BLOCKS static void begin_term(struct file_server *server, uint64_t term, uint64_t beat)
{
    write_number(server->rt, ACTIVE_KEY, (beat << 1 | server->settings->number) << 1 | (~term & 1));
}

/* The task that writes heartbeats, watches the partner's, and begins takeovers and hand-overs. */
static void keep_watch(struct rt *rt, void *context)
{
    static const char *const beat_keys[] = {"file-server/beat0", "file-server/beat1"};
    struct file_server *server = context;
    const uint32_t number = server->settings->number;
    uint64_t heard = 0;
    rt_time heard_at = rt_now(rt);

    do {
        uint64_t beat = read_number(rt, beat_keys[number]);
        /* A controller without links writes no heartbeat, and does not time its partner out. */
        const bool is_cut_off = rt_has_lost_all_links(rt);
        if (beat != UNKNOWN && !is_cut_off) {
            write_number(rt, beat_keys[number], ++beat);
        }

        uint64_t other = read_number(rt, beat_keys[1 - number]), term = read_term(server);
        if (other != heard || is_cut_off) {
            heard = other;
            heard_at = rt_now(rt);
        }

        bool is_silent = rt_now(rt) - heard_at >= server->settings->takeover_ns &&
                         !RT_PLANTED(no_share_takeover);
        if (term != UNKNOWN && beat != UNKNOWN && !is_cut_off &&
            (is_own(server, term) ? server->hands_over && rt_now(rt) - heard_at < ALIVE_NS
                                  : is_silent)) {
            RT_REACHED("the shares of a file server change their controller");
            begin_term(server, term, beat);
        }

        server->hands_over = false;
        rt_signal(rt, &server->changed);
    } while (rt_sleep_until(rt, rt_now(rt) + BEAT_NS) == RT_OK);
}

/* ---- serving ---- */

static bool is_unit_elsewhere(struct rt *rt, void *context)
{
    (void)rt;
    const struct unit *unit = context;
    return is_elsewhere(unit->server) || unit->tracked.term != unit->server->term;
}

static enum rt_error run_unit(struct rt *rt, void *context, struct rt_disk_request *request,
                              rt_time deadline)
{
    const struct unit *unit = context;
    return is_elsewhere(unit->server)
               ? RT_UNREACHABLE
               : unit->medium.run(rt, unit->medium.context, request, deadline);
}

/* Records that a file has a new writer. A write that completes after a takeover reached the disk
 * before it (Z2), and is not recorded. */
static void note_write(void *context, struct share_file *file, uint32_t ip4)
{
    const struct file_server *server = context;
    const struct file_server_settings *settings = server->settings;
    if (file->last_writer == ip4 || is_elsewhere(context)) {
        return;
    }
    struct share_writer_fields fields = {.share = 0, .node = -1, .before = -1};
    while (server->units[fields.share].files != file->files) {
        fields.share++;
    }
    for (uint32_t i = 0; i < settings->client_count; i++) {
        const struct file_server_client *client = &settings->clients[i];
        if (client->ip4 == ip4) {
            fields.node = client->number;
        }
        if (client->ip4 == file->last_writer) {
            fields.before = client->number;
        }
    }
    file->last_writer = ip4;
    rt_record(server->rt, &shares_record_kinds[SHARE_WRITER], record_values(&fields),
              ext4_files_path(file));
}

/* Opens the disk of share `index`, seizes it for this controller, and describes the share in `out`.
 * Returns UNREACHABLE if this controller is not the active one. */
static enum rt_error add_share(struct file_server *server, uint32_t index, struct share *out)
{
    const struct file_server_share *settings = &server->settings->shares[index];
    struct unit *unit = &server->units[index];
    enum rt_error err =
        unit->disk == NULL ? rt_disk_open(server->rt, settings->disk, &unit->disk) : RT_OK;
    if (err != RT_OK || is_elsewhere(server)) {
        return err != RT_OK ? err : RT_UNREACHABLE;
    }
    rt_disk_seize(server->rt, unit->disk); /* Z2 */
    unit->server = server;
    unit->medium = scsi_medium_of_disk(server->rt, unit->disk, true);
    struct scsi_medium guarded = unit->medium;
    guarded.run = run_unit;
    guarded.is_elsewhere = is_unit_elsewhere;
    guarded.context = unit;
    unit->tracked.rt = server->rt;
    unit->tracked.medium = guarded;
    unit->tracked.term = server->term;
    unit->tracked.tracks_changes = settings->tracks_changes;
    const struct scsi_medium tracked = share_disk_medium(&unit->tracked);
    *out = (struct share){.name = settings->name,
                          .files = ext4_files_new(server->rt, &tracked,
                                                  settings->guests.count > 0 ? EXT4_FILES_ORDINARY
                                                                             : EXT4_FILES_OF_DISKS),
                          .allowed = settings->guests,
                          .is_continuous = settings->is_continuous};
    unit->files = out->files;
    return out->files != NULL ? RT_OK : RT_NO_MEMORY;
}

RT_BLOCKS static enum rt_error start_serving(struct file_server *server)
{
    const struct file_server_settings *settings = server->settings;
    struct share_server_options *options = server->options;
    struct share *next = server->shares;
    enum rt_error err = RT_OK;
    for (uint32_t protocol = 0; protocol < SHARE_PROTOCOLS; protocol++) {
        options[protocol] = (struct share_server_options){.portals = &server->portals[protocol],
                                                          .portal_count = 1,
                                                          .shares = next,
                                                          .idle_ns = FILE_SERVER_IDLE_NS,
                                                          .is_elsewhere = is_elsewhere,
                                                          .has_written = note_write,
                                                          .context = server};
        for (uint32_t i = 0; i < settings->share_count && err == RT_OK; i++) {
            if (settings->shares[i].protocol == protocol) {
                err = add_share(server, i, next++);
                options[protocol].share_count++;
            }
        }
    }
    if (err == RT_OK && options[SHARE_BY_SMB].share_count > 0) {
        err = smb_server_start(server->rt, &options[SHARE_BY_SMB], &server->smb);
    }
    if (err == RT_OK && options[SHARE_BY_NFS].share_count > 0) {
        err = nfs_server_start(server->rt, &options[SHARE_BY_NFS], true, &server->nfs);
    }
    return err;
}

RT_BLOCKS static void stop_serving(struct file_server *server)
{
    if (server->smb != NULL) {
        smb_server_stop(server->smb);
    }
    if (server->nfs != NULL) {
        nfs_server_stop(server->nfs);
    }
    server->smb = NULL;
    server->nfs = NULL;
    for (uint32_t i = 0; i < server->settings->share_count; i++) {
        if (server->shares[i].files != NULL) {
            ext4_files_free(server->shares[i].files);
        }
        server->shares[i].files = NULL;
    }
}

static void say_served(struct file_server *server, bool is_serving)
{
    server->is_serving = is_serving;
    server->starts += is_serving;
    rt_record(server->rt, &shares_record_kinds[SHARE_SERVED],
              RECORD_VALUES(share_served, .on = is_serving), "");
}

/* The task that starts and stops serving as the term changes. */
static void follow_term(struct rt *rt, void *context)
{
    struct file_server *server = context;
    enum rt_error err = RT_OK;
    while (err != RT_CANCELLED) {
        if (server->is_serving && (is_elsewhere(server) || server->resets)) {
            say_served(server, false);
            stop_serving(server);
        }
        server->resets = false;
        uint64_t term = read_term(server);
        if (!server->is_serving && is_own(server, term)) {
            server->term = term;
            if (start_serving(server) == RT_OK) {
                say_served(server, true);
            } else {
                stop_serving(server);
            }
        }
        err = rt_wait(rt, &server->changed, server->is_serving ? RT_FOREVER : rt_now(rt) + BEAT_NS);
    }
}

struct file_server *file_server_start(struct rt *rt, const struct file_server_settings *settings)
{
    struct file_server *server = rt_alloc(rt, sizeof *server);
    if (server == NULL) {
        return NULL;
    }
    *server = (struct file_server){
        .rt = rt,
        .settings = settings,
        .units = rt_alloc(rt, (settings->share_count + 1) * sizeof *server->units),
        .shares = rt_alloc(rt, (settings->share_count + 1) * sizeof *server->shares),
        .portals = {[SHARE_BY_SMB] = {.port = SMB_PORT}, [SHARE_BY_NFS] = {.port = NFS_PORT}}};
    bool started = server->units != NULL && server->shares != NULL &&
                   spawn_detached(rt, "file server", follow_term, server) &&
                   (!settings->has_partner || spawn_detached(rt, "partner", keep_watch, server));
    return started ? server : NULL;
}

void file_server_hand_over(struct file_server *server)
{
    server->hands_over = server->is_serving;
}

void file_server_reset(struct file_server *server)
{
    server->resets = true;
    rt_signal(server->rt, &server->changed);
}

bool file_server_is_serving(const struct file_server *server)
{
    return server->is_serving;
}

enum rt_error file_server_backup(struct file_server *server, uint32_t share,
                                 const struct backup_order *order, uint64_t boot)
{
    return server->is_serving ? share_disk_backup(&server->units[share].tracked, boot, order)
                              : RT_RESET;
}

/* ---- for a witness (Z3) ---- */

struct copy {
    uint32_t length;
    uint8_t bytes[COPY_BYTES]; /* An 8-byte sequence number, followed by the state. */
};

static uint64_t count_starts(void *context)
{
    const struct file_server *server = context;
    return server->is_serving && !is_elsewhere(context) ? server->starts : 0;
}

/* Reads the newer of the two controllers' copies. Its length is 0 if neither has a copy. */
static enum rt_error read_latest(struct rt *rt, const char *key, struct copy *out)
{
    *out = (struct copy){0};
    for (uint32_t number = 0; number < 2; number++) {
        struct copy copy = {0};
        char name[KEY_BYTES];
        format_text(name, sizeof name, "%s/%u", key, number);
        enum rt_error err = rt_store_get(rt, name, copy.bytes, sizeof copy.bytes, &copy.length);
        if (err != RT_OK && err != RT_NOT_FOUND) {
            return err;
        }
        *out = get_be64(copy.bytes) > get_be64(out->bytes) ? copy : *out;
    }
    return RT_OK;
}

/* Reads the newer of the two controllers' copies of the value of `key`. Returns NOT_FOUND if there
 * is none, and INVALID unless it has exactly `*length` bytes. */
static enum rt_error get_state(void *context, const char *key, void *bytes, uint32_t *length)
{
    const struct file_server *server = context;
    struct copy copy;
    enum rt_error err = read_latest(server->rt, key, &copy);
    if (err != RT_OK || copy.length != 8 + *length) {
        return err != RT_OK ? err : copy.length <= 8 ? RT_NOT_FOUND : RT_INVALID;
    }
    memcpy(bytes, copy.bytes + 8, *length);
    return RT_OK;
}

/* Writes this controller's copy with the next sequence number. If `bytes` is NULL, keeps the
 * state and skips a number. */
RT_BLOCKS static enum rt_error put_copy(struct file_server *server, const char *key,
                                        const void *bytes, uint32_t length)
{
    struct copy copy;
    char name[KEY_BYTES];
    enum rt_error err = read_latest(server->rt, key, &copy);
    if (err != RT_OK || is_elsewhere(server)) {
        return err != RT_OK ? err : RT_UNREACHABLE;
    }
    put_be64(copy.bytes, get_be64(copy.bytes) + (bytes != NULL ? 1 : 2));
    if (bytes != NULL) {
        RT_ASSERT(server->rt, 8 + length <= sizeof copy.bytes);
        memcpy(copy.bytes + 8, bytes, length);
        copy.length = 8 + length;
    }
    format_text(name, sizeof name, "%s/%u", key, server->settings->number);
    return rt_store_put(server->rt, name, copy.bytes, copy.length > 8 ? copy.length : 8,
                        RT_FOREVER);
}

/* Stores the witness's state. The first write takes two steps, to outnumber any late write of
 * the partner: the partner's next change, or its own first step. */
static enum rt_error put_state(void *server, const char *key, const void *bytes, uint32_t length,
                               bool is_first)
{
    enum rt_error err = is_first ? put_copy(server, key, NULL, 0) : RT_OK;
    return err != RT_OK ? err : put_copy(server, key, bytes, length);
}

struct witness_store file_server_witness_store(struct file_server *server)
{
    return (struct witness_store){count_starts, get_state, put_state, server};
}
