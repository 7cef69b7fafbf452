/* cluster/volumes/csv_freeze.c - a member's part in a backup: its VMs hold their writes for the snapshot. */
#include "cluster/storage/storage_service.h"
#include "cluster/volumes/csv_parts.h"
#include "rt/basics.h"

#include <string.h>

#define QUIESCE_NS (10 * RT_S)
/* VMs resume after this time, whatever the coordinator does. */
#define FROZEN_NS (60 * RT_S)

struct freeze {
    struct csv_volume *volume;
    uint64_t serial;
    rt_time until;
    uint32_t vms, answered, quiesced, ended;
};

struct frozen_vm {
    struct freeze *freeze;
    const char *name;
};

RT_BLOCKS static void answer_and_await_snapshot(struct freeze *freeze)
{
    struct csv_volume *volume = freeze->volume;
    enum rt_error err = RT_OK;
    if (++freeze->answered == freeze->vms) {
        csv_changed(volume);
    }
    while (volume->role.backup == CSV_BACKUP_FREEZE &&
           volume->role.backup_serial == freeze->serial && err == RT_OK) {
        err = rt_wait(volume->rt, &volume->changed, freeze->until);
    }
}

RT_BLOCKS static void save_for_snapshot(struct freeze *freeze, const char *name)
{
    struct csv_volume *volume = freeze->volume;
    struct vms_operation operation;
    struct rt_vm *instance = vms_begin_backup(vms_find(volume->service->vms, name), &operation);
    rt_time began = rt_now(volume->rt);
    if (instance != NULL) {
        csv_record(volume, CSV_RECORD_VM_PAUSED, name,
                   RECORD_VALUES(volume_vm_paused, .reason = CSV_BACKUP));
    }
    answer_and_await_snapshot(freeze);
    if (instance != NULL) {
        bool goes_on = vms_end_backup(&operation, instance);
        csv_record(volume, goes_on ? CSV_RECORD_VM_RESUMED : CSV_RECORD_VM_NOT_RESUMED, name,
                   RECORD_VALUES(volume_vm_resumed, .time = rt_now(volume->rt) - began));
    }
}

/* The task that quiesces or saves one VM until the snapshot is taken. If it can do neither, the
 * backup of that VM is crash-consistent. */
RT_BLOCKS static void freeze_vm(struct rt *rt, void *context)
{
    struct frozen_vm *frozen = context;
    struct freeze *freeze = frozen->freeze;
    struct rt_vm *vm = NULL;
    const struct vms_vm *record = vms_find(freeze->volume->service->vms, frozen->name);
    enum rt_error err = vms_has_backup_service(record) && rt_vm_find(rt, frozen->name, &vm) == RT_OK
                            ? rt_vm_quiesce(rt, vm, true, rt_now(rt) + QUIESCE_NS)
                            : RT_NOT_FOUND;
    bool quiesced = err == RT_OK;
    freeze->quiesced += quiesced;
    if (err == RT_NOT_FOUND && freeze->volume->settings->backup_saves) {
        save_for_snapshot(freeze, frozen->name);
    } else {
        answer_and_await_snapshot(freeze);
    }
    if (quiesced && rt_vm_find(rt, frozen->name, &vm) == RT_OK) {
        (void)!rt_vm_quiesce(rt, vm, false, rt_now(rt) + QUIESCE_NS);
    }
    RT_ASSERT(rt, freeze->ended < freeze->answered && freeze->answered <= freeze->vms);
    if (++freeze->ended == freeze->vms) {
        csv_changed(freeze->volume);
    }
    rt_free(rt, frozen);
}

static bool is_last_of_its_vm(const struct csv_file *file)
{
    for (const struct csv_file *other = file->next; other != NULL; other = other->next) {
        if (!other->closed && strcmp(other->disk->vm, file->disk->vm) == 0) {
            return false;
        }
    }
    return !file->closed;
}

RT_BLOCKS static void await_all(const struct freeze *freeze, const uint32_t *count)
{
    while (*count < freeze->vms) {
        /* The wait is bounded, because each task holds its VM for at most FROZEN_NS. */
        enum rt_error err = rt_wait(freeze->volume->rt, &freeze->volume->changed, RT_FOREVER);
        RT_ASSERT(freeze->volume->rt, err == RT_OK);
    }
}

/* Stops direct writes until the snapshot is taken. Returns false if a write may still take
 * effect. */
RT_BLOCKS static bool hold_writes(const struct freeze *freeze)
{
    struct csv_volume *volume = freeze->volume;
    const struct csv_access *access = &volume->access;
    enum rt_error err = RT_OK;
    if (volume->frozen_for != freeze->serial) {
        return false; /* a later backup has begun, and may hold the writes already */
    }
    volume->writes_held_for = freeze->serial;
    while (!volume->settings->backup_redirects && err == RT_OK &&
           (access->writing > 0 || access->direct_in_doubt)) {
        err = rt_wait(volume->rt, &volume->changed, freeze->until);
    }
    return err == RT_OK;
}

/* Quiesces this node's VMs on the volume, and reports that to the coordinator. The task starts
 * once the node uses the access mode for the backup. */
void csv_freeze_task(struct rt *rt, void *context)
{
    struct csv_volume *volume = context;
    struct freeze freeze = {
        .volume = volume, .serial = volume->frozen_for, .until = rt_now(rt) + FROZEN_NS};

    for (const struct csv_file *file = volume->files; file != NULL; file = file->next) {
        if (!is_last_of_its_vm(file)) {
            continue;
        }
        struct frozen_vm *frozen = rt_alloc(rt, sizeof *frozen);
        freeze.vms++;
        if (frozen != NULL && spawn_detached(rt, "volume freeze", freeze_vm, frozen)) {
            *frozen = (struct frozen_vm){&freeze, file->disk->vm};
        } else { /* it counts as a VM that was not quiesced */
            freeze.answered++;
            freeze.ended++;
            rt_free(rt, frozen);
        }
    }

    await_all(&freeze, &freeze.answered);
    struct csv_hold hold = {.volume = volume, .deadline = freeze.until};
    struct csv_message request = {
        .op = CSV_FROZEN, .serial = freeze.serial, .vms = freeze.vms, .quiesced = freeze.quiesced};
    struct csv_message reply;
    if (hold_writes(&freeze)) {
        csv_changes_report(&hold, freeze.serial);
        (void)!csv_call(&hold, &request, &reply); /* If this fails, the backup times out. */
        csv_message_release(rt, &reply);
    }

    await_all(&freeze, &freeze.ended);
}
