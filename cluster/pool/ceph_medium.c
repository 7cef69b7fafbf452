/* cluster/pool/ceph_medium.c - a volume on Ceph as a medium with direct I/O, and its blocklist (ceph.h R8).
 *
 *     pool/blocklist/N    struct ceph_blocklist of the volume whose first stripe is mirror N
 *
 * The context of the medium is the volume's first stripe. */
#include "cluster/base/format.h"
#include "cluster/pool/pool_parts.h"
#include "cluster/volumes/csv_medium.h"
#include "rt/basics.h"

#define BLOCKLIST_NARROW  1U /* the versions of the format (member_set.h S2) */
#define BLOCKLIST_WIDE    2U
#define BLOCKLIST_BYTES   (9U + (8 * MEMBERS_MAX))
#define PATIENCE_NS       (30 * RT_S) /* Then a coordinator gives up a request, and its epoch. */

/* ---- the blocklist ---- */

static const char *key_of(const struct pool_volume *volume, char key[DB_KEY_BYTES])
{
    return format_text(key, DB_KEY_BYTES, POOL_DB_PREFIX "blocklist/%u", volume->number);
}

void ceph_load_blocklist(struct pool_volume *volume)
{
    char key[DB_KEY_BYTES];
    const struct db_object *object = db_get(pool_database(volume->service), key_of(volume, key));
    struct ceph_blocklist *blocked = &volume->ceph->blocklist;
    if (object == NULL) {
        return;
    }

    struct decoder in = {.bytes = object->bytes, .length = object->length};
    const uint8_t version = decode_u8(&in);
    blocked->version = object->version;
    blocked->epoch = decode_u64(&in);
    for (uint32_t i = 0; i < (version == BLOCKLIST_WIDE ? MEMBERS_MAX : MEMBERS_NARROW); i++) {
        blocked->incarnations[i] = decode_u64(&in);
    }
    RT_ASSERT(volume->service->rt,
              (version == BLOCKLIST_NARROW || version == BLOCKLIST_WIDE) && decode_finished(&in));
}

/* Adds the fenced members and the coordinators before `epoch` to a copy of the blocklist. Returns
 * whether that has changed it. */
static bool extend(const struct pool_volume *volume, uint64_t epoch, struct ceph_blocklist *out)
{
    const struct pool_service *service = volume->service;
    *out = volume->ceph->blocklist;
    bool has_changed = epoch > out->epoch;
    out->epoch = has_changed ? epoch : out->epoch;
    for (uint32_t i = 0; i < service->settings->ceph->member_count; i++) {
        const uint64_t fenced = members_fenced_up_to(service->members, i);
        has_changed |= fenced > out->incarnations[i];
        out->incarnations[i] = fenced > out->incarnations[i] ? fenced : out->incarnations[i];
    }
    return has_changed;
}

/* Commits the blocklist as `extend` makes it. If that changes nothing, the transaction only brings this
 * node's database up to date. Returns the errors of db_commit, except WRONG_STATE. */
RT_BLOCKS static enum rt_error commit_blocklist(const struct pool_volume *volume, uint64_t epoch,
                                                rt_time deadline)
{
    char key[DB_KEY_BYTES];
    uint8_t bytes[BLOCKLIST_BYTES];
    const uint32_t width = members_width(volume->service->settings->ceph->member_count);
    enum rt_error err = RT_WRONG_STATE;
    while (err == RT_WRONG_STATE) {
        struct ceph_blocklist next;
        const bool has_changed = extend(volume, epoch, &next);
        struct encoder out = {.bytes = bytes, .capacity = sizeof bytes};
        encode_u8(&out, width == MEMBERS_NARROW ? BLOCKLIST_NARROW : BLOCKLIST_WIDE);
        encode_u64(&out, next.epoch);
        for (uint32_t i = 0; i < width; i++) {
            encode_u64(&out, next.incarnations[i]);
        }
        const struct db_change put = {DB_PUT, key_of(volume, key), next.version, bytes, out.length},
                               check = {
                                   .operation = DB_CHECK, .key = key, .expected = DB_ANY_VERSION};
        err = db_commit(pool_database(volume->service), has_changed ? &put : &check, 1, deadline);
    }
    return err;
}

/* ---- any member ---- */

/* After the commit this node knows the epochs of all answered writes, as pool.h P7 demands. */
RT_BLOCKS static enum rt_error open_file(void *context, rt_time deadline)
{
    const struct pool_volume *volume = context;
    const struct pool_service *service = volume->service;
    const rt_time asked = rt_now(service->rt);
    const enum rt_error err = commit_blocklist(volume, 0, deadline);
    for (uint32_t i = 0; i <= pool_shape_of(volume)->last_stripe && err == RT_OK; i++) {
        pool_show(service, (struct pool_sight){.what = POOL_OPENS,
                                               .mirror = volume->number + i,
                                               .epoch = volume[i].ceph->role.epoch,
                                               .waited_ns = rt_now(service->rt) - asked});
    }
    return err;
}

RT_BLOCKS static enum rt_error run_direct(void *volume, uint64_t key, uint64_t incarnation,
                                          struct rt_disk_request *request)
{
    return ceph_send(volume, key, (struct ceph_user){.incarnation = incarnation}, request);
}

static void info(void *volume, struct rt_disk_info *out)
{
    *out = (struct rt_disk_info){.sectors = pool_volume_sectors(pool_shape_of(volume)),
                                 .physical_sector_bytes = RT_PAGE_BYTES};
}

static enum csv_reason trouble(void *volume)
{
    (void)volume;
    return CSV_NO_OSDS;
}

static void find_paths(void *volume, uint32_t member, struct paths *paths)
{
    ceph_paths(((const struct pool_volume *)volume)->service, member, paths);
}

/* ---- the coordinator ---- */

static void begin(void *volume, uint64_t epoch)
{
    ((struct pool_volume *)volume)->ceph->volume_epoch = epoch;
}

/* The epoch's first request blocks the earlier coordinators. */
static bool is_ready(void *volume)
{
    (void)volume;
    return true;
}

/* Takes one step with a request of the coordinator. RESET means that it has to be called again. */
RT_BLOCKS static enum rt_error try_to_run(struct pool_volume *volume,
                                          struct rt_disk_request *request, rt_time deadline)
{
    const uint64_t epoch = volume->ceph->volume_epoch, key = ceph_client_key(volume);
    struct ceph_blocklist next;
    if (key == 0) {
        rt_misses(volume->service->rt, ceph_session_thing(volume), 0);
        (void)ceph_wait(volume->service, deadline);
        return RT_RESET;
    }
    if (extend(volume, epoch, &next)) {
        if (commit_blocklist(volume, epoch, deadline) != RT_OK) {
            (void)wait_for_memory(volume->service->rt);
        }
        return RT_RESET;
    }
    return ceph_send(volume, key, (struct ceph_user){.epoch = epoch}, request);
}

/* A change of a primary does not end the coordinator's epoch: the request is sent again. */
RT_BLOCKS static enum rt_error run(void *context, uint64_t key, struct rt_disk_request *request)
{
    struct pool_volume *volume = context;
    struct rt *rt = volume->service->rt;
    const rt_time deadline = rt_now(rt) + PATIENCE_NS;
    enum rt_error err = RT_RESET;
    while (err == RT_RESET && key == volume->key && rt_now(rt) < deadline) {
        err = try_to_run(volume, request, deadline);
    }
    if (err != RT_RESET && err != RT_DENIED) {
        return err;
    }
    if (key == volume->key) {
        pool_lose_key(volume);
    }
    return RT_RESET;
}

void ceph_set_medium(struct pool_volume *volume)
{
    static const struct csv_direct_kind direct = {
        .key = ceph_client_key, .run = run_direct, .open = open_file};
    static const struct csv_medium_kind kind = {.key = pool_key,
                                                .get_key = pool_get_key,
                                                .run = run,
                                                .info = info,
                                                .begin = begin,
                                                .is_ready = is_ready,
                                                .trouble = trouble,
                                                .find_paths = find_paths,
                                                .direct = &direct};
    csv_set_medium(volume->service->csv, pool_shape_of(volume)->volume, &kind, volume);
}
