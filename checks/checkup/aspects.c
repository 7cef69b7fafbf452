/* checks/checkup/aspects.c - finds the present value of each subject, and compares it with the
 * values that the orders allow (K7). */
#include "checks/checkup/requirements.h"

#include "checks/checkup/ordered.h"
#include "checks/judge/cluster/judge_cluster.h"
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/storage/judge_layouts.h"
#include "checks/judge/storage/judge_mirrors.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/storage/judge_snapshots.h"
#include "checks/judge/storage/judge_volumes.h"
#include "language/hosts/scenario_machines.h"
#include "language/storage/scenario_storage.h"

/* A subject that cannot be seen now, such as the host of a VM that is off. */
#define UNSEEN QUANTITY_ABSENT
/* The blocks of ext4 that one block of a bitmap covers. */
#define BLOCK_GROUP_BYTES (INT64_C(8) * RT_PAGE_BYTES * RT_PAGE_BYTES)

/* ---- VMs ---- */

/* Returns a VM's power. One that is off against its orders is left to the requirement that it
 * runs, which has the time limit and the skip reasons for a start. */
static int64_t see_power(const struct situation *s, struct subject subject)
{
    if (s->vms[subject.part].runs || judge_vm(s->judge, subject.part)->state == JUDGE_VM_PAUSED) {
        return POWER_IS_ON;
    }
    return ordered_allows(s->ordered, subject, POWER_IS_OFF) ? POWER_IS_OFF : UNSEEN;
}

/* Returns whether a VM is paused. One that is paused against its orders is left to the same
 * requirement. */
static int64_t see_vm_paused(const struct situation *s, struct subject subject)
{
    if (judge_vm(s->judge, subject.part)->state == JUDGE_VM_PAUSED) {
        return ordered_allows(s->ordered, subject, 1) ? 1 : UNSEEN;
    }
    return s->vms[subject.part].runs ? 0 : UNSEEN;
}

/* Returns the host of a running VM. A cluster moves all VMs of a LUN along with any of them. */
static int64_t see_host(const struct situation *s, struct subject subject)
{
    const struct situation_vm *vm = &s->vms[subject.part];
    for (uint32_t i = 0; i < s->scenario->vm_count && vm->at_site->cluster != SIM_NONE; i++) {
        if (i != subject.part && s->lun_groups[i] == s->lun_groups[subject.part]) {
            return UNSEEN;
        }
    }
    return vm->runs ? vm->node : UNSEEN;
}

/* Asks the node of a running VM for a setting of which there are no records. */
static int64_t ask_host(const struct situation *s, struct subject subject)
{
    const struct situation_vm *vm = &s->vms[subject.part];
    return vm->runs ? s->survey->setting(s->survey->context, vm->node, subject) : UNSEEN;
}

static bool runs_at_first_site(const struct situation *s, uint32_t vm)
{
    return s->vms[vm].runs && s->vms[vm].at_site->replica.site == 0;
}

static int64_t see_attached(const struct situation *s, struct subject subject)
{
    return runs_at_first_site(s, subject.part)
               ? judge_disk_is_attached(s->judge, subject.part, subject.index)
               : UNSEEN;
}

static int64_t see_disk_place(const struct situation *s, struct subject subject)
{
    return runs_at_first_site(s, subject.part)
               ? effects_part_value(judge_disk_location(s->judge, subject.part, subject.index)->on)
               : UNSEEN;
}

static int64_t see_disk_size(const struct situation *s, struct subject subject)
{
    return see_attached(s, subject) == 1 && s->scenario->divisor == 1
               ? judge_disk_bytes(s->judge, subject.part, subject.index, 0)
               : UNSEEN;
}

static int64_t see_snapshot(const struct situation *s, struct subject subject)
{
    const struct judge_snapshots *snapshots = judge_snapshots(s->judge, subject.part);
    if (snapshots == NULL || !s->vms[subject.part].runs) {
        return UNSEEN;
    }
    for (uint32_t i = 0; i < snapshots->tree.count; i++) {
        if (effects_name_index(snapshots->tree.layers[i].name) == subject.index) {
            return 1;
        }
    }
    return 0;
}

/* Returns whether the sender has paused. Its status does not tell which end was ordered to. */
static int64_t see_replica_paused(const struct situation *s, struct subject subject)
{
    const struct judge_replica *replica = judge_replica(s->judge, subject.part);
    if (replica == NULL || subject.index != AT_SENDER || !s->vms[subject.part].runs) {
        return UNSEEN;
    }
    const enum replica_state state = judge_replica_status(replica, 0, s->now).state;
    if (state == REPLICA_STATE_PAUSED || state == REPLICA_STATE_RESYNC_PAUSED) {
        subject.index = AT_RECEIVER;
        return ordered_allows(s->ordered, subject, 1) ? UNSEEN : 1;
    }
    return state == REPLICA_STATE_REPLICATING ? 0 : UNSEEN;
}

/* ---- nodes ---- */

static int64_t see_node_on(const struct situation *s, struct subject subject)
{
    return !s->health->is_off[subject.part];
}

static int64_t see_node_paused(const struct situation *s, struct subject subject)
{
    return situation_is_member(s, subject.part)
               ? s->survey->setting(s->survey->context, subject.part, subject)
               : UNSEEN;
}

static int64_t see_evicted(const struct situation *s, struct subject subject)
{
    const uint32_t index = s->scenario->nodes[subject.part].cluster;
    const struct scenario_cluster *cluster = &s->scenario->clusters[index];
    const enum member_phase phase =
        judge_cluster(s->judge, index)->members[scenario_member_of(cluster, subject.part)].phase;
    return phase == PHASE_ABSENT ? UNSEEN : phase == PHASE_EVICTED;
}

/* ---- volumes ---- */

static int64_t see_coordinator(const struct situation *s, struct subject subject)
{
    const uint32_t node = judge_volume(s->judge, subject.part)->coordinator;
    return node != SIM_NONE ? node : UNSEEN;
}

/* Returns whether one node's access shows a mode. Other reasons to redirect or pause hide it, and
 * the coordinator is never redirected by order. */
static int64_t mode_of_access(const struct judge_access *access, enum aspect mode, bool coordinates)
{
    if (mode == ASPECT_MAINTENANCE) {
        bool is_open = access->state == CSV_DIRECT || access->state == CSV_REDIRECTED;
        return is_open || access->state == CSV_MAINTENANCE ? !is_open : UNSEEN;
    }
    if (access->state == CSV_REDIRECTED && access->reason == CSV_ADMINISTRATOR) {
        return 1;
    }
    return access->state == CSV_DIRECT && !coordinates ? 0 : UNSEEN;
}

/* Returns a mode of a volume as its members have it. If they differ, one that is wrong counts. */
static int64_t see_mode(const struct situation *s, struct subject subject)
{
    const struct judge_volume *volume = judge_volume(s->judge, subject.part);
    const struct scenario_parts *nodes =
        &s->scenario->clusters[s->scenario->volumes[subject.part]->cluster].nodes;
    if (subject.aspect != ASPECT_MAINTENANCE &&
        scenario_volume_is_on_ceph(s->scenario->volumes[subject.part])) {
        return UNSEEN; /* Ceph is never redirected. */
    }

    int64_t seen = UNSEEN;
    for (uint32_t i = 0; i < nodes->count; i++) {
        const uint32_t node = nodes->items[i].index;
        int64_t mode =
            mode_of_access(&volume->access[i], subject.aspect, node == volume->coordinator);
        if (situation_is_member(s, node) && mode != UNSEEN &&
            (seen == UNSEEN || !ordered_allows(s->ordered, subject, mode))) {
            seen = mode;
        }
    }
    return seen;
}

/* Returns a volume's size, up to what the subject's order asked for. The file system leaves out a
 * last block group that is too small for its own tables. A volume from an image may have groups of
 * another size. */
static int64_t see_volume_size(const struct situation *s, struct subject subject)
{
    const struct judge_volume *volume = judge_volume(s->judge, subject.part);
    const int64_t wanted = ordered_last_certain(s->ordered, subject)->to.value;
    const int64_t bytes = (int64_t)volume->bytes;
    if (volume->coordinator == SIM_NONE || s->scenario->divisor > 1 ||
        s->scenario->volumes[subject.part]->image != NULL) {
        return UNSEEN;
    }
    return bytes >= wanted || bytes == wanted - (wanted % BLOCK_GROUP_BYTES) ? wanted : bytes;
}

/* ---- drives ---- */

static const struct scenario_cluster *pool_of(const struct situation *s, uint32_t drive)
{
    const uint32_t node = s->scenario->disks[drive]->machine.index;
    return &s->scenario->clusters[s->scenario->nodes[node].cluster];
}

/* Returns whether the mirrors can know the drive's state: they are online, and reach its node. */
static bool is_drive_seen(const struct situation *s, uint32_t drive)
{
    return situation_is_member(s, s->scenario->disks[drive]->machine.index) &&
           redundancy_are_mirrors_online(s, pool_of(s, drive));
}

static int64_t see_added(const struct situation *s, struct subject subject)
{
    return is_drive_seen(s, subject.part) &&
                   spare_is_up(&s->spare, (struct scenario_part){SCENARIO_DISK, subject.part})
               ? judge_drive_state(s->judge, subject.part) != POOL_DRIVE_NOT_ADDED
               : UNSEEN;
}

/* Returns whether a drive is in maintenance. One that is stays in use if it has the last copy of
 * some data, which is possible while any drive with data is neither current nor in maintenance. */
static int64_t see_drive_maintenance(const struct situation *s, struct subject subject)
{
    const enum pool_drive_state state = judge_drive_state(s->judge, subject.part);
    const struct scenario_parts *drives = &pool_of(s, subject.part)->pool.disks;
    if (!is_drive_seen(s, subject.part)) {
        return UNSEEN;
    }
    if (state == POOL_DRIVE_IN_MAINTENANCE) {
        return 1;
    }
    for (uint32_t i = 0; i < drives->count; i++) {
        const enum pool_drive_state other = judge_drive_state(s->judge, drives->items[i].index);
        if (other != POOL_DRIVE_CURRENT && other != POOL_DRIVE_IN_MAINTENANCE &&
            judge_drive_allocated(s->judge, drives->items[i].index) > 0) {
            return UNSEEN;
        }
    }
    return state == POOL_DRIVE_CURRENT ? 0 : UNSEEN;
}

/* ---- the table ---- */

static const struct aspect_row {
    enum scenario_part_kind kind;
    /* Returns the present value, or UNSEEN. It is NULL if no node software keeps the value. */
    int64_t (*see)(const struct situation *s, struct subject subject);
    /* What is wrong with the part if the value is 0 or 1. The first also serves for any other. */
    const char *wrong[2];
} rows[ASPECTS] = {
    [ASPECT_POWER] = {SCENARIO_VM, see_power, {"is off", "is on"}},
    [ASPECT_VM_PAUSED] = {SCENARIO_VM, see_vm_paused, {"is not paused", "is paused"}},
    [ASPECT_HOST] = {SCENARIO_VM, see_host, {"runs on another node"}},
    [ASPECT_PREFERRED_OWNERS] = {SCENARIO_VM, ask_host, {"has other preferred owners"}},
    [ASPECT_MEMORY_LIMIT] = {SCENARIO_VM, ask_host, {"has other limits of its memory"}},
    [ASPECT_CONTROLLERS] = {SCENARIO_VM, ask_host, {"has another number of SCSI controllers"}},
    [ASPECT_DISK_ATTACHED] = {SCENARIO_VM, see_attached, {"lacks a disk", "has a disk too many"}},
    [ASPECT_DISK_PLACE] = {SCENARIO_VM, see_disk_place, {"has a disk in another place"}},
    [ASPECT_DISK_SIZE] = {SCENARIO_VM, see_disk_size, {"has a disk of another size"}},
    [ASPECT_SNAPSHOT] = {SCENARIO_VM,
                         see_snapshot,
                         {"lacks a snapshot", "has a snapshot too many"}},
    [ASPECT_REPLICA_PAUSED] = {SCENARIO_VM,
                               see_replica_paused,
                               {"is being replicated", "has its replication paused"}},
    [ASPECT_NODE_ON] = {SCENARIO_NODE, see_node_on, {"is off", "is on"}},
    [ASPECT_NODE_PAUSED] = {SCENARIO_NODE, see_node_paused, {"is not paused", "is paused"}},
    [ASPECT_NODE_EVICTED] = {SCENARIO_NODE, see_evicted, {"is a member", "is evicted"}},
    [ASPECT_COORDINATOR] = {SCENARIO_VOLUME, see_coordinator, {"has another coordinator"}},
    [ASPECT_REDIRECTED] = {SCENARIO_VOLUME, see_mode, {"is not redirected", "is redirected"}},
    [ASPECT_MAINTENANCE] = {SCENARIO_VOLUME,
                            see_mode,
                            {"is not in maintenance", "is in maintenance"}},
    [ASPECT_VOLUME_SIZE] = {SCENARIO_VOLUME, see_volume_size, {"is too small"}},
    [ASPECT_DRIVE_ADDED] = {SCENARIO_DISK, see_added, {"is not in its pool", "is in its pool"}},
    [ASPECT_DRIVE_MAINTENANCE] = {SCENARIO_DISK,
                                  see_drive_maintenance,
                                  {"is not in maintenance", "is in maintenance"}},
    [ASPECT_UNBOUND] = {SCENARIO_LINK, NULL, {NULL}},
};

/* Returns why a subject of this part need not be as ordered, or SKIP_NONE. */
static enum skip_reason skip_reason_of(const struct situation *s, struct scenario_part part)
{
    uint32_t cluster;
    if (part.kind == SCENARIO_VM) {
        const struct situation_vm *vm = &s->vms[part.index];
        return first_reason(situation_obstacle_on(s, part.index, vm->node), vm->skip_reason);
    }
    if (part.kind == SCENARIO_VOLUME) {
        cluster = s->scenario->volumes[part.index]->cluster;
    } else {
        uint32_t node =
            part.kind == SCENARIO_DISK ? s->scenario->disks[part.index]->machine.index : part.index;
        cluster = s->scenario->nodes[node].cluster;
    }
    if (cluster == SIM_NONE) {
        return SKIP_NONE;
    }
    return s->clusters[cluster].works ? s->clusters[cluster].skip_reason : SKIP_NO_QUORUM;
}

static void compare(struct requirements *r, struct subject subject)
{
    const struct situation *s = r->situation;
    const struct aspect_row *row = &rows[subject.aspect];
    const struct change *last = ordered_last_certain(s->ordered, subject);
    const int64_t value = last != NULL && row->see != NULL ? row->see(s, subject) : UNSEEN;
    if (value == UNSEEN) {
        return;
    }
    const struct scenario_item *order =
        last->item != SIM_NONE ? &s->scenario->timeline[last->item] : NULL;
    if (ordered_allows(s->ordered, subject, value)) {
        r->result->met_count += order != NULL && !order->of_checkup;
        return;
    }
    const struct scenario_part part = {row->kind, subject.part};
    const char *name = scenario_part_name(s->scenario, part);
    const char *wrong = row->wrong[value == 1 && row->wrong[1] != NULL];
    if (order != NULL) {
        requirements_note_unmet(r, skip_reason_of(s, part), 0, "%s %s, against the order '%s'",
                                name, wrong, order->name);
    } else {
        requirements_note_unmet(r, skip_reason_of(s, part), 0,
                                "%s %s, which no order has brought about", name, wrong);
    }
}

void aspects_compare(struct requirements *r)
{
    const struct subject *subject;
    for (uint32_t at = 0; (subject = ordered_next_subject(r->situation->ordered, &at)) != NULL;) {
        compare(r, *subject);
    }
}
