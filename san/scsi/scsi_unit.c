#include "san/scsi/scsi_device.h"

#include <string.h>

#define LUNS 16384u /* that the flat space addressing method has */

uint64_t scsi_digest(uint64_t start, const char *text)
{
    for (; *text != 0; text++) {
        start = (start ^ (uint8_t)*text) * UINT64_C(0x100000001b3);
    }
    return start;
}

/* ---- unit attentions ----------------------------------------------------------------------------------------------------------------- */

void scsi_tell(struct scsi_nexus *nexus, const struct scsi_unit *unit,
               enum scsi_attention attention)
{
    if (nexus->paths[unit->slot].visible) {
        nexus->paths[unit->slot].attentions |= 1u << attention;
    }
}

void scsi_tell_all(const struct scsi_unit *unit, const struct scsi_nexus *except,
                   enum scsi_attention attention)
{
    for (struct scsi_nexus *nexus = unit->device->nexuses; nexus != NULL; nexus = nexus->next) {
        if (nexus != except) {
            scsi_tell(nexus, unit, attention);
        }
    }
}

/* ---- the device ---------------------------------------------------------------------------------------------------------------------- */

enum rt_error scsi_device_new(struct rt *rt, const char *name, struct scsi_device **out)
{
    size_t length = strlen(name);
    if (length == 0 || length >= SCSI_NAME_BYTES) {
        return RT_INVALID;
    }
    struct scsi_device *device = rt_alloc(rt, sizeof *device);
    if (device == NULL) {
        return RT_NO_MEMORY;
    }
    memcpy(device->name, name, length);
    *out = device;
    return RT_OK;
}

static void free_unit(struct rt *rt, struct scsi_unit *unit)
{
    RT_ASSERT(rt, unit->task_count == 0 && unit->users == 0);
    rt_free(rt, unit->reservations);
    rt_free(rt, unit->initiators);
    rt_free(rt, unit);
}

void scsi_device_mirror(struct scsi_device *device)
{
    device->mirrors = true;
}

void scsi_device_observe(struct scsi_device *device, const struct scsi_observer *observer)
{
    device->observer = observer;
}

void scsi_show(const struct scsi_device *device, enum scsi_sight sight,
               struct scsi_command *command)
{
    if (device->observer != NULL) {
        device->observer->see(device->observer->context, sight, command);
    }
}

const char *scsi_nexus_ports(const struct scsi_nexus *nexus, uint16_t *target_port)
{
    *target_port = nexus->target_port;
    return nexus->port;
}

void scsi_device_free(struct rt *rt, struct scsi_device *device)
{
    RT_ASSERT(rt, device->nexuses == NULL);
    for (uint32_t i = 0; i < SCSI_UNITS_MAX; i++) {
        if (device->units[i] != NULL) {
            free_unit(rt, device->units[i]);
        }
    }
    while (device->free_tasks != NULL) {
        struct scsi_task *task = device->free_tasks;
        device->free_tasks = task->newer;
        rt_free(rt, task->spare.items);
        rt_free(rt, task);
    }
    rt_free(rt, device);
}

/* ---- target ports -------------------------------------------------------------------------------------------------------------------- */

static struct scsi_port *find_port(struct scsi_device *device, uint16_t port)
{
    for (uint32_t i = 0; i < device->port_count; i++) {
        if (device->ports[i].port == port) {
            return &device->ports[i];
        }
    }
    return NULL;
}

enum rt_error scsi_port_set(struct rt *rt, struct scsi_device *device, uint16_t target_port,
                            uint16_t group, enum scsi_access_state state)
{
    struct scsi_port *port = find_port(device, target_port);
    if (target_port == 0 || state > SCSI_UNAVAILABLE) {
        return RT_INVALID;
    }
    if (port == NULL) {
        if (device->port_count == SCSI_PORTS_MAX) {
            return RT_NO_MEMORY;
        }
        port = &device->ports[device->port_count++];
        *port = (struct scsi_port){target_port, group, (uint8_t)state};
        return RT_OK;
    }
    bool changed = port->group != group || port->state != state;
    port->group = group;
    port->state = (uint8_t)state;
    for (struct scsi_nexus *nexus = device->nexuses; changed && nexus != NULL;
         nexus = nexus->next) {
        for (uint32_t i = 0; nexus->target_port == target_port && i < SCSI_UNITS_MAX; i++) {
            if (device->units[i] != NULL) {
                scsi_tell(nexus, device->units[i], SCSI_ATTENTION_ACCESS_STATE_CHANGED);
            }
        }
    }
    (void)rt;
    return RT_OK;
}

const struct scsi_port *scsi_port_of(const struct scsi_nexus *nexus)
{
    return find_port(nexus->device, nexus->target_port);
}

/* ---- units --------------------------------------------------------------------------------------------------------------------------- */

static bool may_see(const struct scsi_nexus *nexus, const struct scsi_unit *unit)
{
    if (unit->initiators == NULL) {
        return true;
    }
    for (const char *name = unit->initiators; *name != 0; name += strlen(name) + 1) {
        if (strcmp(name, nexus->name) == 0) {
            return true;
        }
    }
    return false;
}

static struct scsi_unit *find_unit(const struct scsi_device *device, uint64_t lun)
{
    /* Most often a unit's slot is its LUN. */
    struct scsi_unit *unit = device->units[lun % SCSI_UNITS_MAX];
    if (unit != NULL && unit->lun == lun) {
        return unit;
    }
    for (uint32_t i = 0; i < SCSI_UNITS_MAX; i++) {
        if (device->units[i] != NULL && device->units[i]->lun == lun) {
            return device->units[i];
        }
    }
    return NULL;
}

struct scsi_unit *scsi_unit_at(const struct scsi_nexus *nexus, const uint8_t lun[8])
{
    static const uint8_t nothing[6];
    uint32_t method = lun[0] >> 6, number = scsi_lun_number(lun);
    if (method > 1 || (method == 0 && number > 0xff) || memcmp(lun + 2, nothing, 6) != 0) {
        return NULL;
    }
    struct scsi_unit *unit = find_unit(nexus->device, number);
    return unit != NULL && nexus->paths[unit->slot].visible && !unit->closing ? unit : NULL;
}

/* A text of 16 hexadecimal digits. */
static void put_digits(uint64_t value, char out[17])
{
    for (uint32_t i = 0; i < 16; i++) {
        out[i] = "0123456789abcdef"[value >> (60 - 4 * i) & 15];
    }
    out[16] = 0;
}

static enum rt_error copy_initiators(struct rt *rt, const struct scsi_unit_options *options,
                                     struct scsi_unit *unit)
{
    size_t bytes = 1;
    if (options->initiators == NULL) {
        return RT_OK;
    }
    for (uint32_t i = 0; i < options->initiator_count; i++) {
        bytes += strlen(options->initiators[i]) + 1;
    }
    unit->initiators = rt_alloc(rt, bytes);
    if (unit->initiators == NULL) {
        return RT_NO_MEMORY;
    }
    char *at = unit->initiators;
    for (uint32_t i = 0; i < options->initiator_count; i++) {
        size_t length = strlen(options->initiators[i]) + 1;
        memcpy(at, options->initiators[i], length);
        at += length;
    }
    return RT_OK;
}

static enum rt_error check_options(const struct scsi_unit_options *options)
{
    uint32_t bytes = options->medium.block_bytes;
    if (options->lun >= LUNS || (bytes != 512 && bytes != 4096) || options->medium.run == NULL ||
        options->medium.info.sectors < bytes / SCSI_SECTOR_BYTES ||
        memchr(options->serial, 0, sizeof options->serial) == NULL ||
        memchr(options->product, 0, sizeof options->product) == NULL) {
        return RT_INVALID;
    }
    return RT_OK;
}

static void fill_in(struct scsi_unit *unit, const struct scsi_unit_options *options)
{
    unit->lun = options->lun;
    unit->medium = options->medium;
    unit->block_bytes = options->medium.block_bytes;
    unit->block_sectors = unit->block_bytes / SCSI_SECTOR_BYTES;
    unit->blocks = options->medium.info.sectors / unit->block_sectors;
    unit->read_only = options->read_only || options->medium.info.read_only;
    unit->default_mode =
        (struct scsi_mode){.tells_aborted = options->tells_aborted, .write_cache = true};
    unit->mode = unit->default_mode;
    memcpy(unit->product, options->product, sizeof unit->product);
    memcpy(unit->serial, options->serial, sizeof unit->serial);
    memcpy(unit->medium_identity, options->medium_identity, sizeof unit->medium_identity - 1);
    if (unit->serial[0] == 0) {
        uint64_t digest = scsi_digest(SCSI_DIGEST_START, unit->device->name);
        put_digits((digest ^ unit->lun) * UINT64_C(0x100000001b3), unit->serial);
    }
}

/* What a nexus finds at a unit that is new to it. */
static void meet(struct scsi_nexus *nexus, const struct scsi_unit *unit,
                 enum scsi_attention attention)
{
    nexus->paths[unit->slot] = (struct scsi_path){.visible = may_see(nexus, unit)};
    scsi_tell(nexus, unit, attention);
}

static void take_out(struct rt *rt, struct scsi_unit *unit)
{
    struct scsi_device *device = unit->device;
    device->units[unit->slot] = NULL;
    device->unit_count--;
    for (struct scsi_nexus *nexus = device->nexuses; nexus != NULL; nexus = nexus->next) {
        nexus->paths[unit->slot] = (struct scsi_path){0};
    }
    free_unit(rt, unit);
}

/* Every unit that is there says that there are others. */
static void tell_luns_changed(struct scsi_device *device)
{
    for (uint32_t i = 0; i < SCSI_UNITS_MAX; i++) {
        if (device->units[i] != NULL) {
            scsi_tell_all(device->units[i], NULL, SCSI_ATTENTION_LUNS_CHANGED);
        }
    }
}

enum rt_error scsi_unit_add(struct rt *rt, struct scsi_device *device,
                            const struct scsi_unit_options *options)
{
    enum rt_error err = check_options(options);
    if (err != RT_OK) {
        return err;
    }
    if (find_unit(device, options->lun) != NULL) {
        return RT_IN_USE;
    }
    uint32_t slot = (uint32_t)(options->lun % SCSI_UNITS_MAX);
    for (uint32_t i = 0; i < SCSI_UNITS_MAX && device->units[slot] != NULL; i++) {
        slot = (slot + 1) % SCSI_UNITS_MAX;
    }
    struct scsi_unit *unit = device->units[slot] == NULL ? rt_alloc(rt, sizeof *unit) : NULL;
    if (unit == NULL) {
        return RT_NO_MEMORY;
    }
    unit->device = device;
    unit->slot = slot;
    unit->closing = true; /* its place is taken, but nobody sees it yet */
    device->units[slot] = unit;
    device->unit_count++;
    fill_in(unit, options);
    err = copy_initiators(rt, options, unit);
    if (err == RT_OK && unit->medium_identity[0] != 0) {
        err = scsi_reservations_upgrade(rt, unit);
    }
    if (err == RT_OK) {
        err = scsi_reservations_load(rt, unit, &unit->reservations);
    }
    if (err == RT_OK && !unit->read_only) {
        err = scsi_atomic_recover(rt, unit);
    }
    if (err != RT_OK) {
        take_out(rt, unit);
        return err;
    }
    tell_luns_changed(device);
    unit->closing = false;
    for (struct scsi_nexus *nexus = device->nexuses; nexus != NULL; nexus = nexus->next) {
        meet(nexus, unit, SCSI_ATTENTION_POWER_ON);
    }
    return RT_OK;
}

enum rt_error scsi_unit_remove(struct rt *rt, struct scsi_device *device, uint64_t lun,
                               rt_time deadline)
{
    struct scsi_unit *unit = find_unit(device, lun);
    if (unit == NULL || unit->closing) {
        return RT_NOT_FOUND;
    }
    unit->closing = true;
    while (unit->task_count > 0 || unit->users > 0) {
        enum rt_error err = scsi_wait(rt, unit, deadline);
        if (err != RT_OK) {
            unit->closing = false;
            return err;
        }
    }
    take_out(rt, unit);
    tell_luns_changed(device);
    return RT_OK;
}

bool scsi_is_registered(const struct scsi_device *device, uint64_t lun, uint64_t key)
{
    const struct scsi_unit *unit = find_unit(device, lun);
    const struct scsi_reservations *all = unit != NULL ? unit->reservations : NULL;
    bool is = false;
    for (uint32_t i = 0; all != NULL && i < all->count; i++) {
        is |= all->items[i].key == key;
    }
    return is;
}

void scsi_unit_resized(struct rt *rt, struct scsi_device *device, uint64_t lun,
                       const struct rt_disk_info *info)
{
    struct scsi_unit *unit = find_unit(device, lun);
    RT_ASSERT(rt, unit != NULL);
    RT_ASSERT(rt, info->sectors >= unit->block_sectors);
    unit->medium.info = *info;
    unit->blocks = info->sectors / unit->block_sectors;
    scsi_tell_all(unit, NULL, SCSI_ATTENTION_CAPACITY_CHANGED);
}

/* ---- nexuses ------------------------------------------------------------------------------------------------------------------------- */

static uint64_t digest_of(const struct scsi_nexus *nexus)
{
    return scsi_digest(SCSI_DIGEST_START ^ nexus->target_port, nexus->port);
}

/* Whether it was lost and comes again; that is forgotten then. */
static bool was_lost(struct scsi_device *device, uint64_t digest)
{
    for (uint32_t i = 0; i < SCSI_LOST_MAX; i++) {
        if (device->lost[i] == digest) {
            device->lost[i] = 0;
            return true;
        }
    }
    return false;
}

/* S7. */
static void mark_leftovers(struct scsi_unit *unit, const struct scsi_nexus *successor)
{
    for (struct scsi_task *task = unit->oldest; task != NULL; task = task->newer) {
        if (task->nexus->closed && !task->is_leftover &&
            digest_of(task->nexus) == digest_of(successor)) {
            task->is_leftover = true;
            unit->leftover_count++;
        }
    }
}

enum rt_error scsi_nexus_open(struct rt *rt, struct scsi_device *device, const char *initiator_port,
                              const char *initiator_name, uint16_t target_port,
                              struct scsi_nexus **out)
{
    size_t port_length = strlen(initiator_port), name_length = strlen(initiator_name);
    if (port_length == 0 || port_length >= SCSI_NAME_BYTES || name_length >= SCSI_NAME_BYTES ||
        target_port == 0) {
        return RT_INVALID;
    }
    if (find_port(device, target_port) == NULL) {
        enum rt_error err =
            scsi_port_set(rt, device, target_port, target_port, SCSI_ACTIVE_OPTIMIZED);
        if (err != RT_OK) {
            return err;
        }
    }
    struct scsi_nexus *nexus = rt_alloc(rt, sizeof *nexus);
    if (nexus == NULL) {
        return RT_NO_MEMORY;
    }
    nexus->device = device;
    nexus->target_port = target_port;
    memcpy(nexus->port, initiator_port, port_length);
    memcpy(nexus->name, initiator_name, name_length);
    nexus->port_digest = scsi_digest(SCSI_DIGEST_START, nexus->port);
    nexus->name_digest = scsi_digest(SCSI_DIGEST_START, nexus->name);
    enum scsi_attention attention =
        was_lost(device, digest_of(nexus)) ? SCSI_ATTENTION_NEXUS_LOSS : SCSI_ATTENTION_POWER_ON;
    for (uint32_t i = 0; i < SCSI_UNITS_MAX; i++) {
        if (device->units[i] != NULL) {
            meet(nexus, device->units[i], attention);
            mark_leftovers(device->units[i], nexus);
        }
    }
    nexus->next = device->nexuses;
    device->nexuses = nexus;
    *out = nexus;
    return RT_OK;
}

/* On all units at once: a medium that hangs must not keep commands alive on the others. */
static void abort_everywhere(struct rt *rt, struct scsi_nexus *nexus)
{
    for (uint32_t i = 0; i < SCSI_UNITS_MAX; i++) {
        struct scsi_unit *unit = nexus->device->units[i];
        if (unit != NULL) {
            scsi_abort_begin(rt, unit, &(struct scsi_victims){.nexus = nexus, .by = nexus});
            if (unit->reserved_by == nexus) {
                unit->reserved_by = NULL;
            }
        }
    }
}

void scsi_nexus_lose(struct rt *rt, struct scsi_nexus *nexus)
{
    abort_everywhere(rt, nexus);
    for (uint32_t i = 0; i < SCSI_UNITS_MAX; i++) {
        if (nexus->device->units[i] != NULL) {
            scsi_abort(rt, nexus->device->units[i],
                       &(struct scsi_victims){.nexus = nexus, .by = nexus});
        }
    }
}

void scsi_nexus_close(struct rt *rt, struct scsi_nexus *nexus)
{
    nexus->command_count++; /* the last command may end while this waits */
    scsi_nexus_drop(rt, nexus);
    scsi_nexus_lose(rt, nexus);
    scsi_nexus_unref(rt, nexus);
}

void scsi_nexus_drop(struct rt *rt, struct scsi_nexus *nexus)
{
    struct scsi_device *device = nexus->device;
    RT_ASSERT(rt, !nexus->closed);
    nexus->closed = true;
    nexus->command_count++;
    abort_everywhere(rt, nexus);
    struct scsi_nexus **link = &device->nexuses;
    while (*link != nexus) {
        link = &(*link)->next;
    }
    *link = nexus->next;
    device->lost[device->lost_count++ % SCSI_LOST_MAX] = digest_of(nexus);
    scsi_nexus_unref(rt, nexus);
}

void scsi_nexus_unref(struct rt *rt, struct scsi_nexus *nexus)
{
    RT_ASSERT(rt, nexus->command_count > 0);
    if (--nexus->command_count == 0 && nexus->closed) {
        rt_free(rt, nexus);
    }
}

/* ---- invariants ---------------------------------------------------------------------------------------------------------------------- */

static void check_unit(struct rt *rt, const struct scsi_unit *unit)
{
    uint32_t count = 0, ordered = 0, exclusive = 0;
    const struct scsi_task *older = NULL;
    for (const struct scsi_task *task = unit->oldest; task != NULL; task = task->newer) {
        RT_ASSERT(rt, task->older == older && task->unit == unit);
        RT_ASSERT(rt, task->state != SCSI_TASK_ENDED && task->command->device_part == task);
        RT_ASSERT(rt, !task->in_range || task->state == SCSI_TASK_RUNNING);
        count++;
        ordered += task->command->attribute != SCSI_SIMPLE;
        exclusive += task->exclusive;
        older = task;
    }
    RT_ASSERT(rt, unit->newest == older && unit->task_count == count);
    RT_ASSERT(rt, unit->ordered_count == ordered && unit->exclusive_count == exclusive);
    const struct scsi_reservations *reservations = unit->reservations;
    if (reservations != NULL) {
        RT_ASSERT(rt, reservations->count > 0 && reservations->count <= SCSI_REGISTRATIONS_MAX);
        RT_ASSERT(rt, reservations->type == 0 || scsi_is_for_all(reservations->type) ||
                          reservations->holder < reservations->count);
    }
}

void scsi_check(struct rt *rt, const struct scsi_device *device)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < SCSI_UNITS_MAX; i++) {
        if (device->units[i] != NULL) {
            RT_ASSERT(rt, device->units[i]->slot == i);
            check_unit(rt, device->units[i]);
            count++;
        }
    }
    RT_ASSERT(rt, device->unit_count == count);
    for (const struct scsi_nexus *nexus = device->nexuses; nexus != NULL; nexus = nexus->next) {
        RT_ASSERT(rt, nexus->device == device && scsi_port_of(nexus) != NULL);
    }
}
