/* cluster/groups/group_start.c - what a cluster does about a VM that lacks a disk, a CD or a device.
 *
 * A failover cluster tries again without a limit, and gives the VM to a member that reaches the
 * storage if its owner does not. The HA manager of Proxmox VE counts the failures:
 *
 *     a start fails ──► restarts on this node ──► the next node, likewise ──► GROUP_FAILED
 *
 * A relocation is a migration, so it fails on a node that has no copy of the VM's disks. The VM makes
 * its remaining attempts there.
 *
 * The owner counts its own restarts. The key "failed-starts/NAME" holds a format byte and a
 * `struct failed_starts`, by which the next owner goes on.
 *
 * Source: handle_service_exitcode in LRM.pm, and next_state_started and select_service_node in
 * Manager.pm, of pve-ha-manager. */
#include "cluster/groups/groups_parts.h"

#include "cluster/base/codec.h"
#include "cluster/base/format.h"
#include "cluster/vms/vms_needs.h"
#include "rt/basics.h"

#define FORMAT      1U
#define FORMAT_WIDE 2U /* Its set of members has 64 bits, and not 32. */
#define VALUE_BYTES 29U
#define VALID_NS    RT_S /* For so long a start may rely on the last test. */

/* The nodes that have used up their restarts. A node counts again if no other was left to try. */
struct failed_starts {
    uint64_t epoch, power_version; /* Those of the group at the last failure. */
    uint32_t count;
    member_set members; /* A bit for each of the nodes. */
};

/* ---- the database ---- */

static const char *key_of(const struct group *group, char key[DB_KEY_BYTES])
{
    return format_text(key, DB_KEY_BYTES, "failed-starts/%s", group->settings->name);
}

/* Returns the failures of the present start. An order for power begins another start, and so does
 * any new epoch but that of a relocation. */
static struct failed_starts read_failures(const struct group *group)
{
    char key[DB_KEY_BYTES];
    const struct db_object *object = db_get(group->groups->db, key_of(group, key));
    struct failed_starts current = {.epoch = group->entry.epoch,
                                    .power_version = group_power_version(group)};
    if (object == NULL) {
        return current;
    }

    struct decoder in = {.bytes = object->bytes, .length = object->length};
    const uint8_t format = decode_u8(&in);
    const uint64_t epoch = decode_u64(&in);
    const uint64_t power_version = decode_u64(&in);
    if ((format == FORMAT || format == FORMAT_WIDE) && power_version == current.power_version &&
        (epoch == current.epoch || group->entry.reason == REASON_START_FAILED)) {
        current.count = decode_u32(&in);
        current.members = format == FORMAT_WIDE ? decode_u64(&in) : decode_u32(&in);
    }
    return current;
}

/* Commits the failures with the group's next entry, and returns whether that has succeeded. */
RT_BLOCKS static bool commit_failures(const struct group *group, const struct group_entry *entry,
                                      const struct failed_starts *failures)
{
    char key[DB_KEY_BYTES];
    uint8_t bytes[VALUE_BYTES];
    struct encoder out = {.bytes = bytes, .capacity = sizeof bytes};
    const bool is_wide = failures->members > UINT32_MAX;
    encode_u8(&out, is_wide ? FORMAT_WIDE : FORMAT);
    encode_u64(&out, failures->epoch);
    encode_u64(&out, failures->power_version);
    encode_u32(&out, failures->count);
    if (is_wide) {
        encode_u64(&out, failures->members);
    } else {
        encode_u32(&out, (uint32_t)failures->members);
    }

    struct transaction transaction = {.groups = group->groups};
    transaction_put(&transaction, group, entry);
    transaction_add(&transaction, (struct db_change){DB_PUT, key_of(group, key), DB_ANY_VERSION,
                                                     bytes, out.length});
    return transaction_commit(&transaction);
}

/* ---- after a failure ---- */

/* Returns whether this node is still to start the VM, whose entry had this version at first. */
static bool is_still_wanted(const struct group *group, uint64_t version)
{
    return group->version == version && group_is_mine(group) && !group->leave.wanted &&
           group->groups->parking == PARKING_NONE;
}

/* Waits before the next attempt, and returns whether the start is still wanted. */
RT_BLOCKS static bool pause_start(const struct group *group, rt_time pause_ns)
{
    const uint64_t version = group->version;
    const rt_time until = rt_now(group->groups->rt) + pause_ns;
    while (is_still_wanted(group, version) && groups_wait(group->groups, until)) {
    }
    return is_still_wanted(group, version);
}

/* Returns the member to which the HA manager relocates the VM, or MEMBER_NONE. */
static uint32_t choose_untried(const struct group *group, member_set failed_on)
{
    struct placement *placement = groups_placement(group->groups);
    if (placement == NULL) {
        return MEMBER_NONE;
    }
    const struct placement_request request = {.group = group_index(group),
                                              .from = MEMBER_NONE,
                                              .favourite = MEMBER_NONE,
                                              .failed_on = failed_on};
    const uint32_t member = placement_choose(placement, &request);
    rt_free(group->groups->rt, placement);
    return member;
}

bool group_counts_failed_starts(const struct group *group)
{
    return group->groups->settings->ha.is_on && group->entry.state == GROUP_ONLINE;
}

void group_count_failed_start(struct group *group)
{
    const struct ha_resource *limits = &group->settings->ha;
    if (!pause_start(group, group->groups->settings->ha.round_ns)) {
        return;
    }
    if (group->start.restarts < limits->restarts_max) {
        RT_REACHED("the HA manager repeats a failed start");
        group->start.restarts++;
        return;
    }

    struct failed_starts failures = read_failures(group);
    struct group_entry entry = group->entry;
    failures.count++;
    failures.members |= member_set_of(entry.owner);
    if (failures.count > limits->relocations_max) {
        RT_REACHED("an HA resource ends in the state error");
        entry.state = GROUP_FAILED;
        entry.saved = false;
    }
    if (!commit_failures(group, &entry, &failures) || !group_is_mine(group) ||
        group->entry.state != GROUP_ONLINE || group->leave.wanted) {
        return;
    }

    const bool lacks_disks = group->settings->obstacles[entry.owner] == OBSTACLE_STORAGE;
    const uint32_t member = lacks_disks ? MEMBER_NONE : choose_untried(group, failures.members);
    if (member != MEMBER_NONE) {
        RT_REACHED("the HA manager relocates a VM that does not start");
        bundle_leave(group, member, REASON_START_FAILED);
    }
}

/* Gives the VM to a member that reaches its storage, if this node is cut off from that. */
static void leave_if_cut_off(struct group *group)
{
    struct groups *groups = group->groups;
    struct placement *placement = groups_placement(groups);
    if (placement == NULL) {
        return;
    }
    const member_set cut_off = placement->groups[group_index(group)].cut_off;
    rt_free(groups->rt, placement);
    if ((cut_off >> groups->status.self & 1U) == 0 || !bundle_is_down(group)) {
        return;
    }

    char why[PLACEMENT_WHY_BYTES];
    const uint32_t member = bundle_choose(group, cut_off, false, why);
    if (member != MEMBER_NONE) {
        RT_REACHED("a VM that does not start goes to a node with its storage");
        bundle_leave(group, member, REASON_STORAGE_LOST);
    }
}

/* Gives the VM to the next member in turn. Members do not publish which CDs they reach, so each
 * has to try. */
static void leave_for_cd(struct group *group)
{
    struct groups *groups = group->groups;
    struct placement *placement = groups_placement(groups);
    if (placement == NULL) {
        return;
    }
    const uint32_t index = group_index(group);
    const struct placement_request request = {.group = index,
                                              .from = groups->status.self,
                                              .favourite = MEMBER_NONE,
                                              .excluded = placement->groups[index].cut_off |
                                                          member_set_of(groups->status.self),
                                              .walks = true};
    const uint32_t member = placement_choose(placement, &request);
    rt_free(groups->rt, placement);

    if (member != MEMBER_NONE && bundle_is_down(group)) {
        bundle_leave(group, member, REASON_START_FAILED);
    }
}

/* ---- the test ---- */

bool group_needs_check_is_due(const struct group *group)
{
    return rt_now(group->groups->rt) >= group->start.valid_until;
}

void group_check_needs(struct group *group)
{
    struct rt *rt = group->groups->rt;
    const uint64_t version = group->version;
    const rt_time began = rt_now(rt);
    struct vms_lack lack = {0};
    while (!lack.fails_start) {
        lack = vms_check_needs(group->record, began);
        if (!is_still_wanted(group, version) || !groups_have_lease(group->groups)) {
            return;
        }
        if (lack.why == NULL) {
            group->start.valid_until = rt_now(rt) + VALID_NS;
            return;
        }
        if (vms_storage_is_lost(group->record) && !group_counts_failed_starts(group)) {
            return; /* group_waits.c takes over. */
        }
        group->cannot_start = true;
        group_record_wait(group, lack.why);
    }

    if (group_counts_failed_starts(group)) {
        group_count_failed_start(group);
    } else if (pause_start(group, RT_S)) {
        if (lack.is_cd) {
            leave_for_cd(group);
        } else {
            leave_if_cut_off(group);
        }
    }
}
