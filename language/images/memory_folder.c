/* language/images/memory_folder.c - a list of named memory disks that can grow. */
#include "language/images/memory_folder.h"

#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

static enum rt_error run_file(struct rt *rt, void *context, struct rt_disk_request *request,
                              rt_time deadline)
{
    struct memory_file *file = context;
    const struct scsi_medium medium = memory_disk_medium(&file->content);
    bool fits = request->sector <= medium.info.sectors &&
                request->sectors <= medium.info.sectors - request->sector;
    return fits ? medium.run(rt, medium.context, request, deadline) : RT_INVALID;
}

static enum rt_error grow_file(struct folder_file *base, uint64_t bytes, uint64_t wanted_bytes,
                               rt_time deadline)
{
    struct memory_disk *content = &((struct memory_file *)base)->content;
    (void)wanted_bytes, (void)deadline;
    if (bytes > base->bytes) {
        base->bytes = bytes;
    }
    content->bytes = base->bytes;
    return RT_OK;
}

static void close_file(struct folder_file *file)
{
    (void)file;
}

struct memory_file *memory_folder_add(struct memory_folder *folder, const char *name,
                                      uint64_t bytes)
{
    static const struct folder_file_kind kind = {
        .run = run_file, .grow = grow_file, .close = close_file};
    struct memory_file *file = checked_calloc(1, sizeof *file + strlen(name) + 1);
    file->file = (struct folder_file){.kind = &kind, .bytes = bytes};
    memcpy(file->name, name, strlen(name) + 1);
    memory_disk_init(&file->content, folder->pool, bytes);
    file->next = folder->files;
    folder->files = file;
    return file;
}

/* Returns the link that points to the named file, or the NULL link at the end of the list. */
static struct memory_file **find(struct memory_folder *folder, const char *name)
{
    struct memory_file **link = &folder->files;
    while (*link != NULL && strcmp((*link)->name, name) != 0) {
        link = &(*link)->next;
    }
    return link;
}

/* Opens a file, and tries the folder's `fetch` callback if it is not in memory. A missing file is
 * created if `writes` is set, and gives RT_NOT_FOUND otherwise. */
static enum rt_error open_file(struct folder *base, const char *name, bool writes, rt_time deadline,
                               struct folder_file **out)
{
    struct memory_folder *folder = (struct memory_folder *)base;
    struct memory_file *file = *find(folder, name);
    struct sparse_file fetched;
    (void)deadline;
    if (file == NULL && folder->fetch != NULL && folder->fetch(folder->context, name, &fetched)) {
        file = memory_folder_add(folder, name, sparse_file_size(fetched));
        memory_disk_fill(&file->content, fetched);
    }
    if (file == NULL && !writes) {
        return RT_NOT_FOUND;
    }
    *out = &(file != NULL ? file : memory_folder_add(folder, name, 0))->file;
    return RT_OK;
}

/* Unlinks and frees a file. */
static void drop(struct memory_file **link)
{
    struct memory_file *file = *link;
    *link = file->next;
    memory_disk_close(&file->content);
    free(file);
}

static enum rt_error remove_file(struct folder *base, const char *name, rt_time deadline)
{
    struct memory_file **link = find((struct memory_folder *)base, name);
    (void)deadline;
    if (*link != NULL) {
        drop(link);
    }
    return RT_OK;
}

void memory_folder_close(struct memory_folder *folder)
{
    while (folder->files != NULL) {
        drop(&folder->files);
    }
}

static void close_folder(struct folder *base)
{
    memory_folder_close((struct memory_folder *)base);
}

struct memory_folder memory_folder_of(struct page_pool *pool)
{
    static const struct folder_kind kind = {open_file, remove_file, close_folder,
                                            .grows_slowly = false};
    return (struct memory_folder){.folder = {&kind}, .pool = pool};
}
