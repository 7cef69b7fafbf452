#include "san/iscsi/iscsi_array.h"

#include "rt/links.h"

#define ACTIVE_KEY   "array/active"
#define BEAT_NS      INT64_C(500000000)
#define TAKEOVER_NS  INT64_C(3000000000)
#define HAND_OVER_NS INT64_C(10000000000) /* for what is under way */

/* Plus a number, under ACTIVE_KEY: neither is active until that controller has taken over. */
#define OFFERED_TO 2u

/* What a unit lies on, behind the question of whose it is (Y2). */
struct unit {
    struct iscsi_array *array;
    struct rt_disk *disk;
    struct scsi_medium medium;
    bool is_outdated; /* in a takeover: its commands are from before the other controller's time */
};

struct iscsi_array {
    struct rt *rt;
    const struct iscsi_array_settings *settings;
    struct scsi_device *device;
    struct iscsi_target *target;
    struct unit *units;
    uint32_t units_added; /* while it starts */
    bool is_active, hands_over, resets;
    uint64_t beat, other_beat;
    rt_time heard_at;
    struct rt_condition asked;
};

/* ---- who is active ----------------------------------------------------------------------------------------------------------------------- */

/* Neither, while the store cannot be read. */
static uint32_t who_is_active(struct rt *rt)
{
    uint8_t number = 0;
    uint32_t length;
    enum rt_error err = rt_store_get(rt, ACTIVE_KEY, &number, 1, &length);
    return err == RT_OK ? number : err == RT_NOT_FOUND ? 0 : UINT32_MAX;
}

static bool is_elsewhere(struct rt *rt, void *context)
{
    const struct unit *unit = context;
    const struct iscsi_array_settings *settings = unit->array->settings;
    return settings->other_count > 0 &&
           (who_is_active(rt) != settings->number || unit->is_outdated);
}

static enum rt_error run_unit(struct rt *rt, void *context, struct rt_disk_request *request,
                              rt_time deadline)
{
    const struct unit *unit = context;
    if (is_elsewhere(rt, context)) {
        request->error = RT_UNREACHABLE;
        return request->error;
    }
    return unit->medium.run(rt, unit->medium.context, request, deadline);
}

/* Y3. A controller that hung on its way here may have lost the disks again. */
static bool seize_disks(const struct iscsi_array *array)
{
    const struct iscsi_array_settings *settings = array->settings;
    if (who_is_active(array->rt) != settings->number) {
        return false;
    }
    for (uint32_t i = 0; i < settings->unit_count; i++) {
        rt_disk_seize(array->rt, array->units[i].disk);
    }
    return true;
}

/* The states of all target ports, as each controller tells them. */
static enum rt_error set_ports(struct iscsi_array *array)
{
    const struct iscsi_array_settings *settings = array->settings;
    enum rt_error err = RT_OK;
    for (uint32_t i = 0; i < settings->portal_count + settings->other_count && err == RT_OK; i++) {
        bool own = i < settings->portal_count;
        uint32_t controller = own ? settings->number : 1 - settings->number;
        err = scsi_port_set(array->rt, array->device, settings->portals[i].group,
                            (uint16_t)(controller + 1),
                            own == array->is_active ? SCSI_ACTIVE_OPTIMIZED : SCSI_STANDBY);
    }
    return err;
}

/* ---- units ------------------------------------------------------------------------------------------------------------------------------- */

RT_BLOCKS static enum rt_error add_unit(struct iscsi_array *array, uint32_t index)
{
    const struct iscsi_array_unit *settings = &array->settings->units[index];
    struct unit *unit = &array->units[index];
    RT_ASSERT(array->rt, !array->is_active || array->target == NULL); /* Y1 */
    unit->is_outdated = false;
    struct scsi_medium medium = unit->medium;
    medium.run = run_unit;
    medium.is_elsewhere = is_elsewhere;
    medium.context = unit;
    return scsi_unit_add(array->rt, array->device,
                         &(struct scsi_unit_options){.lun = settings->lun,
                                                     .medium = medium,
                                                     .product = "array",
                                                     .tells_aborted = true,
                                                     .initiators = settings->initiators,
                                                     .initiator_count = settings->initiator_count});
}

/* Takes all units away, when what is under way has ended, and adds them with what the store has of them now. */
RT_BLOCKS static enum rt_error renew_units(struct iscsi_array *array)
{
    struct rt *rt = array->rt;
    enum rt_error err = RT_OK;
    for (uint32_t i = 0; i < array->settings->unit_count && err == RT_OK; i++) {
        err = scsi_unit_remove(rt, array->device, array->settings->units[i].lun,
                               rt_now(rt) + HAND_OVER_NS);
        if (err == RT_OK || err == RT_NOT_FOUND) { /* the last attempt could not add it */
            err = add_unit(array, i);
        }
    }
    return err;
}

/* ---- two controllers --------------------------------------------------------------------------------------------------------------------- */

static const char *beat_key(uint32_t number)
{
    return number == 0 ? "array/beat0" : "array/beat1";
}

/* Says that this one lives, and looks whether the other does. */
RT_BLOCKS static enum rt_error beat(struct iscsi_array *array)
{
    struct rt *rt = array->rt;
    uint64_t other = 0;
    uint32_t length, number = array->settings->number;
    array->beat++;
    enum rt_error err =
        rt_store_put(rt, beat_key(number), &array->beat, sizeof array->beat, RT_FOREVER);
    if (rt_store_get(rt, beat_key(1 - number), &other, sizeof other, &length) == RT_OK &&
        other != array->other_beat) {
        array->other_beat = other;
        array->heard_at = rt_now(rt);
    }
    return err;
}

RT_BLOCKS static enum rt_error write_active(struct iscsi_array *array, uint32_t number)
{
    RT_ASSERT(array->rt, number <= OFFERED_TO + 1);
    RT_ASSERT(array->rt, !array->is_active); /* Y2 */
    uint8_t value = (uint8_t)number;
    return rt_store_put(array->rt, ACTIVE_KEY, &value, 1, RT_FOREVER);
}

RT_BLOCKS static enum rt_error change_state(struct iscsi_array *array, bool is_active)
{
    array->is_active = is_active;
    array->hands_over = false;
    return set_ports(array);
}

/* From the store's word on the disks are this one's. What still ends here, from a time when it was active, is waited for: the next beat tries again. */
RT_BLOCKS static enum rt_error take_over(struct iscsi_array *array)
{
    RT_ASSERT(array->rt, !array->is_active);
    RT_REACHED("a controller takes over the disks");
    for (uint32_t i = 0; i < array->settings->unit_count; i++) {
        array->units[i].is_outdated = true;
    }
    enum rt_error err = write_active(array, array->settings->number);
    if (err == RT_OK) {
        err = seize_disks(array) ? renew_units(array) : RT_UNREACHABLE;
    }
    const struct scsi_observer *observer = array->settings->observer;
    if (err == RT_OK && observer != NULL) {
        observer->has_taken_over(observer->context, array->device);
    }
    return err == RT_TIMED_OUT ? RT_OK : err != RT_OK ? err : change_state(array, true);
}

/* New commands are refused, older ones end; then the other one may go on. Where they do not end, all stays as it was. */
RT_BLOCKS static enum rt_error hand_over(struct iscsi_array *array)
{
    RT_ASSERT(array->rt, array->is_active);
    RT_ASSERT(array->rt, array->settings->other_count > 0);
    enum rt_error err = change_state(array, false);
    err = err != RT_OK ? err : renew_units(array);
    return err == RT_TIMED_OUT ? change_state(array, true)
           : err != RT_OK      ? err
                               : write_active(array, OFFERED_TO + 1 - array->settings->number);
}

RT_BLOCKS static enum rt_error look_after(struct iscsi_array *array)
{
    struct rt *rt = array->rt;
    const struct iscsi_array_settings *settings = array->settings;
    rt_time patience = settings->takeover_ns > 0 ? settings->takeover_ns : TAKEOVER_NS;
    /* One that nobody can reach gives no sign of life, and misses none. */
    bool is_cut_off = rt_has_lost_all_links(rt);
    array->heard_at = is_cut_off ? rt_now(rt) : array->heard_at;
    enum rt_error err = is_cut_off ? RT_OK : beat(array);
    uint32_t active = who_is_active(rt);
    bool is_mine = active == settings->number;
    /* One whose beats fail is the very one that the other takes over from. */
    if (err != RT_OK && (err == RT_CANCELLED || active != 1 - settings->number)) {
        return err;
    }
    if (array->is_active && !is_mine) {
        return change_state(array, false);
    }
    if (err != RT_OK) {
        return err;
    }
    if (array->is_active && array->hands_over) {
        return hand_over(array);
    }
    bool is_offered = active == OFFERED_TO + settings->number;
    /* An offer to a dead controller is taken back soon, however long a takeover lasts. */
    patience = active == OFFERED_TO + 1 - settings->number ? TAKEOVER_NS : patience;
    bool is_silent = rt_now(rt) - array->heard_at >= patience && !RT_PLANTED(no_array_takeover);
    if (!array->is_active && (is_mine || is_offered || is_silent)) {
        return take_over(array);
    }
    return RT_OK;
}

/* ---- life -------------------------------------------------------------------------------------------------------------------------------- */

RT_BLOCKS static enum rt_error open_disks(struct iscsi_array *array)
{
    struct rt *rt = array->rt;
    for (uint32_t i = 0; i < array->settings->unit_count; i++) {
        if (array->units[i].disk == NULL) {
            struct rt_disk *disk = NULL;
            enum rt_error err = rt_disk_open(rt, array->settings->units[i].disk, &disk);
            if (err != RT_OK) {
                return err;
            }
            array->units[i] =
                (struct unit){array, disk, scsi_medium_of_disk(rt, disk, true), false};
        }
    }
    return RT_OK;
}

/* After a failure it can be called again, and goes on where that was. */
RT_BLOCKS static enum rt_error open_all(struct iscsi_array *array)
{
    struct rt *rt = array->rt;
    const struct iscsi_array_settings *settings = array->settings;
    if (array->device == NULL) {
        enum rt_error err = scsi_device_new(rt, settings->name, &array->device);
        if (err != RT_OK) {
            return err;
        }
        if (settings->other_count > 0) {
            scsi_device_mirror(array->device);
        }
        scsi_device_observe(array->device, settings->observer);
    }
    enum rt_error err = open_disks(array);
    if (err == RT_OK && array->is_active && settings->other_count > 0) {
        array->is_active = seize_disks(array);
    }
    err = err != RT_OK ? err : set_ports(array);
    while (array->units_added < settings->unit_count && err == RT_OK) {
        err = add_unit(array, array->units_added);
        array->units_added += err == RT_OK;
    }
    return err != RT_OK ? err
                        : iscsi_target_start(rt,
                                             &(struct iscsi_target_options){
                                                 .name = settings->name,
                                                 .device = array->device,
                                                 .portals = settings->portals,
                                                 .portal_count = settings->portal_count,
                                                 .max_burst_bytes = settings->max_burst_bytes,
                                                 .outstanding_r2ts = settings->outstanding_r2ts,
                                                 .error_recovery_level = 2,
                                                 .trouble = settings->trouble,
                                                 .trouble_context = settings->trouble_context,
                                             },
                                             &array->target);
}

/* Beats while a reset or a hand-over waits for the disks. Otherwise the other controller would take
 * over from one that is alive. */
RT_BLOCKS static void keep_beating(struct rt *rt, void *array)
{
    while (rt_sleep_until(rt, rt_now(rt) + BEAT_NS) == RT_OK && beat(array) != RT_CANCELLED) {
    }
}

/* The next beat tries again. */
static bool may_pass(enum rt_error err)
{
    return err == RT_MEDIUM || err == RT_NO_SPACE || err == RT_NO_MEMORY || err == RT_UNREACHABLE;
}

static void serve(struct rt *rt, void *context)
{
    struct iscsi_array *array = context;
    bool is_pair = array->settings->other_count > 0;
    enum rt_error err = open_all(array);
    while (may_pass(err) && (err = rt_sleep_until(rt, rt_now(rt) + BEAT_NS)) == RT_OK) {
        err = open_all(array);
    }
    while (err == RT_OK) {
        struct rt_task *beater = NULL;
        bool has_beater = is_pair && (array->resets || array->hands_over) &&
                          rt_spawn(rt, "array beat", keep_beating, array, &beater) == RT_OK;
        if (array->resets) {
            array->resets = false;
            scsi_device_reset(rt, array->device);
        }
        err = is_pair ? look_after(array) : RT_OK;
        if (may_pass(err)) {
            err = rt_sleep_until(rt, rt_now(rt) + BEAT_NS);
        }
        if (has_beater) {
            rt_cancel(rt, beater);
            rt_detach(rt, beater);
        }
        if (err == RT_OK && !array->hands_over && !array->resets) {
            err = rt_wait(rt, &array->asked, is_pair ? rt_now(rt) + BEAT_NS : RT_FOREVER);
            err = err == RT_TIMED_OUT ? RT_OK : err;
        }
    }
    RT_ASSERT(rt, err == RT_CANCELLED);
}

struct iscsi_array *iscsi_array_start(struct rt *rt, const struct iscsi_array_settings *settings)
{
    struct rt_task *task = NULL;
    struct iscsi_array *array = rt_alloc(rt, sizeof *array);
    if (array == NULL) {
        return NULL;
    }
    array->rt = rt;
    array->settings = settings;
    array->units = rt_alloc(rt, (settings->unit_count + 1) * sizeof *array->units);
    array->is_active = settings->other_count == 0 || who_is_active(rt) == settings->number;
    array->heard_at = rt_now(rt);
    if (array->units == NULL || rt_spawn(rt, "array", serve, array, &task) != RT_OK) {
        return NULL;
    }
    rt_detach(rt, task);
    return array;
}

enum rt_error iscsi_array_hand_over(struct rt *rt, struct iscsi_array *array)
{
    if (!array->is_active || array->settings->other_count == 0) {
        return RT_WRONG_STATE;
    }
    array->hands_over = true;
    rt_signal_all(rt, &array->asked);
    return RT_OK;
}

void iscsi_array_reset(struct rt *rt, struct iscsi_array *array)
{
    RT_REACHED("the array resets its target");
    array->resets = true;
    rt_signal_all(rt, &array->asked);
}

void iscsi_array_check(struct rt *rt, const struct iscsi_array *array)
{
    if (array->target != NULL) {
        iscsi_target_check(rt, array->target);
        scsi_check(rt, array->device);
    }
}
