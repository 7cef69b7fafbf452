/* cluster/volumes/csv_folder.c - a directory of a shared volume as a VM's folder. */
#include "cluster/base/format.h"
#include "cluster/storage/storage_service.h"
#include "cluster/storage/tenure.h"
#include "cluster/volumes/csv_parts.h"
#include "rt/basics.h"

/* The first wait for the map of a closed file to be returned. */
#define RETURN_NS (RT_S / 100)

struct directory {
    struct folder folder;
    /* Represents the directory in requests, so that they end when the node is fenced. */
    struct csv_file self;
    struct tenure tenure;
};

/* Builds the path of a file in the folder. Returns DENIED if the node was fenced since it first
 * used the folder, unless its VM outlives a fence. */
static enum rt_error find_path(struct folder *folder, const char *name, char out[CSV_PATH_BYTES])
{
    struct directory *directory = (struct directory *)folder;
    const struct csv_service *service = directory->self.volume->service;
    if (csv_is_unmanaged(directory->self.volume, directory->self.disk)) {
        directory->tenure = (struct tenure){0};
    }
    bool holds = tenure_holds(&directory->tenure, service->first_incarnation, service->incarnation);
    directory->self.incarnation = directory->tenure.incarnation;
    if (!folder_join(directory->self.path, name, out)) {
        return RT_NOT_FOUND;
    }
    return holds ? RT_OK : RT_DENIED;
}

static enum rt_error open_file(struct folder *folder, const char *name, bool writes,
                               rt_time deadline, struct folder_file **out)
{
    struct csv_file *self = &((struct directory *)folder)->self, *file = NULL;
    char path[CSV_PATH_BYTES];
    enum rt_error err = find_path(folder, name, path);
    err =
        err != RT_OK ? err : csv_file_open(self->volume, self->disk, path, writes, deadline, &file);
    if (err == RT_OK) {
        file->reports_full = true;
        *out = &file->base;
    }
    return err;
}

/* Has the coordinator delete a file, retrying for a short time while it is in use. A missing file
 * counts as success. */
static enum rt_error remove_file(struct folder *folder, const char *name, rt_time deadline)
{
    struct csv_file *self = &((struct directory *)folder)->self;
    struct rt *rt = self->volume->rt;
    struct csv_hold hold = {
        .volume = self->volume, .file = self, .deadline = csv_within(rt, CSV_IO_NS, deadline)};
    for (rt_time pause_ns = RETURN_NS;; pause_ns *= 2) {
        struct csv_message request = {.op = CSV_ERASE}, reply = {0};
        enum rt_error err = find_path(folder, name, request.path);
        err = err != RT_OK ? err : csv_call(&hold, &request, &reply);
        csv_message_release(rt, &reply);
        if (err != RT_IN_USE || pause_ns > RT_S || !csv_back_off(rt, pause_ns)) {
            return err == RT_NOT_FOUND ? RT_OK : err;
        }
    }
}

static void close_folder(struct folder *folder)
{
    rt_free(((struct directory *)folder)->self.volume->rt, folder);
}

struct folder *csv_folder_open(void *service, const struct storage_volume *disk, const char *path)
{
    static const struct folder_kind kind = {open_file, remove_file, close_folder,
                                            .grows_slowly = true};
    struct csv_volume *volume = csv_volume_under(service, disk);
    struct directory *directory = volume != NULL ? rt_alloc(volume->rt, sizeof *directory) : NULL;
    if (directory == NULL) {
        return NULL;
    }
    *directory = (struct directory){.folder = {&kind}, .self = {.volume = volume, .disk = disk}};
    format_text(directory->self.path, CSV_PATH_BYTES, "%s", path);
    return &directory->folder;
}
