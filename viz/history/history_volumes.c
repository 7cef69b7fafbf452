/* viz/history/history_volumes.c - reads the records of shared volumes, and of connections to shares. */
#include "viz/history/history_volumes.h"

#include "cluster/shares/shares_records.h"
#include "cluster/storage/storage_records.h"
#include "cluster/volumes/csv_records.h"
#include "records/picture_records.h"
#include "records/words/value_words.h"
#include "viz/history/history_book.h"
#include "viz/history/history_clusters.h"
#include "viz/history/history_paths.h"
#include "viz/history/view_facts.h"

#include <string.h>

static const char *reason_of(int64_t number)
{
    if (number == CSV_NO_OSDS) {
        /* The node does not know whether OSDs or monitors are missing. Ceph's panel shows both. */
        return "Ceph does not answer";
    }
    return (uint64_t)number < CSV_REASONS ? volume_reason_words[number] : "";
}

static void add_obstacle(struct report_text *text, const struct history *history,
                         const struct history_access *access)
{
    static const char *const predicates[] = {[HISTORY_COORDINATOR_DOWN] = "is down",
                                             [HISTORY_COORDINATOR_CUT_OFF] = "cannot be reached",
                                             [HISTORY_COORDINATOR_WITHOUT_PATH] =
                                                 "has no path to the array"};
    if (access->obstacle == HISTORY_NO_PATH) {
        report_add(text, " (no path to the array)");
    } else {
        report_add(text, " (%s %s)", history->machines[access->through].name,
                   predicates[access->obstacle]);
    }
}

void history_add_access(struct report_text *text, const struct history *history,
                        const struct history_access *access, bool brief)
{
    if (access->obstacle != HISTORY_NO_OBSTACLE) {
        report_add(text, "blocked");
        if (!brief) {
            add_obstacle(text, history, access);
        }
        return;
    }

    if (access->is_ceph && access->way == HISTORY_DIRECT) {
        report_add(text, "connected");
    } else if (access->is_mirror && (access->coordinates || access->through == SIM_NONE)) {
        report_add(text, "%s", access->coordinates ? "coordinator" : "online");
    } else if ((access->is_mirror || access->way == HISTORY_REDIRECTED) &&
               access->through != SIM_NONE) {
        report_add(text, "%s %s", brief ? "via" : "redirected through",
                   history->machines[access->through].name);
    } else if (access->way == HISTORY_DIRECT && access->coordinates) {
        report_add(text, "%s", brief ? "coordinator" : "direct, as coordinator");
    } else {
        report_add(text, "%s", volume_state_words[access->way]);
    }
    if (!brief && access->way != HISTORY_DIRECT && access->reason[0] != '\0') {
        report_add(text, " (%s)", access->reason);
    }
}

bool history_went_off(const struct history_machine *machine, sim_time from, sim_time until)
{
    for (uint32_t i =
             facts_first(machine->power, machine->power_count, sizeof *machine->power, from);
         i < machine->power_count && machine->power[i].at <= until; i++) {
        if (machine->power[i].power == HISTORY_OFF) {
            return true;
        }
    }
    return false;
}

const struct history_access *history_access_at(const struct history *history,
                                               const struct history_mount *mount, sim_time at)
{
    uint32_t last = facts_last(mount->changes, mount->change_count, sizeof *mount->changes, at);
    if (last == SIM_NONE || mount->changes[last].way == HISTORY_NO_ACCESS ||
        history_went_off(&history->machines[mount->machine], mount->changes[last].at, at)) {
        return NULL;
    }
    return &mount->changes[last];
}

static bool serves_a_vm(const struct history *history, const struct history_mount *mount,
                        sim_time at)
{
    for (const struct history_vm *vm = history->vms; vm < history->vms + history->vm_count; vm++) {
        const uint32_t stay = history_mount_holds(mount, vm) ? history_stay_at(vm, at) : SIM_NONE;
        if (stay != SIM_NONE && vm->stays[stay].machine == mount->machine) {
            return true;
        }
    }
    return false;
}

const struct history_mount *history_worst_mount(const struct history *history, uint32_t machine,
                                                uint32_t vm, sim_time at)
{
    /* The recordings of older releases do not say where the disks of a VM are. */
    const bool knows_places = vm != SIM_NONE && history->vms[vm].place_count > 0;
    const struct history_mount *worst = NULL;
    uint32_t worst_rank = 0;
    for (uint32_t i = 0; i < history->mount_count; i++) {
        const struct history_mount *mount = &history->mounts[i];
        const bool counts = mount->machine == machine && !mount->is_share &&
                            (!knows_places || history_mount_holds(mount, &history->vms[vm]));
        const struct history_access *access = counts ? history_access_at(history, mount, at) : NULL;
        uint32_t rank = access != NULL ? 2 * access->way + access->coordinates : 0;
        if (access != NULL && access->way != HISTORY_DIRECT && serves_a_vm(history, mount, at)) {
            rank += 2 * HISTORY_WAYS;
        }
        if (rank > worst_rank) {
            worst = mount;
            worst_rank = rank;
        }
    }
    return worst;
}

/* ---- records, whose text is the volume's name ---- */

/* Returns a key of book->mounts. With SIM_NONE as the machine, the key leads to the mount of the
 * volume's latest coordinator. */
static uint64_t key_of(const struct record *record, uint32_t machine)
{
    return history_hash(record->text, strlen(record->text)) ^ (uint64_t)machine << 32;
}

const char *history_volume_name(struct history_book *book, const struct record *record)
{
    const char *slash = strrchr(record->text, '/');
    return history_text(book, slash != NULL ? slash + 1 : record->text);
}

static void take_volume(struct history_book *book, const struct record *record)
{
    const struct part_volume_fields *said = record_fields(record);
    struct history_place *volume = history_place(book, record->origin);
    if (volume != NULL && history_place(book, said->array) != NULL) {
        volume->array = (uint32_t)said->array;
    }
}

static uint32_t array_of(struct history_book *book, const char *path)
{
    const struct history_place *volume =
        history_place(book, history_origin(book, path, strlen(path)));
    return volume != NULL ? volume->array : SIM_NONE;
}

/* Returns the index of the mount of the record's volume on the record's machine, adding it if it is
 * new. Returns SIM_NONE if the origin is not a machine. */
static uint32_t mount_of(struct history_book *book, const struct record *record)
{
    struct history *history = &book->history;
    uint32_t machine = history_machine(book, record->origin, true);
    if (machine == SIM_NONE) {
        return SIM_NONE;
    }
    uint32_t index = history_map_find(&book->mounts, key_of(record, machine));
    if (index == SIM_NONE) {
        const struct history_mount mount = {.volume = history_volume_name(book, record),
                                            .path = history_text(book, record->text),
                                            .array = array_of(book, record->text),
                                            .machine = machine};
        index = history->mount_count;
        history_map_set(book, &book->mounts, key_of(record, machine), index);
        HISTORY_ADD(book, history->mounts, history->mount_count) = mount;
    }
    return index;
}

/* Appends a copy of the mount's present state, for the caller to change. */
static struct history_access *change(struct history_book *book, uint32_t index, sim_time now)
{
    struct history_mount *mount = &book->history.mounts[index];
    struct history_access access = {.reason = "", .through = SIM_NONE, .network = SIM_NONE};
    if (mount->change_count > 0) {
        const struct history_access *last = &mount->changes[mount->change_count - 1];
        mount->was_disturbed |= last->way == HISTORY_DIRECT;
        if (last->way == HISTORY_NO_ACCESS ||
            history_access_at(&book->history, mount, now) != NULL) {
            access = *last;
        }
    }
    access.at = now;
    HISTORY_ADD(book, mount->changes, mount->change_count) = access;
    return &mount->changes[mount->change_count - 1];
}

static enum history_obstacle obstacle_of(const struct history *history,
                                         const struct history_mount *mount,
                                         const struct history_access *access, sim_time now)
{
    const bool is_forwarded =
        access->believed == HISTORY_REDIRECTED || (access->is_mirror && !access->coordinates);
    if (is_forwarded && access->through != SIM_NONE) {
        if (history_power_at(&history->machines[access->through], now) != HISTORY_ON) {
            return HISTORY_COORDINATOR_DOWN;
        }
        if (history_are_apart(history, mount->machine, access->through, now)) {
            return HISTORY_COORDINATOR_CUT_OFF;
        }
        if (history_lacks_path(history, access->through, mount->array, now)) {
            return HISTORY_COORDINATOR_WITHOUT_PATH;
        }
    } else if (access->believed == HISTORY_DIRECT &&
               history_lacks_path(history, mount->machine, mount->array, now)) {
        return HISTORY_NO_PATH;
    }
    return HISTORY_NO_OBSTACLE;
}

/* Adds a change to the mount if an obstacle has come or gone. */
static void review(struct history_book *book, uint32_t index, sim_time now)
{
    const struct history_mount *mount = &book->history.mounts[index];
    const struct history_access *present = history_access_at(&book->history, mount, now);
    if (present == NULL) {
        return;
    }

    const enum history_obstacle obstacle = obstacle_of(&book->history, mount, present, now);
    if (obstacle != present->obstacle) {
        struct history_access *access = change(book, index, now);
        access->obstacle = obstacle;
        access->way = obstacle != HISTORY_NO_OBSTACLE ? HISTORY_HELD_UP : access->believed;
    }
}

void history_review_mounts(struct history_book *book, sim_time now)
{
    for (uint32_t i = 0; i < book->history.mount_count && !book->over; i++) {
        review(book, i, now);
    }
}

static void take_ceph_pool(struct history_book *book, const struct record *record)
{
    struct history_place *volume = history_place(book, record->origin);
    if (volume != NULL) {
        volume->is_ceph_pool = true;
    }
}

static void take_ceph_monitor(struct history_book *book, const struct record *record)
{
    const uint32_t machine = history_machine(book, record->origin, true);
    if (machine != SIM_NONE) {
        book->history.machines[machine].has_ceph_monitor = true;
    }
}

bool history_names_ceph_pool(const struct history_book *book, const char *path)
{
    const uint32_t origin = history_origin(book, path, strlen(path));
    return origin < book->place_count && book->places[origin].is_ceph_pool;
}

/* Handles `volume.mounted`: makes the record's node the volume's coordinator in place of the
 * previous one. */
static void take_mounted(struct history_book *book, const struct record *record)
{
    uint32_t index = mount_of(book, record),
             before = history_map_find(&book->mounts, key_of(record, SIM_NONE));
    if (index == SIM_NONE || history_names_ceph_pool(book, record->text)) {
        return;
    }
    if (before != SIM_NONE) {
        change(book, before, record->time)->coordinates = false;
    }
    change(book, index, record->time)->coordinates = true;
    history_map_set(book, &book->mounts, key_of(record, SIM_NONE), index);
}

static void take_unmounted(struct history_book *book, const struct record *record)
{
    uint32_t index = mount_of(book, record);
    if (index != SIM_NONE) {
        change(book, index, record->time)->coordinates = false;
    }
}

/* Handles `volume.access`: stores how the node now reaches the volume, and sets the event's text.
 * I/O that is redirected only because the volume is a mirror counts as direct. */
static void take_access(struct history_book *book, const struct record *record)
{
    const struct volume_access_fields *said = record_fields(record);
    const struct history *history = &book->history;
    uint32_t index = mount_of(book, record),
             coordinator = history_map_find(&book->mounts, key_of(record, SIM_NONE));
    if (index == SIM_NONE || (uint64_t)said->state >= HISTORY_WAYS) {
        return;
    }
    struct history_access *access = change(book, index, record->time);
    struct report_text text = {0};
    access->is_mirror = said->state == CSV_REDIRECTED && said->reason == CSV_MIRROR;
    access->way = access->is_mirror ? HISTORY_DIRECT : (enum history_way)said->state;
    access->believed = access->way;
    access->obstacle = HISTORY_NO_OBSTACLE;
    access->is_ceph = history_names_ceph_pool(book, record->text);
    access->reason = reason_of(said->reason);
    access->through = coordinator != SIM_NONE && coordinator != index
                          ? history->mounts[coordinator].machine
                          : SIM_NONE;
    access->network = access->way == HISTORY_REDIRECTED
                          ? history_network_with(book, history_u32(said->address))
                          : SIM_NONE;
    book->history.mounts[index].was_disturbed |= access->way == HISTORY_REDIRECTED;
    report_add(&text, "%s is ", history->mounts[index].volume);
    if (access->is_mirror && access->coordinates) {
        report_add(&text, "online, with this node as ");
    }
    history_add_access(&text, history, access, false);
    history_event_says(book, record, text.bytes);
    review(book, index, record->time);
}

/* Handles `share.connected`: marks the node's access to the share as direct or offline. */
static void take_connected(struct history_book *book, const struct record *record)
{
    const struct share_connected_fields *said = record_fields(record);
    uint32_t index = mount_of(book, record);
    if (index != SIM_NONE) {
        struct history_access *access = change(book, index, record->time);
        access->way = said->on ? HISTORY_DIRECT : HISTORY_OFFLINE;
        access->reason = said->on ? "" : "no connection";
        book->history.mounts[index].is_share = true;
        book->history.mounts[index].volume = history_text(book, record->text);
    }
}

static void take_vm_paused(struct history_book *book, const struct record *record)
{
    const struct volume_vm_paused_fields *said = record_fields(record);
    struct report_text text = {0};
    report_add(&text, "pauses %s: %s", record->text, reason_of(said->reason));
    history_event_says(book, record, text.bytes);
}

static bool has_place(const struct history_vm *vm, const char *place)
{
    uint32_t i = 0;
    while (i < vm->place_count && strcmp(vm->places[i], place) != 0) {
        i++;
    }
    return i < vm->place_count;
}

static void add_place(struct history_book *book, uint64_t number, const char *place)
{
    if (number < book->history.vm_count && !has_place(&book->history.vms[number], place)) {
        struct history_vm *vm = &book->history.vms[number];
        const char *kept = history_text(book, place);
        vm->places = (const char **)history_room(book, (void *)vm->places, vm->place_count,
                                                 sizeof *vm->places);
        vm->places[vm->place_count++] = kept;
    }
}

static void take_first_place(struct history_book *book, const struct record *record)
{
    const struct history_place *vm = history_place(book, record->origin);
    if (vm != NULL && vm->sort == HISTORY_IS_VM) {
        add_place(book, vm->index, record->text);
    }
}

static void take_placed(struct history_book *book, const struct record *record)
{
    const struct storage_placed_fields *said = record_fields(record);
    add_place(book, (uint64_t)said->vm, record->text);
}

bool history_mount_holds(const struct history_mount *mount, const struct history_vm *vm)
{
    return has_place(vm, mount->path);
}

bool history_mount_is_used(const struct history *history, const struct history_mount *mount)
{
    bool knows_places = false;
    for (uint32_t i = 0; mount->is_share && i < history->vm_count; i++) {
        const struct history_vm *vm = &history->vms[i];
        knows_places |= vm->place_count > 0;
        for (uint32_t k = 0; k < vm->stay_count; k++) {
            if (vm->stays[k].machine == mount->machine && has_place(vm, mount->volume)) {
                return true;
            }
        }
    }
    return !knows_places;
}

static void take_drain_wait(struct history_book *book, const struct record *record)
{
    struct history *history = &book->history;
    const uint32_t machine = history_machine(book, record->origin, true);
    HISTORY_ADD(book, history->drain_waits, history->drain_wait_count) =
        (struct history_drain_wait){machine, history_volume_name(book, record), record->time,
                                    SIM_NEVER};
}

static void take_backup_end(struct history_book *book, const struct record *record)
{
    const struct history *history = &book->history;
    const char *volume = history_volume_name(book, record);
    for (uint32_t i = history->drain_wait_count;
         i-- > 0 && history->drain_wait_count - i <= MEMBERS_MAX;) { /* B2 */
        struct history_drain_wait *wait = &history->drain_waits[i];
        if (wait->until == SIM_NEVER && strcmp(wait->volume, volume) == 0) {
            wait->until = record->time;
        }
    }
}

const struct history_reading history_volume_readings[] = {{"part.place", take_first_place},
                                                          {"storage.placed", take_placed},
                                                          {"volume.drain-waits", take_drain_wait},
                                                          {"backup.compared", take_backup_end},
                                                          {"volume.mounted", take_mounted},
                                                          {"volume.unmounted", take_unmounted},
                                                          {"volume.access", take_access},
                                                          {"volume.vm-paused", take_vm_paused},
                                                          {"share.connected", take_connected},
                                                          {"part.ceph-pool", take_ceph_pool},
                                                          {"part.ceph-monitor", take_ceph_monitor},
                                                          {"part.volume", take_volume},
                                                          {0}};
