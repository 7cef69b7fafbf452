/* cluster/pool/pool_admin.c - what an administrator orders of a pool.
 *
 *     pool/drives    those that were added, and those in maintenance
 *     pool/stop/M    the incarnation in which member M has last stopped its VMs with the whole cluster */
#include "cluster/base/format.h"
#include "cluster/pool/pool_parts.h"
#include "rt/basics.h"
#include "rt/reason.h"

#define DRIVES_KEY     POOL_DB_PREFIX "drives"
#define DRIVES_VERSION 1U
/* the time for the other members to save their VMs */
#define STOP_NS (3600 * RT_S)
/* the time for members to begin, as in cluster/groups */
#define JOIN_IN_NS (20 * RT_S)

/* ---- drives ---- */

void pool_load_orders(struct pool_service *service)
{
    const struct db_object *object = db_get(members_database(service->members), DRIVES_KEY);
    if (object != NULL) {
        struct decoder in = {.bytes = object->bytes, .length = object->length};
        const uint8_t version = decode_u8(&in);
        service->added = drive_set_decode(&in);
        service->resting = drive_set_decode(&in);
        RT_ASSERT(service->rt, version == DRIVES_VERSION && decode_finished(&in));
    }
}

/* Whether all that the mirrors lack, or would lack, is in one fault domain. */
static bool is_one_domain_out(const struct pool_service *service, const struct drive_set *drives)
{
    const struct pool_layout *layout = service->layout;
    member_set domains = 0;
    for (uint32_t drive = 0; drive < layout->drive_count; drive++) {
        bool is_out = drive_set_has(drives, drive) || drive_set_has(&service->resting, drive);
        for (uint32_t i = 0; i < layout->mirror_count; i++) {
            const struct mirror_entry *entry = &service->volumes[i].entry;
            is_out |= drive_set_has(&entry->holders, drive) &&
                      (!drive_set_has(&entry->attached, drive) ||
                       !pool_hears(service, layout->drives[drive].member));
        }
        domains |= (member_set)is_out << layout->drives[drive].domain;
    }
    return (domains & (domains - 1)) == 0;
}

const char *pool_check_change(const struct pool_service *service, const struct pool_change *change)
{
    return change->verb != POOL_BEGIN_MAINTENANCE ||
                   drive_set_includes(&service->resting, &change->drives) ||
                   is_one_domain_out(service, &change->drives)
               ? NULL
               : REASON(NO_REDUNDANCY, "a mirrored volume lacks a copy in another fault domain");
}

enum rt_error pool_commit_change(struct pool_service *service, const struct pool_change *change,
                                 const struct db_change *with, rt_time deadline)
{
    struct database *db = members_database(service->members);
    const struct db_object *object = db_get(db, DRIVES_KEY);
    struct drive_set added = service->added, resting = service->resting;
    if (change->verb == POOL_ADD_DRIVES) {
        added = drive_set_with(added, &change->drives);
    } else if (!RT_PLANTED(pool_forgets_maintenance)) {
        resting = change->verb == POOL_BEGIN_MAINTENANCE
                      ? drive_set_with(resting, &change->drives)
                      : drive_set_without(resting, &change->drives);
    }
    uint8_t bytes[1 + (2 * DRIVE_SET_BYTES)];
    struct encoder out = {.bytes = bytes, .capacity = sizeof bytes};
    encode_u8(&out, DRIVES_VERSION);
    drive_set_encode(&out, &added);
    drive_set_encode(&out, &resting);
    const struct db_change all[] = {
        {DB_PUT, DRIVES_KEY, object != NULL ? object->version : 0, bytes, out.length},
        with[0],
        with[1]};
    return db_commit(db, all, ARRAY_LENGTH(all), deadline);
}

/* ---- stopping (P14) ---- */

static const char *stop_key(uint32_t member, char key[DB_KEY_BYTES])
{
    return format_text(key, DB_KEY_BYTES, POOL_DB_PREFIX "stop/%u", member);
}

bool pool_has_stopped(const struct pool_service *service, uint32_t member)
{
    char key[DB_KEY_BYTES];
    const struct db_object *object =
        db_get(members_database(service->members), stop_key(member, key));
    struct member_info about;
    if (object == NULL) {
        return false;
    }
    struct decoder in = {.bytes = object->bytes, .length = object->length};
    members_info(service->members, member, &about);
    return decode_u64(&in) == about.incarnation;
}

/* Tries to commit to the cluster database that this incarnation of the node has stopped its VMs for
 * a shutdown of the whole cluster. */
RT_BLOCKS static void announce(const struct pool_service *service, uint64_t incarnation)
{
    char key[DB_KEY_BYTES];
    uint8_t bytes[sizeof incarnation];
    struct encoder out = {.bytes = bytes, .capacity = sizeof bytes};
    encode_u64(&out, incarnation);
    const struct db_change change = {DB_PUT, stop_key(service->self, key), DB_ANY_VERSION, bytes,
                                     out.length};
    /* The caller checks whether the commit took effect. */
    (void)!db_commit(members_database(service->members), &change, 1,
                     rt_now(service->rt) + POOL_STEP_NS);
}

/* Waits until all members in this node's view have stopped their VMs. Returns false if it gives
 * up. */
RT_BLOCKS static bool await_members(struct pool_service *service,
                                    bool (*takes_part)(void *context, uint32_t member),
                                    void *context)
{
    const rt_time deadline = rt_now(service->rt) + STOP_NS;
    const rt_time begun_by = rt_now(service->rt) + JOIN_IN_NS;
    struct members_status status;
    do {
        members_status(service->members, &status);
        if (status.quorum && !pool_has_stopped(service, service->self)) {
            announce(service, status.incarnation);
        }
        bool have_all = true;
        for (uint32_t member = 0; member < status.count; member++) {
            bool is_awaited = pool_hears(service, member) && !pool_has_stopped(service, member);
            if (is_awaited && rt_now(service->rt) >= begun_by && !takes_part(context, member)) {
                return false;
            }
            have_all &= !is_awaited;
        }
        if (have_all) {
            return status.quorum;
        }
    } while (status.quorum && rt_now(service->rt) < deadline &&
             rt_wait(service->rt, &service->changed, rt_now(service->rt) + RT_S) != RT_CANCELLED);
    return false;
}

void pool_stop(struct pool_service *service, bool (*takes_part)(void *context, uint32_t member),
               void *context)
{
    if (RT_PLANTED(pool_stops_early) || !await_members(service, takes_part, context)) {
        return;
    }
    for (uint32_t i = 0; i < service->layout->mirror_count; i++) {
        struct mirrored *mirror = service->volumes[i].mirror;
        if (mirror != NULL && mirror->is_online && !mirror->is_over) {
            mirror->tasks++;
            marks_sweep(mirror, true);
            mirrored_task_ends(mirror);
        }
    }
}
