/* cluster/pool/pool_service.c - starts a node's part of the pool, and makes each mirror a medium.
 *
 *     pool/N    struct mirror_entry of mirror N. Without it all drives are current. */
#include "cluster/base/format.h"
#include "cluster/pool/pool_parts.h"
#include "cluster/storage/lun_keys.h"
#include "cluster/volumes/csv_medium.h"
#include "rt/reason.h"

#include <string.h>

#define ENTRY_VERSION 2U
#define ENTRY_BYTES   (21U + (5 * DRIVE_SET_BYTES))

/* ---- the database ---- */

static const char *db_key_of(const struct pool_volume *volume, char key[DB_KEY_BYTES])
{
    return format_text(key, DB_KEY_BYTES, POOL_DB_PREFIX "%u", volume->number);
}

/* Reads the mirror's entry from the database. Returns whether the entry has changed. */
static bool load_entry(struct pool_volume *volume)
{
    char key[DB_KEY_BYTES];
    const struct db_object *object = db_get(pool_database(volume->service), db_key_of(volume, key));
    struct mirror_entry *entry = &volume->entry;
    if (object == NULL || object->version == entry->version) {
        return false;
    }

    struct decoder in = {.bytes = object->bytes, .length = object->length};
    uint8_t version = decode_u8(&in);
    entry->version = object->version;
    entry->epoch = decode_u64(&in);
    entry->health = (enum pool_health)decode_below(&in, POOL_HEALTHS);
    entry->is_clean = decode_u8(&in) != 0;
    entry->current = drive_set_decode(&in);
    entry->blank = drive_set_decode(&in);
    entry->holders = drive_set_decode(&in);
    entry->retired = drive_set_decode(&in);
    entry->attached = drive_set_decode(&in);
    entry->plan = decode_u32(&in);
    entry->moved = decode_u32(&in);
    entry->is_settled = decode_u8(&in) != 0;
    entry->cannot_move = decode_u8(&in) != 0;
    RT_ASSERT(volume->service->rt, version == ENTRY_VERSION && decode_finished(&in));

    pool_show(volume->service, (struct pool_sight){.what = POOL_APPLIES,
                                                   .mirror = volume->number,
                                                   .epoch = entry->epoch,
                                                   .version = entry->version,
                                                   .plan = entry->plan,
                                                   .moved = entry->moved,
                                                   .current = &entry->current});
    return true;
}

enum rt_error pool_commit(struct pool_volume *volume, const struct mirror_entry *next)
{
    struct rt *rt = volume->service->rt;
    char key[DB_KEY_BYTES];
    uint8_t bytes[ENTRY_BYTES];
    struct encoder out = {.bytes = bytes, .capacity = sizeof bytes};
    encode_u8(&out, ENTRY_VERSION);
    encode_u64(&out, next->epoch);
    encode_u8(&out, (uint8_t)next->health);
    encode_u8(&out, next->is_clean);
    drive_set_encode(&out, &next->current);
    drive_set_encode(&out, &next->blank);
    drive_set_encode(&out, &next->holders);
    drive_set_encode(&out, &next->retired);
    drive_set_encode(&out, &next->attached);
    encode_u32(&out, next->plan);
    encode_u32(&out, next->moved);
    encode_u8(&out, next->is_settled);
    encode_u8(&out, next->cannot_move);
    RT_ASSERT(rt, !out.failed && next->epoch >= volume->entry.epoch); /* P3 */
    const uint64_t expected = RT_PLANTED(pool_commits_unchecked) ? DB_ANY_VERSION : next->version;
    const struct db_change change = {DB_PUT, db_key_of(volume, key), expected, bytes, out.length};
    return db_commit(pool_database(volume->service), &change, 1, rt_now(rt) + POOL_STEP_NS);
}

/* Once a transaction is applied here, so is each that was committed before it was proposed. */
bool mirrored_confirm(struct mirrored *mirror)
{
    struct rt *rt = mirror->rt;
    char key[DB_KEY_BYTES];
    const struct db_change check = {.operation = DB_CHECK,
                                    .key =
                                        db_key_of(&mirror->service->volumes[mirror->number], key),
                                    .expected = DB_ANY_VERSION};
    const rt_time asked = rt_now(rt);
    while (!mirror->is_over && !RT_PLANTED(pool_opens_unconfirmed) &&
           db_commit(pool_database(mirror->service), &check, 1, rt_now(rt) + POOL_STEP_NS) !=
               RT_OK) {
        if (rt_now(rt) - asked > POOL_DRIVE_NS || !wait_for_memory(rt)) {
            mirrored_fail(mirror);
        }
    }
    return !mirror->is_over;
}

/* ---- a mirror as a medium ---- */

void pool_lose_key(struct pool_volume *volume)
{
    volume->key = 0;
    if (volume->mirror != NULL && volume->ceph == NULL) {
        mirrored_stop(volume->mirror);
    }
    csv_medium_changed(volume->service->csv, pool_shape_of(volume)->volume);
}

void mirrored_fail(struct mirrored *mirror)
{
    if (!mirror->is_over && pool_is_ceph(mirror->service)) {
        mirrored_stop(mirror);
        ceph_changed(mirror->service);
    } else if (!mirror->is_over) {
        pool_lose_key(&mirror->service->volumes[mirror->number]);
    }
}

uint64_t pool_key(void *volume)
{
    return ((const struct pool_volume *)volume)->key;
}

/* Makes a key for this node's incarnation if the volume has none. A key only names the
 * coordinator; the epoch does the fencing. */
enum rt_error pool_get_key(void *context, rt_time deadline)
{
    struct pool_volume *volume = context;
    struct members_status status;
    (void)deadline;
    members_status(volume->service->members, &status);
    if (volume->key == 0 && status.incarnation != 0) {
        volume->key_count = (volume->key_count % FENCE_COUNT_MAX) + 1;
        volume->key =
            fence_key((struct fence_identity){status.self, status.incarnation}, volume->key_count);
    }
    return volume->key != 0 ? RT_OK : RT_DENIED;
}

RT_BLOCKS static enum rt_error run(void *context, uint64_t key, struct rt_disk_request *request)
{
    const struct pool_volume *volume = context;
    return key == volume->key ? mirrored_run(volume->mirror, request) : RT_RESET;
}

static void info(void *volume, struct rt_disk_info *out)
{
    *out = (struct rt_disk_info){.sectors = pool_shape_of(volume)->sectors,
                                 .physical_sector_bytes = RT_PAGE_BYTES};
}

/* Starts the mirror with this node as its coordinator in `epoch`. If that is not possible, gives up
 * the volume's key. */
static void begin(void *context, uint64_t epoch)
{
    struct pool_volume *volume = context;
    RT_ASSERT(volume->service->rt, volume->mirror == NULL);
    volume->mirror = volume->key != 0 ? mirrored_begin(volume, epoch) : NULL;
    if (volume->mirror == NULL) {
        pool_lose_key(volume);
    }
}

static bool is_ready(void *context)
{
    const struct pool_volume *volume = context;
    return volume->mirror != NULL && volume->mirror->is_serving;
}

/* Ends this node's coordination of the mirror. If no mirror was started, only pauses as after a
 * lack of memory. */
RT_BLOCKS static void end(void *context)
{
    struct pool_volume *volume = context;
    if (volume->mirror != NULL) {
        mirrored_end(volume->mirror);
    } else {
        (void)wait_for_memory(volume->service->rt);
    }
    RT_ASSERT(volume->service->rt, volume->mirror == NULL);
}

/* Confirms, before a file is opened, that the mirror's epoch is the latest. Returns RESET if there
 * may be a later one. */
RT_BLOCKS static enum rt_error confirm(void *context)
{
    struct mirrored *mirror = ((struct pool_volume *)context)->mirror;
    const rt_time asked = rt_now(mirror->rt);
    if (!mirrored_confirm(mirror)) {
        return RT_RESET;
    }
    mirrored_show(mirror,
                  (struct pool_sight){.what = POOL_OPENS, .waited_ns = rt_now(mirror->rt) - asked});
    return RT_OK;
}

/* Returns why the mirror cannot serve requests according to its database entry, or CSV_NO_REASON if
 * it can. */
static enum csv_reason trouble(void *context)
{
    const struct pool_volume *volume = context;
    return volume->entry.health == POOL_NO_COPY     ? CSV_NO_COPY
           : volume->entry.health == POOL_NO_QUORUM ? CSV_NO_POOL
                                                    : CSV_NO_REASON;
}

static const struct csv_medium_kind medium_kind = {.key = pool_key,
                                                   .get_key = pool_get_key,
                                                   .run = run,
                                                   .info = info,
                                                   .begin = begin,
                                                   .is_ready = is_ready,
                                                   .end = end,
                                                   .confirm = confirm,
                                                   .trouble = trouble};

/* ---- events ---- */

bool pool_hears(const struct pool_service *service, uint32_t member)
{
    struct member_info about;
    if (pool_is_ceph(service)) {
        return service->ceph.hosts[member].state == CEPH_UP;
    }
    members_info(service->members, member, &about);
    return about.state == MEMBER_IN && (about.in_view || member == service->self);
}

void pool_paths(const struct pool_service *service, uint32_t member, struct paths *paths)
{
    if (pool_is_ceph(service)) {
        ceph_paths(service, member, paths);
    } else {
        members_paths(service->members, member, paths);
    }
}

static void review_sessions(struct mirrored *mirror)
{
    for (uint32_t member = 0; member < MEMBERS_MAX; member++) {
        session_review(&mirror->sessions[member]);
    }
    mirrored_changed(mirror);
}

void pool_review_paths(struct pool_service *service)
{
    for (uint32_t i = 0; i < service->layout->mirror_count; i++) {
        struct pool_volume *volume = &service->volumes[i];
        if (volume->mirror != NULL && service->ceph.is_cut_off) {
            mirrored_fail(volume->mirror); /* ceph.h R4 */
        } else if (volume->mirror != NULL) {
            review_sessions(volume->mirror);
        }
        if (service->ceph.is_cut_off && volume->key != 0) {
            pool_lose_key(volume);
        }
        if (pool_shape_of(volume)->stripe == 0) {
            csv_medium_paths_changed(service->csv, pool_shape_of(volume)->volume,
                                     service->ceph.is_cut_off);
        }
    }
    ceph_changed(service);
}

/* Reloads the pool's orders and the mirrors' entries, and wakes their tasks. Fails any mirror on
 * this node whose entry has a later epoch. */
static void on_database(void *context, const char *key)
{
    struct pool_service *service = context;
    (void)key;
    pool_load_orders(service);
    rt_signal_all(service->rt, &service->changed);
    for (uint32_t i = 0; i < service->layout->mirror_count; i++) {
        struct pool_volume *volume = &service->volumes[i];
        if (load_entry(volume)) {
            csv_medium_changed(service->csv, pool_shape_of(volume)->volume);
        }
        if (volume->mirror != NULL && volume->entry.epoch > volume->mirror->epoch) {
            RT_REACHED("the coordinator of a mirror learns of a later epoch");
            mirrored_fail(volume->mirror);
        } else if (volume->mirror != NULL) {
            mirrored_changed(volume->mirror);
        }
    }
    if (pool_is_ceph(service)) {
        ceph_load(service);
    }
}

/* Gives up the keys of this node's earlier incarnations. After a change of membership, rechecks the
 * sessions of the mirrors that it coordinates. */
static void on_members(void *context, enum members_event event)
{
    struct pool_service *service = context;
    struct members_status status;
    members_status(service->members, &status);
    if (!pool_is_ceph(service)) {
        pool_show(service, (struct pool_sight){.what = POOL_BELONGS,
                                               .member = status.self,
                                               .has_quorum = status.quorum});
    }
    for (uint32_t i = 0; i < service->layout->mirror_count; i++) {
        struct pool_volume *volume = &service->volumes[i];
        if (volume->key != 0 && status.incarnation > fence_key_incarnation(volume->key)) {
            pool_lose_key(volume);
        }
        if (volume->mirror != NULL && event == MEMBERS_CHANGED) {
            review_sessions(volume->mirror);
        }
    }
}

/* Returns whether the mirror lacks a drive. It checks the members too, because the entry does
 * not yet show a member that has just gone. */
static bool lacks_drive(const struct pool_volume *volume)
{
    const struct pool_layout *layout = volume->service->layout;
    bool lacks = volume->entry.health > POOL_REPAIRING;
    for (uint32_t drive = 0; drive < layout->drive_count && !lacks; drive++) {
        lacks = drive_set_has(&volume->entry.holders, drive) &&
                (drive_set_has(&volume->service->resting, drive) ||
                 !pool_hears(volume->service, layout->drives[drive].member));
    }
    return lacks;
}

const char *pool_needs_all_members(const struct pool_service *service, bool *is_mending)
{
    bool is_repaired = false;
    for (uint32_t i = 0; i < service->layout->mirror_count; i++) {
        if (lacks_drive(&service->volumes[i])) {
            *is_mending = false;
            return REASON(NO_REDUNDANCY, "a mirrored volume is degraded");
        }
        is_repaired |= service->volumes[i].entry.health == POOL_REPAIRING;
    }
    *is_mending = is_repaired;
    return is_repaired ? REASON(NO_REDUNDANCY, "a mirrored volume is still being repaired") : NULL;
}

/* ---- start ---- */

static bool start_ceph(struct pool_service *service)
{
    service->ceph.db_watch =
        (struct db_watch){.prefix = POOL_DB_PREFIX, .changed = on_database, .context = service};
    db_watch(members_database(service->monitors), &service->ceph.db_watch);
    return ceph_start_stripes(service) && ceph_start(service);
}

struct pool_service *pool_start(struct rt *rt, const struct pool_settings *settings,
                                struct members *members, struct members *monitors,
                                struct csv_service *volumes)
{
    const uint32_t count = settings->layout->mirror_count;
    struct pool_service *service =
        rt_alloc(rt, sizeof *service + (count * sizeof *service->volumes));
    struct pool_layout *layout = rt_alloc(rt, sizeof *layout + (count * sizeof *layout->mirrors));
    struct ceph_stripe *stripes = monitors != NULL ? rt_alloc(rt, count * sizeof *stripes) : NULL;
    struct members_status status;
    if (service == NULL || layout == NULL || (monitors != NULL && stripes == NULL)) {
        return NULL;
    }

    const struct drive_set first = pool_first_drives(settings->layout);
    *layout = *settings->layout;
    layout->mirrors = memcpy(layout + 1, layout->mirrors, count * sizeof *layout->mirrors);

    members_status(members, &status);
    *service = (struct pool_service){
        .rt = rt,
        .settings = settings,
        .layout = layout,
        .plan = {.newcomers = drive_set_without(drive_set_all(layout->drive_count), &first)},
        .members = members,
        .monitors = monitors,
        .csv = volumes,
        .self = status.self,
        .db_watch = {.prefix = POOL_DB_PREFIX, .changed = on_database, .context = service},
        .members_watch = {.happened = on_members, .context = service},
    };
    if (!pool_start_server(service)) {
        return NULL;
    }

    for (uint32_t i = 0; i < layout->mirror_count; i++) {
        struct pool_volume *volume = &service->volumes[i];
        *volume = (struct pool_volume){.service = service,
                                       .number = i,
                                       .ceph = stripes != NULL ? &stripes[i] : NULL,
                                       .entry = {.is_clean = true,
                                                 .is_settled = true,
                                                 .current = first,
                                                 .holders = layout->mirrors[i].drives}};
        (void)load_entry(volume);
        if (monitors == NULL) {
            csv_set_medium(volumes, layout->mirrors[i].volume, &medium_kind, volume);
        }
    }

    pool_load_orders(service);
    db_watch(members_database(members), &service->db_watch);
    members_watch(members, &service->members_watch);
    return monitors == NULL || start_ceph(service) ? service : NULL;
}
