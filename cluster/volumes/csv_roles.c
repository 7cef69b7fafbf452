/* cluster/volumes/csv_roles.c - the volumes in the cluster database, and who coordinates which.
 *
 *     volume/role/N   struct csv_role of volume N
 *     volume/lost/M   a byte for each volume: member M has no path to its LUN; then one for each
 *                     member: M does not hear it, and has needed it as a coordinator
 *
 * Each member publishes its own paths. The leader gives a volume to another member at once if its
 * owner cannot serve it or is drained, and evens out the numbers when the cluster has been stable for a while. */
#include "cluster/base/format.h"
#include "cluster/base/tasks.h"
#include "cluster/groups/group_entry.h"
#include "cluster/storage/storage_service.h"
#include "cluster/volumes/csv_parts.h"
#include "rt/basics.h"

#include <string.h>

#define ROLE_BYTES 38u
/* How long the first choice of coordinators waits for all members. */
#define FORM_NS          (2 * RT_S)
#define BALANCE_AFTER_NS (5 * RT_S)

static const char *key_of(char key[DB_KEY_BYTES], const char *kind, uint32_t number)
{
    return format_text(key, DB_KEY_BYTES, CSV_DB_PREFIX "%s/%u", kind, number);
}

/* ---- roles ---------------------------------------------------------------------------------- */

bool csv_role_load(struct csv_volume *volume)
{
    char key[DB_KEY_BYTES];
    const struct db_object *object =
        db_get(volume->service->db, key_of(key, "role", volume->number));
    struct csv_role role = {.owner = MEMBER_NONE, .version = object != NULL ? object->version : 0};
    if (role.version == volume->role.version) {
        return false;
    }
    if (object != NULL) {
        struct decoder in = {.bytes = object->bytes, .length = object->length};
        role.owner = decode_u32(&in);
        role.chosen_for = decode_u64(&in);
        role.epoch = decode_u64(&in);
        role.key = decode_u64(&in);
        role.modes = decode_u8(&in);
        role.backup = (enum csv_backup_phase)decode_u8(&in);
        role.backup_serial = decode_u64(&in);
        RT_ASSERT(volume->rt, decode_finished(&in));
    }
    /* A node that has just started finds the failure already there, and tries at once. */
    if (csv_has_failed(&role) && !csv_has_failed(&volume->role) && volume->role.version != 0) {
        volume->retry_at = rt_now(volume->rt) + volume->settings->retry_ns;
    }
    volume->role = role;
    return true;
}

enum rt_error csv_role_commit(struct csv_volume *volume, const struct csv_role *next,
                              rt_time deadline)
{
    char key[DB_KEY_BYTES];
    uint8_t bytes[ROLE_BYTES];
    struct encoder out = {.bytes = bytes, .capacity = sizeof bytes};
    RT_ASSERT(volume->rt, next->key == 0 || next->epoch != 0); /* C1 */
    encode_u32(&out, next->owner);
    encode_u64(&out, next->chosen_for);
    encode_u64(&out, next->epoch);
    encode_u64(&out, next->key);
    encode_u8(&out, next->modes);
    encode_u8(&out, (uint8_t)next->backup);
    encode_u64(&out, next->backup_serial);
    RT_ASSERT(volume->rt, !out.failed);
    const struct db_change change = {DB_PUT, key_of(key, "role", volume->number), next->version,
                                     bytes, out.length};
    enum rt_error err;
    do { /* Retry, because nobody else would end a backup or a timed mode. */
        err = db_commit(volume->service->db, &change, 1, deadline);
    } while (err == RT_NO_MEMORY && wait_for_memory(volume->rt));
    return err;
}

uint32_t csv_coordinator_of(struct csv_service *service, const char *vm)
{
    const struct storage_volume *disk = NULL;
    for (uint32_t at = 0; (disk = storage_next_disk(service->storage, &at)) != NULL;) {
        const struct csv_volume *volume =
            strcmp(disk->vm, vm) == 0 ? csv_volume_under(service, disk) : NULL;
        if (volume != NULL) {
            return volume->role.owner;
        }
    }
    return MEMBER_NONE;
}

/* ---- paths ---------------------------------------------------------------------------------- */

static const struct db_object *lost_paths(const struct csv_service *service, uint32_t member)
{
    char key[DB_KEY_BYTES];
    return db_get(service->db, key_of(key, "lost", member));
}

static bool is_lost(const struct db_object *paths, uint32_t index)
{
    return paths != NULL && index < paths->length && paths->bytes[index] != 0;
}

static bool owns_any(const struct csv_service *service, uint32_t member)
{
    for (uint32_t i = 0; i < service->volume_count; i++) {
        if (service->volumes[i].role.owner == member) {
            return true;
        }
    }
    return false;
}

/* Publishes which LUNs and coordinators this node cannot reach. A member is not reported before
 * its heartbeats can have arrived: `stable_ns` is how long both it and this node have been in.
 * Time without quorum does not count, since the node then reaches nobody. */
RT_BLOCKS static enum rt_error publish_paths(struct csv_service *service, rt_time stable_ns)
{
    char key[DB_KEY_BYTES];
    uint8_t lost[CSV_VOLUMES_MAX + MEMBERS_MAX] = {0};
    const struct db_object *published = lost_paths(service, service->self);
    bool differs = false;
    for (uint32_t i = 0; i < service->volume_count; i++) {
        enum csv_path path = service->volumes[i].path;
        lost[i] = path == CSV_PATH_UNKNOWN ? is_lost(published, i) : path == CSV_PATH_LOST;
        differs |= lost[i] != is_lost(published, i);
    }
    for (uint32_t member = 0; member < service->member_count; member++) {
        uint32_t i = service->volume_count + member;
        struct member_info info;
        members_info(service->members, member, &info);
        lost[i] = member != service->self && info.state == MEMBER_IN && !info.in_view &&
                  (is_lost(published, i) || (stable_ns >= FORM_NS && owns_any(service, member)));
        differs |= lost[i] != is_lost(published, i);
    }
    if (!differs) {
        return RT_OK;
    }
    const struct db_change change = {DB_PUT, key_of(key, "lost", service->self),
                                     published != NULL ? published->version : 0, lost,
                                     service->volume_count + service->member_count};
    return db_commit(service->db, &change, 1, rt_now(service->rt) + CSV_STEP_NS);
}

static const struct db_object *host_of(const struct csv_service *service, uint32_t member)
{
    char key[DB_KEY_BYTES];
    return db_get(service->db, format_text(key, sizeof key, HOST_PREFIX "%u", member));
}

uint64_t csv_topology(const struct csv_service *service)
{
    uint64_t sum = 1;
    for (uint32_t member = 0; member < service->member_count; member++) {
        const struct db_object *paths = lost_paths(service, member);
        const struct db_object *host = host_of(service, member);
        sum += host != NULL ? host->version : 0;
        sum += members_unchanged(service->members, member).expected;
        sum += paths != NULL ? paths->version : 0;
    }
    return sum;
}

/* ---- choosing ------------------------------------------------------------------------------- */

static bool is_in(const struct csv_service *service, uint32_t member)
{
    struct member_info info;
    members_info(service->members, member, &info);
    return info.state == MEMBER_IN && (info.in_view || member == service->self);
}

bool csv_reaches_lun(const struct csv_volume *volume, uint32_t member)
{
    const struct csv_service *service = volume->service;
    return member < service->member_count && is_in(service, member) &&
           !is_lost(lost_paths(service, member), volume->number);
}

bool csv_can_coordinate(const struct csv_volume *volume, uint32_t member)
{
    struct member_info info;
    if (!csv_reaches_lun(volume, member)) {
        return false;
    }
    members_info(volume->service->members, member, &info);
    return !info.quarantined;
}

bool csv_is_paused(const struct csv_service *service, uint32_t member)
{
    const struct db_object *host = host_of(service, member);
    struct host_entry entry;
    return host != NULL && host_entry_decode(host->bytes, host->length, &entry) && entry.paused;
}

bool csv_is_stopping(const struct csv_service *service, uint32_t member)
{
    const struct db_object *host = host_of(service, member);
    struct host_entry entry;
    struct member_info info;
    if (host == NULL || !host_entry_decode(host->bytes, host->length, &entry)) {
        return false;
    }
    members_info(service->members, member, &info);
    return entry.stopping != 0 && entry.stopping == info.incarnation;
}

/* Returns whether a member is drained, or another member reports it as unreachable. */
static bool is_last_resort(const struct csv_service *service, uint32_t member)
{
    for (uint32_t other = 0; other < service->member_count; other++) {
        if (is_lost(lost_paths(service, other), service->volume_count + member) &&
            is_in(service, other)) {
            return true;
        }
    }
    return csv_is_paused(service, member);
}

/* Returns a member's number of volumes, including those that it is meant to get first. A last
 * resort counts as more loaded than other members, and one that shuts down as more than any. */
static uint32_t load_of(const struct csv_service *service, uint32_t member)
{
    uint32_t count = is_last_resort(service, member) ? 2 * CSV_VOLUMES_MAX : 0;
    count += csv_is_stopping(service, member) ? 4 * CSV_VOLUMES_MAX : 0;
    for (uint32_t i = 0; i < service->volume_count; i++) {
        const struct csv_volume *volume = &service->volumes[i];
        uint32_t owner = volume->role.owner;
        count += member == (owner != MEMBER_NONE ? owner : volume->settings->first_coordinator);
    }
    return count;
}

/* Returns the member's load, plus a penalty if it is not at the volume's site. */
static uint32_t cost_of(const struct csv_volume *volume, uint32_t member)
{
    const struct csv_settings *settings = volume->service->settings;
    member_set site = settings->preferred_site;
    if (site == 0) {
        site = volume->role.owner < MEMBERS_MAX ? settings->site_of[volume->role.owner]
                                                : volume->settings->first_site;
    }
    bool is_away = site != 0 && member < MEMBERS_MAX && (site >> member & 1) == 0;
    return load_of(volume->service, member) + (is_away ? CSV_VOLUMES_MAX : 0);
}

uint32_t csv_best_successor(const struct csv_volume *volume)
{
    if (RT_PLANTED(no_new_coordinator) && volume->role.owner != MEMBER_NONE) {
        return MEMBER_NONE;
    }
    uint32_t best = MEMBER_NONE, fewest = UINT32_MAX;
    for (uint32_t member = 0; member < volume->service->member_count; member++) {
        uint32_t count = cost_of(volume, member);
        if (member != volume->role.owner && count < fewest && csv_can_coordinate(volume, member)) {
            best = member;
            fewest = count;
        }
    }
    return best;
}

/* Commits a new coordinator: the configured one if the volume has none and it is eligible, and
 * otherwise the best successor. Returns RT_OK without a change if there is no candidate. */
RT_BLOCKS static enum rt_error reassign(struct csv_volume *volume)
{
    struct csv_role next = volume->role;
    uint32_t first = volume->settings->first_coordinator;
    bool is_chosen = next.owner == MEMBER_NONE && csv_can_coordinate(volume, first) &&
                     !csv_is_paused(volume->service, first);
    next.owner = is_chosen ? first : csv_best_successor(volume);
    next.chosen_for = is_chosen ? csv_topology(volume->service) : 0;
    return next.owner == MEMBER_NONE
               ? RT_OK
               : csv_role_commit(volume, &next, rt_now(volume->rt) + CSV_STEP_NS);
}

bool csv_needs_another_owner(const struct csv_volume *volume)
{
    const struct csv_service *service = volume->service;
    const struct csv_role *role = &volume->role;
    return !csv_can_coordinate(volume, role->owner) ||
           (is_last_resort(service, role->owner) && role->backup == CSV_NO_BACKUP &&
            role->chosen_for != csv_topology(service) &&
            !is_last_resort(service, csv_best_successor(volume)) &&
            !csv_is_stopping(service, csv_best_successor(volume)));
}

/* Assigns a new coordinator to each volume that needs one. A volume without any waits until all
 * members have joined or `stable_ns` reaches FORM_NS. */
RT_BLOCKS static enum rt_error replace_owners(struct csv_service *service, rt_time stable_ns)
{
    bool all_in = true;
    for (uint32_t member = 0; member < service->member_count; member++) {
        all_in &= is_in(service, member);
    }
    enum rt_error err = RT_OK;
    for (uint32_t i = 0; i < service->volume_count && err == RT_OK; i++) {
        struct csv_volume *volume = &service->volumes[i];
        bool too_early = volume->role.owner == MEMBER_NONE && !all_in && stable_ns < FORM_NS;
        if (!too_early && csv_needs_another_owner(volume)) {
            err = reassign(volume);
        }
    }
    return err;
}

/* Moves the one volume whose move evens out the load most. Its commit triggers the next call. */
RT_BLOCKS static enum rt_error balance(struct csv_service *service, uint64_t topology)
{
    struct csv_volume *best = NULL;
    int64_t widest = 1;
    for (uint32_t i = 0; i < service->volume_count; i++) {
        struct csv_volume *volume = &service->volumes[i];
        if (volume->role.chosen_for == topology) {
            return RT_OK;
        }
        uint32_t to = csv_best_successor(volume);
        int64_t gap = (int64_t)cost_of(volume, volume->role.owner) - cost_of(volume, to);
        if (to != MEMBER_NONE && volume->role.backup == CSV_NO_BACKUP && gap > widest) {
            best = volume;
            widest = gap;
        }
    }
    return best != NULL ? reassign(best) : RT_OK;
}

/* ---- failed volumes (C10) ------------------------------------------------------------------- */

static bool is_reached_by_any(const struct csv_volume *volume)
{
    bool is_reached = false;
    for (uint32_t member = 0; member < volume->service->member_count; member++) {
        is_reached |= csv_reaches_lun(volume, member);
    }
    return is_reached;
}

/* Fails a volume that nobody reaches, or tries a failed one if that is due. Returns when to look again. */
RT_BLOCKS static rt_time tend_failure(struct csv_volume *volume)
{
    struct rt *rt = volume->rt;
    const bool is_reached = is_reached_by_any(volume);
    if (!csv_has_failed(&volume->role)) {
        if (is_reached) {
            return RT_FOREVER;
        }
        if (volume->access.state != CSV_OFFLINE ||
            (volume->lun != NULL && lun_awaits_removal(volume->lun))) {
            return rt_now(rt) + RT_S;
        }
        RT_REACHED("a volume fails");
        csv_miss_volume(volume);
        rt_lacks(rt, csv_failure_thing(volume));
    } else if (rt_now(rt) < volume->retry_at) {
        return volume->retry_at;
    } else if (!is_reached) {
        volume->retry_at = rt_now(rt) + volume->settings->retry_ns;
        return volume->retry_at;
    }

    struct csv_role next = volume->role;
    next.modes ^= CSV_MODE_FAILED;
    (void)!csv_role_commit(volume, &next, rt_now(rt) + CSV_STEP_NS);
    return rt_now(rt) + RT_S; /* The next look repeats a commit that has failed. */
}

/* Tends all volumes that can fail, and returns when to look again. */
RT_BLOCKS static rt_time tend_failures(struct csv_service *service)
{
    rt_time next = RT_FOREVER;
    for (uint32_t i = 0; i < service->volume_count; i++) {
        struct csv_volume *volume = &service->volumes[i];
        if (volume->settings->retry_ns > 0 && csv_is_on_lun(volume)) {
            next = min_i64(next, tend_failure(volume));
        }
    }
    return next;
}

/* ---- the task ------------------------------------------------------------------------------- */

void csv_roles_wake(struct csv_service *service)
{
    service->roles_stale = true;
    rt_signal(service->rt, &service->roles_changed);
}

void csv_roles_task(struct rt *rt, void *context)
{
    struct csv_service *service = context;
    uint64_t topology = 0;
    rt_time changed_at = 0, quorum_since = RT_FOREVER;
    for (enum rt_error err = RT_OK; err != RT_CANCELLED;) {
        struct members_status status;
        members_status(service->members, &status);
        service->roles_stale = false;

        if (topology != csv_topology(service)) {
            topology = csv_topology(service);
            changed_at = rt_now(rt);
        }
        rt_time stable_ns = rt_now(rt) - changed_at;
        quorum_since = status.quorum ? csv_within(rt, 0, quorum_since) : RT_FOREVER;
        rt_time in_touch_ns = rt_now(rt) - (quorum_since > changed_at ? quorum_since : changed_at);

        err = status.incarnation != 0 ? publish_paths(service, in_touch_ns) : RT_OK;
        if (err == RT_OK && status.leads) {
            err = replace_owners(service, stable_ns);
        }
        if (err == RT_OK && status.leads && stable_ns >= BALANCE_AFTER_NS &&
            !service->roles_stale && !service->settings->keeps_coordinators) {
            err = balance(service, topology);
        }

        const rt_time look_at = err == RT_OK && status.leads ? tend_failures(service) : RT_FOREVER;

        if (!service->roles_stale) {
            bool is_done = err == RT_OK && stable_ns >= BALANCE_AFTER_NS &&
                           (!status.quorum || in_touch_ns >= FORM_NS);
            err =
                rt_wait(rt, &service->roles_changed, is_done ? look_at : rt_now(rt) + CSV_RETRY_NS);
        }
    }
}
