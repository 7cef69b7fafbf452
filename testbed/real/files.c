/* testbed/real/files.c - copies between the world's disks and sparse files. */
#include "testbed/real/files.h"

#include "language/storage/scenario_storage.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FIRST_DATA_GIB_MAX 2u

/* ---- names ---- */

/* Returns the length of the prefix of the machine's name that names its folder. A controller
 * uses the folder of its array. */
static int folder_length(const struct world_machine *machine)
{
    return (int)strcspn(machine->name, "/");
}

void files_disk_path(const struct world_machine *machine, const char *name,
                     char out[PLAN_PATH_BYTES])
{
    int length = folder_length(machine);
    /* A LUN is named "array/name". */
    const char *own = machine->node == NULL ? name + length + 1 : name;
    (void)snprintf(out, PLAN_PATH_BYTES, "%.*s/%s.img", length, machine->name, own);
    for (char *slash; (slash = strchr(out + length + 1, '/')) != NULL;) {
        *slash = '.';
    }
}

void files_store_path(const struct world_machine *machine, char out[PLAN_PATH_BYTES])
{
    (void)snprintf(out, PLAN_PATH_BYTES, "%.*s/store", folder_length(machine), machine->name);
}

/* Returns the next part of a disk that the machine's software may open, or NULL, and advances
 * `*at`. A node's whole disk is skipped, because nothing opens it. */
static const struct rt_disk_place *next_place(const struct world_machine *machine, uint32_t *at)
{
    const struct rt_disk_place *place = NULL;
    while (machine->side != NULL && (place = rt_disks_place(machine->side, (*at)++)) != NULL &&
           strcmp(place->name, sim_origin_path(machine->world->sim, disk_origin(place->disk))) ==
               0) {
    }
    return place;
}

static uint64_t first_page(const struct rt_disk_place *place)
{
    SIM_ASSERT(place->first_sector % DISK_PAGE_SECTORS == 0);
    return place->first_sector / DISK_PAGE_SECTORS;
}

static uint64_t end_page(const struct rt_disk_place *place)
{
    return first_page(place) + (place->sectors + DISK_PAGE_SECTORS - 1) / DISK_PAGE_SECTORS;
}

/* ---- writing ---- */

bool files_make_folder(const char *path, char *why, size_t capacity)
{
    DIR *folder = mkdir(path, 0777) == 0 || errno == EEXIST ? opendir(path) : NULL;
    uint32_t entries = 0;
    if (folder == NULL) {
        (void)snprintf(why, capacity, "--keep %s: %s", path, strerror(errno));
        return false;
    }
    for (const struct dirent *entry; (entry = readdir(folder)) != NULL;) {
        entries += strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0;
    }
    (void)closedir(folder);
    if (entries > 0) {
        (void)snprintf(why, capacity, "--keep %s: the folder is not empty", path);
    }
    return entries == 0;
}

/* Copies an area of a simulated disk to the sparse file `fd`. Returns false, with errno set, on
 * failure. */
static bool write_place(const struct world *world, const struct rt_disk_place *place, int fd)
{
    uint8_t bytes[PAGE_BYTES];
    uint64_t first = first_page(place);
    for (uint64_t page = disk_next_used_page(place->disk, first); page < end_page(place);
         page = disk_next_used_page(place->disk, page + 1)) {
        struct page content = disk_page_seen(place->disk, page);
        if (page_is_zero(world->pages, content)) {
            continue;
        }
        page_copy_out(world->pages, content, 0, PAGE_BYTES, bytes);
        errno = ENOSPC; /* A short write sets no errno of its own. */
        if (pwrite(fd, bytes, PAGE_BYTES, (off_t)((page - first) * PAGE_BYTES)) != PAGE_BYTES) {
            return false;
        }
    }
    return ftruncate(fd, (off_t)(place->sectors * DISK_SECTOR_BYTES)) == 0;
}

/* Creates the machine's directory in `folder`, with a file for each of its disk areas. Returns
 * false on failure, and `path` then names what could not be written. */
static bool write_machine(const struct world_machine *machine, int folder,
                          char path[PLAN_PATH_BYTES])
{
    uint32_t at = 0;
    (void)snprintf(path, PLAN_PATH_BYTES, "%.*s", folder_length(machine), machine->name);
    bool good = mkdirat(folder, path, 0777) == 0;
    for (const struct rt_disk_place *place; good && (place = next_place(machine, &at)) != NULL;) {
        files_disk_path(machine, place->name, path);
        int fd = openat(folder, path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666);
        good = fd >= 0 && write_place(machine->world, place, fd);
        if (fd >= 0) {
            good = close(fd) == 0 && good;
        }
    }
    return good;
}

bool files_write(const struct plan *plan, int folder, char *why, size_t capacity)
{
    const struct world *world = plan->world;
    char path[PLAN_PATH_BYTES];
    uint64_t pages = 0;
    for (uint32_t i = 0; i < world->scenario->disk_count; i++) {
        pages += disk_statistics(world->disks[i].disk).used_pages;
    }
    if (pages > ((uint64_t)FIRST_DATA_GIB_MAX << 30) / PAGE_BYTES) {
        (void)snprintf(why, capacity,
                       "--real cannot run disks that begin with more than %u GiB of data in all",
                       FIRST_DATA_GIB_MAX);
        return false;
    }
    for (uint32_t i = 0; i < plan->machine_count; i++) {
        if (!write_machine(plan->machines[i].machine, folder, path)) {
            (void)snprintf(why, capacity, "--real: cannot write %s: %s", path, strerror(errno));
            return false;
        }
    }
    return true;
}

/* ---- reading ---- */

/* Copies one page from the file to the simulated disk if they differ. `page` counts from the start
 * of the disk, and a negative `fd` reads as zeroes. */
static void read_page(struct page_pool *pool, const struct rt_disk_place *place, int fd,
                      uint64_t page)
{
    uint8_t bytes[PAGE_BYTES] = {0};
    ssize_t length =
        fd < 0 ? 0 : pread(fd, bytes, PAGE_BYTES, (off_t)((page - first_page(place)) * PAGE_BYTES));
    SIM_ASSERT(length >= 0);
    struct rope data;
    struct page content = plan_page_of(pool, bytes, PAGE_BYTES);
    rope_init(&data);
    rope_push(&data, pool, (struct slice){content, 0, PAGE_BYTES});
    if (!page_equal(pool, content, disk_page_seen(place->disk, page))) {
        disk_fill(place->disk, page * DISK_PAGE_SECTORS, &data);
    }
    rope_close(&data, pool);
}

/* Returns the first page from `page` on that holds data in the file or on the world's disk. The
 * disk counts too, because the file may now have a hole there. */
static uint64_t next_page(const struct rt_disk_place *place, int fd, uint64_t page)
{
    uint64_t used = disk_next_used_page(place->disk, page), first = first_page(place);
    if (used == page) {
        return page;
    }
    off_t data = lseek(fd, (off_t)((page - first) * PAGE_BYTES), SEEK_DATA);
    return data >= 0 && first + (uint64_t)data / PAGE_BYTES < used
               ? first + (uint64_t)data / PAGE_BYTES
               : used;
}

uint32_t files_place(const struct world_machine *machine, const char *name)
{
    uint32_t at = 0;
    while (strcmp(rt_disks_place(machine->side, at)->name, name) != 0) {
        at++;
    }
    return at;
}

/* A file that was removed from the folder of --keep reads as zeros, like an empty file. */
void files_read_range(const struct world_machine *machine, int folder, struct files_range range)
{
    const struct rt_disk_place *place = rt_disks_place(machine->side, range.place);
    char path[PLAN_PATH_BYTES];
    uint64_t first = first_page(place) + (range.sector / DISK_PAGE_SECTORS);
    uint64_t end = first_page(place) +
                   ((range.sector + range.sectors + DISK_PAGE_SECTORS - 1) / DISK_PAGE_SECTORS);
    files_disk_path(machine, place->name, path);
    int fd = openat(folder, path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        (void)fprintf(stderr, "orrery: --keep: %s: %s\n", path, strerror(errno));
    }
    for (uint64_t page = next_page(place, fd, first); page < end && page < end_page(place);
         page = next_page(place, fd, page + 1)) {
        read_page(machine->world->pages, place, fd, page);
    }
    if (fd >= 0) {
        (void)close(fd);
    }
}

void files_read(const struct world_machine *machine, int folder)
{
    uint32_t at = 0;
    for (const struct rt_disk_place *place; (place = next_place(machine, &at)) != NULL;) {
        files_read_range(machine, folder, (struct files_range){at - 1, 0, place->sectors});
    }
}
