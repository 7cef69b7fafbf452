/* cluster/groups/groups_database.c - keeps a decoded copy of the entries, and changes them. */
#include "cluster/groups/groups_parts.h"

#include "cluster/base/format.h"
#include "cluster/storage/lun_keys.h"
#include "cluster/storage/place.h"
#include "rt/basics.h"
#include "rt/reason.h"

#define COMMIT_NS (2 * RT_S)
/* Room for a batch, one more bundle, and the groups that the bundle preempts. */
#define CHANGES_MAX (2 * TRANSACTION_BATCH + GROUPS_BUNDLE_MAX)

/* ---- reading ---- */

static const char *group_key(const struct group *group, char key[DB_KEY_BYTES])
{
    return format_text(key, DB_KEY_BYTES, GROUP_PREFIX "%s", group->settings->name);
}

static const char *host_key(uint32_t member, char key[DB_KEY_BYTES])
{
    return format_text(key, DB_KEY_BYTES, HOST_PREFIX "%u", member);
}

/* Decodes a group's entry from `object`, or takes the initial state from the settings if there
 * is none. An entry that cannot be decoded has no owner here. */
static void read_group(struct group *group, const struct db_object *object)
{
    const struct group_settings *own = group->settings;
    group->version = object != NULL ? object->version : 0;
    group->entry = (struct group_entry){
        .state = own->starts_offline ? GROUP_OFFLINE : GROUP_ONLINE,
        .owner = own->first_owner,
        .epoch = 1,
        .peer = MEMBER_NONE,
        .booted_on = own->first_owner,
    };
    if (object != NULL && !group_entry_decode(object->bytes, object->length,
                                              group->groups->status.count, &group->entry)) {
        group->entry.incarnation = UINT64_MAX;
    }
    group->groups->has_failed |= group->entry.state == GROUP_FAILED;
    group->groups->has_unclaimed |= group->entry.incarnation == 0;
}

void group_record_news(struct group *group)
{
    const struct group_entry *entry = &group->entry;
    if (!group_is_mine(group)) {
        return;
    }
    if (entry->epoch != group->told_epoch) {
        group->told_state = GROUP_ONLINE;
        const struct group_owned_fields fields = {
            .vm = group->settings->number,
            .epoch = (int64_t)entry->epoch,
            .from = entry->peer == MEMBER_NONE ? -1 : (int64_t)entry->peer,
            .reason = entry->reason,
            .online = entry->state == GROUP_ONLINE,
        };
        group->told_epoch = entry->epoch;
        rt_record(group->groups->rt, &groups_record_kinds[GROUPS_OWNED], record_values(&fields),
                  group->settings->name);
    }
    if (entry->state != group->told_state &&
        (entry->state == GROUP_OFFLINE || entry->state == GROUP_TURNED_OFF ||
         entry->state == GROUP_FAILED)) {
        group_record(group, GROUPS_OFFLINE,
                     RECORD_VALUES(group_offline, .failed = entry->state == GROUP_FAILED));
    }
    group->told_state = entry->state;
}

/* Reloads a group's entry after a change in the database, resets the local state of an earlier
 * epoch or owner, and wakes the worker. */
static void on_group(void *context, const char *key)
{
    struct groups *groups = context;
    struct group *group = groups_find(groups, key + sizeof GROUP_PREFIX - 1);
    if (group == NULL) {
        return;
    }

    const struct group_entry before = group->entry;
    read_group(group, db_get(groups->db, key));
    if (group->entry.epoch < before.epoch ||
        (group->entry.epoch == before.epoch && group->entry.owner != before.owner)) {
        group_record(group, GROUPS_REVERTED,
                     RECORD_VALUES(group_reverted, .epoch = (int64_t)before.epoch));
    }

    group->orphan_since = group->unplaced_since = 0;
    group->start = (struct start_progress){0};
    if (group->entry.epoch != before.epoch) {
        group->end = GUEST_LIVES;
    }
    if (group->entry.owner != before.owner || group->entry.incarnation != before.incarnation) {
        group->leave.wanted = group->leave.has_failed = group->cannot_start = false;
        group->state_file = STATE_FILE_UNKNOWN;
        group->owned_since = rt_now(groups->rt);
    }

    if (group_vm_is_current(group)) {
        group_renew_lease(group); /* the VM may be newly claimed, or turned off */
    }
    group_tell_if_elsewhere(group);
    if (group->settings->is_needed || groups->parking == PARKING_CLUSTER) {
        groups_wake_all(groups);
    } else {
        group_wake(group);
        groups_notify(groups);
    }
}

/* Reloads the entries of all hosts from the database, whichever of them has changed. */
static void on_hosts(void *context, const char *changed)
{
    struct groups *groups = context;
    char key[DB_KEY_BYTES];
    (void)changed;
    for (uint32_t member = 0; member < groups->status.count; member++) {
        struct host *host = &groups->hosts[member];
        const struct db_object *object = db_get(groups->db, host_key(member, key));
        host->version = object != NULL ? object->version : 0;
        if (object == NULL || !host_entry_decode(object->bytes, object->length, &host->entry)) {
            host->entry = (struct host_entry){.paused = groups->settings->begins_paused[member]};
        }
    }
    groups_note_availability(groups);
    groups_notify(groups);
}

/* Wakes the manager when published memory or reach changes, since a group that fitted nowhere
 * may fit now. */
static void on_published(void *context, const char *key)
{
    (void)key;
    groups_notify(context);
}

void groups_follow_database(struct groups *groups)
{
    char key[DB_KEY_BYTES];
    for (uint32_t i = 0; i < groups->settings->count; i++) {
        read_group(&groups->all[i], db_get(groups->db, group_key(&groups->all[i], key)));
    }
    on_hosts(groups, HOST_PREFIX);
    groups->group_watch =
        (struct db_watch){.prefix = GROUP_PREFIX, .changed = on_group, .context = groups};
    groups->host_watch =
        (struct db_watch){.prefix = HOST_PREFIX, .changed = on_hosts, .context = groups};
    groups->memory_watch =
        (struct db_watch){.prefix = MEMORY_PREFIX, .changed = on_published, .context = groups};
    groups->reach_watch =
        (struct db_watch){.prefix = CUT_OFF_PREFIX, .changed = on_published, .context = groups};
    db_watch(groups->db, &groups->reach_watch);
    db_watch(groups->db, &groups->memory_watch);
    db_watch(groups->db, &groups->group_watch);
    db_watch(groups->db, &groups->host_watch);
    groups_follow_stuck_marks(groups);
}

struct member_info groups_member(const struct groups *groups, uint32_t member)
{
    struct member_info info;
    members_info(groups->with.members, member, &info);
    return info;
}

/* Returns why a member can take no VMs now, or OBSTACLE_NONE. */
static enum obstacle unavailable(const struct groups *groups, uint32_t member)
{
    struct member_info info = groups_member(groups, member);
    const struct host_entry *host = &groups->hosts[member].entry;
    if (info.state == MEMBER_ABSENT) {
        return OBSTACLE_ABSENT;
    }
    if (info.state != MEMBER_IN || !info.in_view) {
        return OBSTACLE_DOWN;
    }
    if (host->stopping == info.incarnation) {
        return OBSTACLE_STOPPING;
    }
    if (info.quarantined) {
        return OBSTACLE_QUARANTINED;
    }
    return host->paused ? OBSTACLE_PAUSED : OBSTACLE_NONE;
}

void groups_note_availability(struct groups *groups)
{
    for (uint32_t member = 0; member < groups->status.count; member++) {
        rt_time *since = &groups->hosts[member].available_since;
        struct member_info info = groups_member(groups, member);
        if (info.in_view && info.state == MEMBER_IN) {
            groups->met |= member_set_of(member);
            groups->has_met_survivor |= info.has_run_on;
        }
        if (unavailable(groups, member) != OBSTACLE_NONE) {
            *since = 0;
        } else if (*since == 0) {
            *since = rt_now(groups->rt);
        }
    }
}

bool group_owner_lives(const struct group *group)
{
    if (group->entry.owner == MEMBER_NONE) {
        return false;
    }
    struct member_info owner = groups_member(group->groups, group->entry.owner);
    return owner.state == MEMBER_IN &&
           (owner.incarnation == group->entry.incarnation || group->entry.incarnation == 0);
}

/* Adds a group and its memory use to `placement`. */
static void picture_group(struct placement *placement, const struct group *group)
{
    const struct group_entry *entry = &group->entry;
    bool lives = group_owner_lives(group);
    bool online = entry->state == GROUP_ONLINE || entry->state == GROUP_PARKED ||
                  (entry->state == GROUP_YIELDING && !lives);
    online = online && !(lives && group_is_marked_stuck(group));
    uint32_t index = group_index(group);
    placement->groups[index] =
        (struct placement_group){.member = lives ? entry->owner : MEMBER_NONE,
                                 .booted_on = entry->booted_on,
                                 .preferred = &group->preferred,
                                 .online = online};
    if (placement->settings->ha.is_on) {
        group_ha_picture(group, &placement->groups[index]);
    }
    if (!lives) {
        return;
    }
    group_picture_memory(group, &placement->groups[index]);
    placement->members[entry->owner].free_pages -= placement_holds(placement, index);
    if (entry->moving) {
        placement->members[entry->peer].free_pages -= placement_brings(placement, index);
    }
}

struct placement *groups_placement(const struct groups *groups)
{
    uint32_t count = groups->settings->count;
    struct placement *placement =
        rt_alloc(groups->rt, sizeof *placement + count * sizeof *placement->groups);
    if (placement == NULL) {
        return NULL;
    }
    placement->settings = groups->settings;
    placement->member_count = groups->status.count;
    for (uint32_t member = 0; member < placement->member_count; member++) {
        struct member_info info = groups_member(groups, member);
        placement->members[member] = (struct placement_member){
            .name = info.name,
            .unavailable = unavailable(groups, member),
            .pages = (int64_t)info.pages,
            .free_pages = (int64_t)(info.pages - groups->hosts[member].entry.foreign_pages),
        };
    }
    for (uint32_t i = 0; i < count; i++) {
        picture_group(placement, &groups->all[i]);
    }
    for (uint32_t member = 0; member < placement->member_count; member++) {
        groups_picture_reach(groups, member, placement);
    }
    return placement;
}

/* ---- writing ---- */

struct transaction_space {
    struct db_change changes[CHANGES_MAX + MEMBERS_MAX];
    char keys[CHANGES_MAX][DB_KEY_BYTES];
    uint8_t values[CHANGES_MAX][GROUP_ENTRY_BYTES];
};

void group_entry_give(const struct groups *groups, struct group_entry *entry, uint32_t member,
                      enum group_reason reason)
{
    uint64_t incarnation = member != MEMBER_NONE ? groups_member(groups, member).incarnation : 0;
    /* After a forced quorum the database may have lost that the VM ran on. */
    bool keeps_memory = entry->moving && member == entry->peer &&
                        incarnation >> FENCE_ERA_SHIFT == entry->incarnation >> FENCE_ERA_SHIFT;
    if (entry->owner != MEMBER_NONE) {
        entry->peer = entry->owner;
    }
    entry->owner = member;
    entry->incarnation = incarnation;
    if (entry->state == GROUP_PARKED || entry->state == GROUP_YIELDING) {
        entry->state = GROUP_ONLINE;
    }
    if (keeps_memory || entry->saved) {
        entry->epoch++;
        entry->reason = reason;
    } else {
        group_entry_restart(entry, reason);
    }
}

void transaction_put(struct transaction *transaction, const struct group *group,
                     const struct group_entry *entry)
{
    struct rt *rt = transaction->groups->rt;
    if (transaction->space == NULL) {
        transaction->space = rt_alloc(rt, sizeof *transaction->space);
    }
    struct transaction_space *space = transaction->space;
    if (space == NULL) {
        transaction->failed = true;
        return;
    }
    uint32_t at = transaction->count++;
    RT_ASSERT(rt, at < CHANGES_MAX);
    RT_ASSERT(rt, entry->epoch > group->entry.epoch || entry->owner == group->entry.owner);
    RT_ASSERT(rt, entry->epoch >= group->entry.epoch); /* G1 */
    RT_ASSERT(rt, entry->owner == MEMBER_NONE || entry->owner < group->groups->status.count);
    RT_ASSERT(rt, !entry->moving || entry->peer != MEMBER_NONE); /* decoding requires a peer */
    group_entry_encode(entry, space->values[at]);
    space->changes[at] = (struct db_change){
        .operation = DB_PUT,
        .key = group_key(group, space->keys[at]),
        .expected = RT_PLANTED(proposal_without_epoch) ? DB_ANY_VERSION : group->version,
        .bytes = space->values[at],
        .length = GROUP_ENTRY_BYTES,
    };
    if (entry->owner != MEMBER_NONE && !RT_PLANTED(proposal_without_epoch)) {
        transaction->owners |= member_set_of(entry->owner);
    }
}

void transaction_add(struct transaction *transaction, struct db_change change)
{
    if (transaction->space != NULL) {
        RT_ASSERT(transaction->groups->rt, transaction->count < CHANGES_MAX);
        transaction->space->changes[transaction->count++] = change;
    }
}

/* Commits the changes and returns whether that succeeded. A failure may be immediate, so the
 * function then sleeps briefly, and callers can simply try again. */
RT_BLOCKS static bool commit(struct groups *groups, const struct db_change *changes, uint32_t count)
{
    enum rt_error err = changes == NULL
                            ? RT_NO_MEMORY
                            : db_commit(groups->db, changes, count, rt_now(groups->rt) + COMMIT_NS);
    if (err != RT_OK) {
        groups_sleep(groups, err == RT_WRONG_STATE ? RT_S / 1000 : GROUPS_RETRY_NS);
    }
    return err == RT_OK;
}

bool transaction_commit(struct transaction *transaction)
{
    struct groups *groups = transaction->groups;
    struct transaction_space *space = transaction->space;
    uint32_t count = transaction->count;
    if (space == NULL || transaction->failed) {
        rt_free(groups->rt, space);
        return !transaction->failed || commit(groups, NULL, 0);
    }
    for (uint32_t member = 0; member < groups->status.count; member++) {
        if ((transaction->owners >> member & 1) != 0) {
            space->changes[count++] = members_unchanged(groups->with.members, member);
        }
    }
    bool done = commit(groups, space->changes, count);
    rt_free(groups->rt, space);
    return done;
}

bool group_commit(const struct group *group, const struct group_entry *entry)
{
    struct transaction transaction = {.groups = group->groups};
    transaction_put(&transaction, group, entry);
    return transaction_commit(&transaction);
}

bool bundle_give(struct group *first, uint32_t member, enum group_reason reason)
{
    const struct storage_service *storage = first->groups->with.storage;
    for (struct group *group = first; group != NULL; group = bundle_next(first, group)) {
        if (storage != NULL && storage_is_in_doubt(storage, group->settings->name)) { /* G3 */
            RT_REACHED("requests in doubt keep a VM on its node");
            group_record_wait(group,
                              REASON(STORAGE_OFFLINE, "its last writes may still reach the array"));
            groups_sleep(first->groups, GROUPS_RETRY_NS);
            return false;
        }
    }
    struct transaction transaction = {.groups = first->groups};
    for (const struct group *group = first; group != NULL; group = bundle_next(first, group)) {
        struct group_entry entry = group->entry;
        group_entry_give(first->groups, &entry, member, reason);
        if (group->leave.wanted && group->leave.stays_off &&
            group->leave.power_version == group_power_version(group)) {
            entry.state = GROUP_TURNED_OFF;
            entry.saved = false; /* groups_saved.c S2 */
        }
        transaction_put(&transaction, group, &entry);
    }
    struct ha_move_note note;
    if (first->groups->settings->ha.is_on && member != MEMBER_NONE) {
        group_ha_note_move(&transaction, first, member, &note);
    }
    return transaction_commit(&transaction);
}

bool host_commit(struct groups *groups, uint32_t member, const struct host_entry *entry,
                 const struct db_change with[2])
{
    char key[DB_KEY_BYTES];
    uint8_t bytes[HOST_ENTRY_BYTES];
    host_entry_encode(entry, bytes);
    struct db_change changes[3] = {
        {DB_PUT, host_key(member, key), groups->hosts[member].version, bytes, sizeof bytes}};
    if (with != NULL) {
        changes[1] = with[0];
        changes[2] = with[1];
    }
    return commit(groups, changes, with != NULL ? 3 : 1);
}
