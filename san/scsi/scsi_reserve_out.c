#include "san/scsi/scsi_device.h"

#include "rt/require.h"

#include <string.h>

/* PERSISTENT RESERVE OUT: SPC-4, 6.16 and "Persistent reservations". Each service action changes a copy of the reservations; only when that is durable, where it
 * has to be, does it take the place of the old ones, and others hear of it. */

#define LIST_BYTES     24u /* the parameter list without TransportIDs */
#define LIST_BYTES_MAX (64u << 10)

#define SPEC_I_PT 0x08
#define ALL_TG_PT 0x04
#define APTPL     0x01

struct change {
    struct scsi_task *task;
    struct scsi_reservations *next; /* with room for as many as it may come to */
    uint32_t room;
    const uint8_t *list; /* the parameter list */
    uint32_t list_bytes;
    uint64_t key, new_key; /* RESERVATION KEY, SERVICE ACTION RESERVATION KEY */
    uint8_t type;
    bool counts; /* PRGENERATION goes up */
    enum scsi_attention
        removed;   /* what those hear whose registration is gone; SCSI_ATTENTIONS: nothing */
    bool released; /* those that are still registered hear of RESERVATIONS RELEASED */
};

bool scsi_prepare_persistent_reserve(struct scsi_task *task)
{
    task->out_bytes = get_be32(task->command->cdb + 5);
    return (task->out_bytes >= LIST_BYTES && task->out_bytes <= LIST_BYTES_MAX) ||
           scsi_fail_with(task, SCSI_ILLEGAL_REQUEST, SCSI_ASC_PARAMETER_LIST_LENGTH_ERROR);
}

/* ---- parts of changes ---------------------------------------------------------------------------------------------------------------- */

/* Scope and type of the CDB are what a reservation can have. */
static bool check_type(struct change *change)
{
    static const uint16_t types =
        1u << SCSI_WRITE_EXCLUSIVE | 1u << SCSI_EXCLUSIVE_ACCESS |
        1u << SCSI_WRITE_EXCLUSIVE_REGISTRANTS_ONLY | 1u << SCSI_EXCLUSIVE_ACCESS_REGISTRANTS_ONLY |
        1u << SCSI_WRITE_EXCLUSIVE_ALL_REGISTRANTS | 1u << SCSI_EXCLUSIVE_ACCESS_ALL_REGISTRANTS;
    return (change->type < 16 && (types >> change->type & 1) != 0) ||
           scsi_fail_field(change->task, 2);
}

static bool is_reserved(const struct scsi_reservations *reservations)
{
    return reservations->type != 0;
}

/* Others that may write because they are registered hear when the reservation that let them is gone. */
static void release(struct change *change)
{
    RT_REQUIRE(is_reserved(change->next));
    change->released |=
        change->next->type != SCSI_WRITE_EXCLUSIVE && change->next->type != SCSI_EXCLUSIVE_ACCESS;
    change->next->type = 0;
    change->next->holder = 0;
    change->next->holder_port = 0;
}

/* Removes a registration, and with it the reservation that it alone held. */
static void remove_at(struct change *change, uint32_t index)
{
    struct scsi_reservations *next = change->next;
    RT_REQUIRE(index < next->count);
    if (is_reserved(next)) {
        bool held = scsi_is_for_all(next->type) ? next->count == 1 : next->holder == index;
        if (held) {
            release(change);
        } else if (next->holder > index) {
            next->holder--;
        }
    }
    next->count--;
    memmove(&next->items[index], &next->items[index + 1],
            (next->count - index) * sizeof next->items[0]);
}

/* Registers an initiator port, if it is not yet: a registration for all target ports takes the place of those for single ones. */
static bool add(struct change *change, const char *port, uint16_t target_port, bool all_ports)
{
    struct scsi_reservations *next = change->next;
    uint32_t index = next->count;
    for (uint32_t i = 0; i < next->count; i++) {
        const struct scsi_registration *item = &next->items[i];
        if (strcmp(item->port, port) == 0 &&
            (item->all_ports || (!all_ports && item->target_port == target_port))) {
            return true;
        }
    }
    if (index == change->room) {
        return scsi_fail_with(change->task, SCSI_ILLEGAL_REQUEST,
                              SCSI_ASC_INSUFFICIENT_REGISTRATION_RESOURCES);
    }
    RT_REQUIRE(next->count < change->room);
    RT_REQUIRE(change->new_key != 0);
    struct scsi_registration *item = &next->items[next->count++];
    *item = (struct scsi_registration){
        .key = change->new_key, .target_port = target_port, .all_ports = all_ports};
    memcpy(item->port, port, strlen(port));
    item->port_digest = scsi_digest(SCSI_DIGEST_START, item->port);
    for (uint32_t i = 0; all_ports && i < index;) {
        if (strcmp(next->items[i].port, port) != 0) {
            i++;
            continue;
        }
        if (is_reserved(next) && !scsi_is_for_all(next->type) && next->holder == i) {
            next->holder = index;
        }
        remove_at(change, i);
        index--;
    }
    return true;
}

static struct scsi_registration *own(const struct change *change)
{
    return scsi_registration_of(change->next, change->task->nexus);
}

static uint32_t index_of(const struct change *change, const struct scsi_registration *item)
{
    return (uint32_t)(item - change->next->items);
}

/* ---- service actions ----------------------------------------------------------------------------------------------------------------- */

/* Registers the initiator ports of the TransportIDs that follow the list. */
static bool add_specified(struct change *change, bool all_ports)
{
    uint32_t at = LIST_BYTES + 4;
    if (change->list_bytes < at || get_be32(change->list + LIST_BYTES) != change->list_bytes - at) {
        return scsi_fail_parameter(change->task, LIST_BYTES);
    }
    while (at < change->list_bytes) {
        char port[SCSI_NAME_BYTES];
        uint32_t length =
            scsi_transport_id_decode(change->list + at, change->list_bytes - at, port);
        if (length == 0) {
            return scsi_fail_parameter(change->task, (uint16_t)at);
        }
        if (!add(change, port, change->task->nexus->target_port, all_ports)) {
            return false;
        }
        at += length;
    }
    return true;
}

static bool do_register(struct change *change, bool ignores_key)
{
    const struct scsi_nexus *nexus = change->task->nexus;
    struct scsi_registration *item = own(change);
    uint8_t flags = change->list[20];
    if ((flags & SPEC_I_PT) != 0 ? ignores_key || item != NULL || change->new_key == 0
                                 : change->list_bytes != LIST_BYTES) {
        return scsi_fail_parameter(change->task, 20);
    }
    if (!ignores_key && change->key != (item != NULL ? item->key : 0)) {
        return scsi_fail_conflict(change->task);
    }
    if (item == NULL && change->new_key == 0) {
        return true;
    }
    change->counts = true;
    change->next->survives = (flags & APTPL) != 0;
    if (change->new_key == 0) {
        remove_at(change, index_of(change, item));
        return true;
    }
    bool all_ports = (flags & ALL_TG_PT) != 0;
    if (item != NULL) {
        item->key = change->new_key;
        return !all_ports || item->all_ports || add(change, nexus->port, nexus->target_port, true);
    }
    return add(change, nexus->port, nexus->target_port, all_ports) &&
           ((flags & SPEC_I_PT) == 0 || add_specified(change, all_ports));
}

static void take_reservation(struct change *change, const struct scsi_registration *holder)
{
    RT_REQUIRE(holder != NULL);
    RT_REQUIRE(!is_reserved(change->next));
    change->next->type = change->type;
    change->next->holder = scsi_is_for_all(change->type) ? 0 : index_of(change, holder);
    change->next->holder_port = change->task->nexus->target_port;
}

static bool do_reserve(struct change *change)
{
    struct scsi_reservations *next = change->next;
    if (!check_type(change)) {
        return false;
    }
    if (!is_reserved(next)) {
        take_reservation(change, own(change));
        return true;
    }
    return (scsi_holds(next, change->task->nexus) && next->type == change->type) ||
           scsi_fail_conflict(change->task);
}

static bool do_release(struct change *change)
{
    if (!scsi_holds(change->next, change->task->nexus)) {
        return true;
    }
    if (change->next->type != change->type) {
        return scsi_fail_with(change->task, SCSI_ILLEGAL_REQUEST,
                              SCSI_ASC_INVALID_RELEASE_OF_PERSISTENT_RESERVATION);
    }
    release(change);
    return true;
}

static void do_clear(struct change *change)
{
    change->next->type = 0;
    change->next->count = 0;
    change->counts = true;
    change->removed = SCSI_ATTENTION_RESERVATIONS_PREEMPTED;
}

/* Removes all registrations with the key (0: with any), but `spared`. */
static uint32_t remove_by_key(struct change *change, uint64_t key, uint32_t spared)
{
    uint32_t count = 0;
    for (uint32_t i = change->next->count; i > 0; i--) {
        if (i - 1 != spared && (key == 0 || change->next->items[i - 1].key == key)) {
            remove_at(change, i - 1);
            count++;
        }
    }
    return count;
}

/* Who has the key loses its registration; where it held the reservation, the sender holds it now. */
static bool do_preempt(struct change *change)
{
    struct scsi_reservations *next = change->next;
    uint8_t type = next->type;
    bool for_all = scsi_is_for_all(type), takes = false;
    if (change->new_key == 0 && !for_all) {
        return scsi_fail_parameter(change->task, 8);
    }
    if (is_reserved(next)) {
        takes = for_all ? change->new_key == 0 : next->items[next->holder].key == change->new_key;
    }
    if (takes && !check_type(change)) {
        return false;
    }
    change->counts = true;
    change->removed = SCSI_ATTENTION_REGISTRATIONS_PREEMPTED;
    if (!takes) {
        return remove_by_key(change, change->new_key, UINT32_MAX) > 0 ||
               scsi_fail_conflict(change->task);
    }
    next->type = 0;
    (void)remove_by_key(change, change->new_key, index_of(change, own(change)));
    take_reservation(change, own(change));
    change->released = type != change->type;
    return true;
}

/* The reservation goes to another nexus, which is registered with it. */
static bool do_move(struct change *change)
{
    struct scsi_reservations *next = change->next;
    const struct scsi_nexus *nexus = change->task->nexus;
    const uint8_t *list = change->list;
    uint16_t target_port = get_be16(list + 18);
    char port[SCSI_NAME_BYTES];
    if (!is_reserved(next)) {
        return scsi_fail_field(change->task, 1);
    }
    if (!scsi_holds(next, nexus) || scsi_is_for_all(next->type)) {
        return scsi_fail_conflict(change->task);
    }
    if (change->new_key == 0) {
        return scsi_fail_parameter(change->task, 8);
    }
    if (target_port == 0) {
        return scsi_fail_parameter(change->task, 18);
    }
    uint32_t length = get_be32(list + 20);
    if (length != change->list_bytes - LIST_BYTES ||
        scsi_transport_id_decode(list + LIST_BYTES, length, port) != length) {
        return scsi_fail_parameter(change->task, 20);
    }
    if (strcmp(port, nexus->port) == 0 && target_port == nexus->target_port) {
        return scsi_fail_parameter(change->task, LIST_BYTES);
    }
    if (!add(change, port, target_port, false)) {
        return false;
    }
    uint32_t i = 0;
    while (strcmp(next->items[i].port, port) != 0 ||
           !(next->items[i].all_ports || next->items[i].target_port == target_port)) {
        i++;
    }
    next->items[i].key = change->new_key;
    next->holder = i;
    next->holder_port = target_port;
    next->survives = (list[17] & APTPL) != 0;
    change->counts = true;
    if ((list[17] & 0x02) != 0 && index_of(change, own(change)) != i) { /* UNREG */
        remove_at(change, index_of(change, own(change)));
    }
    return true;
}

static bool do_action(struct change *change)
{
    uint16_t action = change->task->operation->action;
    if (action == SCSI_PR_REGISTER || action == SCSI_PR_REGISTER_AND_IGNORE_EXISTING_KEY) {
        return do_register(change, action != SCSI_PR_REGISTER);
    }
    if (action != SCSI_PR_REGISTER_AND_MOVE && change->list_bytes != LIST_BYTES) {
        return scsi_fail_with(change->task, SCSI_ILLEGAL_REQUEST,
                              SCSI_ASC_PARAMETER_LIST_LENGTH_ERROR);
    }
    const struct scsi_registration *item = own(change);
    if (item == NULL || item->key != change->key) {
        return scsi_fail_conflict(change->task);
    }
    switch (action) {
    case SCSI_PR_RESERVE:
        return do_reserve(change);
    case SCSI_PR_RELEASE:
        return do_release(change);
    case SCSI_PR_CLEAR:
        do_clear(change);
        return true;
    case SCSI_PR_REGISTER_AND_MOVE:
        return do_move(change);
    default:
        return do_preempt(change);
    }
}

/* ---- making a change true ------------------------------------------------------------------------------------------------------------ */

static enum rt_error copy_reservations(struct rt *rt, struct change *change)
{
    const struct scsi_reservations *now = change->task->unit->reservations;
    uint32_t count = now != NULL ? now->count : 0;
    /* A TransportID has 24 bytes at least. */
    uint32_t room = count + 1 + change->list_bytes / 24;
    change->room = room < SCSI_REGISTRATIONS_MAX ? room : SCSI_REGISTRATIONS_MAX;
    change->next =
        rt_alloc(rt, sizeof *change->next + (change->room + 1) * sizeof change->next->items[0]);
    if (change->next == NULL) {
        return RT_NO_MEMORY;
    }
    if (now != NULL) {
        memcpy(change->next, now, sizeof *now + count * sizeof now->items[0]);
    }
    return RT_OK;
}

static void tell_others(const struct change *change, struct scsi_reservations *before)
{
    const struct scsi_unit *unit = change->task->unit;
    for (struct scsi_nexus *nexus = unit->device->nexuses; nexus != NULL; nexus = nexus->next) {
        if (nexus == change->task->nexus || scsi_registration_of(before, nexus) == NULL) {
            continue;
        }
        if (scsi_registration_of(unit->reservations, nexus) == NULL) {
            if (change->removed != SCSI_ATTENTIONS) {
                scsi_tell(nexus, unit, change->removed);
            }
        } else if (change->released) {
            scsi_tell(nexus, unit, SCSI_ATTENTION_RESERVATIONS_RELEASED);
        }
    }
}

bool scsi_fails_as_standby(struct rt *rt, struct scsi_task *task)
{
    if (!scsi_is_elsewhere(rt, task->unit)) {
        return false;
    }
    scsi_fail_with(task, SCSI_NOT_READY, SCSI_ASC_NOT_READY_TARGET_PORT_IN_STANDBY);
    return true;
}

static void show(const struct change *change, bool is_sure)
{
    const struct scsi_observer *observer = change->task->unit->device->observer;
    if (observer != NULL) {
        observer->reserves(observer->context, change->task->command, change->list, is_sure);
    }
}

/* The store may have the change all the same. A restart must not find what was refused. */
static void take_back(struct rt *rt, const struct change *change, enum rt_error err)
{
    struct scsi_task *task = change->task;
    if (err == RT_TIMED_OUT) {
        RT_REACHED("storing a reservation times out");
    }
    if (err == RT_TIMED_OUT || err == RT_UNREACHABLE) {
        show(change, false);
    }
    (void)!scsi_reservations_store(rt, task->unit, task->unit->reservations);
    if (err == RT_UNREACHABLE) {
        scsi_fail_with(task, SCSI_NOT_READY, SCSI_ASC_NOT_READY_TARGET_PORT_IN_STANDBY);
    } else {
        scsi_fail_with(task, SCSI_HARDWARE_ERROR, SCSI_ASC_INTERNAL_TARGET_FAILURE);
    }
}

/* Durable first (S4), then true, then known, then safe (S6). */
static void commit(struct rt *rt, struct change *change)
{
    struct scsi_task *task = change->task;
    struct scsi_unit *unit = task->unit;
    struct scsi_reservations *before = unit->reservations;
    RT_ASSERT(rt, unit->reserving);
    RT_ASSERT(rt, change->next->count > 0 || !is_reserved(change->next));
    RT_ASSERT(rt, !is_reserved(change->next) || change->next->holder < change->next->count);
    bool was_stored = before != NULL && before->survives;
    if (change->next->count == 0) {
        rt_free(rt, change->next);
        change->next = NULL;
    }
    bool stores = change->next != NULL && change->next->survives;
    if ((was_stored || stores || unit->device->mirrors) && !RT_PLANTED(reservation_not_stored)) {
        RT_REACHED("a change of reservations is stored");
        enum rt_error err = scsi_reservations_store(rt, unit, change->next);
        if (err == RT_OK && scsi_is_elsewhere(rt, unit)) {
            err = RT_UNREACHABLE;
        }
        if (err != RT_OK) {
            take_back(rt, change, err);
            return;
        }
    }
    RT_ASSERT(rt, unit->reservations == before); /* S4 */
    unit->reservations = change->next;
    change->next = NULL;
    unit->generation += change->counts;
    tell_others(change, before);
    if (task->operation->action == SCSI_PR_PREEMPT_AND_ABORT) {
        scsi_abort(rt, unit,
                   &(struct scsi_victims){.by = task->nexus, .self = task, .before = before});
    }
    scsi_fence(rt, unit, task);
    rt_free(rt, before);
    show(change, task->command->status == SCSI_GOOD);
}

void scsi_do_persistent_reserve(struct rt *rt, struct scsi_task *task)
{
    struct scsi_unit *unit = task->unit;
    struct change change = {.task = task,
                            .type = task->command->cdb[2],
                            .removed = SCSI_ATTENTIONS,
                            .list_bytes = (uint32_t)scsi_slices_length(&task->command->out)};
    if (change.list_bytes != task->out_bytes) {
        scsi_fail_with(task, SCSI_ILLEGAL_REQUEST, SCSI_ASC_PARAMETER_LIST_LENGTH_ERROR);
        return;
    }
    while (unit->reserving) { /* one after the other */
        if (task->aborted || scsi_wait(rt, unit, RT_FOREVER) != RT_OK) {
            return;
        }
    }
    unit->reserving = true;
    uint8_t *list = rt_alloc(rt, change.list_bytes);
    if (list == NULL || copy_reservations(rt, &change) != RT_OK) {
        task->command->status = SCSI_BUSY;
    } else {
        scsi_slices_bytes(rt, &task->command->out, 0, change.list_bytes, list);
        change.list = list;
        change.key = get_be64(list);
        change.new_key = get_be64(list + 8);
        if (!scsi_fails_as_standby(rt, task) && do_action(&change)) {
            commit(rt, &change);
        }
    }
    rt_free(rt, change.next);
    rt_free(rt, list);
    RT_ASSERT(rt, unit->reserving);
    unit->reserving = false;
    scsi_wake(rt, unit);
}
