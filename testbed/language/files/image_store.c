#include "testbed/language/files/image_store.h"

#include "sim/assert.h"
#include "testbed/language/files/image_scripts.h"
#include "words/program.h"

#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

/* Of what build.sh makes. A new one makes every name new. */
#define FORMAT "1"

/* ---- names ---- */

const char *image_store_folder(struct arena *arena)
{
    static const char *const places[][2] = {{"ORRERY_IMAGES", ""},
                                            {"XDG_CACHE_HOME", "/orrery/images"},
                                            {"HOME", "/.cache/orrery/images"}};
    for (size_t i = 0; i < sizeof places / sizeof *places; i++) {
        const char *folder = getenv(places[i][0]);
        if (folder != NULL && folder[0] != '\0') {
            return arena_print(arena, "%s%s%s", folder[0] == '/' ? "" : "./", folder, places[i][1]);
        }
    }
    return NULL;
}

static uint64_t mix(uint64_t digest, uint64_t value)
{
    return chance_identifier((struct chance){chance_identifier((struct chance){digest}, 0)}, value);
}

static uint64_t mix_text(uint64_t digest, const char *text)
{
    return mix(digest, page_digest(text, strlen(text)));
}

/* I2. A sum, because folders list their files in any order. Returns 0 or an errno. */
static int add_stamps(char *path, uint64_t *sum)
{
    FTS *walk = fts_open((char *[]){path, NULL}, FTS_PHYSICAL | FTS_COMFOLLOW | FTS_NOCHDIR, NULL);
    int error = walk == NULL ? errno : 0;
    for (const FTSENT *entry = NULL; error == 0 && (entry = fts_read(walk)) != NULL;) {
        const struct stat *file = entry->fts_statp;
        if (entry->fts_info == FTS_NS || entry->fts_info == FTS_DNR || entry->fts_info == FTS_ERR) {
            error = entry->fts_errno;
        } else if (entry->fts_info != FTS_DP) {
            uint64_t stamp = mix(mix_text(file->st_mode, entry->fts_path), file->st_ino);
            *sum += S_ISDIR(file->st_mode)
                        ? stamp
                        : mix(mix(mix(stamp, (uint64_t)file->st_size), (uint64_t)file->st_ctime),
                              (uint64_t)file->st_ctim.tv_nsec);
        }
    }
    if (walk != NULL) {
        fts_close(walk);
    }
    return error;
}

/* The script's arguments: the cache, the name, the kind of source, and the sources. */
enum { ARGUMENT_CACHE, ARGUMENT_NAME, ARGUMENT_KIND, ARGUMENT_SOURCES };

static struct image_part new_part(struct arena *arena, const char *kind, uint32_t sources)
{
    const char **arguments =
        (const char **)arena_alloc(arena, (ARGUMENT_SOURCES + sources + 1) * sizeof(char *));
    arguments[ARGUMENT_CACHE] = image_store_folder(arena);
    arguments[ARGUMENT_KIND] = kind;
    return (struct image_part){.arguments = arguments};
}

static void name_part(struct arena *arena, struct image_part *part, uint64_t digest)
{
    part->name = arena_print(arena, "%s-" FORMAT, part->arguments[ARGUMENT_KIND]);
    if (part->arguments[ARGUMENT_SOURCES] != NULL) {
        part->name = arena_print(arena, "%s-%016" PRIx64, part->name, digest);
    }
    part->arguments[ARGUMENT_NAME] = part->name;
    part->link = arena_print(arena, "%s/names/%s", part->arguments[ARGUMENT_CACHE], part->name);
}

static struct image_part packages_part(struct arena *arena, const char *kind,
                                       const struct scenario_word *packages, uint32_t count)
{
    struct image_part part = new_part(arena, kind, count);
    uint64_t sum = 0;
    for (uint32_t i = 0; i < count; i++) {
        part.arguments[ARGUMENT_SOURCES + i] = packages[i].text;
        sum += mix_text(0, packages[i].text);
    }
    part.is_fetched = true;
    name_part(arena, &part, sum);
    return part;
}

/* The part has its sources as the scenario names them. */
static bool name_files(struct arena *arena, const struct scenario *scenario,
                       struct image_part *part, char *why, size_t capacity)
{
    uint64_t digest = 0;
    for (const char **source = &part->arguments[ARGUMENT_SOURCES]; *source != NULL; source++) {
        char given[PATH_MAX], path[PATH_MAX];
        uint64_t sum = 0;
        int error = !scenario_path(scenario, *source, given, sizeof given) ? ENAMETOOLONG
                    : realpath(given, path) == NULL                        ? errno
                                                                           : add_stamps(path, &sum);
        if (error != 0) {
            snprintf(why, capacity, "%s: %s", *source, strerror(error));
            return false;
        }
        *source = arena_copy(arena, path, strlen(path));
        digest = mix(digest, sum);
    }
    name_part(arena, part, digest);
    return true;
}

bool image_store_parts(struct arena *arena, const struct scenario *scenario,
                       const struct scenario_image *image, struct image_part parts[IMAGE_PARTS],
                       char *why, size_t capacity)
{
    if (image_store_folder(arena) == NULL) {
        snprintf(why, capacity, "there is no place for images; set ORRERY_IMAGES to a folder");
        return false;
    }
    parts[IMAGE_KERNEL] = packages_part(arena, "kernel", NULL, 0);
    parts[IMAGE_FILES] = new_part(arena, "files", image->file_count);
    for (uint32_t i = 0; i < image->file_count; i++) {
        parts[IMAGE_FILES].arguments[ARGUMENT_SOURCES + i] = image->files[i].from;
    }
    if (image->file_count > 0 && !name_files(arena, scenario, &parts[IMAGE_FILES], why, capacity)) {
        return false;
    }
    if (image->kind == SCENARIO_DEBIAN) {
        parts[IMAGE_ROOT] = packages_part(arena, "debian", image->packages, image->package_count);
        return true;
    }
    bool is_oci = image->kind == SCENARIO_OCI;
    parts[IMAGE_ROOT] = new_part(arena, is_oci ? "oci" : "folder", 1);
    parts[IMAGE_ROOT].arguments[ARGUMENT_SOURCES] = is_oci ? image->oci : image->folder;
    return name_files(arena, scenario, &parts[IMAGE_ROOT], why, capacity);
}

/* ---- bytes ---- */

/* I1 lets all runs of a process, and its children, share them. */
static struct mapping {
    struct mapping *next;
    struct boot_file file;
    char path[];
} * mappings;

/* One file of an archive in cpio's format "newc": Linux's Documentation/driver-api/early-userspace/buffer-format.rst. */
static void add_member(FILE *out, const char *name, const void *bytes, size_t length)
{
    static const char zeros[4];
    fprintf(out, "070701%08x%08x%016x%08x%08x%08zx%032x%08zx%08x%s%c", 0, S_IFREG | 0755, 0, 1, 0,
            length, 0, strlen(name) + 1, 0, name, 0);
    fwrite(zeros, 1, (size_t)(-ftell(out) & 3), out);
    fwrite(bytes, 1, length, out);
    fwrite(zeros, 1, (size_t)(-ftell(out) & 3), out);
}

/* What belongs to this version of Orrery is in no cache. */
static struct boot_file with_agent(struct boot_file initrd)
{
    const struct boot_file agent = boot_program("agent"), library = boot_program("voidstar");
    char *bytes = NULL;
    size_t length = 0;
    FILE *out = open_memstream(&bytes, &length);
    SIM_ASSERT(out != NULL);
    fwrite(initrd.bytes, 1, initrd.length, out);
    add_member(out, "init", init_sh, strlen(init_sh));
    add_member(out, ".orrery/agent", agent.bytes, agent.length);
    add_member(out, ".orrery/libvoidstar.so", library.bytes, library.length);
    add_member(out, "TRAILER!!!", "", 0);
    int closed = fclose(out);
    SIM_ASSERT(closed == 0);
    return (struct boot_file){(const uint8_t *)bytes, length};
}

bool image_store_map(const char *path, struct boot_file *out)
{
    struct stat file = {0};
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return false;
    }
    void *bytes = fstat(fd, &file) == 0
                      ? mmap(NULL, (size_t)file.st_size, PROT_READ, MAP_PRIVATE, fd, 0)
                      : MAP_FAILED;
    close(fd);
    if (bytes == MAP_FAILED) {
        return false;
    }
    *out = (struct boot_file){bytes, (uint64_t)file.st_size};
    return true;
}

static bool map_file(const char *folder, const char *name, struct boot_file *out)
{
    char path[PATH_MAX + NAME_MAX];
    snprintf(path, sizeof path, "%s/%s", folder, name);
    for (const struct mapping *each = mappings; each != NULL; each = each->next) {
        if (strcmp(each->path, path) == 0) {
            *out = each->file;
            return true;
        }
    }
    if (!image_store_map(path, out)) {
        return false;
    }
    *out = strcmp(name, "initrd") == 0 ? with_agent(*out) : *out;
    struct mapping *mapping = malloc(sizeof *mapping + strlen(path) + 1);
    SIM_ASSERT(mapping != NULL);
    *mapping = (struct mapping){mappings, *out};
    memcpy(mapping->path, path, strlen(path) + 1);
    mappings = mapping;
    return true;
}

static bool map_parts(const struct scenario_image *image, const struct image_part *parts,
                      struct boot_options *out)
{
    uint64_t digest = 0;
    for (uint32_t i = 0; i < IMAGE_PARTS && parts[i].name != NULL; i++) {
        char folder[PATH_MAX];
        if (realpath(parts[i].link, folder) == NULL ||
            !(i == IMAGE_KERNEL ? map_file(folder, "vmlinux", &out->image) &&
                                      map_file(folder, "initrd", &out->initrd)
                                : map_file(folder, "disk", &out->read_only[i - IMAGE_ROOT]))) {
            return false;
        }
        digest = mix_text(digest, basename(folder));
    }
    for (uint32_t i = 0; i < image->file_count; i++) {
        digest = mix_text(digest, image->files[i].to);
    }
    snprintf(out->digest, sizeof out->digest, "%016" PRIx64, digest);
    return true;
}

bool image_store_boot(const struct scenario *scenario, const struct scenario_image *image,
                      struct boot_options *out, char *why, size_t capacity)
{
    struct arena arena;
    struct image_part parts[IMAGE_PARTS];
    arena_init(&arena);
    *out = (struct boot_options){.kind = BOOT_LINUX};
    bool is_named = image_store_parts(&arena, scenario, image, parts, why, capacity);
    bool is_built = is_named && map_parts(image, parts, out);
    if (is_named && !is_built) {
        snprintf(why, capacity, "the image '%s' has not been built%s; build it with: %s image %s",
                 image->name,
                 image->kind != SCENARIO_DEBIAN || image->file_count > 0
                     ? " from its files as they are now"
                     : "",
                 program_name(), scenario->file);
    }
    arena_close(&arena);
    return is_built;
}
