#include "language/files/sealed_store.h"

#include "base/host_folder.h"
#include "language/files/image_store.h"
#include "sim/crc32c.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#define BUFFER_BYTES ((size_t)256 << 10)
#define SEAL_FORMAT  UINT64_C(0x326c616573727230)

#define HEX_4 "[0-9a-f][0-9a-f][0-9a-f][0-9a-f]"
/* An extended pattern of fnmatch(3) for a key, which a temporary file follows with a process ID. */
#define NAMES HEX_4 HEX_4 HEX_4 HEX_4 "?(.+([0-9]))"

/* The end of a file. The checksum covers the content and the sources. */
struct seal {
    uint64_t key, program, length, source_count, checksum, format;
};

/* Returns the store's folder, or "" if there is no cache. */
static const char *folder_of(struct arena *arena, const struct sealed_store *store)
{
    const char *cache = image_store_folder(arena);
    return cache != NULL ? arena_print(arena, "%s/%s", cache, store->folder) : "";
}

/* Returns the file of a key, or "" if there is no cache. */
static const char *path_of(struct arena *arena, const struct sealed_store *store, uint64_t key)
{
    const char *folder = folder_of(arena, store);
    return folder[0] != '\0' ? arena_print(arena, "%s/%016" PRIx64, folder, key) : "";
}

static const char **all_paths(struct arena *arena, const struct sealed_store *store)
{
    return host_folder_paths(arena, folder_of(arena, store), NAMES);
}

/* ---- reading ---- */

/* Maps a regular file, and describes it in `status`. Returns an empty file on failure. */
static struct boot_file map_file(const char *path, int flags, struct stat *status)
{
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | flags);
    if (fd < 0) {
        return (struct boot_file){0};
    }
    void *bytes = fstat(fd, status) == 0 && S_ISREG(status->st_mode)
                      ? mmap(NULL, (size_t)status->st_size, PROT_READ, MAP_PRIVATE, fd, 0)
                      : MAP_FAILED;
    close(fd);
    return bytes != MAP_FAILED ? (struct boot_file){bytes, (uint64_t)status->st_size}
                               : (struct boot_file){0};
}

void sealed_store_release(struct boot_file content)
{
    if (content.length > 0) {
        munmap((void *)content.bytes, content.length);
    }
}

/* Returns what the seals of this store have as their `program`, or 0 if that cannot be known. */
static uint64_t program_of(const struct sealed_store *store)
{
    static uint64_t digest;
    if (store->is_for_one_program && digest == 0) {
        struct stat status;
        const struct boot_file program = map_file("/proc/self/exe", 0, &status);
        digest = program.length > 0 ? page_digest(program.bytes, program.length) : 0;
        sealed_store_release(program);
    }
    return store->is_for_one_program ? digest : 1;
}

/* Copies the seal of a file. Returns false if it has another format, or does not fit the file's size. */
static bool read_seal(struct boot_file file, struct seal *seal)
{
    if (file.length < sizeof *seal) {
        return false;
    }
    const uint64_t before = file.length - sizeof *seal;
    memcpy(seal, file.bytes + before, sizeof *seal);
    return seal->format == SEAL_FORMAT && seal->source_count <= before / sizeof(uint64_t) &&
           seal->length == before - (seal->source_count * sizeof(uint64_t));
}

/* Unmaps the pages of a file that lie behind its first `length` bytes, and returns those bytes. */
static struct boot_file keep_start(struct boot_file file, uint64_t length)
{
    const uint64_t page_bytes = (uint64_t)sysconf(_SC_PAGESIZE);
    const uint64_t kept = (length + page_bytes - 1) / page_bytes * page_bytes;
    if (kept < file.length) {
        sealed_store_release((struct boot_file){file.bytes + kept, file.length - kept});
    }
    return (struct boot_file){file.bytes, length};
}

bool sealed_store_get(const struct sealed_store *store, uint64_t key, struct boot_file *out)
{
    struct arena arena;
    struct stat status = {0};
    struct seal seal;
    arena_init(&arena);
    const char *path = path_of(&arena, store, key);
    const struct boot_file file = map_file(path, O_NOFOLLOW, &status);
    const bool is_own = status.st_uid == geteuid() && (status.st_mode & (S_IWGRP | S_IWOTH)) == 0;
    /* The checksum comes last, because it takes long. */
    const bool is_usable = is_own && read_seal(file, &seal) && seal.key == key &&
                           seal.program != 0 && seal.program == program_of(store) &&
                           seal.checksum == crc32c(0, file.bytes, file.length - sizeof seal);
    if (is_usable) {
        (void)utimensat(AT_FDCWD, path, NULL, 0);
        *out = keep_start(file, seal.length);
    } else {
        sealed_store_release(file);
    }
    arena_close(&arena);
    return is_usable;
}

/* ---- writing ---- */

/* Removes the least recently used file if a further one of `bytes` would not fit (K3). Returns
 * whether it has. The temporary files of killed writers count, too. */
static bool remove_oldest(const struct sealed_store *store, const char **paths, uint64_t bytes)
{
    const char *oldest = "";
    time_t oldest_time = 0;
    uint32_t count = 0;
    for (struct stat file; *paths != NULL; paths++) {
        if (lstat(*paths, &file) != 0 || !S_ISREG(file.st_mode)) {
            continue;
        }
        bytes += (uint64_t)file.st_size;
        if (count++ == 0 || file.st_mtime < oldest_time) {
            oldest_time = file.st_mtime;
            oldest = *paths;
        }
    }
    return (bytes > store->bytes_max || count >= store->files_max) && unlink(oldest) == 0;
}

/* Removes files to make room for one of this size. Returns whether it may then be written. */
static bool make_room(struct arena *arena, const struct sealed_store *store, uint64_t bytes)
{
    struct statvfs disk;
    const char *folder = folder_of(arena, store);
    if (bytes > store->bytes_max) {
        return false;
    }
    (void)mkdir(folder, 0777);
    const char **paths = all_paths(arena, store);
    while (remove_oldest(store, paths, bytes)) {
    }
    return statvfs(folder, &disk) == 0 &&
           (uint64_t)disk.f_bavail * disk.f_frsize >= bytes + store->free_bytes_min;
}

/* Creates a file that only this user can read and write (K4). Returns NULL on failure. */
static FILE *create_own(const char *path)
{
    const int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR | S_IWUSR);
    FILE *out = fd >= 0 ? fdopen(fd, "w") : NULL;
    if (fd >= 0 && out == NULL) {
        close(fd);
    }
    return out;
}

/* Writes bytes, and adds them to the checksum of the seal. */
static bool write_piece(FILE *out, struct seal *seal, const void *bytes, size_t length)
{
    if (length == 0) {
        return true;
    }
    seal->checksum = crc32c((uint32_t)seal->checksum, bytes, length);
    return fwrite(bytes, length, 1, out) == 1;
}

/* Writes a whole file, and closes it. Because of K1, no sync is needed. */
static bool write_sealed(FILE *out, struct seal seal, const struct sealed_content *content)
{
    char *buffer = malloc(BUFFER_BYTES);
    bool is_whole = buffer != NULL && setvbuf(out, buffer, _IOFBF, BUFFER_BYTES) == 0;
    for (size_t i = 0; i < content->piece_count && is_whole; i++) {
        is_whole = write_piece(out, &seal, content->pieces[i].bytes, content->pieces[i].length);
    }
    is_whole = is_whole &&
               write_piece(out, &seal, content->sources, seal.source_count * sizeof(uint64_t)) &&
               fwrite(&seal, sizeof seal, 1, out) == 1;
    is_whole = fclose(out) == 0 && is_whole;
    free(buffer);
    return is_whole;
}

void sealed_store_put(const struct sealed_store *store, uint64_t key,
                      const struct sealed_content *content)
{
    struct arena arena;
    struct seal seal = {.key = key,
                        .program = program_of(store),
                        .source_count = content->source_count,
                        .format = SEAL_FORMAT};
    for (size_t i = 0; i < content->piece_count; i++) {
        seal.length += content->pieces[i].length;
    }
    arena_init(&arena);
    const char *path = path_of(&arena, store, key);
    const char *temporary = arena_print(&arena, "%s.%ld", path, (long)getpid());
    FILE *out = make_room(&arena, store, seal.length) ? create_own(temporary) : NULL;
    if (out != NULL && (!write_sealed(out, seal, content) || rename(temporary, path) != 0)) {
        (void)unlink(temporary);
    }
    arena_close(&arena);
}

/* ---- removing ---- */

/* Returns whether a file names this source, or has no seal that could tell. */
static bool may_come_from(const char *path, uint64_t source)
{
    struct stat status;
    struct seal seal;
    const struct boot_file file = map_file(path, O_NOFOLLOW, &status);
    bool may = !read_seal(file, &seal);
    for (uint64_t i = 0; !may && i < seal.source_count; i++) {
        may = memcmp(file.bytes + seal.length + (i * sizeof source), &source, sizeof source) == 0;
    }
    sealed_store_release(file);
    return may;
}

void sealed_store_forget(const struct sealed_store *store, uint64_t source)
{
    struct arena arena;
    arena_init(&arena);
    for (const char **path = all_paths(&arena, store); *path != NULL; path++) {
        if (may_come_from(*path, source)) {
            (void)unlink(*path);
        }
    }
    arena_close(&arena);
}

void sealed_store_clear(const struct sealed_store *store)
{
    struct arena arena;
    arena_init(&arena);
    for (const char **path = all_paths(&arena, store); *path != NULL; path++) {
        (void)unlink(*path);
    }
    arena_close(&arena);
}

uint64_t sealed_store_bytes(const struct sealed_store *store)
{
    struct arena arena;
    arena_init(&arena);
    const uint64_t bytes = host_folder_bytes(all_paths(&arena, store));
    arena_close(&arena);
    return bytes;
}
