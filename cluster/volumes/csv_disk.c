/* cluster/volumes/csv_disk.c - a VM's disk as a file on a shared volume. */
#include "cluster/storage/file_disk.h"
#include "cluster/storage/storage_service.h"
#include "cluster/volumes/csv_parts.h"

#include <string.h>

struct csv_volume *csv_volume_under(struct csv_service *service, const struct storage_volume *disk)
{
    if (disk->kind != STORAGE_ON_VOLUME) {
        return NULL;
    }
    const char *medium = storage_medium_name(service->storage, disk);
    for (uint32_t i = 0; i < service->volume_count; i++) {
        if (strcmp(service->volumes[i].settings->medium, medium) == 0) {
            return &service->volumes[i];
        }
    }
    return NULL;
}

enum rt_error csv_reach(void *service, const struct storage_volume *disk, rt_time deadline)
{
    struct csv_volume *volume = csv_volume_under(service, disk);
    enum rt_error err = volume != NULL ? RT_OK : RT_NOT_FOUND;
    while (err == RT_OK && volume->access.way == CSV_PAUSED) {
        err = rt_wait(volume->rt, &volume->changed, deadline);
    }
    return err;
}

static enum rt_error open_part(void *volume, const struct storage_volume *disk, const char *path,
                               bool writes, rt_time deadline, struct file_disk_part *out)
{
    struct csv_file *file = NULL;
    enum rt_error err = csv_file_open(volume, disk, path, writes, deadline, &file);
    if (err == RT_OK) {
        *out = (struct file_disk_part){&file->base, (uint64_t)file->handle << 42};
    }
    return err;
}

static void tell_problem(void *volume, const char *problem)
{
    csv_problem(volume, "%s", problem);
}

enum rt_error csv_disk_open(struct rt *rt, void *context, const struct storage_volume *settings,
                            rt_time deadline, struct place **out)
{
    const struct file_disk_home home = {open_part, tell_problem,
                                        csv_volume_under(context, settings), "volume"};
    enum rt_error err =
        home.context != NULL ? file_disk_open(rt, &home, settings, deadline, out) : RT_NOT_FOUND;
    if (err == RT_OK) {
        ((struct csv_file *)file_disk_file(*out))->reports_full = settings->vhd != 0;
    }
    return err;
}

enum rt_error csv_await_room(void *service, const struct storage_volume *disk,
                             enum rt_error (*retry)(void *context), void *context)
{
    struct csv_volume *volume = csv_volume_under(service, disk);
    const struct csv_file file = {
        .volume = volume, .disk = disk, .incarnation = volume->service->incarnation};
    /* The hold lasts until there is room, or the VM has left this node. */
    struct csv_hold hold = {.volume = volume, .file = &file, .deadline = RT_FOREVER};
    enum rt_error err = RT_NO_SPACE;
    while (err == RT_NO_SPACE) {
        RT_REACHED("a guest's request waits for room");
        err = csv_hold_wait(&hold, &volume->changed,
                            volume->lacks == CSV_LUN_FULL ? CSV_LUN_FULL : CSV_VOLUME_FULL);
        err = err != RT_OK ? err : retry(context);
    }
    csv_hold_end(&hold);
    return err;
}
